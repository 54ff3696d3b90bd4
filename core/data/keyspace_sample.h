/* keyspace_sample.h - estimates that read only a part of a value. Private to the core. */
#ifndef ORR_DATA_KEYSPACE_SAMPLE_H
#define ORR_DATA_KEYSPACE_SAMPLE_H

#include <orrery/keyspace.h>

/* Estimates orr_keyspace_key_memory() from about this many fields of a hash. */
size_t orr_keyspace_sample_memory(const OrrKeyspace *keyspace, uint16_t slot, OrrBytes key,
                                  size_t fields);

#endif
