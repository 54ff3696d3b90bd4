#include "data/keyspace_fetch.h"
#include "data/keyspace_private.h"
#include "data/keyspace_seed.h"

#include <glib.h>

/* About the size of an empty keyspace. It is fixed, so that eviction does not depend on the
 * layout of structs. */
#define EMPTY_SIZE 5176u

OrrKeyspace *
orr_keyspace_new(uint64_t seed)
{
    OrrKeyspace *keyspace = g_new0(OrrKeyspace, 1);

    keyspace->store.arena = g_new(OrrArena, 1);
    orr_arena_init(keyspace->store.arena);
    keyspace->store.arena->users = 1;
    keyspace->store.seed = seed;
    keyspace->piece_size = ORR_PIECE_SIZE;
    return keyspace;
}

uint64_t
orr_keyspace_seed(const OrrKeyspace *keyspace)
{
    return keyspace->store.seed;
}

const OrrSlotData *
orr_slot_data(const OrrKeyspace *keyspace, uint16_t slot)
{
    const OrrSlotPage *page =
        slot < ORR_KEYSPACE_SLOTS ? keyspace->pages[slot / ORR_PAGE_SLOTS] : NULL;

    return page != NULL ? &page->slots[slot % ORR_PAGE_SLOTS] : NULL;
}

OrrSlotData *
orr_slot_data_make(OrrKeyspace *keyspace, uint16_t slot)
{
    OrrSlotPage **page = &keyspace->pages[slot / ORR_PAGE_SLOTS];

    if (*page == NULL) {
        *page = g_new0(OrrSlotPage, 1);
        keyspace->page_count++;
    }
    return &(*page)->slots[slot % ORR_PAGE_SLOTS];
}

uint8_t *
orr_keyspace_scratch(OrrKeyspace *keyspace, size_t size)
{
    if (keyspace->scratch_room < size) {
        keyspace->scratch_room = MAX((size_t)1024, size * 2);
        g_free(keyspace->scratch);
        keyspace->scratch = g_malloc(keyspace->scratch_room);
    }
    return keyspace->scratch;
}

OrrCell
orr_cell_find(OrrKeyspace *keyspace, uint16_t slot, OrrBytes key)
{
    OrrCell cell = {.slot = orr_slot_data_make(keyspace, slot),
                    .slot_number = slot,
                    .key = key,
                    .hash = orr_store_hash(&keyspace->store, key)};

    cell.entry =
        orr_table_find(&keyspace->store, &cell.slot->table, key, cell.hash, &cell.spot);
    return cell;
}

void
orr_count_deleted(OrrKeyspace *keyspace, OrrSlotData *slot, int64_t change)
{
    slot->deleted = (uint32_t)((int64_t)slot->deleted + change);
    keyspace->deleted = (size_t)((int64_t)keyspace->deleted + change);
}

/* Counts what the entry stands for, `sign` 1 or -1. */
static void
count_entry(OrrKeyspace *keyspace, const OrrCell *cell, int sign)
{
    uint8_t flags = cell->entry->flags;
    size_t page = cell->slot_number / ORR_PAGE_SLOTS;
    bool expires = (flags & ORR_ENTRY_EXPIRES) != 0 && !keyspace->store.is_second;
    int shown = orr_slot_is_hidden(keyspace, cell->slot_number) ? 0 : sign;

    if ((flags & ORR_ENTRY_TYPE) == ORR_ENTRY_DELETED) {
        orr_count_deleted(keyspace, cell->slot, sign);
    }
    if (!orr_flags_are_live(flags)) {
        return;
    }
    /* unsigned arithmetic wraps, so adding (unsigned)-1 takes one away */
    cell->slot->live += (uint32_t)sign;
    if (cell->slot->live <= 1) {
        unsigned bit = cell->slot_number % ORR_PAGE_SLOTS;

        keyspace->page_used[page] &= ~(UINT64_C(1) << bit);
        keyspace->page_used[page] |= (uint64_t)cell->slot->live << bit;
    }
    keyspace->page_live[page] += (uint32_t)shown;
    keyspace->live += (size_t)(int64_t)shown;
    if (orr_flags_have_expiring_fields(flags)) {
        cell->slot->with_expiring_fields += (uint32_t)sign;
        keyspace->with_expiring_fields += (size_t)(int64_t)sign;
    }
    if (expires) {
        cell->slot->expiring += (uint32_t)sign;
        keyspace->page_expiring[page] += (uint32_t)shown;
        keyspace->expiring += (size_t)(int64_t)shown;
        cell->slot->expire_sum += (uint64_t)(sign * orr_entry_expire_ms(cell->entry));
        keyspace->expire_sum += (uint64_t)(shown * orr_entry_expire_ms(cell->entry));
    }
}

