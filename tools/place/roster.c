#include "roster_private.h"

#include "cli/fault.h"
#include <stdio.h>
#include <string.h>

static void
member_clear(gpointer data)
{
    SimMember *member = data;

    g_free(member->label);
    g_free(member->name);
    g_free(member->zone);
}

/* There must be a node, and no name twice. */
static bool
check_members(const SimSheet *sheet, const GArray *members)
{
    g_autoptr(GHashTable) seen = g_hash_table_new(g_str_hash, g_str_equal);
    size_t last_line = 1;

    for (guint i = 0; i < members->len; i++) {
        SimMember *member = &g_array_index(members, SimMember, i);
        const SimMember *first = g_hash_table_lookup(seen, member->label);

        if (first != NULL) {
            return sim_sheet_refuse(
                sheet, member->line, 1,
                "%s is on line %zu already; a heavier node has a higher weight, not two lines",
                member->label, first->line);
        }
        g_hash_table_insert(seen, member->label, member);
    }
    for (size_t i = 0; i + 1 < sheet->size; i++) {
        last_line += sheet->text[i] == '\n';
    }
    return members->len > 0 ||
           sim_sheet_refuse(sheet, last_line, 1,
                            "no nodes; write one a line: name[:port] [weight] [zone]");
}

static void G_GNUC_PRINTF(2, 3) note(GString *notes, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    g_string_append_vprintf(notes, format, arguments);
    va_end(arguments);
}

/* `Total 900` below weights that make 900, or `server` above names with numbers: rows of a
 * table that are no nodes. */
static bool
is_no_node(const GArray *members, guint index)
{
    static const char *const totals[] = {"total", "total:", "sum", NULL};
    static const char *const headings[] = {"server", "servers", "host",  "hosts",   "hostname",
                                           "name",   "node",    "nodes", "address", NULL};
    const SimMember *member = &g_array_index(members, SimMember, index);
    g_autofree char *word = g_ascii_strdown(member->name, -1);
    bool heading = index == 0 && member->port == 0 && member->weight == 1 &&
                   g_strv_contains(headings, word);
    uint64_t sum = 0;

    for (guint i = 0; i < members->len; i++) {
        const SimMember *other = &g_array_index(members, SimMember, i);

        sum += i == index ? 0 : other->weight;
        heading = heading && (i == index || strpbrk(other->label, "0123456789") != NULL);
    }
    return members->len > 1 &&
           (heading || (index == members->len - 1 && sum == member->weight &&
                        g_strv_contains(totals, word)));
}

static void
leave_out_rows(const char *path, GArray *members, GString *notes)
{
    for (guint i = members->len; i-- > 0;) {
        const SimMember *member = &g_array_index(members, SimMember, i);

        if ((i == 0 || i == members->len - 1) && is_no_node(members, i)) {
            note(notes, "%s:%zu: left out, a row that is no node: %s\n", path, member->line,
                 member->label);
            g_array_remove_index(members, i);
        }
    }
}

/* `cache-a 11211` is a weight, as it is written; but all weights near each other and as large
 * as ports were probably meant as such. */
static void
doubt_weights(const char *path, const GArray *members, GString *notes)
{
    const SimMember *first = &g_array_index(members, SimMember, 0);

    for (guint i = 0; i < members->len; i++) {
        const SimMember *member = &g_array_index(members, SimMember, i);

        if (member->port != 0 || member->weight < 1024 || member->weight > 65535 ||
            MAX(member->weight, first->weight) - MIN(member->weight, first->weight) > 100) {
            return;
        }
    }
    note(notes, "%s: %u is the weight of %s; a port is written %s:%u\n", path, first->weight,
         first->label, first->label, first->weight);
}

