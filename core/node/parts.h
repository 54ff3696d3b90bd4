/* parts.h - how a node drives its parts: parts.c has one row for each.
 *
 * What each part is for, its state, and what others may call stand in its own header.
 */
#ifndef ORR_NODE_PARTS_H
#define ORR_NODE_PARTS_H

#include <orrery/node.h>

void orr_parts_begin(OrrNode *node);
void orr_parts_free(OrrNode *node);
/* The node leaves its cluster, and begins again as if it were new. */
void orr_parts_reset(OrrNode *node, OrrEffects *out);
/* The settings have changed. */
void orr_parts_configure(OrrNode *node);
/* Time has passed, and the node lives. */
void orr_parts_time(OrrNode *node, OrrEffects *out);
/* True while a part has something under way that any step may bring to its end. */
bool orr_parts_wait(const OrrNode *node);
/* At the end of a step, when members or slots have changed, or something is under way. */
void orr_parts_settle(OrrNode *node, OrrEffects *out);
/* Looked at after each step. */
OrrTime orr_parts_deadline(const OrrNode *node);
/* Of data, clients and moves; after steps that concerned none of them it is still the same. */
OrrTime orr_parts_rest_deadline(const OrrNode *node);

#endif
