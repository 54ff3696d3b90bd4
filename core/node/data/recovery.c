/* recovery.c - a node reads its snapshot and its logs when it starts. See write.h. */
#include "data/log_node.h"
#include "data/replication_node.h"
#include "node/data/copies.h"
#include "node/data/doubts.h"
#include "node/internal.h"

#define LOGS_MAX 64u /* So many logs count as `log-rotate-size`, however short they are. */

static void
recover_meta(void *context, OrrBytes bytes)
{
    OrrNode *node = context;
    OrrLineage lineage;

    if (orr_lineage_decode(bytes, &lineage) == ORR_OK) {
        (void)orr_replication_restore(node->replication, &lineage);
    } else {
        node->data.on_meta(node, bytes);
    }
}

static bool
counts_parts(void *context, OrrBytes meta, size_t size)
{
    const OrrNode *node = context;
    OrrLineage lineage;

    return node->era.kind->streams && orr_lineage_decode(meta, &lineage) == ORR_OK &&
           lineage.offset == orr_replication_lineage(node->replication)->offset + size;
}

static void
recover_records(void *context, OrrBytes records)
{
    OrrNode *node = context;

    if (node->era.kind->streams) {
        (void)orr_replication_replay(node->replication, records);
    }
}

static void
recover_deletes(void *context, OrrBytes trailer)
{
    orr_replication_restore_deletes(((OrrNode *)context)->replication, trailer);
}

static uint32_t
find_missing_log(const OrrNode *node, const OrrEvent *event, const OrrLogOwner *owner)
{
    uint32_t newest = orr_persist_get_log_end(node->persist).generation;

    for (size_t i = 0; i < event->boot.file_count; i++) {
        const OrrFile *file = &event->boot.files[i];

        if (file->kind == ORR_FILE_LOG && file->generation >= newest) {
            return 0;
        }
    }
    return newest >= owner->from ? newest : 0;
}

/* Each start begins a log. A short one counts for more, so that the files stay few. */
static size_t
size_of_logs(const OrrNode *node, const OrrEvent *event)
{
    size_t least = node->config.settings.log_rotate_size / LOGS_MAX;
    size_t size = 0;

    for (size_t i = 0; i < event->boot.file_count; i++) {
        const OrrFile *file = &event->boot.files[i];

        size += file->kind == ORR_FILE_LOG ? MAX(file->content.size, least) : 0;
    }
    return size;
}

void
orr_node_begin_loading(OrrNode *node, const OrrEvent *event, const OrrLogOwner *owner,
                       void (*on_meta)(OrrNode *node, OrrBytes meta))
{
    OrrLogRecoverySink sink = {node, recover_meta, recover_records};

    orr_node_make_keyspace(node, orr_rng_next(&node->context.rng));
    orr_node_new_replication(node);
    orr_node_size_backlog(node);
    node->data.save.last_s = node->now.wall_ms / 1000;
    node->data.save.old_size = size_of_logs(node, event);
    node->data.owner = owner->node;
    node->data.on_meta = on_meta;
    node->data.missing_log = find_missing_log(node, event, owner);
    node->data.loader =
        orr_log_loader_new(event->boot.files, event->boot.file_count, owner,
                           node->config.settings.hash_slot_by, node->keyspace, &sink);
    orr_log_loader_set_codecs(node->data.loader, &node->data.codecs);
    orr_log_loader_on_trailer(node->data.loader, recover_deletes);
    orr_log_loader_on_parts(node->data.loader, counts_parts);
    if (ORR_PLANTED(&node->config.settings, HOLES_REFUSED)) {
        orr_log_loader_refuse_holes(node->data.loader);
    }
}

/* The node starts all the same: another member of its shard may have the missing writes. */
static void
warn_of_short_log(OrrNode *node, const OrrLogRecovery *recovery, OrrEffects *out)
{
    OrrLogEnd end = orr_persist_get_log_end(node->persist);

    if (recovery->oldest_generation != 0 && recovery->sequence < end.sequence) {
        g_autofree char *text = g_strdup_printf(
            "log.%u was cut short since the last stop: its last %" G_GUINT64_FORMAT
            " entries are missing",
            end.generation, end.sequence - recovery->sequence);

        orr_node_warn(node, text, out);
        node->emptied.has_short_log = true;
        orr_doubts_add(node, ORR_DOUBT_SHORT_LOG);
    }
}

/* All is read: the log goes on from there. */
static void
end_loading(OrrNode *node, const OrrLogRecovery *recovery, OrrEffects *out)
{
    OrrTrace trace = orr_trace(ORR_TRACE_RECOVERED);
    OrrLogRecovery files = *recovery;
    OrrLogMeta meta;

    if (node->data.missing_log != 0) { /* All data files are gone; the numbers still go on. */
        orr_node_warn(node, "starts without data: its files log.* and snapshot.* are gone",
                      out);
        files.generation = node->data.missing_log;
        files.oldest_generation = files.generation + 1;
    }
    node->era.kind->meta(node, orr_replication_lineage(node->replication), &meta);
    node->data.version = MAX(recovery->version, orr_keyspace_version(node->keyspace));
    node->data.log = orr_log_new(&node->data.owner, &files, &meta);
    orr_node_set_compression(node);
    /* Without any file, a node cannot tell its first start from the loss of its disk. A member
     * of lww need not wait for that reason: its writes merge with the old data. */
    if (recovery->oldest_generation == 0 &&
        (node->context.rebooted || !orr_replication_kind(&node->config.settings)->merges)) {
        orr_node_note_missing_files(node);
    }
    trace.count = recovery->records + recovery->snapshot_records;
    trace.value = recovery->torn_size;
    if (trace.count > 0 || trace.value > 0) {
        orr_context_trace(&node->context, out, &trace);
    }
}

OrrStatus
orr_node_load(OrrNode *node, size_t budget, OrrEffects *out)
{
    OrrStatus status = orr_log_loader_step(node->data.loader, budget);
    const OrrLogRecovery *recovery = orr_log_loader_result(node->data.loader);

    if (status == ORR_AGAIN) {
        return status;
    }
    if (status == ORR_OK && node->data.missing_log != 0 && recovery->oldest_generation != 0) {
        g_autofree char *text =
            g_strdup_printf("log.%u is missing: it has the latest writes. To start without "
                            "them, make an empty file of that name",
                            node->data.missing_log);

        orr_node_trace(node, ORR_TRACE_STATE_REFUSED, NULL, text, out);
        status = ORR_MALFORMED;
    } else if (status == ORR_OK) {
        warn_of_short_log(node, recovery, out);
        end_loading(node, recovery, out);
        if (node->era.change != NULL && !node->era.change->on_loaded(node)) {
            orr_node_trace(node, ORR_TRACE_STATE_REFUSED, NULL,
                           "the versions in the data files cannot be read", out);
            status = ORR_MALFORMED;
        }
    } else {
        orr_node_trace(node, ORR_TRACE_STATE_REFUSED, NULL, recovery->refused, out);
    }
    orr_log_loader_free(node->data.loader);
    node->data.loader = NULL;
    return status;
}
