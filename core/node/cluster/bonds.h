/* bonds.h - what binds a node over its restarts: promises, electors, voters */
#ifndef ORR_NODE_BONDS_H
#define ORR_NODE_BONDS_H

#include <orrery/node.h>

#include "node/base/persist.h"

typedef struct OrrBonds {
    uint64_t claims_saved;     /* members->claims, when they were written last */
    uint32_t voters_saved;     /* how many voters the disk says there are; 0: nothing yet */
    bool new_voter_saved;      /* ... and that its own vote is a fresh one */
    uint64_t departures_saved; /* members->departures, the same */
    size_t electors_saved;     /* what the disk says of who elected it; election.h */
    OrrTime own_length;        /* how long leases were, when it was written last */
    OrrTime longest_length;
    OrrTime promised_at; /* of the last promise on disk; ORR_NEVER: there is none */
    bool writing;        /* claims */
    bool failed;
} OrrBonds;

/* The promise of its vote goes to disk with the vote; electors go once they know of
 * the election; the number of voters goes as it changes, `in_time` with the housekeeping. */
void orr_node_save_promises(OrrNode *node, const OrrId *candidate);
void orr_node_restore_bonds(OrrNode *node, const OrrSavedState *saved);
void orr_node_forget_electors(OrrNode *node, OrrEffects *out);
void orr_node_save_claims(OrrNode *node, bool in_time, OrrEffects *out);
void orr_node_save_voters(OrrNode *node, bool in_time, OrrEffects *out);
void orr_node_save_departures(OrrNode *node, bool in_time, OrrEffects *out);
void orr_node_save_lease_length(OrrNode *node, bool in_time, OrrEffects *out);
/* Removes promises that have ended from the disk, so that a restart does not renew them. */
void orr_node_forget_promises(OrrNode *node, OrrEffects *out);
/* Applies the node's settings to replication. */
void orr_node_set_replication(OrrNode *node);

#endif
