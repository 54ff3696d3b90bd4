#include "lww/codec.h"

#include "lww/versioned.h"

/* The first number of a value says which parts follow, in this order. The string comes last. */
enum {
    IS_STRING = 1 << 0,
    HAS_STAMP = 1 << 1,
    HAS_REPLACED = 1 << 2,
    HAS_OWN_REPLACED = 1 << 3, /* only its mark: it is of the incarnation in the stamp */
    HAS_ANCESTORS = 1 << 4,
    HAS_EXPIRE_MS = 1 << 5,
    HAS_SHARES = 1 << 6,
    HAS_EXPIRY = 1 << 7,
    HAS_REMOVED = 1 << 8,
    PARTS_END = 1 << 9,
};

#define NUMBER_SIZE_MAX 10u
#define STAMP_SIZE_MAX (ORR_ID_SIZE + 2 * NUMBER_SIZE_MAX)
#define SHARE_SIZE_MAX (STAMP_SIZE_MAX + 5 * NUMBER_SIZE_MAX)
/* of a value without its shares, ancestors and string */
#define FRAME_SIZE_MAX (4 * STAMP_SIZE_MAX + 6 * NUMBER_SIZE_MAX)
#define TIME_MAX (UINT64_C(1) << 61)

/* Returns the end of the number. */
static uint8_t *
write_number(uint8_t *to, uint64_t value)
{
    for (; value > 0x7f; value >>= 7) {
        *to++ = (uint8_t)(value | 0x80);
    }
    *to = (uint8_t)value;
    return to + 1;
}

void
orr_put_number(GByteArray *bytes, uint64_t value)
{
    uint8_t all[NUMBER_SIZE_MAX];

    g_byte_array_append(bytes, all, (guint)(write_number(all, value) - all));
}

void
orr_put_raw(GByteArray *bytes, OrrBytes value)
{
    if (value.size > 0) {
        g_byte_array_append(bytes, value.data, (guint)value.size);
    }
}

void
orr_put_bytes(GByteArray *bytes, OrrBytes value)
{
    orr_put_number(bytes, value.size);
    orr_put_raw(bytes, value);
}

/* Returns room for `most` bytes at the end of the array; end_at() gives the unused rest back.
 */
static uint8_t *
reserve(GByteArray *bytes, size_t most)
{
    g_byte_array_set_size(bytes, bytes->len + (guint)most);
    return bytes->data + bytes->len - most;
}

static void
end_at(GByteArray *bytes, const uint8_t *end)
{
    g_byte_array_set_size(bytes, (guint)(end - bytes->data));
}

static uint8_t *
write_bytes(uint8_t *to, OrrBytes value)
{
    return orr_lww_copy(write_number(to, value.size), value);
}

static size_t
name_size_max(const OrrLwwName *name)
{
    return (size_t)3 * NUMBER_SIZE_MAX + name->key.size + name->field.size;
}

static uint8_t *
write_name(uint8_t *to, const OrrLwwName *name)
{
    to = write_number(to, name->slot * 2u + name->is_field);
    to = write_bytes(to, name->key);
    return name->is_field ? write_bytes(to, name->field) : to;
}

void
orr_put_name(GByteArray *bytes, const OrrLwwName *name)
{
    end_at(bytes, write_name(reserve(bytes, name_size_max(name)), name));
}

void
orr_put_operation(GByteArray *bytes, Mark mark, const OrrLwwName *name, OrrBytes encoded)
{
    uint8_t *to = reserve(bytes, NUMBER_SIZE_MAX + name_size_max(name) + encoded.size);

    to = write_name(write_number(to, mark), name);
    end_at(bytes, orr_lww_copy(to, encoded));
}

void
orr_put_marks(GByteArray *bytes, const Marks *marks)
{
    orr_put_number(bytes, marks->len);
    for (guint i = 0; i < marks->len; i++) {
        const MarkOf *entry = orr_marks_at(marks, i);

        g_byte_array_append(bytes, entry->node.bytes, ORR_ID_SIZE);
        orr_put_number(bytes, entry->incarnation * 2 + entry->folded);
        orr_put_number(bytes, entry->mark);
    }
}

