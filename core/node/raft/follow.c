/* follow.c - makes the node's tables equal to the map. It compares the two, so it does not
 * matter whether the map came by entries or by a snapshot. */
#include "node/base/proposals.h"
#include "node/cluster/apply.h"
#include "node/epoch_vote/kind.h"
#include "node/raft/kind.h"
#include "slotmap/history.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

/* Members */

static void
take_tombstone(OrrNode *node, const OrrMember *member, uint64_t incarnation, int64_t ban_s,
               OrrEffects *out)
{
    OrrFact fact = orr_member_fact(member, node->now.mono_ns);
    uint8_t text[ORR_FACT_SIZE_MAX];

    fact.member.state = ORR_MEMBER_FORGOTTEN;
    fact.member.incarnation = incarnation;
    /* This node's clock may be behind. */
    fact.member.ban_s =
        (uint32_t)MIN(ban_s, node->config.settings.forget_ns / ORR_NS_PER_S + 1);
    (void)orr_node_take_facts(node, orr_bytes(text, orr_fact_encode(&fact, text, sizeof text)),
                              out);
}

/* The entry names the incarnation and the end of the ban. So it does no harm when it is applied
 * again at a boot, long after the node was admitted anew. */
void
orr_follow_forget(OrrNode *node, const OrrMapEntry *entry, OrrEffects *out)
{
    const OrrMember *member = orr_members_find(node->context.members, &entry->subject);
    int64_t left_s = (entry->until_ms - MAX(node->context.cluster_ms, 0) + 999) / 1000;

    /* A node that never saw its JOIN applied will send the same one again. */
    orr_consensus_peer(node, &entry->subject)->appended.term = 0;
    if (member != NULL && left_s > 0) {
        take_tombstone(node, member, entry->number, left_s, out);
    }
}

/* A node that was away for a whole ban still knows the dead member, and tells the others of it.
 * The new ban lasts only until gossip has reached all. */
void
orr_follow_forget_again(OrrNode *node, OrrEffects *out)
{
    const GArray *rows = node->consensus->map->forgotten;

    for (guint i = 0; i < rows->len; i++) {
        const OrrClusterForgotten *row = &g_array_index(rows, OrrClusterForgotten, i);
        const OrrMember *member = orr_members_find(node->context.members, &row->id);

        if (member != NULL && member->state == ORR_MEMBER_FAILED &&
            member->incarnation <= row->incarnation) {
            take_tombstone(node, member, row->incarnation,
                           1 + 2 * node->config.settings.node_timeout_ns / ORR_NS_PER_S, out);
        }
    }
}

/* True if the sender knows nothing of the log that this node lacks. */
static bool
is_behind(const OrrConsensus *self, const OrrMessage *message)
{
    const OrrPulseLog *log = &message->pulse.log;

    if (orr_message_body(message->type) != ORR_BODY_PULSE || log->applied == 0) {
        return false;
    }
    return log->id == orr_raft_status(self->log.raft).log_id
               ? log->applied <= MAX(self->map->index, self->commit.index)
               : log->id == self->saved.left_log;
}

/* The ban on a disk does not count the time for which the node was down. */
bool
orr_follow_doubts_ban(const OrrNode *node, const OrrMessage *message)
{
    const OrrConsensus *self = node->consensus;
    bool is_listed = orr_cluster_map_member(self->map, &message->sender) != NULL &&
                     self->map->index >= self->commit.index; /* A start may apply less. */

    return self->phase == ORR_PHASE_LOG &&
           (is_listed || (!self->joined && !is_behind(self, message)));
}

void
orr_follow_end_old_bans(OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; members->counting < members->count && i < members->count; i++) {
        OrrMember *member = members->list[i];

        if (!orr_member_counts(member) && member != members->self &&
            orr_cluster_map_member(node->consensus->map, &member->id) != NULL) {
            member->ban_until = MIN(member->ban_until, node->now.mono_ns);
        }
    }
}

/* The failure detector counts by the table. A voter that the table lacks is listed among the
 * previous ones, so that it still counts for the size of a majority. */
