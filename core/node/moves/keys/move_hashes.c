/* move_hashes.c - a hash that arrives field by field stays hidden until it is complete.
 *
 * Only the primary's memory knows which keys are staged. So the fields are written with a
 * deadline in the past, and a last record gives the hash its true expiry. Replicas, also those
 * of earlier releases, then show no part of it. A part that a restart or a failover leaves
 * behind expires.
 *
 * The last record must be newer than all fields, but the copy must not seem newer than the
 * source's (move_check.c). So each field gets the version before its own. */
#include "base/moment.h"
#include "node/moves/keys/move.h"

typedef struct HiddenHash {
    OrrVersion newest;
    int64_t expire_ms;
    size_t field_count;
} HiddenHash;

void
orr_in_hide_field(const OrrNode *node, OrrArrival *arrival, GBytes *cell, OrrRecord *record)
{
    HiddenHash *hash = g_hash_table_lookup(arrival->hidden, cell);

    /* An expiry would hold for the fields of a spread hash in all slots. */
    if (record->kind != ORR_RECORD_HASH_FIELD ||
        node->config.settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD) {
        return;
    }
    if (hash == NULL) {
        hash = g_new0(HiddenHash, 1);
        g_hash_table_insert(arrival->hidden, g_bytes_ref(cell), hash);
    }
    record->version = MAX(record->version, 2) - 1;
    hash->newest = MAX(hash->newest, record->version);
    hash->expire_ms = record->expire_ms;
    /* MIGRATE may name a key twice. */
    hash->field_count +=
        orr_keyspace_get_field(node->keyspace, record->slot, record->key, record->field,
                               ORR_ANY_TIME, &(OrrValue){0}) != ORR_OK;
    record->expire_ms = ORR_EXPIRE_INCOMPLETE;
    record->expire_version = 0;
}

bool
orr_in_reveal_hashes(OrrNode *node, const OrrArrival *arrival, OrrEffects *out)
{
    for (guint i = 0; i < arrival->cells->len; i++) {
        GBytes *bytes = g_ptr_array_index(arrival->cells, i);
        const HiddenHash *hash = g_hash_table_lookup(arrival->hidden, bytes);
        OrrCellName cell = orr_cell_name(bytes);
        OrrValue value;

        if (hash == NULL) {
            continue;
        }
        if (orr_keyspace_get(node->keyspace, cell.slot, cell.key, ORR_ANY_TIME, &value) !=
                ORR_OK ||
            value.field_count != hash->field_count) {
            return false;
        }
        orr_node_write_as(node,
                          &(OrrRecord){.kind = ORR_RECORD_EXPIRE,
                                       .slot = cell.slot,
                                       .version = hash->newest + 1,
                                       .expire_ms = hash->expire_ms,
                                       .key = cell.key},
                          out);
    }
    return true;
}
