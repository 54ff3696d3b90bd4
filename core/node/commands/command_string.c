/* command_string.c - GET, SET and their relatives. */
#include "node/commands/command.h"

#include <glib.h>

/* What EX, PX, EXAT, PXAT, KEEPTTL, PERSIST, NX, XX, IFEQ and GET ask for. */
typedef struct SetOptions {
    bool nx;
    bool xx;
    size_t if_equal; /* word with the value that must be there; 0: none */
    bool get;
    bool keep_ttl;
    bool persist;
    bool expires;
    OrrTimeUnit unit;
    bool absolute;
    size_t number; /* word with the time */
} SetOptions;

typedef enum OptionsOf {
    OPTIONS_OF_SET,
    OPTIONS_OF_MSETEX,
    OPTIONS_OF_GETEX,
} OptionsOf;

/* NX, XX or IFEQ, of which there may be one; returns how many words it took. */
static size_t
condition_option(const OrrCommandContext *context, size_t i, OptionsOf of, SetOptions *options)
{
    OrrBytes word = context->args[i];

    if (orr_arg_is(word, "nx") && !options->xx && options->if_equal == 0) {
        options->nx = true;
        return 1;
    }
    if (orr_arg_is(word, "xx") && !options->nx && options->if_equal == 0) {
        options->xx = true;
        return 1;
    }
    if (orr_arg_is(word, "ifeq") && of == OPTIONS_OF_SET && i + 1 < context->arg_count &&
        !options->nx && !options->xx && options->if_equal == 0) {
        options->if_equal = i + 1;
        return 2;
    }
    return 0;
}

/* One option at word `i`; returns how many words it took, 0: a syntax error. */
static size_t
set_option(const OrrCommandContext *context, size_t i, OptionsOf of, SetOptions *options)
{
    OrrBytes word = context->args[i];
    bool timed = options->expires || options->keep_ttl || options->persist;

    if (!timed && i + 1 < context->arg_count &&
        orr_time_option(word, &options->unit, &options->absolute)) {
        options->expires = true;
        options->number = i + 1;
        return 2;
    }
    if (of == OPTIONS_OF_GETEX) {
        options->persist = orr_arg_is(word, "persist") && !options->expires;
        return options->persist;
    }
    if (orr_arg_is(word, "get") && of == OPTIONS_OF_SET) {
        options->get = true;
        return 1;
    }
    if (orr_arg_is(word, "keepttl") && !options->expires) {
        options->keep_ttl = true;
        return 1;
    }
    return condition_option(context, i, of, options);
}

/* From word `from` on; false: wrong, and the client is told. */
static bool
set_options(OrrCommandContext *context, size_t from, OptionsOf of, SetOptions *options)
{
    *options = (SetOptions){.nx = false};
    for (size_t i = from; i < context->arg_count;) {
        size_t taken = set_option(context, i, of, options);

        if (taken == 0) {
            orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
            return false;
        }
        i += taken;
    }
    return true;
}

/* When the key is to go; false: no such time, and the client is told. */
static bool
set_time(OrrCommandContext *context, const SetOptions *options, int64_t *expire_ms)
{
    int64_t number;

    *expire_ms = ORR_EXPIRE_NEVER;
    return !options->expires || (orr_integer_arg(context, options->number, &number) &&
                                 orr_expire_time(context, number, options->unit,
                                                 options->absolute, true, expire_ms));
}

static void
run_get(OrrCommandContext *context)
{
    OrrValue value;

    OrrStatus status = orr_find_string(context, context->args[1], &value);

    if (status == ORR_OK) {
        orr_reply_value(context, &value);
    } else if (status == ORR_NOT_FOUND) {
        orr_reply_null(context->reply);
    }
}

/* Whether the value that is there lets SET write; `old` is NULL where there is none. */
static bool
condition_holds(const OrrCommandContext *context, const SetOptions *options,
                const OrrValue *old)
{
    if (options->if_equal != 0) {
        return old != NULL && orr_bytes_equal(old->value, context->args[options->if_equal]);
    }
    return old != NULL ? !options->nx : !options->xx;
}