static OrrRef
entry_new(OrrKeyspace *keyspace, OrrBytes key, uint8_t flags, OrrShape shape, OrrBytes value,
          uint32_t used)
{
    OrrRef ref =
        orr_store_alloc(&keyspace->store, orr_entry_header_size(flags) + key.size + value.size);
    OrrEntry *entry = orr_arena_at(keyspace->store.arena, ref);
    uint8_t *bytes = (uint8_t *)entry + orr_entry_header_size(flags);

    orr_entry_set_header(entry, flags, key.size, value.size, shape.expire_ms,
                         shape.expire_version);
    entry->version = shape.version;
    entry->used = used;
    if (key.size > 0) {
        memcpy(bytes, key.data, key.size);
    }
    if (value.size > 0) {
        memcpy(bytes + key.size, value.data, value.size);
    }
    return ref;
}

static bool
fits_in_place(const OrrEntry *entry, uint8_t flags, size_t size)
{
    size_t old_size = orr_entry_size(entry);

    return entry->flags == flags && orr_arena_rounded(old_size) == orr_arena_rounded(size) &&
           (size <= ORR_ARENA_BLOCK_MAX) == (old_size <= ORR_ARENA_BLOCK_MAX);
}

static void
write_in_place(OrrKeyspace *keyspace, OrrEntry *entry, uint8_t flags, OrrShape shape,
               OrrBytes value)
{
    size_t key_size = orr_entry_key(entry).size;

    if (value.size > 0) {
        memmove(orr_entry_room(entry), value.data, value.size);
    }
    orr_entry_set_header(entry, flags, key_size, value.size, shape.expire_ms,
                         shape.expire_version);
    entry->version = shape.version;
    entry->used = orr_access_again(keyspace, entry->used);
}

static uint8_t
flags_of(OrrShape shape, OrrBytes key, OrrBytes value)
{
    unsigned flags = orr_entry_flags_for(shape.type, key.size, value.size, shape.expire_ms);

    flags |= shape.blob != NULL ? ORR_ENTRY_LONG | ORR_ENTRY_LARGE : 0;
    flags |= shape.expire_version > shape.version ? ORR_ENTRY_OWN_TIME : 0;
    flags |= shape.fields_expire ? ORR_ENTRY_FIELDS_EXPIRE : 0;
    return (uint8_t)(flags | (shape.empty ? ORR_ENTRY_EMPTY : 0));
}

static void
write_cell(OrrKeyspace *keyspace, OrrTable *table, OrrCell *cell, OrrShape shape,
           OrrBytes value)
{
    OrrEntry *old = cell->entry;
    uint8_t flags = flags_of(shape, cell->key, value);
    size_t size = orr_entry_header_size(flags) + cell->key.size + value.size;

    if (old != NULL && fits_in_place(old, flags, size)) {
        write_in_place(keyspace, old, flags, shape, value);
        return;
    }

    uint32_t used =
        old == NULL ? orr_access_first(keyspace) : orr_access_again(keyspace, old->used);
    OrrRef ref = entry_new(keyspace, cell->key, flags, shape, value, used);

    if (old != NULL) {
        OrrRef *place = &cell->spot.bucket->refs[cell->spot.index];

        orr_entry_release(keyspace, *place);
        *place = ref;
    } else {
        cell->spot.bucket = orr_table_insert(&keyspace->store, table, cell->hash, ref);
    }
    cell->entry = orr_arena_at(keyspace->store.arena, ref);
    cell->key = orr_entry_key(cell->entry);
}

