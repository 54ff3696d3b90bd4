/* clients.h - connections, as the rest of the node sees them; client.h has one of them */
#ifndef ORR_NODE_CLIENTS_CLIENTS_H
#define ORR_NODE_CLIENTS_CLIENTS_H

#include <orrery/node.h>
#include <orrery/statistics.h>

#include "node/clients/latency.h"
#include "node/clients/pipeline.h"

#include <glib.h>

/* Counters a second ago, and what came of them since. */
typedef struct OrrRates {
    OrrTime at;
    uint64_t commands;
    uint64_t input_bytes;
    uint64_t output_bytes;
    uint64_t commands_per_s;
    uint64_t input_bytes_per_s;
    uint64_t output_bytes_per_s;
} OrrRates;

#define ORR_NEWEST_CLIENTS 256u

typedef struct OrrClients {
    /* the newest client for each remainder of an id: saves most lookups in `by_id` */
    struct OrrClient **newest;
    GHashTable *by_id;  /* id -> OrrClient; never iterated for effects */
    size_t input_size;  /* bytes of requests that all of them have here */
    GPtrArray *waiting; /* of OrrClient, in order of beginning to wait */
    GArray *answers;    /* for clients that wait, given at the end of the step; or NULL */
    uint32_t parked;    /* clients that may wait for a key, at least: client_later.c */
    bool kept;          /* what clients asked before this node was up is to be run */
    bool pause_writes_only;
    GPtrArray *gone; /* of OrrClient: they have left, but not all that they sent has run */
    OrrTime idle_at; /* the next look for clients that are silent */
    OrrPipeline *pipeline;     /* of the client whose commands are being run */
    struct OrrClient *running; /* whose commands run just now, or NULL */
    uint32_t changes; /* It has given this many commands that change the cluster in its turn. */
    size_t turn_log_size;     /* Its turn ends when this many bytes wait for the log. */
    GPtrArray *watchers;      /* of OrrClient that watch keys, in any order */
    GPtrArray *exports;       /* of OrrExport */
    GPtrArray *monitors;      /* of OrrClient, in order of saying MONITOR */
    const struct OrrTap *tap; /* tap.h; NULL outside of the simulator */
} OrrClients;

/* Logs and counters about clients and their commands. */
typedef struct OrrObserving {
    struct OrrSlowlog *slowlog;
    struct OrrSlowlog *request_log; /* of large ones, and ... */
    struct OrrSlowlog *reply_log;
    OrrRates rates;
    OrrLatency latency;
    struct OrrSlotUse *slot_uses; /* slot_use.h; NULL: nothing was counted */
} OrrObserving;

void orr_node_observe_begin(OrrNode *node);
void orr_node_observe_free(OrrNode *node);
void orr_node_clients_begin(OrrNode *node);
void orr_node_clients_free(OrrNode *node);
/* True while answers are to be given, or what clients sent is to be run. */
bool orr_node_clients_wait(const OrrNode *node);
/* The next look for clients that are silent. */
OrrTime orr_node_idle_deadline(const OrrNode *node);

/* Answers a client that waits for a peer, at the end of the step; `error` NULL: OK. */
void orr_client_answer_later(OrrNode *node, uint64_t client, const char *error);
/* The same with bytes that are a reply already. */
void orr_client_reply_later(OrrNode *node, uint64_t client, OrrBytes reply);
void orr_node_later_settle(OrrNode *node, OrrEffects *out);
/* Once a second */
void orr_node_measure_rates(OrrNode *node);
OrrStatus orr_node_on_request(OrrNode *node, const OrrEvent *event, OrrEffects *out);
OrrStatus orr_node_on_client_link(OrrNode *node, const OrrEvent *event);
void orr_node_clients_time(OrrNode *node, OrrEffects *out);
void orr_node_idle_time(OrrNode *node, OrrEffects *out);
/* ORR_REFUSED: this client does not wait for a host. */
OrrStatus orr_node_on_answer(OrrNode *node, const OrrEvent *event, OrrEffects *out);
void orr_node_clients_up(OrrNode *node, OrrEffects *out);
OrrTime orr_node_clients_deadline(const OrrNode *node);
/* Sends what is in node->reply to a client, as soon as it may be told; or closes the
 * connection, when what it was to tell has not been stored, or may no longer be promised. */
void orr_node_answer(OrrNode *node, uint64_t client, bool close, OrrEffects *out);

#endif
