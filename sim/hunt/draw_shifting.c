/* The hunt draws runs here in which the cluster stays split, and one node after the other
 * changes sides. Such a node often has a slow or full disk before, and restarts without its
 * last promises:
 *
 *     |---- n1 n2 | n3 n4 ----|---- n1 | n2 n3 n4 ----|---- n1 n3 | n2 n4 ----|
 *     |---- disk full n2 -----^ power off n2
 *          ^  ^ operators give commands     ^                 ^
 */
#include "timeline.h"

static const SimHuntRow partitions[] = {
    {1, "partition{near} |{far}  for {lasts}", 0, 0, 0, NULL},
    {0},
};

static const SimHuntRow sick_disks[] = {
    {1, "disk {full {node}|slow {node} sync 30s}  for {lasts}", 0, 0, HUNT_SLOW_DISK, NULL},
    {0},
};

static const SimHuntRow power_cuts[] = {
    {1, "power off {node}  restart after 2ms", 0, 0, HUNT_POWER, NULL},
    {0},
};

static const SimHuntRow restarts[] = {
    {1, "{kill|kill|stop} {node}  restart after 2ms", 0, 0, 0, NULL},
    {0},
};

/* Nothing is drawn if one side is empty. */
static void
draw_partition(Timeline *self, const bool *is_far, unsigned at_ms, unsigned lasts_ms)
{
    const SimScenario *cluster = self->draw->cluster;
    g_autoptr(GString) near = g_string_new(NULL);
    g_autoptr(GString) far = g_string_new(NULL);

    for (unsigned i = 0; i < cluster->node_count; i++) {
        g_string_append_printf(is_far[i] ? far : near, " %s", cluster->nodes[i].name);
    }
    if (near->len > 0 && far->len > 0) {
        sim_templates_set(&self->draw->templates, "near", near->str);
        sim_templates_set(&self->draw->templates, "far", far->str);
        sim_draw_from(self, partitions, "", at_ms, lasts_ms);
    }
}

/* The result names the node with this index, and up to two others. */
static char *
draw_victims(SimDraw *draw, unsigned mover)
{
    const SimScenario *cluster = draw->cluster;
    GString *names = g_string_new(cluster->nodes[mover].name);

    for (unsigned i = sim_templates_number(&draw->templates, "{0|0|0|1|2}"); i > 0; i--) {
        unsigned other = sim_templates_below(&draw->templates, cluster->node_count);

        g_string_append_printf(names, " %s", cluster->nodes[other].name);
    }
    return g_string_free(names, false);
}

static void
draw_crash_loop(Timeline *self, const char *victims, unsigned at_ms, unsigned lasts_ms)
{
    unsigned period_ms = MAX(sim_draw_between_ms(self->draw, 20, 150), lasts_ms / 12);

    for (unsigned passed_ms = period_ms; passed_ms < lasts_ms; passed_ms += period_ms) {
        sim_draw_from(self, restarts, victims, at_ms + passed_ms, 0);
    }
}

unsigned
sim_draw_shifting_sides(Timeline *self, unsigned at_ms, SimDrawCommand *draw_command)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned count = draw->cluster->node_count;
    unsigned sick_percent = sim_templates_number(templates, "{0|70|70}");
    g_autofree bool *is_far = g_new0(bool, count);

    for (unsigned i = 0; i < count; i++) {
        is_far[i] = sim_templates_chance(templates, 50);
    }
    for (unsigned phases = sim_templates_number(templates, "{2|3|5}"); phases > 0; phases--) {
        unsigned mover = sim_templates_below(templates, count);
        g_autofree char *victims = draw_victims(draw, mover);
        unsigned lasts_ms =
            sim_draw_between_ms(draw, 10, sim_templates_number(templates, "{80|400}"));

        /* A command stops waiting after 5 s, and the node may go on with it. */
        lasts_ms += sim_templates_chance(templates, 10) ? 5000 : 0;
        draw_partition(self, is_far, at_ms, lasts_ms);
        for (unsigned i = sim_templates_number(templates, "{0|1|2|4}"); i > 0; i--) {
            draw_command(self, at_ms + sim_templates_below(templates, lasts_ms));
        }
        if (sim_templates_chance(templates, 15)) {
            draw_crash_loop(self, victims, at_ms, lasts_ms);
        }
        if (sim_templates_chance(templates, sick_percent)) {
            sim_draw_from(self, sick_disks, victims, at_ms, lasts_ms + 1);
            sim_draw_from(self, power_cuts, victims, at_ms + lasts_ms, 0);
        } else if (sim_templates_chance(templates, 40)) {
            sim_draw_from(self, restarts, victims, at_ms + lasts_ms, 0);
        }
        is_far[mover] = !is_far[mover];
        at_ms += lasts_ms;
    }
    return at_ms;
}
