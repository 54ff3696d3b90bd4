/* slotmap.h - the owner and version of each of the 16384 slots.
 *
 *     slot   0 ........ 5460 5461 ....... 10922 10923 ...... 16383
 *     owner  [ shard a, v3 ] [ shard b, v1     ] [ shard c, v1   ]
 *                                  6000: migrating to a
 *
 * A claim says that a shard owns some slots at a version. For each slot, the claim with the
 * greatest version wins, so a late claim changes nothing. If two shards have the same version,
 * all nodes prefer the smaller shard id. The state of a slot (MIGRATING, IMPORTING) is local:
 * the digests that nodes compare contain only owners and versions.
 *
 * Source: Redis Cluster specification, "Cluster topology" and "Configuration handling".
 * Departure: each slot has its own version, not each node. Cost: O(1) for each slot. Threads:
 * one at a time.
 */
#ifndef ORRERY_SLOTMAP_H
#define ORRERY_SLOTMAP_H

#include <orrery/bus.h>
#include <orrery/slots.h>

ORR_BEGIN_DECLS

typedef struct OrrSlotMap OrrSlotMap;

typedef enum OrrSlotState {
    ORR_SLOT_STABLE,
    ORR_SLOT_MIGRATING, /* this shard owns the slot and is moving it to `peer` */
    ORR_SLOT_IMPORTING, /* this shard is receiving the slot from `peer` */
} OrrSlotState;

typedef struct OrrSlotView {
    OrrId shard;      /* the owner, or none */
    uint64_t version; /* 0: never claimed */
    OrrSlotState state;
    OrrId peer;
} OrrSlotView;

ORR_API OrrSlotMap *orr_slotmap_new(void);
ORR_API void orr_slotmap_free(OrrSlotMap *map);

/* Shards that have ever owned a slot. Claims of further shards are ignored. */
#define ORR_SLOT_SHARDS_MAX 4096u

/* Applies a claim. Returns the number of slots that changed their owner. If the shard of the
 * claim is none, the slots are given up. `range` must be within 0 to 16383. */
ORR_API uint32_t orr_slotmap_claim(OrrSlotMap *map, const OrrSlotsRecord *claim);
/* The same without a comparison of versions, for a map that copies another one. */
ORR_API uint32_t orr_slotmap_overwrite(OrrSlotMap *map, const OrrSlotsRecord *claim);

ORR_API OrrSlotView orr_slotmap_get(const OrrSlotMap *map, uint16_t slot);
/* Loads the memory that orr_slotmap_get() will read into the cache. */
ORR_API void orr_slotmap_prefetch(const OrrSlotMap *map, uint16_t slot);
/* True if `shard` owns the slot. Faster than orr_slotmap_get(). */
ORR_API bool orr_slotmap_owns(const OrrSlotMap *map, uint16_t slot, const OrrId *shard);
ORR_API void orr_slotmap_set_state(OrrSlotMap *map, uint16_t slot, OrrSlotState state,
                                   const OrrId *peer);

/* Returns the next shard whose number of slots has changed since it was last returned here,
 * and the new number. The shard may be none, for slots without an owner. The order is
 * arbitrary. Returns false if there are no more. */
ORR_API bool orr_slotmap_next_touched(OrrSlotMap *map, OrrId *shard, uint32_t *count);
/* The number of slots that a shard owns, and the number of slots without an owner. O(1). */
ORR_API uint32_t orr_slotmap_count(const OrrSlotMap *map, const OrrId *shard);
ORR_API uint32_t orr_slotmap_uncovered(const OrrSlotMap *map);
/* A hash that changes with the shard's slots and their versions. 0: it never had any. O(1). */
ORR_API uint64_t orr_slotmap_shard_digest(const OrrSlotMap *map, const OrrId *shard);
/* The greatest version of any slot. */
ORR_API uint64_t orr_slotmap_version(const OrrSlotMap *map);

/* Finds the longest range from slot `*cursor` to `last` with one owner and version, or without
 * an owner. Moves the cursor behind it. Slots that were never claimed are skipped. Returns
 * ORR_OK, or ORR_NOT_FOUND at the end. */
ORR_API OrrStatus orr_slotmap_next(const OrrSlotMap *map, uint32_t *cursor, uint16_t last,
                                   OrrSlotsRecord *claim);

/* Extends a range of slots with one owner and version in both directions as far as these are
 * the same. */
ORR_API void orr_slotmap_widen(const OrrSlotMap *map, OrrSlotRange *range);
/* Hashes of all slots and of one bucket. They are equal on two nodes that know the same owners
 * and versions. `bucket` must be below ORR_SLOT_BUCKETS. */
ORR_API uint64_t orr_slotmap_digest(const OrrSlotMap *map);
ORR_API uint64_t orr_slotmap_bucket_digest(const OrrSlotMap *map, uint32_t bucket);
/* The number of slots in the bucket that were ever claimed, at most ORR_SLOTS_PER_BUCKET. */
ORR_API uint32_t orr_slotmap_bucket_claimed(const OrrSlotMap *map, uint32_t bucket);
/* Grows with each change of an owner or version. */
ORR_API uint64_t orr_slotmap_change(const OrrSlotMap *map);
#define ORR_SLOTS_PER_BUCKET (ORR_SLOT_COUNT / ORR_SLOT_BUCKETS)

ORR_END_DECLS

#endif
