/* The store has a string for the item of a key, and a hash for the items of its fields:
 *
 *     key     slot * 2 + 1 for fields, u16 | the client's key
 *     value   digest u64 | the value, as orr_put_versioned() has it
 *
 * The digest needs no secret, since the sums hash it with theirs. Its first 16 bits depend
 * only on the name, so that recovery can tell a damaged name from a damaged value.
 *
 * In a node, most strings share their entries with the keyspace of the readers (trailers.h).
 */
#include "base/xxh3.h"
#include "data/keyspace_replay.h"
#include "lww/evict.h"
#include "lww/member.h"
#include "lww/spread.h"
#include "lww/sums.h"
#include "placement/bits.h"
#include "placement/siphash.h"

#include <orrery/slots.h>

#define NAME_BITS (UINT64_C(0xffff) << 48) /* of a digest */
#define PREFETCH_KEY_SIZE 128u             /* longer keys are not prefetched */
#define SCAN_STEP 8u                       /* fields at a time, in search of a live one */

/* Names */

OrrLwwName
orr_lww_name(const OrrLww *self, OrrBytes key, const OrrBytes *field)
{
    bool by_field = field != NULL && self->config.hash_slot_by == ORR_HASH_SLOT_BY_FIELD;

    return (OrrLwwName){orr_slot_of_key(by_field ? *field : key), field != NULL, key,
                        field != NULL ? *field : ORR_BYTES_EMPTY};
}

bool
orr_lww_fits(const OrrLwwName *name, OrrBytes value)
{
    return name->key.size <= ORR_LWW_KEY_SIZE_MAX && name->field.size <= ORR_KEY_SIZE_MAX &&
           name->key.size + name->field.size + value.size <= ORR_LWW_VALUE_SIZE_MAX;
}

uint64_t
orr_lww_hash(const OrrLww *self, const OrrLwwName *name)
{
    return orr_reconcile_hash_in(self->sums, name->slot, name->key,
                                 name->is_field ? &name->field : NULL);
}

static void
put_prefix(uint8_t *key, unsigned prefix)
{
    key[0] = (uint8_t)prefix;
    key[1] = (uint8_t)(prefix >> 8);
}

static OrrBytes
stored_key(OrrLww *self, const OrrLwwName *name, bool of_fields)
{
    if (self->key->len != PREFIX_SIZE + name->key.size) {
        g_byte_array_set_size(self->key, (guint)(PREFIX_SIZE + name->key.size));
    }
    put_prefix(self->key->data, name->slot * 2u + of_fields);
    (void)orr_lww_copy(self->key->data + PREFIX_SIZE, name->key);
    return orr_lww_bytes(self->key);
}

static unsigned
prefix_of(OrrBytes key)
{
    return key.size >= PREFIX_SIZE ? key.data[0] + key.data[1] * 256u : UINT_MAX;
}

void
orr_lww_set_slot(OrrRecord *record)
{
    record->slot = (uint16_t)(prefix_of(record->key) / 2 % ORR_SLOT_COUNT);
}

/* Reading */

/* Returns false if the bytes are no value. */
static bool
decode(Item *item, OrrBytes stored, GArray *shares)
{
    OrrLwwReader reader = {.rest = stored};
    OrrBytes digest = orr_get_raw(&reader, DIGEST_SIZE);

    item->digest = digest.size > 0 ? little_endian_64(digest.data) : 0;
    item->encoded = reader.rest;
    item->value = orr_get_versioned(&reader, shares);
    return !reader.failed;
}

/* The same for a record of the store, in which a string may have a trailer. */
static bool
decode_record(const OrrLww *self, Item *item, const OrrRecord *record, GArray *shares)
{
    if (record->kind != ORR_RECORD_STRING || record->field.size == 0) {
        return decode(item, record->value, shares);
    }
    item->digest = little_endian_64(record->field.data);
    item->encoded = ORR_BYTES_EMPTY;
    item->value = orr_trailers_read(self->trailers, record->field, record->value, shares);
    return true;
}

static Item
read_item(OrrLww *self, const OrrLwwName *name, GArray *shares)
{
    OrrBytes key = stored_key(self, name, name->is_field);
    Item item = {.name = *name};
    OrrRecord record;
    OrrValue field;
    bool damaged;

    if (name->is_field) {
        damaged = orr_keyspace_get_field(self->store, name->slot, key, name->field,
                                         ORR_ANY_TIME, &field) == ORR_OK &&
                  !decode(&item, field.value, shares);
    } else {
        damaged = orr_keyspace_get_shared(self->store, name->slot, key, &record) &&
                  !decode_record(self, &item, &record, shares);
    }
    if (damaged) {
        item.value = (OrrVersioned){0}; /* damaged; only before the start */
    }
    return item;
}

