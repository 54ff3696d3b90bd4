/* leader.c - the leader checks the conditions that only a failure detector knows, appends
 * entries, and tells the learners. Only the voters are members of the Raft group. All other
 * nodes fetch committed entries from any peer that has them. */
#include "node/moves/moves.h"
#include "node/raft/kind.h"
#include "raft/machine.h"

#define MEMBERS_FEW 64u /* the leader tells so many of each entry; more hear it in probes */

static bool
leads(const OrrNode *node)
{
    return orr_raft_status(node->consensus->log.raft).role == ORR_RAFT_LEADER;
}

static void
tell(OrrNode *node, const OrrMember *to, OrrEffects *out)
{
    OrrMove head = orr_consensus_head(node, ORR_BYTES_EMPTY);

    head.verdict = leads(node);
    orr_consensus_send(node, to, ORR_CONSENSUS_NEWS, head, out);
}

static void
tell_learner(OrrNode *node, const OrrMember *to, OrrEffects *out)
{
    OrrRaftProgress progress;

    if (orr_member_answers(to) &&
        orr_raft_progress(node->consensus->log.raft, &to->id, &progress) == ORR_NOT_FOUND) {
        tell(node, to, out);
    }
}

static void
tell_shard(OrrNode *node, const OrrId *id, OrrEffects *out)
{
    const OrrShard *shard = orr_cluster_map_shard(node->consensus->map, id) != NULL
                                ? orr_members_shard(node->context.members, id)
                                : NULL;

    for (const OrrMember *mate = shard != NULL ? shard->mates : NULL; mate != NULL;
         mate = mate->next_mate) {
        tell_learner(node, mate, out);
    }
}

void
orr_leader_announce(OrrNode *node, const OrrMapEntry *entry, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;
    const OrrMember *proposer;

    if ((entry == NULL) != (members->count <= MEMBERS_FEW) || !leads(node)) {
        return;
    }
    if (entry == NULL) {
        for (size_t i = 0; i < members->count; i++) {
            tell_learner(node, members->list[i], out);
        }
    } else if (entry->type != ORR_MAP_ENTRY_JOIN) {
        tell_shard(node, &entry->shard, out);
        tell_shard(node, &entry->subject, out);
    } else if ((proposer = orr_members_find(members, &entry->proposer)) != NULL) {
        tell_learner(node, proposer, out);
    }
}

/* True if the entry would be void, or is in this leader's log already. */
static bool
is_known(const OrrNode *node, const OrrMapEntry *entry, uint64_t term)
{
    const OrrClusterMember *row =
        orr_cluster_map_member(node->consensus->map, &entry->proposer);
    const OrrConsensusPeer *peer = orr_consensus_peer(node, &entry->proposer);

    if (row != NULL && row->process == entry->process && row->ticket >= entry->ticket) {
        return true;
    }
    return peer->appended.term == term && peer->appended.process == entry->process &&
           peer->appended.ticket == entry->ticket && peer->appended.number == entry->number;
}

/* The map counts each voter that it lists, also one that has died or lost its Raft files. True
 * if it finds a majority without `gone`, but no such majority has answered after `round`. */
static bool
needs_vote_of(const OrrNode *node, const OrrId *gone, uint64_t round, bool old)
{
    const OrrRaft *raft = node->consensus->log.raft;
    int listed_lead = 0;
    int answering_lead = 0;

    for (size_t i = 0; i < raft->members.count; i++) {
        const OrrRaftMember *voter = &raft->members.member[i];
        uint64_t disk = old ? voter->old_disk : voter->disk;
        bool stays = !orr_id_equal(&voter->id, gone) &&
                     orr_cluster_map_member(node->consensus->map, &voter->id) != NULL;
        bool answers =
            raft->peers[i].disk == disk && (i == raft->place || raft->peers[i].round > round);

        if (disk != 0) {
            listed_lead += stays ? 1 : -1;
            answering_lead += stays && answers ? 1 : -1;
        }
    }
    return listed_lead > 0 && answering_lead <= 0;
}

bool
orr_leader_may_lose_voter(const OrrNode *node)
{
    const OrrRaft *raft = node->consensus->log.raft;

    for (uint64_t index = raft->applied + 1; index <= raft->state.log.last; index++) {
        OrrMapEntry entry;

        if (index <= raft->state.log.base || index == raft->members.index ||
            (orr_map_entry_decode(orr_raft_log_entry(&raft->state.log, index).content,
                                  &entry) &&
             entry.type == ORR_MAP_ENTRY_FORGET)) {
            return true;
        }
    }
    return false;
}

