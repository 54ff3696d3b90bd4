#include "node/clients/transaction_size.h"

#include "data/rdb.h"
#include "node/clients/command_util.h"

#define RECORD_SIZE 45u  /* bytes of a record besides key, field and value: record.h */
#define NUMBERS_SIZE 24u /* of a value that went ahead in pieces, and of an offset */
#define REWRITTEN_MAX (256u << 20) /* The node needs three times as much memory for them. */
#define ERROR_TOO_MUCH                                                                         \
    "EXECABORT Transaction discarded: a transaction writes at most 3 MiB in small values, so " \
    "that nobody sees half of it; make it two"
#define ERROR_REWRITES                                                                         \
    "EXECABORT Transaction discarded: under lww each change of a string writes all of it, "    \
    "and a "                                                                                   \
    "transaction writes at most 256 MiB; make it two, or set many bits with one BITFIELD"

static_assert(ORR_PART_SIZE_MAX == 3u << 20, "what clients are told");

/* What a key will hold, at most. */
typedef struct Held {
    bool string;
    bool exact;     /* a string, of just this size */
    size_t records; /* that state it all: one, or one for each field */
    size_t content; /* bytes of fields and values */
} Held;

typedef struct Sizing {
    OrrNode *node;
    OrrCommandContext *context;
    GHashTable
        *held;   /* of keys that were written: GBytes -> Held; NULL: nothing builds on data */
    size_t size; /* bytes of records so far */
    size_t rewritten; /* Under lww the commands write strings of this many bytes anew. */
    bool copies;      /* a command copies a key: only that needs the size of a whole hash */
} Sizing;

typedef enum Way {
    WAY_WORDS, /* its words, and nothing else */
    WAY_PART,  /* a string with a part of it changed */
    WAY_NUMBER,
    WAY_COPY,
    WAY_RESTORE,
    WAY_BITOP,
} Way;

static Way
way_of(const OrrCommand *command)
{
    static const struct {
        const char *name;
        Way way;
    } rows[] = {
        {"append", WAY_PART},
        {"setrange", WAY_PART},
        {"setbit", WAY_PART},
        {"bitfield", WAY_PART},
        {"incrbyfloat", WAY_NUMBER},
        {"hincrbyfloat", WAY_NUMBER},
        {"copy", WAY_COPY},
        {"rename", WAY_COPY},
        {"renamenx", WAY_COPY},
        {"restore", WAY_RESTORE},
        {"restore-asking", WAY_RESTORE},
        {"bitop", WAY_BITOP},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        if (strcmp(rows[i].name, command->name) == 0) {
            return rows[i].way;
        }
    }
    return WAY_WORDS;
}

bool
orr_command_builds_on_data(const OrrCommand *command)
{
    return (command->flags & ORR_COMMAND_WRITE) != 0 && way_of(command) != WAY_WORDS;
}

/* Bytes of a value in a record. */
static size_t
in_record(const Sizing *sizing, size_t size)
{
    return size > orr_keyspace_piece_size(sizing->context->keyspace) ? NUMBERS_SIZE : size;
}

static Held
look_up(Sizing *sizing, OrrBytes key)
{
    OrrKeyspace *keyspace = sizing->context->keyspace;
    uint16_t slot = orr_key_slot(sizing->context, key);
    g_autoptr(GBytes) name = g_bytes_new(key.data, key.size);
    const Held *held = g_hash_table_lookup(sizing->held, name);
    OrrValue value;

    if (held != NULL) {
        return *held;
    }
    if (orr_keyspace_get(keyspace, slot, key, ORR_ANY_TIME, &value) != ORR_OK) {
        return (Held){.string = true, .exact = true};
    }
    if (value.type == ORR_KEY_STRING) {
        return (Held){true, true, 1, value.value.size};
    }
    return (Held){false, false, value.field_count,
                  sizing->copies ? orr_keyspace_key_memory(keyspace, slot, key)
                                 : ORR_INTEGER_TEXT_SIZE};
}

static void
hold(Sizing *sizing, OrrBytes key, Held held)
{
    Held *kept = g_new(Held, 1);

    *kept = held;
    g_hash_table_replace(sizing->held, g_bytes_new(key.data, key.size), kept);
}

/* The command makes the key's new content of data that exists already. */
static void
hold_result(Sizing *sizing, OrrBytes key, Held held)
{
    sizing->rewritten += held.string && sizing->context->merges ? held.content : 0;
    hold(sizing, key, held);
}

