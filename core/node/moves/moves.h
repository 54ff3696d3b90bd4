/* moves.h - what the rest of a node asks of slots and keys on the move; move.h has the inside
 */
#ifndef ORR_NODE_MOVES_MOVES_H
#define ORR_NODE_MOVES_MOVES_H

#include <orrery/bus.h>
#include <orrery/members.h>
#include <orrery/node.h>

typedef struct OrrMoves OrrMoves; /* move.h */
struct OrrMapChange;

void orr_node_moves_begin(OrrNode *node);
void orr_node_moves_free(OrrNode *node);
/* True while something is on its way, or is to be told to others. */
bool orr_node_moves_wait(const OrrNode *node);
/* For OrrMapWorkers: a move of keys is opened or closed. */
void orr_open_on_opened(OrrNode *node, const struct OrrMapChange *change, OrrEffects *out);
void orr_open_on_aborted(OrrNode *node, const struct OrrMapChange *change, OrrEffects *out);
/* CALL: news of a MIGRATE to another server; moves/outside/away.h. */
void orr_node_on_call(OrrNode *node, const OrrEvent *event, OrrEffects *out);
/* The table that this node kept on disk. */
void orr_node_restore_moves(OrrNode *node, OrrBytes table);
void orr_node_on_move(OrrNode *node, OrrMember *peer, const OrrMessage *message,
                      OrrEffects *out);
void orr_node_moves_link(OrrNode *node, const OrrAddress *peer, OrrLinkState state,
                         OrrEffects *out);
void orr_node_moves_settle(OrrNode *node, OrrEffects *out);
OrrTime orr_node_moves_deadline(const OrrNode *node);
/* The table of open slots, and whatever else was written and not synced, goes to disk. */
void orr_node_moves_sync(OrrNode *node, OrrEffects *out);
/* All keys of this node are about to be deleted: of those on their way no half is to be left.
 */
void orr_node_moves_flush(OrrNode *node, OrrEffects *out);
/* A client deletes all keys of these slots, so a dead target must not return any. */
void orr_node_flushes_slots(OrrNode *node, OrrSlotRange range, OrrEffects *out);
/* False: that flush must wait until the disk and the replicas know of it. It runs before
 * `until_ns`, or never. */
bool orr_node_prepare_flush(OrrNode *node, OrrSlotRange range, OrrTime until_ns);
/* Nothing is on the move any more: the node leaves its cluster. */
void orr_node_moves_reset(OrrNode *node, OrrEffects *out);
/* The slot has been given or taken: it is not on the move any more. */
void orr_node_slot_changed_hands(OrrNode *node, uint16_t slot, OrrEffects *out);
/* A move leaves behind the keys that have expired at this time. While the node deletes no
 * expired keys, they travel with their deadlines. */
int64_t orr_move_lookup_ms(const OrrNode *node);
/* False: none of those below can be true of anything. */
bool orr_node_moves_keys(const OrrNode *node);
/* True if this node has keys of an import that was called off. The source may ask for them. */
bool orr_node_keeps_called_off(const OrrNode *node);
/* True if an earlier release has left keys of another shard's slot here. */
bool orr_node_has_left_over(const OrrNode *node, uint16_t slot);
/* True while writers must not be sent to the slot's target: a replica that could be elected may
 * not know that the slot is open, or may still have their key. It would not look for their
 * writes there. */
bool orr_node_holds_redirects(const OrrNode *node, uint16_t slot);
/* True while the object is on its way to another node: it may be read, not written. */
bool orr_node_is_frozen(const OrrNode *node, uint16_t slot, OrrBytes key);
/* True if a command must wait because of a copy of this key that a target has yet to throw away
 * (move_dead.c). For a key that is `missing`, the client would be sent to that copy, or to a
 * target that is returning its keys. */
bool orr_node_has_void_copy(const OrrNode *node, uint16_t slot, OrrBytes key, bool missing);
/* A client is about to write the key, of which a dead target may have a copy (move_back.c).
 * False: the node cannot list one more key, and the write must wait. */
bool orr_node_lists_write(OrrNode *node, uint16_t slot, OrrBytes key);
/* A command may delete a key of the slot. It must wait while the result is false. */
bool orr_node_prepare_deletion(OrrNode *node, uint16_t slot);
/* A client deletes the key. Another shard may have it although this node does not. */
void orr_node_note_deletion(OrrNode *node, uint16_t slot, OrrBytes key);
/* True if this node has lately sent the key back to the slot's owner. An ASK for it may be from
 * before that. */
bool orr_node_has_returned(const OrrNode *node, uint16_t slot, OrrBytes key);
/* True while the object has come, but still is the source's to serve. */
bool orr_node_is_staged(const OrrNode *node, uint16_t slot, OrrBytes key);
/* True while a slot on the move may hold keys that the other end has, too. */
bool orr_node_is_unchecked(const OrrNode *node, uint16_t slot);
/* True while the slot is this shard's by the slot map, and a majority of the voters may not
 * know it: nobody serves it. */
bool orr_node_awaits_accord(const OrrNode *node, uint16_t slot);
/* With `hash-slot-by: field`: the last time at which a part of this key, or of one with a
 * similar hash, has come or left in a move key by key; or 0. */
OrrTime orr_node_key_moved_at(const OrrNode *node, OrrBytes key);
/* True while keys move from here to a shard that owns no slots. With `or_abandoned`, it is
 * also true while such a shard is dead and may still return keys. */
bool orr_node_fills_new_shard(const OrrNode *node, bool or_abandoned);
/* The first slot from `from` on that moves key by key, or ORR_SLOT_COUNT. */
uint32_t orr_node_next_open_slot(const OrrNode *node, uint16_t from);
/* Makes this shard the owner of a slot. ORR_OK: it is. ORR_AGAIN: others are being asked, and
 * orr_open_wait() brings the result. ORR_REFUSED: the cluster refused. */
OrrStatus orr_node_take_slot(OrrNode *node, uint16_t slot, OrrEffects *out);

#endif
