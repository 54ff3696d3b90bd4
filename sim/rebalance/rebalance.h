/* rebalance.h - carries out a plan: what begins when, what is tried again, and what became of
 * it.
 *
 *     ranges --> waiting --> moves, as many as the pace allows --> done
 *                   ^                   |
 *                   `--- after a while -+-- failed
 *
 * A node is never the source of one move and the target of another at the same time: servers
 * that block during MIGRATE would wait for each other.
 */
#ifndef SIM_REBALANCE_REBALANCE_H
#define SIM_REBALANCE_REBALANCE_H

#include <orrery/pace.h>

#include "mover.h"
#include "probe.h"

#define SIM_REBALANCE_RETRIES 10u /* in a row: about two minutes */
#define SIM_WAITS_FOR_WINDOW "waits for the next window"
#define SIM_WAITS_FOR_LEARNING "learns the quiet hours, for up to a day"

typedef struct SimRebalanceFigures {
    uint64_t version; /* of a plan that the cluster keeps; or 0 */
    uint32_t slots;   /* all */
    uint32_t slots_done;
    uint32_t slots_given_up;
    uint64_t keys;
    uint64_t bytes;
    uint64_t keys_per_s;    /* at present; only with `version` */
    int64_t left_ms;        /* the same; 0: not known */
    uint64_t keys_expected; /* only without `version` */
    const char *waiting;    /* why nothing moves; or NULL */
    uint32_t retries;
    uint32_t failures[SIM_FAILURES];
    char *last_reason; /* or NULL */
    OrrTime p99_ns;    /* of the last second; 0: not measured yet */
    gint64 begun_us;
} SimRebalanceFigures;

typedef struct SimRebalance SimRebalance;

/* The survey must live as long. */
SimRebalance *sim_rebalance_new(SimSurvey *survey, const SimMover *mover,
                                const OrrPaceSettings *settings, uint32_t retries);
void sim_rebalance_free(SimRebalance *run);
/* Slots to move, after those that were added before. */
void sim_rebalance_add(SimRebalance *run, const SimMoveRange *range);
/* A move that is under way already; the run owns it from now on. */
void sim_rebalance_adopt(SimRebalance *run, SimMove *move);
/* Measures for two seconds what clients feel now, and sets the latency that they may feel while
 * slots move. */
void sim_rebalance_set_goal(SimRebalance *run);
/* Waits until something happens, but not for long. False: there is nothing left to do. */
bool sim_rebalance_step(SimRebalance *run);
/* Lets moves that have begun end, and begins no others. */
void sim_rebalance_stop(SimRebalance *run);
/* Slots that are moving now. */
uint32_t sim_rebalance_moving(const SimRebalance *run);
/* Their numbers, such as "5 17 100-200"; owned by the caller. */
char *sim_rebalance_moving_text(const SimRebalance *run);
const SimRebalanceFigures *sim_rebalance_figures(const SimRebalance *run);

#endif
