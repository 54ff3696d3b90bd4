#include "scan_check.h"

#include <string.h>

#include "protocol/node_line.h"

/* ---- keys that move */

static uint64_t
count_calls(const SimAnswer *info, const char *row)
{
    g_autofree char *value = sim_answer_info(info, row);

    return value != NULL && g_str_has_prefix(value, "calls=")
               ? g_ascii_strtoull(value + strlen("calls="), NULL, 10)
               : 0;
}

/* An orreryd also moves keys without a command. A script may move them with RESTORE. */
static uint64_t
count_moves(SimServers *servers, SimServer *server)
{
    const SimAnswer *nodes = sim_servers_call(servers, server, "CLUSTER NODES");
    bool imports = strstr(sim_answer_string(nodes), "-<-") != NULL;
    const SimAnswer *info = sim_servers_call(servers, server, "INFO all");

    return count_calls(info, "cmdstat_migrate") + count_calls(info, "cmdstat_restore-asking") +
           sim_answer_info_number(info, "orrery_keys_moved_in") +
           (imports ? count_calls(info, "cmdstat_restore") : 0);
}

/* A move of whole slots raises the epoch, also if the slots return to their owner. */
static uint64_t
stamp_moves(SimServers *servers)
{
    uint64_t epoch = 0;
    uint64_t moves = 0;

    for (guint i = 0; !servers->standalone && i < servers->all->len; i++) {
        SimServer *server = sim_server(servers, i);

        if (server->is_primary) {
            uint64_t known = sim_answer_info_number(
                sim_servers_call(servers, server, "CLUSTER INFO"), "cluster_current_epoch");

            epoch = MAX(epoch, known);
            moves += count_moves(servers, server);
        }
    }
    return epoch + moves;
}

uint64_t
sim_scan_check_moves(SimServers *servers, bool *is_open)
{
    static const char *const ROWS[] = {
        "cmdstat_cluster|setslot", "cmdstat_cluster|migrateslots", "cmdstat_cluster|migration",
        "cmdstat_cluster|delslots", "cmdstat_cluster|delslotsrange"};
    uint64_t moves = 0;

    for (guint i = 0; i < servers->all->len; i++) {
        SimServer *server = sim_server(servers, i);

        if (!server->is_primary) {
            continue;
        }

        const char *nodes =
            sim_answer_string(sim_servers_call(servers, server, "CLUSTER NODES"));

        *is_open |= strstr(nodes, "-<-") != NULL || strstr(nodes, "->-") != NULL;

        const SimAnswer *info = sim_servers_call(servers, server, "INFO all");

        moves += sim_answer_info_number(info, "orrery_keys_moved_in");
        for (size_t k = 0; k < G_N_ELEMENTS(ROWS); k++) {
            moves += count_calls(info, ROWS[k]);
        }
    }
    return moves;
}

/* ---- members of lww */

static bool
runs_lww(SimServers *servers, SimServer *server)
{
    return sim_answer_info_number(sim_servers_call(servers, server, "INFO lww"),
                                  "lww_active") != 0;
}

/* The primary waits a moment for the writes of the token, and then answers TRYAGAIN. */
static bool
has_unmerged_writes(SimServers *servers, SimServer *member)
{
    g_autoptr(SimAnswer) token = NULL;
    bool lacks;

    if (!runs_lww(servers, member)) {
        return false;
    }
    sim_servers_ask(servers, member, &token, "LWW TOKEN");
    sim_servers_wait(servers);
    if (sim_answer_is_error(token)) {
        /* A member whose disk has failed gives no token, and takes no more writes. */
        return sim_answer_has_code(token, "TRYAGAIN") ||
               sim_answer_info_number(sim_servers_call(servers, member, "INFO lww"),
                                      "lww_peers_behind") > 0;
    }
    sim_servers_ask(servers, member->primary, NULL, "LWW AFTER %b", sim_answer_bytes(token));
    lacks =
        sim_answer_has_code(sim_servers_call(servers, member->primary, "DBSIZE"), "TRYAGAIN");
    (void)sim_servers_call(servers, member->primary, "LWW AFTER %s", "");
    return lacks;
}

static char *
describe_unmerged(const SimServer *member)
{
    return g_strdup_printf("%s lacks writes of the member %s", member->primary->name,
                           member->name);
}

