/* data.c - the data of a node as a whole: its keyspace and its replication. See write.h. */
#include "base/like.h"
#include "data/keyspace_seed.h"
#include "data/log_node.h"
#include "data/replication_node.h"
#include "node/data/copies.h"
#include "node/internal.h"

/* Machines of the data */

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
    orr_node_save_when_due(node);
}

static void
on_lineage_changed(void *context, const OrrLineage *lineage)
{
    OrrNode *node = context;
    OrrLogMeta meta;

    node->era.kind->meta(node, lineage, &meta);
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

static bool
owns_slot(const void *context, uint16_t slot)
{
    return orr_node_owns(context, slot);
}

static void
on_replaced(void *context, OrrKeyspace *fresh, const OrrLineage *lineage)
{
    OrrNode *node = context;

    orr_replication_list_differences(node->replication, node->keyspace, owns_slot, node,
                                     node->out);
    g_ptr_array_add(node->data.old_keyspaces, node->keyspace);
    node->keyspace = fresh;
    ORR_TELL_LISTENERS(on_replaced, node);
    orr_keyspace_set_piece_size(fresh, node->config.settings.piece_size);
    node->data.save.due = false;
    node->data.version = orr_keyspace_version(fresh);
    orr_node_promise_nothing(node);
    orr_node_begin_log(node, lineage, node->out);
}

/* A replica may leave the offer of its primary to a mate with more data (handover.c). */
static bool
has_better_successor(const OrrNode *node, const OrrId *replica, uint64_t offset)
{
    const OrrMember *asker = orr_members_find(node->context.members, replica);
    const OrrMember *awaited =
        orr_members_find(node->context.members, &node->role.behind_replica);

    if (asker != NULL &&
        asker->pulse_at != 0) { /* Its probes leave out writes of a former primary. */
        offset = MIN(offset, asker->offset);
    }
    return node->role.behind && awaited != NULL &&
           (node->context.offset == 0 || !awaited->probe.disk_failed) &&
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
    if (!has_better_successor(node, replica, offset)) {
        node->role.behind_replica = *replica;
        node->role.behind_offset = offset;
    }
    node->role.behind = true;
}

void
orr_node_pause_clients(OrrNode *node, OrrTime until, bool writes_only)
{
    bool paused = node->now.mono_ns < node->data.paused_until;

    node->clients.pause_writes_only =
        writes_only && (!paused || node->clients.pause_writes_only);
    node->data.paused_until = paused ? MAX(node->data.paused_until, until) : until;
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
orr_node_make_keyspace(OrrNode *node, uint64_t seed)
{
    node->keyspace = orr_keyspace_new(seed);
    orr_keyspace_set_piece_size(node->keyspace, node->config.settings.piece_size);
    if (node->config.settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD) {
        orr_keyspace_note_parts(node->keyspace);
    }
}

void
orr_node_empty_keyspace(OrrNode *node)
{
    g_ptr_array_add(node->data.old_keyspaces, node->keyspace);
    orr_node_make_keyspace(node, orr_keyspace_seed(node->keyspace)); /* Cursors stay valid. */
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
    orr_node_leave_loss_behind(node);
    orr_node_empty_keyspace(node);
    node->data.version = 0; /* The versions of another shard may be lower. */
}

uint32_t
orr_node_change_data(OrrNode *node, OrrEffects *out)
{
    forget_data(node);
    orr_replication_reset(node->replication, &orr_node_self(node)->shard->id, node->keyspace);
    node->emptied.is_catching_up = true;
    node->emptied.has_backup = false;
    node->context.in_sync_ns = -1;
    orr_node_begin_log(node, orr_replication_lineage(node->replication), out);
    return orr_log_generation(node->data.log);
}

uint32_t
orr_node_drop_data(OrrNode *node, OrrEffects *out)
{
    forget_data(node);
    orr_replication_free(node->replication);
    orr_node_new_replication(node);
    orr_node_begin_log(node, orr_replication_lineage(node->replication), out);
    return orr_log_generation(node->data.log);
}

void
orr_node_data_time(OrrNode *node, OrrEffects *out)
{
    orr_node_expiry_time(node);
    orr_node_evict_time(node);
    orr_node_snapshot_time(node, out);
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

/* The stream that reaches a readmitted replica may have waited in the network since before its
 * FORGET. It shows the age of the data only after the primary has answered a new probe. */
static void
doubt_old_stream(OrrNode *node)
{
    const OrrMember *self = orr_node_self(node);
    const OrrMember *primary = orr_members_primary_of(node->context.members, self->shard);

    orr_replication_forget_age(node->replication);
    if (primary == self || (primary != NULL && !primary->probe.merges &&
                            primary->probe.answered >= node->role.excluded_at)) {
        node->role.excluded_at = 0;
    }
}

/* The context shows the other machines what the data is. */
void
orr_node_sync_data_view(OrrNode *node)
{
    OrrReplicationState state;

    if (node->role.excluded_at != 0) {
        doubt_old_stream(node);
    }
    state = node->era.kind->state(node);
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
