/* data_files.c - the node writes its log and its snapshots, and replaces a failed log. */
#include "base/batch.h"
#include "base/like.h"
#include "data/log_node.h"
#include "data/replication_node.h"
#include "membership/tell.h"
#include "node/internal.h"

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
    if (node->era.kind->streams && node->data.version > 0) {
        orr_log_add_version(node->data.log, node->data.version);
    }
    node->data.save.head_size = 0;
    if (node->era.change != NULL) {
        node->era.change->on_generation(node);
        node->data.save.head_size = orr_log_size(node->data.log);
    }
}

/* A primary that is forgotten lists no write that its replica has acknowledged. One of an
 * earlier release would stop its stream for lack of acknowledgements. */
static void
hold_acks_while_storing(OrrNode *node)
{
    const OrrMember *primary =
        orr_members_primary_of(node->context.members, orr_node_self(node)->shard);

    orr_replication_set_storing(node->replication, orr_node_is_storing_copy(node) &&
                                                       !orr_member_is_of_old_release(primary));
}

/* The new log begins with a snapshot. When that is stored, the disk has all data so far, and a
 * replica acknowledges them even if no further write comes. */
void
orr_node_begin_log(OrrNode *node, const OrrLineage *lineage, OrrEffects *out)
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
    hold_acks_while_storing(node);
}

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
        hold_acks_while_storing(node);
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
    orr_log_tell_ages(node->data.log, node->now.mono_ns);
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
        hold_acks_while_storing(node);
        orr_node_promise_again(node, out);
        orr_node_unpark(node);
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
    node->data.log_file.restart_due = false; /* A snapshot of BGSAVE may have come first. */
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
        fail_log(node, out);
    }
}

static void
end_snapshot(void *owner, OrrStatus status, uint64_t op, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;

    if (status != ORR_OK || op != node->data.save.op) {
        on_snapshot_stored(node, status, op, now, out);
        return;
    }
    op = node->data.save.op = orr_gate_next_op(node->gate);
    orr_log_end_snapshot(node->data.log, op, out);
    (void)orr_gate_hold(node->gate, op, on_snapshot_stored, node, op);
}

/* Recovery skips all files before a whole snapshot. But only the log beside it has the era, and
 * the rest of the commands that the snapshot has seen in part. So that log is stored first. */
static void
on_snapshot_log_stored(void *owner, OrrStatus status, uint64_t op, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;

    if (op != node->data.save.op) {
        return; /* A newer snapshot has replaced this one. */
    }
    on_log_stored(node, status, op, now, out);
    /* The data of a new shard must not count while STATE names the old shard. After a restart
     * the node would offer them as the newest data of the old one. */
    if (status == ORR_OK && orr_persist_is_changing_data(node->persist)) {
        (void)orr_persist_commit(node->persist, now, end_snapshot, node, op, out);
    } else {
        end_snapshot(node, status, op, now, out);
    }
}

/* A new log waits for the end of a large value, because its snapshot would have to begin with
 * all pieces so far, in one step. The rest may never come if the sender has failed. */
static bool
awaits_value(const OrrNode *node)
{
    return orr_keyspace_coming(node->keyspace) > 0 && !node->data.incomplete.is_stalled;
}

static void
watch_incomplete_values(OrrNode *node)
{
    uint64_t progress = 0;

    for (size_t i = 0; i < orr_keyspace_coming(node->keyspace); i++) {
        uint64_t number = orr_keyspace_coming_number(node->keyspace, i);

        progress +=
            number + orr_blob_bytes(orr_keyspace_coming_blob(node->keyspace, number)).size;
    }
    node->data.incomplete.is_stalled =
        progress != 0 && progress == node->data.incomplete.progress;
    node->data.incomplete.progress = progress;
}

