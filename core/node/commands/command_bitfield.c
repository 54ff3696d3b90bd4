/* command_bitfield.c - BITFIELD: whole numbers of 1 to 64 bits anywhere in a string. */
#include "node/commands/command.h"

#include <glib.h>

__extension__ typedef __int128 Wide;

typedef enum FieldAction {
    FIELD_GET,
    FIELD_SET,
    FIELD_INCRBY,
} FieldAction;

typedef enum FieldOverflow {
    OVERFLOW_WRAP,
    OVERFLOW_SAT, /* stops at the largest or smallest */
    OVERFLOW_FAIL,
} FieldOverflow;

/* "i16" or "u8", where it is, and what is wanted of it */
typedef struct Field {
    FieldAction action;
    FieldOverflow overflow;
    bool is_signed;
    int bits;
    int64_t offset;
    int64_t number;
} Field;

static const char OVERFLOW_HELP[] = "ERR Invalid OVERFLOW type specified";
static const char TYPE_HELP[] =
    "ERR Invalid bitfield type. Use something like i16 u8. Note that "
    "u64 is not supported but i64 is.";
static const char OFFSET_HELP[] = "ERR bit offset is not an integer or out of range";

/* Reading the words */

static bool
read_type(OrrCommandContext *context, OrrBytes word, Field *field)
{
    int64_t bits = 0;
    bool known = word.size > 1 && (word.data[0] == 'i' || word.data[0] == 'u') &&
                 orr_parse_integer(orr_bytes(word.data + 1, word.size - 1), &bits);

    field->is_signed = word.size > 0 && word.data[0] == 'i';
    if (!known || bits < 1 || bits > (field->is_signed ? 64 : 63)) {
        orr_reply_error(context->reply, TYPE_HELP);
        return false;
    }
    field->bits = (int)bits;
    return true;
}

/* "100" in bits, or "#3" in fields of this size */
static bool
read_offset(OrrCommandContext *context, OrrBytes word, Field *field)
{
    bool counts_fields = word.size > 0 && word.data[0] == '#';
    int64_t scale = counts_fields ? field->bits : 1;

    if (!orr_parse_integer(orr_bytes(word.data + counts_fields, word.size - counts_fields),
                           &field->offset) ||
        field->offset < 0 || field->offset > ORR_BIT_BYTES_MAX * 8 / scale) {
        orr_reply_error(context->reply, OFFSET_HELP);
        return false;
    }
    field->offset *= scale;
    if (field->offset / 8 >= ORR_BIT_BYTES_MAX) {
        orr_reply_error(context->reply, OFFSET_HELP);
        return false;
    }
    return true;
}

static bool
read_overflow(OrrCommandContext *context, OrrBytes word, FieldOverflow *overflow)
{
    static const char *const NAMES[] = {"wrap", "sat", "fail"};

    for (size_t i = 0; i < G_N_ELEMENTS(NAMES); i++) {
        if (orr_arg_is(word, NAMES[i])) {
            *overflow = (FieldOverflow)i;
            return true;
        }
    }
    orr_reply_error(context->reply, OVERFLOW_HELP);
    return false;
}

/* The action at word *at, which moves behind it; false: wrong, and the client is told. */
static bool
read_field(OrrCommandContext *context, size_t *at, Field *field)
{
    const OrrBytes *words = context->args + *at;
    size_t more = context->arg_count - *at - 1;

    if (more >= 2 && orr_arg_is(words[0], "get")) {
        field->action = FIELD_GET;
    } else if (more >= 3 && orr_arg_is(words[0], "set")) {
        field->action = FIELD_SET;
    } else if (more >= 3 && orr_arg_is(words[0], "incrby")) {
        field->action = FIELD_INCRBY;
    } else {
        orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
        return false;
    }
    if (!read_type(context, words[1], field) || !read_offset(context, words[2], field) ||
        (field->action != FIELD_GET && !orr_integer_arg(context, *at + 3, &field->number))) {
        return false;
    }
    *at += field->action == FIELD_GET ? 3 : 4;
    return true;
}

/* All words; fills `fields`, which has room for as many as there are words. */
static bool
read_fields(OrrCommandContext *context, GArray *fields)
{
    Field field = {.overflow = OVERFLOW_WRAP};

    for (size_t at = 2; at < context->arg_count;) {
        if (at + 1 < context->arg_count && orr_arg_is(context->args[at], "overflow")) {
            if (!read_overflow(context, context->args[at + 1], &field.overflow)) {
                return false;
            }
            at += 2;
        } else if (read_field(context, &at, &field)) {
            g_array_append_val(fields, field);
        } else {
            return false;
        }
    }
    return true;
}

