/* coverage.h - which activities a hunt has seen at the same time, and which decisions.
 *
 * The record comes from the state of the simulated world, not from the drawn commands. So a
 * move that the cluster refused counts as no move.
 */
#ifndef SIM_COVERAGE_H
#define SIM_COVERAGE_H

#include "world.h"

typedef enum SimActivity {
    SIM_ACTIVITY_CUT,
    SIM_ACTIVITY_BAD_LINK,
    SIM_ACTIVITY_NODE_DOWN,
    SIM_ACTIVITY_POWER_OFF,
    SIM_ACTIVITY_STALL,
    SIM_ACTIVITY_DISK_FAULT,
    SIM_ACTIVITY_WRONG_CLOCK,
    SIM_ACTIVITY_START,
    SIM_ACTIVITY_ELECTION,
    SIM_ACTIVITY_HAND_OVER,
    SIM_ACTIVITY_FULL_COPY,
    SIM_ACTIVITY_MEMBERSHIP,
    SIM_ACTIVITY_RANGE_MOVE,
    SIM_ACTIVITY_KEY_MOVE,
    SIM_ACTIVITY_LWW,
    SIM_ACTIVITY_CHANGE,
    SIM_ACTIVITY_EXPIRY,
    SIM_ACTIVITY_EVICTION,
    SIM_ACTIVITY_WARMING,
    SIM_ACTIVITIES,
} SimActivity;

/* Two activities overlap if both occur within one such interval. */
#define SIM_COVERAGE_INTERVAL_NS (50 * ORR_NS_PER_MS)

/* Each number counts runs. */
typedef struct SimCoverage {
    uint32_t overlaps[SIM_ACTIVITIES][SIM_ACTIVITIES];
    uint32_t decisions[ORR_TRACE_KINDS];
} SimCoverage;

/* Watches one run, which it does not change. It starts as zeros. */
typedef struct SimCoverageWatch {
    SimCoverage coverage;
    OrrTime next_ns;
    uint64_t decisions[ORR_TRACE_KINDS];
    uint64_t expired;
    uint64_t evicted;
    uint64_t key_moves;
    uint64_t range_moves;
} SimCoverageWatch;

/* The caller calls this after each event. */
void sim_coverage_watch(SimCoverageWatch *self, SimWorld *world);
void sim_coverage_add(SimCoverage *sum, const SimCoverage *part);
/* With `in_full` the output has the table of all pairs, too. */
void sim_coverage_print(const SimCoverage *self, bool in_full, FILE *out);
const char *sim_activity_name(SimActivity activity);
void sim_coverage_print_json(const SimCoverage *self, FILE *out);

#endif
