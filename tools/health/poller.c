/* The host of protocol/watch.h for real nodes. It looks only at the links that owe answers,
 * so a wake-up costs little also with a thousand nodes. */
#include <quantity.h>

#include "monitor.h"
#include "remote/link.h"

#define ROUND_MIN_NS (50 * ORR_NS_PER_MS)
#define ROUND_MAX_NS (60 * ORR_NS_PER_S)

bool
sim_duration_option(const char *command, const SimOptions *options, const char *name,
                    int64_t low_ns, int64_t high_ns, int64_t *ns)
{
    const char *text = sim_options_get(options, name);
    g_autofree char *low = config_quantity_format(CONFIG_DURATION, low_ns);
    g_autofree char *high = config_quantity_format(CONFIG_DURATION, high_ns);
    g_autofree char *why = NULL;

    if (text != NULL && !config_quantity_read(CONFIG_DURATION, text, ns, &why)) {
        (void)sim_options_usage(command, "--%s %s %s", name, text, why);
        return false;
    }
    if (text != NULL && (*ns < low_ns || *ns > high_ns)) {
        (void)sim_options_usage(command, "--%s %s is not within %s and %s", name, text, low,
                                high);
        return false;
    }
    return true;
}

bool
sim_poller_interval(const char *command, const SimOptions *options, OrrTime *round_ns)
{
    *round_ns = SIM_WATCH_ROUND_NS;
    return sim_duration_option(command, options, "interval", ROUND_MIN_NS, ROUND_MAX_NS,
                               round_ns);
}

static OrrTime
monotonic_ns(void)
{
    return g_get_monotonic_time() * ORR_NS_PER_US;
}

static void
send_words(void *user, SimWatchPeer *peer, const char *const *words)
{
    SimPoller *self = user;
    OrrBytes bytes[SIM_WATCH_WORDS_MAX];
    size_t count = 0;

    if (peer->link == NULL) {
        peer->link = sim_link_new(self->access, peer->host, peer->port);
    }
    if (sim_link_due(peer->link) == 0) {
        g_ptr_array_add(self->waiting, peer);
    }
    for (; words[count] != NULL; count++) {
        bytes[count] = orr_bytes_of_string(words[count]);
    }
    sim_link_send(peer->link, bytes, count);
}

static void
close_link(void *user, SimWatchPeer *peer)
{
    SimPoller *self = user;
    guint index = 0;

    if (g_ptr_array_find(self->waiting, peer, &index)) {
        self->waiting->pdata[index] = NULL;
    }
    sim_link_free(peer->link);
}

SimPoller *
sim_poller_new(const SimOptions *options, OrrTime round_ns, const OrrHealthSettings *settings,
               GError **error)
{
    SimAccess *access = sim_access_new(options, error);
    SimPoller *self = NULL;

    if (access == NULL) {
        return NULL;
    }
    self = g_new0(SimPoller, 1);
    self->access = access;
    self->round_ns = round_ns;
    self->waiting = g_ptr_array_new();
    self->health = orr_health_new(settings);
    self->watch = sim_watch_new(
        self->health,
        &(SimWatchHost){self, send_words, close_link, round_ns,
                        access->timeout_given ? access->timeout_ns : SIM_WATCH_PATIENCE_NS});
    return self;
}

void
sim_poller_free(SimPoller *poller)
{
    if (poller != NULL) {
        sim_watch_free(poller->watch);
        orr_health_free(poller->health);
        sim_access_free(poller->access);
        g_ptr_array_unref(poller->waiting);
        g_free(poller);
    }
}

bool
sim_poller_add_seed(SimPoller *poller, const char *address, GError **error)
{
    g_autofree char *host = NULL;
    uint16_t port = 0;

    if (!sim_access_read_address(address, &host, &port, error)) {
        return false;
    }
    sim_watch_add_seed(poller->watch, host, port);
    return true;
}

/* True if the peer still owes an answer. */
static bool
take_answers(SimPoller *self, SimWatchPeer *peer, OrrTime now_ns)
{
    SimAnswer *answer = NULL;

    while ((answer = sim_link_take(peer->link)) != NULL) {
        sim_watch_on_answer(self->watch, now_ns, peer, answer);
        sim_answer_free(answer);
    }
    if (sim_link_due(peer->link) > 0 && sim_link_error(peer->link) != NULL) {
        sim_watch_on_failure(self->watch, peer, sim_link_error(peer->link));
    }
    return peer->link != NULL && sim_link_due(peer->link) > 0;
}

bool
sim_poller_turn(SimPoller *poller, int64_t wait_ns)
{
    GPtrArray *waiting = poller->waiting;
    g_autofree SimLink **links = g_new0(SimLink *, waiting->len + 1);
    OrrTime now_ns = monotonic_ns();

    wait_ns = MIN(wait_ns, sim_watch_deadline(poller->watch) - now_ns);
    for (guint i = 0; i < waiting->len; i++) {
        links[i] = waiting->pdata[i] != NULL ? ((SimWatchPeer *)waiting->pdata[i])->link : NULL;
    }
    sim_links_wait(links, waiting->len, wait_ns);
    now_ns = monotonic_ns();
    for (guint i = waiting->len; i-- > 0;) {
        if (waiting->pdata[i] == NULL || !take_answers(poller, waiting->pdata[i], now_ns)) {
            (void)g_ptr_array_remove_index_fast(waiting, i);
        }
    }
    return sim_watch_step(poller->watch, (OrrNow){monotonic_ns(), sim_wall_ms()});
}
