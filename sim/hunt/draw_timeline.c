/* The hunt draws a timeline here, as a series of episodes. Each episode is about one shard:
 *
 *     |------------- a long fault weakens a node -------------|
 *             ^ operators begin something
 *                ^ ^ further faults strike near these moments
 *                                                       ^ the primary is taken away
 *
 * Each part may be missing. The last one shows what the other copies have missed. In a relay, a
 * second member is cut off before the first returns, while members restart or fail over. In a
 * small run the long fault always hits a replica, and the primary goes just as that fault ends.
 * In a readmission, a replica is forgotten, misses changes, and is met as its primary goes.
 * A dense run has no episodes: it repeats a few commands among faults that overlap. In an
 * unattended run a node dies during an operation, and then nothing happens for a long time.
 * In a run with mistakes, one node restarts, mostly empty, and any node gets any command.
 */
#include "timeline.h"

#include <string.h>

static bool
is_small(const SimDraw *draw)
{
    return (draw->traits & HUNT_SMALL) != 0;
}

static bool
is_dense(const SimDraw *draw)
{
    return draw->size == SIM_HUNT_DENSE;
}

/* A small run has few commands, so its rare rows and features get a better chance. */
static unsigned
weight_of(const SimDraw *draw, const SimHuntRow *row)
{
    return is_small(draw) ? MIN(row->weight, 6u) + 1 : row->weight;
}

static unsigned
percent_of(const SimDraw *draw, const SimHuntFeature *feature)
{
    return is_small(draw) && !is_dense(draw) && feature->percent < 100
               ? 15 + feature->percent / 2
               : feature->percent;
}

/* Returns NULL if no row fits. */
static const SimHuntRow *
pick(SimDraw *draw, const GPtrArray *rows)
{
    const SimHuntRow *picked = NULL;
    unsigned total = 0;

    for (guint i = 0; i < rows->len; i++) {
        const SimHuntRow *row = rows->pdata[i];

        if (sim_draw_fits(draw, row)) {
            total += weight_of(draw, row);
            picked = sim_templates_below(&draw->templates, total) < weight_of(draw, row)
                         ? row
                         : picked;
        }
    }
    return picked;
}

/* `restart` kills its nodes, which may lose the last writes but no old keys. */
static bool
loses_too_much(const SimDraw *draw, const SimHuntRow *row)
{
    if ((row->adds & (HUNT_FORCED | HUNT_FLUSHED | HUNT_WIPED | HUNT_REMOVED)) != 0) {
        return (draw->traits & (HUNT_ROUTINE | HUNT_MISTAKES)) != 0;
    }
    return (draw->traits & HUNT_ROUTINE) != 0 && g_str_has_prefix(row->text, "restart ");
}

static void
add_some_rows(Timeline *self, const SimHuntFeature *feature)
{
    for (const SimHuntRow *row = feature->rows; row->weight != 0; row++) {
        bool is_barred = feature->part == HUNT_OPERATION && loses_too_much(self->draw, row);

        if (!is_barred &&
            (sim_templates_chance(&self->draw->templates, 60) || feature->part >= HUNT_DEATH)) {
            g_ptr_array_add(self->rows[feature->part], (gpointer)(uintptr_t)row);
        }
    }
}

static void
switch_features_on(Timeline *self)
{
    SimDraw *draw = self->draw;

    while (pick(draw, self->rows[HUNT_FAULT]) == NULL) {
        for (const SimHuntFeature *feature = sim_hunt_features; feature->percent != 0;
             feature++) {
            if ((feature->needs & ~draw->traits) == 0 &&
                sim_templates_chance(&draw->templates, percent_of(draw, feature))) {
                add_some_rows(self, feature);
            }
        }
    }
}

void
sim_draw_narrow_operations(Timeline *self)
{
    SimDraw *draw = self->draw;
    GPtrArray *rows = self->rows[HUNT_OPERATION];
    unsigned wanted = sim_templates_number(&draw->templates, "{1|2|2}");
    unsigned count = 0;

    while (sim_hunt_features[count].percent != 0) {
        count++;
    }
    g_ptr_array_set_size(rows, 0);
    while (wanted > 0 || pick(draw, rows) == NULL) {
        const SimHuntFeature *feature =
            &sim_hunt_features[sim_templates_below(&draw->templates, count)];

        if (feature->part == HUNT_OPERATION && (feature->needs & ~draw->traits) == 0) {
            add_some_rows(self, feature);
            wanted -= wanted > 0;
        }
    }
}

