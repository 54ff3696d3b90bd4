/* client_route.c - where a command may run: what a node of a Redis Cluster answers when it is
 * not here. */
#include "data/keyspace_trim.h"
#include "node/base/proposals.h"
#include "node/clients/command_util.h"
#include "node/clients/transaction.h"
#include "node/cluster/stale_replica.h"
#include "node/data/copies.h"
#include "node/moves/keys/move_missed.h"
#include "node/moves/ranges/ranges.h"

#define ERROR_CHANGES_SHARD "TRYAGAIN This node is about to change its shard"
#define ERROR_RIVALS ORR_ERROR_MAP_UNCONFIRMED ". If it is gone, run CLUSTER FORGET"

static bool
redirect_to_shard(OrrNode *node, const OrrClient *client, const char *word, uint16_t slot,
                  const OrrId *shard_id)
{
    char ip[ORR_ADDRESS_TEXT_SIZE];
    char text[ORR_HOSTNAME_SIZE + 32];
    const char *host;
    OrrShard *shard = orr_members_shard(node->context.members, shard_id);
    OrrMember *primary = orr_copies_contact(node, shard);

    /* A node that has lost its disk runs at the address of its former self. */
    if (primary == NULL ||
        orr_address_compare(&primary->address, &orr_node_self(node)->address) == 0) {
        orr_reply_error(node->reply, "CLUSTERDOWN Hash slot not served");
        return false;
    }
    host = orr_endpoint_host(node, client, primary, ip);
    g_snprintf(text, sizeof text, "%s %u %s:%u", word, slot, host == NULL ? "" : host,
               orr_endpoint_port(node, client, primary));
    orr_reply_error(node->reply, text);
    return false;
}

static void
reply_fenced(OrrNode *node, uint32_t flags)
{
    if ((flags & ORR_COMMAND_WRITE) != 0) {
        node->role.writes_fenced++;
    }
    switch (node->role.fence) {
    case ORR_FENCE_BOOTING:
        orr_reply_error(node->reply, "LOADING This node compares its data with the others");
        break;
    case ORR_FENCE_LEAVING:
        orr_reply_error(node->reply, ERROR_CHANGES_SHARD);
        break;
    case ORR_FENCE_PAUSED:
        orr_reply_error(node->reply, "TRYAGAIN This node hands its slots over to a replica");
        break;
    case ORR_FENCE_NONE:
    case ORR_FENCE_RENEWING:
    case ORR_FENCE_NOT_PRIMARY:
    case ORR_FENCE_NO_LEASE:
    case ORR_FENCE_BEHIND:
    case ORR_FENCE_COLLISION:
    case ORR_FENCE_FORGOTTEN:
        orr_reply_error(node->reply, "CLUSTERDOWN The cluster is down");
        break;
    }
}

typedef struct KeyCount {
    size_t keys;
    size_t missing;
    size_t under_way; /* to another node, or from one */
    size_t returned;
    int64_t at_ms; /* Keys that have expired at this time are missing. */
} KeyCount;

static bool
changes_only_expiry(const OrrCommand *command)
{
    return strstr(command->name, "expire") != NULL ||
           strstr(command->name, "persist") != NULL || strstr(command->name, "getex") != NULL;
}

static bool
deletes(const OrrCommand *command)
{
    return strstr(command->name, "del") != NULL || strcmp(command->name, "unlink") == 0;
}

/* `index` counts the keys of the command. */
static bool
writes_key(const OrrCommand *command, size_t index)
{
    return (command->flags & ORR_COMMAND_WRITE) != 0 &&
           strcmp(command->name, index == 0 ? "copy" : "bitop") != 0;
}

/* Of a key that goes away, all may be read but that it has gone: should this node die before
 * its replicas know, it has not, and the other end throws away what it has. */
