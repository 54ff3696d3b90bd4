/* bump.c - CLUSTER BUMPEPOCH at a primary that a replica may replace.
 *
 * Behind a cut, the new epoch could be that of a successor or a greater one. The old primary
 * would then depose the successor, and drop all its writes. So the primary reserves the epoch,
 * and claims it only when a majority of the voters has renewed its lease. */
#include "base/like.h"
#include "node/base/proposals.h"
#include "node/epoch_vote/kind.h"

static bool
may_be_replaced(OrrNode *node)
{
    const OrrMember *self = orr_node_self(node);
    bool has_replica = false;

    for (const OrrMember *mate = self->shard->mates; mate != NULL; mate = mate->next_mate) {
        has_replica |= mate != self && mate->role != ORR_ROLE_WITNESS;
    }
    return has_replica && self->shard->slot_count > 0 &&
           orr_election_lease(node->election, node->now.mono_ns) != ORR_NEVER;
}

bool
orr_bump_begin(OrrNode *node, const OrrMapChange *change)
{
    if (change->type != ORR_MAP_PRIMARY || change->primary.way != ORR_PRIMARY_BUMP ||
        change->primary.outbids || change->primary.is_forced ||
        orr_imitates(&node->config.settings) || !may_be_replaced(node)) {
        return false;
    }
    orr_vote_state(node)->bump =
        (OrrBump){.epoch = orr_primary_reserve_epoch(node), .ticket = change->ticket};
    if (change->primary.cannot_wait) {
        orr_map_answer(node, change, NULL);
    }
    return true;
}

void
orr_bump_end(OrrNode *node)
{
    OrrBump *bump = &orr_vote_state(node)->bump;
    OrrMapChange change = {.type = ORR_MAP_PRIMARY, .ticket = bump->ticket};
    bool is_done;

    if (bump->epoch == 0) {
        return;
    }
    is_done = orr_node_is_primary(node) && orr_node_self(node)->shard->epoch >= bump->epoch;
    *bump = (OrrBump){0};
    orr_map_answer(node, &change, is_done ? NULL : ORR_ERROR_MAP_REFUSED);
}

void
orr_bump_settle(OrrNode *node, OrrEffects *out)
{
    OrrBump *bump = &orr_vote_state(node)->bump;
    const OrrShard *shard = orr_node_self(node)->shard;

    if (bump->epoch == 0 || node->role.claim.pending) {
        return;
    }
    if (!orr_node_is_primary(node) || node->role.behind || bump->is_claimed ||
        MAX(shard->epoch, shard->rival_epoch) >= bump->epoch) {
        orr_bump_end(node);
    } else if (orr_election_lease(node->election, node->now.mono_ns) > node->now.mono_ns &&
               orr_primary_is_epoch_stored(node)) {
        bump->is_claimed = true;
        orr_primary_on_won(node, node->now, bump->epoch, ORR_NEVER, out);
    }
}
