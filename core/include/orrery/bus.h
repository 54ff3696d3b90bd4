/* bus.h - the messages between nodes, and their encoding.
 *
 *     at   bytes
 *      0       4  "ORRB"
 *      4       1  version, ORR_BUS_VERSION
 *      5       1  type, OrrMessageType
 *      6       2  flags
 *      8      20  cluster: its id
 *     28      20  sender: its id
 *     48       8  incarnation of the sender
 *     56       8  sequence
 *     64       4  size of the body
 *     68       4  checksum
 *     72    size  body
 *             32  tag, in sealed frames
 *
 * All integers are little endian. `size` is the size of the body. The checksum is the lower
 * half of the XXH3-64 hash of header and body without the checksum itself. The tag is the
 * HMAC-SHA-256 of header and body. It exists if the flag ORR_BUS_SEALED is set, that is, if
 * the sender has a key (`bus-key`, settings.h). The tag proves that the sender has the key;
 * the node detects repeated frames. orr_bus_decode() rejects a frame that is too short,
 * too long, damaged or of another version with ORR_MALFORMED.
 *
 * CONTROL frames (probes, gossip, reports, votes) fit into a datagram of ORR_CONTROL_FRAME_MAX
 * bytes. Replication uses the DATA lane.
 *
 * Extending the protocol. During an upgrade, nodes of different releases form one cluster.
 * Release 0.1.0 drops frames that have an unknown type, an unknown flag or extra bytes.
 * Therefore each node announces its capabilities in its probes, after all other facts
 * (ORR_FACT_CAPABILITIES, which 0.1.0 ignores). members.h stores them for each
 * member and incarnation. New protocol elements are sent only to members that can read them:
 *
 *   field         A new field of an existing message is encoded after the body. Add it to the
 *                 struct of the body below and to the codec's table of fields. The message
 *                 carries it only to members that can read fields. If the sender does not
 *                 know the field, its value is 0; a receiver skips fields that it does not
 *                 know. All flags of OrrPulse are in use, so a new flag must be a field.
 *   message type  Needs a capability of its own: add ORR_CAN_..., and send the message only to
 *                 members for which orr_member_can() is true.
 *   rule          A rule that works only if all nodes follow it needs a capability, too. Apply
 *                 it only while orr_members_all_can() or orr_voters_all_can() is true.
 *   fact          A new kind of fact has its size after its kind. Encode it after all facts
 *                 that the first release knows, because that release stops reading there.
 *
 * The encoding of existing elements never changes.
 */
#ifndef ORRERY_BUS_H
#define ORRERY_BUS_H

#include <orrery/effects.h>
#include <orrery/settings.h>

ORR_BEGIN_DECLS

#define ORR_BUS_VERSION 3u
#define ORR_BUS_HEADER_SIZE 72u /* bytes */
#define ORR_BUS_TAG_SIZE 32u    /* bytes */
#define ORR_BUS_SEALED 1u       /* flag: a tag follows the body */
#define ORR_BUS_FIELDS 2u       /* flag: the body ends with optional fields */

/* The capabilities that a node announces in its probes. Each has one bit, which is never
 * reused. */
#define ORR_CAN_READ_FIELDS (UINT64_C(1) << 0) /* can read frames with ORR_BUS_FIELDS */
/* can read records with extras, and all kinds of records (record.h) */
#define ORR_CAN_READ_EXTRAS (UINT64_C(1) << 1)
#define ORR_CAN_READ_CLAIMS (UINT64_C(1) << 2) /* can read ORR_FACT_CLAIMS */
#define ORR_CAN_KEEP_PLANS (UINT64_C(1) << 3)  /* can read ORR_MESSAGE_PLAN... */
#define ORR_CAN_MOVE_RANGES (UINT64_C(1) << 4) /* can read ORR_MESSAGE_RANGE_... */
#define ORR_CAN_LWW (UINT64_C(1) << 5)         /* can read ORR_MESSAGE_LWW... */
/* can read ORR_MESSAGE_RAFT..., and is set to ORR_COORDINATION_RAFT */
#define ORR_CAN_RAFT (UINT64_C(1) << 6)
/* A node announces its `hash-slot-by` with one of these. Earlier releases have neither. */
#define ORR_CAN_HASH_BY_KEY (UINT64_C(1) << 7)
#define ORR_CAN_HASH_BY_FIELD (UINT64_C(1) << 8)
#define ORR_CAN_QUIESCE (UINT64_C(1) << 9) /* can read ORR_MESSAGE_QUIESCE... */
/* The capabilities that this release has with any coordination. */
#define ORR_CAN_ALL                                                                            \
    (ORR_CAN_READ_FIELDS | ORR_CAN_READ_EXTRAS | ORR_CAN_READ_CLAIMS | ORR_CAN_MOVE_RANGES |   \
     ORR_CAN_KEEP_PLANS | ORR_CAN_LWW)

