/* raft.h - a replicated log: all members of a group get the same entries in the same order.
 *
 *     application -- propose, read --> OrrRaft -- SEND, STORE --> network, disk
 *                 <------ next -------         <- RECEIVED, STORED, TIME --
 *
 * The host passes events to orr_raft_step() and performs the effects. After each step, the
 * application takes committed entries with orr_raft_next(). The other calls only record a
 * request and make the deadline due, so that all requests before the next step share one write
 * and one message.
 *
 * The group works while a majority of its voters can store and reach each other. Messages may
 * be lost, repeated, reordered or damaged. They are not authenticated; that is the host's task.
 *
 * A voter is a member together with a random id of its disk. A member that has lost its files
 * draws a new id, so it does not vote or count as its former self. It gets the log as a
 * learner, and then the leader makes it a voter again. The machine cannot notice that files
 * were shortened or replaced by older copies: never restore them from a backup.
 *
 * Sources: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended
 * Version)", 2014 ("the paper"); Ongaro, "Consensus: Bridging Theory and Practice", 2014 ("the
 * thesis").
 * Memory: the last snapshot and the entries after it are in memory. Once the buffers have
 * grown, only snapshots and new files allocate. Threads: one at a time.
 */
#ifndef ORRERY_RAFT_H
#define ORRERY_RAFT_H

#include <orrery/effects.h>

ORR_BEGIN_DECLS

typedef struct OrrRaft OrrRaft;

#define ORR_RAFT_MEMBERS_MAX 32u /* any number of others can follow by orr_raft_fetch() */
#define ORR_RAFT_VOTERS_MAX 9u
#define ORR_RAFT_ENTRY_MAX (1u << 20)      /* bytes */
#define ORR_RAFT_SNAPSHOT_MAX (256u << 20) /* bytes */

/* The part that the application has given to a member. */
typedef enum OrrRaftPart {
    ORR_RAFT_VOTER, /* the member votes as soon as it has caught up */
    /* The member gets the log, and does not count for a majority. If no voter can win an
       election, it may lead until it has handed over. */
    ORR_RAFT_LEARNER,
    ORR_RAFT_LEAVING, /* set by the machine: the member is being removed */
} OrrRaftPart;

typedef struct OrrRaftMember {
    OrrId id;
    OrrAddress address; /* for SEND effects; see also orr_raft_recipient() */
    OrrRaftPart part;
    /* The machine sets these two. `disk` is the disk with which the member votes; 0: it does
     * not vote. `old_disk` is the same among the previous voters. */
    uint64_t disk;
    uint64_t old_disk;
} OrrRaftMember;

/* A configuration, as the paper calls it. */
typedef struct OrrRaftMembers {
    uint64_t index; /* of the entry that contains it; 0: the member knows none */
    bool joint;     /* a decision needs a majority of the previous voters, too */
    size_t count;
    OrrRaftMember member[ORR_RAFT_MEMBERS_MAX];
} OrrRaftMembers;

/* The files that BOOT gives up. The member then starts with an empty log and a new disk id. */
typedef enum OrrRaftDiscard {
    ORR_RAFT_DISCARD_NOTHING,
    ORR_RAFT_DISCARD_DAMAGED,
    /* For one start of a member that leaves its log, to found or join another. */
    ORR_RAFT_DISCARD_ALL,
} OrrRaftDiscard;

