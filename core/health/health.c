/* health.c - the members, and the figures that follow from their samples. */
#include "health_private.h"

/* Larger numbers are cut, so that no sum or product of the rules overflows. */
#define FIGURE_MAX (INT64_C(1) << 46)
#define COUNT_MAX (INT64_C(1) << 32) /* of events in one round */

const char *
orr_figure_name(OrrFigure figure)
{
    static const char *const names[ORR_FIGURES] = {
        "up",           "slots",       "ops",     "p50_us",    "p99_us", "round_trip_us",
        "memory_bytes", "connections", "hit_ppm", "lag_bytes", "keys",   "moved"};

    return (unsigned)figure < ORR_FIGURES ? names[figure] : "unknown";
}

static guint
hash_id(gconstpointer id)
{
    guint hash = 0;

    for (size_t i = 0; i < ORR_ID_SIZE; i++) {
        hash = hash * 31 + ((const OrrId *)id)->bytes[i];
    }
    return hash;
}

static gboolean
equal_ids(gconstpointer a, gconstpointer b)
{
    return orr_id_equal(a, b);
}

static void
forget_figures(HealthNode *node)
{
    for (size_t i = 0; i < ORR_FIGURES; i++) {
        node->view.figure[i] = ORR_HEALTH_UNKNOWN;
    }
}

OrrHealth *
orr_health_new(const OrrHealthSettings *settings)
{
    OrrHealth *self = g_new0(OrrHealth, 1);

    self->settings = *settings;
    self->nodes = g_ptr_array_new();
    self->by_id = g_hash_table_new_full(hash_id, equal_ids, NULL, g_free);
    self->scratch = g_array_new(FALSE, FALSE, sizeof(int64_t));
    self->anomalies = g_array_new(FALSE, FALSE, sizeof(OrrAnomaly));
    self->restored = g_array_new(FALSE, FALSE, sizeof(OrrAnomaly));
    self->alerts = g_array_new(FALSE, FALSE, sizeof(HealthAlert));
    self->notices = g_array_new(FALSE, FALSE, sizeof(OrrNotice));
    self->silences = g_ptr_array_new_with_free_func(g_free);
    forget_figures(&self->whole);
    return self;
}

void
orr_health_free(OrrHealth *health)
{
    if (health != NULL) {
        g_ptr_array_unref(health->nodes);
        g_hash_table_unref(health->by_id);
        g_array_unref(health->scratch);
        g_array_unref(health->anomalies);
        g_array_unref(health->restored);
        g_array_unref(health->alerts);
        g_array_unref(health->notices);
        g_ptr_array_unref(health->silences);
        g_free(health);
    }
}

static void
link_shards(OrrHealth *self)
{
    self->has_replicas = false;
    for (guint i = self->nodes->len; i-- > 0;) {
        HealthNode *node = self->nodes->pdata[i];
        HealthNode *primary = g_hash_table_lookup(self->by_id, &node->view.member.primary);

        if (primary != NULL && primary != node &&
            orr_id_is_none(&primary->view.member.primary)) {
            node->head = primary;
            node->sibling = primary->sibling;
            primary->sibling = node;
            self->has_replicas = true;
        }
    }
}

OrrStatus
orr_health_set_members(OrrHealth *health, const OrrHealthMember *members, size_t count)
{
    GHashTable *old = health->by_id;

    if (count > ORR_HEALTH_MEMBERS_MAX) {
        return ORR_FULL;
    }
    health->by_id = g_hash_table_new_full(hash_id, equal_ids, NULL, g_free);
    g_ptr_array_set_size(health->nodes, 0);
    for (size_t i = 0; i < count; i++) {
        HealthNode *node = g_hash_table_lookup(old, &members[i].id);

        if (g_hash_table_contains(health->by_id, &members[i].id)) {
            continue;
        }
        if (node == NULL) {
            node = g_new0(HealthNode, 1);
            forget_figures(node);
        }
        (void)g_hash_table_steal(old, &members[i].id);
        node->view.member = members[i];
        node->view.member.name[ORR_HEALTH_NAME_SIZE - 1] = '\0';
        node->head = node;
        node->sibling = NULL;
        g_hash_table_insert(health->by_id, &node->view.member.id, node);
        g_ptr_array_add(health->nodes, node);
    }
    g_hash_table_unref(old);
    link_shards(health);
    return ORR_OK;
}

