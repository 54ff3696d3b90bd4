/* election.c - the roles of a member, and the votes that change them.
 *
 *     follower --timeout--> pre-candidate --majority--> candidate --majority--> leader
 *
 * A later term, or a leader of the same term, makes each of them a follower.
 */
#include "raft/machine.h"

#include <inttypes.h>

#define BIT(role) (1u << (role))
#define BACKOFF_SHIFT_MAX 3u
#define LEARNER_WAIT_TIMEOUTS 3
#define TERMS_SKIPPED 100000u

typedef enum Verdict {
    GRANTED,
    DENIED_OLD_TERM,
    DENIED_VOTED,
    DENIED_LOG_OLDER,
    DENIED_DISK_FAILED,
    DENIED_RESTORED,
} Verdict;

const char *
orr_raft_role_name(OrrRaftRole role)
{
    switch (role) {
    case ORR_RAFT_FOLLOWER:
        return "follower";
    case ORR_RAFT_PRE_CANDIDATE:
        return "pre-candidate";
    case ORR_RAFT_CANDIDATE:
        return "candidate";
    case ORR_RAFT_LEADER:
        return "leader";
    }
    return "unknown";
}

/* Only this function changes the role. A transfer of leadership skips the pre-vote. */
static void
move(OrrRaft *self, OrrRaftRole to)
{
    static const unsigned allowed[] = {
        [ORR_RAFT_FOLLOWER] = BIT(ORR_RAFT_PRE_CANDIDATE) | BIT(ORR_RAFT_CANDIDATE),
        [ORR_RAFT_PRE_CANDIDATE] = BIT(ORR_RAFT_FOLLOWER) | BIT(ORR_RAFT_CANDIDATE),
        [ORR_RAFT_CANDIDATE] =
            BIT(ORR_RAFT_FOLLOWER) | BIT(ORR_RAFT_PRE_CANDIDATE) | BIT(ORR_RAFT_LEADER),
        [ORR_RAFT_LEADER] = BIT(ORR_RAFT_FOLLOWER),
    };

    if (to != self->role) {
        g_assert(allowed[self->role] & BIT(to));
        self->role = to;
        orr_raft_note(self, NULL, "%s in term %" PRIu64, orr_raft_role_name(to),
                      self->state.term);
    }
    self->leader = (RaftContact){0};
    for (size_t i = 0; i < self->members.count; i++) {
        orr_raft_snapshot_hold(&self->peers[i].snapshot, NULL);
        self->peers[i] = (RaftPeer){.disk = i == self->place ? self->state.disk : 0};
    }
}

/* Two departures from the paper. A candidate waits twice as long after each lost election, so
 * that voters with slow disks can answer in time. A member with a slow disk lets the others go
 * first. */
void
orr_raft_restart_election_timer(OrrRaft *self)
{
    OrrTime timeout_ns = self->config.election_timeout_ns;
    OrrTime wait_ns =
        timeout_ns + (OrrTime)(((orr_rng_next(&self->rng) >> 48) * (uint64_t)timeout_ns) >> 16);

    if (self->role == ORR_RAFT_CANDIDATE) {
        g_assert(self->candidacies > 0);
        wait_ns <<= MIN(self->candidacies - 1, BACKOFF_SHIFT_MAX);
    } else if (self->storage.took_ns > timeout_ns / 4) {
        wait_ns += timeout_ns;
    }
    self->election_ns = self->now_ns + wait_ns;
}

static void
enter_term(OrrRaft *self, uint64_t term, uint64_t vote)
{
    g_assert(term > self->state.term);
    self->state.term = term;
    self->state.vote = vote;
    self->storage.promises++;
    self->storage.held_count = 0;
    self->following = (RaftFollower){0};
    self->hurry = false;
}

/* A majority gives no vote for an election timeout after the confirmed round (thesis 6.4.1). */
OrrTime
orr_raft_lease_start(const OrrRaft *self)
{
    if (self->role != ORR_RAFT_LEADER || self->applied < self->leading.first_index ||
        self->leading.timeout_now_sent) {
        return RAFT_LONG_AGO;
    }
    OrrTime round = (OrrTime)orr_raft_confirmed_round(self);

    return round <= self->leading.lengthened_ns
               ? RAFT_LONG_AGO
               : orr_earlier(self->boot_ns + round, self->now_ns);
}

void
orr_raft_become_follower(OrrRaft *self, uint64_t term)
{
    bool was_leader = self->role == ORR_RAFT_LEADER;

    /* The leader itself is a part of the majority on which its lease rests. */
    self->leader_heard_ns = MAX(self->leader_heard_ns, orr_raft_lease_start(self));
    if (term != self->state.term) {
        enter_term(self, term, 0);
    }
    move(self, ORR_RAFT_FOLLOWER);
    if (was_leader) {
        orr_raft_restart_election_timer(self);
    }
}