char *
sim_scan_check_members(SimServers *servers)
{
    for (guint i = 0; i < servers->all->len; i++) {
        SimServer *member = sim_server(servers, i);

        if (member->is_primary || member->primary == NULL ||
            !runs_lww(servers, member->primary)) {
            continue;
        }
        if (has_unmerged_writes(servers, member)) {
            return describe_unmerged(member);
        }
        if (member->trouble != NULL) {
            return g_strdup_printf("the member %s is out of reach (%s)", member->name,
                                   member->trouble);
        }
    }
    return NULL;
}

void
sim_scan_check_evictions(SimServers *servers, GPtrArray *warnings)
{
    for (guint i = 0; i < servers->all->len; i++) {
        SimServer *server = sim_server(servers, i);
        const SimAnswer *info = server->is_primary
                                    ? sim_servers_call(servers, server, "INFO all")
                                    : &sim_answer_none;

        if (sim_answer_info_number(info, "lww_peers") > 0 &&
            sim_answer_info_number(info, "evicted_keys") > 0) {
            g_autofree char *text = g_strdup_printf(
                "%s has evicted keys that another member may still have; such keys, "
                "or fields of a spread hash, are left out. `orrery audit` lists them",
                server->name);

            if (!g_ptr_array_find_with_equal_func(warnings, text, g_str_equal, NULL)) {
                g_ptr_array_add(warnings, g_steal_pointer(&text));
            }
        }
    }
}

/* ---- nodes that know other owners */

static bool
has_same_slots(const SimServers *servers, const SimNodeLine *line)
{
    for (guint i = 0; i < line->ranges->len; i++) {
        OrrSlotRange range = g_array_index(line->ranges, OrrSlotRange, i);

        for (uint32_t slot = range.first; slot <= range.last; slot++) {
            if (servers->owner[slot] == NULL ||
                strcmp(servers->owner[slot]->id, line->id) != 0) {
                return false;
            }
        }
    }
    return true;
}

static bool
is_unknown(const SimServers *servers, const SimNodeLine *line)
{
    return !sim_node_line_has(line, "fail") && !sim_node_line_has(line, "handshake") &&
           sim_servers_find(servers, line->id, NULL) == NULL;
}

/* The view of a node counts if it owns slots by either view; others may be cut off. The keys of
 * an open slot may be at a primary without slots. */
static bool
has_other_view(SimServers *servers, SimServer *server)
{
    const SimAnswer *answer = sim_servers_call(servers, server, "CLUSTER NODES");
    g_autoptr(GPtrArray) lines =
        sim_node_lines_new(sim_answer_is_error(answer) ? "" : sim_answer_string(answer));
    bool migrates = strstr(sim_answer_string(answer), "->-") != NULL;
    bool counts = sim_server_owns_slots(servers, server);
    bool differs = false;

    for (guint i = 0; i < lines->len; i++) {
        const SimNodeLine *line = g_ptr_array_index(lines, i);

        if (sim_node_line_has(line, "master")) {
            counts |= sim_node_line_has(line, "myself") && line->ranges->len > 0;
            differs |=
                !has_same_slots(servers, line) || (migrates && is_unknown(servers, line));
        }
    }
    return counts && differs;
}

char *
sim_scan_check_owners(SimServers *servers)
{
    if (!sim_servers_are_unchanged(servers)) {
        return g_strdup("slots may have changed their owner meanwhile");
    }
    for (guint i = 0; !servers->standalone && i < servers->all->len; i++) {
        if (has_other_view(servers, sim_server(servers, i))) {
            return g_strdup_printf(
                "%s:%u and %s disagree on the owners of the slots, so one may be cut off",
                servers->host, servers->port, sim_server(servers, i)->name);
        }
    }
    return NULL;
}

SimScanCheck
sim_scan_check_begin(SimServers *servers)
{
    SimScanCheck check = {.moves = stamp_moves(servers)};

    for (guint i = 0; check.unmerged == NULL && i < servers->all->len; i++) {
        SimServer *server = sim_server(servers, i);

        if (!server->is_primary && server->primary != NULL &&
            has_unmerged_writes(servers, server)) {
            check.unmerged = server;
        }
    }
    return check;
}

char *
sim_scan_check_end(const SimScanCheck *check, SimServers *servers)
{
    if (check->unmerged != NULL) {
        return describe_unmerged(check->unmerged);
    }
    return stamp_moves(servers) != check->moves
               ? g_strdup("keys may have moved between the primaries meanwhile")
               : sim_scan_check_owners(servers);
}
