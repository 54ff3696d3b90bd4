/* range_in.c - the target of a move until the source decides: it writes the records to hidden
 * slots of its keyspace, to its log and to its replicas. */
#include "data/replication_node.h"
#include "node/data/large.h"
#include "node/moves/ranges/range.h"

#include <orrery/lww.h>

#define NO_MEMORY "The target has reached its maxmemory (OOM)"
#define NO_DISK "The target cannot write its log"

/* The lease is renewed whenever a shard gets its first slots; that need not stop a copy. */
static bool
may_receive(const OrrNode *node)
{
    return orr_node_leads(node) || node->role.fence == ORR_FENCE_RENEWING;
}

static void
tell_ack(OrrNode *node, OrrRangeMove *move, uint8_t flags, uint64_t round)
{
    move->in.owes_ack = false;
    orr_range_tell(
        node, move, ORR_MESSAGE_RANGE_ACK,
        (OrrMove){
            .index = move->in.next, .number = round, .version = move->version, .flags = flags},
        false);
}

/* The source speaks of a move that this node does not receive. */
static void
tell_unknown(OrrNode *node, const OrrRangeMessage *message)
{
    const OrrRangeView *view = orr_ranges_find(node, &message->name);
    bool failed = view != NULL && view->failure != ORR_RANGE_NO_FAILURE;

    orr_range_tell_failure(
        node, &message->peer->shard->id, &message->name,
        (OrrMove){.verdict = (uint8_t)(failed ? view->failure : ORR_RANGE_TARGET_GONE)},
        failed ? view->message : "The target has restarted or failed over");
}

/* The beginning */

static bool
has_all_replicas(const OrrNode *node, OrrRangeRefusal *refusal)
{
    char absent[ORR_ID_HEX_SIZE + 1];

    return !orr_mates_find_absent(node, absent) ||
           orr_range_refuse(refusal, ORR_RANGE_TARGET_GONE, ORR_MATE_ABSENT, absent);
}

static bool
admits(OrrNode *node, const OrrRangeMessage *message, const GArray *slots,
       OrrRangeRefusal *refusal)
{
    const char *waits =
        node->coordinator->wait_reason != NULL ? node->coordinator->wait_reason(node) : NULL;

    /* A move that cannot end would keep the cluster from founding its Raft log. */
    if (waits != NULL) {
        return orr_range_refuse(refusal, ORR_RANGE_TARGET_GONE, "The target does not serve: %s",
                                waits);
    }
    if (message->head->verdict != node->config.settings.hash_slot_by) {
        return orr_range_refuse(refusal, ORR_RANGE_UNSUPPORTED,
                                "Source and target differ in hash-slot-by");
    }
    if (((message->head->flags & ORR_RANGE_MERGES) != 0) != node->era.kind->merges) {
        return orr_range_refuse(refusal, ORR_RANGE_CONFLICT,
                                "Only the %s runs replication lww. Give all members of both "
                                "shards the same setting",
                                node->era.kind->merges ? "target" : "source");
    }
    if (message->move == NULL && orr_ranges_get(node)->running->len >= ORR_RANGE_MOVES_MAX) {
        return orr_range_refuse(refusal, ORR_RANGE_CONFLICT,
                                "The target runs too many migrations");
    }
    return orr_range_is_supported(node, &message->peer->shard->id, refusal) &&
           orr_range_is_closed(node, slots, refusal) && has_all_replicas(node, refusal);
}

/* False while this node has another move of these slots to end, or knows another owner. */
static bool
is_free(const OrrNode *node, const OrrRangeMessage *message, const GArray *slots)
{
    g_autoptr(GArray) owners = orr_range_owners(node, slots);
    const OrrRangeMove *move = message->move;
    uint16_t slot;

    for (guint i = 0; i < owners->len; i++) {
        if (!orr_id_equal(&g_array_index(owners, OrrSlotsRecord, i).shard,
                          &message->peer->shard->id)) {
            return false;
        }
    }
    if (move == NULL) {
        return orr_ranges_overlap(node, slots, &slot) == NULL;
    }
    return move->slots->len == slots->len &&
           memcmp(move->slots->data, slots->data, slots->len * sizeof(OrrSlotRange)) == 0;
}

