/* ranges.c - the moves of ranges that a node takes part in: it steps them, shows them, and
 * tells commands whether they have to wait. */
#include "node/moves/ranges/range.h"

#define TICK (ORR_MOVE_AGAIN / 2)
#define LOG_TIME_MIN ORR_NS_PER_S /* for which a caller finds a finished move in any case */
#define ROUNDS_MAX 4 /* of one step; a move that has more to do gets another step */

static uint64_t
reign_of(const OrrNode *node)
{
    return orr_node_is_primary(node) ? orr_node_self(node)->shard->epoch : 0;
}

OrrRanges *
orr_ranges_get(OrrNode *node)
{
    if (node->transit.ranges == NULL) {
        OrrRanges *ranges = g_new0(OrrRanges, 1);

        ranges->all = g_ptr_array_new_with_free_func(orr_range_free);
        ranges->running = g_ptr_array_new();
        ranges->claims = g_array_new(false, false, sizeof(OrrSlotsRecord));
        ranges->shard = *orr_range_own_shard(node);
        ranges->reign = node->life == ORR_LIFE_UP ? reign_of(node) : 0;
        node->transit.ranges = ranges;
    }
    return node->transit.ranges;
}

void
orr_ranges_free(OrrNode *node)
{
    OrrRanges *ranges = node->transit.ranges;

    if (ranges != NULL) {
        g_ptr_array_unref(ranges->running);
        g_ptr_array_unref(ranges->all);
        g_array_unref(ranges->claims);
        g_free(ranges);
        node->transit = (OrrTransit){.ranges = NULL};
    }
}

/* Finding */

static guint
running_count(const OrrNode *node)
{
    return node->transit.ranges != NULL ? node->transit.ranges->running->len : 0;
}

static OrrRangeMove *
running_at(const OrrNode *node, guint index)
{
    return g_ptr_array_index(node->transit.ranges->running, index);
}

OrrRangeMove *
orr_ranges_running(const OrrNode *node, const OrrId *name)
{
    for (guint i = 0; i < running_count(node); i++) {
        if (orr_id_equal(&running_at(node, i)->view.name, name)) {
            return running_at(node, i);
        }
    }
    return NULL;
}

uint32_t
orr_ranges_first_moving(const OrrNode *node, OrrSlotRange range)
{
    uint32_t first = ORR_SLOT_COUNT;

    for (guint i = 0; i < running_count(node); i++) {
        first = MIN(first, orr_range_first_in(running_at(node, i)->slots, range));
    }
    return first;
}

OrrRangeMove *
orr_ranges_at(const OrrNode *node, uint16_t slot)
{
    for (guint i = 0; i < running_count(node); i++) {
        if (orr_range_first_in(running_at(node, i)->slots, (OrrSlotRange){slot, slot}) ==
            slot) {
            return running_at(node, i);
        }
    }
    return NULL;
}

OrrRangeMove *
orr_ranges_overlap(const OrrNode *node, const GArray *slots, uint16_t *slot)
{
    for (guint i = 0; i < running_count(node); i++) {
        for (guint k = 0; k < slots->len; k++) {
            uint32_t first = orr_range_first_in(running_at(node, i)->slots,
                                                g_array_index(slots, OrrSlotRange, k));

            if (first < ORR_SLOT_COUNT) {
                *slot = (uint16_t)first;
                return running_at(node, i);
            }
        }
    }
    return NULL;
}

const OrrRangeView *
orr_node_range_move(const OrrNode *node, size_t index)
{
    const GPtrArray *all = node->transit.ranges != NULL ? node->transit.ranges->all : NULL;

    if (all == NULL || index >= all->len) {
        return NULL;
    }
    return &((const OrrRangeMove *)g_ptr_array_index(all, all->len - 1 - index))->view;
}

const OrrRangeView *
orr_ranges_find(const OrrNode *node, const OrrId *name)
{
    for (size_t i = 0;; i++) {
        const OrrRangeView *view = orr_node_range_move(node, i);

        if (view == NULL || orr_id_equal(&view->name, name)) {
            return view;
        }
    }
}

const OrrRangeView *
orr_ranges_of_slot(const OrrNode *node, uint16_t slot)
{
    const OrrRangeMove *move = orr_ranges_at(node, slot);

    return move != NULL ? &move->view : NULL;
}