static void
run_set(OrrCommandContext *context)
{
    OrrBytes key = context->args[1];
    SetOptions options;
    int64_t expire_ms;
    OrrValue old;

    if (!set_options(context, 3, OPTIONS_OF_SET, &options) ||
        !set_time(context, &options, &expire_ms) ||
        !orr_sizes_fit(context, key, 0, context->args[2].size)) {
        return;
    }
    if (options.nx || options.xx || options.if_equal != 0 || options.get || options.keep_ttl) {
        bool found = orr_find(context, key, &old) == ORR_OK;
        bool holds;

        if ((options.get || options.if_equal != 0) && found && old.type != ORR_KEY_STRING) {
            orr_reply_error(context->reply, ORR_ERROR_WRONGTYPE);
            return;
        }
        holds = condition_holds(context, &options, found ? &old : NULL);
        if (options.get && found) {
            orr_reply_value(context, &old);
        } else if (options.get || !holds) {
            orr_reply_null(context->reply);
        }
        if (!holds) {
            return;
        }
        expire_ms = options.keep_ttl && found ? old.expire_ms : expire_ms;
    }
    orr_emit_string(context, key, context->args[2], expire_ms);
    if (!options.get) {
        orr_reply_ok(context->reply);
    }
}

static void
run_setnx(OrrCommandContext *context)
{
    OrrValue old;
    bool found = orr_find(context, context->args[1], &old) == ORR_OK;

    if (!orr_sizes_fit(context, context->args[1], 0, context->args[2].size)) {
        return;
    }
    if (!found) {
        orr_emit_string(context, context->args[1], context->args[2], ORR_EXPIRE_NEVER);
    }
    orr_reply_integer(context->reply, !found);
}

static void
set_with_time(OrrCommandContext *context, OrrTimeUnit unit)
{
    int64_t number;
    int64_t expire_ms;

    if (orr_integer_arg(context, 2, &number) &&
        orr_expire_time(context, number, unit, false, true, &expire_ms) &&
        orr_sizes_fit(context, context->args[1], 0, context->args[3].size)) {
        orr_emit_string(context, context->args[1], context->args[3], expire_ms);
        orr_reply_ok(context->reply);
    }
}

static void
run_setex(OrrCommandContext *context)
{
    set_with_time(context, ORR_UNIT_SECONDS);
}

static void
run_psetex(OrrCommandContext *context)
{
    set_with_time(context, ORR_UNIT_MS);
}

/* Answers with the old value; false: it is no string, or too large a new one. */
static bool
reply_old(OrrCommandContext *context, OrrValue *old, OrrStatus *status)
{
    *status = orr_find_string(context, context->args[1], old);
    if (*status == ORR_REFUSED) {
        return false;
    }
    if (*status == ORR_OK) {
        orr_reply_value(context, old);
    } else {
        orr_reply_null(context->reply);
    }
    return true;
}

static void
run_getset(OrrCommandContext *context)
{
    OrrValue old;
    OrrStatus status;

    if (orr_sizes_fit(context, context->args[1], 0, context->args[2].size) &&
        reply_old(context, &old, &status)) {
        orr_emit_string(context, context->args[1], context->args[2], ORR_EXPIRE_NEVER);
    }
}

static void
run_getdel(OrrCommandContext *context)
{
    OrrValue old;
    OrrStatus status;

    if (reply_old(context, &old, &status) && status == ORR_OK) {
        orr_emit_delete(context, old.slot, context->args[1]);
    }
}

/* Lets go of a lock that only its holder may open. */
static void
run_delifeq(OrrCommandContext *context)
{
    OrrValue old;
    OrrStatus status = orr_find_string(context, context->args[1], &old);
    bool equal = status == ORR_OK && orr_bytes_equal(old.value, context->args[2]);

    if (status == ORR_REFUSED) {
        return;
    }
    if (equal) {
        orr_emit_delete(context, old.slot, context->args[1]);
    }
    orr_reply_integer(context->reply, equal);
}

