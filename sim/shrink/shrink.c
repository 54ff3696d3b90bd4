#include "shrink.h"

#include <string.h>

#define SEEDS_TRIED 5u
#define MARGIN_NS (10 * ORR_NS_PER_S) /* behind the failure, while pieces are left out */

void
sim_shrink_leave_out(SimShrink *self, SimCountFunc count, SimWithoutFunc without)
{
    guint size = MAX(count(self->draft), 1u);

    for (;;) {
        guint at = 0;

        while (at < count(self->draft)) {
            GPtrArray *drafts = g_ptr_array_new();
            guint total = count(self->draft);
            int taken = 0;

            for (guint from = at; from < total; from += size) {
                SimDraft *draft = without(self->draft, from, MIN(from + size, total));

                if (draft != NULL && count(draft) == total) { /* All of them are pinned. */
                    g_clear_pointer(&draft, sim_draft_free);
                }
                g_ptr_array_add(drafts, draft);
            }
            taken = sim_shrink_take(self, drafts);
            if (taken < 0) {
                break;
            }
            at += (guint)taken * size; /* what was kept before is needed */
        }
        if (size == 1) {
            return;
        }
        size = MIN((size + 1) / 2, MAX(count(self->draft), 1u));
    }
}

/* ---- what must hold: only the wanted expectation */

/* Drops all expectations but that of line `line`. True: it is in there. */
static bool
keep_line(SimDraft *draft, unsigned line)
{
    bool found = false;

    if (draft->kind == CONFIG_NODE_TEXT) {
        return draft->line == line;
    }
    for (guint i = draft->children->len; i-- > 0;) {
        SimDraft *child = sim_draft_at(draft, i);

        if (keep_line(child, line) || (child->line == line && child->children->len == 0)) {
            found = true;
        } else {
            g_ptr_array_remove_index(draft->children, i);
        }
    }
    return found;
}

static void
add_rule(SimDraft *draft, const char *text)
{
    SimDraft *always = sim_draft_new(CONFIG_NODE_LIST, "always", NULL);

    g_ptr_array_add(always->children, sim_draft_new(CONFIG_NODE_TEXT, NULL, text));
    g_ptr_array_add(draft->children, always);
}

static void
drop_expects(SimDraft *draft, unsigned line)
{
    SimDraft *timeline = sim_draft_find(draft, "timeline");

    for (guint i = timeline == NULL ? 0 : timeline->children->len; i-- > 0;) {
        const SimDraft *item = sim_draft_at(timeline, i);
        const SimDraft *only = item->children->len == 1 ? sim_draft_at(item, 0) : NULL;

        if (only != NULL && only->text != NULL && g_str_has_prefix(only->text, "expect ") &&
            only->line != line && !only->pinned) {
            g_ptr_array_remove_index(timeline->children, i);
        }
    }
}

/* `draft`, whose lines are still those of the survey, as far as the failure is concerned. */
static SimDraft *
to_the_point(const SimShrink *self, SimDraft *draft)
{
    static const char *const sections[] = {"always", "eventually", "finally"};
    static const char *const words[] = {"source", "shows",  "holds",   "stop",
                                        "naive",  "report", "measure", "variants"};

    for (size_t i = 0; i < G_N_ELEMENTS(sections); i++) {
        SimDraft *section = sim_draft_find(draft, sections[i]);

        if (section != NULL && (self->reason.ending != SIM_ENDING_CHECK ||
                                !keep_line(section, self->reason.line))) {
            sim_draft_remove(draft, sections[i]);
        }
    }
    drop_expects(draft, self->reason.line);
    if (self->reason.implied) {
        add_rule(draft, self->reason.text);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(words); i++) {
        sim_draft_remove(draft, words[i]);
    }
    return draft;
}

void
sim_shrink_to_the_point(SimShrink *self)
{
    GPtrArray *drafts = g_ptr_array_new();

    g_ptr_array_add(drafts, to_the_point(self, sim_shrink_without_chance(self, true)));
    if (sim_draft_find(self->draft, "chaos") != NULL) {
        g_ptr_array_add(drafts, to_the_point(self, sim_shrink_without_chance(self, false)));
    }
    g_ptr_array_add(drafts, to_the_point(self, sim_draft_copy(self->draft)));
    sim_shrink_take(self, drafts);
}

/* `epoch-vote: [...]` around an expectation: a condition, or a deadline, which has to stay. */
static void
unwrap_conditions(SimShrink *self)
{
    static const char *const sections[] = {"always", "eventually", "finally"};

    for (size_t i = 0; i < G_N_ELEMENTS(sections); i++) {
        SimDraft *draft = sim_draft_copy(self->draft);
        SimDraft *section = sim_draft_find(draft, sections[i]);
        SimDraft *at = section;
        SimDraft *inner = NULL;

        while (at != NULL && at->children->len == 1) {
            at = sim_draft_at(at, 0);
            inner = at->kind == CONFIG_NODE_TEXT || (at->key != NULL && strchr(at->key, ' '))
                        ? at
                        : inner;
        }
        if (inner == NULL || (inner->key == NULL && section->children->len == 1 &&
                              sim_draft_at(section, 0) == inner)) {
            sim_draft_free(draft);
            continue;
        }
        inner = sim_draft_copy(inner);
        g_ptr_array_set_size(section->children, 0);
        section->kind = CONFIG_NODE_LIST;
        if (inner->key != NULL) {
            SimDraft *item = sim_draft_new(CONFIG_NODE_MAP, NULL, NULL);

            g_ptr_array_add(item->children, inner);
            inner = item;
        }
        g_ptr_array_add(section->children, inner);
        sim_shrink_try(self, draft);
    }
}

