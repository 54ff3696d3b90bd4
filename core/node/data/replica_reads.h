/* replica_reads.h - the slots whose readers a replica sends to its primary.
 *
 * A replica gets its slot map and its data by different ways. After a move one of them may be
 * ahead, and the replica would answer from a part of the slot, or from none of it. */
#ifndef ORR_NODE_REPLICA_READS_H
#define ORR_NODE_REPLICA_READS_H

#include "node/base/slot_set.h"

#include <orrery/node.h>
#include <orrery/record.h>

typedef struct OrrReplicaReads {
    OrrSlotSet doubted;
    OrrTime until_ns; /* The doubt ends when the replica is in sync at or after this time. */
} OrrReplicaReads;

/* The replica is about to hear that its shard has got this slot. */
void orr_replica_reads_on_gain(OrrNode *node, uint16_t slot);
/* The replica is about to apply this record of its primary. */
void orr_replica_reads_on_record(OrrNode *node, const OrrRecord *record);
bool orr_replica_reads_doubts(const OrrNode *node, uint16_t slot);

#endif
