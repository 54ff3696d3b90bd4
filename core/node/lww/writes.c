/* writes.c - from the records of commands to operations of the machine. */
#include "base/xxh3.h"
#include "node/lww/client_lww.h"
#include "node/lww/inside.h"

bool
orr_node_lww_fits(const OrrRecord *record)
{
    return record->key.size <= ORR_LWW_KEY_SIZE_MAX &&
           record->key.size + record->field.size + record->offset + record->value.size <=
               ORR_LWW_VALUE_SIZE_MAX;
}

bool
orr_node_lww_has_failed(const OrrNode *node)
{
    return node->lww.inside->failure != NULL;
}

const char *
orr_node_lww_take_failure(OrrNode *node)
{
    const char *failure = node->lww.inside->failure;

    node->lww.inside->failure = NULL;
    return failure;
}

static void
note_status(OrrNode *node, OrrStatus status)
{
    if (status != ORR_OK) {
        node->lww.inside->failure =
            status == ORR_FULL
                ? ORR_ERROR_LWW_TOO_LARGE
                : "ERR with replication lww the key or its expiry is out of range";
    }
}

static bool
is_over(const OrrNode *node, int64_t expire_ms)
{
    return expire_ms != ORR_EXPIRE_NEVER && expire_ms <= node->context.cluster_ms;
}

/* Each member lets a key expire by itself. A delete with a new stamp would win over a write
 * that another member has made meanwhile. */
static bool
only_expires(const OrrNode *node, const OrrRecord *record)
{
    OrrValue value;

    if (record->kind == ORR_RECORD_DELETE) {
        return orr_keyspace_get(node->keyspace, record->slot, record->key, ORR_ANY_TIME,
                                &value) == ORR_OK &&
               is_over(node, value.expire_ms);
    }
    return record->kind == ORR_RECORD_DELETE_FIELD &&
           orr_keyspace_get_field(node->keyspace, record->slot, record->key, record->field,
                                  ORR_ANY_TIME, &value) == ORR_OK &&
           is_over(node, value.field_expire_ms);
}

static OrrBytes
copy_to(uint8_t *to, OrrBytes bytes)
{
    if (bytes.size > 0) {
        memcpy(to, bytes.data, bytes.size);
    }
    return orr_bytes(to, bytes.size);
}

/* Copies the bytes of a record, which may belong to the keyspace. An OVERWRITE becomes a write
 * of the whole string. */
static OrrRecord
detach(OrrNode *node, const OrrRecord *record)
{
    GByteArray *scratch = node->lww.inside->scratch;
    size_t names = record->key.size + record->field.size;
    OrrValue old = {.expire_ms = ORR_EXPIRE_NEVER};
    OrrRecord copy = *record;
    uint8_t *value;

    if (record->kind == ORR_RECORD_OVERWRITE) {
        if (!record->fresh) {
            (void)orr_keyspace_get(node->keyspace, record->slot, record->key, ORR_ANY_TIME,
                                   &old);
        }
        copy = (OrrRecord){
            .kind = ORR_RECORD_STRING, .slot = record->slot, .expire_ms = old.expire_ms};
    }
    copy.value.size = MAX(old.value.size, record->offset + record->value.size);
    g_byte_array_set_size(scratch, (guint)(names + copy.value.size));
    value = scratch->data + names;
    memset(value, 0, record->offset);
    (void)copy_to(value, old.value);
    (void)copy_to(value + record->offset, record->value);
    copy.key = copy_to(scratch->data, record->key);
    copy.field = copy_to(scratch->data + record->key.size, record->field);
    copy.value.data = value;
    copy.blob = NULL;
    return copy;
}

static void
note_key(OrrNode *node, OrrBytes key)
{
    OrrLwwInside *self = node->lww.inside;
    uint64_t hash = orr_xxh3(key, 0);

    if (node->data.group.depth > 0 && node->data.group.count > 0 &&
        hash != self->compound.key) {
        self->compound.end = orr_lww_position(node->lww.machine) + 1;
    }
    self->compound.key = hash;
}

void
orr_node_lww_sync_compound(OrrNode *node, const OrrId *mate)
{
    OrrLwwPeerView peer;

    for (size_t i = 0; orr_lww_peer(node->lww.machine, i, &peer) == ORR_OK; i++) {
        if (orr_id_equal(&peer.id, mate) && peer.acked < node->lww.inside->compound.end &&
            !node->data.disk_failed) {
            orr_node_flush_data(node, node->out);
            orr_node_lww_sync(node, node->out);
        }
    }
}

void
orr_node_lww_apply(OrrNode *node, const OrrRecord *record)
{
    note_key(node, record->key);
    orr_node_group_begin(node); /* it may change several items */
    note_status(node, orr_lww_apply(node->lww.machine, orr_node_lww_now(node), record));
    orr_node_group_end(node, node->out);
}

void
orr_node_lww_write(OrrNode *node, const OrrRecord *record)
{
    OrrRecord whole;

    if (!orr_node_lww_fits(record)) {
        note_status(node, ORR_FULL);
        return;
    }
    if (only_expires(node, record)) {
        whole = detach(node, record);
        orr_node_show(node, &whole);
        return;
    }
    if (record->kind == ORR_RECORD_OVERWRITE) {
        whole = detach(node, record);
        record = &whole;
    }
    orr_node_lww_apply(node, record);
}

void
orr_node_lww_add(OrrNode *node, const OrrRecord *record, int64_t by)
{
    OrrLww *machine = node->lww.machine;
    OrrNow now = orr_node_lww_now(node);
    OrrValue hash;

    note_key(node, record->key);
    if (record->kind == ORR_RECORD_STRING) {
        note_status(node, orr_lww_add(machine, now, record->key, by));
        return;
    }
    note_status(node, orr_lww_add_field(machine, now, record->key, record->field, by));
    /* a new part of a hash that is spread by field expires with the other parts */
    if (record->expire_ms != ORR_EXPIRE_NEVER &&
        orr_keyspace_get(node->keyspace, record->slot, record->key, now.wall_ms, &hash) ==
            ORR_OK &&
        hash.expire_ms != record->expire_ms) {
        orr_node_lww_write(node, &(OrrRecord){.kind = ORR_RECORD_EXPIRE,
                                              .slot = record->slot,
                                              .key = record->key,
                                              .expire_ms = record->expire_ms});
    }
}

bool
orr_node_lww_evict(OrrNode *node, OrrBytes key)
{
    orr_array_assign(node->lww.inside->scratch, key); /* it may lie in the keyspace */
    key = orr_array_bytes(node->lww.inside->scratch);
    orr_lww_cache_update(node);
    if (orr_reads_are_fetching(node, key) || orr_lww_evict(node->lww.machine, key) != ORR_OK) {
        return false;
    }
    orr_node_note_evicted(node, key);
    return true;
}

void
orr_node_lww_note_flush(OrrNode *node)
{
    if (orr_lww_has_evicted(node->lww.machine)) {
        orr_array_assign(node->lww.inside->flushed, orr_lww_seen(node->lww.machine));
    }
}

void
orr_node_lww_flush_evicted(OrrNode *node)
{
    const GArray *mates = node->lww.inside->mates;

    if (orr_lww_has_evicted(node->lww.machine)) {
        for (guint i = 0; i < mates->len; i++) {
            orr_era_tell_flush(node, &g_array_index(mates, OrrLwwMate, i).id);
        }
        /* The answers to earlier questions would bring flushed keys back. */
        orr_reads_ask_again(node);
        orr_lww_cache_end_parts(node);
    }
}
