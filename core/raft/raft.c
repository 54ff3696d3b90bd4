/* raft.c - the life of a member, its step, and the "rules for all servers" of figure 2. */
#include "data/crc32c.h"
#include "raft/machine.h"

#include <inttypes.h>

#define LIMIT_MAX (256u << 20) /* bytes: keeps a whole state within one block of a file */

OrrRaftConfig
orr_raft_config(const OrrId *self, uint64_t seed)
{
    return (OrrRaftConfig){.self = *self,
                           .seed = seed,
                           .election_timeout_ns = ORR_NS_PER_S,
                           .heartbeat_ns = 100 * ORR_NS_PER_MS,
                           .batch_size = 64u << 10,
                           .window_size = 1u << 20,
                           .pending_size_max = 4u << 20,
                           .log_size_max = 64u << 20,
                           .file_kind = ORR_FILE_LOG};
}

static bool
is_limit(size_t size)
{
    return size >= 1 && size <= LIMIT_MAX;
}

static const char *
founders_fault(const OrrRaftConfig *config)
{
    const char *fault = orr_raft_wish_fault(config->founders, config->founder_count);
    bool listed = false;

    for (size_t i = 0; fault == NULL && i < config->founder_count; i++) {
        listed |= orr_id_equal(&config->founders[i].id, &config->self);
        if (config->founders[i].part != ORR_RAFT_VOTER) {
            fault = "all founders must be voters; add learners with orr_raft_set_members()";
        }
    }
    return fault != NULL || listed ? fault : "self is not among the founders; give it no list";
}

const char *
orr_raft_config_fault(const OrrRaftConfig *config)
{
    if (orr_id_is_none(&config->self)) {
        return "self is all zeros";
    }
    if (config->heartbeat_ns < ORR_NS_PER_US) {
        return "heartbeat_ns must be at least 1 us; start from orr_raft_config()";
    }
    if (config->election_timeout_ns / 2 < config->heartbeat_ns ||
        config->election_timeout_ns > 3600 * ORR_NS_PER_S) {
        return "election_timeout_ns must be between twice heartbeat_ns and an hour";
    }
    if (config->batch_size < 1 || config->batch_size > ORR_RAFT_ENTRY_MAX) {
        return "batch_size must be between 1 byte and 1 MiB";
    }
    if (!is_limit(config->window_size) || !is_limit(config->pending_size_max) ||
        !is_limit(config->log_size_max)) {
        return "window_size, pending_size_max and log_size_max must be between 1 byte and "
               "256 MiB";
    }
    if ((unsigned)config->discard > ORR_RAFT_DISCARD_ALL) {
        return "discard is no value of OrrRaftDiscard";
    }
    return config->founder_count > 0 ? founders_fault(config) : NULL;
}

OrrRaft *
orr_raft_new(const OrrRaftConfig *config)
{
    if (orr_raft_config_fault(config) != NULL) {
        return NULL;
    }
    OrrRaft *self = g_new0(OrrRaft, 1);

    self->config = *config;
    self->place = RAFT_NOBODY;
    self->election_ns = self->tick_ns = self->denying_ns = ORR_NEVER;
    self->storage.old_generations = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    orr_raft_log_init(&self->state.log);
    orr_raft_init_founding(self);
    return self;
}

OrrStatus
orr_raft_set_timers(OrrRaft *raft, OrrTime election_timeout_ns, OrrTime heartbeat_ns)
{
    OrrRaftConfig config = orr_raft_config(&raft->config.self, 0);

    config.election_timeout_ns = election_timeout_ns;
    config.heartbeat_ns = heartbeat_ns;
    if (orr_raft_config_fault(&config) != NULL) {
        return ORR_INVALID;
    }
    bool is_shorter = election_timeout_ns < raft->config.election_timeout_ns;
    bool is_longer = election_timeout_ns > raft->config.election_timeout_ns;

    raft->config.election_timeout_ns = election_timeout_ns;
    raft->config.heartbeat_ns = heartbeat_ns;
    if (is_shorter && raft->election_ns != ORR_NEVER) {
        OrrTime before_ns = raft->election_ns;

        orr_raft_restart_election_timer(raft);
        raft->election_ns = MIN(raft->election_ns, before_ns);
    }
    if (is_longer && raft->role == ORR_RAFT_LEADER) {
        raft->leading.lengthened_ns = raft->now_ns - raft->boot_ns;
    } else if (is_longer && orr_raft_knows_leader(raft) && raft->election_ns != ORR_NEVER) {
        orr_raft_restart_election_timer(raft);
    }
    if (raft->tick_ns != ORR_NEVER) {
        raft->tick_ns = MIN(raft->tick_ns, raft->now_ns + heartbeat_ns);
    }
    return ORR_OK;
}

