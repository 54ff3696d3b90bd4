/* prepare.c - converting the data to lww in small steps, while the shard still runs async.
 *
 * A cursor imports the keyspace into a machine that has not started. Each write leaves its name
 * in a list; at the end of the step, the present value of that name is imported again. Nothing
 * of this is logged: recovery converts the same data to the same items.
 */
#include "base/batch.h"
#include "data/keyspace_trim.h"
#include "node/lww/inside.h"

#define AT_ONCE 1000u /* records */
#define PAUSE ORR_NS_PER_MS

/* A write that the copy does not have yet. In the list, key and field follow. */
typedef struct Written {
    OrrRecordKind kind;
    uint32_t slot;
    size_t key_size;
    size_t field_size;
} Written;

struct OrrLwwCopy {
    OrrLww *machine;
    OrrKeyspace *source;
    uint64_t shard; /* the machine's secret depends on it */
    OrrKeyspaceCursor cursor;
    OrrTime step_at;
    bool flushed;
    GByteArray *written;
    /* Not empty: the name of a value that is too large. There is no machine until it fits. */
    GByteArray *too_large;
};

/* Names */

static void
put_name(GByteArray *list, const OrrRecord *record)
{
    Written head = {record->kind, record->slot, record->key.size, record->field.size};

    g_byte_array_append(list, (const uint8_t *)&head, sizeof head);
    g_byte_array_append(list, record->key.data, (guint)record->key.size);
    g_byte_array_append(list, record->field.data, (guint)record->field.size);
}

static OrrRecord
take_name(const GByteArray *list, size_t *at)
{
    const uint8_t *key = list->data + *at + sizeof(Written);
    Written head;

    memcpy(&head, list->data + *at, sizeof head);
    *at += sizeof head + head.key_size + head.field_size;
    return (OrrRecord){.kind = head.kind,
                       .slot = (uint16_t)head.slot,
                       .key = {key, head.key_size},
                       .field = {key + head.key_size, head.field_size}};
}

static bool
is_of_field(const OrrRecord *record)
{
    return record->kind == ORR_RECORD_HASH_FIELD || record->kind == ORR_RECORD_DELETE_FIELD ||
           record->kind == ORR_RECORD_EXPIRE_FIELD;
}

/* Lookups do not see the keys of a slot that is arriving, but the copy needs them. Returns
 * whether the slot was hidden; the caller restores that. */
static bool
show_slot(const OrrLwwCopy *self, uint16_t slot)
{
    bool hidden = orr_keyspace_is_hidden(self->source, slot);

    orr_keyspace_hide_slot(self->source, slot, false);
    return hidden;
}

/* Returns the record for the present state of a key or a field, and the EXPIRE of a whole hash.
 * The record of a field also has the expiry of its hash, with that expiry's version. */
static OrrRecord
look_up(const OrrLwwCopy *self, const OrrRecord *name)
{
    OrrRecord record = {.kind = ORR_RECORD_DELETE, .slot = name->slot, .key = name->key};
    OrrValue value;

    if (orr_keyspace_get(self->source, name->slot, name->key, ORR_ANY_TIME, &value) != ORR_OK) {
        return record;
    }
    record.kind = value.type == ORR_KEY_STRING ? ORR_RECORD_STRING : ORR_RECORD_EXPIRE;
    record.expire_ms = value.expire_ms;
    record.version = value.version;
    if (value.type == ORR_KEY_HASH && is_of_field(name)) {
        bool found = orr_keyspace_get_field(self->source, name->slot, name->key, name->field,
                                            ORR_ANY_TIME, &value) == ORR_OK;

        record.kind = found ? ORR_RECORD_HASH_FIELD : ORR_RECORD_DELETE_FIELD;
        record.field = name->field;
        record.expire_version = record.version;
        record.field_expire_ms = found ? value.field_expire_ms : ORR_EXPIRE_NEVER;
    }
    if (record.kind == ORR_RECORD_STRING || record.kind == ORR_RECORD_HASH_FIELD) {
        record.version = value.version;
        record.value = value.value;
    }
    return record;
}

