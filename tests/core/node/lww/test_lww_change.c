/* A shard changes from async to lww and back, while clients write. */
#include "lww_change_rig.h"

#include "node/lww/lww_node.h"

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

static void
conflict_on(Box *box, const char *key)
{
    isolate(box, 1);
    (void)say(box, 1, "SET %s lost", key);
    (void)say(box, 0, "SET %s won", key);
    heal(box);
}

static void
change_to(Box *box, bool lww)
{
    all_want(box, lww);
    box_run(box, 5000 * MS);
    T_EQ(count_lww(box), lww ? 3 : 0);
}

/* The conflicts survive a change to async, the full copy, restarts, and the change back. */
static void
test_conflicts_outlast_changes(void)
{
    Box *box = boot_async();

    change_to(box, true);
    conflict_on(box, "first");
    change_to(box, false);
    for (size_t i = 0; i < 4; i++) {
        restart(box, i % 2);
        T_HAS(say(box, i % 2, "LWW CONFLICTS;SAVE"), "id 0 key first");
    }
    change_to(box, true);
    conflict_on(box, "second");
    restart(box, 1);
    T_HAS(say(box, 1, "LWW CONFLICTS"), "id 0 key first");
    T_HAS(heard(box), "id 1 key second");
    change_to(box, false);
    T_STR_EQ(say(box, 1, "LWW RESET"), "OK");
    restart(box, 1);
    T_STR_EQ(say(box, 1, "LWW CONFLICTS"), "");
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
    want(box, 0, true);
    for (int i = 0; i < 1000 && !orr_node_lww_must_begin(box->nodes[2].node); i++) {
        box_run(box, MS / 10);
    }
    box_cut(box, 0, 2, false); /* behind the proposal */
    box_cut(box, 1, 2, false);
    T_EQ(count_lww(box), 0);
    T_STR_EQ(say(box, 0, "DEL gone"), "1");
    isolate(box, 2);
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

/* The primary is cut off at each moment of a change to lww, just after a delete. Its successor
 * then writes, too. All writes that the successor has acknowledged stay. So do those of the old
 * primary, if the shard has changed meanwhile. */
static void
test_the_primary_fails_during_a_change(void)
{
    unsigned changed = 0;

    for (int moment = 0; moment < 16; moment++) {
        Box *box = boot_async();
        bool merges;
        size_t heir;

        want(box, 1, true);
        want(box, 2, true);
        box_run(box, SECOND);
        if (moment == 0) {
            isolate(box, 0);
        }
        want(box, 0, true);
        box_run(box, moment / 2 * MS / 4);
        isolate(box, 0);
        T_STR_EQ(say(box, 0, "DEL gone;SET s old"), "1 OK");
        box_run(box, 8 * SECOND);
        heir = box_view(box, 1).serving ? 1 : 2;
        T_REQUIRE(box_view(box, heir).serving);
        merges = count_lww(box) > 0;
        changed += merges;
        T_STR_EQ(say(box, heir, "SET s new;DEL h"), "OK 1");
        if (moment % 2 == 1) {
            restart(box, 0);
        }

        heal(box);

        T_EQ(count_lww(box), 3);
        T_EVERYWHERE(box, "GET s;EXISTS h", "new 0");
        T_EVERYWHERE(box, "GET gone", merges ? "nil" : "1");
        box_free(box);
    }
    T_TRUE(changed > 0);
}

/* Both replicas lose power at the moment when the primary changes to lww. One is then forced to
 * take over. Its writes are the later ones, and win. */
static void
test_the_agreement_survives_a_power_cut(void)
{
    Box *box = boot_async();

    box_run(box, 2 * SECOND);
    box->nodes[1].disk_ns = box->nodes[2].disk_ns = 50 * MS;
    all_want(box, true);
    for (int i = 0; i < 4000 && count_lww(box) == 0; i++) {
        box_run(box, MS / 10);
    }
    isolate(box, 0);
    for (size_t i = 1; i < 3; i++) {
        box_cut_power(box, i);
        box_boot(box, i);
    }
    T_REQUIRE(count_lww(box) == 1);
    T_STR_EQ(say(box, 0, "SET s old"), "OK");
    box_run(box, 5 * SECOND);
    T_STR_EQ(say(box, 1, "CLUSTER FAILOVER FORCE"), "OK");
    box_run(box, 3 * SECOND);
    T_STR_EQ(say(box, 1, "SET s new;DEL gone"), "OK 1");

    heal(box);

    T_EVERYWHERE(box, "GET s;GET gone", "new nil");
    box_free(box);
}

/* A member that never syncs its writes still knows after a power cut that its shard runs lww.
 */
static void
test_the_change_survives_a_power_cut(void)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.appendfsync = ORR_APPENDFSYNC_NO;
    box = boot(1, settings);
    isolate(box, 0);
    box_cut_power(box, 0);
    box_boot(box, 0);
    box_run(box, 50 * MS);

    T_EQ(count_lww(box), 3);
    box_free(box);
}

