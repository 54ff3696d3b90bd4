/* Commands with several parts meet other clients, and slots that move key by key. */
#include "spread_rig.h"

static char *
setslot_of_b(const Box *box, const char *state, size_t about)
{
    char id[ORR_ID_HEX_SIZE + 1];

    orr_id_format(&box->nodes[about].config.id, id);
    return g_strdup_printf("CLUSTER SETSLOT %u %s %s",
                           orr_slot_of_key(orr_bytes_of_string("b")), state, id);
}

/* The source has found the slot empty, and has proposed to give it away. The command names no
 * field, so only its payload tells that it writes there. */
static void
test_a_restore_waits_while_a_slot_is_given_away(void)
{
    for (OrrTime delay_ns = 0; delay_ns < 8 * ORR_NS_PER_MS; delay_ns += 500 * ORR_NS_PER_US) {
        Box *box = rig_with(ORR_SPREAD_GATHER, ORR_COORDINATION_RAFT);
        g_autofree char *importing = setslot_of_b(box, "IMPORTING", 0);
        g_autofree char *migrating = setslot_of_b(box, "MIGRATING", 1);
        g_autofree char *ending = setslot_of_b(box, "NODE", 1);
        g_autofree char *payload = NULL;
        g_autofree char *restore = NULL;

        T_STR_EQ(ask(box, 0, "HSET h {b} 1 {a} 2"), ":2\r\n");
        payload = dumped(box, "h");
        restore = g_strdup_printf("RESTORE h 0 %s REPLACE", payload);
        T_STR_EQ(ask(box, 0, "DEL h"), ":1\r\n");
        T_STR_EQ(ask(box, 1, importing), "+OK\r\n");
        T_STR_EQ(ask(box, 0, migrating), "+OK\r\n");
        box_run(box, ORR_NS_PER_S);
        (void)box_command(box, 1, ending);
        box_run(box, delay_ns);
        (void)box_command(box, 0, restore);
        box_run(box, ORR_NS_PER_S);

        T_STR_EQ(ask(box, 2, "HLEN h"), ":2\r\n");
        box_free(box);
    }
}

/* The old part of the new name leaves the source before COPY runs there, and reaches the target
 * after COPY has run there. */
static void
test_a_copy_replaces_a_part_that_moves(void)
{
    for (OrrTime delay_ns = 0; delay_ns < 6 * ORR_NS_PER_MS; delay_ns += 500 * ORR_NS_PER_US) {
        Box *box = rig(ORR_SPREAD_GATHER);
        g_autofree char *importing = setslot_of_b(box, "IMPORTING", 0);
        g_autofree char *migrating = setslot_of_b(box, "MIGRATING", 1);
        g_autofree char *migrate = NULL;
        char ip[ORR_ADDRESS_TEXT_SIZE];

        orr_address_format_ip(&box->nodes[1].address, ip);
        migrate = g_strdup_printf("MIGRATE %s %u to 0 5000", ip, box->nodes[1].address.port);
        T_STR_EQ(ask(box, 0, "HSET from {a} new"), ":1\r\n");
        T_STR_EQ(ask(box, 0, "HSET to {b} old"), ":1\r\n");
        T_STR_EQ(ask(box, 1, importing), "+OK\r\n");
        T_STR_EQ(ask(box, 0, migrating), "+OK\r\n");
        box_run(box, ORR_NS_PER_S);
        (void)box_command(box, 1, "COPY from to REPLACE");
        box_run(box, delay_ns);
        (void)box_command(box, 0, migrate);
        box_run(box, ORR_NS_PER_S);

        T_STR_EQ(ask(box, 2, "HKEYS to"), "*1\r\n$3\r\n{a}\r\n");
        box_free(box);
    }
}

static void
open_slot_and_move(Box *box, const char *key)
{
    g_autofree char *importing = setslot_of_b(box, "IMPORTING", 0);
    g_autofree char *migrating = setslot_of_b(box, "MIGRATING", 1);
    g_autofree char *migrate = NULL;
    char ip[ORR_ADDRESS_TEXT_SIZE];

    orr_address_format_ip(&box->nodes[1].address, ip);
    migrate = g_strdup_printf("MIGRATE %s %u %s 0 5000", ip, box->nodes[1].address.port, key);
    T_STR_EQ(ask(box, 1, importing), "+OK\r\n");
    T_STR_EQ(ask(box, 0, migrating), "+OK\r\n");
    T_STR_EQ(ask(box, 0, migrate), "+OK\r\n");
    box_run(box, ORR_NS_PER_S);
}

/* The old part is at the target, which misses the command. A new part at the source would hide
 * it only until its field is deleted. */
static void
test_the_source_makes_no_second_copy_of_a_part(void)
{
    for (int restores = 0; restores < 2; restores++) {
        Box *box = rig(ORR_SPREAD_GATHER);
        g_autofree char *payload = NULL;
        g_autofree char *restore = NULL;

        T_STR_EQ(ask(box, 0, "HSET from {b} new"), ":1\r\n");
        T_STR_EQ(ask(box, 0, "HSET to {b} old"), ":1\r\n");
        payload = dumped(box, "from");
        restore = g_strdup_printf("RESTORE to 0 %s REPLACE", payload);
        open_slot_and_move(box, "to");
        box->nodes[1].paused = true;
        box->nodes[4].paused = true;
        T_TRUE(g_str_has_prefix(ask(box, 0, restores ? restore : "COPY from to REPLACE"),
                                "-IOERR"));
        box_run(box, 100 * ORR_NS_PER_MS);
        box_resume(box, 1);
        box_resume(box, 4);
        box_run(box, 5 * ORR_NS_PER_S);

        T_STR_EQ(ask(box, 0, "HDEL to {b} {c}"), ":1\r\n");
        T_STR_EQ(ask(box, 2, "HLEN to"), ":0\r\n");
        box_free(box);
    }
}

