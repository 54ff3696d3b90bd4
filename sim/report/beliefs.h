/* beliefs.h - a record of what each node believes about itself and its peers, for a page.
 *
 * The record only reads the nodes, so a run has the same digest with and without it. It holds
 * changes, from the scenario's 0 on. It also samples the counters of the network, and has the
 * world record its rare messages.
 *
 * Memory: the record of a node ends when its budget of bytes is used up.
 */
#ifndef SIM_BELIEFS_H
#define SIM_BELIEFS_H

#include "world.h"

typedef struct SimBeliefs SimBeliefs;

/* The record listens to the world until it is freed, which must happen before the world is. */
SimBeliefs *sim_beliefs_new(SimWorld *world);
void sim_beliefs_free(SimBeliefs *self);
/* The caller calls this after each event. */
void sim_beliefs_watch(SimBeliefs *self);
/* Adds the members "beliefs" and "traffic" to the JSON of a page. They come last, because the
 * opinions of peers get the room that is left. */
void sim_beliefs_write(const SimBeliefs *self, GString *json);

#endif
