#include "data/keyspace_private.h"

#include <glib.h>

/* The value of a hash's entry, native byte order, at any alignment:
 *
 *     floor u64 | newest u64 | live u32 | deleted u32 | [expiring u32] |
 *     fields, or an OrrTable of them
 *     field: version u64 | name size u16 | value size u16 |
 *            [expire ms i64] [version of the expiry u64, if it is newer] | name | value
 *
 * `expiring` is there if ORR_ENTRY_FIELDS_EXPIRE says so. The two highest bits of a name's size
 * say what there is of the expiry. A field's value size DELETED_MARK stands for a deletion that
 * is kept. */
#define HEAD_SIZE 24u
#define HEAD_SIZE_MAX 28u
#define FIELD_HEAD_SIZE 12u
#define FIELD_EXPIRES 0x8000u
#define FIELD_OWN_TIME 0x4000u
#define FIELD_NAME_SIZE 0x3fffu
#define DELETED_MARK UINT16_MAX

static size_t
head_size(const OrrHash *hash)
{
    return hash->expiring > 0 ? HEAD_SIZE_MAX : HEAD_SIZE;
}

static void
head_write(uint8_t *at, const OrrHash *hash)
{
    memcpy(at, &hash->floor, 8);
    memcpy(at + 8, &hash->newest, 8);
    memcpy(at + 16, &hash->live, 4);
    memcpy(at + 20, &hash->deleted, 4);
    if (hash->expiring > 0) {
        memcpy(at + HEAD_SIZE, &hash->expiring, 4);
    }
}

OrrHash
orr_hash_read(const OrrEntry *entry)
{
    OrrBytes value = orr_entry_value(entry);
    OrrHash hash = {.small = orr_entry_type(entry) != ORR_ENTRY_TABLE_HASH};

    if (orr_entry_type(entry) == ORR_ENTRY_DELETED) {
        return hash;
    }
    memcpy(&hash.floor, value.data, 8);
    memcpy(&hash.newest, value.data + 8, 8);
    memcpy(&hash.live, value.data + 16, 4);
    memcpy(&hash.deleted, value.data + 20, 4);
    if ((entry->flags & ORR_ENTRY_FIELDS_EXPIRE) != 0) {
        memcpy(&hash.expiring, value.data + HEAD_SIZE, 4);
    }
    if (hash.small) {
        hash.fields = orr_bytes(value.data + head_size(&hash), value.size - head_size(&hash));
    } else {
        memcpy(&hash.table, value.data + head_size(&hash), sizeof hash.table);
    }
    return hash;
}

/* Reads what there is of a field's expiry; returns its size. */
static size_t
read_expiry(const uint8_t *at, unsigned what, OrrField *field)
{
    size_t size = 0;

    field->expire_ms = ORR_EXPIRE_NEVER;
    field->expire_version = field->version;
    if ((what & FIELD_EXPIRES) != 0) {
        memcpy(&field->expire_ms, at, 8);
        size += 8;
    }
    if ((what & FIELD_OWN_TIME) != 0) {
        memcpy(&field->expire_version, at + size, 8);
        size += 8;
    }
    return size;
}

bool
orr_small_field_next(OrrBytes *rest, OrrField *field)
{
    uint16_t name_size;
    uint16_t value_size;
    size_t size = FIELD_HEAD_SIZE;

    if (rest->size == 0) {
        return false;
    }
    memcpy(&field->version, rest->data, 8);
    memcpy(&name_size, rest->data + 8, 2);
    memcpy(&value_size, rest->data + 10, 2);
    size += read_expiry(rest->data + size, name_size, field);
    field->deleted = value_size == DELETED_MARK;
    field->name = orr_bytes(rest->data + size, name_size & FIELD_NAME_SIZE);
    size += field->name.size;
    field->value = orr_bytes(rest->data + size, field->deleted ? 0u : value_size);
    size += field->value.size;
    field->blob = NULL;
    rest->data += size;
    rest->size -= size;
    return true;
}

OrrField
orr_field_of_entry(const OrrEntry *entry)
{
    return (OrrField){.version = entry->version,
                      .deleted = !orr_entry_is_live(entry),
                      .name = orr_entry_key(entry),
                      .value = orr_entry_value(entry),
                      .blob = orr_entry_blob(entry),
                      .expire_version = orr_entry_expire_version(entry),
                      .expire_ms = orr_entry_expire_ms(entry)};
}

