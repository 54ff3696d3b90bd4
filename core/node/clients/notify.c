#include "node/clients/notify.h"

#include "node/clients/command_util.h"
#include "node/clients/pubsub.h"

static bool
wants(const OrrNode *node, char letter)
{
    const char *letters = node->config.settings.keyspace_events;

    return strchr(letters, letter) != NULL ||
           (strchr("g$lshzxetd", letter) != NULL && strchr(letters, 'A') != NULL);
}

/* What waits for the end of the command. */
typedef struct Notice {
    const char *event;
    GBytes *key;
} Notice;

static void
clear_notice(gpointer data)
{
    g_bytes_unref(((Notice *)data)->key);
}

void
orr_notify_add(OrrNode *node, char letter, const char *event, OrrBytes key)
{
    Notice notice = {.event = event};

    if (!orr_notify_is_on(node) || !wants(node, letter)) {
        return;
    }
    if (node->notices == NULL) {
        node->notices = g_array_new(false, false, sizeof(Notice));
        g_array_set_clear_func(node->notices, clear_notice);
    }
    notice.key = g_bytes_new(key.data, key.size);
    g_array_append_val(node->notices, notice);
}

static void
tell(OrrNode *node, const char *prefix, OrrBytes end, OrrBytes message, OrrEffects *out)
{
    g_autoptr(GString) channel = g_string_new(prefix);

    g_string_append_len(channel, (const char *)end.data, (gssize)end.size);
    (void)orr_pubsub_deliver(node, false, orr_bytes(channel->str, channel->len), message, out);
}

void
orr_notify_deliver(OrrNode *node, OrrEffects *out)
{
    for (guint i = 0; node->notices != NULL && i < node->notices->len; i++) {
        const Notice *notice = &g_array_index(node->notices, Notice, i);
        OrrBytes event = orr_bytes_of_string(notice->event);
        gsize size;
        const void *data = g_bytes_get_data(notice->key, &size);
        OrrBytes key = orr_bytes(data, size);

        if (wants(node, 'K')) {
            tell(node, "__keyspace@0__:", key, event, out);
        }
        if (wants(node, 'E')) {
            tell(node, "__keyevent@0__:", event, key, out);
        }
    }
    if (node->notices != NULL) {
        g_array_set_size(node->notices, 0);
    }
}

/* Once for all records of a command about the same key. */
static void
tell_once(OrrNode *node, OrrCommandContext *context, char letter, const char *event,
          OrrBytes key)
{
    if (context->told != event || context->told_key.data != key.data) {
        context->told = event;
        context->told_key = key;
        orr_notify_add(node, letter, event, key);
    }
}

/* Events about a hash, once for all fields of a command. */
typedef enum HashEvent {
    HASH_SETS_TIME = 1u << 0,
    HASH_PERSISTS = 1u << 1,
    HASH_EXPIRES = 1u << 2,
} HashEvent;

static void
tell_hash_once(OrrNode *node, OrrCommandContext *context, HashEvent event, OrrBytes key)
{
    static const char *const NAMES[] = {[HASH_SETS_TIME] = "hexpire",
                                        [HASH_PERSISTS] = "hpersist",
                                        [HASH_EXPIRES] = "hexpired"};

    if ((context->told_hash & event) == 0) {
        context->told_hash |= event;
        orr_notify_add(node, 'h', NAMES[event], key);
    }
}

typedef struct Event {
    char letter;
    const char *name;
    const char *commands; /* each between spaces */
} Event;

/* What a command calls it that a key has a value, where that is not "set" or "hset". */
static const Event WRITES[] = {
    {'$', "append", " append "},
    {'$', "setrange", " setrange "},
    {'$', "setbit", " setbit bitfield "},
    {'$', "incrby", " incr decr incrby decrby "},
    {'$', "incrbyfloat", " incrbyfloat "},
    {'h', "hincrby", " hincrby "},
    {'h', "hincrbyfloat", " hincrbyfloat "},
    {'g', "copy_to", " copy "},
    {'g', "rename_to", " rename renamenx "},
    {'g', "restore", " restore restore-asking "},
};

