/* A node whose disk fails now and then, whose log is rotated often, and that is killed in
 * between: it always starts again from what it left, and has what it acknowledged. */
#include "box.h"
#include "check.h"

#define N ORR_NS_PER_S

static Box *
alone(OrrAppendFsync appendfsync)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = N;
    settings.appendfsync = appendfsync;
    settings.log_rotate_size = 4096;
    box = box_new(1, 0, &settings);
    box_boot_all(box);
    box_run(box, 2 * N);
    return box;
}

#define KEYS 3000u /* a snapshot of them takes several steps */

/* Values count up. `kept` is by key the last that was acknowledged. */
static void
write_one(Box *box, OrrRng *rng, long *kept, long number)
{
    size_t key = orr_rng_below(rng, KEYS);
    g_autofree char *filler = g_strnfill(400, 'x');
    g_autofree char *command = g_strdup_printf("SET k%zu %ld-%s", key, number, filler);

    (void)box_command(box, 0, command);
    box_run(box, ORR_NS_PER_MS * orr_rng_between(rng, 1, 3)); /* it waits for the disk */
    if (g_str_has_prefix(box->reply->str, "+OK")) {
        kept[key] = number;
    }
}

/* What is there was acknowledged last, or was asked for later, without an answer. */
static void
check_kept(Box *box, long *kept)
{
    for (size_t key = 0; key < KEYS; key++) {
        if (kept[key] == 0) {
            continue;
        }
        g_autofree char *command = g_strdup_printf("GET k%zu", key);
        const char *body = strstr(box_command(box, 0, command), "\r\n");
        long found = body == NULL ? 0 : strtol(body + 2, NULL, 10);

        if (found < kept[key]) {
            fprintf(stderr, "k%zu: %ld was acknowledged, %ld is there\n", key, kept[key],
                    found);
            T_TRUE(false);
        }
        kept[key] = found;
    }
}

/* 30 lives, each with writes, failures of the disk and a sudden end. */
static void
live_and_die(uint64_t seed, OrrAppendFsync appendfsync)
{
    Box *box = alone(appendfsync);
    OrrRng rng = orr_rng_new(seed);
    long kept[KEYS] = {0};
    long number = 0;

    for (size_t key = 0; key < KEYS; key++) {
        g_autofree char *command = g_strdup_printf("SET k%zu 0", key);

        (void)box_command(box, 0, command);
    }

    for (int life = 0; life < 30; life++) {
        int writes = (int)orr_rng_below(&rng, 60);

        for (int i = 0; i < writes; i++) {
            if (orr_rng_below(&rng, 12) == 0) {
                box->nodes[0].disk_fails = !box->nodes[0].disk_fails;
            }
            if (orr_rng_below(&rng, 20) == 0) {
                box_run(box, N);
            }
            write_one(box, &rng, kept, ++number);
        }
        box_kill(box, 0);
        box->nodes[0].disk_fails = false;
        box_boot(box, 0);
        box_run(box, 2 * N);
        if (box_owner(box, 0) != 0) {
            fprintf(stderr, "seed=%d life %d: does not serve\n%s\n", (int)seed, life,
                    box->traces->len > 600 ? box->traces->str + box->traces->len - 600
                                           : box->traces->str);
            T_REQUIRE(false);
        }
        if (appendfsync == ORR_APPENDFSYNC_ALWAYS) {
            check_kept(box, kept);
        }
    }
    box_free(box);
}

static void
test_always(void)
{
    uint64_t seed = t_seed(1);

    for (uint64_t i = 0; i < 10; i++) {
        live_and_die(seed + i, ORR_APPENDFSYNC_ALWAYS);
    }
}

static void
test_everysec(void)
{
    uint64_t seed = t_seed(1);

    for (uint64_t i = 0; i < 10; i++) {
        live_and_die(seed + i, ORR_APPENDFSYNC_EVERYSEC);
    }
}

static void
test_a_disk_that_stays_full_collects_no_files(void)
{
    Box *box = alone(ORR_APPENDFSYNC_ALWAYS);
    guint before = box->nodes[0].files->len;

    T_STR_EQ(box_ask(box, 0, "SET kept 1"), "+OK\r\n");
    box->nodes[0].disk_fails = true;
    (void)box_ask(box, 0, "SET refused 1");
    box_run(box, 60 * N);
    T_TRUE(box->nodes[0].files->len < before + 8);

    box_kill(box, 0);
    box->nodes[0].disk_fails = false;
    box_boot(box, 0);
    box_run(box, 2 * N);
    T_STR_EQ(box_ask(box, 0, "GET kept"), "$1\r\n1\r\n");
    box_free(box);
}

static void
test_wait_counts_no_lww_member_with_a_full_disk(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.replication = ORR_REPLICATION_LWW;
    settings.appendfsync = ORR_APPENDFSYNC_ALWAYS;
    box = box_new(1, 1, &settings);
    box_boot_all(box);
    box_run(box, 10 * N);
    for (int round = 0; round < 6; round++) {
        box->nodes[1].disk_fails = round < 5;

        (void)box_command(box, 0, "SET k v\r\nWAIT 1 4000");
        box_run(box, 5 * N);

        T_STR_EQ(box->reply->str, round < 5 ? "+OK\r\n:0\r\n" : "+OK\r\n:1\r\n");
    }
    box_free(box);
}

static void
test_restarts_do_not_pile_up_logs(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = box_new(1, 0, &settings);

    for (int i = 1; i <= 100; i++) {
        g_autofree char *count = g_strdup_printf(":%d\r\n", i);

        box_boot(box, 0);
        box_run(box, 100 * ORR_NS_PER_MS);
        T_STR_EQ(box_ask(box, 0, "INCR starts"), count);
        box_kill(box, 0);
    }
    T_TRUE(box->nodes[0].files->len < 70);
    box_free(box);
}

static void
test_an_acknowledged_loss_stays_so_without_writes(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = box_new(3, 0, &settings);

    box_boot_all(box);
    box_run(box, 10 * ORR_NS_PER_S);
    T_STR_EQ(box_ask(box, 0, "SET b lost"), "+OK\r\n");
    box_run(box, 20 * ORR_NS_PER_S);
    box_kill(box, 0);
    box_drop_file(box, 0, ORR_FILE_LOG);
    box_boot(box, 0);
    box_run(box, 20 * ORR_NS_PER_S);
    T_TRUE(box_traced(box, "starts without data"));
    T_REQUIRE(strstr(box_ask(box, 0, "INFO persistence"), "data_lost_bytes:0\r") == NULL);

    T_STR_EQ(box_ask(box, 0, "CLUSTER LEDGER ACKNOWLEDGE"), "+OK\r\n");
    box_run(box, 20 * ORR_NS_PER_S);

    T_TRUE(strstr(box_ask(box, 0, "INFO persistence"), "data_lost_bytes:0\r") != NULL);
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_an_acknowledged_loss_stays_so_without_writes),
    TEST(test_restarts_do_not_pile_up_logs),
    TEST(test_wait_counts_no_lww_member_with_a_full_disk),
    TEST(test_a_disk_that_stays_full_collects_no_files),
    TEST(test_always),
    TEST(test_everysec),
};

T_MAIN("disk faults", TESTS)