/* The target cannot know whether the source has a part of the new name. */
static void
test_a_copy_goes_on_when_the_slot_is_closed(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);
    g_autofree char *ending = setslot_of_b(box, "NODE", 1);

    T_STR_EQ(ask(box, 0, "HSET from {b} new"), ":1\r\n");
    open_slot_and_move(box, "from");
    (void)box_command(box, 2, "COPY from to");
    box_run(box, 100 * ORR_NS_PER_MS);
    T_STR_EQ(ask(box, 1, "DBSIZE"), ":1\r\n");
    T_STR_EQ(ask(box, 1, ending), "+OK\r\n");
    box_run(box, ORR_NS_PER_S);

    T_STR_EQ(ask(box, 0, "HVALS to"), "*1\r\n$3\r\nnew\r\n");
    box_free(box);
}

/* Another client writes while the shards are asked whether the keys exist. */
static void
test_a_copy_of_a_string_is_atomic(void)
{
    static const char *const CASES[][5] = {
        {"SET {b}to old", "COPY {b}from {b}to REPLACE", "GETDEL {b}from", ":0\r\n", "old"},
        {"PING", "COPY {b}from {b}to", "SET {b}to own NX", ":0\r\n", "own"},
        {"PING", "RESTORE {b}to 0 ", "SET {b}to own NX", "-BUSYKEY", "own"},
        {"HSET {b}to {a} 1", "COPY {b}from {b}to REPLACE", "PING", ":1\r\n", "new"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(CASES); i++) {
        Box *box = rig(ORR_SPREAD_GATHER);
        g_autofree char *value = g_strdup_printf("$3\r\n%s\r\n", CASES[i][4]);
        g_autofree char *payload = NULL;
        g_autofree char *line = NULL;

        T_STR_EQ(ask(box, 0, "SET {b}from new"), "+OK\r\n");
        payload = dumped(box, "{b}from");
        line = g_strconcat(CASES[i][1], CASES[i][1][0] == 'R' ? payload : "", NULL);
        (void)ask(box, 0, CASES[i][0]);
        T_STR_EQ(box_command(box, 0, line), "");
        (void)box_command(box, 0, CASES[i][2]);
        g_string_truncate(box->reply, 0);
        box_run(box, ORR_NS_PER_S);

        T_TRUE(g_str_has_prefix(box->reply->str, CASES[i][3]));
        T_STR_EQ(ask(box, 0, "GET {b}to"), value);
        T_STR_EQ(ask(box, 0, "HGET {b}to {a}"), "$-1\r\n");
        box_free(box);
    }
}

static void
test_wait_does_not_confirm_a_write_after_ask(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);
    g_autofree char *importing = setslot_of_b(box, "IMPORTING", 0);
    g_autofree char *migrating = setslot_of_b(box, "MIGRATING", 1);

    T_STR_EQ(ask(box, 1, importing), "+OK\r\n");
    T_STR_EQ(ask(box, 0, migrating), "+OK\r\n");
    box_run(box, ORR_NS_PER_S);
    (void)box_command(box, 0, "HSET h {b} 1 f 2\r\nWAIT 1 100");
    box_run(box, ORR_NS_PER_S);

    T_TRUE(g_str_has_prefix(box->reply->str, ":2\r\n-ERR WAIT cannot confirm"));
    box_free(box);
}

static void
test_a_field_without_a_value_is_refused(void)
{
    Box *box = rig(ORR_SPREAD_GATHER);

    T_STR_EQ(ask(box, 0, "HSET h a 1 b"),
             "-ERR wrong number of arguments for 'hset' command\r\n");
    T_STR_EQ(ask(box, 0, "HLEN h"), ":0\r\n");
    box_free(box);
}

/* The field f lies in the shard of the string, and the field a in another. */
static void
test_a_name_of_two_types_is_not_copied(void)
{
    static const char *const FIELDS[] = {"HSET {b}from f 1", "HSET {b}from a 1"};

    for (size_t i = 0; i < G_N_ELEMENTS(FIELDS); i++) {
        Box *box = rig(ORR_SPREAD_GATHER);

        T_STR_EQ(ask(box, 0, "SET {b}from text"), "+OK\r\n");
        T_STR_EQ(ask(box, 0, FIELDS[i]), ":1\r\n");

        T_TRUE(g_str_has_prefix(ask(box, 0, "COPY {b}from {f}to"), "-WRONGTYPE"));
        T_STR_EQ(ask(box, 0, "EXISTS {f}to"), ":0\r\n");
        box_free(box);
    }
}

static const Test TESTS[] = {
    TEST(test_a_name_of_two_types_is_not_copied),
    TEST(test_a_field_without_a_value_is_refused),
    TEST(test_a_copy_of_a_string_is_atomic),
    TEST(test_wait_does_not_confirm_a_write_after_ask),
    TEST(test_a_restore_waits_while_a_slot_is_given_away),
    TEST(test_a_copy_replaces_a_part_that_moves),
    TEST(test_the_source_makes_no_second_copy_of_a_part),
    TEST(test_a_copy_goes_on_when_the_slot_is_closed),
};

T_MAIN("forward_copy", TESTS)
