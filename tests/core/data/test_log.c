#include "check.h"
#include "disk_rig.h"

#include <orrery/orrery.h>
#include <orrery/slots.h>

#include "data/frame.h"
#include "data/keyspace_private.h"

#include <glib.h>
#include <time.h>

static OrrId
node_id(void)
{
    return orr_id_of_name(orr_bytes_of_string("n1"));
}

static OrrLogMeta
meta_of(const char *text)
{
    OrrLogMeta meta = {.size = strlen(text)};

    memcpy(meta.bytes, text, meta.size);
    return meta;
}

static OrrStatus
recover(const Disk *disk, OrrKeyspace *keyspace, OrrLogRecovery *recovery)
{
    OrrFile files[ORR_FILE_KINDS * 32];
    OrrId node = node_id();

    return orr_log_recover(files, disk_files(disk, files), &(OrrLogOwner){node, 0},
                           ORR_HASH_SLOT_BY_KEY, keyspace, NULL, recovery);
}

/* Write number `i`: strings, fields, deletions and expiries over a few keys. */
static OrrRecord
write_number(unsigned i, char *key)
{
    OrrRecord record = {.version = i + 1, .wall_ms = 1000 + i};
    OrrRng rng = orr_rng_new(i);

    g_snprintf(key, 16, "k%u", (unsigned)orr_rng_below(&rng, 20));
    record.kind = (OrrRecordKind)(1 + orr_rng_below(&rng, 5));
    record.key = orr_bytes(key, strlen(key));
    record.slot = orr_slot_of_key(record.key);
    if (record.kind == ORR_RECORD_HASH_FIELD || record.kind == ORR_RECORD_DELETE_FIELD) {
        key[0] = 'h';
        record.field = orr_bytes("field", 1 + orr_rng_below(&rng, 5));
        record.slot = orr_slot_of_key(record.key);
    }
    if (record.kind == ORR_RECORD_STRING || record.kind == ORR_RECORD_HASH_FIELD) {
        record.value = orr_bytes("some value of some size", orr_rng_below(&rng, 23));
    }
    record.expire_ms = record.kind == ORR_RECORD_EXPIRE ? 5000 + (int64_t)i : 0;
    return record;
}

static uint64_t
digest_after(unsigned writes)
{
    OrrKeyspace *keyspace = orr_keyspace_new(3);
    char key[16];

    for (unsigned i = 0; i < writes; i++) {
        OrrRecord record = write_number(i, key);

        (void)orr_keyspace_apply(keyspace, &record);
    }
    uint64_t digest = orr_keyspace_digest(keyspace);

    orr_keyspace_free(keyspace);
    return digest;
}

/* A run that writes and rotates; performs effects until `stop` of them are done. *durable is
 * how many writes were on disk then; returns how many effects there were. */
static unsigned
run_until(Disk *disk, unsigned stop, unsigned *durable)
{
    OrrKeyspace *keyspace = orr_keyspace_new(1);
    OrrEffects *effects = orr_effects_new();
    OrrId node = node_id();
    OrrLogMeta meta = meta_of("meta 1");
    OrrLog *log = orr_log_new(&node, NULL, &meta);
    unsigned done = 0;
    char key[16];

    *durable = 0;
    for (unsigned i = 0; i < 150 && done < stop; i++) {
        OrrRecord record = write_number(i, key);

        (void)orr_keyspace_apply(keyspace, &record);
        (void)orr_log_record(log, &record);
        if (i % 3 == 2) {
            T_TRUE(orr_log_flush(log, 1000 + i, true, effects));
        }
        if (i == 40 || i == 100) {
            T_EQ(orr_log_rotate(log, &meta, 0, effects), ORR_OK);
            T_EQ(orr_log_rotate(log, &meta, 0, effects), ORR_REFUSED);
            orr_log_rotated(log);
        }
        if (i % 2 == 0) {
            (void)orr_log_step(log, keyspace, 3, 77, effects);
        }
        for (size_t e = 0; e < orr_effects_count(effects) && done < stop; e++, done++) {
            OrrEffect effect = orr_effects_get(effects, e);

            disk_perform(disk, &effect);
            if (effect.store.kind == ORR_FILE_LOG && effect.store.bytes.size > 60) {
                *durable = i + 1;
            }
            if (effect.store.op == 77) {
                orr_log_stored(log, 77, ORR_OK, effects);
            }
        }
        orr_effects_clear(effects);
    }
    orr_log_free(log);
    orr_effects_free(effects);
    orr_keyspace_free(keyspace);
    return done;
}

