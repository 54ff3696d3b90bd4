#include "node/data/large.h"

uint64_t
orr_large_piece(OrrNode *node, uint64_t number, size_t offset, OrrBytes bytes, OrrEffects *out)
{
    OrrRecord piece = {.kind = ORR_RECORD_PIECE,
                       .version = orr_node_next_version(node),
                       .wall_ms = node->context.cluster_ms,
                       .offset = offset,
                       .value = bytes};
    OrrBytes encoded;

    piece.number = number != 0 ? number : piece.version;
    node->data.version = piece.version;
    encoded =
        orr_log_record(node->data.log, &piece); /* by itself, whatever is being gathered */
    (void)orr_keyspace_apply(node->keyspace, &piece);
    (void)orr_replication_append(node->replication, node->now, encoded, out);
    return piece.number;
}

void
orr_large_send_pieces(OrrNode *node, OrrRecord *record, OrrEffects *out)
{
    size_t piece_size = node->config.settings.piece_size;
    OrrBytes value = record->value;
    uint64_t number = 0;

    for (size_t at = 0; at < value.size; at += piece_size) {
        number =
            orr_large_piece(node, number, at,
                            orr_bytes(value.data + at, MIN(value.size - at, piece_size)), out);
    }
    orr_large_name(record, number);
}

OrrBlob *
orr_large_blob_of(OrrBlob *blob, OrrBytes value)
{
    if (blob != NULL) {
        return orr_blob_ref(blob);
    }
    blob = orr_blob_new();
    orr_blob_write(blob, 0, value);
    return blob;
}
