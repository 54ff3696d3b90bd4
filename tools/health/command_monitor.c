/* orrery monitor: round after round, until a signal ends it. */
#include <quantity.h>
#include <signal.h>
#include <string.h>

#include "cli/arguments.h"
#include "cli/json.h"
#include "cli/text.h"
#include "commands.h"
#include "monitor.h"

#define HISTORY_MAX_BYTES INT64_C(256000000)
#define HISTORY_MIN_BYTES INT64_C(1000000)
#define BASELINE_ROUNDS 60u
#define SEEDS_MAX 16 /* from the file, for a start while the named node is down */
#define PARTING_US INT64_C(5000000)
#define DELIVERY_WAIT_NS (10 * ORR_NS_PER_MS)

typedef struct Monitor {
    const SimOptions *options;
    const char *name;
    int64_t max_bytes;
    SimStore *store;
    SimPoller *poller;
    SimDelivery *delivery;
    SimAuditor auditor;
    uint64_t rounds; /* since the members are known */
    bool store_fails;
} Monitor;

static volatile sig_atomic_t stopped;

static void
on_signal(int number)
{
    stopped = number;
}

static void
tell(Monitor *self, const OrrNotice *notice)
{
    const OrrAlert *alert = &notice->alert;
    g_autoptr(GString) json = cli_json_begin();
    g_autoptr(GString) line = g_string_new("");
    const bool updates = notice->kind == ORR_NOTICE_UPDATED;
    g_autofree char *news = sim_report_anomaly(&notice->news);
    g_autofree char *summary = sim_report_summary(alert);

    cli_json_text(json, "event", orr_notice_name(notice->kind));
    sim_report_time(json, "at", sim_wall_ms());
    sim_text_member(json, "cluster", self->name);
    sim_report_alert_json(alert, json);
    cli_json_text(json, "news", notice->news.severity != ORR_SEVERITY_OK ? news : NULL);
    cli_json_end_line(json);
    sim_text_time(line, sim_wall_ms());
    g_string_append_printf(
        line, " %s: alert " SIM_U64 ", %s%s, %s: %s", orr_notice_name(notice->kind), alert->id,
        orr_severity_name(alert->severity), alert->silenced ? ", silenced" : "",
        orr_anomaly_name(updates ? notice->news.kind : alert->cause.kind),
        updates ? news : summary);
    if (notice->kind == ORR_NOTICE_FIRING) {
        g_string_append_printf(line, ". %s.", orr_anomaly_advice(alert->cause.kind));
    }
    fputs(sim_options_has(self->options, "json") ? json->str
                                                 : g_string_append_c(line, '\n')->str,
          stdout);
    sim_store_save_alert(self->store, alert);
    sim_delivery_add(self->delivery, notice, json->str);
}

static void
commit(Monitor *self)
{
    g_autoptr(GError) error = NULL;

    if (!sim_store_commit(self->store, &error) && !self->store_fails) {
        fprintf(stderr, "orrery monitor: %s; alerts go on, but the history will have a gap\n",
                error->message);
    }
    self->store_fails = error != NULL;
}

static void
add_stored_seeds(Monitor *self)
{
    g_autoptr(sqlite3_stmt) seeds = sim_store_query(
        self->store, "SELECT node FROM nodes ORDER BY id LIMIT ?", "n", (int64_t)SEEDS_MAX);

    while (sim_store_next(self->store, seeds)) {
        (void)sim_poller_add_seed(self->poller, sim_store_text(seeds, 0), NULL);
    }
}

/* An alert and its messages are stored together, so kill -9 loses both or neither. */
static void
end_round(Monitor *self)
{
    OrrHealth *health = self->poller->health;
    const SimWatch *watch = self->poller->watch;

    sim_store_begin(self->store);
    for (size_t i = 0; orr_health_notice(health, i) != NULL; i++) {
        tell(self, orr_health_notice(health, i));
    }
    sim_store_save_anomalies(self->store, health);
    sim_delivery_refresh(self->delivery, health);
    sim_store_apply_orders(self->store, health, sim_wall_ms());
    if (sim_watch_has_map(watch)) {
        if (self->rounds == 0) {
            sim_store_load_baselines(self->store, health);
        }
        if (self->rounds++ % BASELINE_ROUNDS == 0 || orr_health_notice(health, 0) != NULL) {
            sim_store_save_baselines(self->store, health);
        }
    } else {
        add_stored_seeds(self);
    }
    /* Without a map, the cluster counts as down only when every seed has failed. */
    if (sim_watch_has_map(watch) || sim_watch_has_seen_all(watch)) {
        sim_store_add_round(self->store, health, sim_wall_ms(), self->max_bytes);
    }
    sim_auditor_work(&self->auditor, self->store, self->poller);
    commit(self);
    (void)fflush(stdout);
}

