#include "placement/siphash.h"

#include <orrery/conflicts.h>

#include <glib.h>

struct OrrConflicts {
    /* Of OrrConflict, each in one block with its bytes. Those before `first` are gone. */
    GPtrArray *entries;
    guint first;
    GHashTable *losers; /* the same entries, by key and losing stamp; never walked */
    size_t size;        /* of their bytes */
    size_t max;
    uint64_t total;
};

static guint
hash_loser(gconstpointer data)
{
    const OrrConflict *conflict = data;
    const OrrStamp *stamp = &conflict->lost.stamp; /* Many late writes may have the same one. */
    uint64_t key = orr_siphash_2_4((uint64_t)stamp->wall_ms, stamp->logical, conflict->key);

    return (guint)orr_siphash_2_4(key, 0, conflict->field);
}

static gboolean
same_loser(gconstpointer x, gconstpointer y)
{
    const OrrConflict *a = x;
    const OrrConflict *b = y;

    return orr_stamp_compare(&a->lost.stamp, &b->lost.stamp) == 0 &&
           orr_bytes_equal(a->key, b->key) && orr_bytes_equal(a->field, b->field);
}

OrrConflicts *
orr_conflicts_new(void)
{
    OrrConflicts *self = g_new0(OrrConflicts, 1);

    self->entries = g_ptr_array_new();
    self->losers = g_hash_table_new_full(hash_loser, same_loser, g_free, NULL);
    self->max = ORR_CONFLICTS_MAX;
    return self;
}

void
orr_conflicts_free(OrrConflicts *conflicts)
{
    if (conflicts != NULL) {
        g_ptr_array_unref(conflicts->entries);
        g_hash_table_unref(conflicts->losers);
        g_free(conflicts);
    }
}

static size_t
size_of(const OrrConflict *conflict)
{
    return conflict->key.size + conflict->field.size + conflict->lost.value.size +
           conflict->won.value.size;
}

/* Drops the oldest conflicts until at most `count` are left, and their bytes fit. */
static void
trim(OrrConflicts *self, size_t count)
{
    while (orr_conflicts_count(self) > count || self->size > ORR_CONFLICT_BYTES_MAX) {
        OrrConflict *oldest = g_ptr_array_index(self->entries, self->first++);

        self->size -= size_of(oldest);
        g_hash_table_remove(self->losers, oldest);
    }
    if (self->first > self->entries->len / 2) {
        g_ptr_array_remove_range(self->entries, 0, self->first);
        self->first = 0;
    }
}

void
orr_conflicts_set_max(OrrConflicts *conflicts, size_t count)
{
    conflicts->max = count > 0 ? count : ORR_CONFLICTS_MAX;
    trim(conflicts, conflicts->max);
}

void
orr_conflicts_clear(OrrConflicts *conflicts)
{
    trim(conflicts, 0);
}

static OrrConflict *
copy_of(OrrConflict conflict)
{
    OrrBytes *parts[] = {&conflict.key, &conflict.field, &conflict.lost.value,
                         &conflict.won.value};
    OrrConflict *copy;
    uint8_t *at;

    conflict.lost.value.size = MIN(conflict.lost.value.size, ORR_CONFLICT_VALUE_MAX);
    conflict.won.value.size = MIN(conflict.won.value.size, ORR_CONFLICT_VALUE_MAX);
    copy = g_malloc(sizeof *copy + size_of(&conflict));
    at = (uint8_t *)(copy + 1);
    for (size_t i = 0; i < G_N_ELEMENTS(parts); i++) {
        if (parts[i]->size > 0) {
            memcpy(at, parts[i]->data, parts[i]->size);
        }
        parts[i]->data = at;
        at += parts[i]->size;
    }
    *copy = conflict;
    return copy;
}

OrrStatus
orr_conflicts_add(OrrConflicts *conflicts, const OrrConflict *conflict)
{
    OrrConflict *copy;

    if (g_hash_table_contains(conflicts->losers, conflict)) {
        return ORR_EXISTS;
    }
    copy = copy_of(*conflict);
    g_ptr_array_add(conflicts->entries, copy);
    g_hash_table_add(conflicts->losers, copy);
    conflicts->size += size_of(copy);
    conflicts->total++;
    trim(conflicts, conflicts->max);
    return ORR_OK;
}

size_t
orr_conflicts_count(const OrrConflicts *conflicts)
{
    return conflicts->entries->len - conflicts->first;
}

uint64_t
orr_conflicts_total(const OrrConflicts *conflicts)
{
    return conflicts->total;
}

OrrConflict
orr_conflicts_get(const OrrConflicts *conflicts, size_t index)
{
    g_return_val_if_fail(index < orr_conflicts_count(conflicts), (OrrConflict){0});
    return *(const OrrConflict *)g_ptr_array_index(conflicts->entries,
                                                   conflicts->first + index);
}
