/* keyspace.h - the data of one node: strings and hashes, ordered by slot and with versions, in
 * little memory.
 *
 * The keyspace is a data structure without I/O. It changes only through records (record.h):
 * the primary, its replicas and recovery all call orr_keyspace_apply(). Records have versions:
 * if the records of each key are applied in the order of their versions, the same records
 * always lead to the same keyspace. With orr_keyspace_keep_deleted() that holds for any order
 * (record.h). An object is identified by slot and key. With
 * `hash-slot-by: field`, the fields of one hash have several slots, and the hash is one object
 * in each of them.
 *
 *     slot --> table --> bucket (12 x tag + 32-bit reference) --> entry: version, expiry,
 *              grows bucket by bucket; nothing is ever rehashed     key and value in one piece
 *
 * Order: within a slot, scans and iterations follow the 64-bit hash of the key. So their order
 * does not depend on the history of the table, and a cursor stays valid while the table grows:
 * each key that exists during the whole scan is returned exactly once.
 *
 * Eviction: the node asks for a victim and deletes it with a record, like any other key.
 *
 * Expiry: for readers that pass the present time, an expired key or field does not exist. It
 * stays in memory until a DELETE or DELETE_FIELD record for it is applied;
 * orr_keyspace_expire_step() finds such keys and fields. The number of fields of a hash
 * includes expired ones until then, and a hash with only expired fields exists.
 *
 * Memory: about 57 bytes for a key with 16 bytes of key and 16 bytes of value, all included.
 * Pointers that lookups and scans return are valid until the next call of apply, drop, purge
 * or step. Threads: one at a time.
 */
#ifndef ORRERY_KEYSPACE_H
#define ORRERY_KEYSPACE_H

#include <orrery/record.h>
#include <orrery/rng.h>
#include <orrery/settings.h>
#include <orrery/types.h>

ORR_BEGIN_DECLS

typedef struct OrrKeyspace OrrKeyspace;

#define ORR_KEYSPACE_SLOTS 16384u

typedef enum OrrKeyType {
    ORR_KEY_STRING,
    ORR_KEY_HASH,
} OrrKeyType;

/* The content of a key or of one field. `value` and `key` point into the keyspace. */
typedef struct OrrValue {
    OrrKeyType type;
    /* of the latest write, or of the latest change of the expiry; for a hash only the latter */
    OrrVersion version;
    int64_t expire_ms; /* of the key; ORR_EXPIRE_NEVER for none */
    OrrBytes key;      /* the key; in scans of fields the name of the field */
    OrrBytes value;    /* of a string or a field */
    /* Contains `value`; take a reference to keep it longer. NULL: the value is small. */
    OrrBlob *blob;
    size_t field_count; /* of a hash */
    uint32_t used;      /* when or how often the key was used; see orr_keyspace_set_access() */
    uint16_t slot;
    bool fields_expire;      /* of a hash: some of its fields expire by themselves */
    int64_t field_expire_ms; /* of a field: when it does */
} OrrValue;

/* With this time, readers see expired keys too. */
#define ORR_ANY_TIME INT64_C(-1)

/* Creates an empty keyspace; the caller frees it. `seed` makes the hash of keys, and so the
 * order of scans, unpredictable for clients. */
ORR_API OrrKeyspace *orr_keyspace_new(uint64_t seed);
ORR_API void orr_keyspace_free(OrrKeyspace *keyspace);
/* Frees a part of a keyspace that is no longer in use; this takes about a millisecond. Returns
 * true while there is more to free. After the first call, call no other function on the
 * keyspace. */
ORR_API bool orr_keyspace_free_some(OrrKeyspace *keyspace);

/* Applies one write. The slot of the record must be set, except for FLUSH
 * (orr_record_set_slot(), record.h). A record is newer if its version is greater than that of
 * the key; for a field, greater than that of the field and of any deletion of the whole key.
 * Equal versions: see record.h.
 * Byte strings of the record may point into this keyspace.
 *
 * ORR_OK         the record was applied; also a DELETE of a key that does not exist
 * ORR_STALE      the present version is equal or newer; nothing changed
 * ORR_NOT_FOUND  EXPIRE, EXPIRE_FIELD or OVERWRITE for a key or field that does not exist;
 *                nothing changed. While deletions are kept, an expiry waits for its key instead
 * ORR_INVALID    slot, kind or sizes are out of range, or pieces of a large value are missing;
 *                nothing changed
 * ORR_FULL       16 GiB of small entries are in use; nothing changed
 */
