/* Records in any order, and several times, lead to the same keyspace: record.h, "Order". */
#include "check.h"
#include "keyspace_rig.h"

#include "wire/bytes.h"

#include <glib.h>

#define ROUNDS 1500u
#define UNITS_MAX 14u
#define RECORDS_MAX 4u /* of one unit */
#define VERSIONS 9u    /* few, so that many are equal */

/* Records that are applied one after the other: a group, or pieces and the record that names
 * them. */
typedef struct Unit {
    OrrRecord records[RECORDS_MAX];
    size_t count;
    bool group;
    bool chained; /* about the key that is written in parts: these keep their order */
} Unit;

static const char *const KEYS[] = {"{t}a", "{t}b", "c"};
static const char *const FIELDS[] = {"f", "g", "h"};
#define TEXT50 "a value that makes a table of fields of small hash"
#define TEXT200 TEXT50 TEXT50 TEXT50 TEXT50
static const char *const VALUES[] = {"", "x", "xy", "z", TEXT200 TEXT50};
#define PARTLY_WRITTEN "{o}parts"
#define ANY_OF(list, rng) ((list)[orr_rng_below((rng), G_N_ELEMENTS(list))])

static int64_t
any_expiry(OrrRng *rng)
{
    return orr_rng_below(rng, 2) == 0 ? ORR_EXPIRE_NEVER : 1 + (int64_t)orr_rng_below(rng, 3);
}

static OrrRecord
any_field(OrrRng *rng, const char *key, OrrVersion version)
{
    OrrRecord record = field_record(key, ANY_OF(FIELDS, rng), ANY_OF(VALUES, rng), version);

    record.expire_ms = any_expiry(rng);
    record.field_expire_ms = any_expiry(rng);
    record.expire_version = orr_rng_below(rng, 2) * (1 + orr_rng_below(rng, version));
    return record;
}

static OrrRecord
any_flush(OrrRng *rng, const char *key, OrrVersion version)
{
    static uint8_t ranges[G_N_ELEMENTS(KEYS)][4];
    size_t place = orr_rng_below(rng, G_N_ELEMENTS(KEYS));
    uint16_t slot = orr_slot_of_key(orr_bytes_of_string(KEYS[place]));

    (void)key;
    orr_store_u16(ranges[place], slot);
    orr_store_u16(ranges[place] + 2, slot);
    return (OrrRecord){.kind = ORR_RECORD_FLUSH,
                       .version = version,
                       .value = orr_bytes(ranges[place], sizeof ranges[place])};
}

static OrrRecord
any_record(OrrRng *rng)
{
    const char *key = ANY_OF(KEYS, rng);
    OrrVersion version = 1 + orr_rng_below(rng, VERSIONS);
    OrrRecord record = string_record(key, ANY_OF(VALUES, rng), version);

    switch (orr_rng_below(rng, 12)) {
    case 0:
    case 1:
        record.expire_ms = any_expiry(rng);
        return record;
    case 2:
        return key_record(ORR_RECORD_DELETE, key, version);
    case 3:
    case 4:
        record = key_record(ORR_RECORD_EXPIRE, key, version);
        record.expire_ms = any_expiry(rng);
        return record;
    case 5:
        return field_record(key, ANY_OF(FIELDS, rng), NULL, version);
    case 6:
    case 7:
        record = field_record(key, ANY_OF(FIELDS, rng), NULL, version);
        record.kind = ORR_RECORD_EXPIRE_FIELD;
        record.field_expire_ms = any_expiry(rng);
        return record;
    case 8:
        return any_flush(rng, key, version);
    default:
        return any_field(rng, key, version);
    }
}

