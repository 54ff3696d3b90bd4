#include "sheet.h"

#include "fault.h"
#include <brief.h>
#include <string.h>

#define SAMPLE_SIZE 4096u /* bytes by which an encoding or a heading is recognised */
#define NO_COLUMN SIZE_MAX

/* Encodings */

static bool
begins_with(const char *bytes, size_t size, const char *start)
{
    return size >= strlen(start) && memcmp(bytes, start, strlen(start)) == 0;
}

const char *
sim_sheet_advice(const char *bytes, size_t size)
{
    if (begins_with(bytes, size, "PK\3\4") || begins_with(bytes, size, "\xd0\xcf\x11\xe0")) {
        return "a workbook or a ZIP archive; save the sheet as CSV";
    }
    if (begins_with(bytes, size, "\3757zXZ")) {
        return "compressed by xz; unpack it first: xz -dk";
    }
    return begins_with(bytes, size, "\x1f\x8b\x08")
               ? "compressed by gzip; unpack it first: gzip -dk"
               : NULL;
}

/* Without a byte-order mark, only lines of ASCII in little-endian order are recognised. */
static bool
is_unmarked_utf16(const char *bytes, size_t size)
{
    size_t sample = MIN(size, SAMPLE_SIZE);

    for (size_t i = 0; i + 1 < sample; i += 2) {
        if (bytes[i + 1] != 0 || !(g_ascii_isprint(bytes[i]) || g_ascii_isspace(bytes[i]))) {
            return false;
        }
    }
    return size >= 4 && memchr(bytes, '\n', sample) != NULL;
}

const char *
sim_sheet_encoding(const char *bytes, size_t size)
{
    if (begins_with(bytes, size, "\xfe\xff")) {
        return "UTF-16BE";
    }
    return begins_with(bytes, size, "\xff\xfe") || is_unmarked_utf16(bytes, size) ? "UTF-16LE"
                                                                                  : NULL;
}

static bool
ends_lines_by_return(const char *bytes, size_t size)
{
    return size > 1 && memchr(bytes, '\n', size) == NULL && memchr(bytes, 0, size) == NULL &&
           memchr(bytes, '\r', size - 1) != NULL;
}

bool
sim_sheet_is_encoded(const char *bytes, size_t size)
{
    return sim_sheet_encoding(bytes, size) != NULL || ends_lines_by_return(bytes, size) ||
           sim_sheet_advice(bytes, size) != NULL;
}

char *
sim_sheet_decode(const char *path, char *bytes, size_t *size, GError **error)
{
    g_autofree char *text = bytes;
    SimSheet sheet = {.path = path, .error = error};
    const char *encoding = sim_sheet_encoding(bytes, *size);
    const char *advice = sim_sheet_advice(bytes, *size);

    if (advice != NULL) {
        sim_sheet_refuse(&sheet, 1, 1, "%s", advice);
        return NULL;
    }
    if (encoding != NULL) {
        g_autoptr(GError) cause = NULL;
        gsize length = 0;

        text = g_convert(bytes, (gssize)*size, "UTF-8", encoding, NULL, &length, &cause);
        g_free(bytes);
        if (text == NULL) {
            sim_sheet_refuse(&sheet, 1, 1, "begins as UTF-16, and is not: %s", cause->message);
            return NULL;
        }
        *size = length;
    }
    if (begins_with(text, *size, "\xef\xbb\xbf")) {
        *size -= 3;
        memmove(text, text + 3, *size + 1);
    }
    if (ends_lines_by_return(text, *size)) {
        g_strdelimit(text, "\r", '\n');
    }
    return g_steal_pointer(&text);
}

bool
sim_sheet_refuse(const SimSheet *sheet, size_t line, size_t column, const char *format, ...)
{
    va_list arguments;
    g_autofree char *message = NULL;
    g_autofree char *visible = NULL;

    va_start(arguments, format);
    message = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    visible = config_brief(message);
    g_set_error(sheet->error, SIM_FAULT, SIM_FAULT_DATA, "%s:%zu:%zu: %s", sheet->path, line,
                column, visible);
    return false;
}

/* Rows */

