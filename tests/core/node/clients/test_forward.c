/* `hash-slot-by: field`: the fields of one hash live everywhere, and any node answers for all.
 */
#include "spread_rig.h"

/* A field is written and read through whichever node, and lives on the node of its own slot. */
static void
test_any_node_serves_any_field(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);

    for (size_t i = 0; i < 3; i++) {
        T_STR_EQ(ask(box, i, "HSET users {a} ada"), i == 0 ? ":1\r\n" : ":0\r\n");
        T_STR_EQ(ask(box, i, "HSET users {b} bob"), i == 0 ? ":1\r\n" : ":0\r\n");
        T_STR_EQ(ask(box, i, "HSET users {c} cyd"), i == 0 ? ":1\r\n" : ":0\r\n");
        T_STR_EQ(ask(box, i, "HGET users {a}"), "$3\r\nada\r\n");
        T_STR_EQ(ask(box, i, "HGET users {c}"), "$3\r\ncyd\r\n");
        T_EQ(box_view(box, i).key_count, 1);
    }
    box_run(box, ORR_NS_PER_S);
    T_EQ(box_view(box, 5).key_count, 1); /* and on its replica */
    box_free(box);
}

/* Answers come in the order of the questions, whoever gives them. */
static void
test_pipelines_keep_their_order(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);

    (void)box_command(
        box, 0,
        "HSET u {a} 1\r\nPING\r\nHSET u {b} 2\r\nHGET u {a}\r\nHINCRBY u {c} 3\r\n"
        "HGET u {b}\r\nHLEN u\r\nPING");
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(box->reply->str,
             ":1\r\n+PONG\r\n:1\r\n$1\r\n1\r\n:3\r\n$1\r\n2\r\n:3\r\n+PONG\r\n");
    box_free(box);
}

/* Commands over all fields, or over fields of several slots, are answered as if they lay
 * together. */
static void
test_commands_over_all_fields_are_gathered(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);

    T_STR_EQ(ask(box, 1, "HSET u {a} 1 {b} 2 {c} 3 {a}x 4"), ":4\r\n");
    T_STR_EQ(ask(box, 0, "HLEN u"), ":4\r\n");
    T_STR_EQ(ask(box, 2, "HMGET u {b} none {a} {c}"),
             "*4\r\n$1\r\n2\r\n$-1\r\n$1\r\n1\r\n$1\r\n3\r\n");
    T_TRUE(strncmp(ask(box, 1, "HGETALL u"), "*8\r\n", 4) == 0);
    T_TRUE(strncmp(ask(box, 1, "HSCAN u 0"), "*2\r\n$1\r\n0\r\n*8\r\n", 15) == 0);
    T_TRUE(strncmp(ask(box, 1, "HKEYS u"), "*4\r\n", 4) == 0);
    T_STR_EQ(ask(box, 0, "HGETALL nothing"), "*0\r\n");
    T_STR_EQ(ask(box, 0, "TYPE u"), "+hash\r\n");
    T_STR_EQ(ask(box, 0, "TYPE nothing"), "+none\r\n");
    T_STR_EQ(ask(box, 0, "TTL u"), ":-1\r\n");
    T_STR_EQ(ask(box, 0, "TTL nothing"), ":-2\r\n");
    T_STR_EQ(ask(box, 2, "HDEL u {b} {c} none"), ":2\r\n");
    T_STR_EQ(ask(box, 1, "EXISTS u nothing u"), ":2\r\n");
    T_STR_EQ(ask(box, 1, "DEL u nothing"), ":1\r\n");
    T_STR_EQ(ask(box, 2, "EXISTS u"), ":0\r\n");
    box_run(box, ORR_NS_PER_S);
    for (size_t i = 0; i < 6; i++) {
        T_EQ(box_view(box, i).key_count, 0);
    }
    box_free(box);
}

/* A value of megabytes is written by whoever owns its field; one that fits no frame is refused
 * at once. */
static void
test_large_fields_are_forwarded_or_refused(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);
    static const size_t SIZES[] = {3u << 20, 5u << 20};

    for (size_t i = 0; i < 2; i++) {
        g_autofree char *value = g_strnfill(SIZES[i], 'x');
        g_autofree char *head =
            g_strdup_printf("*4\r\n$4\r\nHSET\r\n$1\r\nu\r\n$3\r\n{a}\r\n$%zu\r\n", SIZES[i]);
        g_autofree char *line = g_strconcat(head, value, NULL);

        T_TRUE(g_str_has_prefix(ask(box, 0, line), i == 0 ? ":1" : "-ERR more than 4 MiB "));
        T_TRUE(g_str_has_prefix(ask(box, 1, "HSTRLEN u {a}"), ":3145728"));
    }
    box_free(box);
}

