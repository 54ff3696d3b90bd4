/* added.c - slots that a primary adds to its shard without the consent of an owner, as by
 * CLUSTER ADDSLOTS, or by SETSLOT NODE from a failed shard.
 *
 * No previous owner orders such claims, so two primaries may add one slot at the same time. A
 * primary therefore serves an added slot only when every other primary and voter has reported
 * the same slot map, or cannot have a lease.
 *
 * It stops waiting when a majority of the voters has stored the claim, and it has then held its
 * own lease for two lease lengths. By then a rival has lost its lease, or has renewed it with
 * one of those voters and has so heard of the claim.
 *
 * Under lww all members accept writes without a lease. So each waits for all members of the
 * other shards, and without a limit: a dead one may start again behind a cut. That holds under
 * raft, too. The wait is the same while members count different voters, because two majorities
 * then need have no voter in common.
 *
 * The hold is stored, so it outlasts a restart. The other members of the shard cannot tell an
 * added slot from one that has moved. So they hold all that it gains, until their primary or,
 * under lww, any mate reports that it serves these slots. A successor that has no such report
 * waits by itself. */
#include "base/like.h"
#include "election/epoch_vote/lease.h"
#include "election/kinds.h"
#include "node/cluster/other_settings.h"
#include "node/epoch_vote/kind.h"
#include "node/moves/ranges/range.h"
#include "slotmap/runs.h"

static void
restart_wait(OrrNode *node)
{
    orr_vote_state(node)->added_until = node->now.mono_ns +
                                        2 * node->context.lease_length.longest_ns +
                                        orr_heartbeat_ns(&node->context);
}

/* A process that starts after a majority has the claim hears of it before it gets a lease. An
 * earlier refusal of its host proves nothing. */
static bool
was_dead_after_claim(const OrrNode *node, const OrrMember *member)
{
    OrrTime stored_at = orr_vote_state(node)->added_stored_at;

    return member->state == ORR_MEMBER_FAILED &&
           orr_detector_process_dead(node->detector, member) && stored_at != 0 &&
           member->probe.refused_last > stored_at;
}

/* Other voters could elect a replica that takes the slot for one of its own shard. Beside lww
 * the wait has no limit, so a majority answers for the voters that cannot serve the slot. */
static bool
may_elect_rival(const OrrNode *node, const OrrMember *member, bool has_mixed_voters)
{
    bool cannot_serve =
        member->shard == orr_node_self(node)->shard || member->role == ORR_ROLE_WITNESS;

    return node->coordinator->decides_alone(node) && member != orr_node_self(node) &&
           node->config.settings.voters == ORR_VOTERS_ALL && orr_node_is_primary(node) &&
           !(cannot_serve && !has_mixed_voters && orr_vote_state(node)->added_stored_at != 0 &&
             orr_added_meets_lww(node));
}

static bool
knows_claims(const OrrMember *member)
{
    return member->probe.had_same_slots || member->probe.had_held_slots;
}

static bool
may_be_rival(const OrrNode *node, const OrrMember *member, bool has_mixed_voters)
{
    bool evades_voters =
        has_mixed_voters || node->era.kind->merges || orr_member_may_merge(member);
    bool is_gone = !evades_voters && was_dead_after_claim(node, member);
    bool may_serve =
        member->shard != orr_node_self(node)->shard &&
        (orr_member_is_primary(member) || (evades_voters && member->role != ORR_ROLE_WITNESS));

    return orr_member_counts(member) && !knows_claims(member) && !is_gone &&
           (may_serve || may_elect_rival(node, member, has_mixed_voters));
}

/* The voters grant the forgotten member no lease once they have the claim. Until then some may
 * not have heard of a recent FORGET. */
static bool
may_have_last_lease(const OrrNode *node, const OrrMember *forgotten)
{
    OrrTime stored_at = orr_vote_state(node)->added_stored_at;
    OrrTime length_ns = node->context.lease_length.longest_ns;

    stored_at = stored_at != 0 ? stored_at : node->now.mono_ns;
    return stored_at < forgotten->forgotten_at + 2 * length_ns &&
           node->now.mono_ns < stored_at + length_ns;
}

/* A primary that is forgotten behind a cut serves until its lease ends. */
static bool
may_serve_forgotten(const OrrNode *node, const OrrMember *member)
{
    return member->state == ORR_MEMBER_FORGOTTEN && member->probe.refused_since == 0 &&
           (orr_id_equal(&member->shard->primary, &member->id) || member->shard->epoch == 0) &&
           node->coordinator->decides_alone(node) &&
           (node->context.voters_peak > orr_members_voters(node->context.members) ||
            may_have_last_lease(node, member));
}