static bool
is_one_of(const OrrCommandContext *context, const char *commands)
{
    const char *name = context->command->name;
    size_t size = strlen(name);

    for (const char *at = commands; (at = strstr(at, name)) != NULL; at++) {
        if (at[-1] == ' ' && at[size] == ' ') {
            return true;
        }
    }
    return false;
}

static const Event *
event_of(const OrrCommandContext *context, bool field)
{
    static const Event PLAIN[] = {{'$', "set", NULL}, {'h', "hset", NULL}};

    for (size_t i = 0; i < G_N_ELEMENTS(WRITES); i++) {
        if (is_one_of(context, WRITES[i].commands)) {
            return &WRITES[i];
        }
    }
    return &PLAIN[field];
}

/* SET k v EX 10 says two things: the value, and when it goes. */
static bool
says_when(const OrrCommandContext *context)
{
    static const char *const TIMES[] = {"ex", "px", "exat", "pxat"};

    if (is_one_of(context, " setex psetex ")) {
        return true;
    }
    for (size_t i = 3; is_one_of(context, " set msetex ") && i + 1 < context->arg_count; i++) {
        for (size_t k = 0; k < G_N_ELEMENTS(TIMES); k++) {
            if (orr_arg_is(context->args[i], TIMES[k])) {
                return true;
            }
        }
    }
    return false;
}

/* HSETEX k EX 10 FIELDS ...: the same of its fields. */
static bool
says_when_of_fields(const OrrCommandContext *context)
{
    OrrTimeUnit unit;
    bool absolute;

    for (size_t i = 2; is_one_of(context, " hsetex ") && i < context->arg_count &&
                       !orr_arg_is(context->args[i], "fields");
         i++) {
        if (orr_time_option(context->args[i], &unit, &absolute)) {
            return true;
        }
    }
    return false;
}

static void
tell_value(OrrNode *node, OrrCommandContext *context, const OrrRecord *record,
           OrrNotifyBefore before)
{
    const Event *event = event_of(context, record->kind == ORR_RECORD_HASH_FIELD);

    if (before.field_expired) {
        tell_hash_once(node, context, HASH_EXPIRES, record->key);
    }
    if (!before.there && wants(node, 'n')) {
        tell_once(node, context, 'n', "new", record->key);
    }
    if (is_one_of(context, " rename renamenx ") && context->told != event->name) {
        tell_once(node, context, 'g', "rename_from", context->args[1]);
    }
    tell_once(node, context, event->letter, event->name, record->key);
    if (record->expire_ms != ORR_EXPIRE_NEVER && says_when(context)) {
        orr_notify_add(node, 'g', "expire", record->key);
    }
    if (says_when_of_fields(context)) {
        tell_hash_once(node, context, HASH_SETS_TIME, record->key);
    }
}

OrrNotifyBefore
orr_notify_look(const OrrCommandContext *context, const OrrRecord *record)
{
    OrrNotifyBefore before = {.there = false};
    OrrValue value;
    OrrValue field;

    if (record->kind != ORR_RECORD_FLUSH &&
        orr_keyspace_get(context->keyspace, record->slot, record->key, ORR_ANY_TIME, &value) ==
            ORR_OK) {
        before.there = true;
        before.expired =
            value.expire_ms != ORR_EXPIRE_NEVER && value.expire_ms <= context->wall_ms;
        before.field_expired =
            record->kind == ORR_RECORD_HASH_FIELD &&
            orr_keyspace_get_field(context->keyspace, record->slot, record->key, record->field,
                                   ORR_ANY_TIME, &field) == ORR_OK &&
            field.field_expire_ms != ORR_EXPIRE_NEVER &&
            field.field_expire_ms <= context->wall_ms;
    }
    return before;
}

static void
tell_deleted(OrrNode *node, const OrrCommandContext *context, const OrrRecord *record,
             OrrNotifyBefore before)
{
    if (before.expired || is_one_of(context, " expire pexpire expireat pexpireat getex ")) {
        orr_notify_add(node, 'x', "expired", record->key);
    } else if (before.there && !is_one_of(context, " rename renamenx copy restore "
                                                   "restore-asking ")) {
        orr_notify_add(node, 'g', "del", record->key); /* those replace it, which is no event */
    }
}

