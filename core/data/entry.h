/* entry.h - a key or a field in one block: version, expiry, name and value; private to data/.
 *
 *     version u64 | flags u8 | key size u8 | value size u16 | used u32
 *     [expire ms i64] [version of the expiry u64, if it is newer]
 *     [key size u32 | value size u32, where the short ones do not do] key value
 *
 * With 16-byte keys and values that is 48 bytes. In memory only: native byte order. Of a large
 * value only the pointer to its blob lies here.
 *
 * A string that two keyspaces may hold (keyspace_share.h) has more around its key and value:
 *
 *     ... | prefix u16 | key | value | trailer size u8 | padding size and ORR_HELD_TWICE u8 |
 *     trailer | padding
 */
#ifndef ORR_DATA_ENTRY_H
#define ORR_DATA_ENTRY_H

#include "data/arena.h"

#include <orrery/record.h>

typedef enum OrrEntryType {
    ORR_ENTRY_STRING = 0,
    ORR_ENTRY_SMALL_HASH = 1, /* value: OrrHashHead, then fields one after the other */
    ORR_ENTRY_TABLE_HASH = 2, /* value: OrrHashHead and an OrrTable of fields */
    ORR_ENTRY_DELETED = 3,    /* only the version is left */
} OrrEntryType;

#define ORR_ENTRY_TYPE 0x03u
#define ORR_ENTRY_EXPIRES 0x04u
#define ORR_ENTRY_LONG 0x08u
#define ORR_ENTRY_EMPTY 0x10u    /* a hash of which only deletions are left */
#define ORR_ENTRY_LARGE 0x20u    /* and LONG: it has a reference of the blob with the value */
#define ORR_ENTRY_OWN_TIME 0x40u /* the expiry is newer than `version`; not in hashes */
#define ORR_ENTRY_FIELDS_EXPIRE 0x80u /* a hash, and some of its fields expire */
#define ORR_ENTRY_TRAILER 0x80u       /* the same bit in a string, which is not LONG then */

#define ORR_ENTRY_PREFIX_SIZE 2u
#define ORR_TRAILER_HEAD_SIZE 2u
#define ORR_HELD_TWICE 0x80u

typedef struct OrrEntry {
    uint64_t version; /* of a string or a deletion; of a hash: of its expiry */
    uint8_t flags;
    uint8_t key_size;
    uint16_t value_size;
    uint32_t used; /* access clock */
} OrrEntry;

static inline OrrEntryType
orr_entry_type(const OrrEntry *entry)
{
    return (OrrEntryType)(entry->flags & ORR_ENTRY_TYPE);
}

static inline bool
orr_flags_are_live(uint8_t flags)
{
    return (flags & ORR_ENTRY_TYPE) != ORR_ENTRY_DELETED && (flags & ORR_ENTRY_EMPTY) == 0;
}

static inline bool
orr_flags_are_live_hash(uint8_t flags)
{
    return orr_flags_are_live(flags) && (flags & ORR_ENTRY_TYPE) != ORR_ENTRY_STRING;
}

static inline bool
orr_entry_is_live(const OrrEntry *entry)
{
    return orr_flags_are_live(entry->flags);
}

static inline bool
orr_flags_have_trailer(uint8_t flags)
{
    return (flags & (ORR_ENTRY_TRAILER | ORR_ENTRY_TYPE)) == ORR_ENTRY_TRAILER;
}

static inline bool
orr_flags_have_expiring_fields(uint8_t flags)
{
    return (flags & ORR_ENTRY_FIELDS_EXPIRE) != 0 && !orr_flags_have_trailer(flags);
}

static inline size_t
orr_entry_header_size(uint8_t flags)
{
    return sizeof(OrrEntry) + ((flags & ORR_ENTRY_EXPIRES) != 0 ? 8u : 0u) +
           ((flags & ORR_ENTRY_OWN_TIME) != 0 ? 8u : 0u) +
           ((flags & ORR_ENTRY_LONG) != 0 ? 8u : 0u) +
           (orr_flags_have_trailer(flags) ? ORR_ENTRY_PREFIX_SIZE : 0u);
}

static inline const uint8_t *
orr_entry_bytes(const OrrEntry *entry)
{
    return (const uint8_t *)entry + orr_entry_header_size(entry->flags);
}

/* Just before the bytes. */
static inline uint32_t
orr_entry_long_size(const OrrEntry *entry, size_t back)
{
    uint32_t size;

    memcpy(&size, orr_entry_bytes(entry) - back, sizeof size);
    return size;
}

