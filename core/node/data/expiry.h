/* expiry.h - keys whose time has come */
#ifndef ORR_NODE_EXPIRY_H
#define ORR_NODE_EXPIRY_H

#include <orrery/node.h>

typedef struct OrrExpiry {
    OrrTime at;       /* when the next part of the sweep is due */
    OrrTime began_at; /* of the sweep under way */
    bool off;         /* DEBUG SET-ACTIVE-EXPIRE 0 */
} OrrExpiry;

void orr_node_expiry_time(OrrNode *node);
OrrTime orr_node_expiry_deadline(const OrrNode *node);

#endif