/* Bytes of the records that state all of it under this name. */
static size_t
whole(const Sizing *sizing, OrrBytes key, Held held)
{
    return held.records * (RECORD_SIZE + key.size) +
           (held.string ? in_record(sizing, held.content) : held.content);
}

/* The commands */

/* A record for each key, or field, with the words that are no keys. */
static void
add_words(Sizing *sizing, const OrrQueued *queued)
{
    const OrrCommand *command = queued->command;
    size_t step = (size_t)MAX(command->field_step, 1);
    size_t first = (size_t)MAX(command->first_key, 1);
    bool fields = command->field_step > 0 && queued->arg_count > 2;
    size_t count = fields ? (queued->arg_count - 2 + step - 1) / step : 1;
    size_t content = 0;
    OrrBytes key = queued->args[MIN(first, queued->arg_count - 1)];

    if (command->keys != NULL) {
        count = orr_command_keys(command, queued->args, queued->arg_count, NULL, 0);
        key = ORR_BYTES_EMPTY;
    } else if (command->last_key != 1 && command->key_step > 0) {
        count =
            (queued->arg_count - 1 + (size_t)command->key_step - 1) / (size_t)command->key_step;
        key = ORR_BYTES_EMPTY; /* they are counted with the other words */
    }
    for (size_t i = key.size > 0 ? 2 : 1; i < queued->arg_count; i++) {
        size_t size = queued->args[i].size;
        /* Only values go ahead in pieces. They are the last words of their pairs. */
        size_t pair = fields ? step : (size_t)command->key_step;
        bool is_name = (fields || key.size == 0) && size <= ORR_KEY_SIZE_MAX &&
                       command->keys == NULL && (pair == 1 || (queued->arg_count - i) % 2 == 0);

        content += is_name ? size : in_record(sizing, size);
    }
    sizing->size += count * (RECORD_SIZE + key.size) + content;
    if (strstr(command->name, "incr") != NULL || strstr(command->name, "decr") != NULL) {
        sizing->size += ORR_INTEGER_TEXT_SIZE;
    }
}

/* What the words say is there afterwards, too, for those commands that build on it. */
static void
hold_words(Sizing *sizing, const OrrQueued *queued)
{
    g_autofree size_t *words = g_new(size_t, queued->arg_count);
    size_t count = orr_command_keys(queued->command, queued->args, queued->arg_count, words,
                                    queued->arg_count);
    bool set = queued->arg_count == 3 && strcmp(queued->command->name, "set") == 0;
    size_t content = ORR_INTEGER_TEXT_SIZE;

    for (size_t i = 1; i < queued->arg_count; i++) {
        content += queued->args[i].size;
    }
    for (size_t i = 0; i < count; i++) {
        OrrBytes key = queued->args[words[i]];
        Held held = look_up(sizing, key);

        if (set) {
            held = (Held){true, true, 1, queued->args[2].size};
        } else if (queued->command->group == ORR_GROUP_HASH) {
            held = (Held){false, false, held.records + queued->arg_count / 2,
                          held.content + content};
        } else { /* a hash that is there may stay: EXPIRE */
            held.exact = false;
            held.records = MAX(held.records, 1);
            held.content = MAX(held.content, content);
        }
        hold(sizing, key, held);
    }
}

/* Returns the end of the bytes that BITFIELD writes, and sets `span` to their number. */
static size_t
end_of_fields(const OrrQueued *queued, size_t *span)
{
    size_t first = SIZE_MAX;
    size_t end = 0;

    for (size_t i = 2; i + 2 < queued->arg_count;) {
        OrrBytes type = queued->args[i + 1];
        OrrBytes place = queued->args[i + 2];
        bool times = place.size > 0 && place.data[0] == '#';
        int64_t width = 0;
        int64_t offset = 0;

        if (orr_word_is(queued->args[i], "overflow")) {
            i += 2;
            continue;
        }
        if (type.size > 1 &&
            orr_parse_integer(orr_bytes(type.data + 1, type.size - 1), &width) &&
            orr_parse_integer(orr_bytes(place.data + times, place.size - times), &offset) &&
            width > 0 && width <= 64 && offset >= 0 && offset <= UINT32_MAX) {
            offset *= times ? width : 1;
            first = MIN(first, (size_t)offset / 8);
            if (!orr_word_is(queued->args[i], "get")) {
                end = MAX(end, (size_t)(offset + width + 7) / 8);
            }
        }
        i += orr_word_is(queued->args[i], "get") ? 3 : 4;
    }
    *span = end - MIN(first, end);
    return end;
}

