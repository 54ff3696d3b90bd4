/* The lines that Valkey and Redis cannot carry out, and the checks that they do not show. */
#include <string.h>

#include "redis.h"

#define NO_SUCH_SETTING "only orreryd has this setting"
#define NO_LEDGER "this server keeps no ledger of lost writes"
#define TCP_HIDES "all links of this server are TCP connections, which hide that"

/* ---- settings */

static bool
is_one_of(const char *name, const char *const *names)
{
    for (size_t i = 0; names[i] != NULL; i++) {
        if (g_ascii_strcasecmp(name, names[i]) == 0) {
            return true;
        }
    }
    return false;
}

/* The server reads its arguments, and only then finds that it has no port to listen on. */
static const char *
refuse_argument(const SimLive *live, const char *name, const char *value)
{
    g_autofree char *option = g_strconcat("--", name, NULL);
    g_autofree char *said = sim_live_try_daemon(
        live, (const char *const[]){option, value, "--port", "0", "--save", "", NULL});

    return strstr(said, "not listen anywhere") != NULL
               ? NULL
               : "this server does not know the setting, or does not take the value";
}

static int64_t
default_of(const ConfigSetting *setting)
{
    OrrSettings standard = orr_settings_default();

    return config_setting_get(setting, &standard);
}

/* The reason why the server cannot have this value, or NULL. */
static const char *
refuse_value(const SimLive *live, const ConfigSetting *setting, int64_t value)
{
    static const char *const addresses[] = {"requirepass", "preferred-endpoint-type", NULL};
    g_autofree char *text = NULL;

    if (strcmp(setting->name, "process-evidence") == 0) {
        return value != 0 ? "this server always waits for the node timeout" : NULL;
    }
    if (value == default_of(setting) && setting->redis == NULL) {
        return NULL;
    }
    if (setting->redis == NULL) {
        return NO_SUCH_SETTING;
    }
    if (value != default_of(setting) &&
        (is_one_of(setting->name, addresses) || g_str_has_prefix(setting->name, "announce-"))) {
        return "the run itself decides how the nodes are reached";
    }
    text = config_setting_format_redis(setting, value);
    return refuse_argument(live, setting->redis, text);
}

/* Clients and checks follow these settings, so a run without them would be judged wrongly. */
static bool
is_essential(const ConfigSetting *setting)
{
    static const char *const names[] = {"coordination",   "voters",       "replication",
                                        "active-replica", "hash-slot-by", NULL};

    return is_one_of(setting->name, names);
}

/* The key under `node` that gives this setting, or NULL. */
static const ConfigNode *
find_key(const ConfigNode *node, const ConfigSetting *setting) /* NOLINT(misc-no-recursion) */
{
    const ConfigNode *found = NULL;

    if (node->kind == CONFIG_NODE_TEXT && node->key != NULL && !node->none) {
        bool by_detector =
            strcmp(node->key, "detector") == 0 && strcmp(setting->name, "heartbeat") == 0;

        return by_detector || config_setting_find(node->key) == setting ? node : NULL;
    }
    for (size_t i = 0; i < node->child_count && found == NULL; i++) {
        found = find_key(node->children[i], setting);
    }
    return found;
}

static const ConfigNode *
find_written(const ConfigNode *cluster, const ConfigSetting *setting)
{
    static const char *const places[] = {"settings", "use", "voters"};
    const ConfigNode *found = NULL;

    for (size_t i = 0; cluster != NULL && i < G_N_ELEMENTS(places) && found == NULL; i++) {
        const ConfigNode *place = config_node_find(cluster, places[i]);

        found = place != NULL ? find_key(place, setting) : NULL;
    }
    return found;
}

static void
refuse_key(SimLive *live, const ConfigNode *key, const char *text, const char *why,
           bool may_skip)
{
    ConfigPlace place = key->key_place;
    g_autofree char *file = place.source != NULL ? config_visible(place.source->name) : NULL;

    sim_live_refuse(live, file != NULL ? file : live->scenario->path,
                    (SimWhere){place.line, place.column}, text, why, may_skip);
}

/* orreryd and the server have different defaults for these, and a file means the same on both.
 */
static bool
is_always_given(const ConfigSetting *setting)
{
    static const char *const names[] = {"require-full-coverage", "backlog-size", NULL};

    return is_one_of(setting->name, names);
}

