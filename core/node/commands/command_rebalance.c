/* command_rebalance.c - CLUSTER REBALANCE: submits, steers and shows the cluster's plan. */
#include "node/commands/command_rebalance.h"

#include "node/moves/ranges/ranges.h"
#include "node/rebalance/keeper.h"
#include "node/rebalance/map_plan.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

/* The status */

/* Writes fields either into a reply or as lines of INFO. */
typedef struct Fields {
    OrrReply *reply;
    GString *lines;
    size_t count;
} Fields;

static void
add_text(Fields *fields, const char *name, const char *text)
{
    fields->count++;
    if (fields->lines != NULL) {
        g_string_append_printf(fields->lines, "rebalance_%s:%s\r\n", name, text);
    } else {
        orr_reply_bulk_string(fields->reply, name);
        orr_reply_bulk_string(fields->reply, text);
    }
}

static void
add_number(Fields *fields, const char *name, uint64_t number)
{
    fields->count++;
    if (fields->lines != NULL) {
        g_string_append_printf(fields->lines, "rebalance_%s:%" G_GUINT64_FORMAT "\r\n", name,
                               number);
    } else {
        orr_reply_bulk_string(fields->reply, name);
        orr_reply_integer(fields->reply, (int64_t)number);
    }
}

static void
add_status(const OrrNode *node, Fields *fields)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    OrrRebalanceView view;

    orr_node_rebalance_view(node, &view);
    add_number(fields, "version", view.version);
    add_number(fields, "map", view.map);
    add_text(fields, "state", orr_rebalance_state_name(view.state));
    add_text(fields, "strategy", orr_pace_strategy_name(view.strategy));
    add_text(fields, "waiting", orr_rebalance_wait_name(view.waiting));
    add_number(fields, "slots", view.slots);
    add_number(fields, "slots_done", view.slots_done);
    add_number(fields, "slots_moving", view.slots_moving);
    add_number(fields, "slots_given_up", view.slots_given_up);
    add_number(fields, "keys", view.keys);
    add_number(fields, "bytes", view.bytes);
    add_number(fields, "keys_per_second", view.keys_per_s);
    add_number(fields, "bytes_per_second", view.bytes_per_s);
    add_number(fields, "retries", view.retries);
    for (int i = 0; i < ORR_REBALANCE_FAILURES; i++) {
        char name[32];

        g_snprintf(name, sizeof name, "failures_%s",
                   orr_rebalance_failure_name((OrrRebalanceFailure)i));
        add_number(fields, name, view.failures[i]);
    }
    add_text(fields, "last_reason", view.last_reason);
    add_number(fields, "p99_us", (uint64_t)(view.p99_ns / ORR_NS_PER_US));
    add_number(fields, "load_ppm", view.load_ppm);
    add_number(fields, "level", view.level);
    add_number(fields, "started_ms", (uint64_t)view.started_ms);
    add_number(fields, "running_ms", (uint64_t)view.running_ms);
    add_number(fields, "paused_ms", (uint64_t)view.paused_ms);
    add_number(fields, "stalled_ms", (uint64_t)view.stalled_ms);
    add_number(fields, "left_ms", (uint64_t)view.left_ms);
    add_number(fields, "drained",
               shard->slot_count == 0 &&
                   orr_kept_plan_has_drained(node->rebalance->plan, &shard->id));
}

void
orr_rebalance_info(const OrrNode *node, GString *text)
{
    add_status(node, &(Fields){.lines = text});
}

static void
run_status(OrrRebalanceOptions *options)
{
    OrrNode *node = orr_command_node(options->context);
    Fields fields = {.reply = options->context->reply};
    size_t at = orr_reply_size(fields.reply);
    g_auto(GStrv) words = orr_rebalance_pace_words(&node->rebalance->plan->pace);
    g_autofree char *pace = g_strjoinv(" ", words + 3);

    orr_progress_count(node);
    add_status(node, &fields);
    add_text(&fields, "pace", pace);
    orr_reply_insert_map(fields.reply, at, fields.count);
}

/* Plans of the node itself */