/* Killed after any of its writes to disk, in the middle of snapshots and removals too, a node
 * comes back with exactly the writes that were on disk. */
static void
test_killed_at_any_moment(void)
{
    unsigned total = UINT_MAX;

    for (unsigned stop = 0; stop <= total; stop++) {
        Disk disk = {{{NULL}}};
        OrrKeyspace *keyspace = orr_keyspace_new(2);
        OrrLogRecovery recovery;
        unsigned durable;
        unsigned done = run_until(&disk, stop, &durable);

        total = done < stop ? done : total;
        T_EQ(recover(&disk, keyspace, &recovery), ORR_OK);
        T_TRUE(orr_keyspace_digest(keyspace) == digest_after(durable));
        T_EQ(recovery.torn_size, 0);
        orr_keyspace_free(keyspace);
        disk_free(&disk);
    }
    T_TRUE(total > 60);
}

/* Old files go when a snapshot is whole, and only then. */
static void
test_rotation_removes_old_files(void)
{
    Disk disk = {{{NULL}}};
    unsigned durable;

    (void)run_until(&disk, UINT_MAX, &durable);
    T_TRUE(disk.content[ORR_FILE_LOG][1] == NULL && disk.content[ORR_FILE_LOG][2] == NULL);
    T_TRUE(disk.content[ORR_FILE_LOG][3] != NULL);
    T_TRUE(disk.content[ORR_FILE_SNAPSHOT][2] == NULL);
    T_TRUE(disk.content[ORR_FILE_SNAPSHOT][3] != NULL);
    disk_free(&disk);
}

/* A log of ten flushed writes. */
static void
small_log(Disk *disk, size_t *offsets)
{
    OrrEffects *effects = orr_effects_new();
    OrrId node = node_id();
    OrrLogMeta meta = meta_of("m");
    OrrLog *log = orr_log_new(&node, NULL, &meta);
    char key[16];

    for (unsigned i = 0; i < 10; i++) {
        OrrRecord record = write_number(i, key);

        offsets[i] = orr_log_size(log);
        (void)orr_log_record(log, &record);
    }
    offsets[10] = orr_log_size(log);
    T_TRUE(orr_log_flush(log, 1, true, effects));
    disk_perform_all(disk, effects);
    orr_log_free(log);
    orr_effects_free(effects);
}

/* Wherever the last write is torn, what was whole before it comes back, and the number of bytes
 * lost is told; rubbish behind the tear changes nothing. */
static void
test_a_torn_tail_is_cut(void)
{
    for (unsigned rubbish = 0; rubbish < 3; rubbish++) {
        Disk disk = {{{NULL}}};
        size_t offsets[11];

        small_log(&disk, offsets);
        for (size_t size = offsets[10]; size-- > 0;) {
            OrrKeyspace *keyspace = orr_keyspace_new(2);
            OrrLogRecovery recovery;
            unsigned whole = 0;

            g_byte_array_set_size(disk.content[ORR_FILE_LOG][1], (guint)size);
            for (unsigned i = 0; i < rubbish * 10; i++) {
                uint8_t byte = rubbish == 1 ? 0 : (uint8_t)(0xa5 ^ i * 37);

                g_byte_array_append(disk.content[ORR_FILE_LOG][1], &byte, 1);
            }
            while (whole < 10 && offsets[whole + 1] <= size) {
                whole++;
            }
            T_EQ(recover(&disk, keyspace, &recovery), ORR_OK);
            if (rubbish == 1 && recovery.records == whole + 1) {
                orr_keyspace_free(keyspace);
                continue; /* it ends in zeros, and so does the rubbish: nothing is lost */
            }
            T_EQ(recovery.records, whole);
            T_TRUE(orr_keyspace_digest(keyspace) == digest_after(whole));
            if (size > offsets[0]) {
                T_EQ(recovery.torn_size, size + rubbish * 10 - offsets[whole]);
            }
            orr_keyspace_free(keyspace);
        }
        disk_free(&disk);
    }
}

