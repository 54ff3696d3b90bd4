/* command_field_expiry.c - when single fields of a hash go by themselves: HEXPIRE, HTTL,
 * HPERSIST, HGETEX, HSETEX and their relatives.
 *
 *     HEXPIRE key 60 NX FIELDS 2 name email     replies with a number for each field */
#include "node/commands/command.h"

#include <glib.h>

#define ERROR_NUMFIELDS                                                                        \
    "ERR numfields should be greater than 0 and match the provided number of fields"

/* The answers of HEXPIRE and its relatives for a field. */
typedef enum FieldAnswer {
    ANSWER_NO_FIELD = -2,
    ANSWER_NO_EXPIRY = -1,
    ANSWER_CONDITION = 0, /* NX, XX, GT or LT: unchanged */
    ANSWER_DONE = 1,
    ANSWER_DELETED = 2, /* that time is over */
} FieldAnswer;

bool
orr_fields_may_expire(OrrCommandContext *context)
{
    if (context->may_expire_fields == NULL || context->may_expire_fields(context)) {
        return true;
    }
    orr_reply_error(context->reply,
                    "ERR a node of this cluster is of a release that cannot store when fields "
                    "expire: upgrade all nodes first");
    return false;
}

/* Words */

/* Where FIELDS is, from word `from` on; or, without it, the last word. */
static size_t
find_fields(const OrrCommandContext *context, size_t from)
{
    size_t at = from;

    while (at + 1 < context->arg_count && !orr_arg_is(context->args[at], "fields")) {
        at++;
    }
    return at;
}

/* FIELDS <numfields> at word `at`, and `step` words for each field behind. False: they are not
 * right, and the client is told. */
static bool
count_fields(OrrCommandContext *context, size_t at, size_t step, const char *error)
{
    int64_t count;

    if (at + 1 >= context->arg_count) {
        orr_reply_error(context->reply, ERROR_NUMFIELDS);
        return false;
    }
    if (!orr_arg_is(context->args[at], "fields")) {
        orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
        return false;
    }
    if (!orr_integer_arg(context, at + 1, &count)) {
        return false;
    }
    if (count < 1 || count > INT64_MAX / 2 ||
        (uint64_t)count * step != context->arg_count - (at + 2)) {
        orr_reply_error(context->reply, error);
        return false;
    }
    return true;
}

/* A time that a client gives for fields: unlike that of a key, it cannot be negative. */
static bool
field_time(OrrCommandContext *context, size_t word, OrrTimeUnit unit, bool absolute,
           int64_t *expire_ms)
{
    int64_t number;

    if (!orr_integer_arg(context, word, &number)) {
        return false;
    }
    if (number < 0) {
        orr_reply_error_about(context->reply, "ERR invalid expire time in '",
                              orr_bytes_of_string(context->command->name), "' command");
        return false;
    }
    return orr_expire_time(context, number, unit, absolute, false, expire_ms);
}

/* Fields */

/* The hash of the field in word `first`. ORR_REFUSED: it is a string, and the client is told.
 */
static OrrStatus
find_hash(OrrCommandContext *context, size_t first, OrrValue *hash)
{
    OrrBytes key = context->args[1];

    *hash = (OrrValue){.expire_ms = ORR_EXPIRE_NEVER};
    return orr_find_hash(context, orr_field_slot(context, key, context->args[first]), key,
                         hash);
}

static bool
find_field(const OrrCommandContext *context, OrrBytes name, OrrValue *field)
{
    OrrBytes key = context->args[1];

    return orr_keyspace_get_field(context->keyspace, orr_field_slot(context, key, name), key,
                                  name, orr_lookup_ms(context), field) == ORR_OK;
}

/* The time of this field is over. */
static void
expire_now(OrrCommandContext *context, const OrrValue *field, OrrBytes name)
{
    orr_emit_delete_field(context, field->slot, context->args[1], name);
    context->expired_fields++;
}

/* HEXPIRE key time [NX | XX | GT | LT] FIELDS numfields field [field ...] */
static FieldAnswer
set_expiry(OrrCommandContext *context, OrrBytes name, const OrrExpireOptions *options,
           int64_t expire_ms)
{
    OrrValue field;

    if (!find_field(context, name, &field)) {
        return ANSWER_NO_FIELD;
    }
    if (!orr_expire_is_wanted(options, field.field_expire_ms, expire_ms)) {
        return ANSWER_CONDITION;
    }
    if (orr_expires_at_once(context, expire_ms)) {
        expire_now(context, &field, name);
        return ANSWER_DELETED;
    }
    orr_emit_field_expiry(context, field.slot, context->args[1], name, expire_ms);
    return ANSWER_DONE;
}

