/* The timeline: chance taken out of it, lines left out, commands made simpler. */
#include <string.h>

#include "fault.h"
#include "shrink.h"

#define SEEDS_TRIED 4u
#define CHANCE_SEEDS_TRIED 12u

/* ---- chance */

static SimDraft *
line_of(const char *text)
{
    const char *colon = strstr(text, ": ");
    g_autofree char *time = g_strndup(text, (size_t)(colon - text));
    SimDraft *item = sim_draft_new(CONFIG_NODE_MAP, NULL, NULL);

    g_ptr_array_add(item->children, sim_draft_new(CONFIG_NODE_TEXT, time, colon + 2));
    return item;
}

/* Writes 0.125m as 7.5s. */
static void
put_in_seconds(char **text)
{
    g_autoptr(GPtrArray) phrase = sim_phrase_of(*text);

    for (guint i = 0; i < phrase->len; i++) {
        const char *word = sim_phrase_at(phrase, i);
        bool minus = word[0] == '-';
        OrrTime time = 0;

        if (strlen(word) > strlen("500us") && sim_phrase_time(word + minus, &time)) {
            g_autofree char *size = sim_phrase_time_text(time);
            g_autofree char *whole = g_strconcat(minus ? "-" : "", size, NULL);

            sim_phrase_put(phrase, i, whole);
        }
    }
    g_free(*text);
    *text = sim_phrase_text(phrase);
}

/* The luck of a line depends on its text, so only a `plain` one may be written differently. */
static void
add_lines(SimDraft *timeline, const char *text, OrrTime until, bool plain)
{
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);

    for (guint i = 0; lines[i] != NULL; i++) {
        SimDraft *item = strstr(lines[i], ": ") == NULL ? NULL : line_of(lines[i]);
        OrrTime at = 0;

        if (item != NULL && sim_phrase_time(sim_draft_at(item, 0)->key, &at) && at <= until) {
            if (plain) {
                put_in_seconds(&sim_draft_at(item, 0)->key);
                put_in_seconds(&sim_draft_at(item, 0)->text);
            }
            g_ptr_array_add(timeline->children, item);
        } else {
            sim_draft_free(item);
        }
    }
}

static SimDraft *
timeline_of(SimDraft *draft)
{
    SimDraft *timeline = sim_draft_find(draft, "timeline");

    if (timeline == NULL) {
        timeline = sim_draft_new(CONFIG_NODE_LIST, "timeline", NULL);
        g_ptr_array_add(draft->children, timeline);
    }
    return timeline;
}

/* The time of a line; triggers and ranges come last. */
static OrrTime
time_of(const SimDraft *item)
{
    OrrTime at = ORR_NEVER;

    if (item->children->len == 1) {
        g_auto(GStrv) words = g_strsplit(sim_draft_at(item, 0)->key, " ", 2);

        return sim_phrase_time(words[0], &at) ? at : ORR_NEVER;
    }
    return at;
}

static gint
compare_times(gconstpointer a, gconstpointer b)
{
    OrrTime one = time_of(*(SimDraft *const *)a);
    OrrTime other = time_of(*(SimDraft *const *)b);

    return (one > other) - (one < other);
}

/* Only the `expect` that the failure is about, if it is about one, is not among what was done.
 */
static void
keep_expects(SimDraft *timeline)
{
    for (guint i = timeline->children->len; i-- > 0;) {
        const SimDraft *item = sim_draft_at(timeline, i);
        const char *text = item->children->len == 1 ? sim_draft_at(item, 0)->text : NULL;

        if (text == NULL || !g_str_has_prefix(text, "expect ")) {
            sim_shrink_remove_unpinned(timeline, i, i + 1);
        }
    }
}

static bool
has_line(const SimDraft *draft, unsigned line)
{
    for (guint i = 0; i < draft->children->len; i++) {
        if (sim_draft_at(draft, i)->line == line || has_line(sim_draft_at(draft, i), line)) {
            return true;
        }
    }
    return false;
}

