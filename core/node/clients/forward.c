#include "node/clients/forward.h"
#include "node/clients/era_commands.h"
#include "node/data/copies.h"
#include "node/data/disk_health.h"

#include "node/clients/client.h"
#include "node/clients/command_util.h"
#include "node/clients/transaction.h"
#include "node/moves/keys/move.h"

static void
free_part(gpointer data)
{
    OrrForwardPart *part = data;

    g_bytes_unref(part->words);
    g_byte_array_unref(part->answer);
    g_free(part);
}

void
orr_forward_free(gpointer data)
{
    OrrForward *forward = data;

    g_ptr_array_unref(forward->parts);
    g_clear_pointer(&forward->then, g_bytes_unref);
    orr_expiry_drop(forward);
    g_free(forward);
}

/* Beginning */

GBytes *
orr_forward_encode(const OrrBytes *args, size_t count)
{
    GString *text = g_string_new(NULL);

    g_string_append_printf(text, "*%zu\r\n", count);
    for (size_t i = 0; i < count; i++) {
        g_string_append_printf(text, "$%zu\r\n", args[i].size);
        g_string_append_len(text, (const char *)args[i].data, (gssize)args[i].size);
        g_string_append(text, "\r\n");
    }
    return g_string_free_to_bytes(text);
}

OrrTime
orr_forward_patience(const OrrNode *node)
{
    return node->now.mono_ns + MIN(ORR_FORWARD_PATIENCE, node->config.settings.node_timeout_ns);
}

OrrForward *
orr_forward_new(const OrrNode *node, OrrMergeKind merge)
{
    OrrForward *forward = g_new0(OrrForward, 1);

    forward->protocol = 2;
    forward->merge = merge;
    forward->map = orr_slotmap_change(node->context.slotmap);
    forward->until = orr_forward_patience(node);
    forward->round_at = node->now.mono_ns;
    forward->wall_ahead_ms = node->context.wall_ahead_ms;
    forward->parts = g_ptr_array_new_with_free_func(free_part);
    return forward;
}

static OrrForward *
forward_new(const OrrNode *node, const OrrCommandContext *context, OrrMergeKind merge)
{
    OrrForward *forward = orr_forward_new(node, merge);
    const OrrClient *client = context->client;

    forward->client = client->id;
    forward->protocol = client->protocol;
    forward->writes = (context->command->flags & ORR_COMMAND_WRITE) != 0;
    forward->may_defer = orr_forward_deletes(context->command);
    return forward;
}

OrrForwardPart *
orr_forward_add_words(OrrForward *forward, GBytes *words, unsigned group)
{
    OrrForwardPart *part = g_new0(OrrForwardPart, 1);

    part->words = g_bytes_ref(words);
    part->answer = g_byte_array_new();
    part->group = group;
    g_ptr_array_add(forward->parts, part);
    return part;
}

static OrrForwardPart *
add_part(OrrForward *forward, const OrrBytes *args, size_t count, unsigned group)
{
    g_autoptr(GBytes) words = orr_forward_encode(args, count);

    return orr_forward_add_words(forward, words, group);
}

void
orr_forward_add_shards_of(const OrrNode *node, OrrForward *forward, GBytes *words,
                          unsigned group)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->shard_count; i++) {
        /* The table of members learns of a shard's first slots only later in the step. */
        if (members->shards[i]->slot_count > 0 ||
            orr_slotmap_count(node->context.slotmap, &members->shards[i]->id) > 0) {
            OrrForwardPart *part = orr_forward_add_words(forward, words, group);

            part->all = true;
            part->shard = members->shards[i]->id;
        }
    }
}

void
orr_forward_add_shards(const OrrNode *node, OrrForward *forward, const OrrBytes *args,
                       size_t count, unsigned group)
{
    g_autoptr(GBytes) words = orr_forward_encode(args, count);

    orr_forward_add_shards_of(node, forward, words, group);
}

