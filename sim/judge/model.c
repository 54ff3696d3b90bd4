/* model.c - follows the commands that nodes execute, and the answers that clients get. */
#include "judge_state.h"
#include "model_state.h"

#include <orrery/keyspace.h>
#include <orrery/slotmap.h>
#include <orrery/slots.h>

/* A reply that a node has made. */
typedef struct Answer {
    OrrTime at_ns;
    uint64_t connection;
    const ModelKey *key; /* the first one; NULL for a transaction */
    uint64_t hash;       /* of the reply as text; 0: unknown */
    guint first_write;   /* the command made the writes from this index of SimModel.writes */
    guint end_write;     /* to before this one */
    bool has_pairs;
    bool is_taken;
} Answer;

static SimModel *
model_of(const SimWorld *world)
{
    SimModel *model = world->judge != NULL ? world->judge->model : NULL;

    return model != NULL && !model->has_failed ? model : NULL;
}

static ModelHost *
host_of(const SimHost *host)
{
    SimModel *model = model_of(host->world);

    return model != NULL ? &model->hosts[host->index] : NULL;
}

/* ---- notes */

static double
seconds(const SimModel *model, OrrTime at_ns)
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
                           seconds(model, write->at_ns));
}

char *
sim_model_name_data(const ModelData *data, int64_t now_ms)
{
    GString *text = g_string_new(NULL);

    sim_model_show(text, data, now_ms);
    return g_string_free(text, FALSE);
}

static void
report(SimModel *model, const char *note)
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
    g_autoptr(GString) command = g_string_new(sight->command != NULL ? "" : "the end");
    va_list arguments;

    if (sight->command != NULL) {
        show_command(command, sight->command);
    }
    g_string_printf(note, "%s: %s on %s at %.3f s (%s) is ", what,
                    (const char *)sight->key->name.data, sight->host->host->spec->name,
                    seconds(model, model->world->now_ns), command->str);
    sim_model_show(note, sight->found, sight->now_ms);
    g_string_append(note, "; ");
    va_start(arguments, format);
    g_string_append_vprintf(note, format, arguments);
    va_end(arguments);
    report(model, note->str);
}

/* ---- clocks */

static void
note_clock(SimModel *model, int64_t ms)
{
    GArray *peaks = model->peaks;
    guint kept = peaks->len;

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

static int64_t
clock_of(const SimHost *host)
{
    return orr_node_cluster_ms(host->node, sim_host_now(host));
}

/* ---- keys and writes */

static void
free_write(gpointer data)
{
    ModelWrite *write = data;

    g_free(write->after.items);
    g_free(write);
}

static void
free_key(gpointer data)
{
    ModelKey *key = data;

    g_ptr_array_unref(key->writes);
    g_free(key->id);
    g_free(key);
}

static ModelKey *
get_key(const ModelHost *host, OrrBytes name)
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
    key = g_new(ModelKey, 1);
    *key = (ModelKey){.id = g_memdup2(id->str, id->len + 1),
                      .cluster = cluster,
                      .slot = orr_slot_of_key(name),
                      .is_ignored = strlen(id->str) != id->len,
                      .writes = g_ptr_array_new_with_free_func(free_write),
                      .tip = g_new0(ModelWrite, 1),
                      .seen_at = SIM_NONE};
    key->name = orr_bytes(key->id + 1, name.size);
    key->tip->key = key;
    key->tip->host = SIM_NONE;
    g_ptr_array_add(key->writes, key->tip);
    g_ptr_array_add(model->keys, key);
    g_hash_table_insert(model->by_id, key->id, key);
    return key;
}

