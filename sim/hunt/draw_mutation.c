/* The hunt mutates a scenario here: it keeps the timeline, and adds a few commands near its
 * moments. A file that once showed a bug reaches a rare state, which random timelines miss. */
#include <string.h>

#include "phrase.h"
#include "timeline.h"

#define CALM_MS 3000u
#define RECONNECT_NS (10 * ORR_NS_PER_S)
#define TIME_MAX_MS 1000000000u

/* No further cut, restart, failover or move may break these rules. */
#define LISTING_RULES "no deleted key returns|every lost write is in the ledger"
#define RULES                                                                                  \
    "^(at most one|epochs never|committed entries|the data model|no stamp|"                    \
    "every conflict|sums agree|" LISTING_RULES ")"
/* With these words an operator or a machine may break a premise of single ownership. */
#define OVERRIDES                                                                              \
    "failover .*takeover|^forget |^leave |cluster (forget|reset)|losing (disk|id)|restoring|"  \
    "^fsync lies|^clock .*(?<!wall) jump|drift .*(\\d{5}ppm|%)"

/* These commands are short, so that the rest of the timeline still reaches its state. */
static const SimHuntRow nudges[] = {
    {4, "kill {node}  restart after {0s|0s|{lasts}}", 0, 0, 0, NULL},
    {6, "power off {node}  restart after {0s|0s|{lasts}}", 0, 0, HUNT_POWER, NULL},
    {1, "power off any except {node}  restart after 0s", HUNT_NODES, 0, HUNT_POWER, NULL},
    {4, "failover {replica}", HUNT_REPLICAS, 0, 0, NULL},
    {4, "hold {{node} -> any|any -> {node}}  for {lasts}", 0, 0, 0, NULL},
    {2, "cut {node} {arrow} {any-node}  for {lasts}", HUNT_NODES, 0, 0, NULL},
    {3, "isolate {node} with its clients  for {lasts}", 0, 0, 0, NULL},
    {2, "pause {node}  for {lasts}", 0, 0, 0, NULL},
    {2, "disk slow {node} sync 200ms  for {lasts}", 0, 0, HUNT_SLOW_DISK, NULL},
    {12, "join {{spare}|{spares}} as replica of shard {shard}", HUNT_SPARES, 0, 0, NULL},
    {6, "power off {spare}  restart after 0s", HUNT_SPARES, 0, HUNT_POWER, NULL},
    {4, "failover {spare}", HUNT_SPARES, 0, 0, NULL},
    {0},
};

static unsigned
milliseconds(OrrTime time)
{
    return (unsigned)CLAMP(time / ORR_NS_PER_MS, 0, (OrrTime)TIME_MAX_MS);
}

static bool
matches(const char *pattern, const SimDraft *draft)
{
    if (draft == NULL) {
        return false;
    }
    for (guint i = 0; i < draft->children->len; i++) {
        if (matches(pattern, sim_draft_at(draft, i))) {
            return true;
        }
    }
    return draft->text != NULL &&
           g_regex_match_simple(pattern, draft->text, G_REGEX_CASELESS, 0);
}

static bool
section_matches(const SimDraw *draw, const char *key, const char *pattern)
{
    return matches(pattern, sim_draft_find(draw->draft, key));
}

/* Keeps the items of a list that match, or those that do not. */
static void
filter(SimDraft *draft, const char *key, const char *pattern, bool keeps_matches)
{
    SimDraft *list = sim_draft_find(draft, key);

    for (guint i = list == NULL ? 0 : list->children->len; i-- > 0;) {
        if (matches(pattern, sim_draft_at(list, i)) != keeps_matches) {
            g_ptr_array_remove_index(list->children, i);
        }
    }
    if (list != NULL && list->children->len == 0) {
        sim_draft_remove(draft, key);
    }
}

static void
add_rule(SimDraw *draw, const char *rule)
{
    if (!section_matches(draw, "always", rule)) {
        sim_draw_append(draw, "always", rule);
    }
}

static bool
has_fault(const SimDraw *draw, const char *pattern)
{
    return section_matches(draw, "timeline", pattern) ||
           section_matches(draw, "chaos", pattern) || section_matches(draw, "clocks", pattern);
}

