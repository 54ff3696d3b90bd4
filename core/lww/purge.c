/* Removing many items in the background.
 *
 * A purge names the writes that are to go by a version vector, so later ones stay. It is stored
 * with the marks. Until its walk reaches an item, each use of that item removes it first.
 */
#include "lww/blind.h"
#include "wire/decimal.h"

#include <orrery/slots.h>

#define PURGES_MAX 64u /* beyond that, items are removed at once */
#define PAUSE_NS (2 * ORR_NS_PER_MS)

typedef struct Purge {
    Marks *writes;
    Mark until;      /* later writes stay, too */
    GByteArray *key; /* the hash whose fields go; NULL: all items */
    uint16_t slot;
    OrrKeyspaceCursor items;
    uint64_t fields; /* the cursor in the hash */
} Purge;

static Purge *
purge_at(const OrrLww *self, guint index)
{
    return g_ptr_array_index(self->purge.all, index);
}

static OrrLwwName
name_of(const Purge *purge)
{
    return (OrrLwwName){.slot = purge->slot, .key = orr_lww_bytes(purge->key)};
}

void
orr_lww_purge_free(void *data)
{
    Purge *purge = data;

    g_array_unref(purge->writes);
    if (purge->key != NULL) {
        g_byte_array_unref(purge->key);
    }
    g_free(purge);
}

static Purge *
add_purge(OrrLww *self, const OrrLwwName *hash, Mark until)
{
    Purge *purge = g_new(Purge, 1);

    *purge = (Purge){.writes = orr_marks_new(),
                     .until = until,
                     .items = orr_keyspace_cursor(0, ORR_SLOT_COUNT - 1)};
    if (hash != NULL) {
        purge->slot = hash->slot;
        purge->key = g_byte_array_sized_new(1);
        orr_put_raw(purge->key, hash->key);
    }
    g_ptr_array_add(self->purge.all, purge);
    return purge;
}

/* Single items */

static bool
takes(const Purge *purge, const OrrLwwName *name, const OrrVersioned *value)
{
    return (purge->key == NULL || (name->is_field && name->slot == purge->slot &&
                                   orr_bytes_equal(name->key, name_of(purge).key))) &&
           lww_has_value(value) && lww_last_write(value) <= purge->until &&
           orr_lww_is_within(purge->writes, value);
}

bool
orr_lww_is_purged(const OrrLww *self, const OrrLwwName *name, const OrrVersioned *value)
{
    for (guint i = 0; i < self->purge.all->len; i++) {
        if (takes(purge_at(self, i), name, value)) {
            return true;
        }
    }
    return false;
}

/* Concurrent increments keep the expiry of their counter. A removal with the stamp of a later
 * EXPIRE would also take a concurrent SET before that. */
static void
remove_but_shares(OrrLww *self, const Item *item, const OrrVersioned *rest)
{
    if (orr_lww_is_set(&item->value.expiry.stamp) &&
        !lww_is_expired(&item->value, self->now.wall_ms)) {
        orr_lww_remove_write(self, item, rest);
    } else {
        int64_t number;
        bool may_count =
            rest->share_count > 0 || orr_decimal_read(item->value.write.bytes, &number);

        orr_lww_keep_shares(self, item, rest, may_count ? orr_versioned_expire_ms(rest) : 0);
    }
}

void
orr_lww_remove_but_expiry(OrrLww *self, const Item *item, void *context)
{
    OrrVersioned rest = orr_lww_after(self, &item->value, UINT64_MAX);

    (void)context;
    remove_but_shares(self, item, &rest);
}

bool
orr_lww_remove_if_purged(OrrLww *self, const Item *item)
{
    if (!orr_lww_is_purged(self, &item->name, &item->value)) {
        return false;
    }
    orr_lww_remove_but_expiry(self, item, NULL);
    return true;
}

static bool
began_within(const OrrLww *self, const OrrVersioned *value, const OrrCounterShare *share,
             const void *marks)
{
    OrrStamp first = orr_lww_first_increment(value, share);

    (void)self;
    orr_stamp_set_mark(&first, MAX(orr_mark_of(&first), 1));
    return orr_marks_have(marks, &first);
}

/* A sum cannot be split, so it goes with its concurrent increments, as in blind.c. If a member
 * has deleted or replaced the item since, its write says exactly which increments stay. */
void
orr_lww_remove_old_part(OrrLww *self, const Item *item, void *marks)
{
    const OrrStamp *write = lww_part(&item->value, 0);
    OrrVersioned rest = item->value;

    if (orr_lww_is_set(write) && !orr_marks_have(marks, write)) {
        return;
    }
    bool has_old_part = orr_lww_replace_shares(self, &rest, began_within, marks) ||
                        rest.write.kind == ORR_WRITE_STRING;

    if (has_old_part && !orr_lww_remove_if_purged(self, item)) {
        remove_but_shares(self, item, &rest);
    }
}

static void
remove_purged(OrrLww *self, const Item *item, void *context)
{
    (void)context;
    (void)orr_lww_remove_if_purged(self, item);
}

void
orr_lww_purge_item(OrrLww *self, const OrrLwwName *name)
{
    if (self->purge.all->len > 0) {
        OrrLwwName whole = lww_whole_key(name);
        Item item = orr_lww_read(self, &whole);

        remove_purged(self, &item, NULL);
        item = orr_lww_read(self, name);
        remove_purged(self, &item, NULL);
    }
}

void
orr_lww_purge_key(OrrLww *self, OrrBytes key)
{
    if (self->purge.all->len > 0) {
        g_autoptr(GByteArray) names = g_byte_array_new();

        orr_lww_walk_key(self, key, orr_lww_list_valued, names);
        orr_lww_each(self, names, remove_purged, NULL);
    }
}

