/* A member of lww fetches keys that it has evicted, and shows all of a hash or nothing. */
#include "lww_box.h"

static void
evict(Box *box, size_t index, const char *key)
{
    T_EQ(orr_lww_evict(orr_node_lww(box->nodes[index].node), orr_bytes_of_string(key)), ORR_OK);
}

/* As say(), but it waits for the first reply after `prefix`. */
static const char *
await(Box *box, size_t index, const char *commands, const char *prefix)
{
    (void)say(box, index, "%s", commands);
    for (int i = 0; i < 1000 && strcmp(heard(box), prefix) == 0; i++) {
        box_run(box, 10 * MS);
    }
    return heard(box);
}

/* Node 0 has evicted the hash h. It gets only the third field before node 1 falls silent. */
static Box *
boot_with_a_part(OrrEviction policy, bool has_other_copy, const char *first)
{
    OrrSettings settings = lww_settings();
    g_autofree char *commands = g_strconcat(first, "\nHDEL h gone\nHSET h c 3", NULL);
    OrrVersioned field;
    Box *box;

    settings.maxmemory = 64u << 20;
    settings.maxmemory_policy = policy;
    box = boot(1, settings);
    (void)say(box, 1, "HSET h a 1 b 2 gone 0;EXPIRE h 900");
    box_run(box, 4 * SECOND);
    evict(box, 0, "h");
    (void)box_command(box, 1, commands);
    for (size_t i = 0; i < 3; i += 2) {
        while (orr_lww_get_field(orr_node_lww(box->nodes[i].node), orr_bytes_of_string("h"),
                                 orr_bytes_of_string("c"), &field) != ORR_OK) {
            box_run(box, MS / 100);
        }
        box_cut(box, i, 1, true);
    }
    while (!has_other_copy && orr_lww_evict(orr_node_lww(box->nodes[2].node),
                                            orr_bytes_of_string("h")) != ORR_OK) {
        box_run(box, MS);
    }
    return box;
}

/* The question for the rest gets no answer. The member hides its part if it may not evict it.
 */
static void
test_a_part_stays_hidden_without_an_answer(void)
{
    for (int evicts = 0; evicts < 2; evicts++) {
        Box *box = boot_with_a_part(evicts ? ORR_EVICTION_VOLATILE_LRU : ORR_EVICTION_NONE,
                                    false, "PING");

        box_run(box, 5 * SECOND);
        T_HAS(await(box, 0, "HLEN h", ""), evicts ? "0" : "-TRYAGAIN");
        heal(box);

        T_STR_EQ(await(box, 0, "HLEN h", ""), "3");
        box_free(box);
    }
}

/* A hash has lost its expiry since it was evicted. So it looks like a new one, but is a part.
 */
static void
test_a_part_without_an_expiry_stays_hidden(void)
{
    Box *box = boot_with_a_part(ORR_EVICTION_VOLATILE_LRU, false, "PERSIST h");

    box_run(box, 5 * SECOND);
    T_HAS(await(box, 0, "HLEN h", ""), "-TRYAGAIN");
    heal(box);

    T_STR_EQ(await(box, 0, "HLEN h", ""), "3");
    box_free(box);
}

/* Node 0 has evicted h, which is too large for one answer, and has no room for it. */
static Box *
boot_without_large_hash(OrrEviction policy)
{
    OrrSettings settings = lww_settings();
    g_autofree char *value = g_strnfill(50000, 'v');
    OrrNode *node;
    Box *box;

    settings.maxmemory = 64u << 20;
    settings.maxmemory_policy = policy;
    box = boot(1, settings);
    node = box->nodes[0].node;
    for (int i = 0; i < 50; i++) {
        T_STR_EQ(say(box, 1, "HSET h %d %s", i, value), "1");
    }
    for (int i = 0; i < 10; i++) {
        T_STR_EQ(say(box, 1, "SET filler%d %s", i, value), "OK");
    }
    T_STR_EQ(say(box, 1, "EXPIRE h 900"), "1");
    box_run(box, 4 * SECOND);
    evict(box, 0, "h");
    node->config.settings.maxmemory = orr_node_data_used(node) + 20000;
    box->nodes[0].config.settings = node->config.settings;
    box_run(box, SECOND);
    T_STR_EQ(say(box, 0, "HLEN h"), "0");
    return box;
}

