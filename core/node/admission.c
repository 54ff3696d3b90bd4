#include "node/admission.h"

#include "membership/coverage.h"
#include "node/base/coordinator.h"
#include "node/base/proposals.h"
#include "node/cluster/stranded.h"

/* Only a probe is answered with a refusal, and a refusal is no probe: two nodes that refuse
 * each other would otherwise answer each other's answers for ever. A node that is up probes in
 * each heartbeat, so it learns soon enough that it is refused, whatever else it sends. */
static bool
deserves_refusal(const OrrNode *node, const OrrMessage *message)
{
    return message->type == ORR_MESSAGE_PING || message->type == ORR_MESSAGE_MEET ||
           (ORR_PLANTED(&node->config.settings, ANSWERS_ANSWERED) &&
            message->type != ORR_MESSAGE_REFUSAL);
}

static void
refuse(OrrNode *node, const OrrAddress *to, const OrrMessage *message, OrrRefusal why,
       const char *text, OrrEffects *out)
{
    OrrMessage refusal = {.type = ORR_MESSAGE_REFUSAL, .refusal = why};

    node->frames.refused++;
    if (node->frames.refused_traced_at == 0 ||
        node->now.mono_ns - node->frames.refused_traced_at >=
            node->config.settings.node_timeout_ns) {
        node->frames.refused_traced_at = node->now.mono_ns;
        orr_node_trace(node, ORR_TRACE_FRAME_REFUSED, &message->sender, text, out);
    }
    if (deserves_refusal(node, message)) {
        orr_sender_send(&node->sender, out, to, &refusal);
    }
}

static void
adopt_cluster(OrrNode *node, const OrrId *cluster, OrrEffects *out)
{
    node->sender.cluster = *cluster;
    orr_node_trace(node, ORR_TRACE_JOINED, cluster, NULL, out);
    orr_node_save_identity(node, out);
}

/* Of two clusters the lighter gives way. */
typedef enum Weight {
    WEIGHT_BLANK,    /* no slot has an owner */
    WEIGHT_FOUNDING, /* a node alone, or a few that were until lately */
    WEIGHT_SETTLED,
} Weight;

static Weight
weigh(bool blank, bool founding)
{
    if (blank) {
        return WEIGHT_BLANK;
    }
    return founding ? WEIGHT_FOUNDING : WEIGHT_SETTLED;
}

/* Below 0: this node's cluster gives way to the sender's; above 0: the other way; 0: neither.
 * Both sides come to the same, so that two who invite each other do not change places. */
static int
compare_clusters(OrrNode *node, const OrrMessage *message)
{
    uint8_t flags = message->pulse.flags;
    Weight ours = weigh(orr_slotmap_uncovered(node->context.slotmap) == ORR_SLOT_COUNT,
                        node->context.founding);
    Weight theirs = weigh((flags & ORR_PULSE_BLANK) != 0, (flags & ORR_PULSE_FOUNDING) != 0);

    if (ours != theirs) {
        return ours < theirs ? -1 : 1;
    }
    if (ours == WEIGHT_SETTLED) {
        return 0;
    }
    return orr_id_compare(&message->cluster, &node->sender.cluster) < 0 ? -1 : 1;
}

/* Whether the sender is here on an administrator's word: by a MEET, from either side, or as a
 * member that has gone over to another cluster, and asks the rest to follow. */
static bool
is_invited(OrrNode *node, const OrrAddress *from, const OrrMessage *message)
{
    const OrrMember *member = orr_members_find(node->context.members, &message->sender);

    switch ((int)message->type) {
    case ORR_MESSAGE_MEET:
        return true;
    case ORR_MESSAGE_PING:
    case ORR_MESSAGE_PONG:
        return orr_node_find_meet(node, from) != NULL ||
               (member != NULL && member->state != ORR_MEMBER_FORGOTTEN);
    default:
        return false;
    }
}

