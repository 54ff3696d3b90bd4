/* The hunt draws a timeline here. Most bugs need several events close together on the same
 * nodes. So commands prefer the nodes of two shards, and the moments near earlier commands. */
#include "draw.h"

#include <orrery/slots.h>
#include <string.h>

#define FIRST_MS 1000u
#define FOCUS_WEIGHT 3u /* A node of the two shards is this many times as likely. */
#define EXAMPLES 8u     /* Each run has this many partitions and links to choose from. */
#define BUSY_SLOTS 64u
#define CLOSINGS 3u /* The cluster may not be ready for an operator's first attempt. */

/* ---- targets */

static void
add_nodes(SimDraw *self, unsigned home, unsigned away)
{
    SimTemplates *lists = &self->templates;
    g_autoptr(GString) nodes = g_string_new(NULL);
    g_autoptr(GString) members = g_string_new(NULL);
    g_autoptr(GString) outsiders = g_string_new(NULL);

    for (unsigned i = 0; i < self->cluster->node_count; i++) {
        const SimNodeSpec *node = &self->cluster->nodes[i];
        unsigned weight = node->shard == home   ? 2 * FOCUS_WEIGHT
                          : node->shard == away ? FOCUS_WEIGHT
                                                : 1;

        if (node->spare) {
            sim_templates_add(lists, "spare", "%s", node->name);
            continue;
        }
        g_string_append_printf(nodes, " %s", node->name);
        if (node->shard != SIM_NONE) {
            g_string_append_printf(members, " %s", node->name);
        }
        if (node->shard == home) {
            sim_templates_add(lists, "insider", "%s", node->name);
        } else {
            g_string_append_printf(outsiders, " %s", node->name);
        }
        while (weight-- > 0) {
            sim_templates_add(lists, "node", "%s", node->name);
            if (node->shard != SIM_NONE) {
                sim_templates_add(lists, node->role == ORR_ROLE_REPLICA ? "replica" : "primary",
                                  "%s", node->name);
                sim_templates_add(lists, "shard", "%s",
                                  self->cluster->shards[node->shard].name);
            }
        }
    }
    sim_templates_add(lists, "nodes", "%s", g_strchug(nodes->str));
    sim_templates_add(lists, "members", "%s", g_strchug(members->str));
    sim_templates_add(lists, "outsiders", "%s", g_strchug(outsiders->str));
}

static void
add_link(SimDraw *self)
{
    g_autofree char *from = sim_templates_expand(&self->templates, "{node}");
    g_autofree char *to = g_strdup(from);

    while (strcmp(from, to) == 0) {
        g_free(to);
        to = sim_templates_expand(&self->templates, "{node}");
    }
    sim_templates_add(&self->templates, "link", "%s {arrow} %s", from, to);
}

static void
add_split(SimDraw *self)
{
    g_autoptr(GString) left = g_string_new(NULL);
    g_autoptr(GString) right = g_string_new(NULL);

    while (left->len == 0 || right->len == 0) {
        g_string_truncate(left, 0);
        g_string_truncate(right, 0);
        for (unsigned i = 0; i < self->cluster->node_count; i++) {
            if (!self->cluster->nodes[i].spare) {
                g_string_append_printf(sim_templates_chance(&self->templates, 50) ? left
                                                                                  : right,
                                       " %s", self->cluster->nodes[i].name);
            }
        }
    }
    sim_templates_add(&self->templates, "split", "%s |%s", left->str + 1, right->str);
}

