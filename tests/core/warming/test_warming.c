/* The warming machine against scripted answers: the moments that real servers do not hit. */
#include "check.h"

#include <orrery/warming.h>

#include "data/rdb.h"

#define NO_SETTINGS "*0\r\n+cluster_state:ok\r\n" /* These answers follow that of INFO. */
#define PRIMARY "role:master\r\n"
#define NO_MAP "-ERR This instance has cluster support disabled\r\n"
#define TWO_SHARDS                                                                             \
    "*2\r\n*3\r\n:0\r\n:8191\r\n*2\r\n$0\r\n\r\n:1\r\n"                                        \
    "*3\r\n:8192\r\n:16383\r\n*2\r\n$0\r\n\r\n:2\r\n"

typedef struct Rig {
    OrrWarm *warm;
    OrrNow now;
    GString *sent; /* by the last step, with blanks for line ends */
    GByteArray *journal;
    unsigned requests; /* of the last step */
} Rig;

static void
step(Rig *rig, OrrWarmEvent event)
{
    OrrWarmEffect effect;

    g_string_truncate(rig->sent, 0);
    rig->requests = 0;
    T_EQ(orr_warm_step(rig->warm, rig->now, &event), ORR_OK);
    while (orr_warm_next(rig->warm, &effect) == ORR_OK) {
        if (effect.type == ORR_WARM_STORE) {
            T_EQ(rig->requests, 0);
            g_byte_array_set_size(
                rig->journal,
                MAX(rig->journal->len, (guint)(effect.offset + effect.bytes.size)));
            memcpy(rig->journal->data + effect.offset, effect.bytes.data, effect.bytes.size);
        } else if (effect.type == ORR_WARM_SEND) {
            g_string_append_len(rig->sent, (const char *)effect.bytes.data,
                                (gssize)effect.bytes.size);
            rig->requests++;
        }
    }
    g_string_replace(rig->sent, "\r\n", " ", 0);
}

static bool
has_sent(const Rig *rig, const char *words)
{
    return strstr(rig->sent->str, words) != NULL;
}

static void
wait_ms(Rig *rig, int64_t ms)
{
    rig->now.mono_ns += ms * ORR_NS_PER_MS;
    rig->now.wall_ms += ms;
    step(rig, (OrrWarmEvent){.type = ORR_WARM_TIME});
}

static void
answer(Rig *rig, uint32_t node, const char *text)
{
    step(rig, (OrrWarmEvent){ORR_WARM_RECEIVED, node, orr_bytes_of_string(text)});
}

static void
answer_info(Rig *rig, uint32_t node, const char *before, const char *fields, const char *after)
{
    g_autofree char *text =
        g_strdup_printf("%s$%zu\r\n\n%s\r\n%s", before, strlen(fields) + 1, fields, after);

    answer(rig, node, text);
}

static Rig
rig_of(const char *map, const char *fields)
{
    OrrWarmConfig config = orr_warm_config_default();
    Rig rig = {.now = {ORR_NS_PER_S, 1000000},
               .sent = g_string_new(""),
               .journal = g_byte_array_new()};

    config.host = "here";
    config.port = 1;
    config.concurrency = 1;
    rig.warm = orr_warm_new(&config, rig.now);
    wait_ms(&rig, 0);
    answer(&rig, 0, map);
    for (uint32_t node = rig.requests; node-- > 0;) {
        answer_info(&rig, node, "", fields, NO_SETTINGS);
    }
    T_EQ(orr_warm_status(rig.warm)->state, ORR_WARM_OPEN);
    return rig;
}

static void
rig_free(Rig *rig)
{
    orr_warm_free(rig->warm);
    g_string_free(rig->sent, TRUE);
    g_byte_array_unref(rig->journal);
}

static void
load(Rig *rig, const char *key, int64_t ttl_ms)
{
    OrrWarmEntry entry = {
        .key = orr_bytes_of_string(key), .value = orr_bytes("v", 1), .ttl_ms = ttl_ms};

    T_EQ(orr_warm_load(rig->warm, rig->now, &entry), ORR_OK);
}

static OrrWarmRecord
first_record(const Rig *rig)
{
    OrrWarmRecord record = {0};
    size_t size = 0;

    T_EQ(orr_warm_record_open(orr_bytes(rig->journal->data, rig->journal->len), &record, &size),
         ORR_OK);
    return record;
}

