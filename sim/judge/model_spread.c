/* model_spread.c - judges commands on a whole hash under `hash-slot-by: field`.
 *
 * With COPY and RESTORE a node replaces the target in all slots that it serves. The model takes
 * that for one write to each part of the target. Each command that succeeds must have reached
 * all parts that existed while it ran. */
#include "model_state.h"

#include "judge.h"

#include <orrery/slotmap.h>

typedef struct Part {
    ModelKey *key;
    ModelData found;
    ModelData expected;
    bool is_certain; /* The node serves the slot, and no other shard has keys of it. */
} Part;

static void
clear_part(gpointer data)
{
    g_free(((Part *)data)->found.items);
    g_free(((Part *)data)->expected.items);
}

/* `source` is the part that has the item, or NULL. */
static uint16_t
slot_of_item(const ModelData *data, const ModelItem *item, const ModelKey *source,
             const ModelKey *target)
{
    return data->type != MODEL_HASH ? target->slot
           : source != NULL ? source->slot
                            : orr_slot_of_key(orr_bytes(item->name.head, item->name.size));
}

static Part *
find_part(GArray *parts, ModelKey *key)
{
    for (guint i = 0; i < parts->len; i++) {
        if (g_array_index(parts, Part, i).key == key) {
            return &g_array_index(parts, Part, i);
        }
    }
    g_array_append_val(parts, (Part){.key = key});
    return &g_array_index(parts, Part, parts->len - 1);
}

/* Adds the items to what the model expects of the target's parts. Returns false if the model
 * does not know the slot of an item. */
static bool
expect_items(ModelHost *host, const ModelKey *source, const ModelKey *target,
             const ModelData *data)
{
    for (uint32_t i = 0; i < data->count; i++) {
        const ModelItem *item = &data->items[i];
        ModelDraft draft;
        Part *part;

        if (source == NULL && item->name.size >= sizeof item->name.head) {
            return false;
        }
        part = find_part(
            host->model->replaced,
            sim_model_part(host, target->name, slot_of_item(data, item, source, target)));
        sim_model_draft(&draft, &part->expected);
        draft.data.type = data->type;
        draft.data.deadline_ms = data->deadline_ms;
        *sim_model_put(&draft.data, &item->name) = *item;
        g_free(part->expected.items);
        part->expected = sim_model_copy(&draft.data);
    }
    return true;
}

static bool
expect_copy(ModelHost *host, const OrrTapCommand *command, const ModelKey *target)
{
    for (ModelKey *part = sim_model_key(host, command->args[1]); part != NULL;
         part = part->next_part) {
        ModelDraft found;

        if (part->is_ignored || !sim_model_read(host->host, part, &found, NULL)) {
            return false;
        }
        if (found.data.type == MODEL_HASH) { /* The node may copy expired fields, too. */
            (void)sim_model_part(host, target->name, part->slot);
        }
        sim_model_expire(&found.data, command->now_ms);
        if (!expect_items(host, part, target, &found.data)) {
            return false;
        }
    }
    return true;
}

static bool
expect_restore(ModelHost *host, const OrrTapCommand *command, const ModelKey *target)
{
    ModelText ttl = sim_model_text(command->args[2]);
    ModelDraft restored;
    int64_t ttl_ms;

    if (command->arg_count > 5 || !sim_model_number(&ttl, &ttl_ms) || ttl_ms >= INT32_MAX ||
        !sim_model_read_dump(command->args[3], &restored)) {
        return false;
    }
    restored.data.deadline_ms = ttl_ms > 0 ? command->now_ms + ttl_ms : 0;
    return expect_items(host, NULL, target, &restored.data);
}

