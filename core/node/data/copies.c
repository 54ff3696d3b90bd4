#include "node/data/copies.h"

#include "node/lww/lww_node.h"

uint64_t
orr_copies_position(const OrrNode *node)
{
    return node->lww.machine != NULL ? orr_lww_position(node->lww.machine)
                                     : orr_replication_offset(node->replication);
}

static bool
is_connected(const OrrNode *node, const OrrLwwPeerView *peer)
{
    /* members send something once a second, which a short timeout would miss */
    OrrTime patience_ns = MAX(node->config.settings.node_timeout_ns, 2 * ORR_NS_PER_S);

    return peer->heard_ns != ORR_NEVER && node->now.mono_ns - peer->heard_ns <= patience_ns;
}

uint32_t
orr_copies_acked(const OrrNode *node, uint64_t position)
{
    OrrLwwPeerView peer;
    uint32_t count = 0;

    if (node->lww.inside != NULL) { /* the position may be from before a change of the shard */
        position = MIN(position, orr_copies_position(node));
    }
    if (node->lww.machine == NULL) {
        return orr_replication_acked(node->replication, position);
    }
    for (size_t i = 0; orr_lww_peer(node->lww.machine, i, &peer) == ORR_OK; i++) {
        count += is_connected(node, &peer) && peer.acked >= position;
    }
    return count;
}

void
orr_copies_ask_acks(OrrNode *node, OrrEffects *out)
{
    if (node->lww.machine != NULL) {
        orr_lww_ask_acks(node->lww.machine, orr_node_lww_now(node));
        return;
    }
    orr_replication_flush(node->replication, node->now, out);
    orr_replication_ask_acks(node->replication, node->now, out);
}

uint32_t
orr_copies_good(const OrrNode *node)
{
    return node->lww.machine != NULL
               ? orr_copies_acked(node, 0)
               : orr_replication_good_replicas(node->replication, node->now,
                                               node->config.settings.node_timeout_ns);
}

OrrStatus
orr_copies_get(const OrrNode *node, size_t index, OrrReplicaView *view)
{
    OrrLwwPeerView peer;
    size_t found = 0;

    if (node->lww.machine == NULL) {
        return orr_replication_replica(node->replication, index, view);
    }
    if (!orr_node_is_primary(node)) {
        return ORR_NOT_FOUND;
    }
    for (size_t i = 0; orr_lww_peer(node->lww.machine, i, &peer) == ORR_OK; i++) {
        const OrrMember *member = orr_members_find(node->context.members, &peer.id);

        if (member == NULL || !is_connected(node, &peer)) {
            continue;
        }
        if (found++ == index) {
            *view = (OrrReplicaView){.id = peer.id,
                                     .address = member->address,
                                     .acked_offset = orr_node_lww_offset(node) - !peer.has_all,
                                     .heard_ns = peer.heard_ns,
                                     .copying = peer.away_too_long};
            return ORR_OK;
        }
    }
    return ORR_NOT_FOUND;
}

void
orr_copies_view(const OrrNode *node, OrrReplicationView *view)
{
    bool primary = orr_node_is_primary(node);
    OrrLwwPeerView peer;

    orr_replication_view(node->replication, view);
    if (node->lww.machine == NULL) {
        return;
    }
    view->offset = view->backlog_start = orr_node_lww_offset(node);
    view->loading = node->lww.writes == ORR_LWW_WRITES_NEVER;
    for (size_t i = 0; orr_lww_peer(node->lww.machine, i, &peer) == ORR_OK; i++) {
        if (is_connected(node, &peer)) {
            view->replica_count += primary;
            view->link_up = !primary && !view->loading;
            view->heard_ns = MAX(view->heard_ns, peer.heard_ns);
        }
    }
}

static bool
can_be_reached(const OrrNode *node, const OrrMember *member)
{
    if (member == orr_node_self(node)) {
        return node->lww.writes == ORR_LWW_WRITES_ALWAYS ||
               (node->lww.writes == ORR_LWW_WRITES_AS_PRIMARY && orr_node_is_primary(node));
    }
    return member->state == ORR_MEMBER_ALIVE && member->role != ORR_ROLE_WITNESS &&
           orr_member_answers(member);
}

OrrMember *
orr_copies_contact(const OrrNode *node, const OrrShard *shard)
{
    OrrMember *self = orr_node_self(node);
    OrrMember *primary;

    if (shard == NULL) {
        return NULL;
    }
    primary = orr_members_primary_of(node->context.members, shard);
    /* Of other shards this node assumes that they are set as it is. */
    if (!(shard == self->shard ? node->lww.machine != NULL : orr_node_wants_lww(node)) ||
        (primary != NULL && can_be_reached(node, primary))) {
        return primary;
    }
    if (shard == self->shard && can_be_reached(node, self)) {
        return self;
    }
    for (OrrMember *mate = shard->mates; mate != NULL; mate = mate->next_mate) {
        if (can_be_reached(node, mate)) {
            return mate;
        }
    }
    return primary;
}
