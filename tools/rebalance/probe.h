/* probe.h - what clients feel: a small command to each node that takes part, 100 times a
 * second, and how busy the nodes are.
 *
 * Every second there is a new measurement: the p99 of these commands, and the load of the
 * busiest node. */
#ifndef SIM_REBALANCE_PROBE_H
#define SIM_REBALANCE_PROBE_H

#include "remote/hub.h"

typedef struct SimProbe SimProbe;

SimProbe *sim_probe_new(SimHub *hub);
void sim_probe_free(SimProbe *probe);
/* From now on this node takes part. */
void sim_probe_add(SimProbe *probe, uint32_t node);
/* Asks what is due. */
void sim_probe_step(SimProbe *probe);
/* When it wants the next step; monotonic. */
gint64 sim_probe_deadline_us(const SimProbe *probe);
/* True once after each second: `*p99_ns` and `*load_ppm`, which may be ORR_PACE_UNKNOWN. */
bool sim_probe_take(SimProbe *probe, OrrTime *p99_ns, uint32_t *load_ppm);
/* The current latency of clients: the worst of two seconds. The probe is as new afterwards. */
OrrTime sim_probe_idle(SimProbe *probe);

#endif
