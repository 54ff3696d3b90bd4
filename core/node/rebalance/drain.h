/* drain.h - an owner of a cache that is slow gives its slots to others for a while */
#ifndef ORR_NODE_DRAIN_H
#define ORR_NODE_DRAIN_H

#include <orrery/members.h>
#include <orrery/node.h>
#include <orrery/slotmap.h>

#define ORR_DRAINED_RANGES_MAX 1024u

struct OrrMapChange;

typedef struct OrrDrain {
    bool returning; /* it asks for what it gave away, and may have some of it */
    size_t count;
    OrrSlotRange ranges[ORR_DRAINED_RANGES_MAX];
} OrrDrain;

/* The node will ask for these slots of a cache, which others serve meanwhile. */
void orr_drain_want_back(OrrNode *node, OrrSlotRange range);

void orr_node_drain_time(OrrNode *node, OrrEffects *out);
/* For OrrMapWorkers: this node may ask for its slots. */
void orr_drain_on_opened(OrrNode *node, const struct OrrMapChange *change, OrrEffects *out);
/* A MOVE_TAKE with ORR_TAKE_DRAINED has come. */
void orr_node_give_back(OrrNode *node, const OrrMember *peer, const OrrMove *move,
                        OrrEffects *out);
/* A living, quick primary with slots: it takes more of them. */
bool orr_node_takes_slots(const OrrMember *member);
/* Gives all slots of a shard to those who take them, so that in the end all have as many as can
 * be. False: nobody does. */
bool orr_node_share_out(OrrNode *node, const OrrShard *from, OrrEffects *out);
/* Restores from disk the list of slots that other nodes serve for a while. */
void orr_node_restore_drained(OrrNode *node, OrrBytes facts);

#endif
