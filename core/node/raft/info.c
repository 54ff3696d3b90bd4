/* info.c - the state of the log, for operators and for checks. */
#include "node/raft/kind.h"
#include "node/raft/tap.h"
#include "raft/machine.h"

#include <inttypes.h>

/* This node was the only voter, and has lost or given up its Raft files. If it has a leader, it
 * is only applying entries of that time again. */
static bool
has_lost_only_vote(const OrrNode *node, const OrrRaftStatus *status)
{
    const OrrRaftMembers *voters = &node->consensus->map->voters;

    return !status->voter && orr_id_is_none(&status->leader) && voters->count == 1 &&
           orr_id_equal(&voters->member[0].id, &node->sender.self);
}

/* The backup of this voter is from before the present log. */
static bool
is_voter_without_vote(const OrrNode *node, const OrrRaftStatus *status)
{
    const OrrRaftMembers *voters = &node->consensus->map->voters;

    for (size_t i = 0; !status->voter && i < voters->count; i++) {
        if (orr_id_equal(&voters->member[i].id, &node->sender.self)) {
            return voters->member[i].disk != 0 && orr_consensus_awaits_answers(node);
        }
    }
    return false;
}

/* The map refuses the JOIN of a primary whose shard would be one too many. */
static bool
lacks_room(const OrrNode *node)
{
    const OrrClusterMap *map = node->consensus->map;

    return map->shards->len >= ORR_CLUSTER_SHARDS_MAX && orr_node_is_primary(node) &&
           orr_cluster_map_shard(map, &orr_node_self(node)->shard->id) == NULL;
}

static const char *
log_wait_reason(const OrrNode *node)
{
    const OrrConsensus *self = node->consensus;
    OrrRaftStatus status = orr_raft_status(self->log.raft);

    if (self->log.is_unreadable) {
        return "a later release, because this one cannot read the map in the log";
    }
    if (orr_id_is_none(&status.leader) && orr_consensus_may_have_old_log(node)) {
        return "one log, but members follow two: remove raft.* where the backup is older";
    }
    if (status.voter && status.waits_for != NULL) {
        return status.waits_for;
    }
    if (has_lost_only_vote(node, &status)) {
        return "a new log, as its only vote is lost: stop all nodes and remove raft.*";
    }
    if (is_voter_without_vote(node, &status)) {
        return "a leader; its backup lacks its vote. If none comes, repeat FORGET-LOST here";
    }
    if (lacks_room(node)) {
        return "room in the map, which has had 4000 shards: start empty, with the `shard` of "
               "another";
    }
    if (!self->joined) {
        return "a leader to commit the JOIN of this process";
    }
    return !status.voter && node->slots.majority_since == ORR_NEVER
               ? "an answer from a majority of the voters"
               : NULL;
}

/* The caller frees the result. NULL: the node has a log and a leader. */
static char *
describe_wait(const OrrNode *node)
{
    const OrrConsensus *self = node->consensus;
    const OrrMember *founder = orr_members_find(node->context.members, &self->saved.founder);
    char id[ORR_ID_HEX_SIZE + 1];

    if (self->phase != ORR_PHASE_LOG) {
        return orr_founding_wait_reason(node);
    }
    if (founder == NULL || orr_member_answers(founder) || !orr_consensus_awaits_founder(node)) {
        return g_strdup(log_wait_reason(node));
    }
    orr_id_format(&founder->id, id);
    return g_strdup_printf(
        "the first entry from the founder %s, which is silent: bring it back, "
        "or stop it and use FORGET-LOST",
        id);
}

const char *
orr_consensus_wait_reason(const OrrNode *node)
{
    const OrrConsensus *self = node->consensus;
    const OrrFailover *failover = &self->failover;
    const OrrMember *primary =
        orr_members_primary_of(node->context.members, orr_node_self(node)->shard);
    /* No election takes place while a member waits for the result of a founding. */
    bool is_held_up = self->phase != ORR_PHASE_GOSSIP &&
                      (primary == NULL || primary->state == ORR_MEMBER_FAILED);

    if (!self->joined && (self->saved.needs_log || is_held_up) && !orr_node_leads(node)) {
        return self->phase == ORR_PHASE_LOG ? "it has not joined the Raft log yet"
                                            : "the cluster has no Raft log yet";
    }
    if (self->joined && (failover->consents || failover->consent_sent) &&
        !orr_consensus_yields(node) && orr_node_is_primary(node) &&
        !orr_failover_can_commit(node)) {
        return "the disks of the voters cannot store the end of its hand-over";
    }
    if (!self->joined || orr_node_is_primary(node) || node->role.handover.waiting) {
        return NULL;
    }
    if (orr_log_request_find(node, ORR_MAP_ENTRY_PRIMARY, NULL) != NULL) {
        return failover->denial != ORR_VOTE_GRANTED ? orr_vote_verdict_name(failover->denial)
                                                    : "no leader has committed its bid";
    }
    if (failover->standing == ORR_STANDING_YES) {
        return "other candidates ask first";
    }
    return failover->standing > ORR_STANDING_PRIMARY_ALIVE
               ? orr_standing_name(failover->standing)
               : NULL;
}

