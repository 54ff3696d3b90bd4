/* role.c - a node is promoted or demoted. fence.c says whether a primary serves.
 *
 *     replica --won, claim on disk--> primary, fenced --lease, ready--> serving
 *        ^                                  ^                             |
 *        `---- a newer claim is heard ------+------- lease ran out -------'
 */
#include "data/lineage.h"
#include "election/kinds.h"
#include "membership/staleness.h"
#include "node/base/coordinator.h"
#include "node/base/proposals.h"
#include "node/cluster/left_slots.h"
#include "node/data/copies.h"
#include "node/internal.h"

static void
demote(OrrNode *node, OrrEffects *out)
{
    OrrTrace trace = orr_node_shard_trace(node, ORR_TRACE_DEMOTED);

    trace.other = orr_node_self(node)->shard->primary;
    trace.value = node->context.offset;
    orr_context_trace(&node->context, out, &trace);
    orr_node_warn_of_old_successor(node, out);
    if (!node->role.has_led) { /* It has restarted, and does not know what its replicas had. */
        node->role.last_led.epoch = node->context.data_epoch;
        node->role.last_led.copied = 0;
    }
    if (node->era.kind->streams) {
        orr_persist_last_led(node->persist, node->context.data_epoch);
    }
    for (OrrMember *mate = orr_node_self(node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        mate->probe.takes_our_data = false;
        mate->probe.has_diverged = false;
    }
    node->role.behind = false;
    node->role.paused_until = 0;
    node->role.collision_until = 0;
    node->role.successor_unsettled = node->config.settings.voters == ORR_VOTERS_PRIMARIES &&
                                     node->election->kind->leases != NULL;
    orr_election_step_down(node->election, node->now.mono_ns, out);
}

void
orr_node_lead_or_follow(OrrNode *node, OrrEffects *out)
{
    const OrrMember *self = orr_node_self(node);
    const OrrShard *shard = self->shard;
    const OrrMember *primary = orr_members_primary_of(node->context.members, shard);

    if (!node->era.kind->streams) {
        return; /* the stream rests */
    }
    if (orr_node_replicates_itself(node)) {
        orr_replication_follow(node->replication, node->now, &self->id, &self->address,
                               shard->epoch, shard->start_offset, out);
    } else if (orr_node_is_primary(node)) {
        OrrStatus status = orr_replication_lead(node->replication, node->now, shard->epoch,
                                                shard->start_offset, out);

        if (status == ORR_REFUSED) {
            orr_node_trace(node, ORR_TRACE_NOTE, NULL,
                           "is primary with less data than it once had", out);
        }
    } else if (primary != NULL && self->role != ORR_ROLE_WITNESS) {
        orr_replication_follow(node->replication, node->now, &primary->id, &primary->address,
                               shard->epoch, shard->start_offset, out);
    } else {
        orr_replication_rest(node->replication);
    }
}

/* A move does not wait for an absent replica, which receives the moved keys later and without a
 * sync. They may be years old, so the replica syncs them as soon as it may have to take over.
 */
static void
sync_before_takeover(OrrNode *node, const OrrMember *primary, OrrEffects *out)
{
    bool may_take_over =
        primary == NULL || primary->state != ORR_MEMBER_ALIVE || orr_node_is_primary(node);

    if (may_take_over && !node->role.followed.was_primary && node->era.kind->streams &&
        !orr_node_may_lose_data(node) && !node->data.disk_failed) {
        orr_node_flush_data(node, out);
        (void)orr_node_sync_data(node, out);
    }
}

/* A wiped primary returns with a new id. If that is the smaller one, it wins the tie with its
 * old id, and the replication takes it for a primary with another history. */
static void
note_recent_data(OrrNode *node)
{
    if (orr_node_self(node)->shard->epoch != node->role.followed.epoch) {
        node->role.recent_until = 0;
    } else if (node->context.in_sync_ns >= 0 && orr_node_has_recent_data(node)) {
        node->role.recent_until =
            node->context.in_sync_ns + orr_replica_validity_ns(&node->config.settings);
    }
}

/* Follows the shard's record: the only place where the role changes. */
void
orr_node_update_role(OrrNode *node, OrrEffects *out)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    const OrrMember *primary = orr_members_primary_of(node->context.members, shard);
    OrrAddress address = primary != NULL ? primary->address : (OrrAddress){{0}, 0, 0};

    sync_before_takeover(node, primary, out);
    /* A former primary lists its lost writes when it follows a successor, but that one has
     * left. */
    if (primary == NULL && shard->slot_count == 0 && node->role.listed_in != shard->epoch) {
        node->role.listed_in = shard->epoch;
        (void)orr_node_list_replaced_writes(node, out);
    }
    orr_node_drop_abandoned_copy(node, out);
    if (shard->epoch == node->role.followed.epoch &&
        orr_id_equal(&shard->primary, &node->role.followed.primary) &&
        orr_address_compare(&address, &node->role.followed.address) == 0) {
        return;
    }
    if (node->role.followed.was_primary && !orr_node_is_primary(node)) {
        demote(node, out);
    }
    /* This node was elected before it lost its disk, and has since copied the table of open
     * slots from an earlier primary. That table may lack moves. */
    if (!node->role.followed.was_primary && orr_node_is_primary(node) && !node->role.promoted &&
        !orr_id_is_none(&node->role.followed.primary)) {
        node->role.unknown_moves = ORR_UNKNOWN_MOVES_BY_FAULT;
    }
    if (shard->epoch != node->role.followed.epoch ||
        !orr_id_equal(&shard->primary, &node->role.followed.primary)) {
        node->role.handover.waiting = false; /* whoever agreed to go has gone */
        note_recent_data(node);
        orr_node_save_identity(node, out);
    }
    node->role.followed.epoch = shard->epoch;
    node->role.followed.primary = shard->primary;
    node->role.followed.address = address;
    node->role.followed.was_primary = orr_node_is_primary(node);
    orr_node_lead_or_follow(node, out);
    /* An election may be planned in this step, and must know the age of the data. */
    node->context.in_sync_ns = node->era.kind->state(node).in_sync_ns;
}

