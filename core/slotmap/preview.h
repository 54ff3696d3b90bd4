/* preview.h - a slot map as it would be after some claims. Private. */
#ifndef ORR_SLOTMAP_PREVIEW_H
#define ORR_SLOTMAP_PREVIEW_H

#include <orrery/slotmap.h>

/* A copy of the owners and versions of `map`, with the claims applied. The caller frees it. */
OrrSlotMap *orr_slotmap_preview(const OrrSlotMap *map, const OrrSlotsRecord *claims,
                                size_t count);

#endif
