/* Two keyspaces that share entries behave like two that do not. */
#include "check.h"
#include "keyspace_rig.h"

#include "data/keyspace_share.h"

#include <glib.h>

#define ROUNDS 20u
#define WRITES 3000u
#define KEYS 80u /* in one slot, so that buckets split */

/* The second keyspace has the trailer in front of the value. */
typedef struct Pair {
    OrrKeyspace *first;
    OrrKeyspace *second;
    GByteArray *expanded;
} Pair;

static OrrBytes
expand(void *context, OrrBytes trailer, OrrBytes value)
{
    GByteArray *bytes = g_byte_array_set_size(context, 0);

    g_byte_array_append(bytes, trailer.data, (guint)trailer.size);
    g_byte_array_append(bytes, value.data, (guint)value.size);
    return orr_bytes(bytes->data, bytes->len);
}

static Pair
pair_new(bool shares)
{
    Pair pair = {orr_keyspace_new(1), orr_keyspace_new(2), g_byte_array_new()};

    if (shares) {
        orr_keyspace_pair(pair.first, pair.second, expand, pair.expanded);
    }
    return pair;
}

/* Returns true if the entry is shared. */
static bool
store(const Pair *pair, OrrRecord record)
{
    if (orr_keyspace_share(pair->first, pair->second, &record)) {
        return true;
    }
    record.value = expand(pair->expanded, record.field, record.value);
    record.field = ORR_BYTES_EMPTY;
    T_EQ(apply(pair->second, record), ORR_OK);
    return false;
}

static void
hash_record(const OrrRecord *record, void *checksum)
{
    uint64_t numbers[] = {record->kind, record->version, (uint64_t)record->expire_ms,
                          record->field.size};

    g_checksum_update(checksum, (const guchar *)numbers, sizeof numbers);
    g_checksum_update(checksum, record->key.data, (gssize)record->key.size);
    g_checksum_update(checksum, record->value.data, (gssize)record->value.size);
}

static void
check_equal(const OrrKeyspace *one, const OrrKeyspace *other)
{
    g_autoptr(GChecksum) of_one = g_checksum_new(G_CHECKSUM_MD5);
    g_autoptr(GChecksum) of_other = g_checksum_new(G_CHECKSUM_MD5);
    OrrKeyspaceCursor cursors[] = {orr_keyspace_cursor(0, 0), orr_keyspace_cursor(0, 0)};

    (void)orr_keyspace_iterate(one, &cursors[0], SIZE_MAX, hash_record, of_one);
    (void)orr_keyspace_iterate(other, &cursors[1], SIZE_MAX, hash_record, of_other);
    T_STR_EQ(g_checksum_get_string(of_one), g_checksum_get_string(of_other));
    T_EQ(orr_keyspace_count(one), orr_keyspace_count(other));
    T_EQ(orr_keyspace_count_expiring(one), orr_keyspace_count_expiring(other));
    T_EQ(orr_keyspace_count_expiring_fields(one), orr_keyspace_count_expiring_fields(other));
    T_EQ(orr_keyspace_version(one), orr_keyspace_version(other));
}

/* One write to either keyspace, or to both. Returns true if it was shared. */
static bool
write_any(const Pair *pair, OrrRng rng)
{
    static const size_t SIZES[] = {0, 16, 20, 470, 490, 600, 70000};
    static uint8_t text[70100];
    g_autofree char *key = g_strdup_printf("..key%u", (unsigned)orr_rng_below(&rng, KEYS));
    OrrRecord shown = {.kind = ORR_RECORD_STRING,
                       .version =
                           orr_keyspace_version(pair->first) + 1 + orr_rng_below(&rng, 999),
                       .expire_ms = (int64_t)orr_rng_below(&rng, 2) * 5000,
                       .key = orr_bytes_of_string(key + 2),
                       .value = orr_bytes(text + orr_rng_below(&rng, 2),
                                          SIZES[orr_rng_below(&rng, G_N_ELEMENTS(SIZES))])};
    OrrRecord stored = {.kind = ORR_RECORD_STRING,
                        .version =
                            orr_keyspace_version(pair->second) + 1 + orr_rng_below(&rng, 999),
                        .key = orr_bytes_of_string(key),
                        .field = orr_bytes(text, 1 + orr_rng_below(&rng, 40)),
                        .value = shown.value};
    uint64_t choice = orr_rng_below(&rng, 200);

    text[1] = 1; /* so the two values of a size differ */
    if (choice < 2) {
        (void)orr_keyspace_drop_slot(choice == 0 ? pair->first : pair->second, 0);
    } else if (choice < 20) {
        stored.kind = ORR_RECORD_DELETE;
        T_EQ(apply(pair->second, stored), ORR_OK);
    } else if (choice < 80) {
        static const OrrRecordKind KINDS[] = {ORR_RECORD_STRING, ORR_RECORD_DELETE,
                                              ORR_RECORD_EXPIRE, ORR_RECORD_HASH_FIELD};

        shown.kind = KINDS[choice % G_N_ELEMENTS(KINDS)];
        (void)apply(pair->first, shown);
    } else {
        if (choice >= 100) {
            T_EQ(apply(pair->first, shown), ORR_OK);
        }
        return store(pair, stored);
    }
    return false;
}

static size_t
used_when_empty(OrrKeyspace *keyspace)
{
    (void)orr_keyspace_drop_all(keyspace);
    (void)orr_keyspace_step(keyspace, SIZE_MAX);
    return orr_keyspace_used(keyspace);
}

/* No write to one keyspace shows in the other, and each outlives the other without a leak. */
static void
test_sharing_does_not_show(void)
{
    OrrRng rng = orr_rng_new(t_seed(5));

    for (unsigned round = 0; round < ROUNDS && CU_get_number_of_failures() == 0; round++) {
        Pair shared = pair_new(true);
        Pair apart = pair_new(false);
        bool first_stays = round % 2 == 0;
        OrrKeyspace *stays = first_stays ? shared.first : shared.second;
        OrrKeyspace *model = first_stays ? apart.first : apart.second;
        unsigned count = 0;

        for (unsigned i = 0; i < WRITES; i++) {
            OrrRng both = orr_rng_new(orr_rng_next(&rng));

            count += write_any(&shared, both);
            T_TRUE(!write_any(&apart, both));
            if (i % 300 == 0) {
                check_equal(shared.first, apart.first);
                check_equal(shared.second, apart.second);
            }
        }
        T_TRUE(count > WRITES / 4);

        while (orr_keyspace_free_some(first_stays ? shared.second : shared.first)) {
        }
        check_equal(stays, model);
        T_EQ(used_when_empty(stays), used_when_empty(model));
        orr_keyspace_free(stays);
        orr_keyspace_free(apart.first);
        orr_keyspace_free(apart.second);
        g_byte_array_unref(shared.expanded);
        g_byte_array_unref(apart.expanded);
    }
}

static const Test TESTS[] = {
    TEST(test_sharing_does_not_show),
};

T_MAIN("keyspace_share", TESTS)
