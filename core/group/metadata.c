/* metadata.c - the names and metadata of members.
 *
 * A record of gossip is too small for them. So they belong to an incarnation, and a member
 * takes a new incarnation when its metadata changes. A member that hears of an incarnation asks
 * a peer for the metadata. An idle group sends nothing for it, whatever its size.
 */
#include "group/machine.h"

#include "membership/members.h"

#define ANSWER_RATE 16384 /* bytes per second, for all answers together */
#define ANSWER_BURST 16   /* frames */
#define FRAME_COST_NS (ORR_CONTROL_FRAME_MAX * ORR_NS_PER_S / ANSWER_RATE)
#define ITEM_HEAD_SIZE 11u /* bytes of an item besides name and metadata */

bool
orr_group_is_current(const GroupPeer *peer, const OrrMember *member)
{
    return peer != NULL && peer->incarnation == member->incarnation;
}

/* Returns true if the metadata was news. */
static bool
take(OrrGroup *self, const OrrId *id, const char *name, uint64_t incarnation, OrrBytes metadata)
{
    GroupPeer *peer = orr_group_peer(self, id);

    if (peer == NULL) {
        peer = g_new0(GroupPeer, 1);
        peer->id = *id;
        g_strlcpy(peer->name, name, sizeof peer->name);
        peer->shown.name = peer->name;
        g_hash_table_insert(self->view.peers, &peer->id, peer);
    } else if (incarnation == peer->incarnation) {
        return false;
    }
    peer->incarnation = incarnation;
    if (!orr_bytes_equal(metadata, peer->shown.metadata)) {
        g_free(peer->metadata);
        peer->metadata = g_memdup2(metadata.data, metadata.size);
        peer->shown.metadata = orr_bytes(peer->metadata, metadata.size);
        peer->changed = true;
    }
    self->view.stale = true;
    return true;
}

OrrStatus
orr_group_set_metadata(OrrGroup *group, OrrBytes metadata)
{
    GByteArray *own = group->metadata.own;

    if (metadata.size > ORR_GROUP_METADATA_MAX) {
        return ORR_INVALID;
    }
    if (!orr_bytes_equal(metadata, orr_bytes(own->data, own->len))) {
        g_byte_array_set_size(own, 0);
        g_byte_array_append(own, metadata.data, (guint)metadata.size);
        group->metadata.own_changed = true;
    }
    return ORR_OK;
}

void
orr_group_show_own_metadata(OrrGroup *self)
{
    const GByteArray *own = self->metadata.own;

    self->metadata.own_changed = false;
    take(self, &self->sender.self, self->name, self->sender.incarnation,
         orr_bytes(own->data, own->len));
}

OrrTime
orr_group_metadata_deadline(const OrrGroup *self)
{
    const GroupMetadata *metadata = &self->metadata;

    return metadata->missing > 0 && !orr_address_is_none(&metadata->source) ? metadata->ask_ns
                                                                            : ORR_NEVER;
}

void
orr_group_ask_for_metadata(OrrGroup *self)
{
    const OrrMembers *members = self->context.members;
    size_t start = orr_rng_below(&self->context.rng, members->count);
    uint8_t bytes[GROUP_CONTENT_MAX];
    OrrWriter writer = {bytes, 0};

    for (size_t i = 0; i < members->count && writer.used + 4 <= sizeof bytes; i++) {
        size_t at = (start + i) % members->count;
        const OrrMember *member = members->list[at];

        if (member->state == ORR_MEMBER_ALIVE &&
            !orr_group_is_current(orr_group_peer(self, &member->id), member)) {
            orr_put_u32(&writer, members->keys[at].prefix);
        }
    }
    if (writer.used > 0) {
        orr_group_publish(self, &self->metadata.source, GROUP_METADATA_REQUEST,
                          orr_bytes(bytes, writer.used), self->out);
    }
    self->metadata.source = (OrrAddress){0};
    self->metadata.ask_ns = self->now.mono_ns + orr_heartbeat_ns(&self->context) / 20;
}

static void
flush(OrrGroup *self, const OrrAddress *to, OrrWriter *writer)
{
    if (writer->used > 0) {
        orr_group_publish(self, to, GROUP_METADATA, orr_bytes(writer->buffer, writer->used),
                          self->out);
        self->metadata.paid_ns +=
            (OrrTime)(writer->used + ORR_BUS_HEADER_SIZE) * ORR_NS_PER_S / ANSWER_RATE;
        writer->used = 0;
    }
}

static void
put_item(OrrGroup *self, const OrrAddress *to, OrrWriter *writer, const OrrMember *member)
{
    const GroupPeer *peer = orr_group_peer(self, &member->id);

    if (!orr_group_is_current(peer, member)) {
        return;
    }
    if (writer->used + ITEM_HEAD_SIZE + strlen(peer->name) + peer->shown.metadata.size >
        GROUP_CONTENT_MAX) {
        flush(self, to, writer);
    }
    orr_group_put_name(writer, peer->name);
    orr_put_u64(writer, peer->incarnation);
    orr_put_u16(writer, (uint16_t)peer->shown.metadata.size);
    orr_put_bytes(writer, peer->shown.metadata);
}

void
orr_group_on_metadata_request(OrrGroup *self, const OrrAddress *from, OrrBytes content)
{
    const OrrMembers *members = self->context.members;
    OrrTime *paid_ns = &self->metadata.paid_ns;
    OrrReader reader = {content, false};
    uint8_t bytes[GROUP_CONTENT_MAX];
    OrrWriter writer = {bytes, 0};

    *paid_ns = MAX(*paid_ns, self->now.mono_ns - ANSWER_BURST * FRAME_COST_NS);
    while (reader.rest.size >= 4 && *paid_ns < self->now.mono_ns) {
        OrrKey key = {.prefix = orr_take_u32(&reader)};

        for (size_t at = orr_key_place(members->keys, members->count, key);
             at < members->count && members->keys[at].prefix == key.prefix; at++) {
            put_item(self, from, &writer, members->list[at]);
        }
    }
    flush(self, from, &writer);
}

void
orr_group_on_metadata(OrrGroup *self, const OrrAddress *from, OrrBytes content)
{
    OrrReader reader = {content, false};

    while (reader.rest.size > 0) {
        char name[GROUP_NAME_SIZE];

        orr_group_take_name(&reader, name);
        uint64_t incarnation = orr_take_u64(&reader);
        size_t size = orr_take_u16(&reader);
        const uint8_t *data = orr_take(&reader, size);

        if (reader.failed || size > ORR_GROUP_METADATA_MAX) {
            return;
        }
        OrrId id = orr_group_id_of(name);
        const OrrMember *member = orr_members_find(self->context.members, &id);

        /* An earlier process may have had a greater incarnation. The member refutes only
         * records, so metadata counts only with its record. */
        if (member != NULL && member != self->context.members->self &&
            incarnation == member->incarnation &&
            take(self, &id, name, incarnation, orr_bytes(data, size))) {
            self->metadata.source = *from; /* it may have more */
        }
    }
}
