/* keyspace_private.h - what the files of the keyspace share. */
#ifndef ORR_DATA_KEYSPACE_PRIVATE_H
#define ORR_DATA_KEYSPACE_PRIVATE_H

#include "data/keyspace_replay.h"
#include "data/keyspace_share.h"
#include "data/table.h"

#include <orrery/keyspace.h>

#define ORR_SLOT_PAGES 256u
#define ORR_PAGE_SLOTS (ORR_KEYSPACE_SLOTS / ORR_SLOT_PAGES)

typedef struct OrrSlotData {
    OrrTable table;
    uint32_t live;
    uint32_t deleted;              /* kept deletions of keys and of fields */
    uint32_t expiring;             /* live keys with an expiry */
    uint32_t with_expiring_fields; /* live hashes of which some fields expire */
    uint64_t expire_sum;           /* of the live keys that expire, ms; it may wrap */
} OrrSlotData;

typedef struct OrrSlotPage {
    OrrSlotData slots[ORR_PAGE_SLOTS];
} OrrSlotPage;

/* A table that nobody reaches any more, being freed. */
typedef struct OrrGarbage {
    OrrTable table;
    uint64_t position;
} OrrGarbage;

/* A key or a field found expired, kept while records about others are applied. */
typedef struct OrrExpired {
    size_t key_at; /* in expired_keys; the field's name comes behind it */
    size_t key_size;
    size_t field_size;
    uint16_t slot;
    bool is_field;
} OrrExpired;

/* A key that may be given up, as it was when it was drawn. */
typedef struct OrrCandidate {
    uint64_t score;
    uint64_t hash;
    uint32_t used;
    uint16_t slot;
} OrrCandidate;
#define ORR_EVICTION_POOL 16u

/* A large value that is still coming in. */
typedef struct OrrComing {
    uint64_t number;
    OrrBlob *blob;
} OrrComing;

struct OrrKeyspace {
    OrrStore store;
    OrrSlotPage *pages[ORR_SLOT_PAGES]; /* made when a slot of theirs is first written */
    size_t page_count;
    uint32_t page_live[ORR_SLOT_PAGES];
    uint32_t page_expiring[ORR_SLOT_PAGES];
    /* A bit for each slot, by page. It is set in each slot with live keys, and in few others.
     */
    uint64_t page_used[ORR_SLOT_PAGES];
    /* A bit for each hidden slot, by page; NULL: there never was one. Hidden keys count in
     * their slot, but not in `live`, `expiring` and `expire_sum` of pages and keyspace. */
    uint64_t *hidden;
    size_t live;
    size_t deleted;
    size_t expiring;
    size_t with_expiring_fields;
    uint64_t expire_sum;
    OrrVersion version;
    /* For each slot the version up to which a FLUSH has deleted everything; NULL: none has, or
     * deletions are not kept. */
    OrrVersion *floors;
    OrrVersion last_deletes[ORR_DELETE_GROUPS]; /* See orr_keyspace_deleted_since(). */
    OrrAccess access;
    uint32_t access_clock;
    uint32_t access_coin;
    bool keep_deleted;
    bool is_replaying; /* See keyspace_replay.h. */

    OrrGarbage *garbage;
    size_t garbage_count;
    size_t garbage_room;

    uint32_t sweep_slot;
    uint64_t sweep_position;
    int64_t sweep_ms; /* wall clock of the last step; 0: none yet */
    uint64_t sweep_rounds;
    uint32_t sweep_blind; /* slots still to be swept without believing `due` */
    OrrExpired *expired;
    size_t expired_count;
    size_t expired_room;
    uint8_t *expired_keys;
    size_t expired_keys_size;
    size_t expired_keys_room;

    OrrCandidate pool[ORR_EVICTION_POOL]; /* the best to be given up last */
    size_t pool_count;
    OrrEviction pool_policy;

