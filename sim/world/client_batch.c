/* client_batch.c - fleets with `batch`: one MSET or MGET for several keys of a hash tag. Each
 * key is an operation of its own in the history; they begin, are sent again and end together.
 */
#include "client_state.h"

#include <orrery/resp.h>

uint32_t
sim_batch_first(const SimFleet *spec, uint32_t rank)
{
    return rank - rank / spec->clients % spec->batch * spec->clients;
}

static SimPending *
pending_at(SimClient *client, uint64_t id)
{
    return &g_array_index(client->pending, SimPending, id - 1);
}

void
sim_batch_issue(SimWorld *world, SimClient *client, SimOperation kind, uint32_t key,
                uint32_t worker)
{
    const SimFleetState *fleet = &world->clients->fleets[client->fleet];
    g_autoptr(GPtrArray) copies = g_ptr_array_new_with_free_func(g_free);
    OrrBytes args[1 + 2 * SIM_BATCH_MAX] = {
        orr_bytes_of_string(kind == SIM_DO_SET ? "MSET" : "MGET")};
    OrrRouterCommand command = {.args = args,
                                .arg_count = 1,
                                .by_replica = kind == SIM_DO_GET && fleet->spec->read_replicas};
    uint32_t rank = sim_batch_first(fleet->spec, key - fleet->first_key);
    uint32_t last = 0;

    for (uint32_t i = 0; i < fleet->spec->batch && rank < fleet->key_count; i++) {
        SimWords words;
        uint32_t id =
            sim_client_enter(world, client, kind, fleet->first_key + rank, worker, &words);

        for (size_t k = 1; k < words.count; k++) {
            g_ptr_array_add(copies, g_memdup2(words.word[k].data, words.word[k].size));
            args[command.arg_count++] =
                orr_bytes(copies->pdata[copies->len - 1], words.word[k].size);
        }
        if (last == 0) {
            command.id = id;
        } else {
            pending_at(client, last)->next_in_batch = id;
        }
        last = id;
        rank += fleet->spec->clients;
    }
    pending_at(client, command.id)->leads_batch = true;
    (void)sim_client_send(world, client, &command, false);
}

bool
sim_batch_on_done(SimWorld *world, SimClient *client, const OrrRouterEffect *done)
{
    OrrRouterEffect part = *done;
    OrrBytes rest = done->bytes;
    OrrItem item;
    bool has_values = false;

    if (world->clients->fleets[client->fleet].spec->batch == 0 ||
        !pending_at(client, done->id)->leads_batch) {
        return false;
    }
    pending_at(client, done->id)->leads_batch = false;
    has_values =
        rest.size > 0 && orr_item_read(&rest, &item) == ORR_OK && item.type == ORR_ITEM_ARRAY;
    while (part.id != 0) {
        uint32_t next = pending_at(client, part.id)->next_in_batch;

        if (has_values) {
            part.bytes = rest;
            part.bytes.size =
                orr_item_read(&rest, &item) == ORR_OK ? part.bytes.size - rest.size : 0;
        }
        sim_client_on_done(world, client, &part);
        part.id = next;
    }
    return true;
}
