/* renames.h - a member keeps the old name of a RENAME until it has the new one. Private to
 * lww/.
 *
 * The stream brings the new name first. A repair or an export brings items in another order,
 * and its sender may die for good at any moment. So the deletes of a RENAME have NOTE_RENAMED,
 * which outlasts later writes to the old name. An item is early if the receiver lacks that
 * operation.
 *
 *     an export   is not merged. The host waits for the stream, or for a repair
 *     a repair    holds the early keys of a slot back until the rest of that slot has arrived
 *
 * A repair holds all other items of that slot back, too, up to the limits below. Clients then
 * see no part of a transaction or of a renamed hash. A cache does not, because it cannot evict
 * held keys.
 */
#ifndef ORR_LWW_RENAMES_H
#define ORR_LWW_RENAMES_H

#include "lww/member.h"

/* The member merges the held items in one step, for which its clients wait. */
#define HELD_SIZE_MAX (4u << 20)
#define HELD_ITEMS_MAX 16384u

/* True if the item was the old name of a RENAME that `marks` lacks. */
bool orr_lww_is_renamed_beyond(const Marks *marks, const OrrVersioned *value);

/* exchange.c: true if operations of the entry that this member lacks may still arrive. */
bool orr_lww_may_arrive(const OrrLww *self, const MarkOf *entry);

/* Reads the next item of a repair. If it must wait for the rest of its slot, it goes
 * to Compare.held. Otherwise the result is false, and the reader stays where it was. */
bool orr_lww_hold_early(OrrLww *self, OrrLwwReader *reader, Peer *peer);
/* This member must not forget a later version of such a key, because the held one would then
 * take its place. */
bool orr_lww_is_held(const OrrLww *self, OrrBytes key);
void orr_lww_clear_held(OrrLww *self);
/* A comparison has ended. If it is the second that broke off in one slot, the next holds only
 * the early keys of that slot, and so makes progress over a link that keeps failing. */
void orr_lww_drop_held(OrrLww *self, bool is_done);

#endif
