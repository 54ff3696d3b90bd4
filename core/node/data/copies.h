/* copies.h - the other copies of a shard's data, and the one question whether a write is safe.
 * Answers, WAIT and moves of slots all get the answer from OrrEraKind.holders. */
#ifndef ORR_NODE_COPIES_H
#define ORR_NODE_COPIES_H

#include "node/internal.h"

/* A number that grows with each write of this node. */
static inline uint64_t
orr_copies_position(const OrrNode *node)
{
    return node->era.kind->position(node);
}

/* True if at least the places in `need` have this node's writes up to `position`. */
bool orr_node_is_safe(const OrrNode *node, uint64_t position, OrrHolders need);
/* True if a power cut would not undo the data up to `offset`, or the settings allow that. If
 * not, it starts a sync. */
bool orr_node_is_synced(OrrNode *node, uint64_t offset, OrrEffects *out);
/* The number of other members that have them, for WAIT. */
uint32_t orr_copies_acked(const OrrNode *node, uint64_t position);

/* True if the member is a replica to which this node sends its stream or a full copy. */
bool orr_copies_is_attached(const OrrNode *node, const OrrMember *member);
/* Sets `takes_our_data` of the member, if the message is a request for data. */
void orr_copies_note_request(const OrrNode *node, OrrMember *member, const OrrMessage *message);
/* Sets `has_diverged` of the member from its SYNC_REQUEST, and returns it. Such a request gets
 * no answer. */
bool orr_copies_refuse_diverged(OrrNode *node, OrrMember *member, const OrrMessage *request,
                                OrrEffects *out);

/* The offset up to which this primary knows all its replicas to have its stream. */
uint64_t orr_copies_least_offset(const OrrNode *node);

/* True for another member of this node's shard that is neither a witness nor forgotten. */
bool orr_copies_is_copy(const OrrNode *node, const OrrMember *mate);
/* True for such a member if it is in reach and its disk works. */
bool orr_copies_can_store(const OrrNode *node, const OrrMember *mate);
/* True if all other members of its shard are witnesses or forgotten. */
bool orr_copies_is_last_member(const OrrMember *member);
/* True if this node is the last member, or this step has brought the tombstones of all others.
 * Under raft, a forgotten node gets no more entries, so its table still has these members. A
 * primary that has lost its data does not count either. */
bool orr_copies_are_gone(const OrrNode *node);
/* True for another member that answers, and is not known to lack data of this replica. */
bool orr_copies_has_our_data(const OrrNode *node, const OrrMember *mate);
/* True if this node is a replica, and no other member may have its keys. Only a member that has
 * answered a probe from `since_ns` or later counts as another copy. */
bool orr_copies_may_be_last(const OrrNode *node, OrrTime since_ns);
/* True if the member has answered a probe from `since_ns` or later. Sends that probe. */
bool orr_copies_probe_one(OrrNode *node, OrrMember *member, OrrTime since_ns);
/* This does the same for all other copies, and is true if all have answered. */
bool orr_copies_probe(OrrNode *node, OrrTime since_ns);

bool orr_mates_include(const OrrNode *node, OrrMateSet set, const OrrMember *member);
/* The largest set within `set` that does not include the member. */
OrrMateSet orr_mates_without(const OrrNode *node, OrrMateSet set, const OrrMember *member);

/* The member to which clients are sent for the slots of `shard`, or NULL. It is the primary. If
 * every member takes writes, it is another member while this node cannot reach the primary.
 * `shard` may be NULL. */
OrrMember *orr_copies_contact(const OrrNode *node, const OrrShard *shard);
/* True if this node is a cache, and no member of its shard has said otherwise. Moves then wait
 * for no replica, because a successor drops the keys of open slots. */
bool orr_mates_are_caches(const OrrNode *node);
/* True if no majority can elect this forgotten member. */
bool orr_mates_is_banned(const OrrNode *node, const OrrMember *member);
/* True if voters may still elect a former mate whose tombstone this node has purged, or has
 * lost in a restart. That mate counts as one of ORR_MATES_ELECTABLE that has nothing. */
bool orr_mates_may_be_unknown(const OrrNode *node);

#endif
