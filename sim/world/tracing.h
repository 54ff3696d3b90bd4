/* tracing.h - `--trace FILE`: every event of a node and every effect, one line each; and what
 * the digest of a run is made of.
 *
 *     12.345678901 n3 received n1 control ping 312 1f0e2d3c
 *     12.345678901 n3   send n1 control pong 280 77aa01bc
 *
 * The digest is computed whether or not a file is written, from the same facts.
 */
#ifndef SIM_TRACING_H
#define SIM_TRACING_H

#include <orrery/bus.h>
#include <orrery/lww.h>

#include "world.h"

/* The scenario's 0. Lines above count from the boot of the nodes: how long they take to form a
 * cluster is not known while they do. */
void sim_tracing_begin(const SimWorld *world);
/* What type of message a frame says it is. */
OrrMessageType sim_tracing_message(const SimWorld *world, OrrBytes frame);
/* A frame of a user's program that is no message of the bus has type 0, and is called "frame".
 */
const char *sim_tracing_message_name(const SimWorld *world, unsigned type);
void sim_tracing_event(SimWorld *world, const SimHost *host, const OrrEvent *event);
void sim_tracing_effect(SimWorld *world, const SimHost *host, const OrrEffect *effect);
/* An item of an lww member has changed. It is not part of the digest. */
void sim_tracing_item(SimWorld *world, const SimHost *host, const char *name,
                      const OrrLwwChange *change);

#endif
