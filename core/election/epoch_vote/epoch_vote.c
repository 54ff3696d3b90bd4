/* epoch_vote.c - Redis Cluster's election: a replica of a failed primary asks the voters.
 *
 *     idle --(primary failed, fit to stand)--> waiting --(rank)--> asking --(majority)--> won
 *                       ^                                            |
 *                       `---- lost for certain, or out of time ------'
 */
#include "election/epoch_vote/epoch_vote.h"
#include "election/epoch_vote/epochs.h"
#include "election/fitness.h"

#include "base/like.h"
#include "membership/lease_length.h"
#include "membership/members.h"
#include "membership/tell.h"

#include <glib.h>

#define SHARD_DELAY (50 * ORR_NS_PER_MS) /* for each failed shard with a smaller id */
#define ASK_AGAIN (100 * ORR_NS_PER_MS)
#define LOST_MAX 5u /* attempts in a row, up to which the pause doubles */

/* The only place where a candidate changes state. */
static void
move(EpochVote *self, State to)
{
    static const unsigned allowed[] = {
        [IDLE] = 1u << WAITING | 1u << ASKING | 1u << IDLE,
        [WAITING] = 1u << IDLE | 1u << ASKING | 1u << WAITING,
        [ASKING] = 1u << IDLE | 1u << WAITING | 1u << ASKING,
    };

    g_assert((allowed[self->state] >> to & 1u) != 0);
    self->state = to;
    self->leases.is_candidate = to == ASKING;
    if (to == IDLE) {
        self->refusal = ORR_VOTE_GRANTED;
    }
}

/* Whether to stand, and when */

/* A verdict is about serving. A voter that has failed for most may well answer this node. */
static bool
may_answer(const OrrMember *voter)
{
    return voter->state == ORR_MEMBER_ALIVE ||
           (orr_member_answers(voter) && voter->probe.awaiting == 0);
}

/* A verdict on a primary that this node has just begun to follow is older than its claim: the
 * primary gets a moment to refute it. */
static void
note_claim(EpochVote *self, OrrTime now_ns)
{
    const OrrShard *shard = self->base.context->members->self->shard;

    if (shard->epoch != self->claim) {
        self->claim = shard->epoch;
        self->claim_at = now_ns;
    }
}

static void
wait_for_turn(EpochVote *self, OrrTime now_ns)
{
    OrrContext *context = self->base.context;
    OrrTime jitter = 0;
    uint32_t shard_rank = orr_epoch_vote_shard_rank(context);

    self->rank = orr_replica_rank(context);
    if (self->rank > 0 || shard_rank > 0) {
        jitter = orr_rng_between(&context->rng, 0, SHARD_DELAY / 2);
    }
    self->stand_at = now_ns + self->rank * context->settings->rank_delay_ns +
                     shard_rank * SHARD_DELAY + jitter;
    if (orr_imitates(context->settings)) {
        self->stand_at = now_ns + orr_like_election_delay(context, self->rank, shard_rank);
    }
    self->stand_at = MAX(self->stand_at, self->claim_at + orr_refutation_ns(context));
    move(self, WAITING);
}

/* Asking */

static void ask(EpochVote *self, OrrTime now_ns, OrrEffects *out);

/* False once the voters that have not said no, and can be heard, are too few. */
static bool
can_still_win(EpochVote *self)
{
    OrrMembers *members = self->base.context->members;
    uint32_t possible = 0;

    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *voter = members->list[i];
        Ballot ballot;

        if (!orr_members_is_voter(members, voter)) {
            continue;
        }
        ballot = orr_epoch_vote_ballot(self, voter);
        possible += ballot == BALLOT_GRANTED || (ballot != BALLOT_LOST && may_answer(voter));
    }
    return possible >= orr_members_majority(members);
}

/* Lists the other voters if a change of this shard's primary moves a vote. Returns their
 * number. */
static size_t
list_electors(const EpochVote *self, OrrId *voters)
{
    const OrrContext *context = self->base.context;
    const OrrMembers *members = context->members;
    size_t count = 0;

    for (size_t i = 0; i < members->count; i++) {
        if (members->list[i] != members->self &&
            orr_members_is_voter(members, members->list[i])) {
            voters[count++] = members->list[i]->id;
        }
    }
    return context->settings->voters == ORR_VOTERS_ALL || orr_imitates(context->settings)
               ? 0
               : count;
}

/* Where primaries vote the claim that follows changes who has a vote: see
 * election/epoch_vote/lease.h. */
