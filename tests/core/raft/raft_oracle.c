/* raft_oracle.c - the five properties of the paper's figure 3, and three more: reads are
 * linearizable, a lease excludes later leaders, and a message tells only what is stored. The
 * oracle reads the members' logs, and counts majorities with code of its own. */
#include "data/crc32c.h"
#include "raft_rig.h"

#include <inttypes.h>

void
rig_violate(Rig *rig, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    if (rig->violation[0] == '\0') {
        g_vsnprintf(rig->violation, sizeof rig->violation, format, arguments);
    }
    va_end(arguments);
}

uint64_t
rig_hash(uint64_t hash, OrrBytes command)
{
    return (hash + orr_crc32c(0, command) + 1) * UINT64_C(0x9e3779b97f4a7c15);
}

static RigCommit *
commit_at(const Rig *rig, uint64_t index)
{
    return &g_array_index(rig->commits, RigCommit, index);
}

/* Returns false if the table has another value for the key. */
static bool
agrees_with_record(GHashTable *table, uint64_t key, uint64_t value)
{
    gpointer known;

    if (g_hash_table_lookup_extended(table, GSIZE_TO_POINTER(key), NULL, &known)) {
        return GPOINTER_TO_SIZE(known) == value;
    }
    return g_hash_table_insert(table, GSIZE_TO_POINTER(key), GSIZE_TO_POINTER(value));
}

/* By induction, equal content and an equal previous term make the logs equal up to there. */
static void
check_log_matching(Rig *rig, size_t member)
{
    const RaftState *state = &rig->members[member].raft->state;
    uint64_t seen = MAX(rig->members[member].checked, state->log.base);

    for (uint64_t index = seen + 1; index <= state->log.last; index++) {
        RaftEntry entry = orr_raft_log_entry(&state->log, index);
        uint64_t before = orr_raft_log_term(&state->log, index - 1);

        if (!agrees_with_record(rig->entries, state->log_id + (entry.term << 32) + index,
                                rig_hash(before * 4 + entry.type, entry.content))) {
            rig_violate(rig, "Log Matching: S%zu differs at %" PRIu64, member + 1, index);
        }
    }
}

static void
record_commits(Rig *rig, size_t member)
{
    RigMember *self = &rig->members[member];
    const RaftState *state = &self->raft->state;

    if (state->commit > 0 && rig->log_id != 0 && rig->log_id != state->log_id) {
        rig_violate(rig, "State Machine Safety: S%zu commits in a second log", member + 1);
        return;
    }
    for (uint64_t index = MAX(self->checked, state->log.base) + 1; index <= state->commit;
         index++) {
        RaftEntry entry = orr_raft_log_entry(&state->log, index);

        if (index == rig->commits->len) {
            uint64_t hash = commit_at(rig, index - 1)->hash;
            RigCommit commit = {entry.term, state->term,
                                entry.type == RAFT_ENTRY_COMMAND ? rig_hash(hash, entry.content)
                                                                 : hash};

            g_array_append_val(rig->commits, commit);
            rig->log_id = state->log_id;
        } else if (index > rig->commits->len || commit_at(rig, index)->term != entry.term) {
            rig_violate(rig, "State Machine Safety: S%zu commits another entry at %" PRIu64,
                        member + 1, index);
        }
    }
    self->checked = state->commit;
}

static bool
has_entry(const RaftLog *log, uint64_t index, uint64_t term)
{
    return index < log->base || (index <= log->last && orr_raft_log_term(log, index) == term);
}

static bool
has_all_commits(const Rig *rig, const RaftLog *log)
{
    uint64_t last = rig->commits->len - 1;

    return has_entry(log, last, commit_at(rig, last)->term);
}

/* With `only_trusted` the vote of a restored member does not count. */
static bool
would_vote(const Rig *rig, const OrrRaft *candidate, uint64_t disk, bool only_trusted)
{
    const RaftLog *log = &candidate->state.log;
    uint64_t term = orr_raft_log_term(log, log->last);

    for (size_t i = 0; i < rig->count; i++) {
        const OrrRaft *voter = rig->members[i].raft;

        if (voter != NULL && voter->state.disk == disk &&
            (!only_trusted || voter->trust == RAFT_TRUST_FULL) &&
            (voter->state.log_id == candidate->state.log_id || voter->state.log_id == 0)) {
            uint64_t voter_term = orr_raft_log_term(&voter->state.log, voter->state.log.last);

            return term > voter_term ||
                   (term == voter_term && log->last >= voter->state.log.last);
        }
    }
    return false;
}

/* A quorum is a majority without restored members, or else all voters (raft/trust.h). */
static bool
has_quorum(const Rig *rig, const OrrRaft *candidate, bool of_old_voters)
{
    int lead = 0; /* votes for the candidate less the other votes */
    size_t voters = 0;
    size_t votes = 0;

    for (size_t i = 0; i < candidate->members.count; i++) {
        const OrrRaftMember *voter = &candidate->members.member[i];
        uint64_t disk = of_old_voters ? voter->old_disk : voter->disk;

        if (disk != 0) {
            lead += would_vote(rig, candidate, disk, true) ? 1 : -1;
            votes += would_vote(rig, candidate, disk, false);
            voters++;
        }
    }
    return lead > 0 || (voters > 0 && votes == voters);
}