static void
expire(OrrCommandContext *context, OrrTimeUnit unit, bool absolute)
{
    size_t at = find_fields(context, 3);
    OrrExpireOptions options;
    int64_t expire_ms;
    OrrValue hash;

    if (!orr_expire_options(context, 3, at, &options) ||
        !count_fields(context, at, 1, ERROR_NUMFIELDS) ||
        !field_time(context, 2, unit, absolute, &expire_ms) ||
        !orr_fields_may_expire(context) || find_hash(context, at + 2, &hash) == ORR_REFUSED) {
        return;
    }
    orr_reply_array(context->reply, context->arg_count - (at + 2));
    for (size_t i = at + 2; i < context->arg_count; i++) {
        orr_reply_integer(context->reply,
                          set_expiry(context, context->args[i], &options, expire_ms));
    }
}

static void
run_hexpire(OrrCommandContext *context)
{
    expire(context, ORR_UNIT_SECONDS, false);
}

static void
run_hpexpire(OrrCommandContext *context)
{
    expire(context, ORR_UNIT_MS, false);
}

static void
run_hexpireat(OrrCommandContext *context)
{
    expire(context, ORR_UNIT_SECONDS, true);
}

static void
run_hpexpireat(OrrCommandContext *context)
{
    expire(context, ORR_UNIT_MS, true);
}

/* False: the field lasts already. */
static bool
persist(OrrCommandContext *context, const OrrValue *field, OrrBytes name)
{
    if (field->field_expire_ms == ORR_EXPIRE_NEVER) {
        return false;
    }
    orr_emit_field_expiry(context, field->slot, context->args[1], name, ORR_EXPIRE_NEVER);
    return true;
}

/* HPERSIST key FIELDS numfields field [field ...] */
static void
run_hpersist(OrrCommandContext *context)
{
    OrrValue hash;

    if (!count_fields(context, 2, 1, ERROR_NUMFIELDS) ||
        find_hash(context, 4, &hash) == ORR_REFUSED) {
        return;
    }
    orr_reply_array(context->reply, context->arg_count - 4);
    for (size_t i = 4; i < context->arg_count; i++) {
        OrrValue field;
        FieldAnswer answer = ANSWER_NO_FIELD;

        if (find_field(context, context->args[i], &field)) {
            answer =
                persist(context, &field, context->args[i]) ? ANSWER_DONE : ANSWER_NO_EXPIRY;
        }
        orr_reply_integer(context->reply, answer);
    }
}

/* HTTL key FIELDS numfields field [field ...] */
static void
reply_times(OrrCommandContext *context, OrrTimeUnit unit, bool absolute)
{
    OrrValue hash;

    if (!count_fields(context, 2, 1, ORR_ERROR_SYNTAX) ||
        find_hash(context, 4, &hash) == ORR_REFUSED) {
        return;
    }
    orr_reply_array(context->reply, context->arg_count - 4);
    for (size_t i = 4; i < context->arg_count; i++) {
        OrrValue field;
        int64_t answer = ANSWER_NO_FIELD;

        if (find_field(context, context->args[i], &field)) {
            answer = field.field_expire_ms == ORR_EXPIRE_NEVER
                         ? ANSWER_NO_EXPIRY
                         : orr_time_left(context, field.field_expire_ms, unit, absolute);
        }
        orr_reply_integer(context->reply, answer);
    }
}

static void
run_httl(OrrCommandContext *context)
{
    reply_times(context, ORR_UNIT_SECONDS, false);
}

static void
run_hpttl(OrrCommandContext *context)
{
    reply_times(context, ORR_UNIT_MS, false);
}

static void
run_hexpiretime(OrrCommandContext *context)
{
    reply_times(context, ORR_UNIT_SECONDS, true);
}

static void
run_hpexpiretime(OrrCommandContext *context)
{
    reply_times(context, ORR_UNIT_MS, true);
}

/* HGETEX and HSETEX */

