/* host.h - the node on a real machine: events in, effects performed, in the order of sim/world.
 *
 * driver.h delivers the events and performs the effects. This file adds what only orreryd has:
 * configuration, TLS, metrics, and a start that reads large files in steps.
 *
 * What this host does that the simulator's does not, or the other way round, is a defect.
 */
#ifndef LIVE_HOST_H
#define LIVE_HOST_H

#include <orrery/node.h>

#include "conf.h"
#include "loop.h"

typedef struct LiveHost LiveHost;

/* Binds, locks and reads the directory, boots the node. NULL: *why, owned by the caller. The
 * configuration is lent. */
LiveHost *live_host_new(LiveLoop *loop, LiveConf *conf, char **why);
void live_host_free(LiveHost *host);
/* Until a signal asks to leave: then everything that was acknowledged is synced. False: it
 * could not be; or, with *why, owned by the caller, the node found its files damaged. */
bool live_host_run(LiveHost *host, char **why);

#endif