/* True if an operator has given this node slots, as after CLUSTER RESET. */
static bool
has_added_slots(const OrrNode *node)
{
    uint32_t configured = 0;

    for (size_t i = 0; i < node->config.slot_range_count; i++) {
        for (uint16_t at = node->config.slots[i].first; at <= node->config.slots[i].last;
             at++) {
            configured += orr_node_owns(node, at) &&
                          orr_slotmap_get(node->context.slotmap, at).version == 1;
        }
    }
    return orr_node_is_primary(node) && orr_node_self(node)->shard->slot_count > configured;
}

/* Returns true after a refusal. A node with seeds may have lost its disk, and then claims the
 * slots of its configuration file. A known member asks this node to follow it. */
static bool
refuses_same_slots(OrrNode *node, const OrrAddress *from, const OrrMessage *message,
                   OrrEffects *out)
{
    char text[96];
    uint32_t slot = ORR_SLOT_COUNT;

    if ((node->config.seed_count == 0 || has_added_slots(node)) &&
        orr_members_find(node->context.members, &message->sender) == NULL) {
        slot = orr_coverage_conflict(&node->context, &message->pulse);
    }
    if (slot < ORR_SLOT_COUNT) {
        g_snprintf(text, sizeof text, "foreign cluster that also owns slot %u", slot);
        refuse(node, from, message, ORR_REFUSAL_FOREIGN_CLUSTER, text, out);
    }
    return slot < ORR_SLOT_COUNT;
}

/* A frame of another cluster. Two clusters become one only by an administrator's MEET, and only
 * when one of them is a node all alone, or has no slots: then it comes over. A script may well
 * introduce ten nodes to each other before the first has answered, so that each has gone over
 * to where its neighbour just was: they follow each other until all are in one.
 * True if the frame may be heard. */
static bool
admit_foreign(OrrNode *node, const OrrAddress *from, const OrrMessage *message, OrrEffects *out)
{
    OrrMeet *meet = orr_node_find_meet(node, from);
    int order;

    if (ORR_PLANTED(&node->config.settings, NO_CLUSTER_CHECK)) {
        return true;
    }
    orr_node_note_founding(node);
    order = is_invited(node, from, message) ? compare_clusters(node, message) : 0;
    if (order == 0 || (order < 0 && node->role.forgotten)) {
        refuse(node, from, message, ORR_REFUSAL_FOREIGN_CLUSTER, "foreign cluster", out);
        orr_node_note_foreign_probe(node, message, out);
        return false;
    }
    if (order < 0 && refuses_same_slots(node, from, message, out)) {
        return false;
    }
    if (order < 0) {
        adopt_cluster(node, &message->cluster, out);
        node->meets.settled =
            (message->pulse.flags & (ORR_PULSE_BLANK | ORR_PULSE_FOUNDING)) == 0;
        if (message->type == ORR_MESSAGE_PONG && meet != NULL) { /* it did not let us in yet */
            meet->again_at = node->now.mono_ns;
            node->housekeeping_at = node->now.mono_ns;
            return false;
        }
        return true;
    }
    if (message->type != ORR_MESSAGE_PONG) {
        /* it learns our cluster's id from the answer, and asks again */
        orr_detector_welcome(node->detector, node->now.mono_ns, from, message, out);
    }
    return false;
}

/* The first fact of a MEET, of the PONG that answers it, and of a PING to somebody who has
 * never answered, is the sender's own record. */
static bool
own_record(const OrrMessage *message, OrrMemberRecord *record)
{
    OrrBytes facts = message->pulse.facts;
    OrrFact fact;

    if (orr_fact_next(&facts, &fact) != ORR_OK || fact.kind != ORR_FACT_MEMBER ||
        !orr_id_equal(&fact.member.id, &message->sender)) {
        return false;
    }
    *record = fact.member;
    return true;
}

static uint64_t
capabilities_in(const OrrMessage *message)
{
    bool has_pulse = message->type == ORR_MESSAGE_PING || message->type == ORR_MESSAGE_PONG ||
                     message->type == ORR_MESSAGE_MEET;
    OrrBytes facts = has_pulse ? message->pulse.facts : ORR_BYTES_EMPTY;
    OrrFact fact;

    while (orr_fact_next(&facts, &fact) == ORR_OK) {
        if (fact.kind == ORR_FACT_CAPABILITIES) {
            return fact.capabilities;
        }
    }
    return 0;
}

