/* rebalancer.h - `rebalance` and `drain`: an operator's tool that gives plans to the cluster.
 *
 *     CLUSTER SLOT-STATS --> (for load: wait, and again) --> orr_plan_new()
 *                                                        --> CLUSTER REBALANCE START
 *
 * As `orrery rebalance`, the tool only plans; the nodes keep the plan and move the slots. It
 * talks to the consoles of nodes (operator.h). If a node does not answer or has no majority,
 * the tool repeats its command at the next one. If the slot map has changed, it plans anew.
 */
#ifndef SIM_REBALANCER_H
#define SIM_REBALANCER_H

#include "resolve.h"

#define SIM_REBALANCER_FIRST (UINT64_C(7) << 60) /* client numbers from here on are its */

/* The scenario's clock starts. Only for a world with a record of movement, as all that follow.
 */
void sim_rebalancers_begin(SimWorld *world);
/* Starts a tool for a command of timeline[action]. `who` are the nodes to drain, or NULL. */
void sim_rebalancer_begin(SimWorld *world, const SimSentence *command, uint32_t action,
                          const SimSet *who, OrrRng *rng);
/* The `for` of a pause is over. */
void sim_rebalancer_resume(SimWorld *world, const SimSentence *pause, uint32_t action,
                           OrrRng *rng);
void sim_rebalancer_free(gpointer rebalancer);
void sim_rebalancer_on_reply(SimWorld *world, uint64_t client, OrrBytes bytes, bool more);
void sim_rebalancer_on_event(SimWorld *world, uint32_t index, uint64_t turn);

/* A command has been neither accepted nor refused yet. */
bool sim_rebalancers_are_busy(const SimWorld *world);

#define SIM_LOAD_NS (2 * ORR_NS_PER_S) /* between the two readings of the load */

/* The command plans by load, so nodes need the setting `slot-stats`. */
bool sim_rebalancer_needs_load(const SimSentence *command);
/* The running primary of a shard with the greatest epoch; or NULL. */
SimHost *sim_rebalancer_primary(SimWorld *world, uint32_t shard);

#endif
