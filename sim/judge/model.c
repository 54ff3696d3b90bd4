/* model.c - the keys and writes of the model, its notes, and what the world tells it. */
#include "fault.h"
#include "judge_state.h"
#include "lww/host.h"
#include "model_state.h"

#include <orrery/context.h>
#include <orrery/keyspace.h>
#include <orrery/slotmap.h>
#include <orrery/slots.h>

/* A host's clock counts as right up to this error and this drift. */
#define RIGHT_CLOCK_MS 100
#define RIGHT_CLOCK_PPM 1000

SimModel *
sim_model_of(const SimWorld *world)
{
    SimModel *model = world->judge != NULL ? world->judge->model : NULL;

    return model != NULL && !model->has_failed ? model : NULL;
}

static ModelHost *
host_of(const SimHost *host)
{
    SimModel *model = sim_model_of(host->world);

    return model != NULL ? &model->hosts[host->index] : NULL;
}

/* ---- notes */

double
sim_model_seconds(const SimModel *model, OrrTime at_ns)
{
    return (double)sim_world_scenario_ns(model->world, at_ns) / 1e9;
}

static void
show_command(GString *out, const OrrTapCommand *command)
{
    for (size_t i = 0; i < command->arg_count && out->len < MODEL_TEXT_SIZE; i++) {
        OrrBytes word = command->args[i];

        g_string_append(out, i > 0 ? " " : "");
        for (size_t k = 0; k < MIN(word.size, 24); k++) {
            g_string_append_c(out, g_ascii_isgraph(word.data[k]) ? (char)word.data[k] : '?');
        }
        g_string_append(out, word.size > 24 ? "..." : "");
    }
}

char *
sim_model_name_write(const SimModel *model, const ModelWrite *write)
{
    if (write->host == SIM_NONE) {
        return g_strdup("the start");
    }
    return g_strdup_printf("%s by %s at %.3f s", write->command,
                           model->world->hosts[write->host].spec->name,
                           sim_model_seconds(model, write->at_ns));
}

char *
sim_model_name_data(const ModelData *data, int64_t now_ms)
{
    GString *text = g_string_new(NULL);

    sim_model_show(text, data, now_ms);
    return g_string_free(text, FALSE);
}

void
sim_model_report(SimModel *model, const char *note)
{
    SimJudge *judge = model->world->judge;

    for (uint32_t i = 0; i < judge->count && !model->has_failed; i++) {
        if (judge->items[i].check->kind == SIM_CHECK_EXPLAINED) {
            sim_item_fail(model->world, &judge->items[i], note);
        }
    }
    model->has_failed = true;
}

void
sim_model_fail(const ModelSight *sight, const char *what, const char *format, ...)
{
    SimModel *model = sight->host->model;
    g_autoptr(GString) note = g_string_new(NULL);
    g_autoptr(GString) command = g_string_new(sight->command != NULL ? "" : sight->moment);
    va_list arguments;

    if (sight->command != NULL) {
        show_command(command, sight->command);
    }
    g_string_printf(note, "%s: %s on %s at %.3f s (%s) is ", what,
                    (const char *)sight->key->name.data, sight->host->host->spec->name,
                    sim_model_seconds(model, model->world->now_ns), command->str);
    sim_model_show(note, sight->found, sight->now_ms);
    g_string_append(note, "; ");
    va_start(arguments, format);
    g_string_append_vprintf(note, format, arguments);
    va_end(arguments);
    sim_model_report(model, note->str);
}

/* ---- clocks */

void
sim_model_note_clock(SimModel *model, int64_t ms)
{
    GArray *peaks = model->peaks;
    guint kept = peaks->len;
    int64_t ahead_ms = ms - model->world->now_ns / ORR_NS_PER_MS;

    if (model->world->clients_open) {
        model->ahead_least_ms = MIN(model->ahead_least_ms, ahead_ms);
        model->ahead_most_ms = MAX(model->ahead_most_ms, ahead_ms);
    } else {
        model->ahead_least_ms = model->ahead_most_ms = ahead_ms;
    }
    while (kept > 0 && g_array_index(peaks, ModelPeak, kept - 1).ms <= ms) {
        kept--;
    }
    g_array_set_size(peaks, kept + 1);
    g_array_index(peaks, ModelPeak, kept) = (ModelPeak){model->world->now_ns, ms};
}

