/* view.c - what checks and operators see of a node. */
#include "node/base/coordinator.h"
#include "node/base/proposals.h"
#include "node/clients/tap.h"
#include "node/cluster/stale_replica.h"
#include "node/data/copies.h"
#include "node/internal.h"
#include "node/moves/ranges/ranges.h"

static OrrRole
role_now(const OrrNode *node)
{
    if (orr_node_self(node)->role == ORR_ROLE_WITNESS) {
        return ORR_ROLE_WITNESS;
    }
    return orr_node_is_primary(node) ? ORR_ROLE_PRIMARY : ORR_ROLE_REPLICA;
}

/* Views report the decision of the last step. Counting the grants anew could settle an election
 * or drop a lease, so that an observer would change what the node does. */
static bool
serves(const OrrNode *node, OrrTime now_ns)
{
    return node->life == ORR_LIFE_UP && orr_node_leads(node) &&
           now_ns + node->wall_skew < node->role.lease_until;
}

static void
view_data(const OrrNode *node, OrrNodeView *view)
{
    OrrReplicationView data;

    node->era.kind->view(node, &data);
    view->offset = data.offset;
    view->loading = data.loading;
    view->link_up = data.link_up;
    view->full_syncs_out = data.full_syncs_out;
    view->full_syncs_in = data.full_syncs_in;
    view->partial_syncs_in = data.partial_syncs_in;
    view->writes_dropped = orr_ledger_total(orr_replication_ledger(node->replication));
    view->key_count = orr_keyspace_count(node->keyspace);
    if (node->data.loader != NULL) {
        view->reading_files = true;
        view->files_read_milli = orr_log_loader_milli(node->data.loader);
    }
}

void
orr_node_view(const OrrNode *node, OrrTime now_ns, OrrNodeView *view)
{
    const OrrContext *context = &node->context;

    memset(view, 0, sizeof *view);
    view->change = node->change;
    if (node->life == ORR_LIFE_NEW || node->life == ORR_LIFE_BROKEN) {
        view->id = node->config.id;
        return;
    }
    view->id = node->sender.self;
    view->cluster = node->sender.cluster;
    view->shard = orr_node_self(node)->shard->id;
    view->primary = orr_node_self(node)->shard->primary;
    view->role = role_now(node);
    view->incarnation = node->life == ORR_LIFE_UP ? node->sender.incarnation : 0;
    view->current_epoch = node->saved.epoch.saved;
    view->shard_epoch = orr_node_self(node)->shard->epoch;
    /* of a shard that it has left the epoch may be greater */
    view->shard_epoch_kept = MIN(node->role.followed.kept, view->shard_epoch);
    view->vote_epoch = node->election->told_epoch;
    view->lease_until_ns = orr_node_lease_until(node, now_ns);
    view->votes = orr_members_is_voter(context->members, context->members->self);
    view->serving = serves(node, now_ns);
    view->merging = node->era.writes == ORR_WRITES_ALWAYS;
    view->handing_over = node->leaving.until != 0;
    view->disk_failed = orr_node_refuses_writes(node);
    view->awaits_voter_disks = orr_stale_replica_blocks_writes(node);
    view->lost_data = orr_node_lost_data(node);
    view->cluster_ok = node->slots.cluster_ok;
    view->slots_uncovered = node->slots.uncovered;
    view->voter_count = orr_members_voters(context->members);
    view->member_count = context->members->counting;
    view->failed_count = context->members->failed;
    view->members_digest = orr_members_digest(context->members);
    view->slots_digest = orr_slotmap_digest(context->slotmap);
    view->elections = context->elections;
    view->expired_attempts = context->expired_attempts;
    view->frames_refused = node->frames.refused;
    view->frames_malformed = node->frames.malformed;
    view->frames_unsealed = node->frames.unsealed;
    view->frames_replayed = node->frames.replayed;
    view->frames_late = node->frames.late;
    view->writes_fenced = node->role.writes_fenced;
    view_data(node, view);
    if (node->coordinator->view != NULL) {
        node->coordinator->view(node, view);
    }
}

uint64_t
orr_node_change(const OrrNode *node)
{
    return node->change;
}

OrrTime
orr_node_lease_until(const OrrNode *node, OrrTime now_ns)
{
    (void)now_ns;
    if (node->life == ORR_LIFE_NEW || node->life == ORR_LIFE_BROKEN) {
        return 0;
    }
    if (node->election->kind->leases == NULL) {
        return ORR_NEVER;
    }
    return orr_node_is_primary(node) ? node->role.lease_until : 0;
}

