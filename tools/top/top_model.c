/* From answers to nodes, and from changes to news. */
#include <string.h>
#include <time.h>

#include "protocol/node_line.h"
#include "top.h"

Top *
top_new(const char *host, uint16_t port, const SimAccess *access)
{
    Top *top = g_new0(Top, 1);

    top->nodes = g_ptr_array_new_with_free_func(top_node_free);
    top->news = g_ptr_array_new_with_free_func(g_free);
    top->access = access;
    (void)top_add_node(top, host, port);
    return top;
}

void
top_free(Top *top)
{
    g_ptr_array_unref(top->nodes);
    g_ptr_array_unref(top->news);
    g_free(top);
}

TopNode *
top_add_node(Top *top, const char *host, uint16_t port)
{
    TopNode *node = g_new0(TopNode, 1);

    g_strlcpy(node->host, host, sizeof node->host);
    node->port = port;
    g_ptr_array_add(top->nodes, node);
    return node;
}

void
top_node_free(gpointer data)
{
    TopNode *node = data;

    sim_link_free(node->link);
    for (unsigned i = 0; i < TOP_ANSWERS; i++) {
        g_free(node->text[i]);
    }
    g_free(node);
}

TopNode *
top_find(const Top *top, const char *id)
{
    for (guint i = 0; i < top->nodes->len; i++) {
        TopNode *node = g_ptr_array_index(top->nodes, i);

        if (node->id[0] != '\0' && strcmp(node->id, id) == 0) {
            return node;
        }
    }
    return NULL;
}

double
top_rate(const TopNode *node)
{
    gint64 took = node->at_us - node->before_us;

    if (node->before_us == 0 || took <= 0 || node->facts.commands < node->before.commands) {
        return 0; /* nothing to compare with, or it began anew */
    }
    return (double)(node->facts.commands - node->before.commands) * 1e6 / (double)took;
}

/* CLUSTER NODES has no flag for a witness, and lists it as a primary without slots. */
const char *
top_role(const TopNode *node)
{
    if (node->primary[0] != '\0') {
        return "replica";
    }
    return node->facts.replica && node->slots == 0 ? "witness" : "primary";
}

gint64
top_lag(const Top *top, const TopNode *node)
{
    const TopNode *primary = top_find(top, node->primary);

    if (primary == NULL || !primary->answered || !node->answered) {
        return -1;
    }
    return MAX((gint64)(primary->facts.offset - node->facts.offset), 0);
}

/* ---- INFO */

static const char *
field(const char *text, const char *name)
{
    size_t size = strlen(name);

    for (const char *at = strstr(text, name); at != NULL; at = strstr(at + 1, name)) {
        if ((at == text || at[-1] == '\n') && at[size] == ':') {
            return at + size + 1;
        }
    }
    return NULL;
}

static uint64_t
number(const char *text, const char *name)
{
    const char *value = field(text, name);

    return value != NULL ? g_ascii_strtoull(value, NULL, 10) : 0;
}

static bool
word_is(const char *text, const char *name, const char *word)
{
    const char *value = field(text, name);

    return value != NULL && strncmp(value, word, strlen(word)) == 0;
}

/* Copies the printable start of a value, so that a server cannot steer the terminal. */
static void
copy_field(const char *text, const char *name, char *to, size_t size)
{
    const char *value = field(text, name);
    size_t used = 0;

    for (; value != NULL && used + 1 < size && g_ascii_isprint(value[used]); used++) {
        to[used] = value[used];
    }
    to[used] = '\0';
}

static void
read_raft(TopRaft *raft, const char *cluster)
{
    copy_field(cluster, "cluster_raft_role", raft->role, sizeof raft->role);
    copy_field(cluster, "cluster_raft_voters", raft->voters, sizeof raft->voters);
    copy_field(cluster, "cluster_raft_waits_for", raft->waits_for, sizeof raft->waits_for);
    raft->term = number(cluster, "cluster_raft_term");
    raft->applied = number(cluster, "cluster_raft_applied");
    raft->lag = number(cluster, "cluster_raft_lag");
}

static void
read_facts(TopNode *node)
{
    const char *info = node->text[TOP_ANSWER_INFO];
    const char *cluster =
        node->text[TOP_ANSWER_CLUSTER_INFO] != NULL ? node->text[TOP_ANSWER_CLUSTER_INFO] : "";

    node->facts = (TopFacts){
        .commands = number(info, "total_commands_processed"),
        .memory = number(info, "used_memory"),
        .memory_max = number(info, "maxmemory"),
        .clients = number(info, "connected_clients"),
        .offset = number(info, "master_repl_offset"),
        .uptime_s = number(info, "uptime_in_seconds"),
        .replica = word_is(info, "role", "slave"),
        .link_up = word_is(info, "master_link_status", "up"),
        .loading =
            word_is(info, "loading", "1") || word_is(info, "master_sync_in_progress", "1"),
        .cluster_ok = word_is(cluster, "cluster_state", "ok"),
        .epoch = number(cluster, "cluster_current_epoch"),
    };
    read_raft(&node->facts.raft, cluster);
    if (field(info, "slave_repl_offset") != NULL) {
        node->facts.offset = number(info, "slave_repl_offset");
    }
    for (const char *at = strstr(info, "\ndb"); at != NULL; at = strstr(at + 1, "\ndb")) {
        const char *keys = at + 1 + strspn(at + 1, "db0123456789");

        if (g_str_has_prefix(keys, ":keys=")) {
            node->facts.keys += g_ascii_strtoull(keys + strlen(":keys="), NULL, 10);
        }
    }
}

