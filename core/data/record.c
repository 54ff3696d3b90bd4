#include <orrery/record.h>
#include <orrery/slots.h>

#include "data/crc32c.h"
#include "data/group_parts.h"
#include "wire/bytes.h"
#include "wire/fields.h"

#include <glib.h>

#define FRAME_SIZE 8u                        /* size and checksum */
#define FIXED_SIZE (8u + 1u + 8u + 8u + 12u) /* of what they cover, without the bytes */
#define BODY_SIZE_MAX                                                                          \
    (EXTRAS_SIZE_MAX + FIXED_SIZE + (size_t)ORR_KEY_SIZE_MAX + (size_t)ORR_KEY_SIZE_MAX +      \
     (size_t)ORR_GROUP_SIZE_MAX)

#define GROUP_HEAD_SIZE (FRAME_SIZE + FIXED_SIZE)
#define IN_PIECES 0x80u  /* in the kind's byte */
#define EXTRAS 0x40u     /* the same */
#define NUMBERS_SIZE 16u /* of two that stand for bytes */
#define FRESH (UINT64_C(1) << 63)

/* Extras */

typedef enum ExtraTag {
    EXTRA_EXPIRE_VERSION = 1,
    EXTRA_FIELD_EXPIRE_MS = 2,
    EXTRA_STAMPS = 3,
    EXTRA_COMPRESSION = 4, /* reserved */
    EXTRA_OPTIONAL = 128,  /* this tag and greater ones can be ignored */
} ExtraTag;

#define STAMP_SIZE ((size_t)40) /* bytes */
#define EXTRAS_SIZE_MAX (2u * (2u + 8u) + 2u + ORR_STAMPS_SIZE_MAX)

/* In version numbers of stamps: 44 bits of milliseconds, and the logical part. */
#define LOGICAL_BITS 20u
static_assert(ORR_HLC_LOGICAL_MAX == (1u << LOGICAL_BITS) - 1);

OrrVersion
orr_version_of_stamp(const OrrStamp *stamp)
{
    return ((uint64_t)stamp->wall_ms << LOGICAL_BITS) +
           MIN(stamp->logical, ORR_HLC_LOGICAL_MAX);
}

static void
put_stamp(OrrWriter *writer, const OrrStamp *stamp)
{
    orr_put_u64(writer, (uint64_t)stamp->wall_ms);
    orr_put_u32(writer, stamp->logical);
    orr_put_id(writer, &stamp->node);
    orr_put_u64(writer, stamp->incarnation);
}

static OrrStamp
take_stamp(OrrReader *reader)
{
    OrrStamp stamp;

    stamp.wall_ms = (int64_t)orr_take_u64(reader);
    stamp.logical = orr_take_u32(reader);
    stamp.node = orr_take_id(reader);
    stamp.incarnation = orr_take_u64(reader);
    return stamp;
}

OrrBytes
orr_record_stamps(const OrrStamp *stamp, const OrrStamp *replaced,
                  uint8_t room[ORR_STAMPS_SIZE_MAX])
{
    OrrWriter writer = {room, 0};

    put_stamp(&writer, stamp);
    if (replaced != NULL && !orr_stamp_is_none(replaced)) {
        put_stamp(&writer, replaced);
    }
    return orr_bytes(room, writer.used);
}

bool
orr_record_read_stamps(const OrrRecord *record, OrrStamp *stamp, OrrStamp *replaced)
{
    OrrReader reader = {record->stamps, false};

    *stamp = *replaced = (OrrStamp){0};
    if (record->stamps.size >= STAMP_SIZE) {
        *stamp = take_stamp(&reader);
    }
    if (record->stamps.size == 2 * STAMP_SIZE) {
        *replaced = take_stamp(&reader);
    }
    return record->stamps.size > 0;
}

static void
put_number(OrrWriter *writer, ExtraTag tag, uint64_t number)
{
    size_t size = orr_store_short(writer->buffer + writer->used + 2, number);

    if (size > 0) {
        orr_put_u8(writer, (uint8_t)tag);
        orr_put_u8(writer, (uint8_t)size);
        writer->used += size;
    }
}

static void
put_extras(OrrWriter *writer, const OrrRecord *record)
{
    put_number(writer, EXTRA_EXPIRE_VERSION, record->expire_version);
    put_number(writer, EXTRA_FIELD_EXPIRE_MS, (uint64_t)record->field_expire_ms);
    if (record->stamps.size > 0) {
        orr_put_u8(writer, EXTRA_STAMPS);
        orr_put_u8(writer, (uint8_t)record->stamps.size);
        orr_put_bytes(writer, record->stamps);
    }
}

static size_t
extras_size(const OrrRecord *record)
{
    uint8_t text[EXTRAS_SIZE_MAX + 2];
    OrrWriter writer = {text, 0};

    put_extras(&writer, record);
    return writer.used;
}

