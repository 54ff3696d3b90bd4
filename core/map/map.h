/* map.h - the cluster map of `coordination: raft`, and the log entries that change it. Private.
 *
 *     committed entry --orr_cluster_map_apply()--> the map, and a verdict for the proposer
 *
 * The map is a function of the log. It reads no clock, setting or failure detector, so all
 * nodes that have applied the same entries have the same map. Addresses, suspicions and offsets
 * are not in it; they travel by gossip.
 *
 * An entry names its proposer's process and a ticket. The map takes the tickets of a process in
 * rising order only, and keeps the verdict on the last one. So a repeated entry takes effect
 * once, a later entry voids all earlier ones, and a snapshot tells the proposer its result.
 *
 * Cost: O(log n) for most entries; O(n) for a new member or shard. Threads: one at a time.
 */
#ifndef ORR_MAP_MAP_H
#define ORR_MAP_MAP_H

#include <orrery/raft.h>
#include <orrery/slotmap.h>

#include <glib.h>

#define ORR_CLUSTER_MEMBERS_MAX 4096u
#define ORR_CLUSTER_SHARDS_MAX 4000u /* the slot map has room for these */
#define ORR_CLUSTER_MOVES_MAX 4096u
#define ORR_CLUSTER_FORGOTTEN_MAX 1024u            /* A further row replaces the oldest. */
#define ORR_CLUSTER_NUMBER_MAX (UINT64_C(1) << 50) /* of an epoch or a version in an entry */
#define ORR_CLUSTER_FOUND_INDEX 1u

typedef enum OrrMapEntryVerdict {
    ORR_MAP_ENTRY_ACCEPTED,
    ORR_MAP_ENTRY_OUTDATED,     /* the map is no longer as the proposer saw it */
    ORR_MAP_ENTRY_NOT_ALLOWED,  /* the proposer's role does not permit it */
    ORR_MAP_ENTRY_FULL,         /* a limit above is reached */
    ORR_MAP_ENTRY_VOTER_NEEDED, /* FORGET: the member must give its vote away first */
    ORR_MAP_ENTRY_VOID, /* repeated, or of an earlier process; the map keeps no verdict */
} OrrMapEntryVerdict;

typedef struct OrrClusterMember {
    OrrId id;
    OrrId shard;
    uint64_t process; /* the random name in its last JOIN; 0: it is only in FOUND */
    uint64_t ticket;  /* of the last entry of that process */
    OrrMapEntryVerdict verdict;
    bool retiring; /* an operator wants to forget it, so it is not to vote */
} OrrClusterMember;

/* A reign is the time for which leases are granted to one primary. It ends with another primary
 * or with a fence, but not with BUMP. */
typedef struct OrrClusterShard {
    OrrShardRecord record;
    uint64_t reign; /* the index of the entry that began it */
    uint64_t era;   /* the last that was allowed */
    /* The primary has had a lease in this reign, so no earlier primary can serve again. */
    bool settled;
    bool fenced; /* no lease is granted, so that other shards can take its slots */
    /* Unless it is settled: the only member that may have a lease of an earlier reign. None:
     * there may be several. */
    OrrId predecessor;
    /* The primary has stopped at this offset, and a replica that has reached it may take over.
     * The consent ends with the primary's process, epoch or reign, or when it is withdrawn. */
    bool consents;
    uint64_t consent_offset;
    uint32_t
        lease_ms; /* orr_cluster_map_lease_ms() reads this. 0 stands for the map's value. */
    /* Only BUMP has changed the record since this epoch; 0: unknown. */
    uint64_t bumped_from;
} OrrClusterShard;

/* A move of ranges that may still be committed. */
typedef struct OrrClusterMove {
    OrrId name;
    OrrId source;
    OrrId target;
    uint64_t version;
} OrrClusterMove;

/* A node that was forgotten, and has not joined since. */
typedef struct OrrClusterForgotten {
    OrrId id;
    uint64_t incarnation; /* as in its FORGET */
    uint64_t index;       /* of that entry */
} OrrClusterForgotten;

