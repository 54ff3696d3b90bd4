/* group.h - a group of your own processes: its members, their messages, a leader, and a ring.
 *
 *     application -- send, set_metadata --> OrrGroup -- SEND, STORE --> network, disk
 *                 <- next, token, owner ---          <- RECEIVED, STORED, TIME --
 *
 * The host passes every event to orr_group_step() and performs the effects. All members have
 * the same configuration, apart from name, address and random seed.
 *
 * Members find each other through the seeds, and watch each other by gossip (gossip.h,
 * detector.h). The list of members and the ring are eventually consistent: during a partition
 * each side has its own, so a key may have two owners. Only the leader is exclusive.
 *
 * A few members are voters, and elect the leader by Raft (raft.h). The leader replaces a voter
 * that has left at once, and an unreachable one after two failure timeouts, if there is a
 * member to spare. A wiped voter does not vote until the leader has admitted its new disk. Only
 * a voter can lead, so a group with one voter has no failover.
 *
 * A member without files cannot tell a new group from one that it has forgotten. So founding
 * takes an explicit act: the seeds start once with `first_start`. It also needs all seeds and
 * at least `voters` members. No partition and no loss of files then founds a second group.
 * Afterwards a leader needs a majority of the voters. If a majority of them loses its files,
 * there is no leader until all members are stopped and wiped, and the group is founded again.
 * Never restore files from a backup.
 *
 * Limits: 4,096 members. Memory: about 1 kB for each member, and 3 kB more once the ring is
 * used. Threads: one at a time.
 */
#ifndef ORRERY_GROUP_H
#define ORRERY_GROUP_H

#include <orrery/effects.h>

ORR_BEGIN_DECLS

typedef struct OrrGroup OrrGroup;

#define ORR_GROUP_NAME_MAX 63u /* characters of printable ASCII, without spaces */
#define ORR_GROUP_SEEDS_MAX 16u
#define ORR_GROUP_VOTERS_MAX 7u
#define ORR_GROUP_METADATA_MAX 512u      /* bytes */
#define ORR_GROUP_MESSAGE_MAX (1u << 20) /* bytes */
/* Bytes of a message that still takes the CONTROL lane. The group's own frames all take that
 * lane, so a host that sends no longer messages needs only one UDP socket. */
#define ORR_GROUP_DATAGRAM_MAX 1200u
/* This bit is set in the `op` of the group's writes. Number your own writes without it. */
#define ORR_GROUP_OP (UINT64_C(1) << 63)

/* orr_group_new() copies all of it. */
typedef struct OrrGroupConfig {
    const char *name;     /* of this member: unique in the group, and the same at each start */
    OrrAddress address;   /* ip and bus_port at which the others reach it; may change */
    uint64_t random_seed; /* draw it at random for each start */
    /* This seed starts for the first time, in a group that does not exist yet. The member
     * stores the permission with its first write, so later starts do without it. Take it from
     * a separate command of the operator, never from a lasting setting or from the absence of
     * files: wiped seeds would then found a second group. See OrrAppConfig.first_start. */
    bool first_start;

    /* The addresses of some members; this one may be among them. Of a longer list, only the
     * lowest ORR_GROUP_SEEDS_MAX count. Without seeds, the member is its own only seed. */
    const OrrAddress *seeds;
    size_t seed_count;
    const char *group_name; /* members refuse the frames of other groups; the default is "" */
    /* Not NULL: frames carry an HMAC with this key. They are not encrypted, and a recorded
     * frame is accepted again. */
    const char *secret;
    unsigned voters; /* 1 to ORR_GROUP_VOTERS_MAX; the default is 3 */
    /* A lease lasts 7/8 of this, and a failed leader has a successor after one to two times
     * this. From 10 ms to an hour; the default is 1 s. A rolling restart may change it. Until
     * it ends, only members with the same value elect a leader together. */
    OrrTime election_timeout_ns;
    /* A member that answers no probe for this long has failed. From 10 ms to an hour; the
     * default is 5 s. A member sends 20 probes in this time, and answers as many. */
    OrrTime failure_timeout_ns;
    OrrFileKind file_kind; /* the group owns all files of this kind; ORR_FILE_STATE */
} OrrGroupConfig;

/* The defaults, without seeds. */
ORR_API OrrGroupConfig orr_group_config(const char *name, const OrrAddress *address,
                                        uint64_t random_seed);
/* Returns NULL if the configuration is valid, and otherwise a sentence that names the fault. */
ORR_API const char *orr_group_config_fault(const OrrGroupConfig *config);
/* Creates a member; the caller frees it. Returns NULL if the configuration has a fault. */
ORR_API OrrGroup *orr_group_new(const OrrGroupConfig *config);
ORR_API void orr_group_free(OrrGroup *group);

