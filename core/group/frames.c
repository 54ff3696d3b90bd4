/* frames.c - frames in and out, and the messages of the application. */
#include "group/machine.h"

#define LOOPBACK_MAX (4u << 20) /* bytes */
#define RECIPIENT_SIZE 8u

static_assert(RECIPIENT_SIZE + GROUP_NAME_SIZE + ORR_GROUP_DATAGRAM_MAX <= GROUP_CONTENT_MAX);

void
orr_group_put_name(OrrWriter *writer, const char *name)
{
    orr_put_u8(writer, (uint8_t)strlen(name));
    orr_put_bytes(writer, orr_bytes_of_string(name));
}

void
orr_group_take_name(OrrReader *reader, char *name)
{
    size_t size = orr_take_u8(reader);
    const uint8_t *data = orr_take(reader, size);

    name[0] = '\0';
    if (data == NULL || !orr_group_is_name(orr_bytes(data, size))) {
        reader->failed = true;
        return;
    }
    memcpy(name, data, size);
    name[size] = '\0';
}

/* The size chooses the lane here, so orr_sender_send() does not fit. */
void
orr_group_publish(OrrGroup *self, const OrrAddress *to, GroupChannel channel, OrrBytes content,
                  OrrEffects *out)
{
    uint8_t number = (uint8_t)channel;
    OrrMessage message;

    orr_message_begin(&message, ORR_MESSAGE_PUBLISH, sizeof message.publication);
    message.cluster = self->sender.cluster;
    message.sender = self->sender.self;
    message.incarnation = self->sender.incarnation;
    message.sequence = ++self->sender.sequence;
    message.publication.channel = orr_bytes(&number, 1);
    message.publication.message = content;
    uint8_t *room = orr_effects_reserve(out, orr_bus_size_max(&message));
    size_t size = orr_bus_encode_sealed(&message, self->sender.key, room);

    orr_effects_commit_send(
        out, to, size <= ORR_CONTROL_FRAME_MAX ? ORR_LANE_CONTROL : ORR_LANE_DATA, size);
}

OrrStatus
orr_group_refuse(OrrGroup *self, const OrrAddress *from, const char *reason)
{
    char address[GROUP_ADDRESS_TEXT_SIZE];
    char text[GROUP_REASON_SIZE];

    if (self->now.mono_ns - self->config.failure_timeout_ns >= self->refusal_traced_ns) {
        self->refusal_traced_ns = self->now.mono_ns;
        orr_group_format_address(from, address);
        g_snprintf(text, sizeof text, "%s has %s", address, reason);
        orr_group_trace(self, ORR_TRACE_FRAME_REFUSED, NULL, text);
    }
    return ORR_REFUSED;
}

/* A member that has taken over an address drops the messages for its previous holder. */
static OrrStatus
on_message(OrrGroup *self, OrrBytes content)
{
    OrrReader reader = {content, false};
    const uint8_t *recipient = orr_take(&reader, RECIPIENT_SIZE);
    char name[GROUP_NAME_SIZE];

    orr_group_take_name(&reader, name);
    if (reader.failed) {
        return ORR_MALFORMED;
    }
    if (memcmp(recipient, self->sender.self.bytes, RECIPIENT_SIZE) == 0) {
        orr_group_add_news(self, ORR_GROUP_MESSAGE, name, reader.rest);
    }
    return ORR_OK;
}

static OrrStatus
on_publication(OrrGroup *self, const OrrAddress *from, const OrrMessage *message)
{
    OrrBytes channel = message->publication.channel;
    OrrBytes content = message->publication.message;

    switch (channel.size == 1 ? channel.data[0] : 0) {
    case GROUP_MESSAGE:
        return on_message(self, content);
    case GROUP_RAFT:
        return orr_group_on_raft(self, from, content);
    case GROUP_METADATA_REQUEST:
        orr_group_on_metadata_request(self, from, content);
        break;
    case GROUP_METADATA:
        orr_group_on_metadata(self, from, content);
        break;
    case GROUP_FOUNDING_QUESTION:
        orr_group_on_founding_question(self, from, content);
        break;
    case GROUP_FOUNDING_ANSWER:
        orr_group_on_founding_answer(self, from, &message->sender, content);
        break;
    case GROUP_RIVAL:
        orr_group_on_rival(self, &message->sender, content);
        break;
    default:
        break;
    }
    return ORR_OK;
}

