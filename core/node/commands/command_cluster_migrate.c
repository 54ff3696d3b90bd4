/* command_cluster_migrate.c - the commands that move whole ranges of slots, in two dialects:
 *
 *                Valkey 9, to the source       Redis 8.4, to the target
 *     start      MIGRATESLOTS                  MIGRATION IMPORT
 *     watch      GETSLOTMIGRATIONS             MIGRATION STATUS
 *     cancel     CANCELSLOTMIGRATIONS          MIGRATION CANCEL
 *
 * Both show the same moves (moves/ranges/ranges.h), each with its own names for the states. */
#include "node/commands/command_cluster.h"
#include "node/moves/ranges/ranges.h"

/* By state, then at the source and at the target. */
static const char *const VALKEY_STATES[][2] = {
    [ORR_RANGE_STARTING] = {"reading-establish-response", "waiting-for-ack"},
    [ORR_RANGE_COPYING] = {"snapshotting", "receiving-snapshot"},
    [ORR_RANGE_FOLLOWING] = {"replicating", "waiting-for-paused"},
    [ORR_RANGE_PAUSED] = {"failover-paused", "failover-requested"},
    [ORR_RANGE_HANDING_OVER] = {"failover-granted", "failover-granted"},
    [ORR_RANGE_CLEANING] = {"cleaning-up", "cleaning-up"},
    [ORR_RANGE_DONE] = {"success", "success"},
    [ORR_RANGE_FAILED] = {"failed", "failed"},
    [ORR_RANGE_CANCELLED] = {"cancelled", "failed"},
};

static const char *const REDIS_STATES[][2] = {
    [ORR_RANGE_STARTING] = {"wait-rdbchannel", "connecting"},
    [ORR_RANGE_COPYING] = {"send-bulk-and-stream", "accumulate-buffer"},
    [ORR_RANGE_FOLLOWING] = {"send-stream", "wait-stream-eof"},
    [ORR_RANGE_PAUSED] = {"handoff", "wait-stream-eof"},
    [ORR_RANGE_HANDING_OVER] = {"stream-eof", "takeover"},
    [ORR_RANGE_CLEANING] = {"cleaning-up", "cleaning-up"},
    [ORR_RANGE_DONE] = {"completed", "completed"},
    [ORR_RANGE_FAILED] = {"failed", "failed"},
    [ORR_RANGE_CANCELLED] = {"canceled", "canceled"},
};

static bool
refuse(OrrCommandContext *context, const char *reason)
{
    char text[ORR_RANGE_MESSAGE_SIZE + 4];

    g_snprintf(text, sizeof text, "ERR %s", reason);
    orr_reply_error(context->reply, text);
    return false;
}

/* Starting */

/* Reads pairs of slots from word `*at` up to the next word that is no number. `slots` has room
 * for a range for every two words. */
static bool
parse_ranges(OrrCommandContext *context, size_t *at, OrrSlotRange *slots, OrrRangeOrder *order)
{
    int64_t number;

    order->slots = slots;
    for (; *at < context->arg_count && orr_parse_integer(context->args[*at], &number);
         *at += 2) {
        OrrSlotRange range;
        char text[80];

        if (!orr_cluster_parse_slot(context, context->args[*at], &range.first)) {
            return false;
        }
        if (*at + 1 == context->arg_count) {
            return refuse(context, "No end slot for final slot range");
        }
        if (!orr_cluster_parse_slot(context, context->args[*at + 1], &range.last)) {
            return false;
        }
        if (range.first > range.last) {
            g_snprintf(text, sizeof text,
                       order->imports
                           ? "start slot number %u is greater than end slot number %u"
                           : "Start slot number %u is greater than end slot number %u.",
                       range.first, range.last);
            return refuse(context, text);
        }
        slots[order->range_count++] = range;
    }
    return true;
}

static bool
parse_target(OrrCommandContext *context, size_t *at, OrrRangeOrder *order)
{
    const OrrMember *target;
    OrrBytes name;

    if (*at + 1 >= context->arg_count || !orr_word_is(context->args[*at], "node")) {
        return refuse(context, "syntax error");
    }
    name = context->args[*at + 1];
    *at += 2;
    target = orr_cluster_find_node(context, name);
    if (target == NULL) {
        orr_reply_error_about(context->reply,
                              name.size == ORR_ID_HEX_SIZE ? "ERR Unknown node name: "
                                                           : "ERR Invalid node name: ",
                              name, "");
        return false;
    }
    order->shard = target->shard->id;
    return orr_member_is_primary(target) || refuse(context, "Target node is not a primary.");
}

/* False if an earlier order of the command has one of these slots. */
static bool
mark_slots(const OrrRangeOrder *order, bool *named)
{
    for (size_t i = 0; i < order->range_count; i++) {
        for (uint32_t slot = order->slots[i].first; slot <= order->slots[i].last; slot++) {
            if (named[slot]) {
                return false;
            }
            named[slot] = true;
        }
    }
    return true;
}