typedef struct Cursor {
    const char *at;
    const char *end;
    size_t line;
    char separator; /* ' ': any number of blanks */
    bool unclosed;  /* a quote was opened and not closed */
} Cursor;

static void
clear_cell(gpointer cell)
{
    g_free((gpointer)(uintptr_t)((SimCell *)cell)->text);
}

static bool
ends_cell(const Cursor *cursor)
{
    return cursor->at == cursor->end || *cursor->at == '\n' ||
           *cursor->at == cursor->separator ||
           (cursor->separator == ' ' && *cursor->at == '\t');
}

/* The bytes of the blank at the cursor; 0: there is none. Spreadsheets leave no-break spaces.
 */
static size_t
blank_size(const Cursor *cursor)
{
    if (begins_with(cursor->at, (size_t)(cursor->end - cursor->at), "\xc2\xa0")) {
        return 2;
    }
    return cursor->at < cursor->end && (*cursor->at == ' ' || *cursor->at == '\r' ||
                                        (*cursor->at == '\t' && cursor->separator != '\t'));
}

static void
take_quoted(Cursor *cursor, GString *text)
{
    for (cursor->at++; cursor->at < cursor->end; cursor->at++) {
        if (*cursor->at == '"') {
            cursor->at++;
            if (cursor->at == cursor->end || *cursor->at != '"') {
                return;
            }
        }
        cursor->line += *cursor->at == '\n';
        g_string_append_c(text, *cursor->at);
    }
    cursor->unclosed = true;
}

static SimCell
take_cell(Cursor *cursor, const char *row)
{
    GString *text = g_string_new(NULL);
    SimCell cell = {.line = cursor->line};
    size_t kept;

    while (blank_size(cursor) > 0) {
        cursor->at += blank_size(cursor);
    }
    cell.column = (size_t)(cursor->at - row) + 1;
    if (cursor->at < cursor->end && *cursor->at == '"') {
        take_quoted(cursor, text);
    }
    for (kept = text->len; !ends_cell(cursor);) {
        size_t blank = blank_size(cursor);

        g_string_append_len(text, cursor->at, (gssize)MAX(blank, 1));
        cursor->at += MAX(blank, 1);
        kept = blank > 0 ? kept : text->len;
    }
    cell.text = g_string_free(g_string_truncate(text, kept), FALSE);
    return cell;
}

/* The cells of the next row, without empty ones at its end. */
static GArray *
take_row(Cursor *cursor)
{
    GArray *cells = g_array_new(FALSE, FALSE, sizeof(SimCell));
    const char *row = cursor->at;
    guint kept = 0;

    g_array_set_clear_func(cells, clear_cell);
    do {
        SimCell cell = take_cell(cursor, row);

        g_array_append_val(cells, cell);
        kept = cell.text[0] == '\0' ? kept : cells->len;
    } while (cursor->at < cursor->end && *cursor->at++ != '\n');
    cursor->line++;
    return g_array_set_size(cells, kept);
}

static const char *
text_at(const GArray *cells, size_t index)
{
    return index < cells->len ? g_array_index(cells, SimCell, index).text : "";
}

/* Finds the separator of a row without a heading. Commas and blanks come last, because they
 * also occur inside of numbers. */
static char
separator_of(Cursor row)
{
    const char *separators = "\t;|, ";
    const char *best = strchr(separators, ' ');
    bool quoted = false;

    while (row.at < row.end && g_ascii_isspace(*row.at) && *row.at != '\n') {
        row.at++;
    }
    for (; row.at < row.end && *row.at != '\n'; row.at++) {
        const char *found = strchr(separators, *row.at);
        bool pads =
            *row.at == '\t' && (strchr(";|,", row.at[-1]) != NULL || row.at + 1 == row.end ||
                                strchr("\r\n", row.at[1]) != NULL);

        quoted ^= *row.at == '"';
        if (!quoted && !pads && found != NULL && found < best) {
            best = found;
        }
    }
    return *best;
}

