/* WAIT when the shard has changed since the write. The key `b` is in the first shard, whose
 * replica is node 3. */
#include "small_cluster.h"

/* Returns the answer to one more command of an open connection. */
static const char *
send_more(Box *box, size_t index, uint64_t client, const char *line)
{
    g_autofree char *text = g_strdup_printf("%s\r\n", line);
    OrrEvent event = {.type = ORR_EVENT_REQUEST, .request = {.client = client}};

    event.request.bytes = orr_bytes_of_string(text);
    g_string_truncate(box->reply, 0);
    T_EQ(box_event(box, index, &event), ORR_OK);
    box_run(box, N / 20);
    return box->reply->str;
}

static void
isolate(Box *box, size_t index)
{
    for (size_t i = 0; i < box->count; i++) {
        if (i != index) {
            box_cut(box, index, i, true);
        }
    }
}

/* Returns a connection of node 0, whose write the failover has taken. */
static uint64_t
lose_a_write(Box *box)
{
    uint64_t client;

    start_six(box);
    isolate(box, 0);
    T_STR_EQ(box_command(box, 0, "SET b lost"), "+OK\r\n");
    client = box->next_client;
    T_STR_EQ(send_more(box, 0, client, "WAIT 1 10"), ":0\r\n");
    box_run(box, 5 * N);
    box_heal(box);
    box_run(box, 3 * N);
    return client;
}

static void
test_a_later_write_hides_no_failover(void)
{
    Box *box = three_shards(ORR_REPLICATION_ASYNC);
    uint64_t client = lose_a_write(box);

    T_STR_EQ(box_command(box, 0, "CLUSTER FAILOVER"), "+OK\r\n");
    box_run(box, 3 * N);
    T_STR_EQ(send_more(box, 0, client, "SET {b}2 1"), "+OK\r\n");

    T_TRUE(g_str_has_prefix(send_more(box, 0, client, "WAIT 1 10"), "-UNBLOCKED"));
    T_TRUE(g_str_has_prefix(send_more(box, 0, client, "WAIT 1 10"), "-UNBLOCKED"));
    T_STR_EQ(send_more(box, 0, client, "SET b again\r\nWAIT 1 0"), "+OK\r\n:1\r\n");
    box_free(box);
}

static void
test_the_change_to_lww_hides_no_failover(void)
{
    Box *box = three_shards(ORR_REPLICATION_ASYNC);
    uint64_t client = lose_a_write(box);

    for (size_t i = 0; i < box->count; i++) {
        OrrEvent change = {.type = ORR_EVENT_SETTINGS,
                           .settings = &box->nodes[i].config.settings};

        box->nodes[i].config.settings.active_replica = true;
        T_EQ(box_event(box, i, &change), ORR_OK);
    }
    box_run(box, 5 * N);

    T_TRUE(g_str_has_prefix(send_more(box, 0, client, "WAIT 1 10"), "-UNBLOCKED"));
    box_free(box);
}

static void
test_another_shard_confirms_no_write(void)
{
    Box *box = three_shards(ORR_REPLICATION_LWW);
    uint64_t client;

    start_six(box);
    box_cut(box, 0, 3, true);
    box_run(box, 2 * N);
    /* Only a member without keys may leave behind a cut. */
    T_STR_EQ(box_command(box, 3, "SET b lost\r\nDEL b"), "+OK\r\n:1\r\n");
    client = box->next_client;
    follow(box, 3, 1);
    box_run(box, 5 * N);

    T_TRUE(g_str_has_prefix(send_more(box, 3, client, "WAIT 1 10"), "-UNBLOCKED"));
    box_free(box);
}

static void
test_a_replica_that_has_left_does_not_count(void)
{
    Box *box = three_shards(ORR_REPLICATION_ASYNC);
    uint64_t client;

    start_six(box);
    T_STR_EQ(box_command(box, 0, "SET b 1"), "+OK\r\n");
    client = box->next_client;
    box_run(box, N);
    T_STR_EQ(send_more(box, 0, client, "WAIT 1 10"), ":1\r\n");
    follow(box, 3, 1);
    box_run(box, N);

    T_STR_EQ(send_more(box, 0, client, "WAIT 1 10"), ":0\r\n");
    box_free(box);
}

