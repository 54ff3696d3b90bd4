/* app_state.h - the state that only app*.c share. */
#ifndef SIM_APP_STATE_H
#define SIM_APP_STATE_H

#include "app.h"

/* One host's program. It outlives the instances. */
struct SimAppNode {
    OrrAppConfig config;
    void *instances[2]; /* The second is the replica, or NULL. */
    OrrTime deadline_ns;
    OrrTime leave_until_ns; /* virtual; 0: it was not told to leave */
    bool wants_exit;
    bool is_new;        /* OrrAppConfig.first_start of the next start */
    GArray *shown;      /* of OrrObserved: the result of the last observation */
    GHashTable *values; /* app_values.c: each name that it has ever shown */
};

/* The last call of the program, for messages. */
typedef struct SimAppCall {
    const SimHost *host;
    const char *function;
    uint64_t step;
    OrrEventType event;
    const SimHost *sender; /* of a RECEIVED event, or NULL */
    size_t size;           /* of a frame or request */
} SimAppCall;

struct SimApp {
    SimWorld *world;
    const OrrApp *table;
    SimAppNode *nodes; /* by host */
    OrrAddress *addresses;
    size_t address_count;
    OrrAppFeedback *feedback; /* of all nodes */
    OrrEffects *replica_effects;
    OrrObservations *observations[2];
    SimAppCall call;
    bool has_failed;
    bool has_crashed;
    bool is_closed;

    GPtrArray *names; /* in the order of their first appearance */
    GHashTable *name_set;
    GArray *periods;   /* of SimAppPeriod */
    uint64_t observed; /* counts observations that found a change */
    bool observes_all;

    GArray *requests; /* app_requests.c */
    SimAppTotals totals;
};

/* Calls `observe` of a node. Returns its values, or NULL if the program has failed. */
const OrrObservations *sim_app_take_values(SimHost *host);
/* The program has broken its contract in its last call. */
void sim_app_break(SimApp *self, const char *why);

void sim_app_values_init(SimApp *self);
void sim_app_values_clear(SimApp *self);
void sim_app_requests_init(SimApp *self);
void sim_app_requests_clear(SimApp *self);

#endif
