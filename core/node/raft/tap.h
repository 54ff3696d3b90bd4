/* tap.h - the state of a node's Raft machine, for the checks of the simulator. */
#ifndef ORR_NODE_RAFT_TAP_H
#define ORR_NODE_RAFT_TAP_H

#include <orrery/node.h>
#include <orrery/raft.h>

typedef struct OrrRaftPosition {
    uint64_t index;
    uint64_t term; /* 0: the entry is no longer in memory */
} OrrRaftPosition;

/* The fields before `members` have no padding between them, so that memcmp() compares them. */
typedef struct OrrRaftTap {
    uint64_t disk;
    uint64_t log_id;
    uint64_t term;
    uint64_t vote; /* the disk of the candidate, or 0 */
    OrrRaftPosition stored;
    OrrRaftPosition commit;
    OrrRaftPosition last;
    uint32_t promises_stored; /* 0: the node has told nobody of this term or vote yet */
    uint32_t leads;
    const OrrRaftMembers *members; /* the latest configuration; lent until the next step */
} OrrRaftTap;

/* Returns false for a node without a log. */
bool orr_node_raft_tap(const OrrNode *node, OrrRaftTap *tap);

#endif
