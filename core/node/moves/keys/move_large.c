/* move_large.c - large values on the move: they go in pieces, as to the log (record.h), and
 * what a target has taken of one is in its own log, and at its replicas, before the next piece
 * comes. */
#include "node/data/large.h"
#include "node/moves/keys/move.h"

/* A value that goes out; its key does not change meanwhile. */
typedef struct Load {
    OrrRecordKind kind;
    OrrCellName cell; /* lent from the transfer */
    GBytes *field;    /* or NULL */
    OrrVersion version;
    int64_t expire_ms;
    int64_t field_expire_ms;
    OrrBlob *blob;
    size_t told;
} Load;

static void
free_load(gpointer data)
{
    Load *load = data;

    g_clear_pointer(&load->field, g_bytes_unref);
    orr_blob_unref(load->blob);
    g_free(load);
}

GPtrArray *
orr_loads_new(void)
{
    return g_ptr_array_new_with_free_func(free_load);
}

void
orr_loads_add(OrrTransfer *transfer, const OrrCellName *cell, const OrrRecord *record)
{
    Load *load = g_new0(Load, 1);

    load->kind = record->kind;
    load->cell = *cell;
    load->field = record->kind == ORR_RECORD_HASH_FIELD
                      ? g_bytes_new(record->field.data, record->field.size)
                      : NULL;
    load->version = record->version;
    load->expire_ms = record->expire_ms;
    load->field_expire_ms = record->field_expire_ms;
    load->blob = orr_large_blob_of(record->blob, record->value);
    g_ptr_array_add(transfer->loads, load);
}

static void
tell_name(OrrTransfer *transfer, const Load *load)
{
    OrrRecord record = {.kind = load->kind,
                        .version = load->version,
                        .expire_ms = load->expire_ms,
                        .field_expire_ms = load->field_expire_ms,
                        .key = load->cell.key,
                        .value = {NULL, orr_blob_bytes(load->blob).size},
                        .number = load->version};

    if (load->field != NULL) {
        gsize size = 0;
        const void *name = g_bytes_get_data(load->field, &size);

        record.field = orr_bytes(name, size);
    }
    orr_move_add_record(transfer, &record);
}

void
orr_loads_tell(OrrTransfer *transfer, size_t piece_size)
{
    Load *load = g_ptr_array_index(transfer->loads, 0);
    OrrBytes value = orr_blob_bytes(load->blob);
    OrrRecord piece = {
        .kind = ORR_RECORD_PIECE, .version = load->version, .number = load->version};

    if (load->told == value.size) {
        tell_name(transfer, load);
        g_ptr_array_remove_index(transfer->loads, 0);
        return;
    }
    piece.offset = load->told;
    piece.value = orr_bytes(value.data + load->told, MIN(value.size - load->told, piece_size));
    load->told += piece.value.size;
    orr_move_add_record(transfer, &piece);
}

/* At the target */

bool
orr_in_take_piece(OrrNode *node, OrrArrival *arrival, const OrrRecord *record, OrrEffects *out)
{
    if (record->offset == 0) {
        arrival->piece = 0;
    } else if (arrival->piece == 0) {
        return false;
    }
    arrival->piece = orr_large_piece(node, arrival->piece, record->offset, record->value, out);
    return true;
}

bool
orr_in_name_pieces(OrrArrival *arrival, OrrRecord *record)
{
    if (orr_record_is_in_pieces(record)) {
        record->number = arrival->piece;
        arrival->piece = 0;
        return record->number != 0;
    }
    return true;
}

bool
orr_in_brings(const OrrNode *node, uint64_t number)
{
    for (guint i = 0; i < node->moves->in->len; i++) {
        if (((const OrrArrival *)g_ptr_array_index(node->moves->in, i))->piece == number) {
            return true;
        }
    }
    return false;
}
