#include "gauge.h"

#include <orrery/probe.h>
#include <orrery/ranges.h>

#include "movement.h"

typedef struct Copied {
    uint64_t keys;
    uint64_t bytes;
} Copied;

struct SimGauge {
    /* Of OrrTime, for each request since the last report: how long it took if it is among the
     * first `answered`, otherwise when it arrived. */
    GArray *requests;
    guint answered;
    OrrTime since_ns;
    OrrTime busy_ns;
    Copied sent;
    Copied received; /* by the moves that run */
    bool moves;      /* the node is a source or a target */
    bool deadline_queued;
};

SimGauge *
sim_gauge_new(void)
{
    SimGauge *self = g_new0(SimGauge, 1);

    self->requests = g_array_new(FALSE, FALSE, sizeof(OrrTime));
    return self;
}

void
sim_gauge_free(SimGauge *self)
{
    if (self != NULL) {
        g_array_unref(self->requests);
        g_free(self);
    }
}

/* With `slot-stats` the node reads it before and after the commands of a request. A monitor
 * reads the durations of commands, so they count in its world, too. */
static uint64_t
read_stopwatch(void *user)
{
    SimHost *host = user;

    if (host->config.settings.slot_stats || host->world->monitor != NULL) {
        host->stopwatch_ns += (uint64_t)SIM_COST_REQUEST_NS * host->slow_milli / 1000;
    }
    return host->stopwatch_ns;
}

void
sim_gauge_on_boot(SimHost *host)
{
    SimGauge *self = host->gauge;

    orr_node_set_probe(host->node,
                       &(OrrHostProbe){.user = host, .stopwatch_ns = read_stopwatch});
    if (self != NULL) {
        *self = (SimGauge){.requests = g_array_set_size(self->requests, 0),
                           .since_ns = host->world->now_ns};
    }
}

void
sim_gauge_on_arrival(SimHost *host, const OrrEvent *event)
{
    if (event->type == ORR_EVENT_REQUEST) {
        g_array_append_val(host->gauge->requests, host->world->now_ns);
    }
}

static Copied
received_by(const OrrNode *node, uint32_t running)
{
    const OrrRangeView *move = NULL;
    Copied sum = {0, 0};

    for (size_t i = 0; running > 0 && (move = orr_node_range_move(node, i)) != NULL; i++) {
        if (move->imports && move->state < ORR_RANGE_DONE) {
            sum.keys += move->keys;
            sum.bytes += move->bytes;
            running--;
        }
    }
    return sum;
}

/* The cost of what was copied since `seen`, which becomes `now`. */
static OrrTime
advance(Copied *seen, Copied now)
{
    OrrTime keys = (OrrTime)(now.keys - MIN(seen->keys, now.keys));
    OrrTime bytes = (OrrTime)(now.bytes - MIN(seen->bytes, now.bytes));

    *seen = now;
    return keys * SIM_COST_COPIED_KEY_NS + bytes * SIM_COST_COPIED_BYTE_NS;
}

void
sim_gauge_on_step(SimHost *host, const OrrEvent *event, OrrTime cost_ns)
{
    SimGauge *self = host->gauge;
    OrrTime now = host->world->now_ns;
    OrrRangeTotals totals = orr_node_range_totals(host->node);
    OrrTime copy_ns = advance(&self->sent, (Copied){totals.keys, totals.bytes});

    copy_ns += advance(&self->received, received_by(host->node, totals.imports_running));
    copy_ns = copy_ns * (OrrTime)host->slow_milli / 1000;
    if (copy_ns > 0) {
        host->busy_until_ns = MAX(host->busy_until_ns, now) + copy_ns;
        host->spins = 0;
    }
    self->busy_ns += cost_ns + copy_ns;
    self->moves = totals.exports_running + totals.imports_running > 0;
    self->deadline_queued &= event->type != ORR_EVENT_TIME;
    if (event->type == ORR_EVENT_REQUEST && self->answered < self->requests->len) {
        OrrTime *request = &g_array_index(self->requests, OrrTime, self->answered++);

        *request = MAX(now - *request, cost_ns);
    }
    sim_movement_on_step(host, &totals);
}

bool
sim_gauge_queues_deadline(SimHost *host)
{
    SimGauge *self = host->gauge;

    if (!self->deadline_queued && self->moves && host->busy_until_ns > host->world->now_ns) {
        self->deadline_queued = true;
        sim_host_deliver(host, &(OrrEvent){.type = ORR_EVENT_TIME});
    }
    return self->deadline_queued;
}

static int
compare_times(const void *a, const void *b)
{
    const OrrTime *x = a;
    const OrrTime *y = b;

    return (*x > *y) - (*x < *y);
}

void
sim_gauge_forget(SimHost *host)
{
    SimGauge *self = host->gauge;

    if (self->answered > 0) {
        g_array_remove_range(self->requests, 0, self->answered);
    }
    self->answered = 0;
    self->busy_ns = 0;
    self->since_ns = host->world->now_ns;
}

void
sim_gauge_report(SimHost *host)
{
    SimGauge *self = host->gauge;
    OrrTime span_ns = MAX(host->world->now_ns - self->since_ns, 1);
    OrrEvent event = {.type = ORR_EVENT_MEASURED, .measured = {0, 0}};

    if (self->answered > 0) {
        qsort(self->requests->data, self->answered, sizeof(OrrTime), compare_times);
        event.measured.p99_ns =
            g_array_index(self->requests, OrrTime, self->answered - 1 - self->answered / 100);
    }
    event.measured.load_ppm =
        (uint32_t)((SimWide)MIN(self->busy_ns, span_ns) * 1000000 / span_ns);
    sim_gauge_forget(host);
    sim_host_deliver(host, &event);
}
