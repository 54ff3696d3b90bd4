#include "data/rdb.h"

#include "data/rdb_packed.h"
#include "wire/bytes.h"

#define FOOTER_SIZE 10u      /* bytes: version and checksum */
#define LAST_COMMON_TYPE 21u /* Redis and Valkey give later numbers different meanings */
#define POLYNOMIAL UINT64_C(0x95ac9329ac4bc9b5)

typedef uint64_t CrcTable[256];

/* Of a byte with 0 to 7 bytes behind it. Made at the first use, never changed again: constants
 * that would be 2048 lines. */
static const CrcTable *
crc_tables(void)
{
    static gsize made;

    if (g_once_init_enter(&made)) {
        CrcTable *tables = g_new(CrcTable, 8);
        uint64_t *table = tables[0];

        for (uint64_t i = 0; i < 256; i++) {
            uint64_t crc = i;

            for (int bit = 0; bit < 8; bit++) {
                crc = (crc & 1) != 0 ? crc >> 1 ^ POLYNOMIAL : crc >> 1;
            }
            table[i] = crc;
        }
        for (size_t i = 256; i < (size_t)8 * 256; i++) {
            uint64_t before = tables[i / 256 - 1][i % 256];

            tables[i / 256][i % 256] = table[before & 0xff] ^ before >> 8;
        }
        g_once_init_leave(&made, (gsize)tables);
    }
    return (const CrcTable *)made;
}

uint64_t
orr_crc64_of_more(uint64_t crc, OrrBytes bytes)
{
    const CrcTable *tables = crc_tables();
    const uint8_t *at = bytes.data;
    size_t left = bytes.size;

    for (; left >= 8; left -= 8, at += 8) {
        uint64_t word = crc ^ orr_load_u64(at);

        crc = tables[7][word & 0xff] ^ tables[6][word >> 8 & 0xff] ^
              tables[5][word >> 16 & 0xff] ^ tables[4][word >> 24 & 0xff] ^
              tables[3][word >> 32 & 0xff] ^ tables[2][word >> 40 & 0xff] ^
              tables[1][word >> 48 & 0xff] ^ tables[0][word >> 56];
    }
    for (; left > 0; left--, at++) {
        crc = tables[0][(crc ^ *at) & 0xff] ^ crc >> 8;
    }
    return crc;
}

uint64_t
orr_crc64(OrrBytes bytes)
{
    return orr_crc64_of_more(0, bytes);
}

OrrStatus
orr_rdb_verify_sum(OrrBytes payload)
{
    if (payload.size < FOOTER_SIZE ||
        orr_load_u64(payload.data + payload.size - 8) !=
            orr_crc64(orr_bytes(payload.data, payload.size - 8))) {
        return ORR_MALFORMED;
    }
    return ORR_OK;
}

OrrStatus
orr_rdb_verify(OrrBytes payload)
{
    if (orr_rdb_verify_sum(payload) != ORR_OK ||
        orr_load_u16(payload.data + payload.size - FOOTER_SIZE) > ORR_RDB_VERSION_MAX) {
        return ORR_MALFORMED;
    }
    return ORR_OK;
}

/* Lengths and strings */

#define SPECIAL_INT8 0u
#define SPECIAL_INT16 1u
#define SPECIAL_INT32 2u
#define SPECIAL_LZF 3u

static uint64_t
take_big_endian(OrrReader *reader, size_t size)
{
    const uint8_t *at = orr_take(reader, size);
    uint64_t value = 0;

    for (size_t i = 0; at != NULL && i < size; i++) {
        value = value << 8 | at[i];
    }
    return value;
}

/* A length, or with *special what kind of string follows. */
static uint64_t
take_length(OrrReader *reader, bool *special)
{
    unsigned first = orr_take_u8(reader);

    *special = false;
    switch (first >> 6) {
    case 0:
        return first & 0x3f;
    case 1:
        return (uint64_t)(first & 0x3f) << 8 | orr_take_u8(reader);
    case 2:
        if (first != 0x80 && first != 0x81) {
            reader->failed = true;
            return 0;
        }
        return take_big_endian(reader, first == 0x80 ? 4 : 8);
    default:
        *special = true;
        return first & 0x3f;
    }
}

static OrrBytes
as_text(GByteArray *scratch, int64_t number)
{
    char text[24];
    int size = g_snprintf(text, sizeof text, "%" G_GINT64_FORMAT, number);

    g_byte_array_set_size(scratch, 0);
    g_byte_array_append(scratch, (const guint8 *)text, (guint)size);
    return orr_bytes(scratch->data, scratch->len);
}

