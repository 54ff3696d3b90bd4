/* An operator sends a replica to another shard with CLUSTER REPLICATE. */
#include "small_cluster.h"

static void
test_last_copy_refuses_another_primary(void)
{
    Box *box = three_shards(ORR_REPLICATION_ASYNC);
    g_autofree char *replicate = NULL;
    char id[ORR_ID_HEX_SIZE + 1];

    orr_id_format(&box->nodes[0].config.id, id);
    replicate = g_strconcat("CLUSTER REPLICATE ", id, NULL);
    start_five(box);
    box_kill(box, 1);
    box_kill(box, 4);
    box_boot(box, 4);
    box_run(box, 3 * N);
    T_TRUE(g_str_has_prefix(box_command(box, 4, replicate), "-ERR This replica may have"));

    box_boot(box, 1);
    box_run(box, 3 * N);
    T_STR_EQ(box_ask(box, 4, replicate), "+OK\r\n");
    box_free(box);
}

static void
test_an_lww_member_lists_what_it_drops(void)
{
    Box *box = three_shards(ORR_REPLICATION_LWW);

    start_six(box);
    T_STR_EQ(box_ask(box, 4, "MSET {c}shared 1 {c}alone 1"), "+OK\r\n");
    T_STR_EQ(box_ask(box, 4, "DEL c {c}shared"), ":2\r\n");
    box_run(box, 2 * N);
    box_cut(box, 1, 4, true);
    T_STR_EQ(box_ask(box, 4, "DEL {c}alone"), ":1\r\n");
    box_run(box, 2 * N); /* Only a member without keys may leave behind a cut. */
    follow(box, 4, 0);

    T_TRUE(strstr(box_ask(box, 4, "CLUSTER LEDGER"), "{c}alone") != NULL);
    T_TRUE(strstr(box->reply->str, "{c}shared") == NULL);
    box_free(box);
}

static void
test_fields_expire_while_a_replica_changes_its_shard(void)
{
    Box *box = three_shards(ORR_REPLICATION_ASYNC);

    start_six(box);
    follow(box, 4, 0);
    box_cut(box, 1, 4, true);
    for (int step = 0; step < 20; step++) {
        box_run(box, N / 20);
        T_STR_EQ(box_ask(box, 1, "HSETEX {c}h PX 9000 FIELDS 1 f 1"), ":1\r\n");
    }
    box_free(box);
}

/* The key `b` is in the first shard. */
static void
test_a_moved_replica_answers_no_false_miss(void)
{
    for (int is_lww = 0; is_lww < 2; is_lww++) {
        Box *box = three_shards(is_lww ? ORR_REPLICATION_LWW : ORR_REPLICATION_ASYNC);

        start_six(box);
        T_STR_EQ(box_ask(box, 0, "SET b kept"), "+OK\r\n");
        follow(box, 4, 0);
        for (int step = 0; step < 1000; step++) {
            T_REQUIRE(strstr(box_command(box, 4, "READONLY\r\nGET b"), "$-1") == NULL);
            box_run(box, N / 1000);
        }
        T_TRUE(strstr(box_command(box, 4, "READONLY\r\nGET b"), "kept") != NULL);
        box_free(box);
    }
}

static void
test_last_copy_stays_just_after_a_death(void)
{
    Box *box = three_shards(ORR_REPLICATION_ASYNC);
    char line[64] = "CLUSTER REPLICATE ";

    orr_id_format(&box->nodes[0].config.id, line + strlen(line));
    start_six(box);
    box_kill(box, 1);
    box_run(box, 5 * ORR_NS_PER_MS);

    T_TRUE(box_ask(box, 4, line)[0] == '-');
    box_run(box, 3 * N);
    T_STR_EQ(box_ask(box, 4, "GET c"), "$4\r\nkept\r\n");
    box_free(box);
}

/* The refused command pauses the member's writes only for a moment. */
static void
test_an_lww_member_keeps_writes_that_nobody_else_has(void)
{
    Box *box = three_shards(ORR_REPLICATION_LWW);
    char replicate[64] = "CLUSTER REPLICATE ";

    orr_id_format(&box->nodes[0].config.id, replicate + strlen(replicate));
    start_six(box);
    box_run(box, 2 * N);
    box_cut(box, 1, 4, true);
    T_STR_EQ(box_ask(box, 4, "SET {c}alone 1"), "+OK\r\n");
    T_EQ(box_ask(box, 4, replicate)[0], '-');

    box_heal(box);
    T_STR_EQ(box_ask(box, 4, "SET {c}later 2"), "+OK\r\n");
    box_run(box, 5 * N);
    T_STR_EQ(box_ask(box, 1, "MGET {c}alone {c}later"), "*2\r\n$1\r\n1\r\n$1\r\n2\r\n");
    T_STR_EQ(box_ask(box, 4, replicate), "+OK\r\n");
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_an_lww_member_keeps_writes_that_nobody_else_has),
    TEST(test_last_copy_stays_just_after_a_death),
    TEST(test_last_copy_refuses_another_primary),
    TEST(test_an_lww_member_lists_what_it_drops),
    TEST(test_fields_expire_while_a_replica_changes_its_shard),
    TEST(test_a_moved_replica_answers_no_false_miss),
};

T_MAIN("replicas that change their shard", TESTS)
