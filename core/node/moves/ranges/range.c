/* range.c - one move of ranges, at either side: its states, its slots, its messages. */
#include "node/moves/ranges/range.h"
#include "data/replication_node.h"
#include "slotmap/history.h"

#define BIT(state) (1u << ORR_RANGE_##state)
#define SILENCE_MIN (2 * ORR_NS_PER_S)
#define SILENCE_MAX (10 * ORR_NS_PER_S)
#define OWNER_SIZE (ORR_ID_SIZE + 8u + 4u) /* bytes of one, encoded */

const char *
orr_range_state_name(OrrRangeState state)
{
    static const char *const NAMES[] = {"starting", "copying",      "following",
                                        "paused",   "handing-over", "cleaning",
                                        "done",     "failed",       "cancelled"};

    return (unsigned)state < G_N_ELEMENTS(NAMES) ? NAMES[state] : "unknown";
}

const char *
orr_range_failure_name(OrrRangeFailure failure)
{
    static const char *const NAMES[ORR_RANGE_FAILURES] = {
        "none",     "target-full", "target-gone", "source-gone",
        "conflict", "flushed",     "unsupported", "cancelled"};

    return (unsigned)failure < G_N_ELEMENTS(NAMES) ? NAMES[failure] : "unknown";
}

/* States */

OrrRangeMove *
orr_range_new(OrrNode *node, const OrrId *name, bool imports, const OrrId *shard, GArray *slots)
{
    OrrRanges *ranges = orr_ranges_get(node);
    OrrRangeMove *move = g_new0(OrrRangeMove, 1);
    OrrRangeView *view = &move->view;
    const OrrMember *peer = orr_move_primary(node, shard);
    OrrId other = peer != NULL ? peer->id : ORR_ID_NONE;

    move->slots = g_array_ref(slots);
    move->shard = *shard;
    move->heard_at = node->now.mono_ns;
    move->merges = node->era.kind->merges;
    move->round = (OrrRangeRound){.needed = g_byte_array_new(),
                                  .theirs = g_byte_array_new(),
                                  .answered = g_array_new(false, false, sizeof(OrrId)),
                                  .doomed = g_array_new(false, false, sizeof(OrrSlotRange)),
                                  .limit = g_byte_array_new()};
    view->name = *name;
    view->imports = imports;
    view->source = imports ? other : orr_node_self(node)->shard->primary;
    view->target = imports ? orr_node_self(node)->shard->primary : other;
    view->slots = (const void *)slots->data;
    view->range_count = slots->len;
    for (size_t i = 0; i < view->range_count; i++) {
        view->slot_count += view->slots[i].last - view->slots[i].first + 1u;
    }
    view->state_since_ns = node->now.mono_ns;
    view->created_ms = view->updated_ms = view->heard_ms = orr_node_wall_ms(node);
    g_ptr_array_add(ranges->all, move);
    g_ptr_array_add(ranges->running, move);
    orr_ranges_changed(node);
    return move;
}

void
orr_range_free(gpointer data)
{
    OrrRangeMove *move = data;

    g_clear_pointer(&move->out.stream, orr_stream_free);
    orr_blob_unref(move->in.value);
    g_array_unref(move->slots);
    g_byte_array_unref(move->round.needed);
    g_byte_array_unref(move->round.theirs);
    g_array_unref(move->round.answered);
    g_array_unref(move->round.doomed);
    g_byte_array_unref(move->round.limit);
    g_free(move);
}

