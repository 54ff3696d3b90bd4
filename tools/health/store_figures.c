/* The figures: rounds are joined into rows of `fine`, and those into hours of `coarse`. */
#include <string.h>

#include "cli/fault.h"
#include "store.h"

#define ROW_ROUNDS_MIN 10u
#define ROW_ROUNDS_MAX 60u
#define NODES_PER_ROUND 16u /* a row has a round more for so many nodes */
#define DROPS_MAX 50u       /* statements for one row that make room */

typedef enum Join { MEAN, LEAST, MOST } Join;

typedef struct Sum {
    int64_t value;
    int64_t count;
} Sum;

/* A short outage or a spike must stay visible in a long step. */
static Join
join_of(OrrFigure figure)
{
    if (figure == ORR_FIGURE_UP || figure == ORR_FIGURE_SLOTS) {
        return LEAST;
    }
    return figure == ORR_FIGURE_P99_US || figure == ORR_FIGURE_ROUND_TRIP_US ||
                   figure == ORR_FIGURE_LAG_BYTES
               ? MOST
               : MEAN;
}

static void
add(Sum *sum, OrrFigure figure, int64_t value)
{
    Join join = join_of(figure);

    if (value < 0) {
        return;
    }
    sum->count++;
    if (join == MEAN) {
        sum->value += (value - sum->value) / sum->count;
    } else if (sum->count == 1 || (join == LEAST) == (value < sum->value)) {
        sum->value = value;
    }
}

/* ", min(up), min(slots), ..." */
static char *
joined_columns(void)
{
    static const char *const functions[] = {"avg", "min", "max"};
    GString *sql = g_string_new("");

    for (OrrFigure figure = 0; figure < ORR_FIGURES; figure++) {
        g_string_append_printf(sql, ", CAST(%s(%s) AS INTEGER)", functions[join_of(figure)],
                               orr_figure_name(figure));
    }
    return g_string_free(sql, FALSE);
}

static Sum *
sums_of(SimStore *self, const char *node)
{
    Sum *sums = g_hash_table_lookup(self->sums, node);

    if (sums == NULL) {
        sums = g_new0(Sum, ORR_FIGURES);
        g_hash_table_insert(self->sums, g_strdup(node), sums);
    }
    return sums;
}

static void
write_rows(SimStore *self, int64_t wall_ms)
{
    g_autoptr(GString) sql = g_string_new("INSERT OR REPLACE INTO fine VALUES (?, ?");
    g_autoptr(sqlite3_stmt) insert = NULL;
    g_autoptr(GList) names = g_hash_table_get_keys(self->sums);

    for (OrrFigure figure = 0; figure < ORR_FIGURES; figure++) {
        g_string_append(sql, ", ?");
    }
    insert = sim_store_query(self, g_string_append_c(sql, ')')->str, "n", wall_ms);
    names = g_list_sort(names, (GCompareFunc)strcmp); /* Rows in order fill their pages. */
    for (const GList *at = names; at != NULL && insert != NULL; at = at->next) {
        const Sum *sums = g_hash_table_lookup(self->sums, at->data);

        (void)sqlite3_bind_text(insert, 2, at->data, -1, SQLITE_STATIC);
        for (int i = 0; i < ORR_FIGURES; i++) {
            (void)(sums[i].count > 0 ? sqlite3_bind_int64(insert, i + 3, sums[i].value)
                                     : sqlite3_bind_null(insert, i + 3));
        }
        (void)sim_store_next(self, insert);
        (void)sqlite3_reset(insert);
    }
}

/* The hours that are over and have no row yet. */
static void
write_hours(SimStore *self, int64_t wall_ms)
{
    g_autofree char *columns = joined_columns();
    g_autofree char *sql = g_strdup_printf(
        "INSERT OR REPLACE INTO coarse SELECT at_ms / ?1 * ?1, node%s FROM fine WHERE at_ms < "
        "?2"
        " AND at_ms >= (SELECT coalesce(max(at_ms) + ?1, 0) FROM coarse WHERE at_ms < ?2)"
        " GROUP BY 1, 2",
        columns);

    (void)SIM_STORE_DO(self, sql, "nn", SIM_HOUR_MS, wall_ms / SIM_HOUR_MS * SIM_HOUR_MS);
}

