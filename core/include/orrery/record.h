/* record.h - a write as data: the log, replication and snapshots consist of records.
 *
 * A record contains the new state of a key or of one field of a hash, and a version. So
 * applying a record twice, or an old one after a newer one, changes nothing.
 *
 *     size   crc32c   version   kind   wall ms   expire ms   key   field   value   extras
 *     u32    u32      u64       u8     i64       i64         u32 + bytes each
 *
 * All integers are little endian. `size` counts everything after itself, and the checksum
 * covers everything after itself. The replication offset of a shard counts these bytes.
 *
 * Order. A keyspace that keeps deletions (orr_keyspace_keep_deleted()) ends in the same state
 * for the same records, in whatever order and however often they arrive. The value and the
 * expiry are chosen apart: for each, the record with the greatest version counts. With equal
 * versions, a value wins over a deletion, the greater bytes over the smaller (as memcmp()
 * orders them, then the longer), any expiry over none, and a later expiry over an earlier. A
 * record of a field that is as new as a STRING of the same key, or newer, makes the key a hash;
 * so does DELETE_FIELD. Exceptions: the pieces of a large value arrive in order and before the
 * record that names it, and an OVERWRITE needs all older records of its key before it and all
 * newer ones after it. Where that is not certain, write the whole value as a STRING. A keyspace
 * that keeps no deletions needs the records of each key in the order of their versions.
 *
 * Formats. A record without extras has format 1, which the first release can read, too. Extras
 * are there if the kind contains the flag EXTRAS. Each has a tag (u8), a size (u8) and bytes:
 *
 *     1  expire_version    integer without its high zero bytes
 *     2  field_expire_ms   the same
 *     3  stamps            40 or 80 bytes, see orr_record_stamps()
 *     4  compression       reserved; no release writes it, and this one refuses it
 *
 * A reader refuses other tags below 128, and ignores those from 128 on. Nodes send extras, and
 * kinds from 10 on, only to nodes that announce ORR_CAN_READ_EXTRAS (bus.h).
 *
 * Last write wins. Where several nodes write the same keys, a writer fills a record in this
 * way:
 *
 *     OrrStamp stamp = orr_hlc_next(&clock, wall_ms);       hlc.h
 *     uint8_t room[ORR_STAMPS_SIZE_MAX];
 *
 *     record.version = orr_version_of_stamp(&stamp);        keyspaces compare this number
 *     record.stamps = orr_record_stamps(&stamp, &replaced, room);
 *
 * `replaced` is the stamp of the write that this one replaces, as far as the writer knows; NULL
 * or zeros if there is none. It tells two writes that did not know of each other (a conflict)
 * from two that did. For a HASH_FIELD, also copy the expiry of the key and its version
 * (OrrValue.expire_ms and .version of the hash) to `expire_ms` and `expire_version`; otherwise
 * the record counts as a newer write of the expiry. The record keeps the stamps wherever it is
 * stored or sent; a keyspace does not.
 *
 * A large value is sent before its record, in pieces that are records themselves:
 *
 *     PIECE 17: 0...65535  PIECE 17: 65536...131071  ...  STRING k = 17, 100000000 bytes
 *
 * So no record is too long for a frame, and other records can be sent between the pieces. The
 * value becomes visible only with the last record, which names the key; until then the
 * receiver stores the pieces (keyspace.h). In the encoding of this last record, the kind
 * contains the flag IN_PIECES, and the value consists of the number and the size of the large
 * value (u64 each). A PIECE has the number and the offset in place of the key. An OVERWRITE
 * has the offset in place of the field, with the flag FRESH in it.
 */
#ifndef ORRERY_RECORD_H
#define ORRERY_RECORD_H

#include <orrery/blob.h>
#include <orrery/hlc.h>
#include <orrery/settings.h>

ORR_BEGIN_DECLS

typedef enum OrrRecordKind {
    ORR_RECORD_STRING = 1, /* the key has this string value */
    /* the field of a hash has this value; expire_ms is that of the key */
    ORR_RECORD_HASH_FIELD = 2,
    ORR_RECORD_DELETE = 3, /* the key is deleted */
    /* The field of a hash is deleted. With the last field, the key is deleted too. */
    ORR_RECORD_DELETE_FIELD = 4,
    ORR_RECORD_EXPIRE = 5, /* the key expires at expire_ms; nothing else changes */
    /* all keys in a range of slots are deleted; `value` contains the first and last slot (u16
     * each) */
    ORR_RECORD_FLUSH = 6,
    /* The writes of one transaction or of one command with several keys. `value` contains at
     * least one record, and no GROUP. Either all of them are applied or none: a group is one
     * entry of the log and is never split between frames. Its version and wall clock are those
     * of its last record. A command that writes more than a group holds has several. All but
     * the last have an `expire_ms` of 1, and replicas and recovery apply nothing before the
     * last. */
    ORR_RECORD_GROUP = 7,
    /* The part of the large value `number` that begins at `offset`. An empty part means that
     * the value is given up. */
    ORR_RECORD_PIECE = 8,
    /* The bytes of a string from `offset` on are replaced by `value`; other bytes stay. If the
     * string was shorter, zeros fill the gap. The string must exist, unless `fresh` is set. */
    ORR_RECORD_OVERWRITE = 9,
    /* the field of a hash expires at field_expire_ms; nothing else changes */
    ORR_RECORD_EXPIRE_FIELD = 10,
} OrrRecordKind;

/* (epoch of the shard << ORR_VERSION_EPOCH_SHIFT) + number of the write. Versions grow along
 * the history of a shard, also when its primary changes. */