static void
resume(Monitor *self)
{
    sim_store_load_alerts(self->store, self->poller->health);
    sim_store_apply_orders(self->store, self->poller->health, sim_wall_ms());
    sim_delivery_resume(self->delivery, self->store);
    sim_auditor_resume(&self->auditor, self->store, self->poller->health);
}

/* The next monitor would repeat a message whose answer this one has not waited for. */
static void
finish_delivery(Monitor *self)
{
    gint64 until_us = g_get_monotonic_time() + PARTING_US;

    while (sim_delivery_work(self->delivery) && g_get_monotonic_time() < until_us) {
        g_usleep(DELIVERY_WAIT_NS / ORR_NS_PER_US);
    }
}

static void
run(Monitor *self, GError **error)
{
    struct sigaction action = {.sa_handler = on_signal};

    (void)sigaction(SIGINT, &action, NULL);
    (void)sigaction(SIGTERM, &action, NULL);
    resume(self);
    fprintf(stderr, "orrery monitor: watching %s; the history is in %s\n", self->name,
            self->store->path);
    while (stopped == 0) {
        bool delivers = sim_delivery_work(self->delivery);

        if (!sim_poller_turn(self->poller, delivers ? DELIVERY_WAIT_NS : ORR_NS_PER_S / 4)) {
            continue;
        }
        if (self->rounds == 0 && sim_watch_has_map(self->poller->watch) &&
            !sim_store_check_cluster(self->store, self->poller->health, error)) {
            break;
        }
        end_round(self);
    }
    sim_auditor_stop(&self->auditor);
    finish_delivery(self);
}

static bool
read_size(const SimOptions *options, int64_t *bytes)
{
    const char *text = sim_options_get(options, "history-max");
    g_autofree char *why = NULL;

    if (text != NULL &&
        (!config_quantity_read(CONFIG_SIZE, text, bytes, &why) || *bytes < HISTORY_MIN_BYTES)) {
        (void)sim_options_usage("monitor", "--history-max %s %s", text,
                                why != NULL ? why : "is less than 1MB");
        return false;
    }
    return true;
}

static bool
open_parts(Monitor *self, OrrTime round_ns, int64_t remind_ns, GError **error)
{
    const char *path = sim_options_get(self->options, "history");
    OrrHealthSettings settings = {.remind_rounds =
                                      (uint32_t)((remind_ns + round_ns - 1) / round_ns)};

    self->delivery = sim_delivery_new(self->options, self->name, error);
    if (self->delivery == NULL) {
        return false;
    }
    self->store = sim_store_open(path != NULL ? path : "orrery-history.db", true, error);
    if (self->store == NULL) {
        return false;
    }
    settings.last_alert = (uint64_t)SIM_STORE_DO(
        self->store, "SELECT seq FROM sqlite_sequence WHERE name = 'alerts'", "");
    self->poller = sim_poller_new(self->options, round_ns, &settings, error);
    return self->poller != NULL &&
           sim_poller_add_seed(self->poller, sim_options_words(self->options)[0], error);
}

int
sim_monitor_main(int count, char **words)
{
    g_autoptr(SimOptions) options =
        sim_options_parse("monitor", sim_command_monitor_options, count, words);
    Monitor self = {
        .options = options, .max_bytes = HISTORY_MAX_BYTES, .auditor.options = options};
    int64_t month_ns = SIM_COARSE_MS * ORR_NS_PER_MS;
    int64_t remind_ns = SIM_HOUR_MS * ORR_NS_PER_MS;
    GError *error = NULL;
    OrrTime round_ns = 0;

    if (options == NULL || !sim_poller_interval("monitor", options, &round_ns) ||
        !sim_duration_option("monitor", options, "remind-every", 0, month_ns, &remind_ns) ||
        !sim_duration_option("monitor", options, "audit-every", ORR_NS_PER_S, month_ns,
                             &self.auditor.every_ns) ||
        !read_size(options, &self.max_bytes)) {
        return SIM_EXIT_USAGE;
    }
    char *const *given = sim_options_words(options);

    if (given[0] == NULL || given[1] != NULL) {
        return sim_options_usage("monitor", "wants the address of one node of the cluster");
    }
    self.name = sim_options_has(options, "name") ? sim_options_get(options, "name") : given[0];
    if (open_parts(&self, round_ns, remind_ns, &error)) {
        run(&self, &error);
    }
    sim_poller_free(self.poller);
    sim_delivery_free(self.delivery);
    sim_store_close(self.store);
    return error != NULL ? sim_arguments_fault("monitor", error) : SIM_EXIT_HELD;
}
