/* What chance drew, written down as lines of a timeline: chaos, and targets that only the run
 * knows. `orrery shrink` begins with them. */
#include "fault_state.h"

#include <quantity.h>
#include <string.h>

#include "scenario_read.h"

void
sim_strike_note_cut(SimStrike *strike, uint32_t a, uint32_t b)
{
    if (strike->cuts == NULL) {
        strike->cuts = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    }
    g_array_append_val(strike->cuts, a);
    g_array_append_val(strike->cuts, b);
}

void
sim_strike_note_draw(SimStrike *strike, SimDraw draw)
{
    if (strike->draws == NULL) {
        strike->draws = g_array_new(FALSE, FALSE, sizeof(SimDraw));
    }
    g_array_append_val(strike->draws, draw);
}

SimSet *
sim_strike_note_whom(SimStrike *strike, SimSet *whom)
{
    if (strike->whom == NULL) {
        strike->whom = sim_set_new();
        sim_set_add_all(strike->whom, whom);
    }
    return whom;
}

void
sim_faults_note_plan(SimWorld *world, size_t index, uint32_t first, uint32_t last,
                     uint32_t host)
{
    SimStrike *strike = sim_strike_at(world->faults, (uint32_t)index);

    g_free(strike->plan);
    strike->plan =
        g_strdup_printf("slots %u..%u to %s", first, last, world->hosts[host].spec->name);
}

static char *
line_text(const SimWorld *world, OrrTime at, const char *command)
{
    g_autofree char *time =
        config_quantity_format(CONFIG_DURATION, sim_world_scenario_ns(world, at));

    return g_strdup_printf("%s: %s", time, command);
}

char *
sim_chaos_line_text(const SimWorld *world, const SimChaosLine *line, OrrTime at)
{
    return line_text(world, at, line->command.text);
}

static void
append_names(const SimWorld *world, const SimSet *set, GString *text)
{
    for (guint i = 0; i < set->len && sim_set_at(set, i) < world->host_count; i++) {
        g_string_append_printf(text, " %s", world->hosts[sim_set_at(set, i)].spec->name);
    }
}

/* Puts `value` behind the word `word`, in place of the spread quantity that stands there. */
static char *
with_drawn(char *text, const char *word, OrrTime value)
{
    g_auto(GStrv) words = g_strsplit(text, " ", -1);
    g_autofree char *drawn = config_quantity_format(CONFIG_DURATION, value);
    GString *out = g_string_new(NULL);

    for (guint i = 0; words[i] != NULL; i++) {
        g_string_append_printf(out, "%s%s", i == 0 ? "" : " ", words[i]);
        if (strcmp(words[i], word) == 0 && words[i + 1] != NULL) {
            g_string_append_printf(out, " %s", drawn);
            i += sim_words_of_spread(words + i + 1);
        }
    }
    g_free(text);
    return g_string_free(out, FALSE);
}

/* A sentence that ends and is named like that of the strike. */
static char *
finish(const SimStrike *strike, char *text)
{
    if (strike->lasts_ns >= 0) {
        text = with_drawn(text, "for", strike->lasts_ns);
    }
    if (g_str_has_suffix(text, " once")) {
        text[strlen(text) - strlen(" once")] = '\0';
    }
    return text;
}

/* ---- partitions */

/* The hosts that `host` was cut from. */
static SimSet *
far_from(const SimStrike *strike, uint32_t host)
{
    SimSet *far = sim_set_new();

    for (guint i = 0; i + 1 < strike->cuts->len; i += 2) {
        uint32_t a = g_array_index(strike->cuts, uint32_t, i);
        uint32_t b = g_array_index(strike->cuts, uint32_t, i + 1);

        if (a == host || b == host) {
            sim_set_add(far, a == host ? b : a);
        }
    }
    return far;
}

static bool
same_set(const SimSet *a, const SimSet *b)
{
    return a->len == b->len && memcmp(a->data, b->data, a->len * sizeof(uint32_t)) == 0;
}

/* Hosts that were cut from the same others, together: first those of the first host. */
static GPtrArray *
groups_of(const SimStrike *strike, const SimSet *all)
{
    GPtrArray *groups = g_ptr_array_new_with_free_func((GDestroyNotify)sim_set_free);
    SimSet *done = sim_set_new();

    for (guint i = 0; i < all->len; i++) {
        SimSet *far = far_from(strike, sim_set_at(all, i));
        SimSet *group = sim_set_new();

        for (guint k = i; k < all->len && !sim_set_has(done, sim_set_at(all, i)); k++) {
            SimSet *other = far_from(strike, sim_set_at(all, k));

            if (same_set(far, other)) {
                sim_set_add(group, sim_set_at(all, k));
            }
            sim_set_free(other);
        }
        sim_set_free(far);
        if (group->len > 0) {
            sim_set_add_all(done, group);
            g_ptr_array_add(groups, group);
        } else {
            sim_set_free(group);
        }
    }
    sim_set_free(done);
    return groups;
}

