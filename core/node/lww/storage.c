/* storage.c - the data in either form, in memory and on disk.
 *
 * A meta in the log says which form the records behind it have:
 *
 *     lineage, keys ... | era 1, versions ..., era 1 + marks, ... | era 2, lineage, keys ...
 *
 * Recovery converts the data at the same places as the running node did. So a change is as
 * safe as any write, and needs no snapshot first. The meta of a change to async has the time,
 * because hashes that expire later must be there for the records behind it.
 *
 *     meta: "ORRL" | number u64 | epoch u64 | offset u64 | base u64 | flags u8 |
 *           size u32 | marks | zeros, or the agreement to begin lww: primary | epoch u64,
 *           or the change to async: zeros for a primary | time u64
 *
 * Long marks have metas of their own. They replace the earlier marks with their last piece.
 *
 *     piece: "ORRM" | size of the marks u32 | position u32 | bytes
 *
 * A receipt follows the records of another member, and adds to the marks.
 *
 *     receipt: "ORRR" | bytes
 */
#include "data/replication_node.h"
#include "lww/host.h"
#include "membership/staleness.h"
#include "node/data/copies.h"
#include "node/lww/inside.h"
#include "wire/bytes.h"

#define MAGIC UINT32_C(0x4c52524f) /* no lineage has so many histories */
#define MAGIC_PIECE UINT32_C(0x4d52524f)
#define MAGIC_RECEIPT UINT32_C(0x5252524f)
#define PIECE_SIZE_MAX (ORR_LOG_META_MAX - 64u) /* leaves room for either head */
#define MARKS_APART 128u /* a flag beside ORR_ERA_*: the marks are in pieces */

/* Metas */

static bool
has_long_marks(const OrrLwwInside *self)
{
    return self->marks->len > PIECE_SIZE_MAX;
}

/* Encodes the piece at `*at`, and advances. False: none is left, or the marks are short. */
static bool
next_piece(const OrrLwwInside *self, guint *at, OrrLogMeta *meta)
{
    guint size = MIN(self->marks->len - *at, PIECE_SIZE_MAX);
    OrrWriter writer = {meta->bytes, 0};

    if (size == 0 || !has_long_marks(self)) {
        return false;
    }
    orr_put_u32(&writer, MAGIC_PIECE);
    orr_put_u32(&writer, self->marks->len);
    orr_put_u32(&writer, *at);
    orr_put_bytes(&writer, orr_bytes(self->marks->data + *at, size));
    meta->size = writer.used;
    *at += size;
    return true;
}

static void
encode(const OrrNode *node, OrrLogMeta *meta)
{
    const OrrLwwInside *self = node->lww.inside;
    OrrBytes marks = has_long_marks(self) ? ORR_BYTES_EMPTY : orr_array_bytes(self->marks);
    OrrWriter writer = {meta->bytes, 0};

    orr_put_u32(&writer, MAGIC);
    orr_put_u64(&writer, self->era.number);
    orr_put_u64(&writer, self->era.epoch);
    orr_put_u64(&writer, self->era.offset);
    orr_put_u64(&writer, orr_replication_offset(node->replication));
    orr_put_u8(&writer, (uint8_t)((self->filling ? ORR_ERA_FILLING : 0) |
                                  (self->promised ? ORR_ERA_QUIET : 0) |
                                  (self->was_blank ? ORR_ERA_WAS_BLANK : 0) |
                                  (self->doubts_era ? ORR_ERA_IN_DOUBT : 0) |
                                  (self->refills ? ORR_ERA_REFILLS : 0) |
                                  (self->is_unasked ? ORR_ERA_UNASKED : 0) |
                                  (self->has_proposed ? ORR_ERA_AGREES : 0) |
                                  (has_long_marks(self) ? MARKS_APART : 0)));
    orr_put_u32(&writer, (uint32_t)marks.size);
    orr_put_bytes(&writer, marks);
    if (node->lww.machine == NULL && orr_node_lww_must_begin(node)) {
        orr_put_id(&writer, &self->agreed.primary);
        orr_put_u64(&writer, self->agreed.epoch);
    } else if (self->changed_ms != 0) {
        orr_put_id(&writer, &ORR_ID_NONE);
        orr_put_u64(&writer, (uint64_t)self->changed_ms);
    }
    meta->size = writer.used;
}

