/* kind.h - `raft` as the kind of coordination of a node (base/coordinator.h). Private to this
 * folder; parts.c selects the table.
 *
 *     proposal --> request --> leader --> log --> map (map/map.h) --> the node's own tables
 *
 * A node passes three phases. Until it has a log, `epoch-vote` keeps its tables by gossip, but
 * a new node neither serves nor votes.
 *
 *     GOSSIP --the founder asks--> AGREED --the log starts--> LOG
 *        ^  `--a peer has a log-----|-------------------------^|
 *        |<----the founder aborts---'                          |
 *        `-----CLUSTER RESET, FORGET-LOST----------------------'
 *
 * In the log, each process begins with a JOIN entry. Until it has applied that, its map may be
 * old: it grants no lease, asks for none, and leaves the node's tables as the disk had them.
 * Gossip goes on to find nodes and to tell their addresses and failures.
 *
 *   kind.c      the table, the phases, and messages
 *   saved.c     what STATE has about the founding
 *   founding.c  the agreement on the first entry; tests/models/founding.pml
 *   founding_waits.c  the conditions of that agreement
 *   bootstrap.c the permission of an operator for the first log
 *   switch.c    the leases of a running cluster during that agreement
 *   relay.c     messages between voters without a direct link
 *   log.c       drives the Raft machine, and applies committed entries to the map
 *   follow.c    makes the node's tables equal to the map
 *   forks.c     peers with another history
 *   propose.c   turns proposals into requests
 *   requests.c  sends one request at a time, until the map has its verdict
 *   leader.c    the leader checks and appends entries
 *   voters.c    the leader chooses the voters
 *   lease.c     leases; tests/models/leases.pml
 *   failover.c  a replica asks for its shard, and a primary consents
 *   moves.c     the outcome of moves
 *   info.c      CLUSTER INFO, and the view
 */
#ifndef ORR_NODE_RAFT_KIND_H
#define ORR_NODE_RAFT_KIND_H

#include "map/map.h"
#include "node/base/coordinator.h"
#include "node/rebalance/keeper.h"
#include "wire/bytes.h"

#define ORR_ERROR_NO_LOG                                                                       \
    "TRYAGAIN The cluster has no Raft log yet: see cluster_raft_waits_for in CLUSTER INFO"

extern const OrrCoordinator orr_raft_coordinator;

/* A node that was made for `epoch-vote` runs Raft from now on, or from its boot on. */
void orr_consensus_adopt(OrrNode *node);

typedef enum OrrPhase {
    ORR_PHASE_GOSSIP,
    ORR_PHASE_AGREED,
    ORR_PHASE_LOG,
} OrrPhase;

/* The subtypes of ORR_MESSAGE_RAFT, in OrrMove.flags. Each comment names the other fields. */
typedef enum OrrConsensusMessage {
    /* In these, `number` is the id of the sender's log, and `index` its applied index. */
    ORR_CONSENSUS_FRAME = 1, /* `body`: a frame of orrery/raft.h */
    ORR_CONSENSUS_PROPOSAL,  /* `body`: an entry; `verdict` 1: a voter has passed it on */
    ORR_CONSENSUS_DENIAL,    /* of a bid; `verdict`: an OrrVoteVerdict */
    ORR_CONSENSUS_NEWS,      /* the sender has new entries; `verdict` 1: it leads */
    ORR_CONSENSUS_RELAY,     /* `body`: two ids, and that of a message of the subtype `slot` */
    ORR_CONSENSUS_DISSOLVE,  /* FORGET-LOST has ended the log `version` */
    /* In these, `version` names the attempt, and `index` is the disk of the sender. */
    /* `epoch`: the digest of the first map; `body`: a lease in ms, 4 bytes, and the voters;
     * `verdict`: an OrrFoundingCause */
    ORR_CONSENSUS_FOUND,
    ORR_CONSENSUS_AGREE,  /* `epoch`: the sender's; `body`: its longest lease in ms, 4 bytes */
    ORR_CONSENSUS_REFUSE, /* `verdict`: an OrrFoundingObstacle */
    ORR_CONSENSUS_ABORT,
    ORR_CONSENSUS_RENEW,   /* of a primary to the voters in FOUND; `epoch`: its time */
    ORR_CONSENSUS_RENEWED, /* the sender has entered no log yet; `epoch`: the same time */
} OrrConsensusMessage;