SimDraft *
sim_shrink_without_chance(const SimShrink *self, bool plain)
{
    SimDraft *draft = sim_draft_copy(self->draft);
    SimDraft *timeline = timeline_of(draft);
    OrrTime until =
        self->reason.ending == SIM_ENDING_CRASH ? ORR_NEVER - 1 : self->reason.at_ns;

    if (plain) {
        keep_expects(timeline);
    }
    for (guint i = 0; i < self->drawn->len; i++) {
        const SimDrawn *drawn = self->drawn->pdata[i];
        const char *text = plain && drawn->plain != NULL ? drawn->plain : drawn->line;

        if (text != NULL &&
            (drawn->source == 0 || (plain && !has_line(timeline, drawn->source)))) {
            add_lines(timeline, text, until, plain);
        }
    }
    sim_draft_remove(draft, "chaos");
    g_ptr_array_sort(timeline->children, compare_times);
    return draft;
}

static void
look_for_chance(SimDraft *piece, void *context)
{
    static const char *const words[] = {"random",          "swizzle", "exp",
                                        "majorities-ring", "bridge",  NULL};
    g_autoptr(GPtrArray) phrase = sim_phrase_of(piece->text != NULL ? piece->text : "");
    bool *found = context;

    for (guint i = 0; i < phrase->len && !piece->pinned; i++) {
        const char *word = sim_phrase_at(phrase, i);

        *found |= g_strv_contains(words, word) || strstr(word, "s..") != NULL;
    }
}

/* The first attempt to write chance out fails where some line lives on the luck of its text.
 * With few lines left, the same seed or one of the first few usually has that luck. */
void
sim_shrink_last_chance(SimShrink *self)
{
    SimShrink survey = {.plants = self->plants, .seed = self->seed};
    SimDraft *timeline = sim_draft_find(self->draft, "timeline");
    bool found = sim_draft_find(self->draft, "chaos") != NULL;

    if (timeline != NULL) {
        sim_draft_walk(timeline, look_for_chance, &found);
    }
    if (!found || self->runs >= self->runs_max) {
        return;
    }
    survey.draft = sim_draft_copy(self->draft);
    self->runs++;
    if (sim_shrink_survey(&survey) == SIM_SHRINK_DONE) {
        bool taken = false;

        survey.reason = self->last;
        for (uint64_t other = 0; other <= CHANCE_SEEDS_TRIED && !taken; other++) {
            self->seed = other == 0 ? survey.seed : other;
            taken = sim_shrink_try(self, sim_shrink_without_chance(&survey, true));
        }
        self->seed = taken ? self->seed : survey.seed;
    }
    sim_shrink_clear(&survey);
}

/* ---- fewer lines */

static guint
count_lines(const SimDraft *draft)
{
    const SimDraft *timeline = sim_draft_find(draft, "timeline");

    return timeline == NULL ? 0 : timeline->children->len;
}

static SimDraft *
without_lines(const SimDraft *draft, guint from, guint to)
{
    SimDraft *copy = sim_draft_copy(draft);

    sim_shrink_remove_unpinned(sim_draft_find(copy, "timeline"), from, to);
    return copy;
}

/* Most failures need the last few faults only; and where they need luck as well, another seed
 * has it. That is tried before anything is left out piece by piece. */
void
sim_shrink_to_the_last(SimShrink *self)
{
    static const guint sizes[] = {2, 4, 8};
    guint total = count_lines(self->draft);
    uint64_t seed = self->seed;

    for (uint64_t other = 0; other <= SEEDS_TRIED && total > sizes[0]; other++) {
        GPtrArray *drafts = g_ptr_array_new();

        for (size_t i = 0; i < G_N_ELEMENTS(sizes) && sizes[i] < total; i++) {
            g_ptr_array_add(drafts, without_lines(self->draft, 0, total - sizes[i]));
        }
        self->seed = other == 0 ? seed : other;
        if (sim_shrink_take(self, drafts) >= 0) {
            return;
        }
    }
    self->seed = seed;
}

void
sim_shrink_lines(SimShrink *self)
{
    sim_shrink_leave_out(self, count_lines, without_lines);
}

void
sim_shrink_sort_lines(SimShrink *self)
{
    SimDraft *draft = sim_draft_copy(self->draft);

    g_ptr_array_sort(timeline_of(draft)->children, compare_times);
    if (count_lines(draft) > 1) {
        sim_shrink_try(self, draft);
    } else {
        sim_draft_free(draft);
    }
}