/* The first release would serve the stored versions as values. It refuses a meta this long. */
void
orr_node_lww_meta(const OrrNode *node, OrrLogMeta *meta)
{
    memset(meta->bytes, 0, ORR_LOG_META_FIRST_MAX + 1);
    encode(node, meta);
    meta->size = MAX(meta->size, ORR_LOG_META_FIRST_MAX + 1);
}

void
orr_era_log(OrrNode *node)
{
    OrrLogMeta meta;

    if (node->data.log == NULL) {
        return; /* recovery repeats a change */
    }
    for (guint at = 0; next_piece(node->lww.inside, &at, &meta);) {
        orr_node_log_meta(node, &meta);
    }
    if (node->lww.machine != NULL && !node->lww.inside->started) {
        orr_node_lww_meta(node, &meta);
    } else {
        encode(node, &meta);
    }
    orr_node_log_meta(node, &meta);
}

void
orr_node_lww_log_receipt(OrrNode *node)
{
    OrrBytes receipt = orr_lww_take_receipt(node->lww.machine);

    if (receipt.size > 0) {
        OrrLogMeta meta;
        OrrWriter writer = {meta.bytes, 0};

        orr_put_u32(&writer, MAGIC_RECEIPT);
        orr_put_bytes(&writer, receipt);
        meta.size = writer.used;
        orr_node_log_meta(node, &meta);
    }
}

static void
on_era_synced(void *owner, OrrStatus status, uint64_t op, OrrNow now, OrrEffects *out)
{
    OrrLwwInside *self = ((OrrNode *)owner)->lww.inside;

    (void)status;
    (void)now;
    (void)out;
    if (self != NULL && self->sync_op == op) {
        self->sync_op = 0;
    }
}

void
orr_node_lww_sync(OrrNode *node, OrrEffects *out)
{
    uint64_t op = orr_node_sync_data(node, out);

    /* The bytes may be in a write that is under way, as they always are with `always`. */
    op = op != 0 ? op : MAX(node->data.log_file.op, node->data.log_file.sync_op);
    if (op != 0) {
        node->lww.inside->sync_op = op;
        (void)orr_gate_hold(node->gate, op, on_era_synced, node, op);
    }
}

/* New stamps leave only from the disk. Otherwise a restart would stamp the same writes again,
 * and they would win over their successors. With `always`, WAIT promises a second disk. */
void
orr_node_lww_follow_disk(OrrNode *node)
{
    OrrLwwInside *self = node->lww.inside;
    OrrLww *machine = node->lww.machine;
    uint64_t restamped = orr_lww_counters(machine)->restamped;
    bool lacks_log = node->data.disk_failed || node->data.log_file.restarting;

    if (!lacks_log && self->sync_op == 0 && node->data.log_file.op == 0 &&
        self->incarnation == orr_lww_incarnation(machine)) {
        self->restamps_stored = restamped;
    }
    orr_lww_hold_items(machine, lacks_log && restamped != self->restamps_stored);
    orr_lww_set_disk(machine, node->data.disk_failed,
                     node->config.settings.appendfsync == ORR_APPENDFSYNC_ALWAYS);
}

/* Without its era, a node would follow a mate that has missed the change to async. */
static void
log_async_era(OrrNode *node)
{
    if (node->lww.inside->era.number > 0 || node->lww.inside->was_blank ||
        orr_era_takes_part(node)) {
        orr_era_log(node);
    }
}

