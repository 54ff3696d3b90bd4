/* epoch_vote.h - what the two sides of epoch-vote share. Private.
 *
 *   epoch_vote.c          the candidate: when to stand, asking, giving up
 *   epoch_vote_ballots.c  what the voters answered, and whether it is enough
 *   epoch_vote_voter.c    the voter: whom it votes for, and what that binds
 *   epoch_vote_leases.c   the leases of lease.h, as the node sees them
 */
#ifndef ORR_ELECTION_EPOCH_VOTE_H
#define ORR_ELECTION_EPOCH_VOTE_H

#include "election/epoch_vote/lease.h"
#include "election/kinds.h"

typedef enum State {
    IDLE,
    WAITING, /* for better-ranked candidates, or for another try */
    ASKING,
} State;

typedef enum Ballot {
    BALLOT_NONE,
    BALLOT_GRANTED,
    BALLOT_LEASED, /* nothing but the lease of the old owner is in the way: asked again */
    BALLOT_LOST,   /* this voter cannot vote for us in this epoch any more */
    BALLOTS,
} Ballot;

typedef struct EpochVote {
    OrrElection base;
    State state;
    OrrLeases leases;
    OrrStanding standing; /* as judged last: traced when it changes */
    /* An idle replica of a failed primary judges its standing again at this time. An operator's
     * attempt may end without a change of the members. */
    OrrTime judge_at;
    OrrTime stand_at;
    OrrTime asked_at;
    OrrTime ask_again_at;
    OrrTime expires_at;
    uint64_t claim; /* the epoch of the shard's primary, and since when it is known */
    OrrTime claim_at;
    uint64_t epoch;     /* asked for */
    uint64_t withdrawn; /* the last that was given up: a vote for it comes too late */
    uint8_t flags;      /* of a wish: an administrator's, or the primary's own */
    OrrId shard;        /* The attempt is for this shard. */
    uint64_t wished_in; /* the shard's epoch then: a wish is about the primary of that epoch */
    bool passed_on;     /* the voters were asked to have the owner yield, in this epoch */
    bool outdone;       /* a voter knows of newer data, in this epoch */
    OrrTime consent_until;  /* when flags say CONSENT: no attempt begins after this */
    uint32_t lost;          /* attempts in a row */
    OrrVoteVerdict refusal; /* the last one that this candidate got; GRANTED: none */
    uint32_t rank;
    uint32_t ballots[BALLOTS]; /* how many came in this epoch, of voters or not */
    OrrId denied;              /* the candidate that was refused last, and why: traced once */
    uint64_t denied_epoch;
    OrrVoteVerdict denied_verdict;
    /* The latest request that waits for the owner to yield. Other candidates ask again. */
    OrrVoteRequest deferred;
    OrrId deferred_for;
    OrrId timely_for; /* Only the owner's lease has held up this candidate in this epoch. */
    uint64_t timely_epoch;
} EpochVote;

extern const OrrLeaseKind orr_epoch_vote_leases;

/* True when the shard's primary is failed, or gone. */
bool orr_epoch_vote_primary_failed(const OrrMembers *members, const OrrShard *shard);
/* True if the primary, which may be NULL, gives way to the winner of this epoch. */
bool orr_epoch_vote_has_yielded(const OrrMember *primary, uint64_t epoch);
/* The owner has said so. */
void orr_epoch_vote_on_yield(EpochVote *self, OrrNow now, OrrMember *owner, uint64_t epoch,
                             OrrEffects *out);
/* Whether a promise or a boot stands in the way of a vote for the candidate. */
OrrVoteVerdict orr_epoch_vote_decide_lease(const EpochVote *self, OrrTime now_ns,
                                           const OrrMember *candidate, bool agreed);
/* Another candidate asks for this node's vote, which it may have given to itself. */
void orr_epoch_vote_meet_rival(EpochVote *self, OrrTime now_ns, const OrrMember *rival,
                               const OrrVoteRequest *request, OrrEffects *out);
void orr_epoch_vote_on_request(EpochVote *self, OrrNow now, OrrMember *candidate,
                               const OrrVoteRequest *request, OrrEffects *out);

/* What a voter answered in the present attempt. */
Ballot orr_epoch_vote_ballot(const EpochVote *self, const OrrMember *voter);
void orr_epoch_vote_put_ballot(EpochVote *self, OrrMember *voter, Ballot ballot);
/* How many of those who vote now answered so. */
uint32_t orr_epoch_vote_count(const EpochVote *self, Ballot ballot);
/* Whether the votes are a majority also where others vote soon, or did lately. */
bool orr_epoch_vote_will_last(const EpochVote *self, OrrTime now_ns);
/* The candidate gives its epoch up, and frees its voters for another candidate. If all
 * remaining voters must agree, two candidates would otherwise block each other. Later votes for
 * the epoch do not count. */
void orr_epoch_vote_withdraw(EpochVote *self, OrrEffects *out);
void orr_epoch_vote_send_withdrawal(EpochVote *self, uint64_t epoch, const OrrMember *voter,
                                    OrrEffects *out);
/* What must hold after each step. */
void orr_epoch_vote_check_invariants(const EpochVote *self);

/* Another candidate of its shard has this node's vote: it gets this long before this one asks,
 * too. */
#define ORR_VOTE_COURTESY (200 * ORR_NS_PER_MS)

/* epoch_vote_rank.c */

OrrStanding orr_epoch_vote_standing(const EpochVote *self);
uint32_t orr_epoch_vote_shard_rank(const OrrContext *context);

#endif