void
orr_node_on_promoted(OrrNode *node, bool unfollowed, OrrEffects *out)
{
    OrrTrace trace = orr_node_shard_trace(node, ORR_TRACE_PROMOTED);

    if (unfollowed) {
        node->role.unfollowed_in = orr_node_self(node)->shard->epoch;
    }
    if (!node->role.followed.was_primary && node->context.in_sync_ns < 0) {
        node->role.unknown_moves = ORR_UNKNOWN_MOVES_BY_FAULT;
    }
    if (!node->role.followed.was_primary) {
        node->role.promoted_at = node->now.mono_ns;
        orr_node_confirm_left_slots(node);
    }
    trace.value = node->context.offset;
    orr_context_trace(&node->context, out, &trace);
    node->role.ready = true;
    node->role.promoted = true;
    node->role.has_led = true;
    node->role.behind = false;
    node->role.paused_until = 0;
    node->role.collision_until = 0;
    node->role.renewing_until = node->now.mono_ns + orr_heartbeat_ns(&node->context);
    /* A stopping replica is elected only to hand over. New writes might reach no successor. */
    if (node->leaving.until != 0 && node->leaving.is_replica && node->era.kind->streams) {
        orr_node_pause_clients(node, node->now.mono_ns + node->config.settings.node_timeout_ns,
                               true);
    }
}

void
orr_node_forget_role(OrrNode *node, OrrEffects *out)
{
    (void)out;
    node->role.claim.pending = false;
    node->context.claiming = false;
    node->role.ready = false;
    node->role.has_led = node->role.has_changed_shard = false;
    node->role.behind = false;
    node->role.forgotten = false;
    node->role.paused_until = 0;
    node->leaving.until = 0;
    node->role.collision_until = 0;
    node->role.renewing_until = 0;
    node->role.served_epoch = 0;
    node->role.unfollowed_in = 0;
    node->role.listed_in = 0;
    node->role.last_led.epoch = 0;
    node->role.promoted = false;
    node->role.handover.waiting = false;
    node->role.handover.ready = false;
    node->role.handover.forced = false;
    node->role.followed.epoch = 0;
    node->role.followed.primary = ORR_ID_NONE;
}

/* The next moment at which something of a role ends by itself: a lease, a pause, a wait. */
OrrTime
orr_node_role_deadline(const OrrNode *node)
{
    OrrTime now_ns = node->now.mono_ns;
    OrrTime ready_by = node->context.boot_ns + node->config.settings.node_timeout_ns;
    OrrTime deadline = ORR_NEVER;

    if (orr_node_leads(node)) {
        deadline = node->role.lease_until;
    }
    if (node->role.paused_until > now_ns) {
        deadline = MIN(deadline, node->role.paused_until);
    }
    if (node->role.collision_until > now_ns) {
        deadline = MIN(deadline, node->role.collision_until);
    }
    if (node->role.renewing_until > now_ns) {
        deadline = MIN(deadline, node->role.renewing_until);
    }
    if (!node->role.ready && ready_by > now_ns && orr_node_is_primary(node)) {
        deadline = MIN(deadline, ready_by);
    }
    return orr_earlier(deadline, orr_node_handover_deadline(node));
}