Item
orr_lww_read(OrrLww *self, const OrrLwwName *name)
{
    return read_item(self, name, self->shares.item);
}

Item
orr_lww_read_head(OrrLww *self, const OrrLwwName *name)
{
    return read_item(self, &(OrrLwwName){.slot = name->slot, .key = name->key},
                     self->shares.head);
}

bool
orr_lww_find_fields(OrrLww *self, const OrrLwwName *name, OrrValue *hash)
{
    return orr_keyspace_get(self->store, name->slot, stored_key(self, name, true), ORR_ANY_TIME,
                            hash) == ORR_OK;
}

bool
orr_lww_has_fields(OrrLww *self, const OrrLwwName *name)
{
    OrrValue hash;

    return orr_lww_find_fields(self, name, &hash);
}

size_t
orr_lww_count_fields(OrrLww *self, const OrrLwwName *name)
{
    OrrValue hash;

    return orr_lww_find_fields(self, name, &hash) ? hash.field_count : 0;
}

void
orr_lww_prefetch(OrrLww *lww, const OrrKeyRef *keys, size_t count)
{
    uint8_t bytes[ORR_PREFETCH_MAX][PREFIX_SIZE + PREFETCH_KEY_SIZE];
    OrrKeyRef stored[ORR_PREFETCH_MAX] = {0};
    size_t used = 0;

    for (size_t i = 0; i < MIN(count, ORR_PREFETCH_MAX); i++) {
        uint16_t slot = keys[i].slot % ORR_SLOT_COUNT;
        OrrBytes key = keys[i].key;

        if (key.size > 0 && key.size <= PREFETCH_KEY_SIZE) {
            put_prefix(bytes[used], slot * 2u);
            memcpy(bytes[used] + PREFIX_SIZE, key.data, key.size);
            stored[used] = (OrrKeyRef){{bytes[used], PREFIX_SIZE + key.size}, slot};
            used++;
            __builtin_prefetch(&lww->sums->sums[slot]);
            __builtin_prefetch(&lww->sums->counts[slot]);
        }
    }
    orr_keyspace_prefetch(lww->store, stored, used);
}

/* Walking */

typedef struct Walk {
    OrrLww *self;
    ItemFunc visit;
    void *context;
    Item item;
    bool foreign; /* a key was not written by this module */
} Walk;

static void
walk_record(const OrrRecord *record, void *context)
{
    Walk *walk = context;
    bool is_field = record->kind == ORR_RECORD_HASH_FIELD;

    if (prefix_of(record->key) / 2 != record->slot) {
        walk->foreign = true;
    } else if (is_field || record->kind == ORR_RECORD_STRING) {
        OrrBytes key =
            orr_bytes(record->key.data + PREFIX_SIZE, record->key.size - PREFIX_SIZE);

        walk->foreign |= prefix_of(record->key) % 2 != is_field;
        walk->item.name = (OrrLwwName){record->slot, is_field, key,
                                       is_field ? record->field : ORR_BYTES_EMPTY};
        if (!decode_record(walk->self, &walk->item, record, walk->self->shares.walked)) {
            walk->item.digest = 0;
        }
        walk->visit(walk->self, &walk->item, walk->context);
    }
}

void
orr_lww_walk(OrrLww *self, OrrKeyspaceCursor *cursor, size_t budget, ItemFunc visit,
             void *context)
{
    Walk walk = {.self = self, .visit = visit, .context = context};
    uint16_t last = cursor->last;

    /* slot by slot, since orr_keyspace_next_slot() passes empty ones much faster */
    for (size_t count = 0; !cursor->done && count < budget;) {
        cursor->last = cursor->slot;
        count += orr_keyspace_iterate_shared(self->store, cursor, budget - count, walk_record,
                                             &walk);
        cursor->last = last;
        if (cursor->done && cursor->slot < last) {
            uint32_t next = orr_keyspace_next_slot(self->store, cursor->slot + 1u);

            *cursor = orr_keyspace_cursor((uint16_t)MIN(next, last), last);
        }
    }
}