static void
elect(EpochVote *self, OrrTime now_ns, OrrTime until_ns)
{
    const OrrMembers *members = self->base.context->members;
    g_autofree OrrId *voters = g_new(OrrId, members->count);

    orr_lease_elected(&self->leases, now_ns, until_ns, voters, list_electors(self, voters));
}

/* "Forced epochs" in lease.h. A primary without a replica has no successor. */
static void
bump(EpochVote *self, OrrNow now, bool is_forced, OrrEffects *out)
{
    const OrrMembers *members = self->base.context->members;
    g_autofree OrrId *voters = g_new(OrrId, members->count);
    bool has_mate = members->self->shard->mates->next_mate != NULL;

    if (is_forced && has_mate && orr_members_is_voter(members, members->self)) {
        orr_lease_bumped(&self->leases, now.mono_ns, voters, list_electors(self, voters));
    }
    self->base.sink.won(self->base.sink.owner, now, orr_election_new_epoch(&self->base),
                        ORR_NEVER, out);
}

static void
check_majority(EpochVote *self, OrrNow now, OrrEffects *out)
{
    uint32_t majority = orr_members_majority(self->base.context->members);
    /* leases may have changed since it asked: its voters promised what it said then */
    OrrTime length =
        MIN(self->base.context->lease_length.own_ns, self->expires_at - self->asked_at);

    if (self->ballots[BALLOT_GRANTED] >= majority &&
        orr_epoch_vote_count(self, BALLOT_GRANTED) >= majority &&
        orr_epoch_vote_will_last(self, now.mono_ns)) {
        move(self, IDLE);
        self->lost = 0;
        elect(self, now.mono_ns, ORR_NEVER);
        orr_lease_inherit_vote(&self->leases);
        self->base.sink.won(self->base.sink.owner, now, self->epoch,
                            self->asked_at + length - length / ORR_LEASE_MARGIN, out);
    }
}

static void
cancel(EpochVote *self, OrrEffects *out)
{
    orr_epoch_vote_withdraw(self, out);
    self->flags = 0;
    move(self, IDLE);
}

/* Gives the epoch up, and tries the next after a while that grows with each loss. */
static void
try_again(EpochVote *self, OrrTime now_ns, OrrTime at_least, OrrEffects *out)
{
    OrrContext *context = self->base.context;
    OrrTime pause =
        (10 + 20 * (OrrTime)(self->rank + orr_epoch_vote_shard_rank(context))) * ORR_NS_PER_MS;

    orr_epoch_vote_withdraw(self, out);
    self->lost++;
    pause *= 1 << (MIN(self->lost, LOST_MAX) - 1);
    self->stand_at = now_ns + MAX(at_least, pause) + orr_rng_between(&context->rng, 0, pause);
    move(self, WAITING);
}

/* Two replicas that each hold half of the votes would wait for each other until both attempts
 * expire, and again. The one in the older epoch gives way, unless it has newer data. */
void
orr_epoch_vote_meet_rival(EpochVote *self, OrrTime now_ns, const OrrMember *rival,
                          const OrrVoteRequest *request, OrrEffects *out)
{
    const OrrContext *context = self->base.context;

    if (self->state == ASKING && self->flags == 0 && request->flags == 0 &&
        rival->shard == context->members->self->shard && request->epoch > self->epoch &&
        request->data_epoch >= context->data_epoch && request->offset >= context->offset &&
        !orr_candidates_collide(context->settings)) {
        try_again(self, now_ns, ORR_VOTE_COURTESY, out);
    }
}

static bool
has_own_vote(const EpochVote *self, OrrTime now_ns)
{
    const OrrMembers *members = self->base.context->members;
    const OrrMember *owner = orr_members_primary_of(members, members->self->shard);
    bool agreed = orr_epoch_vote_has_yielded(owner, self->epoch);

    return orr_members_is_voter(members, members->self) &&
           orr_epoch_vote_decide_lease(self, now_ns, members->self, agreed) == ORR_VOTE_GRANTED;
}

static void
vote_for_self(EpochVote *self, OrrNow now, OrrEffects *held)
{
    OrrContext *context = self->base.context;
    OrrMember *me = context->members->self;
    OrrTrace trace = orr_trace(ORR_TRACE_VOTED);

    self->base.vote_epoch = self->epoch;
    self->base.vote_for = me->id;
    orr_epoch_vote_put_ballot(self, me, BALLOT_GRANTED);
    orr_lease_promise(&self->leases, now.mono_ns, me, self->epoch,
                      context->lease_length.own_ns);
    trace.shard = me->shard->id;
    trace.epoch = self->epoch;
    trace.other = me->id;
    orr_context_trace(context, held, &trace);
}

