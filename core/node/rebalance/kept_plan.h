/* kept_plan.h - the plan that every member stores, and its bytes on disk and on the bus. */
#ifndef ORR_NODE_REBALANCE_KEPT_PLAN_H
#define ORR_NODE_REBALANCE_KEPT_PLAN_H

#include <orrery/rebalance.h>

#include "wire/bytes.h"

#include <glib.h>

/* No stamp, version, counter or time that comes from outside is larger, so sums of them do not
 * overflow. */
#define ORR_KEPT_NUMBER_MAX (UINT64_C(1) << 50)

typedef struct OrrKeptMove {
    OrrSlotRange range;
    uint16_t from; /* index into OrrKeptPlan.shards */
    uint16_t to;
} OrrKeptMove;

/* Counters of one source or of the whole plan. They only grow. */
typedef struct OrrPlanCounts {
    uint64_t keys;
    uint64_t bytes;
    uint64_t failures[ORR_REBALANCE_FAILURES];
    int64_t reason_ms; /* cluster clock */
    char reason[ORR_REBALANCE_REASON_SIZE];
} OrrPlanCounts;

typedef struct OrrKeptPlan {
    uint64_t stamp; /* the ballot of its latest change; the greater stamp wins everywhere */
    uint64_t version;
    uint64_t map;     /* orr_rebalance_map() when it was submitted */
    uint64_t request; /* a hash of the command that submitted it, to recognise a repetition */
    OrrRebalanceState state;
    bool rolls_back; /* ABORTING, ABORTED: slots that are moving stay with their source */
    uint32_t retries;
    int64_t started_ms; /* cluster clock */
    int64_t changed_ms; /* since when it has this state */
    int64_t running_ms; /* until `changed_ms` */
    int64_t paused_ms;
    uint32_t slots;
    OrrPaceSettings pace;
    /* Empty once the plan has ended. No slot is in two moves. */
    GArray *shards; /* of OrrId */
    GArray *moves;  /* of OrrKeptMove */
    /* Of OrrId: shards that this plan or an earlier one was to leave without slots, and that no
     * plan has given slots since. Release 0.2.0 drops the list. */
    GArray *drained;
    /* Set when the plan ends. */
    uint32_t slots_done;
    uint32_t slots_given_up;
    OrrPlanCounts counts;
} OrrKeptPlan;

OrrKeptPlan *orr_kept_plan_new(void);
OrrKeptPlan *orr_kept_plan_copy(const OrrKeptPlan *plan);
void orr_kept_plan_free(OrrKeptPlan *plan);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(OrrKeptPlan, orr_kept_plan_free)

void orr_kept_plan_add(OrrKeptPlan *plan, OrrSlotRange range, const OrrId *from,
                       const OrrId *to);
/* The index of a shard, or -1. O(shards). */
int orr_kept_plan_find(const OrrKeptPlan *plan, const OrrId *shard);
bool orr_kept_plan_has_drained(const OrrKeptPlan *plan, const OrrId *shard);
/* A slot that is in two moves, or -1. */
int orr_kept_plan_overlap(const OrrKeptPlan *plan);
/* As orr_pace_settings_are_valid(), with ORR_REBALANCE_P99_AUTO. */
bool orr_kept_pace_is_valid(const OrrPaceSettings *pace);

static inline const OrrId *
orr_kept_shard(const OrrKeptPlan *plan, size_t index)
{
    return &g_array_index(plan->shards, OrrId, index);
}

static inline const OrrKeptMove *
orr_kept_move(const OrrKeptPlan *plan, size_t index)
{
    return &g_array_index(plan->moves, OrrKeptMove, index);
}

/* Replaces the content of `bytes`. */
void orr_kept_plan_encode(const OrrKeptPlan *plan, GByteArray *bytes);
/* NULL: malformed. Bytes after the plan are ignored; a later release may add some. */
OrrKeptPlan *orr_kept_plan_decode(OrrBytes bytes);

/* A number of at most ORR_KEPT_NUMBER_MAX; the reader fails otherwise. */
uint64_t orr_take_kept_number(OrrReader *reader);
/* Writes at most sizeof(OrrPlanCounts) bytes. */
void orr_plan_counts_put(OrrWriter *writer, const OrrPlanCounts *counts);
OrrPlanCounts orr_plan_counts_take(OrrReader *reader);

#endif
