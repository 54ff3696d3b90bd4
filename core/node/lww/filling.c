/* filling.c - a new or readmitted member of lww fetches its shard's data before it takes
 * writes. */
#include "membership/staleness.h"
#include "node/data/copies.h"
#include "node/lww/inside.h"

#define LISTEN_MAX_NS (500 * ORR_NS_PER_MS)

bool
orr_node_lww_lacks_data(const OrrNode *node)
{
    return node->lww.machine != NULL &&
           (node->lww.inside->filling || node->lww.inside->may_be_restored ||
            orr_lww_is_rebuilding(node->lww.machine));
}

/* A node without its disk has the slots of its configuration, which may have moved since. */
static bool
may_have_old_slots(const OrrNode *node)
{
    return !node->context.members->voters_named && node->config.slot_range_count > 0 &&
           !orr_detector_synced(node->detector) && !orr_node_is_alone(node);
}

/* The probes of a primary that has restarted arrive before its status. The offset of another
 * member proves nothing, because it may be from a history that a failover has ended. */
static bool
has_restarted_primary_ahead(const OrrNode *node)
{
    const OrrMember *primary =
        orr_members_primary_of(node->context.members, orr_node_self(node)->shard);
    const OrrLwwMate *mate = primary != NULL ? orr_node_lww_mate(node, &primary->id) : NULL;

    return mate != NULL && mate->incarnation < primary->incarnation &&
           orr_member_can(primary, ORR_CAN_LWW) &&
           primary->offset > orr_node_lww_offset(node) &&
           node->now.mono_ns - primary->pulse_at < node->config.settings.node_timeout_ns;
}

/* All members of one era have the same offset. So if other nodes have seen a greater one, this
 * member is from a backup or has missed its ban, and a silent mate may have a later era. */
static bool
may_have_missed_era(const OrrNode *node)
{
    const OrrLwwInside *self = node->lww.inside;
    OrrShard *shard = orr_node_self(node)->shard;

    if (orr_node_lww_offset(node) >= orr_required_offset(shard) &&
        !has_restarted_primary_ahead(node)) {
        return false;
    }
    for (guint i = 0; i < self->mates->len; i++) {
        const OrrLwwMate *mate = &g_array_index(self->mates, OrrLwwMate, i);
        const OrrMember *member = orr_members_find(node->context.members, &mate->id);

        if (member != NULL &&
            (!orr_member_answers(member) || mate->incarnation < member->incarnation)) {
            return !self->filling || self->refills; /* An empty member does not wait. */
        }
    }
    orr_require_offset(shard, orr_node_lww_offset(node));
    return false;
}

/* Only a mate that the machine itself has heard in this era counts as a source. */
void
orr_era_update_filling(OrrNode *node, OrrEffects *out)
{
    OrrLwwInside *self = node->lww.inside;
    OrrLww *machine = node->lww.machine;
    bool has_source = false;
    bool has_all = true; /* of every mate; then there is nothing more to fetch */
    OrrLwwPeerView peer;

    node->era.is_outdated = machine != NULL && may_have_missed_era(node);
    self->may_be_restored =
        machine != NULL &&
        (self->may_be_restored || orr_lww_has_lost_log(node) || orr_restored_is_waiting(node));
    node->era.is_catching_up =
        self->may_be_restored || (node->era.is_catching_up && self->sync_op != 0);
    if (!(self->filling || self->may_be_restored) || self->was_forgotten || self->doubts_era ||
        orr_lww_awaits_log(node) || may_have_old_slots(node) || orr_restored_is_waiting(node) ||
        orr_node_has_lost_peers(node)) {
        return;
    }
    for (size_t i = 0; orr_lww_peer(machine, i, &peer) == ORR_OK; i++) {
        const OrrLwwMate *mate = orr_node_lww_mate(node, &peer.id);
        bool heard =
            peer.heard_ns != ORR_NEVER && mate != NULL && mate->era == self->era.number;

        has_source |= heard && (mate->flags & ORR_ERA_FILLING) == 0;
        has_all &= heard && orr_lww_covers(machine, orr_array_bytes(mate->token)) == ORR_OK;
    }
    if (has_all ||
        (has_source && orr_lww_covers(machine, orr_array_bytes(self->needed)) == ORR_OK)) {
        self->filling = self->refills = self->may_be_restored = false;
        orr_era_log(node);
        orr_era_sync(node, out); /* The fetched data are older than `appendfsync` may lose. */
        if (has_source && orr_keyspace_count(node->keyspace) > 0) {
            orr_node_clear_loss(node, out);
        }
    }
}

/* This node may have had a status from the mate before its own restart. */
static bool
may_have_data(const OrrLwwInside *self, const OrrLwwMate *mate, const OrrMember *member)
{
    if (mate->incarnation == 0) {
        return member->probe.answered != 0 && member->probe.merged_at != 0;
    }
    return mate->era == self->era.number && (mate->flags & ORR_ERA_FILLING) == 0 &&
           mate->incarnation >= member->incarnation;
}

