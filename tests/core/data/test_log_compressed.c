/* Logs and snapshots with `storage-compression`, with each codec of this build. */
#include "check.h"
#include "codec_rig.h"
#include "disk_rig.h"

#include <orrery/slots.h>

#include "data/block.h"
#include "data/crc32c.h"
#include "wire/bytes.h"

typedef struct Store {
    Disk disk;
    OrrLog *log;
    OrrKeyspace *keyspace;
    OrrEffects *effects;
    OrrRng rng;
    uint64_t count; /* of records */
} Store;

static const OrrLogMeta META = {.size = 1};
static const OrrCodecs NO_CODECS;

static void
for_each_codec(void (*check)(RigCodec codec))
{
    RigCodec codecs[RIG_CODECS_MAX];

    for (size_t i = 0, count = rig_codecs(codecs); i < count; i++) {
        check(codecs[i]);
    }
}

static Store
store_new(RigCodec codec)
{
    OrrId node = orr_id_of_name(orr_bytes_of_string("n1"));
    Store store = {.log = orr_log_new(&node, NULL, &META),
                   .keyspace = orr_keyspace_new(1),
                   .effects = orr_effects_new(),
                   .rng = orr_rng_new(7)};

    rig_compress(store.log, codec);
    return store;
}

static void
store_free(Store *store)
{
    orr_log_free(store->log);
    orr_keyspace_free(store->keyspace);
    orr_effects_free(store->effects);
    disk_free(&store->disk);
}

/* Writes a new key. Its value is noise, or a text with a random digit here and there. */
static void
put(Store *store, size_t size, bool noise)
{
    static const char TEXT[] = "{\"name\":\"Ada\",\"city\":\"London\",\"orders\":?}";
    g_autofree char *key = g_strdup_printf("key:%u", (unsigned)++store->count);
    g_autofree uint8_t *value = g_malloc(size + 1);
    OrrRecord record = {.kind = ORR_RECORD_STRING,
                        .version = store->count,
                        .wall_ms = 1000,
                        .key = orr_bytes_of_string(key),
                        .value = orr_bytes(value, size)};

    for (size_t i = 0; i < size; i++) {
        value[i] = (uint8_t)TEXT[i % (sizeof TEXT - 1)];
        if (noise || value[i] == '?') {
            value[i] = (uint8_t)orr_rng_below(&store->rng, noise ? 256 : 10);
        }
    }
    record.slot = orr_slot_of_key(record.key);
    T_EQ(orr_keyspace_apply(store->keyspace, &record), ORR_OK);
    T_EQ(orr_log_record(store->log, &record).size, orr_record_size(&record));
}

/* Returns the file of the log. */
static GByteArray *
flush(Store *store)
{
    (void)orr_log_flush(store->log, 0, false, store->effects);
    disk_perform_all(&store->disk, store->effects);
    return store->disk.content[ORR_FILE_LOG][orr_log_generation(store->log)];
}

static void
save(Store *store)
{
    T_EQ(orr_log_rotate(store->log, &META, 1, store->effects), ORR_OK);
    orr_log_rotated(store->log);
    while (!orr_log_step(store->log, store->keyspace, 100, 2, store->effects)) {
    }
    orr_log_stored(store->log, 2, ORR_OK, store->effects);
    (void)flush(store);
}

/* Returns the digest of the recovered data, or 0 if the files are refused. */
static uint64_t
recover(const Store *store, const OrrCodecs *table, OrrLogRecovery *recovery)
{
    OrrFile files[ORR_FILE_KINDS * 32];
    OrrKeyspace *keyspace = orr_keyspace_new(2);
    OrrStatus status =
        rig_recover(files, disk_files(&store->disk, files), table, keyspace, recovery);
    uint64_t digest = status == ORR_OK ? orr_keyspace_digest(keyspace) : 0;

    orr_keyspace_free(keyspace);
    return digest;
}

static bool
comes_back(const Store *store, const OrrCodecs *table)
{
    OrrLogRecovery recovery;

    return recover(store, table, &recovery) == orr_keyspace_digest(store->keyspace);
}

