/* sim.h - runs a program of your own (app.h) in the simulator, from your own tests.
 *
 *     cc program.c test.c $(pkg-config --cflags --libs orrery-sim)
 *
 * Scenarios and results are those of `orrery run --app`. Licence: MIT.
 *
 * Signals: during a run the library handles the signals of a crash, and SIGVTALRM. Afterwards
 * it puts the previous handlers back. Threads: one run at a time in a process.
 */
#ifndef ORRERY_SIM_H
#define ORRERY_SIM_H

#include <orrery/app.h>

ORR_BEGIN_DECLS

/* The values are the exit codes of `orrery run`. */
typedef enum OrrSimVerdict {
    ORR_SIM_HELD = 0,
    /* A safety check failed, or the program crashed or is not deterministic. */
    ORR_SIM_UNSAFE = 1,
    ORR_SIM_UNDECIDED = 2,
    ORR_SIM_LATE = 3,     /* A liveness check failed. */
    ORR_SIM_INVALID = 65, /* The scenario or the table has a mistake, and nothing ran. */
} OrrSimVerdict;

typedef struct OrrSimResult OrrSimResult;

/* Runs one seed of a scenario, which is given as YAML text. It prints nothing. The result is
 * never NULL, and the caller frees it. After a crash of the program its instances stay
 * allocated. */
ORR_API OrrSimResult *orr_sim_run(const OrrApp *app, const char *scenario, uint64_t seed);
ORR_API void orr_sim_result_free(OrrSimResult *result);

ORR_API OrrSimVerdict orr_sim_verdict(const OrrSimResult *result);
/* The report as `orrery run` prints it, or the mistakes with their lines. It is lent until the
 * result is freed. */
ORR_API const char *orr_sim_report(const OrrSimResult *result);
/* A hash of all events and effects. Equal runs have equal digests. */
ORR_API uint64_t orr_sim_digest(const OrrSimResult *result);

/* Makes a test program take the commands of `orrery` for scenarios, with `app` in the place of
 * --app: run, sweep, shrink, hunt, check, compare and naive. Returns the exit code.
 *
 *     int main(int argc, char **argv) { return orr_sim_main(&orr_app, argc, argv); }
 */
ORR_API int orr_sim_main(const OrrApp *app, int argc, char **argv);

ORR_END_DECLS

#endif
