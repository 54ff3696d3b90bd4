/* The hunt draws runs here in which a primary fails in the middle of a change, and its
 * successors meet faults and commands just after their elections. A slow network widens these
 * moments:
 *
 *     |--- a move, or a change of replication ---|
 *          ^ a replica is cut off     ^ the primary fails ... ^ election  ^ fault or command
 */
#include "timeline.h"

#define LATENCY_MS 20u
#define LONG_ABSENCE_MS 4000 /* No run waits for a greater `lww-absent-max`. */

const SimHuntRow sim_hunt_dense_settings[] = {
    {35, "lww-absent-max: 1s", 0, 0, 0, NULL},
    {0},
};

static const SimHuntRow slow_networks[] = {
    {1, "latency any <-> any normal 20ms 1ms  for {lasts}", 0, 0, 0, NULL},
    {0},
};

/* These deletes make an absent lww member outdated. */
static const SimHuntRow fleets[] = {
    {60,
     "churn: clients 1  retries 0  rate 10/s  keys uniform 10  only slots {busy-slots}  mix "
     "set 1 del 1  timeout 200ms",
     HUNT_OLD_KEYS, 0, 0, NULL},
    {0},
};

static const SimHuntRow changes[] = {
    {3, "admin {shard {shard}|{members}} CONFIG SET active-replica yes", HUNT_TUNABLE,
     HUNT_CACHE | HUNT_LWW, BOTH_KINDS, LAST_KIND},
    {3, "restart shard {shard} with replication=async active-replica=no",
     HUNT_TUNABLE | HUNT_LWW, HUNT_CACHE, BOTH_KINDS, LAST_KIND},
    {1, "migrate slots {few-slots} from {source} to {target}", HUNT_SHARDS, 0, HUNT_KEY_MOVES,
     NULL},
    {1, "rebalance slots {few-slots} to {target} strategy immediate", HUNT_SHARDS, 0,
     HUNT_PLANS, "rebalance change strategy immediate"},
    {0},
};

/* An open slot holds the change back, so that a replica can miss both its closing and the
 * proposal. */
static const SimHuntRow held_changes[] = {
    {1,
     "admin {source} CLUSTER SETSLOT {idle-slot} MIGRATING {target}; "
     "admin shard {shard} CONFIG SET active-replica yes",
     HUNT_TUNABLE | HUNT_SHARDS, HUNT_CACHE | HUNT_LWW, BOTH_KINDS | HUNT_KEY_MOVES, LAST_KIND},
    {0},
};

static const SimHuntRow releases[] = {
    {1, "admin primary of shard {shard} CLUSTER SETSLOT {idle-slot} STABLE", 0, 0, 0,
     "admin primaries CLUSTER SETSLOT {idle-slot} STABLE"},
    {0},
};

static const SimHuntRow lags[] = {
    {1, "cut primary of shard {shard} {->|<->} {node}  for {lasts}", 0, 0, 0, NULL},
    {0},
};

static const SimHuntRow failures[] = {
    {3, "{isolate|isolate|pause} {node}  for {lasts}", 0, 0, 0, NULL},
    {1, "cut {node} -> shard {shard}  for {lasts}", 0, 0, 0, NULL},
    {1, "kill {node}  restart after {lasts}", 0, 0, 0, NULL},
    {2, "power off {node}  restart after {{lasts}|{lasts}|20ms}", 0, 0, HUNT_POWER, NULL},
    {0},
};

static unsigned
draw_latencies_ms(SimDraw *draw, unsigned most)
{
    return sim_templates_below(&draw->templates, most * LATENCY_MS);
}

