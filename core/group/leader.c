/* leader.c - the host of Raft, and the leader that follows from it.
 *
 * Raft's leader takes office with an entry that has its name and token. Members outside of the
 * configuration fetch the log from any peer that is ahead. So they learn of the leader without
 * work for it, and their disks show that the group was founded.
 *
 * A lease rests on the election timeout of the voters. So members with different timeouts
 * exchange no frames of Raft, and a new leader with a shorter timeout first waits out the lease
 * of the last one.
 */
#include "group/machine.h"

#include "raft/founding.h"

#define OFFICE_SIZE_MAX (24u + GROUP_NAME_SIZE)
#define LOG_SIZE_MAX 4096u /* bytes after which a snapshot replaces the log */
#define TOKEN_START_MAX (INT64_C(1) << 60)
#define BEAT_MAX (INT64_C(1) << 60)

static OrrBytes
encode_office(const GroupOffice *office, uint8_t *bytes)
{
    OrrWriter writer = {bytes, 0};

    if (office->token != 0) {
        orr_put_u64(&writer, office->token);
        orr_put_u64(&writer, office->term);
        orr_put_u64(&writer, (uint64_t)office->timeout_ns);
        orr_group_put_name(&writer, office->name);
    }
    return orr_bytes(bytes, writer.used);
}

static void
apply_office(OrrGroup *self, OrrBytes bytes)
{
    OrrReader reader = {bytes, false};
    GroupOffice office;

    office.token = orr_take_u64(&reader);
    office.term = orr_take_u64(&reader);
    office.timeout_ns = (OrrTime)(orr_take_u64(&reader) & (UINT64_MAX >> 8));
    orr_group_take_name(&reader, office.name);
    office.id = orr_group_id_of(office.name);
    if (!reader.failed) {
        self->leader.office = office;
    }
}

static void
apply_entries(OrrGroup *self)
{
    uint8_t bytes[OFFICE_SIZE_MAX];
    OrrRaftItem item;

    while (orr_raft_next(self->raft, &item)) {
        if (item.type == ORR_RAFT_ITEM_ENTRY || item.type == ORR_RAFT_ITEM_SNAPSHOT) {
            apply_office(self, item.bytes);
        }
    }
    OrrRaftStatus raft = orr_raft_status(self->raft);

    self->context.current_epoch = raft.log_id;
    self->context.offset = raft.commit_index;
    if (raft.log_size > LOG_SIZE_MAX) {
        OrrStatus status =
            orr_raft_compact(self->raft, encode_office(&self->leader.office, bytes));

        g_assert(status == ORR_OK);
    }
}

/* Gossip has newer addresses than the log. */
static void
send_frame(OrrGroup *self, const OrrEffect *effect)
{
    OrrId id = orr_raft_recipient(effect->send.frame);
    const OrrMember *member = orr_members_find(self->context.members, &id);
    const OrrAddress *to = member != NULL ? &member->address : &effect->send.to;

    if (orr_address_is_none(to) || orr_address_compare(to, &self->config.address) == 0) {
        return;
    }
    g_byte_array_set_size(self->content, (guint)(8 + effect->send.frame.size));
    OrrWriter writer = {self->content->data, 0};

    orr_put_u64(&writer, (uint64_t)self->config.election_timeout_ns);
    orr_put_bytes(&writer, effect->send.frame);
    orr_group_publish(self, to, GROUP_RAFT, orr_bytes(writer.buffer, writer.used), self->out);
}

OrrStatus
orr_group_step_raft(OrrGroup *self, const OrrEvent *event)
{
    OrrStatus status = orr_raft_step(self->raft, self->now, event, self->raft_out);

    for (size_t i = 0; i < orr_effects_count(self->raft_out); i++) {
        const OrrEffect *effect = orr_effects_at(self->raft_out, i);

        if (effect->type == ORR_EFFECT_SEND) {
            send_frame(self, effect);
        } else if (effect->type == ORR_EFFECT_STORE) {
            orr_effects_store(self->out,
                              effect->store.op != 0 ? effect->store.op | ORR_GROUP_OP : 0,
                              effect->store.kind, effect->store.generation,
                              effect->store.action, effect->store.sync, effect->store.bytes);
        } else if (event->type != ORR_EVENT_RECEIVED || status == ORR_OK) {
            orr_effects_trace(self->out, &effect->trace);
        }
    }
    orr_effects_clear(self->raft_out);
    apply_entries(self);
    return status;
}