/* The source's data replace the keys that a move key by key has left here. */
static void
list_called_off(OrrNode *node, const GArray *slots)
{
    OrrSlotSet *called_off = &node->moves->called_off;

    for (uint16_t slot = 0; called_off->count > 0 && slot < ORR_SLOT_COUNT; slot++) {
        OrrSlotRange one = {slot, slot};

        if (orr_slot_set_has(called_off, slot) && orr_range_first_in(slots, one) == slot) {
            orr_slot_set_put(called_off, slot, false);
            orr_replication_lose_keys(node->replication, &one, 0, node->out);
        }
    }
}

static void
begin(OrrNode *node, const OrrRangeMessage *message, GArray *slots)
{
    OrrRangeMove *move = message->move;

    if (move == NULL) {
        move = orr_range_new(node, &message->name, true, &message->peer->shard->id, slots);
    }
    move->version = message->head->version;
    move->epoch = message->head->epoch;
    move->view.source = message->peer->id;
    move->view.keys_expected = message->head->number;
    orr_map_hear_epoch(node, move->version + 1, node->out);
    list_called_off(node, slots);
    orr_range_delete(node, move, true);
    orr_range_list(node, move);
    if (move->merges) {
        orr_range_barrier_set(node, move, false);
    }
}

void
orr_range_on_begin(OrrNode *node, OrrRangeMessage *message)
{
    OrrRangeMove *move = message->move;
    g_autoptr(GArray) slots = orr_range_take_slots(&message->body);
    OrrRangeRefusal refusal;

    if (slots == NULL || !may_receive(node)) {
        return;
    }
    if (move == NULL ? orr_ranges_find(node, &message->name) != NULL
                     : move->listed && (move->view.state > ORR_RANGE_PAUSED ||
                                        move->version != message->head->version)) {
        tell_unknown(node, message);
    } else if (move != NULL && move->listed) {
        tell_ack(node, move, move->view.state == ORR_RANGE_STARTING ? ORR_RANGE_NOT_READY : 0,
                 0);
    } else if (!admits(node, message, slots, &refusal)) {
        orr_range_tell_failure(node, &message->peer->shard->id, &message->name,
                               (OrrMove){.verdict = (uint8_t)refusal.failure}, refusal.message);
    } else if (is_free(node, message, slots)) {
        begin(node, message, slots);
    }
}

/* Records */

static bool
apply_record(OrrNode *node, OrrRangeMove *move, OrrRecord *record)
{
    const OrrEraMoves *of_era = node->era.kind->moves;

    if (record->kind == ORR_RECORD_PIECE) {
        if ((record->offset == 0) != (move->in.piece == 0)) {
            return false;
        }
        move->in.piece =
            orr_large_piece(node, move->in.piece, record->offset, record->value, node->out);
        return true;
    }
    if (record->kind == ORR_RECORD_FLUSH || record->kind == ORR_RECORD_GROUP) {
        return false;
    }
    if (orr_record_is_in_pieces(record)) {
        const OrrBlob *blob = orr_keyspace_coming_blob(node->keyspace, move->in.piece);

        if (blob == NULL || orr_blob_bytes(blob).size != record->value.size) {
            return false;
        }
        record->number = move->in.piece;
        move->in.piece = 0;
    }
    orr_record_set_slot(record, node->config.settings.hash_slot_by);
    if (orr_range_first_in(move->slots, (OrrSlotRange){record->slot, record->slot}) ==
        ORR_SLOT_COUNT) {
        return false;
    }
    move->view.keys -= orr_keyspace_count_slot(node->keyspace, record->slot);
    if (of_era == NULL) {
        orr_node_write_as(node, record, node->out);
    } else if (!of_era->import(node, record)) {
        return false;
    }
    move->view.keys += orr_keyspace_count_slot(node->keyspace, record->slot);
    return true;
}