/* False: the extra is not known, or not what it should be. */
static bool
take_extra(OrrReader *reader, OrrRecord *record)
{
    unsigned tag = orr_take_u8(reader);
    size_t size = orr_take_u8(reader);
    const uint8_t *data = orr_take(reader, size);
    bool is_number = size > 0 && size <= 8;

    if (data == NULL) {
        return false;
    }
    switch (tag) {
    case EXTRA_EXPIRE_VERSION:
        record->expire_version = orr_load_short(orr_bytes(data, size));
        return is_number && record->expire_version <= record->version;
    case EXTRA_FIELD_EXPIRE_MS:
        record->field_expire_ms = (int64_t)orr_load_short(orr_bytes(data, size));
        return is_number;
    case EXTRA_STAMPS:
        record->stamps = orr_bytes(data, size);
        return size == STAMP_SIZE || size == 2 * STAMP_SIZE;
    default: /* also what is reserved */
        return tag >= EXTRA_OPTIONAL;
    }
}

/* Format 1 */

static void
put_sized(OrrWriter *writer, OrrBytes bytes)
{
    orr_put_u32(writer, (uint32_t)bytes.size);
    orr_put_bytes(writer, bytes);
}

static inline OrrBytes
take_sized(OrrReader *reader, size_t size_max)
{
    size_t size = orr_take_u32(reader);

    if (size > size_max) {
        reader->failed = true;
        return ORR_BYTES_EMPTY;
    }

    const uint8_t *data = orr_take(reader, size);

    return data == NULL ? ORR_BYTES_EMPTY : orr_bytes(data, size);
}

/* With numbers in a part that has bytes otherwise. */
static inline bool
has_numbers(const OrrRecord *record)
{
    return record->number != 0 || record->kind == ORR_RECORD_OVERWRITE;
}

static OrrBytes
put_numbers(uint8_t *text, uint64_t first, uint64_t second)
{
    orr_store_u64(text, first);
    orr_store_u64(text + 8, second);
    return orr_bytes(text, NUMBERS_SIZE);
}

/* The same record with its numbers as bytes, which go into `text`. */
static OrrRecord
fold(const OrrRecord *record, uint8_t text[2 * NUMBERS_SIZE])
{
    OrrRecord folded = *record;

    if (record->kind == ORR_RECORD_PIECE) {
        folded.key = put_numbers(text, record->number, record->offset);
        return folded;
    }
    if (record->kind == ORR_RECORD_OVERWRITE) {
        orr_store_u64(text, record->offset | (record->fresh ? FRESH : 0));
        folded.field = orr_bytes(text, 8);
    }
    if (record->number != 0) {
        folded.value = put_numbers(text + NUMBERS_SIZE, record->number, record->value.size);
    }
    return folded;
}

size_t
orr_record_size(const OrrRecord *record)
{
    size_t size = FRAME_SIZE + FIXED_SIZE + record->key.size + record->field.size;

    if (orr_record_has_extras(record)) {
        size += extras_size(record);
    }
    if (has_numbers(record)) {
        uint8_t text[2 * NUMBERS_SIZE];
        OrrRecord folded = fold(record, text);

        return size - record->key.size - record->field.size + folded.key.size +
               folded.field.size + folded.value.size;
    }
    return size + record->value.size;
}

static size_t
encode(const OrrRecord *record, unsigned flags, uint8_t *buffer)
{
    OrrWriter writer = {buffer, FRAME_SIZE};
    bool extras = orr_record_has_extras(record);

    orr_put_u64(&writer, record->version);
    orr_put_u8(&writer, (uint8_t)(record->kind | flags | (extras ? EXTRAS : 0)));
    orr_put_u64(&writer, (uint64_t)record->wall_ms);
    orr_put_u64(&writer, (uint64_t)record->expire_ms);
    put_sized(&writer, record->key);
    put_sized(&writer, record->field);
    put_sized(&writer, record->value);
    if (extras) {
        put_extras(&writer, record);
    }
    orr_store_u32(buffer, (uint32_t)(writer.used - 4));
    orr_store_u32(buffer + 4,
                  orr_crc32c(0, orr_bytes(buffer + FRAME_SIZE, writer.used - FRAME_SIZE)));
    return writer.used;
}

size_t
orr_record_encode(const OrrRecord *record, uint8_t *buffer)
{
    uint8_t text[2 * NUMBERS_SIZE];
    OrrRecord folded;

    if (!has_numbers(record)) {
        return encode(record, 0, buffer);
    }
    folded = fold(record, text);
    return encode(&folded, orr_record_is_in_pieces(record) ? IN_PIECES : 0, buffer);
}