/* A string in two pieces; its number is that of the unit. */
static void
make_large(Unit *unit, OrrRng *rng, uint64_t number)
{
    static const char TEXT[] = "large";

    unit->records[2] = string_record(ANY_OF(KEYS, rng), TEXT, 1 + orr_rng_below(rng, VERSIONS));
    for (size_t i = 0; i < 2; i++) {
        unit->records[i] = (OrrRecord){.kind = ORR_RECORD_PIECE,
                                       .version = 1,
                                       .number = number,
                                       .offset = 2 * i,
                                       .value = orr_bytes(TEXT + 2 * i, i == 0 ? 2 : 3)};
    }
    unit->records[2].number = number;
    unit->records[2].value.data = NULL;
    unit->count = 3;
}

static void
make_chained(Unit *unit, OrrRng *rng, OrrVersion version)
{
    OrrRecord *record = &unit->records[0];

    unit->count = 1;
    unit->chained = true;
    *record = string_record(PARTLY_WRITTEN, ANY_OF(VALUES, rng), version);
    record->expire_ms = any_expiry(rng);
    if (orr_rng_below(rng, 2) == 0) {
        record->kind = ORR_RECORD_OVERWRITE;
        record->expire_ms = ORR_EXPIRE_NEVER;
        record->offset = orr_rng_below(rng, 4);
        record->fresh = version == 1;
    } else if (orr_rng_below(rng, 2) == 0) {
        *record = key_record(ORR_RECORD_EXPIRE, PARTLY_WRITTEN, version);
        record->expire_ms = any_expiry(rng);
    }
}

static void
make_unit(Unit *unit, OrrRng *rng, uint64_t number)
{
    uint64_t what = orr_rng_below(rng, 12);

    *unit = (Unit){.count = 1};
    if (what == 0) {
        make_large(unit, rng, number);
    } else if (what <= 2) {
        make_chained(unit, rng, number);
    } else {
        unit->group = what == 3;
        unit->count = unit->group ? 1 + orr_rng_below(rng, RECORDS_MAX) : 1;
        for (size_t i = 0; i < unit->count; i++) {
            unit->records[i] = any_record(rng);
        }
    }
}

static void
apply_encoded(OrrKeyspace *keyspace, OrrBytes rest)
{
    OrrRecord record;

    while (orr_record_next(&rest, &record) == ORR_OK) {
        orr_record_set_slot(&record, ORR_HASH_SLOT_BY_KEY);
        T_TRUE(orr_keyspace_apply(keyspace, &record) != ORR_INVALID);
    }
    T_EQ(rest.size, 0);
}

/* As they come from a log or a stream. */
static void
apply_unit(OrrKeyspace *keyspace, const Unit *unit)
{
    uint8_t text[4096];
    size_t head = unit->group ? orr_group_size(0) : 0;
    size_t size = head;

    for (size_t i = 0; i < unit->count; i++) {
        size += orr_record_encode(&unit->records[i], text + size);
    }
    if (unit->group) {
        size = orr_group_encode(orr_bytes(text + head, size - head), 1, 0, text);
    }
    apply_encoded(keyspace, orr_bytes(text, size));
}

static void
add_line(const OrrRecord *record, void *context)
{
    GPtrArray *lines = context;
    g_autofree uint8_t *text = g_malloc(orr_record_size(record));
    size_t size = orr_record_encode(record, text);
    GString *line = g_string_new(NULL);

    for (size_t i = 8; i < size; i++) {
        g_string_append_printf(line, "%02x", text[i]);
    }
    g_ptr_array_add(lines, g_string_free(line, false));
}

