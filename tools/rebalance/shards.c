#include "shards.h"
#include "protocol/node_line.h"

#include <string.h>

#define LANE 0u
#define URGENT_US 50000
#define NODE_TIMEOUT_MS 15000u /* the servers' default, for those that refuse CONFIG GET */

int
sim_shards_find(const SimShards *self, const char *id)
{
    const SimLiveShard *shard = g_hash_table_lookup(self->members, id);

    return shard != NULL ? (int)(shard - self->all) : -1;
}

static void
count_change(SimLiveShard *shard)
{
    shard->changes++;
    shard->changed_us = shard->heard_us;
    shard->evicted_total = shard->ledger = UINT64_MAX;
}

void
sim_shards_compare_run(SimShards *self, uint32_t index, const SimAnswer *info)
{
    SimLiveShard *shard = &self->all[index];
    char *run_id = sim_answer_info(info, "run_id");
    const char *known = g_hash_table_lookup(self->run_ids, shard->id);
    uint64_t ledger = sim_answer_info_number(info, "orrery_writes_dropped") +
                      sim_answer_info_number(info, "orrery_ledger_incomplete_from");

    if (known != NULL && g_strcmp0(run_id, known) != 0) {
        g_ptr_array_add(self->notes,
                        g_strdup_printf("%s has restarted", sim_shards_name(self, index)));
        count_change(shard);
    } else if (ledger > shard->ledger) { /* as a cache does whose slots were taken */
        g_ptr_array_add(self->notes,
                        g_strdup_printf("%s has dropped writes", sim_shards_name(self, index)));
        count_change(shard);
    }
    shard->ledger = ledger;
    g_hash_table_insert(self->run_ids, g_strdup(shard->id), run_id);
}

static void
on_info(void *context, uint32_t node, const SimAnswer *answer, const char *failure)
{
    SimShards *self = context;
    SimLiveShard *shard = self->all;

    (void)failure;
    while (shard < self->all + self->count && shard->node != node) {
        shard++;
    }
    if (shard == self->all + self->count) {
        return; /* The node has been replaced. */
    }
    shard->info_due = false;
    if (answer == NULL || sim_answer_is_error(answer)) {
        return;
    }

    uint64_t evicted = sim_answer_info_number(answer, "evicted_keys");

    sim_shards_compare_run(self, (uint32_t)(shard - self->all), answer);
    if (evicted > shard->evicted_total) {
        shard->evicted_keys += evicted - shard->evicted_total;
    }
    shard->has_password = sim_hub_password_accepted(self->hub, node);
    shard->overfull = sim_answer_memory(answer).overfull;
    shard->evicted_total = evicted;
    shard->heard_us = g_get_monotonic_time();
    shard->is_valkey = strstr(sim_answer_string(answer), "valkey_version:") != NULL;
    self->is_redis |= strstr(sim_answer_string(answer), "orrery_version:") == NULL;
}

static void
ask_info(SimShards *self, SimLiveShard *shard)
{
    if (!shard->absent && !shard->info_due) {
        shard->info_due = true;
        sim_lock_renew(self->lock, shard->node);
        sim_hub_say(self->hub, shard->node, LANE, (SimHubAsker){on_info, self, shard->node},
                    "INFO", NULL);
    }
}

static void
promote(SimShards *self, SimLiveShard *shard, const SimPlanNode *successor)
{
    uint32_t node = sim_hub_add(self->hub, successor->ip, successor->port);

    g_ptr_array_add(self->notes,
                    g_strdup_printf("%s has taken over from %s", sim_hub_name(self->hub, node),
                                    sim_hub_name(self->hub, shard->node)));
    if (self->is_redis) {
        g_ptr_array_add(
            self->notes,
            g_strdup_printf(
                "if %s is down, do not restart it with its nodes.conf: a node that has lately "
                "received slots can depose its successor, and the shard loses its data. Add "
                "it again as a new replica, with an empty directory",
                sim_hub_name(self->hub, shard->node)));
    }
    if (self->is_redis && shard->is_valkey) {
        g_strlcpy(shard->former, shard->id, sizeof shard->former);
        shard->replaced_us = g_get_monotonic_time();
    }
    g_strlcpy(shard->id, successor->id, sizeof shard->id);
    shard->node = node;
    shard->info_due = false;
    count_change(shard);
    ask_info(self, shard);
}