    uint8_t *scratch; /* fields of a small hash while they are changed; keys of a purge */
    size_t scratch_room;

    bool notes_parts;
    OrrTable parts;      /* name of a hash -> its slots; see keyspace_parts.c */
    uint8_t *parts_copy; /* slots of a hash while they are changed; made with the first */

    OrrComing *coming; /* in order of beginning */
    size_t coming_count;
    size_t coming_room;
    size_t large_count; /* blobs that are kept or coming; some may be empty */
    size_t large_size;  /* bytes of all blobs */
    OrrBlob **dying;    /* very large ones that nobody wants any more, being freed */
    size_t dying_count;
    size_t dying_room;
    size_t piece_size;

    OrrExpandFunc expand; /* of a second keyspace */
    void *expand_context;
};

/* A key and where it is, or would be. */
typedef struct OrrCell {
    OrrSlotData *slot;
    uint16_t slot_number;
    OrrBytes key;
    uint64_t hash;
    OrrSpot spot;
    OrrEntry *entry; /* NULL: absent */
} OrrCell;

/* What an entry becomes, besides its value. */
typedef struct OrrShape {
    OrrEntryType type;
    bool empty; /* a hash with only deletions left */
    bool fields_expire;
    int64_t expire_ms;
    OrrVersion version;
    OrrVersion expire_version; /* if it is newer than `version` */
    OrrBlob *blob;             /* that has the value, to be shared with the entry; or NULL */
} OrrShape;

/* A key or a field as its writes left it: the last value or deletion, and the last expiry. The
 * expiry is never older, because each write of the value sets it, too. */
typedef struct OrrField {
    OrrVersion version;
    bool deleted;
    OrrBytes name;
    OrrBytes value;
    OrrBlob *blob; /* that has the value, or NULL */
    OrrVersion expire_version;
    int64_t expire_ms;
} OrrField;

/* keyspace_apply.c */
#define ORR_GARBAGE_PER_WRITE                                                                  \
    4u /* entries of dropped tables that each write frees in passing */
/* A record whose value is all there. */
OrrStatus orr_apply_kind(OrrKeyspace *keyspace, const OrrRecord *record);
/* A deletion of that version, or what there is before any write. */
OrrField orr_field_deleted(OrrVersion version);
/* Merges a write into what is there: the later value and the later expiry stay. Equal versions:
 * see record.h. False: nothing has changed. */
bool orr_field_merge(OrrField *field, const OrrField *write);
/* The same for the expiry alone. */
bool orr_field_merge_expiry(OrrField *field, OrrVersion version, int64_t expire_ms);
/* The state of the key itself. Of a hash that is when it was last deleted. */
OrrField orr_cell_state(const OrrKeyspace *keyspace, const OrrCell *cell);
/* The key becomes this string or deletion, whatever it was. */
void orr_cell_become(OrrKeyspace *keyspace, OrrCell *cell, const OrrField *state);
OrrStatus orr_apply_delete(OrrKeyspace *keyspace, uint16_t slot, OrrBytes key,
                           OrrVersion version);

/* keyspace.c */
const OrrSlotData *orr_slot_data(const OrrKeyspace *keyspace, uint16_t slot); /* or NULL */
OrrSlotData *orr_slot_data_make(OrrKeyspace *keyspace, uint16_t slot);
OrrCell orr_cell_find(OrrKeyspace *keyspace, uint16_t slot, OrrBytes key);
/* A live entry that has not expired, or NULL. */
OrrEntry *orr_find_live(const OrrKeyspace *keyspace, uint16_t slot, OrrBytes key,
                        int64_t wall_ms);
/* The most frequent write: a short string without expiry replaces an older one of about its
 * size, and no count changes. False: it is another case, and nothing has changed. */
bool orr_cell_overwrite(OrrKeyspace *keyspace, const OrrCell *cell, OrrVersion version,
                        OrrBytes value);
