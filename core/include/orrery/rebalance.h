/* rebalance.h - a plan that the cluster keeps and carries out: how to submit and watch it.
 *
 *     plan.h, pace.h --> orr_rebalance_start_words() --> CLUSTER REBALANCE START ... any node
 *
 *     starting --> running <--> paused
 *        |          |  |          |
 *        |          |  `-> aborting --> aborted
 *        `-> failed <--+--> done
 *
 * Every member stores the plan. The primary of each source shard moves its own slots, so no
 * node is needed for the others to go on. A command that changes the plan is answered when a
 * majority of the voters has the change on disk. CLUSTER HELP lists the commands.
 *
 * Memory: lists of words are allocated. Threads: any; a node by one at a time.
 */
#ifndef ORRERY_REBALANCE_H
#define ORRERY_REBALANCE_H

#include <orrery/node.h>
#include <orrery/pace.h>
#include <orrery/plan.h>

ORR_BEGIN_DECLS

#define ORR_REBALANCE_SLOTS 1024u  /* default of concurrent slots in the whole cluster */
#define ORR_REBALANCE_RETRIES 100u /* default of failures in a row, for a source and target */
#define ORR_REBALANCE_REASON_SIZE 160u
/* As OrrPaceSettings.p99_max_ns: each node derives its target from the p99 that it had while
 * nothing moved, by orr_pace_target(). */
#define ORR_REBALANCE_P99_AUTO INT64_C(-1)

/* The defaults of a strategy in a cluster. Rates and slots are those of all sources
 * together. */
ORR_API OrrPaceSettings orr_rebalance_pace(OrrPaceStrategy strategy);

typedef struct OrrRebalanceStart {
    /* The next two protect against a request that arrives late. Take them from the status
     * before reading the slot map. 0: not checked. */
    uint64_t version;           /* OrrRebalanceView.version + 1 */
    uint64_t map;               /* OrrRebalanceView.map */
    const OrrPlanShard *shards; /* input of the plan; an id names a shard or any member of it */
    const OrrPlan *plan;        /* moves of slots without an owner are left out */
    const OrrPaceSettings *pace;
    uint32_t retries; /* 0: ORR_REBALANCE_RETRIES */
} OrrRebalanceStart;

/* The words of CLUSTER REBALANCE START and of CLUSTER REBALANCE PACE, from "CLUSTER" on, with
 * NULL after the last. Free them with orr_rebalance_words_free(). */
ORR_API char **orr_rebalance_start_words(const OrrRebalanceStart *start);
ORR_API char **orr_rebalance_pace_words(const OrrPaceSettings *pace);
ORR_API void orr_rebalance_words_free(char **words);

typedef enum OrrRebalanceState {
    ORR_REBALANCE_NONE,     /* the cluster has never had a plan */
    ORR_REBALANCE_STARTING, /* not yet confirmed by a majority; nothing moves */
    ORR_REBALANCE_RUNNING,
    ORR_REBALANCE_PAUSED,   /* slots that are moving finish; no others begin */
    ORR_REBALANCE_ABORTING, /* slots that are moving finish or roll back */
    ORR_REBALANCE_DONE,
    ORR_REBALANCE_ABORTED,
    ORR_REBALANCE_FAILED, /* the plan has ended, and some slots are not at their target */
    ORR_REBALANCE_STATES,
} OrrRebalanceState;

typedef enum OrrRebalanceFailure {
    ORR_REBALANCE_TARGET_FULL,
    ORR_REBALANCE_TARGET_GONE,
    ORR_REBALANCE_CONFLICT, /* an epoch or the version of a slot changed during the move */
    ORR_REBALANCE_OTHER,
    ORR_REBALANCE_FAILURES,
} OrrRebalanceFailure;

/* Why no slot of a running plan is moving. */
typedef enum OrrRebalanceWait {
    ORR_REBALANCE_NO_WAIT,
    ORR_REBALANCE_FOR_WINDOW,
    ORR_REBALANCE_FOR_LEARNING, /* quiet hours are known after a day of measurements */
    ORR_REBALANCE_FOR_RETRY,
    ORR_REBALANCE_FOR_SOURCE, /* a source shard has no primary that works on the plan */
    ORR_REBALANCE_WAITS,
} OrrRebalanceWait;

/* The names in CLUSTER REBALANCE STATUS: "running", "target_full", "window". Never NULL. */
ORR_API const char *orr_rebalance_state_name(OrrRebalanceState state);
ORR_API const char *orr_rebalance_failure_name(OrrRebalanceFailure failure);
ORR_API const char *orr_rebalance_wait_name(OrrRebalanceWait wait);

static inline bool
orr_rebalance_is_active(OrrRebalanceState state)
{
    return state >= ORR_REBALANCE_STARTING && state <= ORR_REBALANCE_ABORTING;
}

/* The latest plan of the whole cluster, as one node knows it. Counters begin at 0 with each
 * plan. */
typedef struct OrrRebalanceView {
    uint64_t version; /* 1 for the first plan of a cluster */
    uint64_t map;     /* a digest of this node's slot map now; 1 to INT64_MAX */
    OrrRebalanceState state;
    OrrPaceStrategy strategy;
    OrrRebalanceWait waiting;
    uint32_t slots;
    uint32_t slots_done;
    uint32_t slots_moving;
    uint32_t slots_given_up; /* too many failures, or moved elsewhere by an operator */
    uint64_t keys;           /* copied, also by attempts that failed */
    uint64_t bytes;
    uint64_t keys_per_s;
    uint64_t bytes_per_s;
    uint64_t retries; /* the sum of `failures` */
    uint64_t failures[ORR_REBALANCE_FAILURES];
    char last_reason[ORR_REBALANCE_REASON_SIZE];
    OrrTime p99_ns;     /* of clients, at the slowest node that takes part; 0: not measured */
    uint32_t load_ppm;  /* of this node alone, from ORR_EVENT_MEASURED */
    uint32_t level;     /* rate of the slowest source: 1 to ORR_PACE_STEPS; 0: none works */
    int64_t started_ms; /* wall clock */
    int64_t running_ms; /* time in that state */
    int64_t paused_ms;
    /* Time since a key or slot last moved, while the plan runs and waits for no window. */
    int64_t stalled_ms;
    int64_t left_ms; /* until the end, at the rate of the last seconds; 0: not known */
} OrrRebalanceView;

/* O(shards of the plan). */
ORR_API void orr_node_rebalance_view(const OrrNode *node, OrrRebalanceView *view);

ORR_END_DECLS

#endif
