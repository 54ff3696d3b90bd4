/* A primary returns without its data while its shard runs lww, or changes to it. */
#include "lww_change_rig.h"

/* The voters have not stored yet that the shard has data. If they have, its primary waits. */
#define BEFORE_STORED (100 * MS)

/* The cluster restarts, and only a member that stays off has the data of the first shard. The
 * empty primary takes writes meanwhile. They merge with that data when the member returns. */
static void
check_empty_primary(bool saves)
{
    Box *box = boot(3, lww_settings());

    T_STR_EQ(say(box, 0, "MSET {b}old 1 {b}both 1 {b}gone 1;INCRBY {b}n 5"), "OK 5");
    box_run(box, BEFORE_STORED);
    for (size_t i = 0; i < box->count; i++) {
        box_kill(box, i);
    }
    box_wipe(box, 0, false);
    box_wipe(box, 6, false);
    box_boot(box, 0); /* Its second start finds files, and must still know that they are new. */
    box_run(box, 1500 * MS);
    box_kill(box, 0);
    box->nodes[0].disk_ns = 100 * MS;
    for (size_t i = 0; i < box->count; i++) {
        if (i != 3) {
            box_boot(box, i);
        }
    }
    for (int i = 0; i < 1500 && !box_view(box, 0).serving; i++) {
        (void)say(box, 0, saves ? "BGSAVE" : "PING");
    }
    for (int i = 0; i < 1500 && strcmp(say(box, 0, "SET {b}both 2"), "OK") != 0; i++) {
    }
    T_STR_EQ(say(box, 0, "SET {b}new 2;DEL {b}gone;INCR {b}n"), "OK 0 1");

    box_boot(box, 3);
    heal(box);

    for (size_t i = 0; i < box->count; i += 3) {
        T_STR_EQ(say(box, i, "MGET {b}old {b}new {b}both {b}gone {b}n"), "1 2 2 nil 6");
    }
    box_free(box);
}

static void
test_an_empty_primary_merges_its_writes(void)
{
    check_empty_primary(false);
    check_empty_primary(true); /* It cannot change to lww during a snapshot. */
}

/* The same primary is set to async. It cannot know that its shard runs lww, and so waits for
 * the silent member. If it was set to lww at its start, it runs lww. No write is lost. */
static void
test_an_empty_primary_takes_no_async_writes(void)
{
    for (int at_start = 0; at_start < 2; at_start++) {
        Box *box = boot(3, lww_settings());
        OrrSettings *settings = &box->nodes[0].config.settings;
        bool has_written;

        T_STR_EQ(say(box, 0, "MSET {b}old 1 {b}both 1"), "OK");
        box_run(box, BEFORE_STORED);
        for (size_t i = 0; i < box->count; i++) {
            box_kill(box, i);
        }
        box_wipe(box, 0, false);
        box_wipe(box, 6, false);
        settings->replication = ORR_REPLICATION_ASYNC;
        settings->active_replica = !at_start;
        box_boot(box, 0);
        box_run(box, 1500 * MS);
        want(box, 0, false);
        restart(box, 0);
        for (size_t i = 1; i < box->count; i++) {
            if (i != 3) {
                box_boot(box, i);
            }
        }
        box_run(box, 10 * SECOND);
        has_written = strcmp(say(box, 0, "SET {b}both 2"), "OK") == 0;

        box_boot(box, 3);
        heal(box);

        T_EQ(has_written, !at_start);
        T_STR_EQ(say(box, 3, "MGET {b}old {b}both"), has_written ? "1 2" : "1 1");
        T_STR_EQ(say(box, 0, "MGET {b}old {b}both"), has_written ? "1 2" : "1 1");
        box_free(box);
    }
}

/* An operator forces an empty replica with async to take over from the members that run lww.
 * Their return undoes its write, and its ledger says so. */
static void
test_async_writes_in_an_lww_shard_are_listed(void)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.voters = ORR_VOTERS_PRIMARIES;
    box = boot(1, settings);
    (void)say(box, 0, "SET old 1");
    box_run(box, 3 * SECOND);
    for (size_t i = 0; i < box->count; i++) {
        box_kill(box, i);
    }
    box_wipe(box, 1, true);
    box->nodes[1].config.settings.replication = ORR_REPLICATION_ASYNC;
    box_boot(box, 1);
    box_run(box, 5 * SECOND);
    T_STR_EQ(say(box, 1, "CLUSTER FAILOVER TAKEOVER"), "OK");
    box_run(box, 5 * SECOND);
    T_STR_EQ(say(box, 1, "SET old 2"), "OK");
    T_STR_EQ(say(box, 1, "SET gone 2"), "OK");
    T_STR_EQ(say(box, 1, "DEL gone"), "1");

    box_boot(box, 0);
    box_boot(box, 2);
    heal(box);

    T_EQ(count_lww(box), 3);
    T_STR_EQ(say(box, 0, "GET old"), "1");
    T_HAS(say(box, 1, "CLUSTER LEDGER"), "old");
    T_HAS(say(box, 1, "CLUSTER LEDGER"), "gone");
    box_free(box);
}

/* An empty primary knows that a replica of the first release has no data of lww. It keeps the
 * shard async when that replica falls silent, also across a restart. */
static void
test_an_empty_primary_waits_for_an_old_replica(void)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.replication = ORR_REPLICATION_ASYNC;
    box = box_new(1, 2, &settings);
    box->nodes[2].config.settings.bus_extensions = false;
    box_boot_all(box);
    box_run(box, 3 * SECOND);
    all_want(box, true);

    isolate(box, 2);
    box_run(box, 5 * SECOND);
    restart(box, 0);
    restart(box, 1);
    box_run(box, 8 * SECOND);

    T_TRUE(box_owner(box, 0) >= 0);
    T_EQ(count_lww(box), 0);
    box_free(box);
}

static const Test tests[] = {
    TEST(test_an_empty_primary_merges_its_writes),
    TEST(test_an_empty_primary_takes_no_async_writes),
    TEST(test_async_writes_in_an_lww_shard_are_listed),
    TEST(test_an_empty_primary_waits_for_an_old_replica),
};

T_MAIN("lww_empty_primary", tests)
