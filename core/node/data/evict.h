/* evict.h - keys that are given up for room */
#ifndef ORR_NODE_EVICT_H
#define ORR_NODE_EVICT_H

#include <orrery/node.h>

typedef struct OrrEvicting {
    OrrTime at; /* ORR_NEVER: there is room */
} OrrEvicting;

/* Gives keys up by the policy until a command may have more memory. False: it may not. */
bool orr_node_make_room(OrrNode *node);
/* For the kind of replication, which gives this key up. */
void orr_node_note_evicted(OrrNode *node, OrrBytes key);
/* Marks of use from now on are of this time, and of the kind that the policy wants. */
void orr_node_mark_use(OrrNode *node);
void orr_node_evict_time(OrrNode *node);
OrrTime orr_node_evict_deadline(const OrrNode *node);

#endif