void
orr_cell_write(OrrKeyspace *keyspace, OrrTable *table, OrrCell *cell, OrrShape shape,
               OrrBytes value)
{
    OrrBlob *before = cell->entry != NULL ? orr_entry_blob(cell->entry) : NULL;

    if (shape.blob != NULL) { /* the entry keeps it, and has only the pointer */
        orr_large_keep(keyspace, shape.blob);
        value = orr_bytes((const uint8_t *)&shape.blob, sizeof shape.blob);
    }
    write_cell(keyspace, table, cell, shape, value);
    if (before != NULL) { /* only now: the new value may be lent from it */
        orr_large_release(keyspace, before);
    }
}

__attribute__((flatten)) bool
orr_cell_overwrite(OrrKeyspace *keyspace, const OrrCell *cell, OrrVersion version,
                   OrrBytes value)
{
    OrrShape shape = {
        .type = ORR_ENTRY_STRING, .expire_ms = ORR_EXPIRE_NEVER, .version = version};
    OrrEntry *entry = cell->entry;

    if (entry == NULL || entry->flags != ORR_ENTRY_STRING || entry->version >= version ||
        flags_of(shape, cell->key, value) != ORR_ENTRY_STRING ||
        !fits_in_place(entry, ORR_ENTRY_STRING,
                       orr_entry_header_size(ORR_ENTRY_STRING) + cell->key.size + value.size)) {
        return false;
    }
    write_in_place(keyspace, entry, ORR_ENTRY_STRING, shape, value);
    return true;
}

/* All other writes pass here, so the calls in this file are inlined. */
__attribute__((flatten)) void
orr_cell_put(OrrKeyspace *keyspace, OrrCell *cell, OrrShape shape, OrrBytes value)
{
    bool was_hash = keyspace->notes_parts && cell->entry != NULL &&
                    orr_flags_are_live_hash(cell->entry->flags);

    if (cell->entry != NULL) {
        count_entry(keyspace, cell, -1);
    }
    orr_cell_write(keyspace, &cell->slot->table, cell, shape, value);
    count_entry(keyspace, cell, 1);
    if (keyspace->notes_parts && was_hash != orr_flags_are_live_hash(cell->entry->flags)) {
        orr_parts_change(keyspace, cell->slot_number, cell->key, !was_hash);
    }
    if (shape.expire_ms != ORR_EXPIRE_NEVER) {
        orr_due_add(keyspace, cell->spot.bucket, shape.expire_ms);
    }
}

void
orr_cell_remove(OrrKeyspace *keyspace, OrrCell *cell)
{
    OrrRef ref = cell->spot.bucket->refs[cell->spot.index];
    OrrSlotData *slot = cell->slot;

    if (keyspace->notes_parts && orr_flags_are_live_hash(cell->entry->flags)) {
        orr_parts_change(keyspace, cell->slot_number, cell->key, false);
    }
    count_entry(keyspace, cell, -1);
    orr_table_remove(&keyspace->store, &slot->table, cell->hash, cell->spot);
    orr_entry_free(keyspace, ref);
    cell->entry = NULL;
    if (slot->live == 0 && slot->deleted == 0) {
        orr_table_clear(&keyspace->store, &slot->table);
    }
}

