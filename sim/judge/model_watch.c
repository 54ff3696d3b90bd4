/* model_watch.c - checks that no EXEC runs after a key that its connection watches has changed.
 *
 * A node may refuse an EXEC without such a change, so the model does not judge refusals. */
#include "model_state.h"

typedef struct Watch {
    const ModelHost *host;
    uint64_t connection;
    ModelKey *key;
    ModelData seen;    /* without expired parts */
    guint write_count; /* The key had had this many writes. */
    OrrTime at_ns;
    bool is_used; /* The connection has sent a MULTI since. */
    char *change; /* This text names a change that the running EXEC must notice; or NULL. */
} Watch;

static void
clear_watch(gpointer watch)
{
    g_free(((Watch *)watch)->seen.items);
    g_free(((Watch *)watch)->change);
}

GArray *
sim_model_watches_new(void)
{
    GArray *watches = g_array_new(FALSE, FALSE, sizeof(Watch));

    g_array_set_clear_func(watches, clear_watch);
    return watches;
}

void
sim_model_forget_watches(const ModelHost *host)
{
    GArray *watches = host->model->watches;

    for (guint i = watches->len; i-- > 0;) {
        if (g_array_index(watches, Watch, i).host == host) {
            g_array_remove_index(watches, i);
        }
    }
}

static bool
read_visible(const ModelHost *host, const ModelKey *key, int64_t now_ms, ModelDraft *draft)
{
    if (key->is_ignored || !sim_model_read(host->host, key, draft, NULL)) {
        return false;
    }
    sim_model_expire(&draft->data, now_ms);
    return true;
}

/* A write counts even if a later one has undone it. So does a write at another shard to which
 * the key has moved. The writes of the node's own shard count once the node has them. */
static const ModelWrite *
find_write(const Watch *watch)
{
    const GPtrArray *writes = watch->key->writes;

    for (guint i = watch->write_count; i < writes->len; i++) {
        const ModelWrite *write = model_write_at(writes, i);

        if (write->host != SIM_NONE && write->effect.act != MODEL_EVICTS && !write->merges &&
            (write->host == watch->host->host->index || write->shard != watch->host->shard)) {
            return write;
        }
    }
    return NULL;
}

static char *
name_change(const Watch *watch, int64_t now_ms)
{
    const ModelWrite *write = find_write(watch);
    ModelDraft now;

    if (!read_visible(watch->host, watch->key, now_ms, &now)) {
        return NULL;
    }
    if (write != NULL) {
        return sim_model_name_write(watch->host->model, write);
    }
    return sim_model_same(&now.data, &watch->seen, INT64_MAX)
               ? NULL
               : sim_model_name_data(&now.data, now_ms);
}

/* The model does not see an EXEC that the node refuses, so a watch ends when its connection
 * prepares the next transaction. */
void
sim_model_watch_before(ModelHost *host, const OrrTapCommand *command)
{
    GArray *watches = host->model->watches;

    for (guint i = watches->len; i-- > 0;) {
        Watch *watch = &g_array_index(watches, Watch, i);
        bool is_multi;

        if (watch->host != host || watch->connection != command->client) {
            continue;
        }
        is_multi = strcmp(command->name, "multi") == 0;
        if (strcmp(command->name, "unwatch") == 0 || strcmp(command->name, "reset") == 0 ||
            (watch->is_used && (is_multi || strcmp(command->name, "watch") == 0))) {
            g_array_remove_index(watches, i);
        } else if (is_multi) {
            watch->is_used = true;
        } else if (strcmp(command->name, "exec") == 0) {
            g_free(watch->change);
            watch->change = name_change(watch, command->now_ms);
        }
    }
}

static void
add_watches(ModelHost *host, const OrrTapCommand *command)
{
    for (size_t i = 1; i < command->arg_count; i++) {
        ModelKey *key = sim_model_key(host, command->args[i]);
        ModelDraft seen;

        if (read_visible(host, key, command->now_ms, &seen)) {
            Watch watch = {host,
                           command->client,
                           key,
                           sim_model_copy(&seen.data),
                           key->writes->len,
                           host->model->world->now_ns,
                           .change = NULL};

            g_array_append_val(host->model->watches, watch);
        }
    }
}

static void
check_exec(ModelHost *host, const OrrTapCommand *command)
{
    const GArray *watches = host->model->watches;

    for (guint i = 0; i < watches->len; i++) {
        const Watch *watch = &g_array_index(watches, Watch, i);

        if (watch->host == host && watch->connection == command->client &&
            watch->change != NULL) {
            ModelSight sight = {host, watch->key, &watch->seen, .now_ms = command->now_ms,
                                .moment = "the WATCH before this EXEC"};

            sim_model_fail(&sight, "a transaction misses a change",
                           "expected nil, because the key has changed since %.3f s: %s",
                           sim_model_seconds(host->model, watch->at_ns), watch->change);
        }
    }
}

void
sim_model_watch_after(ModelHost *host, const OrrTapCommand *command, OrrBytes reply)
{
    if (strcmp(command->name, "watch") == 0 && reply.size > 0 && reply.data[0] == '+') {
        add_watches(host, command);
    } else if (strcmp(command->name, "exec") == 0 && reply.size > 1 && reply.data[0] == '*' &&
               reply.data[1] != '-') {
        check_exec(host, command);
    }
}
