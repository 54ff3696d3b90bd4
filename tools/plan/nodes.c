#include "nodes.h"

#include "cli/fault.h"
#include "protocol/node_line.h"
#include "remote/access.h"
#include <brief.h>
#include <string.h>

#define LINE_SIZE_MAX (4u << 20)

/* The line that is being read, for messages. */
typedef struct Place {
    const char *path;
    size_t line;
    bool broken; /* a failed node may own slots */
} Place;

static void
clear_node(gpointer data)
{
    SimPlanNode *node = data;

    g_free(node->address);
    g_free(node->host);
    g_free(node->ip);
    g_free(node->zone);
}

static void
clear_warning(gpointer data)
{
    g_free(((SimPlanWarning *)data)->text);
}

static SimPlanNodes *
nodes_new(void)
{
    SimPlanNodes *self = g_new0(SimPlanNodes, 1);

    self->nodes = g_array_new(FALSE, TRUE, sizeof(SimPlanNode));
    g_array_set_clear_func(self->nodes, clear_node);
    self->replicas = g_array_new(FALSE, TRUE, sizeof(SimPlanNode));
    g_array_set_clear_func(self->replicas, clear_node);
    self->shards = g_array_new(FALSE, TRUE, sizeof(OrrPlanShard));
    self->zones = g_ptr_array_new_with_free_func(g_free);
    self->open = g_array_new(FALSE, TRUE, sizeof(SimPlanOpen));
    self->warnings = g_array_new(FALSE, TRUE, sizeof(SimPlanWarning));
    g_array_set_clear_func(self->warnings, clear_warning);
    memset(self->owner, 0xff, sizeof self->owner);
    return self;
}

void
sim_plan_nodes_free(SimPlanNodes *self)
{
    if (self != NULL) {
        g_array_unref(self->nodes);
        g_array_unref(self->replicas);
        g_array_unref(self->shards);
        g_array_unref(self->open);
        g_array_unref(self->warnings);
        g_ptr_array_unref(self->zones);
        g_free(self);
    }
}

static bool
claim(SimPlanNodes *self, OrrSlotRange range, const Place *place, GError **error)
{
    uint16_t owner = (uint16_t)(self->nodes->len - 1);

    for (uint32_t slot = range.first; slot <= range.last; slot++) {
        if (self->owner[slot] != ORR_SLOT_UNOWNED) {
            g_set_error(error, SIM_FAULT, SIM_FAULT_DATA,
                        "%s:%zu:1: slot %u has two owners, %s and %s", place->path, place->line,
                        (unsigned)slot, sim_plan_node(self, self->owner[slot])->address,
                        sim_plan_node(self, owner)->address);
            return false;
        }
        self->owner[slot] = owner;
    }
    return true;
}

static bool
read_slots(SimPlanNodes *self, const SimNodeLine *line, const Place *place, GError **error)
{
    for (guint i = 0; i < line->ranges_before_bad; i++) {
        if (!claim(self, g_array_index(line->ranges, OrrSlotRange, i), place, error)) {
            return false;
        }
    }
    if (line->bad_range != NULL) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_DATA, "%s:%zu:1: '%s' is no range of slots",
                    place->path, place->line, line->bad_range);
        return false;
    }
    for (guint i = 0; i < line->open->len; i++) {
        const SimOpenSlot *told = &g_array_index(line->open, SimOpenSlot, i);
        SimPlanOpen open = {told->slot, self->nodes->len - 1, told->importing, ""};

        g_strlcpy(open.peer, told->peer, sizeof open.peer);
        g_array_append_val(self->open, open);
    }
    return true;
}

/* The host name gets the port of the address. */
static void
read_address(SimPlanNode *node, const SimNodeLine *line)
{
    node->address = line->ip != NULL ? config_brief(line->address) : g_strdup(node->id);
    node->ip = line->ip != NULL ? config_brief(line->ip) : NULL;
    node->port = line->port;
    node->zone = g_strdup(line->zone);
    node->no_failover = sim_node_line_has(line, "nofailover");
    if (line->host_name != NULL) {
        node->host = g_strconcat(line->host_name, strrchr(line->address, ':'), NULL);
    }
}

