/* keyspace_apply.c - what a record changes.
 *
 * A key has the latest value that was written, and expires as the latest expiry says; the same
 * holds for each field. Versions decide what is latest, so records may arrive in any order. */
#include "data/keyspace_private.h"
#include "data/keyspace_replay.h"
#include "data/keyspace_trim.h"

#include <glib.h>

/* Merging */

OrrField
orr_field_deleted(OrrVersion version)
{
    return (OrrField){.version = version, .deleted = true, .expire_version = version};
}

static int
compare_bytes(OrrBytes a, OrrBytes b)
{
    size_t size = MIN(a.size, b.size);
    int order = size == 0 || a.data == b.data ? 0 : memcmp(a.data, b.data, size);

    return order != 0 ? order : (a.size > b.size) - (a.size < b.size);
}

/* Above 0: `a` wins. 0: they are equal. */
static int
compare_writes(const OrrField *a, const OrrField *b)
{
    if (a->version != b->version) {
        return a->version > b->version ? 1 : -1;
    }
    if (a->deleted != b->deleted) {
        return b->deleted ? 1 : -1;
    }
    return compare_bytes(a->value, b->value);
}

bool
orr_field_merge_expiry(OrrField *field, OrrVersion version, int64_t expire_ms)
{
    /* ORR_EXPIRE_NEVER is the smallest, so a deletion never takes away an expiry as new as it
     * is */
    bool newer = version > field->expire_version ||
                 (version == field->expire_version && expire_ms > field->expire_ms);

    if (newer) {
        field->expire_version = version;
        field->expire_ms = expire_ms;
    }
    return newer;
}

bool
orr_field_merge(OrrField *field, const OrrField *write)
{
    bool newer = compare_writes(write, field) > 0;

    if (newer) {
        field->version = write->version;
        field->deleted = write->deleted;
        field->value = write->value;
        field->blob = write->blob;
    }
    return orr_field_merge_expiry(field, write->expire_version, write->expire_ms) || newer;
}

/* Whole keys */

OrrField
orr_cell_state(const OrrKeyspace *keyspace, const OrrCell *cell)
{
    const OrrEntry *entry = cell->entry;
    OrrField state = orr_field_deleted(orr_slot_floor(keyspace, cell->slot_number));

    if (entry == NULL) {
        return state;
    }
    state.expire_version = orr_entry_expire_version(entry);
    state.expire_ms = orr_entry_expire_ms(entry);
    if (orr_entry_is_hash(entry)) {
        state.version = orr_hash_read(entry).floor;
    } else {
        state.version = entry->version;
        state.deleted = orr_entry_type(entry) == ORR_ENTRY_DELETED;
        state.value = orr_entry_value(entry);
        state.blob = orr_entry_blob(entry);
    }
    return state;
}

void
orr_cell_become(OrrKeyspace *keyspace, OrrCell *cell, const OrrField *state)
{
    OrrShape shape = {.type = state->deleted ? ORR_ENTRY_DELETED : ORR_ENTRY_STRING,
                      .expire_ms = state->expire_ms,
                      .version = state->version,
                      .expire_version = state->expire_version,
                      .blob = state->blob};
    bool gone = state->deleted &&
                (!keyspace->keep_deleted ||
                 (state->expire_ms == ORR_EXPIRE_NEVER &&
                  state->expire_version <= orr_slot_floor(keyspace, cell->slot_number)));

    if (gone && cell->entry == NULL) {
        return;
    }
    orr_hash_release(keyspace, cell, gone);
    if (gone) {
        orr_cell_remove(keyspace, cell);
    } else {
        orr_cell_put(keyspace, cell, shape, state->value);
    }
}

/* A STRING or a DELETE. */
static OrrStatus
apply_write(OrrKeyspace *keyspace, uint16_t slot, OrrBytes key, const OrrField *write)
{
    OrrCell cell = orr_cell_find(keyspace, slot, key);

    if (!write->deleted && write->blob == NULL && write->expire_ms == ORR_EXPIRE_NEVER &&
        orr_cell_overwrite(keyspace, &cell, write->version, write->value)) {
        return ORR_OK;
    }

    OrrVersion latest = cell.entry != NULL ? orr_entry_expire_version(cell.entry)
                                           : orr_slot_floor(keyspace, slot);
    OrrField state = *write;

    if (cell.entry != NULL && orr_entry_is_hash(cell.entry)) {
        return orr_hash_merge(keyspace, &cell, write);
    }
    if (keyspace->store.is_second && cell.entry != NULL &&
        orr_flags_have_trailer(cell.entry->flags)) {
        latest = 0; /* that version is of the first keyspace, and records come in order now */
    }
    if (write->version <= latest && (cell.entry != NULL || latest > 0)) {
        state = orr_cell_state(keyspace, &cell);
        if (!orr_field_merge(&state, write)) {
            return ORR_STALE;
        }
    }
    orr_cell_become(keyspace, &cell, &state);
    return ORR_OK;
}

/* SET is the most frequent write, so the calls in this file are inlined into it. */
__attribute__((flatten)) static OrrStatus
apply_string(OrrKeyspace *keyspace, const OrrRecord *record)
{
    OrrField write = {.version = record->version,
                      .value = record->value,
                      .blob = record->blob,
                      .expire_version = record->version,
                      .expire_ms = record->expire_ms};

    return apply_write(keyspace, record->slot, record->key, &write);
}

