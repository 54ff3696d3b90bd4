/* expiry.h - keys whose time has come */
#ifndef ORR_NODE_EXPIRY_H
#define ORR_NODE_EXPIRY_H

#include <orrery/node.h>

typedef struct OrrExpiry {
    OrrTime at;       /* when the next part of the sweep is due */
    OrrTime began_at; /* of the sweep under way */
    bool off;         /* DEBUG SET-ACTIVE-EXPIRE 0 */
} OrrExpiry;

/* Deletes a key that readers no longer see, if the sweep has not done so yet. */
void orr_node_expire_key(OrrNode *node, uint16_t slot, OrrBytes key);
void orr_node_expiry_time(OrrNode *node);
OrrTime orr_node_expiry_deadline(const OrrNode *node);

#endif
