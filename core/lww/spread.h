/* spread.h - the slots in which a key has items, with `hash-slot-by: field`. Private to lww/.
 *
 * The index knows only a short hash of each key, so it may name too many slots, but never too
 * few. Memory: 8 bytes for each slot of a key other than its own.
 */
#ifndef ORR_LWW_SPREAD_H
#define ORR_LWW_SPREAD_H

#include "lww/member.h"

/* Call it when the store gains an item (1), or loses one (-1). */
void orr_lww_spread_count(OrrLww *self, const OrrLwwName *name, int change);
/* The first slot from `from` on that may have items of the key, or ORR_SLOT_COUNT. */
uint32_t orr_lww_spread_next(const OrrLww *self, OrrBytes key, uint32_t from);
void orr_lww_spread_clear(OrrLww *self);

#endif