void
orr_node_lww_note_generation(OrrNode *node)
{
    if (node->lww.machine != NULL) {
        OrrLogMeta meta;

        /* Older files stay until these pieces are synced, at the end of the snapshot. */
        for (guint at = 0; next_piece(node->lww.inside, &at, &meta);) {
            orr_log_meta(node->data.log, &meta);
        }
        if (node->lww.inside->started) {
            orr_lww_store_marks(node->lww.machine); /* The receipts are in the older files. */
        }
    } else {
        log_async_era(node);
    }
    if (orr_conflict_log_list(node) != NULL) {
        orr_conflict_log_all(node);
    }
}

/* Converting */

/* A member that follows into lww unprepared may have values that are too large for it. */
static void
import(const OrrRecord *record, void *context)
{
    OrrNode *node = context;
    OrrRecord full = orr_prepare_with_expire_version(node->keyspace, record);

    if (orr_lww_import(node->lww.machine, &full) == ORR_FULL && node->life == ORR_LIFE_UP) {
        orr_replication_lose_write(node->replication, record, node->out);
    }
}

static void
forget_stream(OrrNode *node)
{
    orr_replication_reset(node->replication, &orr_node_self(node)->shard->id, node->keyspace);
    orr_node_promise_nothing(node);
}

/* A successor may have begun the era without the last writes of the primary that proposed it.
 * Only a node that took part knows that its longer log is of the same history. */
static uint64_t
import_end(const OrrNode *node)
{
    const OrrLwwInside *self = node->lww.inside;

    return orr_era_takes_part(node) && orr_era_data_epoch(node, &self->era) == self->era.epoch
               ? MAX(self->era.offset, node->context.offset)
               : self->era.offset;
}

/* Returns true if the data were prepared. Otherwise the machine fills the keyspace again when
 * it starts. */
static bool
to_lww(OrrNode *node)
{
    OrrKeyspaceCursor all = orr_keyspace_cursor(0, ORR_KEYSPACE_SLOTS - 1);
    OrrVersion version = orr_keyspace_version(node->keyspace);
    OrrLww *prepared = orr_prepare_take(node);
    OrrConflicts *kept = g_steal_pointer(&node->lww.inside->conflicts.kept);

    node->lww.machine = prepared != NULL ? prepared : orr_node_lww_new_machine(node);
    node->era.kind = &orr_era_lww;
    if (kept != NULL) {
        orr_conflicts_free(orr_lww_swap_conflicts(node->lww.machine, kept));
    }
    if (prepared == NULL) {
        if (!node->lww.inside->filling) {
            (void)orr_keyspace_iterate(node->keyspace, &all, SIZE_MAX, import, node);
        }
        orr_node_empty_keyspace(node);
        orr_lww_share_with(node->lww.machine, &node->keyspace);
    }
    if (!node->lww.inside->filling) {
        orr_lww_set_import_end(node->lww.machine, import_end(node), version);
    }
    node->lww.inside->has_proposed = false;
    forget_stream(node);
    return prepared != NULL;
}

/* The data stay, at offset `base` of no history. So a replica asks for a full copy. With 0 they
 * are incomplete, and are dropped. */
static void
to_async(OrrNode *node, uint64_t base)
{
    OrrLwwInside *self = node->lww.inside;
    OrrLineage lineage = {.offset = base};

    if (!self->started) {
        orr_node_lww_start(node, false);
    }
    /* The last writes merge just before the change, so nobody has read their conflicts yet. */
    self->conflicts.kept = orr_lww_swap_conflicts(node->lww.machine, orr_conflicts_new());
    orr_node_lww_free_machine(node, node->lww.machine);
    node->lww.machine = NULL;
    node->era.kind = &orr_era_stream;
    self->started = false;
    self->filling = self->refills = false;
    self->promised = self->is_unasked = false;
    self->doubts_era = false;
    g_byte_array_set_size(self->flushed, 0);
    g_byte_array_set_size(self->marks, 0);
    g_byte_array_set_size(self->needed, 0);
    node->data.version = orr_keyspace_version(node->keyspace);
    if (base == 0) {
        orr_node_empty_keyspace(node);
    }
    forget_stream(node);
    (void)orr_replication_restore(node->replication, &lineage);
}