char **
sim_sheet_split(const char *line)
{
    Cursor cursor = {.at = line, .end = line + strlen(line)};
    g_autoptr(GArray) cells = NULL;
    char **words;

    cursor.separator = separator_of(cursor);
    cells = take_row(&cursor);
    words = g_new0(char *, cells->len + 1);
    for (guint i = 0; i < cells->len; i++) {
        words[i] = g_strdup(text_at(cells, i));
    }
    return words;
}

/* Headings */

typedef struct Heading {
    Cursor start;
    size_t count; /* of wanted columns that it has; 0: it is no heading */
    size_t index[SIM_SHEET_COLUMNS_MAX];
} Heading;

size_t
sim_sheet_rank(const char *names, const char *title)
{
    g_autoptr(GString) word = g_string_new(" ");
    const char *found;

    for (; *title != '\0' && *title != '('; title++) { /* "Weight (MB)", "host_name" */
        if (strchr(" _-", *title) == NULL) {
            g_string_append_c(word, g_ascii_tolower(*title));
        }
    }
    found = strstr(names, g_string_append_c(word, ' ')->str);
    return found == NULL ? SIZE_MAX : (size_t)(found - names);
}

static Heading
try_heading(Cursor cursor, SimColumnNames names)
{
    Heading heading = {.start = cursor};
    g_autoptr(GArray) cells = take_row(&cursor);

    for (size_t k = 0; names[k] != NULL; k++) {
        size_t best = SIZE_MAX;

        heading.index[k] = NO_COLUMN;
        for (guint i = 0; i < cells->len; i++) {
            const char *title = text_at(cells, i);
            size_t rank = sim_sheet_rank(names[k], title);

            if (g_ascii_isdigit(title[0]) ||
                (title[0] == '#' && (g_ascii_isspace(cursor.separator) || title[1] != '\0'))) {
                return (Heading){.count = 0}; /* data, or a comment */
            }
            if (rank < best) {
                best = rank;
                heading.index[k] = i;
            }
        }
        heading.count += best != SIZE_MAX;
    }
    if (heading.index[0] == NO_COLUMN || cells->len < 2 ||
        (cursor.separator == ' ' && heading.count < 2)) {
        heading.count = 0;
    }
    return heading;
}

/* The first of the lines with the most known columns. */
static Heading
find_heading(const SimSheet *sheet, SimColumnNames names)
{
    Cursor cursor = {sheet->text, sheet->text + MIN(sheet->size, SAMPLE_SIZE), 1, 0, false};
    Heading best = {.start = cursor};

    for (; cursor.line <= SIM_SHEET_TITLES_MAX + 1 && cursor.at < cursor.end; cursor.line++) {
        const char *newline = memchr(cursor.at, '\n', (size_t)(cursor.end - cursor.at));

        for (const char *separator = "\t;,| "; *separator != '\0'; separator++) {
            Heading heading;

            cursor.separator = *separator;
            heading = try_heading(cursor, names);
            best = heading.count > best.count ? heading : best;
        }
        cursor.at = newline == NULL ? cursor.end : newline + 1;
    }
    best.start.end = sheet->text + sheet->size;
    return best;
}

size_t
sim_sheet_count_columns(const SimSheet *sheet, SimColumnNames names)
{
    return find_heading(sheet, names).count;
}

bool
sim_sheet_has_column(const SimSheet *sheet, SimColumnNames names, size_t index)
{
    Heading heading = find_heading(sheet, names);

    return heading.count > 0 && heading.index[index] != NO_COLUMN;
}

static void
note_left_out(const SimSheet *sheet, size_t line, const char *what, const char *text)
{
    g_autofree char *visible = config_brief(text);

    g_string_append_printf(sheet->notes, "%s:%zu: left out, %s: %s\n", sheet->path, line, what,
                           visible);
}

static void
note_unused(const SimSheet *sheet, const Heading *heading, SimColumnNames names,
            const GArray *titles)
{
    g_autofree char *above = g_strndup(sheet->text, (gsize)(heading->start.at - sheet->text));

    if (*g_strstrip(g_strdelimit(above, "\r\n", ' ')) != '\0') {
        note_left_out(sheet, 1, "above the heading", above);
    }
    for (guint i = 0; i < titles->len; i++) {
        bool used = *text_at(titles, i) == '\0';

        for (size_t k = 0; names[k] != NULL; k++) {
            used |= heading->index[k] == i;
        }
        if (!used) {
            note_left_out(sheet, heading->start.line, "a column", text_at(titles, i));
        }
    }
}

