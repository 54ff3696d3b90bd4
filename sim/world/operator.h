/* operator.h - administrators: any command at any instant, at the console of a node.
 *
 * An operator needs no network: he is a client that the node's own host connects, so he reaches
 * a node that is cut off, too. The answer is told in the story.
 */
#ifndef SIM_OPERATOR_H
#define SIM_OPERATOR_H

#include "world.h"

#define SIM_OPERATOR_FIRST (UINT64_C(1) << 62) /* client numbers from here on are operators */
/* Client numbers from here on are scripts; they lie within those of operators. */
#define SIM_SCRIPT_FIRST (UINT64_C(5) << 60)

/* Sends the words, as RESP, to the node.
 * Words that name a node of the scenario become its id. */
void sim_operator_send(SimWorld *world, SimHost *host, const char *const *words, size_t count);
/* The same for a line as one would type it; `name`s of nodes become ids. */
void sim_operator_send_line(SimWorld *world, SimHost *host, const char *line);
/* The node is told to forget those of its members that now run under another id. */
void sim_operator_forget_old_ids(SimWorld *world, SimHost *host, bool as_lost);
/* The node is told to take the slots of the shards of which it knows no member any more. */
void sim_operator_adopt_slots(SimWorld *world, SimHost *host);
/* A node answers operator number `client`. */
void sim_operator_on_reply(SimWorld *world, SimHost *host, uint64_t client, OrrBytes bytes);

/* What became of one command. */
typedef struct SimOrder {
    uint32_t host;
    uint32_t action; /* of the timeline, or SIM_NONE */
    OrrTime at_ns;
    bool answered; /* or refused */
    bool refused;
    uint8_t reason; /* as sim_refusal_of() says; 0: no node ran there */
} SimOrder;
size_t sim_operator_order_count(const SimWorld *world);
const SimOrder *sim_operator_order(const SimWorld *world, size_t index);

#endif