unsigned
sim_draw_span_ms(SimDraw *draw, unsigned most_ms)
{
    unsigned bits = 1 + sim_templates_below(&draw->templates, g_bit_storage(most_ms));

    return sim_templates_below(&draw->templates, MIN(1u << bits, most_ms + 1));
}

unsigned
sim_draw_between_ms(SimDraw *draw, unsigned least, unsigned most)
{
    return 1 + (unsigned)orr_rng_between(&draw->templates.rng,
                                         (int64_t)draw->timeout_ms * least / 100,
                                         (int64_t)draw->timeout_ms * most / 100);
}

/* Some faults last so long that a replica's data become too old for an election. */
static unsigned
draw_long_fault_ms(SimDraw *draw, unsigned least, unsigned most)
{
    unsigned lasts_ms = sim_draw_between_ms(draw, least, most);

    return sim_templates_chance(&draw->templates, is_small(draw) ? 20 : 8)
               ? lasts_ms + 3000 + sim_templates_below(&draw->templates, 4000)
               : lasts_ms;
}

unsigned
sim_draw_near_moment_ms(Timeline *self)
{
    SimTemplates *templates = &self->draw->templates;
    unsigned moment_ms = g_array_index(self->moments, unsigned,
                                       sim_templates_below(templates, self->moments->len));
    unsigned span_ms = sim_draw_span_ms(self->draw, self->draw->timeout_ms);

    return sim_templates_chance(templates, 80) ? moment_ms + span_ms
                                               : moment_ms - MIN(span_ms, moment_ms);
}

static void
add_closing(Timeline *self, const SimHuntRow *row, const char *command)
{
    SimTemplates *templates = &self->draw->templates;
    g_auto(GStrv) parts = g_strsplit(command, "  ", 2);
    g_autofree char *closings = NULL;
    g_auto(GStrv) each = NULL;

    sim_templates_set(templates, "again", parts[0]);
    closings = sim_templates_expand(templates, row->closing);
    each = g_strsplit(closings, "; ", -1);
    for (char **closing = each; *closing != NULL; closing++) {
        if (!g_ptr_array_find_with_equal_func(self->closings, *closing, g_str_equal, NULL)) {
            g_ptr_array_add(self->closings, g_strdup(*closing));
        }
    }
}

/* A row may hold several commands between semicolons, which are given at the same time. */
static void
add_lines(Timeline *self, const char *commands, unsigned at_ms, const char *trigger)
{
    g_auto(GStrv) each = g_strsplit(commands, "; ", -1);

    for (char **command = each; *command != NULL; command++) {
        Line line = {trigger != NULL ? UINT_MAX : at_ms,
                     trigger != NULL ? g_strdup_printf("%s: %s  once", trigger, *command)
                                     : g_strdup_printf("%ums: %s", at_ms, *command)};

        g_array_append_val(self->lines, line);
    }
    self->last_ms = MAX(self->last_ms, at_ms);
    g_array_append_val(self->moments, at_ms);
}

void
sim_draw_among(Timeline *self, const GPtrArray *rows, const char *victims, unsigned at_ms,
               unsigned lasts_ms, const char *trigger)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    const SimHuntRow *row = pick(draw, rows);
    g_autofree char *victim = sim_templates_expand(templates, victims);
    g_autofree char *lasts = g_strdup_printf("%ums", lasts_ms);
    g_autofree char *command = NULL;
    guint first_line = self->lines->len;

    if (row == NULL) {
        return;
    }
    sim_templates_set(templates, "node", victim);
    sim_templates_set(templates, "lasts", lasts);
    command = sim_templates_expand(templates, row->text);
    add_lines(self, command, at_ms, trigger);
    sim_draw_second_start(self, first_line);
    draw->traits |= row->adds;
    self->stops_leaver |= g_str_has_prefix(command, "leave ");
    if (row->closing != NULL) {
        add_closing(self, row, command);
    }
    if (!self->keeps_ends && strstr(row->text, "{target}") != NULL &&
        sim_templates_chance(templates, 85)) {
        sim_draw_swap_ends(draw);
    }
}

