/* spread.h - deletes and expiries of a hash that is spread over slots (`hash-slot-by: field`).
 */
#ifndef ORR_NODE_SPREAD_H
#define ORR_NODE_SPREAD_H

#include "node/internal.h"

/* With `hash-slot-by: field` the slot of a record is that of its field, so DELETE and EXPIRE of
 * a hash are written as records of fields. False: the key holds no hash, and nothing was done.
 */
bool orr_spread_write(OrrNode *node, const OrrRecord *record, OrrEffects *out);
/* Returns the record of a field that stands for this EXPIRE of a part that exists. It borrows
 * its bytes from the keyspace. */
OrrRecord orr_spread_expiry(const OrrNode *node, const OrrRecord *expire);

#endif
