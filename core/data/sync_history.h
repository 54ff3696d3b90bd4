/* sync_history.h - the last synchronisations of a primary with its replicas, for AUDIT HISTORY.
 *
 * The history is in memory only, and no decision depends on it.
 */
#ifndef ORR_DATA_SYNC_HISTORY_H
#define ORR_DATA_SYNC_HISTORY_H

#include <orrery/replication.h>

#define ORR_SYNC_HISTORY_MAX 256u /* entries; another one replaces the oldest */

typedef struct OrrSyncEntry {
    OrrId replica;
    OrrNow began;
    OrrTime took_ns;
    uint64_t keys;  /* that the primary had when a full copy began */
    uint64_t bytes; /* of the copy, or of the stream that the replica had missed */
    bool full;
    bool done;
    bool running; /* only set by orr_sync_history_get() */
} OrrSyncEntry;

typedef struct OrrSyncHistory {
    OrrSyncEntry *entries; /* the oldest first; free with g_free() */
    size_t count;
} OrrSyncHistory;

void orr_sync_history_add(OrrSyncHistory *history, const OrrSyncEntry *entry);
/* The replica has confirmed its full copy. */
void orr_sync_history_end(OrrSyncHistory *history, OrrNow now, const OrrId *replica,
                          uint64_t bytes);
/* Gets an entry, the oldest first. Returns ORR_OK, or ORR_NOT_FOUND if `index` is too large. */
OrrStatus orr_sync_history_get(const OrrReplication *replication, size_t index,
                               OrrSyncEntry *entry);

#endif
