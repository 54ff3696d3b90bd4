/* Random faults on top of the timeline, and the settling at the end. */
#include "fault_state.h"
#include "listener.h"
#include "processes.h"

#include "node/cluster/meet.h"

static void
plan(SimWorld *world, OrrTime at, SimFaultEvent what)
{
    SimEvent event = {.at_ns = at, .kind = SIM_EVENT_TIMELINE, .arg = {what}};

    sim_queue_schedule(world->queue, &event);
}

static void
plan_next(SimWorld *world, OrrTime from)
{
    const SimChaos *chaos = &world->scenario->chaos;
    SimDistribution every = sim_distribution_of(&chaos->every);
    OrrTime gap = MAX(sim_distribution_sample(&every, &world->faults->chaos_rng), 1);
    OrrTime at = sim_world_scenario_ns(world, from + gap);

    at = (at + ORR_NS_PER_MS - 1) / ORR_NS_PER_MS * ORR_NS_PER_MS; /* a person can read it */
    if (at < chaos->to_ns) {
        plan(world, sim_world_virtual_ns(world, at), SIM_FAULT_CHAOS);
    }
}

/* With `swarm` each seed plays with a subset of its own; never with nothing. */
static void
draw_lines(SimWorld *world)
{
    const SimChaos *chaos = &world->scenario->chaos;
    SimFaults *self = world->faults;
    unsigned taken = 0;

    for (unsigned i = 0; i < chaos->line_count; i++) {
        self->chaos_lines[i] = !chaos->swarm || orr_rng_below(&self->chaos_rng, 2) == 0;
        taken += self->chaos_lines[i];
    }
    if (taken == 0 && chaos->line_count > 0) {
        self->chaos_lines[orr_rng_below(&self->chaos_rng, chaos->line_count)] = true;
    }
}

void
sim_chaos_begin(SimWorld *world)
{
    const SimChaos *chaos = &world->scenario->chaos;

    if (chaos->given && chaos->line_count > 0) {
        draw_lines(world);
        plan_next(world, sim_world_virtual_ns(world, chaos->from_ns));
    }
}

static const SimChaosLine *
draw_line(SimWorld *world)
{
    const SimChaos *chaos = &world->scenario->chaos;
    SimFaults *self = world->faults;
    uint64_t total = 0;

    for (unsigned i = 0; i < chaos->line_count; i++) {
        total += self->chaos_lines[i] ? chaos->lines[i].weight : 0;
    }
    if (total == 0) {
        return NULL;
    }
    uint64_t drawn = orr_rng_below(&self->chaos_rng, total);

    for (unsigned i = 0; i < chaos->line_count; i++) {
        uint64_t weight = self->chaos_lines[i] ? chaos->lines[i].weight : 0;

        if (drawn < weight) {
            return &chaos->lines[i];
        }
        drawn -= weight;
    }
    return NULL;
}

/* With `keep: quorum`: as many voters can be struck at once as a majority can spare. */
static bool
may_strike(SimWorld *world)
{
    const SimTarget voters_target = {.kind = SIM_TARGET_VOTERS};
    SimSet *voters;
    SimSet *struck = sim_set_new();
    bool may;

    for (guint i = 0; i < world->faults->strikes->len; i++) {
        const SimStrike *strike = sim_strike_at(world->faults, i);

        if (strike->active && strike->span.fault) {
            sim_set_add_all(struck, strike->span.nodes);
        }
    }
    for (uint32_t i = 0; i < world->host_count; i++) {
        if (world->hosts[i].process > SIM_PROCESS_RUNNING) {
            sim_set_add(struck, i);
        }
    }
    voters = sim_target_nodes(world, &voters_target, &world->faults->chaos_rng, NULL);
    may = struck->len < (voters->len + 1) / 2;
    sim_set_free(voters);
    sim_set_free(struck);
    return may;
}

void
sim_chaos_next(SimWorld *world)
{
    const SimChaosLine *line = draw_line(world);

    if (world->faults->settled) {
        return;
    }
    if (line != NULL && world->live != NULL &&
        world->processes->undoable(world, &line->command) != NULL) {
        line = NULL;
    }
    if (line != NULL && (!world->scenario->chaos.keep_quorum || may_strike(world))) {
        /* its luck is that of the same line in a timeline: `orrery shrink` writes it there */
        g_autofree char *text = sim_chaos_line_text(world, line, world->now_ns);
        OrrRng rng = orr_rng_stream(world->options.seed, orr_bytes_of_string(text));
        SimStrike *strike = sim_fault_strike(world, &line->command, SIM_NONE, SIM_NONE, &rng);

        sim_fault_plan_undo(world, strike, line->undone ? &line->duration : NULL);
    }
    plan_next(world, world->now_ns);
}

