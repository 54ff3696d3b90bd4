/* The rules of docs/lww.md for eviction, with whole nodes. The first argument is the number of
 * random runs. */
#include "lww_box.h"

#include <orrery/rng.h>

static unsigned runs = 2;

/* The first `caches` of three members have room for about 45 values of 10 kB. */
static Box *
boot_caches(size_t caches)
{
    OrrSettings settings = lww_settings();
    Box *box = box_new(1, 2, &settings);

    for (size_t i = 0; i < caches; i++) {
        box->nodes[i].config.settings.maxmemory = 1u << 20;
        box->nodes[i].config.settings.maxmemory_policy = ORR_EVICTION_ALLKEYS_LRU;
    }
    box_boot_all(box);
    box_run(box, 6 * SECOND);
    return box;
}

/* As say(), for one command that may wait. */
static const char *
await(Box *box, size_t index, const char *command)
{
    (void)say(box, index, "%s", command);
    for (int i = 0; i < 1000 && *heard(box) == '\0'; i++) {
        box_run(box, 10 * MS);
    }
    return heard(box);
}

/* Writes four times as much as a cache holds. Returns the number of refusals. */
static unsigned
flood(Box *box, size_t index, const char *options)
{
    unsigned refused = 0;

    box_run(box, 2 * SECOND);
    for (int i = 0; i < 180; i++) {
        g_autofree char *line = g_strdup_printf("SET filler%d %010000d %s", i, 0, options);

        refused += strcmp(await(box, index, line), "OK") != 0;
    }
    return refused;
}

/* A write to an evicted key answers and acts as if the member had the key, also in a
 * transaction and after a restart. */
static void
test_writes_see_evicted_keys(void)
{
    static const char *const cases[][5] = {
        {"INCRBY a 100", "SET a 7", "OK", "GET a", "7"},
        {"SET b x", "GETDEL b", "x", "GET b", "nil"},
        {"SET c x", "EXPIRE c 900", "1", "EXPIRE c 900 NX", "0"},
        {"SET d x", "APPEND d y", "2", "GET d", "xy"},
        {"SET e x", "SET e y NX", "nil", "GET e", "x"},
        {"INCRBY f 5", "MULTI;INCR f;EXEC", "OK QUEUED 6", "GET f", "6"},
        {"HSET g a 1", "HSET g a 2 b 2", "1", "HLEN g", "2"},
        {"HSET {h} a 1", "RENAME {h} {h}2", "OK", "HLEN {h};HLEN {h}2", "0 1"},
    };

    for (int restarts = 0; restarts < 2; restarts++) {
        Box *box = boot_caches(1);

        for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
            (void)say(box, i % 2, "%s", cases[i][0]);
        }
        T_EQ(flood(box, 0, ""), 0);
        if (restarts) {
            restart(box, 0);
            box_run(box, 3 * SECOND);
        }
        T_STR_EQ(say(box, 0, "KEYS ?"), "");
        for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
            T_STR_EQ(say(box, 0, "%s", cases[i][1]), cases[i][2]);
            T_STR_EQ(say(box, 2, "%s", cases[i][3]), cases[i][4]);
        }
        box_free(box);
    }
}

/* SET, DEL, RENAME and COPY replace an evicted key also from behind a cut. Other writes merge
 * with it. */
static void
test_writes_to_evicted_keys_behind_a_cut(void)
{
    Box *box = boot_caches(1);

    (void)say(box, 1,
              "INCRBY a 100;INCRBY b 100;INCRBY c 100;HSET g a 1;HSET h a 1;HSET {r} a 1");
    (void)say(box, 1, "HSET {r}copy a 1;HSET {r}nx a 1");
    T_EQ(flood(box, 0, ""), 0);
    isolate(box, 0);
    box_run(box, 4 * SECOND);
    T_STR_EQ(say(box, 0, "SET a 7;DEL b;INCR c;DEL g;HSET h b 2"), "OK 0 1 0 1");
    T_STR_EQ(say(box, 0, "HSET {r}2 b 2;RENAME {r}2 {r}"), "1 OK");
    T_STR_EQ(say(box, 0, "COPY {r} {r}copy;COPY {r} {r}2;RENAMENX {r}2 {r}nx"), "1 1 1");
    heal(box);

    T_EVERYWHERE(box, "GET a;GET b;GET c;HLEN g;HLEN h;HKEYS {r}", "7 nil 101 0 2 b");
    T_EVERYWHERE(box, "HKEYS {r}copy;HKEYS {r}nx", "b b");
    box_free(box);
}

