/* machine.h - the state of a member of a group, and its parts for each other. Private.
 *
 *   group.c      configuration and step
 *   frames.c     frames in and out, and the messages of the application
 *   discovery.c  feeds gossip and the detector: seeds, records of members, leaving
 *   metadata.c   fetches the name and metadata that belong to a record
 *   view.c       the living members, their news and their ring
 *   founding.c   decides when Raft may found its log, and with which founders
 *   leader.c     runs Raft: its frames and files, the leader's entry, the lease
 *   voters.c     the leader's choice of the voters
 *   rivals.c     notices a second log, and a second process with this member's name
 *
 * All frames are bus frames. The group's own messages are PUBLISH messages, whose channel is
 * one byte: a GroupChannel. In a probe, `current_epoch` is the id of the sender's log,
 * `offset` is its commit index, and `cluster_ms` is twice GroupLeader.beat, plus one if the
 * beat has risen recently. A member ignores channels that it does not know.
 */
#ifndef ORR_GROUP_MACHINE_H
#define ORR_GROUP_MACHINE_H

#include <orrery/detector.h>
#include <orrery/group.h>
#include <orrery/raft.h>

#include "placement/points.h"
#include "wire/bytes.h"

#include <glib.h>

#define GROUP_NAME_SIZE (ORR_GROUP_NAME_MAX + 1)
#define GROUP_REASON_SIZE 160u
#define GROUP_ADDRESS_TEXT_SIZE (ORR_ADDRESS_TEXT_SIZE + 8)
/* The bytes of a datagram that remain for the content of a channel. */
#define GROUP_CONTENT_MAX (ORR_CONTROL_FRAME_MAX - ORR_BUS_HEADER_SIZE - ORR_BUS_TAG_SIZE - 6)
#define GROUP_LONG_AGO (INT64_MIN / 2)
#define GROUP_JUDGES_MAX 64u

/* A name is its size as u8, then its characters. A recipient is the first 8 bytes of its id. */
typedef enum GroupChannel {
    GROUP_MESSAGE = 1,           /* recipient | the sender's name | bytes of the application */
    GROUP_RAFT = 2,              /* the sender's election timeout u64 | a frame of Raft */
    GROUP_METADATA_REQUEST = 3,  /* for each member, the first bits of its id u32 */
    GROUP_METADATA = 4,          /* for each: name | incarnation u64 | size u16 | metadata */
    GROUP_FOUNDING_QUESTION = 5, /* nonce u64 */
    GROUP_FOUNDING_ANSWER = 6,   /* nonce u64 | hash of the configuration u64 | GroupDisk u8 */
    GROUP_RIVAL = 7,             /* log id u64 | token u64 */
    GROUP_NAME_CLAIM = 8,        /* the sender's rank u64; the higher rank keeps the name */
} GroupChannel;

/* A member whose name is known. */
typedef struct GroupPeer {
    OrrGroupMember shown;
    uint8_t *metadata; /* the bytes that `shown` points to */
    OrrId id;
    char name[GROUP_NAME_SIZE];
    uint64_t incarnation; /* to which the metadata belongs */
    bool living;          /* the application has heard JOINED, and not yet LEFT or FAILED */
    bool changed;         /* the application has not heard of the latest metadata */
} GroupPeer;

typedef struct GroupNews {
    OrrGroupNews news; /* without the pointer of its bytes */
    size_t offset;     /* of these in `inbox` */
} GroupNews;

/* A cache, which orr_group_owner() fills. */
typedef struct GroupRing {
    Points points; /* an owner is an index into GroupView.living */
    bool valid;
} GroupRing;

typedef struct GroupView {
    GHashTable *peers; /* of GroupPeer by id; its order decides nothing */
    GPtrArray *living; /* of GroupPeer, ordered by id */
    GroupRing *ring;
    OrrId judges[GROUP_JUDGES_MAX]; /* the voters of the detector */
    size_t judge_count;
    size_t table_count; /* OrrMembers.count at the last update */
    GArray *news;       /* of GroupNews */
    size_t news_taken;
    uint64_t change;   /* OrrMembers.change at the last update */
    bool stale;        /* metadata has arrived since */
    OrrTime update_ns; /* of the next update, at the earliest */
} GroupView;

typedef struct GroupMetadata {
    GByteArray *own;
    bool own_changed;
    size_t missing;    /* living members whose metadata is not known or out of date */
    OrrAddress source; /* the member to ask next; or none */
    OrrTime ask_ns;    /* of the next request, at the earliest */
    OrrTime paid_ns;   /* the answers so far have used the bandwidth up to this time */
} GroupMetadata;

