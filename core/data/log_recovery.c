/* log_recovery.c - from the bytes of a node's data files to its keyspace, in steps. */
#include "data/log_loader.h"

/* Refusals */

static const OrrFile *
find_file(const OrrLogLoader *self, OrrFileKind kind, uint32_t generation)
{
    for (guint i = 0; i < self->files->len; i++) {
        const OrrFile *file = &g_array_index(self->files, OrrFile, i);

        if (file->kind == kind && file->generation == generation) {
            return file;
        }
    }
    return NULL;
}

/* The byte up to which a file is whole. */
static size_t
whole_size(const OrrFile *file)
{
    FrameReader reader;
    FrameHeader header;
    FrameEntry entry;

    if (orr_frame_open(&reader, file->content, &header) != ORR_OK) {
        return 0;
    }
    while (orr_frame_next(&reader, &entry) == ORR_OK) {
    }
    return reader.at;
}

/* The log of this generation begins later than what was read ends, and what is between them was
 * on the disk once: in the log before it, or in the snapshot that took that one's place. */
static OrrStatus
refuse_gap(OrrLogLoader *self, uint32_t generation)
{
    const OrrFile *snapshot = find_file(self, ORR_FILE_SNAPSHOT, generation);

    if (self->cut.file != NULL && self->cut.file->generation + 1 == generation) {
        return orr_replay_refuse(self, self->cut.file, self->cut.at,
                                 "more was on the disk, and is broken or missing");
    }
    if (snapshot != NULL) {
        return orr_replay_refuse(self, snapshot, whole_size(snapshot),
                                 "it was whole once, and no older file can replace it");
    }
    g_snprintf(self->result.refused, sizeof self->result.refused,
               "log.%u and snapshot.%u are missing: log.%u goes on from one of them",
               generation - 1, generation, generation);
    return ORR_MALFORMED;
}

/* Files */

/* ORR_AGAIN: a log that has nothing, not even its header. */
static OrrStatus
open_file(OrrLogLoader *self, const OrrFile *file, FrameHeader *header)
{
    OrrStatus status = orr_frame_open(&self->reader, file->content, header);

    if (status == ORR_MALFORMED && file->kind == ORR_FILE_LOG) { /* its first block is lost? */
        FrameReader rest = {file->content, 0, self->result.sequence + 1};

        self->mark = 0;
        self->begin = rest.next_sequence;
        status = orr_frame_has_hole(file->content, 0, MIN(file->content.size, 512)) &&
                         orr_replay_is_torn(self, rest)
                     ? ORR_AGAIN
                     : status;
    }
    if (status == ORR_AGAIN) {
        self->result.torn_size += file->content.size;
        return ORR_AGAIN;
    }
    if (status != ORR_OK || header->kind != file->kind ||
        header->generation != file->generation) {
        return orr_replay_refuse(self, file, 0,
                                 "not a file of this kind, or its header is broken");
    }
    if (!orr_id_is_none(&self->owner.node) && !orr_id_equal(&self->owner.node, &header->node)) {
        return orr_replay_refuse(
            self, file, 0, "another node wrote it, or state.N is missing or has no entry");
    }
    orr_block_end_stream(&self->blocks.stream);
    self->file = file;
    self->begin = header->sequence;
    self->mark = 0;
    return ORR_OK;
}

/* Whether a log counts. One that begins with other data counts only with its own snapshot, and
 * one whose beginning is missing not at all, if nothing in it was acknowledged: they are of a
 * copy, or of a write, that never was whole. The node that finds such files removes them and
 * goes on in a new one, which continues the last that counts; and a power cut may undo the
 * removal. */
static bool
counts(const OrrLogLoader *self, const FrameHeader *header)
{
    const OrrLogRecovery *result = &self->result;

    if ((header->flags & FRAME_RESTART) != 0 &&
        self->generation != result->snapshot_generation) {
        return false;
    }
    if (result->ignored_from > 0) {
        return header->sequence == result->sequence + 1;
    }
    return header->sequence <= result->sequence + 1 || self->generation == self->first ||
           orr_replay_follows_stored(self);
}

/* The first log after all before it was given up: it begins with nothing, and needs neither a
 * snapshot nor what was there. */
static bool
begins_anew(const OrrLogLoader *self)
{
    return self->owner.from > 0 && self->generation == self->owner.from &&
           self->result.snapshot_generation == 0;
}

/* Older files are removed only when a snapshot is whole. Without them, a log that needs its
 * snapshot is not part of an unfinished copy: the snapshot was damaged later. */
static bool
has_lost_snapshot(const OrrLogLoader *self, const FrameHeader *header)
{
    return (header->flags & FRAME_RESTART) != 0 && self->result.snapshot_generation == 0 &&
           self->generation == self->result.oldest_generation && self->generation > self->first;
}