typedef struct OrrRaftConfig {
    OrrId self;
    uint64_t seed; /* draw it at random for each start: ids of disks and reads come from it */
    /* The first members, all voters; copied. Each of them has the same list, in any order, and
     * may keep it for later starts. They found a log whenever all of them run and none has a
     * log. So a sole founder must drop the list once the group has grown. A member that is
     * added later has no list. */
    const OrrRaftMember *founders;
    size_t founder_count;
    /* A follower starts an election after one to two times this silence. All members need the
     * same value. From twice `heartbeat_ns` to an hour; the default is 1 s. */
    OrrTime election_timeout_ns;
    OrrTime heartbeat_ns; /* at least 1 us; the default is 100 ms */
    /* Limits in bytes, from 1 to 256 MiB; each comment ends with the default. An entry takes 13
     * bytes more than its content. A member stops when it has reached a limit, so the last
     * entry or batch may exceed it. */
    size_t batch_size;  /* of entries or snapshot in a message; at most 1 MiB; 64 KiB */
    size_t window_size; /* sent to a member and not yet acknowledged; 1 MiB */
    /* This much may be proposed and not yet committed; 4 MiB. Lower it only when all is
     * committed: a follower refuses a tail far beyond the sum of this limit and the next. */
    size_t pending_size_max;
    size_t log_size_max;   /* committed since the last snapshot; 64 MiB */
    OrrFileKind file_kind; /* the machine owns all files of this kind; ORR_FILE_LOG */
    OrrRaftDiscard discard;
    /* A write takes two syncs: one for its bytes, and one for a mark that tells later damage
     * from a torn write. With `one_sync` only the first mark of a file is synced. If a power
     * cut or a full disk then takes the mark, and that write is damaged later, the member
     * forgets its promises unnoticed. */
    bool one_sync;
    bool hold_joint;  /* a joint configuration lasts until orr_raft_end_joint() */
    uint64_t planted; /* bugs for the tests of the library; leave it 0 */
} OrrRaftConfig;

/* The defaults, without founders. */
ORR_API OrrRaftConfig orr_raft_config(const OrrId *self, uint64_t seed);
/* Returns NULL if the configuration is valid, and otherwise a sentence that names the fault. */
ORR_API const char *orr_raft_config_fault(const OrrRaftConfig *config);
/* Creates a member; the caller frees it. Returns NULL if the configuration has a fault. */
ORR_API OrrRaft *orr_raft_new(const OrrRaftConfig *config);
ORR_API void orr_raft_free(OrrRaft *raft);

/* Takes one event and appends effects to `out`.
 *
 * BOOT      comes first, with the files that STORE effects have left. The step reads them at
 *           once, and then writes the whole state to a new file.
 * RECEIVED  has a frame. It names the address for answers, unless the sender has none in its
 *           configuration, as one that only fetches. Answers then go to `from`.
 * STORED    answers each STORE effect whose `op` is not 0. After ORR_IO the member promises
 *           nothing, and tries a new file after each election timeout.
 * TIME      is due at orr_raft_deadline(), and harmless at any other time.
 *
 * The effects are SEND, STORE and TRACE. With each status but ORR_OK the member is unchanged;
 * for a refused frame or file, a TRACE effect gives the reason.
 *
 * ORR_OK
 * ORR_MALFORMED  the frame or a file is damaged, or the frame has an unknown format
 * ORR_REFUSED    the frame or a file belongs to another member or log, the frame contradicts
 *                the log, or a file has a later format
 * ORR_INVALID    another type of event, BOOT not first or repeated, an unknown `op`, or a
 *                monotonic clock that went back
 */
ORR_API OrrStatus orr_raft_step(OrrRaft *raft, OrrNow now, const OrrEvent *event,
                                OrrEffects *out);
/* The time of the next TIME event. It may have passed. Ask again after each call. */
ORR_API OrrTime orr_raft_deadline(const OrrRaft *raft);
/* A hash of the state, to compare two runs. It takes time in proportion to the log. */
ORR_API uint64_t orr_raft_digest(const OrrRaft *raft);
/* The member that the frame of a SEND effect is for, or none if the frame is too short. A host
 * that keeps addresses elsewhere leaves them empty in OrrRaftMember and uses this function. */
ORR_API OrrId orr_raft_recipient(OrrBytes frame);

typedef enum OrrRaftItemType {
    ORR_RAFT_ITEM_ENTRY,    /* apply `bytes` to the state */
    ORR_RAFT_ITEM_SNAPSHOT, /* replace the state by `bytes`; `members` is set, too */
    ORR_RAFT_ITEM_READ,     /* answer the reads up to `ticket` from the state as it is now */
    ORR_RAFT_ITEM_MEMBERS,  /* the configuration `members` is committed */
    ORR_RAFT_ITEM_TERM,     /* a leader began; no proposal of an earlier term follows */
} OrrRaftItemType;