static SimRoster *
parse_pool(const char *path, const char *pool, const char *text, size_t size, GError **error)
{
    GArray *members = g_array_new(FALSE, FALSE, sizeof(SimMember));
    GString *notes = g_string_new(NULL);
    SimSheet sheet = {path, text, size, notes, error};
    SimRoster *roster;

    g_array_set_clear_func(members, member_clear);
    if (!sim_roster_read_forms(&sheet, pool, members) || !check_members(&sheet, members)) {
        g_array_unref(members);
        g_string_free(notes, TRUE);
        return NULL;
    }
    leave_out_rows(path, members, notes);
    doubt_weights(path, members, notes);
    g_array_set_clear_func(members, NULL);
    roster = g_new0(SimRoster, 1);
    roster->notes = notes;
    roster->count = members->len;
    roster->members = (SimMember *)(void *)g_array_free(members, FALSE);
    for (size_t i = 0; i < roster->count; i++) {
        roster->weighted |= roster->members[i].weight != roster->members[0].weight;
        roster->zoned |= roster->members[i].zone != NULL;
    }
    return roster;
}

SimRoster *
sim_roster_parse(const char *path, const char *text, size_t size, GError **error)
{
    return parse_pool(path, NULL, text, size, error);
}

static void
note_understood(const char *path, const SimRoster *roster)
{
    g_autoptr(GHashTable) zones = g_hash_table_new(g_str_hash, g_str_equal);
    uint32_t least = UINT32_MAX;
    uint32_t most = 0;
    size_t ports = 0;

    for (size_t i = 0; i < roster->count; i++) {
        const SimMember *member = &roster->members[i];

        least = MIN(least, member->weight);
        most = MAX(most, member->weight);
        ports += member->port != 0;
        if (member->zone != NULL) {
            g_hash_table_add(zones, member->zone);
        }
    }
    note(roster->notes,
         "%s: nodes: %zu (%s to %s), with a port: %zu, weights: %u to %u, zones: %u\n", path,
         roster->count, roster->members[0].label, roster->members[roster->count - 1].label,
         ports, least, most, g_hash_table_size(zones));
}

SimRoster *
sim_roster_load(const char *path, GError **error)
{
    const char *mark = g_file_test(path, G_FILE_TEST_EXISTS) ? NULL : strrchr(path, '#');
    g_autofree char *file =
        mark == NULL ? g_strdup(path) : g_strndup(path, (gsize)(mark - path));
    size_t size = 0;
    g_autofree char *text = sim_fault_read_text(file, &size, error);
    SimRoster *roster =
        text != NULL ? parse_pool(file, mark == NULL ? NULL : mark + 1, text, size, error)
                     : NULL;

    if (roster != NULL) {
        g_autofree char *visible = NULL;

        note_understood(path, roster);
        visible = config_visible(roster->notes->str);
        g_string_assign(roster->notes, visible);
    }
    return roster;
}

SimRoster *
sim_roster_generate(size_t count, uint64_t salt)
{
    SimRoster *roster = g_new0(SimRoster, 1);

    roster->count = count;
    roster->generated = true;
    roster->members = g_new0(SimMember, count);
    for (size_t i = 0; i < count; i++) {
        roster->members[i].name =
            salt == 0 ? g_strdup_printf("node-%zu", i)
                      : g_strdup_printf("node-%" G_GUINT64_FORMAT "-%zu", salt, i);
        roster->members[i].label = g_strdup(roster->members[i].name);
        roster->members[i].weight = 1;
    }
    return roster;
}

void
sim_balance_roster_free(SimRoster *roster)
{
    if (roster == NULL) {
        return;
    }
    for (size_t i = 0; i < roster->count; i++) {
        member_clear(&roster->members[i]);
    }
    if (roster->notes != NULL) {
        g_string_free(roster->notes, TRUE);
    }
    g_free(roster->members);
    g_free(roster);
}

uint64_t
sim_roster_weight_sum(const SimRoster *roster)
{
    uint64_t sum = 0;

    for (size_t i = 0; i < roster->count; i++) {
        sum += roster->members[i].weight;
    }
    return sum;
}

size_t
sim_balance_roster_find(const SimRoster *roster, const char *label)
{
    size_t at = 0;

    while (at < roster->count && strcmp(roster->members[at].label, label) != 0) {
        at++;
    }
    return at;
}

OrrPlacementNode
sim_roster_node(const SimRoster *roster, size_t index)
{
    const SimMember *member = &roster->members[index];

    return (OrrPlacementNode){
        .name = orr_bytes_of_string(member->name),
        .port = member->port,
        .weight = member->weight,
        .zone = member->zone != NULL ? orr_bytes_of_string(member->zone) : ORR_BYTES_EMPTY,
    };
}
