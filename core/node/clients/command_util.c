#include "node/clients/command_util.h"

#include <orrery/lww.h>
#include <orrery/slots.h>

#include <glib.h>
#include <stdckdint.h>

bool
orr_arg_is(OrrBytes word, const char *text)
{
    return strlen(text) == word.size &&
           g_ascii_strncasecmp((const char *)word.data, text, word.size) == 0;
}

uint16_t
orr_key_slot(const OrrCommandContext *context, OrrBytes key)
{
    const OrrCommand *command = context->command;

    if (context->slot_known && command->first_key > 0 &&
        key.data == context->args[command->first_key].data) {
        return context->slot;
    }
    return orr_slot_of_key(key);
}

bool
orr_hashes_are_spread(const OrrCommandContext *context)
{
    return context->hash_slot_by == ORR_HASH_SLOT_BY_FIELD;
}

uint16_t
orr_field_slot(const OrrCommandContext *context, OrrBytes key, OrrBytes field)
{
    return orr_hashes_are_spread(context) ? orr_slot_of_key(field) : orr_key_slot(context, key);
}

/* Counts a lookup, and deletes what it missed only because its time is over. During an import
 * only a write deletes it, so that the write does not revive old fields. */
static OrrStatus
account(OrrCommandContext *context, uint16_t slot, OrrBytes key, OrrStatus status)
{
    OrrValue expired;

    context->hits += status == ORR_OK;
    context->misses += status != ORR_OK;
    if (status == ORR_NOT_FOUND && context->primary &&
        (!context->importing || (context->command->flags & ORR_COMMAND_WRITE) != 0) &&
        orr_keyspace_count_expiring(context->keyspace) > 0 &&
        orr_keyspace_get(context->keyspace, slot, key, ORR_ANY_TIME, &expired) == ORR_OK) {
        orr_emit_delete(context, slot, key);
        context->expired++;
    }
    return status;
}

OrrStatus
orr_find_in(OrrCommandContext *context, uint16_t slot, OrrBytes key, OrrValue *value)
{
    return account(
        context, slot, key,
        context->no_touch
            ? orr_keyspace_get(context->keyspace, slot, key, orr_lookup_ms(context), value)
            : orr_keyspace_read(context->keyspace, slot, key, orr_lookup_ms(context), value));
}

OrrStatus
orr_find(OrrCommandContext *context, OrrBytes key, OrrValue *value)
{
    return orr_find_in(context, orr_key_slot(context, key), key, value);
}

OrrStatus
orr_glance(OrrCommandContext *context, OrrBytes key, OrrValue *value)
{
    uint16_t slot = orr_key_slot(context, key);

    return account(
        context, slot, key,
        orr_keyspace_get(context->keyspace, slot, key, orr_lookup_ms(context), value));
}

OrrStatus
orr_find_string(OrrCommandContext *context, OrrBytes key, OrrValue *value)
{
    OrrStatus status = orr_find(context, key, value);

    if (status == ORR_OK && value->type != ORR_KEY_STRING) {
        orr_reply_error(context->reply, ORR_ERROR_WRONGTYPE);
        return ORR_REFUSED;
    }
    return status;
}

bool
orr_sizes_fit(OrrCommandContext *context, OrrBytes key, size_t field_size, size_t value_size)
{
    if (value_size > ORR_VALUE_SIZE_MAX) {
        orr_reply_error(context->reply, ORR_ERROR_TOO_LARGE);
        return false;
    }
    if (key.size > ORR_KEY_SIZE_MAX || field_size > ORR_KEY_SIZE_MAX) {
        orr_reply_error(context->reply, "ERR key or field name is too long");
        return false;
    }
    if (context->merges && (key.size > ORR_LWW_KEY_SIZE_MAX ||
                            key.size + field_size + value_size > ORR_LWW_VALUE_SIZE_MAX)) {
        orr_reply_error(context->reply, ORR_ERROR_LWW_TOO_LARGE);
        return false;
    }
    return true;
}

size_t
orr_scratch_begin(OrrCommandContext *context)
{
    return orr_reply_size(context->reply);
}

void
orr_scratch_add(OrrCommandContext *context, OrrBytes bytes)
{
    orr_reply_raw(context->reply, bytes);
}

void
orr_scratch_add_zeros(OrrCommandContext *context, size_t count)
{
    static const uint8_t ZEROS[4096];

    while (count > 0) {
        size_t size = MIN(count, sizeof ZEROS);

        orr_reply_raw(context->reply, orr_bytes(ZEROS, size));
        count -= size;
    }
}

