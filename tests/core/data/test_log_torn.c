/* What a power cut leaves of a log, a state file, and of files that got lost: what was not
 * synced is cut where it is torn; what was synced is missed, and the right file is named. */
#include "check.h"
#include "codec_rig.h"
#include "disk_rig.h"

#include "data/log_node.h"

#include <orrery/orrery.h>

#include <glib.h>

#define WRITES 40u
#define SYNCED 15u /* the first so many are known to be on the disk */
#define BLOCK 512u

typedef struct Written {
    Disk disk;
    size_t ends[WRITES]; /* of the log, after each */
    OrrLog *log;
    OrrKeyspace *keyspace;
    OrrEffects *effects;
    OrrTime mono_ns; /* If it is not 0, the log tells the ages of its entries. */
} Written;

static RigCodec codec = {&sim_codecs, ORR_COMPRESSION_NO}; /* of all logs that are written */

static OrrId
node_id(void)
{
    return orr_id_of_name(orr_bytes_of_string("n1"));
}

static void
write_one(Written *written, unsigned number, int64_t wall_ms, bool sync)
{
    g_autofree char *value = g_strnfill(200 + number * 7, 'v');
    OrrRecord record = {.kind = ORR_RECORD_STRING,
                        .version = number + 1,
                        .wall_ms = wall_ms,
                        .key = orr_bytes_of_string("key"),
                        .value = orr_bytes_of_string(value)};
    OrrRng rng = orr_rng_new(number);

    for (char *at = value; *at != '\0'; at++) { /* so that it fills blocks with any codec */
        *at = (char)(1 + orr_rng_below(&rng, 255));
    }
    rig_compress(written->log, codec);
    (void)orr_keyspace_apply(written->keyspace, &record);
    (void)orr_log_record(written->log, &record);
    if (written->mono_ns != 0) {
        orr_log_tell_ages(written->log, written->mono_ns);
    }
    T_TRUE(orr_log_flush(written->log, number + 1, sync, written->effects));
    disk_perform_all(&written->disk, written->effects);
}

static OrrLogMeta
no_meta(void)
{
    return (OrrLogMeta){.size = 1};
}

static void
begin(Written *written)
{
    OrrId node = node_id();
    OrrLogMeta meta = no_meta();

    *written = (Written){.log = orr_log_new(&node, NULL, &meta),
                         .keyspace = orr_keyspace_new(1),
                         .effects = orr_effects_new()};
}

static void
end(Written *written)
{
    orr_log_free(written->log);
    orr_keyspace_free(written->keyspace);
    orr_effects_free(written->effects);
    disk_free(&written->disk);
}

/* With `marks`, as this version writes them; without, as versions before it did. `step_ms` lies
 * between two writes. */
static void
write_log(Written *written, bool marks, int64_t step_ms)
{
    begin(written);
    for (unsigned i = 0; i < WRITES; i++) {
        write_one(written, i, 1000000 + i * step_ms, i < SYNCED);
        written->ends[i] = written->disk.content[ORR_FILE_LOG][1]->len;
        if (marks && i < SYNCED) {
            orr_log_synced(written->log, i + 1);
        }
    }
}

static OrrStatus
recover(const Disk *disk, OrrLogRecovery *recovery)
{
    OrrFile files[ORR_FILE_KINDS * 32];
    OrrKeyspace *keyspace = orr_keyspace_new(2);
    OrrStatus status =
        rig_recover(files, disk_files(disk, files), codec.table, keyspace, recovery);

    orr_keyspace_free(keyspace);
    return status;
}

/* Writes that end before `at`. */
static unsigned
whole_before(const Written *written, size_t at)
{
    unsigned count = 0;

    while (count < WRITES && written->ends[count] <= at) {
        count++;
    }
    return count;
}

/* What was not synced may miss any block: the log is cut there. A block that was synced is
 * damage, and refused. */
