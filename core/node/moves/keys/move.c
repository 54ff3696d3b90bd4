#include "node/moves/keys/move_missed.h"

#include "data/replication_node.h"
#include "membership/tell.h"
#include "node/cluster/other_settings.h"
#include "node/data/copies.h"
#include "node/moves/outside/away.h"
#include "node/moves/ranges/ranges.h"

static bool
has_key(const OrrNode *node, uint16_t slot, OrrBytes key)
{
    return orr_node_is_frozen(node, slot, key) || orr_node_is_staged(node, slot, key) ||
           orr_node_is_unchecked(node, slot);
}

static unsigned
of_slot(const OrrNode *node, uint16_t slot)
{
    const OrrOpenSlot *open = orr_open_find(node->moves, slot);
    unsigned flags =
        orr_slot_set_has(&node->moves->called_off, slot) ? ORR_TRANSIT_CALLED_OFF : 0;

    if (open != NULL) {
        flags |= open->state == ORR_OPEN_MIGRATING ? ORR_TRANSIT_LEAVES : ORR_TRANSIT_ARRIVES;
    }
    return flags;
}

/* A move that was called off is over when this shard gets the slot. In a cache it is over with
 * any new owner, which never asks for the keys. */
static void
on_claim(OrrNode *node, const OrrSlotsRecord *claim, OrrEffects *out)
{
    OrrSlotSet *called_off = &node->moves->called_off;
    uint32_t count = called_off->count;

    orr_back_before_claim(node, claim, out);
    if (count == 0 || node->moves->reign == 0 ||
        !(orr_node_may_lose_data(node) ||
          orr_id_equal(&claim->shard, &orr_node_self(node)->shard->id))) {
        return;
    }
    for (uint16_t slot = claim->range.first; slot <= claim->range.last; slot++) {
        OrrSlotView before = orr_slotmap_get(node->context.slotmap, slot);

        if (!orr_id_equal(&claim->shard, &before.shard) &&
            orr_claim_beats(claim, &before.shard, before.version)) {
            orr_slot_set_put(called_off, slot, false);
        }
    }
    if (called_off->count < count) {
        node->role.strays = true;
        orr_open_changed(node, out);
    }
}

/* The table belongs to the shard, and a primary that has never had one does not replace it. The
 * gifts stay, because they are facts about the slot map. */
static void
leave_shard(OrrNode *node, OrrEffects *out)
{
    OrrMoves *moves = node->moves;
    bool was_in_batch = moves->in_batch;

    moves->in_batch = true; /* The caller stores the table together with the new shard. */
    orr_out_drop_all(node);
    orr_in_drop_all(node);
    orr_away_drop_all(node);
    orr_ranges_reset(node, out);
    g_ptr_array_set_size(moves->dead, 0);
    g_array_set_size(moves->abandoned, 0);
    while (moves->open->len > 0) {
        orr_open_clear(node, g_array_index(moves->open, OrrOpenSlot, 0).slot, out);
    }
    moves->called_off = node->strays.assigned = node->strays.inherited = (OrrSlotSet){0};
    orr_missed_end(&moves->search);
    moves->guards = (OrrMoveGuards){0};
    moves->epoch = moves->map_digest = node->strays.dropped_until = 0;
    moves->in_batch = was_in_batch;
    if (moves->number > 0) {
        g_autoptr(GByteArray) table = orr_open_encode(node);

        orr_persist_moves(node->persist, orr_bytes(table->data, table->len));
    }
}

static void
keep_strays(OrrNode *node, const OrrSlotSet *slots, OrrEffects *out)
{
    g_autofree char *note = g_strdup_printf(
        "keeps keys of %u slots of other shards; see `orrery keys`", slots->count);

    for (uint16_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        if (orr_slot_set_has(slots, slot)) {
            orr_slot_set_put(&node->moves->called_off, slot, true);
            orr_slot_set_put(&node->moves->left_over, slot, true);
        }
    }
    orr_node_trace(node, ORR_TRACE_NOTE, NULL, note, out);
    orr_open_changed(node, out);
}

