/* In these runs a node forgets a change that the others have already heard of:
 *
 *     |--- its disk is slow or full ---|
 *        ^ ^ operators change something
 *                    |------ it restarts behind a cut ------|
 *                              ^ ^ operators build on the change
 */
#include "timeline.h"

#define SHIFTS (HUNT_REMOVED | HUNT_CHANGES_SHARD)

static const SimHuntRow lags[] = {
    {5, "disk slow {node} sync {100|300|900}ms  for {lasts}", 0, 0, HUNT_SLOW_DISK, NULL},
    {2, "disk full {node}  for {lasts}", 0, 0, HUNT_SLOW_DISK, NULL},
    {0},
};

static const SimHuntRow changes[] = {
    {3, "admin {node} CLUSTER REPLICATE {any-member}", HUNT_REPLICAS, 0, SHIFTS, NULL},
    {1, "admin {any-member} CLUSTER REPLICATE {member}", HUNT_REPLICAS, 0, SHIFTS, NULL},
    {3, "admin {primary} CLUSTER DELSLOTS {one-slot}", HUNT_SHARDS, HUNT_RESETS,
     HUNT_KEY_MOVES | HUNT_FORCED, "admin primaries CLUSTER ADDSLOTS {one-slot}"},
    {1, "failover {replica}", HUNT_REPLICAS, 0, 0, NULL},
    {0},
};

static const SimHuntRow sequels[] = {
    {1, "admin {any-member} CLUSTER REPLICATE {any-member}", HUNT_REPLICAS, 0, SHIFTS, NULL},
    {3, "admin {any-primary} CLUSTER ADDSLOTS {one-slot}", HUNT_KEY_MOVES | HUNT_FORCED,
     HUNT_RESETS, 0, NULL},
    {1, "rebalance slots {busy-slots} to {target} strategy immediate", HUNT_SHARDS, 0,
     HUNT_PLANS, NULL},
    {0},
};

static const SimHuntRow restarts[] = {
    {5, "isolate {node}{| with its clients}  for {lasts}; power off {node}  restart after 0s",
     0, 0, HUNT_POWER, NULL},
    {2, "partition {split}  for {lasts}; power off {node}  restart after 0s", HUNT_NODES, 0,
     HUNT_POWER, NULL},
    {0},
};

static void
draw_from(Timeline *self, const SimHuntRow *rows, const char *victims, unsigned at_ms,
          unsigned lasts_ms)
{
    g_ptr_array_set_size(self->rows[HUNT_FAULT], 0);
    for (const SimHuntRow *row = rows; row->weight != 0; row++) {
        g_ptr_array_add(self->rows[HUNT_FAULT], (gpointer)(uintptr_t)row);
    }
    sim_draw_command(self, HUNT_FAULT, victims, at_ms, lasts_ms, NULL);
}

void
sim_draw_stale_disk(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned lag_ms = 3 * FIRST_MS;
    unsigned change_ms = lag_ms + 1 + sim_draw_span_ms(draw, 100);
    unsigned pause_ms =
        1 + sim_templates_below(templates, sim_templates_number(templates, "{300|1000|3000}"));
    unsigned restart_ms = change_ms + pause_ms;
    unsigned cut_ms = 1000 + sim_draw_between_ms(draw, 100, 600);
    g_autofree char *victims = NULL;

    sim_draw_aim_at(draw, sim_templates_chance(templates, 70) ? draw->home : draw->away);
    victims = sim_templates_expand(
        templates, "{{member}|{member}|{member}|{member} {any-member}|shard {shard}}");
    sim_draw_narrow_operations(self);
    draw_from(self, lags, victims, lag_ms, restart_ms + 1 - lag_ms);
    if (sim_templates_chance(templates, 50)) {
        draw_from(self, changes, victims, change_ms, 0);
    } else {
        sim_draw_operations(self, "{1|2}", change_ms, pause_ms);
    }
    if (sim_templates_chance(templates, 60)) {
        draw_from(self, sequels, victims, change_ms + sim_templates_below(templates, pause_ms),
                  0);
    }
    draw_from(self, restarts, victims, restart_ms, cut_ms);
    draw_from(self, sequels, victims, restart_ms + sim_templates_below(templates, cut_ms), 0);
    sim_draw_operations(self, "{0|0|1|2}", restart_ms + sim_templates_below(templates, cut_ms),
                        cut_ms);
    if (sim_templates_chance(templates, 40)) {
        sim_draw_command(self, HUNT_DEPOSITION, "{primary}",
                         restart_ms + cut_ms - sim_draw_span_ms(draw, cut_ms), cut_ms, NULL);
    }
    draw->settle_ms = MAX(self->last_ms, restart_ms + cut_ms) + 2 * draw->timeout_ms;
}
