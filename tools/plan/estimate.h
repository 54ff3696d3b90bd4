/* estimate.h - how long the moves of a plan take with each strategy. */
#ifndef SIM_PLAN_ESTIMATE_H
#define SIM_PLAN_ESTIMATE_H

#include <orrery/pace.h>
#include <stdio.h>

#include "survey.h"

typedef struct SimEstimate {
    OrrPaceWork work;
    OrrPaceSettings off_peak;
    OrrTime time_ns[ORR_PACE_STRATEGIES]; /* ORR_NEVER: more than a year */
    bool known[ORR_PACE_STRATEGIES];      /* off-peak needs a window */
} SimEstimate;

/* Estimates from the survey how much the plan moves, and its time at full speed. */
OrrPaceWork sim_estimate_work(const SimSurvey *survey, const OrrPlan *plan,
                              uint32_t concurrent);
bool sim_estimate(const SimSurvey *survey, const OrrPlan *plan, const SimOptions *options,
                  SimEstimate *estimate, GError **error);
void sim_estimate_print(const SimSurvey *survey, const SimEstimate *estimate, FILE *out);
/* "1 h 20 min", with the precision that an estimate has. Owned by the caller. */
char *sim_estimate_text(OrrTime time_ns);
/* How long the work takes from now on. Quiet hours are assumed to have just ended. */
OrrTime sim_estimate_time(const OrrPaceSettings *settings, const OrrPaceWork *work);

#endif
