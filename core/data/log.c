/* log.c - the writer of a node's data files. */
#include <orrery/log.h>

#include "data/block.h"
#include "data/log_node.h"
#include "wire/bytes.h"

#define PIECE_MAX (256u << 10) /* bytes of a snapshot that are written at once, about */
/* A start syncs this many of the generations that it has read. An older one is synced unless
 * all starts since were killed at once. The host keeps each of these files open. */
#define SYNCED_OLD_MAX 16u
#define FIRST_BLOCK 4096u /* A power cut may take so many bytes together with the header. */
#define AT_ONCE 8u        /* records read between looks at that */

typedef enum SnapshotState {
    SNAPSHOT_NONE,
    SNAPSHOT_WRITING,
    SNAPSHOT_ENDING, /* Its last piece waits for a sync of the log, or is under way. */
} SnapshotState;

/* The entries up to `sequence` were written at that time or before. */
typedef struct Moment {
    uint64_t sequence;
    OrrTime mono_ns;
} Moment;

typedef struct Ages {
    Moment written;  /* This is the last flush. */
    Moment ripening; /* This flush is the next to become old. */
    OrrTime told_ns; /* The last entry of ages was written then. */
    uint64_t old_until;
} Ages;

struct OrrLog {
    OrrId node;
    uint32_t generation;
    uint64_t first_sequence; /* This generation begins with that entry. */
    BlockWriter pending;
    BlockWriter piece; /* of the snapshot */
    size_t size;
    uint64_t saved_before; /* saved_size() of `pending` when this generation began */
    bool dirty;
    uint32_t oldest;       /* files of older generations are gone */
    uint32_t synced_old;   /* the last generation to be synced before ours; 0: none */
    uint32_t old_snapshot; /* the generation of the snapshot that was read; or 0 */
    uint32_t ignored_from; /* generations to be removed first; 0: none */
    uint32_t ignored_to;
    SnapshotState snapshot;
    OrrKeyspaceCursor cursor;
    uint64_t snapshot_count;
    uint64_t end_op;
    uint32_t after;          /* the generation whose log follows a rotation; 0: none */
    uint64_t after_sequence; /* with which entry the log before it ends */
    FrameSyncs syncs;
    uint64_t marked; /* of what is stored, how far the log says so */
    Ages ages;
    GByteArray *end; /* the payload of the snapshot's last entry */
    bool is_copy;    /* This generation began with other data. */
    uint32_t
        unnoted_snapshot; /* The next mark also says that this snapshot is whole; 0: none. */
    bool ends_with_mark;  /* the last flush wrote only a mark, and did not sync it */
};

/* Bytes that the writer's records would take more without compression, modulo 2^64. */
static uint64_t
saved_size(const BlockWriter *writer)
{
    return writer->open_size + writer->totals.input_size - writer->totals.output_size;
}

static OrrBytes
put_record(BlockWriter *writer, const OrrRecord *record)
{
    if (writer->records != NULL) {
        return orr_block_put_record(writer, record);
    }
    return orr_frame_put_record(writer->entries, ++writer->sequence, record);
}

static void
begin_generation(OrrLog *log, uint32_t generation, uint8_t flags, const OrrLogMeta *meta)
{
    FrameHeader header = {ORR_FILE_LOG, flags, generation, log->pending.sequence + 1,
                          log->node};

    log->generation = generation;
    log->first_sequence = header.sequence;
    log->is_copy = (flags & FRAME_RESTART) != 0;
    orr_block_end_file(&log->pending);
    log->saved_before = saved_size(&log->pending);
    orr_frame_put_header(log->pending.entries, &header);
    log->size = 0;
    orr_log_meta(log, meta);
}

