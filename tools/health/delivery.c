/* Each target has a queue, of which the file has a copy, and one request under way. A message
 * leaves the queue when the target has accepted it, so after a crash it may arrive twice. */
#include <curl/curl.h>
#include <string.h>

#include "cli/fault.h"
#include "cli/json.h"
#include "cli/text.h"
#include "monitor.h"

#define QUEUE_MAX 1000u /* above it, the oldest waiting message is dropped */
#define REQUEST_MAX_MS 10000L
#define RETRY_FIRST_US INT64_C(250000)
#define RETRY_MAX_US INT64_C(30000000)
#define REFRESH_US INT64_C(60000000) /* Alertmanager's resolve_timeout is 5 minutes */

typedef enum Kind { WEBHOOK, ALERTMANAGER, KINDS } Kind;

static const char *const NAMES[KINDS] = {"webhook", "alertmanager"};

typedef struct Message {
    int64_t row; /* in the table `outbox`; 0: the file has refused it */
    char body[];
} Message;

typedef struct Target {
    CURL *request; /* NULL: there is no such target */
    GQueue queue;  /* of Message */
    bool busy;     /* with the first message */
    int64_t retry_us;
    int64_t pause_us; /* 0: the last request has succeeded */
} Target;

struct SimDelivery {
    const char *cluster;
    SimStore *store;
    CURLM *multi;
    struct curl_slist *headers;
    Target targets[KINDS];
    int64_t refresh_us;
};

static size_t
ignore_body(const char *data, size_t size, size_t count, void *user)
{
    (void)data;
    (void)user;
    return size * count;
}

static bool
is_http_url(const char *text)
{
    CURLU *url = curl_url();
    bool valid = (g_str_has_prefix(text, "http://") || g_str_has_prefix(text, "https://")) &&
                 curl_url_set(url, CURLUPART_URL, text, 0) == CURLUE_OK;

    curl_url_cleanup(url);
    return valid;
}

/* Messages do not repeat the URL, because it may hold a secret. */
static bool
open_target(SimDelivery *self, Kind kind, char *const *given, GError **error)
{
    g_autofree char *url = NULL;
    CURL *request = NULL;

    if (given[1] != NULL || !is_http_url(given[0])) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "--%s wants one URL, which begins with http:// or https://", NAMES[kind]);
        return false;
    }
    url = kind == WEBHOOK ? g_strdup(given[0])
                          : g_strconcat(given[0], g_str_has_suffix(given[0], "/") ? "" : "/",
                                        "api/v2/alerts", NULL);
    request = self->targets[kind].request = curl_easy_init();
    (void)curl_easy_setopt(request, CURLOPT_URL, url);
    (void)curl_easy_setopt(request, CURLOPT_HTTPHEADER, self->headers);
    (void)curl_easy_setopt(request, CURLOPT_TIMEOUT_MS, REQUEST_MAX_MS);
    (void)curl_easy_setopt(request, CURLOPT_NOSIGNAL, 1L);
    (void)curl_easy_setopt(request, CURLOPT_USERAGENT, "orrery-monitor");
    (void)curl_easy_setopt(request, CURLOPT_WRITEFUNCTION, ignore_body);
    return true;
}

SimDelivery *
sim_delivery_new(const SimOptions *options, const char *cluster, GError **error)
{
    g_autoptr(SimDelivery) self = g_new0(SimDelivery, 1);

    (void)curl_global_init(CURL_GLOBAL_DEFAULT);
    self->cluster = cluster;
    self->multi = curl_multi_init();
    self->headers = curl_slist_append(NULL, "Content-Type: application/json");
    for (Kind kind = 0; kind < KINDS; kind++) {
        if (sim_options_has(options, NAMES[kind]) &&
            !open_target(self, kind, sim_options_all(options, NAMES[kind]), error)) {
            return NULL;
        }
    }
    return g_steal_pointer(&self);
}

