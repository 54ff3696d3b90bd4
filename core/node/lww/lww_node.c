/* lww_node.c - the machine of lww.h in a node: its life, its messages, time. */
#include "base/batch.h"
#include "base/sha256.h"
#include "data/replication_node.h"
#include "membership/tell.h"
#include "node/clients/forward.h"
#include "node/lww/inside.h"
#include "wire/bytes.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

#define STATUS_MAX_NS ORR_NS_PER_S /* between two statuses */
#define REPLACED_NS                                                                            \
    (3 * ORR_NS_PER_S)              /* of silence, if another node has the mate's address      \
                                     */
#define GONE_NS (60 * ORR_NS_PER_S) /* otherwise */
#define FREED_AT_ONCE 20000u        /* keys of a store */

OrrLww *
orr_node_lww(const OrrNode *node)
{
    return node->lww.machine != NULL && node->lww.inside->started ? node->lww.machine : NULL;
}

/* Life */

static void
clear_mate(gpointer mate)
{
    g_byte_array_unref(((OrrLwwMate *)mate)->token);
    g_byte_array_unref(((OrrLwwMate *)mate)->flushed);
}

OrrLwwInside *
orr_node_lww_inside(OrrNode *node)
{
    if (node->lww.inside == NULL) {
        OrrLwwInside *self = g_new0(OrrLwwInside, 1);

        self->mates = g_array_new(false, false, sizeof(OrrLwwMate));
        g_array_set_clear_func(self->mates, clear_mate);
        self->members_seen = UINT64_MAX;
        self->needed = g_byte_array_new();
        self->last_merged = g_byte_array_new();
        self->flushed = g_byte_array_new();
        self->pieces = g_byte_array_new();
        self->marks = g_byte_array_new();
        self->scratch = g_byte_array_sized_new(1); /* so that its data are never NULL */
        self->outbox = orr_effects_new();
        node->lww.inside = self;
        node->era.change = &orr_era_change;
    }
    return node->lww.inside;
}

void
orr_node_lww_free(OrrNode *node)
{
    OrrLwwInside *self = node->lww.inside;

    if (self != NULL) {
        orr_node_lww_free_machine(node, node->lww.machine);
        orr_prepare_drop(node);
        orr_lww_cache_clear(node);
        orr_conflicts_free(self->conflicts.kept);
        g_array_unref(self->mates);
        g_byte_array_unref(self->flushed);
        g_byte_array_unref(self->needed);
        g_byte_array_unref(self->last_merged);
        g_byte_array_unref(self->marks);
        g_byte_array_unref(self->pieces);
        g_byte_array_unref(self->scratch);
        orr_effects_free(self->outbox);
        g_free(self);
        node->lww = (OrrLwwState){.machine = NULL};
        node->era = (OrrEraState){.kind = &orr_era_stream};
    }
}

/* The machine */

static void
on_send(void *context, const OrrId *member, OrrBytes message)
{
    orr_node_lww_send(context, member, ORR_MESSAGE_LWW, (OrrMove){.body = message});
}

static void
list_dropped(OrrNode *node, const OrrRecord *record)
{
    OrrRecord lost = {.kind =
                          record->field.size > 0 ? ORR_RECORD_HASH_FIELD : ORR_RECORD_STRING,
                      .wall_ms = node->context.cluster_ms,
                      .key = record->key,
                      .field = record->field};

    orr_replication_lose_write(node->replication, &lost, node->out);
}