/* A power cut takes a write from its member. The others have it, but are killed before they
 * have noted that. All get it back, also without comparisons in the background. */
static void
test_a_restart_is_followed_by_a_comparison(void)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.appendfsync = ORR_APPENDFSYNC_NO;
    settings.lww_compare_ns = 0;
    box = boot(1, settings);
    box_run(box, SECOND / 2); /* between two heartbeats */
    T_STR_EQ(say(box, 0, "SET k v"), "OK");
    box_cut_power(box, 0);
    box_kill(box, 1);
    box_kill(box, 2);

    box_boot_all(box);
    box_run(box, 8 * SECOND);

    T_EVERYWHERE(box, "GET k", "v");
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

/* A replica is set back to lww at each moment of a change to async, also while it is cut off
 * and with a restart. No write that it acknowledges is lost, and in the end it takes writes
 * again. */
static void
test_a_replica_is_set_back(void)
{
    int taken = 0;

    for (int run = 0; run < 15; run++) {
        Box *box = boot_async();
        int count = 0;

        all_want(box, true);
        box_run(box, 2 * SECOND);
        all_want(box, false);
        box_run(box, run / 3 * MS);
        if (run % 3 > 0) {
            isolate(box, 2);
        }
        want(box, 2, true);
        if (run % 3 == 2) {
            restart(box, 2);
        }
        for (int i = 0; i < 10; i++) {
            count += box_command(box, 2, "INCR n")[0] == ':';
            box_run(box, MS);
        }
        heal(box);
        check_data(box, count);
        T_EQ(say(box, 2, "SET k v")[0] == 'O', count_lww(box) == 3);
        taken += count;
        box_free(box);
    }
    T_TRUE(taken > 0);
}

/* The same while another member keeps the shard from changing. */
static void
test_a_promise_is_recalled(void)
{
    Box *box = boot_async();

    all_want(box, true);
    box_run(box, 2 * SECOND);
    want(box, 0, false);
    want(box, 2, false);
    box_run(box, SECOND);
    want(box, 2, true);
    T_HAS(say(box, 2, "INCR n"), "MOVED");
    T_STR_EQ(say(box, 2, "INCR n"), "1");
    box_free(box);
}

static void
write_at_random(Box *box, OrrRng *rng)
{
    static const char *const LINES[] = {"SET k# 1",
                                        "SET k# 2 EX 9000",
                                        "APPEND k# 3",
                                        "INCR k#",
                                        "DEL k#",
                                        "EXPIRE k# 8000",
                                        "PERSIST k#",
                                        "HSET k# a 1 b 2",
                                        "HSET k# c 3",
                                        "HDEL k# a",
                                        "HDEL k# b c",
                                        "HEXPIRE k# 7000 FIELDS 1 a",
                                        "DEL k#\nHSET k# d 4 a 5",
                                        "HDEL big #",
                                        "HSET big # new",
                                        "EXPIRE big 900#"};
    g_autoptr(GString) line = g_string_new(LINES[orr_rng_below(rng, G_N_ELEMENTS(LINES))]);
    g_autofree char *number = g_strdup_printf("%u", (unsigned)orr_rng_below(rng, 40));

    g_string_replace(line, "#", number, 0);
    (void)box_command(box, 0, line->str);
}

/* Members convert their data in many steps, and serve meanwhile. All get the items that
 * recovery makes of the same data at once. */