/* A replica belongs to the shard of its primary, also if it has come from another one. */
static void
read_replica(SimShards *self, const SimNodeLine *line)
{
    SimLiveShard *own = g_hash_table_lookup(self->members, line->id);
    SimLiveShard *followed = g_hash_table_lookup(self->members, line->primary);

    if (followed != NULL) {
        g_hash_table_insert(self->members, g_strdup(line->id), followed);
    } else if (own != NULL && strcmp(own->id, line->id) == 0) {
        g_hash_table_insert(self->members, g_strdup(line->primary), own);
    }
}

static const SimPlanNode *
living_primary(const SimPlanNodes *view, const char *id)
{
    int index = sim_plan_nodes_find(view, id, NULL);
    const SimPlanNode *node = index >= 0 ? sim_plan_node(view, (uint32_t)index) : NULL;

    return node != NULL && !node->failed ? node : NULL;
}

/* A view may be out of date, so a successor needs a greater epoch and slots: a new replica was
 * a primary without slots before, with an epoch of its own. An equal epoch suffices if the view
 * has given the predecessor up: it may have raised its epoch just before it failed. */
static void
read_primary(SimShards *self, const SimNodeLine *line, const SimPlanNodes *view)
{
    SimLiveShard *shard = g_hash_table_lookup(self->members, line->id);
    const SimPlanNode *node = living_primary(view, line->id);
    uint64_t epoch = line->epoch;

    if (shard == NULL || node == NULL || epoch < shard->epoch) {
        return;
    }
    if (strcmp(shard->id, node->id) == 0) {
        shard->epoch = epoch;
    } else if (node->ip != NULL && ((epoch > shard->epoch && line->ranges->len != 0) ||
                                    living_primary(view, shard->id) == NULL)) {
        shard->epoch = epoch;
        promote(self, shard, node);
    }
}

static void
on_map(void *context, uint32_t index, const SimAnswer *answer, const char *failure)
{
    SimShards *self = context;
    const char *text = answer != NULL ? sim_answer_string(answer) : "";
    g_autoptr(SimPlanNodes) view = sim_plan_nodes_parse_broken(text);
    g_autoptr(GPtrArray) lines = sim_node_lines_new(text);

    (void)failure;
    self->all[index].map_due = false;
    for (guint i = 0; view != NULL && i < lines->len; i++) {
        const SimNodeLine *line = lines->pdata[i];

        if (sim_node_line_has(line, "master")) {
            read_primary(self, line, view);
        } else if (line->primary[0] != '\0') {
            read_replica(self, line);
        }
    }
    for (uint32_t i = 0; view != NULL && i < self->count; i++) {
        char *former = self->all[i].former;

        if (former[0] != '\0' && sim_plan_nodes_find(view, former, NULL) < 0) {
            former[0] = '\0';
        }
    }
}

static void
ask_map(SimShards *self, uint32_t index)
{
    SimLiveShard *shard = &self->all[index];

    if (!shard->absent && !shard->map_due) {
        shard->map_due = true;
        sim_hub_say(self->hub, shard->node, LANE, (SimHubAsker){on_map, self, index}, "CLUSTER",
                    "NODES", NULL);
    }
}

void
sim_shards_step(SimShards *self, bool urgent)
{
    gint64 now_us = g_get_monotonic_time();

    if (now_us - self->info_us >= G_USEC_PER_SEC) {
        self->info_us = now_us;
        for (uint32_t i = 0; i < self->count; i++) {
            ask_info(self, &self->all[i]);
        }
    }
    if (now_us - self->map_us >= (urgent ? URGENT_US : G_USEC_PER_SEC)) {
        self->map_us = now_us;
        self->turn = self->turn + 1 < self->count ? self->turn + 1 : 0;
        ask_map(self, self->turn);
    }
}