/* A changed byte with whole writes behind it is no torn tail: recovery refuses, and says
 * where. */
static void
test_damage_is_refused(void)
{
    Disk disk = {{{NULL}}};
    size_t offsets[11];

    small_log(&disk, offsets);
    for (size_t at = 0; at < offsets[10]; at++) {
        OrrKeyspace *keyspace = orr_keyspace_new(2);
        OrrLogRecovery recovery;

        disk.content[ORR_FILE_LOG][1]->data[at] ^= 0x10;
        OrrStatus status = recover(&disk, keyspace, &recovery);

        if (at < offsets[9]) {
            T_EQ(status, ORR_MALFORMED);
            T_TRUE(g_str_has_prefix(recovery.refused, "log.1 is damaged at byte "));
        } else {
            T_EQ(status, ORR_OK); /* the last write: as good as torn */
            T_EQ(recovery.records, 9);
        }
        disk.content[ORR_FILE_LOG][1]->data[at] ^= 0x10;
        orr_keyspace_free(keyspace);
    }
    disk_free(&disk);
}

/* Files of another node, and gaps between files, are refused. */
static void
test_missing_files_are_noticed(void)
{
    Disk disk = {{{NULL}}};
    unsigned durable;
    OrrKeyspace *keyspace = orr_keyspace_new(2);
    OrrLogRecovery recovery;
    OrrFile files[ORR_FILE_KINDS * 32];
    OrrId other = orr_id_of_name(orr_bytes_of_string("n2"));

    /* stopped within the second snapshot: log 2, snapshot 2, log 3, part of snapshot 3 */
    for (unsigned stop = 0;
         disk.content[ORR_FILE_SNAPSHOT][3] == NULL || disk.content[ORR_FILE_LOG][3] == NULL;
         stop++) {
        disk_free(&disk);
        (void)run_until(&disk, stop, &durable);
    }
    T_TRUE(disk.content[ORR_FILE_LOG][2] != NULL);
    T_EQ(orr_log_recover(files, disk_files(&disk, files), &(OrrLogOwner){other, 0},
                         ORR_HASH_SLOT_BY_KEY, keyspace, NULL, &recovery),
         ORR_MALFORMED);
    T_TRUE(strstr(recovery.refused, "another node wrote it") != NULL);
    g_clear_pointer(&disk.content[ORR_FILE_LOG][2], g_byte_array_unref);
    T_EQ(recover(&disk, keyspace, &recovery), ORR_MALFORMED);
    T_TRUE(strstr(recovery.refused, "missing") != NULL);
    orr_keyspace_free(keyspace);
    disk_free(&disk);
}

typedef struct Told {
    GString *text;
} Told;

static void
tell_meta(void *context, OrrBytes meta)
{
    Told *told = context;

    g_string_append_printf(told->text, "[%.*s]", (int)meta.size, (const char *)meta.data);
}

static void
tell_record(void *context, OrrBytes records)
{
    Told *told = context;
    OrrRecord record;
    size_t used;

    T_EQ(orr_record_decode(records, &record, &used), ORR_OK);
    g_string_append_printf(told->text, "%u ", (unsigned)record.version);
}

/* Five records of an old history, then 51 of a new one, whose first copy is whole or not. */
static void
write_two_histories(Disk *disk, bool whole)
{
    OrrEffects *effects = orr_effects_new();
    OrrKeyspace *fresh = orr_keyspace_new(1);
    OrrId node = node_id();
    OrrLogMeta meta = meta_of("old");
    OrrLog *log = orr_log_new(&node, NULL, &meta);
    OrrRecord record;
    char key[16];

    for (unsigned i = 0; i < 5; i++) {
        record = write_number(i, key);
        (void)orr_log_record(log, &record);
    }
    for (unsigned i = 0; i < 50; i++) {
        record = write_number(i, key);
        (void)orr_keyspace_apply(fresh, &record);
    }
    meta = meta_of("new");
    orr_log_restart(log, &meta, effects);
    record = write_number(50, key);
    (void)orr_keyspace_apply(fresh, &record);
    (void)orr_log_record(log, &record);
    T_TRUE(orr_log_flush(log, 5, true, effects));
    while (whole && !orr_log_step(log, fresh, 10, 9, effects)) {
    }
    orr_log_stored(log, 9, ORR_OK, effects);
    (void)orr_log_flush(log, 0, false, effects);
    disk_perform_all(disk, effects);
    orr_keyspace_free(fresh);
    orr_effects_free(effects);
    orr_log_free(log);
}