/* HSCAN gets everything at once: cursors of several nodes are no cursor. */
static void
add_scan(const OrrNode *node, OrrForward *forward, const OrrCommandContext *context)
{
    OrrBytes words[16];
    size_t count = MIN(context->arg_count, G_N_ELEMENTS(words) - 2);

    memcpy(words, context->args, count * sizeof words[0]);
    words[2] = orr_bytes_of_string("0");
    words[count++] = orr_bytes_of_string("COUNT");
    words[count++] = orr_bytes_of_string("1000000000");
    orr_forward_add_shards(node, forward, words, count, 0);
}

/* HSET, HDEL and HMGET over several slots: a part for each field. */
static void
add_fields(OrrForward *forward, const OrrCommandContext *context)
{
    size_t step = (size_t)context->command->field_step;

    for (size_t i = (size_t)context->command->field; i + step <= context->arg_count;
         i += step) {
        OrrBytes words[4] = {context->args[0], context->args[1], context->args[i]};

        if (step == 2) {
            words[3] = context->args[i + 1];
        }
        add_part(forward, words, 2 + step, 0)->slot = orr_slot_of_key(context->args[i]);
    }
}

/* EXPIRE, PERSIST, TTL, ... */
static void
add_key(const OrrNode *node, OrrForward *forward, const OrrCommandContext *context)
{
    g_autofree OrrBytes *words = g_new(OrrBytes, context->arg_count);
    char number[ORR_INTEGER_TEXT_SIZE];

    memcpy(words, context->args, context->arg_count * sizeof words[0]);
    orr_expiry_make_absolute(node, context->command, words, number);
    orr_forward_add_shards(node, forward, words, context->arg_count, 0);
}

/* DEL, EXISTS, ...: each key may be a hash with fields everywhere. */
static void
add_keys(const OrrNode *node, OrrForward *forward, const OrrCommandContext *context)
{
    for (size_t i = 1; i < context->arg_count; i++) {
        OrrBytes words[2] = {context->args[0], context->args[i]};

        orr_forward_add_shards(node, forward, words, 2, (unsigned)i);
    }
}

/* What is asked of another node goes in one frame; answers do not. */
static bool
fits_frames(const OrrForward *forward)
{
    bool fits = forward->then == NULL || g_bytes_get_size(forward->then) <= ORR_DATA_FRAME_MAX;

    for (guint i = 0; fits && i < forward->parts->len; i++) {
        const OrrForwardPart *part = g_ptr_array_index(forward->parts, i);

        fits = g_bytes_get_size(part->words) <= ORR_DATA_FRAME_MAX;
    }
    return fits;
}

static bool
begin(OrrNode *node, const OrrCommandContext *context, OrrForward *forward)
{
    if (node->era.kind->commands != NULL &&
        !node->era.kind->commands->may_forward(node, context)) {
        orr_forward_free(forward);
        return true;
    }
    if (!fits_frames(forward)) {
        orr_reply_error(context->reply,
                        "ERR more than 4 MiB at once cannot be forwarded to the "
                        "nodes that have the fields (hash-slot-by: field)");
        orr_forward_free(forward);
        return true;
    }
    if (node->forward.list->len >= ORR_FORWARDS_MAX || forward->parts->len == 0 ||
        forward->parts->len > ORR_FORWARD_PARTS_MAX) {
        orr_reply_error(context->reply, forward->parts->len == 0
                                            ? "CLUSTERDOWN The cluster is down"
                                            : "ERR too many commands are being forwarded");
        orr_forward_free(forward);
        return true;
    }
    g_ptr_array_add(node->forward.list, forward);
    orr_client_wait(node, context->client, ORR_CLIENT_WAITS_FOR_PEER, ORR_NEVER);
    return true;
}

/* A command on one field, elsewhere. */
static bool
forward_whole(OrrNode *node, const OrrCommandContext *context)
{
    const OrrSlotMap *map = node->context.slotmap;
    OrrForward *forward;

    if (orr_slotmap_owns(map, context->slot, &orr_node_self(node)->shard->id) &&
        (orr_node_is_primary(node) || orr_node_may_write(node))) {
        return false; /* its own: runs as any command does, unless it has gone already */
    }
    forward = forward_new(node, context, ORR_MERGE_NONE);
    add_part(forward, context->args, context->arg_count, 0)->slot = context->slot;
    return begin(node, context, forward);
}