void
orr_lww_walk_slots(OrrLww *self, uint16_t first, uint16_t last, ItemFunc visit, void *context)
{
    OrrKeyspaceCursor cursor = orr_keyspace_cursor(first, last);

    orr_lww_walk(self, &cursor, SIZE_MAX, visit, context);
}

static bool
walk_field(const OrrValue *stored, void *context)
{
    Walk *walk = context;

    walk->self->walked_fields++;
    walk->item.name.field = stored->key;
    (void)decode(&walk->item, stored->value, walk->self->shares.walked);
    walk->visit(walk->self, &walk->item, walk->context);
    return true;
}

/* Visits the fields of a key from `cursor` on, until `*enough` is true. Returns the cursor of
 * its last step. */
static uint64_t
walk_fields(Walk *walk, uint64_t cursor, const bool *enough)
{
    OrrLwwName *name = &walk->item.name;
    uint64_t next = cursor;
    OrrValue hash;

    if (orr_lww_find_fields(walk->self, name, &hash)) {
        name->is_field = true;
        do {
            cursor = next;
            next = orr_keyspace_scan_fields(walk->self->store, name->slot, hash.key, cursor,
                                            SCAN_STEP, walk_field, walk);
        } while (next != 0 && !*enough);
    }
    return cursor;
}

void
orr_lww_walk_fields(OrrLww *self, const OrrLwwName *name, ItemFunc visit, void *context)
{
    Walk walk = {.self = self, .visit = visit, .context = context, .item.name = *name};

    (void)walk_fields(&walk, 0, &(bool){false});
}

uint64_t
orr_lww_walk_some_fields(OrrLww *self, const OrrLwwName *name, uint64_t cursor, size_t budget,
                         ItemFunc visit, void *context)
{
    Walk walk = {.self = self, .visit = visit, .context = context, .item.name = *name};
    OrrValue hash;

    walk.item.name.is_field = true;
    return orr_lww_find_fields(self, name, &hash)
               ? orr_keyspace_scan_fields(self->store, name->slot, hash.key, cursor, budget,
                                          walk_field, &walk)
               : 0;
}

typedef struct Search {
    int64_t wall_ms;
    bool found;
} Search;

static void
search_live(OrrLww *self, const Item *item, void *context)
{
    Search *search = context;

    search->found |= orr_lww_is_live(self, &item->value, search->wall_ms) &&
                     !orr_lww_is_purged(self, &item->name, &item->value);
}

/* A hash may have few values among many deletes, so the search begins where it last ended. */
bool
orr_lww_has_live_field(OrrLww *self, const OrrLwwName *name, int64_t wall_ms)
{
    Search search = {wall_ms, false};
    Walk walk = {.self = self, .visit = search_live, .context = &search, .item.name = *name};
    uint64_t *hint = &self->live_hints[orr_xxh3(name->key, 0) % LIVE_HINTS];
    uint64_t cursor = walk_fields(&walk, *hint, &search.found);

    if (!search.found && *hint != 0) {
        cursor = walk_fields(&walk, 0, &search.found);
    }
    *hint = search.found && cursor != 0 ? cursor : *hint;
    return search.found;
}

static void
walk_object(OrrLww *self, const OrrLwwName *name, ItemFunc visit, void *context)
{
    Item head = read_item(self, name, self->shares.walked);

    if (head.digest != 0) {
        visit(self, &head, context);
    }
    orr_lww_walk_fields(self, name, visit, context);
}

void
orr_lww_walk_key(OrrLww *self, OrrBytes key, ItemFunc visit, void *context)
{
    for (uint32_t slot = orr_lww_spread_next(self, key, 0); slot < ORR_SLOT_COUNT;
         slot = orr_lww_spread_next(self, key, slot + 1)) {
        walk_object(self, &(OrrLwwName){.slot = (uint16_t)slot, .key = key}, visit, context);
    }
}

void
orr_lww_list_valued(OrrLww *self, const Item *item, void *names)
{
    (void)self;
    if (lww_has_value(&item->value)) {
        orr_put_name(names, &item->name);
    }
}

void
orr_lww_each(OrrLww *self, const GByteArray *names, ItemFunc visit, void *context)
{
    OrrLwwReader reader = {.rest = orr_lww_bytes(names)};

    while (reader.rest.size > 0) {
        OrrLwwName name = orr_get_name(&reader);
        Item item = orr_lww_read(self, &name);

        visit(self, &item, context);
    }
}