/* A key is in the journal before its write is sent, and leaves it if a client was faster. */
static void
test_the_journal_has_only_own_keys(void)
{
    Rig rig = rig_of(NO_MAP, PRIMARY);
    OrrWarmKey key;
    size_t size = 0;

    load(&rig, "a", 0);
    load(&rig, "b", 0);
    wait_ms(&rig, 0);
    OrrWarmRecord record = first_record(&rig);
    T_TRUE(orr_warm_record_next(&record, &key) && key.key.data[0] == 'a' && !key.confirmed);

    answer_info(&rig, 0, "$-1\r\n+OK\r\n", PRIMARY, "");
    record = first_record(&rig);
    T_TRUE(orr_warm_record_next(&record, &key) && key.key.data[0] == 'b' && key.confirmed);
    T_FALSE(orr_warm_record_next(&record, &key));

    OrrBytes bytes = orr_bytes(rig.journal->data, rig.journal->len);
    T_EQ(orr_warm_record_open(orr_bytes(bytes.data, bytes.size - 1), &record, &size),
         ORR_AGAIN);
    rig.journal->data[bytes.size - 1] ^= 1;
    T_EQ(orr_warm_record_open(bytes, &record, &size), ORR_MALFORMED);
    rig_free(&rig);
}

/* In a cluster with keys, an existing key never enters the journal, so no kill can leave it
 * there. */
static void
test_an_existing_key_is_not_written(void)
{
    Rig rig = rig_of(NO_MAP, PRIMARY "db0:keys=1\r\n");

    load(&rig, "a", 0);
    wait_ms(&rig, 0);
    T_TRUE(has_sent(&rig, "EXISTS $1 a"));
    answer(&rig, 0, ":1\r\n");

    T_EQ(rig.journal->len + rig.requests, 0);
    T_EQ(orr_warm_status(rig.warm)->counts.existing, 1);
    rig_free(&rig);
}

static void
answer_guard(Rig *rig, const char *value)
{
    static const char HEAD[] = "+OK\r\n+OK\r\n+OK\r\n$13\r\n";
    g_autoptr(GByteArray) bytes =
        g_byte_array_append(g_byte_array_new(), (const guint8 *)HEAD, sizeof HEAD - 1);

    T_TRUE(has_sent(rig, "WATCH $1 a") && !has_sent(rig, "DEL"));
    orr_rdb_begin(bytes, ORR_RDB_STRING);
    orr_rdb_put_string(bytes, orr_bytes(value, 1));
    orr_rdb_end(bytes, strlen(HEAD));
    g_byte_array_append(bytes, (const guint8 *)"\r\n:-1\r\n", 7);
    step(rig, (OrrWarmEvent){ORR_WARM_RECEIVED, 0, orr_bytes(bytes->data, bytes->len)});
}

static void
retry(Rig *rig)
{
    wait_ms(rig, 200);
    answer(rig, 0, NO_MAP);
}

/* A delete is never repeated without a new look: not on a new connection, and not after a
 * write. */
static void
test_each_delete_has_its_own_guard(void)
{
    Rig rig = rig_of(NO_MAP, PRIMARY);
    OrrWarmKey key;

    load(&rig, "a", 0);
    wait_ms(&rig, 0);
    answer_info(&rig, 0, "+OK\r\n", PRIMARY, "");
    OrrWarmRecord record = first_record(&rig);
    T_REQUIRE(orr_warm_record_next(&record, &key));
    T_EQ(orr_warm_undo(rig.warm, rig.now, &key), ORR_OK);
    wait_ms(&rig, 0);

    answer_guard(&rig, "v");
    T_TRUE(has_sent(&rig, "MULTI *2 $3 DEL $1 a *1 $4 EXEC"));
    step(&rig, (OrrWarmEvent){.type = ORR_WARM_LOST});
    retry(&rig);
    answer_guard(&rig, "v");
    answer(&rig, 0, "+OK\r\n+QUEUED\r\n*-1\r\n");
    retry(&rig);
    answer_guard(&rig, "w");

    T_EQ(rig.requests + orr_warm_status(rig.warm)->counts.undone, 0);
    T_EQ(orr_warm_status(rig.warm)->counts.changed, 1);
    rig_free(&rig);
}

/* After a pause the machine asks for the memory again, and clients may have taken the room.
 * Even a small key needs room for a page. */
static void
test_old_room_does_not_count(void)
{
    Rig rig = rig_of(NO_MAP, PRIMARY "maxmemory:100000\r\nused_memory:0\r\n");

    wait_ms(&rig, 1000);
    load(&rig, "a", 0);
    wait_ms(&rig, 0);
    T_FALSE(has_sent(&rig, "SET"));
    answer_info(&rig, 0, "", PRIMARY "maxmemory:100000\r\nused_memory:86000\r\n", NO_SETTINGS);

    T_EQ(rig.requests, 0);
    T_EQ(orr_warm_status(rig.warm)->counts.no_room, 1);
    rig_free(&rig);
}