void
orr_lww_purge_now(OrrLww *lww, OrrBytes key, const OrrBytes *field)
{
    OrrLwwName name = orr_lww_name(lww, key, field);

    if (orr_lww_fits(&name, ORR_BYTES_EMPTY)) {
        orr_lww_purge_item(lww, &name);
    }
}

/* Beginning and end */

bool
orr_lww_purge(OrrLww *self, const OrrLwwName *hash, const Marks *writes, Mark until)
{
    Purge *purge;

    if (!self->purge.allowed || self->purge.all->len >= PURGES_MAX ||
        (hash != NULL ? orr_lww_count_fields(self, hash) : self->view.keys) <=
            self->batch_size) {
        return false;
    }
    purge = add_purge(self, hash, until);
    orr_marks_copy(purge->writes, writes != NULL ? writes : self->seen);
    if (writes == NULL) {
        orr_marks_join(purge->writes, self->shown);
    }
    self->purge.at = self->now.mono_ns;
    self->requests_sync = true;
    orr_lww_store_marks(self);
    return true;
}

/* During a repair no version vector names just the writes that this member has. The delete of a
 * hash's head ends its expiry, so it must not reach the others before those of the fields. */
static bool
may_unlink(OrrLww *self, const OrrLwwName *hash)
{
    for (guint i = 0; i < self->shown->len; i++) {
        if (!orr_marks_imply(self->seen, orr_marks_at(self->shown, i))) {
            return false;
        }
    }
    if (hash != NULL) {
        Item head = orr_lww_read(self, hash);

        return orr_versioned_expire_ms(&head.value) == 0;
    }
    return true;
}

/* The position advances at once, and no peer counts as having it before the purge has ended. */
bool
orr_lww_unlink(OrrLww *self, const OrrLwwName *hash, const OrrRecord *record)
{
    if (!self->purge.unlinks || !may_unlink(self, hash) ||
        !orr_lww_purge(self, hash, NULL, UINT64_MAX)) {
        return false;
    }
    for (guint i = 0; i < self->peers->len; i++) {
        Peer *peer = lww_peer_at(self, i);

        if (peer->position >= self->purge.end) {
            peer->before_purge = orr_lww_position(self);
        }
    }
    self->purge.end = UINT64_MAX;
    if (self->config.sink.changed != NULL) {
        self->config.sink.changed(self->config.sink.context, record);
    }
    for (uint64_t before = orr_lww_position(self);
         hash == NULL && orr_lww_position(self) == before && self->purge.all->len > 0;) {
        orr_lww_purge_step(self);
    }
    return true;
}

void
orr_lww_purge_step(OrrLww *self)
{
    g_autoptr(GByteArray) names = g_byte_array_new();
    Purge *purge = purge_at(self, 0);

    if (purge->key == NULL) {
        orr_lww_walk(self, &purge->items, self->batch_size, orr_lww_list_valued, names);
    } else {
        OrrLwwName hash = name_of(purge);

        purge->fields = orr_lww_walk_some_fields(self, &hash, purge->fields, self->batch_size,
                                                 orr_lww_list_valued, names);
    }
    orr_lww_each(self, names, remove_purged, NULL);
    self->purge.at = self->now.mono_ns + PAUSE_NS;
    if (purge->key == NULL ? purge->items.done : purge->fields == 0) {
        g_ptr_array_remove_index(self->purge.all, 0);
        orr_lww_store_marks(self);
    }
    if (self->purge.all->len == 0) {
        self->purge.end = MIN(self->purge.end, orr_lww_position(self));
    }
}

void
orr_lww_set_batch_size(OrrLww *lww, size_t size)
{
    lww->batch_size = MAX(size, 2);
}

void
orr_lww_allow_purges(OrrLww *lww, bool allowed)
{
    lww->purge.allowed = allowed;
    while (!allowed && lww->purge.all->len > 0) {
        orr_lww_purge_step(lww);
    }
}

void
orr_lww_set_unlinking(OrrLww *lww, bool unlinks)
{
    lww->purge.unlinks = unlinks;
}

bool
orr_lww_is_unlinking(const OrrLww *lww)
{
    return lww->purge.end == UINT64_MAX;
}

bool
orr_lww_is_purging(const OrrLww *lww)
{
    return lww->purge.all->len > 0;
}

/* On disk: count | (until | 1 and the name of a hash, or 0 | writes) ... */

void
orr_lww_put_purges(const OrrLww *self, GByteArray *bytes)
{
    orr_put_number(bytes, self->purge.all->len);
    for (guint i = 0; i < self->purge.all->len; i++) {
        const Purge *purge = purge_at(self, i);

        orr_put_number(bytes, purge->until);
        orr_put_number(bytes, purge->key != NULL);
        if (purge->key != NULL) {
            OrrLwwName hash = name_of(purge);

            orr_put_name(bytes, &hash);
        }
        orr_put_marks(bytes, purge->writes);
    }
}

void
orr_lww_get_purges(OrrLww *self, OrrLwwReader *reader)
{
    uint64_t count = reader->rest.size > 0 ? orr_get_number(reader) : 0;

    reader->failed |= count > PURGES_MAX;
    for (uint64_t i = 0; i < count && !reader->failed; i++) {
        Mark until = orr_get_number(reader);
        bool of_hash = orr_get_number(reader) != 0;
        OrrLwwName hash = of_hash ? orr_get_name(reader) : (OrrLwwName){0};

        orr_get_marks(reader, add_purge(self, of_hash ? &hash : NULL, until)->writes);
        self->purge.end = UINT64_MAX;
        self->purge.at = self->now.mono_ns;
    }
}
