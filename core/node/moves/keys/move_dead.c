/* move_dead.c - keys that were on their way to a shard of which nobody is left.
 *
 * The source serves them again as if nothing had been. Should the shard return it may have a
 * copy, and asks (move_check.c): that is to be thrown away, also where the key was deleted here
 * meanwhile. So the source remembers what it had sent, until nothing of it is there any more.
 *
 * A source with a new primary does not know what was sent: of all that it has of the slot.
 */
#include "node/moves/keys/move.h"

typedef struct Dead {
    uint64_t number; /* of the transfer */
    OrrId shard;
    GPtrArray *cells; /* of GBytes */
    bool all;         /* of the slot, and the number is that of a question */
} Dead;

void
orr_dead_free(gpointer data)
{
    g_ptr_array_unref(((Dead *)data)->cells);
    g_free(data);
}

static bool
has_members(const OrrNode *node, const OrrId *shard_id, OrrMemberState state)
{
    const OrrShard *shard = orr_members_shard(node->context.members, shard_id);

    for (const OrrMember *mate = shard == NULL ? NULL : shard->mates; mate != NULL;
         mate = mate->next_mate) {
        if (mate->state == state) {
            return true;
        }
    }
    return false;
}

bool
orr_dead_is(const OrrNode *node, const OrrId *shard)
{
    return !has_members(node, shard, ORR_MEMBER_ALIVE);
}

static void
add(OrrNode *node, const Dead *fresh)
{
    GPtrArray *list = node->moves->dead;

    if (list->len == ORR_DEAD_MAX) {
        g_ptr_array_remove_index(list, 0);
    }
    g_ptr_array_add(list, g_memdup2(fresh, sizeof *fresh));
    node->moves->dead_at = node->now.mono_ns + ORR_MOVE_SILENCE;
}

void
orr_dead_add(OrrNode *node, const OrrTransfer *transfer)
{
    Dead dead = {transfer->number, transfer->shard, g_ptr_array_ref(transfer->cells), false};

    add(node, &dead);
}

static bool
list_key(const OrrValue *value, void *context)
{
    g_ptr_array_add(context, orr_cell_bytes(value->slot, value->key));
    return true;
}

void
orr_dead_add_slot(OrrNode *node, const OrrOpenSlot *open)
{
    Dead dead = {open->asked, open->peer,
                 g_ptr_array_new_with_free_func((GDestroyNotify)g_bytes_unref), true};
    uint64_t cursor = 0;

    do {
        cursor = orr_keyspace_scan_slot(node->keyspace, open->slot, cursor, 64, ORR_ANY_TIME,
                                        list_key, dead.cells);
    } while (cursor != 0);
    if (dead.cells->len > 0) {
        add(node, &dead);
    } else {
        g_ptr_array_unref(dead.cells);
    }
}

static const Dead *
find(const OrrNode *node, const OrrId *shard, const OrrCellName *name, bool all)
{
    const GPtrArray *list = node->moves->dead;
    g_autoptr(GBytes) cell = list->len == 0 ? NULL : orr_cell_bytes(name->slot, name->key);

    for (guint i = 0; i < list->len; i++) {
        const Dead *dead = g_ptr_array_index(list, i);

        if (dead->all == all && orr_id_equal(&dead->shard, shard) &&
            g_ptr_array_find_with_equal_func(dead->cells, cell, g_bytes_equal, NULL)) {
            return dead;
        }
    }
    return NULL;
}

bool
orr_dead_has(const OrrNode *node, const OrrId *shard, const OrrCellName *name)
{
    return find(node, shard, name, false) != NULL || find(node, shard, name, true) != NULL;
}

bool
orr_node_has_void_copy(const OrrNode *node, uint16_t slot, OrrBytes key)
{
    const OrrOpenSlot *open =
        node->moves->dead->len > 0 ? orr_open_find(node->moves, slot) : NULL;

    return open != NULL && open->state == ORR_OPEN_MIGRATING &&
           orr_dead_has(node, &open->peer, &(OrrCellName){slot, key});
}

bool
orr_dead_holds(const OrrNode *node, const OrrTransfer *transfer)
{
    for (guint i = 0; node->moves->dead->len > 0 && i < transfer->cells->len; i++) {
        OrrCellName name = orr_cell_name(g_ptr_array_index(transfer->cells, i));

        if (find(node, &transfer->shard, &name, true) != NULL) {
            return true;
        }
    }
    return false;
}

uint64_t
orr_dead_take(OrrNode *node, const OrrTransfer *transfer)
{
    uint64_t number = 0;

    for (guint i = 0; i < transfer->cells->len; i++) {
        OrrCellName name = orr_cell_name(g_ptr_array_index(transfer->cells, i));
        const Dead *dead;

        while ((dead = find(node, &transfer->shard, &name, false)) != NULL) {
            number = dead->number;
            orr_dead_forget(node, number);
        }
    }
    return number;
}

void
orr_dead_forget(OrrNode *node, uint64_t number)
{
    GPtrArray *list = node->moves->dead;

    for (guint i = list->len; i-- > 0;) {
        if (((const Dead *)g_ptr_array_index(list, i))->number == number) {
            g_ptr_array_remove_index(list, i);
            node->moves->stir = true;
        }
    }
}

void
orr_dead_settle(OrrNode *node, OrrEffects *out)
{
    GPtrArray *list = node->moves->dead;

    if (node->now.mono_ns < node->moves->dead_at) {
        return;
    }
    node->moves->dead_at = node->now.mono_ns + ORR_MOVE_SILENCE;
    for (guint i = list->len; i-- > 0;) {
        const Dead *dead = g_ptr_array_index(list, i);
        const OrrMember *primary = orr_move_primary(node, &dead->shard);
        OrrMove move = {.number = dead->number};

        if (primary != NULL) {
            move.slot = orr_cell_name(g_ptr_array_index(dead->cells, 0)).slot;
            move.flags = dead->all ? ORR_CHECK_ALL : 0u;
            orr_move_send(node, &primary->address,
                          dead->all ? ORR_MESSAGE_MOVE_CHECK : ORR_MESSAGE_MOVE_ABORT, &move,
                          out);
        } else if (orr_dead_is(node, &dead->shard) &&
                   !has_members(node, &dead->shard, ORR_MEMBER_FAILED)) {
            g_ptr_array_remove_index(list, i); /* all of them are forgotten */
        }
    }
}
