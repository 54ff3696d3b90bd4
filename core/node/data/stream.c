/* stream.c - the row of era.h for `async` and `cache`: one primary streams to its replicas. */
#include "base/like.h"
#include "data/lineage.h"
#include "data/replication_node.h"
#include "node/data/copies.h"

static bool
evict(OrrNode *node, const OrrValue *victim)
{
    OrrRecord record = {.kind = ORR_RECORD_DELETE, .slot = victim->slot, .key = victim->key};

    orr_node_note_evicted(node, victim->key);
    orr_node_write_next(node, &record, node->out);
    return true;
}

static size_t
used(const OrrNode *node)
{
    return orr_keyspace_used(node->keyspace);
}

static uint64_t
position(const OrrNode *node)
{
    return orr_replication_offset(node->replication);
}

static bool
mate_has(const OrrNode *node, const OrrMember *mate, uint64_t offset)
{
    OrrReplicaView view;

    for (size_t i = 0; orr_replication_replica(node->replication, i, &view) == ORR_OK; i++) {
        if (orr_id_equal(&view.id, &mate->id)) {
            /* A replica keeps its old data if a full copy breaks off. */
            return !view.copying && view.acked_offset >= offset;
        }
    }
    return false;
}

static OrrHolders
holders(const OrrNode *node, uint64_t offset)
{
    OrrHolders found = {
        .disk = node->data.log_file.offset >= offset && !node->data.log_file.restarting,
        .all = ORR_MATES_ELECTABLE,
    };

    for (const OrrMember *mate = orr_node_self(node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        if (!mate_has(node, mate, offset)) {
            found.all = orr_mates_without(node, found.all, mate);
        } else {
            found.copies += orr_member_answers(mate); /* A silent one may have been reset. */
        }
    }
    return found;
}

static void
ask_acks(OrrNode *node, OrrEffects *out)
{
    orr_replication_flush(node->replication, node->now, out);
    orr_replication_ask_acks(node->replication, node->now, out);
}

static void
begin_leave(OrrNode *node, OrrTime until)
{
    orr_replication_begin_leave(node->replication, until);
}

static uint32_t
good_copies(const OrrNode *node)
{
    const OrrSettings *settings = &node->config.settings;

    if (orr_imitates(settings)) {
        return orr_replication_good_replicas(node->replication, node->now,
                                             ORR_LIKE_REPLICA_LAG);
    }
    /* A replica behind a one-way cut is still heard, but it answers no probe. */
    return MIN(
        orr_replication_good_replicas(node->replication, node->now, settings->node_timeout_ns),
        holders(node, 0).copies);
}

static OrrKeyspace *
snapshot(const OrrNode *node)
{
    return node->keyspace;
}

static void
encode_meta(const OrrNode *node, const OrrLineage *lineage, OrrLogMeta *meta)
{
    (void)node;
    meta->size = orr_lineage_encode(lineage, meta->bytes);
}

static OrrReplicationState
state(const OrrNode *node)
{
    return orr_replication_state(node->replication);
}

static void
view_data(const OrrNode *node, OrrReplicationView *view)
{
    orr_replication_view(node->replication, view);
}

static OrrStatus
view_replica(const OrrNode *node, size_t index, OrrReplicaView *view)
{
    return orr_replication_replica(node->replication, index, view);
}

static uint64_t
digest(const OrrNode *node)
{
    return orr_replication_digest(node->replication);
}

static bool
summarize(const OrrNode *node, uint64_t *era, GByteArray *summary)
{
    uint8_t bytes[ORR_LINEAGE_SIZE_MAX];
    size_t size = orr_lineage_encode(orr_replication_lineage(node->replication), bytes);

    *era = 0;
    g_byte_array_append(summary, bytes, (guint)size);
    return orr_node_leads(node);
}

static void
list_missing(OrrNode *node, const OrrId *member, const OrrMove *summary, OrrEffects *out)
{
    const OrrLineage *own = orr_replication_lineage(node->replication);
    OrrBranch branch = {.kinship = ORR_KINSHIP_UNRELATED};
    OrrLineage theirs;

    if (member != NULL && node->leaving.has_summary) {
        return; /* One primary speaks for the whole shard. */
    }
    if (member != NULL && summary->epoch == 0 &&
        orr_lineage_decode(summary->body, &theirs) == ORR_OK) {
        branch = orr_lineage_compare(own, &theirs);
    }
    if (branch.offset == 0 || branch.kinship == ORR_KINSHIP_UNRELATED) {
        node->leaving.has_listed_all = true;
        orr_replication_lose_keys(node->replication, &(OrrSlotRange){0, ORR_SLOT_COUNT - 1}, 0,
                                  out);
    } else if (branch.offset + node->leaving.listed_bytes < own->offset) {
        orr_replication_lose_after(node->replication, branch.offset, true, out);
    }
}

const OrrEraKind orr_era_stream = {
    .streams = true,
    .write = orr_node_write_next,
    .evict = evict,
    .used = used,
    .position = position,
    .holders = holders,
    .ask_acks = ask_acks,
    .good_copies = good_copies,
    .begin_leave = begin_leave,
    .summarize = summarize,
    .list_missing = list_missing,
    .snapshot = snapshot,
    .meta = encode_meta,
    .state = state,
    .view = view_data,
    .replica = view_replica,
    .digest = digest,
};