static gint
compare_lines(gconstpointer a, gconstpointer b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

/* Everything that the keyspace knows, deletions and all versions included. */
static char *
describe(const OrrKeyspace *keyspace)
{
    g_autoptr(GPtrArray) lines = g_ptr_array_new_with_free_func(g_free);
    OrrKeyspaceCursor cursor = orr_keyspace_cursor(0, ORR_KEYSPACE_SLOTS - 1);

    cursor.with_deleted = true;
    while (orr_keyspace_iterate(keyspace, &cursor, 100, add_line, lines) > 0) {
    }
    g_ptr_array_sort(lines, compare_lines);
    g_ptr_array_add(lines, NULL);
    return g_strjoinv("\n", (char **)lines->pdata);
}

/* Another order of 0 to count - 1, in which chained units keep theirs. */
static void
shuffle(size_t *order, const Unit *units, size_t count, OrrRng *rng)
{
    size_t chained = 0;

    for (size_t i = 0; i < count; i++) {
        order[i] = i;
    }
    for (size_t i = count; i > 1; i--) {
        size_t other = orr_rng_below(rng, i);
        size_t kept = order[i - 1];

        order[i - 1] = order[other];
        order[other] = kept;
    }
    for (size_t i = 0; i < count; i++) {
        if (units[order[i]].chained) {
            while (!units[chained].chained) {
                chained++;
            }
            order[i] = chained++;
        }
    }
}

static void
copy_record(const OrrRecord *record, void *context)
{
    OrrRecord copy = *record;

    (void)orr_keyspace_apply(context, &copy);
}

/* An iteration produces the whole state, whatever comes later. */
static void
check_copy(const OrrKeyspace *keyspace, const char *expected)
{
    OrrKeyspace *copy = orr_keyspace_new(3);
    OrrKeyspaceCursor cursor = orr_keyspace_cursor(0, ORR_KEYSPACE_SLOTS - 1);
    g_autofree char *description = NULL;

    orr_keyspace_keep_deleted(copy, true);
    cursor.with_deleted = true;
    while (orr_keyspace_iterate(keyspace, &cursor, 3, copy_record, copy) > 0) {
    }
    description = describe(copy);
    T_STR_EQ(description, expected);
    T_TRUE(orr_keyspace_digest(keyspace) == orr_keyspace_digest(copy));
    T_EQ(orr_keyspace_count(keyspace), orr_keyspace_count(copy));
    T_EQ(orr_keyspace_count_deleted(keyspace), orr_keyspace_count_deleted(copy));
    orr_keyspace_free(copy);
}

static void
check_orders(OrrRng *rng)
{
    Unit units[UNITS_MAX];
    size_t count = 2 + orr_rng_below(rng, UNITS_MAX - 1);
    g_autofree char *expected = NULL;

    for (size_t i = 0; i < count; i++) {
        make_unit(&units[i], rng, i + 1);
    }
    for (unsigned way = 0; way < 4; way++) {
        OrrKeyspace *keyspace = orr_keyspace_new(way % 2);
        g_autofree char *description = NULL;
        size_t order[UNITS_MAX];

        orr_keyspace_keep_deleted(keyspace, true);
        shuffle(order, units, count, rng);
        for (size_t i = 0; i < count; i++) {
            apply_unit(keyspace, &units[order[i]]);
            if (orr_rng_below(rng, 3) == 0) { /* one of them once more */
                apply_unit(keyspace, &units[order[orr_rng_below(rng, i + 1)]]);
            }
        }
        description = describe(keyspace);
        if (expected == NULL) {
            expected = g_steal_pointer(&description);
            check_copy(keyspace, expected);
        } else {
            T_STR_EQ(description, expected);
        }
        T_EQ(orr_keyspace_purge_deleted(keyspace, UINT64_MAX, 0, SIZE_MAX), 0);
        T_EQ(orr_keyspace_count_deleted(keyspace), 0);
        orr_keyspace_free(keyspace);
    }
}

/* All kinds of records, in any order and some of them twice, come to the same end. */
static void
test_order_does_not_matter(void)
{
    OrrRng rng = orr_rng_new(t_seed(13));

    for (unsigned round = 0; round < ROUNDS && CU_get_number_of_failures() < 3; round++) {
        check_orders(&rng);
    }
}

static const Test TESTS[] = {
    TEST(test_order_does_not_matter),
};

T_MAIN("keyspace_order", TESTS)
