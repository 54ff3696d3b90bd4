/* The model compares its lost writes with the ledgers of the nodes. */
#include "fault.h"
#include "invariant.h"
#include "model_state.h"

static bool
is_listed(const SimHistory *history, const ModelWrite *write)
{
    for (size_t i = sim_history_ledger_count(history); i-- > 0;) {
        const SimLedgerLine *line = sim_history_ledger_at(history, i);

        if (line->reported_ns >= write->at_ns &&
            orr_bytes_equal(orr_bytes_of_string(line->key), write->key->name)) {
            return true;
        }
    }
    return false;
}

void
sim_model_risk_listed_writes(const ModelHost *host)
{
    const SimModel *model = host->model;

    for (guint i = 0; i < model->writes->len; i++) {
        ModelWrite *write = model_write_at(model->writes, i);

        if (write->merges && write->host == host->host->index &&
            is_listed(model->world->history, write)) {
            write->is_wiped = write->key->is_marked = true;
        }
    }
}

/* The primary that drops the keys of a slot that has left lists them for the whole shard. */
static bool
has_incomplete_ledger(const SimModel *model, const ModelWrite *write)
{
    for (uint32_t i = 0; i < model->world->host_count; i++) {
        if (model->hosts[i].shard == write->shard && model->hosts[i].gap_ns >= write->at_ns) {
            return true;
        }
    }
    return false;
}

/* A node lists its lost writes when it follows the new primary. */
static bool
could_list(ModelHost *writer, const ModelWrite *write)
{
    OrrNodeView view;

    if (!sim_host_runs(writer->host) || writer->shard != write->shard ||
        writer->wiped_ns >= write->at_ns || writer->gap_ns >= write->at_ns) {
        return false;
    }
    orr_node_view(writer->host->node, sim_host_now(writer->host).mono_ns, &view);
    if (write->at_ns < sim_invariants_moved_at(writer->model->world->invariants,
                                               write->key->cluster, write->key->slot) &&
        has_incomplete_ledger(writer->model, write)) {
        return false;
    }
    return view.role == ORR_ROLE_REPLICA && view.link_up && !view.loading &&
           !sim_faults_any_at(writer->model->world, writer->model->world->now_ns, ORR_NS_PER_S);
}

void
sim_model_check_ledgers(SimModel *model)
{
    for (guint i = 0; i < model->writes->len && !model->has_failed; i++) {
        const ModelWrite *write = model_write_at(model->writes, i);
        ModelHost *writer = write->acknowledged ? &model->hosts[write->host] : NULL;

        if (write->undone && writer != NULL && !write->key->is_ignored &&
            sim_model_risk(write) == MODEL_IF_LISTED && could_list(writer, write) &&
            !is_listed(model->world->history, write)) {
            g_autofree char *name = sim_model_name_write(model, write);
            ModelSight sight = {writer, write->key, &write->key->tip->after,
                                .now_ms = write->clock_ms, .moment = "the end"};

            sim_model_fail(&sight, "a lost write is in no ledger", "expected a line for %s",
                           name);
        }
    }
}