/* Returns a trigger with this chance, or else NULL. */
static char *
draw_trigger(Timeline *self, unsigned percent)
{
    SimDraw *draw = self->draw;
    const SimHuntRow *row = sim_templates_chance(&draw->templates, percent)
                                ? pick(draw, self->rows[HUNT_TRIGGER])
                                : NULL;

    return row == NULL ? NULL : sim_templates_expand(&draw->templates, row->text);
}

void
sim_draw_strike(Timeline *self)
{
    SimDraw *draw = self->draw;
    g_autofree char *trigger = draw_trigger(self, 15);
    unsigned at_ms = sim_draw_near_moment_ms(self);
    unsigned lasts_ms = sim_templates_chance(&draw->templates, 50)
                            ? 1 + sim_draw_span_ms(draw, draw->timeout_ms)
                            : sim_draw_between_ms(draw, 25, 300);
    unsigned end_ms = at_ms + lasts_ms;

    sim_draw_command(self,
                     sim_templates_chance(&draw->templates, trigger != NULL ? 70 : 90)
                         ? HUNT_FAULT
                         : HUNT_OPERATION,
                     "{{primary}|{primary}|{primary}|{replica}|{member}|{any-node}}", at_ms,
                     lasts_ms, trigger);
    g_array_append_val(self->moments, end_ms);
}

void
sim_draw_operations(Timeline *self, const char *count, unsigned at_ms, unsigned lasts_ms)
{
    SimDraw *draw = self->draw;

    for (unsigned i = sim_templates_number(&draw->templates, count); i > 0; i--) {
        sim_draw_command(self, HUNT_OPERATION, "{member}", at_ms,
                         1 + sim_draw_span_ms(draw, lasts_ms), NULL);
        if (!is_small(draw)) {
            g_array_append_val(self->moments, at_ms);
        }
        at_ms += sim_draw_span_ms(draw, draw->timeout_ms);
    }
}

/* Returns the time at which the long fault ends. */
static unsigned
draw_episode(Timeline *self, unsigned begin_ms)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned lasts_ms = draw_long_fault_ms(draw, 30, 350);
    unsigned end_ms = begin_ms + lasts_ms;
    unsigned at_ms = begin_ms + sim_templates_below(templates, lasts_ms);

    sim_draw_aim_at(draw, sim_templates_chance(templates, 50) ? draw->home : draw->away);
    g_array_set_size(self->moments, 0);
    if (sim_templates_chance(templates, 45) && pick(draw, self->rows[HUNT_LAG]) != NULL) {
        sim_draw_command(self, HUNT_LAG, "best replica of shard {shard}", begin_ms, lasts_ms,
                         NULL);
    } else if (sim_templates_chance(templates, 75)) {
        sim_draw_command(self, HUNT_FAULT,
                         "{{replica}|{replica}|{replica}|{primary}|{any-node}}", begin_ms,
                         lasts_ms, NULL);
    }
    sim_draw_operations(self, "{1|1|1|2|2|3}", at_ms, lasts_ms);
    g_array_append_val(self->moments, end_ms);
    for (unsigned i = sim_templates_number(templates, "{0|0|1|1|1|2|3}"); i > 0; i--) {
        sim_draw_strike(self);
    }
    if (sim_templates_chance(templates, 60)) {
        sim_draw_command(self, HUNT_DEPOSITION, "{primary}",
                         end_ms - sim_draw_span_ms(draw, lasts_ms),
                         sim_draw_between_ms(draw, 100, 300), NULL);
    }
    return end_ms;
}

/* The member that returns meets the others without the one that knows most. Returns the time at
 * which the second cut ends. */
static unsigned
draw_relay(Timeline *self, unsigned begin_ms)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned first_ms =
        sim_draw_between_ms(draw, 20, (draw->traits & HUNT_LWW) != 0 ? 400 : 100);
    unsigned second_ms = sim_draw_between_ms(draw, 100, 300);
    unsigned swap_ms = begin_ms + first_ms - sim_templates_below(templates, first_ms / 2 + 1);
    unsigned shard = sim_templates_chance(templates, 50) ? draw->home : draw->away;

    sim_draw_aim_at(draw, shard);
    sim_draw_choose_replica(draw, shard);
    sim_draw_command(self, HUNT_RELAY_CUT, "{replica}", begin_ms, first_ms, NULL);
    for (unsigned i = sim_templates_number(templates, "{1|2|3|4}"); i > 0; i--) {
        sim_draw_command(self, HUNT_RELAY_STEP, "{{primary}|{member}}",
                         begin_ms + sim_templates_below(templates, first_ms), 0, NULL);
    }
    sim_draw_command(self, HUNT_RELAY_CUT, "{{primary}|{primary}|{member}}", swap_ms, second_ms,
                     NULL);
    return swap_ms + second_ms;
}

