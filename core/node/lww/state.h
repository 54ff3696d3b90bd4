/* state.h - the part of `replication: lww` that every file of a node sees. lww_node.h has the
 * functions. */
#ifndef ORR_NODE_LWW_STATE_H
#define ORR_NODE_LWW_STATE_H

#include <orrery/node.h>

/* Whether this member takes writes. */
typedef enum OrrLwwWrites {
    ORR_LWW_WRITES_AS_PRIMARY, /* only as the primary, with a lease: as without lww */
    ORR_LWW_WRITES_ALWAYS,
    ORR_LWW_WRITES_NEVER, /* it still fetches the data of its shard */
} OrrLwwWrites;

typedef struct OrrLwwState {
    OrrLww *machine; /* NULL: the shard has one primary that streams to replicas */
    OrrLwwWrites writes;
    struct OrrLwwInside *inside; /* inside.h; NULL until the node has to do with lww */
} OrrLwwState;

#endif