/* A new log holds what is written from its beginning on, so no command may be half written. */
void
orr_node_save_when_due(OrrNode *node)
{
    OrrEffects *out = node->out;
    OrrLogMeta meta;
    uint64_t op;

    if (!node->data.save.due || awaits_value(node) || node->data.group.is_split ||
        orr_log_snapshotting(node->data.log) || node->data.log_file.restart_due) {
        return;
    }
    node->data.save.due = false;
    meta = meta_of(node, orr_replication_lineage(node->replication));
    op = orr_gate_next_op(node->gate);
    (void)orr_log_rotate(node->data.log, &meta, op, out);
    orr_log_add_incomplete(node->data.log, node->era.kind->snapshot(node));
    orr_replication_save_deletes(node->replication, node->data.log);
    note_generation(node);
    (void)orr_gate_hold(node->gate, op, on_rotation_stored, node, op);
    orr_node_promise_after(node, op);
    node->data.save.began_at = node->now.mono_ns;
    node->data.save.changes = 0;
    node->data.save.old_size = 0;
}

bool
orr_node_is_storing_copy(const OrrNode *node)
{
    return node->data.log_file.restarting && !node->data.disk_failed &&
           !orr_node_may_lose_data(node);
}

bool
orr_node_lacks_log(const OrrNode *node)
{
    return (node->data.log_file.restarting || node->data.disk_failed) &&
           !orr_node_may_lose_data(node);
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
    orr_node_save_when_due(node);
    return true;
}

/* A snapshot costs as much as there are data, so the log grows by as much before the next one:
 * what is written in all stays within a multiple of what clients write. */
static bool
is_log_long(const OrrNode *node)
{
    size_t written = orr_log_size(node->data.log);
    size_t size = node->data.save.old_size + written - MIN(written, node->data.save.head_size);

    return size > node->config.settings.log_rotate_size &&
           size > orr_node_data_used(node) + node->data.save.head_size;
}

void
orr_node_snapshot_time(OrrNode *node, OrrEffects *out)
{
    if (is_log_long(node)) {
        (void)orr_node_save(node, out);
    }
    orr_node_save_when_due(node);
    if (orr_log_snapshotting(node->data.log) && node->data.save.op == 0) {
        uint64_t op = orr_gate_next_op(node->gate);

        if (orr_log_write_records(node->data.log, node->era.kind->snapshot(node),
                                  orr_batch_size(node->config.settings.piece_size,
                                                 orr_keyspace_used(node->keyspace), 1000),
                                  op, out)) {
            node->data.save.op = op;
            (void)orr_gate_hold(node->gate, op, on_snapshot_log_stored, node, op);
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

/* A primary that loses all writes of its lineage shares no history with its replicas. One of
 * them could then replace its later writes by a longer history. */
static bool
lacks_first_write(const OrrNode *node)
{
    const OrrLineage *lineage = orr_replication_lineage(node->replication);

    return orr_node_is_primary(node) && lineage->count > 0 &&
           lineage->offset > lineage->histories[0].start_offset &&
           node->data.log_file.offset <= lineage->histories[0].start_offset;
}

/* With `appendfsync: no` only events such as moves and repairs have the log synced. */
static void
sync_or_mark(OrrNode *node, OrrEffects *out)
{
    bool syncs =
        node->config.settings.appendfsync != ORR_APPENDFSYNC_NO || lacks_first_write(node);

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
    watch_incomplete_values(node);
    sync_or_mark(node, out);
}

/* Recovery ignores the log of a failed attempt. It is removed, so that a disk that stays full
 * does not cost a file and a descriptor each second. */
void
orr_node_retry_log(OrrNode *node, OrrEffects *out)
{
    uint32_t failed = orr_log_generation(node->data.log);

    if (!node->data.log_file.restart_due || orr_log_snapshotting(node->data.log) ||
        awaits_value(node)) {
        return;
    }
    orr_node_begin_log(node, orr_replication_lineage(node->replication), out);
    orr_log_add_incomplete(node->data.log, node->era.kind->snapshot(node));
    if (failed == node->data.log_file.retried) {
        orr_effects_store(out, 0, ORR_FILE_LOG, failed, ORR_STORE_REMOVE, false,
                          ORR_BYTES_EMPTY);
    }
    node->data.log_file.retried = orr_log_generation(node->data.log);
}