/* In this relay the second member can only receive, and the others restart before the first
 * returns. So they do not know which writes the second has. Members of lww send a heartbeat
 * each second, whatever the node timeout. Returns the time at which the second cut ends. */
static unsigned
draw_one_way_relay(Timeline *self, unsigned begin_ms)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned mute_ms = begin_ms + sim_templates_below(templates, 1000);
    unsigned restart_ms = mute_ms + sim_templates_below(templates, 3000);
    unsigned back_ms = restart_ms + 1 + sim_draw_span_ms(draw, 1000);
    unsigned end_ms = back_ms + sim_templates_below(templates, 4000);

    sim_draw_aim_at(draw, draw->home);
    sim_draw_choose_replica(draw, draw->home);
    sim_draw_command(self, HUNT_RELAY_CUT, "{replica}", begin_ms, back_ms - begin_ms, NULL);
    sim_draw_command(self, HUNT_ONE_WAY_CUT, "{{primary}|{primary}|{member}}", mute_ms,
                     end_ms - mute_ms, NULL);
    sim_draw_command(self, HUNT_RELAY_STEP, "{{member}|shard {shard}|{members}}", restart_ms, 0,
                     NULL);
    return end_ms;
}

/* A replica is away while something changes, and is elected before it has caught up. Returns
 * the time at which it is back. */
static unsigned
draw_small_episode(Timeline *self, unsigned begin_ms)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned lasts_ms = draw_long_fault_ms(draw, 20, 400);
    unsigned end_ms = begin_ms + lasts_ms;
    unsigned at_ms = begin_ms + sim_draw_span_ms(draw, lasts_ms / 2);
    unsigned early_ms = sim_templates_number(templates, "{0|2|2|50|250|310}");
    unsigned shard = sim_templates_chance(templates, 50) ? draw->home : draw->away;

    sim_draw_aim_at(draw, shard);
    sim_draw_choose_replica(draw, shard);
    g_array_set_size(self->moments, 0);
    sim_draw_command(self, HUNT_LAG, "{replica}", begin_ms, lasts_ms, NULL);
    g_array_append_val(self->moments, end_ms);
    sim_draw_operations(self, "{1|1|2|3}", at_ms, lasts_ms);
    sim_draw_command(self, HUNT_DEPOSITION, "{primary}", end_ms - MIN(early_ms, lasts_ms),
                     sim_draw_between_ms(draw, 100, 400), NULL);
    for (unsigned i = sim_templates_number(templates, "{0|1|1|2|3|4}"); i > 0; i--) {
        sim_draw_strike(self);
    }
    return end_ms;
}

/* Returns the time at which the primary is back. */
static unsigned
draw_readmission(Timeline *self, unsigned begin_ms)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned ban_ms = begin_ms + sim_draw_between_ms(draw, 0, 150);
    unsigned change_ms = ban_ms + sim_draw_between_ms(draw, 0, 150);
    unsigned down_ms = change_ms + draw_long_fault_ms(draw, 0, 300);
    unsigned back_ms = down_ms + sim_draw_span_ms(draw, draw->timeout_ms);
    unsigned lasts_ms = sim_draw_between_ms(draw, 100, 600);

    sim_draw_aim_at(draw, draw->leaver_shard);
    g_array_set_size(self->moments, 0);
    if (sim_templates_chance(templates, 70)) {
        sim_draw_command(self, HUNT_RELAY_CUT, "{{leaver}|{leaver}|{leavers}}", begin_ms,
                         back_ms - begin_ms, NULL);
    }
    sim_draw_command(self, HUNT_BAN, "{leaver}", ban_ms, 0, NULL);
    if (sim_templates_chance(templates, 70)) {
        sim_draw_command(self, HUNT_MISSED_CHANGE, "{primary}", change_ms, 0, NULL);
    }
    sim_draw_operations(self, "{0|0|1|2}", change_ms, down_ms - change_ms);
    sim_draw_command(self, HUNT_DEPOSITION, "{primary}", down_ms, lasts_ms, NULL);
    sim_draw_command(self, HUNT_RETURN, "{leaver}", back_ms + 1, 0, NULL);
    for (unsigned i = sim_templates_number(templates, "{0|0|1|2}"); i > 0; i--) {
        sim_draw_strike(self);
    }
    return down_ms + lasts_ms;
}

