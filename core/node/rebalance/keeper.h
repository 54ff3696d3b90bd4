/* keeper.h - how the cluster keeps a plan and carries it out. Private to rebalance/ and its
 * command.
 *
 * The plan is a part of the cluster map. Any node proposes orders (ORR_MAP_PLAN), the kind of
 * coordination applies them one at a time, and every member stores the result. A new plan takes
 * two changes: nothing moves while it is STARTING, and only the second change lets it run.
 *
 * No node coordinates the work. The primary of each source moves its own slots, and the slot
 * map tells a successor which are left. Reports only serve counters, feedback and the end.
 *
 *   rebalance.c  the part of the node: life, a decided plan, messages, deadline
 *   order.c      the effect of each order on a plan
 *   progress.c   slots that are left, reports, the view
 *   source.c     a source moves its slots at the pace, and retries
 *   load.c       latency of clients, quiet hours
 */
#ifndef ORR_NODE_REBALANCE_KEEPER_H
#define ORR_NODE_REBALANCE_KEEPER_H

#include "node/base/slot_set.h"
#include "node/internal.h"
#include "node/rebalance/kept_plan.h"
#include "node/rebalance/rebalance.h"

#define ORR_IDLE_SAMPLES 8u

typedef enum OrrOrderKind {
    ORR_ORDER_START,
    ORR_ORDER_PAUSE,
    ORR_ORDER_RESUME,
    ORR_ORDER_ABORT,
    ORR_ORDER_PACE,
    ORR_ORDER_CONFIRM, /* a node's own: the node that started the plan has not confirmed it */
    ORR_ORDER_END,     /* a node's own: nothing is left to do */
} OrrOrderKind;

/* A requested change of the plan. Applying it twice has the effect of applying it once. */
typedef struct OrrOrder {
    OrrOrderKind kind;
    uint64_t version;   /* of the plan that it is meant for; 0: the present one, or the next */
    OrrKeptPlan *draft; /* START: the plan; PACE: its `pace`; ABORT: its `rolls_back` */
    bool written;       /* a plan with its effect has left this node */
} OrrOrder;

/* The latest word of a shard's primary. */
typedef struct OrrPlanReport {
    OrrRebalanceState state; /* of the plan, as that node knows it */
    OrrRebalanceWait waiting;
    uint32_t left;
    uint32_t moving;
    uint32_t given_up;
    uint32_t level;
    uint32_t load_ppm;
    OrrTime p99_ns;
    OrrTime idle_ns; /* its p99 while nothing moves; 0: not known */
    uint64_t keys_left;
} OrrPlanReport;

/* One shard of the plan. */
typedef struct OrrPlanRow {
    bool gives;    /* it is the source of a move */
    uint32_t left; /* slots that it still has to give, by this node's slot map */
    OrrTime heard_at;
    OrrPlanReport report;
    OrrPlanCounts counts;
    /* This node's moves to that shard. */
    uint32_t owed;     /* slots */
    uint32_t failures; /* in a row */
    OrrTime again_at;
    uint32_t slots_max; /* in a batch, since the target was full; 0: no limit */
} OrrPlanRow;

typedef struct OrrPlanProgress {
    OrrPlanRow *rows; /* one for each shard of the plan */
    OrrPlanRow *own;  /* NULL: this node's shard takes no part */
    OrrId counted_shard;
    uint64_t counted_change; /* orr_slotmap_change() + 1 at the last count; 0: count again */
    uint32_t done;
    uint32_t elsewhere; /* slots that belong to neither source nor target */
    OrrTime report_at;
    OrrTime advanced_at;
    OrrTime sampled_at; /* when the next three were taken */
    uint64_t keys;
    uint64_t bytes;
    uint32_t slots;
    uint64_t keys_per_s;
    uint64_t bytes_per_s;
    uint64_t work_per_s; /* in keys, with ORR_PACE_SLOT_KEYS for a slot; smoothed */
    uint64_t own_keys;   /* in the slots that this node's shard still has to give */
} OrrPlanProgress;

