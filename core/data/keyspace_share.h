/* keyspace_share.h - one entry for a string that two keyspaces hold.
 *
 * Under lww the first keyspace has the values that readers see. The second has the same strings
 * with their stamps, under keys that are two bytes longer. One entry can serve both:
 *
 *                                  first:  [ key | value ]
 *     header | prefix | key | value | trailer
 *            [     second's key   ]   with the value, it gives the second's value
 *
 * Each keyspace keeps its own tables, order and versions. A shared entry never changes: a
 * keyspace that writes or drops the key lets go of it, and the last one frees it. So neither
 * relies on what the other holds.
 *
 * The second keyspace has no expiries. Once it has shared an entry, the versions of its records
 * must rise, and its strings are read only through this header and orr_keyspace_iterate().
 * orr_keyspace_used() counts entries with a trailer for the first. The two may be freed in any
 * order, and the earlier one takes O(keys).
 */
#ifndef ORR_DATA_KEYSPACE_SHARE_H
#define ORR_DATA_KEYSPACE_SHARE_H

#include <orrery/keyspace.h>

#define ORR_TRAILER_SIZE_MAX 240u

/* Returns the value of the second keyspace, lent until the next call. */
typedef OrrBytes (*OrrExpandFunc)(void *context, OrrBytes trailer, OrrBytes value);

/* Puts both into one arena. One of them must never have had a key. */
void orr_keyspace_pair(OrrKeyspace *first, OrrKeyspace *second, OrrExpandFunc expand,
                       void *context);

/* In place of orr_keyspace_apply() of a STRING to the second keyspace. `record->value` is the
 * value that the first should have, and `record->field` the trailer. Only the value may lie in
 * a keyspace. Returns false, and changes nothing, if the first has another value or shares it
 * already, if key or value are long, or if the two are no pair. */
bool orr_keyspace_share(OrrKeyspace *first, OrrKeyspace *second, const OrrRecord *record);

/* These two give a string that was shared as orr_keyspace_share() took it, and other strings
 * with an empty field. They work on any keyspace but a first one. */
bool orr_keyspace_get_shared(const OrrKeyspace *second, uint16_t slot, OrrBytes key,
                             OrrRecord *record);
size_t orr_keyspace_iterate_shared(const OrrKeyspace *second, OrrKeyspaceCursor *cursor,
                                   size_t budget, OrrRecordFunc visit, void *context);

#endif
