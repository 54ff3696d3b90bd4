/* command_migrate.c - MIGRATE: keys go to another node. A member of this cluster gets them over
 * the bus, in pieces, with their versions: move.h. Any other server is spoken to as its clients
 * do: away.h. */
#include "node/clients/client.h"
#include "node/commands/command.h"
#include "node/moves/keys/move.h"
#include "node/moves/migrate.h"
#include "node/moves/outside/away.h"
#include "node/moves/ranges/ranges.h"

#define FIRST_OPTION 6u

/* Words behind this one that belong to it: what AUTH and AUTH2 say. */
static size_t
secrets_behind(OrrBytes option)
{
    return orr_arg_is(option, "auth") ? 1 : orr_arg_is(option, "auth2") ? 2 : 0;
}

static bool
is_secret(const OrrBytes *args, size_t word)
{
    for (size_t i = FIRST_OPTION; i < word && !orr_arg_is(args[i], "keys"); i++) {
        size_t secrets = secrets_behind(args[i]);

        if (word <= i + secrets) {
            return true;
        }
        i += secrets;
    }
    return false;
}

/* The key, or those behind KEYS. */
static size_t
find_keys(const OrrBytes *args, size_t arg_count, size_t *words, size_t room)
{
    size_t first = 3;
    size_t count = 1;

    for (size_t i = FIRST_OPTION; args[3].size == 0 && i < arg_count; i++) {
        if (orr_arg_is(args[i], "keys")) {
            first = i + 1;
            count = arg_count - first;
            break;
        }
        i += secrets_behind(args[i]);
    }
    for (size_t i = 0; i < MIN(count, room); i++) {
        words[i] = first + i;
    }
    return count;
}

/* COPY, REPLACE, AUTH x, AUTH2 x y, KEYS k...; false: wrong, and the client is told. */
static bool
read_options(OrrCommandContext *context, OrrMigrate *wish)
{
    for (size_t i = FIRST_OPTION; i < context->arg_count; i++) {
        OrrBytes word = context->args[i];
        size_t left = context->arg_count - i - 1;

        if (orr_arg_is(word, "copy")) {
            wish->copy = true;
        } else if (orr_arg_is(word, "replace")) {
            wish->replace = true;
        } else if (orr_arg_is(word, "auth") && left >= 1) {
            wish->password = context->args[++i];
        } else if (orr_arg_is(word, "auth2") && left >= 2) {
            wish->user = context->args[++i];
            wish->password = context->args[++i];
        } else if (orr_arg_is(word, "keys") && context->args[3].size == 0) {
            wish->keys = context->args + i + 1;
            wish->key_count = left;
            return true;
        } else if (orr_arg_is(word, "keys") && context->args[3].size > 0) {
            orr_reply_error(context->reply,
                            "ERR When using MIGRATE KEYS option, the key argument must be set "
                            "to the empty string");
            return false;
        } else {
            orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
            return false;
        }
    }
    return true;
}

static bool
read_numbers(OrrCommandContext *context, OrrMigrate *wish)
{
    int64_t timeout_ms;

    if (!orr_parse_integer(context->args[4], &wish->database) ||
        !orr_parse_integer(context->args[5], &timeout_ms)) {
        orr_reply_error(context->reply, ORR_ERROR_NOT_INTEGER);
        return false;
    }
    timeout_ms = timeout_ms <= 0 ? 1000 : MIN(timeout_ms, INT64_C(86400000));
    wish->timeout_ns = timeout_ms * ORR_NS_PER_MS;
    return true;
}

/* False: there can be nobody. */
static bool
read_target(OrrCommandContext *context, OrrMigrate *wish)
{
    uint64_t port;

    if (!orr_parse_u64(context->args[2], &port) || port == 0 || port > UINT16_MAX ||
        context->args[1].size == 0) {
        return false;
    }
    wish->host = context->args[1];
    wish->port = (uint16_t)port;
    return true;
}

static const OrrMember *
find_member(OrrCommandContext *context, const OrrMigrate *wish, bool is_forgotten)
{
    const OrrMembers *members = orr_command_node(context)->context.members;
    OrrAddress address;

    if (orr_address_parse_ip(wish->host, &address) != ORR_OK) {
        return NULL;
    }
    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if ((member->address.port == wish->port || member->tls_port == wish->port) &&
            orr_member_counts(member) != is_forgotten &&
            memcmp(member->address.ip, address.ip, sizeof address.ip) == 0) {
            return member;
        }
    }
    return NULL;
}

/* The keys of an open slot may be at either end. False: the client is told where the slot is.
 */
