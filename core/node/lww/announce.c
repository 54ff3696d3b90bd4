/* announce.c - a primary tells the other shards that its shard is about to run lww.
 *
 * A shard that takes slots from it must then not rely on the end of a lease (added.c). Under
 * raft the log tells that. Otherwise a flag in the probes does, and a voter that has stored the
 * news reports the same map of slots.
 *
 * A node of an earlier release would serve such slots at once, so the change waits for its
 * upgrade. An empty primary whose shard may already run lww cannot wait. */
#include "membership/tell.h"
#include "node/cluster/other_settings.h"
#include "node/lww/inside.h"

#define AGAIN_MIN_NS (5 * ORR_NS_PER_MS)

static bool
has_other_shard(const OrrMembers *members)
{
    for (size_t i = 0; i < members->count; i++) {
        if (members->list[i]->shard != members->self->shard &&
            orr_member_counts(members->list[i])) {
            return true;
        }
    }
    return false;
}

static bool
has_confirmed(const OrrMembers *members, const OrrMember *member, const void *since_ns)
{
    return member == members->self ||
           member->probe.announced.confirmed >= *(const OrrTime *)since_ns;
}

/* Returns true if the primaries and voters in reach have answered, and a majority has
 * confirmed. */
static bool
probe_others(OrrNode *node, OrrTime since_ns, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;
    OrrTime now_ns = node->now.mono_ns;
    OrrTime again_ns = MAX(AGAIN_MIN_NS, (now_ns - since_ns) / 4);
    bool have_answered = true;

    for (size_t i = 0; i < members->count; i++) {
        OrrMember *member = members->list[i];
        const OrrProbe *probe = &member->probe;

        if (has_confirmed(members, member, &since_ns) || !orr_member_is_in_reach(member) ||
            !(orr_member_is_primary(member) || orr_members_is_voter(members, member))) {
            continue;
        }
        have_answered &= probe->announced.answered >= since_ns;
        if (probe->sent < since_ns ||
            (probe->awaiting == 0 && now_ns - probe->sent >= again_ns)) {
            orr_detector_probe(node->detector, now_ns, member, out);
        }
    }
    node->lww.inside->status_at = MIN(node->lww.inside->status_at, now_ns + again_ns);
    return have_answered && orr_members_agree(members, has_confirmed, &since_ns);
}

bool
orr_era_announce(OrrNode *node, bool continues, OrrEffects *out)
{
    OrrLwwInside *self = node->lww.inside;

    if (node->context.members->voters_named || !has_other_shard(node->context.members)) {
        return true;
    }
    if (!self->begins_alone && orr_node_has_old_member(node)) {
        self->obstacle = "a node of the cluster may run release 0.1.0 or 0.2.0";
        return false;
    }
    node->context.merges = node->era.announces_lww = true;
    if (!continues) {
        self->announced_at = node->now.mono_ns;
        node->era.announced_change = orr_slotmap_change(node->context.slotmap);
    }
    if (!probe_others(node, self->announced_at, out)) {
        self->obstacle = "other shards have yet to store the change";
        return false;
    }
    return true;
}
