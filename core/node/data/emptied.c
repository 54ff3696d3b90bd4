/* emptied.c - a shard that had data is served without any: a person must hear of it.
 *
 * When all copies of a shard come back with empty disks, nothing is left to copy, and the
 * primary serves what there is: nothing. The other members still know how far the data went
 * (OrrShard.filled) and say so to whoever comes back without any. The primary warns in its log,
 * in INFO and on the host's page of readiness, over restarts, until an operator says CLUSTER
 * LEDGER ACKNOWLEDGE or it has copied data again from somebody who had them. */
#include "node/internal.h"

#include "base/like.h"
#include "data/replication_node.h"
#include "membership/members.h"
#include "node/data/copies.h"
#include "node/data/doubts.h"

/* The node may have lost its data files, and no member has said how much they held. No record
 * is so short. The primary then waits for its replicas, but has no loss to report. */
#define HELD_UNKNOWN 1u

static void
set_held(OrrNode *node, uint64_t held, OrrEffects *out)
{
    if (held != node->emptied.held) {
        node->emptied.held = held;
        node->emptied.told = false;
        node->change++;
        orr_persist_held(node->persist, held);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
}

/* A search by each new primary would connect all shards of a large cluster to each other. */
static bool
has_unheard_member(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count && members->count <= ORR_MEMBERS_FEW; i++) {
        const OrrMember *member = members->list[i];

        if (member->shard != members->self->shard && orr_member_counts(member) &&
            member->role != ORR_ROLE_WITNESS && member->pulse_at == 0) {
            return true;
        }
    }
    return false;
}

/* The members may not know that this shard had data: they may have restarted, or its first
 * write may be recent. So an owner that starts without files searches for moved keys, unless
 * the cluster seems new. */
static void
decide_on_search(OrrNode *node, bool is_about_to_serve)
{
    if (node->emptied.held != 0 && !node->emptied.has_searched &&
        orr_node_self(node)->shard->slot_count > 0 && node->context.offset == 0 &&
        (node->emptied.has_met_past || (is_about_to_serve && has_unheard_member(node)))) {
        node->emptied.has_searched = true;
        node->role.unknown_moves = ORR_UNKNOWN_MOVES_BY_FAULT;
    }
}

void
orr_node_suspect_unheard(OrrNode *node)
{
    decide_on_search(node, true);
}

void
orr_node_hear_of_data(OrrNode *node, const OrrMember *peer, const OrrPulse *pulse,
                      OrrEffects *out)
{
    const OrrSettings *settings = &node->config.settings;
    uint64_t held = pulse->held;

    node->emptied.has_met_past |=
        (peer->shard != orr_node_self(node)->shard && pulse->offset > 0) ||
        (pulse->more_flags & ORR_PULSE_STALE) != 0;
    decide_on_search(node, false);
    /* A sender with another list of members may speak of this node's former shard. */
    if (node->emptied.has_left_shard && held > HELD_UNKNOWN &&
        pulse->members_digest != orr_members_digest(node->context.members)) {
        held = HELD_UNKNOWN;
    }
    if (held <= MAX(node->emptied.held, node->emptied.acknowledged) ||
        node->context.offset != 0) {
        return;
    }
    if (!node->emptied.has_heard) { /* The table of open slots may have gone with the data. */
        node->emptied.has_heard = true;
        node->role.unknown_moves = ORR_UNKNOWN_MOVES_BY_FAULT;
    }
    if (!orr_node_may_lose_data(node) && !ORR_NAIVE(settings, EMPTY_IN_SILENCE)) {
        set_held(node, held, out);
    }
}

bool
orr_node_may_have_old_files(const OrrNode *node)
{
    return node->emptied.has_short_log || node->context.restore_stage != ORR_RESTORE_DONE;
}

void
orr_node_leave_loss_behind(OrrNode *node)
{
    node->emptied.has_left_shard = true;
    if (node->emptied.held > HELD_UNKNOWN) {
        node->emptied.held = HELD_UNKNOWN;
        orr_persist_held(node->persist, HELD_UNKNOWN);
    }
}

void
orr_node_note_missing_files(OrrNode *node)
{
    node->emptied.is_catching_up = true;
    node->emptied.has_backup = false;
    orr_doubts_add(node, ORR_DOUBT_NOT_SERVED);
    if (node->emptied.held == 0 && !orr_node_may_lose_data(node)) {
        node->emptied.held = HELD_UNKNOWN;
        orr_persist_held(node->persist, HELD_UNKNOWN);
    }
}

