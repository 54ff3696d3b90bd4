/* losses.h - finds the keys that the servers have lost or evicted during a run, whether this
 * program or the cluster has moved the slots. All functions write to the outcome, and keep an
 * error that it has already. */
#ifndef SIM_REBALANCE_LOSSES_H
#define SIM_REBALANCE_LOSSES_H

#include "inspection.h"
#include "rebalance.h"

/* The reasons to count the keys of one slot. */
typedef struct SimDoubt {
    bool whole;    /* Its primary has restarted or was replaced, so any key may lack. */
    uint16_t to;   /* a shard that should have `sent` keys of the slot */
    uint64_t sent; /* 0: These keys are not in doubt. */
} SimDoubt;

/* Compares the slots in doubt with the survey. `doubts` has an item for each slot. */
void sim_losses_count(SimInspection *now, const SimDoubt *doubts, SimRebalanceOutcome *outcome);
/* Sums up the evictions of all primaries since the survey. True if they must stop the run. */
bool sim_losses_evictions(const SimShards *shards, bool allowed, SimRebalanceOutcome *outcome);
/* Fails the run if its plan, which may be NULL, has found no room for slots that must move. */
void sim_losses_stuck(const OrrPlan *plan, SimRebalanceOutcome *outcome);

#endif
