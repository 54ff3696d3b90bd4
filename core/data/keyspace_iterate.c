#include "data/keyspace_private.h"

#include "base/blob_edits.h"
#include "wire/bytes.h"

#include <glib.h>

OrrKeyspaceCursor
orr_keyspace_cursor(uint16_t first, uint16_t last)
{
    return (OrrKeyspaceCursor){.slot = first, .last = last, .done = first > last};
}

typedef struct Walk {
    const OrrKeyspace *keyspace;
    OrrKeyspaceCursor *cursor;
    size_t budget;
    size_t count;
    OrrRecordFunc visit;
    void *context;
    bool expands; /* the entries with a trailer of a second keyspace */
} Walk;

static void
tell(Walk *walk, const OrrRecord *record)
{
    walk->count++;
    walk->visit(record, walk->context);
}

/* Emits the pieces of the value from `*at` on, as far as `budget` allows. Returns true if none
 * is left. */
static bool
tell_pieces(Walk *walk, const OrrRecord *record, size_t *at, size_t budget)
{
    OrrRecord piece = {.kind = ORR_RECORD_PIECE,
                       .slot = record->slot,
                       .version = record->version,
                       .number = record->number};

    while (*at < record->value.size && walk->count < budget) {
        piece.offset = *at;
        piece.value = orr_bytes(record->value.data + *at,
                                MIN(record->value.size - *at, walk->keyspace->piece_size));
        *at += piece.value.size;
        tell(walk, &piece);
    }
    return *at >= record->value.size;
}

static void
tell_name_of_pieces(Walk *walk, OrrRecord record)
{
    record.value.data = NULL;
    record.blob = NULL;
    tell(walk, &record);
}

static void
tell_without_pause(Walk *walk, OrrRecord record)
{
    size_t at = 0;

    if (record.value.size <= walk->keyspace->piece_size) {
        tell(walk, &record);
        return;
    }
    record.number = record.version | ORR_TOLD;
    (void)tell_pieces(walk, &record, &at, SIZE_MAX);
    tell_name_of_pieces(walk, record);
}

static int
compare_offsets(const void *a, const void *b, void *unused)
{
    size_t first = ((const OrrBlobEdit *)a)->offset;
    size_t second = ((const OrrBlobEdit *)b)->offset;

    (void)unused;
    return (first > second) - (first < second);
}

/* Joins parts that are at most `gap` bytes apart. Returns how many remain. */
static size_t
join_parts(OrrBlobEdit *parts, size_t count, size_t gap)
{
    OrrBlobEdit *last = parts;

    if (count == 0) {
        return 0;
    }
    g_qsort_with_data(parts, (gint)count, sizeof *parts, compare_offsets, NULL);
    for (size_t i = 1; i < count; i++) {
        if (parts[i].offset <= last->offset + last->size + gap) {
            last->size = MAX(last->size, parts[i].offset + parts[i].size - last->offset);
        } else {
            *++last = parts[i];
        }
    }
    return (size_t)(last - parts) + 1;
}

/* The pieces may lack the edits since `begun`. They get that version then, and the edited parts
 * follow with their present bytes. The last record has the present version. */
static void
finish_blob(Walk *walk, OrrRecord record, OrrVersion begun)
{
    size_t count;
    const OrrBlobEdit *edits = orr_blob_edits_after(record.blob, begun, &count);
    g_autofree OrrBlobEdit *parts = g_memdup2(edits, count * sizeof *edits);
    OrrVersion present = record.version;

    /* A shorter gap costs less than another record. */
    count = join_parts(
        parts, count,
        orr_record_size(&(OrrRecord){.kind = ORR_RECORD_OVERWRITE, .key = record.key}));
    record.version = count > 0 ? begun : present;
    tell_name_of_pieces(walk, record);
    for (size_t i = 0; i < count; i++) {
        tell_without_pause(walk,
                           (OrrRecord){.kind = ORR_RECORD_OVERWRITE,
                                       .slot = record.slot,
                                       .version = i + 1 < count ? edits[i].version : present,
                                       .key = record.key,
                                       .offset = parts[i].offset,
                                       .value = orr_bytes(record.value.data + parts[i].offset,
                                                          parts[i].size)});
    }
    orr_blob_end_copy(record.blob);
}

