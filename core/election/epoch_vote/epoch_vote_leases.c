/* epoch_vote_leases.c - the leases of epoch-vote, behind the interface that the node uses. */
#include "election/epoch_vote/epoch_vote.h"

#include "base/like.h"

static OrrLeases *
leases_of(OrrElection *election)
{
    return &((EpochVote *)election)->leases;
}

/* A failed voter does not count, even if it answers again. */
static bool
is_in_minority(const OrrMembers *members)
{
    uint32_t reached = members->voters_there;

    for (size_t i = 0; members->failed > 0 && i < members->voters; i++) {
        const OrrMember *voter = members->grants[i].voter;

        reached -= voter->state == ORR_MEMBER_FAILED && orr_member_answers(voter);
    }
    return members->voters > 0 && reached < orr_members_majority_now(members);
}

/* Valkey and Redis have no leases. A primary serves until it suspects a majority of the
 * primaries, and again a while after that has ended. */
static OrrTime
end_without_lease(OrrElection *election, OrrTime now_ns)
{
    const OrrContext *context = election->context;
    OrrLeases *leases = leases_of(election);

    if (is_in_minority(context->members)) {
        leases->rejoin_at = now_ns + orr_like_rejoin_delay(context->settings);
    }
    return now_ns < leases->rejoin_at ? 0 : ORR_NEVER;
}

static OrrTime
end(OrrElection *election, OrrTime now_ns)
{
    if (ORR_PLANTED(election->context->settings, NO_FENCING)) {
        return ORR_NEVER;
    }
    if (orr_imitates(election->context->settings)) {
        return end_without_lease(election, now_ns);
    }
    return orr_lease_end(leases_of(election), now_ns);
}

static void
renew(OrrElection *election, OrrTime now_ns)
{
    orr_lease_renew(leases_of(election), now_ns);
}

static void
step_down(OrrElection *election, OrrTime now_ns, OrrEffects *out)
{
    orr_lease_step_down(leases_of(election), now_ns, out);
}

static void
yield(OrrElection *election, uint64_t epoch)
{
    orr_lease_yield(election->context->members->self, epoch);
}

static void
seek_accord(OrrElection *election, OrrTime now_ns, const OrrId *giver, uint64_t giver_epoch)
{
    orr_lease_seek_accord(leases_of(election), now_ns, giver, giver_epoch);
}

static bool
has_accord(OrrElection *election, OrrTime now_ns)
{
    return orr_lease_has_accord(leases_of(election), now_ns);
}

static void
end_accord(OrrElection *election)
{
    orr_lease_end_accord(leases_of(election));
}

static size_t
promises(OrrElection *election, OrrTime now_ns, const OrrId *except, OrrId *candidates,
         size_t room)
{
    const OrrMembers *members = election->context->members;
    size_t count = 0;

    for (size_t i = 0; i < members->count && count < room; i++) {
        const OrrMember *member = members->list[i];
        /* "Rivals": the vote counts beyond its lease, until the shard has a later epoch. */
        bool may_have_won =
            orr_member_counts(member) && member->probe.promised > member->shard->epoch;

        if (member->probe.promised != 0 &&
            (member->probe.granted_until > now_ns || may_have_won) &&
            !orr_id_equal(&member->id, except)) {
            candidates[count++] = member->id;
        }
    }
    return count;
}

static size_t
electors(OrrElection *election, const OrrId **voters)
{
    return orr_lease_electors(leases_of(election), voters);
}

static void
resume(OrrElection *election, OrrTime now_ns, const OrrId *candidates, size_t candidate_count,
       const OrrId *voters, size_t voter_count)
{
    const OrrContext *context = election->context;
    OrrMember *chosen = orr_members_find(context->members, &election->vote_for);
    bool are_deposed = false;

    if (chosen != NULL && chosen != context->members->self &&
        election->vote_epoch > chosen->shard->epoch) {
        chosen->probe.promised = election->vote_epoch; /* it may have won: "Rivals" */
    }
    /* Grants are not stored. A successor by TAKEOVER has not waited for their end. */
    for (size_t i = 0; i < context->members->count; i++) {
        OrrMember *member = context->members->list[i];

        if (member != context->members->self && orr_member_is_primary(member)) {
            member->probe.granted_until = now_ns + context->lease_length.longest_ns;
        }
    }
    for (size_t i = 0; i < candidate_count; i++) {
        OrrMember *candidate = orr_members_find(context->members, &candidates[i]);

        if (orr_id_is_none(&candidates[i])) {
            are_deposed = true;
        } else if (candidate == NULL) { /* the promise may be for any shard */
            leases_of(election)->bound_until = now_ns + context->lease_length.longest_ns;
        } else if (are_deposed) {
            candidate->probe.granted_until = now_ns + context->lease_length.longest_ns;
        } else if (!orr_member_is_primary(candidate)) {
            orr_lease_promise(leases_of(election), now_ns, candidate, election->vote_epoch,
                              context->lease_length.longest_ns);
        }
    }
    orr_lease_elected(leases_of(election), now_ns, ORR_NEVER, voters, voter_count);
    leases_of(election)->is_first_lease = false;
    /* The last process may have been elected a moment ago. */
    if (orr_member_is_primary(context->members->self) &&
        context->members->self->shard->since > 1) {
        orr_lease_inherit_vote(leases_of(election));
    }
}

const OrrLeaseKind orr_epoch_vote_leases = {
    .end = end,
    .renew = renew,
    .step_down = step_down,
    .yield = yield,
    .seek_accord = seek_accord,
    .has_accord = has_accord,
    .end_accord = end_accord,
    .promises = promises,
    .electors = electors,
    .resume = resume,
};
