/* move_out.c - transfers of a source: keys go out in pieces, and are deleted when they have
 * arrived. */
#include "node/data/copies.h"
#include "node/moves/keys/move_missed.h"

#include "base/batch.h"
#include "wire/bytes.h"

void
orr_transfer_free(gpointer data)
{
    OrrTransfer *transfer = data;

    g_ptr_array_unref(transfer->cells);
    g_ptr_array_unref(transfer->loads);
    g_byte_array_unref(transfer->buffer);
    g_free(transfer);
}

static void
freeze(OrrNode *node, OrrTransfer *transfer)
{
    for (guint i = 0; i < transfer->cells->len; i++) {
        GBytes *cell = g_ptr_array_index(transfer->cells, i);

        g_hash_table_insert(node->moves->frozen, g_bytes_ref(cell), transfer);
    }
}

static void
thaw(OrrNode *node, OrrTransfer *transfer)
{
    for (guint i = 0; i < transfer->cells->len; i++) {
        g_hash_table_remove(node->moves->frozen, g_ptr_array_index(transfer->cells, i));
    }
    node->moves->stir = true;
}

static void
finish(OrrNode *node, OrrTransfer *transfer, const char *error)
{
    thaw(node, transfer);
    orr_receipt_answer(node, &transfer->receipt, error);
    g_ptr_array_remove(node->moves->out, transfer);
}

bool
orr_node_is_frozen(const OrrNode *node, uint16_t slot, OrrBytes key)
{
    const OrrMoves *moves = node->moves;
    g_autoptr(GBytes) cell = NULL;

    if (g_hash_table_size(moves->frozen) == 0) {
        return false;
    }
    cell = orr_cell_bytes(slot, key);
    return g_hash_table_contains(moves->frozen, cell);
}

/* Sending */

typedef struct FieldReader {
    OrrTransfer *transfer;
    OrrCellName cell;
    OrrVersion version; /* After a move, the hash itself is newer than its fields. */
} FieldReader;

void
orr_move_add_record(OrrTransfer *transfer, const OrrRecord *record)
{
    guint at = transfer->buffer->len;

    g_byte_array_set_size(transfer->buffer, at + (guint)orr_record_size(record));
    (void)orr_record_encode(record, transfer->buffer->data + at);
}

static void
add_value(OrrTransfer *transfer, const OrrCellName *cell, const OrrRecord *record)
{
    if (record->value.size > (record->blob != NULL ? 0 : ORR_MOVE_CHUNK_SIZE)) {
        orr_loads_add(transfer, cell, record);
    } else {
        orr_move_add_record(transfer, record);
    }
}

static bool
add_field(const OrrValue *field, void *context)
{
    const FieldReader *reader = context;
    OrrRecord record = {.kind = ORR_RECORD_HASH_FIELD,
                        .version = MAX(field->version, reader->version),
                        .expire_ms = field->expire_ms,
                        .field_expire_ms = field->field_expire_ms,
                        .key = reader->cell.key,
                        .field = field->key,
                        .value = field->value,
                        .blob = field->blob};

    add_value(reader->transfer, &reader->cell, &record);
    return true;
}

static void
read_cell(OrrNode *node, OrrTransfer *transfer)
{
    OrrCellName cell = orr_cell_name(g_ptr_array_index(transfer->cells, transfer->cell));
    /* The target would take the first fields of a hash for all, if it expired after them. */
    int64_t at_ms = transfer->cursor != 0 ? ORR_ANY_TIME : orr_move_lookup_ms(node);
    OrrValue value;

    if (orr_keyspace_get(node->keyspace, cell.slot, cell.key, at_ms, &value) != ORR_OK) {
        transfer->cursor = 0; /* it has expired meanwhile */
    } else if (value.type == ORR_KEY_STRING) {
        OrrRecord record = {.kind = ORR_RECORD_STRING,
                            .version = value.version,
                            .expire_ms = value.expire_ms,
                            .key = cell.key,
                            .value = value.value,
                            .blob = value.blob};

        add_value(transfer, &cell, &record);
    } else {
        FieldReader reader = {transfer, cell, value.version};

        transfer->cursor = orr_keyspace_scan_fields(node->keyspace, cell.slot, cell.key,
                                                    transfer->cursor, 64, add_field, &reader);
    }
    if (transfer->cursor == 0) {
        transfer->cell++;
    }
}