static void
use_setting(const SimLive *live, const ConfigSetting *setting)
{
    if (setting->redis != NULL && !g_ptr_array_find(live->redis->settings, setting, NULL)) {
        g_ptr_array_add(live->redis->settings, (gpointer)(uintptr_t)setting);
    }
}

/* A value that the file only implies, as by `like` or `zones`, is given if the server takes it.
 */
static void
check_setting(SimLive *live, const ConfigSetting *setting, const ConfigNode *key)
{
    const SimScenario *scenario = live->scenario;
    bool used = is_always_given(setting);
    int64_t checked = 0;

    for (unsigned i = 0; i < scenario->node_count; i++) {
        int64_t value = config_setting_get(setting, &scenario->nodes[i].settings);
        const char *why = NULL;

        if ((i > 0 && value == checked) || (key == NULL && value == default_of(setting))) {
            checked = value;
            continue;
        }
        checked = value;
        why = refuse_value(live, setting, value);
        if (why != NULL && key != NULL) {
            g_autofree char *shown = config_setting_format(setting, value);
            g_autofree char *text =
                g_strdup_printf("%s: %s", setting->name, setting->secret ? "..." : shown);

            refuse_key(live, key, text, why, !is_essential(setting));
        }
        if (why != NULL) {
            return;
        }
        used = true;
    }
    if (used) {
        use_setting(live, setting);
    }
}

static bool
begins_with_one_of(const char *name, const char *const *prefixes)
{
    for (size_t i = 0; prefixes[i] != NULL; i++) {
        if (g_str_has_prefix(name, prefixes[i])) {
            return true;
        }
    }
    return false;
}

/* Only settings of behaviour pass. A file must not make the server write elsewhere, load code
 * or connect to another one. */
static const char *
refuse_other(const SimLive *live, const SimRedisSetting *setting)
{
    static const char *const passed[] = {
        "cluster-",       "repl-",        "replica-",   "slave-",     "min-",
        "dual-channel-",  "appendonly",   "aof-",       "auto-aof-",  "no-appendfsync-",
        "save",           "stop-writes-", "rdbc",       "hz",         "dynamic-hz",
        "active",         "lazyfree-",    "lfu-",       "maxmemory-", "hash-max-",
        "client-output-", "tcp-",         "io-threads", NULL};
    static const char *const reserved[] = {
        "cluster-enabled",   "cluster-config-file", "cluster-port",        "cluster-announce-",
        "replica-announce-", "slave-announce-",     "aof-rewrite-cpulist", NULL};

    if (!begins_with_one_of(setting->name, passed) ||
        begins_with_one_of(setting->name, reserved)) {
        return "the run itself sets up the files, addresses and processes of its nodes";
    }
    if (setting->value == NULL || strstr(setting->value, "--") != NULL ||
        strpbrk(setting->value, "\r\n") != NULL) {
        return "write its value on one line, as redis.conf has it";
    }
    return refuse_argument(live, setting->name, setting->value);
}

static void
check_others(SimLive *live)
{
    for (const SimRedisSetting *setting = live->scenario->redis_settings; setting != NULL;
         setting = setting->next) {
        const char *why = refuse_other(live, setting);

        sim_live_refuse(live, setting->file, setting->where, setting->name, why, true);
        if (why == NULL) {
            g_ptr_array_add(live->redis->others, (gpointer)(uintptr_t)setting);
        }
    }
}

/* ---- the cluster and its surroundings */

static void
check_section(SimLive *live, const ConfigNode *root, const char *name, const char *why)
{
    const ConfigNode *key = config_node_find(root, name);

    if (key != NULL) {
        refuse_key(live, key, name, why, true);
    }
}

static void
check_nodes_and_links(SimLive *live)
{
    const SimScenario *scenario = live->scenario;

    for (unsigned i = 0; i < scenario->node_count; i++) {
        if (scenario->nodes[i].role == ORR_ROLE_WITNESS) {
            sim_live_refuse(live, scenario->path, scenario->nodes[i].where, "witnesses",
                            "only primaries with slots vote", false);
            break;
        }
    }
    for (unsigned i = 0; i < scenario->link_count; i++) {
        unsigned given = scenario->links[i].link.given;
        const char *text = (given & SIM_LINK_DUPLICATE) != 0 ? "duplicate"
                           : (given & SIM_LINK_REORDER) != 0 ? "reorder"
                           : (given & SIM_LINK_QUEUE) != 0   ? "queue"
                                                             : NULL;

        sim_live_refuse(live, scenario->path, scenario->links[i].where, text,
                        text != NULL ? TCP_HIDES : NULL, true);
    }
    if (scenario->settings.planted != 0) {
        fprintf(stderr, "orrery: --plant needs orreryd, not %s\n", live->server);
        live->refusals++;
        live->skip_would_fail = true;
    }
}

