#include "host.h"

#include <errno.h>
#include <glib.h>
#include <signal.h>

#include "codecs.h"
#include "desk.h"
#include "driver.h"
#include "figures.h"
#include "log.h"
#include "notify.h"
#include "pages.h"
#include "plant.h"
#include "probe.h"
#include "process.h"
#include "restored.h"
#include "seeds.h"
#include "waits.h"

struct LiveHost {
    LiveLoop *loop;
    LiveConf *conf;
    const LiveOptions *options; /* of conf */
    LiveDesk *desk;
    LiveNotify *notify;
    LiveSeeds *seeds;  /* NULL: none has a name */
    LiveTls *tls;      /* NULL: nobody wants it */
    LiveTls *next_tls; /* ready to take its place */
    bool reloading;
    bool reload_due;   /* SIGHUP came while the node was reading its files. */
    bool settings_due; /* The node has refused `options`, because it was still starting. */
    OrrNode *node;
    LiveDriver driver;
    LiveHttp *http;
    LiveLinkFilter *filter; /* for tests, or NULL */
    LiveFigures figures;
    char refused[ORR_TRACE_TEXT_MAX + 1]; /* why its files are not read */
    bool loading;                         /* the node reads its files */
    OrrTime said_at;                      /* that it does, to the service manager */
    char *failed;                         /* why it does not start; or NULL */
    bool is_restored;                     /* The directory has the mark of restored.h. */
    bool leaving;
    bool leave_told; /* the node knows */
    LiveWaits waits;
};

static void go_on_loading(LiveHost *host, OrrStatus status);

static OrrStatus
deliver(LiveHost *host, const OrrEvent *event)
{
    return live_driver_deliver(&host->driver, event);
}

/* With `everysec` the node answers a write before it hears that the append has failed. These
 * answers have not left yet. */
static void
take_back_replies(LiveHost *host, OrrNow now)
{
    OrrNodeView view;

    orr_node_view(host->node, now.mono_ns, &view);
    if (host->options->node.settings.appendfsync == ORR_APPENDFSYNC_EVERYSEC &&
        !view.disk_failed) {
        live_clients_break_answered(host->driver.clients);
    }
}

static OrrStatus
step_node(void *user, OrrNow now, const OrrEvent *event, OrrEffects *out)
{
    LiveHost *host = user;

    if (event->type == ORR_EVENT_STORED && event->stored.op == 0 &&
        event->stored.status != ORR_OK) {
        take_back_replies(host, now);
    }
    return orr_node_step(host->node, now, event, out);
}

static OrrTime
deadline_of_node(void *user)
{
    return orr_node_deadline(((LiveHost *)user)->node);
}

static void
on_stepped(void *user, const OrrEvent *event, OrrStatus status, OrrTime began_ns)
{
    LiveHost *host = user;
    OrrTime ended_ns = live_loop_mono_ns();

    live_histogram_add(&host->figures.steps, ended_ns - began_ns);
    live_waits_step(&host->waits, began_ns, ended_ns, event->type == ORR_EVENT_REQUEST);
    if (host->loading && event->type == ORR_EVENT_TIME) {
        go_on_loading(host, status);
    }
    if (host->is_restored && !orr_node_is_restored(host->node)) {
        host->is_restored = false;
        live_restored_clear(host->driver.files);
    }
}

static void
leave(LiveHost *host)
{
    if (!host->leaving) {
        live_log(LIVE_LOG_NOTICE, "asked to leave");
        host->leaving = true;
        live_notify_stopping(host->notify);
        live_clients_stop(host->driver.clients);
    }
}

/* What an operator wishes of the process. */
static void
fulfil(LiveHost *host, const OrrEffect *effect)
{
    switch (effect->host.wish) {
    case ORR_HOST_SHUTDOWN:
        leave(host);
        break;
    case ORR_HOST_SLEEP:
        live_loop_sleep((OrrTime)effect->host.value);
        break;
    }
}

/* The driver performs all other effects. */
static void
perform(void *user, const OrrEffect *effect)
{
    LiveHost *host = user;

    if (effect->type == ORR_EFFECT_ASK) {
        live_desk_ask(host->desk, effect,
                      live_clients_is_local(host->driver.clients, effect->ask.client));
    } else if (effect->type == ORR_EFFECT_HOST) {
        fulfil(host, effect);
    } else {
        host->figures.decisions[effect->trace.kind]++;
        if (effect->trace.kind == ORR_TRACE_STATE_REFUSED) {
            g_strlcpy(host->refused, effect->trace.text, sizeof host->refused);
        }
        live_log_trace(&effect->trace);
    }
}