/* Returns false if the model does not judge the part. */
static bool
read_part(ModelSight sight, Part *part)
{
    const SimHost *host = sight.host->host;
    ModelDraft found;

    if (part->key->is_ignored || !sim_model_read(host, part->key, &found, NULL)) {
        return false;
    }
    part->found = sim_model_copy(&found.data);
    part->is_certain = sim_model_answers_for(host, part->key, &found.data);
    sight.key = part->key;
    sight.found = &found.data;
    if (part->is_certain) {
        sim_model_check(&sight);
    }
    sim_model_note_reached(&sight);
    part->is_certain &=
        orr_slotmap_get(sim_host_slotmap(host), part->key->slot).state != ORR_SLOT_MIGRATING;
    return true;
}

void
sim_model_spread_before(ModelHost *host, const OrrTapCommand *command)
{
    SimModel *model = host->model;
    ModelKey *target = sim_model_key(host, command->args[command->last_key]);
    ModelSight sight = {host, .command = command, .now_ms = command->now_ms};
    bool is_judged;

    model->replaced = g_array_new(FALSE, FALSE, sizeof(Part));
    g_array_set_clear_func(model->replaced, clear_part);
    sim_model_note_clock(model, command->now_ms);
    sight.is_primary = sim_model_look(host);
    is_judged = strcmp(command->name, "copy") == 0 ? expect_copy(host, command, target)
                                                   : expect_restore(host, command, target);
    for (ModelKey *key = target; key != NULL && is_judged; key = key->next_part) {
        is_judged = read_part(sight, find_part(model->replaced, key));
    }
    for (ModelKey *key = target; key != NULL && !is_judged; key = key->next_part) {
        key->is_ignored = true;
    }
    g_array_set_size(model->replaced, is_judged ? model->replaced->len : 0);
}

static void
take_part(const ModelSight *sight, const Part *part)
{
    bool is_home = part->key == sim_model_key(sight->host, part->key->name);
    ModelEffect effect = {.act = MODEL_REPLACES};
    ModelDraft after;

    if (!sim_model_read(sight->host->host, part->key, &after, NULL)) {
        part->key->is_ignored = true;
        return;
    }
    if (part->is_certain) {
        sim_model_check_result(sight, &part->expected, &after.data);
    }
    if (after.data.type == MODEL_NONE) {
        effect.act = MODEL_DELETES;
    }
    /* The other end of an open slot may have written the part already. */
    if (!part->is_certain && effect.act == MODEL_DELETES &&
        !sim_model_is_result(sight->host->model, part->key->tip, &part->found)) {
        return;
    }
    if (!sim_model_same(&after.data, &part->found, 0) ||
        (part->is_certain && (is_home || effect.act == MODEL_REPLACES))) {
        sim_model_record(sight, &effect, &after.data);
    }
}

void
sim_model_spread_after(ModelHost *host, const OrrTapCommand *command, bool has_run)
{
    g_autoptr(GArray) parts = g_steal_pointer(&host->model->replaced);

    for (guint i = 0; has_run && i < parts->len; i++) {
        const Part *part = &g_array_index(parts, Part, i);
        ModelSight sight = {host, part->key, &part->found, command, .now_ms = command->now_ms};

        take_part(&sight, part);
    }
    if (has_run) {
        sim_model_delete_other_parts(host,
                                     sim_model_key(host, command->args[command->last_key]));
    }
}

/* ---- commands that must reach all parts */

typedef struct Request {
    const char *command;
    char name[];
} Request;

void
sim_model_on_request(SimWorld *world, size_t op, const OrrBytes *args, size_t arg_count)
{
    static const char *const COMMANDS[] = {"COPY",    "DEL",     "HGETALL", "PERSIST",
                                           "PEXPIRE", "RESTORE", "UNLINK"};
    SimModel *model = sim_model_of(world);
    bool gathers = model != NULL && model->has_parts &&
                   world->scenario->settings.spread_commands == ORR_SPREAD_GATHER;

    for (size_t i = 0; gathers && i < G_N_ELEMENTS(COMMANDS); i++) {
        size_t place = strcmp(COMMANDS[i], "COPY") == 0 ? 2 : 1;

        if (orr_bytes_equal(args[0], orr_bytes_of_string(COMMANDS[i])) && place < arg_count) {
            Request *request = g_malloc0(sizeof *request + args[place].size + 1);

            request->command = COMMANDS[i];
            memcpy(request->name, args[place].data, args[place].size);
            g_hash_table_insert(model->requests, GSIZE_TO_POINTER(op + 1), request);
        }
    }
}