OrrBytes
orr_scratch_take(OrrCommandContext *context, size_t begin, uint8_t **writable)
{
    OrrBytes taken = orr_reply_since(context->reply, begin);

    if (writable != NULL) {
        *writable = (uint8_t *)(uintptr_t)taken.data; /* the reply's own memory */
    }
    return taken;
}

void
orr_scratch_end(OrrCommandContext *context, size_t begin)
{
    orr_reply_truncate(context->reply, begin);
}

static void
emit(OrrCommandContext *context, const OrrRecord *record)
{
    context->emit(context, record);
}

void
orr_emit_string(OrrCommandContext *context, OrrBytes key, OrrBytes value, int64_t expire_ms)
{
    OrrRecord record = {.kind = ORR_RECORD_STRING,
                        .slot = orr_key_slot(context, key),
                        .expire_ms = expire_ms,
                        .key = key,
                        .value = value};

    emit(context, &record);
}

size_t
orr_emit_part(OrrCommandContext *context, OrrBytes key, const OrrValue *old, bool found,
              size_t offset, OrrBytes part)
{
    size_t size = MAX(old->value.size, offset + part.size);
    size_t begin = orr_scratch_begin(context);
    OrrRecord record = {.kind = ORR_RECORD_OVERWRITE,
                        .slot = orr_key_slot(context, key),
                        .key = key,
                        .value = part,
                        .offset = offset,
                        .fresh = !found};
    OrrBytes value;
    uint8_t *bytes;

    if (size > orr_keyspace_piece_size(context->keyspace)) {
        emit(context, &record);
        return size;
    }
    orr_scratch_add(context, old->value);
    orr_scratch_add_zeros(context, size - old->value.size);
    value = orr_scratch_take(context, begin, &bytes);
    if (part.size > 0) {
        memcpy(bytes + offset, part.data, part.size);
    }
    orr_emit_string(context, key, value, old->expire_ms);
    orr_scratch_end(context, begin);
    return size;
}

void
orr_emit_field(OrrCommandContext *context, uint16_t slot, OrrBytes key, OrrBytes field,
               OrrBytes value, int64_t expire_ms, int64_t field_expire_ms)
{
    OrrRecord record = {.kind = ORR_RECORD_HASH_FIELD,
                        .field_expire_ms = field_expire_ms,
                        .slot = slot,
                        .expire_ms = expire_ms,
                        .key = key,
                        .field = field,
                        .value = value};

    emit(context, &record);
}

void
orr_emit_field_expiry(OrrCommandContext *context, uint16_t slot, OrrBytes key, OrrBytes field,
                      int64_t field_expire_ms)
{
    OrrRecord record = {.kind = ORR_RECORD_EXPIRE_FIELD,
                        .slot = slot,
                        .key = key,
                        .field = field,
                        .field_expire_ms = field_expire_ms};

    emit(context, &record);
}

void
orr_emit_delete_field(OrrCommandContext *context, uint16_t slot, OrrBytes key, OrrBytes field)
{
    OrrRecord record = {
        .kind = ORR_RECORD_DELETE_FIELD, .slot = slot, .key = key, .field = field};

    emit(context, &record);
}

void
orr_emit_delete(OrrCommandContext *context, uint16_t slot, OrrBytes key)
{
    OrrRecord record = {.kind = ORR_RECORD_DELETE, .slot = slot, .key = key};

    emit(context, &record);
}

void
orr_emit_expire(OrrCommandContext *context, uint16_t slot, OrrBytes key, int64_t expire_ms)
{
    OrrRecord record = {
        .kind = ORR_RECORD_EXPIRE, .slot = slot, .key = key, .expire_ms = expire_ms};

    emit(context, &record);
}

void
orr_reply_value(OrrCommandContext *context, const OrrValue *value)
{
    if (value->blob != NULL) {
        orr_reply_blob(context->reply, value->blob, 0, value->value.size);
    } else {
        orr_reply_bulk(context->reply, value->value);
    }
}

bool
orr_parse_integer(OrrBytes text, int64_t *number)
{
    const uint8_t *at = text.data;
    size_t size = text.size;
    bool negative = size > 0 && at[0] == '-';
    uint64_t value = 0;

    at += negative;
    size -= negative;
    if (size == 0 || size > 19 || (at[0] == '0' && (size > 1 || negative))) {
        return false;
    }
    for (size_t i = 0; i < size; i++) {
        unsigned digit = at[i] - (unsigned)'0';

        if (digit > 9) {
            return false;
        }
        value = value * 10 + digit;
    }
    if (value > (uint64_t)INT64_MAX + negative) {
        return false;
    }
    *number = (int64_t)(negative ? -value : value);
    return true;
}