typedef enum OrrMessageType {
    ORR_MESSAGE_PING = 1, /* a probe that expects a PONG; with gossip */
    ORR_MESSAGE_PONG,     /* the answer to a PING or MEET */
    ORR_MESSAGE_MEET,     /* the sender wants to join the receiver's cluster, or the reverse */
    /* the sender does not communicate with the receiver, with the reason */
    ORR_MESSAGE_REFUSAL,
    ORR_MESSAGE_DIGESTS, /* hashes of what the sender knows; the receiver sends what differs */
    ORR_MESSAGE_RECORDS, /* facts about members, shards, slots */
    ORR_MESSAGE_REPORT,  /* the sender suspects a node, or withdraws its suspicion */
    ORR_MESSAGE_VOTE_REQUEST,
    ORR_MESSAGE_VOTE,
    /* From a replica: the primary is to stop accepting writes so that the replica can take
     * over. From a primary: the replica is to take over. */
    ORR_MESSAGE_HANDOVER,
    /* from the primary: it has stopped, and its data ends at this offset */
    ORR_MESSAGE_HANDOVER_READY,
    ORR_MESSAGE_SYNC_REQUEST,  /* from a replica: the history and offset of its data */
    ORR_MESSAGE_SYNC_CONTINUE, /* from the primary: the stream continues at that offset */
    ORR_MESSAGE_SYNC_FULL,     /* from the primary: a full copy follows */
    ORR_MESSAGE_SYNC_CHUNK,
    ORR_MESSAGE_SYNC_ACK, /* from the replica: chunk received */
    ORR_MESSAGE_SYNC_DONE,
    ORR_MESSAGE_SYNC_REFUSED,
    ORR_MESSAGE_STREAM, /* from the primary: new records */
    ORR_MESSAGE_STREAM_ACK,
    /* A request to measure how long work waits at a node. It uses the DATA lane, so it waits
     * behind earlier messages. */
    ORR_MESSAGE_ECHO,
    ORR_MESSAGE_ECHO_BACK,
    /* the receiver passes it to its clients that subscribe to the channel */
    ORR_MESSAGE_PUBLISH,
    ORR_MESSAGE_MOVE_OPEN, /* from a primary to its replicas: the slots that are being moved */
    ORR_MESSAGE_MOVE_OPEN_ACK, /* from a replica: that list is on disk */
    ORR_MESSAGE_MOVE_CHUNK,    /* from source to target: some of the keys */
    /* From the target: the keys are received, or, for the last chunk, also on disk and at the
     * target's replicas. */
    ORR_MESSAGE_MOVE_STORED,
    /* From the source: it and its replicas have deleted their copies, so the target can serve
     * the keys. */
    ORR_MESSAGE_MOVE_COMMIT,
    ORR_MESSAGE_MOVE_ABORT,   /* from the source: delete the keys that this transfer brought */
    ORR_MESSAGE_MOVE_ABORTED, /* from the target: they are deleted */
    /* from the target: which of these keys does the source still have? */
    ORR_MESSAGE_MOVE_CHECK,
    ORR_MESSAGE_MOVE_CHECKED, /* from the source: the answer for each key */
    /* from the target: its replicas are informed, and it asks for the slot */
    ORR_MESSAGE_MOVE_TAKE,
    /* from the source: the target owns the slot at this version, or a refusal */
    ORR_MESSAGE_MOVE_GIVEN,
    ORR_MESSAGE_FORWARD,   /* execute this command for a client of the sender */
    ORR_MESSAGE_FORWARDED, /* the reply or a part of it; the last type of the first release */
    /* Plans of rebalancing: node/rebalance/. Only for members with ORR_CAN_KEEP_PLANS. */
    ORR_MESSAGE_PLAN_PREPARE, /* to voters: the sender wants to change the plan */
    ORR_MESSAGE_PLAN_PROMISE, /* from a voter: it confirms no earlier change, or a refusal */
    ORR_MESSAGE_PLAN,         /* the plan itself */
    ORR_MESSAGE_PLAN_STORED,  /* the plan is on the sender's disk */
    ORR_MESSAGE_PLAN_FETCH,   /* the sender has an older plan, and asks for the receiver's */
    ORR_MESSAGE_PLAN_REPORT,  /* the progress of one shard */
    ORR_MESSAGE_PLAN_HOURS,   /* from a primary to its replicas: its load by hour of the day */
    /* Ranges of slots (ranges.h). Only for members with ORR_CAN_MOVE_RANGES. */
    ORR_MESSAGE_RANGE_REQUEST, /* from the target: send me these slots */
    ORR_MESSAGE_RANGE_BEGIN,   /* from the source: prepare for these slots */
    ORR_MESSAGE_RANGE_CHUNK,   /* from the source: records; without any, a probe */
    ORR_MESSAGE_RANGE_ACK,     /* from the target: so many chunks are applied */
    ORR_MESSAGE_RANGE_SYNC,    /* from the source: store and replicate these chunks */
    ORR_MESSAGE_RANGE_STORED,  /* from the target: that is done */
    ORR_MESSAGE_RANGE_FAILED,  /* from either side: there will be no hand-over */
    ORR_MESSAGE_RANGE_ASK,     /* from the target: what is the outcome? */
    ORR_MESSAGE_RANGE_OUTCOME, /* from the source: the owners of the slots */
    ORR_MESSAGE_RANGE_QUERY,   /* from a restarted source: did a claim arrive? */
    ORR_MESSAGE_RANGE_OWNERS,  /* from the target: the owners that it knows */
    ORR_MESSAGE_RANGE_DONE,    /* from the target: it serves the slots that it got */
    /* Last write wins: node/lww/. Within a shard, and only for members with ORR_CAN_LWW.
     */
    ORR_MESSAGE_LWW_STATUS, /* the replication that the sender runs, and the one it is set to */
    ORR_MESSAGE_LWW,        /* a message of lww.h */
    ORR_MESSAGE_LWW_READ,   /* the sender wants the receiver's versions of some keys */
    ORR_MESSAGE_LWW_VERSIONS, /* the answer */
    /* The log of the cluster map: node/raft/. Only for members with ORR_CAN_RAFT. */
    ORR_MESSAGE_RAFT,      /* fits a datagram, and uses the CONTROL lane */
    ORR_MESSAGE_RAFT_DATA, /* the same content, if it is larger */
    /* These precede CLUSTER FORGET of a node that writes. They need ORR_CAN_QUIESCE. */
    ORR_MESSAGE_QUIESCE,  /* The receiver is to pause its writes and pass them on. */
    ORR_MESSAGE_QUIESCED, /* `verdict` says how far the sender has got with that. */
    ORR_MESSAGE_TYPES,
} OrrMessageType;

