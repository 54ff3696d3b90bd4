/* failure.h - why a move failed: classes, each with what a person can do. */
#ifndef SIM_REBALANCE_FAILURE_H
#define SIM_REBALANCE_FAILURE_H

typedef enum SimFailure {
    SIM_FAILURE_TARGET_FULL,
    SIM_FAILURE_TARGET_GONE,
    SIM_FAILURE_SOURCE_GONE,
    SIM_FAILURE_MAP_CHANGED,
    SIM_FAILURE_OTHER,
    SIM_FAILURES,
} SimFailure;

#define SIM_FAILURE_DIFFERS "has different values at both ends"
#define SIM_FAILURE_REJECTS "the target has rejected commands of the migration"
/* The remedy for a replaced Valkey target; %s is its id. */
#define SIM_FAILURE_MAY_DEPOSE                                                                 \
    "If it restarts after a slot that it was importing has been handed over, it deposes its "  \
    "successor, and the shard loses its data. Run again when it is a replica, or after "       \
    "CLUSTER FORGET %s at all nodes"
/* A Redis primary that has restarted takes itself for the primary until it hears of its
 * successor, and accepts orders meanwhile. Only its cluster_state tells. */
#define SIM_FAILURE_NOT_OK "CLUSTERDOWN the node's cluster_state is not ok"

/* "target full" */
const char *sim_failure_name(SimFailure failure);
/* The class of an error of a server. `at_target`: the target was asked, not the source. */
SimFailure sim_failure_of(const char *text, bool at_target);
/* The remedy for an error that no retry can mend; NULL for other errors. */
const char *sim_failure_remedy(const char *text);

#endif
