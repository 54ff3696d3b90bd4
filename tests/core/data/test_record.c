#include "check.h"

#include <orrery/orrery.h>

#include "data/crc32c.h"
#include "data/group_parts.h"
#include "wire/bytes.h"

#include <stdlib.h>

static OrrRecord
sample(void)
{
    OrrRecord record = {
        .kind = ORR_RECORD_HASH_FIELD,
        .version = UINT64_C(0x0000070000000009),
        .wall_ms = 1700000000000,
        .expire_ms = 1800000000000,
        .key = orr_bytes_of_string("users"),
        .field = orr_bytes_of_string("alice"),
        .value = orr_bytes_of_string("in wonderland"),
    };
    return record;
}

static bool
records_equal(const OrrRecord *a, const OrrRecord *b)
{
    return a->kind == b->kind && a->version == b->version && a->wall_ms == b->wall_ms &&
           a->expire_ms == b->expire_ms && orr_bytes_equal(a->key, b->key) &&
           orr_bytes_equal(a->field, b->field) && orr_bytes_equal(a->value, b->value);
}

/* The checksum is the one that the iSCSI standard gives examples of (RFC 3720, B.4), and all
 * ways of computing it agree at every length and when it is continued. */
static void
test_checksum_is_castagnoli(void)
{
    uint8_t zeros[32] = {0};
    uint8_t mixed[2000]; /* longer than what is computed in thirds at once */
    OrrRng rng = orr_rng_new(3);

    T_EQ(orr_crc32c(0, orr_bytes_of_string("123456789")), 0xe3069283);
    T_EQ(orr_crc32c(0, orr_bytes(zeros, 32)), 0x8a9136aa);
    for (size_t i = 0; i < sizeof mixed; i++) {
        mixed[i] = (uint8_t)orr_rng_next(&rng);
    }
    for (size_t size = 0; size <= sizeof mixed; size++) {
        uint32_t whole = orr_crc32c_bytewise(0, mixed, size);
        uint32_t half = orr_crc32c(0, orr_bytes(mixed, size / 2));

        T_EQ(orr_crc32c(0, orr_bytes(mixed, size)), whole);
        T_EQ(orr_crc32c(half, orr_bytes(mixed + size / 2, size - size / 2)), whole);
#if CRC32C_HAS_SSE42
        if (__builtin_cpu_supports("sse4.2")) { /* for processors that have no more */
            T_EQ(orr_crc32c_sse42(0, mixed, size), whole);
        }
        if (__builtin_cpu_supports("sse4.2") && __builtin_cpu_supports("pclmul")) {
            T_EQ(orr_crc32c_pclmul(0, mixed, size), whole);
        }
#endif
    }
}

/* The layout on disk is the documented one, byte by byte, and never changes by accident. */
static void
test_layout_is_the_documented_one(void)
{
    static const uint8_t EXPECTED[] = {
        41 + 23, 0,    0,    0,    0,    0,   0,   0,             /* size, checksum */
        9,       0,    0,    0,    0,    7,   0,   0,             /* version */
        2,                                                        /* kind */
        0,       0x68, 0xe5, 0xcf, 0x8b, 1,   0,   0,             /* wall ms */
        0,       0x50, 0x5c, 0x18, 0xa3, 1,   0,   0,             /* expire ms */
        5,       0,    0,    0,    'u',  's', 'e', 'r', 's',      /* key */
        5,       0,    0,    0,    'a',  'l', 'i', 'c', 'e',      /* field */
        13,      0,    0,    0,    'i',  'n', ' ', 'w', 'o', 'n', /* value */
        'd',     'e',  'r',  'l',  'a',  'n', 'd',
    };
    OrrRecord record = sample();
    uint8_t buffer[128];
    size_t size = orr_record_encode(&record, buffer);

    T_EQ(size, sizeof EXPECTED);
    T_EQ(size, orr_record_size(&record));
    T_EQ(memcmp(buffer, EXPECTED, 4), 0);
    T_EQ(memcmp(buffer + 8, EXPECTED + 8, sizeof EXPECTED - 8), 0);
}

/* What was written is read again; with any byte missing it waits, with any bit changed it is
 * refused. */
static void
test_damage_is_noticed(void)
{
    OrrRecord record = sample();
    OrrRecord read = {.slot = 7};
    uint8_t buffer[128];
    size_t used = 0;
    size_t size = orr_record_encode(&record, buffer);

    T_EQ(orr_record_decode(orr_bytes(buffer, sizeof buffer), &read, &used), ORR_OK);
    T_EQ(used, size);
    T_TRUE(records_equal(&read, &record));
    for (size_t cut = 0; cut < size; cut++) {
        T_EQ(orr_record_decode(orr_bytes(buffer, cut), &read, &used), ORR_AGAIN);
    }
    for (size_t bit = 0; bit < size * 8; bit++) {
        buffer[bit / 8] ^= (uint8_t)(1u << bit % 8);
        T_TRUE(orr_record_decode(orr_bytes(buffer, size), &read, &used) != ORR_OK);
        buffer[bit / 8] ^= (uint8_t)(1u << bit % 8);
    }
}

