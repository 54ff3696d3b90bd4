#include "app.h"
#include "codecs.h"
#include "fault.h"
#include "gauge.h"
#include "inbox.h"
#include "listener.h"
#include "movement.h"
#include "mover.h"
#include "operator.h"
#include "processes.h"
#include "tracing.h"
#include "world.h"

#include <glib.h>
#include <orrery/bus.h>

/* What one step costs a processor of full speed, ns; and bytes on top of it. Assumed,
 * not measured: what matters is that a slow node is slow by the right factor. */
#define COST_CONTROL_NS INT64_C(20000)
#define COST_DATA_NS INT64_C(20000)
#define COST_TIME_NS INT64_C(1000)
#define COST_STORED_NS INT64_C(1000)
#define COST_PER_BYTE_PS INT64_C(300) /* picoseconds */

#define SPINS_MAX 1000u /* TIME events without progress that are a bug */

OrrNow
sim_host_now(const SimHost *host)
{
    OrrNow now = sim_clock_now(&host->clock, host->world->now_ns);

    if (host->asleep_ns != 0 && ORR_PLANTED(&host->config.settings, CLOCK_SLEEPS)) {
        now.mono_ns = sim_clock_now(&host->clock, host->asleep_ns).mono_ns;
    }
    return now;
}

/* ---- the deadline: one planned event, moved only when it would come too late */

static OrrTime
deadline_of(const SimHost *host)
{
    return host->node != NULL ? orr_node_deadline(host->node) : sim_app_deadline(host);
}

static void
plan_deadline(SimHost *host)
{
    SimWorld *world = host->world;
    OrrTime at = sim_clock_virtual_of_mono(&host->clock, world->now_ns, deadline_of(host));

    if (at != ORR_NEVER && at <= world->now_ns) {
        /* at once, and yet time goes on: no node that never has enough stops the world */
        at = world->now_ns + (host->spins < SPINS_MAX ? 1 : ORR_NS_PER_MS);
    } else {
        host->spins = 0;
    }
    if (host->deadline_ns <= at) {
        return; /* what is planned comes first, and plans anew */
    }
    if (host->deadline_ns != ORR_NEVER) {
        (void)sim_queue_cancel(world->queue, host->deadline_event);
    }
    host->deadline_ns = at;
    if (host->late_timers != NULL && host->spins == 0) { /* Long work is delayed only once. */
        SimDistribution lateness = sim_distribution_of(&host->late_timers->lateness);

        at += MAX(sim_distribution_sample(&lateness, &host->rng), 0);
    }
    host->deadline_event = sim_world_plan(world, at, SIM_EVENT_DEADLINE, host->index, 0);
}

static void
forget_deadline(SimHost *host)
{
    if (host->deadline_ns != ORR_NEVER) {
        (void)sim_queue_cancel(host->world->queue, host->deadline_event);
        host->deadline_ns = ORR_NEVER;
    }
}

void
sim_host_replan(SimHost *host)
{
    forget_deadline(host);
    if (sim_host_is_simulated(host) && sim_host_runs(host)) {
        plan_deadline(host);
    }
}

/* ---- one step */

static OrrTime
cost_of(const SimHost *host, const OrrEvent *event)
{
    OrrTime cost = COST_TIME_NS;

    switch (event->type) {
    case ORR_EVENT_RECEIVED:
        cost = event->received.lane == ORR_LANE_CONTROL ? COST_CONTROL_NS : COST_DATA_NS;
        cost += (OrrTime)event->received.frame.size * COST_PER_BYTE_PS / 1000;
        break;
    case ORR_EVENT_REQUEST:
        cost =
            SIM_COST_REQUEST_NS + (OrrTime)event->request.bytes.size * COST_PER_BYTE_PS / 1000;
        break;
    case ORR_EVENT_CALL:
        cost = SIM_COST_REQUEST_NS + (OrrTime)event->call.bytes.size * COST_PER_BYTE_PS / 1000;
        break;
    case ORR_EVENT_STORED:
        cost = COST_STORED_NS;
        break;
    case ORR_EVENT_BOOT:
    case ORR_EVENT_TIME:
    case ORR_EVENT_LINK:
    case ORR_EVENT_ANSWER:
    case ORR_EVENT_LEAVE:
    case ORR_EVENT_MEASURED:
    case ORR_EVENT_SEEDS:
    case ORR_EVENT_SETTINGS:
        break;
    }
    return cost * (OrrTime)host->slow_milli / 1000;
}