typedef struct OrrClusterMap {
    uint64_t index;    /* of the last applied entry; 0: FOUND has not come */
    uint64_t epoch;    /* no epoch or version in the map is greater */
    uint32_t lease_ms; /* A shard has this length of leases until its primary changes it. */
    GArray *members;   /* of OrrClusterMember; these four are ordered by their first field */
    GArray *shards;    /* of OrrClusterShard */
    GArray *moves;     /* of OrrClusterMove */
    GArray *forgotten; /* of OrrClusterForgotten */
    OrrSlotMap *slots;
    uint64_t plan_stamp;
    GByteArray *plan;      /* the plan of rebalancing; the map does not read it */
    OrrRaftMembers voters; /* the last committed configuration, without addresses */
} OrrClusterMap;

/* Each comment names the fields that the type uses, besides those that all have. "Primary"
 * means that the proposer must be the primary of `shard` in `epoch`. */
typedef enum OrrMapEntryType {
    ORR_MAP_ENTRY_FOUND = 1, /* `bytes`: the first map */
    /* A process begins. `number`: the member's previous process. With ORR_MAP_ENTRY_LEADS it
     * brings its shard, unless the map has that: `epoch`, `offset`, and of `parts` those that
     * are free. */
    ORR_MAP_ENTRY_JOIN,
    ORR_MAP_ENTRY_FORGET, /* `subject`; for its tombstone the incarnation `number`, `until_ms`
                           */
    ORR_MAP_ENTRY_REPLICATE, /* the proposer goes to the shard `subject` */
    /* The proposer replaces the primary of `epoch`, with an epoch above `number`; `offset`. The
     * leader reads `flags` (ORR_VOTE_...) and `data_epoch`; the map checks ORR_VOTE_CONSENT. */
    ORR_MAP_ENTRY_PRIMARY,
    ORR_MAP_ENTRY_BUMP,    /* primary: an epoch above `number`; `offset` */
    ORR_MAP_ENTRY_SERVING, /* primary: it has had a lease in the reign `number` */
    ORR_MAP_ENTRY_FENCE,   /* the shard `subject`, in its reign `number` */
    ORR_MAP_ENTRY_RESUME,  /* primary: ends the fence of the reign `number` */
    ORR_MAP_ENTRY_SLOTS,   /* `parts`; no lease is left from before the fences up to `number` */
    ORR_MAP_ENTRY_MOVE_OPEN,   /* primary: `name`, to the shard `subject` */
    ORR_MAP_ENTRY_MOVE_COMMIT, /* primary: `name`, `parts`; `number`: its roster, or 0 */
    ORR_MAP_ENTRY_MOVE_ABORT,  /* `name` */
    ORR_MAP_ENTRY_PLAN, /* `bytes` replace the plan with the stamp `number`; empty: nothing does
                         */
    ORR_MAP_ENTRY_ERA,  /* primary: `number` */
    ORR_MAP_ENTRY_LEASE,   /* primary: the leases of its shard may last `number` ms */
    ORR_MAP_ENTRY_CONSENT, /* primary: `number` 1 gives it at `offset`, and 0 withdraws it */
    ORR_MAP_ENTRY_TYPES,
} OrrMapEntryType;

#define ORR_MAP_ENTRY_LEADS 1u     /* a flag of JOIN */
#define ORR_MAP_ENTRY_NO_OWNER 1u  /* a flag of FORGET: the subject is no primary with slots */
#define ORR_MAP_ENTRY_NEW_EPOCH 1u /* a flag of SLOTS: the versions are above all so far */
/* With this flag, FORGET or REPLICATE must not take the last member of a shard with slots. */
#define ORR_MAP_ENTRY_NOT_LAST 2u

/* Slots with one owner and version, and their next owner. */
typedef struct OrrMapEntryPart {
    OrrSlotsRecord seen;
    OrrId to;
    uint64_t version; /* the least that they get */
} OrrMapEntryPart;