/* True when each group is cut from all that are not in it. */
static bool
are_sides(const SimStrike *strike, const GPtrArray *groups, const SimSet *all)
{
    bool sides = groups->len > 1;

    for (guint i = 0; i < groups->len; i++) {
        const SimSet *group = groups->pdata[i];
        SimSet *far = far_from(strike, sim_set_at(group, 0));

        sides = sides && far->len + group->len == all->len;
        sim_set_free(far);
    }
    return sides;
}

/* What follows the sides in the sentence: `for ...`, `as ...`. */
static const char *
tail_of(const char *text)
{
    const char *lasts = strstr(text, " for ");
    const char *named = strstr(text, " as ");

    return lasts != NULL ? lasts : named != NULL ? named : "";
}

static void
add_cuts(const SimWorld *world, const SimStrike *strike, const GPtrArray *groups, GString *text)
{
    SimSet *done = sim_set_new();

    for (guint i = 0; i < groups->len; i++) {
        const SimSet *group = groups->pdata[i];
        SimSet *far = far_from(strike, sim_set_at(group, 0));
        GString *others = g_string_new(NULL);
        GString *line = g_string_new("cut");

        for (guint k = 0; k < far->len; k++) {
            if (!sim_set_has(done, sim_set_at(far, k))) {
                g_string_append_printf(others, " %s",
                                       world->hosts[sim_set_at(far, k)].spec->name);
            }
        }
        append_names(world, group, line);
        g_string_append_printf(line, " <->%s%s", others->str, tail_of(strike->command->text));
        if (others->len > 0) {
            g_autofree char *whole = finish(strike, g_string_free(line, FALSE));
            g_autofree char *timed = line_text(world, strike->span.from_ns, whole);

            g_string_append_printf(text, "%s%s", text->len > 0 ? "\n" : "", timed);
        } else {
            g_string_free(line, TRUE);
        }
        g_string_free(others, TRUE);
        sim_set_add_all(done, group);
        sim_set_free(far);
    }
    sim_set_free(done);
}

static char *
plain_partition(const SimWorld *world, const SimStrike *strike)
{
    SimSet *all = sim_set_new();
    GPtrArray *groups = NULL;
    GString *text = g_string_new(NULL);

    for (guint i = 0; strike->cuts != NULL && i < strike->cuts->len; i++) {
        sim_set_add(all, g_array_index(strike->cuts, uint32_t, i));
    }
    groups = all->len > 0 ? groups_of(strike, all) : g_ptr_array_new();
    if (are_sides(strike, groups, all)) {
        GString *line = g_string_new("partition");

        for (guint i = 0; i < groups->len; i++) {
            g_string_append(line, i == 0 ? "" : " |");
            append_names(world, groups->pdata[i], line);
        }
        g_string_append(line, tail_of(strike->command->text));
        g_autofree char *whole = finish(strike, g_string_free(line, FALSE));
        g_autofree char *timed = line_text(world, strike->span.from_ns, whole);

        g_string_append(text, timed);
    } else {
        add_cuts(world, strike, groups, text);
    }
    g_ptr_array_unref(groups);
    sim_set_free(all);
    return g_string_free(text, FALSE);
}

/* ---- other sentences */

static bool
is_fixed(const SimWorld *world, const SimTarget *target)
{
    g_autofree bool *member = g_new0(bool, world->host_count + 1);

    return target == NULL || target->kind == SIM_TARGET_ALL ||
           target->kind == SIM_TARGET_OTHERS || target->kind == SIM_TARGET_CLIENTS ||
           target->kind == SIM_TARGET_FLEET ||
           sim_target_fixed(world->scenario, target, member);
}

/* One node of a swizzle. */
static char *
plain_cut_off(const SimWorld *world, const SimStrike *strike)
{
    g_autofree char *lasts = config_quantity_format(CONFIG_DURATION, strike->lasts_ns);
    g_autofree char *text =
        g_strdup_printf("isolate %s for %s", world->hosts[strike->only].spec->name, lasts);

    return line_text(world, strike->span.from_ns, text);
}

/* Puts names in the place of a target that stands at `from` or later; returns their end. */
static size_t
name_target(const SimWorld *world, GString *line, size_t from, const SimTarget *target,
            const SimSet *nodes)
{
    const char *found =
        target == NULL || target->text == NULL ? NULL : strstr(line->str + from, target->text);
    g_autoptr(GString) names = g_string_new(NULL);
    size_t at = 0;

    if (found == NULL) {
        return from;
    }
    at = (size_t)(found - line->str);
    if (nodes == NULL) {
        return at + strlen(target->text);
    }
    append_names(world, nodes, names);
    g_string_erase(line, (gssize)at, (gssize)strlen(target->text));
    g_string_insert(line, (gssize)at, names->str + (names->len > 0));
    return at + names->len - (names->len > 0);
}

