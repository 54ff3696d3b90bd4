/* move_back.c - the rollback of a move that an operator closes at its source.
 *
 * A source that closed the slot at once would serve it without the keys that have left. If a
 * client then deleted such a key, a later move would bring the old value back. So the slot
 * stays open until the target has returned its keys:
 *
 *     source: MOVE_CHECK, ORR_CHECK_RETURN --> the target compares, and stops serving the slot
 *                                          <-- MOVE_CHUNK ..., as for MIGRATE
 *     closes the slot                      <-- MOVE_CHECKED: the target is empty, and closed
 *
 * If no member of the target is alive, the source closes the slot without these keys
 * (move_abandoned.c).
 */
#include "node/moves/keys/move.h"

#include "data/replication_node.h"
#include "node/base/notes.h"
#include "node/cluster/other_settings.h"

#define RETURN_KEYS 1000u /* A transfer returns about this many keys. */

static bool
propose(OrrNode *node, OrrMapChangeType type, uint16_t slot, OrrId peer, OrrMapReceipt receipt)
{
    OrrSlotsRecord claim;
    OrrMapChange change =
        orr_open_change(node, type, slot, &peer, !orr_node_owns(node, slot), &claim);

    return orr_map_propose(node, &change, receipt, node->out).status == ORR_OK;
}

/* The source */

bool
orr_back_is_closing(const OrrOpenSlot *open)
{
    return open != NULL && open->state == ORR_OPEN_MIGRATING &&
           open->version == ORR_OPEN_CLOSING;
}

static void
begin(OrrNode *node, OrrOpenSlot *open, OrrEffects *out)
{
    if (!orr_back_is_closing(open)) {
        open->version = ORR_OPEN_CLOSING;
        orr_open_changed(node, out);
        open->number = node->moves->number;
    }
}

/* The source abandons a move only while an operator waits for the slot. A target that dies
 * after the command has a node timeout in which to return. */
static bool
may_abandon(const OrrNode *node, const OrrOpenSlot *open)
{
    return open->abandon_at != 0 && node->now.mono_ns >= open->abandon_at &&
           node->now.mono_ns < open->abandon_at + node->config.settings.node_timeout_ns;
}

void
orr_back_begin(OrrNode *node, OrrOpenSlot *open, OrrEffects *out)
{
    if (orr_dead_is(node, &open->peer)) {
        open->abandon_at = node->now.mono_ns;
    } else if (open->abandon_at <= node->now.mono_ns && !may_abandon(node, open)) {
        open->abandon_at = node->now.mono_ns + node->config.settings.node_timeout_ns;
    }
    begin(node, open, out);
}

static void
on_closed(OrrNode *node, uint64_t slot, const OrrMapChange *change, const char *error)
{
    (void)change;
    orr_open_answer(node, (uint16_t)slot, error);
}

static void
close_source(OrrNode *node, const OrrOpenSlot *open)
{
    uint16_t slot = open->slot;

    if (propose(node, ORR_MAP_MOVE_ABORT, slot, open->peer,
                (OrrMapReceipt){on_closed, slot, false})) {
        orr_open_answer(node, slot, NULL);
    }
}

void
orr_back_on_closed(OrrNode *node, const OrrOpenSlot *open)
{
    if (orr_back_is_closing(open) && !open->is_returned) {
        (void)orr_abandoned_add(node->moves, open->slot, &open->peer);
    }
}

