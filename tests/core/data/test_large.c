/* Large values as data: in records, in a keyspace, in files, cut at every place. */
#include "check.h"
#include "data/keyspace_replay.h"
#include "keyspace_rig.h"

#include <glib.h>

#define PIECE 16u

static char *
text_of(size_t size, char first)
{
    char *text = g_malloc(size + 1);

    for (size_t i = 0; i < size; i++) {
        text[i] = (char)((size_t)first + i % 23);
    }
    text[size] = '\0';
    return text;
}

static OrrRecord
piece_record(uint64_t number, const char *text, size_t offset, size_t size)
{
    return (OrrRecord){.kind = ORR_RECORD_PIECE,
                       .version = number,
                       .number = number,
                       .offset = offset,
                       .value = orr_bytes((const uint8_t *)text + offset, size)};
}

/* The record that names a value which went ahead. */
static OrrRecord
naming(OrrRecord record, uint64_t number)
{
    record.number = number;
    record.value.data = NULL;
    return record;
}

static OrrStatus
bring(OrrKeyspace *keyspace, uint64_t number, const char *text)
{
    size_t size = strlen(text);
    OrrStatus status = ORR_OK;

    for (size_t at = 0; at < size && status == ORR_OK; at += PIECE) {
        status = apply(keyspace, piece_record(number, text, at, MIN(size - at, PIECE)));
    }
    return status;
}

static bool
holds(const OrrKeyspace *keyspace, const char *key, const char *text)
{
    OrrBytes name = orr_bytes_of_string(key);
    OrrValue value;

    return orr_keyspace_get(keyspace, orr_slot_of_key(name), name, ORR_ANY_TIME, &value) ==
               ORR_OK &&
           orr_bytes_equal(value.value, orr_bytes_of_string(text));
}

/* What is written is read again, numbers and all, and a changed bit is noticed. */
static void
test_numbers_are_kept_in_records(void)
{
    OrrRecord records[4] = {
        piece_record(7, "0123456789", 3, 5), naming(string_record("k", "0123456789", 9), 7),
        naming(field_record("k", "f", "0123456789", 9), 7), string_record("k", "part", 9)};

    records[3].kind = ORR_RECORD_OVERWRITE;
    records[3].offset = 1000;
    records[3].fresh = true;
    for (size_t i = 0; i < G_N_ELEMENTS(records); i++) {
        uint8_t text[256];
        uint8_t again[256];
        size_t size = orr_record_encode(&records[i], text);
        size_t used = 0;
        OrrRecord read;

        T_EQ(size, orr_record_size(&records[i]));
        T_EQ(orr_record_decode(orr_bytes(text, size), &read, &used), ORR_OK);
        T_EQ(read.number, records[i].number);
        T_EQ(read.offset, records[i].offset);
        T_EQ(read.fresh, records[i].fresh);
        T_EQ(read.value.size, records[i].value.size);
        T_EQ(orr_record_encode(&read, again), size);
        T_EQ(memcmp(again, text, size), 0);
        for (size_t bit = 0; bit < size * 8; bit++) {
            text[bit / 8] ^= (uint8_t)(1u << bit % 8);
            T_TRUE(orr_record_decode(orr_bytes(text, size), &read, &used) != ORR_OK);
            text[bit / 8] ^= (uint8_t)(1u << bit % 8);
        }
    }
}

/* A value is there when the record comes that names it, and not before; pieces that come twice
 * change nothing, and one that is missing is missed. */
