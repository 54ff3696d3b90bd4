/* Nodes with `coordination: raft`: entries and snapshots that reach a node late. */
#include "raft_node_rig.h"

/* A learner that has missed many changes gets a snapshot, and has the same slots afterwards. */
static void
test_absent_node_gets_a_snapshot(void)
{
    Box *box = running(2, 1);
    size_t absent = box_view(box, 2).votes ? 3 : 2;

    box_kill(box, absent);
    for (unsigned slot = 0; slot < 1400; slot++) {
        g_autofree char *line =
            g_strdup_printf("CLUSTER %s %u", slot % 2 == 0 ? "DELSLOTS" : "ADDSLOTS", slot / 2);

        (void)box_command(box, slot % 2, line);
        box_run(box, 20 * MS);
        T_STR_EQ(box->reply->str, "+OK\r\n");
    }
    box_boot(box, absent);
    run(box, N);

    T_TRUE(box_traced(box, "installs the snapshot"));
    T_TRUE(is_whole(box));
    T_EQ(box_owner(box, 699), 1);
    T_TRUE(box_view(box, absent).slots_digest == box_view(box, 0).slots_digest);
    T_TRUE(g_str_has_prefix(ask(box, 2, "CLUSTER DELSLOTS 700"), "-ERR Only the primary"));
    box_free(box);
}

/* The FORGET of a replica waits behind a cut while that replica is elected. */
static void
test_a_late_forget_spares_a_new_primary(void)
{
    Box *box = running(3, 1);
    char line[64] = "CLUSTER FORGET ";
    size_t primary = (find_leader(box) + 1) % 3;
    size_t asked = (primary + 1) % 3;
    size_t replica = primary + 3;

    orr_id_format(&box->nodes[replica].config.id, line + strlen(line));
    for (size_t i = 0; i < box->count; i++) {
        if (i != primary) {
            box_cut(box, asked, i, true);
        }
    }
    (void)box_command(box, asked, line);
    run(box, 10 * ORR_NS_PER_MS); /* The primary answers, so the command is proposed. */
    box_kill(box, primary);
    for (int i = 0; i < 300 && box_view(box, replica).role != ORR_ROLE_PRIMARY; i++) {
        run(box, 10 * ORR_NS_PER_MS);
    }
    T_EQ(box_view(box, replica).role, ORR_ROLE_PRIMARY);
    T_STR_EQ(box->reply->str, "");
    box_heal(box);
    run(box, 3 * N);

    T_TRUE(g_str_has_prefix(box->reply->str, "-ERR The cluster did not agree"));
    T_EQ(box_owner(box, (uint16_t)(ORR_SLOT_COUNT * primary / 3 + 1)), (int)replica);
    box_free(box);
}

static void
test_a_replica_stays_when_its_primary_has_just_died(void)
{
    Box *box = running(3, 1);

    T_STR_EQ(ask(box, 0, "SET b 1"), "+OK\r\n");
    T_STR_EQ(ask(box, 1, "SET c 1"), "+OK\r\n");
    run(box, N);
    T_STR_EQ(ask_about(box, 4, "CLUSTER REPLICATE", 2), "+OK\r\n");
    box_kill(box, 0);

    T_TRUE(ask_about(box, 3, "CLUSTER REPLICATE", 1)[0] == '-');
    run(box, 3 * N);
    T_STR_EQ(ask(box, 3, "GET b"), "$1\r\n1\r\n");
    box_free(box);
}

/* Returns the configuration that the voter n2 names in a grant to n1. */
static uint64_t
named_in_grant(Box *box)
{
    OrrNode *voter = box->nodes[1].node;
    OrrMember *primary = orr_members_find(voter->context.members, &box->nodes[0].config.id);
    OrrPulse probe = {.log = {.id = box_view(box, 0).log_id,
                              .reign = ORR_CLUSTER_FOUND_INDEX,
                              .lease_ms = 1000}};
    OrrPulse answer = {0};

    orr_raft_probe_hooks.fill_answer(voter, voter->now.mono_ns, primary, &probe, &answer);
    T_REQUIRE(answer.log.reign != 0);
    return answer.log.voters;
}

