/* node.c - the step that everything goes through, and what a node looks after by itself. */
#include "node/base/coordinator.h"
#include "node/clients/notify.h"
#include "node/clients/pubsub.h"
#include "node/clients/session.h"
#include "node/clients/shard_change.h"
#include "node/clients/tracking.h"
#include "node/cluster/apply.h"
#include "node/commands/command.h"
#include "node/internal.h"
#include "node/parts.h"
#include "node/rebalance/rebalance.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

OrrNode *
orr_node_new(const OrrNodeConfig *config)
{
    OrrNode *node = g_new0(OrrNode, 1);

    node->config = *config;
    node->seeds = g_memdup2(config->seeds, config->seed_count * sizeof config->seeds[0]);
    node->initial_slots =
        g_memdup2(config->slots, config->slot_range_count * sizeof config->slots[0]);
    node->config.seeds = node->seeds;
    node->config.slots = node->initial_slots;
    node->context.settings = &node->config.settings;
    node->context.rng = orr_rng_new(config->seed);
    node->context.sender = &node->sender;
    node->context.in_sync_ns = -1;
    node->gate = orr_gate_new();
    node->persist = orr_persist_new(node->gate, &node->config.settings);
    node->housekeeping_at = ORR_NEVER;
    node->commands = orr_commands();
    orr_parts_begin(node);
    return node;
}

void
orr_node_free_machines(OrrNode *node)
{
    orr_election_free(node->election);
    orr_detector_free(node->detector);
    orr_gossip_free(node->context.gossip);
    orr_slotmap_free(node->context.slotmap);
    orr_members_free(node->context.members);
}

void
orr_node_free(OrrNode *node)
{
    if (node == NULL) {
        return;
    }
    orr_parts_free(node);
    orr_node_free_machines(node);
    orr_persist_free(node->persist);
    orr_gate_free(node->gate);
    g_free(node->seeds);
    g_free(node->meets.list);
    g_free(node->initial_slots);
    g_free(node);
}

/* Time */

static void
keep_house(OrrNode *node, OrrEffects *out)
{
    if (node->life == ORR_LIFE_BOOTING) {
        orr_node_begin_life(node, out);
        return;
    }
    node->housekeeping_at = orr_node_next_round(node);
    orr_node_note_founding(node);
    orr_node_set_clock(node, out);
    node->coordinator->store(node, ORR_STORE_HOUSEKEEPING, out);
    orr_node_save_lease_length(node, true, out);
    (void)orr_members_purge(node->context.members, node->now.mono_ns);
    orr_node_meets_time(node, out);
    orr_node_drain_time(node, out);
    orr_shard_change_time(node, out);
    orr_restored_keep_house(node, out);
    orr_node_saved_refresh(node);
}

static void
on_time(OrrNode *node, OrrEffects *out)
{
    if (node->now.mono_ns >= node->housekeeping_at) {
        keep_house(node, out);
    }
    if (node->life != ORR_LIFE_UP) {
        return;
    }
    orr_parts_time(node, out);
}

/* True when a step that was still has changed nothing from which anything follows. */
static bool
stayed_still(OrrNode *node, OrrEffects *out)
{
    uint64_t change = node->change;

    if (!node->still || node->change_seen != node->context.members->change ||
        node->slots.changed || orr_parts_wait(node)) {
        return false;
    }
    orr_node_update_fence(node, out);
    return node->change == change;
}

/* True if only a change of members, slots or role, or a deadline, can give the parts work. */
static bool
is_calm(const OrrNode *node)
{
    return (node->role.fence == ORR_FENCE_NONE || node->role.fence == ORR_FENCE_NOT_PRIMARY) &&
           node->slots.cluster_ok && node->era.change == NULL && node->promises.length == 0 &&
           node->transit.holds == NULL && node->slots.added.count == 0 &&
           node->config.settings.hash_slot_by == ORR_HASH_SLOT_BY_KEY &&
           node->clients.waiting->len == 0 && !node->clients.kept;
}

/* Most steps concern keys only, and then only the data have to settle. `change` is that of the
 * node before the step. Returns false if all parts have to. */
static bool
settle_keys(OrrNode *node, uint64_t change, OrrEffects *out)
{
    if (!node->keys_only || !node->calm || node->change != change || !is_calm(node) ||
        node->change_seen != node->context.members->change || node->slots.changed ||
        orr_node_clients_wait(node)) {
        return false;
    }
#ifdef ORR_PARANOID
    g_assert(node->now.mono_ns >= node->rest_deadline || !orr_parts_wait(node));
#endif
    orr_node_sync_data_view(node);
    orr_node_flush_data(node, out);
    node->rest_deadline = orr_earlier(node->rest_deadline, orr_node_data_deadline(node));
    return true;
}

