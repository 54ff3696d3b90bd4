/* apply.c - the conditions and the effect of each type of entry. */
#include "map/map.h"

static OrrMapEntryVerdict
unless_outdated(bool holds)
{
    return holds ? ORR_MAP_ENTRY_ACCEPTED : ORR_MAP_ENTRY_OUTDATED;
}

/* The proposer's shard, if the proposer is its primary in the epoch that it names. */
static OrrClusterShard *
led_shard(const OrrClusterMap *map, const OrrMapEntry *entry)
{
    OrrClusterShard *shard = orr_cluster_map_shard(map, &entry->shard);

    return shard != NULL && shard->record.epoch == entry->epoch &&
                   orr_id_equal(&shard->record.primary, &entry->proposer)
               ? shard
               : NULL;
}

/* A commit relies on the two processes that made the copy, so it ends with either of them. */
static void
close_moves(OrrClusterMap *map, const OrrId *shard)
{
    for (guint i = map->moves->len; i-- > 0;) {
        const OrrClusterMove *move = &g_array_index(map->moves, OrrClusterMove, i);

        if (orr_id_equal(&move->source, shard) || orr_id_equal(&move->target, shard)) {
            g_array_remove_index(map->moves, i);
        }
    }
}

static void
claim(OrrClusterMap *map, const OrrSlotsRecord *record)
{
    map->epoch = MAX(map->epoch, record->version);
    (void)orr_slotmap_claim(map->slots, record);
}

/* Members */

static void
add_shard(OrrClusterMap *map, const OrrMapEntry *entry)
{
    OrrClusterShard *shard = orr_cluster_map_add(map->shards, &entry->shard);
    OrrBytes parts = entry->parts;
    OrrMapEntryPart part;

    shard->record =
        (OrrShardRecord){entry->shard, entry->proposer, entry->epoch, entry->offset};
    shard->reign = map->index;
    shard->settled = true;
    map->epoch = MAX(map->epoch, entry->epoch);
    while (orr_map_entry_next_part(&parts, &part)) {
        for (uint16_t slot = part.seen.range.first; slot <= part.seen.range.last; slot++) {
            OrrSlotView view = orr_slotmap_get(map->slots, slot);

            if (orr_id_is_none(&view.shard)) {
                claim(map, &(OrrSlotsRecord){entry->shard,
                                             MAX(part.version, view.version + 1),
                                             {slot, slot}});
            }
        }
    }
}

/* JOIN names the previous process, so a late one cannot displace the JOIN of a later process.
 */
static OrrMapEntryVerdict
join(OrrClusterMap *map, const OrrMapEntry *entry)
{
    OrrClusterMember *member = orr_cluster_map_member(map, &entry->proposer);
    OrrClusterShard *shard = orr_cluster_map_shard(map, &entry->shard);
    bool brings_shard =
        shard == NULL && (entry->flags & ORR_MAP_ENTRY_LEADS) != 0 && entry->epoch > 0;

    if (entry->number != (member != NULL ? member->process : 0) || entry->process == 0 ||
        entry->process == entry->number || orr_id_is_none(&entry->proposer) ||
        orr_id_is_none(&entry->shard)) {
        return ORR_MAP_ENTRY_VOID;
    }
    if ((member == NULL && map->members->len >= ORR_CLUSTER_MEMBERS_MAX) ||
        (brings_shard && map->shards->len >= ORR_CLUSTER_SHARDS_MAX)) {
        return ORR_MAP_ENTRY_FULL;
    }
    shard = member != NULL ? orr_cluster_map_shard(map, &member->shard) : shard;
    if (shard != NULL && orr_id_equal(&shard->record.primary, &entry->proposer)) {
        shard->consents = false;
        close_moves(map, &shard->record.shard);
    }
    orr_cluster_map_remove(map->forgotten, &entry->proposer);
    member = orr_cluster_map_add(map->members, &entry->proposer);
    *member = (OrrClusterMember){
        .id = entry->proposer, .shard = entry->shard, .process = entry->process};
    if (brings_shard) {
        add_shard(map, entry);
    }
    return ORR_MAP_ENTRY_ACCEPTED;
}

