/* lost_config.c - a node notices that its CONFIG file was lost, damaged or old.
 *
 * CONFIG lists the other members and their slots. Without it a node seems to be alone, and the
 * slots of the others seem to be free. Only the number of voters in STATE, the node's own shard
 * and its seeds say otherwise. */
#include "node/base/coordinator.h"
#include "node/internal.h"

static bool
knows_claims_of_all_slots(const OrrSlotMap *map)
{
    uint32_t count = 0;
    OrrSlotsRecord run;

    for (uint32_t at = 0; orr_slotmap_next(map, &at, ORR_SLOT_COUNT - 1, &run) == ORR_OK;) {
        count += run.range.last - run.range.first + 1u;
    }
    return count == ORR_SLOT_COUNT;
}

bool
orr_node_has_lost_map(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    return members->voters_once > 0 && node->coordinator->decides_alone(node) &&
           (2 * members->counting <= node->saved.voters ||
            !knows_claims_of_all_slots(node->context.slotmap));
}

bool
orr_node_has_lost_peers(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    /* With a log, the stored number is that of all members. */
    bool has_all_of_log = members->voters_named && node->saved.voters > 0 &&
                          members->counting >= node->saved.voters;

    return node->meets.lacks_config && !orr_detector_synced(node->detector) &&
           !has_all_of_log &&
           (orr_node_has_lost_map(node) || orr_node_has_other_seeds(node) ||
            !orr_node_is_primary(node) || !node->coordinator->decides_alone(node));
}
