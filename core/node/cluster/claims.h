/* claims.h - the one way in which a node changes the owner of slots: it proposes, the election
 * decides, and the node obeys.
 *
 *     orr_node_propose() --> election --decided--> slot map --> disk --> gossip --> receipt
 *                                `------refused-----------------------------------> receipt
 *
 * Until the decision the map stays as it is, and commands for the proposed slots wait. So a
 * slot that was empty when it was offered to another shard is still empty when it leaves. */
#ifndef ORR_NODE_CLAIMS_H
#define ORR_NODE_CLAIMS_H

#include "node/base/receipt.h"

#include <orrery/election.h>

#include <glib.h>

#define ORR_PROPOSALS_MAX 256u /* that wait for a decision; further ones are refused */
#define ORR_ERROR_CLAIM_REFUSED                                                                \
    "ERR The cluster did not agree to the change of slots; try again"

enum {
    ORR_CLAIM_NEW_EPOCH = 1u << 0, /* the versions are above all that are known so far */
    /* Both shards have agreed on the change. It is published as soon as it is as safe as an
     * acknowledged write, which may be before a sync. After a power cut neither shard claims
     * anything before it has heard from the others, so no other claim gets this version. */
    ORR_CLAIM_AGREED = 1u << 1,
};

typedef struct OrrClaims {
    GPtrArray *undecided; /* proposals, in the order in which they were made */
    uint64_t last_ticket;
    OrrSlotsRecord contested; /* a heard claim against which this node proposes to keep slots */
} OrrClaims;

void orr_node_claims_begin(OrrNode *node);
void orr_node_claims_free(OrrNode *node);
/* The node leaves its cluster: all undecided proposals fail. */
void orr_node_claims_reset(OrrNode *node, OrrEffects *out);

/* Proposes new owners. The version of a claim is the least that it may get, or 0; it will be
 * above the present version of its slots in any case. `flags`: ORR_CLAIM_...
 *
 * ORR_OK       the claims are in effect, or there were none; the receipt is not used
 * ORR_AGAIN    nothing has changed yet; the receipt is answered when the election decides
 * ORR_REFUSED  nothing will change; the receipt is not used. Also if one of the slots is in an
 *              undecided proposal already
 */
OrrStatus orr_node_propose(OrrNode *node, const OrrSlotsRecord *claims, size_t count,
                           unsigned flags, OrrReceipt receipt, OrrEffects *out);
/* The same for an array of OrrSlotsRecord. */
OrrStatus orr_node_propose_all(OrrNode *node, const GArray *claims, unsigned flags,
                               OrrReceipt receipt, OrrEffects *out);
/* True if an undecided proposal names one of these slots. */
bool orr_node_is_proposed(const OrrNode *node, OrrSlotRange range);
/* For OrrElectionSink. */
void orr_node_on_decided(void *owner, OrrNow now, OrrStatus status, const OrrProposal *proposal,
                         OrrEffects *out);

/* A peer tells of a claim that was decided elsewhere. */
void orr_node_hear_claim(OrrNode *node, const OrrSlotsRecord *claim, OrrEffects *out);
/* The previous owner answers that these slots are decided to be this shard's. They are stored
 * and published as with ORR_CLAIM_AGREED. */
void orr_node_accept_slots(OrrNode *node, const OrrSlotsRecord *claims, size_t count,
                           OrrEffects *out);

#endif
