/* lost_config.c - a node notices that its CONFIG file was lost, damaged or old.
 *
 * CONFIG lists the other members and their slots. Without it a node seems to be alone, and the
 * slots of the others seem to be free. Two such nodes agree with each other, and still lack the
 * rest. So STATE has the ids of the members, and the node misses those that it has not found
 * again. A peer that has seen a member leave since then vouches that the others are gone.
 *
 * Files of earlier releases lack the ids. Only the number of voters, the node's own shard and
 * its seeds then show that it had peers. */
#include "node/base/coordinator.h"
#include "node/internal.h"
#include "slotmap/runs.h"
#include "wire/bytes.h"

/* Of a large cluster, STATE has the first ids of the own shard, and the first of the rest. */
static size_t
list_ids(const OrrMembers *members, OrrId *ids)
{
    size_t mates = 0;
    size_t count = 0;

    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];
        bool is_mate = member->shard == members->self->shard;

        if (member != members->self && orr_member_counts(member) &&
            (is_mate ? mates : count - mates) < ORR_SAVED_PEERS_MAX / 2) {
            ids[count++] = member->id;
            mates += is_mate;
        }
    }
    return count;
}

void
orr_node_save_peers(OrrNode *node, OrrEffects *out)
{
    OrrId ids[ORR_SAVED_PEERS_MAX];
    size_t count;

    if (orr_node_misses_members(node)) {
        return;
    }
    count = list_ids(node->context.members, ids);
    if (orr_persist_peers(node->persist, ids, count, &node->context)) {
        orr_persist_write(node->persist, node->now, out);
    }
}

static void
drop_found(OrrNode *node)
{
    OrrMissing *missing = &node->saved.missing;
    size_t kept = 0;

    for (size_t i = 0; i < missing->count; i++) {
        if (orr_members_find(node->context.members, &missing->ids[i]) == NULL) {
            missing->ids[kept++] = missing->ids[i];
        }
    }
    missing->count = kept;
}

void
orr_node_check_config(OrrNode *node, const OrrSavedState *saved)
{
    const OrrMembers *members = node->context.members;
    OrrMissing *missing = &node->saved.missing;
    OrrReader reader = {saved->peers.ids, false};
    bool lacks_file = saved->found && saved->file_count > 0 && saved->others.size == 0;

    *missing = (OrrMissing){.listed_ms = saved->peers.listed_ms};
    while (reader.rest.size >= ORR_ID_SIZE && missing->count < ORR_SAVED_PEERS_MAX) {
        missing->ids[missing->count++] = orr_take_id(&reader);
    }
    drop_found(node);
    node->context.shrunk_ms = missing->count == 0 ? saved->peers.shrunk_ms : 0;
    node->meets.lacks_config = lacks_file || missing->count > 0;
    node->saved.counting = members->counting;
    /* The other voters rely on what this one knew of the map, and a peer may know less. */
    node->context.is_recovering |= missing->count > 0;
}

bool
orr_node_misses_members(const OrrNode *node)
{
    return node->saved.missing.count > 0;
}

bool
orr_node_misses_member(const OrrNode *node, const OrrId *id)
{
    for (size_t i = 0; i < node->saved.missing.count; i++) {
        if (orr_id_equal(&node->saved.missing.ids[i], id)) {
            return true;
        }
    }
    return false;
}

static void
end_search(OrrNode *node)
{
    node->saved.missing.count = 0;
    node->saved.members_at = node->now.mono_ns;
    node->context.members->change++;
}

/* The next start must not miss a member that has left. */
static void
note_departure(OrrNode *node, int64_t at_ms, OrrEffects *out)
{
    node->context.shrunk_ms = MAX(node->context.shrunk_ms, at_ms);
    orr_node_save_peers(node, out);
    (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
}

void
orr_node_follow_peers(OrrNode *node, OrrEffects *out)
{
    size_t before = node->saved.counting;

    node->saved.counting = node->context.members->counting;
    if (orr_node_misses_members(node)) {
        drop_found(node);
        if (!orr_node_misses_members(node)) {
            end_search(node);
        }
    } else if (node->saved.counting < before) {
        note_departure(node, node->context.cluster_ms, out);
    }
}

static void
give_up_missing(OrrNode *node, int64_t at_ms, OrrEffects *out)
{
    node->saved.missing.are_gone = true;
    end_search(node);
    note_departure(node, at_ms, out);
}

void
orr_node_compare_peers(OrrNode *node, const OrrPulse *pulse, OrrEffects *out)
{
    if (orr_node_misses_members(node) && pulse->shrunk_ms != 0 &&
        pulse->shrunk_ms >= node->saved.missing.listed_ms &&
        pulse->members_digest == orr_members_digest(node->context.members)) {
        give_up_missing(node, pulse->shrunk_ms, out);
    }
}

void
orr_node_give_up_missing_members(OrrNode *node, OrrEffects *out)
{
    node->meets.lacks_config = false;
    if (orr_node_misses_members(node)) {
        give_up_missing(node, node->context.cluster_ms, out);
    }
}

bool
orr_node_has_lost_map(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    return node->coordinator->decides_alone(node) &&
           (orr_node_misses_members(node) ||
            (members->voters_once > 0 && (2 * members->counting <= node->saved.voters ||
                                          !orr_slotmap_has_all_claims(node->context.slotmap))));
}

bool
orr_node_has_lost_peers(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    /* With a log, the stored number is that of all members. */
    bool has_all_of_log = members->voters_named && node->saved.voters > 0 &&
                          members->counting >= node->saved.voters;

    return orr_node_misses_members(node) ||
           (node->meets.lacks_config && !has_all_of_log &&
            !orr_detector_synced(node->detector) &&
            (orr_node_has_lost_map(node) || orr_node_has_other_seeds(node) ||
             !orr_node_is_primary(node) || !node->coordinator->decides_alone(node)));
}
