/* move_in.c - arrivals at a target: keys come in pieces, are stored and replicated, and are
 * served when the source says that it has them no longer. */
#include "data/replication_node.h"
#include "node/data/copies.h"
#include "node/moves/keys/move_missed.h"

void
orr_arrival_free(gpointer data)
{
    OrrArrival *arrival = data;

    g_ptr_array_unref(arrival->cells);
    g_hash_table_unref(arrival->kept);
    g_hash_table_unref(arrival->hidden);
    g_free(arrival);
}

static OrrArrival *
find_arrival(const OrrNode *node, const OrrId *sender, uint64_t number)
{
    for (guint i = 0; i < node->moves->in->len; i++) {
        OrrArrival *arrival = g_ptr_array_index(node->moves->in, i);

        if (arrival->number == number && orr_id_equal(&arrival->sender, sender)) {
            return arrival;
        }
    }
    return NULL;
}

bool
orr_in_hurry(OrrNode *node, const OrrId *shard, uint16_t slot)
{
    bool found = false;

    for (guint i = 0; i < node->moves->in->len; i++) {
        OrrArrival *arrival = g_ptr_array_index(node->moves->in, i);

        if (arrival->slot == slot && orr_id_equal(&arrival->shard, shard)) {
            arrival->again_at = node->now.mono_ns;
            found = true;
        }
    }
    return found;
}

bool
orr_in_is_receiving(const OrrNode *node, uint16_t slot)
{
    for (guint i = 0; i < node->moves->in->len; i++) {
        if (((const OrrArrival *)g_ptr_array_index(node->moves->in, i))->slot == slot) {
            return true;
        }
    }
    return false;
}

OrrArrival *
orr_in_asked(const OrrNode *node, uint64_t question)
{
    for (guint i = 0; i < node->moves->in->len; i++) {
        OrrArrival *arrival = g_ptr_array_index(node->moves->in, i);

        if (arrival->asked == question) {
            return arrival;
        }
    }
    return NULL;
}

bool
orr_node_is_staged(const OrrNode *node, uint16_t slot, OrrBytes key)
{
    const OrrMoves *moves = node->moves;
    g_autoptr(GBytes) cell = NULL;

    if (moves->in->len == 0) {
        return false;
    }
    cell = orr_cell_bytes(slot, key);
    return g_hash_table_contains(moves->staged, cell);
}

bool
orr_in_is_from(const OrrNode *node, const OrrCellName *cell, const OrrId *shard)
{
    g_autoptr(GBytes) bytes = orr_cell_bytes(cell->slot, cell->key);
    const OrrArrival *arrival = g_hash_table_lookup(node->moves->staged, bytes);

    return arrival != NULL && orr_id_equal(&arrival->shard, shard);
}

/* Ends */

/* Remembers it, so that a piece that comes late begins nothing new. */
static void
note_done(OrrMoves *moves, const OrrId *sender, uint64_t number)
{
    OrrMate fresh = {*sender, 0, number};

    for (guint i = 0; i < moves->done->len; i++) {
        OrrMate *done = &g_array_index(moves->done, OrrMate, i);

        if (orr_id_equal(&done->id, sender)) {
            done->known = MAX(done->known, number);
            return;
        }
    }
    g_array_append_val(moves->done, fresh);
}

static uint64_t
last_done(const OrrMoves *moves, const OrrId *sender)
{
    for (guint i = 0; i < moves->done->len; i++) {
        const OrrMate *done = &g_array_index(moves->done, OrrMate, i);

        if (orr_id_equal(&done->id, sender)) {
            return done->known;
        }
    }
    return 0;
}

static void
forget_arrival(OrrNode *node, OrrArrival *arrival)
{
    OrrMoves *moves = node->moves;

    for (guint i = 0; i < arrival->cells->len; i++) {
        GBytes *cell = g_ptr_array_index(arrival->cells, i);

        if (g_hash_table_lookup(moves->staged, cell) == arrival) {
            g_hash_table_remove(moves->staged, cell);
            orr_move_note_moved(node, orr_cell_name(cell).key);
        }
    }
    note_done(moves, &arrival->sender, arrival->number);
    moves->stir = true;
    g_ptr_array_remove(moves->in, arrival);
}

