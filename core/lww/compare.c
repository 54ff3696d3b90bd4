/* A comparison that this member asks for; answers.c has the messages. It only fetches: the peer
 * gets what it lacks by a comparison of its own. */
#include "lww/evict.h"
#include "lww/renames.h"

#include <orrery/slots.h>

#define GIVE_UP_NS                                                                             \
    (5 * ORR_NS_PER_S) /* after a request, if no heartbeat tells that it is lost */
#define DOUBLINGS_MAX                                                                          \
    4u /* That wait doubles, because a large value may take longer to arrive. */
#define RETRY_NS (ORR_NS_PER_S / 2)
/* Operations of a third member that a peer has should arrive from their writer in this time. */
#define RELAY_NS (3 * ORR_NS_PER_S / 2)
/* Digests differ for a shorter time because members drop a delete one after the other. */
#define DIFFERS_NS (5 * ORR_NS_PER_S / 2)
#define REPLIES_PER_S 10u /* at least, if the rate is limited */

static uint64_t
rate_of(const OrrLww *self)
{
    return ORR_PLANTED(&self->config, SYNCS_UNLIMITED) ? 0 : self->config.compare_bytes_per_s;
}

static void
begin_request(OrrLww *self, MessageKind kind)
{
    orr_lww_begin_message(self, kind);
    orr_put_number(self->message, ++self->compare.request);
    if (kind != MESSAGE_ASK) {
        orr_put_number(self->message, rate_of(self) > 0 ? rate_of(self) / REPLIES_PER_S
                                                        : ORR_LWW_MESSAGE_SIZE);
    }
}

static void
send_request(OrrLww *self, const Peer *peer)
{
    self->compare.sync.bytes += self->message->len;
    self->compare.sync.round_trips++;
    self->compare.waits = true;
    self->compare.asked_at = self->now.mono_ns;
    self->compare.next_at = self->now.mono_ns + (GIVE_UP_NS << self->compare.timeouts);
    orr_lww_send_message(self, peer);
}

static void
ask(OrrLww *self, const Peer *peer, OrrBytes request)
{
    begin_request(self, MESSAGE_ASK);
    orr_put_raw(self->message, request);
    send_request(self, peer);
}

static void
begin(OrrLww *self, Peer *peer, OrrLwwCause cause)
{
    Compare *compare = &self->compare;

    compare->stage = COMPARE_ASKED;
    compare->sync =
        (OrrLwwSync){.peer = peer->id, .began_ms = self->now.wall_ms, .cause = cause};
    compare->began_at = self->now.mono_ns;
    compare->at = 0;
    compare->continues = false;
    compare->refills = !self->full;
    peer->asked = false;
    peer->looked_for = peer->difference;
    ask(self, peer, orr_reconcile_start(self->reconcile));
}

void
orr_lww_plan_background(OrrLww *self)
{
    self->compare.due_at =
        self->config.compare_ns > 0 ? self->now.mono_ns + self->config.compare_ns : ORR_NEVER;
}

/* `peer` is NULL if it has left the group. */
static void
end(OrrLww *self, Peer *peer, bool done)
{
    Compare *compare = &self->compare;

    if (!done && peer != NULL) {
        peer->retry_at = self->now.mono_ns + RETRY_NS;
        peer->looked_for = 0;
    }
    compare->stage = COMPARE_NONE;
    compare->waits = false;
    compare->sync.done = done;
    compare->sync.took_ns = self->now.mono_ns - compare->began_at;
    if (compare->history->len == ORR_LWW_SYNCS_MAX) {
        g_array_remove_index(compare->history, 0);
    }
    g_array_append_val(compare->history, compare->sync);
    g_free(g_array_steal(compare->received, NULL));
    g_free(g_byte_array_steal(compare->postponed, NULL));
    orr_lww_drop_held(self, done);
    orr_lww_plan_background(self);
}

void
orr_lww_give_up(OrrLww *self)
{
    if (self->compare.stage != COMPARE_NONE) {
        end(self, orr_lww_find_peer(self, &self->compare.sync.peer), false);
    }
}