/* Nodes refuse the frames of a forgotten member. So the others must be a majority of the
 * present voters, of the previous ones and of those that the leader wishes. */
static bool
has_majorities_without(const OrrClusterMap *map, const OrrId *gone)
{
    size_t all[3] = {0};
    size_t left[3] = {0};

    for (size_t i = 0; i < map->voters.count; i++) {
        const OrrRaftMember *voter = &map->voters.member[i];
        bool stays =
            !orr_id_equal(&voter->id, gone) && orr_cluster_map_member(map, &voter->id) != NULL;
        bool counts[3] = {voter->disk != 0, map->voters.joint && voter->old_disk != 0,
                          voter->part == ORR_RAFT_VOTER};

        for (size_t set = 0; set < 3; set++) {
            all[set] += counts[set];
            left[set] += counts[set] && stays;
        }
    }
    for (size_t set = 0; set < 3; set++) {
        if (left[set] < all[set] && left[set] <= all[set] / 2) {
            return false;
        }
    }
    return true;
}

static bool
is_owner(const OrrClusterMap *map, const OrrClusterMember *member)
{
    const OrrClusterShard *shard = orr_cluster_map_shard(map, &member->shard);

    return shard != NULL && orr_id_equal(&shard->record.primary, &member->id) &&
           orr_slotmap_count(map->slots, &member->shard) > 0;
}

static bool
takes_last_member(const OrrClusterMap *map, const OrrMapEntry *entry, const OrrId *id)
{
    return (entry->flags & ORR_MAP_ENTRY_NOT_LAST) != 0 &&
           orr_cluster_map_is_last_member(map, id);
}

static void
note_forgotten(OrrClusterMap *map, const OrrMapEntry *entry)
{
    OrrClusterForgotten *row = orr_cluster_map_add(map->forgotten, &entry->subject);
    const OrrClusterForgotten *rows = (const void *)map->forgotten->data;
    guint oldest = 0;

    *row = (OrrClusterForgotten){entry->subject, entry->number, map->index};
    if (map->forgotten->len > ORR_CLUSTER_FORGOTTEN_MAX) {
        for (guint i = 1; i < map->forgotten->len; i++) {
            oldest = rows[i].index < rows[oldest].index ? i : oldest;
        }
        g_array_remove_index(map->forgotten, oldest);
    }
}

static OrrMapEntryVerdict
forget(OrrClusterMap *map, const OrrMapEntry *entry)
{
    OrrClusterMember *member = orr_cluster_map_member(map, &entry->subject);

    if (orr_id_equal(&entry->subject, &entry->proposer)) {
        return ORR_MAP_ENTRY_NOT_ALLOWED;
    }
    if (member == NULL) {
        note_forgotten(map, entry);
        return ORR_MAP_ENTRY_ACCEPTED;
    }
    if (((entry->flags & ORR_MAP_ENTRY_NO_OWNER) != 0 && is_owner(map, member)) ||
        takes_last_member(map, entry, &member->id)) {
        return ORR_MAP_ENTRY_OUTDATED;
    }
    if (!has_majorities_without(map, &member->id)) {
        /* An abandoned FORGET may have marked the only member that can take the vote. */
        orr_cluster_map_member(map, &entry->proposer)->retiring = false;
        member->retiring = true;
        return ORR_MAP_ENTRY_VOTER_NEEDED;
    }
    orr_cluster_map_remove(map->members, &entry->subject);
    note_forgotten(map, entry);
    return ORR_MAP_ENTRY_ACCEPTED;
}

/* True if the primary of that shard has itself become a replica in another one. */
static bool
is_abandoned(OrrClusterMap *map, const OrrId *id)
{
    const OrrClusterShard *shard = orr_cluster_map_shard(map, id);
    const OrrClusterMember *primary =
        shard != NULL ? orr_cluster_map_member(map, &shard->record.primary) : NULL;

    return primary != NULL && !orr_id_equal(&primary->shard, id);
}