/* Writes the entry; `value` may be lent from the old one. The cell then is where it is. */
void orr_cell_put(OrrKeyspace *keyspace, OrrCell *cell, OrrShape shape, OrrBytes value);
/* The same in any table, uncounted; cell->slot is not looked at. */
void orr_cell_write(OrrKeyspace *keyspace, OrrTable *table, OrrCell *cell, OrrShape shape,
                    OrrBytes value);
/* Takes the entry out and frees it, and a hash's fields with it, by and by. */
void orr_cell_remove(OrrKeyspace *keyspace, OrrCell *cell);
/* The key gets this string, which has the expiry of its old entry, if it had one. */
void orr_cell_replace(OrrKeyspace *keyspace, OrrCell *cell, OrrRef ref);
void orr_count_deleted(OrrKeyspace *keyspace, OrrSlotData *slot, int64_t change);
static inline bool
orr_slot_is_hidden(const OrrKeyspace *keyspace, size_t slot)
{
    return keyspace->hidden != NULL &&
           (keyspace->hidden[slot / ORR_PAGE_SLOTS] >> (slot % ORR_PAGE_SLOTS) & 1u) != 0;
}

/* The first slot from `from` on that may have live keys, or ORR_KEYSPACE_SLOTS. */
static inline uint32_t
orr_next_used_slot(const OrrKeyspace *keyspace, uint32_t from)
{
    for (; from < ORR_KEYSPACE_SLOTS; from += ORR_PAGE_SLOTS - from % ORR_PAGE_SLOTS) {
        uint64_t bits = keyspace->page_used[from / ORR_PAGE_SLOTS] >> from % ORR_PAGE_SLOTS;

        if (bits != 0) {
            return from + (uint32_t)__builtin_ctzll(bits);
        }
    }
    return ORR_KEYSPACE_SLOTS;
}
/* Up to this version everything in the slot was deleted at once. */
static inline OrrVersion
orr_slot_floor(const OrrKeyspace *keyspace, uint16_t slot)
{
    return keyspace->floors != NULL ? keyspace->floors[slot] : 0;
}
void orr_entry_describe(const OrrEntry *entry, uint16_t slot, OrrValue *value);
OrrValue orr_field_describe(const OrrField *field, const OrrEntry *hash, uint16_t slot);
/* At least `size` bytes. */
uint8_t *orr_keyspace_scratch(OrrKeyspace *keyspace, size_t size);
bool orr_entry_expired(const OrrEntry *entry, int64_t wall_ms);

/* keyspace_access.c */
/* The mark of a key that is new, and of one that is used again. */
uint32_t orr_access_first(const OrrKeyspace *keyspace);
uint32_t orr_access_again(OrrKeyspace *keyspace, uint32_t mark);
/* The mark of a key whose use is known from elsewhere; -1: it is not. */
uint32_t orr_access_remembered(const OrrKeyspace *keyspace, uint32_t mark, int64_t idle_ms,
                               int frequency);

/* keyspace_hash.c */
#define ORR_SMALL_HASH_MAX ORR_ARENA_BLOCK_MAX /* bytes of the whole entry */

typedef struct OrrHash {
    OrrVersion floor;  /* earlier fields are gone */
    OrrVersion newest; /* of any field, or its expiry */
    uint32_t live;
    uint32_t deleted;
    uint32_t expiring; /* live fields that expire */
    bool small;
    OrrTable table;  /* not small */
    OrrBytes fields; /* small */
} OrrHash;

OrrHash orr_hash_read(const OrrEntry *entry);
/* The next field of a small hash, from the front of `rest`; false: no more. */
bool orr_small_field_next(OrrBytes *rest, OrrField *field);
OrrField orr_field_of_entry(const OrrEntry *entry);
bool orr_hash_find(const OrrKeyspace *keyspace, const OrrHash *hash, OrrBytes name,
                   OrrField *field);