uint64_t
orr_node_lww_offset(const OrrNode *node)
{
    return node->lww.inside->era.offset + 1; /* 0 would mean that the shard has no data */
}

static bool
is_any_slot(const void *context, uint16_t slot)
{
    (void)context;
    (void)slot;
    return true;
}

/* A primary that has taken no part in the change has served beside the members of lww: it lost
 * its disk, and was forced to, or knew none of them. Its writes lose against all of theirs.
 * It may have been replaced since, or have agreed to a change only after these writes. */
void
orr_era_list_stray_writes(OrrNode *node, const OrrEra *era, OrrEffects *out)
{
    const OrrLwwInside *self = node->lww.inside;
    bool has_led = node->context.data_epoch == node->role.last_led.epoch;
    bool has_later_writes = orr_era_has_later_writes(node, era);
    bool drops_later_data = self->filling && node->context.data_epoch > era->epoch;
    bool took_part = orr_era_takes_part(node) && !has_later_writes;

    if ((orr_node_is_primary(node) || drops_later_data || (has_led && has_later_writes)) &&
        !took_part) {
        orr_replication_lose_keys(node->replication, &(OrrSlotRange){0, ORR_KEYSPACE_SLOTS - 1},
                                  0, out);
        orr_replication_lose_deletes(node->replication, UINT64_MAX, is_any_slot, NULL, out);
        if (node->context.data_epoch >
            era->epoch) { /* A restart forgets deletes that found nothing. */
            orr_replication_lose_unknown(node->replication);
        }
    } else if (orr_node_is_primary(node) && orr_era_data_epoch(node, era) < era->epoch) {
        /* This node has yet to hear of its successor, which may be any of its replicas. */
        orr_replication_lose_after(node->replication, has_led ? node->role.last_led.copied : 0,
                                   true, out);
    } else if (self->filling) {
        orr_node_list_replaced_writes(node, out);
    }
}

/* A share with the count 0 is only a note. */
static bool
has_increments(const OrrVersioned *value)
{
    for (size_t i = 0; i < value->share_count; i++) {
        if (value->shares[i].count > 0) {
            return true;
        }
    }
    return false;
}

static void
list_item(void *context, const OrrLwwName *name, const OrrVersioned *value)
{
    OrrNode *node = context;
    bool is_delete = value->write.kind == ORR_WRITE_DELETE && !has_increments(value);
    OrrRecord record = {.kind = is_delete ? ORR_RECORD_DELETE : ORR_RECORD_STRING,
                        .wall_ms = MAX(value->write.stamp.wall_ms, value->expiry.stamp.wall_ms),
                        .key = name->key,
                        .field = name->field};

    if (node->lww.inside->is_drained && orr_node_is_foreign(node, name->slot)) {
        return;
    }
    for (size_t i = 0; i < value->share_count; i++) {
        record.wall_ms = MAX(record.wall_ms, value->shares[i].stamp.wall_ms);
    }
    if (name->is_field) {
        record.kind = is_delete ? ORR_RECORD_DELETE_FIELD : ORR_RECORD_HASH_FIELD;
    } else if (is_delete && value->expiry.stamp.wall_ms != 0) {
        record.kind = ORR_RECORD_EXPIRE;
    }
    orr_replication_lose_write(node->replication, &record, node->out);
}

/* The deletes that end a drain are no client's writes, and the moves have carried all before
 * them. A member that has quiesced has passed on its writes, though no heartbeat says so yet.
 */
static void
list_unshared(OrrNode *node)
{
    bool has_quiesced =
        node->leaving.has_passed_on &&
        node->now.mono_ns < MIN(node->leaving.quiesced_until, node->data.paused_until);

    if (has_quiesced) {
        return;
    }
    if (node->role.forgotten && node->leaving.has_listed_all) {
        return;
    }
    /* After a restart the node does not know what the others had. */
    if (node->role.forgotten &&
        (orr_copies_are_gone(node) || node->leaving.watches_copies_until == 0)) {
        orr_era_list_missing(node, NULL, NULL, node->out);
    } else {
        orr_lww_unshared_items(node->lww.machine, list_item, node);
        if (!node->lww.inside->is_drained && orr_lww_has_dropped_unshared(node->lww.machine)) {
            orr_replication_lose_dropped_deletes(node->replication, node->out);
        }
    }
}