/* valkey-cli 9.1.0 sends this word with a NUL at its end. */
static bool
is_slotsrange(OrrBytes word)
{
    word.size -= word.size > 0 && word.data[word.size - 1] == '\0';
    return orr_word_is(word, "slotsrange");
}

static bool
parse_orders(OrrCommandContext *context, OrrSlotRange *slots, GArray *orders)
{
    const OrrNode *node = orr_command_node(context);
    g_autofree bool *named = g_new0(bool, ORR_SLOT_COUNT);
    OrrRangeRefusal refusal;

    for (size_t at = 2; at < context->arg_count;) {
        OrrRangeOrder order = {.imports = false};

        if (!is_slotsrange(context->args[at++])) {
            return refuse(context, "syntax error");
        }
        if (!parse_ranges(context, &at, slots, &order)) {
            return false;
        }
        if (!orr_ranges_check_slots(node, &order, &refusal)) {
            return refuse(context, refusal.message);
        }
        if (!mark_slots(&order, named)) {
            return refuse(context, "Slot ranges in migrations overlap");
        }
        if (!parse_target(context, &at, &order)) {
            return false;
        }
        if (!orr_ranges_check(node, &order, &refusal)) {
            return refuse(context, refusal.message);
        }
        if (orders->len == orr_ranges_room(node)) {
            return refuse(context, ORR_RANGE_TOO_MANY);
        }
        slots += order.range_count;
        g_array_append_val(orders, order);
    }
    return true;
}

void
orr_cluster_migrateslots(OrrCommandContext *context)
{
    g_autofree OrrSlotRange *slots = g_new(OrrSlotRange, context->arg_count / 2);
    g_autoptr(GArray) orders = g_array_new(false, false, sizeof(OrrRangeOrder));

    if (!parse_orders(context, slots, orders)) {
        return;
    }
    orr_cluster_trace_admin(context);
    for (guint i = 0; i < orders->len; i++) {
        OrrRangeRefusal refusal;
        OrrId name;
        bool started =
            orr_ranges_start(orr_command_node(context),
                             &g_array_index(orders, OrrRangeOrder, i), &name, &refusal);

        g_assert(started);
    }
    orr_reply_ok(context->reply);
}

static void
reply_id(OrrReply *reply, const OrrId *id)
{
    char text[ORR_ID_HEX_SIZE + 1];

    orr_id_format(id, text);
    orr_reply_bulk_string(reply, text);
}

static void
run_import(OrrCommandContext *context)
{
    g_autofree OrrSlotRange *slots = g_new(OrrSlotRange, context->arg_count / 2);
    OrrRangeOrder order = {.imports = true};
    OrrRangeRefusal refusal;
    OrrId name;
    size_t at = 3;

    if (!parse_ranges(context, &at, slots, &order)) {
        return;
    }
    if (at < context->arg_count) {
        (void)refuse(context, "Invalid or out of range slot");
    } else if (!orr_ranges_start(orr_command_node(context), &order, &name, &refusal)) {
        (void)refuse(context, refusal.message);
    } else {
        orr_cluster_trace_admin(context);
        reply_id(context->reply, &name);
    }
}

/* Watching */

static void
field_text(OrrReply *reply, const char *name, const char *text)
{
    orr_reply_bulk_string(reply, name);
    orr_reply_bulk_string(reply, text);
}

static void
field_number(OrrReply *reply, const char *name, int64_t number)
{
    orr_reply_bulk_string(reply, name);
    orr_reply_integer(reply, number);
}

static void
field_id(OrrReply *reply, const char *name, const OrrId *id)
{
    orr_reply_bulk_string(reply, name);
    reply_id(reply, id);
}

/* Redis merges adjacent ranges; valkey-cli finds its move by the ranges that it has named. */
static void
field_slots(OrrReply *reply, const char *name, const OrrRangeView *view, bool merge)
{
    g_autoptr(GString) text = g_string_new(NULL);

    for (size_t i = 0; i < view->range_count; i++) {
        unsigned first = view->slots[i].first;

        while (merge && i + 1 < view->range_count &&
               view->slots[i + 1].first == view->slots[i].last + 1) {
            i++;
        }
        g_string_append_printf(text, "%s%u-%u", text->len > 0 ? " " : "", first,
                               view->slots[i].last);
    }
    field_text(reply, name, text->str);
}

