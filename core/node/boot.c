/* boot.c - where a node comes from: its identity, what the files of its last life give back,
 * and the moment from which others may hear of it. And how it begins anew: CLUSTER RESET. */
#include "membership/lease_length.h"
#include "membership/members.h"
#include "node/base/coordinator.h"
#include "node/cluster/apply.h"
#include "node/cluster/left_slots.h"
#include "node/cluster/other_settings.h"
#include "node/data/doubts.h"
#include "node/internal.h"
#include "node/lww/lww_node.h"
#include "node/moves/keys/move.h"
#include "node/parts.h"
#include "node/raft/kind.h"
#include "node/rebalance/rebalance.h"

#define LOAD_FIRST (4u << 20) /* bytes of data files that are read before anybody is served */
#define LOAD_STEP (1u << 20)  /* and then at once, between other work: some 10 ms */

/* Identity */

static OrrId
random_id(OrrRng *rng)
{
    OrrId id;

    for (size_t i = 0; i < ORR_ID_SIZE; i++) {
        id.bytes[i] = (uint8_t)orr_rng_next(rng);
    }
    return id;
}

static OrrId
first_of(const OrrId *saved, const OrrId *configured, OrrRng *rng)
{
    if (!orr_id_is_none(saved)) {
        return *saved;
    }
    return orr_id_is_none(configured) ? random_id(rng) : *configured;
}

/* Boot */

static void
make_machines(OrrNode *node, const OrrSavedState *saved)
{
    OrrContext *context = &node->context;
    OrrElectionSink sink = node->coordinator->sink;
    OrrId id = first_of(&saved->id, &node->config.id, &context->rng);
    OrrId shard = first_of(&saved->shard, &node->config.shard, &context->rng);
    OrrId cluster = first_of(&saved->cluster, &node->config.cluster, &context->rng);
    OrrAddress address = orr_node_announced(node);

    sink.owner = node;
    context->boot_ns = node->now.mono_ns;
    context->rebooted = saved->found;
    context->members =
        orr_members_new(&node->config.settings, &id, &shard, &address, node->config.role);
    context->slotmap = orr_slotmap_new();
    context->gossip = orr_gossip_new(context);
    node->detector = orr_detector_new(context);
    node->election = orr_election_new(context, node->detector, &sink);
    node->sender.self = id;
    node->sender.cluster = cluster;
    node->boot.count = saved->boots + 1;
    /* Two starts from one backup, or from an empty directory, must differ, or the peers take
     * them for one process. */
    node->sender.incarnation =
        saved->incarnation + 1 + (uint64_t)node->now.wall_ms % ORR_INCARNATION_BLOCK;
    orr_members_renew_self(context->members, node->sender.incarnation, &address);
    orr_node_set_face(node);
    orr_lease_length_begin(context, node->now.mono_ns, saved->lease_length);
    node->saved.voters = saved->voters;
    node->meets.lacks_seed = (saved->voters == 0 || saved->lacks_seed) &&
                             node->config.slot_range_count > 0 && node->config.seed_count > 0;
    orr_persist_lacks_seed(node->persist, node->meets.lacks_seed);
    if (orr_id_is_none(&node->config.cluster) && node->config.slot_range_count > 0) {
        node->meets.former_cluster = saved->former_cluster;
    }
    node->strays.may_be_old = saved->has_old_strays;
    orr_persist_old_strays(node->persist, saved->has_old_strays);
    orr_restored_begin(node, saved->found && saved->file_count > 0);
    node->coordinator->restore(node, saved);
    orr_node_check_config(node, saved);
    orr_persist_restore_offsets(node->persist, context->members);
    orr_persist_restore_bans(node->persist, context->members, node->now.mono_ns);
    orr_node_restore_settings(node, saved);
    node->emptied.held = saved->held;
    if (!saved->found || orr_node_is_restored(node)) {
        orr_doubts_add(node, ORR_DOUBT_LOST_GRANTS);
    }
    orr_doubts_restore(node, saved->doubts);
    orr_node_restore_left_slots(node, saved->missed);
    node->role.last_led.epoch = saved->last_led;
    node->role.elected = saved->elected;
    if (saved->is_torn && saved->found) { /* The lost bytes may have opened a slot. */
        node->role.unknown_moves = ORR_UNKNOWN_MOVES_BY_FAULT;
    }
    node->role.forgotten =
        saved->self_forgotten && (!orr_node_is_alone(node) || orr_node_is_part_of_more(node) ||
                                  orr_node_has_lost_peers(node));
    node->leaving.has_listed_all = saved->left_no_writes;
    node->leaving.shard_change = (OrrShardChange){.primary = saved->next_primary};
    orr_node_rebalance_restore(node);
    orr_node_restore_drained(node, saved->drained);
    orr_node_recount_slots(node);
    /* A node that returns without having heard of its ban does not say that its vote is new. */
    if (!node->meets.lacks_config && !orr_node_is_alone(node)) {
        orr_members_watch_when_formed(context->members, context->slotmap);
    }
    node->role.followed.was_primary = false;
}

