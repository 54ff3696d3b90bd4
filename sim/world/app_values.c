/* The values that the nodes of a user's program show, and their changes. */
#include "app_state.h"

#include <inttypes.h>

#include "listener.h"

#define BURST_MAX 5u                    /* changes of one value in a row that the story tells */
#define BURST_GAP_NS (2 * ORR_NS_PER_S) /* A value that rests so long begins a new row. */

typedef struct Value {
    const char *name; /* of SimApp.names */
    OrrObserved observed;
    bool is_shown;
    uint64_t seen_at; /* SimApp.observed when the node showed it last */
    guint period;     /* index + 1 while the node has the value; otherwise 0 */
    OrrTime changed_ns;
    unsigned burst;
} Value;

void
sim_app_format(const OrrObserved *value, char *text, size_t size)
{
    if (value->is_text) {
        g_snprintf(text, (gulong)size, "\"%s\"", value->text);
    } else {
        g_snprintf(text, (gulong)size, "%" PRId64, value->number);
    }
}

/* The story tells when a node gets or loses a value, and the first of many quick changes. */
static void
tell(const SimHost *host, Value *value, bool had, bool has)
{
    SimWorld *world = host->world;
    char shown[ORR_OBSERVED_TEXT_MAX + 3];
    char text[200];

    value->burst = world->now_ns - value->changed_ns < BURST_GAP_NS ? value->burst + 1 : 0;
    value->changed_ns = world->now_ns;
    sim_app_format(&value->observed, shown, sizeof shown);
    if (world->options.trace != NULL) {
        fprintf(world->options.trace, "%" PRId64 ".%09" PRId64 " %s   shows %s %s\n",
                world->now_ns / ORR_NS_PER_S, world->now_ns % ORR_NS_PER_S, host->spec->name,
                value->name, value->is_shown ? shown : "no more");
    }
    if (!sim_host_runs(host) || (!had && !has) || (had && has && value->burst > BURST_MAX)) {
        return;
    }
    if (!has) {
        g_snprintf(text, sizeof text, "no longer had %s", value->name);
    } else if (had && value->burst == BURST_MAX) {
        g_snprintf(text, sizeof text, "changed %s often; --trace lists each value",
                   value->name);
    } else {
        g_snprintf(text, sizeof text, "showed %s = %s", value->name, shown);
    }
    sim_story_note(world->story, world->now_ns, host->index, text);
}

static void
note_change(SimApp *self, const SimHost *host, Value *value, GPtrArray *changed)
{
    bool had = value->period != 0;
    bool has = value->is_shown && value->observed.number != 0;
    SimAppPeriod period = {value->name, host->index, self->world->now_ns, ORR_NEVER};

    if (has && !had) {
        g_array_append_val(self->periods, period);
        value->period = self->periods->len;
    } else if (had && !has) {
        g_array_index(self->periods, SimAppPeriod, value->period - 1).to_ns = period.from_ns;
        value->period = 0;
    }
    tell(host, value, had, has);
    g_ptr_array_add(changed, (gpointer)(uintptr_t)value->name);
}

/* Returns NULL if the run has too many names. */
static Value *
find_or_add_value(SimApp *self, SimAppNode *node, const char *name)
{
    Value *value = g_hash_table_lookup(node->values, name);
    char *kept = NULL;

    if (value != NULL) {
        return value;
    }
    kept = g_hash_table_lookup(self->name_set, name);
    if (kept == NULL && self->names->len == SIM_APP_NAMES_MAX) {
        sim_app_break(self, "the run has more than 65536 different names");
        return NULL;
    }
    if (kept == NULL) {
        kept = g_strdup(name);
        g_ptr_array_add(self->names, kept);
        g_hash_table_add(self->name_set, kept);
    }
    value = g_new0(Value, 1);
    value->name = kept;
    g_hash_table_insert(node->values, kept, value);
    return value;
}

static bool
same_value(const OrrObserved *a, const OrrObserved *b)
{
    return a->number == b->number && a->is_text == b->is_text && strcmp(a->name, b->name) == 0;
}

static bool
is_as_before(const SimAppNode *node, const OrrObservations *now, size_t count)
{
    bool same = node->shown->len == count;

    for (size_t i = 0; same && i < count; i++) {
        same = same_value(orr_observations_at(now, i),
                          &g_array_index(node->shown, OrrObserved, i));
    }
    return same;
}

