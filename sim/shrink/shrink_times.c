/* Less time, and rounder: every instant of the file goes through one function. */
#include <string.h>

#include "shrink.h"

typedef OrrTime (*MapFunc)(OrrTime at, void *context);

typedef struct Map {
    MapFunc of;
    void *context;
} Map;

static OrrTime
mapped(const Map *map, OrrTime at)
{
    return map->of(at, map->context);
}

static void
put_time(SimPhrase *phrase, guint index, OrrTime time)
{
    g_autofree char *text = sim_phrase_time_text(time);

    sim_phrase_put(phrase, index, text);
}

static void
map_text(char **text, const Map *map)
{
    OrrTime at = 0;

    if (*text != NULL && sim_phrase_time(*text, &at)) {
        g_free(*text);
        *text = sim_phrase_time_text(mapped(map, at));
    }
}

/* Durations that follow a moment end at an instant, which moves, too. */
static void
map_durations(char **text, OrrTime from, const Map *map)
{
    g_autoptr(GPtrArray) phrase = sim_phrase_of(*text);

    for (guint i = 1; i < phrase->len; i++) {
        bool lasts = strcmp(sim_phrase_at(phrase, i - 1), "for") == 0 ||
                     strcmp(sim_phrase_at(phrase, i - 1), "after") == 0;
        OrrTime time = 0;

        if (lasts && sim_phrase_time(sim_phrase_at(phrase, i), &time)) {
            put_time(phrase, i, MAX(mapped(map, from + time) - mapped(map, from), 0));
        }
    }
    g_free(*text);
    *text = sim_phrase_text(phrase);
}

/* `10s`, `10s +-5ms`; ranges and triggers stay. */
static void
map_line(SimDraft *item, const Map *map)
{
    SimDraft *command = item->children->len == 1 ? sim_draft_at(item, 0) : NULL;
    g_autoptr(GPtrArray) when = NULL;
    OrrTime at = 0;

    if (command == NULL) {
        return;
    }
    when = sim_phrase_of(command->key);
    if (!sim_phrase_time(sim_phrase_at(when, 0), &at)) {
        return;
    }
    if (command->text != NULL) {
        map_durations(&command->text, at, map);
    }
    put_time(when, 0, mapped(map, at));
    g_free(command->key);
    command->key = sim_phrase_text(when);
}

/* Instants behind words that only moments follow. */
static void
map_moments(char **text, const Map *map)
{
    static const char *const words[] = {"at", "from", "until", "between", "and", "after", NULL};
    g_autoptr(GPtrArray) phrase = sim_phrase_of(*text);

    for (guint i = 1; i < phrase->len; i++) {
        OrrTime at = 0;

        if (g_strv_contains(words, sim_phrase_at(phrase, i - 1)) &&
            sim_phrase_time(sim_phrase_at(phrase, i), &at)) {
            put_time(phrase, i, mapped(map, at));
        }
    }
    g_free(*text);
    *text = sim_phrase_text(phrase);
}

static void
map_piece(SimDraft *draft, void *context)
{
    if (draft->text != NULL) {
        map_moments(&draft->text, context);
    }
    if (draft->key != NULL) {
        map_moments(&draft->key, context);
    }
}

static void
map_all(SimDraft *draft, const Map *map)
{
    static const char *const sections[] = {"workload", "always", "eventually", "finally"};
    SimDraft *timeline = sim_draft_find(draft, "timeline");
    SimDraft *run = sim_draft_find(draft, "run");
    SimDraft *settle = sim_draft_get(draft, "settle.at");

    map_text(&run->text, map);
    if (settle != NULL) {
        map_text(&settle->text, map);
    }
    for (guint i = 0; timeline != NULL && i < timeline->children->len; i++) {
        map_line(sim_draft_at(timeline, i), map);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(sections); i++) {
        SimDraft *section = sim_draft_find(draft, sections[i]);

        if (section != NULL) {
            sim_draft_walk(section, map_piece, (void *)(uintptr_t)map);
        }
    }
}

static SimDraft *
with_times(const SimDraft *draft, MapFunc of, void *context)
{
    SimDraft *copy = sim_draft_copy(draft);
    Map map = {of, context};

    map_all(copy, &map);
    return copy;
}

static OrrTime
run_of(const SimDraft *draft)
{
    const char *text = sim_draft_text(draft, "run");
    OrrTime run = 0;

    return text != NULL && sim_phrase_time(text, &run) ? run : 0;
}

/* ---- the end */

