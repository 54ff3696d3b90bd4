/* gauge.h - what moving slots costs a simulated processor, and what its host measures.
 *
 *     keys that a step copied --> busy processor --> requests wait --> ORR_EVENT_MEASURED
 *                  ^                                                          |
 *                  `----------------- the pace of the plan <------------------'
 *
 * A host has a gauge only in scenarios that rebalance, so that others do not pay for it.
 */
#ifndef SIM_GAUGE_H
#define SIM_GAUGE_H

#include "world.h"

/* Assumed costs, in the same scale as those of world_node.c: copying a key out or in costs a
 * quarter of a request, which also has to be read and answered. */
#define SIM_COST_REQUEST_NS INT64_C(40000)
#define SIM_COST_COPIED_KEY_NS INT64_C(10000)
#define SIM_COST_COPIED_BYTE_NS INT64_C(2)

SimGauge *sim_gauge_new(void);
void sim_gauge_free(SimGauge *self);

/* The host has a new node. This one is for every host: it gives the node a stopwatch by which
 * each command takes what the processor charges for a request. */
void sim_gauge_on_boot(SimHost *host);
/* The others are only for hosts with a gauge. */
void sim_gauge_on_arrival(SimHost *host, const OrrEvent *event);
/* The node has handled an event that costs `cost_ns`. Keeps the processor busy for the keys
 * that the step copied. */
void sim_gauge_on_step(SimHost *host, const OrrEvent *event, OrrTime cost_ns);
/* The node's deadline has come. True: it waits for the processor, behind the requests that have
 * arrived, as in the server's loop. Otherwise a node could copy any amount in no time. */
bool sim_gauge_queues_deadline(SimHost *host);
/* Tells the node what was measured since the last call. */
void sim_gauge_report(SimHost *host);
/* Drops it instead. */
void sim_gauge_forget(SimHost *host);

#endif
