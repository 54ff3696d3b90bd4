/* codec_rig.h - every codec of this build: the simulator's stand-ins and those of orreryd. */
#ifndef ORR_TESTS_CODEC_RIG_H
#define ORR_TESTS_CODEC_RIG_H

#include <orrery/log.h>

#include "../../sim/world/codecs.h"
#ifdef RIG_HAS_LIVE_CODECS
#include "../../live/codecs.h"
#endif

#define RIG_CODECS_MAX 4u

typedef struct RigCodec {
    const OrrCodecs *table; /* of the host that has this codec */
    OrrCompression method;
} RigCodec;

/* Fills `list`, which has room for RIG_CODECS_MAX. Returns their number, at least 2. */
static inline size_t
rig_codecs(RigCodec *list)
{
    const OrrCodecs *tables[] = {
        &sim_codecs,
#ifdef RIG_HAS_LIVE_CODECS
        live_codecs(),
#endif
    };
    size_t count = 0;

    for (size_t i = 0; i < sizeof tables / sizeof tables[0]; i++) {
        for (unsigned method = ORR_COMPRESSION_LZ4; method < ORR_COMPRESSIONS; method++) {
            if (tables[i]->of[method] != NULL) {
                list[count++] = (RigCodec){tables[i], (OrrCompression)method};
            }
        }
    }
    return count;
}

static inline void
rig_compress(OrrLog *log, RigCodec codec)
{
    orr_log_set_compression(log, codec.method, codec.table->of[codec.method]);
}

/* orr_log_recover() with codecs, for files of any node. */
static inline OrrStatus
rig_recover(const OrrFile *files, size_t count, const OrrCodecs *table, OrrKeyspace *keyspace,
            OrrLogRecovery *recovery)
{
    OrrLogLoader *loader = orr_log_loader_new(files, count, &(OrrLogOwner){ORR_ID_NONE, 0},
                                              ORR_HASH_SLOT_BY_KEY, keyspace, NULL);

    orr_log_loader_set_codecs(loader, table);

    OrrStatus status = orr_log_loader_step(loader, SIZE_MAX);

    *recovery = *orr_log_loader_result(loader);
    orr_log_loader_free(loader);
    return status;
}

#endif