/* The end of a rebuild: the items that the peer did not send, though they differ */

typedef struct Unsent {
    GArray *differing; /* of uint64_t: hashes; NULL: all may differ */
    GByteArray *names;
} Unsent;

static bool
is_among(const GArray *hashes, uint64_t hash)
{
    return orr_lww_has_hash((const uint64_t *)(void *)hashes->data, hashes->len, hash);
}

static void
list_unsent(OrrLww *self, const Item *item, void *context)
{
    const Unsent *unsent = context;
    uint64_t hash = orr_lww_hash(self, &item->name);

    if ((unsent->differing == NULL || is_among(unsent->differing, hash)) &&
        !is_among(self->compare.received, hash)) {
        orr_put_name(unsent->names, &item->name);
    }
}

static void
drop_seen(OrrLww *self, const Item *item, void *context)
{
    OrrVersioned rest = orr_lww_without_dropped(self, &item->value, &(OrrVersioned){0},
                                                self->compare.theirs, self->shares.ours);

    (void)context;
    (void)orr_lww_put(self, item, &rest, ORR_LWW_DROPPED);
}

/* `later` gets the items that have only the expiry of a hash. */
static void
drop_seen_data(OrrLww *self, const Item *item, void *later)
{
    if (!item->name.is_field && !lww_has_value(&item->value) &&
        orr_versioned_expire_ms(&item->value) != 0) {
        orr_put_name(later, &item->name);
    } else {
        drop_seen(self, item, NULL);
    }
}

typedef struct Fields {
    const Peer *source;
    Mark parted;    /* This member was in touch with the source until then, at least. */
    bool has_old;   /* This member had one of them before the rebuild. */
    bool has_early; /* The source still has one from before they parted. */
    bool has_ours;  /* The source lacks one, or some of its increments. */
    bool has_theirs;
} Fields;

static void
classify_field(OrrLww *self, const Item *field, void *context)
{
    Fields *fields = context;

    if (lww_has_value(&field->value)) {
        bool is_old = orr_lww_is_within(self->seen, &field->value);
        bool is_ours = !orr_lww_is_within(self->compare.theirs, &field->value);
        OrrStamp latest = orr_versioned_latest(&field->value);

        fields->has_early |= is_old && !is_ours &&
                             (orr_mark_of(&latest) <= fields->parted ||
                              orr_lww_is_within(fields->source->confirmed, &field->value));
        fields->has_old |= is_old;
        fields->has_ours |= is_ours;
        fields->has_theirs |= !is_ours || !is_old;
    }
}

/* The source has seen the expiry in `head`, and this member has seen the source's writes. A
 * member that has restarted takes its start for the last contact, unless it had already counted
 * the source as absent. The source then keeps a PERSIST for it (clean.c). */
static Mark
last_contact(const OrrLww *self, const Peer *source, const Item *head)
{
    Mark started = lww_was_stale_at_start(self, source) ? 0 : self->recovered;
    Mark mark = MAX(started, orr_mark_of(&head->value.expiry.stamp));

    for (guint i = 0; i < self->seen->len; i++) {
        if (orr_id_equal(&orr_marks_at(self->seen, i)->node, &source->id)) {
            mark = MAX(mark, orr_marks_at(self->seen, i)->mark);
        }
    }
    return mark;
}

/* The source has evicted the hash, deleted it, or seen it expire. The fields that stay here
 * keep their expiry, unless they join a new life before the deadline. If the source still has
 * an early field, it has done none of these, and a PERSIST has removed the expiry. */
static void
drop_seen_expiry(OrrLww *self, const Item *head, void *source)
{
    Fields fields = {.source = source, .parted = last_contact(self, source, head)};
    Item again;

    orr_lww_walk_fields(self, &head->name, classify_field, &fields);
    if (fields.source->has_evicted ? fields.has_old && !fields.has_early
                                   : fields.has_ours && !fields.has_theirs) {
        return;
    }
    if (fields.has_ours && lww_is_expired(&head->value, self->now.wall_ms)) {
        orr_lww_end_fields(self, &head->name, orr_lww_end_of(&head->value), 0);
    }
    again = orr_lww_read(self, &head->name);
    drop_seen(self, &again, NULL);
}