void
sim_delivery_free(SimDelivery *delivery)
{
    if (delivery == NULL) {
        return;
    }
    for (Target *target = delivery->targets; target < delivery->targets + KINDS; target++) {
        if (target->busy) {
            (void)curl_multi_remove_handle(delivery->multi, target->request);
        }
        curl_easy_cleanup(target->request);
        g_queue_clear_full(&target->queue, g_free);
    }
    (void)curl_multi_cleanup(delivery->multi);
    curl_slist_free_all(delivery->headers);
    curl_global_cleanup();
    g_free(delivery);
}

static void
drop(SimDelivery *self, Kind kind, guint index)
{
    g_autofree Message *message = g_queue_pop_nth(&self->targets[kind].queue, index);

    /* A transaction that has failed gives its row numbers to other messages. */
    (void)SIM_STORE_DO(self->store, "DELETE FROM outbox WHERE id = ? AND body = ?", "ns",
                       message->row, message->body);
}

static void
enqueue(SimDelivery *self, Kind kind, int64_t row, const char *body)
{
    size_t size = strlen(body) + 1;
    Message *message = g_malloc(sizeof *message + size);

    message->row = row;
    memcpy(message->body, body, size);
    g_queue_push_tail(&self->targets[kind].queue, message);
    if (self->targets[kind].queue.length > QUEUE_MAX) {
        fprintf(stderr, "orrery monitor: %u messages wait for the %s; an old one is dropped\n",
                QUEUE_MAX, NAMES[kind]);
        drop(self, kind, 1);
    }
}

static void
post(SimDelivery *self, Kind kind, const char *body)
{
    if (self->targets[kind].request != NULL) {
        enqueue(self, kind,
                SIM_STORE_DO(self->store, "INSERT INTO outbox VALUES (NULL, ?, ?) RETURNING id",
                             "ss", NAMES[kind], body),
                body);
    }
}

void
sim_delivery_resume(SimDelivery *delivery, SimStore *store)
{
    delivery->store = store;
    for (Kind kind = 0; kind < KINDS; kind++) {
        g_autoptr(sqlite3_stmt) query =
            sim_store_query(store,
                            delivery->targets[kind].request != NULL
                                ? "SELECT id, body FROM outbox WHERE target = ? ORDER BY id"
                                : "DELETE FROM outbox WHERE target = ?",
                            "s", NAMES[kind]);

        while (sim_store_next(store, query)) {
            enqueue(delivery, kind, sqlite3_column_int64(query, 0), sim_store_text(query, 1));
        }
    }
}

/* Alertmanager knows an alert by its labels, so the cause, which may change, is an annotation.
 */
static void
add_labelled(const SimDelivery *self, GString *json, const OrrAlert *alert,
             OrrSeverity severity, int64_t ended_ms)
{
    g_autofree char *id = g_strdup_printf(SIM_U64, alert->id);
    g_autofree char *summary = sim_report_summary(alert);

    cli_json_object(json, NULL);
    cli_json_object(json, "labels");
    cli_json_text(json, "alertname", "OrreryHealth");
    sim_text_member(json, "cluster", self->cluster);
    cli_json_text(json, "alert", id);
    cli_json_text(json, "severity", orr_severity_name(severity));
    cli_json_end_object(json);
    cli_json_object(json, "annotations");
    cli_json_text(json, "kind", orr_anomaly_name(alert->cause.kind));
    cli_json_text(json, "summary", summary);
    cli_json_text(json, "description", orr_anomaly_advice(alert->cause.kind));
    cli_json_text(json, "acknowledged", alert->acknowledged ? "yes" : "no");
    cli_json_end_object(json);
    sim_report_time(json, "startsAt", alert->began_ms);
    if (ended_ms != 0) {
        sim_report_time(json, "endsAt", MAX(ended_ms, alert->began_ms));
    }
    cli_json_end_object(json);
}