static bool
make_plan(OrrRebalanceOptions *options)
{
    const OrrNode *node = orr_command_node(options->context);
    g_autoptr(OrrPlan) plan = NULL;

    if (orr_slotmap_uncovered(node->context.slotmap) > 0) {
        orr_reply_error(options->context->reply,
                        "ERR some slots have no owner; assign them first");
        return false;
    }
    plan = orr_map_plan(node->context.slotmap, options->shards, options->threshold_ppm);
    if (plan == NULL) {
        orr_reply_error(options->context->reply, "ERR no shard is left that can take slots");
        return false;
    }
    for (size_t i = 0; i < plan->move_count; i++) {
        const OrrPlanMove *move = &plan->moves[i];

        orr_kept_plan_add(options->draft, (OrrSlotRange){move->first, move->last},
                          &g_array_index(options->shards, OrrPlanShard, move->from).id,
                          &g_array_index(options->shards, OrrPlanShard, move->to).id);
    }
    if (options->draft->map == 0) {
        options->draft->map = orr_rebalance_map(node);
    }
    return true;
}

static const OrrMember *
primary_of(const OrrNode *node, const OrrId *id)
{
    const OrrShard *shard = orr_members_shard(node->context.members, id);

    return shard != NULL ? orr_members_primary_of(node->context.members, shard) : NULL;
}

/* Operators know a shard by the id of its primary. */
static void
reply_shard(OrrCommandContext *context, const OrrId *shard)
{
    const OrrMember *primary = primary_of(orr_command_node(context), shard);
    char hex[ORR_ID_HEX_SIZE + 1];

    orr_id_format(primary != NULL ? &primary->id : shard, hex);
    orr_reply_bulk_string(context->reply, hex);
}

static void
reply_moves(OrrCommandContext *context, const OrrKeptPlan *plan)
{
    orr_reply_array(context->reply, plan->moves->len);
    for (guint i = 0; i < plan->moves->len; i++) {
        const OrrKeptMove *move = orr_kept_move(plan, i);

        orr_reply_array(context->reply, 4);
        orr_reply_integer(context->reply, move->range.first);
        orr_reply_integer(context->reply, move->range.last);
        reply_shard(context, orr_kept_shard(plan, move->from));
        reply_shard(context, orr_kept_shard(plan, move->to));
    }
}

static void
run_plan(OrrRebalanceOptions *options)
{
    if (make_plan(options)) {
        reply_moves(options->context, options->draft);
    }
}

static void
run_moves(OrrRebalanceOptions *options)
{
    reply_moves(options->context, orr_command_node(options->context)->rebalance->plan);
}

/* Orders */

static void
answer(OrrNode *node, uint64_t client, const OrrMapChange *change, const char *error)
{
    const OrrOrder *order = change->plan.order;
    const OrrKeptPlan *plan = node->rebalance->plan;
    g_autofree char *reply = NULL;

    if (error != NULL || order->kind != ORR_ORDER_START) {
        orr_client_answer_later(node, client, error);
        return;
    }
    if (plan->version == order->version && plan->state == ORR_REBALANCE_FAILED &&
        plan->running_ms == 0) {
        reply = g_strdup_printf("-STALE %s\r\n", plan->counts.reason);
    } else {
        reply = g_strdup_printf(":%" G_GUINT64_FORMAT "\r\n", order->version);
    }
    orr_client_reply_later(node, client, orr_bytes_of_string(reply));
}

static void
give_order(const OrrRebalanceOptions *options, OrrOrderKind kind)
{
    OrrNode *node = orr_command_node(options->context);
    OrrClient *client = orr_command_client(options->context);
    OrrOrder order = {.kind = kind, .version = options->version, .draft = options->draft};
    OrrMapChange change = {.type = ORR_MAP_PLAN, .plan.order = &order};
    OrrMapResult result =
        orr_map_propose(node, &change, (OrrMapReceipt){answer, client->id, false}, node->out);

    g_assert(result.status != ORR_OK); /* OrrMapPlan: the answer comes later */
    if (result.status == ORR_REFUSED) {
        orr_reply_error(options->context->reply, result.error);
        return;
    }
    orr_cluster_trace_admin(options->context);
    orr_client_wait(node, client, ORR_CLIENT_WAITS_FOR_PEER, ORR_NEVER);
}