static inline OrrBytes
orr_entry_key(const OrrEntry *entry)
{
    size_t size =
        (entry->flags & ORR_ENTRY_LONG) != 0 ? orr_entry_long_size(entry, 8) : entry->key_size;

    return orr_bytes(orr_entry_bytes(entry), size);
}

/* What lies behind the key: the value, or the pointer to its blob. */
static inline OrrBytes
orr_entry_stored(const OrrEntry *entry)
{
    OrrBytes key = orr_entry_key(entry);
    size_t size = (entry->flags & ORR_ENTRY_LONG) != 0 ? orr_entry_long_size(entry, 4)
                                                       : entry->value_size;

    return orr_bytes(key.data + key.size, size);
}

/* Of a large value; else NULL. */
static inline OrrBlob *
orr_entry_blob(const OrrEntry *entry)
{
    OrrBlob *blob = NULL;

    if ((entry->flags & ORR_ENTRY_LARGE) != 0) {
        memcpy(&blob, orr_entry_stored(entry).data, sizeof blob);
    }
    return blob;
}

static inline OrrBytes
orr_entry_value(const OrrEntry *entry)
{
    if ((entry->flags & ORR_ENTRY_LARGE) != 0) {
        return orr_blob_bytes(orr_entry_blob(entry));
    }
    return orr_entry_stored(entry);
}

/* The same place, to be written. */
static inline uint8_t *
orr_entry_room(OrrEntry *entry)
{
    size_t at = (size_t)(orr_entry_stored(entry).data - (const uint8_t *)entry);

    return (uint8_t *)entry + at;
}

static inline int64_t
orr_entry_expire_ms(const OrrEntry *entry)
{
    int64_t expire_ms = ORR_EXPIRE_NEVER;

    if ((entry->flags & ORR_ENTRY_EXPIRES) != 0) {
        memcpy(&expire_ms, (const uint8_t *)entry + sizeof(OrrEntry), sizeof expire_ms);
    }
    return expire_ms;
}

/* Never older than the entry itself. */
static inline OrrVersion
orr_entry_expire_version(const OrrEntry *entry)
{
    OrrVersion version = entry->version;

    if ((entry->flags & ORR_ENTRY_OWN_TIME) != 0) {
        size_t at = sizeof(OrrEntry) + ((entry->flags & ORR_ENTRY_EXPIRES) != 0 ? 8u : 0u);

        memcpy(&version, (const uint8_t *)entry + at, sizeof version);
    }
    return version;
}

static inline uint8_t
orr_entry_flags_for(OrrEntryType type, size_t key_size, size_t value_size, int64_t expire_ms)
{
    unsigned flags = (unsigned)type;

    flags |= expire_ms != ORR_EXPIRE_NEVER ? ORR_ENTRY_EXPIRES : 0;
    flags |= key_size > UINT8_MAX || value_size > UINT16_MAX ? ORR_ENTRY_LONG : 0;
    return (uint8_t)flags;
}

static inline bool
orr_entry_is_held_twice(const OrrEntry *entry)
{
    return orr_flags_have_trailer(entry->flags) &&
           orr_entry_stored(entry).data[entry->value_size + 1] >= ORR_HELD_TWICE;
}

static inline size_t
orr_entry_size(const OrrEntry *entry)
{
    OrrBytes stored = orr_entry_stored(entry);
    const uint8_t *end = stored.data + stored.size;

    if (orr_flags_have_trailer(entry->flags)) {
        end += ORR_TRAILER_HEAD_SIZE + end[0] + end[1] % ORR_HELD_TWICE;
    }
    return (size_t)(end - (const uint8_t *)entry);
}

/* Everything but the key and the value; the key's place follows from the flags. */
static inline void
orr_entry_set_header(OrrEntry *entry, uint8_t flags, size_t key_size, size_t value_size,
                     int64_t expire_ms, OrrVersion expire_version)
{
    uint8_t *after = (uint8_t *)entry + sizeof(OrrEntry);

    entry->flags = flags;
    entry->key_size = (uint8_t)key_size;
    entry->value_size = (uint16_t)value_size;
    if ((flags & ORR_ENTRY_EXPIRES) != 0) {
        memcpy(after, &expire_ms, sizeof expire_ms);
        after += sizeof expire_ms;
    }
    if ((flags & ORR_ENTRY_OWN_TIME) != 0) {
        memcpy(after, &expire_version, sizeof expire_version);
        after += sizeof expire_version;
    }
    if ((flags & ORR_ENTRY_LONG) != 0) {
        uint32_t sizes[2] = {(uint32_t)key_size, (uint32_t)value_size};

        memcpy(after, sizes, sizeof sizes);
    }
}

#endif
