/* orrery keys: counts or lists the keys of a namespace, a pattern or a hash tag. */
#include "census.h"
#include "cli/json.h"
#include "commands.h"

const SimOption sim_command_keys_options[] = {
    SIM_SELECTION_OPTIONS,
    {"list", 'l', NULL, "Print the names of the keys, one on each line"},
    SIM_WALK_OPTIONS,
    {0},
};

static int
compare_keys(gconstpointer a, gconstpointer b)
{
    const SimCensusKey *one = a;
    const SimCensusKey *other = b;

    if (one->database != other->database) {
        return one->database < other->database ? -1 : 1;
    }
    return g_bytes_compare(one->name, other->name);
}

static void
list_names(const SimCensus *census, GString *text, GString *json)
{
    g_array_sort(census->keys, compare_keys);
    g_string_truncate(text, 0);
    cli_json_array(json, "names");
    for (guint i = 0; i < census->keys->len; i++) {
        OrrBytes key = sim_bytes_of(sim_census_key(census, i)->name);
        uint32_t database = sim_census_key(census, i)->database;

        if (census->walk->json) {
            sim_text_member_bytes(json, NULL, key);
        } else {
            if (database != 0 && census->walk->selection->database < 0) {
                g_string_append_printf(text, "db%u\t",
                                       database); /* A tab in a name is escaped. */
            }
            sim_text_bytes(text, key);
            g_string_append_c(text, '\n');
        }
    }
    cli_json_end_array(json);
    for (guint i = 0; i < census->warnings->len; i++) {
        fprintf(stderr, "orrery keys: %s\n", (const char *)census->warnings->pdata[i]);
    }
}

int
sim_command_keys(int count, char **words)
{
    g_autoptr(SimOptions) options =
        sim_options_parse("keys", sim_command_keys_options, count, words);
    g_autoptr(GString) text = g_string_new("");
    g_autoptr(GString) json = cli_json_begin();
    g_autoptr(SimWalk) walk = NULL;
    g_autoptr(SimCensus) census = NULL;
    int status = SIM_EXIT_USAGE;

    if (options == NULL) {
        return status;
    }

    char *const *given = sim_options_words(options);
    bool lists = sim_options_has(options, "list");

    if (given[0] == NULL || given[1] != NULL) {
        return sim_options_usage("keys", "wants the address of one node of the cluster");
    }
    walk = sim_walk_new("keys", options, given[0], &status);
    if (walk == NULL) {
        return status;
    }
    census = sim_census_new(walk, !lists || walk->json);
    if (sim_walk_is_interrupted()) {
        return SIM_EXIT_INTERRUPTED;
    }
    sim_census_report(census, text, json);
    if (lists) {
        list_names(census, text, json);
    }
    cli_json_end_line(json);
    return sim_walk_print(walk, text, json,
                          census->is_complete ? SIM_EXIT_HELD : SIM_EXIT_UNDECIDED);
}