/* The content of a message: a member of the union in OrrMessage. Several message types share
 * one. */
typedef enum OrrBody {
    ORR_BODY_PULSE = 1,
    ORR_BODY_REFUSAL,
    ORR_BODY_DIGESTS,
    ORR_BODY_FACTS,
    ORR_BODY_REPORT,
    ORR_BODY_VOTE_REQUEST,
    ORR_BODY_VOTE,
    ORR_BODY_HANDOVER,
    ORR_BODY_SYNC,
    ORR_BODY_ECHO,
    ORR_BODY_PUBLICATION,
    ORR_BODY_MOVE,
} OrrBody;

/* A fact about one member. A record replaces another if its incarnation is greater or, with
 * equal incarnations, if its state is worse. */
typedef struct OrrMemberRecord {
    OrrId id;
    OrrId shard;
    OrrAddress address;
    uint64_t incarnation;
    uint8_t state;  /* OrrMemberState, but never SUSPECTED */
    uint8_t role;   /* as configured: WITNESS or not */
    uint32_t ban_s; /* FORGOTTEN: seconds until it may join again */
} OrrMemberRecord;

/* The primary of a shard. The record with the greatest epoch is valid. */
typedef struct OrrShardRecord {
    OrrId shard;
    OrrId primary;
    uint64_t epoch;
    uint64_t start_offset; /* replication offset at which this epoch began */
} OrrShardRecord;