OrrLog *
orr_log_new(const OrrId *node, const OrrLogRecovery *recovery, const OrrLogMeta *meta)
{
    OrrLog *log = g_new0(OrrLog, 1);
    uint32_t newest = recovery == NULL ? 0 : recovery->generation;

    log->node = *node;
    log->pending.entries = g_byte_array_new();
    log->piece.entries = g_byte_array_new();
    log->end = g_byte_array_new();
    log->oldest = 1;
    if (recovery != NULL) {
        log->pending.sequence = recovery->sequence;
        log->oldest = MAX(recovery->oldest_generation, 1);
        log->ignored_from = recovery->ignored_from;
        log->ignored_to = newest;
        /* Newer logs may be empty. A snapshot without a log is synced, too, and gets an empty
         * one, so that a power cut cannot bring back a removed log. */
        log->synced_old = MAX(recovery->last_generation, recovery->snapshot_generation);
        log->old_snapshot = recovery->snapshot_generation;
        log->unnoted_snapshot = log->oldest < log->old_snapshot ? log->old_snapshot : 0;
    }
    begin_generation(log, newest + 1, 0, meta);
    return log;
}

void
orr_log_free(OrrLog *log)
{
    if (log != NULL) {
        orr_block_writer_clear(&log->pending);
        orr_block_writer_clear(&log->piece);
        g_byte_array_unref(log->end);
        g_free(log);
    }
}

void
orr_log_set_compression(OrrLog *log, OrrCompression method, const OrrCodec *codec)
{
    g_return_if_fail((method == ORR_COMPRESSION_NO) == (codec == NULL));
    orr_block_set_codec(&log->pending, method, codec);
    orr_block_set_codec(&log->piece, method, codec);
}

OrrLogCompression
orr_log_compression(const OrrLog *log)
{
    if (log == NULL) {
        return (OrrLogCompression){0, 0};
    }
    return (OrrLogCompression){log->pending.totals.input_size + log->piece.totals.input_size,
                               log->pending.totals.output_size + log->piece.totals.output_size};
}

void
orr_log_encoded(OrrLog *log, OrrBytes record)
{
    if (log->pending.records != NULL) {
        orr_block_put_encoded(&log->pending, record);
    } else {
        orr_frame_put_entry(log->pending.entries, ++log->pending.sequence, FRAME_RECORD,
                            record);
    }
}

OrrBytes
orr_log_record(OrrLog *log, const OrrRecord *record)
{
    return put_record(&log->pending, record);
}

void
orr_log_meta(OrrLog *log, const OrrLogMeta *meta)
{
    orr_block_put_entry(&log->pending, FRAME_META, orr_bytes(meta->bytes, meta->size));
}

size_t
orr_log_pending(const OrrLog *log)
{
    return log == NULL ? 0 : log->pending.entries->len + log->pending.open_size;
}

bool
orr_log_dirty(const OrrLog *log)
{
    return log->dirty;
}

size_t
orr_log_size(const OrrLog *log)
{
    if (log == NULL) {
        return 0;
    }
    return (size_t)(log->size + log->pending.entries->len + saved_size(&log->pending) -
                    log->saved_before);
}

size_t
orr_log_file_size(const OrrLog *log)
{
    return log == NULL ? 0 : log->size + orr_log_pending(log);
}

uint32_t
orr_log_generation(const OrrLog *log)
{
    return log->generation;
}

static void
remove_files(OrrEffects *out, uint32_t from, uint32_t to)
{
    for (uint32_t generation = from; generation <= to && generation >= from; generation++) {
        orr_effects_store(out, 0, ORR_FILE_LOG, generation, ORR_STORE_REMOVE, false,
                          ORR_BYTES_EMPTY);
        orr_effects_store(out, 0, ORR_FILE_SNAPSHOT, generation, ORR_STORE_REMOVE, false,
                          ORR_BYTES_EMPTY);
    }
}

/* Before the first bytes of this life: what an unfinished copy left is removed, and what was
 * read is made to last, so that no later file can outlive an earlier one. */