/* A member of the shard whose release keeps no plans, or NULL. A node that has not spoken since
 * it started is not held against the plan. */
static const OrrMember *
find_old_member(const OrrNode *node, const OrrId *id)
{
    const OrrShard *shard = orr_members_shard(node->context.members, id);

    for (const OrrMember *mate = shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate->state == ORR_MEMBER_ALIVE && mate->capabilities_of == mate->incarnation &&
            !orr_member_can(mate, ORR_CAN_KEEP_PLANS)) {
            return mate;
        }
    }
    return NULL;
}

static bool
shards_can_take_part(OrrCommandContext *context, const OrrKeptPlan *plan)
{
    for (guint i = 0; i < plan->shards->len; i++) {
        const OrrMember *old =
            find_old_member(orr_command_node(context), orr_kept_shard(plan, i));
        char hex[ORR_ID_HEX_SIZE + 1];

        if (old != NULL) {
            orr_id_format(&old->id, hex);
            orr_reply_error_about(
                context->reply, "ERR the release of node ", orr_bytes_of_string(hex),
                " cannot keep plans; upgrade it, or use orrery rebalance --method keys");
            return false;
        }
    }
    return true;
}

static void
run_start(OrrRebalanceOptions *options)
{
    OrrCommandContext *context = options->context;
    const OrrNode *node = orr_command_node(context);
    OrrKeptPlan *draft = options->draft;

    if (((options->given & ORR_OPTIONS_MOVES) == 0 && !make_plan(options)) ||
        !shards_can_take_part(context, draft)) {
        return;
    }
    if (orr_ranges_obstacle(node) != NULL &&
        orr_kept_plan_find(draft, &orr_node_self(node)->shard->id) >= 0) {
        g_autofree char *error = g_strconcat("ERR ", orr_ranges_obstacle(node), NULL);

        orr_reply_error(context->reply, error);
        return;
    }
    for (size_t i = 3; i < context->arg_count; i++) {
        draft->request = XXH64(context->args[i].data, context->args[i].size, draft->request);
    }
    give_order(options, ORR_ORDER_START);
}

static void
run_pace(OrrRebalanceOptions *options)
{
    if (!options->has_strategy) {
        orr_reply_error(options->context->reply,
                        "ERR PACE needs STRATEGY, because it replaces the whole pace");
    } else {
        give_order(options, ORR_ORDER_PACE);
    }
}

typedef struct Action {
    const char *word;
    void (*run)(OrrRebalanceOptions *options); /* NULL: it only gives `order` */
    unsigned options;
    OrrOrderKind order;
} Action;

static const Action ACTIONS[] = {
    {.word = "status", .run = run_status},
    {.word = "moves", .run = run_moves},
    {.word = "plan", .run = run_plan, .options = ORR_OPTIONS_PLANNING},
    {.word = "start", .run = run_start, .options = ~ORR_OPTIONS_ABORT},
    {.word = "pace", .run = run_pace, .options = ORR_OPTIONS_VERSION | ORR_OPTIONS_PACE},
    {.word = "pause", .options = ORR_OPTIONS_VERSION, .order = ORR_ORDER_PAUSE},
    {.word = "resume", .options = ORR_OPTIONS_VERSION, .order = ORR_ORDER_RESUME},
    {.word = "abort",
     .options = ORR_OPTIONS_VERSION | ORR_OPTIONS_ABORT,
     .order = ORR_ORDER_ABORT},
};

static void
run_action(OrrCommandContext *context, const Action *action)
{
    OrrRebalanceOptions options;

    if (orr_rebalance_options_read(context, action->options, &options)) {
        if (action->run != NULL) {
            action->run(&options);
        } else {
            give_order(&options, action->order);
        }
    }
    orr_rebalance_options_clear(&options);
}

void
orr_cluster_rebalance(OrrCommandContext *context)
{
    for (size_t i = 0; i < G_N_ELEMENTS(ACTIONS); i++) {
        if (orr_arg_is(context->args[2], ACTIONS[i].word)) {
            run_action(context, &ACTIONS[i]);
            return;
        }
    }
    orr_reply_error(
        context->reply,
        "ERR the action must be STATUS, MOVES, PLAN, START, PACE, PAUSE, RESUME or ABORT");
}