typedef struct FieldOptions {
    bool nx;
    bool xx;
    bool fnx;
    bool fxx;
    bool keep_ttl;
    bool persist;
    bool expires;
    bool absolute;
    OrrTimeUnit unit;
    size_t number; /* the word that says when */
} FieldOptions;

/* Sets one of two flags that exclude each other. */
static bool
choose(OrrBytes word, const char *text, bool *flag, bool other)
{
    if (!orr_arg_is(word, text) || other) {
        return false;
    }
    *flag = true;
    return true;
}

/* One option at word `i`, before word `end`; returns how many words it took, 0: a syntax error.
 */
static size_t
take_option(const OrrCommandContext *context, size_t i, size_t end, bool sets,
            FieldOptions *options)
{
    OrrBytes word = context->args[i];
    bool timed = options->expires || options->keep_ttl || options->persist;

    if (!timed && i + 1 < end && orr_time_option(word, &options->unit, &options->absolute)) {
        options->expires = true;
        options->number = i + 1;
        return 2;
    }
    if (!sets) {
        return choose(word, "persist", &options->persist, options->expires);
    }
    return choose(word, "keepttl", &options->keep_ttl, options->expires) ||
           choose(word, "nx", &options->nx, options->xx) ||
           choose(word, "xx", &options->xx, options->nx) ||
           choose(word, "fnx", &options->fnx, options->fxx) ||
           choose(word, "fxx", &options->fxx, options->fnx);
}

/* The words from 2 up to `end`; false: wrong, and the client is told. */
static bool
take_options(OrrCommandContext *context, size_t end, bool sets, FieldOptions *options)
{
    *options = (FieldOptions){.nx = false};
    for (size_t i = 2; i < end;) {
        size_t taken = take_option(context, i, end, sets, options);

        if (taken == 0) {
            orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
            return false;
        }
        i += taken;
    }
    return true;
}

/* When the fields are to go; false: no such time, and the client is told. */
static bool
take_time(OrrCommandContext *context, const FieldOptions *options, int64_t *expire_ms)
{
    *expire_ms = ORR_EXPIRE_NEVER;
    return !options->expires ||
           (field_time(context, options->number, options->unit, options->absolute, expire_ms) &&
            orr_fields_may_expire(context));
}

/* HGETEX key [EX s | PX ms | EXAT s | PXAT ms | PERSIST] FIELDS numfields field [field ...] */
static void
run_hgetex(OrrCommandContext *context)
{
    size_t at = find_fields(context, 2);
    FieldOptions options;
    int64_t expire_ms;
    OrrValue hash;

    if (!take_options(context, at, false, &options) ||
        !count_fields(context, at, 1, ERROR_NUMFIELDS) ||
        find_hash(context, at + 2, &hash) == ORR_REFUSED ||
        !take_time(context, &options, &expire_ms)) {
        return;
    }
    orr_reply_array(context->reply, context->arg_count - (at + 2));
    for (size_t i = at + 2; i < context->arg_count; i++) {
        OrrBytes name = context->args[i];
        OrrValue field;

        if (!find_field(context, name, &field)) {
            orr_reply_null(context->reply);
            continue;
        }
        orr_reply_value(context, &field);
        if (options.persist) {
            (void)persist(context, &field, name);
        } else if (options.expires && orr_expires_at_once(context, expire_ms)) {
            expire_now(context, &field, name);
        } else if (options.expires) {
            orr_emit_field_expiry(context, field.slot, context->args[1], name, expire_ms);
        }
    }
}

/* Whether the fields that are there let HSETEX write. */
static bool
conditions_hold(const OrrCommandContext *context, const FieldOptions *options, size_t first)
{
    for (size_t i = first; (options->fnx || options->fxx) && i < context->arg_count; i += 2) {
        OrrValue field;

        if (find_field(context, context->args[i], &field) ? options->fnx : options->fxx) {
            return false;
        }
    }
    return true;
}

