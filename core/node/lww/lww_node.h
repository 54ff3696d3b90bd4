/* lww_node.h - `replication: lww` in a node: every member of a shard takes writes.
 *
 *     command --reads--> keyspace <--what clients see--+
 *        `----records--> machine (lww.h) --------------+--> log, snapshots
 *                           ^                          `--> outbox --> mates, after the log
 *                           `-- messages of mates
 *
 * The machine has the versions of all keys, and its store is what the data files contain. The
 * node's keyspace is derived from it, so commands read as they always do.
 *
 * The shard still elects a primary, which votes and claims slots. Its stream rests.
 *
 * The setting says only what a member wants. All members of a shard change together, when all
 * want the same: era.c.
 */
#ifndef ORR_NODE_LWW_NODE_H
#define ORR_NODE_LWW_NODE_H

#include "node/base/map_change.h"
#include "node/data/limits.h"
#include "node/internal.h"

#include <orrery/lww.h>

/* The time for calls of node->lww.machine. Its records and messages leave at the end of the
 * step. */
static inline OrrNow
orr_node_lww_now(const OrrNode *node)
{
    return (OrrNow){.mono_ns = node->now.mono_ns, .wall_ms = node->context.cluster_ms};
}

static inline bool
orr_node_wants_lww(const OrrNode *node)
{
    return orr_replication_kind(&node->config.settings)->merges;
}

/* Steps */

/* Also when the node gives up its data: it knows no era afterwards. */
void orr_node_lww_free(OrrNode *node);
void orr_node_lww_time(OrrNode *node, OrrEffects *out);
OrrTime orr_node_lww_deadline(const OrrNode *node);
/* At the end of a step, if node->lww.inside exists. True if the shard has changed to async: the
 * stream must begin. */
bool orr_node_lww_settle(OrrNode *node, bool moves_keys, OrrEffects *out);
/* At the beginning, and when the settings have changed. */
void orr_node_lww_configure(OrrNode *node);

/* For OrrMapWorkers: an era of this node's shard is allowed, or a mate has begun it. */
void orr_era_on_decided(OrrNode *node, const OrrMapChange *change, OrrEffects *out);

/* Messages */

/* ORR_MESSAGE_LWW_STATUS and ORR_MESSAGE_LWW. */
void orr_node_on_lww(OrrNode *node, const OrrMember *peer, const OrrMessage *message);
/* Puts a message into the outbox. Sets `number` to the era and `version` to the shard. */
void orr_node_lww_send(OrrNode *node, const OrrId *mate, OrrMessageType type, OrrMove move);
/* True if this node runs lww, and the message is of its shard and era. */
bool orr_node_lww_accepts(const OrrNode *node, const OrrMember *peer, const OrrMove *move);
/* A short name of the node's shard, for messages and tokens. */
uint64_t orr_node_lww_shard(const OrrNode *node);
/* Before the log is flushed: the machine puts new operations into the outbox. */
void orr_node_lww_flush(OrrNode *node);
/* Afterwards: the outbox leaves, as soon as the log is as safe as the settings promise. */
void orr_node_lww_release(OrrNode *node, OrrEffects *out);

/* True if the shard may have changed to lww already. As its primary this node must not serve
 * until it has changed, too. */
bool orr_node_lww_must_begin(const OrrNode *node);

/* Writes, while node->lww.machine exists */

void orr_node_lww_write(OrrNode *node, const OrrRecord *record);
/* The same, but the delete of expired data is a write, too: a client has asked for it. */
void orr_node_lww_apply(OrrNode *node, const OrrRecord *record);
/* The record has the new value of a counter: writes the difference `by` instead. */
void orr_node_lww_add(OrrNode *node, const OrrRecord *record, int64_t by);
/* FLUSHALL has the mates delete the keys that this node has evicted. The first function notes
 * the writes before the deletes. The second sends that, with a token that covers the deletes.
 */
void orr_node_lww_note_flush(OrrNode *node);
void orr_node_lww_flush_evicted(OrrNode *node);
/* False if the value is too large for lww. */
bool orr_node_lww_fits(const OrrRecord *record);
bool orr_node_lww_has_failed(const OrrNode *node);
/* The error of the first write that failed since the last call, or NULL. */
const char *orr_node_lww_take_failure(OrrNode *node);
/* Forgets this node's copy of a key. False: other members still lack a write to it. */
bool orr_node_lww_evict(OrrNode *node, OrrBytes key);
/* True, once, if room was made for this command before it fetched its keys. Another eviction
 * could take these keys away again. */
bool orr_node_lww_take_room(OrrNode *node, bool *has_room);

/* Data files */

/* The meta with which a generation begins, while node->lww.machine exists. */
void orr_node_lww_meta(const OrrNode *node, OrrLogMeta *meta);
/* A generation of the log has begun. */
void orr_node_lww_note_generation(OrrNode *node);
/* Recovery has read a meta that is no lineage. */
void orr_node_lww_recover(OrrNode *node, OrrBytes meta);
/* All files are read, and the log exists. False: the versions in them are damaged. */
bool orr_node_lww_loaded(OrrNode *node);
/* The replication offset that all members report while they run lww. It stands still, so that
 * elections take all copies for equally good. */
uint64_t orr_node_lww_offset(const OrrNode *node);

#endif