/* Bits */

/* Bits behind the end are 0. */
static uint64_t
read_bits(OrrBytes value, int64_t offset, int bits)
{
    uint64_t number = 0;

    for (int64_t bit = offset; bit < offset + bits; bit++) {
        size_t byte = (size_t)(bit / 8);
        unsigned set = byte < value.size ? value.data[byte] >> (7 - bit % 8) & 1u : 0;

        number = number << 1 | set;
    }
    return number;
}

static void
write_bits(uint8_t *bytes, int64_t offset, int bits, uint64_t number)
{
    for (int64_t bit = offset + bits - 1; bit >= offset; bit--, number >>= 1) {
        uint8_t mask = (uint8_t)(0x80u >> bit % 8);

        bytes[bit / 8] =
            (uint8_t)((number & 1) != 0 ? bytes[bit / 8] | mask : bytes[bit / 8] & ~mask);
    }
}

static Wide
as_number(const Field *field, uint64_t bits)
{
    bool negative = field->is_signed && (bits >> (field->bits - 1) & 1) != 0;

    return (Wide)bits - (negative ? (Wide)1 << field->bits : 0);
}

/* What `wanted` becomes in a field of this size; false: it does not fit, and shall not. */
static bool
fit(const Field *field, Wide wanted, uint64_t *bits)
{
    Wide max = ((Wide)1 << (field->bits - field->is_signed)) - 1;
    Wide min = field->is_signed ? -max - 1 : 0;
    bool fits = wanted >= min && wanted <= max;

    if (!fits && field->overflow == OVERFLOW_SAT) {
        wanted = wanted > max ? max : min;
    }
    *bits = (uint64_t)wanted & (UINT64_MAX >> (64 - field->bits));
    return fits || field->overflow != OVERFLOW_FAIL;
}

/* True if the field has another value now. */
static bool
run_field(OrrReply *reply, const Field *field, OrrBytes value, uint8_t *bytes)
{
    Wide old = as_number(field, read_bits(value, field->offset, field->bits));
    Wide wanted = old + field->number;
    uint64_t bits;

    if (field->action == FIELD_GET) {
        orr_reply_integer(reply, (int64_t)old);
        return false;
    }
    if (field->action == FIELD_SET) {
        wanted = field->is_signed ? field->number : (Wide)(uint64_t)field->number;
    }
    if (!fit(field, wanted, &bits)) {
        orr_reply_null(reply);
        return false;
    }
    write_bits(bytes, field->offset, field->bits, bits);
    orr_reply_integer(reply,
                      (int64_t)(field->action == FIELD_SET ? old : as_number(field, bits)));
    return as_number(field, bits) != old;
}

/* The commands */

static void
read_only(OrrCommandContext *context, const GArray *fields)
{
    OrrValue old = {.value = ORR_BYTES_EMPTY};

    if (orr_find_string(context, context->args[1], &old) == ORR_REFUSED) {
        return;
    }
    orr_reply_array(context->reply, fields->len);
    for (guint i = 0; i < fields->len; i++) {
        (void)run_field(context->reply, &g_array_index(fields, Field, i), old.value, NULL);
    }
}

/* The bytes that fields touch, and how far the string must reach for those that are written. */
typedef struct Span {
    size_t first;
    size_t end;
    size_t size; /* 0: none is written */
} Span;

static Span
span_of(const GArray *fields)
{
    Span span = {.first = SIZE_MAX};

    for (guint i = 0; i < fields->len; i++) {
        const Field *field = &g_array_index(fields, Field, i);
        size_t end = (size_t)(field->offset + field->bits + 7) / 8;

        span.first = MIN(span.first, (size_t)field->offset / 8);
        span.end = MAX(span.end, end);
        span.size = field->action == FIELD_GET ? span.size : MAX(span.size, end);
    }
    return span;
}