static void
ask_for_keys(OrrNode *node, OrrOpenSlot *open, OrrEffects *out)
{
    if (open->is_abandoned) {
        close_source(node, open);
    } else if (orr_dead_is_forgotten(node, &open->peer) ||
               (orr_dead_is(node, &open->peer) && may_abandon(node, open))) {
        g_autofree char *note = g_strdup_printf(
            ORR_NOTE_CLOSES_SLOT "%u without the keys at its dead target", open->slot);

        /* The next step closes the slot, so this note precedes the answers that it explains. */
        orr_node_trace(node, ORR_TRACE_NOTE, NULL, note, out);
        open->is_abandoned = true;
        node->moves->rollback_at = node->now.mono_ns;
    } else if (open->checked && node->now.mono_ns >= open->again_at &&
               orr_open_is_known(node, ORR_MATES_ELECTABLE, open->number) &&
               !orr_out_is_sending(node, open->slot) &&
               !orr_dead_lists_slot(node, &open->peer, open->slot) &&
               orr_check_take_turn(node)) {
        uint8_t flags = ORR_CHECK_RETURN | (open->has_redirected ? ORR_CHECK_REDIRECTED : 0);

        open->rollback = open->rollback != 0 ? open->rollback : orr_move_next_number(node);
        open->again_at = orr_check_again_at(node);
        orr_check_ask_all(
            node, &open->peer,
            (OrrMove){.number = open->rollback, .slot = open->slot, .flags = flags}, out);
    }
}

void
orr_back_open_and_begin(OrrNode *node, uint16_t slot, OrrId target, OrrEffects *out)
{
    uint64_t batch = orr_open_begin_batch(node);
    OrrOpenSlot *open;

    (void)propose(node, ORR_MAP_MOVE_OPEN, slot, target, ORR_NO_MAP_RECEIPT);
    open = orr_open_find(node->moves, slot);
    if (open != NULL) {
        begin(node, open, out);
    }
    orr_open_end_batch(node, batch, out);
}

void
orr_back_on_checked(OrrNode *node, const OrrMember *peer, const OrrMove *answer, bool is_owned)
{
    OrrOpenSlot *open = orr_open_find(node->moves, answer->slot);

    if (orr_back_is_closing(open) && open->rollback == answer->number && !is_owned &&
        orr_id_equal(&open->peer, &peer->shard->id) && !orr_out_is_sending(node, open->slot)) {
        open->is_returned = true;
        close_source(node, open);
    }
}

/* The target */

bool
orr_back_reopen(OrrNode *node, const OrrMember *peer, uint16_t slot)
{
    const OrrOpenSlot *open = orr_open_find(node->moves, slot);
    bool is_hidden = open == NULL ? orr_slot_set_has(&node->moves->called_off, slot)
                                  : open->state != ORR_OPEN_MIGRATING &&
                                        !orr_id_equal(&open->peer, &peer->shard->id);

    if (!is_hidden || !orr_node_leads(node) ||
        !orr_slotmap_owns(node->context.slotmap, slot, &peer->shard->id) ||
        orr_keyspace_count_slot(node->keyspace, slot) == 0) {
        return false;
    }
    (void)propose(node, ORR_MAP_MOVE_OPEN, slot, peer->shard->id, ORR_NO_MAP_RECEIPT);
    return true;
}

static GPtrArray *
list_cells(const OrrNode *node, uint16_t slot, size_t enough)
{
    GPtrArray *cells = g_ptr_array_new_with_free_func((GDestroyNotify)g_bytes_unref);
    uint64_t cursor = 0;

    do {
        cursor = orr_keyspace_scan_slot(node->keyspace, slot, cursor, 64, ORR_ANY_TIME,
                                        orr_cell_collect, cells);
    } while (cursor != 0 && cells->len < enough);
    return cells;
}

void
orr_back_list_loss(OrrNode *node, const OrrCellName *cell, OrrEffects *out)
{
    OrrValue value;

    if (orr_keyspace_get(node->keyspace, cell->slot, cell->key, node->context.cluster_ms,
                         &value) == ORR_OK) {
        OrrRecord record = {.kind = value.type == ORR_KEY_HASH ? ORR_RECORD_HASH_FIELD
                                                               : ORR_RECORD_STRING,
                            .version = value.version,
                            .wall_ms = node->context.cluster_ms,
                            .key = cell->key};

        orr_replication_lose_write(node->replication, &record, out);
    }
}