/* The opposite of fold(); false: the parts are not what they should be. */
static bool
unfold(OrrRecord *record, bool in_pieces)
{
    if (record->kind == ORR_RECORD_PIECE) {
        if (in_pieces || record->key.size != NUMBERS_SIZE) {
            return false;
        }
        record->number = orr_load_u64(record->key.data);
        record->offset = orr_load_u64(record->key.data + 8);
        record->key = ORR_BYTES_EMPTY;
        return record->number != 0;
    }
    if (record->kind == ORR_RECORD_OVERWRITE) {
        if (record->field.size != 8) {
            return false;
        }
        record->offset = orr_load_u64(record->field.data) & ~FRESH;
        record->fresh = (orr_load_u64(record->field.data) & FRESH) != 0;
        record->field = ORR_BYTES_EMPTY;
    }
    if (in_pieces) {
        if (record->value.size != NUMBERS_SIZE) {
            return false;
        }
        record->number = orr_load_u64(record->value.data);
        record->value = (OrrBytes){NULL, (size_t)orr_load_u64(record->value.data + 8)};
        return record->number != 0;
    }
    return true;
}

/* Whole records, and no group among them. */
static bool
is_sound_group(OrrBytes records)
{
    size_t count = 0;

    while (records.size > 0) {
        OrrRecord record;
        size_t used;

        if (orr_record_decode(records, &record, &used) != ORR_OK ||
            record.kind == ORR_RECORD_GROUP) {
            return false;
        }
        records = orr_bytes(records.data + used, records.size - used);
        count++;
    }
    return count > 0;
}

static bool
may_be_in_pieces(OrrRecordKind kind)
{
    return kind == ORR_RECORD_STRING || kind == ORR_RECORD_HASH_FIELD ||
           kind == ORR_RECORD_OVERWRITE;
}

/* Only fields have extras that say when things expire. */
static bool
extras_fit(const OrrRecord *record)
{
    return (record->expire_version == 0 || record->kind == ORR_RECORD_HASH_FIELD) &&
           (record->field_expire_ms == ORR_EXPIRE_NEVER ||
            record->kind == ORR_RECORD_HASH_FIELD || record->kind == ORR_RECORD_EXPIRE_FIELD);
}

/* What its kind must and must not have. */
static bool
parts_fit(const OrrRecord *record)
{
    if (!extras_fit(record)) {
        return false;
    }
    if (orr_record_is_in_pieces(record) &&
        (!may_be_in_pieces(record->kind) || record->value.size > ORR_VALUE_SIZE_MAX)) {
        return false;
    }
    switch (record->kind) {
    case ORR_RECORD_STRING:
        return record->field.size == 0;
    case ORR_RECORD_HASH_FIELD:
        return true;
    case ORR_RECORD_DELETE:
    case ORR_RECORD_EXPIRE:
        return record->field.size == 0 && record->value.size == 0;
    case ORR_RECORD_DELETE_FIELD:
    case ORR_RECORD_EXPIRE_FIELD:
        return record->value.size == 0;
    case ORR_RECORD_FLUSH:
        return record->key.size == 0 && record->field.size == 0 && record->value.size == 4;
    case ORR_RECORD_GROUP:
        return record->key.size == 0 && record->field.size == 0 &&
               is_sound_group(record->value);
    case ORR_RECORD_PIECE:
        return record->field.size == 0 && record->offset <= ORR_VALUE_SIZE_MAX &&
               record->value.size <= ORR_VALUE_SIZE_MAX - record->offset;
    case ORR_RECORD_OVERWRITE:
        return record->offset <= ORR_VALUE_SIZE_MAX &&
               record->value.size <= ORR_VALUE_SIZE_MAX - record->offset;
    }
    return false;
}

static OrrStatus
decode_body(OrrBytes body, OrrRecord *record)
{
    OrrReader reader = {body, false};
    OrrRecord read = {.slot = 0};
    unsigned kind;

    read.version = orr_take_u64(&reader);
    kind = orr_take_u8(&reader);
    read.kind = (OrrRecordKind)(kind & ~(IN_PIECES | EXTRAS));
    read.wall_ms = (int64_t)orr_take_u64(&reader);
    read.expire_ms = (int64_t)orr_take_u64(&reader);
    read.key = take_sized(&reader, ORR_KEY_SIZE_MAX);
    read.field = take_sized(&reader, ORR_KEY_SIZE_MAX);
    read.value = take_sized(&reader, read.kind == ORR_RECORD_GROUP ? ORR_GROUP_SIZE_MAX
                                                                   : ORR_PART_SIZE_MAX);
    while ((kind & EXTRAS) != 0 && !reader.failed && reader.rest.size > 0) {
        reader.failed = !take_extra(&reader, &read);
    }
    if (reader.failed || reader.rest.size != 0 ||
        (kind >= ORR_RECORD_PIECE && !unfold(&read, (kind & IN_PIECES) != 0)) ||
        !parts_fit(&read)) {
        return ORR_MALFORMED;
    }
    *record = read;
    return ORR_OK;
}

