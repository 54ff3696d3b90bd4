/* lost_config.c - a node notices that its CONFIG file was lost, damaged or old.
 *
 * CONFIG lists the other members and their slots. Without it a node seems to be alone, and the
 * slots of the others seem to be free. Only STATE, the node's own shard
 * and its seeds say otherwise. */
#include "node/base/coordinator.h"
#include "node/internal.h"

void
orr_node_check_config(OrrNode *node, const OrrSavedState *saved)
{
    node->saved.has_peers = saved->has_peers && saved->consensus.size == 0;
    node->meets.lacks_config =
        saved->found && saved->file_count > 0 &&
        (saved->others.size == 0 || (node->saved.has_peers && orr_node_is_alone(node)));
}

static bool
misses_stored_peers(const OrrNode *node)
{
    return node->saved.has_peers && node->meets.lacks_config &&
           !orr_detector_synced(node->detector);
}

/* A greater number of voters shows the other members by itself. */
void
orr_node_save_has_peers(OrrNode *node, OrrEffects *out)
{
    bool has_peers = orr_node_is_alone(node) ? misses_stored_peers(node)
                                             : node->saved.has_peers || node->saved.voters == 1;

    if (has_peers != node->saved.has_peers) {
        node->saved.has_peers = has_peers;
        orr_persist_has_peers(node->persist, has_peers);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
}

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

    return (members->voters_once > 0 || misses_stored_peers(node)) &&
           node->coordinator->decides_alone(node) &&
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
           (node->saved.has_peers || orr_node_has_lost_map(node) ||
            orr_node_has_other_seeds(node) || !orr_node_is_primary(node) ||
            !node->coordinator->decides_alone(node));
}