static bool
read_node(SimPlanNodes *self, const char *text, const Place *place, GError **error)
{
    g_autoptr(SimNodeLine) line = sim_node_line_new(text);
    OrrPlanShard shard = {.weight = 1, .room_bytes = ORR_PLAN_ANY_ROOM};
    SimPlanNode node = {0};

    if (line == NULL || orr_id_parse(orr_bytes_of_string(line->id), &shard.id) != ORR_OK) {
        g_set_error(
            error, SIM_FAULT, SIM_FAULT_DATA,
            "%s:%zu:1: this is no line of CLUSTER NODES, such as\n  "
            "07c37dfeb235213a872192d90877d0cd55635b91 127.0.0.1:7001@17001 master - 0 0 1 "
            "connected 0-5460",
            place->path, place->line);
        return false;
    }
    orr_id_format(&shard.id, node.id);
    if (sim_node_line_has(line, "slave")) {
        read_address(&node, line);
        g_strlcpy(node.primary, line->primary, sizeof node.primary);
        node.failed = sim_node_line_has(line, "fail") || sim_node_line_has(line, "noaddr");
        g_array_append_val(self->replicas, node);
        return true;
    }
    if (!sim_node_line_has(line, "master") || sim_node_line_has(line, "handshake")) {
        return true;
    }
    if (self->nodes->len == ORR_PLAN_SHARDS_MAX) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_DATA, "%s:%zu:1: more than %u primaries",
                    place->path, place->line, ORR_PLAN_SHARDS_MAX);
        return false;
    }
    read_address(&node, line);
    node.new = !line->lists_slots;
    node.suspected = sim_node_line_has(line, "fail?");
    node.failed = sim_node_line_has(line, "fail") || sim_node_line_has(line, "noaddr") ||
                  (node.suspected && node.new);
    g_array_append_val(self->nodes, node);
    g_array_append_val(self->shards, shard);
    if (!read_slots(self, line, place, error)) {
        return false;
    }
    if (node.failed && line->lists_slots && !place->broken) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_DATA,
                    "%s:%zu:1: %s has failed and owns slots; repair the cluster first",
                    place->path, place->line, node.address);
        return false;
    }
    return true;
}

/* Some clients print the whole list in quotes on one line, with \n between the nodes. */
static bool
read_line(SimPlanNodes *self, const char *line, const Place *place, GError **error)
{
    g_auto(GStrv) entries = g_strsplit(line, "\\n", -1);

    for (char **entry = entries; *entry != NULL; entry++) {
        if (!sim_node_line_is_blank(*entry) && !read_node(self, *entry, place, error)) {
            return false;
        }
    }
    return true;
}

/* Prompts and notices are skipped. A line that may be a piece of an entry is not: it begins
 * with an id, has an epoch and the state of a link, or has only slots. Skipping it would lose a
 * node or its slots. */
#define PIECE_OF_ENTRY "^[\\s\"]*[0-9a-f]{20}|\\d (dis)?connected\\b|^[\\s\\d-]++$"

static SimPlanNodes *
parse(const char *path, const char *text, bool broken, GError **error)
{
    g_autoptr(SimPlanNodes) self = nodes_new();
    g_autoptr(GRegex) piece = g_regex_new(PIECE_OF_ENTRY, G_REGEX_RAW, 0, NULL);
    bool has_entries = strstr(text, "connected") != NULL;
    Place place = {path, 1, broken};

    for (const char *at = text; *at != '\0'; place.line++) {
        size_t size = strcspn(at, "\n");
        g_autofree char *line = g_strndup(at, size);

        if (size > LINE_SIZE_MAX) {
            g_set_error(error, SIM_FAULT, SIM_FAULT_DATA,
                        "%s:%zu:1: this line is too long for CLUSTER NODES", path, place.line);
            return NULL;
        }
        if ((!has_entries || g_regex_match(piece, line, 0, NULL)) &&
            !read_line(self, line, &place, error)) {
            return NULL;
        }
        at += size + (at[size] != '\0');
    }
    if (self->nodes->len == 0) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_DATA, "%s:1:1: there is no primary in it",
                    path);
        return NULL;
    }
    return g_steal_pointer(&self);
}

SimPlanNodes *
sim_plan_nodes_parse(const char *path, const char *text, GError **error)
{
    return parse(path, text, false, error);
}

SimPlanNodes *
sim_plan_nodes_parse_broken(const char *text)
{
    return parse("CLUSTER NODES", text, true, NULL);
}

