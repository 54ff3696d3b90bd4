/* check_views.h - states of the nodes' views, and the helpers that check_state.c shares. */
#ifndef SIM_CHECK_VIEWS_H
#define SIM_CHECK_VIEWS_H

#include "judge_state.h"
#include "resolve.h"

typedef struct Why {
    char *text; /* or NULL */
    size_t size;
} Why;

static inline bool G_GNUC_PRINTF(2, 3) no(const Why *why, const char *format, ...)
{
    va_list arguments;

    if (why->text != NULL) {
        va_start(arguments, format);
        g_vsnprintf(why->text, (gulong)why->size, format, arguments);
        va_end(arguments);
    }
    return false;
}

/* An opinion that nobody holds is no opinion: those who are asked must run. */
static inline bool
somebody(const SimSet *viewers, const Why *why)
{
    return viewers->len > 0 || no(why, "no node is running");
}

static inline const char *
name_of(const SimWorld *world, uint32_t host)
{
    return world->hosts[host].spec->name;
}

/* What a node thinks at this very instant, leases included. */
static inline const OrrNodeView *
fresh_view(SimHost *host)
{
    host->dirty = true;
    return sim_host_view(host);
}

/* The running nodes that the sentence asks: those of `part`, or all. */
static inline SimSet *
running(SimWorld *world, const SimSentence *check, SimPart part)
{
    const SimTarget *target = sim_sentence_target(check, part);
    OrrRng rng = orr_rng_new(world->options.seed);
    SimSet *set = sim_set_new();
    SimSet *named = target != NULL ? sim_target_nodes(world, target, &rng, NULL) : NULL;
    guint count = 0;

    g_array_set_size(set, world->host_count);
    for (uint32_t i = 0; i < world->host_count; i++) {
        if (sim_host_runs(&world->hosts[i]) && (named == NULL || sim_set_has(named, i))) {
            g_array_index(set, uint32_t, count++) = i;
        }
    }
    g_array_set_size(set, count);
    sim_set_free(named);
    return set;
}

static inline SimSet *
named(SimWorld *world, const SimSentence *check, SimPart part)
{
    const SimTarget *target = sim_sentence_target(check, part);
    OrrRng rng = orr_rng_new(world->options.seed);

    return target != NULL ? sim_target_nodes(world, target, &rng, NULL) : sim_set_new();
}

static inline bool
bound_holds(const SimSentence *check, int64_t value)
{
    const SimBound *bound = &check->part[SIM_PART_BOUND].bound;

    return check->part[SIM_PART_BOUND].type != SIM_VALUE_BOUND || sim_bound_holds(bound, value);
}

/* True if two running nodes know the same owners and versions. While a tool moves one slot
 * after the other, the news of the last ones is always under way, so these do not count. */
bool sim_check_same_owners(SimHost *one, SimHost *other);

/* Decides the sentences about members, `cluster_state`, uncovered slots and equal views. */
bool sim_check_views(SimWorld *world, const SimSentence *check, const Why *why);

#endif
