/* A primary that is asked to leave hands over first, and loses nothing. */
#include "check.h"

#include "box.h"

static Box *
cluster(size_t replicas)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = 2 * ORR_NS_PER_S;
    box = box_new(3, replicas, &settings);
    box_boot_all(box);
    box_run(box, 10 * ORR_NS_PER_S);
    return box;
}

static OrrStatus
leave(Box *box, size_t index)
{
    return box_event(box, index, &(OrrEvent){.type = ORR_EVENT_LEAVE});
}

/* The key `x` has a slot of the last third: node 2's. */
#define OWNER 2u
#define SLOT 16287u

/* A replica takes over within a tenth of a second, with the last write, and the old primary
 * says that it may go. Nobody had to notice that anyone was gone. */
static void
test_a_replica_takes_over(void)
{
    Box *box = cluster(1);
    int owner;

    T_REQUIRE(box_owner(box, SLOT) == (int)OWNER);
    T_STR_EQ(box_command(box, OWNER, "SET x last"), "+OK\r\n");
    T_EQ(leave(box, OWNER), ORR_OK);
    T_TRUE(box_view(box, OWNER).handing_over);
    T_STR_EQ(box_command(box, OWNER, "SET x late"), ""); /* waits, and then goes elsewhere */
    box_run(box, ORR_NS_PER_S / 10);
    T_TRUE(g_str_has_prefix(box->reply->str, "-MOVED"));
    owner = box_owner(box, SLOT);
    T_TRUE(owner >= 0 && owner != (int)OWNER);
    T_FALSE(box_view(box, OWNER).handing_over);
    T_STR_EQ(box_command(box, (size_t)owner, "GET x"), "$4\r\nlast\r\n");
    T_TRUE(g_str_has_prefix(box_command(box, OWNER, "GET x"), "-MOVED"));
    T_EQ(leave(box, OWNER), ORR_OK); /* As a replica, it waits only for its primary's answer. */
    box_run(box, ORR_NS_PER_S / 20);
    T_FALSE(box_view(box, OWNER).handing_over);
    T_EQ(box_trace_count(box, "stops with writes"), 0);
    box_kill(box, OWNER);
    box_run(box, 10 * ORR_NS_PER_S);
    T_EQ(box_owner(box, SLOT), owner);
    box_free(box);
}

/* With nobody to take over there is nothing to wait for. */
static void
test_nobody_takes_over(void)
{
    Box *box = cluster(0);

    T_EQ(leave(box, OWNER), ORR_REFUSED);
    T_STR_EQ(box_command(box, OWNER, "SET x y"), "+OK\r\n");
    box_free(box);
    box = cluster(1);
    for (size_t i = 3; i < 6; i++) {
        box_kill(box, i);
    }
    box_run(box, 5 * ORR_NS_PER_S);
    T_EQ(leave(box, OWNER), ORR_REFUSED);
    box_free(box);
}

/* Who does not get votes does not keep the old primary for long. */
static void
test_waiting_has_an_end(void)
{
    Box *box = cluster(1);

    box_kill(box, 0);
    box_kill(box, 1);
    T_EQ(leave(box, OWNER), ORR_OK);
    box_run(box, 3 * ORR_NS_PER_S);
    T_FALSE(box_view(box, OWNER).handing_over);
    box_free(box);
}

static Box *
cluster_with(OrrSettings settings)
{
    Box *box;

    settings.node_timeout_ns = 2 * ORR_NS_PER_S;
    box = box_new(3, 2, &settings);
    box_boot_all(box);
    box_run(box, 10 * ORR_NS_PER_S);
    return box;
}

static void
fill_disk(Box *box, size_t index)
{
    box->nodes[index].disk_fails = true;
    (void)box_ask(box, OWNER, "SET x last");
    box_run(box, 3 * ORR_NS_PER_S);
}

/* Nodes 5 and 8 are the replicas of the owner. */
static void
test_a_replica_with_a_full_disk_is_passed_over(void)
{
    for (size_t round = 0; round < 4; round++) {
        OrrSettings settings = orr_settings_default();
        size_t full = round % 2 == 0 ? 5 : 8;
        Box *box;

        settings.coordination = round < 2 ? ORR_COORDINATION_RAFT : settings.coordination;
        box = cluster_with(settings);
        fill_disk(box, full);
        T_TRUE(g_str_has_prefix(box_ask(box, full, "CLUSTER FAILOVER"), "-MISCONF"));
        T_TRUE(g_str_has_prefix(box_ask(box, full, "CLUSTER RESET"), "-MISCONF"));
        T_TRUE(g_str_has_prefix(box_ask(box, full, "SAVE"), "-MISCONF"));

        T_EQ(leave(box, OWNER), ORR_OK);
        box_run(box, ORR_NS_PER_S);

        T_EQ(box_owner(box, SLOT), full == 5 ? 8 : 5);
        box_free(box);
    }
}

static void
test_a_primary_with_a_full_disk_hands_over(void)
{
    for (size_t round = 0; round < 2; round++) {
        OrrSettings settings = orr_settings_default();
        Box *box;

        settings.replication = round == 0 ? ORR_REPLICATION_LWW : ORR_REPLICATION_ASYNC;
        settings.appendfsync = round == 0 ? ORR_APPENDFSYNC_EVERYSEC : ORR_APPENDFSYNC_NO;
        box = cluster_with(settings);

        box->nodes[OWNER].disk_fails = true;
        (void)box_command(box, OWNER, "BGSAVE");
        box_run(box, 3 * ORR_NS_PER_S);

        T_TRUE(g_str_has_prefix(box_command(box, 5, "ROLE"), "*3\r\n$6\r\nmaster") ||
               g_str_has_prefix(box_command(box, 8, "ROLE"), "*3\r\n$6\r\nmaster"));
        box_free(box);
    }
}

