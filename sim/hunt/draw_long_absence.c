/* The hunt draws runs here in which one node misses a whole series of changes:
 *
 *     |---------------- the node is away, and may be forgotten ----------------|
 *        ^      ^      ^      ^      ^ each change ends before the next begins
 *                                                                             ^ ^ it takes over
 *
 * Changes often undo each other. So the cluster may look as the node has left it, although its
 * data are much newer. In some runs the node takes part, and is then restored from a backup,
 * often together with members of other shards.
 */
#include "timeline.h"

#define FOR "  for {lasts}"
#define MATES "shard {leaver-shard}{present}"
#define OTHERS "{" MATES "|" MATES "|{members}{present}}"
#define MEET "meet {leaver} via {members} except {leaver}"

static const SimHuntRow promotions[] = {
    {1, "failover {leaver}", 0, 0, 0, NULL},
    {0},
};

static const SimHuntRow departures[] = {
    {6, "isolate {leaver}{| with its clients}" FOR, 0, 0, 0, NULL},
    {6, "kill {leaver}  restart after {lasts}", 0, 0, 0, NULL},
    {2, "power off {leaver}  restart after {lasts}", 0, 0, HUNT_POWER, NULL},
    {2, "pause {leaver}{| asleep}" FOR, 0, 0, 0, NULL},
    {2, "hold {leaver} <-> any" FOR, 0, 0, 0, NULL},
    {0},
};

static const SimHuntRow restores[] = {
    {1, "kill {restored} {secretly}restoring the backup  restart after {0s|{election}}", 0,
     HUNT_NEW_IDS, HUNT_WIPED | HUNT_LOST_DISK, NULL},
    {0},
};

#define NOT_RESTORED "{any|" MATES "|{any-member}} except {restored}"

/* The restored nodes do not reach those that know better. */
static const SimHuntRow silences[] = {
    {3, "cut {restored} <-> " NOT_RESTORED FOR, 0, 0, 0, NULL},
    {1, "kill " NOT_RESTORED "  restart after {lasts}", 0, 0, 0, NULL},
    {1, "pause " NOT_RESTORED FOR, 0, 0, 0, NULL},
    {0},
};

/* The absent node then has writes that the others have lost. */
static const SimHuntRow power_cuts[] = {
    {1, "power off " OTHERS "  restart after 0s", 0, 0, HUNT_POWER, NULL},
    {0},
};

static const SimHuntRow bans[] = {
    {1, "forget {leaver} except {each-primary} on {nodes} except {leaver}", 0, 0,
     HUNT_REMOVED | HUNT_READMITS,
     MEET "; failover orphaned replica of shard {leaver-shard} force"},
    {0},
};

static const SimHuntRow to_lww[] = {
    {3, "admin " OTHERS " CONFIG SET active-replica yes", HUNT_TUNABLE, HUNT_CACHE, BOTH_KINDS,
     LAST_KIND},
    {0},
};

static const SimHuntRow to_async[] = {
    {6, "admin " OTHERS " CONFIG SET active-replica no", HUNT_TUNABLE | HUNT_PRIMARY,
     HUNT_CACHE, BOTH_KINDS, LAST_KIND},
    {2, "restart " OTHERS " with replication=async active-replica=no", HUNT_TUNABLE, HUNT_CACHE,
     BOTH_KINDS, LAST_KIND},
    {0},
};

static const SimHuntRow moves[] = {
    {6, "rebalance slots {busy-slots} to {target} strategy immediate", HUNT_SHARDS, 0,
     HUNT_PLANS, NULL},
    {3, "migrate slots {busy-slots} from {source} to {target}", HUNT_SHARDS | HUNT_PRIMARY, 0,
     HUNT_KEY_MOVES, NULL},
    {0},
};

static const SimHuntRow member_changes[] = {
    {6, "failover {replica}{present}", 0, 0, 0, NULL},
    {3, "kill {primary}{present}  restart after {election}", 0, 0, 0, NULL},
    {3, "stop " OTHERS "  restart after 0s", 0, 0, 0, NULL},
    {1, "admin " OTHERS " BGSAVE", 0, 0, 0, NULL},
    {3, "join {spare} as replica of shard {shard}", HUNT_SPARES, 0, 0, NULL},
    {1, "admin {member}{present} CLUSTER REPLICATE {any-member}", 0, 0,
     HUNT_REMOVED | HUNT_CHANGES_SHARD, NULL},
    {0},
};

static const SimHuntRow meetings[] = {
    {1, MEET, HUNT_READMITS, 0, 0, NULL},
    {0},
};

typedef enum Change {
    CHANGE_REPLICATION,
    CHANGE_SLOTS,
    CHANGE_MEMBERS,
    CHANGE_OTHER,
    CHANGE_KINDS,
} Change;

