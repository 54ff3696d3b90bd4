/* codec_zstd.c - a stream is one Zstandard frame without an end, flushed after each block. */
#include <glib.h>
#include <string.h>
#include <zstd.h>

#include "codecs.h"

#define LEVEL 3
/* A block refers at most 512 KiB back. A reader refuses a frame that asks for a larger window,
 * so this number is part of the file format. */
#define WINDOW_LOG 19

typedef struct Stream {
    ZSTD_CCtx *compressor; /* one of the two is NULL */
    ZSTD_DCtx *expander;
    bool begun; /* the expander has had its first block */
} Stream;

static void
free_stream(void *state)
{
    Stream *stream = state;

    (void)ZSTD_freeCCtx(stream->compressor);
    (void)ZSTD_freeDCtx(stream->expander);
    g_free(stream);
}

static bool
begin_compressing(Stream *stream)
{
    ZSTD_CCtx *context = ZSTD_createCCtx();

    stream->compressor = context;
    return context != NULL &&
           !ZSTD_isError(ZSTD_CCtx_setParameter(context, ZSTD_c_compressionLevel, LEVEL)) &&
           !ZSTD_isError(ZSTD_CCtx_setParameter(context, ZSTD_c_windowLog, WINDOW_LOG));
}

static bool
begin_expanding(Stream *stream)
{
    ZSTD_DCtx *context = ZSTD_createDCtx();

    stream->expander = context;
    return context != NULL &&
           !ZSTD_isError(ZSTD_DCtx_setParameter(context, ZSTD_d_windowLogMax, WINDOW_LOG));
}

static void *
new_stream(bool compresses)
{
    Stream *stream = g_new0(Stream, 1);

    if (compresses ? begin_compressing(stream) : begin_expanding(stream)) {
        return stream;
    }
    free_stream(stream);
    return NULL;
}

static size_t
compress(void *state, OrrBytes plain, uint8_t *packed, size_t room)
{
    const Stream *stream = state;
    ZSTD_inBuffer in = {plain.data, plain.size, 0};
    ZSTD_outBuffer out = {NULL, room, 0};

    out.dst = packed;
    return ZSTD_compressStream2(stream->compressor, &out, &in, ZSTD_e_flush) == 0 ? out.pos : 0;
}

/* The library also reads the frames of its versions before 0.8, without a limit on the window.
 * So a stream must begin with today's magic number, and its frame must not end. */
static bool
begins_frame(OrrBytes packed)
{
    const uint32_t magic = GUINT32_TO_LE(ZSTD_MAGICNUMBER);

    return packed.size >= sizeof magic && memcmp(packed.data, &magic, sizeof magic) == 0;
}

static bool
expand(void *state, OrrBytes packed, uint8_t *plain, size_t size)
{
    Stream *stream = state;
    ZSTD_inBuffer in = {packed.data, packed.size, 0};
    ZSTD_outBuffer out = {NULL, size, 0};
    uint8_t byte = 0;
    ZSTD_outBuffer excess = {&byte, 1, 0};

    if (!stream->begun && !begins_frame(packed)) {
        return false;
    }
    stream->begun = true;
    out.dst = plain;

    size_t result = ZSTD_decompressStream(stream->expander, &out, &in);

    if (ZSTD_isError(result) || result == 0 || out.pos != size || in.pos != in.size) {
        return false;
    }
    /* The library keeps output that did not fit, and would put it before the next block. */
    return !ZSTD_isError(ZSTD_decompressStream(stream->expander, &excess, &in)) &&
           excess.pos == 0;
}

const OrrCodec live_codec_zstd = {new_stream, free_stream, compress, expand};
