/* Large values in a cluster, with pieces so small that these are large: whoever looks, wherever
 * and whenever, sees the old value or the new one. */
#include "box.h"
#include "check.h"

#include <orrery/slots.h>

#define FIRST UINT64_C(900) /* numbers of connections that last */
#define SIZE 6000u          /* bytes of a value: 94 pieces, 12 steps */

enum { PRIMARY, REPLICA };

static OrrSettings
small_pieces(void)
{
    OrrSettings settings = orr_settings_default();

    settings.node_timeout_ns = 5 * ORR_NS_PER_S;
    settings.piece_size = 64;
    settings.backlog_size = 4096;
    settings.sync_window_size = 4096;
    settings.log_rotate_size = 20000;
    return settings;
}

static void
connect(Box *box, size_t index, uint64_t client)
{
    OrrEvent up = {.type = ORR_EVENT_LINK};

    up.link.state = ORR_LINK_CLIENT_UP;
    up.link.client = client;
    T_EQ(box_event(box, index, &up), ORR_OK);
}

static Box *
box_ready(size_t replicas, OrrAppendFsync appendfsync)
{
    OrrSettings settings = small_pieces();
    Box *box;

    settings.appendfsync = appendfsync;
    box = box_new(1, replicas, &settings);

    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    connect(box, PRIMARY, FIRST);
    return box;
}

static void
say(Box *box, const char *line)
{
    g_autofree char *text = g_strconcat(line, "\r\n", NULL);
    OrrEvent request = {.type = ORR_EVENT_REQUEST};

    g_string_truncate(box->reply, 0);
    request.request.client = FIRST;
    request.request.bytes = orr_bytes_of_string(text);
    T_EQ(box_event(box, PRIMARY, &request), ORR_OK);
}

static const char *
ask(Box *box, const char *line)
{
    say(box, line);
    for (int i = 0; i < 5000 && box->reply->len == 0; i++) {
        box_run(box, ORR_NS_PER_MS);
    }
    return box->reply->str;
}

static void
begin_set(Box *box, const char *key, char letter)
{
    g_autofree char *value = g_strnfill(SIZE, letter);
    g_autofree char *line = g_strdup_printf("set %s %s", key, value);

    say(box, line);
}

/* The letter that the value consists of; 0: it is not there, '?': it is not whole. */
static char
letter_at(Box *box, size_t index, const char *key)
{
    OrrBytes name = orr_bytes_of_string(key);
    OrrValue value;

    if (orr_keyspace_get(orr_node_keyspace(box->nodes[index].node), orr_slot_of_key(name), name,
                         ORR_ANY_TIME, &value) != ORR_OK) {
        return 0;
    }
    for (size_t i = 0; i < value.value.size; i++) {
        if (value.value.data[i] != value.value.data[0]) {
            return '?';
        }
    }
    return value.value.size == SIZE ? (char)value.value.data[0] : '?';
}

/* A large value takes many steps, in which others are served, and is then there at once, at the
 * replica, too. */
static void
test_others_are_served_meanwhile(void)
{
    Box *box = box_ready(1, ORR_APPENDFSYNC_EVERYSEC);
    int waited = 0;

    begin_set(box, "k", 'a');
    T_EQ(box->reply->len, 0);
    connect(box, PRIMARY, FIRST + 1);
    for (; box->reply->len == 0 && waited < 1000; waited++) {
        T_EQ(letter_at(box, PRIMARY, "k"), 0);
        T_EQ(letter_at(box, REPLICA, "k"), 0);
        T_STR_EQ(box_command(box, PRIMARY, "ping"), "+PONG\r\n");
        g_string_truncate(box->reply, 0);
        T_STR_EQ(box_command(box, PRIMARY, "get k"), "$-1\r\n");
        g_string_truncate(box->reply, 0);
        box_run(box, ORR_NS_PER_MS);
    }
    T_TRUE(waited > 5);
    T_STR_EQ(box->reply->str, "+OK\r\n");
    box_run(box, ORR_NS_PER_S);
    T_EQ(letter_at(box, PRIMARY, "k"), 'a');
    T_EQ(letter_at(box, REPLICA, "k"), 'a');
    T_EQ(box_trace_count(box, "sync-full-begun"), 0); /* it kept up with a value larger than
                                                         what is kept for it */
    box_free(box);
}

