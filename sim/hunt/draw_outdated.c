/* The hunt draws runs here in which a node behind a cut has an outdated map of the slots. */
#include "timeline.h"

#include <orrery/slots.h>

/* In these runs a node forgets a change that the others have already heard of:
 *
 *     |--- its disk is slow or full ---|
 *        ^ ^ operators change something
 *                    |------ it restarts behind a cut ------|
 *                              ^ ^ operators build on the change
 */
static void
draw_forgotten_change(Timeline *self)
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
    sim_draw_from(self, sim_hunt_disk_lags, victims, lag_ms, restart_ms + 1 - lag_ms);
    if (sim_templates_chance(templates, 50)) {
        sim_draw_from(self, sim_hunt_unstored_changes, victims, change_ms, 0);
    } else {
        sim_draw_operations(self, "{1|2}", change_ms, pause_ms);
    }
    if (sim_templates_chance(templates, 60)) {
        sim_draw_from(self, sim_hunt_later_changes, victims,
                      change_ms + sim_templates_below(templates, pause_ms), 0);
    }
    sim_draw_from(self, sim_hunt_cut_restarts, victims, restart_ms, cut_ms);
    sim_draw_from(self, sim_hunt_later_changes, victims,
                  restart_ms + sim_templates_below(templates, cut_ms), 0);
    sim_draw_operations(self, "{0|0|1|2}", restart_ms + sim_templates_below(templates, cut_ms),
                        cut_ms);
    if (sim_templates_chance(templates, 40)) {
        sim_draw_command(self, HUNT_DEPOSITION, "{primary}",
                         restart_ms + cut_ms - sim_draw_span_ms(draw, cut_ms), cut_ms, NULL);
    }
    draw->settle_ms = MAX(self->last_ms, restart_ms + cut_ms) + 2 * draw->timeout_ms;
}

static void
draw_change(Timeline *self, unsigned at_ms)
{
    SimDraw *draw = self->draw;
    unsigned kind = sim_templates_below(&draw->templates, 10);

    sim_draw_aim_at(draw, sim_templates_chance(&draw->templates, 50) ? draw->home : draw->away);
    if (kind < 7) {
        sim_draw_operations(self, "1", at_ms, draw->timeout_ms);
    } else {
        sim_draw_from(self, kind < 9 ? sim_hunt_proposals : sim_hunt_later_changes, "{primary}",
                      at_ms, 0);
    }
}

/* The choice has a stream of its own, so that it shifts no draw of the other runs. */
void
sim_draw_stale_disk(Timeline *self)
{
    SimDraw *draw = self->draw;
    OrrRng rng = orr_rng_stream(draw->cluster->seed_first, orr_bytes_of_string("shifting"));
    unsigned end_ms;

    if (orr_rng_below(&rng, 3) != 0) {
        draw_forgotten_change(self);
        return;
    }
    sim_draw_narrow_operations(self);
    end_ms = sim_draw_shifting_sides(self, 3 * FIRST_MS, draw_change);
    draw->settle_ms = MAX(self->last_ms, end_ms) + 2 * draw->timeout_ms;
}

/* The source is mostly the shard that has last been given the slot. The target is any other. */
static void
choose_next_owner(SimDraw *draw)
{
    unsigned count = draw->cluster->shard_count;
    unsigned source = draw->home;

    sim_draw_set_ends(draw, source,
                      (source + 1 + sim_templates_below(&draw->templates, MAX(count, 2) - 1)) %
                          count);
}

/* The owner of only the busy slots loses all of them, and one may then move to a third shard.
 The result is the last owner. */