/* A spread hash is copied, dumped and restored whole, with its expiry; what was there before is
 * not mixed with it, and is not lost when the command cannot be done. */
static void
test_a_spread_hash_is_copied_and_restored(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);
    g_autofree char *payload = NULL;
    g_autofree char *restore = NULL;
    g_autofree char *again = NULL;

    T_STR_EQ(ask(box, 1, "HSET {u}1 {a} 1 {b} 2 {c} 3 {a}x 4"), ":4\r\n");
    T_STR_EQ(ask(box, 1, "HSET {u}2 {c} old {b}old old"), ":2\r\n");
    T_STR_EQ(ask(box, 0, "EXPIRE {u}1 100"), ":1\r\n");
    T_STR_EQ(ask(box, 2, "COPY {u}1 {u}2"), ":0\r\n");
    T_STR_EQ(ask(box, 2, "COPY {u}none {u}2 REPLACE"), ":0\r\n");
    T_STR_EQ(ask(box, 2, "HLEN {u}2"), ":2\r\n");
    T_STR_EQ(ask(box, 2, "COPY {u}1 {u}2 REPLACE"), ":1\r\n");
    T_STR_EQ(ask(box, 0, "HMGET {u}2 {a} {b} {c} {a}x {b}old"),
             "*5\r\n$1\r\n1\r\n$1\r\n2\r\n$1\r\n3\r\n$1\r\n4\r\n$-1\r\n");
    T_STR_EQ(ask(box, 0, "TTL {u}2"), ":100\r\n");
    T_STR_EQ(ask(box, 0, "HLEN {u}1"), ":4\r\n");

    payload = dumped(box, "{u}1");
    restore = g_strdup_printf("RESTORE {u}2 0 %s", payload);
    again = g_strdup_printf("RESTORE {u}2 50000 %s REPLACE", payload);
    T_STR_EQ(ask(box, 1, restore), "-BUSYKEY Target key name already exists.\r\n");
    T_STR_EQ(ask(box, 1, "HSET {u}2 {b}more 5"), ":1\r\n");
    T_STR_EQ(ask(box, 1, again), "+OK\r\n");
    T_STR_EQ(ask(box, 0, "HLEN {u}2"), ":4\r\n");
    T_STR_EQ(ask(box, 0, "HGET {u}2 {a}x"), "$1\r\n4\r\n");
    T_STR_EQ(ask(box, 0, "TTL {u}2"), ":50\r\n");
    T_STR_EQ(ask(box, 0, "RESTORE {u}2 0 nonsense REPLACE"),
             "-ERR DUMP payload version or checksum are wrong\r\n");
    T_STR_EQ(ask(box, 0, "HLEN {u}2"), ":4\r\n");
    T_STR_EQ(ask(box, 0, "DUMP {u}none"), "$-1\r\n");
    box_free(box);
}

/* The answer of node 2 comes after its link has failed, while the command waits for node 1. */
static void
test_a_late_answer_gives_no_second_reply(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);
    OrrEvent down = {.type = ORR_EVENT_LINK,
                     .link = {.state = ORR_LINK_DOWN, .peer = box->nodes[2].address}};

    box->nodes[1].paused = true;
    (void)box_command(box, 0, "DEL h");
    T_EQ(box_event(box, 0, &down), ORR_OK);
    box_run(box, 100 * ORR_NS_PER_MS);
    box_resume(box, 1);
    box_run(box, 100 * ORR_NS_PER_MS);

    T_STR_EQ(box->reply->str, "-IOERR error or timeout waiting for another node\r\n");
    box_free(box);
}

/* The owner finds the first write in its socket when its pause ends. */
static void
test_a_write_does_not_run_after_its_timeout(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.hash_slot_by = ORR_HASH_SLOT_BY_FIELD;
    box = box_new(2, 0, &settings);
    box_boot_all(box);
    box_run(box, 10 * ORR_NS_PER_S);
    T_STR_EQ(ask(box, 0, "HSET h {a} first"), ":1\r\n");
    box->nodes[1].paused = true;
    T_TRUE(g_str_has_prefix(ask(box, 0, "HSET h {a} late"), "-IOERR"));
    box_run(box, 100 * ORR_NS_PER_MS);
    box_resume(box, 1);
    box_run(box, ORR_NS_PER_S);

    T_STR_EQ(ask(box, 0, "HGET h {a}"), "$5\r\nfirst\r\n");
    box_free(box);
}

