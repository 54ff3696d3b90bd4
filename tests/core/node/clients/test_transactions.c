/* Transactions and messages in a whole cluster: where they may run, and that nobody ever sees
 * half of what one wrote. */
#include "connection_rig.h"

#include <orrery/slots.h>

static bool
has(Box *box, size_t index, const char *key)
{
    OrrBytes bytes = orr_bytes_of_string(key);
    OrrValue value;

    return orr_keyspace_get(orr_node_keyspace(box->nodes[index].node), orr_slot_of_key(bytes),
                            bytes, ORR_ANY_TIME, &value) == ORR_OK;
}

static void
set_big(Box *box, const char *key)
{
    g_autofree char *value = g_strnfill(50000, 'x');
    g_autofree char *line = g_strdup_printf("set %s %s", key, value);

    T_STR_EQ(say(box, 0, FIRST, line), "+QUEUED\r\n");
}

/* A replica has all of a transaction or nothing of it, at any moment, though it takes several
 * frames of the usual size. */
static void
test_replicas_never_show_half_a_transaction(void)
{
    OrrSettings settings = fast();
    unsigned without = 0;
    Box *box;

    settings.sync_window_size = 60000; /* each frame waits for the one before */
    box = box_ready(1, 1, &settings);
    T_STR_EQ(say(box, 0, FIRST, "multi"), "+OK\r\n");
    set_big(box, "{t}a");
    set_big(box, "{t}b");
    set_big(box, "{t}c");
    T_STR_EQ(say(box, 0, FIRST, "exec"), "*3\r\n+OK\r\n+OK\r\n+OK\r\n");
    for (int i = 0; i < 2000 && !has(box, 1, "{t}a"); i++) {
        T_FALSE(has(box, 1, "{t}b") || has(box, 1, "{t}c"));
        box_run(box, 10 * ORR_NS_PER_US);
        without++;
    }
    T_TRUE(without > 0);
    T_TRUE(has(box, 1, "{t}a") && has(box, 1, "{t}b") && has(box, 1, "{t}c"));
    box_free(box);
}

/* The log of a node, cut at any byte, gives all of a transaction or nothing of it; and so it is
 * with one command that writes several keys. */
static void
test_recovery_never_shows_half_a_transaction(void)
{
    OrrId node = orr_id_of_name(orr_bytes_of_string("n"));
    OrrLogMeta meta = {.size = 0};
    OrrLog *log = orr_log_new(&node, NULL, &meta);
    OrrEffects *effects = orr_effects_new();
    uint8_t text[512];
    size_t head = orr_group_size(0);
    size_t used = head;
    unsigned with = 0;
    OrrFile file = {.kind = ORR_FILE_LOG, .generation = 1};

    for (int i = 0; i < 3; i++) {
        OrrRecord record = {.kind = ORR_RECORD_STRING,
                            .version = (OrrVersion)i + 1,
                            .key = orr_bytes(&"abc"[i], 1),
                            .value = orr_bytes_of_string("value")};

        used += orr_record_encode(&record, text + used);
    }
    used = orr_group_encode(orr_bytes(text + head, used - head), 3, 5, text);
    orr_log_encoded(log, orr_bytes(text, used));
    T_TRUE(orr_log_flush(log, 1, true, effects));
    OrrEffect effect = orr_effects_get(effects, orr_effects_count(effects) - 1);

    for (size_t cut = 0; cut <= effect.store.bytes.size; cut++) {
        OrrKeyspace *keyspace = orr_keyspace_new(1);
        OrrLogRecovery recovery;

        file.content = orr_bytes(effect.store.bytes.data, cut);
        T_EQ(orr_log_recover(&file, 1, &(OrrLogOwner){node, 0}, ORR_HASH_SLOT_BY_KEY, keyspace,
                             NULL, &recovery),
             ORR_OK);
        T_TRUE(orr_keyspace_count(keyspace) == 0 || orr_keyspace_count(keyspace) == 3);
        with += orr_keyspace_count(keyspace) == 3;
        orr_keyspace_free(keyspace);
    }
    T_EQ(with, 1); /* the last byte decides */
    orr_effects_free(effects);
    orr_log_free(log);
}