static void
on_seeds(void *user, const OrrAddress *seeds, size_t count)
{
    OrrEvent event = {.type = ORR_EVENT_SEEDS};

    event.seeds.addresses = seeds;
    event.seeds.count = count;
    (void)deliver(user, &event);
}

static bool
is_alone(void *user)
{
    LiveHost *host = user;
    OrrNodeView view;

    orr_node_view(host->node, live_loop_mono_ns(), &view);
    return view.member_count - view.failed_count <= 1;
}

/* Leaving: no new clients; what is queued reaches the disk; then the loop ends. */

static void
on_leave(void *user)
{
    leave(user);
}

/* What operators ask for */

static void
on_answer(void *user, uint64_t client, OrrBytes bytes)
{
    OrrEvent event = {.type = ORR_EVENT_ANSWER};

    event.answer.client = client;
    event.answer.bytes = bytes;
    (void)deliver(user, &event);
}

static bool
tls_is_as_before(const LiveTlsOptions *a, const LiveTlsOptions *b)
{
    return g_strcmp0(a->cert_file, b->cert_file) == 0 &&
           g_strcmp0(a->key_file, b->key_file) == 0 &&
           g_strcmp0(a->client_cert_file, b->client_cert_file) == 0 &&
           g_strcmp0(a->client_key_file, b->client_key_file) == 0 &&
           g_strcmp0(a->ca_file, b->ca_file) == 0 && a->clients == b->clients &&
           (a->port != 0 || b->port == 0);
}

/* Certificates are read anew by SIGHUP, and when other files are named. */
static char *
on_prepare(void *user, const LiveOptions *next)
{
    LiveHost *host = user;
    char *why = live_process_check(next->node.settings.clients_max);

    why = why != NULL ? why : live_codecs_check(next->node.settings.storage_compression);
    g_clear_pointer(&host->next_tls, live_tls_free);
    if (why == NULL && host->tls != NULL &&
        (host->reloading || next->tls.again ||
         !tls_is_as_before(&host->options->tls, &next->tls))) {
        host->next_tls = live_tls_new(&next->tls, &why);
    }
    if (why == NULL && !host->leaving) { /* the last thing that can fail */
        g_autofree char *obstacle = live_clients_listen(host->driver.clients, host->loop, next);

        why = obstacle == NULL ? NULL
                               : g_strconcat("Unable to listen on this port: ", obstacle, NULL);
    }
    return why;
}

static void
take_tls(LiveHost *host)
{
    LiveTls *before = host->tls;

    if (host->next_tls != NULL) {
        host->tls = g_steal_pointer(&host->next_tls);
        live_link_set_tls(host->driver.link, host->options->tls.cluster ? host->tls : NULL);
        live_calls_set_tls(host->driver.calls, host->options->tls.cluster ? host->tls : NULL);
    }
    live_clients_change(host->driver.clients, host->options, host->tls);
    if (before != host->tls) {
        live_tls_free(before);
    }
}

static void
tell_settings(LiveHost *host)
{
    OrrEvent event = {.type = ORR_EVENT_SETTINGS, .settings = &host->options->node.settings};

    host->settings_due = deliver(host, &event) != ORR_OK;
}

static void
on_changed(void *user, const LiveOptions *before, const LiveOptions *now)
{
    LiveHost *host = user;

    host->options = now;
    if (memcmp(&before->node.settings, &now->node.settings, sizeof now->node.settings) != 0) {
        tell_settings(host);
    }
    live_link_set_self(host->driver.link, &now->node.address);
    take_tls(host);
    live_log_set_level(now->log_level);
    if (g_strcmp0(before->log_file, now->log_file) != 0 &&
        !live_log_open(now->log_level, now->log_file)) {
        live_log(LIVE_LOG_WARNING, "cannot open %s: %s", now->log_file, g_strerror(errno));
    }
}

static void
tell_ready(LiveHost *host)
{
    g_autofree char *status =
        g_strdup_printf("clients on port %u, other nodes on %u", host->options->bind.port,
                        host->options->bind.bus_port);

    live_notify_ready(host->notify, status);
}