/* Strings are as they are elsewhere, whoever is asked. */
static void
test_strings_are_copied_beside_spread_hashes(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);
    g_autofree char *payload = NULL;
    g_autofree char *restore = NULL;

    T_STR_EQ(ask(box, 0, "SET {b}1 v"), "+OK\r\n");
    T_STR_EQ(ask(box, 0, "HSET {b}2 {a} 1 {b} 2 {c} 3"), ":3\r\n");
    T_STR_EQ(ask(box, 0, "COPY {b}1 {b}2 REPLACE"), ":1\r\n");
    T_STR_EQ(ask(box, 0, "GET {b}2"), "$1\r\nv\r\n");
    T_STR_EQ(ask(box, 0, "TYPE {b}2"), "+string\r\n");
    T_STR_EQ(ask(box, 0, "COPY {b}1 {f}near"), ":1\r\n"); /* Node 0 has that slot, too. */
    T_STR_EQ(ask(box, 0, "GET {f}near"), "$1\r\nv\r\n");
    T_STR_EQ(ask(box, 2, "SET {a}old kept"), "+OK\r\n");
    T_TRUE(g_str_has_prefix(ask(box, 0, "COPY {b}1 {a}old REPLACE"), "-CROSSSLOT"));
    T_STR_EQ(ask(box, 2, "GET {a}old"), "$4\r\nkept\r\n");
    T_STR_EQ(ask(box, 0, "HSET {b}hash {a} 1 {b} 2"), ":2\r\n");
    T_STR_EQ(ask(box, 0, "COPY {b}hash {a}old REPLACE"), ":1\r\n");
    T_STR_EQ(ask(box, 0, "HLEN {a}old"), ":2\r\n");
    payload = dumped(box, "{b}1");
    restore = g_strdup_printf("RESTORE {b}3 0 %s", payload);
    T_STR_EQ(ask(box, 0, restore), "+OK\r\n");
    T_STR_EQ(ask(box, 0, "GET {b}3"), "$1\r\nv\r\n");
    T_STR_EQ(ask(box, 0, "RENAME {b}3 {b}4"), "+OK\r\n");
    T_STR_EQ(ask(box, 0, "GET {b}4"), "$1\r\nv\r\n");
    T_STR_EQ(ask(box, 0, "HSET {b}5 {a} 1"), ":1\r\n"); /* nothing where its own slot is */
    T_TRUE(g_str_has_prefix(ask(box, 0, "RENAME {b}5 {b}6"), "-ERR the fields of this hash "));
    T_STR_EQ(ask(box, 0, "RENAMENX {b}4 {b}5"), ":0\r\n");
    T_STR_EQ(ask(box, 0, "RENAMENX {b}4 {b}7"), ":1\r\n");
    T_STR_EQ(ask(box, 0, "RENAME {b}4 {b}7"), "-ERR no such key\r\n");
    box_free(box);
}

/* EXPIRE, PERSIST and their relatives hold for all fields, on replicas, too; and when the time
 * is over, all are gone. */
static void
test_all_fields_expire_together(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);

    T_STR_EQ(ask(box, 1, "HSET u {a} 1 {b} 2 {c} 3 {a}x 4"), ":4\r\n");
    T_STR_EQ(ask(box, 0, "EXPIRE u 100"), ":1\r\n");
    T_STR_EQ(ask(box, 2, "TTL u"), ":100\r\n");
    T_STR_EQ(ask(box, 2, "EXPIRE u 200 NX"), ":0\r\n");
    T_STR_EQ(ask(box, 2, "EXPIRE u x"), "-ERR value is not an integer or out of range\r\n");
    T_STR_EQ(ask(box, 2, "EXPIRE nothing 100"), ":0\r\n");
    T_STR_EQ(ask(box, 1, "PERSIST u"), ":1\r\n");
    T_STR_EQ(ask(box, 1, "TTL u"), ":-1\r\n");
    T_STR_EQ(ask(box, 0, "HSET {b}u {b} 1"), ":1\r\n");
    T_STR_EQ(
        ask(box, 0, "RENAME {b}u {b}v"),
        "-ERR the fields of this hash are spread over the cluster (hash-slot-by: field); COPY "
        "it, then DEL the old name\r\n");
    T_STR_EQ(ask(box, 1, "EXPIRE {b}u 0"), ":1\r\n");
    T_STR_EQ(ask(box, 1, "PEXPIRE u 1500"), ":1\r\n");
    T_STR_EQ(ask(box, 2, "HLEN u"), ":4\r\n");

    box_run(box, 3 * ORR_NS_PER_S);

    T_STR_EQ(ask(box, 2, "HLEN u"), ":0\r\n");
    T_STR_EQ(ask(box, 0, "EXISTS u"), ":0\r\n");
    box_run(box, ORR_NS_PER_S);
    for (size_t i = 0; i < 6; i++) {
        T_EQ(box_view(box, i).key_count, 0);
    }
    box_free(box);
}