void
orr_cell_replace(OrrKeyspace *keyspace, OrrCell *cell, OrrRef ref)
{
    if (cell->entry != NULL) {
        OrrRef *place = &cell->spot.bucket->refs[cell->spot.index];

        count_entry(keyspace, cell, -1);
        orr_entry_free(keyspace, *place);
        *place = ref;
    } else {
        (void)orr_table_insert(&keyspace->store, &cell->slot->table, cell->hash, ref);
    }
    cell->entry = orr_arena_at(keyspace->store.arena, ref);
    count_entry(keyspace, cell, 1);
}

bool
orr_entry_expired(const OrrEntry *entry, int64_t wall_ms)
{
    return (entry->flags & ORR_ENTRY_EXPIRES) != 0 && wall_ms != ORR_ANY_TIME &&
           orr_entry_expire_ms(entry) <= wall_ms;
}

void
orr_entry_describe(const OrrEntry *entry, uint16_t slot, OrrValue *value)
{
    value->version = orr_entry_expire_version(entry);
    value->expire_ms = orr_entry_expire_ms(entry);
    value->fields_expire = orr_flags_have_expiring_fields(entry->flags);
    value->field_expire_ms = ORR_EXPIRE_NEVER;
    value->key = orr_entry_key(entry);
    value->used = entry->used;
    value->slot = slot;
    if (orr_entry_type(entry) == ORR_ENTRY_STRING) {
        value->type = ORR_KEY_STRING;
        value->value = orr_entry_value(entry);
        value->blob = orr_entry_blob(entry);
        value->field_count = 0;
    } else {
        value->type = ORR_KEY_HASH;
        value->value = ORR_BYTES_EMPTY;
        value->blob = NULL;
        value->field_count = orr_hash_read(entry).live;
    }
}

OrrValue
orr_field_describe(const OrrField *field, const OrrEntry *hash, uint16_t slot)
{
    return (OrrValue){.type = ORR_KEY_STRING,
                      .version = field->expire_version,
                      .expire_ms = orr_entry_expire_ms(hash),
                      .field_expire_ms = field->expire_ms,
                      .key = field->name,
                      .value = field->value,
                      .blob = field->blob,
                      .slot = slot};
}

OrrEntry *
orr_find_live(const OrrKeyspace *keyspace, uint16_t slot, OrrBytes key, int64_t wall_ms)
{
    const OrrSlotData *data = orr_slot_data(keyspace, slot);
    OrrSpot spot;

    if (data == NULL || orr_slot_is_hidden(keyspace, slot)) {
        return NULL;
    }

    OrrEntry *entry = orr_table_find(&keyspace->store, &data->table, key,
                                     orr_store_hash(&keyspace->store, key), &spot);

    if (entry == NULL || !orr_entry_is_live(entry) || orr_entry_expired(entry, wall_ms)) {
        return NULL;
    }
    return entry;
}

OrrStatus
orr_keyspace_get(const OrrKeyspace *keyspace, uint16_t slot, OrrBytes key, int64_t wall_ms,
                 OrrValue *value)
{
    const OrrEntry *entry = orr_find_live(keyspace, slot, key, wall_ms);

    if (entry == NULL) {
        return ORR_NOT_FOUND;
    }
    orr_entry_describe(entry, slot, value);
    return ORR_OK;
}

/* Every GET passes here, so the calls in this file are inlined. */
__attribute__((flatten)) OrrStatus
orr_keyspace_read(OrrKeyspace *keyspace, uint16_t slot, OrrBytes key, int64_t wall_ms,
                  OrrValue *value)
{
    OrrEntry *entry = orr_find_live(keyspace, slot, key, wall_ms);

    if (entry == NULL) {
        return ORR_NOT_FOUND;
    }
    entry->used = orr_access_again(keyspace, entry->used);
    orr_entry_describe(entry, slot, value);
    return ORR_OK;
}

void
orr_keyspace_remember_use(OrrKeyspace *keyspace, uint16_t slot, OrrBytes key, int64_t idle_ms,
                          int frequency)
{
    OrrEntry *entry = orr_find_live(keyspace, slot, key, ORR_ANY_TIME);

    if (entry != NULL) {
        entry->used = orr_access_remembered(keyspace, entry->used, idle_ms, frequency);
    }
}