static void
read_more(OrrNode *node, OrrTransfer *transfer)
{
    g_byte_array_set_size(transfer->buffer, 0);
    transfer->taken = 0;
    while (transfer->buffer->len < orr_batch_size(node->config.settings.piece_size,
                                                  orr_keyspace_used(node->keyspace),
                                                  ORR_MOVE_CHUNK_SIZE) &&
           (transfer->cell < transfer->cells->len || transfer->loads->len > 0)) {
        if (transfer->loads->len > 0) {
            orr_loads_tell(transfer, node->config.settings.piece_size);
        } else {
            read_cell(node, transfer);
        }
    }
    transfer->read = transfer->cell == transfer->cells->len && transfer->loads->len == 0;
}

/* Whole records from the front of the buffer, as many as fit one frame. */
static OrrBytes
take_frame(OrrTransfer *transfer)
{
    OrrBytes rest = orr_bytes(transfer->buffer->data + transfer->taken,
                              transfer->buffer->len - transfer->taken);
    size_t size = 0;

    while (size < rest.size) {
        size_t record = 4u + (size_t)orr_load_u32(rest.data + size);

        if (size > 0 && size + record > ORR_MOVE_FRAME_MAX) {
            break;
        }
        size += record;
    }
    transfer->taken += size;
    return orr_bytes(rest.data, size);
}

static void
send_frame(OrrNode *node, OrrTransfer *transfer, OrrEffects *out)
{
    OrrCellName first = orr_cell_name(g_ptr_array_index(transfer->cells, 0));
    OrrMove move = {.number = transfer->number, .index = transfer->sent++, .slot = first.slot};
    const OrrShard *target = orr_members_shard(node->context.members, &transfer->shard);

    /* Releases before 0.4.0 send no epoch of the target, and ignore it. */
    move.version = target != NULL ? target->epoch : 0;
    move.body = take_frame(transfer);
    move.flags = (uint8_t)(ORR_CHUNK_SERVED | (transfer->replace ? ORR_CHUNK_REPLACE : 0u) |
                           (transfer->copy ? ORR_CHUNK_COPY : 0u));
    if (transfer->read && transfer->taken == transfer->buffer->len) {
        move.flags |= ORR_CHUNK_LAST;
        transfer->phase = ORR_TRANSFER_SENT;
    }
    orr_move_send(node, &transfer->to, ORR_MESSAGE_MOVE_CHUNK, &move, out);
}

/* An owner may get MIGRATE without SETSLOT MIGRATING. It then sends an empty piece, and opens
 * the slot when the target has accepted that. The keys wait until the slot is open. */
static void
pump(OrrNode *node, OrrTransfer *transfer, OrrEffects *out)
{
    if (orr_unopened_holds(node, transfer)) {
        if (transfer->sent == 0) {
            send_frame(node, transfer, out);
        }
        return;
    }
    while (transfer->phase == ORR_TRANSFER_SENDING &&
           transfer->sent - transfer->acked < ORR_MOVE_WINDOW) {
        if (transfer->taken == transfer->buffer->len && !transfer->read) {
            read_more(node, transfer);
        }
        send_frame(node, transfer, out);
    }
}

/* Giving up */

static void
ask_to_abort(OrrNode *node, OrrTransfer *transfer, OrrEffects *out)
{
    const OrrMember *primary = orr_move_primary(node, &transfer->shard);
    OrrCellName first = orr_cell_name(g_ptr_array_index(transfer->cells, 0));
    OrrMove move = {.number = transfer->number, .slot = first.slot};

    transfer->again_at = node->now.mono_ns + ORR_MOVE_AGAIN;
    if (primary != NULL) {
        orr_move_send(node, &primary->address, ORR_MESSAGE_MOVE_ABORT, &move, out);
    }
}

/* What the target has must be gone before this node serves the keys as if nothing had been;
 * then, if there is time, it begins anew, perhaps with another primary of that shard. */
static void
interrupt(OrrNode *node, OrrTransfer *transfer, OrrEffects *out)
{
    transfer->phase = ORR_TRANSFER_ABORTING;
    transfer->interrupted_at = node->now.mono_ns;
    ask_to_abort(node, transfer, out);
}

/* Nobody is left who could throw away what was sent: writes to the keys wait no longer. Not at
 * once, for a shard that was killed may be started again. */
static void
look_for_life(OrrNode *node, OrrTransfer *transfer, OrrEffects *out)
{
    OrrTime patience = 2 * node->config.settings.node_timeout_ns;

    if (node->now.mono_ns - transfer->interrupted_at >= patience &&
        orr_dead_is(node, &transfer->shard) && orr_dead_add(node, transfer, out)) {
        finish(node, transfer, ORR_ERROR_MIGRATE_IO);
    }
}

