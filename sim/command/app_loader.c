#include "app_loader.h"

#include <dlfcn.h>
#include <string.h>

static const OrrApp *linked;

void
sim_app_set_linked(const OrrApp *app)
{
    linked = app;
}

static const OrrApp *
open_library(const char *command, const char *path)
{
    /* Without a slash, dlopen() would search the system's directories. */
    g_autofree char *file = g_strconcat(strchr(path, '/') == NULL ? "./" : "", path, NULL);
    void *library = dlopen(file, RTLD_NOW | RTLD_LOCAL);
    const OrrApp *app = library != NULL ? dlsym(library, "orr_app") : NULL;

    if (library == NULL) {
        const char *why = dlerror();

        sim_options_usage(command, "--app: %s%s", why,
                          !g_file_test(file, G_FILE_TEST_EXISTS) ? ""
                          : strstr(why, "liborrery.so") != NULL
                              ? "; add the directory of that library to LD_LIBRARY_PATH"
                              : "; build it with: cc -shared -fPIC FILE.c -o FILE.so "
                                "$(pkg-config --cflags --libs orrery)");
    } else if (app == NULL) {
        sim_options_usage(command,
                          "--app: %s has no table `orr_app`; add ORR_APP(create, destroy, "
                          "step, deadline, observe); to its source",
                          path);
    }
    return app;
}

bool
sim_app_load(const char *command, const SimOptions *options, SimOverrides *overrides)
{
    const char *path =
        sim_options_offers(options, "app") ? sim_options_get(options, "app") : NULL;
    const char *problem = NULL;

    overrides->app_path = path;
    overrides->app = path != NULL ? open_library(command, path) : linked;
    if (overrides->app == NULL) {
        return path == NULL;
    }
    problem = orr_app_check(overrides->app);
    if (problem != NULL) {
        sim_options_usage(command, "%s: %s", path != NULL ? path : "the program", problem);
        return false;
    }
    if (sim_options_offers(options, "live") && sim_options_has(options, "live")) {
        sim_options_usage(command, "--live runs the cache; link your program with "
                                   "`pkg-config orrery-host` to run it on real sockets");
        return false;
    }
    return true;
}
