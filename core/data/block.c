#include "data/block.h"

#include "wire/bytes.h"

#define SIZE_AT 1u /* places in the head of a block */
#define WALL_AT 5u

bool
orr_codecs_have(const OrrCodecs *codecs, OrrCompression method)
{
    return method == ORR_COMPRESSION_NO ||
           ((unsigned)method < ORR_COMPRESSIONS && codecs->of[method] != NULL);
}

const char *
orr_compression_name(OrrCompression method)
{
    static const char *const NAMES[ORR_COMPRESSIONS] = {"no", "lz4", "zstd"};

    return (unsigned)method < ORR_COMPRESSIONS ? NAMES[method] : "an unknown method";
}

void
orr_block_end_stream(BlockStream *stream)
{
    if (stream->state != NULL) {
        stream->codec->free_stream(stream->state);
        stream->state = NULL;
    }
}

static void
free_bytes(GByteArray *bytes)
{
    if (bytes != NULL) {
        g_byte_array_unref(bytes);
    }
}

OrrBytes
orr_block_take_record(OrrBytes *rest)
{
    size_t size = rest->size < 4 ? rest->size : 4 + (size_t)orr_load_u32(rest->data);
    OrrBytes record = orr_bytes(rest->data, MIN(size, rest->size));

    *rest = orr_bytes(rest->data + record.size, rest->size - record.size);
    return record;
}

int64_t
orr_block_wall_ms(OrrBytes payload)
{
    return payload.size < BLOCK_HEAD_SIZE ? 0 : (int64_t)orr_load_u64(payload.data + WALL_AT);
}

/* Writing */

/* Returns false if the codec fails; then no entry was added. */
static bool
put_compressed(BlockWriter *writer, OrrBytes records)
{
    BlockStream *stream = &writer->stream;
    const bool begins = stream->state == NULL;
    const size_t room = records.size + records.size / 128 + 128;
    const guint before = writer->entries->len;
    OrrBytes rest = records;
    OrrRecord first;

    if (begins) {
        stream->state = stream->codec->new_stream(true);
    }
    if (stream->state == NULL) {
        return false;
    }

    uint8_t *payload = orr_frame_add_entry(writer->entries, BLOCK_HEAD_SIZE + room);
    size_t size =
        stream->codec->compress(stream->state, records, payload + BLOCK_HEAD_SIZE, room);

    g_assert(size <= room);
    if (size == 0) {
        orr_block_end_stream(stream);
        writer->entries->len = before;
        return false;
    }
    payload[0] = (uint8_t)(stream->method | (begins ? BLOCK_BEGINS_STREAM : 0));
    orr_store_u32(payload + SIZE_AT, (uint32_t)records.size);
    orr_store_u64(payload + WALL_AT,
                  orr_record_next(&rest, &first) == ORR_OK ? (uint64_t)first.wall_ms : 0);
    orr_frame_seal_entry(payload, BLOCK_HEAD_SIZE + size, ++writer->sequence, FRAME_BLOCK);
    writer->entries->len -= (guint)(room - size);
    return true;
}

void
orr_block_close(BlockWriter *writer)
{
    if (writer->open_size == 0) {
        return;
    }

    OrrBytes records = orr_bytes(writer->records->data, writer->records->len);
    const guint before = writer->entries->len;

    if (records.size > ORR_CODEC_BLOCK_MAX || !put_compressed(writer, records)) {
        while (records.size > 0) {
            orr_frame_put_entry(writer->entries, ++writer->sequence, FRAME_RECORD,
                                orr_block_take_record(&records));
        }
    }
    writer->totals.input_size += writer->open_size;
    writer->totals.output_size += writer->entries->len - before;
    writer->open_size = 0;
    writer->records->len = 0;
}

static uint8_t *
add_record(BlockWriter *writer, size_t size)
{
    if (writer->records->len + size > BLOCK_FULL) {
        orr_block_close(writer);
    }

    const guint at = writer->records->len;

    g_byte_array_set_size(writer->records, at + (guint)size);
    writer->open_size += FRAME_ENTRY_SIZE + size;
    return writer->records->data + at;
}

OrrBytes
orr_block_put_record(BlockWriter *writer, const OrrRecord *record)
{
    size_t size = orr_record_size(record);
    uint8_t *at = add_record(writer, size);

    (void)orr_record_encode(record, at);
    return orr_bytes(at, size);
}

void
orr_block_put_encoded(BlockWriter *writer, OrrBytes record)
{
    memcpy(add_record(writer, record.size), record.data, record.size);
}

void
orr_block_put_entry(BlockWriter *writer, FrameType type, OrrBytes payload)
{
    orr_block_close(writer);
    orr_frame_put_entry(writer->entries, ++writer->sequence, type, payload);
}

void
orr_block_set_codec(BlockWriter *writer, OrrCompression method, const OrrCodec *codec)
{
    if (method == writer->stream.method && codec == writer->stream.codec) {
        return;
    }
    orr_block_close(writer);
    orr_block_end_stream(&writer->stream);
    writer->stream = (BlockStream){method, codec, NULL};
    free_bytes(writer->records);
    writer->records = codec == NULL ? NULL : g_byte_array_new();
}

void
orr_block_end_file(BlockWriter *writer)
{
    orr_block_end_stream(&writer->stream);
    g_byte_array_set_size(writer->entries, 0);
    if (writer->records != NULL) {
        g_byte_array_set_size(writer->records, 0);
    }
    writer->open_size = 0;
}

void
orr_block_writer_clear(BlockWriter *writer)
{
    orr_block_end_stream(&writer->stream);
    free_bytes(writer->records);
    free_bytes(writer->entries);
}

/* Reading */

static OrrStatus
begin_stream(BlockReader *reader, OrrCompression method)
{
    BlockStream *stream = &reader->stream;

    orr_block_end_stream(stream);
    stream->method = method;
    if (method == ORR_COMPRESSION_NO) {
        return ORR_MALFORMED;
    }
    if (!orr_codecs_have(&reader->codecs, method)) {
        return ORR_NOT_FOUND;
    }
    stream->codec = reader->codecs.of[method];
    stream->state = stream->codec->new_stream(false);
    return ORR_OK;
}

OrrStatus
orr_block_expand(BlockReader *reader, OrrBytes payload, OrrBytes *records)
{
    BlockStream *stream = &reader->stream;

    if (payload.size <= BLOCK_HEAD_SIZE) {
        return ORR_MALFORMED;
    }

    const OrrCompression method = (OrrCompression)(payload.data[0] & ~BLOCK_BEGINS_STREAM);
    const uint32_t size = orr_load_u32(payload.data + SIZE_AT);
    const OrrBytes packed =
        orr_bytes(payload.data + BLOCK_HEAD_SIZE, payload.size - BLOCK_HEAD_SIZE);
    const OrrStatus status =
        (payload.data[0] & BLOCK_BEGINS_STREAM) != 0 ? begin_stream(reader, method) : ORR_OK;

    if (status != ORR_OK) {
        return status;
    }
    if (stream->state == NULL || stream->method != method || size == 0 ||
        size > ORR_CODEC_BLOCK_MAX) {
        return ORR_MALFORMED;
    }
    if (reader->records == NULL) {
        reader->records = g_byte_array_new();
    }
    g_byte_array_set_size(reader->records, size);
    *records = orr_bytes(reader->records->data, size);
    return stream->codec->expand(stream->state, packed, reader->records->data, size)
               ? ORR_OK
               : ORR_MALFORMED;
}

void
orr_block_reader_clear(BlockReader *reader)
{
    orr_block_end_stream(&reader->stream);
    free_bytes(reader->records);
}