static void
write_one_more(Disk *disk, const OrrLogRecovery *recovery)
{
    OrrEffects *effects = orr_effects_new();
    OrrId node = node_id();
    OrrLog *log = orr_log_new(&node, recovery, &recovery->meta);
    char key[16];
    OrrRecord record = write_number(60, key);

    T_EQ(orr_log_generation(log), 3);
    (void)orr_log_record(log, &record);
    T_TRUE(orr_log_flush(log, 5, true, effects));
    orr_log_synced(log, 5);
    (void)orr_log_flush(log, 0, false, effects);
    disk_perform_all(disk, effects);
    orr_effects_free(effects);
    orr_log_free(log);
}

static void
check_last_version(const Disk *disk, uint64_t version)
{
    OrrKeyspace *keyspace = orr_keyspace_new(5);
    OrrLogRecovery recovery;

    T_EQ(recover(disk, keyspace, &recovery), ORR_OK);
    T_EQ(recovery.version, version);
    T_EQ(recovery.ignored_from, 0);
    orr_keyspace_free(keyspace);
}

/* The log tells its history in order; a restart in its middle counts only once the new data
 * are whole. */
static void
test_restart_counts_when_it_is_whole(void)
{
    for (unsigned whole = 0; whole < 2; whole++) {
        Disk disk = {{{NULL}}};
        OrrKeyspace *keyspace = orr_keyspace_new(2);
        OrrLogRecovery recovery;
        OrrFile files[ORR_FILE_KINDS * 32];
        Told told = {g_string_new(NULL)};
        OrrLogRecoverySink sink = {&told, tell_meta, tell_record};
        GByteArray *given_up = g_byte_array_new();

        write_two_histories(&disk, whole);
        T_EQ(orr_log_recover(files, disk_files(&disk, files), &(OrrLogOwner){node_id(), 0},
                             ORR_HASH_SLOT_BY_KEY, keyspace, &sink, &recovery),
             ORR_OK);
        T_STR_EQ(told.text->str, whole ? "[new][new]51 " : "[old]1 2 3 4 5 ");
        T_TRUE(orr_keyspace_digest(keyspace) == digest_after(whole ? 51 : 5));
        g_byte_array_append(given_up, disk.content[ORR_FILE_LOG][2]->data,
                            disk.content[ORR_FILE_LOG][2]->len);

        write_one_more(&disk, &recovery); /* after that, life goes on */
        check_last_version(&disk, 61);
        if (!whole) { /* nor does a power cut that undoes the removal of the unfinished one */
            T_TRUE(disk.content[ORR_FILE_LOG][2] == NULL);
            disk.content[ORR_FILE_LOG][2] = g_steal_pointer(&given_up);
            check_last_version(&disk, 61);
        }
        g_clear_pointer(&given_up, g_byte_array_unref);
        orr_keyspace_free(keyspace);
        g_string_free(told.text, TRUE);
        disk_free(&disk);
    }
}

/* Once the older files are gone, a damaged or missing snapshot is no unfinished copy. */
static void
test_restart_without_its_snapshot_is_refused(void)
{
    for (unsigned is_missing = 0; is_missing < 2; is_missing++) {
        Disk disk = {{{NULL}}};
        OrrKeyspace *keyspace = orr_keyspace_new(2);
        OrrLogRecovery recovery;
        GByteArray **snapshot = &disk.content[ORR_FILE_SNAPSHOT][2];

        write_two_histories(&disk, true);
        T_TRUE(disk.content[ORR_FILE_LOG][1] == NULL);
        (*snapshot)->data[(*snapshot)->len / 2] ^= 1;
        if (is_missing) {
            g_clear_pointer(snapshot, g_byte_array_unref);
        }
        T_EQ(recover(&disk, keyspace, &recovery), ORR_MALFORMED);
        T_TRUE(strstr(recovery.refused, "snapshot.2") != NULL);
        orr_keyspace_free(keyspace);
        disk_free(&disk);
    }
}

