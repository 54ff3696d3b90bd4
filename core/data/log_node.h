/* log_node.h - functions of the log that only the node uses. */
#ifndef ORR_DATA_LOG_NODE_H
#define ORR_DATA_LOG_NODE_H

#include <orrery/log.h>

/* A trailer is bytes of the caller that a snapshot carries in its last entry. Recovery does not
 * apply them, and earlier releases skip them. */
typedef void (*OrrLogTrailerSink)(void *context, OrrBytes trailer);

/* Adds bytes to the trailer of the snapshot that is being written. */
void orr_log_add_trailer(OrrLog *log, OrrBytes bytes);
/* Adds the pieces of the incomplete values to a snapshot that has just begun. The log beside it
 * has only their later pieces. */
void orr_log_add_incomplete(OrrLog *log, const OrrKeyspace *keyspace);
/* Adds the newest version to a snapshot that has just begun. Its record may have been deleted,
 * and a replica would ignore a write that used the version again. */
void orr_log_add_version(OrrLog *log, OrrVersion version);
/* These are the two halves of orr_log_step(). The first returns true when it has read all
 * records, and syncs the log as `op`. If that succeeds, call the second, and otherwise
 * orr_log_stored(). A power cut then cannot leave a whole snapshot without its log. */
bool orr_log_write_records(OrrLog *log, const OrrKeyspace *keyspace, size_t budget, uint64_t op,
                           OrrEffects *out);
void orr_log_end_snapshot(OrrLog *log, uint64_t end_op, OrrEffects *out);
/* The loader passes the trailer to `sink`, with the context of its other sink, before it reads
 * the logs. */
void orr_log_loader_on_trailer(OrrLogLoader *loader, OrrLogTrailerSink sink);
/* An earlier release has applied the first parts of a command at once (group_parts.h). The
 * loader applies them, too, if this function finds that a meta entry counts their bytes. */
typedef bool (*OrrLogCountsParts)(void *context, OrrBytes meta, size_t size);
void orr_log_loader_on_parts(OrrLogLoader *loader, OrrLogCountsParts counts_parts);
/* Call it before a flush of new entries. While the log has no mark of a sync, it then says
 * which entries are too old for a power cut to take. */
void orr_log_tell_ages(OrrLog *log, OrrTime mono_ns);
/* Returns the number of the last synced entry. The result is 0 until the beginning of the
 * present generation is synced, and the log before it. */
uint64_t orr_log_synced_sequence(const OrrLog *log);

#endif
