/* epoch_vote_voter.c - the voter's side of epoch-vote: whom it votes for,
 * and what that binds. */
#include "election/epoch_vote/epoch_vote.h"
#include "election/epoch_vote/epochs.h"

#include "base/like.h"
#include "data/replication_kind.h"
#include "membership/lease_length.h"
#include "membership/members.h"
#include "membership/tell.h"

#include <glib.h>

bool
orr_epoch_vote_primary_failed(const OrrMembers *members, const OrrShard *shard)
{
    const OrrMember *primary = orr_members_primary_of(members, shard);

    return primary == NULL ? shard->epoch > 0 : primary->state == ORR_MEMBER_FAILED;
}

/* A process that came back less than N ago does not know all that it granted before. That the
 * primary it knows of is dead is no excuse: it may have granted a lease to a later one. A new
 * voter does not know the grants of the voters that it replaces. */
static bool
has_just_booted(const OrrContext *context, OrrTime now_ns)
{
    bool replaces_voters = context->voters_peak > orr_members_voters(context->members);

    return (context->rebooted || context->may_be_wiped) &&
           now_ns - MAX(context->boot_ns, replaces_voters ? context->joined_ns : 0) <
               context->lease_length.longest_ns &&
           !ORR_NAIVE(context->settings, NO_LEASE);
}

/* A forgotten primary may have its lease from nodes that are no voters for the candidate. */
static bool
may_have_lease_of_others(const OrrContext *context, OrrTime now_ns, const OrrMember *candidate)
{
    const OrrMember *primary = orr_members_find(context->members, &candidate->shard->primary);

    return primary != NULL && !orr_member_counts(primary) &&
           (primary->probe.has_other_voters || candidate->probe.has_other_voters) &&
           now_ns - primary->forgotten_at <
               ORR_LEASES_AFTER_FORGET * context->lease_length.longest_ns;
}

/* The last questions, which also a candidate that has a vote asks itself: "Changes of voters"
 * in election/epoch_vote/lease.h. `agreed`: the primary consents, so its own lease is no
 * obstacle; a promise that this voter made to another candidate still is. */
OrrVoteVerdict
orr_epoch_vote_decide_lease(const EpochVote *self, OrrTime now_ns, const OrrMember *candidate,
                            bool agreed)
{
    const OrrContext *context = self->base.context;
    const OrrShard *shard = candidate->shard;

    if (orr_lease_stands(&self->leases, now_ns, shard, &candidate->id,
                         agreed ? &shard->primary : NULL) ||
        may_have_lease_of_others(context, now_ns, candidate) ||
        orr_members_has_missed_removal(context->members, candidate)) {
        return ORR_VOTE_DENIED_LEASE;
    }
    /* A node that may have lost its disk does not know in which epochs it has voted. */
    return context->knows_minority || context->is_recovering ||
                   (!agreed && has_just_booted(context, now_ns))
               ? ORR_VOTE_DENIED_JUST_BOOTED
               : ORR_VOTE_GRANTED;
}

/* Only the primary's own word counts, and only until this voter grants it the next lease. The
 * consent that a candidate reports may be older than that lease. */
bool
orr_epoch_vote_has_yielded(const OrrMember *primary, uint64_t epoch)
{
    return primary != NULL && primary->probe.yielded == epoch;
}

/* True if only the owner's lease has held up this request. Moves of slots use up epochs while
 * the owner is asked to yield. */
static bool
came_in_time(const EpochVote *self, const OrrMember *candidate, const OrrVoteRequest *request)
{
    return request->epoch == self->timely_epoch &&
           orr_id_equal(&self->timely_for, &candidate->id);
}