/* Node 0 has evicted its fields of the hashes a and b, which are spread over two shards. */
static Box *
boot_with_evicted_fields(const char *first_commands)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.hash_slot_by = ORR_HASH_SLOT_BY_FIELD;
    box = box_new(2, 1, &settings);
    box->nodes[0].config.settings.maxmemory = 1u << 20;
    box->nodes[0].config.settings.maxmemory_policy = ORR_EVICTION_ALLKEYS_LRU;
    box_boot_all(box);
    box_run(box, 6 * SECOND);
    T_STR_EQ(say(box, 0, "HSET a b 1 c 1 d 1;HSET b f 1 g 1 h 1"), "3 3");
    (void)say(box, 0, "%s", first_commands);
    for (int i = 0; i < 180; i++) {
        g_autofree char *line = g_strdup_printf("SET {b}%d %010000d", i, 0);

        T_STR_EQ(await(box, 0, line), "OK");
    }
    T_STR_EQ(say(box, 0, "HLEN a;HLEN b"), "1 1");
    return box;
}

static void
test_delete_of_an_evicted_spread_hash(void)
{
    Box *box = boot_with_evicted_fields("PING");

    (void)say(box, 0, "DEL a b");
    box_run(box, 5 * SECOND);
    T_EVERYWHERE(box, "HLEN a;HLEN b", "0 0");
    T_HAS(say(box, 2, "INFO lww"), "lww_tombstones:0");
    box_free(box);
}

/* Node 0 can evict nothing until it stops waiting for node 2. Node 1 forwards the writes. */
static void
test_a_forwarded_write_waits_for_room(void)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.hash_slot_by = ORR_HASH_SLOT_BY_FIELD;
    settings.maxmemory = 1u << 20;
    settings.maxmemory_policy = ORR_EVICTION_ALLKEYS_LRU;
    box = box_new(2, 1, &settings);
    box_boot_all(box);
    box_run(box, 6 * SECOND);
    isolate(box, 2);
    for (int i = 0; i < 100; i++) {
        g_autofree char *line = g_strdup_printf("HSET h%d b %010000d", i, 0);

        T_STR_EQ(await(box, 1, line), "1");
    }
    box_free(box);
}

static void
test_copy_replaces_evicted_fields(void)
{
    Box *box = boot_with_evicted_fields("PING");

    T_STR_EQ(say(box, 0, "HSET {a}new e 1;COPY {a}new a REPLACE"), "1 1");
    /* The field b lies in the slot of the name b, and is copied after the field f. */
    T_STR_EQ(say(box, 0, "HSET {b}new f 2 b 2;COPY {b}new b REPLACE"), "2 1");
    box_run(box, 5 * SECOND);
    T_EVERYWHERE(box, "HLEN a;HGET a e;HLEN b;HGET b f", "1 1 2 2");
    box_free(box);
}

static void
test_new_expiry_reaches_evicted_fields(void)
{
    Box *box = boot_with_evicted_fields("EXPIRE a 100");

    T_STR_EQ(say(box, 0, "PERSIST a;EXPIRE b 100"), "1 1");
    box_run(box, 101 * SECOND);
    T_STR_EQ(say(box, 2, "HLEN a;HLEN b"), "3 0");
    box_free(box);
}

/* Readers see all of a hash or nothing, when another member adds to an evicted one. */
static void
test_a_part_is_not_the_whole(void)
{
    for (int cut = 0; cut < 2; cut++) {
        Box *box = boot_caches(1);
        OrrVersioned field;

        (void)say(box, 1, "HSET h a 1 b 2;EXPIRE h 900");
        T_EQ(flood(box, 0, ""), 0);
        box_run(box, 5 * SECOND);
        (void)box_command(box, 1, "HSET h c 3");
        while (orr_lww_get_field(orr_node_lww(box->nodes[0].node), orr_bytes_of_string("h"),
                                 orr_bytes_of_string("c"), &field) != ORR_OK) {
            box_run(box, MS / 100);
        }
        box_cut(box, 0, 1, cut);

        T_STR_EQ(await(box, 0, "HLEN h"), cut ? "0" : "3");
        T_STR_EQ(await(box, 0, "PERSIST h"), "1");
        box_free(box);
    }
}

