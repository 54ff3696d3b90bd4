/* block.h - records of a log or snapshot, compressed together into one entry. Private.
 *
 * The payload of an entry of the type FRAME_BLOCK is
 *
 *     method u8 | size u32 | wall ms i64 | the compressed bytes of whole records
 *
 * `method` is an OrrCompression, with BLOCK_BEGINS_STREAM if the block needs no earlier one.
 * `size` counts the records before compression. `wall ms` is the time of the first record:
 * recovery needs it for blocks behind a hole, which it cannot expand.
 *
 * A block has one sequence number and one checksum, like any entry. So recovery finds torn and
 * damaged parts without a codec, and releases before 0.4.0 stop at the unknown type.
 */
#ifndef ORR_DATA_BLOCK_H
#define ORR_DATA_BLOCK_H

#include <orrery/codec.h>
#include <orrery/log.h>

#include "data/frame.h"

#define BLOCK_HEAD_SIZE 13u
#define BLOCK_BEGINS_STREAM 0x80u
#define BLOCK_FULL (128u << 10) /* bytes; a block ends before a record would pass this size */

typedef struct BlockStream {
    OrrCompression method;
    const OrrCodec *codec;
    void *state; /* NULL: the next block begins a stream */
} BlockStream;

/* Writes the entries of one file. The owner sets `entries` and `sequence`, and zeros the rest.
 */
typedef struct BlockWriter {
    GByteArray *entries; /* finished entries, which the owner takes away */
    uint64_t sequence;   /* of the last finished entry */
    BlockStream stream;  /* without a codec, each record is an entry */
    GByteArray *records; /* of the open block; NULL without a codec */
    size_t open_size;    /* bytes that these records would take as entries */
    OrrLogCompression totals;
} BlockWriter;

/* Closes the open block and uses this codec from now on; NULL: no compression. */
void orr_block_set_codec(BlockWriter *writer, OrrCompression method, const OrrCodec *codec);
/* With a codec: add a record to the open block. The result is valid until the next record. */
OrrBytes orr_block_put_record(BlockWriter *writer, const OrrRecord *record);
void orr_block_put_encoded(BlockWriter *writer, OrrBytes record);
/* Makes an entry of the open block, if there is one. */
void orr_block_close(BlockWriter *writer);
/* Closes the open block and adds an entry that is never compressed. */
void orr_block_put_entry(BlockWriter *writer, FrameType type, OrrBytes payload);
/* Drops all that waits, and ends the stream. The next entry belongs to another file. */
void orr_block_end_file(BlockWriter *writer);
void orr_block_writer_clear(BlockWriter *writer);

/* Reads the blocks of files in their order. It begins as zeros. */
typedef struct BlockReader {
    OrrCodecs codecs;
    BlockStream stream;
    GByteArray *records;
} BlockReader;

/* Expands the payload of a block. `*records` is valid until the next call.
 *
 * ORR_OK
 * ORR_NOT_FOUND  the host has no codec for `reader->stream.method`
 * ORR_MALFORMED  the size is absurd, the block before it is missing, or the codec refuses it
 */
OrrStatus orr_block_expand(BlockReader *reader, OrrBytes payload, OrrBytes *records);
/* Ends the stream: no block may continue it. */
void orr_block_end_stream(BlockStream *stream);
void orr_block_reader_clear(BlockReader *reader);

/* Takes the first record or group from `rest`, by its size alone. If that size is wrong, the
 * result is all of `rest`, which then fails to decode. */
OrrBytes orr_block_take_record(OrrBytes *rest);
/* The time of the first record in the payload of a block; 0 if the payload is too short. */
int64_t orr_block_wall_ms(OrrBytes payload);

#endif
