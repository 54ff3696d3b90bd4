/* codec_lz4.c - a stream of LZ4 blocks. Each may refer to the last 64 KiB before it. */
#include <glib.h>
#include <lz4.h>
#include <string.h>

#include "codecs.h"

#define HISTORY_SIZE (64u << 10) /* bytes; the format cannot refer further back */
#define WINDOW_SIZE (256u << 10)
#define ACCELERATION 2 /* higher values save little time on JSON, and cost much space */
/* A pipeline's block of these sizes has enough repetitions of its own. Without a history the
 * library takes a third less time, and the result is a third larger. */
#define ALONE_MIN_SIZE (2u << 10)
#define ALONE_MAX_SIZE (60u << 10)
#define ALONE_ACCELERATION 6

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

static void
keep_history(Stream *stream)
{
    stream->used = (size_t)LZ4_saveDict(&stream->compressor, stream->window, HISTORY_SIZE);
}

/* The history begins anew after this block. A reader need not know that. */
static size_t
compress_alone(Stream *stream, OrrBytes plain, uint8_t *packed, size_t room)
{
    int size = LZ4_compress_fast_extState(&stream->compressor, (const char *)plain.data,
                                          (char *)packed, (int)plain.size, (int)room,
                                          ALONE_ACCELERATION);

    stream->used = 0;
    return (size_t)MAX(size, 0);
}

static size_t
compress(void *state, OrrBytes plain, uint8_t *packed, size_t room)
{
    Stream *stream = state;
    const bool fits = plain.size <= WINDOW_SIZE - HISTORY_SIZE;
    const char *source = (const char *)plain.data;

    if (plain.size >= ALONE_MIN_SIZE && plain.size <= ALONE_MAX_SIZE) {
        return compress_alone(stream, plain, packed, room);
    }
    if (stream->used == 0) {
        (void)LZ4_initStream(&stream->compressor, sizeof stream->compressor);
    }
    if (fits) {
        if (stream->used + plain.size > WINDOW_SIZE) {
            keep_history(stream);
        }
        source = memcpy(stream->window + stream->used, plain.data, plain.size);
        stream->used += plain.size;
    }

    int size = LZ4_compress_fast_continue(&stream->compressor, source, (char *)packed,
                                          (int)plain.size, (int)room, ACCELERATION);

    if (size > 0 && !fits) {
        keep_history(stream);
    }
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
