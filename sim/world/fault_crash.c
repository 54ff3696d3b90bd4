/* A node dies here at its next write or decision of some kind, as `tear` and `crash` say. */
#include "fault_state.h"

#include "listener.h"

static void
die_at(SimWorld *world, SimHost *host, SimTear *tear, const char *what)
{
    sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns, "%s dies %s",
                   host->spec->name, what);
    tear->armed = false;
    if (tear->restarts) {
        sim_fault_plan_restart(world, host, &tear->restart, &tear->rng);
    }
}

static bool
is_meant(SimFileSet files, OrrFileKind kind)
{
    return files == SIM_FILES_ANY || sim_fault_kind_of_files(files) == kind;
}

bool
sim_faults_on_store(SimWorld *world, SimHost *host, const SimDiskOp *op)
{
    SimTear *tear = &world->faults->tears[host->index];
    SimPowerCut cut = {.mode = SIM_POWER_TEAR_AT, .kind = op->kind};
    char what[64];

    if (!tear->armed || tear->at_trace || op->action != ORR_STORE_APPEND ||
        !is_meant(tear->files, op->kind)) {
        return false;
    }
    (void)sim_disk_submit(host->disk, world->now_ns, op);
    cut.keep_size =
        tear->byte_given ? tear->byte : (size_t)orr_rng_below(&tear->rng, op->bytes.size + 1);
    g_snprintf(what, sizeof what, "at byte %zu of %zu of a write",
               MIN(cut.keep_size, op->bytes.size), op->bytes.size);
    sim_host_kill(host, true);
    if (sim_disk_model(host->disk)->unordered_ppm > 0 &&
        sim_disk_forgets_promises(host->disk)) {
        world->listener->on_wiped(host);
    }
    sim_disk_power_cut(host->disk, world->now_ns, &cut);
    die_at(world, host, tear, what);
    world->torn_writes++;
    return true;
}

bool
sim_faults_on_effects(SimWorld *world, SimHost *host, const OrrEffects *effects)
{
    SimTear *tear = &world->faults->tears[host->index];
    size_t count = orr_effects_count(effects);

    if (!tear->armed || !tear->at_trace) {
        return false;
    }
    for (size_t i = 0; i < count; i++) {
        OrrEffect effect = orr_effects_get(effects, i);

        if (effect.type == ORR_EFFECT_TRACE && effect.trace.kind == tear->trace) {
            sim_host_kill(host, false);
            sim_disk_kill(host->disk, world->now_ns);
            die_at(world, host, tear, orr_trace_kind_name(tear->trace));
            return true;
        }
    }
    return false;
}

void
sim_fault_arm(SimWorld *world, SimStrike *strike, SimHost *host)
{
    const SimSentence *command = strike->command;
    SimTear *tear = &world->faults->tears[host->index];

    world->tears = true;
    *tear = (SimTear){
        .armed = true,
        .at_trace = command->kind == SIM_COMMAND_CRASH_AT,
        .files = sim_sentence_has(command, SIM_PART_FILES)
                     ? (SimFileSet)command->part[SIM_PART_FILES].choice
                     : SIM_FILES_ANY,
        .byte_given = command->part[SIM_PART_BYTE].type == SIM_VALUE_NUMBER,
        .byte = command->part[SIM_PART_BYTE].type == SIM_VALUE_NUMBER
                    ? (size_t)command->part[SIM_PART_BYTE].number
                    : 0,
        .restarts = sim_sentence_has(command, SIM_PART_RESTART),
        .rng = strike->rng,
    };
    if (tear->restarts) {
        tear->restart = command->part[SIM_PART_RESTART].dist;
    }
    if (tear->at_trace) {
        tear->armed = false;
        for (unsigned kind = 0; kind < ORR_TRACE_KINDS; kind++) {
            if (strcmp(orr_trace_kind_name((OrrTraceKind)kind),
                       command->part[SIM_PART_TEXT].text) == 0) {
                tear->trace = (OrrTraceKind)kind;
                tear->armed = true;
            }
        }
    }
}