/* Raft refuses frames while founders or addresses change, so those refusals are not traced. */
OrrStatus
orr_group_on_raft(OrrGroup *self, const OrrAddress *from, OrrBytes content)
{
    OrrReader reader = {content, false};
    uint64_t timeout_ns = orr_take_u64(&reader);
    OrrEvent event = {.type = ORR_EVENT_RECEIVED,
                      .received = {.from = *from, .frame = reader.rest}};

    if (reader.failed) {
        return ORR_MALFORMED;
    }
    if (timeout_ns != (uint64_t)self->config.election_timeout_ns) {
        return orr_group_refuse(self, from, "another election timeout");
    }
    if (orr_group_has_namesake(self)) {
        return ORR_OK; /* The leader would admit this disk in place of the voter's. */
    }
    return orr_group_step_raft(self, &event) == ORR_MALFORMED ? ORR_MALFORMED : ORR_OK;
}

/* An old beat counts, too, because a leader that has restarted must go on above it. */
static void
take_beat(OrrGroup *self, const OrrPulse *pulse)
{
    GroupLeader *leader = &self->leader;
    int64_t beat = pulse->cluster_ms / 2;

    if (beat > leader->beat && beat < BEAT_MAX) {
        leader->beat = beat;
        if (pulse->cluster_ms % 2 != 0) {
            leader->beat_ns = self->now.mono_ns;
        }
    }
}

void
orr_group_compare_logs(OrrGroup *self, const OrrMember *peer, const OrrPulse *pulse)
{
    OrrRaftStatus raft = orr_raft_status(self->raft);
    bool is_other_log =
        raft.log_id != 0 && pulse->current_epoch != 0 && raft.log_id != pulse->current_epoch;

    if (pulse->offset == 0) {
        if (is_other_log && self->leader.office.token != 0) {
            orr_group_on_other_log(self, peer); /* A restart may have lost its commit index. */
        }
        return;
    }
    orr_group_on_log_heard(self);
    /* A log that has sent no entry for so long is dead, and a late frame has drawn it in. */
    if (is_other_log && raft.last_index == 0 &&
        !orr_group_is_recent(self, self->founding.joined_ns)) {
        orr_raft_leave_log(self->raft);
        return;
    }
    if (is_other_log) {
        orr_group_on_other_log(self, peer);
        return;
    }
    take_beat(self, pulse);
    if (pulse->offset > raft.commit_index && raft.waits_for != NULL &&
        self->now.mono_ns >= self->leader.fetch_ns) {
        self->leader.fetch_ns = self->now.mono_ns + self->config.election_timeout_ns / 4;
        orr_raft_fetch(self->raft, &peer->id, &peer->address);
    }
}

/* The lease of an earlier leader began before this one was elected. The wait has a margin for
 * the rates of the clocks: that lease is 7/8 of the timeout. */
static bool
may_take_office(const OrrGroup *self)
{
    const GroupLeader *leader = &self->leader;

    if (leader->office.token == 0) {
        return orr_group_all_voters_joined(self);
    }
    return leader->office.timeout_ns <= self->config.election_timeout_ns ||
           self->now.mono_ns - leader->elected_ns >= leader->office.timeout_ns;
}

static void
take_office(OrrGroup *self, uint64_t term)
{
    const GroupOffice *last = &self->leader.office;
    GroupOffice office = {.term = term, .timeout_ns = self->config.election_timeout_ns};
    uint8_t bytes[OFFICE_SIZE_MAX];

    office.token = last->token != 0 ? last->token + (term - last->term)
                                    : (uint64_t)CLAMP(self->now.wall_ms, 1, TOKEN_START_MAX);
    g_strlcpy(office.name, self->name, sizeof office.name);
    self->leader.proposed =
        orr_raft_propose(self->raft, encode_office(&office, bytes), NULL) == ORR_OK;
}

/* Raft gives a lease only when the leader has applied the entries of all earlier terms. */
static void
lead(OrrGroup *self, const OrrRaftStatus *raft, bool ticks)
{
    GroupLeader *leader = &self->leader;

    if (raft->term != leader->term) {
        leader->term = raft->term;
        leader->elected_ns = self->now.mono_ns;
        leader->proposed = false;
        leader->voter_count = 0;
    }
    if (raft->lease_ns == INT64_MIN || self->leaving) {
        return;
    }
    if (!leader->proposed && may_take_office(self)) {
        take_office(self, raft->term);
    }
    if (ticks || orr_group_a_voter_has_left(self)) {
        orr_group_choose_voters(self);
    }
}

