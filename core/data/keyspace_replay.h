/* keyspace_replay.h - applies a log to a snapshot that was taken while that log was written. */
#ifndef ORR_DATA_KEYSPACE_REPLAY_H
#define ORR_DATA_KEYSPACE_REPLAY_H

#include <orrery/keyspace.h>

#define ORR_DELETE_GROUPS 64u
#define ORR_DELETE_GROUP_SLOTS (ORR_KEYSPACE_SLOTS / ORR_DELETE_GROUPS)

/* Applies the record, unless the keyspace has newer data. A hash whose newer fields survive a
 * delete does not remember that delete, because a move may bring older versions after it. */
void orr_keyspace_replay(OrrKeyspace *keyspace, const OrrRecord *record);
/* Returns a bit for each group of slots in which a record of at least this version has deleted
 * a key or a field. A FLUSH counts only if it is of all slots. A delete that a loaded snapshot
 * covers does not count. */
uint64_t orr_keyspace_deleted_since(const OrrKeyspace *keyspace, OrrVersion version);
/* Frees removed entries until a record fits. Returns false if 16 GiB are still in use. */
bool orr_keyspace_make_room(OrrKeyspace *keyspace);
/* Applies a record that must not be lost. Aborts with a message if no room can be made. */
void orr_keyspace_apply_or_abort(OrrKeyspace *keyspace, const OrrRecord *record);

#endif