OrrStatus
orr_keyspace_get_field(const OrrKeyspace *keyspace, uint16_t slot, OrrBytes key, OrrBytes field,
                       int64_t wall_ms, OrrValue *value)
{
    const OrrEntry *entry = orr_find_live(keyspace, slot, key, wall_ms);
    OrrField found;

    if (entry == NULL) {
        return ORR_NOT_FOUND;
    }
    if (!orr_entry_is_hash(entry)) {
        return ORR_REFUSED;
    }

    OrrHash hash = orr_hash_read(entry);

    if (!orr_hash_find(keyspace, &hash, field, &found) || found.deleted ||
        orr_field_expired(&found, wall_ms)) {
        return ORR_NOT_FOUND;
    }
    *value = orr_field_describe(&found, entry, slot);
    return ORR_OK;
}

void
orr_keyspace_prefetch(const OrrKeyspace *keyspace, const OrrKeyRef *keys, size_t count)
{
    uint64_t hashes[ORR_PREFETCH_MAX];
    const OrrSlotData *slots[ORR_PREFETCH_MAX];
    const OrrBucket *buckets[ORR_PREFETCH_MAX];

    count = MIN(count, (size_t)ORR_PREFETCH_MAX);
    for (size_t i = 0; i < count; i++) {
        slots[i] = orr_slot_data(keyspace, keys[i].slot);
        __builtin_prefetch(slots[i]);
        hashes[i] = orr_store_hash(&keyspace->store, keys[i].key);
    }
    for (size_t i = 0; i < count; i++) {
        if (slots[i] != NULL && slots[i]->table.depth > 0) {
            __builtin_prefetch(orr_arena_small(keyspace->store.arena, slots[i]->table.root));
        }
    }
    for (size_t i = 0; i < count; i++) {
        buckets[i] = slots[i] == NULL ? NULL
                                      : orr_table_prefetch_bucket(&keyspace->store,
                                                                  &slots[i]->table, hashes[i]);
    }
    for (size_t i = 0; i < count; i++) {
        if (buckets[i] != NULL) {
            orr_bucket_prefetch_entry(&keyspace->store, buckets[i], hashes[i]);
        }
    }
}

void
orr_keyspace_prefetch_fields(const OrrKeyspace *keyspace, const OrrFieldRef *fields,
                             size_t count)
{
    uint64_t hashes[ORR_PREFETCH_MAX];
    const OrrBucket *buckets[ORR_PREFETCH_MAX];
    const OrrEntry *entry = NULL;
    size_t found = 0;

    for (size_t i = 0; i < MIN(count, (size_t)ORR_PREFETCH_MAX); i++) {
        const OrrKeyRef *key = &fields[i].hash;

        if (i == 0 || key->slot != fields[i - 1].hash.slot ||
            !orr_bytes_equal(key->key, fields[i - 1].hash.key)) {
            entry = orr_find_live(keyspace, key->slot, key->key, ORR_ANY_TIME);
        }
        if (entry != NULL && orr_entry_type(entry) == ORR_ENTRY_TABLE_HASH) {
            OrrTable table = orr_hash_read(entry).table;

            hashes[found] = orr_store_hash(&keyspace->store, fields[i].field);
            buckets[found] = orr_table_prefetch_bucket(&keyspace->store, &table, hashes[found]);
            found += buckets[found] != NULL;
        }
    }
    for (size_t i = 0; i < found; i++) {
        orr_bucket_prefetch_entry(&keyspace->store, buckets[i], hashes[i]);
    }
}

