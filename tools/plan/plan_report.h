/* plan_report.h - a plan for people and for programs. */
#ifndef SIM_PLAN_REPORT_H
#define SIM_PLAN_REPORT_H

#include "estimate.h"

#include <stdio.h>

/* The balance before and after with bars, then the moves. `by_slots`: slots were counted. */
void sim_plan_print(const SimPlanNodes *nodes, const OrrPlan *plan, bool by_slots, FILE *out);
void sim_plan_print_hot_keys(const SimSurvey *survey, FILE *out);
/* Adds the member "warnings" to a JSON object. */
void sim_plan_json_warnings(const SimPlanNodes *nodes, GString *json);
/* One JSON object on one line. `survey` and `estimate` are NULL for files. */
void sim_plan_print_json(const SimPlanNodes *nodes, const OrrPlan *plan,
                         const SimSurvey *survey, const SimEstimate *estimate, FILE *out);

#endif