OrrStatus
orr_health_add_sample(OrrHealth *health, OrrTime now_ns, const OrrId *id,
                      const OrrHealthSample *sample)
{
    HealthNode *node = g_hash_table_lookup(health->by_id, id);

    if (node == NULL) {
        return ORR_NOT_FOUND;
    }
    node->before = node->view.sample;
    node->before_ns = node->sample_ns;
    node->restarted |= node->sampled && sample->run != node->before.run;
    node->promoted |= node->sampled && node->before.replica && !sample->replica;
    node->comparable = node->sampled && sample->run == node->before.run &&
                       sample->commands >= node->before.commands && now_ns > node->before_ns;
    node->view.sample = *sample;
    node->view.sample.zone[ORR_HEALTH_NAME_SIZE - 1] = '\0';
    node->sample_ns = now_ns;
    node->sampled = true;
    node->fresh = true;
    node->missed = false;
    return ORR_OK;
}

OrrStatus
orr_health_add_miss(OrrHealth *health, const OrrId *id, const char *why)
{
    HealthNode *node = g_hash_table_lookup(health->by_id, id);

    if (node == NULL) {
        return ORR_NOT_FOUND;
    }
    node->missed = true;
    (void)g_strlcpy(node->why, why, sizeof node->why);
    return ORR_OK;
}

void
orr_health_set_audit(OrrHealth *health, uint64_t different_keys)
{
    health->different_keys = different_keys;
}

OrrStatus
orr_health_restore_baseline(OrrHealth *health, const OrrId *id,
                            const OrrHealthBaseline *baseline)
{
    HealthNode *node = g_hash_table_lookup(health->by_id, id);

    if (node == NULL) {
        return ORR_NOT_FOUND;
    }
    for (size_t i = 0; i < ORR_FIGURES; i++) {
        node->view.baseline.milli[i] = CLAMP(baseline->milli[i], 0, FIGURE_MAX * 1000);
        node->view.baseline.rounds[i] = baseline->rounds[i];
    }
    return ORR_OK;
}

static int64_t
cut(uint64_t number)
{
    return (int64_t)MIN(number, (uint64_t)FIGURE_MAX);
}

static int64_t
growth(uint64_t now, uint64_t before)
{
    return now > before ? MIN(cut(now - before), COUNT_MAX) : 0;
}

static void
set_percentiles(const int64_t *counts, int64_t *figure)
{
    int64_t total = 0;
    int64_t seen = 0;

    for (size_t i = 0; i < ORR_HEALTH_BUCKETS; i++) {
        total += counts[i];
    }
    for (size_t i = 0; i < ORR_HEALTH_BUCKETS && seen * 100 < total * 99; i++) {
        if (seen * 2 < total) {
            figure[ORR_FIGURE_P50_US] = INT64_C(1) << i;
        }
        figure[ORR_FIGURE_P99_US] = INT64_C(1) << i;
        seen += counts[i];
    }
}

static int64_t
hit_ppm(int64_t hits, int64_t misses)
{
    return hits + misses > 0 ? hits / (1 + (hits + misses) / COUNT_MAX) * HEALTH_PPM /
                                   ((hits + misses) / (1 + (hits + misses) / COUNT_MAX))
                             : ORR_HEALTH_UNKNOWN;
}

/* Adds the durations of the node's commands to `all`. */
static void
measure_rates(HealthNode *node, int64_t *all)
{
    const OrrHealthSample *now = &node->view.sample;
    const OrrHealthSample *before = &node->before;
    int64_t *figure = node->view.figure;
    int64_t took_us = MAX((node->sample_ns - node->before_ns) / ORR_NS_PER_US, 1000);
    int64_t counts[ORR_HEALTH_BUCKETS];

    figure[ORR_FIGURE_OPS] = growth(now->commands, before->commands) * 1000000 / took_us;
    figure[ORR_FIGURE_MOVED] = growth(now->moved, before->moved) * 1000000 / took_us;
    for (size_t i = 0; i < ORR_HEALTH_BUCKETS; i++) {
        counts[i] = growth(now->durations[i], before->durations[i]);
        all[i] += counts[i];
    }
    set_percentiles(counts, figure);
    if (node->fresh) {
        node->hits = node->hits * 7 / 8 + growth(now->hits, before->hits);
        node->misses = node->misses * 7 / 8 + growth(now->misses, before->misses);
    }
    figure[ORR_FIGURE_HIT_PPM] = hit_ppm(node->hits, node->misses);
}