/* Each move of slots takes an epoch. If moves follow each other faster than a request travels,
 * the candidate must ask for an epoch ahead of them. The lead counts from the last move, so the
 * leads of several candidates do not add up. */
static void
get_ahead_of_moves(const EpochVote *self)
{
    OrrContext *context = self->base.context;
    uint64_t moved = orr_slotmap_version(context->slotmap);

    if (self->refusal == ORR_VOTE_DENIED_EPOCH_OLD && moved > self->epoch &&
        !orr_imitates(context->settings)) {
        uint64_t lead = MIN(2 * self->lost * (moved - self->epoch), ORR_CANDIDATE_LEAD_MAX);

        context->current_epoch = MAX(context->current_epoch, moved + lead);
    }
}

static void
stand(EpochVote *self, OrrNow now, OrrEffects *out)
{
    OrrContext *context = self->base.context;
    OrrMember *me = context->members->self;
    OrrTrace trace = orr_trace(ORR_TRACE_STOOD);
    OrrEffects *held;
    bool votes;

    if ((self->flags & ORR_VOTE_CONSENT) != 0 && now.mono_ns > self->consent_until) {
        self->flags = 0; /* the primary may serve again before this could end */
        move(self, IDLE);
        return;
    }
    if ((self->flags & ORR_VOTE_CONSENT) == 0 &&
        orr_primary_with_other_voters(context) != NULL) {
        cancel(self, out);
        return;
    }
    get_ahead_of_moves(self);
    self->epoch = ++context->current_epoch;
    votes = has_own_vote(self, now.mono_ns);
    memset(self->ballots, 0, sizeof self->ballots);
    self->asked_at = now.mono_ns;
    self->passed_on = false;
    self->outdone = false;
    self->expires_at = now.mono_ns + context->lease_length.own_ns;
    self->ask_again_at = now.mono_ns + ASK_AGAIN;
    context->elections++;
    move(self, ASKING);
    trace.shard = me->shard->id;
    trace.epoch = self->epoch;
    trace.value = context->offset;
    trace.count = self->rank;
    orr_context_trace(context, out, &trace);
    held = self->base.sink.persist(self->base.sink.owner, now, votes ? self->epoch : 0, &me->id,
                                   out);
    if (votes) {
        vote_for_self(self, now, held);
    }
    ask(self, now.mono_ns, held);
    check_majority(self, now, out);
}

/* An administrator forces it, and a majority would vote but for the lease of an owner that
 * lives: then the owner must yield. Not before, for it stops serving when it does. */
static bool
owner_must_yield(const EpochVote *self)
{
    return (self->flags & ORR_VOTE_FORCE) != 0 &&
           orr_epoch_vote_count(self, BALLOT_GRANTED) +
                   orr_epoch_vote_count(self, BALLOT_LEASED) >=
               orr_members_majority(self->base.context->members);
}

static void
ask(EpochVote *self, OrrTime now_ns, OrrEffects *out)
{
    OrrContext *context = self->base.context;
    OrrMembers *members = context->members;
    OrrMessage message = {.type = ORR_MESSAGE_VOTE_REQUEST};

    message.vote_request.shard = members->self->shard->id;
    message.vote_request.epoch = self->epoch;
    message.vote_request.shard_epoch = members->self->shard->epoch;
    message.vote_request.offset = context->offset;
    message.vote_request.data_epoch = context->data_epoch;
    message.vote_request.flags = self->flags;
    message.vote_request.lease_ms = orr_lease_length_told(context);
    if (self->passed_on) {
        message.vote_request.flags |= ORR_VOTE_PASS_ON;
    }
    if (context->settings->unsafe_promotion ||
        ORR_PLANTED(context->settings, STALE_MAY_STAND)) {
        message.vote_request.flags |= ORR_VOTE_UNSAFE;
    }
    for (size_t i = 0; i < members->count; i++) {
        OrrMember *voter = members->list[i];

        if (voter != members->self && orr_members_is_voter(members, voter) &&
            may_answer(voter) &&
            (orr_epoch_vote_ballot(self, voter) == BALLOT_NONE ||
             orr_epoch_vote_ballot(self, voter) == BALLOT_LEASED)) {
            orr_tell_member(context->sender, out, voter, &message);
        }
    }
    self->ask_again_at = now_ns + ASK_AGAIN;
}

