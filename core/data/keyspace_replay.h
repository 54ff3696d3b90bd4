/* keyspace_replay.h - applies a log to a snapshot that was taken while that log was written. */
#ifndef ORR_DATA_KEYSPACE_REPLAY_H
#define ORR_DATA_KEYSPACE_REPLAY_H

#include <orrery/keyspace.h>

/* Applies the record, unless the keyspace has newer data. A hash whose newer fields survive a
 * delete does not remember that delete, because a move may bring older versions after it. */
void orr_keyspace_replay(OrrKeyspace *keyspace, const OrrRecord *record);
/* Frees removed entries until a record fits. Returns false if 16 GiB are still in use. */
bool orr_keyspace_make_room(OrrKeyspace *keyspace);
/* Applies a record that must not be lost. Aborts with a message if no room can be made. */
void orr_keyspace_apply_or_abort(OrrKeyspace *keyspace, const OrrRecord *record);

#endif