/* The command with `who` as its first target; NULL leaves that target as it is written. */
static char *
with_names(const SimWorld *world, const SimStrike *strike, const SimSet *who)
{
    const SimSentence *command = strike->command;
    const SimTarget *first = sim_sentence_target(command, SIM_PART_WHO);
    const SimTarget *second = sim_sentence_target(command, SIM_PART_WHOM);
    const SimSet *whom = is_fixed(world, second) ? NULL : strike->whom;
    GString *line = g_string_new(command->text);
    size_t verb = strcspn(command->text, " ");

    if (command->kind == SIM_COMMAND_FORGET || command->kind == SIM_COMMAND_MEET) {
        name_target(world, line, name_target(world, line, verb, second, whom), first, who);
    } else {
        name_target(world, line, name_target(world, line, verb, first, who), second, whom);
    }
    return finish(strike, g_string_free(line, FALSE));
}

/* One line for each host, with the time that was drawn for it. */
static char *
plain_draws(const SimWorld *world, const SimStrike *strike)
{
    GString *lines = g_string_new(NULL);

    for (guint i = 0; i < strike->draws->len; i++) {
        const SimDraw *draw = &g_array_index(strike->draws, SimDraw, i);
        g_autoptr(GArray) host = sim_set_new();
        g_autofree char *text = NULL;
        g_autofree char *line = NULL;

        sim_set_add(host, draw->host);
        if (draw->clock == NULL) {
            text = with_drawn(with_names(world, strike, host), "after", draw->time_ns);
        } else {
            text = g_strdup_printf("clock %s %s jump 0s%s", world->hosts[draw->host].spec->name,
                                   draw->clock, tail_of(strike->command->text));
            text = with_drawn(finish(strike, text), "jump", draw->time_ns);
        }
        if (i > 0 && strstr(text, " as ") != NULL) {
            *strstr(text, " as ") = '\0'; /* Only one line can have the name. */
        }
        line = line_text(world, strike->span.from_ns, text);
        g_string_append_printf(lines, "%s%s", i > 0 ? "\n" : "", line);
    }
    return g_string_free(lines, FALSE);
}

static char *
plain_command(const SimWorld *world, const SimStrike *strike)
{
    const SimSentence *command = strike->command;
    const SimTarget *who = sim_sentence_target(command, SIM_PART_WHO);
    SimPart drawn = command->kind == SIM_COMMAND_CLOCK_JUMP ? SIM_PART_DIST : SIM_PART_RESTART;
    g_autofree char *text = NULL;

    if (strike->draws != NULL && command->part[drawn].dist.kind != SIM_DIST_FIXED) {
        return plain_draws(world, strike);
    }
    if (strike->plan != NULL) {
        const char *rest = strstr(command->text, " slots") + strlen(" slots");

        text = finish(strike, g_strconcat("rebalance ", strike->plan, rest, NULL));
    } else {
        bool as_written = is_fixed(world, who) && strike->only == SIM_NONE;

        text = with_names(world, strike, as_written ? NULL : strike->span.nodes);
    }
    return line_text(world, strike->span.from_ns, text);
}

static char *
plain_of(const SimWorld *world, const SimStrike *strike)
{
    if (sim_strike_is_of_swizzle(strike)) {
        return plain_cut_off(world, strike);
    }
    switch ((int)strike->command->kind) {
    case SIM_COMMAND_PARTITION:
    case SIM_COMMAND_PARTITION_RANDOM:
        return plain_partition(world, strike);
    case SIM_COMMAND_SWIZZLE:
        return g_strdup("\n"); /* The nodes that it cuts off have their own lines. */
    default:
        return plain_command(world, strike);
    }
}

void
sim_drawn_free(gpointer data)
{
    SimDrawn *drawn = data;

    g_free(drawn->line);
    g_free(drawn->plain);
    g_free(drawn);
}

GPtrArray *
sim_faults_drawn(const SimWorld *world, size_t first)
{
    GPtrArray *all = g_ptr_array_new_with_free_func(sim_drawn_free);

    for (guint i = (guint)first; i < world->faults->strikes->len; i++) {
        const SimStrike *strike = sim_strike_at(world->faults, i);
        SimDrawn *drawn = NULL;

        if (strike->command->kind == SIM_COMMAND_EXPECT ||
            strike->span.from_ns < world->origin_ns ||
            strike->span.from_ns == world->faults->settled_ns) {
            continue;
        }
        drawn = g_new0(SimDrawn, 1);
        if (strike->span.action != SIM_NONE) {
            drawn->source = world->scenario->timeline[strike->span.action].where.line;
        }
        drawn->line = sim_strike_is_of_swizzle(strike)
                          ? NULL
                          : line_text(world, strike->span.from_ns, strike->command->text);
        drawn->plain = plain_of(world, strike);
        g_ptr_array_add(all, drawn);
    }
    return all;
}
