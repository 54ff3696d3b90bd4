/* range.h - a primary moves ranges of slots to another shard. Private to these files.
 *
 *     source                                        target
 *     STARTING      BEGIN ------------------------> lists the move, hides the slots
 *     COPYING       CHUNK: keys and writes -------> keyspace, log, replicas
 *     FOLLOWING     SYNC -------------------------> STORED: on disk and at the replicas
 *     PAUSED        lists the move; SYNC, last ---> STORED; from now on it keeps the copy
 *     HANDING_OVER  claims the slots for the target         until the source has decided
 *                   OUTCOME ----------------------> the voters agree; it serves
 *     CLEANING      deletes its keys <------------- DONE
 *
 * This is two-phase commit, with the source as coordinator and its claim as the decision. To
 * "list" a move is to put it into the table of open slots (move_open.c), which is on disk and
 * at the replicas. A primary that finds a listed move serves none of its slots until it knows
 * the outcome. The kind of coordination finds that out: epoch_vote/outcome.h.
 *
 * Under lww both primaries also need all other members of their shards: node/lww/moves.c.
 *
 * Each message begins with the name of the move. The sender repeats it until it is answered.
 *
 *   ranges.c        the moves of a node: steps, views, and what commands may do meanwhile
 *   range_order.c   checks and starts a move
 *   range.c         one move: states, slots, messages
 *   range_table.c   listed moves, on disk and at replicas
 *   range_stream.c  the records that a source sends
 *   range_out.c     the source until it decides; the kind from then on
 *   range_in.c      the target until the source decides; the kind from then on
 */
#ifndef ORR_NODE_MOVES_RANGE_H
#define ORR_NODE_MOVES_RANGE_H

#include "node/moves/keys/move.h"
#include "node/moves/ranges/ranges.h"
#include "wire/bytes.h"

#define ORR_RANGE_CHUNK_SIZE (60u << 10) /* bytes of records, about */
/* Bytes of writes in the memory of a source that the target lacks; with more the move fails.
 * Clients are slowed down long before. */
#define ORR_RANGE_BACKLOG_MAX (64u << 20)
/* After this pause writes go on, and the source tries again. The limit doubles with each retry,
 * up to 3/4 of the node timeout. */
#define ORR_RANGE_PAUSE_MAX ORR_NS_PER_S
#define ORR_RANGE_RETRIES_MAX 5u /* of the pause; then the move fails */
#define ORR_RANGE_NOT_AGREED "The cluster did not agree to the hand-over"

enum {
    ORR_RANGE_LAST = 1u << 0,      /* SYNC: the source has paused */
    ORR_RANGE_GAP = 1u << 1,       /* ACK: the next chunk is lost */
    ORR_RANGE_NOT_READY = 1u << 2, /* ACK: the target still prepares itself */
    ORR_RANGE_UNKNOWN = 1u << 3,   /* FAILED: the source does not know the move */
    ORR_RANGE_ON_DISK = 1u << 4,   /* DONE: the target will not forget that it owns the slots */
    ORR_RANGE_MERGES = 1u << 5,    /* BEGIN: the source runs lww */
};

typedef struct OrrRangeStream OrrRangeStream;

/* Waits until the data written so far are on disk and at the replicas. */
typedef struct OrrRangeBarrier {
    uint64_t op; /* the sync that is under way; or 0 */
    uint64_t offset;
} OrrRangeBarrier;

/* The work that a primary has the other members of its shard do, one task in each round. A
 * member keeps the task that it has been given in the same struct. */
typedef struct OrrRangeRound {
    const uint8_t *tasks; /* the present one and the later ones, up to a 0; or NULL */
    uint64_t number;      /* of the round; 0: the primary has not asked yet */
    uint64_t roster;      /* of the source's shard when its members were stopped; or 0 */
    OrrTime asked_at;     /* for the first time */
    OrrTime again_at;
    GByteArray *needed; /* a token: the members do the task when they have these writes */
    GByteArray *theirs; /* a token: the writes of the members that have answered */
    GArray *answered;   /* of OrrId */
    GArray *doomed;     /* of OrrSlotRange: the slots whose keys are to be deleted, */
    GByteArray *limit;  /* as far as this token has their writes */
    guint range;        /* the index in `doomed` that `cursor` is in */
    OrrKeyspaceCursor cursor;
} OrrRangeRound;