static void
test_values_appear_whole(void)
{
    for (size_t size = 1; size < 5 * PIECE; size++) {
        g_autofree char *text = text_of(size, 'a');
        OrrKeyspace *keyspace = orr_keyspace_new(1);

        T_EQ(apply(keyspace, string_record("k", "old", 1)), ORR_OK);
        T_EQ(bring(keyspace, 2, text), ORR_OK);
        T_EQ(apply(keyspace, piece_record(2, text, 0, 1)), ORR_STALE);
        T_EQ(apply(keyspace, piece_record(2, text, size + 1, 0)), ORR_OK); /* given up */
        T_EQ(apply(keyspace, naming(string_record("k", text, 3), 2)), ORR_INVALID);
        T_TRUE(holds(keyspace, "k", "old"));
        T_EQ(bring(keyspace, 4, text), ORR_OK);
        T_EQ(orr_keyspace_coming(keyspace), 1);
        T_EQ(apply(keyspace, naming(string_record("k", text, 5), 4)), ORR_OK);
        T_EQ(orr_keyspace_coming(keyspace), 0);
        T_TRUE(holds(keyspace, "k", text));
        if (size > 2) {
            T_EQ(apply(keyspace, piece_record(6, text, 0, 1)), ORR_OK);
            T_EQ(apply(keyspace, piece_record(6, text, 2, 1)), ORR_INVALID);
        }
        orr_keyspace_free(keyspace);
    }
}

/* A part of a value can be written anew, at its end or far behind it; where nobody wrote there
 * are zeros. Memory is counted down to nothing when all is gone. */
static void
test_parts_are_written(void)
{
    g_autofree char *text = text_of(100, 'a');
    OrrKeyspace *keyspace = orr_keyspace_new(1);
    OrrRecord part = string_record("k", "XY", 3);
    OrrValue value;
    size_t before;

    part.kind = ORR_RECORD_OVERWRITE;
    part.offset = 5;
    T_EQ(apply(keyspace, part), ORR_NOT_FOUND);
    T_EQ(apply(keyspace, key_record(ORR_RECORD_DELETE, "k", 1)), ORR_OK);
    before = orr_keyspace_used(keyspace);
    T_EQ(bring(keyspace, 1, text), ORR_OK);
    T_EQ(apply(keyspace, naming(string_record("k", text, 2), 1)), ORR_OK);
    T_EQ(apply(keyspace, part), ORR_OK);
    T_EQ(apply(keyspace, part), ORR_STALE);
    memcpy(text + 5, "XY", 2);
    T_TRUE(holds(keyspace, "k", text));
    part.version = 4;
    part.offset = 5000;
    T_EQ(apply(keyspace, part), ORR_OK);
    T_EQ(orr_keyspace_get(keyspace, part.slot, part.key, ORR_ANY_TIME, &value), ORR_OK);
    T_EQ(value.value.size, 5002);
    T_EQ(memcmp(value.value.data, text, 100), 0);
    for (size_t i = 100; i < 5000; i++) {
        T_REQUIRE(value.value.data[i] == 0);
    }
    T_EQ(apply(keyspace, key_record(ORR_RECORD_DELETE, "k", 5)), ORR_OK);
    T_EQ(orr_keyspace_used(keyspace), before);
    part.version = 6;
    part.offset = 0;
    part.fresh = true;
    T_EQ(apply(keyspace, part), ORR_OK);
    T_TRUE(holds(keyspace, "k", "XY"));
    orr_keyspace_free(keyspace);
}

/* Who is sent a value keeps it as it was, whatever becomes of its key. */
static void
test_a_reader_keeps_what_it_reads(void)
{
    g_autofree char *text = text_of(100, 'a');
    OrrKeyspace *keyspace = orr_keyspace_new(1);
    OrrRecord part = string_record("k", "XY", 3);
    OrrReply *reply = orr_reply_new();
    OrrValue value;
    uint8_t read[200];
    size_t size = 0;

    part.kind = ORR_RECORD_OVERWRITE;
    T_EQ(bring(keyspace, 1, text), ORR_OK);
    T_EQ(apply(keyspace, naming(string_record("k", text, 2), 1)), ORR_OK);
    T_EQ(orr_keyspace_get(keyspace, part.slot, part.key, ORR_ANY_TIME, &value), ORR_OK);
    orr_reply_blob(reply, value.blob, 0, 100);
    T_EQ(apply(keyspace, part), ORR_OK);
    T_EQ(apply(keyspace, key_record(ORR_RECORD_DELETE, "k", 4)), ORR_OK);
    orr_keyspace_free(keyspace);

    T_EQ(orr_reply_left(reply), 108);
    while (orr_reply_left(reply) > 0) {
        size += orr_reply_read(reply, read + size, 7);
    }
    T_EQ(size, 108);
    T_EQ(memcmp(read, "$100\r\n", 6), 0);
    T_EQ(memcmp(read + 6, text, 100), 0);
    T_EQ(memcmp(read + 106, "\r\n", 2), 0);
    orr_reply_free(reply);
}