static void
count_key(OrrNode *node, const OrrCommand *command, size_t index, uint16_t slot, OrrBytes key,
          KeyCount *result)
{
    bool writes = (command->flags & ORR_COMMAND_WRITE) != 0;
    OrrValue value;
    bool missing = orr_keyspace_get(node->keyspace, slot, key, result->at_ms, &value) != ORR_OK;

    /* A replica that lacks the expiry must get a delete before the writer goes to the target.
     */
    if (missing && writes && orr_node_may_write(node) &&
        (node->transit.of_slot(node, slot) & ORR_TRANSIT_LEAVES) != 0 &&
        !orr_node_is_frozen(node, slot, key)) {
        orr_node_expire_key(node, slot, key);
    }
    if ((missing && G_UNLIKELY(orr_missed_delays_misses(node)) && orr_node_owns(node, slot)) ||
        (writes && deletes(command) && !orr_node_prepare_deletion(node, slot))) {
        result->under_way++;
    } else if (missing && writes && deletes(command)) {
        orr_node_note_deletion(node, slot, key);
    }
    result->keys++;
    result->missing += missing;
    result->returned += missing && orr_node_has_returned(node, slot, key);
    result->under_way +=
        (writes_key(command, index) && !(missing && changes_only_expiry(command)) &&
         !orr_node_lists_write(node, slot, key)) ||
        orr_node_is_staged(node, slot, key) ||
        (missing && writes && orr_node_holds_redirects(node, slot)) ||
        ((writes || missing) && (orr_node_is_frozen(node, slot, key) ||
                                 orr_node_has_void_copy(node, slot, key, missing)));
}

static void
count_keys_of(OrrNode *node, const OrrCommand *command, const OrrBytes *args, size_t arg_count,
              uint16_t slot, KeyCount *result)
{
    size_t few[64];
    size_t count = orr_command_keys(command, args, arg_count, few, G_N_ELEMENTS(few));
    g_autofree size_t *many = count > G_N_ELEMENTS(few) ? g_new(size_t, count) : NULL;
    const size_t *words = many != NULL ? many : few;

    if ((command->flags & ORR_COMMAND_ALL_NODES) != 0) {
        return; /* a cursor is routed like a key, but is none */
    }
    if (many != NULL) {
        (void)orr_command_keys(command, args, arg_count, many, count);
    }
    for (size_t i = 0; i < count; i++) {
        count_key(node, command, i, slot, args[words[i]], result);
    }
}

/* Of the command, or of all that EXEC will run. */
static KeyCount
count_keys(OrrNode *node, const OrrCommandContext *context, uint16_t slot)
{
    const OrrClient *client = context->client;
    KeyCount result = {.at_ms =
                           context->sees_expired ? ORR_ANY_TIME : node->context.cluster_ms};

    if (!orr_transaction_is_open(client) || !orr_transaction_is_exec(context->command)) {
        count_keys_of(node, context->command, context->args, context->arg_count, slot, &result);
        return result;
    }
    for (guint i = 0; i < client->transaction->queue->len; i++) {
        const OrrQueued *queued = g_ptr_array_index(client->transaction->queue, i);

        count_keys_of(node, queued->command, queued->args, queued->arg_count, slot, &result);
    }
    return result;
}

static bool
watches_keys(const OrrNode *node)
{
    return orr_node_moves_keys(node) || node->moves->search.is_running ||
           node->role.unknown_moves == ORR_UNKNOWN_MOVES_BY_FAULT;
}

/* A key of the command is under way, or may be: it waits, or the client is told. */
static bool
must_wait(OrrNode *node, const OrrCommandContext *context, uint16_t slot)
{
    if (!watches_keys(node) || (!orr_node_is_unchecked(node, slot) &&
                                count_keys(node, context, slot).under_way == 0)) {
        return false;
    }
    if (!orr_client_park(node, context->client)) {
        orr_reply_error(node->reply,
                        "TRYAGAIN A key of this command is on its way to another node");
    }
    return true;
}

/* Without a majority what is read may be old:
 * somebody said that this is better than nothing. */