/* The voters must learn that the drained primary has no vote, and they need it for that. With
 * SIGTERM its first messages are lost. A kill comes a twentieth of a heartbeat later. */
static void
stop_after_a_drain(OrrCoordination coordination, bool is_killed)
{
    OrrSettings settings = orr_settings_default();
    char line[100] = "CLUSTER MIGRATESLOTS SLOTSRANGE 0 8191 NODE ";
    Box *box;

    settings.coordination = coordination;
    box = box_new(2, 0, &settings);
    box_boot_all(box);
    box_run(box, 10 * ORR_NS_PER_S);
    orr_id_format(&box->nodes[1].config.id, line + strlen(line));
    T_STR_EQ(box_command(box, 0, line), "+OK\r\n");
    for (int step = 0; step < 100000 && box_owner(box, 0) != 1; step++) {
        box_run(box, ORR_NS_PER_MS / 20);
    }
    if (!is_killed) {
        box_cut(box, 0, 1, true);
        T_EQ(leave(box, 0), ORR_OK);
    }
    box_run(box, 50 * ORR_NS_PER_MS);
    box_heal(box);
    while (box_view(box, 0).handing_over) {
        box_run(box, ORR_NS_PER_MS);
    }
    box_kill(box, 0);
    box_run(box, 20 * ORR_NS_PER_S);

    T_STR_EQ(box_ask(box, 1, "SET b 1"), "+OK\r\n");
    box_free(box);
}

static void
test_a_drained_primary_can_stop_at_once(void)
{
    stop_after_a_drain(ORR_COORDINATION_EPOCH_VOTE, false);
    stop_after_a_drain(ORR_COORDINATION_EPOCH_VOTE, true);
    stop_after_a_drain(ORR_COORDINATION_RAFT, false);
}

/* Two of the four voters go, one right after the other. */
static void
test_a_voter_stays_until_a_forget_is_settled(void)
{
    for (OrrTime pause_ns = 0; pause_ns < 10 * ORR_NS_PER_MS; pause_ns += ORR_NS_PER_MS / 2) {
        OrrSettings settings = orr_settings_default();
        char line[100] = "CLUSTER FORGET ";
        Box *box;

        settings.voters = ORR_VOTERS_ALL;
        box = box_new(1, 3, &settings);
        box_boot_all(box);
        box_run(box, 10 * ORR_NS_PER_S);
        box_kill(box, 3);
        orr_id_format(&box->nodes[3].config.id, line + strlen(line));
        (void)box_command(box, 2, line);
        for (int i = 0; i < 1000 && box_trace_count(box, "member-forgotten") == 0; i++) {
            box_run(box, ORR_NS_PER_MS / 10);
        }
        T_TRUE(box_trace_count(box, "member-forgotten") > 0);
        box_run(box, pause_ns);
        (void)leave(box, 2);
        while (box_view(box, 2).handing_over) {
            box_run(box, ORR_NS_PER_MS);
        }
        box_kill(box, 2);
        box_run(box, 20 * ORR_NS_PER_S);

        T_STR_EQ(box_ask(box, 0, "SET b 1"), "+OK\r\n");
        box_free(box);
    }
}

/* Node 8 misses a write, and the primary is forgotten. Only node 5 can keep that write. */
static void
test_the_last_copy_hands_over_in_a_shard_without_a_primary(void)
{
    for (size_t leaver = 5; leaver <= 8; leaver += 3) {
        Box *box = cluster_with(orr_settings_default());
        char line[64] = "CLUSTER FORGET ";

        box_cut(box, OWNER, 8, true);
        T_STR_EQ(box_command(box, OWNER, "SET x last"), "+OK\r\n");
        box_run(box, 5 * ORR_NS_PER_S);
        orr_id_format(&box->nodes[OWNER].config.id, line + strlen(line));
        T_STR_EQ(box_ask(box, 0, line), "+OK\r\n");
        box_run(box, ORR_NS_PER_S / 10);

        (void)leave(box, leaver);
        for (unsigned i = 0; i < 2000 && box_view(box, leaver).handing_over; i++) {
            box_run(box, 10 * ORR_NS_PER_MS);
        }
        box_kill(box, leaver);
        box_run(box, 60 * ORR_NS_PER_S);

        T_STR_EQ(box_command(box, leaver == 5 ? 8 : 5, "GET x"), "$4\r\nlast\r\n");
        T_EQ(box_trace_count(box, "stops with writes"), 0);
        box_free(box);
    }
}

static void
test_the_last_copy_warns_if_nobody_can_take_it(void)
{
    Box *box = cluster(1);

    T_STR_EQ(box_command(box, OWNER, "SET x last"), "+OK\r\n");
    box_run(box, ORR_NS_PER_S);
    box_kill(box, OWNER);

    (void)leave(box, 5);
    box_run(box, ORR_NS_PER_S / 10);

    T_FALSE(box_view(box, 5).handing_over);
    T_EQ(box_trace_count(box, "stops with writes"), 1);
    box_free(box);
}

static const Test tests[] = {
    TEST(test_the_last_copy_hands_over_in_a_shard_without_a_primary),
    TEST(test_the_last_copy_warns_if_nobody_can_take_it),
    TEST(test_a_voter_stays_until_a_forget_is_settled),
    TEST(test_a_drained_primary_can_stop_at_once),
    TEST(test_a_replica_with_a_full_disk_is_passed_over),
    TEST(test_a_primary_with_a_full_disk_hands_over),
    TEST(test_a_replica_takes_over),
    TEST(test_nobody_takes_over),
    TEST(test_waiting_has_an_end),
};

T_MAIN("leave", tests)