/* An evicted hash that is too large to fetch can only be deleted. */
static void
test_a_large_evicted_hash(void)
{
    Box *box = boot_caches(1);

    for (int i = 0; i < 45; i++) {
        (void)say(box, 1, "HSET h %d %050000d", i, 0);
    }
    T_EQ(flood(box, 0, ""), 0);
    box_run(box, 5 * SECOND);

    T_HAS(await(box, 0, "HSET h a 1"), "cannot fetch");
    T_STR_EQ(say(box, 0, "DEL h;HSET h a 1"), "0 1");
    T_EVERYWHERE(box, "HLEN h", "1");
    box_free(box);
}

/* Both sides of a cut take writes, with and without an expiry. Afterwards no member has a value
 * that was replaced or deleted. */
static void
test_a_cache_stays_writable(void)
{
    for (size_t writer = 0; writer < 2; writer++) {
        Box *box = boot_caches(3);

        (void)say(box, 0, "SET a old;SET b old");
        isolate(box, 0);
        (void)say(box, writer, "SET a new;DEL b");
        T_EQ(flood(box, writer, ""), 0);
        T_EQ(flood(box, writer, "PX 200"), 0);
        heal(box);

        T_EVERYWHERE(box, "LWW READ ALL;GET a;GET b", "OK nil nil");
        box_free(box);
    }
}

/* A member without an eviction policy loses no key to caches, also if they restart meanwhile.
 */
static void
test_caches_wait_for_a_full_copy(void)
{
    Box *box = boot_caches(2);

    (void)say(box, 0, "SET a kept");
    isolate(box, 2);
    restart(box, 0);
    restart(box, 1);
    T_TRUE(flood(box, 0, "") > 0);
    heal(box);

    T_STR_EQ(say(box, 2, "GET a"), "kept");
    box_free(box);
}

/* Two members evict at random, and one keeps all keys. Each write, at any member, gets the
 * reply that a single server gives. */
static void
test_random_writes_answer_as_one_server(void)
{
    static const char *const commands[] = {"SET @ 5",
                                           "SET @ 6 NX",
                                           "SET @ 7 GET",
                                           "INCR @",
                                           "INCR @",
                                           "GETDEL @",
                                           "DEL @",
                                           "APPEND @ 1",
                                           "EXPIRE @ 9000 NX",
                                           "PERSIST @",
                                           "HSET @ a 1",
                                           "HSETNX @ b 2",
                                           "HDEL @ a",
                                           "HINCRBY @ c 1",
                                           "HINCRBY @ c 1",
                                           "RENAME @ {k}0",
                                           "MULTI;HDEL @ b;HLEN @;EXEC",
                                           "DEL @"};
    uint64_t first = t_seed(0);

    for (uint64_t seed = first; seed < first + runs; seed++) {
        OrrSettings plain = orr_settings_default();
        Box *single = box_new(1, 0, &plain);
        Box *box = boot_caches(2);
        OrrRng rng = orr_rng_new(seed);

        box_boot_all(single);
        box_run(single, 6 * SECOND);
        T_EQ(flood(box, 0, ""), 0);
        for (int step = 0; step < 600; step++) {
            g_autoptr(GString) line =
                g_string_new(commands[orr_rng_below(&rng, G_N_ELEMENTS(commands))]);
            char key[] = {'{', 'k', '}', (char)('0' + orr_rng_below(&rng, 8)), '\0'};
            size_t evicting = orr_rng_below(&rng, 2);
            size_t at = orr_rng_below(&rng, 3);
            g_autofree char *expected = NULL;

            (void)g_string_replace(line, "@", key, 0);
            expected = g_strdup(say(single, 0, "%s", line->str));
            (void)orr_lww_evict(orr_node_lww(box->nodes[evicting].node),
                                orr_bytes_of_string(key));
            (void)say(box, at, "%s", line->str);
            box_run(box, 200 * MS);
            if (strcmp(heard(box), expected) != 0) {
                printf("seed %" PRIu64 ", step %d at %zu: %s\n", seed, step, at, line->str);
                T_STR_EQ(heard(box), expected);
                break;
            }
        }
        box_free(single);
        box_free(box);
    }
}

/* A member with little memory forgets its own copies. The others keep theirs, and it fetches
 * them again when it has room. */
