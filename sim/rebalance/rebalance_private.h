/* rebalance_private.h - what rebalance.c and rebalance_map.c share. */
#ifndef SIM_REBALANCE_PRIVATE_H
#define SIM_REBALANCE_PRIVATE_H

#include "rebalance.h"

/* A range that has not begun, or that is to be tried again. */
typedef struct Piece {
    SimMoveRange range;
    uint32_t attempts; /* that failed */
    gint64 after_us;   /* not earlier */
} Piece;

/* A node that does not take part well. */
typedef struct Trouble {
    uint32_t rounds; /* of failures without a success in between */
    gint64 until_us; /* it is left alone until then */
} Trouble;

struct SimRebalance {
    SimSurvey *survey;
    const SimMover *mover;
    OrrPace *pace;
    SimProbe *probe;
    OrrPaceSettings settings;
    OrrPaceHours hours;
    gint64 measured_us;
    uint32_t retries; /* in a row, at most */
    GArray *waiting;  /* of Piece */
    GPtrArray *moves; /* of SimMove */
    GArray *troubles; /* of Trouble, by node; as long as needed */
    uint32_t next_lane;
    bool stopping;
    uint32_t map_due; /* answers about the map that are still to come */
    bool map_taken;   /* one of them was good */
    gint64 map_asked_us;
    OrrPaceDecision decision;
    SimRebalanceFigures figures;
};

/* rebalance_map.c: asks the nodes who owns what now. The ranges that wait follow their slots to
 * new owners, for example after a failover. */
void sim_rebalance_ask_map(SimRebalance *run);

#endif