bool
orr_node_has_left_over(const OrrNode *node, uint16_t slot)
{
    return orr_slot_set_has(&node->moves->left_over, slot) &&
           of_slot(node, slot) == ORR_TRANSIT_CALLED_OFF &&
           orr_keyspace_count_slot(node->keyspace, slot) > 0;
}

void
orr_node_moves_begin(OrrNode *node)
{
    OrrMoves *moves = g_new0(OrrMoves, 1);

    moves->open = g_array_new(false, true, sizeof(OrrOpenSlot));
    moves->gifts = g_array_new(false, true, sizeof(OrrSlotsRecord));
    moves->offers = g_array_new(false, false, sizeof(OrrOffer));
    moves->mates = g_array_new(false, true, sizeof(OrrMate));
    moves->waits = g_array_new(false, true, sizeof(OrrOpenWait));
    moves->done = g_array_new(false, true, sizeof(OrrMate));
    moves->out = g_ptr_array_new_with_free_func(orr_transfer_free);
    moves->dead = g_ptr_array_new_with_free_func(orr_dead_free);
    moves->abandoned = g_array_new(false, true, sizeof(OrrAbandoned));
    moves->in = g_ptr_array_new_with_free_func(orr_arrival_free);
    moves->away = g_ptr_array_new_with_free_func(orr_away_free);
    moves->frozen =
        g_hash_table_new_full(g_bytes_hash, g_bytes_equal, (GDestroyNotify)g_bytes_unref, NULL);
    moves->staged =
        g_hash_table_new_full(g_bytes_hash, g_bytes_equal, (GDestroyNotify)g_bytes_unref, NULL);
    moves->search.answered = g_array_new(false, false, sizeof(OrrId));
    moves->tell_at = ORR_NEVER;
    node->moves = moves;
    node->transit.has_key = has_key;
    node->transit.is_sent = orr_node_is_frozen;
    node->transit.of_slot = of_slot;
    node->transit.on_claim = on_claim;
    node->transit.keep_strays = keep_strays;
    node->transit.leave_shard = leave_shard;
}

void
orr_node_moves_free(OrrNode *node)
{
    OrrMoves *moves = node->moves;

    g_hash_table_unref(moves->frozen);
    g_hash_table_unref(moves->staged);
    g_ptr_array_unref(moves->out);
    g_ptr_array_unref(moves->dead);
    g_ptr_array_unref(moves->in);
    g_ptr_array_unref(moves->away);
    orr_returned_free(moves);
    g_array_unref(moves->abandoned);
    g_array_unref(moves->open);
    g_array_unref(moves->gifts);
    g_array_unref(moves->offers);
    g_array_unref(moves->mates);
    g_array_unref(moves->waits);
    g_array_unref(moves->done);
    g_array_unref(moves->search.answered);
    g_free(moves->moved_at);
    g_free(moves);
}

/* Words that all files of moving share */

int64_t
orr_move_lookup_ms(const OrrNode *node)
{
    return node->config.settings.import_mode ||
                   orr_cluster_clock_is_in_doubt(&node->context, node->now.mono_ns)
               ? ORR_ANY_TIME
               : node->context.cluster_ms;
}

uint64_t
orr_move_next_number(OrrNode *node)
{
    OrrMoves *moves = node->moves;

    /* A wiped node counts its boots from 1 again, and a peer may still answer its old numbers.
     */
    if (moves->last < node->boot.count << 32) {
        moves->last = node->boot.count << 32 | (uint64_t)node->now.wall_ms % (1u << 30);
    }
    moves->last++;
    return moves->last;
}

OrrMember *
orr_move_primary(const OrrNode *node, const OrrId *shard_id)
{
    OrrShard *shard = orr_members_shard(node->context.members, shard_id);
    OrrMember *primary =
        shard == NULL ? NULL : orr_members_primary_of(node->context.members, shard);

    return primary != NULL && primary->state == ORR_MEMBER_ALIVE ? primary : NULL;
}