/* A copy that a replica still has would count if the replica took over and the source had
 * deleted the key meanwhile. So a source is told that copies are gone when they are gone
 * everywhere. */
static void
delete_copy(OrrNode *node, const OrrCellName *cell, OrrEffects *out)
{
    orr_move_delete(node, cell, out);
    orr_mates_note_thrown(node, out);
}

static void
throw_away(OrrNode *node, OrrArrival *arrival, OrrEffects *out)
{
    for (guint i = 0; i < arrival->cells->len; i++) {
        GBytes *bytes = g_ptr_array_index(arrival->cells, i);

        if (g_hash_table_lookup(node->moves->staged, bytes) == arrival) {
            OrrCellName cell = orr_cell_name(bytes);

            delete_copy(node, &cell, out);
        }
    }
    forget_arrival(node, arrival);
}

void
orr_in_drop_all(OrrNode *node)
{
    GPtrArray *arrivals = node->moves->in;

    while (arrivals->len > 0) {
        forget_arrival(node, g_ptr_array_index(arrivals, arrivals->len - 1));
    }
    /* The keys stay. If this node is primary again, an abort must look for them. */
    g_array_set_size(node->moves->done, 0);
}

static void
tell(OrrNode *node, const OrrMember *peer, const OrrMove *piece, OrrMoveVerdict verdict,
     OrrEffects *out)
{
    OrrMove move = {.number = piece->number, .index = piece->index, .slot = piece->slot};

    move.verdict = (uint8_t)verdict;
    orr_move_send(node, &peer->address, ORR_MESSAGE_MOVE_STORED, &move, out);
}

/* Its sender would go on, and hear nothing. */
static void
tell_lost(OrrNode *node, const OrrArrival *arrival, OrrEffects *out)
{
    const OrrMember *sender = orr_members_find(node->context.members, &arrival->sender);
    OrrMove move = {.number = arrival->number, .slot = arrival->slot};

    if (sender != NULL) {
        tell(node, sender, &move, ORR_MOVE_LOST, out);
    }
}

void
orr_in_drop_slot(OrrNode *node, uint16_t slot, OrrEffects *out)
{
    GPtrArray *arrivals = node->moves->in;

    for (guint i = arrivals->len; i-- > 0;) {
        OrrArrival *arrival = g_ptr_array_index(arrivals, i);

        /* once it is told to be here it may be nowhere else: then the source is to say */
        if (arrival->slot == slot && !arrival->told) {
            tell_lost(node, arrival, out);
            throw_away(node, arrival, out);
        }
    }
}

bool
orr_in_is_incomplete(const OrrNode *node, const OrrCellName *cell)
{
    g_autoptr(GBytes) bytes = orr_cell_bytes(cell->slot, cell->key);
    const OrrArrival *arrival = g_hash_table_lookup(node->moves->staged, bytes);

    return arrival != NULL && !arrival->whole;
}

void
orr_in_resolve(OrrNode *node, const OrrCellName *cell, bool keep, OrrEffects *out)
{
    g_autoptr(GBytes) bytes = orr_cell_bytes(cell->slot, cell->key);
    OrrArrival *arrival = g_hash_table_lookup(node->moves->staged, bytes);

    if (!keep || (arrival != NULL && !arrival->whole)) {
        delete_copy(node, cell, out);
    }
    if (arrival == NULL) {
        return;
    }
    g_hash_table_remove(node->moves->staged, bytes);
    orr_move_note_moved(node, cell->key);
    node->moves->stir = true;
    for (guint i = 0; i < arrival->cells->len; i++) {
        if (g_bytes_equal(g_ptr_array_index(arrival->cells, i), bytes)) {
            g_ptr_array_remove_index(arrival->cells, i);
            break;
        }
    }
    if (arrival->cells->len == 0) {
        forget_arrival(node, arrival);
    }
}

void
orr_in_flush(OrrNode *node, OrrEffects *out)
{
    GPtrArray *arrivals = node->moves->in;

    while (arrivals->len > 0) {
        OrrArrival *arrival = g_ptr_array_index(arrivals, arrivals->len - 1);

        tell_lost(node, arrival, out);
        forget_arrival(node, arrival);
    }
}

/* Pieces */

