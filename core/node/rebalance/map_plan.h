/* map_plan.h - a plan by number of slots, for the slot map that a node has. */
#ifndef ORR_NODE_MAP_PLAN_H
#define ORR_NODE_MAP_PLAN_H

#include <orrery/plan.h>
#include <orrery/slotmap.h>

#include <glib.h>

G_DEFINE_AUTOPTR_CLEANUP_FUNC(OrrPlan, orr_plan_free)

/* `shards` has OrrPlanShard, ordered by id. Slots of other shards or of none count in equal
 * parts for the shards that take slots; if there are such slots, only the moves from draining
 * shards are valid. NULL: no shard takes slots. */
OrrPlan *orr_map_plan(const OrrSlotMap *map, const GArray *shards, uint32_t threshold_ppm);
/* The entry of a shard in such a list, or NULL. */
OrrPlanShard *orr_map_plan_find(const GArray *shards, const OrrId *id);

#endif