/* No ledger can list these writes, because no node has them. */
void
orr_node_warn_of_old_successor(OrrNode *node, OrrEffects *out)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    const OrrMember *successor = orr_members_find(node->context.members, &shard->primary);
    g_autofree char *text = NULL;

    if (!node->era.kind->streams || node->context.offset != 0 ||
        node->emptied.held <= HELD_UNKNOWN) {
        return;
    }
    /* The offset of a readmitted member may be of a history that the shard has lost since. */
    if (successor != NULL && successor->incarnation >= ORR_ADMIT_STEP) {
        text = g_strdup("has lost its data, and its successor may lack all writes since it was "
                        "forgotten or reset");
    } else if (node->emptied.held > shard->start_offset) {
        text = g_strdup_printf(
            "has lost its data, and its successor may lack the last %" G_GUINT64_FORMAT
            " bytes of writes",
            node->emptied.held - shard->start_offset);
    } else {
        return;
    }
    orr_node_warn(node, text, out);
    orr_replication_lose_unknown(node->replication);
}

uint64_t
orr_node_list_replaced_writes(OrrNode *node, OrrEffects *out)
{
    const OrrShard *shard = orr_node_self(node)->shard;

    if (node->era.kind->streams && !orr_node_is_primary(node) &&
        node->context.data_epoch < shard->since) {
        bool has_led = node->context.data_epoch == node->role.last_led.epoch;
        /* The shard's record tells only where the last of several successors began. */
        uint64_t kept =
            MIN(shard->start_offset, has_led ? node->role.last_led.copied : UINT64_MAX);

        orr_replication_lose_after(node->replication, kept, true, out);
        return node->context.offset - MIN(kept, node->context.offset);
    }
    return 0;
}

void
orr_node_clear_loss(OrrNode *node, OrrEffects *out)
{
    node->emptied.acknowledged = MAX(node->emptied.acknowledged, orr_node_lost_data(node));
    set_held(node, 0, out);
}

/* `held` also makes the node wait for its replicas, so it stays until that wait is over. */
bool
orr_node_acknowledge_loss(OrrNode *node, OrrEffects *out)
{
    if (orr_node_lost_data(node) == 0) {
        return true;
    }
    if (orr_node_awaits_data(node) && !orr_copies_is_last_member(orr_node_self(node))) {
        return false;
    }
    orr_node_clear_loss(node, out);
    return true;
}

uint64_t
orr_node_lost_data(const OrrNode *node)
{
    return orr_node_is_primary(node) && orr_node_self(node)->shard->slot_count > 0 &&
                   node->emptied.held != HELD_UNKNOWN
               ? node->emptied.held
               : 0;
}

bool
orr_node_awaits_data(const OrrNode *node)
{
    if (orr_node_self(node)->shard->slot_count == 0) {
        return false;
    }
    if (node->context.restore_stage >= ORR_RESTORE_ASKS_SHARD) {
        return true;
    }
    if (node->era.kind->merges) {
        return node->context.loading;
    }
    if (!orr_node_is_primary(node)) {
        return (node->emptied.held != 0 || node->emptied.is_catching_up) &&
               node->context.in_sync_ns < 0;
    }
    return node->role.fence == ORR_FENCE_BEHIND ||
           ((node->emptied.held != 0 || node->context.restore_stage != ORR_RESTORE_DONE) &&
            !node->role.has_led);
}

/* A primary without files may have replaced one whose replicas have yet to reach it. Their old
 * data counts for more than its first writes, which a failover could lose as well. */
static void
set_provisional(OrrNode *node, OrrTime until)
{
    node->emptied.provisional_until = until;
    orr_replication_set_provisional(node->replication, until != 0,
                                    orr_node_self(node)->shard->since > 1);
}

void
orr_node_warn_of_loss(OrrNode *node, OrrEffects *out)
{
    bool serves = node->role.has_led && orr_node_leads(node);

    node->emptied.is_catching_up &= !serves && node->context.in_sync_ns < 0;
    orr_doubts_update(node, serves, out);
    if (node->emptied.provisional_until != 0 &&
        (node->now.mono_ns >= node->emptied.provisional_until || !orr_node_is_primary(node) ||
         !node->era.kind->streams)) {
        set_provisional(node, 0);
    }
    if (node->emptied.acknowledged != 0 &&
        (!orr_node_is_primary(node) || orr_node_self(node)->shard->slot_count == 0)) {
        node->emptied.acknowledged = 0; /* Its next shard may lose less. */
    }
    if (node->emptied.held == 0) {
        return;
    }
    if (!orr_node_is_primary(node) && !node->context.loading &&
        (node->era.kind->merges ? orr_keyspace_count(node->keyspace) > 0
                                : node->context.offset > 0)) {
        set_held(node, 0, out); /* its primary has data, and this node has copied them */
    } else if (node->emptied.held == HELD_UNKNOWN && serves) {
        set_provisional(node,
                        node->now.mono_ns + orr_replica_validity_ns(&node->config.settings));
        set_held(node, 0, out);
    } else if (!node->emptied.told && serves && orr_node_lost_data(node) > 0) {
        OrrTrace trace = orr_node_shard_trace(node, ORR_TRACE_EMPTIED);

        node->emptied.told = true;
        trace.value = node->emptied.held;
        orr_context_trace(&node->context, out, &trace);
    }
}