static void
append_record(const OrrRecord *record, void *context)
{
    GByteArray *log = context;
    guint end = log->len;

    g_byte_array_set_size(log, end + (guint)orr_record_size(record));
    (void)orr_record_encode(record, log->data + end);
}

static void
replay(const GByteArray *log, OrrKeyspace *keyspace)
{
    OrrRecord record;
    size_t used;

    for (size_t at = 0; at < log->len; at += used) {
        T_REQUIRE(orr_record_decode(orr_bytes(log->data + at, log->len - at), &record, &used) ==
                  ORR_OK);
        orr_record_set_slot(&record, ORR_HASH_SLOT_BY_KEY);
        orr_keyspace_replay(keyspace, &record);
    }
}

static OrrRecord
draw_write(const OrrKeyspace *keyspace, OrrRng *rng, const char *text, OrrVersion version)
{
    static const char *const KEYS[] = {"a", "b", "c", "d"};
    const char *key = KEYS[orr_rng_below(rng, 4)];
    OrrRecord record = string_record(key, text, version);
    OrrValue value;

    switch (orr_rng_below(rng, 12)) {
    case 0:
        return key_record(ORR_RECORD_DELETE, orr_rng_below(rng, 4) == 0 ? "h" : key, version);
    case 1:
        record = key_record(ORR_RECORD_EXPIRE, orr_rng_below(rng, 2) == 0 ? "h" : key, version);
        record.expire_ms = (int64_t)orr_rng_below(rng, 3);
        return record;
    case 2:
        record = field_record("h", key, "", version);
        record.kind = ORR_RECORD_DELETE_FIELD;
        return record;
    case 3:
    case 4:
    case 5:
        record = field_record("h", key, text, version);
        if (orr_keyspace_get(keyspace, record.slot, record.key, ORR_ANY_TIME, &value) ==
            ORR_OK) {
            record.expire_ms = value.expire_ms;
        }
        return record;
    case 6:
        return record;
    default:
        record.kind = ORR_RECORD_OVERWRITE;
        record.offset = orr_rng_below(rng, 600);
        record.value.size = 1 + record.value.size / (2 + orr_rng_below(rng, 40));
        record.fresh =
            orr_keyspace_get(keyspace, record.slot, record.key, ORR_ANY_TIME, &value) != ORR_OK;
        return record;
    }
}

/* The hash leaves and returns with its old versions, as when a move is tried again. */
static void
import_again(const OrrKeyspace *keyspace, OrrVersion version, GByteArray *records)
{
    OrrRecord removal = key_record(ORR_RECORD_DELETE, "h", version);
    OrrKeyspaceCursor cursor = orr_keyspace_cursor(removal.slot, removal.slot);

    append_record(&removal, records);
    (void)orr_keyspace_iterate(keyspace, &cursor, SIZE_MAX, append_record, records);
}

/* Applies a random write to the keyspace, and appends its records to the log. */
static void
write_some(OrrKeyspace *keyspace, GByteArray *log, OrrRng *rng, OrrVersion version)
{
    g_autofree char *text = text_of(1 + orr_rng_below(rng, 900), (char)('A' + version % 26));
    g_autoptr(GByteArray) records = g_byte_array_new();
    OrrRecord record = draw_write(keyspace, rng, text, version);

    if (orr_rng_below(rng, 30) == 0) {
        import_again(keyspace, version, records);
    } else {
        if (record.value.size > 0 && orr_rng_below(rng, 4) != 0) {
            OrrRecord piece = piece_record(version, text, 0, record.value.size);

            append_record(&piece, records);
            record = naming(record, version);
        }
        append_record(&record, records);
    }
    replay(records, keyspace);
    g_byte_array_append(log, records->data, records->len);
}

