/* probe.c - probes and what comes back: what a node says of itself, and learns of its peers. */
#include "membership/detector.h"

#include "membership/coverage.h"
#include "membership/lease_length.h"
#include "membership/members.h"
#include "membership/staleness.h"
#include "membership/tell.h"
#include "slotmap/history.h"
#include "wire/contact.h"

#include <glib.h>

/* A node that has joined during a change does not know it, and must not call it settled. */
static bool
has_settled_voters(const OrrDetector *detector)
{
    const OrrMembers *members = detector->context->members;

    return orr_members_is_settled(members) &&
           (detector->knows_new_voters || members->voters_named);
}

static void
fill_pulse(OrrDetector *detector, OrrPulse *pulse, bool lacks_voters_state, uint8_t *facts,
           size_t room)
{
    OrrContext *context = detector->context;
    const OrrMember *self = context->members->self;
    bool has_unsaved_ban = context->has_unsaved_ban && !context->members->voters_named;

    pulse->current_epoch = context->current_epoch;
    pulse->shard_epoch = self->shard->epoch;
    pulse->offset = orr_offset_in_history(context);
    pulse->members_digest = orr_members_digest(context->members);
    if (orr_members_has_unsaved_departures(context->members) ||
        (lacks_voters_state && (context->members->has_unsaved_voters || has_unsaved_ban))) {
        pulse->members_digest = ~pulse->members_digest; /* it knows that once it is on disk */
    }
    pulse->slots_digest = orr_slotmap_digest(context->slotmap);
    if (context->has_unsaved_slots) {
        pulse->slots_digest = ~pulse->slots_digest;
    }
    pulse->voters_state = context->has_new_voters                ? ORR_VOTERS_ON_TRIAL
                          : context->members->has_unsaved_voters ? ORR_VOTERS_UNSAVED
                          : has_settled_voters(detector)         ? ORR_VOTERS_SETTLED
                                                                 : ORR_VOTERS_CHANGING;
    if (!orr_members_vote_in_person(context->members) &&
        orr_members_max_seats(context->members) != ORR_SEATS_IMPLIED) {
        pulse->max_seats = (uint16_t)orr_members_max_seats(context->members);
    }
    pulse->cluster_ms = context->cluster_ms;
    pulse->plan_stamp = context->plan_stamp;
    pulse->restore_stage = context->restore_stage;
    pulse->shrunk_ms = context->shrunk_ms;
    pulse->is_forgotten = context->is_forgotten;
    pulse->has_unsaved_ban = has_unsaved_ban;
    pulse->has_mixed_voters = context->has_mixed_voters;
    pulse->more_flags |=
        (uint8_t)((context->holds_slots ? ORR_PULSE_HOLDS_SLOTS : 0) |
                  (context->merges ? ORR_PULSE_MERGES : 0) |
                  (context->misses_lww ? ORR_PULSE_MISSES_LWW : 0) |
                  (context->disk_failed ? ORR_PULSE_DISK_FAILED : 0) |
                  (context->settings->replication == ORR_REPLICATION_CACHE ? ORR_PULSE_IS_CACHE
                                                                           : 0) |
                  (context->settings->voters == ORR_VOTERS_ALL ? ORR_PULSE_ALL_VOTE : 0) |
                  (context->merges && context->has_keys ? ORR_PULSE_HAS_KEYS : 0));
    pulse->host_ahead_ms = context->host_ahead_ms;
    pulse->clock_is_new = context->clock_is_new;
    pulse->clock_stepped_ms = context->clock_is_new ? context->clock_stepped_ms : 0;
    orr_lease_length_fill(context, pulse);
    pulse->facts = orr_bytes(facts, orr_gossip_fill(context->gossip, facts, room));
    pulse->tls_port = self->tls_port;
    pulse->hostname =
        self->hostname == NULL ? ORR_BYTES_EMPTY : orr_bytes_of_string(self->hostname);
    if (self->no_failover) {
        pulse->flags |= ORR_PULSE_NO_FAILOVER;
    }
    if (orr_member_is_primary(self)) {
        pulse->flags |= ORR_PULSE_PRIMARY;
    }
    if (context->founding) {
        pulse->flags |= ORR_PULSE_FOUNDING;
    }
    if (orr_members_is_new_voter(context->members)) {
        pulse->flags |= ORR_PULSE_NEW_VOTER;
    }
    if (orr_slotmap_uncovered(context->slotmap) == ORR_SLOT_COUNT) {
        pulse->flags |= ORR_PULSE_BLANK;
    }
}