static int
compare_hashes(gconstpointer a, gconstpointer b)
{
    return COMPARE(*(const uint64_t *)a, *(const uint64_t *)b);
}

static void
finish_rebuild(OrrLww *self, Peer *source)
{
    g_autoptr(GArray) differing = g_array_new(FALSE, FALSE, sizeof(uint64_t));
    g_autoptr(GByteArray) names = g_byte_array_new();
    g_autoptr(GByteArray) heads = g_byte_array_new();
    Unsent unsent = {self->compare.stage == COMPARE_ALL ? NULL : differing, names};
    size_t count;
    const OrrDifference *differences = orr_reconcile_differences(self->reconcile, &count);

    for (size_t i = 0; i < count; i++) {
        g_array_append_vals(differing, &differences[i].hash, 1);
    }
    g_array_sort(self->compare.received, compare_hashes);
    for (uint16_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        if (orr_reconcile_has_slot(self->reconcile, slot)) {
            orr_lww_walk_slots(self, slot, slot, list_unsent, &unsent);
        }
    }
    self->cache.drops_evicted = source->has_evicted && !self->cache.is_one;
    orr_lww_each(self, names, drop_seen_data, heads);
    self->cache.drops_evicted = false;
    orr_lww_each(self, heads, drop_seen_expiry, source);
    if (self->backlog.operations->len > 0) {
        orr_lww_skip_backlog(self); /* its values may contain what was dropped */
    }
    self->view.rebuilds++;
}

static Source
source_of(const OrrLww *self, Peer *peer)
{
    const Compare *compare = &self->compare;

    /* The peer's first answer can be newer than its last heartbeat. */
    return (Source){.peer = peer,
                    .outdated = lww_is_outdated(self, peer->seen, self->floor) &&
                                lww_is_outdated(self, compare->theirs, self->floor),
                    .rebuild = compare->sync.cause == ORR_LWW_REBUILD ? compare->theirs : NULL,
                    .postponed = compare->postponed};
}

/* All that the peer had when the comparison began is here. */
static void
finish(OrrLww *self, Peer *peer)
{
    Source source = source_of(self, peer);

    if (self->compare.sync.cause == ORR_LWW_REBUILD) {
        finish_rebuild(self, peer);
    } else if (lww_is_below_floor(self, peer)) {
        end(self, peer, false); /* The peer may have dropped a delete since the start. */
        return;
    }
    if (orr_lww_merge_postponed(self, &source) != ORR_OK) {
        end(self, peer, false);
        return;
    }
    orr_marks_join(self->seen, self->compare.theirs);
    orr_marks_join(self->floor, self->compare.their_floor);
    self->beat_at = self->now.mono_ns;
    self->view.comparisons++;
    self->compare.timeouts = 0;
    orr_lww_note_refill(self, peer);
    if (self->compare.sync.cause == ORR_LWW_REBUILD) {
        orr_lww_inherit_evictions(self, peer);
        orr_lww_assume_dropped(self, self->compare.their_floor);
        /* The peers count the writes before this heartbeat as late, so it cannot wait. */
        orr_lww_beat(self);
    }
    end(self, peer, true);
}

/* Fetching */

/* Makes the request for the next run of slots that differ. False: there is none. */
static bool
want_slots(OrrLww *self)
{
    size_t *slot = &self->compare.at;

    while (*slot < ORR_SLOT_COUNT &&
           !orr_reconcile_has_slot(self->reconcile, (uint16_t)*slot)) {
        ++*slot;
    }
    if (*slot == ORR_SLOT_COUNT) {
        return false;
    }
    begin_request(self, MESSAGE_WANT_ALL);
    orr_put_number(self->message, *slot);
    while (orr_reconcile_has_slot(self->reconcile, (uint16_t)*slot)) {
        ++*slot;
    }
    orr_put_number(self->message, *slot - 1);
    return true;
}

