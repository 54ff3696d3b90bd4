/* link.h - connections of a command to the nodes of a cluster, without waiting for any of them.
 *
 *     sim_link_send() --> output --+                          +--> input --> sim_link_take()
 *     sim_link_send() --> output --+-- sim_links_wait(all) ---+--> input --> sim_link_take()
 *
 * A link logs in by itself, and tries all addresses of a host name. After a failure it is
 * closed, and sim_link_error() says why.
 *
 * Memory: an answer that is not taken yet has at most SIM_ANSWER_MAX bytes. Threads: one.
 */
#ifndef SIM_REMOTE_LINK_H
#define SIM_REMOTE_LINK_H

#include "access.h"
#include "protocol/answer.h"

#define SIM_ANSWER_MAX (256u << 20)

typedef struct SimLink SimLink;

/* Begins to connect. `access` must live as long as the link. */
SimLink *sim_link_new(const SimAccess *access, const char *host, uint16_t port);
void sim_link_free(SimLink *link);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(SimLink, sim_link_free)

/* Adds a command to the output. */
void sim_link_send(SimLink *link, const OrrBytes *words, size_t count);
/* The same for texts, with NULL after the last one. */
void sim_link_say(SimLink *link, ...) G_GNUC_NULL_TERMINATED;
/* For a caller that encodes commands and reads answers itself: adds bytes to the output, and
 * takes all bytes that have come, which are valid until the next wait. */
void sim_link_send_bytes(SimLink *link, OrrBytes bytes);
OrrBytes sim_link_take_bytes(SimLink *link);
/* Writes the output now, as far as the socket takes it. `link` may be NULL. */
void sim_link_flush(SimLink *link);
/* Number of answers that are still to come or to be taken. */
unsigned sim_link_due(const SimLink *link);
/* The next answer, owned by the caller; NULL if it has not come yet. */
SimAnswer *sim_link_take(SimLink *link);
/* True once the server has answered AUTH with OK. */
bool sim_link_password_accepted(const SimLink *link);
/* NULL while the link works. */
const char *sim_link_error(const SimLink *link);
/* Closes it for a reason of the caller, such as "no answer". */
void sim_link_close(SimLink *link, const char *why);

/* Sends and receives until something has happened on one of the links, at most for `wait_ns`.
 * NULL stands for no link. A signal ends the wait. */
void sim_links_wait(SimLink *const *links, size_t count, int64_t wait_ns);

/* Sends a command and waits for its answer, at most for the time-out of the access. Nothing
 * else may be due. NULL: *error, also if the server answers with an error. */
SimAnswer *sim_link_ask(SimLink *link, GError **error, ...) G_GNUC_NULL_TERMINATED;
/* Waits for the next answer in the same way, and returns errors of the server as answers. */
SimAnswer *sim_link_await(SimLink *link, GError **error);
const char *sim_link_name(const SimLink *link); /* host:port */

#endif
