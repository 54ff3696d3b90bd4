#include "node/cluster/stale_replica.h"

#include "base/like.h"
#include "membership/staleness.h"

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

/* A voter that has just started may be in a crash loop, so it stores the offset at once. */
static void
take_required_offset(OrrNode *node, const OrrMember *peer, const OrrPulse *pulse)
{
    const OrrMembers *members = node->context.members;
    OrrTime uptime_ns = node->now.mono_ns - node->context.boot_ns;

    if (pulse->required_offset > orr_required_offset(peer->shard) &&
        uptime_ns < orr_replica_validity_ns(&node->config.settings) &&
        orr_member_is_primary(peer) && pulse->shard_epoch >= peer->shard->since &&
        orr_members_is_voter(members, members->self) && !orr_imitates(&node->config.settings)) {
        orr_require_offset(peer->shard, pulse->required_offset);
        node->saved.members_at = node->now.mono_ns;
        node->rest_deadline = node->now.mono_ns;
    }
}

/* The replica may have gone on following its primary after this voter last heard it. A primary
 * that has restarted names no offset at first, although the replica is still silent. */
static void
note_stale_bound(const OrrMember *peer, const OrrPulse *pulse)
{
    OrrShard *shard = peer->shard;

    if (!orr_member_is_primary(peer) || pulse->voters_state == ORR_VOTERS_UNKNOWN) {
        return;
    }
    if (pulse->required_offset != 0) {
        shard->stale_bound =
            shard->stale_bound != 0 ? shard->stale_bound : pulse->required_offset - 1;
        shard->stale_bound_in = peer->incarnation;
    } else if (shard->stale_bound_in == peer->incarnation) {
        shard->stale_bound = 0;
    }
}

void
orr_stale_replica_on_pulse(OrrNode *node, OrrMember *peer, const OrrMessage *message)
{
    const OrrMembers *members = node->context.members;

    if (message->type != ORR_MESSAGE_PONG) {
        note_stale_bound(peer, &message->pulse);
        take_required_offset(node, peer, &message->pulse);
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
