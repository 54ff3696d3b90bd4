/* stranded.h - a forgotten node lists the writes that its shard lacks. */
#ifndef ORR_NODE_STRANDED_H
#define ORR_NODE_STRANDED_H

#include "node/internal.h"

/* This node has just learned that it is forgotten. */
void orr_stranded_on_forgotten(OrrNode *node, OrrEffects *out);
/* This node is forgotten, and may just have heard that the other members are, too. */
void orr_stranded_on_facts(OrrNode *node, OrrEffects *out);
/* Answers the probe of a forgotten member, which has announced these capabilities. */
void orr_stranded_answer(OrrNode *node, const OrrAddress *to, const OrrMember *member,
                         uint64_t capabilities, OrrEffects *out);
/* Returns false if the message is no summary. */
bool orr_stranded_take_summary(OrrNode *node, const OrrMessage *message, OrrEffects *out);

#endif