/* Whether keys of this slot may come from there now; a cache gives up others for them. */
static OrrMoveVerdict
admit(OrrNode *node, const OrrMember *peer, uint16_t slot)
{
    OrrOpenSlot *open = orr_open_find(node->moves, slot);
    bool imports = open != NULL && open->state != ORR_OPEN_MIGRATING &&
                   orr_id_equal(&open->peer, &peer->shard->id);
    size_t limit = node->config.settings.maxmemory;
    char absent[ORR_ID_HEX_SIZE + 1];

    if (!orr_node_leads(node) || node->moves->in->len >= ORR_TRANSFERS_MAX ||
        orr_node_lacks_log(node) || node->now.mono_ns < node->data.paused_until ||
        (open != NULL && !(open->checked && open->effective)) ||
        orr_map_holds(node, (OrrSlotRange){slot, slot}) ||
        orr_mates_find_absent(node, absent) || orr_back_reopen(node, peer, slot)) {
        return ORR_MOVE_LATER;
    }
    if (!imports && !orr_node_owns(node, slot)) {
        return ORR_MOVE_NOT_HERE;
    }
    /* The host of a dead source may deliver a piece long after the slot has changed hands. */
    if (!imports && peer->state == ORR_MEMBER_FAILED) {
        return ORR_MOVE_LATER;
    }
    /* Each further attempt of the rollback would empty the cache again. */
    if (open != NULL && limit != 0 && limit <= open->unfit_limit) {
        return ORR_MOVE_NO_ROOM;
    }
    if (orr_node_make_room(node)) {
        return ORR_MOVE_TAKEN;
    }
    if (open != NULL) {
        open->lacks_room = true;
    }
    return ORR_MOVE_NO_ROOM;
}

static OrrArrival *
begin(OrrNode *node, const OrrMember *peer, const OrrMove *piece)
{
    OrrArrival *arrival = g_new0(OrrArrival, 1);

    arrival->sender = peer->id;
    arrival->number = piece->number;
    arrival->incarnation = peer->incarnation;
    arrival->epoch = peer->shard->epoch;
    arrival->shard = peer->shard->id;
    arrival->slot = piece->slot;
    if (orr_missed_has(node, &arrival->shard, piece->slot)) {
        orr_missed_postpone(node);
    }
    arrival->cells = g_ptr_array_new_with_free_func((GDestroyNotify)g_bytes_unref);
    arrival->kept =
        g_hash_table_new_full(g_bytes_hash, g_bytes_equal, (GDestroyNotify)g_bytes_unref, NULL);
    arrival->hidden = g_hash_table_new_full(g_bytes_hash, g_bytes_equal,
                                            (GDestroyNotify)g_bytes_unref, g_free);
    g_ptr_array_add(node->moves->in, arrival);
    return arrival;
}

/* The first record of an object: what becomes of what is here under that name? */
static OrrMoveVerdict
make_way(OrrNode *node, OrrArrival *arrival, const OrrRecord *record, GBytes *bytes,
         unsigned flags, OrrEffects *out)
{
    OrrCellName cell = orr_cell_name(bytes);
    OrrArrival *older = g_hash_table_lookup(node->moves->staged, bytes);
    bool owned = orr_node_owns(node, cell.slot);
    OrrValue value;

    if (older != NULL) {
        orr_in_resolve(node, &cell, false, out); /* of a transfer that was given up */
    } else if (orr_keyspace_get(node->keyspace, cell.slot, cell.key, node->context.cluster_ms,
                                &value) == ORR_OK) {
        if (owned && (flags & ORR_CHUNK_REPLACE) == 0) {
            return ORR_MOVE_BUSY;
        }
        /* A source of an earlier release may send a key that a restart has brought back. */
        if (!owned && (flags & ORR_CHUNK_SERVED) == 0) {
            g_hash_table_add(arrival->kept, g_bytes_ref(bytes));
            return ORR_MOVE_TAKEN;
        }
    } else if (orr_missed_has(node, &arrival->shard, cell.slot) &&
               orr_missed_has_deleted(node, &cell)) { /* A tool brings the key. */
        OrrRecord lost = {.kind = record->kind,
                          .version = record->version,
                          .wall_ms = node->context.cluster_ms,
                          .key = cell.key};

        orr_replication_lose_write(node->replication, &lost, out);
        g_hash_table_add(arrival->kept, g_bytes_ref(bytes));
        return ORR_MOVE_TAKEN;
    }
    orr_move_delete(node, &cell, out);
    g_ptr_array_add(arrival->cells, g_bytes_ref(bytes));
    g_hash_table_insert(node->moves->staged, g_bytes_ref(bytes), arrival);
    return ORR_MOVE_TAKEN;
}