/* A grant ignores an unapplied configuration with the same votes, but not if the votes have
 * changed and changed back (ONLY_NEXT in tests/models/leases.pml). */
static void
test_a_grant_ignores_only_the_next_configuration(void)
{
    Box *box = running(1, 2);
    OrrRaft *raft = box->nodes[1].node->consensus->log.raft;
    OrrRaftMembers same = raft->members;
    OrrRaftMembers other = same;

    orr_raft_append_members(raft, &same);
    T_EQ(named_in_grant(box), same.index);

    other.member[2].disk += 2;
    orr_raft_append_members(raft, &other);
    orr_raft_append_members(raft, &same);
    T_EQ(named_in_grant(box), raft->state.log.last);
    box_free(box);
}

/* A node that gets a map of a later release keeps its own map and its keys, and says why. It
 * does not start with that map on its disk. */
static void
test_a_map_of_a_later_release_is_refused(void)
{
    Box *box = running(3, 0);

    T_STR_EQ(ask(box, 2, "SET x 1"), "+OK\r\n");
    box_kill(box, 2);
    T_STR_EQ(ask(box, 0, "CLUSTER DELSLOTS 1"), "+OK\r\n");
    compact(box->nodes[0].node, 1);
    compact(box->nodes[1].node, 1);

    box_boot(box, 2);
    run(box, 2 * N);
    T_TRUE(box_traced(box, "needs a later release"));
    T_TRUE(tells(box, 2, "cluster_raft_waits_for:a later release"));
    T_EQ(orr_keyspace_count(box->nodes[2].node->keyspace), 1);
    T_TRUE(box_view(box, 2).log_applied < box_view(box, 0).log_applied);
    T_STR_EQ(ask(box, 0, "CLUSTER ADDSLOTS 1"), "+OK\r\n");

    box_kill(box, 1);
    T_EQ(box_try_boot(box, 1), ORR_MALFORMED);
    box_free(box);
}

static bool
keeps_log_from_giver(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    (void)from;
    return to != *(size_t *)box->context ||
           (message->type != ORR_MESSAGE_RAFT && message->type != ORR_MESSAGE_RAFT_DATA);
}

/* A primary reaches the leader only through a relay, and gives up a slot. It does not serve the
 * slot again, however long the verdict takes. */
static void
test_a_relayed_entry_holds_its_slots(void)
{
    Box *box = running(4, 0);
    size_t giver;
    uint16_t slot;
    char line[40];

    T_REQUIRE(!box_view(box, 3).votes);
    for (size_t i = 0; i < 3; i++) {
        box_cut(box, i, (i + 1) % 3, true);
    }
    run(box, 3 * N);
    giver = (find_leader(box) + 1) % 3;
    slot = box->nodes[giver].config.slots[0].first;
    box->context = &giver;
    box->on_frame = keeps_log_from_giver;
    g_snprintf(line, sizeof line, "CLUSTER DELSLOTS %u", slot);
    (void)ask(box, giver, line);
    run(box, 6 * N);
    T_FALSE(g_str_has_prefix(box->reply->str, "-NOQUORUM"));

    box_heal(box);
    run(box, 2 * N);
    g_snprintf(line, sizeof line, "CLUSTER ADDSLOTS %u", slot);
    T_STR_EQ(ask(box, 3, line), "+OK\r\n");
    T_EQ(box_owner(box, slot), 3);
    box_free(box);
}

static const Test tests[] = {
    TEST(test_absent_node_gets_a_snapshot),
    TEST(test_a_late_forget_spares_a_new_primary),
    TEST(test_a_replica_stays_when_its_primary_has_just_died),
    TEST(test_a_grant_ignores_only_the_next_configuration),
    TEST(test_a_map_of_a_later_release_is_refused),
    TEST(test_a_relayed_entry_holds_its_slots),
};

T_MAIN("raft_entries", tests)
