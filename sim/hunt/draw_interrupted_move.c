/* The hunt draws runs here in which operators deal with a move that has lost one of its ends:
 *
 *     ^ the busy slots begin to move
 *       |------ from one of its phases on, one end is away ------|
 *                ^ the operators may forget it
 *                   ^ ^ ^ the other end or a third shard takes the slots
 *           ^               ^                                     ^  ^ more faults and commands
 */
#include "timeline.h"

#define MOVE_MS (3 * FIRST_MS)

static const SimHuntRow range_moves[] = {
    {2, "admin {source} CLUSTER MIGRATESLOTS SLOTSRANGE {busy-range} NODE {target}",
     HUNT_SHARDS, 0, HUNT_PLANS, NULL},
    {1, "rebalance slots {busy-slots} to {target} strategy immediate", HUNT_SHARDS, 0,
     HUNT_PLANS, "rebalance change strategy immediate"},
    {0},
};

static const SimHuntRow key_moves[] = {
    {1,
     "migrate slots {busy-slots} from {source} to {target}{|| without migrating}{|  for "
     "{lasts}}",
     HUNT_SHARDS, 0, HUNT_KEY_MOVES, "{again}"},
    {0},
};

/* An lww member has no lease, so it would go on serving. */
static const SimHuntRow bans[] = {
    {1, "forget shard {shard} on {target}", HUNT_SHARDS, HUNT_LWW,
     HUNT_REMOVED | HUNT_READMITS | HUNT_FORCED,
     "meet shard {shard} via {target}; failover {orphans} force; failover diverged replicas "
     "force"},
    {0},
};

/* The model does not judge the keys of a taken slot, so the ledger's check needs these. */
static const SimHuntRow fleets[] = {
    {70,
     "log: clients 3  {|pinned to {source} {target}}  rate 40/s  keys unique  only slots "
     "{busy-slots}  mix set 1  timeout 200ms",
     HUNT_OLD_KEYS, 0, 0, NULL},
    {40,
     "churn: clients 3  {|pinned to {source} {target}}  retries 0  rate 40/s  keys uniform 30  "
     "only slots {busy-slots}  mix set 1 del 1 get 1  timeout 200ms",
     HUNT_OLD_KEYS, 0, 0, NULL},
    {0},
};

/* Returns a trigger for a phase of that move. */
static char *
draw_move(Timeline *self)
{
    SimDraw *draw = self->draw;
    bool is_by_keys = sim_templates_chance(&draw->templates, 40);

    sim_draw_from(self, is_by_keys ? key_moves : range_moves, "{member}", MOVE_MS,
                  sim_draw_between_ms(draw, 50, 200));
    return sim_templates_expand(
        &draw->templates, is_by_keys
                              ? "when move reaches {migrating|sending|stored|stored|committing|"
                                "committing|assigning|releasing} {|||{delay}}"
                              : "when move reaches {starting|copying|following|paused|paused|"
                                "paused|handing-over|handing-over|cleaning} {|||{delay}}");
}

static void
aim_at_slot(SimDraw *draw, unsigned slot)
{
    g_autofree char *number = g_strdup_printf("%u", slot);

    sim_templates_set(&draw->templates, "one-slot", number);
    sim_templates_set(&draw->templates, "set-slot", "CLUSTER SETSLOT {one-slot}");
}

/* The operators give all, some or none of the busy slots to one shard, and seldom one to
 * another. The result is the time of their last command. */
static unsigned
draw_seizures(Timeline *self, unsigned absent, unsigned present, unsigned at_ms)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned count = draw->cluster->shard_count;
    unsigned third = (absent + 1 + sim_templates_below(templates, MAX(count, 2) - 1)) % count;
    unsigned taker = sim_templates_chance(templates, 70) ? present : third;
    unsigned percent = sim_templates_number(templates, "{100|100|100|50|0}");
    unsigned gap_ms = sim_templates_number(templates, "{0|20|400}");

    for (unsigned slot = draw->busy.first; slot <= draw->busy.last; slot++) {
        if (sim_templates_chance(templates, percent)) {
            aim_at_slot(draw, slot);
            sim_draw_set_ends(draw, absent,
                              sim_templates_chance(templates, 92) ? taker : third);
            sim_draw_from(self, sim_hunt_seizures, "{member}", at_ms, 0);
            at_ms += sim_templates_below(templates, gap_ms + 1);
        }
    }
    return at_ms;
}

/* Adds a fault or a command at the shard that is aimed at. */
static void
draw_complication(Timeline *self, unsigned at_ms)
{
    SimDraw *draw = self->draw;
    const char *victims = "{{primary}|{member}|shard {shard}}";
    unsigned kind = sim_templates_below(&draw->templates, 10);
    unsigned lasts_ms = sim_draw_between_ms(draw, 10, 400);

    if (kind < 3) {
        sim_draw_operations(self, "1", at_ms, lasts_ms);
    } else if (kind < 5) {
        sim_draw_command(self, HUNT_FAULT, "{{primary}|{member}}", at_ms, lasts_ms, NULL);
    } else {
        sim_draw_from(self, kind < 6 ? sim_hunt_absences : sim_hunt_owner_changes, victims,
                      at_ms, lasts_ms);
    }
}

void
sim_draw_interrupted_move(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    g_autoptr(GPtrArray) absences = sim_draw_rows_of(sim_hunt_absences);
    g_autofree char *trigger = NULL;
    unsigned ends[2] = {draw->home, draw->away};
    unsigned absent = sim_templates_chance(templates, 40);
    unsigned back_ms = MOVE_MS + sim_draw_between_ms(draw, 250, 900);
    unsigned taken_ms = MOVE_MS + sim_draw_between_ms(draw, 100, 300);
    unsigned moments[] = {MOVE_MS, 0, back_ms, back_ms};

    sim_draw_set_ends(draw, ends[0], ends[1]);
    sim_draw_each(draw, fleets, sim_draw_add_fleet);
    sim_draw_narrow_operations(self);
    trigger = draw_move(self);
    sim_draw_set_ends(draw, ends[absent], ends[!absent]);
    sim_draw_among(self, absences, "shard {shard}", MOVE_MS, back_ms - MOVE_MS, trigger);
    if (sim_templates_chance(templates, 25)) {
        sim_draw_from(self, bans, "{member}",
                      taken_ms + sim_draw_between_ms(draw, 0, 100) - draw->timeout_ms / 2, 0);
    }
    moments[1] = draw_seizures(self, ends[absent], ends[!absent], taken_ms);
    for (unsigned i = sim_templates_number(templates, "{0|1|2|3|5}"); i > 0; i--) {
        unsigned end = sim_templates_below(templates, 2);
        unsigned at_ms = moments[sim_templates_below(templates, G_N_ELEMENTS(moments))];

        sim_draw_set_ends(draw, ends[end], ends[!end]);
        draw_complication(self, at_ms + sim_draw_span_ms(draw, 2 * draw->timeout_ms));
    }
    draw->settle_ms = MAX(self->last_ms, back_ms) + 3 * draw->timeout_ms;
}
