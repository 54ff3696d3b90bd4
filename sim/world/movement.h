/* movement.h - the record of slots that move: plans, copies, hand-overs and their messages.
 *
 * A slot has moved when a primary of another shard owns it in a newer version. So the record
 * does not depend on what the plan believes, and also covers `migrate slots`.
 *
 * A world has a record only if its scenario rebalances, or has expectations about it.
 */
#ifndef SIM_MOVEMENT_H
#define SIM_MOVEMENT_H

#include <orrery/bus.h>
#include <orrery/ranges.h>
#include <orrery/rebalance.h>

#include "world.h"

typedef struct SimHandOver {
    OrrTime at_ns;
    uint32_t from; /* shards, by their number among the names */
    uint32_t to;
    uint32_t slots;
    uint64_t keys;
    bool emptied; /* `from` has no slot left */
} SimHandOver;

typedef struct SimSample {
    OrrTime at_ns;
    int64_t value;
} SimSample;

typedef enum SimSeries {
    SIM_SERIES_COPIED, /* keys that a step of a source sent */
    SIM_SERIES_PAUSE,  /* ns */
    SIM_SERIES_FAILED, /* moves */
    SIM_SERIES_MOVING, /* slots of all running moves, from then on */
    SIM_SERIES,
} SimSeries;

typedef struct SimPlanRecord {
    uint32_t cluster;
    uint64_t version;
    uint32_t action; /* of the timeline; SIM_NONE: another line, or none, started it */
    GArray *moves;   /* of OrrPlanMove, between numbers of shards; or NULL: unknown */
    OrrTime begin_ns;
    OrrTime end_ns;        /* when the first node knew of its end; or ORR_NEVER */
    OrrRebalanceView view; /* of the node that knew most */
    uint32_t slots_told;   /* to the triggers */
} SimPlanRecord;

typedef struct SimMoveMessage {
    OrrMessageType type;
    uint32_t from; /* hosts */
    uint32_t to;
} SimMoveMessage;

struct SimMovement {
    GArray *hand_overs;         /* of SimHandOver; all arrays are in order of time */
    GArray *series[SIM_SERIES]; /* of SimSample */
    GArray *plans;              /* of SimPlanRecord */
    GArray *messages;           /* of SimMoveMessage, until the scenario settles */
    uint32_t shard_count;       /* with those of spares */
    uint32_t *owner;            /* by cluster and slot: a shard, or SIM_NONE */
    uint64_t *version;          /* the same: of that claim */
    uint32_t *slot_count;       /* by shard */
    bool *drained;              /* by shard: an operator wants it empty */
    int64_t moving;             /* slots, now */
    struct SimSource *sources;  /* by host: what was seen of it last */
    uint32_t source_count;
};

/* NULL if the scenario needs none. Otherwise the hosts get gauges (gauge.h). */
SimMovement *sim_movement_new(SimWorld *world);
void sim_movement_free(SimMovement *self);

/* Only for a world with a record. */
void sim_movement_on_step(SimHost *host, const OrrRangeTotals *totals);
void sim_movement_on_send(SimHost *host, const SimHost *to, OrrBytes frame);
void sim_movement_on_death(SimHost *host);
/* The cluster has accepted the plan of timeline[action]. Takes over `moves`. */
void sim_movement_on_plan(SimWorld *world, uint32_t cluster, uint64_t version, uint32_t action,
                          GArray *moves);
/* Reads the progress of plans from the nodes. */
void sim_movement_look(SimWorld *world);

/* For any world. Slots moved then, or the last range had ended a moment before the next. */
bool sim_movement_at(const SimWorld *world, OrrTime at_ns);
/* The shard owns slots now. Without a record: the file lists it, so it is not that of a spare.
 */
bool sim_movement_has_slots(const SimWorld *world, uint32_t shard);
/* The shard gave its last slot away in this period. */
bool sim_movement_emptied(const SimWorld *world, uint32_t shard, OrrTime from_ns,
                          OrrTime to_ns);

#endif
