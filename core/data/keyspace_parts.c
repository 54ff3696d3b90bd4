/* keyspace_parts.c - where the parts of a hash are, when its fields lie in many slots.
 *
 * One more table, by the hash's name; the value of an entry is the slots, ascending, u16 each
 * in native byte order. */
#include "data/keyspace_private.h"

#include <glib.h>

void
orr_keyspace_note_parts(OrrKeyspace *keyspace)
{
    keyspace->notes_parts = true;
}

static OrrCell
find_name(const OrrKeyspace *keyspace, OrrBytes key)
{
    OrrCell cell = {.key = key, .hash = orr_store_hash(&keyspace->store, key)};

    cell.entry = orr_table_find(&keyspace->store, &keyspace->parts, key, cell.hash, &cell.spot);
    return cell;
}

static uint16_t
slot_at(OrrBytes slots, size_t index)
{
    uint16_t slot;

    memcpy(&slot, slots.data + index * sizeof slot, sizeof slot);
    return slot;
}

/* The first index whose slot is not below `slot`. */
static size_t
index_of(OrrBytes slots, uint32_t slot)
{
    size_t low = 0;
    size_t high = slots.size / sizeof(uint16_t);

    while (low < high) {
        size_t middle = (low + high) / 2;

        if (slot_at(slots, middle) < slot) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

uint32_t
orr_keyspace_next_part(const OrrKeyspace *keyspace, OrrBytes key, uint32_t from)
{
    OrrCell cell = find_name(keyspace, key);
    OrrBytes slots = cell.entry != NULL ? orr_entry_value(cell.entry) : ORR_BYTES_EMPTY;
    size_t index = index_of(slots, from);

    while (index * sizeof(uint16_t) < slots.size &&
           orr_slot_is_hidden(keyspace, slot_at(slots, index))) {
        index++;
    }
    return index * sizeof(uint16_t) < slots.size ? slot_at(slots, index) : ORR_KEYSPACE_SLOTS;
}

static void
remove_name(OrrKeyspace *keyspace, const OrrCell *cell)
{
    OrrRef ref = cell->spot.bucket->refs[cell->spot.index];

    orr_table_remove(&keyspace->store, &keyspace->parts, cell->hash, cell->spot);
    orr_entry_free(keyspace, ref);
}

void
orr_parts_change(OrrKeyspace *keyspace, uint16_t slot, OrrBytes key, bool there)
{
    OrrCell cell = find_name(keyspace, key);
    OrrBytes slots = cell.entry != NULL ? orr_entry_value(cell.entry) : ORR_BYTES_EMPTY;
    size_t at = index_of(slots, slot) * sizeof slot;
    bool was = at < slots.size && slot_at(slots, at / sizeof slot) == slot;
    OrrShape shape = {.type = ORR_ENTRY_STRING};
    uint8_t *copy;

    if (was == there) {
        return;
    }
    if (was && slots.size == sizeof slot) {
        remove_name(keyspace, &cell);
        return;
    }
    if (keyspace->parts_copy == NULL) {
        keyspace->parts_copy = g_malloc(ORR_KEYSPACE_SLOTS * sizeof slot);
    }
    copy = keyspace->parts_copy;
    if (slots.size > 0) {
        size_t behind = at + (was ? sizeof slot : 0);

        memcpy(copy, slots.data, at);
        memcpy(copy + at + (there ? sizeof slot : 0), slots.data + behind, slots.size - behind);
    }
    if (there) {
        memcpy(copy + at, &slot, sizeof slot);
    }
    orr_cell_write(
        keyspace, &keyspace->parts, &cell, shape,
        orr_bytes(copy, there ? slots.size + sizeof slot : slots.size - sizeof slot));
}

void
orr_parts_drop_slot(OrrKeyspace *keyspace, uint16_t slot)
{
    const OrrSlotData *data = orr_slot_data(keyspace, slot);
    OrrBatch batch[ORR_BATCH_MAX];
    uint64_t position = 0;

    if (!keyspace->notes_parts || data == NULL || data->live == 0) {
        return;
    }
    do {
        size_t count =
            orr_table_batch(&keyspace->store, &data->table, position, batch, &position);

        for (size_t i = 0; i < count; i++) {
            if (orr_flags_are_live_hash(batch[i].entry->flags)) {
                orr_parts_change(keyspace, slot, orr_entry_key(batch[i].entry), false);
            }
        }
    } while (position != 0);
}

void
orr_parts_drop_all(OrrKeyspace *keyspace)
{
    orr_garbage_add(keyspace, keyspace->parts);
    keyspace->parts = (OrrTable){ORR_REF_NONE, 0};
}
