/* The hunt draws routine runs here. No write may be lost in them:
 *
 *     |--- a replica is slow, and may need a full copy ---|
 *              ^  ^ operators give commands
 *                        ^ one node stops or leaves
 *
 * Each node is back, and has caught up, before the next one goes. The functions below draw a
 * few other courses, in which some member always has all writes.
 */
#include "timeline.h"

#define CAN_REPLACE (HUNT_REPLICAS | HUNT_SPARES | HUNT_MANY_VOTERS)
#define FOR "  for {lasts}"
#define LINK "shard {shard} -> {node}"

/* No row keeps a node silent for so long that others declare it failed. */
static const SimHuntRow lags[] = {
    {4, "bandwidth " LINK " {1|2|4}Mbit" FOR, 0, 0, 0, NULL},
    {3, "latency " LINK " normal {60|100}ms 10ms" FOR, 0, 0, 0, NULL},
    {2, "disk slow {node} sync exp {20|50}ms" FOR, 0, 0, 0, NULL},
    {3, "pause {node}  for {100|200}ms; bandwidth " LINK " {2|4|8}Mbit" FOR, 0, 0, 0, NULL},
    {0},
};

static const SimHuntRow long_lags[] = {
    {2, "latency {leaver-mate} -> {node} {400|800}ms" FOR, 0, 0, 0, NULL},
    {1, "bandwidth {leaver-mate} -> {node} {100kbit|1Mbit}" FOR, 0, 0, 0, NULL},
    {2, "{cut|hold} {leaver-mate} -> {node}" FOR, 0, 0, 0, NULL},
    {0},
};

#define SLOW_COPY "; bandwidth " LINK " {2|4|8}Mbit  for 4s"
#define STOP "stop {node} gracefully  restart after {lasts}"

static const SimHuntRow stops[] = {
    {1, STOP, 0, 0, 0, NULL},
    {0},
};

static const SimHuntRow absences[] = {
    {1, STOP SLOW_COPY, 0, 0, 0, NULL},
    {2, "cut {primary} <-> {node}  for {200|300|400}ms" SLOW_COPY, 0, 0, 0, NULL},
    {0},
};

/* The tool stops early. A shard that had no slots then has only an open one. */
static const SimHuntRow openings[] = {
    {1, "migrate slots {first-slot} from {source} to {target}  for {20|50|100|200}ms",
     HUNT_SHARDS, 0, HUNT_KEY_MOVES, "{again}"},
    {0},
};

static const SimHuntRow failovers[] = {
    {1, "admin {node} CLUSTER FAILOVER", 0, 0, 0, NULL},
    {0},
};

static const SimHuntRow joins[] = {
    {1, "join {node} as replica of shard {shard}", 0, 0, 0, NULL},
    {0},
};

static const SimHuntRow last_stops[] = {
    {1, "stop {node} gracefully", 0, 0, 0, NULL},
    {0},
};

#define REPLACED "{leaver} {leaver-mate}"

static const SimHuntRow removals[] = {
    {1, "forget " REPLACED " on {node}", 0, 0, HUNT_REMOVED, "leave forgotten nodes"},
    {0},
};

#define SET_TIMEOUT "admin any CONFIG SET cluster-node-timeout "

/* With rare heartbeats, the nodes know less of each other. A slow disk delays the fuller
 * replica. */
static const SimHuntRow timeouts[] = {
    {1, SET_TIMEOUT "{first-timeout}", HUNT_TUNABLE, HUNT_OLD_NODES, 0, NULL},
    {3, SET_TIMEOUT "5000; disk slow {leavers} except {leaver} sync 600ms  for 5s",
     HUNT_TUNABLE, HUNT_OLD_NODES, HUNT_SLOW_DISK, SET_TIMEOUT "{first-timeout}"},
    {3, SET_TIMEOUT "{3000|5000}", HUNT_TUNABLE, HUNT_OLD_NODES, 0,
     SET_TIMEOUT "{first-timeout}"},
    {0},
};

static const SimHuntRow write_pauses[] = {
    {1, "admin {node} CLIENT PAUSE 2000 WRITE", 0, 0, 0, NULL},
    {0},
};

static const SimHuntRow failures[] = {
    {4, "{kill|stop} {node}  restart after {{election}|{outage}|0ms..500ms}", 0, 0, 0, NULL},
    {3, "power off {node}  restart after {{election}|{outage}|0ms..500ms|0ms..500ms}", 0, 0,
     HUNT_POWER, NULL},
    {0},
};

/* Operators who do not know of each other take the members out of one shard. */
static void
draw_joint_departure(Timeline *self)
{
    SimDraw *draw = self->draw;
    g_autofree char *members =
        sim_templates_expand(&draw->templates, "{leavers} {leaver-mate}");
    g_auto(GStrv) each = g_strsplit(members, " ", -1);

    if (sim_templates_chance(&draw->templates, 50)) {
        sim_draw_from(self, failovers, each[0], 2 * FIRST_MS - sim_draw_span_ms(draw, 100), 0);
    }
    for (char **member = each; *member != NULL; member++) {
        sim_draw_command(self, HUNT_JOINT_DEPARTURE, *member,
                         2 * FIRST_MS + sim_draw_span_ms(draw, 200), 0, NULL);
    }
    draw->settle_ms = self->last_ms + 3 * draw->timeout_ms;
}

