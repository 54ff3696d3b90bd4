/* warnings.h - why a plan misses its goal, leaves a node out, or costs keys. */
#ifndef SIM_PLAN_WARNINGS_H
#define SIM_PLAN_WARNINGS_H

#include "nodes.h"

/* Replaces `nodes->warnings` by those about a plan that was made from `input`. */
void sim_plan_warn(SimPlanNodes *nodes, const OrrPlanInput *input, const OrrPlan *plan);
/* True if a warning says that a node ends with another load than it should have. */
bool sim_plan_misses_goal(const SimPlanNodes *nodes);

#endif