/* A power cut has undone the removal of the older files. It may also have taken the entry that
 * says that the copy was whole; the next process then writes that again. */
static void
test_older_files_do_not_replace_a_damaged_copy(void)
{
    for (unsigned loses_entry = 0; loses_entry < 2; loses_entry++) {
        Disk disk = {{{NULL}}};
        Disk before = {{{NULL}}};
        OrrKeyspace *keyspaces[2] = {orr_keyspace_new(2), orr_keyspace_new(2)};
        OrrLogRecovery recovery;
        GByteArray *snapshot;

        write_two_histories(&before, false);
        write_two_histories(&disk, true);
        disk.content[ORR_FILE_LOG][1] = g_steal_pointer(&before.content[ORR_FILE_LOG][1]);
        if (loses_entry) {
            g_byte_array_set_size(disk.content[ORR_FILE_LOG][2],
                                  before.content[ORR_FILE_LOG][2]->len);
            T_EQ(recover(&disk, keyspaces[0], &recovery), ORR_OK);
            write_one_more(&disk, &recovery);
        }
        snapshot = disk.content[ORR_FILE_SNAPSHOT][2];
        snapshot->data[snapshot->len / 2] ^= 1;
        T_EQ(recover(&disk, keyspaces[1], &recovery), ORR_MALFORMED);
        T_TRUE(strstr(recovery.refused, "snapshot.2") != NULL);
        orr_keyspace_free(keyspaces[0]);
        orr_keyspace_free(keyspaces[1]);
        disk_free(&disk);
        disk_free(&before);
    }
}

/* A million keys are read back in under two seconds. */
static void
test_a_million_keys_come_back_in_time(void)
{
    Disk disk = {{{NULL}}};
    OrrEffects *effects = orr_effects_new();
    OrrKeyspace *keyspace = orr_keyspace_new(2);
    OrrId node = node_id();
    OrrLogMeta meta = meta_of("m");
    OrrLog *log = orr_log_new(&node, NULL, &meta);
    OrrLogRecovery recovery;
    char key[32];

    for (unsigned i = 0; i < 1000000; i++) {
        snprintf(key, sizeof key, "key:%012u", i);
        OrrRecord record = {.kind = ORR_RECORD_STRING,
                            .version = i + 1,
                            .key = orr_bytes(key, 16),
                            .value = orr_bytes(key, 16)};

        (void)orr_log_record(log, &record);
    }
    T_TRUE(orr_log_flush(log, 1, true, effects));
    disk_perform_all(&disk, effects);

    clock_t start = clock();

    T_EQ(recover(&disk, keyspace, &recovery), ORR_OK);
    double seconds = (double)(clock() - start) / CLOCKS_PER_SEC;

    printf("recovery of 1000000 keys: %.2f s of CPU\n", seconds);
    T_EQ(orr_keyspace_count(keyspace), 1000000);
#ifndef __SANITIZE_ADDRESS__
    T_TRUE(seconds < 2.0);
#endif
    orr_log_free(log);
    orr_effects_free(effects);
    orr_keyspace_free(keyspace);
    disk_free(&disk);
}

/* A killed process may have left any of its files unsynced. The next one syncs the snapshot and
 * the logs that it has read before it writes, and no more than sixteen generations. */
