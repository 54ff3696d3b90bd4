/* mover.h - `migrate slots`: the simulator's host of the machine with which `orrery rebalance`
 * moves a slot key by key (rebalance/slot_move.h).
 *
 * The host sends the machine's commands to the consoles of the two primaries (operator.h), one
 * slot after the other. After a failure it finds the present primaries and starts the machine
 * again, without a limit.
 */
#ifndef SIM_MOVER_H
#define SIM_MOVER_H

#include "world.h"

#define SIM_MOVER_FIRST (UINT64_C(3) << 61) /* client numbers from here on are movers' */
#define SIM_MOVER_STEP ORR_MESSAGE_TYPES    /* the type of a step among the move messages */

typedef struct SimMover SimMover;

/* Begins to move slots first to last from one shard to the other, for timeline[action]. */
void sim_mover_begin(SimWorld *world, uint32_t action, uint16_t first, uint16_t last,
                     uint32_t from_shard, uint32_t to_shard, bool omits_migrating);
void sim_mover_free(SimMover *mover);
/* A node answers a mover. */
void sim_mover_on_reply(SimWorld *world, uint64_t client, OrrBytes bytes);
/* A process ended, and its host says so: whoever waits for its answer waits no longer. */
void sim_movers_on_death(SimWorld *world, const SimHost *host);
/* Its turn: the answer is read, or has not come. */
void sim_mover_on_event(SimWorld *world, uint32_t index, uint64_t turn);
/* The tools that timeline[action] started die, wherever they are. */
void sim_movers_kill(SimWorld *world, uint32_t action);
/* True if no tool is at work. */
bool sim_movers_are_done(const SimWorld *world);
/* True if a tool that is still at work has given the slot to its target in the last 200 ms. */
bool sim_movers_just_assigned(const SimWorld *world, uint16_t slot);
/* True if a move had to repeat a step, and ended well. */
bool sim_movers_resumed(const SimWorld *world);
/* Slots that movers have moved so far. */
uint64_t sim_movers_moved(const SimWorld *world);

#endif