static OrrMapEntryVerdict
replicate(OrrClusterMap *map, const OrrMapEntry *entry)
{
    const OrrClusterShard *own = orr_cluster_map_shard(map, &entry->shard);
    bool leads = own != NULL && orr_id_equal(&own->record.primary, &entry->proposer);

    if (orr_id_is_none(&entry->subject) || is_abandoned(map, &entry->subject) ||
        (leads && orr_slotmap_count(map->slots, &entry->shard) > 0)) {
        return ORR_MAP_ENTRY_NOT_ALLOWED;
    }
    if (takes_last_member(map, entry, &entry->proposer)) {
        return ORR_MAP_ENTRY_OUTDATED;
    }
    if (leads) {
        close_moves(map, &entry->shard);
    }
    orr_cluster_map_member(map, &entry->proposer)->shard = entry->subject;
    return ORR_MAP_ENTRY_ACCEPTED;
}

/* Primaries */

static void
end_reign(OrrClusterMap *map, OrrClusterShard *shard)
{
    if (shard->settled) {
        shard->predecessor = shard->record.primary;
    } else if (!shard->fenced && !orr_id_equal(&shard->predecessor, &shard->record.primary)) {
        shard->predecessor = ORR_ID_NONE;
    }
    shard->reign = map->index;
    shard->settled = false;
    shard->fenced = false;
    shard->consents = false;
    close_moves(map, &shard->record.shard);
}

static void
begin_epoch(OrrClusterMap *map, OrrClusterShard *shard, const OrrMapEntry *entry)
{
    if (entry->type != ORR_MAP_ENTRY_BUMP) {
        shard->bumped_from = 0;
    } else if (shard->bumped_from == 0) {
        shard->bumped_from = shard->record.epoch;
    }
    map->epoch = MAX(map->epoch, entry->number) + 1;
    shard->record = (OrrShardRecord){entry->shard, entry->proposer, map->epoch, entry->offset};
    shard->consents = false;
    close_moves(map, &entry->shard);
}

static OrrMapEntryVerdict
replace_primary(OrrClusterMap *map, const OrrMapEntry *entry)
{
    OrrClusterShard *shard = orr_cluster_map_shard(map, &entry->shard);

    if (shard == NULL || shard->record.epoch != entry->epoch ||
        ((entry->flags & ORR_VOTE_CONSENT) != 0 &&
         !orr_cluster_map_has_consent(shard, entry->offset))) {
        return ORR_MAP_ENTRY_OUTDATED;
    }
    end_reign(map, shard);
    begin_epoch(map, shard, entry);
    return ORR_MAP_ENTRY_ACCEPTED;
}

static OrrMapEntryVerdict
fence(OrrClusterMap *map, const OrrMapEntry *entry)
{
    OrrClusterShard *shard = orr_cluster_map_shard(map, &entry->subject);

    if (shard != NULL && !shard->fenced && shard->reign == entry->number) {
        end_reign(map, shard);
        shard->fenced = true;
    }
    return unless_outdated(shard != NULL && shard->fenced);
}

/* Slots */

static bool
is_as_seen(const OrrClusterMap *map, const OrrSlotsRecord *seen)
{
    for (uint16_t slot = seen->range.first; slot <= seen->range.last; slot++) {
        OrrSlotView view = orr_slotmap_get(map->slots, slot);

        if (view.version != seen->version || !orr_id_equal(&view.shard, &seen->shard)) {
            return false;
        }
    }
    return true;
}

/* Slots leave a shard only when none of its primaries can serve them any more: the present one
 * has stopped before it proposed, or the shard is fenced. */
static bool
may_leave(const OrrClusterMap *map, const OrrMapEntry *entry, const OrrId *owner)
{
    const OrrClusterShard *shard = orr_cluster_map_shard(map, owner);

    if (shard == NULL) {
        return true; /* the slots are free, or their shard never had a primary */
    }
    if (shard->fenced) {
        return entry->type == ORR_MAP_ENTRY_SLOTS && shard->reign <= entry->number;
    }
    return shard == led_shard(map, entry) && shard->settled;
}

