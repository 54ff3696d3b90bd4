/* world_ahead.c - a look at what comes soon.
 *
 * A thousand nodes have a gigabyte of state, and each event is about another node: a step waits
 * for memory most of its time. But the queue knows who is next, so what he needs is fetched
 * while others are stepped, one pointer further with each stage:
 *
 *     events ahead   21: the event   18: link and frame   15: host   12: node   ... member
 *
 * In a small cluster the keys are what does not fit the cache, and events are too few for that.
 * There a client that asks for a key has it fetched by all nodes that hold its slot, while its
 * command is built and sent. The keys of a fleet's next two arrivals can be guessed from the
 * clients' generators, so these are fetched earlier still.
 *
 * Hints only: nothing that happens depends on them.
 */
#include "client_state.h"

#include <orrery/keyspace.h>

#define LARGE 64u       /* hosts from which on the first pays */
#define SMALL 16u       /* hosts up to which the second does */
#define MANY_KEYS 2000u /* fewer stay in the cache */
#define ASK_EVERY 64u   /* operations on a range of slots */
#define STRIDE 3u       /* events between two stages, in the mean */
#define STAGES (3u + ORR_EXPECT_STAGES)

static void
expect_host(const SimHost *host)
{
    const char *from = (const char *)&host->address;
    const char *end = (const char *)(host + 1);

    for (; from < end; from += 64) {
        __builtin_prefetch(from);
    }
}

static void
expect(const SimWorld *world, const SimEvent *event, unsigned stage)
{
    OrrBytes frame = ORR_BYTES_EMPTY;
    SimEndpoint to = SIM_NONE;

    if (event->kind == SIM_EVENT_DEADLINE) {
        to = event->target;
    } else if (event->kind != SIM_EVENT_NETWORK) {
        return;
    } else if (stage == 1) {
        sim_network_expect(world->network, event);
    } else if (!sim_network_peek(world->network, event, &to, &frame)) {
        return;
    }
    if (stage == 1 || to >= world->host_count) {
        return;
    }
    if (stage == 2) {
        expect_host(&world->hosts[to]);
    } else if (world->hosts[to].node != NULL) {
        orr_node_expect(world->hosts[to].node, frame, stage - 3);
    }
}

void
sim_world_expect_more(SimWorld *world)
{
    if (world->expected_stage == ORR_SLOT_EXPECT_STAGES || world->host_count > SMALL) {
        return;
    }
    for (unsigned left = world->expected_by; left != 0; left &= left - 1) {
        unsigned i = (unsigned)__builtin_ctz(left);
        const OrrNode *node = world->hosts[i].node;
        const OrrKeyspace *keyspace = node != NULL ? orr_node_keyspace(node) : NULL;

        if (keyspace != NULL && world->expected_stage == 1 &&
            (world->ahead_serving >> i & 1) != 0) {
            orr_slotmap_prefetch(orr_node_slotmap(node), world->expected_slot);
        }
        if (keyspace == NULL ||
            !orr_keyspace_expect(keyspace, world->expected_slot, world->expected_stage)) {
            world->expected_by &= (uint16_t)~(1u << i);
        }
    }
    world->expected_stage++;
}

/* A bit for each host that has keys near this slot. Asking all hosts costs as much as the hint
 * saves, so the answer is kept for a while. */
static uint16_t
holders_of(SimWorld *world, uint16_t slot)
{
    SimHolders *holders =
        &world->holders[slot / (ORR_SLOT_COUNT / G_N_ELEMENTS(world->holders))];

    if (holders->uses++ % ASK_EVERY != 0 || world->host_count > SMALL) {
        return holders->hosts;
    }
    holders->hosts = 0;
    world->ahead_serving = 0;
    for (unsigned i = 0; i < world->host_count; i++) {
        const SimHost *host = &world->hosts[i];
        const OrrKeyspace *keyspace = host->node != NULL ? orr_node_keyspace(host->node) : NULL;

        if (keyspace != NULL && orr_keyspace_expect(keyspace, slot, 0)) {
            holders->hosts |= (uint16_t)(1u << i);
        }
        world->ahead_serving |= (uint16_t)(host->view.serving ? 1u << i : 0);
    }
    return holders->hosts;
}

void
sim_client_expect_key(SimWorld *world, const SimClient *client, uint32_t key, bool writes)
{
    uint16_t slot = sim_history_key_slot(world->history, key);

    if (slot == world->expected_slot) {
        return;
    }
    __builtin_prefetch(sim_history_key_text(world->history, key, NULL));
    orr_router_expect(client->router, slot);
    sim_world_expect_more(world);
    world->expected_slot = slot;
    world->expected_stage = 0;
    world->expected_by = holders_of(world, slot) & (writes ? UINT16_MAX : world->ahead_serving);
    sim_world_expect_more(world);
}

void
sim_fleet_expect_arrivals(SimWorld *world, SimFleetState *fleet)
{
    const SimClient *clients = &world->clients->clients[fleet->first_client];
    uint32_t count = fleet->spec->clients;

    if (fleet->key_count < MANY_KEYS || count < 2) {
        return;
    }
    if (fleet->guessed_key != 0) {
        sim_client_expect_key(world, &clients[fleet->turn % count], fleet->guessed_key,
                              fleet->guessed_write);
    }
    fleet->guessed_key =
        sim_client_guess_key(fleet, &clients[(fleet->turn + 1) % count], &fleet->guessed_write);
    sim_history_expect_key(world->history, fleet->guessed_key);
}

void
sim_world_look_ahead(SimWorld *world)
{
    sim_world_expect_more(world);
    if (world->host_count < LARGE) {
        return;
    }
    for (unsigned stage = 0; stage < STAGES; stage++) {
        uint32_t distance = (STAGES - stage) * STRIDE;
        const SimEvent *event;

        while ((event = sim_queue_ahead(world->queue, &world->ahead[stage], distance)) !=
               NULL) {
            if (stage == 0) {
                __builtin_prefetch(event);
            } else {
                expect(world, event, stage);
            }
        }
    }
}
