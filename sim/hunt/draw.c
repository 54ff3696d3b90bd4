#include "draw.h"

#include <string.h>

#include "phrase.h"
#include "world/rebalancer.h"

#define SET_UP "cluster network clocks disk store workload"
/* Faults are as long as the node timeout, and a file may set that to hours. */
#define MUTATION_TIMEOUT_MAX_MS 15000u
#define BRIEF_MS 700u
#define PROBE_MS 3000u
#define MOVES_MS 15000u
/* A replica lags for up to 3.5 node timeouts, and bulk clients fill the default backlog in 8 s.
 */
#define BULK_TIMEOUT_MAX_MS 2000u
#define REPAIR_SIZE (8u << 20)
#define TOMBSTONES_MAX_MS 600000
/* A move key by key takes a dozen round trips for each slot, and each lost packet 200 ms. */
#define LOSSY_MOVES_MS 60000u

SimDraft *
sim_draw_section(SimDraft *draft, const char *path, ConfigNodeKind kind)
{
    g_auto(GStrv) keys = g_strsplit(path, ".", -1);

    for (char **key = keys; *key != NULL; key++) {
        SimDraft *child = sim_draft_find(draft, *key);

        if (child == NULL) {
            child = sim_draft_new(key[1] == NULL ? kind : CONFIG_NODE_MAP, *key, NULL);
            g_ptr_array_add(draft->children, child);
        }
        draft = child;
    }
    return draft;
}

void
sim_draw_append(SimDraw *self, const char *list, const char *text)
{
    g_auto(GStrv) parts = g_strsplit(text, ": ", 2);
    SimDraft *item = parts[1] == NULL ? sim_draft_new(CONFIG_NODE_TEXT, NULL, text)
                                      : sim_draft_new(CONFIG_NODE_MAP, NULL, NULL);

    if (parts[1] != NULL) {
        sim_draft_set(item, parts[0], parts[1]);
    }
    g_ptr_array_add(sim_draw_section(self->draft, list, CONFIG_NODE_LIST)->children, item);
}

void
sim_draw_each(SimDraw *self, const SimHuntRow *table,
              void (*add)(SimDraw *self, const char *key, const char *value))
{
    for (const SimHuntRow *row = table; row->weight != 0; row++) {
        if (sim_draw_fits(self, row) && sim_templates_chance(&self->templates, row->weight)) {
            g_autofree char *text = sim_templates_expand(&self->templates, row->text);
            g_auto(GStrv) parts = g_strsplit(text, ": ", 2);

            self->traits |= row->adds;
            if (add != NULL) {
                add(self, parts[0], parts[1]);
            }
        }
    }
}

static void
keep_sections(SimDraw *self, const SimDraft *file, const char *names)
{
    g_auto(GStrv) keys = g_strsplit(names, " ", -1);

    for (char **key = keys; *key != NULL; key++) {
        const SimDraft *section = sim_draft_find(file, *key);

        if (section != NULL) {
            sim_draft_remove(self->draft, *key);
            g_ptr_array_add(self->draft->children, sim_draft_copy(section));
        }
    }
}

/* Applies `sets` to the draft, and learns the traits of the result. */
static bool
parse(SimDraw *self, const SimOverrides *sets)
{
    g_autofree char *text = sim_draft_write(self->draft, true);
    int exit_code = 0;

    sim_scenario_free(self->cluster);
    self->cluster =
        sim_scenario_parse("drawn", text, strlen(text), sets, stderr, false, &exit_code);
    if (self->cluster == NULL) {
        return false;
    }
    sim_draft_free(self->draft);
    self->draft = sim_draft_parse(text, strlen(text), sets);
    self->traits |= sim_draw_traits_of(self->cluster);
    self->timeout_ms = (unsigned)(self->cluster->settings.node_timeout_ns / ORR_NS_PER_MS);
    return true;
}

/* A fleet runs from the start until the faults are over, whatever its file says. Only the drawn
 * fleet `brief` runs for a moment. */
