/* JSON Lines: an object for each entry. A value that is no string is stored as its JSON text.
 * Objects may span lines, and may be the items of an array. */
#include "rows_state.h"

#define DEPTH_MAX 256u

typedef struct Cursor {
    const uint8_t *at;
    const uint8_t *end;
    const char *fault; /* the first one, or NULL */
} Cursor;

static bool
fail(Cursor *cursor, const char *why)
{
    cursor->fault = cursor->fault != NULL ? cursor->fault : why;
    return false;
}

/* The next byte after blanks; 0 at the end. */
static uint8_t
peek(Cursor *cursor)
{
    while (cursor->at < cursor->end && g_ascii_isspace(*cursor->at)) {
        cursor->at++;
    }
    return cursor->at < cursor->end ? *cursor->at : 0;
}

static bool
accept(Cursor *cursor, uint8_t byte)
{
    bool found = peek(cursor) == byte;

    cursor->at += found;
    return found;
}

static bool
take_hex(Cursor *cursor, gunichar *code)
{
    *code = 0;
    for (int i = 0; i < 4; i++, cursor->at++) {
        if (cursor->at == cursor->end || !g_ascii_isxdigit(*cursor->at)) {
            return fail(cursor, "\\u wants four hexadecimal digits");
        }
        *code = *code << 4 | (gunichar)g_ascii_xdigit_value((char)*cursor->at);
    }
    return true;
}

/* The cursor is behind a backslash. */
static bool
take_escape(Cursor *cursor, gunichar *code)
{
    static const char LETTERS[] = "\"\\/bfnrt";
    const char *letter =
        cursor->at == cursor->end ? NULL : memchr(LETTERS, *cursor->at, sizeof LETTERS - 1);
    gunichar low = 0;

    if (letter != NULL) {
        cursor->at++;
        *code = (gunichar) "\"\\/\b\f\n\r\t"[letter - LETTERS];
        return true;
    }
    if (cursor->at == cursor->end || *cursor->at++ != 'u' || !take_hex(cursor, code)) {
        return fail(cursor, "a backslash begins no escape of JSON");
    }
    if (*code < 0xd800 || *code > 0xdfff) {
        return true;
    }
    if (*code > 0xdbff || !accept(cursor, '\\') || !accept(cursor, 'u') ||
        !take_hex(cursor, &low) || low < 0xdc00 || low > 0xdfff) {
        return fail(cursor, "\\u names half of a surrogate pair");
    }
    *code = 0x10000 + ((*code - 0xd800) << 10) + (low - 0xdc00);
    return true;
}

/* Appends the text to `out`, unless that is NULL. */
static bool
take_string(Cursor *cursor, GString *out)
{
    if (!accept(cursor, '"')) {
        return fail(cursor, "a name in double quotes is missing");
    }
    for (;;) {
        const uint8_t *first = cursor->at;
        gunichar code = 0;

        while (cursor->at < cursor->end && *cursor->at != '"' && *cursor->at != '\\' &&
               *cursor->at != '\n') {
            cursor->at++;
        }
        if (out != NULL) {
            g_string_append_len(out, (const char *)first, cursor->at - first);
        }
        if (cursor->at == cursor->end || *cursor->at == '\n') {
            return fail(cursor, "a quote is opened and never closed");
        }
        if (*cursor->at++ == '"') {
            return true;
        }
        if (!take_escape(cursor, &code)) {
            return false;
        }
        if (out != NULL) {
            g_string_append_unichar(out, code);
        }
    }
}

static bool
take_word(Cursor *cursor)
{
    const uint8_t *first = cursor->at;
    bool is_number = true;

    for (; cursor->at < cursor->end && *cursor->at != 0 &&
           (g_ascii_isalnum(*cursor->at) || strchr("+-.", *cursor->at) != NULL);
         cursor->at++) {
        is_number &= !g_ascii_isalpha(*cursor->at) || g_ascii_tolower((char)*cursor->at) == 'e';
    }

    OrrBytes word = orr_bytes(first, (size_t)(cursor->at - first));

    return (is_number && word.size > 0 && g_ascii_isdigit(cursor->at[-1])) ||
           orr_bytes_equal(word, orr_bytes_of_string("true")) ||
           orr_bytes_equal(word, orr_bytes_of_string("false")) ||
           orr_bytes_equal(word, orr_bytes_of_string("null")) ||
           fail(cursor, "a value is missing, or a text has no double quotes");
}

