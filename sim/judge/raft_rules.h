/* raft_rules.h - the rules from which the safety of Raft follows, checked after every step.
 *
 *     promises      a disk keeps its term, its vote, and the committed entries that it stored
 *     election      a majority of the leader's configuration has voted for it in its term
 *     completeness  a new leader has all entries that were committed in earlier terms
 *     commit        a commit ends at an entry of the leader's term, which a majority of its
 *                   configuration has stored
 *
 * A broken rule changes the cluster map only after a rare sequence of further faults, so the
 * judge does not wait for that. It keeps its own record of what each disk has ever stored and
 * voted for, and counts majorities with its own code. A joint configuration needs both.
 *
 * Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended
 * Version)", 2014, figures 2 and 3, and section 6.
 * Cost: one comparison for a step that changes nothing, and otherwise O(voters). Threads: one.
 */
#ifndef SIM_RAFT_RULES_H
#define SIM_RAFT_RULES_H

#include "node/raft/tap.h"
#include "sentence.h"

typedef struct SimRaftRules SimRaftRules;

typedef struct SimRaftBreach {
    SimSentenceKind check;
    char text[128]; /* a sentence without its subject, which is the node */
} SimRaftBreach;

SimRaftRules *sim_raft_rules_new(uint32_t node_count);
void sim_raft_rules_free(SimRaftRules *self);

/* Takes the state of a node after each of its steps. Returns NULL, or a rule that the step has
 * broken; the result is lent until the next call. */
const SimRaftBreach *sim_raft_rules_look(SimRaftRules *self, uint32_t node,
                                         const OrrRaftTap *tap);
/* The node has carried out CLUSTER RESET, so the judge misses the Raft state of that step. */
void sim_raft_rules_reset(SimRaftRules *self, uint32_t node);
/* The node's disk has lost writes that it had confirmed, so its promises are void. If it comes
 * back under the same id, no leader of the run has to be complete. */
void sim_raft_rules_wiped(SimRaftRules *self, uint32_t node);
/* True once that has happened, so an entry may have been replaced, or a term led twice. */
bool sim_raft_rules_disk_lied(const SimRaftRules *self);

#endif