static void
check_copy_during_writes(OrrRng *rng, bool is_snapshot)
{
    OrrKeyspace *from = orr_keyspace_new(orr_rng_next(rng));
    OrrKeyspace *to = orr_keyspace_new(3);
    OrrKeyspaceCursor cursor = orr_keyspace_cursor(0, ORR_KEYSPACE_SLOTS - 1);
    g_autoptr(GByteArray) copy = g_byte_array_new();
    g_autoptr(GByteArray) log = g_byte_array_new();
    OrrVersion version = 1;

    cursor.in_pieces = true;
    orr_keyspace_set_piece_size(from, PIECE);
    while (version < 30) {
        write_some(from, log, rng, version++);
    }
    g_byte_array_set_size(log, 0);
    while (orr_keyspace_iterate(from, &cursor, 1 + orr_rng_below(rng, 30), append_record,
                                copy) > 0) {
        while (version < 80 && orr_rng_below(rng, 3) != 0) {
            write_some(from, is_snapshot ? log : copy, rng, version++);
        }
    }
    replay(copy, to);
    orr_keyspace_told(to);
    replay(log, to);

    T_EQ(orr_keyspace_coming(to), 0);
    T_REQUIRE(orr_keyspace_digest(to) == orr_keyspace_digest(from));
    orr_keyspace_free(from);
    orr_keyspace_free(to);
}

/* A replica gets the writes between the pieces of its copy. A start replays them after the
 * snapshot. */
static void
test_copies_made_during_writes_are_equal(void)
{
    OrrRng rng = orr_rng_stream(t_seed(1), orr_bytes_of_string("large"));

    for (unsigned round = 0; round < 1500; round++) {
        check_copy_during_writes(&rng, round % 2 == 1);
    }
}

static void
test_copies_of_a_busy_bitmap_end(void)
{
    g_autofree char *text = text_of(4000, 'a');
    g_autoptr(GByteArray) first = g_byte_array_new();
    g_autoptr(GByteArray) second = g_byte_array_new();
    GByteArray *copies[2] = {first, second};
    OrrKeyspace *from = orr_keyspace_new(1);
    OrrRecord bit = string_record("k", "!", 2);
    OrrKeyspaceCursor cursors[2];

    orr_keyspace_set_piece_size(from, PIECE);
    T_EQ(bring(from, 1, text), ORR_OK);
    T_EQ(apply(from, naming(string_record("k", text, 1), 1)), ORR_OK);
    bit.kind = ORR_RECORD_OVERWRITE;
    cursors[0] = orr_keyspace_cursor(bit.slot, bit.slot);
    cursors[0].in_pieces = true;
    cursors[1] = cursors[0];
    for (; bit.version < 30; bit.version++, bit.offset += 7) {
        for (size_t i = 0; i < 2; i++) {
            (void)orr_keyspace_iterate(from, &cursors[i], 10 + 10 * i, append_record,
                                       copies[i]);
            append_record(&bit, copies[i]);
        }
        T_EQ(apply(from, bit), ORR_OK);
    }
    for (size_t i = 0; i < 2; i++) {
        OrrKeyspace *to = orr_keyspace_new(2);

        replay(copies[i], to);
        T_TRUE(cursors[i].done);
        T_TRUE(orr_keyspace_digest(to) == orr_keyspace_digest(from));
        orr_keyspace_free(to);
    }
    orr_keyspace_free(from);
}