/* Fleets keep their keys in a few busy slots of the home shard, and most moves take those. */
static void
add_slots(SimDraw *self, unsigned home, unsigned away)
{
    const SimScenario *cluster = self->cluster;
    SimTemplates *lists = &self->templates;
    const char *source = cluster->nodes[cluster->shards[home].primary].name;
    const char *target = cluster->nodes[cluster->shards[away].primary].name;
    unsigned first =
        (home * ORR_SLOT_COUNT + cluster->shard_count - 1) / cluster->shard_count + 1;
    unsigned last = MIN(first + BUSY_SLOTS, ORR_SLOT_COUNT) - 1;

    sim_templates_add(lists, "only", "{only slots %u..%u|only slots %u..%u|}", first, last,
                      first, last);
    sim_templates_add(lists, "few-slots", "%u..{%u|%u|%u}", first, MIN(first + 3, last),
                      MIN(first + 15, last), last);
    sim_templates_add(lists, "slots", "{{few-slots}|%u..%u|%u..%u}", first, last, first,
                      MIN(first + 2000, ORR_SLOT_COUNT - 1));
    sim_templates_add(lists, "between", "{from %s to %s|from %s to %s|from %s to %s}", source,
                      target, source, target, target, source);
}

/* Only one node of a run leaves, and one changes its address. Otherwise nobody might be left.
 */
static void
fix_choice(SimDraw *self, const char *name, const char *choices)
{
    g_autofree char *chosen = sim_templates_expand(&self->templates, choices);

    sim_templates_add(&self->templates, name, "%s", chosen);
}

void
sim_draw_targets(SimDraw *self)
{
    const SimScenario *cluster = self->cluster;
    SimTemplates *lists = &self->templates;
    unsigned count = cluster->shard_count;
    unsigned home = sim_templates_below(lists, count);
    unsigned away =
        count == 1 ? home : (home + 1 + sim_templates_below(lists, count - 1)) % count;

    add_nodes(self, home, away);
    add_slots(self, home, away);
    for (unsigned i = 0; i < EXAMPLES && (self->traits & HUNT_NODES) != 0; i++) {
        add_link(self);
        add_split(self);
    }
    sim_templates_add(lists, "who", "{{node}|{node}|{node}|{node}|primary of shard {shard}}");
    sim_templates_add(lists, "who", "{{node}|{node}|{node}|{node}|shard {shard}|random 2}");
    for (unsigned i = 0; i < cluster->site_count; i++) {
        sim_templates_add(lists, "site", "%s", cluster->sites[i].name);
    }
    if (cluster->site_count > 0) {
        sim_templates_add(lists, "who", "{site}");
    }
    for (unsigned i = 0; i < cluster->store_count; i++) {
        sim_templates_add(lists, "store", "%s", cluster->stores[i].name);
    }
    if ((self->traits & HUNT_REPLICAS) != 0) {
        fix_choice(self, "leaver", "{replica}");
    }
    fix_choice(self, "roamer", "{node}");
    /* A plan would try a full target for an hour. */
    sim_templates_add(lists, "plan", "{strategy}%s",
                      (self->traits & HUNT_MAXMEMORY) != 0 ? " retries 2" : "{||| retries 2}");
}

/* ---- lines */

typedef struct Line {
    unsigned at_ms; /* Lines with a trigger have UINT_MAX. */
    char *text;
} Line;

typedef struct Timeline {
    SimDraw *draw;
    GPtrArray *commands; /* This run draws from these SimHuntRow. */
    GPtrArray *triggers;
    GArray *moments; /* Something begins or ends at each of these times, in ms. */
    GArray *lines;
    GPtrArray *closings;
    unsigned last_ms;
} Timeline;

/* Returns NULL if no row fits. */
static const SimHuntRow *
pick(SimDraw *draw, const GPtrArray *rows)
{
    const SimHuntRow *picked = NULL;
    unsigned total = 0;

    for (guint i = 0; i < rows->len; i++) {
        const SimHuntRow *row = rows->pdata[i];

        if (sim_draw_fits(draw, row)) {
            total += row->weight;
            picked = sim_templates_below(&draw->templates, total) < row->weight ? row : picked;
        }
    }
    return picked;
}