/* Importing */

static void
import(const OrrRecord *record, void *context)
{
    OrrLwwCopy *self = context;

    if (orr_lww_import(self->machine, record) == ORR_FULL && self->too_large->len == 0) {
        put_name(self->too_large, record);
    }
}

OrrRecord
orr_prepare_with_expire_version(const OrrKeyspace *keyspace, const OrrRecord *record)
{
    OrrRecord full = *record;
    OrrValue hash;

    if (record->kind == ORR_RECORD_HASH_FIELD && record->expire_ms != ORR_EXPIRE_NEVER &&
        orr_keyspace_get(keyspace, record->slot, record->key, ORR_ANY_TIME, &hash) == ORR_OK) {
        full.expire_version = hash.version;
    }
    return full;
}

static void
import_from_cursor(const OrrRecord *record, void *copy)
{
    OrrRecord full = orr_prepare_with_expire_version(((OrrLwwCopy *)copy)->source, record);

    import(&full, copy);
}

typedef struct Hash {
    OrrLwwCopy *copy;
    OrrRecord name;
} Hash;

static bool
import_field(const OrrValue *field, void *context)
{
    Hash *hash = context;
    OrrRecord record;

    hash->name.kind = ORR_RECORD_HASH_FIELD;
    hash->name.field = field->key;
    record = look_up(hash->copy, &hash->name);
    import(&record, hash->copy);
    return true;
}

static void
import_again(OrrLwwCopy *self, const OrrRecord *name)
{
    OrrRecord record = look_up(self, name);
    uint64_t cursor = 0;

    if (record.kind != ORR_RECORD_EXPIRE || name->kind == ORR_RECORD_EXPIRE) {
        import(&record, self);
        return;
    }
    record.kind = ORR_RECORD_DELETE; /* the key was replaced, and is a new hash now */
    import(&record, self);
    do {
        cursor = orr_keyspace_scan_fields(self->source, name->slot, name->key, cursor, AT_ONCE,
                                          import_field, &(Hash){self, record});
    } while (cursor != 0);
}

static void
import_written(OrrLwwCopy *self)
{
    for (size_t at = 0; at < self->written->len;) {
        OrrRecord name = take_name(self->written, &at);
        bool hidden = show_slot(self, name.slot);

        import_again(self, &name);
        orr_keyspace_hide_slot(self->source, name.slot, hidden);
    }
    g_byte_array_set_size(self->written, 0);
}

static void
note_write(OrrNode *node, const OrrRecord *record)
{
    OrrLwwCopy *self = node->lww.inside->copy;

    if (self->machine == NULL || record->kind == ORR_RECORD_PIECE) {
        return;
    }
    if (record->kind == ORR_RECORD_FLUSH) {
        self->flushed = true;
    } else {
        put_name(self->written, record);
    }
}

static void
note_replicated(OrrNode *node, const OrrRecord *record)
{
    OrrRecord placed = *record;

    orr_record_set_slot(&placed, node->config.settings.hash_slot_by);
    note_write(node, &placed);
}

static const OrrListener LISTENER = {.on_write = note_write, .on_replicated = note_replicated};

/* Life */

static OrrLwwCopy *
copy_new(OrrNode *node)
{
    OrrLwwCopy *self = g_new0(OrrLwwCopy, 1);

    self->machine = orr_node_lww_new_machine(node);
    orr_lww_share_with(self->machine, &node->keyspace);
    self->source = node->keyspace;
    self->shard = orr_node_lww_shard(node);
    self->cursor = orr_keyspace_cursor(0, ORR_KEYSPACE_SLOTS - 1);
    self->written = g_byte_array_new();
    self->too_large = g_byte_array_new();
    return self;
}

