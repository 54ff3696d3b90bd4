/* The hunt draws runs here in which a link holds frames up while shards fail over and back. The
 * frames then reach a node that has the same role as when they were sent:
 *
 *     |------------------ cut n1 -> n3 ------------------|
 *     ^ a move from n1 to n3 begins                      ^ its first frames arrive
 *              ^ failover n4               ^ failover n3
 */
#include "timeline.h"

/* TCP gives up after a longer cut, and then delivers nothing. */
#define CUT_MAX_MS 6000u

static const SimHuntRow moves[] = {
    {2, "migrate slots {few-slots} from {source} to {target}", 0, 0, HUNT_KEY_MOVES, NULL},
    {1, "rebalance slots {few-slots} to {target} strategy immediate", 0, 0, HUNT_PLANS,
     "rebalance change strategy immediate"},
    {0},
};

static const SimHuntRow cuts[] = {
    {1, "{cut|cut|hold} {node}  for {lasts}", 0, 0, 0, NULL},
    {0},
};

static const SimHuntRow failovers[] = {
    {1, "failover {node}", 0, 0, 0, NULL},
    {0},
};

static const char *
name_primary(const SimDraw *draw, unsigned shard)
{
    return draw->cluster->nodes[draw->cluster->shards[shard].primary].name;
}

static void
draw_failback(Timeline *self, unsigned shard, unsigned at_ms, unsigned lasts_ms)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;

    if (draw->cluster->shards[shard].node_count < 2 || sim_templates_chance(templates, 25)) {
        return;
    }
    sim_draw_aim_at(draw, shard);
    sim_draw_from(self, failovers, "best replica of shard {shard}",
                  at_ms + 50 + sim_templates_below(templates, lasts_ms / 4), 0);
    sim_draw_from(self, failovers, name_primary(draw, shard),
                  at_ms + lasts_ms - sim_templates_below(templates, lasts_ms / 4), 0);
}

static void
draw_held_move(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned ends[2] = {draw->home, draw->away};
    unsigned lasts_ms = CUT_MAX_MS / 3 + sim_templates_below(templates, CUT_MAX_MS * 2 / 3);
    g_autofree char *link = g_strdup_printf(
        "{%s -> %s|%s -> %s|%s -> %s}", name_primary(draw, ends[0]),
        name_primary(draw, ends[1]), name_primary(draw, ends[0]), name_primary(draw, ends[1]),
        name_primary(draw, ends[1]), name_primary(draw, ends[0]));

    sim_draw_aim_at(draw, ends[0]);
    sim_draw_from(self, cuts, link, FIRST_MS + sim_draw_span_ms(draw, 60), lasts_ms);
    sim_draw_from(self, moves, "", FIRST_MS + 1, 0);
    for (size_t i = 0; i < G_N_ELEMENTS(ends); i++) {
        draw_failback(self, ends[i], FIRST_MS, lasts_ms);
    }
    sim_draw_narrow_operations(self);
    sim_draw_operations(self, "{0|0|1|2}", FIRST_MS + sim_templates_below(templates, lasts_ms),
                        lasts_ms);
    draw->settle_ms = self->last_ms + sim_draw_between_ms(draw, 0, 400);
}

bool
sim_draw_failbacks(Timeline *self)
{
    const uint64_t needs = HUNT_SHARDS | HUNT_REPLICAS;

    if ((self->draw->traits & needs) != needs ||
        !sim_templates_chance(&self->draw->templates, 33)) {
        return false;
    }
    draw_held_move(self);
    return true;
}