ORR_API OrrStatus orr_keyspace_apply(OrrKeyspace *keyspace, const OrrRecord *record);

/* False if orr_keyspace_apply() would return ORR_FULL. */
ORR_API bool orr_keyspace_has_room(const OrrKeyspace *keyspace);

/* Large values arrive in pieces. The keyspace collects them until the record with the key
 * arrives, and then uses them without copying. A piece that arrives twice changes nothing
 * (ORR_STALE). If pieces are missing when the record arrives, the result is ORR_INVALID. */

/* incomplete values at the same time; another one is ORR_FULL */
#define ORR_COMING_MAX 65536u

/* The size of the pieces that orr_keyspace_iterate() produces. Initially ORR_PIECE_SIZE. */
ORR_API void orr_keyspace_set_piece_size(OrrKeyspace *keyspace, size_t size);
ORR_API size_t orr_keyspace_piece_size(const OrrKeyspace *keyspace);
/* The number of incomplete values. */
ORR_API size_t orr_keyspace_coming(const OrrKeyspace *keyspace);
/* The number (OrrRecord.number) of an incomplete value, in order of their first pieces. 0 if
 * `index` is too large. */
ORR_API uint64_t orr_keyspace_coming_number(const OrrKeyspace *keyspace, size_t index);
/* The bytes of an incomplete value so far, or NULL. Take a reference only after its last piece.
 */
ORR_API OrrBlob *orr_keyspace_coming_blob(const OrrKeyspace *keyspace, uint64_t number);
/* Call it when an iteration in another keyspace, whose records this one receives, has ended.
 * Values that it did not complete, because their keys were changed meanwhile, are dropped. */
ORR_API void orr_keyspace_told(OrrKeyspace *keyspace);

/* Looks up a key as of `wall_ms`, or ORR_ANY_TIME. 90 to 150 ns if the key is not in the
 * cache.
 *
 * ORR_OK
 * ORR_NOT_FOUND  `value` is unchanged
 */
ORR_API OrrStatus orr_keyspace_get(const OrrKeyspace *keyspace, uint16_t slot, OrrBytes key,
                                   int64_t wall_ms, OrrValue *value);
/* The same, and also marks the key as used. Commands call this function. */
ORR_API OrrStatus orr_keyspace_read(OrrKeyspace *keyspace, uint16_t slot, OrrBytes key,
                                    int64_t wall_ms, OrrValue *value);
/* Looks up one field of a hash. `value->key` becomes the name of the field.
 *
 * ORR_OK
 * ORR_NOT_FOUND  there is no such key or field
 * ORR_REFUSED    the key contains a string
 */
ORR_API OrrStatus orr_keyspace_get_field(const OrrKeyspace *keyspace, uint16_t slot,
                                         OrrBytes key, OrrBytes field, int64_t wall_ms,
                                         OrrValue *value);

/* Optional: loads the memory that several lookups will read into the cache, all at the same
 * time. It halves the time of 16 lookups in a pipeline. */
typedef struct OrrKeyRef {
    OrrBytes key;
    uint16_t slot;
} OrrKeyRef;
#define ORR_PREFETCH_MAX 32u /* further keys are ignored */
ORR_API void orr_keyspace_prefetch(const OrrKeyspace *keyspace, const OrrKeyRef *keys,
                                   size_t count);

/* Optional: loads the memory of a slot's keys into the cache, when some key of the slot will
 * be used soon. Call it with stage 0, 1, 2, with a few tenths of a microsecond between the
 * stages. It is made for slots with up to a dozen keys and loads only a part of larger ones.
 * Returns false if there is nothing more to load. */
#define ORR_SLOT_EXPECT_STAGES 3u
ORR_API bool orr_keyspace_expect(const OrrKeyspace *keyspace, uint16_t slot, unsigned stage);

