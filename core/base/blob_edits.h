/* blob_edits.h - a journal of the parts of a blob that were overwritten while it is copied.
 *
 * A copy that takes many steps repeats these parts at its end. If it began again after each
 * write, the copy of a busy bitmap would never end. */
#ifndef ORR_BLOB_EDITS_H
#define ORR_BLOB_EDITS_H

#include <orrery/blob.h>

typedef struct OrrBlobEdit {
    uint64_t version;
    size_t offset;
    size_t size;
} OrrBlobEdit;

/* The blob keeps a journal until each copy that has begun has ended. */
void orr_blob_begin_copy(OrrBlob *blob);
void orr_blob_end_copy(OrrBlob *blob);
bool orr_blob_is_being_copied(const OrrBlob *blob);

/* Adds the edit to the journal, or makes its version the blob's mark if there is no journal.
 * A journal whose edits exceed the blob's size is dropped. That ends all copies, also those
 * that were abandoned. */
void orr_blob_note_edit(OrrBlob *blob, OrrBlobEdit edit);
/* Returns the edits after this version, the oldest first. */
const OrrBlobEdit *orr_blob_edits_after(const OrrBlob *blob, uint64_t version, size_t *count);

#endif
