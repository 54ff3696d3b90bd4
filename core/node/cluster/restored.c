#include "node/cluster/restored.h"

#include "base/like.h"
#include "node/base/coordinator.h"

#define PROBES_MAX 64u /* A node asks this many unheard members in a heartbeat. */

void
orr_node_set_restored(OrrNode *node)
{
    if (node->life == ORR_LIFE_NEW && !orr_imitates(&node->config.settings)) {
        node->context.restore_stage = ORR_RESTORE_ASKS_MAP;
    }
}

bool
orr_node_is_restored(const OrrNode *node)
{
    return node->context.restore_stage != ORR_RESTORE_DONE;
}

bool
orr_restored_is_waiting(const OrrNode *node)
{
    return node->context.restore_stage >= ORR_RESTORE_ASKS_SHARD;
}

static void
enter(OrrNode *node, OrrRestoreStage stage)
{
    node->context.restore_stage = (uint8_t)stage;
    node->context.members->change++;
    node->change++;
}

void
orr_restored_begin(OrrNode *node, bool has_files)
{
    if (orr_node_is_restored(node)) {
        node->context.is_recovering = has_files;
        node->emptied.is_catching_up = true;
        node->emptied.has_backup = has_files;
        enter(node, has_files ? ORR_RESTORE_ASKS_MAP : ORR_RESTORE_CATCHES_UP);
    }
}

/* The first pulses of a peer lack the optional fields. Releases that cannot tell a stage
 * announce no `hash-slot-by` either. */
static bool
tells_stage(const OrrMember *peer, const OrrMessage *message)
{
    return message->pulse.voters_state != ORR_VOTERS_UNKNOWN ||
           (peer->capabilities & (ORR_CAN_HASH_BY_KEY | ORR_CAN_HASH_BY_FIELD)) == 0;
}

void
orr_restored_on_pulse(OrrNode *node, OrrMember *peer, const OrrMessage *message)
{
    const OrrPulse *pulse = &message->pulse;
    OrrProbe *probe = &peer->probe;

    if (!orr_restored_is_waiting(node) || message->type != ORR_MESSAGE_PONG ||
        pulse->probe < (uint64_t)node->context.boot_ns ||
        pulse->probe > (uint64_t)probe->sent || !tells_stage(peer, message)) {
        return;
    }
    probe->restore.has_answered = true;
    probe->restore.applied = pulse->log.applied;
    probe->restore.trusts_data = pulse->restore_stage < ORR_RESTORE_ASKS_SHARD;
    /* A peer with a Raft log confirms the map only through that log. */
    if (probe->known_map_at == node->now.mono_ns && pulse->log.id == 0) {
        probe->restore.has_same_map = true;
        probe->restore.confirms_map = pulse->restore_stage < ORR_RESTORE_ASKS_MAP;
    }
}

static bool
is_awaited(const OrrNode *node, const OrrMember *member)
{
    const OrrMember *self = orr_node_self(node);

    if (member == self || !orr_member_counts(member)) {
        return false;
    }
    if (node->context.restore_stage == ORR_RESTORE_ASKS_SHARD) {
        return member->shard == self->shard && member->role != ORR_ROLE_WITNESS &&
               !member->probe.restore.has_answered;
    }
    return node->coordinator->decides_alone(node) ? !member->probe.restore.has_same_map
                                                  : !member->probe.restore.has_answered;
}

const OrrMember *
orr_restored_awaited(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    const OrrMember *awaited = NULL;

    for (size_t i = 0; orr_restored_is_waiting(node) && i < members->count; i++) {
        if (is_awaited(node, members->list[i]) &&
            (awaited == NULL || orr_member_answers(awaited))) {
            awaited = members->list[i];
        }
    }
    return awaited;
}

static bool
do_most_other_voters_confirm(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    uint32_t others =
        orr_members_voters(members) - orr_members_is_voter(members, members->self);
    uint32_t confirming = 0;

    for (size_t i = 0; i < members->count; i++) {
        confirming += orr_members_is_voter(members, members->list[i]) &&
                      members->list[i]->probe.restore.confirms_map;
    }
    return 2 * confirming > others;
}

/* The copy may be older than all other members, which the seeds then name. That is not so for a
 * node that is alone because an operator has forgotten the others. */
static bool
have_all_answered(const OrrNode *node)
{
    return orr_restored_awaited(node) == NULL &&
           !(orr_node_is_alone(node) && !node->restored.has_known_members &&
             (orr_node_is_part_of_more(node) || orr_node_has_other_seeds(node)));
}

/* Members that have joined since the copy may be a majority. */
bool
orr_restored_has_heard_all(const OrrNode *node)
{
    return have_all_answered(node) && orr_node_has_listened(node);
}