static OrrMapEntryVerdict
change_owners(OrrClusterMap *map, const OrrMapEntry *entry)
{
    uint64_t least = (entry->flags & ORR_MAP_ENTRY_NEW_EPOCH) != 0 ? map->epoch + 1 : 0;
    OrrMapEntryPart part;

    for (OrrBytes parts = entry->parts; orr_map_entry_next_part(&parts, &part);) {
        const OrrClusterShard *to = orr_cluster_map_shard(map, &part.to);

        if (!is_as_seen(map, &part.seen) ||
            (!orr_id_is_none(&part.to) &&
             (to == NULL || !orr_cluster_map_has_primary(map, to)))) {
            return ORR_MAP_ENTRY_OUTDATED;
        }
        if (!may_leave(map, entry, &part.seen.shard)) {
            return ORR_MAP_ENTRY_NOT_ALLOWED;
        }
    }
    for (OrrBytes parts = entry->parts; orr_map_entry_next_part(&parts, &part);) {
        claim(map, &(OrrSlotsRecord){part.to, MAX(part.version, least), part.seen.range});
    }
    return ORR_MAP_ENTRY_ACCEPTED;
}

/* Moves */

static OrrMapEntryVerdict
open_move(OrrClusterMap *map, const OrrMapEntry *entry)
{
    OrrClusterMove *move;

    if (orr_cluster_map_shard(map, &entry->subject) == NULL ||
        orr_cluster_map_move(map, &entry->name) != NULL) {
        return ORR_MAP_ENTRY_OUTDATED;
    }
    if (map->moves->len >= ORR_CLUSTER_MOVES_MAX) {
        return ORR_MAP_ENTRY_FULL;
    }
    move = orr_cluster_map_add(map->moves, &entry->name);
    *move = (OrrClusterMove){entry->name, entry->shard, entry->subject, ++map->epoch};
    return ORR_MAP_ENTRY_ACCEPTED;
}

/* A refused commit closes the move, too. */
static OrrMapEntryVerdict
close_move(OrrClusterMap *map, const OrrMapEntry *entry)
{
    if (orr_cluster_map_move(map, &entry->name) == NULL) {
        return ORR_MAP_ENTRY_OUTDATED;
    }
    orr_cluster_map_remove(map->moves, &entry->name);
    if (entry->type != ORR_MAP_ENTRY_MOVE_COMMIT) {
        return ORR_MAP_ENTRY_ACCEPTED;
    }
    /* Under lww, a member that the source has not stopped would go on accepting writes. */
    if (entry->number != 0 && entry->number != orr_cluster_map_roster(map, &entry->shard)) {
        return ORR_MAP_ENTRY_OUTDATED;
    }
    return change_owners(map, entry);
}

static OrrMapEntryVerdict
replace_plan(OrrClusterMap *map, const OrrMapEntry *entry)
{
    if (entry->number != map->plan_stamp || entry->bytes.size == 0) {
        return ORR_MAP_ENTRY_OUTDATED;
    }
    map->plan_stamp++;
    g_byte_array_set_size(map->plan, 0);
    g_byte_array_append(map->plan, entry->bytes.data, (guint)entry->bytes.size);
    return ORR_MAP_ENTRY_ACCEPTED;
}

/* An earlier primary may hold a lease of the present length until the shard is settled
 * (SHORTER_SETTLED in tests/models/lease_length.pml). */
static OrrMapEntryVerdict
change_lease(const OrrClusterMap *map, OrrClusterShard *shard, uint32_t lease_ms)
{
    if (lease_ms < orr_cluster_map_lease_ms(map, shard) && !shard->settled) {
        return ORR_MAP_ENTRY_OUTDATED;
    }
    shard->lease_ms = lease_ms;
    return ORR_MAP_ENTRY_ACCEPTED;
}

/* All entries */