typedef uint64_t OrrVersion;
#define ORR_VERSION_EPOCH_SHIFT 40u

#define ORR_EXPIRE_NEVER INT64_C(0)
#define ORR_KEY_SIZE_MAX (512u << 10)   /* bytes */
#define ORR_VALUE_SIZE_MAX (512u << 20) /* bytes */
/* default size of a piece in bytes; larger values are sent in pieces */
#define ORR_PIECE_SIZE (64u << 10)
/* bytes of the value in one record, so that it fits into a data frame */
#define ORR_PART_SIZE_MAX (3u << 20)
/* bytes of all records in a group */
#define ORR_GROUP_SIZE_MAX (ORR_PART_SIZE_MAX + (64u << 10))

typedef struct OrrRecord {
    OrrRecordKind kind;
    uint16_t slot; /* computed from the key or field; not encoded */
    OrrVersion version;
    int64_t wall_ms;   /* when it was written, by the cluster clock of the writer */
    int64_t expire_ms; /* cluster clock; ORR_EXPIRE_NEVER for none */
    OrrBytes key;
    OrrBytes field; /* HASH_FIELD, DELETE_FIELD and EXPIRE_FIELD */
    OrrBytes value; /* STRING, HASH_FIELD, OVERWRITE, PIECE, FLUSH, GROUP */
    /* PIECE: identifies the large value. Other kinds: the value was sent in pieces under this
     * number, and `value` has only its size. 0: the value is in the record. */
    uint64_t number;
    uint64_t offset; /* PIECE, OVERWRITE */
    bool fresh;      /* OVERWRITE: the key did not exist and begins as an empty string */
    OrrBlob *blob;   /* not encoded: a blob that contains `value` and may be shared, or NULL */
    /* The rest are extras. If all are 0, the record has format 1. */
    /* HASH_FIELD: the version of the write that set expire_ms, not greater than `version`. 0:
     * `version` itself. */
    OrrVersion expire_version;
    int64_t field_expire_ms; /* HASH_FIELD and EXPIRE_FIELD: when the field expires */
    OrrBytes stamps;         /* made by orr_record_stamps(), or empty */
} OrrRecord;

/* True if the value was sent before the record, in pieces. */
static inline bool
orr_record_is_in_pieces(const OrrRecord *record)
{
    return record->number != 0 && record->kind != ORR_RECORD_PIECE;
}

/* True if the first release cannot read the record. */
static inline bool
orr_record_has_extras(const OrrRecord *record)
{
    return record->expire_version != 0 || record->field_expire_ms != ORR_EXPIRE_NEVER ||
           record->stamps.size != 0 || record->kind > ORR_RECORD_OVERWRITE;
}

#define ORR_STAMPS_SIZE_MAX 80u /* bytes */

/* The number by which keyspaces order the writes of a hybrid logical clock. Stamps that differ
 * only in node or incarnation have the same number; then the content decides. */
ORR_API OrrVersion orr_version_of_stamp(const OrrStamp *stamp);
/* Encodes the stamp of a write and that of the write which it replaced (NULL: none) into `room`
 * and returns the bytes for OrrRecord.stamps. */
ORR_API OrrBytes orr_record_stamps(const OrrStamp *stamp, const OrrStamp *replaced,
                                   uint8_t room[ORR_STAMPS_SIZE_MAX]);
/* Reads them back. Returns false, and zeros in both, if the record has none. */
ORR_API bool orr_record_read_stamps(const OrrRecord *record, OrrStamp *stamp,
                                    OrrStamp *replaced);

/* The size in bytes that orr_record_encode() will write. */
ORR_API size_t orr_record_size(const OrrRecord *record);
/* Encodes the record into `buffer`, which must have room for orr_record_size() bytes. Returns
 * the size. */
ORR_API size_t orr_record_encode(const OrrRecord *record, uint8_t *buffer);
/* Decodes the first record in `bytes`. Its byte strings point into `bytes`, and `slot` is 0.
 *
 * ORR_OK         `*used` is the size of the record
 * ORR_AGAIN      the record is incomplete
 * ORR_MALFORMED  the checksum, the kind or a size is wrong
 */
ORR_API ORR_MUST_USE OrrStatus orr_record_decode(OrrBytes bytes, OrrRecord *record,
                                                 size_t *used);

/* Decodes the first record in `rest` and removes it from there. The records of a GROUP are
 * returned one by one, because keyspaces cannot apply groups.
 *
 * ORR_OK
 * ORR_NOT_FOUND             no records are left
 * ORR_AGAIN, ORR_MALFORMED  as above; `rest` begins with the record that could not be read
 */
ORR_API ORR_MUST_USE OrrStatus orr_record_next(OrrBytes *rest, OrrRecord *record);

/* Combines encoded records to a GROUP in `buffer`, which must have room for
 * orr_group_size(size of `records`) bytes. `records` may already be at its place there, at
 * buffer + orr_group_size(0). Returns the size. */
ORR_API size_t orr_group_size(size_t records_size);
ORR_API size_t orr_group_encode(OrrBytes records, OrrVersion version, int64_t wall_ms,
                                uint8_t *buffer);

/* Sets the slot of a record. It is computed from the key, or with ORR_HASH_SLOT_BY_FIELD for
 * records of a field from the field (slots.h). Call it after decoding. */
ORR_API void orr_record_set_slot(OrrRecord *record, OrrHashSlotBy hash_slot_by);

ORR_END_DECLS

#endif
