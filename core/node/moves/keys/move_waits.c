/* move_waits.c - tells an operator what the moves of this node wait for. */
#include "node/data/copies.h"
#include "node/moves/keys/move_missed.h"
#include "node/moves/ranges/range.h"

#define OWN_DISK "the disk of this node"
#define OWN_REPLICA "a replica of this node"
#define OTHER_SHARD "the other shard"
#define VOTERS "a majority of the voters"

static const char *
wait_of_range(const OrrNode *node, const OrrRangeMove *move)
{
    if (move->view.state == ORR_RANGE_HANDING_OVER) {
        return move->proposing || (move->accord_at > 0 && !move->agreed) ? VOTERS : OTHER_SHARD;
    }
    if (move->barrier.op != 0 || node->moves->on_disk < move->table) {
        return OWN_DISK;
    }
    if (!orr_range_barrier_passed(node, move) || !orr_range_is_listed_safely(node, move)) {
        return OWN_REPLICA;
    }
    return move->view.state == ORR_RANGE_COPYING ? "the copy" : OTHER_SHARD;
}

static const char *
wait_of_slot(const OrrNode *node, const OrrOpenSlot *open)
{
    const OrrMoves *moves = node->moves;

    if (!orr_open_is_known(node, ORR_MATES_ELECTABLE, open->number)) {
        return moves->on_disk < open->number ? OWN_DISK : OWN_REPLICA;
    }
    if (orr_back_is_closing(open) && open->lacks_room) {
        return "room within maxmemory at this node";
    }
    if (open->given_in > 0) {
        return VOTERS;
    }
    if (node->now.mono_ns < node->data.paused_until) {
        return "the end of a pause of writes";
    }
    for (guint i = 0; i < moves->out->len; i++) {
        const OrrTransfer *transfer = g_ptr_array_index(moves->out, i);

        if (orr_cell_name(g_ptr_array_index(transfer->cells, 0)).slot == open->slot) {
            if (transfer->phase != ORR_TRANSFER_DELETED) {
                return OTHER_SHARD;
            }
            return orr_mates_have(node, ORR_MATES_ELECTABLE, transfer->offset) ? OWN_DISK
                                                                               : OWN_REPLICA;
        }
    }
    for (guint i = 0; i < moves->in->len; i++) {
        const OrrArrival *arrival = g_ptr_array_index(moves->in, i);

        if (arrival->slot == open->slot && arrival->whole && !arrival->told) {
            return arrival->on_disk ? OWN_REPLICA : OWN_DISK;
        }
    }
    return !open->checked || open->state == ORR_OPEN_TAKING || orr_back_is_closing(open)
               ? OTHER_SHARD
               : "the next command of the tool that moves it";
}

char *
orr_moves_describe_wait(const OrrNode *node)
{
    const OrrRanges *ranges = node->transit.ranges;
    const OrrRangeMove *move = ranges != NULL && ranges->running->len > 0
                                   ? g_ptr_array_index(ranges->running, 0)
                                   : NULL;
    const OrrOpenSlot *open = (const void *)node->moves->open->data;
    const OrrAbandoned *abandoned = orr_abandoned_find_waiting(node);
    char absent[ORR_ID_HEX_SIZE + 1];
    unsigned slot;

    if (orr_node_is_primary(node) && move == NULL && node->moves->open->len == 0 &&
        abandoned != NULL) {
        return g_strdup_printf(
            "slot %u waits for the dead target of its move to return or be forgotten",
            abandoned->slot);
    }
    if (move == NULL && node->moves->open->len == 0 && orr_missed_find_silent(node, absent)) {
        return g_strdup_printf(
            "the slots wait for node %s to say whether it has keys of them, or to be forgotten",
            absent);
    }
    if (!orr_node_is_primary(node) || (move == NULL && node->moves->open->len == 0)) {
        return g_strdup("no");
    }
    slot = move != NULL ? move->view.slots[0].first : open->slot;
    if (!orr_node_leads(node)) {
        return g_strdup_printf("slot %u waits for this node to serve (%s)", slot,
                               orr_fence_name(node->role.fence));
    }
    if (orr_mates_may_be_unknown(node)) {
        return g_strdup_printf("slot %u waits for " VOTERS " to store the members", slot);
    }
    if (move == NULL && orr_mates_find_absent(node, absent)) {
        return g_strdup_printf("slot %u waits for replica %s to return or be forgotten", slot,
                               absent);
    }
    if (move == NULL && open->state == ORR_OPEN_MIGRATING && !orr_back_is_closing(open) &&
        orr_dead_is(node, &open->peer)) {
        return g_strdup_printf("slot %u waits for its %s target; SETSLOT STABLE here closes it "
                               "without the keys that have moved",
                               slot,
                               orr_dead_is_forgotten(node, &open->peer) ? "forgotten" : "dead");
    }
    return g_strdup_printf("slot %u waits for %s", slot,
                           move != NULL ? wait_of_range(node, move) : wait_of_slot(node, open));
}