/* Shards beyond the concurrency wait, and a time to live counts by the clock of the node. */
static void
test_shards_take_turns(void)
{
    Rig rig = rig_of(TWO_SHARDS, PRIMARY "server_time_usec:7000000000\r\n");

    load(&rig, "a", 500);
    load(&rig, "b", 0);
    wait_ms(&rig, 0);
    T_TRUE(rig.requests == 1 && has_sent(&rig, "SET $1 b $1 v $2 NX *"));

    answer_info(&rig, 0, "+OK\r\n", PRIMARY, "");
    T_TRUE(has_sent(&rig, "SET $1 a $1 v $2 NX $4 PXAT $7 7000500"));
    rig_free(&rig);
}

/* A host may read a large file for minutes between two entries. Only the time in which the
 * cluster does not serve uses up the patience. */
static void
test_a_slow_source_is_no_outage(void)
{
    Rig rig = rig_of(NO_MAP, PRIMARY);

    load(&rig, "a", 0);
    wait_ms(&rig, 100000);
    T_EQ(orr_warm_status(rig.warm)->state, ORR_WARM_OPEN);

    for (unsigned i = 0; i < 600; i++) {
        wait_ms(&rig, 100);
    }
    T_EQ(orr_warm_status(rig.warm)->state, ORR_WARM_STOPPED);
    rig_free(&rig);
}

/* INFO is left out only for a moment, and only if the node has no limit and checks each write.
 */
static void
test_info_is_left_out_only_where_it_is_safe(void)
{
    static const struct {
        const char *fields;
        const char *answers; /* to CLIENT WARMING, if it is sent, and SET */
        int64_t later_ms;
        bool has_info;
    } rows[] = {
        {PRIMARY "orrery_version:1\r\n", "+OK\r\n+OK\r\n", 10, false},
        {PRIMARY "orrery_version:1\r\n", "+OK\r\n+OK\r\n", 30, true},
        {PRIMARY "orrery_version:1\r\nmaxmemory:9000000\r\n", "+OK\r\n+OK\r\n", 10, true},
        {PRIMARY "orrery_version:1\r\n", "-ERR unknown\r\n+OK\r\n", 10, true},
        {PRIMARY, "+OK\r\n", 10, true},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        Rig rig = rig_of(NO_MAP, rows[i].fields);

        load(&rig, "a", 0);
        wait_ms(&rig, 0);
        answer_info(&rig, 0, rows[i].answers, rows[i].fields, "");

        load(&rig, "b", 0);
        wait_ms(&rig, rows[i].later_ms);

        T_TRUE(has_sent(&rig, "SET $1 b"));
        T_EQ(has_sent(&rig, "INFO"), rows[i].has_info);
        rig_free(&rig);
    }
}

/* A slot may move again while a job waits for its target. A slow INFO alone must not send the
 * job back, or a distant target would never get it. */
static void
test_a_stale_ask_is_not_followed(void)
{
    for (int is_stale = 0; is_stale <= 1; is_stale++) {
        Rig rig = rig_of(TWO_SHARDS, PRIMARY);

        wait_ms(&rig, 200);
        load(&rig, "b", 0);
        wait_ms(&rig, 0);
        wait_ms(&rig, 200);
        answer_info(&rig, 0, "-ASK 3300 :2\r\n", PRIMARY, "");
        T_REQUIRE(has_sent(&rig, "INFO") && !has_sent(&rig, "SET"));
        wait_ms(&rig, 300);
        if (is_stale) {
            rig.now.mono_ns += ORR_NS_PER_S; /* The host was suspended. */
        }
        answer_info(&rig, 1, "", PRIMARY, NO_SETTINGS);

        T_EQ(rig.requests, 1);
        T_EQ(has_sent(&rig, "ASKING"), !is_stale);
        rig_free(&rig);
    }
}

static const Test tests[] = {
    TEST(test_a_stale_ask_is_not_followed),
    TEST(test_info_is_left_out_only_where_it_is_safe),
    TEST(test_the_journal_has_only_own_keys),
    TEST(test_an_existing_key_is_not_written),
    TEST(test_each_delete_has_its_own_guard),
    TEST(test_old_room_does_not_count),
    TEST(test_shards_take_turns),
    TEST(test_a_slow_source_is_no_outage),
};

T_MAIN("warming", tests)