/* The number of keys. Expired keys count until they are deleted. A hash with fields in two
 * slots counts twice. */
ORR_API size_t orr_keyspace_count(const OrrKeyspace *keyspace);
ORR_API size_t orr_keyspace_count_slot(const OrrKeyspace *keyspace, uint16_t slot);
/* The number of keys with an expiry. */
ORR_API size_t orr_keyspace_count_expiring(const OrrKeyspace *keyspace);
/* The number of hashes of which some fields expire by themselves. */
ORR_API size_t orr_keyspace_count_expiring_fields(const OrrKeyspace *keyspace);
/* The average time in ms until these keys expire. 0 if there are none or if they are
 * overdue. */
ORR_API int64_t orr_keyspace_mean_ttl_ms(const OrrKeyspace *keyspace, int64_t wall_ms);
/* The greatest version that was ever applied; 0 if there was none. */
ORR_API OrrVersion orr_keyspace_version(const OrrKeyspace *keyspace);
/* The first slot from `from` on that contains a key, or ORR_KEYSPACE_SLOTS. */
ORR_API uint32_t orr_keyspace_next_slot(const OrrKeyspace *keyspace, uint32_t from);

/* Hides the keys of a slot, or shows them again. Hidden keys do not exist for count,
 * count_expiring, mean_ttl_ms, next_slot, scan, random, digest, eviction and the search for
 * expired keys, nor for lookups. Iterations and functions on a whole slot see them. O(1). */
ORR_API void orr_keyspace_hide_slot(OrrKeyspace *keyspace, uint16_t slot, bool hidden);
ORR_API bool orr_keyspace_is_hidden(const OrrKeyspace *keyspace, uint16_t slot);

/* For `hash-slot-by: field`: from now on the keyspace keeps a list of the slots in which each
 * hash has fields. The keyspace must be empty. Cost: about 30 bytes for each name, and two
 * bytes for each of its slots. */
ORR_API void orr_keyspace_note_parts(OrrKeyspace *keyspace);
/* The first slot from `from` on that contains fields of this hash, or ORR_KEYSPACE_SLOTS.
 * Expired hashes are included. Without orr_keyspace_note_parts() the result is always
 * ORR_KEYSPACE_SLOTS. O(log(slots of the hash)). */
ORR_API uint32_t orr_keyspace_next_part(const OrrKeyspace *keyspace, OrrBytes key,
                                        uint32_t from);

/* Called for each key or field. It may apply records to other keys, but must not change the
 * keyspace otherwise. Returns false to stop. */
typedef bool (*OrrValueFunc)(const OrrValue *value, void *context);

/* Visits keys that have not expired, beginning at `cursor` (0 for the first call), until at
 * least `count` keys were checked. Returns the cursor for the next call, or 0 at the end. A
 * key that exists from the first to the last call is visited at least once, even if the
 * keyspace grows. If `visit` stops early, the rest of the keys in the same bucket is skipped,
 * so it must not stop for SCAN. */
ORR_API uint64_t orr_keyspace_scan(const OrrKeyspace *keyspace, uint64_t cursor, size_t count,
                                   int64_t wall_ms, OrrValueFunc visit, void *context);
/* The same for the keys of one slot. */
ORR_API uint64_t orr_keyspace_scan_slot(const OrrKeyspace *keyspace, uint16_t slot,
                                        uint64_t cursor, size_t count, int64_t wall_ms,
                                        OrrValueFunc visit, void *context);
/* The same for the fields of a hash, expired ones included. All fields of a small hash are
 * visited in one call. If the hash does not exist, the result is 0. */
ORR_API uint64_t orr_keyspace_scan_fields(const OrrKeyspace *keyspace, uint16_t slot,
                                          OrrBytes key, uint64_t cursor, size_t count,
                                          OrrValueFunc visit, void *context);
/* The same without fields that have expired at `wall_ms`. */
ORR_API uint64_t orr_keyspace_scan_fields_at(const OrrKeyspace *keyspace, uint16_t slot,
                                             OrrBytes key, uint64_t cursor, size_t count,
                                             int64_t wall_ms, OrrValueFunc visit,
                                             void *context);
