#include "node/data/doubts.h"

#include "node/data/copies.h"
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

bool
orr_doubts_stand(OrrNode *node)
{
    if (orr_node_is_primary(node) || (node->emptied.doubts & ORR_DOUBT_NOT_SERVED) == 0) {
        return false;
    }
    node->emptied.doubts &= (uint8_t)~ORR_DOUBT_NOT_SERVED;
    orr_persist_doubts(node->persist, node->emptied.doubts);
    return true;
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

/* A doubt about the data ends only when the disk has the data that refute it. */
static bool
has_synced_whole_copy(OrrNode *node, OrrEffects *out)
{
    OrrEmptied *self = &node->emptied;
    uint64_t offset = orr_copies_position(node);

    self->whole_at = self->whole_at != 0 ? MIN(self->whole_at, offset) : offset;
    return !node->era.kind->streams ||
           (!node->data.disk_failed && orr_node_is_synced(node, self->whole_at, out));
}

void
orr_doubts_update(OrrNode *node, bool serves, OrrEffects *out)
{
    unsigned doubts = present_doubts(node, serves);

    if (node->now.mono_ns - node->context.boot_ns < node->context.lease_length.longest_ns) {
        doubts |= node->emptied.doubts & ORR_DOUBT_LOST_GRANTS;
    }
    if (serves || (node->emptied.doubts & ~doubts & OF_DATA) == 0) {
        node->emptied.whole_at = 0;
    } else if (!has_synced_whole_copy(node, out)) {
        doubts |= node->emptied.doubts & OF_DATA;
    }
    if (doubts == node->emptied.doubts) {
        return;
    }
    node->emptied.doubts = (uint8_t)doubts;
    orr_persist_doubts(node->persist, node->emptied.doubts);
    (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
}
