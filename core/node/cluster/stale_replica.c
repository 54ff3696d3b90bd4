#include "node/cluster/stale_replica.h"

#include "base/like.h"

static bool
has_stored_offset(const OrrMembers *members, const OrrMember *voter, const void *unused)
{
    (void)unused;
    return voter == members->self ||
           (orr_member_answers(voter) && !voter->probe.had_unsaved_offset);
}

static bool
has_any_unsaved_offset(const OrrMembers *members)
{
    for (size_t i = 0; i < members->count; i++) {
        if (members->list[i]->probe.had_unsaved_offset && orr_member_counts(members->list[i])) {
            return true;
        }
    }
    return false;
}

void
orr_stale_replica_on_pulse(OrrNode *node, OrrMember *peer, const OrrMessage *message)
{
    const OrrMembers *members = node->context.members;

    if (message->type != ORR_MESSAGE_PONG) {
        node->context.has_unsaved_offset =
            orr_member_is_primary(peer) && orr_members_is_voter(members, members->self) &&
            !orr_imitates(&node->config.settings) &&
            orr_persist_lacks_offset(node->persist, members, peer->shard, node->now.mono_ns);
    } else if (message->pulse.voters_state != ORR_VOTERS_UNKNOWN) { /* It has its fields. */
        peer->probe.had_unsaved_offset = message->pulse.has_unsaved_offset != 0;
        if (peer->probe.had_unsaved_offset || node->role.knows_unsaved_offset) {
            node->role.knows_unsaved_offset = has_any_unsaved_offset(members);
        }
    }
}

bool
orr_stale_replica_blocks_writes(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    return node->role.knows_unsaved_offset && orr_node_is_primary(node) &&
           node->era.kind->streams && !orr_node_may_lose_data(node) &&
           !node->config.settings.unsafe_promotion && has_any_unsaved_offset(members) &&
           !orr_members_agree(members, has_stored_offset, NULL);
}