static void
set_period(const SimDraw *self, SimDraft *fleet)
{
    g_autoptr(GPtrArray) words = sim_phrase_of(fleet->text);
    g_autofree char *text = NULL;
    bool is_brief = self->brief_ms != 0 && g_strcmp0(fleet->key, "brief") == 0;
    OrrTime time = 0;

    for (guint i = words->len; i-- > 0;) {
        const char *word = sim_phrase_at(words, i);

        if ((strcmp(word, "from") == 0 || strcmp(word, "until") == 0) &&
            sim_phrase_time(sim_phrase_at(words, i + 1), &time)) {
            sim_phrase_cut(words, i, 2);
        }
    }
    text = sim_phrase_text(words);
    g_free(fleet->text);
    fleet->text = is_brief ? g_strdup_printf("%s from %ums until %ums", text,
                                             self->brief_ms - MIN(self->brief_ms, BRIEF_MS),
                                             self->brief_ms)
                           : g_strdup_printf("%s until %ums", text, self->settle_ms + 1000);
}

static void
set_milliseconds(SimDraft *map, const char *key, unsigned ms)
{
    g_autofree char *text = g_strdup_printf("%ums", ms);

    sim_draft_set(map, key, text);
}

/* The file may use any word as a name. */
static char *
unused_fleet_name(const SimDraw *self)
{
    g_autofree char *text = sim_draft_write(self->draft, true);
    GString *name = g_string_new("latecomer");

    while (strstr(text, name->str) != NULL) {
        g_string_append_c(name, 's');
    }
    return g_string_free(name, FALSE);
}

static unsigned
time_for_moves_ms(uint64_t traits)
{
    if ((traits & HUNT_KEY_MOVES) != 0 && (traits & HUNT_LOSSY) != 0) {
        return LOSSY_MOVES_MS;
    }
    return (traits & (HUNT_PLANS | HUNT_KEY_MOVES | HUNT_WARMS)) != 0 ? MOVES_MS : 0;
}

/* The operator makes one plan after the other, and measures the load anew for each. */
static unsigned
time_for_loads_ms(const SimDraw *self)
{
    g_autofree char *text = sim_draft_write(self->draft, true);
    g_auto(GStrv) parts = g_strsplit(text, "rebalance by load", -1);

    return (g_strv_length(parts) - 1) * (unsigned)(SIM_LOAD_NS / ORR_NS_PER_MS);
}

/* Nodes drop the tombstone of a member at different instants, and their views differ in
 * between. A tombstone that lasts longer than any run needs no time. */
static unsigned
time_for_tombstones_ms(const SimDraw *self)
{
    OrrTime forget_ms = self->cluster->settings.forget_ns / ORR_NS_PER_MS;

    return (self->traits & (HUNT_REMOVED | HUNT_NEW_IDS)) != 0 && forget_ms <= TOMBSTONES_MAX_MS
               ? (unsigned)forget_ms
               : 0;
}

/* A member of lww may have to fetch all large values at `lww-compare-rate`. */
static unsigned
time_for_repair_ms(const SimDraw *self)
{
    size_t rate = self->cluster->settings.lww_compare_rate;

    return (self->traits & HUNT_LWW) != 0 && rate != 0
               ? 1000 * (unsigned)MIN(REPAIR_SIZE / rate, 600)
               : 0;
}

/* A Raft voter that has lost its disk gets its vote back from a majority. If that is lost, only
 * an operator can go on. A single node founds a new log by itself, unless a spare has joined.
 */
static bool
may_lose_majority(const SimDraw *self)
{
    g_autofree char *text = sim_draft_write(self->draft, true);
    g_auto(GStrv) parts = g_regex_split_simple("losing (?:disk|id|raft)|restoring", text, 0, 0);
    uint32_t most = self->cluster->settings.max_voters;
    uint32_t lost = g_strv_length(parts) - 1;
    uint32_t members = 0;
    uint32_t voters;

    for (unsigned i = 0; i < self->cluster->node_count; i++) {
        members += !self->cluster->nodes[i].spare;
    }
    /* A forgotten member takes two votes away, since their number stays odd. */
    voters = members - (members > 1 && g_regex_match_simple(" forget (?!old )", text, 0, 0));
    voters = MIN(voters, most != 0 && most <= 7 ? most : 5);
    voters -= voters % 2 == 0;
    /* The nodes of one shard may be all five voters. */
    lost += (self->traits & HUNT_LOST_SHARD) != 0 ? 4 : 0;
    /* A node that leaves is stopped, perhaps before the log has taken its vote away. */
    lost += lost > 0 && strstr(text, " leave ") != NULL;
    lost += lost > 0 && g_regex_match_simple(" leave \\S+ \\S+ except", text, 0, 0);
    /* CLUSTER RESET wipes the log of its node. */
    lost += lost > 0 && (self->traits & HUNT_RESETS) != 0;
    /* Under epoch-vote a blank node may count the one that leaves among two earlier voters. */
    return ((self->traits & HUNT_RAFT) != 0 || strstr(text, "coordination=raft") != NULL ||
            ((self->traits & HUNT_ALL_VOTE) != 0 && lost > members / 2 &&
             strstr(text, " leave ") != NULL && lost > 2)) &&
           (members > 1 || strstr(text, " join ") != NULL) && lost > voters / 2;
}

