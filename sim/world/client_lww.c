/* client_lww.c - clients of `replication: lww`: they may ask any member of a shard, and carry a
 * token from one to the next. With another kind of replication they ask the primary. */
#include "client_state.h"

#include "data/replication_kind.h"

#include <orrery/resp.h>

/* in the id of a request: it accompanies that operation */
#define OF_AFTER (UINT64_C(1) << 33)
#define OF_TOKEN (UINT64_C(1) << 34)

static bool
merges(const SimWorld *world)
{
    return orr_replication_kind(&world->scenario->settings)->merges;
}

bool
sim_client_has_tokens(const SimWorld *world, const SimClient *client)
{
    return world->clients->fleets[client->fleet].spec->tokens && merges(world);
}

/* 0: the node's own host, 1: its site, 2: elsewhere. */
static unsigned
distance(const SimWorld *world, const SimClient *client, const SimHost *host)
{
    const SimPlace *place = &world->clients->places[client->place];
    uint32_t site =
        place->attached != SIM_NONE ? world->hosts[place->attached].spec->site : place->site;

    return place->attached == host->index                 ? 0
           : site != SIM_NONE && site == host->spec->site ? 1
                                                          : 2;
}

/* The client knows the members of each shard, as from CLUSTER SHARDS, but not which of them
 * run. */
const OrrAddress *
sim_client_member(SimWorld *world, SimClient *client, uint16_t slot)
{
    const SimFleet *spec = world->clients->fleets[client->fleet].spec;
    uint32_t shard = world->first_owner[(size_t)client->cluster * ORR_SLOT_COUNT + slot];
    const OrrAddress *chosen = NULL;
    unsigned nearest = UINT_MAX;
    unsigned count = 0;

    if (!merges(world) || shard == SIM_NONE) {
        return NULL;
    }
    const OrrId *id = sim_roster_id(world->names, SIM_ROSTER_SHARD, shard);

    for (uint32_t i = 0; i < world->host_count; i++) {
        const SimHost *host = &world->hosts[i];
        unsigned far =
            spec->asks == SIM_ASKS_ANY && !spec->pinned ? 0 : distance(world, client, host);

        if (!host->left && far <= nearest && orr_id_equal(&host->view.shard, id)) {
            count = far < nearest ? 1 : count + 1;
            nearest = far;
            chosen = orr_rng_below(&client->rng, count) == 0 ? &host->address : chosen;
        }
    }
    return chosen;
}

/* LWW AFTER token, the command and LWW TOKEN go over one connection, and only once. */
OrrStatus
sim_token_submit(SimWorld *world, SimClient *client, SimPending *pending,
                 const OrrRouterCommand *command)
{
    uint16_t slot = sim_history_key_slot(world->history, pending->key);
    OrrBytes after[] = {orr_bytes_of_string("LWW"), orr_bytes_of_string("AFTER"),
                        orr_bytes_of_string(client->token != NULL ? client->token : "")};
    OrrBytes token[] = {after[0], orr_bytes_of_string("TOKEN")};
    OrrRouterCommand all[] = {
        {.id = command->id | OF_AFTER,
         .args = after,
         .arg_count = G_N_ELEMENTS(after),
         .slot = &slot},
        *command,
        {.id = command->id | OF_TOKEN,
         .args = token,
         .arg_count = G_N_ELEMENTS(token),
         .slot = &slot},
    };
    unsigned first = client->token == NULL;
    unsigned count = SIM_TOKEN_REQUESTS - first;
    OrrStatus status = orr_router_submit(client->router, world->now_ns, all + first, count);

    pending->parts = status == ORR_OK ? count : 0;
    return status;
}

static void
take_part(SimClient *client, SimPending *pending, const OrrRouterEffect *done)
{
    OrrBytes reply = done->bytes;
    OrrItem item;

    if ((done->id & (OF_AFTER | OF_TOKEN)) == 0) {
        pending->write = *done;
        g_free(client->reply);
        client->reply = g_memdup2(reply.data, reply.size);
        pending->write.bytes.data = client->reply;
    } else if (done->outcome != ORR_ROUTED_ANSWERED || reply.data[0] == '-' ||
               orr_item_read(&reply, &item) != ORR_OK) {
        pending->token_failed = true;
    } else if ((done->id & OF_TOKEN) != 0 && !pending->token_failed) {
        g_free(client->token);
        client->token = g_strndup((const char *)item.text.data, item.text.size);
    }
}

bool
sim_token_join(SimClient *client, const OrrRouterEffect *done, OrrRouterEffect *whole)
{
    SimPending *pending = &g_array_index(client->pending, SimPending, (uint32_t)done->id - 1);

    *whole = *done;
    if (pending->parts == 0) {
        return true;
    }
    take_part(client, pending, done);
    if (--pending->parts > 0) {
        return false;
    }
    *whole = pending->write;
    if (pending->token_failed && whole->outcome == ORR_ROUTED_ANSWERED) {
        whole->outcome = ORR_ROUTED_LOST; /* done, but outside of the session */
        whole->maybe_executed = true;
    }
    return true;
}
