/* forward.h - commands that other nodes run for a client of this one: with `hash-slot-by:
 * field` the slot of HSET users alice is that of `alice`, which clients of a cluster, who route
 * by `users`, cannot know; a MOVED would teach them a wrong fact.
 *
 *     client --HSET users alice--> any node --FORWARD--> owner of alice's slot
 *                                          <-FORWARDED-- its answer, in pieces
 *
 * A command over all fields (HGETALL, HLEN, DEL, ...), or over fields of several slots, has one
 * part for each shard, or for each field; their answers are merged. The client waits meanwhile,
 * and what it sends behind, so pipelines keep their order. Whatever the owner refuses because
 * it is not, or not now, the owner (MOVED, ASK, TRYAGAIN, CLUSTERDOWN) is sent again, to
 * whoever is then; a read whose node went away, too. A write is not: it may have been done.
 *
 * Bounds: ORR_FORWARDS_MAX requests and ORR_FORWARD_PARTS_MAX parts of one; a request ends
 * after ORR_FORWARD_PATIENCE, or a node timeout if that is less. Private to a node.
 */
#ifndef ORR_NODE_FORWARD_H
#define ORR_NODE_FORWARD_H

#include "node/internal.h"

#define ORR_ERROR_STRING_AND_HASH "WRONGTYPE This name is both a string and a hash"

#define ORR_FORWARDS_MAX 10000u
#define ORR_FORWARD_PARTS_MAX 4096u
#define ORR_FORWARD_PATIENCE (5 * ORR_NS_PER_S)
#define ORR_FORWARD_AGAIN (20 * ORR_NS_PER_MS)
#define ORR_FORWARD_AGAIN_MIN (100 * ORR_NS_PER_US)
#define ORR_FORWARD_PIECE (512u << 10) /* bytes of an answer in one frame */

enum {
    ORR_FORWARD_ASKING = 1u << 0,
    ORR_FORWARD_ALL = 1u << 1,  /* on all objects of the key that the node owns */
    ORR_FORWARD_LAST = 1u << 2, /* FORWARDED: the last piece */
    /* FORWARD: `index` is the sender's wall_ahead_ms, by which the command names times. Nodes
     * follow a change of the wall clocks at different moments. Releases before 0.4.0 ignore
     * this. */
    ORR_FORWARD_TIMED = 1u << 3,
    /* FORWARDED: keys of the sender move to a shard that owns no slots yet. */
    ORR_FORWARD_NEW_SHARD = 1u << 4,
    /* FORWARDED, after a change of an expiry: the sender has fields of the key. */
    ORR_FORWARD_HAS_FIELDS = 1u << 5,
    /* FORWARD: the command leaves out a string of that name. Releases before 0.4.0 ignore this.
     */
    ORR_FORWARD_ONLY_FIELDS = ORR_FORWARD_HAS_FIELDS,
    /* FORWARDED, after a change of an expiry: all members of the sender's shard take writes. */
    ORR_FORWARD_MERGES = 1u << 6,
    /* FORWARD: under lww, a delete leaves a hash that expires. Its answer then has
     * ORR_FORWARD_HAS_FIELDS. Releases before 0.4.0 ignore this. */
    ORR_FORWARD_MAY_DEFER = ORR_FORWARD_MERGES,
    /* FORWARDED, after a change of an expiry: the sender has a string of that name. */
    ORR_FORWARD_HAS_STRING = 1u << 7,
    /* FORWARD: a write depends on this read. A member that has evicted keys answers with
       ORR_FORWARD_MERGES, and the others in its shard are asked, too. Releases before 0.4.0
       ignore this. */
    ORR_FORWARD_FOR_WRITE = ORR_FORWARD_HAS_STRING,
};

/* How the answers of the parts become one. */
typedef enum OrrMergeKind {
    ORR_MERGE_NONE,   /* there is one part: its answer as it is */
    ORR_MERGE_SUM,    /* integers */
    ORR_MERGE_MAX,    /* integers: the greatest of each group, and the sum of these */
    ORR_MERGE_STATUS, /* the first that is not "none" */
    ORR_MERGE_ARRAY,  /* one array of all elements */
    ORR_MERGE_MAP,    /* the same, of pairs */
    ORR_MERGE_SCAN,   /* cursor 0, and one array of all elements */
    ORR_MERGE_VALUES, /* the only element of each, in order */
    ORR_MERGE_DUMP,   /* payloads: one with all fields */
} OrrMergeKind;

typedef struct OrrForwardPart {
    uint64_t number; /* of the question; 0: not asked */
    uint16_t slot;   /* asked of its owner, unless: */
    bool all;        /* of `shard`, about all that it has of the key */
    OrrId shard;
    OrrId member;   /* Only this member of `shard` may answer; or none. */
    OrrId asked_of; /* the member to which the question went */
    uint8_t flags;  /* of the answer */
    unsigned group;
    GBytes *words;
    GByteArray *answer;
    bool done;
    bool asking;
    OrrAddress to; /* whom it was asked of, or is to be with ASKING */
    OrrTime again_at;
    uint64_t slots; /* a digest of the slots of the node that has answered; or 0 */
    uint32_t owned; /* That node knows an owner for this many slots. */
    bool has_moved; /* a part of the key has come to that node or left it, during this round */
    bool is_repeated;     /* a later part asks the same */
    int64_t postponed_ms; /* These two are from the answer; see OrrMove. */
    int64_t absent_ms;
} OrrForwardPart;

