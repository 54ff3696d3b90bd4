/* discovery.c - the host of gossip and the detector: seeds, records of members, and leaving.
 *
 * Every process with the group's name and secret may join, so facts count whoever sends them. A
 * member that leaves becomes a tombstone, and refutes that when it starts again.
 */
#include "group/machine.h"

#include "membership/members.h"

/* An incarnation grows by a random step. Two starts of a member then hardly ever have the same
 * one, which would hide a change of its address or metadata. */
#define INCARNATION_STEP_MAX 1024u
#define INCARNATION_MAX (UINT64_C(1) << 62)
/* Facts beyond those of a probe come from anti-entropy, and are not spread as rumours. */
#define BULK_SIZE ((size_t)ORR_FACT_SIZE_MAX * (ORR_PULSE_FACTS_MAX + 1))
#define SEEDS_AT_ONCE 3u
#define SEEDS_FEW 8u /* more seeds suggest a large group, whose start must not flood them */

/* The table of members needs shards, and never removes one. The detector probes all members of
 * a shard. So members are spread over as many shards as the table has room for. */
OrrId
orr_group_shard_of(const OrrId *member)
{
    uint8_t number[2];

    orr_store_u16(number, (uint16_t)(orr_load_u16(member->bytes + 8) % ORR_SHARDS_MAX));
    return orr_id_of_name(orr_bytes(number, sizeof number));
}

void
orr_group_set_seeds(OrrGroup *self, const OrrAddress *seeds, size_t count)
{
    self->seed_count = 0;
    self->meet_ns = 0;
    while (self->seed_count < ORR_GROUP_SEEDS_MAX) {
        const OrrAddress *last =
            self->seed_count > 0 ? &self->seeds[self->seed_count - 1] : NULL;
        const OrrAddress *next = NULL;

        for (size_t i = 0; i < count; i++) {
            if ((last == NULL || orr_address_compare(&seeds[i], last) > 0) &&
                (next == NULL || orr_address_compare(&seeds[i], next) < 0)) {
                next = &seeds[i];
            }
        }
        if (next == NULL) {
            break;
        }
        self->seeds[self->seed_count++] = *next;
    }
}

void
orr_group_renew(OrrGroup *self, uint64_t incarnation)
{
    OrrContext *context = &self->context;

    self->sender.incarnation =
        incarnation + 1 + orr_rng_below(&context->rng, INCARNATION_STEP_MAX);
    orr_members_renew_self(context->members, self->sender.incarnation, &self->config.address);
    orr_group_show_own_metadata(self);
    OrrFact fact = orr_member_fact(context->members->self, self->now.mono_ns);

    orr_gossip_tell(context->gossip, &fact);
}

/* A record with another address is of an earlier start, or of a second process with this name.
 * Two such processes refute each other until one gives way, so there is a pause. */
static void
refute(OrrGroup *self, const OrrMemberRecord *record)
{
    OrrTrace trace = orr_trace(ORR_TRACE_REFUTED);
    bool forgotten = record->state == ORR_MEMBER_FORGOTTEN;

    if (self->now.mono_ns < self->refute_ns || orr_group_has_namesake(self)) {
        return;
    }
    self->refute_ns = self->now.mono_ns + orr_heartbeat_ns(&self->context) / 4;
    if (!orr_address_is_none(&record->address) &&
        orr_address_compare(&record->address, &self->config.address) != 0) {
        orr_group_claim_name(self, &record->address);
    }
    orr_group_renew(self, record->incarnation + (forgotten ? ORR_ADMIT_STEP : 0));
    OrrFact fact = orr_member_fact(self->context.members->self, self->now.mono_ns);

    orr_gossip_shout(self->context.gossip, &fact, 1, self->out);
    trace.value = self->sender.incarnation;
    orr_context_trace(&self->context, self->out, &trace);
}

