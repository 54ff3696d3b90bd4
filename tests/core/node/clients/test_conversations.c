/* What several connections say to a node in turn, and all that it says to them: transactions,
 * publish/subscribe, connections, the server and the cluster. */
#include "conversation_rig.h"

/* The cursor for each slot leads to that slot. */
static void
test_each_slot_has_a_cursor(void)
{
    OrrSettings settings = orr_settings_default();
    Rig *rig = rig_new(&settings);

    for (unsigned slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        g_autofree char *line = g_strdup_printf("clusterscan 0 slot %u", slot);

        T_EQ(orr_slot_of_key(orr_bytes_of_string(ask(rig, 'A', line))), slot);
    }
    rig_free(rig);
}

/* A client in no-touch mode reads a key without making it look used; TOUCH still does. */
static void
test_reads_need_not_touch(void)
{
    OrrSettings settings = orr_settings_default();
    Rig *rig = rig_new(&settings);

    say(rig, 'A', "set k 1");
    say(rig, 'A', "client no-touch on");
    wait_ns(rig, 5500 * ORR_NS_PER_MS);

    T_STR_EQ(ask(rig, 'A', "get k"), "$1\r\n1\r\n");

    T_STR_EQ(ask(rig, 'A', "object idletime k"), ":5\r\n");
    say(rig, 'A', "touch k");
    T_STR_EQ(ask(rig, 'A', "object idletime k"), ":0\r\n");
    rig_free(rig);
}

/* A warming connection writes only while the memory that it has named is free. */
static void
test_warming_evicts_nothing(void)
{
    OrrSettings settings = orr_settings_default();
    Rig *rig;

    settings.maxmemory = 10000000;
    settings.maxmemory_policy = ORR_EVICTION_ALLKEYS_LRU;
    rig = rig_new(&settings);
    T_TRUE(g_str_has_prefix(ask(rig, 'A', "client warming -1"), "-ERR"));
    say(rig, 'A', "client warming 5000000");
    T_STR_EQ(ask(rig, 'A', "set k 1"), "+OK\r\n");

    say(rig, 'B', "setrange large 6000000 x");

    T_TRUE(g_str_has_prefix(ask(rig, 'A', "set k 2"), "-OOM"));
    T_STR_EQ(ask(rig, 'B', "get k"), "$1\r\n1\r\n");
    T_STR_EQ(ask(rig, 'A', "del k"), ":1\r\n");
    say(rig, 'A', "reset");
    T_STR_EQ(ask(rig, 'A', "set k 3"), "+OK\r\n");
    rig_free(rig);
}

/* During an import expired keys stay, and only the importing client sees them. */
static void
test_an_import_keeps_expired_keys(void)
{
    OrrSettings settings = orr_settings_default();
    Rig *rig;

    settings.import_mode = true;
    rig = rig_new(&settings);
    say(rig, 'A', "client import-source on");
    say(rig, 'A', "set k 1 px 1");
    say(rig, 'A', "hset h old 1");
    say(rig, 'A', "pexpireat h 1");

    wait_ns(rig, 3 * ORR_NS_PER_S);

    T_STR_EQ(ask(rig, 'B', "get k"), "$-1\r\n");
    T_STR_EQ(ask(rig, 'A', "incr k"), ":2\r\n");
    T_STR_EQ(ask(rig, 'A', "hget h old"), "$1\r\n1\r\n");
    T_STR_EQ(ask(rig, 'B', "hset h new 1"), ":1\r\n");
    T_STR_EQ(ask(rig, 'B', "hlen h"), ":1\r\n");
    rig_free(rig);
}

/* A key that no longer fits into the table of tracking is invalidated, also for the client
 * whose read has pushed it out. */
static void
test_tracking_has_a_limit(void)
{
    OrrSettings settings = orr_settings_default();
    Rig *rig;

    settings.tracked_keys_max = 1;
    rig = rig_new(&settings);
    say(rig, 'A', "hello 3");
    say(rig, 'A', "client tracking on noloop");
    say(rig, 'A', "get a");

    T_STR_EQ(ask(rig, 'A', "get b"), "_\r\n>2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\na\r\n");
    T_TRUE(strstr(ask(rig, 'A', "info stats"), "tracking_total_items:1\r\n") != NULL);
    rig_free(rig);
}