/* The same for the next items in the list of differences. */
static bool
want_items(OrrLww *self)
{
    size_t count;
    const OrrDifference *differences = orr_reconcile_differences(self->reconcile, &count);
    size_t enough = MIN(self->batch_size + count / 8, ORR_LWW_BATCH_SIZE) / 2;
    size_t wanted = 0;

    begin_request(self, MESSAGE_WANT);
    for (; self->compare.at < count && wanted < WANTED_OF_SLOT_MAX; self->compare.at++) {
        if (wanted >= enough &&
            orr_reconcile_slot(differences[self->compare.at].hash) !=
                orr_reconcile_slot(differences[self->compare.at - 1].hash)) {
            break;
        }
        if (differences[self->compare.at].theirs) {
            orr_put_number(self->message, differences[self->compare.at].hash);
            wanted++;
        }
    }
    return wanted > 0;
}

static void
go_on(OrrLww *self, Peer *peer)
{
    if (self->compare.continues) {
        begin_request(self, MESSAGE_WANT_MORE);
    } else if (!(self->compare.stage == COMPARE_ALL ? want_slots(self) : want_items(self))) {
        finish(self, peer);
        return;
    }
    send_request(self, peer);
}

/* Waits until the bytes so far are within the rate. */
static void
pause_for(OrrLww *self, size_t size)
{
    uint64_t rate = rate_of(self);

    self->compare.waits = false;
    self->compare.next_at = self->compare.asked_at +
                            (rate > 0 ? (OrrTime)(size * (uint64_t)ORR_NS_PER_S / rate) : 0);
}

static OrrStatus
on_answer(OrrLww *self, Peer *peer, OrrLwwReader *reader)
{
    Compare *compare = &self->compare;
    OrrBytes request;
    OrrStatus status;
    size_t count;

    orr_get_marks(reader, self->read[0]);
    orr_get_marks(reader, self->read[1]);
    status = reader->failed ? ORR_MALFORMED
                            : orr_reconcile_step(self->reconcile, reader->rest, &request);
    if (status == ORR_STALE || status == ORR_MALFORMED) {
        return status == ORR_STALE ? ORR_OK : status;
    }
    if (compare->sync.round_trips == 1) {
        orr_marks_copy(compare->theirs, self->read[0]);
        orr_marks_copy(compare->their_floor, self->read[1]);
    }
    if (lww_is_outdated(self, self->seen, self->read[1])) {
        compare->sync.cause = ORR_LWW_REBUILD;
    }
    if (status == ORR_AGAIN) {
        ask(self, peer, request);
        return ORR_OK;
    }
    (void)orr_reconcile_differences(self->reconcile, &count);
    compare->sync.differing = count;
    compare->stage = status == ORR_FULL ? COMPARE_ALL : COMPARE_FETCHING;
    pause_for(self, compare->sync.bytes);
    return ORR_OK;
}

static OrrStatus
merge_next(OrrLww *self, OrrLwwReader *reader, const Source *source)
{
    Compare *compare = &self->compare;
    uint64_t before = orr_lww_digest(self);
    OrrLwwName name;
    OrrStatus status = orr_lww_merge_in(self, reader, source, &name);

    if (status != ORR_OK) {
        return status;
    }
    if (source->rebuild != NULL) {
        uint64_t hash = orr_lww_hash(self, &name);

        g_array_append_val(compare->received, hash);
    }
    compare->sync.differing += compare->stage == COMPARE_ALL && orr_lww_digest(self) != before;
    compare->sync.fetched++;
    self->view.fetched++;
    return ORR_OK;
}

static uint16_t
next_slot(OrrLwwReader items)
{
    return orr_get_name(&items).slot;
}

/* Merges the held items, unless `next` has more of their slot. */
static OrrStatus
end_slot(OrrLww *self, const OrrLwwReader *next, const Source *source)
{
    OrrLwwReader held = {.rest = orr_lww_bytes(self->compare.held)};
    OrrStatus status = ORR_OK;

    if (held.rest.size == 0 || (next != NULL && next_slot(*next) == next_slot(held))) {
        return ORR_OK;
    }
    while (status == ORR_OK && held.rest.size > 0) {
        status = merge_next(self, &held, source);
    }
    orr_lww_clear_held(self);
    return status;
}