/* A record with a right checksum but parts that its kind does not have is refused. */
static void
test_wrong_parts_are_refused(void)
{
    OrrRecord record = sample();
    OrrRecord read;
    uint8_t buffer[128];
    size_t used;
    static const OrrRecordKind WRONG[] = {
        ORR_RECORD_STRING, ORR_RECORD_DELETE, ORR_RECORD_DELETE_FIELD, ORR_RECORD_EXPIRE,
        ORR_RECORD_FLUSH,  (OrrRecordKind)0,  (OrrRecordKind)99};

    for (size_t i = 0; i < sizeof WRONG / sizeof WRONG[0]; i++) {
        record.kind = WRONG[i];
        size_t size = orr_record_encode(&record, buffer);

        T_EQ(orr_record_decode(orr_bytes(buffer, size), &read, &used), ORR_MALFORMED);
    }
}

/* A group holds whole records, at least one, and no other group; whoever reads on gets its
 * records one by one. */
static void
test_groups_hold_whole_records(void)
{
    OrrRecord one = {.kind = ORR_RECORD_DELETE, .version = 7, .key = orr_bytes_of_string("k")};
    uint8_t text[512];
    uint8_t outer[1024];
    size_t size = orr_record_encode(&one, text);
    size_t grouped;
    size_t used;
    OrrRecord read;
    OrrBytes rest;

    size += orr_record_encode(&one, text + size);
    grouped = orr_group_encode(orr_bytes(text, size), 7, 9, outer);
    T_EQ(grouped, orr_group_size(size));
    T_EQ(orr_record_decode(orr_bytes(outer, grouped), &read, &used), ORR_OK);
    T_EQ(read.kind, ORR_RECORD_GROUP);
    T_EQ(read.version, 7);
    T_EQ(used, grouped);
    rest = orr_bytes(outer, grouped);
    for (int i = 0; i < 2; i++) {
        T_EQ(orr_record_next(&rest, &read), ORR_OK);
        T_EQ(read.kind, ORR_RECORD_DELETE);
    }
    T_EQ(orr_record_next(&rest, &read), ORR_NOT_FOUND);

    grouped = orr_group_encode(orr_bytes(text, size - 1), 7, 9, outer); /* half a record */
    T_EQ(orr_record_decode(orr_bytes(outer, grouped), &read, &used), ORR_MALFORMED);
    grouped = orr_group_encode(ORR_BYTES_EMPTY, 7, 9, outer);
    T_EQ(orr_record_decode(orr_bytes(outer, grouped), &read, &used), ORR_MALFORMED);
    grouped = orr_group_encode(orr_bytes(text, size), 7, 9, outer);
    memcpy(text, outer, grouped);
    grouped = orr_group_encode(orr_bytes(text, grouped), 7, 9, outer); /* a group in a group */
    T_EQ(orr_record_decode(orr_bytes(outer, grouped), &read, &used), ORR_MALFORMED);
}

/* A replica of 0.2.0 may take over with the first part of a command, and write on. */
static void
test_a_plain_record_ends_an_unfinished_command(void)
{
    OrrRecord one = {.kind = ORR_RECORD_DELETE, .version = 7, .key = orr_bytes_of_string("k")};
    uint8_t plain[128];
    uint8_t group[256];
    OrrBytes record = orr_bytes(plain, orr_record_encode(&one, plain));
    OrrBytes first = orr_bytes(group, orr_group_encode_part(record, 7, 9, true, group));
    OrrGroupParts parts = {0};
    uint8_t *memory = NULL;

    T_EQ(orr_group_parts_add(&parts, first, &memory).size, 0);
    T_EQ(orr_group_parts_add(&parts, record, &memory).size, first.size + record.size);
    free(memory);
}

/* The extension of a record follows the bytes of format 1, in the documented layout; without
 * it, a record is what it always was. */
static void
test_extras_are_behind_the_rest(void)
{
    static const uint8_t EXPECTED[] = {1, 2, 8, 7, 2, 1, 5};
    OrrRecord record = sample();
    OrrRecord read;
    uint8_t plain[128];
    uint8_t buffer[256];
    size_t plain_size = orr_record_encode(&record, plain);
    size_t size;
    size_t used;

    T_FALSE(orr_record_has_extras(&record));
    record.expire_version = 0x0708;
    record.field_expire_ms = 5;
    T_TRUE(orr_record_has_extras(&record));
    size = orr_record_encode(&record, buffer);
    T_EQ(size, plain_size + sizeof EXPECTED);
    T_EQ(size, orr_record_size(&record));
    T_EQ(buffer[16], 0x40 | ORR_RECORD_HASH_FIELD);
    T_EQ(memcmp(buffer + plain_size, EXPECTED, sizeof EXPECTED), 0);
    T_EQ(orr_record_decode(orr_bytes(buffer, size), &read, &used), ORR_OK);
    T_TRUE(records_equal(&read, &record));
    T_EQ(read.expire_version, 0x0708);
    T_EQ(read.field_expire_ms, 5);
}

