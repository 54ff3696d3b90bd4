#include "node/cluster/apply.h"

#include "base/like.h"
#include "data/replication_node.h"
#include "membership/lease_length.h"
#include "membership/members.h"
#include "node/internal.h"

static void
note_epoch(OrrNode *node, uint64_t epoch)
{
    node->context.current_epoch = MAX(node->context.current_epoch, epoch);
}

/* Members */

static OrrMerge
admit(OrrNode *node, const OrrMemberRecord *record, OrrEffects *out)
{
    if (orr_members_admit(node->context.members, node->now.mono_ns, record) == NULL) {
        if (node->frames.refused_traced_at == 0 ||
            node->now.mono_ns - node->frames.refused_traced_at >=
                node->config.settings.node_timeout_ns) {
            node->frames.refused_traced_at = node->now.mono_ns;
            orr_node_trace(
                node, ORR_TRACE_FRAME_REFUSED, &record->id,
                "the cluster has no room for it: it has 4096 members, or has had 4096 shards",
                out);
        }
        return ORR_MERGE_REFUSED;
    }
    orr_node_trace(node, ORR_TRACE_MEMBER_ADDED, &record->id, NULL, out);
    return ORR_MERGE_ADDED;
}

/* Without a log, only its tombstone tells of the leases that a member has held or granted. */
static OrrTime
shortest_ban_ns(const OrrNode *node, const OrrMember *member)
{
    const OrrContext *context = &node->context;
    bool has_leases =
        orr_member_is_primary(member) || orr_members_is_voter(context->members, member);

    return has_leases && !context->members->voters_named && !orr_imitates(context->settings)
               ? orr_lease_length_ban_ns(context)
               : 0;
}

/* A node restores its members before it has a stream. */
static void
stop_stream(OrrNode *node, const OrrId *member)
{
    if (node->replication != NULL) {
        orr_replication_detach(node->replication, member);
    }
}

static void
note_ban(OrrNode *node, OrrMember *member)
{
    node->context.has_unsaved_ban = node->life == ORR_LIFE_UP;
    if (member != NULL) {
        member->probe.is_ban_confirmed = false;
    }
}

static OrrMerge
forget(OrrNode *node, const OrrMapForget *gone, OrrEffects *out)
{
    OrrMerge verdict = ORR_MERGE_KNOWN;

    for (size_t i = 0; i < gone->count; i++) {
        OrrMember *member = orr_members_find(node->context.members, &gone->ids[i]);

        if (member != NULL && orr_member_counts(member)) {
            OrrTime until = node->now.mono_ns + shortest_ban_ns(node, member);

            orr_members_forget(node->context.members, node->now.mono_ns, member);
            stop_stream(node, &member->id);
            member->ban_until = MAX(member->ban_until, until);
            orr_node_trace(node, ORR_TRACE_MEMBER_FORGOTTEN, &member->id, "by an administrator",
                           out);
            verdict = ORR_MERGE_FORGOTTEN;
            note_ban(node, member);
            node->saved.members_at = node->now.mono_ns; /* A restart must not undo it. */
        }
    }
    return verdict;
}

static OrrMerge
merge_member(OrrNode *node, const OrrMemberRecord *record)
{
    OrrMerge verdict =
        orr_members_merge_member(node->context.members, node->now.mono_ns, record);

    if (verdict == ORR_MERGE_FORGOTTEN) {
        note_ban(node, orr_members_find(node->context.members, &record->id));
        stop_stream(node, &record->id);
    }
    return verdict;
}

/* The new shard and the end of the old data are stored together, or not at all. */
static OrrMerge
replicate(OrrNode *node, const OrrMemberRecord *record, OrrEffects *out)
{
    const OrrMember *self = orr_node_self(node);

    if (!orr_id_equal(&record->id, &self->id)) {
        return orr_members_merge_member(node->context.members, node->now.mono_ns, record);
    }
    (void)orr_node_list_replaced_writes(node, out);
    node->role.handover.waiting = false;
    node->role.handover.bids_until = 0;
    node->role.has_changed_shard = true;
    node->transit.leave_shard(node, out);
    orr_node_forget_drained(node, out);
    orr_members_set_self(node->context.members, self->incarnation + 1, &self->address,
                         &record->shard);
    orr_node_set_incarnation(node, self->incarnation, out);
    orr_persist_data(node->persist, orr_node_change_data(node, out));
    orr_node_save_identity(node, out);
    return ORR_MERGE_CHANGED;
}

/* Primaries */

static OrrMerge
apply_primary(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    const OrrShardRecord *record = &change->primary.record;
    const OrrMember *self = orr_node_self(node);
    bool decided = change->origin == ORR_MAP_PROPOSED;
    bool unfollowed =
        !orr_node_is_primary(node) && node->context.data_epoch < self->shard->since;

    if (change->origin != ORR_MAP_STORED) {
        note_epoch(node, record->epoch);
    }
    if (!decided && (change->flags & ORR_MAP_OVERRIDES) == 0) {
        return orr_members_merge_shard(node->context.members, record);
    }
    orr_members_set_primary(node->context.members, record);
    if ((change->flags & ORR_MAP_ELECTED) != 0) {
        orr_members_note_elected(orr_members_shard(node->context.members, &record->shard));
    }
    if (decided && change->primary.way == ORR_PRIMARY_RECORD &&
        orr_id_equal(&record->primary, &self->id)) {
        orr_node_on_promoted(node, unfollowed, out);
    }
    return ORR_MERGE_CHANGED;
}

/* Slots */

/* Moves do not wait for a forgotten replica. Without a Raft log, one that was away for a whole
 * ban may never learn of it, because the voters do not store that a ban has ended. */