void
orr_follow_voters(OrrNode *node)
{
    OrrConsensus *self = node->consensus;
    const OrrRaftMembers *voters = &self->map->voters;
    OrrId ids[2][ORR_RAFT_MEMBERS_MAX] = {0};
    OrrMapChange change = {.type = ORR_MAP_VOTERS, .voters = {ids[0], 0, ids[1], 0}};
    bool complete = !voters->joint;
    uint64_t hash;

    for (size_t i = 0; i < voters->count; i++) {
        const OrrRaftMember *voter = &voters->member[i];
        const OrrMember *member = orr_members_find(node->context.members, &voter->id);
        bool known = member != NULL && orr_member_counts(member);

        if (voter->disk != 0 && known) {
            ids[0][change.voters.count++] = voter->id;
        }
        if (voters->joint ? voter->old_disk != 0 : voter->disk != 0) {
            ids[1][change.voters.previous_count++] = voter->id;
            complete &= known;
        }
    }
    change.voters.previous_count = complete ? 0 : change.voters.previous_count;
    hash = XXH3_64bits_withSeed(ids, sizeof ids, complete);
    if (hash != self->named && orr_map_apply(node, &change, node->out) == ORR_MERGE_CHANGED) {
        self->named = hash;
        orr_node_unpark(node); /* a FORGET may have waited for that */
    }
}

static void
follow_own_shard(OrrNode *node, const OrrClusterMember *row, OrrEffects *out)
{
    const OrrMember *self = orr_node_self(node);
    OrrMapChange change = {.type = ORR_MAP_REPLICATE,
                           .member = {.id = self->id, .shard = row->shard}};
    OrrFact fact;

    if (!orr_id_equal(&row->shard, &self->shard->id)) {
        if (orr_added_meets_lww(node)) {
            orr_added_join_shard(node, &row->shard);
        }
        (void)orr_map_apply(node, &change, out);
        fact = orr_member_fact(self, node->now.mono_ns);
        orr_gossip_shout(node->context.gossip, &fact, 1, out);
    }
}

/* Primaries */

static void
follow_primary(OrrNode *node, const OrrClusterShard *row, OrrMapOrigin origin, OrrEffects *out)
{
    const OrrShardRecord *record = &row->record;
    const OrrShard *shard = orr_members_shard(node->context.members, &record->shard);
    OrrMapChange change = {.type = ORR_MAP_PRIMARY,
                           .origin = origin,
                           .flags = ORR_MAP_OVERRIDES,
                           .primary.record = *record};

    if (shard != NULL &&
        (shard->epoch != record->epoch || !orr_id_equal(&shard->primary, &record->primary))) {
        bool is_bump = row->bumped_from != 0 && row->bumped_from <= shard->epoch;

        /* The same primary may have been replaced and elected again since the last look. */
        if (!is_bump && shard->start_offset != record->start_offset &&
            origin != ORR_MAP_STORED &&
            !orr_id_equal(&record->primary, &orr_node_self(node)->id)) {
            change.flags |= ORR_MAP_ELECTED;
        }
        (void)orr_map_apply(node, &change, out);
    }
}

/* A node that became a replica before it was in the log knows its former shard, which the map
 * never gets. The digests of gossip would differ for ever. */
static void
drop_unmapped_primaries(OrrNode *node, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->shard_count; i++) {
        const OrrShard *shard = members->shards[i];

        if (shard->epoch > 0 && shard != members->self->shard &&
            orr_cluster_map_shard(node->consensus->map, &shard->id) == NULL) {
            follow_primary(node, &(OrrClusterShard){.record.shard = shard->id}, ORR_MAP_STORED,
                           out);
        }
    }
}

/* Slots */

/* True if a third shard has got slots that this node has proposed to hand over. */
static bool
bypasses_move(const OrrNode *node, const OrrSlotsRecord *run)
{
    for (uint16_t slot = run->range.first; slot <= run->range.last; slot++) {
        if (orr_node_owns(node, slot) && orr_node_is_in_transit(node, slot, NULL) &&
            !orr_node_is_in_transit(node, slot, &run->shard)) {
            return !orr_id_equal(&run->shard, &orr_node_self(node)->shard->id);
        }
    }
    return false;
}