static bool
may_read_old(const OrrNode *node, uint32_t flags)
{
    return node->config.settings.reads_when_down && node->role.fence == ORR_FENCE_NO_LEASE &&
           (flags & ORR_COMMAND_READONLY) != 0 && (flags & ORR_COMMAND_WRITE) == 0;
}

/* A slot is on its way to `peer`: keys that are not here are there, or nowhere. */
static bool
may_run_migrating(OrrNode *node, const OrrCommandContext *context, uint16_t number,
                  const OrrId *peer)
{
    KeyCount keys;

    if ((context->command->flags & (ORR_COMMAND_ADMIN | ORR_COMMAND_PUBSUB)) != 0) {
        return true;
    }
    keys = count_keys(node, context, number);
    if (keys.missing > 0 && keys.missing < keys.keys) {
        orr_reply_error(node->reply, "TRYAGAIN Multiple keys request during rehashing of slot");
        return false;
    }
    if (keys.missing > 0 && orr_open_find(node->moves, number) != NULL) {
        orr_open_find(node->moves, number)->has_redirected = true;
    }
    return keys.missing == 0 || redirect_to_shard(node, context->client, "ASK", number, peer);
}

/* The same at a replica, which knows from its primary what is on its way. */
static bool
may_run_as_replica(OrrNode *node, const OrrCommandContext *context, uint16_t number)
{
    const OrrOpenSlot *open = orr_open_find(node->moves, number);

    return open == NULL || open->state != ORR_OPEN_MIGRATING ||
           may_run_migrating(node, context, number, &open->peer);
}

/* The command waits, or gets the error if it has waited too long. Returns false. */
static bool
park(OrrNode *node, const OrrCommandContext *context, const char *error)
{
    if (!orr_client_park(node, context->client)) {
        orr_reply_error(node->reply, error);
    }
    return false;
}

bool
orr_client_waits_for_rivals(OrrNode *node, const OrrCommandContext *context, uint16_t number)
{
    return orr_slot_set_has(&node->slots.added, number) && !park(node, context, ERROR_RIVALS);
}

/* Returns the error for a command that has waited too long for a slot of this node's shard, or
 * NULL if the command need not wait. */
static const char *
why_slot_waits(OrrNode *node, const OrrSlotView *slot, uint16_t number, bool writes)
{
    bool has_primary = node->era.writes == ORR_WRITES_AS_PRIMARY;

    if (orr_slot_set_has(&node->slots.added, number)) {
        return ERROR_RIVALS;
    }
    if (has_primary && orr_node_awaits_heritage(node, slot)) {
        return "TRYAGAIN The slot has just come to this node";
    }
    if (node->proposals.undecided->len == 0) {
        return NULL;
    }
    /* This node may have proposed to give up its shard or the slot. */
    if (writes && !orr_node_is_primary(node) && orr_map_is_undecided(node, ORR_MAP_REPLICATE)) {
        return ERROR_CHANGES_SHARD;
    }
    return (writes || has_primary) && orr_map_holds(node, (OrrSlotRange){number, number})
               ? "TRYAGAIN The owner of the slot is being decided"
               : NULL;
}

bool
orr_route_may_hold_read(OrrNode *node, uint16_t slot)
{
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, slot);

    return (node->transit.holds != NULL && orr_ranges_hold(node, slot) == ORR_HOLD_ALL) ||
           (!orr_node_is_primary(node) && orr_replica_reads_doubts(node, slot)) ||
           why_slot_waits(node, &view, slot, false) != NULL;
}

bool
orr_route_holds_write(OrrNode *node, const OrrCommand *command, uint16_t slot, OrrBytes key)
{
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, slot);
    KeyCount keys = {.at_ms = node->context.cluster_ms};

    if (why_slot_waits(node, &view, slot, true) != NULL) {
        return true;
    }
    if (!watches_keys(node)) {
        return false;
    }
    count_key(node, command, 0, slot, key, &keys);
    return keys.under_way > 0 || orr_node_is_unchecked(node, slot);
}