/* A status may wait for a slow disk, but the answers to probes do not. */
static bool
has_living_source(const OrrNode *node)
{
    const OrrLwwInside *self = node->lww.inside;

    for (guint i = 0; i < self->mates->len; i++) {
        const OrrLwwMate *mate = &g_array_index(self->mates, OrrLwwMate, i);
        const OrrMember *member = orr_members_find(node->context.members, &mate->id);

        if (member != NULL && may_have_data(self, mate, member) &&
            node->now.mono_ns - member->probe.answered <
                node->config.settings.node_timeout_ns) {
            return true;
        }
    }
    return node->now.mono_ns - self->source_at < node->config.settings.node_timeout_ns;
}

/* A node that has forgotten this one still greets it as a seed, but answers none of its probes.
 */
static bool
has_answer_with_same_slots(const OrrMembers *members)
{
    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (member != members->self && member->probe.had_same_slots &&
            member->probe.answered != 0) {
            return true;
        }
    }
    return false;
}

/* Only the members of the shard know whether it still runs lww. */
static bool
awaits_status(const OrrNode *node)
{
    const GArray *mates = node->lww.inside->mates;
    bool is_any_alive = false;

    for (guint i = 0; i < mates->len; i++) {
        const OrrLwwMate *mate = &g_array_index(mates, OrrLwwMate, i);
        const OrrMember *member = orr_members_find(node->context.members, &mate->id);

        if (mate->incarnation != 0) {
            return false;
        }
        is_any_alive |= member != NULL && member->state == ORR_MEMBER_ALIVE;
    }
    return is_any_alive;
}

static bool
has_answered(const OrrMembers *members, const OrrMember *member, const void *context)
{
    (void)context;
    return member == members->self || member->probe.answered != 0;
}

/* The answers of a node with another `hash-slot-by` are refused, and so would be its writes. */
static void
confirm_hash_slots(OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (const OrrMember *mate = members->self->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        if (orr_copies_is_copy(node, mate) && mate->state != ORR_MEMBER_FAILED &&
            !has_answered(members, mate, NULL)) {
            return;
        }
    }
    if (orr_node_is_alone(node) || orr_members_agree(members, has_answered, NULL)) {
        orr_persist_accept_hash_slots(node->persist);
        orr_persist_write(node->persist, node->now, node->out);
    }
}

/* A member from a snapshot of its disk, or from a disk that has lied about a sync, may have
 * slots that have moved since. Any member may have been forgotten, and have missed a change to
 * async. Only other nodes know, so it listens for a moment after its start. */
void
orr_era_update_listening(OrrNode *node)
{
    OrrLwwInside *self = node->lww.inside;

    if (orr_persist_has_new_hash_slots(node->persist)) {
        confirm_hash_slots(node);
    }
    if (self->listens_until == 0) {
        self->listens_until =
            node->now.mono_ns + MIN(2 * orr_heartbeat_ns(&node->context), LISTEN_MAX_NS);
    }
    if (self->listens_until == ORR_NEVER) {
        return;
    }
    if (node->lww.machine == NULL || orr_node_is_alone(node) ||
        node->now.mono_ns >= self->listens_until ||
        (has_answer_with_same_slots(node->context.members) && !awaits_status(node))) {
        self->listens_until = ORR_NEVER;
    }
    if (node->era.is_listening && self->listens_until == ORR_NEVER) {
        orr_node_unpark(node);
    }
    node->era.is_listening = self->listens_until != ORR_NEVER;
}

/* A member without the data sends clients to one that has them, as long as there is one. */
OrrWrites
orr_era_decide_writes(const OrrNode *node, uint8_t flags)
{
    if (node->lww.machine == NULL) {
        return ORR_WRITES_AS_PRIMARY;
    }
    if (orr_node_has_duplicate(node)) {
        return ORR_WRITES_NEVER; /* The other members would take the writes of only one. */
    }
    if ((node->lww.inside->filling || node->lww.inside->may_be_restored) &&
        orr_lww_awaits_log(node)) {
        return ORR_WRITES_NEVER; /* it may have lost the news that slots have moved */
    }
    if (((flags & ORR_ERA_FILLING) != 0 && has_living_source(node)) || node->era.is_outdated ||
        orr_restored_is_waiting(node) || orr_node_has_lost_peers(node) ||
        node->era.is_listening || orr_persist_has_new_hash_slots(node->persist)) {
        return ORR_WRITES_NEVER;
    }
    return (flags & ORR_ERA_WANTS_LWW) != 0 && !node->lww.inside->promised &&
                   !node->lww.inside->doubts_era && !node->data.log_file.closing
               ? ORR_WRITES_ALWAYS
               : ORR_WRITES_AS_PRIMARY;
}