/* Bytes up to the end of the part that a command changes. */
static size_t
end_of_part(const OrrQueued *queued, size_t old, size_t *span)
{
    const char *name = queued->command->name;
    size_t last = queued->args[queued->arg_count - 1].size;
    int64_t offset = 0;

    if (strcmp(name, "append") == 0) {
        return old + last;
    }
    if (strcmp(name, "bitfield") == 0) {
        return end_of_fields(queued, span);
    }
    if (!orr_parse_integer(queued->args[2], &offset) || offset < 0) {
        return old; /* an error */
    }
    return strcmp(name, "setbit") == 0 ? (size_t)offset / 8 + 1 : (size_t)offset + last;
}

static void
add_part(Sizing *sizing, const OrrQueued *queued)
{
    OrrBytes key = queued->args[1];
    Held held = look_up(sizing, key);
    size_t piece_size = orr_keyspace_piece_size(sizing->context->keyspace);
    size_t span = 0;
    size_t end = end_of_part(queued, held.content, &span);
    size_t part = in_record(sizing, span);

    for (size_t i = 2; i < queued->arg_count; i++) {
        part += in_record(sizing, queued->args[i].size);
    }
    if (span > piece_size) { /* BITFIELD may write its fields, of three words or more, apart. */
        part += MIN(span, (queued->arg_count / 3 + 1) * (ORR_BIT_FIELD_RECORD_SIZE + key.size));
    }
    if (end <= ORR_VALUE_SIZE_MAX) { /* otherwise it is an error */
        held.content = MAX(held.content, end);
    }
    held.string = true;
    held.records = 1;
    sizing->size += RECORD_SIZE + key.size + NUMBERS_SIZE;
    if (held.content >
        piece_size) { /* it is large, and only the part is written; or might be */
        sizing->size += part + (held.exact ? 0 : piece_size);
    } else {
        sizing->size += held.content;
    }
    hold_result(sizing, key, held);
}

/* A sum has a digit more than its longer part, but for exponents. */
static void
add_number(Sizing *sizing, const OrrQueued *queued)
{
    bool field = queued->arg_count > 3;
    OrrBytes key = queued->args[1];
    OrrBytes by = queued->args[queued->arg_count - 1];
    Held held = look_up(sizing, key);
    bool exponent =
        memchr(by.data, 'e', by.size) != NULL || memchr(by.data, 'E', by.size) != NULL;
    size_t digits = by.size + ORR_INTEGER_TEXT_SIZE + (exponent ? ORR_DECIMAL_TEXT_SIZE : 0);

    digits += MIN(held.content, field ? ORR_INTEGER_TEXT_SIZE : ORR_DECIMAL_TEXT_SIZE);
    sizing->size += RECORD_SIZE + key.size + digits + (field ? queued->args[2].size : 0);
    held.records += field || held.records == 0;
    held.content = field ? held.content + queued->args[2].size + digits : digits;
    held.string = !field;
    held.exact = false;
    hold(sizing, key, held);
}

static void
add_copy(Sizing *sizing, const OrrQueued *queued)
{
    OrrBytes from = queued->args[1];
    OrrBytes to = queued->args[2];
    Held held = look_up(sizing, from);

    sizing->size += whole(sizing, to, held) + 2 * RECORD_SIZE + from.size + to.size;
    hold_result(sizing, to, held);
}

static void
measure_string(void *context, OrrBytes value)
{
    Held *held = context;

    *held = (Held){true, true, 1, value.size};
}

static void
measure_field(void *context, OrrBytes name, OrrBytes value, int64_t expire_ms)
{
    Held *held = context;

    (void)expire_ms;
    held->string = held->exact = false;
    held->records++;
    held->content += name.size + value.size;
}

static void
add_restore(Sizing *sizing, const OrrQueued *queued)
{
    Held held = {.string = true};
    OrrRdbSink sink = {&held, measure_string, measure_field};
    OrrBytes key = queued->args[1];

    if (orr_rdb_verify(queued->args[3]) == ORR_OK &&
        orr_rdb_read(queued->args[3], &sink) == ORR_OK) {
        sizing->size += whole(sizing, key, held) + RECORD_SIZE + key.size;
        hold(sizing, key, held);
    }
}

