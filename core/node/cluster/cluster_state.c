/* cluster_state.c - decides whether the cluster's state is "ok" or "fail" for this node. */
#include "node/internal.h"

/* A node that has just booted does not know all members yet. So a slot without an owner proves
 * nothing during its first node timeout. */
static bool
is_still_learning(const OrrNode *node)
{
    return !node->slots.state_traced && node->slots.uncovered > 0 && !orr_node_is_alone(node) &&
           node->now.mono_ns - node->context.boot_ns < node->config.settings.node_timeout_ns;
}

static bool
answers(const OrrMembers *members, const OrrMember *voter, const void *context)
{
    (void)members;
    (void)context;
    return orr_member_answers(voter);
}

/* Primaries that were just drained still count for a majority, and still grant leases. */
static bool
has_majority(const OrrMembers *members)
{
    return members->voters_there >= orr_members_majority(members) ||
           (members->voters_there >= orr_members_majority_now(members) &&
            orr_members_agree(members, answers, NULL));
}

void
orr_node_update_cluster_state(OrrNode *node, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;
    bool majority = has_majority(members);
    bool ok;
    OrrTrace trace = orr_trace(ORR_TRACE_CLUSTER_STATE);

    node->slots.majority_since =
        majority ? MIN(node->slots.majority_since, node->now.mono_ns) : ORR_NEVER;
    node->slots.uncovered =
        orr_slotmap_uncovered(node->context.slotmap) + members->slots_unserved;
    ok = majority &&
         (node->slots.uncovered == 0 || !node->config.settings.require_full_coverage);
    if (node->slots.uncovered == ORR_SLOT_COUNT || is_still_learning(node)) {
        ok = false;
    }
    if (ok == node->slots.cluster_ok && node->slots.state_traced) {
        return;
    }
    node->slots.cluster_ok = ok;
    if (!node->slots.state_traced && (!ok || node->slots.uncovered > 0)) {
        return; /* not yet formed is no news */
    }
    node->slots.state_traced = true;
    trace.count = node->slots.uncovered;
    orr_trace_set_text(&trace,
                       orr_bytes_of_string(ok         ? "ok"
                                           : majority ? "fail: slots are not covered"
                                                      : "fail: no majority of the voters"));
    orr_context_trace(&node->context, out, &trace);
}