SimPlanNodes *
sim_plan_nodes_read(const char *path, GError **error)
{
    bool piped = path == NULL || strcmp(path, "-") == 0;
    size_t size = 0;
    g_autofree char *text = sim_fault_read_text(piped ? NULL : path, &size, error);

    if (text == NULL && !piped && strchr(path, ':') != NULL) {
        g_prefix_error(error, "this is neither an address such as 127.0.0.1:7001 nor a file: ");
    }
    return text == NULL ? NULL
                        : sim_plan_nodes_parse(piped ? "standard input" : path, text, error);
}

bool
sim_plan_is_cluster(const char *word)
{
    return word != NULL && sim_access_is_address(word) &&
           !g_file_test(word, G_FILE_TEST_EXISTS);
}

/* A better match hides the worse ones. */
typedef enum Match { MATCH_NONE, MATCH_PREFIX, MATCH_FAILED, MATCH_EXACT } Match;

static Match
match_of(const SimPlanNode *node, const char *name)
{
    if (strcmp(node->id, name) == 0) {
        return MATCH_EXACT;
    }
    if (sim_access_same_address(node->address, name) || g_strcmp0(node->host, name) == 0) {
        return node->failed ? MATCH_FAILED : MATCH_EXACT;
    }
    return name[0] != '\0' && g_str_has_prefix(node->id, name) ? MATCH_PREFIX : MATCH_NONE;
}

static const char *
address_of(const SimPlanNodes *self, const char *id)
{
    for (uint32_t i = 0; i < self->nodes->len; i++) {
        if (strcmp(sim_plan_node(self, i)->id, id) == 0) {
            return sim_plan_node(self, i)->address;
        }
    }
    return "another node";
}

static void
set_not_found(const SimPlanNodes *self, const char *name, GError **error)
{
    for (guint i = 0; i < self->replicas->len; i++) {
        const SimPlanNode *replica = &g_array_index(self->replicas, SimPlanNode, i);

        if (match_of(replica, name) != MATCH_NONE) {
            g_set_error(
                error, SIM_FAULT, SIM_FAULT_USAGE,
                "'%s' is a replica of %s. After a failover, name that primary. Redis and "
                "Valkey also make a node a replica when its drain is complete; CLUSTER RESET "
                "and MEET make it an empty primary again",
                name, address_of(self, replica->primary));
            return;
        }
    }
    g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                "there is no primary '%s'; give its address or id", name);
}

int
sim_plan_nodes_find(const SimPlanNodes *self, const char *name, GError **error)
{
    Match best = MATCH_NONE;
    int found = -1;
    bool several = false;

    for (uint32_t i = 0; i < self->nodes->len; i++) {
        Match match = match_of(sim_plan_node(self, i), name);

        if (match != MATCH_NONE && match >= best) {
            several = match == best;
            best = match;
            found = (int)i;
        }
    }
    if (several) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "'%s' names several primaries; give the whole id", name);
    } else if (found == -1) {
        set_not_found(self, name, error);
    }
    return several ? -1 : found;
}

bool
sim_plan_nodes_add(SimPlanNodes *self, const char *name, GError **error)
{
    OrrPlanShard shard = {.id = orr_id_of_name(orr_bytes_of_string(name)),
                          .weight = 1,
                          .room_bytes = ORR_PLAN_ANY_ROOM};
    SimPlanNode node = {.new = true};

    for (uint32_t i = 0; i < self->nodes->len; i++) {
        Match match = match_of(sim_plan_node(self, i), name);

        if (match == MATCH_EXACT ||
            (match == MATCH_PREFIX && sim_plan_node(self, i)->drained)) {
            sim_plan_node(self, i)->new = true;
            return true;
        }
    }
    if (name[0] == '\0' || self->nodes->len == ORR_PLAN_SHARDS_MAX) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    name[0] == '\0' ? "--add wants names, such as 10.0.0.4:6379"
                                    : "a plan has at most 4096 primaries");
        return false;
    }
    orr_id_format(&shard.id, node.id);
    node.address = config_brief(name);
    g_array_append_val(self->nodes, node);
    g_array_append_val(self->shards, shard);
    return true;
}

uint32_t
sim_plan_nodes_zone(SimPlanNodes *self, const char *name)
{
    guint index = 0;

    if (!g_ptr_array_find_with_equal_func(self->zones, name, g_str_equal, &index)) {
        index = self->zones->len;
        g_ptr_array_add(self->zones, g_strdup(name));
    }
    return index + 1;
}