static ModelWrite *
add_write(const ModelSight *sight, const ModelEffect *effect, const ModelData *after)
{
    SimModel *model = sight->host->model;
    ModelKey *key = sight->key;
    ModelWrite *write = g_new(ModelWrite, 1);

    *write = (ModelWrite){.key = key,
                          .parent = key->tip,
                          .number = model->writes->len + 1,
                          .depth = key->tip->depth + 1,
                          .host = sight->host->host->index,
                          .shard = sight->host->shard,
                          .at_ns = model->world->now_ns,
                          .clock_ms = sight->now_ms,
                          .effect = *effect,
                          .after = sim_model_copy(after),
                          .merges = orr_node_lww(sight->host->host->node) != NULL};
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

static void
check(const ModelSight *sight)
{
    if (orr_node_lww(sight->host->host->node) != NULL) {
        sight->key->is_ignored = true;
    } else {
        sim_model_async_check(sight);
    }
}

/* ---- commands */

static bool
is_one_of(const OrrTapCommand *command, const char *const *names)
{
    return g_strv_contains(names, command->name);
}

static void
note_operator(ModelHost *host, const OrrTapCommand *command)
{
    static const char *const GIVE_UP[] = {"flushall",
                                          "flushdb",
                                          "cluster|reset",
                                          "cluster|delslots",
                                          "cluster|flushslots",
                                          "cluster|delslotsrange",
                                          "cluster|forget-lost",
                                          NULL};

    if (is_one_of(command, GIVE_UP)) {
        sim_model_risk_all(host->model);
    } else if (strcmp(command->name, "cluster|failover") == 0 && command->arg_count > 2) {
        host->is_forced = true;
    }
}

/* Reads the keys of the command. Returns false if the model does not judge one of them. */
static bool
read_operands(ModelHost *host, const OrrTapCommand *command)
{
    ModelRun *run = &host->model->run;
    bool is_spread = host->host->config.settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD &&
                     command->name[0] == 'h';
    bool is_judged = !is_spread;

    for (size_t i = command->first_key; i <= command->last_key; i += command->key_step) {
        ModelOperand *operand = &run->operands[run->count];

        operand->key = get_key(host, command->args[i]);
        operand->effect = (ModelEffect){.act = MODEL_READS};
        for (uint32_t k = 0; k < run->count; k++) {
            is_judged &= run->operands[k].key != operand->key;
        }
        is_judged = is_judged && run->count < MODEL_KEYS_MAX && !operand->key->is_ignored &&
                    sim_model_read(host->host, operand->key, &operand->found,
                                   run->count == 0 ? &run->string : NULL);
        run->count += is_judged;
    }
    for (size_t i = command->first_key; i <= command->last_key; i += command->key_step) {
        if (!is_judged && (command->writes || is_spread)) {
            get_key(host, command->args[i])->is_ignored = true;
        }
    }
    return is_judged;
}

static ModelSight
sight_of(ModelHost *host, const OrrTapCommand *command, const ModelOperand *operand)
{
    return (ModelSight){host,    operand->key,    &operand->found.data,
                        command, command->now_ms, host->model->runs_at_primary};
}

static void
on_before(void *context, const OrrTapCommand *command)
{
    static const char *const MOVES[] = {"migrate", "restore-asking", NULL};
    ModelHost *host = context;
    SimModel *model = host->model;
    ModelRun *run = &model->run;

    run->count = 0;
    if (strcmp(command->name, "exec") == 0) {
        model->in_exec = true;
        model->exec_first = model->writes->len;
    }
    if (model->has_failed || command->first_key == 0 || is_one_of(command, MOVES) ||
        !read_operands(host, command)) {
        run->count = 0;
        return;
    }
    note_clock(model, command->now_ms);
    model->runs_at_primary = sim_model_look(host);
    for (uint32_t i = 0; i < run->count; i++) {
        ModelOperand *operand = &run->operands[i];

        sim_model_draft(&operand->expected, &operand->found.data);
        sim_model_expire(&operand->expected.data, command->now_ms);
    }
    run->command = command;
    model->knows_command = run->count > 0 && sim_model_execute(run);
    for (uint32_t i = 0; i < run->count; i++) {
        ModelSight sight = sight_of(host, command, &run->operands[i]);

        check(&sight);
    }
}

/* As in Redis, a hash whose fields have all expired exists until the node has deleted them. */
static bool
is_empty_hash(const ModelData *found, int64_t now_ms)
{
    ModelDraft rest;

    sim_model_draft(&rest, found);
    sim_model_expire(&rest.data, now_ms);
    return rest.data.count == 0 && found->type == MODEL_HASH &&
           (found->deadline_ms == 0 || found->deadline_ms > now_ms);
}

static void
check_result(const ModelSight *sight, const ModelOperand *operand, const ModelData *after)
{
    ModelDraft visible;

    sim_model_draft(&visible, after);
    sim_model_expire(&visible.data, sight->now_ms);
    if (!sim_model_same(&visible.data, &operand->expected.data, 0)) {
        g_autofree char *got = sim_model_name_data(&visible.data, sight->now_ms);
        g_autofree char *expected = sim_model_name_data(&operand->expected.data, sight->now_ms);

        sim_model_fail(sight, "a command leaves wrong data", "expected %s after it, found %s",
                       expected, got);
    }
}

static void
take_result(ModelHost *host, const OrrTapCommand *command, ModelOperand *operand, bool is_known)
{
    ModelSight sight = sight_of(host, command, operand);
    ModelDraft after;

    if (!sim_model_read(host->host, operand->key, &after, NULL)) {
        operand->key->is_ignored = true;
        return;
    }
    if (is_known) {
        check_result(&sight, operand, &after.data);
    } else if (!host->model->knows_command) {
        operand->effect = (ModelEffect){.act = command->writes ? MODEL_UNKNOWN : MODEL_READS};
    } else if (operand->effect.act == MODEL_READS && command->writes) {
        operand->effect.act = MODEL_UNKNOWN;
    }
    if (operand->effect.act != MODEL_READS &&
        !sim_model_same(&after.data, &operand->found.data, 0)) {
        add_write(&sight, &operand->effect, &after.data);
    }
}

static uint64_t
hash_of(const GString *text)
{
    return sim_model_text(orr_bytes(text->str, text->len)).hash | 1;
}

static void
add_answer(SimModel *model, const OrrTapCommand *command, Answer answer)
{
    answer.at_ns = model->world->now_ns;
    answer.connection = command->client;
    answer.end_write = model->writes->len;
    g_array_append_val(model->answers, answer);
}

/* Returns true if the model knows what the command must answer and do. */
static bool
is_predictable(const SimModel *model, const OrrTapCommand *command, OrrBytes reply)
{
    const ModelRun *run = &model->run;

    for (uint32_t i = 0; i < run->count; i++) {
        if (is_empty_hash(&run->operands[i].found.data, command->now_ms)) {
            return false;
        }
    }
    /* A node may refuse a write, for example for its size. */
    return model->knows_command &&
           (reply.size == 0 || reply.data[0] != '-' || !command->writes);
}

static void
on_after(void *context, const OrrTapCommand *command, OrrBytes reply, bool is_whole)
{
    ModelHost *host = context;
    SimModel *model = host->model;
    ModelRun *run = &model->run;
    bool is_exec = strcmp(command->name, "exec") == 0;
    bool is_known = run->count > 0 && is_predictable(model, command, reply);
    Answer answer = {.first_write = is_exec ? model->exec_first : model->writes->len,
                     .has_pairs = strcmp(command->name, "hgetall") == 0};

    if (command->first_key == 0 && !is_exec) {
        if (reply.size == 0 || reply.data[0] != '-') {
            note_operator(host, command);
        }
        return;
    }
    g_string_truncate(model->given, 0);
    sim_model_show_reply(model->given, reply, answer.has_pairs);
    answer.hash = is_whole ? hash_of(model->given) : is_known ? hash_of(run->reply) : 0;
    if (is_known && answer.hash != hash_of(run->reply)) {
        ModelSight sight = sight_of(host, command, run->operands);

        sim_model_fail(&sight, "a command gives a wrong answer", "expected %s, got %s",
                       g_strchomp(run->reply->str), g_strchomp(model->given->str));
    }
    for (uint32_t i = 0; i < run->count; i++) {
        take_result(host, command, &run->operands[i], is_known);
    }
    run->count = 0;
    model->in_exec &= !is_exec;
    if (!model->in_exec) {
        answer.key = is_exec ? NULL : get_key(host, command->args[command->first_key]);
        add_answer(model, command, answer);
    }
}

static bool
may_evict(const OrrSettings *settings, const ModelData *data)
{
    OrrEviction policy = settings->maxmemory_policy;

    return settings->maxmemory > 0 && policy != ORR_EVICTION_NONE &&
           (data->deadline_ms != 0 || policy == ORR_EVICTION_ALLKEYS_LRU ||
            policy == ORR_EVICTION_ALLKEYS_LFU || policy == ORR_EVICTION_ALLKEYS_RANDOM);
}

static void
on_evicted(void *context, OrrBytes name)
{
    ModelHost *host = context;
    ModelDraft found;
    ModelSight sight = {host, get_key(host, name), &found.data, .now_ms = clock_of(host->host)};

    if (host->model->has_failed || sight.key->is_ignored ||
        !sim_model_read(host->host, sight.key, &found, NULL)) {
        return;
    }
    sight.is_primary = sim_model_look(host);
    check(&sight);
    if (!sight.key->is_ignored && !may_evict(&host->host->config.settings, &found.data)) {
        sim_model_fail(&sight, "a key is evicted against the policy", "expected it to stay");
    }
    add_write(&sight, &(ModelEffect){.act = MODEL_EVICTS}, &(ModelData){0})->risk =
        MODEL_AT_RISK;
}

/* ---- answers at the client */

static bool
is_about(const Answer *answer, const char *name, size_t size, bool is_tag)
{
    return answer->key == NULL ||
           ((is_tag ? answer->key->name.size > size : answer->key->name.size == size) &&
            memcmp(answer->key->name.data, name, size) == 0);
}

/* The oldest answer that fits the operation and that the client has not got yet; or NULL. */
static Answer *
find_answer(SimModel *model, const SimCall *call, SimConnection connection, OrrBytes reply)
{
    size_t size;
    const char *name = sim_history_key_text(model->world->history, call->key, &size);
    Answer *oldest = NULL;

    for (guint i = model->answers->len; i-- > 0;) {
        Answer *answer = &g_array_index(model->answers, Answer, i);

        if (answer->at_ns < call->invoked_ns) {
            break;
        }
        if (answer->connection != connection || answer->is_taken ||
            !is_about(answer, name, size, call->kind >= SIM_DO_STRINGS)) {
            continue;
        }
        g_string_truncate(model->given, 0);
        sim_model_show_reply(model->given, reply, answer->has_pairs);
        if (reply.size == 0 || answer->hash == 0 || answer->hash == hash_of(model->given)) {
            oldest = answer;
        }
    }
    return oldest;
}

void
sim_model_on_answer(SimWorld *world, size_t op, SimConnection connection, OrrBytes reply)
{
    SimModel *model = model_of(world);
    const SimCall *call = sim_history_at(world->history, op);
    Answer *answer = model != NULL ? find_answer(model, call, connection, reply) : NULL;

    if (answer != NULL) {
        answer->is_taken = true;
        for (guint i = answer->first_write; i < answer->end_write; i++) {
            model_write_at(model->writes, i)->acknowledged = true;
        }
    } else if (model != NULL && connection != 0 && reply.size > 0 &&
               world->scenario->settings.hash_slot_by != ORR_HASH_SLOT_BY_FIELD) {
        g_autoptr(GString) note = g_string_new(NULL);

        g_string_printf(note, "no node gave this answer: %s of %s at %.3f s got ",
                        sim_operation_name((SimOperation)call->kind),
                        sim_history_key_text(world->history, call->key, NULL),
                        seconds(model, world->now_ns));
        sim_model_show_reply(note, reply, false);
        report(model, g_strchomp(note->str));
    }
}

/* ---- the world */

SimModel *
sim_model_new(SimWorld *world)
{
    SimModel *model = g_new(SimModel, 1);

    *model = (SimModel){
        .world = world,
        .hosts = g_new(ModelHost, world->host_count),
        .shards = g_array_new(FALSE, FALSE, sizeof(ModelShard)),
        .by_id = g_hash_table_new(g_str_hash, g_str_equal),
        .keys = g_ptr_array_new_with_free_func(free_key),
        .writes = g_ptr_array_new(),
        .peaks = g_array_new(FALSE, FALSE, sizeof(ModelPeak)),
        .answers = g_array_new(FALSE, FALSE, sizeof(Answer)),
        .run = {.operands = g_new(ModelOperand, MODEL_KEYS_MAX + 1), .reply = g_string_new("")},
        .scratch = g_string_new(""),
        .given = g_string_new("")};
    for (uint32_t i = 0; i < world->host_count; i++) {
        model->hosts[i] =
            (ModelHost){.model = model,
                        .host = &world->hosts[i],
                        .tap = {on_before, on_after, on_evicted, &model->hosts[i]},
                        .shard = SIM_NONE,
                        .unsynced_ns = ORR_NEVER,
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
        self->term++;
        if (host->boots > 1) {
            sim_model_note_restart(self);
        }
    }
}

void
sim_model_on_step(SimHost *host)
{
    ModelHost *self = host_of(host);

    if (self != NULL) {
        note_clock(self->model, clock_of(host));
        if (self->was_harmed) {
            sim_model_note_recovery(self);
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
        sim_model_look(self);
        self->died_ns = host->world->now_ns;
    }
}

void
sim_model_on_trace(SimHost *host, const OrrTrace *trace)
{
    ModelHost *self = host_of(host);
    uint32_t other;

    if (self == NULL) {
        return;
    }
    switch ((int)trace->kind) {
    case ORR_TRACE_SLOTS_CLAIMED:
    case ORR_TRACE_SLOTS_LOST:
        self->model->has_moved_slots |= host->world->begun;
        self->term++;
        break;
    case ORR_TRACE_PROMOTED:
        self->term++;
        break;
    case ORR_TRACE_LEDGER_CLOSED:
        self->gap_ns = trace->value != 0 ? host->world->now_ns : self->gap_ns;
        break;
    case ORR_TRACE_MEMBER_FORGOTTEN:
        other = sim_roster_index(host->world->names, SIM_ROSTER_NODE, &trace->other);
        if (other < host->world->host_count) {
            self->model->hosts[other].has_copy = false;
        }
        break;
    default:
        break;
    }
}

void
sim_model_on_second(SimWorld *world)
{
    SimModel *model = model_of(world);

    for (uint32_t i = 0; model != NULL && i < world->host_count; i++) {
        if (world->hosts[i].node != NULL && !sim_model_look(&model->hosts[i])) {
            sim_model_note_progress(&model->hosts[i]);
        }
    }
}

/* ---- the end */

/* True if clients that ask this node now get its data of the key. While a slot moves key by
 * key, they get the target's data for a key that the source lacks. */
static bool
answers_for(const SimHost *host, const ModelKey *key, const ModelData *found)
{
    OrrSlotView slot = orr_slotmap_get(sim_host_slotmap(host), key->slot);
    uint64_t version;

    return orr_node_serves_slot(host->node, sim_host_now(host).mono_ns, key->slot, &version) &&
           !orr_keyspace_is_hidden(orr_node_keyspace(host->node), key->slot) &&
           (slot.state != ORR_SLOT_MIGRATING || found->type != MODEL_NONE);
}

static void
check_final(ModelHost *host)
{
    SimModel *model = host->model;
    ModelDraft found;
    ModelSight sight = {
        host, NULL, &found.data, NULL, clock_of(host->host), sim_model_look(host)};

    note_clock(model, sight.now_ms);
    for (guint i = 0; i < model->keys->len && !model->has_failed; i++) {
        sight.key = g_ptr_array_index(model->keys, i);
        if (!sight.key->is_ignored && sight.key->cluster == host->host->spec->cluster &&
            sim_model_read(host->host, sight.key, &found, NULL) &&
            answers_for(host->host, sight.key, &found.data)) {
            check(&sight);
        }
    }
}

void
sim_model_finish(SimWorld *world)
{
    SimModel *model = model_of(world);

    if (model == NULL) {
        return;
    }
    for (uint32_t i = 0; i < world->host_count; i++) {
        if (sim_host_runs(&world->hosts[i])) {
            check_final(&model->hosts[i]);
        }
    }
    sim_model_check_ledgers(model);
}