typedef struct OrrAsked OrrAsked;

typedef struct OrrForward {
    uint64_t client;
    int protocol;
    OrrMergeKind merge;
    bool writes;
    bool wrote_here;   /* This node has run a part of the write itself. */
    bool asks_members; /* orr_expiry_tell_members() has added parts */
    bool may_defer;    /* The command is a delete, and its parts have ORR_FORWARD_MAY_DEFER. */
    bool is_finished;
    OrrTime until;
    OrrTime round_at;      /* since then all shards have been asked */
    int64_t wall_ahead_ms; /* of this node when it began */
    uint64_t map;          /* the change of the slot map when it began */
    GPtrArray *parts;      /* of OrrForwardPart */
    GBytes *then; /* what all are told when these are answered: forward_whole.c; or NULL */
    const OrrCommand *command; /* that is this one */
    uint16_t slot;             /* of its first key */
    uint16_t target_slot;
    bool overwrites; /* It replaces a target that exists. */
    bool has_string; /* It is a RESTORE of a string. */
    OrrAsked *asked; /* no client's, but this node's own: forward_expiry.c; or NULL */
} OrrForward;

/* COPY, RESTORE and RENAME first ask in these groups whether their keys exist. */
enum { ORR_PARTS_OF_SOURCE = 1, ORR_PARTS_OF_TARGET = 2 };

/* True while the parts only read, and a write will follow from their answers. */
static inline bool
orr_forward_prepares_write(const OrrForward *forward)
{
    return forward->asked != NULL || forward->then != NULL;
}

/* The pause before a part is sent again grows with the age of the request. */
static inline OrrTime
orr_forward_pause(const OrrNode *node, const OrrForward *forward)
{
    return CLAMP((node->now.mono_ns - forward->round_at) / 2, ORR_FORWARD_AGAIN_MIN,
                 ORR_FORWARD_AGAIN);
}

/* forward.c */
/* Nobody's yet, and without parts. */
OrrForward *orr_forward_new(const OrrNode *node, OrrMergeKind merge);
GBytes *orr_forward_encode(const OrrBytes *args, size_t count);
/* A part for each shard that owns slots. */
void orr_forward_add_shards(const OrrNode *node, OrrForward *forward, const OrrBytes *args,
                            size_t count, unsigned group);
void orr_forward_add_shards_of(const OrrNode *node, OrrForward *forward, GBytes *words,
                               unsigned group);
OrrForwardPart *orr_forward_add_words(OrrForward *forward, GBytes *words, unsigned group);
/* Until when one that begins now is waited for. */
OrrTime orr_forward_patience(const OrrNode *node);
/* True if the command goes elsewhere: the client waits, or has been told why it cannot. */
bool orr_forward_takes(OrrNode *node, const OrrCommandContext *context, OrrCommandSlot kind);
void orr_forward_on_answer(OrrNode *node, OrrMember *peer, const OrrMove *move,
                           OrrEffects *out);
void orr_forward_link_down(OrrNode *node, const OrrAddress *peer);
void orr_forward_settle(OrrNode *node, OrrEffects *out);
OrrTime orr_forward_deadline(const OrrNode *node);
void orr_forward_free(gpointer forward);

/* forward_run.c: at the other end */
void orr_forward_on_request(OrrNode *node, OrrMember *peer, const OrrMove *move,
                            OrrEffects *out);
/* Runs the words of a FORWARD here; the answer is appended to `answer`. Returns its head. */
OrrMove orr_forward_run(OrrNode *node, const OrrMove *request, GByteArray *answer);
/* The other node repeats a command that gets this error. No statistic counts it. */
void orr_forward_postpone(OrrNode *node, const char *error);
/* True for the client in whose name that is done. */
bool orr_forward_is_guest(const OrrNode *node, const struct OrrClient *client);

/* forward_whole.c */
/* True for commands that first ask whether the keys are there. */
bool orr_whole_takes(const OrrCommand *command);
void orr_whole_plan(const OrrNode *node, OrrForward *forward, const OrrCommandContext *context);
/* All questions are answered. True: the client is told why it cannot be. */
bool orr_whole_is_refused(const OrrNode *node, const OrrForward *forward, OrrReply *reply);
void orr_whole_go_on(const OrrNode *node, OrrForward *forward);
/* This node's part of it. */
void orr_whole_run(OrrNode *node, struct OrrClient *guest, const OrrPipelined *item);
/* True if the slot is of this node's part. */
bool orr_whole_owns(const OrrCommandContext *context, uint16_t slot);
/* True if this node's part must wait before it writes the key into that slot. */
bool orr_whole_must_wait(const OrrCommandContext *context, uint16_t slot, OrrBytes key);
/* The first slot at or after `from` in which this node has, and serves, an object of the key: a
 * string, or fields; those, too, that have come already of a slot that it imports. Behind the
 * last: ORR_SLOT_COUNT. */
