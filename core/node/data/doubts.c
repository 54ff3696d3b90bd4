#include "node/data/doubts.h"

#include "node/internal.h"

#define OF_DATA (ORR_DOUBT_SHORT_LOG | ORR_DOUBT_PARTIAL_COPY)

void
orr_doubts_restore(OrrNode *node, uint8_t doubts)
{
    node->emptied.doubts |= doubts;
    node->context.may_lack_grants = (node->emptied.doubts & ORR_DOUBT_LOST_GRANTS) != 0;
    node->emptied.has_short_log |= (doubts & ORR_DOUBT_SHORT_LOG) != 0;
    node->emptied.is_catching_up |= (doubts & ORR_DOUBT_PARTIAL_COPY) != 0;
    if ((doubts & ORR_DOUBT_DUE_SEARCH) != 0) {
        node->role.unknown_moves = ORR_UNKNOWN_MOVES_BY_FAULT;
    }
    if (node->emptied.doubts != doubts) {
        orr_persist_doubts(node->persist, node->emptied.doubts);
    }
}

void
orr_doubts_add(OrrNode *node, OrrDoubt doubt)
{
    node->emptied.doubts |= (uint8_t)doubt;
    orr_persist_doubts(node->persist, node->emptied.doubts);
}

static unsigned
present_doubts(const OrrNode *node, bool serves)
{
    const OrrEmptied *self = &node->emptied;
    unsigned doubts = serves ? 0 : self->doubts & (OF_DATA | ORR_DOUBT_NOT_SERVED);

    if (!node->era.kind->streams || orr_node_may_lose_data(node)) {
        return node->context.in_sync_ns >= 0 ? doubts & ORR_DOUBT_NOT_SERVED : doubts;
    }
    if (node->context.in_sync_ns >= 0) {
        doubts &= ORR_DOUBT_NOT_SERVED;
    } else if (self->is_catching_up && !self->has_backup && node->context.offset > 0) {
        doubts |= ORR_DOUBT_PARTIAL_COPY;
    }
    return node->role.unknown_moves == ORR_UNKNOWN_MOVES_BY_FAULT
               ? doubts | ORR_DOUBT_DUE_SEARCH
               : doubts;
}

void
orr_doubts_update(OrrNode *node, bool serves, OrrEffects *out)
{
    unsigned doubts = present_doubts(node, serves);

    if (node->now.mono_ns - node->context.boot_ns < node->context.lease_length.longest_ns) {
        doubts |= node->emptied.doubts & ORR_DOUBT_LOST_GRANTS;
    }
    if (doubts == node->emptied.doubts) {
        return;
    }
    /* The data that end a doubt go to the disk first. */
    if (!serves && (node->emptied.doubts & ~doubts & OF_DATA) != 0) {
        orr_node_flush_data(node, out);
        (void)orr_node_sync_data(node, out);
    }
    node->emptied.doubts = (uint8_t)doubts;
    orr_persist_doubts(node->persist, node->emptied.doubts);
    (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
}