/* What a pulse tells besides rumours, and before them. */
#define EXTRAS_MAX 2u

typedef struct Extras {
    size_t count;
    OrrFact facts[EXTRAS_MAX];
    bool is_to_stranger;
    bool is_to_old_release; /* The receiver may not read OrrPulse.voters_state. */
} Extras;

/* After the rumours: nodes of the first release read no further. */
static size_t
put_capabilities(const OrrMember *self, uint8_t *facts, size_t room)
{
    OrrFact fact = {.kind = ORR_FACT_CAPABILITIES, .capabilities = self->capabilities};

    return self->capabilities == 0 ? 0 : orr_fact_encode(&fact, facts, room);
}

static size_t
put_contact(const OrrMember *self, uint8_t *facts, size_t room)
{
    uint8_t bytes[ORR_CONTACT_SIZE_MAX];
    OrrFact fact = {.kind = ORR_FACT_CONTACT,
                    .contact = orr_contact_encode(self->contact, bytes)};

    return orr_fact_encode(&fact, facts, room);
}

static void
send_pulse(OrrDetector *detector, const OrrAddress *to, OrrMessage *message,
           const Extras *extras, OrrEffects *out)
{
    uint8_t facts[ORR_FACT_SIZE_MAX * (ORR_PULSE_FACTS_MAX + EXTRAS_MAX + 1)];
    const OrrMember *self = detector->context->members->self;
    bool has_contact = self->contact != NULL && self->capabilities != 0;
    size_t reserved = ORR_FACT_SIZE_MAX + (has_contact ? ORR_CONTACT_SIZE_MAX : 0) +
                      (extras->is_to_stranger ? ORR_FACT_SIZE_MAX : 0);
    size_t used = 0;

    for (size_t i = 0; i < extras->count; i++) {
        used += orr_fact_encode(&extras->facts[i], facts + used, sizeof facts - used);
    }
    fill_pulse(detector, &message->pulse, self->capabilities == 0 || extras->is_to_old_release,
               facts + used, sizeof facts - used - reserved);
    used += message->pulse.facts.size;
    used += put_capabilities(self, facts + used, sizeof facts - used);
    if (has_contact) {
        used += put_contact(self, facts + used, sizeof facts - used);
    }
    if (extras->is_to_stranger && self->capabilities != 0) {
        used += orr_coverage_encode(detector->context, facts + used, sizeof facts - used);
    }
    message->pulse.facts = orr_bytes(facts, used);
    message->reads_fields |= message->pulse.log.id != 0; /* no member of a log is too old */
    orr_sender_send(detector->context->sender, out, to, message);
}

/* What the receiver may have to know before it can answer as this node wishes. */
static Extras
tell_with_probe(const OrrDetector *detector, OrrTime now_ns, const OrrMember *peer,
                bool with_shard)
{
    const OrrMember *self = detector->context->members->self;
    Extras extras = {.is_to_old_release = !orr_member_announced(peer, ORR_CAN_QUIESCE)};

    if (peer->probe.answered == 0) { /* who is asking */
        extras.facts[extras.count++] = orr_member_fact(self, now_ns);
    }
    if (peer->state == ORR_MEMBER_FAILED) { /* so that it can refute, should it live */
        extras.facts[extras.count++] = orr_member_fact(peer, now_ns);
    } else if (with_shard) {
        extras.facts[extras.count++] = orr_shard_fact(self->shard);
    }
    return extras;
}

/* A member that came back without data may know of none, and a stale member may not know how
 * far its shard has got. */
static void
tell_of_missing_data(const OrrMember *peer, OrrPulse *pulse)
{
    if (peer->pulse_at != 0 && peer->offset == 0) {
        pulse->held = peer->shard->filled;
        if (pulse->held == 0 && (peer->shard->has_restarted || peer->shard->since > 1)) {
            pulse->more_flags |= ORR_PULSE_STALE;
        }
    } else if (peer->pulse_at != 0 && orr_member_is_stale(peer) &&
               (orr_member_is_primary(peer) || !peer->shard->primary_lacks_required)) {
        pulse->held = orr_required_offset(peer->shard);
        pulse->more_flags |= ORR_PULSE_STALE;
    }
}