static void
check_sizes(RigCodec codec)
{
    static const size_t SIZES[] = {0,      1,   300,  70000,  50,  BLOCK_FULL,        9,  200,
                                   200000, 300, 4000, 300000, 300, ORR_PART_SIZE_MAX, 300};
    Store store = store_new(codec);

    for (size_t i = 0; i < 2 * G_N_ELEMENTS(SIZES); i++) {
        put(&store, SIZES[i / 2], i % 2 == 0);
    }
    for (unsigned i = 0; i < 2000; i++) {
        put(&store, orr_rng_below(&store.rng, 700), i % 7 == 0);
        if (orr_rng_below(&store.rng, 4) == 0) {
            (void)flush(&store);
        }
    }
    (void)flush(&store);
    T_TRUE(comes_back(&store, codec.table));
    save(&store);
    T_TRUE(comes_back(&store, codec.table));
    store_free(&store);
}

/* Values of every size come back from log and snapshot, also those that do not shrink. */
static void
test_all_values_come_back(void)
{
    for_each_codec(check_sizes);
}

static void
check_shrinking(RigCodec codec)
{
    Store store = store_new(codec);
    Store plain = store_new((RigCodec){&NO_CODECS, ORR_COMPRESSION_NO});

    for (unsigned i = 0; i < 200; i++) {
        put(&store, 400, false);
        put(&plain, 400, false);
        T_EQ(orr_log_size(store.log), orr_log_size(plain.log));
        (void)flush(&store);
    }

    const size_t size = flush(&store)->len;
    const size_t plain_size = flush(&plain)->len;
    const OrrLogCompression totals = orr_log_compression(store.log);

    T_TRUE(size < plain_size / 3);
    T_EQ(orr_log_file_size(store.log), size);
    T_EQ(totals.input_size - totals.output_size, plain_size - size);
    save(&store);
    save(&plain);
    T_EQ(orr_log_size(store.log), orr_log_size(plain.log));
    T_TRUE(store.disk.content[ORR_FILE_SNAPSHOT][2]->len <
           plain.disk.content[ORR_FILE_SNAPSHOT][2]->len / 3);
    store_free(&store);
    store_free(&plain);
}

/* Single writes shrink, too. Snapshots are due after as many writes as without compression. */
static void
test_files_shrink_and_sizes_are_right(void)
{
    for_each_codec(check_shrinking);
}

static void
check_changes(RigCodec codec)
{
    Store store = store_new(codec);

    for (unsigned i = 0; i < 400; i++) {
        RigCodec next = {codec.table, (OrrCompression)orr_rng_below(&store.rng, 3)};

        put(&store, 100, false);
        if (i % 3 == 0 && orr_codecs_have(next.table, next.method)) {
            rig_compress(store.log, next);
        }
        if (i % 100 == 50) {
            T_EQ(orr_log_rotate(store.log, &META, 1, store.effects), ORR_OK);
            orr_log_rotated(store.log);
        }
        if (orr_log_step(store.log, store.keyspace, 8, 2, store.effects)) {
            orr_log_stored(store.log, 2, ORR_OK, store.effects);
        }
        if (i % 5 == 4) {
            (void)flush(&store);
            T_TRUE(comes_back(&store, codec.table));
        }
    }
    T_TRUE(store.disk.content[ORR_FILE_SNAPSHOT][5] != NULL);
    store_free(&store);
}

/* The method may change at any moment, also in the middle of a snapshot. */
static void
test_the_method_may_change(void)
{
    for_each_codec(check_changes);
}