/* Killed at any moment of a write, a node comes back with the old value or the new one, and
 * with the new one if that was acknowledged. */
static void
test_a_kill_at_any_moment_leaves_whole_values(void)
{
    int old = 0;
    int acknowledged = 0;

    for (OrrTime after = 0; after < 40; after++) {
        Box *box = box_ready(0, ORR_APPENDFSYNC_ALWAYS);
        bool told;

        begin_set(box, "k", 'a');
        box_run(box, ORR_NS_PER_S);
        begin_set(box, "k", 'b');
        box_run(box, after * ORR_NS_PER_MS);
        told = box->reply->len > 0;
        box_kill(box, PRIMARY);
        box->nodes[PRIMARY].refuses = false;
        box_boot(box, PRIMARY);
        box_run(box, 2 * ORR_NS_PER_S);

        char letter = letter_at(box, PRIMARY, "k");

        T_TRUE(letter == 'b' || (letter == 'a' && !told));
        T_EQ(orr_keyspace_coming(orr_node_keyspace(box->nodes[PRIMARY].node)), 0);
        old += letter == 'a';
        acknowledged += told;
        box_free(box);
    }
    T_TRUE(old > 5);
    T_TRUE(acknowledged > 5);
}

/* A replica that comes while large values are written is copied between two of them, and logs
 * begin anew between them, too. */
static void
test_a_replica_is_copied_between_values(void)
{
    Box *box = box_ready(1, ORR_APPENDFSYNC_ALWAYS);

    for (char letter = 'a'; letter <= 'z'; letter++) {
        char key[2] = {(char)('p' + letter % 5), '\0'};

        begin_set(box, key, letter);
        if (letter == 'c') {
            box_kill(box, REPLICA);
        }
        if (letter == 'j') {
            box->nodes[REPLICA].refuses = false;
            box_boot(box, REPLICA);
        }
        for (int i = 0; i < 20000 && box->reply->len == 0; i++) {
            box_run(box, ORR_NS_PER_MS);
        }
        T_STR_EQ(box->reply->str, "+OK\r\n");
    }
    box_run(box, 20 * ORR_NS_PER_S);
    T_TRUE(box_trace_count(box, "sync-full-begun") >= 1);
    T_TRUE(box_trace_count(box, "sync-full-begun") <= 3);
    T_TRUE(orr_keyspace_digest(orr_node_keyspace(box->nodes[PRIMARY].node)) ==
           orr_keyspace_digest(orr_node_keyspace(box->nodes[REPLICA].node)));
    for (size_t i = 0; i < 2; i++) { /* and both have it on disk */
        uint64_t digest = orr_keyspace_digest(orr_node_keyspace(box->nodes[i].node));

        box_kill(box, i);
        box->nodes[i].refuses = false;
        box_boot(box, i);
        T_TRUE(digest == orr_keyspace_digest(orr_node_keyspace(box->nodes[i].node)));
        box_run(box, 10 * ORR_NS_PER_S);
    }
    box_free(box);
}

/* A client that is killed while its value is half written leaves nothing behind, and the next
 * one's is written. */
static void
test_what_is_not_finished_is_given_up(void)
{
    Box *box = box_ready(1, ORR_APPENDFSYNC_ALWAYS);
    OrrEvent down = {.type = ORR_EVENT_LINK};

    begin_set(box, "k", 'a');
    box_run(box, 3 * ORR_NS_PER_MS);
    T_EQ(orr_keyspace_coming(orr_node_keyspace(box->nodes[PRIMARY].node)), 1);
    (void)box_command(box, PRIMARY, "CLIENT KILL TYPE normal");
    down.link.state = ORR_LINK_CLIENT_DOWN;
    down.link.client = FIRST;
    T_EQ(box_event(box, PRIMARY, &down), ORR_OK);
    box_run(box, ORR_NS_PER_S);
    for (size_t i = 0; i < 2; i++) {
        T_EQ(orr_keyspace_coming(orr_node_keyspace(box->nodes[i].node)), 0);
        T_EQ(letter_at(box, i, "k"), 0);
    }
    connect(box, PRIMARY, FIRST);
    begin_set(box, "k", 'b');
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(box->reply->str, "+OK\r\n");
    T_EQ(letter_at(box, REPLICA, "k"), 'b');
    box_free(box);
}

