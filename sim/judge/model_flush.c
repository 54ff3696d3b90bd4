/* model_flush.c - judges FLUSHALL and CLUSTER FLUSHSLOT as a delete of each key that they
 * cover.
 *
 * While a slot moves key by key, both shards may have a key that is under way. A flush at one
 * of them may or may not delete it. */
#include "model_state.h"

#include "lww/host.h"

#include <orrery/slotmap.h>

static void
clear_flushed(gpointer data)
{
    g_free(((ModelFlushed *)data)->found.items);
}

static bool
covers(const OrrTapCommand *command, const ModelKey *key)
{
    return strcmp(command->name, "cluster|flushslot") != 0 ||
           sim_model_slot_named(command->args[2]) == key->slot;
}

bool
sim_model_is_flush(const OrrTapCommand *command)
{
    static const char *const NAMES[] = {"flushall", "flushdb", "cluster|flushslot", NULL};

    return g_strv_contains(NAMES, command->name);
}

void
sim_model_flush_before(ModelHost *host, const OrrTapCommand *command)
{
    SimModel *model = host->model;
    ModelDraft found;
    ModelSight sight = {host, NULL, &found.data, command, .now_ms = command->now_ms};

    model->flushed = g_array_new(FALSE, FALSE, sizeof(ModelFlushed));
    g_array_set_clear_func(model->flushed, clear_flushed);
    sim_model_note_clock(model, command->now_ms);
    sight.is_primary = sim_model_look(host);
    for (guint i = 0; i < model->keys->len && !sim_model_is_left_behind(host); i++) {
        ModelKey *key = g_ptr_array_index(model->keys, i);
        OrrSlotView slot = orr_slotmap_get(sim_host_slotmap(host->host), key->slot);
        ModelFlushed flushed = {.key = key};

        if (key->is_ignored || key->cluster != host->host->spec->cluster ||
            !covers(command, key) || !sim_model_read(host->host, key, &found, NULL)) {
            continue;
        }
        sight.key = key;
        flushed.is_certain = sim_model_answers_for(host->host, key, &found.data);
        if (flushed.is_certain) {
            sim_model_check(&sight);
        }
        flushed.is_certain &= slot.state != ORR_SLOT_MIGRATING;
        if (orr_node_lww(host->host->node) != NULL) {
            key->flushed_ns = key->gone_ns > 0 &&
                                      orr_lww_has_evicted(orr_node_lww(host->host->node)) &&
                                      found.data.type == MODEL_NONE
                                  ? model->world->now_ns
                                  : key->flushed_ns;
            sim_model_expire(&found.data, command->now_ms);
            /* The flush deletes an expired life as DEL would, so it wins over a renewal that is
             * under way, and concurrent increments and fields survive it. */
            key->is_adrift |= flushed.is_certain && found.data.type == MODEL_NONE &&
                              sim_model_lacks_write_of_expired(host, key, command->now_ms);
        }
        if (found.data.type != MODEL_NONE || slot.state == ORR_SLOT_IMPORTING) {
            flushed.found = sim_model_copy(&found.data);
            g_array_append_val(model->flushed, flushed);
        }
    }
}

static void
note_delete(const ModelSight *sight, bool is_certain)
{
    static const ModelEffect DELETES = {.act = MODEL_DELETES};
    const OrrLww *machine = orr_node_lww(sight->host->host->node);
    ModelDraft rest;

    if (sim_model_read(sight->host->host, sight->key, &rest, NULL) && is_certain) {
        sim_model_expire(&rest.data, sight->now_ms);
        if (rest.data.type != MODEL_NONE) {
            sim_model_fail(sight, "a command leaves wrong data", "expected nil after it");
        }
    }
    if (is_certain) {
        sim_model_record(sight, &DELETES, &(ModelData){0});
        /* The model does not see the stamps of deletes that are written in the background. */
        sight->key->is_adrift |= machine != NULL && orr_lww_is_purging(machine);
    } else if (sight->key->merges) {
        sight->key->is_adrift = true;
    } else {
        sim_model_add_write(sight, &DELETES, &(ModelData){0})->risk = MODEL_AT_RISK;
    }
}

void
sim_model_flush_after(ModelHost *host, const OrrTapCommand *command, bool has_run)
{
    g_autoptr(GArray) all = g_steal_pointer(&host->model->flushed);

    for (guint i = 0; has_run && i < all->len; i++) {
        const ModelFlushed *flushed = &g_array_index(all, ModelFlushed, i);
        ModelSight sight = {host, flushed->key, &flushed->found, command,
                            .now_ms = command->now_ms};

        note_delete(&sight, flushed->is_certain);
    }
}
