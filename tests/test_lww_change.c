/* A shard changes from async to lww and back, while clients write. */
#include "lww_box.h"

static Box *
boot_async(void)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.replication = ORR_REPLICATION_ASYNC;
    box = boot(1, settings);
    (void)say(box, 0, "SET s v EX 9000;HSET h f 1 g 2;EXPIRE h 9000;SET gone 1;SET n 0");
    return box;
}

static size_t
count_lww(const Box *box)
{
    size_t count = 0;

    for (size_t i = 0; i < box->count; i++) {
        count += orr_node_lww(box->nodes[i].node) != NULL;
    }
    return count;
}

/* As CONFIG SET and CONFIG REWRITE do. */
static void
want(Box *box, size_t index, bool lww)
{
    OrrSettings *settings = &box->nodes[index].config.settings;

    settings->active_replica = lww;
    T_EQ(box_event(box, index, &(OrrEvent){.type = ORR_EVENT_SETTINGS, .settings = settings}),
         ORR_OK);
}

static void
all_want(Box *box, bool lww)
{
    for (size_t i = 0; i < box->count; i++) {
        want(box, i, lww);
    }
}

/* Increments at all members, in each millisecond at first. Returns the acknowledged ones. */
static int
load(Box *box)
{
    g_autoptr(GString) replies = g_string_new(NULL);
    int count = 0;

    for (int i = 0; i < 120; i++) {
        for (size_t index = 0; index < box->count; index++) {
            (void)box_command(box, index, "INCR n");
            box_run(box, i < 30 ? MS / 3 : 15 * MS);
            g_string_append_printf(replies, "\n%s", box->reply->str);
        }
    }
    for (const char *at = replies->str; (at = strstr(at, "\n:")) != NULL; at++) {
        count++;
    }
    return count;
}

static void
check_data(Box *box, int count)
{
    g_autofree char *expected = g_strdup_printf("OK %d v 1 2", count);

    T_EVERYWHERE(box, "READONLY;GET n;GET s;HMGET h f g", expected);
    for (size_t i = 0; i < box->count; i++) {
        T_HAS(say(box, i, "READONLY;TTL s"), "OK 8");
        T_HAS(say(box, i, "READONLY;TTL h"), "OK 8");
    }
}

/* A rolling restart changes the shard when its last member has the new setting, whichever is
 * first. No acknowledged increment is lost or counted twice. */
static void
test_rolling_restarts(void)
{
    Box *box = boot_async();
    int count = 0;

    for (size_t round = 0; round < 6; round++) {
        bool to_lww = round % 2 == 0;

        for (size_t i = 0; i < 3; i++) {
            size_t index = (round + i) % 3;

            T_EQ(count_lww(box), to_lww ? 0 : 3);
            (void)box_event(box, index, &(OrrEvent){.type = ORR_EVENT_LEAVE});
            box_run(box, 200 * MS);
            box->nodes[index].config.settings.replication =
                to_lww ? ORR_REPLICATION_LWW : ORR_REPLICATION_ASYNC;
            restart(box, index);
            count += load(box);
        }
        T_EQ(count_lww(box), to_lww ? 3 : 0);
        check_data(box, count);
    }
    T_TRUE(count > 2000);
    box_free(box);
}

/* `active-replica` changes a running shard. Replicas convert their own data and fetch none. */
static void
test_change_without_restart(void)
{
    Box *box = boot_async();
    int count = 0;

    for (int i = 0; i < 100; i++) {
        (void)say(box, 0, "SET k%d v;HSET h%d f v", i, i);
    }
    all_want(box, true);
    count += load(box);
    for (size_t i = 0; i < 3; i++) {
        OrrLwwView view;

        T_REQUIRE(orr_node_lww(box->nodes[i].node) != NULL);
        orr_lww_view(orr_node_lww(box->nodes[i].node), &view);
        T_TRUE(view.fetched < 10);
    }
    all_want(box, false);
    count += load(box);
    T_EQ(count_lww(box), 0);
    check_data(box, count);
    box_free(box);
}

/* All members die during a change, in either direction and at each millisecond of it. */
static void
test_crashes_during_a_change(void)
{
    for (int ms = 0; ms < 8; ms++) {
        Box *box = boot_async();
        int count = 0;

        for (int round = 0; round < 2; round++) {
            all_want(box, round == 0);
            box_run(box, ms * MS);
            for (size_t i = 0; i < 3; i++) {
                count += box_command(box, i, "INCR n")[0] == ':';
                box_kill(box, i);
            }
            box_boot_all(box);
            box_run(box, 10 * SECOND);
            T_EQ(count_lww(box), round == 0 ? 3 : 0);
            check_data(box, count);
        }
        box_free(box);
    }
}

