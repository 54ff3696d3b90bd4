/* command_rebalance.h - CLUSTER REBALANCE: command_rebalance.c has its actions and the status,
 * command_rebalance_options.c reads the options. Private. */
#ifndef ORR_NODE_COMMAND_REBALANCE_H
#define ORR_NODE_COMMAND_REBALANCE_H

#include "node/commands/command.h"
#include "node/commands/command_cluster.h"
#include "node/rebalance/kept_plan.h"

/* Groups of options. An action allows some of them. */
#define ORR_OPTIONS_VERSION 1u
#define ORR_OPTIONS_START 2u
#define ORR_OPTIONS_MOVES 4u
#define ORR_OPTIONS_PLANNING 8u
#define ORR_OPTIONS_PACE 16u
#define ORR_OPTIONS_ABORT 32u

typedef struct OrrRebalanceOptions {
    OrrCommandContext *context;
    unsigned given; /* groups */
    bool has_strategy;
    uint64_t version;
    OrrKeptPlan *draft;
    GArray *shards; /* of OrrPlanShard: those that have slots or could take some */
    uint32_t threshold_ppm;
} OrrRebalanceOptions;

/* Reads the words after the action. False: they are wrong, and the client has the error. Clear
 * `options` in either case. */
bool orr_rebalance_options_read(OrrCommandContext *context, unsigned allowed,
                                OrrRebalanceOptions *options);
void orr_rebalance_options_clear(OrrRebalanceOptions *options);

void orr_cluster_rebalance(OrrCommandContext *context);
/* Appends the status as lines of INFO. */
void orr_rebalance_info(const OrrNode *node, GString *text);

#endif