static bool
gather(OrrNode *node, const OrrCommandContext *context, OrrMergeKind kind)
{
    OrrForward *forward = forward_new(node, context, kind);

    if (orr_whole_takes(context->command)) {
        orr_whole_plan(node, forward, context);
    } else if (kind == ORR_MERGE_SCAN) {
        add_scan(node, forward, context);
    } else if (context->command->group == ORR_GROUP_HASH) {
        orr_forward_add_shards(node, forward, context->args, context->arg_count, 0);
    } else if (context->command->last_key == 1) {
        add_key(node, forward, context);
    } else {
        add_keys(node, forward, context);
    }
    return begin(node, context, forward);
}

/* DEL users: where hashes may not be gathered, and this is one. A node that has none of its
 * fields cannot know. */
static bool
refuses(const OrrNode *node, const OrrCommandContext *context)
{
    const OrrCommand *command = context->command;
    size_t last = command->last_key > 0 ? (size_t)command->last_key : context->arg_count - 1;

    for (size_t i = 1; i <= last && command->group == ORR_GROUP_GENERIC; i++) {
        OrrBytes key = context->args[i];
        OrrValue value;

        if (orr_keyspace_next_part(node->keyspace, key, 0) < ORR_SLOT_COUNT &&
            (orr_keyspace_get(node->keyspace, orr_slot_of_key(key), key,
                              node->context.cluster_ms, &value) != ORR_OK ||
             value.type == ORR_KEY_HASH)) {
            orr_reply_error(context->reply, ORR_ERROR_SPREAD "name the fields");
            return true;
        }
    }
    return false;
}

bool
orr_forward_takes(OrrNode *node, const OrrCommandContext *context, OrrCommandSlot kind)
{
    const OrrSettings *settings = &node->config.settings;
    const OrrClient *client = context->client;
    bool hash = context->command->group == ORR_GROUP_HASH;
    OrrMergeKind merge;

    if (settings->hash_slot_by != ORR_HASH_SLOT_BY_FIELD || kind == ORR_SLOT_NONE ||
        orr_forward_is_guest(node, client) || orr_transaction_is_open(client)) {
        return false;
    }
    if (hash && kind == ORR_SLOT_ONE) {
        return forward_whole(node, context);
    }
    merge = orr_merge_kind(context->command);
    if (merge == ORR_MERGE_NONE || settings->spread_commands == ORR_SPREAD_REFUSE) {
        return merge != ORR_MERGE_NONE && refuses(node, context);
    }
    if (orr_whole_is_unreachable(node, context->reply)) {
        return true;
    }
    if (context->command->field_step == 2 && context->arg_count % 2 != 0) {
        orr_command_reply_arity(context->reply, context->command);
        return true;
    }
    if (hash && kind == ORR_SLOT_CROSS) {
        OrrForward *forward = forward_new(node, context, merge);

        add_fields(forward, context);
        return begin(node, context, forward);
    }
    return gather(node, context, merge);
}

/* Asking */

static bool
says(const OrrForwardPart *part, const char *begin)
{
    size_t size = strlen(begin);

    return part->answer->len >= size && memcmp(part->answer->data, begin, size) == 0;
}

static void
fail_part(OrrForwardPart *part)
{
    char id[ORR_ID_HEX_SIZE + 1];
    char text[320] = "-IOERR error or timeout waiting for another node\r\n";

    if (!orr_id_is_none(&part->member)) {
        orr_id_format(&part->member, id);
        g_snprintf(
            text, sizeof text,
            "-IOERR member %s has not confirmed the command, and its new fields may "
            "keep the old expiry (lww, hash-slot-by: field): repeat the command when it is "
            "back, or stop it and run CLUSTER FORGET\r\n",
            id);
    }
    g_byte_array_set_size(part->answer, 0);
    g_byte_array_append(part->answer, (const guint8 *)text, (guint)strlen(text));
    part->done = true;
    part->number = 0; /* A late answer must not follow the error as a second reply. */
    part->slots = part->owned = 0;
    part->has_moved = false;
}