void
sim_delivery_add(SimDelivery *delivery, const OrrNotice *notice, const char *json)
{
    const OrrAlert *alert = &notice->alert;
    g_autoptr(GString) list = g_string_new("");

    if (alert->silenced && notice->kind != ORR_NOTICE_SILENCED) {
        return;
    }
    post(delivery, WEBHOOK, json);
    cli_json_array(list, NULL);
    if (alert->severity == ORR_SEVERITY_CRITICAL && notice->kind != ORR_NOTICE_FIRING) {
        add_labelled(delivery, list, alert, ORR_SEVERITY_WARNING, sim_wall_ms());
    }
    add_labelled(delivery, list, alert, alert->severity,
                 alert->silenced ? sim_wall_ms() : alert->ended_ms);
    cli_json_end_array(list);
    post(delivery, ALERTMANAGER, list->str);
}

void
sim_delivery_refresh(SimDelivery *delivery, const OrrHealth *health)
{
    g_autoptr(GString) list = g_string_new("");
    const OrrAlert *alert = NULL;

    if (delivery->targets[ALERTMANAGER].queue.length > 0 ||
        g_get_monotonic_time() < delivery->refresh_us) {
        return;
    }
    delivery->refresh_us = g_get_monotonic_time() + REFRESH_US;
    cli_json_array(list, NULL);
    for (size_t i = 0; (alert = orr_health_alert(health, i)) != NULL; i++) {
        if (!alert->silenced) {
            add_labelled(delivery, list, alert, alert->severity, 0);
        }
    }
    cli_json_end_array(list);
    if (strcmp(list->str, "[]") != 0) {
        post(delivery, ALERTMANAGER, list->str);
    }
}

/* A message that the target calls malformed would block those behind it for ever. */
static void
on_done(SimDelivery *self, Kind kind, CURLcode result)
{
    Target *target = &self->targets[kind];
    long status = 0;

    (void)curl_easy_getinfo(target->request, CURLINFO_RESPONSE_CODE, &status);
    (void)curl_multi_remove_handle(self->multi, target->request);
    target->busy = false;
    if (result == CURLE_OK &&
        (status / 100 == 2 || status == 400 || status == 413 || status == 422)) {
        if (status / 100 != 2) {
            fprintf(stderr,
                    "orrery monitor: the %s refuses a message with HTTP %ld; it is dropped\n",
                    NAMES[kind], status);
        } else if (target->pause_us != 0) {
            fprintf(stderr, "orrery monitor: the %s works again\n", NAMES[kind]);
        }
        target->pause_us = 0;
        drop(self, kind, 0);
        return;
    }
    if (target->pause_us == 0) {
        g_autofree char *http = g_strdup_printf("HTTP %ld", status);

        fprintf(stderr, "orrery monitor: the %s fails: %s; messages are kept and sent again\n",
                NAMES[kind], result != CURLE_OK ? curl_easy_strerror(result) : http);
    }
    target->pause_us = CLAMP(2 * target->pause_us, RETRY_FIRST_US, RETRY_MAX_US);
    target->retry_us = g_get_monotonic_time() + target->pause_us;
}

bool
sim_delivery_work(SimDelivery *delivery)
{
    const CURLMsg *news = NULL;
    bool busy = false;
    int count = 0;

    for (Target *target = delivery->targets; target < delivery->targets + KINDS; target++) {
        const Message *first = g_queue_peek_head(&target->queue);

        if (!target->busy && first != NULL && g_get_monotonic_time() >= target->retry_us) {
            (void)curl_easy_setopt(target->request, CURLOPT_POSTFIELDS, &first->body[0]);
            target->busy = curl_multi_add_handle(delivery->multi, target->request) == CURLM_OK;
        }
        busy |= target->busy;
    }
    if (!busy) {
        return false;
    }
    (void)curl_multi_perform(delivery->multi, &count);
    while ((news = curl_multi_info_read(delivery->multi, &count)) != NULL) {
        on_done(delivery,
                news->easy_handle == delivery->targets[WEBHOOK].request ? WEBHOOK
                                                                        : ALERTMANAGER,
                news->data.result);
    }
    return true;
}