static void
test_eviction_is_no_delete(void)
{
    OrrSettings settings = lww_settings();
    OrrEvent change = {.type = ORR_EVENT_SETTINGS, .settings = &settings};
    Box *box = boot(1, settings);
    uint64_t kept;

    settings.maxmemory = 1u << 20;
    settings.maxmemory_policy = ORR_EVICTION_ALLKEYS_LRU;
    T_EQ(box_event(box, 1, &change), ORR_OK);
    (void)say(box, 1, "HSET h f v;INCR n");
    for (int i = 0; i < 100; i++) {
        T_STR_EQ(say(box, 1, "SETRANGE k%d 19999 x", i), "20000");
    }
    box_run(box, 70 * SECOND);
    kept = box_view(box, 1).key_count;
    T_TRUE(kept > 10 && kept < 55);
    T_HAS(say(box, 1, "INFO lww"), "lww_keys_fetched:0 ");
    T_STR_EQ(say(box, 1, "EXISTS h;EXISTS n;DEL h;DEL n"), "0 0 1 1");
    T_STR_EQ(say(box, 0, "DBSIZE"), "100");
    T_STR_EQ(say(box, 1, "LWW READ ALL;STRLEN k0"), "OK 20000");
    settings.maxmemory = 0;
    T_EQ(box_event(box, 1, &change), ORR_OK);
    box_run(box, 70 * SECOND);
    T_EVERYWHERE(box, "DBSIZE", "100");
    box_free(box);
}

/* FLUSHALL also deletes the keys that its member has evicted, at once or after a cut. It keeps
 * the writes that this member had not seen. */
static void
test_flushall_of_evicted_keys(void)
{
    for (int cut = 0; cut < 2; cut++) {
        OrrSettings settings = lww_settings();
        Box *box = boot(1, settings);

        settings.maxmemory = 1u << 20;
        settings.maxmemory_policy = ORR_EVICTION_ALLKEYS_LRU;
        T_EQ(box_event(box, 1, &(OrrEvent){.type = ORR_EVENT_SETTINGS, .settings = &settings}),
             ORR_OK);
        (void)say(box, 1, "HSET h f v;INCRBY n 5;SET s old");
        for (int i = 0; i < 100; i++) {
            (void)say(box, 1, "SETRANGE k%d 19999 x", i);
        }
        T_STR_EQ(say(box, 1, "EXISTS h;EXISTS n;EXISTS s"), "0 0 0");
        T_HAS(say(box, 1, "CLUSTER FLUSHSLOT 3828"), "has evicted keys");
        if (cut) {
            isolate(box, 1);
            box_run(box, 3 * SECOND); /* until then, writes wait for their evicted keys */
        }
        (void)box_command(box, 0, "SET k0 unseen");
        T_STR_EQ(say(box, 1, "FLUSHALL;HSET h g w;INCR n;SET s new"), "OK 1 1 OK");
        heal(box);
        restart(box, 2);
        box_run(box, 5 * SECOND);
        T_EVERYWHERE(box, "DBSIZE;HKEYS h;GET n;GET s;GET k0", "4 g 1 new unseen");
        box_free(box);
    }
}

/* A write has asked the mates for an evicted key when FLUSHALL runs. It acts on an empty key.
 */
static void
test_a_fetch_does_not_undo_flushall(void)
{
    Box *box = boot_caches(1);

    (void)say(box, 0, "INCRBY n 5");
    T_EQ(flood(box, 0, ""), 0);
    T_STR_EQ(say(box, 0, "EXISTS n"), "0");

    T_STR_EQ(box_command(box, 0, "APPEND n 7"), "");
    (void)box_command(box, 0, "FLUSHALL");
    box_run(box, 5 * SECOND);

    T_EVERYWHERE(box, "GET n", "7");
    box_free(box);
}

/* A member makes room for the writes of others as fast as they arrive. */
static void
test_eviction_keeps_up_with_mates(void)
{
    OrrSettings settings = lww_settings();
    Box *box = box_new(1, 1, &settings);
    uint64_t most = 0;

    box->nodes[1].config.settings.maxmemory = 1u << 20;
    box->nodes[1].config.settings.maxmemory_policy = ORR_EVICTION_ALLKEYS_LRU;
    box_boot_all(box);
    box_run(box, 6 * SECOND);
    for (int i = 0; i < 12; i++) {
        g_autoptr(GString) line = g_string_new("MSET");

        for (int k = 0; k < 1000; k++) {
            g_string_append_printf(line, " {a}%d:%d %040d", i, k, k);
        }
        T_STR_EQ(box_command(box, 0, line->str), "+OK\r\n");
        box_run(box, MS);
        most = MAX(most, box_view(box, 1).key_count);
    }
    box_run(box, SECOND);
    T_TRUE(most > 1000 && most < box_view(box, 1).key_count * 5 / 4);
    box_free(box);
}

