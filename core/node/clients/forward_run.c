/* forward_run.c - running a command for a client of another node. */
#include "node/clients/forward.h"

#include "node/clients/client.h"
#include "node/clients/era_commands.h"
#include "node/clients/notify.h"
#include "node/clients/tap.h"
#include "node/moves/keys/move.h"

#define AHEAD_MAX_MS (INT64_C(1) << 48) /* more than any clock, and no sum overflows */

bool
orr_forward_is_guest(const OrrNode *node, const OrrClient *client)
{
    return client == node->forward.guest;
}

void
orr_forward_postpone(OrrNode *node, const char *error)
{
    orr_reply_error(node->reply, error);
    node->forward.guest->waiting = ORR_CLIENT_WAITS_FOR_KEY;
}

static OrrClient *
guest_of(OrrNode *node, int protocol, bool asking)
{
    if (node->forward.guest == NULL) {
        OrrRequestLimits limits = orr_request_limits_default();

        node->forward.guest = g_new0(OrrClient, 1);
        node->forward.guest->authenticated = true;
        node->forward.guest_pipeline = g_new0(OrrPipeline, 1);
        node->forward.guest_pipeline->index = node->commands;
        node->forward.guest_parser = orr_request_parser_new(&limits);
    }
    node->forward.guest->protocol = protocol;
    node->forward.guest->asking = asking;
    node->forward.guest->waiting = ORR_CLIENT_GOES_ON;
    return node->forward.guest;
}

void
orr_forward_guest_free(OrrNode *node)
{
    if (node->forward.guest != NULL) {
        orr_request_parser_free(node->forward.guest_parser);
        g_free(node->forward.guest_pipeline);
        g_free(node->forward.guest);
    }
}

static void
take_reply(OrrNode *node, GByteArray *answer)
{
    OrrBytes reply = orr_reply_bytes(node->reply);

    g_byte_array_append(answer, reply.data, (guint)reply.size);
    orr_reply_clear(node->reply);
}

/* Deletes what is here of a key that is spread: there is no record for that but of fields. */
static void
delete_one(OrrNode *node, const OrrCommandContext *context)
{
    OrrCellName cell = {context->slot, context->args[1]};
    OrrValue value;
    bool exists = orr_keyspace_get(node->keyspace, cell.slot, cell.key,
                                   node->context.cluster_ms, &value) == ORR_OK;

    if (G_UNLIKELY(node->clients.tap != NULL)) {
        orr_tap_before(node, context);
    }
    orr_reply_integer(node->reply, exists);
    orr_move_delete(node, &cell, node->out);
    if (exists && orr_notify_is_on(node)) {
        orr_notify_add(node, 'g', "del", cell.key);
    }
    if (G_UNLIKELY(node->clients.tap != NULL)) {
        orr_tap_after(node, context, orr_reply_bytes(node->reply), orr_reply_size(node->reply));
    }
}

static void
run_one(OrrNode *node, OrrClient *guest, const OrrPipelined *item, uint16_t slot)
{
    OrrCommandContext context =
        orr_client_context(node, guest, item->command, item->args, item->arg_count);

    context.slot = slot;
    context.slot_known = true;
    if (orr_forward_deletes(item->command) && !node->era.kind->merges) {
        delete_one(node, &context);
    } else {
        orr_client_call(node, &context);
    }
}

static uint32_t
next_slot(const OrrNode *node, const OrrPipelined *item, uint32_t from)
{
    return orr_forward_deletes(item->command)
               ? orr_whole_next_to_delete(node, item->args[1], from)
               : orr_whole_next(node, item->args[1], from);
}

static bool
has_string(const OrrNode *node, uint32_t slot, OrrBytes key)
{
    return orr_keyspace_next_part(node->keyspace, key, slot) != slot;
}

/* On every object of the key; where there is none, once on nothing, for the answer to that. */
static void
run_all(OrrNode *node, OrrClient *guest, const OrrPipelined *item, bool only_fields,
        GByteArray *answer)
{
    g_autoptr(GPtrArray) answers =
        g_ptr_array_new_with_free_func((GDestroyNotify)g_byte_array_unref);
    g_autoptr(GArray) groups = g_array_new(false, true, sizeof(unsigned));
    OrrBytes key = item->args[1];

    orr_node_group_begin(
        node); /* A crash or failover leaves the change of all parts or none. */
    for (uint32_t slot = next_slot(node, item, 0); slot < ORR_SLOT_COUNT;
         slot = next_slot(node, item, slot + 1)) {
        if (!only_fields || !has_string(node, slot, key)) {
            GByteArray *one = g_byte_array_new();

            run_one(node, guest, item, (uint16_t)slot);
            take_reply(node, one);
            g_ptr_array_add(answers, one);
        }
    }
    orr_node_group_end(node, node->out);
    if (answers->len == 0 && only_fields) {
        orr_reply_integer(node->reply, -2);
        return;
    }
    if (answers->len == 0) {
        run_one(node, guest, item, orr_slot_of_key(key));
        take_reply(node, answer);
        return;
    }
    g_array_set_size(groups, answers->len);
    orr_merge_answers(orr_merge_kind(item->command), (GByteArray *const *)answers->pdata,
                      (const unsigned *)(const void *)groups->data, answers->len, node->reply);
    take_reply(node, answer);
}