/* "-ASK 3999 127.0.0.1:6381": that node, if it is a member. */
static bool
follow_ask(const OrrNode *node, OrrForwardPart *part)
{
    g_autofree char *text = g_strndup((const char *)part->answer->data, part->answer->len);
    char *place = strrchr(text, ' ');
    char *colon = place == NULL ? NULL : strrchr(place, ':');
    OrrAddress address;

    if (colon == NULL || orr_address_parse_ip(orr_bytes(place + 1, (size_t)(colon - place - 1)),
                                              &address) != ORR_OK) {
        return false;
    }
    for (size_t i = 0; i < node->context.members->count; i++) {
        const OrrMember *member = node->context.members->list[i];

        if (memcmp(member->address.ip, address.ip, sizeof address.ip) == 0 &&
            member->address.port == g_ascii_strtoull(colon + 1, NULL, 10)) {
            part->to = member->address;
            part->asked_of = member->id;
            return true;
        }
    }
    return false;
}

/* The answer is whole: is it one, or is somebody else to be asked? */
static void
judge_answer(const OrrNode *node, const OrrForward *forward, OrrForwardPart *part)
{
    bool again = says(part, "-MOVED") || says(part, "-TRYAGAIN") ||
                 says(part, "-CLUSTERDOWN") || says(part, "-LOADING");

    part->asking = says(part, "-ASK ") && follow_ask(node, part);
    part->number = 0;
    if (!again && !part->asking) {
        part->done = true;
        return;
    }
    part->again_at = node->now.mono_ns + (part->asking ? 0 : orr_forward_pause(node, forward));
    g_byte_array_set_size(part->answer, 0);
}

static const OrrMember *
contact_of(const OrrNode *node, const OrrId *shard)
{
    const OrrMember *member =
        orr_copies_contact(node, orr_members_shard(node->context.members, shard));

    if (node->era.writes == ORR_WRITES_ALWAYS &&
        orr_id_equal(shard, &orr_node_self(node)->shard->id)) {
        return orr_node_self(node); /* so that a client reads its own writes */
    }
    return member != NULL && member->state == ORR_MEMBER_ALIVE ? member : NULL;
}

static const OrrMember *
owner_of(const OrrNode *node, const OrrForwardPart *part)
{
    if (!orr_id_is_none(&part->member)) {
        const OrrMember *member = orr_members_find(node->context.members, &part->member);

        return member != NULL && member->state == ORR_MEMBER_ALIVE ? member : NULL;
    }
    if (part->all) {
        return contact_of(node, &part->shard);
    }
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, part->slot);

    return orr_id_is_none(&view.shard) ? NULL : contact_of(node, &view.shard);
}

static void
ask(OrrNode *node, OrrForward *forward, OrrForwardPart *part, OrrEffects *out)
{
    const OrrMember *owner = owner_of(node, part);
    int protocol = forward->merge == ORR_MERGE_NONE ? forward->protocol : 2;
    gsize size = 0;
    const void *words = g_bytes_get_data(part->words, &size);
    OrrMove move = {.slot = part->slot,
                    .index = (uint64_t)forward->wall_ahead_ms,
                    .body = orr_bytes(words, size)};

    move.flags = (uint8_t)(ORR_FORWARD_TIMED | (part->asking ? ORR_FORWARD_ASKING : 0u) |
                           (part->all ? ORR_FORWARD_ALL : 0u) |
                           (forward->may_defer ? ORR_FORWARD_MAY_DEFER : 0u) |
                           (forward->asked != NULL ? ORR_FORWARD_ONLY_FIELDS : 0u) |
                           (orr_forward_prepares_write(forward) ? ORR_FORWARD_FOR_WRITE : 0u));
    move.verdict = (uint8_t)protocol;
    if (owner == NULL && !orr_id_is_none(&part->member)) {
        fail_part(part);
        return;
    }
    if (owner != NULL && !part->asking) {
        part->asked_of = owner->id;
    }
    if (part->asking ? orr_address_compare(&part->to, &orr_node_self(node)->address) == 0
                     : owner == orr_node_self(node)) {
        move = orr_forward_run(node, &move, part->answer);
        forward->wrote_here |= forward->writes && !says(part, "-");
        orr_whole_hear_moves(node, forward, part, &move);
        judge_answer(node, forward, part);
        return;
    }
    part->again_at = node->now.mono_ns + ORR_FORWARD_AGAIN;
    if (!part->asking && owner == NULL) {
        return;
    }
    if (!part->asking) {
        part->to = owner->address;
    }
    part->number = move.number = orr_move_next_number(node);
    if (forward->writes && !node->context.clock_is_new) {
        move.until_ms =
            node->context.cluster_ms + (forward->until - node->now.mono_ns) / ORR_NS_PER_MS;
    }
    orr_move_send(node, &part->to, ORR_MESSAGE_FORWARD, &move, out);
}

