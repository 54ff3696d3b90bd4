/* app.h - a user's program (orrery/app.h) in the place of an OrrNode.
 *
 *     world_node.c --event--> app.c --guard.h--> instance --effects--> world_effects.c
 *                               |           `--> replica, whose results are only compared
 *                               `--> app_values.c --changes--> listener
 *
 * Processor, network, disk, clock and faults are the same for both. If the program crashes, is
 * not deterministic or breaks its contract, the listener hears of it, the program is not called
 * again, and the run ends.
 */
#ifndef SIM_APP_H
#define SIM_APP_H

#include <orrery/app.h>

#include "world.h"

/* The first nodes run a second instance. With all nodes, a large cluster would take twice the
 * memory and show nothing more. */
#define SIM_APP_REPLICAS_MAX 16u
#define SIM_APP_NAMES_MAX 65536u /* different names of values in one run */
#define SIM_APP_ANSWER_MAX 4096u /* bytes of an answer that are kept */

/* ------- app.c: the instances */

/* Returns NULL if the scenario is for the cache. */
SimApp *sim_app_new(SimWorld *world);
void sim_app_free(SimApp *app);
/* Creates the instance, and sets SimHost.app. */
void sim_app_start(SimHost *host);
/* Destroys the instance, if the host has one. */
void sim_app_stop(SimHost *host);
/* The node has lost its disk, so no later start is its first. */
void sim_app_on_wiped(SimHost *host);
/* Destroys all instances at the end of the run. Their values stay. */
void sim_app_close(SimWorld *world);
OrrStatus sim_app_step(SimHost *host, OrrNow now, const OrrEvent *event, OrrEffects *out);
/* The effects of the step are performed. The process may end here. */
void sim_app_after_step(SimHost *host, const OrrEvent *event, OrrStatus status);
OrrTime sim_app_deadline(const SimHost *host);
/* True while a process that was told to leave wants to run on. */
bool sim_app_is_leaving(const SimHost *host);
/* The node's deadline stays in the past. */
void sim_app_on_spin(SimWorld *world, SimHost *host);
bool sim_app_has_failed(const SimWorld *world);
/* True if a node has asked for the scenario's option at `index`. */
bool sim_app_has_read_option(const SimWorld *world, size_t index);

/* ------- app_values.c: the values that nodes show */

/* A node had a value for this time. */
typedef struct SimAppPeriod {
    const char *name;
    uint32_t host;
    OrrTime from_ns;
    OrrTime to_ns; /* ORR_NEVER: it still has it */
} SimAppPeriod;

/* Asks a running node for its values, and tells the listener of changes. A node that does not
 * run shows nothing. */
void sim_app_observe(SimHost *host);
/* Does that for all nodes, because a value may change with time alone. */
void sim_app_observe_all(SimWorld *world);
/* Returns the value as it was observed last, or NULL if the node does not show it. */
const OrrObserved *sim_app_value(const SimHost *host, const char *name);
/* True if the node has a value whose name matches `pattern`. */
bool sim_app_has(const SimHost *host, const char *pattern);
/* Returns the names that nodes have shown and that match `pattern`, in the order of their first
 * appearance. The caller owns the array; the texts are the world's. */
GPtrArray *sim_app_names(const SimWorld *world, const char *pattern);
/* Returns the SimAppPeriod of all values, in the order of their beginnings. */
const GArray *sim_app_periods(const SimWorld *world);
/* Writes a number, or a text in quotes. */
void sim_app_format(const OrrObserved *value, char *text, size_t size);

/* ------- app_requests.c: clients */

typedef struct SimAppTotals {
    uint64_t requests;
    uint64_t answers;
} SimAppTotals;

/* Connects a client, which sends `line`. Unless `script` is 0, the listener gets the answer
 * with that number. */
void sim_app_request(SimHost *host, const char *line, uint64_t script);
/* Takes a REPLY for a client from SIM_OPERATOR_FIRST on. */
void sim_app_on_reply(SimHost *host, const OrrEffect *effect);
SimAppTotals sim_app_totals(const SimWorld *world);

#endif
