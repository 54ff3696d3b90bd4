/* slot_use.h - processor time and bytes of the commands on each slot, for CLUSTER SLOT-STATS.
 * Private to a node.
 *
 * They are counted while the setting `slot-stats` is on. Cheap commands of one pipeline get
 * equal parts of its time, as in meter.h. A command counts for the slot of its keys, and a
 * transaction for that of all its commands. A command without keys, or with keys in several
 * slots, is not counted.
 */
#ifndef ORR_NODE_SLOT_USE_H
#define ORR_NODE_SLOT_USE_H

#include "node/clients/meter.h"

typedef struct OrrSlotUse {
    uint64_t duration_ns;
    uint64_t bytes_in;
    uint64_t bytes_out; /* to clients and replicas */
} OrrSlotUse;

/* Counts the request before the command runs. Returns the counters of its slot, to which the
 * caller adds time and reply; they live as long as the node. NULL: it counts for no slot. */
OrrSlotUse *orr_slot_use_enter(OrrNode *node, const OrrCommandContext *context);
/* Fetches the counters for the node's current pipeline into the cache. */
void orr_slot_use_prefetch(const OrrNode *node);
/* All zero if nothing was counted. */
OrrSlotUse orr_slot_use_get(const OrrNode *node, uint16_t slot);
/* Counts from 0 again. A slot that this node loses does so by itself. */
void orr_slot_use_reset(OrrNode *node);

#endif
