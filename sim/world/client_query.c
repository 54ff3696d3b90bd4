/* Questions about clients, and orders from the timeline. */
#include "client_state.h"

#include <glib.h>

void
sim_clients_add_places(const SimWorld *world, uint32_t host, uint32_t site, SimSet *set)
{
    const SimClients *self = world->clients;
    bool all = host == SIM_NONE && site == SIM_NONE;

    if (self == NULL) {
        return;
    }
    for (uint32_t i = 0; i < self->place_count; i++) {
        const SimPlace *place = &self->places[i];

        if (all || (host != SIM_NONE && place->attached == host) ||
            (site != SIM_NONE && place->site == site)) {
            sim_set_add(set, place->endpoint);
        }
    }
}

SimEndpoint
sim_clients_endpoint_of(const SimWorld *world, uint32_t client)
{
    return world->clients->places[world->clients->clients[client].place].endpoint;
}

void
sim_clients_add_fleet(const SimWorld *world, uint32_t fleet, SimSet *set)
{
    const SimClients *self = world->clients;
    const SimFleetState *state = &self->fleets[fleet];

    for (uint32_t i = 0; i < state->spec->clients; i++) {
        sim_set_add(set, sim_clients_endpoint_of(world, state->first_client + i));
    }
}

bool
sim_clients_sits_in(const SimWorld *world, uint32_t client, const SimSet *set)
{
    return client < world->clients->client_count &&
           sim_set_has(set, sim_clients_endpoint_of(world, client));
}

uint32_t
sim_clients_fleet_of(const SimWorld *world, uint32_t client)
{
    return world->clients->clients[client].fleet;
}

uint32_t
sim_clients_workers_of(const SimWorld *world, uint32_t client)
{
    const SimFleet *spec = world->clients->fleets[sim_clients_fleet_of(world, client)].spec;

    return spec->rate == 0 ? MAX(spec->workers, 1) : 1;
}

void
sim_clients_active(const SimWorld *world, uint32_t fleet, OrrTime *from, OrrTime *to)
{
    const SimFleetState *state = &world->clients->fleets[fleet];

    *from = sim_world_virtual_ns(world, state->spec->from_ns);
    *to = state->spec->to_ns == ORR_NEVER ? world->now_ns
                                          : sim_world_virtual_ns(world, state->spec->to_ns);
    if (state->spec->limit != 0 && state->begun >= state->spec->limit) {
        *to = MIN(*to, state->limit_ns);
    }
}

uint32_t
sim_clients_cluster_of_key(const SimWorld *world, uint32_t key)
{
    return world->clients->clients[sim_history_key_client(world->history, key)].cluster;
}

uint32_t
sim_clients_count(const SimWorld *world)
{
    return world->clients->client_count;
}

void
sim_clients_name(const SimWorld *world, uint32_t client, char *text, size_t size)
{
    const SimClients *self = world->clients;

    g_snprintf(text, (gulong)size, "%s.%u",
               self->fleets[self->clients[client].fleet].spec->name,
               self->clients[client].number);
}

static bool
some_sit_in(const SimWorld *world, const SimFleetState *fleet, const SimSet *places)
{
    for (uint32_t i = 0; i < fleet->spec->clients; i++) {
        if (sim_clients_sits_in(world, fleet->first_client + i, places)) {
            return true;
        }
    }
    return false;
}

void
sim_clients_set_rate(SimWorld *world, uint32_t only, const SimSet *places, int64_t rate)
{
    SimClients *self = world->clients;

    for (uint32_t i = 0; i < self->fleet_count; i++) {
        SimFleetState *fleet = &self->fleets[i];
        bool meant = only == SIM_NONE ? some_sit_in(world, fleet, places) : only == i;

        if (!meant || fleet->spec->rate == 0) {
            continue;
        }
        fleet->rate = rate == SIM_RATE_AS_WRITTEN ? sim_fleet_rate(world, fleet->spec) : rate;
        if (fleet->arrival_event == SIM_NO_EVENT && fleet->rate > 0) {
            fleet->arrival_event = sim_world_plan(world, world->now_ns + 1, SIM_EVENT_CLIENT, i,
                                                  SIM_CLIENT_ARRIVAL);
        }
    }
}

void
sim_clients_delete(SimWorld *world, const char *key)
{
    for (uint32_t i = 0; i < sim_history_key_count(world->history); i++) {
        if (strcmp(sim_history_key_text(world->history, i, NULL), key) == 0) {
            SimClient *client =
                &world->clients->clients[sim_history_key_client(world->history, i)];

            (void)sim_client_issue(world, client, SIM_DO_DEL, i, false, 0);
            return;
        }
    }
}

void
sim_clients_stop(SimWorld *world)
{
    world->clients->stopped = true;
}

uint64_t
sim_clients_pending(const SimWorld *world)
{
    return world->clients->under_way;
}

SimClientTotals
sim_clients_totals(const SimWorld *world)
{
    const SimClients *self = world->clients;
    SimClientTotals totals = {
        .store_fetches = sim_stores_fetches(world),
        .store_refused = sim_stores_refused(world),
        .hits = self->hits,
        .misses = self->misses,
    };

    for (uint32_t i = 0; i < self->client_count; i++) {
        const SimClient *client = &self->clients[i];
        OrrRouterCounters counters;

        if (client->router == NULL) {
            continue;
        }
        orr_router_counters(client->router, &counters);
        totals.moved += counters.moved;
        totals.ask += counters.ask;
        totals.retries += counters.retries;
        totals.topology_updates += counters.topology_updates;
        totals.connects += counters.connects;
        totals.overloaded += counters.overloaded;
    }
    return totals;
}
