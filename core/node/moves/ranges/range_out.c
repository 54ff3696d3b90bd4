/* range_out.c - the source of a move until it decides. So long it may give up at any moment. */
#include "node/moves/outside/away.h"
#include "node/moves/ranges/range.h"

#define STATE_PATIENCE_MIN (10 * ORR_NS_PER_S)
#define COPY_RATE_MIN (64u << 10) /* bytes a second */
#define COPY_SECONDS_MAX 300u

void
orr_range_out_begin(OrrNode *node, OrrRangeMove *move, bool paced)
{
    OrrRangeView *view = &move->view;

    g_array_set_size(node->moves->offers, 0);
    move->epoch = orr_node_self(node)->shard->epoch;
    move->out.target_epoch = orr_move_primary(node, &move->shard)->shard->epoch;
    move->out.stream = orr_stream_new(node, move, paced);
    for (size_t i = 0; i < view->range_count; i++) {
        for (uint32_t slot = view->slots[i].first; slot <= view->slots[i].last; slot++) {
            view->keys_expected += orr_keyspace_count_slot(node->keyspace, (uint16_t)slot);
        }
    }
    (void)orr_range_propose_step(node, move, ORR_MAP_MOVE_OPEN);
}

void
orr_ranges_on_opened(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    OrrRangeMove *move = orr_ranges_running(node, &change->move.name);
    OrrMapChange abort = *change;

    if (move != NULL) {
        move->version = change->move.version;
        move->heard_at = node->now.mono_ns; /* the target has not been asked before */
    } else {                                /* the source has given up waiting */
        abort.type = ORR_MAP_MOVE_ABORT;
        (void)orr_map_propose(node, &abort, ORR_NO_MAP_RECEIPT, out);
    }
}

/* During the pause only expiry and eviction delete keys; the target does both by itself. These
 * deletions are sent only if the pause is given up. */
void
orr_range_out_on_write(OrrNode *node, OrrRangeMove *move, const OrrRecord *record)
{
    if (move->out.stream == NULL || move->view.failure != ORR_RANGE_NO_FAILURE) {
        return;
    }
    if (move->view.state != ORR_RANGE_PAUSED ||
        ((record->kind == ORR_RECORD_DELETE || record->kind == ORR_RECORD_DELETE_FIELD) &&
         !orr_node_is_frozen(node, record->slot, record->key))) { /* not by MIGRATE */
        orr_stream_add_write(node, move->out.stream, record);
    } else if (!ORR_PLANTED(&node->config.settings, RANGE_UNPAUSED)) {
        orr_range_fail(node, move, ORR_RANGE_CONFLICT, "A key was written during the pause");
    }
}

/* Messages */

/* The move, if the message is from the very primary that gets the keys. */
static OrrRangeMove *
sending_move(const OrrRangeMessage *message)
{
    OrrRangeMove *move = message->move;

    return move != NULL && move->out.stream != NULL &&
                   orr_id_equal(&message->peer->id, &move->view.target) &&
                   message->head->epoch == move->out.target_epoch
               ? move
               : NULL;
}

void
orr_range_on_ack(OrrNode *node, OrrRangeMessage *message)
{
    OrrRangeMove *move = sending_move(message);

    if (message->move == NULL) {
        OrrMove head = {.verdict = ORR_RANGE_SOURCE_GONE,
                        .flags = ORR_RANGE_UNKNOWN,
                        .version = message->head->version};

        orr_range_tell_failure(node, &message->peer->shard->id, &message->name, head,
                               "The source has given up, restarted or failed over");
    }
    if (move == NULL || (message->head->flags & ORR_RANGE_NOT_READY) != 0) {
        return;
    }
    if (move->view.state == ORR_RANGE_STARTING) {
        orr_range_enter(node, move, ORR_RANGE_COPYING);
        move->again_at = node->now.mono_ns + ORR_MOVE_AGAIN;
    }
    orr_stream_on_ack(node, move->out.stream, message->head);
}

void
orr_range_on_stored(OrrNode *node, OrrRangeMessage *message)
{
    OrrRangeMove *move = sending_move(message);

    (void)node;
    if (move != NULL && move->sync > 0 && message->head->number == move->sync) {
        move->stored = true;
    }
}

static void
send_sync(OrrNode *node, const OrrRangeMove *move)
{
    OrrMove head = {.number = move->sync, .index = orr_stream_sent(move->out.stream)};

    head.flags = move->view.state == ORR_RANGE_PAUSED ? ORR_RANGE_LAST : 0;
    orr_range_tell(node, move, ORR_MESSAGE_RANGE_SYNC, head, false);
}