/* What a node writes for a transaction, and for MSET, is one record of the log. */
static void
test_a_transaction_is_one_record(void)
{
    OrrSettings settings = fast();
    Box *box = box_ready(1, 0, &settings);
    uint64_t before = box_view(box, 0).offset;
    uint64_t single;

    T_STR_EQ(say(box, 0, FIRST, "set {t}a 1"), "+OK\r\n");
    single = box_view(box, 0).offset - before;
    before = box_view(box, 0).offset;
    T_STR_EQ(say(box, 0, FIRST, "mset {t}a 1 {t}b 2"), "+OK\r\n");
    T_EQ(box_view(box, 0).offset - before, orr_group_size(2 * single));
    before = box_view(box, 0).offset;
    T_STR_EQ(say(box, 0, FIRST, "multi"), "+OK\r\n");
    T_STR_EQ(say(box, 0, FIRST, "set {t}a 1"), "+QUEUED\r\n");
    T_STR_EQ(say(box, 0, FIRST, "mset {t}a 1 {t}b 2"), "+QUEUED\r\n");
    T_STR_EQ(say(box, 0, FIRST, "exec"), "*2\r\n+OK\r\n+OK\r\n");
    T_EQ(box_view(box, 0).offset - before, orr_group_size(3 * single));
    before = box_view(box, 0).offset;
    T_STR_EQ(say(box, 0, FIRST, "multi"), "+OK\r\n");
    T_STR_EQ(say(box, 0, FIRST, "get {t}a"), "+QUEUED\r\n");
    T_STR_EQ(say(box, 0, FIRST, "set {t}a 3"), "+QUEUED\r\n");
    T_STR_EQ(say(box, 0, FIRST, "exec"), "*2\r\n$1\r\n1\r\n+OK\r\n");
    T_EQ(box_view(box, 0).offset - before, single); /* one alone needs no group */
    box_free(box);
}

/* MULTI, `count` times the command, EXEC; the answer to that. */
static const char *
run_many(Box *box, const char *first, const char *line, int count)
{
    T_STR_EQ(say(box, 0, FIRST, "multi"), "+OK\r\n");
    T_STR_EQ(say(box, 0, FIRST, first), "+QUEUED\r\n");
    for (int i = 0; i < count; i++) {
        T_STR_EQ(say(box, 0, FIRST, line), "+QUEUED\r\n");
    }
    return say(box, 0, FIRST, "exec");
}

/* What a transaction writes stays together, up to 3 MiB. One that would write more is refused
 * whole, also where what it writes is not in its words. */
static void
test_a_transaction_has_its_size(void)
{
    OrrSettings settings = fast();
    Box *box = box_ready(1, 1, &settings);
    g_autofree char *value = g_strnfill(60000, 'x');
    g_autofree char *line = g_strdup_printf("set {t}a %s", value);
    uint64_t before;

    T_TRUE(g_str_has_prefix(run_many(box, "set {t}n 1", line, 60), /* 3.6 MB */
                            "-EXECABORT Transaction discarded: a transaction writes at most 3 "
                            "MiB in small values"));
    T_FALSE(has(box, 0, "{t}n"));
    before = box_view(box, 0).offset;
    T_TRUE(g_str_has_prefix(run_many(box, "set {t}n 1", line, 50), "*51\r\n+OK\r\n+OK\r\n"));
    T_TRUE(strstr(box->reply->str, "-ERR") == NULL);
    T_TRUE(box_view(box, 0).offset - before > 50 * 60000);
    box_run(box, ORR_NS_PER_S);
    T_TRUE(has(box, 1, "{t}n") && has(box, 1, "{t}a"));
    (void)say(box, 0, FIRST, "del {t}n");
    T_TRUE(g_str_has_prefix(run_many(box, "set {t}n 1", "copy {t}a {t}b replace", 60),
                            "-EXECABORT"));
    T_TRUE(g_str_has_prefix(run_many(box, "set {t}n 1", "append {t}c xxxxxxxxxx", 2000),
                            "-EXECABORT")); /* each states all that is there: 20 MB */
    T_FALSE(has(box, 0, "{t}n") || has(box, 0, "{t}b") || has(box, 0, "{t}c"));
    box_free(box);
}