int64_t
sim_model_peak_ms(const SimModel *model, OrrTime since_ns)
{
    guint low = 0;
    guint high = model->peaks->len - 1;

    while (low < high) {
        guint middle = low + (high - low) / 2;

        if (g_array_index(model->peaks, ModelPeak, middle).at_ns >= since_ns) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    return g_array_index(model->peaks, ModelPeak, low).ms;
}

int64_t
sim_model_clock(const SimHost *host)
{
    return orr_node_cluster_ms(host->node, sim_host_now(host));
}

/* The model judges deadlines by the nodes' own clocks, so it checks these here. */
static void
check_clock(SimModel *model, const SimHost *host, int64_t clock_ms)
{
    const SimWorld *world = model->world;
    int64_t wall_ms = sim_clock_wall_error_ns(&host->clock, world->now_ns) / ORR_NS_PER_MS;
    int64_t error_ms = clock_ms - SIM_CLOCK_EPOCH_MS - world->now_ns / ORR_NS_PER_MS;

    model->wall_error_ms = MAX(model->wall_error_ms, ABS(wall_ms));
    if (model->wall_error_ms <= RIGHT_CLOCK_MS && ABS(error_ms) > ORR_CLOCK_STEP_MS &&
        !sim_faults_clock_was_off(world, RIGHT_CLOCK_PPM, 0)) {
        g_autofree char *note = g_strdup_printf(
            "a clock is wrong: keys expire %" G_GINT64_FORMAT
            " ms too %s on %s at %.3f s, although the clocks of all hosts have been right",
            ABS(error_ms), error_ms > 0 ? "early" : "late", host->spec->name,
            sim_model_seconds(model, world->now_ns));

        sim_model_report(model, note);
    }
}

/* ---- keys and writes */

static void
free_write(gpointer data)
{
    ModelWrite *write = data;

    g_free(write->before.items);
    g_free(write->after.items);
    g_free(write);
}

static void
free_key(gpointer data)
{
    ModelKey *key = data;

    g_ptr_array_unref(key->writes);
    g_array_unref(key->in_base);
    g_free(key->id);
    g_free(key);
}

static ModelKey *
add_key(SimModel *model, uint32_t cluster, uint16_t slot)
{
    ModelKey *key = g_new(ModelKey, 1);

    *key = (ModelKey){.cluster = cluster,
                      .slot = slot,
                      .writes = g_ptr_array_new_with_free_func(free_write),
                      .tip = g_new0(ModelWrite, 1),
                      .seen_at = SIM_NONE,
                      .in_base = g_array_new(FALSE, FALSE, sizeof(OrrStamp)),
                      .evicted_ns = -1};
    key->tip->key = key;
    key->tip->host = SIM_NONE;
    g_ptr_array_add(key->writes, key->tip);
    g_ptr_array_add(model->keys, key);
    return key;
}

ModelKey *
sim_model_key(const ModelHost *host, OrrBytes name)
{
    SimModel *model = host->model;
    GString *id = model->scratch;
    uint32_t cluster = host->host->spec->cluster;
    ModelKey *key;

    g_string_truncate(id, 0);
    g_string_append_c(id, (char)('A' + cluster));
    g_string_append_len(id, (const char *)name.data, (gssize)name.size);
    key = g_hash_table_lookup(model->by_id, id->str);
    if (key != NULL) {
        return key;
    }
    key = add_key(model, cluster, orr_slot_of_key(name));
    key->id = g_memdup2(id->str, id->len + 1);
    key->name = orr_bytes(key->id + 1, name.size);
    key->is_ignored = strlen(id->str) != id->len;
    g_hash_table_insert(model->by_id, key->id, key);
    return key;
}

ModelKey *
sim_model_part(const ModelHost *host, OrrBytes name, uint16_t slot)
{
    ModelKey *first = sim_model_key(host, name);
    ModelKey *part = first;

    while (host->model->has_parts && part != NULL && part->slot != slot) {
        part = part->next_part;
    }
    if (part == NULL) {
        part = add_key(host->model, first->cluster, slot);
        part->name = first->name;
        part->is_ignored = first->is_ignored;
        part->next_part = first->next_part;
        first->next_part = part;
    }
    return part;
}

/* True if an operator has assigned the slot anew, and the write is of the time before. A spread
 * command also reaches the old keys at the target of a move that the new owner does not know.
 */
static bool
is_in_lost_slot(const ModelSight *sight, const ModelWrite *write)
{
    const SimHost *host = sight->host->host;
    uint64_t free_at = sight->host->model->free_at[write->key->slot];

    return write->slot_version < free_at ||
           (host->config.settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD &&
            write->parent->number != 0 && write->parent->slot_version < free_at &&
            !orr_slotmap_owns(sim_host_slotmap(sight->host->host), write->key->slot,
                              &host->view.shard));
}

ModelWrite *
sim_model_add_write(const ModelSight *sight, const ModelEffect *effect, const ModelData *after)
{
    SimModel *model = sight->host->model;
    ModelKey *key = sight->key;
    ModelWrite *write = g_new(ModelWrite, 1);

    *write = (ModelWrite){
        .key = key,
        .parent = key->tip,
        .number = model->writes->len + 1,
        .depth = key->tip->depth + 1,
        .host = sight->host->host->index,
        .shard = sight->host->shard,
        .slot_version = orr_slotmap_get(sim_host_slotmap(sight->host->host), key->slot).version,
        .at_ns = model->world->now_ns,
        .clock_ms = sight->now_ms,
        .effect = *effect,
        .after = sim_model_copy(after),
        .is_synced_first =
            sight->host->host->config.settings.appendfsync == ORR_APPENDFSYNC_ALWAYS,
        .merges = orr_node_lww(sight->host->host->node) != NULL};
    if (write->shard != SIM_NONE) {
        write->service_ns = sim_model_shard(model, write->shard)->service_ns;
    }
    if (write->merges && model->has_parts) {
        const ModelKey *first = sim_model_key(sight->host, key->name);

        write->lacked_blind = first->blind_ms != 0 &&
                              !orr_tap_has_write(sight->host->host->node, &first->blind_stamp);
    }
    write->by_owner = orr_slotmap_owns(sim_host_slotmap(sight->host->host), sight->key->slot,
                                       &sight->host->host->view.shard);
    write->risk = is_in_lost_slot(sight, write) ? MODEL_AT_RISK : MODEL_SAFE;
    g_string_assign(model->scratch, sight->command != NULL ? "" : "an eviction");
    if (sight->command != NULL) {
        show_command(model->scratch, sight->command);
    }
    g_strlcpy(write->command, model->scratch->str, sizeof write->command);
    g_ptr_array_add(key->writes, write);
    g_ptr_array_add(model->writes, write);
    key->tip = write;
    return write;
}

/* ---- the world */

SimModel *
sim_model_new(SimWorld *world)
{
    SimModel *model = g_new(SimModel, 1);

    *model = (SimModel){
        .world = world,
        .has_parts = world->scenario->settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD,
        .hosts = g_new(ModelHost, world->host_count),
        .shards = g_array_new(FALSE, FALSE, sizeof(ModelShard)),
        .by_id = g_hash_table_new(g_str_hash, g_str_equal),
        .keys = g_ptr_array_new_with_free_func(free_key),
        .writes = g_ptr_array_new(),
        .requests = g_hash_table_new_full(NULL, NULL, NULL, g_free),
        .budgets = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL),
        .watches = sim_model_watches_new(),
        .peaks = g_array_new(FALSE, FALSE, sizeof(ModelPeak)),
        .answers = g_array_new(FALSE, FALSE, sizeof(ModelAnswer)),
        .run = {.operands = g_new(ModelOperand, MODEL_KEYS_MAX + 1), .reply = g_string_new("")},
        .scratch = g_string_new(""),
        .given = g_string_new("")};
    for (uint32_t i = 0; i < world->host_count; i++) {
        model->hosts[i] =
            (ModelHost){.model = model,
                        .host = &world->hosts[i],
                        .tap = sim_model_tap(&model->hosts[i]),
                        .shard = SIM_NONE,
                        .unsynced_ns = ORR_NEVER,
                        .no_sync_ns = INT64_MIN,
                        .died_ns = -1,
                        .absent_ns = -1,
                        .wiped_ns = -1,
                        .gap_ns = -1,
                        .progress = g_array_new(FALSE, FALSE, sizeof(ModelProgress))};
    }
    return model;
}