/* Returns true if `offset_then` is new. It was the member's offset up to a validity ago. */
static bool
sample_offset(const OrrSettings *settings, OrrTime now_ns, OrrMember *member, uint64_t offset)
{
    if (now_ns - member->mid_at < orr_replica_validity_ns(settings) / 2) {
        return false;
    }
    member->offset_then = member->offset_mid;
    member->offset_mid = offset;
    member->mid_at = now_ns;
    return true;
}

/* A voter that restarts often never watches its primary for long enough to know this. */
static void
tell_of_stale_replica(const OrrContext *context, OrrTime now_ns, OrrPulse *pulse)
{
    OrrMember *self = context->members->self;

    if (!orr_member_is_primary(self) || context->merges || context->offset < self->offset_mid) {
        self->offset_then = self->offset_mid = 0;
        return;
    }
    (void)sample_offset(context->settings, now_ns, self, context->offset);
    for (const OrrMember *mate = self->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != self && mate->role != ORR_ROLE_WITNESS && orr_member_counts(mate) &&
            !orr_member_answers(mate) && mate->offset < self->offset_then) {
            pulse->required_offset = self->offset_then;
        }
    }
}

void
orr_detector_probe(OrrDetector *detector, OrrTime now_ns, OrrMember *peer, OrrEffects *out)
{
    OrrMessage message;
    bool with_shard = false;
    Extras extras;

    orr_message_begin(&message, ORR_MESSAGE_PING, sizeof message.pulse);
    message.pulse.probe = (uint64_t)now_ns;
    tell_of_missing_data(peer, &message.pulse);
    tell_of_stale_replica(detector->context, now_ns, &message.pulse);
    if (detector->hooks != NULL) {
        with_shard = detector->hooks->fill_probe(detector->owner, now_ns, peer, &message.pulse);
    }
    extras = tell_with_probe(detector, now_ns, peer, with_shard);
    peer->probe.sent = now_ns;
    orr_address_message(peer, &message);
    /* The peer may have come back with an older program. */
    message.reads_fields =
        peer->probe.awaiting == 0 && orr_member_can(peer, ORR_CAN_READ_FIELDS);
    if (peer->probe.awaiting == 0) {
        peer->probe.awaiting = now_ns;
        orr_members_watch(detector->context->members, peer);
    }
    if (message.reads_fields && detector->context->merges) {
        peer->probe.announced.sent = now_ns;
    }
    send_pulse(detector, &peer->address, &message, &extras, out);
    orr_quorum_probe(detector, now_ns, peer, out);
    orr_slowness_probe(detector, now_ns, peer, out);
}

static Extras
introduce(const OrrDetector *detector, OrrTime now_ns)
{
    return (Extras){.count = 1,
                    .facts = {orr_member_fact(detector->context->members->self, now_ns)},
                    .is_to_stranger = true,
                    .is_to_old_release = true};
}

void
orr_detector_meet(OrrDetector *detector, OrrTime now_ns, const OrrAddress *at, OrrEffects *out)
{
    OrrMessage message = {.type = ORR_MESSAGE_MEET};
    Extras self = introduce(detector, now_ns);

    message.pulse.probe = (uint64_t)now_ns;
    send_pulse(detector, at, &message, &self, out);
}

void
orr_detector_welcome(OrrDetector *detector, OrrTime now_ns, const OrrAddress *to,
                     const OrrMessage *question, OrrEffects *out)
{
    OrrMessage message = {.type = ORR_MESSAGE_PONG};
    Extras self = introduce(detector, now_ns);

    message.pulse.probe = question->pulse.probe;
    send_pulse(detector, to, &message, &self, out);
}