static bool
has_rival(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    bool has_mixed_voters = orr_node_has_mixed_voters(node);

    for (size_t i = 0; i < members->count; i++) {
        if (may_be_rival(node, members->list[i], has_mixed_voters) ||
            may_serve_forgotten(node, members->list[i])) {
            return true;
        }
    }
    return false;
}

bool
orr_added_meets_lww(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    bool found = node->era.kind->merges;

    for (size_t i = 0; i < members->count && !found; i++) {
        found = orr_member_may_merge(members->list[i]) &&
                members->list[i]->shard != members->self->shard;
    }
    return found;
}

static bool
has_dead_lww_member(const OrrNode *node, const OrrId *shard_id)
{
    const OrrShard *shard = orr_members_shard(node->context.members, shard_id);

    for (const OrrMember *mate = shard != NULL ? shard->mates : NULL; mate != NULL;
         mate = mate->next_mate) {
        if (mate->state == ORR_MEMBER_FAILED && orr_member_may_merge(mate)) {
            return true;
        }
    }
    return false;
}

/* An owner that seems dead here may have a lease: its old one, or a new one from voters that
 * have heard it since. It may also have taken the slot from an lww shard, and still hold it. */
static bool
may_be_held_by(const OrrNode *node, uint16_t slot, const OrrId *owner)
{
    /* The voters guard the slots that a cache shares out by itself (heirs.c). */
    bool is_inherited = orr_node_may_lose_data(node) && node->transit.of_slot(node, slot) == 0;

    return orr_node_shard_is_dead(node, owner) &&
           (orr_added_meets_lww(node) ||
            (node->coordinator->decides_alone(node) && !is_inherited &&
             !orr_imitates(&node->config.settings)));
}

static bool
is_served_by_mate(const OrrNode *node)
{
    for (const OrrMember *mate = orr_node_self(node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        if (mate->probe.serves_same_slots) {
            return true;
        }
    }
    return false;
}

/* A node that hears of a claim may have missed that the slots were given up, even by its own
 * shard. A primary with a lease does not hold them then, because that would delay every move.
 */
static bool
may_have_missed_release(const OrrNode *node)
{
    return !orr_node_is_primary(node) || (!orr_node_leads(node) && orr_added_meets_lww(node));
}

/* A deposed primary may add a slot behind a cut, and a primary may restart before its disk has
 * the claim and the hold. The successor hears that claim from others, and no move explains it.
 */
static bool
may_be_of_predecessor(const OrrNode *node, uint16_t slot, const OrrId *owner)
{
    const OrrShard *own = orr_node_self(node)->shard;
    bool has_predecessor =
        own->since > 1 || node->context.rebooted || node->context.may_be_wiped;

    return has_predecessor && !orr_id_equal(owner, &own->id) && !orr_node_may_lose_data(node) &&
           node->coordinator->decides_alone(node) && !orr_imitates(&node->config.settings) &&
           orr_slotmap_get(node->context.slotmap, slot).state != ORR_SLOT_IMPORTING &&
           orr_ranges_of_slot(node, slot) == NULL;
}

/* Under lww only a move of ranges stops the members of the previous owner. */
static bool
may_be_added(const OrrNode *node, uint16_t slot, const OrrId *owner, bool is_doubtful)
{
    if (orr_id_equal(owner, &orr_node_self(node)->shard->id)) {
        return is_doubtful;
    }
    if (node->era.kind->merges) {
        return orr_ranges_of_slot(node, slot) == NULL;
    }
    return orr_id_is_none(owner) || is_doubtful || has_dead_lww_member(node, owner) ||
           may_be_held_by(node, slot, owner);
}

static void
note_change(OrrNode *node)
{
    node->context.holds_slots = node->slots.added.count > 0;
    orr_persist_added(node->persist, &node->slots.added);
    orr_vote_state(node)->skipped_at = 0;
    orr_vote_state(node)->added_stored_at = 0;
    restart_wait(node);
}

static void
begin_hold(OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count; i++) {
        members->list[i]->probe.had_same_slots = false;
        members->list[i]->probe.serves_same_slots = false;
        members->list[i]->probe.had_held_slots = false;
    }
    node->context.held_since = UINT64_MAX;        /* The map has yet to get the claim. */
    orr_vote_state(node)->merging_members_at = 0; /* The reason for the hold is stored, too. */
    note_change(node);
}

/* A node that has just forgotten all others still has rivals, until their leases end. */
static bool
may_have_rivals(const OrrNode *node)
{
    return node->context.members->count > 1 && node->election->kind->leases != NULL &&
           !ORR_PLANTED(&node->config.settings, ADDED_UNHELD);
}

