/* The Raft log of a cluster with `coordination: raft`, from the nodes' CLUSTER INFO. */
#include <string.h>

#include "top.h"

static bool
is_in_log(const TopNode *node)
{
    return node->answered && node->facts.raft.term != 0;
}

/* A leader that is cut off goes on leading an old term for a moment, so the greatest term
 * counts. */
TopLog
top_log(const Top *top)
{
    TopLog log = {0};

    for (guint i = 0; i < top->nodes->len; i++) {
        const TopNode *node = g_ptr_array_index(top->nodes, i);
        const TopRaft *raft = &node->facts.raft;

        log.is_wanted |= node->answered && raft->role[0] != '\0';
        if (node->answered && log.waits_for == NULL && raft->waits_for[0] != '\0') {
            log.waits_for = raft->waits_for;
        }
        if (!is_in_log(node)) {
            continue;
        }
        if (raft->term > log.term) {
            log.term = raft->term;
            log.leader = NULL;
        }
        if (raft->term == log.term && strcmp(raft->role, "leader") == 0) {
            log.leader = node;
        }
        if (raft->applied >= log.applied) {
            log.applied = raft->applied;
            log.voters = raft->voters;
        }
    }
    return log;
}

bool
top_log_votes(const TopLog *log, const TopNode *node)
{
    return log->voters != NULL && node->id[0] != '\0' && strstr(log->voters, node->id) != NULL;
}

uint64_t
top_log_lag(const TopLog *log, const TopNode *node)
{
    const TopRaft *raft = &node->facts.raft;

    return is_in_log(node) ? MAX(log->applied - raft->applied, raft->lag) : 0;
}