/* A lease is renewed without a `change`: whoever serves is asked for it after every step. One
 * that had run out meanwhile began anew, which is for the judge to see. */
static void
note_lease(SimHost *host, OrrTime now)
{
    OrrTime lease = orr_node_lease_until(host->node, now);

    if (lease == host->lease_told_ns) {
        return;
    }
    if (lease <= now || host->lease_told_ns <= now) {
        host->dirty = true;
        host->world->listener->on_change(host->world, host);
        return;
    }
    host->view.lease_until_ns = lease;
    host->lease_told_ns = lease;
    host->world->listener->on_lease(
        host, sim_clock_virtual_of_mono(&host->clock, host->world->now_ns, lease));
}

static void
note_change(SimHost *host, OrrTime now)
{
    uint64_t change = orr_node_change(host->node);

    if (change != host->change) {
        host->change = change;
        host->dirty = true;
        host->world->listener->on_change(host->world, host);
    } else if (host->view.serving) {
        note_lease(host, now);
    }
}

static void
step(SimHost *host, const OrrEvent *event)
{
    SimWorld *world = host->world;
    OrrNow now = sim_host_now(host);
    OrrStatus status;

    sim_tracing_event(world, host, event);
    if (event->type == ORR_EVENT_BOOT) {
        host->settings_due = 0;
    }
    host->settings_due -= event->type == ORR_EVENT_SETTINGS && host->settings_due > 0;
    orr_effects_clear(world->effects);
    status = host->node != NULL ? orr_node_step(host->node, now, event, world->effects)
                                : sim_app_step(host, now, event, world->effects);
    host->is_restored =
        host->is_restored && host->node != NULL && orr_node_is_restored(host->node);
    world->steps++;
    world->listener->on_step(host);
    if (event->type == ORR_EVENT_BOOT && status != ORR_OK) {
        sim_story_addf(world->story, SIM_LINE_DECIDED, world->now_ns, "%s does not start: %s",
                       host->spec->name, orr_status_name(status));
    }
    world->performing = true;
    sim_host_perform(host, world->effects);
    world->performing = false;
    if (host->app != NULL) {
        sim_app_after_step(host, event, status);
    }
    if (!sim_host_runs(host)) {
        return; /* it died at one of its own writes */
    }
    if (host->node != NULL) {
        note_change(host, now.mono_ns);
    }
    if (host->gauge != NULL) {
        sim_gauge_on_step(host, event, cost_of(host, event));
    }
    if (world->watches_keys) {
        world->listener->on_keys(world, host);
    }
    plan_deadline(host);
}

/* ---- the processor: one thing at a time, CONTROL frames before the others */

/* The work on `event`, first in line, begins when the processor is free, and ends so much
 * later.
 */
void
sim_host_plan_processor(SimHost *host, const OrrEvent *event)
{
    if (host->processor_event == SIM_NO_EVENT) {
        host->busy_until_ns =
            MAX(host->busy_until_ns, host->world->now_ns) + cost_of(host, event);
        host->processor_event =
            sim_world_plan(host->world, host->busy_until_ns, SIM_EVENT_WORLD, host->index, 0);
    }
}

void
sim_host_speed_up(SimHost *host, uint32_t old_slow_milli)
{
    OrrTime now_ns = host->world->now_ns;

    if (host->processor_event == SIM_NO_EVENT || host->slow_milli >= old_slow_milli) {
        return;
    }
    host->busy_until_ns =
        now_ns + (host->busy_until_ns - now_ns) / old_slow_milli * host->slow_milli;
    (void)sim_queue_cancel(host->world->queue, host->processor_event);
    host->processor_event =
        sim_world_plan(host->world, host->busy_until_ns, SIM_EVENT_WORLD, host->index, 0);
}

/* Plans the work on whatever waits, if anything does. */
static void
plan_waiting(SimHost *host)
{
    for (unsigned i = 0; i < SIM_INBOXES; i++) {
        SimInbox before = host->inbox[i];
        OrrSettings settings;
        OrrEvent event;

        if (sim_inbox_take(&host->inbox[i], &event, &settings)) {
            host->inbox[i].head = before.head;
            host->inbox[i].tail = before.tail;
            sim_host_plan_processor(host, &event);
            return;
        }
    }
}

/* A node of full speed that is idle is stepped at once, and is busy afterwards; otherwise the
 * step is at the end of the work, so the answers of a slow node are late. */
