/* planning.h - from the options of a command to a plan. */
#ifndef SIM_PLAN_PLANNING_H
#define SIM_PLAN_PLANNING_H

#include "cli/option.h"
#include "figures.h"
#include "nodes.h"
#include "survey.h"

/* Rows for the option table of a command. */
#define SIM_PLANNING_OPTIONS                                                                   \
    {"add", 0, "NODE,...", "Nodes that join, or take slots again after a drain"},              \
        {"drain", 0, "NODE,...", "Nodes that give all their slots away"},                      \
        {"weights", 0, "NODE=W,...",                                                           \
         "Parts of the load that nodes should have; by default 1"},                            \
        {"zones", 0, "NODE=ZONE,...", "Zones of nodes; slots stay in their zone if possible"}, \
        {"room", 0, "NODE=SIZE,...", "Bytes that nodes can take, such as 10GB"},               \
        {"evict", 0, NULL, "Let nodes with an eviction policy delete keys to make room"},      \
        {"by", 0, "slots|keys|bytes|load", "What to balance; by default slots"},               \
        {"measure", 0, "TIME", "--by load: count the next TIME only, not all the past"},       \
        {"threshold", 0, "PERCENT",                                                            \
         "Move nothing if all nodes are this near to their share: 5"}

/* Changes `nodes` as the options say, and plans. `missing` is what --by needs if a figure is
 * not known, such as "--loads FILE with". NULL: *error says what a person has to repair. */
OrrPlan *sim_planning_make(SimPlanNodes *nodes, const SimPlanFigures *figures,
                           const SimOptions *options, const char *missing, GError **error);
/* Asks a live cluster for what the options need; then plans for it as sim_planning_make(). */
SimSurvey *sim_planning_survey(const SimOptions *options, const SimAccess *access,
                               const char *host, uint16_t port, GError **error);
OrrPlan *sim_planning_live(SimSurvey *survey, const SimOptions *options, GError **error);
/* Calls `each` for every item of a list that may be given several times. */
bool sim_planning_each(SimPlanNodes *nodes, const SimOptions *options, const char *name,
                       bool (*each)(SimPlanNodes *, const char *, GError **), GError **error);

#endif
