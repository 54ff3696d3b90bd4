/* internal.h - the inside of a node, for the files that make it up. Private.
 *
 *   node.c      life: new, step, deadline, digest
 *   parts.c     one row for each part: when it begins, steps, settles, resets
 *   boot.c      where a life comes from: identity and files; CLUSTER RESET
 *   peer.c      frames from peers go to the machines; admission.c says who may speak
 *   view.c      what checks and operators see
 *
 * Each folder calls only those below it (tests/checks/floors.sh):
 *
 *   commands/   the table of commands, and what each does
 *   lww/        the kind of replication in which every member of a shard takes writes
 *   clients/    connections, pipelines, transactions, and where a command may run
 *   raft/       the kind of coordination that decides by a replicated log
 *   epoch_vote/ the kind of coordination that decides by epochs and votes
 *   rebalance/  chooses which slots move, and at which pace
 *   moves/      carries slots and keys from one shard to another
 *   cluster/    this node's role and slots, and what it learns about the others
 *   data/       a write's way to keyspace, log and replicas; when it is safe; expiry, eviction
 *   base/       identity, clock, sealed frames, and effects that wait for the disk
 *
 * A lower folder reaches a higher one through a table: `era` (data/era.h), `listeners`
 * (base/listeners.h), `transit` (data/transit.h), `commands` (clients/command_index.h) and
 * `coordinator` (base/coordinator.h).
 */
#ifndef ORR_NODE_INTERNAL_H
#define ORR_NODE_INTERNAL_H

#include <orrery/election.h>
#include <orrery/log.h>
#include <orrery/node.h>
#include <orrery/replication.h>
#include <orrery/resp.h>
#include <orrery/statistics.h>

#include "data/replication_kind.h"
#include "node/base/clock.h"
#include "node/base/face.h"
#include "node/base/gate.h"
#include "node/base/listeners.h"
#include "node/base/persist.h"
#include "node/base/seal.h"
#include "node/boot.h"
#include "node/clients/clients.h"
#include "node/clients/forwards.h"
#include "node/cluster/facts.h"
#include "node/cluster/leave.h"
#include "node/cluster/lost_config.h"
#include "node/cluster/meet.h"
#include "node/cluster/relief.h"
#include "node/cluster/restored.h"
#include "node/cluster/role.h"
#include "node/cluster/saved.h"
#include "node/cluster/slots.h"
#include "node/data/disk_health.h"
#include "node/data/emptied.h"
#include "node/data/era.h"
#include "node/data/evict.h"
#include "node/data/expiry.h"
#include "node/data/promise.h"
#include "node/data/replica_reads.h"
#include "node/data/transit.h"
#include "node/data/write.h"
#include "node/lww/state.h"
#include "node/moves/moves.h"
#include "node/peer.h"
#include "node/rebalance/drain.h"

#include <glib.h>

typedef enum OrrLife {
    ORR_LIFE_NEW,
    ORR_LIFE_LOADING, /* reads its data files; clients are told so */
    ORR_LIFE_BOOTING, /* waits for its new incarnation to be on disk */
    ORR_LIFE_UP,
    ORR_LIFE_BROKEN, /* its files are damaged: it does nothing */
} OrrLife;

/* The fields that every file reads, and one member for each part of the node. */
struct OrrNode {
    OrrNodeConfig config;
    OrrAddress *seeds;
    OrrSlotRange *initial_slots;
    OrrLife life;

    OrrContext context;
    OrrSender sender;
    OrrGate *gate;
    OrrPersist *persist;
    OrrClusterClock clock;
    OrrTime wall_skew; /* for the planted bug WALL_CLOCK_TIMERS */

    /* the step under way */
    OrrNow now;
    OrrEffects *out;    /* for callbacks */
    bool still;         /* its frame concerns neither data, clients nor this shard */
    bool keys_only;     /* it has only read, written or replicated keys */
    bool calm;          /* the last step that settled all parts left none of them waiting */
    bool parked_may_go; /* a reason for which clients wait may have ended */
    bool in_bulk;       /* its facts are of an exchange: rumours of them are not needed */
    OrrTime
        rest_deadline; /* of data, clients and moves, as of the last step that was not still */
    OrrTime housekeeping_at;
    uint64_t change_seen;
    uint64_t change; /* for orr_node_change() */

    /* who is there, and who leads */
    OrrDetector *detector;
    OrrElection *election;
    const struct OrrCoordinator *coordinator; /* base/coordinator.h */
    void *coordination;                       /* the state of that kind */
    struct OrrConsensus *consensus;           /* of `raft`, which needs both; or NULL */
    const struct OrrMapWorkers *map_workers;  /* cluster/apply.h */
    struct {
        GPtrArray *undecided; /* in the order in which they were made */
        uint64_t last_ticket;
    } proposals;
    OrrBoots boot;
    OrrSaved saved;
    OrrRoleState role;
    OrrLeaving leaving;
    OrrDiskHealth disk;
    OrrEmptied emptied;
    OrrRestored restored;