void
sim_host_deliver(SimHost *host, const OrrEvent *event)
{
    OrrTime now = host->world->now_ns;
    bool control =
        (event->type == ORR_EVENT_RECEIVED && event->received.lane == ORR_LANE_CONTROL) ||
        event->type == ORR_EVENT_STORED;

    if (host->shadow != NULL) {
        host->world->processes->deliver(host, event);
    }
    if (!sim_host_is_simulated(host)) {
        return;
    }
    if (host->gauge != NULL) {
        sim_gauge_on_arrival(host, event);
    }
    if (host->process == SIM_PROCESS_RUNNING && host->busy_until_ns <= now &&
        host->slow_milli == 1000 && !host->world->performing &&
        host->processor_event == SIM_NO_EVENT) {
        host->busy_until_ns = now + cost_of(host, event);
        step(host, event);
        return;
    }
    if (control && event->type == ORR_EVENT_RECEIVED && host->asleep_ns != 0) {
        return; /* nothing listens for datagrams; connections try again */
    }
    sim_inbox_put(&host->inbox[control ? 0 : 1], event);
    if (host->process == SIM_PROCESS_RUNNING) {
        sim_host_plan_processor(host, event);
    }
}

void
sim_host_on_processor(SimHost *host)
{
    OrrSettings settings;
    OrrEvent event;

    host->processor_event = SIM_NO_EVENT;
    if (!sim_host_runs(host)) {
        return;
    }
    /* the bytes stay where they are: nothing is put in while the node is stepped */
    if (sim_inbox_take(&host->inbox[0], &event, &settings) ||
        sim_inbox_take(&host->inbox[1], &event, &settings)) {
        if (event.type == ORR_EVENT_SEEDS) { /* An inbox does not keep the addresses. */
            event.seeds.addresses = host->seeds;
            event.seeds.count = host->config.seed_count;
        }
        step(host, &event);
    }
    if (sim_host_runs(host)) {
        plan_waiting(host);
    }
}

void
sim_host_on_deadline(SimHost *host)
{
    OrrTime due;

    host->deadline_ns = ORR_NEVER;
    if (!sim_host_runs(host)) {
        return;
    }
    due = sim_clock_virtual_of_mono(&host->clock, host->world->now_ns, deadline_of(host));
    if (due > host->world->now_ns) {
        host->spins = 0;
        plan_deadline(host); /* it was put off meanwhile */
        return;
    }
    if (host->gauge != NULL && sim_gauge_queues_deadline(host)) {
        return;
    }
    if (++host->spins == SPINS_MAX) {
        host->world->listener->on_spin(host->world, host);
    }
    step(host, &(OrrEvent){.type = ORR_EVENT_TIME});
}

/* ---- births and deaths */

/* A node without its disk waits until a seed answers. If all its seeds have left the cluster,
 * the operator replaces them with a replica that has joined since, if there is one. */
static OrrNodeConfig
config_at_boot(const SimHost *host)
{
    const SimWorld *world = host->world;
    OrrNodeConfig config = host->config;
    const SimHost *joined = NULL;
    size_t left = 0;

    for (uint32_t i = 0; i < world->host_count; i++) {
        const SimHost *other = &world->hosts[i];

        for (size_t k = 0; other->left && k < config.seed_count; k++) {
            OrrAddress first = sim_address_of_number(i + 1);

            left += orr_address_compare(&config.seeds[k], &first) == 0;
        }
        if (other != host && other->spec->spare && other->boots > 0 && !other->left &&
            other->config.role == ORR_ROLE_REPLICA &&
            other->spec->cluster == host->spec->cluster) {
            joined = other;
        }
    }
    if (left > 0 && left == config.seed_count) {
        config.seeds = joined != NULL ? &joined->address : NULL;
        config.seed_count = joined != NULL;
    }
    return config;
}