static void
repeat(OrrNode *node, OrrRangeMove *move)
{
    if (!orr_range_is_time(node, move)) {
        return;
    }
    if (move->view.state == ORR_RANGE_STARTING) {
        OrrMove head = {.version = move->version,
                        .number = move->view.keys_expected,
                        .flags = move->merges ? ORR_RANGE_MERGES : 0,
                        .verdict = (uint8_t)node->config.settings.hash_slot_by};

        orr_range_tell(node, move, ORR_MESSAGE_RANGE_BEGIN, head, true);
        return;
    }
    orr_stream_probe(node, move->out.stream);
    if (move->sync > 0 && !move->stored) {
        send_sync(node, move);
    }
}

/* Steps */

/* FOLLOWING or PAUSED: in both the target is to store all that it was sent. */
static void
enter_sync(OrrNode *node, OrrRangeMove *move, OrrRangeState state)
{
    orr_range_enter(node, move, state);
    orr_stream_send(node, move->out.stream, true);
    move->sync++;
    move->stored = false;
    move->again_at = node->now.mono_ns + ORR_MOVE_AGAIN;
    send_sync(node, move);
}

/* A replica that does not answer would prolong the pause, so the source waits for it here. */
static void
follow(OrrNode *node, OrrRangeMove *move)
{
    enter_sync(node, move, ORR_RANGE_FOLLOWING);
    orr_range_barrier_set(node, move, false);
}

static void
pause_writes(OrrNode *node, OrrRangeMove *move)
{
    move->out.paused_at = node->now.mono_ns;
    orr_stream_add_deferred(node, move->out.stream);
    enter_sync(node, move, ORR_RANGE_PAUSED);
    if (!move->merges || !move->listed) {
        orr_range_list(node, move);
    }
}

void
orr_range_end_pause(OrrNode *node, OrrRangeMove *move)
{
    OrrRangeTotals *totals = &node->transit.ranges->totals;

    if (move->out.paused_at != 0) {
        move->view.pause_ns = node->now.mono_ns - move->out.paused_at;
        move->out.paused_at = 0;
        totals->pauses++;
        totals->pause_sum_ns += move->view.pause_ns;
        totals->pause_max_ns = MAX(totals->pause_max_ns, move->view.pause_ns);
    }
}

/* Clients wait this long for a move; they would be told TRYAGAIN after a node timeout. The
 * limit doubles with each retry, because a slow link or disk may need more time in every pause.
 */
static OrrTime
pause_max(const OrrNode *node, const OrrRangeMove *move)
{
    return MIN(ORR_RANGE_PAUSE_MAX << move->view.retries,
               node->config.settings.node_timeout_ns * 3 / 4);
}

static void
check_slots(OrrNode *node, OrrRangeMove *move)
{
    const OrrId *own = orr_range_own_shard(node);

    if (orr_range_count_owned(node, move, own, 0) < move->view.slot_count ||
        orr_range_count_owned(node, move, own, move->version) > 0) {
        orr_range_fail(node, move, ORR_RANGE_CONFLICT,
                       "Slots are no longer owned by the source, or have a new version");
    }
}

static void
hand_over(OrrNode *node, OrrRangeMove *move)
{
    OrrRangeRefusal refusal;

    if (!orr_range_is_supported(node, &move->shard, &refusal) ||
        !orr_range_is_closed(node, move->slots, &refusal)) {
        orr_range_fail(node, move, refusal.failure, refusal.message);
    }
    check_slots(node, move);
    if (move->view.failure != ORR_RANGE_NO_FAILURE) {
        return;
    }
    if (orr_range_propose(node, move, &move->shard, move->version, ORR_MAP_AGREED) ==
        ORR_REFUSED) {
        orr_range_fail(node, move, ORR_RANGE_CONFLICT, ORR_RANGE_NOT_AGREED);
    } else {
        orr_range_enter(node, move, ORR_RANGE_HANDING_OVER);
    }
}

static void
await_target(OrrNode *node, OrrRangeMove *move)
{
    if (move->stored && orr_node_leads(node) && orr_range_is_listed_safely(node, move)) {
        hand_over(node, move);
    } else if (node->now.mono_ns - move->out.paused_at < pause_max(node, move)) {
        repeat(node, move);
    } else if (move->view.retries == ORR_RANGE_RETRIES_MAX) {
        orr_range_fail(node, move, move->stored ? ORR_RANGE_SOURCE_GONE : ORR_RANGE_TARGET_GONE,
                       "A disk or a replica is too slow for a short pause of writes");
    } else {
        move->view.retries++;
        orr_range_end_pause(node, move);
        follow(node, move);
    }
}

/* Another shard may still serve an added slot, and the target would not wait for that. */
static bool
has_unconfirmed_slot(const OrrNode *node, const OrrRangeMove *move)
{
    for (guint i = 0; i < move->slots->len && node->slots.added.count > 0; i++) {
        if (orr_slot_set_overlaps(&node->slots.added,
                                  g_array_index(move->slots, OrrSlotRange, i))) {
            return true;
        }
    }
    return false;
}

