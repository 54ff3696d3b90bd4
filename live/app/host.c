/* liborrery-host: a user's program on the driver of orreryd. */
#include <orrery/host.h>

#include <inttypes.h>
#include <signal.h>
#include <sysexits.h>

#include "arguments.h"
#include "driver.h"
#include "first_start.h"
#include "log.h"
#include "notify.h"
#include "process.h"

#define CLIENTS_WANTED 10000u
/* The log shows the values at most so often. It looks again this long after the last step, and
 * then each second, because a value may change with time alone. */
#define OBSERVE_EVERY_NS (100 * ORR_NS_PER_MS)

typedef struct Host {
    const OrrApp *app;
    const OrrAppConfig *config;
    const char *directory;
    bool is_marked; /* The directory has the file of --init. */
    void *instance;
    LiveDriver driver;
    LiveNotify *notify;
    OrrObservations *observations;
    char *logged; /* the values that the log shows last */
    LiveTimer *observe_timer;
    bool observes_soon;
    LiveTimer *leave_timer;
    bool is_leaving;
    bool has_left; /* The loop ends when the files are idle. */
    int exit_code;
    char *why; /* of an exit code other than 0 */
} Host;

static void
fail(Host *self, int exit_code, char *why)
{
    if (self->why == NULL) {
        self->exit_code = exit_code;
        self->why = g_steal_pointer(&why);
    }
    g_free(why);
    self->has_left = true;
}

/* ---- steps */

static OrrStatus
step(void *user, OrrNow now, const OrrEvent *event, OrrEffects *out)
{
    Host *self = user;
    OrrStatus status =
        self->has_left ? ORR_OK : self->app->step(self->instance, now, event, out);

    for (size_t i = 0; i < orr_effects_count(out); i++) {
        const char *problem =
            orr_app_check_effect(orr_effects_at(out, i), &self->config->address);

        if (problem != NULL) {
            fail(self, EX_SOFTWARE,
                 g_strconcat("the program breaks its contract: ", problem, NULL));
            orr_effects_clear(out);
        }
    }
    return event->type == ORR_EVENT_BOOT || event->type == ORR_EVENT_LEAVE ? status : ORR_OK;
}

static OrrTime
deadline(void *user)
{
    const Host *self = user;

    return self->has_left ? ORR_NEVER : self->app->deadline(self->instance);
}

static void
perform(void *user, const OrrEffect *effect)
{
    Host *self = user;

    if (effect->type == ORR_EFFECT_TRACE) {
        OrrTrace trace = effect->trace;

        trace.node = self->config->id;
        live_log_trace(&trace);
    } else if (effect->host.wish == ORR_HOST_SHUTDOWN) {
        self->has_left = true;
    } else {
        live_loop_sleep((OrrTime)effect->host.value);
    }
}

static void
on_stepped(void *user, const OrrEvent *event, OrrStatus status, OrrTime began_ns)
{
    Host *self = user;

    (void)status;
    if (self->is_marked && event->type == ORR_EVENT_STORED && event->stored.status == ORR_OK) {
        char *why = live_first_start_mark(self->directory, false);

        self->is_marked = false;
        if (why != NULL) {
            fail(self, EX_IOERR, why);
        }
    }
    if (!self->observes_soon) {
        self->observes_soon = true;
        live_timer_set(self->observe_timer, began_ns + OBSERVE_EVERY_NS);
    }
}

static char *
format_values(const OrrObservations *observations)
{
    GString *text = g_string_new(NULL);

    for (size_t i = 0; i < orr_observations_count(observations); i++) {
        const OrrObserved *value = orr_observations_at(observations, i);

        if (value->is_text) {
            g_string_append_printf(text, " %s='%s'", value->name, value->text);
        } else {
            g_string_append_printf(text, " %s=%" PRId64, value->name, value->number);
        }
    }
    return g_string_free(text, FALSE);
}

static void
log_values(void *user)
{
    Host *self = user;
    OrrNow now = live_loop_now();
    const char *problem =
        orr_observations_take(self->observations, self->app, self->instance, now);
    g_autofree char *text = format_values(self->observations);

    if (problem != NULL) {
        fail(self, EX_SOFTWARE, g_strconcat("observe() breaks its contract: ", problem, NULL));
    } else if (strcmp(text, self->logged) != 0) {
        live_log(LIVE_LOG_NOTICE, "observed%s", text[0] != '\0' ? text : " nothing");
        g_free(self->logged);
        self->logged = g_steal_pointer(&text);
    }
    self->observes_soon = false;
    live_timer_set(self->observe_timer, now.mono_ns + ORR_NS_PER_S);
}

/* ---- leaving */

static void
on_leave_timeout(void *user)
{
    ((Host *)user)->has_left = true;
}

static void
on_signal(void *user)
{
    Host *self = user;

    if (self->is_leaving) {
        return;
    }
    self->is_leaving = true;
    live_log(LIVE_LOG_NOTICE, "asked to leave");
    live_notify_stopping(self->notify);
    live_clients_stop(self->driver.clients);
    if (live_driver_deliver(&self->driver, &(OrrEvent){.type = ORR_EVENT_LEAVE}) == ORR_AGAIN) {
        live_timer_set(self->leave_timer, live_loop_mono_ns() + ORR_APP_LEAVE_MAX_NS);
    } else {
        self->has_left = true;
    }
}

static void
before_wait(void *user)
{
    Host *self = user;

    live_driver_flush(&self->driver);
    if (self->has_left) {
        live_driver_stop(&self->driver, false);
    }
}

/* ---- life */

