/* machine.h - the state of a Raft member, and the calls between its parts. Private.
 *
 *     raft.c      the step, and the rules for all servers (figure 2)
 *     election.c  roles, votes and pre-votes (5.2, 5.4.1; thesis 9.6)
 *     leader.c    replication and commit (5.3, 5.4.2), and the check of the quorum
 *     follower.c  AppendEntries and InstallSnapshot at the receiver (figures 2 and 13)
 *     change.c    changes of the configuration (section 6)
 *     transfer.c  transfer of leadership (thesis 3.10)
 *     apply.c     the application's side: items, compaction (section 7), reads (thesis 6.4)
 *     storage.c   writes, and the messages that wait for them
 *     founding.c  the first configuration
 *
 * A handler of an event mostly changes state. Each step then ends with the flush functions,
 * which derive the writes and messages that the new state calls for. Most steps call for
 * little, so G_GNUC_NO_INLINE keeps the rarer work out of the functions that every step passes.
 */
#ifndef ORR_RAFT_MACHINE_H
#define ORR_RAFT_MACHINE_H

#include "raft/file.h"
#include "raft/members.h"
#include "raft/message.h"
#include "raft/trust.h"

#include <orrery/plant.h>
#include <orrery/rng.h>

/* The bits of OrrRaftConfig.planted. */
enum {
    ORR_PLANT_BIT_RAFT_VOTE_NOT_STORED,
    ORR_PLANT_BIT_RAFT_OLD_TERM_BY_COUNT,
    ORR_PLANT_BIT_RAFT_REMOVED_VOTER_COUNTS,
    ORR_PLANT_BIT_RAFT_WIPED_VOTER_COUNTS,
    ORR_PLANT_BIT_RAFT_ACK_BEFORE_STORED,
    ORR_PLANT_BIT_RAFT_READ_UNCONFIRMED,
    ORR_PLANT_BIT_RAFT_VOTE_DURING_LEASE,
};

#define RAFT_LONG_AGO INT64_MIN
#define RAFT_HELD_MAX 32u /* messages that wait for a write; further ones are dropped */

/* The view that a candidate or leader has of a member, itself included. */
typedef struct RaftPeer {
    uint64_t disk; /* the disk that answers; all other fields are about this one */
    bool granted;
    bool is_restored; /* Its latest answer had RAFT_RESTORED. */

    uint64_t next;   /* nextIndex */
    uint64_t match;  /* matchIndex */
    uint64_t commit; /* as the member reported it */
    uint64_t told_commit;
    uint64_t window_from; /* the entries after this one are in flight */
    bool probing;         /* the leader sends no payload until the member accepts a position */
    bool heartbeat_due;
    uint64_t round;       /* the latest that the member answered */
    uint64_t probe_round; /* replies up to this round are about an abandoned position */
    OrrTime heard_ns;
    unsigned health; /* RAFT_BLOCKED, RAFT_SLOW */

    RaftSnapshot *snapshot; /* being sent, or NULL */
    size_t sent_size;
    size_t received_size;
    size_t window_size; /* This many bytes of the snapshot may be in flight. */

    /* A member has caught up if it reached its last goal in an election timeout (thesis
     * 4.2.1). */
    uint64_t goal;
    OrrTime goal_ns;
    bool caught_up;

    uint64_t read_nonce; /* 0: the member waits for no read index */
    uint64_t read_round;
} RaftPeer;

typedef struct RaftLeader {
    uint64_t first_index; /* of the no-op of this term */
    OrrTime since_ns;
    OrrTime lengthened_ns; /* Rounds up to this one were sent under a shorter timeout. */
    bool settled;          /* the configuration calls for no step, until it or a disk changes */
    bool commit_untold;
    bool reads_wait;
    uint64_t released_joint; /* the index given to orr_raft_end_joint() */
    size_t successor;        /* the place of the target of a transfer, or RAFT_NOBODY */
    OrrTime transfer_ends_ns;
    bool timeout_now_due;
    bool timeout_now_sent;
} RaftLeader;

/* The follower's view of the present term. */
typedef struct RaftFollower {
    uint64_t verified; /* the log equals the leader's up to here */
    uint64_t acknowledged;
    uint64_t round; /* the latest that the follower accepted */
    bool reply_due;
} RaftFollower;

/* A snapshot that arrives in pieces. */
typedef struct RaftIncoming {
    uint64_t index;
    uint64_t checksum;
    GByteArray *bytes; /* or NULL */
    OrrId sender;      /* of the last piece */
    OrrTime grown_ns;
} RaftIncoming;

/* Entries pass from the log to `written` to `stored`. The same holds for promises: changes of
 * disk, log id, term or vote, which are counted. */
typedef struct RaftMark {
    uint64_t index;
    uint64_t promises;
} RaftMark;

