/* kind.h - `epoch-vote` as the kind of coordination of a node (base/coordinator.h). Private to
 * this folder; parts.c selects the table.
 *
 * A node decides on its own proposals at once, and gossip tells the others. A heard record
 * replaces an older one. `lowest-id` has another election, and otherwise uses this table too.
 *
 *   kind.c          the table: passes each type of change to its file
 *   membership.c    members that join, leave or change their shard
 *   primary.c       the claim of a winner, two primaries in one epoch, requests for votes
 *   claims.c        owners of slots, versions for moves, and counterclaims
 *   move_given.c    a slot that was given is served once a majority of the voters knows it
 *   range_decide.c  the outcome of a move of ranges at the source: outcome.h
 *   range_take.c    the same at the target
 *   heirs.c         the slots of a cache's dead shard go to the others
 *   change.c        the two rounds that change the plan: rounds.h
 *   store.c         the voters' side of these rounds
 *   bonds.c         votes, promises, electors and voters on disk
 *   restore.c       the map at a boot
 */
#ifndef ORR_NODE_EPOCH_VOTE_KIND_H
#define ORR_NODE_EPOCH_VOTE_KIND_H

#include "election/epoch_vote/epochs.h"
#include "node/base/coordinator.h"
#include "node/epoch_vote/heirs.h"
#include "node/epoch_vote/rounds.h"

extern const OrrCoordinator orr_epoch_vote_coordinator;

/* The state of bonds.c. */
typedef struct OrrBonds {
    uint64_t claims_saved;     /* members->claims, when they were written last */
    size_t forgotten_saved;    /* The disk lists this many forgotten members. */
    uint64_t departures_saved; /* members->departures, the same */
    uint64_t seats_told;       /* The voters were probed after this OrrMembers.seats_change. */
    bool lacked_members; /* At the boot the disk named fewer members than it counted voters. */
    size_t old_tombstones;     /* At a start without CONFIG, STATE had this many. */
    bool new_voter_saved;      /* the disk says that this node's vote is a fresh one */
    OrrTime promised_at;       /* of the last promise on disk; ORR_NEVER: there is none */
    unsigned departure_writes; /* So many writes of the forgotten members are under way. */
    bool stores_setting;       /* A new `voters` is being written. */
    bool writing;              /* claims */
    bool failed;
} OrrBonds;

/* The request of move_given.c to the voters. */
typedef struct OrrAccordRequest {
    OrrTime accord_at;   /* when the voters were asked about slots that were given; or 0 */
    OrrTime accord_next; /* they are not asked again before this */
    OrrId giver;         /* the shard that gave these slots */
    uint64_t given_in;   /* its epoch then */
} OrrAccordRequest;

/* The state of bump.c. */
typedef struct OrrBump {
    uint64_t epoch;  /* The primary has reserved this epoch; it is 0 if none is wanted. */
    uint64_t ticket; /* This proposal waits for the answer. */
    bool is_claimed;
} OrrBump;

typedef struct OrrVoteState {
    OrrBump bump;
    OrrAccordRequest accord;
    OrrHeirs heirs;
    uint32_t elector_count;  /* It counts present and previous voters, as of the last step. */
    OrrTime peak_until;      /* OrrContext.voters_peak may fall at this time. */
    OrrTime added_until;     /* added.c: the end of the wait for rivals */
    OrrTime added_stored_at; /* A majority of the voters has had the claim since then; or 0. */
    OrrTime skipped_at;      /* added.c: when this primary skipped the epochs of rivals; or 0 */

    /* merging_members.c looks at the members again after this time, or this change of them. */
    OrrTime merging_members_at;
    uint64_t merging_members_seen;
    OrrBonds bonds;
    OrrChange change;
    uint64_t
        reserved_epoch; /* primary.c: the epoch with which this primary will outbid a rival */
} OrrVoteState;

static inline OrrVoteState *
orr_vote_state(const OrrNode *node)
{
    return node->coordination;
}

static inline OrrAccordRequest *
orr_accord_of(const OrrNode *node)
{
    return &orr_vote_state(node)->accord;
}

/* A function that decides on a proposal returns false if it refuses it. */

/* membership.c */
bool orr_membership_join(OrrNode *node, const OrrMapChange *change, OrrEffects *out);
bool orr_membership_replicate(OrrNode *node, const OrrMapChange *change, OrrEffects *out);
void orr_membership_forget(OrrNode *node, const OrrMapChange *change, OrrEffects *out);

