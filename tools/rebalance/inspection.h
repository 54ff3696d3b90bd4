/* inspection.h - where slots and keys are, as each primary says itself. Clients see no change.
 */
#ifndef SIM_REBALANCE_INSPECTION_H
#define SIM_REBALANCE_INSPECTION_H

#include "remote/servers.h"
#include "shards.h"

typedef struct SimInspected {
    SimServer *server; /* NULL: the shard has no primary that answers */
    SimAnswer *info;
    SimPlanNodes *view;
    GArray *databases; /* of uint32_t: those with keys */
} SimInspected;

/* Keys on a primary that does not own their slot. */
typedef struct SimStray {
    uint16_t slot;
    uint32_t shard;
    uint64_t keys;
} SimStray;

typedef struct SimInspection {
    SimShards *shards;
    SimServers *servers;            /* NULL if no node answers */
    SimInspected *nodes;            /* by shard */
    uint16_t owner[ORR_SLOT_COUNT]; /* ORR_SLOT_UNOWNED unless exactly one primary claims it */
    bool disputed[ORR_SLOT_COUNT];  /* A primary names another owner. */
    GArray *open;                   /* of SimPlanOpen; `node` is a shard */
    GArray *strays;                 /* of SimStray, after sim_inspection_find_strays() */
    char *trouble;                  /* the first count that failed; or NULL */
    bool is_denied;                 /* The node has answered that count with an error. */
} SimInspection;

SimInspection *sim_inspection_new(SimShards *shards);
void sim_inspection_free(SimInspection *self);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(SimInspection, sim_inspection_free)

/* Counts a primary's keys in all databases, for each slot that is `wanted`. The caller owns the
 * result; both arrays have ORR_SLOT_COUNT items. */
uint64_t *sim_inspection_count(SimInspection *self, uint32_t shard, const bool *wanted);
void sim_inspection_find_strays(SimInspection *self);
/* Chooses the database of the next questions to a primary. Return to 0 afterwards. */
void sim_inspection_select(SimInspection *self, uint32_t shard, uint32_t database);

#endif