static void
settle_the_past(OrrLog *log, OrrEffects *out)
{
    if (log->ignored_from > 0) {
        remove_files(out, log->ignored_from, log->ignored_to);
        log->ignored_from = 0;
    }
    for (uint32_t left = MIN(log->synced_old, SYNCED_OLD_MAX); left > 0; left--) {
        uint32_t generation = log->synced_old - left + 1;

        if (generation >= MAX(log->old_snapshot, log->oldest)) {
            orr_effects_store(out, 0, ORR_FILE_LOG, generation, ORR_STORE_APPEND, true,
                              ORR_BYTES_EMPTY);
        }
        if (generation == log->old_snapshot) {
            orr_effects_store(out, 0, ORR_FILE_SNAPSHOT, generation, ORR_STORE_APPEND, true,
                              ORR_BYTES_EMPTY);
        }
    }
    log->synced_old = 0;
}

/* While the end of the log before this one is not stored, nothing here counts without it. */
static bool
wants_mark(const OrrLog *log)
{
    return log->after != log->generation && log->syncs.stored > log->marked;
}

/* A power cut may undo the removal of the older files. Without this entry, later damage to the
 * snapshot would then look like a copy that was never finished. */
static void
note_whole_snapshot(OrrLog *log, uint32_t generation)
{
    uint8_t text[4];

    orr_store_u32(text, generation);
    orr_block_put_entry(&log->pending, FRAME_STORED, orr_bytes(text, sizeof text));
    log->unnoted_snapshot = 0;
}

static void
put_mark(OrrLog *log)
{
    uint8_t text[8];

    if (log->unnoted_snapshot != 0) {
        note_whole_snapshot(log, log->unnoted_snapshot);
    }
    log->marked = log->syncs.stored;
    orr_store_u64(text, log->marked);
    orr_block_put_entry(&log->pending, FRAME_STORED, orr_bytes(text, sizeof text));
}

/* The times in records may be of another node, of a backlog, or of a clock that jumps. */
void
orr_log_tell_ages(OrrLog *log, OrrTime mono_ns)
{
    const OrrTime old_ns = mono_ns - FRAME_UNSYNCED_MAX_MS * ORR_NS_PER_MS;
    Ages *ages = &log->ages;
    uint8_t text[FRAME_AGE_SIZE] = {0};

    if (log->marked >= log->first_sequence) {
        return;
    }
    if (ages->ripening.sequence == 0 || ages->ripening.mono_ns <= old_ns) {
        ages->old_until = MAX(ages->ripening.sequence,
                              ages->written.mono_ns <= old_ns ? ages->written.sequence : 0);
        ages->ripening = (Moment){log->pending.sequence, mono_ns};
    }
    /* The entry is repeated, since a power cut may take any of them. */
    if (log->size < FIRST_BLOCK || mono_ns - ages->told_ns >= ORR_NS_PER_S) {
        orr_store_u64(text, ages->old_until);
        orr_block_put_entry(&log->pending, FRAME_STORED, orr_bytes(text, sizeof text));
        ages->told_ns = mono_ns;
    }
    ages->written = (Moment){log->pending.sequence, mono_ns};
}

void
orr_log_synced(OrrLog *log, uint64_t op)
{
    orr_frame_syncs_end(&log->syncs, op);
}

uint64_t
orr_log_synced_sequence(const OrrLog *log)
{
    return log->after != log->generation && log->syncs.stored >= log->first_sequence
               ? log->syncs.stored
               : 0;
}

bool
orr_log_flush(OrrLog *log, uint64_t op, bool sync, OrrEffects *out)
{
    bool has_news = orr_log_pending(log) > 0;

    /* A mark alone is worth no sync. The sync below does not count: it gets no answer. */
    log->dirty = !sync && (has_news || log->dirty);
    if (!has_news && !sync && !wants_mark(log)) {
        if (!log->ends_with_mark) {
            return false;
        }
        sync = true; /* The log is idle, so no other sync would take its last mark to disk. */
    }
    log->ends_with_mark = !has_news && !sync;
    if (log->pending.open_size > 0) {
        orr_block_close(&log->pending);
    }
    if (wants_mark(log)) {
        put_mark(log);
    }
    if (sync) {
        orr_frame_syncs_begin(&log->syncs, op, log->pending.sequence);
    }
    settle_the_past(log, out);
    orr_effects_store(out, op, ORR_FILE_LOG, log->generation, ORR_STORE_APPEND, sync,
                      orr_bytes(log->pending.entries->data, log->pending.entries->len));
    log->size += log->pending.entries->len;
    log->pending.entries->len = 0; /* all that GLib would do, without its doing */
    return true;
}