/* The owner of a range of slots. The record with the greatest version is valid. */
typedef struct OrrSlotsRecord {
    OrrId shard;
    uint64_t version;
    OrrSlotRange range;
} OrrSlotsRecord;

/* Many claims of one shard, in a byte or two each: orr_claims_next() reads them. A map in which
 * neighbouring slots have different owners would be thirty times larger with a record for each
 * slot. Sent only to members with ORR_CAN_READ_CLAIMS. */
typedef struct OrrClaimsRecord {
    OrrId shard;
    uint64_t version;   /* of the claim before the next one */
    uint32_t next_slot; /* the slot behind that claim; at first 0 */
    OrrBytes list;      /* the rest, encoded */
} OrrClaimsRecord;

/* A node got no answer from this member. Voters that receive this record probe the member
 * themselves. */
typedef struct OrrDoubtRecord {
    OrrId id;
    uint64_t incarnation;
} OrrDoubtRecord;

typedef enum OrrFactKind {
    ORR_FACT_MEMBER = 1,
    ORR_FACT_SHARD,
    ORR_FACT_SLOTS,
    ORR_FACT_DOUBT,
    ORR_FACT_CAPABILITIES, /* ORR_CAN_... of the sender */
    ORR_FACT_CLAIMS,
    ORR_FACT_CONTACT, /* the OrrContact of the sender of a pulse, unless it is empty */
    /* In a MEET, or its answer: the sender knows owners of these slots. In a VOTE: a digest of
     * the slots that the sender knows for the candidate's shard. */
    ORR_FACT_COVERAGE,
} OrrFactKind;

typedef struct OrrFact {
    OrrFactKind kind;
    union {
        OrrMemberRecord member;
        OrrShardRecord shard;
        OrrSlotsRecord slots;
        OrrDoubtRecord doubt;
        uint64_t capabilities;
        OrrClaimsRecord claims;
        OrrBytes contact;  /* encoded; only the node reads it */
        OrrBytes coverage; /* encoded; only the node reads it */
    };
} OrrFact;

#define ORR_FACT_SIZE_MAX 76u    /* bytes of the largest fact, except claims and contacts */
#define ORR_CLAIMS_SIZE_MAX 257u /* bytes of the largest ORR_FACT_CLAIMS */

/* Encodes a fact into `buffer`. Returns its size in bytes, or 0 if it is larger than `room`. */
ORR_API size_t orr_fact_encode(const OrrFact *fact, uint8_t *buffer, size_t room);
/* Encodes the first claims of the array as one ORR_FACT_CLAIMS: as many as have the shard of
 * the first one, are in ascending order, and fit. Returns the size in bytes and sets `taken` to
 * their number; both are 0 if none fits into `room`. `count` must be at least 1. */
ORR_API size_t orr_claims_encode(const OrrSlotsRecord *claims, size_t count, size_t *taken,
                                 uint8_t *buffer, size_t room);
/* Removes the first claim from `claims`.
 *
 * ORR_OK
 * ORR_NOT_FOUND   no claims are left
 * ORR_MALFORMED   the bytes are damaged; never after orr_fact_next()
 */
ORR_API ORR_MUST_USE OrrStatus orr_claims_next(OrrClaimsRecord *claims, OrrSlotsRecord *claim);
/* Decodes the first fact in `rest` and removes it from there. Facts of an unknown kind are
 * skipped.
 *
 * ORR_OK
 * ORR_NOT_FOUND   no facts are left
 * ORR_MALFORMED   the bytes are damaged
 */
ORR_API ORR_MUST_USE OrrStatus orr_fact_next(OrrBytes *rest, OrrFact *fact);

/* Flags of a pulse. */
/* PING: the primary requests a lease of `lease_ms`; PONG: the voter grants it */
#define ORR_PULSE_LEASE 1u
#define ORR_PULSE_PRIMARY 2u /* the sender considers itself the primary of its shard */
/* earlier voters may not know yet that the sender is a voter */
#define ORR_PULSE_NEW_VOTER 4u
#define ORR_PULSE_FOUNDING 8u /* the sender is alone, or was until recently: context.h */
/* With LEASE: the voters that elected the sender may have lost their votes since.
 * Without PRIMARY: the sender is a candidate, and may already have enough votes. */
#define ORR_PULSE_ELECTED 16u
#define ORR_PULSE_BLANK 32u       /* the sender knows no slot with an owner */
#define ORR_PULSE_NO_FAILOVER 64u /* the sender never starts an election by itself */
/* With LEASE: the sender requests the lease for the slots that `accord` describes. */
#define ORR_PULSE_ACCORD 128u

