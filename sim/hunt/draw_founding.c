/* The hunt draws runs here in which the cluster has not formed yet:
 *
 *     |--- some nodes start late, or cannot reach the others ---|
 *     ^ ^ ^     ^ faults and commands come at the start,        ^ ^ ^    and when these arrive
 *                                                                           ^ a primary fails
 *
 * The clients write as soon as a node lets them.
 */
#include "timeline.h"

#define FOR "  for {lasts}"
#define SOME "{{node}|{node}|{node} {any-node}|shard {shard}|{any-node}}"

static const SimHuntRow delays[] = {
    {6, "{kill|power off} " SOME "  restart after {lasts}", HUNT_NODES, 0, 0, NULL},
    {3, "isolate " SOME "{| with its clients}" FOR, HUNT_NODES, 0, 0, NULL},
    {4, "partition {split}" FOR, HUNT_NODES, 0, 0, NULL},
    {2, "partition {random halves|majorities-ring|bridge}" FOR, HUNT_NODES, 0, 0, NULL},
    {2, "{cut|hold} {link}" FOR, HUNT_NODES, 0, 0, NULL},
    {1, "latency any <-> any normal {20|100}ms 10ms" FOR, HUNT_NODES, 0, 0, NULL},
    {2, "disk slow " SOME " sync exp {20|200}ms" FOR, 0, 0, HUNT_SLOW_DISK, NULL},
    {1, "disk full " SOME FOR, 0, 0, HUNT_SLOW_DISK, NULL},
    {0},
};

/* No fleet has a preload, because all clients would wait for its end. */
static const SimHuntRow fleets[] = {
    {80,
     "log: clients 3  {||asks any member|attached to {members}}  rate 40/s  keys unique  "
     "mix set 1  timeout 300ms",
     0, 0, 0, NULL},
    {80,
     "kv: clients 2  {||asks any member}  retries 0  rate 30/s  keys uniform {4|10}  "
     "{only slots {busy-slots}|}  timeout 200ms  {families}",
     0, 0, 0, NULL},
    {0},
};

void
sim_draw_unformed_cluster(SimDraw *self)
{
    SimDraft *cluster = sim_draft_find(self->draft, "cluster");

    sim_draft_set(cluster, "formed", "no");
    sim_draft_set(cluster, "early-clients", "yes");
    while (sim_draft_find(self->draft, "workload") == NULL) {
        sim_draw_each(self, fleets, sim_draw_add_fleet);
    }
}

static void
aim_anywhere(SimDraw *draw)
{
    sim_draw_aim_at(draw, sim_templates_below(&draw->templates, draw->cluster->shard_count));
}

static void
add_consequences(SimDraw *draw)
{
    uint64_t traits = draw->traits;

    /* A node that leaves may be one of the only two voters that have met so far. */
    draw->traits |= (traits & HUNT_REMOVED) != 0 ? HUNT_FEW_VOTERS : 0;
    /* A shard begins with async, and does not change to lww while a slot is open. */
    draw->traits |= (traits & HUNT_KEY_MOVES) != 0 ? HUNT_LWW_UNJUDGED : 0;
    /* The founder of a Raft log waits for a seed that has moved, until `seeds` is corrected. */
    draw->traits |=
        (traits & HUNT_RAFT) != 0 && (traits & HUNT_ROAMS) != 0 ? HUNT_NEEDS_REPAIR : 0;
    /* It does not wait for other nodes, so it may be the only voter when it loses its disk. */
    if ((traits & HUNT_RAFT) != 0 && (traits & HUNT_LOST_DISK) != 0 &&
        sim_draft_find(sim_draft_find(draw->draft, "cluster"), "seeds") != NULL) {
        draw->traits |= HUNT_NEEDS_REPAIR;
    }
}

/* An impatient script sends the command to all members, until long after the faults. */
static void
add_bootstrap(SimDraw *draw)
{
    g_autofree char *text =
        g_strdup_printf("60ms..%ums/{100|500}ms: admin {members} CLUSTER BOOTSTRAP",
                        draw->settle_ms + 3000 + 6 * draw->timeout_ms);
    g_autofree char *line = sim_templates_expand(&draw->templates, text);

    sim_draw_append(draw, "timeline", line);
}

void
sim_draw_founding(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    /* The nodes start within 50 ms, and a founder of a Raft log waits for two heartbeats. */
    unsigned moments[] = {50, 50 + draw->timeout_ms * 2 / 5};
    unsigned end_ms = moments[1];

    g_array_append_vals(self->moments, moments, G_N_ELEMENTS(moments));
    for (unsigned i = sim_templates_number(templates, "{0|1|1|1|2|2|3}"); i > 0; i--) {
        unsigned lasts_ms = sim_draw_between_ms(draw, 0, 500);

        aim_anywhere(draw);
        sim_draw_from(self, delays, "{member}", 0, lasts_ms);
        g_array_append_val(self->moments, lasts_ms);
        g_array_append_val(self->moments, lasts_ms);
        end_ms = MAX(end_ms, lasts_ms);
    }
    sim_draw_narrow_operations(self);
    for (unsigned i = sim_templates_number(templates, "{1|2|3|5|8}"); i > 0; i--) {
        aim_anywhere(draw);
        if (sim_templates_chance(templates, 30)) {
            sim_draw_operations(self, "1", sim_draw_near_moment_ms(self), draw->timeout_ms);
        } else {
            sim_draw_strike(self);
        }
    }
    if (sim_templates_chance(templates, 60)) {
        aim_anywhere(draw);
        sim_draw_command(self, HUNT_DEPOSITION, "{primary}", sim_draw_near_moment_ms(self),
                         sim_draw_between_ms(draw, 100, 400), NULL);
    }
    add_consequences(draw);
    draw->settle_ms = MAX(self->last_ms, end_ms) + sim_draw_between_ms(draw, 0, 500);
    if (draw->cluster->settings.bootstrap == ORR_BOOTSTRAP_MANUAL) {
        add_bootstrap(draw);
    }
}
