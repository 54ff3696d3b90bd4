/* tracking.h - what clients have cached: whoever asked for it (CLIENT TRACKING) is told when a
 * key that he has read is changed, expires, or leaves this node.
 *
 *     GET a  ----> remembered: a was read by client 7
 *     SET a ----> client 7 is told, once: >2 invalidate [a]
 *
 * With BCAST nothing is remembered: clients hear of every change of a key with their prefixes,
 * at the end of a step, all keys in one message. Messages go as pushes (RESP3), or to another
 * connection (REDIRECT), which in RESP2 is to be subscribed to __redis__:invalidate.
 *
 * With `hash-slot-by: field` a read may be answered by another node, so nobody can track there.
 * Private to a node.
 */
#ifndef ORR_NODE_TRACKING_H
#define ORR_NODE_TRACKING_H

#include "node/clients/client.h"

#define ORR_TRACKING_PREFIXES_MAX 1000u /* of one client */

typedef enum OrrTrackingMode {
    ORR_TRACKING_BCAST = 1u << 0,
    ORR_TRACKING_OPTIN = 1u << 1,
    ORR_TRACKING_OPTOUT = 1u << 2,
    ORR_TRACKING_NOLOOP = 1u << 3, /* not of its own changes */
} OrrTrackingMode;

/* Of a client; NULL while it does not track. */
struct OrrTracker {
    uint32_t modes;      /* OrrTrackingMode */
    bool caching;        /* CLIENT CACHING was said for the next command */
    bool broken;         /* the client at `redirect` has gone */
    uint64_t redirect;   /* 0: none */
    GPtrArray *prefixes; /* of GBytes, in order; one that is empty stands for all keys */
};

typedef struct OrrTracking OrrTracking;

void orr_tracking_free(OrrTracking *tracking);

/* `prefixes` come on top of those the client has. */
void orr_tracking_begin(OrrNode *node, OrrClient *client, uint32_t modes, uint64_t redirect,
                        const OrrBytes *prefixes, size_t prefix_count);
/* Also for a client that does not track, or goes away. */
void orr_tracking_end(OrrNode *node, OrrClient *client);

/* The client, which tracks, has run a command: its keys are remembered if it read them. */
void orr_tracking_note_read(OrrNode *node, const OrrCommandContext *context);
/* Invalidates the oldest keys until `more` new ones fit into `tracked_keys_max`. */
void orr_tracking_make_room(OrrNode *node, size_t more);
/* Slots have changed their owner: readers of keys that left are told. */
void orr_tracking_slots_changed(OrrNode *node);

/* The answer to a command of a client that tracks is written: now it hears what it changed. */
void orr_tracking_answered(OrrNode *node, OrrClient *client, const OrrCommand *command);
/* The running client has no more commands, or (NULL) the step ends: all that is due is told. */
void orr_tracking_deliver(OrrNode *node, OrrEffects *out);

/* For INFO. */
size_t orr_tracking_clients(const OrrNode *node);
size_t orr_tracking_keys(const OrrNode *node);
/* Pairs of a key and a client that has read it. */
size_t orr_tracking_items(const OrrNode *node);
/* Different prefixes of all clients. */
size_t orr_tracking_prefixes(const OrrNode *node);

#endif