bool
orr_hash_find(const OrrKeyspace *keyspace, const OrrHash *hash, OrrBytes name, OrrField *field)
{
    OrrBytes rest = hash->fields;
    OrrSpot spot;

    if (!hash->small) {
        const OrrEntry *entry = orr_table_find(&keyspace->store, &hash->table, name,
                                               orr_store_hash(&keyspace->store, name), &spot);

        if (entry != NULL) {
            *field = orr_field_of_entry(entry);
        }
        return entry != NULL;
    }
    while (orr_small_field_next(&rest, field)) {
        if (orr_bytes_equal(field->name, name)) {
            return true;
        }
    }
    return false;
}

static size_t
field_size(const OrrField *field)
{
    return FIELD_HEAD_SIZE + (field->expire_ms != ORR_EXPIRE_NEVER ? 8u : 0u) +
           (field->expire_version > field->version ? 8u : 0u) + field->name.size +
           field->value.size;
}

static size_t
field_write(uint8_t *at, const OrrField *field)
{
    uint16_t name_size = (uint16_t)field->name.size;
    uint16_t value_size = field->deleted ? DELETED_MARK : (uint16_t)field->value.size;
    uint8_t *to = at + FIELD_HEAD_SIZE;

    if (field->expire_ms != ORR_EXPIRE_NEVER) {
        name_size |= FIELD_EXPIRES;
        memcpy(to, &field->expire_ms, 8);
        to += 8;
    }
    if (field->expire_version > field->version) {
        name_size |= FIELD_OWN_TIME;
        memcpy(to, &field->expire_version, 8);
        to += 8;
    }
    memcpy(at, &field->version, 8);
    memcpy(at + 8, &name_size, 2);
    memcpy(at + 10, &value_size, 2);
    if (field->name.size > 0) {
        memcpy(to, field->name.data, field->name.size);
    }
    if (field->value.size > 0) {
        memcpy(to + field->name.size, field->value.data, field->value.size);
    }
    return field_size(field);
}

/* Writes the field into a table of fields. */
static void
table_put(OrrKeyspace *keyspace, OrrTable *table, const OrrField *field)
{
    OrrCell cell = {.key = field->name, .hash = orr_store_hash(&keyspace->store, field->name)};
    OrrShape shape = {.type = field->deleted ? ORR_ENTRY_DELETED : ORR_ENTRY_STRING,
                      .expire_ms = field->expire_ms,
                      .version = field->version,
                      .expire_version = field->expire_version,
                      .blob = field->blob};

    cell.entry = orr_table_find(&keyspace->store, table, cell.key, cell.hash, &cell.spot);
    orr_cell_write(keyspace, table, &cell, shape, field->value);
    if (field->expire_ms != ORR_EXPIRE_NEVER) {
        orr_due_add(keyspace, cell.spot.bucket, field->expire_ms);
    }
}

static void
table_take(OrrKeyspace *keyspace, OrrTable *table, OrrBytes name)
{
    uint64_t hash = orr_store_hash(&keyspace->store, name);
    OrrSpot spot;

    if (orr_table_find(&keyspace->store, table, name, hash, &spot) != NULL) {
        OrrRef ref = spot.bucket->refs[spot.index];

        orr_table_remove(&keyspace->store, table, hash, spot);
        orr_entry_free(keyspace, ref);
    }
}

static void
become_table(OrrKeyspace *keyspace, OrrHash *hash)
{
    OrrBytes rest = hash->fields;
    OrrField field;

    hash->table = (OrrTable){ORR_REF_NONE, 0};
    while (orr_small_field_next(&rest, &field)) {
        table_put(keyspace, &hash->table, &field);
    }
    hash->small = false;
    hash->fields = ORR_BYTES_EMPTY;
}