void
orr_era_list_missing(OrrNode *node, const OrrId *member, const OrrMove *summary,
                     OrrEffects *out)
{
    const OrrLwwInside *self = node->lww.inside;
    bool is_comparable =
        member != NULL && summary->epoch != 0 && summary->epoch <= self->era.number;

    (void)out;
    if (!self->started) {
        return;
    }
    if (member == NULL || (!is_comparable && !node->leaving.has_summary)) {
        node->leaving.has_listed_all = true;
        orr_lww_all_items(node->lww.machine, list_item, node);
    } else if (is_comparable) {
        orr_lww_items_lost_by(node->lww.machine, member, summary->body, list_item, node);
    }
}

void
orr_era_list_unshared_writes(OrrNode *node)
{
    OrrLwwInside *self = node->lww.inside;

    self->is_drained &= orr_node_self(node)->shard->slot_count == 0;
    if (node->role.forgotten && !self->has_listed && self->started) {
        list_unshared(node);
    }
    /* A readmitted member may yet find its FORGET in the Raft log, and takes no writes before.
     */
    self->has_listed =
        (node->role.forgotten || (self->has_listed && self->was_forgotten)) && self->started;
}

void
orr_era_list_before_drop(OrrNode *node)
{
    if (!node->lww.inside->was_forgotten) {
        list_unshared(node);
    }
}

/* A member that has taken no part in the change was forgotten, or is restored from a backup.
 * Its data keep their old offset, so that they rank below every true copy, unless an operator
 * has promoted it. If the shard runs lww again, it must fetch them anew. */
static void
leave_lww(OrrNode *node, uint64_t old_offset)
{
    OrrLwwInside *self = node->lww.inside;
    uint64_t end = MAX(orr_node_lww_offset(node), orr_node_self(node)->shard->start_offset);
    bool lacks_data =
        (self->filling && !self->refills) || self->heard.number > self->era.number;
    bool was_elected_later =
        self->heard.number == self->era.number && end > orr_node_lww_offset(node);
    bool is_outdated = orr_node_is_primary(node) ? node->role.promoted_at == 0 &&
                                                       (!self->promised || was_elected_later)
                                                 : !self->promised;

    orr_conflict_log_new(node);
    to_async(node, lacks_data ? 0 : is_outdated ? old_offset : end + orr_node_is_primary(node));
    if (lacks_data ||
        is_outdated) { /* A primary now waits for its replicas, as after a start. */
        node->role.has_led = node->role.ready = false;
    }
    if (lacks_data) {
        orr_node_note_missing_files(node);
    } else if (is_outdated && orr_node_is_primary(node)) {
        orr_require_offset(orr_node_self(node)->shard,
                           MAX(end + 1, orr_required_offset(orr_node_self(node)->shard)));
    }
    self->changed_ms = node->context.cluster_ms;
    self->agreed.primary = ORR_ID_NONE;
}

void
orr_era_enter(OrrNode *node, const OrrEra *era)
{
    uint64_t old_offset = orr_node_lww_offset(node);

    node->lww.inside->era = *era;
    node->lww.inside->was_blank = node->lww.inside->begins_alone = false;
    if (orr_era_is_lww(era) && node->lww.machine == NULL) {
        bool prepared = to_lww(node);

        orr_era_log(node);
        orr_node_lww_start(node, prepared);
        return;
    }
    if (!orr_era_is_lww(era) && node->lww.machine != NULL) {
        leave_lww(node, old_offset);
    }
    orr_era_log(node);
    node->lww.inside->changed_ms = 0;
}

/* Recovery */

