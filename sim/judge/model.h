/* model.h - a model of the data: `the data model explains every answer and the final data`.
 *
 * The model sees each command at the moment at which a node executes it (node/clients/tap.h),
 * and reads the keys of the command from that node before and after. It asks three questions:
 *
 *     writes so far --- 1 ---> data found --- 2 ---> answer, data after --- 3 ---> client
 *
 *   1. Do the writes so far explain the data that the node has? The same is asked of every key
 *      at the end. model_async.c and model_lww.c answer; model_loss.c knows what may be lost.
 *   2. Do the answer and the new data follow from the data found? model_command.c executes the
 *      command in its own way.
 *   3. Does the client get the answer that the node gave?
 *
 * docs/model.md has the rules. The model uses no command, merge or expiry code of the core.
 * Memory: about 500 bytes for each write. Threads: one at a time.
 */
#ifndef SIM_MODEL_H
#define SIM_MODEL_H

#include "world.h"

#include <orrery/lww.h>

typedef struct SimModel SimModel;

SimModel *sim_model_new(SimWorld *world);
void sim_model_free(SimModel *model);

/* The functions below do nothing in a world without a model. */

/* The host has a new node, which has not been stepped yet. */
void sim_model_on_boot(SimHost *host);
void sim_model_on_step(SimHost *host);
void sim_model_on_change(SimHost *host);
/* The process ends now; its node still exists. */
void sim_model_on_death(SimHost *host);
void sim_model_on_new_id(SimHost *host);
void sim_model_on_trace(SimHost *host, const OrrTrace *trace);
void sim_model_on_second(SimWorld *world);
/* The node has added this entry to its list of conflicts. */
void sim_model_on_conflict(SimHost *host, const OrrConflict *conflict);
void sim_model_on_request(SimWorld *world, size_t op, const OrrBytes *args, size_t arg_count);
/* A client has got this reply over a connection to the operation at `op` in the history. The
 * reply is empty if the client has kept only a part of it. */
void sim_model_on_answer(SimWorld *world, size_t op, SimConnection connection, OrrBytes reply);
/* Judges the final data. */
void sim_model_finish(SimWorld *world);

#endif
