/* Nodes with `coordination: raft` that are lost for good, or return with empty directories. */
#include "raft_node_rig.h"

/* The node's next start is that of a new node with the old address and configuration. */
static void
wipe(Box *box, size_t index)
{
    box_kill(box, index);
    box_wipe(box, index, false);
    box->nodes[index].config.id.bytes[1] ^= 0xFF;
    box->nodes[index].config.seed += 100;
}

/* Without a majority TAKEOVER is refused. FORGET-LOST founds a new log with the survivors. */
static void
test_forget_lost_founds_a_new_log(void)
{
    Box *box = running(1, 4);
    uint64_t before = box_view(box, 4).log_id;
    g_autoptr(GString) line = g_string_new("CLUSTER FORGET-LOST");

    T_STR_EQ(ask(box, 0, "SET x before"), "+OK\r\n");
    for (size_t lost = 0; lost < 3; lost++) {
        char id[ORR_ID_HEX_SIZE + 1];

        box_kill(box, lost);
        orr_id_format(&box->nodes[lost].config.id, id);
        g_string_append_printf(line, " %s", id);
    }
    run(box, 2 * N);
    T_TRUE(strstr(ask(box, 3, "CLUSTER FAILOVER TAKEOVER"), "FORGET-LOST") != NULL);

    T_STR_EQ(ask(box, 3, g_string_append(line, " ACCEPT-LOSS")->str), "+OK\r\n");
    run(box, 3 * N);
    T_REQUIRE(is_whole(box));
    T_TRUE(box_view(box, 4).log_id != before);
    T_STR_EQ(ask(box, (size_t)box_owner(box, 0), "GET x"), "$6\r\nbefore\r\n");

    box_boot(box, 0);
    run(box, 3 * N);
    T_TRUE(box_owner(box, 0) >= 3);
    box_free(box);
}

/* All primaries return as new nodes with their old configuration. They found no second log, and
 * FORGET-LOST waits until they are off, because their claims could displace the replicas. */
static void
test_empty_replacements_found_no_log(void)
{
    Box *box = running(3, 1);
    g_autoptr(GString) line = g_string_new("CLUSTER FORGET-LOST");
    g_autofree char *early = NULL;
    char id[ORR_ID_HEX_SIZE + 1];

    T_STR_EQ(ask(box, 2, "SET x before"), "+OK\r\n");
    for (size_t i = 0; i < 3; i++) {
        orr_id_format(&box->nodes[i].config.id, id);
        g_string_append_printf(line, " %s", id);
        wipe(box, i);
    }
    for (size_t i = 0; i < 3; i++) {
        box_boot(box, i);
    }
    for (size_t i = 3; i < 6; i++) {
        box->nodes[i].silent = true;
    }
    run(box, N / 10);
    for (size_t i = 3; i < 6; i++) {
        box->nodes[i].silent = false;
    }
    run(box, 3 * N);
    T_EQ(box_owner(box, 0), -1);
    early = g_strconcat(line->str, " ACCEPT-LOSS", NULL);
    T_TRUE(strstr(ask(box, 3, early), "not in the Raft log") != NULL);

    for (size_t i = 0; i < 3; i++) {
        orr_id_format(&box->nodes[i].config.id, id);
        g_string_append_printf(line, " %s", id);
        box_kill(box, i);
    }
    run(box, 2 * N);
    T_STR_EQ(ask(box, 3, g_string_append(line, " ACCEPT-LOSS")->str), "+OK\r\n");
    run(box, 3 * N);
    T_REQUIRE(is_whole(box));
    T_STR_EQ(ask(box, 5, "GET x"), "$6\r\nbefore\r\n");
    box_free(box);
}

/* The leader does not wait four node timeouts for a voter whose address a new node has. */
static void
test_wiped_voter_is_replaced_at_once(void)
{
    Box *box = running(1, 2);
    char id[ORR_ID_HEX_SIZE + 1];

    orr_id_format(&box->nodes[2].config.id, id);
    T_TRUE(tells(box, 0, id));
    wipe(box, 2);
    box_boot(box, 2);
    run(box, N / 4);
    T_TRUE(box_view(box, 2).log_applied > 0 && box_view(box, 2).log_awaits_voter);
    run(box, 3 * N);

    T_FALSE(box_view(box, 2).log_awaits_voter);
    T_FALSE(tells(box, 0, id));
    T_EQ(box_view(box, 0).voter_count, 3);
    box_free(box);
}

/* The only node of a shard returns empty. It serves when its former self is forgotten. */
static void
test_only_primary_is_replaced_after_forget(void)
{
    Box *box = running(3, 0);
    g_autofree char *forget = NULL;
    char id[ORR_ID_HEX_SIZE + 1];

    orr_id_format(&box->nodes[1].config.id, id);
    forget = g_strconcat("CLUSTER FORGET ", id, NULL);
    wipe(box, 1);
    box_boot(box, 1);
    run(box, 4 * N);
    T_EQ(box_owner(box, 8000), -1);

    T_STR_EQ(ask(box, 0, forget), "+OK\r\n");
    run(box, 2 * N);
    T_EQ(box_owner(box, 8000), 1);
    box_free(box);
}

/* Wiped seeds found a second log behind a cut. The old members say so when they meet them. */
static void
test_second_log_is_announced(void)
{
    Box *box = running(3, 1);

    for (size_t i = 0; i < 3; i++) {
        wipe(box, i);
        box->nodes[i + 3].silent = true;
    }
    for (size_t i = 0; i < 3; i++) {
        box_boot(box, i);
    }
    box_run(box, 5 * N);
    T_REQUIRE(box_view(box, 0).log_id != 0);
    T_FALSE(tells(box, 3, "cluster_raft_other_log_at"));

    for (size_t i = 3; i < 6; i++) {
        box->nodes[i].silent = false;
    }
    box_run(box, 3 * N);
    T_TRUE(tells(box, 3, "cluster_raft_other_log_at"));
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_forget_lost_founds_a_new_log),
    TEST(test_empty_replacements_found_no_log),
    TEST(test_wiped_voter_is_replaced_at_once),
    TEST(test_only_primary_is_replaced_after_forget),
    TEST(test_second_log_is_announced),
};

T_MAIN("lost nodes under raft", TESTS)
