/* stranded.h - a forgotten node lists the writes that its shard lacks. */
#ifndef ORR_NODE_STRANDED_H
#define ORR_NODE_STRANDED_H

#include "node/internal.h"

/* A QUIESCED with this flag is for orr_stranded_on_summary(). */
#define ORR_QUIESCE_HAS_SUMMARY 2u

/* This node has just learned that it is forgotten. */
void orr_stranded_on_forgotten(OrrNode *node, OrrEffects *out);
/* This node is forgotten, and may just have heard that the other members are, too. */
void orr_stranded_on_facts(OrrNode *node, OrrEffects *out);
/* Tells a forgotten member of this node's shard which data the shard has. */
void orr_stranded_send_summary(OrrNode *node, const OrrAddress *to, const OrrMember *member,
                               OrrEffects *out);
void orr_stranded_on_summary(OrrNode *node, OrrMember *peer, const OrrMove *summary);

#endif