/* The fields of a small hash in scratch, behind room for a head, but those called `name`. */
static uint8_t *
small_copy_without(OrrKeyspace *keyspace, const OrrHash *hash, OrrBytes name, size_t *size)
{
    uint8_t *copy = orr_keyspace_scratch(keyspace, (size_t)2 * ORR_SMALL_HASH_MAX);
    OrrBytes rest = hash->fields;
    OrrField field;

    *size = HEAD_SIZE_MAX;
    while (orr_small_field_next(&rest, &field)) {
        if (!orr_bytes_equal(field.name, name)) {
            *size += field_write(copy + *size, &field);
        }
    }
    return copy;
}

/* Puts the hash back, with its head as it is now, and the key's expiry. The fields of a small
 * one are in `copy`, behind HEAD_SIZE_MAX bytes; `size` counts these, too. */
static void
hash_put(OrrKeyspace *keyspace, OrrCell *cell, const OrrHash *hash, const OrrField *key,
         uint8_t *copy, size_t size)
{
    OrrShape shape = {.type = hash->small ? ORR_ENTRY_SMALL_HASH : ORR_ENTRY_TABLE_HASH,
                      .empty = hash->live == 0,
                      .fields_expire = hash->expiring > 0,
                      .expire_ms = key->expire_ms,
                      .version = key->expire_version};
    size_t head = head_size(hash);
    uint8_t value[HEAD_SIZE_MAX + sizeof(OrrTable)];

    if (hash->small) {
        uint8_t *begin = copy + HEAD_SIZE_MAX - head;

        head_write(begin, hash);
        orr_cell_put(keyspace, cell, shape, orr_bytes(begin, size - (HEAD_SIZE_MAX - head)));
        return;
    }
    head_write(value, hash);
    memcpy(value + head, &hash->table, sizeof hash->table);
    orr_cell_put(keyspace, cell, shape, orr_bytes(value, head + sizeof hash->table));
}

/* Writes (or, with `gone`, takes out) one field and puts the hash back. */
static void
change_field(OrrKeyspace *keyspace, OrrCell *cell, OrrHash *hash, const OrrField *key,
             const OrrField *field, bool gone)
{
    size_t around = sizeof(OrrEntry) + 16 + cell->key.size + head_size(hash);
    uint8_t *copy = NULL;
    size_t size = 0;

    if (hash->small && !gone &&
        around + hash->fields.size + field_size(field) > ORR_SMALL_HASH_MAX) {
        become_table(keyspace, hash);
    }
    if (hash->small) {
        copy = small_copy_without(keyspace, hash, field->name, &size);
        size += gone ? 0 : field_write(copy + size, field);
    } else if (gone) {
        table_take(keyspace, &hash->table, field->name);
    } else {
        table_put(keyspace, &hash->table, field);
    }
    hash_put(keyspace, cell, hash, key, copy, size);
}

/* Counts what the field stands for, `sign` 1 or -1. */
static void
count_field(OrrKeyspace *keyspace, OrrSlotData *slot, OrrHash *hash, const OrrField *field,
            int sign)
{
    bool expires = !field->deleted && field->expire_ms != ORR_EXPIRE_NEVER;

    hash->live += field->deleted ? 0 : (uint32_t)sign;
    hash->expiring += expires ? (uint32_t)sign : 0;
    if (field->deleted) {
        hash->deleted += (uint32_t)sign;
        orr_count_deleted(keyspace, slot, sign);
    }
}

/* One field */

/* The field as the record writes it. */
static OrrField
field_of_record(const OrrRecord *record)
{
    bool set = record->kind == ORR_RECORD_HASH_FIELD;

    return (OrrField){.version = record->kind == ORR_RECORD_EXPIRE_FIELD ? 0 : record->version,
                      .deleted = !set,
                      .name = record->field,
                      .value = set ? record->value : ORR_BYTES_EMPTY,
                      .blob = set ? record->blob : NULL,
                      .expire_version = record->version,
                      .expire_ms = record->field_expire_ms};
}

/* A log is in order, but its versions are not: a move may bring a hash with lower ones than the
 * last hash of that name had. So in a replay the later record decides on the expiry. */
static void
let_log_decide(const OrrKeyspace *keyspace, OrrField *key, int64_t expire_ms)
{
    if (keyspace->is_replaying && expire_ms != key->expire_ms) {
        key->expire_version = 0;
    }
}

/* A HASH_FIELD also says when its key expires. Without a version of its own, as in format 1,
 * that was known when the field was written: where records come in order, and it is what is
 * known here, it is not news. */
