/* lock.h - admits one run at a time to a cluster, without storing anything there.
 *
 * A run names one connection to each primary (CLIENT SETNAME), and then looks for the names of
 * other runs (CLIENT LIST). Of two runs, at least one sees the other and gives way. The names
 * of a killed run vanish with its connections. A run that is frozen or cut off stops by itself
 * before the others disregard its idle connections.
 */
#ifndef SIM_REBALANCE_LOCK_H
#define SIM_REBALANCE_LOCK_H

#include "remote/hub.h"

#define SIM_LOCK_LEASE_S 20 /* without a renewal at any node: the holder stops */
#define SIM_LOCK_IDLE_S 30  /* without a command: the others disregard the holder */

typedef struct SimLock SimLock;

typedef enum SimLockResult {
    SIM_LOCK_FREE,
    SIM_LOCK_TAKEN,   /* by another run */
    SIM_LOCK_UNKNOWN, /* A node does not answer, or refuses the commands. */
} SimLockResult;

SimLock *sim_lock_new(SimHub *hub);
void sim_lock_free(SimLock *self);
/* Looks for another run at these nodes of the hub (uint32_t). With `take`, the caller holds the
 * lock after the result FREE. */
SimLockResult sim_lock_try(SimLock *self, const GArray *nodes, bool take);
/* Describes the other run, or the error. */
const char *sim_lock_reason(const SimLock *self);
/* Renews a held lock at one node, without waiting. Call it about once a second for each. */
void sim_lock_renew(SimLock *self, uint32_t node);
void sim_lock_release(SimLock *self);
/* True if the lock was held, and another run may have it now. */
bool sim_lock_is_lost(SimLock *self);

#endif