/* The pointers are valid until the next call that takes the member without `const`. */
typedef struct OrrRaftItem {
    OrrRaftItemType type;
    uint64_t index; /* the position in the log that the state has with this item */
    uint64_t term;  /* of that position */
    OrrBytes bytes;
    const OrrRaftMembers *members;
    uint64_t ticket;
} OrrRaftItem;

/* Takes the next item for the application. Returns false if there is none. After BOOT the items
 * begin again with the last snapshot, or with the first entry. */
ORR_API bool orr_raft_next(OrrRaft *raft, OrrRaftItem *item);

/* Appends a copy of `bytes` to the leader's log. `index` may be NULL. The proposal has taken
 * effect when an ENTRY item has this index and the present term. It is lost if an item of a
 * later term comes first, unless that is a SNAPSHOT, which may contain it.
 *
 * ORR_OK
 * ORR_REFUSED  this member is not the leader; OrrRaftStatus.leader may name it
 * ORR_AGAIN    the leader is handing over to another voter
 * ORR_FULL     `pending_size_max` is reached (wait), or `log_size_max` (orr_raft_compact())
 * ORR_INVALID  more than ORR_RAFT_ENTRY_MAX bytes
 */
ORR_API ORR_MUST_USE OrrStatus orr_raft_propose(OrrRaft *raft, OrrBytes bytes, uint64_t *index);

/* Begins a linearizable read on any member of the configuration, without a write and without
 * trust in clocks (ReadIndex, thesis 6.4). Returns its ticket; tickets count from 1. A READ
 * item follows when a leader with a majority has answered, however long that takes. */
ORR_API uint64_t orr_raft_read(OrrRaft *raft);

/* Replaces the entries that orr_raft_next() has returned by a snapshot, a copy of `state`. Each
 * member does this on its own, at the latest when OrrRaftStatus.log_size reaches
 * `log_size_max`; until then it takes no more entries.
 *
 * ORR_OK
 * ORR_STALE    orr_raft_next() has returned no entry since the last snapshot
 * ORR_INVALID  more than ORR_RAFT_SNAPSHOT_MAX bytes
 */
ORR_API ORR_MUST_USE OrrStatus orr_raft_compact(OrrRaft *raft, OrrBytes state);

/* Commits the wish that the group consist of these members. The leader, or its successor, adds
 * new members as learners, waits until all new voters have caught up, changes the voters by
 * joint consensus, and drops the members that are not in the list. A later call replaces the
 * wish. Like a proposal, the wish is lost if the leader fails before it is committed.
 *
 * ORR_OK
 * ORR_REFUSED  this member is not the leader
 * ORR_AGAIN    the leader is new or handing over, or a step of a change is under way
 * ORR_FULL     present and new members together are more than ORR_RAFT_MEMBERS_MAX
 * ORR_INVALID  an id is none or repeated, a part is LEAVING, or there are no or too many voters
 */
ORR_API ORR_MUST_USE OrrStatus orr_raft_set_members(OrrRaft *raft, const OrrRaftMember *members,
                                                    size_t count);

/* With `hold_joint`: lets the leader end the joint configuration at `index`.
 *
 * ORR_OK
 * ORR_REFUSED    this member is not the leader
 * ORR_NOT_FOUND  the latest configuration is not joint, or has another index
 */
ORR_API ORR_MUST_USE OrrStatus orr_raft_end_joint(OrrRaft *raft, uint64_t index);

/* Hands the leadership to the voter `to`, or with NULL to the voter with the longest
 * log; to a slow one only if no other answers. The attempt ends after one election timeout. A
 * leader does this on its own when it is no longer a voter, and when its disk fails or takes
 * more than an election timeout for a write.
 *
 * ORR_OK
 * ORR_REFUSED    this member is not the leader
 * ORR_AGAIN      a transfer is under way
 * ORR_NOT_FOUND  there is no such other voter
 */
ORR_API ORR_MUST_USE OrrStatus orr_raft_transfer(OrrRaft *raft, const OrrId *to);

/* Asks any holder of the log for the committed entries that this follower lacks, or for a
 * snapshot. Neither has to be in the configuration. The exchange ends when the follower has
 * caught up or a message is lost; call again while the peer is ahead. `address` may be NULL. */
ORR_API void orr_raft_fetch(OrrRaft *raft, const OrrId *peer, const OrrAddress *address);