/* ---- the order of things */

/* Lines, wherever chance has not changed them. */
static guint
count_all(const SimDraft *draft)
{
    guint count = 1;

    for (guint i = 0; i < draft->children->len; i++) {
        count += count_all(sim_draft_at(draft, i));
    }
    return count;
}

static void
reduce(SimShrink *self)
{
    guint before = G_MAXUINT;

    self->runs_reserved = self->runs_max / 5;
    sim_shrink_end(self, MARGIN_NS);
    sim_shrink_to_the_last(self);
    sim_shrink_fleets(self); /* without clients all else takes a tenth of the time */
    sim_shrink_lines(self);
    while (count_all(self->draft) < before && !sim_shrink_interrupted()) {
        before = count_all(self->draft);
        sim_shrink_nodes(self);
        sim_shrink_fleets(self);
        sim_shrink_sections(self);
        sim_shrink_lines(self);
        sim_shrink_commands(self);
        if (!self->keeps_times) {
            sim_shrink_gaps(self);
        }
        sim_shrink_clauses(self);
    }
    self->runs_reserved = 0;
    sim_shrink_last_chance(self);
    sim_shrink_end(self, 0);
    if (!self->keeps_times) {
        sim_shrink_round(self);
    }
    sim_shrink_sort_lines(self); /* Rounding may have changed their order. */
}

/* With seed 1 where it fails, too: the first that anybody tries. */
static void
try_first_seed(SimShrink *self)
{
    uint64_t seed = self->seed;

    if (seed == 1) {
        return;
    }
    self->seed = 1;
    if (!sim_shrink_try(self, sim_draft_copy(self->draft))) {
        self->seed = seed;
    }
}

/* A slow network or disk is often there only for the luck that it makes: then another seed
 * fails without it. */
static void
try_plain_machines(SimShrink *self)
{
    static const char *const sections[] = {"network", "clocks", "disk"};
    uint64_t seed = self->seed;
    bool there = false;

    for (size_t i = 0; i < G_N_ELEMENTS(sections); i++) {
        there = there || sim_draft_find(self->draft, sections[i]) != NULL;
    }
    for (uint64_t other = 1; other <= SEEDS_TRIED && there; other++) {
        SimDraft *draft = sim_draft_copy(self->draft);

        for (size_t i = 0; i < G_N_ELEMENTS(sections); i++) {
            sim_draft_remove(draft, sections[i]);
        }
        self->seed = other;
        if (sim_shrink_try(self, draft)) {
            return;
        }
    }
    self->seed = seed;
}

/* As people write them, whatever the order of the file was. */
static void
put_in_order(SimDraft *draft, uint64_t seed)
{
    static const char *const order[] = {"scenario",   "version",  "like",   "seed",   "run",
                                        "cluster",    "network",  "clocks", "disk",   "store",
                                        "workload",   "timeline", "chaos",  "settle", "always",
                                        "eventually", "finally"};

    g_autofree char *number = g_strdup_printf("%" G_GUINT64_FORMAT, seed);

    sim_draft_set(draft, "seed", number);
    for (size_t i = 0; i < G_N_ELEMENTS(order); i++) {
        SimDraft *section = sim_draft_find(draft, order[i]);
        guint at = 0;

        if (section != NULL && g_ptr_array_find(draft->children, section, &at)) {
            g_ptr_array_add(draft->children, sim_draft_copy(section));
            g_ptr_array_remove_index(draft->children, at);
        }
    }
}

SimShrinkStatus
sim_shrink(SimShrink *self, void (*found)(const SimShrink *))
{
    SimShrinkStatus status = sim_shrink_survey(self);

    if (status != SIM_SHRINK_DONE) {
        return status;
    }
    found(self);
    sim_shrink_mark_kept(self);
    sim_shrink_to_the_point(self);
    sim_shrink_spread_nodes(self);
    reduce(self);
    unwrap_conditions(self);
    try_plain_machines(self);
    try_first_seed(self);
    sim_shrink_rename(self);
    put_in_order(self->draft, self->seed);
    if (self->plants.app != NULL) { /* The path is the default name, and 1 the default seed. */
        sim_draft_remove(self->draft, "scenario");
        if (self->seed == 1) {
            sim_draft_remove(self->draft, "seed");
        }
    }
    sim_shrink_check(self);
    return status;
}

void
sim_shrink_clear(SimShrink *self)
{
    sim_draft_free(self->draft);
    g_free(self->others);
    g_clear_pointer(&self->drawn, g_ptr_array_unref);
    g_clear_pointer(&self->failed, g_hash_table_unref);
}