static void
measure(HealthNode *node, int64_t *all)
{
    const OrrHealthSample *sample = &node->view.sample;
    const OrrHealthSample *leading = &node->head->view.sample;
    int64_t *figure = node->view.figure;

    forget_figures(node);
    figure[ORR_FIGURE_UP] = node->missed ? 0 : node->sampled ? 1 : ORR_HEALTH_UNKNOWN;
    figure[ORR_FIGURE_SLOTS] =
        node->missed || sample->cluster_down ? 0 : node->view.member.slots;
    if (!health_is_up(node)) {
        return;
    }
    figure[ORR_FIGURE_ROUND_TRIP_US] =
        CLAMP(sample->round_trip_us, ORR_HEALTH_UNKNOWN, FIGURE_MAX);
    figure[ORR_FIGURE_MEMORY_BYTES] = cut(sample->memory_bytes);
    figure[ORR_FIGURE_CONNECTIONS] = cut(sample->connections);
    figure[ORR_FIGURE_KEYS] = cut(sample->keys);
    if (node->head != node && health_is_up(node->head) && !sample->multi_write) {
        figure[ORR_FIGURE_LAG_BYTES] =
            cut(leading->offset - MIN(sample->offset, leading->offset));
    }
    if (node->comparable) {
        measure_rates(node, all);
    }
}

static bool
have_same_host(const HealthNode *one, const HealthNode *other)
{
    const char *name = one->view.member.name;
    const char *colon = strrchr(name, ':');

    return colon != NULL &&
           strncmp(name, other->view.member.name, (size_t)(colon - name) + 1) == 0;
}

static void
survey_shard(HealthNode *head)
{
    for (HealthNode *node = head; node != NULL; node = node->sibling) {
        const char *zone = node->view.sample.zone;

        node->view.replicas = 0;
        node->view.shares_host = false;
        node->view.shares_zone = false;
        head->view.replicas += node != head && !node->missed && !node->view.sample.link_down;
        for (const HealthNode *other = head; other != node; other = other->sibling) {
            node->view.shares_host |= have_same_host(node, other);
            node->view.shares_zone |=
                zone[0] != '\0' && strcmp(zone, other->view.sample.zone) == 0;
        }
    }
}

static void
add_to_whole(HealthNode *whole, const HealthNode *node)
{
    for (size_t i = 0; i < ORR_FIGURES; i++) {
        int64_t value = node->view.figure[i];
        int64_t *total = &whole->view.figure[i];

        if (value < 0 || i == ORR_FIGURE_P50_US || i == ORR_FIGURE_P99_US ||
            i == ORR_FIGURE_HIT_PPM ||
            (node->head != node && (i == ORR_FIGURE_OPS || i == ORR_FIGURE_KEYS))) {
            continue;
        }
        *total = i == ORR_FIGURE_ROUND_TRIP_US || i == ORR_FIGURE_LAG_BYTES
                     ? MAX(*total, value)
                     : MAX(*total, 0) + value;
    }
    if (node->view.figure[ORR_FIGURE_HIT_PPM] >= 0) {
        whole->hits += node->hits;
        whole->misses += node->misses;
    }
}

void
orr_health_judge(OrrHealth *health, int64_t wall_ms)
{
    HealthNode *whole = &health->whole;
    int64_t all[ORR_HEALTH_BUCKETS] = {0};

    health->round++;
    forget_figures(whole);
    whole->hits = 0;
    whole->misses = 0;
    for (guint i = 0; i < health->nodes->len; i++) {
        HealthNode *node = health->nodes->pdata[i];

        measure(node, all);
        add_to_whole(whole, node);
        if (node->head == node) {
            survey_shard(node);
        }
    }
    set_percentiles(all, whole->view.figure);
    whole->view.figure[ORR_FIGURE_HIT_PPM] = hit_ppm(whole->hits, whole->misses);
    orr_health_apply_rules(health);
    orr_health_update_alerts(health, wall_ms);
}

const OrrHealthNode *
orr_health_node(const OrrHealth *health, size_t index)
{
    return index < health->nodes->len ? &((HealthNode *)health->nodes->pdata[index])->view
                                      : NULL;
}

int64_t
orr_health_figure(const OrrHealth *health, OrrFigure figure)
{
    g_return_val_if_fail((unsigned)figure < ORR_FIGURES, ORR_HEALTH_UNKNOWN);
    return health->whole.view.figure[figure];
}
