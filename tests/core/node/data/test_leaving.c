/* Keys that leave by themselves: given up for room, or because their time has come. */
#include "box.h"
#include "check.h"
#include "keyspace_rig.h"

#include <glib.h>

/* A keyspace whose clock the test turns. */

typedef struct Cache {
    OrrKeyspace *keyspace;
    OrrRng rng;
    OrrVersion version;
    OrrEviction policy;
    size_t samples;
    size_t capacity; /* keys */
    uint64_t hits;
    uint64_t asked;
} Cache;

static void
put(Cache *cache, const char *key, int64_t expire_ms)
{
    OrrRecord record = string_record(key, "v", ++cache->version);

    record.expire_ms = expire_ms;
    T_REQUIRE(orr_keyspace_apply(cache->keyspace, &record) == ORR_OK);
}

static bool
evict(Cache *cache, char *gone, size_t room)
{
    OrrRecord record = {.kind = ORR_RECORD_DELETE};
    OrrValue victim;

    if (orr_keyspace_victim(cache->keyspace, cache->policy, cache->samples, &cache->rng,
                            &victim) != ORR_OK) {
        return false;
    }
    g_strlcpy(gone, "", room);
    memcpy(gone, victim.key.data, MIN(victim.key.size, room - 1));
    gone[MIN(victim.key.size, room - 1)] = '\0';
    record.slot = victim.slot;
    record.key = victim.key;
    record.version = ++cache->version;
    T_REQUIRE(orr_keyspace_apply(cache->keyspace, &record) == ORR_OK);
    return true;
}

static void
ask(Cache *cache, uint64_t number)
{
    char key[32];
    char gone[32];
    OrrValue value;

    snprintf(key, sizeof key, "key:%" PRIu64, number);
    cache->asked++;
    if (orr_keyspace_read(cache->keyspace, orr_slot_of_key(orr_bytes_of_string(key)),
                          orr_bytes_of_string(key), 1, &value) == ORR_OK) {
        cache->hits++;
        return;
    }
    while (orr_keyspace_count(cache->keyspace) >= cache->capacity) {
        T_REQUIRE(evict(cache, gone, sizeof gone));
    }
    put(cache, key, ORR_EXPIRE_NEVER);
}

static Cache
cache_of(OrrEviction policy, size_t samples, size_t capacity)
{
    return (Cache){.keyspace = orr_keyspace_new(5),
                   .rng = orr_rng_new(5),
                   .policy = policy,
                   .samples = samples,
                   .capacity = capacity};
}

/* Under volatile policies only keys with an expiry go, and of those by TTL the first to expire;
 * when none is left, nobody goes. */
static void
test_volatile_policies_spare_the_others(void)
{
    static const OrrEviction POLICIES[] = {ORR_EVICTION_VOLATILE_LRU, ORR_EVICTION_VOLATILE_LFU,
                                           ORR_EVICTION_VOLATILE_RANDOM,
                                           ORR_EVICTION_VOLATILE_TTL};

    for (unsigned p = 0; p < G_N_ELEMENTS(POLICIES); p++) {
        Cache cache = cache_of(POLICIES[p], 64, 0);
        char key[32];

        for (int i = 0; i < 1000; i++) {
            snprintf(key, sizeof key, "stays:%d", i);
            put(&cache, key, ORR_EXPIRE_NEVER);
        }
        for (int i = 0; i < 10; i++) {
            snprintf(key, sizeof key, "goes:%d", (i * 7) % 10);
            put(&cache, key, 1000000 + (i * 7) % 10);
        }
        for (int i = 0; i < 10; i++) {
            T_TRUE(evict(&cache, key, sizeof key));
            T_TRUE(g_str_has_prefix(key, "goes:"));
            if (POLICIES[p] == ORR_EVICTION_VOLATILE_TTL) {
                T_EQ(key[5], '0' + i);
            }
        }
        T_FALSE(evict(&cache, key, sizeof key));
        T_EQ(orr_keyspace_count(cache.keyspace), 1000);
        orr_keyspace_free(cache.keyspace);
    }
}

/* All can be given up, one after the other, and `noeviction` gives up none. */
static void
test_allkeys_policies_empty_a_keyspace(void)
{
    static const OrrEviction POLICIES[] = {ORR_EVICTION_ALLKEYS_LRU, ORR_EVICTION_ALLKEYS_LFU,
                                           ORR_EVICTION_ALLKEYS_RANDOM};
    char key[32];

    for (unsigned p = 0; p < G_N_ELEMENTS(POLICIES); p++) {
        Cache cache = cache_of(POLICIES[p], 5, 0);

        for (int i = 0; i < 3000; i++) {
            snprintf(key, sizeof key, "key:%d", i);
            put(&cache, key, ORR_EXPIRE_NEVER);
        }
        for (int i = 0; i < 3000; i++) {
            T_TRUE(evict(&cache, key, sizeof key));
        }
        T_FALSE(evict(&cache, key, sizeof key));
        T_EQ(orr_keyspace_count(cache.keyspace), 0);
        put(&cache, "one", ORR_EXPIRE_NEVER);
        cache.policy = ORR_EVICTION_NONE;
        T_FALSE(evict(&cache, key, sizeof key));
        orr_keyspace_free(cache.keyspace);
    }
}