static bool
merge_key_expiry(const OrrKeyspace *keyspace, const OrrCell *cell, const OrrRecord *record,
                 OrrField *key)
{
    bool is_hash = cell->entry != NULL && orr_entry_is_hash(cell->entry);

    if (record->kind != ORR_RECORD_HASH_FIELD ||
        (!keyspace->keep_deleted && record->expire_version == 0 && is_hash &&
         record->expire_ms == key->expire_ms)) {
        return false;
    }
    if (is_hash) {
        let_log_decide(keyspace, key, record->expire_ms);
    }
    return orr_field_merge_expiry(
        key, record->expire_version != 0 ? record->expire_version : record->version,
        record->expire_ms);
}

/* The field as it is; one that is not there was deleted with the key. */
static bool
find_field(const OrrKeyspace *keyspace, const OrrHash *hash, OrrBytes name, OrrField *field)
{
    bool found = orr_hash_find(keyspace, hash, name, field);

    if (!found) {
        *field = orr_field_deleted(hash->floor);
        field->name = name;
    }
    return found;
}

OrrStatus
orr_hash_apply(OrrKeyspace *keyspace, const OrrRecord *record)
{
    OrrCell cell = orr_cell_find(keyspace, record->slot, record->key);
    OrrField key = orr_cell_state(keyspace, &cell);
    OrrField write = field_of_record(record);
    OrrHash hash = {.small = true, .floor = key.version};
    OrrField field;
    int64_t old_expire_ms = key.expire_ms;
    bool key_changed = merge_key_expiry(keyspace, &cell, record, &key);
    bool changed;

    if (cell.entry != NULL && orr_entry_is_hash(cell.entry)) {
        hash = orr_hash_read(cell.entry);
    }

    bool found = find_field(keyspace, &hash, record->field, &field);
    OrrField old = field;

    if (!found && write.deleted && !keyspace->keep_deleted) {
        /* The key was a hash at this point of the log, so a later record brings this string. */
        if (keyspace->is_replaying && !key.deleted && key.version < record->version) {
            orr_cell_become(keyspace, &cell, &write);
        }
        return record->kind == ORR_RECORD_EXPIRE_FIELD           ? ORR_NOT_FOUND
               : hash.floor > 0 && record->version <= hash.floor ? ORR_STALE
                                                                 : ORR_OK;
    }
    changed = orr_field_merge(&field, &write);
    if (!changed && !(key_changed && found)) {
        return ORR_STALE;
    }
    if (!keyspace->keep_deleted) {
        field.version = field.expire_version; /* in order, one version serves both */
    }

    bool gone = field.deleted && !keyspace->keep_deleted;

    if (found) {
        count_field(keyspace, cell.slot, &hash, &old, -1);
    }
    if (!gone) {
        count_field(keyspace, cell.slot, &hash, &field, 1);
    }
    hash.newest = MAX(hash.newest, field.expire_version);
    if (hash.live == 0 && hash.deleted == 0) {
        orr_cell_remove(keyspace, &cell);
    } else {
        change_field(keyspace, &cell, &hash, &key, &field, gone);
        if (!field.deleted && field.expire_ms != ORR_EXPIRE_NEVER) {
            orr_due_add(keyspace, cell.spot.bucket, field.expire_ms);
        }
    }
    return changed || key.expire_ms != old_expire_ms ? ORR_OK : ORR_STALE;
}

/* All fields */

/* Decides which fields stay when a whole key is written, or deletions are forgotten. */
typedef struct Sieve {
    OrrVersion version;
    bool forgets; /* deletions up to this version; else everything before it is deleted */
} Sieve;

/* False: nothing is left of the field. */
static bool
sift(const Sieve *sieve, OrrField *field, bool *changed)
{
    OrrField deleted = orr_field_deleted(sieve->version);

    *changed = !sieve->forgets && orr_field_merge(field, &deleted);
    return !field->deleted || field->expire_version > sieve->version ||
           (!sieve->forgets && field->expire_ms != ORR_EXPIRE_NEVER);
}