/* Draws the consequences of all changes, at the end of a step. */
static void
settle(OrrNode *node, OrrEffects *out)
{
    OrrContext *context = &node->context;

    orr_restored_settle(node);
    if (stayed_still(node, out)) {
        node->coordinator->store(node, ORR_STORE_STILL, out);
        orr_node_save_lease_length(node, false, out);
        orr_node_save_epoch(node, out);
        return;
    }
    orr_node_sync_data_view(node);
    context->awaits_fuller_replica = orr_node_awaits_fuller_replica(node);
    if (context->lacks_successor != orr_node_lacks_successor(node)) {
        context->lacks_successor = !context->lacks_successor;
        context->members->change += node->leaving.until != 0; /* It may stand now. */
    }
    context->is_forgotten = node->role.forgotten;
    context->knows_minority = orr_node_knows_minority(node);

    bool changed = node->change_seen != context->members->change || node->slots.changed;

    for (int round = 0;
         round < 4 && (node->change_seen != context->members->change || node->slots.changed);
         round++) {
        OrrElectionInput input = {.type = ORR_ELECTION_CHANGED};

        if (node->slots.changed) {
            orr_node_recount_slots(node);
        }
        if (node->slots.own_changed) {
            node->slots.own_changed = false;
            if (orr_node_may_lose_data(node)) {
                orr_persist_drained(node->persist, node->drain.ranges, node->drain.count);
            }
            orr_node_save_own_slots(node, out);
        }
        node->change_seen = context->members->change;
        node->change++;
        orr_node_sync_for_forgotten(node, out);
        orr_node_update_role(node, out);
        orr_election_step(node->election, node->now, &input, out);
        node->coordinator->notice(node, ORR_NOTICE_CHANGED, out);
        orr_node_update_cluster_state(node, out);
        orr_pubsub_slots_changed(node, out);
        orr_tracking_slots_changed(node);
    }
    /* Previous voters may no longer count, or the time for learning the cluster may be over. */
    if (!node->slots.cluster_ok &&
        (node->slots.state_traced ||
         node->now.mono_ns - node->context.boot_ns >= node->config.settings.node_timeout_ns)) {
        orr_node_update_cluster_state(node, out);
        node->change += node->slots.cluster_ok;
    }
    orr_node_update_fence(node, out);
    if (node->era.change != NULL) {
        node->era.change->settle(node, out);
    }
    node->calm = !changed && !orr_parts_wait(node) && !node->clients.kept;
    if (!node->calm) {
        orr_parts_settle(node, out);
    }
    node->coordinator->store(node, ORR_STORE_STEP, out);
    orr_node_save_lease_length(node, false, out);
    orr_node_save_epoch(node, out);
    orr_node_follow_peers(node, out);
    orr_node_hurry_members(node);
    orr_node_flush_data(node, out);
    node->rest_deadline = orr_parts_rest_deadline(node);
    node->calm = node->calm && is_calm(node);
}

static void
warn_of_heartbeat(OrrNode *node, OrrEffects *out)
{
    const OrrSettings *settings = &node->config.settings;

    if (settings->heartbeat_ns > settings->node_timeout_ns / 3) {
        orr_node_warn(node, "`heartbeat` is too long: uses a third of `node-timeout`", out);
    }
}

static OrrStatus
on_boot(OrrNode *node, const OrrEvent *event, OrrEffects *out)
{
    OrrStatus status = orr_node_on_boot(node, event, out);

    if (status == ORR_OK || status == ORR_AGAIN) {
        warn_of_heartbeat(node, out);
    }
    return status;
}

static OrrStatus
on_settings(OrrNode *node, const OrrSettings *settings, OrrEffects *out)
{
    if (node->life != ORR_LIFE_UP ||
        !orr_settings_may_become(&node->config.settings, settings) ||
        !orr_codecs_have(&node->data.codecs, settings->storage_compression)) {
        return ORR_REFUSED;
    }
    if (settings->appendfsync != node->config.settings.appendfsync) {
        node->data.sync_at = node->now.mono_ns; /* The new setting covers earlier writes. */
    }
    node->config.settings = *settings;
    orr_detector_on_settings(node->detector, node->now.mono_ns);
    node->housekeeping_at =
        MIN(node->housekeeping_at, node->now.mono_ns + orr_heartbeat_ns(&node->context));
    node->change++;
    node->context.members->change++; /* A setting such as `failover` may end a wait. */
    node->coordinator->notice(node, ORR_NOTICE_SETTINGS, out);
    orr_node_show_face(node, out);
    orr_node_set_replication(node);
    orr_parts_configure(node);
    orr_keyspace_set_piece_size(node->keyspace, settings->piece_size);
    orr_node_set_compression(node);
    orr_node_update_cluster_state(node, out);
    orr_tracking_make_room(node, 0);
    orr_client_idle_begin(node);
    orr_sessions_apply_limits(node);
    orr_node_trace(node, ORR_TRACE_ADMIN, NULL, "change of settings", out);
    warn_of_heartbeat(node, out);
    return ORR_OK;
}