/* Snapshots */

static void
begin_snapshot(OrrLog *log, const OrrLogMeta *meta)
{
    /* where the log of this generation begins, so that a log that is lost is missed */
    FrameHeader header = {ORR_FILE_SNAPSHOT, 0, log->generation, log->pending.sequence,
                          log->node};

    orr_block_end_file(&log->piece);
    orr_frame_put_header(log->piece.entries, &header);
    orr_frame_put_entry(log->piece.entries, log->pending.sequence, FRAME_META,
                        orr_bytes(meta->bytes, meta->size));
    log->piece.sequence = log->pending.sequence;
    log->snapshot_count = 0;
    g_byte_array_set_size(log->end, sizeof log->snapshot_count);
    log->cursor = orr_keyspace_cursor(0, ORR_KEYSPACE_SLOTS - 1);
    log->cursor.in_pieces = true;
    log->snapshot = SNAPSHOT_WRITING;
}

OrrStatus
orr_log_rotate(OrrLog *log, const OrrLogMeta *meta, uint64_t op, OrrEffects *out)
{
    if (log->snapshot != SNAPSHOT_NONE) {
        return ORR_REFUSED;
    }
    (void)orr_log_flush(log, op, true, out);
    log->after = log->generation + 1;
    log->after_sequence = log->pending.sequence;
    begin_generation(log, log->generation + 1, 0, meta);
    begin_snapshot(log, meta);
    return ORR_OK;
}

void
orr_log_rotated(OrrLog *log)
{
    bool is_next = log->after == log->generation;

    log->after = 0;
    if (is_next) {
        log->syncs.stored = MAX(log->syncs.stored, log->after_sequence);
        put_mark(log);
    }
}

void
orr_log_restart(OrrLog *log, const OrrLogMeta *meta, OrrEffects *out)
{
    (void)orr_log_flush(log, 0, true, out);
    if (log->snapshot != SNAPSHOT_NONE) {
        orr_effects_store(out, 0, ORR_FILE_SNAPSHOT, log->generation, ORR_STORE_REMOVE, false,
                          ORR_BYTES_EMPTY);
    }
    log->syncs =
        (FrameSyncs){.stored = log->syncs.stored}; /* answers of the old log may fail */
    begin_generation(log, log->generation + 1, FRAME_RESTART, meta);
    begin_snapshot(log, meta);
    log->end_op = 0;
}

bool
orr_log_snapshotting(const OrrLog *log)
{
    return log != NULL && log->snapshot != SNAPSHOT_NONE;
}

void
orr_log_add_trailer(OrrLog *log, OrrBytes bytes)
{
    g_assert(log->snapshot == SNAPSHOT_WRITING);
    g_byte_array_append(log->end, bytes.data, (guint)bytes.size);
}

static void
add_to_piece(const OrrRecord *record, void *context)
{
    OrrLog *log = context;

    (void)put_record(&log->piece, record);
    log->snapshot_count++;
}

/* The record gives up a large value that does not exist, which all releases ignore. */
void
orr_log_add_version(OrrLog *log, OrrVersion version)
{
    g_assert(log->snapshot == SNAPSHOT_WRITING);
    add_to_piece(
        &(OrrRecord){.kind = ORR_RECORD_PIECE, .version = version, .number = UINT64_MAX}, log);
}