/* A field that is added to a hash that expires goes with it, also where its node, or its slot,
 * had none. One of a hash that was made anew does not. */
static void
test_later_fields_expire_with_the_others(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);

    T_STR_EQ(ask(box, 1, "HSET u {a} 1"), ":1\r\n");
    T_STR_EQ(ask(box, 0, "PEXPIRE u 1500"), ":1\r\n");
    T_STR_EQ(ask(box, 0, "HSET u {a}x 1"), ":1\r\n");
    T_STR_EQ(ask(box, 0, "HSETNX u {b} 1"), ":1\r\n");
    T_STR_EQ(ask(box, 0, "HINCRBY u {c} 1"), ":1\r\n");
    T_STR_EQ(ask(box, 0, "HSET u 1 1 2 1 3 1 4 1"), ":4\r\n");
    T_STR_EQ(ask(box, 2, "HLEN u"), ":8\r\n");
    box_run(box, 3 * ORR_NS_PER_S);
    T_STR_EQ(ask(box, 2, "HLEN u"), ":0\r\n");
    for (size_t i = 0; i < 6; i++) {
        T_EQ(box_view(box, i).key_count, 0);
    }

    T_STR_EQ(ask(box, 1, "HSET u {a} 1"), ":1\r\n");
    T_STR_EQ(ask(box, 1, "EXPIRE u 100"), ":1\r\n");
    T_STR_EQ(ask(box, 1, "HSET u {b} 1"), ":1\r\n");
    T_STR_EQ(ask(box, 1, "DEL u"), ":1\r\n");
    T_STR_EQ(ask(box, 1, "HSET u {b} 1 {c} 1"), ":2\r\n");
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(ask(box, 1, "TTL u"), ":-1\r\n");
    box_free(box);
}

/* The hosts' clocks are set an hour ahead, and the nodes follow one after the other. An expiry
 * that is set meanwhile means the same time on all of them. */
static void
test_an_expiry_is_the_same_while_clocks_are_set(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);

    T_STR_EQ(ask(box, 0, "HSET u {a} 1 {b} 2 {c} 3"), ":3\r\n");
    for (size_t i = 0; i < box->count; i++) {
        box->nodes[i].wall_ms += INT64_C(3600000);
    }

    for (size_t i = 0; i < 200; i++) {
        T_STR_EQ(ask(box, i % 3, "EXPIRE u 100"), ":1\r\n");
        T_REQUIRE(strcmp(ask(box, i % 3, "HLEN u"), ":3\r\n") == 0);
        T_STR_EQ(ask(box, i % 3, "TTL u"), ":100\r\n");
        box_run(box, 10 * ORR_NS_PER_MS);
    }
    box_free(box);
}

/* Or they are refused, where that is wished. */
static void
test_commands_over_all_fields_are_refused(void)
{
    Box *box = rig(ORR_SPREAD_REFUSE);

    T_STR_EQ(ask(box, 1, "HSET u {a} 1"), ":1\r\n");
    T_STR_EQ(ask(box, 0, "HLEN u"),
             "-ERR the fields of this hash are spread over the cluster (hash-slot-by: field); "
             "name the fields\r\n");
    T_STR_EQ(ask(box, 0, "HSET u {a} 1 {b} 2"),
             "-CROSSSLOT Keys in request don't hash to the same slot\r\n");
    T_STR_EQ(ask(box, 2, "HSET {a}u {a} 1"), ":1\r\n");
    T_TRUE(g_str_has_prefix(ask(box, 2, "DEL none{a} {a}u"), "-ERR the fields of this hash "));
    T_TRUE(g_str_has_prefix(ask(box, 2, "EXPIRE {a}u 10"), "-ERR the fields of this hash "));
    T_STR_EQ(ask(box, 2, "SET {a}s 10"), "+OK\r\n");
    T_STR_EQ(ask(box, 2, "EXPIRE {a}s 10"), ":1\r\n");
    T_STR_EQ(ask(box, 2, "DEL {a}s"), ":1\r\n");
    box_free(box);
}

