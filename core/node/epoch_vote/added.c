/* added.c - slots without an owner that a primary adds to its shard, as by CLUSTER ADDSLOTS.
 *
 * No previous owner orders such claims, so two primaries may add one slot at the same time. A
 * primary therefore serves an added slot only when every other primary has reported the same
 * slot map, or cannot have a lease.
 *
 * It stops waiting when it has held its own lease for two lease lengths. After the first, a
 * majority of the voters knows of the claim. After the second, a rival has lost its lease, or
 * has renewed it with one of those voters and has so heard of the claim.
 *
 * Under lww all members accept writes without a lease. So each waits for all members of the
 * other shards, and without a limit. That holds under raft, too. */
#include "node/epoch_vote/kind.h"

static void
restart_wait(OrrNode *node)
{
    orr_vote_state(node)->added_until = node->now.mono_ns +
                                        2 * node->context.lease_length.longest_ns +
                                        orr_heartbeat_ns(&node->context);
}

static bool
may_be_rival(const OrrNode *node, const OrrMember *member)
{
    OrrTime suspected_ns = member->probe.suspected_since;
    bool has_no_lease =
        !node->era.kind->merges && suspected_ns != 0 &&
        node->now.mono_ns - suspected_ns > node->context.lease_length.longest_ns;
    bool is_gone = member->state == ORR_MEMBER_FAILED &&
                   (orr_detector_process_dead(node->detector, member) || has_no_lease);

    return member->shard != orr_node_self(node)->shard && orr_member_counts(member) &&
           (orr_member_is_primary(member) ||
            (node->era.kind->merges && member->role != ORR_ROLE_WITNESS)) &&
           !member->probe.had_same_slots && !is_gone;
}

static bool
has_rival(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count; i++) {
        if (may_be_rival(node, members->list[i])) {
            return true;
        }
    }
    return false;
}

/* A member of lww hears of the claim from its primary, and may have missed that the slots were
 * given up. Without a Raft log no slots move under lww, so it holds all that it gains. A member
 * that has yet to learn the map knows no version of them. */
static bool
is_added(const OrrNode *node, const OrrSlotView *before, bool is_own)
{
    bool was_free = orr_id_is_none(&before->shard);

    if (is_own || !node->era.kind->merges) {
        return is_own && was_free;
    }
    return before->version != 0 &&
           !orr_id_equal(&before->shard, &orr_node_self(node)->shard->id) &&
           (was_free || node->consensus == NULL);
}

void
orr_added_hold(OrrNode *node, const OrrSlotsRecord *claim, bool is_own)
{
    const OrrMembers *members = node->context.members;
    bool adds = false;

    if (!orr_id_equal(&claim->shard, &members->self->shard->id) || orr_node_is_alone(node) ||
        node->election->kind->leases == NULL) {
        return;
    }
    for (uint32_t slot = claim->range.first; slot <= claim->range.last; slot++) {
        OrrSlotView before = orr_slotmap_get(node->context.slotmap, (uint16_t)slot);

        if (before.version < claim->version && is_added(node, &before, is_own)) {
            orr_slot_set_put(&node->slots.added, slot, true);
            adds = true;
        }
    }
    for (size_t i = 0; adds && i < members->count; i++) {
        members->list[i]->probe.had_same_slots = false;
    }
    if (adds) {
        restart_wait(node);
    }
}

void
orr_added_settle(OrrNode *node)
{
    if (node->slots.added.count == 0) {
        return;
    }
    if (node->era.kind->merges ||
        (!orr_node_leads(node) && !orr_fence_is_short(node->role.fence))) {
        restart_wait(node);
    }
    if (!has_rival(node) || node->now.mono_ns >= orr_vote_state(node)->added_until) {
        node->slots.added = (OrrSlotSet){0};
        node->change++;
        orr_node_unpark(node);
    }
}
