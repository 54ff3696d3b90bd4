/* A block is the number of its method, and then tokens:
 *
 *     0 to 127     so many bytes, plus one, follow as they are
 *     128 to 255   MATCH_MIN + (token - 128) bytes repeat; the distance follows as u16
 */
#include "codecs.h"

#include <glib.h>
#include <string.h>

#define RUN_MAX 128u
#define MATCH_MIN 4u
#define MATCH_MAX (MATCH_MIN + 127u)
#define HASH_BITS 12u

typedef struct Stream {
    OrrCompression method;
    size_t distance_max;
    GByteArray *text;               /* the end of earlier blocks, and the present one */
    uint32_t seen[1u << HASH_BITS]; /* the last position in `text` of each hash, plus one */
} Stream;

static Stream *
new_stream(OrrCompression method, size_t distance_max)
{
    Stream *stream = g_new0(Stream, 1);

    stream->method = method;
    stream->distance_max = distance_max;
    stream->text = g_byte_array_new();
    return stream;
}

static void *
new_lz4(bool compresses)
{
    (void)compresses;
    return new_stream(ORR_COMPRESSION_LZ4, 1024);
}

static void *
new_zstd(bool compresses)
{
    (void)compresses;
    return new_stream(ORR_COMPRESSION_ZSTD, UINT16_MAX);
}

static void
free_stream(void *state)
{
    Stream *stream = state;

    g_byte_array_unref(stream->text);
    g_free(stream);
}

/* Drops text that no match can reach. Returns where the next block begins. */
static size_t
begin_block(Stream *stream)
{
    if (stream->text->len > 2 * stream->distance_max) {
        const uint32_t dropped = stream->text->len - (uint32_t)stream->distance_max;

        g_byte_array_remove_range(stream->text, 0, dropped);
        for (size_t i = 0; i < G_N_ELEMENTS(stream->seen); i++) {
            stream->seen[i] -= MIN(stream->seen[i], dropped);
        }
    }
    return stream->text->len;
}

/* Returns how many bytes at `at` repeat earlier ones, and notes the position. */
static size_t
find_match(Stream *stream, size_t at, size_t *distance)
{
    const uint8_t *text = stream->text->data;
    const size_t most = MIN(stream->text->len - at, MATCH_MAX);
    uint32_t word = 0;
    size_t size = 0;

    if (most < MATCH_MIN) {
        return 0;
    }
    memcpy(&word, text + at, sizeof word);

    uint32_t *seen = &stream->seen[GUINT32_FROM_LE(word) * 2654435761u >> (32 - HASH_BITS)];

    *distance = at + 1 - *seen;
    if (*seen > 0 && *distance <= stream->distance_max) {
        while (size + 8 <= most &&
               memcmp(&text[at + size], &text[at + size - *distance], 8) == 0) {
            size += 8;
        }
        while (size < most && text[at + size] == text[at + size - *distance]) {
            size++;
        }
    }
    *seen = (uint32_t)at + 1;
    return size;
}

static size_t
compress(void *state, OrrBytes plain, uint8_t *packed, size_t room)
{
    Stream *stream = state;
    size_t at = begin_block(stream);
    size_t size = 1;
    size_t run = 0; /* the position of the open run's token in `packed`; 0: none is open */

    g_assert(room >= plain.size + plain.size / RUN_MAX + 2);
    g_byte_array_append(stream->text, plain.data, (guint)plain.size);
    packed[0] = (uint8_t)stream->method;
    while (at < stream->text->len) {
        size_t distance = 0;
        size_t match = find_match(stream, at, &distance);

        if (match >= MATCH_MIN) {
            packed[size++] = (uint8_t)(RUN_MAX + match - MATCH_MIN);
            packed[size++] = (uint8_t)distance;
            packed[size++] = (uint8_t)(distance >> 8);
            at += match;
            run = 0;
            continue;
        }
        if (run == 0 || size - run > RUN_MAX) {
            run = size++;
        }
        packed[run] = (uint8_t)(size - run - 1);
        packed[size++] = stream->text->data[at++];
    }
    return size;
}

/* Expands the first token of `rest` to `*at` in the text. Returns its size; 0: it is wrong. */
static size_t
expand_token(GByteArray *text, size_t *at, OrrBytes rest)
{
    const bool is_run = rest.data[0] < RUN_MAX;
    const size_t count = is_run ? rest.data[0] + 1u : rest.data[0] - RUN_MAX + MATCH_MIN;
    const size_t size = is_run ? 1 + count : 3;

    if (size > rest.size || count > text->len - *at) {
        return 0;
    }

    const size_t distance = is_run ? 0 : rest.data[1] | (size_t)rest.data[2] << 8;

    if (!is_run && (distance == 0 || distance > *at)) {
        return 0;
    }

    const uint8_t *from = is_run ? rest.data + 1 : text->data + *at - distance;
    uint8_t *to = text->data + *at;

    if (is_run || distance >= count) {
        memcpy(to, from, count);
    } else {
        for (size_t i = 0; i < count; i++) { /* The match overlaps itself. */
            to[i] = from[i];
        }
    }
    *at += count;
    return size;
}

static bool
expand(void *state, OrrBytes packed, uint8_t *plain, size_t size)
{
    Stream *stream = state;
    const size_t begin = begin_block(stream);
    size_t at = begin;
    size_t used = packed.size > 0 && packed.data[0] == stream->method ? 1 : 0;
    size_t done = used;

    g_byte_array_set_size(stream->text, (guint)(begin + size));
    while (used > 0 && done < packed.size) {
        used =
            expand_token(stream->text, &at, orr_bytes(packed.data + done, packed.size - done));
        done += used;
    }
    if (used == 0 || at != begin + size) {
        return false;
    }
    memcpy(plain, stream->text->data + begin, size);
    return true;
}

static const OrrCodec LZ4 = {new_lz4, free_stream, compress, expand};
static const OrrCodec ZSTD = {new_zstd, free_stream, compress, expand};

const OrrCodecs sim_codecs = {{[ORR_COMPRESSION_LZ4] = &LZ4, [ORR_COMPRESSION_ZSTD] = &ZSTD}};