/* Nodes refuse the frames of a forgotten voter, so the others must show that they are a
 * majority. The proposer repeats its entry until they have. */
static bool
may_forget(OrrNode *node, const OrrMapEntry *entry)
{
    OrrRaft *raft = node->consensus->log.raft;
    OrrConsensusPeer *peer = orr_consensus_peer(node, &entry->proposer);

    if (orr_raft_members_find(&raft->members, &entry->subject) == RAFT_NOBODY) {
        return true;
    }
    if (peer->forget.process != entry->process || peer->forget.ticket != entry->ticket) {
        peer->forget.process = entry->process;
        peer->forget.ticket = entry->ticket;
        peer->forget.round = raft->round;
        (void)orr_raft_read(raft); /* A read makes the leader send a heartbeat at once. */
    }
    return !orr_leader_may_lose_voter(node) &&
           !needs_vote_of(node, &entry->subject, peer->forget.round, false) &&
           !(raft->members.joint &&
             needs_vote_of(node, &entry->subject, peer->forget.round, true));
}

static bool
is_allowed(OrrNode *node, const OrrMember *proposer, const OrrMapEntry *entry, OrrEffects *out)
{
    OrrMove head = orr_consensus_head(node, ORR_BYTES_EMPTY);
    OrrVoteVerdict verdict;

    if (entry->type == ORR_MAP_ENTRY_FENCE) {
        return orr_node_shard_is_dead(node, &entry->subject);
    }
    if (entry->type == ORR_MAP_ENTRY_FORGET) {
        return may_forget(node, entry);
    }
    if (entry->type != ORR_MAP_ENTRY_PRIMARY) {
        return entry->type != ORR_MAP_ENTRY_FOUND;
    }
    verdict = orr_failover_check(node, proposer, entry);
    if (verdict == ORR_VOTE_GRANTED) {
        return true;
    }
    if (proposer == orr_node_self(node)) {
        node->consensus->failover.denial = verdict;
    }
    head.verdict = (uint8_t)verdict;
    orr_consensus_send(node, proposer, ORR_CONSENSUS_DENIAL, head, out);
    return false;
}

bool
orr_leader_offer(OrrNode *node, OrrBytes bytes, OrrEffects *out)
{
    OrrRaft *raft = node->consensus->log.raft;
    OrrRaftStatus status = orr_raft_status(raft);
    const OrrMember *proposer;
    OrrMapEntry entry;

    if (status.role != ORR_RAFT_LEADER) {
        return false;
    }
    if (!orr_map_entry_decode(bytes, &entry)) {
        return true;
    }
    proposer = orr_members_find(node->context.members, &entry.proposer);
    if (proposer != NULL && orr_member_counts(proposer) &&
        !is_known(node, &entry, status.term) && is_allowed(node, proposer, &entry, out) &&
        orr_raft_propose(raft, bytes, NULL) == ORR_OK) {
        OrrConsensusPeer *peer = orr_consensus_peer(node, &entry.proposer);

        peer->appended.term = status.term;
        peer->appended.process = entry.process;
        peer->appended.ticket = entry.ticket;
        peer->appended.number = entry.number;
    }
    return true;
}

/* A bid that a link has held back for long would depose a primary that is well again. */
bool
orr_leader_is_late(const OrrNode *node, const OrrMember *peer, const OrrMessage *message)
{
    const OrrMove *head = &message->move;
    bool is_relayed = head->flags == ORR_CONSENSUS_RELAY;
    size_t at = is_relayed ? 2u * ORR_ID_SIZE : 0;
    OrrMessage request;

    orr_message_begin(&request, ORR_MESSAGE_VOTE_REQUEST, 0);
    request.as_of_ns = message->as_of_ns;
    return (is_relayed ? head->slot : head->flags) == ORR_CONSENSUS_PROPOSAL &&
           head->body.size > at && head->body.data[at] == ORR_MAP_ENTRY_PRIMARY &&
           orr_detector_is_late(node->detector, node->now.mono_ns, peer, &request);
}

void
orr_leader_on_proposal(OrrNode *node, const OrrMember *peer, const OrrMove *head,
                       OrrEffects *out)
{
    OrrRaftStatus status = orr_raft_status(node->consensus->log.raft);

    if (head->index < node->consensus->map->index) {
        tell(node, peer, out);
    }
    if (!orr_leader_offer(node, head->body, out) && head->verdict == 0) {
        OrrMove passed = orr_consensus_head(node, head->body);

        passed.verdict = 1;
        orr_relay_send(node, &status.leader, ORR_CONSENSUS_PROPOSAL, passed, out);
    }
}