static void
begin_serving(LiveHost *host)
{
    tell_ready(host);
    live_conf_advise(host->conf);
}

static void
on_reload(void *user)
{
    LiveHost *host = user;

    live_log_reopen();
    host->reload_due = host->loading;
    if (host->loading) {
        return;
    }
    live_notify_reloading(host->notify);
    host->reloading = true;
    live_conf_reload(host->conf);
    host->reloading = false;
    tell_ready(host);
}

static void
on_reopen(void *user)
{
    (void)user;
    live_log_reopen();
}

static void
on_filter(void *user)
{
    LiveHost *host = user;
    g_autofree char *why = NULL;

    if (host->filter == NULL) {
        return;
    }
    if (!live_link_filter_read(host->filter, &why)) {
        live_log(LIVE_LOG_WARNING, "%s", why);
        return;
    }
    live_link_set_filter(host->driver.link, host->filter);
    live_log(LIVE_LOG_NOTICE, "the link filter for tests was read");
}

/* Whoever leaves lets a replica take over first; the node says when that is done, or was given
 * up. */
static bool
is_handing_over(LiveHost *host)
{
    OrrNodeView view;

    if (!host->leave_told) {
        host->leave_told = true;
        (void)deliver(host, &(OrrEvent){.type = ORR_EVENT_LEAVE});
    }
    orr_node_view(host->node, live_loop_mono_ns(), &view);
    return view.handing_over;
}

static void
before_wait(void *user)
{
    LiveHost *host = user;
    OrrEvent measured;

    if (live_waits_turn(&host->waits, &measured)) {
        (void)deliver(host, &measured);
    }
    if (host->reload_due && !host->loading && host->failed == NULL) {
        on_reload(host);
    }
    live_desk_work(host->desk);
    live_driver_flush(&host->driver);
    if (host->settings_due && !host->leaving) {
        tell_settings(host);
        live_driver_flush(&host->driver);
    }
    if (host->leaving && !is_handing_over(host)) {
        live_driver_stop(&host->driver, orr_node_is_forwarding(host->node));
    }
}

/* Birth and death */

static bool
open_all(LiveHost *host, char **why)
{
    const LiveOptions *options = host->options;

    if (options->tls.port != 0 || options->tls.cluster) {
        host->tls = live_tls_new(&options->tls, why);
        if (host->tls == NULL) {
            return false;
        }
    }
    if (!live_driver_open(&host->driver, options, host->tls, why)) {
        return false;
    }
    if (options->link_filter != NULL) {
        host->filter = live_link_filter_new(options->link_filter);
        on_filter(host);
    }
    return true;
}

/* The port for figures opens when there is a node to ask. */
static bool
open_pages(LiveHost *host, char **why)
{
    OrrNow now = live_loop_now();

    host->figures.node = host->node;
    host->figures.files = host->driver.files;
    host->figures.link = host->driver.link;
    host->figures.started_ns = now.mono_ns;
    host->figures.started_ms = now.wall_ms;
    if (host->options->metrics_port == 0) {
        return true;
    }
    host->http = live_http_new(host->loop, &host->options->bind, host->options->metrics_port,
                               live_pages_answer, &host->figures, why);
    host->figures.http = host->http;
    return host->http != NULL;
}

static const char WAY_OUT[] = "%s: %s\n"
                              "  Put that file back if you have a copy of it. Otherwise move "
                              "all log.* and snapshot.* away:\n"
                              "  the node starts empty and takes its data from another copy of "
                              "its shard; without one they\n"
                              "  are lost. If it is state.*, move all files away: it starts as "
                              "a new node, which has to join.";

static void
end_loading(LiveHost *host, OrrStatus status)
{
    host->loading = false;
    live_files_unload(host->driver.files);
    if (status != ORR_OK && (strstr(host->refused, " is compressed with ") != NULL ||
                             strstr(host->refused, " a later release") != NULL ||
                             strstr(host->refused, " needs `") != NULL)) {
        /* The files are whole, so the operator must not move them away. */
        host->failed = g_strdup_printf("%s: %s", host->options->directory, host->refused);
    } else if (status != ORR_OK) {
        host->failed = g_strdup_printf(WAY_OUT, host->options->directory, host->refused);
    }
}

#define SAY_EVERY (2 * ORR_NS_PER_S) /* how far the files are read */

