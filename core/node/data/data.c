/* data.c - the data of a node as a whole: replication, the log, snapshots. See write.h. */
#include "base/like.h"
#include "data/log_node.h"
#include "data/replication_node.h"
#include "node/data/copies.h"
#include "node/internal.h"

/* Machines of the data */

static OrrLogMeta
meta_of(const OrrNode *node, const OrrLineage *lineage)
{
    OrrLogMeta meta;

    node->era.kind->meta(node, lineage, &meta);
    return meta;
}

static void
note_generation(OrrNode *node)
{
    if (node->era.change != NULL) {
        node->era.change->on_generation(node);
    }
}

static void
note_writes(OrrNode *node, OrrBytes records)
{
    OrrRecord record;

    while (node->listeners.hear_records && orr_record_next(&records, &record) == ORR_OK) {
        ORR_TELL_LISTENERS(on_replicated, node, &record);
    }
}

static void
before_apply(const OrrRecord *record, void *context)
{
    OrrNode *node = context;

    orr_replica_reads_on_record(node, record);
    ORR_TELL_LISTENERS(on_replicating, node, record);
}

static void save_when_due(OrrNode *node);

static void
on_applied(void *context, OrrBytes records)
{
    OrrNode *node = context;

    note_writes(node, records);
    while (records.size > 0) {
        OrrRecord record;
        size_t used;

        if (orr_record_decode(records, &record, &used) != ORR_OK) {
            return;
        }
        orr_log_encoded(node->data.log, orr_bytes(records.data, used)); /* a group stays one */
        node->data.version = MAX(node->data.version, record.version);
        node->data.save.changes++;
        records = orr_bytes(records.data + used, records.size - used);
    }
    save_when_due(node);
}

static void
on_lineage_changed(void *context, const OrrLineage *lineage)
{
    OrrNode *node = context;
    OrrLogMeta meta = meta_of(node, lineage);

    orr_log_meta(node->data.log, &meta);
}

static void
free_old_keyspaces(OrrNode *node)
{
    guint count = node->data.old_keyspaces->len;

    if (count > 0 &&
        !orr_keyspace_free_some(g_ptr_array_index(node->data.old_keyspaces, count - 1))) {
        (void)g_ptr_array_steal_index(node->data.old_keyspaces, count - 1);
    }
}

/* The new log begins with a snapshot. When that is stored, the disk has all data so far, and a
 * replica acknowledges them even if no further write comes. */
static void
begin_new_log(OrrNode *node, const OrrLineage *lineage, OrrEffects *out)
{
    OrrLogMeta meta = meta_of(node, lineage);

    node->data.log_file.restart_due = false;
    node->data.log_file.restarting = true;
    node->data.log_file.offset = lineage->offset;
    node->data.save.op = 0;
    orr_log_restart(node->data.log, &meta, out);
    node->data.save.old_size = 0;
    orr_replication_save_deletes(node->replication, node->data.log);
    note_generation(node);
}

static bool
owns_slot(const void *context, uint16_t slot)
{
    return orr_node_owns(context, slot);
}

static void
on_replaced(void *context, OrrKeyspace *fresh, const OrrLineage *lineage)
{
    OrrNode *node = context;

    orr_replication_list_revived(node->replication, node->keyspace, owns_slot, node, node->out);
    g_ptr_array_add(node->data.old_keyspaces, node->keyspace);
    node->keyspace = fresh;
    ORR_TELL_LISTENERS(on_replaced, node);
    orr_keyspace_set_piece_size(fresh, node->config.settings.piece_size);
    node->data.save.due = false;
    node->data.version = orr_keyspace_version(fresh);
    orr_node_promise_nothing(node);
    begin_new_log(node, lineage, node->out);
}

/* A replica leaves the offer of an empty primary to a mate with more data (handover.c). */
static bool
awaits_fuller_replica(const OrrNode *node, uint64_t offset)
{
    const OrrMember *awaited =
        orr_members_find(node->context.members, &node->role.behind_replica);

    return node->role.behind && node->context.offset == 0 && awaited != NULL &&
           orr_member_answers(awaited) && awaited->offset > offset;
}

/* This primary's replica has more of its own history: a disk was lost. It is the replica's
 * turn. */
