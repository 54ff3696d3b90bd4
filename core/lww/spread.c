#include "lww/spread.h"

#include "base/xxh3.h"

#include <orrery/slots.h>

#define BUCKETS 4096u

/* A bucket is an array of these, in the order of `place`. */
typedef struct Entry {
    uint32_t place; /* The high bits come from the key, and the low ones are the slot. */
    uint32_t items;
} Entry;

typedef struct Spot {
    GArray **bucket;
    uint32_t place;
    guint index;  /* of the first entry from `place` on */
    Entry *entry; /* It is NULL at the end of the bucket. */
} Spot;

static Spot
find_spot(const OrrLww *self, OrrBytes key, uint32_t slot)
{
    uint64_t hash = orr_xxh3(key, self->config.seed);
    Spot spot = {.bucket = &self->spread[hash % BUCKETS],
                 .place = (uint32_t)(hash >> 32) / ORR_SLOT_COUNT * ORR_SLOT_COUNT + slot};
    guint high = *spot.bucket != NULL ? (*spot.bucket)->len : 0;

    while (spot.index < high) {
        guint middle = spot.index + (high - spot.index) / 2;
        Entry *entry = &g_array_index(*spot.bucket, Entry, middle);

        if (entry->place < spot.place) {
            spot.index = middle + 1;
        } else {
            high = middle;
            spot.entry = entry;
        }
    }
    return spot;
}

void
orr_lww_spread_count(OrrLww *self, const OrrLwwName *name, int change)
{
    Spot spot;

    if (self->config.hash_slot_by != ORR_HASH_SLOT_BY_FIELD || change == 0 ||
        name->slot == orr_slot_of_key(name->key)) {
        return;
    }
    if (self->spread == NULL) {
        self->spread = g_new0(GArray *, BUCKETS);
    }
    spot = find_spot(self, name->key, name->slot);
    if (*spot.bucket == NULL) {
        *spot.bucket = g_array_new(FALSE, FALSE, sizeof(Entry));
    }
    if (spot.entry != NULL && spot.entry->place == spot.place) {
        spot.entry->items += (uint32_t)change;
        if (spot.entry->items == 0) {
            g_array_remove_index(*spot.bucket, spot.index);
        }
    } else if (change > 0) {
        g_array_insert_vals(*spot.bucket, spot.index, &(Entry){spot.place, 1}, 1);
    }
}

uint32_t
orr_lww_spread_next(const OrrLww *self, OrrBytes key, uint32_t from)
{
    uint32_t own = orr_slot_of_key(key);
    uint32_t next = own >= from ? own : ORR_SLOT_COUNT;

    if (self->spread != NULL && from < next) {
        Spot spot = find_spot(self, key, from);

        if (spot.entry != NULL && spot.entry->place - spot.place < next - from) {
            return spot.entry->place % ORR_SLOT_COUNT;
        }
    }
    return next;
}

void
orr_lww_spread_clear(OrrLww *self)
{
    for (guint i = 0; self->spread != NULL && i < BUCKETS; i++) {
        if (self->spread[i] != NULL) {
            g_array_unref(self->spread[i]);
        }
    }
    g_clear_pointer(&self->spread, g_free);
}