bool
orr_integer_arg(OrrCommandContext *context, size_t index, int64_t *number)
{
    if (!orr_parse_integer(context->args[index], number)) {
        orr_reply_error(context->reply, ORR_ERROR_NOT_INTEGER);
        return false;
    }
    return true;
}

bool
orr_int32_arg(OrrCommandContext *context, size_t index, int64_t *number)
{
    if (!orr_integer_arg(context, index, number)) {
        return false;
    }
    if (*number < INT32_MIN || *number > INT32_MAX) {
        orr_reply_error(context->reply, "ERR value is out of range, value must between "
                                        "-2147483648 and 2147483647");
        return false;
    }
    return true;
}

size_t
orr_format_integer(int64_t number, char *text)
{
    char digits[ORR_INTEGER_TEXT_SIZE];
    size_t at = sizeof digits;
    uint64_t value = number < 0 ? -(uint64_t)number : (uint64_t)number;

    do {
        digits[--at] = (char)('0' + value % 10);
        value /= 10;
    } while (value != 0);
    if (number < 0) {
        digits[--at] = '-';
    }
    memcpy(text, digits + at, sizeof digits - at);
    return sizeof digits - at;
}

/* A character class, from behind its '['; *at is moved behind its ']'. */
static bool
class_matches(OrrBytes pattern, size_t *at, uint8_t c)
{
    bool negated = *at < pattern.size && pattern.data[*at] == '^';
    bool found = false;

    *at += negated;
    while (*at < pattern.size && pattern.data[*at] != ']') {
        const uint8_t *p = pattern.data + *at;
        size_t left = pattern.size - *at;

        if (p[0] == '\\' && left >= 2) {
            found |= p[1] == c;
            *at += 2;
        } else if (left >= 3 && p[1] == '-') {
            found |= c >= MIN(p[0], p[2]) && c <= MAX(p[0], p[2]);
            *at += 3;
        } else {
            found |= p[0] == c;
            *at += 1;
        }
    }
    *at += *at < pattern.size;
    return found != negated;
}

/* One character of the text against the pattern at *at (not a star), which moves on. */
static bool
one_matches(OrrBytes pattern, size_t *at, uint8_t c)
{
    uint8_t p = pattern.data[*at];

    *at += 1;
    if (p == '?') {
        return true;
    }
    if (p == '[') {
        return class_matches(pattern, at, c);
    }
    if (p == '\\' && *at < pattern.size) {
        p = pattern.data[*at];
        *at += 1;
    }
    return p == c;
}

bool
orr_glob_matches(OrrBytes pattern, OrrBytes text)
{
    size_t p = 0;
    size_t t = 0;
    size_t star = SIZE_MAX; /* behind the last star, where to go on when what follows fails */
    size_t star_text = 0;

    while (t < text.size) {
        if (p < pattern.size && pattern.data[p] == '*') {
            star = ++p;
            star_text = t;
        } else if (p < pattern.size && one_matches(pattern, &p, text.data[t])) {
            t++;
        } else if (star != SIZE_MAX) {
            p = star;
            t = ++star_text;
        } else {
            return false;
        }
    }
    while (p < pattern.size && pattern.data[p] == '*') {
        p++;
    }
    return p == pattern.size;
}

bool
orr_glob_matches_any_case(OrrBytes pattern, OrrBytes text)
{
    g_autofree char *p = g_ascii_strdown((const char *)pattern.data, (gssize)pattern.size);
    g_autofree char *t = g_ascii_strdown((const char *)text.data, (gssize)text.size);

    return orr_glob_matches(orr_bytes(p, pattern.size), orr_bytes(t, text.size));
}

bool
orr_time_option(OrrBytes word, OrrTimeUnit *unit, bool *absolute)
{
    if (orr_arg_is(word, "ex") || orr_arg_is(word, "exat")) {
        *unit = ORR_UNIT_SECONDS;
    } else if (orr_arg_is(word, "px") || orr_arg_is(word, "pxat")) {
        *unit = ORR_UNIT_MS;
    } else {
        return false;
    }
    *absolute = word.size == 4;
    return true;
}

