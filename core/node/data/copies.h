/* copies.h - the other copies of a shard's data, whichever replication it runs: replicas of
 * this primary, or with lww the other members. For WAIT, INFO, redirections and hand-overs. */
#ifndef ORR_NODE_COPIES_H
#define ORR_NODE_COPIES_H

#include "node/internal.h"

/* A number that grows with each write of this node. */
uint64_t orr_copies_position(const OrrNode *node);
/* The number of copies that have this node's writes up to `position`. */
uint32_t orr_copies_acked(const OrrNode *node, uint64_t position);
/* Sends all writes, and asks for acknowledgements now. */
void orr_copies_ask_acks(OrrNode *node, OrrEffects *out);
/* The number of copies that were heard within the node timeout. */
uint32_t orr_copies_good(const OrrNode *node);
/* As orr_replication_replica() and orr_replication_view(). */
OrrStatus orr_copies_get(const OrrNode *node, size_t index, OrrReplicaView *view);
void orr_copies_view(const OrrNode *node, OrrReplicationView *view);
/* The member to which clients are sent for the slots of `shard`, or NULL. It is the primary;
 * with lww it is another member while this node cannot reach the primary. `shard` may be NULL.
 */
OrrMember *orr_copies_contact(const OrrNode *node, const OrrShard *shard);

#endif
