/* election.h - decides which node is primary of a shard, and which shard owns a slot. One
 * interface for several algorithms.
 *
 *     members changed, votes, time, administrator ---> orr_election_step()
 *                                                               |
 *     the node claims the shard and informs the others <--- sink.won(epoch)
 *
 *     the node wants other owners for some slots ---> orr_election_propose()
 *                                                               |
 *     the node changes its map and informs the others <--- sink.decided(claims)
 *
 * An election changes neither the members nor the slot map: it reports its decisions, and the
 * node carries them out. Each algorithm is a table of functions (OrrElectionKind).
 *
 *   lowest-id   Naive on purpose: the connected node with the smallest id becomes primary. It
 *               needs no majority and has no leases, so a partition leads to two primaries.
 *               The simulator shows this.
 *   epoch-vote  The rules of Redis Cluster: a replica of a failed primary asks all voters.
 *               Each voter has one vote in each epoch and stores it on disk before it answers.
 *
 * Departures of epoch-vote from Redis Cluster, each for a known bug:
 *
 *   - A voter waits until the lease of the previous primary has ended.
 *   - A refusal contains the facts that the candidate does not know yet.
 *   - A candidate gives up as soon as it cannot win, and releases its voters.
 *   - The replica with the newest data does not wait before it asks, and voters wait for that
 *     replica if they know it.
 *   - If two primaries have the same epoch, the one with newer data remains.
 *   - If a victory changes who has a vote, the winner needs its electors until they know of the
 *     victory, and does not vote before.
 *   - After TAKEOVER the new primary does not serve while the previous one may still do so.
 *   - With FORCE and a primary that is alive, the voters first ask it to step down.
 *
 * Source: Redis Cluster specification, "Replica election and promotion", "configEpoch conflict
 * resolution algorithm"; redis/redis 5857, valkey 974, 1018, 2169. Threads: one at a time.
 */
#ifndef ORRERY_ELECTION_H
#define ORRERY_ELECTION_H

#include <orrery/detector.h>

ORR_BEGIN_DECLS

typedef struct OrrElection OrrElection;

/* The answer of a voter to a candidate. Traces contain its name. */
typedef enum OrrVoteVerdict {
    ORR_VOTE_GRANTED,
    ORR_VOTE_DENIED_NOT_VOTER, /* the node that was asked is not a voter, as far as it knows */
    ORR_VOTE_DENIED_EPOCH_OLD, /* the voter has seen a greater epoch */
    ORR_VOTE_DENIED_VOTED,     /* the voter has voted for another candidate in this epoch */
    ORR_VOTE_DENIED_NOT_REPLICA, /* the candidate is not a replica of that shard */
    /* the candidate does not know the present primary of the shard */
    ORR_VOTE_DENIED_CONFIG_OLDER,
    ORR_VOTE_DENIED_PRIMARY_ALIVE, /* no majority found that the primary has failed */
    ORR_VOTE_DENIED_LEASE,         /* the previous primary may still have a lease */
    /* The candidate lacks data that the primary had long ago, or, if it never followed this
     * primary, any data that the primary had. */
    ORR_VOTE_DENIED_DATA_OLDER,
    /* The voter restarted less than a node timeout ago and may have forgotten a lease that it
     * granted. */
    ORR_VOTE_DENIED_JUST_BOOTED,
    /* The voter was just elected itself, and its electors may not know that. Until then it has
     * no vote. */
    ORR_VOTE_DENIED_UNSETTLED,
    ORR_VOTE_YIELDED, /* not a vote: the primary agrees to be replaced by this candidate */
    ORR_VOTE_DENIED_COPY_OLDER, /* another replica that may become primary has newer data */
    ORR_VOTE_VERDICTS,
} OrrVoteVerdict;

ORR_API const char *orr_vote_verdict_name(OrrVoteVerdict verdict);

/* Whether a replica may start an election, and if not, why. */
typedef enum OrrStanding {
    ORR_STANDING_YES,
    ORR_STANDING_NOT_REPLICA, /* it is a primary, a witness, or its shard never had a primary */
    ORR_STANDING_PRIMARY_ALIVE, /* the primary has not failed */
    ORR_STANDING_NO_SLOTS,      /* the shard has no slots */
    ORR_STANDING_SWITCHED_OFF,  /* settings.failover is false */
    ORR_STANDING_LOADING,       /* the replica is receiving a full copy */
    /* The replica has not been in sync with its primary since it started, so it does not know
     * how old its data is. */
    ORR_STANDING_DATA_UNKNOWN,
    /* The primary was alive for more than settings.replica_validity_ns after the replica was
     * last in sync with it. */
    ORR_STANDING_DATA_OLD,
    /* No majority of the voters answers the replica. It could not win, and its request would
     * only prevent its voters from voting for others. */
    ORR_STANDING_NO_QUORUM,
    ORR_STANDING_DISK_FAILED, /* The replica could not store its election. */
    /* Its primary has another setting `voters`, so its lease may outlast this election. */
    ORR_STANDING_OTHER_VOTERS,
    ORR_STANDING_NO_SUCCESSOR, /* The replica is stopping, and could hand over to nobody. */
    ORR_STANDINGS,
} OrrStanding;