static bool
lacks_raft(const OrrNode *node, uint64_t capabilities)
{
    return node->coordinator->needs_raft != NULL && node->coordinator->needs_raft(node) &&
           (capabilities & ORR_CAN_RAFT) == 0;
}

static void
demand_raft(OrrNode *node, const OrrAddress *from, const OrrMessage *message, OrrEffects *out)
{
    refuse(node, from, message, ORR_REFUSAL_NEEDS_RAFT,
           "it needs `coordination: raft` to join this cluster", out);
}

/* Returns true after a refusal. The sender would look for the fields of hashes in other slots.
 * It learns the same from the answer to its probe, so that both logs have the reason. */
static bool
refuses_other_hash_slots(OrrNode *node, const OrrAddress *from, const OrrMessage *message,
                         OrrEffects *out)
{
    OrrMember *member = orr_members_find(node->context.members, &message->sender);
    uint64_t other = node->config.settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD
                         ? ORR_CAN_HASH_BY_KEY
                         : ORR_CAN_HASH_BY_FIELD;
    bool is_known = member != NULL && member->capabilities_of == message->incarnation;
    bool differs = member != NULL && member->probe.other_hash_slots_in != 0 &&
                   member->probe.other_hash_slots_in == message->incarnation;

    if (orr_message_body(message->type) == ORR_BODY_PULSE && (differs || !is_known)) {
        differs = (capabilities_in(message) & other) != 0;
        if (member != NULL) {
            member->probe.other_hash_slots_in = differs ? message->incarnation : 0;
        }
    }
    if (!differs) {
        return false;
    }
    if (deserves_refusal(node, message)) {
        orr_detector_welcome(node->detector, node->now.mono_ns, from, message, out);
    }
    refuse(node, from, message, ORR_REFUSAL_FOREIGN_CLUSTER,
           "it has another `hash-slot-by`: all nodes of a cluster need the same", out);
    return true;
}

/* Until the cluster has decided, the sender stays a stranger, and will introduce itself again.
 */
static OrrMember *
admit(OrrNode *node, const OrrAddress *from, const OrrMessage *message, OrrEffects *out)
{
    OrrMapChange join = {.type = ORR_MAP_JOIN};
    OrrMember *member;

    if (lacks_raft(node, capabilities_in(message))) {
        demand_raft(node, from, message, out);
        return NULL;
    }
    if (!own_record(message, &join.member) || join.member.state != ORR_MEMBER_ALIVE ||
        orr_map_propose(node, &join, ORR_NO_MAP_RECEIPT, out).status != ORR_OK) {
        return NULL;
    }
    member = orr_members_find(node->context.members, &join.member.id);
    if (member->incarnation !=
        join.member.incarnation) { /* let in again: above its tombstone */
        OrrFact fact = orr_member_fact(member, node->now.mono_ns);

        orr_gossip_send(node->context.gossip, from, &fact, 1, out);
    }
    return member;
}

/* A stranger that the table has no room for is not asked who it is: its answer would be a
 * probe, and the next question. */
static bool
has_room(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    return (members->count < ORR_MEMBERS_MAX && members->shard_count < ORR_SHARDS_MAX) ||
           ORR_PLANTED(&node->config.settings, ANSWERS_ANSWERED);
}

/* A forgotten member of lww accepts writes until it hears of its FORGET, also for slots that
 * have moved since. So it is told first. Under raft it waits for the log. */
static bool
ignores_its_ban(const OrrPulse *pulse)
{
    return (pulse->more_flags & ORR_PULSE_MERGES) != 0 && pulse->is_forgotten == 0 &&
           pulse->log.id == 0;
}

