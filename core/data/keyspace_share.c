/* The header of a shared entry has the version of the first keyspace. The trailer begins with
 * the difference to that of the second, as a number with seven bits in a byte and the sign in
 * its lowest bit. */
#include "data/keyspace_private.h"

#include <glib.h>

#define DIFFERENCE_SIZE_MAX 10u
#define PADDING_MAX 31u /* bytes that are wasted to use the block of the old entry again */

void
orr_keyspace_pair(OrrKeyspace *first, OrrKeyspace *second, OrrExpandFunc expand, void *context)
{
    bool second_is_new = second->store.arena->region_count == 0;
    OrrStore *moves = second_is_new ? &second->store : &first->store;
    OrrStore *stays = second_is_new ? &first->store : &second->store;

    g_assert(moves->arena->region_count == 0);
    g_assert(moves->arena->users == 1);
    g_assert(!second->store.is_second);
    stays->arena->second_size += orr_arena_used(second->store.arena);
    stays->arena->users++;
    g_free(moves->arena);
    moves->arena = stays->arena;
    second->store.is_second = true;
    second->expand = expand;
    second->expand_context = context;
}

/* Reading */

OrrRecord
orr_shared_record(const OrrKeyspace *second, const OrrEntry *entry, uint16_t slot)
{
    OrrBytes value = orr_entry_stored(entry);
    const uint8_t *at = value.data + value.size + ORR_TRAILER_HEAD_SIZE;
    const uint8_t *end = at + value.data[value.size];
    uint64_t number = 0;
    unsigned shift = 0;

    do {
        number |= (uint64_t)(*at % 128u) << shift;
        shift += 7;
    } while (*at++ >= 128);
    return (OrrRecord){.kind = ORR_RECORD_STRING,
                       .slot = slot,
                       .version = entry->version + (number >> 1 ^ (0 - number % 2)),
                       .key = orr_store_key(&second->store, entry),
                       .field = orr_bytes(at, (size_t)(end - at)),
                       .value = value};
}

bool
orr_keyspace_get_shared(const OrrKeyspace *second, uint16_t slot, OrrBytes key,
                        OrrRecord *record)
{
    const OrrEntry *entry = orr_find_live(second, slot, key, ORR_ANY_TIME);

    if (entry == NULL || orr_entry_type(entry) != ORR_ENTRY_STRING) {
        return false;
    }
    if (orr_flags_have_trailer(entry->flags)) {
        *record = orr_shared_record(second, entry, slot);
    } else {
        *record = (OrrRecord){.kind = ORR_RECORD_STRING,
                              .slot = slot,
                              .version = entry->version,
                              .key = orr_entry_key(entry),
                              .value = orr_entry_value(entry)};
    }
    return true;
}

/* Writing */

/* Returns the size. */
static size_t
write_difference(uint8_t *to, uint64_t difference)
{
    uint64_t number = difference << 1 ^ (0 - (difference >> 63));
    size_t size = 0;

    for (; number >= 128; number >>= 7) {
        to[size++] = (uint8_t)(number | 128);
    }
    to[size] = (uint8_t)number;
    return size + 1;
}

static bool
is_short_string(const OrrEntry *entry)
{
    return entry != NULL &&
           (entry->flags & (ORR_ENTRY_TYPE | ORR_ENTRY_LONG)) == ORR_ENTRY_STRING;
}

/* Takes the block of the second keyspace's old entry if that fits; then `*size` becomes its
 * size. After a recovery this keeps the memory from growing while the entries become shared. */
static OrrRef
find_block(OrrKeyspace *second, const OrrCell *cell, size_t *size)
{
    OrrArena *arena = second->store.arena;
    OrrEntry *old = cell->entry;

    if (is_short_string(old) && !orr_entry_is_held_twice(old)) {
        size_t old_size = orr_entry_size(old);
        /* The size of a small block may grow up to that of its class. */
        size_t room = old_size <= ORR_ARENA_BLOCK_MAX ? orr_arena_rounded(old_size) : old_size;

        if (*size <= room && room <= *size + PADDING_MAX) {
            arena->second_size -= orr_flags_have_trailer(old->flags) ? 0 : orr_arena_cost(room);
            *size = room;
            return cell->spot.bucket->refs[cell->spot.index];
        }
    }
    return orr_arena_alloc(arena, *size);
}

/* Copies the first keyspace's entry, with the prefix. Returns the end of the value. */
static uint8_t *
copy_entry(OrrEntry *to, const OrrEntry *from, OrrBytes prefixed_key)
{
    size_t header_size = orr_entry_header_size(from->flags);
    size_t size = (size_t)from->key_size + from->value_size;
    uint8_t *at = (uint8_t *)to + header_size;

    memcpy(to, from, header_size);
    to->flags |= ORR_ENTRY_TRAILER;
    memcpy(at, prefixed_key.data, ORR_ENTRY_PREFIX_SIZE);
    memcpy(at + ORR_ENTRY_PREFIX_SIZE, orr_entry_bytes(from), size);
    return at + ORR_ENTRY_PREFIX_SIZE + size;
}

static void
share(OrrKeyspace *first, OrrCell *shown, OrrKeyspace *second, const OrrRecord *record)
{
    OrrCell stored = orr_cell_find(second, record->slot, record->key);
    uint8_t difference[DIFFERENCE_SIZE_MAX];
    size_t difference_size =
        write_difference(difference, record->version - shown->entry->version);
    size_t trailer_size = difference_size + record->field.size;
    size_t needed = orr_entry_size(shown->entry) + ORR_ENTRY_PREFIX_SIZE +
                    ORR_TRAILER_HEAD_SIZE + trailer_size;
    size_t size = needed;
    OrrRef ref = find_block(second, &stored, &size);
    OrrEntry *entry = orr_arena_at(second->store.arena, ref);
    uint8_t *end = copy_entry(entry, shown->entry, record->key);

    *end++ = (uint8_t)trailer_size;
    *end++ = (uint8_t)(ORR_HELD_TWICE + size - needed);
    memcpy(end, difference, difference_size);
    memcpy(end + difference_size, record->field.data, record->field.size);
    if (entry != stored.entry) {
        orr_cell_replace(second, &stored, ref);
    }
    orr_cell_replace(first, shown, ref);
}

bool
orr_keyspace_share(OrrKeyspace *first, OrrKeyspace *second, const OrrRecord *record)
{
    OrrCell shown;

    g_assert(record->key.size >= ORR_ENTRY_PREFIX_SIZE);
    g_assert(record->field.size > 0);
    g_assert(record->field.size <= ORR_TRAILER_SIZE_MAX);
    if (first->store.arena != second->store.arena || !orr_keyspace_has_room(second)) {
        return false;
    }
    shown = orr_cell_find(first, record->slot,
                          orr_bytes(record->key.data + ORR_ENTRY_PREFIX_SIZE,
                                    record->key.size - ORR_ENTRY_PREFIX_SIZE));
    if (!is_short_string(shown.entry) || orr_flags_have_trailer(shown.entry->flags) ||
        !orr_bytes_equal(orr_entry_stored(shown.entry), record->value)) {
        return false;
    }
    share(first, &shown, second, record);
    second->version = MAX(second->version, record->version);
    if (second->garbage_count > 0) {
        (void)orr_keyspace_step(second, ORR_GARBAGE_PER_WRITE);
    }
    return true;
}