uint32_t orr_whole_next(const OrrNode *node, OrrBytes key, uint32_t from);
/* The same for a delete. If members merge their writes, it also runs in the slot of the key's
 * string: another member may have one, and that delete takes the evicted fields, too. */
uint32_t orr_whole_next_to_delete(const OrrNode *node, OrrBytes key, uint32_t from);
/* Deletes every such object. */
void orr_whole_delete(OrrCommandContext *context, OrrBytes key);
/* True if something of the keys is between two nodes, so that neither can say what it is. */
bool orr_whole_is_under_way(const OrrNode *node, const OrrPipelined *item);

/* Tells in the head of an answer what has moved here: `version` is a digest of the shard's
 * slots, and `index` the nanoseconds, plus one, since a part of the key has come or left; or 0.
 * `slot` is the number of slots with an owner, minus one. Releases before 0.4.0 send 0 there.
 */
void orr_whole_tell_moves(const OrrNode *node, const OrrPipelined *item, OrrMove *answer);
void orr_whole_hear_moves(const OrrNode *node, const OrrForward *forward, OrrForwardPart *part,
                          const OrrMove *answer);
/* All parts are answered. False if slots or keys were handed over between two answers, so that
 * some counted twice or not at all, or if this node has yet to learn of a shard. The shards
 * concerned are then asked again. */
bool orr_whole_is_covered(const OrrNode *node, OrrForward *forward);
/* The merge needs the parts of each group side by side. */
void orr_whole_sort_parts(OrrForward *forward);
/* True, with an error in `reply`, while a slot has lost its owner. The former owner keeps the
 * keys of that slot, and serves them if it gets the slot back. The same holds while this node
 * may not have heard of an owner. */
bool orr_whole_is_unreachable(const OrrNode *node, OrrReply *reply);

/* forward_expiry.c */
/* True if this record, which is about to be written, begins a hash on this node that other
 * nodes may have fields of, and know when it expires. */
bool orr_expiry_is_open(const OrrNode *node, const OrrRecord *record);
/* Under lww, this record is about to be shown. The first field of a hash may come from a mate
 * that has yet to learn the expiry, so this node's own next write to the hash asks, too. */
void orr_expiry_note_first(OrrNode *node, const OrrRecord *record);
/* It has been written: they are asked. */
void orr_expiry_ask(OrrNode *node, const OrrRecord *record);
/* True while this node waits for the answer to that question. */
bool orr_expiry_is_asked(const OrrNode *node, OrrBytes key);
/* A command on the whole hash runs here, so an answer that is under way may be out of date. */
void orr_expiry_on_command(OrrNode *node, const OrrCommand *command, OrrBytes key);
/* Turns the words of EXPIRE and its variants into those of PEXPIREAT, so that all nodes get the
 * same deadline. `number` has room for the time. Other commands stay as they are. */
void orr_expiry_make_absolute(const OrrNode *node, const OrrCommand *command, OrrBytes *words,
                              char *number);
/* The flags for the head of the answer to a command on the whole key. */
uint8_t orr_expiry_flags(const OrrNode *node, const OrrCommand *command, OrrBytes key);
/* Returns the earliest deadline of this node's fields of the hash: 0 if it has none, and
 * INT64_MAX if they do not expire. Returns -1 if the command changes no expiry. */
int64_t orr_expiry_deadline(const OrrNode *node, const OrrPipelined *item);
/* Fills in the head of the answer to a command, before which that deadline was `old_ms`. */
void orr_expiry_tell_change(const OrrNode *node, const OrrPipelined *item, int64_t old_ms,
                            OrrMove *answer);
/* True, with an error in `reply`, if one shard has renewed the hash in time and another has
 * not.
 */
bool orr_expiry_was_late(const OrrForward *forward, OrrReply *reply);
/* All parts are answered. True if the command now goes to other members of the shards, too. */
bool orr_expiry_tell_members(const OrrNode *node, OrrForward *forward);
/* The members have answered. Those that are out of reach count only for a write to a hash that
 * has fields. */
void orr_expiry_members_told(OrrForward *forward);
/* Shortens the patience of a question once a shard has named an expiry. */
void orr_expiry_hurry(const OrrNode *node, OrrForward *forward);
void orr_expiry_answered(OrrNode *node, OrrForward *forward);
void orr_expiry_drop(OrrForward *forward);

/* forward_merge.c */
/* How answers to this command are merged; ORR_MERGE_NONE: it has no parts. */
OrrMergeKind orr_merge_kind(const OrrCommand *command);
/* True for DEL and UNLINK. */
bool orr_forward_deletes(const OrrCommand *command);
/* Adds the whole answer to the reply. `answers` of GByteArray, `groups` as many. */
void orr_merge_answers(OrrMergeKind kind, GByteArray *const *answers, const unsigned *groups,
                       size_t count, OrrReply *reply);

#endif
