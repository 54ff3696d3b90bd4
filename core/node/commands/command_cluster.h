/* command_cluster.h - the files of CLUSTER: command_cluster.c has its table and what only
 * reads, command_cluster_members.c and command_cluster_slots.c what changes. Private. */
#ifndef ORR_NODE_COMMAND_CLUSTER_H
#define ORR_NODE_COMMAND_CLUSTER_H

#include "node/base/proposals.h"
#include "node/clients/client.h"
#include "node/commands/command.h"

/* For whoever reads the story: an operator said this. */
void orr_cluster_trace_admin(OrrCommandContext *context);
/* Arguments; if they are wrong, the client is told. */
bool orr_cluster_parse_slot(OrrCommandContext *context, OrrBytes text, uint16_t *slot);
/* The same without a word: NULL, there is no such member. */
OrrMember *orr_cluster_find_node(OrrCommandContext *context, OrrBytes text);
OrrMember *orr_cluster_parse_node(OrrCommandContext *context, OrrBytes text);

/* Handlers */
void orr_cluster_bootstrap(OrrCommandContext *context);
void orr_cluster_meet(OrrCommandContext *context);
void orr_cluster_forget(OrrCommandContext *context);
void orr_cluster_forget_lost(OrrCommandContext *context);
void orr_cluster_replicate(OrrCommandContext *context);
void orr_cluster_failover(OrrCommandContext *context);
void orr_cluster_reset(OrrCommandContext *context);
void orr_cluster_bumpepoch(OrrCommandContext *context);
void orr_cluster_set_config_epoch(OrrCommandContext *context);
void orr_cluster_saveconfig(OrrCommandContext *context);
void orr_cluster_addslots(OrrCommandContext *context);
void orr_cluster_addslotsrange(OrrCommandContext *context);
void orr_cluster_delslots(OrrCommandContext *context);
void orr_cluster_delslotsrange(OrrCommandContext *context);
void orr_cluster_flushslots(OrrCommandContext *context);
void orr_cluster_setslot(OrrCommandContext *context);
void orr_cluster_migrateslots(OrrCommandContext *context);
void orr_cluster_getslotmigrations(OrrCommandContext *context);
void orr_cluster_cancelslotmigrations(OrrCommandContext *context);
void orr_cluster_migration(OrrCommandContext *context);
void orr_cluster_countkeysinslot(OrrCommandContext *context);
void orr_cluster_getkeysinslot(OrrCommandContext *context);
void orr_cluster_flushslot(OrrCommandContext *context);
void orr_cluster_slot_stats(OrrCommandContext *context);
/* True for a new node that has yet to hear from its seeds which slots have owners. */
bool orr_cluster_may_lack_owners(const OrrNode *node);
/* A command that gives up only empty slots calls this. True if it waits or is refused. */
bool orr_cluster_may_lack_keys(OrrCommandContext *context);
/* True if this shard may still have keys from before another shard owned these slots. The
 * command then waits or is refused. */
bool orr_cluster_awaits_old_keys(OrrCommandContext *context, OrrSlotRange range);
/* Proposes a change for the client. True: it is applied, and the caller replies. False: the
 * client has got an error, or waits until `later` answers it; NULL answers OK or the error. */
bool orr_cluster_propose(OrrCommandContext *context, const OrrMapChange *change,
                         OrrMapDone *later);
/* The same for a command that answers OK, and nothing more. */
void orr_cluster_change(OrrCommandContext *context, const OrrMapChange *change);
/* Answers OK when the node's list of members is on its disk. */
void orr_cluster_reply_when_saved(OrrCommandContext *context);

#endif