static void
answer(OrrDetector *detector, OrrTime now_ns, const OrrAddress *to, OrrMember *peer,
       const OrrMessage *question, OrrEffects *out)
{
    OrrMessage message;
    Extras extras;

    extras.count = 0;
    extras.is_to_stranger = false;
    extras.is_to_old_release = !orr_member_announced(peer, ORR_CAN_QUIESCE);
    orr_message_begin(&message, ORR_MESSAGE_PONG, sizeof message.pulse);
    message.pulse.probe = question->pulse.probe;
    message.pulse.has_unsaved_offset = detector->context->has_unsaved_offset;
    tell_of_missing_data(peer, &message.pulse);
    if (detector->hooks != NULL) {
        detector->hooks->fill_answer(detector->owner, now_ns, peer, &question->pulse,
                                     &message.pulse);
    }
    if (question->type == ORR_MESSAGE_MEET) {
        extras.facts[extras.count++] =
            orr_member_fact(detector->context->members->self, now_ns);
    } else if (peer->state == ORR_MEMBER_FAILED) {
        extras.facts[extras.count++] = orr_member_fact(peer, now_ns);
    }
    orr_address_message(peer, &message);
    send_pulse(detector, to, &message, &extras, out);
}

/* Answers in */

/* The peer has read its clock at some time between the probe and the answer. After a pause of
 * either node, that time is far from the middle, so only a certain difference counts. */
static void
measure_clock(OrrContext *context, OrrMember *peer, const OrrPulse *pulse,
              int64_t round_trip_ms)
{
    int64_t least = pulse->cluster_ms - context->cluster_ms;

    peer->clock_ahead_ms = round_trip_ms <= ORR_CLOCK_STEP_MS
                               ? least + round_trip_ms / 2
                               : CLAMP(0, least, least + round_trip_ms);
    peer->probe.has_rough_clock = round_trip_ms > 2 * ORR_CLOCK_STEP_MS;
    peer->clock_is_new = pulse->clock_is_new != 0;
    peer->clock_stepped_ms = pulse->clock_stepped_ms;
    context->clocks_differ |= ABS(peer->clock_ahead_ms) > ORR_CLOCK_STEP_MS;
    peer->wall_ahead_ms = pulse->host_ahead_ms;
    context->walls_differ |= peer->wall_ahead_ms != 0;
}

static void
on_answer(OrrDetector *detector, OrrTime now_ns, OrrMember *peer, const OrrMessage *message,
          OrrEffects *out)
{
    OrrProbe *probe = &peer->probe;
    OrrTime sent = (OrrTime)message->pulse.probe;

    if (sent <= 0 || sent > now_ns || sent <= probe->answered ||
        sent < detector->context->boot_ns) {
        return; /* doubled, late, or not ours */
    }
    if (detector->hooks != NULL) {
        detector->hooks->on_answer(detector->owner, sent, peer, &message->pulse);
    }
    measure_clock(detector->context, peer, &message->pulse, (now_ns - sent) / ORR_NS_PER_MS);
    probe->answered = sent;
    orr_late_answered(detector, probe);
    probe->awaiting = 0;
    probe->refused_since = 0;
    if (sent - probe->moved_at > detector->context->settings->node_timeout_ns) {
        probe->moved_at = 0;
    }
    probe->probe_again = ORR_NEVER;
    orr_verdict_answered(detector, now_ns, peer, out);
}

/* A primary that takes a later epoch of its own shard goes on with the same data. */
static bool
begins_anew(const OrrMember *peer, const OrrPulse *pulse)
{
    bool stays = orr_member_is_primary(peer) && peer->shard_epoch >= peer->shard->since;

    return pulse->shard_epoch != peer->shard_epoch && !stays;
}

/* Only the stream of the primary lets a replica's offset grow, so moves wait for it again. */
static bool
has_caught_up_since_return(const OrrMembers *members, const OrrMember *peer,
                           const OrrPulse *pulse)
{
    const OrrMember *primary = orr_members_primary_of(members, peer->shard);

    return primary != NULL && primary != members->self &&
           primary->pulse_at >= peer->returned_at && pulse->shard_epoch >= peer->shard->since &&
           peer->offset > 0 && pulse->offset > peer->offset && pulse->offset >= primary->offset;
}

static void
note_offset(const OrrDetector *detector, OrrTime now_ns, OrrMember *peer, const OrrPulse *pulse)
{
    bool leads = orr_member_is_primary(peer) && pulse->shard_epoch >= peer->shard->since;

    if (begins_anew(peer, pulse)) {
        peer->offset_then = 0;
        peer->offset_mid = pulse->offset;
        peer->mid_at = now_ns;
    } else if (sample_offset(detector->context->settings, now_ns, peer, pulse->offset) &&
               leads) {
        orr_require_offset(peer->shard, peer->offset_then);
    }
    if (peer->returned_at != 0 &&
        has_caught_up_since_return(detector->context->members, peer, pulse)) {
        peer->returned_at = 0;
    }
    peer->offset = pulse->offset;
    peer->shard->primary_lacks_required |=
        leads && pulse->offset < orr_required_offset(peer->shard);
    peer->shard->filled = MAX(peer->shard->filled, pulse->offset);
    if ((pulse->more_flags & ORR_PULSE_HAS_KEYS) != 0) {
        peer->shard->filled = MAX(peer->shard->filled, ORR_FILLED_MIN);
    }
}

