/* hub.h - connections to all nodes of a cluster, and who asked what.
 *
 *     sim_hub_ask(node 3, question, function) --> connection of node 3 --> function(answer)
 *     sim_hub_ask(node 7, question, function) --> connection of node 7 --> function(answer)
 *
 * Connections are opened when they are needed. Each node has several lanes, so that a question
 * need not wait for the answer to a slow one. If a connection fails, each function that waits
 * for it is called with the reason, and the next question opens another one.
 *
 * Threads: one. The functions are called by sim_hub_wait() only.
 */
#ifndef SIM_REMOTE_HUB_H
#define SIM_REMOTE_HUB_H

#include "link.h"

#define SIM_HUB_LANES 5u

typedef struct SimHub SimHub;

/* `answer` may be an error of the server. NULL: none came, and `failure` says why. */
typedef void (*SimHubFunc)(void *context, uint32_t tag, const SimAnswer *answer,
                           const char *failure);

/* `access` must live as long as the hub. */
SimHub *sim_hub_new(const SimAccess *access);
void sim_hub_free(SimHub *hub);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(SimHub, sim_hub_free)
/* Adds a node; its number is the count of those before it. */
uint32_t sim_hub_add(SimHub *hub, const char *host, uint16_t port);
const char *sim_hub_name(const SimHub *hub, uint32_t node); /* host:port */
const char *sim_hub_host(const SimHub *hub, uint32_t node);
uint16_t sim_hub_port(const SimHub *hub, uint32_t node);
const SimAccess *sim_hub_access(const SimHub *hub);
/* True if the node accepted the password on the connection that it answered last. */
bool sim_hub_password_accepted(const SimHub *hub, uint32_t node);
/* Closes the idle connections of a lane, which servers may have dropped during a long pause.
 * The next question opens a new one, without the effects of SELECT or READONLY. */
void sim_hub_hang_up(SimHub *hub, uint32_t lane);

typedef struct SimHubAsker {
    SimHubFunc func; /* or NULL: the answer does not matter */
    void *context;
    uint32_t tag;
} SimHubAsker;

void sim_hub_ask(SimHub *hub, uint32_t node, uint32_t lane, SimHubAsker asker,
                 const OrrBytes *words, size_t count);
/* The same for texts, with NULL after the last one. */
void sim_hub_say(SimHub *hub, uint32_t node, uint32_t lane, SimHubAsker asker,
                 ...) G_GNUC_NULL_TERMINATED;
/* Sends the questions of a lane now; otherwise they leave with the next wait. */
void sim_hub_flush(SimHub *hub, uint32_t node, uint32_t lane);
/* Forgets the questions of a context, whose function is not called any more. */
void sim_hub_forget(SimHub *hub, const void *context);
/* Number of questions without an answer. */
size_t sim_hub_due(const SimHub *hub);
/* Waits for answers, at most `wait_ns`, and passes them on. */
void sim_hub_wait(SimHub *hub, int64_t wait_ns);
/* Waits until all questions are answered, or have failed. */
void sim_hub_finish(SimHub *hub);

#endif