bool
orr_node_serves_slot(const OrrNode *node, OrrTime now_ns, uint16_t slot, uint64_t *version)
{
    const OrrShard *shard;

    if (node->life != ORR_LIFE_UP) {
        return false;
    }
    shard = orr_node_self(node)->shard;
    if (!orr_slotmap_owns(node->context.slotmap, slot, &shard->id) ||
        node->era.writes == ORR_WRITES_NEVER ||
        (node->era.writes == ORR_WRITES_AS_PRIMARY && !serves(node, now_ns)) ||
        orr_node_is_unchecked(node, slot) || orr_ranges_hold(node, slot) >= ORR_HOLD_WRITES ||
        orr_map_holds(node, (OrrSlotRange){slot, slot}) ||
        orr_slot_set_has(&node->slots.added, slot)) {
        return false;
    }
    if (node->slots.heritage_version != 0) {
        OrrSlotView view = orr_slotmap_get(node->context.slotmap, slot);

        if (orr_node_awaits_heritage(node, &view)) {
            return false;
        }
    }
    *version = shard->epoch << 32 |
               (orr_slotmap_get(node->context.slotmap, slot).version & UINT32_MAX);
    return true;
}

uint32_t
orr_tap_first_held_slot(const OrrNode *node)
{
    /* Every move in a cache waits a round trip for the accord. */
    bool is_overdue =
        node->slots.heritage_version != 0 &&
        node->now.mono_ns - node->slots.heritage_since > node->config.settings.node_timeout_ns;
    bool holds = node->life == ORR_LIFE_UP && (node->slots.added.count > 0 || is_overdue);
    OrrSlotsRecord run;

    for (uint32_t at = 0; holds && orr_slotmap_next(node->context.slotmap, &at,
                                                    ORR_SLOT_COUNT - 1, &run) == ORR_OK;) {
        OrrSlotView view = orr_slotmap_get(node->context.slotmap, run.range.first);

        if (!orr_node_owns(node, run.range.first)) {
            continue;
        }
        if (is_overdue && orr_node_awaits_heritage(node, &view)) {
            return run.range.first;
        }
        if (orr_slot_set_overlaps(&node->slots.added, run.range)) {
            while (!orr_slot_set_has(&node->slots.added, run.range.first)) {
                run.range.first++;
            }
            return run.range.first;
        }
    }
    return ORR_SLOT_COUNT;
}

/* Each condition above that depends on the slot must end the range here. */
uint16_t
orr_tap_served_alike(const OrrNode *node, OrrSlotRange claimed)
{
    if (node->life != ORR_LIFE_UP) {
        return claimed.last;
    }

    uint32_t open = orr_node_next_open_slot(node, claimed.first);
    uint32_t moving = orr_ranges_first_moving(node, claimed);
    uint32_t end = MIN(MIN(open, moving), claimed.last + 1u);
    OrrSlotRange alike = {claimed.first, (uint16_t)(MAX(end, claimed.first + 1u) - 1)};

    while (alike.last > alike.first &&
           (orr_map_holds(node, alike) || (node->slots.added.count > 0 &&
                                           orr_slot_set_overlaps(&node->slots.added, alike)))) {
        alike.last = (uint16_t)((alike.first + alike.last) / 2);
    }
    return alike.last;
}

static OrrMemberState
state_seen(const OrrMember *member)
{
    if (member->state == ORR_MEMBER_ALIVE && (member->probe.suspicion == ORR_SUSPICION_SILENT ||
                                              member->probe.suspicion == ORR_SUSPICION_DEAD)) {
        return ORR_MEMBER_SUSPECTED;
    }
    return member->state;
}

OrrStatus
orr_node_member(const OrrNode *node, size_t index, OrrMemberView *view)
{
    const OrrMembers *members = node->context.members;
    const OrrMember *member;

    if (members == NULL || index >= members->count) {
        return ORR_NOT_FOUND;
    }
    member = members->list[index];
    view->id = member->id;
    view->shard = member->shard->id;
    view->state = state_seen(member);
    view->role = member->role == ORR_ROLE_WITNESS ? ORR_ROLE_WITNESS
                 : orr_member_is_primary(member)  ? ORR_ROLE_PRIMARY
                                                  : ORR_ROLE_REPLICA;
    view->incarnation = member->incarnation;
    view->address = member->address;
    return ORR_OK;
}

const OrrKeyspace *
orr_node_keyspace(const OrrNode *node)
{
    return node->keyspace;
}

const OrrSlotMap *
orr_node_slotmap(const OrrNode *node)
{
    return node->context.slotmap;
}

int64_t
orr_node_cluster_ms(const OrrNode *node, OrrNow now)
{
    if (ORR_PLANTED(&node->config.settings, WALL_CLOCK_TIMERS)) {
        return now.wall_ms;
    }
    return orr_cluster_clock_ms(&node->clock, now);
}
