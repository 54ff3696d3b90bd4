/* transit.h - the one table that tells the lower layers whether a key or a slot is moving.
 * The moves (moves/) fill it in. */
#ifndef ORR_NODE_TRANSIT_H
#define ORR_NODE_TRANSIT_H

#include "node/base/slot_set.h"

#include <orrery/node.h>

#define ORR_OPENING_GROUPS 251u /* A prime, so that slots in even steps spread over all. */

/* What a move of keys, one by one, does with a slot. */
enum {
    ORR_TRANSIT_LEAVES = 1u << 0,
    ORR_TRANSIT_ARRIVES = 1u << 1,
    ORR_TRANSIT_CALLED_OFF = 1u << 2, /* keys had arrived, and may be the only copies */
};

typedef struct OrrTransit {
    /* True while the key is on its way to another node or from one, or may be. */
    bool (*has_key)(const OrrNode *node, uint16_t slot, OrrBytes key);
    /* True while this node sends the key. Any delete of it then counts as that of the move. */
    bool (*is_sent)(const OrrNode *node, uint16_t slot, OrrBytes key);
    /* Returns ORR_TRANSIT_... */
    unsigned (*of_slot)(const OrrNode *node, uint16_t slot);
    /* The claim is about to be applied. */
    void (*on_claim)(OrrNode *node, const OrrSlotsRecord *claim, OrrEffects *out);
    /* The node forgets the moves of the shard that it is about to leave. */
    void (*leave_shard)(OrrNode *node, OrrEffects *out);
    /* The keys of these slots of other shards stay until an operator decides about them. */
    void (*keep_strays)(OrrNode *node, const OrrSlotSet *slots, OrrEffects *out);
    /* True if a move of ranges with that shard decides what becomes of the slot and its keys. A
     * claim of that shard then neither deletes the keys nor is contested. `shard` NULL: with
     * any shard. The function is NULL while no range moves. */
    bool (*holds)(const OrrNode *node, uint16_t slot, const OrrId *shard);
    struct OrrRanges *ranges; /* NULL until the node takes part in a move of ranges */
    uint32_t changes;         /* This grows when a slot is opened or closed. */
    /* These count how often a slot was opened. The index is the slot modulo their number. */
    uint32_t openings[ORR_OPENING_GROUPS];
} OrrTransit;

#endif