/* The owner dies: a read waits for its successor; a write under way is said to be uncertain,
 * and the next one succeeds. */
static void
test_the_successor_of_an_owner_answers(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);

    T_STR_EQ(ask(box, 0, "HSET u {a} 1"), ":1\r\n");
    box_run(box, ORR_NS_PER_S);
    box_kill(box, 2);
    T_STR_EQ(ask(box, 0, "HGET u {a}"), "$1\r\n1\r\n");
    T_EQ(box_owner(box, orr_slot_of_key(orr_bytes_of_string("a"))), 5);
    T_STR_EQ(ask(box, 1, "HSET u {a} 2"), ":0\r\n");
    T_STR_EQ(ask(box, 0, "HGETALL u"), "*2\r\n$3\r\n{a}\r\n$1\r\n2\r\n");
    box_free(box);
}

/* Nobody answers: the client is told so in time. */
static void
test_silence_ends(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);

    box_cut(box, 0, 2, true);
    T_STR_EQ(ask(box, 0, "HSET u {a} 1"),
             "-IOERR error or timeout waiting for another node\r\n");
    box_heal(box);
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(ask(box, 0, "HSET u {b} 1"), ":1\r\n");
    box_free(box);
}

/* A node gives up its question for the expiry of a hash in the step in which a client changes
 * an expiry. The command must not look at the freed question. */
static void
test_a_command_meets_a_question_that_ends(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);
    OrrEvent request = {.type = ORR_EVENT_REQUEST};

    T_STR_EQ(ask(box, 0, "SET {b}s 1"), "+OK\r\n");
    box_cut(box, 0, 2, true);
    T_STR_EQ(box_command(box, 0, "HSET u {b} 1"), ":1\r\n");
    box_run(box, box->nodes[0].config.settings.node_timeout_ns - 1);
    box->now_ns++;
    box_heal(box);

    request.request.client = box->next_client;
    request.request.bytes = orr_bytes_of_string("EXPIRE {b}s 100\r\n");
    T_EQ(box_event(box, 0, &request), ORR_OK);
    box_run(box, 2 * ORR_NS_PER_S);

    T_STR_EQ(box->reply->str, ":1\r\n:1\r\n");
    box_free(box);
}

/* The commands wait for the end of the pause, at the client's node and at an owner. */
static void
test_a_paused_node_runs_no_part(void)
{
    static const char *const COMMANDS[] = {"HSET u {a}x 1", "PEXPIRE u 90000", "DEL u"};
    Box *box = rig(ORR_SPREAD_GATHER);

    T_STR_EQ(ask(box, 0, "HSET u {a} 1 {b} 2"), ":2\r\n");
    for (size_t i = 0; i < 2 * G_N_ELEMENTS(COMMANDS); i++) {
        size_t paused = i < G_N_ELEMENTS(COMMANDS) ? 2 : 0;
        OrrTime begin_ns = box->now_ns;
        uint64_t offset = box_view(box, 2).offset;

        T_STR_EQ(ask(box, paused, "CLIENT PAUSE 700 WRITE"), "+OK\r\n");
        (void)box_command(box, 0, COMMANDS[i % G_N_ELEMENTS(COMMANDS)]);
        box_run(box, 600 * ORR_NS_PER_MS);
        T_STR_EQ(box->reply->str, "");
        T_EQ(box_view(box, 2).offset, offset);
        box_run(box, begin_ns + ORR_NS_PER_S - box->now_ns);
        T_STR_EQ(box->reply->str, ":1\r\n");
    }
    box_free(box);
}