static OrrVoteVerdict
decide(const EpochVote *self, OrrTime now_ns, const OrrMember *candidate,
       const OrrVoteRequest *request)
{
    const OrrContext *context = self->base.context;
    const OrrMembers *members = context->members;
    const OrrShard *shard = candidate->shard;
    const OrrMember *primary = orr_members_primary_of(members, shard);
    bool agreed = orr_epoch_vote_has_yielded(primary, request->epoch);

    if (!orr_members_is_voter(members, members->self)) {
        return ORR_VOTE_DENIED_NOT_VOTER;
    }
    if (!orr_lease_settled(&self->leases)) {
        return ORR_VOTE_DENIED_UNSETTLED;
    }
    if (!ORR_PLANTED(context->settings, VOTE_TWICE)) {
        if ((request->epoch < context->current_epoch &&
             !(agreed && came_in_time(self, candidate, request))) ||
            request->epoch < self->base.vote_epoch) {
            return ORR_VOTE_DENIED_EPOCH_OLD;
        }
        if (request->epoch == self->base.vote_epoch &&
            !orr_id_equal(&self->base.vote_for, &candidate->id)) {
            return ORR_VOTE_DENIED_VOTED;
        }
        if (request->epoch <= members->self->shard->epoch) {
            return ORR_VOTE_DENIED_VOTED; /* who had this vote before gave it to this shard */
        }
    }
    if (!orr_id_equal(&shard->id, &request->shard) || orr_member_is_primary(candidate)) {
        return ORR_VOTE_DENIED_NOT_REPLICA;
    }
    if (request->shard_epoch < shard->epoch) {
        return ORR_VOTE_DENIED_CONFIG_OLDER;
    }
    if (!orr_epoch_vote_primary_failed(members, shard) && !agreed &&
        (request->flags & (ORR_VOTE_FORCE | ORR_VOTE_CONSENT)) == 0) {
        return ORR_VOTE_DENIED_PRIMARY_ALIVE;
    }
    if (request->flags == 0) {
        OrrVoteVerdict fitness = orr_replication_kind(context->settings)
                                     ->is_fit(context, now_ns, candidate, request);

        if (fitness != ORR_VOTE_GRANTED) {
            return fitness;
        }
    }
    return orr_epoch_vote_decide_lease(self, now_ns, candidate, agreed);
}

static void
trace_vote(const EpochVote *self, OrrVoteVerdict verdict, const OrrMember *candidate,
           const OrrVoteRequest *request, OrrEffects *out)
{
    OrrTrace trace =
        orr_trace(verdict == ORR_VOTE_GRANTED ? ORR_TRACE_VOTED : ORR_TRACE_VOTE_DENIED);

    trace.shard = request->shard;
    trace.epoch = request->epoch;
    trace.other = candidate->id;
    if (verdict != ORR_VOTE_GRANTED) {
        orr_trace_set_text(&trace, orr_bytes_of_string(orr_vote_verdict_name(verdict)));
    }
    orr_context_trace(self->base.context, out, &trace);
}

#define FACTS_OF_VOTE 8u /* shards in one answer */

/* A vote brings who became primary lately, so that whoever wins knows all whom its voters knew,
 * and counts the voters as they did. */
static size_t
put_latest_shards(const OrrMembers *members, uint64_t epoch, uint8_t *facts, size_t room)
{
    size_t used = 0;
    uint64_t below = UINT64_MAX;

    for (unsigned count = 0; count < FACTS_OF_VOTE; count++) {
        const OrrShard *latest = NULL;

        for (size_t i = 0; i < members->shard_count; i++) {
            const OrrShard *shard = members->shards[i];

            if (shard->epoch > 1 && shard->epoch + ORR_RIVAL_EPOCHS >= epoch &&
                shard->epoch < below && (latest == NULL || shard->epoch > latest->epoch)) {
                latest = shard;
            }
        }
        if (latest == NULL) {
            break;
        }
        OrrFact fact = orr_shard_fact(latest);

        used += orr_fact_encode(&fact, facts + used, room - used);
        below = latest->epoch;
    }
    return used;
}