/* The scenario has the values of the settings, and only its text has their places. */
void
sim_redis_check_cluster(SimLive *live, const SimOverrides *overrides)
{
    const SimScenario *scenario = live->scenario;
    ConfigProblems *problems = config_problems_new();
    ConfigTree *tree = sim_scenario_tree(scenario->path, scenario->text, scenario->text_size,
                                         overrides, problems);
    const ConfigNode *root = config_tree_root(tree);

    for (size_t i = 0; config_setting_at(i) != NULL; i++) {
        const ConfigSetting *setting = config_setting_at(i);

        check_setting(live, setting, find_written(config_node_find(root, "cluster"), setting));
    }
    check_others(live);
    check_nodes_and_links(live);
    check_section(live, root, "disk", "the disk is the machine's own");
    check_section(live, root, "clocks", "the clock is the machine's own");
    config_tree_free(tree);
    config_problems_free(problems);
}

/* ---- commands */

static const char *
undoable_start(const SimLive *live, const SimSentence *command)
{
    const SimValue *part = &command->part[SIM_PART_SETTINGS];

    if (sim_sentence_has(command, SIM_PART_WHOM)) {
        return "a node of a cluster takes no `replicaof`; say `admin NODE CLUSTER REPLICATE "
               "NODE`";
    }
    for (unsigned i = 0; part->type == SIM_VALUE_SETTINGS && i < part->setting_count; i++) {
        const char *why =
            refuse_value(live, part->settings[i].setting, part->settings[i].value);

        if (why != NULL) {
            return why;
        }
        use_setting(live, part->settings[i].setting);
    }
    return NULL;
}

/* Other commands are sent as they stand, and the story has the server's answer. */
static const char *
undoable_admin(const char *line)
{
    static const char *const ours[] = {"BOOTSTRAP", "FORGET-LOST", "LEDGER", "REBALANCE", NULL};
    g_auto(GStrv) words = g_regex_split_simple("[ \t]+", line, 0, 0);
    guint count = g_strv_length(words);

    if ((count > 0 && g_ascii_strcasecmp(words[0], "AUDIT") == 0) ||
        (count > 1 && g_ascii_strcasecmp(words[0], "CLUSTER") == 0 &&
         is_one_of(words[1], ours))) {
        return "only orreryd has this command";
    }
    if (count < 2 || g_ascii_strcasecmp(words[0], "CONFIG") != 0 ||
        g_ascii_strcasecmp(words[1], "SET") != 0) {
        return NULL;
    }
    for (guint i = 2; i < count; i += 2) {
        const ConfigSetting *setting = config_setting_find(words[i]);

        if (setting != NULL &&
            (setting->redis == NULL || strcmp(words[i], "active-replica") == 0)) {
            return NO_SUCH_SETTING;
        }
        if (setting != NULL && config_setting_alias(setting) != NULL &&
            strcmp(words[i], setting->name) == 0) {
            return "write the server's own name of this setting";
        }
    }
    return NULL;
}