OrrRangeTotals
orr_node_range_totals(const OrrNode *node)
{
    OrrRangeTotals totals = {0};

    if (node->transit.ranges != NULL) {
        totals = node->transit.ranges->totals;
    }
    for (guint i = 0; i < running_count(node); i++) {
        totals.imports_running += running_at(node, i)->view.imports;
        totals.exports_running += !running_at(node, i)->view.imports;
    }
    return totals;
}

/* Callers */

void
orr_ranges_allow(OrrNode *node, const OrrId *name, uint64_t keys, uint64_t bytes)
{
    OrrRangeMove *move = orr_ranges_running(node, name);

    if (move != NULL && move->out.stream != NULL) {
        orr_stream_allow(move->out.stream, keys, bytes);
        /* otherwise an answer of the target is the next step */
        node->transit.ranges->due |= keys > 0 && bytes > 0 &&
                                     move->view.state == ORR_RANGE_COPYING &&
                                     move->view.pending_bytes == 0;
    }
}

bool
orr_ranges_cancel(OrrNode *node, const OrrId *name)
{
    OrrRangeMove *move = orr_ranges_running(node, name);

    if (move == NULL || move->view.state > ORR_RANGE_PAUSED ||
        move->view.failure != ORR_RANGE_NO_FAILURE) {
        return false;
    }
    orr_range_fail(node, move, ORR_RANGE_BY_OPERATOR, "Cancelled due to user request");
    return true;
}

/* Commands */

static OrrRangeHold
hold_of(const OrrNode *node, const OrrRangeMove *move, bool owned)
{
    const OrrSettings *settings = &node->config.settings;
    OrrRangeState state = move->view.state;

    if (state == ORR_RANGE_CLEANING || move->out.aborting) {
        return ORR_HOLD_NONE;
    }
    if (move->view.imports) { /* a redirected client may be faster than the claim */
        return owned || state == ORR_RANGE_PAUSED ? ORR_HOLD_ALL : ORR_HOLD_NONE;
    }
    if (state == ORR_RANGE_HANDING_OVER) {
        bool would_serve = orr_node_is_primary(node) || node->era.kind->merges;

        return owned && !move->agreed && would_serve ? ORR_HOLD_ALL : ORR_HOLD_NONE;
    }
    if (state == ORR_RANGE_PAUSED) {
        return ORR_PLANTED(settings, RANGE_UNPAUSED) ? ORR_HOLD_NONE : ORR_HOLD_WRITES;
    }
    return orr_stream_is_full(move->out.stream) && !ORR_PLANTED(settings, RANGE_UNTHROTTLED)
               ? ORR_HOLD_SLOW
               : ORR_HOLD_NONE;
}

OrrRangeHold
orr_ranges_hold(const OrrNode *node, uint16_t slot)
{
    const OrrRangeMove *move = orr_ranges_at(node, slot);

    if (move == NULL) {
        return ORR_HOLD_NONE;
    }
    return hold_of(node, move,
                   orr_slotmap_owns(node->context.slotmap, slot, orr_range_own_shard(node)));
}

OrrRangeHold
orr_ranges_hold_any(const OrrNode *node)
{
    OrrRangeHold strongest = ORR_HOLD_NONE;

    for (guint i = 0; i < running_count(node); i++) {
        const OrrRangeMove *move = running_at(node, i);
        OrrRangeHold hold = hold_of(node, move, move->view.state == ORR_RANGE_HANDING_OVER);

        strongest = MAX(strongest, hold);
    }
    return strongest;
}

bool
orr_ranges_guard_copy(const OrrNode *node)
{
    if (node->era.kind->merges) {
        return running_count(node) > 0;
    }
    for (guint i = 0; i < running_count(node) && orr_node_is_primary(node); i++) {
        const OrrRangeView *view = &running_at(node, i)->view;

        if (view->imports &&
            (view->state == ORR_RANGE_PAUSED || view->state == ORR_RANGE_HANDING_OVER)) {
            return true;
        }
    }
    return false;
}

bool
orr_ranges_reserve(const OrrNode *node, uint16_t slot)
{
    const OrrRangeMove *move = orr_ranges_at(node, slot);

    return move != NULL && !orr_node_shard_is_dead(node, &move->shard);
}

void
orr_ranges_count_delay(OrrNode *node)
{
    node->transit.ranges->totals.writes_delayed++;
}

/* For transit.h and listeners.h */