/* A refusal brings the configuration that the candidate does not know: valkey 2169. */
static void
send_vote(EpochVote *self, OrrVoteVerdict verdict, const OrrMember *candidate,
          const OrrVoteRequest *request, OrrEffects *out)
{
    OrrContext *context = self->base.context;
    OrrMessage message = {.type = ORR_MESSAGE_VOTE};
    uint8_t facts[(FACTS_OF_VOTE + 1) * ORR_FACT_SIZE_MAX];

    message.vote.shard = request->shard;
    message.vote.epoch = request->epoch;
    message.vote.verdict = (uint8_t)verdict;
    message.vote.current_epoch = context->current_epoch;
    if (verdict == ORR_VOTE_GRANTED) {
        size_t size = put_latest_shards(context->members, request->epoch, facts, sizeof facts);

        size += orr_accord_encode_vote(&self->leases, &request->shard, facts + size,
                                       sizeof facts - size);
        message.vote.facts = orr_bytes(facts, size);
        message.vote.voters_digest = orr_members_voters_digest(context->members);
    } else if (candidate->shard->epoch > 0) {
        OrrFact fact = orr_shard_fact(candidate->shard);

        message.vote.facts = orr_bytes(facts, orr_fact_encode(&fact, facts, sizeof facts));
    }
    orr_tell_member(context->sender, out, candidate, &message);
}

/* A voter cannot take a lease back, but the owner can give it up. The voter asks it to if the
 * candidate reports its consent, an administrator forces the failover, or the owner has said
 * that no majority answers it. */
static bool
should_ask_owner(const EpochVote *self, OrrVoteVerdict verdict, const OrrMember *primary,
                 const OrrVoteRequest *request)
{
    if (primary == NULL || primary == self->base.context->members->self ||
        orr_epoch_vote_has_yielded(primary, request->epoch)) {
        return false;
    }
    if ((request->flags & ORR_VOTE_CONSENT) != 0) {
        return verdict == ORR_VOTE_DENIED_LEASE || verdict == ORR_VOTE_DENIED_JUST_BOOTED;
    }
    return verdict == ORR_VOTE_DENIED_LEASE &&
           ((request->flags & ORR_VOTE_PASS_ON) != 0 ||
            primary->probe.suspicion == ORR_SUSPICION_FENCED);
}

static void
ask_owner(EpochVote *self, const OrrMember *primary, const OrrMember *candidate,
          const OrrVoteRequest *request, OrrEffects *out)
{
    OrrMessage message = {.type = ORR_MESSAGE_VOTE_REQUEST, .vote_request = *request};

    message.vote_request.flags = ORR_VOTE_PASSED_ON;
    if (primary->probe.suspicion == ORR_SUSPICION_FENCED &&
        (request->flags & ORR_VOTE_CONSENT) == 0) {
        message.vote_request.flags |= ORR_VOTE_PASS_ON; /* unless a majority answers it again */
    }
    orr_tell_member(self->base.context->sender, out, primary, &message);
    self->deferred = *request;
    self->deferred_for = candidate->id;
}

/* The owner answers a candidate or a voter that it has stopped serving. */
static void
confirm_yield(const EpochVote *self, const OrrMember *asker, const OrrVoteRequest *request,
              OrrEffects *out)
{
    const OrrContext *context = self->base.context;
    OrrMember *me = context->members->self;
    OrrMessage answer = {.type = ORR_MESSAGE_VOTE};
    bool asked = (request->flags & (ORR_VOTE_CONSENT | ORR_VOTE_PASSED_ON)) != 0;

    if (!orr_election_would_replace(me, request) ||
        !(orr_epoch_vote_has_yielded(me, request->epoch) || (asked && context->yielding))) {
        return;
    }
    orr_lease_yield(me, request->epoch);
    answer.vote.shard = request->shard;
    answer.vote.epoch = request->epoch;
    answer.vote.verdict = ORR_VOTE_YIELDED;
    answer.vote.current_epoch = context->current_epoch;
    orr_tell_member(context->sender, out, asker, &answer);
}

void
orr_epoch_vote_on_yield(EpochVote *self, OrrNow now, OrrMember *owner, uint64_t epoch,
                        OrrEffects *out)
{
    OrrMember *candidate = orr_members_find(self->base.context->members, &self->deferred_for);
    OrrVoteRequest request = self->deferred;

    if (owner->probe.answered == 0) {
        /* This voter may have restarted, and cannot tell the owner's present process yet. */
        orr_detector_probe(self->base.detector, now.mono_ns, owner, out);
        return;
    }
    orr_lease_yield(owner, epoch);
    if (candidate != NULL && candidate->shard == owner->shard && request.epoch == epoch) {
        self->deferred_for = ORR_ID_NONE;
        orr_epoch_vote_on_request(self, now, candidate, &request, out);
    }
}