bool
orr_move_shard_has_ended(const OrrNode *node, const OrrId *shard)
{
    return orr_move_primary(node, shard) == NULL &&
           orr_slotmap_count(node->context.slotmap, shard) == 0;
}

void
orr_move_send(OrrNode *node, const OrrAddress *to, OrrMessageType type, const OrrMove *move,
              OrrEffects *out)
{
    OrrMessage message = {.type = type, .move = *move};

    if (move->postponed_ms != 0 || move->absent_ms != 0 || move->until_ms != 0) {
        const OrrMember *member = orr_members_find_address(node->context.members, to);

        message.reads_fields =
            member != NULL && orr_member_announced(member, ORR_CAN_READ_FIELDS);
    }
    message.move.epoch = orr_node_self(node)->shard->epoch;
    orr_sender_send(&node->sender, out, to, &message);
}

void
orr_move_note_moved(OrrNode *node, OrrBytes key)
{
    OrrMoves *moves = node->moves;

    if (node->config.settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD) {
        if (moves->moved_at == NULL) {
            moves->moved_at = g_new0(OrrTime, ORR_SLOT_COUNT);
        }
        moves->moved_at[orr_slot_of_key(key)] = node->now.mono_ns;
    }
}

OrrTime
orr_node_key_moved_at(const OrrNode *node, OrrBytes key)
{
    return node->moves->moved_at != NULL ? node->moves->moved_at[orr_slot_of_key(key)] : 0;
}

bool
orr_node_fills_new_shard(const OrrNode *node, bool or_abandoned)
{
    for (guint i = 0; or_abandoned && i < node->moves->abandoned->len; i++) {
        const OrrAbandoned *move = &g_array_index(node->moves->abandoned, OrrAbandoned, i);

        if (!move->is_outdated && orr_slotmap_count(node->context.slotmap, &move->shard) == 0) {
            return true;
        }
    }
    for (guint i = 0; i < node->moves->open->len; i++) {
        const OrrOpenSlot *open = &g_array_index(node->moves->open, OrrOpenSlot, i);

        if (open->state == ORR_OPEN_MIGRATING &&
            orr_slotmap_count(node->context.slotmap, &open->peer) == 0) {
            return true;
        }
    }
    return false;
}

bool
orr_move_syncs_arrivals(const OrrNode *node)
{
    return !orr_node_may_lose_data(node) || !node->data.disk_failed;
}

bool
orr_node_keeps_called_off(const OrrNode *node)
{
    const OrrSlotSet *slots = &node->moves->called_off;

    for (uint16_t slot = 0; slots->count > 0 && slot < ORR_SLOT_COUNT; slot++) {
        if (orr_slot_set_has(slots, slot) &&
            orr_keyspace_count_slot(node->keyspace, slot) > 0) {
            return true;
        }
    }
    return false;
}

bool
orr_node_moves_keys(const OrrNode *node)
{
    const OrrMoves *moves = node->moves;

    return (moves->open->len | moves->out->len | moves->in->len | moves->away->len |
            moves->dead->len) > 0 ||
           (moves->abandoned->len > 0 && orr_abandoned_find_waiting(node) != NULL);
}

void
orr_node_moves_flush(OrrNode *node, OrrEffects *out)
{
    orr_out_flush(node, out);
    orr_in_flush(node, out);
    orr_node_flushes_slots(node, (OrrSlotRange){0, ORR_SLOT_COUNT - 1}, out);
}

void
orr_node_moves_reset(OrrNode *node, OrrEffects *out)
{
    g_array_set_size(node->moves->gifts, 0);
    leave_shard(node, out);
}

void
orr_node_slot_changed_hands(OrrNode *node, uint16_t slot, OrrEffects *out)
{
    OrrOpenSlot *open = orr_open_find(node->moves, slot);

    if (open == NULL) {
        return;
    }
    orr_open_clear(node, slot, out);
    orr_open_answer(node, slot,
                    orr_node_owns(node, slot) ? NULL : "ERR the slot has another owner now");
}