static void
give_up(OrrNode *node, OrrTransfer *transfer, const char *error, OrrEffects *out)
{
    orr_node_trace(node, ORR_TRACE_NOTE, NULL, "gave up a transfer of keys", out);
    node->statistics.moves_given_up++;
    interrupt(node, transfer, out);
    orr_receipt_answer(node, &transfer->receipt, error);
}

static void
begin_anew(OrrNode *node, OrrTransfer *transfer, OrrTime at_ns)
{
    transfer->number = orr_move_next_number(node);
    transfer->phase = ORR_TRANSFER_WAITING;
    transfer->again_at = at_ns;
    transfer->cell = 0;
    transfer->cursor = 0;
    transfer->taken = 0;
    transfer->read = false;
    transfer->sent = 0;
    transfer->acked = 0;
    g_ptr_array_set_size(transfer->loads, 0);
    g_byte_array_set_size(transfer->buffer, 0);
}

static bool
is_sending(const OrrTransfer *transfer)
{
    return transfer->phase == ORR_TRANSFER_SENDING || transfer->phase == ORR_TRANSFER_SENT;
}

bool
orr_out_is_under_way(const OrrTransfer *transfer)
{
    return transfer->phase != ORR_TRANSFER_ABORTING && transfer->phase != ORR_TRANSFER_WAITING;
}

bool
orr_out_is_sending(const OrrNode *node, uint16_t slot)
{
    for (guint i = 0; i < node->moves->out->len; i++) {
        const OrrTransfer *transfer = g_ptr_array_index(node->moves->out, i);

        if (orr_cell_name(g_ptr_array_index(transfer->cells, 0)).slot == slot) {
            return true;
        }
    }
    return false;
}

bool
orr_out_recall(OrrNode *node, uint16_t slot, OrrEffects *out)
{
    bool all = true;

    for (guint i = 0; i < node->moves->out->len; i++) {
        OrrTransfer *transfer = g_ptr_array_index(node->moves->out, i);

        if (orr_cell_name(g_ptr_array_index(transfer->cells, 0)).slot != slot) {
            continue;
        }
        all &= transfer->phase != ORR_TRANSFER_STORED;
        if (is_sending(transfer)) {
            interrupt(node, transfer, out);
        }
    }
    return all;
}

void
orr_out_link_down(OrrNode *node, const OrrAddress *peer, OrrEffects *out)
{
    GPtrArray *transfers = node->moves->out;

    for (guint i = 0; i < transfers->len; i++) {
        OrrTransfer *transfer = g_ptr_array_index(transfers, i);

        if (is_sending(transfer) && memcmp(transfer->to.ip, peer->ip, 16) == 0 &&
            transfer->to.bus_port == peer->bus_port) {
            interrupt(node, transfer, out);
        }
    }
}

void
orr_out_flush(OrrNode *node, OrrEffects *out)
{
    GPtrArray *transfers = node->moves->out;

    for (guint i = 0; i < transfers->len; i++) {
        OrrTransfer *transfer = g_ptr_array_index(transfers, i);

        if (is_sending(transfer)) {
            interrupt(node, transfer, out);
        }
    }
}

void
orr_out_drop_all(OrrNode *node)
{
    GPtrArray *transfers = node->moves->out;

    while (transfers->len > 0) {
        finish(node, g_ptr_array_index(transfers, transfers->len - 1), ORR_ERROR_MIGRATE_IO);
    }
}

/* Answers of the target */

static OrrTransfer *
find_transfer(const OrrNode *node, uint64_t number)
{
    for (guint i = 0; i < node->moves->out->len; i++) {
        OrrTransfer *transfer = g_ptr_array_index(node->moves->out, i);

        if (transfer->number == number) {
            return transfer;
        }
    }
    return NULL;
}

static const char *
error_of(OrrMoveVerdict verdict)
{
    switch (verdict) {
    case ORR_MOVE_TAKEN:
    case ORR_MOVE_KEPT:
    case ORR_MOVE_LOST:
    case ORR_MOVE_LATER:
        break;
    case ORR_MOVE_BUSY:
        return "ERR Target instance replied with error: BUSYKEY Target key name already "
               "exists.";
    case ORR_MOVE_NOT_HERE:
        return "ERR Target instance replied with error: CLUSTERDOWN it neither owns nor "
               "imports the slot";
    case ORR_MOVE_NO_ROOM:
        return "ERR Target instance replied with error: OOM command not allowed when used "
               "memory > 'maxmemory'.";
    }
    return ORR_ERROR_MIGRATE_IO;
}