static void
drop_old(SimStore *self, int64_t wall_ms)
{
    int64_t month_ms = wall_ms - SIM_COARSE_MS;

    (void)SIM_STORE_DO(self, "DELETE FROM fine WHERE at_ms < ?", "n", wall_ms - SIM_FINE_MS);
    (void)SIM_STORE_DO(self, "DELETE FROM coarse WHERE at_ms < ?", "n", month_ms);
    (void)SIM_STORE_DO(self, "DELETE FROM audits WHERE began_ms < ?", "n", month_ms);
    (void)SIM_STORE_DO(self, "DELETE FROM alerts WHERE ended_ms < ?", "n", month_ms);
    (void)SIM_STORE_DO(self, "DELETE FROM silences WHERE until_ms < ?", "n", wall_ms);
}

/* SQLite uses freed pages again, so the file stops growing. */
static void
make_room(SimStore *self, int64_t wall_ms, int64_t max_bytes)
{
    static const char *const drops[] = {
        "DELETE FROM fine WHERE (at_ms, node) IN"
        " (SELECT at_ms, node FROM fine WHERE at_ms < ? ORDER BY at_ms LIMIT 2000)",
        "DELETE FROM coarse WHERE (at_ms, node) IN"
        " (SELECT at_ms, node FROM coarse WHERE ? ORDER BY at_ms LIMIT 2000)",
        "DELETE FROM audits WHERE began_ms IN"
        " (SELECT began_ms FROM audits WHERE began_ms < ? ORDER BY began_ms LIMIT 20)",
        "DELETE FROM alerts WHERE id IN"
        " (SELECT id FROM alerts WHERE ended_ms < ? ORDER BY id LIMIT 200)",
        "DELETE FROM fine WHERE (at_ms, node) IN"
        " (SELECT at_ms, node FROM fine WHERE ? ORDER BY at_ms LIMIT 2000)",
    };
    size_t drop = 0;

    for (unsigned i = 0; i < DROPS_MAX && drop < G_N_ELEMENTS(drops); i++) {
        if (SIM_STORE_DO(self,
                         "SELECT (page_count - freelist_count) * page_size FROM "
                         "pragma_page_count, pragma_freelist_count, pragma_page_size",
                         "") <= max_bytes - max_bytes / 8) {
            return;
        }
        (void)SIM_STORE_DO(self, drops[drop], "n", wall_ms - SIM_HOUR_MS);
        drop += sqlite3_changes(self->db) == 0;
    }
}

void
sim_store_add_round(SimStore *store, const OrrHealth *health, int64_t wall_ms,
                    int64_t max_bytes)
{
    const OrrHealthNode *node = NULL;
    Sum *sums = sums_of(store, "");
    unsigned count = 0;

    for (OrrFigure figure = 0; figure < ORR_FIGURES; figure++) {
        add(&sums[figure], figure, orr_health_figure(health, figure));
    }
    for (; (node = orr_health_node(health, count)) != NULL; count++) {
        sums = sums_of(store, node->member.name);
        for (OrrFigure figure = 0; figure < ORR_FIGURES; figure++) {
            add(&sums[figure], figure, node->figure[figure]);
        }
    }
    if (++store->rounds < CLAMP(count / NODES_PER_ROUND, ROW_ROUNDS_MIN, ROW_ROUNDS_MAX)) {
        return;
    }
    write_rows(store, wall_ms);
    write_hours(store, wall_ms);
    drop_old(store, wall_ms);
    make_room(store, wall_ms, max_bytes);
    g_hash_table_remove_all(store->sums);
    store->rounds = 0;
}

void
sim_store_save_baselines(SimStore *store, const OrrHealth *health)
{
    g_autoptr(sqlite3_stmt) insert =
        sim_store_query(store, "INSERT INTO nodes VALUES (?, ?, ?)", "");
    const OrrHealthNode *node = NULL;
    char id[ORR_ID_HEX_SIZE + 1];

    (void)SIM_STORE_DO(store, "DELETE FROM nodes", "");
    for (size_t i = 0; insert != NULL && (node = orr_health_node(health, i)) != NULL; i++) {
        orr_id_format(&node->member.id, id);
        (void)sqlite3_bind_text(insert, 1, id, -1, SQLITE_STATIC);
        (void)sqlite3_bind_text(insert, 2, node->member.name, -1, SQLITE_STATIC);
        (void)sqlite3_bind_blob(insert, 3, &node->baseline, sizeof node->baseline,
                                SQLITE_STATIC);
        (void)sim_store_next(store, insert);
        (void)sqlite3_reset(insert);
    }
}