/* Tens of thousands of small writes fit, as many as ever did; of one more nothing is done. */
static void
test_many_small_writes_are_all_done_or_none(void)
{
    OrrSettings settings = fast();
    Box *box = box_ready(1, 0, &settings);

    T_TRUE(
        g_str_has_prefix(run_many(box, "set {t}n 1", "set {t}key value", 55000), "*55001\r\n"));
    T_TRUE(has(box, 0, "{t}n"));
    (void)say(box, 0, FIRST, "del {t}n {t}key");
    T_TRUE(
        g_str_has_prefix(run_many(box, "set {t}n 1", "set {t}key value", 60000), "-EXECABORT"));
    T_FALSE(has(box, 0, "{t}n") || has(box, 0, "{t}key"));
    box_free(box);
}

/* The record of each field repeats the name of its hash. */
static void
test_a_long_name_counts_for_each_field(void)
{
    static const char *const COMMANDS[][2] = {
        {"hset", ""}, {"hdel", ""}, {"hexpire", " 9 fields 10000"}};
    OrrSettings settings = fast();
    Box *box = box_ready(1, 0, &settings);
    g_autofree char *name = g_strnfill(1000, 'h');

    for (size_t i = 0; i < G_N_ELEMENTS(COMMANDS); i++) {
        g_autoptr(GString) line = g_string_new(NULL);

        g_string_printf(line, "%s {t}%s%s", COMMANDS[i][0], name, COMMANDS[i][1]);
        for (int field = 0; field < 10000; field++) {
            g_string_append_printf(line, " %d", field);
        }
        T_TRUE(g_str_has_prefix(run_many(box, "set {t}n 1", line->str, 1), "-EXECABORT"));
    }
    T_FALSE(has(box, 0, "{t}n"));
    box_free(box);
}

/* Whatever a transaction is made of: it is one record, or refused whole. A paranoid build,
 * which this is, stops where one is split. */
static void
test_sizes_are_never_too_small(void)
{
    static const char *const commands[] = {
        "set {t}%u %s",
        "append {t}%u %s",
        "setrange {t}%u 1000 %s",
        "setbit {t}%u 90000 1",
        "copy {t}%u {t}1",
        "rename {t}%u {t}2",
        "hset {t}h%u f%s %s",
        "copy {t}h%u {t}h1 replace",
        "incr {t}i%u",
        "incrbyfloat {t}i%u 1e9",
        "mset {t}%u %s {t}3 x",
        "bitop or {t}4 {t}%u {t}5",
        "bitfield {t}%u set u8 #3000 7",
        "pexpire {t}%u 1",
        "del {t}%u",
        "hincrby {t}h%u n 5",
        "set {t}%u %s ex 100",
        "rename {t}h%u {t}h2",
        "getdel {t}%u",
        "setex {t}%u 1 %s",
    };
    OrrSettings settings = fast();
    Box *box = box_ready(1, 0, &settings);
    OrrRng rng = orr_rng_stream(t_seed(1), orr_bytes_of_string("transactions"));
    g_autofree char *text = g_strnfill(30000, 'x');
    unsigned done = 0;
    unsigned refused = 0;

    for (unsigned i = 0; i < 60; i++) {
        size_t size = 1 + orr_rng_below(&rng, i % 2 == 0 ? 30000 : 3000);
        unsigned count = (unsigned)(orr_rng_below(&rng, 4u << 20) / (size + 100));
        g_autofree char *word = g_strndup(text, size);

        (void)say(box, 0, FIRST, "multi");
        for (unsigned j = 0; j < MIN(count, 5000); j++) {
            const char *form = commands[orr_rng_below(&rng, G_N_ELEMENTS(commands))];
            unsigned key = (unsigned)orr_rng_below(&rng, 10);
            g_autofree char *line = NULL;

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
#pragma GCC diagnostic ignored "-Wformat-extra-args"
            line = g_strdup_printf(form, key, word, word);
#pragma GCC diagnostic pop
            (void)say(box, 0, FIRST, line);
        }
        (void)say(box, 0, FIRST, "exec");
        box_run(box, 100 * ORR_NS_PER_MS); /* it may have to wait for a snapshot */
        done += box->reply->str[0] == '*';
        refused += strncmp(box->reply->str, "-EXECABORT", 10) == 0;
    }
    T_EQ(done + refused, 60);
    T_TRUE(done > 5 && refused > 5);
    box_free(box);
}

