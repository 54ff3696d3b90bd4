/* forwarded_fetch.h - a write that another node has forwarded fetches its evicted fields.
 *
 * Such a write has no connection that could wait. So the member asks its mates and answers
 * TRYAGAIN. The other node repeats the write, which runs when the mates have answered. */
#ifndef ORR_NODE_LWW_FORWARDED_FETCH_H
#define ORR_NODE_LWW_FORWARDED_FETCH_H

#include "node/lww/evicted_keys.h"

/* This stands in place of a client, in LWW_READ and LWW_VERSIONS. */
#define ORR_LWW_FOR_FORWARDED (UINT64_MAX - 1)

/* Returns true if the write may run. Otherwise the reply has an error. */
bool orr_forwarded_fetch_admit(OrrNode *node, GByteArray *question);
void orr_forwarded_fetch_on_answer(OrrNode *node, const OrrId *mate, uint64_t round,
                                   OrrBytes versions, bool is_whole);
bool orr_forwarded_fetch_has(const OrrNode *node, OrrBytes key);
void orr_forwarded_fetch_clear(OrrNode *node);

#endif