static void
recover_piece(OrrLwwInside *self, OrrReader *reader)
{
    uint32_t size = orr_take_u32(reader);
    uint32_t at = orr_take_u32(reader);

    if (at == 0) {
        g_byte_array_set_size(self->pieces, 0); /* a crash may have cut the last ones short */
    }
    if (reader->failed || at != self->pieces->len || at + reader->rest.size > size) {
        self->damaged = true;
        return;
    }
    g_byte_array_append(self->pieces, reader->rest.data, (guint)reader->rest.size);
    if (self->pieces->len == size) {
        orr_array_assign(self->marks, orr_array_bytes(self->pieces));
    }
}

void
orr_node_lww_recover(OrrNode *node, OrrBytes meta)
{
    OrrReader reader = {meta, false};
    uint32_t magic = orr_take_u32(&reader);
    OrrLwwInside *self;
    OrrEra era;
    OrrBytes marks;
    uint64_t base;
    uint8_t flags;

    if (magic == MAGIC_PIECE) {
        recover_piece(orr_node_lww_inside(node), &reader);
        return;
    }
    if (magic != MAGIC) {
        if (node->lww.machine != NULL && magic == MAGIC_RECEIPT) {
            node->lww.inside->damaged |= !orr_lww_load_receipt(node->lww.machine, reader.rest);
        } else if (node->lww.inside != NULL) {
            orr_conflict_log_recover(node, meta);
        }
        return;
    }
    self = orr_node_lww_inside(node);
    era.number = orr_take_u64(&reader);
    era.epoch = orr_take_u64(&reader);
    era.offset = orr_take_u64(&reader);
    base = orr_take_u64(&reader);
    flags = orr_take_u8(&reader);
    self->filling = (flags & ORR_ERA_FILLING) != 0 && orr_era_is_lww(&era);
    self->promised = (flags & ORR_ERA_QUIET) != 0 && orr_era_is_lww(&era);
    self->is_unasked = (flags & ORR_ERA_UNASKED) != 0 && self->promised;
    self->refills = (flags & ORR_ERA_REFILLS) != 0 && self->filling;
    self->was_blank = (flags & ORR_ERA_WAS_BLANK) != 0;
    self->doubts_era = (flags & ORR_ERA_IN_DOUBT) != 0 && orr_era_is_lww(&era);
    self->has_proposed = (flags & ORR_ERA_AGREES) != 0;
    marks.size = orr_take_u32(&reader);
    marks.data = orr_take(&reader, marks.size);
    if (reader.failed) {
        self->damaged = true;
        return;
    }
    self->era = era;
    self->agreed.primary = orr_take_id(&reader); /* none if the meta ends here */
    self->agreed.epoch = orr_take_u64(&reader);
    bool has_time = orr_id_is_none(&self->agreed.primary);

    if (orr_era_is_lww(&era) && node->lww.machine == NULL) {
        (void)to_lww(node);
        orr_log_loader_redirect(node->data.loader, orr_lww_store(node->lww.machine),
                                orr_lww_set_slot);
    } else if (!orr_era_is_lww(&era) && node->lww.machine != NULL) {
        self->changed_ms = has_time ? (int64_t)MIN(self->agreed.epoch, INT64_MAX) : 0;
        to_async(node, base);
        self->changed_ms = 0;
        self->has_replayed_change = true;
        orr_log_loader_redirect(node->data.loader, node->keyspace, NULL);
    }
    if ((flags & MARKS_APART) == 0) {
        orr_array_assign(self->marks, marks);
    }
}

bool
orr_node_lww_loaded(OrrNode *node)
{
    if (node->lww.machine != NULL) {
        orr_node_lww_start(node, false);
    } else {
        if (orr_log_generation(node->data.log) == 1) {
            node->lww.inside->was_blank = true;
        }
        log_async_era(node);
    }
    /* Each conversion gives the keys other versions, so earlier copies of them differ. */
    if (node->lww.machine == NULL && node->lww.inside->has_replayed_change) {
        orr_replication_renew_copies(node->replication);
        node->data.save.due = true;
    }
    return !node->lww.inside->damaged;
}