static void
change_field(OrrCommandContext *context, Field field)
{
    OrrBytes key = context->args[1];
    size_t first = (size_t)field.offset / 8;
    uint8_t bytes[sizeof(uint64_t) + 1] = {0};
    OrrBytes part = orr_bytes(bytes, (size_t)(field.offset % 8 + field.bits + 7) / 8);
    OrrValue old;

    (void)orr_keyspace_get(context->keyspace, orr_key_slot(context, key), key, ORR_ANY_TIME,
                           &old);
    if (old.value.size > first) {
        memcpy(bytes, old.value.data + first, MIN(old.value.size - first, part.size));
    }
    field.offset %= 8;
    if (run_field(context->reply, &field, part, bytes)) {
        (void)orr_emit_part(context, key, &old, true, first, part);
    }
}

/* True if a record for each field takes fewer bytes than one for all. Under lww each record
 * would write the whole string. */
static bool
are_far_apart(const OrrCommandContext *context, const GArray *fields, Span span)
{
    return !context->merges &&
           span.size - span.first >
               MAX(orr_keyspace_piece_size(context->keyspace),
                   (fields->len + 1) * (ORR_BIT_FIELD_RECORD_SIZE + context->args[1].size));
}

/* Only what fields touch is copied, however long the string is. It grows to `span.size` bytes
 * even where nothing was set in the end; if it does not, and all was as it is to be, nothing is
 * written, and nobody who watches the key is disturbed. */
static void
change(OrrCommandContext *context, const GArray *fields, Span span)
{
    OrrBytes key = context->args[1];
    OrrValue old = {.expire_ms = ORR_EXPIRE_NEVER};
    OrrStatus status = orr_find_string(context, key, &old);
    g_autofree uint8_t *bytes = NULL;
    bool changed = old.value.size < span.size;

    if (status == ORR_REFUSED || !orr_sizes_fit(context, key, 0, span.size)) {
        return;
    }
    if (are_far_apart(context, fields, span)) {
        if (changed) {
            (void)orr_emit_part(context, key, &old, status == ORR_OK, span.size - 1,
                                orr_bytes("", 1));
        }
        orr_reply_array(context->reply, fields->len);
        for (guint i = 0; i < fields->len; i++) {
            change_field(context, g_array_index(fields, Field, i));
        }
        return;
    }
    bytes = g_malloc0(span.end - span.first);
    if (old.value.size > span.first) {
        memcpy(bytes, old.value.data + span.first, MIN(old.value.size, span.end) - span.first);
    }
    orr_reply_array(context->reply, fields->len);
    for (guint i = 0; i < fields->len; i++) {
        Field field = g_array_index(fields, Field, i);

        field.offset -= (int64_t)span.first * 8;
        changed |=
            run_field(context->reply, &field, orr_bytes(bytes, span.end - span.first), bytes);
    }
    if (changed) {
        (void)orr_emit_part(context, key, &old, status == ORR_OK, span.first,
                            orr_bytes(bytes, span.size - span.first));
    }
}

static void
bitfield(OrrCommandContext *context, bool may_write)
{
    g_autoptr(GArray) fields = g_array_new(FALSE, FALSE, sizeof(Field));
    Span span;

    if (!read_fields(context, fields)) {
        return;
    }
    span = span_of(fields);
    if (span.size == 0) {
        read_only(context, fields);
    } else if (may_write) {
        change(context, fields, span);
    } else {
        orr_reply_error(context->reply, "ERR BITFIELD_RO only supports the GET subcommand");
    }
}

static void
run_bitfield(OrrCommandContext *context)
{
    bitfield(context, true);
}

static void
run_bitfield_ro(OrrCommandContext *context)
{
    bitfield(context, false);
}

#define ROW(name_, flags_, since_, run_, summary_)                                             \
    {.name = name_,                                                                            \
     .arity = -2,                                                                              \
     .flags = flags_,                                                                          \
     .first_key = 1,                                                                           \
     .last_key = 1,                                                                            \
     .key_step = 1,                                                                            \
     .group = ORR_GROUP_BITMAP,                                                                \
     .summary = summary_,                                                                      \
     .since = since_,                                                                          \
     .run = run_}

const OrrCommand orr_commands_bitfield[] = {
    ROW("bitfield", ORR_COMMAND_WRITE | ORR_COMMAND_DENYOOM, "3.2.0", run_bitfield,
        "Reads and writes whole numbers of any number of bits."),
    ROW("bitfield_ro", ORR_COMMAND_READONLY | ORR_COMMAND_FAST, "6.0.0", run_bitfield_ro,
        "Reads whole numbers of any number of bits."),
    ORR_COMMANDS_END,
};