static bool
is_here(OrrCommandContext *context, uint16_t slot)
{
    OrrNode *node = orr_command_node(context);
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, slot);

    return view.state != ORR_SLOT_STABLE ||
           (orr_node_is_primary(node) &&
            orr_id_equal(&view.shard, &orr_node_self(node)->shard->id)) ||
           orr_route_slot(node, context, false, slot);
}

/* All keys must be in one slot, and that must be here. With `hash-slot-by: field` the target
 * decides which slot moves, so spread_slot_fits() checks that later. */
static bool
slots_fit(OrrCommandContext *context, const OrrMigrate *wish)
{
    if (wish->key_count == 0 || orr_hashes_are_spread(context)) {
        return true;
    }
    for (size_t i = 1; i < wish->key_count; i++) {
        if (orr_slot_of_key(wish->keys[i]) != orr_slot_of_key(wish->keys[0])) {
            orr_reply_error(context->reply, ORR_ERROR_CROSSSLOT);
            return false;
        }
    }
    return is_here(context, orr_slot_of_key(wish->keys[0]));
}

/* A node may still have old keys of a slot that it has lost, and must not send these. */
static bool
spread_slot_fits(OrrCommandContext *context, const OrrMigrate *wish)
{
    uint16_t slot = orr_node_migrate_slot(orr_command_node(context), wish);

    return !orr_hashes_are_spread(context) ||
           orr_keyspace_count_slot(context->keyspace, slot) == 0 || is_here(context, slot);
}

static bool
has_any(OrrCommandContext *context, const OrrMigrate *wish)
{
    OrrValue value;

    for (size_t i = 0; i < wish->key_count; i++) {
        if (orr_keyspace_get(context->keyspace, orr_slot_of_key(wish->keys[i]), wish->keys[i],
                             orr_move_lookup_ms(orr_command_node(context)), &value) == ORR_OK) {
            return true;
        }
    }
    return orr_hashes_are_spread(context); /* then the slot of a key says little */
}

/* Another transfer has the key, or may have had it: this one waits its turn. */
static bool
must_wait(OrrCommandContext *context, const OrrMigrate *wish)
{
    OrrNode *node = orr_command_node(context);
    uint16_t slot = orr_node_migrate_slot(node, wish);
    bool taken = orr_node_is_unchecked(node, slot);

    for (size_t i = 0; i < wish->key_count; i++) {
        taken |= orr_node_is_frozen(node, slot, wish->keys[i]) ||
                 orr_node_is_staged(node, slot, wish->keys[i]);
    }
    if (taken && !orr_client_park(node, context->client)) {
        orr_reply_error(context->reply, "TRYAGAIN another transfer has this key");
    }
    return taken;
}

static void
on_migrated(OrrNode *node, uint64_t client_id, const char *error)
{
    OrrClient *client = orr_client_find(node, client_id);

    if (g_strcmp0(error, ORR_ERROR_MIGRATE_NO_KEY) == 0) {
        orr_client_reply_later(node, client_id, orr_bytes_of_string("+NOKEY\r\n"));
        return;
    }
    if (client != NULL) { /* a WAIT after MIGRATE covers the deletion of the keys */
        orr_client_note_write(node, client);
    }
    orr_client_answer_later(node, client_id, error);
}

static void
begin(OrrCommandContext *context, OrrMigrate *wish)
{
    OrrNode *node = orr_command_node(context);
    OrrClient *client = orr_command_client(context);

    if (must_wait(context, wish)) {
        return;
    }
    switch (wish->target == NULL ? orr_away_begin(node, wish, node->out)
                                 : orr_node_migrate(node, wish, node->out)) {
    case ORR_MIGRATE_BEGUN:
        orr_client_wait(node, client, ORR_CLIENT_WAITS_FOR_PEER, ORR_NEVER);
        break;
    case ORR_MIGRATE_NO_KEY:
        orr_reply_simple(context->reply, "NOKEY");
        break;
    case ORR_MIGRATE_BUSY:
        orr_reply_error(context->reply, "TRYAGAIN too many transfers are under way");
        break;
    case ORR_MIGRATE_CLOSING:
        orr_reply_error(context->reply,
                        "ERR The move of the slot is being rolled back. To go on "
                        "with it, send CLUSTER SETSLOT MIGRATING again.");
        break;
    case ORR_MIGRATE_OLD:
        orr_reply_error(context->reply,
                        "ERR fields of a hash expire, and the target node is of a release that "
                        "cannot store it: upgrade that node first");
        break;
    }
}

