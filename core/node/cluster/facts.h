/* facts.h - what a fact of a peer changes here */
#ifndef ORR_NODE_FACTS_H
#define ORR_NODE_FACTS_H

#include <orrery/bus.h>
#include <orrery/members.h>
#include <orrery/node.h>

/* The facts that a sender tells of itself. */
typedef struct OrrSpeaker {
    uint64_t capabilities; /* ORR_CAN_...; 0 if it does not say */
    OrrBytes contact;      /* lent from the facts; empty if it does not say */
} OrrSpeaker;

OrrSpeaker orr_node_take_facts(OrrNode *node, OrrBytes facts, OrrEffects *out);
/* An owner that was said to have failed, and that a majority has answered since, says so. */
void orr_node_refute(OrrNode *node, OrrEffects *out);
/* Notes, also on disk, whether the cluster has forgotten this node. */
void orr_node_set_forgotten(OrrNode *node, bool forgotten, OrrEffects *out);
void orr_node_note_exclusion(OrrNode *node);
/* News that a peer told: tells it on. */
void orr_node_retell(OrrNode *node, const OrrFact *fact);

#endif
