/* Wall clocks that are set, wrongly or rightly, under a cluster that keeps times to live. */
#include "box.h"
#include "check.h"

#define HOUR_MS INT64_C(3600000)

static Box *
box_of_three(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = box_new(3, 0, &settings);

    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    return box;
}

/* The node that owns a key answers: the slot of "a" is in the last of three shares. */
static int64_t
number(Box *box, const char *line)
{
    const char *reply = box_command(box, 2, line);

    T_TRUE(reply[0] == ':' || reply[0] == '+');
    return g_ascii_strtoll(reply + 1, NULL, 10);
}

static int64_t
seconds_of_wall(const Box *box, int64_t ahead_ms)
{
    return (box_now(box, 2).wall_ms - box->nodes[2].wall_ms + ahead_ms) / 1000;
}

/* True if a key that is to end in ten seconds, by a wall clock so far ahead, does. */
static bool
follows(Box *box, int64_t ahead_ms)
{
    g_autofree char *line =
        g_strdup_printf("EXPIREAT a %" G_GINT64_FORMAT, seconds_of_wall(box, ahead_ms) + 10);
    int64_t left_ms;

    (void)box_command(box, 2, "SET a 1");
    T_EQ(number(box, line), 1);
    left_ms = number(box, "PTTL a");
    return left_ms > 8500 && left_ms <= 10000;
}

/* One host whose clock is set wrong is outvoted: its clients' moments stay those of the others.
 */
static void
test_one_wrong_clock_is_outvoted(void)
{
    Box *box = box_of_three();

    box->nodes[2].wall_ms = HOUR_MS;
    box_run(box, 5 * ORR_NS_PER_S);

    T_TRUE(follows(box, 0));
    T_TRUE(box_traced(box, "clock-held host is ahead"));
    box_free(box);
}

/* When the clocks of most hosts are set right, so are the moments that clients name, also at
 * the node whose host is not set yet; and keys live as long as they were to. */
static void
test_a_majority_sets_the_clock(void)
{
    Box *box = box_of_three();

    (void)box_command(box, 2, "SET a{a} 1 EX 100");
    box->nodes[0].wall_ms = HOUR_MS;
    box->nodes[1].wall_ms = HOUR_MS;
    box_run(box, 5 * ORR_NS_PER_S);

    T_TRUE(follows(box, HOUR_MS));
    T_TRUE(ABS(number(box, "TTL a{a}") - 95) <= 1);
    T_TRUE(ABS(number(box, "EXPIRETIME a{a}") - seconds_of_wall(box, HOUR_MS) - 95) <= 2);
    box_free(box);
}

/* A restart forgets neither the time to live nor the difference. */
static void
test_a_set_clock_outlives_a_restart(void)
{
    Box *box = box_of_three();

    (void)box_command(box, 2, "SET a{a} 1 EX 100");
    for (size_t i = 0; i < box->count; i++) {
        box->nodes[i].wall_ms = HOUR_MS;
    }
    box_run(box, 5 * ORR_NS_PER_S);
    for (size_t i = 0; i < box->count; i++) {
        box_kill(box, i);
    }
    box_boot_all(box);
    box_run(box, 10 * ORR_NS_PER_S);

    T_TRUE(follows(box, HOUR_MS));
    T_TRUE(ABS(number(box, "TTL a{a}") - 85) <= 2);
    box_free(box);
}

/* A clock that is set back to where it was leaves nothing behind. */
static void
test_a_clock_that_comes_back(void)
{
    Box *box = box_of_three();

    for (int round = 0; round < 2; round++) {
        for (size_t i = 0; i < box->count; i++) {
            box->nodes[i].wall_ms = round == 0 ? -HOUR_MS : 0;
        }
        box_run(box, 5 * ORR_NS_PER_S);
        T_TRUE(follows(box, round == 0 ? -HOUR_MS : 0));
    }
    T_TRUE(box_traced(box, "clock-held host is right"));
    box_free(box);
}