/* ---- news */

static void G_GNUC_PRINTF(2, 3) tell(Top *top, const char *format, ...)
{
    time_t now = time(NULL);
    struct tm parts;
    char stamp[16];
    va_list arguments;
    g_autofree char *text = NULL;

    if (top->samples == 0) {
        return; /* the first look is no news */
    }
    (void)localtime_r(&now, &parts);
    (void)strftime(stamp, sizeof stamp, "%H:%M:%S", &parts);
    va_start(arguments, format);
    text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    g_ptr_array_add(top->news, g_strdup_printf("%s  %s", stamp, text));
    if (top->news->len > TOP_NEWS_MAX) {
        g_ptr_array_remove_index(top->news, 0);
    }
}

static void
name_of(const TopNode *node, char *text, size_t size)
{
    g_snprintf(text, (gulong)size, "%s:%u", node->host, node->port);
}

/* ---- CLUSTER NODES */

static uint32_t
count_slots(const SimNodeLine *line)
{
    uint32_t count = 0;

    for (guint i = 0; i < line->ranges->len; i++) {
        OrrSlotRange range = g_array_index(line->ranges, OrrSlotRange, i);

        count += (uint32_t)(range.last - range.first + 1);
    }
    return count;
}

static const char *
state_of(const SimNodeLine *line)
{
    static const char *const names[] = {"handshake", "noaddr", "fail?", "fail"};

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        if (sim_node_line_has(line, names[i])) {
            return names[i];
        }
    }
    return "ok";
}

/* Without brackets; empty for a node that is alone and does not know its ip. */
static char *
host_of(const SimNodeLine *line)
{
    const char *ip = line->ip != NULL ? line->ip + (line->ip[0] == '[') : "";

    return g_strndup(ip, strcspn(ip, "]"));
}

static TopNode *
node_of(Top *top, const char *id, const char *host, uint16_t port)
{
    TopNode *node = top_find(top, id);

    for (guint i = 0; node == NULL && i < top->nodes->len; i++) {
        TopNode *other = g_ptr_array_index(top->nodes, i);

        if (other->id[0] == '\0' && other->port == port) {
            node = other; /* the one that was named on the command line */
        }
    }
    if (node == NULL && top->nodes->len < TOP_NODES_MAX) {
        node = top_add_node(top, host, port);
        if (top->samples > 0) {
            tell(top, "%s:%u is new", host, port);
        }
    }
    return node;
}

static void
tell_changes(Top *top, const TopNode *node, const char *state, const char *primary,
             uint32_t slots, uint64_t epoch)
{
    char name[96];

    name_of(node, name, sizeof name);
    if (strcmp(node->state, state) != 0) {
        tell(top, "%s: %s → %s", name, node->state, state);
    }
    if (node->primary[0] != '\0' && primary[0] == '\0') {
        tell(top, "%s became primary, epoch %" G_GUINT64_FORMAT, name, epoch);
    } else if (node->primary[0] == '\0' && primary[0] != '\0') {
        /* The others list a dead primary as a replica of its successor. */
        tell(top, "%s %s %.8s", name,
             node->answered && node->facts.replica ? "became a replica of" : "was replaced by",
             primary);
    } else if (strcmp(node->primary, primary) != 0) {
        tell(top, "%s now follows %.8s", name, primary);
    }
    if (node->slots != slots) {
        tell(top, "%s: %u → %u slots", name, node->slots, slots);
    }
}

static void
take_line(Top *top, const SimNodeLine *line)
{
    const char *primary = line->primary;
    uint32_t slots = count_slots(line);
    uint64_t epoch = line->epoch;
    const char *state = state_of(line);
    g_autofree char *host = host_of(line);
    TopNode *node = line->port != 0 ? node_of(top, line->id, host, line->port) : NULL;

    if (node == NULL) {
        return;
    }
    if (node->id[0] != '\0') {
        tell_changes(top, node, state, primary, slots, epoch);
    }
    g_strlcpy(node->id, line->id, sizeof node->id);
    if (host[0] != '\0') {
        g_strlcpy(node->host, host, sizeof node->host);
    }
    node->port = line->port;
    g_strlcpy(node->state, state, sizeof node->state);
    g_strlcpy(node->primary, primary, sizeof node->primary);
    node->shard_epoch = epoch;
    node->slots = slots;
    node->listed = true;
}