/* The hash is too large for one answer, so only a comparison can fetch it again. */
static void
test_a_part_of_a_large_hash_is_not_the_whole(void)
{
    Box *box = boot_caches(1);

    for (int i = 0; i < 50; i++) {
        T_STR_EQ(say(box, 1, "HSET {t}h %d %050000d", i, 0), "1");
    }
    (void)flood(box, 1, "");
    T_STR_EQ(await(box, 0, "EXISTS {t}h"), "0");
    T_HAS(say(box, 0, "LWW READ ALL;HLEN {t}h"), "-ERR this member may have evicted");
    box->nodes[0].config.settings.maxmemory = 64u << 20;
    box->nodes[0].config.settings.lww_compare_rate = 1u << 20;
    restart(box, 0);
    T_STR_EQ(say(box, 1, "HSET {t}h new 1"), "1");
    for (int i = 0; i < 1000 && strcmp(await(box, 0, "RENAME {t}h {t}g"), "OK") != 0; i++) {
    }
    box_run(box, 8 * SECOND);

    T_STR_EQ(say(box, 1, "HLEN {t}g"), "51");
    box_free(box);
}

static void
write_large_hash(Box *box, const char *key)
{
    for (int i = 0; i < 45; i++) {
        T_STR_EQ(say(box, 1, "HSET %s %d %050000d", key, i, 0), "1");
    }
}

/* Node 0 has evicted the large hash h, and has fetched some of its 46 fields again. */
static Box *
boot_with_a_part(size_t maxmemory)
{
    Box *box = boot_caches(1);

    write_large_hash(box, "h");
    box_run(box, 2 * SECOND);
    box->nodes[0].config.settings.maxmemory = maxmemory;
    box->nodes[0].config.settings.lww_compare_rate = 1u << 20;
    while (box_view(box, 0).key_count > 0) {
        box_run(box, 10 * MS);
    }
    restart(box, 0);
    T_STR_EQ(say(box, 1, "HSET h new 1"), "1");
    while (box_view(box, 0).key_count == 0) {
        box_run(box, 10 * MS);
    }
    box_run(box, 300 * MS);
    return box;
}

/* A part stays hidden after a cut, and after a restart from the log or from a snapshot. That
 * also holds if the member may no longer evict it. The whole hash outlasts a restart. */
static void
test_a_part_stays_hidden_after_a_restart(void)
{
    for (int i = 0; i < 4; i++) {
        Box *box = boot_with_a_part(i == 0 ? 64u << 20 : 0);

        isolate(box, 0);
        if (i == 1) {
            T_STR_EQ(await(box, 0, "SAVE"), "OK");
        }
        if (i < 3) {
            restart(box, 0);
        }
        box_run(box, 5 * SECOND);
        if (strcmp(await(box, 0, "HLEN h"), "0") != 0) {
            T_HAS(heard(box), "-TRYAGAIN");
        }
        heal(box);
        box_run(box, 4 * SECOND);
        isolate(box, 0);
        restart(box, 0);

        T_STR_EQ(await(box, 0, "HLEN h"), "46");
        box_free(box);
    }
}

/* The others evict the hash while a member fetches it. */
static void
test_a_part_goes_with_its_source(void)
{
    Box *box = boot_with_a_part(64u << 20);

    box_run(box, 1500 * MS);
    for (size_t i = 1; i < 3; i++) {
        T_EQ(orr_lww_evict(orr_node_lww(box->nodes[i].node), orr_bytes_of_string("h")), ORR_OK);
    }
    box_run(box, 6 * SECOND);

    T_STR_EQ(await(box, 0, "HLEN h"), "0");
    box_free(box);
}

static void
set_maxmemory(Box *box, size_t index, size_t maxmemory)
{
    OrrSettings *settings = &box->nodes[index].config.settings;

    settings->maxmemory = maxmemory;
    settings->maxmemory_policy = ORR_EVICTION_ALLKEYS_LRU;
    T_EQ(box_event(box, index, &(OrrEvent){.type = ORR_EVENT_SETTINGS, .settings = settings}),
         ORR_OK);
}

