/* keyspace_fetch.h - loading the fields that a pipeline will use into the cache. */
#ifndef ORR_DATA_KEYSPACE_FETCH_H
#define ORR_DATA_KEYSPACE_FETCH_H

#include <orrery/keyspace.h>

typedef struct OrrFieldRef {
    OrrKeyRef hash;
    OrrBytes field;
} OrrFieldRef;

/* As orr_keyspace_prefetch(), which must have loaded the keys, for fields of large hashes. */
void orr_keyspace_prefetch_fields(const OrrKeyspace *keyspace, const OrrFieldRef *fields,
                                  size_t count);

#endif
