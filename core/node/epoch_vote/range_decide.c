/* range_decide.c - the source of a move from its decision on: it tells the target the outcome,
 * and deletes its keys last. A new primary of the source finds the outcome here. */
#include "node/epoch_vote/outcome.h"
#include "slotmap/history.h"

static void
tell_outcome(OrrNode *node, const OrrId *shard, const OrrId *name, const GArray *slots)
{
    g_autoptr(GByteArray) body = orr_range_body(name);

    orr_range_put_owners(body, node, slots);
    orr_range_send(node, shard, ORR_MESSAGE_RANGE_OUTCOME, (OrrMove){0}, body, node->out);
}

/* One slot with the claim of this move proves the decision for all. A later claim of the target
 * does not: this move may have been called off, and another may have taken some of its slots.
 */
static bool
is_decided(const OrrNode *node, const OrrRangeMove *move)
{
    return orr_range_count_owned(node, move, &move->shard, move->version) >
           orr_range_count_owned(node, move, &move->shard, move->version + 1);
}

/* True if later claims have left this shard nothing to decide. They may be an operator's, so
 * the target may have an outdated copy of the keys, or none. */
static bool
is_overtaken(const OrrNode *node, const OrrRangeMove *move)
{
    return orr_range_count_owned(node, move, &move->shard, move->version) > 0 &&
           orr_range_count_owned(node, move, orr_range_own_shard(node), 0) == 0;
}

/* Returns false while some slots have yet to follow the decision. */
static bool
complete_claim(OrrNode *node, OrrRangeMove *move)
{
    if (!move->out.given && !move->out.adopted &&
        (is_decided(node, move) || is_overtaken(node, move))) {
        move->out.given = true;
        move->out.undelivered |= !is_decided(node, move);
        orr_range_list(node, move);
    }
    if (!move->out.given) {
        return true;
    }
    if (orr_range_propose(node, move, &move->shard, move->version, ORR_MAP_AGREED) != ORR_OK) {
        return false;
    }
    if (orr_node_may_lose_data(node)) {
        orr_range_delete(node, move, false); /* the slots may come back, without newer writes */
    }
    /* After a power cut this node must know its decision, because the target may be out of
     * reach. A cache moves slots away from a failed disk, too. */
    return node->moves->on_disk >= move->table ||
           (!move->inherited && orr_node_may_lose_data(node) && node->data.disk_failed);
}

/* True when a majority knows that the slots which this shard still owns stay here. */
static bool
keep_slots(OrrNode *node, OrrRangeMove *move)
{
    uint64_t epoch = orr_node_self(node)->shard->epoch;

    if (move->inherited && epoch == move->epoch && !move->out.queried &&
        !orr_range_peer_is_lost(node, move)) {
        if (orr_range_is_time(node, move)) {
            orr_range_tell(node, move, ORR_MESSAGE_RANGE_QUERY, (OrrMove){0}, true);
        }
        return false;
    }
    return orr_range_propose(node, move, orr_range_own_shard(node),
                             orr_range_ballot(move, epoch) + 1, 0) == ORR_OK &&
           orr_range_is_agreed(node, move);
}

static void
conclude(OrrNode *node, OrrRangeMove *move, bool kept)
{
    if (!kept && move->out.given && !orr_node_shard_is_dead(node, &move->shard)) {
        orr_range_forget_failure(move);
    } else if (move->inherited && !move->out.given) {
        orr_range_fail(node, move, ORR_RANGE_SOURCE_GONE,
                       "The source restarted or failed over before the hand-over");
    } else {
        orr_range_fail(node, move, ORR_RANGE_CONFLICT, "The target did not get all slots");
    }
    move->out.undelivered |= kept && !move->out.given;
    orr_range_clean(node, move, false);
}

/* True if the target owns a slot of the move, or was the last owner of a free one. It may be
 * dead, and the source then has the only keys for an operator who adds the slot again. */
static bool
is_at_target(const OrrNode *node, const OrrRangeMove *move)
{
    g_autoptr(GArray) owners = orr_range_owners(node, move->slots);

    for (guint i = 0; i < owners->len; i++) {
        uint16_t slot = g_array_index(owners, OrrSlotsRecord, i).range.first;
        OrrSlotsRecord last = orr_slotmap_last_claim(node->context.slotmap, slot, slot);

        if (orr_id_equal(&last.shard, &move->shard)) {
            return true;
        }
    }
    return false;
}