void
orr_out_on_stored(OrrNode *node, OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    OrrTransfer *transfer = find_transfer(node, move->number);

    if (transfer == NULL || !is_sending(transfer) ||
        !orr_id_equal(&peer->shard->id, &transfer->shard)) {
        return;
    }
    if (move->verdict == ORR_MOVE_LATER && move->index == 0) {
        node->moves->last = MAX(node->moves->last, move->version);
        begin_anew(node, transfer, node->now.mono_ns + ORR_MOVE_AGAIN);
        return;
    }
    transfer->until = node->now.mono_ns + transfer->patience_ns;
    switch ((OrrMoveVerdict)move->verdict) {
    case ORR_MOVE_TAKEN:
        transfer->acked = MAX(transfer->acked, MIN(move->index + 1, transfer->sent));
        if (orr_unopened_holds(node, transfer) && !orr_unopened_open(node, transfer, out)) {
            give_up(node, transfer, ORR_ERROR_UNOPENED, out);
        } else {
            pump(node, transfer, out);
        }
        break;
    case ORR_MOVE_KEPT:
        if (transfer->phase == ORR_TRANSFER_SENT) {
            transfer->phase = ORR_TRANSFER_STORED;
        }
        break;
    case ORR_MOVE_LATER:
    case ORR_MOVE_LOST:
        interrupt(node, transfer, out);
        break;
    case ORR_MOVE_BUSY:
    case ORR_MOVE_NOT_HERE:
    case ORR_MOVE_NO_ROOM: /* it throws away what it had taken */
        orr_receipt_answer(node, &transfer->receipt, error_of((OrrMoveVerdict)move->verdict));
        interrupt(node, transfer, out);
        break;
    }
}

void
orr_out_on_aborted(OrrNode *node, OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    OrrTransfer *transfer = find_transfer(node, move->number);

    orr_dead_forget(node, move->number, out);
    if (transfer != NULL && transfer->phase == ORR_TRANSFER_ABORTING &&
        orr_id_equal(&peer->shard->id, &transfer->shard)) {
        if (transfer->receipt.done != NULL && node->now.mono_ns < transfer->until) {
            begin_anew(node, transfer, node->now.mono_ns);
        } else {
            finish(node, transfer, ORR_ERROR_MIGRATE_IO);
        }
    }
}

/* Steps */

static void
commit(OrrNode *node, OrrTransfer *transfer, OrrEffects *out)
{
    OrrMove move = {.number = transfer->number};

    orr_move_send(node, &transfer->to, ORR_MESSAGE_MOVE_COMMIT, &move,
                  orr_node_promised(node, NULL, 0, out));
    finish(node, transfer, NULL);
}

static void
delete_cells(OrrNode *node, OrrTransfer *transfer, OrrEffects *out)
{
    for (guint i = 0; i < transfer->cells->len; i++) {
        OrrCellName cell = orr_cell_name(g_ptr_array_index(transfer->cells, i));

        orr_move_delete(node, &cell, out);
        orr_move_note_moved(node, cell.key);
        if (!orr_node_owns(node, cell.slot)) {
            orr_returned_add(node, &cell);
        }
    }
    node->statistics.keys_moved_out += transfer->cells->len;
    transfer->offset = orr_replication_offset(node->replication);
    transfer->phase = ORR_TRANSFER_DELETED;
    transfer->until = node->now.mono_ns + 2 * node->config.settings.node_timeout_ns;
    orr_node_flush_data(node, out);
    (void)orr_node_is_synced(node, transfer->offset, out);
    orr_replication_ask_acks(node->replication, node->now, out);
}

/* Until an open slot takes effect, clients are not sent after keys that have left. */
static bool
may_send(const OrrNode *node, const OrrTransfer *transfer)
{
    uint16_t slot = orr_cell_name(g_ptr_array_index(transfer->cells, 0)).slot;
    const OrrOpenSlot *open = orr_open_find(node->moves, slot);

    return (open == NULL || open->effective) &&
           !orr_missed_holds_up(node, &transfer->shard, slot) &&
           !orr_dead_holds(node, transfer);
}

/* To whoever is primary there now. */
static void
go_on(OrrNode *node, OrrTransfer *transfer, OrrEffects *out)
{
    const OrrMember *primary = orr_move_primary(node, &transfer->shard);

    if (node->now.mono_ns >= transfer->until) {
        finish(node, transfer, ORR_ERROR_MIGRATE_IO); /* nothing of it is anywhere else */
    } else if (node->now.mono_ns >= transfer->again_at) {
        transfer->again_at = node->now.mono_ns + ORR_MOVE_AGAIN;
        if (primary != NULL && may_send(node, transfer)) {
            transfer->to = primary->address;
            transfer->phase = ORR_TRANSFER_SENDING;
            pump(node, transfer, out);
        }
    }
}

