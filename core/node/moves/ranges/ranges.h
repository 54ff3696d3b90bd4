/* ranges.h - how any part of a node has ranges of slots moved to another shard.
 *
 *     orr_ranges_start() --> name --> orr_ranges_allow() ... orr_ranges_find(): DONE
 *
 * A move is one attempt: after a failure the caller decides whether to start another. The
 * functions here only note what is wanted; the node acts in this step or, at once, in the next.
 * range.h describes the protocol. */
#ifndef ORR_NODE_MOVES_RANGES_H
#define ORR_NODE_MOVES_RANGES_H

#include "node/base/map_change.h"

#include <orrery/members.h>
#include <orrery/ranges.h>

#include <glib.h>

#define ORR_RANGE_MOVES_MAX 256u /* running at one node; further ones are refused */
#define ORR_RANGE_TOO_MANY "Too many slot migrations at once. Wait until some have ended"
#define ORR_RANGE_UNLIMITED UINT64_MAX

typedef struct OrrRangeOrder {
    const OrrSlotRange *slots; /* in any order; borrowed for the call */
    size_t range_count;
    OrrId shard;  /* the target's shard; not read with `imports` */
    bool imports; /* this node is the target, and asks the owner of the slots to send them */
    bool paced;   /* the copy waits for orr_ranges_allow(), however long; not with `imports` */
} OrrRangeOrder;

typedef struct OrrRangeRefusal {
    OrrRangeFailure failure;
    char message[ORR_RANGE_MESSAGE_SIZE];
} OrrRangeRefusal;

/* True if orr_ranges_start() would accept the order; otherwise `refusal` says why not. */
bool orr_ranges_check(const OrrNode *node, const OrrRangeOrder *order,
                      OrrRangeRefusal *refusal);
/* The same for the slots alone, without `order->shard`. */
bool orr_ranges_check_slots(const OrrNode *node, const OrrRangeOrder *order,
                            OrrRangeRefusal *refusal);
/* Why the replication of this node's shard lets no range move; NULL: it does. */
const char *orr_ranges_obstacle(const OrrNode *node);
/* How many more moves may start. */
size_t orr_ranges_room(const OrrNode *node);
/* Starts a move and sets `name`; or returns false, sets `refusal` and changes nothing. */
bool orr_ranges_start(OrrNode *node, const OrrRangeOrder *order, OrrId *name,
                      OrrRangeRefusal *refusal);
/* From now on the source may copy so many more keys and bytes. This replaces the last
 * allowance, so 0 stops the copy. The source may exceed it by a bucket of about 12 keys; the
 * view says what it has used. Writes of clients, empty slots and the hand-over need none. */
void orr_ranges_allow(OrrNode *node, const OrrId *name, uint64_t keys, uint64_t bytes);
/* Rolls the move back. False: it is unknown, over, or being handed over. At the target the
 * source may still decide for the hand-over: the view tells the outcome. */
bool orr_ranges_cancel(OrrNode *node, const OrrId *name);
/* NULL: unknown, or dropped from the log of finished moves (`slot-migration-log-max-len`),
 * which happens no sooner than a second after the end. Valid until the end of the step. */
const OrrRangeView *orr_ranges_find(const OrrNode *node, const OrrId *name);
/* The running move that has this slot, also one of an earlier primary; or NULL. */
const OrrRangeView *orr_ranges_of_slot(const OrrNode *node, uint16_t slot);

/* The effect of a move on the commands of a slot. */
typedef enum OrrRangeHold {
    ORR_HOLD_NONE,
    ORR_HOLD_SLOW,   /* writes should wait: the target is behind */
    ORR_HOLD_WRITES, /* writes must wait */
    ORR_HOLD_ALL,    /* the owner is in doubt */
} OrrRangeHold;

OrrRangeHold orr_ranges_hold(const OrrNode *node, uint16_t slot);
/* The first slot of `range` that is in a running move, or ORR_SLOT_COUNT. */
uint32_t orr_ranges_first_moving(const OrrNode *node, OrrSlotRange range);
/* The strongest hold of any slot. */
OrrRangeHold orr_ranges_hold_any(const OrrNode *node);
/* True while this node has a copy on which a source may rely, and under lww during any move:
 * FLUSHALL must wait. */
bool orr_ranges_guard_copy(const OrrNode *node);
/* True if the slot is in a move with a shard that is alive: SETSLOT must leave it alone. */
bool orr_ranges_reserve(const OrrNode *node, uint16_t slot);
/* True if more pieces of this large value will come. */
bool orr_ranges_bring(const OrrNode *node, uint64_t number);
void orr_ranges_count_delay(OrrNode *node);

/* For parts.c and the other files of moves/. */
void orr_ranges_on_opened(OrrNode *node, const OrrMapChange *change, OrrEffects *out);
void orr_ranges_on_aborted(OrrNode *node, const OrrMapChange *change, OrrEffects *out);
void orr_ranges_free(OrrNode *node);
void orr_ranges_reset(OrrNode *node, OrrEffects *out);
void orr_ranges_settle(OrrNode *node, OrrEffects *out);
bool orr_ranges_wait(const OrrNode *node);
OrrTime orr_ranges_deadline(const OrrNode *node);
/* Ignores messages other than ORR_MESSAGE_RANGE_... */
void orr_ranges_on_message(OrrNode *node, const OrrMember *peer, const OrrMessage *message);
/* Appends the listed moves to the table of open slots. */
void orr_ranges_encode(const OrrNode *node, GByteArray *table);
/* Takes them from a table that orr_open_decode() has accepted. */
void orr_ranges_decode(OrrNode *node, OrrBytes table, bool from_disk);
/* True if this member must not take its primary's table yet: it ends a move, and under lww the
 * member would serve the slots again before it knows their owner. */
bool orr_ranges_await_map(const OrrNode *node, OrrBytes table);
/* The list for a replica's answer to the table. It waits for a sync of the log if a move asks
 * for that. NULL: the log is not usable now, and the primary has to ask again. */
OrrEffects *orr_ranges_table_taken(OrrNode *node, OrrEffects *out);

#endif
