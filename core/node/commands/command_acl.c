/* command_acl.c - ACL: there is one user, `default`, who may do everything, and no other can be
 * made. Clients and tools that ask who they are get a true answer. */
#include "base/sha256.h"
#include "node/clients/client.h"
#include "node/clients/denials.h"
#include "node/commands/command.h"

#include <glib.h>

#define HASH_TEXT_SIZE (2u * ORR_SHA256_SIZE + 1)

/* The password as Redis shows it: SHA-256 in hex. False: none is asked for. */
static bool
hash_password(const OrrCommandContext *context, char *text)
{
    const char *password = orr_command_node(context)->config.settings.requirepass;
    uint8_t digest[ORR_SHA256_SIZE];
    OrrSha256 hash;

    if (password[0] == '\0') {
        return false;
    }
    orr_sha256_init(&hash);
    orr_sha256_add(&hash, orr_bytes_of_string(password));
    orr_sha256_end(&hash, digest);
    for (size_t i = 0; i < sizeof digest; i++) {
        g_snprintf(text + 2 * i, 3, "%02x", digest[i]);
    }
    return true;
}

static void
run_whoami(OrrCommandContext *context)
{
    orr_reply_bulk_string(context->reply, "default");
}

static void
run_users(OrrCommandContext *context)
{
    orr_reply_array(context->reply, 1);
    run_whoami(context);
}

static void
run_list(OrrCommandContext *context)
{
    char hash[HASH_TEXT_SIZE];
    char text[HASH_TEXT_SIZE + 40];
    bool asked = hash_password(context, hash);

    g_snprintf(text, sizeof text, "user default on %s%s ~* &* +@all", asked ? "#" : "nopass",
               asked ? hash : "");
    orr_reply_array(context->reply, 1);
    orr_reply_bulk_string(context->reply, text);
}

static void
reply_pair(OrrReply *reply, const char *name, const char *value)
{
    orr_reply_bulk_string(reply, name);
    orr_reply_bulk_string(reply, value);
}

static void
run_getuser(OrrCommandContext *context)
{
    OrrReply *reply = context->reply;
    char hash[HASH_TEXT_SIZE];
    bool asked = hash_password(context, hash);

    if (!orr_bytes_equal(context->args[2], orr_bytes_of_string("default"))) {
        orr_reply_null(reply);
        return;
    }
    orr_reply_map(reply, 6);
    orr_reply_bulk_string(reply, "flags");
    orr_reply_set(reply, asked ? 1 : 2);
    orr_reply_bulk_string(reply, "on");
    if (!asked) {
        orr_reply_bulk_string(reply, "nopass");
    }
    orr_reply_bulk_string(reply, "passwords");
    orr_reply_array(reply, asked);
    if (asked) {
        orr_reply_bulk_string(reply, hash);
    }
    reply_pair(reply, "commands", "+@all");
    reply_pair(reply, "keys", "~*");
    reply_pair(reply, "channels", "&*");
    orr_reply_bulk_string(reply, "selectors");
    orr_reply_array(reply, 0);
}

static void
run_cat(OrrCommandContext *context)
{
    if (context->arg_count > 3) {
        orr_command_reply_subcommand_syntax(context);
    } else if (context->arg_count == 2) {
        orr_command_reply_categories(context->reply);
    } else if (!orr_command_reply_category(context->reply, context->args[2])) {
        orr_reply_error_about(context->reply, "ERR Unknown category '", context->args[2], "'");
    }
}

static void
run_dryrun(OrrCommandContext *context)
{
    const OrrBytes *args = context->args + 3;
    size_t count = context->arg_count - 3;
    const OrrCommand *command = orr_command_resolve(args, count);

    if (!orr_bytes_equal(context->args[2], orr_bytes_of_string("default"))) {
        orr_reply_error_about(context->reply, "ERR User '", context->args[2], "' not found");
    } else if (command == NULL) {
        orr_reply_error_about(context->reply, "ERR Command '", args[0], "' not found");
    } else if (!orr_command_arity_fits(command, count)) {
        orr_command_reply_arity(context->reply, command);
    } else {
        orr_reply_ok(context->reply);
    }
}

#define LOG_SHOWN 10 /* entries, unless a number is said */