static OrrStatus
dispatch(OrrNode *node, const OrrEvent *event, OrrEffects *out)
{
    switch (event->type) {
    case ORR_EVENT_BOOT:
        return on_boot(node, event, out);
    case ORR_EVENT_RECEIVED:
        return orr_node_on_received(node, event, out);
    case ORR_EVENT_TIME:
        if (node->life == ORR_LIFE_LOADING) {
            return orr_node_loading_time(node, out);
        }
        on_time(node, out);
        return ORR_OK;
    case ORR_EVENT_REQUEST:
        return orr_node_on_request(node, event, out);
    case ORR_EVENT_STORED:
        if (event->stored.op == 0) {
            orr_node_on_write_failed(node, out);
            return ORR_OK;
        }
        return orr_gate_stored(node->gate, event->stored.op, event->stored.status, node->now,
                               out);
    case ORR_EVENT_LINK:
        if (event->link.state == ORR_LINK_CLIENT_UP ||
            event->link.state == ORR_LINK_CLIENT_DOWN) {
            return orr_node_on_client_link(node, event);
        }
        orr_node_on_link(node, event, out);
        return ORR_OK;
    case ORR_EVENT_ANSWER:
        return orr_node_on_answer(node, event, out);
    case ORR_EVENT_LEAVE:
        return orr_node_on_leave(node, out);
    case ORR_EVENT_SETTINGS:
        return on_settings(node, event->settings, out);
    case ORR_EVENT_SEEDS:
        orr_node_on_seeds(node, event);
        return ORR_OK;
    case ORR_EVENT_MEASURED:
        orr_node_on_measured(node, event);
        return ORR_OK;
    case ORR_EVENT_CALL:
        orr_node_on_call(node, event, out);
        return ORR_OK;
    }
    return ORR_INVALID;
}

OrrStatus
orr_node_step(OrrNode *node, OrrNow now, const OrrEvent *event, OrrEffects *out)
{
    uint64_t change = node->change;
    OrrStatus status;

    if (ORR_PLANTED(&node->config.settings, WALL_CLOCK_TIMERS)) {
        node->wall_skew = now.wall_ms * ORR_NS_PER_MS - now.mono_ns;
        now.mono_ns += node->wall_skew;
    }
    node->now = now;
    node->out = out;
    node->still = false;
    node->keys_only = event->type == ORR_EVENT_REQUEST; /* until another command runs */
    if (event->type != ORR_EVENT_BOOT &&
        (node->life == ORR_LIFE_NEW || node->life == ORR_LIFE_BROKEN)) {
        return ORR_REFUSED;
    }
    if (node->life != ORR_LIFE_NEW) {
        node->context.cluster_ms = ORR_PLANTED(&node->config.settings, WALL_CLOCK_TIMERS)
                                       ? now.wall_ms
                                       : orr_cluster_clock_ms(&node->clock, now);
    }
    if (node->role.fence == ORR_FENCE_NONE && node->life == ORR_LIFE_UP &&
        now.mono_ns >= node->role.lease_until) {
        orr_node_update_fence(node, out); /* the host has slept past the end of the lease */
    }
    if (node->keyspace != NULL && event->type != ORR_EVENT_RECEIVED) {
        orr_node_mark_use(node);
    }
    status = dispatch(node, event, out);
    if (node->life == ORR_LIFE_UP && status != ORR_REFUSED && status != ORR_MALFORMED &&
        !settle_keys(node, change, out)) {
        settle(node, out);
    }
    if (node->notices != NULL) {
        orr_notify_deliver(node, out);
    }
    if (node->tracking != NULL) {
        orr_tracking_deliver(node, out);
    }
    return status;
}

OrrTime
orr_node_deadline(const OrrNode *node)
{
    OrrTime deadline = node->housekeeping_at;

    if (node->life == ORR_LIFE_LOADING) {
        return node->now.mono_ns - node->wall_skew; /* as soon as there is time */
    }
    if (node->life == ORR_LIFE_UP) {
        deadline =
            orr_earlier(deadline, orr_earlier(node->rest_deadline, orr_parts_deadline(node)));
    }
    return deadline == ORR_NEVER ? ORR_NEVER : deadline - node->wall_skew;
}

uint64_t
orr_node_digest(const OrrNode *node)
{
    uint64_t parts[8] = {0};

    if (node->context.members == NULL) {
        return 0;
    }
    parts[0] = orr_members_digest(node->context.members);
    parts[1] = orr_slotmap_digest(node->context.slotmap);
    parts[2] = orr_election_digest(node->election);
    parts[3] = node->era.kind->digest(node);
    parts[4] = orr_keyspace_digest(node->keyspace);
    parts[5] = node->context.current_epoch;
    parts[6] = node->sender.incarnation;
    parts[7] = (uint64_t)node->role.fence;
    return XXH3_64bits(parts, sizeof parts);
}
