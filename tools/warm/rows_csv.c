/* Tables as in RFC 4180. Unlike sheet.c, this streams, and keeps every byte of a value. */
#include "rows_state.h"
#include "wire/bytes.h"

#define SEPARATORS "\t;,|"
#define SAMPLE_ROWS 100u

typedef struct Cells {
    OrrBytes at[SIM_ROWS_CELLS_MAX];
    bool has_quotes[SIM_ROWS_CELLS_MAX]; /* doubled ones */
    size_t count;
    size_t filled;     /* cells up to the last one that is not empty */
    size_t size;       /* of the row with its line end */
    size_t text_size;  /* without it */
    const char *fault; /* or NULL */
} Cells;

/* The place of the quote that closes the one at `at`, or `text.size`. */
static size_t
find_closing(OrrBytes text, size_t at, bool *has_quotes)
{
    for (at++;; at += 2) {
        const uint8_t *quote = memchr(text.data + at, '"', text.size - at);

        at = quote == NULL ? text.size : (size_t)(quote - text.data);
        if (at + 1 >= text.size || text.data[at + 1] != '"') {
            return at;
        }
        *has_quotes = true;
    }
}

static size_t
skip_padding(const SimRows *self, OrrBytes text, size_t at)
{
    while (self->padded && at < text.size && text.data[at] != self->separator &&
           (text.data[at] == ' ' || text.data[at] == '\t')) {
        at++;
    }
    return at;
}

/* The place of the next separator or line end, or `text.size`. It looks at eight bytes at a
 * time: subtracting 1 from each sets the top bit of the lowest byte that is 0. */
static size_t
find_cell_end(const SimRows *self, OrrBytes text, size_t at)
{
    const uint64_t ones = UINT64_MAX / 255;

    for (; at + sizeof(uint64_t) <= text.size; at += sizeof(uint64_t)) {
        uint64_t a = orr_load_u64(text.data + at) ^ ones * self->separator;
        uint64_t b = orr_load_u64(text.data + at) ^ ones * self->newline;
        uint64_t found = (((a - ones) & ~a) | ((b - ones) & ~b)) & ones << 7;

        if (found != 0) {
            return at + (size_t)__builtin_ctzll(found) / 8;
        }
    }
    while (at < text.size && text.data[at] != self->separator &&
           text.data[at] != self->newline) {
        at++;
    }
    return at;
}

/* Adds the cell at `at`, and returns the place of the separator or line end after it. */
static size_t
take_cell(const SimRows *self, OrrBytes text, size_t at, Cells *cells)
{
    size_t first = skip_padding(self, text, at);
    bool has_quotes = false;
    bool quoted = first < text.size && text.data[first] == '"';
    size_t closing = quoted ? find_closing(text, first, &has_quotes) : first;
    size_t end = find_cell_end(self, text, closing);
    size_t last = end;

    while (last > closing && text.data[last - 1] == '\r' &&
           (end == text.size || text.data[end] == self->newline)) {
        last--;
    }
    cells->text_size = last;
    while ((self->padded || quoted) && last > closing &&
           (text.data[last - 1] == ' ' || text.data[last - 1] == '\t')) {
        last--;
    }
    if (quoted && last != closing + 1) {
        cells->fault = closing == text.size
                           ? "a quote is opened and never closed"
                           : "text follows a closing quote; double each quote inside a cell";
    }
    if (cells->count == SIM_ROWS_CELLS_MAX) {
        cells->fault = "the row has more than 256 cells";
        return end;
    }
    cells->at[cells->count] = quoted ? orr_bytes(text.data + first + 1, closing - first - 1)
                                     : orr_bytes(text.data + first, last - first);
    cells->has_quotes[cells->count] = has_quotes;
    cells->filled = cells->at[cells->count].size > 0 ? cells->count + 1 : cells->filled;
    cells->count++;
    return end;
}

/* False: `text` ends before the line does. */
static bool
split(const SimRows *self, OrrBytes text, Cells *cells)
{
    size_t at = 0;

    cells->count = cells->filled = 0;
    cells->fault = NULL;
    do {
        at = take_cell(self, text, at, cells);
    } while (at < text.size && text.data[at++] == self->separator);
    cells->size = at;
    return at > 0 && cells->text_size < at && text.data[at - 1] == self->newline &&
           (cells->fault == NULL || at < text.size);
}

/* The heading */