OrrStatus
orr_apply_delete(OrrKeyspace *keyspace, uint16_t slot, OrrBytes key, OrrVersion version)
{
    OrrField write = orr_field_deleted(version);

    return apply_write(keyspace, slot, key, &write);
}

static OrrStatus
apply_expire(OrrKeyspace *keyspace, const OrrRecord *record)
{
    OrrCell cell = orr_cell_find(keyspace, record->slot, record->key);
    OrrField write = {.deleted = true, /* of version 0, which deletes nothing */
                      .expire_version = record->version,
                      .expire_ms = record->expire_ms};
    OrrField state;

    if (!keyspace->keep_deleted && (cell.entry == NULL || !orr_entry_is_live(cell.entry))) {
        return ORR_NOT_FOUND;
    }
    if (cell.entry != NULL && orr_entry_is_hash(cell.entry)) {
        return orr_hash_merge(keyspace, &cell, &write);
    }
    state = orr_cell_state(keyspace, &cell);
    if (!orr_field_merge(&state, &write)) {
        return ORR_STALE;
    }
    if (!keyspace->keep_deleted) {
        state.version =
            state.expire_version; /* in order, one version serves both: 8 bytes less */
    }
    orr_cell_become(keyspace, &cell, &state);
    return ORR_OK;
}

/* Records */

/* True if keyspace_large.c applies the record. */
static bool
is_large(const OrrRecord *record)
{
    return record->number != 0 || record->kind == ORR_RECORD_PIECE ||
           record->kind == ORR_RECORD_OVERWRITE;
}

static bool
record_is_valid(const OrrRecord *record)
{
    return record->slot < ORR_KEYSPACE_SLOTS && record->key.size <= ORR_KEY_SIZE_MAX &&
           record->field.size <= ORR_KEY_SIZE_MAX && record->value.size <= ORR_VALUE_SIZE_MAX &&
           record->expire_version <= record->version;
}

static void
note_delete(OrrKeyspace *keyspace, const OrrRecord *record)
{
    OrrVersion *last = &keyspace->last_deletes[record->slot / ORR_DELETE_GROUP_SLOTS];

    *last = MAX(*last, record->version);
}

uint64_t
orr_keyspace_deleted_since(const OrrKeyspace *keyspace, OrrVersion version)
{
    uint64_t groups = 0;

    for (uint32_t i = 0; i < ORR_DELETE_GROUPS; i++) {
        groups |= (uint64_t)(keyspace->last_deletes[i] >= version) << i;
    }
    return groups;
}

OrrStatus
orr_apply_kind(OrrKeyspace *keyspace, const OrrRecord *record)
{
    switch (record->kind) {
    case ORR_RECORD_STRING:
        return apply_string(keyspace, record);
    case ORR_RECORD_DELETE_FIELD:
        note_delete(keyspace, record);
        return orr_hash_apply(keyspace, record);
    case ORR_RECORD_HASH_FIELD:
    case ORR_RECORD_EXPIRE_FIELD:
        return orr_hash_apply(keyspace, record);
    case ORR_RECORD_DELETE:
        note_delete(keyspace, record);
        return orr_apply_delete(keyspace, record->slot, record->key, record->version);
    case ORR_RECORD_EXPIRE:
        return apply_expire(keyspace, record);
    case ORR_RECORD_FLUSH:
        return orr_apply_flush(keyspace, record);
    case ORR_RECORD_PIECE:
    case ORR_RECORD_OVERWRITE:
    case ORR_RECORD_GROUP: /* its records are applied one by one */
        break;
    }
    return ORR_INVALID;
}

bool
orr_keyspace_has_room(const OrrKeyspace *keyspace)
{
    return orr_arena_has_room(keyspace->store.arena);
}

bool
orr_keyspace_make_room(OrrKeyspace *keyspace)
{
    while (!orr_arena_has_room(keyspace->store.arena)) {
        if (!orr_keyspace_free_garbage(keyspace, ORR_GARBAGE_PER_WRITE)) {
            return false;
        }
    }
    return true;
}

OrrStatus
orr_keyspace_apply(OrrKeyspace *keyspace, const OrrRecord *record)
{
    if (!record_is_valid(record)) {
        return ORR_INVALID;
    }
    if (!orr_arena_has_room(keyspace->store.arena)) {
        return ORR_FULL;
    }

    OrrStatus status =
        is_large(record) ? orr_apply_large(keyspace, record) : orr_apply_kind(keyspace, record);

    if (status == ORR_OK) {
        keyspace->version = MAX(keyspace->version, record->version);
    }
    if (keyspace->garbage_count > 0) {
        (void)orr_keyspace_step(keyspace, ORR_GARBAGE_PER_WRITE);
    }
    return status;
}

void
orr_keyspace_apply_or_abort(OrrKeyspace *keyspace, const OrrRecord *record)
{
    while (G_UNLIKELY(orr_keyspace_apply(keyspace, record) == ORR_FULL)) {
        if (!orr_keyspace_make_room(keyspace)) {
            g_assertion_message(G_LOG_DOMAIN, __FILE__, __LINE__, G_STRFUNC,
                                "this node holds 16 GiB of small entries and stops; "
                                "move slots to other shards");
        }
    }
}

void
orr_keyspace_replay(OrrKeyspace *keyspace, const OrrRecord *record)
{
    keyspace->is_replaying = !keyspace->keep_deleted;
    (void)orr_keyspace_apply(keyspace, record);
    keyspace->is_replaying = false;
}
