#include "node/commands/command.h"

#include <glib.h>

static const OrrCommand *const ARRAYS[] = {
    orr_commands_string,       orr_commands_number,  orr_commands_bits,
    orr_commands_hash,         orr_commands_fields,  orr_commands_key,
    orr_commands_expire,       orr_commands_scan,    orr_commands_object,
    orr_commands_connection,   orr_commands_table,   orr_commands_cluster,
    orr_commands_server,       orr_commands_client,  orr_commands_config,
    orr_commands_function,     orr_commands_info,    orr_commands_transaction,
    orr_commands_pubsub,       orr_commands_dump,    orr_commands_migrate,
    orr_commands_lcs,          orr_commands_observe, orr_commands_memory,
    orr_commands_lww,          orr_commands_process, orr_commands_debug,
    orr_commands_bitfield,     orr_commands_export,  orr_commands_acl,
    orr_commands_field_expiry, orr_commands_audit,
};

/* The index is a constant that C cannot write down. */
const OrrCommandIndex *
orr_commands(void)
{
    static gsize made;

    if (g_once_init_enter(&made)) {
        g_once_init_leave(&made, (gsize)orr_command_index_new(ARRAYS, G_N_ELEMENTS(ARRAYS)));
    }
    return (const OrrCommandIndex *)made;
}

const OrrCommand *
orr_command_find(OrrBytes text)
{
    return orr_command_index_find(orr_commands(), text);
}

const OrrCommand *
orr_command_resolve(const OrrBytes *args, size_t arg_count)
{
    return orr_command_index_resolve(orr_commands(), args, arg_count);
}

void
orr_command_reply_unknown(OrrReply *reply, const OrrBytes *args, size_t arg_count)
{
    orr_command_index_reply_unknown(orr_commands(), reply, args, arg_count);
}

const OrrCommand *
orr_command_find_full(OrrBytes text)
{
    const uint8_t *bar = text.size == 0 ? NULL : memchr(text.data, '|', text.size);

    if (bar == NULL) {
        return orr_command_find(text);
    }

    size_t size = (size_t)(bar - text.data);
    const OrrCommand *command = orr_command_find(orr_bytes(text.data, size));

    return command == NULL
               ? NULL
               : orr_command_find_sub(command, orr_bytes(bar + 1, text.size - size - 1));
}

size_t
orr_command_id_count(void)
{
    return orr_command_index_total(orr_commands());
}

const OrrCommand *
orr_command_of_id(size_t id)
{
    return orr_command_index_row(orr_commands(), id);
}

size_t
orr_command_count(void)
{
    return orr_command_index_count(orr_commands());
}

const OrrCommand *
orr_command_at(size_t index)
{
    return index < orr_command_count() ? orr_command_of_id(index) : NULL;
}

const char *
orr_command_group_name(OrrCommandGroup group)
{
    static const char *const NAMES[] = {
        [ORR_GROUP_STRING] = "string",         [ORR_GROUP_HASH] = "hash",
        [ORR_GROUP_BITMAP] = "bitmap",         [ORR_GROUP_GENERIC] = "generic",
        [ORR_GROUP_CONNECTION] = "connection", [ORR_GROUP_SERVER] = "server",
        [ORR_GROUP_CLUSTER] = "cluster",       [ORR_GROUP_TRANSACTIONS] = "transactions",
        [ORR_GROUP_PUBSUB] = "pubsub",
    };

    return NAMES[group];
}

void
orr_command_flag_names(const OrrCommand *command, void (*name)(const char *flag, void *context),
                       void *context)
{
    static const struct {
        uint32_t flag;
        const char *name;
    } NAMES[] = {
        {ORR_COMMAND_WRITE, "write"},
        {ORR_COMMAND_READONLY, "readonly"},
        {ORR_COMMAND_DENYOOM, "denyoom"},
        {ORR_COMMAND_ADMIN, "admin"},
        {ORR_COMMAND_PUBSUB, "pubsub"},
        {ORR_COMMAND_NOSCRIPT, "noscript"},
        {ORR_COMMAND_LOADING, "loading"},
        {ORR_COMMAND_STALE, "stale"},
        {ORR_COMMAND_SKIP_MONITOR, "skip_monitor"},
        {ORR_COMMAND_SKIP_SLOWLOG, "skip_slowlog"},
        {ORR_COMMAND_ASKING, "asking"},
        {ORR_COMMAND_FAST, "fast"},
        {ORR_COMMAND_NO_AUTH, "no_auth"},
        {ORR_COMMAND_NO_ASYNC_LOADING, "no_async_loading"},
        {ORR_COMMAND_NO_MULTI, "no_multi"},
        {ORR_COMMAND_MOVABLE_KEYS, "movablekeys"},
        {ORR_COMMAND_ALLOW_BUSY, "allow_busy"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(NAMES); i++) {
        if ((command->flags & NAMES[i].flag) != 0) {
            name(NAMES[i].name, context);
        }
    }
}