/* The terms of an attempt to found a log. */
typedef struct OrrFoundingTerms {
    uint32_t lease_ms; /* the voters wait at least so long before they grant another primary */
    size_t voter_count;
    OrrId voters[ORR_RAFT_VOTERS_MAX];
} OrrFoundingTerms;

#define ORR_FOUNDING_TERMS_SIZE_MAX (4u + ORR_RAFT_VOTERS_MAX * ORR_ID_SIZE)

/* The part of STATE that this kind writes. */
typedef struct OrrConsensusSaved {
    bool needs_log;   /* the node serves only in a log */
    uint64_t attempt; /* to found a log, to which it has agreed; or 0 */
    OrrId founder;
    uint64_t founder_disk;
    /* The node has given up this log, or none if it is 0. With 1, that log may never have
     * begun. */
    uint64_t left_log;
    uint32_t first_generation; /* earlier Raft files are void */
    OrrFoundingTerms terms;    /* of `attempt` */
} OrrConsensusSaved;

/* The state of a peer. Only voters have a row for each member. */
typedef struct OrrConsensusPeer {
    OrrId id;
    uint64_t applied;      /* the greatest index that it has reported */
    uint64_t lease_voters; /* OrrPulseLog.voters of its last PING */
    bool is_fit;           /* ORR_PULSE_LOG_FIT */
    bool is_blocked;       /* ORR_PULSE_LOG_BLOCKED */
    uint64_t disk;         /* with which it has granted or agreed */
    OrrTime granted_until; /* this node's lease from it, less the margin */
    uint64_t fence;        /* OrrPulseLog.fence of its answers */
    uint64_t agreed;       /* the attempt of this founder to which it has agreed */
    bool has_other_log;    /* Its latest probe or answer named another log. */
    OrrTime empty_at;      /* It had no entry when it answered the probe of this time; or 0. */
    OrrTime failed_since;  /* as the leader sees it; 0: it has not failed */
    OrrTime relay_until;   /* until then, messages to it also go through relays */
    struct {               /* its last entry that this node has appended as a leader */
        uint64_t term;
        uint64_t process;
        uint64_t ticket;
        uint64_t number;
    } appended;
    struct { /* its last FORGET of a voter, and the round in which this leader first saw that */
        uint64_t process;
        uint64_t ticket;
        uint64_t round;
    } forget;
    uint64_t ahead_term; /* In this term it was unlisted, and ahead of this leader. */
    OrrTime ahead_since;
    OrrTime overdue; /* when the last probe was sent that this voter has let wait too long */
} OrrConsensusPeer;

typedef struct OrrRaftLog {
    OrrRaft *raft;
    OrrEffects *effects;  /* of the machine, until they are passed on */
    OrrTime now_ns;       /* of its last step */
    uint64_t op;          /* of the gate, for the machine's write; or 0 */
    uint64_t raft_op;     /* the same write, as the machine counts */
    GArray *generations;  /* of uint32_t: its files */
    size_t snapshot_size; /* bytes of the last one */
    OrrTime fetch_at;     /* the node does not repeat a fetch before this */
    uint64_t fetched;     /* its applied index at the last fetch */
    OrrId leader;         /* the last that the node has heard of; or none */
    uint64_t led_term;    /* in which this node leads; or 0 */
    OrrTime hurry_at;     /* of the next call of orr_raft_hurry(); or ORR_NEVER */
    OrrTime hurry_since;
    uint64_t hurried_term; /* one more than the last term that was found without a leader */
    OrrTime led_at;        /* since then this voter has known no leader */
    size_t relay_cursor;   /* in the table of members */
    bool is_unreadable; /* The node cannot read the map in the log, and has stopped the machine.
                         */
} OrrRaftLog;