static void
test_any_block_may_be_torn(void)
{
    Written written;
    unsigned torn = 0;
    unsigned refused = 0;

    write_log(&written, true, 1);
    GByteArray *log = written.disk.content[ORR_FILE_LOG][1];
    const size_t synced = written.ends[SYNCED - 1];

    for (size_t at = 0; at + BLOCK <= log->len; at += BLOCK) {
        OrrLogRecovery recovery;
        uint8_t kept[BLOCK];
        size_t begin = at < synced && at + BLOCK > synced ? synced : at;

        memcpy(kept, log->data + at, BLOCK);
        memset(log->data + begin, 0, at + BLOCK - begin);
        OrrStatus status = recover(&written.disk, &recovery);

        if (begin >= synced) {
            T_EQ(status, ORR_OK);
            T_EQ(recovery.records, whole_before(&written, begin));
            T_TRUE(recovery.torn_size >= log->len - begin);
            torn++;
        } else {
            T_EQ(status, ORR_MALFORMED);
            T_TRUE(g_str_has_prefix(recovery.refused, "log.1 is damaged at byte "));
            refused++;
        }
        memcpy(log->data + at, kept, BLOCK);
    }
    T_TRUE(torn > 10 && refused > 5);
    end(&written);
}

/* After the cut the node goes on in a new file, and the old one stays readable as it is. */
static void
test_a_torn_log_is_continued(void)
{
    Written written;
    OrrLogRecovery recovery;
    OrrId node = node_id();

    write_log(&written, true, 1);
    memset(written.disk.content[ORR_FILE_LOG][1]->data + written.ends[SYNCED + 5], 0, BLOCK);
    T_EQ(recover(&written.disk, &recovery), ORR_OK);
    T_EQ(recovery.records, SYNCED + 6);
    orr_log_free(written.log);
    written.log = orr_log_new(&node, &recovery, &recovery.meta);
    for (unsigned i = 0; i < 3; i++) {
        write_one(&written, 100 + i, 2000000, true);
        orr_log_synced(written.log, 101 + i);
        T_EQ(recover(&written.disk, &recovery), ORR_OK);
        T_EQ(recovery.records, SYNCED + 7 + i);
    }
    end(&written);
}

/* A log of a version that wrote no marks: zeros are a torn write, if what follows them is of
 * the last minute; a flipped bit is damage, and so are zeros in what is old. */
static void
test_logs_without_marks(void)
{
    for (unsigned old = 0; old < 2; old++) {
        Written written;
        OrrLogRecovery recovery;

        write_log(&written, false, old ? 5000 : 10);
        GByteArray *log = written.disk.content[ORR_FILE_LOG][1];

        T_EQ(recover(&written.disk, &recovery), ORR_OK);
        T_EQ(recovery.records, WRITES);
        log->data[written.ends[9] + 60] ^= 1;
        T_EQ(recover(&written.disk, &recovery), ORR_MALFORMED);
        log->data[written.ends[9] + 60] ^= 1;
        memset(log->data + written.ends[9], 0, BLOCK);
        T_EQ(recover(&written.disk, &recovery), old ? ORR_MALFORMED : ORR_OK);
        T_EQ(recovery.records, 10);
        end(&written);
    }
}

/* Returns what recovery makes of zeros after the tenth write of a log that is never synced.
 * Both clocks advance by a step at each write, and the monotonic one pauses before the last. */
static OrrStatus
recover_with_ages(int64_t wall_step_ms, OrrTime step_ns, OrrTime pause_ns)
{
    Written written;
    OrrLogRecovery recovery;
    OrrStatus status;

    begin(&written);
    for (unsigned i = 0; i < WRITES; i++) {
        written.mono_ns += step_ns + (i == WRITES - 1 ? pause_ns : 0);
        write_one(&written, i, 1000000 + i * wall_step_ms, false);
        written.ends[i] = written.disk.content[ORR_FILE_LOG][1]->len;
    }
    memset(written.disk.content[ORR_FILE_LOG][1]->data + written.ends[9], 0, BLOCK);
    status = recover(&written.disk, &recovery);
    T_EQ(recovery.records, 10);
    end(&written);
    return status;
}

static void
test_the_writer_tells_the_age_of_a_hole(void)
{
    T_EQ(recover_with_ages(5000, ORR_NS_PER_MS, 0), ORR_OK); /* A replica catches up. */
    T_EQ(recover_with_ages(5000, ORR_NS_PER_S, 20 * ORR_NS_PER_S), ORR_OK);
    T_EQ(recover_with_ages(0, ORR_NS_PER_MS, 61 * ORR_NS_PER_S), ORR_MALFORMED);
    T_EQ(recover_with_ages(0, 5 * ORR_NS_PER_S, 0), ORR_MALFORMED);
}

