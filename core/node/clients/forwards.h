/* forwards.h - commands that a node runs for another, as the rest of the node sees them */
#ifndef ORR_NODE_MOVES_FORWARDS_H
#define ORR_NODE_MOVES_FORWARDS_H

#include <orrery/node.h>
#include <orrery/resp.h>

#include "node/clients/pipeline.h"

#include <glib.h>

typedef struct OrrExpiries OrrExpiries; /* forward_expiry.c */

typedef struct OrrForwards {
    GPtrArray *list;         /* of OrrForward: commands that other nodes run, forward.h */
    OrrExpiries *expiries;   /* of hashes, asked of other nodes; or NULL */
    struct OrrClient *guest; /* in whose name those of other nodes are run here; or NULL */
    OrrPipeline *guest_pipeline;
    OrrRequestParser *guest_parser;
} OrrForwards;

void orr_node_forward_begin(OrrNode *node);
void orr_node_forward_free(OrrNode *node);

void orr_forward_guest_free(OrrNode *node); /* forward_run.c */
void orr_expiries_free(OrrExpiries *expiries);

#endif