/* The log of lww takes only whole values, so the move joins their pieces. */
static bool
join_and_apply(OrrNode *node, OrrRangeMove *move, OrrRecord *record)
{
    OrrBytes value = move->in.value != NULL ? orr_blob_bytes(move->in.value) : ORR_BYTES_EMPTY;
    bool is_applied;

    if (record->kind == ORR_RECORD_PIECE) {
        if (record->offset != value.size || value.size > ORR_LWW_VALUE_SIZE_MAX) {
            return false;
        }
        move->in.value = move->in.value != NULL ? move->in.value : orr_blob_new();
        orr_blob_write(move->in.value, value.size, record->value);
        return true;
    }
    if (orr_record_is_in_pieces(record) && record->value.size == value.size) {
        record->number = 0;
        record->value = value;
    }
    is_applied = apply_record(node, move, record);
    g_clear_pointer(&move->in.value, orr_blob_unref);
    return is_applied;
}

static void
apply_chunk(OrrNode *node, OrrRangeMove *move, OrrBytes rest)
{
    move->in.next++;
    move->view.bytes += rest.size;
    while (rest.size > 0) {
        OrrRecord record;
        size_t used = 0;

        if (orr_record_decode(rest, &record, &used) != ORR_OK ||
            !(node->era.kind->moves != NULL ? join_and_apply : apply_record)(node, move,
                                                                             &record)) {
            orr_range_fail(node, move, ORR_RANGE_CONFLICT,
                           "The target got a record that it cannot apply");
            return;
        }
        rest = orr_bytes(rest.data + used, rest.size - used);
    }
    if (!orr_node_make_room(node)) {
        orr_range_fail(node, move, ORR_RANGE_TARGET_FULL, NO_MEMORY);
    }
}

/* The move, if it takes records from the sender now. */
static OrrRangeMove *
receiving_move(OrrNode *node, const OrrRangeMessage *message)
{
    OrrRangeMove *move = message->move;

    if (move == NULL || move->view.state > ORR_RANGE_PAUSED) {
        tell_unknown(node, message);
        return NULL;
    }
    return may_receive(node) && move->view.state != ORR_RANGE_STARTING &&
                   move->view.failure == ORR_RANGE_NO_FAILURE &&
                   message->head->epoch == move->epoch
               ? move
               : NULL;
}

void
orr_range_on_chunk(OrrNode *node, OrrRangeMessage *message)
{
    OrrRangeMove *move = receiving_move(node, message);
    OrrBytes records = orr_take_rest(&message->body);

    if (move == NULL) {
        return;
    }
    if (message->head->index > move->in.next) {
        tell_ack(node, move, ORR_RANGE_GAP, message->head->number);
        return;
    }
    move->in.owes_ack = true;
    if (message->head->index == move->in.next && records.size > 0) {
        if (move->view.state == ORR_RANGE_PAUSED) { /* the source has given up its pause */
            orr_range_enter(node, move, ORR_RANGE_FOLLOWING);
        }
        orr_replication_expect_import(node->replication);
        apply_chunk(node, move, records);
    }
}

void
orr_range_on_sync(OrrNode *node, OrrRangeMessage *message)
{
    OrrRangeMove *move = receiving_move(node, message);
    const OrrMove *head = message->head;

    if (move == NULL || head->index > move->in.next || head->number < move->sync) {
        return;
    }
    move->stored = false; /* it is told once more */
    if (head->number > move->sync) {
        move->sync = head->number;
        orr_range_enter(node, move, ORR_RANGE_FOLLOWING);
        if ((head->flags & ORR_RANGE_LAST) != 0) {
            orr_range_enter(node, move, ORR_RANGE_PAUSED);
        }
        orr_range_barrier_set(node, move, true);
    }
}

/* The source sends FAILED if it has made no claim, or knows nothing of the move. */
void
orr_range_in_on_failed(OrrNode *node, OrrRangeMessage *message)
{
    OrrRangeMove *move = message->move;

    if (move->view.state == ORR_RANGE_CLEANING ||
        (move->listed && message->head->version != move->version)) {
        return;
    }
    orr_range_hear_failure(node, message);
    if (may_receive(node) && !move->inherited &&
        (message->head->flags & ORR_RANGE_UNKNOWN) == 0) {
        orr_range_clean(node, move, true);
    }
}

/* Steps */