static void
draw_reaction(Timeline *self, const char *successor)
{
    SimDraw *draw = self->draw;
    unsigned delay_ms = sim_templates_chance(&draw->templates, 50)
                            ? sim_templates_below(&draw->templates, 2)
                            : draw_latencies_ms(draw, 8);
    g_autofree char *trigger =
        g_strdup_printf("when %s traces promoted +%ums", successor, delay_ms);
    unsigned lasts_ms = sim_draw_between_ms(draw, 150, 300);

    if (sim_templates_chance(&draw->templates, 65)) {
        g_autoptr(GPtrArray) rows = sim_draw_rows_of(failures);

        sim_draw_among(self, rows, successor, FIRST_MS, lasts_ms, trigger);
    } else {
        sim_draw_command(self, HUNT_OPERATION, successor, FIRST_MS, lasts_ms, trigger);
    }
}

static void
draw_change(Timeline *self, unsigned begin_ms, unsigned lasts_ms)
{
    SimDraw *draw = self->draw;
    guint lines = self->lines->len;

    if (sim_templates_chance(&draw->templates, 40)) {
        sim_draw_from(self, held_changes, "", FIRST_MS, 0);
    }
    if (self->lines->len == lines) {
        sim_draw_from(self, changes, "", begin_ms, 0);
        return;
    }
    sim_draw_aim_at(draw, draw->home);
    sim_draw_from(self, releases, "", begin_ms, 0);
    sim_draw_from(self, releases, "",
                  begin_ms + sim_templates_below(&draw->templates, lasts_ms), 0);
}

/* The old primary may return soon and fail again, or stay away beyond `lww-absent-max`. */
static void
draw_failure(Timeline *self, const char *primary, unsigned at_ms, unsigned lasts_ms)
{
    SimDraw *draw = self->draw;
    OrrTime absent_max_ms = draw->cluster->settings.lww_absent_max_ns / ORR_NS_PER_MS;
    bool is_long =
        absent_max_ms <= LONG_ABSENCE_MS && sim_templates_chance(&draw->templates, 60);
    bool is_short = !is_long && sim_templates_chance(&draw->templates, 50);
    unsigned away_ms = is_short ? sim_draw_between_ms(draw, 1, 250) : lasts_ms;

    away_ms += is_long ? (unsigned)absent_max_ms + draw->timeout_ms : 0;
    sim_draw_from(self, failures, primary, at_ms, away_ms);
    if (is_short && sim_templates_chance(&draw->templates, 50)) {
        sim_draw_from(self, failures, primary,
                      at_ms + away_ms + sim_draw_between_ms(draw, 10, 150),
                      sim_draw_between_ms(draw, 150, 300));
    }
}

bool
sim_draw_succession(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    const SimShardSpec *shard = &draw->cluster->shards[draw->home];
    unsigned begin_ms = FIRST_MS + 10 * LATENCY_MS;
    unsigned lasts_ms = sim_draw_between_ms(draw, 400, 800);

    if (shard->node_count < 2 || !sim_templates_chance(templates, 33)) {
        return false;
    }
    sim_draw_aim_at(draw, draw->home);
    sim_draw_from(self, slow_networks, "", FIRST_MS, begin_ms + lasts_ms);
    draw_change(self, begin_ms, lasts_ms);
    sim_draw_aim_at(draw, draw->home);
    if (sim_templates_chance(templates, 60)) {
        sim_draw_from(self, lags, "{replica}", begin_ms + draw_latencies_ms(draw, 7), lasts_ms);
    }
    draw->brief_ms = begin_ms + draw_latencies_ms(draw, 10);
    draw_failure(self, draw->cluster->nodes[shard->primary].name, draw->brief_ms, lasts_ms);
    sim_draw_each(draw, fleets, sim_draw_add_fleet);
    for (unsigned i = 1; i < shard->node_count; i++) {
        for (unsigned count = sim_templates_number(templates, "{1|1|2}"); count > 0; count--) {
            draw_reaction(self, draw->cluster->nodes[shard->nodes[i]].name);
        }
    }
    draw->settle_ms =
        MAX(begin_ms + lasts_ms, self->last_ms) + sim_draw_between_ms(draw, 200, 400);
    return true;
}