/* The greatest time of expiry stays the greatest: in seconds, and after the clocks were set. */
static void
test_the_greatest_expiry_does_not_overflow(void)
{
    Box *box = box_of_three();

    (void)box_command(box, 2, "HSET a f 1");
    T_EQ(number(box, "PEXPIREAT a 9223372036854775807"), 1);
    (void)box_command(box, 2, "HPEXPIREAT a 9223372036854775807 FIELDS 1 f");
    T_EQ(number(box, "EXPIRETIME a"), INT64_MAX / 1000 + 1);
    T_STR_EQ(box_command(box, 2, "HEXPIRETIME a FIELDS 1 f"), "*1\r\n:9223372036854776\r\n");

    box->nodes[0].wall_ms = box->nodes[1].wall_ms = HOUR_MS;
    box_run(box, 5 * ORR_NS_PER_S);

    T_EQ(number(box, "PEXPIRETIME a"), INT64_MAX);
    T_TRUE(strstr(box_command(box, 2, "DUMP a"), "\xff\xff\xff\xff\xff\xff\xff\x7f") != NULL);
    box_free(box);
}

static void
restart_with_clock(Box *box, size_t node, int64_t ahead_ms)
{
    box_kill(box, node);
    box->nodes[node].wall_ms = ahead_ms;
    box_boot(box, node);
}

static void
test_restarted_nodes_follow_the_running_one(void)
{
    Box *box = box_of_three();

    (void)box_command(box, 2, "SET a 1 EX 100");
    restart_with_clock(box, 0, HOUR_MS);
    restart_with_clock(box, 1, HOUR_MS);
    box_run(box, 20 * ORR_NS_PER_S);

    T_TRUE(ABS(number(box, "TTL a") - 80) <= 2);
    box_free(box);
}

/* The node has a majority, and so serves, before a third clock can outvote its own. */
static void
test_a_first_start_with_a_wrong_clock_deletes_nothing(void)
{
    Box *box = box_of_three();

    (void)box_command(box, 2, "SET a 1 EX 100");
    box_run(box, 2 * ORR_NS_PER_S);
    box_kill(box, 0);
    restart_with_clock(box, 1, 0);
    restart_with_clock(box, 2, HOUR_MS);
    box_run(box, 28 * ORR_NS_PER_S);
    box_boot(box, 0);
    box_run(box, 10 * ORR_NS_PER_S);

    T_TRUE(ABS(number(box, "TTL a") - 60) <= 2);
    box_free(box);
}

static void
test_a_node_has_missed_the_setting_of_all_clocks(void)
{
    Box *box = box_of_three();

    (void)box_command(box, 2, "SET a 1 EX 100");
    box_kill(box, 0);
    for (size_t i = 0; i < box->count; i++) {
        box->nodes[i].wall_ms = HOUR_MS;
    }
    box_run(box, 5 * ORR_NS_PER_S);
    box_kill(box, 1);
    box_kill(box, 2);
    box_boot(box, 0);
    box_boot(box, 2);
    box_run(box, 2 * ORR_NS_PER_S);
    box_boot(box, 1);
    box_run(box, 13 * ORR_NS_PER_S);

    T_TRUE(ABS(number(box, "TTL a") - 80) <= 2);
    box_free(box);
}

static void
test_the_restarted_one_of_two_follows(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = box_new(2, 0, &settings);

    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    T_STR_EQ(box_command(box, 1, "SET a 1 EX 100"), "+OK\r\n");
    box_run(box, 2 * ORR_NS_PER_S);
    restart_with_clock(box, 1, HOUR_MS);
    box_run(box, 10 * ORR_NS_PER_S);

    T_STR_EQ(box_command(box, 1, "GET a"), "$1\r\n1\r\n");
    box_free(box);
}

