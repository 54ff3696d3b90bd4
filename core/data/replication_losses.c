#include "data/replication_state.h"

#include "base/like.h"
#include "data/log_node.h"
#include "wire/bytes.h"

#include <orrery/slots.h>

#include <glib.h>

#define SCAN_BUDGET 64u
#define DELETES_SHARE 8u /* the copy of the deletes takes at most this part of the backlog */

#define SAVED_DELETES_MAX (1u << 20) /* bytes in a snapshot */

typedef struct Listing {
    OrrReplication *self;
    OrrEffects *out;
    OrrVersion after;       /* the scan lists versions beyond this, */
    GHashTable *in_backlog; /* unless they are in this set of name_of(); or NULL */
    OrrSlotRange slots;
    OrrSlotTest is_lost; /* for deletes */
    const void *context;
    const OrrKeyspace *old; /* The full copy has replaced this keyspace; or NULL. */
    uint64_t count;
} Listing;

static void
note_gap(OrrReplication *self, OrrVersion from)
{
    self->ledger_gap = self->ledger_gap == 0 ? from : MIN(self->ledger_gap, from);
}

/* The write is still counted, and the trace names it. */
static void
note_full(OrrReplication *self, OrrVersion version, OrrEffects *out)
{
    if (orr_ledger_total(self->ledger) == orr_ledger_count(self->ledger) + 1) {
        orr_sync_trace(
            self, ORR_TRACE_NOTE, &ORR_ID_NONE, 0, 0,
            "has an incomplete ledger: it is full, and only the log names further writes", out);
    }
    note_gap(self, version);
}

void
orr_replication_lose_unknown(OrrReplication *self)
{
    note_gap(self, 1);
}

OrrVersion
orr_replication_ledger_gap(const OrrReplication *self)
{
    return self->ledger_gap;
}

static void
note_lost_flush(OrrReplication *self, const OrrRecord *record)
{
    OrrSlotRange range = {orr_load_u16(record->value.data),
                          orr_load_u16(record->value.data + 2)};

    if (self->may_have_revived) {
        range.first = MIN(range.first, self->revived_slots.first);
        range.last = MAX(range.last, self->revived_slots.last);
    }
    self->revived_slots = range;
    self->may_have_revived = true;
}

static void
list(Listing *listing, const OrrRecord *record)
{
    OrrReplication *self = listing->self;
    OrrTrace trace = orr_trace(ORR_TRACE_WRITE_DROPPED);
    OrrLoss loss = {.kind = record->kind,
                    .version = record->version,
                    .wall_ms = record->wall_ms,
                    .key = record->key,
                    .field = record->field};

    if (record->kind == ORR_RECORD_FLUSH) {
        note_lost_flush(self, record);
    }
    if (orr_ledger_add(self->ledger, &loss) != ORR_OK) {
        note_full(self, record->version, listing->out);
    }
    trace.node = self->config.self;
    trace.shard = self->config.shard;
    trace.epoch = record->version;
    trace.value = (uint64_t)record->wall_ms;
    orr_trace_set_text(&trace, record->key);
    orr_effects_trace(listing->out, &trace);
    listing->count++;
}

/* Keys from another shard keep their versions. So versions are neither unique nor in the order
 * of the backlog. */
static uint64_t
name_of(const OrrRecord *record)
{
    return orr_sync_digest_of(record->key) ^ record->version;
}

static void
note_in_backlog(Listing *listing, const OrrRecord *record)
{
    uint64_t name = name_of(record);

    g_hash_table_add(listing->in_backlog, g_memdup2(&name, sizeof name));
}

static void
scan_record(const OrrRecord *record, void *context)
{
    Listing *listing = context;

    if (record->version > listing->after &&
        (listing->in_backlog == NULL ||
         !g_hash_table_contains(listing->in_backlog, &(uint64_t){name_of(record)}))) {
        list(listing, record);
    }
}

/* The backlog no longer reaches back to the branch: the keyspace still has the last version of
 * each key. */
static void
list_from_keyspace(Listing *listing)
{
    OrrKeyspaceCursor cursor = orr_keyspace_cursor(listing->slots.first, listing->slots.last);
    OrrKeyspace *keyspace = listing->self->config.keyspace;

    while (orr_keyspace_iterate(keyspace, &cursor, SCAN_BUDGET, scan_record, listing) > 0) {
    }
}

static void
keep_encoded(OrrReplication *self, OrrBytes encoded)
{
    self->deletes.limit = MAX(self->deletes.limit, self->backlog.limit / DELETES_SHARE);
    orr_backlog_append(&self->deletes, encoded);
}

static void
keep_delete(OrrReplication *self, const OrrRecord *record)
{
    g_autofree uint8_t *copy = g_malloc(orr_record_size(record));

    keep_encoded(self, orr_bytes(copy, orr_record_encode(record, copy)));
}