void
sim_model_free(SimModel *model)
{
    if (model == NULL) {
        return;
    }
    for (uint32_t i = 0; i < model->world->host_count; i++) {
        g_array_unref(model->hosts[i].progress);
    }
    g_free(model->hosts);
    g_array_unref(model->shards);
    g_hash_table_unref(model->by_id);
    g_ptr_array_unref(model->keys);
    g_ptr_array_unref(model->writes);
    g_array_unref(model->peaks);
    g_array_unref(model->watches);
    g_hash_table_unref(model->requests);
    g_hash_table_unref(model->budgets);
    g_array_unref(model->answers);
    g_free(model->run.operands);
    g_string_free(model->run.reply, TRUE);
    g_string_free(model->scratch, TRUE);
    g_string_free(model->given, TRUE);
    g_free(model);
}

void
sim_model_on_boot(SimHost *host)
{
    ModelHost *self = host_of(host);

    if (self != NULL) {
        orr_tap_attach(host->node, &self->tap);
        sim_model_forget_watches(self);
        sim_model_begin_term(self);
        if (host->boots > 1) {
            sim_model_note_restart(self);
        }
        if (self->was_left_out &&
            !self->is_forgotten) { /* the cluster has refused to forget it */
            sim_model_drop_bases(self);
        }
        if (sim_model_is_of_older_era(self)) {
            sim_model_ignore_keys(self);
        }
        self->was_left_out = false;
    }
}

