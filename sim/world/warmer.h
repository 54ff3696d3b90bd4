/* warmer.h - `warm`: the simulator's host of the machine of `orrery warm` (orrery/warming.h).
 *
 * The source has an entry for each key of a fleet, the most popular first. The tool talks to
 * the consoles of the nodes (operator.h), and takes a random time to react. A killed run leaves
 * its journal, and the next `warm` of the same fleet resumes it. While that run lives, another
 * `warm` is a second run with the same entries and a journal of its own. If the cluster has
 * left all addresses that a run knows, the operator resumes it through a node that serves.
 */
#ifndef SIM_WARMER_H
#define SIM_WARMER_H

#include "world.h"

/* Client numbers from here to SIM_REBALANCER_FIRST are those of warmers. */
#define SIM_WARMER_FIRST (UINT64_C(13) << 59)

#define SIM_WARMER_MARK "1:warmed" /* Its values begin so, and no client's do. */

typedef struct SimWarmer SimWarmer;

/* Begins or resumes the run that `command`, of timeline[action], describes. */
void sim_warmer_begin(SimWorld *world, const SimSentence *command, uint32_t action,
                      OrrRng *rng);
void sim_warmer_free(gpointer warmer);
/* A node answers a warmer, and may close the connection. */
void sim_warmer_on_reply(SimWorld *world, uint64_t client, OrrBytes bytes, bool closes);
void sim_warmer_on_event(SimWorld *world, uint32_t index, uint64_t turn);
/* The tools that timeline[action] started die, wherever they are. */
void sim_warmers_kill(SimWorld *world, uint32_t action);
/* True if no tool is at work. */
bool sim_warmers_are_done(const SimWorld *world);

#endif
