/* model_fetch.c - judges the writes of an lww member to keys that it has evicted. */
#include "model_lww.h"

static bool
must_fetch(const OrrTapCommand *command)
{
    bool is_plain_set = strcmp(command->name, "set") == 0 &&
                        (command->arg_count == 3 || command->arg_count == 5);

    return command->writes && command->first_key != 0 && !is_plain_set &&
           strcmp(command->name, "mset") != 0 && strcmp(command->name, "setex") != 0 &&
           strcmp(command->name, "psetex") != 0;
}

bool
sim_model_deletes_part(const ModelSight *sight)
{
    return sight->command != NULL &&
           (strcmp(sight->command->name, "del") == 0 ||
            strcmp(sight->command->name, "unlink") == 0) &&
           orr_tap_has_only_part(sight->host->host->node, sight->key->name);
}

void
sim_model_check_fetch(const ModelSight *sight)
{
    const ModelKey *key = sight->key;
    SimModel *model = sight->host->model;

    if (sight->found->type != MODEL_NONE || key->evicted_ns < 0 || sight->command == NULL ||
        model->has_parts || !must_fetch(sight->command) || key->base + 1 != key->writes->len ||
        model->world->now_ns - key->tip->at_ns < ORR_NS_PER_S || !is_calm(sight->host)) {
        return;
    }
    for (uint32_t i = 0; i < model->world->host_count; i++) {
        const ModelHost *other = &model->hosts[i];
        ModelDraft found;

        /* A member does not answer if it has another `bus-key`, or has just restarted. */
        if (!is_member(other, key) || machine_of(other) == NULL ||
            strcmp(other->host->config.settings.bus_key,
                   sight->host->host->config.settings.bus_key) != 0 ||
            (other->host->boots > 1 && model->world->now_ns - other->restarted_ns < CALM_NS) ||
            !sim_model_read(other->host, key, &found, NULL)) {
            continue;
        }
        sim_model_expire(&found.data, sim_model_peak_ms(model, key->tip->at_ns) + 600);
        if (found.data.type != MODEL_NONE) {
            g_autofree char *data = sim_model_name_data(&found.data, sight->now_ms);

            sim_model_fail(sight, "lww takes an evicted key for absent",
                           "expected %s, which %s has", data, other->host->spec->name);
        }
    }
}
