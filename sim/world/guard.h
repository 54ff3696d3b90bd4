/* guard.h - calls a user's code, and comes back even if that code crashes, exits or hangs.
 *
 * The guard catches the signals of a crash and jumps back to the caller, so that the run can
 * end with its usual report. The instance that crashed must not be used again.
 *
 * The state is that of the process: one guard at a time, on one thread.
 */
#ifndef SIM_GUARD_H
#define SIM_GUARD_H

#include <stddef.h>

#define SIM_GUARD_SECONDS 3 /* of processor time; a call that needs more hangs */

/* Writes what the program was called for last. */
typedef void (*SimGuardDescribe)(void *context, char *text, size_t size);

/* Installs the handlers. If the process dies where the guard cannot come back, after a
 * sanitizer's report or outside of a call, it prints the text of `describe` first. */
void sim_guard_begin(SimGuardDescribe describe, void *context);
/* Puts the previous handlers back. */
void sim_guard_end(void);
/* Returns NULL if `call` has returned, or else a constant text such as "crashed (SIGSEGV)". */
const char *sim_guard_call(void (*call)(void *context), void *context);

#endif