/* The slot is this shard's, and this node is its primary. */
static bool
may_run_as_owner(OrrNode *node, const OrrCommandContext *context, const OrrSlotView *slot,
                 uint16_t number)
{
    uint32_t flags = orr_transaction_flags(context->client, context->command);
    const char *error;

    if (orr_fence_is_short(node->role.fence) && orr_client_park(node, context->client)) {
        return false; /* in a moment this node serves, or says who does */
    }
    if (!orr_node_may_write(node) && !may_read_old(node, flags)) {
        reply_fenced(node, flags);
        return false;
    }
    error = why_slot_waits(node, slot, number, (flags & ORR_COMMAND_WRITE) != 0);
    if (error != NULL) {
        return park(node, context, error);
    }
    if (must_wait(node, context, number)) {
        return false;
    }
    return slot->state != ORR_SLOT_MIGRATING ||
           may_run_migrating(node, context, number, &slot->peer);
}

static bool
may_run_importing(OrrNode *node, const OrrCommandContext *context, uint16_t number)
{
    KeyCount keys;

    if (must_wait(node, context, number)) {
        return false;
    }
    keys = count_keys(node, context, number);
    if (keys.returned > 0) {
        OrrSlotView slot = orr_slotmap_get(node->context.slotmap, number);

        return redirect_to_shard(node, context->client, "MOVED", number, &slot.shard);
    }
    if (keys.keys > 1 && keys.missing > 0) {
        orr_reply_error(node->reply, "TRYAGAIN Multiple keys request during rehashing of slot");
        return false;
    }
    return true;
}

/* The slot is in a range that moves. True: the command waits, or has been answered. */
static bool
waits_for_range(OrrNode *node, const OrrCommandContext *context, uint16_t number, bool reads)
{
    OrrRangeHold hold = orr_ranges_hold(node, number);

    if (hold == ORR_HOLD_NONE || (reads && hold != ORR_HOLD_ALL)) {
        return false;
    }
    if (!orr_node_is_primary(node) &&
        orr_copies_contact(node, orr_node_self(node)->shard) != orr_node_self(node)) {
        return !redirect_to_shard(node, context->client, "MOVED", number,
                                  &orr_node_self(node)->shard->id);
    }
    if (hold == ORR_HOLD_SLOW) {
        orr_ranges_count_delay(node);
    }
    if (orr_client_park(node, context->client)) {
        return true;
    }
    if (hold == ORR_HOLD_SLOW && context->client != node->forward.guest) {
        return false; /* it has waited long enough */
    }
    orr_reply_error(node->reply, "TRYAGAIN The slot is being handed over to another node");
    return true;
}

static bool
is_flush(const OrrCommand *command)
{
    return strcmp(command->name, "flushall") == 0 || strcmp(command->name, "flushdb") == 0;
}

static bool
has_flush(const OrrCommandContext *context)
{
    const OrrClient *client = context->client;
    bool runs_queue =
        orr_transaction_is_open(client) && orr_transaction_is_exec(context->command);
    bool flushes = is_flush(context->command);

    for (guint i = 0; runs_queue && i < client->transaction->queue->len; i++) {
        const OrrQueued *queued = g_ptr_array_index(client->transaction->queue, i);

        flushes |= is_flush(queued->command);
    }
    return flushes;
}

bool
orr_route_may_flush(OrrNode *node, const OrrCommandContext *context)
{
    if (node->moves->abandoned->len == 0 || (orr_transaction_is_open(context->client) &&
                                             !orr_transaction_is_exec(context->command))) {
        return true;
    }
    bool is_of_slot =
        context->slot_known && g_str_has_suffix(context->command->name, "flushslot");
    OrrSlotRange range = is_of_slot ? (OrrSlotRange){context->slot, context->slot}
                                    : (OrrSlotRange){0, ORR_SLOT_COUNT - 1};

    return !(is_of_slot || has_flush(context)) ||
           !orr_ends_as_flush(context, is_of_slot ? 3 : 1) ||
           orr_node_prepare_flush(node, range,
                                  node->now.mono_ns + 2 * orr_client_park_ns(node)) ||
           park(node, context,
                "TRYAGAIN A move was abandoned, so all replicas must learn of this flush. "
                "Retry at once, and start or forget an absent replica");
}

