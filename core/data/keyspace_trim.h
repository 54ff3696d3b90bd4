/* keyspace_trim.h - frees what a keyspace has kept for later. Private to the core. */
#ifndef ORR_DATA_KEYSPACE_TRIM_H
#define ORR_DATA_KEYSPACE_TRIM_H

#include <orrery/keyspace.h>

/* Frees the tables of slots and the scratch buffer. Does nothing while there is a key. */
void orr_keyspace_trim(OrrKeyspace *keyspace);
/* Frees about `budget` removed entries. Returns false if there were none. */
bool orr_keyspace_free_garbage(OrrKeyspace *keyspace, size_t budget);
/* True if less than 256 MiB are left before orr_keyspace_apply() refuses all records. */
bool orr_keyspace_is_nearly_full(const OrrKeyspace *keyspace);

#endif
