#include "base/blob_edits.h"

#include <glib.h>

typedef struct Journal {
    GArray *edits; /* This array of OrrBlobEdit is NULL before the first edit. */
    size_t size;   /* The edits and their bytes take this much. */
    uint32_t copies;
} Journal;

struct OrrBlob {
    uint32_t references;
    uint64_t mark;
    size_t size;
    size_t room;
    size_t clean_from; /* bytes from here on are zeros */
    uint8_t *data;
    Journal journal;
};

static void
drop_journal(OrrBlob *blob)
{
    g_clear_pointer(&blob->journal.edits, g_array_unref);
    blob->journal = (Journal){0};
}

OrrBlob *
orr_blob_new(void)
{
    OrrBlob *blob = g_new0(OrrBlob, 1);

    blob->references = 1;
    return blob;
}

OrrBlob *
orr_blob_ref(OrrBlob *blob)
{
    blob->references++;
    return blob;
}

void
orr_blob_unref(OrrBlob *blob)
{
    if (blob != NULL && --blob->references == 0) {
        drop_journal(blob);
        g_free(blob->data);
        g_free(blob);
    }
}

bool
orr_blob_is_shared(const OrrBlob *blob)
{
    return blob->references > 1;
}

OrrBlob *
orr_blob_copy(const OrrBlob *blob)
{
    OrrBlob *copy = orr_blob_new();

    orr_blob_write(copy, 0, orr_blob_bytes(blob));
    copy->mark = blob->mark;
    copy->journal = blob->journal;
    if (blob->journal.edits != NULL) {
        copy->journal.edits = g_array_copy(blob->journal.edits);
    }
    return copy;
}

OrrBytes
orr_blob_bytes(const OrrBlob *blob)
{
    return orr_bytes(blob->data, blob->size);
}

uint64_t
orr_blob_mark(const OrrBlob *blob)
{
    return blob->mark;
}

void
orr_blob_set_mark(OrrBlob *blob, uint64_t mark)
{
    blob->mark = mark;
}

/* Room for much that nobody writes is left to the system: pages that were never written to are
 * zeros, and cost nothing. Otherwise the old room is stretched, which moves no bytes either
 * where blocks are large. */
static void
grow(OrrBlob *blob, size_t wanted)
{
    if (wanted / 4 > blob->size) {
        uint8_t *data = g_malloc0(wanted);

        if (blob->size > 0) {
            memcpy(data, blob->data, blob->size);
        }
        g_free(blob->data);
        blob->data = data;
        blob->room = wanted;
        blob->clean_from = blob->size;
        return;
    }
    blob->room = MAX(wanted, blob->room * 2);
    blob->data = g_realloc(blob->data, blob->room);
    blob->clean_from = blob->room;
}

void
orr_blob_write(OrrBlob *blob, size_t offset, OrrBytes bytes)
{
    size_t end = offset + bytes.size;

    g_assert(blob->references == 1);
    if (end > blob->room) {
        grow(blob, end);
    }
    if (offset > blob->size && blob->clean_from > blob->size) {
        memset(blob->data + blob->size, 0, MIN(offset, blob->clean_from) - blob->size);
    }
    if (bytes.size > 0) {
        memcpy(blob->data + offset, bytes.data, bytes.size);
    }
    blob->size = MAX(blob->size, end);
    blob->clean_from = MAX(blob->clean_from, end);
}

void
orr_blob_cut(OrrBlob *blob, size_t size)
{
    g_assert(blob->references == 1);
    blob->size = MIN(blob->size, size);
    orr_blob_settle(blob);
}

void
orr_blob_settle(OrrBlob *blob)
{
    if (blob->size > 0 && blob->room > blob->size) {
        blob->data = g_realloc(blob->data, blob->size);
        blob->room = blob->clean_from = blob->size;
    }
}

/* The journal of edits */

void
orr_blob_begin_copy(OrrBlob *blob)
{
    blob->journal.copies++;
}

void
orr_blob_end_copy(OrrBlob *blob)
{
    g_assert(blob->journal.copies > 0);
    if (--blob->journal.copies == 0) {
        drop_journal(blob);
    }
}

bool
orr_blob_is_being_copied(const OrrBlob *blob)
{
    return blob->journal.copies > 0;
}

void
orr_blob_note_edit(OrrBlob *blob, OrrBlobEdit edit)
{
    Journal *journal = &blob->journal;

    journal->size += sizeof edit + edit.size;
    if (journal->copies == 0 || journal->size > blob->size) {
        drop_journal(blob);
        blob->mark = edit.version;
        return;
    }
    if (journal->edits == NULL) {
        journal->edits = g_array_new(false, false, sizeof edit);
    }
    g_array_append_val(journal->edits, edit);
}

const OrrBlobEdit *
orr_blob_edits_after(const OrrBlob *blob, uint64_t version, size_t *count)
{
    const GArray *edits = blob->journal.edits;

    for (guint i = 0; edits != NULL && i < edits->len; i++) {
        if (g_array_index(edits, OrrBlobEdit, i).version > version) {
            *count = edits->len - i;
            return &g_array_index(edits, OrrBlobEdit, i);
        }
    }
    *count = 0;
    return NULL;
}