static void
refuse(EpochVote *self, OrrVoteVerdict verdict, const OrrMember *candidate,
       const OrrVoteRequest *request, OrrEffects *out)
{
    const OrrMembers *members = self->base.context->members;
    const OrrMember *primary = orr_members_primary_of(members, candidate->shard);

    if (verdict == ORR_VOTE_DENIED_EPOCH_OLD && (request->flags & ORR_VOTE_CONSENT) != 0 &&
        came_in_time(self, candidate, request) && request->epoch >= self->base.vote_epoch) {
        verdict =
            ORR_VOTE_DENIED_LEASE; /* The candidate has asked again, and must not give up. */
    }
    if (request->flags != 0 && !orr_imitates(self->base.context->settings) &&
        (verdict == ORR_VOTE_DENIED_LEASE || verdict == ORR_VOTE_DENIED_JUST_BOOTED)) {
        self->timely_for = candidate->id;
        self->timely_epoch = request->epoch;
    }
    if (should_ask_owner(self, verdict, primary, request)) {
        ask_owner(self, primary, candidate, request, out);
        if ((request->flags & ORR_VOTE_CONSENT) != 0) {
            return; /* the vote follows the owner's answer */
        }
    }
    if (!orr_id_equal(&self->denied, &candidate->id) || self->denied_epoch != request->epoch ||
        self->denied_verdict != verdict) {
        self->denied = candidate->id;
        self->denied_epoch = request->epoch;
        self->denied_verdict = verdict;
        trace_vote(self, verdict, candidate, request, out);
    }
    send_vote(self, verdict, candidate, request, out);
}

void
orr_epoch_vote_on_request(EpochVote *self, OrrNow now, OrrMember *candidate,
                          const OrrVoteRequest *request, OrrEffects *out)
{
    OrrContext *context = self->base.context;
    OrrVoteVerdict verdict;
    bool again = self->base.vote_epoch == request->epoch &&
                 self->base.told_epoch == request->epoch &&
                 orr_id_equal(&self->base.vote_for, &candidate->id);
    OrrEffects *held = out;

    if ((request->flags & ORR_VOTE_WITHDRAWN) != 0) {
        orr_lease_release(candidate, request->epoch);
        return;
    }
    confirm_yield(self, candidate, request, out);
    if ((request->flags & ORR_VOTE_PASSED_ON) != 0) {
        return;
    }
    if (candidate->probe.suspicion == ORR_SUSPICION_SILENT &&
        !ORR_PLANTED(context->settings, ONE_WAY_LIVENESS)) {
        return; /* it does not hear this node: a vote would bind it, and help nobody */
    }
    orr_epoch_vote_meet_rival(self, now.mono_ns, candidate, request, out);
    verdict = decide(self, now.mono_ns, candidate, request);
    context->current_epoch = MAX(context->current_epoch, request->epoch);
    if (verdict != ORR_VOTE_GRANTED) {
        refuse(self, verdict, candidate, request, out);
        return;
    }
    context->voted_at =
        self->base.vote_epoch != request->epoch ? now.mono_ns : context->voted_at;
    self->base.vote_epoch = request->epoch;
    self->base.vote_for = candidate->id;
    if (self->state == WAITING && candidate->shard == context->members->self->shard) {
        self->stand_at = MAX(self->stand_at, now.mono_ns + ORR_VOTE_COURTESY);
    }
    if (!ORR_PLANTED(context->settings, VOTE_TWICE)) {
        orr_lease_promise(&self->leases, now.mono_ns, candidate, request->epoch,
                          orr_lease_length_asked(context, request->lease_ms));
    }
    if (ORR_PLANTED(context->settings, VOTE_NOT_PERSISTED)) {
        orr_election_stored(&self->base, request->epoch);
    } else {
        held = self->base.sink.persist(self->base.sink.owner, now, request->epoch,
                                       &candidate->id, out);
    }
    if (!again) { /* once it is on disk, and told, it is nothing new */
        trace_vote(self, verdict, candidate, request, held);
    }
    send_vote(self, verdict, candidate, request, held);
}
