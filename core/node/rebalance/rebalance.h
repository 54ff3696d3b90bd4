/* rebalance.h - the plan that the cluster keeps, as the rest of a node calls it. keeper.h has
 * the design. */
#ifndef ORR_NODE_REBALANCE_REBALANCE_H
#define ORR_NODE_REBALANCE_REBALANCE_H

#include "node/base/map_change.h"

void orr_node_rebalance_begin(OrrNode *node);
void orr_node_rebalance_free(OrrNode *node);
/* Reads the quiet hours from the disk, once the node knows its members. */
void orr_node_rebalance_restore(OrrNode *node);
void orr_node_rebalance_reset(OrrNode *node, OrrEffects *out);
void orr_node_rebalance_time(OrrNode *node, OrrEffects *out);
bool orr_node_rebalance_waits(const OrrNode *node);
void orr_node_rebalance_settle(OrrNode *node, OrrEffects *out);
OrrTime orr_node_rebalance_deadline(const OrrNode *node);

static inline bool
orr_message_is_of_plan(OrrMessageType type)
{
    return type >= ORR_MESSAGE_PLAN_PREPARE && type <= ORR_MESSAGE_PLAN_HOURS;
}

void orr_node_on_plan(OrrNode *node, OrrMember *peer, const OrrMessage *message,
                      OrrEffects *out);
/* Leaves in OrrRebalance.sent_away only the slots of the active plan. */
void orr_plan_forget_ended(OrrNode *node, OrrEffects *out);
/* For OrrMapWorkers. The caller commits the plan to disk. */
void orr_plan_on_decided(OrrNode *node, const OrrMapChange *change, OrrEffects *out);
void orr_node_on_measured(OrrNode *node, const OrrEvent *event);

#endif
