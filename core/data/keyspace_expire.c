#include "data/keyspace_private.h"

#include <glib.h>

/* Each bucket says, in units of 0.256 s and modulo 2^15 of them (2.3 hours), when the first of
 * its entries expires, so that a sweep touches only buckets, and of them only those with a live
 * expiry. What lies further off than a window is noted as the window's end and looked at again
 * then. */
#define UNIT_SHIFT 8u
#define UNITS_MASK 0x7fffu
#define WINDOW_MS (INT64_C(14000) << UNIT_SHIFT) /* less than half of 2^15 units */
#define JUMP_MS (INT64_C(1000) << UNIT_SHIFT)    /* of the wall clock, between two steps */

static uint16_t
due_of(int64_t now_ms, int64_t expire_ms)
{
    int64_t bounded = CLAMP(expire_ms, now_ms, now_ms + WINDOW_MS);

    /* rounded up, so that what is due has expired */
    return (uint16_t)((uint64_t)((bounded >> UNIT_SHIFT) + 1) & UNITS_MASK);
}

static bool
is_due(int64_t now_ms, uint16_t due)
{
    uint64_t ahead = ((uint64_t)due - ((uint64_t)now_ms >> UNIT_SHIFT)) & UNITS_MASK;

    return ahead == 0 || ahead > UNITS_MASK / 2;
}

static uint16_t
earlier(int64_t now_ms, uint16_t a, uint16_t b)
{
    uint64_t now = (uint64_t)now_ms >> UNIT_SHIFT;

    if (a == ORR_DUE_NEVER || b == ORR_DUE_NEVER) {
        return a == ORR_DUE_NEVER ? b : a;
    }
    return (((uint64_t)a - now) & UNITS_MASK) < (((uint64_t)b - now) & UNITS_MASK) ? a : b;
}

void
orr_due_add(const OrrKeyspace *keyspace, OrrBucket *bucket, int64_t expire_ms)
{
    int64_t now_ms = keyspace->sweep_ms;

    if (bucket->due == ORR_DUE_UNKNOWN) {
        return;
    }
    if (now_ms == 0 || (bucket->due != ORR_DUE_NEVER && is_due(now_ms, bucket->due))) {
        bucket->due = ORR_DUE_UNKNOWN;
        return;
    }
    bucket->due = earlier(now_ms, bucket->due, due_of(now_ms, expire_ms));
}

static void
add_name(OrrKeyspace *keyspace, OrrBytes name)
{
    if (keyspace->expired_keys_room - keyspace->expired_keys_size < name.size) {
        keyspace->expired_keys_room = 2 * (keyspace->expired_keys_room + name.size) + 1024;
        keyspace->expired_keys = g_realloc(keyspace->expired_keys, keyspace->expired_keys_room);
    }
    if (name.size > 0) {
        memcpy(keyspace->expired_keys + keyspace->expired_keys_size, name.data, name.size);
    }
    keyspace->expired_keys_size += name.size;
}

/* `field` NULL: the whole key. */
static void
note_expired(OrrKeyspace *keyspace, const OrrEntry *entry, const OrrField *field, uint16_t slot)
{
    OrrExpired expired = {.key_at = keyspace->expired_keys_size,
                          .key_size = orr_entry_key(entry).size,
                          .slot = slot,
                          .is_field = field != NULL};

    if (orr_slot_is_hidden(keyspace, slot)) {
        return; /* its bucket stays due */
    }
    if (keyspace->expired_count == keyspace->expired_room) {
        keyspace->expired_room = MAX((size_t)64, keyspace->expired_room * 2);
        keyspace->expired = g_renew(OrrExpired, keyspace->expired, keyspace->expired_room);
    }
    add_name(keyspace, orr_entry_key(entry));
    if (field != NULL) {
        expired.field_size = field->name.size;
        add_name(keyspace, field->name);
    }
    keyspace->expired[keyspace->expired_count++] = expired;
}