/* What was used last stays; what was used often stays. */
static void
test_marks_decide(void)
{
    for (int lfu = 0; lfu < 2; lfu++) {
        Cache cache =
            cache_of(lfu ? ORR_EVICTION_ALLKEYS_LFU : ORR_EVICTION_ALLKEYS_LRU, 1000, 100);
        uint64_t kept = 0;
        OrrValue value;
        char key[32];

        orr_keyspace_set_access(cache.keyspace, lfu ? ORR_ACCESS_FREQUENCY : ORR_ACCESS_TIME,
                                1);
        for (uint64_t i = 0; i < 100; i++) {
            ask(&cache, i);
        }
        for (uint32_t use = 0; use < 50; use++) {
            orr_keyspace_set_access(cache.keyspace,
                                    lfu ? ORR_ACCESS_FREQUENCY : ORR_ACCESS_TIME, 2 + use);
            for (uint64_t i = 0; i < 50; i++) {
                ask(&cache, i);
            }
        }
        for (uint64_t i = 1000; i < 1050; i++) {
            ask(&cache, i);
        }
        for (uint64_t i = 0; i < 50; i++) {
            snprintf(key, sizeof key, "key:%" PRIu64, i);
            kept += orr_keyspace_get(cache.keyspace, orr_slot_of_key(orr_bytes_of_string(key)),
                                     orr_bytes_of_string(key), 1, &value) == ORR_OK;
        }
        T_TRUE(kept >= 48);
        orr_keyspace_free(cache.keyspace);
    }
}

/* Counters grow about as the logarithm of uses, and wear off by one a minute. */
static void
test_frequency_counts_and_wears_off(void)
{
    Cache cache = cache_of(ORR_EVICTION_ALLKEYS_LFU, 5, 10);
    OrrBytes key = orr_bytes_of_string("k");
    uint16_t slot = orr_slot_of_key(key);
    unsigned after[3];
    OrrValue value;
    uint32_t clock = 1000;

    orr_keyspace_set_access(cache.keyspace, ORR_ACCESS_FREQUENCY, clock);
    put(&cache, "k", ORR_EXPIRE_NEVER);
    for (unsigned i = 0, uses = 0; i < 3; i++) {
        for (; uses < (i == 0 ? 100u : i == 1 ? 10000u : 1000000u); uses++) {
            T_EQ(orr_keyspace_read(cache.keyspace, slot, key, 1, &value), ORR_OK);
        }
        after[i] = orr_keyspace_frequency(cache.keyspace, &value);
    }
    /* Redis documents 10, 49 and 255 for its factor 10 */
    T_TRUE(after[0] >= 7 && after[0] <= 13);
    T_TRUE(after[1] >= 40 && after[1] <= 60);
    T_EQ(after[2], 255);
    clock += 10 * 60 * 1000 / ORR_ACCESS_TICK_MS + 100;
    orr_keyspace_set_access(cache.keyspace, ORR_ACCESS_FREQUENCY, clock);
    T_EQ(orr_keyspace_frequency(cache.keyspace, &value), 245);
    orr_keyspace_free(cache.keyspace);
}

/* Whole nodes */

static Box *
box_with(size_t replicas, OrrEviction policy, size_t maxmemory)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = 5 * ORR_NS_PER_S;
    settings.maxmemory = maxmemory;
    settings.maxmemory_policy = policy;
    settings.clients_max = 1000000; /* each command of the box has a client of its own */
    box = box_new(1, replicas, &settings);
    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    return box;
}

static const char *
command_with_number(Box *box, const char *before, unsigned number, const char *after)
{
    g_autofree char *line = g_strdup_printf("%s%u%s", before, number, after);

    return box_command(box, 0, line);
}

static int64_t
dbsize(Box *box, size_t node)
{
    return (int64_t)orr_keyspace_count(orr_node_keyspace(box->nodes[node].node));
}

/* A full cache goes on taking writes and stays within its memory; its replica deletes what it
 * deletes, and nothing by itself. */