typedef struct RaftStorage {
    RaftFile file;
    size_t file_size;
    GArray *old_generations; /* uint32_t: files to remove when the present one is stored */
    uint64_t promises;
    RaftMark written;
    RaftMark stored;
    uint64_t written_term;
    uint64_t synced_term; /* of the last synced block since BOOT; 0: none names this log */
    uint64_t op;          /* of the last write */
    bool writing;
    bool marking; /* the block is stored, and its mark is being synced */
    bool new_file_due;
    bool failed;
    OrrTime began_ns; /* of the last write */
    OrrTime took_ns;  /* of the last write that ended */
    RaftMessage held[RAFT_HELD_MAX];
    size_t held_count;
} RaftStorage;

/* Reads pass these stages together: one request for a read index serves all before it. */
typedef struct RaftReads {
    uint64_t begun; /* the last ticket of each stage */
    uint64_t asked;
    uint64_t done;
    uint64_t nonce; /* of the open request; 0: there is none */
    uint64_t index; /* the answer */
    OrrTime ask_ns;
} RaftReads;

typedef struct RaftFounding {
    OrrRaftMembers members; /* ordered by id, with the disks that the first has heard of */
    bool confirmed[ORR_RAFT_MEMBERS_MAX];
} RaftFounding;

struct OrrRaft {
    OrrRaftConfig config;
    OrrRng rng;
    bool booted;
    bool first_start; /* see orr_raft_set_first_start() */
    bool due;         /* a call has left work for the next step */
    RaftTrust trust;
    OrrTime boot_ns;
    OrrTime now_ns;
    OrrEffects *out; /* during a step; otherwise NULL */

    RaftState state;
    uint64_t applied; /* lastApplied */
    OrrRaftRole role;
    RaftContact leader;      /* the id is none if the leader is unknown */
    OrrTime leader_heard_ns; /* the member gives no vote for an election timeout after this */
    OrrTime election_ns;
    OrrTime
        denying_ns;  /* of the first denial of an older log since the last leader; or never */
    OrrTime tick_ns; /* of the next heartbeat, or of the repetition of a request */
    bool hurry;      /* the member starts an election as soon as its state is stored */
    bool forced;     /* the leader has asked for the present election */
    unsigned candidacies; /* since the member last knew a leader */
    uint64_t ballot;      /* the nonce of the present pre-vote */
    /* A leader numbers its messages with rounds. A round is also the time since BOOT at which
     * it was sent, so a reply proves both the order and the age of a message. */
    uint64_t round;

    RaftLeader leading;
    RaftFollower following;
    RaftIncoming incoming;
    RaftContact source; /* of orr_raft_fetch() */
    bool fetch_due;
    RaftReads reads;
    RaftStorage storage;

    size_t place;       /* of this member in `members`, or RAFT_NOBODY */
    OrrAddress address; /* of this member, as a configuration last had it; or none */
    OrrRaftMembers members;
    RaftPeer peers[ORR_RAFT_MEMBERS_MAX]; /* in the order of `members` */
    OrrRaftMembers item_members;
    RaftFounding founding;
};

static inline bool
orr_raft_promises_stored(const OrrRaft *self)
{
    return self->storage.stored.promises == self->storage.promises;
}

static inline bool
orr_raft_is_voter(const OrrRaft *self)
{
    return orr_raft_members_votes(&self->members, self->place, self->state.disk);
}

static inline bool
orr_raft_knows_leader(const OrrRaft *self)
{
    return self->leader.disk != 0;
}

/* True if `time_ns` is less than an election timeout ago. */
static inline bool
orr_raft_is_recent(const OrrRaft *self, OrrTime time_ns)
{
    return time_ns > self->now_ns - self->config.election_timeout_ns;
}

static inline size_t
orr_raft_log_size(const OrrRaft *self)
{
    const RaftState *state = &self->state;

    return orr_raft_log_slice(&state->log, orr_raft_snapshot_index(state), state->commit).size;
}

/* The time that the last write took, or that the present one has taken, if that is longer. */
static inline OrrTime
orr_raft_write_time(const OrrRaft *self)
{
    const RaftStorage *storage = &self->storage;

    return MAX(storage->took_ns, storage->writing ? self->now_ns - storage->began_ns : 0);
}

/* RAFT_BLOCKED and RAFT_SLOW for this member. */
static inline unsigned
orr_raft_health(const OrrRaft *self)
{
    bool blocked = self->storage.failed || orr_raft_log_size(self) >= self->config.log_size_max;
    bool slow = orr_raft_write_time(self) > self->config.election_timeout_ns / 4;

    return (blocked ? RAFT_BLOCKED : 0) | (slow ? RAFT_SLOW : 0);
}

/* A vote or an acknowledgement carries this flag. */
static inline unsigned
orr_raft_trust_flag(const OrrRaft *self)
{
    return self->trust != RAFT_TRUST_FULL ? RAFT_RESTORED : 0;
}

static inline bool
orr_raft_is_restored(const OrrRaft *self, size_t place)
{
    return place == self->place ? self->trust != RAFT_TRUST_FULL
                                : self->peers[place].is_restored;
}

/* True if the member has something to write, and no write is under way. */
static inline bool
orr_raft_write_is_due(const OrrRaft *self)
{
    const RaftStorage *storage = &self->storage;

    return !storage->writing &&
           (storage->new_file_due || storage->written.index != self->state.log.last ||
            storage->written.promises != storage->promises);
}

