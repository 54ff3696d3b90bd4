/* rdb.h - values as Redis writes them into DUMP payloads, both ways. Private.
 *
 *     +------+---------------------+-----------+---------+
 *     | type | value               | version   | crc64   |
 *     | u8   | strings, or one in  | u16 LE    | u64 LE  |
 *     |      | a packed encoding   |           |         |
 *     +------+---------------------+-----------+---------+
 *
 * Read: strings (plain, as integers, compressed by LZF) and hashes (plain, zipmap, ziplist,
 * listpack), also with the expiry of fields as Valkey 9 and Redis 7.4 write it. Written: plain
 * strings and plain hashes, which every Redis since 2.6 can read; hashes with fields that
 * expire as Valkey 9 does.
 *
 * Source: the RDB file format as documented for Redis; the checksum is CRC-64/REDIS (Jones).
 * Memory: reading allocates scratch for compressed strings. Threads: any.
 */
#ifndef ORR_DATA_RDB_H
#define ORR_DATA_RDB_H

#include <orrery/types.h>

#include <glib.h>

#define ORR_RDB_VERSION_WRITTEN 6u
#define ORR_RDB_VERSION_VALKEY_9 80u /* of ORR_RDB_HASH_EXPIRING */
#define ORR_RDB_VERSION_MAX 99u      /* types that we do not know are refused by their number */

typedef enum OrrRdbType {
    ORR_RDB_STRING = 0,
    ORR_RDB_SET = 2,
    ORR_RDB_HASH = 4,
    ORR_RDB_HASH_ZIPMAP = 9,
    ORR_RDB_HASH_ZIPLIST = 13,
    ORR_RDB_HASH_LISTPACK = 16,
    ORR_RDB_SET_LISTPACK = 20,
    ORR_RDB_HASH_EXPIRING = 22,          /* Valkey 9: name, value and time of each field */
    ORR_RDB_HASH_EXPIRING_REDIS = 24,    /* Redis 7.4: the first time, then differences */
    ORR_RDB_HASH_EXPIRING_LISTPACK = 25, /* the same in a listpack, with whole times */
} OrrRdbType;

/* CRC-64 of Jones, reflected, from 0; of "123456789", 0xe9c6d914c4b8d9ca. */
uint64_t orr_crc64(OrrBytes bytes);
/* Of what had `crc` and `bytes` behind it. */
uint64_t orr_crc64_of_more(uint64_t crc, OrrBytes bytes);

/* What a payload holds: called in order; the bytes are lent for the call. */
typedef struct OrrRdbSink {
    void *context;
    void (*string)(void *context, OrrBytes value);
    /* `expire_ms`: by the wall clock; 0: never */
    void (*field)(void *context, OrrBytes name, OrrBytes value, int64_t expire_ms);
} OrrRdbSink;

/* ORR_OK, or ORR_MALFORMED: the checksum is wrong, or the version is newer than any we know. */
ORR_MUST_USE OrrStatus orr_rdb_verify(OrrBytes payload);
/* The same for any version. */
ORR_MUST_USE OrrStatus orr_rdb_verify_sum(OrrBytes payload);
/* Reads a payload that was verified.
 *
 * ORR_OK
 * ORR_MALFORMED   no such encoding; some of it may have been told to the sink, so call it first
 *                 with a sink that does nothing
 * ORR_REFUSED     a type that is neither string nor hash
 */
ORR_MUST_USE OrrStatus orr_rdb_read(OrrBytes payload, const OrrRdbSink *sink);

/* The same for a set, without the version and checksum of its payload. Each member goes to the
 * sink's `string`. ORR_REFUSED: it is another type, or a set of integers. */
ORR_MUST_USE OrrStatus orr_rdb_read_set(OrrBytes value, const OrrRdbSink *sink);

/* A server refuses every dump of a newer or foreign version, although the first byte alone
 * fixes the encoding. This gives an intact payload an old version, under which a server reads
 * it if it knows that byte. */
void orr_rdb_relabel(uint8_t *payload, size_t size);

/* The string in a payload that has one as it is, which may be damaged; otherwise no bytes. */
OrrBytes orr_rdb_plain_string(OrrBytes payload);

/* Writing: a head, strings, and the end. */
void orr_rdb_begin(GByteArray *out, OrrRdbType type);
void orr_rdb_put_length(GByteArray *out, uint64_t length);
void orr_rdb_put_string(GByteArray *out, OrrBytes text);
/* Behind each field of ORR_RDB_HASH_EXPIRING. */
void orr_rdb_put_expiry(GByteArray *out, int64_t expire_ms);
void orr_rdb_end(GByteArray *out, size_t begin);
/* The end alone, of a value of this type that has `crc`. */
void orr_rdb_put_footer(GByteArray *out, uint64_t crc, OrrRdbType type);

#endif