/* Gets a random key; all keys have about the same probability. Returns ORR_OK, or
 * ORR_NOT_FOUND if there are no keys. */
ORR_API OrrStatus orr_keyspace_random(const OrrKeyspace *keyspace, OrrRng *rng,
                                      OrrValue *value);
/* Gets a random field of a hash, which may have expired. Returns ORR_OK, or ORR_NOT_FOUND if
 * the hash does not exist. */
ORR_API OrrStatus orr_keyspace_random_field(const OrrKeyspace *keyspace, uint16_t slot,
                                            OrrBytes key, OrrRng *rng, OrrValue *value);

/* Iterates over all data of a range of slots as records, in limited steps between which writes
 * may happen. It is used for full synchronisation, snapshots and moving slots. Each record
 * contains the state at the time of its visit and has wall_ms 0. If the receiver also gets the
 * records of all writes to keys already visited, both keyspaces are equal at the end. */
typedef struct OrrKeyspaceCursor {
    uint16_t slot;
    uint16_t last; /* the last slot, inclusive */
    /* Also produce records for deletions that the keyspace has kept, and for an expiry that is
     * newer than its value. The receiver must keep deletions, too. */
    bool with_deleted;
    /* Produce large values as PIECE records, which can be written and sent. OVERWRITE records
     * follow for the parts of a string that have changed between the steps. */
    bool in_pieces;
    bool inside; /* the iteration is in the middle of a large hash or a large value */
    bool done;
    uint64_t position;
    uint64_t field_position;
    OrrVersion large; /* the version of the value that is partly produced; 0: none */
    size_t large_at;  /* the number of its bytes produced so far */
} OrrKeyspaceCursor;

typedef void (*OrrRecordFunc)(const OrrRecord *record, void *context);

/* Creates a cursor for these slots. first <= last < ORR_KEYSPACE_SLOTS */
ORR_API OrrKeyspaceCursor orr_keyspace_cursor(uint16_t first, uint16_t last);
/* Visits at least `budget` records, and at most one bucket more. Returns their number; 0 means
 * that the iteration is complete. */
ORR_API size_t orr_keyspace_iterate(const OrrKeyspace *keyspace, OrrKeyspaceCursor *cursor,
                                    size_t budget, OrrRecordFunc visit, void *context);

/* Removes all keys of a slot at once, without versions, and also the kept deletions. It is
 * used when the slot has moved away or a full synchronisation begins. orr_keyspace_step() then
 * frees the memory. Returns the number of removed keys. */
ORR_API size_t orr_keyspace_drop_slot(OrrKeyspace *keyspace, uint16_t slot);
/* The same for all slots. */
ORR_API size_t orr_keyspace_drop_all(OrrKeyspace *keyspace);
/* Frees about `budget` removed entries. Returns true while there are more. */
ORR_API bool orr_keyspace_step(OrrKeyspace *keyspace, size_t budget);
/* True while orr_keyspace_step() has something to free. */
ORR_API bool orr_keyspace_is_freeing(const OrrKeyspace *keyspace);

/* If `keep` is true, the keyspace keeps the versions of deleted keys, so that an older record
 * that arrives later does not restore the key. This is needed while slots move and when
 * records arrive out of order (record.h). It costs 8 bytes more for a key whose expiry was
 * changed after its value, and 128 KiB after a FLUSH. Initially false. After a change to false,
 * versions kept before remain. */
ORR_API void orr_keyspace_keep_deleted(OrrKeyspace *keyspace, bool keep);
ORR_API size_t orr_keyspace_count_deleted(const OrrKeyspace *keyspace);
/* Removes kept deletions up to `version`. Checks about `budget` entries from `cursor` on (0
 * for the first call). Returns the cursor for the next call, or 0 at the end. */
ORR_API uint64_t orr_keyspace_purge_deleted(OrrKeyspace *keyspace, OrrVersion version,
                                            uint64_t cursor, size_t budget);