static bool
could_win(const Rig *rig, const OrrRaft *candidate)
{
    return has_quorum(rig, candidate, false) &&
           (!candidate->members.joint || has_quorum(rig, candidate, true));
}

/* The property must also hold for each member that could win an election now. That finds a
 * fault without waiting for the crash that would bring it out. */
static void
check_leader_completeness(Rig *rig)
{
    uint64_t known_in_term = commit_at(rig, rig->commits->len - 1)->known_in_term;

    for (size_t i = 0; i < rig->count; i++) {
        const OrrRaft *raft = rig->members[i].raft;

        if (raft == NULL || has_all_commits(rig, &raft->state.log)) {
            continue;
        }
        if (raft->role == ORR_RAFT_LEADER && raft->state.term >= known_in_term) {
            rig_violate(rig, "Leader Completeness: S%zu leads without a committed entry",
                        i + 1);
        } else if (could_win(rig, raft)) {
            rig_violate(rig, "Leader Completeness: S%zu could win without a committed entry",
                        i + 1);
        }
    }
}

static void
check_leader(Rig *rig, size_t member)
{
    RigMember *self = &rig->members[member];
    const RaftState *state = &self->raft->state;

    if (!agrees_with_record(rig->leaders, state->log_id + state->term, state->disk)) {
        rig_violate(rig, "Election Safety: S%zu is the second leader of term %" PRIu64,
                    member + 1, state->term);
    }
    /* Log Matching covers an entry that a leader would overwrite in its own term. */
    if (self->led_term == state->term && !has_entry(&state->log, self->led_last, state->term)) {
        rig_violate(rig, "Leader Append-Only: S%zu has removed entries", member + 1);
    }
    self->led_term = state->term;
    self->led_last = state->log.last;
}

static void
check_leases(Rig *rig)
{
    size_t newest = rig_leader(rig);

    for (size_t i = 0; i < rig->count; i++) {
        const OrrRaft *raft = rig->members[i].raft;

        if (i != newest && raft != NULL && raft->role == ORR_RAFT_LEADER &&
            orr_raft_status(raft).lease_ns > rig_clock(rig, i).mono_ns) {
            rig_violate(rig, "Lease: S%zu leads during the lease of S%zu", newest + 1, i + 1);
        }
    }
}

void
rig_check_member(Rig *rig, size_t member)
{
    check_log_matching(rig, member);
    record_commits(rig, member);
    check_leader_completeness(rig);
    if (rig->members[member].raft->role == ORR_RAFT_LEADER) {
        check_leader(rig, member);
        check_leases(rig);
    }
}

static bool
is_stored(const RaftState *stored, const RaftState *state, const RaftMessage *message)
{
    bool granted = (message->flags & RAFT_DENIED) == 0;

    if (stored->disk != message->from.disk || stored->term != message->term) {
        return false;
    }
    if (message->type == RAFT_VOTE) {
        return stored->vote == stored->disk;
    }
    if (message->type == RAFT_VOTE_REPLY && granted) {
        return stored->vote == message->to.disk;
    }
    if (message->type == RAFT_APPEND_REPLY && granted && message->index >= state->log.base) {
        return has_entry(&stored->log, message->index,
                         orr_raft_log_term(&state->log, message->index));
    }
    return true;
}

/* Reading a disk is slow, so the oracle takes only a sample of the frequent types. */
void
rig_check_message(Rig *rig, size_t from, const RaftMessage *message)
{
    bool frequent = message->type >= RAFT_APPEND && message->type <= RAFT_SNAPSHOT_REPLY;
    RaftState stored;

    if (!rig->check_promises || (frequent && rig->sent[message->type] % 64 != 1)) {
        return;
    }
    if (rig_disk_read(&rig->members[from], true, &stored) != ORR_OK ||
        !is_stored(&stored, &rig->members[from].raft->state, message)) {
        rig_violate(rig, "Stored Before Told: S%zu sends a message of type %d too early",
                    from + 1, message->type);
    }
    orr_raft_state_clear(&stored);
}

/* The application has taken the item into its state. */
void
rig_check_item(Rig *rig, size_t member, const OrrRaftItem *item)
{
    RigMember *self = &rig->members[member];
    bool in_order = item->type == ORR_RAFT_ITEM_SNAPSHOT
                        ? item->index > self->applied
                        : item->index == self->applied + (item->type != ORR_RAFT_ITEM_READ);

    if (!in_order || item->index >= rig->commits->len ||
        commit_at(rig, item->index)->hash != self->hash ||
        commit_at(rig, item->index)->term != item->term) {
        rig_violate(rig, "State Machine Safety: S%zu has another state at %" PRIu64, member + 1,
                    item->index);
    }
    if (item->type == ORR_RAFT_ITEM_READ &&
        (item->ticket <= self->reads_done || item->ticket > self->reads_begun ||
         item->index < self->read_floor[item->ticket % RIG_READS_MAX])) {
        rig_violate(rig, "Linearizable Reads: S%zu reads the old state %" PRIu64, member + 1,
                    item->index);
    }
}
