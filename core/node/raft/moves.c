/* moves.c - the outcome of moves. A change of owners in the log is final, so both ends read it
 * from their own maps, and need no message from each other.
 *
 * A move of ranges can be committed only while the map lists it. An end that has lost track of
 * a move closes it, and then looks who owns the slots. */
#include "node/moves/ranges/range.h"
#include "node/raft/kind.h"

static void
request_abort(OrrNode *node, const OrrId *name, const OrrId *peer)
{
    if (orr_log_request_find(node, ORR_MAP_ENTRY_MOVE_ABORT, name) == NULL) {
        OrrLogRequest *request = orr_log_request_add(node, ORR_MAP_ENTRY_MOVE_ABORT);

        request->entry.name = *name;
        request->entry.subject = *peer;
    }
}

void
orr_raft_tend_ranges(OrrNode *node)
{
    const GArray *moves = node->consensus->map->moves;

    for (guint i = 0; i < moves->len; i++) {
        const OrrClusterMove *move = &g_array_index(moves, OrrClusterMove, i);

        if (orr_id_equal(&move->source, orr_range_own_shard(node)) &&
            orr_ranges_running(node, &move->name) == NULL) {
            request_abort(node, &move->name, &move->target);
        }
    }
}

static void
note_outcome(OrrNode *node, OrrRangeMove *move)
{
    const OrrId *own = orr_range_own_shard(node);
    bool imports = move->view.imports;
    bool done =
        imports ? orr_range_count_owned(node, move, own, move->version) == move->view.slot_count
                : orr_range_count_owned(node, move, own, 0) == 0;

    if (done) {
        orr_range_forget_failure(move);
    } else if (move->inherited) {
        orr_range_fail(node, move, imports ? ORR_RANGE_TARGET_GONE : ORR_RANGE_SOURCE_GONE,
                       "This shard restarted or failed over before the hand-over");
    } else {
        orr_range_fail(node, move, imports ? ORR_RANGE_SOURCE_GONE : ORR_RANGE_CONFLICT,
                       ORR_RANGE_NOT_AGREED);
    }
}

void
orr_raft_conclude_range(OrrNode *node, OrrRangeMove *move)
{
    const OrrClusterMap *map = node->consensus->map;

    /* The opening of a move draws its version from the map's counter. */
    if (move->proposing || map->epoch < move->version) {
        return;
    }
    if (orr_cluster_map_move(map, &move->view.name) != NULL) {
        request_abort(node, &move->view.name, &move->shard);
        return;
    }
    if (!orr_node_leads(node)) {
        return; /* it may not delete keys */
    }
    /* The slots of a cache also change hands without their keys, which are then out of date. */
    if ((orr_node_may_lose_data(node) &&
         orr_range_count_owned(node, move, orr_range_own_shard(node), move->version + 1) > 0) ||
        (move->inherited && move->view.imports &&
         ORR_PLANTED(&node->config.settings, STAGED_DROPPED))) {
        orr_range_delete(node, move, true);
    }
    /* The value 1 stands for a cluster that has come from epoch-vote. */
    move->may_have_served =
        move->inherited && move->view.imports && node->consensus->saved.left_log > 1;
    note_outcome(node, move);
    orr_range_clean(node, move, false);
}

void
orr_raft_close_given_slots(OrrNode *node, OrrEffects *out)
{
    const GArray *slots = node->moves->open;

    for (guint i = slots->len; i-- > 0;) {
        const OrrOpenSlot *open = &g_array_index(slots, OrrOpenSlot, i);

        if (orr_given_is_pending(node, open)) {
            orr_node_slot_changed_hands(node, open->slot, out);
        }
    }
}