static void
test_two_wrong_clocks_start_first(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = box_new(5, 0, &settings);

    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    T_STR_EQ(box_command(box, 4, "SET a 1 EX 100"), "+OK\r\n");
    box_run(box, 10 * ORR_NS_PER_S);
    for (size_t i = 0; i < box->count; i++) {
        box_kill(box, i);
    }
    for (size_t i = box->count; i-- > 0;) {
        box->nodes[i].wall_ms = i >= 3 ? HOUR_MS : 0;
        box_boot(box, i);
        box_run(box, 8 * ORR_NS_PER_S);
    }

    T_STR_EQ(box_command(box, 4, "GET a"), "$1\r\n1\r\n");
    box_free(box);
}

static void
test_an_upgraded_node_follows_its_only_peer(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.bus_extensions = false;
    box = box_new(2, 0, &settings);
    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    T_STR_EQ(box_command(box, 1, "SET a 1 EX 100"), "+OK\r\n");
    box_run(box, 2 * ORR_NS_PER_S);
    box->nodes[1].config.settings.bus_extensions = true;
    restart_with_clock(box, 1, HOUR_MS);
    box_run(box, 10 * ORR_NS_PER_S);

    T_STR_EQ(box_command(box, 1, "GET a"), "$1\r\n1\r\n");
    box_free(box);
}

/* The primary has not run long enough to confirm its clock. */
static void
test_a_new_replica_follows_a_new_primary(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = box_new(1, 1, &settings);

    box_boot(box, 0);
    box_run(box, ORR_NS_PER_S);
    box->nodes[1].wall_ms = HOUR_MS;
    box_boot(box, 1);
    box_run(box, 5 * ORR_NS_PER_S);
    T_STR_EQ(box_command(box, 0, "SET a 1 EX 100"), "+OK\r\n");
    T_STR_EQ(box_command(box, 1, "CLUSTER FAILOVER"), "+OK\r\n");
    box_run(box, 5 * ORR_NS_PER_S);

    T_STR_EQ(box_command(box, 1, "GET a"), "$1\r\n1\r\n");
    box_free(box);
}

/* The first answers have waited in the paused node. They must neither move a right clock nor
 * confirm a wrong one. */
static void
test_a_node_restarts_beside_a_paused_one(void)
{
    static const int64_t WRONG_MS[] = {0, -5000, 5000, HOUR_MS};

    for (size_t i = 0; i < G_N_ELEMENTS(WRONG_MS); i++) {
        OrrSettings settings = orr_settings_default();
        Box *box = box_new(2, 0, &settings);
        int64_t most_ms = 0;
        int64_t error_ms = 0;

        box_boot_all(box);
        box_run(box, 5 * ORR_NS_PER_S);
        box->nodes[0].paused = true;
        restart_with_clock(box, 1, WRONG_MS[i]);
        box_run(box, 14 * ORR_NS_PER_S);
        box_resume(box, 0);
        for (int tick = 0; tick < 50; tick++) {
            box_run(box, 100 * ORR_NS_PER_MS);
            error_ms = orr_node_cluster_ms(box->nodes[1].node, box_now(box, 1)) -
                       box_now(box, 0).wall_ms;
            most_ms = MAX(most_ms, ABS(error_ms));
        }

        T_TRUE(most_ms <= ABS(WRONG_MS[i]) + 100);
        T_TRUE(ABS(error_ms) <= 100);
        box_free(box);
    }
}

static const Test TESTS[] = {
    TEST(test_a_node_restarts_beside_a_paused_one),
    TEST(test_an_upgraded_node_follows_its_only_peer),
    TEST(test_a_new_replica_follows_a_new_primary),
    TEST(test_two_wrong_clocks_start_first),
    TEST(test_restarted_nodes_follow_the_running_one),
    TEST(test_a_first_start_with_a_wrong_clock_deletes_nothing),
    TEST(test_a_node_has_missed_the_setting_of_all_clocks),
    TEST(test_the_restarted_one_of_two_follows),
    TEST(test_one_wrong_clock_is_outvoted),
    TEST(test_a_majority_sets_the_clock),
    TEST(test_a_set_clock_outlives_a_restart),
    TEST(test_a_clock_that_comes_back),
    TEST(test_the_greatest_expiry_does_not_overflow),
};

T_MAIN("clocks", TESTS)