/* A command for another node spoils a transaction at once; keys of two slots are found at its
 * end. */
static void
test_a_transaction_stays_in_its_slot(void)
{
    OrrSettings settings = fast();
    Box *box = box_ready(3, 0, &settings);

    /* a: 15495, n3; b: 3300, n1; c: 7365, n2 */
    T_STR_EQ(say(box, 2, FIRST + 2, "multi"), "+OK\r\n");
    T_STR_EQ(say(box, 2, FIRST + 2, "set a 1"), "+QUEUED\r\n");
    T_STR_EQ(say(box, 2, FIRST + 2, "set b 1"), "-MOVED 3300 10.0.0.1:7000\r\n");
    T_STR_EQ(say(box, 2, FIRST + 2, "exec"),
             "-EXECABORT Transaction discarded because of previous errors.\r\n");
    T_FALSE(has(box, 2, "a"));
    T_STR_EQ(say(box, 2, FIRST + 2, "multi"), "+OK\r\n");
    T_STR_EQ(say(box, 2, FIRST + 2, "set a 1"), "+QUEUED\r\n");
    T_STR_EQ(say(box, 2, FIRST + 2, "set {d}a 1"), "+QUEUED\r\n"); /* another of its slots */
    T_STR_EQ(say(box, 2, FIRST + 2, "exec"),
             "-CROSSSLOT Keys in request don't hash to the same slot\r\n");
    T_FALSE(has(box, 2, "a"));
    T_STR_EQ(say(box, 2, FIRST + 2, "exec"), "-ERR EXEC without MULTI\r\n");
    T_STR_EQ(say(box, 2, FIRST + 2, "multi"), "+OK\r\n"); /* no change of the node itself */
    T_STR_EQ(say(box, 2, FIRST + 2, "cluster reset"),
             "-ERR Command 'cluster|reset' not allowed inside a transaction\r\n");
    box_free(box);
}

/* `redis-cli --cluster fix` gives a slot that nobody has to a node in one transaction. */
static void
test_a_transaction_takes_a_slot(void)
{
    OrrSettings settings = fast();
    Box *box = box_ready(3, 0, &settings);

    T_STR_EQ(say(box, 0, FIRST, "cluster delslots 3300"), "+OK\r\n");
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(say(box, 1, FIRST + 1, "multi"), "+OK\r\n");
    T_STR_EQ(say(box, 1, FIRST + 1, "cluster delslots 3300"), "+QUEUED\r\n");
    T_STR_EQ(say(box, 1, FIRST + 1, "cluster addslots 3300"), "+QUEUED\r\n");
    T_STR_EQ(say(box, 1, FIRST + 1, "cluster setslot 3300 stable"), "+QUEUED\r\n");
    T_STR_EQ(say(box, 1, FIRST + 1, "cluster bumpepoch"), "+QUEUED\r\n");
    T_TRUE(g_str_has_prefix(say(box, 1, FIRST + 1, "exec"),
                            "*4\r\n-ERR Slot 3300 is already unassigned\r\n+OK\r\n+OK\r\n+"));
    box_run(box, ORR_NS_PER_S);
    T_EQ(box_owner(box, 3300), 1);
    T_STR_EQ(box_command(box, 1, "SET {b}k 1"), "+OK\r\n");
    box_free(box);
}

/* A primary that was deposed between MULTI and EXEC sends the client on, and forgets. */
static void
test_exec_is_sent_to_the_new_primary(void)
{
    OrrSettings settings = fast();
    Box *box = box_ready(1, 1, &settings);

    T_STR_EQ(say(box, 0, FIRST, "multi"), "+OK\r\n");
    T_STR_EQ(say(box, 0, FIRST, "set a 1"), "+QUEUED\r\n");
    T_STR_EQ(box_command(box, 1, "CLUSTER FAILOVER TAKEOVER"), "+OK\r\n");
    box_run(box, 2 * ORR_NS_PER_S);
    T_STR_EQ(say(box, 0, FIRST, "exec"), "-MOVED 15495 10.0.0.2:7000\r\n");
    T_STR_EQ(say(box, 0, FIRST, "exec"), "-ERR EXEC without MULTI\r\n");
    T_FALSE(has(box, 1, "a"));
    box_free(box);
}

