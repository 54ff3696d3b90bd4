/* saved.c - what is heard of the cluster goes to disk when there is time. */
#include "membership/lease_length.h"
#include "membership/members.h"
#include "node/internal.h"
#include "wire/bytes.h"

/* The larger the cluster, the less often a node stores its list of members. */
#define CONFIG_PAUSE (100 * ORR_NS_PER_MS) /* for each member, between two writes of CONFIG */
#define CONFIG_SOON (10 * ORR_NS_PER_MS)   /* for each member, once there is another */
#define EPOCH_PAUSE (100 * ORR_NS_PER_MS)  /* between writes of epochs that were heard */

void
orr_node_saved_begin(OrrNode *node)
{
    node->saved.members_at = ORR_NEVER;
}

/* Returns a sum that changes when a member joins or leaves the node's own shard. */
static uint64_t
sum_of_mates(const OrrNode *node)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    uint64_t sum = 0;

    for (const OrrMember *mate = shard != NULL ? shard->mates : NULL; mate != NULL;
         mate = mate->next_mate) {
        sum += orr_member_counts(mate) ? orr_load_u64(mate->id.bytes) : 0;
    }
    return sum;
}

static bool
is_config_outdated(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    return node->saved.members_change != members->change ||
           orr_persist_config_has_failed(node->persist) ||
           (orr_members_is_voter(members, members->self) &&
            orr_persist_has_old_offsets(node->persist, members));
}

static bool
may_have_old_members(const OrrNode *node)
{
    return node->saved.members_change != node->context.members->change ||
           orr_persist_config_op(node->persist) != 0 ||
           orr_persist_config_has_failed(node->persist);
}

void
orr_node_save_bans(OrrNode *node)
{
    node->saved.ended_bans.are_in_state = orr_persist_departed(
        node->persist, node->context.members, node->now, may_have_old_members(node));
}

bool
orr_node_may_drop_ended_bans(const OrrNode *node)
{
    return node->saved.ended_bans.are_in_state && !may_have_old_members(node);
}

static void
set_unsaved(OrrNode *node, bool lacks_assignment)
{
    node->saved.lacks_assignment = lacks_assignment;
    node->context.has_unsaved_slots =
        lacks_assignment || node->saved.needed.saved != node->saved.needed.count;
}

void
orr_node_note_lost_slots(OrrNode *node)
{
    if (node->era.kind->merges || orr_replication_kind(&node->config.settings)->merges ||
        (orr_node_may_lose_data(node) && !node->context.members->voters_named)) {
        node->saved.needed.count++;
        set_unsaved(node, node->saved.lacks_assignment);
    }
}

static void
on_needed_stored(void *owner, OrrStatus status, uint64_t count, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;

    (void)now;
    (void)out;
    node->saved.needed.failed = status != ORR_OK;
    if (status == ORR_OK) {
        node->saved.needed.saved = count;
        set_unsaved(node, node->saved.lacks_assignment);
    }
}

void
orr_node_save_own_slots(OrrNode *node, OrrEffects *out)
{
    orr_persist_slots(node->persist, node->context.slotmap, &orr_node_self(node)->shard->id);
    node->saved.needed.failed = false;
    if (node->saved.needed.saved == node->saved.needed.count) {
        orr_persist_write(node->persist, node->now, out);
    } else {
        (void)orr_persist_commit(node->persist, node->now, on_needed_stored, node,
                                 node->saved.needed.count, out);
    }
}

void
orr_node_withhold_claim(OrrNode *node, const OrrSlotsRecord *claim)
{
    OrrSlotsRecord *unsaved = &node->context.unsaved_claims;

    if (unsaved->version == 0) {
        *unsaved = *claim;
    }
    unsaved->version = MIN(unsaved->version, claim->version);
    unsaved->range.first = MIN(unsaved->range.first, claim->range.first);
    unsaved->range.last = MAX(unsaved->range.last, claim->range.last);
}

static void
on_claims_stored(void *owner, OrrStatus status, uint64_t count, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;

    (void)now;
    (void)out;
    node->saved.claims.failed = status != ORR_OK;
    if (status == ORR_OK && count == node->saved.claims.count) {
        node->context.unsaved_claims.version = 0;
    }
}

