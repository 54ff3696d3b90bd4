/* WATCH, CLIENT TRACKING and queued reads notice each change of a key, whatever makes it. */
#include "connection_rig.h"

#include "lww/host.h"
#include "node/internal.h"

/* A client that caches a key of a replica hears when the primary writes it. */
static void
test_replicas_invalidate_tracked_keys(void)
{
    OrrSettings settings = fast();
    Box *box = box_ready(1, 1, &settings);

    (void)say(box, 1, FIRST + 1, "hello 3");
    T_STR_EQ(say(box, 1, FIRST + 1, "readonly"), "+OK\r\n");
    T_STR_EQ(say(box, 1, FIRST + 1, "client tracking on"), "+OK\r\n");
    T_STR_EQ(say(box, 1, FIRST + 1, "get a"), "_\r\n");

    (void)say(box, 0, FIRST, "set a 1");
    box_run(box, ORR_NS_PER_S);

    T_STR_EQ(box->reply->str, "+OK\r\n>2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\na\r\n");
    box_free(box);
}

/* The change is not to the hash's first field, and reaches the replica only in a full copy. */
static void
test_a_full_copy_touches_watched_keys(void)
{
    OrrSettings settings = fast();
    g_autofree char *filler = g_strnfill(20000, 'x');
    g_autofree char *line = g_strdup_printf("set filler %s", filler);
    Box *box;

    settings.backlog_size = 4096;
    box = box_ready(1, 1, &settings);
    T_STR_EQ(say(box, 0, FIRST, "hset h name a balance 100"), ":2\r\n");
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(say(box, 1, FIRST + 1, "readonly\r\nwatch h"), "+OK\r\n+OK\r\n");
    box_cut(box, 0, 1, true);
    T_STR_EQ(say(box, 0, FIRST, "hincrby h balance 50"), ":150\r\n");
    for (int i = 0; i < 20; i++) {
        (void)box_ask(box, 0, line);
        box_run(box, ORR_NS_PER_S);
    }
    box_heal(box);
    box_run(box, 10 * ORR_NS_PER_S);
    T_REQUIRE(box_traced(box, "sync-full-begun"));

    T_STR_EQ(say(box, 1, FIRST + 1, "multi\r\nhget h balance\r\nexec"),
             "+OK\r\n+QUEUED\r\n*-1\r\n");
    box_free(box);
}

/* The read waits for the other member. */
static void
test_client_caching_holds_for_a_read_that_waits(void)
{
    OrrSettings settings = fast();
    Box *box;

    settings.replication = ORR_REPLICATION_LWW;
    box = box_ready(1, 1, &settings);
    (void)say(box, 0, FIRST, "hello 3\r\nlww read all\r\nclient tracking on optin");
    (void)say(box, 0, FIRST, "client caching yes\r\nget k");
    box_run(box, ORR_NS_PER_S);

    T_TRUE(strstr(box_ask(box, 0, "set k v"), "invalidate") != NULL);
    box_free(box);
}

static void
test_noloop_hides_no_expiry(void)
{
    OrrSettings settings = fast();
    Box *box = box_ready(1, 0, &settings);

    (void)say(box, 0, FIRST, "hello 3\r\nclient tracking on bcast noloop");
    T_STR_EQ(say(box, 0, FIRST, "set k v px 1"), "+OK\r\n");
    box->now_ns += 2 * ORR_NS_PER_MS;

    T_TRUE(strstr(say(box, 0, FIRST, "get k"), "invalidate") != NULL);
    box_free(box);
}

static void
test_noloop_hides_no_eviction(void)
{
    static const char *const MODES[] = {"client tracking on noloop",
                                        "client tracking on noloop bcast"};
    OrrSettings settings = fast();

    settings.maxmemory = 8u << 20;
    settings.maxmemory_policy = ORR_EVICTION_VOLATILE_LRU;
    for (size_t i = 0; i < G_N_ELEMENTS(MODES); i++) {
        Box *box = box_ready(1, 0, &settings);

        (void)say(box, 0, FIRST, "hello 3\r\nset cached v ex 999");
        (void)say(box, 0, FIRST, MODES[i]);
        (void)say(box, 0, FIRST, "get cached");

        T_TRUE(strstr(say(box, 0, FIRST, "setrange big 9000000 x\r\nset y 1"), "cached") !=
               NULL);
        box_free(box);
    }
}