/* A receiver that takes records in any order cannot apply edits. */
static bool
may_resume(const OrrKeyspaceCursor *cursor, const OrrBlob *blob)
{
    size_t count;

    return cursor->large != 0 && orr_blob_is_being_copied(blob) &&
           orr_blob_mark(blob) <= cursor->large &&
           !(cursor->with_deleted && orr_blob_edits_after(blob, cursor->large, &count) != NULL);
}

static bool
tell_blob(Walk *walk, OrrRecord record)
{
    OrrKeyspaceCursor *cursor = walk->cursor;

    if (!may_resume(cursor, record.blob)) {
        orr_blob_begin_copy(record.blob);
        cursor->large = record.version;
        cursor->large_at = 0;
    }
    record.number = cursor->large | ORR_TOLD;
    if (!tell_pieces(walk, &record, &cursor->large_at, walk->budget)) {
        return false;
    }
    finish_blob(walk, record, cursor->large);
    cursor->large = 0;
    return true;
}

/* Returns false if the budget is spent in the middle of the value. */
static bool
tell_value(Walk *walk, const OrrRecord *record)
{
    if (walk->cursor->in_pieces && record->blob != NULL && record->value.size > 0) {
        return tell_blob(walk, *record);
    }
    /* A value that was written under lww has no blob, which would show a change during a pause.
     * The store of lww knows no pieces. */
    if (walk->cursor->in_pieces && record->value.size > ORR_PIECE_SIZE &&
        !walk->keyspace->store.is_second) {
        tell_without_pause(walk, *record);
    } else {
        tell(walk, record);
    }
    return true;
}

/* Whole keys */

static void
tell_expiry(Walk *walk, OrrBytes key, OrrVersion version, int64_t expire_ms)
{
    tell(walk, &(OrrRecord){.kind = ORR_RECORD_EXPIRE,
                            .slot = walk->cursor->slot,
                            .version = version,
                            .expire_ms = expire_ms,
                            .key = key});
}

static void
tell_deletion(Walk *walk, const OrrEntry *entry, OrrVersion version)
{
    OrrRecord record = {.kind = ORR_RECORD_DELETE,
                        .slot = walk->cursor->slot,
                        .version = version,
                        .key = orr_entry_key(entry)};

    if (walk->cursor->with_deleted && version > 0) {
        tell(walk, &record);
    }
}

/* A receiver that gets records in order needs one record, with the latest version; one that
 * gets them in any order needs the expiry apart, if that is newer. */
static bool
tell_string(Walk *walk, const OrrEntry *entry)
{
    bool apart = walk->cursor->with_deleted && (entry->flags & ORR_ENTRY_OWN_TIME) != 0;
    OrrRecord record = {.kind = ORR_RECORD_STRING,
                        .slot = walk->cursor->slot,
                        .version = apart ? entry->version : orr_entry_expire_version(entry),
                        .expire_ms = apart ? ORR_EXPIRE_NEVER : orr_entry_expire_ms(entry),
                        .key = orr_entry_key(entry),
                        .value = orr_entry_value(entry),
                        .blob = orr_entry_blob(entry)};
    bool whole = tell_value(walk, &record);

    if (whole && apart) {
        tell_expiry(walk, record.key, orr_entry_expire_version(entry),
                    orr_entry_expire_ms(entry));
    }
    return whole;
}

static void
tell_shared(Walk *walk, const OrrEntry *entry)
{
    const OrrKeyspace *second = walk->keyspace;
    OrrRecord record = orr_shared_record(second, entry, walk->cursor->slot);

    if (walk->expands) {
        record.value = second->expand(second->expand_context, record.field, record.value);
        record.field = ORR_BYTES_EMPTY;
    }
    tell(walk, &record);
}

