/* shards.h - the present primary of each shard of a survey.
 *
 * A shard keeps the number that its first primary has in the survey, so a plan stays valid
 * through failovers. Once a second each primary is asked for INFO and renews the run's lock,
 * and one of them is asked for CLUSTER NODES.
 */
#ifndef SIM_REBALANCE_SHARDS_H
#define SIM_REBALANCE_SHARDS_H

#include "lock.h"
#include "plan/survey.h"

typedef struct SimLiveShard {
    char id[ORR_ID_HEX_SIZE + 1]; /* of the primary */
    uint32_t node;                /* its number in the hub */
    uint64_t epoch;
    bool absent;       /* It had failed at the survey, and has no slots. */
    bool has_password; /* The primary has accepted ours. */
    bool overfull;     /* It evicts nothing, and is above its maxmemory. */
    bool told_away;    /* A note has said that it does not answer. */
    bool is_valkey;
    /* Valkey: the id of a replaced primary that is not a replica yet, nor forgotten; or "". */
    char former[ORR_ID_HEX_SIZE + 1];
    gint64 replaced_us;
    uint32_t changes;      /* failovers and restarts since the survey */
    gint64 heard_us;       /* the last INFO of the primary */
    gint64 changed_us;     /* The last change happened after this time. */
    uint64_t evicted_keys; /* since the survey */
    /* private */
    uint64_t evicted_total; /* UINT64_MAX: not known */
    uint64_t ledger;        /* grows when an orreryd drops writes; UINT64_MAX: not known */
    bool info_due;
    bool map_due;
} SimLiveShard;

typedef struct SimShards {
    SimSurvey *survey;
    SimHub *hub;
    SimLock *lock;
    uint32_t count;
    SimLiveShard *all;
    bool is_redis;            /* Redis or Valkey, not orreryd */
    uint32_t node_timeout_ms; /* the shortest of all primaries */
    GPtrArray *notes;         /* texts: events that the user has to know */
    /* private */
    GHashTable *members; /* from the id of a node to its shard */
    GHashTable *run_ids; /* from the id of a primary, also a former one, to its last run_id */
    gint64 info_us;
    gint64 map_us;
    uint32_t turn;
} SimShards;

/* Asks each primary once. The survey must live as long. */
SimShards *sim_shards_new(SimSurvey *survey);
void sim_shards_free(SimShards *self);
SimLockResult sim_shards_lock(SimShards *self, bool take);
/* Asks what is due, without waiting. With `urgent` it looks for a failover every 50 ms. */
void sim_shards_step(SimShards *self, bool urgent);
/* Steps, and passes answers on for so long; for callers that have no loop over the hub. */
void sim_shards_wait(SimShards *self, gint64 wait_us);
/* Asks each primary now, and waits. */
void sim_shards_refresh(SimShards *self);
/* Looks for a restart in an INFO that the shard's primary has sent on any connection. */
void sim_shards_compare_run(SimShards *self, uint32_t index, const SimAnswer *info);
/* The shard of a primary or replica; -1 if it is not known. */
int sim_shards_find(const SimShards *self, const char *id);

static inline const char *
sim_shards_name(const SimShards *self, uint32_t shard)
{
    return sim_hub_name(self->hub, self->all[shard].node);
}

#endif
