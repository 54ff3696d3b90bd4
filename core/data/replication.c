#include "base/xxh3.h"
#include "data/replication_kind.h"
#include "data/replication_state.h"

#include <glib.h>

/* Bytes of backlog while slots arrive: twice what their source sends ahead of an answer. */
#define BACKLOG_IMPORT ((size_t)8 << 20)
/* Bytes of backlog of a node that never had a replica, nor was one: it may get one soon. */
#define BACKLOG_ALONE ((size_t)1 << 20)

#define XXH_INLINE_ALL
#include <xxhash.h>

OrrReplication *
orr_replication_new(const OrrReplicationConfig *config)
{
    const OrrReplicationMachine *machine = orr_replication_kind(&config->settings)->machine;
    OrrReplication *self = g_malloc0(machine->size);

    self->machine = machine;
    self->config = *config;
    self->ledger = orr_ledger_new();
    self->rng = orr_rng_stream(config->seed, orr_bytes_of_string("replication"));
    self->in_sync_ns = -1;
    orr_backlog_init(&self->backlog, MIN(config->settings.backlog_size, BACKLOG_ALONE));
    if (machine->init != NULL) {
        machine->init(self);
    }
    return self;
}

void
orr_replication_set(OrrReplication *self, const OrrSettings *settings)
{
    size_t backlog_size = self->config.settings.backlog_size;

    self->config.settings = *settings;
    self->config.settings.backlog_size = backlog_size;
}

void
orr_replication_expect_replicas(OrrReplication *self)
{
    size_t size = self->config.settings.backlog_size;

    for (size_t i = 0; i < self->replica_count && self->backlog.limit > size; i++) {
        if (self->lineage.offset - self->replicas[i].received > size / 2) {
            return; /* the replica still needs the room of an import */
        }
    }
    self->backlog.limit = size;
}

void
orr_replication_expect_import(OrrReplication *self)
{
    if (self->replica_count > 0) {
        self->backlog.limit = MAX(self->backlog.limit, BACKLOG_IMPORT);
    }
}

void
orr_replication_free(OrrReplication *self)
{
    if (self != NULL) {
        if (self->machine->clear != NULL) {
            self->machine->clear(self);
        }
        orr_replica_drop_copy(self);
        orr_backlog_clear(&self->backlog);
        orr_backlog_clear(&self->deletes);
        orr_ledger_free(self->ledger);
        g_free(self->replicas);
        g_free(self->syncs.entries);
        g_free(self->chunk);
        g_free(self);
    }
}

/* Shared by both roles */

OrrSync
orr_sync_blank(const OrrReplication *self)
{
    const OrrHistory *newest = orr_lineage_newest(&self->lineage);

    return (OrrSync){
        .shard = self->config.shard,
        .history = newest != NULL ? newest->id : 0,
        .offset = self->lineage.offset,
        .epoch = self->epoch,
    };
}

void
orr_sync_send(OrrReplication *self, const OrrAddress *to, OrrMessageType type,
              const OrrSync *sync, OrrEffects *out)
{
    OrrMessage message;

    orr_message_begin(&message, type, 0);
    message.sync = *sync;
    orr_sender_send(self->config.sender, out, to, &message);
}

void
orr_sync_advance(OrrReplication *self, OrrBytes records)
{
    while (records.size > 0) {
        size_t size = orr_backlog_record_size(records);
        OrrRecordKind kind = orr_backlog_record_kind(records);

        g_assert(size > 0);
        orr_backlog_append(&self->backlog, orr_bytes(records.data, size));
        if (orr_sync_is_delete(kind) || kind == ORR_RECORD_GROUP) {
            orr_losses_keep_deletes(self, orr_bytes(records.data, size));
        }
        records = orr_bytes(records.data + size, records.size - size);
    }
    self->lineage.offset = self->backlog.end;
}

uint64_t
orr_sync_digest_of(OrrBytes record)
{
    return orr_xxh3(record, 0);
}

