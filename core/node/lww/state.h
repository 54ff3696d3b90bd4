/* state.h - the member of OrrNode that belongs to lww/. Other folders ask node->era. */
#ifndef ORR_NODE_LWW_STATE_H
#define ORR_NODE_LWW_STATE_H

#include <orrery/node.h>

typedef struct OrrLwwState {
    OrrLww *machine;             /* NULL: the shard has one primary that streams to replicas */
    struct OrrLwwInside *inside; /* inside.h; NULL until the node has to do with lww */
} OrrLwwState;

#endif