void
orr_losses_keep_deletes(OrrReplication *self, OrrBytes encoded)
{
    OrrRecord record;

    if (orr_backlog_record_kind(encoded) != ORR_RECORD_GROUP) {
        keep_encoded(self, encoded);
        return;
    }
    while (orr_record_next(&encoded, &record) == ORR_OK) {
        if (orr_sync_is_delete(record.kind)) {
            keep_delete(self, &record);
        }
    }
}

void
orr_replication_note_missed_delete(OrrReplication *self, const OrrRecord *record)
{
    if (self->role == ORR_REPLICATION_LEADING && self->took_over_blindly &&
        !orr_id_is_none(&self->replaced)) {
        keep_delete(self, record);
    }
}

void
orr_replication_save_deletes(OrrReplication *self, OrrLog *log)
{
    for (uint64_t at = self->deletes.start; at < self->deletes.end;) {
        OrrBytes record = orr_backlog_read(&self->deletes, at, 1);

        g_assert(record.size > 0);
        if (self->deletes.end - at <= SAVED_DELETES_MAX) {
            orr_log_add_trailer(log, record);
        }
        at += record.size;
    }
}

void
orr_replication_restore_deletes(OrrReplication *self, OrrBytes trailer)
{
    size_t size;

    while ((size = orr_backlog_record_size(trailer)) > 0) {
        orr_losses_keep_deletes(self, orr_bytes(trailer.data, size));
        trailer = orr_bytes(trailer.data + size, trailer.size - size);
    }
}

/* True if the record deletes a key or field of a slot for which `is_lost` holds. */
static bool
deletes_in_lost_slot(const Listing *listing, const OrrRecord *record)
{
    OrrRecord placed = *record;

    if (!orr_sync_is_delete(record->kind) || record->kind == ORR_RECORD_FLUSH) {
        return false;
    }
    orr_record_set_slot(&placed, listing->self->config.settings.hash_slot_by);
    return listing->is_lost(listing->context, placed.slot);
}

static void
list_older_delete(Listing *listing, const OrrRecord *record)
{
    if (listing->is_lost == NULL || deletes_in_lost_slot(listing, record)) {
        scan_record(record, listing);
    }
}

static void
walk(Listing *listing, OrrBacklog *backlog, uint64_t from, uint64_t to,
     void (*visit)(Listing *listing, const OrrRecord *record))
{
    while (from < to) {
        OrrBytes bytes = orr_backlog_read(backlog, from, 1); /* a record, or a whole group */
        size_t size = bytes.size;
        OrrRecord record;

        while (orr_record_next(&bytes, &record) == ORR_OK) {
            if (record.kind != ORR_RECORD_PIECE) { /* the record that names its value counts */
                visit(listing, &record);
            }
        }
        if (size == 0 || bytes.size > 0) {
            break;
        }
        from += size;
    }
}

/* Lists the deletes that have left the backlog, and sets `in_backlog`. */
static void
list_older_deletes(Listing *listing)
{
    OrrReplication *self = listing->self;

    listing->in_backlog = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    walk(listing, &self->backlog, self->backlog.start, self->backlog.end, note_in_backlog);
    walk(listing, &self->deletes, self->deletes.start, self->deletes.end, list_older_delete);
}

static void
list_beyond_backlog(Listing *listing)
{
    list_older_deletes(listing);
    list_from_keyspace(listing);
    g_hash_table_unref(listing->in_backlog);
}

static bool
is_settled(const OrrReplication *self)
{
    return self->settled_history == orr_lineage_newest(&self->lineage)->id &&
           self->settled_offset == self->lineage.offset;
}

/* Where the part begins that is listed already: a second primary may have even less. */
static uint64_t
settled_from(const OrrReplication *self)
{
    return is_settled(self) ? self->settled_branch : self->lineage.offset;
}

static void
close_ledger(const Listing *listing, bool cut_short)
{
    OrrReplication *self = listing->self;
    OrrTrace trace = orr_trace(ORR_TRACE_LEDGER_CLOSED);

    trace.node = self->config.self;
    trace.other = self->primary;
    trace.shard = self->config.shard;
    trace.epoch = self->epoch;
    trace.count = listing->count;
    trace.value = cut_short;
    orr_effects_trace(listing->out, &trace);
    if (cut_short) {
        char text[80];

        note_gap(self, listing->after + 1);
        g_snprintf(text, sizeof text,
                   "has an incomplete ledger from version %" G_GUINT64_FORMAT " on",
                   listing->after + 1);
        orr_sync_trace(self, ORR_TRACE_NOTE, &ORR_ID_NONE, 0, 0, text, listing->out);
    }
}

