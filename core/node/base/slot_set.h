/* slot_set.h - a set of slots; all zeros is the empty set. */
#ifndef ORR_NODE_SLOT_SET_H
#define ORR_NODE_SLOT_SET_H

#include <orrery/settings.h>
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

/* The bits of a word that stand for slots of the range, which must touch the word. */
static inline uint64_t
orr_slot_set_mask(uint32_t word, OrrSlotRange range)
{
    return (word == range.first / 64u ? UINT64_MAX << range.first % 64 : UINT64_MAX) &
           (word == range.last / 64u ? UINT64_MAX >> (63 - range.last % 64) : UINT64_MAX);
}

static inline void
orr_slot_set_add_range(OrrSlotSet *set, OrrSlotRange range)
{
    for (uint32_t word = range.first / 64u; word <= range.last / 64u; word++) {
        uint64_t added = orr_slot_set_mask(word, range) & ~set->words[word];

        set->words[word] |= added;
        set->count += added != 0 ? (uint32_t)__builtin_popcountll(added) : 0;
    }
}

static inline bool
orr_slot_set_overlaps(const OrrSlotSet *set, OrrSlotRange range)
{
    for (uint32_t word = range.first / 64u; word <= range.last / 64u; word++) {
        if ((set->words[word] & orr_slot_set_mask(word, range)) != 0) {
            return true;
        }
    }
    return false;
}

#endif
