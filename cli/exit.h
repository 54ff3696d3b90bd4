/* exit.h - the exit codes of all commands. */
#ifndef CLI_EXIT_H
#define CLI_EXIT_H

enum {
    SIM_EXIT_HELD = 0,
    SIM_EXIT_UNSAFE = 1,    /* a safety check failed */
    SIM_EXIT_UNDECIDED = 2, /* a check could not decide */
    SIM_EXIT_LATE = 3,      /* a liveness check failed */
    SIM_EXIT_USAGE = 64,
    SIM_EXIT_BAD_SCENARIO = 65,
    SIM_EXIT_NO_FILE = 66,
    SIM_EXIT_IO = 74,
    SIM_EXIT_INTERRUPTED = 130, /* by SIGINT or SIGTERM, live */
};

#endif