static void
on_changed(void *context, const OrrRecord *record)
{
    OrrNode *node = context;
    OrrLwwInside *self = node->lww.inside;

    if (node->lww.machine != NULL && orr_lww_drops_evicted(node->lww.machine)) {
        list_dropped(node, record);
    }
    orr_expiry_note_first(node, record);
    /* The slot may come back once all members have confirmed that their old keys are gone. */
    node->lww.inside->has_dropped |=
        (record->kind == ORR_RECORD_DELETE || record->kind == ORR_RECORD_DELETE_FIELD) &&
        !orr_node_owns(node, record->slot);
    orr_node_show(node, record);
    if (record->kind != ORR_RECORD_STRING && record->kind != ORR_RECORD_HASH_FIELD) {
        return;
    }
    bool is_stray = node->life != ORR_LIFE_UP || !orr_node_owns(node, record->slot);

    orr_slot_set_put(&self->arrivals, record->slot, is_stray);
    if (is_stray) {
        self->has_strays = true;
        self->cache.stray_slot = MIN(self->cache.stray_slot, record->slot);
    }
}

static void
on_store(void *context, const OrrRecord *record)
{
    OrrNode *node = context;

    if (node->data.log != NULL) {
        orr_node_log_record(node, record);
    }
}

static void
on_marks(void *context, OrrBytes marks)
{
    OrrNode *node = context;

    orr_array_assign(node->lww.inside->marks, marks);
    orr_era_log(node);
}

static OrrLwwConfig
config_of(OrrNode *node)
{
    const OrrSettings *settings = &node->config.settings;

    return (OrrLwwConfig){
        .self = node->sender.self,
        .incarnation = node->boot.count,
        .hash_slot_by = settings->hash_slot_by,
        .planted = settings->planted,
        .sink = {.context = node,
                 .send = on_send,
                 .changed = on_changed,
                 .store = on_store,
                 .store_marks = on_marks},
        .ahead_max_ms = settings->lww_clock_ahead_ns / ORR_NS_PER_MS,
        .backlog_size = settings->backlog_size,
        .compare_ns = settings->lww_compare_ns,
        .compare_bytes_per_s = settings->lww_compare_rate,
        .absent_max_ns = settings->lww_absent_max_ns,
        .conflicts_max = settings->lww_conflicts_max,
    };
}

OrrLww *
orr_node_lww_new_machine(OrrNode *node)
{
    OrrLwwConfig config = config_of(node);
    uint8_t secret[ORR_SHA256_SIZE];
    OrrHmac hmac;

    orr_hmac_init(&hmac, orr_bytes_of_string(node->config.settings.bus_key));
    orr_hmac_tag(&hmac, orr_bytes(orr_node_self(node)->shard->id.bytes, ORR_ID_SIZE), secret);
    config.secret[0] = orr_load_u64(secret);
    config.secret[1] = orr_load_u64(secret + 8);
    config.seed = orr_rng_next(&node->context.rng);
    return orr_lww_new(&config);
}

void
orr_node_lww_free_machine(OrrNode *node, OrrLww *machine)
{
    OrrKeyspace *store;

    if (machine == NULL) {
        return;
    }
    store = orr_lww_free_but_store(machine);
    if (orr_keyspace_count(store) > FREED_AT_ONCE && node->data.old_keyspaces != NULL) {
        g_ptr_array_add(node->data.old_keyspaces, store);
    } else {
        orr_keyspace_free(store);
    }
}

void
orr_node_lww_start(OrrNode *node, bool prepared)
{
    OrrLwwInside *self = node->lww.inside;
    OrrNow now;

    node->context.cluster_ms =
        orr_cluster_clock_ms(&node->clock, node->now); /* BOOT has not set it */
    now = orr_node_lww_now(node);
    now.wall_ms = self->changed_ms != 0 ? self->changed_ms : now.wall_ms;
    orr_array_assign(self->scratch, orr_array_bytes(self->marks)); /* it may store new ones */
    if (prepared) {
        OrrLwwConfig config = config_of(node);

        orr_lww_set(node->lww.machine, &config);
        orr_lww_start_imported(node->lww.machine, now);
    } else if (orr_lww_start(node->lww.machine, now, orr_array_bytes(self->scratch)) !=
               ORR_OK) {
        self->damaged = true;
        return;
    }
    self->started = true;
    self->compound.end = 0;
    orr_lww_use_receipts(node->lww.machine);
    orr_lww_cache_clear(node);
    orr_lww_cache_update(node);
    orr_lww_allow_purges(node->lww.machine, orr_node_wants_lww(node));
    orr_lww_set_batch_size(node->lww.machine, orr_batch_size(node->config.settings.piece_size,
                                                             0, ORR_LWW_BATCH_SIZE));
    orr_lww_watch_parts(node->lww.machine, orr_lww_cache_on_part);
    self->started_at = self->source_at = now.mono_ns;
    self->members_seen = UINT64_MAX;
    orr_node_lww_update_mates(node);
}