/* While it asked, the candidate itself may have voted for a later one. Who counts on a vote
 * that is not there any more waits for it until the attempt expires, and binds its voters as
 * long. */
static void
count_own_vote_lost(EpochVote *self)
{
    const OrrMembers *members = self->base.context->members;

    if (self->base.vote_epoch >= self->epoch &&
        orr_epoch_vote_ballot(self, members->self) == BALLOT_NONE &&
        orr_members_is_voter(members, members->self)) {
        orr_epoch_vote_put_ballot(self, members->self, BALLOT_LOST);
    }
}

/* An attempt that only refusals of this epoch have spoilt is given up at once for the next
 * epoch; one that waits for voters to come back waits. */
static void
give_up_if_lost(EpochVote *self, OrrTime now_ns, OrrEffects *out)
{
    count_own_vote_lost(self);
    if (orr_epoch_vote_count(self, BALLOT_LOST) > 0 && !can_still_win(self) &&
        !orr_candidates_collide(self->base.context->settings)) {
        try_again(self, now_ns, self->outdone ? orr_heartbeat_ns(self->base.context) : 0, out);
    }
}

/* The lease of the old owner may have run out since this candidate stood. The list that comes
 * back is for what depends on the vote, and on the epoch, which may not be stored yet. */
static OrrEffects *
vote_for_self_late(EpochVote *self, OrrNow now, OrrEffects *out)
{
    const OrrId *me = &self->base.context->members->self->id;
    OrrEffects *held;

    if (self->base.vote_epoch >= self->epoch || !has_own_vote(self, now.mono_ns)) {
        return self->base.sink.persist(self->base.sink.owner, now, 0, me, out);
    }
    held = self->base.sink.persist(self->base.sink.owner, now, self->epoch, me, out);
    vote_for_self(self, now, held);
    return held;
}

static void
on_vote(EpochVote *self, OrrNow now, OrrMember *voter, const OrrVote *vote, OrrEffects *out)
{
    OrrContext *context = self->base.context;
    OrrMembers *members = context->members;

    context->current_epoch = MAX(context->current_epoch, vote->current_epoch);
    if (vote->verdict == ORR_VOTE_YIELDED) {
        bool known = orr_epoch_vote_has_yielded(voter, vote->epoch);

        orr_epoch_vote_on_yield(self, now, voter, vote->epoch, out);
        if (!known && self->state == ASKING && vote->epoch == self->epoch &&
            orr_members_is_voter(members, members->self)) {
            self->ask_again_at = now.mono_ns; /* it may be this node's own vote that waited */
        }
        return;
    }
    if (self->state != ASKING || vote->epoch != self->epoch ||
        !orr_id_equal(&vote->shard, &members->self->shard->id)) {
        if (vote->verdict == ORR_VOTE_GRANTED && vote->epoch <= self->withdrawn) {
            orr_epoch_vote_send_withdrawal(self, vote->epoch, voter, out);
        }
        return; /* of an attempt that is over */
    }
    switch ((OrrVoteVerdict)vote->verdict) {
    case ORR_VOTE_GRANTED:
        if (!orr_members_shares_voters(members, voter, vote->voters_digest)) {
            return; /* The candidate asks again, and gossip reconciles the two meanwhile. */
        }
        orr_epoch_vote_put_ballot(self, voter, BALLOT_GRANTED);
        if (orr_accord_is_in_vote(&self->leases, vote)) {
            orr_members_set_leased(members, voter, MAX(voter->probe.leased, self->asked_at));
        }
        check_majority(self, now, out);
        return;
    case ORR_VOTE_DENIED_EPOCH_OLD:
    case ORR_VOTE_DENIED_VOTED:
        orr_epoch_vote_put_ballot(self, voter, BALLOT_LOST);
        break;
    case ORR_VOTE_DENIED_COPY_OLDER: /* the better one needs the votes that this one has */
        orr_epoch_vote_put_ballot(self, voter, BALLOT_LOST);
        self->outdone = true;
        break;
    case ORR_VOTE_DENIED_UNSETTLED:
        /* The candidate's primary settles by leases, which the granted votes withhold. */
        if (self->refusal == ORR_VOTE_DENIED_UNSETTLED &&
            voter->shard == members->self->shard) {
            orr_epoch_vote_put_ballot(self, voter, BALLOT_LOST);
            self->outdone = true;
        }
        break;
    case ORR_VOTE_DENIED_LEASE:
        orr_epoch_vote_put_ballot(self, voter, BALLOT_LEASED);
        if (!self->passed_on && owner_must_yield(self)) {
            self->passed_on = true;
            self->ask_again_at = now.mono_ns;
        }
        break;
    case ORR_VOTE_DENIED_NOT_VOTER:
    case ORR_VOTE_DENIED_NOT_REPLICA:
    case ORR_VOTE_DENIED_CONFIG_OLDER:
    case ORR_VOTE_DENIED_PRIMARY_ALIVE:
    case ORR_VOTE_DENIED_DATA_OLDER:
    case ORR_VOTE_DENIED_JUST_BOOTED:
    case ORR_VOTE_YIELDED:
    case ORR_VOTE_VERDICTS:
        break; /* it may think otherwise soon: asked again */
    }
    self->refusal = (OrrVoteVerdict)vote->verdict;
    give_up_if_lost(self, now.mono_ns, out);
}