static void
on_flush(OrrNode *node, OrrSlotRange range)
{
    for (guint i = 0; i < running_count(node); i++) {
        OrrRangeMove *move = running_at(node, i);

        if (move->view.state > ORR_RANGE_STARTING && move->view.state <= ORR_RANGE_PAUSED &&
            orr_range_first_in(move->slots, range) < ORR_SLOT_COUNT) {
            orr_range_fail(node, move, ORR_RANGE_FLUSHED, "Data was flushed");
        }
    }
}

static void
on_write(OrrNode *node, const OrrRecord *record)
{
    OrrRangeMove *move;

    if (record->kind == ORR_RECORD_FLUSH) {
        on_flush(node, (OrrSlotRange){orr_load_u16(record->value.data),
                                      orr_load_u16(record->value.data + 2)});
        return;
    }
    move = orr_ranges_at(node, record->slot);
    if (move != NULL) {
        orr_range_out_on_write(node, move, record);
    }
}

static const OrrListener LISTENER = {.on_write = on_write};

static bool
holds(const OrrNode *node, uint16_t slot, const OrrId *shard)
{
    const OrrRangeMove *move = orr_ranges_at(node, slot);

    return move != NULL && move->listed && move->view.state != ORR_RANGE_CLEANING &&
           (shard == NULL || orr_id_equal(&move->shard, shard));
}

bool
orr_ranges_bring(const OrrNode *node, uint64_t number)
{
    for (guint i = 0; i < running_count(node); i++) {
        if (running_at(node, i)->in.piece == number) {
            return true;
        }
    }
    return false;
}

void
orr_ranges_changed(OrrNode *node)
{
    OrrRanges *ranges = node->transit.ranges;

    node->transit.holds = ranges->running->len > 0 ? holds : NULL;
    orr_listeners_set(&node->listeners, &LISTENER, ranges->running->len > 0);
    ranges->due = true;
    node->moves->stir = true;
    node->change++;
}

/* Messages */

static void
on_failed(OrrNode *node, OrrRangeMessage *message)
{
    if (message->move != NULL && message->move->view.imports) {
        orr_range_in_on_failed(node, message);
    } else if (message->move != NULL && message->move->out.stream != NULL) {
        orr_range_hear_failure(node, message);
    }
}

static void
tell_kind(OrrNode *node, OrrRangeMessage *message)
{
    node->coordinator->receive_range(node, message);
}

typedef enum Side { AT_SOURCE, AT_TARGET, AT_BOTH } Side;

static const struct {
    void (*handle)(OrrNode *node, OrrRangeMessage *message);
    Side side;
} HANDLERS[ORR_MESSAGE_TYPES] = {
    [ORR_MESSAGE_RANGE_REQUEST] = {orr_range_on_request, AT_SOURCE},
    [ORR_MESSAGE_RANGE_BEGIN] = {orr_range_on_begin, AT_TARGET},
    [ORR_MESSAGE_RANGE_CHUNK] = {orr_range_on_chunk, AT_TARGET},
    [ORR_MESSAGE_RANGE_ACK] = {orr_range_on_ack, AT_SOURCE},
    [ORR_MESSAGE_RANGE_SYNC] = {orr_range_on_sync, AT_TARGET},
    [ORR_MESSAGE_RANGE_STORED] = {orr_range_on_stored, AT_SOURCE},
    [ORR_MESSAGE_RANGE_FAILED] = {on_failed, AT_BOTH},
    [ORR_MESSAGE_RANGE_ASK] = {tell_kind, AT_SOURCE},
    [ORR_MESSAGE_RANGE_OUTCOME] = {tell_kind, AT_TARGET},
    [ORR_MESSAGE_RANGE_QUERY] = {tell_kind, AT_TARGET},
    [ORR_MESSAGE_RANGE_OWNERS] = {tell_kind, AT_SOURCE},
    [ORR_MESSAGE_RANGE_DONE] = {tell_kind, AT_SOURCE},
};

