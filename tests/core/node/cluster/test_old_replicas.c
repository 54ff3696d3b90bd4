/* Replica 4 is cut off for longer than `replica-validity`, and returns when its primary is
 * down. Node 1 is that primary, and node 7 a replica that has all its data. */
#include "small_cluster.h"

static Box *
leave_behind(size_t replicas, bool has_raft)
{
    OrrSettings settings = quick_settings();
    Box *box;

    settings.replica_validity_ns = 4 * N;
    settings.coordination = has_raft ? ORR_COORDINATION_RAFT : settings.coordination;
    box = box_new(3, replicas, &settings);
    box_boot_all(box);
    box_run(box, 5 * N);
    T_STR_EQ(box_ask(box, 1, "SET c old"), "+OK\r\n");
    box_run(box, N);
    box->nodes[4].silent = true;
    T_STR_EQ(box_ask(box, 1, "SET c new"), "+OK\r\n");
    box_run(box, 8 * N);
    return box;
}

static void
restart_the_others(Box *box)
{
    for (size_t i = 0; i < box->count; i++) {
        if (i % 3 != 1) {
            box_cut_power(box, i);
            box_boot(box, i);
        }
    }
}

/* The shard waits until `holder` is back, and then has the new value. */
static void
expect_wait_for(Box *box, size_t holder)
{
    box->nodes[4].silent = false;
    box_run(box, 8 * N);
    T_EQ(box_owner(box, 7365), -1);

    box->nodes[holder].silent = false;
    box_run(box, 8 * N);
    T_STR_EQ(box_ask(box, (size_t)MAX(box_owner(box, 7365), 0), "GET c"), "$3\r\nnew\r\n");
    box_free(box);
}

static void
test_the_voters_restart(void)
{
    for (int has_raft = 0; has_raft < 2; has_raft++) {
        Box *box = leave_behind(1, has_raft);

        box->nodes[1].silent = true;
        restart_the_others(box);
        expect_wait_for(box, 1);
    }
}

static void
test_the_successor_fails_too(void)
{
    for (int has_raft = 0; has_raft < 2; has_raft++) {
        Box *box = leave_behind(2, has_raft);

        box_kill(box, 1);
        while (box_owner(box, 7365) != 7 && box->now_ns < 60 * N) {
            box_run(box, N / 10);
        }
        box->nodes[7].silent = true;
        box_run(box, 3 * N);
        restart_the_others(box);
        expect_wait_for(box, 7);
    }
}

static void
test_the_primary_takes_a_new_epoch(void)
{
    for (int has_raft = 0; has_raft < 2; has_raft++) {
        Box *box = leave_behind(1, has_raft);

        T_TRUE(g_str_has_prefix(box_ask(box, 0, "CLUSTER BUMPEPOCH"), "+"));
        box_run(box, N);
        T_TRUE(g_str_has_prefix(box_ask(box, 1, "CLUSTER BUMPEPOCH"), "+BUMPED"));
        box->nodes[1].silent = true;
        expect_wait_for(box, 1);
    }
}

static void
forget_primary(Box *box)
{
    char line[64] = "CLUSTER FORGET ";

    orr_id_format(&box->nodes[1].config.id, line + strlen(line));
    box_kill(box, 1);
    box_run(box, 3 * N);
    T_STR_EQ(box_ask(box, 0, line), "+OK\r\n");
}

static void
test_the_primary_is_forgotten(void)
{
    for (int has_raft = 0; has_raft < 2; has_raft++) {
        Box *box = leave_behind(2, has_raft);

        box->nodes[7].silent = true;
        forget_primary(box);
        expect_wait_for(box, 7);

        box = leave_behind(1, has_raft); /* Here the old copy is the only one. */
        forget_primary(box);
        box->nodes[4].silent = false;
        box_run(box, 8 * N);
        T_STR_EQ(box_ask(box, 4, "GET c"), "$3\r\nold\r\n");
        box_free(box);
    }
}

/* No voter hears a leader after the primary has died, so each may win, also one that was cut
 * off. */
static void
test_the_old_replica_leads_the_log(void)
{
    for (uint64_t seed = 0; seed < 8; seed++) {
        OrrSettings settings = quick_settings();
        Box *box;

        settings.replica_validity_ns = 4 * N;
        settings.coordination = ORR_COORDINATION_RAFT;
        box = box_new(1, 2, &settings);
        box->nodes[2].config.settings.failover = false;
        box_boot_all(box);
        box_run(box, 5 * N + (OrrTime)seed * N / 7);
        T_STR_EQ(box_ask(box, 0, "SET c old"), "+OK\r\n");
        box_run(box, N);
        box->nodes[1].silent = true;
        T_STR_EQ(box_ask(box, 0, "SET c new"), "+OK\r\n");
        box_run(box, 8 * N);
        box_kill(box, 0);
        box_run(box, 3 * N + (OrrTime)seed * N / 5);
        box->nodes[1].silent = false;
        box_run(box, 8 * N);

        T_EQ(box_owner(box, 7365), -1);
        box_free(box);
    }
}

