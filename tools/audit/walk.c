#include "walk.h"

#include <errno.h>
#include <signal.h>
#include <string.h>

#include "cli/arguments.h"
#include "cli/fault.h"
#include "plan/estimate.h"
#include "plan/strategy.h"
#include "rebalance/probe.h"

#define DRAW_US INT64_C(200000)
#define PING_US INT64_C(800000) /* servers may close connections that are idle for a second */
#define WAIT_MAX_NS (100 * ORR_NS_PER_MS)
#define ROUNDS_PER_S 50u /* at the highest rate, at least */
#define BAR_SIZE 20u

static volatile sig_atomic_t interrupted;

static void
on_signal(int number)
{
    interrupted = 1;
    (void)signal(number, SIG_DFL);
}

bool
sim_walk_is_interrupted(void)
{
    return interrupted != 0;
}

static OrrNow
clocks(void)
{
    return (OrrNow){g_get_monotonic_time() * ORR_NS_PER_US, g_get_real_time() / 1000};
}

static bool
read_pace(SimWalk *self, const SimOptions *options, GError **error)
{
    const char *name = sim_options_get(options, "strategy");
    OrrPaceStrategy strategy = ORR_PACE_IMMEDIATE;
    bool windows = sim_options_has(options, "window");

    if (windows) {
        strategy = ORR_PACE_OFF_PEAK;
    } else if (sim_options_has(options, "keys-per-second") ||
               sim_options_has(options, "bandwidth") || sim_options_has(options, "p99")) {
        strategy = ORR_PACE_GRADUAL;
    }
    if ((name != NULL && !sim_strategy_parse(name, &strategy, error)) ||
        !sim_strategy_read(options, strategy, &self->settings, &windows, error)) {
        return false;
    }
    if (orr_pace_new(&self->settings, clocks(), &self->pace) != ORR_OK) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "--strategy off-peak wants --window, such as 22:00-06:00");
        return false;
    }
    self->batch =
        (uint32_t)CLAMP(self->settings.keys_per_s / ROUNDS_PER_S, 1, SIM_WALK_BATCH_MAX);
    return true;
}

/* Reading should not protect keys from eviction. Servers before Redis 7.2 refuse NO-TOUCH. */
static void
greet(SimWalk *self)
{
    for (guint i = 0; i < self->servers->all->len; i++) {
        sim_servers_ask(self->servers, sim_server(self->servers, i), NULL,
                        "CLIENT NO-TOUCH ON");
    }
    sim_servers_wait(self->servers);
}

static void
find_databases(SimWalk *self)
{
    self->databases = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    sim_databases_add(self->databases, (uint32_t)MAX(self->selection->database, 0));
    if (self->selection->database < 0) {
        sim_servers_databases(self->servers, self->databases);
    }
}

static void
start_probe(SimWalk *self)
{
    if ((self->settings.strategy == ORR_PACE_IMMEDIATE && self->own_connections == 0) ||
        self->settings.p99_max_ns == 0) {
        return;
    }
    self->probe = sim_probe_new(self->servers->hub);
    for (guint i = 0; i < self->servers->all->len; i++) {
        if (sim_server(self->servers, i)->is_primary &&
            sim_server(self->servers, i)->trouble == NULL) {
            sim_probe_add(self->probe, i);
        }
    }
}

SimWalk *
sim_walk_new(const char *command, const SimOptions *options, const char *address, int *status)
{
    g_autoptr(SimWalk) self = g_new0(SimWalk, 1);
    struct sigaction action = {.sa_handler = on_signal};
    GError *error = NULL;

    *status = SIM_FAULT_USAGE;
    (void)signal(SIGPIPE, SIG_IGN);
    if (!sim_options_when(options, "progress", stderr, &self->progress)) {
        return NULL;
    }
    self->selection = sim_selection_new(options, &error);
    if (self->selection != NULL && read_pace(self, options, &error)) {
        self->access = sim_access_new(options, &error);
    }
    if (self->access != NULL) {
        self->servers = sim_servers_new(self->access, address, &error);
    }
    if (self->servers == NULL) {
        *status = sim_arguments_fault(command, error);
        return NULL;
    }
    self->json = sim_options_has(options, "json");
    self->pinged_us = g_get_monotonic_time();
    greet(self);
    find_databases(self);
    start_probe(self);
    sim_strategy_print_window(&self->settings, stderr);
    sim_walk_begin(self, 0);
    (void)sigaction(SIGINT, &action, NULL);
    (void)sigaction(SIGTERM, &action, NULL);
    return g_steal_pointer(&self);
}

void
sim_walk_free(SimWalk *walk)
{
    if (walk != NULL) {
        g_clear_pointer(&walk->probe, sim_probe_free);
        sim_servers_free(walk->servers);
        sim_servers_free(walk->target);
        g_clear_pointer(&walk->access, sim_access_free);
        sim_selection_free(walk->selection);
        g_clear_pointer(&walk->databases, g_array_unref);
        orr_pace_free(walk->pace);
        g_free(walk);
    }
}