ORR_API const char *orr_standing_name(OrrStanding standing);

typedef enum OrrElectionInputType {
    ORR_ELECTION_CHANGED, /* members, their states or this node's data changed */
    ORR_ELECTION_VOTE_REQUEST,
    ORR_ELECTION_VOTE,
    /* start an election now, even if the primary is alive; `flags` as in a vote request */
    ORR_ELECTION_STAND,
    ORR_ELECTION_TAKE, /* become primary without votes (TAKEOVER) */
    ORR_ELECTION_BUMP, /* the primary wants a new epoch for its shard (BUMPEPOCH) */
} OrrElectionInputType;

typedef struct OrrElectionInput {
    OrrElectionInputType type;
    const OrrMessage *message; /* VOTE_REQUEST, VOTE */
    OrrMember *peer;           /* the sender of the message */
    uint8_t flags;             /* STAND: ORR_VOTE_FORCE, ORR_VOTE_CONSENT; BUMP: the first */
    /* STAND with ORR_VOTE_CONSENT: the election must begin before this time. The primary's
     * consent ends a node timeout later. */
    OrrTime until;
} OrrElectionInput;

/* New owners for some slots. All of the claims take effect, or none. */
typedef struct OrrProposal {
    uint64_t ticket; /* chosen by the node; sink.decided() gets it back */
    /* The version of a claim is the least that it may get, and is above the versions that the
     * node saw in these slots. If one of them has reached it when the decision is made, the
     * proposal is out of date and is refused. */
    const OrrSlotsRecord *claims;
    size_t count;
    bool new_epoch; /* the versions must be above all epochs and versions known so far */
} OrrProposal;

/* The functions that a node provides to its election. */
typedef struct OrrElectionSink {
    void *owner;
    /* This node has won the election of its shard in `epoch` and must claim the shard. If the
     * claim is not on disk before `until`, the node must drop it, because the voters may vote
     * for others from then on. ORR_NEVER: there was no vote, so there is no limit. */
    void (*won)(void *owner, OrrNow now, uint64_t epoch, OrrTime until, OrrEffects *out);
    /* Writes the epoch and the vote to disk. Effects that depend on them must be appended to
     * the returned list; they are performed when the write is stored. */
    OrrEffects *(*persist)(void *owner, OrrNow now, uint64_t vote_epoch, const OrrId *candidate,
                           OrrEffects *out);
    /* The decision on a proposal. ORR_OK: the claims are valid from now on, with the versions
     * that they have here. ORR_REFUSED: they will never be. May be NULL if the node proposes
     * nothing. */
    void (*decided)(void *owner, OrrNow now, OrrStatus status, const OrrProposal *proposal,
                    OrrEffects *out);
} OrrElectionSink;

/* The functions of an algorithm with leases. orr_election_lease() and the functions after it
 * describe them. The three for accords may all be NULL: slots then need none. */
typedef struct OrrLeaseKind {
    OrrTime (*end)(OrrElection *self, OrrTime now_ns);
    void (*renew)(OrrElection *self, OrrTime now_ns);
    void (*step_down)(OrrElection *self, OrrTime now_ns, OrrEffects *out);
    void (*yield)(OrrElection *self, uint64_t epoch);
    void (*seek_accord)(OrrElection *self, OrrTime now_ns, const OrrId *giver,
                        uint64_t giver_epoch);
    bool (*has_accord)(OrrElection *self, OrrTime now_ns);
    void (*end_accord)(OrrElection *self);
    size_t (*promises)(OrrElection *self, OrrTime now_ns, const OrrId *except,
                       OrrId *candidates, size_t room);
    size_t (*electors)(OrrElection *self, const OrrId **voters);
    void (*resume)(OrrElection *self, OrrTime now_ns, const OrrId *candidates,
                   size_t candidate_count, const OrrId *voters, size_t voter_count);
} OrrLeaseKind;