static void
test_a_transaction_changes_no_whole_hash(void)
{
    static const char *const REFUSED[] = {"DEL {b}s {b}u", "PERSIST {b}u", "EXPIRE {b}u 9",
                                          "HSET {b}new {b} 1\r\nEXPIRE {b}new 9"};
    Box *box = rig(ORR_SPREAD_GATHER);

    T_STR_EQ(ask(box, 0, "HSET {b}u {a} 1 {b} 2"), ":2\r\n");
    for (size_t i = 0; i < G_N_ELEMENTS(REFUSED); i++) {
        g_autofree char *line = g_strdup_printf("MULTI\r\n%s\r\nEXEC", REFUSED[i]);

        T_TRUE(strstr(ask(box, 0, line), "-EXECABORT") != NULL);
    }
    T_STR_EQ(ask(box, 0, "HLEN {b}u"), ":2\r\n");
    T_STR_EQ(ask(box, 0, "MULTI\r\nINCR {b}s\r\nEXPIRE {b}s 9\r\nHDEL {b}u {b}\r\nEXEC"),
             "+OK\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n*3\r\n:1\r\n:1\r\n:1\r\n");
    box_free(box);
}

/* Node 3 is the replica of node 0. */
static void
test_wait_confirms_only_own_writes(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);

    (void)box_command(box, 0, "HSET u {a} 1\r\nWAIT 1 100\r\nSET b 1\r\nWAIT 1 100");
    box_run(box, ORR_NS_PER_S);
    T_TRUE(g_str_has_prefix(box->reply->str, ":1\r\n-ERR WAIT cannot confirm"));
    T_TRUE(g_str_has_suffix(box->reply->str, "+OK\r\n:1\r\n"));

    box_cut(box, 0, 3, true);
    (void)box_command(box, 0, "DEL b\r\nWAIT 1 100");
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(box->reply->str, ":1\r\n:0\r\n");
    box_free(box);
}

static void
test_a_pipeline_outlives_its_connection(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);
    OrrEvent down = {.type = ORR_EVENT_LINK, .link.state = ORR_LINK_CLIENT_DOWN};

    (void)box_command(box, 0, "HINCRBY u {a} 1\r\nHINCRBY u {a} 1\r\nHINCRBY u {a} 1");
    down.link.client = box->next_client;
    T_EQ(box_event(box, 0, &down), ORR_OK);
    /* A host may still report room for answers. The commands would then run in two places. */
    T_EQ(box_event(box, 0,
                   &(OrrEvent){.type = ORR_EVENT_REQUEST, .request.client = down.link.client}),
         ORR_REFUSED);
    box_run(box, ORR_NS_PER_S);

    T_STR_EQ(ask(box, 0, "HGET u {a}"), "$1\r\n3\r\n");
    T_TRUE(strstr(ask(box, 0, "INFO clients"), "connected_clients:2\r") != NULL);
    box_free(box);
}

static void
test_commands_that_wait_can_be_silent(void)
{
    static const char *const COMMANDS[] = {"HSET u {a} 1", "DEL b", "WAIT 5 50", "SAVE"};
    Box *box = rig(ORR_SPREAD_GATHER);

    for (size_t i = 0; i < G_N_ELEMENTS(COMMANDS); i++) {
        g_autofree char *line =
            g_strdup_printf("ECHO a\r\nCLIENT REPLY SKIP\r\n%s\r\nECHO b\r\nCLIENT REPLY "
                            "OFF\r\n%s\r\nCLIENT REPLY ON",
                            COMMANDS[i], COMMANDS[i]);

        (void)box_command(box, 0, line);
        box_run(box, ORR_NS_PER_S);
        T_STR_EQ(box->reply->str, "$1\r\na\r\n$1\r\nb\r\n+OK\r\n");
    }
    box_free(box);
}

static void
test_a_delete_sends_its_event(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);
    OrrSettings settings = box->nodes[2].config.settings;

    g_strlcpy(settings.keyspace_events, "gE", sizeof settings.keyspace_events);
    T_EQ(box_event(box, 2, &(OrrEvent){.type = ORR_EVENT_SETTINGS, .settings = &settings}),
         ORR_OK);
    T_STR_EQ(ask(box, 0, "HSET users {a} 1"), ":1\r\n");
    (void)ask(box, 2, "SUBSCRIBE __keyevent@0__:del");

    (void)box_command(box, 0, "DEL users");
    box_run(box, 10 * ORR_NS_PER_MS);

    T_TRUE(strstr(box->reply->str, "del\r\n$5\r\nusers\r\n") != NULL);
    box_free(box);
}