void
sim_host_boot(SimHost *host)
{
    SimWorld *world = host->world;
    size_t file_count = 0;
    const OrrFile *files;

    g_return_if_fail(!sim_host_lives(host));
    host->process = SIM_PROCESS_RUNNING;
    host->boots++;
    host->change = UINT64_MAX;
    host->dirty = true;
    host->busy_until_ns = world->now_ns;
    sim_network_set_host(world->network, world->now_ns, host->endpoint, true);
    sim_network_set_process(world->network, world->now_ns, host->endpoint, true);
    if (world->live != NULL) {
        world->processes->boot(host);
        return;
    }
    sim_clock_boot(&host->clock, world->now_ns, &host->rng);
    if (host->boots > 1) { /* a process has other luck each time */
        host->config.seed = orr_rng_next(&host->rng);
    }
    if (world->app != NULL) {
        sim_app_start(host);
    } else {
        OrrNodeConfig config = config_at_boot(host);

        host->has_other_seeds = config.seeds != host->config.seeds;
        host->node = orr_node_new(&config);
        orr_node_set_codecs(host->node, &sim_codecs);
        /* No earlier cluster exists while the cluster forms before time 0. */
        if (!world->scenario->formed || world->formed) {
            orr_node_listen_for_survivors(host->node);
        }
        if (host->is_restored) {
            orr_node_set_restored(host->node);
        }
        sim_gauge_on_boot(host);
    }
    files = sim_disk_boot(host->disk, &file_count);
    world->listener->on_boot(host);
    step(host, &(OrrEvent){.type = ORR_EVENT_BOOT,
                           .boot = {.files = files, .file_count = file_count}});
}

/* Counters of a boot that ends are kept, so that a run's totals are whole. */
static void
keep_counters(SimHost *host)
{
    OrrNodeView now = host->view;

    if (host->node != NULL) {
        orr_node_view(host->node, sim_host_now(host).mono_ns, &now);
        host->view = now;
    }
    host->before.elections += now.elections;
    host->before.expired_attempts += now.expired_attempts;
    host->before.full_syncs_out += now.full_syncs_out;
    host->before.full_syncs_in += now.full_syncs_in;
    host->before.partial_syncs_in += now.partial_syncs_in;
    host->before.frames_refused += now.frames_refused;
    host->before.frames_malformed += now.frames_malformed;
    host->before.writes_dropped += now.writes_dropped;
    host->before.writes_fenced += now.writes_fenced;
}

void
sim_host_kill(SimHost *host, bool power)
{
    SimWorld *world = host->world;

    if (sim_host_lives(host)) {
        keep_counters(host);
        world->listener->on_death(host);
    }
    if (world->live != NULL) {
        world->processes->kill(host, power);
    }
    orr_node_free(host->node);
    host->node = NULL;
    sim_app_stop(host);
    forget_deadline(host);
    if (host->processor_event != SIM_NO_EVENT) {
        (void)sim_queue_cancel(world->queue, host->processor_event);
        host->processor_event = SIM_NO_EVENT;
    }
    for (unsigned i = 0; i < SIM_INBOXES; i++) {
        host->inbox[i].head = host->inbox[i].tail = 0;
    }
    g_array_set_size(host->calls, 0);
    host->process = power ? SIM_PROCESS_OFF : SIM_PROCESS_DEAD;
    host->stopped_ns = world->now_ns;
    host->asleep_ns = 0;
    if (power) {
        sim_network_set_host(world->network, world->now_ns, host->endpoint, false);
    } else {
        sim_network_set_process(world->network, world->now_ns, host->endpoint, false);
    }
    if (world->movement != NULL) {
        sim_movement_on_death(host);
    }
    if (!power) {
        sim_movers_on_death(world, host);
    }
    world->listener->on_gone(world, host);
}

void
sim_host_pause(SimHost *host, bool asleep)
{
    if (asleep && sim_host_lives(host) && host->asleep_ns == 0) {
        host->asleep_ns = host->world->now_ns;
    }
    if (sim_host_runs(host)) {
        host->process = SIM_PROCESS_PAUSED;
        forget_deadline(host);
        if (host->shadow != NULL) {
            host->world->processes->pause(host, true);
        } else if (host->app != NULL) {
            sim_app_observe(host);
        }
        host->world->listener->on_gone(host->world, host);
    }
}

void
sim_host_resume(SimHost *host)
{
    if (host->process != SIM_PROCESS_PAUSED) {
        return;
    }
    host->process = SIM_PROCESS_RUNNING;
    host->busy_until_ns = MAX(host->busy_until_ns, host->world->now_ns);
    host->dirty = true;
    if (host->asleep_ns != 0 && ORR_PLANTED(&host->config.settings, CLOCK_SLEEPS)) {
        sim_clock_stand_still(&host->clock, host->asleep_ns, host->world->now_ns);
    }
    host->asleep_ns = 0;
    if (host->shadow != NULL) {
        host->world->processes->pause(host, false); /* what it thinks is asked for first */
        return;
    }
    plan_waiting(host);
    plan_deadline(host);
    if (host->app != NULL) {
        sim_app_observe(host); /* It acts on its old state until its next event. */
    }
    host->world->listener->on_change(host->world, host);
}
