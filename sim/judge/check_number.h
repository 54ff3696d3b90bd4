/* check_number.h - numbers of a run, or of a part of it, measured from what was recorded. */
#ifndef SIM_CHECK_NUMBER_H
#define SIM_CHECK_NUMBER_H

#include "judge.h"
#include "resolve.h"

/* What was measured. Units are those of the sentence's bound. */
typedef struct SimNumber {
    bool known; /* false: nothing happened that could be measured */
    int64_t value;
    int64_t doubt; /* it may be so much more: nobody can tell */
    OrrTime at_ns; /* of the worst; -1: of the whole */
    char note[240];
} SimNumber;

static inline SimNumber
sim_number_of(int64_t value)
{
    return (SimNumber){.known = true, .value = value, .at_ns = -1};
}

static inline SimNumber
sim_number_unknown(const char *why)
{
    SimNumber number = {.known = false, .at_ns = -1};

    g_strlcpy(number.note, why, sizeof number.note);
    return number;
}

/* A part of the run, virtual time: from <= t < to. */
typedef struct SimPeriod {
    OrrTime from_ns;
    OrrTime to_ns;
    bool outside; /* without the time of faults and what healing takes */
    bool decided; /* false: a moment that it counts from never came */
    bool moving;  /* only while slots move */
} SimPeriod;

/* Virtual time of a moment, -1 while it has not come. */
OrrTime sim_moment_ns(const SimWorld *world, const SimMoment *moment);
SimPeriod sim_check_period(const SimWorld *world, const SimSentence *check);
bool sim_period_has(const SimWorld *world, const SimPeriod *period, OrrTime at);

/* Measures; by module. check_number.c dispatches. */
SimNumber sim_check_measure(SimWorld *world, const SimSentence *check);
SimNumber sim_check_measure_service(SimWorld *world, const SimSentence *check,
                                    const SimPeriod *period);
SimNumber sim_check_measure_loss(SimWorld *world, const SimSentence *check,
                                 const SimPeriod *period);
/* Its name, or `nobody`. */
const char *sim_check_node_name(const SimWorld *world, uint32_t node);
/* Whether every operation that began in [from, to) succeeded; undecided: there was none. */
SimVerdict sim_check_requests(SimWorld *world, const SimSentence *check, OrrTime from,
                              OrrTime to, char *why, size_t size);

/* check_answers.c */
SimNumber sim_check_refusals(SimWorld *world, const SimSentence *check,
                             const SimPeriod *period);
SimNumber sim_check_unavailable_time(SimWorld *world, const SimSentence *check,
                                     const SimPeriod *period);
/* check_linear.c; yes or no: 1 or 0. */
SimNumber sim_check_linearizable(SimWorld *world);
SimNumber sim_check_fetches_refused(SimWorld *world, const SimPeriod *period);
SimNumber sim_check_staleness(SimWorld *world, const SimSentence *check,
                              const SimPeriod *period);
SimNumber sim_check_commands_refused(SimWorld *world, const SimSentence *check,
                                     const SimPeriod *period);

typedef enum SimFilterKind {
    SIM_FILTER_ALL,
    SIM_FILTER_SHARD,      /* index: the key was its own at the start */
    SIM_FILTER_CLUSTER,    /* index: its clients */
    SIM_FILTER_FLEET,      /* index */
    SIM_FILTER_PLACES,     /* set: clients that sit there */
    SIM_FILTER_NODES,      /* set: what these answered */
    SIM_FILTER_ANY_ITEM,   /* items */
    SIM_FILTER_FIRST_ONLY, /* items: the first without the second */
} SimFilterKind;

/* Whom `of ...` restricts operations to. */
typedef struct SimFilter {
    SimFilterKind kind;
    uint32_t index;
    SimSet *set;
    struct SimFilter *items;
    unsigned item_count;
} SimFilter;
SimFilter sim_filter_of(SimWorld *world, const SimSentence *check);
void sim_filter_clear(SimFilter *filter);
bool sim_filter_passes(const SimWorld *world, const SimFilter *filter, const SimCall *call);

#endif