/* The size of a file reaches the disk before its blocks: all of it may be zeros. */
static void
test_a_log_of_zeros_is_empty(void)
{
    for (unsigned size = 100; size < 1000000; size *= 10) {
        Disk disk = {{{NULL}}};
        OrrLogRecovery recovery;

        disk.content[ORR_FILE_LOG][1] = g_byte_array_new();
        g_byte_array_set_size(disk.content[ORR_FILE_LOG][1], size);
        memset(disk.content[ORR_FILE_LOG][1]->data, 0, size);
        T_EQ(recover(&disk, &recovery), ORR_OK);
        T_EQ(recovery.torn_size, size);
        disk_free(&disk);
    }
}

/* Ten writes, SAVE, and ten writes more: snapshot.2 and log.2 are there. */
static void
write_and_save(Written *written)
{
    OrrLogMeta meta = no_meta();

    begin(written);
    for (unsigned i = 0; i < 10; i++) {
        write_one(written, i, 1000, true);
        orr_log_synced(written->log, i + 1);
    }
    T_EQ(orr_log_rotate(written->log, &meta, 50, written->effects), ORR_OK);
    orr_log_synced(written->log, 50);
    orr_log_rotated(written->log);
    while (!orr_log_step(written->log, written->keyspace, 100, 51, written->effects)) {
    }
    orr_log_stored(written->log, 51, ORR_OK, written->effects);
    disk_perform_all(&written->disk, written->effects);
    for (unsigned i = 0; i < 10; i++) {
        write_one(written, 60 + i, 1000, true);
        orr_log_synced(written->log, 61 + i);
    }
    T_TRUE(written->disk.content[ORR_FILE_LOG][1] == NULL);
}

/* A file that is lost is missed, and named; so is one that is damaged. */
static void
test_the_right_file_is_named(void)
{
    static const struct {
        OrrFileKind kind;
        bool flips; /* a byte; otherwise the file is gone */
        const char *says;
    } CASES[] = {
        {ORR_FILE_LOG, false, "log.2 is missing or empty"},
        {ORR_FILE_LOG, true, "log.2 is damaged at byte "},
        {ORR_FILE_SNAPSHOT, false, "log.1 and snapshot.2 are missing: log.2 goes on"},
        {ORR_FILE_SNAPSHOT, true, "snapshot.2 is damaged at byte "},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(CASES); i++) {
        Written written;
        OrrLogRecovery recovery;

        write_and_save(&written);
        T_EQ(recover(&written.disk, &recovery), ORR_OK);
        T_EQ(recovery.records, 10);
        GByteArray **file = &written.disk.content[CASES[i].kind][2];

        if (CASES[i].flips) {
            (*file)->data[150] ^= 1;
        } else {
            g_clear_pointer(file, g_byte_array_unref);
        }
        T_EQ(recover(&written.disk, &recovery), ORR_MALFORMED);
        if (!g_str_has_prefix(recovery.refused, CASES[i].says)) {
            T_STR_EQ(recovery.refused, CASES[i].says);
        }
        end(&written);
    }
}

/* A process began log.2 when it started; then log.1 got lost. */
static void
test_the_log_before_is_missed(void)
{
    Written written;
    OrrLogRecovery recovery;
    OrrId node = node_id();

    write_log(&written, true, 1);
    T_EQ(recover(&written.disk, &recovery), ORR_OK);
    orr_log_free(written.log);
    written.log = orr_log_new(&node, &recovery, &recovery.meta);
    write_one(&written, 100, 1000, true);
    orr_log_synced(written.log, 101);
    write_one(&written, 101, 1000, true);
    T_EQ(recover(&written.disk, &recovery), ORR_OK);
    g_byte_array_set_size(written.disk.content[ORR_FILE_LOG][1], (guint)written.ends[20]);
    T_EQ(recover(&written.disk, &recovery), ORR_MALFORMED);
    T_TRUE(g_str_has_prefix(recovery.refused, "log.1 is damaged at byte "));
    g_clear_pointer(&written.disk.content[ORR_FILE_LOG][1], g_byte_array_unref);
    T_EQ(recover(&written.disk, &recovery), ORR_MALFORMED);
    T_TRUE(g_str_has_prefix(recovery.refused, "log.1 and snapshot.2 are missing"));
    end(&written);
}

/* log.1 has lost its end, and log.2 is damaged before its first mark. The later marks show that
 * log.2 has acknowledged writes, so it is not dropped. */