void
orr_added_hold(OrrNode *node, const OrrSlotsRecord *claim, bool is_own)
{
    const OrrMembers *members = node->context.members;
    bool adds = false;
    bool is_doubtful;

    if (!orr_id_equal(&claim->shard, &members->self->shard->id) || !may_have_rivals(node)) {
        return;
    }
    is_doubtful = !is_own && may_have_missed_release(node);
    for (uint32_t slot = claim->range.first; slot <= claim->range.last; slot++) {
        OrrSlotView before = orr_slotmap_get(node->context.slotmap, (uint16_t)slot);

        if (!orr_claim_beats(claim, &before.shard, before.version)) {
            slot = orr_slotmap_run_last(node->context.slotmap, slot);
        } else if (may_be_added(node, (uint16_t)slot, &before.shard, is_doubtful) ||
                   (!is_own && may_be_of_predecessor(node, (uint16_t)slot, &before.shard))) {
            orr_slot_set_put(&node->slots.added, slot, true);
            adds = true;
        }
    }
    if (adds) {
        begin_hold(node);
    }
}

void
orr_added_join_shard(OrrNode *node, const OrrId *shard)
{
    OrrSlotsRecord run;

    if (!may_have_rivals(node)) {
        return;
    }
    node->slots.added = (OrrSlotSet){0};
    for (uint32_t at = 0;
         orr_slotmap_next(node->context.slotmap, &at, ORR_SLOT_COUNT - 1, &run) == ORR_OK;) {
        if (orr_id_equal(&run.shard, shard)) {
            orr_slot_set_add_range(&node->slots.added, run.range);
        }
    }
    begin_hold(node);
}

/* The hold is stored with the claim. The search for moved keys and the guard against old ones
 * are stored later, so a power cut may have taken them. */
void
orr_added_restore(OrrNode *node, OrrBytes facts)
{
    bool may_search = !orr_node_may_lose_data(node);
    OrrFact fact;

    node->slots.added = (OrrSlotSet){0};
    while (orr_fact_next(&facts, &fact) == ORR_OK && fact.kind == ORR_FACT_SLOTS) {
        orr_slot_set_add_range(&node->slots.added, fact.slots.range);
        if (may_search && orr_node_is_primary(node)) {
            orr_slot_set_add_range(&node->strays.assigned, fact.slots.range);
        }
    }
    node->context.holds_slots = node->slots.added.count > 0;
    if (node->slots.added.count > 0 && may_search &&
        node->role.unknown_moves == ORR_UNKNOWN_MOVES_NONE) {
        orr_node_note_assignment(node);
    }
    node->context.held_since = UINT64_MAX;
    restart_wait(node);
}

/* True if a member of another shard has not confirmed this node's map of slots. */
static bool
has_silent_member(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (member->shard != members->self->shard && orr_member_counts(member) &&
            member->role != ORR_ROLE_WITNESS && !knows_claims(member)) {
            return true;
        }
    }
    return false;
}

static GArray *
claims_to_repeat(const OrrNode *node)
{
    GArray *claims = g_array_new(false, false, sizeof(OrrSlotsRecord));
    OrrSlotsRecord run;

    for (uint32_t at = 0;
         orr_slotmap_next(node->context.slotmap, &at, ORR_SLOT_COUNT - 1, &run) == ORR_OK;) {
        if (orr_node_owns(node, run.range.first) && run.version > 1 &&
            orr_slot_set_overlaps(&node->slots.added, run.range) &&
            !orr_node_is_in_transit(node, run.range.first, NULL)) {
            run.version++;
            g_array_append_val(claims, run);
        }
    }
    return claims;
}

/* Clients wait for the next answers of the voters, and for a refusal of each dead rival. */
static void
probe_awaited(OrrNode *node, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count && orr_node_is_primary(node); i++) {
        OrrMember *member = members->list[i];

        if (member != members->self && (orr_members_is_voter(members, member) ||
                                        orr_detector_process_dead(node->detector, member))) {
            orr_detector_probe(node->detector, node->now.mono_ns, member, out);
        }
    }
}

static bool
has_just_probed(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count; i++) {
        if (members->list[i]->probe.sent == node->now.mono_ns) {
            return true;
        }
    }
    return false;
}

/* Returns true once a majority has renewed the lease after the skip. Probes carry the epoch, so
 * a successor is elected in a later one. */