void
orr_replication_lose_dropped_deletes(OrrReplication *self, OrrEffects *out)
{
    orr_sync_trace(self, ORR_TRACE_NOTE, &ORR_ID_NONE, 0, 0,
                   "cannot list deletes that its shard has missed: those keys may exist again",
                   out);
    close_ledger(&(Listing){.self = self, .out = out, .count = orr_ledger_count(self->ledger)},
                 true);
}

/* The new primary may have missed writes under lww, which no backlog has. So this node compares
 * its keys with the full copy. Lost deletes are among the keys that the new primary had before
 * it took over. */
static void
note_lost_era(OrrReplication *self, const OrrLineage *theirs)
{
    uint64_t epoch = orr_lineage_newest(&self->lineage)->epoch;

    for (size_t i = 0; i < theirs->count; i++) {
        if (theirs->histories[i].epoch > epoch) {
            self->settled_version = theirs->histories[i].start_version;
            self->revived_slots = (OrrSlotRange){0, ORR_SLOT_COUNT - 1};
            self->may_have_revived = self->has_lost_era = true;
            return;
        }
    }
}

/* The new primary has made its own change from lww, and remembers all its histories since. */
static bool
has_left_lww_apart(const OrrReplication *self, const OrrLineage *theirs)
{
    return theirs->count < G_N_ELEMENTS(theirs->histories) &&
           theirs->histories[0].epoch > orr_lineage_newest(&self->lineage)->epoch;
}

void
orr_losses_settle(OrrReplication *self, const OrrLineage *theirs, OrrEffects *out)
{
    OrrBranch branch = orr_lineage_compare(&self->lineage, theirs);
    uint64_t from = MAX(branch.offset, self->backlog.start);
    bool beyond_memory =
        branch.kinship == ORR_KINSHIP_UNRELATED && theirs->histories[0].start_offset > 0;
    bool cut_short = self->backlog.start > branch.offset;
    Listing listing = {
        .self = self, .out = out, .after = branch.version, .slots = {0, ORR_SLOT_COUNT - 1}};

    if (branch.kinship != ORR_KINSHIP_DIVERGED && branch.kinship != ORR_KINSHIP_UNRELATED) {
        return;
    }

    uint64_t to = settled_from(self);
    /* This history began with data, as after lww. The new primary may lack some of those. */
    bool began_with_data = branch.kinship == ORR_KINSHIP_UNRELATED && branch.offset > 0;

    if (branch.offset >= to && (!began_with_data || is_settled(self))) {
        return;
    }
    self->settled_history = orr_lineage_newest(&self->lineage)->id;
    self->settled_offset = self->lineage.offset;
    self->settled_branch = branch.offset;
    self->settled_version = branch.version;
    if (ORR_NAIVE(&self->config.settings, LEDGER_SILENT)) {
        return;
    }
    if (began_with_data && (!beyond_memory || has_left_lww_apart(self, theirs))) {
        note_lost_era(self, theirs);
    }
    if (cut_short) {
        list_beyond_backlog(&listing);
    }
    walk(&listing, &self->backlog, from, to, list);
    if (began_with_data) {
        listing.after = 0;
        cut_short = true;
    }
    /* so many promotions ago that nobody knows where they parted: some may not be lost */
    close_ledger(&listing, cut_short || beyond_memory);
}

static bool
is_owned_value(const Listing *listing, const OrrRecord *record)
{
    return (record->kind == ORR_RECORD_HASH_FIELD || record->kind == ORR_RECORD_STRING) &&
           listing->is_lost(listing->context, record->slot);
}

/* Looks for the key or field that the record names. */
static bool
find_value(const OrrKeyspace *keyspace, const OrrRecord *record, OrrValue *value)
{
    return (record->kind == ORR_RECORD_HASH_FIELD
                ? orr_keyspace_get_field(keyspace, record->slot, record->key, record->field,
                                         ORR_ANY_TIME, value)
                : orr_keyspace_get(keyspace, record->slot, record->key, ORR_ANY_TIME, value)) ==
           ORR_OK;
}

/* A record of the copy is listed as a lost delete if it is from before the branch, and this
 * node no longer has its key or field. */
static void
list_if_revived(const OrrRecord *record, void *context)
{
    Listing *listing = context;
    bool is_field = record->kind == ORR_RECORD_HASH_FIELD;
    OrrValue value;

    if (record->version <= listing->after && is_owned_value(listing, record) &&
        !find_value(listing->old, record, &value)) {
        list(listing,
             &(OrrRecord){.kind = is_field ? ORR_RECORD_DELETE_FIELD : ORR_RECORD_DELETE,
                          .version = listing->after + 1,
                          .key = record->key,
                          .field = record->field});
    }
}

