/* The hunt adds a fast plan to some small runs here. Two shards exchange about a hundred slots
 * a second until the cluster must have recovered, and a third shard is far from most nodes:
 *
 *     |---------------- the plan moves one slot at a time ----------------| abort
 *        ^ ^ faults and commands      ^ settle      all slots are served ^
 *
 * So the distant nodes never have the present slot map or epoch, and a wait for either starves.
 */
#include "draw.h"

#include <orrery/slots.h>

#define BEGIN_MS 500u
#define SPARED_SLOTS 100u /* The busy slots and the vote stay with the source. */
#define BARRED (HUNT_THIN_SHARD | HUNT_OLD_NODES | HUNT_LOWEST_ID)

static bool
fits(SimDraw *self)
{
    g_autofree char *text = sim_draft_write(self->draft, true);
    uint64_t needs = HUNT_SMALL | HUNT_TUNABLE;
    bool can_move = (self->traits & (HUNT_LWW | HUNT_RAFT)) != HUNT_LWW ||
                    (self->traits & HUNT_PRIMARY) != 0;

    /* The cluster runs one plan at a time. */
    return (self->traits & (needs | BARRED)) == needs && can_move &&
           self->cluster->shard_count > 2 && self->size != SIM_HUNT_FOUNDING &&
           !g_regex_match_simple(" (rebalance|drain) ", text, 0, 0);
}

/* The way through a near node is then faster than the direct one. */
static void
draw_distances(SimDraw *self, unsigned far, unsigned source)
{
    const SimScenario *cluster = self->cluster;
    g_autoptr(GString) others = g_string_new(NULL);
    g_autofree char *link = NULL;
    g_autofree char *latency = sim_templates_expand(&self->templates, "latency {5|15|30}ms");

    for (unsigned i = 0; i < cluster->node_count; i++) {
        unsigned shard = cluster->nodes[i].shard;

        if (shard != far && shard != SIM_NONE &&
            sim_templates_chance(&self->templates, shard == source ? 30 : 90)) {
            g_string_append_printf(others, " %s", cluster->nodes[i].name);
        }
    }
    if (others->len == 0) {
        return;
    }
    g_string_prepend(others, " <->");
    for (unsigned i = 0; i < cluster->shards[far].node_count; i++) {
        g_string_prepend(others, cluster->nodes[cluster->shards[far].nodes[i]].name);
        g_string_prepend_c(others, ' ');
    }
    link = g_strdup(others->str + 1);
    sim_draft_set(sim_draw_section(self->draft, "network", CONFIG_NODE_MAP), link, latency);
}

void
sim_draw_fast_plan(SimDraw *self, unsigned until_ms)
{
    SimTemplates *templates = &self->templates;
    unsigned count = self->cluster->shard_count;
    unsigned far;
    unsigned source;
    unsigned target;
    g_autofree char *begin = NULL;
    g_autofree char *end = NULL;

    if (!fits(self) ||
        !sim_templates_chance(templates, self->size == SIM_HUNT_UNATTENDED ? 40 : 10)) {
        return;
    }
    far = sim_templates_chance(templates, 50) ? self->home : self->away;
    source = (far + 1 + sim_templates_below(templates, count - 1)) % count;
    do {
        target = sim_templates_below(templates, count);
    } while (target == far || target == source);
    draw_distances(self, far, source);
    begin =
        g_strdup_printf("%ums: rebalance slots %u..%u to %s strategy immediate concurrent 1",
                        BEGIN_MS, source * ORR_SLOT_COUNT / count + SPARED_SLOTS,
                        (source + 1) * ORR_SLOT_COUNT / count - 2,
                        self->cluster->nodes[self->cluster->shards[target].primary].name);
    end =
        g_strdup_printf("%ums..%ums/1000ms: rebalance abort finish", until_ms, until_ms + 2000);
    sim_draw_append(self, "timeline", begin);
    sim_draw_append(self, "timeline", end);
    self->traits |= HUNT_PLANS;
}
