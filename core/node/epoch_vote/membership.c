/* membership.c - members that join, leave or change their shard. */
#include "node/cluster/apply.h"
#include "node/epoch_vote/kind.h"

static OrrFact
fact_of(const OrrNode *node, const OrrId *id)
{
    return orr_member_fact(orr_members_find(node->context.members, id), node->now.mono_ns);
}

bool
orr_membership_join(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    OrrFact fact;

    if (orr_map_apply(node, change, out) == ORR_MERGE_REFUSED) {
        return false;
    }
    fact = fact_of(node, &change->member.id);
    orr_gossip_tell(node->context.gossip, &fact);
    return true;
}

bool
orr_membership_replicate(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    OrrFact fact;

    if (!orr_node_may_leave_shard(node)) {
        return false;
    }
    orr_added_join_shard(node, &change->member.shard);
    (void)orr_map_apply(node, change, out);
    fact = fact_of(node, &change->member.id);
    orr_gossip_shout(node->context.gossip, &fact, 1, out);
    return true;
}

/* A forgotten voter counts until the others know it, unless no others are left to know it. */
void
orr_membership_forget(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    OrrMembers *members = node->context.members;
    OrrMapChange one = *change;

    for (size_t i = 0; i < change->forget.count; i++) {
        one.forget = (OrrMapForget){&change->forget.ids[i], 1};
        if (orr_map_apply(node, &one, out) == ORR_MERGE_FORGOTTEN) {
            OrrFact fact = fact_of(node, one.forget.ids);

            orr_gossip_shout(node->context.gossip, &fact, 1, out);
        }
    }
    if ((change->flags & (ORR_MAP_STEPS_ASIDE | ORR_MAP_LOST)) != 0) {
        orr_members_settle(members);
    }
    if ((change->flags & ORR_MAP_LOST) != 0) {
        g_autofree char *text = g_strdup_printf(
            "an administrator gives up %zu lost nodes; what only they had is lost",
            change->forget.count);

        orr_bonds_give_up_unknown(node, out);
        orr_node_trace(node, ORR_TRACE_NOTE, NULL, text, out);
    }
}