const char *
sim_redis_undoable(const SimLive *live, const SimSentence *command)
{
    switch ((int)command->kind) {
    case SIM_COMMAND_DROP:
        return "a TCP connection cannot drop single messages; say `cut` or `loss`";
    case SIM_COMMAND_DUPLICATE:
    case SIM_COMMAND_REORDER:
        return TCP_HIDES;
    case SIM_COMMAND_KILL:
    case SIM_COMMAND_POWER_OFF:
        if (sim_sentence_has(command, SIM_PART_DISK) &&
            (command->part[SIM_PART_DISK].choice == SIM_DISK_LOSE_CONFIG ||
             command->part[SIM_PART_DISK].choice == SIM_DISK_LOSE_RAFT)) {
            return "only orreryd has these files; say `losing data` or `losing disk`";
        }
        return sim_sentence_has(command, SIM_PART_DISK) &&
                       command->part[SIM_PART_DISK].choice == SIM_DISK_LOSE_ID
                   ? "say `losing disk`, which gives this server a new id"
                   : NULL;
    case SIM_COMMAND_STOP:
        return sim_sentence_has(command, SIM_PART_CHOICE)
                   ? "only orreryd hands over when it is stopped; say `failover` first"
                   : NULL;
    case SIM_COMMAND_START:
    case SIM_COMMAND_RESTART:
        return undoable_start(live, command);
    case SIM_COMMAND_ADMIN:
        return undoable_admin(command->part[SIM_PART_TEXT].text);
    default:
        return sim_kind_is_of_rebalancing(command->kind)
                   ? "only orreryd keeps a plan; say `migrate slots A..B from NODE to NODE`"
                   : NULL;
    }
}

/* ---- checks and triggers */

static const char *
needs_log(const SimRedis *self)
{
    return self->log_is_known ? NULL : "the log of this version of the server is not known";
}

static const char *
unseen_decision(const SimRedis *self, OrrTraceKind kind)
{
    switch ((int)kind) {
    case ORR_TRACE_BOOTED:
    case ORR_TRACE_MEMBER_ADDED:
    case ORR_TRACE_MEMBER_FORGOTTEN:
    case ORR_TRACE_SUSPECTED:
    case ORR_TRACE_TRUSTED:
    case ORR_TRACE_FAILED:
    case ORR_TRACE_RECOVERED_PEER:
    case ORR_TRACE_PROMOTED:
    case ORR_TRACE_DEMOTED:
    case ORR_TRACE_FENCED:
    case ORR_TRACE_SERVING:
    case ORR_TRACE_CLUSTER_STATE:
        return NULL;
    case ORR_TRACE_STOOD:
    case ORR_TRACE_VOTED:
    case ORR_TRACE_VOTE_DENIED:
    case ORR_TRACE_ATTEMPT_EXPIRED:
    case ORR_TRACE_SYNC_FULL_BEGUN:
    case ORR_TRACE_SYNC_FULL_DONE:
    case ORR_TRACE_SYNC_PARTIAL:
        return needs_log(self);
    default:
        return "this server does not log that decision";
    }
}

static const char *
unseen_reached(const SimRedis *self, SimReached what)
{
    switch ((int)what) {
    case SIM_REACHED_FULL_SYNC:
    case SIM_REACHED_PARTIAL_SYNC:
    case SIM_REACHED_VOTE_DENIED:
        return needs_log(self);
    case SIM_REACHED_EPOCH_COLLISION:
    case SIM_REACHED_TORN_WRITE:
    case SIM_REACHED_FRAME_REFUSED:
        return "this server does not log that";
    default:
        return NULL;
    }
}

const char *
sim_redis_unseen(const SimRedis *self, const SimSentence *sentence)
{
    unsigned choice = sentence->part[SIM_PART_CHOICE].choice;

    switch ((int)sentence->kind) {
    case SIM_CHECK_LOST_IN_LEDGER:
    case SIM_CHECK_LEDGER_COUNT:
        return NO_LEDGER;
    case SIM_CHECK_REFUSED_FRAMES:
        return "this server does not count refused frames";
    case SIM_CHECK_NEVER_EMPTIED:
        return "a node can drop its keys and get others between two looks at it";
    case SIM_CHECK_ONE_WINNER_PER_EPOCH:
    case SIM_CHECK_ONE_VOTE_PER_EPOCH:
    case SIM_CHECK_FULL_SYNCS:
    case SIM_CHECK_FULL_SYNCS_AT_ONCE:
    case SIM_CHECK_FULL_SYNCS_PER_REPLICA:
    case SIM_CHECK_ELECTIONS:
    case SIM_CHECK_EXPIRED_ATTEMPTS:
    case SIM_TRIGGER_STANDS:
    case SIM_TRIGGER_VOTES:
    case SIM_TRIGGER_SYNC_BEGINS:
        return needs_log(self);
    case SIM_CHECK_REACHED:
        return unseen_reached(self, (SimReached)choice);
    case SIM_TRIGGER_TRACE:
        return unseen_decision(self, (OrrTraceKind)choice);
    default:
        return NULL;
    }
}
