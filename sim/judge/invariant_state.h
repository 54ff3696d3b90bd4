/* invariant_state.h - the state that invariant.c and invariant_epochs.c share. */
#ifndef SIM_INVARIANT_STATE_H
#define SIM_INVARIANT_STATE_H

#include "invariant.h"
#include "raft_rules.h"

#include <glib.h>

#define NO_EPISODE UINT32_MAX
#define ORDER_NS ORR_NS_PER_S /* an operator's order is carried out within this time */

typedef struct Witness {
    bool known;   /* a view was seen since the disk was new */
    OrrId id;     /* of the node that it was then: CLUSTER RESET HARD makes it another */
    uint32_t ids; /* The node has had this many ids, and each is another voter. */
    uint64_t incarnation;
    bool is_on_new_disk; /* The present process is the first after a wipe. */
    uint64_t current_epoch;
    uint64_t vote_epoch;
    uint64_t shard_epoch;
    uint32_t shard;
    OrrId shard_id; /* A shard that CLUSTER RESET has made has no number. */
    bool is_primary;
    uint32_t cluster;
    uint32_t episode; /* open, or NO_EPISODE */
    OrrTime lease_end_ns;
    GArray *held;           /* These OrrSlotRanges are its own, but it did not serve them. */
    bool was_relieved;      /* Another node has begun to serve a slot that this one served. */
    bool took_over;         /* An operator has sent it TAKEOVER since it was last demoted. */
    bool was_forgotten;     /* It has heard that the cluster has forgotten it. */
    OrrTime ordered_ns;     /* an operator gave it an epoch then */
    uint64_t ordered_epoch; /* A paused node may store this epoch much later. */
} Witness;

typedef struct Actor {
    uint32_t node;
    uint64_t version;
    OrrTime moved_ns; /* when the slot last came from another shard, or 0 */
} Actor;

typedef struct MapSeen {
    int64_t key;
    uint64_t digest;
    uint32_t node;
} MapSeen;

struct SimInvariants {
    const SimRoster *names;
    SimInvariantSources sources;
    Witness *nodes;
    uint32_t node_count;
    Actor *slots; /* by cluster and slot: who began to serve it last */
    uint32_t cluster_count;
    uint32_t *shard_server; /* by shard: the node that began to serve it last */
    uint32_t shard_count;
    GArray *episodes;
    GArray *leaderships;    /* of OrrTime */
    GHashTable *winners;    /* (cluster or shard, epoch) -> node + 1 */
    GHashTable *votes;      /* (voter, epoch) -> candidate + 1 */
    GHashTable *acting;     /* (shard, epoch) -> node + 1 */
    GHashTable *maps;       /* (log, index) -> MapSeen */
    GHashTable *leaders;    /* (log, term) -> node + 1 */
    GHashTable *violations; /* check -> how often */
    SimRaftRules *raft;     /* NULL until a node has a log */
};

static inline const char *
node_name(const SimInvariants *self, uint32_t node)
{
    return sim_roster_text(self->names, SIM_ROSTER_NODE, node);
}

void sim_invariants_violate(SimInvariants *self, OrrTime now, SimSentenceKind check,
                            const char *format, ...) G_GNUC_PRINTF(4, 5);
/* Returns the node that the table has for this owner and epoch. If it has none, it gets `node`.
 */
uint32_t sim_invariants_first_noted(GHashTable *table, uint32_t owner, uint64_t epoch,
                                    uint32_t node);
void sim_invariants_check_epochs(SimInvariants *self, OrrTime now, uint32_t node,
                                 const OrrNodeView *view);

#endif