void
orr_node_lww_configure(OrrNode *node)
{
    if (orr_node_wants_lww(node) && node->config.role != ORR_ROLE_WITNESS) {
        (void)orr_node_lww_inside(node);
    }
    if (orr_node_lww(node) != NULL) {
        OrrLwwConfig config = config_of(node);

        orr_lww_set(node->lww.machine, &config);
        /* A change to async waits only for the deletes that are written. */
        orr_lww_allow_purges(node->lww.machine, orr_node_wants_lww(node));
    }
}

/* Mates */

OrrLwwMate *
orr_node_lww_mate(const OrrNode *node, const OrrId *id)
{
    GArray *mates = node->lww.inside->mates;

    for (guint i = 0; i < mates->len; i++) {
        if (orr_id_equal(&g_array_index(mates, OrrLwwMate, i).id, id)) {
            return &g_array_index(mates, OrrLwwMate, i);
        }
    }
    return NULL;
}

static bool
is_mate(const OrrNode *node, const OrrMember *member)
{
    const OrrMember *self = orr_node_self(node);

    return member != NULL && member != self && member->shard == self->shard &&
           orr_member_counts(member) && member->role != ORR_ROLE_WITNESS;
}

void
orr_node_lww_update_mates(OrrNode *node)
{
    OrrLwwInside *self = node->lww.inside;
    const OrrMembers *members = node->context.members;
    g_autofree OrrId *ids = NULL;

    if (self->members_seen == members->change) {
        return;
    }
    self->members_seen = members->change;
    for (guint i = self->mates->len; i-- > 0;) {
        if (!is_mate(node, orr_members_find(members,
                                            &g_array_index(self->mates, OrrLwwMate, i).id))) {
            g_array_remove_index(self->mates, i);
        }
    }
    for (const OrrMember *member = members->self->shard->mates; member != NULL;
         member = member->next_mate) {
        if (is_mate(node, member) && orr_node_lww_mate(node, &member->id) == NULL) {
            OrrLwwMate mate = {
                .id = member->id, .token = g_byte_array_new(), .flushed = g_byte_array_new()};

            g_array_append_val(self->mates, mate);
        }
    }
    ids = g_new(OrrId, self->mates->len);
    for (guint i = 0; i < self->mates->len; i++) {
        ids[i] = g_array_index(self->mates, OrrLwwMate, i).id;
    }
    if (self->started) {
        orr_lww_set_members(node->lww.machine, orr_node_lww_now(node), ids, self->mates->len);
    }
}

/* Messages */

uint64_t
orr_node_lww_shard(const OrrNode *node)
{
    return XXH3_64bits(orr_node_self(node)->shard->id.bytes, ORR_ID_SIZE);
}

void
orr_node_lww_send(OrrNode *node, const OrrId *mate, OrrMessageType type, OrrMove move)
{
    const OrrMember *member = orr_members_find(node->context.members, mate);
    OrrMessage message = {.type = type, .move = move};

    if (member != NULL && orr_member_announced(member, ORR_CAN_LWW)) {
        message.move.number = node->lww.inside->era.number;
        message.move.version = orr_node_lww_shard(node);
        orr_tell_member(&node->sender, node->lww.inside->outbox, member, &message);
    }
}

static bool
is_of_shard(const OrrNode *node, const OrrMember *peer, const OrrMove *move)
{
    return is_mate(node, peer) && move->version == orr_node_lww_shard(node) &&
           node->config.role != ORR_ROLE_WITNESS;
}