static uint8_t *
write_stamp(uint8_t *to, const OrrStamp *stamp)
{
    memcpy(to, stamp->node.bytes, ORR_ID_SIZE);
    to += ORR_ID_SIZE;
    to = write_number(to, stamp->incarnation);
    to = write_number(to, orr_mark_of(stamp));
    return to;
}

static uint8_t *
write_shares(uint8_t *to, const OrrVersioned *value)
{
    to = write_number(to, value->share_count);
    for (size_t i = 0; i < value->share_count; i++) {
        const OrrCounterShare *share = &value->shares[i];

        to = write_stamp(to, &share->stamp);
        to = write_number(to, share->number);
        to = write_number(to, share->count);
        to = write_number(to, (uint64_t)share->sum);
        to = write_number(to, share->known_count);
        to = write_number(to, (uint64_t)share->known_sum);
    }
    return to;
}

static int
parts_of(const OrrVersioned *value)
{
    const OrrWrite *write = &value->write;
    int replaced =
        orr_lww_same_origin(&write->stamp, &write->replaced) ? HAS_OWN_REPLACED : HAS_REPLACED;

    return (write->kind == ORR_WRITE_STRING ? IS_STRING : 0) |
           (orr_lww_is_set(&write->stamp) ? HAS_STAMP : 0) |
           (orr_lww_is_set(&write->replaced) ? replaced : 0) |
           (write->ancestors.size > 0 ? HAS_ANCESTORS : 0) |
           (write->expire_ms != 0 ? HAS_EXPIRE_MS : 0) |
           (value->share_count > 0 ? HAS_SHARES : 0) |
           (orr_lww_is_set(&value->expiry.stamp) ? HAS_EXPIRY : 0) |
           (orr_lww_is_set(&write->removed) ? HAS_REMOVED : 0);
}

void
orr_put_versioned(GByteArray *bytes, const OrrVersioned *value)
{
    const OrrWrite *write = &value->write;
    int parts = parts_of(value);
    size_t most = FRAME_SIZE_MAX + value->share_count * SHARE_SIZE_MAX + write->ancestors.size +
                  write->bytes.size;
    uint8_t *to = reserve(bytes, most);

    to = write_number(to, (uint64_t)parts);
    if (parts & HAS_STAMP) {
        to = write_stamp(to, &write->stamp);
    }
    if (parts & HAS_REPLACED) {
        to = write_stamp(to, &write->replaced);
    }
    if (parts & HAS_OWN_REPLACED) {
        to = write_number(to, orr_mark_of(&write->replaced));
    }
    if (parts & HAS_ANCESTORS) {
        to = write_bytes(to, write->ancestors);
    }
    if (parts & HAS_EXPIRE_MS) {
        to = write_number(to, (uint64_t)write->expire_ms);
    }
    if (parts & HAS_SHARES) {
        to = write_shares(to, value);
    }
    if (parts & HAS_EXPIRY) {
        to = write_stamp(to, &value->expiry.stamp);
        to = write_number(to, (uint64_t)value->expiry.expire_ms);
    }
    if (parts & HAS_REMOVED) {
        to = write_stamp(to, &write->removed);
    }
    if (parts & IS_STRING) {
        to = write_bytes(to, write->bytes);
    }
    end_at(bytes, to);
}

OrrBytes
orr_get_raw(OrrLwwReader *reader, size_t size)
{
    OrrBytes bytes = orr_bytes(reader->rest.data, size);

    reader->failed |= reader->rest.size < size;
    if (reader->failed || size == 0) {
        return ORR_BYTES_EMPTY;
    }
    reader->rest = orr_bytes(reader->rest.data + size, reader->rest.size - size);
    return bytes;
}

uint64_t
orr_get_number(OrrLwwReader *reader)
{
    OrrBytes rest = reader->rest;
    size_t most = reader->failed ? 0 : MIN(rest.size, NUMBER_SIZE_MAX);
    uint64_t value = 0;

    for (size_t i = 0; i < most; i++) {
        value |= (uint64_t)(rest.data[i] & 0x7f) << (7 * i);
        if ((rest.data[i] & 0x80) == 0) {
            reader->rest = orr_bytes(rest.data + i + 1, rest.size - i - 1);
            return value;
        }
    }
    reader->failed = true;
    return 0;
}

