/* seal.c - what a frame must show before anybody here reads it. */
#include "node/internal.h"

static bool
is_told(OrrNode *node, const OrrAddress *from)
{
    for (size_t i = 0; i < node->frames.unsealed_count; i++) {
        if (orr_address_compare(&node->frames.unsealed_peers[i], from) == 0) {
            return true;
        }
    }
    if (node->frames.unsealed_count == ORR_UNSEALED_MAX) {
        return true;
    }
    node->frames.unsealed_peers[node->frames.unsealed_count++] = *from;
    return false;
}

/* Once for each address: a wrong key is a mistake that lasts, or an attack that must not fill
 * a disk. */
static void
refuse_seal(OrrNode *node, const OrrAddress *from, OrrSeal seal, OrrEffects *out)
{
    char ip[ORR_ADDRESS_TEXT_SIZE];
    char text[ORR_ADDRESS_TEXT_SIZE + 64];

    node->frames.unsealed++;
    if (is_told(node, from)) {
        return;
    }
    orr_address_format_ip(from, ip);
    g_snprintf(text, sizeof text, "%s, bus %s:%u", orr_seal_name(seal), ip, from->bus_port);
    orr_node_trace(node, ORR_TRACE_FRAME_REFUSED, NULL, text, out);
}

/* A node that lost its disk counts its lives from 1 again: what it says looks like something
 * old that is said again. It may ask who it was. That changes nothing here, whoever asks. */
static bool
asks_who_it_was(const OrrNode *node, const OrrMessage *message)
{
    const OrrMember *member = orr_members_find(node->context.members, &message->sender);

    return (message->type == ORR_MESSAGE_MEET || message->type == ORR_MESSAGE_PING) &&
           member != NULL && member->state != ORR_MEMBER_FORGOTTEN &&
           message->incarnation < member->incarnation &&
           orr_id_equal(&message->cluster, &node->sender.cluster);
}

/* Each copy of this node's directory asks with the same incarnation and sequence number. */
static bool
asks_for_original(const OrrNode *node, const OrrMessage *message)
{
    return message->type == ORR_MESSAGE_ECHO &&
           orr_id_equal(&message->sender, &node->sender.self);
}

bool
orr_node_open_frame(OrrNode *node, const OrrEvent *event, OrrMessage *message, OrrEffects *out)
{
    OrrBytes frame = event->received.frame;
    OrrSeal seal;
    size_t size;

    if (orr_bus_frame_size(frame, &size) != ORR_OK || size != frame.size) {
        node->frames.malformed++;
        return false;
    }
    seal = orr_bus_check_seal(frame, node->sender.key);
    if (seal != ORR_SEAL_RIGHT) {
        refuse_seal(node, &event->received.from, seal, out);
        return false;
    }
    if (orr_bus_decode(frame, message) != ORR_OK ||
        (!node->config.settings.bus_extensions && !orr_bus_is_of_first_release(message))) {
        node->frames.malformed++;
        return false;
    }
    if (node->frames.replay != NULL &&
        !orr_replay_admit(node->frames.replay, &message->sender, event->received.lane,
                          message->incarnation, message->sequence)) {
        node->frames.replayed++;
        return asks_who_it_was(node, message) || asks_for_original(node, message);
    }
    node->frames.received++;
    return true;
}

void
orr_node_frames_begin(OrrNode *node)
{
    const char *key = node->config.settings.bus_key;

    if (key[0] != '\0') {
        node->sender.key = orr_bus_key_new(orr_bytes_of_string(key));
        node->frames.replay = orr_replay_new();
    }
}

void
orr_node_frames_free(OrrNode *node)
{
    orr_bus_key_free(node->sender.key);
    orr_replay_free(node->frames.replay);
}
