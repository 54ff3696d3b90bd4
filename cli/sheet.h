/* sheet.h - texts and tables as editors and spreadsheets save them: the reader below node
 * files, key files, loads of slots and keys on standard input.
 *
 *     Cache servers, March            a title: left out, and named in the notes
 *     Host;Port;Weight;Owner          the heading gives the separator and the columns
 *     "10.0.1.1";11211;600,00;ann     cells as in RFC 4180
 *     Total;;600;                     a last row of sums: left out, and named
 *
 * Separators are tabs, semicolons, commas, `|` and blanks. Threads: one user at a time.
 */
#ifndef SIM_BALANCE_SHEET_H
#define SIM_BALANCE_SHEET_H

#include <glib.h>
#include <stdint.h>
#include <tree.h>

#define SIM_SHEET_COLUMNS_MAX 8u /* that a caller can ask for */
#define SIM_SHEET_TITLES_MAX 10u /* lines before the heading */

/* A text, and where its reader reports. */
typedef struct SimSheet {
    const char *path;
    const char *text;
    size_t size;
    GString *notes; /* gets a line for each thing that is left out */
    GError **error;
} SimSheet;

typedef struct SimCell {
    const char *text; /* empty if the table has no such column */
    size_t line;
    size_t column;
} SimCell;

/* Gets the cells of a row in the order of `names`. False stops the reading. */
typedef bool (*SimRowFunc)(void *user, const SimCell *cells);

/* For each wanted column its possible names, best first: " host server name ". NULL ends the
 * list. A table must have the first column. */
typedef const char *const *SimColumnNames;

/* What to do with a file that begins with these bytes; NULL: it is not packed. */
const char *sim_sheet_advice(const char *bytes, size_t size);
/* "UTF-16LE", "UTF-16BE", or NULL. */
const char *sim_sheet_encoding(const char *bytes, size_t size);
/* True if sim_sheet_decode() would do more than remove a byte-order mark of UTF-8. */
bool sim_sheet_is_encoded(const char *bytes, size_t size);
/* Takes `bytes`, which end with a NUL, and returns UTF-8 with newlines and without a byte-order
 * mark. NULL: it is damaged UTF-16, an archive or a workbook. */
char *sim_sheet_decode(const char *path, char *bytes, size_t *size, GError **error);

/* Sets the error "path:line:column: ...", and returns false. */
bool sim_sheet_refuse(const SimSheet *sheet, size_t line, size_t column, const char *format,
                      ...) G_GNUC_PRINTF(4, 5);

/* How well `title` fits one entry of SimColumnNames: 0 is best, SIZE_MAX not at all. */
size_t sim_sheet_rank(const char *names, const char *title);
/* The number of wanted columns in the heading; 0 if there is no heading. */
size_t sim_sheet_count_columns(const SimSheet *sheet, SimColumnNames names);
/* True if the heading has the wanted column number `index`. */
bool sim_sheet_has_column(const SimSheet *sheet, SimColumnNames names, size_t index);
/* The cells of one line, without empty ones at its end. Free with g_strfreev(). */
char **sim_sheet_split(const char *line);
/* Reads all rows. A sheet without a heading has its columns in the order of `names`.
 * False: its error is set. */
bool sim_sheet_read_rows(const SimSheet *sheet, SimColumnNames names, SimRowFunc take,
                         void *user);
/* A whole number up to UINT32_MAX: 1234, 1,234, 1 234, 1234.00. `what` names it in the error.
 */
bool sim_sheet_number(const SimSheet *sheet, const SimCell *cell, const char *what,
                      uint32_t *number);
/* The same up to `max`. */
bool sim_sheet_large_number(const SimSheet *sheet, const SimCell *cell, const char *what,
                            uint64_t max, uint64_t *number);
/* Like sim_sheet_number(), without a message. */
bool sim_sheet_is_number(const char *text, uint32_t *number);

/* Reads YAML, or JSON with comments, and lends the root to `take`. False: the error is set. */
bool sim_sheet_read_tree(const SimSheet *sheet,
                         bool (*take)(void *user, const ConfigNode *root), void *user);

#endif
