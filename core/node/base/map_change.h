/* map_change.h - one change of the cluster map, as plain data.
 *
 * coordinator.h describes its way from the proposer to the map. Pointers in a change are
 * borrowed for the call that gets it. */
#ifndef ORR_NODE_MAP_CHANGE_H
#define ORR_NODE_MAP_CHANGE_H

#include <orrery/members.h>

typedef enum OrrMapChangeType {
    ORR_MAP_MEET,      /* `address`: the proposer is to invite the node there */
    ORR_MAP_JOIN,      /* `member`: a stranger or a forgotten node is admitted */
    ORR_MAP_MEMBER,    /* `member`: a record of any member; heard, never proposed */
    ORR_MAP_FORGET,    /* `forget`: members leave for good */
    ORR_MAP_REPLICATE, /* `member`: the proposer's record, with the shard that it joins */
    ORR_MAP_VOTERS,    /* `voters`: the kind names them; a decision of its own */
    ORR_MAP_PRIMARY,   /* `primary`: a new primary or epoch of a shard */
    ORR_MAP_EPOCH,     /* `epoch`: a peer knows this epoch; heard, never proposed */
    ORR_MAP_SLOTS,     /* `claims`: new owners or versions; all take effect, or none */
    ORR_MAP_MOVE_OPEN, /* `move` and `claims`, as for the next two: see OrrMapMove */
    ORR_MAP_MOVE_COMMIT,
    ORR_MAP_MOVE_ABORT,
    ORR_MAP_PLAN, /* `plan`: the plan of rebalancing */
    ORR_MAP_ERA,  /* `era`: the kind of replication of `shard` */
} OrrMapChangeType;

typedef enum OrrMapOrigin {
    ORR_MAP_PROPOSED, /* a node asked for it, so slots that leave are no loss */
    ORR_MAP_HEARD,    /* a peer tells it: by gossip, or in a message of a move */
    ORR_MAP_STORED,   /* the disk tells it during the boot, so only the map changes */
} OrrMapOrigin;

enum {
    /* The versions of the claims must be above all epochs and versions known so far. */
    ORR_MAP_NEW_EPOCH = 1u << 0,
    /* The previous owner is dead. The versions must also be above those with which it may have
     * given slots away behind a cut. */
    ORR_MAP_INHERITED = 1u << 1,
    /* The old and the new owner have agreed on the claims. */
    ORR_MAP_AGREED = 1u << 2,
    /* PRIMARY, SLOTS: the record replaces one of the same or a later epoch or version. */
    ORR_MAP_OVERRIDES = 1u << 3,
    /* FORGET: of only two voters, one steps aside while both answer. */
    ORR_MAP_STEPS_ASIDE = 1u << 4,
    /* FORGET: an operator vouches that the members are lost, and no majority is left. */
    ORR_MAP_LOST = 1u << 5,
    /* MOVE_OPEN: the target will ask the owner for the commit, and needs a version for that. */
    ORR_MAP_WANTED = 1u << 6,
    /* MOVE_ABORT: an operator calls the move off, so keys that are half here are deleted. */
    ORR_MAP_CALLED_OFF = 1u << 7,
    /* PRIMARY: the named node may have been elected again, after a primary that this node has
     * missed. */
    ORR_MAP_ELECTED = 1u << 8,
};

typedef enum OrrPrimaryWay {
    ORR_PRIMARY_RECORD, /* `record` is decided, heard or stored */
    /* Heard: a probe says that its sender leads this primary's shard in the same epoch. The
     * start offset of `record` is not known. */
    ORR_PRIMARY_TWIN,
    /* The others are proposals for the proposer's own shard. */
    ORR_PRIMARY_STAND,     /* a manual failover, with `vote_flags` and `until` */
    ORR_PRIMARY_TAKEOVER,  /* CLUSTER FAILOVER TAKEOVER */
    ORR_PRIMARY_BUMP,      /* the primary wants a new epoch */
    ORR_PRIMARY_SET_EPOCH, /* SET-CONFIG-EPOCH: a node that is alone wants `record` */
} OrrPrimaryWay;

typedef struct OrrMapPrimary {
    OrrPrimaryWay way;
    OrrShardRecord record;
    uint8_t vote_flags; /* as in OrrElectionInput */
    OrrTime until;
    bool outbids; /* BUMP: the primary has a lease, and needs an epoch above that of a rival */
    bool is_forced;   /* BUMP: the primary asks no voter first. */
    bool cannot_wait; /* BUMP: the proposer needs its answer in this step. */
} OrrMapPrimary;

