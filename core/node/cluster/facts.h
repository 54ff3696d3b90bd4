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
/* A directory that starts at a new address may be a copy. Returns true if the boot must wait
 * until the next housekeeping, because the node asks whether the original runs. */
bool orr_node_asks_former_address(OrrNode *node, OrrEffects *out);
/* Takes a frame that has this node's id: its own, or one of a copy or of the original. */
void orr_node_on_own_id(OrrNode *node, const OrrAddress *from, const OrrMessage *message,
                        OrrEffects *out);
/* News that a peer told: tells it on. */
void orr_node_retell(OrrNode *node, const OrrFact *fact);

#endif