/* Whoever waits */

void
orr_open_wait(OrrNode *node, OrrReceipt receipt, uint16_t slot, uint64_t number)
{
    OrrOpenWait wait = {receipt, slot, number,
                        node->now.mono_ns + 2 * node->config.settings.node_timeout_ns};

    g_array_append_val(node->moves->waits, wait);
}

static void
answer_wait(OrrNode *node, guint index, const char *error)
{
    OrrOpenWait wait = g_array_index(node->moves->waits, OrrOpenWait, index);

    g_array_remove_index(node->moves->waits, index);
    orr_receipt_answer(node, &wait.receipt, error);
}

void
orr_open_answer(OrrNode *node, uint16_t slot, const char *error)
{
    for (guint i = node->moves->waits->len; i-- > 0;) {
        const OrrOpenWait *wait = &g_array_index(node->moves->waits, OrrOpenWait, i);

        if (wait->slot == slot && (wait->number == 0 || error != NULL)) {
            answer_wait(node, i, error);
        }
    }
}

static void
look_after_waits(OrrNode *node, OrrEffects *out)
{
    for (guint i = node->moves->waits->len; i-- > 0;) {
        OrrOpenWait wait = g_array_index(node->moves->waits, OrrOpenWait, i);

        if (!orr_node_is_primary(node)) {
            answer_wait(node, i, "ERR this node is no longer the primary");
        } else if (wait.number > 0 &&
                   orr_open_is_known(node, ORR_MATES_ELECTABLE, wait.number)) {
            answer_wait(node, i, NULL);
        } else if (node->now.mono_ns >= wait.until && wait.number > 0) {
            answer_wait(node, i, orr_open_why_unknown(node));
        } else if (node->now.mono_ns >= wait.until &&
                   orr_back_is_closing(orr_open_find(node->moves, wait.slot))) {
            answer_wait(node, i, ORR_ERROR_CLOSING);
        } else if (node->now.mono_ns >= wait.until) {
            OrrOpenSlot *open = orr_open_find(node->moves, wait.slot);

            if (open != NULL && open->state == ORR_OPEN_TAKING &&
                !orr_given_is_pending(node, open)) {
                orr_open_turn(node, open, ORR_OPEN_IMPORTING, 0, out);
            }
            answer_wait(node, i,
                        orr_map_is_undecided(node, ORR_MAP_MOVE_OPEN) ||
                                orr_map_holds(node, (OrrSlotRange){wait.slot, wait.slot})
                            ? ORR_ERROR_MAP_UNDECIDED
                            : "ERR the owner of the slot does not answer; try again");
        }
    }
}

/* Steps */

/* The primary of a new epoch asks before it serves what it found, and tells its replicas. */
static void
follow_role(OrrNode *node, OrrEffects *out)
{
    OrrMoves *moves = node->moves;
    uint64_t reign =
        orr_node_is_primary(node) ? orr_node_self(node)->shard->epoch : UINT64_C(0);
    bool was_replica = moves->reign == 0;

    if (reign == moves->reign) {
        return;
    }
    moves->reign = reign;
    node->coordinator->notice(node, ORR_NOTICE_REIGN, out);
    orr_mates_inherit_thrown(node);
    moves->reign_offset = 0;
    g_array_set_size(moves->offers, 0);
    g_array_set_size(moves->mates, 0);
    orr_out_drop_all(node);
    /* A primary that only raises its epoch, as for `redis-cli --cluster fix`, keeps its
     * arrivals. Nothing would compare the keys that have come for a slot which it owns. */
    if (was_replica || reign == 0) {
        orr_in_drop_all(node);
    }
    orr_away_drop_all(node);
    for (guint i = 0; i < moves->open->len; i++) {
        OrrOpenSlot *open = &g_array_index(moves->open, OrrOpenSlot, i);

        open->checked = false;
        open->asked = 0;
        open->wanted = 0;
        open->rollback = 0;
        open->has_redirected = true;
        open->returns_keys = false;
        open->again_at = 0;
        open->given_in = 0;
        open->effective = reign > 0; /* keys may have left already */
        open->inherited = open->may_be_given = reign > 0;
        open->is_from_predecessor |= was_replica;
        open->has_stale_keys |= was_replica && orr_node_has_cache_data(node);
        open->has_removal = true;
        open->removed_at = 0;
        if (reign > 0) {
            orr_open_show(node, open);
        } else {
            orr_open_hide(node, open->slot);
        }
    }
    if (reign > 0 && moves->number > 0) {
        orr_open_changed(node, out);
        for (guint i = 0; i < moves->open->len; i++) {
            g_array_index(moves->open, OrrOpenSlot, i).number = moves->number;
        }
        orr_dead_inherit(moves);
    }
    moves->stir = true;
}

