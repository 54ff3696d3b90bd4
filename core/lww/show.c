/* The data that readers see, as records for sink.changed(). */
#include "lww/member.h"
#include "wire/decimal.h"

/* The host may have dropped a hash that expires this soon: its clock is read apart. */
#define SOON_MS 1000

/* The expiry of a hash, as far as it concerns the fields. */
typedef struct HashLife {
    int64_t expire_ms;
    Mark end; /* not 0: the hash has expired, and readers see only later writes */
} HashLife;

static HashLife
life_of(const OrrLww *self, const OrrVersioned *head)
{
    if (lww_is_expired(head, self->now.wall_ms) && !lww_has_value(head)) {
        return (HashLife){.end = orr_lww_end_of(head)};
    }
    return (HashLife){.expire_ms = orr_versioned_expire_ms(head)};
}

static HashLife
stored_life(OrrLww *self, const OrrLwwName *name)
{
    Item head;

    if (!name->is_field) {
        return (HashLife){0};
    }
    head = orr_lww_read_head(self, name);
    return life_of(self, &head.value);
}

/* Deadlines that stamps have passed before this member's clock */

typedef struct Due {
    int64_t deadline_ms;
    uint16_t slot;
    size_t size;
    uint8_t key[];
} Due;

static gint
order_due(gconstpointer one, gconstpointer other, gpointer unused)
{
    const Due *a = one;
    const Due *b = other;

    (void)unused;
    if (a->deadline_ms != b->deadline_ms) {
        return a->deadline_ms < b->deadline_ms ? -1 : 1;
    }
    if (a->size != b->size || a->slot != b->slot) {
        return a->size < b->size || (a->size == b->size && a->slot < b->slot) ? -1 : 1;
    }
    return memcmp(a->key, b->key, a->size);
}

GTree *
orr_lww_due_new(void)
{
    return g_tree_new_full(order_due, NULL, g_free, NULL);
}

/* The host drops the whole key at this deadline, also the writes whose stamps are later. The
 * tree has at most one entry for each key and deadline within the skew of the clocks. */
static void
note_due(OrrLww *self, const OrrLwwName *name, int64_t deadline_ms, int64_t written_ms)
{
    if (deadline_ms > self->now.wall_ms && deadline_ms <= written_ms) {
        Due *due = g_malloc(sizeof *due + name->key.size);

        due->deadline_ms = deadline_ms;
        due->slot = name->slot;
        due->size = name->key.size;
        if (due->size > 0) {
            memcpy(due->key, name->key.data, due->size);
        }
        g_tree_replace(self->due, due, due);
    }
}

static gboolean
take_first(gpointer due, gpointer value, gpointer first)
{
    (void)value;
    *(Due **)first = due;
    return TRUE;
}

void
orr_lww_show_due(OrrLww *self)
{
    while (g_tree_nnodes(self->due) > 0) {
        Due *due = NULL;

        g_tree_foreach(self->due, take_first, &due);
        if (due->deadline_ms > self->now.wall_ms) {
            return;
        }
        g_tree_steal(self->due, due);
        orr_lww_show_key(
            self, &(OrrLwwName){.slot = due->slot, .key = orr_bytes(due->key, due->size)});
        g_free(due);
    }
}

/* Records */

static void
tell(OrrLww *self, const OrrLwwName *name, OrrRecord record)
{
    record.slot = name->slot;
    record.key = name->key;
    record.field = name->field;
    if (self->config.sink.changed != NULL) {
        self->config.sink.changed(self->config.sink.context, &record);
    }
}

