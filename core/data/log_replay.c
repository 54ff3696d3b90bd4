/* log_replay.c - applies the entries of one data file, and judges the damage at its end. */
#include "data/keyspace_replay.h"
#include "data/log_loader.h"

static const char *
kind_name(OrrFileKind kind)
{
    return kind == ORR_FILE_LOG ? "log" : "snapshot";
}

OrrStatus
orr_replay_refuse(OrrLogLoader *self, const OrrFile *file, size_t at, const char *why)
{
    g_snprintf(self->result.refused, sizeof self->result.refused,
               "%s.%u is damaged at byte %zu: %s", kind_name(file->kind), file->generation, at,
               why);
    return ORR_MALFORMED;
}

/* Entries */

static void
apply_record(OrrLogLoader *self, OrrRecord *record)
{
    if (self->set_slot != NULL) {
        self->set_slot(record);
    } else {
        orr_record_set_slot(record, self->hash_slot_by);
    }
    orr_keyspace_replay(self->keyspace, record);
    self->result.version = MAX(self->result.version, record->version);
}

/* One record, or one group of them. */
static OrrStatus
apply(OrrLogLoader *self, size_t at, OrrBytes payload)
{
    OrrRecord record;

    while (orr_record_next(&payload, &record) == ORR_OK) {
        if (!orr_keyspace_make_room(self->keyspace)) {
            g_snprintf(self->result.refused, sizeof self->result.refused,
                       "%s.%u does not fit: a node holds at most 16 GiB of small entries",
                       kind_name(self->file->kind), self->file->generation);
            return ORR_MALFORMED;
        }
        apply_record(self, &record);
    }
    return payload.size == 0 ? ORR_OK
                             : orr_replay_refuse(self, self->file, at,
                                                 "its checksum is right, but it is no record");
}

static uint64_t
mark_of(const FrameEntry *entry)
{
    return entry->type == FRAME_STORED && entry->payload.size == 8
               ? orr_load_u64(entry->payload.data)
               : 0;
}

static bool
is_age(const FrameEntry *entry)
{
    return entry->type == FRAME_STORED && entry->payload.size == FRAME_AGE_SIZE;
}

static OrrStatus
replay(OrrLogLoader *self, size_t at, OrrBytes records)
{
    for (OrrBytes rest = records; rest.size > 0;) {
        OrrBytes next = orr_block_take_record(&rest);

        self->result.records++;
        if (self->sink.records != NULL) {
            self->sink.records(self->sink.context, next);
        }
    }
    return apply(self, at, records);
}

static OrrStatus
take_record(OrrLogLoader *self, size_t at, OrrBytes record)
{
    g_autofree uint8_t *joined = NULL;

    if (self->file->kind != ORR_FILE_LOG) {
        self->result.snapshot_records++;
        return apply(self, at, record);
    }
    if (self->parts_have_ended) {
        self->parts_have_ended = false;
        orr_group_parts_clear(&self->parts);
    }
    return replay(self, at, orr_group_parts_add(&self->parts, record, &joined));
}

static OrrStatus
take_meta(OrrLogLoader *self, size_t at, OrrBytes meta)
{
    g_autofree uint8_t *held = NULL;

    if (meta.size > ORR_LOG_META_MAX) {
        return orr_replay_refuse(self, self->file, at, "a meta entry that is too long");
    }
    if (self->parts.size > 0 && self->counts_parts != NULL &&
        self->counts_parts(self->sink.context, meta, self->parts.size)) {
        self->result.torn_size -= self->parts_have_ended ? self->parts.size : 0;
        if (replay(self, at, orr_group_parts_take(&self->parts, &held)) != ORR_OK) {
            return ORR_MALFORMED;
        }
    }
    self->result.meta.size = meta.size;
    memcpy(self->result.meta.bytes, meta.data, meta.size);
    if (self->sink.meta != NULL) {
        self->sink.meta(self->sink.context, meta);
    }
    return ORR_OK;
}

static OrrStatus
take_block(OrrLogLoader *self, size_t at, OrrBytes payload)
{
    OrrBytes records;
    OrrStatus status = orr_block_expand(&self->blocks, payload, &records);

    if (status == ORR_NOT_FOUND) {
        g_snprintf(self->result.refused, sizeof self->result.refused,
                   "%s.%u is compressed with %s: start a program that has this codec",
                   kind_name(self->file->kind), self->file->generation,
                   orr_compression_name(self->blocks.stream.method));
        return ORR_MALFORMED;
    }
    if (status != ORR_OK) {
        return orr_replay_refuse(self, self->file, at,
                                 "its checksum is right, but it does not expand");
    }
    self->budget -= MIN(self->budget, records.size); /* the work is that of the records */
    while (status == ORR_OK && records.size > 0) {
        status = take_record(self, at, orr_block_take_record(&records));
    }
    return status;
}