static gint
compare_lines(gconstpointer a, gconstpointer b)
{
    unsigned one = ((const Line *)a)->at_ms;
    unsigned other = ((const Line *)b)->at_ms;

    return (one > other) - (one < other);
}

static void
draw_episodes(Timeline *self)
{
    SimDraw *draw = self->draw;
    bool overlaps = sim_templates_chance(&draw->templates, 25);
    unsigned count = sim_templates_number(&draw->templates, is_small(draw) ? "{1|1|2|2|3}"
                                                            : overlaps     ? "{4|8|12}"
                                                                           : "{1|3|4|6|8}");
    unsigned at_ms = FIRST_MS;

    while (count-- > 0) {
        bool readmits =
            self->rows[HUNT_BAN]->len > 0 && sim_templates_chance(&draw->templates, 50);
        bool is_relay =
            (draw->traits & HUNT_REPLICAS) != 0 && sim_templates_chance(&draw->templates, 20);
        bool is_one_way =
            self->rows[HUNT_ONE_WAY_CUT]->len > 0 && sim_templates_chance(&draw->templates, 20);
        unsigned end_ms = readmits         ? draw_readmission(self, at_ms)
                          : is_one_way     ? draw_one_way_relay(self, at_ms)
                          : is_relay       ? draw_relay(self, at_ms)
                          : is_small(draw) ? draw_small_episode(self, at_ms)
                                           : draw_episode(self, at_ms);

        count += is_relay || is_one_way; /* A relay takes the place of no other episode. */

        at_ms = overlaps ? at_ms + sim_draw_between_ms(draw, 0, 150)
                         : end_ms + sim_draw_between_ms(draw, 50, 400);
    }
    draw->settle_ms = self->last_ms + sim_draw_between_ms(draw, 0, 400);
}

static void
draw_dense_commands(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned gap = sim_templates_number(templates, "{60|120|240}");
    unsigned at_ms = FIRST_MS;

    sim_draw_narrow_operations(self);
    for (unsigned i = sim_templates_number(templates, "{30|45|60}"); i > 0; i--) {
        unsigned choice = sim_templates_below(templates, 100);
        unsigned lasts_ms = sim_draw_between_ms(draw, 10, 400);

        sim_draw_aim_at(draw, sim_templates_chance(templates, 50) ? draw->home : draw->away);
        if (choice < 45) {
            sim_draw_command(self, HUNT_OPERATION, "{member}", at_ms, lasts_ms, NULL);
        } else if (choice < 70) {
            sim_draw_command(self, HUNT_FAULT, "{{member}|{any-node}}", at_ms, lasts_ms, NULL);
        } else if (choice < 85) {
            sim_draw_command(self, HUNT_LAG, "{member}", at_ms, lasts_ms, NULL);
        } else {
            sim_draw_command(self, HUNT_DEPOSITION, "{primary}", at_ms, lasts_ms, NULL);
        }
        at_ms += sim_templates_chance(templates, 35)
                     ? sim_draw_span_ms(draw, draw->timeout_ms / 4)
                     : sim_draw_between_ms(draw, 0, gap);
    }
    draw->settle_ms = self->last_ms + sim_draw_between_ms(draw, 0, 400);
}

/* Any later event could make a node look again at what it waits for, and so hide that it would
 * not do that by itself. */
