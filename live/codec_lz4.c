/* codec_lz4.c - a stream of LZ4 blocks. Each may refer to the last 64 KiB before it. */
#include <glib.h>
#include <lz4.h>
#include <string.h>

#include "codecs.h"

#define HISTORY_SIZE (64u << 10) /* bytes; the format cannot refer further back */
#define WINDOW_SIZE (256u << 10)
#define ACCELERATION 2 /* higher values save little time on JSON, and cost much space */
/* Blocks of this size come from pipelines and snapshots, where compression is a large part of a
 * write's time. They have enough repetitions of their own, and the library is faster without a
 * history. Their acceleration keeps the cost of a pipelined SET of JSON below 15 %. */
#define ALONE_MIN_SIZE (2u << 10)
#define ALONE_ACCELERATION 32
/* In larger blocks, as in those of snapshots, a high value saves little time. */
#define LARGE_MIN_SIZE (64u << 10)
#define LARGE_ACCELERATION 14

/* The library needs the earlier blocks in memory, so the stream copies them into a window. */
typedef struct Stream {
    LZ4_stream_t compressor;
    size_t used; /* bytes of the window; with 0, `compressor` is not initialised */
    char window[WINDOW_SIZE];
} Stream;

static void *
new_stream(bool compresses)
{
    Stream *stream = g_new(Stream, 1);

    (void)compresses;
    stream->used = 0;
    return stream;
}

/* The history begins anew after this block. A reader need not know that. */
static size_t
compress_alone(Stream *stream, OrrBytes plain, uint8_t *packed, size_t room)
{
    int acceleration = plain.size < LARGE_MIN_SIZE ? ALONE_ACCELERATION : LARGE_ACCELERATION;
    int size =
        LZ4_compress_fast_extState(&stream->compressor, (const char *)plain.data,
                                   (char *)packed, (int)plain.size, (int)room, acceleration);

    stream->used = 0;
    return (size_t)MAX(size, 0);
}

static size_t
compress(void *state, OrrBytes plain, uint8_t *packed, size_t room)
{
    Stream *stream = state;

    if (plain.size >= ALONE_MIN_SIZE) {
        return compress_alone(stream, plain, packed, room);
    }
    if (stream->used == 0) {
        (void)LZ4_initStream(&stream->compressor, sizeof stream->compressor);
    }
    if (stream->used + plain.size > WINDOW_SIZE) {
        stream->used = (size_t)LZ4_saveDict(&stream->compressor, stream->window, HISTORY_SIZE);
    }

    const char *source = memcpy(stream->window + stream->used, plain.data, plain.size);
    int size = LZ4_compress_fast_continue(&stream->compressor, source, (char *)packed,
                                          (int)plain.size, (int)room, ACCELERATION);

    stream->used += plain.size;
    return (size_t)MAX(size, 0);
}

static void
remember(Stream *stream, const uint8_t *plain, size_t size)
{
    const size_t added = MIN(size, HISTORY_SIZE);

    if (stream->used + added > WINDOW_SIZE) {
        memmove(stream->window, stream->window + stream->used - HISTORY_SIZE, HISTORY_SIZE);
        stream->used = HISTORY_SIZE;
    }
    memcpy(stream->window + stream->used, plain + size - added, added);
    stream->used += added;
}

static bool
expand(void *state, OrrBytes packed, uint8_t *plain, size_t size)
{
    Stream *stream = state;

    if (packed.size > LZ4_COMPRESSBOUND(ORR_CODEC_BLOCK_MAX) ||
        LZ4_decompress_safe_usingDict((const char *)packed.data, (char *)plain,
                                      (int)packed.size, (int)size, stream->window,
                                      (int)stream->used) != (int)size) {
        return false;
    }
    remember(stream, plain, size);
    return true;
}

const OrrCodec live_codec_lz4 = {new_stream, g_free, compress, expand};