/* Between two shards, only their present primaries speak of a move. */
void
orr_ranges_on_message(OrrNode *node, const OrrMember *peer, const OrrMessage *message)
{
    OrrRangeMessage heard = {.type = message->type,
                             .peer = peer,
                             .head = &message->move,
                             .body = {message->move.body, false}};
    Side side = HANDLERS[message->type].side;

    heard.name = orr_take_id(&heard.body);
    if (peer->shard == orr_node_self(node)->shard && node->era.kind->moves != NULL) {
        heard.move = orr_ranges_running(node, &heard.name);
        node->era.kind->moves->receive(node, &heard);
        return;
    }
    if (HANDLERS[message->type].handle == NULL || heard.body.failed ||
        !orr_node_is_primary(node) || !orr_member_is_primary(peer) ||
        peer->shard == orr_node_self(node)->shard ||
        message->move.epoch != peer->shard->epoch) {
        return;
    }
    heard.move = orr_ranges_running(node, &heard.name);
    if (heard.move != NULL) {
        if (!orr_id_equal(&heard.move->shard, &peer->shard->id) ||
            (side != AT_BOTH && heard.move->view.imports != (side == AT_TARGET))) {
            return;
        }
        heard.move->heard_at = node->now.mono_ns;
        heard.move->view.heard_ms = orr_node_wall_ms(node);
        node->transit.ranges->due = true;
    }
    HANDLERS[message->type].handle(node, &heard);
}

/* Steps */

static void
abandon(OrrNode *node, OrrRangeMove *move, const char *reason)
{
    orr_range_fail(node, move,
                   move->view.imports ? ORR_RANGE_TARGET_GONE : ORR_RANGE_SOURCE_GONE, reason);
    orr_range_end(node, move);
}

void
orr_ranges_reset(OrrNode *node, OrrEffects *out)
{
    (void)out;
    while (running_count(node) > 0) {
        abandon(node, running_at(node, 0), "This node has left its shard");
    }
    if (node->transit.ranges != NULL) {
        g_array_set_size(node->transit.ranges->claims, 0);
    }
}

static void
follow_role(OrrNode *node, OrrRanges *ranges)
{
    if (!orr_id_equal(&ranges->shard, orr_range_own_shard(node))) {
        ranges->shard = *orr_range_own_shard(node);
        orr_ranges_reset(node, node->out);
    }
    if (ranges->reign == reign_of(node)) {
        return;
    }
    ranges->reign = reign_of(node);
    for (guint i = running_count(node); i-- > 0;) {
        OrrRangeMove *move = running_at(node, i);

        if (!move->listed) {
            abandon(node, move, "This node is no longer the primary of the same epoch");
            continue;
        }
        orr_range_inherit(node, move);
        move->round.tasks = NULL;
        if (ranges->reign > 0) {
            orr_range_list(node, move);
        }
    }
}

/* A target hides all slots of a move; a source those that it has given away. */
static void
hide_slots(OrrNode *node, OrrRangeMove *move)
{
    const OrrRangeView *view = &move->view;
    bool all = view->imports && view->state != ORR_RANGE_CLEANING;
    uint64_t map = all ? 0 : orr_slotmap_change(node->context.slotmap);

    if (!move->listed || (move->hidden_in == node->keyspace && move->hidden_by == map) ||
        ORR_PLANTED(&node->config.settings, STAGED_VISIBLE)) {
        return;
    }
    move->hidden_in = node->keyspace;
    move->hidden_by = map;
    for (size_t i = 0; i < view->range_count; i++) {
        for (uint16_t slot = view->slots[i].first; slot <= view->slots[i].last; slot++) {
            bool hides = all || !orr_slotmap_owns(node->context.slotmap, slot,
                                                  orr_range_own_shard(node));

            if (hides) {
                ORR_TELL_LISTENERS(on_slot_hidden, node, slot);
            }
            orr_keyspace_hide_slot(node->keyspace, slot, hides);
        }
    }
}

/* A replica that misses the deletion makes up for it when it becomes primary (slots.c). */
static bool
is_cleaned(const OrrNode *node, const OrrRangeMove *move)
{
    return orr_range_barrier_passed(node, move) ||
           (move->barrier.op == 0 && !node->era.kind->merges &&
            node->now.mono_ns - move->view.state_since_ns >=
                node->config.settings.node_timeout_ns);
}

/* A hand-over reads the owners of all its slots, so it is stepped only if there is `news`. */
static void
step_move(OrrNode *node, OrrRangeMove *move, bool news)
{
    bool imports = move->view.imports;

    if (move->view.state <= ORR_RANGE_PAUSED) {
        if (move->merges != node->era.kind->merges) {
            orr_range_fail(node, move, ORR_RANGE_CONFLICT, "The replication has changed");
        }
        (imports ? orr_range_in_settle : orr_range_out_settle)(node, move);
    } else if (move->view.state == ORR_RANGE_CLEANING) {
        if (is_cleaned(node, move)) {
            orr_range_unlist(node, move);
        }
    } else if (orr_range_sees_new_map(node, move) || news) {
        node->coordinator->conclude_range(node, move);
    }
}