void
orr_raft_ask_for_votes(OrrRaft *self)
{
    const RaftLog *log = &self->state.log;
    bool pre_vote = self->role == ORR_RAFT_PRE_CANDIDATE;

    g_assert(pre_vote || self->role == ORR_RAFT_CANDIDATE);
    for (size_t i = 0; i < self->members.count; i++) {
        const OrrRaftMember *member = &self->members.member[i];
        RaftMessage request = {.type = pre_vote ? RAFT_PRE_VOTE : RAFT_VOTE,
                               .flags = !pre_vote && self->forced ? RAFT_FORCED : 0,
                               .to = orr_raft_contact(&self->members, i),
                               .round = pre_vote ? self->ballot : 0,
                               .index = log->last,
                               .log_term = orr_raft_log_term(log, log->last)};

        if (i != self->place && !self->peers[i].granted &&
            (member->disk != 0 || (self->members.joint && member->old_disk != 0))) {
            orr_raft_send(self, &request, ORR_LANE_CONTROL);
        }
    }
    self->tick_ns = self->now_ns + self->config.heartbeat_ns;
}

static bool
has_majority(const OrrRaft *self)
{
    uint64_t votes[ORR_RAFT_MEMBERS_MAX];

    for (size_t i = 0; i < self->members.count; i++) {
        votes[i] = self->peers[i].granted;
    }
    return orr_raft_quorum(self, &self->members, votes) == 1;
}

/* Restored voters may have forgotten terms of which a learner still has entries. The number of
 * skipped terms is random, because one backup may be restored twice. */
static uint64_t
next_term(OrrRaft *self)
{
    for (size_t i = 0; i < self->members.count; i++) {
        if (orr_raft_is_restored(self, i)) {
            return self->state.term + TERMS_SKIPPED + orr_rng_below(&self->rng, TERMS_SKIPPED);
        }
    }
    return self->state.term + 1;
}

/* The candidate asks for votes, and counts its own, when the new term is stored. */
void
orr_raft_become_candidate(OrrRaft *self, bool forced)
{
    g_assert(self->place != RAFT_NOBODY);
    enter_term(self, next_term(self), self->state.disk);
    move(self, ORR_RAFT_CANDIDATE);
    self->forced = forced;
    self->candidacies = MIN(self->candidacies, BACKOFF_SHIFT_MAX) + 1;
    self->election_ns = self->tick_ns = ORR_NEVER;
}

static void
count_votes(OrrRaft *self)
{
    if (!has_majority(self)) {
        return;
    }
    if (self->role == ORR_RAFT_PRE_CANDIDATE) {
        orr_raft_become_candidate(self, false);
        return;
    }
    g_assert(orr_raft_promises_stored(self));
    move(self, ORR_RAFT_LEADER);
    self->election_ns = ORR_NEVER;
    self->candidacies = 0;
    self->denying_ns = ORR_NEVER;
    orr_raft_begin_leading(self);
}

static void
begin_ballot(OrrRaft *self)
{
    self->peers[self->place].granted = true;
    orr_raft_restart_election_timer(self);
    orr_raft_ask_for_votes(self);
    count_votes(self);
}

/* A voter of the previous configuration stands until it knows that the next one is committed:
 * it may be the only member with that entry, and then denies its vote to all others (thesis
 * 4.2.2).
 *
 * A departure from the paper: a learner stands, too, when it has long denied its vote for an
 * older log and no leader has come. A candidate may count it as a voter by a configuration that
 * was never committed, and then only the learner can win. It hands over at once. */
static bool
may_stand(const OrrRaft *self)
{
    if (self->place == RAFT_NOBODY || self->storage.failed || self->trust == RAFT_TRUST_NONE) {
        return false;
    }
    return orr_raft_is_voter(self) ||
           self->denying_ns <=
               self->now_ns - LEARNER_WAIT_TIMEOUTS * self->config.election_timeout_ns ||
           (self->members.member[self->place].old_disk == self->state.disk &&
            self->members.index > self->state.commit);
}

void
orr_raft_on_election_timeout(OrrRaft *self)
{
    g_assert(self->role != ORR_RAFT_LEADER);
    if (!orr_raft_promises_stored(self)) {
        self->leader = (RaftContact){0};
        self->election_ns = ORR_NEVER; /* the end of the write restarts the timer */
    } else if (may_stand(self)) {
        move(self, ORR_RAFT_PRE_CANDIDATE);
        self->ballot = orr_raft_new_nonce(self);
        begin_ballot(self);
    } else {
        move(self, ORR_RAFT_FOLLOWER);
        orr_raft_restart_election_timer(self);
    }
}