static void
add_bitop(Sizing *sizing, const OrrQueued *queued)
{
    Held result = {.string = true, .records = 1};

    for (size_t i = 3; i < queued->arg_count; i++) {
        result.content = MAX(result.content, look_up(sizing, queued->args[i]).content);
    }
    sizing->size += whole(sizing, queued->args[2], result);
    hold_result(sizing, queued->args[2], result);
}

static void
add_command(Sizing *sizing, const OrrQueued *queued)
{
    switch (way_of(queued->command)) {
    case WAY_WORDS:
        add_words(sizing, queued);
        if (sizing->held != NULL) {
            hold_words(sizing, queued);
        }
        break;
    case WAY_PART:
        add_part(sizing, queued);
        break;
    case WAY_NUMBER:
        add_number(sizing, queued);
        break;
    case WAY_COPY:
        add_copy(sizing, queued);
        break;
    case WAY_RESTORE:
        add_restore(sizing, queued);
        break;
    case WAY_BITOP:
        add_bitop(sizing, queued);
        break;
    }
}

/* Keys whose time is over are deleted when a command meets them. */
static void
add_expired(Sizing *sizing, const OrrQueued *queued)
{
    const OrrCommandContext *context = sizing->context;
    g_autofree size_t *words = g_new(size_t, queued->arg_count);
    size_t count = orr_command_keys(queued->command, queued->args, queued->arg_count, words,
                                    queued->arg_count);

    for (size_t i = 0; i < count; i++) {
        OrrBytes key = queued->args[words[i]];
        OrrValue value;

        if (orr_keyspace_get(context->keyspace, orr_key_slot(context, key), key, ORR_ANY_TIME,
                             &value) == ORR_OK &&
            value.expire_ms != ORR_EXPIRE_NEVER && value.expire_ms <= context->wall_ms) {
            sizing->size += RECORD_SIZE + key.size;
        }
    }
}

/* True if the words are so few that nothing has to be looked at. Each may be a record of its
 * own, and the end of a key that it names. The record of a field repeats the name of its hash.
 */
static bool
is_small(const OrrTransaction *transaction)
{
    size_t words = transaction->size / sizeof(OrrBytes); /* that is counted for each */
    size_t size = 2 * (transaction->size + words * (RECORD_SIZE + ORR_INTEGER_TEXT_SIZE));

    for (guint i = 0; i < transaction->queue->len && size <= ORR_GROUP_SIZE_MAX; i++) {
        const OrrQueued *queued = g_ptr_array_index(transaction->queue, i);

        size += queued->command->field_step > 0 ? queued->arg_count * queued->args[1].size : 0;
    }
    return !transaction->builds_on_data && size <= ORR_GROUP_SIZE_MAX;
}

const char *
orr_transaction_size_error(OrrNode *node, OrrClient *client)
{
    const OrrTransaction *transaction = client->transaction;
    OrrCommandContext context = orr_client_context(node, client, NULL, NULL, 0);
    Sizing sizing = {.node = node, .context = &context};

    if ((transaction->flags & ORR_COMMAND_WRITE) == 0 || is_small(transaction)) {
        return NULL;
    }
    if (transaction->builds_on_data) {
        sizing.held = g_hash_table_new_full(g_bytes_hash, g_bytes_equal,
                                            (GDestroyNotify)g_bytes_unref, g_free);
        for (guint i = 0; i < transaction->queue->len; i++) {
            const OrrQueued *queued = g_ptr_array_index(transaction->queue, i);

            sizing.copies |= way_of(queued->command) == WAY_COPY;
        }
    }
    for (guint i = 0; i < transaction->queue->len && sizing.size <= ORR_GROUP_SIZE_MAX; i++) {
        const OrrQueued *queued = g_ptr_array_index(transaction->queue, i);

        if ((queued->command->flags & ORR_COMMAND_WRITE) != 0) {
            add_command(&sizing, queued);
        }
        if (orr_keyspace_count_expiring(context.keyspace) > 0) {
            add_expired(&sizing, queued);
        }
    }
    g_clear_pointer(&sizing.held, g_hash_table_unref);
    return sizing.size > ORR_GROUP_SIZE_MAX   ? ERROR_TOO_MUCH
           : sizing.rewritten > REWRITTEN_MAX ? ERROR_REWRITES
                                              : NULL;
}
