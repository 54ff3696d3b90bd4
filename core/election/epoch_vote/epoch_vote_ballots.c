/* epoch_vote_ballots.c - what the voters answered to a candidate, and whether it is enough. */
#include "election/epoch_vote/epoch_vote.h"

#include "base/like.h"
#include "membership/members.h"
#include "membership/tell.h"

#include <glib.h>

Ballot
orr_epoch_vote_ballot(const EpochVote *self, const OrrMember *voter)
{
    return voter->ballot_epoch == self->epoch ? (Ballot)voter->ballot : BALLOT_NONE;
}

void
orr_epoch_vote_put_ballot(EpochVote *self, OrrMember *voter, Ballot ballot)
{
    if (orr_epoch_vote_ballot(self, voter) != BALLOT_NONE) {
        self->ballots[orr_epoch_vote_ballot(self, voter)]--;
    }
    voter->ballot_epoch = self->epoch;
    voter->ballot = (uint8_t)ballot;
    self->ballots[ballot]++;
}

uint32_t
orr_epoch_vote_count(const EpochVote *self, Ballot ballot)
{
    const OrrMembers *members = self->base.context->members;
    uint32_t count = 0;

    for (size_t i = 0; i < members->count && self->ballots[ballot] > 0; i++) {
        count += orr_members_is_voter(members, members->list[i]) &&
                 orr_epoch_vote_ballot(self, members->list[i]) == ballot;
    }
    return count;
}

static bool
has_granted(const OrrMembers *members, const OrrMember *voter, const void *context)
{
    (void)members;
    return orr_epoch_vote_ballot(context, voter) == BALLOT_GRANTED;
}

static bool
has_granted_or_knows(const OrrMembers *members, const OrrMember *voter, const void *context)
{
    return has_granted(members, voter, context) ||
           orr_members_knows_voters(members, voter, NULL);
}

/* Half of the votes that there are come from those who had a seat a node timeout ago. Only the
 * candidate can count them: a voter that abstained because its seat is new would be missing
 * where the others are too few without it. */
static bool
has_old_votes(const EpochVote *self, OrrTime now_ns)
{
    const OrrContext *context = self->base.context;
    const OrrMembers *members = context->members;
    OrrTime then_ns = now_ns - context->lease_length.longest_ns;
    uint32_t votes = 0;

    if (context->settings->voters == ORR_VOTERS_ALL ||
        ORR_PLANTED(context->settings, NEW_VOTERS_ALONE)) {
        return true;
    }
    for (uint32_t i = 0; i < members->seat_count; i++) {
        const OrrMember *voter = orr_members_primary_of(members, members->seats[i].shard);

        votes += voter != NULL && orr_epoch_vote_ballot(self, voter) == BALLOT_GRANTED &&
                 orr_members_had_seat(&members->seats[i], then_ns);
    }
    return votes >= (members->seat_count + 1) / 2;
}

/* Removed voters may have granted the old primary's lease. So the candidate needs half of the
 * votes that there were with them. */
static bool
outweighs_removed(const EpochVote *self)
{
    return 2 * orr_epoch_vote_count(self, BALLOT_GRANTED) >= self->base.context->voters_peak;
}

/* "Changes of voters" in election/epoch_vote/lease.h. */
bool
orr_epoch_vote_will_last(const EpochVote *self, OrrTime now_ns)
{
    const OrrMembers *members = self->base.context->members;

    /* A primary may forget its consent in a restart, and then count the former voters. */
    if ((self->flags & ORR_VOTE_CONSENT) != 0) {
        return orr_members_is_settled(members) ||
               orr_members_agree(members, has_granted_or_knows, self);
    }
    return !self->base.context->knows_minority && has_old_votes(self, now_ns) &&
           outweighs_removed(self) &&
           (orr_members_is_settled(members) || orr_members_agree(members, has_granted, self));
}

/* O(n): no voter is counted that has not answered in this epoch, and none twice. */
static void
check_ballots(const EpochVote *self)
{
#ifdef ORR_PARANOID
    const OrrMembers *members = self->base.context->members;
    uint32_t counted[BALLOTS] = {0};

    for (size_t i = 0; i < members->count; i++) {
        if (self->epoch > 0 && members->list[i]->ballot_epoch == self->epoch) {
            counted[members->list[i]->ballot]++;
        }
    }
    for (unsigned ballot = BALLOT_GRANTED; ballot < BALLOTS; ballot++) {
        g_assert(counted[ballot] <= self->ballots[ballot]); /* some may be forgotten by now */
    }
#else
    (void)self;
#endif
}

void
orr_epoch_vote_check_invariants(const EpochVote *self)
{
    const OrrContext *context = self->base.context;

    if (!ORR_PLANTED(context->settings, VOTE_TWICE)) {
        g_assert(self->base.vote_epoch <= context->current_epoch);
    }
    g_assert(self->withdrawn <= self->epoch);
    if (self->state == ASKING) {
        g_assert(self->epoch <= context->current_epoch);
        g_assert(self->asked_at <= self->expires_at);
    }
    check_ballots(self);
}

void
orr_epoch_vote_send_withdrawal(EpochVote *self, uint64_t epoch, const OrrMember *voter,
                               OrrEffects *out)
{
    OrrMessage message = {.type = ORR_MESSAGE_VOTE_REQUEST};

    message.vote_request.shard = self->base.context->members->self->shard->id;
    message.vote_request.epoch = epoch;
    message.vote_request.flags = ORR_VOTE_WITHDRAWN;
    orr_tell_member(self->base.context->sender, out, voter, &message);
}

void
orr_epoch_vote_withdraw(EpochVote *self, OrrEffects *out)
{
    OrrMembers *members = self->base.context->members;

    if (self->state != ASKING || orr_candidates_collide(self->base.context->settings)) {
        return;
    }
    self->withdrawn = self->epoch;
    orr_lease_release(members->self, self->epoch);
    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *voter = members->list[i];
        Ballot ballot = orr_epoch_vote_ballot(self, voter);

        /* the answer of a voter that has said nothing may have been lost */
        if (voter != members->self && orr_members_is_voter(members, voter) &&
            (ballot == BALLOT_GRANTED || ballot == BALLOT_NONE)) {
            orr_epoch_vote_send_withdrawal(self, self->epoch, voter, out);
        }
    }
}
