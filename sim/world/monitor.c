#include "monitor.h"

#include <string.h>

#include "fault.h"
#include "protocol/node_line.h"
#include "protocol/watch.h"

#define SEEDS 3u

typedef struct Link {
    SimConnection connection; /* 0: no host has the address, so there is silence */
    SimWatchPeer *peer;
    GByteArray *in;
    OrrReplyScanner scanner;
} Link;

struct SimMonitor {
    SimWorld *world;
    SimEndpoint endpoint;
    OrrHealth *health;
    SimWatch *watch;
    GHashTable *links; /* by connection; never iterated */
    GArray *rounds;
    SimEventHandle event;
};

static SimHost *
host_at(SimWorld *world, const char *ip)
{
    OrrAddress address;

    return ip != NULL && orr_address_parse_ip(orr_bytes_of_string(ip), &address) == ORR_OK
               ? sim_world_host_at(world, &address)
               : NULL;
}

static void
close_link(void *user, SimWatchPeer *peer)
{
    SimMonitor *self = user;
    Link *link = peer->link;

    if (link->connection != 0) {
        sim_network_close(self->world->network, self->world->now_ns, link->connection,
                          SIM_END_CLIENT);
        (void)g_hash_table_remove(self->links, &link->connection);
    }
    g_byte_array_unref(link->in);
    g_free(link);
    peer->link = NULL;
}

static Link *
open_link(SimMonitor *self, SimWatchPeer *peer)
{
    SimWorld *world = self->world;
    const SimHost *host = host_at(world, peer->host);
    Link *link = g_new0(Link, 1);

    link->peer = peer;
    link->in = g_byte_array_new();
    if (host != NULL) {
        link->connection =
            sim_network_connect(world->network, world->now_ns, self->endpoint, host->endpoint);
        g_hash_table_insert(self->links, &link->connection, link);
    }
    return link;
}

static void
send_words(void *user, SimWatchPeer *peer, const char *const *words)
{
    SimMonitor *self = user;
    g_autoptr(GString) request = g_string_new("");
    Link *link = peer->link != NULL ? peer->link : open_link(self, peer);
    size_t count = 0;

    peer->link = link;
    while (words[count] != NULL) {
        count++;
    }
    g_string_printf(request, "*%zu\r\n", count);
    for (size_t i = 0; i < count; i++) {
        g_string_append_printf(request, "$%zu\r\n%s\r\n", strlen(words[i]), words[i]);
    }
    if (link->connection != 0) {
        (void)sim_network_write(self->world->network, self->world->now_ns, link->connection,
                                SIM_END_CLIENT, orr_bytes(request->str, request->len));
    }
}

static bool
speaks_of_alerts(const SimSentence *check)
{
    return check->kind == SIM_CHECK_ALERT_FIRES || check->kind == SIM_CHECK_NO_ALERT_FIRES ||
           check->kind == SIM_CHECK_ALERTS;
}

static bool
is_wanted(const SimWorld *world)
{
    const SimScenario *scenario = world->scenario;
    bool wanted = world->options.monitor;

    for (unsigned i = 0; i < scenario->expectation_count; i++) {
        wanted |= speaks_of_alerts(&scenario->expectations[i].check);
    }
    for (unsigned i = 0; i < scenario->action_count; i++) {
        wanted |= speaks_of_alerts(&scenario->timeline[i].check) ||
                  speaks_of_alerts(&scenario->timeline[i].when.check);
    }
    return wanted && world->live == NULL;
}

SimMonitor *
sim_monitor_new(SimWorld *world)
{
    SimMonitor *self = NULL;

    if (!is_wanted(world)) {
        return NULL;
    }
    self = g_new0(SimMonitor, 1);
    self->world = world;
    self->endpoint = sim_network_add_endpoint(world->network, "the monitor");
    self->health = orr_health_new(&(OrrHealthSettings){0});
    self->watch =
        sim_watch_new(self->health, &(SimWatchHost){self, send_words, close_link,
                                                    SIM_WATCH_ROUND_NS, SIM_WATCH_PATIENCE_NS});
    self->links = g_hash_table_new(g_int64_hash, g_int64_equal);
    self->rounds = g_array_new(FALSE, FALSE, sizeof(SimAlertRound));
    self->event = SIM_NO_EVENT;
    return self;
}

void
sim_monitor_free(SimMonitor *self)
{
    if (self != NULL) {
        sim_watch_free(self->watch);
        orr_health_free(self->health);
        g_hash_table_unref(self->links);
        g_array_unref(self->rounds);
        g_free(self);
    }
}

static void
plan(SimMonitor *self)
{
    SimWorld *world = self->world;

    (void)sim_queue_cancel(world->queue, self->event);
    self->event = sim_world_plan(world, MAX(sim_watch_deadline(self->watch), world->now_ns),
                                 SIM_EVENT_WORLD, SIM_MONITOR_TICK, 0);
}