static void
drop_cells(OrrNode *node, uint16_t slot, OrrEffects *out)
{
    g_autoptr(GPtrArray) cells = list_cells(node, slot, SIZE_MAX);

    for (guint i = 0; i < cells->len; i++) {
        OrrCellName cell = orr_cell_name(g_ptr_array_index(cells, i));

        orr_in_resolve(node, &cell, false, out);
    }
}

/* A late frame of a source that is a cache may still bring an old key into an empty slot. */
static bool
cannot_get_stale_keys(const OrrNode *node, const OrrOpenSlot *open)
{
    const OrrMember *source = orr_move_primary(node, &open->peer);

    return source != NULL && source->probe.keeps_data &&
           orr_keyspace_count_slot(node->keyspace, open->slot) == 0;
}

/* A cache sends keys away without waiting for its disk or its replicas. After a restart or a
 * failover it may have them again, although clients have deleted them at the other shard. */
void
orr_back_drop_stale_keys(OrrNode *node, OrrEffects *out)
{
    GArray *slots = node->moves->open;

    for (guint i = 0; i < slots->len; i++) {
        OrrOpenSlot *open = &g_array_index(slots, OrrOpenSlot, i);

        if (!orr_node_leads(node)) {
            open->has_lost_lease = true;
        } else if (open->has_stale_keys) {
            open->has_stale_keys = false;
            drop_cells(node, open->slot, out);
        } else if (open->has_lost_lease && cannot_get_stale_keys(node, open)) {
            open->has_lost_lease = false;
        }
    }
}

/* The source may have closed the slot while the target seemed dead, and have served its keys
 * again. If a cache then gets the slot unasked, as an heir does, its copies may be stale. */
void
orr_back_before_claim(OrrNode *node, const OrrSlotsRecord *claim, OrrEffects *out)
{
    const GArray *slots = node->moves->open;

    if (!orr_node_has_cache_data(node) || !orr_node_is_primary(node) ||
        !orr_id_equal(&claim->shard, &orr_node_self(node)->shard->id)) {
        return;
    }
    for (guint i = 0; i < slots->len; i++) {
        const OrrOpenSlot *open = &g_array_index(slots, OrrOpenSlot, i);

        if (open->state == ORR_OPEN_IMPORTING && open->slot >= claim->range.first &&
            open->slot <= claim->range.last &&
            (open->has_lost_lease || !orr_node_leads(node))) {
            OrrSlotView before = orr_slotmap_get(node->context.slotmap, open->slot);

            if (orr_claim_beats(claim, &before.shard, before.version)) {
                drop_cells(node, open->slot, out);
            }
        }
    }
}

void
orr_back_give_up(OrrNode *node, uint16_t slot, OrrEffects *out)
{
    const OrrOpenSlot *open = orr_open_find(node->moves, slot);

    orr_replication_lose_keys(node->replication, &(OrrSlotRange){slot, slot}, 0, out);
    drop_cells(node, slot, out);
    orr_slot_set_put(&node->moves->called_off, slot, false);
    orr_open_changed(node, out);
    if (open != NULL) {
        (void)propose(node, ORR_MAP_MOVE_ABORT, slot, open->peer, ORR_NO_MAP_RECEIPT);
    }
}

bool
orr_back_discard(OrrNode *node, const OrrMember *peer, uint16_t slot, OrrEffects *out)
{
    const OrrOpenSlot *open = orr_open_find(node->moves, slot);
    bool has_old_keys =
        open != NULL ? open->state == ORR_OPEN_IMPORTING &&
                           (orr_id_equal(&open->peer, &peer->shard->id) ||
                            orr_slotmap_owns(node->context.slotmap, slot, &peer->shard->id))
                     : orr_slot_set_has(&node->moves->called_off, slot);

    if (has_old_keys && !orr_node_owns(node, slot)) {
        orr_back_give_up(node, slot, out);
    } else if (open != NULL && open->state == ORR_OPEN_IMPORTING &&
               orr_node_may_lose_data(node)) {
        drop_cells(node, slot, out); /* The import of a later source has taken them over. */
    }
    return orr_mates_confirm_clean(node, out);
}

