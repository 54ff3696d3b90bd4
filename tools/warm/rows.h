/* rows.h - the entries of a file of CSV, JSON Lines or RESP, one after the other.
 *
 *     key,value,ttl            {"key": "a", "value": "1", "ttl": 60}          SET a 1 EX 60
 *
 * The content tells the format. A pipe, or a text in UTF-16, is first copied into a temporary
 * file, because a run reads its source several times.
 *
 * Memory: a megabyte, or twice the largest row; up to 32 bytes more for each hash.
 */
#ifndef SIM_WARM_ROWS_H
#define SIM_WARM_ROWS_H

#include <glib.h>
#include <orrery/warming.h>

typedef enum SimRowsFormat {
    SIM_ROWS_DETECT,
    SIM_ROWS_CSV,
    SIM_ROWS_JSON,
    SIM_ROWS_RESP,
    SIM_ROWS_NAMES, /* of listing.h: arrays of RESP with a key and its priority */
} SimRowsFormat;

typedef struct SimWarmRow {
    OrrWarmEntry entry;
    int64_t priority; /* a higher one goes first */
} SimWarmRow;

typedef struct SimRows SimRows;

/* A `path` of "-" is standard input. `notes` gets a line for each thing that is left out or
 * assumed. Temporary files go to `folder`. NULL: *error (fault.h). */
SimRows *sim_rows_new(const char *path, SimRowsFormat format, const char *folder,
                      GPtrArray *notes, GError **error);
void sim_rows_free(SimRows *rows);
/* The bytes of the row are valid until the next call. False: the end, or *error. */
bool sim_rows_next(SimRows *rows, SimWarmRow *row, GError **error);
void sim_rows_rewind(SimRows *rows);
/* Of all bytes that were read since the beginning. */
uint64_t sim_rows_digest(const SimRows *rows);
/* True if reading has failed because the file has changed. */
bool sim_rows_have_changed(const SimRows *rows);
/* Reads the whole file for a digest that does not depend on the format. False: *error. */
bool sim_rows_identify(SimRows *rows, uint64_t *digest, GError **error);

#endif