static OrrStatus
on_own_name(OrrGroup *self, const OrrAddress *from, const OrrMessage *message)
{
    if (message->type == ORR_MESSAGE_PUBLISH && message->publication.channel.size == 1 &&
        message->publication.channel.data[0] == GROUP_NAME_CLAIM) {
        orr_group_on_name_claim(self, from, message->publication.message);
        return ORR_REFUSED;
    }
    if (orr_address_compare(from, &self->config.address) == 0) {
        return ORR_REFUSED; /* This member has written to the previous holder of its address. */
    }
    return orr_group_refuse(self, from, "the name of this member; give each member its own");
}

OrrStatus
orr_group_on_received(OrrGroup *self, const OrrEvent *event)
{
    const OrrAddress *from = &event->received.from;
    OrrMessage message;

    if (orr_bus_decode(event->received.frame, &message) != ORR_OK) {
        return ORR_MALFORMED;
    }
    if (orr_bus_check_seal(event->received.frame, self->sender.key) != ORR_SEAL_RIGHT) {
        return orr_group_refuse(self, from, "another secret");
    }
    if (!orr_id_equal(&message.cluster, &self->sender.cluster)) {
        return orr_group_refuse(self, from, "another group_name");
    }
    if (orr_id_equal(&message.sender, &self->sender.self)) {
        return on_own_name(self, from, &message);
    }
    if (message.type == ORR_MESSAGE_PUBLISH) {
        return on_publication(self, from, &message);
    }
    if (!self->leaving) {
        orr_group_on_gossip(self, from, &message);
    }
    return ORR_OK;
}

static OrrStatus
send_to_self(OrrGroup *self, OrrBytes message)
{
    uint8_t size[4];

    if (self->loopback->len + message.size > LOOPBACK_MAX) {
        return ORR_FULL;
    }
    orr_store_u32(size, (uint32_t)message.size);
    g_byte_array_append(self->loopback, size, sizeof size);
    g_byte_array_append(self->loopback, message.data, (guint)message.size);
    return ORR_OK;
}

void
orr_group_deliver_loopback(OrrGroup *self)
{
    OrrReader reader = {orr_bytes(self->loopback->data, self->loopback->len), false};

    while (reader.rest.size > 0) {
        size_t size = orr_take_u32(&reader);

        orr_group_add_news(self, ORR_GROUP_MESSAGE, self->name,
                           orr_bytes(orr_take(&reader, size), size));
    }
    g_byte_array_set_size(self->loopback, 0);
}

/* The rest of the message is in `content` already. */
static void
send_content(OrrGroup *self, const OrrGroupMember *to, OrrEffects *out)
{
    OrrId id = orr_group_id_of(to->name);

    memcpy(self->content->data, id.bytes, RECIPIENT_SIZE);
    orr_group_publish(self, &to->address, GROUP_MESSAGE,
                      orr_bytes(self->content->data, self->content->len), out);
}

OrrStatus
orr_group_send(OrrGroup *group, const char *to, OrrBytes message, OrrEffects *out)
{
    const OrrGroupMember *own = orr_group_find(group, group->name);
    const OrrGroupMember *member = to != NULL ? orr_group_find(group, to) : NULL;

    if (message.size > ORR_GROUP_MESSAGE_MAX) {
        return ORR_INVALID;
    }
    if (to != NULL && member == NULL) {
        return ORR_NOT_FOUND;
    }
    if (to != NULL && member == own) {
        return send_to_self(group, message);
    }
    g_byte_array_set_size(group->content,
                          (guint)(RECIPIENT_SIZE + GROUP_NAME_SIZE + message.size));
    OrrWriter writer = {group->content->data, RECIPIENT_SIZE};

    orr_group_put_name(&writer, group->name);
    orr_put_bytes(&writer, message);
    g_byte_array_set_size(group->content, (guint)writer.used);
    if (to != NULL) {
        send_content(group, member, out);
        return ORR_OK;
    }
    for (size_t i = 0; (member = orr_group_member(group, i)) != NULL; i++) {
        if (member != own) {
            send_content(group, member, out);
        }
    }
    return ORR_OK;
}