void
orr_raft_free(OrrRaft *raft)
{
    if (raft == NULL) {
        return;
    }
    for (size_t i = 0; raft->role == ORR_RAFT_LEADER && i < raft->members.count; i++) {
        orr_raft_snapshot_hold(&raft->peers[i].snapshot, NULL);
    }
    orr_raft_drop_incoming(raft);
    orr_raft_state_clear(&raft->state);
    g_array_unref(raft->storage.old_generations);
    g_free(raft);
}

static void
trace(const OrrRaft *self, OrrTraceKind kind, const OrrId *other, const char *text)
{
    OrrTrace line = orr_trace(kind);

    g_assert(self->out != NULL);
    line.node = self->config.self;
    line.other = other != NULL ? *other : ORR_ID_NONE;
    orr_trace_set_text(&line, orr_bytes_of_string(text));
    orr_effects_trace(self->out, &line);
}

void
orr_raft_note(const OrrRaft *self, const OrrId *other, const char *format, ...)
{
    char text[ORR_TRACE_TEXT_MAX + 1];
    va_list arguments;

    va_start(arguments, format);
    g_vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    trace(self, ORR_TRACE_NOTE, other, text);
}

/* The id and both clocks go into the random numbers. A host that repeats its seed by mistake
 * thus still gives a new disk a new id. */
static OrrRng
rng_of(const OrrRaftConfig *config, OrrNow now)
{
    uint8_t name[ORR_ID_SIZE + 16];
    OrrWriter writer = {name, 0};

    orr_put_id(&writer, &config->self);
    orr_put_u64(&writer, (uint64_t)now.mono_ns);
    orr_put_u64(&writer, (uint64_t)now.wall_ms);
    return orr_rng_stream(config->seed, orr_bytes(name, sizeof name));
}

G_GNUC_NO_INLINE static OrrStatus
on_boot(OrrRaft *self, OrrNow now, const OrrEvent *event)
{
    OrrStatus status = orr_raft_recover(self, event->boot.files, event->boot.file_count);

    if (status != ORR_OK) {
        return status;
    }
    self->booted = true;
    self->boot_ns = self->now_ns = now.mono_ns;
    self->rng = rng_of(&self->config, now);
    if (self->state.disk == 0) {
        self->state.disk = orr_raft_new_disk(self, self->first_start);
    }
    /* The member may have answered a leader just before it stopped. */
    self->leader_heard_ns = self->state.log_id != 0 ? now.mono_ns : RAFT_LONG_AGO;
    orr_raft_load_members(self);
    self->hurry = self->members.count == 1 && orr_raft_is_voter(self);
    if (orr_raft_is_founding(self)) {
        orr_raft_ask_founders(self);
    }
    return ORR_OK;
}

static bool
belongs_to_log(const OrrRaft *self, const RaftMessage *message)
{
    bool needs_none = message->type == RAFT_PRE_VOTE_REPLY || message->type == RAFT_FETCH ||
                      message->type == RAFT_FOUND || message->type == RAFT_FOUND_REPLY;

    return message->log_id == self->state.log_id || self->state.log_id == 0 ||
           (message->log_id == 0 && needs_none);
}

/* Returns NULL, or the reason why no correct member of this group sends the message. */
static const char *
objection(const OrrRaft *self, const RaftMessage *message)
{
    const RaftState *state = &self->state;
    bool relayed = (message->flags & RAFT_RELAYED) != 0;
    bool to_leader = self->role == ORR_RAFT_LEADER && message->term == state->term;

    if (!orr_id_equal(&message->to.id, &self->config.self)) {
        return "it is for another member";
    }
    if (orr_id_equal(&message->from.id, &self->config.self)) {
        return "the sender has the id of this member";
    }
    if (!belongs_to_log(self, message)) {
        return "the sender has another log";
    }
    if (message->type == RAFT_FOUND && state->log_id == 0 &&
        message->index != orr_raft_founders_hash(self)) {
        return self->config.founder_count == 0
                   ? "the sender wants to found a log, and this member has no list of founders"
                   : "the sender has another list of founders";
    }
    if (message->type == RAFT_APPEND || message->type == RAFT_SNAPSHOT) {
        if (to_leader && !relayed) {
            return "the sender claims to lead the term of this leader";
        }
        if ((relayed || message->term >= state->term) &&
            orr_raft_contradicts_commit(self, message)) {
            return "it contradicts committed entries";
        }
    }
    if (to_leader &&
        (message->type == RAFT_APPEND_REPLY || message->type == RAFT_SNAPSHOT_REPLY) &&
        (message->round > self->round || message->index > state->log.last)) {
        return "it answers a request that this leader has not sent";
    }
    return NULL;
}

