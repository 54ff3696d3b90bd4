/* The hunt draws runs here in which a slot stays open while members of its two shards lose
 * their disks. They return at once, so that the others may not notice the restart:
 *
 *     ^ a tool stops half-way   ^ wipes, cuts, failovers ...   ^ a pause   ^ the tool again
 */
#include "timeline.h"

#define SOON "  restart after {0s|0s|100ms|{lasts}}"
#define LOST_DISK (HUNT_WIPED | HUNT_LOST_DISK)
#define MOVE "migrate slots {first-slot} from {source} to {target}"

static const SimHuntRow paused_moves[] = {
    {1, MOVE "  for {8|10|20|40}ms", 0, 0, HUNT_KEY_MOVES, MOVE},
    {0},
};

static const SimHuntRow steps[] = {
    {4, "kill {node} losing disk" SOON, 0, 0, LOST_DISK, NULL},
    {1, "kill {node} losing data" SOON, 0, 0, HUNT_WIPED, NULL},
    {3, "kill shard {shard} losing disk" SOON, 0, 0, LOST_DISK | HUNT_LOST_SHARD, NULL},
    {3, "isolate {{node}|shard {shard}}  for {lasts}; kill shard {shard} losing disk" SOON, 0,
     0, LOST_DISK | HUNT_LOST_SHARD, NULL},
    {2, "kill shard {shard} losing disk" SOON "; power off all  restart after {100ms|{lasts}}",
     0, 0, LOST_DISK | HUNT_LOST_SHARD | HUNT_POWER, NULL},
    {2, "kill {{node}|shard {shard}}" SOON, 0, 0, 0, NULL},
    {4, "kill primary of shard {shard}  restart after {lasts}", 0, 0, 0, NULL},
    {2, "failover {node}", 0, 0, 0, NULL},
    {1, "isolate {node}  for {lasts}", 0, 0, 0, NULL},
    {3, MOVE "{|  for 100ms}", 0, 0, 0, NULL},
    {0},
};

bool
sim_draw_wipes(Timeline *self)
{
    const uint64_t needs = HUNT_SHARDS | HUNT_REPLICAS;
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned at_ms = 2 * FIRST_MS;

    if ((draw->traits & (needs | HUNT_LWW)) != needs || !sim_templates_chance(templates, 33)) {
        return false;
    }
    sim_draw_aim_at(draw, draw->home);
    sim_draw_from(self, paused_moves, "", at_ms, 0);
    for (unsigned count = 2 + sim_templates_below(templates, 4); count > 0; count--) {
        at_ms += sim_templates_chance(templates, 30) ? sim_draw_span_ms(draw, 200)
                                                     : sim_draw_between_ms(draw, 50, 400);
        sim_draw_aim_at(draw, sim_templates_chance(templates, 75) ? draw->home : draw->away);
        sim_draw_from(self, steps, "{member}", at_ms, sim_draw_between_ms(draw, 50, 400));
    }
    draw->settle_ms = self->last_ms + sim_draw_between_ms(draw, 200, 400);
    draw->alone_ms = 1000 + 4 * draw->timeout_ms;
    return true;
}