static bool
boot(Host *self, const LiveOptions *options)
{
    OrrEvent event = {.type = ORR_EVENT_BOOT};
    char *why = NULL;
    OrrStatus status = ORR_OK;

    self->instance = self->app->create(self->config);
    if (self->instance == NULL) {
        const char *reason = orr_app_feedback_refusal(self->config->feedback);

        fail(self, EX_USAGE,
             g_strconcat("the program refuses its configuration: ",
                         reason != NULL ? reason
                                        : "check --name, --nodes and --option; create() can "
                                          "say why with orr_app_refuse()",
                         NULL));
        return false;
    }
    if (!live_driver_open(&self->driver, options, NULL, &why) ||
        !live_files_load(self->driver.files, &event.boot.files, &event.boot.file_count, &why)) {
        fail(self, EX_IOERR, why);
        return false;
    }
    live_link_use_prefixes(self->driver.link);
    status = live_driver_deliver(&self->driver, &event);
    live_files_unload(self->driver.files);
    if (status != ORR_OK) {
        fail(self, EX_DATAERR,
             g_strdup_printf("the program does not start with the files in %s: %s",
                             options->directory, orr_status_name(status)));
    }
    return self->why == NULL;
}

static void
warn_of_unread_options(const OrrAppConfig *config)
{
    for (size_t i = 0; config->options[i] != NULL; i++) {
        if (!orr_app_feedback_was_read(config->feedback, i)) {
            live_log(LIVE_LOG_WARNING,
                     "the program has not read the option %.*s at its start; check the name",
                     (int)strcspn(config->options[i], "="), config->options[i]);
        }
    }
}

static void
serve(Host *self)
{
    const OrrAppConfig *config = self->config;
    g_autofree char *status =
        config->index < config->node_count
            ? g_strdup_printf("%s is ready, as node %zu of %zu", config->name,
                              config->index + 1, config->node_count)
            : g_strdup_printf("%s is ready; it is not among --nodes, so it joins them",
                              config->name);

    live_loop_before_wait(self->driver.loop, before_wait, self);
    live_loop_on_signal(self->driver.loop, SIGTERM, on_signal, self);
    live_loop_on_signal(self->driver.loop, SIGINT, on_signal, self);
    live_log(LIVE_LOG_NOTICE, "%s", status);
    live_notify_ready(self->notify, status);
    live_loop_run(self->driver.loop);
    live_loop_before_wait(self->driver.loop, NULL, NULL);
    if (!live_files_sync(self->driver.files)) {
        fail(self, EX_IOERR, g_strdup("not all files could be synced"));
    }
    live_log(LIVE_LOG_NOTICE, "left");
}

static void
run(Host *self, const LiveOptions *options)
{
    static const LiveMachine machine = {step, deadline, perform, on_stepped};
    LiveLoop *loop = NULL;

    live_process_begin();
    (void)live_process_raise(CLIENTS_WANTED);
    (void)live_log_open(LIVE_LOG_INFO, NULL);
    loop = live_loop_new(LIVE_LOOP_AUTO);
    live_driver_init(&self->driver, loop, &machine, self);
    self->notify = live_notify_new(loop);
    self->observations = orr_observations_new();
    self->logged = g_strdup("");
    self->observe_timer = live_timer_new(loop, log_values, self);
    self->leave_timer = live_timer_new(loop, on_leave_timeout, self);
    if (boot(self, options)) {
        warn_of_unread_options(self->config);
        serve(self);
    }
    if (self->instance != NULL) {
        self->app->destroy(self->instance);
    }
    live_notify_free(self->notify);
    live_driver_clear(&self->driver);
    live_loop_free(loop);
    orr_observations_free(self->observations);
    g_free(self->logged);
}

/* The lock of the directory keeps a running node out. */
static void
init_directory(Host *self)
{
    LiveLoop *loop = live_loop_new(LIVE_LOOP_AUTO);
    char *why = NULL;
    LiveFiles *files = live_files_new(loop, self->directory, NULL, NULL, &why);
    const OrrFile *list = NULL;
    size_t count = 0;

    if (files != NULL && live_files_load(files, &list, &count, &why) && count == 0) {
        why = live_first_start_mark(self->directory, true);
    }
    if (why != NULL) {
        fail(self, EX_IOERR, why);
    } else if (count > 0) {
        fail(self, EX_DATAERR,
             g_strdup_printf("%s has the files of a node; start it without --init, or, for a "
                             "new cluster, stop all nodes and remove their directories first",
                             self->directory));
    } else {
        (void)printf("%s is ready for a new cluster; now start the node without --init\n",
                     self->directory);
    }
    live_files_free(files);
    live_loop_free(loop);
}

int
orr_host_main(const OrrApp *app, int argc, char **argv)
{
    Host self = {.app = app};
    const char *problem = orr_app_check(app);
    char *why = NULL;
    LiveAppArguments *arguments =
        problem == NULL ? live_app_arguments_new(argc, argv, &why) : NULL;

    if (problem != NULL) {
        fail(&self, EX_SOFTWARE, g_strdup(problem));
    } else if (why != NULL) {
        fail(&self, EX_USAGE, g_strconcat(why, "; --help lists the options", NULL));
    } else if (arguments != NULL) {
        self.config = &arguments->config;
        self.directory = arguments->options.directory;
        self.is_marked = live_first_start_is_marked(self.directory);
        arguments->config.first_start = self.is_marked;
        arguments->config.feedback = orr_app_feedback_new();
        if (arguments->only_inits) {
            init_directory(&self);
        } else {
            run(&self, &arguments->options);
        }
        orr_app_feedback_free(arguments->config.feedback);
        live_app_arguments_free(arguments);
    }
    if (self.why != NULL) {
        (void)fprintf(stderr, "%s: %s\n", argc > 0 ? argv[0] : "orrery-host", self.why);
    }
    g_free(why);
    g_free(self.why);
    return self.exit_code;
}