static void
on_behind(void *context, const OrrId *replica, uint64_t offset)
{
    OrrNode *node = context;

    if (ORR_NAIVE(&node->config.settings, NO_GENERATION_CHECK)) {
        return;
    }
    if (!node->role.behind) {
        OrrTrace trace = orr_node_shard_trace(node, ORR_TRACE_SYNC_REFUSED);

        trace.other = *replica;
        trace.value = offset;
        orr_trace_set_text(
            &trace, orr_bytes_of_string("replica has more than this primary: hand over"));
        orr_context_trace(&node->context, node->out, &trace);
        node->role.handover.until = node->now.mono_ns;
    }
    if (!awaits_fuller_replica(node, offset)) {
        node->role.behind_replica = *replica;
        node->role.behind_offset = offset;
    }
    node->role.behind = true;
}

void
orr_node_new_replication(OrrNode *node)
{
    OrrReplicationConfig config = {
        .self = node->sender.self,
        .shard = orr_node_self(node)->shard->id,
        .settings = node->config.settings,
        .keyspace = node->keyspace,
        .keyspace_seed = orr_rng_next(&node->context.rng), /* Stored seeds need this draw. */
        .sender = &node->sender,
        .sink = {node, on_applied, on_lineage_changed, on_replaced, on_behind},
        .seed = orr_rng_next(&node->context.rng),
    };

    node->replication = orr_replication_new(&config);
    orr_replication_watch(node->replication, before_apply);
}

void
orr_node_size_backlog(OrrNode *node)
{
    const OrrMember *self = orr_node_self(node);

    if (self->shard->mates != self || self->next_mate != NULL) {
        orr_replication_expect_replicas(node->replication);
    }
}

void
orr_node_set_codecs(OrrNode *node, const OrrCodecs *codecs)
{
    g_return_if_fail(node->life == ORR_LIFE_NEW);
    node->data.codecs = *codecs;
}

void
orr_node_set_compression(OrrNode *node)
{
    OrrCompression method = node->config.settings.storage_compression;

    orr_log_set_compression(node->data.log, method, node->data.codecs.of[method]);
}

void
orr_node_make_keyspace(OrrNode *node)
{
    node->keyspace = orr_keyspace_new(orr_rng_next(&node->context.rng));
    orr_keyspace_set_piece_size(node->keyspace, node->config.settings.piece_size);
    if (node->config.settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD) {
        orr_keyspace_note_parts(node->keyspace);
    }
}

/* Log and snapshots */

static void
fail_log(OrrNode *node, OrrEffects *out)
{
    if (!node->data.disk_failed) {
        node->data.disk_failed = true;
        orr_node_trace(node, ORR_TRACE_DISK_FAILED, NULL,
                       orr_node_refuses_writes(node) ? "log: writes are refused"
                                                     : "log: writes are kept in memory only",
                       out);
        node->disk.told = 0;
        node->change++;
        node->data.log_file.restart_due = true;
        /* Writes behind the failure may yet be stored, but recovery does not reach them. */
        orr_node_revoke_answers(node);
    }
}

void
orr_node_on_write_failed(OrrNode *node, OrrEffects *out)
{
    if (node->life == ORR_LIFE_UP && !ORR_PLANTED(&node->config.settings, SICK_DISK_STAYS)) {
        fail_log(node, out);
    }
}

/* Damage after the last mark passes for a torn write. Moved keys may be years old, so their
 * mark does not wait for the next second. */
static bool
marks_at_once(const OrrNode *node)
{
    bool is_moving = node->transit.holds != NULL || node->context.moves_keys;

    return node->data.log_file.closing || (is_moving && orr_log_pending(node->data.log) == 0);
}

/* No data file tells whether a later log existed, or how long it was. A log that still waits
 * for its snapshot is not noted, because recovery removes it. Only a node that stops notes the
 * length, which would otherwise double the syncs. */
static void
note_log_end(OrrNode *node, OrrEffects *out)
{
    uint64_t synced = orr_log_synced_sequence(node->data.log);
    OrrLogEnd noted = orr_persist_get_log_end(node->persist);
    OrrLogEnd end = {orr_log_generation(node->data.log),
                     node->data.log_file.closing ? synced : 0};

    if ((end.generation != noted.generation || end.sequence != noted.sequence) && synced != 0 &&
        node->life == ORR_LIFE_UP && !node->data.disk_failed &&
        !node->data.log_file.restarting) {
        orr_persist_log_end(node->persist, end);
        orr_persist_write(node->persist, node->now, out);
    }
}

