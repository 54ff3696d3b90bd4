/* store.h - the monitor's SQLite file. docs/monitoring.md describes its tables.
 *
 * One monitor writes the file, and any number of commands read it. A failed statement does not
 * stop the monitor: alerts matter most when the disk is full. sim_store_commit() reports it.
 */
#ifndef SIM_HEALTH_STORE_H
#define SIM_HEALTH_STORE_H

#include <glib.h>
#include <orrery/health.h>
#include <sqlite3.h>

#define SIM_HOUR_MS INT64_C(3600000)
#define SIM_FINE_MS (24 * SIM_HOUR_MS)
#define SIM_COARSE_MS (30 * SIM_FINE_MS)
#define SIM_TREND_POINTS 240u

typedef struct SimStore {
    sqlite3 *db;
    char *path;
    int lock;      /* of the monitor; or -1 */
    char *failure; /* the first one since the last commit; or NULL */
    /* store_figures.c */
    GHashTable *sums; /* of the rounds since the last row, by node */
    unsigned rounds;
    /* store_alerts.c */
    uint64_t anomalies_digest; /* of the rows in the file */
} SimStore;

G_DEFINE_AUTOPTR_CLEANUP_FUNC(sqlite3_stmt, sqlite3_finalize)

/* store.c */

/* Only the monitor creates the file, and keeps other monitors out. NULL: *error. */
SimStore *sim_store_open(const char *path, bool as_monitor, GError **error);
void sim_store_close(SimStore *store);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(SimStore, sim_store_close)
/* The letters of `types` describe the values for ?1, ?2 ...: `n` int64_t, `s` a text. After a
 * failure the result is NULL, which the functions below accept. */
sqlite3_stmt *sim_store_query(SimStore *store, const char *sql, const char *types, ...);
/* Steps to the next row. */
bool sim_store_next(SimStore *store, sqlite3_stmt *query);
/* Runs a query and frees it. Returns the first number of its result, or 0. */
int64_t sim_store_run(SimStore *store, sqlite3_stmt *query);
#define SIM_STORE_DO(store, ...) sim_store_run(store, sim_store_query(store, __VA_ARGS__))
/* Never NULL. */
const char *sim_store_text(sqlite3_stmt *query, int column);
void sim_store_begin(SimStore *store);
/* Commits if a transaction is open. False if a statement has failed since the last call. */
bool sim_store_commit(SimStore *store, GError **error);

/* store_figures.c */

typedef struct SimTrends {
    int64_t from_ms;
    int64_t step_ms;
    unsigned count;
    int64_t value[ORR_FIGURES][SIM_TREND_POINTS]; /* or ORR_HEALTH_UNKNOWN */
} SimTrends;

/* Adds a round. After several it writes their row, and drops what is too old or too much. */
void sim_store_add_round(SimStore *store, const OrrHealth *health, int64_t wall_ms,
                         int64_t max_bytes);
void sim_store_save_baselines(SimStore *store, const OrrHealth *health);
void sim_store_load_baselines(SimStore *store, OrrHealth *health);
/* False, with *error: the file has nodes, and no member has the id or the address of one. */
bool sim_store_check_cluster(SimStore *store, const OrrHealth *health, GError **error);
/* `node` is "" for the cluster. The trends begin at the first row after `since_ms`. NULL: there
 * is none. Free with g_free(). */
SimTrends *sim_store_trends(SimStore *store, const char *node, int64_t since_ms,
                            int64_t now_ms);
/* Joins the points `first` to `last` as the store joins rounds. */
int64_t sim_trends_join(const SimTrends *trends, OrrFigure figure, unsigned first,
                        unsigned last);

/* store_alerts.c */

void sim_store_save_alert(SimStore *store, const OrrAlert *alert);
/* The alerts that are open or have ended after `since_ms`, as OrrAlert, the oldest first. */
GArray *sim_store_alerts(SimStore *store, int64_t since_ms);
/* Writes the anomalies of the open alerts, if they have changed. */
void sim_store_save_anomalies(SimStore *store, const OrrHealth *health);
/* Passes the open alerts and their anomalies to a new machine. */
void sim_store_load_alerts(SimStore *store, OrrHealth *health);
/* Passes the acknowledgements and silences of `orrery alerts` to the machine. */
void sim_store_apply_orders(SimStore *store, OrrHealth *health, int64_t wall_ms);
/* ORR_ANOMALY_KINDS if there is no such kind. */
OrrAnomalyKind sim_anomaly_of_name(const char *name);

#endif
