/* The server program: where it is, and which server it is. */
#include <stdio.h>
#include <string.h>

#include "redis.h"

#define REDIS_OLDEST 7u /* Older ones cannot choose the address that they connect from. */

static char *
find_program(const char *wanted)
{
    g_autofree char *self = g_file_read_link("/proc/self/exe", NULL);
    g_autofree char *folder = self != NULL ? g_path_get_dirname(self) : g_strdup(".");
    g_autofree char *beside = g_build_filename(folder, "orreryd", NULL);
    const char *path = wanted != NULL ? wanted : beside;

    if (g_file_test(path, G_FILE_TEST_IS_EXECUTABLE) &&
        !g_file_test(path, G_FILE_TEST_IS_DIR)) {
        return g_strdup(path);
    }
    return g_find_program_in_path(wanted != NULL ? wanted : "orreryd");
}

char *
sim_live_try_daemon(const SimLive *live, const char *const *arguments)
{
    g_autoptr(GStrvBuilder) builder = g_strv_builder_new();
    g_auto(GStrv) words = NULL;
    g_autofree char *out = NULL;
    g_autofree char *err = NULL;

    g_strv_builder_add(builder, live->daemon);
    for (size_t i = 0; arguments[i] != NULL; i++) {
        g_strv_builder_add(builder, arguments[i]);
    }
    words = g_strv_builder_end(builder);
    if (!g_spawn_sync(NULL, words, NULL, G_SPAWN_DEFAULT, NULL, NULL, &out, &err, NULL, NULL)) {
        return g_strdup("");
    }
    return g_strconcat(out, err, NULL);
}

/* "Valkey server v=9.1.0 sha=...", "Redis server v=7.0.15 ...", or "Server v=7.2.5 ..." of the
 * first Valkey. Any other program is taken for orreryd, which a script may wrap. */
static int
identify(SimLive *live)
{
    g_autofree char *text = sim_live_try_daemon(live, (const char *const[]){"--version", NULL});
    const char *version = strstr(text, "erver v=");
    bool is_redis = g_str_has_prefix(text, "Redis ");
    unsigned major = 0;

    if (version == NULL) {
        live->server = g_strdup("orreryd");
        return SIM_EXIT_HELD;
    }
    version += strlen("erver v=");
    major = (unsigned)g_ascii_strtoull(version, NULL, 10);
    live->server = g_strdup_printf("%s %.*s", is_redis ? "Redis" : "Valkey",
                                   (int)strspn(version, "0123456789."), version);
    if (major < REDIS_OLDEST) {
        fprintf(stderr, "orrery: %s is too old; --daemon takes Valkey, or Redis from 7.0 on\n",
                live->daemon);
        return SIM_EXIT_USAGE;
    }
    live->redis = sim_redis_new(live->scenario, !is_redis, major);
    return SIM_EXIT_HELD;
}

int
sim_live_find_daemon(SimLive *live, const char *wanted)
{
    live->daemon = find_program(wanted);
    if (live->daemon == NULL) {
        fprintf(stderr,
                "orrery: there is no program `%s`; --daemon takes a path, or a name in PATH\n",
                wanted != NULL ? wanted : "orreryd");
        return SIM_EXIT_NO_FILE;
    }
    return identify(live);
}
