/* relay.c - a member passes messages on between two voters that do not reach each other.
 *
 *     voter --RELAY--> member --RELAY--> voter
 *
 * A replica that reaches a majority of the voters can get a lease, but it needs a leader for
 * its bid. If no voter reaches a majority, they elect one in this way. Raft does not care how
 * its messages travel. A leader with direct links judges failures better, so a voter begins to
 * use relays only when it has missed a leader for a while. Its peers then use them, too. */
#include "node/raft/kind.h"

#define RELAYS_MAX 3u /* that a voter tries at once */
#define WAIT_SHARE 2  /* of the node timeout: for a direct leader, and for the next message */

static OrrTime
wait_ns(const OrrNode *node)
{
    return node->config.settings.node_timeout_ns / WAIT_SHARE;
}

/* A leader that a bid reaches only through a relay may not have heard that the primary failed.
 */
static void
pass_on(OrrNode *node, const OrrMember *to, const OrrMove *wrapped, OrrEffects *out)
{
    const size_t ids = 2 * (size_t)ORR_ID_SIZE;
    const OrrMembers *members = node->context.members;
    OrrMapEntry entry;

    if (to != NULL && wrapped->slot == ORR_CONSENSUS_PROPOSAL &&
        orr_map_entry_decode(orr_bytes(wrapped->body.data + ids, wrapped->body.size - ids),
                             &entry) &&
        entry.type == ORR_MAP_ENTRY_PRIMARY) {
        const OrrMember *bidder = orr_members_find(members, &entry.proposer);
        const OrrMember *primary =
            bidder != NULL ? orr_members_primary_of(members, bidder->shard) : NULL;

        if (primary != NULL && primary->state == ORR_MEMBER_FAILED) {
            OrrFact fact = orr_member_fact(primary, node->now.mono_ns);

            orr_gossip_send(node->context.gossip, &to->address, &fact, 1, out);
        }
    }
    orr_consensus_send(node, to, ORR_CONSENSUS_RELAY, *wrapped, out);
}

static void
send_through_any(OrrNode *node, const OrrMove *wrapped, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;
    size_t *cursor = &node->consensus->log.relay_cursor;

    for (size_t seen = 0, sent = 0; seen < members->count && sent < RELAYS_MAX; seen++) {
        const OrrMember *relay = members->list[(*cursor)++ % members->count];

        if (relay != members->self && relay->state == ORR_MEMBER_ALIVE &&
            orr_member_answers(relay)) {
            pass_on(node, relay, wrapped, out);
            sent++;
        }
    }
}

bool
orr_relay_reaches_leader(const OrrNode *node)
{
    const OrrMember *leader =
        orr_members_find(node->context.members, &node->consensus->log.leader);

    return leader != NULL && orr_member_counts(leader) && !orr_member_answers(leader) &&
           node->now.mono_ns < orr_consensus_peer(node, &leader->id)->relay_until;
}

void
orr_relay_send(OrrNode *node, const OrrId *to, OrrConsensusMessage subtype, OrrMove head,
               OrrEffects *out)
{
    const OrrMember *member = orr_members_find(node->context.members, to);
    const OrrRaftLog *log = &node->consensus->log;
    OrrConsensusPeer *peer;
    g_autoptr(GByteArray) body = NULL;

    orr_consensus_send(node, member, subtype, head, out);
    if (member == NULL || !orr_member_counts(member) || orr_member_answers(member) ||
        orr_detector_process_dead(node->detector, member)) {
        return;
    }
    peer = orr_consensus_peer(node, to);
    if (node->now.mono_ns - log->led_at >= wait_ns(node) ||
        (node->now.mono_ns < peer->relay_until && orr_id_equal(to, &log->leader))) {
        peer->relay_until = node->now.mono_ns + wait_ns(node);
    }
    if (node->now.mono_ns >= peer->relay_until) {
        return;
    }
    body = g_byte_array_new();
    g_byte_array_append(body, to->bytes, ORR_ID_SIZE);
    g_byte_array_append(body, node->sender.self.bytes, ORR_ID_SIZE);
    g_byte_array_append(body, head.body.data, (guint)head.body.size);
    head.body = orr_bytes(body->data, body->len);
    head.slot = (uint16_t)subtype;
    send_through_any(node, &head, out);
}

OrrMember *
orr_relay_receive(OrrNode *node, const OrrMember *peer, OrrMove *head, OrrEffects *out)
{
    OrrReader reader = {head->body, false};
    OrrId to = orr_take_id(&reader);
    OrrId from = orr_take_id(&reader);
    OrrMember *sender = orr_members_find(node->context.members, &from);

    if (reader.failed || sender == NULL || !orr_member_counts(sender) ||
        (head->slot != ORR_CONSENSUS_FRAME && head->slot != ORR_CONSENSUS_PROPOSAL)) {
        return NULL;
    }
    if (!orr_id_equal(&to, &node->sender.self)) {
        if (sender == peer) { /* there is no second relay */
            pass_on(node, orr_members_find(node->context.members, &to), head, out);
        }
        return NULL;
    }
    orr_consensus_peer(node, &from)->relay_until = node->now.mono_ns + wait_ns(node);
    head->flags = (uint8_t)head->slot;
    head->body = reader.rest;
    return sender;
}
