/* Each rule of Raft, fed with states that no correct member has, and seen to fail. */
#include "check.h"

#include <raft_rules.h>

#define NODES 4u

/* The disk of a node is its number plus one. The first three nodes vote. */
typedef struct Rig {
    SimRaftRules *rules;
    OrrRaftMembers members;
    OrrRaftTap taps[NODES];
} Rig;

/* Returns the text of the breach, or "". */
static const char *
look(Rig *rig, uint32_t node)
{
    const SimRaftBreach *breach = sim_raft_rules_look(rig->rules, node, &rig->taps[node]);

    return breach != NULL ? breach->text : "";
}

static const char *
vote(Rig *rig, uint32_t node, uint64_t term, uint32_t candidate)
{
    rig->taps[node].term = term;
    rig->taps[node].vote = candidate + 1;
    rig->taps[node].leads = false;
    return look(rig, node);
}

static const char *
lead(Rig *rig, uint32_t node)
{
    rig->taps[node].leads = true;
    return look(rig, node);
}

static const char *
store(Rig *rig, uint32_t node, uint64_t index, uint64_t term)
{
    rig->taps[node].last = rig->taps[node].stored = (OrrRaftPosition){index, term};
    return look(rig, node);
}

static const char *
commit(Rig *rig, uint32_t node, uint64_t index, uint64_t term)
{
    rig->taps[node].commit = (OrrRaftPosition){index, term};
    return look(rig, node);
}

/* Node 0 leads term 2 with the vote of node 1, and both have entry 5, which is committed. */
static void
rig_init(Rig *rig)
{
    *rig = (Rig){.rules = sim_raft_rules_new(NODES), .members.count = NODES};
    for (uint32_t i = 0; i < NODES; i++) {
        rig->members.member[i].disk = i < 3 ? i + 1 : 0;
        rig->taps[i] = (OrrRaftTap){
            .disk = i + 1, .log_id = 7, .promises_stored = true, .members = &rig->members};
    }
    T_STR_EQ(vote(rig, 0, 2, 0), "");
    T_STR_EQ(vote(rig, 1, 2, 0), "");
    T_STR_EQ(lead(rig, 0), "");
    T_STR_EQ(store(rig, 0, 5, 2), "");
    T_STR_EQ(store(rig, 1, 5, 2), "");
    T_STR_EQ(commit(rig, 0, 5, 2), "");
    T_STR_EQ(commit(rig, 1, 5, 2), "");
}

/* A member keeps its vote, its term and its committed entries, unless its disk is wiped. */
static void
test_a_disk_keeps_its_promises(void)
{
    Rig rig;

    rig_init(&rig);
    T_STR_EQ(vote(&rig, 1, 2, 2), "has forgotten its vote in term 2");
    T_STR_EQ(vote(&rig, 1, 1, 2), "has gone back from Raft term 2 to 1");
    T_STR_EQ(store(&rig, 1, 4, 2), "has lost the committed entry 5");

    sim_raft_rules_wiped(rig.rules, 0);
    T_STR_EQ(vote(&rig, 0, 1, 2), "");
    sim_raft_rules_free(rig.rules);
}

/* Neither a learner's vote nor a vote for another candidate makes a leader. */
static void
test_a_leader_needs_a_majority(void)
{
    Rig rig;

    rig_init(&rig);
    (void)vote(&rig, 1, 3, 1);
    (void)vote(&rig, 2, 3, 2);
    (void)vote(&rig, 3, 3, 1);

    T_STR_EQ(lead(&rig, 1), "leads term 3 without the votes of a majority");
    sim_raft_rules_free(rig.rules);
}

/* A leader has all committed entries. Only a disk that has lied excuses one that does not. */
static void
test_a_leader_is_complete(void)
{
    Rig rig;

    rig_init(&rig);
    (void)store(&rig, 2, 4, 2);
    (void)vote(&rig, 1, 3, 2);
    (void)vote(&rig, 2, 3, 2);
    T_STR_EQ(lead(&rig, 2), "leads term 3 without the committed entry 5");

    sim_raft_rules_wiped(rig.rules, 1);
    (void)vote(&rig, 1, 4, 2);
    (void)vote(&rig, 2, 4, 2);
    T_STR_EQ(lead(&rig, 2), "");
    sim_raft_rules_free(rig.rules);
}

/* The copy of a removed voter counts for no commit; in a joint configuration it is needed. */
static void
test_a_commit_needs_each_majority(void)
{
    Rig rig;

    rig_init(&rig);
    rig.members.member[3].old_disk = 4;
    (void)store(&rig, 0, 9, 2);
    (void)store(&rig, 3, 6, 2);
    T_STR_EQ(commit(&rig, 0, 6, 2),
             "commits entry 6, which no majority of the voters has stored");

    rig.members.joint = true;
    (void)store(&rig, 0, 10, 2);
    (void)store(&rig, 1, 10, 2);
    T_STR_EQ(commit(&rig, 0, 7, 2),
             "commits entry 7, which no majority of the voters has stored");

    (void)store(&rig, 3, 8, 2);
    T_STR_EQ(commit(&rig, 0, 8, 2), "");
    sim_raft_rules_free(rig.rules);
}

/* No follower commits before its leader, and no leader counts copies of an earlier term. */
static void
test_only_the_leader_of_its_term_commits_an_entry(void)
{
    Rig rig;

    rig_init(&rig);
    (void)store(&rig, 0, 7, 2);
    (void)store(&rig, 1, 7, 2);
    T_STR_EQ(commit(&rig, 1, 6, 2), "commits entry 6 of a term that it does not lead");

    (void)vote(&rig, 0, 3, 1);
    (void)vote(&rig, 1, 3, 1);
    T_STR_EQ(lead(&rig, 1), "");
    T_STR_EQ(commit(&rig, 1, 7, 2), "commits entry 7 of a term that it does not lead");
    sim_raft_rules_free(rig.rules);
}

static const Test TESTS[] = {
    TEST(test_a_disk_keeps_its_promises),
    TEST(test_a_leader_needs_a_majority),
    TEST(test_a_leader_is_complete),
    TEST(test_a_commit_needs_each_majority),
    TEST(test_only_the_leader_of_its_term_commits_an_entry),
};

T_MAIN("sim raft rules", TESTS)