OrrBytes
orr_take_sized(OrrReader *reader)
{
    size_t size = orr_take_u32(reader);
    const uint8_t *data = orr_take(reader, size);

    return reader->failed ? ORR_BYTES_EMPTY : orr_bytes(data, size);
}

bool
orr_node_lww_accepts(const OrrNode *node, const OrrMember *peer, const OrrMove *move)
{
    return node->lww.machine != NULL && move->number == node->lww.inside->era.number &&
           is_of_shard(node, peer, move) && !orr_lww_is_outside_log(node, &peer->id);
}

void
orr_node_on_lww(OrrNode *node, const OrrMember *peer, const OrrMessage *message)
{
    if (message->type == ORR_MESSAGE_LWW_STATUS && is_of_shard(node, peer, &message->move)) {
        OrrLwwMate *mate;

        (void)orr_node_lww_inside(node);
        orr_node_lww_update_mates(node);
        mate = orr_node_lww_mate(node, &peer->id);
        if (mate != NULL) {
            orr_era_on_status(node, mate, message);
        }
        orr_era_finish_flushes(node);
    } else if (orr_node_lww_accepts(node, peer, &message->move)) {
        orr_era_tell_flush(node, &peer->id);
        orr_node_group_begin(node); /* a transaction stays whole in this log, too */
        node->frames.malformed +=
            orr_lww_received(node->lww.machine, orr_node_lww_now(node), &peer->id,
                             message->move.body) == ORR_MALFORMED;
        orr_node_group_end(node, node->out);
        orr_node_lww_log_receipt(node);
        orr_era_finish_flushes(node);
        if (node->now.mono_ns >= node->data.paused_until) {
            (void)orr_lww_cache_make_room(node); /* the timer alone evicts too slowly */
        }
        if (node->clients.parked > 0) {
            orr_node_unpark(node); /* their tokens may be covered now */
        }
    }
}

void
orr_node_lww_flush(OrrNode *node)
{
    if (node->lww.inside->started && node->data.group.depth == 0) {
        orr_conflict_log_new(node);
        orr_lww_flush(node->lww.machine, orr_node_lww_now(node));
    }
}

void
orr_node_lww_release(OrrNode *node, OrrEffects *out)
{
    OrrLwwInside *self = node->lww.inside;
    OrrEffects *outbox = self->outbox;
    uint64_t op;

    if (orr_effects_count(outbox) == 0 || node->data.group.depth > 0) {
        return;
    }
    if (node->lww.machine != NULL &&
        orr_lww_incarnation(node->lww.machine) != self->incarnation) {
        self->incarnation = orr_lww_incarnation(node->lww.machine);
        orr_node_lww_sync(node, out);
    }
    if (node->lww.machine != NULL &&
        (orr_lww_take_sync_request(node->lww.machine) || self->has_dropped ||
         orr_lww_backs_cache(node->lww.machine)) &&
        !node->data.disk_failed) {
        self->has_dropped = false;
        orr_node_lww_sync(node, out);
    }
    op = MAX(node->data.log_file.op, self->sync_op);
    if (op != 0) {
        out = orr_gate_hold(node->gate, op, NULL, node, 0);
    }
    orr_effects_append(out, outbox);
    orr_effects_clear(outbox);
}

/* Time */

bool
orr_node_lww_is_replaced(const OrrNode *node, const OrrId *id)
{
    const OrrMember *old = orr_members_find(node->context.members, id);
    const OrrMember *self = orr_node_self(node);

    for (const OrrMember *member = self->shard->mates; member != NULL && old != NULL;
         member = member->next_mate) {
        if (member != old &&
            (member == self || (is_mate(node, member) && orr_member_answers(member))) &&
            orr_address_compare(&member->address, &old->address) == 0) {
            return true;
        }
    }
    return false;
}