/* Node 0 gets the PERSIST, and is cut off before it has a field. */
static void
persist_and_cut(Box *box)
{
    OrrVersioned head = {0};

    (void)box_command(box, 1, "PERSIST h");
    while (head.expiry.stamp.wall_ms == 0 || head.expiry.expire_ms != 0) {
        box_run(box, MS / 100);
        (void)orr_lww_get(orr_node_lww(box->nodes[0].node), orr_bytes_of_string("h"), &head);
    }
    box_cut(box, 0, 1, true);
    box_cut(box, 0, 2, true);
}

/* A move or a change to async would lose the hash if node 0 went on taking it for evicted. */
static void
test_a_full_member_fetches_a_large_hash_after_its_persist(void)
{
    for (int keeps = 0; keeps < 2; keeps++) {
        Box *box = boot_without_large_hash(keeps ? ORR_EVICTION_VOLATILE_LRU
                                                 : ORR_EVICTION_ALLKEYS_LRU);

        T_STR_EQ(say(box, 1, "PERSIST h"), "1");
        box_run(box, 10 * SECOND);

        T_STR_EQ(await(box, 0, "HLEN h", ""), keeps ? "50" : "0");
        box_free(box);
    }
}

static void
test_a_restart_does_not_end_the_fetch_after_a_persist(void)
{
    Box *box = boot_without_large_hash(ORR_EVICTION_VOLATILE_LRU);

    persist_and_cut(box);
    box_run(box, 2 * SECOND);
    restart(box, 0);
    heal(box);
    box_run(box, 10 * SECOND);

    T_STR_EQ(await(box, 0, "HLEN h", ""), "50");
    box_free(box);
}

/* Node 1 has the last copy, and a rebuild from node 0 would take the fields for deleted. */
static void
test_a_member_waits_for_the_last_copy_of_a_persisted_hash(void)
{
    Box *box = boot_without_large_hash(ORR_EVICTION_VOLATILE_LRU);

    box_kill(box, 2);
    persist_and_cut(box);
    box_kill(box, 1);
    T_STR_EQ(await(box, 0, "DEL filler0", ""), "1");
    box_run(box, 20 * SECOND);
    box_heal(box);
    box_boot(box, 1);
    box_run(box, 20 * SECOND);

    T_STR_EQ(await(box, 1, "HLEN h;EXISTS filler0", ""), "50 0");
    T_STR_EQ(await(box, 0, "HLEN h", ""), "50");
    box_free(box);
}

/* A third member has the whole hash, so nobody waits for the silent sender. */
static void
test_another_member_completes_a_part(void)
{
    for (int restarts = 0; restarts < 2; restarts++) {
        Box *box = boot_with_a_part(ORR_EVICTION_NONE, true, "PING");

        if (restarts) {
            box_run(box, 100 * MS);
            restart(box, 0);
        }
        box_run(box, 6 * SECOND);

        T_STR_EQ(await(box, 0, "HLEN h", ""), "3");
        box_free(box);
    }
}

/* DEL and FLUSHALL of a part take the whole hash, and a new hash of that name is no part. */
static void
test_a_part_can_be_deleted(void)
{
    for (int flushes = 0; flushes < 2; flushes++) {
        Box *box = boot_with_a_part(ORR_EVICTION_NONE, true, "PING");

        (void)await(box, 0, flushes ? "FLUSHALL" : "DEL h", "");
        box_run(box, 3 * SECOND);
        T_STR_EQ(await(box, 0, "HSET h new 1", ""), "1");
        restart(box, 0);
        T_STR_EQ(say(box, 0, "HKEYS h"), "new");
        heal(box);

        T_EVERYWHERE(box, "HKEYS h", "new");
        box_free(box);
    }
}

/* Neither a write nor a read with a level takes the part of another member for the hash. */
static void
test_a_command_fetches_no_part(void)
{
    for (int writes = 0; writes < 2; writes++) {
        Box *box = boot_with_a_part(ORR_EVICTION_NONE, false, "PING");

        if (writes) {
            T_HAS(await(box, 2, "RENAME h {h}2", ""), "-");
        } else {
            T_STR_EQ(await(box, 2, "LWW READ MAJORITY;HLEN h", "OK"), "OK 0");
        }
        heal(box);

        T_STR_EQ(say(box, 1, "HLEN h;HLEN {h}2"), "3 0");
        box_free(box);
    }
}