/* A primary that has never had a table, or has lost it with its disk, sends none. This answer
 * makes it send one. */
static void
ask_for_table(OrrNode *node)
{
    const OrrMember *primary = orr_move_primary(node, orr_range_own_shard(node));

    if (primary != NULL && (node->moves->epoch != primary->shard->epoch ||
                            node->moves->incarnation != primary->incarnation)) {
        orr_move_send(node, &primary->address, ORR_MESSAGE_MOVE_OPEN_ACK,
                      &(OrrMove){.number = 1}, node->out);
    }
}

static void
trim_log(const OrrNode *node, OrrRanges *ranges)
{
    for (guint i = 0;
         ranges->all->len - ranges->running->len > node->config.settings.migration_log_max;) {
        const OrrRangeMove *move = g_ptr_array_index(ranges->all, i);

        if (move->view.state < ORR_RANGE_DONE) {
            i++;
        } else if (node->now.mono_ns - move->view.state_since_ns >= LOG_TIME_MIN) {
            g_ptr_array_remove_index(ranges->all, i);
        } else {
            return;
        }
    }
}

static void
check_invariants(const OrrNode *node)
{
    g_assert(running_count(node) <= ORR_RANGE_MOVES_MAX);
    for (guint i = 0; i < running_count(node); i++) {
        const OrrRangeMove *move = running_at(node, i);
        OrrRangeState state = move->view.state;

        g_assert(state < ORR_RANGE_DONE);
        g_assert((move->out.stream != NULL) ==
                 (!move->view.imports && state <= ORR_RANGE_PAUSED));
        g_assert(move->listed || state < ORR_RANGE_PAUSED || move->out.adopted);
        g_assert(move->inherited || orr_node_is_primary(node));
#ifdef ORR_PARANOID
        uint16_t slot;

        g_assert(orr_ranges_overlap(node, move->slots, &slot) == move);
#endif
    }
}

void
orr_ranges_settle(OrrNode *node, OrrEffects *out)
{
    OrrRanges *ranges = node->transit.ranges;
    bool tick;

    if (ranges == NULL) {
        return;
    }
    follow_role(node, ranges);
    tick = running_count(node) > 0 && node->now.mono_ns >= ranges->tick_at;
    if (tick) {
        ranges->tick_at = node->now.mono_ns + TICK;
    }
    if (tick && ranges->reign == 0) {
        ask_for_table(node);
        /* A primary leaves its shard only after its moves, so this replica has missed their
         * end. */
        if (orr_node_is_left_behind(node) && orr_detector_synced(node->detector)) {
            orr_ranges_reset(node, out);
            orr_open_changed(node, out);
        }
    }
    for (int round = 0; round == 0 || (ranges->due && round < ROUNDS_MAX); round++) {
        bool news = tick || ranges->due || ranges->change_seen != node->change;

        ranges->due = false;
        ranges->change_seen = node->change;
        for (guint i = 0; node->era.kind->moves != NULL && i < running_count(node); i++) {
            node->era.kind->moves->settle(node, running_at(node, i));
        }
        for (guint i = running_count(node); ranges->reign > 0 && i-- > 0;) {
            step_move(node, running_at(node, i), news);
        }
        if (node->moves->stir) {
            orr_node_moves_settle(node, out); /* sends the table, and wakes clients */
        }
    }
    for (guint i = 0; i < running_count(node); i++) {
        hide_slots(node, running_at(node, i));
    }
    ranges->due |= node->slots.changed; /* the node counts slots and voters in its next step */
    trim_log(node, ranges);
    check_invariants(node);
}

bool
orr_ranges_wait(const OrrNode *node)
{
    return node->transit.ranges != NULL &&
           (node->transit.ranges->due || running_count(node) > 0);
}

OrrTime
orr_ranges_deadline(const OrrNode *node)
{
    if (!orr_ranges_wait(node)) {
        return ORR_NEVER;
    }
    return node->transit.ranges->due ? node->now.mono_ns + 1 : node->transit.ranges->tick_at;
}