static bool
take_heading(SimRows *self, const Cells *cells)
{
    for (size_t i = 0; i < SIM_COLUMNS; i++) {
        self->index[i] = SIZE_MAX;
    }
    for (size_t i = cells->count; i-- > 0;) {
        SimRowColumn column = sim_rows_column(cells->at[i]);

        if (column != SIM_COLUMNS) {
            self->index[column] = i;
        }
    }
    self->width = self->first_width = cells->count;
    return cells->fault == NULL && self->index[SIM_COLUMN_KEY] != SIZE_MAX &&
           self->index[SIM_COLUMN_VALUE] != SIZE_MAX;
}

/* Blanks around cells are part of the values, unless the titles have some, too. */
static void
accept_heading(SimRows *self, OrrBytes text, const Cells *cells)
{
    Cells exact;

    self->padded = false;
    (void)split(self, text, &exact);
    g_string_append_len(self->heading, (const char *)text.data, (gssize)cells->text_size);
    for (size_t i = 0; i < cells->count; i++) {
        SimRowColumn column = sim_rows_column(cells->at[i]);

        self->padded |= i >= exact.count || exact.at[i].size != cells->at[i].size;
        if (cells->at[i].size > 0 && (column == SIM_COLUMNS || self->index[column] != i)) {
            sim_rows_note(self, "left out, a column: ", cells->at[i]);
        }
    }
    if (self->index[SIM_COLUMN_TTL] != SIZE_MAX) {
        self->ttl_unit_ms = sim_rows_unit_ms(cells->at[self->index[SIM_COLUMN_TTL]]);
    }
    if (self->heading_line > 1) {
        sim_rows_note(self, "left out, the lines above the heading", ORR_BYTES_EMPTY);
    }
}

static bool
find_heading(SimRows *self)
{
    OrrBytes text = self->rest;
    Cells cells;

    self->padded = true;
    for (size_t line = 1; line <= SIM_SHEET_TITLES_MAX + 1 && text.size > 0; line++) {
        const uint8_t *end = memchr(text.data, self->newline, text.size);
        size_t size = end == NULL ? text.size : (size_t)(end - text.data) + 1;

        for (const char *separator = SEPARATORS; *separator != '\0'; separator++) {
            self->separator = (uint8_t)*separator;
            (void)split(self, orr_bytes(text.data, size), &cells);
            if (take_heading(self, &cells)) {
                self->heading_line = line;
                accept_heading(self, orr_bytes(text.data, size), &cells);
                return true;
            }
        }
        text = orr_bytes(text.data + size, text.size - size);
    }
    self->padded = false;
    return false;
}

/* True if the separator makes a key and a value of each of the first rows. */
static bool
fits_rows(SimRows *self, uint8_t separator)
{
    OrrBytes text = self->rest;
    Cells cells;

    self->separator = separator;
    for (size_t row = 0; row < SAMPLE_ROWS && text.size > 0; row++) {
        if (!split(self, text, &cells) && self->offset < (uint64_t)self->facts.st_size) {
            break; /* The buffer ends within this row. */
        }
        if (cells.fault != NULL || (cells.count == 1 && cells.filled == 1)) {
            return false;
        }
        text = orr_bytes(text.data + cells.size, text.size - cells.size);
    }
    return true;
}

/* Without a heading, the first separator outside of quotes counts. A key may contain any of
 * them except a tab, so a later one in the same row must not fit, too. */
static bool
choose_separator(SimRows *self)
{
    OrrBytes text = self->rest;
    bool tried[UINT8_MAX + 1] = {true};
    uint8_t first = 0;
    bool quoted = false;

    for (size_t i = 0; i < text.size && first != '\t'; i++) {
        uint8_t byte = text.data[i];

        quoted ^= byte == '"';
        if (!quoted && first != 0 && byte == self->newline) {
            break;
        }
        if (quoted || tried[byte] || strchr(SEPARATORS, byte) == NULL) {
            continue;
        }
        if (first != 0 && fits_rows(self, byte)) {
            char other[] = {(char)byte, '\0'};

            return sim_sheet_refuse(&self->sheet, 1, 1,
                                    "'%c' or '%s' could separate the cells; add a heading with "
                                    "the right one, such as key%cvalue",
                                    first, byte == '\t' ? "\\t" : other, first);
        }
        tried[byte] = true;
        first = first == 0 ? byte : first;
    }
    self->separator = first == 0 ? ',' : first;
    return true;
}