static void
tell_deleted_key(Walk *walk, const OrrEntry *entry)
{
    tell_deletion(walk, entry, entry->version);
    if (walk->cursor->with_deleted &&
        (entry->flags & (ORR_ENTRY_OWN_TIME | ORR_ENTRY_EXPIRES)) != 0) {
        tell_expiry(walk, orr_entry_key(entry), orr_entry_expire_version(entry),
                    orr_entry_expire_ms(entry));
    }
}

/* Fields */

static void
tell_field_expiry(Walk *walk, const OrrEntry *entry, const OrrField *field)
{
    tell(walk, &(OrrRecord){.kind = ORR_RECORD_EXPIRE_FIELD,
                            .slot = walk->cursor->slot,
                            .version = field->expire_version,
                            .key = orr_entry_key(entry),
                            .field = field->name,
                            .field_expire_ms = field->expire_ms});
}

static bool
tell_field(Walk *walk, const OrrEntry *entry, const OrrField *field)
{
    bool exact = walk->cursor->with_deleted;
    bool apart = exact && (field->expire_version > field->version ||
                           (field->deleted && field->expire_ms != ORR_EXPIRE_NEVER));
    OrrRecord record = {.kind =
                            field->deleted ? ORR_RECORD_DELETE_FIELD : ORR_RECORD_HASH_FIELD,
                        .slot = walk->cursor->slot,
                        .version = apart ? field->version : field->expire_version,
                        .key = orr_entry_key(entry),
                        .field = field->name,
                        .value = field->value,
                        .blob = field->blob};

    if (field->deleted && !exact) {
        return true;
    }
    if (!field->deleted) {
        /* an expiry of the key that is newer than the field comes behind all fields */
        bool known = !exact || entry->version <= record.version;

        record.expire_ms = known ? orr_entry_expire_ms(entry) : ORR_EXPIRE_NEVER;
        record.expire_version = exact && known ? entry->version : 0;
        record.field_expire_ms = apart ? ORR_EXPIRE_NEVER : field->expire_ms;
    }
    if (record.version > 0 && !tell_value(walk, &record)) {
        return false;
    }
    if (apart) {
        tell_field_expiry(walk, entry, field);
    }
    return true;
}

/* Fields of a table from where the cursor is. False: the budget is spent, and more are left. */
static bool
walk_field_table(Walk *walk, const OrrEntry *entry, const OrrHash *hash)
{
    OrrBatch batch[ORR_BATCH_MAX];
    uint64_t *position = &walk->cursor->field_position;
    uint64_t paused_at = *position;

    do {
        size_t count =
            orr_table_batch(&walk->keyspace->store, &hash->table, *position, batch, position);

        for (size_t i = 0; i < count; i++) {
            OrrField field = orr_field_of_entry(batch[i].entry);

            if (batch[i].hash != paused_at) {
                walk->cursor->large = 0; /* The pieces so far were of another field. */
            }
            if (!tell_field(walk, entry, &field)) {
                *position = batch[i].hash;
                return false;
            }
        }
    } while (*position != 0 && walk->count < walk->budget);
    return *position == 0;
}

static bool
walk_hash(Walk *walk, const OrrEntry *entry)
{
    OrrHash hash = orr_hash_read(entry);
    OrrField field;

    if (!walk->cursor->inside) {
        tell_deletion(walk, entry, hash.floor);
    }
    if (!hash.small && !walk_field_table(walk, entry, &hash)) {
        return false;
    }
    while (hash.small && orr_small_field_next(&hash.fields, &field)) {
        (void)tell_field(walk, entry, &field);
    }
    if (walk->keyspace->notes_parts && !walk->cursor->with_deleted) {
        return true; /* an EXPIRE would reach the slot of the hash's name; the fields have it
                        too */
    }
    /* an expiry that is set, or was taken away after all fields were written, has a version of
     * its own */
    if ((walk->cursor->with_deleted && entry->version > 0) ||
        (orr_entry_is_live(entry) &&
         (orr_entry_expire_ms(entry) != ORR_EXPIRE_NEVER || entry->version > hash.newest))) {
        tell_expiry(walk, orr_entry_key(entry), entry->version, orr_entry_expire_ms(entry));
    }
    return true;
}