/* An empty row, a comment, a rule or fence of Markdown, or the heading once more. */
static bool
is_filler(const GArray *cells, const GArray *titles)
{
    bool rule = true;
    bool repeats = cells->len == titles->len;

    for (guint i = 0; i < cells->len; i++) {
        const char *text = text_at(cells, i);

        rule &= text[strspn(text, "-+=:\x1a")] == '\0';
        repeats &= strcmp(text, text_at(titles, i)) == 0;
    }
    return rule || repeats || strcmp(text_at(cells, 0), "```") == 0 ||
           g_str_has_prefix(text_at(cells, 0), "# ") || strcmp(text_at(cells, 0), "#") == 0;
}

/* The label of a last row of sums, or NULL. */
static const char *
total_of(const GArray *cells, size_t first_wanted, Cursor rest)
{
    const char *label = text_at(cells, first_wanted);

    for (guint i = 0; i < cells->len && *label == '\0'; i++) {
        label = text_at(cells, i);
    }
    while (rest.at < rest.end && (g_ascii_isspace(*rest.at) || *rest.at == rest.separator)) {
        rest.at++;
    }
    return rest.at == rest.end && sim_sheet_rank(" total total: totals grandtotal sum sum: ",
                                                 label) != SIZE_MAX
               ? label
               : NULL;
}

bool
sim_sheet_read_rows(const SimSheet *sheet, SimColumnNames names, SimRowFunc take, void *user)
{
    Heading heading = find_heading(sheet, names);
    Cursor cursor = heading.start;
    g_autoptr(GArray) titles =
        heading.count > 0 ? take_row(&cursor) : g_array_new(FALSE, FALSE, sizeof(SimCell));
    guint width = titles->len;

    for (; heading.count == 0 && names[width] != NULL; width++) {
        heading.index[width] = width;
    }
    note_unused(sheet, &heading, names, titles);
    while (cursor.at < cursor.end) {
        size_t line = cursor.line;
        g_autoptr(GArray) cells = NULL;
        SimCell wanted[SIM_SHEET_COLUMNS_MAX];
        const char *total;

        if (heading.count == 0) {
            cursor.separator = separator_of(cursor);
        }
        cells = take_row(&cursor);
        if (cursor.unclosed) {
            return sim_sheet_refuse(sheet, line, 1, "a quote is opened and never closed");
        }
        if (is_filler(cells, titles)) {
            continue;
        }
        total = total_of(cells, heading.index[0], cursor);
        if (total != NULL) {
            note_left_out(sheet, line, "a row of sums", total);
            continue;
        }
        if (cells->len > width) {
            return sim_sheet_refuse(
                sheet, line, 1, "%u cells %s of %u; put quotes around a cell with '%c' in it",
                cells->len, heading.count > 0 ? "below a heading" : "in a table", width,
                cursor.separator);
        }
        for (size_t k = 0; names[k] != NULL; k++) {
            wanted[k] = heading.index[k] < cells->len
                            ? g_array_index(cells, SimCell, heading.index[k])
                            : (SimCell){"", line, 1};
        }
        if (!take(user, wanted)) {
            return false;
        }
    }
    return true;
}

/* Numbers */

/* The bytes of a separator that exactly three digits follow; 0: there is none. */
static size_t
thousands_size(const char *text, bool by_points)
{
    static const char *const MARKS[] = {
        ".", ",", " ", "'", "\xc2\xa0", "\xe2\x80\xaf", "\xe2\x80\x99"};

    for (size_t i = by_points ? 0 : 1; i < G_N_ELEMENTS(MARKS); i++) {
        if (g_str_has_prefix(text, MARKS[i]) &&
            strspn(text + strlen(MARKS[i]), G_CSET_DIGITS) == 3) {
            return strlen(MARKS[i]);
        }
    }
    return 0;
}

