#include "preflight.h"

#include <string.h>

#include "cli/fault.h"
#include "cli/json.h"

#define TRIES 10u /* while a slot has no single owner: a hand-over takes a moment */
#define TRY_US 200000

static const char *const TOPICS[SIM_TOPICS] = {
    "other runs",    "nodes",     "open slots", "rights",     "login and TLS",
    "dump versions", "databases", "room",       "large keys",
};

bool
sim_preflight_read(SimPreflight *self, const SimOptions *options, GError **error)
{
    char *const *lists = sim_options_all(options, "allow");

    for (size_t i = 0; lists != NULL && lists[i] != NULL; i++) {
        g_auto(GStrv) words = g_strsplit(lists[i], ",", -1);

        for (char **word = words; *word != NULL; word++) {
            if (strcmp(*word, "large-keys") == 0) {
                self->allows_large_keys = true;
            } else if (strcmp(*word, "stray-keys") == 0) {
                self->allows_strays = true;
            } else if (strcmp(*word, "no-lock") == 0) {
                self->allows_no_lock = true;
            } else {
                g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                            "--allow wants large-keys, stray-keys or no-lock, not '%s'", *word);
                return false;
            }
        }
    }
    self->allows_eviction = sim_options_has(options, "evict");
    return true;
}

void
sim_preflight_clear(SimPreflight *self)
{
    sim_inspection_free(g_steal_pointer(&self->inspection));
    for (int i = 0; i < SIM_TOPICS; i++) {
        if (self->refusals[i] != NULL) {
            g_ptr_array_unref(g_steal_pointer(&self->refusals[i]));
        }
    }
}

void
sim_preflight_begin(SimPreflight *self, SimTopic topic)
{
    if (self->refusals[topic] == NULL) {
        self->refusals[topic] = g_ptr_array_new_with_free_func(g_free);
    }
}

void
sim_preflight_refuse(SimPreflight *self, SimTopic topic, const char *format, ...)
{
    g_autofree char *text = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    sim_preflight_begin(self, topic);
    if (!g_ptr_array_find_with_equal_func(self->refusals[topic], text, g_str_equal, NULL)) {
        g_ptr_array_add(self->refusals[topic], g_steal_pointer(&text));
    }
}

static guint
count_of(const SimPreflight *self, int topic)
{
    return self->refusals[topic] != NULL ? self->refusals[topic]->len : 0;
}

bool
sim_preflight_has_passed(const SimPreflight *self)
{
    for (int i = 0; i < SIM_TOPICS; i++) {
        if (count_of(self, i) != 0) {
            return false;
        }
    }
    return true;
}

static const char *
verdict_of(const SimPreflight *self, int topic)
{
    return self->refusals[topic] == NULL ? "skipped"
           : count_of(self, topic) == 0  ? "ok"
                                         : "refused";
}

void
sim_preflight_print(const SimPreflight *self, bool all, FILE *out)
{
    for (int i = 0; i < SIM_TOPICS; i++) {
        guint count = count_of(self, i);

        if (all || count != 0) {
            fprintf(out, "%-8s %s\n", verdict_of(self, i), TOPICS[i]);
        }
        for (guint k = 0; k < MIN(count, SIM_PREFLIGHT_SHOWN_MAX); k++) {
            fprintf(out, "         %s.\n", (const char *)self->refusals[i]->pdata[k]);
        }
        if (count > SIM_PREFLIGHT_SHOWN_MAX) {
            fprintf(out, "         --json lists %u more.\n", count - SIM_PREFLIGHT_SHOWN_MAX);
        }
    }
}

void
sim_preflight_json(const SimPreflight *self, GString *json)
{
    cli_json_text(json, "result", sim_preflight_has_passed(self) ? "ready" : "refused");
    cli_json_array(json, "checks");
    for (int i = 0; i < SIM_TOPICS; i++) {
        cli_json_object(json, NULL);
        cli_json_text(json, "name", TOPICS[i]);
        cli_json_text(json, "result", verdict_of(self, i));
        cli_json_texts(json, "reasons", self->refusals[i]);
        cli_json_end_object(json);
    }
    cli_json_end_array(json);
}