static OrrBytes
take_compressed(OrrReader *reader, GByteArray *scratch)
{
    bool special;
    uint64_t packed_size = take_length(reader, &special);
    uint64_t size = special ? UINT64_MAX : take_length(reader, &special);
    const uint8_t *packed;

    if (special || size > ORR_RDB_STRING_MAX || packed_size > ORR_RDB_STRING_MAX) {
        reader->failed = true;
        return ORR_BYTES_EMPTY;
    }
    packed = orr_take(reader, (size_t)packed_size);
    g_byte_array_set_size(scratch, (guint)size);
    if (packed == NULL ||
        !orr_lzf_unpack(orr_bytes(packed, (size_t)packed_size), scratch->data, (size_t)size)) {
        reader->failed = true;
        return ORR_BYTES_EMPTY;
    }
    return orr_bytes(scratch->data, scratch->len);
}

/* In `scratch` where it is not there as it is. */
static OrrBytes
take_string(OrrReader *reader, GByteArray *scratch)
{
    bool special;
    uint64_t length = take_length(reader, &special);

    if (!special) {
        if (length > reader->rest.size) {
            reader->failed = true;
            return ORR_BYTES_EMPTY;
        }
        return orr_bytes(orr_take(reader, (size_t)length), (size_t)length);
    }
    switch (length) {
    case SPECIAL_INT8:
        return as_text(scratch, (int8_t)orr_take_u8(reader));
    case SPECIAL_INT16:
        return as_text(scratch, (int16_t)orr_take_u16(reader));
    case SPECIAL_INT32:
        return as_text(scratch, (int32_t)orr_take_u32(reader));
    case SPECIAL_LZF:
        return take_compressed(reader, scratch);
    default:
        reader->failed = true;
        return ORR_BYTES_EMPTY;
    }
}

OrrBytes
orr_rdb_plain_string(OrrBytes payload)
{
    OrrReader reader = {payload, payload.size < FOOTER_SIZE + 1};
    unsigned type = orr_take_u8(&reader);
    bool special;
    uint64_t length = take_length(&reader, &special);

    if (reader.failed || type != ORR_RDB_STRING || special || length > reader.rest.size) {
        return ORR_BYTES_EMPTY;
    }
    return orr_bytes(reader.rest.data, (size_t)length);
}

/* Values */

/* Redis writes how much later than the first field each one expires, and one more. */
static int64_t
take_difference(OrrReader *reader, int64_t first_ms)
{
    bool special;
    uint64_t later = take_length(reader, &special);

    reader->failed |= special || later > (uint64_t)INT64_MAX - (uint64_t)first_ms;
    return later == 0 || reader->failed ? 0 : first_ms + (int64_t)later - 1;
}

static int64_t
take_expiry(OrrReader *reader)
{
    int64_t expire_ms = (int64_t)orr_take_u64(reader);

    reader->failed |= expire_ms < -1;
    return MAX(expire_ms, 0); /* -1: never */
}

static void
read_plain_hash(OrrReader *reader, OrrRdbType type, const OrrRdbSink *sink)
{
    int64_t first_ms = type == ORR_RDB_HASH_EXPIRING_REDIS ? take_expiry(reader) : 0;
    g_autoptr(GByteArray) name_room = g_byte_array_new();
    g_autoptr(GByteArray) value_room = g_byte_array_new();
    bool special;
    uint64_t count = take_length(reader, &special);

    reader->failed |= special || count == 0;
    for (uint64_t i = 0; i < count && !reader->failed; i++) {
        int64_t expire_ms =
            type == ORR_RDB_HASH_EXPIRING_REDIS ? take_difference(reader, first_ms) : 0;
        OrrBytes name = take_string(reader, name_room);
        OrrBytes value = take_string(reader, value_room);

        if (type == ORR_RDB_HASH_EXPIRING) {
            expire_ms = take_expiry(reader);
        }
        if (!reader->failed) {
            sink->field(sink->context, name, value, expire_ms);
        }
    }
}

static void
read_packed_hash(OrrReader *reader, OrrRdbType type, const OrrRdbSink *sink)
{
    g_autoptr(GByteArray) room = g_byte_array_new();
    OrrBytes packed;

    if (type == ORR_RDB_HASH_EXPIRING_LISTPACK) {
        (void)take_expiry(reader); /* of the first field; the list has all of them */
    }
    packed = take_string(reader, room);
    reader->failed |= reader->failed || !orr_rdb_read_packed(packed, type, sink);
}

