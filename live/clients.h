/* clients.h - connections of clients: their bytes in, replies out, and bounds for the slow.
 *
 * A client may send a long pipeline and take no reply before its end: it is read on, but once
 * LIVE_CLIENT_PAUSE bytes of replies wait for it, the node keeps its requests and runs them as
 * it takes replies. The node closes it when they are too many (client-query-buffer-limit). Here
 * it is cut off when the replies that wait for it are over a limit of its class
 * (client-output-buffer-limit), or those of all clients over maxmemory-clients. It is of class
 * `pubsub` while most of that was pushed. Each has a number that is never used again; the
 * handlers tell of its birth, bytes and death.
 */
#ifndef LIVE_CLIENTS_H
#define LIVE_CLIENTS_H

#include "loop.h"
#include "options.h"
#include "tls.h"

#define LIVE_CLIENT_READ (16u << 10) /* bytes of requests that are answered at once */
#define LIVE_CLIENT_PAUSE (1u << 20) /* bytes waiting: run no more requests */
#define LIVE_CLIENT_CHECK                                                                      \
    ORR_NS_PER_S /* between two looks at clients over a soft limit, or                         \
                    that are to go */
#define LIVE_CLIENT_GOES (10 * ORR_NS_PER_S) /* for a client to take its last replies */

typedef struct LiveClients LiveClients;

typedef struct LiveClientsHandlers {
    /* ORR_FULL: one too many */
    OrrStatus (*up)(void *user, uint64_t client, const OrrAddress *remote,
                    const OrrAddress *local, bool secure);
    /* `full`: it is to take replies before more is run for it */
    void (*request)(void *user, uint64_t client, OrrBytes bytes, bool full);
    void (*down)(void *user, uint64_t client);
} LiveClientsHandlers;

/* Listens on `port` and `tls-port`, those that are not 0, with `tls` for the latter, which is
 * lent. NULL: *why, owned by the caller. */
LiveClients *live_clients_new(LiveLoop *loop, const LiveOptions *options, LiveTls *tls,
                              const LiveClientsHandlers *handlers, void *user, char **why);
/* Moves to the ports of `options`; clients stay connected. NULL, or why nothing has changed,
 * owned by the caller. */
char *live_clients_listen(LiveClients *clients, LiveLoop *loop, const LiveOptions *options);
/* Other limits and certificates from now on. */
void live_clients_change(LiveClients *clients, const LiveOptions *options, LiveTls *tls);
void live_clients_free(LiveClients *clients);
/* Queues bytes, and closes the connection once they are out if `close`; if there is `more`,
 * live_clients_resume() asks for it. Never calls a handler from inside;
 * a client that is gone is no error. */
void live_clients_reply(LiveClients *clients, uint64_t client, OrrBytes bytes, bool close,
                        bool more);
/* Tells of clients that have taken most of their answers, by requests without bytes. True if
 * there were any: their answers are to be sent, and then there may be room again. */
bool live_clients_resume(LiveClients *clients);
/* The same for a message the client did not ask for: one that is slow is cut off sooner, and is
 * read on, since not reading it would not stop the messages. */
void live_clients_push(LiveClients *clients, uint64_t client, OrrBytes bytes);
/* True if the client is on this machine, by its address. */
bool live_clients_is_local(const LiveClients *clients, uint64_t client);
/* Bytes of replies that wait for a client. `clients` is a LiveClients: see OrrHostProbe. */
size_t live_clients_unread_size(void *clients, uint64_t id);
/* Takes no new ones. */
void live_clients_stop(LiveClients *clients);
/* True if a client has replies that closing its connection would drop. Subscribers do not
 * count. */
bool live_clients_have_unsent(const LiveClients *clients);
/* Closes each connection that has replies queued, and does not send these. */
void live_clients_break_answered(LiveClients *clients);

#endif
