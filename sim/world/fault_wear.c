/* Commands that make a host worse and let it live: its speed, its disk, its clocks. */
#include "clock.h"
#include "fault_state.h"

static void
save(SimStrike *strike, SimHost *host)
{
    SimSaved saved = {
        .host = host->index,
        .slow_milli = host->slow_milli,
        .disk = *sim_disk_model(host->disk),
        .drift_ppb = {host->clock.piece[0].drift_ppb, host->clock.piece[1].drift_ppb},
    };

    g_array_append_val(strike->saved, saved);
}

static uint32_t
times(uint32_t milli, const SimValue *factor)
{
    int64_t product =
        factor->type == SIM_VALUE_NUMBER ? (int64_t)milli * factor->number / 1000000 : milli;

    return (uint32_t)CLAMP(product, 1, INT32_MAX);
}

static void
slow_down(SimStrike *strike, SimHost *host)
{
    SimDiskModel rule = *sim_disk_model(host->disk);

    host->slow_milli = times(host->slow_milli, &strike->command->part[SIM_PART_AMOUNT]);
    rule.slow_milli = times(rule.slow_milli, &strike->command->part[SIM_PART_AMOUNT2]);
    sim_disk_set_model(host->disk, &rule);
}

static void
change_disk(SimStrike *strike, SimHost *host)
{
    const SimSentence *command = strike->command;
    SimDiskModel rule = *sim_disk_model(host->disk);

    switch ((int)command->kind) {
    case SIM_COMMAND_DISK_FULL:
        if (sim_sentence_has(command, SIM_PART_CHOICE) &&
            command->part[SIM_PART_CHOICE].choice != 0) {
            rule.refuses_snapshots = true;
        } else {
            rule.capacity = MAX(sim_disk_size(host->disk), 1);
        }
        break;
    case SIM_COMMAND_DISK_ERRORS:
        rule.error_ppm = (uint32_t)command->part[SIM_PART_AMOUNT].number;
        break;
    case SIM_COMMAND_DISK_SLOW:
        rule.sync_latency = sim_distribution_of(&command->part[SIM_PART_DIST].dist);
        break;
    default:
        rule.sync_lies = true;
        break;
    }
    sim_disk_set_model(host->disk, &rule);
}

static void
change_clock(SimWorld *world, SimStrike *strike, SimHost *host)
{
    const SimSentence *command = strike->command;
    SimClockChoice which = sim_sentence_has(command, SIM_PART_CHOICE)
                               ? (SimClockChoice)command->part[SIM_PART_CHOICE].choice
                               : SIM_WHICH_CLOCK_BOTH;

    for (unsigned id = 0; id < 2; id++) {
        bool wall = id == SIM_HOST_CLOCK_WALL;
        OrrStatus status;

        if ((which == SIM_WHICH_CLOCK_WALL && !wall) ||
            (which == SIM_WHICH_CLOCK_MONO && wall)) {
            continue;
        }
        if (command->kind == SIM_COMMAND_CLOCK_DRIFT) {
            status = sim_clock_set_drift(&host->clock, (SimHostClockId)id, world->now_ns,
                                         command->part[SIM_PART_AMOUNT].number * 1000);
        } else {
            SimDistribution drawn = sim_distribution_of(&command->part[SIM_PART_DIST].dist);
            OrrTime step = sim_distribution_sample(&drawn, &strike->rng);

            if (!wall && step < 0) {
                continue; /* a monotonic clock cannot */
            }
            sim_strike_note_draw(strike, (SimDraw){host->index, wall ? "wall" : "mono", step});
            status = sim_clock_step(&host->clock, (SimHostClockId)id, world->now_ns, step);
            if (wall && status == ORR_OK) {
                g_array_index(strike->saved, SimSaved, strike->saved->len - 1).wall_step_ns =
                    step;
            }
        }
        if (status != ORR_OK) {
            sim_story_addf(world->story, SIM_LINE_FAILED, world->now_ns,
                           "the clock of %s cannot go there", host->spec->name);
        }
    }
    host->dirty = true;
    sim_host_replan(host);
}

/* One change, again where a fault that is over had covered it. */
static void
change(SimWorld *world, SimStrike *strike, SimHost *host)
{
    switch ((int)strike->command->kind) {
    case SIM_COMMAND_CLOCK_JUMP:
    case SIM_COMMAND_CLOCK_DRIFT:
        change_clock(world, strike, host);
        break;
    case SIM_COMMAND_SLOW:
        slow_down(strike, host);
        break;
    default:
        change_disk(strike, host);
        break;
    }
}

