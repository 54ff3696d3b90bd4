#include "data/keyspace_private.h"

#include "data/keyspace_trim.h"
#include "wire/bytes.h"

#include <glib.h>

#define FREED_AT_ONCE 1000u /* entries */

void
orr_garbage_add(OrrKeyspace *keyspace, OrrTable table)
{
    if (table.root == ORR_REF_NONE) {
        return;
    }
    if (keyspace->garbage_count == keyspace->garbage_room) {
        keyspace->garbage_room = MAX((size_t)16, keyspace->garbage_room * 2);
        keyspace->garbage = g_renew(OrrGarbage, keyspace->garbage, keyspace->garbage_room);
    }
    keyspace->garbage[keyspace->garbage_count++] = (OrrGarbage){table, 0};
}

void
orr_entry_release(OrrKeyspace *keyspace, OrrRef ref)
{
    OrrEntry *entry = orr_arena_at(keyspace->store.arena, ref);

    if (!orr_flags_have_trailer(entry->flags)) {
        orr_store_free(&keyspace->store, ref, orr_entry_size(entry));
    } else if (orr_entry_is_held_twice(entry)) {
        orr_entry_room(entry)[entry->value_size + 1] %= ORR_HELD_TWICE;
    } else {
        orr_arena_free(keyspace->store.arena, ref, orr_entry_size(entry));
    }
}

void
orr_entry_free(OrrKeyspace *keyspace, OrrRef ref)
{
    const OrrEntry *entry = orr_arena_at(keyspace->store.arena, ref);

    if (orr_entry_type(entry) == ORR_ENTRY_TABLE_HASH) {
        orr_garbage_add(keyspace, orr_hash_read(entry).table);
    }
    if ((entry->flags & ORR_ENTRY_LARGE) != 0) {
        orr_large_release(keyspace, orr_entry_blob(entry));
    }
    orr_entry_release(keyspace, ref);
}

/* Frees the entries of one bucket and leaves it empty. */
static size_t
empty_bucket(OrrKeyspace *keyspace, OrrBucket *bucket)
{
    size_t freed = 1;

    for (; bucket != NULL; bucket = orr_bucket_next(&keyspace->store, bucket)) {
        for (unsigned i = 0; i < ORR_BUCKET_ENTRIES; i++) {
            if (bucket->tags[i] != 0) {
                orr_entry_free(keyspace, bucket->refs[i]);
                bucket->tags[i] = 0;
                freed++;
            }
        }
    }
    return freed;
}

/* Freeing an entry may add garbage, which moves the list: nothing points into it meanwhile. */
static size_t
free_some(OrrKeyspace *keyspace)
{
    size_t last = keyspace->garbage_count - 1;
    OrrGarbage garbage = keyspace->garbage[last];
    uint64_t next;
    OrrBucket *bucket =
        orr_table_bucket_at(&keyspace->store, &garbage.table, garbage.position, &next);
    size_t freed = 1;

    keyspace->garbage_count--;
    if (next != 0) {
        /* below what the bucket's own fields may add, so that those go first */
        keyspace->garbage[keyspace->garbage_count++] = (OrrGarbage){garbage.table, next};
    }
    if (bucket != NULL) {
        freed = empty_bucket(keyspace, bucket);
    }
    if (next == 0) {
        orr_table_clear(&keyspace->store, &garbage.table);
    }
    return freed;
}

bool
orr_keyspace_free_garbage(OrrKeyspace *keyspace, size_t budget)
{
    size_t freed = 0;

    while (keyspace->garbage_count > 0 && freed < budget) {
        freed += free_some(keyspace);
    }
    return freed > 0;
}

bool
orr_keyspace_step(OrrKeyspace *keyspace, size_t budget)
{
    (void)orr_large_free_some(keyspace);
    (void)orr_keyspace_free_garbage(keyspace, budget);
    return keyspace->garbage_count > 0 || keyspace->dying_count > 0;
}