/* A replaced primary has dropped the transfer, and its link is still up. */
static bool
has_new_target(const OrrNode *node, const OrrTransfer *transfer)
{
    const OrrMember *primary = orr_move_primary(node, &transfer->shard);

    return primary != NULL && orr_address_compare(&primary->address, &transfer->to) != 0;
}

static void
look_after(OrrNode *node, OrrTransfer *transfer, OrrEffects *out)
{
    OrrTime now_ns = node->now.mono_ns;

    switch (transfer->phase) {
    case ORR_TRANSFER_WAITING:
        go_on(node, transfer, out);
        break;
    case ORR_TRANSFER_SENDING:
    case ORR_TRANSFER_SENT:
        if (now_ns >= transfer->until) {
            give_up(node, transfer, ORR_ERROR_MIGRATE_IO, out);
        } else if (has_new_target(node, transfer)) {
            interrupt(node, transfer, out);
        } else {
            pump(node, transfer, out);
        }
        break;
    case ORR_TRANSFER_STORED:
        if (transfer->copy) {
            commit(node, transfer, out);
        } else if (orr_node_may_write(node) && now_ns >= node->data.paused_until) {
            delete_cells(node, transfer, out);
        }
        break;
    case ORR_TRANSFER_DELETED:
        if (orr_node_is_synced(node, transfer->offset, out) &&
            orr_mates_have(node, ORR_MATES_ELECTABLE, transfer->offset)) {
            commit(node, transfer, out);
        } else if (now_ns >= transfer->until) {
            transfer->until =
                ORR_NEVER; /* the keys wait on: a successor could bring them back */
            orr_receipt_answer(node, &transfer->receipt,
                               "IOERR a disk or replica does not answer; see "
                               "orrery_moves_waiting in INFO");
        }
        break;
    case ORR_TRANSFER_ABORTING:
        if (now_ns >= transfer->again_at) {
            ask_to_abort(node, transfer, out);
        }
        if (now_ns >= transfer->until) {
            orr_receipt_answer(node, &transfer->receipt, ORR_ERROR_MIGRATE_IO);
        }
        look_for_life(node, transfer, out);
        break;
    }
}

void
orr_out_settle(OrrNode *node, OrrEffects *out)
{
    GPtrArray *transfers = node->moves->out;

    for (guint i = transfers->len; i-- > 0;) {
        look_after(node, g_ptr_array_index(transfers, i), out);
    }
}

OrrTime
orr_out_deadline(const OrrNode *node)
{
    const GPtrArray *transfers = node->moves->out;
    OrrTime deadline = ORR_NEVER;

    for (guint i = 0; i < transfers->len; i++) {
        const OrrTransfer *transfer = g_ptr_array_index(transfers, i);

        if (transfer->phase == ORR_TRANSFER_ABORTING ||
            transfer->phase == ORR_TRANSFER_WAITING) {
            deadline = MIN(deadline, transfer->again_at);
        } else if (transfer->phase != ORR_TRANSFER_STORED) {
            deadline = MIN(deadline, transfer->until);
        } else if (node->now.mono_ns < node->data.paused_until) {
            deadline = MIN(deadline, node->data.paused_until);
        }
    }
    return deadline;
}

/* Beginning */

void
orr_out_begin(OrrNode *node, const OrrMigrate *wish, GPtrArray *cells, OrrEffects *out)
{
    OrrTransfer *transfer = g_new0(OrrTransfer, 1);

    transfer->number = orr_move_next_number(node);
    transfer->receipt = wish->receipt;
    transfer->shard = wish->target->shard->id;
    transfer->to = wish->target->address;
    transfer->copy = wish->copy;
    transfer->replace = wish->replace;
    transfer->cells = cells;
    transfer->buffer = g_byte_array_sized_new(1); /* An empty piece needs an address, too. */
    transfer->loads = orr_loads_new();
    transfer->patience_ns = wish->timeout_ns;
    transfer->until = node->now.mono_ns + wish->timeout_ns;
    g_ptr_array_add(node->moves->out, transfer);
    freeze(node, transfer);
    if (!may_send(node, transfer)) {
        transfer->phase = ORR_TRANSFER_WAITING;
    } else {
        pump(node, transfer, out);
    }
}

OrrTransfer *
orr_out_transfer_of(const OrrNode *node, const OrrCellName *name)
{
    g_autoptr(GBytes) cell = orr_cell_bytes(name->slot, name->key);

    return g_hash_table_lookup(node->moves->frozen, cell);
}