static void
on_log_stored(void *owner, OrrStatus status, uint64_t op, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;

    (void)now;
    orr_node_disk_answers(node, op);
    if (node->data.log_file.sync_op == op) {
        node->data.log_file.sync_op = 0;
    }
    if (node->data.log_file.op == op) {
        node->data.log_file.op = 0;
    }
    if (status != ORR_OK) {
        fail_log(node, out);
    } else if (!node->data.disk_failed) {
        orr_log_synced(node->data.log, op);
        note_log_end(node, out);
        if (marks_at_once(node)) {
            (void)orr_log_flush(node->data.log, 0, false, out);
        }
    }
}

static void
on_rotation_stored(void *owner, OrrStatus status, uint64_t op, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;

    on_log_stored(owner, status, op, now, out);
    if (status == ORR_OK && !node->data.disk_failed) {
        orr_log_rotated(node->data.log);
    }
}

static void
flush_log(OrrNode *node, OrrEffects *out)
{
    bool always = node->config.settings.appendfsync == ORR_APPENDFSYNC_ALWAYS;

    if (orr_log_pending(node->data.log) == 0) {
        return;
    }
    if (always) {
        uint64_t op = orr_gate_next_op(node->gate);

        if (orr_log_flush(node->data.log, op, true, out)) {
            node->data.log_file.op = op;
            orr_node_disk_begins(node, op);
            (void)orr_gate_hold(node->gate, op, on_log_stored, node, op);
            orr_node_promise_after(node, op);
        }
    } else {
        (void)orr_log_flush(node->data.log, 0, false, out);
    }
}

/* At the end of a step: what was written goes to the log, and to the replicas. */
void
orr_node_flush_data(OrrNode *node, OrrEffects *out)
{
    orr_replication_flush(node->replication, node->now, out);
    if (node->era.change == NULL) {
        flush_log(node, out);
        return;
    }
    node->era.change->flush(node);
    flush_log(node, out);
    node->era.change->release(node, out);
}

/* A stored snapshot replaces the older files. */
static void
end_save(OrrNode *node, OrrStatus status, OrrEffects *out)
{
    orr_log_stored(node->data.log, node->data.save.op, status, out);
    node->data.save.op = 0;
    node->data.save.failed = status != ORR_OK;
    node->data.save.took_ns = node->now.mono_ns - node->data.save.began_at;
    if (status == ORR_OK) {
        node->data.log_file.retried = 0;
        node->statistics.saves++;
        node->data.save.last_s = orr_node_wall_ms(node) / 1000;
    }
}

static void
end_restart(OrrNode *node, OrrEffects *out)
{
    node->change++;
    if (node->data.log_file.restarting) {
        node->data.log_file.restarting = false;
        orr_node_promise_again(node, out);
    }
}

static void
on_log_tried(void *owner, OrrStatus status, uint64_t generation, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;

    (void)now;
    if (generation != orr_log_generation(node->data.log)) {
        return;
    }
    end_save(node, status, out);
    if (status != ORR_OK) {
        node->data.log_file.restart_due = true;
        return;
    }
    orr_node_trace(node, ORR_TRACE_NOTE, NULL, "can write its log again", out);
    node->data.disk_failed = false;
    end_restart(node, out);
}

/* A stored snapshot says nothing of the log beside it. After one failed write that file takes
 * no more, so one more write shows whether it is whole. The older files stay until then. */
static void
try_log(OrrNode *node, OrrEffects *out)
{
    uint64_t op = orr_gate_next_op(node->gate);

    (void)orr_log_flush(node->data.log, op, true, out);
    (void)orr_gate_hold(node->gate, op, on_log_tried, node, orr_log_generation(node->data.log));
}

static void
on_snapshot_stored(void *owner, OrrStatus status, uint64_t op, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;

    (void)now;
    if (op != node->data.save.op) {
        return; /* of a snapshot that was given up for a newer one */
    }
    if (status == ORR_OK && node->data.disk_failed) {
        try_log(node, out);
        return;
    }
    end_save(node, status, out);
    if (status == ORR_OK) {
        end_restart(node, out);
    } else if (node->data.log_file.restarting) {
        /* A generation without its snapshot counts for nothing. */
        node->data.log_file.restart_due = true;
    }
}

/* After a write of the log has failed: a new file, that begins with all there is. */
static void
restart_log(OrrNode *node, OrrEffects *out)
{
    begin_new_log(node, orr_replication_lineage(node->replication), out);
}