static void
reply_denial(OrrReply *reply, const OrrDenial *denial, int64_t now_ms)
{
    gsize size;
    const void *user = g_bytes_get_data(denial->user, &size);

    orr_reply_map(reply, 10);
    orr_reply_bulk_string(reply, "count");
    orr_reply_integer(reply, (int64_t)denial->count);
    reply_pair(reply, "reason", "auth");
    reply_pair(reply, "context", denial->where);
    reply_pair(reply, "object", denial->object);
    orr_reply_bulk_string(reply, "username");
    orr_reply_bulk(reply, orr_bytes(user, size));
    orr_reply_bulk_string(reply, "age-seconds");
    orr_reply_double(reply, (double)(now_ms - denial->updated_ms) / 1000);
    reply_pair(reply, "client-info", denial->client);
    orr_reply_bulk_string(reply, "entry-id");
    orr_reply_integer(reply, (int64_t)denial->id);
    orr_reply_bulk_string(reply, "timestamp-created");
    orr_reply_integer(reply, denial->created_ms);
    orr_reply_bulk_string(reply, "timestamp-last-updated");
    orr_reply_integer(reply, denial->updated_ms);
}

static void
run_log(OrrCommandContext *context)
{
    OrrDenials *denials = orr_command_node(context)->denials;
    int64_t count = LOG_SHOWN;

    if (context->arg_count > 3) {
        orr_command_reply_subcommand_syntax(context);
        return;
    }
    if (context->arg_count == 3 && orr_arg_is(context->args[2], "reset")) {
        orr_denials_reset(denials);
        orr_reply_ok(context->reply);
        return;
    }
    if (context->arg_count == 3 && !orr_integer_arg(context, 2, &count)) {
        return;
    }
    count = CLAMP(count, 0, (int64_t)orr_denials_count(denials));
    orr_reply_array(context->reply, (size_t)count);
    for (size_t i = 0; i < (size_t)count; i++) {
        reply_denial(context->reply, orr_denials_at(denials, i), context->wall_ms);
    }
}

static void
refuse(OrrCommandContext *context)
{
    orr_reply_error(context->reply,
                    "ERR there is one user here, `default`; requirepass is its password");
}

#define FLAGS (ORR_COMMAND_NOSCRIPT | ORR_COMMAND_LOADING | ORR_COMMAND_STALE)
#define ROW(name_, arity_, flags_, syntax_, run_, summary_)                                    \
    {.name = "acl|" name_,                                                                     \
     .arity = arity_,                                                                          \
     .flags = FLAGS | (flags_),                                                                \
     .syntax = syntax_,                                                                        \
     .group = ORR_GROUP_SERVER,                                                                \
     .summary = summary_,                                                                      \
     .since = "6.0.0",                                                                         \
     .run = run_}

static const OrrCommand SUBCOMMANDS[] = {
    ROW("cat", -2, 0, "[<category>]", run_cat, "Categories of commands, or those of one."),
    ROW("deluser", -3, ORR_COMMAND_ADMIN, "<username> [<username> ...]", refuse, "Refused."),
    ROW("dryrun", -4, ORR_COMMAND_ADMIN, "<username> <command> [<arg> ...]", run_dryrun,
        "Whether a user may run a command."),
    ROW("getuser", 3, ORR_COMMAND_ADMIN, "<username>", run_getuser, "What a user may do."),
    ROW("list", 2, ORR_COMMAND_ADMIN, NULL, run_list, "The one user, as in a file."),
    ROW("log", -2, ORR_COMMAND_ADMIN, "[<count>|RESET]", run_log, "Logins that were refused."),
    ROW("setuser", -3, ORR_COMMAND_ADMIN, "<username> [<rule> ...]", refuse, "Refused."),
    ROW("users", 2, ORR_COMMAND_ADMIN, NULL, run_users, "The names of all users: one."),
    ROW("whoami", 2, 0, NULL, run_whoami, "The user of this connection."),
    ORR_COMMAND_HELP_ROW("acl", ORR_COMMAND_LOADING | ORR_COMMAND_STALE),
    ORR_COMMANDS_END,
};

const OrrCommand orr_commands_acl[] = {
    {.name = "acl",
     .arity = -2,
     .group = ORR_GROUP_SERVER,
     .summary = "There is one user; for clients that ask.",
     .since = "6.0.0",
     .subcommands = SUBCOMMANDS},
    ORR_COMMANDS_END,
};
