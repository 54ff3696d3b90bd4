/* servers.h - all nodes of a live cluster, replicas included, and questions to them in rounds.
 *
 *     sim_servers_ask(servers, a, &one, "GET %b", key);
 *     sim_servers_ask(servers, b, &other, "GET %b", key);
 *     sim_servers_wait(servers);                              now both answers are there
 *
 * An answer is never NULL after the wait. If a connection fails, its answers are errors, and
 * the server is given up: it gets no more questions. So all questions to one server use one
 * connection, and READONLY or WATCH hold for the later ones.
 */
#ifndef SIM_REMOTE_SERVERS_H
#define SIM_REMOTE_SERVERS_H

#include <orrery/slots.h>

#include "hub.h"

typedef struct SimServer SimServer;

struct SimServer {
    uint32_t index;   /* in the hub and in SimServers.all */
    const char *name; /* host:port */
    char id[ORR_ID_HEX_SIZE + 1];
    bool is_primary;
    SimServer *primary; /* of its shard; itself for a primary; NULL: unknown */
    char *trouble;      /* why it was given up; or NULL */
};

typedef struct SimServers {
    SimHub *hub;
    char *host; /* of the node that named the others */
    uint16_t port;
    GPtrArray *all;                   /* of SimServer, ordered by address */
    SimServer *owner[ORR_SLOT_COUNT]; /* a primary, or NULL */
    bool standalone;                  /* one server without cluster mode; it owns all slots */
    uint32_t database;                /* that is selected */
    uint64_t received_bytes;          /* of the texts in all answers */
    SimAnswer *last;                  /* of sim_servers_call() */
} SimServers;

/* Asks the node at `address` (HOST:PORT) for the others. `access` must live as long. */
SimServers *sim_servers_new(const SimAccess *access, const char *address, GError **error);
void sim_servers_free(SimServers *servers);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(SimServers, sim_servers_free)

static inline SimServer *
sim_server(const SimServers *servers, guint index)
{
    return g_ptr_array_index(servers->all, index);
}

/* Finds a server by its address or the beginning of its id. NULL after a usage fault. */
SimServer *sim_servers_find(const SimServers *servers, const char *name, GError **error);
/* The server that an error MOVED or ASK of `from` names, or NULL. MOVED changes the owner. */
SimServer *sim_servers_follow(SimServers *servers, const SimServer *from,
                              const SimAnswer *answer);
/* Replaces the servers by those that the first of them to answer names now, with new
 * connections in database 0. They stay if none answers. */
void sim_servers_renew(SimServers **servers);
/* Asks again; false if a slot has another owner now, or if no answer comes. */
bool sim_servers_are_unchanged(const SimServers *servers);
bool sim_server_owns_slots(const SimServers *servers, const SimServer *server);
/* Adds the databases in which a server has keys to a sorted set of uint32_t. */
void sim_servers_databases(SimServers *servers, GArray *databases);
/* Selects a database on all servers, and gives those up that refuse. */
void sim_servers_select(SimServers *servers, uint32_t database);
/* Closes all connections. The next questions open new ones, in database 0. */
void sim_servers_hang_up(SimServers *servers);
/* The first reason stays. */
void sim_server_give_up(SimServer *server, const char *why);
/* Gives the server up if the answer is an error; then the result is false. */
bool sim_server_check(SimServer *server, const SimAnswer *answer);

/* Sends a command. Blanks separate the words of `format`. These words stand for an argument:
 * %s a text, %b OrrBytes, %n an int64_t, %v a GArray of OrrBytes. The answer replaces and frees
 * `*answer`, which must stay in place until the wait. `answer` may be NULL. */
void sim_servers_ask(SimServers *servers, SimServer *server, SimAnswer **answer,
                     const char *format, ...);
void sim_servers_wait(SimServers *servers);
/* Asks and waits. The answer is valid until the next such call. */
const SimAnswer *sim_servers_call(SimServers *servers, SimServer *server, const char *format,
                                  ...);

#endif