static void
run_getex(OrrCommandContext *context)
{
    SetOptions options;
    int64_t expire_ms;
    OrrValue old;
    OrrStatus status;

    if (!set_options(context, 2, OPTIONS_OF_GETEX, &options) ||
        !set_time(context, &options, &expire_ms)) {
        return;
    }
    status = orr_find_string(context, context->args[1], &old);
    if (status == ORR_NOT_FOUND) {
        orr_reply_null(context->reply);
    }
    if (status != ORR_OK) {
        return;
    }
    orr_reply_bulk(context->reply, old.value);
    if (options.expires && orr_expires_at_once(context, expire_ms)) {
        orr_emit_delete(context, old.slot, context->args[1]);
        context->expired++;
    } else if (options.expires || (options.persist && old.expire_ms != ORR_EXPIRE_NEVER)) {
        orr_emit_expire(context, old.slot, context->args[1], expire_ms);
    }
}

static void
run_append(OrrCommandContext *context)
{
    OrrBytes key = context->args[1];
    OrrValue old = {.expire_ms = ORR_EXPIRE_NEVER};
    OrrStatus status = orr_find_string(context, key, &old);
    size_t size = old.value.size;

    if (status == ORR_REFUSED ||
        !orr_sizes_fit(context, key, 0, old.value.size + context->args[2].size)) {
        return;
    }
    /* Under lww, a record of the expiry alone would apply to the value of a concurrent SET. */
    if (context->args[2].size > 0 || old.value.size == 0 || context->merges) {
        size = orr_emit_part(context, key, &old, status == ORR_OK, size, context->args[2]);
    } else {
        orr_emit_expire(context, old.slot, key, old.expire_ms); /* a write, to who watches */
    }
    orr_reply_integer(context->reply, (int64_t)size);
}

static void
run_strlen(OrrCommandContext *context)
{
    OrrValue value = {.value = ORR_BYTES_EMPTY};

    if (orr_find_string(context, context->args[1], &value) != ORR_REFUSED) {
        orr_reply_integer(context->reply, (int64_t)value.value.size);
    }
}

static void
run_getrange(OrrCommandContext *context)
{
    OrrValue value = {.value = ORR_BYTES_EMPTY};
    int64_t start;
    int64_t end;

    if (!orr_integer_arg(context, 2, &start) || !orr_integer_arg(context, 3, &end) ||
        orr_find_string(context, context->args[1], &value) == ORR_REFUSED) {
        return;
    }

    int64_t size = (int64_t)value.value.size;
    bool empty = start < 0 && end < 0 && start > end;

    start = MAX(start < 0 ? start + size : start, 0);
    end = MIN(MAX(end < 0 ? end + size : end, 0), size - 1);
    if (empty || size == 0 || start > end) {
        orr_reply_bulk(context->reply, ORR_BYTES_EMPTY);
    } else {
        size_t part = (size_t)(end - start + 1);

        if (part > orr_keyspace_piece_size(context->keyspace) && value.blob != NULL) {
            orr_reply_blob(context->reply, value.blob, (size_t)start, part);
        } else {
            orr_reply_bulk(context->reply, orr_bytes(value.value.data + start, part));
        }
    }
}

static void
run_setrange(OrrCommandContext *context)
{
    OrrBytes key = context->args[1];
    OrrBytes part = context->args[3];
    OrrValue old = {.expire_ms = ORR_EXPIRE_NEVER};
    OrrStatus status;
    int64_t offset;

    if (!orr_integer_arg(context, 2, &offset)) {
        return;
    }
    if (offset < 0) {
        orr_reply_error(context->reply, "ERR offset is out of range");
        return;
    }
    status = orr_find_string(context, key, &old);
    if (status == ORR_REFUSED) {
        return;
    }
    if (part.size == 0) {
        orr_reply_integer(context->reply, (int64_t)old.value.size);
        return;
    }
    if (offset > (int64_t)ORR_VALUE_SIZE_MAX ||
        !orr_sizes_fit(context, key, 0, (size_t)offset + part.size)) {
        if (offset > (int64_t)ORR_VALUE_SIZE_MAX) {
            orr_reply_error(context->reply, ORR_ERROR_TOO_LARGE);
        }
        return;
    }

    orr_reply_integer(
        context->reply,
        (int64_t)orr_emit_part(context, key, &old, status == ORR_OK, (size_t)offset, part));
}

