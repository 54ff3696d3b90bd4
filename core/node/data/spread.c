#include "node/data/spread.h"

/* A hash that is spread by field has no record that deletes what one slot has of it. */
typedef struct FieldList {
    GPtrArray *names;
} FieldList;

static bool
list_field(const OrrValue *field, void *context)
{
    FieldList *list = context;

    g_ptr_array_add(list->names, g_bytes_new(field->key.data, field->key.size));
    return true;
}

static void
delete_fields(OrrNode *node, const OrrRecord *hash, OrrEffects *out)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func((GDestroyNotify)g_bytes_unref);
    /* The name may lie in the entry of the hash, which each delete replaces. */
    g_autofree uint8_t *key = g_memdup2(hash->key.data, hash->key.size);
    FieldList list = {names};

    (void)orr_keyspace_scan_fields(node->keyspace, hash->slot, hash->key, 0, SIZE_MAX,
                                   list_field, &list);
    orr_node_group_begin(node); /* A successor must not take the rest for the whole part. */
    for (guint i = 0; i < names->len; i++) {
        gsize size = 0;
        const void *name = g_bytes_get_data(g_ptr_array_index(names, i), &size);
        OrrRecord record = {.kind = ORR_RECORD_DELETE_FIELD,
                            .slot = hash->slot,
                            .key = orr_bytes(key, hash->key.size),
                            .field = orr_bytes(name, size)};

        orr_node_write(node, &record, out);
    }
    orr_node_group_end(node, out);
}

/* One field says when all expire. */
static bool
expire_by_field(const OrrValue *field, void *context)
{
    OrrRecord *record = context;

    record->kind = ORR_RECORD_HASH_FIELD;
    record->field = field->key;
    record->value = field->value;
    record->field_expire_ms = field->field_expire_ms;
    return false;
}

OrrRecord
orr_spread_expiry(const OrrNode *node, const OrrRecord *expire)
{
    OrrRecord by_field = *expire;

    (void)orr_keyspace_scan_fields(node->keyspace, expire->slot, expire->key, 0, 1,
                                   expire_by_field, &by_field);
    return by_field;
}

bool
orr_spread_write(OrrNode *node, const OrrRecord *record, OrrEffects *out)
{
    OrrRecord by_field;
    OrrValue value;

    if (orr_keyspace_get(node->keyspace, record->slot, record->key, ORR_ANY_TIME, &value) !=
            ORR_OK ||
        value.type != ORR_KEY_HASH) {
        return false;
    }
    if (record->kind == ORR_RECORD_DELETE) {
        delete_fields(node, record, out);
        return true;
    }
    by_field = orr_spread_expiry(node, record);
    orr_node_write(node, &by_field, out);
    return true;
}