void
sim_model_note_reached(const ModelSight *sight)
{
    const SimModel *model = sight->host->model;

    if (model->has_parts && sim_model_is_result(model, sight->key->tip, sight->found)) {
        sight->key->reached_ns = model->world->now_ns;
    }
}

/* True if the node serves the last write of the part, and was no replica during the call. */
static bool
serves_tip(const ModelHost *host, const ModelKey *part, const SimCall *call, ModelDraft *found)
{
    const SimWorld *world = host->model->world;
    ModelDraft visible;

    if (!sim_host_runs(host->host) || !host->host->view.serving ||
        host->host->spec->cluster != part->cluster || orr_node_lww(host->host->node) != NULL ||
        !sim_model_read(host->host, part, found, NULL) ||
        !sim_model_same(&found->data, &part->tip->after, 0)) {
        return false;
    }
    sim_model_draft(&visible, &found->data);
    sim_model_expire(&visible.data, sim_model_peak_ms(host->model, call->invoked_ns));
    return visible.data.count > 0 &&
           !sim_judge_was_promoted(world, host->host->index, call->invoked_ns, world->now_ns) &&
           (sim_model_answers_for(host->host, part, &found->data) ||
            orr_slotmap_get(sim_host_slotmap(host->host), part->slot).state ==
                ORR_SLOT_IMPORTING);
}

static void
check_part_reached(SimModel *model, ModelKey *part, const SimCall *call, const char *command)
{
    ModelDraft found;

    if (part->is_ignored || part->merges || part->tip->at_ns >= call->invoked_ns ||
        part->reached_ns >= call->invoked_ns) {
        return;
    }
    for (uint32_t i = 0; i < model->world->host_count; i++) {
        ModelHost *host = &model->hosts[i];

        if (serves_tip(host, part, call, &found)) {
            ModelSight sight = {host, part, &found.data, .now_ms = sim_model_clock(host->host),
                                .moment = "the answer"};

            sim_model_fail(&sight, "a command misses a part",
                           "expected the %s of %.3f s to reach it", command,
                           sim_model_seconds(model, call->invoked_ns));
        }
    }
}

/* A reply of another type belongs to another command of the connection. */
static const char *
reply_types(const char *command)
{
    return strcmp(command, "HGETALL") == 0 ? "*%" : strcmp(command, "RESTORE") == 0 ? "+" : ":";
}

void
sim_model_check_reach(SimModel *model, size_t op, OrrBytes reply)
{
    const SimCall *call = sim_history_at(model->world->history, op);
    const Request *request = g_hash_table_lookup(model->requests, GSIZE_TO_POINTER(op + 1));

    /* The model does not know which of several clusters a client has asked. */
    if (request == NULL || model->world->scenario->cluster_count > 1 || reply.size == 0 ||
        reply.data[0] == '-' ||
        (strcmp(request->command, "COPY") == 0 && reply.data[1] == '0')) {
        return;
    }
    if (strchr(reply_types(request->command), reply.data[0]) == NULL) {
        g_autofree char *note = g_strdup_printf(
            "no node gave this answer: %s %s at %.3f s got a reply of the type '%c'",
            request->command, request->name, sim_model_seconds(model, model->world->now_ns),
            reply.data[0]);

        sim_model_report(model, note);
        return;
    }
    for (guint i = 0; i < model->keys->len; i++) {
        ModelKey *part = g_ptr_array_index(model->keys, i);

        if (orr_bytes_equal(part->name, orr_bytes_of_string(request->name))) {
            check_part_reached(model, part, call, request->command);
        }
    }
}
