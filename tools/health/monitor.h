/* monitor.h - `orrery health`, `orrery monitor` and `orrery alerts` (docs/monitoring.md).
 *
 *     nodes <--> poller.c --> protocol/watch.h --> orrery/health.h --> report.c, page.c
 *                auditor.c ----------------------------^     |
 *                                                            +--> delivery.c --> HTTP
 *     command_alerts.c <--> SQLite file <--> store.h <-------'
 *
 * Threads: one. Only the store waits for anything, and that is the disk.
 */
#ifndef SIM_HEALTH_MONITOR_H
#define SIM_HEALTH_MONITOR_H

#include "protocol/watch.h"
#include "remote/access.h"
#include "store.h"

int sim_health_main(int count, char **words);
int sim_monitor_main(int count, char **words);
int sim_alerts_main(int count, char **words);

static inline int64_t
sim_wall_ms(void)
{
    return g_get_real_time() / 1000;
}

/* poller.c: the watch on real connections */

typedef struct SimPoller {
    SimAccess *access;
    OrrHealth *health;
    SimWatch *watch;
    OrrTime round_ns;
    GPtrArray *waiting; /* peers that owe answers; NULL stands for a closed one */
} SimPoller;

/* Reads an option that is a duration; `*ns` stays if it is not given. False after a message. */
bool sim_duration_option(const char *command, const SimOptions *options, const char *name,
                         int64_t low_ns, int64_t high_ns, int64_t *ns);
/* Reads --interval. False after a message. */
bool sim_poller_interval(const char *command, const SimOptions *options, OrrTime *round_ns);
/* Takes the options of access. NULL: *error. */
SimPoller *sim_poller_new(const SimOptions *options, OrrTime round_ns,
                          const OrrHealthSettings *settings, GError **error);
void sim_poller_free(SimPoller *poller);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(SimPoller, sim_poller_free)
bool sim_poller_add_seed(SimPoller *poller, const char *address, GError **error);
/* Asks, and waits for answers for at most `wait_ns`. True if a round has ended. */
bool sim_poller_turn(SimPoller *poller, int64_t wait_ns);

/* report.c: the results as text and JSON */

/* The worst severity of the anomalies. */
OrrSeverity sim_report_severity(const OrrHealth *health);
/* Each appends to `text`, and members to the open object `json`. */
void sim_report_cluster(const OrrHealth *health, bool verbose, GString *text, GString *json);
void sim_report_trends(const SimTrends *trends, GString *text, GString *json);
void sim_report_alerts(SimStore *store, int64_t since_ms, GString *text, GString *json);
void sim_report_audits(SimStore *store, int64_t since_ms, GString *text, GString *json);
void sim_report_alert_json(const OrrAlert *alert, GString *json);
/* "10.0.0.1:7001 is down: refused", without control characters; owned by the caller. */
char *sim_report_anomaly(const OrrAnomaly *anomaly);
/* The impact of an alert, if it has one, and then its cause. */
char *sim_report_summary(const OrrAlert *alert);
/* "1.5 MB", "99.1 %"; owned by the caller. */
char *sim_report_value(OrrFigure figure, int64_t value);
const char *sim_report_title(OrrFigure figure);
void sim_report_time(GString *json, const char *name, int64_t wall_ms);

/* page.c. `trends` may be NULL. */
bool sim_page_write(const char *path, const char *address, const char *report,
                    const SimTrends *trends, const char *lists, GError **error);

/* delivery.c: notices by HTTP, in order, with retries */

typedef struct SimDelivery SimDelivery;

/* Takes --webhook and --alertmanager. NULL: *error. */
SimDelivery *sim_delivery_new(const SimOptions *options, const char *cluster, GError **error);
void sim_delivery_free(SimDelivery *delivery);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(SimDelivery, sim_delivery_free)
/* Goes on with the messages that an earlier monitor has left. `store` must live as long. */
void sim_delivery_resume(SimDelivery *delivery, SimStore *store);
/* `json` is the webhook's body. */
void sim_delivery_add(SimDelivery *delivery, const OrrNotice *notice, const char *json);
/* Repeats the open alerts to Alertmanager if that is due; it would resolve them otherwise. */
void sim_delivery_refresh(SimDelivery *delivery, const OrrHealth *health);
/* Does not wait. True while a request is under way. */
bool sim_delivery_work(SimDelivery *delivery);

/* auditor.c: `orrery audit` in a child process */

typedef struct SimAuditor {
    const SimOptions *options;
    int64_t every_ns; /* 0: never */
    int64_t retry_us; /* the last pause after an audit that could not begin; or 0 */
    int64_t due_us;   /* monotonic */
    int64_t began_ms;
    GPid child; /* or 0 */
    int output;
} SimAuditor;

/* Takes up the time and the result of the last audit. */
void sim_auditor_resume(SimAuditor *auditor, SimStore *store, OrrHealth *health);
/* Starts an audit that is due, and stores the result of one that has ended. */
void sim_auditor_work(SimAuditor *auditor, SimStore *store, const SimPoller *poller);
void sim_auditor_stop(SimAuditor *auditor);

#endif