/* A client may send its commands and close the connection without reading the answers. */
static void
test_commands_outlive_their_connection(void)
{
    Box *box = box_ready(1, ORR_APPENDFSYNC_ALWAYS);
    OrrEvent next = {
        .type = ORR_EVENT_REQUEST,
        .request = {.client = FIRST, .bytes = orr_bytes_of_string("SET next 1\r\n")}};
    OrrEvent down = {.type = ORR_EVENT_LINK,
                     .link = {.state = ORR_LINK_CLIENT_DOWN, .client = FIRST}};

    begin_set(box, "k", 'a');
    T_EQ(box_event(box, PRIMARY, &next), ORR_OK);
    T_EQ(box_event(box, PRIMARY, &down), ORR_OK);
    box_run(box, ORR_NS_PER_S);

    T_EQ(letter_at(box, REPLICA, "k"), 'a');
    T_STR_EQ(box_command(box, PRIMARY, "GET next"), "$1\r\n1\r\n");
    T_TRUE(strstr(box_command(box, PRIMARY, "INFO clients"), "connected_clients:2\r") != NULL);
    box_free(box);
}

/* Large words of a transaction go ahead of EXEC; a value that gets another name, or is written
 * at one place, stays whole at the replica. */
static void
test_all_ways_to_write_lead_to_the_replica(void)
{
    Box *box = box_ready(1, ORR_APPENDFSYNC_ALWAYS);

    T_STR_EQ(ask(box, "multi"), "+OK\r\n");
    begin_set(box, "{t}a", 'a');
    T_STR_EQ(box->reply->str, "+QUEUED\r\n");
    begin_set(box, "{t}b", 'b');
    T_STR_EQ(box->reply->str, "+QUEUED\r\n");
    T_STR_EQ(ask(box, "exec"), "*2\r\n+OK\r\n+OK\r\n");
    T_STR_EQ(ask(box, "rename {t}a {t}c"), "+OK\r\n");
    T_STR_EQ(ask(box, "copy {t}b {t}d"), ":1\r\n");
    T_STR_EQ(ask(box, "append {t}b xyz"), ":6003\r\n");
    T_STR_EQ(ask(box, "setrange {t}e 70000 xyz"), ":70003\r\n");
    T_STR_EQ(ask(box, "setbit {t}f 80000 1"), ":0\r\n");
    T_STR_EQ(ask(box, "getrange {t}b 5998 -1"), "$5\r\nbbxyz\r\n");
    box_run(box, ORR_NS_PER_S);
    T_EQ(letter_at(box, REPLICA, "{t}a"), 0);
    T_EQ(letter_at(box, REPLICA, "{t}c"), 'a');
    T_EQ(letter_at(box, REPLICA, "{t}d"), 'b');
    T_TRUE(orr_keyspace_digest(orr_node_keyspace(box->nodes[PRIMARY].node)) ==
           orr_keyspace_digest(orr_node_keyspace(box->nodes[REPLICA].node)));
    box_free(box);
}

/* BITOP of large strings is worked out while others are served, and is right at the end: also
 * if they write to these strings once, or all the time. */
static void
test_bitop_lets_others_write(void)
{
    for (int writes = 0; writes <= 100; writes += writes == 0 ? 1 : 99) {
        Box *box = box_ready(1, ORR_APPENDFSYNC_EVERYSEC);
        int waited = 0;

        begin_set(box, "{k}a", 'a' | 'b');
        box_run(box, ORR_NS_PER_S);
        begin_set(box, "{k}b", 'b');
        box_run(box, ORR_NS_PER_S);
        say(box, "bitop xor {k}c {k}a {k}b {k}none");
        T_EQ(box->reply->len, 0);
        connect(box, PRIMARY, FIRST + 1);
        for (; box->reply->len == 0 && waited < 1000; waited++) {
            if (waited < writes) {
                T_STR_EQ(box_command(box, PRIMARY, "setrange {k}b 0 a"), ":6000\r\n");
                g_string_truncate(box->reply, 0);
            }
            T_EQ(letter_at(box, PRIMARY, "{k}c"), 0);
            box_run(box, ORR_NS_PER_MS);
        }
        T_STR_EQ(box->reply->str, ":6000\r\n");
        T_TRUE((waited > 5) == (writes < 100) && waited < 60);
        T_STR_EQ(ask(box, "getrange {k}c 0 1"),
                 writes > 0 ? "$2\r\n\x02\x01\r\n" : "$2\r\n\x01\x01\r\n");
        T_STR_EQ(ask(box, "bitcount {k}c 1 -1"), ":5999\r\n");
        T_STR_EQ(ask(box, "bitop not {k}c {k}c"), ":6000\r\n");
        T_STR_EQ(ask(box, "bitcount {k}c 1 -1"), ":41993\r\n");
        box_run(box, ORR_NS_PER_S);
        T_EQ(orr_keyspace_coming(orr_node_keyspace(box->nodes[PRIMARY].node)), 0);
        T_TRUE(orr_keyspace_digest(orr_node_keyspace(box->nodes[PRIMARY].node)) ==
               orr_keyspace_digest(orr_node_keyspace(box->nodes[REPLICA].node)));
        box_free(box);
    }
}

