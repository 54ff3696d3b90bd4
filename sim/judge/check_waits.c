#include "check_waits.h"

#include "check_state.h"
#include "check_views.h"
#include "judge_state.h"

#include "node/cluster/role.h"
#include "node/moves/keys/move.h"

#include <orrery/keyspace.h>
#include <orrery/rebalance.h>

#include <string.h>

/* Only an operator or another copy of the data ends these waits (docs/failover.md). */
static const char *const LASTING_REASONS[] = {
    "its data is too old",
    "cannot say how old its data is",
    "its full copy is incomplete",
    "its data is behind its replica's",
    "another replica may have newer data",
    "denied: the primary had newer data",
    "a member has not heard of its new `voters`",
    "its primary has another setting `voters`",
    "forgotten by the cluster",
    NULL,
};

/* These waits end when a member that is down returns or is forgotten. */
static const char *const REASONS_OF_ABSENCE[] = {
    "another primary claims the same epoch",
    "its directory is new, and too few voters have answered",
    "the cluster has no Raft log yet",
    "it has not joined the Raft log yet",
    NULL,
};

/* Without a majority, nobody declares the old id of a node that has lost its disk failed. */
static bool
knows_old_id(const SimHost *host)
{
    OrrMemberView member;

    for (size_t i = 0; sim_host_member(host, i, &member) == ORR_OK; i++) {
        if (member.state != ORR_MEMBER_FORGOTTEN &&
            sim_roster_index(host->world->names, SIM_ROSTER_NODE, &member.id) >=
                host->world->host_count) {
            return true;
        }
    }
    return false;
}

static bool
is_member_down(SimWorld *world)
{
    for (uint32_t i = 0; i < world->host_count; i++) {
        SimHost *host = &world->hosts[i];

        if (sim_host_runs(host) ? fresh_view(host)->failed_count > 0 || knows_old_id(host)
                                : host->boots > 0) {
            return true;
        }
    }
    return false;
}

/* Shards may stop until a change of `voters` or `max-voters` has reached the last node. */
static bool
differ_in_voters(const SimWorld *world)
{
    const OrrSettings *first = &world->hosts[0].config.settings;

    for (uint32_t i = 1; i < world->host_count; i++) {
        const OrrSettings *other = &world->hosts[i].config.settings;

        if (other->voters != first->voters || other->max_voters != first->max_voters) {
            return true;
        }
    }
    return false;
}

/* A node with `coordination: raft` and a new directory serves only after the switch. */
static bool
is_switch_unfinished(const SimWorld *world)
{
    for (uint32_t i = 0; i < world->host_count; i++) {
        if (world->hosts[i].node != NULL && world->hosts[i].node->consensus == NULL) {
            return true;
        }
    }
    return false;
}

/* A primary that holds a lease shows that a majority of the voters is there. */
static bool
has_majority(SimWorld *world)
{
    for (uint32_t i = 0; i < sim_roster_count(world->names, SIM_ROSTER_SHARD); i++) {
        if (sim_invariants_server(world->invariants, world->now_ns, i) != SIM_ROSTER_NONE) {
            return true;
        }
    }
    return false;
}

static const char *
reason_of(const SimHost *host)
{
    const OrrMember *awaited = NULL;
    const char *reason = orr_node_wait_reason(host->node, &awaited);

    return reason != NULL ? reason : "it gives no reason";
}

/* A forgotten node keeps an old map, so only the primaries that serve are asked. */
static bool
has_lost_slots(const SimHost *host)
{
    for (uint32_t i = 0; i < host->world->host_count; i++) {
        SimHost *other = &host->world->hosts[i];

        if (sim_host_runs(other) && fresh_view(other)->serving &&
            orr_slotmap_count(sim_host_slotmap(other), &host->view.shard) > 0) {
            return false;
        }
    }
    return true;
}

static bool
has_cause(const SimHost *host)
{
    const char *reason = reason_of(host);

    return g_strv_contains(LASTING_REASONS, reason) ||
           (g_strv_contains(REASONS_OF_ABSENCE, reason) && is_member_down(host->world)) ||
           (strcmp(reason, "the cluster has no Raft log yet") == 0 &&
            is_switch_unfinished(host->world)) ||
           (strcmp(reason, "the shard owns no slots") == 0 && has_lost_slots(host)) ||
           (host->view.role == ORR_ROLE_PRIMARY &&
            orr_slotmap_count(sim_host_slotmap(host), &host->view.shard) == 0 &&
            has_lost_slots(host)) ||
           (strcmp(reason, "failover is switched off") == 0 &&
            !host->node->config.settings.failover);
}