static const OrrId *
unmet_mate(const OrrNode *node)
{
    return node->context.restore_stage == ORR_RESTORE_ASKS_SHARD &&
                   node->coordinator->unmet_mate != NULL
               ? node->coordinator->unmet_mate(node)
               : NULL;
}

static bool
has_trusted_primary(const OrrNode *node)
{
    const OrrMember *primary =
        orr_members_primary_of(node->context.members, orr_node_self(node)->shard);

    return primary != NULL && primary->probe.restore.trusts_data;
}

void
orr_restored_confirm_map(OrrNode *node)
{
    node->context.is_recovering = false;
    enter(node, ORR_RESTORE_ASKS_SHARD);
}

void
orr_restored_settle(OrrNode *node)
{
    if (!orr_restored_is_waiting(node) || node->life != ORR_LIFE_UP || node->slots.changed) {
        return;
    }
    if (node->context.restore_stage == ORR_RESTORE_ASKS_MAP &&
        node->coordinator->decides_alone(node) &&
        (do_most_other_voters_confirm(node) || orr_restored_has_heard_all(node))) {
        orr_restored_confirm_map(node);
    }
    if (node->context.restore_stage == ORR_RESTORE_ASKS_SHARD &&
        (has_trusted_primary(node) || (have_all_answered(node) && unmet_mate(node) == NULL))) {
        node->role.was_excluded |= node->era.kind->merges; /* It asks its mates for the era. */
        enter(node, ORR_RESTORE_CATCHES_UP);
    }
}

static void
ask_members(OrrNode *node, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;
    size_t asked = 0;

    for (size_t i = 0; i < members->count && asked < PROBES_MAX; i++) {
        if (is_awaited(node, members->list[i]) && members->list[i]->probe.awaiting == 0) {
            orr_detector_probe(node->detector, node->now.mono_ns, members->list[i], out);
            asked++;
        }
    }
}

static void
name_silent_member(OrrNode *node, OrrEffects *out)
{
    const OrrMember *awaited = orr_restored_awaited(node);
    const OrrId *id = awaited != NULL ? &awaited->id : unmet_mate(node);
    char name[MAX(ORR_ADDRESS_TEXT_SIZE, ORR_ID_HEX_SIZE + 1)];
    char text[2 * ORR_TRACE_TEXT_MAX];

    if (id == NULL || orr_id_equal(id, &node->restored.awaited_told) ||
        node->now.mono_ns - node->context.boot_ns < node->config.settings.node_timeout_ns) {
        return;
    }
    node->restored.awaited_told = *id;
    if (awaited != NULL) {
        orr_address_format_ip(&awaited->address, name);
        g_snprintf(text, sizeof text, "is restored, and waits for %s port %u", name,
                   awaited->address.port);
    } else {
        orr_id_format(id, name);
        g_snprintf(text, sizeof text, "is restored, and waits for %s", name);
    }
    orr_node_warn(node, text, out);
}

static bool
has_caught_up(const OrrNode *node)
{
    return !node->era.is_catching_up && node->role.fence != ORR_FENCE_BOOTING &&
           node->role.fence != ORR_FENCE_BEHIND;
}

static void
on_state_stored(void *owner, OrrStatus status, uint64_t argument, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;

    (void)argument;
    (void)now;
    if (status == ORR_OK && node->context.restore_stage == ORR_RESTORE_STORES) {
        enter(node, ORR_RESTORE_DONE);
        orr_node_trace(node, ORR_TRACE_NOTE, NULL, "is up to date after its restore", out);
    }
}

static void
store_map(OrrNode *node, OrrEffects *out)
{
    if (node->saved.members_change < node->restored.members_change) {
        node->saved.members_at = node->now.mono_ns;
    } else if (orr_persist_config_op(node->persist) == 0 &&
               !orr_persist_config_has_failed(node->persist)) {
        (void)orr_persist_commit(node->persist, node->now, on_state_stored, node, 0, out);
    }
}

void
orr_restored_keep_house(OrrNode *node, OrrEffects *out)
{
    if (orr_restored_is_waiting(node)) {
        node->restored.has_known_members |= !orr_node_is_alone(node);
        ask_members(node, out);
        name_silent_member(node, out);
    } else if (node->context.restore_stage == ORR_RESTORE_CATCHES_UP && has_caught_up(node)) {
        enter(node, ORR_RESTORE_STORES);
        node->restored.members_change = node->context.members->change;
    }
    if (node->context.restore_stage == ORR_RESTORE_STORES) {
        store_map(node, out);
    }
}