/* ORR_OK: read it; ORR_AGAIN: there is nothing in it that counts */
static OrrStatus
open_log(OrrLogLoader *self, const OrrFile *file)
{
    OrrLogRecovery *result = &self->result;
    FrameHeader header;
    OrrStatus status = open_file(self, file, &header);

    if (status != ORR_OK) {
        return status;
    }
    if (begins_anew(self)) {
        result->sequence = header.sequence - 1;
    } else if (has_lost_snapshot(self, &header)) {
        return refuse_gap(self, self->generation);
    } else if (!counts(self, &header)) {
        uint32_t whole = orr_replay_whole_snapshot(self);

        if (whole > result->snapshot_generation) {
            self->cut.file = NULL; /* The log before a copy is not at fault. */
            return refuse_gap(self, whole);
        }
        result->ignored_from =
            result->ignored_from > 0 ? result->ignored_from : self->generation;
        self->file = NULL;
        return ORR_AGAIN;
    }
    if (header.sequence != result->sequence + 1) {
        return refuse_gap(self, self->generation);
    }
    result->last_generation = self->generation;
    result->ignored_from = 0; /* what was given up before it goes with the next snapshot */
    return ORR_OK;
}

/* A snapshot is whole only when the log that begins with it is on the disk, and older files are
 * removed only then. */
static OrrStatus
check_log_lost(OrrLogLoader *self)
{
    if (self->generation != self->result.snapshot_generation ||
        self->result.oldest_generation != self->generation) {
        return ORR_AGAIN;
    }
    g_snprintf(self->result.refused, sizeof self->result.refused,
               "log.%u is missing or empty: it has what was written after snapshot.%u",
               self->generation, self->generation);
    return ORR_MALFORMED;
}

static OrrStatus
step_logs(OrrLogLoader *self)
{
    OrrStatus status = ORR_OK;

    if (self->file == NULL) {
        const OrrFile *file = find_file(self, ORR_FILE_LOG, self->generation);

        status = file == NULL ? ORR_AGAIN : open_log(self, file);
        status = status == ORR_AGAIN ? check_log_lost(self) : status;
    }
    if (status == ORR_OK) {
        status = orr_replay_read_on(self);
        if (status != ORR_OK) {
            return status;
        }
        self->result.sequence = self->reader.next_sequence - 1;
        self->file = NULL;
    }
    if (status == ORR_MALFORMED) {
        return status;
    }
    if (self->generation >= self->result.generation) {
        self->phase = PHASE_DONE;
    } else {
        self->generation++;
    }
    return ORR_OK;
}

/* Snapshots */

static void
begin_logs(OrrLogLoader *self, uint32_t first)
{
    self->phase = PHASE_LOGS;
    self->file = NULL;
    self->first = self->generation = first;
}

static OrrStatus
step_snapshot(OrrLogLoader *self)
{
    OrrStatus status = orr_replay_read_on(self);

    if (status == ORR_OK) {
        orr_keyspace_told(self->keyspace);
        self->cut = (Cut){NULL, 0};
        begin_logs(self, self->result.snapshot_generation);
    }
    return status;
}

/* The one under check is whole: it is read from its beginning. */
static OrrStatus
begin_snapshot(OrrLogLoader *self)
{
    FrameHeader header;
    OrrStatus status = open_file(self, self->file, &header);

    if (status == ORR_OK) {
        self->phase = PHASE_SNAPSHOT;
        self->result.snapshot_generation = self->generation;
        self->result.sequence = header.sequence - 1;
    }
    return status;
}

/* The newest before `generation` that may count, or NULL. */
static const OrrFile *
next_snapshot(const OrrLogLoader *self, uint32_t generation)
{
    const OrrFile *best = NULL;

    for (guint i = 0; i < self->files->len; i++) {
        const OrrFile *file = &g_array_index(self->files, OrrFile, i);

        if (file->kind == ORR_FILE_SNAPSHOT && file->generation >= self->owner.from &&
            file->generation < generation &&
            (best == NULL || file->generation > best->generation)) {
            best = file;
        }
    }
    return best;
}

/* A snapshot is removed if its log cannot be written, and a power cut may undo that. A start in
 * between has continued the older files, so its log begins before the snapshot. */
static bool
was_given_up(const OrrLogLoader *self, const FrameHeader *snapshot)
{
    for (guint i = 0;
         self->result.oldest_generation < snapshot->generation && i < self->files->len; i++) {
        const OrrFile *file = &g_array_index(self->files, OrrFile, i);
        FrameReader reader;
        FrameHeader header;

        if (file->kind == ORR_FILE_LOG && file->generation > snapshot->generation &&
            orr_frame_open(&reader, file->content, &header) == ORR_OK &&
            (header.flags & FRAME_RESTART) == 0 && header.sequence < snapshot->sequence) {
            return true;
        }
    }
    return false;
}