/* The host reports a closed connection only when its last bytes are sent. Until then the half
 * written value must not hold up snapshots and the large values of others. */
static void
test_a_killed_client_gives_its_value_up(void)
{
    Box *box = box_ready(0, ORR_APPENDFSYNC_EVERYSEC);
    const OrrKeyspace *keyspace = orr_node_keyspace(box->nodes[PRIMARY].node);

    begin_set(box, "k", 'a');
    T_EQ(orr_keyspace_coming(keyspace), 1);
    (void)box_command(box, PRIMARY, "CLIENT KILL ID 900");
    box_run(box, 2 * ORR_NS_PER_S);

    T_EQ(letter_at(box, PRIMARY, "k"), 0);
    T_EQ(orr_keyspace_coming(keyspace), 0);
    box_free(box);
}

static bool
kill_primary_after_a_part(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    bool is_alive = box->nodes[PRIMARY].node != NULL;

    (void)from;
    if (is_alive && to == REPLICA && message->type == ORR_MESSAGE_STREAM &&
        message->sync.records.size > ORR_PART_SIZE_MAX / 2) {
        box_kill(box, PRIMARY);
    }
    return is_alive;
}

/* The source needs three groups of records, and the destination has one field. */
static Box *
box_with_large_hash(size_t replicas)
{
    OrrSettings settings = orr_settings_default();
    g_autofree char *value = g_strnfill(50000, 'v');
    Box *box = box_new(1, replicas, &settings);

    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    for (int i = 0; i < 150; i++) {
        g_autofree char *line = g_strdup_printf("HSET {h}from %d %s", i, value);

        T_STR_EQ(box_ask(box, PRIMARY, line), ":1\r\n");
    }
    T_STR_EQ(box_ask(box, PRIMARY, "HSET {h}to old 1"), ":1\r\n");
    box_run(box, 3 * ORR_NS_PER_S);
    return box;
}

static void
expect_renamed(Box *box, size_t index, bool is_renamed)
{
    T_STR_EQ(box_ask(box, index, "HLEN {h}to"), is_renamed ? ":150\r\n" : ":1\r\n");
    T_STR_EQ(box_ask(box, index, "HLEN {h}from"), is_renamed ? ":0\r\n" : ":150\r\n");
}

/* The replica gets only the first group, or all. */
static void
test_a_failover_leaves_no_part_of_a_large_command(void)
{
    for (int is_cut = 0; is_cut < 2; is_cut++) {
        Box *box = box_with_large_hash(1);

        box->on_frame = is_cut ? kill_primary_after_a_part : NULL;
        T_STR_EQ(box_ask(box, PRIMARY, "RENAME {h}from {h}to"), "+OK\r\n");
        box_run(box, ORR_NS_PER_S);
        T_EQ(box->nodes[PRIMARY].node == NULL, is_cut);
        T_EQ(box_trace_count(box, "sync-partial"), 1);
        T_STR_EQ(box_ask(box, REPLICA, "CLUSTER FAILOVER TAKEOVER"), "+OK\r\n");
        box_run(box, 3 * ORR_NS_PER_S);

        expect_renamed(box, REPLICA, !is_cut);
        box_free(box);
    }
}

/* The log loses the end of the last group, or nothing. Later logs do not complete the command.
 */
