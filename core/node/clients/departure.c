/* departure.c - members of an async shard do not all leave it at once.
 *
 * A member first marks itself as leaving, and then asks the others whether they stay. So of two
 * that leave at once, at least one hears of the other. A replica gives way to its primary,
 * whose clients are paused: it withdraws its mark, and asks anew. Under lww the heartbeats
 * carry the same mark.
 *
 * The question is a QUIESCE with the flag ORR_QUIESCE_ASKS_MATE. `version` is the time of the
 * asker's mark. */
#include "node/clients/departure.h"

#include "membership/tell.h"
#include "node/base/proposals.h"
#include "node/data/copies.h"

/* A mark does not follow its node into another shard. */
static bool
is_marked(const OrrNode *node)
{
    const OrrDeparture *self = &node->leaving.departure;

    return node->now.mono_ns < self->until &&
           orr_id_equal(&self->shard, &orr_node_self(node)->shard->id);
}

static void
mark(OrrNode *node)
{
    OrrDeparture *self = &node->leaving.departure;

    if (!is_marked(node)) {
        *self = (OrrDeparture){.shard = orr_node_self(node)->shard->id,
                               .since = MAX(node->now.mono_ns, self->since + 1)};
    }
    self->until = node->now.mono_ns + orr_client_park_ns(node);
}

bool
orr_departure_includes(const OrrNode *node, const OrrMember *mate)
{
    return mate->probe.leaves_for == node->leaving.departure.since;
}

OrrSharing
orr_departure_ask(OrrNode *node, const OrrMember *mate)
{
    const OrrDeparture *self = &node->leaving.departure;
    OrrMessage question = {.type = ORR_MESSAGE_QUIESCE, .move.flags = ORR_QUIESCE_ASKS_MATE};

    mark(node);
    if (!orr_member_announced(mate, ORR_CAN_QUIESCE) || mate->probe.stays_for == self->since) {
        return ORR_SHARING_DONE;
    }
    question.move.version = (uint64_t)self->since;
    orr_tell_member(&node->sender, node->out, mate, &question);
    return orr_departure_includes(node, mate) ? ORR_SHARING_IMPOSSIBLE : ORR_SHARING_UNDER_WAY;
}

OrrQuiescence
orr_departure_of_replica(OrrNode *node)
{
    OrrQuiescence result = ORR_QUIESCE_DONE;

    if (orr_node_may_lose_data(node)) {
        return result;
    }
    mark(node);
    for (const OrrMember *mate = orr_node_self(node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        if (orr_keyspace_count(node->keyspace) > 0 && orr_copies_has_our_data(node, mate)) {
            OrrSharing answer = orr_departure_ask(node, mate);

            if (answer == ORR_SHARING_DONE) {
                result = ORR_QUIESCE_DONE;
                break;
            }
            result = answer == ORR_SHARING_IMPOSSIBLE || result == ORR_QUIESCE_LAST_COPY
                         ? ORR_QUIESCE_LAST_COPY
                         : ORR_QUIESCE_UNDER_WAY;
        }
    }
    node->leaving.departure.is_final |= result == ORR_QUIESCE_DONE;
    return result;
}

/* A node whose new log lacks its snapshot would lose its data in a crash. */
static bool
stays_for(OrrNode *node, const OrrMember *peer)
{
    OrrDeparture *self = &node->leaving.departure;

    if (peer->shard != orr_node_self(node)->shard || node->role.forgotten ||
        orr_node_lacks_log(node) || orr_map_is_undecided(node, ORR_MAP_REPLICATE) ||
        node->now.mono_ns < node->leaving.quiesced_until) {
        return false;
    }
    if (orr_member_is_primary(peer) && !self->is_final) {
        self->until = 0;
    }
    return !is_marked(node);
}

/* The primary would still count on the answer while the snapshot of that copy is missing. So
 * the replica leaves the question open, and the primary repeats it. */
static bool
may_get_full_copy(const OrrNode *node, const OrrMember *peer)
{
    OrrReplicationView view;

    orr_replication_view(node->replication, &view);
    return orr_member_is_primary(peer) && !orr_node_may_lose_data(node) &&
           !(is_marked(node) && node->leaving.departure.is_final) && !view.link_up;
}

void
orr_departure_on_message(OrrNode *node, OrrMember *peer, const OrrMessage *message)
{
    OrrMessage answer = {.type = ORR_MESSAGE_QUIESCED, .move = message->move};

    if (message->type == ORR_MESSAGE_QUIESCE) {
        if (may_get_full_copy(node, peer)) {
            return;
        }
        answer.move.verdict = stays_for(node, peer) ? ORR_QUIESCE_DONE : ORR_QUIESCE_LAST_COPY;
        orr_tell_member(&node->sender, node->out, peer, &answer);
    } else if (message->move.verdict == ORR_QUIESCE_DONE) {
        peer->probe.stays_for = (OrrTime)message->move.version;
    } else {
        peer->probe.leaves_for = (OrrTime)message->move.version;
    }
}