/* A record of this node is listed if the copy lacks it, or has another value or expiry. */
static void
list_if_replaced(const OrrRecord *record, void *context)
{
    Listing *listing = context;
    OrrValue mine = {0};
    OrrValue theirs = {0};

    if (is_owned_value(listing, record) && find_value(listing->old, record, &mine) &&
        (!find_value(listing->self->config.keyspace, record, &theirs) ||
         mine.type != theirs.type || !orr_bytes_equal(mine.value, theirs.value) ||
         mine.expire_ms != theirs.expire_ms ||
         mine.field_expire_ms != theirs.field_expire_ms)) {
        list(listing, record);
    }
}

void
orr_replication_list_differences(OrrReplication *self, const OrrKeyspace *old,
                                 OrrSlotTest is_owned, const void *context, OrrEffects *out)
{
    Listing listing = {.self = self,
                       .out = out,
                       .after = self->settled_version,
                       .is_lost = is_owned,
                       .context = context,
                       .old = old};
    OrrKeyspaceCursor cursor =
        orr_keyspace_cursor(self->revived_slots.first, self->revived_slots.last);

    while (self->may_have_revived &&
           orr_keyspace_iterate(self->config.keyspace, &cursor, SCAN_BUDGET, list_if_revived,
                                &listing) > 0) {
    }
    cursor = orr_keyspace_cursor(0, ORR_SLOT_COUNT - 1);
    while (self->has_lost_era &&
           orr_keyspace_iterate(old, &cursor, SCAN_BUDGET, list_if_replaced, &listing) > 0) {
    }
    self->may_have_revived = self->has_lost_era = false;
    if (listing.count > 0) {
        close_ledger(&listing, true); /* One line stands for all writes to its key. */
    }
}

void
orr_replication_lose_keys(OrrReplication *self, const OrrSlotRange *range, OrrVersion after,
                          OrrEffects *out)
{
    Listing listing = {.self = self, .out = out, .after = after, .slots = *range};

    if (ORR_NAIVE(&self->config.settings, LEDGER_SILENT)) {
        return;
    }
    list_from_keyspace(&listing);
    if (listing.count > 0) {
        close_ledger(&listing, true); /* the new owner may have some of them */
    }
    if (after > 0 &&
        orr_keyspace_next_slot(self->config.keyspace, range->first) <= range->last) {
        note_gap(self, 1); /* older keys are not listed */
    }
}

/* All writes after the offset have a greater version. */
static OrrVersion
version_before(const OrrLineage *lineage, uint64_t offset)
{
    OrrVersion version = 0;

    for (size_t i = 0; i < lineage->count && lineage->histories[i].start_offset <= offset;
         i++) {
        version = lineage->histories[i].start_version;
    }
    return version;
}

void
orr_replication_lose_after(OrrReplication *self, uint64_t offset, bool scans, OrrEffects *out)
{
    Listing listing = {.self = self, .out = out, .slots = {0, ORR_SLOT_COUNT - 1}};
    uint64_t to = self->lineage.count > 0 ? settled_from(self) : self->lineage.offset;

    if (offset < to && !ORR_NAIVE(&self->config.settings, LEDGER_SILENT)) {
        if (scans && offset < self->backlog.start) {
            listing.after = version_before(&self->lineage, offset);
            list_beyond_backlog(&listing);
        }
        walk(&listing, &self->backlog, MAX(offset, self->backlog.start), to, list);
        close_ledger(&listing, offset < self->backlog.start);
    }
}

void
orr_replication_lose_write(OrrReplication *self, const OrrRecord *record, OrrEffects *out)
{
    list(&(Listing){.self = self, .out = out}, record);
}

void
orr_replication_lose_slots(OrrReplication *self, const OrrSlotRange *range, OrrEffects *out)
{
    const OrrHistory *history = orr_lineage_newest(&self->lineage);

    if (history != NULL) {
        orr_replication_lose_keys(self, range, history->start_version, out);
    }
}

static void
list_delete(Listing *listing, const OrrRecord *record)
{
    if (deletes_in_lost_slot(listing, record)) {
        list(listing, record);
    }
}

void
orr_replication_lose_deletes(OrrReplication *self, uint64_t epoch, OrrSlotTest is_lost,
                             const void *context, OrrEffects *out)
{
    Listing listing = {.self = self, .out = out, .is_lost = is_lost, .context = context};
    const OrrHistory *histories = self->lineage.histories;
    size_t count = self->lineage.count;
    uint64_t to = self->lineage.offset;

    while (count > 0 && histories[count - 1].epoch >= epoch) {
        count--;
        to = MIN(to, histories[count].start_offset);
    }
    if (count == 0 || ORR_NAIVE(&self->config.settings, LEDGER_SILENT)) {
        return;
    }
    list_older_deletes(&listing);
    g_hash_table_unref(listing.in_backlog);
    walk(&listing, &self->backlog, self->backlog.start, to, list_delete);
    if (listing.count > 0) {
        close_ledger(&listing, true); /* the new owner may have some of them */
    }
}
