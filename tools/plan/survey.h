/* survey.h - what a plan has to know of a live cluster, asked from its nodes.
 *
 *   one node        CLUSTER NODES
 *   every primary   its own slots, INFO, and figures of the slots: CLUSTER SLOT-STATS, or
 *                   CLUSTER COUNTKEYSINSLOT where the server has no such command
 *   sampled keys    MEMORY USAGE where nobody counts bytes; DUMP, to see how fast they can move
 *
 * All commands only read. They are sent in small groups, so that clients do not wait for them.
 */
#ifndef SIM_PLAN_SURVEY_H
#define SIM_PLAN_SURVEY_H

#include "figures.h"
#include "nodes.h"
#include "remote/hub.h"

#define SIM_HOT_KEYS_MAX 5u /* that are named of one slot in each database */

typedef struct SimHotKey {
    uint16_t slot;
    char *key; /* escaped as in C */
} SimHotKey;

typedef struct SimSurvey {
    SimPlanNodes *nodes; /* with the open slots of all primaries */
    SimPlanFigures *figures;
    SimHub *hub;       /* its nodes have the numbers of `nodes` */
    GPtrArray *notes;  /* texts: what could not be learned */
    GArray *databases; /* of uint32_t, sorted: 0, and the others that have keys */
    bool unmeasured;   /* a server has refused MEMORY USAGE */
    GArray *samples;   /* of keys; private */
    uint32_t sampled;  /* keys whose size was measured */
    OrrTime trip_ns;   /* from here to a node and back */
    OrrTime key_ns;    /* to serialise a key; 0: there were too few */
    bool keeps_plans;  /* every primary has CLUSTER REBALANCE */
    GArray *hot_keys;  /* of SimHotKey, or NULL: sim_survey_hot_keys() */
} SimSurvey;

/* `by_bytes`: the size of each slot matters, not only their sum. `access` must live as long.
 * NULL: *error says which node does not answer, or what the cluster needs first. */
SimSurvey *sim_survey_new(const SimAccess *access, const char *host, uint16_t port,
                          bool by_bytes, GError **error);
/* Only the map and INFO, which cost a node next to no memory; there are no figures. */
SimSurvey *sim_survey_glance(const SimAccess *access, const char *host, uint16_t port,
                             GError **error);
void sim_survey_free(SimSurvey *survey);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(SimSurvey, sim_survey_free)

/* survey_figures.c */
bool sim_survey_figures(SimSurvey *survey, bool by_bytes, GError **error);
/* Replaces processor time and traffic, which the servers sum up since they got a slot, by those
 * of the next `span_ns`. */
bool sim_survey_measure(SimSurvey *survey, OrrTime span_ns, GError **error);
/* Asks for keys of the slots that the plan finds too hot. */
void sim_survey_hot_keys(SimSurvey *survey, const OrrPlan *plan);

#endif
