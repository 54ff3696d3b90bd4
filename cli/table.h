/* table.h - tables for terminals.
 *
 *     static const CliColumn COLUMNS[] = {{"node", CLI_LEFT, 0, 0}, {"keys", CLI_RIGHT, 2, 6}};
 *
 *     node              keys
 *     10.0.0.1:7001     1200
 *
 * Cells are added row by row. Widths count characters of UTF-8, not bytes. The last cell of a
 * row gets no blanks after it.
 *
 * Memory: the table keeps all cells until it is printed. Threads: one at a time.
 */
#ifndef CLI_TABLE_H
#define CLI_TABLE_H

#include <glib.h>
#include <stdio.h>

typedef enum CliSide { CLI_LEFT, CLI_RIGHT } CliSide;

typedef struct CliColumn {
    const char *title; /* for cli_table_add_titles() */
    CliSide side;
    unsigned gap; /* blanks before the column */
    /* With 0 the column is as wide as its widest cell. Otherwise a wider cell pushes the rest
     * of its row to the right. */
    unsigned width;
} CliColumn;

typedef struct CliTable CliTable;

/* Copies the columns; `count` is at least 1. */
CliTable *cli_table_new(const CliColumn *columns, size_t count);
/* Adds the next cell. The cell of the last column ends the row. */
void cli_table_add(CliTable *table, const char *format, ...) G_GNUC_PRINTF(2, 3);
/* Adds a row with the titles of the columns. */
void cli_table_add_titles(CliTable *table);
/* Ends a row before its last column. Does nothing if no row is open. */
void cli_table_end_row(CliTable *table);
/* Adds a line between two rows, such as a heading. It does not widen any column. */
void cli_table_add_line(CliTable *table, const char *line);
/* Each of these two writes the table, and frees it. */
void cli_table_append(CliTable *table, GString *out);
void cli_table_print(CliTable *table, FILE *out);

/* Appends one cell with its blanks, for callers that colour or cut each row by themselves. */
void cli_table_pad(GString *out, const char *text, CliSide side, unsigned width);

#endif