/* FLUSHALL must not delete a copy of slots that may be this shard's in a moment. */
static bool
waits_to_flush(OrrNode *node, const OrrCommandContext *context)
{
    bool flushes = has_flush(context);

    if (flushes && !orr_client_park(node, context->client)) {
        orr_reply_error(node->reply, node->era.kind->merges
                                         ? "TRYAGAIN Slots are moving to or from this shard"
                                         : "TRYAGAIN Slots are being handed over to this node");
    }
    return flushes;
}

bool
orr_route_slot(OrrNode *node, const OrrCommandContext *context, bool asking, uint16_t number)
{
    const OrrClient *client = orr_command_client(context);
    OrrSlotView slot = orr_slotmap_get(node->context.slotmap, number);
    const OrrShard *own = orr_node_self(node)->shard;
    uint32_t flags = orr_transaction_flags(client, context->command);
    bool reads = (flags & ORR_COMMAND_WRITE) == 0;

    if (G_UNLIKELY(node->transit.holds != NULL) &&
        waits_for_range(node, context, number, reads)) {
        return false;
    }
    if (slot.state == ORR_SLOT_IMPORTING && asking && orr_node_may_write(node)) {
        return may_run_importing(node, context, number);
    }
    if (orr_id_is_none(&slot.shard)) {
        orr_reply_error(node->reply, "CLUSTERDOWN Hash slot not served");
        return false;
    }
    if (node->era.writes != ORR_WRITES_AS_PRIMARY) {
        const char *error;

        if (node->era.writes != ORR_WRITES_ALWAYS || !orr_id_equal(&slot.shard, &own->id)) {
            return redirect_to_shard(node, client, "MOVED", number, &slot.shard);
        }
        error = why_slot_waits(node, &slot, number, !reads);
        return error == NULL || park(node, context, error);
    }
    if (node->config.settings.require_full_coverage && !node->slots.cluster_ok &&
        !(reads && node->config.settings.reads_when_down)) {
        orr_reply_error(node->reply, "CLUSTERDOWN The cluster is down");
        return false;
    }
    if (orr_id_equal(&slot.shard, &own->id) ||
        ORR_PLANTED(&node->config.settings, OWNER_UNCHECKED)) {
        if (orr_node_is_primary(node)) {
            return may_run_as_owner(node, context, &slot, number);
        }
        if ((client->readonly || (flags & ORR_COMMAND_PUBSUB) != 0) && reads &&
            !node->context.loading &&
            ((flags & ORR_COMMAND_PUBSUB) != 0 ||
             (!orr_node_awaits_data(node) && !orr_replica_reads_doubts(node, number)))) {
            return may_run_as_replica(node, context, number);
        }
    }
    return redirect_to_shard(node, client, "MOVED", number, &slot.shard);
}

/* Recovery ignores the log after a full copy until the snapshot of that copy is stored. */
static bool
awaits_snapshot(const OrrNode *node)
{
    return G_UNLIKELY(node->data.log_file.restarting) &&
           (orr_node_is_primary(node) || node->era.kind->merges) &&
           orr_node_is_storing_copy(node) &&
           node->config.settings.appendfsync != ORR_APPENDFSYNC_NO;
}