/* Whoever has his messages sent to another connection is told when that is gone. */
static void
test_a_lost_redirection_is_told(void)
{
    OrrSettings settings = orr_settings_default();
    Rig *rig = rig_new(&settings);

    say(rig, 'B', "ping");
    say(rig, 'A', "hello 3");
    T_STR_EQ(ask(rig, 'A', "client tracking on redirect @id:B"), "+OK\r\n");
    T_STR_EQ(ask(rig, 'A', "get k"), "_\r\n");
    hang_up(rig, 1);

    say(rig, 'C', "set k 1");

    T_STR_EQ(rig->heard[0]->str, ">2\r\n$21\r\ntracking-redir-broken\r\n:1\r\n");
    T_TRUE(strstr(ask(rig, 'A', "client trackinginfo"), "broken_redirect") != NULL);
    rig_free(rig);
}

/* Nothing but the password opens a node that has one, and what is said wrongly is counted. */
static void
test_a_password_is_asked_for(void)
{
    OrrSettings settings = orr_settings_default();
    Rig *rig;

    g_strlcpy(settings.requirepass, "secret", sizeof settings.requirepass);
    rig = rig_new(&settings);
    T_STR_EQ(ask(rig, 'A', "get a"), "-NOAUTH Authentication required.\r\n");
    T_STR_EQ(ask(rig, 'A', "nosuch"),
             "-ERR unknown command 'nosuch', with args beginning with: \r\n");
    T_STR_EQ(ask(rig, 'A', "auth wrong"),
             "-WRONGPASS invalid username-password pair or user is disabled.\r\n");
    T_STR_EQ(ask(rig, 'A', "auth secre"),
             "-WRONGPASS invalid username-password pair or user is disabled.\r\n");
    T_STR_EQ(ask(rig, 'A', "auth secretsecret"),
             "-WRONGPASS invalid username-password pair or user is disabled.\r\n");
    T_STR_EQ(ask(rig, 'A', "auth \"\""),
             "-WRONGPASS invalid username-password pair or user is disabled.\r\n");
    T_TRUE(g_str_has_prefix(ask(rig, 'A', "hello 3"), "-NOAUTH HELLO must be called"));
    T_TRUE(g_str_has_prefix(ask(rig, 'A', "hello 3 auth default wrong"), "-WRONGPASS"));
    T_STR_EQ(ask(rig, 'A', "multi"), "-NOAUTH Authentication required.\r\n");
    T_STR_EQ(ask(rig, 'A', "auth secret"), "+OK\r\n");
    T_STR_EQ(ask(rig, 'A', "get a"), "$-1\r\n");
    T_STR_EQ(ask(rig, 'A', "reset"), "+RESET\r\n");
    T_STR_EQ(ask(rig, 'A', "get a"), "-NOAUTH Authentication required.\r\n");
    T_TRUE(g_str_has_prefix(ask(rig, 'B', "hello 3 auth default secret setname b"), "%7\r\n"));
    T_STR_EQ(ask(rig, 'B', "client getname"), "$1\r\nb\r\n");
    T_TRUE(strstr(ask(rig, 'B', "info stats"), "acl_access_denied_auth:5\r\n") != NULL);
    rig_free(rig);
}

/* Whoever says MONITOR sees the commands of others, without secrets and without those of
 * operators. */
static void
test_monitors_see_commands(void)
{
    OrrSettings settings = orr_settings_default();
    Rig *rig = rig_new(&settings);

    T_STR_EQ(ask(rig, 'M', "monitor"), "+OK\r\n");
    say(rig, 'A', "set k \"a\\nb\\x01\\\"\"");
    T_TRUE(g_str_has_suffix(rig->heard['M' - 'A']->str,
                            " [0 127.0.0.1:40002] \"set\" \"k\" \"a\\nb\\x01\\\"\"\r\n"));
    say(rig, 'A', "auth default secret");
    T_TRUE(g_str_has_suffix(rig->heard['M' - 'A']->str,
                            "\"auth\" \"(redacted)\" \"(redacted)\"\r\n"));
    say(rig, 'A', "client list");
    T_STR_EQ(rig->heard['M' - 'A']->str, "");
    say(rig, 'A', "multi");
    say(rig, 'A', "get k");
    T_STR_EQ(rig->heard['M' - 'A']->str, "");
    say(rig, 'A', "exec");
    T_TRUE(strstr(rig->heard['M' - 'A']->str, "\"get\" \"k\"\r\n") != NULL);
    T_TRUE(g_str_has_suffix(rig->heard['M' - 'A']->str, "\"exec\"\r\n"));
    T_TRUE(strstr(ask(rig, 'A', "client list"), "flags=O ") != NULL);
    T_STR_EQ(ask(rig, 'M', "reset"), "+RESET\r\n");
    say(rig, 'A', "get k");
    T_STR_EQ(rig->heard['M' - 'A']->str, "");
    rig_free(rig);
}