static void
set_field(OrrCommandContext *context, size_t word, const OrrValue *hash,
          const FieldOptions *options, int64_t expire_ms)
{
    OrrBytes key = context->args[1];
    OrrBytes name = context->args[word];
    uint16_t slot = orr_field_slot(context, key, name);
    OrrValue old;
    bool found = orr_keyspace_get_field(context->keyspace, slot, key, name, ORR_ANY_TIME,
                                        &old) == ORR_OK;
    bool expired = found && old.field_expire_ms != ORR_EXPIRE_NEVER &&
                   old.field_expire_ms <= orr_lookup_ms(context);

    if (options->expires && orr_expires_at_once(context, expire_ms)) {
        context->expired_fields++;
        context->deleted_nothing |= !found;
        if (found) {
            orr_emit_delete_field(context, slot, key, name);
        }
        return;
    }
    context->expired_fields += expired;
    if (options->keep_ttl && found && !expired) {
        expire_ms = old.field_expire_ms;
    }
    orr_emit_field(context, slot, key, name, context->args[word + 1], hash->expire_ms,
                   expire_ms);
}

/* HSETEX key [NX | XX] [FNX | FXX] [EX s | PX ms | EXAT s | PXAT ms | KEEPTTL]
 *     FIELDS numfields field value [field value ...] */
static void
run_hsetex(OrrCommandContext *context)
{
    size_t at = find_fields(context, 2);
    FieldOptions options;
    OrrStatus status;
    int64_t expire_ms;
    OrrValue hash;

    if (!take_options(context, at, true, &options) ||
        !count_fields(context, at, 2, ERROR_NUMFIELDS)) {
        return;
    }
    for (size_t i = at + 2; i < context->arg_count; i += 2) {
        if (!orr_sizes_fit(context, context->args[1], context->args[i].size,
                           context->args[i + 1].size)) {
            return;
        }
    }
    status = find_hash(context, at + 2, &hash);
    if (status == ORR_REFUSED) {
        return;
    }
    if (status == ORR_OK ? options.nx : options.xx) {
        orr_reply_integer(context->reply, 0);
        return;
    }
    if (!take_time(context, &options, &expire_ms)) {
        return;
    }
    if (!conditions_hold(context, &options, at + 2)) {
        orr_reply_integer(context->reply, 0);
        return;
    }
    for (size_t i = at + 2; i < context->arg_count; i += 2) {
        set_field(context, i, &hash, &options, expire_ms);
    }
    orr_reply_integer(context->reply, 1);
}

#define READ (ORR_COMMAND_READONLY | ORR_COMMAND_FAST)
#define WRITE (ORR_COMMAND_WRITE | ORR_COMMAND_FAST)
#define ROW(name_, arity_, flags_, step_, run_, summary_)                                      \
    {.name = name_,                                                                            \
     .arity = arity_,                                                                          \
     .flags = flags_,                                                                          \
     .first_key = 1,                                                                           \
     .last_key = 1,                                                                            \
     .key_step = 1,                                                                            \
     .field = ORR_FIELDS_NAMED,                                                                \
     .field_step = step_,                                                                      \
     .group = ORR_GROUP_HASH,                                                                  \
     .summary = summary_,                                                                      \
     .since = "9.0.0",                                                                         \
     .run = run_}

const OrrCommand orr_commands_field_expiry[] = {
    ROW("hexpire", -6, WRITE, 1, run_hexpire, "Lets fields expire in so many seconds."),
    ROW("hexpireat", -6, WRITE, 1, run_hexpireat, "Lets fields expire at a time in seconds."),
    ROW("hexpiretime", -5, READ, 1, run_hexpiretime, "When fields expire, in seconds."),
    ROW("hgetex", -5, WRITE, 1, run_hgetex,
        "The values of fields, and changes when they expire."),
    ROW("hpersist", -5, WRITE, 1, run_hpersist, "Takes the expiry of fields away."),
    ROW("hpexpire", -6, WRITE, 1, run_hpexpire, "Lets fields expire in so many milliseconds."),
    ROW("hpexpireat", -6, WRITE, 1, run_hpexpireat,
        "Lets fields expire at a time in milliseconds."),
    ROW("hpexpiretime", -5, READ, 1, run_hpexpiretime, "When fields expire, in milliseconds."),
    ROW("hpttl", -5, READ, 1, run_hpttl, "In how many milliseconds fields expire."),
    ROW("hsetex", -6, WRITE | ORR_COMMAND_DENYOOM, 2, run_hsetex,
        "Sets fields, and when they expire."),
    ROW("httl", -5, READ, 1, run_httl, "In how many seconds fields expire."),
    ORR_COMMANDS_END,
};