/* Returns true if the record was news. */
static bool
take_member(OrrGroup *self, OrrMemberRecord record, bool retell)
{
    OrrContext *context = &self->context;
    OrrTime now_ns = self->now.mono_ns;

    if (record.incarnation >= INCARNATION_MAX) {
        return false;
    }
    record.shard = orr_group_shard_of(&record.id);
    OrrMerge merge = orr_members_merge_member(context->members, now_ns, &record);

    if (merge == ORR_MERGE_ABOUT_SELF) {
        refute(self, &record);
    }
    if (merge == ORR_MERGE_ABOUT_SELF || merge == ORR_MERGE_KNOWN ||
        merge == ORR_MERGE_REFUSED) {
        return false;
    }
    OrrMember *member = orr_members_find(context->members, &record.id);
    OrrFact fact = orr_member_fact(member, now_ns);

    if (merge == ORR_MERGE_MOVED || merge == ORR_MERGE_RETURNED) {
        orr_member_forget_evidence(member, context->settings, now_ns, merge == ORR_MERGE_MOVED);
    }
    if (retell) {
        orr_gossip_tell(context->gossip, &fact);
    }
    return true;
}

static void
take_doubt(OrrGroup *self, const OrrDoubtRecord *doubt)
{
    OrrMembers *members = self->context.members;
    OrrMember *member = orr_members_find(members, &doubt->id);

    if (member != NULL && member != members->self &&
        member->incarnation == doubt->incarnation) {
        orr_detector_on_doubt(self->detector, self->now.mono_ns, member, self->out);
    }
}

/* The sender of a new record is the most likely to have its metadata. */
static void
take_facts(OrrGroup *self, const OrrAddress *from, OrrBytes facts)
{
    bool retell = facts.size <= BULK_SIZE;
    OrrFact fact;

    while (orr_fact_next(&facts, &fact) == ORR_OK) {
        if (fact.kind == ORR_FACT_MEMBER && take_member(self, fact.member, retell)) {
            self->metadata.source = *from;
        } else if (fact.kind == ORR_FACT_DOUBT) {
            take_doubt(self, &fact.doubt);
        }
    }
}

/* Returns the sender, or NULL if it is unknown or behind its own record. A stranger is asked
 * for its record. A member that is behind gets the record that it must refute. */
static OrrMember *
find_sender(OrrGroup *self, const OrrAddress *from, const OrrMessage *message)
{
    OrrMembers *members = self->context.members;
    OrrMember *peer = orr_members_find(members, &message->sender);
    OrrTime now_ns = self->now.mono_ns;

    if (peer == NULL) {
        if (message->type == ORR_MESSAGE_PING && members->count < ORR_MEMBERS_MAX) {
            orr_detector_meet(self->detector, now_ns, from, self->out);
        }
        return NULL;
    }
    if (orr_member_counts(peer) && message->incarnation >= peer->incarnation) {
        return peer;
    }
    if (message->type == ORR_MESSAGE_MEET) {
        orr_detector_welcome(self->detector, now_ns, from, message, self->out);
    }
    if (message->type == ORR_MESSAGE_MEET || message->type == ORR_MESSAGE_PING) {
        OrrFact fact = orr_member_fact(peer, now_ns);

        orr_gossip_send(self->context.gossip, from, &fact, 1, self->out);
    }
    return NULL;
}

static void
on_pulse(OrrGroup *self, const OrrAddress *from, OrrMember *peer, const OrrMessage *message)
{
    OrrTime now_ns = self->now.mono_ns;

    orr_detector_on_pulse(self->detector, now_ns, from, peer, message, self->out);
    orr_gossip_compare(self->context.gossip, now_ns, from, &message->pulse, self->out);
    orr_group_compare_logs(self, peer, &message->pulse);
    if (self->metadata.missing > 0 && orr_address_is_none(&self->metadata.source)) {
        self->metadata.source = *from;
    }
}

