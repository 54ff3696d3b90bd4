/* page_hunt.h - the page of a hunt: its failures by cause, and its coverage. */
#ifndef SIM_PAGE_HUNT_H
#define SIM_PAGE_HUNT_H

#include "causes.h"
#include "coverage.h"

typedef struct SimHuntResult {
    const char *path; /* of the file with the cluster; NULL if the hunt draws the clusters */
    const SimCauses *causes;
    const SimCoverage *coverage;
    uint64_t runs;
    uint64_t failed;
    uint64_t next_seed;
    const char *server;
    const char *missing; /* as in SimParts */
    int exit_code;
} SimHuntResult;

/* Returns the JSON for sim_page_finish(). */
GString *sim_page_of_hunt(const SimHuntResult *result);

#endif