OrrBytes
orr_get_bytes(OrrLwwReader *reader)
{
    return orr_get_raw(reader, orr_get_number(reader));
}

int64_t
orr_get_time(OrrLwwReader *reader)
{
    uint64_t time = orr_get_number(reader);

    reader->failed |= time > TIME_MAX;
    return reader->failed ? 0 : (int64_t)time;
}

OrrLwwName
orr_get_name(OrrLwwReader *reader)
{
    uint64_t head = orr_get_number(reader);
    OrrLwwName name = {.slot = (uint16_t)(head / 2 % ORR_KEYSPACE_SLOTS),
                       .is_field = head % 2 != 0};

    reader->failed |= head / 2 >= ORR_KEYSPACE_SLOTS;
    name.key = orr_get_bytes(reader);
    name.field = name.is_field ? orr_get_bytes(reader) : ORR_BYTES_EMPTY;
    return name;
}

static OrrId
get_id(OrrLwwReader *reader)
{
    OrrBytes bytes = orr_get_raw(reader, ORR_ID_SIZE);
    OrrId id = ORR_ID_NONE;

    if (bytes.size > 0) {
        memcpy(id.bytes, bytes.data, ORR_ID_SIZE);
    }
    return id;
}

void
orr_get_marks(OrrLwwReader *reader, Marks *marks)
{
    uint64_t count = orr_get_number(reader);

    reader->failed |= count > MARKS_MAX;
    g_array_set_size(marks, 0);
    for (uint64_t i = 0; i < count && !reader->failed; i++) {
        MarkOf entry = {.node = get_id(reader)};
        uint64_t head = orr_get_number(reader);

        entry.incarnation = head / 2;
        entry.folded = head % 2 != 0;
        entry.mark = orr_get_number(reader);
        g_array_append_val(marks, entry);
    }
}

static OrrStamp
get_stamp(OrrLwwReader *reader)
{
    OrrStamp stamp = {.node = get_id(reader)};

    stamp.incarnation = orr_get_number(reader);
    orr_stamp_set_mark(&stamp, orr_get_number(reader));
    return stamp;
}

static void
get_shares(OrrLwwReader *reader, GArray *shares, OrrVersioned *value)
{
    uint64_t count = orr_get_number(reader);

    g_array_set_size(shares, 0);
    for (uint64_t i = 0; i < count && !reader->failed; i++) {
        OrrCounterShare share = {.stamp = get_stamp(reader)};

        share.number = orr_get_number(reader);
        share.count = orr_get_number(reader);
        share.sum = (int64_t)orr_get_number(reader);
        share.known_count = orr_get_number(reader);
        share.known_sum = (int64_t)orr_get_number(reader);
        g_array_append_val(shares, share);
    }
    orr_lww_lend_shares(shares, value);
}

OrrVersioned
orr_get_versioned(OrrLwwReader *reader, GArray *shares)
{
    uint64_t parts = orr_get_number(reader);
    OrrVersioned value = {0};
    OrrWrite *write = &value.write;

    if (parts & HAS_STAMP) {
        write->stamp = get_stamp(reader);
    }
    if (parts & HAS_REPLACED) {
        write->replaced = get_stamp(reader);
    }
    if (parts & HAS_OWN_REPLACED) {
        write->replaced = write->stamp;
        orr_stamp_set_mark(&write->replaced, orr_get_number(reader));
    }
    if (parts & HAS_ANCESTORS) {
        write->ancestors = orr_get_bytes(reader);
    }
    if (parts & HAS_EXPIRE_MS) {
        write->expire_ms = (int64_t)orr_get_number(reader);
    }
    if (parts & HAS_SHARES) {
        get_shares(reader, shares, &value);
    }
    if (parts & HAS_EXPIRY) {
        value.expiry.stamp = get_stamp(reader);
        value.expiry.expire_ms = (int64_t)orr_get_number(reader);
    }
    if (parts & HAS_REMOVED) {
        write->removed = get_stamp(reader);
    }
    if (parts & IS_STRING) {
        write->kind = ORR_WRITE_STRING;
        write->bytes = orr_get_bytes(reader);
    }
    reader->failed |= parts >= PARTS_END || !orr_lww_is_valid(&value);
    return value;
}