void
sim_model_on_step(SimHost *host)
{
    ModelHost *self = host_of(host);

    if (self != NULL) {
        const OrrSettings *settings = &host->config.settings;
        int64_t clock_ms = sim_model_clock(host);

        sim_model_note_clock(self->model, clock_ms);
        if (clock_ms < self->clock_ms - ORR_HLC_AHEAD_MAX_MS) {
            self->model->set_back_ns = host->world->now_ns;
        }
        self->clock_ms = clock_ms;
        if (settings->appendfsync == ORR_APPENDFSYNC_NO) {
            self->no_sync_ns = host->world->now_ns;
        }
        self->model->has_had_cache |=
            settings->maxmemory > 0 && settings->maxmemory_policy != ORR_EVICTION_NONE;
        /* A node that has refused its state files has no keyspace. */
        if (orr_node_keyspace(host->node) == NULL) {
            return;
        }
        check_clock(self->model, host, clock_ms);
        if (self->was_harmed) {
            self->was_harmed = false;
            sim_model_note_lost_copy(self,
                                     orr_keyspace_count(orr_node_keyspace(host->node)) == 0);
        }
    }
}

void
sim_model_on_change(SimHost *host)
{
    ModelHost *self = host_of(host);

    if (self != NULL && host->node != NULL) {
        sim_model_look(self);
    }
}

void
sim_model_on_death(SimHost *host)
{
    ModelHost *self = host_of(host);

    if (self != NULL) {
        /* A node that dies in the step in which it leaves lww may run lww again. */
        if (!self->runs_lww || orr_node_lww(host->node) != NULL) {
            sim_model_look(self);
        }
        self->died_offset = self->has_copy ? host->view.offset : self->died_offset;
        sim_model_note_slots(self);
        sim_model_note_mates(self);
        self->died_in_purge =
            orr_node_lww(host->node) != NULL && orr_lww_is_purging(orr_node_lww(host->node));
        self->died_ns = host->world->now_ns;
    }
}

/* The cluster may forget the old id, and so give up its writes, before the node starts again.
 */
void
sim_model_on_new_id(SimHost *host)
{
    ModelHost *self = host_of(host);

    if (self != NULL) {
        sim_model_note_lost_copy(self, true);
    }
}

/* The slot of a note that begins with the prefix; or ORR_SLOT_COUNT. */
static uint64_t
slot_of_note(const char *note, const char *prefix)
{
    return g_str_has_prefix(note, prefix) ? g_ascii_strtoull(note + strlen(prefix), NULL, 10)
                                          : ORR_SLOT_COUNT;
}

/* An operator has closed a slot whose target is dead, or has given away a slot whose owner is
 * dead. The keys of the dead shard are missing. */
static void
note_abandoned_slot(const ModelHost *host, const char *note)
{
    SimModel *model = host->model;
    uint64_t slot = slot_of_note(note, ORR_NOTE_TAKES_SLOT);

    if (slot >= ORR_SLOT_COUNT || !model->was_assigned[slot]) {
        slot = slot_of_note(note, ORR_NOTE_CLOSES_SLOT);
    } else { /* An owner that runs lww writes new keys until it hears of the new version. */
        OrrSlotView view = orr_slotmap_get(sim_host_slotmap(host->host), (uint16_t)slot);
        bool is_decided = orr_id_equal(&view.shard, &host->host->view.shard);

        model->free_at[slot] = MAX(model->free_at[slot], view.version + !is_decided);
    }
    if (slot >= ORR_SLOT_COUNT) {
        return;
    }
    model->was_abandoned[slot] = true;
    for (guint i = 0; i < model->keys->len; i++) {
        ModelKey *key = g_ptr_array_index(model->keys, i);

        key->is_ignored |= key->slot == slot;
    }
}