static void
test_damage_hides_no_mark(void)
{
    Written written;
    OrrLogRecovery recovery;
    OrrId node = node_id();
    size_t first_end;

    write_log(&written, true, 1);
    T_EQ(recover(&written.disk, &recovery), ORR_OK);
    orr_log_free(written.log);
    written.log = orr_log_new(&node, &recovery, &recovery.meta);
    write_one(&written, 100, 1000, true);
    first_end = written.disk.content[ORR_FILE_LOG][2]->len;
    orr_log_synced(written.log, 101);
    write_one(&written, 101, 1000, true);

    g_byte_array_set_size(written.disk.content[ORR_FILE_LOG][1], (guint)written.ends[20]);
    written.disk.content[ORR_FILE_LOG][2]->data[first_end - 10] ^= 1;

    T_EQ(recover(&written.disk, &recovery), ORR_MALFORMED);
    end(&written);
}

/* Votes, too: the last write may have a hole with its end behind it; a vote that was synced is
 * missed. */
static void
test_state_with_a_hole(void)
{
    for (unsigned synced = 0; synced < 2; synced++) {
        OrrStateLog *state = orr_state_new(ORR_FILE_STATE);
        OrrEffects *effects = orr_effects_new();
        Disk disk = {{{NULL}}};
        char value[BLOCK * 3];
        char where[160];
        uint64_t torn = 0;
        size_t before = 0;

        memset(value, 'x', sizeof value);
        for (uint64_t op = 1; op <= 4; op++) {
            value[0]++;
            T_EQ(orr_state_set(state, 1, orr_bytes(value, sizeof value)), ORR_OK);
            T_TRUE(orr_state_flush(state, op, effects));
            disk_perform_all(&disk, effects);
            if (op < 3 || synced) {
                orr_state_stored(state, op, ORR_OK, effects);
                before = op == 2 ? disk.content[ORR_FILE_STATE][1]->len : before;
            }
        }
        orr_state_free(state);
        memset(disk.content[ORR_FILE_STATE][1]->data + before, 0, BLOCK);

        OrrFile file = {ORR_FILE_STATE, 1,
                        orr_bytes(disk.content[ORR_FILE_STATE][1]->data,
                                  disk.content[ORR_FILE_STATE][1]->len)};
        OrrBytes found;

        state = orr_state_new(ORR_FILE_STATE);
        T_EQ(orr_state_recover(state, &file, 1, &torn, where), synced ? ORR_MALFORMED : ORR_OK);
        T_EQ(orr_state_get(state, 1, &found), ORR_OK);
        T_EQ(found.data[0], 'x' + 2);
        orr_state_free(state);
        orr_effects_free(effects);
        disk_free(&disk);
    }
}

/* Compressed files are cut and refused in the same way. */
static void
test_the_same_with_compression(void)
{
    RigCodec codecs[RIG_CODECS_MAX];

    for (size_t i = 0, count = rig_codecs(codecs); i < count; i++) {
        codec = codecs[i];
        test_any_block_may_be_torn();
        test_a_torn_log_is_continued();
        test_logs_without_marks();
        test_the_right_file_is_named();
        test_the_log_before_is_missed();
    }
    codec.method = ORR_COMPRESSION_NO;
}

/* An idle log writes its last mark at one flush and syncs it at the next, and then rests. */
static void
test_idle_log_syncs_its_mark(void)
{
    Written written;

    begin(&written);
    write_one(&written, 0, 1000000, true);
    orr_log_synced(written.log, 1);
    orr_effects_clear(written.effects);

    T_TRUE(orr_log_flush(written.log, 0, false, written.effects));
    T_TRUE(orr_log_flush(written.log, 0, false, written.effects));
    T_TRUE(!orr_log_flush(written.log, 0, false, written.effects));

    T_TRUE(orr_effects_count(written.effects) == 2);
    T_TRUE(!orr_effects_at(written.effects, 0)->store.sync);
    T_TRUE(orr_effects_at(written.effects, 1)->store.sync);
    end(&written);
}

static const Test TESTS[] = {
    TEST(test_any_block_may_be_torn),     TEST(test_a_torn_log_is_continued),
    TEST(test_logs_without_marks),        TEST(test_the_writer_tells_the_age_of_a_hole),
    TEST(test_a_log_of_zeros_is_empty),   TEST(test_the_right_file_is_named),
    TEST(test_the_log_before_is_missed),  TEST(test_state_with_a_hole),
    TEST(test_the_same_with_compression), TEST(test_idle_log_syncs_its_mark),
    TEST(test_damage_hides_no_mark),
};

T_MAIN("torn logs", TESTS)