static void
describe_as_valkey(OrrReply *reply, const OrrRangeView *view, bool is_primary)
{
    field_id(reply, "name", &view->name);
    field_text(reply, "operation", view->imports ? "IMPORT" : "EXPORT");
    field_slots(reply, "slot_ranges", view, false);
    if (is_primary) {
        field_id(reply, "target_node", &view->target);
        field_id(reply, "source_node", &view->source);
    }
    field_number(reply, "create_time", view->created_ms / 1000);
    field_number(reply, "last_update_time", view->updated_ms / 1000);
    field_number(reply, "last_ack_time", view->heard_ms / 1000);
    field_text(reply, "state",
               is_primary || view->state >= ORR_RANGE_DONE
                   ? VALKEY_STATES[view->state][view->imports]
                   : "occurring-on-primary");
    field_text(reply, "message", view->message);
    field_number(reply, "cow_size", 0);
    field_number(reply, "remaining_repl_size", (int64_t)view->pending_bytes);
}

static void
describe_as_redis(OrrReply *reply, const OrrRangeView *view)
{
    orr_reply_map(reply, 12);
    field_id(reply, "id", &view->name);
    field_slots(reply, "slots", view, true);
    field_id(reply, "source", &view->source);
    field_id(reply, "dest", &view->target);
    field_text(reply, "operation", view->imports ? "import" : "migrate");
    field_text(reply, "state", REDIS_STATES[view->state][view->imports]);
    field_text(reply, "last_error", view->message);
    field_number(reply, "retries", view->retries);
    field_number(reply, "create_time", view->created_ms);
    field_number(reply, "start_time", view->created_ms);
    field_number(reply, "end_time", view->state >= ORR_RANGE_DONE ? view->updated_ms : -1);
    field_number(reply, "write_pause_ms", (view->pause_ns + ORR_NS_PER_MS - 1) / ORR_NS_PER_MS);
}

void
orr_cluster_getslotmigrations(OrrCommandContext *context)
{
    const OrrNode *node = orr_command_node(context);
    bool is_primary = orr_node_is_primary(node);
    size_t at = orr_reply_size(context->reply);
    size_t count = 0;
    size_t finished = 0;
    const OrrRangeView *view;

    for (size_t i = 0; (view = orr_node_range_move(node, i)) != NULL; i++) {
        if (view->state < ORR_RANGE_DONE ||
            finished++ < node->config.settings.migration_log_max) {
            orr_reply_map(context->reply, is_primary ? 12 : 10);
            describe_as_valkey(context->reply, view, is_primary);
            count++;
        }
    }
    orr_reply_insert_array(context->reply, at, count);
}

/* Cancelling */

void
orr_cluster_cancelslotmigrations(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    const OrrRangeView *view;

    if (!orr_node_is_primary(node) || orr_node_range_totals(node).exports_running == 0) {
        (void)refuse(context, "No migrations ongoing");
        return;
    }
    orr_cluster_trace_admin(context);
    for (size_t i = 0; (view = orr_node_range_move(node, i)) != NULL; i++) {
        if (!view->imports) {
            (void)orr_ranges_cancel(node, &view->name);
        }
    }
    orr_reply_ok(context->reply);
}

/* STATUS or CANCEL, of the move that word 4 names or of all. */
static void
run_on_moves(OrrCommandContext *context, bool cancels)
{
    OrrNode *node = orr_command_node(context);
    size_t at = orr_reply_size(context->reply);
    size_t count = 0;
    const OrrRangeView *view;
    OrrId name = ORR_ID_NONE;
    bool all = context->arg_count < 5;
    bool valid = all || orr_id_parse(context->args[4], &name) == ORR_OK;

    for (size_t i = 0; valid && (view = orr_node_range_move(node, i)) != NULL; i++) {
        if (!all && !orr_id_equal(&view->name, &name)) {
            continue;
        }
        if (cancels) {
            count += orr_ranges_cancel(node, &view->name);
        } else {
            describe_as_redis(context->reply, view);
            count++;
        }
    }
    if (cancels) {
        orr_cluster_trace_admin(context);
        orr_reply_integer(context->reply, (int64_t)count);
    } else {
        orr_reply_insert_array(context->reply, at, count);
    }
}

void
orr_cluster_migration(OrrCommandContext *context)
{
    size_t count = context->arg_count;
    bool imports = orr_word_is(context->args[2], "import");
    bool cancels = orr_word_is(context->args[2], "cancel");
    bool by_id = count > 3 && orr_word_is(context->args[3], "id");
    bool fits = imports ? count >= 5 && count % 2 == 1
                        : count == (by_id ? 5 : 4) || (count == 3 && !cancels);

    if (!imports && ((!cancels && !orr_word_is(context->args[2], "status")) ||
                     (count > 3 && !by_id && !orr_word_is(context->args[3], "all")))) {
        (void)refuse(context, "unknown argument");
    } else if (!fits) {
        (void)refuse(context, "wrong number of arguments for 'cluster|migration' command");
    } else if (imports) {
        run_import(context);
    } else {
        run_on_moves(context, cancels);
    }
}