static bool
assume_columns(SimRows *self)
{
    OrrBytes text = self->rest;
    Cells cells;

    (void)split(self, text, &cells);
    for (size_t i = 0; i < cells.count; i++) {
        if (sim_rows_column(cells.at[i]) != SIM_COLUMNS) {
            return sim_sheet_refuse(&self->sheet, 1, 1,
                                    "the heading must name the columns key and value");
        }
    }
    self->first_width = cells.count;
    self->width = SIM_COLUMN_PRIORITY + 1;
    for (size_t i = 0; i < SIM_COLUMNS; i++) {
        self->index[i] = i < self->width ? i : SIZE_MAX;
    }
    if (text.size > 0) {
        sim_rows_note(self, "no heading; the columns are read as key, value, ttl, priority",
                      ORR_BYTES_EMPTY);
    }
    return true;
}

bool
sim_rows_begin_csv(SimRows *rows)
{
    const uint8_t *text = rows->rest.data;
    size_t end = 0;

    while (end < rows->rest.size && text[end] != '\r' && text[end] != '\n') {
        end++;
    }
    while (end + 1 < rows->rest.size && text[end] == '\r' && text[end + 1] == '\r') {
        end++;
    }
    if (end + 1 < rows->rest.size && text[end] == '\r' && text[end + 1] != '\n') {
        rows->newline = '\r';
    }
    return find_heading(rows) || (choose_separator(rows) && assume_columns(rows));
}

/* Rows */

/* `scratch` has room for the whole row, so earlier results stay in place. */
static OrrBytes
undouble(GString *scratch, OrrBytes cell)
{
    size_t begin = scratch->len;

    for (size_t i = 0; i < cell.size; i += cell.data[i] == '"' ? 2 : 1) {
        g_string_append_c(scratch, (char)cell.data[i]);
    }
    return orr_bytes(scratch->str + begin, scratch->len - begin);
}

static SimRowResult
make_row(SimRows *self, const Cells *cells, SimWarmRow *row)
{
    OrrBytes wanted[SIM_COLUMNS] = {0};

    if (cells->fault != NULL) {
        return SIM_ROWS_REFUSE(self, "%s", cells->fault);
    }
    if (cells->filled > self->width) {
        return SIM_ROWS_REFUSE(
            self,
            "%zu cells in a table of %zu; put quotes around a cell with '%c' "
            "in it",
            cells->filled, self->width, self->separator);
    }
    if (cells->count < self->first_width && self->rest.data[cells->size - 1] != self->newline) {
        return SIM_ROWS_REFUSE(self,
                               "the last row has %zu of %zu cells and no line end; "
                               "if the file is not cut off, add the line end",
                               cells->count, self->first_width);
    }
    self->scratch->len = 0;
    if (self->scratch->allocated_len <= cells->size) {
        g_string_truncate(g_string_set_size(self->scratch, cells->size), 0);
    }
    for (size_t i = 0; i < SIM_COLUMNS; i++) {
        size_t index = self->index[i];

        if (index < cells->count) {
            wanted[i] = cells->has_quotes[index] ? undouble(self->scratch, cells->at[index])
                                                 : cells->at[index];
        }
    }

    OrrBytes key = wanted[SIM_COLUMN_KEY];

    if (key.size > 0 && (key.data[0] == ' ' || key.data[key.size - 1] == ' ')) {
        sim_rows_note(self, "some keys begin or end with a blank, and keep it",
                      ORR_BYTES_EMPTY);
    }
    if (wanted[SIM_COLUMN_VALUE].size == 0 &&
        orr_bytes_equal(key, orr_bytes_of_string("Total"))) {
        sim_rows_note(self, "left out, a row of sums: ", key);
        return SIM_ROW_SKIPPED;
    }
    return sim_rows_make(self, wanted, row);
}

/* An empty row, the end-of-file mark of DOS, or the heading once more. */
static bool
is_filler(const SimRows *self, const Cells *cells)
{
    OrrBytes text = orr_bytes(self->rest.data, cells->text_size);
    size_t blanks = 0;

    while (blanks < text.size &&
           (g_ascii_isspace(text.data[blanks]) || text.data[blanks] == 0x1a)) {
        blanks++;
    }
    return (cells->filled == 0 && cells->fault == NULL) || blanks == text.size ||
           orr_bytes_equal(text, orr_bytes(self->heading->str, self->heading->len));
}

SimRowResult
sim_rows_read_csv(SimRows *rows, SimWarmRow *row)
{
    Cells cells;
    SimRowResult result = SIM_ROW_SKIPPED;

    if (rows->line < rows->heading_line) {
        sim_rows_skip(rows, 1);
        return SIM_ROW_SKIPPED;
    }
    if (!split(rows, rows->rest, &cells) && !rows->at_end) {
        return SIM_ROW_SHORT;
    }
    if (!is_filler(rows, &cells)) {
        result = make_row(rows, &cells, row);
    }
    sim_rows_skip(rows, cells.size);
    return result;
}