/* A replica that may answer reads runs a transaction of reads, and no other. */
static void
test_replicas_run_transactions_of_reads(void)
{
    OrrSettings settings = fast();
    Box *box = box_ready(1, 1, &settings);

    T_STR_EQ(say(box, 0, FIRST, "set a 1"), "+OK\r\n");
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(say(box, 1, FIRST + 1, "readonly"), "+OK\r\n");
    T_STR_EQ(say(box, 1, FIRST + 1, "watch a"), "+OK\r\n");
    T_STR_EQ(say(box, 1, FIRST + 1, "multi"), "+OK\r\n");
    T_STR_EQ(say(box, 1, FIRST + 1, "get a"), "+QUEUED\r\n");
    T_STR_EQ(say(box, 1, FIRST + 1, "exec"), "*1\r\n$1\r\n1\r\n");
    T_STR_EQ(say(box, 1, FIRST + 1, "multi"), "+OK\r\n");
    T_STR_EQ(say(box, 1, FIRST + 1, "set a 2"), "-MOVED 15495 10.0.0.1:7000\r\n");
    T_STR_EQ(say(box, 1, FIRST + 1, "discard"), "+OK\r\n");
    T_STR_EQ(say(box, 0, FIRST, "hset {a}h f 1 g 2"), ":2\r\n");
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(say(box, 1, FIRST + 1, "watch {a}h"), "+OK\r\n"); /* its primary writes */
    T_STR_EQ(say(box, 0, FIRST, "hset {a}h f 3"), ":0\r\n");
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(say(box, 1, FIRST + 1, "multi"), "+OK\r\n");
    T_STR_EQ(say(box, 1, FIRST + 1, "get a"), "+QUEUED\r\n");
    T_STR_EQ(say(box, 1, FIRST + 1, "exec"), "*-1\r\n");
    box_free(box);
}

/* Written before promised: EXEC is answered when its one record is on disk. */
static void
test_exec_waits_for_the_disk(void)
{
    OrrSettings settings = fast();
    Box *box;

    settings.appendfsync = ORR_APPENDFSYNC_ALWAYS;
    box = box_ready(1, 0, &settings);
    T_STR_EQ(say(box, 0, FIRST, "multi"), "+OK\r\n");
    T_STR_EQ(say(box, 0, FIRST, "mset {t}a 1 {t}b 2"), "+QUEUED\r\n");
    T_STR_EQ(say(box, 0, FIRST, "exec"), "");
    box_run(box, 100 * ORR_NS_PER_MS);
    T_STR_EQ(box->reply->str, "*1\r\n+OK\r\n");
    box_free(box);
}

/* A message reaches subscribers at every node, once; its sender learns how many are at his. */
static void
test_messages_reach_the_whole_cluster(void)
{
    OrrSettings settings = fast();
    Box *box = box_ready(3, 1, &settings);
    static const char MESSAGE[] = "*3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$5\r\nhello\r\n";

    T_STR_EQ(say(box, 1, FIRST + 1, "subscribe news"),
             "*3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n");
    T_STR_EQ(say(box, 0, FIRST, "publish news hello"), ":0\r\n");
    box_run(box, 100 * ORR_NS_PER_MS);
    T_TRUE(g_str_has_suffix(box->reply->str, MESSAGE));
    T_EQ(box->reply->len, strlen(":0\r\n") + strlen(MESSAGE));
    T_STR_EQ(say(box, 4, FIRST + 4, "psubscribe n*"),
             "*3\r\n$10\r\npsubscribe\r\n$2\r\nn*\r\n:1\r\n");
    T_STR_EQ(say(box, 0, FIRST, "publish news again"), ":0\r\n");
    box_run(box, 100 * ORR_NS_PER_MS);
    T_TRUE(strstr(box->reply->str, "$8\r\npmessage\r\n") != NULL);
    box_free(box);
}