/* Lets a follower or pre-candidate forget its leader now, and ask for pre-votes by `at_ns`, for
 * a host that knows sooner than the election timeout that there is no leader. Members that get
 * different times rarely split the vote. A wrong call deposes no leader that a majority
 * follows. A host that calls it must not rely on OrrRaftStatus.lease_ns. */
ORR_API void orr_raft_hurry(OrrRaft *raft, OrrTime at_ns);

/* Changes these two values of the configuration, and adapts running timers to them.
 * OrrRaftStatus.lease_ns means nothing while the leader has a longer timeout than a voter, and
 * for one timeout after that. So raise it at the leader last, and lower it there first.
 *
 * ORR_OK
 * ORR_INVALID  orr_raft_config_fault() would refuse them
 */
ORR_API ORR_MUST_USE OrrStatus orr_raft_set_timers(OrrRaft *raft, OrrTime election_timeout_ns,
                                                   OrrTime heartbeat_ns);

/* Founds a log, for a host that agrees on the first members by itself and has no `founders`.
 * Exactly one of the voters calls it. Each voter's `disk` is its OrrRaftStatus.disk. If the log
 * ever commits an entry, the first one is `first`.
 *
 * ORR_OK
 * ORR_REFUSED  this member has not booted, or has a log
 * ORR_INVALID  as for orr_raft_set_members() and orr_raft_propose(); or a voter's disk is 0 or
 *              repeated, or this member with its disk is not among the voters
 */
ORR_API ORR_MUST_USE OrrStatus orr_raft_found(OrrRaft *raft, const OrrRaftMember *members,
                                              size_t count, OrrBytes first);

typedef enum OrrRaftRole {
    ORR_RAFT_FOLLOWER,
    ORR_RAFT_PRE_CANDIDATE, /* asks whether it could win, before it raises the term */
    ORR_RAFT_CANDIDATE,
    ORR_RAFT_LEADER,
} OrrRaftRole;

typedef struct OrrRaftStatus {
    OrrRaftRole role;
    OrrId leader; /* none: unknown */
    /* NULL if the leader is known, and otherwise the reason, as a constant text for people. */
    const char *waits_for;
    uint64_t term;   /* a later leader has a higher one, so it serves as a fencing token */
    uint64_t log_id; /* 0: the member has no log yet */
    uint64_t disk;   /* 0: its id is not stored yet */
    bool voter;
    bool disk_failed; /* the last write failed */
    bool settled;     /* the latest configuration is committed, and is the one wished for */
    uint64_t snapshot_index;
    uint64_t applied_index; /* of the last item from orr_raft_next() */
    uint64_t commit_index;
    uint64_t stored_index;
    uint64_t last_index;
    size_t log_size; /* bytes of committed entries since the last snapshot */
    /* No other member becomes leader before this time, if no clock runs more than a tenth
     * faster than another and none stops. A transfer ends the lease early, so ask before each
     * use. INT64_MIN: the member is not the leader, or has not applied all earlier terms. */
    OrrTime lease_ns;
} OrrRaftStatus;

ORR_API OrrRaftStatus orr_raft_status(const OrrRaft *raft);
/* "follower", "pre-candidate", "candidate" or "leader". */
ORR_API const char *orr_raft_role_name(OrrRaftRole role);
/* The latest configuration in the log. It is in force, committed or not. The pointer is valid
 * as long as the member, and the content changes with it. */
ORR_API const OrrRaftMembers *orr_raft_members(const OrrRaft *raft);

/* The leader's view of a member. */
typedef struct OrrRaftProgress {
    uint64_t match_index; /* the member has stored the log up to here */
    bool answers;         /* it has answered within the last election timeout */
    bool blocked;         /* its disk fails, or its log is full */
    bool slow;            /* a write takes it more than a quarter of the election timeout */
} OrrRaftProgress;

/* Returns ORR_OK, ORR_REFUSED if this member is not the leader, or ORR_NOT_FOUND. */
ORR_API ORR_MUST_USE OrrStatus orr_raft_progress(const OrrRaft *raft, const OrrId *member,
                                                 OrrRaftProgress *progress);

ORR_END_DECLS

#endif
