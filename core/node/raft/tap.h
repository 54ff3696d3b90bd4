/* tap.h - the state of a node's Raft machine, for the checks of the simulator. */
#ifndef ORR_NODE_RAFT_TAP_H
#define ORR_NODE_RAFT_TAP_H

#include <orrery/node.h>

typedef struct OrrRaftTap {
    uint64_t disk; /* 0: the term or the vote is not stored yet, and nobody was told of it */
    uint64_t log_id;
    uint64_t term;
    bool has_voted; /* in this term */
    uint64_t commit_index;
    uint64_t first_index; /* of a leader's own term; 0: the node does not lead */
} OrrRaftTap;

/* All zeros for a node without a log. */
OrrRaftTap orr_node_raft_tap(const OrrNode *node);

#endif