static OrrMember *
find_forgotten_speaker(OrrNode *node, const OrrAddress *from, const OrrMember *member,
                       const OrrMessage *message, OrrEffects *out)
{
    bool introduces = message->type == ORR_MESSAGE_MEET || message->type == ORR_MESSAGE_PONG;
    OrrMeet *meet = introduces ? orr_node_find_meet(node, from) : NULL;
    bool is_reset = message->incarnation >= member->incarnation + ORR_ADMIT_STEP;

    if ((introduces && is_reset) || (meet != NULL && !ignores_its_ban(&message->pulse))) {
        return admit(node, from, message, out);
    }
    /* The member would believe a refusal, and stop serving. */
    if (node->coordinator->doubts_ban != NULL && node->coordinator->doubts_ban(node, message)) {
        return NULL;
    }
    refuse(node, from, message, ORR_REFUSAL_FORGOTTEN, "forgotten", out);
    if (meet != NULL || deserves_refusal(node, message)) {
        orr_stranded_answer(node, from, member, capabilities_in(message), out);
    }
    if (meet != NULL) {
        meet->again_at = node->housekeeping_at = node->now.mono_ns;
    }
    return NULL;
}

/* The member that speaks, or NULL: it may not, or is not known yet. */
static OrrMember *
find_speaker(OrrNode *node, const OrrAddress *from, const OrrMessage *message, OrrEffects *out)
{
    OrrMember *member = orr_members_find(node->context.members, &message->sender);
    bool introduces = message->type == ORR_MESSAGE_MEET || message->type == ORR_MESSAGE_PONG;

    if (member != NULL && member->state == ORR_MEMBER_FORGOTTEN) {
        return find_forgotten_speaker(node, from, member, message, out);
    }
    if (member != NULL) {
        return member;
    }
    /* A new node would take this one for its cluster, and its answers would end the ban. */
    if (node->role.forgotten && (introduces || message->type == ORR_MESSAGE_PING) &&
        (message->pulse.flags & ORR_PULSE_BLANK) != 0 &&
        orr_slotmap_uncovered(node->context.slotmap) < ORR_SLOT_COUNT) {
        refuse(node, from, message, ORR_REFUSAL_NOT_ME,
               "this node is forgotten, and admits no new one", out);
        return NULL;
    }
    /* New nodes would make up the stored number of voters. */
    if (introduces && (message->pulse.flags & ORR_PULSE_BLANK) != 0 &&
        orr_node_has_lost_map(node) && !orr_node_misses_member(node, &message->sender) &&
        !orr_node_is_seed(node, from)) {
        refuse(node, from, message, ORR_REFUSAL_NOT_ME,
               "this node admits no new one until it has found its cluster again", out);
        return NULL;
    }
    if (introduces || message->type == ORR_MESSAGE_PING) {
        member = admit(node, from, message, out);
    }
    if (member == NULL && message->type == ORR_MESSAGE_PING && has_room(node) &&
        !lacks_raft(node, capabilities_in(message))) {
        orr_detector_meet(node->detector, node->now.mono_ns, from, out); /* who are you? */
    }
    return member;
}

OrrMember *
orr_admission_find_sender(OrrNode *node, const OrrAddress *from, const OrrMessage *message,
                          OrrEffects *out)
{
    if (refuses_other_hash_slots(node, from, message, out) ||
        (!orr_id_equal(&message->cluster, &node->sender.cluster) &&
         !admit_foreign(node, from, message, out))) {
        return NULL;
    }
    if (message->type == ORR_MESSAGE_REFUSAL && message->refusal == ORR_REFUSAL_NEEDS_RAFT) {
        if (!orr_node_follow_raft(node, out)) {
            refuse(node, from, message, ORR_REFUSAL_NEEDS_RAFT,
                   "its cluster runs Raft: restart this node with `coordination: raft`", out);
        }
        return NULL;
    }
    if (orr_stranded_take_summary(node, message, out)) {
        return NULL;
    }
    return find_speaker(node, from, message, out);
}

void
orr_admission_check_raft(OrrNode *node, const OrrAddress *from, const OrrMember *peer,
                         const OrrMessage *message, OrrEffects *out)
{
    if (peer->capabilities_of == message->incarnation && lacks_raft(node, peer->capabilities)) {
        demand_raft(node, from, message, out); /* A member without the log has let it in. */
    }
}
