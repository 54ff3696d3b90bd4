/* kept.h - talks to a cluster that keeps the plan itself (CLUSTER REBALANCE of orreryd). If a
 * node does not answer, the next one is asked. */
#ifndef SIM_REBALANCE_KEPT_H
#define SIM_REBALANCE_KEPT_H

#include <orrery/rebalance.h>

#include "plan/survey.h"

typedef struct SimKept SimKept;

/* `access` must live as long. */
SimKept *sim_kept_new(const SimAccess *access, const char *host, uint16_t port);
void sim_kept_free(SimKept *kept);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(SimKept, sim_kept_free)

/* False: *error is SIM_FAULT_IO if no node answers, or SIM_FAULT_USAGE if the server keeps no
 * plans. */
bool sim_kept_status(SimKept *kept, OrrRebalanceView *view, GError **error);
/* Sends a command that may be repeated: `words` must have VERSION. False: *error is
 * SIM_FAULT_IO, or SIM_FAULT_DATA if the cluster refuses. */
bool sim_kept_order(SimKept *kept, char *const *words, GError **error);
/* The next question goes to another node. */
void sim_kept_turn(SimKept *kept);

#endif