/* Sends the text on the last connection to node 0, and frees it. */
static void
go_on(Box *box, char *text)
{
    OrrEvent event = {
        .type = ORR_EVENT_REQUEST,
        .request = {.client = box->next_client, .bytes = orr_bytes_of_string(text)}};

    g_string_truncate(box->reply, 0);
    T_EQ(box_event(box, 0, &event), ORR_OK);
    g_free(text);
}

/* A transaction fetches each key once. It is refused if the names do not fit in one question.
 */
static void
test_a_transaction_fetches_all_keys_or_fails(void)
{
    for (int differ = 0; differ < 2; differ++) {
        Box *box = boot(1, lww_settings());
        g_autofree char *key = g_strdup_printf("{k}%030000d", 999);

        T_STR_EQ(say(box, 1, "SET %s old", key), "OK");
        box_run(box, 4 * SECOND);
        evict(box, 0, key);
        (void)say(box, 0, "MULTI");
        for (int i = 0; i < 75; i++) {
            go_on(box, g_strdup_printf("INCR {k}%030000d\n", i * differ));
        }
        go_on(box, g_strdup_printf("SETNX %s new\nEXEC\n", key));
        box_run(box, SECOND);

        T_HAS(heard(box), differ ? "cannot fetch" : "75 0");
        T_STR_EQ(say(box, 1, "GET %s", key), "old");
        box_free(box);
    }
}

/* Nodes 1 and 2 do not know that the other has the old counter. Only node 0 could end its life,
 * and has evicted it. */
static void
check_next_life_after_eviction(bool can_fetch)
{
    Box *box = boot(1, lww_settings());

    box_cut(box, 1, 2, true);
    (void)say(box, 0, "INCRBY n 50;PEXPIRE n 2000");
    box_run(box, 3 * SECOND);
    evict(box, 0, "n");
    box_run(box, SECOND);
    if (!can_fetch) {
        isolate(box, 0);
    }
    T_STR_EQ(await(box, 0, "INCRBY n 7", ""), "7");
    T_STR_EQ(say(box, 0, "EXPIRE n 900"), "1");
    box_heal(box);
    box_cut(box, 1, 2, true);
    box_run(box, 3 * SECOND);

    T_STR_EQ(say(box, 1, "GET n"), "7");
    heal(box);
    T_EVERYWHERE(box, "GET n", "7");
    box_free(box);
}

static void
test_an_evicted_counter_stays_expired(void)
{
    check_next_life_after_eviction(true);
}

static void
test_an_evicted_counter_stays_expired_without_a_fetch(void)
{
    check_next_life_after_eviction(false);
}

/* Another member changes keys while FLUSHALL runs at one that has evicted some of them. The old
 * data goes. A concurrent increment stays, unless it continues a sum that was evicted. */
static void
test_a_flush_takes_evicted_keys_with_concurrent_writes(void)
{
    Box *box = boot(1, lww_settings());

    (void)say(box, 1, "INCRBY own 50;HINCRBY h f 50;INCRBY kept 50;SET base 50;SET s x");
    (void)say(box, 2, "INCRBY other 50");
    box_run(box, 4 * SECOND);
    for (const char *const *key = (const char *[]){"own", "h", "base", "s", "other", NULL};
         *key != NULL; key++) {
        evict(box, 0, *key);
    }
    isolate(box, 0);
    T_STR_EQ(say(box, 0, "FLUSHALL"), "OK");
    T_STR_EQ(say(box, 1, "INCR own;HINCRBY h f 1;INCR kept;INCR base;INCR other;EXPIRE s 900"),
             "51 51 51 51 51 1");
    heal(box);
    T_EVERYWHERE(box, "GET own;HGET h f;GET kept;GET base;GET other;GET s",
                 "nil nil 1 1 1 nil");

    /* A member that restarts hears of the flush again, and keeps the later increments. */
    (void)say(box, 1, "INCR own;INCR new");
    box_run(box, 10 * SECOND);
    restart(box, 1);
    box_run(box, 5 * SECOND);
    (void)say(box, 1, "INCR own;INCR new");
    restart(box, 2);
    box_run(box, 5 * SECOND);
    T_EVERYWHERE(box, "LWW READ ALL;GET own;GET new;GET kept", "OK 2 2 1");
    box_free(box);
}