typedef enum GroupDisk {
    GROUP_DISK_EMPTY,
    GROUP_DISK_WITH_LOG,
    GROUP_DISK_FIRST, /* It has had no entry since a start with `first_start`. */
} GroupDisk;

/* The last answer of a member without a log. */
typedef struct GroupAnswer {
    OrrAddress address;
    OrrId id;
    uint64_t hash;
    GroupDisk disk;
    OrrTime at_ns;
} GroupAnswer;

typedef struct GroupFounding {
    GroupAnswer circle[ORR_GROUP_SEEDS_MAX + 1]; /* the seeds and this member, by address */
    size_t circle_count;
    GroupAnswer others[ORR_GROUP_VOTERS_MAX];
    uint64_t hash;       /* of the configuration with the circle */
    uint64_t seeds_hash; /* the same with only the seeds */
    uint64_t nonce;
    uint64_t log_id; /* of this member when it drew the nonce */
    size_t cursor;
    OrrTime joined_ns; /* `log_id` changed at this time. */
    OrrTime ask_ns;
    OrrTime listen_ns;    /* the member founds nothing before this time */
    OrrTime log_heard_ns; /* when a member last reported a log */
    char reason[GROUP_REASON_SIZE];
    bool has_given_up_first; /* This seed is no founder, and has replaced its first disk. */
} GroupFounding;

/* The only kind of entry, and the state in a snapshot: a leader has taken office.
 *
 *     token u64 | term u64 | election timeout u64 | name
 */
typedef struct GroupOffice {
    uint64_t token; /* 0: the group has never had a leader */
    uint64_t term;
    OrrTime timeout_ns;
    char name[GROUP_NAME_SIZE];
    OrrId id;
} GroupOffice;

typedef struct GroupVoter {
    OrrId id;
    OrrTime fit_ns; /* when it last answered the leader, with a disk that works */
} GroupVoter;

typedef struct GroupLeader {
    GroupOffice office;
    char known[GROUP_NAME_SIZE]; /* the leader that the application has heard of; or empty */
    const char *waits_for;
    uint64_t term; /* in which this member last led */
    OrrTime elected_ns;
    bool proposed; /* its entry for that term */
    GroupVoter voters[ORR_GROUP_VOTERS_MAX];
    size_t voter_count;
    OrrTime fetch_ns; /* of the next fetch, at the earliest */
    /* A leader with a token raises this number in each step, and probes spread the highest. So
     * a member that hears no frames of Raft still notices when no leader acts. */
    int64_t beat;
    OrrTime beat_ns; /* when it last rose */
} GroupLeader;

/* Another process that has this member's name, and keeps it. */
typedef struct GroupNamesake {
    uint64_t own_rank; /* of this process */
    OrrAddress address;
    OrrTime heard_ns;
    char reason[GROUP_REASON_SIZE];
} GroupNamesake;

struct OrrGroup {
    OrrGroupConfig config; /* without its pointers */
    char name[GROUP_NAME_SIZE];
    OrrAddress seeds[ORR_GROUP_SEEDS_MAX]; /* ordered */
    size_t seed_count;

    OrrSettings settings;
    OrrSender sender;
    OrrContext context;
    OrrDetector *detector;
    OrrRaft *raft;
    OrrEffects *raft_out;

    OrrNow now;
    OrrEffects *out; /* during a step */
    bool booted;
    bool leaving;
    OrrTime stop_ns; /* a leader that leaves stops then at the latest; or ORR_NEVER */
    OrrTime tick_ns; /* of the next periodic work */
    OrrTime meet_ns; /* of the next search for the seeds */
    size_t meet_cursor;
    OrrTime forget_ns; /* of the next search for members to forget */
    OrrTime refute_ns; /* of the next refutation, at the earliest */
    OrrTime refusal_traced_ns;
    char reason_traced[GROUP_REASON_SIZE];

    GByteArray *content;  /* of the message that is being sent */
    GByteArray *inbox;    /* the messages of this step */
    GByteArray *loopback; /* messages to this member itself, each after its size as u32 */

    GroupView view;
    GroupMetadata metadata;
    GroupFounding founding;
    GroupLeader leader;
    GroupNamesake namesake;
};

static inline OrrId
orr_group_id_of(const char *name)
{
    return orr_id_of_name(orr_bytes_of_string(name));
}

static inline bool
orr_group_is_recent(const OrrGroup *self, OrrTime time_ns)
{
    return time_ns > self->now.mono_ns - self->config.failure_timeout_ns;
}