static void
test_conversion_in_steps(void)
{
    OrrRng rng = orr_rng_new(t_seed(1));

    for (int by_field = 0; by_field < 2; by_field++) {
        OrrSettings settings = lww_settings();
        uint64_t digest;
        Box *box;

        settings.replication = ORR_REPLICATION_ASYNC;
        settings.hash_slot_by = by_field ? ORR_HASH_SLOT_BY_FIELD : ORR_HASH_SLOT_BY_KEY;
        box = boot(1, settings);
        want(box, 1, true);
        (void)say(box, 0, "SET flushed 1");
        (void)say(box, 0, "FLUSHALL");
        for (int i = 0; i < 2500; i++) {
            g_autofree char *line =
                g_strdup_printf("SET s%d v\nHSET %s %d v", i, i < 200 ? "big" : "bigger", i);

            (void)box_command(box, 0, line);
        }
        want(box, 0, true);
        for (int i = 0; i < 600; i++) {
            write_at_random(box, &rng);
            box_run(box, MS / 50);
        }
        box_run(box, SECOND);
        want(box, 2, true);
        box_run(box, 3 * MS);
        T_HAS(box_command(box, 0, "INFO lww"), "a member still converts its data");
        for (int i = 0; i < 100 && count_lww(box) < 3; i++) {
            box_run(box, MS / 2);
        }
        T_REQUIRE(count_lww(box) == 3);
        digest = orr_lww_digest(orr_node_lww(box->nodes[2].node));
        T_EQ(orr_lww_digest(orr_node_lww(box->nodes[0].node)), digest);
        T_EQ(orr_lww_digest(orr_node_lww(box->nodes[1].node)), digest);
        isolate(box, 0);
        restart(box, 0);
        T_EQ(orr_lww_digest(orr_node_lww(box->nodes[0].node)), digest);
        box_free(box);
    }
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

/* The member loses its disk, and is cut off while it fetches the data. */
static void
test_a_token_of_an_earlier_era_needs_the_data(void)
{
    Box *box = boot_async();
    g_autofree char *token = NULL;

    for (int step = 0; step < 3; step++) {
        all_want(box, step != 1);
        box_run(box, 12 * SECOND);
        token =
            step == 0 ? g_strdup(say(box, 0, "SET cart 3;LWW TOKEN") + strlen("OK ")) : token;
    }
    box_kill(box, 2);
    box_wipe(box, 2, true);
    box_boot(box, 2);
    for (int i = 0; i < 100000 && orr_node_lww(box->nodes[2].node) == NULL; i++) {
        box_run(box, MS / 10);
    }
    isolate(box, 2);
    box_run(box, 10 * SECOND);
    T_STR_EQ(say(box, 2, "GET cart"), "nil");

    (void)say(box, 2, "LWW AFTER %s;GET cart", token);
    box_run(box, 3 * SECOND);
    T_HAS(heard(box), "-TRYAGAIN");
    box_free(box);
}

/* A member leaves by CLUSTER RESET. Its data go, and that deletes nothing at the others. */
static void
test_reset_deletes_nothing(void)
{
    Box *box = boot(1, lww_settings());

    (void)say(box, 2, "SET k v");
    T_STR_EQ(box_ask(box, 2, "CLUSTER RESET HARD"), "+OK\r\n");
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

/* Neither replica accepts writes, so they must not send a client to each other. */
static void
test_quiet_replicas_name_their_dead_primary(void)
{
    Box *box = boot_async();
    g_autofree char *first = NULL;

    all_want(box, true);
    box_run(box, 3 * SECOND);
    T_EQ(count_lww(box), 3);
    box_kill(box, 0);
    for (size_t i = 1; i < box->count; i++) {
        box->nodes[i].config.settings.failover = false;
        want(box, i, false);
    }
    box_run(box, 6 * SECOND);
    first = g_strdup(say(box, 1, "SET k v"));
    T_HAS(first, "-MOVED 7629 10.0.0.1:");
    T_STR_EQ(say(box, 2, "SET k v"), first);
    box_free(box);
}

/* The primary has no write of async to list, but the replica may lack its last ones of lww. */
static void
test_takeover_without_the_copy_is_in_the_ledger(void)
{
    Box *box = boot_async();

    all_want(box, true);
    box_run(box, 3 * SECOND);
    all_want(box, false);
    for (int i = 0; i < 100000 && orr_node_lww(box->nodes[1].node) != NULL; i++) {
        box_run(box, MS / 20);
    }
    box_cut(box, 0, 1, true);
    box_run(box, 100 * MS);
    T_EQ(count_lww(box), 0);
    T_HAS(say(box, 0, "INFO stats"), "orrery_ledger_incomplete_from:0");
    T_HAS(say(box, 1, "CLUSTER FAILOVER TAKEOVER"), "OK");
    box_heal(box);
    box_run(box, 5 * SECOND);
    T_EQ(box_owner(box, 0), 1);
    T_HAS(say(box, 0, "INFO stats"), "orrery_ledger_incomplete_from:1");
    box_free(box);
}

static const Test tests[] = {
    TEST(test_takeover_without_the_copy_is_in_the_ledger),
    TEST(test_quiet_replicas_name_their_dead_primary),
    TEST(test_rolling_restarts),
    TEST(test_change_without_restart),
    TEST(test_conflicts_outlast_changes),
    TEST(test_crashes_during_a_change),
    TEST(test_a_replica_is_behind),
    TEST(test_back_waits_for_all_writes),
    TEST(test_a_large_value_is_not_lost),
    TEST(test_a_token_of_an_earlier_era_needs_the_data),
    TEST(test_reset_deletes_nothing),
    TEST(test_random_changes),
    TEST(test_a_replica_is_set_back),
    TEST(test_a_promise_is_recalled),
    TEST(test_conversion_in_steps),
    TEST(test_the_change_survives_a_power_cut),
    TEST(test_the_primary_fails_during_a_change),
    TEST(test_the_agreement_survives_a_power_cut),
    TEST(test_a_restart_is_followed_by_a_comparison),
};

T_MAIN("lww_change", tests)
