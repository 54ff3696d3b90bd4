/* draw.h - draws a whole scenario from a number.
 *
 *     number --> cluster and clients (or those of a file) --> timeline --> expectations
 *
 * Each run uses only some features, and only some commands of these, because features that are
 * always on suppress each other's faults: Groce et al., "Swarm Testing", ISSTA 2012.
 */
#ifndef SIM_DRAW_H
#define SIM_DRAW_H

#include "draft.h"
#include "scenario.h"
#include "template.h"
#include "vocabulary.h"

typedef enum SimHuntSize {
    SIM_HUNT_FULL,
    SIM_HUNT_SMALL, /* A run has few nodes, keys and episodes, and always a replica that lags.
                     */
    SIM_HUNT_DENSE, /* A small cluster gets a few kinds of commands many times. */
    SIM_HUNT_UNATTENDED, /* A node of a small cluster stays down, and operators come late. */
    SIM_HUNT_ROUTINE,    /* Operators work on a small cluster, and lose no write. */
    SIM_HUNT_MISTAKES,   /* One node loses its data, and operators send commands to any node. */
    SIM_HUNT_STALE_DISK, /* A node restarts behind a cut before it has stored a change. */
    SIM_HUNT_REASSIGN,   /* Operators give the slot of an absent shard to other shards. */
    SIM_HUNT_LONG_ABSENCE, /* One node misses a series of changes. */
    SIM_HUNT_FOUNDING,     /* Faults and commands come while the cluster forms. */
    SIM_HUNT_OWNERS,       /* A short run checks only who serves the slots. */
    SIM_HUNT_CONTENTION,   /* Many writes meet on very few keys. */
    SIM_HUNT_MUTATE,       /* The timeline of a file gets a few more commands. */
} SimHuntSize;

/* Draws the scenario of this number, whose seed is the same number. `file` is a scenario whose
 * cluster, machines and clients are kept, or NULL. `sets` changes the cluster before the
 * timeline is drawn. The result is NULL after a message if the cluster is not valid then. */
SimDraft *sim_hunt_draw(uint64_t number, SimHuntSize size, const SimDraft *file,
                        const SimOverrides *sets);

/* For a user's program: prints the requests and checks of the file that the hunt cannot keep.
 */
void sim_hunt_tell_left_out(const SimScenario *file);

/* The rest of this header is for draw*.c. */

typedef struct SimDraw {
    SimTemplates templates;
    SimDraft *draft;
    SimScenario *cluster; /* The draft is parsed into this as soon as it has a cluster. */
    SimHuntSize size;
    uint64_t traits;
    unsigned home; /* This shard has the busy slots, if all moves so far have succeeded. */
    unsigned away;
    unsigned leaver_shard;
    unsigned timeout_ms;
    unsigned settle_ms;
    unsigned brief_ms;  /* If not 0, the fleet `brief` stops at this time. */
    unsigned alone_ms;  /* No operator acts for this long, before `settle_ms` and after it. */
    unsigned closed_ms; /* The operators have given their last commands by then. */
    OrrSlotRange busy;  /* The fleets keep their keys in these slots. */
} SimDraw;

static inline bool
sim_draw_fits(const SimDraw *self, const SimHuntRow *row)
{
    return (row->needs & ~self->traits) == 0 && (row->unless & self->traits) == 0;
}

/* Returns the section at a dotted path, and makes it of this kind if it is missing. */
SimDraft *sim_draw_section(SimDraft *draft, const char *path, ConfigNodeKind kind);
/* Appends `text`, or `KEY: TEXT`, to a list. */
void sim_draw_append(SimDraw *self, const char *list, const char *text);
/* Draws each row of the table by its chance, and gives its key and value to `add`, unless that
 * is NULL. */
void sim_draw_each(SimDraw *self, const SimHuntRow *table,
                   void (*add)(SimDraw *self, const char *key, const char *value));

/* draw_app.c: draws everything if `sets` names a user's program. False after a message. */
bool sim_draw_for_app(SimDraw *self, const SimDraft *file, const SimOverrides *sets);

/* draw_founding.c: lets the run begin before the cluster has formed, and adds fleets unless the
 * draft has some. */
void sim_draw_unformed_cluster(SimDraw *self);

/* draw_setup.c */
void sim_draw_cluster(SimDraw *self);
/* Sometimes lets a node behave as release 0.1.0, as in a rolling upgrade, or lets a spare lack
 * the setting of a cluster with Raft. */
void sim_draw_odd_nodes(SimDraw *self);
/* Sometimes gives all nodes the same one to three seeds, as most configuration files do. */
void sim_draw_seeds(SimDraw *self);
/* Sometimes lets a cluster with Raft wait for CLUSTER BOOTSTRAP. */
void sim_draw_bootstrap(SimDraw *self);
void sim_draw_add_fleet(SimDraw *self, const char *name, const char *clauses);
/* Adds fleets unless the draft has some. */
void sim_draw_fleets(SimDraw *self);
uint64_t sim_draw_traits_of(const SimScenario *scenario);

/* draw_targets.c */
void sim_draw_targets(SimDraw *self);
/* In one run of five, the moves give a shard its first slots, or take its last ones. */
void sim_draw_thin_shard(SimDraw *self);
/* Points the lists `{shard}`, `{member}`, `{primary}` and `{replica}` at a shard. */
void sim_draw_aim_at(SimDraw *self, unsigned shard);
/* Lets `{replica}` name one node of that shard, which is a replica at the start if it has any.
 */
void sim_draw_choose_replica(SimDraw *self, unsigned shard);
/* Lets `{loser}` name all nodes of that shard but one. */
void sim_draw_choose_losers(SimDraw *self, unsigned shard);
/* Points `{source}` and `{target}` at these shards, and aims at the first. */
void sim_draw_set_ends(SimDraw *self, unsigned source, unsigned target);
/* Swaps `{source}` and `{target}`, so that the next move brings the slots back. */
void sim_draw_swap_ends(SimDraw *self);

/* draw_closing.c: appends these commands of operators, and the repairs that the traits need. */
void sim_draw_closing(SimDraw *draw, GPtrArray *closings, bool stops_leaver);

/* draw_fast_plan.c: sometimes adds a plan that runs until that time. */
void sim_draw_fast_plan(SimDraw *self, unsigned until_ms);

/* draw_timeline.c */
void sim_draw_timeline(SimDraw *draw);

#endif
