/* What a node knows, whether it is simulated or a process of this machine. */
#include "app.h"
#include "processes.h"
#include "world.h"

#include <orrery/keyspace.h>

const OrrSlotMap *
sim_host_slotmap(const SimHost *host)
{
    return host->shadow != NULL ? host->shadow->slots : orr_node_slotmap(host->node);
}

OrrStatus
sim_host_member(const SimHost *host, size_t index, OrrMemberView *member)
{
    if (host->shadow == NULL) {
        return orr_node_member(host->node, index, member);
    }
    if (index >= host->shadow->members->len) {
        return ORR_NOT_FOUND;
    }
    *member = g_array_index(host->shadow->members, OrrMemberView, index);
    return ORR_OK;
}

uint64_t
sim_host_key_count(const SimHost *host)
{
    return host->shadow != NULL ? host->view.key_count
                                : orr_keyspace_count(orr_node_keyspace(host->node));
}

uint64_t
sim_host_memory(const SimHost *host)
{
    return host->shadow != NULL ? host->shadow->memory
                                : orr_keyspace_memory(orr_node_keyspace(host->node));
}

bool
sim_host_same_data(const SimHost *host, const SimHost *other)
{
    if (host->shadow != NULL || other->shadow != NULL) {
        return host->world->processes->same_data(host, other);
    }
    return orr_keyspace_digest(orr_node_keyspace(host->node)) ==
           orr_keyspace_digest(orr_node_keyspace(other->node));
}

bool
sim_host_serves(const SimHost *host, uint16_t slot, uint64_t *version)
{
    if (host->shadow != NULL) {
        return host->world->processes->serves(host, slot, version);
    }
    return host->node != NULL && sim_host_runs(host) &&
           orr_node_serves_slot(host->node, sim_host_now(host).mono_ns, slot, version);
}

bool
sim_host_has_raft(const SimHost *host)
{
    return host->config.settings.coordination == ORR_COORDINATION_RAFT ||
           host->world->scenario->settings.coordination == ORR_COORDINATION_RAFT;
}

bool
sim_host_is_leaving(const SimHost *host)
{
    OrrNodeView view;

    if (host->app != NULL) {
        return sim_app_is_leaving(host);
    }
    orr_node_view(host->node, sim_host_now(host).mono_ns, &view);
    return view.handing_over;
}

const OrrNodeView *
sim_host_view(SimHost *host)
{
    if (host->node == NULL) {
        return host->shadow != NULL ? &host->view : NULL;
    }
    if (host->dirty) {
        orr_node_view(host->node, sim_host_now(host).mono_ns, &host->view);
        host->dirty = false;
    }
    return &host->view;
}

bool
sim_world_is_promotion(const SimWorld *world, uint32_t node, const OrrTrace *trace)
{
    return trace->kind == ORR_TRACE_PROMOTED &&
           world->hosts[node].leads !=
               sim_roster_index(world->names, SIM_ROSTER_SHARD, &trace->shard);
}