/* A replica that was in sync lately knows better: the sender may speak of an ended history. */
static void
note_own_staleness(const OrrContext *context, OrrTime now_ns, const OrrPulse *pulse)
{
    OrrShard *shard = context->members->self->shard;

    if (context->in_sync_ns >= 0 && !context->merges &&
        now_ns - context->in_sync_ns <= orr_replica_validity_ns(context->settings) / 2) {
        shard->required_offset = MIN(shard->required_offset, context->offset);
    } else if ((pulse->more_flags & ORR_PULSE_STALE) != 0 &&
               pulse->held > orr_required_offset(shard)) {
        orr_require_offset(shard, pulse->held);
    }
}

static void
assume_lww_of_failed(const OrrMembers *members)
{
    for (size_t i = 0; i < members->count; i++) {
        OrrMember *member = members->list[i];

        member->probe.merges |=
            member->state == ORR_MEMBER_FAILED && member->role != ORR_ROLE_WITNESS;
    }
}

/* A late pulse may be from before the change to lww. Only the answer to a later probe is not.
 */
static void
note_merging(OrrTime now_ns, OrrProbe *probe, const OrrMessage *message)
{
    if ((message->pulse.more_flags & ORR_PULSE_MERGES) != 0) {
        probe->merges = true;
        probe->merged_at = now_ns;
    } else if (probe->merged_at == 0 || (message->type == ORR_MESSAGE_PONG &&
                                         message->pulse.probe >= (uint64_t)probe->merged_at)) {
        probe->merges = false;
        probe->merged_at = 0;
    }
}

/* Under lww each member serves. Its digest of members shows that it did not send the pulse as a
 * member of another shard. */
static bool
serves_our_shard(const OrrContext *context, const OrrMember *peer, const OrrPulse *pulse)
{
    bool is_primary = (pulse->flags & ORR_PULSE_PRIMARY) != 0 && orr_member_is_primary(peer);
    bool merges = context->merges && (pulse->more_flags & ORR_PULSE_MERGES) != 0 &&
                  pulse->members_digest == orr_members_digest(context->members);

    return (is_primary || merges) && peer->shard == context->members->self->shard &&
           (pulse->more_flags & ORR_PULSE_HOLDS_SLOTS) == 0 &&
           pulse->voters_state != ORR_VOTERS_UNKNOWN; /* The pulse has its optional fields. */
}