/* The only place where a move changes its state. */
void
orr_range_enter(OrrNode *node, OrrRangeMove *move, OrrRangeState state)
{
    static const unsigned ALWAYS = BIT(HANDING_OVER) | BIT(FAILED) | BIT(CANCELLED);
    static const unsigned ALLOWED[ORR_RANGE_RUNNING_STATES] = {
        [ORR_RANGE_STARTING] = BIT(COPYING) | BIT(CLEANING),
        [ORR_RANGE_COPYING] = BIT(FOLLOWING) | BIT(CLEANING),
        [ORR_RANGE_FOLLOWING] = BIT(PAUSED) | BIT(CLEANING),
        [ORR_RANGE_PAUSED] = BIT(FOLLOWING) | BIT(CLEANING),
        [ORR_RANGE_HANDING_OVER] = BIT(CLEANING) | BIT(DONE),
        [ORR_RANGE_CLEANING] = BIT(DONE),
    };
    OrrRangeView *view = &move->view;
    OrrTime spent_ns = node->now.mono_ns - view->state_since_ns;

    if (state == view->state) {
        return;
    }
    g_assert(view->state < ORR_RANGE_DONE);
    g_assert(((ALLOWED[view->state] | ALWAYS) >> state & 1u) != 0);
    view->state_ns[view->state] += spent_ns;
    if (!view->imports && orr_node_is_primary(node)) {
        node->transit.ranges->totals.state_ns[view->state] += spent_ns;
    }
    view->state = state;
    view->state_since_ns = node->now.mono_ns;
    view->updated_ms = orr_node_wall_ms(node);
    move->again_at = 0;
    if (state >= ORR_RANGE_HANDING_OVER) {
        g_clear_pointer(&move->out.stream, orr_stream_free);
        view->pending_bytes = 0;
        move->in.piece = 0;
        g_clear_pointer(&move->in.value, orr_blob_unref);
        move->round.tasks = NULL;
    }
    orr_ranges_changed(node);
}

void
orr_range_fail(OrrNode *node, OrrRangeMove *move, OrrRangeFailure failure, const char *text)
{
    if (move->view.failure == ORR_RANGE_NO_FAILURE) {
        move->view.failure = failure;
        g_snprintf(move->view.message, sizeof move->view.message, "%s", text);
        node->transit.ranges->due = true;
    }
}

void
orr_range_forget_failure(OrrRangeMove *move)
{
    move->view.failure = ORR_RANGE_NO_FAILURE;
    move->view.message[0] = '\0';
}

static void
report_end(OrrNode *node, const OrrRangeView *view)
{
    OrrRangeTotals *totals = &node->transit.ranges->totals;
    char text[ORR_RANGE_MESSAGE_SIZE + 80];

    g_snprintf(text, sizeof text, "%s of %u slots from %u on: %s%s%s",
               view->imports ? "import" : "export", view->slot_count, view->slots[0].first,
               orr_range_state_name(view->state), view->message[0] != '\0' ? ": " : "",
               view->message);
    orr_node_trace(node, ORR_TRACE_NOTE, NULL, text, node->out);
    if (view->imports) {
        node->statistics.keys_moved_in += view->state == ORR_RANGE_DONE ? view->keys : 0;
    } else if (view->state == ORR_RANGE_DONE) {
        totals->done++;
        totals->slots += view->slot_count;
        node->statistics.keys_moved_out += view->keys;
    } else {
        totals->failed[view->failure]++;
    }
}

void
orr_range_end(OrrNode *node, OrrRangeMove *move)
{
    const OrrRangeView *view = &move->view;

    for (size_t i = 0; i < view->range_count && node->keyspace != NULL; i++) {
        for (uint32_t slot = view->slots[i].first; slot <= view->slots[i].last; slot++) {
            orr_keyspace_hide_slot(node->keyspace, (uint16_t)slot, false);
        }
    }
    orr_range_end_pause(node, move);
    move->listed = false;
    g_ptr_array_remove(node->transit.ranges->running, move);
    orr_range_enter(node, move,
                    view->failure == ORR_RANGE_NO_FAILURE    ? ORR_RANGE_DONE
                    : view->failure == ORR_RANGE_BY_OPERATOR ? ORR_RANGE_CANCELLED
                                                             : ORR_RANGE_FAILED);
    if (orr_node_is_primary(node) || !move->inherited) {
        report_end(node, view);
    }
}

/* Waiting */

static void
on_synced(void *owner, OrrStatus status, uint64_t op, OrrNow now, OrrEffects *out)
{
    const GPtrArray *running = orr_ranges_get(owner)->running;

    (void)status; /* the node notes a failure of its log itself */
    (void)now;
    (void)out;
    for (guint i = 0; i < running->len; i++) {
        OrrRangeMove *move = g_ptr_array_index(running, i);

        if (move->barrier.op == op) {
            move->barrier.op = 0;
        }
    }
}

void
orr_range_barrier_sync(OrrNode *node, OrrRangeMove *move)
{
    orr_node_flush_data(node, node->out);
    (void)orr_node_sync_data(node, node->out);
    move->barrier.op = MAX(node->data.log_file.op, node->data.log_file.sync_op);
    if (move->barrier.op != 0) {
        (void)orr_gate_hold(node->gate, move->barrier.op, on_synced, node, move->barrier.op);
    }
}