void
orr_prepare_drop(OrrNode *node)
{
    OrrLwwCopy *self = g_steal_pointer(&node->lww.inside->copy);

    orr_listeners_set(&node->listeners, &LISTENER, false);
    if (self != NULL) {
        orr_node_lww_free_machine(node, self->machine);
        g_byte_array_unref(self->written);
        g_byte_array_unref(self->too_large);
        g_free(self);
    }
}

static bool
must_begin_again(const OrrNode *node, const OrrLwwCopy *self)
{
    OrrRecord record;
    bool hidden;

    if (self->flushed || self->source != node->keyspace ||
        self->shard != orr_node_lww_shard(node)) {
        return true;
    }
    if (self->machine != NULL) {
        return false;
    }
    record = take_name(self->too_large, &(size_t){0});
    hidden = show_slot(self, record.slot);
    record = look_up(self, &record);
    orr_keyspace_hide_slot(self->source, record.slot, hidden);
    return record.kind == ORR_RECORD_DELETE || orr_node_lww_fits(&record);
}

/* Both forms of the data share one arena. The copy pauses when clients would get OOM, unless
 * the shard may have changed already. */
static bool
lacks_room(const OrrNode *node)
{
    return orr_keyspace_is_nearly_full(node->keyspace) && !orr_node_lww_must_begin(node);
}

void
orr_prepare_step(OrrNode *node)
{
    /* A node that forgot its failed copy would be bound to the change again. */
    bool needed = node->lww.machine == NULL &&
                  (orr_node_wants_lww(node) || orr_node_lww_must_begin(node) ||
                   (orr_prepare_has_failed(node) && orr_era_is_pending(node)));
    OrrLwwCopy *self = node->lww.inside->copy;

    if (self != NULL && (!needed || must_begin_again(node, self))) {
        orr_prepare_drop(node);
        self = NULL;
    }
    if (self == NULL && needed) {
        self = node->lww.inside->copy = copy_new(node);
        orr_listeners_set(&node->listeners, &LISTENER, true);
    }
    if (self == NULL || self->machine == NULL) {
        return;
    }
    import_written(self);
    if (node->now.mono_ns >= orr_prepare_deadline(node)) {
        (void)orr_keyspace_iterate(self->source, &self->cursor,
                                   orr_batch_size(node->config.settings.piece_size,
                                                  orr_keyspace_used(node->keyspace), AT_ONCE),
                                   import_from_cursor, self);
        self->step_at = node->now.mono_ns + PAUSE;
    }
    if (self->too_large->len > 0) {
        orr_node_lww_free_machine(node, self->machine);
        self->machine = NULL;
    }
}

OrrTime
orr_prepare_deadline(const OrrNode *node)
{
    const OrrLwwCopy *self = node->lww.inside->copy;

    return self != NULL && self->machine != NULL && !self->cursor.done && !lacks_room(node)
               ? self->step_at
               : ORR_NEVER;
}

bool
orr_prepare_has_failed(const OrrNode *node)
{
    return node->lww.inside->copy != NULL && node->lww.inside->copy->machine == NULL;
}

const char *
orr_prepare_obstacle(const OrrNode *node)
{
    const OrrLwwCopy *self = node->lww.inside->copy;

    if (orr_prepare_has_failed(node)) {
        return "a value is too large";
    }
    if (self == NULL || self->cursor.done) {
        return NULL;
    }
    return lacks_room(node) ? "the data do not fit into 16 GiB in both forms"
                            : ORR_ERA_STILL_CONVERTS;
}

OrrLww *
orr_prepare_take(OrrNode *node)
{
    OrrLwwCopy *self = node->lww.inside->copy;
    OrrLww *machine = NULL;

    if (self != NULL && self->cursor.done && !node->lww.inside->filling) {
        g_assert(self->written->len == 0);
        machine = g_steal_pointer(&self->machine);
    }
    orr_prepare_drop(node);
    return machine;
}