/* Searches about `budget` buckets, from where the last call ended, for expired keys and fields.
 * Calls `visit` with a DELETE or DELETE_FIELD record (version 0, wall_ms now) once for each,
 * about `budget` times at most. `visit` may apply records. Returns the number of these records.
 * Searching a million keys takes about a millisecond if none has expired. */
ORR_API size_t orr_keyspace_expire_step(OrrKeyspace *keyspace, int64_t wall_ms, size_t budget,
                                        OrrRecordFunc visit, void *context);
/* The number of times that this search has gone through all slots. A key that expired at least
 * 250 ms before a round began is found in that round. */
ORR_API uint64_t orr_keyspace_expire_rounds(const OrrKeyspace *keyspace);

/* How the keyspace records the use of keys, for eviction. A key is marked when it is written
 * and by orr_keyspace_read(). */
typedef enum OrrAccess {
    ORR_ACCESS_NONE,
    ORR_ACCESS_TIME,      /* the time of the last use, for LRU */
    ORR_ACCESS_FREQUENCY, /* a counter of uses that decreases with time, for LFU */
} OrrAccess;

#define ORR_ACCESS_TICK_MS 16 /* resolution of the access clock, which may overflow */

/* Selects the kind of marks and sets the access clock. Initially NONE and 0. Marks of the
 * previous kind stay until the keys are used again, so eviction needs some time to adjust. */
ORR_API void orr_keyspace_set_access(OrrKeyspace *keyspace, OrrAccess access, uint32_t clock);
ORR_API OrrAccess orr_keyspace_access(const OrrKeyspace *keyspace);
/* The time since a key was last used, with ORR_ACCESS_TIME; otherwise 0. */
ORR_API int64_t orr_keyspace_idle_ms(const OrrKeyspace *keyspace, const OrrValue *value);
/* How often a key was used, from 0 to 255 on an approximately logarithmic scale, with
 * ORR_ACCESS_FREQUENCY; otherwise 0. */
ORR_API unsigned orr_keyspace_frequency(const OrrKeyspace *keyspace, const OrrValue *value);

/* Sets the mark of a key from the idle time or frequency that another server reported. -1:
 * unknown. Only the value that fits the present kind of marks is used. */
ORR_API void orr_keyspace_remember_use(OrrKeyspace *keyspace, uint16_t slot, OrrBytes key,
                                       int64_t idle_ms, int frequency);

/* Selects the next key to evict, after comparing `samples` keys or a few more. The key stays
 * until a DELETE record for it is applied. LRU policies need ORR_ACCESS_TIME, LFU policies
 * ORR_ACCESS_FREQUENCY. About one microsecond.
 *
 * ORR_OK
 * ORR_NOT_FOUND  there is no key that the policy may evict
 */
ORR_API OrrStatus orr_keyspace_victim(OrrKeyspace *keyspace, OrrEviction policy, size_t samples,
                                      OrrRng *rng, OrrValue *victim);

/* A hash over all keys, fields, values, expiries and versions of a slot. Equal data has equal
 * digests on all nodes, with any seed and any history. O(keys). */
ORR_API uint64_t orr_keyspace_slot_digest(const OrrKeyspace *keyspace, uint16_t slot);
/* The same for all slots. */
ORR_API uint64_t orr_keyspace_digest(const OrrKeyspace *keyspace);

/* Bytes of memory for keys, values and tables. `maxmemory` limits this number. */
ORR_API size_t orr_keyspace_used(const OrrKeyspace *keyspace);
/* The same with unused parts of allocated pages, as the kernel sees it. */
ORR_API size_t orr_keyspace_memory(const OrrKeyspace *keyspace);
/* Bytes of memory for one key, with its share of the table; 0 if it does not exist. */
ORR_API size_t orr_keyspace_key_memory(const OrrKeyspace *keyspace, uint16_t slot,
                                       OrrBytes key);
/* The same for all keys of a slot. With more than 32 keys, or hashes with more than 32 fields,
 * it is an estimate from some of them, so that the cost is O(1). */
ORR_API size_t orr_keyspace_slot_memory(const OrrKeyspace *keyspace, uint16_t slot);

ORR_END_DECLS

#endif