/* Most records are strings without extras. They need no other checks, and no copy. */
static bool
decode_plain_string(OrrBytes body, OrrRecord *record)
{
    OrrReader reader = {body, false};
    OrrVersion version = orr_take_u64(&reader);

    if (orr_take_u8(&reader) != ORR_RECORD_STRING) {
        return false;
    }

    int64_t wall_ms = (int64_t)orr_take_u64(&reader);
    int64_t expire_ms = (int64_t)orr_take_u64(&reader);
    OrrBytes key = take_sized(&reader, ORR_KEY_SIZE_MAX);
    OrrBytes field = take_sized(&reader, 0);
    OrrBytes value = take_sized(&reader, ORR_PART_SIZE_MAX);

    if (reader.failed || reader.rest.size != 0) {
        return false;
    }
    *record = (OrrRecord){.kind = ORR_RECORD_STRING,
                          .version = version,
                          .wall_ms = wall_ms,
                          .expire_ms = expire_ms,
                          .key = key,
                          .field = field,
                          .value = value};
    return true;
}

OrrStatus
orr_record_decode(OrrBytes bytes, OrrRecord *record, size_t *used)
{
    if (bytes.size < 4) {
        return ORR_AGAIN;
    }

    size_t size = orr_load_u32(bytes.data);

    if (size < 4 + FIXED_SIZE || size > 4 + BODY_SIZE_MAX) {
        return ORR_MALFORMED;
    }
    if (bytes.size - 4 < size) {
        return ORR_AGAIN;
    }

    OrrBytes body = orr_bytes(bytes.data + FRAME_SIZE, size - 4);

    if (orr_crc32c(0, body) != orr_load_u32(bytes.data + 4) ||
        (!decode_plain_string(body, record) && decode_body(body, record) != ORR_OK)) {
        return ORR_MALFORMED;
    }
    *used = 4 + size;
    return ORR_OK;
}

OrrStatus
orr_record_next(OrrBytes *rest, OrrRecord *record)
{
    OrrStatus status;
    size_t used;

    if (rest->size == 0) {
        return ORR_NOT_FOUND;
    }
    status = orr_record_decode(*rest, record, &used);
    if (status == ORR_OK && record->kind == ORR_RECORD_GROUP) {
        /* its records are the last thing in it: behind its head, they are like any others */
        *rest = orr_bytes(rest->data + GROUP_HEAD_SIZE, rest->size - GROUP_HEAD_SIZE);
        status = orr_record_decode(*rest, record, &used);
    }
    if (status == ORR_OK) {
        *rest = orr_bytes(rest->data + used, rest->size - used);
    }
    return status;
}

size_t
orr_group_size(size_t records_size)
{
    return GROUP_HEAD_SIZE + records_size;
}

size_t
orr_group_encode(OrrBytes records, OrrVersion version, int64_t wall_ms, uint8_t *buffer)
{
    return orr_group_encode_part(records, version, wall_ms, false, buffer);
}

size_t
orr_group_encode_part(OrrBytes records, OrrVersion version, int64_t wall_ms, bool is_continued,
                      uint8_t *buffer)
{
    OrrWriter writer = {buffer, FRAME_SIZE};

    if (records.size > 0 && records.data != buffer + GROUP_HEAD_SIZE) {
        memmove(buffer + GROUP_HEAD_SIZE, records.data, records.size);
    }
    orr_put_u64(&writer, version);
    orr_put_u8(&writer, ORR_RECORD_GROUP);
    orr_put_u64(&writer, (uint64_t)wall_ms);
    orr_put_u64(&writer, (uint64_t)(is_continued ? ORR_GROUP_CONTINUED : ORR_EXPIRE_NEVER));
    orr_put_u32(&writer, 0);
    orr_put_u32(&writer, 0);
    orr_put_u32(&writer, (uint32_t)records.size);
    writer.used += records.size;
    orr_store_u32(buffer, (uint32_t)(writer.used - 4));
    orr_store_u32(buffer + 4,
                  orr_crc32c(0, orr_bytes(buffer + FRAME_SIZE, writer.used - FRAME_SIZE)));
    return writer.used;
}

void
orr_record_set_slot(OrrRecord *record, OrrHashSlotBy hash_slot_by)
{
    bool field = record->kind == ORR_RECORD_HASH_FIELD ||
                 record->kind == ORR_RECORD_DELETE_FIELD ||
                 record->kind == ORR_RECORD_EXPIRE_FIELD;
    bool by_field = hash_slot_by == ORR_HASH_SLOT_BY_FIELD;

    record->slot = orr_slot_of_key(field && by_field ? record->field : record->key);
}
