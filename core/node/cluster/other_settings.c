#include "node/cluster/other_settings.h"

#include "node/internal.h"

void
orr_node_compare_settings(OrrNode *node, OrrMember *peer, const OrrPulse *pulse,
                          OrrEffects *out)
{
    const OrrSettings *settings = &node->config.settings;
    bool tells = (peer->capabilities & (ORR_CAN_HASH_BY_KEY | ORR_CAN_HASH_BY_FIELD)) != 0;
    bool all_vote = (pulse->more_flags & ORR_PULSE_ALL_VOTE) != 0;
    bool keeps_data = tells && (pulse->more_flags & ORR_PULSE_IS_CACHE) == 0;
    bool has_other_voters = tells && !node->context.members->voters_named &&
                            all_vote != (settings->voters == ORR_VOTERS_ALL);

    if (pulse->voters_state == ORR_VOTERS_UNKNOWN) {
        return; /* The pulse lacks its optional fields. */
    }
    if (has_other_voters && !peer->probe.has_other_voters) {
        orr_node_trace(node, ORR_TRACE_NOTE, &peer->id,
                       "has another `voters`: no replica replaces a primary that differs", out);
    }
    if (keeps_data && !peer->probe.keeps_data && orr_node_may_lose_data(node)) {
        orr_node_trace(node, ORR_TRACE_NOTE, &peer->id,
                       "is no cache: the slots of dead nodes are not taken over", out);
    }
    peer->probe.has_other_voters = has_other_voters;
    peer->probe.keeps_data = keeps_data;
}

bool
orr_node_has_member_with_data(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (member->probe.keeps_data && member->role != ORR_ROLE_WITNESS &&
            orr_member_counts(member)) {
            return true;
        }
    }
    return false;
}