/* Answers */

static OrrForwardPart *
find_part(const OrrNode *node, uint64_t number, const OrrForward **whole)
{
    for (guint i = 0; i < node->forward.list->len; i++) {
        const OrrForward *forward = *whole = g_ptr_array_index(node->forward.list, i);

        for (guint k = 0; k < forward->parts->len; k++) {
            OrrForwardPart *part = g_ptr_array_index(forward->parts, k);

            if (part->number == number) {
                return part;
            }
        }
    }
    return NULL;
}

void
orr_forward_on_answer(OrrNode *node, OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    const OrrForward *forward = NULL;
    OrrForwardPart *part = move->number == 0 ? NULL : find_part(node, move->number, &forward);

    (void)peer;
    (void)out;
    if (part == NULL) {
        return;
    }
    g_byte_array_append(part->answer, move->body.data, (guint)move->body.size);
    if ((move->flags & ORR_FORWARD_LAST) != 0) {
        orr_whole_hear_moves(node, forward, part, move);
        judge_answer(node, forward, part);
    }
}

void
orr_forward_link_down(OrrNode *node, const OrrAddress *peer)
{
    for (guint i = 0; i < node->forward.list->len; i++) {
        OrrForward *forward = g_ptr_array_index(node->forward.list, i);

        for (guint k = 0; k < forward->parts->len; k++) {
            OrrForwardPart *part = g_ptr_array_index(forward->parts, k);

            if (part->done || part->number == 0 || part->to.bus_port != peer->bus_port ||
                memcmp(part->to.ip, peer->ip, sizeof peer->ip) != 0) {
                continue;
            }
            if (forward->writes) {
                fail_part(part); /* it may have been done */
            } else {
                part->number = 0;
                part->asking = false;
                g_byte_array_set_size(part->answer, 0);
            }
        }
    }
}

static void
merge(const OrrForward *forward, OrrReply *reply)
{
    g_autoptr(GPtrArray) answers = g_ptr_array_new();
    g_autoptr(GArray) groups = g_array_new(false, true, sizeof(unsigned));

    for (guint i = 0; i < forward->parts->len; i++) {
        const OrrForwardPart *part = g_ptr_array_index(forward->parts, i);

        g_ptr_array_add(answers, part->answer);
        g_array_append_val(groups, part->group);
    }
    orr_merge_answers(forward->merge, (GByteArray *const *)answers->pdata,
                      (const unsigned *)(const void *)groups->data, answers->len, reply);
}

/* WAIT must cover the parts of a write that have run here, and cannot cover the others. */
static void
note_writes(const OrrNode *node, const OrrForward *forward)
{
    OrrClient *client = forward->writes ? orr_client_find(node, forward->client) : NULL;

    for (guint i = 0; client != NULL && i < forward->parts->len; i++) {
        const OrrForwardPart *part = g_ptr_array_index(forward->parts, i);

        if (orr_id_equal(&part->asked_of, &node->sender.self)) {
            orr_client_note_write(node, client);
        } else {
            client->wrote_elsewhere |= !says(part, "-") && !(part->all && says(part, ":0\r"));
        }
    }
}