/* Writing */

static bool
is_empty(const OrrVersioned *value)
{
    return !orr_lww_is_set(lww_part(value, 0)) && !orr_lww_is_set(&value->expiry.stamp) &&
           value->share_count == 0;
}

static bool
is_mortal(const OrrVersioned *value)
{
    return !lww_has_value(value) || orr_versioned_expire_ms(value) != 0;
}

/* Stamps tell two versions apart. The string, which is encoded last, counts only to find
 * damage, and a fast hash is enough for that. */
static uint64_t
digest_of(const OrrLww *self, const OrrLwwName *name, const OrrVersioned *value,
          OrrBytes encoded)
{
    OrrBytes string =
        value->write.kind == ORR_WRITE_STRING ? value->write.bytes : ORR_BYTES_EMPTY;
    uint64_t of_name = orr_xxh3(name->key, name->slot);
    uint64_t of_all;

    if (ORR_PLANTED(&self->config, SUMS_BY_XOR)) {
        return (orr_siphash_2_4(0, 0, string) & ~NAME_BITS) | 1;
    }
    if (name->is_field) {
        of_name = orr_xxh3(name->field, of_name);
    }
    encoded.size -= MIN(encoded.size, string.size);
    of_all = orr_siphash_2_4(of_name, orr_xxh3(string, 0), encoded);
    return (of_name & NAME_BITS) | (of_all & ~NAME_BITS) | 1;
}

/* Fills `blob` and returns the part behind the digest, which is empty for an empty value. */
static OrrBytes
encode(OrrLww *self, const OrrLwwName *name, const OrrVersioned *value)
{
    OrrBytes encoded;

    g_byte_array_set_size(self->blob, DIGEST_SIZE);
    if (!is_empty(value)) {
        orr_put_versioned(self->blob, value);
    }
    encoded = orr_bytes(self->blob->data + DIGEST_SIZE, self->blob->len - DIGEST_SIZE);
    store_little_endian_64(self->blob->data, digest_of(self, name, value, encoded));
    return encoded;
}

/* Applies a record of the store, which has `value`, in the entry of the readers. Returns false
 * unless it is a string that they see as it is. */
static bool
share(OrrLww *self, const OrrRecord *stored, const OrrVersioned *value)
{
    size_t size = value->write.bytes.size;
    OrrRecord record = *stored;

    if (self->readers == NULL || stored->kind != ORR_RECORD_STRING ||
        value->write.kind != ORR_WRITE_STRING) {
        return false;
    }
    record.field = orr_trailers_pack(self->trailers, stored->value, value);
    record.value = orr_bytes(stored->value.data + stored->value.size - size, size);
    return record.field.size > 0 && orr_keyspace_share(*self->readers, self->store, &record);
}

/* Applies `blob` to the store. `shown` is its value if the readers have just got it; or NULL.
 */
static OrrRecord
store(OrrLww *self, const OrrLwwName *name, const OrrVersioned *shown)
{
    OrrRecord record = {.kind = name->is_field ? ORR_RECORD_DELETE_FIELD : ORR_RECORD_DELETE,
                        .slot = name->slot,
                        .version = ++self->version,
                        .key = stored_key(self, name, name->is_field),
                        .field = name->field};

    if (self->blob->len > DIGEST_SIZE) {
        record.kind = name->is_field ? ORR_RECORD_HASH_FIELD : ORR_RECORD_STRING;
        record.value = orr_lww_bytes(self->blob);
        record.expire_ms = name->is_field ? orr_lww_part_flag(self, name) : ORR_EXPIRE_NEVER;
    }
    if (shown == NULL || !share(self, &record, shown)) {
        orr_keyspace_apply_or_abort(self->store, &record);
    }
    return record;
}

static void
count_in(OrrLww *self, uint64_t hash, uint64_t digest, const OrrVersioned *value)
{
    orr_reconcile_sums_add(self->sums, hash, digest);
    self->mortal += is_mortal(value);
    self->view.keys++;
    self->last_increment = MAX(self->last_increment, lww_last_increment(value));
}

