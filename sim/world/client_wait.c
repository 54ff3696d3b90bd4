/* client_wait.c - fleets that `wait`: behind each write goes a WAIT, on the same connection.
 * Both are one operation. It has succeeded when enough replicas have acknowledged the write; if
 * fewer have, or nobody answers, nothing was promised. */
#include "client_state.h"
#include "world.h"

#include <glib.h>
#include <orrery/resp.h>

#define OF_WAIT (UINT64_C(1) << 32) /* in the id of a request: it is the WAIT of that write */

OrrStatus
sim_client_submit(SimWorld *world, SimClient *client, SimPending *pending,
                  const OrrRouterCommand *command, bool waits)
{
    const SimFleet *spec = world->clients->fleets[client->fleet].spec;
    char replicas[16];
    char timeout[24];
    OrrBytes words[3];
    OrrRouterCommand both[2];
    OrrStatus status;

    if (spec->asks == SIM_ASKS_PRIMARY && !spec->pinned && !spec->tokens &&
        spec->wait_replicas == 0) {
        return orr_router_submit(client->router, world->now_ns, command, 1);
    }
    both[0] = *command;
    both[1] = (OrrRouterCommand){.id = command->id | OF_WAIT, .args = words};
    if (spec->asks != SIM_ASKS_PRIMARY || spec->pinned) {
        both[0].to = sim_client_member(world, client,
                                       sim_history_key_slot(world->history, pending->key));
    }
    if (spec->tokens && sim_client_has_tokens(world, client) && !pending->preload) {
        return sim_token_submit(world, client, pending, both);
    }
    if (!waits || spec->wait_replicas == 0) {
        return orr_router_submit(client->router, world->now_ns, both, 1);
    }
    g_snprintf(replicas, sizeof replicas, "%u", spec->wait_replicas);
    g_snprintf(timeout, sizeof timeout, "%" G_GINT64_FORMAT,
               MAX(spec->wait_ns / ORR_NS_PER_MS, 1));
    words[0] = orr_bytes_of_string("WAIT");
    words[1] = orr_bytes_of_string(replicas);
    words[2] = orr_bytes_of_string(timeout);
    both[1].arg_count = G_N_ELEMENTS(words);
    pending->parts = 2;
    status = orr_router_submit(client->router, world->now_ns, both, 2);
    if (status != ORR_OK) {
        pending->parts = 0;
    }
    return status;
}

/* A WAIT that was sent again, or went elsewhere, is not about this write. */
static bool
is_promise(const SimFleet *spec, const OrrRouterEffect *done)
{
    OrrBytes reply = done->bytes;
    OrrItem item;

    return done->outcome == ORR_ROUTED_ANSWERED && done->attempts == 1 &&
           orr_item_read(&reply, &item) == ORR_OK && item.type == ORR_ITEM_INTEGER &&
           item.integer >= (int64_t)spec->wait_replicas;
}

bool
sim_client_join(SimWorld *world, SimClient *client, const OrrRouterEffect *done,
                OrrRouterEffect *whole)
{
    const SimFleet *spec = world->clients->fleets[client->fleet].spec;
    SimPending *pending =
        &g_array_index(client->pending, SimPending, (guint)(done->id & ~OF_WAIT) - 1);

    if (spec->tokens) {
        return sim_token_join(client, done, whole);
    }
    *whole = *done;
    if (pending->parts == 0) {
        return true;
    }
    if ((done->id & OF_WAIT) != 0) {
        pending->promised_by = is_promise(spec, done) ? done->node : UINT32_MAX;
    } else {
        pending->write = *done;
        pending->write.bytes.size = MIN(done->bytes.size, sizeof pending->reply);
        if (done->bytes.size > 0) {
            memcpy(pending->reply, done->bytes.data, pending->write.bytes.size);
        }
    }
    if (--pending->parts > 0) {
        return false;
    }
    *whole = pending->write;
    whole->bytes.data = pending->reply;
    if (whole->outcome == ORR_ROUTED_ANSWERED && pending->reply[0] != '-' &&
        (whole->attempts != 1 || whole->node != pending->promised_by)) {
        whole->outcome = ORR_ROUTED_LOST;
        whole->maybe_executed = true;
    }
    return true;
}
