/* move_migrate.c - MIGRATE to a member: which slot and keys it names, and whether they can go.
 */
#include "node/moves/keys/move.h"

static bool
has(const OrrNode *node, uint16_t slot, OrrBytes key)
{
    OrrValue value;

    return orr_keyspace_get(node->keyspace, slot, key, orr_move_lookup_ms(node), &value) ==
           ORR_OK;
}

uint16_t
orr_node_migrate_slot(const OrrNode *node, const OrrMigrate *wish)
{
    const GArray *open = node->moves->open;
    /* A server that is no member gets only strings. */
    bool is_spread =
        node->config.settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD && wish->target != NULL;
    uint16_t slot = orr_slot_of_key(wish->keys[0]);

    for (guint i = 0; is_spread && i < open->len; i++) {
        const OrrOpenSlot *one = &g_array_index(open, OrrOpenSlot, i);

        if (!orr_id_equal(&one->peer, &wish->target->shard->id)) {
            continue;
        }
        for (size_t k = 0; k < wish->key_count; k++) {
            if (has(node, one->slot, wish->keys[k])) {
                return one->slot;
            }
        }
        /* Clients may have deleted the fields that were to move. The rest of the hash stays. */
        slot = orr_node_owns(node, slot) ? one->slot : slot;
    }
    return slot;
}

bool
orr_out_can_take(const OrrNode *node, const OrrMember *target, uint16_t slot, OrrBytes key)
{
    OrrValue value;

    return orr_member_can(target, ORR_CAN_READ_EXTRAS) ||
           orr_keyspace_get(node->keyspace, slot, key, ORR_ANY_TIME, &value) != ORR_OK ||
           !value.fields_expire;
}

OrrMigrateStatus
orr_node_migrate(OrrNode *node, const OrrMigrate *wish, OrrEffects *out)
{
    g_autoptr(GPtrArray) cells = g_ptr_array_new_with_free_func((GDestroyNotify)g_bytes_unref);
    uint16_t slot;

    if (node->moves->out->len >= ORR_TRANSFERS_MAX) {
        return ORR_MIGRATE_BUSY;
    }
    slot = orr_node_migrate_slot(node, wish);
    if (orr_back_is_closing(orr_open_find(node->moves, slot))) {
        return ORR_MIGRATE_CLOSING;
    }
    for (size_t i = 0; i < wish->key_count; i++) {
        if (!orr_out_can_take(node, wish->target, slot, wish->keys[i])) {
            return ORR_MIGRATE_OLD;
        }
        if (has(node, slot, wish->keys[i])) {
            g_ptr_array_add(cells, orr_cell_bytes(slot, wish->keys[i]));
        }
    }
    if (cells->len == 0) {
        return ORR_MIGRATE_NO_KEY;
    }
    orr_out_begin(node, wish, g_steal_pointer(&cells), out);
    return ORR_MIGRATE_BEGUN;
}