/* The primary stops while a replica with old data gets a full copy. */
static void
draw_stop_during_copy(Timeline *self)
{
    SimDraw *draw = self->draw;
    g_autoptr(GPtrArray) rows = sim_draw_rows_of(stops);
    g_autofree char *trigger = NULL;

    sim_draw_aim_at(draw, draw->leaver_shard);
    trigger =
        sim_templates_expand(&draw->templates, "when full sync begins to {leaver} {delay}");
    sim_draw_from(self, absences, "{leaver}", FIRST_MS, sim_draw_between_ms(draw, 40, 200));
    sim_draw_among(self, rows, "{primary}", FIRST_MS, sim_draw_between_ms(draw, 100, 600),
                   trigger);
    draw->settle_ms = FIRST_MS + 4000 + 10 * draw->timeout_ms;
}

/* A new member joins a shard over a slow link. Operators then stop two old members, one just
 * after the other, and forget them. */
static void
draw_replacement(Timeline *self)
{
    SimDraw *draw = self->draw;
    g_autofree char *spare = sim_templates_expand(&draw->templates, "{spare}");
    bool is_primary_first = sim_templates_chance(&draw->templates, 70);
    unsigned at_ms = FIRST_MS + 1000 + sim_templates_below(&draw->templates, 1000);

    sim_draw_aim_at(draw, draw->leaver_shard);
    sim_draw_from(self, lags, spare, FIRST_MS + 1, 2000 + sim_draw_span_ms(draw, 1000));
    sim_draw_from(self, joins, spare, FIRST_MS, 0);
    sim_draw_from(self, last_stops, is_primary_first ? "{leaver-mate}" : "{leaver}", at_ms, 0);
    at_ms += sim_draw_span_ms(draw, 1000);
    sim_draw_from(self, last_stops, is_primary_first ? "{leaver}" : "{leaver-mate}", at_ms, 0);
    sim_draw_from(self, removals, spare, at_ms + 8000, 0);
    draw->settle_ms = at_ms + 8000 + 3 * draw->timeout_ms;
}

/* The primary fails while one replica lags. Its writes have paused for long enough that the
 * other replica has them all, so that one must win. */
static void
draw_election_beside_lag(Timeline *self)
{
    SimDraw *draw = self->draw;
    unsigned at_ms = 2 * FIRST_MS + sim_templates_below(&draw->templates, 1500);
    unsigned lag_ms = 50 + sim_draw_span_ms(draw, 1500);

    sim_draw_aim_at(draw, draw->leaver_shard);
    sim_draw_from(self, timeouts, "any", FIRST_MS / 10, 0);
    sim_draw_from(self, long_lags, "{leaver}", at_ms - lag_ms,
                  lag_ms + sim_templates_number(&draw->templates, "{300|4000}"));
    sim_draw_from(self, write_pauses, "{leaver-mate}", at_ms, 0);
    sim_draw_from(self, failures, "{leaver-mate}", at_ms + 80 + sim_draw_span_ms(draw, 200), 0);
    draw->settle_ms = at_ms + 6000 + 8 * draw->timeout_ms;
}

/* Returns a moment of the lag. A stopping primary waits 5 s, so the lag is shorter. */
static unsigned
draw_lag(Timeline *self, unsigned at_ms)
{
    unsigned lasts_ms = 500 + sim_templates_below(&self->draw->templates, 1500);

    sim_draw_from(self, lags, "{replica}", at_ms, lasts_ms);
    self->last_ms = MAX(self->last_ms, at_ms + lasts_ms);
    return at_ms + sim_templates_below(&self->draw->templates, lasts_ms);
}

void
sim_draw_routine(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    bool has_replicas = (draw->traits & HUNT_REPLICAS) != 0;
    bool primary_leaves = has_replicas && sim_templates_chance(templates, 25);
    unsigned at_ms = FIRST_MS;

    if (has_replicas && draw->cluster->shard_count > 2 && sim_templates_chance(templates, 30)) {
        draw_joint_departure(self);
        return;
    }
    if (has_replicas && sim_templates_chance(templates, 15)) {
        draw_stop_during_copy(self);
        return;
    }
    if (has_replicas && draw->cluster->shards[draw->leaver_shard].node_count > 2 &&
        sim_templates_chance(templates, 40)) {
        draw_election_beside_lag(self);
        return;
    }
    if ((draw->traits & CAN_REPLACE) == CAN_REPLACE && sim_templates_chance(templates, 50)) {
        draw_replacement(self);
        return;
    }
    if (sim_templates_chance(templates, (draw->traits & HUNT_THIN_SHARD) != 0 ? 60 : 10)) {
        sim_draw_from(self, openings, "{source}", at_ms / 2, 0);
    }
    if (primary_leaves) {
        sim_draw_from(self, failovers, "{leaver}", at_ms / 4, 0);
    }
    for (unsigned i = sim_templates_number(templates, "{1|2|3}"); i > 0; i--) {
        unsigned lasts_ms = sim_draw_between_ms(draw, 10, 300);
        unsigned shard = sim_templates_chance(templates, 50) ? draw->home : draw->away;

        sim_draw_aim_at(draw, primary_leaves ? draw->leaver_shard : shard);
        if (has_replicas && sim_templates_chance(templates, 60)) {
            at_ms = draw_lag(self, at_ms);
        }
        g_array_set_size(self->moments, 0);
        g_array_append_val(self->moments, at_ms);
        sim_draw_operations(self, "{1|2|3|5}", at_ms, lasts_ms);
        sim_draw_command(self, HUNT_DEPARTURE, "{{primary}|{member}}",
                         sim_draw_near_moment_ms(self), lasts_ms, NULL);
        at_ms = self->last_ms + lasts_ms + 1500 + 3 * draw->timeout_ms;
    }
    draw->settle_ms = self->last_ms + 2 * draw->timeout_ms;
}
