/* keyspace_large.c - values too large for one record: they come in pieces,
 * and live in blobs. */
#include "base/blob_edits.h"
#include "data/keyspace_private.h"

#include <glib.h>

#define FREED_AT_ONCE (8u << 20) /* bytes */

void
orr_keyspace_set_piece_size(OrrKeyspace *keyspace, size_t size)
{
    keyspace->piece_size = size;
}

size_t
orr_keyspace_piece_size(const OrrKeyspace *keyspace)
{
    return keyspace->piece_size;
}

size_t
orr_keyspace_coming(const OrrKeyspace *keyspace)
{
    return keyspace->coming_count;
}

uint64_t
orr_keyspace_coming_number(const OrrKeyspace *keyspace, size_t index)
{
    return index < keyspace->coming_count ? keyspace->coming[index].number : 0;
}

void
orr_large_keep(OrrKeyspace *keyspace, OrrBlob *blob)
{
    keyspace->large_size += orr_blob_bytes(blob).size;
    keyspace->large_count++;
    (void)orr_blob_ref(blob);
}

/* The system takes milliseconds to take back a hundred megabytes:
 * it gets them piece by piece. */
static void
let_die(OrrKeyspace *keyspace, OrrBlob *blob)
{
    if (keyspace->dying_count == keyspace->dying_room) {
        keyspace->dying_room = MAX((size_t)4, keyspace->dying_room * 2);
        keyspace->dying = g_renew(OrrBlob *, keyspace->dying, keyspace->dying_room);
    }
    keyspace->dying[keyspace->dying_count++] = blob;
}

void
orr_large_release(OrrKeyspace *keyspace, OrrBlob *blob)
{
    size_t size = orr_blob_bytes(blob).size;

    keyspace->large_size -= size;
    keyspace->large_count--;
    if (size > FREED_AT_ONCE && !orr_blob_is_shared(blob)) {
        let_die(keyspace, blob);
    } else {
        orr_blob_unref(blob);
    }
}

bool
orr_large_free_some(OrrKeyspace *keyspace)
{
    OrrBlob *blob;
    size_t size;

    if (keyspace->dying_count == 0) {
        return false;
    }
    blob = keyspace->dying[keyspace->dying_count - 1];
    size = orr_blob_bytes(blob).size;
    if (size > FREED_AT_ONCE) {
        orr_blob_cut(blob, size - FREED_AT_ONCE);
    } else {
        orr_blob_unref(blob);
        keyspace->dying_count--;
    }
    return true;
}

static void
write_blob(OrrKeyspace *keyspace, OrrBlob *blob, size_t offset, OrrBytes bytes)
{
    keyspace->large_size -= orr_blob_bytes(blob).size;
    orr_blob_write(blob, offset, bytes);
    keyspace->large_size += orr_blob_bytes(blob).size;
}

/* What is coming */

/* The last one first: as a rule its pieces come. NULL: there is none. */
static OrrComing *
find_coming(const OrrKeyspace *keyspace, uint64_t number)
{
    for (size_t i = keyspace->coming_count; i-- > 0;) {
        if (keyspace->coming[i].number == number) {
            return &keyspace->coming[i];
        }
    }
    return NULL;
}

OrrBlob *
orr_keyspace_coming_blob(const OrrKeyspace *keyspace, uint64_t number)
{
    const OrrComing *coming = find_coming(keyspace, number);

    return coming != NULL ? coming->blob : NULL;
}

static OrrComing *
add_coming(OrrKeyspace *keyspace, uint64_t number)
{
    OrrComing *coming;

    if (keyspace->coming_count == keyspace->coming_room) {
        keyspace->coming_room = MAX((size_t)4, keyspace->coming_room * 2);
        keyspace->coming = g_renew(OrrComing, keyspace->coming, keyspace->coming_room);
    }
    coming = &keyspace->coming[keyspace->coming_count++];
    *coming = (OrrComing){number, orr_blob_new()};
    keyspace->large_count++;
    return coming;
}

/* Takes it off the list; its blob is the caller's. */
static OrrBlob *
take_coming(OrrKeyspace *keyspace, OrrComing *coming)
{
    OrrBlob *blob = coming->blob;
    size_t behind = keyspace->coming_count - (size_t)(coming - keyspace->coming) - 1;

    memmove(coming, coming + 1, behind * sizeof *coming);
    keyspace->coming_count--;
    return blob;
}

void
orr_large_clear(OrrKeyspace *keyspace)
{
    while (keyspace->coming_count > 0) {
        orr_large_release(keyspace, keyspace->coming[--keyspace->coming_count].blob);
    }
    while (keyspace->dying_count > 0) {
        orr_blob_unref(keyspace->dying[--keyspace->dying_count]);
    }
    g_clear_pointer(&keyspace->dying, g_free);
    keyspace->dying_room = 0;
    g_clear_pointer(&keyspace->coming, g_free);
    keyspace->coming_room = 0;
}

void
orr_keyspace_told(OrrKeyspace *keyspace)
{
    for (size_t i = keyspace->coming_count; i-- > 0;) {
        if ((keyspace->coming[i].number & ORR_TOLD) != 0) {
            orr_large_release(keyspace, take_coming(keyspace, &keyspace->coming[i]));
        }
    }
}