/* ---- simpler commands */

/* Where a clause that can be left out begins; it ends before the next of them. */
static bool
begins_clause(const SimPhrase *phrase, guint index)
{
    static const char *const words[] = {"for", "restart", "losing", "tearing", "with", "once",
                                        "as",  "at",      "disk",   "cpu",     NULL};

    return index > 0 && g_strv_contains(words, sim_phrase_at(phrase, index));
}

static void
offer(const SimDraft *draft, guint line, const SimPhrase *phrase, GPtrArray *drafts)
{
    SimDraft *copy = sim_draft_copy(draft);
    SimDraft *item = sim_draft_at(sim_draft_find(copy, "timeline"), line);

    g_free(sim_draft_at(item, 0)->text);
    sim_draft_at(item, 0)->text = sim_phrase_text(phrase);
    g_ptr_array_add(drafts, copy);
}

static void
offer_without_clauses(const SimDraft *draft, guint line, const char *text, GPtrArray *drafts)
{
    guint count = 1;

    for (guint i = 1; i < count || i == 1; i++) {
        g_autoptr(GPtrArray) phrase = sim_phrase_of(text);
        guint end = i + 1;

        count = phrase->len;
        if (!begins_clause(phrase, i)) {
            continue;
        }
        while (end < phrase->len && !begins_clause(phrase, end)) {
            end++;
        }
        sim_phrase_cut(phrase, i, end - i);
        offer(draft, line, phrase, drafts);
    }
}

/* One node less in a list of nodes. */
static void
offer_without_nodes(const SimDraft *draft, guint line, const char *text,
                    const SimNameSet *nodes, GPtrArray *drafts)
{
    g_autoptr(GPtrArray) all = sim_phrase_of(text);

    for (guint i = 0; i < all->len; i++) {
        g_autoptr(GPtrArray) phrase = sim_phrase_of(text);
        g_autoptr(GHashTable) gone = g_hash_table_new(g_str_hash, g_str_equal);

        g_hash_table_add(gone, all->pdata[i]);
        if (g_hash_table_contains((GHashTable *)(uintptr_t)nodes, all->pdata[i]) &&
            sim_phrase_drop(phrase, nodes, gone)) {
            offer(draft, line, phrase, drafts);
        }
    }
}

/* A clock that jumps by whole seconds. */
static void
offer_rounder_jump(const SimDraft *draft, guint line, const char *text, GPtrArray *drafts)
{
    g_autoptr(GPtrArray) phrase = sim_phrase_of(text);

    for (guint i = 1; i < phrase->len; i++) {
        const char *word = sim_phrase_at(phrase, i);
        OrrTime step = 0;

        if (strcmp(sim_phrase_at(phrase, i - 1), "jump") == 0 &&
            sim_phrase_time(word + (word[0] == '-'), &step) && step % ORR_NS_PER_S != 0) {
            g_autofree char *round = g_strdup_printf(
                "%s%" G_GINT64_FORMAT "s", word[0] == '-' ? "-" : "", step / ORR_NS_PER_S + 1);

            sim_phrase_put(phrase, i, round);
            offer(draft, line, phrase, drafts);
        }
    }
}

static GPtrArray *
simpler_lines(const SimDraft *draft, guint line)
{
    const SimDraft *item = sim_draft_at(sim_draft_find(draft, "timeline"), line);
    const SimDraft *command = item->children->len == 1 ? sim_draft_at(item, 0) : NULL;
    g_autoptr(GHashTable) nodes = sim_shrink_names(draft);
    GPtrArray *drafts = g_ptr_array_new();

    if (command != NULL && command->text != NULL && !command->pinned &&
        !g_str_has_prefix(command->text, "expect ")) {
        offer_without_clauses(draft, line, command->text, drafts);
        offer_without_nodes(draft, line, command->text, nodes, drafts);
        offer_rounder_jump(draft, line, command->text, drafts);
    }
    return drafts;
}

void
sim_shrink_commands(SimShrink *self)
{
    for (guint i = 0; i < count_lines(self->draft); i++) {
        while (i < count_lines(self->draft) &&
               sim_shrink_take(self, simpler_lines(self->draft, i)) >= 0) {
            continue;
        }
    }
}