/* The cluster has this long after `settle` to serve all slots again. */
static unsigned
time_for_calm_ms(const SimDraw *self)
{
    return self->closed_ms - self->settle_ms + 5000 + 4 * self->timeout_ms;
}

static void
finish(SimDraw *self)
{
    SimDraft *fleets = sim_draw_section(self->draft, "workload", CONFIG_NODE_LIST);
    unsigned calm_ms = time_for_calm_ms(self);
    unsigned moved_ms = calm_ms + MAX(time_for_moves_ms(self->traits) + time_for_loads_ms(self),
                                      time_for_tombstones_ms(self));
    unsigned probe_ms = self->settle_ms + moved_ms;
    g_autofree char *name = unused_fleet_name(self);
    g_autofree char *probe = g_strdup_printf(
        "%s: clients 1 rate 10/s keys uniform 20 mix set 1 timeout 2s from %ums until %ums",
        name, probe_ms - 500, probe_ms + 1000);

    for (guint i = 0; i < fleets->children->len; i++) {
        set_period(self, sim_draft_at(sim_draft_at(fleets, i), 0));
    }
    sim_draw_append(self, "workload", probe);
    sim_templates_set(&self->templates, "probe", name);
    set_milliseconds(self->draft, "run", probe_ms + PROBE_MS + time_for_repair_ms(self));
    set_milliseconds(sim_draw_section(self->draft, "settle", CONFIG_NODE_MAP), "at",
                     self->settle_ms);
    sim_templates_add(&self->templates, "before-start", "%ums",
                      self->settle_ms - MIN(self->settle_ms, 2000));
    sim_templates_add(&self->templates, "before-operators", "%ums",
                      self->settle_ms + self->alone_ms - MIN(self->alone_ms, 1400));
    sim_templates_add(&self->templates, "calm", "%ums", calm_ms);
    sim_templates_add(&self->templates, "moved", "%ums", moved_ms);
    if ((self->traits & HUNT_BULK) != 0 && self->timeout_ms > BULK_TIMEOUT_MAX_MS) {
        self->traits |= HUNT_SHORT_BACKLOG;
    }
    if (may_lose_majority(self)) {
        self->traits |= HUNT_NEEDS_REPAIR;
    }
    sim_draw_each(self, sim_hunt_consequences, NULL);
    sim_draw_each(self, sim_hunt_expectations, sim_draw_append);
}

/* A fixed coordination still lets commands change the other settings. */
static bool
fixes_settings(const SimOverrides *sets)
{
    for (unsigned i = 0; sets != NULL && i < sets->set_count; i++) {
        if (!g_str_has_prefix(sets->sets[i], "coordination=")) {
            return true;
        }
    }
    return false;
}

static bool
forces_raft(const SimOverrides *sets)
{
    for (unsigned i = 0; sets != NULL && i < sets->set_count; i++) {
        if (strcmp(sets->sets[i], "coordination=raft") == 0) {
            return true;
        }
    }
    return false;
}

static void
drop_rules_of_variants(SimDraft *rules)
{
    for (guint i = rules == NULL ? 0 : rules->children->len; i-- > 0;) {
        const SimDraft *rule = sim_draft_at(rules, i);

        if (rule->kind == CONFIG_NODE_MAP && rule->children->len > 0 &&
            g_str_has_prefix(sim_draft_at(rule, 0)->key, "variant")) {
            g_ptr_array_remove_index(rules->children, i);
        }
    }
}

