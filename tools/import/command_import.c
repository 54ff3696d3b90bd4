/* orrery import: prints a scenario of a cluster, live or as its CLUSTER NODES was saved. */
#include "commands.h"

#include <string.h>

#include "cli/arguments.h"
#include "cli/fault.h"
#include "inventory.h"

const SimOption sim_command_import_options[] = {
    {"config", 0, "FILE",
     "Take the settings of all nodes from this redis.conf; may be repeated"},
    {"zones", 0, "NODE=ZONE,...", "Zones of hosts or nodes that do not name them"},
    {"like", 0, "valkey|redis|orreryd", "The server; by default the one that answers"},
    SIM_ACCESS_OPTIONS,
    {"help", 'h', NULL, "Show this help"},
    {NULL, 0, NULL, NULL},
};

/* Leaves `like` as it is without the option. */
static bool
read_like(const SimOptions *options, OrrLike *like, GError **error)
{
    const char *word = sim_options_get(options, "like");

    for (unsigned i = 0; word != NULL && config_like_words[i] != NULL; i++) {
        if (strcmp(word, config_like_words[i]) == 0) {
            *like = (OrrLike)i;
            return true;
        }
    }
    if (word != NULL) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "--like wants valkey, redis or orreryd, not '%s'", word);
    }
    return word == NULL;
}

/* The options win over what the cluster has said. */
static bool
apply_options(SimInventory *inventory, const SimOptions *options, GError **error)
{
    char *const *paths = sim_options_all(options, "config");
    char *const *lists = sim_options_all(options, "zones");

    for (size_t i = 0; paths != NULL && paths[i] != NULL; i++) {
        if (!sim_inventory_read_conf(inventory, paths[i], error)) {
            return false;
        }
    }
    for (size_t i = 0; lists != NULL && lists[i] != NULL; i++) {
        g_auto(GStrv) pairs = g_strsplit(lists[i], ",", -1);

        for (char **pair = pairs; *pair != NULL; pair++) {
            if (!sim_inventory_set_zone(inventory, g_strstrip(*pair), error)) {
                return false;
            }
        }
    }
    return true;
}

static char *
import_cluster(const SimOptions *options, const char *address, GError **error)
{
    g_autofree char *host = NULL;
    g_autoptr(SimAccess) access = NULL;
    g_autoptr(SimSurvey) survey = NULL;
    g_autoptr(SimInventory) inventory = NULL;
    OrrLike like = ORR_LIKE_REDIS;
    uint16_t port = 0;

    if (!sim_access_read_address(address, &host, &port, error) ||
        (access = sim_access_new(options, error)) == NULL ||
        (survey = sim_survey_glance(access, host, port, error)) == NULL ||
        (inventory = sim_inventory_new(survey->nodes, host, error)) == NULL ||
        !sim_inventory_ask_server(inventory, survey, &like, error) ||
        !read_like(options, &like, error)) {
        return NULL;
    }
    sim_inventory_set_like(inventory, like);
    sim_inventory_ask_nodes(inventory, survey);
    return apply_options(inventory, options, error) ? sim_inventory_scenario(inventory, address)
                                                    : NULL;
}

/* A list of nodes does not name its server, but the name of a configuration may. */
static OrrLike
guess_like(SimInventory *inventory, const SimOptions *options)
{
    const char *path = sim_options_get(options, "config");
    OrrLike like =
        path != NULL && strstr(path, "valkey") != NULL ? ORR_LIKE_VALKEY : ORR_LIKE_REDIS;

    if (!sim_options_has(options, "like")) {
        sim_inventory_note(inventory, "`like: %s` is a guess; --like names the server.",
                           config_like_words[like]);
    }
    if (path == NULL) {
        sim_inventory_note(
            inventory, "The settings are the server's defaults; --config reads a redis.conf.");
    }
    return like;
}

static char *
import_file(const SimOptions *options, const char *path, GError **error)
{
    g_autoptr(SimPlanNodes) map = sim_plan_nodes_read(path, error);
    g_autoptr(SimInventory) inventory =
        map != NULL ? sim_inventory_new(map, "unknown", error) : NULL;
    g_autofree char *name =
        g_path_get_basename(strcmp(path, "-") == 0 ? "standard input" : path);
    OrrLike like = ORR_LIKE_REDIS;

    if (inventory == NULL) {
        return NULL;
    }
    like = guess_like(inventory, options);
    if (!read_like(options, &like, error)) {
        return NULL;
    }
    sim_inventory_set_like(inventory, like);
    return apply_options(inventory, options, error) ? sim_inventory_scenario(inventory, name)
                                                    : NULL;
}

static bool
is_plain_address(const char *word)
{
    g_autofree char *host = NULL;
    uint16_t port = 0;

    return word[strspn(word, G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS ".-_:[]%")] == '\0' &&
           sim_access_is_address(word) && sim_access_read_address(word, &host, &port, NULL);
}

/* URLs and connection strings carry passwords, so no message may quote one, and no name server
 * may be asked for one. */
static bool
may_hold_password(const SimOptions *options, const char *source)
{
    for (const SimOption *row = sim_command_import_options; row->name != NULL; row++) {
        char *const *values = sim_options_all(options, row->name);

        for (size_t i = 0; values != NULL && values[i] != NULL; i++) {
            if (strcmp(row->name, "password") != 0 && strstr(values[i], "://") != NULL) {
                return true;
            }
        }
    }
    return strpbrk(source, ":@=") != NULL && !is_plain_address(source) &&
           !g_file_test(source, G_FILE_TEST_EXISTS);
}

int
sim_command_import(int count, char **words)
{
    g_autoptr(SimOptions) options =
        sim_options_parse("import", sim_command_import_options, count, words);
    char *const *given = options == NULL ? NULL : sim_options_words(options);
    g_autofree char *text = NULL;
    GError *error = NULL;

    if (options == NULL) {
        return SIM_EXIT_USAGE;
    }
    if (given[0] == NULL || given[1] != NULL) {
        return sim_options_usage("import", "name one node as HOST:PORT, or one file with the "
                                           "output of CLUSTER NODES; - is standard input");
    }
    if (may_hold_password(options, given[0])) {
        return sim_options_usage(
            "import", "name a node as HOST:PORT, such as 127.0.0.1:7001 or [::1]:7001, or a "
                      "file that exists; no argument may be a URL.\n"
                      "Give a password by --password-file FILE or REDISCLI_AUTH, a user by "
                      "--user, and TLS by --tls");
    }
    text = sim_plan_is_cluster(given[0]) ? import_cluster(options, given[0], &error)
                                         : import_file(options, given[0], &error);
    if (text == NULL) {
        return sim_arguments_fault("import", error);
    }
    return fputs(text, stdout) >= 0 && fflush(stdout) == 0 ? SIM_EXIT_HELD : SIM_EXIT_IO;
}