/* The member at `place`, whichever disk it has. */
static inline RaftContact
orr_raft_contact(const OrrRaftMembers *members, size_t place)
{
    return (RaftContact){members->member[place].id, members->member[place].address, 0};
}

static inline uint64_t
orr_raft_new_nonce(OrrRaft *self)
{
    return 1 + orr_rng_below(&self->rng, RAFT_NUMBER_MAX - 1);
}

/* The lowest bit marks a first disk: see founding.h. */
static inline uint64_t
orr_raft_new_disk(OrrRaft *self, bool first)
{
    return (orr_raft_new_nonce(self) | 3) - !first;
}

/* raft.c */
void orr_raft_note(const OrrRaft *self, const OrrId *other, const char *format, ...)
    G_GNUC_PRINTF(3, 4);

/* election.c */
void orr_raft_restart_election_timer(OrrRaft *self);
/* Returns RAFT_LONG_AGO if the member has had no lease. */
OrrTime orr_raft_lease_start(const OrrRaft *self);
void orr_raft_become_follower(OrrRaft *self, uint64_t term);
void orr_raft_become_candidate(OrrRaft *self, bool forced);
/* True if the member ignores this request for a vote, because it believes in a leader. */
bool orr_raft_is_loyal(const OrrRaft *self, const RaftMessage *request);
void orr_raft_on_vote(OrrRaft *self, const RaftMessage *request);
void orr_raft_on_vote_reply(OrrRaft *self, const RaftMessage *reply);
void orr_raft_on_promises_stored(OrrRaft *self);
void orr_raft_on_election_timeout(OrrRaft *self);
void orr_raft_ask_for_votes(OrrRaft *self);

/* leader.c */
void orr_raft_begin_leading(OrrRaft *self);
void orr_raft_begin_peer(const OrrRaft *self, RaftPeer *peer);
uint64_t orr_raft_next_round(OrrRaft *self);
/* The latest round that a majority has answered. */
uint64_t orr_raft_confirmed_round(const OrrRaft *self);
void orr_raft_advance_commit(OrrRaft *self);
void orr_raft_on_reply(OrrRaft *self, const RaftMessage *reply);
void orr_raft_on_fetch(OrrRaft *self, const RaftMessage *request);
void orr_raft_on_heartbeat_timeout(OrrRaft *self);
void orr_raft_flush_appends(OrrRaft *self, bool tell_commit);

/* follower.c */
/* True if an APPEND or SNAPSHOT differs from committed entries, as no correct member's does. */
bool orr_raft_contradicts_commit(const OrrRaft *self, const RaftMessage *message);
void orr_raft_on_append(OrrRaft *self, const RaftMessage *request);
void orr_raft_on_snapshot(OrrRaft *self, const RaftMessage *request);
void orr_raft_drop_incoming(OrrRaft *self);
void orr_raft_flush_follower(OrrRaft *self);

/* change.c */
/* The largest value that a majority has reached; in a joint configuration, both majorities.
 * `values` and `peers` are in the order of the members. */
uint64_t orr_raft_quorum(const OrrRaft *self, const OrrRaftMembers *members,
                         const uint64_t *values);
/* Puts the latest configuration of the log in force. */
void orr_raft_load_members(OrrRaft *self);
void orr_raft_append_members(OrrRaft *self, const OrrRaftMembers *members);
bool orr_raft_is_settled(const OrrRaft *self);
void orr_raft_advance_change(OrrRaft *self);

/* transfer.c */
void orr_raft_consider_transfer(OrrRaft *self);
void orr_raft_flush_transfer(OrrRaft *self);
void orr_raft_on_timeout_now(OrrRaft *self);

/* apply.c */
void orr_raft_on_read(OrrRaft *self, const OrrId *reader, uint64_t nonce);
void orr_raft_on_read_index(OrrRaft *self, uint64_t nonce, uint64_t index);
void orr_raft_flush_reads(OrrRaft *self);

/* storage.c */
OrrStatus orr_raft_recover(OrrRaft *self, const OrrFile *files, size_t count);
/* Fills in the sender, log and term, and sends the message once these are stored. */
void orr_raft_send(OrrRaft *self, RaftMessage *message, OrrLane lane);
/* Call it before the entries after `index` are replaced. */
void orr_raft_unstore_after(OrrRaft *self, uint64_t index);
void orr_raft_on_stored(OrrRaft *self, OrrStatus status);
OrrTime orr_raft_storage_deadline(const OrrRaft *self);
/* Call it only if a write is due. */
void orr_raft_flush_storage(OrrRaft *self);

/* founding.c */
void orr_raft_init_founding(OrrRaft *self);
/* True if this member is the first of the founders, and has no log. */
bool orr_raft_is_founding(const OrrRaft *self);
void orr_raft_ask_founders(OrrRaft *self);
uint64_t orr_raft_founders_hash(const OrrRaft *self);
void orr_raft_on_found(OrrRaft *self, const RaftMessage *message);

#endif