/* A slot that has outgrown the limits keeps only its early keys held. */
static OrrStatus
limit_held(OrrLww *self, Peer *peer, const Source *source)
{
    Compare *compare = &self->compare;
    OrrLwwReader held = {.rest = orr_lww_bytes(compare->held)};
    g_autofree uint8_t *bytes = NULL;
    OrrStatus status = ORR_OK;

    if ((held.rest.size <= HELD_SIZE_MAX && compare->held_count <= HELD_ITEMS_MAX) ||
        compare->large_slot == next_slot(held) + 1u) {
        return ORR_OK;
    }
    compare->large_slot = next_slot(held) + 1u;
    bytes = g_byte_array_steal(compare->held, NULL);
    orr_lww_clear_held(self);
    while (status == ORR_OK && held.rest.size > 0) {
        status =
            orr_lww_hold_early(self, &held, peer) ? ORR_OK : merge_next(self, &held, source);
    }
    return status;
}

static OrrStatus
on_values(OrrLww *self, Peer *peer, OrrLwwReader *reader)
{
    Source source = source_of(self, peer);
    OrrStatus status = ORR_OK;
    uint64_t rest;

    /* A sender that has been rebuilt since may have dropped the held items. */
    if (self->compare.held->len > 0 && self->compare.held_is_outdated != source.outdated) {
        end(self, peer, false);
        return ORR_OK;
    }
    self->compare.held_is_outdated = source.outdated;
    pause_for(self, reader->rest.size);
    rest = orr_get_number(reader);
    self->compare.continues = rest != REST_NONE;
    while (status == ORR_OK && (reader->rest.size > 0 || reader->failed)) {
        status = end_slot(self, reader, &source);
        if (status == ORR_OK && !((rest == REST_OF_SLOT || self->compare.held->len > 0) &&
                                  orr_lww_hold_early(self, reader, peer))) {
            status = merge_next(self, reader, &source);
        }
    }
    if (status == ORR_OK) {
        status = rest == REST_OF_SLOT ? limit_held(self, peer, &source)
                                      : end_slot(self, NULL, &source);
    }
    if (status != ORR_OK) {
        end(self, peer, false);
    }
    return status == ORR_REFUSED ? ORR_OK : status;
}

OrrStatus
orr_lww_on_reply(OrrLww *self, Peer *peer, MessageKind kind, OrrLwwReader *reader)
{
    Compare *compare = &self->compare;

    if (orr_get_number(reader) != compare->request || !compare->waits ||
        !orr_id_equal(&peer->id, &compare->sync.peer) ||
        (kind == MESSAGE_ANSWER) != (compare->stage == COMPARE_ASKED)) {
        return reader->failed ? ORR_MALFORMED : ORR_OK;
    }
    compare->sync.bytes += reader->rest.size;
    return kind == MESSAGE_ANSWER ? on_answer(self, peer, reader)
                                  : on_values(self, peer, reader);
}

/* When, and with whom */

/* True if the peer has operations that will not come by themselves. */
static bool
has_gap(const OrrLww *self, const Peer *peer)
{
    if (peer->start > orr_marks_get(self->seen, &peer->id, peer->incarnation) ||
        lww_has_stale_operations(self, peer) ||
        !orr_lww_has_earlier(self, peer->seen, &peer->id, peer->incarnation) ||
        !orr_lww_has_earlier(self, peer->seen, &self->config.self, UINT64_MAX)) {
        return true;
    }
    return peer->pending_at != ORR_NEVER && self->now.mono_ns - peer->pending_at >= RELAY_NS &&
           !orr_marks_cover(self->seen, peer->pending);
}