    /* slots */
    OrrSlotsState slots;
    OrrMoves *moves;
    OrrTransit transit;
    OrrForwards forward;
    struct OrrRebalance *rebalance;

    /* data */
    OrrKeyspace *keyspace;
    OrrReplication *replication;
    OrrEraState era;
    OrrLwwState lww; /* only for lww/ */
    OrrDataState data;
    GQueue promises; /* of promise.c: answers that wait for other members, oldest first */
    OrrListeners listeners;
    OrrExpiry expiry;
    OrrEvicting evict;

    /* clients */
    const OrrCommandIndex *commands;
    OrrReply *reply; /* to the command that runs */
    OrrClients clients;
    struct OrrMeter *meter;
    struct OrrPubsub *pubsub;
    GArray *notices;              /* of notify.c, that subscribers have not heard; or NULL */
    struct OrrTracking *tracking; /* NULL until a client asks for it */
    struct OrrDenials *denials;
    OrrStatistics statistics; /* counters; gauges are made when asked for */

    /* ahead.c fetches up to the peers in here; what follows is large, and rarely read */
    OrrFrames frames;
    OrrObserving observe;
    OrrMeets meets;
    OrrDrain drain;
    OrrReplicaReads replica_reads;
    OrrStrays strays;
};

static inline OrrMember *
orr_node_self(const OrrNode *node)
{
    return node->context.members->self;
}

static inline bool
orr_node_is_primary(const OrrNode *node)
{
    const OrrMember *self = orr_node_self(node);

    return orr_id_equal(&self->shard->primary, &self->id);
}

/* True if a move of ranges with that shard decides about the slot: transit.h. */
static inline bool
orr_node_is_in_transit(const OrrNode *node, uint32_t slot, const OrrId *shard)
{
    return node->transit.holds != NULL && node->transit.holds(node, (uint16_t)slot, shard);
}

static inline bool
orr_voter_has_answered(const OrrMembers *members, const OrrMember *voter, const void *since_ns)
{
    return voter == members->self || voter->probe.answered > *(const OrrTime *)since_ns;
}

/* True if a majority of the voters has answered probes that were sent after that time. */
static inline bool
orr_node_voters_answered(const OrrNode *node, OrrTime since_ns)
{
    return orr_members_agree(node->context.members, orr_voter_has_answered, &since_ns);
}

/* Slots may change hands without their keys, as in a cache. A shard that still runs lww is
 * no cache, whatever the setting says. */
static inline bool
orr_node_may_lose_data(const OrrNode *node)
{
    return orr_replication_kind(&node->config.settings)->may_lose_data &&
           !node->era.kind->merges;
}

/* True if the node's map gives this slot to its own shard. */
static inline bool
orr_node_owns(const OrrNode *node, uint16_t slot)
{
    return orr_slotmap_owns(node->context.slotmap, slot, &orr_node_self(node)->shard->id);
}

/* It serves as the primary of its shard: it may claim slots, and move keys to and from it. */
static inline bool
orr_node_leads(const OrrNode *node)
{
    return node->role.fence == ORR_FENCE_NONE && orr_node_is_primary(node);
}

/* True if the member has let a probe wait so long that the link to it is probably cut. The
 * failure detector takes longer for a suspicion. */
static inline bool
orr_member_is_overdue(const OrrNode *node, const OrrMember *member)
{
    return member->probe.awaiting != 0 &&
           node->now.mono_ns - member->probe.awaiting > 2 * orr_heartbeat_ns(&node->context);
}

/* It may change the data of its shard: for clients, and where keys expire or are evicted. */
static inline bool
orr_node_may_write(const OrrNode *node)
{
    if (node->era.writes != ORR_WRITES_AS_PRIMARY) {
        return node->era.writes == ORR_WRITES_ALWAYS;
    }
    return orr_node_leads(node);
}

/* Writes a record in the way of the current era. Its parts may be lent from the keyspace. */
static inline void
orr_node_write(OrrNode *node, OrrRecord *record, OrrEffects *out)
{
    node->era.kind->write(node, record, out);
}

/* The bytes that `maxmemory` limits. */
static inline size_t
orr_node_data_used(const OrrNode *node)
{
    return node->era.kind->used(node);
}

/* Parked clients are tried again at the end of the step. */
static inline void
orr_node_unpark(OrrNode *node)
{
    node->parked_may_go = true;
}

void orr_node_trace(OrrNode *node, OrrTraceKind kind, const OrrId *other, const char *text,
                    OrrEffects *out);
void orr_node_warn(OrrNode *node, const char *text, OrrEffects *out);
/* A trace about this node's shard. */
OrrTrace orr_node_shard_trace(const OrrNode *node, OrrTraceKind kind);
/* The wall clock, as clients know it. */
static inline int64_t
orr_node_wall_ms(const OrrNode *node)
{
    return node->context.cluster_ms + node->context.wall_ahead_ms;
}
/* Looks at the clocks of the others, and agrees with them. */
void orr_node_set_clock(OrrNode *node, OrrEffects *out);
/* Members, slots, and whoever judges by them. */
void orr_node_free_machines(OrrNode *node);

#endif
