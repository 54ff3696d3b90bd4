#include "lww/trailers.h"

#include "lww/versioned.h"

#define HEADS_MAX                                                                              \
    256u /* a few for each start of a member that has written one of the strings */
#define HEAD_SIZE_MAX 32u /* two bytes of parts, an id, and ten bytes of incarnation */
#define REST_AT (DIGEST_SIZE + 1)

typedef struct Head {
    uint8_t bytes[HEAD_SIZE_MAX];
    size_t size;
} Head;

struct Trailers {
    GArray *heads; /* of Head; it only grows */
    GByteArray *expanded;
    uint8_t packed[ORR_TRAILER_SIZE_MAX];
};

Trailers *
orr_trailers_new(void)
{
    Trailers *self = g_new0(Trailers, 1);

    self->heads = g_array_new(false, false, sizeof(Head));
    self->expanded = g_byte_array_new();
    return self;
}

void
orr_trailers_free(Trailers *self)
{
    g_array_unref(self->heads);
    g_byte_array_unref(self->expanded);
    g_free(self);
}

static size_t
number_size(uint64_t number)
{
    size_t size = 1;

    for (; number >= 128; number >>= 7) {
        size++;
    }
    return size;
}

/* Imported strings have no node, and each has another incarnation. So that is not in their
 * head. */
static size_t
head_size(const OrrStamp *stamp, OrrBytes encoded)
{
    size_t parts_size = encoded.data[0] < 128 ? 1 : 2;

    return parts_size + ORR_ID_SIZE +
           (orr_id_is_none(&stamp->node) ? 0 : number_size(stamp->incarnation));
}

/* Returns HEADS_MAX if the head is new and the list is full. */
static guint
index_of(Trailers *self, OrrBytes bytes)
{
    Head head = {.size = bytes.size};

    for (guint i = self->heads->len; i-- > 0;) {
        const Head *known = &g_array_index(self->heads, Head, i);

        if (orr_bytes_equal(orr_bytes(known->bytes, known->size), bytes)) {
            return i;
        }
    }
    if (self->heads->len == HEADS_MAX) {
        return HEADS_MAX;
    }
    memcpy(head.bytes, bytes.data, bytes.size);
    g_array_append_val(self->heads, head);
    return self->heads->len - 1;
}

OrrBytes
orr_trailers_pack(Trailers *self, OrrBytes stored, const OrrVersioned *value)
{
    OrrBytes encoded = orr_bytes(stored.data + DIGEST_SIZE, stored.size - DIGEST_SIZE);
    size_t string_size = value->write.bytes.size;
    size_t begin = head_size(&value->write.stamp, encoded);
    size_t end = encoded.size - string_size - number_size(string_size);
    guint index;

    if (!orr_lww_is_set(&value->write.stamp) || REST_AT + end - begin > ORR_TRAILER_SIZE_MAX) {
        return ORR_BYTES_EMPTY;
    }
    index = index_of(self, orr_bytes(encoded.data, begin));
    if (index == HEADS_MAX) {
        return ORR_BYTES_EMPTY;
    }
    memcpy(self->packed, stored.data, DIGEST_SIZE);
    self->packed[DIGEST_SIZE] = (uint8_t)index;
    memcpy(self->packed + REST_AT, encoded.data + begin, end - begin);
    return orr_bytes(self->packed, REST_AT + end - begin);
}

OrrVersioned
orr_trailers_read(const Trailers *self, OrrBytes trailer, OrrBytes string, GArray *shares)
{
    const Head *head = &g_array_index(self->heads, Head, trailer.data[DIGEST_SIZE]);
    size_t rest_size = trailer.size - REST_AT;
    uint8_t encoded[HEAD_SIZE_MAX + ORR_TRAILER_SIZE_MAX];
    uint8_t *rest = encoded + head->size;
    OrrLwwReader reader = {.rest = {encoded, head->size + rest_size + 1}};
    OrrVersioned value;

    memcpy(encoded, head->bytes, HEAD_SIZE_MAX);
    memcpy(rest, trailer.data + REST_AT, rest_size);
    rest[rest_size] = 0; /* the size of an empty string */
    value = orr_get_versioned(&reader, shares);
    g_assert(!reader.failed);
    value.write.bytes = string;
    if (value.write.ancestors.size > 0) {
        value.write.ancestors.data =
            trailer.data + REST_AT + (value.write.ancestors.data - rest);
    }
    return value;
}

OrrBytes
orr_trailers_expand(void *self, OrrBytes trailer, OrrBytes string)
{
    Trailers *trailers = self;
    const Head *head = &g_array_index(trailers->heads, Head, trailer.data[DIGEST_SIZE]);
    GByteArray *stored = g_byte_array_set_size(trailers->expanded, 0);

    orr_put_raw(stored, orr_bytes(trailer.data, DIGEST_SIZE));
    orr_put_raw(stored, orr_bytes(head->bytes, head->size));
    orr_put_raw(stored, orr_bytes(trailer.data + REST_AT, trailer.size - REST_AT));
    orr_put_bytes(stored, string);
    return orr_lww_bytes(stored);
}