typedef struct OrrRangeMove {
    OrrRangeView view; /* a failure in a running move is noted, and acted on in the next step */
    GArray *slots;     /* of OrrSlotRange */
    OrrId shard;       /* the other one */
    uint64_t version;  /* of the claim that hands the slots over; 0: not opened yet */
    uint64_t epoch;    /* of the source's shard when the move began */
    bool listed;
    uint64_t table;    /* the number of the table that has the last change of this move */
    bool inherited;    /* from an earlier primary or process */
    bool proposing;    /* a change waits for its decision */
    OrrTime accord_at; /* since when the voters are to agree; or 0 */
    bool agreed;
    OrrTime heard_at;
    OrrTime again_at;      /* the last question is repeated */
    uint64_t sync;         /* the number of the last SYNC */
    bool stored;           /* the target has answered it */
    bool was_handing_over; /* That state came before CLEANING. */
    bool may_have_served;  /* FORGET-LOST may have undone this import after its end. */
    OrrRangeBarrier barrier;
    bool merges; /* the shard ran lww when the move began */
    OrrRangeRound round;
    uint64_t map_seen;            /* the change of the slot map that was last checked */
    const OrrKeyspace *hidden_in; /* the slots were last hidden in this keyspace, */
    uint64_t hidden_by;           /* and by this change of the slot map */
    struct {
        OrrRangeStream *stream; /* NULL once it has decided */
        uint64_t target_epoch;
        OrrTime paused_at; /* 0: no pause is being measured */
        bool given;        /* the claim for the target has taken effect */
        bool aborting;     /* no claim will follow, and the abort waits for its decision */
        bool undelivered;  /* The target may lack keys of slots that it owns. */
        bool queried;      /* the target has told which claims it knows */
        bool adopted;      /* only a question of the target told of this move */
        bool released;     /* the target no longer needs this shard's keys */
    } out;
    struct {
        uint64_t next;  /* chunk */
        uint64_t piece; /* our number of the large value that is arriving; or 0 */
        OrrBlob *value; /* Under lww its pieces gather here; or NULL. */
        bool owes_ack;
        bool replicas_sync; /* the table asks the replicas to sync their logs */
        bool replicas_synced;
        uint64_t given_in; /* the source's epoch in its last OUTCOME; or 0 */
        uint32_t given;    /* slots that this shard owned then */
    } in;
} OrrRangeMove;

typedef struct OrrRanges {
    GPtrArray *all;     /* of OrrRangeMove, the oldest first */
    GPtrArray *running; /* the same, borrowed; no slot is in two of them */
    GArray *claims; /* of OrrSlotsRecord: how the last moves ended; they stay in the table */
    OrrRangeTotals totals;
    OrrId shard;    /* of this node */
    uint64_t reign; /* the epoch in which this node is primary; or 0 */
    bool due;       /* a step is wanted at once */
    OrrTime tick_at;
    uint64_t change_seen; /* of the node */
} OrrRanges;

/* A received message. */
typedef struct OrrRangeMessage {
    OrrMessageType type;
    const OrrMember *peer;
    const OrrMove *head;
    OrrId name;
    OrrReader body;     /* behind the name */
    OrrRangeMove *move; /* the running move of this name with the sender's shard; or NULL */
} OrrRangeMessage;

/* The part of a move that differs in an era in which every member takes writes. */
typedef struct OrrEraMoves {
    /* Why no range can move; NULL: one can. */
    const char *(*obstacle)(const OrrNode *node);
    /* At the primary: begins the rounds that the state of the move calls for. */
    void (*begin)(OrrNode *node, OrrRangeMove *move);
    /* In each step, at every member. It sets `round.tasks` to NULL when all are done. */
    void (*settle)(OrrNode *node, OrrRangeMove *move);
    /* A message of another member of this shard. */
    void (*receive)(OrrNode *node, OrrRangeMessage *message);
    /* Writes a record of the source. False: it cannot be written. */
    bool (*import)(OrrNode *node, const OrrRecord *record);
    /* True if this node's own map has the outcome of the move. */
    bool (*is_decided)(const OrrNode *node, const OrrRangeMove *move);
} OrrEraMoves;

static inline const OrrId *
orr_range_own_shard(const OrrNode *node)
{
    return &orr_node_self(node)->shard->id;
}

/* A successor of the target needs the copy. A successor of the source learns the outcome from
 * the voters, and any successor deletes the keys of other shards' slots. */
static inline OrrMateSet
orr_range_mates(const OrrRangeMove *move)
{
    return move->view.imports && move->view.state != ORR_RANGE_CLEANING ? ORR_MATES_ELECTABLE
                                                                        : ORR_MATES_ALIVE;
}

