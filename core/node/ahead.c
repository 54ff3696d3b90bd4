/* ahead.c - fetches into the cache what the node's next step will read: see membership/ahead.c.
 */
#include "base/fetch.h"
#include "node/internal.h"

void
orr_node_expect(const OrrNode *node, OrrBytes frame, unsigned stage)
{
    OrrId sender;

    if (stage == 0) {
        orr_fetch(node, 128);
        orr_fetch(&node->config.settings.planted, 1);
        orr_fetch(&node->life,
                  offsetof(OrrNode, frames.unsealed_peers) - offsetof(OrrNode, life));
        return;
    }
    if (node->life != ORR_LIFE_UP ||
        (frame.size > 0 && orr_bus_sender(frame, &sender) != ORR_OK)) {
        return;
    }
    if (stage == 1) {
        orr_fetch(node->context.members, offsetof(OrrMembers, buckets));
        orr_fetch(node->context.slotmap, 64);
        orr_fetch(node->context.gossip, 64);
        orr_fetch(node->detector, 128);
        orr_fetch(node->election, 192);
        orr_fetch(node->moves, 192);
    } else if (frame.size == 0) {
        orr_detector_expect(node->detector, stage - 2);
    } else {
        orr_members_expect(node->context.members, &sender, stage - 2);
    }
}