bool
sim_walk_read_other_access(const char *command, const SimOptions *options, const char *name,
                           SimAccess **access, int *status)
{
    static const SimOption table[] = {SIM_ACCESS_OPTIONS, {0}};
    g_autofree char *line = g_strconcat("orrery ", sim_options_get(options, name), NULL);
    g_auto(GStrv) words = NULL;
    g_autoptr(SimOptions) inner = NULL;
    GError *error = NULL;
    int count = 0;

    if (!sim_options_has(options, name)) {
        return true;
    }
    if (g_shell_parse_argv(line, &count, &words, NULL)) {
        inner = sim_options_parse(command, table, count - 1, words + 1);
    }
    if (inner == NULL || sim_options_words(inner)[0] != NULL) {
        *status = sim_options_usage(
            command, "--%s wants a text such as '--tls --password-file FILE'", name);
        return false;
    }
    *access = sim_access_new(inner, &error);
    if (*access == NULL) {
        *status = sim_arguments_fault(command, error);
    }
    return *access != NULL;
}

void
sim_walk_yield_to_clients(SimWalk *walk, uint32_t connections)
{
    if (walk->settings.strategy == ORR_PACE_IMMEDIATE) {
        walk->own_connections = connections + 2; /* for questions, and of the probe */
        start_probe(walk);
    }
}

void
sim_walk_renew(SimWalk *walk)
{
    g_clear_pointer(&walk->probe, sim_probe_free);
    sim_servers_renew(&walk->servers);
    greet(walk);
    start_probe(walk);
    walk->paid_bytes = walk->servers->received_bytes;
}

void
sim_walk_select(SimWalk *walk, guint index)
{
    sim_servers_select(walk->servers, g_array_index(walk->databases, uint32_t, index));
}

void
sim_walk_reconnect(SimWalk *walk)
{
    sim_servers_hang_up(walk->servers);
    sim_servers_hang_up(walk->target);
    greet(walk);
}

/* ---- progress */

void
sim_walk_begin(SimWalk *walk, uint64_t total)
{
    walk->done = 0;
    walk->total = total;
    walk->status[0] = '\0';
    walk->begun_us = g_get_monotonic_time();
}

double
sim_walk_seconds(const SimWalk *walk)
{
    return (double)(g_get_monotonic_time() - walk->begun_us) / 1e6;
}

void
sim_walk_clear(const SimWalk *walk)
{
    if (walk->progress) {
        fputs("\r\033[K", stderr);
    }
}

static void
draw(SimWalk *self, OrrPaceReason reason)
{
    double share = MIN((double)self->done / (double)MAX(self->total, 1), 1.0);

    if (!self->progress || g_get_monotonic_time() - self->drawn_us < DRAW_US) {
        return;
    }
    self->drawn_us = g_get_monotonic_time();
    sim_walk_clear(self);
    for (unsigned i = 0; i < BAR_SIZE; i++) {
        fputs(i < (unsigned)(share * BAR_SIZE) ? "█" : "░", stderr);
    }
    fprintf(stderr, " %3.0f %%  %s", share * 100, self->status);
    if (reason == ORR_PACE_CLOSED) {
        fputs("  waits for the next window", stderr);
    } else if (share > 0.001) {
        g_autofree char *left =
            sim_estimate_text((OrrTime)(sim_walk_seconds(self) * (1 - share) / share * 1e9));

        fprintf(stderr, "  %s left", left);
    }
}

int
sim_walk_print(const SimWalk *walk, const GString *text, const GString *json, int status)
{
    if ((fputs(walk->json ? json->str : text->str, stdout) < 0 || fflush(stdout) != 0) &&
        errno != EPIPE) {
        fprintf(stderr, "orrery: cannot write the result: %s\n", g_strerror(errno));
        return SIM_FAULT_IO;
    }
    return status;
}

/* ---- pace */

void
sim_walk_use_windows(SimWalk *walk, bool use)
{
    OrrPaceSettings settings = walk->settings;

    if (!use && settings.strategy == ORR_PACE_OFF_PEAK) {
        settings.strategy = ORR_PACE_GRADUAL;
        settings.window_count = 0;
    }

    OrrStatus status = orr_pace_change(walk->pace, clocks(), &settings);

    g_assert(status == ORR_OK);
}

static void
ping(SimServers *servers)
{
    if (servers != NULL) {
        for (guint i = 0; i < servers->all->len; i++) {
            sim_servers_ask(servers, sim_server(servers, i), NULL, "PING");
        }
        sim_servers_wait(servers);
    }
}

static bool
has_clients(SimWalk *self)
{
    for (guint i = 0; i < self->servers->all->len; i++) {
        SimServer *server = sim_server(self->servers, i);

        if (server->is_primary &&
            sim_answer_info_number(sim_servers_call(self->servers, server, "INFO clients"),
                                   "connected_clients") > self->own_connections) {
            return true;
        }
    }
    return false;
}