bool
orr_keyspace_expect(const OrrKeyspace *keyspace, uint16_t slot, unsigned stage)
{
    const OrrArena *arena = keyspace->store.arena;
    const OrrSlotData *data = orr_slot_data(keyspace, slot);

    if (stage == 0 || data == NULL) {
        __builtin_prefetch(data);
        return data != NULL;
    }
    if (data->table.root == ORR_REF_NONE) {
        return false;
    }

    const OrrBucket *bucket = orr_arena_small(arena, data->table.root);

    if (stage == 1 || data->table.depth > 0) {
        __builtin_prefetch(bucket);
        return true;
    }
    for (unsigned i = 0; i < ORR_BUCKET_ENTRIES; i++) {
        if (bucket->tags[i] != 0) {
            __builtin_prefetch(orr_arena_small(arena, bucket->refs[i]));
        }
    }
    return true;
}

size_t
orr_keyspace_count(const OrrKeyspace *keyspace)
{
    return keyspace->live;
}

size_t
orr_keyspace_count_slot(const OrrKeyspace *keyspace, uint16_t slot)
{
    const OrrSlotData *data = orr_slot_data(keyspace, slot);

    return data != NULL ? data->live : 0;
}

int64_t
orr_keyspace_mean_ttl_ms(const OrrKeyspace *keyspace, int64_t wall_ms)
{
    int64_t count = (int64_t)keyspace->expiring;
    /* what wrapped in the sum wraps back */
    uint64_t left = keyspace->expire_sum - (uint64_t)count * (uint64_t)wall_ms;

    return count == 0 ? 0 : MAX((int64_t)left / count, 0);
}

size_t
orr_keyspace_count_expiring(const OrrKeyspace *keyspace)
{
#ifdef ORR_PARANOID
    g_assert(keyspace->expiring > 0 || keyspace->expire_sum == 0);
#endif
    return keyspace->expiring;
}

size_t
orr_keyspace_count_expiring_fields(const OrrKeyspace *keyspace)
{
    return keyspace->with_expiring_fields;
}

OrrVersion
orr_keyspace_version(const OrrKeyspace *keyspace)
{
    return keyspace->version;
}

uint32_t
orr_keyspace_next_slot(const OrrKeyspace *keyspace, uint32_t from)
{
    uint32_t slot = orr_next_used_slot(keyspace, from);

    while (slot < ORR_KEYSPACE_SLOTS && (orr_slot_data(keyspace, (uint16_t)slot)->live == 0 ||
                                         orr_slot_is_hidden(keyspace, slot))) {
        slot = orr_next_used_slot(keyspace, slot + 1);
    }
    return slot;
}

void
orr_keyspace_keep_deleted(OrrKeyspace *keyspace, bool keep)
{
    keyspace->keep_deleted = keep;
}

size_t
orr_keyspace_count_deleted(const OrrKeyspace *keyspace)
{
    return keyspace->deleted;
}

/* What is not in the arena. */
static size_t
memory_beside(const OrrKeyspace *keyspace)
{
    return EMPTY_SIZE + keyspace->page_count * sizeof(OrrSlotPage) +
           keyspace->garbage_room * sizeof(OrrGarbage) + keyspace->expired_keys_room +
           keyspace->expired_room * sizeof(OrrExpired) + keyspace->scratch_room +
           (keyspace->floors != NULL ? ORR_KEYSPACE_SLOTS * sizeof(OrrVersion) : 0) +
           (keyspace->parts_copy != NULL ? ORR_KEYSPACE_SLOTS * sizeof(uint16_t) : 0) +
           keyspace->large_size;
}

size_t
orr_keyspace_used(const OrrKeyspace *keyspace)
{
    const OrrArena *arena = keyspace->store.arena;

    return memory_beside(keyspace) + (keyspace->store.is_second
                                          ? arena->second_size
                                          : orr_arena_used(arena) - arena->second_size);
}

size_t
orr_keyspace_memory(const OrrKeyspace *keyspace)
{
    return memory_beside(keyspace) + orr_arena_memory(keyspace->store.arena);
}