bool
orr_keyspace_is_freeing(const OrrKeyspace *keyspace)
{
    return keyspace->garbage_count > 0 || keyspace->dying_count > 0;
}

static bool
is_unused(const OrrSlotPage *page)
{
    for (size_t i = 0; i < ORR_PAGE_SLOTS; i++) {
        if (page->slots[i].table.root != ORR_REF_NONE) {
            return false;
        }
    }
    return true;
}

void
orr_keyspace_trim(OrrKeyspace *keyspace)
{
    if (keyspace->live > 0) {
        return;
    }
    for (size_t i = 0; i < ORR_SLOT_PAGES && keyspace->page_count > 0; i++) {
        if (keyspace->pages[i] != NULL && is_unused(keyspace->pages[i])) {
            g_clear_pointer(&keyspace->pages[i], g_free);
            keyspace->page_used[i] = 0;
            keyspace->page_count--;
            keyspace->pool_count = 0; /* The candidates for eviction may name this page. */
        }
    }
    g_clear_pointer(&keyspace->scratch, g_free);
    keyspace->scratch_room = 0;
}

/* Adds the keys of a slot to the totals (`sign` 1), or subtracts them (-1). */
static void
count_slot(OrrKeyspace *keyspace, uint16_t slot, int64_t sign)
{
    const OrrSlotData *data = orr_slot_data(keyspace, slot);

    if (data != NULL && !orr_slot_is_hidden(keyspace, slot)) {
        keyspace->live += (size_t)(sign * data->live);
        keyspace->expiring += (size_t)(sign * data->expiring);
        keyspace->expire_sum += (uint64_t)sign * data->expire_sum;
        keyspace->page_live[slot / ORR_PAGE_SLOTS] += (uint32_t)(sign * data->live);
        keyspace->page_expiring[slot / ORR_PAGE_SLOTS] += (uint32_t)(sign * data->expiring);
    }
}

void
orr_keyspace_hide_slot(OrrKeyspace *keyspace, uint16_t slot, bool hidden)
{
    static_assert(ORR_PAGE_SLOTS == 64);

    if (orr_slot_is_hidden(keyspace, slot) == hidden) {
        return;
    }
    if (keyspace->hidden == NULL) {
        keyspace->hidden = g_new0(uint64_t, ORR_SLOT_PAGES);
    }
    count_slot(keyspace, slot, -1);
    keyspace->hidden[slot / ORR_PAGE_SLOTS] ^= UINT64_C(1) << (slot % ORR_PAGE_SLOTS);
    count_slot(keyspace, slot, 1);
    keyspace->pool_count = 0; /* a candidate for eviction may be in this slot */
}

bool
orr_keyspace_is_hidden(const OrrKeyspace *keyspace, uint16_t slot)
{
    return orr_slot_is_hidden(keyspace, slot);
}

static size_t
drop_slot(OrrKeyspace *keyspace, uint16_t slot)
{
    if (orr_slot_data(keyspace, slot) == NULL) {
        return 0;
    }

    OrrSlotData *data = orr_slot_data_make(keyspace, slot);
    size_t live = data->live;

    orr_garbage_add(keyspace, data->table);
    count_slot(keyspace, slot, -1);
    keyspace->deleted -= data->deleted;
    keyspace->with_expiring_fields -= data->with_expiring_fields;
    *data = (OrrSlotData){.live = 0};
    return live;
}

size_t
orr_keyspace_drop_slot(OrrKeyspace *keyspace, uint16_t slot)
{
    orr_parts_drop_slot(keyspace, slot);
    if (keyspace->floors != NULL) {
        keyspace->floors[slot] = 0;
    }
    return drop_slot(keyspace, slot);
}