/* The manager waits as long as it hears that there is progress. */
static void
say_loading(LiveHost *host)
{
    OrrTime now_ns = live_loop_mono_ns();
    OrrNodeView view;

    if (now_ns < host->said_at + SAY_EVERY) {
        return;
    }
    host->said_at = now_ns;
    orr_node_view(host->node, now_ns, &view);
    live_notify_loading(host->notify, view.files_read_milli);
    live_log(LIVE_LOG_NOTICE, "reads its files: %u %%", view.files_read_milli / 10);
}

/* After a step of a node that reads its files. What peers said meanwhile was not heard, so they
 * begin anew. */
static void
go_on_loading(LiveHost *host, OrrStatus status)
{
    if (status == ORR_AGAIN) {
        say_loading(host);
        return;
    }
    end_loading(host, status);
    live_link_drop(host->driver.link);
    if (status == ORR_OK) {
        begin_serving(host);
    } else {
        live_loop_stop(host->loop);
    }
}

/* What is read in a moment is there before anybody is served; more is read between other work.
 */
static bool
boot(LiveHost *host, char **why)
{
    OrrEvent event = {.type = ORR_EVENT_BOOT, .boot.in_steps = true};
    OrrHostProbe probe = live_probe(host->loop);
    OrrNodeConfig config = host->options->node;
    OrrStatus status;

    *why = live_codecs_check(config.settings.storage_compression);
    if (*why != NULL ||
        !live_files_load(host->driver.files, &event.boot.files, &event.boot.file_count, why)) {
        return false;
    }
    config.settings.planted = live_planted();
    host->node = orr_node_new(&config);
    orr_node_listen_for_survivors(host->node);
    host->is_restored = live_restored_detect(host->driver.files);
    if (host->is_restored) {
        orr_node_set_restored(host->node);
    }
    orr_node_set_codecs(host->node, live_codecs());
    probe.connections = host->driver.clients;
    probe.unread_size = live_clients_unread_size;
    orr_node_set_probe(host->node, &probe);
    status = deliver(host, &event);
    host->loading = status == ORR_AGAIN;
    if (!host->loading) {
        end_loading(host, status);
    }
    *why = g_steal_pointer(&host->failed);
    return *why == NULL;
}

LiveHost *
live_host_new(LiveLoop *loop, LiveConf *conf, char **why)
{
    static const LiveConfHandlers conf_handlers = {on_prepare, on_changed};
    static const LiveSeedsHandlers seeds_handlers = {on_seeds, is_alone};
    static const LiveMachine machine = {step_node, deadline_of_node, perform, on_stepped};
    LiveHost *host = g_new0(LiveHost, 1);

    host->loop = loop;
    host->conf = conf;
    host->options = live_conf_options(conf);
    host->desk = live_desk_new(conf, on_answer, host);
    live_driver_init(&host->driver, loop, &machine, host);
    live_loop_before_wait(loop, before_wait, host);
    live_loop_on_signal(loop, SIGTERM, on_leave, host);
    live_loop_on_signal(loop, SIGINT, on_leave, host);
    live_loop_on_signal(loop, SIGHUP, on_reload, host);
    live_loop_on_signal(loop, SIGUSR1, on_reopen, host);
    live_loop_on_signal(loop, SIGUSR2, on_filter, host);
    if (!open_all(host, why) || !boot(host, why) || !open_pages(host, why)) {
        live_host_free(host);
        return NULL;
    }
    live_conf_watch(conf, &conf_handlers, host);
    host->seeds = live_seeds_new(loop, host->options, &seeds_handlers, host);
    host->notify = live_notify_new(loop);
    if (host->loading) {
        say_loading(host);
    } else {
        begin_serving(host);
    }
    return host;
}

bool
live_host_run(LiveHost *host, char **why)
{
    live_loop_run(host->loop);
    *why = g_steal_pointer(&host->failed);
    return *why == NULL && live_files_sync(host->driver.files);
}

void
live_host_free(LiveHost *host)
{
    if (host == NULL) {
        return;
    }
    live_loop_before_wait(host->loop, NULL, NULL);
    live_desk_free(host->desk);
    live_notify_free(host->notify);
    live_seeds_free(host->seeds);
    live_tls_free(host->tls);
    live_tls_free(host->next_tls);
    live_http_free(host->http);
    live_driver_clear(&host->driver);
    live_link_filter_free(host->filter);
    g_free(host->failed);
    orr_node_free(host->node);
    g_free(host);
}