/* By HDEL, or because a command gave it a time that is over. */
static void
tell_deleted_field(OrrNode *node, OrrCommandContext *context, const OrrRecord *record)
{
    OrrValue value;

    if (is_one_of(context, " hexpire hpexpire hexpireat hpexpireat hgetex hsetex ")) {
        if (is_one_of(context, " hsetex ")) {
            tell_once(node, context, 'h', "hset", record->key);
            tell_hash_once(node, context, HASH_SETS_TIME, record->key);
        }
        tell_hash_once(node, context, HASH_EXPIRES, record->key);
    } else {
        tell_once(node, context, 'h', "hdel", record->key);
    }
    if (orr_keyspace_get(context->keyspace, record->slot, record->key, ORR_ANY_TIME, &value) !=
        ORR_OK) {
        orr_notify_add(node, 'g', "del", record->key);
    }
}

/* Once for several fields of one hash. */
static void
tell_field_expired(OrrNode *node, OrrBytes key)
{
    const Notice *last = node->notices != NULL && node->notices->len > 0
                             ? &g_array_index(node->notices, Notice, node->notices->len - 1)
                             : NULL;
    gsize size = 0;
    const void *data = last != NULL ? g_bytes_get_data(last->key, &size) : NULL;

    if (last == NULL || strcmp(last->event, "hexpired") != 0 ||
        !orr_bytes_equal(orr_bytes(data, size), key)) {
        orr_notify_add(node, 'h', "hexpired", key);
    }
}

static void
on_drop(OrrNode *node, OrrDrop why, OrrBytes key)
{
    switch (why) {
    case ORR_DROP_EXPIRED:
        orr_notify_add(node, 'x', "expired", key);
        break;
    case ORR_DROP_FIELD_EXPIRED:
        tell_field_expired(node, key);
        break;
    case ORR_DROP_EMPTIED:
        orr_notify_add(node, 'g', "del", key);
        break;
    case ORR_DROP_EVICTED:
        orr_notify_add(node, 'e', "evicted", key);
        break;
    }
}

const OrrListener orr_notify_listener = {.on_drop = on_drop};

void
orr_notify_written(OrrNode *node, OrrCommandContext *context, const OrrRecord *record,
                   OrrNotifyBefore before)
{
    switch (record->kind) {
    case ORR_RECORD_STRING:
    case ORR_RECORD_OVERWRITE:
    case ORR_RECORD_HASH_FIELD:
        tell_value(node, context, record, before);
        break;
    case ORR_RECORD_DELETE:
        tell_deleted(node, context, record, before);
        break;
    case ORR_RECORD_DELETE_FIELD:
        tell_deleted_field(node, context, record);
        break;
    case ORR_RECORD_EXPIRE_FIELD:
        tell_hash_once(node, context,
                       record->field_expire_ms == ORR_EXPIRE_NEVER ? HASH_PERSISTS
                                                                   : HASH_SETS_TIME,
                       record->key);
        break;
    case ORR_RECORD_EXPIRE:
        if (is_one_of(context, " append ")) { /* of nothing */
            orr_notify_add(node, '$', "append", record->key);
        } else {
            orr_notify_add(node, 'g',
                           record->expire_ms == ORR_EXPIRE_NEVER ? "persist" : "expire",
                           record->key);
        }
        break;
    case ORR_RECORD_FLUSH:
    case ORR_RECORD_GROUP:
    case ORR_RECORD_PIECE:
        break;
    }
}

void
orr_notify_misses(OrrNode *node, const OrrCommandContext *context)
{
    const OrrCommand *command = context->command;
    g_autofree size_t *words = NULL;
    size_t count;
    OrrValue value;

    if (!wants(node, 'm') ||
        (command->flags & (ORR_COMMAND_READONLY | ORR_COMMAND_ALL_NODES)) !=
            ORR_COMMAND_READONLY ||
        orr_hashes_are_spread(context) || g_str_has_prefix(command->name, "object|")) {
        return;
    }
    words = g_new(size_t, context->arg_count);
    count =
        orr_command_keys(command, context->args, context->arg_count, words, context->arg_count);
    for (size_t i = 0; i < count; i++) {
        OrrBytes key = context->args[words[i]];

        if (orr_keyspace_get(context->keyspace, orr_key_slot(context, key), key,
                             context->wall_ms, &value) != ORR_OK) {
            orr_notify_add(node, 'm', "keymiss", key);
        }
    }
}