/* A replica that has missed the last writes before the change brings no deleted key back. */
static void
test_a_replica_is_behind(void)
{
    Box *box = boot_async();

    want(box, 1, true);
    want(box, 2, true);
    box_run(box, SECOND);
    isolate(box, 2);
    T_STR_EQ(say(box, 0, "DEL gone"), "1");
    want(box, 0, true);
    box_run(box, 5 * SECOND);
    T_EQ(count_lww(box), 2);
    box_heal(box);
    for (int i = 0; i < 4000; i++) { /* nor does it answer before it has fetched the data */
        T_REQUIRE(strcmp(box_command(box, 2, "GET s"), "$-1\r\n") != 0);
        box_run(box, MS);
    }
    T_EVERYWHERE(box, "GET gone;GET s", "nil v");
    box_free(box);
}

/* The shard does not change back while a member that is cut off has writes of its own. */
static void
test_back_waits_for_all_writes(void)
{
    Box *box = boot_async();

    all_want(box, true);
    box_run(box, 2 * SECOND);
    isolate(box, 2);
    T_STR_EQ(say(box, 2, "INCR n"), "1");
    all_want(box, false);
    box_run(box, 10 * SECOND);
    T_HAS(say(box, 0, "INFO lww"), "lww_change_waits_because:a member does not answer");
    heal(box);
    T_EQ(count_lww(box), 0);
    check_data(box, 1);
    box_free(box);
}

/* A value that lww cannot hold keeps the shard async, and INFO says so. */
static void
test_a_large_value_is_not_lost(void)
{
    Box *box = boot_async();

    T_STR_EQ(say(box, 0, "SETRANGE big 3000000 x"), "3000001");
    all_want(box, true);
    box_run(box, 3 * SECOND);
    T_HAS(say(box, 0, "INFO lww"), "lww_change_waits_because:a value is too large");
    (void)say(box, 0, "DEL big");
    box_run(box, 12 * SECOND);
    T_EQ(count_lww(box), 3);
    box_free(box);
}

/* A member leaves by CLUSTER RESET. Its data go, and that deletes nothing at the others. */
static void
test_reset_deletes_nothing(void)
{
    Box *box = boot(1, lww_settings());

    (void)say(box, 2, "SET k v");
    T_STR_EQ(say(box, 2, "CLUSTER RESET HARD"), "OK");
    box_run(box, 5 * SECOND);
    T_STR_EQ(say(box, 2, "DBSIZE"), "0");
    T_STR_EQ(say(box, 0, "GET k"), "v");
    box_free(box);
}

/* Members change their settings at random, among cuts and restarts. Once they agree, the shard
 * runs what they want, all have the same data, and the old data are still there. */
static void
test_random_changes(void)
{
    OrrRng rng = orr_rng_new(t_seed(1));
    Box *box = boot_async();

    for (int round = 0; round < 20; round++) {
        bool lww = round % 2 == 0;

        for (int i = 0; i < 25; i++) {
            size_t index = orr_rng_below(&rng, 3);
            uint64_t event = orr_rng_below(&rng, 12);

            (void)box_command(box, orr_rng_below(&rng, 3), "INCR n");
            if (event == 0) {
                isolate(box, index);
            } else if (event < 3) {
                box_heal(box);
            } else if (event == 3) {
                restart(box, index);
            } else if (event == 4) {
                (void)box_command(box, index, "CLUSTER FAILOVER");
            } else {
                want(box, index, event == 5 ? !lww : lww);
            }
            box_run(box, MS << orr_rng_below(&rng, 13));
        }
        all_want(box, lww);
        heal(box);
        box_run(box, 12 * SECOND);
        T_EQ(count_lww(box), lww ? 3 : 0);
        T_TRUE(box_owner(box, 0) != -1);
        check_data(
            box, (int)g_ascii_strtoll(say(box, 0, "READONLY;GET n") + strlen("OK"), NULL, 10));
    }
    box_free(box);
}

static const Test tests[] = {
    TEST(test_rolling_restarts),          TEST(test_change_without_restart),
    TEST(test_crashes_during_a_change),   TEST(test_a_replica_is_behind),
    TEST(test_back_waits_for_all_writes), TEST(test_a_large_value_is_not_lost),
    TEST(test_reset_deletes_nothing),     TEST(test_random_changes),
};

T_MAIN("lww_change", tests)