size_t
orr_keyspace_drop_all(OrrKeyspace *keyspace)
{
    size_t live = 0;

    orr_parts_drop_all(keyspace);
    g_clear_pointer(&keyspace->floors, g_free);
    for (size_t page = 0; page < ORR_SLOT_PAGES; page++) {
        for (size_t i = 0; keyspace->pages[page] != NULL && i < ORR_PAGE_SLOTS; i++) {
            live += drop_slot(keyspace, (uint16_t)(page * ORR_PAGE_SLOTS + i));
        }
    }
    return live;
}

/* Big blocks, and blobs, are the only ones that the arena does not free as a whole. An arena
 * that another keyspace uses must stay. */
static bool
must_free_entries(const OrrKeyspace *keyspace)
{
    return keyspace->store.arena->big_size > 0 || keyspace->store.arena->users > 1 ||
           keyspace->large_count > 0;
}

bool
orr_keyspace_free_some(OrrKeyspace *keyspace)
{
    if (must_free_entries(keyspace)) {
        if (keyspace->live + keyspace->deleted > 0) {
            (void)orr_keyspace_drop_all(keyspace);
        }
        if (orr_keyspace_step(keyspace, FREED_AT_ONCE)) {
            return true;
        }
    }
    if (!must_free_entries(keyspace) && orr_arena_free_region(keyspace->store.arena)) {
        return true;
    }
    orr_keyspace_free(keyspace);
    return false;
}

void
orr_keyspace_free(OrrKeyspace *keyspace)
{
    if (keyspace == NULL) {
        return;
    }
    orr_large_clear(keyspace);
    if (must_free_entries(keyspace)) {
        (void)orr_keyspace_drop_all(keyspace);
        while (orr_keyspace_step(keyspace, SIZE_MAX)) {
            orr_large_clear(keyspace); /* at once, not piece by piece */
        }
    }
    orr_large_clear(keyspace);
    for (size_t i = 0; i < ORR_SLOT_PAGES; i++) {
        g_free(keyspace->pages[i]);
    }
    if (--keyspace->store.arena->users == 0) {
        orr_arena_clear(keyspace->store.arena);
        g_free(keyspace->store.arena);
    }
    g_free(keyspace->garbage);
    g_free(keyspace->expired);
    g_free(keyspace->expired_keys);
    g_free(keyspace->scratch);
    g_free(keyspace->parts_copy);
    g_free(keyspace->floors);
    g_free(keyspace->hidden);
    g_free(keyspace);
}

/* Calls `act` with a cell for each entry of the slot, in order of hashes; it may remove it. */
typedef void (*CellFunc)(OrrKeyspace *keyspace, OrrCell *cell, OrrVersion version);

static uint64_t
act_on_bucket(OrrKeyspace *keyspace, uint16_t slot, uint64_t position, CellFunc act,
              OrrVersion version, size_t *looked_at)
{
    OrrBatch batch[ORR_BATCH_MAX];
    OrrSlotData *data = orr_slot_data_make(keyspace, slot);
    uint64_t next;
    size_t count = orr_table_batch(&keyspace->store, &data->table, position, batch, &next);

    for (size_t i = 0; i < count; i++) {
        OrrCell cell = orr_cell_find(keyspace, slot, orr_entry_key(batch[i].entry));

        act(keyspace, &cell, version);
    }
    *looked_at += count + 1;
    return next;
}

static void
flush_cell(OrrKeyspace *keyspace, OrrCell *cell, OrrVersion version)
{
    OrrStatus status = orr_apply_delete(keyspace, cell->slot_number, cell->key, version);

    if (status == ORR_STALE && orr_entry_type(cell->entry) == ORR_ENTRY_DELETED) {
        OrrField state = orr_cell_state(keyspace, cell);

        orr_cell_become(keyspace, cell, &state); /* gone, if the slot's own version covers it */
    }
}

/* Where everything is older, as it is when records come in order, the slot is dropped at once.
 */