/* group.c */
void orr_group_trace(OrrGroup *self, OrrTraceKind kind, const OrrId *other, const char *text);
/* Writes at most GROUP_ADDRESS_TEXT_SIZE bytes. */
void orr_group_format_address(const OrrAddress *address, char *text);
bool orr_group_is_name(OrrBytes name);

/* frames.c */
void orr_group_put_name(OrrWriter *writer, const char *name);
/* Writes at most GROUP_NAME_SIZE bytes. A bad name makes the reader fail. */
void orr_group_take_name(OrrReader *reader, char *name);
void orr_group_publish(OrrGroup *self, const OrrAddress *to, GroupChannel channel,
                       OrrBytes content, OrrEffects *out);
/* Traces at most one refusal in a failure timeout. Returns ORR_REFUSED. */
OrrStatus orr_group_refuse(OrrGroup *self, const OrrAddress *from, const char *reason);
OrrStatus orr_group_on_received(OrrGroup *self, const OrrEvent *event);
void orr_group_deliver_loopback(OrrGroup *self);

/* discovery.c */
OrrId orr_group_shard_of(const OrrId *member);
void orr_group_set_seeds(OrrGroup *self, const OrrAddress *seeds, size_t count);
/* Takes an incarnation above `incarnation`, and gossips it. */
void orr_group_renew(OrrGroup *self, uint64_t incarnation);
void orr_group_on_gossip(OrrGroup *self, const OrrAddress *from, const OrrMessage *message);
void orr_group_on_link(OrrGroup *self, const OrrEvent *event);
void orr_group_meet_seeds(OrrGroup *self);
void orr_group_forget_failed(OrrGroup *self);
void orr_group_announce_leave(OrrGroup *self);

/* metadata.c */
bool orr_group_is_current(const GroupPeer *peer, const OrrMember *member);
void orr_group_show_own_metadata(OrrGroup *self);
void orr_group_on_metadata_request(OrrGroup *self, const OrrAddress *from, OrrBytes content);
void orr_group_on_metadata(OrrGroup *self, const OrrAddress *from, OrrBytes content);
OrrTime orr_group_metadata_deadline(const OrrGroup *self);
void orr_group_ask_for_metadata(OrrGroup *self);

/* view.c */
void orr_group_view_init(GroupView *view);
void orr_group_view_clear(GroupView *view);
GroupPeer *orr_group_peer(const OrrGroup *self, const OrrId *id);
bool orr_group_is_living(const OrrGroup *self, const OrrId *id);
void orr_group_add_news(OrrGroup *self, OrrGroupNewsType type, const char *name,
                        OrrBytes bytes);
OrrTime orr_group_view_deadline(const OrrGroup *self);
void orr_group_update_view(OrrGroup *self);
/* Drops the peers that the table of members has purged. */
void orr_group_purge_view(OrrGroup *self);

/* founding.c */
/* Call it at BOOT, and when the seeds have changed. */
void orr_group_begin_founding(OrrGroup *self);
void orr_group_on_log_heard(OrrGroup *self);
void orr_group_on_founding_question(OrrGroup *self, const OrrAddress *from, OrrBytes content);
void orr_group_on_founding_answer(OrrGroup *self, const OrrAddress *from, const OrrId *sender,
                                  OrrBytes content);
void orr_group_advance_founding(OrrGroup *self);

/* leader.c */
OrrStatus orr_group_step_raft(OrrGroup *self, const OrrEvent *event);
OrrStatus orr_group_on_raft(OrrGroup *self, const OrrAddress *from, OrrBytes content);
void orr_group_compare_logs(OrrGroup *self, const OrrMember *peer, const OrrPulse *pulse);
/* Ends each step: the leader's work, Raft's timers, and the news of a leader. */
void orr_group_run_leader(OrrGroup *self, bool ticks);

/* voters.c; only for a leader */
void orr_group_choose_voters(OrrGroup *self);
bool orr_group_a_voter_has_left(const OrrGroup *self);
bool orr_group_all_voters_joined(const OrrGroup *self);

/* rivals.c */
/* The peer has reported another log than that of this member. */
void orr_group_on_other_log(OrrGroup *self, const OrrMember *peer);
void orr_group_on_rival(OrrGroup *self, const OrrId *sender, OrrBytes content);
/* Call it at BOOT. */
void orr_group_begin_claim(OrrGroup *self);
/* Asks whether a process with this member's name runs at `to`. */
void orr_group_claim_name(OrrGroup *self, const OrrAddress *to);
void orr_group_on_name_claim(OrrGroup *self, const OrrAddress *from, OrrBytes content);
/* True while this process leaves its name to another. */
bool orr_group_has_namesake(const OrrGroup *self);

#endif