static void
take_map(Top *top, const char *text)
{
    g_autoptr(GPtrArray) lines = sim_node_lines_new(text);

    for (guint i = 0; i < top->nodes->len; i++) {
        ((TopNode *)g_ptr_array_index(top->nodes, i))->listed = false;
    }
    for (guint i = 0; i < lines->len; i++) {
        take_line(top, lines->pdata[i]);
    }
    for (guint i = top->nodes->len; i-- > 0;) {
        TopNode *node = g_ptr_array_index(top->nodes, i);
        char name[96];

        if (!node->listed && node->id[0] != '\0') {
            name_of(node, name, sizeof name);
            tell(top, "%s is forgotten", name);
            g_ptr_array_remove_index(top->nodes, i);
        }
    }
}

/* FNV-1a. */
static uint64_t
hash_text(const char *text, size_t size, uint64_t seed)
{
    uint64_t hash = UINT64_C(0xcbf29ce484222325) ^ seed;

    for (size_t i = 0; i < size; i++) {
        hash = (hash ^ (uint8_t)text[i]) * UINT64_C(0x100000001b3);
    }
    return hash;
}

/* Who owns what, in any order of lines: equal for nodes that agree. */
static uint64_t
hash_of_map(const char *text)
{
    g_autoptr(GPtrArray) lines = sim_node_lines_new(text);
    uint64_t sum = 0;

    for (guint i = 0; i < lines->len; i++) {
        const SimNodeLine *line = lines->pdata[i];
        const GArray *ranges = line->ranges;

        if (ranges->len > 0) {
            sum += hash_text(line->id, strlen(line->id),
                             hash_text(ranges->data, ranges->len * sizeof(OrrSlotRange), 0));
        }
    }
    return sum;
}

/* ---- all together */

/* Whose map is believed: of those who see the cluster well the one of the greatest epoch. */
static TopNode *
best_witness(Top *top)
{
    TopNode *best = NULL;

    for (guint i = 0; i < top->nodes->len; i++) {
        TopNode *node = g_ptr_array_index(top->nodes, i);

        if (!node->answered || node->text[TOP_ANSWER_CLUSTER_NODES] == NULL) {
            continue;
        }
        if (best == NULL || node->facts.cluster_ok > best->facts.cluster_ok ||
            (node->facts.cluster_ok == best->facts.cluster_ok &&
             node->facts.epoch > best->facts.epoch)) {
            best = node;
        }
    }
    return best;
}

static gint
compare_nodes(gconstpointer a, gconstpointer b)
{
    const TopNode *one = *(const TopNode *const *)a;
    const TopNode *other = *(const TopNode *const *)b;
    const char *shard = one->primary[0] != '\0' ? one->primary : one->id;
    const char *other_shard = other->primary[0] != '\0' ? other->primary : other->id;
    int order = strcmp(shard, other_shard);

    if (order == 0) {
        order = (one->primary[0] != '\0') - (other->primary[0] != '\0');
    }
    return order != 0 ? order : strcmp(one->id, other->id);
}

static void
count_views(Top *top)
{
    GHashTable *seen = g_hash_table_new(g_int64_hash, g_int64_equal);

    for (guint i = 0; i < top->nodes->len; i++) {
        TopNode *node = g_ptr_array_index(top->nodes, i);

        if (node->answered && node->text[TOP_ANSWER_CLUSTER_NODES] != NULL) {
            node->view = hash_of_map(node->text[TOP_ANSWER_CLUSTER_NODES]);
            (void)g_hash_table_add(seen, &node->view);
        }
    }
    top->views = g_hash_table_size(seen);
    g_hash_table_unref(seen);
}

static void
note_answers(Top *top)
{
    bool was_ok = top->cluster_ok;

    top->answered = 0;
    top->cluster_ok = false;
    for (guint i = 0; i < top->nodes->len; i++) {
        TopNode *node = g_ptr_array_index(top->nodes, i);

        if (node->answered) {
            read_facts(node);
            top->answered++;
            top->epoch = MAX(top->epoch, node->facts.epoch);
            top->cluster_ok = top->cluster_ok || node->facts.cluster_ok;
        }
    }
    if (was_ok != top->cluster_ok) {
        tell(top, "the cluster is %s", top->cluster_ok ? "ok" : "not ok in anybody's view");
    }
}

static void
note_leader(Top *top)
{
    TopLog log = top_log(top);

    if (log.leader != NULL && log.term != top->told_term) {
        if (top->told_term != 0 || top->samples > 1) { /* the first look takes two samples */
            tell(top, "%s:%u leads term %" G_GUINT64_FORMAT, log.leader->host, log.leader->port,
                 log.term);
        }
        top->told_term = log.term;
    }
}

void
top_understand(Top *top)
{
    TopNode *witness;

    note_answers(top);
    count_views(top);
    witness = best_witness(top);
    if (witness != NULL) {
        take_map(top, witness->text[TOP_ANSWER_CLUSTER_NODES]);
    }
    note_leader(top);
    top->slots_served = 0;
    for (guint i = 0; i < top->nodes->len; i++) {
        const TopNode *node = g_ptr_array_index(top->nodes, i);

        top->slots_served += strcmp(node->state, "fail") == 0 ? 0 : node->slots;
    }
    g_ptr_array_sort(top->nodes, compare_nodes);
    top->samples += witness != NULL;
}
