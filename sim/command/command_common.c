#include "command_common.h"

#include "app_loader.h"
#include "memory.h"

#include <nearest.h>
#include <orrery/plant.h>
#include <quantity.h>
#include <string.h>

bool
sim_plant_is_known(const char *name, const char **nearest)
{
#define PLANT_NAME(plant, text, meaning) text,
    static const char *const names[] = {ORR_PLANTS(PLANT_NAME)};
#undef PLANT_NAME
    ConfigNearest near = config_nearest(name);

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        if (strcmp(names[i], name) == 0) {
            return true;
        }
        config_nearest_offer(&near, names[i]);
    }
    *nearest = near.best;
    return false;
}

static bool
check_plant(const char *command, const char *name)
{
    const char *nearest = NULL;

#ifndef ORR_PLANTED_BUGS
    sim_options_usage(command, "--plant is only in builds with -Dplanted_bugs=true");
    return false;
#endif
    if (sim_plant_is_known(name, &nearest)) {
        return true;
    }
    if (nearest == NULL) {
        sim_options_usage(command, "there is no bug `%s` to plant", name);
    } else {
        sim_options_usage(command, "there is no bug `%s` to plant; did you mean `%s`?", name,
                          nearest);
    }
    return false;
}

bool
sim_overrides_of(const char *command, const SimOptions *options, SimOverrides *overrides)
{
    char *const *sets = sim_options_all(options, "set");
    char *const *plants = sim_options_all(options, "plant");

    *overrides = (SimOverrides){.sets = (const char *const *)sets,
                                .plants = (const char *const *)plants};
    for (; sets[overrides->set_count] != NULL; overrides->set_count++) {
        if (strchr(sets[overrides->set_count], '=') == NULL) {
            sim_options_usage(command, "--set wants KEY=VALUE, not `%s`",
                              sets[overrides->set_count]);
            return false;
        }
    }
    for (; plants[overrides->plant_count] != NULL; overrides->plant_count++) {
        if (!check_plant(command, plants[overrides->plant_count])) {
            return false;
        }
    }
    return sim_app_load(command, options, overrides);
}

void
sim_append_quoted(GString *text, const char *word)
{
    bool plain = word[0] != '\0' &&
                 strspn(word, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
                              "-_./=,:%+") == strlen(word);
    g_autofree char *quoted = plain ? g_strdup(word) : g_shell_quote(word);

    g_string_append(text, quoted);
}

char *
sim_repeat_command(const char *path, uint64_t seed, const SimOverrides *overrides,
                   const char *live)
{
    g_autofree char *command = g_strconcat("run", live, NULL);

    return sim_seed_command(command, path, seed, overrides);
}

char *
sim_seed_command(const char *command, const char *path, uint64_t seed,
                 const SimOverrides *overrides)
{
    g_autofree char *words = g_strdup_printf("%s --seed %" G_GUINT64_FORMAT, command, seed);

    return sim_file_command(words, path, overrides);
}

char *
sim_file_command(const char *command, const char *path, const SimOverrides *overrides)
{
    GString *text = g_string_new(NULL);
    const char *program = g_get_prgname(); /* as it was called: the line can be pasted */

    sim_append_quoted(text, program == NULL ? "orrery" : program);
    g_string_append_printf(text, " %s", command);
    if (overrides->app_path != NULL) {
        g_string_append(text, " --app ");
        sim_append_quoted(text, overrides->app_path);
    }
    for (unsigned i = 0; i < overrides->set_count; i++) {
        g_string_append(text, " --set ");
        sim_append_quoted(text, overrides->sets[i]);
    }
    for (unsigned i = 0; i < overrides->plant_count; i++) {
        g_string_append(text, " --plant ");
        sim_append_quoted(text, overrides->plants[i]);
    }
    g_string_append_c(text, ' ');
    sim_append_quoted(text, path);
    return g_string_free(text, FALSE);
}

bool
sim_fits_memory(const SimScenario *scenario, unsigned *jobs)
{
    size_t each = sim_memory_of(scenario->node_count);
    size_t room = sim_memory_free();
    g_autofree char *each_text = g_format_size(each);
    g_autofree char *room_text = g_format_size(room);

    if (each > room) {
        fprintf(stderr, "%s: %u nodes take %s of memory, and %s are free\n", scenario->path,
                scenario->node_count, each_text, room_text);
        return false;
    }
    if (room / *jobs < each) {
        *jobs = (unsigned)(room / each);
        fprintf(stderr, "%s: a run takes %s of memory, and %s are free: %u at once\n",
                scenario->path, each_text, room_text, *jobs);
    }
    return true;
}

int
sim_exit_worse(int a, int b)
{
    static const int order[] = {SIM_EXIT_HELD, SIM_EXIT_UNDECIDED, SIM_EXIT_LATE,
                                SIM_EXIT_UNSAFE};

    for (size_t i = 0; i < G_N_ELEMENTS(order); i++) {
        if (a == order[i]) {
            return b;
        }
        if (b == order[i]) {
            return a;
        }
    }
    return MAX(a, b);
}

/* Seconds or milliseconds with three digits: nobody reads nanoseconds of a minute. */
static char *
duration_text(int64_t value)
{
    int64_t size = value < 0 ? -value : value;
    int64_t unit = size >= ORR_NS_PER_S ? ORR_NS_PER_S : ORR_NS_PER_MS;
    int64_t thousandths = (size + unit / 2000) / (unit / 1000);

    return g_strdup_printf("%s%" G_GINT64_FORMAT ".%03d%s", value < 0 ? "-" : "",
                           thousandths / 1000, (int)(thousandths % 1000),
                           unit == ORR_NS_PER_S ? "s" : "ms");
}

int
sim_exit_after_output(const char *command, int exit_code)
{
    if (fflush(stdout) != 0 || ferror(stdout) != 0) {
        fprintf(stderr, "orrery %s: cannot write standard output\n", command);
        return SIM_EXIT_IO;
    }
    return exit_code;
}

char *
sim_value_text(SimUnit unit, int64_t value)
{
    switch (unit) {
    case SIM_UNIT_NS:
        return duration_text(value);
    case SIM_UNIT_PPM:
        if (value > 2000000) { /* as the report of a single run says it */
            return g_strdup_printf("%.2fx", (double)value / 1e6);
        }
        return value == 0 ? g_strdup("0%") : config_quantity_format(CONFIG_PERCENT, value);
    case SIM_UNIT_BYTES:
        return config_quantity_format(CONFIG_SIZE, value);
    case SIM_UNIT_RATE:
        return config_quantity_format(CONFIG_RATE, value);
    case SIM_UNIT_COUNT:
        break;
    }
    return g_strdup_printf("%" G_GINT64_FORMAT, value);
}