static void
watch(OrrNode *node, OrrRangeMove *move)
{
    OrrRangeRefusal refusal;

    if (orr_range_peer_is_gone(node, move, move->listed ? move->epoch : UINT64_MAX)) {
        orr_range_fail(node, move, ORR_RANGE_SOURCE_GONE,
                       "The source does not answer, or is no longer the primary");
    } else if (node->data.disk_failed && !orr_node_may_lose_data(node)) {
        orr_range_fail(node, move, ORR_RANGE_TARGET_FULL, NO_DISK);
    } else if (move->view.state != ORR_RANGE_PAUSED && !has_all_replicas(node, &refusal)) {
        orr_range_fail(node, move, refusal.failure, refusal.message);
    } else if (orr_range_sees_new_map(node, move) &&
               orr_range_count_owned(node, move, &move->shard, 0) < move->view.slot_count) {
        if (move->view.state == ORR_RANGE_PAUSED) { /* gossip was faster than the OUTCOME */
            orr_range_enter(node, move, ORR_RANGE_HANDING_OVER);
            move->again_at = node->now.mono_ns + ORR_MOVE_AGAIN;
        } else {
            orr_range_fail(node, move, ORR_RANGE_CONFLICT,
                           "Slots are no longer owned by the source");
        }
    }
}

static void
give_up(OrrNode *node, OrrRangeMove *move)
{
    const OrrRangeView *view = &move->view;

    if (view->state != ORR_RANGE_PAUSED && move->listed && !may_receive(node)) {
        return; /* it may not write, so it cannot delete yet */
    }
    orr_range_tell_failure(node, &move->shard, &view->name,
                           (OrrMove){.verdict = (uint8_t)view->failure}, view->message);
    if (view->state == ORR_RANGE_PAUSED) {
        orr_range_enter(node, move, ORR_RANGE_HANDING_OVER); /* the source may have decided */
    } else {
        orr_range_clean(node, move, true);
    }
}

/* The keys may be years old, and the source deletes them. So the replicas sync the copy, too:
 * one that takes over and loses its power then loses only the last second of writes. */
static bool
replicas_have_synced(OrrNode *node, OrrRangeMove *move)
{
    const OrrMember *self = orr_node_self(node);

    if (move->in.replicas_synced || move->view.bytes == 0 || orr_node_may_lose_data(node) ||
        move->merges || (self->shard->mates == self && self->next_mate == NULL)) {
        move->in.replicas_synced = true;
    } else if (!move->in.replicas_sync) {
        move->in.replicas_sync = true;
        orr_range_list(node, move);
    } else if (orr_range_is_listed_safely(node, move)) {
        move->in.replicas_sync = false;
        move->in.replicas_synced = true;
    }
    return move->in.replicas_synced;
}

static void
answer(OrrNode *node, OrrRangeMove *move)
{
    if (move->view.state == ORR_RANGE_STARTING && orr_range_is_listed_safely(node, move) &&
        move->round.tasks == NULL) {
        orr_range_enter(node, move, ORR_RANGE_COPYING);
        move->in.owes_ack = true;
    }
    if (move->view.state != ORR_RANGE_STARTING &&
        node->now.mono_ns - move->heard_at > ORR_MOVE_SILENCE) {
        move->in.owes_ack |= orr_range_is_time(node, move); /* a restarted source answers it */
    }
    /* A late ACK slows the source down to the speed of this shard's replicas. */
    if (move->in.owes_ack && orr_replication_has_room(node->replication, node->now)) {
        tell_ack(node, move, 0, 0);
    }
    if (move->sync > 0 && !move->stored && orr_node_leads(node) &&
        (!node->data.log_file.restarting || orr_node_may_lose_data(node)) &&
        orr_range_barrier_passed(node, move) && replicas_have_synced(node, move) &&
        orr_range_is_listed_safely(node, move)) {
        move->stored = true;
        orr_range_tell(node, move, ORR_MESSAGE_RANGE_STORED, (OrrMove){.number = move->sync},
                       false);
    }
}

void
orr_range_in_settle(OrrNode *node, OrrRangeMove *move)
{
    watch(node, move);
    if (move->view.state == ORR_RANGE_HANDING_OVER) {
        return;
    }
    if (move->view.failure != ORR_RANGE_NO_FAILURE) {
        give_up(node, move);
    } else if (move->listed) {
        answer(node, move);
    } else if (orr_range_is_time(node, move)) {
        orr_range_tell(node, move, ORR_MESSAGE_RANGE_REQUEST, (OrrMove){0}, true);
    }
}
