/* The hunt draws runs here in which a source closes a half-moved slot while its target is away.
 * Clients then delete keys of which the target still has copies:
 *
 *     ^ a tool stops half-way
 *       |------------- the target is away -------------|
 *                  ^ STABLE   ^ ^ the slot is to move on    ^ ^ restarts, cuts and further
 * moves
 */
#include "timeline.h"

#define OPEN_MS (3 * FIRST_MS)
#define SOON "  restart after {0s|100ms|{lasts}}"
#define CLOSE "admin primaries {close-slot}"

static const SimHuntRow openings[] = {
    {1, "migrate slots {first-slot} from {source} to {target}  for {10|20|40|80}ms",
     HUNT_SHARDS, 0, HUNT_KEY_MOVES, CLOSE},
    {0},
};

static const SimHuntRow absences[] = {
    {2, "kill shard {shard}  restart after {lasts}", 0, 0, 0, NULL},
    {2, "isolate shard {shard}  for {lasts}", 0, 0, 0, NULL},
    {0},
};

static const SimHuntRow closings[] = {
    {1, "admin {source} {close-slot}", HUNT_SHARDS, 0, 0, NULL},
    {0},
};

static const SimHuntRow commands[] = {
    {4, "admin {source} CLUSTER MIGRATESLOTS SLOTSRANGE {busy-range} NODE {third}", HUNT_SHARDS,
     0, HUNT_PLANS, NULL},
    {2, "migrate slots {first-slot} from {source} to {third}  for {lasts}", HUNT_SHARDS, 0, 0,
     NULL},
    {3, "migrate slots {first-slot} from {third} to {target}  for {lasts}", HUNT_SHARDS, 0, 0,
     NULL},
    {1, "migrate slots {first-slot} from {source} to {target}  for {lasts}", HUNT_SHARDS, 0, 0,
     NULL},
    {1, "admin {target} {close-slot}", HUNT_SHARDS, 0, 0, NULL},
    {0},
};

static const SimHuntRow faults[] = {
    {4, "kill {{source}|{target}}" SOON, HUNT_SHARDS, 0, 0, NULL},
    {2, "kill {{source}|{target}}  restart after {election}", HUNT_SHARDS, 0, 0, NULL},
    {1, "power off {{source}|{target}}" SOON, HUNT_SHARDS, 0, HUNT_POWER, NULL},
    {1, "bump-epoch {{source}|{target}}", HUNT_SHARDS, 0, 0, NULL},
    {3, "cut {primary} <-> {replica}  for {lasts}", HUNT_REPLICAS, 0, 0, NULL},
    {0},
};

/* Most keys are gone when the target returns, and no later write hides one that comes back. */
static const SimHuntRow fleets[] = {
    {100,
     "leaving: clients 2  retries 0  rate 20/s  keys uniform {40|150}  preload 40  only slots "
     "{first-slot}  mix del 1 get 2  timeout 200ms",
     HUNT_OLD_KEYS, HUNT_REFUSALS, 0, NULL},
    {0},
};

static void
draw_steps(Timeline *self, unsigned at_ms, unsigned span_ms)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;

    for (unsigned i = sim_templates_number(templates, "{1|2|4}"); i > 0; i--) {
        sim_draw_from(self, sim_templates_chance(templates, 55) ? commands : faults, "{member}",
                      at_ms + sim_templates_below(templates, span_ms),
                      sim_draw_between_ms(draw, 50, 500));
    }
}

void
sim_draw_abandoned_move(Timeline *self)
{
    SimDraw *draw = self->draw;
    const SimScenario *cluster = draw->cluster;
    unsigned third = 0;
    unsigned away_ms = OPEN_MS + 200;
    unsigned closed_ms = away_ms + sim_draw_between_ms(draw, 150, 300);
    unsigned back_ms = closed_ms + 1000 + sim_draw_between_ms(draw, 200, 600);

    while (third + 1 < cluster->shard_count && (third == draw->home || third == draw->away)) {
        third++;
    }
    sim_templates_set(&draw->templates, "third",
                      cluster->nodes[cluster->shards[third].primary].name);
    sim_draw_each(draw, fleets, sim_draw_add_fleet);
    self->keeps_ends = true;
    sim_draw_aim_at(draw, draw->away);
    sim_draw_from(self, openings, "{member}", OPEN_MS, 0);
    sim_draw_from(self, absences, "{member}", away_ms, back_ms - away_ms);
    sim_draw_from(self, closings, "{member}", closed_ms, 0);
    draw_steps(self, closed_ms + 500, back_ms - closed_ms - 500);
    draw_steps(self, back_ms - MIN(draw->timeout_ms / 2, 500), 4 * draw->timeout_ms);
    draw->settle_ms = MAX(self->last_ms, back_ms) + 3 * draw->timeout_ms;
}