static unsigned
draw_full_seizure(Timeline *self, unsigned first_owner, unsigned taker, unsigned at_ms,
                  unsigned until_ms)
{
    SimDraw *draw = self->draw;
    unsigned third = sim_templates_below(&draw->templates, draw->cluster->shard_count);

    for (unsigned slot = draw->busy.first; slot <= draw->busy.last; slot++) {
        g_autofree char *text =
            g_strdup_printf("admin {target} CLUSTER SETSLOT %u NODE {target}", slot);
        SimHuntRow rows[2] = {sim_hunt_seizures[0]};

        rows[0].text = text;
        sim_draw_set_ends(draw, first_owner, taker);
        sim_draw_from(self, rows, "{member}", at_ms, 0);
    }
    if (third == first_owner || third == taker) {
        return taker;
    }
    sim_draw_set_ends(draw, taker, third);
    sim_draw_from(self, sim_hunt_returns, "{member}", (at_ms + until_ms) / 2, 0);
    return third;
}

/* The slot goes back to its first owner around `back_ms`, when the absence of that one ends. */
static void
draw_return(Timeline *self, unsigned first_owner, unsigned taker, unsigned back_ms)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned at_ms = back_ms - sim_draw_between_ms(draw, 0, 200);

    for (unsigned i = sim_templates_number(templates, "{3|5|8}"); i > 0; i--) {
        unsigned kind = sim_templates_below(templates, 10);

        sim_draw_set_ends(draw, taker, first_owner); /* Each drawn move may swap them. */
        sim_draw_aim_at(draw, sim_templates_chance(templates, at_ms < back_ms ? 70 : 20)
                                  ? draw->home
                                  : draw->away);
        sim_draw_from(self,
                      kind < 2   ? sim_hunt_absences
                      : kind < 5 ? sim_hunt_owner_changes
                                 : sim_hunt_returns,
                      "{{primary}|{member}}", at_ms, sim_draw_between_ms(draw, 10, 600));
        at_ms += sim_draw_between_ms(draw, 0, 150);
    }
}

/* In these runs the log decides on an entry long after its proposer has stopped waiting:
 *
 *     |------ the owner reaches the leader only through another node ------|
 *                     ^ it proposes a change
 *                    |--------- the entry or its verdict is held up ---------|
 *                             ^         ^ operators go on                ^  ^
 */
static void
draw_late_verdict(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned cut_ms = 3 * FIRST_MS;
    unsigned change_ms = cut_ms + sim_draw_between_ms(draw, 75, 400);
    unsigned jam_ms = change_ms - 1 + sim_templates_number(templates, "{0|0|0|0|0|0|2|8}");
    /* A proposer waits for a node timeout or 4 s, and for new owners one lease longer. */
    unsigned healed_ms =
        change_ms + MAX(draw->timeout_ms, 4000u) + sim_draw_between_ms(draw, 50, 300);
    unsigned end_ms = healed_ms + sim_draw_between_ms(draw, 0, 250) - draw->timeout_ms / 2;
    unsigned owner = draw->home;
    unsigned other = draw->away;

    sim_draw_set_ends(draw, owner, other);
    sim_draw_narrow_operations(self);
    sim_draw_from(self, sim_hunt_detours, "{source}", cut_ms, healed_ms - cut_ms);
    if (sim_templates_chance(templates, 60)) {
        if (sim_templates_chance(templates, 70)) {
            sim_draw_from(self, sim_hunt_offers, "{source}", cut_ms - FIRST_MS, 0);
            sim_draw_set_ends(draw, owner, other);
        }
        sim_draw_from(self, sim_hunt_gifts, "{source}", change_ms, 0);
    }
    if (sim_templates_chance(templates, 60)) {
        sim_draw_from(self, sim_hunt_proposals, "{source}", change_ms, 0);
    } else {
        sim_draw_operations(self, "{1|2}", change_ms, end_ms - change_ms);
    }
    sim_draw_set_ends(draw, owner, other); /* Each drawn move may swap them. */
    sim_draw_from(self, sim_hunt_jams, "{source}", jam_ms, end_ms - jam_ms);
    for (unsigned i = sim_templates_number(templates, "{0|1|2|4}"); i > 0; i--) {
        unsigned at_ms = end_ms - sim_draw_span_ms(draw, end_ms - jam_ms);
        unsigned kind = sim_templates_below(templates, 10);

        sim_draw_set_ends(draw, owner, other);
        if (kind < 2) {
            sim_draw_operations(self, "1", at_ms, draw->timeout_ms);
        } else {
            sim_draw_from(self, kind < 5 ? sim_hunt_owner_changes : sim_hunt_later_changes,
                          "{member}", at_ms, sim_draw_between_ms(draw, 10, 300));
        }
    }
    draw->settle_ms = MAX(self->last_ms, MAX(healed_ms, end_ms)) + 2 * draw->timeout_ms;
}

