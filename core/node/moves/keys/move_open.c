/* move_open.c - the table of open slots: which slots are on their way, to or from whom. It is
 * written, here and at the replicas, before it takes effect.
 *
 * A slot that is given away leaves the table, and nobody else may know yet whose it is. Whoever
 * forgot that, too, would think that it is still this shard's, and empty: so the table names
 * the last gifts. */
#include "node/data/copies.h"
#include "node/moves/keys/move_missed.h"

#include "membership/tell.h"
#include "node/moves/ranges/ranges.h"
#include "wire/bytes.h"

#define OPEN_FORMAT 1u                               /* the first byte of a table */
#define OPEN_ENTRY_SIZE (2u + 1u + ORR_ID_SIZE + 8u) /* bytes of one, encoded */
#define GIVEN 4u                                     /* for a state: a gift */
/* range_table.c has the states 5 to 8. */
#define CALLED_OFF 9u /* for a state; the version says whether the keys are left over */
#define ABANDONED 11u /* for a state; the version says whether the move is outdated */
#define SEARCH 12u    /* for a state; the version is OrrMoveSearch.groups */
/* The versions of these states are the fields of OrrMoveGuards. */
#define ASSIGNED 14u
#define DROPPED 15u
#define EXPORTED 16u
#define EXPORTED_UNTIL 17u
#define THROWN 20u
#define FOUND 18u     /* This state marks a slot of OrrMoveSearch.found. */
#define ONCE_OPEN 21u /* This state marks a closed slot of OrrMoves.once_open. */
#define INHERITED                                                                              \
    22u /* A run of OrrMoveSearch.inherited begins at the slot, and ends at the version. */
#define UNNOTED 19u /* The version of this state is OrrMoveSearch.unnoted_from. */