/* A claim on the slot that is news to this node, as after a restart, has closed it in the map.
 */
static bool
is_shown(const OrrNode *node, const OrrOpenSlot *open)
{
    return orr_slotmap_get(node->context.slotmap, open->slot).state != ORR_SLOT_STABLE;
}

static void
put_into_effect(OrrNode *node)
{
    OrrMoves *moves = node->moves;

    for (guint i = 0; i < moves->open->len; i++) {
        OrrOpenSlot *open = &g_array_index(moves->open, OrrOpenSlot, i);

        if (open->inherited && orr_open_is_known(node, ORR_MATES_ELECTABLE, open->number)) {
            open->inherited = false;
            moves->stir = true;
        }
        if (open->effective && open->returns_keys) {
            node->change += is_shown(node, open);
            orr_open_hide(node, open->slot); /* A client with ASKING is sent to the source. */
        } else if (open->effective
                       ? !is_shown(node, open)
                       : orr_open_is_known(node, ORR_MATES_ELECTABLE, open->number)) {
            open->effective = true;
            orr_open_show(node, open);
            moves->stir = true;
            node->change++;
        }
    }
}

/* Moved keys may be years old, so a replica that takes over must not lose them in a power cut.
 * It syncs when its primary asks for an acknowledgement, at the same time as the primary. */
static void
sync_for_primary(OrrNode *node, OrrEffects *out)
{
    bool lazy = node->config.settings.appendfsync != ORR_APPENDFSYNC_ALWAYS;

    orr_replication_sync_acks(node->replication, lazy && orr_open_needs_sync(node));
    if (lazy && node->data.log_file.sync_op == 0 && !node->data.disk_failed &&
        orr_replication_owes_sync(node->replication)) {
        orr_node_flush_data(node, out);
        (void)orr_node_sync_data(node, out);
    }
}

void
orr_node_moves_settle(OrrNode *node, OrrEffects *out)
{
    OrrMoves *moves = node->moves;

    /* Only a primary ends a move of ranges, so one that has left must be replaced. */
    node->context.moves_keys =
        moves->open->len > 0 ||
        (node->transit.holds != NULL &&
         orr_members_primary_of(node->context.members, orr_node_self(node)->shard) == NULL);
    follow_role(node, out);
    orr_missed_settle(node, out);
    sync_for_primary(node, out);
    if (moves->reign > 0 && moves->number > 0) {
        if (node->now.mono_ns >= moves->tell_at ||
            moves->members_seen != node->context.members->change) {
            orr_mates_tell(node, out);
        }
        put_into_effect(node);
        orr_back_drop_stale_keys(node, out);
        orr_mates_follow_removals(node, out);
        orr_take_settle(node, out);
        orr_check_settle(node, out);
    }
    if (moves->waits->len > 0) {
        look_after_waits(node, out);
    }
    if (moves->out->len > 0) {
        orr_out_settle(node, out);
    }
    if (moves->reign > 0 && moves->dead->len > 0) {
        orr_dead_settle(node, out);
    }
    if (moves->reign > 0 && moves->number > 0) {
        orr_back_settle(node, out);
        orr_returned_age(moves, node->now.mono_ns);
    }
    if (moves->in->len > 0) {
        orr_in_settle(node, out);
    }
    if (moves->away->len > 0) {
        orr_away_settle(node, out);
    }
    if (moves->stir) {
        moves->stir = false;
        orr_node_unpark(node);
    }
    orr_open_check_invariants(moves);
}

