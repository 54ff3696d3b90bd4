#include "codecs.h"

#include <glib.h>

const OrrCodecs *
live_codecs(void)
{
    static const OrrCodecs CODECS = {{
        [ORR_COMPRESSION_NO] = NULL,
#ifdef LIVE_HAS_LZ4
        [ORR_COMPRESSION_LZ4] = &live_codec_lz4,
#endif
#ifdef LIVE_HAS_ZSTD
        [ORR_COMPRESSION_ZSTD] = &live_codec_zstd,
#endif
    }};

    return &CODECS;
}

char *
live_codecs_check(OrrCompression method)
{
    const char *name = orr_compression_name(method);

    if (orr_codecs_have(live_codecs(), method)) {
        return NULL;
    }
    return g_strdup_printf("storage-compression: this orreryd was built without %s. Choose "
                           "another value, or build it with -D%s=enabled",
                           name, name);
}