typedef struct OrrPlanSource {
    OrrPace *pace;        /* NULL: this node does not work as a source */
    uint64_t paced_stamp; /* of the plan whose settings `pace` has; 0: set them again */
    uint32_t sharers;     /* sources among which rates and slots are divided */
    OrrTime adjusted_at;
    OrrRebalanceWait waiting;
    /* The move under way, if `slots` is not 0. */
    OrrId move;
    uint16_t target;
    uint32_t slots;
    uint64_t keys; /* of it that are counted already */
    uint64_t bytes;
} OrrPlanSource;

typedef struct OrrPlanLoad {
    OrrTime measured_at;
    OrrTime p99_ns;
    uint32_t load_ppm;
    OrrTime idle_ns[ORR_IDLE_SAMPLES]; /* a ring */
    uint64_t idle_count;
    uint64_t commands; /* the node's counter at `sampled_at` */
    OrrPaceHours hours;
} OrrPlanLoad;

typedef struct OrrRebalance {
    OrrTime due_at;     /* the next call of settle has work then */
    OrrTime sampled_at; /* for quiet hours */
    OrrPlanSource source;
    OrrKeptPlan *plan; /* never NULL; its state is NONE at first */
    GByteArray *encoded;
    OrrTime behind_until; /* a peer has a newer plan: no move begins before it has come */
    OrrTime tend_at;      /* when this node gives its own order; ORR_NEVER: none is needed */
    OrrPlanProgress progress;
    OrrPlanLoad load;
    /* Slots that recent plans send to other shards. A cache does not ask for them again. */
    OrrSlotSet sent_away;
} OrrRebalance;

/* Settle runs at that time or earlier. */
static inline void
orr_rebalance_wake(OrrNode *node, OrrTime at)
{
    node->rebalance->due_at = MIN(node->rebalance->due_at, at);
}

static inline uint64_t
orr_rebalance_map(const OrrNode *node)
{
    return orr_slotmap_digest(node->context.slotmap) >> 1 | 1;
}

static inline int64_t
orr_rebalance_now_ms(const OrrNode *node)
{
    return MAX(node->context.cluster_ms, 0);
}

/* rebalance.c */
/* Sends nothing to this node itself, or to a member that cannot read it. */
void orr_plan_send(OrrNode *node, const OrrMember *to, OrrMessageType type, const OrrMove *move,
                   OrrEffects *out);

/* order.c */
/* The plan after the order, for the caller to own. NULL: nothing changes, and `*error` says why
 * unless there was nothing to do. */
OrrKeptPlan *orr_order_apply(OrrNode *node, OrrOrder *order, char **error);

/* progress.c */
/* Forgets all rows, and makes those of the present plan. */
void orr_progress_renew(OrrNode *node);
/* Brings the rows up to date with the slot map. */
void orr_progress_count(OrrNode *node);
void orr_progress_work(OrrNode *node, OrrEffects *out);
void orr_progress_on_report(OrrNode *node, const OrrMember *peer, const OrrMove *move,
                            OrrEffects *out);
/* True if the shard's primary has reported lately. */
bool orr_progress_hears(const OrrNode *node, const OrrPlanRow *row);
/* True if no source will move another slot. */
bool orr_progress_is_over(const OrrNode *node);
/* True if slots are left at a shard whose members are all forgotten. */
bool orr_progress_has_forgotten_source(const OrrNode *node);
OrrPlanCounts orr_progress_counts(const OrrNode *node);

/* source.c */
/* True if the move under way has news. */
bool orr_source_has_news(const OrrNode *node);
void orr_source_work(OrrNode *node);
/* Cancels the move under way, and forgets the pace. */
void orr_source_stop(OrrNode *node);
void orr_source_report(const OrrNode *node, OrrPlanReport *report);

/* load.c */
void orr_load_report(const OrrNode *node, OrrPlanReport *report);
/* Takes the hours from the disk or from the primary. False: malformed. */
bool orr_load_take_hours(OrrNode *node, OrrBytes bytes);
void orr_load_on_hours(OrrNode *node, const OrrMember *peer, const OrrMove *move,
                       OrrEffects *out);

#endif
