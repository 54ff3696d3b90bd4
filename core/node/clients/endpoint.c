/* endpoint.c - where a client is told that a member is: by address or by name, and at the port
 * that takes it. */
#include "node/clients/client.h"

/* A node that forwards a command follows redirections by the addresses of nodes. */
static const OrrContact *
contact_for(const OrrNode *node, const OrrClient *client, const OrrMember *member)
{
    static const OrrContact none = {.port = 0};

    return member->contact == NULL || client == node->forward.guest ? &none : member->contact;
}

uint16_t
orr_endpoint_port(const OrrNode *node, const OrrClient *client, const OrrMember *member)
{
    const OrrContact *contact = contact_for(node, client, member);
    uint32_t announced = client->secure ? contact->tls_port : contact->port;

    if (announced != 0) {
        return (uint16_t)announced;
    }
    return client->secure && member->tls_port != 0 ? member->tls_port : member->address.port;
}

static bool
comes_by_ipv6(const OrrClient *client)
{
    OrrAddress v4 = orr_address_v4(0, 0, 0, 0, 0, 0);

    return client->remote.port != 0 && memcmp(client->remote.ip, v4.ip, sizeof v4.ip - 4) != 0;
}

const char *
orr_endpoint_ip(const OrrNode *node, const OrrClient *client, const OrrMember *member, char *ip)
{
    const OrrContact *contact = contact_for(node, client, member);
    const char *announced = comes_by_ipv6(client) ? contact->ipv6 : contact->ipv4;

    if (announced[0] != '\0') {
        return announced;
    }
    orr_address_format_ip(&member->address, ip);
    return ip;
}

const char *
orr_endpoint_host(const OrrNode *node, const OrrClient *client, const OrrMember *member,
                  char *ip)
{
    OrrEndpoint preferred = node->config.settings.preferred_endpoint;

    switch (client == node->forward.guest ? ORR_ENDPOINT_IP
                                          : preferred) { /* a node follows addresses */
    case ORR_ENDPOINT_IP:
        break;
    case ORR_ENDPOINT_HOSTNAME:
        return member->hostname != NULL ? member->hostname : "?";
    case ORR_ENDPOINT_UNKNOWN:
        return NULL;
    }
    return orr_endpoint_ip(node, client, member, ip);
}
