/* client_lww.h - a client's commands while the shard runs `replication: lww`.
 *
 *     client_lww.c     commands that are refused; counters and deletes
 *     client_reads.c   read levels and tokens
 */
#ifndef ORR_NODE_CLIENT_LWW_H
#define ORR_NODE_CLIENT_LWW_H

#include "node/clients/era_commands.h"

#define ORR_TOKEN_SIZE_MAX (256u << 10) /* bytes of a client's token, for all shards */

typedef struct OrrReads OrrReads;

/* True if the command may run now. Otherwise the client has an error, or is parked. */
bool orr_client_lww_admits(OrrNode *node, const OrrCommandContext *context);
/* The command is about to run: makes its keys show what its writes will merge with. */
void orr_client_lww_begin(OrrNode *node, const OrrCommandContext *context);
/* Writes a record of the command. */
void orr_client_lww_emit(OrrNode *node, const OrrCommandContext *context, OrrRecord *record);
/* The command has run, and its reply begins at `at`. */
void orr_client_lww_finish(OrrNode *node, OrrCommandContext *context, size_t at);
/* Loads the versions that the commands of the pipeline will replace into the cache. */
void orr_client_lww_prefetch(OrrNode *node);

/* The part of orr_client_lww_admits() that waits for other members. */
bool orr_reads_admit(OrrNode *node, const OrrCommandContext *context);
/* True if the command waits, and has asked the mates for a read level. `*had_room` is then
 * set to the verdict on `maxmemory` at that time. */
bool orr_reads_has_asked(const OrrClient *client, bool *had_room);
/* True if a write waits for the versions of this key. The key must not be evicted then: a newer
 * write may have arrived after an answer, and the answer alone would undo it. */
bool orr_reads_are_fetching(const OrrNode *node, OrrBytes key);
/* Waiting commands ignore the answers to their questions, and ask the mates again. */
void orr_reads_ask_again(OrrNode *node);
/* False: other nodes would run the read without its level or token; the client is told. */
bool orr_reads_may_forward(OrrNode *node, const OrrCommandContext *context);
/* ORR_MESSAGE_LWW_READ and ORR_MESSAGE_LWW_VERSIONS. */
void orr_reads_on_message(OrrNode *node, const OrrMember *peer, const OrrMessage *message);
OrrReadLevel orr_reads_level(const OrrNode *node, const OrrClient *client);
void orr_reads_set_level(OrrClient *client, OrrReadLevel level);
/* Appends the token for all that the client has written, read or brought along. */
void orr_reads_token(OrrNode *node, OrrClient *client, GString *text);
/* Replaces the token that the client's commands wait for. False: it is none; nothing changed.
 */
bool orr_reads_set_token(OrrNode *node, OrrClient *client, OrrBytes text);

#endif