static OrrMapEntryVerdict
apply_of_primary(OrrClusterMap *map, const OrrMapEntry *entry)
{
    OrrClusterShard *shard = led_shard(map, entry);
    bool resumes = entry->type == ORR_MAP_ENTRY_RESUME;

    if (shard == NULL || shard->fenced != resumes ||
        ((resumes || entry->type == ORR_MAP_ENTRY_SERVING) && shard->reign != entry->number)) {
        return ORR_MAP_ENTRY_OUTDATED;
    }
    if (entry->type == ORR_MAP_ENTRY_MOVE_OPEN) {
        return open_move(map, entry);
    }
    if (entry->type == ORR_MAP_ENTRY_LEASE) {
        return change_lease(map, shard, (uint32_t)CLAMP(entry->number, 1, UINT32_MAX));
    }
    if (resumes) {
        end_reign(map, shard);
    } else if (entry->type == ORR_MAP_ENTRY_SERVING) {
        shard->settled = true;
    } else if (entry->type == ORR_MAP_ENTRY_BUMP) {
        begin_epoch(map, shard, entry);
    } else if (entry->type == ORR_MAP_ENTRY_CONSENT) {
        shard->consents = entry->number != 0;
        shard->consent_offset = entry->offset;
    } else {
        shard->era = entry->number;
    }
    return ORR_MAP_ENTRY_ACCEPTED;
}

static OrrMapEntryVerdict
apply_of_member(OrrClusterMap *map, const OrrMapEntry *entry)
{
    switch (entry->type) {
    case ORR_MAP_ENTRY_FORGET:
        return forget(map, entry);
    case ORR_MAP_ENTRY_REPLICATE:
        return replicate(map, entry);
    case ORR_MAP_ENTRY_PRIMARY:
        return replace_primary(map, entry);
    case ORR_MAP_ENTRY_FENCE:
        return fence(map, entry);
    case ORR_MAP_ENTRY_BUMP:
    case ORR_MAP_ENTRY_SERVING:
    case ORR_MAP_ENTRY_RESUME:
    case ORR_MAP_ENTRY_MOVE_OPEN:
    case ORR_MAP_ENTRY_ERA:
    case ORR_MAP_ENTRY_CONSENT:
    case ORR_MAP_ENTRY_LEASE:
        return apply_of_primary(map, entry);
    case ORR_MAP_ENTRY_SLOTS:
        return change_owners(map, entry);
    case ORR_MAP_ENTRY_MOVE_COMMIT:
    case ORR_MAP_ENTRY_MOVE_ABORT:
        return close_move(map, entry);
    case ORR_MAP_ENTRY_PLAN:
        return replace_plan(map, entry);
    case ORR_MAP_ENTRY_FOUND:
    case ORR_MAP_ENTRY_JOIN:
    case ORR_MAP_ENTRY_TYPES:
        break;
    }
    return ORR_MAP_ENTRY_NOT_ALLOWED;
}

OrrMapEntryVerdict
orr_cluster_map_apply(OrrClusterMap *map, uint64_t index, const OrrMapEntry *entry)
{
    OrrClusterMember *member = orr_cluster_map_member(map, &entry->proposer);
    OrrMapEntryVerdict verdict;

    g_assert(index > map->index);
    map->index = index;
    if (entry->type == ORR_MAP_ENTRY_FOUND) {
        return index == ORR_CLUSTER_FOUND_INDEX && orr_cluster_map_decode(map, entry->bytes)
                   ? ORR_MAP_ENTRY_ACCEPTED
                   : ORR_MAP_ENTRY_VOID;
    }
    if (entry->type == ORR_MAP_ENTRY_JOIN) {
        return join(map, entry);
    }
    if (member == NULL || entry->process == 0 || entry->process != member->process ||
        entry->ticket <= member->ticket) {
        return ORR_MAP_ENTRY_VOID;
    }
    verdict = orr_id_equal(&member->shard, &entry->shard) ? apply_of_member(map, entry)
                                                          : ORR_MAP_ENTRY_OUTDATED;
    member = orr_cluster_map_member(map, &entry->proposer); /* FORGET moves the rows */
    member->ticket = entry->ticket;
    member->verdict = verdict;
    return verdict;
}
