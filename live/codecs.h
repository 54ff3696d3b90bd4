/* codecs.h - the codecs of orreryd for `storage-compression`: liblz4 and libzstd.
 *
 * A build may lack either library (-Dlz4, -Dzstd). Memory: a stream takes 0.3 MB with lz4 and
 * about 2 MB with zstd, whatever its blocks say. Threads: one user of a stream at a time.
 */
#ifndef LIVE_CODECS_H
#define LIVE_CODECS_H

#include <orrery/codec.h>

const OrrCodecs *live_codecs(void);
/* NULL if this build has a codec for `method`. Otherwise the reason, owned by the caller. */
char *live_codecs_check(OrrCompression method);

/* Each exists only in a build with its library. */
extern const OrrCodec live_codec_lz4;
extern const OrrCodec live_codec_zstd;

#endif