void
orr_range_barrier_set(OrrNode *node, OrrRangeMove *move, bool sync)
{
    orr_node_flush_data(node, node->out);
    move->barrier = (OrrRangeBarrier){.offset = orr_replication_offset(node->replication)};
    if (sync &&
        (move->view.imports ? orr_move_syncs_arrivals(node) : !orr_node_may_lose_data(node))) {
        orr_range_barrier_sync(node, move);
    }
    if (node->era.kind->moves != NULL) {
        node->era.kind->moves->begin(node, move);
    } else {
        orr_replication_ask_acks(node->replication, node->now, node->out);
    }
}

bool
orr_range_barrier_passed(const OrrNode *node, const OrrRangeMove *move)
{
    return ORR_PLANTED(&node->config.settings, MOVED_UNREPLICATED) ||
           (move->barrier.op == 0 &&
            (node->era.kind->moves != NULL
                 ? move->round.tasks == NULL
                 : orr_mates_have(node, orr_range_mates(move), move->barrier.offset)));
}

bool
orr_range_is_time(const OrrNode *node, OrrRangeMove *move)
{
    if (node->now.mono_ns < move->again_at) {
        return false;
    }
    move->again_at = node->now.mono_ns + ORR_MOVE_AGAIN;
    return true;
}

bool
orr_range_peer_is_gone(const OrrNode *node, const OrrRangeMove *move, uint64_t epoch)
{
    const OrrMember *peer = orr_move_primary(node, &move->shard);
    OrrTime patience_ns =
        CLAMP(node->config.settings.node_timeout_ns, SILENCE_MIN, SILENCE_MAX);

    return peer == NULL || peer->shard->epoch > epoch ||
           node->now.mono_ns - move->heard_at > patience_ns;
}

bool
orr_range_peer_is_lost(const OrrNode *node, const OrrRangeMove *move)
{
    return orr_move_shard_has_ended(node, &move->shard) ||
           (orr_move_primary(node, &move->shard) == NULL &&
            orr_node_shard_is_dead(node, &move->shard));
}

bool
orr_range_sees_new_map(const OrrNode *node, OrrRangeMove *move)
{
    uint64_t before = move->map_seen;

    move->map_seen = orr_slotmap_change(node->context.slotmap);
    return move->map_seen != before;
}

/* Slots */

