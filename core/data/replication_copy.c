/* replication_copy.c - the primary sends a full copy of its data to a replica. */
#include "base/batch.h"
#include "data/replication_state.h"

#include <glib.h>

/* The primary checks the size of a chunk after this many records. */
#define ITERATE_BUDGET 16u

/* A copy holds finished values, and the stream holds later writes. The first half of a value
 * that is being written would be in neither. A copy must not end within a command, either. */
static bool
is_half_written(const OrrReplication *self)
{
    return orr_keyspace_coming(self->config.keyspace) > 0 || self->is_group_open;
}

void
orr_primary_begin_copy(OrrReplication *self, Replica *replica, OrrEffects *out)
{
    uint8_t buffer[ORR_LINEAGE_SIZE_MAX];
    OrrSync sync = orr_sync_blank(self);

    replica->copying = true;
    replica->begun = !is_half_written(self);
    replica->all_read = false;
    replica->cursor = orr_keyspace_cursor(0, ORR_KEYSPACE_SLOTS - 1);
    replica->cursor.in_pieces = true;
    replica->sent = self->lineage.offset;
    replica->received = self->lineage.offset;
    replica->asked = self->lineage.offset;
    self->dirty = true;
    if (!replica->begun) {
        return; /* The next flush tries again. */
    }
    sync.count = orr_keyspace_count(self->config.keyspace);
    sync.records = orr_bytes(buffer, orr_lineage_encode(&self->lineage, buffer));
    orr_sync_send(self, &replica->address, ORR_MESSAGE_SYNC_FULL, &sync, out);
    orr_sync_trace(self, ORR_TRACE_SYNC_FULL_BEGUN, &replica->id, sync.count, 0, NULL, out);
    self->counters.full_syncs_out++;
}

static void
gather_record(const OrrRecord *record, void *context)
{
    OrrReplication *self = context;
    size_t size = orr_record_size(record);

    if (self->chunk_room - self->chunk_used < size) {
        self->chunk_room = MAX((size_t)2 * ORR_SYNC_CHUNK_SIZE,
                               MAX(self->chunk_room, self->chunk_used + size));
        self->chunk = g_realloc(self->chunk, self->chunk_room);
    }
    self->chunk_used += orr_record_encode(record, self->chunk + self->chunk_used);
}

/* Sends the gathered records in frames of about a chunk. They all leave at once, because a
 * write between two frames would be overwritten by older data, and a deleted key could return.
 */
static void
send_chunks(OrrReplication *self, Replica *replica, OrrEffects *out)
{
    OrrBytes rest = orr_bytes(self->chunk, self->chunk_used);

    while (rest.size > 0) {
        OrrSync sync = orr_sync_blank(self);
        size_t used = 0;

        while (used < rest.size && used < ORR_SYNC_CHUNK_SIZE) {
            size_t size =
                orr_backlog_record_size(orr_bytes(rest.data + used, rest.size - used));

            if (used > 0 && used + size > ORR_SYNC_CHUNK_SIZE) {
                break;
            }
            replica->records_sent++;
            replica->records_digest += orr_sync_digest_of(orr_bytes(rest.data + used, size));
            used += size;
        }
        sync.offset = replica->sent;
        sync.count = replica->chunks_sent++;
        sync.records = orr_bytes(rest.data, used);
        replica->bytes_sent += used;
        orr_sync_send(self, &replica->address, ORR_MESSAGE_SYNC_CHUNK, &sync, out);
        rest = orr_bytes(rest.data + used, rest.size - used);
    }
    self->chunk_used = 0;
}

static void
send_done(OrrReplication *self, Replica *replica, OrrEffects *out)
{
    OrrSync sync = orr_sync_blank(self);

    sync.offset = replica->sent;
    sync.count = replica->records_sent;
    sync.digest = replica->records_digest;
    orr_sync_send(self, &replica->address, ORR_MESSAGE_SYNC_DONE, &sync, out);
    replica->all_read = true;
}

static bool
copy_window_open(const OrrReplication *self, const Replica *replica)
{
    uint64_t under_way = replica->chunks_sent - replica->chunks_acked;

    return under_way == 0 ||
           under_way * ORR_SYNC_CHUNK_SIZE < self->config.settings.sync_window_size;
}

void
orr_primary_pump_copy(OrrReplication *self, Replica *replica, OrrEffects *out)
{
    size_t piece_size = self->config.settings.piece_size;
    size_t data = orr_keyspace_used(self->config.keyspace);

    while (!replica->all_read && replica->sent == self->lineage.offset &&
           copy_window_open(self, replica)) {
        size_t found = 1;

        while (found > 0 &&
               self->chunk_used < orr_batch_size(piece_size, data, ORR_SYNC_CHUNK_SIZE)) {
            found = orr_keyspace_iterate(self->config.keyspace, &replica->cursor,
                                         orr_batch_size(piece_size, data, ITERATE_BUDGET),
                                         gather_record, self);
        }
        send_chunks(self, replica, out);
        if (found == 0 && is_half_written(self)) {
            return;
        }
        if (found == 0) {
            send_done(self, replica, out);
        }
    }
}

bool
orr_replication_wants_pause(const OrrReplication *self)
{
    for (size_t i = 0; i < self->replica_count; i++) {
        const Replica *replica = &self->replicas[i];

        if (replica->copying && !replica->all_read &&
            (!replica->begun || replica->cursor.done)) {
            return true;
        }
    }
    return false;
}