static void
test_a_crash_leaves_no_part_of_a_large_command(void)
{
    for (guint is_cut = 0; is_cut < 2; is_cut++) {
        Box *box = box_with_large_hash(0);
        GByteArray *log = box_find_file(&box->nodes[PRIMARY], ORR_FILE_LOG, 1, false)->bytes;

        T_STR_EQ(box_command(box, PRIMARY, "RENAME {h}from {h}to"), "+OK\r\n");
        box_kill(box, PRIMARY);
        g_byte_array_set_size(log, log->len - 1000 * is_cut);
        for (int start = 0; start < 2; start++) {
            box_boot(box, PRIMARY);
            box_run(box, 3 * ORR_NS_PER_S);
            expect_renamed(box, PRIMARY, !is_cut);
            T_STR_EQ(box_ask(box, PRIMARY, "MSET {h}a 1 {h}b 2"), "+OK\r\n");
            box_kill(box, PRIMARY);
        }
        box_free(box);
    }
}

static const char *
set_bytes(Box *box, const char *key, size_t size)
{
    g_autofree char *value = g_strnfill(size, 'v');
    g_autofree char *line = g_strdup_printf("*3\r\n$3\r\nSET\r\n$%zu\r\n%s\r\n$%zu\r\n%s",
                                            strlen(key), key, size, value);

    return box_ask(box, PRIMARY, line);
}

static void
test_large_values_evict_nothing_in_vain(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.maxmemory = 8u << 20;
    settings.maxmemory_policy = ORR_EVICTION_ALLKEYS_LRU;
    box = box_new(1, 0, &settings);
    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    T_STR_EQ(set_bytes(box, "small", 100), "+OK\r\n");
    T_STR_EQ(set_bytes(box, "{a}from", 6500000), "+OK\r\n");

    T_TRUE(g_str_has_prefix(set_bytes(box, "huge", 9u << 20), "-OOM"));
    T_STR_EQ(box_ask(box, PRIMARY, "RENAME {a}from {a}to"), "+OK\r\n");
    box_run(box, 2 * ORR_NS_PER_S);

    T_EQ(box_view(box, PRIMARY).key_count, 2);
    box_free(box);
}

static void
test_a_transaction_keeps_its_values_apart(void)
{
    Box *box = box_ready(1, ORR_APPENDFSYNC_EVERYSEC);

    T_STR_EQ(set_bytes(box, "{t}from", 100), "+OK\r\n");
    say(box, "MULTI");
    say(box, "COPY {t}from {t}to");
    begin_set(box, "{t}a", 'a');
    begin_set(box, "{t}b", 'b');
    say(box, "EXEC");
    T_STR_EQ(box_command(box, PRIMARY, "DEL {t}from"), ":1\r\n");
    box_run(box, ORR_NS_PER_S);

    for (size_t index = PRIMARY; index <= REPLICA; index++) {
        T_EQ(letter_at(box, index, "{t}a"), 'a');
        T_EQ(letter_at(box, index, "{t}b"), 'b');
    }
    box_free(box);
}

static void
test_rename_of_a_busy_string_ends(void)
{
    Box *box = box_ready(0, ORR_APPENDFSYNC_EVERYSEC);

    T_STR_EQ(set_bytes(box, "{t}from", SIZE), "+OK\r\n");
    say(box, "RENAME {t}from {t}to");
    for (int i = 0; i < 50; i++) {
        (void)box_command(box, PRIMARY, "SETRANGE {t}from 0 v");
        box_run(box, ORR_NS_PER_MS);
    }

    T_EQ(letter_at(box, PRIMARY, "{t}to"), 'v');
    box_run(box, 2 * ORR_NS_PER_S);
    T_EQ(orr_keyspace_coming(orr_node_keyspace(box->nodes[PRIMARY].node)), 0);
    box_free(box);
}

static void
report_room(Box *box)
{
    OrrEvent room = {.type = ORR_EVENT_REQUEST, .request.client = FIRST};

    T_EQ(box_event(box, PRIMARY, &room), ORR_OK);
}

/* The host reports room for an earlier answer while the first part of this one waits. */
static void
test_no_part_of_an_answer_overtakes_a_sync(void)
{
    Box *box = box_ready(0, ORR_APPENDFSYNC_ALWAYS);

    T_STR_EQ(ask(box, "SETRANGE k 599999 x"), ":600000\r\n");
    say(box, "SET a 1\r\nGET k");
    report_room(box);
    T_EQ(box->reply->len, 0);
    box_run(box, 100 * ORR_NS_PER_MS);
    report_room(box);
    report_room(box);

    T_TRUE(g_str_has_prefix(box->reply->str, "+OK\r\n$600000\r\n"));
    T_EQ(box->reply->len, 600016);
    box_free(box);
}

