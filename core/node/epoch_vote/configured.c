/* configured.c - two shards have the same slots in their configuration files.
 *
 * Configured claims all have version 1, and the smaller shard id wins a tie. A new node with a
 * copied file could so take the slots of a shard that has data. Therefore a shard with data
 * beats one without, and its primary then repeats its claim with a greater version. */
#include "membership/staleness.h"
#include "node/cluster/apply.h"
#include "node/epoch_vote/kind.h"

/* An offset of 1 is that of an lww shard without data. */
static bool
has_data(const OrrNode *node, const OrrId *shard_id)
{
    const OrrShard *shard = orr_members_shard(node->context.members, shard_id);

    if (orr_id_equal(shard_id, &orr_node_self(node)->shard->id) &&
        orr_keyspace_count(node->keyspace) > 0) {
        return true;
    }
    for (const OrrMember *mate = shard != NULL && shard->filled >= ORR_FILLED_MIN ? shard->mates
                                                                                  : NULL;
         mate != NULL; mate = mate->next_mate) {
        if (orr_member_counts(mate) && mate->state == ORR_MEMBER_ALIVE) {
            return true;
        }
    }
    return false;
}

/* Returns false if the smaller id is to win. */
static bool
settle_tie(OrrNode *node, const OrrSlotsRecord *held, const OrrId *rival, OrrEffects *out)
{
    bool holder_has_data = has_data(node, &held->shard);
    bool is_own = orr_id_equal(&held->shard, &orr_node_self(node)->shard->id);
    OrrSlotsRecord claim = {holder_has_data ? held->shard : *rival, 1, held->range};
    OrrMapChange change = orr_map_slots(&claim, 1, 0);

    if (is_own && orr_node_is_primary(node)) {
        orr_node_trace(
            node, ORR_TRACE_NOTE, rival,
            "another shard has slots of this one in its configuration: correct `slots`", out);
    }
    if (holder_has_data == has_data(node, rival)) {
        return false;
    }
    if (!holder_has_data) {
        change.origin = ORR_MAP_HEARD;
        change.flags = ORR_MAP_OVERRIDES;
        (void)orr_map_apply(node, &change, out);
    } else if (is_own && orr_node_leads(node)) {
        claim.version = 2;
        change.flags = ORR_MAP_NEW_EPOCH;
        (void)orr_claims_decide(node, &change, out);
    }
    return true;
}

bool
orr_configured_settle(OrrNode *node, const OrrSlotsRecord *claim, OrrEffects *out)
{
    uint32_t cursor = claim->range.first;
    bool is_settled = false;
    OrrSlotsRecord held;

    if (claim->version != 1 || orr_id_is_none(&claim->shard) || orr_node_may_lose_data(node)) {
        return false;
    }
    while (orr_slotmap_next(node->context.slotmap, &cursor, claim->range.last, &held) ==
           ORR_OK) {
        if (held.version == 1 && !orr_id_is_none(&held.shard) &&
            !orr_id_equal(&held.shard, &claim->shard)) {
            is_settled |= settle_tie(node, &held, &claim->shard, out);
        }
    }
    return is_settled;
}