typedef enum OrrFoundingObstacle {
    ORR_FOUNDING_READY,
    ORR_FOUNDING_FREE_SLOTS,
    ORR_FOUNDING_SEED_SILENT,
    ORR_FOUNDING_MEMBER_SILENT,
    ORR_FOUNDING_MEMBER_UNWILLING,
    ORR_FOUNDING_BUSY,
    ORR_FOUNDING_OTHER_MAP,
    ORR_FOUNDING_DISK,
    ORR_FOUNDING_LOG_EXISTS,
    ORR_FOUNDING_MEMBERS_UNKNOWN,
    ORR_FOUNDING_TOO_LARGE,
    ORR_FOUNDING_BOOTSTRAP,
    ORR_FOUNDING_FORGOTTEN,
    ORR_FOUNDING_OBSTACLES,
} OrrFoundingObstacle;

typedef enum OrrFoundingCause {
    ORR_FOUNDING_BY_NEW_NODE,
    ORR_FOUNDING_BY_OPERATOR,
    ORR_FOUNDING_BY_SURVIVOR, /* The founder has served in an earlier log, or without one. */
} OrrFoundingCause;

typedef struct OrrFounding {
    OrrTime at;         /* of the next work */
    OrrTime changed_at; /* of the last change of members or slots */
    bool stored;        /* this node's agreement is on disk */
    bool store_failed;  /* the disk has refused it */
    bool is_permitted;  /* This process has got CLUSTER BOOTSTRAP. */
    bool has_warned;    /* It has asked the operator for that command. */
    OrrTime
        yields_until; /* It refuses that command until then, in favour of another founder. */
    OrrTime all_empty_at; /* By then all members had reported that they have no entry; or 0. */
    /* At a primary: when it sent the last RENEW that each voter of the terms has answered. */
    OrrTime renewed[ORR_RAFT_VOTERS_MAX];
    /* only at the founder */
    OrrClusterMap *map; /* of the attempt that is under way; or NULL */
    uint64_t digest;
    OrrFoundingCause cause;      /* It stays if the founder yields its permission meanwhile. */
    OrrTime until;               /* then it aborts */
    OrrTime not_before;          /* of the next attempt */
    unsigned timeouts;           /* attempts that have ended without all answers */
    OrrFoundingObstacle refusal; /* the last one */
} OrrFounding;

/* A change for which this node waits. */
typedef struct OrrLogRequest {
    OrrMapEntry entry; /* without process, ticket and pointers */
    GByteArray *parts;
    OrrMapChange change; /* the proposal; ticket 0: the kind itself wants the entry */
    OrrSlotsRecord *claims;
    OrrId *ids;     /* FORGET */
    OrrOrder order; /* PLAN */
    OrrTime until;
    OrrTime not_before;
    bool sent;    /* the entry has left this node, so it may take effect */
    bool checked; /* PLAN: the node has applied an entry that it sent for this request */
    OrrId fenced; /* SLOTS: the last shard that it has fenced */
} OrrLogRequest;

typedef struct OrrLogRequests {
    GQueue queue;           /* of OrrLogRequest */
    OrrLogRequest *current; /* in the queue: its entry is under way; or NULL */
    OrrMapEntry entry; /* the one that is under way: that of `current`, or a FENCE for it */
    GByteArray *bytes; /* its plan */
    uint64_t ticket;
    unsigned attempts;
    OrrTime again_at;
} OrrLogRequests;

typedef struct OrrRaftLease {
    /* as a voter */
    GArray *grants; /* of lease.c, by shard */
    OrrTime since;  /* grants before this time are not in `grants` */
    /* as a primary */
    OrrId shard;
    uint64_t reign;      /* 0: the node is no primary */
    uint64_t voters;     /* the index of the configuration under which it counts */
    OrrTime until;       /* under that configuration */
    OrrTime older_until; /* under earlier ones, or under `epoch-vote` */
    bool stale;          /* `until` is to be counted again */
    bool untold;         /* the voters have yet to hear that the older lease is dropped */
    /* The node timeout has grown, and the present lease may end before the next heartbeat. */
    bool is_short;
    OrrTime hurry_at;
    OrrTime hurry_since; /* 0: nothing is urgent */
    /* as a node that wants slots of fenced shards */
    uint64_t fence;
    OrrTime fence_until;
} OrrRaftLease;