void
orr_sync_trace(const OrrReplication *self, OrrTraceKind kind, const OrrId *other,
               uint64_t value, uint64_t count, const char *text, OrrEffects *out)
{
    OrrTrace trace = orr_trace(kind);

    trace.node = self->config.self;
    trace.shard = self->config.shard;
    trace.other = *other;
    trace.value = value;
    trace.count = count;
    if (text != NULL) {
        orr_trace_set_text(&trace, orr_bytes_of_string(text));
    }
    orr_effects_trace(out, &trace);
}

/* Recovery */

/* A copy that had begun its log anew and was killed before its snapshot was whole: what follows
 * does not continue what is here. */
static bool
breaks_off(const OrrReplication *self, const OrrLineage *lineage)
{
    return self->restored && lineage->offset != self->lineage.offset;
}

OrrStatus
orr_replication_restore(OrrReplication *self, const OrrLineage *lineage)
{
    self->broken_off |= breaks_off(self, lineage);
    if (self->broken_off) {
        return ORR_REFUSED;
    }
    if (!self->restored) {
        orr_backlog_restart(&self->backlog, lineage->offset);
    }
    self->lineage = *lineage;
    self->restored = true;
    return ORR_OK;
}

OrrStatus
orr_replication_replay(OrrReplication *self, OrrBytes records)
{
    OrrBytes rest = records;

    if (self->broken_off) {
        return ORR_REFUSED;
    }
    while (rest.size > 0) {
        size_t size = orr_backlog_record_size(rest);

        if (size == 0) {
            return ORR_INVALID;
        }
        rest = orr_bytes(rest.data + size, rest.size - size);
    }
    orr_sync_advance(self, records);
    self->restored = true;
    return ORR_OK;
}

void
orr_replication_reset(OrrReplication *self, const OrrId *shard, OrrKeyspace *keyspace)
{
    self->machine->rest(self);
    self->config.shard = *shard;
    self->config.keyspace = keyspace;
    self->epoch = 0;
    self->start_offset = 0;
    self->in_sync_ns = -1;
    self->lineage.count = 0;
    self->lineage.offset = 0;
    self->stored = 0;
    self->restored = false;
    self->broken_off = false;
    orr_backlog_restart(&self->backlog, 0);
    orr_backlog_restart(&self->deletes, 0);
}

/* Inputs of the machine */

OrrStatus
orr_replication_lead(OrrReplication *self, OrrNow now, uint64_t epoch, uint64_t start_offset,
                     OrrEffects *out)
{
    return self->machine->lead(self, now, epoch, start_offset, out);
}

void
orr_replication_follow(OrrReplication *self, OrrNow now, const OrrId *primary,
                       const OrrAddress *address, uint64_t epoch, uint64_t start_offset,
                       OrrEffects *out)
{
    self->machine->follow(self, now, primary, address, epoch, start_offset, out);
}

void
orr_replication_rest(OrrReplication *self)
{
    self->machine->rest(self);
}

OrrStatus
orr_replication_append(OrrReplication *self, OrrNow now, OrrBytes records, OrrEffects *out)
{
    return self->machine->append(self, now, records, out);
}

void
orr_replication_flush(OrrReplication *self, OrrNow now, OrrEffects *out)
{
    self->machine->flush(self, now, out);
}

OrrStatus
orr_replication_received(OrrReplication *self, OrrNow now, const OrrAddress *from,
                         const OrrMessage *message, OrrEffects *out)
{
    return self->machine->received(self, now, from, message, out);
}

void
orr_replication_link(OrrReplication *self, OrrNow now, const OrrAddress *peer,
                     OrrLinkState state, OrrEffects *out)
{
    self->machine->link(self, now, peer, state, out);
}

void
orr_replication_stored(OrrReplication *self, OrrNow now, uint64_t offset, OrrEffects *out)
{
    self->machine->stored(self, now, offset, out);
}