static bool
may_have_missed_ban(const OrrNode *node)
{
    const OrrContext *context = &node->context;

    return node->life == ORR_LIFE_UP && !context->members->voters_named &&
           !orr_imitates(context->settings) && !orr_node_is_primary(node) &&
           !node->era.kind->merges && context->in_sync_ns >= 0 &&
           node->now.mono_ns - context->in_sync_ns >= context->settings->forget_ns;
}

static void
apply_claim(OrrNode *node, const OrrSlotsRecord *claim, const OrrMapChange *change,
            OrrEffects *out)
{
    bool wanted = change->origin == ORR_MAP_PROPOSED;
    OrrContext *context = &node->context;
    uint64_t before = orr_slotmap_change(context->slotmap);
    const OrrId *own = &orr_node_self(node)->shard->id;
    uint32_t owned = orr_slotmap_count(context->slotmap, own);
    bool is_first = orr_slotmap_count(context->slotmap, &claim->shard) == 0;

    note_epoch(node, claim->version);
    (void)orr_members_shard(context->members, &claim->shard);
    orr_node_prepare_claim(node, claim, wanted, out);
    if ((change->flags & ORR_MAP_OVERRIDES) != 0 ||
        ORR_PLANTED(&node->config.settings, CLAIMS_UNVERSIONED)) {
        (void)orr_slotmap_overwrite(context->slotmap, claim);
    } else {
        (void)orr_slotmap_claim(context->slotmap, claim);
    }
    if (orr_slotmap_change(context->slotmap) == before) {
        return;
    }
    node->slots.changed = true;
    orr_node_note_new_voters(node, is_first);
    node->slots.own_changed |=
        orr_id_equal(&claim->shard, own) || orr_slotmap_count(context->slotmap, own) != owned;
    if (orr_slotmap_count(context->slotmap, own) < owned) {
        orr_node_note_lost_slots(node);
    } else if (orr_id_equal(&claim->shard, own) && may_have_missed_ban(node)) {
        orr_node_note_exclusion(node);
    }
    if (node->role.strays && orr_node_leads(node)) {
        orr_node_drop_strays(node, out);
    }
}

static OrrMerge
apply_claims(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    OrrSlotMap *map = node->context.slotmap;
    uint64_t before = orr_slotmap_change(map);

    for (size_t i = 0; i < change->claim_count; i++) {
        if (change->origin == ORR_MAP_STORED) {
            (void)orr_slotmap_claim(map, &change->claims[i]);
        } else {
            apply_claim(node, &change->claims[i], change, out);
        }
    }
    return orr_slotmap_change(map) == before ? ORR_MERGE_KNOWN : ORR_MERGE_CHANGED;
}

/* How many slots each shard owns, kept in its entry so that voters are counted quickly. */
void
orr_node_recount_slots(OrrNode *node)
{
    OrrMembers *members = node->context.members;
    OrrId id;
    uint32_t count;

    while (orr_slotmap_next_touched(node->context.slotmap, &id, &count)) {
        OrrShard *shard = orr_id_is_none(&id) ? NULL : orr_members_shard(members, &id);

        if (shard != NULL) {
            orr_members_set_slot_count(members, shard, count);
        }
    }
    members->change++;
    node->slots.changed = false;
}

/* Moves */

static OrrMerge
apply_move(OrrNode *node, OrrMapWork *work, const OrrMapChange *change, OrrEffects *out)
{
    if (work == NULL || !orr_node_is_primary(node) ||
        !orr_id_equal(&change->shard, &orr_node_self(node)->shard->id)) {
        return ORR_MERGE_KNOWN;
    }
    work(node, change, out);
    return ORR_MERGE_CHANGED;
}

static OrrMerge
apply_change(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    switch (change->type) {
    case ORR_MAP_MEET:
        orr_node_add_meet(node, &change->address, true);
        node->housekeeping_at = node->now.mono_ns;
        return ORR_MERGE_CHANGED;
    case ORR_MAP_JOIN:
        return admit(node, &change->member, out);
    case ORR_MAP_MEMBER:
        return merge_member(node, &change->member);
    case ORR_MAP_FORGET:
        return forget(node, &change->forget, out);
    case ORR_MAP_REPLICATE:
        return replicate(node, &change->member, out);
    case ORR_MAP_VOTERS:
        return orr_members_name_voters(node->context.members, change->voters.ids,
                                       change->voters.count, change->voters.previous,
                                       change->voters.previous_count);
    case ORR_MAP_PRIMARY:
        return apply_primary(node, change, out);
    case ORR_MAP_EPOCH:
        note_epoch(node, change->epoch);
        return ORR_MERGE_CHANGED;
    case ORR_MAP_SLOTS:
    case ORR_MAP_MOVE_COMMIT:
        return apply_claims(node, change, out);
    case ORR_MAP_MOVE_OPEN:
        return apply_move(node, node->map_workers->open[change->move.way], change, out);
    case ORR_MAP_MOVE_ABORT:
        return apply_move(node, node->map_workers->abort[change->move.way], change, out);
    case ORR_MAP_ERA:
        if (!orr_id_equal(&change->shard, &orr_node_self(node)->shard->id)) {
            return ORR_MERGE_KNOWN;
        }
        node->map_workers->era(node, change, out);
        return ORR_MERGE_CHANGED;
    case ORR_MAP_PLAN:
        node->map_workers->plan(node, change, out);
        return ORR_MERGE_CHANGED;
    }
    g_assert_not_reached();
}

OrrMerge
orr_map_apply(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    OrrMerge verdict = apply_change(node, change, out);

    orr_node_note_new_voters(node, false);
    return verdict;
}