/* Most changes of a run are of two kinds. Returns the time at which the last one has ended. */
static unsigned
draw_changes(Timeline *self, unsigned at_ms)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned kinds[3];
    bool runs_lww = (draw->traits & HUNT_LWW) != 0;

    kinds[0] = sim_templates_below(templates, CHANGE_KINDS);
    kinds[1] = sim_templates_below(templates, CHANGE_KINDS);
    for (unsigned i = sim_templates_number(templates, "{2|3|4|6|9}"); i > 0; i--) {
        unsigned kind;

        kinds[2] = sim_templates_below(templates, CHANGE_KINDS);
        kind = kinds[sim_templates_number(templates, "{0|0|0|1|1|2}")];
        sim_draw_aim_at(draw, sim_templates_chance(templates, 50) ? draw->home : draw->away);
        if (kind == CHANGE_REPLICATION) {
            sim_draw_from(self, runs_lww ? to_async : to_lww, "{member}", at_ms, 0);
            runs_lww = !runs_lww;
        } else if (kind == CHANGE_OTHER) {
            sim_draw_operations(self, "1", at_ms, draw->timeout_ms);
        } else {
            sim_draw_from(self, kind == CHANGE_SLOTS ? moves : member_changes, "{member}",
                          at_ms, 0);
        }
        at_ms += 100 + sim_draw_between_ms(draw, 0, 200);
    }
    return at_ms;
}

/* Each shard keeps a member that is not restored. */
static void
name_restored(SimDraw *draw, bool is_secret)
{
    const SimScenario *cluster = draw->cluster;
    g_autoptr(GString) names = g_string_new("{leaver}");
    g_autofree bool *is_named = g_new0(bool, cluster->shard_count);

    is_named[draw->leaver_shard] = true;
    for (size_t i = 0; !is_secret && i < cluster->node_count; i++) {
        uint32_t shard = cluster->nodes[i].shard;

        if (shard != SIM_NONE && cluster->nodes[i].role == ORR_ROLE_REPLICA &&
            !is_named[shard] && sim_templates_chance(&draw->templates, 70)) {
            is_named[shard] = true;
            g_string_append_printf(names, " %s",
                                   cluster->nodes[cluster->shards[shard].primary].name);
        }
    }
    sim_templates_set(&draw->templates, "restored", names->str);
    sim_templates_set(&draw->templates, "secretly", is_secret ? "secretly " : "");
}

void
sim_draw_long_absence(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned away_ms = 4 * FIRST_MS;
    unsigned ban_ms = away_ms + sim_draw_between_ms(draw, 10, 250);
    bool is_restored = sim_templates_chance(templates, 45);
    bool is_secret = sim_templates_chance(templates, 45);
    unsigned back_ms;

    name_restored(draw, is_secret);
    sim_templates_set(templates, "present", is_restored ? "" : " except {leaver}");
    sim_draw_narrow_operations(self);
    if (sim_templates_chance(templates, 30)) {
        sim_draw_from(self, promotions, "{leaver}", 2 * FIRST_MS, 0);
    }
    if (sim_templates_chance(templates, 30)) {
        sim_draw_from(self, power_cuts, "{leaver}", away_ms + 1, 0);
    }
    if (!is_restored && sim_templates_chance(templates, 60)) {
        sim_draw_from(self, bans, "{leaver}", ban_ms, 0);
    }
    back_ms = draw_changes(self, ban_ms + 100);
    sim_draw_aim_at(draw, draw->leaver_shard);
    sim_draw_from(self, is_restored ? sim_hunt_backups : departures, "{leaver}", away_ms,
                  back_ms - away_ms);
    if (is_restored) {
        sim_draw_from(self, restores, "{leaver}", back_ms, 0);
    }
    if (is_restored && !is_secret) {
        sim_draw_from(self, silences, "{leaver}", back_ms, sim_draw_between_ms(draw, 0, 400));
        /* The backups are older than the Raft log, so most voters may lose it. */
        draw->traits |= (draw->traits & HUNT_SWITCHES) != 0 ? HUNT_NEEDS_REPAIR : 0;
    }
    g_array_set_size(self->moments, 0);
    g_array_append_val(self->moments, back_ms);
    sim_draw_from(self, meetings, "{leaver}", back_ms + 1 + sim_draw_span_ms(draw, 1000), 0);
    for (unsigned i = sim_templates_number(templates, "{0|1|1|2|3}"); i > 0; i--) {
        unsigned at_ms = sim_draw_near_moment_ms(self);
        unsigned lasts_ms = sim_draw_between_ms(draw, 0, 400);

        if (sim_templates_chance(templates, 25)) {
            sim_draw_from(self, promotions, "{leaver}", at_ms, 0);
        } else {
            sim_draw_command(self, HUNT_DEPOSITION,
                             "{{primary}|{primary}|{leaver}|{any-primary}}", at_ms, lasts_ms,
                             NULL);
        }
    }
    draw->settle_ms = MAX(self->last_ms, back_ms) + 3 * draw->timeout_ms;
}