/* primary.c */
bool orr_primary_decide(OrrNode *node, const OrrMapChange *change, OrrEffects *out);
OrrMerge orr_primary_hear(OrrNode *node, const OrrMapChange *news, OrrEffects *out);
void orr_primary_on_won(void *owner, OrrNow now, uint64_t epoch, OrrTime until,
                        OrrEffects *out);
/* A candidate asks for a vote, or a voter asks this primary to give way to the candidate. */
void orr_primary_on_vote_request(OrrNode *node, OrrMember *peer, const OrrMessage *message,
                                 OrrEffects *out);
void orr_primary_reset(OrrNode *node);
/* Returns an epoch that this primary may claim once it has a lease again. */
uint64_t orr_primary_reserve_epoch(OrrNode *node);
/* Call it with that lease. False: the primary must wait, because too few disks have the epoch.
 */
bool orr_primary_is_epoch_stored(const OrrNode *node);

/* bump.c */
/* Returns false if the proposal needs no confirmation by the voters, and is left to the caller.
 */
bool orr_bump_begin(OrrNode *node, const OrrMapChange *change);
void orr_bump_settle(OrrNode *node, OrrEffects *out);

/* This node stops waiting to claim the reserved epoch, and answers the operator. */
void orr_bump_end(OrrNode *node);

/* bonds.c */
OrrEffects *orr_bonds_save_vote(void *owner, OrrNow now, uint64_t vote_epoch,
                                const OrrId *candidate, OrrEffects *out);
/* Stores a grant that still runs for the primary that `record` replaces. After a restart the
 * voter would otherwise take the new primary for its holder. Call it before the record is
 * stored. */
void orr_bonds_save_grant(OrrNode *node, const OrrShardRecord *record, OrrEffects *out);
void orr_bonds_store(OrrNode *node, OrrStoreMoment moment, OrrEffects *out);
void orr_bonds_reset(OrrNode *node);
/* After FORGET-LOST, the node no longer waits for voters and peers that it cannot name. */
void orr_bonds_give_up_unknown(OrrNode *node, OrrEffects *out);
void orr_bonds_restore(OrrNode *node, const OrrSavedState *saved);

/* restore.c */
void orr_epoch_vote_restore(OrrNode *node, const OrrSavedState *saved);

/* claims.c */
/* Gives the claims their versions, applies and publishes them. False: they are out of date. */
bool orr_claims_decide(OrrNode *node, const OrrMapChange *change, OrrEffects *out);
/* Opens a move, with a new version if it needs one. */
bool orr_claims_open(OrrNode *node, const OrrMapChange *change, OrrEffects *out);
OrrMerge orr_claims_hear(OrrNode *node, const OrrMapChange *news, OrrEffects *out);

/* added.c */
/* A claim is about to be applied, which this node has made if `is_own` is set. Slots that it
 * may add to this shard are not served yet. */
void orr_added_hold(OrrNode *node, const OrrSlotsRecord *claim, bool is_own);
/* The node is about to join this shard, and does not know which of its slots are held back. */
void orr_added_join_shard(OrrNode *node, const OrrId *shard);
/* True if this shard or another runs lww, as while the shards change to it one by one. */
bool orr_added_meets_lww(const OrrNode *node);
void orr_added_restore(OrrNode *node, OrrBytes facts);
/* True if the claims take slots from a dead shard. The node has then skipped epochs, and the
 * claims need a new one. */
bool orr_added_outbid_dead(OrrNode *node, const OrrSlotsRecord *claims, size_t count);
void orr_added_settle(OrrNode *node, OrrEffects *out);

/* configured.c */

/* Returns true if the claim ties with a configured one, and the data of the shards have settled
 * that. The caller then ignores the claim; gossip repeats any other part of it. */
bool orr_configured_settle(OrrNode *node, const OrrSlotsRecord *claim, OrrEffects *out);

/* merging_members.c */

bool orr_member_may_merge(const OrrMember *member);
void orr_merging_members_restore(OrrNode *node, bool has_lww_member);
void orr_merging_members_settle(OrrNode *node, OrrEffects *out);

/* move_given.c */
/* A heard claim is about to be applied. Slots that it gives to this shard are served only when
 * the voters agree, also if this node has not asked for them. */
void orr_given_expect(OrrNode *node, const OrrSlotsRecord *claim, OrrEffects *out);
/* Stops asking the voters. They would refuse every later lease once the giver has a new epoch.
 */
void orr_given_reset(OrrNode *node);
void orr_given_settle(OrrNode *node, OrrEffects *out);
OrrTime orr_given_deadline(const OrrNode *node);

#endif