/* Takes one event, and appends effects to `out`. It ignores events that are not listed here.
 *
 * BOOT      comes first, with the files that STORE effects have left. A member whose files are
 *           damaged continues as if it were wiped.
 * RECEIVED  has a frame, and the ip and bus port of its sender in `from`.
 * STORED    answers each STORE effect whose `op` is not 0.
 * TIME      is due at orr_group_deadline(), and harmless at any other time.
 * LINK      is optional. With ORR_LINK_REFUSED a dead process is noticed in 0.3 s.
 * SEEDS     replaces the seeds.
 * LEAVE     tells the others that this member leaves, and ends its lease.
 *
 * ORR_OK
 * ORR_AGAIN      LEAVE: the leader hands over first. Keep passing events until the effect
 *                ORR_HOST_SHUTDOWN comes, within an election timeout.
 * ORR_MALFORMED  the frame is damaged, or is not of a group; it may be one of your own
 * ORR_REFUSED    the frame has another group name, secret or election timeout; or BOOT has the
 *                files of another member or of a later release, and the process must stop. A
 *                TRACE says which.
 * ORR_INVALID    BOOT is not first or is repeated, or the monotonic clock is negative or went
 *                back; or SEEDS has a count and no addresses
 */
ORR_API OrrStatus orr_group_step(OrrGroup *group, OrrNow now, const OrrEvent *event,
                                 OrrEffects *out);
/* The time of the next TIME event. It may have passed. Ask again after each call. */
ORR_API OrrTime orr_group_deadline(const OrrGroup *group);

typedef enum OrrGroupNewsType {
    ORR_GROUP_JOINED,  /* a member is new or is back; each member reports itself at BOOT */
    ORR_GROUP_CHANGED, /* a member has other metadata or another address */
    ORR_GROUP_LEFT,    /* a member has announced that it stops */
    /* A majority finds that a member does not answer. Without a majority, this member goes by
     * its own probes. */
    ORR_GROUP_FAILED,
    ORR_GROUP_MESSAGE, /* a member has sent `bytes` */
    ORR_GROUP_LEADER,  /* the leader has changed; an empty name: there is none */
} OrrGroupNewsType;

typedef struct OrrGroupNews {
    OrrGroupNewsType type;
    char name[ORR_GROUP_NAME_MAX + 1]; /* of the member */
    OrrBytes bytes;                    /* valid until the next step */
} OrrGroupNews;

/* Takes the next news of the last step. Returns false if there is none. The next step drops
 * news that was not taken. */
ORR_API bool orr_group_next(OrrGroup *group, OrrGroupNews *news);

/* A living member. It and its pointers are valid until the next step. New metadata may show
 * here a moment before its news. */
typedef struct OrrGroupMember {
    const char *name;
    OrrAddress address;
    OrrBytes metadata;
} OrrGroupMember;

/* The living member at `index`, or NULL if `index` is OrrGroupStatus.member_count or more.
 * Members that know the same members have the same order. */
ORR_API const OrrGroupMember *orr_group_member(const OrrGroup *group, size_t index);
/* The living member with this name, or NULL. */
ORR_API const OrrGroupMember *orr_group_find(const OrrGroup *group, const char *name);
/* The owner of a key on the ring of the living members; NULL only before BOOT. It is the ring
 * of ring.h with seed 0, and 160 points for each name. O(1), but the first call after a member
 * has come or gone builds the ring. */
ORR_API const OrrGroupMember *orr_group_owner(const OrrGroup *group, OrrBytes key);

/* Replaces this member's metadata with the next step; it may be called before BOOT. Metadata is
 * not stored. Each change costs every member a message, so use it for facts that rarely change.
 * Returns ORR_OK, or ORR_INVALID for more than ORR_GROUP_METADATA_MAX bytes. */
ORR_API OrrStatus orr_group_set_metadata(OrrGroup *group, OrrBytes metadata);

/* Sends a message to the member `to`, which may be this one, or with NULL to all other living
 * members. A message arrives undamaged, but may be lost, repeated or reordered.
 *
 * ORR_OK
 * ORR_NOT_FOUND  no living member has that name
 * ORR_FULL       this member's messages to itself since the last step would pass about 4 MiB
 * ORR_INVALID    more than ORR_GROUP_MESSAGE_MAX bytes
 */
ORR_API OrrStatus orr_group_send(OrrGroup *group, const char *to, OrrBytes message,
                                 OrrEffects *out);

/* Returns the fencing token if this member is the leader and has a lease at `now`, and
 * otherwise 0. Ask before each action, with the present time.
 *
 * The lease rests on clocks: at most one member has a token at a time, unless a monotonic clock
 * has jumped, or has run a tenth faster than another, within the last election timeout. A
 * process may also be paused between this call and its action. So pass the token to the
 * resource, which refuses tokens below the highest that it has seen.
 *
 * The token does not rest on clocks: no two members ever get the same one, and a leader that is
 * elected later gets a greater one. Only the first token of a group is the wall clock in ms, so
 * that a group which is founded again goes on above the old one, if that clock is right. */
ORR_API uint64_t orr_group_token(const OrrGroup *group, OrrNow now);

/* The pointers are valid until the next step. */
typedef struct OrrGroupStatus {
    /* The name of the leader, or NULL. This may be out of date, even on the leader: use it to
     * forward requests, and orr_group_token() to decide whether to act. */
    const char *leader;
    const char *waits_for; /* NULL if there is a leader, and otherwise the reason, for people */
    size_t member_count;   /* of the living members, with this one */
    bool
        voter; /* in the last list of voters that this member has, which may not be committed */
} OrrGroupStatus;

ORR_API OrrGroupStatus orr_group_status(const OrrGroup *group);

ORR_END_DECLS

#endif