void
sim_shards_wait(SimShards *self, gint64 wait_us)
{
    gint64 until_us = g_get_monotonic_time() + wait_us;

    do {
        sim_shards_step(self, false);
        sim_hub_wait(self->hub, wait_us * ORR_NS_PER_US);
        wait_us = until_us - g_get_monotonic_time();
    } while (wait_us > 0);
}

void
sim_shards_refresh(SimShards *self)
{
    sim_hub_finish(self->hub);

    gint64 begun_us = g_get_monotonic_time();

    for (uint32_t i = 0; i < self->count; i++) {
        ask_info(self, &self->all[i]);
        ask_map(self, i);
    }
    sim_hub_finish(self->hub);
    /* A question fails at once on a connection that the node has closed; a new one may work. */
    for (uint32_t i = 0; i < self->count; i++) {
        if (self->all[i].heard_us < begun_us &&
            g_get_monotonic_time() - begun_us < G_USEC_PER_SEC) {
            ask_info(self, &self->all[i]);
        }
    }
    sim_hub_finish(self->hub);
}

static void
on_timeout(void *context, uint32_t tag, const SimAnswer *answer, const char *failure)
{
    SimShards *self = context;
    uint64_t ms = g_ascii_strtoull(sim_answer_string(sim_answer_at(answer, 1)), NULL, 10);

    (void)tag;
    (void)failure;
    self->node_timeout_ms =
        (uint32_t)MIN(self->node_timeout_ms, ms != 0 ? ms : NODE_TIMEOUT_MS);
}

SimShards *
sim_shards_new(SimSurvey *survey)
{
    SimShards *self = g_new0(SimShards, 1);

    sim_hub_hang_up(survey->hub, LANE); /* The survey may have paused for long. */
    self->survey = survey;
    self->hub = survey->hub;
    self->lock = sim_lock_new(survey->hub);
    self->count = survey->nodes->nodes->len;
    self->all = g_new0(SimLiveShard, self->count);
    self->node_timeout_ms = UINT32_MAX;
    self->notes = g_ptr_array_new_with_free_func(g_free);
    self->members = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    self->run_ids = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    for (uint32_t i = 0; i < self->count; i++) {
        SimLiveShard *shard = &self->all[i];

        g_strlcpy(shard->id, sim_plan_node(survey->nodes, i)->id, sizeof shard->id);
        shard->node = i;
        shard->ledger = UINT64_MAX;
        shard->evicted_total = sim_plan_node(survey->nodes, i)->evicted_keys;
        shard->absent = sim_plan_node(survey->nodes, i)->failed;
        if (sim_plan_node(survey->nodes, i)->run_id[0] != '\0') {
            g_hash_table_insert(self->run_ids, g_strdup(shard->id),
                                g_strdup(sim_plan_node(survey->nodes, i)->run_id));
        }
        if (!shard->absent) {
            g_hash_table_insert(self->members, g_strdup(shard->id), shard);
            sim_hub_say(self->hub, i, LANE, (SimHubAsker){on_timeout, self, 0}, "CONFIG", "GET",
                        "cluster-node-timeout", NULL);
        }
    }
    sim_shards_refresh(self);
    return self;
}

void
sim_shards_free(SimShards *self)
{
    if (self == NULL) {
        return;
    }
    sim_hub_forget(self->hub, self);
    sim_lock_free(self->lock);
    g_hash_table_unref(self->run_ids);
    g_ptr_array_unref(self->notes);
    g_hash_table_unref(self->members);
    g_free(self->all);
    g_free(self);
}

SimLockResult
sim_shards_lock(SimShards *self, bool take)
{
    g_autoptr(GArray) nodes = g_array_new(FALSE, FALSE, sizeof(uint32_t));

    for (uint32_t i = 0; i < self->count; i++) {
        if (!self->all[i].absent) {
            g_array_append_val(nodes, self->all[i].node);
        }
    }
    return sim_lock_try(self->lock, nodes, take);
}