/* TAKEOVER: nobody is asked. But an owner that may live has its lease, which nobody who grants
 * one to this node need know of; so for as long as that lasts its voters are asked, too. */
static void
take(EpochVote *self, OrrNow now, OrrEffects *out)
{
    OrrContext *context = self->base.context;
    const OrrMember *me = context->members->self;
    const OrrMember *owner = orr_members_primary_of(context->members, me->shard);
    bool gone = orr_epoch_vote_primary_failed(context->members, me->shard) || owner == NULL ||
                orr_detector_process_dead(self->base.detector, owner) ||
                ORR_NAIVE(context->settings, NO_LEASE);

    orr_epoch_vote_withdraw(self, out);
    move(self, IDLE);
    context->current_epoch++;
    /* The voters of an earlier attempt do not know this epoch, and may elect a rival in it. */
    orr_lease_drop(&self->leases, now.mono_ns);
    orr_lease_elected(&self->leases, now.mono_ns, ORR_NEVER, NULL, 0);
    self->base.sink.won(self->base.sink.owner, now, context->current_epoch, ORR_NEVER, out);
    if (!gone) {
        elect(self, now.mono_ns, now.mono_ns + context->lease_length.longest_ns);
    }
}

/* Doors */

/* The votes and the wish for one shard must not make this node the primary of another. */
static void
follow_shard(EpochVote *self, OrrEffects *out)
{
    if (!orr_id_equal(&self->shard, &self->base.context->members->self->shard->id)) {
        cancel(self, out);
        self->shard = self->base.context->members->self->shard->id;
    }
}

static void
on_changed(EpochVote *self, OrrNow now, OrrEffects *out)
{
    OrrContext *context = self->base.context;
    OrrStanding standing = orr_epoch_vote_standing(self);

    note_claim(self, now.mono_ns);
    self->judge_at = standing == ORR_STANDING_YES || standing > ORR_STANDING_NO_SLOTS
                         ? now.mono_ns + orr_heartbeat_ns(context)
                         : ORR_NEVER;
    if (self->flags != 0 && self->state != IDLE) {
        if (context->members->self->shard->epoch == self->wished_in) {
            return; /* an administrator asked: the primary's state does not matter */
        }
        cancel(self, out); /* there is another primary, whom nobody asked to go */
    }
    if (standing != self->standing) {
        self->standing = standing;
        if (standing > ORR_STANDING_PRIMARY_ALIVE) {
            OrrTrace trace = orr_trace(ORR_TRACE_NOT_STANDING);

            trace.shard = context->members->self->shard->id;
            orr_trace_set_text(&trace, orr_bytes_of_string(orr_standing_name(standing)));
            orr_context_trace(context, out, &trace);
        }
    }
    if (standing != ORR_STANDING_YES) {
        orr_epoch_vote_withdraw(self, out);
        move(self, IDLE);
        self->lost = 0;
    } else if (self->state == IDLE && !context->claiming) {
        self->flags = 0;
        wait_for_turn(self, now.mono_ns);
        if (self->stand_at <= now.mono_ns) {
            stand(self, now, out);
        }
    }
}

/* A primary that is behind repeats its wish each second. Slow voters would never answer in time
 * if each wish began a new attempt. */
static bool
is_under_way(const EpochVote *self, const OrrElectionInput *wish)
{
    return self->state != IDLE && self->flags == wish->flags &&
           (wish->flags & ORR_VOTE_CONSENT) != 0 &&
           self->wished_in == self->base.context->members->self->shard->epoch;
}

