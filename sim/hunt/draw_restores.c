/* The hunt draws runs here in which a member is restored while its mates restart, so that only
 * their disks know what has happened since the backup:
 *
 *     ^ a backup   ^ failovers, moves ...   ^ the restore; nodes return early or late
 */
#include "timeline.h"

#define LATER "  restart after {0s|0s|100ms|{lasts}}"

const SimHuntRow sim_hunt_backups[] = {
    {1, "kill {restored} taking a backup  restart after 0s", 0, 0, 0, NULL},
    {0},
};

static const SimHuntRow changes[] = {
    {3, "kill primary of shard {shard}  restart after {lasts}", 0, 0, 0, NULL},
    {2, "kill {node}  restart after {lasts}", 0, 0, 0, NULL},
    {2, "failover {node}", 0, 0, 0, NULL},
    {0},
};

static const SimHuntRow restores[] = {
    {1, "kill {restored} restoring the backup" LATER, 0, HUNT_NEW_IDS,
     HUNT_WIPED | HUNT_LOST_DISK, NULL},
    {0},
};

static const SimHuntRow restarts[] = {
    {3, "kill {{node}|shard {shard}|all} except {restored}" LATER, 0, 0, 0, NULL},
    {1, "power off {shard {shard}|all} except {restored}" LATER, 0, 0, HUNT_POWER, NULL},
    {0},
};

bool
sim_draw_restores(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    g_autofree char *restored = NULL;
    unsigned at_ms = 2 * FIRST_MS;

    /* A backup from before the switch to Raft has no log, and needs an operator. */
    if ((draw->traits & (HUNT_REPLICAS | HUNT_SWITCHES)) != HUNT_REPLICAS ||
        !sim_templates_chance(templates, 25)) {
        return false;
    }
    sim_draw_aim_at(draw, draw->home);
    restored = sim_templates_expand(templates, "{member}");
    sim_templates_set(templates, "restored", restored);
    sim_draw_from(self, sim_hunt_backups, restored, at_ms, 0);
    for (unsigned count = sim_templates_below(templates, 5); count > 0; count--) {
        at_ms += sim_draw_between_ms(draw, 30, 200);
        sim_draw_aim_at(draw, draw->home);
        if (sim_templates_chance(templates, 30)) {
            sim_draw_operations(self, "1", at_ms, draw->timeout_ms);
        } else {
            sim_draw_from(self, changes, "{member}", at_ms, sim_draw_between_ms(draw, 50, 400));
        }
    }
    at_ms += sim_draw_between_ms(draw, 30, 200);
    sim_draw_aim_at(draw, draw->home);
    sim_draw_from(self, restores, restored, at_ms, sim_draw_between_ms(draw, 20, 200));
    for (unsigned count = 1 + sim_templates_below(templates, 3); count > 0; count--) {
        sim_draw_from(self, restarts, "{member}", at_ms, sim_draw_between_ms(draw, 20, 300));
        at_ms += sim_templates_chance(templates, 50) ? sim_draw_span_ms(draw, 300) : 0;
    }
    draw->settle_ms = self->last_ms + sim_draw_between_ms(draw, 300, 500);
    return true;
}