void
orr_range_decide_settle(OrrNode *node, OrrRangeMove *move)
{
    bool kept;
    bool over;

    /* The primary that has just made the claim tells it also while its lease is renewed. */
    if (move->proposing || (move->inherited && !orr_node_leads(node)) ||
        !complete_claim(node, move)) {
        return;
    }
    if (!move->inherited && !move->out.given) { /* this very process has heard the refusal */
        orr_range_fail(node, move, ORR_RANGE_CONFLICT, ORR_RANGE_NOT_AGREED);
        orr_range_roll_back(node, move);
        return;
    }
    kept = orr_range_count_owned(node, move, orr_range_own_shard(node), 0) > 0;
    if (kept && (!orr_node_leads(node) || !keep_slots(node, move))) {
        return;
    }
    over = move->out.released || move->out.adopted || !is_at_target(node, move);
    if (!move->out.released && !move->out.adopted && orr_range_is_time(node, move)) {
        tell_outcome(node, &move->shard, &move->view.name, move->slots);
    }
    if (over && orr_node_leads(node)) {
        conclude(node, move, kept);
    }
}

/* Messages */

/* The slots of a question that this shard owns, and that a late claim could still take. NULL:
 * the answer has to wait for an older move. A newer move shows that this one is decided. */
static GArray *
endangered_slots(const OrrNode *node, const GArray *asked, uint64_t version, uint64_t ballot)
{
    g_autoptr(GArray) slots = g_array_new(false, false, sizeof(OrrSlotRange));

    for (guint i = 0; i < asked->len; i++) {
        OrrSlotRange range = g_array_index(asked, OrrSlotRange, i);

        for (uint32_t slot = range.first; slot <= range.last; slot++) {
            const OrrRangeMove *other = orr_ranges_at(node, (uint16_t)slot);
            OrrSlotView view = orr_slotmap_get(node->context.slotmap, (uint16_t)slot);

            if (other != NULL && other->version <= version) {
                return NULL;
            }
            if (other == NULL && view.version <= ballot &&
                orr_id_equal(&view.shard, orr_range_own_shard(node))) {
                orr_range_add_slot(slots, (uint16_t)slot);
            }
        }
    }
    return g_steal_pointer(&slots);
}

/* The move is over, or was never listed. But a primary of a later epoch may have missed the
 * table as a replica: it makes a possible claim void before it answers. */
static void
answer_unknown(OrrNode *node, OrrRangeMessage *message)
{
    const OrrId *shard = &message->peer->shard->id;
    uint64_t epoch = orr_node_self(node)->shard->epoch;
    OrrRangeMove asked = {.version = message->head->version, .epoch = message->head->number};
    g_autoptr(GArray) slots = orr_range_take_slots(&message->body);
    g_autoptr(GArray) endangered = NULL;

    if (slots == NULL || epoch < asked.epoch) {
        return;
    }
    endangered = endangered_slots(node, slots, asked.version, orr_range_ballot(&asked, epoch));
    if (endangered == NULL) {
        return;
    }
    if (epoch == asked.epoch || endangered->len == 0) {
        tell_outcome(node, shard, &message->name, slots);
    } else if (orr_ranges_get(node)->running->len < ORR_RANGE_MOVES_MAX) {
        OrrRangeMove *move = orr_range_new(node, &message->name, false, shard, endangered);

        move->version = asked.version;
        move->epoch = asked.epoch;
        orr_range_inherit(node, move);
        move->out.adopted = true;
    }
}

void
orr_range_on_ask(OrrNode *node, OrrRangeMessage *message)
{
    OrrRangeMove *move = message->move;

    if (move == NULL) {
        if (orr_node_leads(node)) {
            answer_unknown(node, message);
        }
    } else if (move->out.stream != NULL) {
        orr_range_fail(node, move, ORR_RANGE_TARGET_GONE,
                       "The target has restarted or failed over");
    }
}

void
orr_range_on_owners(OrrNode *node, OrrRangeMessage *message)
{
    OrrRangeMove *move = message->move;
    g_autoptr(GArray) owners = orr_range_take_owners(node, &message->body);

    if (move == NULL || owners == NULL || !move->inherited) {
        return;
    }
    for (guint i = 0; i < owners->len; i++) {
        orr_map_hear_claim(node, &g_array_index(owners, OrrSlotsRecord, i), ORR_MAP_HEARD,
                           node->out);
    }
    move->out.queried = true;
    move->again_at = 0;
}

void
orr_range_on_done(OrrNode *node, OrrRangeMessage *message)
{
    OrrRangeMove *move = message->move;

    if (move != NULL && (move->out.given || move->inherited)) {
        orr_range_end_pause(node, move);
        move->out.released |= (message->head->flags & ORR_RANGE_ON_DISK) != 0;
    }
}