uint32_t
orr_range_first_in(const GArray *slots, OrrSlotRange range)
{
    const OrrSlotRange *list = (const void *)slots->data;
    guint low = 0;
    guint high = slots->len;

    while (low < high) {
        guint middle = (low + high) / 2;

        if (list[middle].last < range.first) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    if (low == slots->len || list[low].first > range.last) {
        return ORR_SLOT_COUNT;
    }
    return MAX(list[low].first, range.first);
}

void
orr_range_add_slot(GArray *slots, uint16_t slot)
{
    OrrSlotRange one = {slot, slot};

    if (slots->len > 0 && g_array_index(slots, OrrSlotRange, slots->len - 1).last + 1 == slot) {
        g_array_index(slots, OrrSlotRange, slots->len - 1).last = slot;
    } else {
        g_array_append_val(slots, one);
    }
}

/* Slots that were never claimed have version 0 and no owner. */
static void
add_owners(const OrrSlotMap *map, OrrSlotRange range, GArray *owners)
{
    for (uint32_t next = range.first; next <= range.last;) {
        OrrSlotView view = orr_slotmap_get(map, (uint16_t)next);
        OrrSlotsRecord owner = {view.shard, view.version,
                                orr_slotmap_last_claim(map, next, range.last).range};

        g_array_append_val(owners, owner);
        next = owner.range.last + 1u;
    }
}

GArray *
orr_range_owners(const OrrNode *node, const GArray *slots)
{
    GArray *owners = g_array_new(false, false, sizeof(OrrSlotsRecord));

    for (guint i = 0; i < slots->len; i++) {
        add_owners(node->context.slotmap, g_array_index(slots, OrrSlotRange, i), owners);
    }
    return owners;
}

uint32_t
orr_range_count_owned(const OrrNode *node, const OrrRangeMove *move, const OrrId *shard,
                      uint64_t version)
{
    uint32_t count = 0;

    for (size_t i = 0; i < move->view.range_count; i++) {
        uint32_t cursor = move->view.slots[i].first;
        OrrSlotsRecord owner;

        while (orr_slotmap_next(node->context.slotmap, &cursor, move->view.slots[i].last,
                                &owner) == ORR_OK) {
            if (orr_id_equal(&owner.shard, shard) && owner.version >= version) {
                count += owner.range.last - owner.range.first + 1u;
            }
        }
    }
    return count;
}

/* The move reads the result from the slot map, or from its own fields. */
static void
on_decided(OrrNode *node, uint64_t caller, const OrrMapChange *change, const char *error)
{
    OrrRangeMove *move = orr_ranges_running(node, &change->move.name);

    (void)caller;
    if (move != NULL) {
        move->proposing = false;
        node->transit.ranges->due |= error == NULL;
    }
}

static OrrStatus
propose(OrrNode *node, OrrRangeMove *move, OrrMapChange change)
{
    /* The source must neither serve nor delete its keys before it knows the owner. */
    OrrMapReceipt receipt = {
        on_decided, 0, change.type != ORR_MAP_MOVE_OPEN && change.type != ORR_MAP_MOVE_ABORT};
    OrrStatus status;

    change.move = (OrrMapMove){.way = ORR_MOVE_OF_RANGES,
                               .name = move->view.name,
                               .peer = move->shard,
                               .imports = move->view.imports,
                               .roster = move->round.roster};
    status = orr_map_propose(node, &change, receipt, node->out).status;
    move->proposing = status == ORR_AGAIN;
    return status;
}

OrrStatus
orr_range_propose_step(OrrNode *node, OrrRangeMove *move, OrrMapChangeType type)
{
    g_autofree OrrSlotsRecord *claims = g_new(OrrSlotsRecord, move->view.range_count);

    for (size_t i = 0; i < move->view.range_count; i++) {
        claims[i] = (OrrSlotsRecord){move->shard, 0, move->view.slots[i]};
    }
    return propose(
        node, move,
        (OrrMapChange){.type = type, .claims = claims, .claim_count = move->view.range_count});
}

OrrStatus
orr_range_propose(OrrNode *node, OrrRangeMove *move, const OrrId *to, uint64_t version,
                  unsigned flags)
{
    g_autoptr(GArray) owners = orr_range_owners(node, move->slots);
    OrrSlotsRecord *claims = (void *)owners->data;
    size_t count = 0;
    OrrMapChange change;

    for (guint i = 0; i < owners->len; i++) {
        OrrSlotRange range = claims[i].range;

        if (claims[i].version >= version ||
            !orr_id_equal(&claims[i].shard, orr_range_own_shard(node))) {
            continue;
        }
        if (count > 0 && claims[count - 1].range.last + 1 == range.first) {
            claims[count - 1].range.last = range.last;
        } else {
            claims[count++] = (OrrSlotsRecord){*to, version, range};
        }
    }
    if (count > 0) {
        move->agreed = false;
        move->accord_at = 0;
    }
    change = orr_map_slots(claims, count, flags);
    if (orr_id_equal(to, &move->shard)) { /* otherwise only the versions change */
        change.type = ORR_MAP_MOVE_COMMIT;
    }
    return propose(node, move, change);
}

/* Messages */

GByteArray *
orr_range_body(const OrrId *name)
{
    return g_byte_array_append(g_byte_array_new(), name->bytes, ORR_ID_SIZE);
}

void
orr_range_put_slots(GByteArray *body, const GArray *slots)
{
    for (guint i = 0; i < slots->len; i++) {
        uint8_t text[4];

        orr_store_u16(text, g_array_index(slots, OrrSlotRange, i).first);
        orr_store_u16(text + 2, g_array_index(slots, OrrSlotRange, i).last);
        g_byte_array_append(body, text, sizeof text);
    }
}

/* Ranges ascend: this one begins at `*next` or later. */
static OrrSlotRange
take_range(OrrReader *body, uint32_t *next)
{
    OrrSlotRange range;

    range.first = orr_take_u16(body);
    range.last = orr_take_u16(body);
    body->failed |=
        range.first < *next || range.first > range.last || range.last >= ORR_SLOT_COUNT;
    *next = range.last + 1u;
    return range;
}

GArray *
orr_range_take_slots(OrrReader *body)
{
    g_autoptr(GArray) slots = g_array_new(false, false, sizeof(OrrSlotRange));
    uint32_t next = 0;

    do {
        OrrSlotRange range = take_range(body, &next);

        g_array_append_val(slots, range);
    } while (body->rest.size > 0 && !body->failed);
    return body->failed ? NULL : g_steal_pointer(&slots);
}

void
orr_range_put_owners(GByteArray *body, const OrrNode *node, const GArray *slots)
{
    g_autoptr(GArray) owners = orr_range_owners(node, slots);

    for (guint i = 0; i < owners->len; i++) {
        const OrrSlotsRecord *owner = &g_array_index(owners, OrrSlotsRecord, i);
        uint8_t text[OWNER_SIZE];
        OrrWriter writer = {text, 0};

        orr_put_id(&writer, &owner->shard);
        orr_put_u64(&writer, owner->version);
        orr_put_u16(&writer, owner->range.first);
        orr_put_u16(&writer, owner->range.last);
        g_byte_array_append(body, text, sizeof text);
    }
}

/* Only gossip tells who had free slots last, and so who keeps their keys. */
static bool
is_unknown_release(const OrrNode *node, const OrrSlotsRecord *claim)
{
    for (uint16_t slot = claim->range.first;
         orr_id_is_none(&claim->shard) && slot <= claim->range.last; slot++) {
        if (orr_slotmap_get(node->context.slotmap, slot).version < claim->version) {
            return true;
        }
    }
    return false;
}

GArray *
orr_range_take_owners(const OrrNode *node, OrrReader *body)
{
    g_autoptr(GArray) owners = g_array_new(false, false, sizeof(OrrSlotsRecord));
    uint32_t next = 0;

    do {
        OrrSlotsRecord owner;

        owner.shard = orr_take_id(body);
        owner.version = orr_take_u64(body);
        owner.range = take_range(body, &next);
        body->failed |= owner.version == 0; /* the sender has yet to learn the slot map */
        body->failed = body->failed || is_unknown_release(node, &owner); /* It will repeat. */
        g_array_append_val(owners, owner);
    } while (body->rest.size > 0 && !body->failed);
    return body->failed ? NULL : g_steal_pointer(&owners);
}

void
orr_range_send(OrrNode *node, const OrrId *shard, OrrMessageType type, OrrMove head,
               const GByteArray *body, OrrEffects *out)
{
    const OrrMember *peer = orr_move_primary(node, shard);

    /* In a large cluster a peer may not yet have told its capabilities in this incarnation. */
    if (peer != NULL && !orr_range_is_old(peer)) {
        head.body = orr_bytes(body->data, body->len);
        orr_move_send(node, &peer->address, type, &head, out);
    }
}

void
orr_range_tell(OrrNode *node, const OrrRangeMove *move, OrrMessageType type, OrrMove head,
               bool with_slots)
{
    g_autoptr(GByteArray) body = orr_range_body(&move->view.name);

    if (with_slots) {
        orr_range_put_slots(body, move->slots);
    }
    orr_range_send(node, &move->shard, type, head, body, node->out);
}

void
orr_range_tell_failure(OrrNode *node, const OrrId *shard, const OrrId *name, OrrMove head,
                       const char *text)
{
    g_autoptr(GByteArray) body = orr_range_body(name);

    g_byte_array_append(body, (const uint8_t *)text, (guint)strlen(text));
    orr_range_send(node, shard, ORR_MESSAGE_RANGE_FAILED, head, body, node->out);
}

void
orr_range_hear_failure(OrrNode *node, OrrRangeMessage *message)
{
    OrrBytes told = orr_take_rest(&message->body);
    unsigned failure = message->head->verdict;
    char text[ORR_RANGE_MESSAGE_SIZE] = "";

    for (size_t i = 0; i < MIN(told.size, sizeof text - 1); i++) {
        text[i] = (char)(told.data[i] >= ' ' && told.data[i] <= '~' ? told.data[i] : '?');
    }
    if (failure == ORR_RANGE_NO_FAILURE || failure >= ORR_RANGE_FAILURES) {
        failure = ORR_RANGE_CONFLICT;
    }
    orr_range_fail(node, message->move, (OrrRangeFailure)failure, text);
}
