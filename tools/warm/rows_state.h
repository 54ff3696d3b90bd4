/* rows_state.h - what the readers of the formats share. */
#ifndef SIM_WARM_ROWS_STATE_H
#define SIM_WARM_ROWS_STATE_H

#include <orrery/resp.h>
#include <sys/stat.h>

#include "cli/sheet.h"
#include "rows.h"

/* Of a table, and members of an object. */
typedef enum SimRowColumn {
    SIM_COLUMN_KEY,
    SIM_COLUMN_VALUE,
    SIM_COLUMN_TTL,
    SIM_COLUMN_PRIORITY,
    SIM_COLUMN_TTL_MS,
    SIM_COLUMN_EXPIRES_AT,
    SIM_COLUMNS,
} SimRowColumn;

typedef enum SimRowResult {
    SIM_ROW_FOUND,
    SIM_ROW_SKIPPED, /* such as an empty line */
    SIM_ROW_SHORT,   /* more bytes are needed; never at the end of the file */
    SIM_ROW_BAD,     /* the error is set */
} SimRowResult;

#define SIM_ROWS_CELLS_MAX 256u

struct SimRows {
    SimSheet sheet; /* the path and the error of the present call */
    SimRowsFormat format;
    GPtrArray *notes;
    int fd;
    struct stat facts; /* of the file, before the first read */
    uint64_t begin;    /* in the file, after a byte-order mark */
    uint64_t offset;   /* of the next read */
    uint64_t digest;
    bool has_changed;
    uint8_t *buffer;
    size_t room;
    OrrBytes rest; /* of the buffer; a reader removes what it has used */
    bool at_end;   /* `rest` is all that is left */
    size_t line;   /* where `rest` begins */
    GString *scratch;
    int64_t ttl_unit_ms; /* of the numbers in SIM_COLUMN_TTL */

    /* CSV */
    uint8_t separator;
    uint8_t newline;
    bool padded;         /* blanks around cells do not count */
    size_t heading_line; /* 0: there is none */
    GString *heading;
    size_t width;
    size_t first_width;        /* cells of the heading, or else of the first row */
    size_t index[SIM_COLUMNS]; /* SIZE_MAX: there is no such column */

    /* RESP */
    OrrRequestParser *parser;
    OrrRequest request;
    GByteArray *dump;
    size_t pair;      /* of the MSET at the beginning of `rest` */
    uint64_t *hashes; /* digests of the names of hashes so far; or NULL */
    size_t hash_count;
    size_t hash_room;
};

/* Sets the error for the present line, and returns SIM_ROW_BAD. */
#define SIM_ROWS_REFUSE(rows, ...)                                                             \
    (sim_sheet_refuse(&(rows)->sheet, (rows)->line, 1, __VA_ARGS__), SIM_ROW_BAD)

/* Removes bytes from `rest`, and counts their lines. */
void sim_rows_skip(SimRows *rows, size_t size);
/* Adds a note, unless it is there. */
void sim_rows_note(SimRows *rows, const char *what, OrrBytes text);
/* The unit that a title such as "TTL (min)" names; by default a second. 0: it is unknown. */
int64_t sim_rows_unit_ms(OrrBytes title);
/* The column that a title means, or SIM_COLUMNS. */
SimRowColumn sim_rows_column(OrrBytes title);
/* Makes a row of its cells. A missing cell has NULL as its data. */
SimRowResult sim_rows_make(SimRows *rows, const OrrBytes *cells, SimWarmRow *row);

/* Finds separator and heading at the beginning of `rest`. False: the error is set. */
bool sim_rows_begin_csv(SimRows *rows);
SimRowResult sim_rows_read_csv(SimRows *rows, SimWarmRow *row);
SimRowResult sim_rows_read_json(SimRows *rows, SimWarmRow *row);
SimRowResult sim_rows_read_resp(SimRows *rows, SimWarmRow *row);

#endif