static void
run_mget(OrrCommandContext *context)
{
    OrrKeyRef keys[ORR_PREFETCH_MAX];
    size_t count = context->arg_count - 1;

    for (size_t i = 0; i < MIN(count, (size_t)ORR_PREFETCH_MAX); i++) {
        keys[i] =
            (OrrKeyRef){context->args[i + 1], orr_key_slot(context, context->args[i + 1])};
    }
    orr_keyspace_prefetch(context->keyspace, keys, count);
    orr_reply_array(context->reply, count);
    for (size_t i = 1; i < context->arg_count; i++) {
        OrrValue value;

        if (orr_find(context, context->args[i], &value) == ORR_OK &&
            value.type == ORR_KEY_STRING) {
            orr_reply_value(context, &value);
        } else {
            orr_reply_null(context->reply);
        }
    }
}

/* Pairs of keys and values; false: not pairs, or too large, and the client is told. */
static bool
pairs_fit(OrrCommandContext *context)
{
    if (context->arg_count % 2 == 0) {
        orr_command_reply_arity(context->reply, context->command);
        return false;
    }
    for (size_t i = 1; i < context->arg_count; i += 2) {
        if (!orr_sizes_fit(context, context->args[i], 0, context->args[i + 1].size)) {
            return false;
        }
    }
    return true;
}

static void
set_pairs(OrrCommandContext *context)
{
    for (size_t i = 1; i < context->arg_count; i += 2) {
        orr_emit_string(context, context->args[i], context->args[i + 1], ORR_EXPIRE_NEVER);
    }
}

static void
run_mset(OrrCommandContext *context)
{
    if (pairs_fit(context)) {
        set_pairs(context);
        orr_reply_ok(context->reply);
    }
}

static void
run_msetnx(OrrCommandContext *context)
{
    OrrValue value;

    if (!pairs_fit(context)) {
        return;
    }
    for (size_t i = 1; i < context->arg_count; i += 2) {
        if (orr_find(context, context->args[i], &value) == ORR_OK) {
            orr_reply_integer(context->reply, 0);
            return;
        }
    }
    set_pairs(context);
    orr_reply_integer(context->reply, 1);
}

/* MSETEX numkeys key value [key value ...] [NX|XX] [EX seconds|...] */

#define FIRST_COUNTED 2u /* word of the first of the keys that word 1 counts */

/* How many keys there are, 0: the number is wrong. */
static size_t
counted_keys(const OrrBytes *args)
{
    int64_t count;

    return orr_parse_integer(args[1], &count) && count > 0 && count <= INT32_MAX ? (size_t)count
                                                                                 : 0;
}

static size_t
find_counted(const OrrBytes *args, size_t arg_count, size_t *words, size_t room)
{
    size_t count = counted_keys(args);

    if (count > (arg_count - FIRST_COUNTED) / 2) {
        return 0;
    }
    for (size_t i = 0; i < MIN(count, room); i++) {
        words[i] = FIRST_COUNTED + 2 * i;
    }
    return count;
}

/* Whether all keys are there with XX, or none with NX. */
static bool
all_agree(OrrCommandContext *context, size_t end, const SetOptions *options)
{
    OrrValue value;

    for (size_t i = FIRST_COUNTED; (options->nx || options->xx) && i < end; i += 2) {
        if ((orr_find(context, context->args[i], &value) == ORR_OK) != options->xx) {
            return false;
        }
    }
    return true;
}