static void
look_for_seeds(OrrNode *node)
{
    for (size_t i = 0; i < node->config.seed_count; i++) {
        if (orr_address_compare(&node->config.seeds[i], &node->config.address) != 0) {
            orr_node_add_meet(node, &node->config.seeds[i], false);
        }
    }
}

void
orr_node_on_seeds(OrrNode *node, const OrrEvent *event)
{
    size_t kept = 0;

    g_free(node->seeds);
    node->seeds = g_memdup2(event->seeds.addresses,
                            event->seeds.count * sizeof event->seeds.addresses[0]);
    node->config.seeds = node->seeds;
    node->config.seed_count = event->seeds.count;
    if (node->life != ORR_LIFE_UP) {
        return; /* it looks for them when its life begins */
    }
    for (size_t i = 0; i < node->meets.count; i++) { /* the seeds of before */
        if (node->meets.list[i].explicit_wish) {
            node->meets.list[kept++] = node->meets.list[i];
        }
    }
    node->meets.count = kept;
    look_for_seeds(node);
    node->housekeeping_at = node->now.mono_ns;
}

/* Whom this process is told to meet and to follow when it starts. */
static void
join_as_configured(OrrNode *node, OrrEffects *out)
{
    OrrMapChange change;

    look_for_seeds(node);
    if (!orr_id_is_none(&node->config.replica_of) &&
        orr_node_prepare_replicate(node, &node->config.replica_of, &change, out) == ORR_OK) {
        (void)orr_map_propose(node, &change, ORR_NO_MAP_RECEIPT, out);
    }
}

/* The incarnation of this life is on disk: now, and not before, others may hear of it. */
static void
on_life_stored(void *owner, OrrStatus status, uint64_t argument, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;
    OrrTrace trace = orr_trace(ORR_TRACE_BOOTED);

    (void)argument;
    if (status != ORR_OK) {
        node->housekeeping_at = now.mono_ns + ORR_NS_PER_S; /* tried again then */
        return;
    }
    node->life = ORR_LIFE_UP;
    node->role.followed.kept = orr_node_self(node)->shard->epoch;
    trace.count = node->boot.count;
    trace.value = node->sender.incarnation;
    orr_context_trace(&node->context, out, &trace);
    orr_detector_boot(node->detector, now.mono_ns);
    orr_node_set_replication(node);
    node->housekeeping_at = now.mono_ns;
    node->data.sync_at = now.mono_ns + ORR_NS_PER_S;
    node->change++;
    if (node->boot.reset_by == 0) {
        join_as_configured(node, out);
    } else {
        node->saved.epoch.saved =
            node->saved.epoch.saving; /* also if a write of the last life told more */
        orr_client_answer_later(node, node->boot.reset_by, NULL);
        node->boot.reset_by = 0;
    }
    node->clients.kept = true; /* they go on when this node knows what it may serve */
}

void
orr_node_begin_life(OrrNode *node, OrrEffects *out)
{
    node->life = ORR_LIFE_BOOTING;
    node->context.clock_is_new = true; /* After a reset the node may join another cluster. */
    node->context.clock_stepped_ms = 0;
    node->housekeeping_at = ORR_NEVER;
    node->boot.incarnation_reserved = node->sender.incarnation + ORR_INCARNATION_BLOCK;
    node->boot.incarnation_synced = node->boot.incarnation_reserved; /* when the life begins */
    orr_persist_life(node->persist, node->boot.incarnation_reserved, node->boot.count);
    orr_persist_epoch(node->persist, node->context.current_epoch);
    node->saved.epoch.saved = node->saved.epoch.saving = node->context.current_epoch;
    node->saved.own_length = node->context.lease_length.own_ns;
    node->saved.longest_length = node->context.lease_length.longest_ns;
    orr_persist_lease_length(node->persist, orr_lease_length_pack(&node->context.lease_length));
    orr_persist_identity(node->persist, &node->sender.self, &node->sender.cluster,
                         &orr_node_self(node)->shard->id);
    orr_persist_shard(node->persist, orr_node_self(node)->shard);
    orr_persist_slots(node->persist, node->context.slotmap, &orr_node_self(node)->shard->id);
    if (!orr_node_asks_former_address(node, out)) {
        (void)orr_persist_commit(node->persist, node->now, on_life_stored, node, 0, out);
    }
}