bool
orr_route_may_write(OrrNode *node, uint32_t flags)
{
    const OrrSettings *settings = &node->config.settings;

    if ((flags & ORR_COMMAND_WRITE) == 0) {
        return true;
    }
    /* FLUSHALL: a key would have sent the client to the primary */
    if (!orr_node_is_primary(node) && node->era.writes != ORR_WRITES_ALWAYS) {
        orr_reply_error(node->reply, ORR_ERROR_REPLICA);
        return false;
    }
    if (!orr_node_may_write(node) && orr_node_self(node)->shard->slot_count > 0) {
        reply_fenced(node, flags);
        return false;
    }
    if (orr_node_refuses_writes(node)) {
        orr_reply_error(node->reply,
                        "MISCONF The log cannot be written: the disk is full or fails. "
                        "Writes are refused until it can");
        return false;
    }
    if (awaits_snapshot(node)) {
        orr_reply_error(node->reply,
                        "TRYAGAIN This node is still storing the data that it has copied");
        return false;
    }
    if (settings->min_replicas_to_write > 0 &&
        node->era.kind->good_copies(node) < settings->min_replicas_to_write) {
        orr_reply_error(node->reply, "NOREPLICAS Not enough good replicas to write.");
        return false;
    }
    if (G_UNLIKELY(node->role.knows_unsaved_offset) && orr_stale_replica_blocks_writes(node)) {
        orr_reply_error(node->reply,
                        "NOREPLICAS A replica is silent, and too many voters cannot store that "
                        "its data is too old. Bring it back, or repair their disks");
        return false;
    }
    if ((flags & ORR_COMMAND_DENYOOM) != 0 && !orr_node_make_room(node)) {
        orr_reply_error(
            node->reply,
            orr_keyspace_is_nearly_full(node->keyspace)
                ? "OOM This node holds 16 GiB of small entries; move slots to other shards"
                : "OOM command not allowed when used memory > 'maxmemory'.");
        return false;
    }
    return true;
}

G_GNUC_NO_INLINE static bool
route_by_all_rules(OrrNode *node, const OrrCommandContext *context, OrrCommandSlot kind,
                   bool asking)
{
    if ((context->command->flags & ORR_COMMAND_ASKING) != 0) {
        asking = true;
    }
    if (G_UNLIKELY(node->transit.holds != NULL) && orr_ranges_guard_copy(node) &&
        waits_to_flush(node, context)) {
        return false;
    }
    switch (kind) {
    case ORR_SLOT_NONE:
        return !orr_node_awaits_data(node) ||
               (context->command->flags & ORR_COMMAND_LISTS_KEYS) == 0 ||
               park(node, context, "LOADING This node waits for the data of its shard");
    case ORR_SLOT_CROSS:
        orr_reply_error(node->reply, ORR_ERROR_CROSSSLOT);
        return false;
    case ORR_SLOT_SPREAD:
        orr_reply_error(node->reply, ORR_ERROR_SPREAD "name the fields");
        return false;
    case ORR_SLOT_ONE:
        break;
    }
    return orr_route_slot(node, context, asking, context->slot);
}

/* The usual case: this node serves as a primary, and no slot or key is changing hands. */
static bool
serves_undisturbed(const OrrNode *node)
{
    return orr_node_leads(node) && node->era.writes == ORR_WRITES_AS_PRIMARY &&
           node->slots.cluster_ok && node->transit.holds == NULL &&
           node->slots.heritage_version == 0 && node->slots.added.count == 0 &&
           node->proposals.undecided->len == 0 && !watches_keys(node);
}

static bool
awaits_start(OrrNode *node, const OrrCommandContext *context, OrrCommandSlot kind)
{
    if (node->era.is_listening && kind != ORR_SLOT_NONE) {
        return true;
    }
    return (node->era.is_listening || awaits_snapshot(node)) &&
           (orr_transaction_flags(context->client, context->command) & ORR_COMMAND_WRITE) != 0;
}

bool
orr_route_command(OrrNode *node, const OrrCommandContext *context, OrrCommandSlot kind,
                  bool asking)
{
    if (awaits_start(node, context, kind) && orr_client_park(node, context->client)) {
        return false;
    }
    if (kind == ORR_SLOT_ONE && serves_undisturbed(node) &&
        orr_node_owns(node, context->slot)) {
        return true;
    }
    return route_by_all_rules(node, context, kind, asking);
}
