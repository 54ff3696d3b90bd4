#include "lww/versioned.h"

#include "placement/bits.h"
#include "placement/siphash.h"

#include <glib.h>

__extension__ typedef __int128 Wide;

int
orr_lww_compare_bytes(OrrBytes a, OrrBytes b)
{
    size_t size = MIN(a.size, b.size);
    int order = size == 0 ? 0 : memcmp(a.data, b.data, size);

    return order != 0 ? order : COMPARE(a.size, b.size);
}

int
orr_lww_compare_shares(const OrrCounterShare *a, const OrrCounterShare *b)
{
    int order = orr_id_compare(&a->stamp.node, &b->stamp.node);

    return order != 0 ? order : COMPARE(a->number, b->number);
}

const OrrCounterShare *
orr_lww_find_share(const OrrVersioned *value, const OrrCounterShare *share)
{
    for (size_t i = 0; i < value->share_count; i++) {
        if (orr_lww_compare_shares(&value->shares[i], share) == 0) {
            return &value->shares[i];
        }
    }
    return NULL;
}

bool
orr_lww_is_valid(const OrrVersioned *value)
{
    const OrrWrite *write = &value->write;

    for (size_t i = 1; i < value->share_count; i++) {
        if (orr_lww_compare_shares(&value->shares[i - 1], &value->shares[i]) >= 0) {
            return false;
        }
    }
    return (unsigned)write->kind <= ORR_WRITE_STRING && write->expire_ms >= 0 &&
           write->stamp.wall_ms >= 0 && write->replaced.wall_ms >= 0 &&
           write->removed.wall_ms >= 0 && write->ancestors.size % ANCESTOR_SIZE == 0 &&
           write->ancestors.size / ANCESTOR_SIZE <= ORR_ANCESTORS_MAX &&
           value->expiry.stamp.wall_ms >= 0 && value->expiry.expire_ms >= 0;
}

/* Reads a number as Redis does: no sign but '-', no zeros or spaces in front. */
static bool
parse_number(OrrBytes text, int64_t *number)
{
    bool negative = text.size > 0 && text.data[0] == '-';
    size_t digits = text.size - negative;
    Wide value = 0;

    if (digits == 0 || digits > 19 ||
        (text.data[negative] == '0' && (digits > 1 || negative))) {
        return false;
    }
    for (size_t i = negative; i < text.size; i++) {
        if (text.data[i] < '0' || text.data[i] > '9') {
            return false;
        }
        value = value * 10 + (text.data[i] - '0');
    }
    value = negative ? -value : value;
    *number = (int64_t)value;
    return value >= INT64_MIN && value <= INT64_MAX;
}

static bool
has_later_expiry(const OrrVersioned *value)
{
    return orr_stamp_compare(&value->expiry.stamp, &value->write.stamp) > 0;
}

int64_t
orr_versioned_expire_ms(const OrrVersioned *value)
{
    return has_later_expiry(value) ? value->expiry.expire_ms : value->write.expire_ms;
}

OrrStamp
orr_versioned_latest(const OrrVersioned *value)
{
    return has_later_expiry(value) ? value->expiry.stamp : value->write.stamp;
}

OrrReading
orr_versioned_read(const OrrVersioned *value, int64_t wall_ms)
{
    bool is_string = value->write.kind == ORR_WRITE_STRING;
    int64_t expire_ms = orr_versioned_expire_ms(value);
    bool counts = false;
    int64_t base = 0;
    uint64_t sum = 0;

    if (expire_ms != 0 && expire_ms <= wall_ms) {
        return (OrrReading){ORR_READING_NONE, 0};
    }
    for (size_t i = 0; i < value->share_count; i++) {
        const OrrCounterShare *share = &value->shares[i];

        counts |= share->count != share->known_count;
        sum += (uint64_t)share->sum - (uint64_t)share->known_sum;
    }
    if (!counts || (is_string && !parse_number(value->write.bytes, &base))) {
        return (OrrReading){is_string ? ORR_READING_STRING : ORR_READING_NONE, 0};
    }
    return (OrrReading){ORR_READING_NUMBER, (int64_t)(sum + (uint64_t)base)};
}

/* A digest in the making: each part is hashed with the result of the parts before it. */
typedef struct Digest {
    const uint64_t *secret;
    uint64_t value;
} Digest;

static void
digest_bytes(Digest *self, OrrBytes bytes)
{
    self->value = orr_siphash_2_4(self->secret[0], self->secret[1] ^ self->value, bytes);
}

static void
digest_numbers(Digest *self, const uint64_t *numbers, size_t count)
{
    uint8_t bytes[8 * 8];

    g_assert(count <= 8);
    for (size_t i = 0; i < count; i++) {
        store_little_endian_64(bytes + 8 * i, numbers[i]);
    }
    digest_bytes(self, orr_bytes(bytes, 8 * count));
}

static void
digest_stamp(Digest *self, const OrrStamp *stamp)
{
    uint64_t numbers[] = {(uint64_t)stamp->wall_ms, stamp->logical, stamp->incarnation};

    digest_numbers(self, numbers, G_N_ELEMENTS(numbers));
    digest_bytes(self, orr_bytes(stamp->node.bytes, ORR_ID_SIZE));
}

uint64_t
orr_versioned_digest(const OrrVersioned *value, const uint64_t secret[2])
{
    const OrrWrite *write = &value->write;
    uint64_t head[] = {(uint64_t)write->kind, (uint64_t)write->expire_ms,
                       (uint64_t)value->expiry.expire_ms, value->share_count};
    Digest digest = {secret, 0};

    digest_numbers(&digest, head, G_N_ELEMENTS(head));
    digest_stamp(&digest, &write->stamp);
    digest_stamp(&digest, &write->replaced);
    digest_stamp(&digest, &write->removed);
    digest_stamp(&digest, &value->expiry.stamp);
    digest_bytes(&digest, write->ancestors);
    digest_bytes(&digest, write->bytes);
    for (size_t i = 0; i < value->share_count; i++) {
        const OrrCounterShare *share = &value->shares[i];
        uint64_t numbers[] = {share->number, share->count, (uint64_t)share->sum,
                              share->known_count, (uint64_t)share->known_sum};

        digest_stamp(&digest, &share->stamp);
        digest_numbers(&digest, numbers, G_N_ELEMENTS(numbers));
    }
    return digest.value;
}

static OrrBytes
copy_bytes(uint8_t **end, OrrBytes bytes)
{
    uint8_t *at = *end;

    if (bytes.size > 0) {
        memcpy(at, bytes.data, bytes.size);
    }
    *end += bytes.size;
    return orr_bytes(at, bytes.size);
}

OrrVersioned *
orr_versioned_copy(const OrrVersioned *value)
{
    OrrBytes shares = orr_bytes(value->shares, value->share_count * sizeof *value->shares);
    OrrVersioned *copy = g_malloc(sizeof *value + shares.size + value->write.ancestors.size +
                                  value->write.bytes.size);
    uint8_t *end = (uint8_t *)(copy + 1);

    *copy = *value;
    copy->shares = (const OrrCounterShare *)(const void *)copy_bytes(&end, shares).data;
    copy->write.ancestors = copy_bytes(&end, value->write.ancestors);
    copy->write.bytes = copy_bytes(&end, value->write.bytes);
    return copy;
}

void
orr_versioned_free(OrrVersioned *value)
{
    g_free(value);
}