/* In these runs the operators give the slot of an absent shard to one shard after another:
 *
 *     ^ the owner changes its replication
 *       |------------- it is cut off, paused or down -------------|
 *                 ^ another shard takes the slot
 *                     ^  ^   ^ the new owner fails, or passes the slot on
 *                                                  ^   ^  ^  ^ or gives it back
 */
static void
draw_absence(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned cut_ms = 3 * FIRST_MS;
    unsigned lasts_ms = sim_draw_between_ms(draw, 500, 1500);
    unsigned at_ms = cut_ms + sim_draw_between_ms(draw, 50, 300);
    unsigned first_owner = draw->home;
    unsigned taker = draw->away;
    bool returns = sim_templates_chance(templates, 50);

    sim_draw_aim_at(draw, draw->home);
    sim_draw_narrow_operations(self);
    if (sim_templates_chance(templates, returns ? 20 : 60)) {
        sim_draw_from(self, sim_hunt_shard_kinds, "shard {shard}",
                      cut_ms - sim_draw_span_ms(draw, 2 * FIRST_MS), 0);
    }
    sim_draw_from(self, sim_hunt_absences,
                  "{shard {shard}|shard {shard}|shard {shard}|{member}}", cut_ms, lasts_ms);
    sim_draw_from(self, sim_hunt_seizures, "{member}", at_ms, 0);
    if ((draw->traits & HUNT_THIN_SHARD) != 0 && sim_templates_chance(templates, 70)) {
        taker = draw_full_seizure(self, first_owner, taker, at_ms, cut_ms + lasts_ms);
    }
    if (returns) {
        draw_return(self, first_owner, taker, cut_ms + lasts_ms);
    }
    for (unsigned i = returns ? 0 : sim_templates_number(templates, "{0|1|2|4|6}"); i > 0;
         i--) {
        unsigned kind = sim_templates_below(templates, 10);

        choose_next_owner(draw);
        at_ms += sim_templates_chance(templates, 50) ? sim_draw_span_ms(draw, 100)
                                                     : sim_draw_between_ms(draw, 0, 300);
        if (kind == 0) {
            sim_draw_operations(self, "1", at_ms, draw->timeout_ms);
        } else {
            sim_draw_from(self,
                          kind < 3   ? sim_hunt_absences
                          : kind < 5 ? sim_hunt_seizures
                                     : sim_hunt_owner_changes,
                          "{{primary}|{member}|shard {shard}}", at_ms,
                          sim_draw_between_ms(draw, 10, 600));
        }
    }
    draw->settle_ms = MAX(self->last_ms, cut_ms + lasts_ms) + 2 * draw->timeout_ms;
}

/* In these runs a shard gets a slot while one of its nodes has the keys of an earlier move:
 *
 *     ^ the slot begins to move
 *      |------ a node at one end misses the outcome ------|
 *                 ^   ^ the other end empties the slot, and gives it to this end
 *                                                       ^ the primary of this end goes
 */