typedef struct OrrMapForget {
    const OrrId *ids; /* unknown and forgotten ones are ignored */
    size_t count;
} OrrMapForget;

/* Until a kind names the voters, they follow from the setting `voters`, the members and the
 * slots (members.h). `epoch-vote` leaves it at that. A kind that names them must drop a voter
 * from both lists before it forgets it. */
typedef struct OrrMapVoters {
    const OrrId *ids;
    size_t count;
    /* During a joint change: the previous voters, of which a majority is needed too. */
    const OrrId *previous;
    size_t previous_count;
} OrrMapVoters;

typedef enum OrrMoveWay {
    ORR_MOVE_OF_KEYS,   /* SETSLOT and MIGRATE, one slot at a time: moves/keys/move.h */
    ORR_MOVE_OF_RANGES, /* a stream of whole ranges: moves/ranges/range.h */
    ORR_MOVE_OF_CACHE,  /* the slots go without their keys: rebalance/drain.c */
    ORR_MOVE_WAYS,
} OrrMoveWay;

/* The three ways to hand slots over use the same three changes. `claims` names the slots.
 *
 *            OPEN                       COMMIT                     ABORT
 *   effect   the work may begin         the claims take effect     the owner stays
 *   keys     SETSLOT at either end      the slot is empty          SETSLOT STABLE or NODE
 *   ranges   the source, at the start   the target has the copy    the source gives up
 *   cache    a node wants slots back    an owner gives them away   -
 *
 * The source proposes the commit; if its whole shard is dead, another node does. OPEN and ABORT
 * take effect at the primary of the proposer's shard. */
typedef struct OrrMapMove {
    OrrMoveWay way;
    OrrId name;   /* of a move of ranges */
    OrrId peer;   /* the other shard; none if there are several */
    bool imports; /* the slots come to the proposer's shard */
    /* The kind sets it when it accepts an OPEN of ranges or with ORR_MAP_WANTED: the least
     * version for the claims of the commit. It is above 0. */
    uint64_t version;
    /* Not 0: a commit is refused unless orr_cluster_map_roster() of the source is still this.
     */
    uint64_t roster;
} OrrMapMove;

/* One of the three is set. rebalance/keeper.h has the types. */
typedef struct OrrMapPlan {
    /* Proposed. The kind runs orr_order_apply() on its copy and the newest plan. It answers in
     * a later step, with that copy here. */
    const struct OrrOrder *order;
    const struct OrrKeptPlan *kept; /* decided or stored */
    const OrrMember *holder;        /* heard: this peer has a newer plan */
} OrrMapPlan;

/* A decided proposal allows the primary to begin the era with this number, as soon as its data
 * and its replicas are ready. A heard era has begun, and has the other fields of OrrEra too. */
typedef struct OrrMapEra {
    uint64_t number;
    uint64_t epoch;
    uint64_t offset;
} OrrMapEra;

typedef struct OrrMapChange {
    OrrMapChangeType type;
    OrrMapOrigin origin;
    unsigned flags;

    /* orr_map_propose() sets these three. In news, only EPOCH and ERA use one of them. */
    uint64_t ticket; /* unique in the proposer's process */
    OrrId shard;     /* the proposer's */
    uint64_t epoch;  /* of that shard, as the proposer saw it */

    /* In a proposal, the version of a claim is the least that it may get. orr_map_propose()
     * raises it above the versions that the proposer sees. If one of the slots has reached it
     * by the time of the decision, the proposal is out of date. */
    const OrrSlotsRecord *claims;
    size_t claim_count;

    union {
        OrrAddress address;
        OrrMemberRecord member;
        OrrMapForget forget;
        OrrMapVoters voters;
        OrrMapPrimary primary;
        OrrMapMove move;
        OrrMapPlan plan;
        OrrMapEra era;
    };
} OrrMapChange;

static inline OrrMapChange
orr_map_slots(const OrrSlotsRecord *claims, size_t count, unsigned flags)
{
    return (OrrMapChange){
        .type = ORR_MAP_SLOTS, .flags = flags, .claims = claims, .claim_count = count};
}

static inline OrrMapChange
orr_map_move(OrrMapChangeType type, OrrMapMove move, const OrrSlotsRecord *claims, size_t count,
             unsigned flags)
{
    return (OrrMapChange){
        .type = type, .flags = flags, .claims = claims, .claim_count = count, .move = move};
}

#endif