typedef struct OrrMapEntry {
    OrrMapEntryType type;
    uint8_t flags;
    OrrId proposer;
    uint64_t process;
    uint64_t ticket;
    OrrId shard;    /* the proposer's */
    uint64_t epoch; /* of that shard, as the proposer saw it */
    OrrId subject;
    OrrId name;
    uint64_t number;
    uint64_t offset;
    uint64_t data_epoch;
    int64_t until_ms;
    OrrBytes parts; /* orr_map_entry_add_part() writes them; borrowed */
    OrrBytes bytes; /* borrowed */
} OrrMapEntry;

/* map.c */
OrrClusterMap *orr_cluster_map_new(void);
void orr_cluster_map_free(OrrClusterMap *map);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(OrrClusterMap, orr_cluster_map_free)

/* Each returns NULL if there is none. The result is lent until the map changes. */
OrrClusterMember *orr_cluster_map_member(const OrrClusterMap *map, const OrrId *id);
OrrClusterShard *orr_cluster_map_shard(const OrrClusterMap *map, const OrrId *id);
OrrClusterMove *orr_cluster_map_move(const OrrClusterMap *map, const OrrId *name);
/* For one of the four arrays: finds the row, or inserts one that has only its id. */
void *orr_cluster_map_add(GArray *rows, const OrrId *id);
/* Removes the row if there is one. */
void orr_cluster_map_remove(GArray *rows, const OrrId *id);
/* True if the primary that the shard names is a member of it. */
bool orr_cluster_map_has_primary(const OrrClusterMap *map, const OrrClusterShard *shard);
/* True if that member is the only one of a shard with slots. O(n). */
bool orr_cluster_map_is_last_member(const OrrClusterMap *map, const OrrId *id);
/* True if the primary has consented to a successor that has its writes up to `offset`. */
bool orr_cluster_map_has_consent(const OrrClusterShard *shard, uint64_t offset);
/* No primary of the shard counts on a grant for longer. `shard` may be NULL for a new one. */
uint32_t orr_cluster_map_lease_ms(const OrrClusterMap *map, const OrrClusterShard *shard);
uint32_t orr_cluster_map_longest_lease_ms(const OrrClusterMap *map);
/* A number above 0 that changes when a member joins the shard, leaves it or restarts. O(n). */
uint64_t orr_cluster_map_roster(const OrrClusterMap *map, const OrrId *shard);

/* Appends the map, without `index` and `voters`. */
void orr_cluster_map_encode(const OrrClusterMap *map, GByteArray *bytes);
/* Replaces all but `index` and `voters`. False: the bytes are malformed; nothing changed. */
bool orr_cluster_map_decode(OrrClusterMap *map, OrrBytes bytes);
/* True if a later release has written these bytes, in a format that this one does not know. */
bool orr_cluster_map_is_later(OrrBytes bytes);
/* A hash of all but `index`. O(rows + plan). */
uint64_t orr_cluster_map_digest(const OrrClusterMap *map);

/* entry.c */
void orr_map_entry_encode(const OrrMapEntry *entry, GByteArray *bytes);
/* The entry borrows from `bytes`. False: they are malformed, or have an unknown type. */
bool orr_map_entry_decode(OrrBytes bytes, OrrMapEntry *entry);
void orr_map_entry_add_part(GByteArray *parts, const OrrMapEntryPart *part);
/* Takes the first part off `parts`. False: none is left. */
bool orr_map_entry_next_part(OrrBytes *parts, OrrMapEntryPart *part);

/* apply.c */
/* Applies the entry at `index`. A refused entry changes only `index` and the proposer's row;
 * a refused FORGET may also mark its subject as retiring, and a refused commit closes its move.
 */
OrrMapEntryVerdict orr_cluster_map_apply(OrrClusterMap *map, uint64_t index,
                                         const OrrMapEntry *entry);

#endif