/* These flags are in `more_flags`, and say the same as their fields in OrrContext. */
#define ORR_PULSE_HOLDS_SLOTS 1u
#define ORR_PULSE_MERGES 2u
#define ORR_PULSE_MISSES_LWW 4u
#define ORR_PULSE_HAS_KEYS 8u /* Only a sender that runs lww sets it. */
#define ORR_PULSE_DISK_FAILED 16u
/* These tell the sender's settings, if it announces its `hash-slot-by` as a capability. */
#define ORR_PULSE_IS_CACHE 32u
#define ORR_PULSE_ALL_VOTE 64u
/* `held` is an old offset of the receiver's primary, and the receiver seems to lack it. With
 * a `held` of 0, it says that the receiver's empty shard has restarted or failed over. */
#define ORR_PULSE_STALE 128u

/* A primary asks the voters to agree to this before it serves new slots. */
typedef struct OrrAccord {
    uint64_t slots; /* digest of the slots of its shard: orr_slotmap_shard_digest() */
    OrrId giver;    /* the shard that owned some of them before, or none */
    /* the epoch of that shard when it gave them away */
    uint64_t giver_epoch;
} OrrAccord;

/* Whether the set of voters is changing, as the sender sees it. */
typedef enum OrrVotersState {
    ORR_VOTERS_UNKNOWN = 0, /* the sender does not report it */
    ORR_VOTERS_SETTLED,
    ORR_VOTERS_CHANGING,
    ORR_VOTERS_ON_TRIAL, /* The sender has a new `voters`, and may still go back to the old. */
    ORR_VOTERS_UNSAVED,  /* The sender has yet to store a new voter. */
} OrrVotersState;

#define ORR_PULSE_LOG_ALONE 1u   /* the log has no other member */
#define ORR_PULSE_LOG_FIT 2u     /* the sender is a replica whose data allow it to take over */
#define ORR_PULSE_LOG_BLOCKED 4u /* The disk of the sender takes no writes. */
#define ORR_PULSE_LOG_EMPTY 8u   /* The sender has no entry of that log. */
#define ORR_PULSE_LOG_LEADERLESS 16u /* The sender knows no leader. */

/* The optional fields of a pulse whose sender is in a Raft log. All are 0 otherwise. */
typedef struct OrrPulseLog {
    uint64_t id;
    uint64_t applied; /* the index of the last entry in the sender's map */
    /* PING: the primary requests a lease of `lease_ms` for this reign. PONG: it is granted. */
    uint64_t reign;
    /* The index of a configuration of voters. PING: the primary has no lease of an earlier one.
     * PONG: the last one in the sender's log, or the one before if it has the same votes. */
    uint64_t voters;
    uint64_t disk; /* PONG: the disk with which the sender votes */
    /* PING: have all grants ended for the shards that were fenced up to this index? PONG: they
     * have. */
    uint64_t fence;
    uint32_t lease_ms;
    uint8_t flags;
} OrrPulseLog;