/* ranges.c */
OrrRanges *orr_ranges_get(OrrNode *node);
OrrRangeMove *orr_ranges_running(const OrrNode *node, const OrrId *name);
OrrRangeMove *orr_ranges_at(const OrrNode *node, uint16_t slot);
/* A running move that has one of these slots, and the slot; or NULL. */
OrrRangeMove *orr_ranges_overlap(const OrrNode *node, const GArray *slots, uint16_t *slot);
/* After a move was added, ended, listed or changed its state. */
void orr_ranges_changed(OrrNode *node);

/* range_order.c */
/* True if the member has been heard, and cannot move ranges. */
bool orr_range_is_old(const OrrMember *member);
/* False if this node, or a member of one of the two shards, cannot move ranges. */
bool orr_range_is_supported(const OrrNode *node, const OrrId *shard, OrrRangeRefusal *refusal);
/* False if one of the slots is being moved key by key. */
bool orr_range_is_closed(const OrrNode *node, const GArray *slots, OrrRangeRefusal *refusal);
/* Sets `refusal`, and returns false. */
bool orr_range_refuse(OrrRangeRefusal *refusal, OrrRangeFailure failure, const char *format,
                      ...) G_GNUC_PRINTF(3, 4);
void orr_range_on_request(OrrNode *node, OrrRangeMessage *message);

/* range.c */
/* Adds a running move, which takes a reference of `slots`. */
OrrRangeMove *orr_range_new(OrrNode *node, const OrrId *name, bool imports, const OrrId *shard,
                            GArray *slots);
void orr_range_free(gpointer data);
void orr_range_enter(OrrNode *node, OrrRangeMove *move, OrrRangeState state);
/* Notes a failure, unless one is noted already. */
void orr_range_fail(OrrNode *node, OrrRangeMove *move, OrrRangeFailure failure,
                    const char *text);
void orr_range_forget_failure(OrrRangeMove *move);
/* Ends the move in the state that its failure says. */
void orr_range_end(OrrNode *node, OrrRangeMove *move);
void orr_range_barrier_set(OrrNode *node, OrrRangeMove *move, bool sync);
/* The barrier also waits until the own log is synced up to its present end. */
void orr_range_barrier_sync(OrrNode *node, OrrRangeMove *move);
bool orr_range_barrier_passed(const OrrNode *node, const OrrRangeMove *move);
/* True if it is time to repeat a question; then not again for a while. */
bool orr_range_is_time(const OrrNode *node, OrrRangeMove *move);
/* True if the other primary was silent for long, has failed, or leads in a later epoch. */
bool orr_range_peer_is_gone(const OrrNode *node, const OrrRangeMove *move, uint64_t epoch);
/* True if no member of the other shard will answer: all have failed, or the primary has and the
 * shard owns no slots, so that no replica takes over. */
bool orr_range_peer_is_lost(const OrrNode *node, const OrrRangeMove *move);
/* True if the slot map has changed since the last call. */
bool orr_range_sees_new_map(const OrrNode *node, OrrRangeMove *move);

/* The first of `slots` that is in `range`, or ORR_SLOT_COUNT. O(log n). */
uint32_t orr_range_first_in(const GArray *slots, OrrSlotRange range);
/* Appends a slot that is above all others. */
void orr_range_add_slot(GArray *slots, uint16_t slot);
/* Owners and versions of the slots, as OrrSlotsRecord; the caller frees. */
GArray *orr_range_owners(const OrrNode *node, const GArray *slots);
/* The number of the move's slots that `shard` owns with at least this version. */
uint32_t orr_range_count_owned(const OrrNode *node, const OrrRangeMove *move,
                               const OrrId *shard, uint64_t version);
/* Claims for `to` those slots of the move that this shard owns below `version`. Returns as
 * orr_map_propose() does. */
OrrStatus orr_range_propose(OrrNode *node, OrrRangeMove *move, const OrrId *to,
                            uint64_t version, unsigned flags);
/* The same for ORR_MAP_MOVE_OPEN or ORR_MAP_MOVE_ABORT. */
OrrStatus orr_range_propose_step(OrrNode *node, OrrRangeMove *move, OrrMapChangeType type);

/* A body with only the name; the caller frees. */
GByteArray *orr_range_body(const OrrId *name);
void orr_range_put_slots(GByteArray *body, const GArray *slots);
void orr_range_put_owners(GByteArray *body, const OrrNode *node, const GArray *slots);
/* Each reads all that is left. NULL: malformed; otherwise the caller frees. */
GArray *orr_range_take_slots(OrrReader *body);
GArray *orr_range_take_owners(const OrrNode *node, OrrReader *body);
/* Sends to the primary of that shard, if it is known and can read the message. */
void orr_range_send(OrrNode *node, const OrrId *shard, OrrMessageType type, OrrMove head,
                    const GByteArray *body, OrrEffects *out);