OrrEffects *
orr_node_save_claims(OrrNode *node, OrrEffects *out)
{
    node->saved.claims.failed = false;
    return orr_persist_commit(node->persist, node->now, on_claims_stored, node,
                              ++node->saved.claims.count, out);
}

void
orr_node_save_lww_member(OrrNode *node, bool has_one, OrrEffects *out)
{
    if (has_one == node->saved.has_lww_member) {
        return;
    }
    node->saved.has_lww_member = has_one;
    orr_persist_has_lww_member(node->persist, has_one);
    if (has_one && !node->context.members->voters_named) {
        node->saved.needed.count++;
        set_unsaved(node, node->saved.lacks_assignment);
        orr_node_save_own_slots(node, out);
    } else {
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
}

/* With the housekeeping. */
void
orr_node_saved_refresh(OrrNode *node)
{
    if (node->saved.needed.failed) {
        orr_node_save_own_slots(node, node->out);
    }
    if (node->saved.claims.failed) {
        (void)orr_node_save_claims(node, node->out);
    }
    if (node->saved.epoch.failed) {
        node->saved.epoch.failed = false;
        node->saved.epoch.saving = node->saved.epoch.saved;
    }
    if (node->saved.members_at == ORR_NEVER && is_config_outdated(node)) {
        node->saved.members_at =
            node->now.mono_ns + MAX(node->config.settings.node_timeout_ns,
                                    (OrrTime)node->context.members->count * CONFIG_PAUSE);
    }
}

/* The housekeeping repeats a write that has failed. */
static void
on_slots_stored(void *owner, OrrStatus status, uint64_t assignments, OrrNow now,
                OrrEffects *out)
{
    OrrNode *node = owner;

    if (status != ORR_OK) {
        return;
    }
    if (assignments == node->saved.assignments) {
        const OrrShard *shard =
            orr_members_shard(node->context.members, &node->saved.assigned_to);
        OrrMember *primary =
            shard != NULL ? orr_members_primary_of(node->context.members, shard) : NULL;

        set_unsaved(node, false);
        if (primary != NULL && primary != orr_node_self(node)) { /* It waits for this probe. */
            orr_detector_probe(node->detector, now.mono_ns, primary, out);
        }
    } else {
        node->saved.members_at = now.mono_ns;
    }
    node->change++;
}

/* A replica of a shard with a vote may get that vote at any time. */
void
orr_node_note_new_voters(OrrNode *node, bool expects_seat)
{
    OrrMembers *members = node->context.members;
    bool all_vote = members->settings->voters == ORR_VOTERS_ALL;
    bool may_vote = all_vote || members->self->shard->seated || members->departed_count > 0;

    members->has_unsaved_voters |=
        node->life == ORR_LIFE_UP && may_vote && !members->voters_named &&
        ((expects_seat && !all_vote && members->seats_watched) ||
         (members->fresh_seats > 0 && members->voter_hashes != node->saved.voter_hashes.saved));
}

static void
on_voters_stored(void *owner, OrrStatus status, uint64_t hashes, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;

    (void)now;
    (void)out;
    if (status == ORR_OK && node->saved.voter_hashes.saved != hashes) {
        node->saved.voter_hashes.saved = hashes;
        node->context.members->has_unsaved_voters = false;
        orr_node_note_new_voters(node, node->slots.changed);
        node->change++;
    }
}

static void
hurry_voters(OrrNode *node)
{
    OrrMembers *members = node->context.members;

    members->has_unsaved_voters &= node->slots.changed;
    orr_node_note_new_voters(node, false);
    if (members->has_unsaved_voters &&
        node->saved.voter_hashes.wanted != members->voter_hashes &&
        orr_persist_config_op(node->persist) == 0) {
        node->saved.voter_hashes.wanted = members->voter_hashes;
        node->saved.members_at = node->now.mono_ns;
    }
}

static bool
is_searching(const OrrNode *node)
{
    return (orr_node_is_alone(node) && orr_node_has_lost_peers(node)) ||
           (node->meets.lacks_config && node->context.is_recovering &&
            node->context.restore_stage == 0 && !node->context.may_be_wiped);
}

/* Without a Raft log, only the two shards of a move have stored its result. If the source loses
 * its disk while the target is down, it learns the map from the other voters. */
static void
hurry_slots(OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    if (node->saved.slots_digest != orr_slotmap_digest(node->context.slotmap) &&
        !members->voters_named && members->count <= ORR_MEMBERS_FEW &&
        node->saved.members_count != 0 && orr_members_is_voter(members, members->self) &&
        orr_persist_config_op(node->persist) == 0 && !is_searching(node)) {
        node->saved.members_at =
            MIN(node->saved.members_at, MAX(node->now.mono_ns, node->saved.slots_again_at));
    }
}

static void
await_voters(OrrNode *node, OrrEffects *out)
{
    uint64_t op = orr_persist_config_op(node->persist);
    uint64_t hashes = node->context.members->voter_hashes;

    if (op == 0) {
        on_voters_stored(node, ORR_OK, hashes, node->now, out);
    } else {
        (void)orr_gate_hold(node->gate, op, on_voters_stored, node, hashes);
    }
}

bool
orr_node_save_config(OrrNode *node, OrrEffects *out)
{
    if (is_searching(node)) {
        return false;
    }
    orr_node_save_peers(node, out);
    return orr_persist_config(node->persist, &node->context, node->now.mono_ns, out);
}

void
orr_node_saved_time(OrrNode *node, OrrEffects *out)
{
    uint64_t change = node->context.members->change;
    uint64_t assignments = 0;

    if (node->now.mono_ns < node->saved.members_at) {
        return;
    }
    node->saved.members_at = ORR_NEVER;
    if (is_searching(node)) {
        return;
    }
    if (orr_node_save_config(node, out)) {
        node->saved.members_change = change;
        node->saved.members_count = node->context.members->count;
        node->saved.mates = sum_of_mates(node);
        node->saved.slots_digest = orr_slotmap_digest(node->context.slotmap);
        node->saved.slots_again_at =
            node->now.mono_ns + (OrrTime)node->context.members->count * CONFIG_SOON;
        assignments = node->saved.assignments;
        await_voters(node, out);
    }
    if (orr_persist_config_op(node->persist) == 0) {
        set_unsaved(node, false);
    } else if (node->saved.lacks_assignment) {
        (void)orr_gate_hold(node->gate, orr_persist_config_op(node->persist), on_slots_stored,
                            node, assignments);
    }
}

void
orr_node_save_assignment(OrrNode *node, const OrrId *shard)
{
    if (node->life == ORR_LIFE_UP && !node->context.members->voters_named) {
        node->saved.assignments++;
        node->saved.assigned_to = *shard;
        node->saved.members_at = node->now.mono_ns;
        set_unsaved(node, true);
    }
}

/* A pulse has the complement of the digest while its sender has not stored its slots. */
void
orr_node_save_for_peer(OrrNode *node, OrrMember *peer, const OrrPulse *pulse)
{
    if (orr_node_may_lose_data(node) && !peer->probe.had_same_slots &&
        !peer->probe.had_unsaved_slots &&
        pulse->slots_digest == ~orr_slotmap_digest(node->context.slotmap)) {
        peer->probe.had_unsaved_slots = true;
        orr_node_save_assignment(node, &peer->shard->id);
    }
}

/* A tombstone is stored at once. The disk must then also name a member that has just joined in
 * place of the forgotten one. */
static void
hurry_successors(OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    size_t tombstones = members->count - members->counting;

    if (tombstones > node->saved.tombstones && node->saved.members_count != 0 &&
        node->saved.members_count != members->count) {
        node->saved.members_at = node->now.mono_ns;
    }
    node->saved.tombstones = tombstones;
}

/* Where no seeds are configured, all nodes that restart at once find each other by what is on
 * disk only: somebody new is written down soon, and what else changes when there is time. */
void
orr_node_hurry_members(OrrNode *node)
{
    size_t count = node->context.members->count;
    OrrTime pause = (OrrTime)count * (count <= ORR_MEMBERS_FEW ? CONFIG_SOON : CONFIG_PAUSE);

    if (node->life != ORR_LIFE_UP) {
        return;
    }
    hurry_voters(node);
    hurry_slots(node);
    hurry_successors(node);
    /* After a restart behind a cut, the node waits only for the mates that its disk names. */
    if (node->saved.members_change != node->context.members->change &&
        node->saved.members_count != 0 && node->saved.mates != sum_of_mates(node)) {
        node->saved.members_at = MIN(node->saved.members_at, node->now.mono_ns + CONFIG_SOON);
    } else if (count != node->saved.members_count) {
        node->saved.members_at = MIN(node->saved.members_at, node->now.mono_ns + pause);
    }
}

static void
on_epoch_stored(void *owner, OrrStatus status, uint64_t epoch, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;

    (void)now;
    (void)out;
    if (status == ORR_OK) {
        node->saved.epoch.saved = MAX(node->saved.epoch.saved, epoch);
        node->change++;
    } else {
        node->saved.epoch.failed = true; /* tried again with the next housekeeping */
    }
}

static OrrEffects *
store_epoch(OrrNode *node, OrrEffects *out)
{
    uint64_t epoch = node->context.current_epoch;

    node->saved.epoch.saving = epoch;
    node->saved.epoch.again_at = node->now.mono_ns + EPOCH_PAUSE;
    orr_persist_epoch(node->persist, epoch);
    return orr_persist_commit(node->persist, node->now, on_epoch_stored, node, epoch, out);
}

/* A node that cannot store its epoch answers all the same, because primaries need its leases.
 * It also answers a repeated probe at once, which lacks the optional field that asks it to
 * wait. */
OrrEffects *
orr_node_after_epoch(OrrNode *node, const OrrMessage *probe, OrrEffects *out)
{
    bool is_saved = node->saved.epoch.saved >= probe->pulse.current_epoch;
    bool waits = !is_saved && !node->saved.epoch.failed && probe->type == ORR_MESSAGE_PING &&
                 probe->pulse.reserves_epoch != 0;

    node->context.has_unsaved_epoch = !is_saved && !waits;
    return waits ? store_epoch(node, out) : out;
}

/* Epochs never go down, over restarts neither: each new one that is heard goes to disk; while
 * slots move, and each has an epoch of its own, only some of them. */
void
orr_node_save_epoch(OrrNode *node, OrrEffects *out)
{
    uint64_t epoch = node->context.current_epoch;

    if (epoch > node->saved.epoch.saving && node->now.mono_ns < node->saved.epoch.again_at) {
        node->rest_deadline = MIN(node->rest_deadline, node->saved.epoch.again_at);
    } else if (epoch > node->saved.epoch.saving) {
        (void)store_epoch(node, out);
    }
}

OrrTime
orr_node_saved_deadline(const OrrNode *node)
{
    return node->saved.members_at;
}

OrrTime
orr_node_epoch_deadline(const OrrNode *node)
{
    return node->context.current_epoch > node->saved.epoch.saving ? node->saved.epoch.again_at
                                                                  : ORR_NEVER;
}

/* Leases */

static void
on_length_stored(void *owner, OrrStatus status, uint64_t length, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;

    (void)now;
    (void)out;
    if (status == ORR_OK) { /* else it is tried again with the next housekeeping */
        orr_lease_length_saved(&node->context.lease_length, length);
    }
}

/* For how long leases are, and are waited for, goes to disk before others hear that they may
 * count on it. Data are followed with the same patience: whoever sends them may go by a longer
 * timeout than this node's. */
void
orr_node_save_lease_length(OrrNode *node, bool in_time, OrrEffects *out)
{
    const OrrLeaseLength *length = &node->context.lease_length;
    uint64_t packed;

    if (in_time && node->life == ORR_LIFE_UP) {
        node->saved.own_length = length->saved_own_ns;
        node->saved.longest_length = length->saved_longest_ns;
    }
    if (length->own_ns == node->saved.own_length &&
        length->longest_ns == node->saved.longest_length) {
        return;
    }
    node->saved.own_length = length->own_ns;
    node->saved.longest_length = length->longest_ns;
    packed = orr_lease_length_pack(length);
    orr_persist_lease_length(node->persist, packed);
    (void)orr_persist_commit(node->persist, node->now, on_length_stored, node, packed, out);
    orr_node_set_replication(node);
}

/* Its primary, or its replicas, may go by another timeout than this node. */
void
orr_node_set_replication(OrrNode *node)
{
    OrrSettings settings = node->config.settings;

    settings.heartbeat_ns = orr_heartbeat_ns(&node->context);
    settings.node_timeout_ns =
        MAX(settings.node_timeout_ns, node->context.lease_length.longest_ns);
    orr_replication_set(node->replication, &settings);
}
