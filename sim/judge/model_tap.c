/* model_tap.c - follows the commands that nodes execute, and the answers that clients get. */
#include "model_state.h"

#include "operator.h"

#include <orrery/keyspace.h>
#include <orrery/slotmap.h>

void
sim_model_record(const ModelSight *sight, const ModelEffect *effect, const ModelData *after)
{
    if (orr_node_lww(sight->host->host->node) != NULL) {
        sim_model_lww_write(sight, effect, after);
    } else if (!sim_model_same(after, sight->found, 0)) {
        /* The target of a move may write a part before any owner has shown it since lww. */
        sight->key->is_adrift |= sight->key->merges;
        ModelWrite *write = sim_model_add_write(sight, effect, after);

        write->risk = effect->act == MODEL_EVICTS ? MODEL_AT_RISK : write->risk;
    }
}

static bool
is_one_of(const OrrTapCommand *command, const char *const *names)
{
    return g_strv_contains(names, command->name);
}

uint16_t
sim_model_slot_named(OrrBytes word)
{
    g_autofree char *text = g_strndup((const char *)word.data, word.size);

    return (uint16_t)(g_ascii_strtoull(text, NULL, 10) % ORR_SLOT_COUNT);
}

static bool
is_setslot_node(const OrrTapCommand *command)
{
    return strcmp(command->name, "cluster|setslot") == 0 && command->args[3].size == 4 &&
           g_ascii_strncasecmp((const char *)command->args[3].data, "node", 4) == 0;
}

static void
risk_named_slots(SimModel *model, const OrrTapCommand *command)
{
    size_t step = g_str_has_suffix(command->name, "range") ? 2 : 1;

    for (size_t i = 2; i + step <= command->arg_count; i += step) {
        sim_model_risk_slots(model,
                             (OrrSlotRange){sim_model_slot_named(command->args[i]),
                                            sim_model_slot_named(command->args[i + step - 1])});
    }
}

static void
note_operator(ModelHost *host, const OrrTapCommand *command)
{
    for (size_t i = 2; i < command->arg_count && strcmp(command->name, "cluster|addslots") == 0;
         i++) {
        sim_model_note_added(host, sim_model_slot_named(command->args[i]));
    }
    if (strcmp(command->name, "cluster|forget-lost") == 0) {
        sim_model_risk_slots(host->model, (OrrSlotRange){0, ORR_SLOT_COUNT - 1});
    } else if (strcmp(command->name, "cluster|flushslots") == 0 &&
               host->host->view.role == ORR_ROLE_PRIMARY) {
        sim_model_risk_shard(host, &host->host->view.shard);
    } else if (g_str_has_prefix(command->name, "cluster|delslots")) {
        risk_named_slots(host->model, command);
    } else if (strcmp(command->name, "cluster|failover") == 0 && command->arg_count > 2) {
        host->is_forced = true;
        host->forced_until_ns =
            host->model->world->now_ns + 3 * host->host->config.settings.node_timeout_ns;
    } else if (is_setslot_node(command) && command->client >= SIM_OPERATOR_FIRST) {
        host->model->was_assigned[sim_model_slot_named(command->args[2])] = true;
    }
}

/* RESET empties the node's map of slots, so the model looks before the command. A replica loses
 * only its own copy. */
static void
note_reset(ModelHost *host, const OrrTapCommand *command)
{
    OrrNodeView view;

    if (strcmp(command->name, "cluster|reset") != 0) {
        return;
    }
    orr_node_view(host->host->node, sim_host_now(host->host).mono_ns, &view);
    if (view.role == ORR_ROLE_PRIMARY) {
        if (orr_keyspace_count(orr_node_keyspace(host->host->node)) == 0) {
            sim_model_risk_shard(host, &view.shard);
        }
    } else {
        sim_model_note_slots(host);
        sim_model_note_mates(host);
    }
    host->resets_copy = view.role != ORR_ROLE_PRIMARY;
}

/* A RESET that waits or is refused has left the replica its keys. */
static void
note_reset_done(ModelHost *host)
{
    if (host->resets_copy && orr_keyspace_count(orr_node_keyspace(host->host->node)) == 0) {
        sim_model_note_lost_copy(host, true);
    }
    host->resets_copy = false;
}

