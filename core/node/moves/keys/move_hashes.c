/* move_hashes.c - a hash that arrives field by field stays hidden until it is complete.
 *
 * Only the primary's memory knows which keys are staged. So the fields are written with a
 * deadline in the past, and a last record gives the hash its true expiry. Replicas, also those
 * of earlier releases, then show no part of it. A part that a restart or a failover leaves
 * behind expires.
 *
 * The last record must be newer than all fields, but the copy must not seem newer than the
 * source's (move_check.c). So each field gets the version before its own.
 *
 * An expiry would hold for the fields of a spread hash in all slots. So its fields get the
 * lowest version instead, until the last record. An incomplete part then replaces no other
 * copy. */
#include "base/moment.h"
#include "node/data/spread.h"
#include "node/moves/keys/move.h"

typedef struct HiddenHash {
    OrrVersion newest;
    int64_t expire_ms;
    size_t field_count;
} HiddenHash;

static bool
is_spread(const OrrNode *node)
{
    return node->config.settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD;
}

void
orr_in_hide_field(const OrrNode *node, OrrArrival *arrival, GBytes *cell, OrrRecord *record)
{
    HiddenHash *hash = g_hash_table_lookup(arrival->hidden, cell);

    if (record->kind != ORR_RECORD_HASH_FIELD) {
        return;
    }
    if (hash == NULL) {
        hash = g_new0(HiddenHash, 1);
        g_hash_table_insert(arrival->hidden, g_bytes_ref(cell), hash);
    }
    record->version = MAX(record->version, 2) - 1;
    hash->newest = MAX(hash->newest, record->version);
    hash->expire_ms = record->expire_ms;
    record->expire_version = 0;
    if (is_spread(node)) {
        record->version = 1;
        return;
    }
    /* MIGRATE may name a key twice. */
    hash->field_count +=
        orr_keyspace_get_field(node->keyspace, record->slot, record->key, record->field,
                               ORR_ANY_TIME, &(OrrValue){0}) != ORR_OK;
    record->expire_ms = ORR_EXPIRE_INCOMPLETE;
}

bool
orr_in_reveal_hashes(OrrNode *node, const OrrArrival *arrival, OrrEffects *out)
{
    for (guint i = 0; i < arrival->cells->len; i++) {
        GBytes *bytes = g_ptr_array_index(arrival->cells, i);
        const HiddenHash *hash = g_hash_table_lookup(arrival->hidden, bytes);
        OrrCellName cell = orr_cell_name(bytes);
        OrrRecord last = {.kind = ORR_RECORD_EXPIRE, .slot = cell.slot, .key = cell.key};
        OrrValue value;
        bool exists = orr_keyspace_get(node->keyspace, cell.slot, cell.key, ORR_ANY_TIME,
                                       &value) == ORR_OK;

        /* The fields of a spread hash may expire while they arrive. */
        if (hash == NULL || (is_spread(node) && !exists)) {
            continue;
        }
        if (!exists || (!is_spread(node) && value.field_count != hash->field_count)) {
            return false;
        }
        last.version = hash->newest + 1;
        last.expire_ms = hash->expire_ms;
        last = is_spread(node) ? orr_spread_expiry(node, &last) : last;
        orr_node_write_as(node, &last, out);
    }
    return true;
}