/* The content of PING, PONG and MEET. */
typedef struct OrrPulse {
    uint64_t probe; /* PING: a number chosen by the sender; PONG: the number of the PING */
    uint8_t flags;
    uint64_t current_epoch;
    uint64_t shard_epoch; /* the epoch of the sender's shard, as far as it knows */
    uint64_t offset;      /* the replication offset of the sender's data */
    uint64_t members_digest;
    uint64_t slots_digest;
    int64_t cluster_ms;
    /* optional field: jumps of its host's wall clock */
    int64_t host_ahead_ms;
    /* The next three durations usually equal the node timeout. The last two differ from it for
     * a while after an operator has changed it. */
    uint32_t timeout_ms;
    uint32_t lease_ms;    /* the maximum length of the sender's leases */
    uint32_t patience_ms; /* how long the sender waits for a lease that it may not know about */
    /* for redirections of clients to the sender */
    uint16_t tls_port; /* 0: none */
    OrrBytes hostname; /* valid for orr_hostname_is_valid() */
    OrrAccord accord;  /* with ORR_PULSE_ACCORD */
    /* Sent to a member that has no data: the greatest replication offset known of its shard.
     * 0: none. See also ORR_PULSE_STALE. */
    uint64_t held;
    OrrBytes facts;
    uint8_t voters_state; /* OrrVotersState; optional field */
    uint64_t plan_stamp;  /* OrrContext.plan_stamp; optional field */
    union {               /* These are one optional field. */
        /* In a PONG that grants a lease: OrrShard.rival_epoch of the receiver's shard. */
        uint64_t rival_epoch;
        /* In a PING of a primary: its shard's required offset, if a silent replica lacks it. */
        uint64_t required_offset;
    };
    OrrPulseLog log;
    uint8_t more_flags; /* optional field */
    /* optional fields: those of OrrContext */
    uint8_t clock_is_new;
    int64_t clock_stepped_ms;
    /* Optional field. The receiver of a PING stores `current_epoch` before it answers. In a
     * PONG that grants a lease, the field says that the sender has not stored the PING's epoch.
     */
    uint8_t reserves_epoch;
    uint16_t max_seats;    /* Optional field: at most so many shards vote; 0 stands for 64. */
    uint8_t restore_stage; /* Optional field: that of OrrContext. */
    uint8_t is_forgotten;  /* Optional field: that of OrrContext. */
    uint8_t has_mixed_voters; /* Optional field: that of OrrContext. */
    int64_t shrunk_ms;        /* Optional field: that of OrrContext. */
    /* Optional field of a PONG that grants a lease: a digest of the sender's set of voters. */
    uint32_t voters_digest;
    /* Optional field of a voter's PONG to a primary: the voter cannot store that a silent
     * replica of that primary is too old. */
    uint8_t has_unsaved_offset;
    uint8_t has_unsaved_ban; /* Optional field: that of OrrContext. */
} OrrPulse;

typedef enum OrrRefusal {
    ORR_REFUSAL_FOREIGN_CLUSTER = 1,
    ORR_REFUSAL_FORGOTTEN,
    ORR_REFUSAL_NOT_ME,     /* the frame was meant for the previous node at this address */
    ORR_REFUSAL_NEEDS_RAFT, /* the cluster has a Raft log, and the sender cannot follow it */
} OrrRefusal;

#define ORR_MEMBER_BUCKETS 1024u
#define ORR_SLOT_BUCKETS 256u

/* One byte for each bucket of members or slots: 6 bits of a hash of its records and 2 bits for
 * their number. About one of 64 differences stays hidden, but the next message uses another
 * salt and shows it. Many buckets with short hashes are better than few with long ones,
 * because one different record causes its whole bucket to be sent. */
typedef struct OrrDigests {
    bool reply_wanted; /* the receiver must answer with its own digests */
    uint32_t salt;
    /* members and shards, selected by the last bits of the id */
    uint8_t members[ORR_MEMBER_BUCKETS];
    uint8_t slots[ORR_SLOT_BUCKETS]; /* 64 consecutive slots each */
} OrrDigests;

typedef enum OrrSuspicion {
    ORR_SUSPICION_NONE = 0,   /* a suspicion is withdrawn */
    ORR_SUSPICION_SILENT = 1, /* no answer for a node timeout */
    ORR_SUSPICION_DEAD = 2,   /* its host refuses the connection */
    ORR_SUSPICION_SLOW = 3,   /* answers, but late */
    /* The primary answers, but reports that no majority of the voters answers it. Other nodes
     * receive this as SILENT. */
    ORR_SUSPICION_FENCED = 4,
} OrrSuspicion;

typedef struct OrrReport {
    OrrId accused;
    uint64_t incarnation;
    OrrSuspicion suspicion;
    uint64_t latency_ns; /* SLOW: the median latency */
} OrrReport;

/* Flags of a vote request. */
/* an administrator requested a failover; the primary may be alive */
#define ORR_VOTE_FORCE 1u
#define ORR_VOTE_CONSENT 2u /* the primary agreed to step down, so its lease is no obstacle */
#define ORR_VOTE_UNSAFE 4u  /* a replica with older data may win: settings.unsafe_promotion */
/* This is not a request: the candidate has given up this epoch, and its voters may vote for
 * others. */
#define ORR_VOTE_WITHDRAWN 8u
/* With FORCE: the candidate cannot reach the primary, so voters that can are to ask it to step
 * down. With PASSED_ON: the primary steps down only if no majority of the voters answers it. */
#define ORR_VOTE_PASS_ON 16u
/* This is not a request: a voter passes the candidate's request on to the primary, which is to
 * step down. */