/* A successor of the source may run the first release. */
static bool
can_take_all(const OrrNode *node, const OrrMember *source, const GPtrArray *cells)
{
    for (guint i = 0; i < cells->len; i++) {
        OrrCellName cell = orr_cell_name(g_ptr_array_index(cells, i));

        if (!orr_out_can_take(node, source, cell.slot, cell.key)) {
            return false;
        }
    }
    return true;
}

static void
return_keys(OrrNode *node, OrrOpenSlot *open, OrrEffects *out)
{
    const OrrMember *source = orr_move_primary(node, &open->peer);
    OrrMove answer = {.number = open->wanted, .slot = open->slot, .flags = ORR_CHECK_ALL};
    OrrId asker = open->wanted_by; /* Closing the slot frees `open`. */

    if (source == NULL || !open->checked || !open->effective || !orr_node_leads(node) ||
        orr_out_is_sending(node, open->slot) || orr_in_is_receiving(node, open->slot)) {
        return;
    }
    if (orr_move_has_keys(node, open->slot)) {
        size_t count = orr_keyspace_count_slot(node->keyspace, open->slot);
        OrrMigrate wish = {.target = source,
                           .timeout_ns = node->config.settings.node_timeout_ns};

        /* After a transfer that failed, the next one waits, and has half as many keys: the
         * source may lack the room for all of them at once. */
        if (count != open->keys_left || node->now.mono_ns >= open->again_at) {
            GPtrArray *cells = list_cells(node, open->slot, RETURN_KEYS);
            guint most = count == open->keys_left ? open->keys_sent / 2 : open->keys_sent * 2;

            if (open->keys_sent > 0 && cells->len > MAX(most, 1)) {
                g_ptr_array_set_size(cells, (gint)MAX(most, 1));
            }
            open->keys_sent = cells->len;
            open->keys_left = count;
            open->again_at = node->now.mono_ns + ORR_MOVE_AGAIN;
            if (can_take_all(node, source, cells)) {
                orr_out_begin(node, &wish, cells, out);
            } else {
                g_ptr_array_unref(cells);
            }
        }
    } else if (orr_mates_confirm_clean(node, out) && !open->has_removal &&
               propose(node, ORR_MAP_MOVE_ABORT, open->slot, open->peer, ORR_NO_MAP_RECEIPT) &&
               orr_open_is_known(node, ORR_MATES_ALIVE, node->moves->number) &&
               orr_id_equal(&source->id, &asker)) {
        /* If a replica has yet to hear of this, or the source has a new primary, the source's
         * next question gets the answer. */
        orr_move_send(node, &source->address, ORR_MESSAGE_MOVE_CHECKED, &answer,
                      orr_node_promised(node, NULL, 0, out));
    }
}

/* Steps */

void
orr_back_settle(OrrNode *node, OrrEffects *out)
{
    OrrMoves *moves = node->moves;
    bool is_due = node->now.mono_ns >= moves->rollback_at;

    moves->rollback_at = is_due ? node->now.mono_ns + ORR_MOVE_AGAIN : moves->rollback_at;
    orr_abandoned_settle(node, is_due, out);
    for (guint i = moves->open->len; i-- > 0;) {
        OrrOpenSlot *open = &g_array_index(moves->open, OrrOpenSlot, i);

        if (orr_back_is_closing(open)) {
            ask_for_keys(node, open, out);
        } else if (open->returns_keys && open->state == ORR_OPEN_IMPORTING) {
            return_keys(node, open, out);
        }
    }
}

/* The questions of the source make the target take its steps. */
OrrTime
orr_back_deadline(const OrrNode *node)
{
    const OrrMoves *moves = node->moves;
    bool waits = orr_abandoned_find_waiting(node) != NULL;

    for (guint i = 0; i < moves->open->len; i++) {
        waits |= orr_back_is_closing(&g_array_index(moves->open, OrrOpenSlot, i));
    }
    return waits ? moves->rollback_at : ORR_NEVER;
}
