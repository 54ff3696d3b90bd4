/* output.h - files that are there whole, or not at all.
 *
 *     sim_file_new("report.txt") --> writes report.txt.part --> sim_file_finish(): report.txt
 *
 * A file gets its name when all of it is written. What cannot be written is told with its name,
 * also where only the end shows it, as on a full disk. When a signal ends the program,
 * unfinished files go. What is no plain file, such as /dev/stdout or a pipe, is written at
 * once.
 *
 * Threads: one at a time.
 */
#ifndef SIM_OUTPUT_H
#define SIM_OUTPUT_H

#include <glib.h>
#include <stdio.h>

typedef struct SimFile SimFile;

/* NULL with an error of the domain G_FILE_ERROR, "cannot write PATH: why". */
SimFile *sim_file_new(const char *path, GError **error);
/* Lent until the file is finished or dropped. */
FILE *sim_file_stream(const SimFile *file);
/* All is written. False with an error: then there is no such file, or still the one that was
 * there before. `file` is freed. */
bool sim_file_finish(SimFile *file, GError **error);
/* It is not wanted any more. */
void sim_file_drop(SimFile *file);
/* A whole file at once. */
bool sim_file_write(const char *path, const char *text, GError **error);

#endif