static OrrStatus
refuse_boot(OrrNode *node, const char *where, OrrEffects *out)
{
    OrrTrace trace = orr_trace(ORR_TRACE_STATE_REFUSED);

    node->life = ORR_LIFE_BROKEN;
    trace.node = node->config.id;
    orr_trace_set_text(&trace, orr_bytes_of_string(where));
    orr_effects_trace(out, &trace);
    return ORR_MALFORMED;
}

static void
note_hash(const OrrRecord *record, void *found)
{
    *(bool *)found |= record->kind == ORR_RECORD_HASH_FIELD;
}

/* With another `hash-slot-by`, the fields are in other slots, where deletes miss them. */
static bool
has_misplaced_hashes(const OrrNode *node)
{
    OrrKeyspaceCursor all = orr_keyspace_cursor(0, ORR_KEYSPACE_SLOTS - 1);
    bool found = false;

    if (orr_persist_has_other_hash_slots(node->persist)) {
        (void)orr_keyspace_iterate(node->keyspace, &all, SIZE_MAX, note_hash, &found);
    }
    return found;
}

/* The node is born when its data are there. Until then it is silent, as if it were dead: its
 * replica takes over where that takes longer than the node timeout. */
static OrrStatus
go_on_loading(OrrNode *node, size_t budget, OrrEffects *out)
{
    OrrStatus status = orr_node_load(node, budget, out);

    if (status == ORR_AGAIN) {
        node->life = ORR_LIFE_LOADING;
        return status;
    }
    if (status != ORR_OK) {
        node->life = ORR_LIFE_BROKEN;
        return ORR_MALFORMED;
    }
    if (has_misplaced_hashes(node)) {
        return refuse_boot(
            node, "this directory has hashes, and needs `hash-slot-by` as it was", out);
    }
    if (node->config.role == ORR_ROLE_WITNESS &&
        (orr_keyspace_count(node->keyspace) > 0 || node->era.kind->merges)) {
        return refuse_boot(node, "this directory has data, and needs `role` as it was", out);
    }
    if (orr_node_is_changing_voters(node)) {
        orr_node_trace(node, ORR_TRACE_NOTE, NULL,
                       "has a new `voters`: waits until all members have answered", out);
    }
    if (node->role.renewing_until != 0) { /* The wait for the first lease begins only now. */
        node->role.renewing_until += node->now.mono_ns - node->context.boot_ns;
    }
    node->context.boot_ns = node->now.mono_ns;
    orr_node_begin_life(node, out);
    return ORR_OK;
}

/* CLUSTER RESET: another life begins in the same process. HARD: that of another node; so who
 * knew the old one waits for it in vain, and may forget it. What the disk says of the new life
 * is stored at once, with the generation from which on data files count: whenever the process
 * dies, it starts again as one of the two, whole. With the same id it is above what others may
 * have forgotten of it, and can be let in again. */
static void
reset(OrrNode *node, bool hard, uint64_t client, OrrEffects *out)
{
    OrrContext *context = &node->context;
    OrrId shard = random_id(&context->rng);
    OrrId id = hard ? random_id(&context->rng) : node->sender.self;
    bool keeps_epoch = !hard && orr_node_is_primary(node);
    uint64_t epoch = keeps_epoch ? orr_node_self(node)->shard->epoch : 1;
    OrrSavedState next = {.found = true,
                          .id = id,
                          .shard = shard,
                          .cluster = random_id(&context->rng),
                          .incarnation = hard ? 0 : node->sender.incarnation + ORR_ADMIT_STEP,
                          .boots = hard ? 0 : node->boot.count,
                          .current_epoch = hard ? 1 : context->current_epoch,
                          .shard_found = true,
                          .shard_record = {.shard = shard, .primary = id, .epoch = epoch}};

    if (!hard) { /* nor does it vote twice in an epoch if it comes back */
        next.vote = (OrrSavedVote){node->election->vote_epoch, node->election->vote_for};
        next.lease_length = orr_lease_length_pack(&context->lease_length);
    }
    orr_node_list_replaced_writes(node, out);
    orr_parts_reset(node, out);
    orr_node_free_machines(node);
    make_machines(node, &next);
    context->rebooted = !hard; /* a new node has promised nothing to anybody */
    orr_persist_clear(node->persist, orr_node_drop_data(node, out));
    node->saved.has_lww_member = false;
    orr_persist_vote(node->persist, &next.vote);
    orr_persist_settings(node->persist, node->saved.settings);
    orr_persist_host_ahead(node->persist, node->context.host_ahead_ms);
    node->boot.reset_by = client;
    orr_node_begin_life(node, out);
}

