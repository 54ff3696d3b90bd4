/* figures.h - what is known of each slot: a table, or the answer of CLUSTER SLOT-STATS.
 *
 *     slot,keys,bytes        0                  1) 1) (integer) 0 [[0,{"key-count":7}]] 0,7,812
 * key-count             2) 1) "key-count" 1,0,0                  7                        2)
 * (integer) 7
 *
 * The last three are SLOT-STATS as redis-cli prints it: into a file, on a terminal, as JSON.
 * balance/sheet.h reads the table; its columns may have any order.
 */
#ifndef SIM_PLAN_FIGURES_H
#define SIM_PLAN_FIGURES_H

#include <glib.h>
#include <orrery/plan.h>

typedef struct SimPlanFigures {
    OrrPlanSlot slots[ORR_SLOT_COUNT]; /* ORR_PLAN_UNKNOWN where nothing was read */
    bool listed[ORR_SLOT_COUNT];
    bool known[ORR_PLAN_MEASURES];
} SimPlanFigures;

SimPlanFigures *sim_plan_figures_new(void);
/* Adds `value` to a figure with the name that it has in SLOT-STATS. Other names are ignored. */
void sim_plan_figures_add(SimPlanFigures *self, uint32_t slot, const char *name,
                          uint64_t value);
/* Adds what `text` says. A mistake is a fault of the kind SIM_FAULT_DATA that begins with
 * path:line:1. A slot that is there twice is one. */
bool sim_plan_figures_read(SimPlanFigures *self, const char *path, const char *text,
                           GError **error);

#endif