void
orr_log_add_incomplete(OrrLog *log, const OrrKeyspace *keyspace)
{
    OrrRecord piece = {.kind = ORR_RECORD_PIECE, .version = orr_keyspace_version(keyspace)};

    g_assert(log->snapshot == SNAPSHOT_WRITING);
    for (size_t i = 0; i < orr_keyspace_coming(keyspace); i++) {
        piece.number = orr_keyspace_coming_number(keyspace, i);

        OrrBytes value = orr_blob_bytes(orr_keyspace_coming_blob(keyspace, piece.number));

        for (piece.offset = 0; piece.offset < value.size; piece.offset += piece.value.size) {
            piece.value =
                orr_bytes(value.data + piece.offset,
                          MIN(value.size - piece.offset, orr_keyspace_piece_size(keyspace)));
            add_to_piece(&piece, log);
        }
    }
}

/* Large values make a piece of few records: none takes long to write. */
static void
add_records(OrrLog *log, const OrrKeyspace *keyspace, size_t budget)
{
    const uint64_t saved_before = saved_size(&log->piece);
    size_t visited = 0;

    while (!log->cursor.done && visited < budget &&
           log->piece.entries->len + saved_size(&log->piece) - saved_before < PIECE_MAX) {
        visited += orr_keyspace_iterate(keyspace, &log->cursor, AT_ONCE, add_to_piece, log);
    }
    orr_block_close(&log->piece);
}

static void
write_piece(OrrLog *log, uint64_t op, bool sync, OrrEffects *out)
{
    orr_effects_store(out, op, ORR_FILE_SNAPSHOT, log->generation, ORR_STORE_APPEND, sync,
                      orr_bytes(log->piece.entries->data, log->piece.entries->len));
    g_byte_array_set_size(log->piece.entries, 0);
}

bool
orr_log_write_records(OrrLog *log, const OrrKeyspace *keyspace, size_t budget, uint64_t op,
                      OrrEffects *out)
{
    bool was_dirty = log->dirty || orr_log_pending(log) > 0;

    if (log->snapshot != SNAPSHOT_WRITING) {
        return false;
    }
    add_records(log, keyspace, budget);
    if (!log->cursor.done) {
        write_piece(log, 0, false, out);
        return false;
    }
    log->snapshot = SNAPSHOT_ENDING;
    log->end_op = op;
    (void)orr_log_flush(log, op, true, out);
    log->dirty = was_dirty; /* The host acknowledges writes only after a sync of its own. */
    return true;
}

void
orr_log_end_snapshot(OrrLog *log, uint64_t end_op, OrrEffects *out)
{
    g_assert(log->snapshot == SNAPSHOT_ENDING);
    orr_store_u64(log->end->data, log->snapshot_count);
    orr_block_put_entry(&log->piece, FRAME_END, orr_bytes(log->end->data, log->end->len));
    orr_block_end_stream(&log->piece.stream);
    log->end_op = end_op;
    write_piece(log, end_op, true, out);
}

bool
orr_log_step(OrrLog *log, OrrKeyspace *keyspace, size_t budget, uint64_t end_op,
             OrrEffects *out)
{
    if (!orr_log_write_records(log, keyspace, budget, 0, out)) {
        return false;
    }
    orr_log_end_snapshot(log, end_op, out);
    return true;
}

void
orr_log_stored(OrrLog *log, uint64_t op, OrrStatus status, OrrEffects *out)
{
    if (op != log->end_op || log->snapshot != SNAPSHOT_ENDING) {
        return; /* of a snapshot that was given up */
    }
    log->snapshot = SNAPSHOT_NONE;
    log->end_op = 0;
    if (status != ORR_OK) {
        orr_effects_store(out, 0, ORR_FILE_SNAPSHOT, log->generation, ORR_STORE_REMOVE, false,
                          ORR_BYTES_EMPTY);
        return;
    }
    if (log->is_copy) {
        note_whole_snapshot(log, log->generation);
    }
    remove_files(out, log->oldest, log->generation - 1);
    log->oldest = log->generation;
}
