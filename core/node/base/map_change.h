/* map_change.h - one change of the cluster map, as plain data.
 *
 * coordinator.h describes its way from the proposer to the map. Pointers in a change are
 * borrowed for the call that gets it. */
#ifndef ORR_NODE_MAP_CHANGE_H
#define ORR_NODE_MAP_CHANGE_H

#include <orrery/members.h>

typedef enum OrrMapChangeType {
    ORR_MAP_SLOTS, /* `claims`: new owners or versions; all take effect, or none */
} OrrMapChangeType;

typedef enum OrrMapOrigin {
    ORR_MAP_PROPOSED, /* a node asked for it, so slots that leave are no loss */
    ORR_MAP_HEARD,    /* a peer tells it: by gossip, or in a message of a move */
    ORR_MAP_STORED,   /* the disk tells it during the boot, so only the map changes */
} OrrMapOrigin;

enum {
    /* The versions of the claims must be above all epochs and versions known so far. */
    ORR_MAP_NEW_EPOCH = 1u << 0,
    /* The previous owner is dead. The versions must also be above those with which it may have
     * given slots away behind a cut. */
    ORR_MAP_INHERITED = 1u << 1,
    /* The old and the new owner have agreed on the claims. */
    ORR_MAP_AGREED = 1u << 2,
};

typedef struct OrrMapChange {
    OrrMapChangeType type;
    OrrMapOrigin origin;
    unsigned flags;

    /* orr_map_propose() sets these three. */
    uint64_t ticket; /* unique in the proposer's process */
    OrrId shard;     /* the proposer's */
    uint64_t epoch;  /* of that shard, as the proposer saw it */

    /* In a proposal, the version of a claim is the least that it may get. orr_map_propose()
     * raises it above the versions that the proposer sees. If one of the slots has reached it
     * by the time of the decision, the proposal is out of date. */
    const OrrSlotsRecord *claims;
    size_t claim_count;
} OrrMapChange;

static inline OrrMapChange
orr_map_slots(const OrrSlotsRecord *claims, size_t count, unsigned flags)
{
    return (OrrMapChange){
        .type = ORR_MAP_SLOTS, .flags = flags, .claims = claims, .claim_count = count};
}

#endif