bool
orr_expire_time(OrrCommandContext *context, int64_t number, OrrTimeUnit unit, bool absolute,
                bool positive, int64_t *expire_ms)
{
    int64_t scale = unit == ORR_UNIT_SECONDS ? 1000 : 1;
    int64_t base = absolute ? -context->wall_ahead_ms : context->wall_ms;

    if ((positive && number <= 0) || ckd_mul(expire_ms, number, scale) ||
        ckd_add(expire_ms, *expire_ms, base)) {
        orr_reply_error_about(context->reply, "ERR invalid expire time in '",
                              orr_bytes_of_string(context->command->name), "' command");
        return false;
    }
    /* 0 means "never" in records; whatever is that old is gone anyway */
    *expire_ms = MAX(*expire_ms, INT64_C(1));
    return true;
}

bool
orr_cursor_arg(OrrCommandContext *context, size_t index, uint64_t *cursor)
{
    OrrBytes text = context->args[index];
    bool negative = text.size > 0 && text.data[0] == '-';
    size_t i = negative || (text.size > 0 && text.data[0] == '+');
    bool valid = text.size != i || i == 0;

    *cursor = 0;
    for (; i < text.size && text.data[i] != 0 && valid; i++) {
        unsigned digit = text.data[i] - (unsigned)'0';

        valid = digit <= 9 && !ckd_mul(cursor, *cursor, UINT64_C(10)) &&
                !ckd_add(cursor, *cursor, digit);
    }
    *cursor = negative ? -*cursor : *cursor;
    if (!valid) {
        orr_reply_error(context->reply, "ERR invalid cursor");
    }
    return valid;
}

void
orr_insert_cursor(OrrCommandContext *context, size_t head, uint64_t cursor)
{
    char digits[ORR_INTEGER_TEXT_SIZE];
    char text[2 * ORR_INTEGER_TEXT_SIZE];
    size_t size = orr_format_integer((int64_t)cursor, digits);
    gint written = g_snprintf(text, sizeof text, "*2\r\n$%u\r\n%.*s\r\n", (unsigned)size,
                              (int)size, digits);

    orr_reply_insert_raw(context->reply, head, orr_bytes(text, (size_t)written));
}

/* Types that this node does not store are valid, too: they match no key. */
static bool
type_arg(OrrCommandContext *context, size_t index, OrrBytes *type)
{
    static const char *const TYPES[] = {"string", "hash", "list", "set", "zset", "stream"};

    *type = context->args[index];
    for (size_t i = 0; i < G_N_ELEMENTS(TYPES); i++) {
        if (orr_arg_is(*type, TYPES[i])) {
            return true;
        }
    }
    orr_reply_error_about(context->reply, "ERR unknown type name '", *type, "'");
    return false;
}

bool
orr_scan_options(OrrCommandContext *context, size_t from, bool of_keys, OrrScanOptions *options)
{
    *options = (OrrScanOptions){.count = 10};
    for (size_t i = from; i < context->arg_count; i += 2) {
        OrrBytes word = context->args[i];
        bool has_value = i + 1 < context->arg_count;
        int64_t count;

        if (has_value && orr_arg_is(word, "count")) {
            if (!orr_integer_arg(context, i + 1, &count)) {
                return false;
            }
            if (count < 1) {
                orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
                return false;
            }
            options->count = (size_t)count;
        } else if (has_value && orr_arg_is(word, "match")) {
            options->pattern = context->args[i + 1];
            options->has_pattern = !orr_bytes_equal(options->pattern, orr_bytes_of_string("*"));
        } else if (has_value && of_keys && orr_arg_is(word, "type")) {
            if (!type_arg(context, i + 1, &options->type)) {
                return false;
            }
        } else if (has_value && orr_arg_is(word, "slot") &&
                   strcmp(context->command->name, "clusterscan") == 0) {
            continue; /* that command reads it */
        } else if (orr_arg_is(word, "novalues")) {
            if (of_keys) {
                orr_reply_error(context->reply,
                                "ERR NOVALUES option can only be used in HSCAN");
                return false;
            }
            options->no_values = true;
            i--; /* it has no value of its own */
        } else {
            orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
            return false;
        }
    }
    return true;
}

bool
orr_ends_as_flush(const OrrCommandContext *context, size_t count)
{
    OrrBytes last = context->args[context->arg_count - 1];

    return context->arg_count ==
           count + (orr_arg_is(last, "async") || orr_arg_is(last, "sync"));
}