/* A snapshot is whole if it ends with its END entry, and so is everything before it. */
static OrrStatus
step_check(OrrLogLoader *self)
{
    FrameEntry entry = {.type = FRAME_META};
    FrameHeader header;
    size_t at;

    if (self->file == NULL) {
        self->file = next_snapshot(self, self->generation);
        if (self->file == NULL) {
            begin_logs(self, MAX(self->owner.from, 1));
            return ORR_OK;
        }
        self->generation = self->file->generation;
        if (orr_frame_open(&self->reader, self->file->content, &header) != ORR_OK ||
            header.kind != ORR_FILE_SNAPSHOT || header.generation != self->generation ||
            was_given_up(self, &header)) {
            self->file = NULL;
            return ORR_OK;
        }
    }
    at = self->reader.at;
    while (orr_frame_next(&self->reader, &entry) == ORR_OK) {
        if (entry.type == FRAME_END) {
            break;
        }
        if (self->reader.at - at >= self->budget) {
            self->read += self->reader.at - at;
            self->budget = 0;
            return ORR_AGAIN;
        }
    }
    self->read += self->reader.at - at;
    self->budget -= MIN(self->budget, self->reader.at - at);
    if (entry.type == FRAME_END && self->reader.at == self->file->content.size) {
        return begin_snapshot(self);
    }
    self->file = NULL;
    return ORR_OK;
}

/* Life */

static void
add_file(OrrLogLoader *self, const OrrFile *file)
{
    OrrLogRecovery *result = &self->result;

    if (file->kind != ORR_FILE_LOG && file->kind != ORR_FILE_SNAPSHOT) {
        return;
    }
    g_array_append_val(self->files, *file);
    self->size +=
        file->content.size * (file->kind == ORR_FILE_SNAPSHOT ? 2 : 1); /* read twice */
    result->generation = MAX(result->generation, file->generation);
    if (result->oldest_generation == 0 || file->generation < result->oldest_generation) {
        result->oldest_generation = file->generation;
    }
}

OrrLogLoader *
orr_log_loader_new(const OrrFile *files, size_t file_count, const OrrLogOwner *owner,
                   OrrHashSlotBy hash_slot_by, OrrKeyspace *keyspace,
                   const OrrLogRecoverySink *sink)
{
    OrrLogLoader *self = g_new0(OrrLogLoader, 1);

    self->files = g_array_new(FALSE, FALSE, sizeof(OrrFile));
    self->owner = *owner;
    self->hash_slot_by = hash_slot_by;
    self->keyspace = keyspace;
    if (sink != NULL) {
        self->sink = *sink;
    }
    for (size_t i = 0; i < file_count; i++) {
        add_file(self, &files[i]);
    }
    if (owner->from > 0) {
        /* the next generation counts, too, where no file is left */
        self->result.generation = MAX(self->result.generation, owner->from - 1);
    }
    self->generation = UINT32_MAX;
    return self;
}

void
orr_log_loader_free(OrrLogLoader *self)
{
    if (self != NULL) {
        g_array_unref(self->files);
        orr_block_reader_clear(&self->blocks);
        orr_group_parts_clear(&self->parts);
        g_free(self);
    }
}

void
orr_log_loader_set_codecs(OrrLogLoader *self, const OrrCodecs *codecs)
{
    self->blocks.codecs = *codecs;
}

void
orr_log_loader_redirect(OrrLogLoader *loader, OrrKeyspace *keyspace,
                        void (*set_slot)(OrrRecord *record))
{
    loader->keyspace = keyspace;
    loader->set_slot = set_slot;
}

void
orr_log_loader_on_trailer(OrrLogLoader *loader, OrrLogTrailerSink sink)
{
    loader->on_trailer = sink;
}

void
orr_log_loader_on_parts(OrrLogLoader *loader, OrrLogCountsParts counts_parts)
{
    loader->counts_parts = counts_parts;
}

void
orr_log_loader_refuse_holes(OrrLogLoader *self)
{
    self->refuses_holes = true;
}

OrrStatus
orr_log_loader_step(OrrLogLoader *self, size_t budget)
{
    OrrStatus status = self->status;

    self->budget = budget;
    while (status == ORR_OK && self->phase != PHASE_DONE) {
        switch (self->phase) {
        case PHASE_CHECK:
            status = step_check(self);
            break;
        case PHASE_SNAPSHOT:
            status = step_snapshot(self);
            break;
        case PHASE_LOGS:
            status = step_logs(self);
            break;
        case PHASE_DONE:
            break;
        }
    }
    self->status = status == ORR_AGAIN ? ORR_OK : status;
    return status;
}

uint32_t
orr_log_loader_milli(const OrrLogLoader *self)
{
    return self->size == 0 ? 1000 : (uint32_t)MIN(self->read * 1000 / self->size, 1000);
}

const OrrLogRecovery *
orr_log_loader_result(const OrrLogLoader *self)
{
    return &self->result;
}

OrrStatus
orr_log_recover(const OrrFile *files, size_t file_count, const OrrLogOwner *owner,
                OrrHashSlotBy hash_slot_by, OrrKeyspace *keyspace,
                const OrrLogRecoverySink *sink, OrrLogRecovery *recovery)
{
    OrrLogLoader *loader =
        orr_log_loader_new(files, file_count, owner, hash_slot_by, keyspace, sink);
    OrrStatus status = orr_log_loader_step(loader, SIZE_MAX);

    *recovery = *orr_log_loader_result(loader);
    orr_log_loader_free(loader);
    return status;
}