void
sim_model_on_trace(SimHost *host, const OrrTrace *trace)
{
    ModelHost *self = host_of(host);

    if (self == NULL) {
        return;
    }
    sim_model_note_members(self, trace);
    switch ((int)trace->kind) {
    case ORR_TRACE_BOOTED:
        self->is_blank |= trace->count == 1;
        break;
    case ORR_TRACE_PROMOTED:
        sim_model_begin_term(self);
        break;
    case ORR_TRACE_LEDGER_CLOSED:
        self->gap_ns = trace->value != 0 ? host->world->now_ns : self->gap_ns;
        break;
    case ORR_TRACE_NOTE:
        note_abandoned_slot(self, trace->text);
        break;
    default:
        break;
    }
}

void
sim_model_on_second(SimWorld *world)
{
    SimModel *model = sim_model_of(world);

    for (uint32_t i = 0; model != NULL && i < world->host_count; i++) {
        if (world->hosts[i].node != NULL && !sim_model_look(&model->hosts[i])) {
            sim_model_note_progress(&model->hosts[i]);
        }
    }
    for (guint i = 0; model != NULL && i < model->keys->len; i++) {
        sim_model_lww_settle(model, g_ptr_array_index(model->keys, i));
    }
}

/* ---- the end */

bool
sim_model_answers_for(const SimHost *host, const ModelKey *key, const ModelData *found)
{
    OrrSlotView slot = orr_slotmap_get(sim_host_slotmap(host), key->slot);
    uint64_t version;
    ModelDraft visible;

    sim_model_draft(&visible, found);
    sim_model_expire(&visible.data, sim_model_clock(host));
    return orr_node_serves_slot(host->node, sim_host_now(host).mono_ns, key->slot, &version) &&
           !orr_keyspace_is_hidden(orr_node_keyspace(host->node), key->slot) &&
           (slot.state != ORR_SLOT_MIGRATING || visible.data.type != MODEL_NONE);
}

static void
check_final(ModelHost *host)
{
    SimModel *model = host->model;
    ModelDraft found;
    ModelSight sight = {.host = host,
                        .found = &found.data,
                        .now_ms = sim_model_clock(host->host),
                        .is_primary = sim_model_look(host),
                        .moment = "the end"};

    sim_model_note_clock(model, sight.now_ms);
    for (guint i = 0; i < model->keys->len && !model->has_failed; i++) {
        sight.key = g_ptr_array_index(model->keys, i);
        if (!sight.key->is_ignored && sight.key->cluster == host->host->spec->cluster &&
            sim_model_read(host->host, sight.key, &found, NULL) &&
            sim_model_answers_for(host->host, sight.key, &found.data)) {
            sim_model_check(&sight);
            sim_model_check_async_rest(&sight);
        }
    }
}

void
sim_model_finish(SimWorld *world)
{
    SimModel *model = sim_model_of(world);

    if (model == NULL) {
        return;
    }
    for (uint32_t i = 0; i < world->host_count; i++) {
        if (sim_host_runs(&world->hosts[i]) && !sim_model_is_left_behind(&model->hosts[i])) {
            check_final(&model->hosts[i]);
        }
    }
    sim_model_check_ledgers(model);
}

char *
sim_model_name_window(const ModelWindow *window)
{
    GString *text = g_string_new(NULL);
    g_autofree char *base =
        sim_model_name_data(&window->writes[0]->after, window->sight->now_ms);
    unsigned first = window->count - MIN(window->count - 1, 8);

    g_string_printf(text, "%s%s", base, first > 1 ? ", ..." : "");
    for (unsigned i = first; i < window->count; i++) {
        g_autofree char *write =
            sim_model_name_write(window->sight->host->model, window->writes[i]);

        g_string_append_printf(text, ", %s%s", write,
                               (window->known >> i & 1) != 0 ? "" : " (may be missing)");
    }
    return g_string_free(text, FALSE);
}
