/* monitor.h - the simulator's host of `orrery monitor` (protocol/watch.h, orrery/health.h).
 *
 * The monitor is a client of the first cluster at an endpoint of its own, with the links of the
 * other clients. It knows three addresses at the start, and learns all else from answers. A
 * world has one only if an expectation speaks of alerts, or if its options ask for it.
 */
#ifndef SIM_WORLD_MONITOR_H
#define SIM_WORLD_MONITOR_H

#include <orrery/health.h>

#include "world.h"

typedef struct SimMonitor SimMonitor;

/* A round in which the monitor has told of an anomaly. */
typedef struct SimAlertRound {
    OrrTime at_ns;
    uint32_t fired;  /* alerts that began in it */
    uint32_t told;   /* notices that an alert fires, is worse or is updated */
    OrrTime news_ns; /* when the monitor found the newest anomaly that they tell of */
} SimAlertRound;

/* NULL if the world needs none. */
SimMonitor *sim_monitor_new(SimWorld *world);
void sim_monitor_free(SimMonitor *self);
SimEndpoint sim_monitor_endpoint(const SimMonitor *self);
/* The scenario's clock starts. */
void sim_monitor_begin(SimMonitor *self);
void sim_monitor_on_event(SimMonitor *self);
void sim_monitor_on_connection(SimMonitor *self, SimConnection connection,
                               SimConnectionEvent what);
void sim_monitor_on_stream(SimMonitor *self, SimConnection connection, OrrBytes bytes);

const OrrHealth *sim_monitor_health(const SimMonitor *self);
/* Of SimAlertRound, in order of time. */
const GArray *sim_monitor_rounds(const SimMonitor *self);
/* The node that an anomaly is about; NULL for the whole cluster, or an address without host. */
const SimHost *sim_monitor_host_of(const SimMonitor *self, const OrrAnomaly *anomaly);

#endif