/* Returns the head of the answer. */
static OrrMove
run_words(OrrNode *node, OrrBytes words, unsigned flags, int protocol, GByteArray *answer)
{
    OrrMove head = {0};
    OrrClient *guest = guest_of(node, protocol, (flags & ORR_FORWARD_ASKING) != 0);
    OrrPipeline *pipeline = node->forward.guest_pipeline;
    bool all = (flags & ORR_FORWARD_ALL) != 0;
    const OrrPipelined *item = &pipeline->commands[0];

    orr_request_parser_reset(node->forward.guest_parser);
    orr_reply_clear(node->reply);
    orr_reply_set_protocol(node->reply, protocol);
    if (orr_pipeline_read(pipeline, node->forward.guest_parser, words,
                          node->config.settings.hash_slot_by) == ORR_MALFORMED ||
        pipeline->count != 1 || item->command == NULL ||
        !orr_command_arity_fits(item->command, item->arg_count)) {
        orr_reply_error(node->reply, "ERR a forwarded command cannot be read");
    } else if (orr_client_is_paused(node, item->command->flags)) {
        orr_reply_error(node->reply, "TRYAGAIN the node's clients are paused");
    } else if (!all) {
        orr_client_execute(node, guest, item);
    } else if (orr_merge_kind(item->command) == ORR_MERGE_NONE || !orr_node_may_write(node)) {
        orr_reply_error(node->reply, "CLUSTERDOWN The cluster is down");
    } else if (orr_whole_is_under_way(node, item)) {
        orr_reply_error(node->reply,
                        "TRYAGAIN a part of the key is on its way to another node");
    } else if (orr_whole_is_unreachable(node, node->reply) ||
               !orr_route_may_write(node, item->command->flags)) {
        /* and the other node is told why */
    } else if (orr_whole_takes(item->command)) {
        orr_whole_run(node, guest, item);
        orr_whole_tell_moves(node, item, &head);
    } else {
        int64_t deadline_ms = orr_expiry_deadline(node, item);

        orr_expiry_on_command(node, item->command, item->args[1]);
        head.flags = orr_expiry_flags(node, item->command, item->args[1]);
        if ((flags & ORR_FORWARD_FOR_WRITE) != 0 && node->era.kind->commands != NULL &&
            node->era.kind->commands->has_evicted(node)) {
            head.flags |= ORR_FORWARD_MERGES;
        }
        if ((flags & ORR_FORWARD_MAY_DEFER) != 0 &&
            (head.flags & ORR_FORWARD_HAS_FIELDS) != 0) {
            orr_reply_integer(node->reply, 0);
        } else {
            run_all(node, guest, item, (flags & ORR_FORWARD_ONLY_FIELDS) != 0, answer);
        }
        orr_expiry_tell_change(node, item, deadline_ms, &head);
        orr_whole_tell_moves(node, item, &head);
    }
    take_reply(node, answer);
    return head;
}

OrrMove
orr_forward_run(OrrNode *node, const OrrMove *request, GByteArray *answer)
{
    int64_t own_ms = node->context.wall_ahead_ms;
    int64_t ahead_ms = (int64_t)request->index;
    OrrMove head;

    if ((request->flags & ORR_FORWARD_TIMED) != 0) {
        node->context.wall_ahead_ms = CLAMP(ahead_ms, -AHEAD_MAX_MS, AHEAD_MAX_MS);
    }
    head =
        run_words(node, request->body, request->flags, request->verdict == 3 ? 3 : 2, answer);
    node->context.wall_ahead_ms = own_ms;
    return head;
}

/* The client has had an error for this write, and may have written again since. */
static bool
is_given_up(const OrrNode *node, const OrrMember *peer, const OrrMove *request)
{
    return request->until_ms != 0 && !node->context.clock_is_new && !peer->clock_is_new &&
           node->context.cluster_ms + peer->clock_ahead_ms > request->until_ms;
}

void
orr_forward_on_request(OrrNode *node, OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    g_autoptr(GByteArray) answer = g_byte_array_new();
    guint count = node->forward.list->len;
    OrrMove piece = {0};
    OrrEffects *list;
    size_t at = 0;

    if (is_given_up(node, peer, move)) {
        orr_reply_clear(node->reply);
        orr_reply_error(node->reply, "TRYAGAIN the request has come too late");
        take_reply(node, answer);
    } else {
        piece = orr_forward_run(node, move, answer);
    }
    /* A question for the expiry leaves first: the client's next command may delete the only
     * field that has it. */
    if (node->forward.list->len > count) {
        orr_forward_settle(node, out);
    }
    list = orr_node_promised(node, NULL, 0, out);
    piece.number = move->number;
    do {
        piece.body =
            orr_bytes(answer->data + at, MIN(answer->len - at, (size_t)ORR_FORWARD_PIECE));
        at += piece.body.size;
        piece.flags |= at == answer->len ? ORR_FORWARD_LAST : 0;
        orr_move_send(node, &peer->address, ORR_MESSAGE_FORWARDED, &piece, list);
    } while (at < answer->len);
}