/* A field that expires after WATCH aborts the transaction, even before it is deleted. */
static void
test_an_expired_field_touches_its_hash(void)
{
    OrrSettings settings = fast();
    Box *box = box_ready(1, 0, &settings);
    const char *commit = "multi\r\nhget h lock\r\nexec";

    (void)say(box, 0, FIRST, "hset h other 1\r\nhsetex h px 3 fields 1 lock me\r\nwatch h");
    box_run(box, ORR_NS_PER_MS);
    T_STR_EQ(say(box, 0, FIRST, commit), "+OK\r\n+QUEUED\r\n*1\r\n$2\r\nme\r\n");

    (void)say(box, 0, FIRST, "watch h");
    box_run(box, 3 * ORR_NS_PER_MS);
    T_STR_EQ(say(box, 0, FIRST, commit), "+OK\r\n+QUEUED\r\n*-1\r\n");

    (void)say(box, 0, FIRST, "watch h");
    T_STR_EQ(say(box, 0, FIRST, commit), "+OK\r\n+QUEUED\r\n*1\r\n$-1\r\n");
    box_free(box);
}

static void
test_an_invalidation_follows_the_answer_of_exec(void)
{
    OrrSettings settings = fast();
    Box *box = box_ready(1, 0, &settings);

    (void)say(box, 0, FIRST, "hello 3\r\nclient tracking on\r\nset k old");
    (void)say(box, 0, FIRST, "multi\r\nget k\r\nconfig get port");
    T_STR_EQ(say(box, 0, FIRST, "exec"), "");
    T_STR_EQ(box_command(box, 0, "set k new"), "+OK\r\n");
    answer(box, FIRST, "%0\r\n");

    T_STR_EQ(box->reply->str,
             "+OK\r\n*2\r\n$3\r\nold\r\n%0\r\n>2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\nk\r\n");
    box_free(box);
}

/* The field f does not lie in the slot of the name h. */
static void
test_watch_sees_all_parts_of_a_spread_hash(void)
{
    static const char *const CASES[][3] = {
        {"ping", "ping", "*1\r\n$1\r\n1\r\n"},
        {"ping", "flushall", "*-1\r\n"},
        {"pexpire h 3", "ping", "*-1\r\n"},
        {"hpexpire h 3 fields 1 f", "ping", "*-1\r\n"},
    };
    OrrSettings settings = fast();

    settings.hash_slot_by = ORR_HASH_SLOT_BY_FIELD;
    for (size_t i = 0; i < G_N_ELEMENTS(CASES); i++) {
        Box *box = box_ready(1, 0, &settings);

        box->nodes[0].node->expiry.off = true;
        T_STR_EQ(box_ask(box, 0, "hset h f 1 {f}other 2"), ":2\r\n");
        (void)box_ask(box, 0, CASES[i][0]);
        T_STR_EQ(say(box, 0, FIRST, "watch h\r\nmulti\r\nhget h f"),
                 "+OK\r\n+OK\r\n+QUEUED\r\n");
        (void)box_ask(box, 0, CASES[i][1]);
        box_run(box, 5 * ORR_NS_PER_MS);

        T_STR_EQ(say(box, 0, FIRST, "exec"), CASES[i][2]);
        box_free(box);
    }
}

static Box *
boot_lww(size_t replicas)
{
    OrrSettings settings = fast();

    settings.active_replica = true;
    return box_ready(1, replicas, &settings);
}

/* Node 1 has evicted all keys, so node 0 removes them in the background. */
static void
test_a_flush_of_evicted_keys_touches_and_invalidates(void)
{
    Box *box = boot_lww(1);
    char key[16];

    for (int i = 0; i < 6000; i++) {
        g_autofree char *line = g_strdup_printf("set {k}%d 1", i);

        (void)say(box, 0, FIRST, line);
    }
    box_run(box, 4 * ORR_NS_PER_S);
    for (int i = 0; i < 6000; i++) {
        g_snprintf(key, sizeof key, "{k}%d", i);
        T_EQ(orr_lww_evict(orr_node_lww(box->nodes[1].node), orr_bytes_of_string(key)), ORR_OK);
    }
    (void)say(box, 0, FIRST, "hello 3\r\nclient tracking on\r\nwatch {k}7\r\nget {k}7");
    (void)say(box, 0, FIRST, "multi\r\nget {k}7");
    (void)box_command(box, 1, "flushall");
    for (int i = 0; i < 1000 && !orr_lww_is_purging(orr_node_lww(box->nodes[0].node)); i++) {
        box_run(box, 10 * ORR_NS_PER_US);
    }

    T_TRUE(strstr(box->reply->str, "invalidate") != NULL);
    T_STR_EQ(say(box, 0, FIRST, "exec"), "_\r\n");
    box_free(box);
}