static bool
skip_value(Cursor *cursor, unsigned depth)
{
    uint8_t first = peek(cursor);
    uint8_t closing = first == '{' ? '}' : ']';

    if (first != '{' && first != '[') {
        return first == '"' ? take_string(cursor, NULL) : take_word(cursor);
    }
    cursor->at++;
    if (depth == DEPTH_MAX) {
        return fail(cursor, "the value is nested too deeply");
    }
    if (accept(cursor, closing)) {
        return true;
    }
    do {
        if (first == '{' && (!take_string(cursor, NULL) || !accept(cursor, ':'))) {
            return fail(cursor, "a colon is missing");
        }
        if (!skip_value(cursor, depth + 1)) {
            return false;
        }
    } while (accept(cursor, ','));
    return accept(cursor, closing) || fail(cursor, "a comma or a closing bracket is missing");
}

typedef struct Span {
    size_t begin; /* in `scratch` */
    size_t size;
    bool given;
} Span;

static bool
take_member(SimRows *self, Cursor *cursor, Span *spans)
{
    GString *scratch = self->scratch;
    size_t begin = scratch->len;

    if (!take_string(cursor, scratch) || !accept(cursor, ':')) {
        return fail(cursor, "a colon is missing");
    }

    OrrBytes name = orr_bytes(scratch->str + begin, scratch->len - begin);
    SimRowColumn column = sim_rows_column(name);
    uint8_t first = peek(cursor);
    const uint8_t *text = cursor->at;

    if (column == SIM_COLUMNS) {
        sim_rows_note(self, "left out, a member: ", name);
        return skip_value(cursor, 0);
    }
    if (column == SIM_COLUMN_TTL && first != 'n') {
        self->ttl_unit_ms = sim_rows_unit_ms(name);
    }
    g_string_truncate(scratch, begin);
    if (!(first == '"' ? take_string(cursor, scratch) : skip_value(cursor, 0))) {
        return false;
    }
    if (first != '"') {
        g_string_append_len(scratch, (const char *)text, cursor->at - text);
    }
    if (first == 'n') {
        return true;
    }
    if (spans[column].given &&
        !orr_bytes_equal(orr_bytes(scratch->str + spans[column].begin, spans[column].size),
                         orr_bytes(scratch->str + begin, scratch->len - begin))) {
        return fail(
            cursor,
            "two members with the same meaning differ, such as key and keys; rename one");
    }
    spans[column] = (Span){begin, scratch->len - begin, true};
    return true;
}

SimRowResult
sim_rows_read_json(SimRows *rows, SimWarmRow *row)
{
    Cursor cursor = {rows->rest.data, rows->rest.data + rows->rest.size, NULL};
    Span spans[SIM_COLUMNS] = {0};
    OrrBytes cells[SIM_COLUMNS] = {0};
    bool good = true;

    if (g_ascii_isspace(*cursor.at) || *cursor.at == '[' || *cursor.at == ']' ||
        *cursor.at == ',') {
        sim_rows_skip(rows, 1);
        return SIM_ROW_SKIPPED;
    }
    if (!accept(&cursor, '{')) {
        return SIM_ROWS_REFUSE(rows,
                               "wants an object such as {\"key\": \"a\", \"value\": \"1\"}");
    }
    g_string_truncate(rows->scratch, 0);
    do {
        good = take_member(rows, &cursor, spans);
    } while (good && accept(&cursor, ','));
    if (!good ||
        !(accept(&cursor, '}') || fail(&cursor, "a comma or a closing brace is missing"))) {
        return cursor.at == cursor.end && !rows->at_end
                   ? SIM_ROW_SHORT
                   : SIM_ROWS_REFUSE(rows, "%s", cursor.fault);
    }
    for (size_t i = 0; i < SIM_COLUMNS; i++) {
        if (spans[i].given) {
            cells[i] = orr_bytes(rows->scratch->str + spans[i].begin, spans[i].size);
        }
    }

    SimRowResult result = sim_rows_make(rows, cells, row);

    sim_rows_skip(rows, (size_t)(cursor.at - rows->rest.data));
    return result;
}
