/* move_cells.c - a cell is a key in one slot. This file names, deletes and versions cells. */
#include "node/data/spread.h"
#include "node/moves/keys/move.h"
#include "wire/bytes.h"

GBytes *
orr_cell_bytes(uint16_t slot, OrrBytes key)
{
    uint8_t *text = g_malloc(key.size + 2);

    orr_store_u16(text, slot);
    if (key.size > 0) {
        memcpy(text + 2, key.data, key.size);
    }
    return g_bytes_new_take(text, key.size + 2);
}

bool
orr_cell_collect(const OrrValue *value, void *cells)
{
    g_ptr_array_add(cells, orr_cell_bytes(value->slot, value->key));
    return true;
}

OrrCellName
orr_cell_name(GBytes *bytes)
{
    gsize size = 0;
    const uint8_t *text = g_bytes_get_data(bytes, &size);

    return (OrrCellName){orr_load_u16(text), orr_bytes(text + 2, size - 2)};
}

void
orr_move_delete(OrrNode *node, const OrrCellName *cell, OrrEffects *out)
{
    OrrRecord record = {.kind = ORR_RECORD_DELETE, .slot = cell->slot, .key = cell->key};
    OrrValue value;

    if (orr_keyspace_get(node->keyspace, cell->slot, cell->key, ORR_ANY_TIME, &value) !=
        ORR_OK) {
        return;
    }
    if (node->config.settings.hash_slot_by != ORR_HASH_SLOT_BY_FIELD ||
        !orr_spread_write(node, &record, out)) {
        orr_node_write(node, &record, out);
    }
}

static bool
newest_field(const OrrValue *field, void *context)
{
    OrrVersion *newest = context;

    *newest = MAX(*newest, field->version);
    return true;
}

bool
orr_move_version(const OrrNode *node, const OrrCellName *cell, OrrVersion *version)
{
    OrrValue value;

    if (orr_keyspace_get(node->keyspace, cell->slot, cell->key, node->context.cluster_ms,
                         &value) != ORR_OK) {
        return false;
    }
    *version = value.version;
    if (value.type == ORR_KEY_HASH) {
        uint64_t cursor = 0;

        do {
            cursor = orr_keyspace_scan_fields(node->keyspace, cell->slot, cell->key, cursor,
                                              1024, newest_field, version);
        } while (cursor != 0);
    }
    return true;
}
