/* The file, its tables, and the way to run a statement. */
#include "store.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "cli/fault.h"

#define APPLICATION_ID 0x4f727268 /* "Orrh" */
#define FORMAT 3
#define BUSY_MONITOR_MS 250
#define BUSY_COMMAND_MS 10000

static const char TABLES[] =
    "CREATE TABLE alerts (id INTEGER PRIMARY KEY AUTOINCREMENT, kind TEXT, severity TEXT,"
    " node TEXT, text TEXT, anomalies INTEGER, began_ms INTEGER, ended_ms INTEGER,"
    " acknowledged INTEGER, silenced INTEGER, first_kind TEXT, first_node TEXT,"
    " first_text TEXT);"
    "CREATE TABLE anomalies (alert INTEGER, kind TEXT, node TEXT);"
    "CREATE TABLE acknowledgements (alert INTEGER PRIMARY KEY);"
    "CREATE TABLE silences (what TEXT PRIMARY KEY, until_ms INTEGER);"
    "CREATE TABLE outbox (id INTEGER PRIMARY KEY, target TEXT, body TEXT);"
    "CREATE TABLE audits (began_ms INTEGER PRIMARY KEY, result TEXT, compared INTEGER,"
    " different INTEGER, report TEXT);"
    "CREATE TABLE nodes (id TEXT PRIMARY KEY, node TEXT, baseline BLOB);";

static void
check(SimStore *self, int status)
{
    if (status != SQLITE_OK && status != SQLITE_ROW && status != SQLITE_DONE &&
        self->failure == NULL) {
        self->failure = g_strdup(sqlite3_errmsg(self->db));
    }
}

static void
execute(SimStore *self, const char *sql)
{
    check(self, sqlite3_exec(self->db, sql, NULL, NULL, NULL));
}

sqlite3_stmt *
sim_store_query(SimStore *store, const char *sql, const char *types, ...)
{
    sqlite3_stmt *query = NULL;
    va_list values;

    check(store, sqlite3_prepare_v2(store->db, sql, -1, &query, NULL));
    va_start(values, types);
    for (int i = 0; query != NULL && types[i] != '\0'; i++) {
        check(store, types[i] == 'n' ? sqlite3_bind_int64(query, i + 1, va_arg(values, int64_t))
                                     : sqlite3_bind_text(query, i + 1,
                                                         g_strdup(va_arg(values, const char *)),
                                                         -1, g_free));
    }
    va_end(values);
    return query;
}

bool
sim_store_next(SimStore *store, sqlite3_stmt *query)
{
    int status = query != NULL ? sqlite3_step(query) : SQLITE_DONE;

    check(store, status);
    return status == SQLITE_ROW;
}

int64_t
sim_store_run(SimStore *store, sqlite3_stmt *query)
{
    int64_t number = sim_store_next(store, query) ? sqlite3_column_int64(query, 0) : 0;

    check(store, sqlite3_finalize(query));
    return number;
}

const char *
sim_store_text(sqlite3_stmt *query, int column)
{
    const unsigned char *text = sqlite3_column_text(query, column);

    return text != NULL ? (const char *)text : "";
}

void
sim_store_begin(SimStore *store)
{
    execute(store, "BEGIN IMMEDIATE");
    if (sqlite3_get_autocommit(store->db) != 0) {
        /* The other statements need not wait for the same lock again. */
        (void)sqlite3_busy_timeout(store->db, 0);
    }
}

bool
sim_store_commit(SimStore *store, GError **error)
{
    g_autofree char *failure = NULL;

    if (sqlite3_get_autocommit(store->db) == 0) {
        execute(store, "COMMIT");
    }
    if (sqlite3_get_autocommit(store->db) == 0) {
        execute(store, "ROLLBACK");
    }
    (void)sqlite3_busy_timeout(store->db, store->lock >= 0 ? BUSY_MONITOR_MS : BUSY_COMMAND_MS);
    failure = g_steal_pointer(&store->failure);
    if (failure != NULL) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_IO, "%s: %s", store->path, failure);
    }
    return failure == NULL;
}