static void
check_missing_codec(RigCodec codec)
{
    g_autofree char *words =
        g_strdup_printf(" is compressed with %s: start a program that has this codec",
                        orr_compression_name(codec.method));
    Store store = store_new(codec);
    OrrLogRecovery recovery;

    put(&store, 100, false);
    (void)flush(&store);
    T_EQ(recover(&store, &NO_CODECS, &recovery), 0);
    T_STR_EQ(recovery.refused + strlen("log.1"), words);
    save(&store);
    T_EQ(recover(&store, &NO_CODECS, &recovery), 0);
    T_STR_EQ(recovery.refused + strlen("snapshot.2"), words);

    orr_log_set_compression(store.log, ORR_COMPRESSION_NO, NULL);
    save(&store);
    T_TRUE(comes_back(&store, &NO_CODECS));
    store_free(&store);
}

/* A host without the codec refuses the files, until a snapshot without compression is saved. */
static void
test_a_missing_codec_is_named(void)
{
    for_each_codec(check_missing_codec);
}

static void
check_torn_tail(RigCodec codec)
{
    Store store = store_new(codec);
    size_t ends[4];

    for (unsigned i = 0; i < G_N_ELEMENTS(ends); i++) {
        put(&store, 50, false);
        put(&store, 20, true);
        ends[i] = flush(&store)->len;
    }
    for (GByteArray *file = flush(&store); file->len > 0; file->len--) {
        OrrLogRecovery recovery;
        size_t whole = 0;

        while (whole < G_N_ELEMENTS(ends) && ends[whole] <= file->len) {
            whole++;
        }
        T_TRUE(recover(&store, codec.table, &recovery) != 0 || whole == 0);
        T_STR_EQ(recovery.refused, "");
        T_EQ(recovery.records, 2 * whole);
        T_TRUE(whole == 0 || recovery.torn_size == file->len - ends[whole - 1]);
    }
    store_free(&store);
}

/* Wherever a log ends, all whole flushes before that byte come back. */
static void
test_a_torn_tail_is_cut(void)
{
    for_each_codec(check_torn_tail);
}

/* Changes four bytes of the only block, and gives it the right checksum again. */
static void
check_forged(RigCodec codec, size_t at, uint32_t added, const char *words)
{
    Store store = store_new(codec);
    const size_t begin = flush(&store)->len + FRAME_ENTRY_SIZE;
    OrrLogRecovery recovery;

    put(&store, 100, false);

    const GByteArray *file = flush(&store);
    uint8_t *payload = file->data + begin;

    orr_store_u32(payload + at, orr_load_u32(payload + at) + added);
    orr_frame_seal_entry(payload, file->len - begin, 2, FRAME_BLOCK);
    T_EQ(recover(&store, codec.table, &recovery), 0);
    T_TRUE(strstr(recovery.refused, words) != NULL);
    store_free(&store);
}

static void
check_heads(RigCodec codec)
{
    static const uint32_t ADDED[] = {1, UINT32_MAX, ORR_CODEC_BLOCK_MAX, 1u << 31,
                                     UINT32_MAX - 500};

    for (size_t i = 0; i < G_N_ELEMENTS(ADDED); i++) {
        check_forged(codec, 1, ADDED[i], "does not expand");
    }
    check_forged(codec, 0, 0u - BLOCK_BEGINS_STREAM, "does not expand");
    check_forged(codec, 0, 0u - codec.method, "does not expand");
    check_forged(codec, 0, 9, "compressed with an unknown method");
}

/* A block with a right checksum is refused if its size, its method or its stream is wrong. */
static void
test_a_wrong_head_is_refused(void)
{
    for_each_codec(check_heads);
}

static void
check_mixed_blocks(RigCodec codec)
{
    static const unsigned RECORDS[] = {1, 1, 1, 30, 600, 2000};
    Store store = store_new(codec);

    for (unsigned block = 0; block < 60; block++) {
        for (unsigned left = RECORDS[orr_rng_below(&store.rng, G_N_ELEMENTS(RECORDS))];
             left > 0; left--) {
            put(&store, 100, false);
        }
        (void)flush(&store);
    }
    T_TRUE(comes_back(&store, codec.table));
    store_free(&store);
}

/* Single writes, pipelines and bulk loads may follow each other in any order, though a codec
 * treats their blocks differently. */
static void
test_blocks_of_all_sizes_mix(void)
{
    for_each_codec(check_mixed_blocks);
}