/* Returns false if the member ignores the message. A member without a log joins the first one
 * that asks for its vote or sends it entries. A pre-vote and a fetch change no term. */
static bool
follow_term(OrrRaft *self, const RaftMessage *message)
{
    RaftMessageType type = message->type;

    if (message->to.disk != 0 && message->to.disk != self->state.disk) {
        return false;
    }
    if ((type == RAFT_PRE_VOTE || type == RAFT_VOTE) && orr_raft_is_loyal(self, message)) {
        return false;
    }
    if (type == RAFT_PRE_VOTE || type == RAFT_FETCH || type == RAFT_FOUND ||
        type == RAFT_FOUND_REPLY) {
        return true;
    }
    if (self->state.log_id == 0) {
        if (type != RAFT_VOTE && type != RAFT_APPEND && type != RAFT_SNAPSHOT) {
            return false;
        }
        g_assert(message->term > self->state.term);
        self->state.log_id = message->log_id;
    }
    if (message->term > self->state.term) {
        orr_raft_become_follower(self, message->term);
    }
    return true;
}

static void
dispatch(OrrRaft *self, const RaftMessage *message)
{
    bool current = message->term == self->state.term;

    switch (message->type) {
    case RAFT_PRE_VOTE:
    case RAFT_VOTE:
        orr_raft_on_vote(self, message);
        break;
    case RAFT_PRE_VOTE_REPLY:
    case RAFT_VOTE_REPLY:
        orr_raft_on_vote_reply(self, message);
        break;
    case RAFT_APPEND:
        orr_raft_on_append(self, message);
        break;
    case RAFT_SNAPSHOT:
        orr_raft_on_snapshot(self, message);
        break;
    case RAFT_APPEND_REPLY:
    case RAFT_SNAPSHOT_REPLY:
        if (current && message->round != 0) { /* the denial of an old term has no round */
            orr_raft_on_reply(self, message);
        }
        break;
    case RAFT_TIMEOUT_NOW:
        if (current) {
            orr_raft_on_timeout_now(self);
        }
        break;
    case RAFT_READ:
        orr_raft_on_read(self, &message->from.id, message->round);
        break;
    case RAFT_READ_REPLY:
        orr_raft_on_read_index(self, message->round, message->commit);
        break;
    case RAFT_FETCH:
        orr_raft_on_fetch(self, message);
        break;
    case RAFT_FOUND:
    case RAFT_FOUND_REPLY:
        orr_raft_on_found(self, message);
        break;
    }
}

static OrrStatus
on_received(OrrRaft *self, OrrNow now, const OrrEvent *event)
{
    RaftMessage message;
    const char *fault = orr_raft_message_decode(event->received.frame, &message);

    if (fault != NULL) {
        trace(self, ORR_TRACE_FRAME_REFUSED, NULL, fault);
        return ORR_MALFORMED;
    }
    fault = objection(self, &message);
    if (fault != NULL) {
        trace(self, ORR_TRACE_FRAME_REFUSED, &message.from.id, fault);
        return ORR_REFUSED;
    }
    self->now_ns = now.mono_ns;
    if (message.from.address.bus_port == 0) {
        message.from.address = event->received.from;
    }
    if (follow_term(self, &message)) {
        dispatch(self, &message);
    }
    return ORR_OK;
}

static OrrStatus
on_stored(OrrRaft *self, OrrNow now, const OrrEvent *event)
{
    /* If a mark was not written, the next write to its file fails, too. */
    if (event->stored.op == 0 && event->stored.status != ORR_OK) {
        return ORR_OK;
    }
    if (!self->storage.writing || event->stored.op != self->storage.op) {
        return ORR_INVALID;
    }
    self->now_ns = now.mono_ns;
    orr_raft_on_stored(self, event->stored.status);
    return ORR_OK;
}