/* `value`, which is in `blob`, takes the place of an item in the sums. */
static void
recount(OrrLww *self, const Item *old, const OrrVersioned *value)
{
    uint64_t hash = orr_lww_hash(self, &old->name);

    orr_lww_spread_count(self, &old->name,
                         (self->blob->len > DIGEST_SIZE) - (old->digest != 0));
    if (old->digest != 0) {
        orr_reconcile_sums_remove(self->sums, hash, old->digest);
        self->mortal -= is_mortal(&old->value);
        self->view.keys--;
    }
    if (self->blob->len > DIGEST_SIZE) {
        count_in(self, hash, little_endian_64(self->blob->data), value);
    }
}

/* True if the item has the value that is in `blob`. */
static bool
is_unchanged(const OrrLww *self, const Item *old, OrrBytes encoded)
{
    g_autoptr(GByteArray) bytes = NULL;

    if (old->digest == 0 || old->encoded.size > 0) {
        return orr_bytes_equal(encoded, old->encoded);
    }
    if (old->digest != little_endian_64(self->blob->data)) {
        return false;
    }
    bytes = g_byte_array_new();
    orr_put_versioned(bytes, &old->value);
    return orr_bytes_equal(encoded, orr_lww_bytes(bytes));
}

OrrBytes
orr_lww_put(OrrLww *self, const Item *old, const OrrVersioned *value, OrrLwwChangeKind kind)
{
    OrrBytes encoded = encode(self, &old->name, value);
    OrrRecord record;

    if (is_unchanged(self, old, encoded)) {
        return encoded;
    }
    recount(self, old, value);
    if (self->watch != NULL) {
        self->watch(self->watch_context, &(OrrLwwChange){kind, old->name, old->value, *value});
    }
    orr_lww_show_change(self, old, value); /* first: `value` may point into the store */
    record = store(self, &old->name, value);
    self->config.sink.store(self->config.sink.context, &record);
    return encoded;
}

/* Before the start */

static void
import_item(OrrLww *self, const Item *old, void *value)
{
    if (!orr_bytes_equal(encode(self, &old->name, value), old->encoded)) {
        recount(self, old, value);
        (void)store(self, &old->name, NULL);
    }
}

static void
import_name(OrrLww *self, const OrrLwwName *name, OrrVersioned *value)
{
    Item old = orr_lww_read(self, name);

    import_item(self, &old, value);
}

OrrStatus
orr_lww_import(OrrLww *lww, const OrrRecord *record)
{
    bool is_field =
        record->kind == ORR_RECORD_HASH_FIELD || record->kind == ORR_RECORD_DELETE_FIELD;
    bool deletes = record->kind == ORR_RECORD_DELETE || record->kind == ORR_RECORD_DELETE_FIELD;
    bool is_whole = record->kind == ORR_RECORD_STRING || record->kind == ORR_RECORD_DELETE;
    OrrVersioned none = {0};
    OrrLwwName name = {record->slot, is_field, record->key,
                       is_field ? record->field : ORR_BYTES_EMPTY};
    OrrVersioned value = {
        .write = {.stamp = {.wall_ms = 1, .incarnation = record->version},
                  .kind = ORR_WRITE_STRING,
                  .expire_ms = is_field ? record->field_expire_ms : record->expire_ms,
                  .bytes = record->value}};
    OrrVersion expire_version = is_field ? record->expire_version : record->version;
    OrrVersioned head = {
        .expiry = {{.wall_ms = 1, .incarnation = expire_version}, record->expire_ms}};

    if (!(is_field || is_whole || record->kind == ORR_RECORD_EXPIRE) ||
        record->slot >= ORR_SLOT_COUNT || orr_record_is_in_pieces(record) ||
        !orr_lww_is_valid(&value) || !orr_lww_is_valid(&head)) {
        return ORR_INVALID;
    }
    if (!orr_lww_fits(&name, record->value)) {
        return ORR_FULL;
    }
    if (is_whole && orr_lww_has_fields(lww, &name)) {
        g_autoptr(GByteArray) names = g_byte_array_new();

        orr_lww_walk_fields(lww, &name, orr_lww_list_valued, names);
        orr_lww_each(lww, names, import_item, &none);
    }
    if (is_field || is_whole) {
        import_name(lww, &name, deletes ? &none : &value);
    }
    if (!is_whole && !deletes) {
        import_name(lww, &(OrrLwwName){.slot = name.slot, .key = name.key},
                    record->expire_ms != ORR_EXPIRE_NEVER ? &head : &none);
    }
    orr_marks_raise(lww->seen, orr_marks_entry(&value.write.stamp));
    lww->firm = orr_mark_of(&value.write.stamp);
    lww->imported = true;
    return ORR_OK;
}