static void
draw_missed_outcome(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned move_ms = 3 * FIRST_MS;
    unsigned lasts_ms = sim_draw_between_ms(draw, 200, 600);
    unsigned back_ms = move_ms + lasts_ms;
    bool is_target_away = sim_templates_chance(templates, 50);
    unsigned stale = is_target_away ? draw->away : draw->home;
    unsigned owner = is_target_away ? draw->home : draw->away;

    sim_draw_set_ends(draw, draw->home, draw->away);
    sim_draw_from(self, sim_hunt_range_moves, "{member}", move_ms, 0);
    sim_draw_aim_at(draw, stale);
    sim_draw_from(self, sim_hunt_absences, "{{replica}|{replica}|{member}|shard {shard}}",
                  move_ms + sim_draw_span_ms(draw, 100), lasts_ms);
    sim_draw_command(self, HUNT_DEPOSITION, "{primary}",
                     back_ms - sim_draw_between_ms(draw, 0, 100), lasts_ms, NULL);
    for (unsigned i = sim_templates_number(templates, "{1|2|4}"); i > 0; i--) {
        sim_draw_set_ends(draw, owner, stale);
        sim_draw_from(self, sim_hunt_empty_returns, "{member}",
                      move_ms + sim_templates_below(templates, lasts_ms), 0);
    }
    draw->settle_ms = MAX(self->last_ms, back_ms) + 3 * draw->timeout_ms;
}

/* In these runs an owner gets a new lease just as it is replaced:
 *
 *     |------ it is away ------|   |--- it is away again ---|
 *                         |-- its successor's links are slow --|
 *                            ^ the successor takes a slot    ^ a voter restarts
 */
static void
draw_early_return(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned away_ms = 3 * FIRST_MS;
    unsigned back_ms = away_ms + sim_draw_between_ms(draw, 50, 250);
    unsigned slow_ms = back_ms - sim_draw_between_ms(draw, 0, 30);
    unsigned again_ms = back_ms + sim_draw_between_ms(draw, 1, 30);
    bool is_whole_shard = sim_templates_chance(templates, 75);
    const char *victims = is_whole_shard ? "shard {shard}" : "{source}";

    sim_draw_set_ends(draw, draw->home, draw->away);
    sim_draw_from(self, sim_hunt_outages, victims, away_ms, back_ms - away_ms);
    sim_draw_from(self, sim_hunt_slow_successors, is_whole_shard ? "{target}" : "{replica}",
                  slow_ms, sim_draw_between_ms(draw, 10, 70));
    sim_draw_from(self, sim_hunt_absences, victims, again_ms, 2 * draw->timeout_ms);
    if (is_whole_shard) {
        sim_draw_from(self, sim_hunt_seizures, "{member}",
                      slow_ms + sim_templates_below(templates, again_ms - slow_ms + 1), 0);
    }
    if (sim_templates_chance(templates, 50)) {
        sim_draw_from(self, sim_hunt_owner_changes, "{any-primary}",
                      again_ms + sim_draw_between_ms(draw, 0, 30), draw->timeout_ms);
    }
    draw->settle_ms = MAX(self->last_ms, again_ms) + 4 * draw->timeout_ms;
}

/* In these runs a voter helps to replace an owner, and then restarts on that owner's side:
 *
 *     |--- the owner is cut off ---|--- it is cut off together with the voter ---|
 */
static void
draw_side_change(Timeline *self)
{
    SimDraw *draw = self->draw;
    unsigned cut_ms = 3 * FIRST_MS;
    unsigned change_ms = cut_ms + sim_draw_between_ms(draw, 80, 400);

    sim_draw_set_ends(draw, draw->home, draw->away);
    sim_draw_from(self, sim_hunt_isolations, "{source}", cut_ms, change_ms - cut_ms);
    sim_draw_from(self, sim_hunt_side_changes, "{{target}|{target}|{any-member}}", change_ms,
                  4 * draw->timeout_ms);
    draw->settle_ms = change_ms + 5 * draw->timeout_ms;
}

/* In these runs a voter agrees to a move, and restarts beside nodes that have missed it:
 *
 *     |--- replicas of the source are cut off ---|--- the target is cut off ---|
 *                                 ^ the slot moves   ^ the others restart
 */
