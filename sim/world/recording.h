/* recording.h - messages between nodes and their decisions, kept for pictures of a run.
 *
 *     send, received, decided --> SimRecording --> run.pftrace.json   (report: trace: perfetto)
 *                                             `--> space-time.svg     (report: diagram: ...)
 *
 * A frame that arrives is the newest one with the same bytes on the same way; what never
 * arrives was lost. Kept only where the scenario asks for a picture and there is a folder to
 * put it in. For a page the rare messages of the whole run are kept.
 *
 * Memory: 40 bytes a message, SIM_RECORDED_MAX at most; further ones are only counted.
 */
#ifndef SIM_RECORDING_H
#define SIM_RECORDING_H

#include "tracing.h"

#define SIM_RECORDED_MAX 1000000u

typedef struct SimMessage {
    OrrTime sent_ns;
    OrrTime received_ns; /* -1: never */
    uint16_t from;
    uint16_t to;
    uint8_t type; /* OrrMessageType */
} SimMessage;

typedef struct SimDecision {
    OrrTime at_ns;
    uint32_t node;
    OrrTraceKind kind;
    char *text;
} SimDecision;

typedef struct SimRecording {
    GArray *messages;   /* of SimMessage, in the order of their sending */
    GArray *decisions;  /* of SimDecision */
    GHashTable *flying; /* (bytes, way) -> message + 1; looked up, never walked */
    uint64_t dropped;
    bool keeps_rare;
} SimRecording;

/* NULL: the scenario asks for no picture. */
SimRecording *sim_recording_new(const SimScenario *scenario);
void sim_recording_free(SimRecording *recording);
/* From now on the world has a recording, which keeps all rare messages. */
void sim_recording_keep_rare(SimWorld *world);
/* False for an OrrMessageType that flows all the time: probes, gossip and streams of data. */
bool sim_message_is_rare(unsigned type);
/* Told by tracing.c; `hash` is that of the frame's bytes. Nothing happens without a recording.
 */
void sim_recording_sent(SimWorld *world, const SimHost *host, const OrrEffect *effect,
                        uint64_t hash);
void sim_recording_received(SimWorld *world, const SimHost *host, const OrrEvent *event,
                            uint64_t hash);
void sim_recording_decided(SimWorld *world, const SimHost *host, const OrrTrace *trace);

#endif