static void
follow_run(OrrNode *node, const OrrSlotsRecord *run, OrrEffects *out)
{
    OrrMapChange change = orr_map_slots(run, 1, ORR_MAP_OVERRIDES);
    /* Another shard may have added the slots before this node sees its own DELSLOTS. */
    bool is_taken = !orr_id_is_none(&run->shard) &&
                    (orr_map_gives_up(node, run->range) || bypasses_move(node, run));

    change.origin =
        orr_map_holds(node, run->range) && !is_taken ? ORR_MAP_PROPOSED : ORR_MAP_HEARD;
    if (orr_id_equal(&run->shard, &orr_node_self(node)->shard->id) &&
        orr_added_meets_lww(node)) {
        orr_added_hold(node, run, false);
    }
    if (node->consensus->has_missed_entries) {
        orr_node_note_unexplained_gain(node, run);
    }
    (void)orr_map_apply(node, &change, out);
}

/* A node that has missed the last owner of a free slot learns of that one first. */
static void
follow_last_owners(OrrNode *node, OrrEffects *out)
{
    const OrrSlotMap *own = node->context.slotmap;
    OrrSlotsRecord history[2];
    uint32_t cursor = 0;
    size_t count;

    while ((count = orr_slotmap_next_history(node->consensus->map->slots, &cursor,
                                             ORR_SLOT_COUNT - 1, history)) > 0) {
        OrrSlotsRecord run = history[0];

        for (uint32_t slot = run.range.first; count == 2 && slot < cursor;
             slot = run.range.last + 1u) {
            run.range = orr_slotmap_last_claim(own, slot, cursor - 1).range;
            if (orr_slotmap_get(own, run.range.first).version < run.version) {
                follow_run(node, &run, out);
            }
        }
    }
}

static bool
is_run(const OrrSlotView *view, const OrrSlotsRecord *run)
{
    return view->version == run->version && orr_id_equal(&view->shard, &run->shard);
}

static void
follow_slots(OrrNode *node, OrrEffects *out)
{
    const OrrSlotMap *map = node->consensus->map->slots;
    const OrrSlotMap *own = node->context.slotmap;
    OrrSlotsRecord run = {.version = 0};
    bool open = false;

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        uint32_t bucket = slot / ORR_SLOTS_PER_BUCKET;
        OrrSlotView view = orr_slotmap_get(map, (uint16_t)slot);
        OrrSlotView known = orr_slotmap_get(own, (uint16_t)slot);
        OrrSlotsRecord one = {view.shard, view.version, {(uint16_t)slot, (uint16_t)slot}};

        if (open && is_run(&view, &run) && !is_run(&known, &run)) {
            run.range.last = (uint16_t)slot;
            continue;
        }
        if (open) {
            follow_run(node, &run, out);
        }
        run = one;
        open = !is_run(&known, &one);
        if (!open &&
            orr_slotmap_bucket_digest(map, bucket) == orr_slotmap_bucket_digest(own, bucket)) {
            slot = (bucket + 1) * ORR_SLOTS_PER_BUCKET - 1;
        }
    }
    if (open) {
        follow_run(node, &run, out);
    }
}

/* A shard may be cut off before any of its probes has told of its change to lww. */
static void
follow_eras(OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->shard_count; i++) {
        OrrShard *shard = members->shards[i];
        const OrrClusterShard *row = orr_cluster_map_shard(node->consensus->map, &shard->id);

        shard->may_run_lww = row != NULL && row->era % 2 == 1;
    }
}

static void
follow_plan(OrrNode *node, OrrEffects *out)
{
    const OrrClusterMap *map = node->consensus->map;
    g_autoptr(OrrKeptPlan) plan = NULL;

    if (map->plan_stamp == node->context.plan_stamp) {
        return;
    }
    plan = orr_kept_plan_decode(orr_bytes(map->plan->data, map->plan->len));
    plan = plan != NULL ? plan : orr_kept_plan_new();
    plan->stamp = map->plan_stamp;
    orr_store_adopt(node, plan, out);
    orr_persist_write(node->persist, node->now, out);
}