static OrrMoveVerdict
take_record(OrrNode *node, OrrArrival *arrival, OrrRecord *record, unsigned flags,
            OrrEffects *out)
{
    bool field = record->kind == ORR_RECORD_HASH_FIELD;
    g_autoptr(GBytes) cell = NULL;

    if (record->kind == ORR_RECORD_PIECE) {
        return orr_in_take_piece(node, arrival, record, out) ? ORR_MOVE_TAKEN : ORR_MOVE_LOST;
    }
    if ((!field && record->kind != ORR_RECORD_STRING) || !orr_in_name_pieces(arrival, record)) {
        return ORR_MOVE_LOST;
    }
    orr_record_set_slot(record, node->config.settings.hash_slot_by);
    cell = orr_cell_bytes(record->slot, record->key);
    if (g_hash_table_lookup(node->moves->staged, cell) != arrival &&
        !g_hash_table_contains(arrival->kept, cell)) {
        OrrMoveVerdict verdict = make_way(node, arrival, record, cell, flags, out);

        if (verdict != ORR_MOVE_TAKEN) {
            return verdict;
        }
    }
    if (!g_hash_table_contains(arrival->kept, cell)) {
        orr_in_hide_field(node, arrival, cell, record);
        orr_node_write_as(node, record, out);
    }
    return ORR_MOVE_TAKEN;
}

static OrrMoveVerdict
take_records(OrrNode *node, OrrArrival *arrival, const OrrMove *piece, OrrEffects *out)
{
    OrrBytes rest = piece->body;
    OrrMoveVerdict verdict = ORR_MOVE_TAKEN;

    while (rest.size > 0 && verdict == ORR_MOVE_TAKEN) {
        OrrRecord record;
        size_t used = 0;

        if (orr_record_decode(rest, &record, &used) != ORR_OK) {
            return ORR_MOVE_LOST;
        }
        verdict = take_record(node, arrival, &record, piece->flags, out);
        rest = orr_bytes(rest.data + used, rest.size - used);
    }
    if (verdict == ORR_MOVE_TAKEN && (piece->flags & ORR_CHUNK_LAST) != 0 &&
        !orr_in_reveal_hashes(node, arrival, out)) {
        return ORR_MOVE_LOST;
    }
    return verdict;
}

static void
on_arrival_stored(void *owner, OrrStatus status, uint64_t number, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;

    (void)now;
    (void)out;
    for (guint i = 0; i < node->moves->in->len; i++) {
        OrrArrival *arrival = g_ptr_array_index(node->moves->in, i);

        if (arrival->ticket == number) {
            arrival->on_disk = status == ORR_OK;
        }
    }
}

/* What comes was on the source's disk, long since perhaps, and the source deletes it when this
 * node confirms. So it is synced here first: a power cut of all copies of this shard takes no
 * more than the last second of writes. */
static uint64_t
op_of_arrival(OrrNode *node, OrrEffects *out)
{
    if (node->data.log_file.op != 0 || !orr_move_syncs_arrivals(node) ||
        ORR_PLANTED(&node->config.settings, MOVED_UNREPLICATED)) {
        return node->data.log_file.op;
    }
    return orr_node_sync_data(node, out);
}

/* The last piece: told when it is as safe as any acknowledged write, or safer. */
static void
complete(OrrNode *node, OrrArrival *arrival, OrrEffects *out)
{
    uint64_t op;

    arrival->whole = true;
    node->statistics.keys_moved_in += arrival->cells->len;
    orr_node_flush_data(node, out);
    arrival->offset = orr_replication_offset(node->replication);
    op = op_of_arrival(node, out);
    arrival->on_disk = op == 0;
    if (!arrival->on_disk) {
        arrival->ticket = orr_move_next_number(node);
        (void)orr_gate_hold(node->gate, op, on_arrival_stored, node, arrival->ticket);
    }
    orr_replication_ask_acks(node->replication, node->now, out);
}

