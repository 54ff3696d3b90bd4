#include "data/replication_state.h"

#include <glib.h>

void
orr_sync_history_add(OrrSyncHistory *history, const OrrSyncEntry *entry)
{
    if (history->count == ORR_SYNC_HISTORY_MAX) {
        history->count--;
        memmove(history->entries, history->entries + 1, history->count * sizeof *entry);
    } else {
        history->entries = g_renew(OrrSyncEntry, history->entries, history->count + 1);
    }
    history->entries[history->count++] = *entry;
}

static OrrSyncEntry *
find_last(const OrrSyncHistory *history, const OrrId *replica)
{
    for (size_t i = history->count; i-- > 0;) {
        if (orr_id_equal(&history->entries[i].replica, replica)) {
            return &history->entries[i];
        }
    }
    return NULL;
}

void
orr_sync_history_end(OrrSyncHistory *history, OrrNow now, const OrrId *replica, uint64_t bytes)
{
    OrrSyncEntry *entry = find_last(history, replica);

    if (entry != NULL && !entry->done) {
        entry->done = true;
        entry->took_ns = now.mono_ns - entry->began.mono_ns;
        entry->bytes = bytes;
    }
}

OrrStatus
orr_sync_history_get(const OrrReplication *replication, size_t index, OrrSyncEntry *entry)
{
    const OrrSyncHistory *history = &replication->syncs;

    if (index >= history->count) {
        return ORR_NOT_FOUND;
    }
    *entry = history->entries[index];
    for (size_t i = 0; i < replication->replica_count; i++) {
        const Replica *replica = &replication->replicas[i];

        if (replica->copying && find_last(history, &replica->id) == &history->entries[index]) {
            entry->running = true;
            entry->bytes = replica->bytes_sent;
        }
    }
    return ORR_OK;
}
