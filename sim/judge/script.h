/* script.h - scripted clients: `expect n1 answers SET k 1 -> OK, GET k -> 1`.
 *
 * A script is one pipeline on a connection of its own. Like an operator it needs no network.
 */
#ifndef SIM_SCRIPT_H
#define SIM_SCRIPT_H

#include "judge_state.h"
#include "operator.h"

/* Sends the script of the item to each of its nodes. */
void sim_script_begin(SimWorld *world, SimItem *item);
void sim_script_on_reply(SimWorld *world, uint64_t client, OrrBytes bytes);
/* Decides the items of all scripts at the end of the run. */
void sim_scripts_finish(SimWorld *world);

#endif
