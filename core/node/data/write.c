/* write.c - a write's way: a version, the keyspace, the log, the replicas. */
#include "base/batch.h"
#include "data/group_parts.h"
#include "data/keyspace_replay.h"
#include "node/data/large.h"
#include "node/data/spread.h"
#include "node/internal.h"

static void
pass_on(OrrNode *node, OrrBytes record, OrrEffects *out)
{
    orr_log_encoded(node->data.log, record);
    (void)orr_replication_append(node->replication, node->now, record, out);
}

/* What has been gathered goes on its way: one record as it is, several as a group. */
static void
close_group(OrrNode *node, bool is_continued, OrrEffects *out)
{
    GByteArray *buffer = node->data.record_buffer;
    size_t head = orr_group_size(0);
    OrrBytes records = orr_bytes(buffer->data + head, buffer->len - head);

    if (node->data.group.count == 1 && !is_continued && !node->data.group.is_split) {
        pass_on(node, records, out);
    } else if (node->data.group.count > 0) {
        size_t size = orr_group_encode_part(
            records, node->data.version, node->context.cluster_ms, is_continued, buffer->data);

        pass_on(node, orr_bytes(buffer->data, size), out);
    }
    node->data.group.count = 0;
    node->data.group.is_split = is_continued;
    g_byte_array_set_size(buffer, (guint)head);
}

void
orr_node_group_begin(OrrNode *node)
{
    if (node->data.group.depth++ == 0) {
        node->data.group.count = 0;
        g_byte_array_set_size(node->data.record_buffer, (guint)orr_group_size(0));
    }
}

void
orr_node_group_end(OrrNode *node, OrrEffects *out)
{
    g_assert(node->data.group.depth > 0);
    if (--node->data.group.depth == 0) {
        close_group(node, false, out);
    }
}

OrrVersion
orr_node_next_version(const OrrNode *node)
{
    OrrVersion floor = orr_node_self(node)->shard->epoch << ORR_VERSION_EPOCH_SHIFT;

    return MAX(node->data.version, floor) + 1;
}

/* A transaction is never split, because replicas of earlier releases would apply its parts. */
static size_t
group_size_max(const OrrNode *node)
{
    size_t piece_size = node->config.settings.piece_size;

    return piece_size < ORR_TINY_PIECE_SIZE && !node->data.group.measured ? piece_size
                                                                          : ORR_GROUP_SIZE_MAX;
}

/* Into the group under way; what does not fit it begins another. */
static void
gather(OrrNode *node, const OrrRecord *record, OrrEffects *out)
{
    GByteArray *buffer = node->data.record_buffer;
    size_t size = orr_record_size(record);

    if (node->data.group.count > 0 &&
        buffer->len + size > orr_group_size(group_size_max(node))) {
#ifdef ORR_PARANOID
        g_assert(!node->data.group.measured || !node->era.kind->streams);
#endif
        close_group(node, true, out);
    }
    g_byte_array_set_size(buffer, buffer->len + (guint)size);
    (void)orr_record_encode(record, buffer->data + buffer->len - size);
    node->data.group.count++;
}

static void
apply(OrrNode *node, const OrrRecord *record)
{
    if (G_UNLIKELY(node->listeners.hear_records)) {
        ORR_TELL_LISTENERS(on_write, node, record);
    }
    orr_keyspace_apply_or_abort(node->keyspace, record);
    node->data.save.changes++;
}

/* It is encoded first of all: its parts may be lent from what it writes over. */
static void
write_versioned(OrrNode *node, OrrRecord *record, OrrEffects *out)
{
    record->wall_ms = node->context.cluster_ms;
    if (node->data.group.depth > 0) {
        gather(node, record, out);
        node->data.version = MAX(node->data.version, record->version);
        apply(node, record);
    } else {
        OrrBytes encoded = orr_log_record(node->data.log, record);

        node->data.version = MAX(node->data.version, record->version);
        apply(node, record);
        (void)orr_replication_append(node->replication, node->now, encoded, out);
    }
}

void
orr_node_show(OrrNode *node, const OrrRecord *record)
{
    OrrRecord shown = *record;

    shown.version = orr_keyspace_version(node->keyspace) + 1;
    apply(node, &shown);
}

void
orr_node_log_record(OrrNode *node, const OrrRecord *record)
{
    OrrRecord dated = *record;

    dated.wall_ms = node->context.cluster_ms;
    if (node->data.group.depth > 0) {
        gather(node, &dated, node->out);
    } else {
        (void)orr_log_record(node->data.log, &dated);
    }
    node->data.version = record->version;
}

void
orr_node_log_meta(OrrNode *node, const OrrLogMeta *meta)
{
    if (node->data.group.depth > 0) {
        close_group(node, false, node->out);
    }
    orr_log_meta(node->data.log, meta);
}

void
orr_node_write_next(OrrNode *node, OrrRecord *record, OrrEffects *out)
{
    if (node->config.settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD &&
        (record->kind == ORR_RECORD_DELETE || record->kind == ORR_RECORD_EXPIRE) &&
        orr_spread_write(node, record, out)) {
        return;
    }
    orr_large_send(node, record, out);
    record->version = orr_node_next_version(node);
    write_versioned(node, record, out);
}

void
orr_node_write_as(OrrNode *node, OrrRecord *record, OrrEffects *out)
{
    orr_large_send(node, record, out);
    write_versioned(node, record, out);
}