void
sim_preflight_lock(SimPreflight *self, const SimLock *lock, SimLockResult result)
{
    if (result == SIM_LOCK_FREE) {
        sim_preflight_begin(self, SIM_TOPIC_OTHER_RUN);
    } else if (result == SIM_LOCK_TAKEN) {
        sim_preflight_refuse(self, SIM_TOPIC_OTHER_RUN,
                             "%s. Wait for its end, or stop it; a frozen run counts for %d s",
                             sim_lock_reason(lock), SIM_LOCK_IDLE_S);
    } else if (!self->allows_no_lock) {
        sim_preflight_refuse(self, SIM_TOPIC_OTHER_RUN,
                             "%s. The node must answer, and permit CLIENT LIST, SETNAME and "
                             "GETNAME; or make sure that no "
                             "other run is at work and add --allow no-lock",
                             sim_lock_reason(lock));
    }
}

static uint32_t
count_unowned(const SimInspection *inspection, const bool *moving)
{
    uint32_t count = 0;

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        count += !moving[slot] && inspection->owner[slot] == ORR_SLOT_UNOWNED;
    }
    return count;
}

static void
check_node(SimPreflight *self, uint32_t shard)
{
    const SimInspected *node = &self->inspection->nodes[shard];
    const char *name = sim_shards_name(self->shards, shard);

    if (node->server == NULL) {
        sim_preflight_refuse(self, SIM_TOPIC_NODES,
                             "%s does not answer as a primary. Try again when the cluster has "
                             "settled",
                             name);
        return;
    }
    for (uint32_t i = 0; i < node->view->nodes->len; i++) {
        const SimPlanNode *peer = sim_plan_node(node->view, i);
        int other = sim_shards_find(self->shards, peer->id);

        if ((peer->suspected || peer->failed) && other >= 0 &&
            strcmp(self->shards->all[other].id, peer->id) == 0) {
            sim_preflight_refuse(self, SIM_TOPIC_NODES,
                                 "%s suspects that %s has failed. Repair that node or their "
                                 "link, or wait for the failover",
                                 name, peer->address);
        }
    }
}

static void
check_nodes(SimPreflight *self, const bool *moving)
{
    uint32_t unowned = 0;

    sim_preflight_begin(self, SIM_TOPIC_NODES);
    for (unsigned try = 0; try == 0 || (unowned != 0 && try < TRIES); try++) {
        sim_inspection_free(self->inspection);
        sim_shards_wait(self->shards, try == 0 ? 0 : TRY_US);
        self->inspection = sim_inspection_new(self->shards);
        unowned = count_unowned(self->inspection, moving);
    }
    for (uint32_t i = 0; i < self->shards->count; i++) {
        if (!self->shards->all[i].absent) {
            check_node(self, i);
        }
    }
    if (unowned != 0 && sim_preflight_has_passed(self)) {
        sim_preflight_refuse(self, SIM_TOPIC_NODES,
                             "%u slots have no owner, or two. Repair that first: redis-cli "
                             "--cluster fix",
                             unowned);
    }
}

void
sim_preflight_cluster(SimPreflight *self, const GPtrArray *under_way, GArray *open)
{
    SimPlanNodes *nodes = self->shards->survey->nodes;
    g_autofree bool *moving = g_new0(bool, ORR_SLOT_COUNT);

    for (guint i = 0; i < under_way->len; i++) {
        const SimMove *move = g_ptr_array_index(under_way, i);

        for (uint32_t slot = move->range.first; slot <= move->range.last; slot++) {
            moving[slot] = true;
            nodes->owner[slot] = (uint16_t)move->range.to;
        }
    }
    check_nodes(self, moving);
    if (!sim_preflight_has_passed(self)) {
        return;
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        nodes->owner[slot] = moving[slot] ? nodes->owner[slot] : self->inspection->owner[slot];
    }
    g_array_set_size(nodes->open, 0);
    sim_inspection_find_strays(self->inspection);
    if (self->inspection->trouble != NULL) {
        bool denied = self->inspection->is_denied;

        sim_preflight_refuse(self, denied ? SIM_TOPIC_RIGHTS : SIM_TOPIC_NODES, "%s. %s",
                             self->inspection->trouble,
                             denied ? "The user needs CLUSTER COUNTKEYSINSLOT and SELECT"
                                    : "Try again when it answers");
        return;
    }
    sim_preflight_open_slots(self, moving, open);
}