static void
take_rows(SimDraw *draw, const SimHuntRow *table, unsigned percent, GPtrArray *rows)
{
    for (const SimHuntRow *row = table; row->weight != 0; row++) {
        if (sim_templates_chance(&draw->templates, percent)) {
            g_ptr_array_add(rows, (gpointer)(uintptr_t)row);
        }
    }
}

static void
switch_features_on(Timeline *self)
{
    while (pick(self->draw, self->commands) == NULL) {
        for (const SimHuntFeature *feature = sim_hunt_features; feature->percent != 0;
             feature++) {
            if (sim_templates_chance(&self->draw->templates, feature->percent)) {
                take_rows(self->draw, feature->commands, 60, self->commands);
            }
        }
    }
    take_rows(self->draw, sim_hunt_triggers, 60, self->triggers);
}

/* Each order of magnitude up to `most_ms` is equally likely. */
static unsigned
draw_span_ms(SimDraw *draw, unsigned most_ms)
{
    unsigned bits = 1 + sim_templates_below(&draw->templates, g_bit_storage(most_ms));

    return sim_templates_below(&draw->templates, MIN(1u << bits, most_ms + 1));
}

static unsigned
draw_duration_ms(SimDraw *draw)
{
    unsigned timeout_ms = draw->timeout_ms;

    return 1 + (sim_templates_chance(&draw->templates, 30)
                    ? draw_span_ms(draw, timeout_ms)
                    : timeout_ms / 4 + sim_templates_below(&draw->templates, 3 * timeout_ms));
}

static unsigned
draw_time_ms(Timeline *self)
{
    SimTemplates *templates = &self->draw->templates;
    unsigned moment_ms = 0;
    unsigned span_ms = 0;

    if (self->moments->len == 0 || sim_templates_chance(templates, 25)) {
        return FIRST_MS + sim_templates_below(templates, self->last_ms - FIRST_MS);
    }
    moment_ms = g_array_index(self->moments, unsigned,
                              sim_templates_below(templates, self->moments->len));
    span_ms = draw_span_ms(self->draw, self->draw->timeout_ms);
    return sim_templates_chance(templates, 70) ? MIN(moment_ms + span_ms, self->last_ms)
                                               : moment_ms - MIN(span_ms, moment_ms);
}

static void
add_moment(Timeline *self, unsigned at_ms)
{
    if (at_ms <= self->last_ms) {
        g_array_append_val(self->moments, at_ms);
    }
}

static void
add_closing(Timeline *self, const SimHuntRow *row, const char *command)
{
    SimTemplates *templates = &self->draw->templates;
    g_auto(GStrv) parts = g_strsplit(command, "  ", 2);
    char *closing = NULL;

    sim_templates_remove(templates, "again");
    sim_templates_add(templates, "again", "%s", parts[0]);
    closing = sim_templates_expand(templates, row->closing);
    if (g_ptr_array_find_with_equal_func(self->closings, closing, g_str_equal, NULL)) {
        g_free(closing);
    } else {
        g_ptr_array_add(self->closings, closing);
    }
}

static void
draw_line(Timeline *self)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    const SimHuntRow *row = pick(draw, self->commands);
    const SimHuntRow *trigger =
        sim_templates_chance(templates, 20) ? pick(draw, self->triggers) : NULL;
    unsigned lasts_ms = draw_duration_ms(draw);
    Line line = {.at_ms = draw_time_ms(self)};
    g_autofree char *command = NULL;

    sim_templates_remove(templates, "lasts");
    sim_templates_add(templates, "lasts", "%ums", lasts_ms);
    command = sim_templates_expand(templates, row->text);
    draw->traits |= row->adds;
    if (row->closing != NULL) {
        add_closing(self, row, command);
    }
    if (trigger != NULL) {
        g_autofree char *when = sim_templates_expand(templates, trigger->text);

        line = (Line){UINT_MAX, g_strdup_printf("%s: %s  once", when, command)};
    } else {
        line.text = g_strdup_printf("%ums: %s", line.at_ms, command);
        add_moment(self, line.at_ms);
        add_moment(self, line.at_ms);
        if (strstr(row->text, "{lasts}") != NULL) {
            add_moment(self, line.at_ms + lasts_ms);
            add_moment(self, line.at_ms + MIN(lasts_ms, draw->timeout_ms));
        }
    }
    g_array_append_val(self->lines, line);
}