static void
test_a_wiped_member_counts_once(void)
{
    Box *box = three_shards(ORR_REPLICATION_LWW);
    uint64_t client;

    start_six(box);
    T_STR_EQ(box_command(box, 0, "SET b 1"), "+OK\r\n");
    client = box->next_client;
    T_STR_EQ(send_more(box, 0, client, "WAIT 1 10"), ":1\r\n");
    box_kill(box, 3);
    box_wipe(box, 3, false);
    box->nodes[3].config.id.bytes[ORR_ID_SIZE - 1] ^= 0x80;
    box_boot(box, 3);

    for (int i = 0; i < 60; i++) {
        T_TRUE(strcmp(send_more(box, 0, client, "WAIT 2 10"), ":2\r\n") != 0);
    }
    T_STR_EQ(send_more(box, 0, client, "WAIT 1 10"), ":1\r\n");
    box_free(box);
}

static void
test_a_replica_that_was_reset_does_not_count(void)
{
    Box *box = three_shards(ORR_REPLICATION_ASYNC);
    uint64_t client;

    start_six(box);
    T_STR_EQ(box_command(box, 0, "SET b 1"), "+OK\r\n");
    client = box->next_client;
    T_STR_EQ(send_more(box, 0, client, "WAIT 1 10"), ":1\r\n");
    T_STR_EQ(box_ask(box, 3, "CLUSTER RESET"), "+OK\r\n");
    box_run(box, 3 * N / 2);

    T_STR_EQ(send_more(box, 0, client, "WAIT 1 10"), ":0\r\n");
    box_free(box);
}

/* The slot may have moved while the member was out, and its write is then dropped. */
static void
test_a_readmitted_member_confirms_no_earlier_write(void)
{
    Box *box = three_shards(ORR_REPLICATION_LWW);
    char forget[64] = "CLUSTER FORGET ";
    char meet[100];
    char ip[ORR_ADDRESS_TEXT_SIZE];
    uint64_t client;

    start_six(box);
    isolate(box, 3);
    T_STR_EQ(box_command(box, 3, "SET b alone"), "+OK\r\n");
    client = box->next_client;
    box_run(box, 3 * N);
    orr_id_format(&box->nodes[3].config.id, forget + strlen(forget));
    T_STR_EQ(box_ask(box, 0, forget), "+OK\r\n");
    box_heal(box);
    box_run(box, 2 * N);
    orr_address_format_ip(&box->nodes[3].address, ip);
    g_snprintf(meet, sizeof meet, "CLUSTER MEET %s %u %u", ip, box->nodes[3].address.port,
               box->nodes[3].address.bus_port);
    T_STR_EQ(box_ask(box, 0, meet), "+OK\r\n");
    box_run(box, 5 * N);

    T_TRUE(g_str_has_prefix(send_more(box, 3, client, "WAIT 1 10"), "-UNBLOCKED"));
    T_STR_EQ(send_more(box, 3, client, "SET b again\r\nWAIT 1 0"), "+OK\r\n:1\r\n");
    box_free(box);
}

/* The primary still hears its replica, which gets nothing. */
static void
test_a_replica_behind_a_one_way_cut_permits_no_writes(void)
{
    for (int merges = 0; merges < 2; merges++) {
        OrrSettings settings = quick_settings();
        Box *box;

        settings.replication = merges ? ORR_REPLICATION_LWW : ORR_REPLICATION_ASYNC;
        settings.min_replicas_to_write = 1;
        box = box_new(3, 1, &settings);
        start_six(box);
        box_cut(box, 0, 3, false);
        box_run(box, 2 * N);
        for (int i = 0; i < 20; i++) {
            T_TRUE(g_str_has_prefix(box_ask(box, 0, "SET b 1"), "-NOREPLICAS"));
            box_run(box, N / 4);
        }
        box_heal(box);
        box_run(box, 3 * N);

        T_STR_EQ(box_ask(box, 0, "SET b 1"), "+OK\r\n");
        box_free(box);
    }
}

static const Test TESTS[] = {
    TEST(test_a_readmitted_member_confirms_no_earlier_write),
    TEST(test_a_replica_behind_a_one_way_cut_permits_no_writes),
    TEST(test_a_replica_that_was_reset_does_not_count),
    TEST(test_a_later_write_hides_no_failover),
    TEST(test_the_change_to_lww_hides_no_failover),
    TEST(test_another_shard_confirms_no_write),
    TEST(test_a_replica_that_has_left_does_not_count),
    TEST(test_a_wiped_member_counts_once),
};

T_MAIN("wait", TESTS)
