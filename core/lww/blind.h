/* blind.h - writes of a member that may have evicted the old value. Private to lww/. */
#ifndef ORR_LWW_BLIND_H
#define ORR_LWW_BLIND_H

#include "lww/member.h"

/* Returns a stamp at or before the first increment of the share that a blind write may take. */
OrrStamp orr_lww_first_increment(const OrrVersioned *value, const OrrCounterShare *share);
typedef bool (*ShareTest)(const OrrLww *self, const OrrVersioned *value,
                          const OrrCounterShare *share, const void *context);
/* The increments of each share that passes the test no longer count in `value`. Returns false
 * if there are none. The shares of `value` are valid until the next call. */
bool orr_lww_replace_shares(OrrLww *self, OrrVersioned *value, ShareTest is_replaced,
                            const void *context);
/* `won` has the winning write of a merge. Replaces the increments in `result` that its writer
 * may have evicted. Returns false if there are none. */
bool orr_lww_replace_evicted(OrrLww *self, const OrrVersioned *won, const OrrVersioned *lost,
                             OrrVersioned *result);
/* Adds NOTE_BLIND to a value that this member has just written over the item, if it needs one.
 */
void orr_lww_note_blind(OrrLww *self, const Item *item, OrrVersioned *value);
/* The same for a removal that takes the expiry in `head` away. Evicted fields of that hash
 * would otherwise stay for good at a member that is out of reach. */
void orr_lww_end_evicted_fields(OrrLww *self, const Item *head, OrrVersioned *removal);
/* A string needs no note, since it removes the earlier fields that it meets. If it is replaced
 * before all members have it, the result is `value` with that note. */
OrrVersioned orr_lww_note_replaced_string(OrrLww *self, const Item *item, const OrrStamp *stamp,
                                          const OrrVersioned *value);
/* The latest mark of such a note; 0 if there is none. */
Mark orr_lww_blind_until(const OrrVersioned *value);
/* True if a writer of `won` may have had the earlier write `lost`, and evicted it. */
bool orr_lww_may_have_evicted(const OrrLww *self, const OrrVersioned *won,
                              const OrrStamp *lost);
/* The writer cannot know in which slots a spread hash had fields. So its delete in the slot of
 * the name stands for all. */
bool orr_lww_stands_for_all_slots(const OrrLww *self, const OrrLwwName *head);
/* As orr_lww_blind_until(), for the fields in the other slots. */
Mark orr_lww_blind_in_all_slots_until(const OrrVersioned *value);
/* Takes the increments that a blind write in `side` has replaced out of the result of a merge.
 */
void orr_lww_replace_blindly(OrrLww *self, const OrrVersioned *side, OrrVersioned *result);
/* Removes the old writes of a field that has arrived after the blind delete of its hash. */
void orr_lww_clear_late_field(OrrLww *self, const OrrLwwName *name, bool has_new_sum);
/* Adds NOTE_INFORMED to the new value of an item that this member increments, if it needs one.
 */
void orr_lww_note_informed(OrrLww *self, const OrrLwwName *name, const OrrStamp *stamp,
                           OrrVersioned *value);

/* Returns the stamp of a blind write that `news` brings for the first time, or all zeros. */
OrrStamp orr_lww_new_blind_write(const OrrLww *self, const OrrVersioned *ours,
                                 const OrrVersioned *news);
/* These find and remove the sums in the fields of a hash that continue past that
 * write. */
bool orr_lww_has_evicted_sums(OrrLww *self, const OrrLwwName *hash, const OrrStamp *write);
void orr_lww_end_evicted_sums(OrrLww *self, const OrrLwwName *hash, const OrrStamp *write);

#endif