#define ORR_VOTE_PASSED_ON 32u

typedef struct OrrVoteRequest {
    OrrId shard;
    uint64_t epoch;       /* the epoch in which the candidate wants to be elected */
    uint64_t shard_epoch; /* the latest epoch of the shard that the candidate knows */
    uint64_t offset;
    uint64_t data_epoch; /* the epoch of the history to which its data belongs */
    uint8_t flags;
    uint32_t lease_ms; /* as in OrrPulse; the election ends after this time */
} OrrVoteRequest;

typedef struct OrrVote {
    OrrId shard;
    uint64_t epoch;  /* of the request */
    uint8_t verdict; /* OrrVoteVerdict, election.h */
    uint64_t current_epoch;
    OrrBytes facts;         /* facts that the candidate may not know yet */
    uint32_t voters_digest; /* Optional field: a digest of the sender's set of voters. */
} OrrVote;

typedef struct OrrHandover {
    OrrId shard;
    uint64_t shard_epoch;
    uint64_t offset;
    uint32_t lease_ms; /* as in OrrPulse; the candidate waits at most this long */
} OrrHandover;

typedef enum OrrSyncRefusal {
    ORR_SYNC_NOT_PRIMARY = 1,
    ORR_SYNC_BUSY, /* too many full copies at the same time; ask again after `count` ms */
    ORR_SYNC_I_AM_BEHIND, /* the replica has newer data of this history than the primary */
    ORR_SYNC_OTHER_SHARD,
} OrrSyncRefusal;

/* All messages of replication. `history` identifies a history of the shard's data: see
 * orr_history_of(). */
typedef struct OrrSync {
    OrrId shard;
    uint64_t history;
    uint64_t offset;
    uint64_t epoch; /* the latest epoch of the shard that the sender knows */
    /* SYNC_REQUEST: 1 if the replica does not want a full copy now; SYNC_FULL: number of keys;
     * SYNC_CHUNK: index of the chunk; SYNC_ACK: number of chunks received; SYNC_DONE: number
     * of records sent; SYNC_REFUSED: ms until the replica may ask again; SYNC_CONTINUE,
     * STREAM: the primary's offset when it sent the message. */
    uint64_t count;
    /* SYNC_DONE: sum of the hashes of all records sent; STREAM: 1 if the replica must
     * acknowledge at once; STREAM_ACK: the offset that the replica has applied, if its disk
     * has only the part up to `offset`; 0: `offset` is both. */
    uint64_t digest;
    uint8_t refusal; /* OrrSyncRefusal */
    /* SYNC_CHUNK, STREAM: records. SYNC_REQUEST, SYNC_FULL, SYNC_CONTINUE, and SYNC_REFUSED
     * with ORR_SYNC_BUSY: a lineage (replication.h). */
    OrrBytes records;
} OrrSync;

typedef struct OrrPublication {
    bool shard; /* SPUBLISH */
    OrrBytes channel;
    OrrBytes message;
} OrrPublication;

/* All messages that move slots or forward commands. The content of `body` is private to
 * the node. */
typedef struct OrrMove {
    uint64_t number; /* of the transfer, the request, or the list of moving slots */
    uint64_t index;  /* of the chunk, or the last slot of a range */
    /* In MOVE_TAKE and MOVE_GIVEN this is of the new claim. MOVE_CHUNK has the target's epoch.
     */
    uint64_t version;
    uint64_t epoch; /* the latest epoch of its shard that the sender knows */
    uint16_t slot;
    uint8_t flags;
    uint8_t verdict;
    OrrBytes body;
    /* FORWARDED has these optional fields after a change of an expiry. The first is the
     * deadline that the sender has postponed or removed. The second is the time by the cluster
     * clock at which the sender had no fields of the hash. */
    int64_t postponed_ms;
    int64_t absent_ms;
    /* FORWARD has this optional field: when the sender gives up, by its cluster clock. */
    int64_t until_ms;
} OrrMove;

