/* A loop over a slot map can skip the slots that have the same owner and version. */
#ifndef ORR_SLOTMAP_RUNS_H
#define ORR_SLOTMAP_RUNS_H

#include <orrery/slotmap.h>

/* All slots from `slot` to the result have one owner and version. The next may have them, too.
 */
uint16_t orr_slotmap_run_last(const OrrSlotMap *map, uint32_t slot);
/* True if every slot has an owner, or has had one. */
bool orr_slotmap_has_all_claims(const OrrSlotMap *map);

#endif
