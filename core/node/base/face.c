/* face.c - where and by what name others find this node, and have clients find it. */
#include "membership/members.h"
#include "node/internal.h"

#include "wire/contact.h"

#define TOLD_MAX 64u /* members at once; the others hear of it in their turn */

OrrAddress
orr_node_announced(const OrrNode *node)
{
    const OrrSettings *settings = &node->config.settings;
    bool secure_only = node->config.tls_port == node->config.address.port;
    uint32_t port = secure_only ? settings->announce_tls_port : settings->announce_port;
    OrrAddress address = node->config.address;

    if (port != 0) {
        address.port = (uint16_t)port;
    }
    return address;
}

void
orr_node_set_face(OrrNode *node)
{
    const OrrSettings *settings = &node->config.settings;
    uint16_t tls_port = node->config.tls_port;

    if (tls_port != 0 && settings->announce_tls_port != 0) {
        tls_port = (uint16_t)settings->announce_tls_port;
    }
    orr_members_set_face(orr_node_self(node), orr_bytes_of_string(settings->hostname), tls_port,
                         !settings->failover);
    orr_members_set_contact(orr_node_self(node), orr_contact_is_empty(&settings->contact)
                                                     ? NULL
                                                     : &settings->contact);
}

void
orr_node_note_contact(OrrMember *peer, OrrBytes encoded)
{
    OrrContact contact;
    bool has_one = encoded.size > 0 && orr_contact_decode(encoded, &contact);

    orr_members_set_contact(peer, has_one ? &contact : NULL);
}

static void
follow_ports(OrrNodeConfig *config)
{
    const OrrSettings *settings = &config->settings;

    if (settings->moved_port != 0) {
        config->address.port = settings->moved_port;
        config->tls_port = settings->moved_tls_port;
        config->address.bus_port = settings->moved_bus_port;
    }
}

/* An operator has changed how long leases are, or where clients go: nobody should wait for the
 * next probe to hear of it. */
void
orr_node_show_face(OrrNode *node, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;
    OrrMember *self = orr_node_self(node);
    OrrAddress address;
    size_t told = 0;

    follow_ports(&node->config);
    address = orr_node_announced(node);
    orr_node_set_face(node);
    if (address.port != self->address.port || address.bus_port != self->address.bus_port) {
        OrrFact fact;

        orr_members_renew_self(node->context.members, self->incarnation + 1, &address);
        orr_node_set_incarnation(node, self->incarnation, out);
        fact = orr_member_fact(self, node->now.mono_ns);
        orr_gossip_shout(node->context.gossip, &fact, 1, out);
    }
    for (size_t i = 0; i < members->count && told < TOLD_MAX; i++) {
        OrrMember *member = members->list[i];

        if (member != self && member->state == ORR_MEMBER_ALIVE) {
            orr_detector_probe(node->detector, node->now.mono_ns, member, out);
            told++;
        }
    }
}
