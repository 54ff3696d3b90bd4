#include "lww/host.h"
#include "lww/member.h"
#include "lww/spread.h"
#include "lww/sums.h"

#define BUFFER_SIZE 256u /* at first */
#define STARTS_APART 16u /* So many starts in a row have no incarnation in common. */

/* Life */

static Peer *
peer_new(const OrrLww *self, const OrrId *id)
{
    Peer *peer = g_new(Peer, 1);

    *peer = (Peer){
        .id = *id,
        .known_at = self->now.mono_ns,
        .known_ms = MAX(lww_wall_ms(self), self->clock.last.wall_ms),
        .heard_at = ORR_NEVER,
        .seen = orr_marks_new(),
        .stable = orr_marks_new(),
        .floor = orr_marks_new(),
        .pending = orr_marks_new(),
        .pending_at = ORR_NEVER,
        .confirmed = orr_marks_new(),
        .lacks_at = ORR_NEVER,
        .offered = self->recovered,
        /* No vector tells whether two imports are equal. Nor does one tell that a forgotten
         * member has a write which its writer has lost, and has counted as seen since. */
        .asked = self->imported || (self->now.mono_ns > self->born_at && self->seen->len > 0),
        .is_cache = !self->cache.among_others,
    };
    peer->repair = orr_repair_new(peer->seen);
    return peer;
}

static void
peer_free(gpointer data)
{
    Peer *peer = data;

    g_array_unref(peer->seen);
    g_array_unref(peer->stable);
    g_array_unref(peer->floor);
    g_array_unref(peer->pending);
    g_array_unref(peer->confirmed);
    orr_repair_free(peer->repair);
    g_free(peer);
}

/* An array that is freed with the member. */
static GArray *
new_array(OrrLww *self, guint element_size)
{
    GArray *array = g_array_new(FALSE, FALSE, element_size);

    g_ptr_array_add(self->arrays, array);
    return array;
}

static void
make_buffers(OrrLww *self)
{
    Marks **marks[] = {&self->seen,           &self->stable,
                       &self->floor,          &self->shown,
                       &self->evicted,        &self->folded,
                       &self->compare.theirs, &self->compare.their_floor,
                       &self->current_peers,  &self->read[0],
                       &self->read[1],        &self->read[2],
                       &self->read[3],        &self->to_pass_on,
                       &self->receipt};
    GArray **shares[] = {&self->shares.item,     &self->shares.head,   &self->shares.walked,
                         &self->shares.received, &self->shares.ours,   &self->shares.theirs,
                         &self->shares.rest,     &self->shares.evicted};
    GByteArray **bytes[] = {
        &self->stored_marks, &self->backlog.bytes, &self->key,    &self->blob,
        &self->input,        &self->message,       &self->result, &self->compare.postponed,
        &self->compare.held};

    self->arrays = g_ptr_array_new_with_free_func((GDestroyNotify)g_array_unref);
    self->byte_arrays = g_ptr_array_new_with_free_func((GDestroyNotify)g_byte_array_unref);
    for (size_t i = 0; i < G_N_ELEMENTS(marks); i++) {
        *marks[i] = new_array(self, sizeof(MarkOf));
    }
    for (size_t i = 0; i < G_N_ELEMENTS(shares); i++) {
        *shares[i] = new_array(self, sizeof(OrrCounterShare));
    }
    for (size_t i = 0; i < G_N_ELEMENTS(bytes); i++) {
        *bytes[i] = g_byte_array_sized_new(BUFFER_SIZE);
        g_ptr_array_add(self->byte_arrays, *bytes[i]);
    }
    self->backlog.operations = new_array(self, sizeof(Operation));
    self->compare.received = new_array(self, sizeof(uint64_t));
    self->compare.history = new_array(self, sizeof(OrrLwwSync));
}

OrrLww *
orr_lww_new(const OrrLwwConfig *config)
{
    OrrLww *self = g_new0(OrrLww, 1);

    self->config = *config;
    self->clock.last.node = config->self;
    self->store = orr_keyspace_new(config->seed);
    self->trailers = orr_trailers_new();
    self->due = orr_lww_due_new();
    self->merger = orr_merger_new();
    orr_lww_name_incarnations(self->merger, true);
    self->sums = orr_reconcile_sums_new(config->secret);
    self->sums->planted = config->planted;
    self->reconcile = orr_reconcile_new(self->sums, orr_lww_visit_slot, self);
    self->conflicts = orr_conflicts_new();
    self->peers = g_ptr_array_new_with_free_func(peer_free);
    self->sweep.cursor = orr_keyspace_cursor(0, ORR_SLOT_COUNT - 1);
    self->purge.all = g_ptr_array_new_with_free_func(orr_lww_purge_free);
    self->cache.large = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    self->cache.persisted = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    self->compare.held_keys = g_hash_table_new(NULL, NULL);
    self->batch_size = ORR_LWW_BATCH_SIZE;
    make_buffers(self);
    orr_lww_set(self, config);
    return self;
}

