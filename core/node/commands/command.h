/* command.h - what clients can ask for: one table of commands, and the ways to add to it.
 *
 * A command is a row: name, arity, flags, where its keys are, what to call. Rows live in
 * static arrays, one per file of commands (command_string.c, ...); ARRAYS in command.c lists
 * the arrays, so a new file of commands is one line there. A command of two words (CLIENT LIST)
 * is a row of its own, named "client|list", in the `subcommands` of the row of the first word,
 * which then has no `run`. Find gives copies of these rows, made at the first use, that know
 * their parent and have a number.
 *
 * A handler reads the keyspace, answers by context->reply, and changes data only by
 * orr_command_emit(): the node stamps the record with a version and the time, applies it, and
 * passes it to log, backlog and replicas. So what a handler did is what a replica repeats.
 */
#ifndef ORR_NODE_COMMAND_H
#define ORR_NODE_COMMAND_H

#include "node/clients/command_index.h"
#include "node/clients/command_util.h"

/* All rows, made at the first use and never changed. A node gives it to its clients. */
const OrrCommandIndex *orr_commands(void);
/* The row called `text`, in any case, or NULL. O(1). */
const OrrCommand *orr_command_find(OrrBytes text);
/* orr_command_index_resolve() for this table. */
const OrrCommand *orr_command_resolve(const OrrBytes *args, size_t arg_count);
/* "config|get" or "get". */
const OrrCommand *orr_command_find_full(OrrBytes text);
/* Rows have numbers below this, subcommands included: orr_command_id(). */
size_t orr_command_id_count(void);
const OrrCommand *orr_command_of_id(size_t id);
/* Rows in order of their names, for COMMAND: 0 to orr_command_count() - 1. */
size_t orr_command_count(void);
const OrrCommand *orr_command_at(size_t index);
const char *orr_command_group_name(OrrCommandGroup group);
/* "write readonly ..." as Redis names flags: calls `name` for each. */
void orr_command_flag_names(const OrrCommand *command,
                            void (*name)(const char *flag, void *context), void *context);

/* Hints for routers, as Redis words them; ended by NULL unless all ORR_COMMAND_HINTS_MAX are
 * there. */
#define ORR_COMMAND_HINTS_MAX 3u
const char *const *orr_command_hints(const OrrCommand *command);

/* orr_command_index_reply_unknown() for this table. */
void orr_command_reply_unknown(OrrReply *reply, const OrrBytes *args, size_t arg_count);

/* "ERR unknown subcommand or wrong number of arguments for 'x'. Try Y HELP.": for subcommands
 * whose rows do not say all about their words. */
void orr_command_reply_subcommand_syntax(OrrCommandContext *context);

/* The "arguments" of COMMAND DOCS, where a command takes words: command_syntax.c. */
bool orr_command_has_arguments(const OrrCommand *command);
void orr_command_reply_arguments(OrrReply *reply, const OrrCommand *command);

/* ACL CAT: all categories, or the commands of one. False: there is none of that name, and
 * nothing was written. */
void orr_command_reply_categories(OrrReply *reply);
bool orr_command_reply_category(OrrReply *reply, OrrBytes category);

/* HELP, of any row with subcommands. */
void orr_command_run_help(OrrCommandContext *context);
#define ORR_COMMAND_HELP_ROW(parent_, flags_)                                                  \
    {.name = parent_ "|help",                                                                  \
     .arity = 2,                                                                               \
     .flags = (flags_),                                                                        \
     .group = ORR_GROUP_CONNECTION,                                                            \
     .summary = "Prints this help.",                                                           \
     .since = "5.0.0",                                                                         \
     .run = orr_command_run_help}

/* The hash in this slot, which is that of a field. ORR_NOT_FOUND: hash->expire_ms is when one
 * that begins here is to expire. ORR_REFUSED: it holds a string, and the client is told. */
OrrStatus orr_find_hash(OrrCommandContext *context, uint16_t slot, OrrBytes key,
                        OrrValue *hash);

/* The conditions of EXPIRE and its relatives. */
typedef struct OrrExpireOptions {
    bool nx;
    bool xx;
    bool gt;
    bool lt;
} OrrExpireOptions;

/* Reads the words from `from` up to `to`; if they are wrong, the client is told. */
bool orr_expire_options(OrrCommandContext *context, size_t from, size_t to,
                        OrrExpireOptions *options);
/* True if the conditions let the expiry change. */
bool orr_expire_is_wanted(const OrrExpireOptions *options, int64_t old_ms, int64_t new_ms);
/* False: a node of this cluster cannot store when fields expire, and the client is told. */
bool orr_fields_may_expire(OrrCommandContext *context);
/* The answer of TTL and its relatives: the time left, or with `absolute` when it is over. */
int64_t orr_time_left(const OrrCommandContext *context, int64_t expire_ms, OrrTimeUnit unit,
                      bool absolute);

/* The arrays that make up the table, ended by a row without a name. Whoever adds a file of
 * commands declares its array here and lists it in command.c. */
extern const OrrCommand orr_commands_string[];
extern const OrrCommand orr_commands_number[];
extern const OrrCommand orr_commands_bits[];
extern const OrrCommand orr_commands_hash[];
extern const OrrCommand orr_commands_fields[];
extern const OrrCommand orr_commands_key[];
extern const OrrCommand orr_commands_expire[];
extern const OrrCommand orr_commands_field_expiry[];
extern const OrrCommand orr_commands_scan[];
extern const OrrCommand orr_commands_connection[];
extern const OrrCommand orr_commands_dump[];
extern const OrrCommand orr_commands_migrate[];
extern const OrrCommand orr_commands_table[];
extern const OrrCommand orr_commands_client[];
extern const OrrCommand orr_commands_object[];
extern const OrrCommand orr_commands_config[];
extern const OrrCommand orr_commands_function[];
extern const OrrCommand orr_commands_acl[];
extern const OrrCommand orr_commands_audit[];
extern const OrrCommand orr_commands_info[];
extern const OrrCommand orr_commands_transaction[];
extern const OrrCommand orr_commands_pubsub[];
extern const OrrCommand orr_commands_lcs[];
extern const OrrCommand orr_commands_observe[];
extern const OrrCommand orr_commands_memory[];
extern const OrrCommand orr_commands_debug[];
extern const OrrCommand orr_commands_process[];
extern const OrrCommand orr_commands_bitfield[];
extern const OrrCommand orr_commands_export[];
extern const OrrCommand orr_commands_cluster[];
extern const OrrCommand orr_commands_lww[];
extern const OrrCommand orr_commands_server[];

#endif