/* False: there is more to be done. */
static bool
finish(OrrNode *node, OrrForward *forward)
{
    if (forward->asks_members) {
        orr_expiry_members_told(forward);
    }
    if (forward->asked != NULL) {
        orr_expiry_answered(node, forward);
        return true;
    }
    orr_reply_clear(node->reply);
    orr_reply_set_protocol(node->reply, forward->protocol);
    if (forward->then == NULL) {
        note_writes(node, forward);
        if (!orr_expiry_was_late(forward, node->reply)) {
            merge(forward, node->reply);
        }
    } else if (!orr_whole_is_refused(node, forward, node->reply)) {
        orr_whole_go_on(node, forward);
        return false;
    }
    orr_client_reply_later(node, forward->client, orr_reply_bytes(node->reply));
    orr_reply_clear(node->reply);
    return true;
}

static bool
look_after(OrrNode *node, OrrForward *forward, OrrEffects *out)
{
    bool late = node->now.mono_ns >= forward->until;
    bool done = true;

    for (guint i = 0; i < forward->parts->len; i++) {
        OrrForwardPart *part = g_ptr_array_index(forward->parts, i);

        if (!part->done && late) {
            fail_part(part);
        } else if (!part->done && part->number == 0 && node->now.mono_ns >= part->again_at) {
            ask(node, forward, part, out);
        }
        done &= part->done;
    }
    if (!done && forward->asked != NULL) {
        orr_expiry_hurry(node, forward);
    }
    return done && (forward->asks_members || orr_whole_is_covered(node, forward)) &&
           !orr_expiry_tell_members(node, forward);
}

/* The answer waits for other nodes, so the gate does not hold it and cannot revoke it. */
static bool
fails_with_log(OrrNode *node, const OrrForward *forward)
{
    if (!forward->wrote_here || !orr_node_refuses_writes(node)) {
        return false;
    }
    orr_client_answer_later(node, forward->client, ORR_ERROR_LOG_FAILED);
    return true;
}

void
orr_forward_settle(OrrNode *node, OrrEffects *out)
{
    guint kept = 0;

    if (node->forward.list->len == 0) {
        return;
    }
    /* A part that runs here may read the list or add to it, so nothing is freed meanwhile. */
    for (guint i = 0; i < node->forward.list->len; i++) {
        OrrForward *forward = g_ptr_array_index(node->forward.list, i);

        forward->is_finished = fails_with_log(node, forward) ||
                               (look_after(node, forward, out) && finish(node, forward));
    }
    for (guint i = 0; i < node->forward.list->len; i++) {
        OrrForward *forward = g_ptr_array_index(node->forward.list, i);

        if (forward->is_finished) {
            orr_forward_free(forward);
        } else {
            node->forward.list->pdata[kept++] = forward;
        }
    }
    g_ptr_array_set_size(node->forward.list, (gint)kept);
}

OrrTime
orr_forward_deadline(const OrrNode *node)
{
    OrrTime deadline = ORR_NEVER;

    for (guint i = 0; i < node->forward.list->len; i++) {
        const OrrForward *forward = g_ptr_array_index(node->forward.list, i);

        deadline = MIN(deadline, forward->until);
        for (guint k = 0; k < forward->parts->len; k++) {
            const OrrForwardPart *part = g_ptr_array_index(forward->parts, k);

            if (!part->done && part->number == 0) {
                deadline = MIN(deadline, MAX(part->again_at, node->now.mono_ns));
            }
        }
    }
    return deadline;
}

void
orr_node_forward_begin(OrrNode *node)
{
    node->forward.list = g_ptr_array_new();
}

void
orr_node_forward_free(OrrNode *node)
{
    g_ptr_array_set_free_func(node->forward.list, orr_forward_free);
    g_ptr_array_unref(node->forward.list);
    orr_expiries_free(node->forward.expiries);
    orr_forward_guest_free(node);
}

bool
orr_node_is_forwarding(const OrrNode *node)
{
    return node->forward.list->len > 0;
}