static bool
mutate(SimDraw *self, const SimDraft *file)
{
    g_autofree char *text = NULL;

    keep_sections(self, file, "source run " SET_UP " timeline chaos settle always finally");
    drop_rules_of_variants(sim_draft_find(self->draft, "always"));
    drop_rules_of_variants(sim_draft_find(self->draft, "finally"));
    text = sim_draft_write(self->draft, true);
    if (strstr(text, "spare") == NULL && sim_templates_chance(&self->templates, 25)) {
        sim_draft_set(sim_draw_section(self->draft, "cluster", CONFIG_NODE_MAP), "spares",
                      "spare1 spare2");
    }
    if (!parse(self, NULL)) {
        return false;
    }
    self->timeout_ms = MIN(self->timeout_ms, MUTATION_TIMEOUT_MAX_MS);
    sim_draw_targets(self);
    sim_draw_timeline(self);
    return true;
}

static bool
draw(SimDraw *self, const SimDraft *file, const SimOverrides *sets)
{
    if (self->size == SIM_HUNT_MUTATE) {
        return mutate(self, file);
    }
    if (sets != NULL && sets->app != NULL) {
        return sim_draw_for_app(self, file, sets);
    }
    if (file != NULL) {
        keep_sections(self, file, SET_UP);
    } else {
        self->traits |= forces_raft(sets) ? HUNT_RAFT : 0;
        sim_draw_cluster(self);
    }
    if (file == NULL && fixes_settings(sets)) { /* The user's settings stay. */
        sim_draft_remove(sim_draft_get(self->draft, "cluster.settings"), "active-replica");
    } else if (file == NULL) {
        self->traits |=
            HUNT_TUNABLE | (sets != NULL && sets->set_count > 0 ? HUNT_KEEPS_KIND : 0);
    }
    if (!parse(self, sets)) {
        return false;
    }
    sim_draw_targets(self);
    if (file == NULL) {
        sim_draw_thin_shard(self);
        sim_draw_odd_nodes(self);
        sim_draw_seeds(self);
        sim_draw_bootstrap(self);
    }
    if (self->size == SIM_HUNT_FOUNDING) {
        sim_draw_unformed_cluster(self);
    }
    if (self->size != SIM_HUNT_OWNERS) {
        sim_draw_fleets(self);
    }
    if (!parse(self, NULL)) {
        return false;
    }
    if ((self->traits & HUNT_FEW_VOTERS) != 0) {
        self->traits &= ~HUNT_MANY_VOTERS;
    }
    sim_draw_timeline(self);
    if (self->size != SIM_HUNT_OWNERS) {
        sim_draw_fast_plan(self, self->settle_ms + time_for_calm_ms(self));
        finish(self);
    }
    return true;
}

SimDraft *
sim_hunt_draw(uint64_t number, SimHuntSize size, const SimDraft *file, const SimOverrides *sets)
{
    SimDraw self = {.draft = sim_draft_new(CONFIG_NODE_MAP, NULL, NULL),
                    .size = size,
                    .traits = (size != SIM_HUNT_FULL ? HUNT_SMALL : 0) |
                              (size == SIM_HUNT_MISTAKES ? HUNT_MISTAKES : 0) |
                              (size == SIM_HUNT_ROUTINE ? HUNT_ROUTINE : 0) |
                              (size == SIM_HUNT_UNATTENDED ? HUNT_UNATTENDED : 0)};
    g_autofree char *seed = g_strdup_printf("%" G_GUINT64_FORMAT, number);
    g_autofree char *name = g_strconcat("hunt ", seed, NULL);

    sim_templates_init(&self.templates, number);
    for (const SimHuntWord *list = sim_hunt_lists; list->name != NULL; list++) {
        sim_templates_add(&self.templates, list->name, "%s", list->text);
    }
    sim_draft_set(self.draft, "scenario", name);
    sim_draft_set(self.draft, "version", "1");
    sim_draft_set(self.draft, "seed", seed);
    sim_draft_set(self.draft, "run", "1d");
    if (!draw(&self, file, sets)) {
        sim_draft_free(self.draft);
        self.draft = NULL;
    }
    sim_scenario_free(self.cluster);
    sim_templates_clear(&self.templates);
    return self.draft;
}