void
orr_node_empty_keyspace(OrrNode *node)
{
    g_ptr_array_add(node->data.old_keyspaces, node->keyspace);
    orr_node_make_keyspace(node);
    ORR_TELL_LISTENERS(on_replaced, node);
    node->data.save.due = false;
    orr_node_promise_nothing(node);
}

static void
forget_data(OrrNode *node)
{
    if (node->era.change != NULL) {
        node->era.change->forget(node);
    }
    orr_node_empty_keyspace(node);
}

uint32_t
orr_node_change_data(OrrNode *node, OrrEffects *out)
{
    forget_data(node);
    orr_replication_reset(node->replication, &orr_node_self(node)->shard->id, node->keyspace);
    node->emptied.is_catching_up = true;
    node->context.in_sync_ns = -1;
    restart_log(node, out);
    return orr_log_generation(node->data.log);
}

uint32_t
orr_node_drop_data(OrrNode *node, OrrEffects *out)
{
    forget_data(node);
    orr_replication_free(node->replication);
    orr_node_new_replication(node);
    restart_log(node, out);
    return orr_log_generation(node->data.log);
}

/* A new log holds what is written from its beginning on: no value or command may be half
 * written then. */
static void
save_when_due(OrrNode *node)
{
    OrrEffects *out = node->out;
    OrrLogMeta meta;
    uint64_t op;

    if (!node->data.save.due || orr_keyspace_coming(node->keyspace) > 0 ||
        node->data.group.is_split || orr_log_snapshotting(node->data.log) ||
        node->data.log_file.restart_due) {
        return;
    }
    node->data.save.due = false;
    meta = meta_of(node, orr_replication_lineage(node->replication));
    op = orr_gate_next_op(node->gate);
    (void)orr_log_rotate(node->data.log, &meta, op, out);
    orr_replication_save_deletes(node->replication, node->data.log);
    note_generation(node);
    (void)orr_gate_hold(node->gate, op, on_rotation_stored, node, op);
    orr_node_promise_after(node, op);
    node->data.save.began_at = node->now.mono_ns;
    node->data.save.changes = 0;
    node->data.save.old_size = 0;
}

bool
orr_node_is_saving(const OrrNode *node)
{
    return node->data.save.due || orr_log_snapshotting(node->data.log);
}

bool
orr_node_save(OrrNode *node, OrrEffects *out)
{
    (void)out;
    if (orr_node_is_saving(node) || node->data.log_file.restart_due) {
        return false; /* the restart is a new file, too */
    }
    node->data.save.due = true;
    save_when_due(node);
    return true;
}

/* A snapshot costs as much as there are data, so the log grows by as much before the next one:
 * what is written in all stays within a multiple of what clients write. */
static bool
is_log_long(const OrrNode *node)
{
    size_t size = node->data.save.old_size + node->era.kind->log_growth(node);

    return size > node->config.settings.log_rotate_size && size > orr_node_data_used(node);
}

static void
rotate_or_snapshot(OrrNode *node, OrrEffects *out)
{
    if (is_log_long(node)) {
        (void)orr_node_save(node, out);
    }
    save_when_due(node);
    if (orr_log_snapshotting(node->data.log) && node->data.save.op == 0) {
        uint64_t op = orr_gate_next_op(node->gate);

        if (orr_log_step(node->data.log, node->era.kind->snapshot(node), 1000, op, out)) {
            node->data.save.op = op;
            (void)orr_gate_hold(node->gate, op, on_snapshot_stored, node, op);
        }
    }
}

uint64_t
orr_node_sync_data(OrrNode *node, OrrEffects *out)
{
    uint64_t op;

    /* with `always` there are such bytes after a change of the setting only */
    if (!orr_log_dirty(node->data.log)) {
        return 0;
    }
    op = orr_gate_next_op(node->gate);
    if (!orr_log_flush(node->data.log, op, true, out)) {
        return 0;
    }
    orr_node_disk_begins(node, op);
    (void)orr_gate_hold(node->gate, op, on_log_stored, node, op);
    orr_node_promise_after(node, op);
    node->data.log_file.sync_op = op;
    return op;
}

/* A forgotten member may have had the only synced copy of old writes that it has just passed
 * on.
 */