/* The stamps of a write and of the one that it replaced come back as they were; and their
 * version numbers are in the order of the clock. */
static void
test_stamps_are_kept(void)
{
    OrrStamp stamp = {.wall_ms = 1700000000000, .logical = 3, .incarnation = 9};
    OrrStamp replaced = {.wall_ms = 1600000000000, .logical = ORR_HLC_LOGICAL_MAX};
    OrrStamp read[2];
    OrrRecord record = sample();
    OrrRecord decoded;
    uint8_t room[ORR_STAMPS_SIZE_MAX];
    uint8_t buffer[256];
    size_t used;

    stamp.node = orr_id_of_name(orr_bytes_of_string("a"));
    replaced.node = orr_id_of_name(orr_bytes_of_string("b"));
    for (unsigned with = 0; with < 2; with++) {
        record.stamps = orr_record_stamps(&stamp, with == 1 ? &replaced : NULL, room);
        (void)orr_record_encode(&record, buffer);
        T_EQ(orr_record_decode(orr_bytes(buffer, sizeof buffer), &decoded, &used), ORR_OK);
        T_EQ(used, orr_record_size(&record));
        T_TRUE(orr_record_read_stamps(&decoded, &read[0], &read[1]));
        T_EQ(orr_stamp_compare(&read[0], &stamp), 0);
        T_TRUE(with == 1 ? orr_stamp_compare(&read[1], &replaced) == 0
                         : orr_stamp_is_none(&read[1]));
    }
    record = sample();
    T_FALSE(orr_record_read_stamps(&record, &read[0], &read[1]));
    T_TRUE(orr_version_of_stamp(&stamp) > orr_version_of_stamp(&replaced));
    replaced.wall_ms = stamp.wall_ms - 1;
    T_TRUE(orr_version_of_stamp(&stamp) > orr_version_of_stamp(&replaced));
    replaced = stamp;
    replaced.logical--;
    T_TRUE(orr_version_of_stamp(&stamp) > orr_version_of_stamp(&replaced));
}

/* Seals a record of which one byte behind the value was changed. */
static OrrStatus
decode_with(uint8_t *buffer, size_t size, size_t at, uint8_t byte)
{
    OrrRecord read;
    size_t used;
    uint8_t kept = buffer[at];
    OrrStatus status;

    buffer[at] = byte;
    orr_store_u32(buffer + 4, orr_crc32c(0, orr_bytes(buffer + 8, size - 8)));
    status = orr_record_decode(orr_bytes(buffer, size), &read, &used);
    buffer[at] = kept;
    return status;
}

/* An extra that this release does not know is refused, unless its tag says that it may be
 * ignored; so is one that does not fit the record. */
static void
test_unknown_extras(void)
{
    OrrRecord record = sample();
    uint8_t buffer[256];
    size_t tag = orr_record_size(&record);
    size_t size;

    record.field_expire_ms = 5;
    size = orr_record_encode(&record, buffer);
    T_EQ(decode_with(buffer, size, tag, 2), ORR_OK);
    T_EQ(decode_with(buffer, size, tag, 1), ORR_OK);
    T_EQ(decode_with(buffer, size, tag, 4), ORR_MALFORMED); /* reserved for compression */
    T_EQ(decode_with(buffer, size, tag, 127), ORR_MALFORMED);
    T_EQ(decode_with(buffer, size, tag, 128), ORR_OK);
    T_EQ(decode_with(buffer, size, tag + 1, 0), ORR_MALFORMED);
    T_EQ(decode_with(buffer, size, tag + 1, 2), ORR_MALFORMED);
    T_EQ(decode_with(buffer, size, 16, ORR_RECORD_HASH_FIELD), ORR_MALFORMED);
    T_EQ(decode_with(buffer, size, 16, 0x40 | ORR_RECORD_OVERWRITE), ORR_MALFORMED);
}

static const Test TESTS[] = {
    TEST(test_a_plain_record_ends_an_unfinished_command),
    TEST(test_checksum_is_castagnoli),
    TEST(test_layout_is_the_documented_one),
    TEST(test_damage_is_noticed),
    TEST(test_wrong_parts_are_refused),
    TEST(test_groups_hold_whole_records),
    TEST(test_extras_are_behind_the_rest),
    TEST(test_stamps_are_kept),
    TEST(test_unknown_extras),
};

T_MAIN("record", TESTS)