/* `step`, `time`, `deadline` and `digest` may be NULL. */
typedef struct OrrElectionKind {
    const char *name;
    size_t size; /* size of its state in bytes; the state begins with an OrrElection */
    void (*init)(OrrElection *self);  /* or NULL: the state begins as zeros */
    void (*clear)(OrrElection *self); /* frees what the state contains; or NULL */
    void (*step)(OrrElection *self, OrrNow now, const OrrElectionInput *input, OrrEffects *out);
    void (*time)(OrrElection *self, OrrNow now, OrrEffects *out);
    OrrTime (*deadline)(const OrrElection *self);
    void (*propose)(OrrElection *self, OrrNow now, const OrrProposal *proposal,
                    OrrEffects *out);
    const OrrLeaseKind *leases; /* or NULL */
    uint64_t (*digest)(const OrrElection *self);
} OrrElectionKind;

struct OrrElection {
    const OrrElectionKind *kind;
    OrrContext *context;
    OrrDetector *detector;
    OrrElectionSink sink;
    uint64_t vote_epoch; /* the latest epoch in which this node voted */
    OrrId vote_for;
    /* the latest epoch whose vote is on disk and was sent: orr_election_stored() */
    uint64_t told_epoch;
};

/* Creates the election that settings.coordination selects. The caller frees it. `context` and
 * `detector` must exist as long as the election. Create it before orr_detector_boot(). */
ORR_API OrrElection *orr_election_new(OrrContext *context, OrrDetector *detector,
                                      const OrrElectionSink *sink);
ORR_API void orr_election_free(OrrElection *election);
/* Restores the latest vote from disk. */
ORR_API void orr_election_restore(OrrElection *election, uint64_t vote_epoch,
                                  const OrrId *vote_for);
/* Call it when the vote of this epoch is on disk and the effects that depended on it are
 * performed. */
ORR_API void orr_election_stored(OrrElection *election, uint64_t vote_epoch);
ORR_API void orr_election_step(OrrElection *election, OrrNow now, const OrrElectionInput *input,
                               OrrEffects *out);
/* Asks for a decision. sink.decided() is called at most once: before this function returns, or
 * in a later step. lowest-id and epoch-vote decide at once, because with them each shard
 * decides about its own slots. The proposal is borrowed for the call. */
ORR_API void orr_election_propose(OrrElection *election, OrrNow now,
                                  const OrrProposal *proposal, OrrEffects *out);
/* A number above all epochs and versions known so far. A node that asks another one for slots
 * sends it as the least version of the claim. */
ORR_API uint64_t orr_election_new_epoch(OrrElection *election);
ORR_API void orr_election_time(OrrElection *election, OrrNow now, OrrEffects *out);
ORR_API OrrTime orr_election_deadline(const OrrElection *election);
ORR_API uint64_t orr_election_digest(const OrrElection *election);

/* Leases. With an algorithm that has none, a primary may always serve, and the functions below
 * do nothing. */

/* The time until which this node may serve as primary. It may be in the past. */
ORR_API OrrTime orr_election_lease(OrrElection *election, OrrTime now_ns);
/* Drops the lease of this node and requests a new one. */
ORR_API void orr_election_renew(OrrElection *election, OrrTime now_ns);
/* Call it when this node is no longer primary. */
ORR_API void orr_election_step_down(OrrElection *election, OrrTime now_ns, OrrEffects *out);
/* Call it when this primary has stopped serving in favour of the winner of `epoch`. */
ORR_API void orr_election_yield(OrrElection *election, uint64_t epoch);
/* Call it when this shard has received slots from the shard `giver`, whose epoch was
 * `giver_epoch`. The election asks the voters to confirm that they know of it, so that no
 * successor of the giving primary serves the slots. A new request replaces the previous one. */
ORR_API void orr_election_seek_accord(OrrElection *election, OrrTime now_ns, const OrrId *giver,
                                      uint64_t giver_epoch);
/* True if this node may serve the slots of the latest request. */
ORR_API bool orr_election_has_accord(OrrElection *election, OrrTime now_ns);
/* Ends the request, whether the voters agreed or not. */
ORR_API void orr_election_end_accord(OrrElection *election);
/* Lists up to `room` candidates to which a vote still binds this node, or which may have won
 * with it unnoticed, and returns their number. The node stores them with each vote. */
ORR_API size_t orr_election_promises(OrrElection *election, OrrTime now_ns, const OrrId *except,
                                     OrrId *candidates, size_t room);
/* Lends the voters that elected this node and may not know of its victory yet, and returns
 * their number. The node stores them with its claim. */
ORR_API size_t orr_election_electors(OrrElection *election, const OrrId **voters);
/* Gives both lists back after a restart. Call it after orr_election_restore(), when the members
 * are known. */
ORR_API void orr_election_resume(OrrElection *election, OrrTime now_ns, const OrrId *candidates,
                                 size_t candidate_count, const OrrId *voters,
                                 size_t voter_count);

ORR_END_DECLS

#endif