static OrrStatus
take_entry(OrrLogLoader *self, size_t at, const FrameEntry *entry)
{
    switch (entry->type) {
    case FRAME_RECORD:
        return take_record(self, at, entry->payload);
    case FRAME_BLOCK:
        return take_block(self, at, entry->payload);
    case FRAME_META:
        return take_meta(self, at, entry->payload);
    case FRAME_STORED:
        self->mark = MAX(self->mark, mark_of(entry));
        self->has_ages |= is_age(entry);
        return ORR_OK;
    case FRAME_END:
        if (self->on_trailer != NULL && entry->payload.size > 8) {
            self->on_trailer(self->sink.context,
                             orr_bytes(entry->payload.data + 8, entry->payload.size - 8));
        }
        return ORR_OK;
    case FRAME_VALUE:
    case FRAME_VALUES:
        return orr_replay_refuse(self, self->file, at, "an entry of a state file");
    }
    /* The checksum is right, so this is no damage. */
    g_snprintf(self->result.refused, sizeof self->result.refused,
               "%s.%u is of a later release, with entries of type %u: start that release",
               kind_name(self->file->kind), self->file->generation, (unsigned)entry->type);
    return ORR_MALFORMED;
}

/* Damage that a power cut explains */

/* The entries of a log say this about their age. */
typedef struct Ages {
    bool is_told; /* The node writes entries of ages. Otherwise the times of records must do. */
    uint64_t old_until; /* The entries up to this one are older than FRAME_UNSYNCED_MAX_MS. */
    int64_t first_ms;
    int64_t last_ms;
} Ages;

static void
note_age(Ages *ages, const FrameEntry *entry)
{
    OrrBytes rest = entry->payload;
    OrrRecord record;

    if (is_age(entry)) {
        ages->is_told = true;
        ages->old_until = MAX(ages->old_until, orr_load_u64(entry->payload.data));
    } else if (entry->type == FRAME_BLOCK) {
        ages->last_ms = orr_block_wall_ms(entry->payload);
    } else if (entry->type == FRAME_RECORD && orr_record_next(&rest, &record) == ORR_OK) {
        ages->last_ms = record.wall_ms;
    }
    ages->first_ms = ages->first_ms == 0 ? ages->last_ms : ages->first_ms;
}

/* True if the kernel must have written an entry that precedes those of `ages`. */
static bool
is_old(const Ages *ages, uint64_t sequence)
{
    return ages->is_told ? ages->old_until >= sequence
                         : ages->last_ms - ages->first_ms >= FRAME_UNSYNCED_MAX_MS;
}

/* Blocks of a file reach the disk in any order, and its size before them: what was not synced
 * may have holes anywhere, with whole entries behind them. A mark that covers the hole says
 * that it was synced, and is damaged. A log without any mark is of a version that wrote none,
 * is never synced (appendfsync: no), or is a second old: then a hole is of zeros, and of the
 * last minute. */
bool
orr_replay_is_torn(const OrrLogLoader *self, FrameReader rest)
{
    const uint64_t missing = rest.next_sequence;
    const size_t from = rest.at;
    size_t to = 0;
    uint64_t mark = self->mark;
    Ages ages = {.is_told = self->has_ages};
    FrameEntry entry;

    while (orr_frame_skip(&rest, &entry)) {
        to = to == 0 ? rest.at - entry.payload.size - FRAME_ENTRY_SIZE : to;
        mark = MAX(mark, mark_of(&entry));
        note_age(&ages, &entry);
    }
    if (mark >= self->begin) {
        return mark < missing;
    }
    to = to == 0 ? rest.content.size : to;
    return orr_frame_has_hole(rest.content, from, to) && !is_old(&ages, missing);
}

/* Reads on in the present file. ORR_OK: it is over; ORR_AGAIN: the budget is */
OrrStatus
orr_replay_read_on(OrrLogLoader *self)
{
    FrameEntry entry;
    OrrStatus status;
    size_t at = self->reader.at;

    while ((status = orr_frame_next(&self->reader, &entry)) == ORR_OK) {
        size_t size = self->reader.at - at;

        self->read += size;
        status = take_entry(self, at, &entry);
        if (status != ORR_OK) {
            return status;
        }
        at = self->reader.at;
        if (size >= self->budget) {
            self->budget = 0;
            return ORR_AGAIN;
        }
        self->budget -= size;
    }
    if (status == ORR_MALFORMED && (self->file->kind != ORR_FILE_LOG || self->refuses_holes ||
                                    !orr_replay_is_torn(self, self->reader))) {
        return orr_replay_refuse(self, self->file, at,
                                 "a broken entry with whole ones after it");
    }
    self->cut = (Cut){self->file, at};
    self->result.torn_size +=
        self->file->content.size - at + (self->parts_have_ended ? 0 : self->parts.size);
    self->parts_have_ended = true;
    return ORR_OK;
}

/* A write at the end of one log failed when the next had begun. As long as the next does not
 * say that all before it was stored, nothing in it has been acknowledged. Logs that a process
 * began when it started say so a moment later; those of a version that did not say it are older
 * than a minute when it was so. */
bool
orr_replay_follows_stored(const OrrLogLoader *self)
{
    FrameReader reader = self->reader;
    FrameEntry entry;
    Ages ages = {.is_told = self->has_ages};

    while (orr_frame_skip(&reader, &entry)) { /* A mark may follow a damaged entry. */
        if (mark_of(&entry) > self->result.sequence) {
            return true;
        }
        note_age(&ages, &entry);
    }
    return is_old(&ages, self->result.sequence + 1);
}

uint32_t
orr_replay_whole_snapshot(const OrrLogLoader *self)
{
    FrameReader reader = self->reader;
    FrameEntry entry;

    while (orr_frame_skip(&reader, &entry)) {
        if (entry.type == FRAME_STORED && entry.payload.size == 4) {
            return orr_load_u32(entry.payload.data);
        }
    }
    return 0;
}