typedef struct OrrFailover {
    OrrStanding standing;
    OrrVoteVerdict denial; /* the leader's last */
    OrrTime stand_at;      /* or ORR_NEVER */
    uint64_t epoch;        /* of the shard */
    OrrTime news_at; /* This node has known that epoch, and reached a majority, since then. */
    bool is_cut_off;
    /* as a primary */
    bool yields;       /* it was handing over at the last look */
    bool consents;     /* the map has its consent */
    bool consent_sent; /* its consent is under way, and may take effect */
} OrrFailover;

typedef struct OrrConsensus {
    OrrPhase phase;
    OrrConsensusSaved saved;
    OrrSavedCommit commit;
    bool due;                   /* there is work for the next step */
    bool leaving;               /* the next step gives up the log */
    bool is_forked;             /* The next step drops this node's copy of the log. */
    OrrTime log_seen_until;     /* a peer has a log that this node could enter */
    OrrTime entries_seen_until; /* The same holds for a member that has applied an entry. */
    OrrId other_log_at; /* This member follows another log; that news holds until the time
                           below. */
    OrrTime other_log_until;
    OrrTime tick_at;
    /* Of the elections of `epoch-vote` and of lease.c, one is node->election, and one waits
     * here with its hooks. */
    OrrElection *other_election;
    const OrrProbeHooks *other_hooks;
    void *other_owner;
    GArray *peers; /* of OrrConsensusPeer, by id */

    OrrClusterMap *map;
    uint64_t digest;         /* of the map */
    uint64_t greatest_index; /* that a peer has reported */
    uint64_t process;        /* the name in this node's JOIN */
    bool joined;             /* it has applied that entry, and is still a member */
    bool is_listed;          /* The map has a row for this node, from any of its processes. */
    bool has_missed_entries; /* The map has changed by a snapshot, or before the JOIN. */
    size_t forgotten_saved;  /* members that the disk lists as forgotten */
    uint64_t named;          /* a hash of the voters in the node's table */
    OrrTime joint_at;        /* when it has applied the last configuration */

    OrrRaftLog log;
    OrrFounding founding;
    OrrLogRequests requests;
    OrrRaftLease lease;
    OrrFailover failover;
} OrrConsensus;

/* The peer's row. It is valid until the next call. */
static inline OrrConsensusPeer *
orr_consensus_peer(const OrrNode *node, const OrrId *id)
{
    return orr_cluster_map_add(node->consensus->peers, id);
}

/* This node's shard in the map, if the map names this node as its primary; or NULL. */
static inline const OrrClusterShard *
orr_consensus_led_shard(const OrrNode *node)
{
    const OrrMember *self = orr_node_self(node);
    const OrrClusterShard *shard =
        orr_cluster_map_shard(node->consensus->map, &self->shard->id);

    return shard != NULL && orr_id_equal(&shard->record.primary, &self->id) ? shard : NULL;
}

/* True while a node that has served under `epoch-vote` waits for the result of a founding. */
static inline bool
orr_founding_is_switching(const OrrNode *node)
{
    return node->consensus->phase == ORR_PHASE_AGREED && !node->consensus->saved.needs_log;
}

/* True while this primary has stopped for a replica. */
static inline bool
orr_consensus_yields(const OrrNode *node)
{
    return node->role.behind || node->role.paused_until > node->now.mono_ns;
}

/* The pause before a repetition, for work that began at `since_ns`. It grows with the age of
 * the work. */
static inline OrrTime
orr_consensus_pause(const OrrNode *node, OrrTime since_ns, OrrTime least_ns, OrrTime most_ns)
{
    return MAX(MIN((node->now.mono_ns - since_ns) / 2, most_ns), least_ns);
}

/* kind.c */
/* Sets the phase, and with it the election. */
void orr_consensus_enter(OrrNode *node, OrrPhase phase);
/* Hands `saved` to STATE; the caller commits. */
void orr_consensus_save(OrrNode *node);
OrrConsensusSaved orr_consensus_read_saved(OrrBytes bytes);
void orr_consensus_send(OrrNode *node, const OrrMember *to, OrrConsensusMessage subtype,
                        OrrMove head, OrrEffects *out);