static bool
majority_of_voters_lives(const OrrGroup *self)
{
    const OrrRaftMembers *members = orr_raft_members(self->raft);
    size_t voters = 0;
    size_t living = 0;

    for (size_t i = 0; i < members->count; i++) {
        if (members->member[i].disk != 0) {
            voters++;
            living += orr_group_is_living(self, &members->member[i].id);
        }
    }
    return living > voters / 2;
}

static bool
is_wiped_voter(const OrrGroup *self, const OrrRaftStatus *raft)
{
    const OrrRaftMembers *members = orr_raft_members(self->raft);

    for (size_t i = 0; i < members->count; i++) {
        if (orr_id_equal(&members->member[i].id, &self->sender.self)) {
            return members->member[i].disk != 0 && members->member[i].disk != raft->disk;
        }
    }
    return false;
}

#define ADVICE "start all voters, and found the group anew only if most of them were wiped"

/* Returns NULL if the leader in the last entry is still in office, as far as this member knows.
 */
static const char *
reason_for_no_leader(const OrrGroup *self, const OrrRaftStatus *raft)
{
    const GroupOffice *office = &self->leader.office;
    bool own = orr_id_equal(&office->id, &self->sender.self);
    bool beats = orr_group_is_recent(self, self->leader.beat_ns);

    if (self->leaving) {
        return "nothing: this member has left";
    }
    if (raft->waits_for == NULL && raft->term == office->term) {
        return NULL;
    }
    if (orr_group_has_namesake(self)) {
        return self->namesake.reason;
    }
    if (raft->disk_failed || raft->disk == 0) {
        return raft->disk_failed ? "a disk that works" : "the STORED event for its first write";
    }
    if (raft->last_index == 0) {
        return self->founding.reason;
    }
    if (raft->waits_for == NULL) {
        return office->token == 0 ? "all of the first voters to store the log"
                                  : "the elected leader to take office";
    }
    if (!majority_of_voters_lives(self)) {
        return "a majority of the voters: too few of them answer";
    }
    if (raft->voter) {
        return beats || office->token == 0 || raft->role == ORR_RAFT_LEADER
                   ? raft->waits_for
                   : "the votes of a majority; " ADVICE;
    }
    if (is_wiped_voter(self, raft)) {
        return beats ? "the leader to admit its new disk"
                     : "a leader to admit its new disk; " ADVICE;
    }
    return beats && !own && orr_group_is_living(self, &office->id)
               ? NULL
               : "the voters to elect a leader";
}

static void
announce_leader(OrrGroup *self)
{
    GroupLeader *leader = &self->leader;
    OrrRaftStatus raft = orr_raft_status(self->raft);

    leader->waits_for = reason_for_no_leader(self, &raft);
    const char *name = leader->waits_for == NULL ? leader->office.name : "";

    if (strcmp(name, leader->known) != 0) {
        g_strlcpy(leader->known, name, sizeof leader->known);
        orr_group_add_news(self, ORR_GROUP_LEADER, name, ORR_BYTES_EMPTY);
    }
}

void
orr_group_run_leader(OrrGroup *self, bool ticks)
{
    GroupLeader *leader = &self->leader;
    OrrRaftStatus raft = orr_raft_status(self->raft);

    if (raft.role == ORR_RAFT_LEADER) {
        lead(self, &raft, ticks);
    }
    if (self->now.mono_ns >= orr_raft_deadline(self->raft)) {
        (void)orr_group_step_raft(self, &(OrrEvent){.type = ORR_EVENT_TIME});
    }
    if (orr_group_token(self, self->now) != 0) {
        leader->beat++;
        leader->beat_ns = self->now.mono_ns;
    }
    self->context.cluster_ms = 2 * leader->beat + orr_group_is_recent(self, leader->beat_ns);
    announce_leader(self);
}

uint64_t
orr_group_token(const OrrGroup *group, OrrNow now)
{
    OrrRaftStatus raft = orr_raft_status(group->raft);
    const GroupOffice *office = &group->leader.office;

    return now.mono_ns < raft.lease_ns && raft.term == office->term && !group->leaving
               ? office->token
               : 0;
}