static void
note_what_it_knows(OrrDetector *detector, OrrTime now_ns, OrrMember *peer,
                   const OrrMessage *message)
{
    const OrrPulse *pulse = &message->pulse;
    const OrrContext *context = detector->context;
    OrrMembers *members = detector->context->members;
    bool same_members = pulse->members_digest == orr_members_digest(members);
    bool same_slots = pulse->slots_digest == orr_slotmap_digest(detector->context->slotmap);
    bool is_new = (pulse->flags & ORR_PULSE_NEW_VOTER) != 0;
    /* A MEET and a probe to a silent node lack the optional fields, because their sender does
     * not know what the receiver can read. */
    bool is_complete = pulse->voters_state != ORR_VOTERS_UNKNOWN ||
                       !orr_member_announced(peer, ORR_CAN_QUIESCE);
    bool has_saved_voters = is_complete && pulse->voters_state != ORR_VOTERS_UNSAVED;

    /* A voter that is no longer new may have learned of elections since its last grant. */
    if (is_new && pulse->is_forgotten != 0) {
        orr_members_note_forgotten_voter(members, peer);
    } else if (is_new || same_members) {
        orr_members_note_voter(members, peer, is_new);
    }
    orr_members_note_knowing(members, peer, same_members && has_saved_voters, same_slots,
                             pulse->voters_state == ORR_VOTERS_SETTLED);
    if (pulse->voters_state == ORR_VOTERS_SETTLED && !members->voters_named) {
        detector->settled_at = now_ns;
        peer->probe.settled_slots_digest = pulse->slots_digest;
        detector->knows_new_voters |= same_members && members->seats_watched &&
                                      (same_slots || orr_members_vote_in_person(members));
    }
    peer->probe.same_map_at = same_members && same_slots ? now_ns : peer->probe.same_map_at;
    if (same_members && is_complete && pulse->has_unsaved_ban == 0) {
        peer->probe.same_bans_at = now_ns;
    }
    peer->probe.slots_digest = pulse->slots_digest;
    peer->probe.had_same_slots |= same_slots;
    if (same_members && orr_slotmap_had_digest(context->slotmap, pulse->slots_digest, 0)) {
        peer->probe.known_map_at = now_ns;
    }
    peer->probe.had_held_slots |=
        context->holds_slots &&
        orr_slotmap_had_digest(context->slotmap, pulse->slots_digest, context->held_since);
    peer->probe.serves_same_slots |= same_slots && serves_our_shard(context, peer, pulse);
    if (is_complete) {
        peer->probe.disk_failed = (pulse->more_flags & ORR_PULSE_DISK_FAILED) != 0;
        note_merging(now_ns, &peer->probe, message);
    }
    if ((pulse->more_flags & ORR_PULSE_MISSES_LWW) != 0) {
        assume_lww_of_failed(members);
    }
    detector->synced |= same_members && same_slots;
}

/* It was silent, and asks: perhaps it answers again. */
static bool
speaks_again(const OrrDetector *detector, OrrTime now_ns, const OrrMember *peer)
{
    return peer->probe.suspicion == ORR_SUSPICION_SILENT &&
           now_ns - peer->probe.sent >= orr_heartbeat_ns(detector->context) / 20;
}

void
orr_detector_on_pulse(OrrDetector *detector, OrrTime now_ns, const OrrAddress *from,
                      OrrMember *peer, const OrrMessage *message, OrrEffects *out)
{
    const OrrPulse *pulse = &message->pulse;

    if (detector->hooks != NULL) {
        detector->hooks->on_pulse(detector->owner, now_ns, peer, message);
    }
    note_offset(detector, now_ns, peer, pulse);
    note_own_staleness(detector->context, now_ns, pulse);
    peer->shard_epoch = pulse->shard_epoch;
    peer->pulse_at = now_ns;
    if (orr_id_equal(&peer->shard->primary, &peer->id)) {
        peer->shard->primary_heard_at = now_ns;
    }
    orr_members_set_face(peer, pulse->hostname, pulse->tls_port,
                         (pulse->flags & ORR_PULSE_NO_FAILOVER) != 0);
    note_what_it_knows(detector, now_ns, peer, message);
    if (message->type == ORR_MESSAGE_PONG) {
        on_answer(detector, now_ns, peer, message, out);
        return;
    }
    answer(detector, now_ns, from, peer, message, out);
    if (peer->probe.sent == 0 || peer->probe.refused_since != 0 ||
        speaks_again(detector, now_ns, peer) ||
        message->type == ORR_MESSAGE_MEET) { /* what it was asked before, it did not answer */
        orr_detector_probe(detector, now_ns, peer, out); /* so that a lease can follow soon */
    }
    orr_detector_check_invariants(detector, false);
}

void
orr_detector_on_frame(OrrDetector *detector, OrrTime now_ns, OrrMember *peer, OrrEffects *out)
{
    orr_late_heard(detector, now_ns, peer, out);
    if (ORR_PLANTED(detector->context->settings, ONE_WAY_LIVENESS)) {
        peer->probe.awaiting = 0; /* whatever it says, it says something */
    }
}

void
orr_detector_on_doubt(OrrDetector *detector, OrrTime now_ns, OrrMember *peer, OrrEffects *out)
{
    OrrTime patience = orr_heartbeat_ns(detector->context) / 2;

    peer->probe.doubted = now_ns;
    if (orr_members_is_voter(detector->context->members, detector->context->members->self) &&
        peer->state == ORR_MEMBER_ALIVE && peer->probe.awaiting == 0 &&
        (peer->probe.answered == 0 || now_ns - peer->probe.answered > patience / 50)) {
        orr_detector_probe(detector, now_ns, peer, out);
    }
}
