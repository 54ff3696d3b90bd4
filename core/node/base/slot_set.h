/* slot_set.h - a set of slots; all zeros is the empty set. */
#ifndef ORR_NODE_SLOT_SET_H
#define ORR_NODE_SLOT_SET_H

#include <orrery/slots.h>

typedef struct OrrSlotSet {
    uint32_t count;
    uint64_t words[ORR_SLOT_COUNT / 64];
} OrrSlotSet;

static inline bool
orr_slot_set_has(const OrrSlotSet *set, uint32_t slot)
{
    return (set->words[slot / 64] >> slot % 64 & 1u) != 0;
}

static inline void
orr_slot_set_put(OrrSlotSet *set, uint32_t slot, bool member)
{
    if (orr_slot_set_has(set, slot) != member) {
        set->words[slot / 64] ^= UINT64_C(1) << slot % 64;
        set->count = member ? set->count + 1 : set->count - 1;
    }
}

#endif
