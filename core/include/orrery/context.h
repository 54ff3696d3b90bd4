/* context.h - the state that the machines of one node share.
 *
 * A node consists of several machines. Each machine owns its state and reads that of the
 * others through this struct, so there is only one copy of each fact, such as the members, the
 * owners of slots and the epoch. To embed gossip, the detector or an election, begin with zeros
 * and set the fields from `settings` to `boot_ns`. For elections also keep the state of the
 * data up to date.
 */
#ifndef ORRERY_CONTEXT_H
#define ORRERY_CONTEXT_H

#include <orrery/members.h>
#include <orrery/rng.h>
#include <orrery/sender.h>
#include <orrery/slotmap.h>

ORR_BEGIN_DECLS

typedef struct OrrGossip OrrGossip;

/* The length of leases. Usually it is the node timeout. While an operator changes the node
 * timeout, nodes have different values, and these fields apply. */
typedef struct OrrLeaseLength {
    OrrTime own_ns;       /* of this node's leases; 0: not determined yet */
    OrrTime longest_ns;   /* upper limit for the leases of all nodes */
    OrrTime saved_own_ns; /* the same two values, as they are on disk */
    OrrTime saved_longest_ns;
    /* When a member last reported that it waits for leases of others for less than this node's
     * timeout. */
    OrrTime less_at;
    /* Since when this node requests leases of the full timeout, to replace shorter ones. 0: it
     * does not. */
    OrrTime asking_at;
} OrrLeaseLength;

typedef struct OrrContext {
    const OrrSettings *settings;
    OrrMembers *members;
    OrrSlotMap *slotmap;
    OrrSender *sender;
    OrrGossip *gossip;
    OrrRng rng;

    OrrTime boot_ns;
    /* The node has run before, so others may rely on leases or votes that it has forgotten. */
    bool rebooted;
    uint64_t current_epoch; /* the greatest epoch seen from any node; also on disk */
    int64_t cluster_ms;     /* the common clock of the cluster in this step; expiry uses it */
    bool clocks_differ;     /* the clock of a peer differs by more than ORR_CLOCK_STEP_MS */
    /* The sum of the jumps of this host's wall clock, which the cluster clock did not follow.
     */
    int64_t host_ahead_ms;
    int64_t wall_ahead_ms; /* clients see cluster_ms + wall_ahead_ms as the wall clock */
    bool walls_differ;     /* a peer reported jumps of its wall clock */

    /* the state of this node's data, updated by replication */
    uint64_t offset;
    uint64_t data_epoch; /* the shard epoch in which the history of the data began */
    /* When this replica last had all data of its primary. -1: not since the start. */
    OrrTime in_sync_ns;
    bool loading; /* the node is receiving a full copy */

    /* the role of this node */
    /* The node was alone until recently and may still join another cluster. */
    bool founding;
    bool yielding; /* a primary that is handing over and requests no more leases */
    /* A primary that is handing over to a replica with newer data. It still requests leases
     * until its own election is settled, because the replica may need its vote. */
    bool behind;
    bool claiming; /* the node has won an election, but its claim is not on disk yet */
    OrrLeaseLength lease_length;
    uint64_t plan_stamp; /* grows with each change of the plan of rebalancing; 0: no plan */

    /* counters for OrrNodeView */
    uint64_t elections;
    uint64_t expired_attempts;

    bool holds_slots; /* Some slots of its shard are new, and another shard may have them, too.
                       */
    bool merges;      /* It runs or begins lww, so it accepts writes without a lease. */
    bool misses_lww;  /* A failed member of another shard may run lww. */
    bool has_keys;    /* The node sets this together with `founding`. */
    /* The node is new, a seed is silent, and it knows the owners of at most half of the slots.
     */
    bool knows_minority;
    bool disk_failed; /* It cannot write its log, so it could not store its election either. */
    /* The cluster clock comes from the host's clock at the start, and the other members have
     * not confirmed it yet. */
    bool clock_is_new;
    bool has_new_voters;        /* The setting `voters` differs from the one on its disk. */
    int64_t clock_stepped_ms;   /* by how much a new clock has followed its peers */
    uint64_t reserved_epoch;    /* The primary claims this epoch once its lease is renewed. */
    bool has_unsaved_slots;     /* Its disk lacks that slots were taken from their owner. */
    bool has_unsaved_ban;       /* The disk lacks a member that has been forgotten. */
    bool awaits_fuller_replica; /* It is empty, and another replica may have the data. */
    bool moves_keys;            /* Its shard may hold keys of a move that has not ended. */
    bool may_be_wiped;          /* It has met a running cluster with a new disk. */
    bool is_recovering; /* It is wiped or restored, and has heard too few voters to vote. */
    /* Leases that still stand may come from this many voters, removed ones included. */
    uint32_t voters_peak;
    OrrTime new_seat_until; /* Leases from before this shard had a vote may last until then. */
    uint8_t restore_stage;  /* It is 0 unless the node's files may be an old copy. */
    OrrTime joined_ns;      /* `may_be_wiped` was set at this time. */
    /* The cluster's time at which the node last saw a member leave. It is 0 if none has left,
     * or if the node has lost its list of members. */
    int64_t shrunk_ms;
    bool is_forgotten;      /* The node has heard that its cluster has forgotten it. */
    bool has_mixed_voters;  /* Some member may count other voters than this node. */
    bool has_unsaved_epoch; /* It answers a probe before its disk has that probe's epoch. */
    /* Gossip tells no claim that overlaps this range and has at least this version, because the
     * node has yet to store a change of its own there. Version 0: there is none. */
    OrrSlotsRecord unsaved_claims;
    bool has_unsaved_offset; /* Its answer to a probe has OrrPulse.has_unsaved_offset. */
    bool lacks_successor;    /* This replica is stopping, and could hand over to nobody. */
    bool may_lack_grants; /* Its disk is new or restored, and lacks the latest votes and grants.
                           */
    uint64_t held_since;  /* With `holds_slots`: the slot map has had them since this change. */
    OrrTime voted_at;     /* The node last gave a new vote at this time; or 0. */
} OrrContext;

/* If a clock differs by more than this from the expected time, it has jumped; a smaller
 * difference is drift. */
#define ORR_CLOCK_STEP_MS 500

/* The time between two probes of a peer: settings.heartbeat_ns, up to a third of the node
 * timeout; a fifth if that setting is 0. While this node's leases are shorter than the node
 * timeout, it is at most a fifth of their length. */
ORR_API OrrTime orr_heartbeat_ns(const OrrContext *context);
/* The maximum age of a replica's data for an election: the setting, or by default 10 node
 * timeouts. */
ORR_API OrrTime orr_replica_validity_ns(const OrrSettings *settings);
/* True if the detector looks for slow nodes. It does so only in a cache, because only a cache
 * can move slots away from them. */
ORR_API bool orr_watches_slowness(const OrrSettings *settings);
/* Appends a trace with this node as its source. */
ORR_API void orr_context_trace(const OrrContext *context, OrrEffects *out, OrrTrace *trace);

ORR_END_DECLS

#endif