void
orr_lww_share_with(OrrLww *lww, OrrKeyspace *const *readers)
{
    orr_keyspace_pair(*readers, lww->store, orr_trailers_expand, lww->trailers);
    lww->readers = readers;
}

OrrConflicts *
orr_lww_swap_conflicts(OrrLww *lww, OrrConflicts *other)
{
    OrrConflicts *list = lww->conflicts;

    lww->conflicts = other;
    orr_conflicts_set_max(other, lww->config.conflicts_max);
    return list;
}

OrrKeyspace *
orr_lww_free_but_store(OrrLww *lww)
{
    OrrKeyspace *store = lww->store;

    orr_trailers_free(lww->trailers);
    g_tree_unref(lww->due);
    orr_merger_free(lww->merger);
    orr_reconcile_free(lww->reconcile);
    orr_reconcile_sums_free(lww->sums);
    orr_conflicts_free(lww->conflicts);
    g_ptr_array_unref(lww->peers);
    g_ptr_array_unref(lww->purge.all);
    g_ptr_array_unref(lww->arrays);
    g_ptr_array_unref(lww->byte_arrays);
    g_hash_table_unref(lww->cache.large);
    g_hash_table_unref(lww->cache.persisted);
    g_hash_table_unref(lww->compare.held_keys);
    orr_lww_spread_clear(lww);
    g_free(lww->dropped.table);
    g_free(lww);
    return store;
}

void
orr_lww_free(OrrLww *lww)
{
    if (lww != NULL) {
        orr_keyspace_free(orr_lww_free_but_store(lww));
    }
}

OrrKeyspace *
orr_lww_store(OrrLww *lww)
{
    return lww->store;
}

void
orr_lww_set(OrrLww *lww, const OrrLwwConfig *config)
{
    lww->clock.ahead_max_ms =
        config->ahead_max_ms > 0 ? config->ahead_max_ms : ORR_HLC_AHEAD_MAX_MS;
    lww->config.backlog_size = config->backlog_size;
    if (lww->config.compare_bytes_per_s != config->compare_bytes_per_s && !lww->compare.waits) {
        lww->compare.next_at = lww->now.mono_ns; /* The pause for the old rate ends. */
    }
    lww->config.compare_bytes_per_s = config->compare_bytes_per_s;
    lww->config.absent_max_ns = config->absent_max_ns;
    orr_conflicts_set_max(lww->conflicts, config->conflicts_max);
    if (lww->config.compare_ns != config->compare_ns) {
        lww->config.compare_ns = config->compare_ns;
        orr_lww_plan_background(lww);
    }
}

uint64_t
orr_lww_own_incarnation(const OrrLww *self, uint64_t least)
{
    return least + (self->config.incarnation - least) % STARTS_APART;
}

void
orr_lww_start_imported(OrrLww *lww, OrrNow now)
{
    uint64_t *incarnation = &lww->clock.last.incarnation;

    lww->now = now;
    /* The sum also rises if the marks of the last start never reached the disk. */
    *incarnation = orr_lww_own_incarnation(
        lww, MAX(*incarnation + MAX(lww->config.incarnation, 1), (uint64_t)lww_wall_ms(lww)));
    lww->born_at = now.mono_ns;
    lww->latest_ms = now.wall_ms;
    lww->recovered = orr_mark_of(&lww->clock.last);
    lww->beat_at = now.mono_ns;
    lww->ack_at = ORR_NEVER;
    lww->sweep_at = now.mono_ns + BEAT_NS;
    lww->compare.request = *incarnation; /* late replies to an earlier one do not fit */
    orr_lww_plan_background(lww);
    orr_lww_store_marks(lww);
}

OrrStatus
orr_lww_start(OrrLww *lww, OrrNow now, OrrBytes marks)
{
    lww->now = now;
    if (!orr_lww_load_marks(lww, marks) || !orr_lww_recover(lww)) {
        return ORR_MALFORMED;
    }
    orr_lww_assume_dropped(lww, lww->floor);
    orr_marks_join(lww->seen, lww->receipt);
    g_array_set_size(lww->receipt, 0);
    orr_lww_start_imported(lww, now);
    /* The disk has writes that the stored vectors lack. If their writer has lost them, only a
     * comparison brings them back, and the writer must not settle before that. */
    for (guint i = 0; i < lww->shown->len; i++) {
        const MarkOf *entry = orr_marks_at(lww->shown, i);

        if (!orr_id_is_none(&entry->node) && !orr_marks_imply(lww->seen, entry)) {
            orr_lww_skip_backlog(lww);
            break;
        }
    }
    return ORR_OK;
}