static GByteArray *
newest_log(Box *box, size_t index)
{
    const GPtrArray *files = box->nodes[index].files;
    const BoxFile *newest = NULL;

    for (guint i = 0; i < files->len; i++) {
        const BoxFile *file = files->pdata[i];

        if (file->kind == ORR_FILE_LOG &&
            (newest == NULL || file->generation > newest->generation)) {
            newest = file;
        }
    }
    g_assert(newest != NULL);
    return newest->bytes;
}

/* Both members get two values, and die. `sizes` are those of their logs after the first value.
 */
static Box *
write_twice(bool has_raft, guint sizes[2])
{
    OrrSettings settings = quick_settings();
    Box *box;

    settings.replica_validity_ns = 10 * N;
    settings.coordination = has_raft ? ORR_COORDINATION_RAFT : settings.coordination;
    box = box_new(3, 1, &settings);
    box_boot_all(box);
    box_run(box, 5 * N);
    T_STR_EQ(box_ask(box, 1, "SET c old"), "+OK\r\n");
    box_run(box, 3 * N);
    sizes[0] = newest_log(box, 1)->len;
    sizes[1] = newest_log(box, 4)->len;
    T_STR_EQ(box_ask(box, 1, "SET c new"), "+OK\r\n");
    box_run(box, 12 * N);
    box_kill(box, 1);
    box_kill(box, 4);
    return box;
}

static void
test_a_replica_of_a_shorter_history_is_fit(void)
{
    for (int has_raft = 0; has_raft < 2; has_raft++) {
        guint sizes[2];
        Box *box = write_twice(has_raft, sizes);

        g_byte_array_set_size(newest_log(box, 1), sizes[0]);
        g_byte_array_set_size(newest_log(box, 4), sizes[1]);
        box_boot(box, 1);
        box_boot(box, 4);
        box_run(box, 2 * N);
        T_EQ(box_owner(box, 7365), 1);
        box_kill(box, 1);
        box_run(box, 3 * N);

        T_STR_EQ(box_ask(box, 4, "GET c"), "$3\r\nold\r\n");
        box_free(box);
    }
}

static void
expect_wait_for_replica(Box *box)
{
    box_boot(box, 1);
    box_run(box, 15 * N);
    T_EQ(box_owner(box, 7365), -1);

    box_boot(box, 4);
    box_run(box, 5 * N);
    T_STR_EQ(box_ask(box, 4, "GET c"), "$3\r\nnew\r\n");
    box_free(box);
}

static void
test_an_old_primary_waits_for_its_replica(void)
{
    for (int has_raft = 0; has_raft < 2; has_raft++) {
        guint sizes[2];
        Box *box = write_twice(has_raft, sizes);

        g_byte_array_set_size(newest_log(box, 1), sizes[0]);
        expect_wait_for_replica(box);
    }
}

static void
test_an_old_primary_waits_after_a_restart_of_the_voters(void)
{
    for (int has_raft = 0; has_raft < 2; has_raft++) {
        guint sizes[2];
        Box *box = write_twice(has_raft, sizes);

        g_byte_array_set_size(newest_log(box, 1), sizes[0]);
        box_run(box, 10 * N);
        restart_the_others(box);
        expect_wait_for_replica(box);
    }
}

static void
test_a_primary_with_a_short_log_waits_for_its_replica(void)
{
    Box *box = three_shards(ORR_REPLICATION_ASYNC);
    guint size;

    start_six(box);
    size = newest_log(box, 1)->len;
    T_STR_EQ(box_ask(box, 1, "SET c new"), "+OK\r\n");
    box_run(box, 2 * N);
    box_kill(box, 4);
    (void)box_event(box, 1, &(OrrEvent){.type = ORR_EVENT_LEAVE});
    box_run(box, 5 * N);
    box_kill(box, 1);
    g_byte_array_set_size(newest_log(box, 1), size);
    expect_wait_for_replica(box);
}

static const Test TESTS[] = {
    TEST(test_an_old_primary_waits_after_a_restart_of_the_voters),
    TEST(test_a_primary_with_a_short_log_waits_for_its_replica),
    TEST(test_a_replica_of_a_shorter_history_is_fit),
    TEST(test_an_old_primary_waits_for_its_replica),
    TEST(test_the_voters_restart),
    TEST(test_the_successor_fails_too),
    TEST(test_the_primary_takes_a_new_epoch),
    TEST(test_the_primary_is_forgotten),
    TEST(test_the_old_replica_leads_the_log),
};

T_MAIN("replicas with old data", TESTS)
