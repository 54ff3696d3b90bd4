/* forks.c - signs that a peer has another history: another log, or a fork of this one. A log
 * forks when an operator restores or copies directories, which Raft itself cannot notice. */
#include "node/raft/kind.h"
#include "raft/trust.h"

void
orr_forks_note_other_log(OrrNode *node, const OrrMember *peer, const char *note)
{
    OrrConsensus *self = node->consensus;

    if (node->now.mono_ns >= self->other_log_until) {
        orr_node_trace(node, ORR_TRACE_NOTE, &peer->id, note, node->out);
    }
    self->other_log_at = peer->id;
    self->other_log_until = node->now.mono_ns + 2 * node->config.settings.node_timeout_ns;
}

static bool
hears_most_voters(const OrrNode *node)
{
    const OrrRaftMembers *voters = &node->consensus->map->voters;
    int lead = 0;

    for (size_t i = 0; i < voters->count; i++) {
        const OrrMember *voter = orr_members_find(node->context.members, &voters->member[i].id);

        if (voters->member[i].disk != 0) {
            lead += voter != NULL && orr_member_answers(voter) ? 1 : -1;
        }
    }
    return lead > 0;
}

/* A cluster that was restored from a backup writes other entries at the same positions of its
 * log. A node that joined after the backup has the discarded ones. So the entries that admit a
 * member must come from other nodes, as long as most voters answer. A restored node that has
 * not voted yet has written no such entry, and follows the longest log. */
bool
orr_forks_is_suspect(const OrrNode *node, const OrrMember *peer, uint64_t applied)
{
    const OrrClusterMap *map = node->consensus->map;

    return applied > map->index && orr_cluster_map_member(map, &peer->id) == NULL &&
           orr_raft_trust(node->consensus->log.raft) != RAFT_TRUST_NONE &&
           hears_most_voters(node);
}

/* A deposed leader may be behind, too, but it steps down within a node timeout. */
void
orr_forks_note_suspect(OrrNode *node, const OrrMember *peer, uint64_t applied)
{
    OrrRaftStatus status = orr_raft_status(node->consensus->log.raft);
    OrrConsensusPeer *row;

    if (status.role != ORR_RAFT_LEADER || applied <= status.last_index) {
        return;
    }
    row = orr_consensus_peer(node, &peer->id);
    if (row->ahead_term != status.term) {
        row->ahead_term = status.term;
        row->ahead_since = node->now.mono_ns;
    } else if (node->now.mono_ns - row->ahead_since > node->config.settings.node_timeout_ns) {
        orr_forks_note_other_log(
            node, peer, "is newer than this cluster's backup: stop one side, or restore again");
    }
}

static bool
is_only_voter(const OrrRaft *raft)
{
    const OrrRaftMembers *members = orr_raft_members(raft);
    size_t voters = 0;

    for (size_t i = 0; i < members->count; i++) {
        voters += members->member[i].disk != 0;
    }
    return voters == 1 && !members->joint && orr_raft_status(raft).voter;
}

/* No entry is committed without a sole voter. If a peer has more, this node's directory is an
 * old copy, or a copy of it has run. A node that knows this in time fetches the entries. */
bool
orr_forks_has_lost_entries(const OrrNode *node, uint64_t applied)
{
    const OrrRaft *raft = node->consensus->log.raft;

    return applied > orr_raft_status(raft).last_index &&
           orr_raft_trust(raft) != RAFT_TRUST_NONE && is_only_voter(raft);
}

/* The log of a sole voter cannot have removed it. With that log the node would need no other
 * member for a lease, and would serve beside its successor once its ban ends. */
bool
orr_forks_is_given_up(const OrrNode *node)
{
    return node->role.forgotten && node->consensus->phase == ORR_PHASE_LOG &&
           node->consensus->map->members->len > 1 && is_only_voter(node->consensus->log.raft);
}

/* Two logs never merge. Only a log of one member is given up for another. A sole survivor keeps
 * its log against one without a leader, which may be from before an earlier FORGET-LOST. */
bool
orr_forks_yields_to(const OrrNode *node, const OrrPulseLog *log)
{
    const OrrConsensus *self = node->consensus;

    return self->map->members->len == 1 &&
           (self->saved.left_log == 0 || (log->flags & ORR_PULSE_LOG_LEADERLESS) == 0) &&
           ((log->flags & ORR_PULSE_LOG_ALONE) == 0 ||
            log->id < orr_raft_status(self->log.raft).log_id);
}
