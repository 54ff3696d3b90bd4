/* transit.h - what writes and claims must know of ranges of slots that move between shards.
 *
 * The moves are on a higher floor (moves/ranges/range.h). They set the callbacks here while one
 * of them runs; otherwise the callbacks are NULL. */
#ifndef ORR_NODE_TRANSIT_H
#define ORR_NODE_TRANSIT_H

#include <orrery/node.h>
#include <orrery/record.h>

typedef struct OrrTransit {
    /* The primary is about to apply this record. */
    void (*on_write)(OrrNode *node, const OrrRecord *record);
    /* True if a move with that shard decides what becomes of the slot and its keys. A claim of
     * that shard then neither deletes the keys nor is contested. NULL: with any shard. */
    bool (*holds)(const OrrNode *node, uint16_t slot, const OrrId *shard);
    /* True if more pieces of this large value will come. */
    bool (*brings)(const OrrNode *node, uint64_t number);
    struct OrrRanges *ranges; /* NULL until the node takes part in a move */
} OrrTransit;

#endif
