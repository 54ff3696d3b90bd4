/* hunt_files.h - reads the scenario files that a hunt starts from. */
#ifndef SIM_HUNT_FILES_H
#define SIM_HUNT_FILES_H

#include "draft.h"

/* Appends a SimDraft to `drafts` for each file, with `sets` applied and its path as `source`,
 * and lowers `jobs` if memory is short. Of several files, one that does not suit the hunt is
 * skipped after a message. The result is an exit code. */
int sim_hunt_read_files(char *const *words, const SimOverrides *sets, GPtrArray *drafts,
                        unsigned *jobs);

#endif