/* HASH_FIELD, DELETE_FIELD and EXPIRE_FIELD */
OrrStatus orr_hash_apply(OrrKeyspace *keyspace, const OrrRecord *record);
/* A write of the whole key: deletes the fields that are older. */
OrrStatus orr_hash_merge(OrrKeyspace *keyspace, OrrCell *cell, const OrrField *write);
/* Forgets deletions of fields up to `version`, and the key if nothing is left. */
void orr_hash_purge(OrrKeyspace *keyspace, OrrCell *cell, OrrVersion version);
/* The entry is about to be written over, or, with `removed`, to be freed: nothing that belongs
 * to its fields must be lost. Does nothing for other entries. */
void orr_hash_release(OrrKeyspace *keyspace, const OrrCell *cell, bool removed);

static inline bool
orr_entry_is_hash(const OrrEntry *entry)
{
    return orr_entry_type(entry) == ORR_ENTRY_SMALL_HASH ||
           orr_entry_type(entry) == ORR_ENTRY_TABLE_HASH;
}

static inline bool
orr_field_expired(const OrrField *field, int64_t wall_ms)
{
    return field->expire_ms != ORR_EXPIRE_NEVER && wall_ms != ORR_ANY_TIME &&
           field->expire_ms <= wall_ms;
}

/* keyspace_drop.c */
/* The entry's blocks; a table of fields becomes garbage. */
void orr_entry_free(OrrKeyspace *keyspace, OrrRef ref);
/* Frees only the entry's own block, unless another keyspace still holds it. */
void orr_entry_release(OrrKeyspace *keyspace, OrrRef ref);
void orr_garbage_add(OrrKeyspace *keyspace, OrrTable table);
OrrStatus orr_apply_flush(OrrKeyspace *keyspace, const OrrRecord *record);

/* keyspace_large.c */
/* PIECE, OVERWRITE, and whatever names a value that came in pieces. */
OrrStatus orr_apply_large(OrrKeyspace *keyspace, const OrrRecord *record);
/* An entry begins, or ends, to have this blob. */
void orr_large_keep(OrrKeyspace *keyspace, OrrBlob *blob);
void orr_large_release(OrrKeyspace *keyspace, OrrBlob *blob);
/* Frees a part of what is dying; false: there is nothing. */
bool orr_large_free_some(OrrKeyspace *keyspace);
/* What was coming is given up, and what was dying is gone. */
void orr_large_clear(OrrKeyspace *keyspace);
/* In the number of a value that an iteration tells; the others are versions. */
#define ORR_TOLD (UINT64_C(1) << 63)

/* keyspace_share.c */
/* The record of an entry with a trailer in a second keyspace, with the trailer as its field. */
OrrRecord orr_shared_record(const OrrKeyspace *second, const OrrEntry *entry, uint16_t slot);

/* keyspace_parts.c */
/* From now on there is a live hash of that name in the slot, or none. */
void orr_parts_change(OrrKeyspace *keyspace, uint16_t slot, OrrBytes key, bool there);
/* The same for all hashes of a slot that is about to be dropped, and of all slots. */
void orr_parts_drop_slot(OrrKeyspace *keyspace, uint16_t slot);
void orr_parts_drop_all(OrrKeyspace *keyspace);

/* keyspace_scan.c */
typedef struct OrrBatch {
    const OrrEntry *entry;
    uint64_t hash;
} OrrBatch;
#define ORR_BATCH_MAX 64u
/* The entries of the bucket at `position` from there on, in order of their hashes: at most
 * ORR_BATCH_MAX of them (more is possible in a chain only: `next` is then within it). */
size_t orr_table_batch(const OrrStore *store, const OrrTable *table, uint64_t position,
                       OrrBatch *batch, uint64_t *next);

/* keyspace_expire.c */
/* The bucket now has an entry that expires then. */
void orr_due_add(const OrrKeyspace *keyspace, OrrBucket *bucket, int64_t expire_ms);

#endif
