/* replication_node.h - functions of the replication that only the node of this library uses. */
#ifndef ORR_DATA_REPLICATION_NODE_H
#define ORR_DATA_REPLICATION_NODE_H

#include <orrery/log.h>
#include <orrery/replication.h>

/* True if this primary has replaced that member as primary, and the member has not asked for
 * data since. The member then does not know the age of its data, and starts no election. */
bool orr_replication_has_replaced(const OrrReplication *self, const OrrId *member);

/* True if this primary would answer that SYNC_REQUEST with its data, now or later. */
bool orr_replication_would_send(const OrrReplication *self, const OrrMessage *request);
/* True if the sender of that SYNC_REQUEST has data that this primary has lost, and a hand-over
 * would drop writes that the primary has taken since. */
bool orr_replication_has_diverged(const OrrReplication *self, const OrrMessage *request);
/* True if the shard has started again from no data, and a full copy would replace the data from
 * before at the sender of that SYNC_REQUEST. */
bool orr_replication_has_begun_anew(const OrrReplication *self, const OrrMessage *request);

/* From now on only a full copy can bring these data and an earlier copy of them into step. The
 * mark is in the lineage, so it is stored, and passed on with the data. */
void orr_replication_renew_copies(OrrReplication *self);
/* A provisional primary gives way to a replica with unrelated data, however little that is. One
 * that no election has chosen does so also if these data are of an earlier epoch. */
void orr_replication_set_provisional(OrrReplication *self, bool provisional, bool is_elected);
/* The function gets each record of the stream before the keyspace does, with the context of the
 * sink. */
void orr_replication_watch(OrrReplication *self, OrrRecordFunc before_apply);
/* The primary sends nothing more to this member. Call it when the member is forgotten: it gets
 * no table of open slots then, and could be elected later with keys that it takes for strays.
 */
void orr_replication_detach(OrrReplication *self, const OrrId *member);
/* The primary takes no more writes until then. So it sends a full copy also to a replica that
 * would rather wait, because earlier copies could not keep up with the writes. */
void orr_replication_begin_leave(OrrReplication *self, OrrTime until);
/* The replica cannot say how old its data is until it has caught up with its primary again. */
void orr_replication_forget_age(OrrReplication *self);
/* If this replica waits for the answer to its SYNC_REQUEST, it repeats the request soon. */
void orr_replication_hurry_request(OrrReplication *self, OrrNow now);

/* While `on`, replicas acknowledge only what they have synced, as with `appendfsync: always`.
 */
void orr_replication_sync_acks(OrrReplication *self, bool on);
/* The same holds for this replica alone while it stores a full copy. */
void orr_replication_set_storing(OrrReplication *self, bool on);
/* True if the primary waits for an acknowledgement that needs a sync of this replica's log. */
bool orr_replication_owes_sync(const OrrReplication *self);
/* The shard has other members, so the backlog may grow to its full size. The loss ledger is
 * made from it. */
void orr_replication_expect_replicas(OrrReplication *self);
/* Keys of another shard are about to be written. A small backlog grows, so that they do not
 * push the replicas out of it, until orr_replication_expect_replicas() finds that these have
 * them. */
void orr_replication_expect_import(OrrReplication *self);
/* A client has deleted a key or field that this primary lacks. If the replaced primary may have
 * it and bring it back, orr_replication_lose_deletes() will list that delete, too. */
void orr_replication_note_missed_delete(OrrReplication *self, const OrrRecord *record);
typedef bool (*OrrSlotTest)(const void *context, uint16_t slot);
/* Lists the deletes from before `epoch` that this node still knows of, in the slots
 * for which `is_lost` is true. */
void orr_replication_lose_deletes(OrrReplication *self, uint64_t epoch, OrrSlotTest is_lost,
                                  const void *context, OrrEffects *out);
/* Puts the last deletes into the trailer of the snapshot that `log` has just begun. That
 * snapshot replaces the log from which a restarted node would list them. */
void orr_replication_save_deletes(OrrReplication *self, OrrLog *log);
void orr_replication_restore_deletes(OrrReplication *self, OrrBytes trailer);
/* A lost FLUSH names no keys. So after a full copy has replaced the keyspace `old`, this lists
 * the keys that are back in the flushed slots for which `is_owned` holds. After lost writes
 * under lww, it also lists the keys that differ. */
void orr_replication_list_differences(OrrReplication *self, const OrrKeyspace *old,
                                      OrrSlotTest is_owned, const void *context,
                                      OrrEffects *out);
/* As orr_replication_lose_slots(), for the keys with a version above `after`. */
void orr_replication_lose_keys(OrrReplication *self, const OrrSlotRange *range,
                               OrrVersion after, OrrEffects *out);
/* Lists the writes after this offset, and keeps them. The ledger counts as incomplete if the
 * backlog begins later. With `scans` it then also lists all keys that may be that new. */
void orr_replication_lose_after(OrrReplication *self, uint64_t offset, bool scans,
                                OrrEffects *out);
/* Lists one write in the ledger. */
void orr_replication_lose_write(OrrReplication *self, const OrrRecord *record, OrrEffects *out);
/* Marks the ledger as incomplete, because writes are lost that this node cannot name. */
void orr_replication_lose_unknown(OrrReplication *self);
/* Does the same for deletes that an lww member no longer remembers, and says so in the log. */
void orr_replication_lose_dropped_deletes(OrrReplication *self, OrrEffects *out);
/* 0: the loss ledger lists every write that this node has dropped. Otherwise writes of this
 * version or a later one may be missing. */
OrrVersion orr_replication_ledger_gap(const OrrReplication *self);

#endif