/* A client can be closed by another, and by its own hand; nobody else is. */
static void
test_clients_are_killed(void)
{
    OrrSettings settings = orr_settings_default();
    Rig *rig = rig_new(&settings);

    T_STR_EQ(ask(rig, 'A', "client setname one"), "+OK\r\n");
    T_STR_EQ(ask(rig, 'B', "client id"), ":2\r\n");
    T_STR_EQ(ask(rig, 'C', "subscribe x"), "*3\r\n$9\r\nsubscribe\r\n$1\r\nx\r\n:1\r\n");
    T_STR_EQ(ask(rig, 'A', "client kill type pubsub"), ":1\r\n");
    T_STR_EQ(rig->heard['C' - 'A']->str, "(closed)");
    T_STR_EQ(ask(rig, 'A', "client kill addr 127.0.0.1:40002"), ":1\r\n");
    T_STR_EQ(rig->heard['B' - 'A']->str, "(closed)");
    T_STR_EQ(ask(rig, 'A', "client kill id 1"), ":0\r\n"); /* SKIPME yes */
    T_STR_EQ(ask(rig, 'A', "client kill id 1 skipme no"), ":1\r\n(closed)");
    T_STR_EQ(ask(rig, 'D', "pubsub channels"), "*0\r\n");
    T_STR_EQ(ask(rig, 'D', "client kill 127.0.0.1:40004"), "+OK\r\n(closed)");
    rig_free(rig);
}

/* WAIT can be ended by another client, as a timeout or as an error. */
static void
test_a_waiting_client_is_unblocked(void)
{
    OrrSettings settings = orr_settings_default();
    Rig *rig = rig_new(&settings);

    T_STR_EQ(ask(rig, 'A', "wait 1 0"), "");
    T_TRUE(strstr(ask(rig, 'B', "client list"), "flags=b ") != NULL);
    T_TRUE(strstr(ask(rig, 'B', "info clients"), "blocked_clients:1\r\n") != NULL);
    T_STR_EQ(ask(rig, 'B', "client unblock 1"), ":1\r\n");
    T_STR_EQ(rig->heard[0]->str, ":0\r\n");
    T_STR_EQ(ask(rig, 'A', "wait 1 0"), "");
    T_STR_EQ(ask(rig, 'B', "client unblock 1 error"), ":1\r\n");
    T_STR_EQ(rig->heard[0]->str, "-UNBLOCKED client unblocked via CLIENT UNBLOCK\r\n");
    T_STR_EQ(ask(rig, 'B', "client unblock 1"), ":0\r\n");
    rig_free(rig);
}

/* What only a host can do is a wish to it; DEBUG is refused unless it is allowed. */
static void
test_wishes_go_to_the_host(void)
{
    OrrSettings settings = orr_settings_default();
    Rig *rig = rig_new(&settings);

    T_TRUE(g_str_has_prefix(ask(rig, 'A', "debug sleep 1"), "-ERR DEBUG command not allowed"));
    T_EQ(rig->wishes, 0);
    T_STR_EQ(ask(rig, 'A', "shutdown nosave"), "(closed)");
    T_EQ(rig->wishes, 1);
    T_EQ(rig->wish, ORR_HOST_SHUTDOWN);
    rig_free(rig);
    settings.debug_command = ORR_DEBUG_LOCAL;
    rig = rig_new(&settings);
    T_STR_EQ(ask(rig, 'A', "debug sleep 0.5"), "+OK\r\n");
    T_EQ(rig->wish, ORR_HOST_SLEEP);
    T_TRUE(g_str_has_prefix(ask(rig, 'A', "debug segfault"), "-ERR DEBUG 'segfault'"));
    rig_free(rig);
}