bool
orr_node_lww_advise(const OrrNode *node, const OrrLwwPeerView *peer, char *text)
{
    OrrTime silent_ns =
        node->now.mono_ns -
        (peer->heard_ns != ORR_NEVER ? peer->heard_ns : node->lww.inside->started_at);
    const OrrMember *member = orr_members_find(node->context.members, &peer->id);
    char id[ORR_ID_HEX_SIZE + 1];
    bool replaced;

    if (silent_ns < REPLACED_NS || member == NULL) {
        return false;
    }
    orr_id_format(&peer->id, id);
    if (orr_member_answers(member)) {
        g_snprintf(text, ORR_TRACE_TEXT_MAX + 1,
                   "a member cannot run lww and gets no data: upgrade or remove %s", id);
        return member->pulse_at != 0 && member->capabilities_of >= member->incarnation &&
               !orr_member_can(member, ORR_CAN_LWW);
    }
    replaced = orr_node_lww_is_replaced(node, &peer->id);
    g_snprintf(text, ORR_TRACE_TEXT_MAX + 1, "deletes are kept for a %s run CLUSTER FORGET %s",
               replaced ? "replaced member:" : "silent member; if it is gone,", id);
    return replaced || silent_ns >= GONE_NS;
}

static void
trace_advice(OrrNode *node, OrrEffects *out)
{
    char text[ORR_TRACE_TEXT_MAX + 1];
    OrrLwwPeerView peer;

    for (size_t i = 0; orr_lww_peer(node->lww.machine, i, &peer) == ORR_OK; i++) {
        OrrLwwMate *mate = orr_node_lww_mate(node, &peer.id);
        bool advises = orr_node_lww_advise(node, &peer, text);

        if (advises && !mate->advised) {
            orr_node_trace(node, ORR_TRACE_NOTE, NULL, text, out);
        }
        mate->advised = advises;
    }
}

/* A node that runs and wants async only answers, unless it withdraws a proposal. */
static bool
repeats_status(const OrrNode *node)
{
    return node->lww.inside != NULL &&
           (node->lww.machine != NULL || orr_node_wants_lww(node) || orr_era_takes_part(node));
}

void
orr_node_lww_time(OrrNode *node, OrrEffects *out)
{
    OrrLww *machine = node->lww.machine;

    if (repeats_status(node) && node->now.mono_ns >= node->lww.inside->status_at) {
        node->lww.inside->status_at =
            node->now.mono_ns + MIN(STATUS_MAX_NS, node->config.settings.node_timeout_ns / 2);
        orr_era_tell_again(node);
        if (orr_node_lww(node) != NULL) {
            trace_advice(node, out);
        }
    }
    /* A machine without its peers would drop the deletes that they lack. */
    if (machine == NULL || orr_node_has_lost_peers(node)) {
        return;
    }
    if (node->lww.inside->flush_at != 0) {
        orr_era_finish_flushes(node);
    }
    orr_lww_cache_time(node);
    orr_lww_cache_update(node);
    if (node->now.mono_ns >= orr_lww_deadline(machine)) {
        orr_lww_step(machine, orr_node_lww_now(node));
        if (node->clients.parked > 0) {
            orr_node_unpark(node); /* there may be room now */
        }
    }
    orr_conflict_log_trace(node, false, out);
}

OrrTime
orr_node_lww_deadline(const OrrNode *node)
{
    if (!repeats_status(node)) {
        return ORR_NEVER;
    }
    if (node->lww.machine != NULL && orr_node_has_lost_peers(node)) {
        return node->lww.inside->status_at;
    }
    OrrTime deadline = node->lww.machine != NULL ? orr_lww_deadline(node->lww.machine)
                                                 : orr_prepare_deadline(node);

    if (node->lww.machine != NULL && node->lww.inside->flush_at != 0) {
        deadline = MIN(deadline, node->lww.inside->flush_at);
    }
    return MIN(deadline, MIN(node->lww.inside->status_at, node->lww.inside->listens_until));
}