void
sim_fault_wear_out(SimWorld *world, SimStrike *strike, SimHost *host)
{
    save(strike, host);
    change(world, strike, host);
}

static const SimSaved *
saved_of(const SimStrike *strike, uint32_t host)
{
    for (guint i = 0; i < strike->saved->len; i++) {
        const SimSaved *saved = &g_array_index(strike->saved, SimSaved, i);

        if (saved->host == host) {
            return saved;
        }
    }
    return NULL;
}

/* As it was before the first fault of them all. */
static void
make_plain(SimWorld *world, SimHost *host, bool clock)
{
    const SimSaved *first = NULL;

    for (guint i = 0; i < world->faults->strikes->len && first == NULL; i++) {
        first = saved_of(sim_strike_at(world->faults, i), host->index);
    }
    g_return_if_fail(first != NULL);
    if (!clock) {
        host->slow_milli = first->slow_milli;
        sim_disk_set_model(host->disk, &first->disk);
        return;
    }
    for (unsigned id = 0; id < 2; id++) {
        OrrStatus status = sim_clock_set_drift(&host->clock, (SimHostClockId)id, world->now_ns,
                                               first->drift_ppb[id]);

        g_assert(status == ORR_OK); /* it ran like that before */
    }
}

/* With `for` somebody sets the wall clock right after that time. Without it time goes on from
 * where the clock jumped to, also when everything else is healed. */
static void
set_right(SimWorld *world, const SimStrike *over, SimHost *host)
{
    OrrStatus status;

    if (!sim_sentence_has(over->command, SIM_PART_FOR)) {
        return;
    }
    status = sim_clock_step(&host->clock, SIM_HOST_CLOCK_WALL, world->now_ns,
                            -saved_of(over, host->index)->wall_step_ns);
    g_assert(status == ORR_OK); /* it was there before */
    host->dirty = true;
    sim_host_replan(host);
}

/* Faults overlap, and end in any order: what is left is the plain host with those that last. */
static void
restore(SimWorld *world, const SimStrike *over, SimHost *host)
{
    bool clock = over->command->kind == SIM_COMMAND_CLOCK_DRIFT;
    uint32_t slow_milli = host->slow_milli;
    uint32_t disk_milli = sim_disk_model(host->disk)->slow_milli;

    if (over->command->kind == SIM_COMMAND_CLOCK_JUMP) {
        set_right(world, over, host);
        return;
    }
    make_plain(world, host, clock);
    for (guint i = 0; i < world->faults->strikes->len; i++) {
        SimStrike *strike = sim_strike_at(world->faults, i);
        SimSentenceKind kind = strike->command->kind;

        if (!strike->active || kind == SIM_COMMAND_CLOCK_JUMP ||
            clock != (kind == SIM_COMMAND_CLOCK_DRIFT) ||
            saved_of(strike, host->index) == NULL) {
            continue;
        }
        change(world, strike, host);
    }
    sim_host_speed_up(host, slow_milli);
    sim_disk_speed_up(host->disk, disk_milli);
    if (clock) {
        sim_host_replan(host);
    }
}

void
sim_fault_mend(SimWorld *world, const SimStrike *strike)
{
    for (guint i = 0; i < strike->saved->len; i++) {
        uint32_t host = g_array_index(strike->saved, SimSaved, i).host;

        restore(world, strike, &world->hosts[host]);
    }
}

static bool
upsets_monotonic_clock(const SimStrike *strike, int64_t ppm, OrrTime since)
{
    const SimValue *parts = strike->command->part;

    if (strike->command->kind == SIM_COMMAND_CLOCK_DRIFT) {
        return parts[SIM_PART_CHOICE].choice != SIM_WHICH_CLOCK_WALL &&
               strike->saved->len > 0 && strike->span.to_ns >= since &&
               ABS(parts[SIM_PART_AMOUNT].number) > ppm;
    }
    for (guint i = 0; strike->draws != NULL && i < strike->draws->len; i++) {
        if (g_strcmp0(g_array_index(strike->draws, SimDraw, i).clock, "mono") == 0) {
            return strike->span.from_ns >= since;
        }
    }
    return false;
}

bool
sim_faults_clock_was_off(const SimWorld *world, int64_t ppm, OrrTime since)
{
    for (uint32_t i = 0; i < world->host_count; i++) {
        if (ABS(world->hosts[i].clock.piece[SIM_HOST_CLOCK_MONO].drift_ppb) > ppm * 1000) {
            return true;
        }
    }
    for (guint i = 0; i < world->faults->strikes->len; i++) {
        if (upsets_monotonic_clock(sim_strike_at(world->faults, i), ppm, since)) {
            return true;
        }
    }
    return false;
}