static void
run_msetex(OrrCommandContext *context)
{
    size_t end = FIRST_COUNTED + 2 * counted_keys(context->args);
    SetOptions options;
    int64_t expire_ms;
    bool sets;

    if (end == FIRST_COUNTED) {
        orr_reply_error(context->reply, "ERR invalid numkeys value or out of range");
        return;
    }
    if (end > context->arg_count) {
        orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
        return;
    }
    if (!set_options(context, end, OPTIONS_OF_MSETEX, &options) ||
        !set_time(context, &options, &expire_ms)) {
        return;
    }
    for (size_t i = FIRST_COUNTED; i < end; i += 2) {
        if (!orr_sizes_fit(context, context->args[i], 0, context->args[i + 1].size)) {
            return;
        }
    }
    sets = all_agree(context, end, &options);
    for (size_t i = FIRST_COUNTED; sets && i < end; i += 2) {
        OrrValue old;
        bool keeps = options.keep_ttl && orr_find(context, context->args[i], &old) == ORR_OK;

        orr_emit_string(context, context->args[i], context->args[i + 1],
                        keeps ? old.expire_ms : expire_ms);
    }
    orr_reply_integer(context->reply, sets);
}

#define READ ORR_COMMAND_READONLY
#define WRITE (ORR_COMMAND_WRITE | ORR_COMMAND_DENYOOM)
#define FAST ORR_COMMAND_FAST
#define ROW(name_, arity_, flags_, last_, step_, since_, run_, summary_)                       \
    {.name = name_,                                                                            \
     .arity = arity_,                                                                          \
     .flags = flags_,                                                                          \
     .first_key = 1,                                                                           \
     .last_key = last_,                                                                        \
     .key_step = step_,                                                                        \
     .group = ORR_GROUP_STRING,                                                                \
     .summary = summary_,                                                                      \
     .since = since_,                                                                          \
     .run = run_}

const OrrCommand orr_commands_string[] = {
    ROW("append", 3, WRITE | FAST, 1, 1, "2.0.0", run_append, "Adds to the end of a string."),
    ROW("delifeq", 3, ORR_COMMAND_WRITE, 1, 1, "9.0.0", run_delifeq,
        "Deletes a key if it has this value."),
    ROW("get", 2, READ | FAST, 1, 1, "1.0.0", run_get, "The value of a key."),
    ROW("getdel", 2, ORR_COMMAND_WRITE | FAST, 1, 1, "6.2.0", run_getdel,
        "The value of a key, which is deleted."),
    ROW("getex", -2, ORR_COMMAND_WRITE | FAST, 1, 1, "6.2.0", run_getex,
        "The value of a key, whose expiry is set."),
    ROW("getrange", 4, READ, 1, 1, "2.4.0", run_getrange, "A part of a string."),
    ROW("getset", 3, WRITE | FAST, 1, 1, "1.0.0", run_getset,
        "The old value of a key, which gets a new one."),
    ROW("mget", -2, READ | FAST, -1, 1, "1.0.0", run_mget, "The values of several keys."),
    ROW("mset", -3, WRITE, -1, 2, "1.0.1", run_mset, "Sets several keys."),
    {.name = "msetex",
     .arity = -4,
     .flags = WRITE | ORR_COMMAND_MOVABLE_KEYS,
     .key_step = 2,
     .group = ORR_GROUP_STRING,
     .summary = "Sets several keys, under conditions and with an expiry if wanted.",
     .since = "9.1.0",
     .run = run_msetex,
     .keys = find_counted},
    ROW("msetnx", -3, WRITE, -1, 2, "1.0.1", run_msetnx,
        "Sets several keys if none of them is there."),
    ROW("psetex", 4, WRITE, 1, 1, "2.6.0", run_psetex,
        "Sets a key that expires in so many milliseconds."),
    ROW("set", -3, WRITE, 1, 1, "1.0.0", run_set, "Sets a key, under conditions if wanted."),
    ROW("setex", 4, WRITE, 1, 1, "2.0.0", run_setex,
        "Sets a key that expires in so many seconds."),
    ROW("setnx", 3, WRITE | FAST, 1, 1, "1.0.0", run_setnx, "Sets a key if it is not there."),
    ROW("setrange", 4, WRITE, 1, 1, "2.2.0", run_setrange, "Overwrites a part of a string."),
    ROW("strlen", 2, READ | FAST, 1, 1, "2.2.0", run_strlen, "The size of a string."),
    ROW("substr", 4, READ, 1, 1, "1.0.0", run_getrange, "A part of a string."),
    ORR_COMMANDS_END,
};