OrrStatus
orr_rdb_read(OrrBytes payload, const OrrRdbSink *sink)
{
    OrrReader reader = {orr_bytes(payload.data, payload.size - FOOTER_SIZE), false};
    unsigned type = orr_take_u8(&reader);
    g_autoptr(GByteArray) room = g_byte_array_new();
    OrrBytes text;

    switch (type) {
    case ORR_RDB_STRING:
        text = take_string(&reader, room);
        if (!reader.failed) {
            sink->string(sink->context, text);
        }
        break;
    case ORR_RDB_HASH:
    case ORR_RDB_HASH_EXPIRING:
    case ORR_RDB_HASH_EXPIRING_REDIS:
        read_plain_hash(&reader, (OrrRdbType)type, sink);
        break;
    case ORR_RDB_HASH_ZIPMAP:
    case ORR_RDB_HASH_ZIPLIST:
    case ORR_RDB_HASH_LISTPACK:
    case ORR_RDB_HASH_EXPIRING_LISTPACK:
        read_packed_hash(&reader, (OrrRdbType)type, sink);
        break;
    default:
        return ORR_REFUSED;
    }
    return reader.failed || reader.rest.size > 0 ? ORR_MALFORMED : ORR_OK;
}

OrrStatus
orr_rdb_read_set(OrrBytes value, const OrrRdbSink *sink)
{
    OrrReader reader = {value, false};
    unsigned type = orr_take_u8(&reader);
    g_autoptr(GByteArray) room = g_byte_array_new();
    bool special = false;

    if (type != ORR_RDB_SET && type != ORR_RDB_SET_LISTPACK) {
        return ORR_REFUSED;
    }
    for (uint64_t left = type == ORR_RDB_SET ? take_length(&reader, &special) : 1;
         left > 0 && !reader.failed; left--) {
        OrrBytes text = take_string(&reader, room);

        if (!reader.failed && type == ORR_RDB_SET) {
            sink->string(sink->context, text);
        } else {
            reader.failed = reader.failed || !orr_rdb_read_members(text, sink);
        }
    }
    return special || reader.failed || reader.rest.size > 0 ? ORR_MALFORMED : ORR_OK;
}

/* Writing */

void
orr_rdb_relabel(uint8_t *payload, size_t size)
{
    if (size > FOOTER_SIZE && payload[0] <= LAST_COMMON_TYPE &&
        orr_rdb_verify_sum(orr_bytes(payload, size)) == ORR_OK) {
        orr_store_u16(payload + size - FOOTER_SIZE, ORR_RDB_VERSION_WRITTEN);
        orr_store_u64(payload + size - 8, orr_crc64(orr_bytes(payload, size - 8)));
    }
}

void
orr_rdb_begin(GByteArray *out, OrrRdbType type)
{
    uint8_t byte = (uint8_t)type;

    g_byte_array_append(out, &byte, 1);
}

void
orr_rdb_put_length(GByteArray *out, uint64_t length)
{
    uint8_t text[9];
    guint size;

    if (length < 64) {
        text[0] = (uint8_t)length;
        size = 1;
    } else if (length < 16384) {
        text[0] = (uint8_t)(0x40 | length >> 8);
        text[1] = (uint8_t)length;
        size = 2;
    } else {
        size = length <= UINT32_MAX ? 5 : 9;
        text[0] = size == 5 ? 0x80 : 0x81;
        for (guint i = 1; i < size; i++) {
            text[i] = (uint8_t)(length >> (8 * (size - 1 - i)));
        }
    }
    g_byte_array_append(out, text, size);
}

void
orr_rdb_put_string(GByteArray *out, OrrBytes text)
{
    orr_rdb_put_length(out, text.size);
    if (text.size > 0) {
        g_byte_array_append(out, text.data, (guint)text.size);
    }
}

void
orr_rdb_put_expiry(GByteArray *out, int64_t expire_ms)
{
    uint8_t text[8];

    orr_store_u64(text, expire_ms == 0 ? UINT64_MAX : (uint64_t)expire_ms);
    g_byte_array_append(out, text, sizeof text);
}

void
orr_rdb_put_footer(GByteArray *out, uint64_t crc, OrrRdbType type)
{
    uint8_t footer[FOOTER_SIZE];

    orr_store_u16(footer, type == ORR_RDB_HASH_EXPIRING ? ORR_RDB_VERSION_VALKEY_9
                                                        : ORR_RDB_VERSION_WRITTEN);
    orr_store_u64(footer + 2, orr_crc64_of_more(crc, orr_bytes(footer, 2)));
    g_byte_array_append(out, footer, sizeof footer);
}

void
orr_rdb_end(GByteArray *out, size_t begin)
{
    OrrBytes value = orr_bytes(out->data + begin, out->len - begin);
    OrrRdbType type = value.size > 0 ? (OrrRdbType)value.data[0] : ORR_RDB_STRING;

    orr_rdb_put_footer(out, orr_crc64(value), type);
}