/* The first index whose slot is not below `slot`. */
static guint
index_of(const OrrMoves *moves, uint16_t slot)
{
    guint low = 0;
    guint high = moves->open->len;

    while (low < high) {
        guint middle = (low + high) / 2;

        if (g_array_index(moves->open, OrrOpenSlot, middle).slot < slot) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

OrrOpenSlot *
orr_open_find(const OrrMoves *moves, uint16_t slot)
{
    guint at = index_of(moves, slot);
    OrrOpenSlot *open =
        at < moves->open->len ? &g_array_index(moves->open, OrrOpenSlot, at) : NULL;

    return open != NULL && open->slot == slot ? open : NULL;
}

uint32_t
orr_node_next_open_slot(const OrrNode *node, uint16_t from)
{
    const GArray *open = node->moves->open;
    guint at = index_of(node->moves, from);

    return at < open->len ? g_array_index(open, OrrOpenSlot, at).slot : ORR_SLOT_COUNT;
}

/* O(n): each slot is in the table once, in order, and on its way somewhere. */
static void
check_table(const OrrMoves *moves)
{
#ifdef ORR_PARANOID
    for (guint i = 0; i < moves->open->len; i++) {
        const OrrOpenSlot *open = &g_array_index(moves->open, OrrOpenSlot, i);

        g_assert(open->state >= ORR_OPEN_MIGRATING && open->state <= ORR_OPEN_TAKING);
        g_assert(i == 0 || open[-1].slot < open->slot);
    }
#else
    (void)moves;
#endif
}

void
orr_open_check_invariants(const OrrMoves *moves)
{
    g_assert(moves->gifts->len <= ORR_GIFTS_MAX);
    check_table(moves);
}

static OrrOpenSlot *
find_or_add(OrrNode *node, uint16_t slot)
{
    OrrMoves *moves = node->moves;
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, slot);
    OrrOpenSlot fresh = {.slot = slot, .opened_at = view.version, .first_owner = view.shard};
    guint at = index_of(moves, slot);

    if (at == moves->open->len || g_array_index(moves->open, OrrOpenSlot, at).slot != slot) {
        g_array_insert_val(moves->open, at, fresh);
        orr_slot_set_put(&moves->once_open, slot, true);
        node->transit.openings[slot % ORR_OPENING_GROUPS]++;
        node->transit.changes++;
    }
    return &g_array_index(moves->open, OrrOpenSlot, at);
}

void
orr_open_add_entry(GByteArray *bytes, uint16_t slot, unsigned state, const OrrId *peer,
                   uint64_t version)
{
    uint8_t text[OPEN_ENTRY_SIZE];
    OrrWriter writer = {text, 0};

    orr_put_u16(&writer, slot);
    orr_put_u8(&writer, (uint8_t)state);
    orr_put_id(&writer, peer);
    orr_put_u64(&writer, version);
    g_byte_array_append(bytes, text, (guint)writer.used);
}

static void
encode_guards(const OrrMoves *moves, GByteArray *bytes)
{
    const OrrMoveGuards *guards = &moves->guards;

    if (guards->assigned_groups != 0) {
        orr_open_add_entry(bytes, 0, ASSIGNED, &ORR_ID_NONE, guards->assigned_groups);
    }
    if (guards->dropped_until != 0) {
        orr_open_add_entry(bytes, 0, DROPPED, &ORR_ID_NONE, guards->dropped_until);
    }
    if (guards->thrown_until != 0) {
        orr_open_add_entry(bytes, 0, THROWN, &ORR_ID_NONE, guards->thrown_until);
    }
    if (guards->exported_groups != 0) {
        orr_open_add_entry(bytes, 0, EXPORTED, &ORR_ID_NONE, guards->exported_groups);
        orr_open_add_entry(bytes, 0, EXPORTED_UNTIL, &ORR_ID_NONE, guards->exported_until);
    }
    for (uint32_t slot = 0, left = moves->once_open.count; left > 0; slot++) {
        bool was_open = orr_slot_set_has(&moves->once_open, slot);

        left -= was_open;
        if (was_open && orr_open_find(moves, (uint16_t)slot) == NULL) {
            orr_open_add_entry(bytes, (uint16_t)slot, ONCE_OPEN, &ORR_ID_NONE, 0);
        }
    }
}

static void
encode_inherited(const OrrSlotSet *slots, GByteArray *bytes)
{
    for (uint32_t first = 0; slots->count > 0 && first < ORR_SLOT_COUNT; first++) {
        uint32_t end = first;

        while (end < ORR_SLOT_COUNT && orr_slot_set_has(slots, end)) {
            end++;
        }
        if (end > first) {
            orr_open_add_entry(bytes, (uint16_t)first, INHERITED, &ORR_ID_NONE, end - 1);
            first = end;
        }
    }
}

GByteArray *
orr_open_encode(const OrrNode *node)
{
    const OrrMoves *moves = node->moves;
    guint count = moves->open->len + moves->gifts->len;
    GByteArray *bytes = g_byte_array_sized_new(1 + count * OPEN_ENTRY_SIZE);
    uint8_t format = OPEN_FORMAT;

    g_byte_array_append(bytes, &format, 1);
    for (guint i = 0; i < moves->open->len; i++) {
        const OrrOpenSlot *open = &g_array_index(moves->open, OrrOpenSlot, i);

        orr_open_add_entry(bytes, open->slot, open->state, &open->peer, open->version);
    }
    for (guint i = 0; i < moves->gifts->len; i++) {
        const OrrSlotsRecord *gift = &g_array_index(moves->gifts, OrrSlotsRecord, i);

        orr_open_add_entry(bytes, gift->range.first, GIVEN, &gift->shard, gift->version);
    }
    for (uint16_t slot = 0; moves->called_off.count > 0 && slot < ORR_SLOT_COUNT; slot++) {
        if (orr_slot_set_has(&moves->called_off, slot)) {
            orr_open_add_entry(bytes, slot, CALLED_OFF, &ORR_ID_NONE,
                               orr_slot_set_has(&moves->left_over, slot));
        }
    }
    for (guint i = 0; i < moves->abandoned->len; i++) {
        const OrrAbandoned *move = &g_array_index(moves->abandoned, OrrAbandoned, i);

        orr_open_add_entry(bytes, move->slot, ABANDONED, &move->shard,
                           move->is_outdated || move->flush_until != 0);
    }
    if (moves->search.is_running) {
        orr_open_add_entry(bytes, 0, SEARCH, &ORR_ID_NONE, moves->search.groups);
        orr_open_add_entry(bytes, 0, UNNOTED, &ORR_ID_NONE, moves->search.unnoted_from);
    }
    for (uint16_t slot = 0; moves->search.found.count > 0 && slot < ORR_SLOT_COUNT; slot++) {
        if (orr_slot_set_has(&moves->search.found, slot)) {
            orr_open_add_entry(bytes, slot, FOUND, &ORR_ID_NONE, 0);
        }
    }
    encode_guards(moves, bytes);
    encode_inherited(&moves->search.inherited, bytes);
    orr_dead_encode(moves, bytes);
    orr_ranges_encode(node, bytes);
    return bytes;
}

static void
add_gift(OrrMoves *moves, const OrrSlotsRecord *gift)
{
    for (guint i = moves->gifts->len; i-- > 0;) {
        if (g_array_index(moves->gifts, OrrSlotsRecord, i).range.first == gift->range.first) {
            g_array_remove_index(moves->gifts, i);
        }
    }
    if (moves->gifts->len == ORR_GIFTS_MAX) {
        g_array_remove_index(moves->gifts, 0);
    }
    g_array_append_val(moves->gifts, *gift);
}

void
orr_open_show(OrrNode *node, const OrrOpenSlot *open)
{
    orr_slotmap_set_state(node->context.slotmap, open->slot,
                          open->state == ORR_OPEN_MIGRATING ? ORR_SLOT_MIGRATING
                                                            : ORR_SLOT_IMPORTING,
                          &open->peer);
}

void
orr_open_hide(OrrNode *node, uint16_t slot)
{
    orr_slotmap_set_state(node->context.slotmap, slot, ORR_SLOT_STABLE, &ORR_ID_NONE);
}

static void
decode_guard(OrrMoveGuards *guards, unsigned state, uint64_t value)
{
    if (state == ASSIGNED) {
        guards->assigned_groups = value;
    } else if (state == DROPPED) {
        guards->dropped_until = value;
    } else if (state == THROWN) {
        guards->thrown_until = value;
    } else if (state == EXPORTED) {
        guards->exported_groups = value;
    } else if (state == EXPORTED_UNTIL) {
        guards->exported_until = value;
    }
}

bool
orr_open_decode(OrrNode *node, OrrBytes bytes)
{
    OrrMoves *moves = node->moves;
    OrrReader reader = {bytes, false};

    if (orr_take_u8(&reader) != OPEN_FORMAT || reader.rest.size % OPEN_ENTRY_SIZE != 0) {
        return false;
    }
    g_array_set_size(moves->open, 0);
    g_array_set_size(moves->gifts, 0);
    g_ptr_array_set_size(moves->dead, 0);
    g_array_set_size(moves->abandoned, 0);
    moves->called_off = moves->once_open = (OrrSlotSet){0};
    orr_missed_end(&moves->search);
    moves->guards = (OrrMoveGuards){0};
    while (reader.rest.size > 0) {
        uint16_t slot = orr_take_u16(&reader);
        unsigned state = orr_take_u8(&reader);
        OrrId peer = orr_take_id(&reader);
        uint64_t version = orr_take_u64(&reader);

        if (slot < ORR_SLOT_COUNT && state >= ORR_OPEN_MIGRATING && state <= ORR_OPEN_TAKING) {
            OrrOpenSlot *open = find_or_add(node, slot);

            open->state = (OrrOpenState)state;
            open->peer = peer;
            open->version = version;
        } else if (slot < ORR_SLOT_COUNT && state == GIVEN) {
            OrrSlotsRecord gift = {peer, version, {slot, slot}};

            add_gift(moves, &gift);
        } else if (slot < ORR_SLOT_COUNT && state == CALLED_OFF) {
            orr_slot_set_put(&moves->called_off, slot, true);
            orr_slot_set_put(&moves->left_over, slot, version != 0);
        } else if (slot < ORR_SLOT_COUNT &&
                   (state == ORR_OPEN_DEAD_KEY || state == ORR_OPEN_WRITTEN_KEY)) {
            orr_dead_restore(moves, slot, &peer, version, state == ORR_OPEN_WRITTEN_KEY);
        } else if (slot < ORR_SLOT_COUNT && state == ABANDONED) {
            orr_abandoned_add(moves, slot, &peer)->is_outdated |= version != 0;
        } else if (state == SEARCH) {
            moves->search.is_running = true;
            moves->search.groups = moves->search.void_groups = version;
        } else if (state == UNNOTED) {
            moves->search.unnoted_from = version;
        } else if (slot < ORR_SLOT_COUNT && state == FOUND) {
            orr_slot_set_put(&moves->search.found, slot, true);
        } else if (slot < ORR_SLOT_COUNT && state == ONCE_OPEN) {
            orr_slot_set_put(&moves->once_open, slot, true);
        } else if (slot <= version && version < ORR_SLOT_COUNT && state == INHERITED) {
            orr_slot_set_add_range(&moves->search.inherited,
                                   (OrrSlotRange){slot, (uint16_t)version});
        } else {
            decode_guard(&moves->guards, state, version);
        }
    }
    orr_missed_restore_guards(node);
    return true;
}

void
orr_node_restore_moves(OrrNode *node, OrrBytes table)
{
    if (orr_open_decode(node, table)) {
        orr_ranges_decode(node, table, true);
    }
    for (guint i = 0; i < node->moves->gifts->len; i++) {
        orr_map_hear_claim(node, &g_array_index(node->moves->gifts, OrrSlotsRecord, i),
                           ORR_MAP_STORED, NULL);
    }
    /* Its replicas may know of another table. They ask for one with the number 1. */
    node->moves->number = 2;
}

static void
on_table_stored(void *owner, OrrStatus status, uint64_t number, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;

    (void)now;
    (void)out;
    if (status == ORR_OK) {
        node->moves->on_disk = MAX(node->moves->on_disk, number);
        node->change += node->transit.holds != NULL; /* A move of ranges may wait for this. */
    }
}

OrrEffects *
orr_open_written(OrrNode *node, OrrEffects *out)
{
    if (node->config.settings.appendfsync == ORR_APPENDFSYNC_ALWAYS) {
        return orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
    orr_persist_write(node->persist, node->now, out);
    return out;
}

void
orr_node_moves_sync(OrrNode *node, OrrEffects *out)
{
    if (node->config.settings.appendfsync == ORR_APPENDFSYNC_NO && orr_open_needs_sync(node)) {
        (void)orr_node_sync_data(node, out); /* a replica acknowledges only what is synced */
    }
    (void)orr_persist_commit(node->persist, node->now, on_table_stored, node,
                             node->moves->number, out);
}

bool
orr_open_needs_sync(const OrrNode *node)
{
    if (node->config.settings.appendfsync == ORR_APPENDFSYNC_ALWAYS ||
        node->moves->dead->len > 0 || node->moves->abandoned->len > 0) {
        return true;
    }
    for (guint i = orr_move_syncs_arrivals(node) ? node->moves->open->len : 0; i-- > 0;) {
        if (g_array_index(node->moves->open, OrrOpenSlot, i).state != ORR_OPEN_TAKING) {
            return true;
        }
    }
    return false;
}

static void
write_table(OrrNode *node, OrrEffects *out)
{
    g_autoptr(GByteArray) table = orr_open_encode(node);

    orr_persist_moves(node->persist, orr_bytes(table->data, table->len));
    if (orr_open_needs_sync(node) || orr_missed_syncs_table(node)) {
        orr_node_moves_sync(node, out);
    } else {
        orr_persist_write(node->persist, node->now, out);
    }
}

void
orr_open_changed(OrrNode *node, OrrEffects *out)
{
    OrrMoves *moves = node->moves;

    moves->number = MAX(moves->number, node->boot.count << 32) + 1;
    moves->tell_at = node->now.mono_ns;
    moves->stir = true;
    node->change++;
    if (!moves->in_batch) {
        write_table(node, out);
    }
}

uint64_t
orr_open_begin_batch(OrrNode *node)
{
    g_assert(!node->moves->in_batch);
    node->moves->in_batch = true;
    return node->moves->number;
}

void
orr_open_end_batch(OrrNode *node, uint64_t batch, OrrEffects *out)
{
    node->moves->in_batch = false;
    if (node->moves->number != batch) {
        write_table(node, out);
    }
}

/* Opens a slot, or opens it otherwise; takes effect when replicas know. */
static void
set(OrrNode *node, uint16_t slot, OrrOpenState state, const OrrId *peer, uint64_t version,
    OrrEffects *out)
{
    OrrMoves *moves = node->moves;
    OrrOpenSlot *open = find_or_add(node, slot);
    bool same =
        open->state == state && orr_id_equal(&open->peer, peer) && open->version == version;
    bool resumes;

    open->closes_at = 0;
    if (same) {
        return;
    }
    open->effective = open->effective && state != ORR_OPEN_MIGRATING &&
                      open->state != ORR_OPEN_MIGRATING && orr_id_equal(&open->peer, peer);
    if (open->number == 0) {
        open->checked = state == ORR_OPEN_MIGRATING; /* nothing has gone there yet */
    }
    if (orr_back_is_closing(open)) {
        orr_open_answer(node, slot, "ERR The slot was opened again before it had closed");
    }
    resumes = state == ORR_OPEN_MIGRATING && orr_abandoned_resume(moves, slot, peer);
    open->is_resumed |= resumes;
    open->has_redirected |= resumes; /* A client may hold an ASK from the earlier move. */
    /* A source that asks for a comparison also stops a target that returns keys. */
    if (state == ORR_OPEN_MIGRATING ? resumes || open->rollback != 0
                                    : !orr_id_equal(&open->peer, peer)) {
        open->checked = false;
        open->cursor = (OrrCheckCursor){0};
        open->wanted = 0;
        open->asked = 0;
    }
    /* The source would take the answer to a rollback's question for the return of all keys. */
    if (open->returns_keys) {
        open->wanted = 0;
    }
    open->rollback = 0;
    open->abandon_at = 0;
    open->is_abandoned = false;
    open->lacks_room = false;
    open->unfit_limit = 0;
    open->is_returned = false;
    open->returns_keys = false;
    open->state = state;
    open->peer = *peer;
    open->version = version;
    open->again_at = 0;
    open->has_removal |= open->state == ORR_OPEN_MIGRATING;
    open->removed_at = 0;
    orr_open_changed(node, out);
    open->number = moves->number;
}

void
orr_open_turn(OrrNode *node, OrrOpenSlot *open, OrrOpenState state, uint64_t version,
              OrrEffects *out)
{
    OrrId peer = open->peer;

    set(node, open->slot, state, &peer, version, out);
}

OrrMapChange
orr_open_change(const OrrNode *node, OrrMapChangeType type, uint16_t slot, const OrrId *peer,
                bool imports, OrrSlotsRecord *claim)
{
    OrrMapMove move = {.way = ORR_MOVE_OF_KEYS, .peer = *peer, .imports = imports};

    *claim =
        (OrrSlotsRecord){imports ? orr_node_self(node)->shard->id : *peer, 0, {slot, slot}};
    return orr_map_move(type, move, claim, 1, 0);
}

void
orr_open_on_opened(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    const OrrMapMove *move = &change->move;
    uint16_t slot = change->claims[0].range.first;
    const OrrOpenSlot *open = orr_open_find(node->moves, slot);

    if ((change->flags & ORR_MAP_WANTED) == 0) {
        set(node, slot, move->imports ? ORR_OPEN_IMPORTING : ORR_OPEN_MIGRATING, &move->peer, 0,
            out);
    } else if (open == NULL || open->state != ORR_OPEN_TAKING) {
        set(node, slot, ORR_OPEN_TAKING, &move->peer, move->version, out);
    }
}

void
orr_open_on_aborted(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    uint16_t slot = change->claims[0].range.first;
    bool called_off = (change->flags & ORR_MAP_CALLED_OFF) != 0;

    if (called_off) {
        orr_in_drop_slot(node, slot, out);
    }
    orr_back_on_closed(node, orr_open_find(node->moves, slot));
    orr_open_clear(node, slot, out);
    if (called_off) {
        orr_open_answer(node, slot, "ERR the move was called off");
    }
}

void
orr_open_clear(OrrNode *node, uint16_t slot, OrrEffects *out)
{
    OrrMoves *moves = node->moves;
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, slot);
    OrrSlotsRecord gift = {view.shard, view.version, {slot, slot}};

    orr_open_hide(node, slot);
    for (guint i = index_of(moves, slot); i < moves->open->len; i++) {
        const OrrOpenSlot *open = &g_array_index(moves->open, OrrOpenSlot, i);

        if (open->slot == slot) {
            if (open->state == ORR_OPEN_MIGRATING && orr_id_equal(&view.shard, &open->peer)) {
                add_gift(moves, &gift);
            }
            /* A cache may give the slot to a third shard, which never asks for these keys. */
            bool is_orphaned =
                open->state != ORR_OPEN_MIGRATING && orr_node_may_lose_data(node) &&
                !orr_id_equal(&view.shard, &open->peer) &&
                (open->is_from_predecessor || !orr_id_equal(&view.shard, &open->first_owner));

            orr_slot_set_put(&moves->called_off, slot,
                             open->state != ORR_OPEN_MIGRATING && !is_orphaned &&
                                 !orr_id_equal(&view.shard, &orr_node_self(node)->shard->id) &&
                                 orr_keyspace_count_slot(node->keyspace, slot) > 0);
            /* A source of an earlier release closes its side without asking for these keys. */
            orr_slot_set_put(
                &moves->left_over, slot,
                orr_slot_set_has(&moves->called_off, slot) &&
                    orr_member_is_of_old_release(orr_move_primary(node, &open->peer)));
            if (open->state != ORR_OPEN_MIGRATING && open->has_removal &&
                !orr_node_owns(node, slot) && !orr_mates_are_caches(node)) {
                node->strays.dropped_until = orr_replication_offset(node->replication);
            }
            node->role.strays |= is_orphaned;
            g_array_remove_index(moves->open, i);
            node->transit.changes++;
            orr_open_changed(node, out);
            if (is_orphaned && orr_node_leads(node)) {
                orr_node_drop_strays(node, out);
            }
            return;
        }
    }
}