void
orr_lww_set_import_end(OrrLww *lww, uint64_t offset, OrrVersion version)
{
    MarkOf end = {.incarnation = MARKS_IMPORT_END, .mark = offset};

    orr_marks_raise(lww->seen, end);
    orr_marks_raise(lww->floor, end);
    end.incarnation += MIN(version, UINT64_MAX / 4); /* The encoding doubles an incarnation. */
    orr_marks_raise(lww->seen, end);
}

static void
list_damaged(OrrLww *self, const Item *item, void *names)
{
    if (item->digest != digest_of(self, &item->name, &item->value, item->encoded)) {
        orr_put_name(names, &item->name);
    }
}

/* A string stays for an audit to see, with the earliest of all stamps. Under a damaged name it
 * would spread to the other members as a new key. */
static void
demote(OrrLww *self, const Item *item, void *context)
{
    uint64_t wrong = item->digest ^ digest_of(self, &item->name, &item->value, item->encoded);
    OrrVersioned value = {0};

    (void)context;
    if (item->value.write.kind == ORR_WRITE_STRING && (wrong & NAME_BITS) == 0) {
        value.write = (OrrWrite){.stamp = {.logical = 1},
                                 .kind = ORR_WRITE_STRING,
                                 .expire_ms = orr_versioned_expire_ms(&item->value),
                                 .bytes = item->value.write.bytes};
    }
    (void)encode(self, &item->name, &value);
    (void)store(self, &item->name, NULL);
    self->view.damaged++;
}

static void
recover_item(OrrLww *self, const Item *item, void *context)
{
    OrrStamp latest = orr_versioned_latest(&item->value);
    OrrStamp *last = &self->clock.last;

    (void)context;
    count_in(self, orr_lww_hash(self, &item->name), item->digest, &item->value);
    orr_lww_spread_count(self, &item->name, 1);
    orr_lww_show_item(self, item);
    if (!orr_id_equal(&latest.node, &self->config.self)) {
        self->firm = MAX(self->firm, orr_mark_of(&latest));
    }
    if (!orr_id_equal(&item->value.write.replaced.node, &self->config.self)) {
        self->firm = MAX(self->firm, orr_mark_of(&item->value.write.replaced));
    }
    orr_stamp_set_mark(last, MAX(orr_mark_of(last), orr_mark_of(&latest)));
    for (size_t i = 0; i < lww_part_count(&item->value); i++) {
        /* The log has this member's operations in order, also after the last marks. */
        if (orr_lww_same_origin(lww_part(&item->value, i), last)) {
            orr_marks_raise(self->seen, orr_marks_entry(lww_part(&item->value, i)));
        }
    }
    orr_lww_note_shown(self, &item->value);
}

/* An entry that changes its place stays in its bucket, so the iteration can go on. */
static void
recover_record(const OrrRecord *record, void *context)
{
    Walk *walk = context;
    OrrRecord stored = *record;

    walk_record(record, walk);
    walk->self->cache.had_parts |= record->kind != ORR_RECORD_STRING && record->expire_ms != 0;
    if (record->kind == ORR_RECORD_STRING) {
        stored.key = stored_key(walk->self, &walk->item.name, false);
        (void)share(walk->self, &stored, &walk->item.value);
    }
}

bool
orr_lww_recover(OrrLww *self)
{
    g_autoptr(GByteArray) damaged = g_byte_array_new();
    OrrKeyspaceCursor cursor = orr_keyspace_cursor(0, ORR_SLOT_COUNT - 1);
    Walk walk = {.self = self, .visit = list_damaged, .context = damaged};

    (void)orr_keyspace_iterate(self->store, &cursor, SIZE_MAX, walk_record, &walk);
    if (walk.foreign) {
        return false;
    }
    self->version = orr_keyspace_version(self->store);
    if (self->imported) { /* the host may have changed the store since then */
        memset(self->sums->sums, 0, sizeof self->sums->sums);
        memset(self->sums->counts, 0, sizeof self->sums->counts);
        self->sums->total = self->view.keys = self->mortal = 0;
        orr_lww_spread_clear(self);
    }
    orr_lww_each(self, damaged, demote, NULL);
    cursor = orr_keyspace_cursor(0, ORR_SLOT_COUNT - 1);
    walk.visit = recover_item;
    (void)orr_keyspace_iterate(self->store, &cursor, SIZE_MAX, recover_record, &walk);
    return true;
}
