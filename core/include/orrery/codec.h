/* codec.h - compression for logs and snapshots, supplied by the host.
 *
 * The library links no compression library. A host that wants `storage-compression` gives the
 * node a codec for each method that it has. A node that lacks a codec refuses the setting, and
 * refuses files that were written with it.
 *
 * A codec works on streams. The blocks of a stream are expanded in the order in which they were
 * compressed, so a block may refer to the blocks before it. A single small write then shrinks
 * almost as well as a large batch. A stream never continues in another file.
 *
 * The node is deterministic only if its codecs are: the size of a block is visible to the disk.
 * Threads: the node calls a codec only within its own functions.
 */
#ifndef ORRERY_CODEC_H
#define ORRERY_CODEC_H

#include <orrery/settings.h>

ORR_BEGIN_DECLS

#define ORR_CODEC_BLOCK_MAX (4u << 20) /* bytes of a block before compression */

typedef struct OrrCodec {
    /* Creates a stream that only compresses, or only expands. NULL: there is no memory. */
    void *(*new_stream)(bool compresses);
    void (*free_stream)(void *stream);
    /* Compresses the next block into `packed`, whose `room` is at least `plain.size` * 129 /
     * 128 + 128 bytes. Returns the size of the result. After 0, which means a failure, the node
     * frees the stream and stores the block without compression. */
    size_t (*compress)(void *stream, OrrBytes plain, uint8_t *packed, size_t room);
    /* Expands the next block, which may be any bytes at all, into `plain`. The codec must bound
     * its own memory. Returns false unless the result has exactly `size` bytes; the stream is
     * then only freed. */
    bool (*expand)(void *stream, OrrBytes packed, uint8_t *plain, size_t size);
} OrrCodec;

/* The codecs of a host, by method. NULL: the host has none. The first is always NULL. */
typedef struct OrrCodecs {
    const OrrCodec *of[ORR_COMPRESSIONS];
} OrrCodecs;

typedef struct OrrNode OrrNode;

/* Gives a node its codecs, before its BOOT event. The table is copied; the codecs must stay
 * valid as long as the node. */
ORR_API void orr_node_set_codecs(OrrNode *node, const OrrCodecs *codecs);
/* True if `method` is ORR_COMPRESSION_NO or has a codec. */
ORR_API bool orr_codecs_have(const OrrCodecs *codecs, OrrCompression method);
/* "no", "lz4" or "zstd"; "an unknown method" for any other number. */
ORR_API const char *orr_compression_name(OrrCompression method);

ORR_END_DECLS

#endif
