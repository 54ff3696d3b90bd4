/* sums.h - the running sums of slots; their fields are private to lww/. */
#ifndef ORR_LWW_SUMS_H
#define ORR_LWW_SUMS_H

#include <orrery/reconcile.h>
#include <orrery/slots.h>

#define HASH_BITS 46u /* of a key within its slot */
#define HASH_END ((uint64_t)ORR_SLOT_COUNT << HASH_BITS)

struct OrrReconcileSums {
    uint64_t secret[2];
    uint64_t sums[ORR_SLOT_COUNT]; /* of a secret function of hash and version, modulo 2^64 */
    uint64_t counts[ORR_SLOT_COUNT];
    uint64_t total;   /* of `sums` */
    uint64_t planted; /* plant.h */
};

/* Hashes numbers with the secret. `purpose` keeps the uses of the secret apart. */
uint64_t orr_sums_mix(const OrrReconcileSums *self, uint64_t purpose,
                      const uint64_t numbers[3]);
/* The value of a key or of a slot in coded symbols: 0 for an empty slot only. */
uint64_t orr_sums_value_of_key(const OrrReconcileSums *self, uint64_t hash, uint64_t version);
uint64_t orr_sums_value_of_slot(const OrrReconcileSums *self, uint16_t slot);

#endif