static void
draw_unattended(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned lasts_ms = sim_draw_between_ms(draw, 30, 500);
    unsigned at_ms = FIRST_MS + sim_templates_below(templates, lasts_ms);
    g_autofree char *trigger = NULL;

    sim_draw_aim_at(draw, sim_templates_chance(templates, 50) ? draw->home : draw->away);
    if (sim_templates_chance(templates, 60)) {
        sim_draw_command(self, HUNT_FAULT, "{{replica}|{replica}|{primary}|{any-node}}",
                         FIRST_MS, lasts_ms, NULL);
        g_array_set_size(self->moments, 0);
    }
    sim_draw_narrow_operations(self);
    sim_draw_operations(self, "{1|2|2|3}", at_ms, lasts_ms);
    if (sim_templates_chance(templates, 40)) {
        sim_draw_command(self, HUNT_DEPOSITION, "{primary}", sim_draw_near_moment_ms(self),
                         lasts_ms, NULL);
    }
    trigger = draw_trigger(self, 25);
    sim_draw_command(self, HUNT_DEATH, "{{primary}|{primary}|{member}|{any-node}}",
                     sim_draw_near_moment_ms(self), 0, trigger);
    draw->alone_ms = 5000 + 8 * draw->timeout_ms;
    draw->settle_ms =
        self->last_ms + sim_templates_number(templates, "{long}") + draw->alone_ms;
}

/* All members of a shard but one may lose their data, also twice, and refill over slow links.
 */
static void
draw_repeated_losses(Timeline *self, unsigned begin_ms)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    g_autofree char *slow = sim_templates_expand(
        templates, "bandwidth shard {shard} <-> shard {shard} {1|1|1|4|100}Mbit");

    add_lines(self, slow, begin_ms, NULL);
    for (unsigned i = sim_templates_number(templates, "{2|2|3}"); i > 0; i--) {
        unsigned down_ms = 1 + sim_draw_span_ms(draw, 2 * draw->timeout_ms);
        unsigned at_ms = begin_ms + sim_templates_below(templates, 3 * draw->timeout_ms);

        sim_draw_command(self, HUNT_MISHAP, "{loser}", at_ms, down_ms, NULL);
        for (unsigned k = sim_templates_number(templates, "{0|1|2|3}"); k > 0; k--) {
            at_ms = sim_draw_near_moment_ms(self);
            sim_draw_command(self, HUNT_DURING_REFILL, "{member}", MAX(at_ms, begin_ms),
                             down_ms, NULL);
        }
    }
    draw->settle_ms = self->last_ms + sim_draw_between_ms(draw, 200, 1200);
}

/* Only one node loses its data, and it does so first. So a copy of the old keys always remains,
 * unless a command destroys it. */
static void
draw_mistakes(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    unsigned begin_ms = 3 * FIRST_MS;
    unsigned lasts_ms = sim_draw_between_ms(draw, 10, 500);
    unsigned down_ms = 1 + sim_draw_span_ms(draw, 2 * draw->timeout_ms);
    unsigned moments[] = {begin_ms + down_ms, begin_ms + lasts_ms};
    unsigned shard =
        draw->cluster->shards[draw->home].node_count > 1 && sim_templates_chance(templates, 70)
            ? draw->home
            : draw->leaver_shard;

    sim_draw_aim_at(draw, shard);
    sim_draw_choose_replica(draw, shard);
    if ((draw->traits & HUNT_REPLICAS) != 0 && sim_templates_chance(templates, 40)) {
        sim_draw_choose_losers(draw, shard);
        draw_repeated_losses(self, begin_ms);
        return;
    }
    g_array_append_vals(self->moments, moments, G_N_ELEMENTS(moments));
    if (sim_templates_chance(templates, 70)) {
        sim_draw_command(self, HUNT_LAG, "{{replica}|{replica}|{member}}", begin_ms, lasts_ms,
                         NULL);
    }
    sim_draw_command(self, HUNT_MISHAP, "{{primary}|{member}}", begin_ms, down_ms, NULL);
    for (unsigned i = sim_templates_number(templates, "{3|6|12|24}"); i > 0; i--) {
        SimHuntPart part = sim_templates_chance(templates, 75) ? HUNT_MISTAKE : HUNT_OPERATION;
        unsigned at_ms = sim_draw_near_moment_ms(self);

        sim_draw_command(self, part, "{{member}|{member}|{any-node}}", MAX(at_ms, begin_ms + 1),
                         down_ms, NULL);
    }
    draw->settle_ms = MAX(self->last_ms, begin_ms + lasts_ms) + 2 * draw->timeout_ms;
}