/* SAVE answers when the snapshot is whole, and LASTSAVE knows it. */
static void
test_save_waits_for_the_snapshot(void)
{
    OrrSettings settings = orr_settings_default();
    Rig *rig = rig_new(&settings);
    g_autofree char *before = NULL;

    T_STR_EQ(ask(rig, 'A', "set a 1"), "+OK\r\n");
    before = g_strdup(ask(rig, 'A', "lastsave"));
    T_TRUE(strstr(ask(rig, 'A', "info persistence"), "rdb_changes_since_last_save:1\r\n") !=
           NULL);
    T_STR_EQ(ask(rig, 'A', "save"), "+OK\r\n");
    T_TRUE(strcmp(ask(rig, 'A', "lastsave"), before) != 0);
    T_TRUE(strstr(ask(rig, 'A', "info persistence"), "rdb_changes_since_last_save:0\r\n") !=
           NULL);
    T_STR_EQ(ask(rig, 'A', "bgsave"), "+Background saving started\r\n");
    rig_free(rig);
}

/* The stopwatch of a test: each reading is so much later. */
static uint64_t watch_ns;
static uint64_t watch_step_ns;

static uint64_t
read_watch(void *user)
{
    (void)user;
    return watch_ns += watch_step_ns;
}

/* Commands that take long are kept with their words, cut short; quick ones are not. */
static void
test_slow_commands_are_kept(void)
{
    OrrSettings settings = orr_settings_default();
    OrrHostProbe probe = {.stopwatch_ns = read_watch};
    g_autofree char *big = g_strnfill(300, 'x');
    g_autofree char *line = g_strconcat("hset h f ", big, NULL);
    Rig *rig;

    settings.slowlog_slower_ns = 20 * ORR_NS_PER_US;
    settings.latency_threshold_ns = ORR_NS_PER_MS;
    rig = rig_new(&settings);
    orr_node_set_probe(rig->node, &probe);
    watch_step_ns = 10000;
    T_STR_EQ(ask(rig, 'A', "get a"), "$-1\r\n");
    T_STR_EQ(ask(rig, 'A', "slowlog len"), ":0\r\n");
    watch_step_ns = 5000000;
    say(rig, 'A', line);
    watch_step_ns = 0;
    T_STR_EQ(ask(rig, 'A', "slowlog len"), ":1\r\n");
    T_TRUE(strstr(ask(rig, 'A', "slowlog get"), "... (172 more bytes)") != NULL);
    T_TRUE(strstr(ask(rig, 'A', "slowlog get 1"), ":5000\r\n*4\r\n$4\r\nhset\r\n") != NULL);
    T_TRUE(strstr(ask(rig, 'A', "latency latest"), "$12\r\nfast-command\r\n") != NULL);
    T_TRUE(strstr(ask(rig, 'A', "latency history fast-command"), ":5\r\n") != NULL);
    T_TRUE(strstr(ask(rig, 'A', "latency histogram hset"),
                  "$5\r\ncalls\r\n:1\r\n$14\r\nhistogram_usec\r\n*2\r\n:8454\r\n:1\r\n") !=
           NULL);
    T_TRUE(strstr(ask(rig, 'A', "info commandstats"), "cmdstat_hset:calls=1,usec=5000,") !=
           NULL);
    T_STR_EQ(ask(rig, 'A', "latency reset"), ":1\r\n");
    T_STR_EQ(ask(rig, 'A', "slowlog reset"), "+OK\r\n");
    T_STR_EQ(ask(rig, 'A', "slowlog len"), ":0\r\n");
    rig_free(rig);
}

