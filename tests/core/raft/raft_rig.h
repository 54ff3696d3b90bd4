/* raft_rig.h - a Raft group in one process, with a network, disks and clocks that can fail.
 *
 * Members are numbered from 0 and named S1, S2, ... as in the paper. An application on each
 * member hashes the entries. After each step, raft_oracle.c checks the safety properties and
 * keeps the first violation.
 */
#ifndef ORR_TESTS_RAFT_RIG_H
#define ORR_TESTS_RAFT_RIG_H

#include "raft/machine.h"

#define RIG_MEMBERS_MAX 7u
#define RIG_READS_MAX 64u       /* open at one member */
#define TIMEOUT_NS ORR_NS_PER_S /* the default election timeout */
#define HEARTBEAT_NS (TIMEOUT_NS / 10)

enum { S1, S2, S3, S4, S5, S6, S7 };

typedef struct RigFile {
    uint32_t generation;
    GByteArray *bytes;
    size_t synced;
    bool removed; /* a power cut may bring the file back */
    bool broken;  /* a write has failed */
} RigFile;

typedef struct RigDisk {
    GArray *files; /* RigFile */
    OrrTime latency_ns;
    bool full;
    size_t room;  /* bytes that all files may have together; 0: no limit */
    bool stalled; /* the disk reports no result */
    uint64_t op;  /* the write under way, or 0 */
    uint32_t op_generation;
    size_t op_end;
    OrrStatus op_status;
    OrrTime op_ns;
    uint64_t writes; /* of blocks so far; marks do not count */
} RigDisk;

typedef struct RigMember {
    OrrRaft *raft; /* NULL while the member is down */
    OrrRaftConfig config;
    RaftTrust trust; /* The member starts with it. */
    RigDisk disk;
    OrrTime clock_offset_ns;
    int64_t clock_percent; /* of the true rate */
    bool paused;           /* the member gets no events */
    bool lazy;             /* the application takes no items */
    uint64_t applied;
    uint64_t hash;     /* the application's state */
    uint64_t commands; /* a part of that state: the number of ENTRY items */
    uint64_t snapshots_taken;
    uint64_t reads_begun;
    uint64_t reads_done;
    uint64_t read_floor[RIG_READS_MAX]; /* by ticket: the index that the read must see */
    uint64_t checked;                   /* the oracle has seen the commits up to here */
    uint64_t led_term;                  /* the oracle's last view of a leader */
    uint64_t led_last;
} RigMember;

typedef struct RigFrame {
    OrrTime at_ns;
    size_t from;
    size_t to;
    size_t size;
    uint8_t bytes[];
} RigFrame;

typedef struct RigNetwork {
    OrrTime latency_ns;
    OrrTime jitter_ns;
    uint32_t loss_ppm;
    uint32_t duplicate_ppm;
    uint32_t late_ppm; /* a late frame takes up to five election timeouts */
    uint32_t damage_ppm;
    bool cut[RIG_MEMBERS_MAX][RIG_MEMBERS_MAX]; /* from, to */
} RigNetwork;

typedef struct Rig Rig;

struct Rig {
    size_t count;
    RigMember members[RIG_MEMBERS_MAX];
    OrrRaftMember list[RIG_MEMBERS_MAX]; /* all members, as voters */
    OrrTime now_ns;
    OrrRng rng;
    OrrEffects *out;
    RigNetwork network;
    GPtrArray *frames; /* RigFrame, in the order in which they were sent */
    /* Sees each message that is sent, and drops it by returning false. May be NULL. */
    bool (*filter)(Rig *rig, size_t from, size_t to, const RaftMessage *message);
    void *context;
    size_t padding; /* bytes by which the application lengthens its snapshots */
    uint64_t sent[RAFT_FOUND_REPLY + 1];
    uint64_t steps;
    GString *traces; /* NULL, or a line for each TRACE effect */
    bool verbose;

    /* The oracle's records. */
    bool check_promises; /* compare messages with the synced bytes of their senders */
    uint64_t log_id;     /* of the log that has committed an entry */
    GArray *commits;     /* RigCommit, by index */
    GHashTable *entries;
    GHashTable *leaders;
    char violation[200]; /* empty while all is well */
};

typedef struct RigCommit {
    uint64_t term;
    uint64_t known_in_term; /* the term of the first member that knew of the commit */
    uint64_t hash;          /* the application's state after this entry */
} RigCommit;

/* Creates members that are down and have empty disks. The first `founder_count` are founders.
 */
Rig *rig_new(size_t count, size_t founder_count, uint64_t seed);
void rig_free(Rig *rig);
OrrStatus rig_start(Rig *rig, size_t member);
void rig_start_all(Rig *rig);
/* The process ends. Its disk keeps all bytes. */
void rig_kill(Rig *rig, size_t member);
/* The process ends. Of the unsynced bytes, its disk keeps none or, if `tear`, random parts. */
void rig_cut_power(Rig *rig, size_t member, bool tear);
void rig_wipe(Rig *rig, size_t member);
/* Cuts or mends all links of a member. */
void rig_isolate(Rig *rig, size_t member, bool cut);

OrrNow rig_clock(const Rig *rig, size_t member);
/* Passes one event and performs the effects. */
OrrStatus rig_step(Rig *rig, size_t member, const OrrEvent *event);
void rig_time(Rig *rig, size_t member);
OrrStatus rig_receive(Rig *rig, size_t from, size_t to, OrrBytes frame);
/* Lets time pass, with all events in their order. It stops at a violation. */
void rig_run(Rig *rig, OrrTime duration_ns);
/* Passes the frames, results of writes and requests that are due now, but fires no timer. */
void rig_settle(Rig *rig);
/* Lets the election timer of this member expire, and no other; then settles. */
void rig_time_out(Rig *rig, size_t member);

OrrRaftStatus rig_status(const Rig *rig, size_t member);
/* The running leader with the highest term, or RAFT_NOBODY. */
size_t rig_leader(const Rig *rig);
OrrStatus rig_propose(Rig *rig, size_t member, size_t size);
OrrStatus rig_compact(Rig *rig, size_t member);
void rig_read(Rig *rig, size_t member);
/* `parts` has a letter for each member: v for a voter, l for a learner, - for neither. */
OrrStatus rig_set_members(Rig *rig, size_t member, const char *parts);

/* raft_disk.c */
void rig_disk_store(Rig *rig, RigDisk *disk, const OrrEffect *effect);
/* Ends the write under way, and returns its STORED event. */
OrrEvent rig_disk_finish(RigDisk *disk);
void rig_disk_cut_power(RigDisk *disk, OrrRng *rng, bool tear);
void rig_disk_wipe(RigDisk *disk);
/* Adds a file whose bytes are synced. */
void rig_disk_add(RigDisk *disk, uint32_t generation, OrrBytes bytes);
/* The files, with all bytes or only the synced ones. The caller frees the array. */
OrrFile *rig_disk_list(const RigDisk *disk, bool synced, size_t *count);
/* The state in these files; the caller clears it. */
OrrStatus rig_disk_read(const RigMember *member, bool synced, RaftState *state);
RigFile *rig_disk_newest(const RigDisk *disk);

/* raft_oracle.c */
void rig_violate(Rig *rig, const char *format, ...) G_GNUC_PRINTF(2, 3);
uint64_t rig_hash(uint64_t hash, OrrBytes command);
void rig_check_member(Rig *rig, size_t member);
void rig_check_message(Rig *rig, size_t from, const RaftMessage *message);
void rig_check_item(Rig *rig, size_t member, const OrrRaftItem *item);

#endif