/* The node has nothing but a part of one key, which a rollback returns. */
static void
note_unfit_key(OrrNode *node, const OrrArrival *arrival)
{
    OrrOpenSlot *open = orr_open_find(node->moves, arrival->slot);
    uint64_t count = orr_keyspace_count(node->keyspace);

    if (orr_back_is_closing(open) && node->moves->in->len == 1 &&
        count == arrival->cells->len && count <= 1) {
        open->unfit_limit = node->config.settings.maxmemory;
    }
}

/* True if either shard has had another primary since the piece was sent. That one may have
 * moved the keys again, and clients may have changed them here. */
static bool
is_of_earlier_epoch(const OrrNode *node, const OrrMember *peer, const OrrMove *piece)
{
    return piece->epoch < peer->shard->epoch ||
           (piece->version != 0 && piece->version < orr_node_self(node)->shard->epoch);
}

void
orr_in_on_chunk(OrrNode *node, OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    OrrArrival *arrival = find_arrival(node, &peer->id, move->number);
    OrrMoveVerdict verdict = arrival == NULL && is_of_earlier_epoch(node, peer, move)
                                 ? ORR_MOVE_LATER
                                 : admit(node, peer, move->slot);

    if (!orr_node_is_primary(node) || !orr_member_is_primary(peer)) {
        return;
    }
    if (arrival == NULL) {
        uint64_t last = last_done(node->moves, &peer->id);

        if (move->number <= last) {
            /* A sender that has lost its disk counts anew, and must go on above this number. */
            OrrMove later = {.number = move->number,
                             .version = last,
                             .slot = move->slot,
                             .verdict = ORR_MOVE_LATER};

            if (move->index == 0) {
                orr_move_send(node, &peer->address, ORR_MESSAGE_MOVE_STORED, &later, out);
            }
            return;
        }
        if (verdict == ORR_MOVE_TAKEN && move->index > 0) {
            verdict = ORR_MOVE_LOST;
        }
        if (verdict != ORR_MOVE_TAKEN) {
            tell(node, peer, move, verdict, out);
            return;
        }
        arrival = begin(node, peer, move);
    }
    if (move->index != arrival->next || arrival->whole) {
        return; /* one that came twice; or one is missing, and the source will give up */
    }
    if (verdict == ORR_MOVE_TAKEN) {
        orr_replication_expect_import(node->replication);
        verdict = take_records(node, arrival, move, out);
    }
    if (verdict == ORR_MOVE_NO_ROOM) {
        note_unfit_key(node, arrival);
    }
    if (verdict != ORR_MOVE_TAKEN) {
        throw_away(node, arrival, out);
        tell(node, peer, move, verdict, out);
        return;
    }
    arrival->next++;
    arrival->again_at = node->now.mono_ns + ORR_MOVE_SILENCE;
    arrival->owes_ack = (move->flags & ORR_CHUNK_LAST) == 0;
    if (!arrival->owes_ack) {
        complete(node, arrival, out); /* and that it is stored will be told soon */
    }
}

void
orr_in_on_commit(OrrNode *node, OrrMember *peer, const OrrMove *move)
{
    OrrArrival *arrival = find_arrival(node, &peer->id, move->number);

    if (arrival != NULL && arrival->told) {
        forget_arrival(node, arrival);
    }
}

void
orr_in_on_abort(OrrNode *node, OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    OrrArrival *arrival = find_arrival(node, &peer->id, move->number);
    const OrrOpenSlot *open = orr_open_find(node->moves, move->slot);
    OrrMove answer = {.number = move->number, .slot = move->slot};

    if (!orr_node_leads(node)) {
        return;
    }
    if (arrival != NULL) {
        throw_away(node, arrival, out);
    } else if ((open != NULL && !open->checked) ||
               (move->number > last_done(node->moves, &peer->id) &&
                orr_back_reopen(node, peer, move->slot))) {
        return; /* what the primary before this one had taken is still to be found */
    }
    note_done(node->moves, &peer->id, move->number);
    if (orr_mates_confirm_clean(node, out)) { /* or it asks again */
        orr_move_send(node, &peer->address, ORR_MESSAGE_MOVE_ABORTED, &answer,
                      orr_node_promised(node, NULL, 0, out));
    }
}