/* What was slow in a transaction is found by name, not as an EXEC. */
static void
test_slow_commands_of_transactions_are_kept(void)
{
    OrrSettings settings = orr_settings_default();
    OrrHostProbe probe = {.stopwatch_ns = read_watch};
    Rig *rig;

    settings.slowlog_slower_ns = 10 * ORR_NS_PER_MS;
    rig = rig_new(&settings);
    orr_node_set_probe(rig->node, &probe);
    watch_step_ns = 1;
    T_STR_EQ(ask(rig, 'A', "multi"), "+OK\r\n");
    T_STR_EQ(ask(rig, 'A', "hgetall h"), "+QUEUED\r\n");
    T_STR_EQ(ask(rig, 'A', "get {h}a"), "+QUEUED\r\n");
    watch_step_ns = 20 * ORR_NS_PER_MS;
    say(rig, 'A', "exec");
    watch_step_ns = 1;
    T_STR_EQ(ask(rig, 'A', "slowlog len"), ":1\r\n");
    T_TRUE(strstr(ask(rig, 'A', "slowlog get"), "$7\r\nhgetall\r\n") != NULL);
    T_TRUE(strstr(ask(rig, 'A', "info commandstats"), "cmdstat_hgetall:calls=1,usec=20000,") !=
           NULL);
    rig_free(rig);
}

/* Statistics of slots need no more readings of the clock: a pipeline's time is shared out. */
static void
test_slots_share_the_time_of_a_pipeline(void)
{
    OrrSettings settings = orr_settings_default();
    OrrHostProbe probe = {.stopwatch_ns = read_watch};
    Rig *rig;

    settings.slot_stats = true;
    rig = rig_new(&settings);
    orr_node_set_probe(rig->node, &probe);
    watch_step_ns = 90000;
    say(rig, 'A', "get b\r\nget a\r\nget b");
    watch_step_ns = 0;
    T_TRUE(strstr(ask(rig, 'A', "cluster slot-stats slotsrange 3300 3300"),
                  "cpu-usec\r\n:60\r\n") != NULL);
    rig_free(rig);
}

/* What is counted: calls, errors by code, hits and misses. */
static void
test_what_happens_is_counted(void)
{
    OrrSettings settings = orr_settings_default();
    Rig *rig = rig_new(&settings);
    OrrStatistics counts;
    const char *code;
    uint64_t errors;

    say(rig, 'A', "set a 1");
    say(rig, 'A', "get a");
    say(rig, 'A', "get b");
    say(rig, 'A', "get");
    say(rig, 'A', "hget a f");
    say(rig, 'A', "mset a 1 b 2");
    orr_node_statistics(rig->node, &counts);
    T_EQ(counts.keyspace_hits, 1);
    T_EQ(counts.keyspace_misses, 1);
    T_EQ(counts.error_replies, 3);
    T_EQ(counts.clients, 1);
    T_EQ(orr_node_error_statistics(rig->node, 0, &code, &errors), ORR_OK);
    T_STR_EQ(code, "CROSSSLOT");
    T_EQ(errors, 1);
    T_TRUE(strstr(ask(rig, 'A', "info everything"),
                  "cmdstat_get:calls=2,usec=0,usec_per_call=0.00,rejected_calls=1,"
                  "failed_calls=0\r\n") != NULL);
    T_TRUE(strstr(rig->heard[0]->str, "cmdstat_hget:calls=1,usec=0,usec_per_call=0.00,"
                                      "rejected_calls=0,failed_calls=1\r\n") != NULL);
    T_TRUE(strstr(rig->heard[0]->str, "errorstat_WRONGTYPE:count=1\r\n") != NULL);
    T_TRUE(strstr(rig->heard[0]->str, "# Modules\r\n") != NULL);
    T_STR_EQ(ask(rig, 'A', "config resetstat"), "+OK\r\n");
    T_TRUE(strstr(ask(rig, 'A', "info all"), "cmdstat_get") == NULL);
    rig_free(rig);
}

static const Test TESTS[] = {
    TEST(test_a_password_is_asked_for),
    TEST(test_monitors_see_commands),
    TEST(test_clients_are_killed),
    TEST(test_a_waiting_client_is_unblocked),
    TEST(test_wishes_go_to_the_host),
    TEST(test_save_waits_for_the_snapshot),
    TEST(test_slow_commands_of_transactions_are_kept),
    TEST(test_slow_commands_are_kept),
    TEST(test_slots_share_the_time_of_a_pipeline),
    TEST(test_what_happens_is_counted),
    TEST(test_a_lost_redirection_is_told),
    TEST(test_each_slot_has_a_cursor),
    TEST(test_reads_need_not_touch),
    TEST(test_warming_evicts_nothing),
    TEST(test_an_import_keeps_expired_keys),
    TEST(test_tracking_has_a_limit),
};

T_MAIN("conversations", TESTS)
