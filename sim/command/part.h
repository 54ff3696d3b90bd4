/* part.h - the result of one shard of a sweep or hunt in a file, and the set of all such files.
 *
 *     orrery sweep --shard 1/2 --part A --+
 *     orrery sweep --shard 2/2 --part B --+--> orrery merge: the same command, but its results
 *                                              come from the parts
 *
 * A part is a GKeyFile, whose last line is a checksum of the others. Its group [part] names the
 * job: the command with the arguments that decide its result, and hashes of the program and of
 * the input files. Parts belong together only if all that is equal. The other groups belong to
 * the command.
 */
#ifndef SIM_PART_H
#define SIM_PART_H

#include "sweep.h"

#define SIM_OPTION_PART                                                                        \
    {"part", 0, "FILE", "Save the result of this --shard for `orrery merge`"}

/* ---- writing */

typedef struct SimPartFile SimPartFile;

/* Opens the file of --part; *part is NULL without that option. `table` has the command's
 * options. Returns an exit code, which is not 0 only after a message. */
int sim_part_open(const char *command, const SimOption *table, const SimOptions *options,
                  SimPartFile **part);
/* The command adds its groups to these keys. */
GKeyFile *sim_part_keys(const SimPartFile *part);
/* Writes the file if `exit_code` is a verdict, so that unfinished work leaves no part. Frees
 * `part`, which may be NULL. Returns the command's exit code. */
int sim_part_finish(SimPartFile *part, int exit_code);

/* ---- reading */

typedef struct SimParts {
    char *command;
    char **arguments;
    GPtrArray *keys; /* The GKeyFile of each part that is there. */
    unsigned count;  /* The job has this many parts. */
    char *missing;   /* The numbers of the missing ones, as in "2,5-7"; or NULL. */
} SimParts;

/* Reads files, and the files *.orrery-part of directories. Returns an exit code, which is not 0
 * only after a message. The caller clears `parts` in any case. */
int sim_parts_load(SimParts *parts, char *const *paths);
/* Returns false after a message if this program, or the files that `options` name, are not
 * those that made the parts. */
bool sim_parts_match(const SimParts *parts, const SimOptions *options);
/* Missing parts make a result undecided in which everything else held. */
int sim_parts_exit_code(const SimParts *parts, int exit_code);
void sim_parts_clear(SimParts *parts);

/* ---- part_seeds.c: the groups of a sweep. `file` counts the command's scenarios from 0. */

void sim_part_add_seeds(SimPartFile *part, unsigned file, const GPtrArray *seeds);
/* Does what sim_sweep() does, with the seeds of the parts in place of processes. */
GPtrArray *sim_parts_sweep(const SimParts *parts, unsigned file, const SimSweepPlan *plan);

/* These are `orrery sweep` and `orrery hunt` with the results of `parts`. */
int sim_merge_sweep(const SimOptions *options, const SimParts *parts);
int sim_merge_hunt(const SimOptions *options, const SimParts *parts);

#endif