static void
on_following_stored(void *owner, OrrStatus status, uint64_t argument, OrrNow now,
                    OrrEffects *out)
{
    OrrNode *node = owner;

    (void)argument;
    (void)now;
    if (status == ORR_OK && node->consensus == NULL && node->life == ORR_LIFE_UP) {
        orr_node_trace(node, ORR_TRACE_NOTE, NULL,
                       "runs `coordination: raft`, as its cluster does", out);
        orr_consensus_adopt(node);
    }
}

/* There is no way back from Raft, so a node that has anything to serve waits for its operator.
 */
bool
orr_node_follow_raft(OrrNode *node, OrrEffects *out)
{
    const OrrSettings *settings = &node->config.settings;
    bool owns_slots = orr_node_is_primary(node) && orr_node_self(node)->shard->slot_count > 0;

    if (node->consensus != NULL) {
        return true;
    }
    if (settings->coordination != ORR_COORDINATION_EPOCH_VOTE || !settings->bus_extensions ||
        node->boot.has_raft_files || owns_slots || orr_keyspace_count(node->keyspace) > 0) {
        return false;
    }
    orr_persist_follows_raft(node->persist);
    (void)orr_persist_commit(node->persist, node->now, on_following_stored, node, 0, out);
    return true;
}

OrrStatus
orr_node_on_boot(OrrNode *node, const OrrEvent *event, OrrEffects *out)
{
    OrrSavedState saved;
    char where[160] = "";

    if (node->life != ORR_LIFE_NEW) {
        return ORR_REFUSED;
    }
    if (!orr_codecs_have(&node->data.codecs, node->config.settings.storage_compression)) {
        return refuse_boot(node, "the host has no codec for storage-compression", out);
    }
    if (orr_persist_recover(node->persist, event->boot.files, event->boot.file_count, &saved,
                            where) != ORR_OK) {
        return refuse_boot(node, where, out);
    }
    if (saved.follows_raft && node->consensus == NULL) {
        orr_consensus_adopt(node);
    }
    for (size_t i = 0; i < event->boot.file_count; i++) {
        node->boot.has_raft_files |= event->boot.files[i].kind == ORR_FILE_RAFT;
    }
    if (saved.consensus.size > 0 && node->consensus == NULL) {
        return refuse_boot(node, "this directory needs `coordination: raft`", out);
    }
    if (node->consensus != NULL && !node->config.settings.bus_extensions) {
        return refuse_boot(node, "`coordination: raft` needs `bus-extensions: yes`", out);
    }
    if (node->consensus == NULL && node->config.settings.bootstrap == ORR_BOOTSTRAP_MANUAL) {
        return refuse_boot(node, "`bootstrap: manual` needs `coordination: raft`", out);
    }
    orr_cluster_clock_boot(&node->clock, node->now, saved.host_ahead_ms);
    node->context.host_ahead_ms = saved.host_ahead_ms;
    node->context.wall_ahead_ms = saved.host_ahead_ms;
    make_machines(node, &saved);
    node->saved.epoch.saved = node->context.current_epoch; /* Views show it during the load. */
    if (node->boot.fault != NULL) {
        return refuse_boot(node, node->boot.fault, out);
    }
    if (orr_id_is_none(&saved.data.node)) {
        saved.data.node = node->sender.self;
    }
    node->boot.reset = reset;
    orr_node_begin_loading(node, event, &saved.data, orr_node_lww_recover);
    return go_on_loading(node, event->boot.in_steps ? LOAD_FIRST : SIZE_MAX, out);
}

OrrStatus
orr_node_loading_time(OrrNode *node, OrrEffects *out)
{
    return go_on_loading(node, LOAD_STEP, out);
}
