/* The files that draw a timeline share this state and these functions. */
#ifndef SIM_HUNT_TIMELINE_H
#define SIM_HUNT_TIMELINE_H

#include "draw.h"

#define FIRST_MS 1000u

typedef struct Line {
    unsigned at_ms; /* Lines with a trigger have UINT_MAX. */
    char *text;
} Line;

typedef struct Timeline {
    SimDraw *draw;
    GPtrArray *rows[HUNT_PARTS]; /* This run draws from these SimHuntRow. */
    GArray *moments;             /* Something of the episode begins or ends at these times. */
    GArray *lines;
    GPtrArray *closings;
    bool stops_leaver;
    bool keeps_ends;  /* A move does not swap `{source}` and `{target}`. */
    unsigned last_ms; /* No command comes later. */
} Timeline;

/* Adds the command of one of these SimHuntRow, unless none fits the run. */
void sim_draw_among(Timeline *self, const GPtrArray *rows, const char *victims, unsigned at_ms,
                    unsigned lasts_ms, const char *trigger);

static inline void
sim_draw_command(Timeline *self, SimHuntPart part, const char *victims, unsigned at_ms,
                 unsigned lasts_ms, const char *trigger)
{
    sim_draw_among(self, self->rows[part], victims, at_ms, lasts_ms, trigger);
}

static inline GPtrArray *
sim_draw_rows_of(const SimHuntRow *table)
{
    GPtrArray *rows = g_ptr_array_new();

    for (const SimHuntRow *row = table; row->weight != 0; row++) {
        g_ptr_array_add(rows, (gpointer)(uintptr_t)row);
    }
    return rows;
}

static inline void
sim_draw_from(Timeline *self, const SimHuntRow *table, const char *victims, unsigned at_ms,
              unsigned lasts_ms)
{
    g_autoptr(GPtrArray) rows = sim_draw_rows_of(table);

    sim_draw_among(self, rows, victims, at_ms, lasts_ms, NULL);
}

/* Each order of magnitude up to `most_ms` is equally likely. */
unsigned sim_draw_span_ms(SimDraw *draw, unsigned most_ms);
/* The bounds are in percent of the node timeout. */
unsigned sim_draw_between_ms(SimDraw *draw, unsigned least, unsigned most);
/* The result is at most a node timeout away from one of the moments. */
unsigned sim_draw_near_moment_ms(Timeline *self);
/* Replaces the operations by those of one or two features. Rare features get the same chance as
 * common ones. */
void sim_draw_narrow_operations(Timeline *self);
/* Operators give `count` commands, from `at_ms` on. In a full run their times count twice
 * among the moments at which faults strike. */
void sim_draw_operations(Timeline *self, const char *count, unsigned at_ms, unsigned lasts_ms);

/* Adds a fault or a command near one of the moments, or at a trigger. */
void sim_draw_strike(Timeline *self);

/* draw_abandoned_move.c */
void sim_draw_abandoned_move(Timeline *self);

/* draw_contention.c */
void sim_draw_contention(Timeline *self);

/* draw_failback.c, draw_invalid_log.c, draw_restores.c, draw_succession.c and draw_wipes.c each
 * take some of the dense runs that fit them, and return false for the others. */
bool sim_draw_failbacks(Timeline *self);
bool sim_draw_invalid_log(Timeline *self);
bool sim_draw_restores(Timeline *self);
extern const SimHuntRow sim_hunt_backups[];
bool sim_draw_succession(Timeline *self);
bool sim_draw_wipes(Timeline *self);

/* draw_founding.c */
void sim_draw_founding(Timeline *self);

/* draw_interrupted_move.c */
void sim_draw_interrupted_move(Timeline *self);

/* draw_long_absence.c: the cluster must have a replica. */
void sim_draw_long_absence(Timeline *self);

/* draw_mutation.c */
void sim_draw_mutation(Timeline *self);

/* draw_owners.c: also draws the clients, the length of the run and its checks. */
void sim_draw_owners(Timeline *self);

/* draw_retirement.c */
void sim_draw_retirement(Timeline *self);

/* draw_routine.c */
void sim_draw_routine(Timeline *self);

/* draw_second_start.c: looks at the lines from `first_line` on. */
void sim_draw_second_start(Timeline *self, guint first_line);

/* draw_shifting.c: returns the time at which the last partition ends. */
typedef void SimDrawCommand(Timeline *self, unsigned at_ms);
unsigned sim_draw_shifting_sides(Timeline *self, unsigned at_ms, SimDrawCommand *draw_command);

/* draw_outdated.c */
void sim_draw_reassignments(Timeline *self);
void sim_draw_stale_disk(Timeline *self);

#endif
