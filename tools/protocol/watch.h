/* watch.h - asks all nodes of a cluster once in a round, and feeds orrery/health.h.
 *
 *     sim_watch_step() --> send(INFO, CLUSTER INFO, LATENCY HISTOGRAM, CLUSTER NODES)
 *     sim_watch_on_answer(), sim_watch_on_failure() --> samples, misses and members
 *
 * No node waits for another: a node that owes an answer is left out until it comes. The members
 * are those that a node with a good view and the highest epoch lists. A large cluster is asked
 * in groups over half of the round, and for CLUSTER NODES in turns.
 *
 * There is no I/O here. `orrery health`, `orrery monitor` and the simulator are the hosts.
 */
#ifndef SIM_PROTOCOL_WATCH_H
#define SIM_PROTOCOL_WATCH_H

#include <orrery/health.h>

#include "answer.h"

#define SIM_WATCH_WORDS_MAX 5u /* of a command */
#define SIM_WATCH_ROUND_NS ORR_NS_PER_S
#define SIM_WATCH_PATIENCE_NS (2 * ORR_NS_PER_S)

typedef struct SimWatch SimWatch;

typedef struct SimWatchPeer {
    char *host;
    uint16_t port;
    void *link; /* the host's connection, or NULL */
} SimWatchPeer;

/* Neither function may call the watch. */
typedef struct SimWatchHost {
    void *user;
    /* Sends a command, and connects first if the peer has no link. NULL ends the words. */
    void (*send)(void *user, SimWatchPeer *peer, const char *const *words);
    /* Closes the link. Nothing more is reported of it, and the peer may be freed. */
    void (*close)(void *user, SimWatchPeer *peer);
    OrrTime round_ns;
    OrrTime patience_ns; /* a node that is silent for so long is missed */
} SimWatchHost;

/* `health` must live as long as the watch. */
SimWatch *sim_watch_new(OrrHealth *health, const SimWatchHost *host);
void sim_watch_free(SimWatch *watch);
/* Adds an address to begin with. The first map replaces all seeds. */
void sim_watch_add_seed(SimWatch *watch, const char *host, uint16_t port);

OrrTime sim_watch_deadline(const SimWatch *watch);
/* True if a round has ended: the machine has new results. Only this call frees peers. */
bool sim_watch_step(SimWatch *watch, OrrNow now);
void sim_watch_on_answer(SimWatch *watch, OrrTime now_ns, SimWatchPeer *peer,
                         const SimAnswer *answer);
void sim_watch_on_failure(SimWatch *watch, SimWatchPeer *peer, const char *why);

/* True once a node has named the members. */
bool sim_watch_has_map(const SimWatch *watch);
/* True if each node has answered twice, or is missed. */
bool sim_watch_has_seen_all(const SimWatch *watch);

/* watch_sample.c: each adds the facts of one answer to a sample. */
void sim_sample_read_info(OrrHealthSample *sample, const char *text);
void sim_sample_read_histogram(OrrHealthSample *sample, const SimAnswer *answer);
/* `spent` has ORR_SLOT_COUNT numbers: each slot's processor time at the last reading. */
void sim_sample_read_slot_stats(OrrHealthSample *sample, const SimAnswer *answer,
                                uint64_t *spent);

#endif
