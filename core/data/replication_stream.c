/* replication_stream.c - one primary streams what it writes to its replicas: async and cache.
 */
#include "data/replication_kind.h"
#include "data/replication_state.h"

#include <glib.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

/* These conditions hold between two calls, for any input. */
static void
check_invariants(const OrrReplication *self)
{
    g_assert(self->backlog.end == self->lineage.offset);
    g_assert(self->backlog.start <= self->backlog.end);
    g_assert(self->replica_count == 0 || self->role == ORR_REPLICATION_LEADING);
    g_assert((self->copy.keyspace != NULL) == (self->asking == ASKING_LOADS));
    g_assert(self->asking == ASKING_WAITS || self->role == ORR_REPLICATION_FOLLOWING);
    for (size_t i = 0; i < self->replica_count; i++) { /* few, so always */
        const Replica *replica = &self->replicas[i];

        g_assert(replica->acked <= replica->received && replica->received <= replica->sent);
        g_assert(replica->sent <= self->lineage.offset);
        g_assert(replica->chunks_acked <= replica->chunks_sent);
        g_assert(i == 0 || orr_id_compare(&self->replicas[i - 1].id, &replica->id) < 0);
    }
}

/* Roles */

static void
stream_rest(OrrReplication *self)
{
    orr_primary_detach_all(self);
    orr_replica_drop_copy(self);
    self->asking = ASKING_WAITS;
    self->role = ORR_REPLICATION_RESTING;
    self->counters.lost_data = false;
}

/* The same primary that starts again in the same epoch may have lost the end of its log, and a
 * replica may have it; so its life is part of the name of what it writes from now on. With its
 * disk it also loses count of its lives, and chance tells them apart. */
static uint64_t
name_history(const OrrReplication *self, uint64_t epoch)
{
    uint64_t plain = orr_history_of(&self->config.shard, epoch, &self->config.self);
    uint64_t life[] = {self->config.sender->incarnation, self->config.seed};

    return XXH64(life, sizeof life, plain);
}

static OrrStatus
stream_lead(OrrReplication *self, OrrNow now, uint64_t epoch, uint64_t start_offset,
            OrrEffects *out)
{
    bool leading = self->role == ORR_REPLICATION_LEADING;
    const OrrHistory *newest = orr_lineage_newest(&self->lineage);

    if (leading && epoch == self->epoch) {
        return self->counters.lost_data ? ORR_REFUSED : ORR_OK;
    }
    if ((newest != NULL && newest->epoch > epoch) || (leading && epoch < self->epoch)) {
        return ORR_STALE;
    }
    if (leading) {
        orr_primary_flush(self, now, false, out);
    } else {
        self->replaced = self->role == ORR_REPLICATION_FOLLOWING ? self->primary : ORR_ID_NONE;
        self->took_over_blindly = self->in_sync_ns < 0;
        self->in_sync_ns = -1; /* it says nothing about the data of a later primary */
        stream_rest(self);
    }
    self->role = ORR_REPLICATION_LEADING;
    self->epoch = epoch;
    self->start_offset = start_offset;
    self->counters.lost_data = self->lineage.offset < start_offset;
    orr_lineage_begin(&self->lineage, name_history(self, epoch), epoch,
                      orr_keyspace_version(self->config.keyspace));
    self->config.sink.lineage_changed(self->config.sink.context, &self->lineage);
    orr_primary_announce(self, now, out);
    return self->counters.lost_data ? ORR_REFUSED : ORR_OK;
}

static void
stream_follow(OrrReplication *self, OrrNow now, const OrrId *primary, const OrrAddress *address,
              uint64_t epoch, uint64_t start_offset, OrrEffects *out)
{
    bool same = self->role == ORR_REPLICATION_FOLLOWING &&
                orr_id_equal(&self->primary, primary) &&
                orr_address_compare(&self->address, address) == 0;

    self->epoch = epoch;
    self->start_offset = start_offset;
    if (same) {
        return;
    }
    /* The node has writes that the new primary lacks. It may have been in step with a deposed
     * primary for any time, and the histories may have parted long before `start_offset`. */
    if (!orr_id_equal(&self->primary, primary) && self->lineage.offset > start_offset) {
        self->in_sync_ns = -1;
    }
    stream_rest(self);
    orr_replication_expect_replicas(self);
    self->role = ORR_REPLICATION_FOLLOWING;
    self->primary = *primary;
    self->address = *address;
    self->attempts = 0;
    self->silences = 0;
    self->copies_begun = 0;
    self->pause_ns = now.mono_ns;
    orr_replica_wait(self, now, 0);
    orr_replica_step(self, now, out);
}

/* Input */