/* Steps */

/* A sync is not enough while the node replaces a failed log: the new log counts only with its
 * snapshot. */
static void
tell_when_safe(OrrNode *node, OrrArrival *arrival, OrrEffects *out)
{
    bool naive = ORR_PLANTED(&node->config.settings, MOVED_UNREPLICATED);
    OrrMember *sender = orr_members_find(node->context.members, &arrival->sender);
    OrrMove move = {.number = arrival->number, .index = arrival->next, .slot = arrival->slot};

    if (sender != NULL && arrival->on_disk &&
        (naive || (orr_node_is_synced(node, arrival->offset, out) &&
                   orr_mates_have(node, ORR_MATES_ELECTABLE, arrival->offset)))) {
        move.verdict = ORR_MOVE_KEPT;
        arrival->told = true;
        arrival->again_at = node->now.mono_ns + ORR_MOVE_SILENCE;
        orr_move_send(node, &sender->address, ORR_MESSAGE_MOVE_STORED, &move, out);
    }
}

/* A late answer slows the source down to the speed of this shard's replicas. */
static void
tell_when_room(OrrNode *node, OrrArrival *arrival, OrrEffects *out)
{
    const OrrMember *sender = orr_members_find(node->context.members, &arrival->sender);
    OrrMove piece = {
        .number = arrival->number, .index = arrival->next - 1, .slot = arrival->slot};

    if (sender != NULL && orr_replication_has_room(node->replication, node->now)) {
        arrival->owes_ack = false;
        tell(node, sender, &piece, ORR_MOVE_TAKEN, out);
    }
}

/* True if an arrival has nothing to wait for. A question to the source would settle only its
 * keys, and not a large value that has no key yet. If the sender does go on, it begins anew. */
static bool
is_orphaned(const OrrNode *node, const OrrArrival *arrival)
{
    const OrrMember *sender = orr_members_find(node->context.members, &arrival->sender);

    if (arrival->whole) {
        return arrival->told && arrival->cells->len == 0;
    }
    return sender == NULL || !orr_member_counts(sender) || sender->state == ORR_MEMBER_FAILED ||
           sender->incarnation != arrival->incarnation ||
           sender->shard->epoch != arrival->epoch;
}

/* True if this node serves the slot without the sender's shard, which is dead and cannot say
 * whether it still has the keys. */
static bool
is_given_up(const OrrNode *node, const OrrArrival *arrival)
{
    return orr_node_owns(node, arrival->slot) &&
           orr_open_find(node->moves, arrival->slot) == NULL &&
           orr_dead_is(node, &arrival->shard);
}

/* Keys that the sender knows to be here may be nowhere else, so they stay. */
static void
look_after_silent(OrrNode *node, OrrArrival *arrival, OrrEffects *out)
{
    if (!is_orphaned(node, arrival) && !is_given_up(node, arrival)) {
        arrival->again_at = node->now.mono_ns + ORR_MOVE_SILENCE;
        orr_check_arrival(node, arrival, out);
    } else if (arrival->told) {
        forget_arrival(node, arrival);
    } else {
        tell_lost(node, arrival, out);
        throw_away(node, arrival, out);
    }
}

void
orr_in_settle(OrrNode *node, OrrEffects *out)
{
    GPtrArray *arrivals = node->moves->in;

    for (guint i = arrivals->len; i-- > 0;) {
        OrrArrival *arrival = g_ptr_array_index(arrivals, i);

        if (arrival->owes_ack) {
            tell_when_room(node, arrival, out);
        }
        if (arrival->whole && !arrival->told) {
            tell_when_safe(node, arrival, out);
        }
        if (node->now.mono_ns >= arrival->again_at) {
            look_after_silent(node, arrival, out);
        }
    }
}

OrrTime
orr_in_deadline(const OrrNode *node)
{
    const GPtrArray *arrivals = node->moves->in;
    OrrTime deadline = ORR_NEVER;

    for (guint i = 0; i < arrivals->len; i++) {
        deadline =
            orr_earlier(deadline, ((OrrArrival *)g_ptr_array_index(arrivals, i))->again_at);
    }
    return deadline;
}
