/* The hunt draws runs here in which operators take a whole shard out of service:
 *
 *     |--- a member of this shard or of another lags ---|
 *        ^ the shard is drained
 *           ^ its last slot has left: its nodes are removed, reset or given to another shard
 *          ^  ^   ^ further faults
 *                                                          ^ the nodes may return
 *
 * No command gives up data, so the old keys must stay.
 */
#include "timeline.h"

#define DRAIN_MS (3 * FIRST_MS)
#define FORGET "forget {node} on {target}"
/* A replica without slots succeeds no primary by itself. */
#define FORCE "; failover {orphans} force"
#define MEET "meet {node} via {target}"
#define ADD_AGAIN MEET FORCE "{|; admin {node} CLUSTER REPLICATE {target}}"
#define RESET FORGET "; admin {node} CLUSTER RESET"
#define RESETS (HUNT_REMOVED | HUNT_READMITS | HUNT_RESETS)

static const SimHuntRow drains[] = {
    {1, "drain {source} strategy immediate{|| concurrent 16384}  as retirement", HUNT_SHARDS, 0,
     HUNT_PLANS, "rebalance change strategy immediate"},
    {0},
};

static const SimHuntRow removals[] = {
    {6, "leave {node}", HUNT_MANY_VOTERS, 0, HUNT_REMOVED, "leave forgotten nodes" FORCE},
    {3, FORGET, 0, 0, HUNT_REMOVED | HUNT_READMITS, MEET FORCE},
    {3, RESET, HUNT_MANY_VOTERS, HUNT_FORCED, RESETS, ADD_AGAIN},
    /* If FORGET is refused for want of a majority, RESET takes that majority away for good. */
    {3, RESET, 0, HUNT_MANY_VOTERS | HUNT_FORCED, RESETS | HUNT_NEEDS_REPAIR, ADD_AGAIN},
    {3, "admin {node} CLUSTER REPLICATE {target}", 0, 0, HUNT_REMOVED | HUNT_CHANGES_SHARD,
     "admin {node} CLUSTER REPLICATE {target}" FORCE},
    {2, "stop {node}  restart after {outage}", 0, 0, 0, NULL},
    {0},
};

/* `shard NAME` would miss a node that has been reset. */
static char *
name_members(const SimDraw *draw, unsigned shard)
{
    const SimShardSpec *spec = &draw->cluster->shards[shard];
    GString *names = g_string_new(NULL);

    for (unsigned i = spec->node_count; i-- > 0;) {
        g_string_append_printf(names, "%s%s", draw->cluster->nodes[spec->nodes[i]].name,
                               i > 0 ? " " : "");
    }
    return g_string_free(names, FALSE);
}

void
sim_draw_retirement(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned ends[2] = {draw->home, draw->away};
    g_autoptr(GPtrArray) rows = sim_draw_rows_of(removals);
    g_autofree char *members = name_members(draw, ends[0]);
    g_autofree char *trigger =
        sim_templates_expand(templates, "when retirement at 100% {delay}");
    unsigned lasts_ms = sim_draw_between_ms(draw, 20, 400);

    sim_draw_aim_at(draw, ends[sim_templates_below(templates, 2)]);
    if (sim_templates_chance(templates, 60)) {
        sim_draw_from(self, sim_hunt_absences, "{{replica}|{replica}|{any-node}}",
                      DRAIN_MS - sim_templates_below(templates, MIN(lasts_ms, DRAIN_MS)),
                      lasts_ms);
    }
    sim_draw_set_ends(draw, ends[0], ends[1]);
    sim_templates_set(templates, "leaver", members);
    sim_draw_from(self, drains, "{member}", DRAIN_MS, 0);
    sim_draw_among(self, rows, members, DRAIN_MS, 0, trigger);
    for (unsigned i = sim_templates_number(templates, "{0|1|2|3}"); i > 0; i--) {
        g_autofree char *moment =
            sim_templates_expand(templates, "when {retirement at {50|100|100}%|move reaches "
                                            "{paused|handing-over|cleaning}} {delay}");

        sim_draw_aim_at(draw, ends[sim_templates_chance(templates, 70)]);
        sim_draw_command(self,
                         sim_templates_chance(templates, 50) ? HUNT_FAULT : HUNT_DEPOSITION,
                         "{{primary}|{primary}|{member}|{any-node}}", DRAIN_MS,
                         sim_draw_between_ms(draw, 10, 300), moment);
    }
    draw->settle_ms = DRAIN_MS + 10 * draw->timeout_ms;
}