static bool
syncs_each_write(const SimDraw *draw)
{
    return (draw->traits & HUNT_UNSYNCED) == 0 && !has_fault(draw, "appendfsync");
}

/* An added cut may leave a write with one copy. No ledger can list it if that copy goes. */
static bool
may_lose_only_copy(const SimDraw *draw)
{
    return has_fault(draw, "losing (data|disk|id)|restoring|^fsync lies|^leave ") ||
           (!syncs_each_write(draw) &&
            has_fault(draw, "^power off|^tear |tearing|losing unsynced|^disk "));
}

static void
choose_rules(SimDraw *draw)
{
    filter(draw->draft, "always", RULES, true);
    filter(draw->draft, "finally", RULES, true);
    if (may_lose_only_copy(draw)) {
        filter(draw->draft, "always", LISTING_RULES, false);
        filter(draw->draft, "finally", LISTING_RULES, false);
    }
    filter(draw->draft, "timeline", "^expect ", false);
    add_rule(draw, "at most one vote per voter and epoch");
    if ((draw->traits & HUNT_LOWEST_ID) == 0 && !has_fault(draw, OVERRIDES)) {
        add_rule(draw, "at most one node serves writes of a slot");
        if ((draw->traits & HUNT_CLIENTS) != 0) {
            add_rule(draw, "the data model explains every answer and the final data");
        }
    }
}

static void
keep_harmless_rows(GPtrArray *rows, uint64_t harmless)
{
    for (guint i = rows->len; i-- > 0;) {
        if ((((const SimHuntRow *)rows->pdata[i])->adds & ~harmless) != 0) {
            g_ptr_array_remove_index(rows, i);
        }
    }
}

static bool
checks_ledger(const SimDraw *draw)
{
    return section_matches(draw, "always", LISTING_RULES) ||
           section_matches(draw, "finally", LISTING_RULES);
}

static uint64_t
harmless_traits(const SimDraw *draw)
{
    return HUNT_PLANS | HUNT_KEY_MOVES |
           (syncs_each_write(draw) || !checks_ledger(draw) ? HUNT_POWER | HUNT_SLOW_DISK : 0);
}

/* Each duration in a command, such as that of `for`, ends at a moment, too. */
static void
add_moments(Timeline *self, const SimAction *action)
{
    g_autoptr(GPtrArray) words = sim_phrase_of(action->text);
    unsigned at_ms = milliseconds(action->when.at_ns);
    OrrTime span_ns = 0;

    g_array_append_val(self->moments, at_ms);
    for (guint i = 1; i < words->len; i++) {
        if (sim_phrase_time(sim_phrase_at(words, i), &span_ns) && span_ns > 0 &&
            span_ns < self->draw->cluster->run_ns - action->when.at_ns) {
            unsigned end_ms = at_ms + milliseconds(span_ns);

            g_array_append_val(self->moments, end_ms);
        }
    }
}

/* Drawn moves take the slots in which the file has its keys, from any shard to any other. */
static void
aim_moves(SimDraw *draw)
{
    static const char *const lists[] = {"busy-slots", "few-slots"};

    for (unsigned i = 0; i < draw->cluster->fleet_count; i++) {
        const SimFleet *fleet = &draw->cluster->fleets[i];
        g_autofree char *slots =
            g_strdup_printf("%u..%u", fleet->slots.first, fleet->slots.last);

        for (size_t k = 0; k < G_N_ELEMENTS(lists) && fleet->has_slots; k++) {
            sim_templates_set(&draw->templates, lists[k], slots);
        }
    }
}

/* A command of the file comes a second time, unless it takes data or a vote away. */
static void
repeat_command(Timeline *self, unsigned at_ms)
{
    SimDraw *draw = self->draw;
    const SimDraft *lines = sim_draft_find(draw->draft, "timeline");
    const SimDraft *line = NULL;

    if (lines == NULL) {
        return;
    }
    line = sim_draft_at(lines, sim_templates_below(&draw->templates, lines->children->len));
    if (line->children->len == 1 && sim_draft_at(line, 0)->text != NULL &&
        !matches(OVERRIDES "|losing|^heal|^release| as (?!replica)| once", line)) {
        g_autofree char *text = g_strdup_printf("%ums: %s", at_ms, sim_draft_at(line, 0)->text);

        sim_draw_append(draw, "timeline", text);
    }
}