typedef struct OrrMessage {
    OrrMessageType type;
    /* from the header; orr_bus_decode() fills them in */
    OrrId cluster;
    OrrId sender;
    uint64_t incarnation;
    uint64_t sequence;
    /* Encoding: the receiver can read optional fields. Decoding: the frame had some. */
    bool reads_fields;
    /* An optional field of every message to a member: when the receiver sent the latest PING
     * that the sender has received, by the receiver's clock. It shows the receiver how old the
     * message can be. */
    OrrTime as_of_ns;
    /* An optional field: a hash of the id of the member for which the message is meant, or 0.
     * Another node may have that member's address by now. Probes and their answers lack it. */
    uint32_t addressee;
    union {
        OrrPulse pulse;
        OrrRefusal refusal;
        OrrDigests digests;
        OrrBytes facts; /* RECORDS */
        OrrReport report;
        OrrVoteRequest vote_request;
        OrrVote vote;
        OrrHandover handover;
        OrrSync sync;
        OrrPublication publication;
        OrrMove move;
        /* ECHO: a number chosen by the sender, or 0 if it wants no answer; ECHO_BACK: the
         * number of the ECHO. */
        uint64_t echo;
    };
} OrrMessage;

/* Identifies a history of a shard's data: the writes that `primary` accepted in `epoch`. */
ORR_API uint64_t orr_history_of(const OrrId *shard, uint64_t epoch, const OrrId *primary);

/* The lane on which messages of this type are sent. */
ORR_API OrrLane orr_message_lane(OrrMessageType type);
/* The union member that messages of this type use. `type` must be a valid value of the enum. */
ORR_API OrrBody orr_message_body(OrrMessageType type);
/* "ping", "vote-request", ...; "unknown" for a number that is not a type. */
ORR_API const char *orr_message_name(OrrMessageType type);

/* The common secret of all nodes of a cluster, prepared for computing tags. */
typedef struct OrrBusKey OrrBusKey;

ORR_API OrrBusKey *orr_bus_key_new(OrrBytes secret);
ORR_API void orr_bus_key_free(OrrBusKey *key);

/* The result of checking a frame's tag with the key of this node. The node may have no key. */
typedef enum OrrSeal {
    ORR_SEAL_RIGHT,    /* the tag was made with this key; or there is neither a key nor a tag */
    ORR_SEAL_MISSING,  /* the node has a key, but the frame has no tag */
    ORR_SEAL_WRONG,    /* the tag was made with another key, or the frame was changed */
    ORR_SEAL_UNWANTED, /* the frame has a tag, but the node has no key to check it */
} OrrSeal;

/* Describes the sender's key for messages: "right", "it has no bus key", "another bus key",
 * ... */
ORR_API const char *orr_seal_name(OrrSeal seal);
/* Checks only the tag. The frame must have the size that its header states. `key` may be NULL:
 * none. */
ORR_API OrrSeal orr_bus_check_seal(OrrBytes frame, const OrrBusKey *key);

/* The maximum number of bytes that orr_bus_encode_sealed() writes for this message, with the
 * tag. */
ORR_API size_t orr_bus_size_max(const OrrMessage *message);
/* Encodes a complete frame without a tag into `buffer` and returns its size. The caller has
 * set the header fields of `message`. */
ORR_API size_t orr_bus_encode(const OrrMessage *message, uint8_t *buffer);
/* The same with a tag made with `key`. NULL: without a tag. */
ORR_API size_t orr_bus_encode_sealed(const OrrMessage *message, const OrrBusKey *key,
                                     uint8_t *buffer);
/* Reads the length of a frame from its header, for hosts that read from a stream.
 *
 * ORR_OK         `*size` is the size in bytes, with header and tag; at most ORR_DATA_FRAME_MAX
 *                plus header and tag
 * ORR_AGAIN      `head` has fewer than ORR_BUS_HEADER_SIZE bytes
 * ORR_MALFORMED  this is not the beginning of a frame, or the frame is too long
 */
ORR_API ORR_MUST_USE OrrStatus orr_bus_frame_size(OrrBytes head, size_t *size);
/* Reads only the sender's id, without checking the frame. Returns ORR_OK, or ORR_MALFORMED if
 * the frame is too short. */
ORR_API ORR_MUST_USE OrrStatus orr_bus_sender(OrrBytes frame, OrrId *sender);
/* True if a node of the first release can read the message. */
ORR_API bool orr_bus_is_of_first_release(const OrrMessage *message);
/* Decodes a complete frame without checking its tag. Byte strings in the message point into
 * `frame`. Returns ORR_OK or ORR_MALFORMED. */
ORR_API ORR_MUST_USE OrrStatus orr_bus_decode(OrrBytes frame, OrrMessage *message);

ORR_END_DECLS

#endif