/* The same with only the name, or with `with_slots` with the slots too. */
void orr_range_tell(OrrNode *node, const OrrRangeMove *move, OrrMessageType type, OrrMove head,
                    bool with_slots);
void orr_range_tell_failure(OrrNode *node, const OrrId *shard, const OrrId *name, OrrMove head,
                            const char *text);
/* Notes the failure that a FAILED message tells. */
void orr_range_hear_failure(OrrNode *node, OrrRangeMessage *message);

/* range_delete.c */
void orr_range_flush(OrrNode *node, OrrSlotRange range);
/* Deletes the keys of slots that other shards own, or with `all` of all its slots. Under lww
 * the next barrier does that. Returns false if no slot is to lose its keys. */
bool orr_range_delete(OrrNode *node, const OrrRangeMove *move, bool all);
/* The same; the move ends when disk and replicas have that. */
void orr_range_clean(OrrNode *node, OrrRangeMove *move, bool all);
/* Lists and deletes the keys of slots that other shards have taken during the cleaning. The
 * move has hidden these keys from the node's own search for them, and must have ended. */
void orr_range_drop_strays(OrrNode *node, const OrrRangeMove *move);

/* range_table.c */
/* Writes the table with this move, syncs it, and has the replicas told. */
void orr_range_list(OrrNode *node, OrrRangeMove *move);
bool orr_range_is_listed_safely(const OrrNode *node, const OrrRangeMove *move);
/* Ends the move, and writes the table without it. */
void orr_range_unlist(OrrNode *node, OrrRangeMove *move);
/* This node no longer knows how far the move had come. */
void orr_range_inherit(OrrNode *node, OrrRangeMove *move);

/* range_stream.c */
OrrRangeStream *orr_stream_new(const OrrNode *node, OrrRangeMove *move, bool paced);
void orr_stream_free(OrrRangeStream *stream);
void orr_stream_allow(OrrRangeStream *stream, uint64_t keys, uint64_t bytes);
/* Reads some more keys, as allowance and window permit. True: all are read. */
bool orr_stream_copy(OrrNode *node, OrrRangeStream *stream);
/* A record for one of the slots is about to be applied. */
void orr_stream_add_write(OrrNode *node, OrrRangeStream *stream, const OrrRecord *record);
/* Before the pause: adds the expiries that renewals under lww have held back. */
void orr_stream_add_deferred(const OrrNode *node, OrrRangeStream *stream);
/* Sends what the window permits; with `hurry` also a chunk that is not full. */
void orr_stream_send(OrrNode *node, OrrRangeStream *stream, bool hurry);
/* Has the target say which chunks it has. */
void orr_stream_probe(OrrNode *node, const OrrRangeStream *stream);
void orr_stream_on_ack(OrrNode *node, OrrRangeStream *stream, const OrrMove *ack);
uint64_t orr_stream_sent(const OrrRangeStream *stream);
/* True while some of the copy is not acknowledged. */
bool orr_stream_has_copy(const OrrRangeStream *stream);
/* True if writes should wait for the target. */
bool orr_stream_is_full(const OrrRangeStream *stream);
/* For how long the target has acknowledged nothing although chunks are under way. */
OrrTime orr_stream_stalled_ns(const OrrNode *node, const OrrRangeStream *stream);

/* range_out.c */
void orr_range_out_begin(OrrNode *node, OrrRangeMove *move, bool paced);
void orr_range_out_settle(OrrNode *node, OrrRangeMove *move);
void orr_range_out_on_write(OrrNode *node, OrrRangeMove *move, const OrrRecord *record);
/* After a failure, while it is certain that there is no claim. */
void orr_range_roll_back(OrrNode *node, OrrRangeMove *move);
void orr_range_end_pause(OrrNode *node, OrrRangeMove *move);
void orr_range_on_ack(OrrNode *node, OrrRangeMessage *message);
void orr_range_on_stored(OrrNode *node, OrrRangeMessage *message);

/* range_in.c */
void orr_range_in_settle(OrrNode *node, OrrRangeMove *move);
void orr_range_on_begin(OrrNode *node, OrrRangeMessage *message);
void orr_range_on_chunk(OrrNode *node, OrrRangeMessage *message);
void orr_range_on_sync(OrrNode *node, OrrRangeMessage *message);
void orr_range_in_on_failed(OrrNode *node, OrrRangeMessage *message);

#endif