void
sim_monitor_begin(SimMonitor *self)
{
    SimWorld *world = self->world;
    OrrRng rng = orr_rng_new(world->options.seed);
    char ip[ORR_ADDRESS_TEXT_SIZE];

    for (uint32_t i = 0, seeds = 0; i < world->host_count && seeds < SEEDS; i++) {
        const SimHost *host = &world->hosts[i];

        if (host->spec->cluster == 0 && !host->spec->spare) {
            orr_address_format_ip(&host->address, ip);
            sim_watch_add_seed(self->watch, ip, host->address.port);
            seeds++;
        }
    }
    /* Faults begin at whole seconds, and must not always come just before a question. */
    self->event = sim_world_plan(
        world, world->now_ns + (OrrTime)(orr_rng_next(&rng) % SIM_WATCH_ROUND_NS),
        SIM_EVENT_WORLD, SIM_MONITOR_TICK, 0);
}

const SimHost *
sim_monitor_host_of(const SimMonitor *self, const OrrAnomaly *anomaly)
{
    uint16_t port = 0;
    g_autofree char *ip = sim_node_address_read(anomaly->node, &port);

    return host_at(self->world, ip);
}

static void
tell(SimMonitor *self, const OrrNotice *notice)
{
    const OrrAnomaly *cause =
        notice->kind == ORR_NOTICE_UPDATED ? &notice->news : &notice->alert.cause;
    const SimHost *host = sim_monitor_host_of(self, cause);
    const char *address = cause->node[0] != '\0' ? cause->node : "the cluster";

    sim_story_addf(self->world->story, SIM_LINE_PHASE, self->world->now_ns,
                   "alert %" G_GUINT64_FORMAT " %s: %s, %s: %s %s", notice->alert.id,
                   orr_notice_name(notice->kind), orr_severity_name(notice->alert.severity),
                   orr_anomaly_name(cause->kind), host != NULL ? host->spec->name : address,
                   cause->text);
    sim_world_digest(self->world, notice->alert.id, notice->kind);
}

static void
end_round(SimMonitor *self)
{
    SimAlertRound round = {.at_ns = self->world->now_ns};
    const OrrNotice *notice = NULL;

    for (size_t i = 0; (notice = orr_health_notice(self->health, i)) != NULL; i++) {
        tell(self, notice);
        round.fired += notice->kind == ORR_NOTICE_FIRING;
        if (notice->kind != ORR_NOTICE_RECOVERED && notice->news.severity != ORR_SEVERITY_OK) {
            round.told++;
            round.news_ns =
                MAX(round.news_ns, round.at_ns - notice->news_rounds * SIM_WATCH_ROUND_NS);
        }
    }
    if (round.told > 0) {
        g_array_append_val(self->rounds, round);
    }
}

void
sim_monitor_on_event(SimMonitor *self)
{
    OrrTime now_ns = self->world->now_ns;

    self->event = SIM_NO_EVENT;
    if (sim_watch_step(self->watch, (OrrNow){now_ns, now_ns / ORR_NS_PER_MS})) {
        end_round(self);
        sim_faults_on_change(self->world);
    }
    plan(self);
}

void
sim_monitor_on_connection(SimMonitor *self, SimConnection connection, SimConnectionEvent what)
{
    const Link *link = g_hash_table_lookup(self->links, &connection);

    if (link != NULL && what != SIM_CONNECTION_UP) {
        sim_watch_on_failure(self->watch, link->peer,
                             what == SIM_CONNECTION_REFUSED ? "refused" : "closed");
    }
}

void
sim_monitor_on_stream(SimMonitor *self, SimConnection connection, OrrBytes bytes)
{
    Link *link = g_hash_table_lookup(self->links, &connection);
    size_t used = 0;

    if (link == NULL) {
        return;
    }
    g_byte_array_append(link->in, bytes.data, (guint)bytes.size);
    while (link->in->len > 0 &&
           orr_reply_scan(&link->scanner, orr_bytes(link->in->data, link->in->len), &used) ==
               ORR_OK) {
        g_autoptr(SimAnswer) answer = sim_answer_read(orr_bytes(link->in->data, used));

        g_byte_array_remove_range(link->in, 0, (guint)used);
        sim_watch_on_answer(self->watch, self->world->now_ns, link->peer, answer);
    }
    plan(self);
}

SimEndpoint
sim_monitor_endpoint(const SimMonitor *self)
{
    return self->endpoint;
}

const OrrHealth *
sim_monitor_health(const SimMonitor *self)
{
    return self->health;
}

const GArray *
sim_monitor_rounds(const SimMonitor *self)
{
    return self->rounds;
}