static void
watch(OrrNode *node, OrrRangeMove *move)
{
    const OrrRangeView *view = &move->view;
    OrrTime patience_ns =
        MAX(node->config.settings.node_timeout_ns * 3 / 2, STATE_PATIENCE_MIN);
    bool waits = view->state == ORR_RANGE_STARTING ||
                 (view->state == ORR_RANGE_FOLLOWING && !orr_stream_is_full(move->out.stream));

    /* The replicas of the target may have yet to get all of the copy. */
    if (view->state == ORR_RANGE_FOLLOWING && !move->stored) {
        patience_ns +=
            (OrrTime)MIN(view->bytes / COPY_RATE_MIN, COPY_SECONDS_MAX) * ORR_NS_PER_S;
    }
    if (orr_range_sees_new_map(node, move)) {
        check_slots(node, move);
    }
    if (orr_range_peer_is_gone(node, move, move->out.target_epoch)) {
        orr_range_fail(node, move, ORR_RANGE_TARGET_GONE,
                       "The target does not answer, or is no longer the primary");
    } else if (orr_stream_is_full(move->out.stream) &&
               orr_stream_stalled_ns(node, move->out.stream) > pause_max(node, move)) {
        orr_range_fail(node, move, ORR_RANGE_TARGET_GONE,
                       "The target takes no writes, and clients wait for it");
    } else if (has_unconfirmed_slot(node, move) &&
               node->now.mono_ns - view->state_since_ns > patience_ns) {
        orr_range_fail(node, move, ORR_RANGE_SOURCE_GONE,
                       "A slot was added, and a node of another shard has not confirmed that");
    } else if (waits && node->now.mono_ns - view->state_since_ns > patience_ns &&
               !(move->stored && (move->merges || orr_range_barrier_passed(node, move)))) {
        orr_range_fail(node, move, move->stored ? ORR_RANGE_SOURCE_GONE : ORR_RANGE_TARGET_GONE,
                       "A disk or a replica does not answer");
    }
}

/* The delete that ends a MIGRATE to another cluster must reach the target, too. */
static bool
awaits_migrate(const OrrNode *node, const OrrRangeMove *move)
{
    for (guint i = 0; i < move->slots->len; i++) {
        if (orr_away_takes_from(node, g_array_index(move->slots, OrrSlotRange, i))) {
            return true;
        }
    }
    return false;
}

static void
go_on(OrrNode *node, OrrRangeMove *move)
{
    OrrRangeStream *stream = move->out.stream;

    if (move->view.state == ORR_RANGE_PAUSED) {
        await_target(node, move);
        return;
    }
    if (move->view.state == ORR_RANGE_COPYING && orr_stream_copy(node, stream) &&
        !orr_stream_has_copy(stream)) {
        follow(node, move);
    }
    orr_stream_send(node, stream, false);
    if (move->stored && !orr_stream_is_full(stream) && orr_node_leads(node) &&
        orr_range_barrier_passed(node, move) && !awaits_migrate(node, move) &&
        !has_unconfirmed_slot(node, move)) {
        pause_writes(node, move);
    }
    repeat(node, move);
}

static void
give_up(OrrNode *node, OrrRangeMove *move)
{
    OrrMove head = {.verdict = (uint8_t)move->view.failure, .version = move->version};

    orr_range_tell_failure(node, &move->shard, &move->view.name, head, move->view.message);
    move->out.undelivered = true;
    orr_range_clean(node, move, false);
}

void
orr_range_roll_back(OrrNode *node, OrrRangeMove *move)
{
    if (move->version == 0) {
        give_up(node, move);
    } else if (!move->proposing) { /* again and again, until it is accepted */
        move->out.aborting = true;
        node->moves->stir = true;
        (void)orr_range_propose_step(node, move, ORR_MAP_MOVE_ABORT);
    }
}

void
orr_ranges_on_aborted(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    OrrRangeMove *move = orr_ranges_running(node, &change->move.name);

    (void)out;
    if (move != NULL && move->out.aborting) {
        move->out.aborting = false;
        give_up(node, move);
    }
}

void
orr_range_out_settle(OrrNode *node, OrrRangeMove *move)
{
    if (move->version > 0) {
        watch(node, move);
    } else if (!move->proposing) {
        orr_range_fail(node, move, ORR_RANGE_CONFLICT,
                       "The cluster did not agree to the migration, or did not decide in time");
    }
    if (move->view.failure == ORR_RANGE_NO_FAILURE && move->version > 0) {
        go_on(node, move);
    }
    if (move->view.failure != ORR_RANGE_NO_FAILURE) {
        orr_range_roll_back(node, move);
    }
}
