/* keyspace_seed.h - the seed of a keyspace's hash function. Private to the core. */
#ifndef ORR_DATA_KEYSPACE_SEED_H
#define ORR_DATA_KEYSPACE_SEED_H

#include <orrery/keyspace.h>

/* A cursor of SCAN is valid in every keyspace with the same seed. */
uint64_t orr_keyspace_seed(const OrrKeyspace *keyspace);

#endif