static bool
skip_epochs(OrrNode *node, OrrEffects *out)
{
    OrrVoteState *state = orr_vote_state(node);
    OrrTime length_ns = node->context.lease_length.own_ns;

    if (state->skipped_at == 0) {
        if (has_just_probed(node)) {
            return false; /* A grant for that probe would seem to follow the skip. */
        }
        state->skipped_at = node->now.mono_ns;
        node->context.current_epoch += ORR_RIVAL_EPOCHS;
        probe_awaited(node, out);
    }
    return node->role.lease_until >=
           state->skipped_at + length_ns - length_ns / ORR_LEASE_MARGIN;
}

/* A silent member may have added the same slots, and may return with that claim at any time. So
 * this primary claims them again before it serves, ORR_RIVAL_EPOCHS ahead. A rival that has
 * used more epochs still wins. The voters learn of these epochs first: otherwise a claim that a
 * cut has held back would later win over the moves of a successor. Returns false until then. */
static bool
outbid_silent_rivals(OrrNode *node, OrrEffects *out)
{
    g_autoptr(GArray) claims = NULL;
    OrrMapChange change;

    if (!node->coordinator->decides_alone(node) || !orr_node_leads(node) ||
        !has_silent_member(node)) {
        return true;
    }
    claims = claims_to_repeat(node);
    /* The map is frozen under another election while the members try to found a log. */
    if (claims->len > 0 &&
        (node->election->kind != &orr_election_epoch_vote || !skip_epochs(node, out))) {
        return false;
    }
    if (claims->len > 0) {
        change = orr_map_slots((const void *)claims->data, claims->len, ORR_MAP_NEW_EPOCH);
        (void)orr_claims_decide(node, &change, out);
    }
    return true;
}

/* A dead owner may have added its slots again behind a cut. The new claim must win against
 * that one, too. */
bool
orr_added_outbid_dead(OrrNode *node, const OrrSlotsRecord *claims, size_t count)
{
    const OrrId *own = &orr_node_self(node)->shard->id;

    for (size_t i = 0; i < count && !orr_node_may_lose_data(node); i++) {
        OrrId owner = orr_slotmap_get(node->context.slotmap, claims[i].range.first).shard;

        if (orr_id_equal(&claims[i].shard, own) && !orr_id_is_none(&owner) &&
            !orr_node_is_in_transit(node, claims[i].range.first, NULL) &&
            orr_node_shard_is_dead(node, &owner)) {
            node->context.current_epoch += ORR_RIVAL_EPOCHS;
            return true;
        }
    }
    return false;
}

/* Only a primary that leads can outbid, so a replica leaves that to its primary, or does it as
 * the successor. */
static bool
must_outbid_later(const OrrNode *node)
{
    return node->coordinator->decides_alone(node) && !node->era.kind->merges &&
           !orr_node_leads(node) && has_silent_member(node);
}

static bool
has_confirmed(const OrrMembers *members, const OrrMember *voter, const void *unused)
{
    (void)unused;
    return voter == members->self || knows_claims(voter);
}

/* Voters that lose the claim in a power cut would let the previous owner serve again. */
static bool
is_stored_by_majority(const OrrNode *node)
{
    return !node->coordinator->decides_alone(node) ||
           orr_members_agree(node->context.members, has_confirmed, NULL);
}

/* A node without its CONFIG file seems to be alone. */
static bool
knows_members(const OrrNode *node)
{
    return (orr_detector_synced(node->detector) || orr_node_is_alone(node)) &&
           !orr_node_has_lost_map(node) && !orr_node_has_lost_peers(node);
}

void
orr_added_settle(OrrNode *node, OrrEffects *out)
{
    /* The fence is that of the last step, and the process may have been paused since. */
    bool has_lease = orr_node_leads(node) && node->now.mono_ns < node->role.lease_until;
    bool has_waited;

    if (node->slots.added.count == 0) {
        return;
    }
    node->context.held_since =
        MIN(node->context.held_since, orr_slotmap_change(node->context.slotmap));
    if (orr_added_meets_lww(node) || orr_node_has_mixed_voters(node) ||
        orr_node_misses_members(node) ||
        (!has_lease && !orr_fence_is_short(node->role.fence)) || !is_stored_by_majority(node)) {
        restart_wait(node);
    }
    if (orr_vote_state(node)->added_stored_at == 0 && is_stored_by_majority(node)) {
        orr_vote_state(node)->added_stored_at = node->now.mono_ns;
        probe_awaited(node, out);
    }
    has_waited = (knows_members(node) && !orr_node_knows_minority(node) && !has_rival(node) &&
                  !must_outbid_later(node)) ||
                 is_served_by_mate(node) ||
                 (has_lease && node->now.mono_ns >= orr_vote_state(node)->added_until);
    if (has_waited && outbid_silent_rivals(node, out)) {
        node->slots.added = (OrrSlotSet){0};
        note_change(node);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
        node->change++;
        orr_node_unpark(node);
    }
}
