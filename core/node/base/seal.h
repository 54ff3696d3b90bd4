/* seal.h - whether a frame is by somebody who has the key, and new */
#ifndef ORR_NODE_SEAL_H
#define ORR_NODE_SEAL_H

#include <orrery/bus.h>
#include <orrery/node.h>

#include "wire/replay.h"

#define ORR_UNSEALED_MAX 64u /* peers without the key that are traced; more are counted */

typedef struct OrrFrames {
    uint64_t received;
    uint64_t refused;
    uint64_t malformed;
    uint64_t unsealed; /* by another key, or without one */
    uint64_t replayed; /* heard before */
    uint64_t late;     /* of old news: orr_detector_is_late() */
    OrrTime refused_traced_at;
    OrrReplay *replay; /* with a key only */
    size_t unsealed_count;
    OrrAddress unsealed_peers[ORR_UNSEALED_MAX]; /* who was told of in the trace, once each */
} OrrFrames;

void orr_node_frames_begin(OrrNode *node);
void orr_node_frames_free(OrrNode *node);

/* Reads a frame, if it is whole, sealed as it must be, and new; counts it if not. */
bool orr_node_open_frame(OrrNode *node, const OrrEvent *event, OrrMessage *message,
                         OrrEffects *out);

#endif
