#include "world.h"

#include "app.h"
#include "client.h"
#include "fault.h"
#include "gauge.h"
#include "listener.h"
#include "memory.h"
#include "monitor.h"
#include "movement.h"
#include "mover.h"
#include "operator.h"
#include "processes.h"
#include "rebalancer.h"
#include "recording.h"
#include "warmer.h"

static void
free_mover(gpointer mover)
{
    sim_mover_free(mover);
}

SimWorld *
sim_world_new(const SimScenario *scenario, const SimWorldOptions *options,
              const SimListener *listener)
{
    SimWorld *world;

    if (scenario->app == NULL) { /* A program may run in a process that is not ours. */
        sim_memory_prepare(scenario->node_count);
    }
    world = g_new0(SimWorld, 1);
    world->scenario = scenario;
    world->options = *options;
    world->listener = listener;
    world->processes = options->processes;
    world->queue = sim_queue_new();
    world->effects = orr_effects_new();
    world->scratch = g_byte_array_new();
    world->history = sim_history_new();
    world->digest = UINT64_C(0x6f72726572790001) ^ options->seed;
    world->end_ns = ORR_NEVER;
    sim_world_build(world);
    if (options->live != NULL) {
        world->processes->adopt(options->live, world);
    }
    world->story = sim_story_new(world->names);
    sim_clients_new(world);
    world->monitor = sim_monitor_new(world);
    sim_world_lay_links(world);
    world->faults = sim_faults_new(world);
    world->warmers = g_ptr_array_new_with_free_func(sim_warmer_free);
    world->movers = g_ptr_array_new_with_free_func(free_mover);
    world->rebalancers = g_ptr_array_new_with_free_func(sim_rebalancer_free);
    world->movement = sim_movement_new(world);
    world->recording = options->pictures ? sim_recording_new(scenario) : NULL;
    world->orders = g_array_new(FALSE, TRUE, sizeof(SimOrder));
    world->app = sim_app_new(world);
    listener->attach(world);
    sim_world_start(world);
    return world;
}

static void
free_host(SimHost *host)
{
    orr_node_free(host->node);
    sim_disk_free(host->disk);
    sim_gauge_free(host->gauge);
    g_free(host->seeds);
    g_free(host->slots);
    g_array_unref(host->calls);
    for (unsigned i = 0; i < SIM_INBOXES; i++) {
        g_free(host->inbox[i].data);
    }
}

void
sim_world_free(SimWorld *world)
{
    if (world == NULL) {
        return;
    }
    sim_app_free(world->app);
    for (uint32_t i = 0; i < world->host_count; i++) {
        free_host(&world->hosts[i]);
    }
    world->listener->detach(world);
    sim_monitor_free(world->monitor);
    sim_faults_free(world->faults);
    sim_clients_free(world->clients);
    g_ptr_array_unref(world->movers);
    g_ptr_array_unref(world->warmers);
    g_ptr_array_unref(world->rebalancers);
    sim_movement_free(world->movement);
    g_array_unref(world->orders);
    sim_recording_free(world->recording);
    sim_network_free(world->network);
    sim_queue_free(world->queue);
    sim_story_free(world->story);
    sim_history_free(world->history);
    orr_effects_free(world->effects);
    g_byte_array_unref(world->scratch);
    sim_roster_free(world->names);
    g_free(world->first_owner);
    g_free(world->by_address);
    g_free(world->hosts);
    g_free(world);
}

OrrTime
sim_world_scenario_ns(const SimWorld *world, OrrTime virtual_ns)
{
    return virtual_ns == ORR_NEVER ? ORR_NEVER : virtual_ns - world->origin_ns;
}

OrrTime
sim_world_virtual_ns(const SimWorld *world, OrrTime scenario_ns)
{
    return scenario_ns == ORR_NEVER ? ORR_NEVER : scenario_ns + world->origin_ns;
}

SimEventHandle
sim_world_plan(SimWorld *world, OrrTime at_ns, SimEventKind kind, uint32_t target, uint64_t arg)
{
    SimEvent event = {.at_ns = at_ns, .kind = kind, .target = target, .arg = {arg}};

    return at_ns == ORR_NEVER ? SIM_NO_EVENT : sim_queue_schedule(world->queue, &event);
}

void
sim_world_stop(SimWorld *world)
{
    world->end_ns = world->now_ns;
}

static void
on_world_event(SimWorld *world, const SimEvent *event)
{
    if (event->target == SIM_PHASE_TICK) {
        sim_world_on_phase(world);
    } else if (event->target == SIM_MONITOR_TICK) {
        sim_monitor_on_event(world->monitor);
    } else if (event->target & SIM_MOVER) {
        sim_mover_on_event(world, event->target & ~SIM_MOVER, event->arg[0]);
    } else if (event->target & SIM_REBALANCER) {
        sim_rebalancer_on_event(world, event->target & ~SIM_REBALANCER, event->arg[0]);
    } else if (event->target & SIM_WARMER) { /* A rebalancer uses this bit, too. */
        sim_warmer_on_event(world, event->target & ~SIM_WARMER, event->arg[0]);
    } else if (event->target & SIM_BOOT) {
        sim_world_boot_first(&world->hosts[event->target & ~SIM_BOOT]);
    } else if (event->target & SIM_MORE) {
        OrrEvent more = {.type = ORR_EVENT_REQUEST, .request = {.client = event->arg[0]}};

        sim_host_deliver(&world->hosts[event->target & ~SIM_MORE], &more);
    } else if (event->target & SIM_ROOM) {
        OrrEvent room = {.type = ORR_EVENT_CALL,
                         .call = {.number = event->arg[0], .state = ORR_CALL_ROOM}};

        sim_host_deliver(&world->hosts[event->target & ~SIM_ROOM], &room);
    } else if (event->target & SIM_STORE_FAILED) {
        SimHost *host = &world->hosts[event->target & ~SIM_STORE_FAILED];
        OrrEvent failed = {.type = ORR_EVENT_STORED,
                           .stored = {.op = event->arg[0], .status = ORR_IO}};

        sim_host_deliver(host, &failed);
    } else {
        sim_host_on_processor(&world->hosts[event->target]);
    }
}

bool
sim_world_step(SimWorld *world)
{
    SimEvent event;

    if (world->ended) {
        return false;
    }
    sim_world_look_ahead(world);
    if (!sim_queue_pop_until(world->queue, world->end_ns, &event)) {
        world->now_ns = MAX(world->now_ns, world->end_ns == ORR_NEVER ? 0 : world->end_ns);
        world->ended = true;
        if (world->live != NULL) {
            world->processes->collect(world);
        }
        world->listener->on_end(world);
        return false;
    }
    world->now_ns = world->live != NULL ? world->processes->now(world) : event.at_ns;
    world->events++;
    switch ((SimEventKind)event.kind) {
    case SIM_EVENT_NETWORK:
        sim_network_deliver(world->network, &event);
        break;
    case SIM_EVENT_DISK:
        sim_disk_complete(event.data, &event);
        break;
    case SIM_EVENT_DEADLINE:
        sim_host_on_deadline(&world->hosts[event.target]);
        break;
    case SIM_EVENT_CLIENT:
        sim_clients_on_event(world, &event);
        break;
    case SIM_EVENT_TIMELINE:
        sim_faults_on_event(world, &event);
        break;
    case SIM_EVENT_CHECK:
        world->listener->on_event(world, &event);
        break;
    case SIM_EVENT_WORLD:
        on_world_event(world, &event);
        break;
    }
    return true;
}