/* A log that ends anywhere gives the old value or the new one, never a part. */
static void
test_logs_cut_anywhere_give_whole_values(void)
{
    g_autofree char *text = text_of(3 * PIECE + 5, 'a');
    OrrId node = {{1}};
    OrrLogMeta meta = {.size = 1};
    OrrLog *log = orr_log_new(&node, NULL, &meta);
    OrrEffects *effects = orr_effects_new();
    OrrRecord record = string_record("k", "old", 1);
    OrrFile file = {ORR_FILE_LOG, 1, ORR_BYTES_EMPTY};
    bool was_new = false;

    (void)orr_log_record(log, &record);
    T_TRUE(orr_log_flush(log, 1, true, effects));
    size_t first = orr_effects_get(effects, 0).store.bytes.size;

    for (size_t at = 0; at < strlen(text); at += PIECE) {
        record = piece_record(2, text, at, MIN(strlen(text) - at, PIECE));
        (void)orr_log_record(log, &record);
    }
    record = naming(string_record("k", text, 3), 2);
    (void)orr_log_record(log, &record);
    T_TRUE(orr_log_flush(log, 2, true, effects));

    OrrBytes old = orr_effects_get(effects, 0).store.bytes;
    OrrBytes more = orr_effects_get(effects, 1).store.bytes;
    g_autoptr(GByteArray) all = g_byte_array_new();

    g_byte_array_append(all, old.data, (guint)old.size);
    g_byte_array_append(all, more.data, (guint)more.size);
    for (size_t size = first; size <= all->len; size++) {
        OrrKeyspace *keyspace = orr_keyspace_new(1);
        OrrLogRecovery recovery;

        file.content = orr_bytes(all->data, size);
        T_EQ(orr_log_recover(&file, 1, &(OrrLogOwner){node, 0}, ORR_HASH_SLOT_BY_KEY, keyspace,
                             NULL, &recovery),
             ORR_OK);
        was_new = holds(keyspace, "k", text);
        T_TRUE(was_new == (size == all->len));
        T_TRUE(was_new || holds(keyspace, "k", "old"));
        orr_keyspace_free(keyspace);
    }
    T_TRUE(was_new);
    orr_effects_free(effects);
    orr_log_free(log);
}

/* A hash that expires loses its last field during a snapshot. A move then brings a key of that
 * name from a shard with lower versions, and the snapshot gets that key. */
static void
test_a_moved_key_keeps_its_expiry_in_a_replay(void)
{
    for (unsigned i = 0; i < 4; i++) {
        OrrRecord records[] = {
            key_record(ORR_RECORD_EXPIRE, "h", 100), field_record("h", "old", NULL, 101),
            i % 2 == 0 ? field_record("h", "new", "v", 5) : string_record("h", "v", 5)};
        OrrKeyspace *keyspace = orr_keyspace_new(1);
        OrrValue value;

        records[0].expire_ms = i < 2 ? 7000 : ORR_EXPIRE_NEVER;
        records[2].expire_ms = i < 2 ? ORR_EXPIRE_NEVER : 9000;
        orr_keyspace_replay(keyspace, &records[2]);
        for (size_t k = 0; k < G_N_ELEMENTS(records); k++) {
            orr_keyspace_replay(keyspace, &records[k]);
        }

        T_REQUIRE(orr_keyspace_get(keyspace, records[2].slot, records[2].key, ORR_ANY_TIME,
                                   &value) == ORR_OK);
        T_EQ(value.expire_ms, records[2].expire_ms);
        orr_keyspace_free(keyspace);
    }
}

static const Test TESTS[] = {
    TEST(test_a_moved_key_keeps_its_expiry_in_a_replay),
    TEST(test_numbers_are_kept_in_records),
    TEST(test_values_appear_whole),
    TEST(test_parts_are_written),
    TEST(test_a_reader_keeps_what_it_reads),
    TEST(test_copies_made_during_writes_are_equal),
    TEST(test_copies_of_a_busy_bitmap_end),
    TEST(test_logs_cut_anywhere_give_whole_values),
};

T_MAIN("large", TESTS)
