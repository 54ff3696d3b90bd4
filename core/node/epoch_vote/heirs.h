/* heirs.h - the slots of a cache's dead node go to the living */
#ifndef ORR_NODE_HEIRS_H
#define ORR_NODE_HEIRS_H

#include <orrery/node.h>
#include <orrery/slotmap.h>

typedef struct OrrHeirs {
    OrrTime inherit_at; /* when slots of dead nodes are due; ORR_NEVER */
    bool speaks;        /* this node wants to give away the slots of the dead */
    bool may_speak;     /* it has been heard by a majority just now */
    OrrTime since;      /* the voters are asked; 0: not now */
    OrrTime at;         /* they are asked again, or no more */
} OrrHeirs;

void orr_node_heirs_begin(OrrNode *node);
OrrTime orr_node_heirs_deadline(const OrrNode *node);

/* Members or slots have changed: who is dead, and when are its slots due? */
void orr_node_note_dead_shards(OrrNode *node);
void orr_node_heirs_time(OrrNode *node, OrrEffects *out);
/* A claim gives slots of another shard to this one. */
void orr_node_expect_heritage(OrrNode *node, const OrrSlotsRecord *claim);
/* This node has started as a primary, or has become one. */
void orr_node_resume_heritage(OrrNode *node);
/* At the end of each step: looks whether the voters agree. */
void orr_node_settle_heritage(OrrNode *node);
/* This node's shard has lost slots by a claim that it heard. */
void orr_node_note_heirs(OrrNode *node, const OrrSlotRange *range);

#endif
