/* lost_config.c - a node notices that its CONFIG file was lost, damaged or old.
 *
 * CONFIG lists the other members and their slots. Without it a node seems to be alone, and the
 * slots of the others seem to be free. Two such nodes agree with each other, and still lack the
 * rest. So STATE has the number of members, and a list is incomplete until it has that many.
 * A member that has seen the cluster shrink can vouch for a shorter list.
 *
 * Files of earlier releases lack that number. Only the number of voters, the node's own shard
 * and its seeds then show that it had peers. */
#include "node/base/coordinator.h"
#include "node/internal.h"

static void
set_count(OrrNode *node, OrrMemberCount count)
{
    node->saved.counted = count;
    node->context.has_shrunk = count.has_shrunk && !count.is_incomplete;
    orr_persist_member_count(node->persist, count);
}

void
orr_node_check_config(OrrNode *node, const OrrSavedState *saved)
{
    const OrrMembers *members = node->context.members;
    OrrMemberCount count = saved->counted;
    bool lacks_file = saved->found && saved->file_count > 0 && saved->others.size == 0;

    count.is_incomplete |= lacks_file && count.members > 1;
    node->meets.lacks_config = lacks_file || count.is_incomplete;
    node->saved.old_tombstones =
        node->meets.lacks_config ? members->count - members->counting : 0;
    set_count(node, count);
}

size_t
orr_node_count_known_members(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    return members->count - MIN(node->saved.old_tombstones, members->count - members->counting);
}

bool
orr_node_misses_members(const OrrNode *node)
{
    return node->saved.counted.is_incomplete;
}

void
orr_node_save_member_count(OrrNode *node, OrrEffects *out)
{
    OrrMemberCount count = node->saved.counted;
    uint32_t members = (uint32_t)node->context.members->counting;

    if (!count.is_incomplete && count.members != members) {
        set_count(node, (OrrMemberCount){members, count.has_shrunk || members < count.members,
                                         false});
        orr_persist_write(node->persist, node->now, out);
    }
}

static void
end_search(OrrNode *node, OrrEffects *out)
{
    OrrMemberCount count = node->saved.counted;

    count.is_incomplete = false;
    set_count(node, count);
    node->saved.members_at = node->now.mono_ns;
    node->context.members->change++;
    orr_persist_write(node->persist, node->now, out);
}

void
orr_node_follow_member_count(OrrNode *node, OrrEffects *out)
{
    if (orr_node_misses_members(node) &&
        orr_node_count_known_members(node) >= node->saved.counted.members) {
        end_search(node, out);
    }
    if (node->context.members->counting < node->saved.counted.members) {
        orr_node_save_member_count(node, out);
    }
}

void
orr_node_compare_member_count(OrrNode *node, const OrrPulse *pulse, OrrEffects *out)
{
    if (orr_node_misses_members(node) && pulse->has_shrunk != 0 &&
        pulse->members_digest == orr_members_digest(node->context.members)) {
        end_search(node, out);
    }
}

void
orr_node_give_up_missing_members(OrrNode *node, OrrEffects *out)
{
    node->meets.lacks_config = false;
    if (orr_node_misses_members(node)) {
        end_search(node, out);
        orr_node_save_member_count(node, out);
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

    return node->coordinator->decides_alone(node) &&
           (orr_node_misses_members(node) ||
            (members->voters_once > 0 && (2 * members->counting <= node->saved.voters ||
                                          !knows_claims_of_all_slots(node->context.slotmap))));
}

bool
orr_node_has_lost_peers(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    /* With a log, the stored number is that of all members. */
    bool has_all_of_log = members->voters_named && node->saved.voters > 0 &&
                          members->counting >= node->saved.voters;

    return orr_node_misses_members(node) ||
           (node->meets.lacks_config && !has_all_of_log &&
            !orr_detector_synced(node->detector) &&
            (orr_node_has_lost_map(node) || orr_node_has_other_seeds(node) ||
             !orr_node_is_primary(node) || !node->coordinator->decides_alone(node)));
}