void
sim_shrink_end(SimShrink *self, OrrTime margin)
{
    OrrTime end = ((self->last.at_ns + margin) / ORR_NS_PER_S + 1) * ORR_NS_PER_S;
    g_autofree char *text = sim_phrase_time_text(end);
    SimDraft *draft = NULL;

    if (self->last.at_end || end >= run_of(self->draft)) {
        return;
    }
    draft = sim_draft_copy(self->draft);
    sim_draft_set(draft, "run", text);
    sim_shrink_try(self, draft);
}

/* ---- gaps */

static OrrTime
record(OrrTime at, void *context)
{
    g_array_append_val((GArray *)context, at);
    return at;
}

static gint
compare_instants(gconstpointer a, gconstpointer b)
{
    const OrrTime *one = a;
    const OrrTime *other = b;

    return (*one > *other) - (*one < *other);
}

/* All instants within the run, sorted, 0 first. */
static GArray *
instants_of(const SimDraft *draft)
{
    GArray *all = g_array_new(FALSE, FALSE, sizeof(OrrTime));
    OrrTime run = run_of(draft);
    OrrTime zero = 0;

    sim_draft_free(with_times(draft, record, all));
    g_array_append_val(all, zero);
    g_array_sort(all, compare_instants);
    for (guint i = all->len; i-- > 1;) {
        if (g_array_index(all, OrrTime, i) == g_array_index(all, OrrTime, i - 1) ||
            g_array_index(all, OrrTime, i) > run) {
            g_array_remove_index(all, i);
        }
    }
    return all;
}

typedef struct Gap {
    OrrTime from;
    OrrTime to;
    OrrTime length; /* that it is to have */
} Gap;

static OrrTime
shorten(OrrTime at, void *context)
{
    const Gap *gap = context;

    if (at <= gap->from) {
        return at;
    }
    return at < gap->to ? MIN(at, gap->from + gap->length)
                        : at - (gap->to - gap->from) + gap->length;
}

static GPtrArray *
shorter_gap(const SimDraft *draft, guint index)
{
    static const OrrTime lengths[] = {1, 5, 10, 20, 30, 60};
    g_autoptr(GArray) instants = instants_of(draft);
    GPtrArray *drafts = g_ptr_array_new();
    Gap gap = {0};

    if (index + 1 >= instants->len) {
        return drafts;
    }
    gap.from = g_array_index(instants, OrrTime, index);
    gap.to = g_array_index(instants, OrrTime, index + 1);
    for (size_t i = 0; i < G_N_ELEMENTS(lengths); i++) {
        gap.length = lengths[i] * ORR_NS_PER_S;
        if (gap.length * 3 / 2 <= gap.to - gap.from) {
            g_ptr_array_add(drafts, with_times(draft, shorten, &gap));
        }
    }
    return drafts;
}

void
sim_shrink_gaps(SimShrink *self)
{
    for (guint i = 0;; i++) {
        g_autoptr(GArray) instants = instants_of(self->draft);

        if (i + 1 >= instants->len) {
            return;
        }
        sim_shrink_take(self, shorter_gap(self->draft, i));
    }
}

/* ---- rounder */

typedef struct Grid {
    OrrTime step;
    OrrTime only; /* this instant alone; -1: all */
    OrrTime run;  /* is rounded up */
} Grid;

static OrrTime
to_grid(OrrTime at, void *context)
{
    const Grid *grid = context;

    if (grid->only >= 0 && at != grid->only) {
        return at;
    }
    return (at + (at == grid->run ? grid->step - 1 : grid->step / 2)) / grid->step * grid->step;
}

void
sim_shrink_round(SimShrink *self)
{
    static const OrrTime steps[] = {10000, 5000, 1000, 100, 10, 1};
    GPtrArray *drafts = g_ptr_array_new();

    for (size_t i = 0; i < G_N_ELEMENTS(steps); i++) {
        Grid grid = {steps[i] * ORR_NS_PER_MS, -1, run_of(self->draft)};

        g_ptr_array_add(drafts, with_times(self->draft, to_grid, &grid));
    }
    sim_shrink_take(self, drafts);
    for (guint k = 1;; k++) {
        g_autoptr(GArray) instants = instants_of(self->draft);
        Grid grid = {0, 0, run_of(self->draft)};

        if (k >= instants->len) {
            return;
        }
        grid.only = g_array_index(instants, OrrTime, k);
        drafts = g_ptr_array_new();
        for (size_t i = 0; i < G_N_ELEMENTS(steps); i++) {
            grid.step = steps[i] * ORR_NS_PER_MS;
            if (grid.only % grid.step == 0) {
                break;
            }
            g_ptr_array_add(drafts, with_times(self->draft, to_grid, &grid));
        }
        sim_shrink_take(self, drafts);
    }
}
