/* apply.h - applies decided changes to the cluster map. Only the kind of coordination calls it:
 * base/coordinator.h. */
#ifndef ORR_NODE_APPLY_H
#define ORR_NODE_APPLY_H

#include "node/base/map_change.h"

typedef void OrrMapWork(OrrNode *node, const OrrMapChange *change, OrrEffects *out);

/* Higher layers keep the open moves, the plan and the era. apply.c changes them through this
 * table, node->map_workers, which parts.c fills. */
typedef struct OrrMapWorkers {
    OrrMapWork *open[ORR_MOVE_WAYS];
    OrrMapWork *abort[ORR_MOVE_WAYS]; /* or NULL */
    OrrMapWork *plan;
    OrrMapWork *era;
} OrrMapWorkers;

/* Changes the map, and does what must follow at this node under any kind: it deletes the keys
 * of lost slots, for example. It neither judges the change nor tells other nodes.
 *
 * ORR_MERGE_KNOWN    the map had this, or something newer; nothing changed
 * ORR_MERGE_CHANGED  the map has changed
 *
 * Changes of members and primaries may have the other verdicts of members.h.
 */
OrrMerge orr_map_apply(OrrNode *node, const OrrMapChange *change, OrrEffects *out);
/* Brings the shards' numbers of slots, and so the voters, up to date with the slot map. */
void orr_node_recount_slots(OrrNode *node);

#endif
