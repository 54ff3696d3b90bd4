#include "data/replication_state.h"

#include "base/like.h"

#include <glib.h>

/* With a replica that holds up large values, and stands. */
#define PATIENCE_NS (1 * ORR_NS_PER_S)
/* A replica waits longer than this before it repeats a question. */
#define REPEATED_NS (100 * ORR_NS_PER_MS)

typedef enum Verdict {
    VERDICT_CONTINUE, /* from the asker's offset */
    VERDICT_COPY,     /* everything */
    VERDICT_BEHIND,   /* the asker has what this primary lost */
} Verdict;

/* Replicas */

static Replica *
find_replica(OrrReplication *self, const OrrId *id, size_t *index)
{
    size_t low = 0;
    size_t high = self->replica_count;

    while (low < high) {
        size_t middle = (low + high) / 2;

        if (orr_id_compare(&self->replicas[middle].id, id) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    *index = low;
    return low < self->replica_count && orr_id_equal(&self->replicas[low].id, id)
               ? &self->replicas[low]
               : NULL;
}

static Replica *
attach(OrrReplication *self, OrrNow now, const OrrId *id, const OrrAddress *address)
{
    size_t index = 0;
    Replica *replica = find_replica(self, id, &index);

    if (replica == NULL) {
        if (self->replica_count == ORR_REPLICAS_MAX) {
            return NULL;
        }
        orr_replication_expect_replicas(self);
        if (self->replicas == NULL) {
            self->replicas = g_new(Replica, ORR_REPLICAS_MAX);
        }
        replica = &self->replicas[index];
        memmove(replica + 1, replica, (self->replica_count - index) * sizeof *replica);
        self->replica_count++;
    }
    if (orr_id_equal(id, &self->replaced)) {
        self->replaced = ORR_ID_NONE;
    }
    *replica = (Replica){.id = *id,
                         .address = *address,
                         .heard_ns = now.mono_ns,
                         .sent_ns = now.mono_ns,
                         .moved_ns = now.mono_ns};
    return replica;
}

bool
orr_replication_has_replaced(const OrrReplication *self, const OrrId *member)
{
    return self->role == ORR_REPLICATION_LEADING && orr_id_equal(member, &self->replaced);
}

static void
detach(OrrReplication *self, Replica *replica)
{
    size_t index = (size_t)(replica - self->replicas);

    self->replica_count--;
    memmove(replica, replica + 1, (self->replica_count - index) * sizeof *replica);
}

void
orr_replication_detach(OrrReplication *self, const OrrId *member)
{
    size_t index;
    Replica *replica = find_replica(self, member, &index);

    if (replica != NULL) {
        detach(self, replica);
    }
}

void
orr_primary_detach_all(OrrReplication *self)
{
    self->replica_count = 0;
    self->backlog.keeps = false;
    self->dirty = false;
    self->gathered = 0;
}

void
orr_primary_link_down(OrrReplication *self, const OrrAddress *peer)
{
    for (size_t i = self->replica_count; i-- > 0;) {
        if (orr_address_compare(&self->replicas[i].address, peer) == 0) {
            detach(self, &self->replicas[i]);
        }
    }
}

/* Answers */

static OrrBytes
lineage_bytes(const OrrReplication *self, uint8_t buffer[ORR_LINEAGE_SIZE_MAX])
{
    return orr_bytes(buffer, orr_lineage_encode(&self->lineage, buffer));
}

static void
send_refusal(OrrReplication *self, const OrrAddress *to, OrrSyncRefusal refusal,
             OrrEffects *out)
{
    uint8_t buffer[ORR_LINEAGE_SIZE_MAX];
    OrrSync sync = orr_sync_blank(self);

    sync.refusal = (uint8_t)refusal;
    sync.count = (uint64_t)orr_rng_between(&self->rng, BUSY_RETRY_MIN_MS, BUSY_RETRY_MAX_MS);
    if (refusal == ORR_SYNC_BUSY) {
        sync.records = lineage_bytes(self, buffer);
    }
    orr_sync_send(self, to, ORR_MESSAGE_SYNC_REFUSED, &sync, out);
}

static void
send_continue(OrrReplication *self, const Replica *replica, OrrEffects *out)
{
    uint8_t buffer[ORR_LINEAGE_SIZE_MAX];
    OrrSync sync = orr_sync_blank(self);

    sync.offset = replica->sent;
    sync.count = self->lineage.offset;
    sync.records = lineage_bytes(self, buffer);
    orr_sync_send(self, &replica->address, ORR_MESSAGE_SYNC_CONTINUE, &sync, out);
}

static bool
may_copy(const OrrReplication *self, const Replica *except)
{
    size_t copies = 0;

    for (size_t i = 0; i < self->replica_count; i++) {
        copies += self->replicas[i].copying && &self->replicas[i] != except;
    }
    return copies < MAX(self->config.settings.full_syncs_max, 1) ||
           ORR_PLANTED(&self->config.settings, SYNCS_UNLIMITED);
}

/* Sends the replica away: it asks again, and then with what it has by then. */
static void
put_off(OrrReplication *self, Replica *replica, const char *why, OrrEffects *out)
{
    orr_sync_trace(self, ORR_TRACE_SYNC_REFUSED, &replica->id, 0, 0, why, out);
    send_refusal(self, &replica->address, ORR_SYNC_BUSY, out);
    detach(self, replica);
}

/* It leads with less than it had when it was elected, has written nothing since, and the asker
 * goes on from there: by how the present epoch began, or with data of before it. */
static bool
lost_what_asker_has(const OrrReplication *self, const OrrLineage *asker,
                    const OrrBranch *branch)
{
    const OrrHistory *mine = orr_lineage_newest(&self->lineage);
    const OrrHistory *theirs = orr_lineage_newest(asker);

    return self->counters.lost_data &&
           (theirs->epoch >= mine->epoch ||
            (branch->offset == self->lineage.offset && asker->offset > self->lineage.offset));
}

/* Returns the epoch of the last write, or 0. */
static uint64_t
epoch_of_last_write(const OrrLineage *lineage)
{
    const OrrHistory *last = orr_lineage_last_written(lineage);

    return last != NULL ? last->epoch : 0;
}

/* A primary that has lost its disk may have copied an older history before it heard of its own
 * epoch. The asker has then followed that epoch, and has later writes than the primary. */
static bool
lost_own_epoch(const OrrReplication *self, const OrrLineage *asker)
{
    return epoch_of_last_write(&self->lineage) < self->epoch &&
           epoch_of_last_write(&self->lineage) < epoch_of_last_write(asker) &&
           orr_lineage_newest(asker)->epoch >= self->epoch;
}

/* A primary that was emptied knows nothing of the histories before. Otherwise an unrelated
 * lineage is one that has dropped out of the primary's own. */
static bool
may_be_from_before_loss(const OrrReplication *self, const OrrLineage *asker)
{
    return self->ignores_own_epoch || self->counters.lost_data ||
           !orr_lineage_is_older(asker, &self->lineage);
}

static Verdict
judge(const OrrReplication *self, const OrrLineage *asker)
{
    OrrBranch branch = orr_lineage_compare(asker, &self->lineage);
    bool reaches =
        orr_backlog_reaches(&self->backlog, asker->offset) && !branch.is_other_variant;
    bool naive = ORR_NAIVE(&self->config.settings, NO_GENERATION_CHECK);

    switch (branch.kinship) {
    case ORR_KINSHIP_NOTHING:
        /* After the change from lww, a replica has data and an offset, but no history. */
        if (!naive && asker->offset > (self->provisional ? 0 : self->lineage.offset)) {
            return VERDICT_BEHIND;
        }
        return self->backlog.start == 0 && asker->offset == 0 ? VERDICT_CONTINUE : VERDICT_COPY;
    case ORR_KINSHIP_PREFIX:
        return reaches ? VERDICT_CONTINUE : VERDICT_COPY;
    case ORR_KINSHIP_AHEAD:
        return naive ? VERDICT_COPY : VERDICT_BEHIND;
    case ORR_KINSHIP_DIVERGED:
        return !naive && (lost_what_asker_has(self, asker, &branch) ||
                          lost_own_epoch(self, asker))
                   ? VERDICT_BEHIND
                   : VERDICT_COPY;
    case ORR_KINSHIP_UNRELATED:
        return !naive && asker->offset > (self->provisional ? 0 : self->lineage.offset) &&
                       may_be_from_before_loss(self, asker)
                   ? VERDICT_BEHIND
                   : VERDICT_COPY;
    }
    return VERDICT_COPY;
}

void
orr_replication_renew_copies(OrrReplication *self)
{
    orr_lineage_vary(&self->lineage, orr_rng_next(&self->rng));
    self->config.sink.lineage_changed(self->config.sink.context, &self->lineage);
}

void
orr_replication_set_provisional(OrrReplication *self, bool provisional, bool is_elected)
{
    self->provisional = provisional;
    self->ignores_own_epoch = provisional && !is_elected;
}

bool
orr_replication_would_send(const OrrReplication *self, const OrrMessage *request)
{
    OrrLineage asker;

    return self->role == ORR_REPLICATION_LEADING && request->sync.epoch <= self->epoch &&
           orr_lineage_decode(request->sync.records, &asker) == ORR_OK &&
           judge(self, &asker) != VERDICT_BEHIND;
}

/* The lineage of this primary is complete, so no history has dropped out of it. An unrelated
 * asker that is no newer than its first history has therefore missed a loss of all data. */
bool
orr_replication_has_begun_anew(const OrrReplication *self, const OrrMessage *request)
{
    const OrrHistory *first = &self->lineage.histories[0];
    OrrLineage asker;

    return self->role == ORR_REPLICATION_LEADING && !self->provisional &&
           request->sync.epoch <= self->epoch && self->lineage.count > 0 &&
           first->start_offset == 0 &&
           orr_lineage_decode(request->sync.records, &asker) == ORR_OK &&
           orr_lineage_compare(&asker, &self->lineage).kinship == ORR_KINSHIP_UNRELATED &&
           epoch_of_last_write(&asker) <= first->epoch && judge(self, &asker) == VERDICT_COPY;
}

bool
orr_replication_has_diverged(const OrrReplication *self, const OrrMessage *request)
{
    OrrLineage asker;
    OrrKinship kinship;

    if (self->role != ORR_REPLICATION_LEADING || self->provisional ||
        request->sync.epoch > self->epoch ||
        epoch_of_last_write(&self->lineage) < self->epoch ||
        orr_lineage_decode(request->sync.records, &asker) != ORR_OK || asker.offset == 0) {
        return false;
    }
    kinship = orr_lineage_compare(&asker, &self->lineage).kinship;
    return kinship == ORR_KINSHIP_UNRELATED
               ? may_be_from_before_loss(self, &asker)
               : kinship == ORR_KINSHIP_DIVERGED && judge(self, &asker) == VERDICT_BEHIND;
}

static void
answer(OrrReplication *self, Replica *replica, const OrrLineage *asker, bool partial_only,
       OrrEffects *out)
{
    switch (judge(self, asker)) {
    case VERDICT_CONTINUE:
        replica->sent = asker->count > 0 ? asker->offset : 0;
        replica->received = replica->sent;
        replica->acked = 0; /* Its disk may lack some of that, and it acknowledges at once. */
        replica->asked = replica->sent;
        send_continue(self, replica, out);
        orr_sync_trace(self, ORR_TRACE_SYNC_PARTIAL, &replica->id, replica->sent, 0, NULL, out);
        self->counters.partial_syncs_out++;
        self->dirty = true;
        break;
    case VERDICT_COPY:
        if (partial_only) {
            put_off(self, replica, "needs a full copy, and wants none yet", out);
        } else if (!may_copy(self, replica)) {
            put_off(self, replica, "busy", out);
        } else {
            orr_primary_begin_copy(self, replica, out);
        }
        break;
    case VERDICT_BEHIND:
        orr_sync_trace(self, ORR_TRACE_SYNC_REFUSED, &replica->id, asker->offset, 0,
                       "replica is ahead", out);
        send_refusal(self, &replica->address, ORR_SYNC_I_AM_BEHIND, out);
        self->config.sink.behind(self->config.sink.context, &replica->id, asker->offset);
        detach(self, replica);
        break;
    }
}

/* What a replica asked, again and again, while a link was cut comes all at once when it heals.
 * One copy answers all of it. */
static bool
is_answered(OrrReplication *self, OrrNow now, const OrrId *id, const OrrAddress *from)
{
    size_t index = 0;
    const Replica *replica = find_replica(self, id, &index);

    return replica != NULL && replica->copying && replica->chunks_acked == 0 &&
           now.mono_ns - replica->moved_ns < REPEATED_NS &&
           orr_address_compare(&replica->address, from) == 0;
}

/* Adds to the history, unless the primary has refused the replica. */
static void
note_sync(OrrReplication *self, OrrNow now, const OrrId *id)
{
    size_t index = 0;
    const Replica *replica = find_replica(self, id, &index);

    if (replica != NULL) {
        OrrSyncEntry entry = {.replica = *id, .began = now, .full = replica->copying};

        entry.done = !entry.full;
        entry.keys = entry.full ? orr_keyspace_count(self->config.keyspace) : 0;
        entry.bytes = self->lineage.offset - replica->sent;
        orr_sync_history_add(&self->syncs, &entry);
    }
}

void
orr_replication_begin_leave(OrrReplication *self, OrrTime until)
{
    self->leaves_until = MAX(self->leaves_until, until);
}

void
orr_primary_on_request(OrrReplication *self, OrrNow now, const OrrAddress *from,
                       const OrrMessage *message, OrrEffects *out)
{
    OrrLineage asker;

    if (!orr_id_equal(&message->sync.shard, &self->config.shard)) {
        send_refusal(self, from, ORR_SYNC_OTHER_SHARD, out);
        return;
    }
    if (self->role != ORR_REPLICATION_LEADING || message->sync.epoch > self->epoch) {
        send_refusal(self, from, ORR_SYNC_NOT_PRIMARY, out);
        return;
    }
    if (orr_lineage_decode(message->sync.records, &asker) != ORR_OK) {
        return; /* a peer of another version: silence makes it ask again, with back-off */
    }
    if (is_answered(self, now, &message->sender, from)) {
        return;
    }

    Replica *replica = attach(self, now, &message->sender, from);

    if (replica == NULL) {
        orr_sync_trace(self, ORR_TRACE_SYNC_REFUSED, &message->sender, 0, 0,
                       "a primary has at most 64 replicas", out);
        send_refusal(self, from, ORR_SYNC_BUSY, out);
        return;
    }
    answer(self, replica, &asker,
           message->sync.count == PARTIAL_ONLY && now.mono_ns >= self->leaves_until, out);
    note_sync(self, now, &message->sender);
}

/* Streaming */

static void
send_stream(OrrReplication *self, OrrNow now, Replica *replica, OrrBytes records, bool ask,
            OrrEffects *out)
{
    OrrSync sync = orr_sync_blank(self);

    sync.offset = replica->sent;
    sync.count = self->lineage.offset;
    sync.digest = ask ? STREAM_ACK_AT_ONCE : 0;
    sync.records = records;
    orr_sync_send(self, &replica->address, ORR_MESSAGE_STREAM, &sync, out);
    replica->sent += records.size;
    replica->sent_ns = now.mono_ns;
    self->counters.streams_sent++;
}

static bool
window_open(const OrrReplication *self, const Replica *replica)
{
    return replica->sent - replica->received < self->config.settings.sync_window_size ||
           replica->sent == replica->received;
}

/* Much at once is asked for when half of the window is under way: its acknowledgement is here
 * before the window closes. */
static bool
is_half_full(const OrrReplication *self, Replica *replica, size_t size)
{
    uint64_t end = replica->sent + size;

    if (end - replica->asked < self->config.settings.sync_window_size / 2) {
        return false;
    }
    replica->asked = end;
    return true;
}

/* Sends what the window allows, at a size that keeps memory small. False: `replica` is gone. */
static bool
pump_stream(OrrReplication *self, OrrNow now, Replica *replica, bool ask, OrrEffects *out)
{
    uint64_t end = self->lineage.offset;

    if (replica->sent < self->backlog.start) {
        put_off(self, replica, "fell out of the backlog", out);
        return false;
    }
    ask = ask && !replica->copying;
    if (ask && replica->sent == end) {
        send_stream(self, now, replica, ORR_BYTES_EMPTY, true, out);
    }
    while (replica->sent < end && window_open(self, replica)) {
        OrrBytes records = orr_backlog_read(&self->backlog, replica->sent, ORR_SYNC_CHUNK_SIZE);
        bool half_full;

        if (records.size == 0) {
            put_off(self, replica, "asks from the middle of a record", out);
            return false;
        }
        half_full = is_half_full(self, replica, records.size);
        send_stream(self, now, replica, records,
                    half_full || (ask && replica->sent + records.size == end), out);
    }
    return true;
}

/* A burst of writes must not push out of a small backlog what a healthy replica has yet to get.
 */
static void
keep_unsent(OrrReplication *self, OrrNow now)
{
    self->backlog.keep_from = UINT64_MAX;
    for (size_t i = 0; i < self->replica_count; i++) {
        const Replica *replica = &self->replicas[i];

        if (!replica->copying &&
            now.mono_ns - replica->heard_ns < 2 * orr_sync_heartbeat(self)) {
            self->backlog.keep_from = MIN(self->backlog.keep_from, replica->sent);
        }
    }
    self->backlog.keeps = self->backlog.keep_from != UINT64_MAX;
}

void
orr_primary_flush(OrrReplication *self, OrrNow now, bool ask_acks, OrrEffects *out)
{
    self->dirty = false;
    self->gathered = 0;
    for (size_t i = self->replica_count; i-- > 0;) {
        Replica *replica = &self->replicas[i];

        if (replica->copying && !replica->begun) {
            orr_primary_begin_copy(self, replica, out);
        }
        if (replica->copying && !replica->begun) {
            continue;
        }
        if (pump_stream(self, now, replica, ask_acks, out) && replica->copying) {
            orr_primary_pump_copy(self, replica, out);
        }
    }
    keep_unsent(self, now);
}

void
orr_primary_flush_stream(OrrReplication *self, OrrNow now, OrrEffects *out)
{
    self->dirty = false;
    self->gathered = 0;
    for (size_t i = self->replica_count; i-- > 0;) {
        Replica *replica = &self->replicas[i];

        self->dirty |= replica->copying;
        if (!replica->copying || replica->begun) {
            (void)pump_stream(self, now, replica, false, out);
        }
    }
    keep_unsent(self, now);
}

bool
orr_replication_has_room(const OrrReplication *self, OrrNow now)
{
    for (size_t i = 0; i < self->replica_count; i++) {
        const Replica *replica = &self->replicas[i];
        bool waits = replica->copying && !replica->begun;

        if (!waits && self->lineage.offset - replica->sent > self->backlog.limit / 2 &&
            now.mono_ns - replica->moved_ns < PATIENCE_NS) {
            return false;
        }
    }
    return true;
}

void
orr_primary_announce(OrrReplication *self, OrrNow now, OrrEffects *out)
{
    (void)now;
    for (size_t i = 0; i < self->replica_count; i++) {
        send_continue(self, &self->replicas[i], out);
    }
}

/* Acknowledgements */

void
orr_primary_on_ack(OrrReplication *self, OrrNow now, const OrrMessage *message, OrrEffects *out)
{
    size_t index = 0;
    Replica *replica = find_replica(self, &message->sender, &index);
    const OrrSync *sync = &message->sync;
    bool whole = message->type == ORR_MESSAGE_STREAM_ACK;
    uint64_t received = whole ? MAX(sync->offset, sync->digest) : sync->offset;

    if (self->role != ORR_REPLICATION_LEADING || replica == NULL ||
        !orr_id_equal(&sync->shard, &self->config.shard) || received > replica->sent) {
        return; /* of an earlier attachment */
    }
    replica->heard_ns = now.mono_ns;
    if (received > replica->received || sync->count > replica->chunks_acked) {
        replica->moved_ns = now.mono_ns;
    }
    replica->received = MAX(replica->received, received);
    if (whole) {
        replica->acked = MAX(replica->acked, sync->offset);
    }
    if (message->type == ORR_MESSAGE_SYNC_ACK) {
        if (sync->count <= replica->chunks_sent) {
            replica->chunks_acked = MAX(replica->chunks_acked, sync->count);
        }
    } else if (replica->copying && replica->all_read) {
        replica->copying = false;
        self->counters.full_syncs_done++;
        orr_sync_history_end(&self->syncs, now, &replica->id, replica->bytes_sent);
        orr_sync_trace(self, ORR_TRACE_SYNC_FULL_DONE, &replica->id, replica->bytes_sent,
                       replica->records_sent, NULL, out);
    }
    if (replica->sent < self->lineage.offset || (replica->copying && !replica->all_read)) {
        self->dirty = true;
    }
}

uint32_t
orr_replication_acked(const OrrReplication *self, uint64_t offset)
{
    uint32_t count = 0;

    for (size_t i = 0; i < self->replica_count; i++) {
        count += !self->replicas[i].copying && self->replicas[i].acked >= offset;
    }
    return count;
}

void
orr_replication_ask_acks(OrrReplication *self, OrrNow now, OrrEffects *out)
{
    if (self->role == ORR_REPLICATION_LEADING) {
        orr_primary_flush(self, now, true, out);
    }
}

uint32_t
orr_replication_good_replicas(const OrrReplication *self, OrrNow now, OrrTime within_ns)
{
    uint32_t count = 0;

    for (size_t i = 0; i < self->replica_count; i++) {
        count +=
            !self->replicas[i].copying && self->replicas[i].heard_ns >= now.mono_ns - within_ns;
    }
    return count;
}

/* Time */

static OrrTime
patience(const OrrReplication *self, const Replica *replica)
{
    return self->config.settings.node_timeout_ns * (replica->copying ? 2 : 4);
}

void
orr_primary_step(OrrReplication *self, OrrNow now, OrrEffects *out)
{
    for (size_t i = self->replica_count; i-- > 0;) {
        Replica *replica = &self->replicas[i];

        if (now.mono_ns >= replica->heard_ns + patience(self, replica)) {
            detach(self, replica);
        } else if (now.mono_ns >= replica->sent_ns + orr_sync_heartbeat(self)) {
            send_stream(self, now, replica, ORR_BYTES_EMPTY, false, out);
        }
    }
}

OrrTime
orr_primary_deadline(const OrrReplication *self)
{
    OrrTime deadline = ORR_NEVER;
    OrrTime heartbeat = orr_sync_heartbeat(self);

    for (size_t i = 0; i < self->replica_count; i++) {
        const Replica *replica = &self->replicas[i];
        OrrTime until = replica->heard_ns + patience(self, replica);

        deadline = MIN(deadline, until);
        deadline = MIN(deadline, replica->sent_ns + heartbeat);
    }
    return deadline;
}