void
orr_group_on_gossip(OrrGroup *self, const OrrAddress *from, const OrrMessage *message)
{
    OrrBody body = orr_message_body(message->type);
    OrrTime now_ns = self->now.mono_ns;

    if (body == ORR_BODY_PULSE || body == ORR_BODY_FACTS) {
        take_facts(self, from, body == ORR_BODY_PULSE ? message->pulse.facts : message->facts);
    }
    OrrMember *peer = find_sender(self, from, message);

    if (peer == NULL) {
        return;
    }
    orr_detector_on_frame(self->detector, now_ns, peer, self->out);
    if (body == ORR_BODY_PULSE) {
        on_pulse(self, from, peer, message);
    } else if (body == ORR_BODY_DIGESTS) {
        orr_gossip_on_digests(self->context.gossip, now_ns, from, &message->digests, self->out);
    } else if (body == ORR_BODY_REPORT &&
               !orr_detector_is_late(self->detector, now_ns, peer, message)) {
        orr_detector_on_report(self->detector, now_ns, peer, &message->report, self->out);
    }
}

void
orr_group_on_link(OrrGroup *self, const OrrEvent *event)
{
    OrrMembers *members = self->context.members;

    if (self->leaving ||
        (event->link.state != ORR_LINK_DOWN && event->link.state != ORR_LINK_REFUSED)) {
        return;
    }
    OrrMember *peer = orr_members_find_address(members, &event->link.peer);

    if (peer != NULL && peer != members->self) {
        orr_detector_on_link(self->detector, self->now.mono_ns, peer, event->link.state,
                             self->out);
    }
}

static bool
is_met(const OrrGroup *self, const OrrAddress *address)
{
    const OrrMember *member = orr_members_find_address(self->context.members, address);

    return orr_address_compare(address, &self->config.address) == 0 ||
           (member != NULL && member->state == ORR_MEMBER_ALIVE && orr_member_answers(member));
}

/* The voters in the log are seeds, too, so the group restarts without the first members. The
 * search never ends, because the members may have formed two groups during a partition. */
void
orr_group_meet_seeds(OrrGroup *self)
{
    const OrrRaftMembers *voters = orr_raft_members(self->raft);
    size_t count = self->seed_count + voters->count;
    bool alone = self->view.living->len <= 1;
    size_t wanted = alone && count <= SEEDS_FEW ? SEEDS_AT_ONCE : 1;

    if (self->now.mono_ns < self->meet_ns) {
        return;
    }
    if (self->meet_ns == 0) {
        self->meet_cursor = orr_rng_below(&self->context.rng, ORR_MEMBERS_MAX);
    }
    self->meet_ns = self->now.mono_ns + (alone ? 1 : orr_heartbeat_ns(&self->context));
    for (size_t i = 0; i < count && wanted > 0; i++) {
        size_t at = self->meet_cursor++ % count;
        const OrrAddress *address = at < self->seed_count
                                        ? &self->seeds[at]
                                        : &voters->member[at - self->seed_count].address;

        if (!is_met(self, address)) {
            orr_detector_meet(self->detector, self->now.mono_ns, address, self->out);
            wanted--;
        }
    }
}

/* Members with new names would otherwise fill the table. Anti-entropy spreads the tombstones.
 */
void
orr_group_forget_failed(OrrGroup *self)
{
    OrrMembers *members = self->context.members;
    OrrTime now_ns = self->now.mono_ns;

    if (now_ns < self->forget_ns) {
        return;
    }
    self->forget_ns = now_ns + self->settings.forget_ns / 60;
    for (size_t i = 0; i < members->count; i++) {
        OrrMember *member = members->list[i];

        if (member->state == ORR_MEMBER_FAILED && member->probe.awaiting != 0 &&
            now_ns - member->probe.awaiting >= self->settings.forget_ns) {
            orr_members_forget(members, now_ns, member);
        }
    }
    orr_group_update_view(self);
    if (orr_members_purge(members, now_ns)) {
        orr_group_purge_view(self);
    }
}

void
orr_group_announce_leave(OrrGroup *self)
{
    OrrFact fact = orr_member_fact(self->context.members->self, self->now.mono_ns);

    fact.member.state = ORR_MEMBER_FORGOTTEN;
    fact.member.ban_s = (uint32_t)(self->settings.forget_ns / ORR_NS_PER_S);
    orr_gossip_shout(self->context.gossip, &fact, 1, self->out);
}