/* Returns false if readers see nothing of the value. */
static bool
show_value(OrrLww *self, const OrrLwwName *name, const OrrVersioned *value,
           const HashLife *hash)
{
    OrrRecord record = {.kind = ORR_RECORD_STRING,
                        .value = value->write.bytes,
                        .expire_ms = orr_versioned_expire_ms(value)};
    OrrVersioned rest;
    OrrReading reading;
    uint8_t text[24];
    Mark end = hash->end;

    if (orr_lww_is_purged(self, name, value)) {
        return false;
    }
    if (orr_lww_has_next_life(self, value, self->now.wall_ms)) {
        end = MAX(end, orr_lww_end_of(value));
        record.expire_ms = 0;
    }
    if (end != 0) {
        rest = orr_lww_after(self, value, end);
        value = &rest;
    }
    reading = orr_versioned_read(value, -1);
    if (reading.kind == ORR_READING_NONE) {
        return false;
    }
    if (reading.kind == ORR_READING_NUMBER) {
        record.value = orr_bytes(text, orr_decimal_write(reading.number, text));
    }
    if (name->is_field) {
        record.kind = ORR_RECORD_HASH_FIELD;
        record.field_expire_ms = record.expire_ms;
        record.expire_ms = hash->expire_ms;
    }
    note_due(self, name, record.expire_ms, orr_mark_ms(lww_last_write(value)));
    note_due(self, name, record.field_expire_ms, orr_mark_ms(lww_last_write(value)));
    tell(self, name, record);
    return true;
}

static void
show_field(OrrLww *self, const Item *item, void *hash)
{
    (void)show_value(self, &item->name, &item->value, hash);
}

void
orr_lww_show_item(OrrLww *self, const Item *item)
{
    HashLife hash = stored_life(self, &item->name);

    (void)show_value(self, &item->name, &item->value, &hash);
}

/* The host may still have the fields of an expired hash, and a later field would revive them.
 * OrrLww.cleared saves the walk for each further field. */
static void
show_next_life(OrrLww *self, const OrrLwwName *name, HashLife *hash, bool again)
{
    OrrLwwName whole = lww_whole_key(name);
    uint64_t key = orr_lww_hash(self, &whole);
    uint64_t *cleared = &self->cleared[key % LIVE_HINTS];

    if (again || *cleared != (key ^ hash->end)) {
        *cleared = key ^ hash->end;
        tell(self, &whole, (OrrRecord){.kind = ORR_RECORD_DELETE});
        orr_lww_walk_fields(self, &whole, show_field, hash);
    }
}

static void
show_expiry(OrrLww *self, const Item *old, const OrrVersioned *head)
{
    HashLife hash = life_of(self, head);

    if (hash.end != 0) {
        show_next_life(self, &old->name, &hash, true);
    } else if (hash.expire_ms == orr_versioned_expire_ms(&old->value)) {
        return;
    } else if (lww_is_expired(&old->value, self->now.wall_ms + SOON_MS)) {
        orr_lww_walk_fields(self, &old->name, show_field, &hash);
    } else {
        note_due(self, &old->name, hash.expire_ms, self->clock.last.wall_ms);
        tell(self, &old->name,
             (OrrRecord){.kind = ORR_RECORD_EXPIRE, .expire_ms = hash.expire_ms});
    }
}

static bool
outlasts(OrrLww *self, const OrrVersioned *value, Mark end)
{
    OrrVersioned rest = orr_lww_after(self, value, end);

    return lww_has_value(&rest);
}

void
orr_lww_show_change(OrrLww *self, const Item *old, const OrrVersioned *value)
{
    const OrrLwwName *name = &old->name;

    if (lww_has_value(value)) {
        HashLife hash = stored_life(self, name);

        if (hash.end != 0 && outlasts(self, value, hash.end)) {
            show_next_life(self, name, &hash, false);
        }
        if (show_value(self, name, value, &hash)) {
            return;
        }
    }
    if (lww_has_value(&old->value)) {
        tell(self, name,
             (OrrRecord){.kind = name->is_field ? ORR_RECORD_DELETE_FIELD : ORR_RECORD_DELETE});
    } else if (!name->is_field) {
        show_expiry(self, old, value);
    }
}

void
orr_lww_show_key(OrrLww *self, const OrrLwwName *name)
{
    Item head = orr_lww_read_head(self, name);
    HashLife hash = life_of(self, &head.value);

    tell(self, &head.name, (OrrRecord){.kind = ORR_RECORD_DELETE});
    orr_lww_show_item(self, &head);
    orr_lww_walk_fields(self, &head.name, show_field, &hash);
}