void
orr_replication_pulse(OrrReplication *self, OrrNow now, const OrrId *sender, uint64_t epoch,
                      uint64_t offset)
{
    self->machine->pulse(self, now, sender, epoch, offset);
}

void
orr_replication_step(OrrReplication *self, OrrNow now, OrrEffects *out)
{
    self->machine->step(self, now, out);
}

OrrTime
orr_replication_deadline(const OrrReplication *self)
{
    return self->machine->deadline(self);
}

/* Output */

static uint64_t
mix(uint64_t digest, uint64_t value)
{
    return XXH64(&value, sizeof value, digest);
}

uint64_t
orr_replication_digest(const OrrReplication *self)
{
    uint64_t digest = mix(self->role, self->lineage.offset);

    for (size_t i = 0; i < self->lineage.count; i++) {
        digest = mix(digest, self->lineage.histories[i].id);
    }
    for (size_t i = 0; i < self->replica_count; i++) {
        const Replica *replica = &self->replicas[i];

        digest = mix(digest, replica->sent);
        digest = mix(digest, replica->received);
        digest = mix(digest, replica->chunks_sent * 2 + replica->copying);
    }
    digest = mix(digest, self->epoch);
    digest = mix(digest, (uint64_t)self->asking);
    digest = mix(digest, self->copy.records);
    digest = mix(digest, orr_ledger_total(self->ledger));
    return mix(digest, self->rng.word[0]);
}

void
orr_replication_view(const OrrReplication *self, OrrReplicationView *view)
{
    const OrrHistory *newest = orr_lineage_newest(&self->lineage);

    *view = self->counters;
    view->role = self->role;
    view->offset = self->lineage.offset;
    view->history = newest != NULL ? newest->id : 0;
    view->data_epoch = newest != NULL ? newest->epoch : 0;
    view->link_up = self->role == ORR_REPLICATION_FOLLOWING && self->asking == ASKING_FOLLOWS;
    view->loading = self->role == ORR_REPLICATION_FOLLOWING && self->asking == ASKING_LOADS;
    view->in_sync_ns = self->in_sync_ns;
    view->heard_ns = self->heard_ns;
    view->replica_count = (uint32_t)self->replica_count;
    view->full_syncs = 0;
    for (size_t i = 0; i < self->replica_count; i++) {
        view->full_syncs += self->replicas[i].copying;
    }
    view->backlog_start = self->backlog.start;
    view->backlog_bytes = self->backlog.room;
}

OrrReplicationState
orr_replication_state(const OrrReplication *self)
{
    const OrrHistory *newest = orr_lineage_newest(&self->lineage);

    return (OrrReplicationState){
        .offset = self->lineage.offset,
        .data_epoch = newest != NULL ? newest->epoch : 0,
        .in_sync_ns = self->in_sync_ns,
        .loading = self->asking == ASKING_LOADS,
    };
}

uint64_t
orr_replication_bytes_since(const OrrReplication *self, uint64_t offset)
{
    return (self->lineage.offset - offset) * self->replica_count;
}

uint64_t
orr_replication_offset(const OrrReplication *self)
{
    return self->lineage.offset;
}

const OrrLineage *
orr_replication_lineage(const OrrReplication *self)
{
    return &self->lineage;
}

OrrStatus
orr_replication_replica(const OrrReplication *self, size_t index, OrrReplicaView *view)
{
    if (index >= self->replica_count) {
        return ORR_NOT_FOUND;
    }

    const Replica *replica = &self->replicas[index];

    *view = (OrrReplicaView){.id = replica->id,
                             .address = replica->address,
                             .acked_offset = replica->acked,
                             .heard_ns = replica->heard_ns,
                             .copying = replica->copying};
    return ORR_OK;
}

const OrrLedger *
orr_replication_ledger(const OrrReplication *self)
{
    return self->ledger;
}