/* The state of one step of the sweep. */
typedef struct Look {
    OrrKeyspace *keyspace;
    const OrrEntry *hash; /* whose fields are looked at */
    int64_t wall_ms;
    size_t budget;
    uint16_t slot;
} Look;

/* Notes the field if it has expired; returns when it does. */
static uint16_t
look_at_field(const Look *look, const OrrField *field)
{
    if (field->deleted || field->expire_ms == ORR_EXPIRE_NEVER) {
        return ORR_DUE_NEVER;
    }
    if (orr_field_expired(field, look->wall_ms) &&
        look->keyspace->expired_count < look->budget) {
        note_expired(look->keyspace, look->hash, field, look->slot);
    }
    return due_of(look->wall_ms, field->expire_ms);
}

static bool
must_look(const OrrKeyspace *keyspace, const OrrBucket *bucket, int64_t wall_ms)
{
    bool known = bucket->due != ORR_DUE_UNKNOWN && keyspace->sweep_blind == 0;

    return bucket->due != ORR_DUE_NEVER && (!known || is_due(wall_ms, bucket->due));
}

/* The buckets of a table of fields are swept as those of keys are. */
static uint16_t
look_into_table(const Look *look, const OrrTable *table)
{
    const OrrStore *store = &look->keyspace->store;
    uint16_t first = ORR_DUE_NEVER;
    uint64_t position = 0;

    do {
        OrrBucket *bucket = orr_table_bucket_at(store, table, position, &position);

        for (; bucket != NULL; bucket = orr_bucket_next(store, bucket)) {
            if (must_look(look->keyspace, bucket, look->wall_ms)) {
                uint16_t due = ORR_DUE_NEVER;

                for (unsigned i = 0; i < ORR_BUCKET_ENTRIES; i++) {
                    if (bucket->tags[i] != 0) {
                        OrrField field =
                            orr_field_of_entry(orr_arena_at(store->arena, bucket->refs[i]));

                        due = earlier(look->wall_ms, due, look_at_field(look, &field));
                    }
                }
                bucket->due = due;
            }
            first = earlier(look->wall_ms, first, bucket->due);
        }
    } while (position != 0);
    return first;
}

/* Notes the fields that have expired; returns when the first one does. */
static uint16_t
look_into_hash(const Look *look)
{
    OrrHash hash = orr_hash_read(look->hash);
    OrrBytes rest = hash.fields;
    uint16_t due = ORR_DUE_NEVER;
    OrrField field;

    if (!hash.small) {
        return look_into_table(look, &hash.table);
    }
    while (orr_small_field_next(&rest, &field)) {
        due = earlier(look->wall_ms, due, look_at_field(look, &field));
    }
    return due;
}

/* Notes what has expired, and when the next of the bucket will. */
static void
look_into(OrrKeyspace *keyspace, OrrBucket *bucket, uint16_t slot, int64_t wall_ms,
          size_t budget)
{
    uint16_t due = ORR_DUE_NEVER;

    for (unsigned i = 0; i < ORR_BUCKET_ENTRIES; i++) {
        const OrrEntry *entry =
            bucket->tags[i] != 0 ? orr_arena_at(keyspace->store.arena, bucket->refs[i]) : NULL;

        if (entry == NULL || !orr_entry_is_live(entry)) {
            continue;
        }
        if (orr_entry_expired(entry, wall_ms)) {
            note_expired(keyspace, entry, NULL, slot);
        } else if (orr_flags_have_expiring_fields(entry->flags)) {
            Look look = {keyspace, entry, wall_ms, budget, slot};

            due = earlier(wall_ms, due, look_into_hash(&look));
        }
        if ((entry->flags & ORR_ENTRY_EXPIRES) != 0) {
            due = earlier(wall_ms, due, due_of(wall_ms, orr_entry_expire_ms(entry)));
        }
    }
    bucket->due = due;
}