/* What lies in wait for a node's next life is gone before anybody is started again. */
static void
disarm(SimWorld *world)
{
    for (guint i = 0; i < world->faults->strikes->len; i++) {
        SimStrike *strike = sim_strike_at(world->faults, i);

        if (strike->span.fault && (strike->span.kind == SIM_COMMAND_CRASH_AT ||
                                   strike->span.kind == SIM_COMMAND_TEAR_NEXT)) {
            sim_fault_undo(world, strike, "settled");
        }
    }
    /* The restart of one node ends the strike, and leaves its other hosts armed. */
    for (uint32_t i = 0; i < world->host_count; i++) {
        world->faults->tears[i].armed = false;
    }
}

static const SimHost *
first_remaining_host(const SimWorld *world)
{
    uint32_t i = 0;

    while (i + 1 < world->host_count && (world->hosts[i].left || world->hosts[i].spec->spare)) {
        i++;
    }
    return &world->hosts[i];
}

/* A node with an empty disk may wait for a seed that has moved or left. Its log says so, and
 * the operator corrects its seeds. */
void
sim_chaos_correct_seeds(SimHost *host)
{
    const SimWorld *world = host->world;
    OrrEvent event = {.type = ORR_EVENT_SEEDS, .seeds.addresses = host->seeds};
    bool has_changed = host->has_other_seeds;

    if (host->node == NULL || (world->formed && !world->scenario->names_seeds &&
                               !orr_node_awaits_seeds(host->node))) {
        return;
    }
    for (size_t k = 0; k < host->config.seed_count; k++) {
        OrrAddress seed = host->seeds[k];
        bool has_left = false;

        for (uint32_t i = 0; i < world->host_count; i++) {
            OrrAddress first = sim_address_of_number(i + 1);

            if (orr_address_compare(&host->seeds[k], &first) == 0) {
                seed = world->hosts[i].address;
                has_left = world->hosts[i].left;
            }
        }
        has_changed |= has_left || orr_address_compare(&host->seeds[k], &seed) != 0;
        host->seeds[event.seeds.count] = seed;
        event.seeds.count += !has_left;
    }
    if (has_changed && event.seeds.count == 0 && world->scenario->names_seeds) {
        host->seeds[event.seeds.count++] = first_remaining_host(world)->address;
    }
    host->config.seed_count = event.seeds.count;
    host->has_other_seeds = false;
    if (has_changed) {
        sim_host_deliver(host, &event);
    }
}

void
sim_chaos_settle(SimWorld *world)
{
    const SimSettle *settle = &world->scenario->settle;
    SimFaults *self = world->faults;

    self->settled = true;
    self->settled_ns = world->now_ns;
    sim_story_add(world->story, SIM_LINE_PHASE, world->now_ns, "settle: everything is healed");
    disarm(world);
    for (guint i = 0; i < self->strikes->len; i++) {
        SimStrike *strike = sim_strike_at(self, i);
        bool death = strike->span.kind == SIM_COMMAND_KILL ||
                     strike->span.kind == SIM_COMMAND_POWER_OFF ||
                     strike->span.kind == SIM_COMMAND_STOP;

        if (strike->span.fault && (!death || !settle->leave_down)) {
            sim_fault_undo(world, strike, "settled");
        }
    }
    for (uint32_t i = 0; i < world->host_count; i++) {
        SimHost *host = &world->hosts[i];

        sim_host_resume(host);
        if (!sim_host_lives(host) && (host->boots > 0 || host->starts_late) && !host->left &&
            !settle->leave_down) {
            sim_fault_restart(world, host, host->boots);
        }
        sim_chaos_correct_seeds(host);
    }
    for (unsigned i = 0; i < settle->leave_count; i++) {
        sim_fault_strike(world, &settle->leave_broken[i], SIM_NONE, SIM_NONE, &self->chaos_rng);
    }
    world->listener->on_moment(world, SIM_MOMENT_SETTLE, SIM_NONE);
}
