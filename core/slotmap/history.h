/* A slot map remembers the last owner of each free slot. Only that shard keeps its keys: those
 * of an earlier owner may have been deleted since.
 *
 * Messages and files carry the last owner as its ordinary claim, just before the claim that
 * frees the slot. Digests do not contain it. */
#ifndef ORR_SLOTMAP_HISTORY_H
#define ORR_SLOTMAP_HISTORY_H

#include <orrery/slotmap.h>

/* Returns the latest claim of a shard to the slots from `first` on, as far as they have the
 * same history, and at most up to `last`. Its version is 0 if the map knows of no owner. */
OrrSlotsRecord orr_slotmap_last_claim(const OrrSlotMap *map, uint32_t first, uint32_t last);
/* Works like orr_slotmap_next(), but puts the claim of the last owner before one that frees
 * slots. Both have the same range. Returns the number of claims, which is 0 at the end. */
size_t orr_slotmap_next_history(const OrrSlotMap *map, uint32_t *cursor, uint16_t last,
                                OrrSlotsRecord history[2]);

/* True if the map has or lately had this digest, with orr_slotmap_change() at least `since`.
 * While slots move quickly, a distant node never reports the present digest. Claims only
 * advance a map, so a recent one proves that this node knows all that the other knew. */
bool orr_slotmap_had_digest(const OrrSlotMap *map, uint64_t digest, uint64_t since);

#endif
