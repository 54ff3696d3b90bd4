/* move_dead.c - keys that were on their way to a shard of which no member is alive.
 *
 * The source serves them again. If the shard returns, it may have copies, and asks about them
 * (move_check.c). It must throw them away, also where the source has deleted the key since. So
 * the source lists these keys until the target has confirmed that. A new primary of the source
 * does not know what was sent, and lists all keys of the slot.
 *
 * The table of open slots has a hash of each listed key, so the list outlasts restarts and
 * failovers. A change of the list takes effect when the disk and the replicas have it.
 */
#include "base/xxh3.h"
#include "node/moves/keys/move.h"

typedef struct Dead {
    uint64_t number; /* of the transfer, or of the question about the slot; 0: not asked yet */
    OrrId shard;
    uint16_t slot;
    GArray *hashes;  /* of uint64_t */
    bool all;        /* the target compares the whole slot, instead of aborting one transfer */
    bool is_written; /* Clients have written keys of an abandoned move without their values. */
    bool cleared;    /* the target has confirmed, and the table no longer lists the keys */
    uint64_t table;  /* the number of the table with the last change; 0: that is in effect */
} Dead;

void
orr_dead_free(gpointer data)
{
    g_array_unref(((Dead *)data)->hashes);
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

bool
orr_dead_is_forgotten(const OrrNode *node, const OrrId *shard)
{
    return orr_dead_is(node, shard) && !has_members(node, shard, ORR_MEMBER_FAILED);
}

/* Questions */

static uint64_t
hash_of(OrrBytes key)
{
    return orr_xxh3(key, 0);
}

static bool
lists(const Dead *dead, const OrrCellName *name)
{
    uint64_t hash = dead->slot == name->slot ? hash_of(name->key) : 0;

    for (guint i = 0; dead->slot == name->slot && i < dead->hashes->len; i++) {
        if (g_array_index(dead->hashes, uint64_t, i) == hash) {
            return true;
        }
    }
    return false;
}

static Dead *
find_key(const OrrNode *node, const OrrId *shard, const OrrCellName *name)
{
    for (guint i = 0; i < node->moves->dead->len; i++) {
        Dead *dead = g_ptr_array_index(node->moves->dead, i);

        if (!dead->cleared && orr_id_equal(&dead->shard, shard) && lists(dead, name)) {
            return dead;
        }
    }
    return NULL;
}

bool
orr_dead_has(const OrrNode *node, const OrrId *shard, const OrrCellName *name)
{
    return find_key(node, shard, name) != NULL;
}

bool
orr_dead_is_overwritten(const OrrNode *node, const OrrId *shard, const OrrCellName *name)
{
    const Dead *dead = find_key(node, shard, name);

    return dead != NULL &&
           (dead->is_written || orr_abandoned_has(node->moves, name->slot, shard));
}

bool
orr_dead_lists_slot(const OrrNode *node, const OrrId *shard, uint16_t slot)
{
    for (guint i = 0; i < node->moves->dead->len; i++) {
        const Dead *dead = g_ptr_array_index(node->moves->dead, i);

        if (dead->slot == slot && orr_id_equal(&dead->shard, shard)) {
            return true;
        }
    }
    return false;
}

bool
orr_node_has_void_copy(const OrrNode *node, uint16_t slot, OrrBytes key, bool missing)
{
    const OrrOpenSlot *open = orr_open_find(node->moves, slot);

    /* A resumed move redirects only when the replicas know it, but the key may have left. */
    if (missing && open != NULL &&
        (orr_back_is_closing(open) || (open->is_resumed && !open->effective))) {
        return true;
    }
    for (guint i = 0; i < node->moves->dead->len && node->moves->reign > 0; i++) {
        const Dead *dead = g_ptr_array_index(node->moves->dead, i);
        bool redirects = missing && open != NULL && orr_id_equal(&open->peer, &dead->shard);

        if ((redirects || (dead->table != 0 && !dead->cleared)) &&
            lists(dead, &(OrrCellName){slot, key})) {
            return true;
        }
    }
    return false;
}

bool
orr_dead_holds(const OrrNode *node, const OrrTransfer *transfer)
{
    uint16_t slot = orr_cell_name(g_ptr_array_index(transfer->cells, 0)).slot;

    if (orr_abandoned_is_outdated(node->moves, slot, &transfer->shard)) {
        return true; /* The target would discard these keys with the old ones. */
    }
    for (guint i = 0; i < node->moves->dead->len; i++) {
        const Dead *dead = g_ptr_array_index(node->moves->dead, i);

        for (guint k = 0; k < transfer->cells->len; k++) {
            OrrCellName name = orr_cell_name(g_ptr_array_index(transfer->cells, k));

            if (orr_id_equal(&dead->shard, &transfer->shard) && lists(dead, &name)) {
                return true;
            }
        }
    }
    return false;
}

/* Changes */

static bool
has_room(const OrrMoves *moves, size_t count)
{
    for (guint i = 0; i < moves->dead->len; i++) {
        count += ((const Dead *)g_ptr_array_index(moves->dead, i))->hashes->len;
    }
    return count <= ORR_DEAD_KEYS_MAX;
}

static Dead *
add(OrrMoves *moves, uint16_t slot, const OrrId *shard, bool all)
{
    Dead *dead = g_new(Dead, 1);

    *dead = (Dead){.shard = *shard,
                   .slot = slot,
                   .hashes = g_array_new(false, false, sizeof(uint64_t)),
                   .all = all};
    g_ptr_array_add(moves->dead, dead);
    return dead;
}

static Dead *
find_slot(const OrrMoves *moves, uint16_t slot, const OrrId *shard)
{
    for (guint i = 0; i < moves->dead->len; i++) {
        Dead *dead = g_ptr_array_index(moves->dead, i);

        if (dead->all && !dead->cleared && dead->slot == slot &&
            orr_id_equal(&dead->shard, shard)) {
            return dead;
        }
    }
    return NULL;
}

/* The target answers only the last question about a slot, so a slot has one such entry. */
static Dead *
entry_of_slot(OrrMoves *moves, uint16_t slot, const OrrId *shard)
{
    Dead *dead = find_slot(moves, slot, shard);

    return dead != NULL ? dead : add(moves, slot, shard, true);
}

static void
publish(OrrNode *node, Dead *dead, OrrEffects *out)
{
    orr_open_changed(node, out);
    dead->table = node->moves->number;
}

bool
orr_dead_add(OrrNode *node, const OrrTransfer *transfer, OrrEffects *out)
{
    Dead *dead;

    if (!has_room(node->moves, transfer->cells->len)) {
        return false;
    }
    dead = add(node->moves, orr_cell_name(g_ptr_array_index(transfer->cells, 0)).slot,
               &transfer->shard, false);
    dead->number = transfer->number;
    for (guint i = 0; i < transfer->cells->len; i++) {
        uint64_t hash = hash_of(orr_cell_name(g_ptr_array_index(transfer->cells, i)).key);

        g_array_append_val(dead->hashes, hash);
    }
    publish(node, dead, out);
    return true;
}

bool
orr_dead_add_key(OrrNode *node, const OrrId *shard, const OrrCellName *name, OrrEffects *out)
{
    uint64_t hash = hash_of(name->key);
    Dead *dead;

    if (orr_dead_has(node, shard, name)) {
        return true;
    }
    if (!has_room(node->moves, 1)) {
        return false;
    }
    dead = entry_of_slot(node->moves, name->slot, shard);
    dead->number = 0; /* The answer to an earlier question does not cover this key. */
    dead->is_written = true;
    g_array_append_val(dead->hashes, hash);
    publish(node, dead, out);
    return true;
}

static bool
list_key(const OrrValue *value, void *context)
{
    Dead *dead = context;
    uint64_t hash = hash_of(value->key);

    if (!lists(dead, &(OrrCellName){value->slot, value->key})) {
        g_array_append_val(dead->hashes, hash);
    }
    return true;
}

bool
orr_dead_add_slot(OrrNode *node, const OrrOpenSlot *open, OrrEffects *out)
{
    size_t count = orr_keyspace_count_slot(node->keyspace, open->slot);
    Dead *dead = find_slot(node->moves, open->slot, &open->peer);
    size_t listed = dead != NULL ? dead->hashes->len : 0;
    uint64_t cursor = 0;

    /* An earlier primary may have listed these keys already. */
    if (count == 0 || !has_room(node->moves, count - MIN(count, listed))) {
        return count == 0;
    }
    dead = entry_of_slot(node->moves, open->slot, &open->peer);
    dead->number = open->asked;
    do {
        cursor = orr_keyspace_scan_slot(node->keyspace, open->slot, cursor, 64, ORR_ANY_TIME,
                                        list_key, dead);
    } while (cursor != 0);
    publish(node, dead, out);
    return true;
}

void
orr_dead_forget(OrrNode *node, uint64_t number, OrrEffects *out)
{
    for (guint i = 0; i < node->moves->dead->len && number != 0; i++) {
        Dead *dead = g_ptr_array_index(node->moves->dead, i);

        if (dead->number == number && !dead->cleared) {
            dead->cleared = true;
            publish(node, dead, out);
        }
    }
}

/* The table */

void
orr_dead_encode(const OrrMoves *moves, GByteArray *table)
{
    for (guint i = 0; i < moves->dead->len; i++) {
        const Dead *dead = g_ptr_array_index(moves->dead, i);

        for (guint k = 0; k < dead->hashes->len && !dead->cleared; k++) {
            orr_open_add_entry(table, dead->slot,
                               dead->is_written ? ORR_OPEN_WRITTEN_KEY : ORR_OPEN_DEAD_KEY,
                               &dead->shard, g_array_index(dead->hashes, uint64_t, k));
        }
    }
}

void
orr_dead_restore(OrrMoves *moves, uint16_t slot, const OrrId *shard, uint64_t hash,
                 bool is_written)
{
    Dead *dead = entry_of_slot(moves, slot, shard);

    dead->is_written |= is_written;
    g_array_append_val(dead->hashes, hash);
}

void
orr_dead_inherit(OrrMoves *moves)
{
    for (guint i = 0; i < moves->dead->len; i++) {
        Dead *dead = g_ptr_array_index(moves->dead, i);

        dead->number = dead->all ? 0 : dead->number;
        dead->table = moves->number;
    }
}

/* Steps */

/* Returns the entry of the slot if it is still open towards that target, and otherwise NULL. */
static const OrrOpenSlot *
find_move(const OrrNode *node, const Dead *dead)
{
    const OrrOpenSlot *open = orr_open_find(node->moves, dead->slot);

    return open != NULL && open->state == ORR_OPEN_MIGRATING &&
                   orr_id_equal(&open->peer, &dead->shard)
               ? open
               : NULL;
}

/* Without the list, a forgotten target that is met again must discard all keys of the slot. So
 * the list stays until an operator gives these keys up by closing the slot. */
static bool
is_given_up(const OrrNode *node, const Dead *dead)
{
    return orr_dead_is_forgotten(node, &dead->shard) && find_move(node, dead) == NULL;
}

/* An open slot that is unchecked asks the same question itself. */
static void
ask(OrrNode *node, Dead *dead, const OrrMember *primary, OrrEffects *out)
{
    const OrrOpenSlot *open = find_move(node, dead);
    OrrMove move = {.slot = dead->slot, .flags = dead->all ? ORR_CHECK_ALL : 0u};

    if (dead->all && open != NULL && !open->checked) {
        return;
    }
    dead->number = dead->number != 0 ? dead->number : orr_move_next_number(node);
    move.number = dead->number;
    orr_move_send(node, &primary->address,
                  dead->all ? ORR_MESSAGE_MOVE_CHECK : ORR_MESSAGE_MOVE_ABORT, &move, out);
}

void
orr_dead_settle(OrrNode *node, OrrEffects *out)
{
    OrrMoves *moves = node->moves;
    bool is_due = node->now.mono_ns >= moves->dead_at;

    moves->dead_at = is_due ? node->now.mono_ns + ORR_MOVE_AGAIN : moves->dead_at;
    for (guint i = moves->dead->len; i-- > 0;) {
        Dead *dead = g_ptr_array_index(moves->dead, i);
        const OrrMember *primary = is_due ? orr_move_primary(node, &dead->shard) : NULL;

        if (dead->table != 0 && orr_open_is_known(node, ORR_MATES_ELECTABLE, dead->table)) {
            dead->table = 0;
            moves->stir = true;
        }
        if (dead->cleared) {
            if (dead->table == 0) {
                g_ptr_array_remove_index(moves->dead, i);
            }
        } else if (primary != NULL) {
            ask(node, dead, primary, out);
        } else if (is_due && orr_node_leads(node) && is_given_up(node, dead)) {
            orr_abandoned_add(moves, dead->slot, &dead->shard)->is_outdated = true;
            dead->cleared = true;
            publish(node, dead, out);
        }
    }
}