/* Members */

bool
orr_lww_has_old_peer(const OrrLww *self)
{
    for (guint i = 0; i < self->peers->len; i++) {
        if (lww_peer_at(self, i)->is_old) {
            return true;
        }
    }
    return false;
}

Peer *
orr_lww_find_peer(const OrrLww *self, const OrrId *id)
{
    for (guint i = 0; i < self->peers->len; i++) {
        Peer *peer = (Peer *)g_ptr_array_index(self->peers, i);

        if (orr_id_equal(&peer->id, id)) {
            return peer;
        }
    }
    return NULL;
}

static int
compare_peers(const void *a, const void *b)
{
    const Peer *const *x = (const Peer *const *)a;
    const Peer *const *y = (const Peer *const *)b;

    return orr_id_compare(&(*x)->id, &(*y)->id);
}

static bool
is_listed(const OrrId *id, const OrrId *members, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (orr_id_equal(id, &members[i])) {
            return true;
        }
    }
    return false;
}

void
orr_lww_set_members(OrrLww *lww, OrrNow now, const OrrId *members, size_t count)
{
    lww->now = now;
    for (guint i = lww->peers->len; i-- > 0;) {
        if (!is_listed(&lww_peer_at(lww, i)->id, members, count)) {
            orr_lww_end_comparison(lww, now, &lww_peer_at(lww, i)->id);
            g_ptr_array_remove_index(lww->peers, i);
            lww->dropped.has_removed_peer = true;
            /* The next heartbeat stores which of its writes were seen. Nobody repeats them. */
            lww->beat_at = now.mono_ns;
        }
    }
    for (size_t i = 0; i < count; i++) {
        if (orr_lww_find_peer(lww, &members[i]) == NULL &&
            !orr_id_equal(&members[i], &lww->config.self)) {
            orr_lww_drop_evictable(lww);
            g_ptr_array_add(lww->peers, peer_new(lww, &members[i]));
            lww->beat_at = now.mono_ns;
        }
    }
    g_ptr_array_sort(lww->peers, compare_peers);
}

/* Messages: kind | incarnation of the sender | the rest */

void
orr_lww_begin_message(OrrLww *self, MessageKind kind)
{
    g_byte_array_set_size(self->message, 0);
    orr_put_number(self->message, kind);
    orr_put_number(self->message, self->clock.last.incarnation);
}

void
orr_lww_send_message(OrrLww *self, const Peer *peer)
{
    bool compares = self->message->data[0] >= MESSAGE_ASK;

    *(compares ? &self->view.compare_bytes : &self->view.stream_bytes) += self->message->len;
    self->config.sink.send(self->config.sink.context, &peer->id, orr_lww_bytes(self->message));
}

static OrrStatus
dispatch(OrrLww *self, Peer *peer, MessageKind kind, uint64_t incarnation, OrrLwwReader *reader)
{
    switch (kind) {
    case MESSAGE_BEAT:
        return orr_lww_on_beat(self, peer, incarnation, reader);
    case MESSAGE_OPERATIONS:
        return orr_lww_on_operations(self, peer, reader);
    case MESSAGE_ACK:
        return orr_lww_on_ack(self, peer, reader);
    case MESSAGE_ASK:
    case MESSAGE_WANT:
    case MESSAGE_WANT_ALL:
    case MESSAGE_WANT_MORE:
        return orr_lww_on_request(self, peer, kind, reader);
    case MESSAGE_ANSWER:
    case MESSAGE_VALUES:
        return orr_lww_on_reply(self, peer, kind, reader);
    }
    return ORR_MALFORMED;
}

OrrStatus
orr_lww_received(OrrLww *lww, OrrNow now, const OrrId *from, OrrBytes message)
{
    OrrLwwReader reader = {.rest = message};
    uint64_t kind = orr_get_number(&reader);
    uint64_t incarnation = orr_get_number(&reader);
    Peer *peer = orr_lww_find_peer(lww, from);
    OrrStatus status;

    if (peer == NULL) {
        return ORR_NOT_FOUND;
    }
    if (incarnation == 0 || kind < MESSAGE_BEAT || kind > MESSAGE_VALUES) {
        return ORR_MALFORMED;
    }
    lww->now = now;
    if (incarnation == peer->incarnation) {
        peer->heard_at = now.mono_ns;
    } else if (kind != MESSAGE_BEAT) {
        return ORR_OK;
    }
    status = dispatch(lww, peer, (MessageKind)kind, incarnation, &reader);
    if (lww->receipt->len > 0 && !lww->logs_receipts) {
        orr_lww_store_marks(lww);
    }
    if (kind != MESSAGE_OPERATIONS && kind != MESSAGE_ACK) {
        orr_lww_compare_step(lww);
    }
    orr_lww_flush(lww, now);
    return status;
}

