/* arguments.h - the command line of a user's program on a real host. */
#ifndef LIVE_APP_ARGUMENTS_H
#define LIVE_APP_ARGUMENTS_H

#include <glib.h>
#include <orrery/app.h>

#include "options.h"

typedef struct LiveAppArguments {
    OrrAppConfig config; /* Its texts and arrays are those below. */
    LiveOptions options; /* as far as the driver reads them */
    gboolean only_inits;
    char *name;
    GArray *nodes;
    char **app_options;
} LiveAppArguments;

/* Returns NULL with *why, which the caller owns. After --help it prints the options, and
 * returns NULL without a reason. */
LiveAppArguments *live_app_arguments_new(int argc, char **argv, char **why);
void live_app_arguments_free(LiveAppArguments *arguments);

#endif