/* 1.5E+03 or 1,5E+03 */
static bool
read_scientific(const char *text, uint64_t max, uint64_t *number)
{
    g_autofree char *with_point = g_strdelimit(g_strdup(text), ",", '.');
    char *end;
    double value = g_ascii_strtod(with_point, &end);

    if (*end != '\0' || strpbrk(text, "eE") == NULL || strpbrk(text, "xX") != NULL ||
        !(value >= 0 && value < 0x1p64)) {
        return false;
    }
    *number = (uint64_t)value;
    return *number <= max && (double)*number >= value;
}

bool
sim_sheet_large_number(const SimSheet *sheet, const SimCell *cell, const char *what,
                       uint64_t max, uint64_t *number)
{
    const char *at = cell->text + (cell->text[0] == '+');
    const char *point = strchr(at, '.');
    bool by_points =
        point != NULL && strpbrk(point + 1, ".,") != NULL; /* 1.234 may be 1 and a bit */
    bool has_digits = g_ascii_isdigit(*at);
    uint64_t value = 0;

    if (read_scientific(at, max, number)) {
        return true;
    }
    while (g_ascii_isdigit(*at) && value <= (UINT64_MAX - (uint64_t)(*at - '0')) / 10) {
        value = value * 10 + (uint64_t)(*at++ - '0');
        at += value > 0 ? thousands_size(at, by_points) : 0;
    }
    if ((*at == '.' || *at == ',') && strlen(at + 1) != 3) {
        at += 1 + strspn(at + 1, "0");
    }
    if (!has_digits || *at != '\0' || value > max) {
        return sim_sheet_refuse(sheet, cell->line, cell->column,
                                "%s '%s' is not a whole number of 0 to %" G_GUINT64_FORMAT
                                "; write digits only",
                                what, cell->text, max);
    }
    *number = value;
    return true;
}

bool
sim_sheet_number(const SimSheet *sheet, const SimCell *cell, const char *what, uint32_t *number)
{
    uint64_t value = 0;

    if (!sim_sheet_large_number(sheet, cell, what, UINT32_MAX, &value)) {
        return false;
    }
    *number = (uint32_t)value;
    return true;
}

bool
sim_sheet_is_number(const char *text, uint32_t *number)
{
    return sim_sheet_number(&(SimSheet){.path = ""}, &(SimCell){.text = text}, "", number);
}

/* Trees */

/* mcrouter allows the comments of C++ in JSON. Blanks replace them, so columns stay. */
static void
blank_comments(char *text)
{
    bool quoted = false;

    for (char *at = text; *at != '\0'; at++) {
        const char *end = at;

        if (quoted && at[0] == '\\' && at[1] != '\0') {
            at++;
        } else if (*at == '"') {
            quoted = !quoted;
        } else if (!quoted && at[0] == '/' && at[1] == '/' && (at == text || at[-1] != ':')) {
            end = at + strcspn(at, "\n");
        } else if (!quoted && at[0] == '/' && at[1] == '*') {
            end = strstr(at + 2, "*/");
            end = end == NULL ? at + strlen(at) : end + 2;
        }
        for (char *blank = at; blank < end; blank++) {
            *blank = *blank == '\n' ? '\n' : ' ';
        }
    }
}

bool
sim_sheet_read_tree(const SimSheet *sheet, bool (*take)(void *user, const ConfigNode *root),
                    void *user)
{
    g_autofree char *text = g_strndup(sheet->text, sheet->size);
    ConfigProblems *problems = config_problems_new();
    ConfigTree *tree;
    bool fine;

    if (strchr("[{/", text[strspn(text, " \t\r\n")]) != NULL) {
        blank_comments(text);
    }
    tree = config_tree_parse(config_problems_source(problems, sheet->path, text, sheet->size),
                             problems);
    if (config_problems_count(problems) > 0) {
        ConfigPlace place = config_problems_place(problems, 0);

        fine = sim_sheet_refuse(sheet, place.line, place.column, "read as JSON or YAML: %s",
                                config_problems_message(problems, 0));
    } else {
        fine = take(user, config_tree_root(tree));
    }
    g_clear_pointer(&tree, config_tree_free);
    config_problems_free(problems);
    return fine;
}