/* SETSLOT NODE of a slot without an owner is the same as ADDSLOTS. */
static void
note_free_slot(const ModelHost *host, const OrrTapCommand *command)
{
    if (is_setslot_node(command)) {
        uint16_t slot = sim_model_slot_named(command->args[2]);
        OrrSlotView view = orr_slotmap_get(sim_host_slotmap(host->host), slot);

        if (orr_id_is_none(&view.shard)) {
            sim_model_note_added(host, slot);
        }
    }
}

/* Reads the keys of the command. Returns false if the model does not judge one of them. */
static bool
read_operands(ModelHost *host, const OrrTapCommand *command)
{
    ModelRun *run = &host->model->run;
    bool is_judged = true;

    for (size_t i = command->first_key; i <= command->last_key; i += command->key_step) {
        ModelOperand *operand = &run->operands[run->count];

        operand->key = sim_model_part(host, command->args[i], command->slot);
        for (uint32_t k = 0; k < run->count; k++) {
            is_judged &= run->operands[k].key != operand->key;
        }
        is_judged = is_judged && run->count < MODEL_KEYS_MAX && !operand->key->is_ignored &&
                    sim_model_read(host->host, operand->key, &operand->found, &operand->string);
        run->count += is_judged;
    }
    for (size_t i = command->first_key; i <= command->last_key; i += command->key_step) {
        for (ModelKey *part = sim_model_key(host, command->args[i]);
             !is_judged && command->writes && part != NULL; part = part->next_part) {
            part->is_ignored = true;
        }
    }
    return is_judged;
}

static ModelSight
sight_of(ModelHost *host, const OrrTapCommand *command, const ModelOperand *operand)
{
    return (ModelSight){.host = host,
                        .key = operand->key,
                        .found = &operand->found.data,
                        .command = command,
                        .now_ms = command->now_ms,
                        .is_primary = host->model->runs_at_primary};
}

static void
expect_no_change(ModelRun *run)
{
    for (uint32_t i = 0; i < run->count; i++) {
        ModelOperand *operand = &run->operands[i];

        operand->effect = (ModelEffect){.act = MODEL_READS};
        sim_model_draft(&operand->expected, &operand->found.data);
        sim_model_expire(&operand->expected.data, run->command->now_ms);
    }
}

static bool
owns_slot(const ModelHost *host, OrrSlotView slot)
{
    return sim_roster_index(host->model->world->names, SIM_ROSTER_SHARD, &slot.shard) ==
           host->shard;
}

/* Each shard gets a command on a whole spread hash. One without a part runs it on nothing, in
 * the slot of the name, also if that key is elsewhere. */
static bool
is_elsewhere(const ModelHost *host, const OrrTapCommand *command)
{
    static const char *const WRITES[] = {"del", "unlink", "persist", "pexpireat", NULL};
    const ModelOperand *operand = host->model->run.operands;
    OrrSlotView slot = orr_slotmap_get(sim_host_slotmap(host->host), operand->key->slot);

    return host->model->has_parts && operand->found.data.type == MODEL_NONE &&
           (!command->writes || is_one_of(command, WRITES)) &&
           (!owns_slot(host, slot) || slot.state == ORR_SLOT_MIGRATING);
}

/* The owner may have missed the move that brought this copy, and has written the key since. The
 * removal of the copy then changes nothing. If a client reads it, that still fails. */
static bool
is_outdated_copy(const ModelHost *host, const ModelKey *key, const ModelData *found)
{
    OrrSlotView slot = orr_slotmap_get(sim_host_slotmap(host->host), key->slot);

    return !owns_slot(host, slot) && orr_node_lww(host->host->node) == NULL &&
           key->tip->shard != host->shard && !sim_model_is_result(host->model, key->tip, found);
}

/* A replica that lacks a key of an open slot sends its client to the target, also if it only
 * lags. The target's miss is then that replica's old answer. */
static bool
may_answer_for_replica(const ModelHost *host, const OrrTapCommand *command)
{
    const SimScenario *scenario = host->model->world->scenario;
    bool reads_replicas = false;

    for (unsigned i = 0; i < scenario->fleet_count; i++) {
        reads_replicas |= scenario->fleets[i].read_replicas;
    }
    return reads_replicas && !command->writes &&
           host->model->run.operands->found.data.type == MODEL_NONE &&
           orr_slotmap_get(sim_host_slotmap(host->host), command->slot).state ==
               ORR_SLOT_IMPORTING;
}