bool
orr_node_moves_wait(const OrrNode *node)
{
    const OrrMoves *moves = node->moves;

    return moves->stir || moves->number > 0 || moves->waits->len > 0 || moves->out->len > 0 ||
           moves->in->len > 0 || moves->away->len > 0 || node->strays.dropped_until != 0 ||
           node->role.unknown_moves != ORR_UNKNOWN_MOVES_NONE;
}

OrrTime
orr_node_moves_deadline(const OrrNode *node)
{
    const OrrMoves *moves = node->moves;
    OrrTime deadline = moves->reign > 0 && moves->number > 0 ? moves->tell_at : ORR_NEVER;

    if (!orr_node_moves_wait(node)) {
        return ORR_NEVER;
    }
    for (guint i = 0; i < moves->waits->len; i++) {
        deadline = orr_earlier(deadline, g_array_index(moves->waits, OrrOpenWait, i).until);
    }
    if (moves->reign > 0 && moves->open->len > 0) {
        deadline = orr_earlier(deadline, orr_take_deadline(node));
        deadline = orr_earlier(deadline, orr_check_deadline(node));
    }
    deadline = orr_earlier(deadline, orr_out_deadline(node));
    if (moves->reign > 0 && moves->dead->len > 0) {
        deadline = MIN(deadline, moves->dead_at);
    }
    if (moves->reign > 0 && moves->search.is_running) {
        deadline = MIN(deadline, moves->search.ask_at);
    }
    if (moves->reign > 0) {
        deadline = orr_earlier(deadline, orr_back_deadline(node));
    }
    deadline = orr_earlier(deadline, orr_away_deadline(node));
    return orr_earlier(deadline, orr_in_deadline(node));
}

void
orr_node_on_move(OrrNode *node, OrrMember *peer, const OrrMessage *message, OrrEffects *out)
{
    const OrrMove *move = &message->move;

    if (message->type == ORR_MESSAGE_MOVE_OPEN) {
        orr_mates_on_table(node, peer, move, out);
    } else if (message->type == ORR_MESSAGE_MOVE_OPEN_ACK) {
        orr_mates_on_ack(node, peer, move, out);
    } else if (message->type == ORR_MESSAGE_MOVE_CHUNK) {
        orr_in_on_chunk(node, peer, move, out);
    } else if (message->type == ORR_MESSAGE_MOVE_STORED) {
        orr_out_on_stored(node, peer, move, out);
    } else if (message->type == ORR_MESSAGE_MOVE_COMMIT) {
        orr_in_on_commit(node, peer, move);
    } else if (message->type == ORR_MESSAGE_MOVE_ABORT) {
        orr_in_on_abort(node, peer, move, out);
    } else if (message->type == ORR_MESSAGE_MOVE_ABORTED) {
        orr_out_on_aborted(node, peer, move, out);
    } else if (message->type == ORR_MESSAGE_MOVE_CHECK) {
        orr_check_on_check(node, peer, move, out);
    } else if (message->type == ORR_MESSAGE_MOVE_CHECKED) {
        orr_check_on_checked(node, peer, move, out);
    } else if (message->type == ORR_MESSAGE_MOVE_TAKE) {
        orr_take_on_take(node, peer, move, out);
    } else if (message->type == ORR_MESSAGE_MOVE_GIVEN) {
        orr_take_on_given(node, peer, move, out);
    } else {
        orr_ranges_on_message(node, peer, message);
    }
}

void
orr_node_moves_link(OrrNode *node, const OrrAddress *peer, OrrLinkState state, OrrEffects *out)
{
    if (state == ORR_LINK_DOWN || state == ORR_LINK_REFUSED) {
        orr_out_link_down(node, peer, out);
    }
}