/* True if there is a reason to compare with the peer now. */
static bool
find_cause(const OrrLww *self, const Peer *peer, OrrLwwCause *cause)
{
    OrrTime now = self->now.mono_ns;

    if (!lww_is_in_reach(self, peer) || !peer->knows_us || now < peer->retry_at) {
        return false;
    }
    *cause = lww_is_below_floor(self, peer) ? ORR_LWW_REBUILD
             : peer->asked                  ? ORR_LWW_ASKED
             : has_gap(self, peer)          ? ORR_LWW_GAP
                                            : ORR_LWW_BACKGROUND;
    /* A rebuild of the peer could drop the rest of a key that this member has evicted. */
    if (*cause == ORR_LWW_REBUILD || (*cause == ORR_LWW_ASKED && self->cache.evicted)) {
        return true;
    }
    if (lww_is_outdated(self, peer->seen, self->floor)) {
        return false; /* it is rebuilt first */
    }
    return *cause == ORR_LWW_ASKED || *cause == ORR_LWW_GAP ||
           ((self->config.compare_ns > 0 || lww_is_set_back(self) || peer->is_set_back) &&
            !self->full &&
            (now >= self->compare.due_at ||
             (peer->difference != 0 && peer->difference != peer->looked_for &&
              now - peer->differs_at >= DIFFERS_NS)));
}

/* Begins the most urgent comparison; peers take turns. */
static void
choose(OrrLww *self)
{
    OrrLwwCause most = ORR_LWW_BACKGROUND;
    Peer *chosen = NULL;
    guint first = 0;

    while (first < self->peers->len &&
           orr_id_compare(&lww_peer_at(self, first)->id, &self->compare.sync.peer) <= 0) {
        first++;
    }
    for (guint i = 0; i < self->peers->len; i++) {
        Peer *peer = lww_peer_at(self, (first + i) % self->peers->len);
        OrrLwwCause cause;

        if (find_cause(self, peer, &cause) && (chosen == NULL || cause > most)) {
            chosen = peer;
            most = cause;
        }
    }
    if (chosen != NULL) {
        begin(self, chosen, most);
    } else if (self->now.mono_ns >= self->compare.due_at) {
        orr_lww_plan_background(self);
    }
}

void
orr_lww_compare_step(OrrLww *self)
{
    Compare *compare = &self->compare;

    if (compare->stage != COMPARE_NONE && self->now.mono_ns >= compare->next_at) {
        Peer *peer = orr_lww_find_peer(self, &compare->sync.peer);

        if (peer == NULL || compare->waits) {
            compare->timeouts = MIN(compare->timeouts + 1, DOUBLINGS_MAX);
            end(self, peer, false);
        } else {
            go_on(self, peer);
        }
    }
    if (compare->stage == COMPARE_NONE) {
        choose(self);
    }
}

void
orr_lww_end_comparison(OrrLww *lww, OrrNow now, const OrrId *member)
{
    if (lww->compare.stage != COMPARE_NONE && orr_id_equal(&lww->compare.sync.peer, member)) {
        lww->now = now;
        orr_lww_give_up(lww);
        lww->beat_at = now.mono_ns; /* That step chooses the next comparison. */
    }
}

void
orr_lww_compare_now(OrrLww *lww, OrrNow now)
{
    lww->now = now;
    for (guint i = 0; i < lww->peers->len; i++) {
        lww_peer_at(lww, i)->asked |= lww_is_in_reach(lww, lww_peer_at(lww, i));
    }
    orr_lww_compare_step(lww);
}

size_t
orr_lww_compare_rest(const OrrLww *self)
{
    size_t count;
    const OrrDifference *differences = orr_reconcile_differences(self->reconcile, &count);
    size_t theirs = 0;

    for (size_t i = 0; self->compare.stage == COMPARE_FETCHING && i < count; i++) {
        theirs += differences[i].theirs;
    }
    return theirs - MIN(theirs, self->compare.sync.fetched);
}

OrrStatus
orr_lww_sync(const OrrLww *lww, size_t index, OrrLwwSync *sync)
{
    if (index >= lww->compare.history->len) {
        return ORR_NOT_FOUND;
    }
    *sync = g_array_index(lww->compare.history, OrrLwwSync, index);
    return ORR_OK;
}
