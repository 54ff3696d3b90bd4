#include "lww/renames.h"

#include "base/xxh3.h"

static bool
is_rename_beyond(const Marks *marks, const OrrCounterShare *share)
{
    return share->count == 0 && share->number == NOTE_RENAMED &&
           !orr_marks_have(marks, &share->stamp);
}

bool
orr_lww_is_renamed_beyond(const Marks *marks, const OrrVersioned *value)
{
    for (size_t i = 0; i < value->share_count; i++) {
        if (is_rename_beyond(marks, &value->shares[i])) {
            return true;
        }
    }
    return false;
}

void
orr_lww_set_renaming(OrrLww *lww, bool renames)
{
    lww->renames = renames;
}

/* Exports */

/* A repair that has not finished may have brought the note, and with it the new name. */
static bool
awaits_rename(OrrLww *self, const OrrLwwName *name, const OrrCounterShare *note)
{
    Item item = orr_lww_read(self, name);
    const OrrCounterShare *held = orr_lww_find_share(&item.value, note);
    MarkOf rename = orr_marks_entry(&note->stamp);

    return (held == NULL || held->sum < note->sum) && orr_lww_may_arrive(self, &rename);
}

bool
orr_lww_export_is_early(OrrLww *lww, OrrBytes items)
{
    OrrLwwReader reader = {.rest = items};

    orr_get_marks(&reader, lww->read[0]);
    while (reader.rest.size > 0 && !reader.failed) {
        OrrLwwName name = orr_get_name(&reader);
        OrrVersioned value = orr_get_versioned(&reader, lww->shares.received);

        for (size_t i = 0; i < value.share_count && !reader.failed; i++) {
            if (is_rename_beyond(lww->seen, &value.shares[i]) &&
                orr_lww_fits(&name, value.write.bytes) &&
                awaits_rename(lww, &name, &value.shares[i])) {
                return true;
            }
        }
    }
    return false;
}

/* Repairs */

static gpointer
hash_of(OrrBytes key)
{
    return GUINT_TO_POINTER((guint)orr_xxh3(key, 0));
}

bool
orr_lww_is_held(const OrrLww *self, OrrBytes key)
{
    return self->compare.held->len > 0 &&
           g_hash_table_contains(self->compare.held_keys, hash_of(key));
}

static bool
must_wait(const OrrLww *self, const OrrLwwName *name, const OrrVersioned *value)
{
    return (!self->cache.is_one && self->compare.large_slot != name->slot + 1u) ||
           orr_lww_is_held(self, name->key) || orr_lww_is_renamed_beyond(self->seen, value);
}

/* Returns the name of the item, as it is encoded. */
static GBytes *
skip_item(OrrLww *self, OrrLwwReader *reader)
{
    const uint8_t *start = reader->rest.data;
    GBytes *name;

    (void)orr_get_name(reader);
    name = g_bytes_new_static(start, (size_t)(reader->rest.data - start));
    (void)orr_get_versioned(reader, self->shares.received);
    return name;
}

/* The sender repeats a slot after each RENAME in it. Its last version of an item includes the
 * earlier ones, and takes the place of the first: the head of a hash must precede the fields.
 */
static void
keep_last_versions(OrrLww *self)
{
    Compare *compare = &self->compare;
    OrrBytes all = orr_lww_bytes(compare->held);
    g_autofree uint8_t *bytes = g_byte_array_steal(compare->held, NULL);
    g_autoptr(GHashTable) last = g_hash_table_new_full(g_bytes_hash, g_bytes_equal,
                                                       (GDestroyNotify)g_bytes_unref, g_free);

    for (OrrLwwReader reader = {.rest = all}; reader.rest.size > 0;) {
        OrrBytes item = reader.rest;
        GBytes *name = skip_item(self, &reader);

        item.size -= reader.rest.size;
        g_hash_table_replace(last, name, g_memdup2(&item, sizeof item));
    }
    compare->held_count = g_hash_table_size(last);
    for (OrrLwwReader reader = {.rest = all}; reader.rest.size > 0;) {
        g_autoptr(GBytes) name = skip_item(self, &reader);
        const OrrBytes *item = g_hash_table_lookup(last, name);

        if (item != NULL) {
            orr_put_raw(compare->held, *item);
            g_hash_table_remove(last, name);
        }
    }
    compare->held_distinct_size = compare->held->len;
}

/* The sender takes its stamps for accepted when this member has read them. */
bool
orr_lww_hold_early(OrrLww *self, OrrLwwReader *reader, Peer *peer)
{
    OrrLwwReader after = *reader;
    OrrLwwName name = orr_get_name(&after);
    OrrVersioned value = orr_get_versioned(&after, self->shares.received);

    if (after.failed || !must_wait(self, &name, &value) ||
        !orr_lww_accept(self, peer, &value)) {
        return false;
    }
    orr_put_raw(self->compare.held,
                orr_bytes(reader->rest.data, reader->rest.size - after.rest.size));
    g_hash_table_add(self->compare.held_keys, hash_of(name.key));
    self->compare.held_count++;
    *reader = after;
    if (self->compare.held->len / 2 > MAX(self->compare.held_distinct_size, HELD_SIZE_MAX)) {
        keep_last_versions(self);
    }
    return true;
}

void
orr_lww_clear_held(OrrLww *self)
{
    g_free(g_byte_array_steal(self->compare.held, NULL));
    g_hash_table_remove_all(self->compare.held_keys);
    self->compare.held_count = self->compare.held_distinct_size = 0;
}

void
orr_lww_drop_held(OrrLww *self, bool is_done)
{
    Compare *compare = &self->compare;
    OrrLwwReader held = {.rest = orr_lww_bytes(compare->held)};

    if (is_done) {
        compare->large_slot = compare->broken_slot = 0;
    } else if (held.rest.size > 0) {
        uint32_t slot = orr_get_name(&held).slot + 1u;

        compare->large_slot = slot == compare->broken_slot ? slot : compare->large_slot;
        compare->broken_slot = slot;
    }
    orr_lww_clear_held(self);
}