/* The head of a message about the log. */
OrrMove orr_consensus_head(const OrrNode *node, OrrBytes body);
/* A member reports the id of its log and its applied index. */
void orr_consensus_hear_of_log(OrrNode *node, OrrMember *peer, const OrrPulseLog *log);
/* A number above 0 that no other process is likely to draw. */
uint64_t orr_consensus_nonce(OrrNode *node);

/* forks.c */
/* Warns of a peer with another history, in the log and in CLUSTER INFO. */
void orr_forks_note_other_log(OrrNode *node, const OrrMember *peer, const char *note);
/* True if this node must not take entries from a peer that has applied so many. */
bool orr_forks_is_suspect(const OrrNode *node, const OrrMember *peer, uint64_t applied);
void orr_forks_note_suspect(OrrNode *node, const OrrMember *peer, uint64_t applied);
/* True if a peer with so many applied entries proves that this node's log has forked. */
bool orr_forks_has_lost_entries(const OrrNode *node, uint64_t applied);
/* True if this node is the only voter, and other members have given it up with FORGET-LOST. */
bool orr_forks_is_given_up(const OrrNode *node);
/* True if this node gives up its log for the other one that a pulse names. */
bool orr_forks_yields_to(const OrrNode *node, const OrrPulseLog *log);

/* restored.c */
/* True if this node is restored, and has found no leader within a node timeout. */
bool orr_consensus_awaits_answers(const OrrNode *node);
/* True if this node is restored, and a member follows another log. */
bool orr_consensus_may_have_old_log(const OrrNode *node);
const OrrId *orr_consensus_unmet_mate(const OrrNode *node);
void orr_consensus_update_trust(OrrNode *node);

/* founding.c */
void orr_founding_work(OrrNode *node, OrrEffects *out);
void orr_founding_receive(OrrNode *node, OrrMember *peer, const OrrMove *head, OrrEffects *out);
/* An operator has forgotten this member. If it is the founder, the wait for it ends. */
void orr_founding_on_forgotten(OrrNode *node, const OrrId *id, OrrEffects *out);

/* founding_waits.c */
/* The reason why this node cannot agree to an attempt, or ORR_FOUNDING_READY. */
OrrFoundingObstacle orr_founding_own_obstacle(const OrrNode *node);
/* The same for the whole cluster, as far as this node knows it. */
OrrFoundingObstacle orr_founding_obstacle(const OrrNode *node);
/* True if this node is the one to begin an attempt. */
bool orr_founding_may_begin(const OrrNode *node);
/* True if the member has failed, and this node still waits for the log. */
bool orr_founding_is_held_up_by(const OrrNode *node, const OrrMember *member);
/* Returns the text for an operator, which the caller frees. */
char *orr_founding_wait_reason(const OrrNode *node);
bool orr_consensus_awaits_founder(const OrrNode *node);
void orr_founding_hear_pulse(OrrNode *node, const OrrMember *peer, const OrrMessage *message);
/* True if this node follows a log of which no member has an entry. */
bool orr_founding_is_first_entry_lost(OrrNode *node);

/* bootstrap.c */
/* True if the directory of this node shows no earlier log, and no time without Raft. */
bool orr_bootstrap_is_blank(const OrrNode *node);
bool orr_bootstrap_is_permitted(const OrrNode *node);
/* True if this node must not found a log without CLUSTER BOOTSTRAP. */
bool orr_bootstrap_is_awaited(const OrrNode *node);
/* Returns the cause that this node gives for its own attempts. */
OrrFoundingCause orr_bootstrap_cause(const OrrNode *node);
/* Returns the objection to the attempt of another node, or ORR_FOUNDING_READY. */
OrrFoundingObstacle orr_bootstrap_on_attempt(OrrNode *node, const OrrId *founder,
                                             OrrFoundingCause cause);
/* Runs CLUSTER BOOTSTRAP on any node. Returns NULL, or an error that the caller frees. */
char *orr_bootstrap_permit(OrrNode *node);
void orr_bootstrap_warn(OrrNode *node, OrrEffects *out);

