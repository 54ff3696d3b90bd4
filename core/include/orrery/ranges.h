/* ranges.h - what a host can see of the ranges of slots that a node moves by itself.
 *
 *     STARTING -> COPYING -> FOLLOWING -> PAUSED -> HANDING_OVER -> CLEANING -> DONE
 *         `----------`-----------`----------`-----------`-------> CLEANING -> FAILED, CANCELLED
 *
 * Source and target know a move by the same name. Each has its own view of it, which does not
 * survive a restart. Commands start a move: CLUSTER MIGRATESLOTS at the source, or CLUSTER
 * MIGRATION IMPORT at the target. Threads: as for the node.
 */
#ifndef ORRERY_RANGES_H
#define ORRERY_RANGES_H

#include <orrery/node.h>

ORR_BEGIN_DECLS

typedef enum OrrRangeState {
    ORR_RANGE_STARTING,  /* the target prepares itself and its replicas */
    ORR_RANGE_COPYING,   /* the source sends the keys, and the writes to them */
    ORR_RANGE_FOLLOWING, /* the source sends only writes; the target syncs the copy */
    ORR_RANGE_PAUSED,    /* writes to these slots wait until the target has all earlier ones */
    /* The owner changes; or a new primary finds out whether it did. Too late to cancel. */
    ORR_RANGE_HANDING_OVER,
    ORR_RANGE_CLEANING, /* the node deletes the keys that it will not serve */
    ORR_RANGE_DONE,     /* the target serves the slots */
    ORR_RANGE_FAILED,
    ORR_RANGE_CANCELLED,
} OrrRangeState;

#define ORR_RANGE_RUNNING_STATES 6u /* the states before ORR_RANGE_DONE */

typedef enum OrrRangeFailure {
    ORR_RANGE_NO_FAILURE,
    ORR_RANGE_TARGET_FULL, /* its memory or its disk */
    ORR_RANGE_TARGET_GONE, /* it does not answer, has restarted, or was replaced */
    ORR_RANGE_SOURCE_GONE, /* the same of the source */
    ORR_RANGE_CONFLICT,    /* a slot has another owner or version, or is in another move */
    ORR_RANGE_FLUSHED,     /* FLUSHALL at the source or the target */
    ORR_RANGE_UNSUPPORTED, /* by the release of a node, or by the settings; do not retry */
    ORR_RANGE_BY_OPERATOR, /* the state is ORR_RANGE_CANCELLED */
    ORR_RANGE_FAILURES,
} OrrRangeFailure;

#define ORR_RANGE_MESSAGE_SIZE 160u /* bytes, with the final NUL */

typedef struct OrrRangeView {
    OrrId name;
    bool imports; /* this node's shard is the target */
    OrrId source; /* the two primaries; none if unknown */
    OrrId target;
    const OrrSlotRange *slots; /* ascending, and not overlapping */
    size_t range_count;
    uint32_t slot_count;
    OrrRangeState state;
    OrrRangeFailure failure;
    char message[ORR_RANGE_MESSAGE_SIZE]; /* the reason of a failure; or empty */
    uint64_t keys_expected;               /* in these slots when the move began */
    uint64_t keys;                        /* copied so far */
    uint64_t bytes;                       /* of the copy; at the target, of writes too */
    uint64_t write_bytes;                 /* source: of the writes that followed */
    uint64_t pending_bytes;               /* source: not yet acknowledged by the target */
    uint32_t retries;                     /* source: pauses that were given up and repeated */
    OrrTime pause_ns; /* source: from the last pause's start until the target served */
    OrrTime state_ns[ORR_RANGE_RUNNING_STATES]; /* time in each state that was left */
    OrrTime state_since_ns;                     /* monotonic clock */
    int64_t created_ms;                         /* wall clock */
    int64_t updated_ms;                         /* the last change of the state */
    int64_t heard_ms;                           /* the last message of the other side */
} OrrRangeView;

/* Counters since the node started. All but `imports_running` count at the source only. */
typedef struct OrrRangeTotals {
    uint32_t exports_running;
    uint32_t imports_running;
    uint64_t done;
    uint64_t failed[ORR_RANGE_FAILURES];
    uint64_t slots; /* of moves that are done */
    uint64_t keys;  /* sent, also by moves that failed */
    uint64_t bytes;
    uint64_t writes_delayed; /* times that a write waited because the target was behind */
    uint64_t pauses;
    OrrTime pause_sum_ns;
    OrrTime pause_max_ns;
    OrrTime state_ns[ORR_RANGE_RUNNING_STATES];
} OrrRangeTotals;

/* A running or finished move, the newest first; NULL if `index` is too large. The view is valid
 * until the next step of the node. */
ORR_API const OrrRangeView *orr_node_range_move(const OrrNode *node, size_t index);
ORR_API OrrRangeTotals orr_node_range_totals(const OrrNode *node);
/* "copying", "handing-over", ...; "target-full", "conflict", ... Never NULL. */
ORR_API const char *orr_range_state_name(OrrRangeState state);
ORR_API const char *orr_range_failure_name(OrrRangeFailure failure);

ORR_END_DECLS

#endif
