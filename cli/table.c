#include "table.h"

#include <stdint.h>

#define NO_COLUMN SIZE_MAX

typedef struct Cell {
    char *text;
    size_t column; /* NO_COLUMN: a whole line */
    bool ends_row;
} Cell;

struct CliTable {
    CliColumn *columns;
    unsigned *widest; /* by column */
    size_t count;
    size_t next; /* the column of the next cell */
    GArray *cells;
};

/* Counts the bytes that begin a character, so text that is no UTF-8 does no harm. */
static unsigned
width_of(const char *text)
{
    unsigned width = 0;

    for (; *text != '\0'; text++) {
        width += ((unsigned char)*text & 0xc0U) != 0x80U;
    }
    return width;
}

static void
append_blanks(GString *out, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        g_string_append_c(out, ' ');
    }
}

void
cli_table_pad(GString *out, const char *text, CliSide side, unsigned width)
{
    unsigned used = width_of(text);
    unsigned blanks = width - MIN(width, used);

    append_blanks(out, side == CLI_RIGHT ? blanks : 0);
    g_string_append(out, text);
    append_blanks(out, side == CLI_LEFT ? blanks : 0);
}

CliTable *
cli_table_new(const CliColumn *columns, size_t count)
{
    CliTable *table = g_new0(CliTable, 1);

    g_assert(count > 0);
    table->columns = g_memdup2(columns, count * sizeof *columns);
    table->widest = g_new0(unsigned, count);
    table->count = count;
    table->cells = g_array_new(FALSE, FALSE, sizeof(Cell));
    return table;
}

void
cli_table_add(CliTable *table, const char *format, ...)
{
    Cell cell = {.column = table->next};
    va_list arguments;

    va_start(arguments, format);
    cell.text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    table->widest[cell.column] = MAX(table->widest[cell.column], width_of(cell.text));
    g_array_append_val(table->cells, cell);
    if (++table->next == table->count) {
        cli_table_end_row(table);
    }
}

void
cli_table_add_titles(CliTable *table)
{
    for (size_t i = 0; i < table->count; i++) {
        cli_table_add(table, "%s", table->columns[i].title);
    }
}

void
cli_table_end_row(CliTable *table)
{
    if (table->next != 0) {
        g_array_index(table->cells, Cell, table->cells->len - 1).ends_row = true;
        table->next = 0;
    }
}

void
cli_table_add_line(CliTable *table, const char *line)
{
    Cell cell = {g_strdup(line), NO_COLUMN, true};

    cli_table_end_row(table);
    g_array_append_val(table->cells, cell);
}

static void
append_cell(const CliTable *table, const Cell *cell, GString *out)
{
    const CliColumn *column = &table->columns[cell->column];
    unsigned width = column->width != 0 ? column->width : table->widest[cell->column];

    append_blanks(out, column->gap);
    cli_table_pad(out, cell->text, column->side,
                  cell->ends_row && column->side == CLI_LEFT ? 0 : width);
}

void
cli_table_append(CliTable *table, GString *out)
{
    cli_table_end_row(table);
    for (guint i = 0; i < table->cells->len; i++) {
        const Cell *cell = &g_array_index(table->cells, Cell, i);

        if (cell->column == NO_COLUMN) {
            g_string_append(out, cell->text);
        } else {
            append_cell(table, cell, out);
        }
        g_string_append(out, cell->ends_row ? "\n" : "");
        g_free(cell->text);
    }
    g_array_unref(table->cells);
    g_free(table->widest);
    g_free(table->columns);
    g_free(table);
}

void
cli_table_print(CliTable *table, FILE *out)
{
    g_autoptr(GString) text = g_string_new(NULL);

    cli_table_append(table, text);
    fputs(text->str, out);
}