G_GNUC_NO_INLINE static OrrStatus
on_time(OrrRaft *self, OrrNow now)
{
    self->now_ns = now.mono_ns;
    if (self->now_ns >= self->election_ns) {
        orr_raft_on_election_timeout(self);
    }
    if (self->now_ns < self->tick_ns) {
        return ORR_OK;
    }
    self->tick_ns = ORR_NEVER;
    if (self->role == ORR_RAFT_LEADER) {
        orr_raft_on_heartbeat_timeout(self);
    } else if (self->role != ORR_RAFT_FOLLOWER) {
        orr_raft_ask_for_votes(self);
    } else if (orr_raft_is_founding(self)) {
        orr_raft_ask_founders(self);
    }
    return ORR_OK;
}

static OrrStatus
on_event(OrrRaft *self, OrrNow now, const OrrEvent *event)
{
    switch (event->type) {
    case ORR_EVENT_BOOT:
        return on_boot(self, now, event);
    case ORR_EVENT_RECEIVED:
        return on_received(self, now, event);
    case ORR_EVENT_STORED:
        return on_stored(self, now, event);
    case ORR_EVENT_TIME:
        return on_time(self, now);
    case ORR_EVENT_REQUEST:
    case ORR_EVENT_LINK:
    case ORR_EVENT_ANSWER:
    case ORR_EVENT_LEAVE:
    case ORR_EVENT_SETTINGS:
    case ORR_EVENT_SEEDS:
    case ORR_EVENT_CALL:
    case ORR_EVENT_MEASURED:
        break;
    }
    return ORR_INVALID;
}

/* A leader's messages come before its write, so that a host that writes synchronously lets the
 * followers write at the same time. */
static void
flush(OrrRaft *self, bool is_time)
{
    self->due = false;
    if (self->reads.begun > self->reads.done || self->leading.reads_wait) {
        orr_raft_flush_reads(self);
    }
    if (self->role == ORR_RAFT_LEADER) {
        if (!self->leading.settled) {
            orr_raft_advance_change(self);
        }
        orr_raft_flush_appends(self, is_time);
        if (self->leading.successor != RAFT_NOBODY) {
            orr_raft_flush_transfer(self);
        }
    }
    if (orr_raft_write_is_due(self)) {
        orr_raft_flush_storage(self);
    }
    if (self->role <= ORR_RAFT_PRE_CANDIDATE) {
        orr_raft_flush_follower(self);
    }
}

static void
check_invariants(const OrrRaft *self)
{
    const RaftState *state = &self->state;

    g_assert(state->log.base <= orr_raft_snapshot_index(state));
    g_assert(orr_raft_snapshot_index(state) <= state->commit);
    g_assert(self->applied <= state->commit);
    g_assert(state->commit <= state->log.last);
    g_assert(self->storage.stored.index <= self->storage.written.index);
    g_assert(self->storage.written.index <= state->log.last);
    g_assert(self->members.index <= state->log.last);
    g_assert(self->role != ORR_RAFT_LEADER || orr_raft_promises_stored(self));
#ifdef ORR_PARANOID
    g_assert(orr_raft_log_term(&state->log, state->log.last) <= state->term);
    for (size_t i = 0; self->role == ORR_RAFT_LEADER && i < self->members.count; i++) {
        g_assert(i == self->place || self->peers[i].match < self->peers[i].next);
        g_assert(self->peers[i].next <= state->log.last + 1);
    }
#endif
}

OrrStatus
orr_raft_step(OrrRaft *raft, OrrNow now, const OrrEvent *event, OrrEffects *out)
{
    if (raft->booted == (event->type == ORR_EVENT_BOOT) ||
        (raft->booted && now.mono_ns < raft->now_ns)) {
        return ORR_INVALID;
    }
    raft->out = out;
    OrrStatus status = on_event(raft, now, event);

    if (status == ORR_OK) {
        flush(raft, event->type == ORR_EVENT_TIME);
        check_invariants(raft);
    }
    raft->out = NULL;
    return status;
}

OrrTime
orr_raft_deadline(const OrrRaft *raft)
{
    if (!raft->booted) {
        return ORR_NEVER;
    }
    if (raft->due || (raft->role == ORR_RAFT_LEADER && raft->leading.commit_untold)) {
        return raft->now_ns;
    }
    OrrTime deadline_ns = orr_earlier(raft->election_ns, raft->tick_ns);

    if (raft->reads.nonce != 0 && orr_raft_knows_leader(raft)) {
        deadline_ns = orr_earlier(deadline_ns, raft->reads.ask_ns);
    }
    return orr_earlier(deadline_ns, orr_raft_storage_deadline(raft));
}