/* One of two large hashes fits. The cache keeps it, and fetches the other when it has room. */
static void
test_a_cache_fetches_only_hashes_that_fit(void)
{
    Box *box = boot_caches(1);
    OrrLwwView view;

    set_maxmemory(box, 0, 8u << 20);
    write_large_hash(box, "a");
    write_large_hash(box, "b");
    box_run(box, 15 * SECOND);
    orr_lww_view(orr_node_lww(box->nodes[0].node), &view);
    T_TRUE(view.fetched <= 90);
    T_EQ(view.unequal_ns, 0);
    T_STR_EQ(say(box, 0, "HLEN a;HLEN b"), "0 45");

    set_maxmemory(box, 0, 16u << 20);
    box_run(box, 65 * SECOND);
    T_STR_EQ(say(box, 0, "HLEN a;HLEN b"), "45 45");
    box_free(box);
}

/* A cache does not take the part of another member for the whole hash. */
static void
test_a_part_is_not_passed_on_as_the_whole(void)
{
    Box *box = boot_with_a_part(0);

    box_run(box, 1500 * MS);
    isolate(box, 1);
    set_maxmemory(box, 2, 64u << 20);
    T_EQ(orr_lww_evict(orr_node_lww(box->nodes[2].node), orr_bytes_of_string("h")), ORR_OK);
    restart(box, 0);
    box_run(box, 8 * SECOND);

    T_STR_EQ(await(box, 2, "HLEN h"), "0");
    box_free(box);
}

/* The key that the transaction reads takes the member over its limit. */
static void
test_a_transaction_keeps_the_key_that_it_has_fetched(void)
{
    Box *box = boot_caches(1);

    T_STR_EQ(await(box, 1, "SETRANGE {k}big 399999 x"), "400000");
    T_EQ(flood(box, 0, ""), 0);
    (void)say(box, 0, "LWW READ ALL;MULTI;STRLEN {k}big;SET {k}x 1;EXEC");
    box_run(box, 5 * SECOND);

    T_STR_EQ(heard(box), "OK OK QUEUED QUEUED 400000 OK");
    box_free(box);
}

/* All transactions ask the mates before the first one writes. */
static void
test_transactions_that_wait_respect_maxmemory(void)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.maxmemory = 1u << 20;
    box = boot(1, settings);
    box->nodes[1].paused = true;
    for (int i = 0; i < 20; i++) {
        (void)say(box, 0, "LWW READ ALL;MULTI;STRLEN {k};SETRANGE {k}%d 200000 x;EXEC", i);
    }
    box_resume(box, 1);
    box_run(box, SECOND);

    T_TRUE(box_view(box, 0).key_count > 0 && box_view(box, 0).key_count < 10);
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_transactions_that_wait_respect_maxmemory),
    TEST(test_a_transaction_keeps_the_key_that_it_has_fetched),
    TEST(test_a_cache_fetches_only_hashes_that_fit),
    TEST(test_a_part_is_not_passed_on_as_the_whole),
    TEST(test_a_part_stays_hidden_after_a_restart),
    TEST(test_a_part_goes_with_its_source),
    TEST(test_a_part_of_a_large_hash_is_not_the_whole),
    TEST(test_eviction_is_no_delete),
    TEST(test_flushall_of_evicted_keys),
    TEST(test_a_fetch_does_not_undo_flushall),
    TEST(test_eviction_keeps_up_with_mates),
    TEST(test_writes_see_evicted_keys),
    TEST(test_writes_to_evicted_keys_behind_a_cut),
    TEST(test_a_part_is_not_the_whole),
    TEST(test_delete_of_an_evicted_spread_hash),
    TEST(test_a_forwarded_write_waits_for_room),
    TEST(test_copy_replaces_evicted_fields),
    TEST(test_new_expiry_reaches_evicted_fields),
    TEST(test_a_large_evicted_hash),
    TEST(test_a_cache_stays_writable),
    TEST(test_caches_wait_for_a_full_copy),
    TEST(test_random_writes_answer_as_one_server),
};

int
main(int argc, char **argv)
{
    runs = argc > 1 ? (unsigned)strtoul(argv[1], NULL, 10) : runs;
    return t_main("eviction under lww", TESTS, G_N_ELEMENTS(TESTS));
}