static void
sift_table(OrrKeyspace *keyspace, OrrSlotData *slot, OrrHash *hash, const Sieve *sieve)
{
    OrrBatch batch[ORR_BATCH_MAX];
    uint64_t position = 0;

    do {
        size_t count =
            orr_table_batch(&keyspace->store, &hash->table, position, batch, &position);

        for (size_t i = 0; i < count; i++) {
            OrrField field = orr_field_of_entry(batch[i].entry);
            bool changed;

            count_field(keyspace, slot, hash, &field, -1);
            if (!sift(sieve, &field, &changed)) {
                table_take(keyspace, &hash->table, field.name);
                continue;
            }
            count_field(keyspace, slot, hash, &field, 1);
            if (changed) {
                table_put(keyspace, &hash->table, &field);
            }
        }
    } while (position != 0);
}

static size_t
sift_small(OrrKeyspace *keyspace, OrrSlotData *slot, OrrHash *hash, const Sieve *sieve,
           uint8_t *copy)
{
    OrrBytes rest = hash->fields;
    OrrField field;
    bool changed;
    size_t size = HEAD_SIZE_MAX;

    while (orr_small_field_next(&rest, &field)) {
        count_field(keyspace, slot, hash, &field, -1);
        if (sift(sieve, &field, &changed)) {
            count_field(keyspace, slot, hash, &field, 1);
            size += field_write(copy + size, &field);
        }
    }
    return size;
}

/* Sifts the fields and puts back what is left: a hash, or what the key is without fields. */
static void
sift_hash(OrrKeyspace *keyspace, OrrCell *cell, OrrHash *hash, const OrrField *key,
          const Sieve *sieve)
{
    uint8_t *copy = orr_keyspace_scratch(keyspace, (size_t)2 * ORR_SMALL_HASH_MAX);
    size_t size = 0;

    if (hash->small) {
        size = sift_small(keyspace, cell->slot, hash, sieve, copy);
    } else {
        sift_table(keyspace, cell->slot, hash, sieve);
    }
    hash_put(keyspace, cell, hash, key, copy, size);
    if (hash->live == 0 && hash->deleted == 0) {
        bool forgotten = sieve->forgets && key->expire_version <= sieve->version;
        OrrField rest = forgotten ? orr_field_deleted(0) : *key;

        orr_cell_become(keyspace, cell, &rest);
    }
}

OrrStatus
orr_hash_merge(OrrKeyspace *keyspace, OrrCell *cell, const OrrField *write)
{
    OrrHash hash = orr_hash_read(cell->entry);
    OrrField key = orr_cell_state(keyspace, cell);

    if (write->version == 0) {
        let_log_decide(keyspace, &key, write->expire_ms);
    }
    if (!orr_field_merge(&key, write)) {
        return ORR_STALE;
    }
    if (key.version > hash.newest) {
        orr_cell_become(keyspace, cell, &key);
        return ORR_OK;
    }
    if (key.version == hash.floor && !hash.small) { /* only the expiry has changed */
        hash_put(keyspace, cell, &hash, &key, NULL, 0);
        return ORR_OK;
    }
    /* a string that is not newer than all fields is not seen, but deletes those before it */
    hash.floor = key.version;
    if (keyspace->is_replaying && write->version > 0) {
        hash.floor = 0;
        key.expire_version = key.expire_version > write->version ? key.expire_version : 0;
    }
    sift_hash(keyspace, cell, &hash, &key, &(Sieve){.version = key.version});
    return ORR_OK;
}

void
orr_hash_purge(OrrKeyspace *keyspace, OrrCell *cell, OrrVersion version)
{
    OrrHash hash = orr_hash_read(cell->entry);
    OrrField key = orr_cell_state(keyspace, cell);

    if (hash.floor <= version) {
        hash.floor = 0;
        key.version = 0;
    }
    sift_hash(keyspace, cell, &hash, &key, &(Sieve){.version = version, .forgets = true});
}

void
orr_hash_release(OrrKeyspace *keyspace, const OrrCell *cell, bool removed)
{
    if (cell->entry == NULL || !orr_entry_is_hash(cell->entry)) {
        return;
    }

    OrrHash hash = orr_hash_read(cell->entry);

    orr_count_deleted(keyspace, cell->slot, -(int64_t)hash.deleted);
    if (!hash.small && !removed) {
        orr_garbage_add(keyspace, hash.table);
    }
}
