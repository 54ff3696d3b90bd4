/* nodes.h - the shards of a cluster, as CLUSTER NODES of Redis, Valkey or orreryd prints them.
 *
 *     07c3...1 127.0.0.1:7001@17001,host-1 master - 0 1426238317239 4 connected 0-5460
 * [93-<-29...]
 */
#ifndef SIM_PLAN_NODES_H
#define SIM_PLAN_NODES_H

#include <glib.h>
#include <orrery/plan.h>

typedef struct SimPlanNode {
    char *address; /* ip:port, or the id if there is none; for people */
    char *host;    /* the announced host name with port, or NULL */
    char *ip;      /* where it can be reached; NULL: at the address of whoever told of it */
    char *zone;    /* that its entry names; or NULL */
    uint16_t port; /* 0: it has no address */
    char id[ORR_ID_HEX_SIZE + 1];
    char primary[ORR_ID_HEX_SIZE + 1]; /* of a replica */
    bool failed;                       /* also a suspected node without slots */
    bool suspected;                    /* flagged `fail?` */
    bool no_failover;                  /* flagged `nofailover` */
    /* The next eight are known only of a live node. */
    bool witness;          /* it votes and holds no data, though the map shows a primary */
    bool drained;          /* an earlier plan took all its slots, and it was not added since */
    bool evicts;           /* it deletes keys when it is full */
    uint64_t evicted_keys; /* so far */
    uint64_t data_bytes;   /* of memory */
    uint64_t room_bytes;   /* with `evicts`: it takes so much before it may evict */
    uint64_t free_bytes;   /* up to its maxmemory */
    char run_id[ORR_ID_HEX_SIZE + 1]; /* It changes with each start; or "". */
    bool new;                         /* by --add, or without slots */
} SimPlanNode;

/* A slot that a node is giving away or taking, as the node itself says: [93->-id] or
 * [93-<-id]. */
typedef struct SimPlanOpen {
    uint16_t slot;
    uint32_t node;
    bool importing;
    char peer[ORR_ID_HEX_SIZE + 1]; /* empty: not known */
} SimPlanOpen;

typedef struct SimPlanWarning {
    uint32_t node;
    const char *kind; /* for programs, such as "no_room" */
    char *text;
} SimPlanWarning;

/* The primaries. `nodes` and `shards` have the same order. */
typedef struct SimPlanNodes {
    GArray *nodes;  /* of SimPlanNode */
    GArray *shards; /* of OrrPlanShard */
    uint16_t owner[ORR_SLOT_COUNT];
    GArray *replicas; /* of SimPlanNode */
    GPtrArray *zones; /* names */
    GArray *open;     /* of SimPlanOpen; only of the node that told */
    GArray *warnings; /* of SimPlanWarning, about the latest plan */
} SimPlanNodes;

/* Reads `text`, which may be a nodes.conf, or have prompts and notices around the list. A
 * mistake is a fault of the kind SIM_FAULT_DATA that begins with path:line:1. */
SimPlanNodes *sim_plan_nodes_parse(const char *path, const char *text, GError **error);
/* The same, but failed nodes may own slots: only to learn of nodes. NULL after a mistake. */
SimPlanNodes *sim_plan_nodes_parse_broken(const char *text);
/* Reads and parses a file. NULL and "-" are standard input. */
SimPlanNodes *sim_plan_nodes_read(const char *path, GError **error);
/* True if a word of the command line is an address. A file of that name comes first. */
bool sim_plan_is_cluster(const char *word);
void sim_plan_nodes_free(SimPlanNodes *self);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(SimPlanNodes, sim_plan_nodes_free)

/* Finds a node by address, host name, or the beginning of its id. Returns -1 after a usage
 * fault if there is none or more than one. An address names a failed node only if no other
 * node has it. */
int sim_plan_nodes_find(const SimPlanNodes *self, const char *name, GError **error);
/* Adds a node that is not yet in the cluster; its id is made from its name. One that is in the
 * cluster only counts as new. Returns false after a usage fault if there are too many. */
bool sim_plan_nodes_add(SimPlanNodes *self, const char *name, GError **error);

/* The number of a zone, at least 1. Equal names have the same. */
uint32_t sim_plan_nodes_zone(SimPlanNodes *self, const char *name);

static inline SimPlanNode *
sim_plan_node(const SimPlanNodes *self, uint32_t index)
{
    return &g_array_index(self->nodes, SimPlanNode, index);
}

static inline OrrPlanShard *
sim_plan_shard(const SimPlanNodes *self, uint32_t index)
{
    return &g_array_index(self->shards, OrrPlanShard, index);
}

#endif