/* The string `{b}u` is at node 0. Either the string or the hash has an expiry. */
static void
test_a_string_and_a_hash_share_no_expiry(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);

    T_STR_EQ(ask(box, 0, "SET {b}u text PX 1000"), "+OK\r\n");
    T_STR_EQ(ask(box, 0, "HSET {b}u {a} 1"), ":1\r\n");
    T_STR_EQ(ask(box, 0, "HSET {b}u f1 3"), ":1\r\n");
    T_STR_EQ(ask(box, 0, "HSET {b}v {a} 1"), ":1\r\n");
    T_STR_EQ(ask(box, 0, "PEXPIRE {b}v 1000"), ":1\r\n");
    T_STR_EQ(ask(box, 0, "SET {b}v text"), "+OK\r\n");
    T_STR_EQ(ask(box, 0, "HSET {b}v f1 3"), ":1\r\n");
    box_run(box, 2 * ORR_NS_PER_S);

    T_STR_EQ(ask(box, 0, "HMGET {b}u {a} f1"), "*2\r\n$1\r\n1\r\n$1\r\n3\r\n");
    T_STR_EQ(ask(box, 0, "GET {b}v"), "$4\r\ntext\r\n");
    T_STR_EQ(ask(box, 0, "HGET {b}v f1"), "$-1\r\n");
    box_free(box);
}

static void
test_a_dead_shard_delays_no_expiry(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);

    T_STR_EQ(ask(box, 0, "HSET u {b} 1"), ":1\r\n");
    T_STR_EQ(ask(box, 0, "PEXPIRE u 1000"), ":1\r\n");
    box->nodes[2].silent = box->nodes[5].silent = true;
    T_STR_EQ(ask(box, 1, "HSET u {c} 1"), ":1\r\n");
    box_run(box, ORR_NS_PER_S);

    T_STR_EQ(ask(box, 1, "HGET u {c}"), "$-1\r\n");
    box_free(box);
}

/* The old field is deleted as soon as the new one is confirmed. */
static void
test_the_last_field_passes_its_expiry_on(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);

    T_STR_EQ(ask(box, 0, "HSET u {b} 1"), ":1\r\n");
    T_STR_EQ(ask(box, 0, "EXPIRE u 100"), ":1\r\n");
    (void)ask(box, 0, "HSET u {c} 1\r\nHDEL u {b}");
    box_run(box, ORR_NS_PER_S);

    T_STR_EQ(ask(box, 0, "TTL u"), ":99\r\n");
    box_free(box);
}

static void
test_a_dump_leaves_out_no_hash(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);

    T_STR_EQ(ask(box, 0, "HSET {b}1 {a} 1 {c} 3"), ":2\r\n");
    T_STR_EQ(ask(box, 0, "SET {b}1 v"), "+OK\r\n");

    T_TRUE(g_str_has_prefix(ask(box, 0, "DUMP {b}1"), "-WRONGTYPE"));
    box_free(box);
}

static const Test tests[] = {
    TEST(test_a_dump_leaves_out_no_hash),
    TEST(test_a_string_and_a_hash_share_no_expiry),
    TEST(test_a_dead_shard_delays_no_expiry),
    TEST(test_the_last_field_passes_its_expiry_on),
    TEST(test_commands_that_wait_can_be_silent),
    TEST(test_a_delete_sends_its_event),
    TEST(test_a_paused_node_runs_no_part),
    TEST(test_a_transaction_changes_no_whole_hash),
    TEST(test_wait_confirms_only_own_writes),
    TEST(test_a_pipeline_outlives_its_connection),
    TEST(test_any_node_serves_any_field),
    TEST(test_pipelines_keep_their_order),
    TEST(test_commands_over_all_fields_are_gathered),
    TEST(test_all_fields_expire_together),
    TEST(test_later_fields_expire_with_the_others),
    TEST(test_an_expiry_is_the_same_while_clocks_are_set),
    TEST(test_commands_over_all_fields_are_refused),
    TEST(test_the_successor_of_an_owner_answers),
    TEST(test_silence_ends),
    TEST(test_a_command_meets_a_question_that_ends),
    TEST(test_large_fields_are_forwarded_or_refused),
    TEST(test_a_spread_hash_is_copied_and_restored),
    TEST(test_a_late_answer_gives_no_second_reply),
    TEST(test_a_write_does_not_run_after_its_timeout),
    TEST(test_strings_are_copied_beside_spread_hashes),
};

T_MAIN("forward", tests)
