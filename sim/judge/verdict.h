/* verdict.h - the outcome of one expectation. */
#ifndef SIM_VERDICT_H
#define SIM_VERDICT_H

#include "cli/exit.h"
#include "scenario.h"

typedef enum SimVerdict {
    SIM_VERDICT_HELD,
    SIM_VERDICT_FAILED,
    SIM_VERDICT_UNDECIDED,
    SIM_VERDICT_SKIPPED, /* its condition does not apply to this mode */
} SimVerdict;

/* What became of one expectation. */
typedef struct SimMeasured {
    const char *text; /* of the expectation; lent by the scenario */
    SimVerdict verdict;
    bool safety;
    bool unseen; /* skipped, because real processes do not show it; `note` says why */
    bool has_value;
    SimUnit unit;
    int64_t value;    /* the worst of the run */
    OrrTime at_ns;    /* when it failed, or was measured; -1: at the end */
    const char *note; /* why it failed, in words; owned by the result; or NULL */
} SimMeasured;

#endif