/* An invalidation makes the answers large only after WAIT has begun. */
static void
test_a_large_answer_ends_no_wait(void)
{
    static const char END[] = ":0\r\n+PONG\r\n";
    Box *box = box_ready(0, ORR_APPENDFSYNC_EVERYSEC);

    (void)ask(box, "SETRANGE k 262099 x");
    (void)ask(box, "HELLO 3\r\nCLIENT TRACKING ON BCAST");
    say(box, "SET other 1\r\nGET k\r\nWAIT 1 100\r\nPING");
    report_room(box);
    report_room(box);
    box_run(box, ORR_NS_PER_S);

    T_STR_EQ(box->reply->str + box->reply->len - strlen(END), END);
    box_free(box);
}

/* Returns a SET whose value has that many bytes, as an array of RESP without its last line end.
 */
static char *
long_set(const char *key, size_t size)
{
    g_autofree char *value = g_strnfill(size, 'a');

    return g_strdup_printf("*3\r\n$3\r\nset\r\n$%zu\r\n%s\r\n$%zu\r\n%s", strlen(key), key,
                           size, value);
}

/* The window of the copy opens just before each transaction, whose second value is sent ahead.
 */
static void
test_a_copy_does_not_go_on_within_a_transaction(void)
{
    OrrSettings settings = orr_settings_default();
    g_autofree char *big = long_set("{a}big", 3000000);
    g_autofree char *pad = long_set("{a}pad", 66000);
    Box *box;

    settings.sync_window_size = 4096;
    box = box_new(1, 1, &settings);
    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    connect(box, PRIMARY, FIRST);
    box_kill(box, REPLICA);
    for (uint64_t size = 0; size <= settings.backlog_size; size += 1000000) {
        g_autofree char *key = g_strdup_printf("{b}%" G_GUINT64_FORMAT, size % 8000000);
        g_autofree char *filler = long_set(key, 1000000);

        T_STR_EQ(ask(box, filler), "+OK\r\n");
    }
    box->nodes[REPLICA].refuses = false;
    box_boot(box, REPLICA);
    for (int i = 0; i < 5000 && !box_traced(box, "sync-full-begun"); i++) {
        box_run(box, ORR_NS_PER_MS);
    }
    T_REQUIRE(box_traced(box, "sync-full-begun"));
    box->nodes[REPLICA].paused = true;
    T_STR_EQ(ask(box, big), "+OK\r\n");
    settings.sync_window_size = 3500000;
    for (int i = 0; i < 30; i++) {
        OrrEvent change = {.type = ORR_EVENT_SETTINGS, .settings = &settings};

        (void)ask(box, "setrange {a}big 0 b");
        say(box, "multi\r\nappend {a}big x");
        (void)ask(box, pad);
        settings.sync_window_size += 400000;
        T_EQ(box_event(box, PRIMARY, &change), ORR_OK);
        (void)ask(box, "exec");
    }
    box_resume(box, REPLICA);
    box_run(box, 20 * ORR_NS_PER_S);

    T_TRUE(orr_keyspace_digest(orr_node_keyspace(box->nodes[PRIMARY].node)) ==
           orr_keyspace_digest(orr_node_keyspace(box->nodes[REPLICA].node)));
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_a_copy_does_not_go_on_within_a_transaction),
    TEST(test_no_part_of_an_answer_overtakes_a_sync),
    TEST(test_a_large_answer_ends_no_wait),
    TEST(test_a_transaction_keeps_its_values_apart),
    TEST(test_rename_of_a_busy_string_ends),
    TEST(test_large_values_evict_nothing_in_vain),
    TEST(test_a_failover_leaves_no_part_of_a_large_command),
    TEST(test_a_crash_leaves_no_part_of_a_large_command),
    TEST(test_a_killed_client_gives_its_value_up),
    TEST(test_others_are_served_meanwhile),
    TEST(test_a_kill_at_any_moment_leaves_whole_values),
    TEST(test_a_replica_is_copied_between_values),
    TEST(test_commands_outlive_their_connection),
    TEST(test_what_is_not_finished_is_given_up),
    TEST(test_bitop_lets_others_write),
    TEST(test_all_ways_to_write_lead_to_the_replica),
};

T_MAIN("large values", TESTS)
