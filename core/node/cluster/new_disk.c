#include "node/cluster/new_disk.h"

#include "base/like.h"
#include "election/kinds.h"
#include "node/internal.h"

static bool
runs_epoch_vote(const OrrNode *node)
{
    return node->election->kind == &orr_election_epoch_vote &&
           !orr_imitates(&node->config.settings);
}

void
orr_new_disk_on_pulse(OrrNode *node, const OrrMember *peer, const OrrPulse *pulse)
{
    OrrContext *context = &node->context;

    /* A voter stores the number of voters only after its recovery. */
    if (node->saved.voters == 0 && !context->may_be_wiped && peer->pulse_at == 0 &&
        (pulse->flags & ORR_PULSE_FOUNDING) == 0 && pulse->log.id == 0 &&
        runs_epoch_vote(node) && !orr_node_forms_cluster_with(node, pulse)) {
        context->may_be_wiped = true;
        context->joined_ns = node->now.mono_ns;
        context->is_recovering = true;
    }
}

/* A dead process grants no lease, so it supports no other majority. */
static bool
is_unheard(const OrrNode *node, const OrrMember *member)
{
    return member != orr_node_self(node) &&
           orr_members_is_voter(node->context.members, member) &&
           member->probe.known_map_at == 0 && member->probe.refused_since == 0;
}

static bool
has_heard_enough(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    uint32_t others =
        orr_members_voters(members) - orr_members_is_voter(members, members->self);
    uint32_t unheard = 0;

    for (size_t i = 0; i < members->count; i++) {
        unheard += is_unheard(node, members->list[i]);
    }
    return unheard == 0 || 2 * unheard < others;
}

/* A restored node has a stricter rule. */
static bool
is_recovering(const OrrNode *node)
{
    return node->context.is_recovering && node->context.restore_stage != ORR_RESTORE_ASKS_MAP;
}

static bool
has_recovered(const OrrNode *node)
{
    return !orr_node_misses_members(node) &&
           (orr_node_is_alone(node) || (orr_detector_synced(node->detector) &&
                                        !node->slots.changed && has_heard_enough(node)));
}

void
orr_new_disk_settle(OrrNode *node)
{
    if (is_recovering(node) && (!runs_epoch_vote(node) || has_recovered(node))) {
        node->context.is_recovering = false;
        node->change++;
    }
}

const OrrMember *
orr_new_disk_awaited(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    if (!is_recovering(node) || !orr_members_is_voter(members, members->self)) {
        return NULL;
    }
    for (size_t i = 0; i < members->count; i++) {
        if (is_unheard(node, members->list[i])) {
            return members->list[i];
        }
    }
    return NULL;
}

void
orr_new_disk_warn(OrrNode *node, OrrEffects *out)
{
    const OrrMember *awaited = orr_new_disk_awaited(node);
    char ip[ORR_ADDRESS_TEXT_SIZE];
    char text[2 * ORR_TRACE_TEXT_MAX];

    if (awaited == NULL || orr_member_answers(awaited) || orr_node_awaits_seeds(node) ||
        orr_address_compare(&awaited->address, &node->meets.awaited_told) == 0) {
        return;
    }
    node->meets.awaited_told = awaited->address;
    if (orr_address_compare(&awaited->address, &node->config.address) == 0) {
        orr_node_warn(node, "waits for the former voter at its own address: forget that id",
                      out);
        return;
    }
    orr_address_format_ip(&awaited->address, ip);
    g_snprintf(text, sizeof text,
               "waits for the voter %s port %u: start it, or stop and forget it", ip,
               awaited->address.port);
    orr_node_warn(node, text, out);
}
