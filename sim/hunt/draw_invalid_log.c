/* The hunt draws runs here in which recovery would ignore the log of one node, because that log
 * lacks its snapshot. A restart then shows what others have trusted that node with:
 *
 *     |------------- the node cannot store a snapshot -------------|
 *       ^ its log fails, or it returns for a slow full copy       ^ it restarts
 *          ^  ^ operators give commands    ^ its primary may go
 */
#include "timeline.h"

#define BEGIN_MS (2 * FIRST_MS)
#define NO_SNAPSHOTS "disk full {node} at snapshots  for {lasts}; "
#define SLOW_COPY "; bandwidth shard {shard} -> {node} {256kbit|1Mbit}  for {lasts}"
#define FINISH_PLAN "rebalance change strategy immediate"
#define CLOSE_ALL "admin primaries {close-slot}"

static const SimHuntRow failed_logs[] = {
    {1, NO_SNAPSHOTS "disk errors {node} 100%  for 300ms", 0, 0, HUNT_SLOW_DISK, NULL},
    {0},
};

static const SimHuntRow full_copies[] = {
    {1, NO_SNAPSHOTS "kill {node} losing data  restart after 0s" SLOW_COPY, 0, HUNT_LWW,
     HUNT_SLOW_DISK | HUNT_WIPED, NULL},
    {0},
};

/* Each move swaps the two ends, so the next one brings the slots back. */
static const SimHuntRow commands[] = {
    {5, "migrate slots {few-slots} from {source} to {target}", HUNT_SHARDS, HUNT_LWW,
     HUNT_KEY_MOVES, NULL},
    {3, "migrate slots {first-slot} from {source} to {target}  for {10|20|40|200}ms",
     HUNT_SHARDS, HUNT_LWW, HUNT_KEY_MOVES, "{again}"},
    {2, "admin primaries {close-slot}", HUNT_KEY_MOVES, 0, 0, CLOSE_ALL},
    {4, "rebalance slots {few-slots} to {target} strategy immediate", HUNT_SHARDS, 0,
     HUNT_PLANS, FINISH_PLAN},
    {2, "failover {member}", HUNT_REPLICAS, 0, 0, NULL},
    {2, "stop {member} gracefully  restart after {lasts}", 0, 0, 0, NULL},
    {2, "admin shard {shard} CONFIG SET active-replica {yes|no}", HUNT_TUNABLE, HUNT_CACHE,
     BOTH_KINDS, LAST_KIND},
    {0},
};

static const SimHuntRow removals[] = {
    {1, "forget {node} on {any-node}", HUNT_SHARDS, 0, HUNT_REMOVED | HUNT_READMITS,
     "meet {node} via {members} except {node}; failover {orphans} force"},
    {0},
};

static const SimHuntRow restarts[] = {
    {1, "kill {node}  restart after {0s|100ms|{lasts}}", 0, 0, 0, NULL},
    {0},
};

static void
draw_commands(Timeline *self, unsigned shard, unsigned lasts_ms)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned at_ms = BEGIN_MS;

    for (unsigned count = sim_templates_number(templates, "{1|2|3|4}"); count > 0; count--) {
        at_ms += sim_templates_below(templates, lasts_ms / 4);
        sim_draw_aim_at(draw, shard);
        if (sim_templates_chance(templates, 70)) {
            sim_draw_from(self, commands, "{member}", at_ms, draw->timeout_ms);
        } else {
            sim_draw_command(self, HUNT_OPERATION, "{member}", at_ms, draw->timeout_ms, NULL);
        }
    }
}

bool
sim_draw_invalid_log(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned shard = sim_templates_chance(templates, 50) ? draw->home : draw->away;
    const SimShardSpec *spec = &draw->cluster->shards[shard];
    unsigned victim = spec->nodes[sim_templates_below(templates, spec->node_count)];
    const char *name = draw->cluster->nodes[victim].name;
    unsigned lasts_ms = 3000 + sim_draw_between_ms(draw, 200, 800);
    bool is_replica = victim != spec->primary;
    guint lines = self->lines->len;

    if (!sim_templates_chance(templates, 20)) {
        return false;
    }
    sim_draw_aim_at(draw, shard);
    if (is_replica && sim_templates_chance(templates, 40)) {
        sim_draw_from(self, full_copies, name, BEGIN_MS, lasts_ms);
    }
    if (self->lines->len == lines) {
        sim_draw_from(self, failed_logs, name, BEGIN_MS, lasts_ms);
    }
    if (is_replica && sim_templates_chance(templates, 30)) {
        sim_draw_from(self, removals, draw->cluster->nodes[spec->primary].name,
                      BEGIN_MS + sim_draw_span_ms(draw, 2000), 0);
    }
    draw_commands(self, shard, lasts_ms);
    sim_draw_aim_at(draw, shard);
    if (is_replica && sim_templates_chance(templates, 50)) {
        sim_draw_command(self, HUNT_DEPOSITION, "{primary}", sim_draw_near_moment_ms(self),
                         lasts_ms, NULL);
    }
    for (unsigned count = sim_templates_number(templates, "{0|0|1|2}"); count > 0; count--) {
        sim_draw_strike(self);
    }
    sim_draw_from(self, restarts, name, BEGIN_MS + lasts_ms - 1, draw->timeout_ms);
    draw->settle_ms = self->last_ms + sim_draw_between_ms(draw, 200, 400);
    return true;
}
