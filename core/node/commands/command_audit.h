/* command_audit.h - AUDIT: the commands with which `orrery audit` compares the members of a
 * shard (docs/audit.md).
 *
 *   command_audit.c       the table; sums of slots, digests of keys, one key with its versions
 *   command_audit_sync.c  repair, and the history of synchronisations
 *   command_audit_lww.c   stamps, merges and comparisons of `replication: lww`
 *
 * Each member answers from its own data, whatever its role. Digests cover the data that clients
 * see, and no versions. They are the same in all releases and on all machines.
 */
#ifndef ORR_NODE_COMMAND_AUDIT_H
#define ORR_NODE_COMMAND_AUDIT_H

#include "node/clients/client.h"
#include "node/commands/command.h"

static inline void
orr_audit_reply_text(OrrReply *reply, const char *name, const char *text)
{
    orr_reply_bulk_string(reply, name);
    orr_reply_bulk_string(reply, text);
}

static inline void
orr_audit_reply_number(OrrReply *reply, const char *name, int64_t number)
{
    orr_reply_bulk_string(reply, name);
    orr_reply_integer(reply, number);
}

/* The version of a key, or of one of its fields, as a bulk string. */
void orr_audit_reply_stamps(OrrReply *reply, const OrrNode *node, OrrBytes key,
                            const OrrBytes *field);

void orr_audit_run_export(OrrCommandContext *context);
void orr_audit_run_merge(OrrCommandContext *context);
void orr_audit_run_sync(OrrCommandContext *context);
void orr_audit_run_state(OrrCommandContext *context);
void orr_audit_run_history(OrrCommandContext *context);
void orr_audit_run_rewrite(OrrCommandContext *context);

#endif