bool
sim_store_check_cluster(SimStore *store, const OrrHealth *health, GError **error)
{
    const OrrHealthNode *node = NULL;
    char id[ORR_ID_HEX_SIZE + 1];

    for (size_t i = 0; (node = orr_health_node(health, i)) != NULL; i++) {
        orr_id_format(&node->member.id, id);
        if (SIM_STORE_DO(store, "SELECT 1 FROM nodes WHERE id = ? OR node = ?", "ss", id,
                         node->member.name) != 0) {
            return true;
        }
    }
    if (SIM_STORE_DO(store, "SELECT count(*) FROM nodes", "") == 0 || store->failure != NULL) {
        return true; /* The next commit reports a file that cannot be read. */
    }
    g_set_error(error, SIM_FAULT, SIM_FAULT_DATA,
                "%s is the history of another cluster: no node id and no address is the same. "
                "Check the address, or give this cluster its own --history",
                store->path);
    return false;
}

void
sim_store_load_baselines(SimStore *store, OrrHealth *health)
{
    g_autoptr(sqlite3_stmt) query =
        sim_store_query(store, "SELECT id, baseline FROM nodes WHERE length(baseline) = ?", "n",
                        (int64_t)sizeof(OrrHealthBaseline));
    OrrHealthBaseline baseline;
    OrrId id;

    while (sim_store_next(store, query)) {
        if (orr_id_parse(orr_bytes_of_string(sim_store_text(query, 0)), &id) == ORR_OK) {
            memcpy(&baseline, sqlite3_column_blob(query, 1), sizeof baseline);
            (void)orr_health_restore_baseline(health, &id, &baseline);
        }
    }
}

/* The rows of node ?1 from ?2 to ?3: the fine ones, and the hours before the first of them. */
#define ROWS                                                                                   \
    "(SELECT * FROM fine WHERE node = ?1 AND at_ms BETWEEN ?2 AND ?3 UNION ALL"                \
    " SELECT * FROM coarse WHERE node = ?1 AND at_ms BETWEEN ?2 AND"                           \
    " min(?3, coalesce((SELECT min(at_ms) FROM fine) - 3600000, ?3)))"

/* A step is no shorter than the usual distance of the oldest rows, or charts would have gaps.
 */
static int64_t
row_distance_ms(SimStore *self, const char *node, int64_t from_ms, int64_t now_ms)
{
    return SIM_STORE_DO(
        self,
        "SELECT gap FROM (SELECT at_ms - lag(at_ms) OVER (ORDER BY at_ms) AS gap"
        " FROM (SELECT at_ms FROM " ROWS " ORDER BY at_ms LIMIT 4))"
        " WHERE gap > 0 ORDER BY gap LIMIT 1",
        "snn", node, from_ms, now_ms);
}

SimTrends *
sim_store_trends(SimStore *store, const char *node, int64_t since_ms, int64_t now_ms)
{
    int64_t from_ms =
        SIM_STORE_DO(store, "SELECT min(at_ms) FROM " ROWS, "snn", node, since_ms, now_ms);
    int64_t step_ms = MAX((now_ms - from_ms) / SIM_TREND_POINTS + 1,
                          row_distance_ms(store, node, from_ms, now_ms) * 5 / 4);
    g_autofree char *columns = joined_columns();
    g_autofree char *sql =
        g_strdup_printf("SELECT (at_ms - ?2) / ?4%s FROM " ROWS " GROUP BY 1", columns);
    g_autoptr(sqlite3_stmt) query = NULL;
    SimTrends *trends = NULL;

    if (from_ms <= 0) {
        return NULL;
    }
    query = sim_store_query(store, sql, "snnn", node, from_ms, now_ms, step_ms);
    trends = g_new(SimTrends, 1);
    memset(trends->value, 0xff, sizeof trends->value); /* ORR_HEALTH_UNKNOWN */
    trends->from_ms = from_ms;
    trends->step_ms = step_ms;
    trends->count = (unsigned)((now_ms - from_ms) / step_ms) + 1;
    while (sim_store_next(store, query)) {
        int64_t point = CLAMP(sqlite3_column_int64(query, 0), 0, trends->count - 1);

        for (int i = 0; i < ORR_FIGURES; i++) {
            if (sqlite3_column_type(query, i + 1) != SQLITE_NULL) {
                trends->value[i][point] = sqlite3_column_int64(query, i + 1);
            }
        }
    }
    return trends;
}

int64_t
sim_trends_join(const SimTrends *trends, OrrFigure figure, unsigned first, unsigned last)
{
    Sum sum = {0};

    for (unsigned i = first; i <= last; i++) {
        add(&sum, figure, trends->value[figure][i]);
    }
    return sum.count > 0 ? sum.value : ORR_HEALTH_UNKNOWN;
}