static void
take(SimApp *self, const SimHost *host, const OrrObserved *observed, GPtrArray *changed)
{
    Value *value = find_or_add_value(self, &self->nodes[host->index], observed->name);

    if (value == NULL) {
        return;
    }
    if (value->seen_at == self->observed) {
        g_autofree char *why = g_strdup_printf("it shows `%s` twice", observed->name);

        sim_app_break(self, why);
        return;
    }
    value->seen_at = self->observed;
    if (!value->is_shown || !same_value(&value->observed, observed)) {
        value->is_shown = true;
        value->observed = *observed;
        note_change(self, host, value, changed);
    }
}

/* Makes `now` the node's values, and lists the names that have changed. */
static void
replace(SimApp *self, const SimHost *host, const OrrObservations *now, size_t count,
        GPtrArray *changed)
{
    SimAppNode *node = &self->nodes[host->index];

    self->observed++;
    for (size_t i = 0; i < count; i++) {
        take(self, host, orr_observations_at(now, i), changed);
    }
    for (guint i = 0; i < node->shown->len; i++) {
        Value *value =
            g_hash_table_lookup(node->values, g_array_index(node->shown, OrrObserved, i).name);

        if (value != NULL && value->is_shown && value->seen_at != self->observed) {
            value->is_shown = false;
            note_change(self, host, value, changed);
        }
    }
    g_array_set_size(node->shown, 0);
    for (size_t i = 0; i < count; i++) {
        g_array_append_vals(node->shown, orr_observations_at(now, i), 1);
    }
}

void
sim_app_observe(SimHost *host)
{
    SimWorld *world = host->world;
    SimApp *self = world->app;
    const OrrObservations *now = sim_host_runs(host) ? sim_app_take_values(host) : NULL;
    size_t count = now != NULL ? orr_observations_count(now) : 0;
    g_autoptr(GPtrArray) changed = NULL;

    if (self->has_failed || self->is_closed ||
        is_as_before(&self->nodes[host->index], now, count)) {
        return;
    }
    changed = g_ptr_array_new();
    replace(self, host, now, count, changed);
    for (guint i = 0; i < changed->len; i++) {
        world->listener->on_app_value(host, changed->pdata[i]);
    }
    if (!self->observes_all) {
        world->listener->on_change(world, host);
    }
}

void
sim_app_observe_all(SimWorld *world)
{
    SimApp *self = world->app;
    uint64_t before = self->observed;

    if (self->observes_all) {
        return;
    }
    self->observes_all = true;
    for (uint32_t i = 0; i < world->host_count; i++) {
        sim_app_observe(&world->hosts[i]);
    }
    self->observes_all = false;
    if (self->observed != before) {
        world->listener->on_change(world, &world->hosts[0]);
    }
}

const OrrObserved *
sim_app_value(const SimHost *host, const char *name)
{
    const Value *value = g_hash_table_lookup(host->world->app->nodes[host->index].values, name);

    return value != NULL && value->is_shown ? &value->observed : NULL;
}

bool
sim_app_has(const SimHost *host, const char *pattern)
{
    const GArray *shown = host->world->app->nodes[host->index].shown;

    for (guint i = 0; i < shown->len; i++) {
        const OrrObserved *value = &g_array_index(shown, OrrObserved, i);

        if (value->number != 0 && g_pattern_match_simple(pattern, value->name)) {
            return true;
        }
    }
    return false;
}

GPtrArray *
sim_app_names(const SimWorld *world, const char *pattern)
{
    const GPtrArray *all = world->app->names;
    g_autoptr(GPatternSpec) spec = g_pattern_spec_new(pattern);
    GPtrArray *names = g_ptr_array_new();

    for (guint i = 0; i < all->len; i++) {
        if (g_pattern_spec_match_string(spec, all->pdata[i])) {
            g_ptr_array_add(names, all->pdata[i]);
        }
    }
    return names;
}

const GArray *
sim_app_periods(const SimWorld *world)
{
    return world->app->periods;
}

void
sim_app_values_init(SimApp *self)
{
    self->names = g_ptr_array_new_with_free_func(g_free);
    self->name_set = g_hash_table_new(g_str_hash, g_str_equal);
    self->periods = g_array_new(FALSE, FALSE, sizeof(SimAppPeriod));
    for (uint32_t i = 0; i < self->world->host_count; i++) {
        self->nodes[i].shown = g_array_new(FALSE, FALSE, sizeof(OrrObserved));
        self->nodes[i].values = g_hash_table_new_full(g_str_hash, g_str_equal, NULL, g_free);
    }
}

void
sim_app_values_clear(SimApp *self)
{
    for (uint32_t i = 0; i < self->world->host_count; i++) {
        g_array_unref(self->nodes[i].shown);
        g_hash_table_unref(self->nodes[i].values);
    }
    g_array_unref(self->periods);
    g_hash_table_unref(self->name_set);
    g_ptr_array_unref(self->names);
}