static void
epoch_vote_step(OrrElection *election, OrrNow now, const OrrElectionInput *input,
                OrrEffects *out)
{
    EpochVote *self = (EpochVote *)election;

    follow_shard(self, out);
    switch (input->type) {
    case ORR_ELECTION_CHANGED:
        on_changed(self, now, out);
        break;
    case ORR_ELECTION_VOTE_REQUEST:
        orr_epoch_vote_on_request(self, now, input->peer, &input->message->vote_request, out);
        break;
    case ORR_ELECTION_VOTE:
        on_vote(self, now, input->peer, &input->message->vote, out);
        break;
    case ORR_ELECTION_STAND:
        self->consent_until = input->until;
        if (is_under_way(self, input)) {
            break;
        }
        self->flags = input->flags;
        self->wished_in = self->base.context->members->self->shard->epoch;
        self->rank = 0;
        stand(self, now, out);
        break;
    case ORR_ELECTION_TAKE:
        take(self, now, out);
        break;
    case ORR_ELECTION_BUMP:
        bump(self, now, (input->flags & ORR_VOTE_FORCE) != 0, out);
        break;
    }
    orr_epoch_vote_check_invariants(self);
}

static void
on_expired(EpochVote *self, OrrNow now, OrrEffects *out)
{
    OrrContext *context = self->base.context;
    OrrTrace trace = orr_trace(ORR_TRACE_ATTEMPT_EXPIRED);
    OrrTime pause = 0;

    context->expired_attempts++;
    trace.shard = context->members->self->shard->id;
    trace.epoch = self->epoch;
    orr_context_trace(context, out, &trace);
    if (self->flags != 0) {
        cancel(self, out);
        return; /* an administrator's wish is not repeated */
    }
    if (orr_candidates_collide(context->settings)) {
        pause = 3 * context->settings->node_timeout_ns;
    }
    try_again(self, now.mono_ns, pause, out);
}

static void
epoch_vote_time(OrrElection *election, OrrNow now, OrrEffects *out)
{
    EpochVote *self = (EpochVote *)election;

    follow_shard(self, out);
    if (now.mono_ns >= self->leases.hurry_at) {
        orr_leases_time(&self->leases, now.mono_ns, out);
    }
    switch (self->state) {
    case IDLE:
        if (now.mono_ns >= self->judge_at) {
            on_changed(self, now, out);
        }
        break;
    case WAITING:
        if (now.mono_ns >= self->stand_at) {
            stand(self, now, out);
        }
        break;
    case ASKING:
        if (now.mono_ns >= self->expires_at) {
            on_expired(self, now, out);
        } else if (now.mono_ns >= self->ask_again_at) {
            give_up_if_lost(self, now.mono_ns, out);
            if (self->state == ASKING) {
                ask(self, now.mono_ns, vote_for_self_late(self, now, out));
                check_majority(self, now, out);
            }
        }
        break;
    }
    orr_epoch_vote_check_invariants(self);
}

static OrrTime
epoch_vote_deadline(const OrrElection *election)
{
    const EpochVote *self = (const EpochVote *)election;

    switch (self->state) {
    case IDLE:
        break;
    case WAITING:
        return MIN(self->leases.hurry_at, self->stand_at);
    case ASKING:
        return MIN(self->leases.hurry_at, MIN(self->expires_at, self->ask_again_at));
    }
    return MIN(self->leases.hurry_at, self->judge_at);
}

static void
epoch_vote_init(OrrElection *election)
{
    ((EpochVote *)election)->judge_at = ORR_NEVER;
    orr_leases_init(&((EpochVote *)election)->leases, election->context, election->detector);
}

static void
epoch_vote_clear(OrrElection *election)
{
    orr_leases_clear(&((EpochVote *)election)->leases);
}

static uint64_t
epoch_vote_digest(const OrrElection *election)
{
    const EpochVote *self = (const EpochVote *)election;

    return self->epoch << 8 | (uint64_t)self->state << 4 |
           (self->ballots[BALLOT_GRANTED] + self->ballots[BALLOT_LOST]);
}

const OrrElectionKind orr_election_epoch_vote = {
    .name = "epoch-vote",
    .size = sizeof(EpochVote),
    .init = epoch_vote_init,
    .clear = epoch_vote_clear,
    .step = epoch_vote_step,
    .time = epoch_vote_time,
    .deadline = epoch_vote_deadline,
    .propose = orr_election_decide_alone,
    .leases = &orr_epoch_vote_leases,
    .digest = epoch_vote_digest,
};
