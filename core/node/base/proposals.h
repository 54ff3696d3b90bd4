/* proposals.h - the proposals of this node that wait for a decision. coordinator.h has the
 * picture.
 *
 * Until the decision the map stays as it is. A proposal of new owners holds its slots: commands
 * for them wait, so a slot that was empty when it was offered is still empty when it leaves.
 * Only the kind ends a hold, never a timer, because the decision may yet come. */
#ifndef ORR_NODE_PROPOSALS_H
#define ORR_NODE_PROPOSALS_H

#include "node/base/map_change.h"

#include <glib.h>

#define ORR_PROPOSALS_MAX 1024u /* that wait for a decision; further ones are refused */
#define ORR_ERROR_MAP_REFUSED "ERR The cluster did not agree to the change; try again"
#define ORR_ERROR_MAP_BUSY "TRYAGAIN An earlier change still waits for the cluster's decision"
#define ORR_ERROR_MAP_UNCONFIRMED                                                              \
    "TRYAGAIN The slot was added, and a node of another shard has not confirmed that"
#define ORR_ERROR_MAP_UNDECIDED                                                                \
    "TRYAGAIN The cluster has not decided on the change in time; it may still take effect"

/* Tells the proposer the result. `error` is NULL after a success, and otherwise the text for a
 * client. With an error, only the fields of `change` that are no pointers are valid. */
typedef void OrrMapDone(OrrNode *node, uint64_t caller, const OrrMapChange *change,
                        const char *error);

typedef struct OrrMapReceipt {
    OrrMapDone *done; /* called at most once; NULL: the proposer does not wait */
    uint64_t caller;  /* chosen by the proposer */
    /* The proposer must know the result, however long it takes. Otherwise it gets
     * ORR_ERROR_MAP_UNDECIDED after the node timeout or 4 s, whichever is longer, plus 1 s. */
    bool patient;
} OrrMapReceipt;

#define ORR_NO_MAP_RECEIPT ((OrrMapReceipt){NULL, 0, false})

typedef struct OrrMapResult {
    /* ORR_OK       the change is decided and applied; the receipt is not used
     * ORR_REFUSED  nothing will change; the receipt is not used
     * ORR_AGAIN    nothing has changed yet; the receipt will be called */
    OrrStatus status;
    const char *error; /* ORR_REFUSED: the text for a client; a constant */
} OrrMapResult;

/* Passes a change to the kind of coordination. Refuses it if an undecided proposal holds one of
 * the slots that it would hold, or asks for the same, or if it gives an unconfirmed slot
 * to another shard. A change of owners without claims
 * succeeds at once. */
OrrMapResult orr_map_propose(OrrNode *node, const OrrMapChange *change, OrrMapReceipt receipt,
                             OrrEffects *out);
/* True if an undecided proposal holds one of these slots. */
bool orr_map_holds(const OrrNode *node, OrrSlotRange range);
/* True if that proposal leaves the slots without an owner, as CLUSTER DELSLOTS does. */
bool orr_map_gives_up(const OrrNode *node, OrrSlotRange range);
/* True if a proposal of this type waits. */
bool orr_map_is_undecided(const OrrNode *node, OrrMapChangeType type);

/* For the kind: ends the proposal that has the ticket of `change`, if it still waits. `error`
 * NULL: it is accepted. Before propose() has returned, `error` must be a constant. */
void orr_map_answer(OrrNode *node, const OrrMapChange *change, const char *error);

/* For parts.c. */
void orr_proposals_begin(OrrNode *node);
void orr_proposals_free(OrrNode *node);
void orr_proposals_reset(OrrNode *node, OrrEffects *out);
bool orr_proposals_wait(const OrrNode *node);
void orr_proposals_settle(OrrNode *node, OrrEffects *out);
OrrTime orr_proposals_deadline(const OrrNode *node);

#endif