static void
add_voters(GString *text, const char *name, const OrrRaftMembers *voters, bool old)
{
    const char *comma = "";
    char id[ORR_ID_HEX_SIZE + 1];

    g_string_append_printf(text, "cluster_raft_%s:", name);
    for (size_t i = 0; i < voters->count; i++) {
        if ((old ? voters->member[i].old_disk : voters->member[i].disk) != 0) {
            orr_id_format(&voters->member[i].id, id);
            g_string_append_printf(text, "%s%s", comma, id);
            comma = ",";
        }
    }
    g_string_append(text, "\r\n");
}

/* A voter knows the present leader. A learner knows the last one that has told it of entries.
 */
static OrrId
leader_of(const OrrNode *node)
{
    OrrRaftStatus status = orr_raft_status(node->consensus->log.raft);

    return status.voter ? status.leader : node->consensus->log.leader;
}

static uint64_t
lag_of(const OrrNode *node)
{
    const OrrConsensus *self = node->consensus;
    uint64_t last = orr_raft_status(self->log.raft).last_index;

    return MAX(last, self->greatest_index) - self->map->index;
}

void
orr_consensus_describe(const OrrNode *node, GString *text)
{
    const OrrConsensus *self = node->consensus;
    OrrRaftStatus status = orr_raft_status(self->log.raft);
    OrrId leader = leader_of(node);
    g_autofree char *reason = describe_wait(node);
    char id[ORR_ID_HEX_SIZE + 1] = "";

    if (!orr_id_is_none(&leader)) {
        orr_id_format(&leader, id);
    }
    g_string_append_printf(text, "cluster_raft_role:%s\r\n",
                           self->phase != ORR_PHASE_LOG ? "founding"
                           : status.voter || status.role == ORR_RAFT_LEADER
                               ? orr_raft_role_name(status.role)
                               : "learner");
    g_string_append_printf(text,
                           "cluster_raft_log:%016" PRIx64 "\r\ncluster_raft_leader:%s\r\n"
                           "cluster_raft_term:%" PRIu64 "\r\ncluster_raft_applied:%" PRIu64
                           "\r\ncluster_raft_lag:%" PRIu64 "\r\n",
                           status.log_id, id, status.term, self->map->index, lag_of(node));
    add_voters(text, "voters", &self->map->voters, false);
    if (self->map->voters.joint) {
        add_voters(text, "previous_voters", &self->map->voters, true);
    }
    if (node->now.mono_ns < self->other_log_until) {
        orr_id_format(&self->other_log_at, id);
        g_string_append_printf(text, "cluster_raft_other_log_at:%s\r\n", id);
    }
    if (reason != NULL) {
        g_string_append_printf(text, "cluster_raft_waits_for:%s\r\n", reason);
    }
}

/* A node with a new directory has a new id, and may have a new address, too. */
static bool
may_be_former_self(const OrrNode *node, const OrrMember *voter)
{
    const OrrMember *self = orr_node_self(node);

    return orr_address_compare(&voter->address, &self->address) == 0 ||
           (!node->context.rebooted && voter->pulse_at == 0 &&
            (voter->shard == self->shard || !orr_member_answers(voter)));
}

static bool
has_former_self_among_voters(const OrrNode *node)
{
    const OrrRaftMembers *voters = &node->consensus->map->voters;
    const OrrMember *self = orr_node_self(node);

    for (size_t i = 0; i < voters->count; i++) {
        const OrrMember *voter = orr_members_find(node->context.members, &voters->member[i].id);

        if (voter != NULL && voter != self &&
            (voters->member[i].disk != 0 || voters->member[i].old_disk != 0) &&
            may_be_former_self(node, voter)) {
            return true;
        }
    }
    return false;
}

/* The digest includes the node's own slot map, so that the check also sees follow.c. */
void
orr_consensus_view(const OrrNode *node, OrrNodeView *view)
{
    const OrrConsensus *self = node->consensus;
    OrrRaftStatus status = orr_raft_status(self->log.raft);

    view->log_term = status.term;
    view->log_leader = status.role == ORR_RAFT_LEADER;
    view->log_awaits_voter = has_former_self_among_voters(node) ||
                             (self->saved.needs_log &&
                              orr_cluster_map_member(self->map, &node->sender.self) == NULL);
    if (self->map->index > 0) {
        view->log_id = status.log_id;
        view->log_lag = lag_of(node);
        view->log_applied = self->map->index;
        view->map_digest =
            self->digest +
            (self->joined ? view->slots_digest - orr_slotmap_digest(self->map->slots) : 0);
    }
}

static OrrRaftPosition
position_of(const RaftLog *log, uint64_t index)
{
    return (OrrRaftPosition){index, index >= log->base ? orr_raft_log_term(log, index) : 0};
}

bool
orr_node_raft_tap(const OrrNode *node, OrrRaftTap *tap)
{
    const OrrRaft *raft = node->consensus != NULL ? node->consensus->log.raft : NULL;

    if (raft == NULL || raft->state.log_id == 0) {
        return false;
    }
    const RaftState *state = &raft->state;

    *tap = (OrrRaftTap){.disk = state->disk,
                        .log_id = state->log_id,
                        .term = state->term,
                        .vote = state->vote,
                        .stored = position_of(&state->log, raft->storage.stored.index),
                        .commit = position_of(&state->log, state->commit),
                        .last = position_of(&state->log, state->log.last),
                        .promises_stored = orr_raft_promises_stored(raft),
                        .leads = raft->role == ORR_RAFT_LEADER,
                        .members = &raft->members};
    return true;
}