static void
create_tables(SimStore *self)
{
    static const char *const names[] = {"fine", "coarse"};
    g_autoptr(GString) sql = g_string_new(TABLES);

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        g_string_append_printf(sql, "CREATE TABLE %s (at_ms INTEGER, node TEXT", names[i]);
        for (OrrFigure figure = 0; figure < ORR_FIGURES; figure++) {
            g_string_append_printf(sql, ", %s INTEGER", orr_figure_name(figure));
        }
        g_string_append(sql, ", PRIMARY KEY (at_ms, node)) WITHOUT ROWID;");
    }
    g_string_append_printf(sql, "PRAGMA application_id = %d; PRAGMA user_version = %d",
                           APPLICATION_ID, FORMAT);
    execute(self, "PRAGMA journal_mode = WAL");
    sim_store_begin(self);
    execute(self, sql->str);
}

static bool
take_lock(SimStore *self, GError **error)
{
    self->lock = open(self->path, O_RDWR | O_CREAT | O_CLOEXEC, 0660);
    if (self->lock < 0) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_NO_FILE, "%s: %s", self->path,
                    g_strerror(errno));
        return false;
    }
    if (flock(self->lock, LOCK_EX | LOCK_NB) != 0) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_IO,
                    "%s: another monitor uses this file; give each its own --history",
                    self->path);
        return false;
    }
    return true;
}

static bool
check_format(SimStore *self, GError **error)
{
    int64_t application = SIM_STORE_DO(self, "PRAGMA application_id", "");
    int64_t format = SIM_STORE_DO(self, "PRAGMA user_version", "");
    int64_t tables = SIM_STORE_DO(self, "SELECT count(*) FROM sqlite_master", "");

    if (self->failure == NULL && self->lock >= 0 && application == 0 && tables == 0) {
        create_tables(self);
    } else if (self->failure != NULL || application != APPLICATION_ID || format != FORMAT) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_DATA,
                    "%s is no history that this release of orrery monitor can read%s%s",
                    self->path, self->failure != NULL ? ": " : "",
                    self->failure != NULL ? self->failure : "");
        return false;
    }
    return sim_store_commit(self, error);
}

SimStore *
sim_store_open(const char *path, bool as_monitor, GError **error)
{
    g_autoptr(SimStore) self = g_new0(SimStore, 1);
    /* SQLite gives names such as ":memory:" and "file:x" a meaning, but not absolute paths. */
    g_autofree char *absolute = g_canonicalize_filename(path, NULL);

    self->path = g_strdup(path);
    self->lock = -1;
    self->sums = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    if (as_monitor && !take_lock(self, error)) {
        return NULL;
    }
    if (sqlite3_open_v2(absolute, &self->db, SQLITE_OPEN_READWRITE, NULL) != SQLITE_OK) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_NO_FILE,
                    "%s: %s; it should be the file of orrery monitor --history", path,
                    g_strerror(sqlite3_system_errno(self->db)));
        return NULL;
    }
    (void)sqlite3_busy_timeout(self->db, BUSY_COMMAND_MS);
    if (!check_format(self, error)) {
        return NULL;
    }
    /* A power cut may take the last rows, but leaves the file consistent. */
    execute(self, "PRAGMA synchronous = NORMAL; PRAGMA journal_size_limit = 4194304");
    return g_steal_pointer(&self);
}

void
sim_store_close(SimStore *store)
{
    if (store == NULL) {
        return;
    }
    (void)sqlite3_close(store->db);
    if (store->lock >= 0) { /* Closing it earlier would drop the locks of SQLite, too. */
        (void)close(store->lock);
    }
    g_hash_table_unref(store->sums);
    g_free(store->failure);
    g_free(store->path);
    g_free(store);
}