static bool
walk_entry(Walk *walk, const OrrEntry *entry)
{
    switch (orr_entry_type(entry)) {
    case ORR_ENTRY_STRING:
        if (walk->keyspace->store.is_second && orr_flags_have_trailer(entry->flags)) {
            tell_shared(walk, entry);
            return true;
        }
        return tell_string(walk, entry);
    case ORR_ENTRY_DELETED:
        tell_deleted_key(walk, entry);
        return true;
    case ORR_ENTRY_SMALL_HASH:
    case ORR_ENTRY_TABLE_HASH:
        return walk_hash(walk, entry);
    }
    return true;
}

/* One bucket; the cursor ends after it, or inside what is too large for the budget. */
static void
walk_bucket(Walk *walk, const OrrTable *table)
{
    OrrKeyspaceCursor *cursor = walk->cursor;
    OrrBatch batch[ORR_BATCH_MAX];
    uint64_t next;
    size_t count =
        orr_table_batch(&walk->keyspace->store, table, cursor->position, batch, &next);

    for (size_t i = 0; i < count; i++) {
        if (!cursor->inside || batch[i].hash != cursor->position) {
            cursor->inside = false;
            cursor->field_position = 0;
            cursor->large = 0;
        }
        if (!walk_entry(walk, batch[i].entry)) {
            cursor->inside = true;
            cursor->position = batch[i].hash;
            return;
        }
        cursor->inside = false;
    }
    cursor->position = next;
    cursor->inside = false;
}

/* Emits the slot's FLUSH, unless it was purged. */
static void
tell_floor(Walk *walk)
{
    const OrrKeyspaceCursor *cursor = walk->cursor;
    OrrVersion floor = orr_slot_floor(walk->keyspace, cursor->slot);
    uint8_t range[4];

    if (cursor->with_deleted && floor > 0 && cursor->position == 0 && !cursor->inside) {
        orr_store_u16(range, cursor->slot);
        orr_store_u16(range + 2, cursor->slot);
        tell(walk, &(OrrRecord){.kind = ORR_RECORD_FLUSH,
                                .version = floor,
                                .value = orr_bytes(range, sizeof range)});
    }
}

static void
next_slot(OrrKeyspaceCursor *cursor)
{
    cursor->position = 0;
    cursor->inside = false;
    if (cursor->slot == cursor->last) {
        cursor->done = true;
    } else {
        cursor->slot++;
    }
}

static size_t
iterate(Walk walk)
{
    OrrKeyspaceCursor *cursor = walk.cursor;

    while (!cursor->done && walk.count < walk.budget) {
        const OrrSlotData *data = orr_slot_data(walk.keyspace, cursor->slot);

        tell_floor(&walk);
        if (data == NULL || data->table.root == ORR_REF_NONE) {
            next_slot(cursor);
            continue;
        }
        walk_bucket(&walk, &data->table);
        if (cursor->position == 0) {
            next_slot(cursor);
        }
    }
    return walk.count;
}

size_t
orr_keyspace_iterate(const OrrKeyspace *keyspace, OrrKeyspaceCursor *cursor, size_t budget,
                     OrrRecordFunc visit, void *context)
{
    return iterate((Walk){keyspace, cursor, MAX(budget, (size_t)1), 0, visit, context, true});
}

size_t
orr_keyspace_iterate_shared(const OrrKeyspace *second, OrrKeyspaceCursor *cursor, size_t budget,
                            OrrRecordFunc visit, void *context)
{
    return iterate((Walk){second, cursor, MAX(budget, (size_t)1), 0, visit, context, false});
}