static uint64_t
mix(uint64_t digest, const uint64_t *numbers, size_t size)
{
    for (size_t i = 0; i < size / sizeof *numbers; i++) {
        digest = (digest ^ digest >> 32 ^ numbers[i]) * UINT64_C(0x9e3779b97f4a7c15);
    }
    return digest;
}

uint64_t
orr_raft_digest(const OrrRaft *raft)
{
    const RaftState *state = &raft->state;
    const RaftStorage *storage = &raft->storage;
    OrrBytes entries = orr_raft_log_slice(&state->log, state->log.base, state->log.last);
    const uint64_t numbers[] = {state->disk,
                                state->log_id,
                                state->term,
                                state->vote,
                                state->commit,
                                state->log.base,
                                orr_raft_snapshot_index(state),
                                state->snapshot != NULL ? state->snapshot->checksum : 0,
                                raft->applied,
                                raft->role,
                                raft->leader.disk,
                                raft->round,
                                raft->rng.word[0],
                                (uint64_t)raft->election_ns,
                                (uint64_t)raft->tick_ns,
                                (uint64_t)raft->leader_heard_ns,
                                raft->following.verified,
                                raft->following.round,
                                raft->incoming.index,
                                raft->incoming.bytes != NULL ? raft->incoming.bytes->len : 0,
                                raft->reads.begun,
                                raft->reads.done,
                                raft->reads.nonce,
                                storage->op,
                                storage->file.generation,
                                storage->stored.index,
                                storage->stored.promises,
                                storage->held_count,
                                storage->failed};
    uint64_t digest = mix(orr_crc32c(0, entries), numbers, sizeof numbers);

    for (size_t i = 0; raft->role != ORR_RAFT_FOLLOWER && i < raft->members.count; i++) {
        const RaftPeer *peer = &raft->peers[i];
        const uint64_t view[] = {peer->disk,  peer->granted, peer->next,      peer->match,
                                 peer->round, peer->probing, peer->sent_size, peer->read_nonce};

        digest = mix(digest, view, sizeof view);
    }
    return digest;
}

static const char *
reason_for_no_leader(const OrrRaft *self)
{
    if (!self->booted) {
        return "the BOOT event";
    }
    if (self->storage.failed) {
        return "a disk that works";
    }
    if (!orr_raft_promises_stored(self)) {
        return "a write to the disk";
    }
    if (self->state.log_id == 0) {
        return self->founding.members.count > 0
                   ? "all founders to answer, or a leader that knows this member"
                   : "a leader that knows this member";
    }
    if (self->role != ORR_RAFT_FOLLOWER) {
        return "the votes of a majority";
    }
    return orr_raft_is_voter(self) ? "a leader, or the election timeout"
                                   : "a leader; this member does not vote";
}

static OrrTime
lease_of(const OrrRaft *self)
{
    OrrTime start_ns = orr_raft_lease_start(self);

    return start_ns == RAFT_LONG_AGO ? INT64_MIN
                                     : start_ns + self->config.election_timeout_ns / 8 * 7;
}

OrrRaftStatus
orr_raft_status(const OrrRaft *raft)
{
    const RaftState *state = &raft->state;

    return (OrrRaftStatus){.role = raft->role,
                           .leader = raft->leader.id,
                           .waits_for =
                               orr_raft_knows_leader(raft) ? NULL : reason_for_no_leader(raft),
                           .term = state->term,
                           .log_id = state->log_id,
                           .disk = raft->storage.stored.promises > 0 ? state->disk : 0,
                           .voter = orr_raft_is_voter(raft),
                           .disk_failed = raft->storage.failed,
                           .settled = orr_raft_is_settled(raft),
                           .snapshot_index = orr_raft_snapshot_index(state),
                           .applied_index = raft->applied,
                           .commit_index = state->commit,
                           .stored_index = raft->storage.stored.index,
                           .last_index = state->log.last,
                           .log_size = orr_raft_log_size(raft),
                           .lease_ns = lease_of(raft)};
}

const OrrRaftMembers *
orr_raft_members(const OrrRaft *raft)
{
    return &raft->members;
}