/* Node 1 removes an evicted counter for the flush of node 0, while node 2 adds to it. */
static void
test_an_increment_keeps_its_expiry_through_a_flush(void)
{
    Box *box = boot(1, lww_settings());

    (void)say(box, 1, "INCRBY n 50;EXPIRE n 900");
    box_run(box, 4 * SECOND);
    evict(box, 0, "n");
    isolate(box, 2);
    T_STR_EQ(say(box, 0, "FLUSHALL"), "OK");
    T_STR_EQ(say(box, 2, "INCR n"), "51");
    box_cut(box, 1, 2, false);
    box_run(box, 3 * SECOND);
    heal(box);

    T_EVERYWHERE(box, "LWW READ ALL;GET n", "OK 1");
    T_STR_EQ(say(box, 2, "PERSIST n"), "1");
    box_free(box);
}

/* Node 0 has evicted the fields {b}1 and {b}2 of a spread hash that expires. Node 1 belongs to
 * the other shard, and forwards writes to node 0. Node 2 has all fields. */
static void
test_a_forwarded_write_fetches_its_field(void)
{
    static const struct {
        const char *write;
        const char *reply;
        const char *result;
        int size;
    } CASES[] = {
        {"HINCRBY a {b}1 1", "8", "2 8", 1},    {"HSETNX a {b}1 0", "0", "2 7", 1},
        {"HSET a {b}3 1", "1", "3 7", 1},       {"HSET a {b}3 1 {b}4 1 d 1", "3", "5 7", 1},
        {"HSET a {b}3 1", "1", "2 nil", 70000},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(CASES); i++) {
        OrrSettings settings = lww_settings();
        g_autofree char *second =
            g_strdup_printf("*4\r\n$4\r\nHSET\r\n$1\r\na\r\n$4\r\n{b}2\r\n$%d\r\n%0*d",
                            CASES[i].size, CASES[i].size, 0);
        Box *box;

        settings.hash_slot_by = ORR_HASH_SLOT_BY_FIELD;
        box = box_new(2, 1, &settings);
        box_boot_all(box);
        box_run(box, 6 * SECOND);
        (void)say(box, 0, CASES[i].size == 1 ? "HSET a {b}1 7" : "PING");
        T_STR_EQ(box_ask(box, 0, second), ":1\r\n");
        T_STR_EQ(say(box, 0, "EXPIRE a 900"), "1");
        box_run(box, 4 * SECOND);
        evict(box, 0, "a");

        T_STR_EQ(await(box, 1, CASES[i].write, ""), CASES[i].reply);
        box_run(box, 4 * SECOND);
        T_STR_EQ(say(box, 2, "HLEN a;HGET a {b}1"), CASES[i].result);
        T_TRUE(strstr(say(box, 0, "INFO errorstats"), "TRYAGAIN") == NULL);
        box_free(box);
    }
}

static const Test TESTS[] = {
    TEST(test_a_flush_takes_evicted_keys_with_concurrent_writes),
    TEST(test_an_increment_keeps_its_expiry_through_a_flush),
    TEST(test_a_forwarded_write_fetches_its_field),
    TEST(test_an_evicted_counter_stays_expired),
    TEST(test_an_evicted_counter_stays_expired_without_a_fetch),
    TEST(test_a_part_stays_hidden_without_an_answer),
    TEST(test_a_part_without_an_expiry_stays_hidden),
    TEST(test_a_full_member_fetches_a_large_hash_after_its_persist),
    TEST(test_a_restart_does_not_end_the_fetch_after_a_persist),
    TEST(test_a_member_waits_for_the_last_copy_of_a_persisted_hash),
    TEST(test_another_member_completes_a_part),
    TEST(test_a_part_can_be_deleted),
    TEST(test_a_command_fetches_no_part),
    TEST(test_a_transaction_fetches_all_keys_or_fails),
};

int
main(void)
{
    return t_main("fetching evicted keys under lww", TESTS, G_N_ELEMENTS(TESTS));
}