/* Time */

void
orr_lww_step(OrrLww *lww, OrrNow now)
{
    lww->now = now;
    orr_lww_clock_step(lww);
    orr_lww_compare_step(lww);
    if (now.mono_ns >= lww->ack_at) {
        orr_lww_send_acks(lww);
    }
    if (now.mono_ns >= lww->beat_at) {
        orr_lww_beat(lww);
    }
    if (lww->purge.all->len > 0 && now.mono_ns >= lww->purge.at) {
        orr_lww_purge_step(lww);
    }
    if (now.mono_ns >= lww->sweep_at) {
        orr_lww_sweep(lww);
    }
    orr_lww_flush(lww, now);
}

OrrTime
orr_lww_deadline(const OrrLww *lww)
{
    OrrTime compare_at =
        lww->compare.stage == COMPARE_NONE ? lww->compare.due_at : lww->compare.next_at;
    OrrTime clean_at = MIN(lww->sweep_at, lww->purge.all->len > 0 ? lww->purge.at : ORR_NEVER);

    return MIN(MIN(lww->beat_at, lww->ack_at), MIN(clean_at, compare_at));
}

/* Views */

uint64_t
orr_lww_digest(const OrrLww *lww)
{
    return orr_reconcile_sums_digest(lww->sums);
}

OrrConflicts *
orr_lww_conflicts(const OrrLww *lww)
{
    return lww->conflicts;
}

bool
orr_lww_watch(OrrLww *lww, OrrLwwWatchFunc watch, void *context)
{
    bool watched = lww->watch != NULL;

    lww->watch = watch;
    lww->watch_context = context;
    return watched;
}

void
orr_lww_watch_conflicts(OrrLww *lww, OrrLwwListedFunc on_listed)
{
    lww->on_listed = on_listed;
}

static OrrTime
unequal_ns(const OrrLww *self, const Peer *peer)
{
    OrrTime since = peer->lacks_at;

    if (!orr_marks_cover(self->seen, peer->pending)) {
        since = MIN(since, peer->pending_at);
    }
    if (peer->difference != 0 && !self->full && g_hash_table_size(self->cache.large) == 0) {
        since = MIN(since, peer->differs_at);
    }
    return since != ORR_NEVER ? self->now.mono_ns - since : 0;
}

bool
orr_lww_is_rebuilding(const OrrLww *lww)
{
    bool rebuilding = lww->view.rebuilding;

    for (guint i = 0; i < lww->peers->len; i++) {
        rebuilding |= lww_is_below_floor(lww, lww_peer_at(lww, i));
    }
    return rebuilding;
}

const OrrLwwView *
orr_lww_counters(const OrrLww *lww)
{
    return &lww->view;
}

void
orr_lww_view(const OrrLww *lww, OrrLwwView *view)
{
    *view = lww->view;
    view->behind = orr_lww_compare_rest(lww);
    view->comparing = lww->compare.stage != COMPARE_NONE;
    view->clock_ahead_ms = lww->clock_ahead_ms;
    view->rebuilding = orr_lww_is_rebuilding(lww);
    for (guint i = 0; i < lww->peers->len; i++) {
        const Peer *peer = lww_peer_at(lww, i);
        OrrTime unequal = unequal_ns(lww, peer);

        view->comparing |= peer->asked && lww_is_in_reach(lww, peer);
        view->unequal_ns = MAX(view->unequal_ns, unequal);
    }
}

OrrStatus
orr_lww_peer(const OrrLww *lww, size_t index, OrrLwwPeerView *view)
{
    const Peer *peer;

    if (index >= lww->peers->len) {
        return ORR_NOT_FOUND;
    }
    peer = lww_peer_at(lww, (guint)index);
    *view = (OrrLwwPeerView){
        .id = peer->id,
        .heard_ns = peer->heard_at,
        .refused = peer->refused,
        .clock_ahead_ms = orr_lww_peer_ahead_ms(lww, peer),
        .acked = peer->position >= lww->purge.end ? peer->position
                                                  : MIN(peer->position, peer->before_purge),
        .unequal_ns = unequal_ns(lww, peer),
        .has_all = peer->knows_us && peer->position == orr_lww_position(lww) &&
                   lww->purge.all->len == 0,
        .away_too_long = peer->incarnation != 0 && lww_is_outdated(lww, peer->seen, lww->floor),
    };
    for (guint i = 0; i < lww->seen->len; i++) {
        const MarkOf *entry = orr_marks_at(lww->seen, i);

        if (entry->incarnation < lww->clock.last.incarnation &&
            orr_id_equal(&entry->node, &lww->config.self)) {
            view->has_all &=
                orr_marks_get(peer->seen, &entry->node, entry->incarnation) >= entry->mark;
        }
    }
    return ORR_OK;
}
