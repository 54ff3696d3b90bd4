/* bootstrap.c - with `bootstrap: manual`, only an operator begins the first log of a cluster.
 *
 * Nodes with empty directories cannot tell a first start from the loss of their disks. The node
 * that gets CLUSTER BOOTSTRAP is the founder. Its permission lives only in its process, and
 * ends with the first log that it hears of, so that it cannot found a second one. */
#include "node/raft/kind.h"

bool
orr_bootstrap_is_blank(const OrrNode *node)
{
    const OrrConsensus *self = node->consensus;

    return self->saved.needs_log && self->saved.left_log == 0 && self->commit.index == 0;
}

static bool
owns_slots(const OrrMember *member)
{
    return orr_member_counts(member) && orr_member_is_primary(member) &&
           member->shard->slot_count > 0;
}

/* The founder becomes a voter, and the only one in a cluster of two. If all owners of slots are
 * forgotten, their successors need the log, so any member may found it. */
static bool
may_found(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    bool has_owner = orr_slotmap_uncovered(node->context.slotmap) > 0;

    for (size_t i = 0; i < members->count && !has_owner; i++) {
        has_owner = owns_slots(members->list[i]);
    }
    return !has_owner || owns_slots(members->self);
}

bool
orr_bootstrap_is_permitted(const OrrNode *node)
{
    return node->consensus->founding.is_permitted && may_found(node);
}

bool
orr_bootstrap_is_awaited(const OrrNode *node)
{
    return node->config.settings.bootstrap == ORR_BOOTSTRAP_MANUAL &&
           orr_bootstrap_is_blank(node) && !orr_bootstrap_is_permitted(node);
}

OrrFoundingCause
orr_bootstrap_cause(const OrrNode *node)
{
    if (orr_bootstrap_is_permitted(node)) {
        return ORR_FOUNDING_BY_OPERATOR;
    }
    return orr_bootstrap_is_blank(node) ? ORR_FOUNDING_BY_NEW_NODE : ORR_FOUNDING_BY_SURVIVOR;
}

/* Of two nodes with the permission, the one with the smaller id keeps it. A node that has it
 * agrees to no other attempt, because it might never learn that this has begun a log. */
OrrFoundingObstacle
orr_bootstrap_on_attempt(OrrNode *node, const OrrId *founder, OrrFoundingCause cause)
{
    bool yields =
        cause == ORR_FOUNDING_BY_SURVIVOR ||
        (cause == ORR_FOUNDING_BY_OPERATOR && orr_id_compare(founder, &node->sender.self) < 0);

    if (orr_bootstrap_is_permitted(node) && !yields) {
        return ORR_FOUNDING_BUSY;
    }
    node->consensus->founding.is_permitted = false;
    if (yields) { /* A repeated command must not let the two attempts collide for ever. */
        node->consensus->founding.yields_until =
            node->now.mono_ns + node->config.settings.node_timeout_ns;
    }
    return cause == ORR_FOUNDING_BY_NEW_NODE && orr_bootstrap_is_awaited(node)
               ? ORR_FOUNDING_BOOTSTRAP
               : ORR_FOUNDING_READY;
}

char *
orr_bootstrap_permit(OrrNode *node)
{
    if (node->consensus == NULL) {
        return g_strdup("ERR CLUSTER BOOTSTRAP needs coordination: raft");
    }
    OrrFoundingObstacle obstacle = orr_founding_obstacle(node);

    if (obstacle == ORR_FOUNDING_LOG_EXISTS) {
        return g_strdup("ERR The cluster already has a Raft log");
    }
    if (orr_node_has_foreign_address(node)) {
        return g_strdup("ERR Another cluster has a member at this address. Start this node "
                        "empty and without `slots`, and add it to that cluster");
    }
    if (!may_found(node)) {
        return g_strdup("ERR Send CLUSTER BOOTSTRAP to a primary with slots");
    }
    if (node->now.mono_ns < node->consensus->founding.yields_until) {
        return g_strdup("TRYAGAIN Another node is founding the Raft log");
    }
    if (obstacle != ORR_FOUNDING_READY && obstacle != ORR_FOUNDING_BOOTSTRAP &&
        !orr_bootstrap_is_permitted(node)) {
        g_autofree char *reason = orr_founding_wait_reason(node);

        return g_strconcat("TRYAGAIN This node waits for ", reason, NULL);
    }
    node->consensus->founding.is_permitted = true;
    node->consensus->founding.refusal = ORR_FOUNDING_READY;
    node->consensus->founding.at = node->now.mono_ns;
    return NULL;
}

void
orr_bootstrap_warn(OrrNode *node, OrrEffects *out)
{
    OrrFounding *founding = &node->consensus->founding;

    if (!founding->has_warned && orr_bootstrap_is_awaited(node) && may_found(node) &&
        orr_node_has_listened(node) && orr_founding_obstacle(node) == ORR_FOUNDING_BOOTSTRAP) {
        founding->has_warned = true;
        orr_node_warn(node, "finds no Raft log: if the cluster is new, send CLUSTER BOOTSTRAP",
                      out);
    }
}