/* Nobody overwrites the last writes of this fleet, so the final data show their loss. */
static const SimHuntRow brief_fleets[] = {
    {100,
     "brief: clients 6  retries 0  rate 150/s  keys uniform 10  only slots {busy-slots}  "
     "timeout 200ms  mix {set 1|set 3 del 1|strings 2 counters 1 hashes 2 expiries 1}",
     0, 0, 0, NULL},
    {0},
};

/* The fleet stops at the moment that the course has chosen, or just after any line. */
static void
draw_brief_fleet(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    guint count = self->lines->len;

    if ((draw->traits & HUNT_OLD_KEYS) == 0 || count == 0 ||
        !sim_templates_chance(templates, draw->brief_ms != 0 ? 60 : 30)) {
        draw->brief_ms = 0;
        return;
    }
    if (draw->brief_ms == 0) {
        Line line = g_array_index(self->lines, Line, sim_templates_below(templates, count));

        draw->brief_ms =
            MIN(line.at_ms, draw->settle_ms) + sim_templates_number(templates, "{1|20|200}");
    }
    sim_draw_each(draw, brief_fleets, sim_draw_add_fleet);
}

void
sim_draw_timeline(SimDraw *draw)
{
    g_autoptr(GPtrArray) closings = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GArray) moments = g_array_new(FALSE, FALSE, sizeof(unsigned));
    g_autoptr(GArray) lines = g_array_new(FALSE, FALSE, sizeof(Line));
    Timeline self = {.draw = draw,
                     .moments = moments,
                     .lines = lines,
                     .closings = closings,
                     .last_ms = FIRST_MS};
    uint64_t kinds = draw->traits & (HUNT_LWW | HUNT_PRIMARY);
    bool ends_lww = sim_templates_chance(&draw->templates, 50);

    for (unsigned part = 0; part < HUNT_PARTS; part++) {
        self.rows[part] = g_ptr_array_new();
    }
    sim_templates_set(&draw->templates, "last-kind", ends_lww ? "lww" : "async");
    switch_features_on(&self);
    if (is_dense(draw)) {
        if (!sim_draw_invalid_log(&self) && !sim_draw_failbacks(&self) &&
            !sim_draw_succession(&self) && !sim_draw_wipes(&self) &&
            !sim_draw_restores(&self)) {
            draw_dense_commands(&self);
        }
    } else if ((draw->traits & HUNT_UNATTENDED) != 0) {
        draw_unattended(&self);
    } else if ((draw->traits & HUNT_ROUTINE) != 0) {
        sim_draw_routine(&self);
    } else if ((draw->traits & HUNT_MISTAKES) != 0) {
        draw_mistakes(&self);
    } else if (draw->size == SIM_HUNT_STALE_DISK) {
        sim_draw_stale_disk(&self);
    } else if (draw->size == SIM_HUNT_REASSIGN) {
        sim_draw_reassignments(&self);
    } else if (draw->size == SIM_HUNT_LONG_ABSENCE && (draw->traits & HUNT_REPLICAS) != 0) {
        sim_draw_long_absence(&self);
    } else if (draw->size == SIM_HUNT_FOUNDING) {
        sim_draw_founding(&self);
    } else if (draw->size == SIM_HUNT_OWNERS) {
        sim_draw_owners(&self);
    } else if (draw->size == SIM_HUNT_CONTENTION) {
        sim_draw_contention(&self);
    } else if (draw->size == SIM_HUNT_MUTATE) {
        sim_draw_mutation(&self);
    } else {
        draw_episodes(&self);
    }
    if (kinds != (draw->traits & (HUNT_LWW | HUNT_PRIMARY))) {
        draw->traits = ends_lww ? draw->traits | HUNT_ENDS_LWW : draw->traits & ~HUNT_ENDS_LWW;
    }
    g_array_sort(lines, compare_lines);
    for (guint i = 0; i < lines->len; i++) {
        g_autofree char *text = g_array_index(lines, Line, i).text;

        sim_draw_append(draw, "timeline", text);
    }
    if (draw->size != SIM_HUNT_MUTATE && draw->size != SIM_HUNT_OWNERS) {
        sim_draw_closing(draw, closings, self.stops_leaver);
    }
    draw_brief_fleet(&self);
    for (unsigned part = 0; part < HUNT_PARTS; part++) {
        g_ptr_array_unref(self.rows[part]);
    }
}