static void
flush_slot(OrrKeyspace *keyspace, uint16_t slot, OrrVersion version)
{
    bool has_data = orr_slot_data(keyspace, slot) != NULL;
    uint64_t position = 0;
    size_t looked_at = 0;

    if (has_data && keyspace->version < version) {
        (void)orr_keyspace_drop_slot(keyspace, slot);
        has_data = false;
    }
    if (keyspace->floors != NULL) {
        keyspace->floors[slot] = MAX(keyspace->floors[slot], version);
    }
    while (has_data) {
        position = act_on_bucket(keyspace, slot, position, flush_cell, version, &looked_at);
        has_data = position != 0;
    }
}

OrrStatus
orr_apply_flush(OrrKeyspace *keyspace, const OrrRecord *record)
{
    if (record->value.size != 4) {
        return ORR_INVALID;
    }

    uint32_t first = orr_load_u16(record->value.data);
    uint32_t last = orr_load_u16(record->value.data + 2);

    if (first > last || last >= ORR_KEYSPACE_SLOTS) {
        return ORR_INVALID;
    }
    if (first == 0 && last == ORR_KEYSPACE_SLOTS - 1 && keyspace->version < record->version) {
        for (uint32_t i = 0; i < ORR_DELETE_GROUPS; i++) {
            keyspace->last_deletes[i] = record->version;
        }
        (void)orr_keyspace_drop_all(keyspace);
        if (!keyspace->keep_deleted) {
            return ORR_OK;
        }
    }
    if (keyspace->keep_deleted && keyspace->floors == NULL) {
        keyspace->floors = g_new0(OrrVersion, ORR_KEYSPACE_SLOTS);
    }
    for (uint32_t slot = first; slot <= last; slot++) {
        flush_slot(keyspace, (uint16_t)slot, record->version);
    }
    return ORR_OK;
}

static void
purge_cell(OrrKeyspace *keyspace, OrrCell *cell, OrrVersion version)
{
    switch (orr_entry_type(cell->entry)) {
    case ORR_ENTRY_STRING:
        break;
    case ORR_ENTRY_DELETED:
        if (orr_entry_expire_version(cell->entry) <= version) {
            orr_cell_remove(keyspace, cell);
        }
        break;
    case ORR_ENTRY_SMALL_HASH:
    case ORR_ENTRY_TABLE_HASH:
        if (orr_hash_read(cell->entry).deleted > 0 || orr_hash_read(cell->entry).floor > 0) {
            orr_hash_purge(keyspace, cell, version);
        }
        break;
    }
}

uint64_t
orr_keyspace_purge_deleted(OrrKeyspace *keyspace, OrrVersion version, uint64_t cursor,
                           size_t budget)
{
    size_t looked_at = 0;
    uint32_t slot = (uint32_t)(cursor >> ORR_TABLE_BITS_MAX);
    uint64_t position = cursor << (64 - ORR_TABLE_BITS_MAX);

    for (; slot < ORR_KEYSPACE_SLOTS; slot++, position = 0) {
        const OrrSlotData *data = orr_slot_data(keyspace, (uint16_t)slot);

        if (orr_slot_floor(keyspace, (uint16_t)slot) <= version && keyspace->floors != NULL) {
            keyspace->floors[slot] = 0;
        }
        if (data == NULL || data->deleted == 0) {
            continue;
        }
        do {
            position = act_on_bucket(keyspace, (uint16_t)slot, position, purge_cell, version,
                                     &looked_at);
            if (looked_at >= budget && position != 0) {
                return (uint64_t)slot << ORR_TABLE_BITS_MAX |
                       position >> (64 - ORR_TABLE_BITS_MAX);
            }
        } while (position != 0);
        if (looked_at >= budget && slot + 1 < ORR_KEYSPACE_SLOTS) {
            return (uint64_t)(slot + 1) << ORR_TABLE_BITS_MAX;
        }
    }
    return 0;
}

bool
orr_keyspace_is_nearly_full(const OrrKeyspace *keyspace)
{
    const OrrArena *arena = keyspace->store.arena;

    return arena->page_count - arena->pages_free >
           ORR_ARENA_PAGES_MAX - ORR_ARENA_PAGES_MAX / 64;
}