/* What the host says, to the client that waits longest. */
/* CONFIG is the host's to answer, after the step that runs a transaction; the client hears all
 * answers at once and in order, and what it said behind EXEC is run after them. */
static void
test_a_transaction_may_ask_the_host(void)
{
    OrrSettings settings = fast();
    Box *box = box_ready(1, 0, &settings);
    uint64_t client = FIRST;

    T_STR_EQ(say(box, 0, client,
                 "MULTI\r\nSET a 1\r\nCONFIG GET port\r\nINCR a\r\nCONFIG SET hz 7\r\n"
                 "CONFIG SET hz 8\r\nGET a"),
             "+OK\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n");
    T_STR_EQ(say(box, 0, client, "EXEC\r\nINCR a"), "");
    T_TRUE(has(box, 0, "a"));
    answer(box, client, "*2\r\n$4\r\nport\r\n$4\r\n7001\r\n");
    answer(box, client, "+OK\r\n");
    T_STR_EQ(box->reply->str, "");
    answer(box, client, "-ERR no\r\n");
    T_STR_EQ(box->reply->str, "*6\r\n+OK\r\n*2\r\n$4\r\nport\r\n$4\r\n7001\r\n:2\r\n+OK\r\n"
                              "-ERR no\r\n$1\r\n2\r\n:3\r\n");
    box_free(box);
}

static void
test_a_failed_log_revokes_a_transaction_that_waits(void)
{
    OrrSettings settings = fast();
    Box *box = NULL;

    settings.appendfsync = ORR_APPENDFSYNC_ALWAYS;
    box = box_ready(1, 0, &settings);
    say(box, 0, FIRST, "MULTI\r\nSET a 1\r\nCONFIG GET port");
    box->nodes[0].disk_fails = true;
    T_STR_EQ(say(box, 0, FIRST, "EXEC"), "");
    box_run(box, 10 * ORR_NS_PER_MS);
    answer(box, FIRST, "*0\r\n");
    box_run(box, 10 * ORR_NS_PER_MS);
    T_TRUE(g_str_has_prefix(box->reply->str, "-IOERR"));
    box_free(box);
}

/* Shard channels belong to a slot: they are asked for at its nodes, heard there and nowhere
 * else, and end when the slot leaves. */
static void
test_shard_channels_follow_their_slot(void)
{
    OrrSettings settings = fast();
    Box *box = box_ready(2, 1, &settings);
    static const char MESSAGE[] = "*3\r\n$8\r\nsmessage\r\n$1\r\na\r\n$2\r\nhi\r\n";

    T_STR_EQ(say(box, 0, FIRST, "ssubscribe a"), "-MOVED 15495 10.0.0.2:7000\r\n");
    T_STR_EQ(say(box, 0, FIRST, "spublish a hi"), "-MOVED 15495 10.0.0.2:7000\r\n");
    T_STR_EQ(say(box, 1, FIRST + 1, "ssubscribe a"),
             "*3\r\n$10\r\nssubscribe\r\n$1\r\na\r\n:1\r\n");
    T_STR_EQ(say(box, 3, FIRST + 3, "ssubscribe a"), /* its replica */
             "*3\r\n$10\r\nssubscribe\r\n$1\r\na\r\n:1\r\n");
    T_TRUE(g_str_has_suffix(box_command(box, 1, "spublish a hi"), ":1\r\n"));
    box_run(box, 100 * ORR_NS_PER_MS);
    T_TRUE(g_str_has_prefix(box->reply->str, MESSAGE));
    T_TRUE(g_str_has_suffix(box->reply->str, MESSAGE));
    T_EQ(box->reply->len, 2 * strlen(MESSAGE) + strlen(":1\r\n"));
    T_TRUE(strstr(box_command(box, 1, "cluster delslots 15495"),
                  "*3\r\n$12\r\nsunsubscribe\r\n$1\r\na\r\n:0\r\n") != NULL);
    T_STR_EQ(box_command(box, 1, "pubsub shardchannels"), "*0\r\n");
    box_run(box, 5 * ORR_NS_PER_S);
    T_STR_EQ(box_command(box, 3, "pubsub shardchannels"), "*0\r\n");
    T_STR_EQ(say(box, 1, FIRST + 1, "get b"), "-MOVED 3300 10.0.0.1:7000\r\n"); /* as before */
    box_free(box);
}

