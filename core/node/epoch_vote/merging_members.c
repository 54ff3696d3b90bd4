/* merging_members.c - the members that may run lww, and so write without a lease (added.c).
 *
 * Each member says that in its probes, but a dead one says nothing to a node that has started
 * since. So a node stores whether any member runs lww. After a restart it then assumes that of
 * each member until it hears otherwise. A node that knows of a failed member with lww also says
 * so in its probes, and the receivers assume lww of all failed members. */
#include "node/epoch_vote/kind.h"

/* The flag of any mate counts, because a member may follow its shard to lww and be cut off
 * before its next probe. */
bool
orr_member_may_merge(const OrrMember *member)
{
    bool found = member->shard->may_run_lww;

    if (!orr_member_counts(member)) {
        return false; /* A shard can have thousands of tombstones. */
    }
    for (const OrrMember *mate = member->shard->mates; mate != NULL && !found;
         mate = mate->next_mate) {
        found = mate->probe.merges && orr_member_counts(mate);
    }
    return found;
}

void
orr_merging_members_restore(OrrNode *node, bool has_lww_member)
{
    const OrrMembers *members = node->context.members;

    node->saved.has_lww_member = has_lww_member;
    for (size_t i = 0; has_lww_member && i < members->count; i++) {
        OrrMember *member = members->list[i];

        member->probe.merges = member != members->self && member->role != ORR_ROLE_WITNESS;
    }
}

void
orr_merging_members_settle(OrrNode *node, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;
    OrrVoteState *state = orr_vote_state(node);
    bool has_lww_member = false;

    node->context.merges = node->era.kind->merges || node->era.announces_lww;
    /* The first probe after a member is declared failed must have the flag. */
    if (node->now.mono_ns < state->merging_members_at &&
        (!node->saved.has_lww_member || state->merging_members_seen == members->change)) {
        return;
    }
    state->merging_members_seen = members->change;
    state->merging_members_at = node->now.mono_ns + orr_heartbeat_ns(&node->context);
    node->context.misses_lww = false;
    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (orr_member_may_merge(member) && member->shard != members->self->shard) {
            has_lww_member = true;
            node->context.misses_lww |= member->state == ORR_MEMBER_FAILED;
        }
    }
    if (has_lww_member || !orr_node_misses_members(node)) {
        orr_node_save_lww_member(node, has_lww_member, out);
    }
}
