/* restored.c - a node with an old copy of its Raft files returns to the log.
 *
 * The other voters usually commit its JOIN without it, and then its log is whole again. If they
 * are too few, the node takes part as raft/trust.h says. It first fetches what any member has
 * applied, because the voters may have changed, or may all be restored. */
#include "node/raft/kind.h"
#include "raft/trust.h"

/* A member that has joined since the copy is not in the map yet. */
static bool
has_member_with_more(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count; i++) {
        if (orr_member_counts(members->list[i]) &&
            members->list[i]->probe.restore.applied > node->consensus->map->index) {
            return true;
        }
    }
    return false;
}

/* The cluster may have founded that log after the copy was made. No majority can decide between
 * the two, because the nodes of each log know other members. */
bool
orr_consensus_may_have_old_log(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    /* A node with an empty map has given up its old log. */
    if (node->context.restore_stage != ORR_RESTORE_ASKS_MAP ||
        node->consensus->map->members->len == 0) {
        return false;
    }
    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (member != members->self && orr_member_counts(member) &&
            orr_consensus_peer(node, &member->id)->has_other_log) {
            return true;
        }
    }
    return false;
}

static bool
has_entries_of_all(const OrrNode *node)
{
    const OrrClusterMap *map = node->consensus->map;

    for (guint i = 0; i < map->members->len; i++) {
        const OrrMember *member = orr_members_find(
            node->context.members, &g_array_index(map->members, OrrClusterMember, i).id);

        if (member != orr_node_self(node) &&
            (member == NULL || !member->probe.restore.has_answered)) {
            return false;
        }
    }
    return orr_restored_has_heard_all(node) && !orr_consensus_may_have_old_log(node) &&
           (map->members->len > 0 ? !has_member_with_more(node)
                                  : node->now.mono_ns >= node->consensus->entries_seen_until);
}

bool
orr_consensus_awaits_answers(const OrrNode *node)
{
    OrrRaftStatus status = orr_raft_status(node->consensus->log.raft);

    return node->context.restore_stage == ORR_RESTORE_ASKS_MAP &&
           orr_id_is_none(&status.leader) &&
           node->now.mono_ns - node->context.boot_ns >= node->config.settings.node_timeout_ns;
}

/* The log names a member at once, but the nodes store its address later. */
const OrrId *
orr_consensus_unmet_mate(const OrrNode *node)
{
    const GArray *rows = node->consensus->map->members;

    for (guint i = 0; i < rows->len; i++) {
        const OrrClusterMember *row = &g_array_index(rows, OrrClusterMember, i);

        if (orr_id_equal(&row->shard, &orr_node_self(node)->shard->id) &&
            orr_members_find(node->context.members, &row->id) == NULL) {
            return &row->id;
        }
    }
    return NULL;
}

void
orr_consensus_update_trust(OrrNode *node)
{
    OrrRaft *raft = node->consensus->log.raft;

    if (node->context.restore_stage == ORR_RESTORE_ASKS_MAP && node->consensus->joined &&
        orr_raft_status(raft).stored_index >= node->consensus->map->index) {
        orr_restored_confirm_map(node);
    }
    if (node->context.restore_stage != ORR_RESTORE_ASKS_MAP) {
        orr_raft_set_trust(raft, RAFT_TRUST_FULL);
    } else if (orr_raft_trust(raft) == RAFT_TRUST_NONE && has_entries_of_all(node)) {
        orr_raft_set_trust(raft, RAFT_TRUST_IF_UNANIMOUS);
    }
}