/* A name never goes ahead in pieces, and BITFIELD writes all bytes between its fields. */
static void
test_names_and_spans_count_for_the_size(void)
{
    OrrSettings settings = fast();
    Box *box = box_ready(1, 1, &settings);
    g_autofree char *name = g_strnfill(60000, 'x');
    g_autofree char *mset = g_strdup_printf("mset {t}%s v", name);
    g_autofree char *hset = g_strdup_printf("hset {t}h %s v", name);
    const char *spans = "bitfield {t}a incrby u8 0 1 incrby u8 #60000 1";

    (void)say(box, 0, FIRST, "setrange {t}a 2000000 x");
    T_TRUE(g_str_has_prefix(run_many(box, "set {t}n 1", spans, 60), "-EXECABORT"));
    T_TRUE(g_str_has_prefix(run_many(box, "set {t}n 1", spans, 40), "*41"));
    box_free(box);

    settings.piece_size = 4096;
    box = box_ready(1, 1, &settings);
    for (int is_hash = 0; is_hash < 2; is_hash++) {
        (void)run_many(box, "set {t}n 1", is_hash ? hset : mset, 60);
        box_run(box, 5 * ORR_NS_PER_S); /* EXEC takes many steps. */
        T_TRUE(g_str_has_prefix(box->reply->str, "-EXECABORT"));
    }
    box_free(box);
}

static void
test_a_write_after_a_pause_revives_no_hash(void)
{
    OrrSettings settings = fast();
    Box *box = box_ready(1, 0, &settings);

    T_STR_EQ(box_command(box, 0, "hset h old 1\r\npexpire h 1"), ":1\r\n:1\r\n");
    box->now_ns += 2 * ORR_NS_PER_MS; /* The hash expires before the node's next sweep. */
    (void)box_command(box, 0, "multi\r\nclient pause 20 write\r\nhset h new 2\r\nexec");
    box_run(box, ORR_NS_PER_S);

    T_STR_EQ(box_ask(box, 0, "hkeys h"), "*1\r\n$3\r\nnew\r\n");
    box_free(box);
}

static void
test_a_transaction_of_reads_runs_while_writes_are_paused(void)
{
    OrrSettings settings = fast();
    Box *box = box_ready(1, 0, &settings);

    T_STR_EQ(box_command(box, 0, "set k v\r\nclient pause 5000 write"), "+OK\r\n+OK\r\n");

    T_STR_EQ(box_command(box, 0, "multi\r\nget k\r\nexec"),
             "+OK\r\n+QUEUED\r\n*1\r\n$1\r\nv\r\n");
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_a_transaction_of_reads_runs_while_writes_are_paused),
    TEST(test_a_write_after_a_pause_revives_no_hash),
    TEST(test_names_and_spans_count_for_the_size),
    TEST(test_replicas_never_show_half_a_transaction),
    TEST(test_recovery_never_shows_half_a_transaction),
    TEST(test_a_transaction_is_one_record),
    TEST(test_a_transaction_has_its_size),
    TEST(test_many_small_writes_are_all_done_or_none),
    TEST(test_a_long_name_counts_for_each_field),
    TEST(test_sizes_are_never_too_small),
    TEST(test_a_transaction_stays_in_its_slot),
    TEST(test_a_transaction_takes_a_slot),
    TEST(test_exec_is_sent_to_the_new_primary),
    TEST(test_replicas_run_transactions_of_reads),
    TEST(test_exec_waits_for_the_disk),
    TEST(test_messages_reach_the_whole_cluster),
    TEST(test_shard_channels_follow_their_slot),
    TEST(test_a_transaction_may_ask_the_host),
    TEST(test_a_failed_log_revokes_a_transaction_that_waits),
};

T_MAIN("transactions", TESTS)
