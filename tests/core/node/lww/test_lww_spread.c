/* Hashes that are spread by field meet eviction under lww. Node 0 evicts, and node 1 does not.
 */
#include "lww_box.h"

static Box *
boot_pair(const char *first_commands)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.hash_slot_by = ORR_HASH_SLOT_BY_FIELD;
    settings.lww_compare_ns = 0;
    box = box_new(1, 1, &settings);
    box_boot_all(box);
    box_run(box, 6 * SECOND);
    (void)say(box, 0, "%s", first_commands);
    box_run(box, 4 * SECOND);
    return box;
}

static void
evict(Box *box, const char *key)
{
    T_EQ(orr_lww_evict(orr_node_lww(box->nodes[0].node), orr_bytes_of_string(key)), ORR_OK);
}

/* Continues the connection of the last say(). */
static void
go_on(Box *box, const char *line)
{
    g_autofree char *text = g_strconcat(line, "\r\n", NULL);
    OrrEvent request = {.type = ORR_EVENT_REQUEST};

    request.request.client = box->next_client;
    request.request.bytes = orr_bytes_of_string(text);
    T_EQ(box_event(box, 0, &request), ORR_OK);
    box_run(box, 10 * MS);
}

/* Node 0 has only the field a again, and is about to have none. */
static void
test_a_write_keeps_the_evicted_fields_of_its_slot(void)
{
    static const char *const CASES[][2] = {
        {"HDEL h {s}a;HSET h {s}a 9", "PING"},
        {"MULTI;HDEL h {s}a;HSET h {s}a 9", "EXEC"},
        {"MULTI;HDEL h {s}a;HINCRBY h {s}a 9", "EXEC"},
        {"HPEXPIRE h 5 FIELDS 1 {s}a", "HSET h {s}a 9"},
        {"MULTI;HINCRBY h {s}a 4", NULL},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(CASES); i++) {
        Box *box = boot_pair("HSET h {s}a 1 {s}b 2 {s}c 3;EXPIRE h 100");

        box->nodes[0].node->expiry.off = true;
        evict(box, "h");
        T_STR_EQ(say(box, 0, "HSET h {s}a 5"), "0");
        box_run(box, 3 * SECOND);
        (void)say(box, 0, "%s", CASES[i][0]);
        if (CASES[i][1] == NULL) {
            evict(box, "h");
        }
        go_on(box, CASES[i][1] != NULL ? CASES[i][1] : "EXEC");
        box_run(box, SECOND);

        T_STR_EQ(say(box, 1, "HMGET h {s}a {s}b {s}c"), "9 2 3");
        box_run(box, 100 * SECOND);
        T_STR_EQ(say(box, 1, "HLEN h"), "0");
        box_free(box);
    }
}

static void
test_a_string_leaves_the_hash_of_its_name(void)
{
    static const char *const CASES[] = {"SET {k} 5", "SET {k} v PXAT 1", "SET {k} v;GETDEL {k}",
                                        "SET {k}2 5;RENAME {k}2 {k}"};

    for (size_t i = 0; i < G_N_ELEMENTS(CASES); i++) {
        Box *box = boot_pair("SET other 1;HSET {k} a 1 b 2");

        evict(box, "other");
        (void)say(box, 0, "%s", CASES[i]);
        box_run(box, SECOND);

        T_EVERYWHERE(box, "HMGET {k} a b", "1 2");
        box_free(box);
    }
}

static void
test_a_delete_takes_a_string_and_the_evicted_hash_of_its_name(void)
{
    static const char *const CASES[][2] = {{"DEL h", "nil nil nil nil"},
                                           {"COPY from h REPLACE", "nil nil 1 nil"}};

    for (size_t i = 0; i < G_N_ELEMENTS(CASES); i++) {
        Box *box = boot_pair("HSET h a 1 b 2;HSET from c 1");

        evict(box, "h");
        T_STR_EQ(say(box, 0, "INCRBY h 7"), "7");
        box_run(box, 4 * SECOND);
        T_STR_EQ(say(box, 0, "%s", CASES[i][0]), "1");
        box_run(box, SECOND);

        T_STR_EQ(say(box, 1, "HMGET h a b c;GET h"), CASES[i][1]);
        box_free(box);
    }
}

static void
test_a_transaction_keeps_only_the_life_that_it_has_emptied(void)
{
    Box *box = boot_pair("SET evicted 1;HSET other f 1;HSET h f old;EXPIRE h 10");

    evict(box, "evicted");
    T_STR_EQ(say(box, 0, "HDEL h f"), "1");
    (void)say(box, 0, "MULTI;HDEL other f;HSET h f new;EXEC");
    box_run(box, 20 * SECOND);

    T_EVERYWHERE(box, "HGET h f", "new");
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_a_transaction_keeps_only_the_life_that_it_has_emptied),
    TEST(test_a_write_keeps_the_evicted_fields_of_its_slot),
    TEST(test_a_string_leaves_the_hash_of_its_name),
    TEST(test_a_delete_takes_a_string_and_the_evicted_hash_of_its_name),
};

T_MAIN("spread hashes under lww", TESTS)