/* switch.c */
/* Writes at most ORR_FOUNDING_TERMS_SIZE_MAX bytes. */
void orr_founding_put_terms(OrrWriter *writer, const OrrFoundingTerms *terms);
/* Reads them from all the rest of the bytes. False: they are malformed. */
bool orr_founding_take_terms(OrrReader *reader, OrrFoundingTerms *terms);
/* A primary asks the voters of the terms to renew its lease. */
void orr_founding_renew(OrrNode *node, OrrEffects *out);
void orr_founding_on_renewal(OrrNode *node, const OrrMember *peer, const OrrMove *head,
                             OrrEffects *out);
/* Extends the lease that this primary takes into the log. */
void orr_founding_carry_lease(OrrNode *node);

/* log.c */
/* Creates the machine from these files. Returns NULL, or the reason why it refuses them. */
const char *orr_raft_log_boot(OrrNode *node, const OrrFile *files, size_t count, bool is_new);
/* Frees the machine, and makes its files void in `saved`. */
void orr_raft_log_void(OrrNode *node);
void orr_raft_log_receive(OrrNode *node, const OrrMember *peer, OrrBytes frame,
                          OrrEffects *out);
void orr_raft_log_fetch(OrrNode *node, const OrrMember *peer);
/* Notes in STATE how far the files reach, if that has changed. */
void orr_raft_log_save_commit(OrrNode *node, OrrEffects *out);
/* True if STATE belongs to other files of the log than the node has. */
bool orr_raft_log_is_lost(const OrrNode *node);
/* True if this node has lost or given up a log that its other members may still run. */
bool orr_raft_log_may_go_on(const OrrNode *node);
/* True if the disk of this node takes no entries. */
bool orr_raft_log_is_blocked(const OrrNode *node);
void orr_raft_log_work(OrrNode *node, OrrEffects *out);
OrrTime orr_raft_log_deadline(const OrrNode *node);
/* Looks whether the leader is missing, and takes a changed node timeout. */
void orr_raft_log_watch(OrrNode *node);

/* relay.c */
/* True while this node talks to the leader through relays. */
bool orr_relay_reaches_leader(const OrrNode *node);
/* Sends a FRAME or a PROPOSAL to a voter: directly, and if need be through other members. */
void orr_relay_send(OrrNode *node, const OrrId *to, OrrConsensusMessage subtype, OrrMove head,
                    OrrEffects *out);
/* Passes a RELAY on, and returns NULL. If it is for this node, it changes `head` to the message
 * in it, and returns its sender. */
OrrMember *orr_relay_receive(OrrNode *node, const OrrMember *peer, OrrMove *head,
                             OrrEffects *out);

/* follow.c */
/* Call it when the map has changed. */
void orr_follow_map(OrrNode *node, OrrEffects *out);
/* Call it for an accepted FORGET. */
void orr_follow_forget(OrrNode *node, const OrrMapEntry *entry, OrrEffects *out);
void orr_follow_forget_again(OrrNode *node, OrrEffects *out);
bool orr_follow_doubts_ban(const OrrNode *node, const OrrMessage *message);
/* Ends the bans of members that the map lists. */
void orr_follow_end_old_bans(OrrNode *node);
void orr_follow_voters(OrrNode *node);

/* propose.c */
void orr_consensus_propose(OrrNode *node, const OrrMapChange *change, OrrEffects *out);
/* Requests the entries that the map calls for from this node. */
void orr_consensus_do_duties(OrrNode *node);

/* requests.c */
/* Queues a request of this node's shard and epoch. */
OrrLogRequest *orr_log_request_add(OrrNode *node, OrrMapEntryType type);
/* The queued request of this type, and of this name unless that is NULL; or NULL. */
OrrLogRequest *orr_log_request_find(const OrrNode *node, OrrMapEntryType type,
                                    const OrrId *name);
/* Answers its proposal, and frees it. */
void orr_log_request_end(OrrNode *node, OrrLogRequest *request, const char *error);
/* Ends all requests but FORGET-LOST; with NULL all, and without an answer. */
void orr_log_requests_clear(OrrNode *node, const char *error);
void orr_log_requests_work(OrrNode *node, OrrEffects *out);
OrrTime orr_log_requests_deadline(const OrrNode *node);

