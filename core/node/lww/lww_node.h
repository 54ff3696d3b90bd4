/* lww_node.h - `replication: lww` in a node: every member of a shard takes writes. */
#ifndef ORR_NODE_LWW_NODE_H
#define ORR_NODE_LWW_NODE_H

#include "node/internal.h"

#include <orrery/lww.h>

#define ORR_ERROR_LWW_MOVES                                                                    \
    "ERR slots do not move while a shard runs replication lww: change both shards to async, "  \
    "move the slots, and change back"

/* The time for calls of node->lww.machine. Its records and messages leave at the end of the
 * step. */
static inline OrrNow
orr_node_lww_now(const OrrNode *node)
{
    return (OrrNow){.mono_ns = node->now.mono_ns, .wall_ms = node->context.cluster_ms};
}

#endif