/* Node 1 is set to async, and the change waits for node 2. */
static void
test_a_member_that_takes_no_writes_invalidates_expired_keys(void)
{
    Box *box = boot_lww(2);

    box_kill(box, 2);
    for (size_t i = 0; i < 2; i++) {
        OrrSettings settings = box->nodes[i].config.settings;

        settings.active_replica = false;
        T_EQ(box_event(box, i, &(OrrEvent){.type = ORR_EVENT_SETTINGS, .settings = &settings}),
             ORR_OK);
    }
    T_STR_EQ(box_ask(box, 0, "set k v px 900"), "+OK\r\n");
    box_run(box, 100 * ORR_NS_PER_MS);
    (void)say(box, 1, FIRST + 1, "hello 3\r\nreadonly\r\nclient tracking on");
    T_STR_EQ(say(box, 1, FIRST + 1, "get k"), "$1\r\nv\r\n");
    box_run(box, 4 * ORR_NS_PER_S);

    T_TRUE(strstr(box->reply->str, "invalidate") != NULL);
    box_free(box);
}

/* Node 0 is cut off from the writer, and reaches the member that has confirmed the write. */
static void
test_a_read_level_holds_at_exec(void)
{
    static const char *const CASES[][2] = {
        {"get k", "*1\r\n$3\r\nnew\r\n"},
        {"hget {k}h f", "*1\r\n$3\r\nnew\r\n"},
        {"get k\r\nincr {k}evicted", "*2\r\n$3\r\nnew\r\n:6\r\n"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(CASES); i++) {
        Box *box = boot_lww(2);

        (void)box_command(box, 1, "set k old\r\nhset {k}h f old\r\nset {k}evicted 5");
        box_run(box, 4 * ORR_NS_PER_S);
        T_EQ(orr_lww_evict(orr_node_lww(box->nodes[0].node), orr_bytes_of_string("{k}evicted")),
             ORR_OK);
        box_cut(box, 0, 1, true);
        box_run(box, 3 * ORR_NS_PER_S);
        (void)say(box, 0, FIRST, "lww read majority\r\nmulti");
        (void)say(box, 0, FIRST, CASES[i][0]);
        box_run(box, 10 * ORR_NS_PER_MS);
        (void)box_command(box, 1, "set k new\r\nhset {k}h f new");
        box_run(box, 10 * ORR_NS_PER_MS);
        (void)say(box, 0, FIRST, "exec");
        box_run(box, 10 * ORR_NS_PER_MS);

        T_STR_EQ(box->reply->str, CASES[i][1]);
        box_free(box);
    }
}

/* Node 0 evicts the keys between the last queued command and EXEC. */
static void
test_exec_fetches_the_keys_of_its_reads_and_writes(void)
{
    static const char *const CASES[][2] = {
        {"hget h a\r\nhsetnx h c new", "*2\r\n$1\r\n1\r\n:0\r\n"},
        {"hget h a\r\nhincrby h c 1", "*2\r\n$1\r\n1\r\n:4\r\n"},
        {"strlen {h}s\r\ndbsize", "*2\r\n:4\r\n:1\r\n"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(CASES); i++) {
        OrrSettings settings = fast();
        OrrLww *machine;
        Box *box;

        settings.replication = ORR_REPLICATION_LWW;
        settings.lww_compare_ns = 0;
        box = box_ready(1, 1, &settings);
        machine = orr_node_lww(box->nodes[0].node);
        (void)box_command(box, 1, "hset h a 1 b 2 c 3\r\nset {h}s text");
        box_run(box, 4 * ORR_NS_PER_S);
        (void)say(box, 0, FIRST, "lww read all\r\nmulti");
        (void)say(box, 0, FIRST, CASES[i][0]);
        box_run(box, ORR_NS_PER_S);
        T_EQ(orr_lww_evict(machine, orr_bytes_of_string("h")), ORR_OK);
        T_EQ(orr_lww_evict(machine, orr_bytes_of_string("{h}s")), ORR_OK);
        (void)say(box, 0, FIRST, "exec");
        box_run(box, ORR_NS_PER_S);

        T_STR_EQ(box->reply->str, CASES[i][1]);
        box_free(box);
    }
}

static const Test TESTS[] = {
    TEST(test_exec_fetches_the_keys_of_its_reads_and_writes),
    TEST(test_replicas_invalidate_tracked_keys),
    TEST(test_a_full_copy_touches_watched_keys),
    TEST(test_client_caching_holds_for_a_read_that_waits),
    TEST(test_noloop_hides_no_expiry),
    TEST(test_noloop_hides_no_eviction),
    TEST(test_an_expired_field_touches_its_hash),
    TEST(test_an_invalidation_follows_the_answer_of_exec),
    TEST(test_watch_sees_all_parts_of_a_spread_hash),
    TEST(test_a_flush_of_evicted_keys_touches_and_invalidates),
    TEST(test_a_member_that_takes_no_writes_invalidates_expired_keys),
    TEST(test_a_read_level_holds_at_exec),
};

T_MAIN("watch and tracking", TESTS)