void
orr_raft_hurry(OrrRaft *raft, OrrTime at_ns)
{
    if (raft->booted &&
        (raft->role == ORR_RAFT_FOLLOWER || raft->role == ORR_RAFT_PRE_CANDIDATE)) {
        raft->leader_heard_ns = RAFT_LONG_AGO;
        raft->election_ns = CLAMP(at_ns, raft->now_ns, MAX(raft->election_ns, raft->now_ns));
    }
}

void
orr_raft_on_promises_stored(OrrRaft *self)
{
    g_assert(self->role != ORR_RAFT_LEADER);
    if (self->role == ORR_RAFT_CANDIDATE) {
        begin_ballot(self);
    } else if (self->hurry) {
        self->hurry = false;
        orr_raft_on_election_timeout(self);
    } else if (self->state.vote != 0 || self->election_ns == ORR_NEVER) {
        orr_raft_restart_election_timer(self);
    }
}

/* This rule keeps removed and badly connected members from deposing a leader (paper, section
 * 6), and the leader's lease rests on it. */
bool
orr_raft_is_loyal(const OrrRaft *self, const RaftMessage *request)
{
    if (request->type == RAFT_VOTE && (request->flags & RAFT_FORCED) != 0) {
        return false;
    }
    return self->role == ORR_RAFT_LEADER ||
           (orr_raft_is_recent(self, self->leader_heard_ns) &&
            !ORR_PLANTED(&self->config, RAFT_VOTE_DURING_LEASE));
}

/* A member answers whatever its own configuration says, because the candidate's may be newer
 * (thesis 4.1). The candidate decides whether the vote counts. */
static Verdict
judge(const OrrRaft *self, const RaftMessage *request)
{
    const RaftState *state = &self->state;
    uint64_t last_term = orr_raft_log_term(&state->log, state->log.last);

    if (request->term < state->term) {
        return DENIED_OLD_TERM;
    }
    if (request->type == RAFT_VOTE && state->vote != 0 && state->vote != request->from.disk) {
        return DENIED_VOTED;
    }
    if (request->log_term < last_term ||
        (request->log_term == last_term && request->index < state->log.last)) {
        return DENIED_LOG_OLDER; /* the election restriction (5.4.1) */
    }
    if (self->trust == RAFT_TRUST_NONE) {
        return DENIED_RESTORED;
    }
    return self->storage.failed ? DENIED_DISK_FAILED : GRANTED;
}

void
orr_raft_on_vote(OrrRaft *self, const RaftMessage *request)
{
    static const char *const words[] = {
        [GRANTED] = "granted",
        [DENIED_OLD_TERM] = "denied: the term is over",
        [DENIED_VOTED] = "denied: given to another",
        [DENIED_LOG_OLDER] = "denied: the candidate's log is older",
        [DENIED_DISK_FAILED] = "denied: the disk fails",
        [DENIED_RESTORED] = "denied: the files are restored",
    };
    Verdict verdict = judge(self, request);
    RaftMessage reply = {.type = RAFT_PRE_VOTE_REPLY,
                         .flags = verdict == GRANTED ? orr_raft_trust_flag(self) : RAFT_DENIED,
                         .to = request->from,
                         .round = request->round};

    if (verdict == DENIED_LOG_OLDER) {
        self->denying_ns = orr_earlier(self->denying_ns, self->now_ns);
    }
    if (request->type == RAFT_VOTE) {
        reply.type = RAFT_VOTE_REPLY;
        orr_raft_note(self, &request->from.id, "vote in term %" PRIu64 " %s", request->term,
                      words[verdict]);
    }
    if (request->type == RAFT_VOTE && verdict == GRANTED && self->state.vote == 0) {
        g_assert(request->term == self->state.term);
        self->state.vote = request->from.disk;
        self->storage.promises++;
        move(self, ORR_RAFT_FOLLOWER);
    }
    orr_raft_send(self, &reply, ORR_LANE_CONTROL);
}

void
orr_raft_on_vote_reply(OrrRaft *self, const RaftMessage *reply)
{
    size_t place = orr_raft_members_find(&self->members, &reply->from.id);
    bool awaited = reply->type == RAFT_VOTE_REPLY
                       ? self->role == ORR_RAFT_CANDIDATE && reply->term == self->state.term
                       : self->role == ORR_RAFT_PRE_CANDIDATE && reply->round == self->ballot;

    if (awaited && place != RAFT_NOBODY && (reply->flags & RAFT_DENIED) == 0 &&
        orr_raft_promises_stored(self)) {
        self->peers[place].disk = reply->from.disk;
        self->peers[place].granted = true;
        self->peers[place].is_restored = (reply->flags & RAFT_RESTORED) != 0;
        count_votes(self);
    }
}