static void
test_a_start_syncs_what_it_has_read(void)
{
    static const struct {
        uint32_t snapshot;
        uint32_t last;
        const char *synced;
    } CASES[] = {{0, 3, "L2 L3 L4 "},
                 {3, 5, "L3 S3 L4 L5 L6 "},
                 {3, 19, "L4 L5 L6 L7 L8 L9 L10 L11 L12 L13 L14 L15 L16 L17 L18 L19 L20 "}};

    for (size_t i = 0; i < G_N_ELEMENTS(CASES); i++) {
        OrrLogRecovery recovery = {.generation = CASES[i].last,
                                   .oldest_generation = 2,
                                   .snapshot_generation = CASES[i].snapshot,
                                   .last_generation = CASES[i].last};
        g_autoptr(GString) synced = g_string_new(NULL);
        OrrEffects *effects = orr_effects_new();
        OrrLogMeta meta = meta_of("meta");
        OrrId node = node_id();
        OrrLog *log = orr_log_new(&node, &recovery, &meta);

        T_TRUE(orr_log_flush(log, 1, true, effects));

        for (size_t k = 0; k < orr_effects_count(effects); k++) {
            OrrEffect effect = orr_effects_get(effects, k);

            T_TRUE(effect.store.sync);
            g_string_append_printf(synced, "%c%u ",
                                   effect.store.kind == ORR_FILE_LOG ? 'L' : 'S',
                                   effect.store.generation);
        }
        T_STR_EQ(synced->str, CASES[i].synced);
        orr_log_free(log);
        orr_effects_free(effects);
    }
}

/* The end of a snapshot syncs the log with op 0. A host that waits for its last write to be
 * stored still needs a sync with an answer. */
static void
test_a_snapshot_leaves_the_log_dirty(void)
{
    OrrKeyspace *keyspace = orr_keyspace_new(1);
    OrrEffects *effects = orr_effects_new();
    OrrId node = node_id();
    OrrLogMeta meta = meta_of("meta 1");
    OrrLog *log = orr_log_new(&node, NULL, &meta);
    char key[16];
    OrrRecord record = write_number(0, key);

    T_EQ(orr_log_rotate(log, &meta, 1, effects), ORR_OK);
    (void)orr_log_record(log, &record);
    T_TRUE(orr_log_flush(log, 0, false, effects));

    T_TRUE(orr_log_step(log, keyspace, SIZE_MAX, 2, effects));

    T_TRUE(orr_log_dirty(log));
    orr_log_free(log);
    orr_effects_free(effects);
    orr_keyspace_free(keyspace);
}

/* A power cut undoes a removal, unless a new file has taken the name. */
static void
test_a_removed_log_cannot_return(void)
{
    Disk disk = {{{NULL}}};
    Disk older = {{{NULL}}};
    OrrKeyspace *keyspace = orr_keyspace_new(2);
    OrrLogRecovery recovery;

    write_two_histories(&disk, true);
    write_two_histories(&older, false);
    disk.content[ORR_FILE_LOG][1] = g_steal_pointer(&older.content[ORR_FILE_LOG][1]);
    g_clear_pointer(&disk.content[ORR_FILE_LOG][2], g_byte_array_unref);
    T_EQ(recover(&disk, keyspace, &recovery), ORR_OK);
    write_one_more(&disk, &recovery);

    T_TRUE(disk.content[ORR_FILE_LOG][2] != NULL);
    check_last_version(&disk, 61);
    orr_keyspace_free(keyspace);
    disk_free(&older);
    disk_free(&disk);
}

/* A node does not start with only a part of its keys. */
static void
test_files_that_do_not_fit_are_refused(void)
{
    Disk disk = {{{NULL}}};
    OrrKeyspace *keyspace = orr_keyspace_new(3);
    OrrLogRecovery recovery;

    write_two_histories(&disk, true);
    keyspace->store.arena->page_count = ORR_ARENA_PAGES_MAX;

    T_EQ(recover(&disk, keyspace, &recovery), ORR_MALFORMED);
    T_TRUE(strstr(recovery.refused, "does not fit") != NULL);
    orr_keyspace_free(keyspace);
    disk_free(&disk);
}

static const Test TESTS[] = {
    TEST(test_a_removed_log_cannot_return),
    TEST(test_a_snapshot_leaves_the_log_dirty),
    TEST(test_killed_at_any_moment),
    TEST(test_rotation_removes_old_files),
    TEST(test_a_torn_tail_is_cut),
    TEST(test_damage_is_refused),
    TEST(test_missing_files_are_noticed),
    TEST(test_restart_counts_when_it_is_whole),
    TEST(test_restart_without_its_snapshot_is_refused),
    TEST(test_older_files_do_not_replace_a_damaged_copy),
    TEST(test_a_start_syncs_what_it_has_read),
    TEST(test_a_million_keys_come_back_in_time),
    TEST(test_files_that_do_not_fit_are_refused),
};

T_MAIN("log", TESTS)