static void
check_later_type(RigCodec codec)
{
    Store store = store_new(codec);
    const size_t begin = flush(&store)->len + FRAME_ENTRY_SIZE;
    OrrLogRecovery recovery;

    put(&store, 100, false);

    const GByteArray *file = flush(&store);

    orr_frame_seal_entry(file->data + begin, file->len - begin, 2, (FrameType)99);
    T_EQ(recover(&store, codec.table, &recovery), 0);
    T_TRUE(strstr(recovery.refused, "log.1 is of a later release") != NULL);
    store_free(&store);
}

/* A whole entry of an unknown type is refused as that of a later release, and not as damage. */
static void
test_a_later_format_is_not_called_damaged(void)
{
    for_each_codec(check_later_type);
}

/* An absurd size is refused before any memory is taken for it. */
static void
test_an_absurd_size_takes_no_memory(void)
{
    uint8_t payload[BLOCK_HEAD_SIZE + 1] = {BLOCK_BEGINS_STREAM | ORR_COMPRESSION_LZ4};
    BlockReader reader = {.codecs = sim_codecs};
    OrrBytes records;

    orr_store_u32(payload + 1, ORR_CODEC_BLOCK_MAX + 1);
    T_EQ(orr_block_expand(&reader, orr_bytes(payload, sizeof payload), &records),
         ORR_MALFORMED);
    T_TRUE(reader.records == NULL);
    orr_block_reader_clear(&reader);
}

static size_t
fail_on_odd_sizes(void *stream, OrrBytes plain, uint8_t *packed, size_t room)
{
    size_t size = sim_codecs.of[ORR_COMPRESSION_LZ4]->compress(stream, plain, packed, room);

    return plain.size % 2 == 1 ? 0 : size;
}

/* When a codec fails, the records are stored as they are, and a new stream begins. */
static void
test_a_failing_codec_loses_nothing(void)
{
    OrrCodec failing = *sim_codecs.of[ORR_COMPRESSION_LZ4];
    OrrCodecs table = {{[ORR_COMPRESSION_LZ4] = &failing}};
    Store store = store_new((RigCodec){&table, ORR_COMPRESSION_LZ4});

    failing.compress = fail_on_odd_sizes;
    for (unsigned i = 0; i < 50; i++) {
        put(&store, 100, false);
        put(&store, 100 + i % 3, false);
        (void)flush(&store);
    }
    T_TRUE(comes_back(&store, &table));
    store_free(&store);
}

/* Without compression a log has the bytes that 0.3.0 wrote. The bytes of the stand-ins never
 * change either, because the runs of the simulator depend on them. */
static void
test_the_bytes_are_fixed(void)
{
    static const uint32_t CHECKSUMS[ORR_COMPRESSIONS] = {1604052757u, 4105484038u, 2207262701u};

    for (unsigned method = 0; method < ORR_COMPRESSIONS; method++) {
        Store store = store_new((RigCodec){&sim_codecs, (OrrCompression)method});

        for (unsigned i = 0; i < 500; i++) {
            put(&store, i, i % 9 == 0);
            (void)flush(&store);
        }

        const GByteArray *file = flush(&store);

        T_EQ(orr_crc32c(0, orr_bytes(file->data, file->len)), CHECKSUMS[method]);
        store_free(&store);
    }
}

static const Test TESTS[] = {
    TEST(test_all_values_come_back),
    TEST(test_files_shrink_and_sizes_are_right),
    TEST(test_the_method_may_change),
    TEST(test_blocks_of_all_sizes_mix),
    TEST(test_a_missing_codec_is_named),
    TEST(test_a_torn_tail_is_cut),
    TEST(test_a_wrong_head_is_refused),
    TEST(test_a_later_format_is_not_called_damaged),
    TEST(test_an_absurd_size_takes_no_memory),
    TEST(test_a_failing_codec_loses_nothing),
    TEST(test_the_bytes_are_fixed),
};

T_MAIN("compressed logs", TESTS)