static gint
compare_lines(gconstpointer a, gconstpointer b)
{
    unsigned one = ((const Line *)a)->at_ms;
    unsigned other = ((const Line *)b)->at_ms;

    return (one > other) - (one < other);
}

/* The operators finish their work after the faults. Some runs then restart every node, so that
 * the checks see the files and not only the memory. */
static void
close_timeline(Timeline *self)
{
    SimDraw *draw = self->draw;
    unsigned step_ms = 2 * draw->timeout_ms + 500;

    draw->closed_ms = draw->settle_ms + step_ms;
    for (guint i = 0; i < self->closings->len; i++) {
        const char *command = self->closings->pdata[i];
        bool is_repeated = !g_str_has_prefix(command, "restart");
        unsigned first_ms = draw->settle_ms + step_ms + i;
        unsigned last_ms = first_ms + (is_repeated ? (CLOSINGS - 1) * step_ms : 0);
        g_autofree char *line = is_repeated ? g_strdup_printf("%ums..%ums/%ums: %s", first_ms,
                                                              last_ms, step_ms, command)
                                            : g_strdup_printf("%ums: %s", first_ms, command);

        sim_draw_append(draw, "timeline", line);
        draw->closed_ms = MAX(draw->closed_ms, last_ms);
    }
    if ((draw->traits & HUNT_REMOVED) == 0 && sim_templates_chance(&draw->templates, 25)) {
        g_autofree char *nodes = sim_templates_expand(&draw->templates, "{nodes}");
        g_autofree char *line = NULL;

        draw->closed_ms += step_ms;
        line = g_strdup_printf("%ums: stop %s  restart after 100ms", draw->closed_ms, nodes);
        sim_draw_append(draw, "timeline", line);
    }
}

void
sim_draw_timeline(SimDraw *draw)
{
    SimTemplates *templates = &draw->templates;
    g_autoptr(GPtrArray) commands = g_ptr_array_new();
    g_autoptr(GPtrArray) triggers = g_ptr_array_new();
    g_autoptr(GPtrArray) closings = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GArray) moments = g_array_new(FALSE, FALSE, sizeof(unsigned));
    g_autoptr(GArray) lines = g_array_new(FALSE, FALSE, sizeof(Line));
    Timeline self = {draw, commands, triggers, moments, lines, closings, 0};
    unsigned count = sim_templates_number(templates, "{3|4|6|8|8|12|12|16|24|32}");
    bool ends_lww = sim_templates_chance(templates, 50);

    self.last_ms =
        FIRST_MS + 1000 + draw->timeout_ms * sim_templates_number(templates, "{2|4|8}");
    draw->settle_ms = self.last_ms + 1 + sim_templates_below(templates, 3 * draw->timeout_ms);
    sim_templates_add(templates, "last-kind", "%s", ends_lww ? "lww" : "async");
    switch_features_on(&self);
    while (count-- > 0) {
        draw_line(&self);
    }
    if ((draw->traits & HUNT_LWW) != 0 && (draw->traits & HUNT_PRIMARY) != 0) {
        draw->traits = ends_lww ? draw->traits | HUNT_ENDS_LWW : draw->traits & ~HUNT_ENDS_LWW;
    }
    g_array_sort(lines, compare_lines);
    for (guint i = 0; i < lines->len; i++) {
        g_autofree char *text = g_array_index(lines, Line, i).text;

        sim_draw_append(draw, "timeline", text);
    }
    close_timeline(&self);
}
