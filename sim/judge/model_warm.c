/* model_warm.c - judges the commands of `warm` by the data that they meet and leave.
 *
 * It does not read the machine's journal or its estimates of memory.
 */
#include "model_state.h"
#include "rebalancer.h"
#include "warmer.h"

#define EXPIRY_SLACK_MS 1000

/* The last INFO on a connection, and the growth of the data by its writes since. */
typedef struct Budget {
    uint64_t client;
    uint64_t limit_bytes;
    uint64_t used_bytes;
} Budget;

static bool
is_of_warming(const OrrTapCommand *command)
{
    return command->client >= SIM_WARMER_FIRST && command->client < SIM_REBALANCER_FIRST;
}

static Budget *
budget_of(SimModel *model, uint64_t client)
{
    Budget *budget = g_hash_table_lookup(model->budgets, &client);

    if (budget == NULL) {
        budget = g_memdup2(&(Budget){.client = client, .limit_bytes = 1}, sizeof *budget);
        g_hash_table_add(model->budgets, budget);
    }
    return budget;
}

void
sim_model_warm_before(ModelHost *host, const OrrTapCommand *command)
{
    if (!is_of_warming(command)) {
        return;
    }
    host->model->memory_before = orr_keyspace_used(orr_node_keyspace(host->host->node));
    if (strcmp(command->name, "info") == 0) {
        *budget_of(host->model, command->client) = (Budget){
            command->client, host->host->config.settings.maxmemory, host->model->memory_before};
    }
}

/* A field that a client has added does not count after its expiry. */
static bool
was_loaded(const ModelSight *sight, const ModelData *visible)
{
    for (guint i = 0; i < sight->key->writes->len; i++) {
        const ModelWrite *write = model_write_at(sight->key->writes, i);

        if (write->by_warming &&
            (sim_model_same(&write->after, sight->found, EXPIRY_SLACK_MS) ||
             sim_model_same(&write->after, visible, EXPIRY_SLACK_MS))) {
            return true;
        }
    }
    return false;
}

static void
check_room(const ModelSight *sight)
{
    SimModel *model = sight->host->model;
    Budget *budget = budget_of(model, sight->command->client);
    uint64_t maxmemory = sight->host->host->config.settings.maxmemory;
    uint64_t memory = orr_keyspace_used(orr_node_keyspace(sight->host->host->node));

    budget->used_bytes += memory - MIN(memory, model->memory_before);
    if (maxmemory != 0 && memory > maxmemory) {
        sim_model_fail(sight, "warming causes an eviction",
                       "it fills the node to %" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT
                       " bytes",
                       memory, maxmemory);
    } else if (budget->limit_bytes != 0 &&
               budget->used_bytes > budget->limit_bytes - budget->limit_bytes / 10) {
        sim_model_fail(sight, "warming takes the room of clients",
                       "it fills the node to %" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT
                       " bytes",
                       budget->used_bytes, budget->limit_bytes);
    }
}

void
sim_model_warm_after(const ModelSight *sight, const ModelData *after, guint first_write)
{
    const GPtrArray *writes = sight->host->model->writes;
    ModelDraft visible;

    if (!is_of_warming(sight->command) || !sight->command->writes ||
        sim_model_same(after, sight->found, 0)) {
        return;
    }
    sim_model_draft(&visible, sight->found);
    sim_model_expire(&visible.data, sight->now_ms);
    if (orr_node_lww(sight->host->host->node) != NULL) {
        sim_model_fail(sight, "warming writes under lww", "expected it to stop");
    } else if (strcmp(sight->command->name, "del") == 0) {
        if (visible.data.count > 0 && !was_loaded(sight, &visible.data)) {
            sim_model_fail(sight, "a rollback deletes a client's data", "expected it to stay");
        }
    } else if (visible.data.count > 0) {
        sim_model_fail(sight, "warming replaces a value", "expected it to stay");
    } else if (after->count > 0) {
        for (guint i = first_write; i < writes->len; i++) {
            model_write_at(writes, i)->by_warming = true;
        }
        check_room(sight);
    }
}
