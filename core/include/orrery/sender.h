/* sender.h - the identity under which machines send messages.
 *
 * Gossip, the detector, elections and replication share one sender for each node:
 *
 *     OrrSender sender = orr_sender_of(&cluster, &self, 1);
 *     OrrContext context = {.settings = &settings, .sender = &sender, ...};
 *
 * Memory: it owns nothing. Threads: one at a time.
 */
#ifndef ORRERY_SENDER_H
#define ORRERY_SENDER_H

#include <orrery/bus.h>

ORR_BEGIN_DECLS

typedef struct OrrSender {
    OrrId cluster;
    OrrId self;
    uint64_t incarnation;
    uint64_t sequence; /* of the last frame sent */
    OrrBusKey *key;    /* seals each frame; or NULL. It belongs to the caller */
} OrrSender;

/* A sender without a key. `incarnation` must be higher at each start of the node. */
static inline OrrSender
orr_sender_of(const OrrId *cluster, const OrrId *self, uint64_t incarnation)
{
    OrrSender sender = {*cluster, *self, incarnation, 0, NULL};

    return sender;
}

/* Sets the type, and clears the header and the first `body_size` bytes of the body. An
 * initializer would clear all bodies, and that of digests has more than a kilobyte. */
static inline void
orr_message_begin(OrrMessage *message, OrrMessageType type, size_t body_size)
{
    memset(message, 0, offsetof(OrrMessage, pulse) + body_size);
    message->type = type;
}

/* Fills in the header of `message` and appends the frame to `out`. */
static inline void
orr_sender_send(OrrSender *sender, OrrEffects *out, const OrrAddress *to, OrrMessage *message)
{
    message->cluster = sender->cluster;
    message->sender = sender->self;
    message->incarnation = sender->incarnation;
    message->sequence = ++sender->sequence;

    uint8_t *room = orr_effects_reserve(out, orr_bus_size_max(message));

    orr_effects_commit_send(out, to, orr_message_lane(message->type),
                            orr_bus_encode_sealed(message, sender->key, room));
}

ORR_END_DECLS

#endif