/* Returns buckets looked at. */
static size_t
sweep_bucket(OrrKeyspace *keyspace, int64_t wall_ms, size_t budget)
{
    uint16_t slot = (uint16_t)keyspace->sweep_slot;
    const OrrSlotData *data = orr_slot_data(keyspace, slot);
    size_t looked_at = 0;
    OrrBucket *bucket = orr_table_bucket_at(
        &keyspace->store, &data->table, keyspace->sweep_position, &keyspace->sweep_position);

    for (; bucket != NULL; bucket = orr_bucket_next(&keyspace->store, bucket)) {
        if (must_look(keyspace, bucket, wall_ms)) {
            look_into(keyspace, bucket, slot, wall_ms, budget);
        }
        looked_at++;
    }
    return looked_at;
}

/* Goes on by `count` slots, at most to the end of the round. */
static void
pass_slots(OrrKeyspace *keyspace, uint32_t count)
{
    keyspace->sweep_slot = (keyspace->sweep_slot + count) % ORR_KEYSPACE_SLOTS;
    keyspace->sweep_position = 0;
    keyspace->sweep_rounds += keyspace->sweep_slot == 0;
    keyspace->sweep_blind -= MIN(keyspace->sweep_blind, count);
}

/* The sweep ends before the slot at which it began. It would find that slot's keys again, since
 * they are deleted only afterwards, and under lww the second delete would be a write. */
static void
sweep(OrrKeyspace *keyspace, int64_t wall_ms, size_t budget)
{
    size_t looked_at = 0;

    for (uint32_t slots = 0;
         slots < ORR_KEYSPACE_SLOTS && looked_at < budget && keyspace->expired_count < budget;
         slots++) {
        const OrrSlotData *data = orr_slot_data(keyspace, (uint16_t)keyspace->sweep_slot);

        if (data == NULL || (data->expiring | data->with_expiring_fields) == 0) {
            uint32_t next = orr_next_used_slot(keyspace, keyspace->sweep_slot + 1);
            uint32_t count = MIN(next - keyspace->sweep_slot, ORR_KEYSPACE_SLOTS - slots);

            pass_slots(keyspace, count);
            slots += count - 1;
            continue;
        }
        do {
            looked_at += sweep_bucket(keyspace, wall_ms, budget);
        } while (keyspace->sweep_position != 0 && looked_at < budget &&
                 keyspace->expired_count < budget);
        if (keyspace->sweep_position == 0) {
            pass_slots(keyspace, 1);
        }
    }
}

size_t
orr_keyspace_expire_step(OrrKeyspace *keyspace, int64_t wall_ms, size_t budget,
                         OrrRecordFunc visit, void *context)
{
    if (keyspace->sweep_ms == 0 || wall_ms > keyspace->sweep_ms + JUMP_MS ||
        wall_ms < keyspace->sweep_ms - JUMP_MS) {
        keyspace->sweep_blind = ORR_KEYSPACE_SLOTS + 1;
    }
    keyspace->sweep_ms = MAX(wall_ms, INT64_C(1));
    if ((keyspace->expiring | keyspace->with_expiring_fields) == 0) {
        return 0;
    }
    keyspace->expired_count = 0;
    keyspace->expired_keys_size = 0;
    sweep(keyspace, wall_ms, budget);

    size_t count = keyspace->expired_count;

    for (size_t i = 0; i < count; i++) {
        const OrrExpired *expired = &keyspace->expired[i];
        const uint8_t *key = keyspace->expired_keys + expired->key_at;
        OrrRecord record = {.kind =
                                expired->is_field ? ORR_RECORD_DELETE_FIELD : ORR_RECORD_DELETE,
                            .slot = expired->slot,
                            .wall_ms = wall_ms,
                            .key = orr_bytes(key, expired->key_size),
                            .field = orr_bytes(key + expired->key_size, expired->field_size)};

        visit(&record, context);
    }
    return count;
}

uint64_t
orr_keyspace_expire_rounds(const OrrKeyspace *keyspace)
{
    return keyspace->sweep_rounds;
}