/* A successor may have heard no mate since its start, so only the log tells it of the change.
 * After an async write of its own, it waits for a mate instead, and lists that write. */
static bool
may_have_missed_lww(const OrrNode *node, const OrrClusterShard *led)
{
    return led->era == 1 && node->context.offset > 0 &&
           (!orr_node_is_primary(node) || node->context.offset <= led->record.start_offset);
}

/* A primary deletes the keys of slots that it loses, which is a write. So the node stops being
 * primary before the slots change, and becomes primary after that. */
static void
follow_tables(OrrNode *node, bool is_first, OrrEffects *out)
{
    const OrrClusterMap *map = node->consensus->map;
    const OrrClusterShard *led;

    follow_eras(node);
    follow_own_shard(node, orr_cluster_map_member(map, &node->sender.self), out);
    led = orr_consensus_led_shard(node);
    for (guint i = 0; i < map->shards->len; i++) {
        const OrrClusterShard *shard = &g_array_index(map->shards, OrrClusterShard, i);

        if (shard != led) {
            follow_primary(node, shard, ORR_MAP_HEARD, out);
        }
    }
    drop_unmapped_primaries(node, out);
    if (orr_slotmap_digest(map->slots) != orr_slotmap_digest(node->context.slotmap)) {
        follow_last_owners(node, out);
        follow_slots(node, out);
    }
    if (led != NULL && may_have_missed_lww(node, led)) {
        OrrMapChange news = {
            .type = ORR_MAP_ERA, .origin = ORR_MAP_HEARD, .shard = led->record.shard};

        (void)orr_map_hear(node, &news, out);
    }
    if (led != NULL) { /* after its JOIN, only this process can have asked for the shard */
        follow_primary(node, led, is_first ? ORR_MAP_HEARD : ORR_MAP_PROPOSED, out);
    }
    orr_map_hear_epoch(node, map->epoch, out);
    follow_plan(node, out);
    node->saved.voters = map->members->len; /* for orr_node_is_part_of_more() */
}

void
orr_follow_map(OrrNode *node, OrrEffects *out)
{
    OrrConsensus *self = node->consensus;
    const OrrClusterMember *row = orr_cluster_map_member(self->map, &node->sender.self);
    bool was_joined = self->joined;
    OrrLogRequest *bid;

    /* No peer tells a node that it was forgotten once the ban is over. A member of lww has
     * accepted writes meanwhile, and must list them. */
    if (self->is_listed && row == NULL && !node->era.kind->streams) {
        orr_node_set_forgotten(node, true, out);
    } else if (self->is_listed && row == NULL) {
        orr_node_note_exclusion(node);
    }
    self->is_listed = row != NULL;
    self->joined = row != NULL && row->process == self->process;
    self->digest = orr_cluster_map_digest(self->map);
    self->due = true;
    node->change++;
    if (self->joined) {
        self->has_missed_entries |= !was_joined;
        follow_tables(node, !was_joined, out);
        self->has_missed_entries = false;
    } else if (was_joined) { /* forgotten */
        self->process = orr_consensus_nonce(node);
        orr_raft_lease_drop(node);
        orr_log_requests_clear(node, ORR_ERROR_MAP_UNDECIDED);
    }
    if (self->joined != was_joined) {
        self->requests.again_at = 0;
        self->requests.attempts = 0;
        node->context.members->change++; /* the node may stand now */
    }
    orr_follow_voters(node);
    orr_raft_lease_follow(node);
    bid = orr_log_request_find(node, ORR_MAP_ENTRY_PRIMARY, NULL);
    if (bid != NULL) {
        bid->not_before = 0; /* it may have waited for the primary's consent */
    }
    if (self->joined) {
        orr_consensus_do_duties(node);
        orr_voters_work(node);
    }
}