/* The gradual pace begins at an eighth of its highest rate, so at a quarter of the last one. */
static void
yield(SimWalk *self, OrrTime p99_ns)
{
    if (self->settings.strategy == ORR_PACE_IMMEDIATE && p99_ns > self->settings.p99_max_ns &&
        has_clients(self)) {
        self->settings.strategy = ORR_PACE_GRADUAL;
        self->settings.keys_per_s = MAX(2 * self->recent_keys, self->settings.keys_per_s);
        self->settings.bytes_per_s = MAX(2 * self->recent_bytes, self->settings.bytes_per_s);
        sim_walk_use_windows(self, true);
    }
    self->recent_keys = self->recent_bytes = 0;
}

/* Waits for the answers of the probe, so that the work of this process is not measured. */
static OrrPaceEvent
measure(SimWalk *self)
{
    OrrPaceEvent event = {.type = ORR_PACE_TIME};

    if (self->probe != NULL) {
        sim_probe_step(self->probe);
        sim_servers_wait(self->servers);
        if (sim_probe_take(self->probe, &event.p99_ns, &event.load_ppm)) {
            event.type = ORR_PACE_MEASURED;
            yield(self, event.p99_ns);
        }
    }
    return event;
}

static OrrPaceReason
step(SimWalk *self, OrrPaceEvent event)
{
    OrrPaceDecision decision;
    OrrStatus status = orr_pace_step(self->pace, clocks(), &event, &decision);

    g_assert(status == ORR_OK);
    return decision.reason;
}

void
sim_walk_pace(SimWalk *walk, uint64_t keys)
{
    sim_walk_pay(walk, keys, 0);
}

void
sim_walk_pay(SimWalk *walk, uint64_t keys, uint64_t bytes)
{
    bytes += walk->servers->received_bytes - walk->paid_bytes;
    walk->recent_keys += keys;
    walk->recent_bytes += bytes;
    (void)step(walk, (OrrPaceEvent){.type = ORR_PACE_SENT, .keys = keys, .bytes = bytes});
    while (!sim_walk_is_interrupted()) {
        OrrPaceReason reason = step(walk, measure(walk));
        OrrTime wait_ns = orr_pace_deadline(walk->pace) - clocks().mono_ns;

        draw(walk, reason);
        if (g_get_monotonic_time() - walk->pinged_us > PING_US) {
            ping(walk->servers);
            ping(walk->target);
            walk->pinged_us = g_get_monotonic_time();
        }
        if (reason == ORR_PACE_FREE) {
            break;
        }
        g_usleep((gulong)(CLAMP(wait_ns, ORR_NS_PER_MS, WAIT_MAX_NS) / ORR_NS_PER_US));
    }
    walk->paid_bytes = walk->servers->received_bytes;
}

/* ---- keys */

uint64_t
sim_walk_size(SimWalk *walk, SimServer *server)
{
    const SimAnswer *answer = sim_servers_call(walk->servers, server, "DBSIZE");

    return sim_server_check(server, answer) ? (uint64_t)MAX(answer->integer, 0) : 0;
}

bool
sim_walk_is_spread(SimWalk *walk, SimServer *server)
{
    const SimAnswer *answer =
        sim_servers_call(walk->servers, server, "CONFIG GET hash-slot-by");

    return strcmp(sim_answer_text(answer, "hash-slot-by"), "field") == 0;
}

static void
visit_page(SimWalk *self, SimServer *server, const SimAnswer *page, SimWalkFunc visit,
           void *context)
{
    OrrBytes keys[SIM_WALK_BATCH_MAX];
    size_t count = 0;

    for (size_t i = 0; i < page->count; i++) {
        OrrBytes key = sim_answer_bytes(&page->items[i]);

        if (sim_selection_has(self->selection, orr_slot_of_key(key), key)) {
            keys[count++] = key;
        }
        if (count == self->batch || (count != 0 && i + 1 == page->count)) {
            visit(context, server, keys, count);
            count = 0;
        }
    }
}

void
sim_walk_scan(SimWalk *walk, SimServer *server, SimWalkFunc visit, void *context)
{
    const GPtrArray *patterns = walk->selection->patterns;
    uint64_t end = walk->done + sim_walk_size(walk, server);

    for (guint i = 0; i < patterns->len; i++) {
        g_autoptr(SimAnswer) answer = NULL;
        const char *cursor = "0";

        while (cursor != NULL && !sim_walk_is_interrupted()) {
            sim_servers_ask(walk->servers, server, &answer, "SCAN %s MATCH %s COUNT %n", cursor,
                            g_ptr_array_index(patterns, i), (int64_t)walk->batch);
            sim_servers_wait(walk->servers);
            (void)sim_server_check(server, answer);
            cursor = sim_answer_cursor(sim_answer_at(answer, 0));
            visit_page(walk, server, sim_answer_at(answer, 1), visit, context);
            walk->done = MIN(walk->done + MAX(walk->batch / patterns->len, 1), end);
            sim_walk_pace(walk, walk->batch);
        }
    }
    walk->done = end;
}