static bool
is_delete(const OrrTapCommand *command)
{
    return strcmp(command->name, "del") == 0 || strcmp(command->name, "unlink") == 0;
}

void
sim_model_delete_other_parts(ModelHost *host, const ModelKey *key)
{
    ModelKey *first = sim_model_key(host, key->name);

    if (!host->model->has_parts || !host->model->has_had_cache ||
        orr_node_lww(host->host->node) == NULL) {
        return;
    }
    if (key == first) {
        int64_t stamp_ms =
            MAX(orr_tap_last_stamp(host->host->node).wall_ms, sim_model_clock(host->host));

        first->blind_ms = MAX(first->blind_ms, stamp_ms);
        first->blind_stamp = orr_tap_last_stamp(host->host->node);
        first->blind_ns = host->model->world->now_ns;
    }
    if (key->next_part != NULL) {
        host->tap.evicted(host, key->name);
    }
}

/* A forwarded deadline may have passed on its way. It then deletes the hash, also if the member
 * has only its expiry. */
static bool
brings_past_deadline(const OrrTapCommand *command)
{
    int64_t deadline_ms;

    return strcmp(command->name, "pexpireat") == 0 && command->arg_count > 2 &&
           sim_model_number((ModelText[]){sim_model_text(command->args[2])}, &deadline_ms) &&
           deadline_ms - command->wall_ahead_ms <= command->now_ms;
}

static void
note_unseen_writes(ModelHost *host, const OrrTapCommand *command)
{
    for (size_t i = command->first_key; i <= command->last_key; i += command->key_step) {
        for (ModelKey *part = sim_model_key(host, command->args[i]); part != NULL;
             part = part->next_part) {
            part->unseen_writer = host;
        }
    }
}