static void
draw_forgotten_move(Timeline *self)
{
    SimDraw *draw = self->draw;
    unsigned cut_ms = 3 * FIRST_MS;
    unsigned move_ms = cut_ms + sim_draw_between_ms(draw, 120, 250);
    unsigned change_ms = move_ms + sim_draw_between_ms(draw, 5, 60);
    unsigned source = draw->home;
    unsigned target = draw->away;

    sim_draw_set_ends(draw, source, target);
    sim_draw_from(self, sim_hunt_isolations, "shard {shard} except {source}", cut_ms,
                  change_ms - cut_ms);
    sim_draw_from(self, sim_hunt_range_moves, "{member}", move_ms, 0);
    sim_draw_set_ends(draw, source, target);
    sim_draw_from(self, sim_hunt_cut_ends, "{member}", change_ms, 5 * draw->timeout_ms);
    draw->settle_ms = change_ms + 6 * draw->timeout_ms;
}

/* In these runs the operators forget an owner that still has a lease:
 *
 *     |--- some nodes cannot reach the owner ---|--- none can ---|
 *                                                ^ it is forgotten
 *                                                  ^ ^  ^ others take its slot, restart or join
 */
static void
draw_forgotten_owner(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned cut_ms = 3 * FIRST_MS;
    unsigned at_ms = cut_ms + sim_draw_between_ms(draw, 100, 200);
    unsigned end_ms = at_ms + 4 * draw->timeout_ms;
    unsigned owner = draw->home;
    unsigned taker = draw->away;
    const char *name = draw->cluster->nodes[draw->cluster->shards[owner].primary].name;

    sim_draw_set_ends(draw, owner, taker);
    sim_draw_from(self, sim_hunt_partial_cuts, name, cut_ms, end_ms - cut_ms);
    if (sim_templates_chance(templates, 80)) {
        sim_draw_from(self, sim_hunt_isolations,
                      sim_templates_chance(templates, 70) ? name : "shard {shard}", at_ms,
                      end_ms - at_ms);
    }
    at_ms += sim_draw_between_ms(draw, 0, 15);
    sim_draw_from(self, sim_hunt_owner_bans, name, at_ms, 0);
    for (unsigned i = sim_templates_number(templates, "{2|4|6|9}"); i > 0; i--) {
        at_ms += sim_draw_between_ms(draw, 0, 20);
        sim_draw_set_ends(draw, owner, taker);
        sim_draw_from(
            self, sim_templates_chance(templates, 35) ? sim_hunt_seizures : sim_hunt_after_bans,
            name, at_ms, 0);
    }
    draw->settle_ms = end_ms + 2 * draw->timeout_ms;
}

/* The choices have streams of their own, so that they shift no draw of the other runs. */
void
sim_draw_reassignments(Timeline *self)
{
    SimDraw *draw = self->draw;
    OrrRng rng = orr_rng_stream(draw->cluster->seed_first, orr_bytes_of_string("late verdict"));
    OrrRng moves = orr_rng_stream(draw->cluster->seed_first, orr_bytes_of_string("moves"));
    OrrRng abandons =
        orr_rng_stream(draw->cluster->seed_first, orr_bytes_of_string("abandons"));

    if ((draw->traits & HUNT_LWW) == 0 && orr_rng_below(&abandons, 5) == 0) {
        sim_draw_abandoned_move(self);
    } else if (orr_rng_below(&moves, 4) == 0) {
        sim_draw_interrupted_move(self);
    } else if (orr_rng_below(&moves, 6) == 0) {
        sim_draw_retirement(self);
    } else if ((draw->traits & HUNT_RAFT) != 0 && orr_rng_below(&rng, 5) < 2) {
        draw_late_verdict(self);
    } else if (orr_rng_below(&rng, 4) == 0) {
        draw_missed_outcome(self);
    } else if (orr_rng_below(&rng, 4) == 0) {
        draw_early_return(self);
    } else if (orr_rng_below(&rng, 4) == 0) {
        (orr_rng_below(&rng, 2) == 0 ? draw_side_change : draw_forgotten_move)(self);
    } else if (orr_rng_below(&rng, 4) == 0 && (draw->traits & HUNT_LWW) == 0) {
        draw_forgotten_owner(self); /* An lww member has no lease that could end. */
    } else {
        draw_absence(self);
    }
}