/* Returns a running member of the shard, unless one of them has a cause to wait. */
static const SimHost *
find_idle_member(SimWorld *world, uint32_t shard)
{
    const SimHost *idle = NULL;

    for (uint32_t i = 0; i < world->host_count; i++) {
        SimHost *host = &world->hosts[i];

        if (sim_host_runs(host) && sim_roster_index(world->names, SIM_ROSTER_SHARD,
                                                    &fresh_view(host)->shard) == shard) {
            if (host->view.reading_files || has_cause(host)) {
                return NULL;
            }
            idle = host;
        }
    }
    return idle;
}

static bool
shards_wait_with_cause(SimWorld *world, const Why *why)
{
    for (uint32_t i = 0; i < sim_roster_count(world->names, SIM_ROSTER_SHARD); i++) {
        const SimHost *idle =
            sim_check_lacks_server(world, i) ? find_idle_member(world, i) : NULL;

        if (idle != NULL) {
            return no(why, "%s does not serve its shard: %s",
                      name_of(world, (uint32_t)(idle - world->hosts)), reason_of(idle));
        }
    }
    return true;
}

static bool
moves_go_on(SimWorld *world, const Why *why)
{
    for (uint32_t i = 0; i < sim_roster_count(world->names, SIM_ROSTER_SHARD); i++) {
        if (sim_check_lacks_server(world, i)) {
            return true;
        }
    }
    for (uint32_t i = 0; i < world->host_count; i++) {
        SimHost *host = &world->hosts[i];
        OrrRebalanceView plan;
        g_autofree char *wait = NULL;

        if (!sim_host_runs(host) || fresh_view(host)->reading_files) {
            continue;
        }
        /* A gradual plan has a move under way at nearly every moment. */
        orr_node_rebalance_view(host->node, &plan);
        wait = orr_rebalance_is_active(plan.state) ? NULL : orr_moves_describe_wait(host->node);
        if (wait != NULL && g_str_has_suffix(wait, "waits for the other shard")) {
            return no(why, "%s says that %s", name_of(world, i), wait);
        }
    }
    return true;
}

bool
sim_check_waits(SimWorld *world, char *text, size_t size)
{
    Why why = {text, size};

    if (world->live != NULL || world->app != NULL) {
        return no(&why, "only simulated nodes of orreryd give their reasons");
    }
    if (differ_in_voters(world)) {
        return true;
    }
    if (is_member_down(world)) {
        return !has_majority(world) || shards_wait_with_cause(world, &why);
    }
    return shards_wait_with_cause(world, &why) && moves_go_on(world, &why);
}

/* Returns the node that serves the slot without a move, a rollback or a search; or NULL. */
static const SimHost *
find_unaware_owner(SimWorld *world, uint16_t slot)
{
    for (uint32_t i = 0; i < world->host_count; i++) {
        SimHost *host = &world->hosts[i];

        if (sim_host_runs(host) && fresh_view(host)->serving &&
            orr_slotmap_owns(sim_host_slotmap(host), slot, &host->view.shard)) {
            g_autofree char *wait = orr_moves_describe_wait(host->node);

            return strcmp(wait, "no") == 0 ? host : NULL;
        }
    }
    return NULL;
}

bool
sim_check_no_hidden_key(SimWorld *world, char *text, size_t size)
{
    Why why = {text, size};

    if (world->live != NULL || world->app != NULL) {
        return no(&why, "only simulated nodes of orreryd show their keys");
    }
    for (uint32_t i = 0; i < world->host_count; i++) {
        SimHost *host = &world->hosts[i];
        const OrrKeyspace *keys;

        if (!sim_host_runs(host) || !fresh_view(host)->serving) {
            continue;
        }
        keys = orr_node_keyspace(host->node);
        for (uint32_t slot = orr_keyspace_next_slot(keys, 0); slot < ORR_SLOT_COUNT;
             slot = orr_keyspace_next_slot(keys, slot + 1)) {
            OrrSlotView view = orr_slotmap_get(sim_host_slotmap(host), (uint16_t)slot);
            const SimHost *owner = view.state == ORR_SLOT_IMPORTING
                                       ? find_unaware_owner(world, (uint16_t)slot)
                                       : NULL;

            if (owner != NULL && owner != host) {
                return no(&why, "%s has keys of slot %u, and its owner %s knows of no move",
                          name_of(world, i), slot, name_of(world, owner->index));
            }
        }
    }
    return true;
}