static OrrStatus
apply_piece(OrrKeyspace *keyspace, const OrrRecord *record)
{
    OrrComing *coming;
    size_t size;

    if ((record->number & ORR_TOLD) != 0 && record->offset == 0) {
        orr_keyspace_told(keyspace); /* one at a time: that before was not finished */
    }
    coming = find_coming(keyspace, record->number);
    if (record->value.size == 0) {
        if (coming != NULL) {
            orr_large_release(keyspace, take_coming(keyspace, coming));
        }
        return ORR_OK;
    }
    size = coming != NULL ? orr_blob_bytes(coming->blob).size : 0;
    if (record->offset > size) {
        return ORR_INVALID;
    }
    if (record->offset < size) {
        return ORR_STALE;
    }
    if (coming == NULL) {
        if (keyspace->coming_count == ORR_COMING_MAX) {
            return ORR_FULL;
        }
        coming = add_coming(keyspace, record->number);
    }
    write_blob(keyspace, coming->blob, size, record->value);
    return ORR_OK;
}

/* Writing into what is there */

/* The key begins as an empty string. */
static OrrStatus
begin_string(OrrKeyspace *keyspace, const OrrRecord *record)
{
    OrrRecord empty = {.kind = ORR_RECORD_STRING,
                       .slot = record->slot,
                       .version = record->version,
                       .key = record->key,
                       .blob = orr_blob_new()};
    OrrStatus status = orr_apply_kind(keyspace, &empty);

    orr_blob_set_mark(empty.blob, record->version);
    orr_blob_unref(empty.blob);
    return status;
}

/* The key's value in a blob that nobody else has. */
static OrrBlob *
own_blob(OrrKeyspace *keyspace, OrrCell *cell)
{
    const OrrEntry *entry = cell->entry;
    OrrBlob *blob = orr_entry_blob(entry);
    OrrShape shape = {.type = ORR_ENTRY_STRING,
                      .expire_ms = orr_entry_expire_ms(entry),
                      .version = entry->version};

    if (blob != NULL && !orr_blob_is_shared(blob) &&
        (entry->flags & ORR_ENTRY_OWN_TIME) == 0) { /* from now on one version serves both */
        return blob;
    }
    if (blob != NULL) {
        shape.blob = orr_blob_is_shared(blob) ? orr_blob_copy(blob) : orr_blob_ref(blob);
    } else {
        shape.blob = orr_blob_new();
        orr_blob_write(shape.blob, 0, orr_entry_value(entry));
        orr_blob_set_mark(shape.blob, entry->version);
    }
    orr_cell_put(keyspace, cell, shape, ORR_BYTES_EMPTY);
    orr_blob_unref(shape.blob); /* the entry has it */
    return shape.blob;
}

static OrrStatus
apply_overwrite(OrrKeyspace *keyspace, const OrrRecord *record)
{
    OrrStatus status = record->fresh ? begin_string(keyspace, record) : ORR_OK;
    OrrCell cell = orr_cell_find(keyspace, record->slot, record->key);
    OrrBlob *blob;

    if (status != ORR_OK) {
        return status;
    }
    if (cell.entry == NULL || !orr_entry_is_live(cell.entry)) {
        return ORR_NOT_FOUND;
    }
    if (orr_entry_type(cell.entry) != ORR_ENTRY_STRING ||
        (orr_entry_expire_version(cell.entry) >= record->version && !record->fresh)) {
        return ORR_STALE;
    }
    blob = own_blob(keyspace, &cell);
    if (record->offset < orr_blob_bytes(blob).size) {
        orr_blob_note_edit(blob,
                           (OrrBlobEdit){record->version, record->offset, record->value.size});
    }
    write_blob(keyspace, blob, record->offset, record->value);
    cell.entry->version = record->version;
    cell.entry->used = orr_access_again(keyspace, cell.entry->used);
    return ORR_OK;
}

/* The value that came before is this record's. */
static OrrStatus
apply_named(OrrKeyspace *keyspace, const OrrRecord *record)
{
    OrrComing *coming = find_coming(keyspace, record->number);
    OrrRecord whole = *record;
    OrrStatus status;

    if (coming == NULL || orr_blob_bytes(coming->blob).size != record->value.size) {
        return ORR_INVALID;
    }
    whole.number = 0;
    whole.blob = take_coming(keyspace, coming);
    orr_blob_settle(whole.blob);
    orr_blob_set_mark(whole.blob, record->version);
    whole.value = orr_blob_bytes(whole.blob);
    status = whole.kind == ORR_RECORD_OVERWRITE ? apply_overwrite(keyspace, &whole)
                                                : orr_apply_kind(keyspace, &whole);
    orr_large_release(keyspace, whole.blob);
    return status;
}

OrrStatus
orr_apply_large(OrrKeyspace *keyspace, const OrrRecord *record)
{
    if (record->kind == ORR_RECORD_PIECE) {
        return apply_piece(keyspace, record);
    }
    return record->number != 0 ? apply_named(keyspace, record)
                               : apply_overwrite(keyspace, record);
}