static void
test_eviction_reaches_the_replica(void)
{
    Box *box = box_with(1, ORR_EVICTION_ALLKEYS_LRU, 1000000);
    const OrrKeyspace *keyspace = orr_node_keyspace(box->nodes[0].node);
    const OrrKeyspace *copy;

    for (unsigned i = 0; i < 12000; i++) {
        const char *answer = command_with_number(box, "SET key:", i,
                                                 " 0123456789012345678901234567890123456789");

        T_REQUIRE(strcmp(answer, "+OK\r\n") == 0);
        T_TRUE(orr_keyspace_used(keyspace) < 1000000 + 200);
        if (i % 16 == 0) { /* this one is used all the time */
            T_REQUIRE(strcmp(box_command(box, 0, "GET key:0"),
                             "$40\r\n0123456789012345678901234567890123456789\r\n") == 0);
            box_run(box, 20 * ORR_NS_PER_MS);
        }
    }
    box_run(box, ORR_NS_PER_S);
    copy = orr_node_keyspace(box->nodes[1].node);

    T_TRUE(dbsize(box, 0) < 11000);
    T_TRUE(dbsize(box, 0) > 3000);
    T_EQ(dbsize(box, 1), dbsize(box, 0));
    T_TRUE(orr_keyspace_digest(copy) == orr_keyspace_digest(keyspace));
    box_kill(box, 0); /* and the log has the deletions, too */
    box_boot(box, 0);
    box_run(box, 5 * ORR_NS_PER_S);
    T_EQ(dbsize(box, 0), dbsize(box, 1));
    box_free(box);
}

/* Without a policy a full node refuses what may need memory, in Redis's words, and nothing
 * else. */
static void
test_noeviction_refuses_writes(void)
{
    Box *box = box_with(0, ORR_EVICTION_NONE, 800000);
    const char *answer = "+OK\r\n";
    unsigned written = 0;

    while (strcmp(answer, "+OK\r\n") == 0 && written < 100000) {
        answer = command_with_number(box, "SET key:", written++, " 01234567890123456789");
    }
    T_STR_EQ(answer, "-OOM command not allowed when used memory > 'maxmemory'.\r\n");
    T_TRUE(written > 1000);
    T_STR_EQ(box_command(box, 0, "GET key:1"), "$20\r\n01234567890123456789\r\n");
    for (unsigned i = 2; i < 6; i++) {
        T_STR_EQ(command_with_number(box, "DEL key:", i, ""), ":1\r\n");
    }
    T_STR_EQ(box_command(box, 0, "SET key:1 01234567890123456789"), "+OK\r\n");
    box_free(box);
}

/* One large value takes the room of many small ones, in this command and the next steps. */
static void
test_large_value_takes_the_room_of_many(void)
{
    Box *box = box_with(0, ORR_EVICTION_ALLKEYS_RANDOM, 3000000);
    const OrrKeyspace *keyspace = orr_node_keyspace(box->nodes[0].node);
    unsigned next = 0;

    while (orr_keyspace_used(keyspace) < 2990000) {
        (void)command_with_number(box, "SET key:", next++, " 01234567890123456789");
    }
    for (unsigned i = 0; i < 4; i++) {
        T_STR_EQ(command_with_number(box, "SETRANGE big:", i, " 499999 x"), ":500000\r\n");
    }
    box_run(box, ORR_NS_PER_S);
    T_TRUE(orr_keyspace_used(keyspace) <= 3000000);
    box_free(box);
}

/* A hundred thousand keys whose time comes in one moment are gone two seconds later, though
 * nobody reads them, and no step deletes more than a bounded part of them. */
static void
test_many_expire_at_once(void)
{
    Box *box = box_with(1, ORR_EVICTION_NONE, 0);
    int64_t last = 100000;
    int64_t largest = 0;

    for (unsigned i = 0; i < 100000; i++) {
        g_autofree char *line = g_strdup_printf(
            "SET key:%u v PXAT %" PRId64, i,
            orr_node_cluster_ms(box->nodes[0].node, box_now(box, 0)) / 1000000 * 1000000 +
                1000000);

        (void)box_command(box, 0, line);
    }
    T_EQ(dbsize(box, 0), 100000);
    while (orr_node_cluster_ms(box->nodes[0].node, box_now(box, 0)) % 1000000 > 1000) {
        box_run(box, 500 * ORR_NS_PER_MS);
    }
    for (int i = 0; i < 4000; i++) {
        box_run(box, ORR_NS_PER_MS / 2);
        largest = MAX(largest, last - dbsize(box, 0));
        last = dbsize(box, 0);
    }
    T_EQ(last, 0);
    T_TRUE(largest <= 4100);
    box_run(box, ORR_NS_PER_S);
    T_EQ(dbsize(box, 1), 0);
    box_free(box);
}

/* The tables of all slots need more than this limit. The node must not refuse writes for good
 * when it has evicted every key. */
static void
test_an_emptied_cache_takes_writes(void)
{
    Box *box = box_with(0, ORR_EVICTION_ALLKEYS_LRU, 100000);

    for (unsigned i = 0; i < 2000; i++) {
        T_REQUIRE(strcmp(command_with_number(box, "SET key:", i, " v"), "+OK\r\n") == 0);
    }
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_volatile_policies_spare_the_others),
    TEST(test_allkeys_policies_empty_a_keyspace),
    TEST(test_marks_decide),
    TEST(test_frequency_counts_and_wears_off),
    TEST(test_eviction_reaches_the_replica),
    TEST(test_noeviction_refuses_writes),
    TEST(test_large_value_takes_the_room_of_many),
    TEST(test_an_emptied_cache_takes_writes),
    TEST(test_many_expire_at_once),
};

T_MAIN("leaving", TESTS)
