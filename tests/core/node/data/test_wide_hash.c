/* Commands that need only a few fields of a large hash do not read all of them. */
#include "box.h"
#include "check.h"

#include "data/keyspace_private.h"
#include "node/internal.h"

#define FIELDS 5000

static Box *
fill_hash(Box *box)
{
    g_autoptr(GString) line = g_string_new("HSET h");

    box_boot_all(box);
    box_run(box, 6 * ORR_NS_PER_S);
    for (int i = 0; i < FIELDS; i++) {
        g_string_append_printf(line, " f%d 1", i);
    }
    T_STR_EQ(box_command(box, 0, line->str), ":5000\r\n");
    return box;
}

static Box *
box_with_hash(void)
{
    OrrSettings settings = orr_settings_default();

    return fill_hash(box_new(1, 0, &settings));
}

/* A field is made to look older than its key, so that a walk would remove it. It survives a new
 * expiry of the key. */
static void
test_expire_reads_no_field(void)
{
    OrrKeyspace *keyspace = orr_keyspace_new(1);
    OrrRecord record = {
        .kind = ORR_RECORD_STRING, .key = orr_bytes_of_string("h"), .version = 2};
    OrrValue value;
    OrrSpot spot;
    OrrHash hash;
    int name = 0;

    T_EQ(orr_keyspace_apply(keyspace, &record), ORR_OK);
    record.kind = ORR_RECORD_HASH_FIELD;
    record.field = orr_bytes(&name, sizeof name);
    for (name = 0; name < FIELDS; name++) {
        record.version++;
        (void)orr_keyspace_apply(keyspace, &record);
    }
    name = 0;
    hash = orr_hash_read(orr_cell_find(keyspace, 0, record.key).entry);
    orr_table_find(&keyspace->store, &hash.table, record.field,
                   orr_store_hash(&keyspace->store, record.field), &spot)
        ->version = 1;

    record = (OrrRecord){.kind = ORR_RECORD_EXPIRE,
                         .key = record.key,
                         .version = record.version + 1,
                         .expire_ms = 99};
    T_EQ(orr_keyspace_apply(keyspace, &record), ORR_OK);

    T_EQ(orr_keyspace_get(keyspace, 0, record.key, 1, &value), ORR_OK);
    T_EQ(value.field_count, FIELDS);
    T_EQ(value.expire_ms, 99);
    orr_keyspace_free(keyspace);
}

/* HRANDFIELD gives different fields, and draws far fewer numbers than the hash has fields. */
static void
test_random_fields_are_drawn(void)
{
    Box *box = box_with_hash();
    OrrRng *rng = &box->nodes[0].node->context.rng;
    OrrRng before = *rng;
    g_auto(GStrv) lines = g_strsplit(box_command(box, 0, "HRANDFIELD h 200"), "\r\n", -1);
    g_autoptr(GHashTable) names = g_hash_table_new(g_str_hash, g_str_equal);
    uint64_t next = orr_rng_next(rng);
    int draws = 0;

    while (draws < FIELDS && orr_rng_next(&before) != next) {
        draws++;
    }
    for (char **line = lines; *line != NULL; line++) {
        if (**line == 'f') {
            T_TRUE(g_hash_table_add(names, *line));
        }
    }

    T_EQ(g_hash_table_size(names), 200);
    T_TRUE(draws < FIELDS * 3 / 4);
    box_free(box);
}

static int64_t
number(Box *box, const char *line)
{
    return g_ascii_strtoll(box_command(box, 0, line) + 1, NULL, 10);
}

/* MEMORY USAGE estimates from some fields. With SAMPLES 0 it reads all. */
static void
test_memory_is_estimated(void)
{
    Box *box = box_with_hash();
    int64_t even = number(box, "MEMORY USAGE h SAMPLES 0");
    g_autofree char *line = g_strdup_printf("HSET h f1 %020000d", 1);

    T_TRUE(ABS(number(box, "MEMORY USAGE h") - even) < even / 10);
    (void)box_command(box, 0, line);

    T_TRUE(number(box, "MEMORY USAGE h SAMPLES 0") > even + 19000);
    T_TRUE(number(box, "MEMORY USAGE h") != number(box, "MEMORY USAGE h SAMPLES 0"));
    box_free(box);
}

/* The fields of an evicted hash are freed later. Their memory costs no other key its place. */
static void
test_an_evicted_hash_makes_room(void)
{
    for (int is_lww = 0; is_lww < 2; is_lww++) {
        OrrSettings settings = orr_settings_default();
        Box *box;

        settings.replication = is_lww ? ORR_REPLICATION_LWW : ORR_REPLICATION_ASYNC;
        settings.maxmemory_policy = ORR_EVICTION_VOLATILE_TTL;
        settings.maxmemory_samples = 64;
        box = fill_hash(box_new(1, 0, &settings));
        T_EQ(number(box, "EXPIRE h 1000"), 1);
        for (int i = 0; i < 10; i++) {
            g_autofree char *line = g_strdup_printf("SET {h}%d v EX 9000", i);

            T_STR_EQ(box_command(box, 0, line), "+OK\r\n");
        }

        box->nodes[0].node->config.settings.maxmemory =
            orr_node_data_used(box->nodes[0].node) - 100000;
        T_STR_EQ(box_command(box, 0, "SET {h}new v"), "+OK\r\n");
        box_run(box, ORR_NS_PER_S);

        T_EQ(number(box, "EXISTS h"), 0);
        T_EQ(number(box, "DBSIZE"), 11);
        box_free(box);
    }
}

/* Adds the fields of one HSCAN to `names`, and returns the next cursor. */
static uint64_t
scan_replica(Box *box, uint64_t cursor, GHashTable *names)
{
    g_autofree char *line =
        g_strdup_printf("READONLY\r\nHSCAN h %" G_GUINT64_FORMAT " COUNT 2000", cursor);
    g_auto(GStrv) lines = NULL;

    lines = g_strsplit(box_command(box, 1, line), "\r\n", -1);
    T_REQUIRE(g_strv_length(lines) > 4);
    for (char **name = lines; *name != NULL; name++) {
        if (**name == 'f') {
            g_hash_table_add(names, g_strdup(*name));
        }
    }
    return g_ascii_strtoull(lines[3], NULL, 10);
}

static void
test_a_cursor_survives_a_full_copy(void)
{
    g_autoptr(GHashTable) names = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autofree char *line = g_strdup_printf("SET {h}big %060000d", 1);
    OrrSettings settings = orr_settings_default();
    const OrrKeyspace *before;
    uint64_t cursor;
    Box *box;

    settings.backlog_size = 16384;
    box = fill_hash(box_new(1, 1, &settings));
    box_run(box, ORR_NS_PER_S);
    cursor = scan_replica(box, 0, names);
    before = box->nodes[1].node->keyspace;

    box_cut(box, 0, 1, true);
    box_run(box, 8 * ORR_NS_PER_S);
    for (int i = 0; i < 3; i++) {
        T_STR_EQ(box_command(box, 0, line), "+OK\r\n");
    }
    box_heal(box);
    box_run(box, 5 * ORR_NS_PER_S);
    T_TRUE(box->nodes[1].node->keyspace != before);
    while (cursor != 0) {
        cursor = scan_replica(box, cursor, names);
    }

    T_EQ(g_hash_table_size(names), FIELDS);
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_an_evicted_hash_makes_room), TEST(test_a_cursor_survives_a_full_copy),
    TEST(test_expire_reads_no_field),      TEST(test_random_fields_are_drawn),
    TEST(test_memory_is_estimated),
};

T_MAIN("wide_hash", TESTS)