static void
on_before(void *context, const OrrTapCommand *command)
{
    static const char *const MOVES[] = {"migrate", "restore-asking", NULL};
    ModelHost *host = context;
    SimModel *model = host->model;
    ModelRun *run = &model->run;

    run->count = 0;
    note_free_slot(host, command);
    note_reset(host, command);
    sim_model_warm_before(host, command);
    sim_model_watch_before(host, command);
    if (sim_model_is_flush(command)) {
        sim_model_flush_before(host, command);
        return;
    }
    if (strcmp(command->name, "exec") == 0) {
        model->in_exec = true;
        model->exec_first = model->writes->len;
    }
    if (command->writes && command->first_key != 0 && sim_model_is_left_behind(host)) {
        note_unseen_writes(host, command);
    }
    if (command->is_on_all_slots && !model->has_failed && !sim_model_is_left_behind(host)) {
        sim_model_spread_before(host, command);
        return;
    }
    if (model->has_failed || command->first_key == 0 || is_one_of(command, MOVES) ||
        sim_model_is_left_behind(host) || !read_operands(host, command)) {
        run->count = 0;
        return;
    }
    bool deletes = is_delete(command);

    if (brings_past_deadline(command)) {
        sim_model_delete_other_parts(host, run->operands->key);
    }
    if (is_elsewhere(host, command) ||
        (deletes && model->has_parts &&
         is_outdated_copy(host, run->operands->key, &run->operands->found.data))) {
        if (deletes) {
            sim_model_delete_other_parts(host, run->operands->key);
        }
        run->count = 0;
        return;
    }
    sim_model_note_clock(model, command->now_ms);
    /* A command on a whole spread hash also meets the copies that a move has made. */
    model->runs_at_primary =
        sim_model_look(host) && !may_answer_for_replica(host, command) &&
        (!model->has_parts ||
         owns_slot(host, orr_slotmap_get(sim_host_slotmap(host->host), command->slot)));
    run->command = command;
    expect_no_change(run);
    model->knows_command = run->count > 0 && sim_model_execute(run);
    for (uint32_t i = 0; i < run->count; i++) {
        ModelSight sight = sight_of(host, command, &run->operands[i]);

        sim_model_check(&sight);
        sim_model_note_reached(&sight);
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

void
sim_model_check_result(const ModelSight *sight, const ModelData *wanted, const ModelData *after)
{
    ModelDraft visible;

    sim_model_draft(&visible, after);
    sim_model_expire(&visible.data, sight->now_ms);
    if (!sim_model_same(&visible.data, wanted, 0)) {
        g_autofree char *got = sim_model_name_data(&visible.data, sight->now_ms);
        g_autofree char *expected = sim_model_name_data(wanted, sight->now_ms);

        sim_model_fail(sight, "a command leaves wrong data", "expected %s after it, found %s",
                       expected, got);
    }
}

/* A new part of a hash may take the deadline of another part on its node. */
static void
inherit_deadline(ModelHost *host, ModelOperand *operand, int64_t deadline_ms)
{
    ModelData *expected = &operand->expected.data;

    if (operand->effect.act != MODEL_PUTS_FIELDS && operand->effect.act != MODEL_ADDS) {
        return;
    }
    for (const ModelKey *part = sim_model_key(host, operand->key->name);
         part != NULL && expected->type == MODEL_HASH && expected->deadline_ms == 0;
         part = part->next_part) {
        ModelDraft other;

        if (part != operand->key && sim_model_read(host->host, part, &other, NULL) &&
            other.data.deadline_ms == deadline_ms) {
            expected->deadline_ms = deadline_ms;
        }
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
        inherit_deadline(host, operand, after.data.deadline_ms);
        sim_model_check_result(&sight, &operand->expected.data, &after.data);
    } else {
        operand->effect = (ModelEffect){.act = command->writes ? MODEL_UNKNOWN : MODEL_READS};
    }
    if (operand->effect.act != MODEL_READS) {
        guint first_write = host->model->writes->len;

        sim_model_record(&sight, &operand->effect, &after.data);
        sim_model_warm_after(&sight, &after.data, first_write);
    }
    if (operand->effect.act == MODEL_DELETES || is_delete(command)) {
        sim_model_delete_other_parts(host, operand->key);
    }
}

static uint64_t
hash_of(const GString *text)
{
    return sim_model_text(orr_bytes(text->str, text->len)).hash | 1;
}

static void
add_answer(SimModel *model, const OrrTapCommand *command, ModelAnswer answer)
{
    answer.at_ns = model->world->now_ns;
    answer.connection = command->client;
    answer.end_write = model->writes->len;
    for (guint i = answer.first_write; i < answer.end_write; i++) {
        ModelWrite *write = model_write_at(model->writes, i);

        write->group = write->host != SIM_NONE && write->effect.act != MODEL_EVICTS
                           ? answer.first_write + 1
                           : 0;
    }
    g_array_append_val(model->answers, answer);
}

/* Returns true if the model knows what the command must answer and do. */
static bool
is_predictable(const SimModel *model, const OrrTapCommand *command)
{
    const ModelRun *run = &model->run;

    for (uint32_t i = 0; i < run->count; i++) {
        if (is_empty_hash(&run->operands[i].found.data, command->now_ms)) {
            return false;
        }
    }
    return model->knows_command;
}

/* A node may refuse a write for a reason outside of the key, such as its size. With parts, a
 * string may share its name with a hash, and COPY refuses such a name. */
static bool
is_refusal(const SimModel *model, const OrrTapCommand *command, OrrBytes reply)
{
    if (model->run.operands->key->next_part != NULL && strcmp(command->name, "copy") == 0 &&
        g_str_has_prefix(model->given->str, "-WRONGTYPE")) {
        return true;
    }
    return command->writes && reply.size > 4 && memcmp(reply.data, "-ERR", 4) == 0 &&
           !orr_bytes_equal(reply, orr_bytes_of_string("-ERR no such key\r\n"));
}

static void
on_after(void *context, const OrrTapCommand *command, OrrBytes reply, bool is_whole)
{
    ModelHost *host = context;
    SimModel *model = host->model;
    ModelRun *run = &model->run;
    bool is_exec = strcmp(command->name, "exec") == 0;
    bool is_known = run->count > 0 && is_predictable(model, command);
    ModelAnswer answer = {.first_write = is_exec ? model->exec_first : model->writes->len,
                          .has_pairs = strcmp(command->name, "hgetall") == 0};

    note_reset_done(host);
    sim_model_watch_after(host, command, reply);
    if (sim_model_is_flush(command)) {
        sim_model_flush_after(host, command, reply.size > 0 && reply.data[0] == '+');
        return;
    }
    if (model->replaced != NULL) {
        sim_model_spread_after(host, command, reply.size > 0 && reply.data[0] != '-');
        return;
    }
    if (command->first_key == 0 && !is_exec) {
        if (reply.size == 0 || reply.data[0] != '-') {
            note_operator(host, command);
        }
        return;
    }
    g_string_truncate(model->given, 0);
    sim_model_show_reply(model->given, reply, answer.has_pairs);
    if (is_known && is_refusal(model, command, reply)) {
        run->command = command;
        g_string_assign(run->reply, model->given->str);
        expect_no_change(run);
    }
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
        answer.key = is_exec ? NULL : sim_model_key(host, command->args[command->first_key]);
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
note_eviction(ModelHost *host, ModelKey *key)
{
    ModelDraft found;
    ModelSight sight = {host, key, &found.data, .now_ms = sim_model_clock(host->host),
                        .moment = "an eviction"};

    if (host->model->has_failed || sight.key->is_ignored || sim_model_is_left_behind(host) ||
        !sim_model_read(host->host, sight.key, &found, NULL) ||
        is_outdated_copy(host, key, &found.data)) {
        return;
    }
    sight.is_primary = sim_model_look(host);
    if (orr_node_lww(host->host->node) != NULL) {
        sight.found = &sight.key->tip->after; /* the member has dropped the key already */
    } else {
        sim_model_check(&sight);
    }
    if (sight.found == &found.data && host->host->settings_due == 0 &&
        !may_evict(&host->host->config.settings, &found.data)) {
        sim_model_fail(&sight, "a key is evicted against the policy", "expected it to stay");
    }
    sim_model_record(&sight, &(ModelEffect){.act = MODEL_EVICTS}, &(ModelData){0});
}

static bool
owns(const ModelHost *host, const ModelKey *part)
{
    OrrSlotView slot = orr_slotmap_get(sim_host_slotmap(host->host), part->slot);

    return sim_roster_index(host->model->world->names, SIM_ROSTER_SHARD, &slot.shard) ==
           host->shard;
}

/* The node does not say which part of a spread hash it evicts, so each that it may evict
 * counts. */
static void
on_evicted(void *context, OrrBytes name)
{
    ModelHost *host = context;
    ModelKey *first = sim_model_key(host, name);

    for (ModelKey *part = first; part != NULL; part = part->next_part) {
        ModelDraft found;

        if (first->next_part == NULL ||
            (orr_node_lww(host->host->node) != NULL
                 ? part->tip->number != 0 &&
                       (part->tip->shard == host->shard || owns(host, part))
                 : sim_model_read(host->host, part, &found, NULL) && found.data.count > 0 &&
                       may_evict(&host->host->config.settings, &found.data))) {
            note_eviction(host, part);
        }
    }
}

OrrTap
sim_model_tap(ModelHost *host)
{
    return (OrrTap){on_before, on_after, on_evicted, host};
}

/* ---- answers at the client */

static bool
is_about(const ModelAnswer *answer, const char *name, size_t size, bool is_tag)
{
    return answer->key == NULL ||
           ((is_tag ? answer->key->name.size > size : answer->key->name.size == size) &&
            memcmp(answer->key->name.data, name, size) == 0);
}

/* The oldest answer that fits the operation and that the client has not got yet; or NULL. */
static ModelAnswer *
find_answer(SimModel *model, const SimCall *call, SimConnection connection, OrrBytes reply)
{
    size_t size;
    const char *name = sim_history_key_text(model->world->history, call->key, &size);
    ModelAnswer *oldest = NULL;

    for (guint i = model->answers->len; i-- > 0;) {
        ModelAnswer *answer = &g_array_index(model->answers, ModelAnswer, i);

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
    SimModel *model = sim_model_of(world);
    const SimCall *call = sim_history_at(world->history, op);
    ModelAnswer *answer = model != NULL ? find_answer(model, call, connection, reply) : NULL;

    if (model != NULL) {
        sim_model_check_reach(model, op, reply);
    }
    if (answer != NULL) {
        answer->is_taken = true;
        for (guint i = answer->first_write; i < answer->end_write; i++) {
            ModelWrite *write = model_write_at(model->writes, i);

            write->acknowledged = write->host != SIM_NONE;
        }
    } else if (model != NULL && !model->has_parts && connection != 0 && reply.size > 0) {
        g_autoptr(GString) note = g_string_new(NULL);

        g_string_printf(note, "no node gave this answer: %s of %s at %.3f s got ",
                        sim_operation_name((SimOperation)call->kind),
                        sim_history_key_text(world->history, call->key, NULL),
                        sim_model_seconds(model, world->now_ns));
        sim_model_show_reply(note, reply, false);
        sim_model_report(model, g_strchomp(note->str));
    }
}