void
orr_node_sync_for_forgotten(OrrNode *node, OrrEffects *out)
{
    uint32_t count = 0;

    for (const OrrMember *mate = orr_node_self(node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        count += !orr_member_counts(mate);
    }
    if (count > node->data.forgotten_mates && node->data.log != NULL &&
        !node->data.disk_failed) {
        orr_node_flush_data(node, out);
        (void)orr_node_sync_data(node, out);
    }
    node->data.forgotten_mates = count;
}

/* With `appendfsync: no` only moves of slots and forgotten members have the log synced. */
static void
sync_or_mark(OrrNode *node, OrrEffects *out)
{
    bool syncs = node->config.settings.appendfsync != ORR_APPENDFSYNC_NO;

    if (!syncs || orr_node_sync_data(node, out) == 0) {
        (void)orr_log_flush(node->data.log, 0, false, out); /* says how far it was synced */
    }
}

void
orr_node_close_log(OrrNode *node, OrrEffects *out)
{
    node->data.log_file.closing = true;
    note_log_end(node, out);
    sync_or_mark(node, out);
}

void
orr_node_sync_log(OrrNode *node, OrrEffects *out)
{
    node->data.sync_at = node->now.mono_ns + ORR_NS_PER_S;
    node->data.memory_peak = MAX(node->data.memory_peak, orr_node_data_used(node));
    orr_node_size_backlog(node);
    sync_or_mark(node, out);
}

/* Recovery ignores the log of a failed attempt. It is removed, so that a disk that stays full
 * does not cost a file and a descriptor each second. */
void
orr_node_retry_log(OrrNode *node, OrrEffects *out)
{
    uint32_t failed = orr_log_generation(node->data.log);

    if (!node->data.log_file.restart_due || orr_log_snapshotting(node->data.log) ||
        orr_keyspace_coming(node->keyspace) > 0) {
        return;
    }
    restart_log(node, out);
    if (failed == node->data.log_file.retried) {
        orr_effects_store(out, 0, ORR_FILE_LOG, failed, ORR_STORE_REMOVE, false,
                          ORR_BYTES_EMPTY);
    }
    node->data.log_file.retried = orr_log_generation(node->data.log);
}

void
orr_node_data_time(OrrNode *node, OrrEffects *out)
{
    orr_node_expiry_time(node);
    orr_node_evict_time(node);
    rotate_or_snapshot(node, out);
    (void)orr_keyspace_step(node->keyspace, 1000);
    free_old_keyspaces(node);
}

OrrTime
orr_node_data_deadline(const OrrNode *node)
{
    OrrTime deadline = orr_replication_deadline(node->replication);

    deadline = MIN(deadline, node->data.sync_at);
    deadline = orr_earlier(deadline, orr_node_expiry_deadline(node));
    deadline = orr_earlier(deadline, orr_node_evict_deadline(node));
    if ((orr_log_snapshotting(node->data.log) && node->data.save.op == 0) ||
        node->data.save.due || orr_keyspace_is_freeing(node->keyspace) ||
        node->data.old_keyspaces->len > 0) {
        deadline = MIN(deadline, node->now.mono_ns + ORR_NS_PER_MS);
    }
    return deadline;
}

/* The context shows the other machines what the data is. */
void
orr_node_sync_data_view(OrrNode *node)
{
    OrrReplicationState state = node->era.kind->state(node);

    node->context.offset = state.offset;
    node->context.data_epoch = state.data_epoch;
    node->context.in_sync_ns = state.in_sync_ns;
    node->context.loading = state.loading;
    node->context.disk_failed = node->data.disk_failed;
}

static void
free_keyspace(gpointer keyspace)
{
    orr_keyspace_free(keyspace);
}

void
orr_node_data_begin(OrrNode *node)
{
    node->era.kind = &orr_era_stream;
    node->data.save.took_ns = -1;
    node->data.old_keyspaces = g_ptr_array_new_with_free_func(free_keyspace);
    node->data.record_buffer = g_byte_array_new();
    node->data.sync_at = ORR_NEVER;
    node->evict.at = ORR_NEVER;
}

void
orr_node_data_free(OrrNode *node)
{
    orr_replication_free(node->replication);
    orr_log_loader_free(node->data.loader);
    orr_log_free(node->data.log);
    orr_keyspace_free(node->keyspace);
    g_clear_pointer(&node->data.old_keyspaces, g_ptr_array_unref);
    g_byte_array_unref(node->data.record_buffer);
}
