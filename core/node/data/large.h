/* large.h - values too large for one record: their pieces are written before it (record.h).
 * The writer of a value need not know. A client's words may go earlier: clients/client_large.h.
 */
#ifndef ORR_NODE_LARGE_H
#define ORR_NODE_LARGE_H

#include "node/internal.h"

/* Writes the pieces of a large value, if it has one, and has the record name them. */
void orr_large_send_pieces(OrrNode *node, OrrRecord *record, OrrEffects *out);
static inline void
orr_large_send(OrrNode *node, OrrRecord *record, OrrEffects *out)
{
    if (record->value.size > node->config.settings.piece_size && record->number == 0) {
        orr_large_send_pieces(node, record, out);
    }
}
/* One piece of a value, the first of which has `number` 0; returns its number. */
uint64_t orr_large_piece(OrrNode *node, uint64_t number, size_t offset, OrrBytes bytes,
                         OrrEffects *out);
/* The value of the record has been written as the pieces of this number. */
static inline void
orr_large_name(OrrRecord *record, uint64_t number)
{
    record->number = number;
    record->value.data = NULL;
    record->blob = NULL;
}
/* Returns a new reference to `blob`. A value that was written under lww has none, and is
 * copied. */
OrrBlob *orr_large_blob_of(OrrBlob *blob, OrrBytes value);

#endif
