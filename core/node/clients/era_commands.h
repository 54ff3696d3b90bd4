/* era_commands.h - for a kind of replication in which a command means more than its records
 * say: an increment, or a read that first asks other members. It is OrrEraKind.commands. */
#ifndef ORR_NODE_ERA_COMMANDS_H
#define ORR_NODE_ERA_COMMANDS_H

#include "node/clients/client.h"

typedef struct OrrEraCommands {
    /* The commands of node->clients.pipeline are about to run. */
    void (*prefetch)(OrrNode *node);
    /* True if the command may run now. Otherwise the client has an error, or is parked. */
    bool (*admits)(OrrNode *node, const OrrCommandContext *context);
    /* False: other nodes cannot run the command for this client, and the client is told. */
    bool (*may_forward)(OrrNode *node, const OrrCommandContext *context);
    void (*begin)(OrrNode *node, const OrrCommandContext *context);
    /* Writes a record of the command, in place of OrrEraKind.write. */
    void (*emit)(OrrNode *node, const OrrCommandContext *context, OrrRecord *record);
    /* The command has run, and its reply begins at `at`. */
    void (*finish)(OrrNode *node, OrrCommandContext *context, size_t at);
    /* True if other members may have keys that this one has evicted. */
    bool (*has_evicted)(const OrrNode *node);
} OrrEraCommands;

#endif