/* leader.c */
/* Appends the entry if this node leads and the entry passes its checks. False: it does not
 * lead. */
bool orr_leader_offer(OrrNode *node, OrrBytes bytes, OrrEffects *out);
void orr_leader_on_proposal(OrrNode *node, const OrrMember *peer, const OrrMove *head,
                            OrrEffects *out);
/* True if the leader has yet to apply a configuration or a FORGET. */
bool orr_leader_may_lose_voter(const OrrNode *node);
/* True for a PROPOSAL or RELAY with a bid that was sent long ago. */
bool orr_leader_is_late(const OrrNode *node, const OrrMember *peer, const OrrMessage *message);
/* Tells learners of new entries: those that the entry concerns, or with NULL all. In a small
 * cluster only the latter sends anything, and in a large one only the former. */
void orr_leader_announce(OrrNode *node, const OrrMapEntry *entry, OrrEffects *out);

/* voters.c */
/* Fills in the ids of up to ORR_RAFT_VOTERS_MAX voters for the map, and returns their number.
 */
size_t orr_voters_choose(OrrNode *node, const OrrClusterMap *map, OrrRaftMember *voters);
void orr_voters_work(OrrNode *node);
void orr_voters_end_joint(OrrNode *node);

/* lease.c */
/* The election of a node that is in a log or waits for one, and its hooks. */
extern const OrrElectionKind orr_raft_election;
extern const OrrProbeHooks orr_raft_probe_hooks;
/* Forgets all leases. The node assumes that it has just granted. */
void orr_raft_lease_begin(OrrNode *node);
/* Keeps the rest of a lease of `epoch-vote`, until the log names another primary. */
void orr_raft_lease_carry(OrrNode *node, OrrTime until);
void orr_raft_lease_drop(OrrNode *node);
/* Call it when the map has changed. */
void orr_raft_lease_follow(OrrNode *node);
/* The primary of the shard proposes its node timeout as the length of the shard's leases. */
void orr_raft_lease_tend_length(OrrNode *node, const OrrClusterShard *shard);
bool orr_raft_lease_is_held(OrrNode *node);
/* True once a majority has no grant left for the shards that were fenced up to `index`. Until
 * then the node asks the voters. */
bool orr_raft_lease_is_fenced(OrrNode *node, uint64_t index);
void orr_raft_lease_work(OrrNode *node, OrrEffects *out);

/* failover.c */
void orr_failover_note_overdue(OrrNode *node);
void orr_failover_judge(OrrNode *node, OrrEffects *out);
/* A replica that waits for its turn stands sooner if the new settings say so, and never later.
 */
void orr_failover_shorten_wait(OrrNode *node, OrrEffects *out);
void orr_failover_work(OrrNode *node, OrrEffects *out);
/* Requests PRIMARY for this node. `flags` are those of a vote request. */
OrrLogRequest *orr_failover_bid(OrrNode *node, uint8_t flags, OrrEffects *out);
/* A primary gives its consent to the log while it hands over, and withdraws it afterwards. */
void orr_failover_tend_consent(OrrNode *node);
/* False if too many voters have failed disks to commit a hand-over, or its withdrawal. */
bool orr_failover_can_commit(const OrrNode *node);
/* True if this node is a replica whose data and settings allow it to take over. */
bool orr_failover_is_fit(const OrrNode *node);
/* The leader's verdict on a bid. */
OrrVoteVerdict orr_failover_check(const OrrNode *node, const OrrMember *candidate,
                                  const OrrMapEntry *bid);

/* moves.c */
void orr_raft_conclude_range(OrrNode *node, struct OrrRangeMove *move);
/* Call it when the map has changed, and now and then. */
void orr_raft_tend_ranges(OrrNode *node);
void orr_raft_close_given_slots(OrrNode *node, OrrEffects *out);

/* info.c */
const char *orr_consensus_wait_reason(const OrrNode *node);
void orr_consensus_describe(const OrrNode *node, GString *text);
void orr_consensus_view(const OrrNode *node, OrrNodeView *view);

#endif