static void
draw_change(Timeline *self, const GPtrArray *own_rows)
{
    SimDraw *draw = self->draw;
    SimTemplates *templates = &draw->templates;
    const SimSettle *settle = &draw->cluster->settle;
    unsigned kind = sim_templates_below(templates, 10);
    unsigned at_ms = sim_draw_near_moment_ms(self);
    unsigned lasts_ms = sim_templates_chance(templates, 40)
                            ? 1 + sim_draw_span_ms(draw, draw->timeout_ms)
                            : sim_draw_between_ms(draw, 25, 400);
    unsigned end_ms = 0;

    at_ms += sim_templates_chance(templates, 25) ? sim_draw_between_ms(draw, 0, 200) : 0;
    if (settle->given && at_ms >= milliseconds(settle->at_ns)) {
        at_ms = sim_templates_below(templates, MAX(milliseconds(settle->at_ns), 1));
    }
    sim_draw_aim_at(draw, sim_templates_below(templates, draw->cluster->shard_count));
    if (kind == 0) {
        repeat_command(self, at_ms);
    } else {
        sim_draw_among(self,
                       kind == 1  ? self->rows[HUNT_OPERATION]
                       : kind < 4 ? self->rows[HUNT_FAULT]
                                  : own_rows,
                       "{{primary}|{any-node}|{any-node}}", at_ms, lasts_ms, NULL);
    }
    end_ms = at_ms + lasts_ms;
    g_array_append_val(self->moments, end_ms);
    self->last_ms = MAX(self->last_ms, end_ms);
}

static void
set_time(SimDraft *map, const char *key, OrrTime time)
{
    g_autofree char *text = sim_phrase_time_text(time);

    sim_draft_set(map, key, text);
}

/* A node lists its lost writes only when it runs and reaches its successor. */
static void
set_end(const Timeline *self)
{
    SimDraw *draw = self->draw;
    OrrTime calm_ns = (4 * (OrrTime)draw->timeout_ms + CALM_MS) * ORR_NS_PER_MS;
    OrrTime end_ns = MAX(draw->cluster->run_ns, self->last_ms * ORR_NS_PER_MS + calm_ns);

    if (checks_ledger(draw) && !draw->cluster->settle.given) {
        set_time(sim_draw_section(draw->draft, "settle", CONFIG_NODE_MAP), "at",
                 end_ns + ORR_NS_PER_MS);
    }
    set_time(draw->draft, "run", end_ns + (checks_ledger(draw) ? calm_ns + RECONNECT_NS : 0));
}

void
sim_draw_mutation(Timeline *self)
{
    SimDraw *draw = self->draw;
    const SimScenario *file = draw->cluster;
    g_autoptr(GPtrArray) own_rows = g_ptr_array_new();
    uint64_t harmless = 0;
    unsigned any_ms = sim_templates_below(&draw->templates, 1 + milliseconds(file->run_ns) / 2);

    choose_rules(draw);
    harmless = harmless_traits(draw);
    aim_moves(draw);
    for (const SimHuntRow *row = nudges; row->weight != 0; row++) {
        g_ptr_array_add(own_rows, (gpointer)(uintptr_t)row);
    }
    keep_harmless_rows(own_rows, harmless);
    keep_harmless_rows(self->rows[HUNT_FAULT], harmless);
    keep_harmless_rows(self->rows[HUNT_OPERATION], harmless);
    g_array_append_val(self->moments, any_ms);
    for (unsigned i = 0; i < file->action_count; i++) {
        if (!file->timeline[i].when.triggered) {
            add_moments(self, &file->timeline[i]);
        }
    }
    for (unsigned i = sim_templates_number(&draw->templates, "{1|2|3|4|6}"); i > 0; i--) {
        draw_change(self, own_rows);
    }
    set_end(self);
}