/* To a member; false: it cannot take them, and the client is told. */
static bool
member_takes(OrrCommandContext *context, const OrrMigrate *wish)
{
    const OrrNode *node = orr_command_node(context);
    const OrrMember *self = orr_node_self(node);
    char absent[ORR_ID_HEX_SIZE + 1];

    if (wish->database != 0) {
        orr_reply_error(context->reply, "ERR Target instance replied with error: ERR DB index "
                                        "is out of range");
    } else if (wish->target == self || wish->target->shard == self->shard) {
        orr_reply_error(context->reply, "ERR the target is this shard itself");
    } else if (!orr_member_is_primary(wish->target)) {
        orr_reply_error(context->reply,
                        "ERR Target instance replied with error: " ORR_ERROR_REPLICA);
    } else if (orr_ranges_of_slot(node, orr_node_migrate_slot(node, wish)) != NULL) {
        orr_reply_error(context->reply, "ERR The slot is in a move of whole ranges. Wait until "
                                        "CLUSTER GETSLOTMIGRATIONS shows its end");
    } else if (orr_mates_find_absent(node, absent)) {
        g_autofree char *error = g_strdup_printf("ERR " ORR_MATE_ABSENT, absent);

        orr_reply_error(context->reply, error);
    } else {
        return true;
    }
    return false;
}

/* To another server; false: they cannot go, and the client is told. Of a hash that is spread by
 * field this node has but a part. */
static bool
may_go_away(OrrCommandContext *context, const OrrMigrate *wish)
{
    OrrValue value;

    if (!orr_command_node(context)->config.settings.migrate_outside) {
        orr_reply_error(context->reply, "ERR the target is no member of this cluster, and "
                                        "migrate-outside is off");
        return false;
    }
    if (orr_command_node(context)->context.moves_keys &&
        find_member(context, wish, true) != NULL) {
        orr_reply_error(context->reply,
                        "ERR The target has been forgotten. Go on with its successor, or close "
                        "the open slots with CLUSTER SETSLOT STABLE");
        return false;
    }
    for (size_t i = 0; orr_hashes_are_spread(context) && i < wish->key_count; i++) {
        if (orr_keyspace_get(context->keyspace, orr_slot_of_key(wish->keys[i]), wish->keys[i],
                             context->wall_ms, &value) != ORR_OK ||
            value.type != ORR_KEY_STRING) {
            orr_reply_error(context->reply, "ERR the fields of hashes are spread over the "
                                            "cluster (hash-slot-by: field); only strings can "
                                            "go to a server that is no member");
            return false;
        }
    }
    return true;
}

/* CLUSTER GETKEYSINSLOT names expired keys, so a tool would ask for them until the next sweep.
 */
static void
delete_expired(OrrNode *node, const OrrMigrate *wish)
{
    for (size_t i = 0; i < wish->key_count && orr_node_may_write(node); i++) {
        uint16_t slot = orr_slot_of_key(wish->keys[i]);

        if ((node->transit.of_slot(node, slot) & ORR_TRANSIT_LEAVES) != 0 &&
            !orr_node_is_unchecked(node, slot) &&
            !orr_keyspace_is_hidden(node->keyspace, slot) &&
            !orr_node_is_frozen(node, slot, wish->keys[i]) &&
            !orr_node_is_staged(node, slot, wish->keys[i])) {
            orr_node_expire_key(node, slot, wish->keys[i]);
        }
    }
}

static void
run_migrate(OrrCommandContext *context)
{
    OrrMigrate wish = {.receipt = {on_migrated, orr_command_client(context)->id},
                       .keys = context->args + 3,
                       .key_count = 1};

    if (!read_options(context, &wish) || !read_numbers(context, &wish) ||
        !slots_fit(context, &wish)) {
        return;
    }
    if (wish.key_count == 0 || !has_any(context, &wish)) {
        delete_expired(orr_command_node(context), &wish);
        orr_reply_simple(context->reply, "NOKEY");
        return;
    }
    if (!read_target(context, &wish)) {
        orr_reply_error(context->reply, ORR_ERROR_MIGRATE_IO);
        return;
    }
    wish.target = find_member(context, &wish, false);
    if (spread_slot_fits(context, &wish) &&
        (wish.target != NULL ? member_takes(context, &wish) : may_go_away(context, &wish))) {
        begin(context, &wish);
    }
}

const OrrCommand orr_commands_migrate[] = {
    {.name = "migrate",
     .arity = -6,
     .flags = ORR_COMMAND_WRITE | ORR_COMMAND_ALONE | ORR_COMMAND_MOVABLE_KEYS |
              ORR_COMMAND_JUDGES_SLOT | ORR_COMMAND_DANGEROUS,
     .first_key = 3,
     .last_key = 3,
     .key_step = 1,
     .group = ORR_GROUP_GENERIC,
     .summary = "Moves keys to another node.",
     .since = "2.6.0",
     .is_secret = is_secret,
     .run = run_migrate,
     .keys = find_keys},
    ORR_COMMANDS_END,
};