static OrrStatus
stream_append(OrrReplication *self, OrrNow now, OrrBytes records, OrrEffects *out)
{
    if (self->role != ORR_REPLICATION_LEADING) {
        return ORR_REFUSED;
    }
    while (records.size > 0) {
        size_t size = orr_backlog_record_size(records);
        /* what no replica has yet must not be overwritten before it was sent */
        size_t gathered_max = MIN(ORR_SYNC_CHUNK_SIZE, self->backlog.limit / 4);

        g_return_val_if_fail(size > 0, ORR_INVALID);
        orr_sync_advance(self, orr_bytes(records.data, size));
        self->is_group_open =
            orr_group_is_open_after(orr_bytes(records.data, size), self->is_group_open);
        self->dirty = true;
        self->gathered += size;
        if (self->gathered >= gathered_max) {
            orr_primary_flush_stream(self, now, out);
        }
        records = orr_bytes(records.data + size, records.size - size);
    }
    return ORR_OK;
}

static void
stream_flush(OrrReplication *self, OrrNow now, OrrEffects *out)
{
    if (self->dirty && self->role == ORR_REPLICATION_LEADING) {
        orr_primary_flush(self, now, false, out);
        check_invariants(self);
    }
}

static OrrStatus
receive(OrrReplication *self, OrrNow now, const OrrAddress *from, const OrrMessage *message,
        OrrEffects *out)
{
    switch ((int)message->type) {
    case ORR_MESSAGE_SYNC_REQUEST:
        orr_primary_on_request(self, now, from, message, out);
        return ORR_OK;
    case ORR_MESSAGE_SYNC_ACK:
    case ORR_MESSAGE_STREAM_ACK:
        orr_primary_on_ack(self, now, message, out);
        return ORR_OK;
    case ORR_MESSAGE_SYNC_CONTINUE:
    case ORR_MESSAGE_SYNC_FULL:
    case ORR_MESSAGE_SYNC_CHUNK:
    case ORR_MESSAGE_SYNC_DONE:
    case ORR_MESSAGE_SYNC_REFUSED:
    case ORR_MESSAGE_STREAM:
        return orr_replica_on_message(self, now, message, out);
    default: /* messages of other machines; their enum has no part of replication alone */
        return ORR_INVALID;
    }
}

static OrrStatus
stream_received(OrrReplication *self, OrrNow now, const OrrAddress *from,
                const OrrMessage *message, OrrEffects *out)
{
    OrrStatus status = receive(self, now, from, message, out);

    check_invariants(self);
    return status;
}

static void
stream_link(OrrReplication *self, OrrNow now, const OrrAddress *peer, OrrLinkState state,
            OrrEffects *out)
{
    bool down = state == ORR_LINK_DOWN || state == ORR_LINK_REFUSED;
    bool mine = self->role == ORR_REPLICATION_FOLLOWING &&
                orr_address_compare(peer, &self->address) == 0;

    if (down && self->role == ORR_REPLICATION_LEADING) {
        orr_primary_link_down(self, peer);
    }
    if (down && mine) {
        orr_replica_lost(self, now);
    }
    if (state == ORR_LINK_UP && mine && self->asking == ASKING_WAITS) {
        orr_replica_wait(self, now, 0);
        orr_replica_step(self, now, out);
    }
}

static void
stream_stored(OrrReplication *self, OrrNow now, uint64_t offset, OrrEffects *out)
{
    self->stored = MAX(self->stored, offset);
    if (self->role == ORR_REPLICATION_FOLLOWING) {
        orr_replica_on_stored(self, now, out);
    }
}

static void
stream_pulse(OrrReplication *self, OrrNow now, const OrrId *sender, uint64_t epoch,
             uint64_t offset)
{
    if (self->role != ORR_REPLICATION_FOLLOWING || !orr_id_equal(sender, &self->primary) ||
        epoch != self->epoch) {
        return;
    }
    /* A smaller offset may be that of a primary that has lost its data. */
    if (self->asking == ASKING_FOLLOWS && offset == self->lineage.offset) {
        self->in_sync_ns = now.mono_ns;
    }
    if (self->asking == ASKING_WAITS && !self->told_to_wait) {
        self->retry_ns = MIN(self->retry_ns, now.mono_ns + RETRY_MIN_NS); /* it is there */
    }
}

static void
stream_step(OrrReplication *self, OrrNow now, OrrEffects *out)
{
    switch (self->role) {
    case ORR_REPLICATION_RESTING:
        break;
    case ORR_REPLICATION_LEADING:
        orr_primary_step(self, now, out);
        break;
    case ORR_REPLICATION_FOLLOWING:
        orr_replica_step(self, now, out);
        break;
    }
    check_invariants(self);
}

static OrrTime
stream_deadline(const OrrReplication *self)
{
    switch (self->role) {
    case ORR_REPLICATION_RESTING:
        break;
    case ORR_REPLICATION_LEADING:
        return orr_primary_deadline(self);
    case ORR_REPLICATION_FOLLOWING:
        return orr_replica_deadline(self);
    }
    return ORR_NEVER;
}

const OrrReplicationMachine orr_replication_stream = {
    .size = sizeof(OrrReplication),
    .lead = stream_lead,
    .follow = stream_follow,
    .rest = stream_rest,
    .append = stream_append,
    .flush = stream_flush,
    .received = stream_received,
    .link = stream_link,
    .stored = stream_stored,
    .pulse = stream_pulse,
    .step = stream_step,
    .deadline = stream_deadline,
};
