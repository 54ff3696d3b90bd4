/* move.h - slots on the move from one shard to another. Private to a node.
 *
 *     source (owns the slot)                      target (gets it)
 *     SETSLOT n MIGRATING target                  SETSLOT n IMPORTING source
 *     MIGRATE key --- MOVE_CHUNK ... ------------> staged: stored, replicated, not yet served
 *       writes to the key wait      <- MOVE_STORED
 *     deletes it, its replicas too
 *       whoever asks is sent on ---- MOVE_COMMIT -> served, to whom comes with ASKING
 *                                                 SETSLOT n NODE target: replicas are told,
 *     gives the empty slot away <---- MOVE_TAKE -- then the source is asked
 *                               MOVE_GIVEN -----> owner, and serves once the voters know
 *
 * At every moment one end has the say over a key: the source as long as it has the key, the
 * target from the moment on at which the source's replicas, too, know that it is gone. Whatever
 * an interrupted transfer left at the target is thrown away when the source still has the key
 * (MOVE_ABORT), and a target that cannot know, because it or the source has a new primary, asks
 * before it serves (MOVE_CHECK); so long a new primary of the source does not serve the slot
 * either. Keys may go back the same way, and then the target has the say. Which slots are open
 * is synced to disk by both ends and their replicas (MOVE_OPEN) before it takes effect, so
 * neither a failover nor a power cut forgets it.
 *
 * Whatever `appendfsync` says, the target and its replicas sync the keys before the
 * source deletes them.
 *
 *   move.c       steps and messages
 *   move_open.c  the table of open slots
 *   move_mates.c what replicas have of the table and of the keys
 *   move_migrate.c the keys that MIGRATE names
 *   move_out.c   transfers of a source
 *   move_unopened.c transfers from a slot that no operator has opened
 *   move_in.c    arrivals at a target
 *   move_cells.c  the name, the version and the delete of a key in one slot
 *   move_hashes.c hashes that have arrived in part
 *   move_large.c large values of both, in pieces
 *   move_check.c what a new primary asks before it serves what it found
 *   move_dead.c  what was sent to a shard that died
 *   move_back.c  the rollback of a move that is closed at its source
 *   move_abandoned.c moves that were closed while their target was dead
 *   move_missed.c the search for moves that the owner of their slot does not know
 *   move_returned.c keys that have gone back, for clients with an old ASK
 *   move_offer.c the consent of a shard that is given a slot
 *   move_take.c  the last step: the slot changes hands
 *   move_waits.c what a move waits for, for INFO
 *   away.c       keys that go to servers outside of the cluster
 *
 * Source of the steps: Redis Cluster specification, "Live resharding"; departures: everything
 * that is said here about replicas, waiting, and pieces. Source of the safety rules: two-phase
 * commit with the source as coordinator.
 */
#ifndef ORR_NODE_MOVE_H
#define ORR_NODE_MOVE_H

#include "node/base/coordinator.h"
#include "node/base/proposals.h"
#include "node/base/receipt.h"
#include "node/base/slot_set.h"
#include "node/internal.h"
#include "node/moves/migrate.h"

#define ORR_MOVE_CHUNK_SIZE (64u << 10) /* bytes of records read for one piece, about */
#define ORR_MOVE_FRAME_MAX (1u << 20)   /* bytes of a frame; one larger record goes alone */
#define ORR_MOVE_WINDOW 8u              /* pieces under way */
#define ORR_TRANSFERS_MAX 256u          /* at once, out of one node and into one */
#define ORR_MOVE_AGAIN (100 * ORR_NS_PER_MS)   /* between repetitions of a question */
#define ORR_MOVE_SILENCE (500 * ORR_NS_PER_MS) /* of a source, before a target asks */
#define ORR_MOVE_CHECK_KEYS 256u               /* of one question */
#define ORR_GIFTS_MAX 64u /* slots given away that the table names; older are forgotten */
/* move_dead.c lists this many keys; more wait for their target. A slot that is listed again
 * after a restart counts only its additional keys, so the list can grow to twice this size. */
#define ORR_DEAD_KEYS_MAX 8192u
#define ORR_OPEN_DEAD_KEY 10u    /* the state of such a key's entry in the table */
#define ORR_OPEN_WRITTEN_KEY 13u /* The same, if a client has written a key of the entry. */
#define ORR_OPEN_CLOSING 1u /* A migrating slot has this `version` while it is rolled back. */

typedef enum OrrOpenState {
    ORR_OPEN_MIGRATING = 1,
    ORR_OPEN_IMPORTING,
    ORR_OPEN_TAKING, /* importing, and the claim is being agreed upon */
} OrrOpenState;

/* A position in the comparison of a slot. A step of the scan whose keys exceed one frame is
 * asked in pages, in the order of the keys' hashes. */
typedef struct OrrCheckCursor {
    uint64_t scan;
    uint64_t step_end;  /* The pages hold only while the step ends here. */
    uint64_t page_from; /* the first hash of the next page; 0: the step begins */
} OrrCheckCursor;

typedef struct OrrOpenSlot {
    uint16_t slot;
    OrrOpenState state;
    OrrId peer;       /* the other shard */
    uint64_t version; /* TAKING: of the claim */
    uint64_t number;  /* of the table in which it first stood so */
    bool inherited;   /* it is from a disk or a predecessor, and a replica may not know it */
    bool is_from_predecessor; /* It was open when this node became primary. */
    bool has_stale_keys;      /* A cache has inherited the slot, and not yet emptied it. */
    bool has_lost_lease;      /* This node has been without a lease while the slot was open. */
    bool may_be_given; /* The predecessor, or this node before a restart, may have given it. */
    /* A key of the slot may have gone, and the disk or a replica may still have it. */
    bool has_removal;
    uint64_t removed_at; /* the offset of that; 0: it has not been noted yet */
    bool effective;      /* replicas know it: the slot map says so */
    uint64_t opened_at;  /* the slot's version in the map when this node got the entry */
    OrrId first_owner;   /* The slot had this owner then. */
    /* TAKING, and the slot map says that it is here */
    uint64_t given_in;   /* the epoch in which the peer's owner said so, too; or 0 */
    OrrTime given_at;    /* when this node heard it */
    bool checked;        /* what the target has was compared with what the source has; ... */
    uint64_t peer_epoch; /* ... importing: in this epoch of its shard, */
    uint64_t wanted;     /* and when the source had asked for it by this number; or 0 */
    OrrId wanted_by;     /* This node has asked. Its successor may use the same number. */
    OrrCheckCursor cursor;
    OrrCheckCursor next; /* after the answer to `asked` */
    uint8_t patience;    /* doublings of the wait for that answer */
    uint64_t asked;      /* number of the question that is open, or 0 */
    OrrTime asked_at;    /* MIGRATING: for the first time */
    OrrTime again_at;
    uint64_t rollback;  /* MIGRATING: the number of the request for the keys; or 0 */
    OrrTime abandon_at; /* MIGRATING: from then on a dead target is not waited for; or 0 */
    /* MIGRATING: a MOVE_TAKE of this version waits for the replicas until then; or 0. */
    uint64_t taken_as;
    OrrTime taken_until;
    OrrTime closes_at; /* MIGRATING for a SETSLOT NODE alone: it is rolled back then; or 0 */
    bool is_abandoned;
    bool is_resumed;     /* MIGRATING: the target had keys before the slot was opened. */
    bool has_warned;     /* TAKING: the log says that the slot is taken from a dead shard. */
    bool lacks_room;     /* This node has refused keys because of maxmemory. */
    size_t unfit_limit;  /* A returning key alone has exceeded this maxmemory; or 0. */
    bool has_redirected; /* MIGRATING: a client may have been answered with ASK. */
    bool is_returned;    /* MIGRATING: the target has answered it. */
    bool returns_keys;   /* IMPORTING: the source has asked for the keys. */
    size_t keys_left;    /* The slot had this many keys when the last ones were sent back. */
    guint keys_sent;     /* That transfer had this many. */
} OrrOpenSlot;

/* A move that was closed at its source while the target was dead. */
typedef struct OrrAbandoned {
    OrrId shard;
    uint16_t slot;
    bool is_outdated; /* The target must discard its keys. */
    bool holds_flush; /* A flush waits until the disk and the replicas have `table`. */
    uint64_t asked;   /* the number of the request to discard the keys; or 0 */
    uint64_t table;   /* The table of this number calls the move outdated; or 0. */
    OrrTime again_at;
    OrrTime flush_until; /* Until then the table calls the move outdated for a flush; or 0. */
} OrrAbandoned;

/* The owner has offered this version of a slot to that shard. */
typedef struct OrrOffer {
    OrrId shard;
    uint16_t slot;
    bool is_accepted;
    uint64_t version;
    uint64_t number;
    OrrTime again_at;
} OrrOffer;

/* The state of move_missed.c. Each bit of a mask stands for a group of 256 slots. */
typedef struct OrrMoveSearch {
    bool is_running;
    bool is_in_table;
    bool has_news;   /* The table lacks some slots of `inherited`. */
    uint64_t number; /* of the question; 0: nobody has been asked */
    OrrTime ask_at;
    /* Commands for missing keys wait until then. 0: nobody has been asked. -1: none waits. */
    OrrTime waits_until;
    GArray *answered;     /* of OrrId: the shards that have no keys left to compare */
    OrrSlotSet found;     /* The keys of these slots are still to be compared. */
    OrrSlotSet deleted;   /* the bits of the Bloom filter */
    OrrSlotSet inherited; /* An earlier owner may have deleted any key of these slots. */
    uint64_t groups;      /* A key of these groups has been deleted. */
    uint64_t groups_in_table;
    OrrVersion unnoted_from; /* The table may lack deletes from this version on; or 0. */
    uint64_t awaited_table;  /* Deletes wait until this table is stored; or 0. */
    OrrTime awaited_until;   /* They wait for the replicas until then. */
    uint64_t void_groups;    /* Any key of these groups may have been deleted. */
} OrrMoveSearch;

/* These fields of the table guard the return of a slot. The first three are from OrrStrays. */
typedef struct OrrMoveGuards {
    uint64_t assigned_groups;
    uint64_t assigned_count; /* The groups were computed from this many slots. */
    uint64_t dropped_until;
    uint64_t
        thrown_until; /* A replica below this offset has a copy that was thrown away; or 0. */
    /* An absent replica has keys of exported slots in these groups until it reaches this
     * offset. */
    uint64_t exported_groups;
    uint64_t exported_until;
} OrrMoveGuards;

/* What a replica of this shard has acknowledged, in one life of it. */
typedef struct OrrMate {
    OrrId id;
    uint64_t incarnation;
    uint64_t known;
} OrrMate;

/* A caller that waits for an open slot to take effect, or for the slot itself. */
typedef struct OrrOpenWait {
    OrrReceipt receipt;
    uint16_t slot;
    uint64_t
        number; /* SETSLOT IMPORTING and MIGRATING: of the table; 0: it waits for the slot */
    OrrTime until;
} OrrOpenWait;

typedef enum OrrTransferPhase {
    ORR_TRANSFER_WAITING, /* to begin anew */
    ORR_TRANSFER_SENDING,
    ORR_TRANSFER_SENT,     /* the target is to say that it is stored */
    ORR_TRANSFER_STORED,   /* it has said so */
    ORR_TRANSFER_DELETED,  /* this shard's replicas are to know that the keys are gone */
    ORR_TRANSFER_ABORTING, /* the target is to throw away what it has */
} OrrTransferPhase;

/* An object of the keyspace: with `hash-slot-by: field`
 * one key has objects in several slots. */
typedef struct OrrCellName {
    uint16_t slot;
    OrrBytes key;
} OrrCellName;

typedef struct OrrTransfer {
    uint64_t number;
    OrrReceipt receipt;
    OrrId shard;
    OrrAddress to;
    OrrTransferPhase phase;
    bool copy;
    bool replace;
    GPtrArray *cells; /* of GBytes, see orr_cell_bytes() */
    guint cell;       /* the next to be read */
    uint64_t cursor;  /* in a hash */
    GPtrArray *loads; /* large values that were read and are still to go out: move_large.c */
    GByteArray *buffer;
    size_t taken; /* of the buffer */
    bool read;    /* all that there is was put into the buffer */
    uint64_t sent;
    uint64_t acked; /* pieces */
    uint64_t offset;
    OrrTime patience_ns;
    OrrTime until;
    OrrTime again_at;
    OrrTime interrupted_at; /* ABORTING: since then */
} OrrTransfer;

typedef struct OrrArrival {
    OrrId sender;
    uint64_t number;
    OrrId shard;          /* the sender's */
    uint64_t incarnation; /* The sender had this incarnation and epoch at the first piece. */
    uint64_t epoch;
    uint16_t slot;
    uint64_t next;  /* piece */
    uint64_t piece; /* number of the large value that comes just now, in our records; or 0 */
    bool owes_ack;  /* for the piece before `next` */
    bool whole;
    bool on_disk;
    bool told;          /* that it is stored */
    uint64_t ticket;    /* of the write that is to be on disk */
    uint64_t asked;     /* number of the question that is open, or 0 */
    GPtrArray *cells;   /* of GBytes: staged */
    GHashTable *kept;   /* of GBytes: this node has served or deleted these, and ignores them */
    GHashTable *hidden; /* move_hashes.c has an entry for each hash, by its cell. */
    uint64_t offset;
    OrrTime again_at;
} OrrArrival;

/* What a target says of a piece (MOVE_STORED). */
typedef enum OrrMoveVerdict {
    ORR_MOVE_TAKEN, /* this piece */
    ORR_MOVE_KEPT,  /* everything: it is stored and replicated */
    ORR_MOVE_LOST,  /* it does not know the pieces before this one */
    ORR_MOVE_BUSY, /* a key is there already; as below, nothing of the transfer is left there */
    ORR_MOVE_NOT_HERE, /* it neither owns nor imports the slot */
    ORR_MOVE_LATER,    /* it does not serve now, or has first to ask what it has already */
    ORR_MOVE_NO_ROOM,  /* maxmemory */
} OrrMoveVerdict;

enum {
    ORR_CHUNK_LAST = 1u << 0,
    ORR_CHUNK_REPLACE = 1u << 1,
    ORR_CHUNK_COPY = 1u << 2,
    /* Clients have used these keys at the sender until now, so they replace any others. */
    ORR_CHUNK_SERVED = 1u << 3,
};

enum {
    ORR_CHECK_ALL = 1u << 0,        /* MOVE_CHECK by a source: of all keys of the slot */
    ORR_CHECK_RETURN = 1u << 1,     /* The target then returns the keys, and closes the slot. */
    ORR_CHECK_DISCARD = 1u << 2,    /* The target gives the keys up, and closes the slot. */
    ORR_CHECK_REDIRECTED = 1u << 3, /* The source may have sent clients to the target. */
    /* MOVE_CHECKED: clients have written these keys without their values, which are lost. */
    ORR_CHECK_OVERWRITTEN = 1u << 4,
    ORR_CHECK_HELD = 1u << 5,  /* An owner asks which of its slots have keys at the receiver. */
    ORR_CHECK_OFFER = 1u << 6, /* An owner asks whether the receiver can take the slot. */
};

enum {
    ORR_TAKE_DRAINED = 1u << 0, /* MOVE_TAKE by a cache that is well again: all slots from
                                   `slot` to `index`, with whatever is in them */
    ORR_TAKE_GIVEN = 1u << 1,   /* MOVE_TAKE of what an owner before this one may have given,
                                   at `version` */
};

struct OrrMoves {
    GArray *open;         /* of OrrOpenSlot, by slot */
    GArray *gifts;        /* of OrrSlotsRecord: the last slots that were given away */
    GArray *offers;       /* of OrrOffer */
    uint64_t number;      /* of the table; grows with every change */
    uint64_t on_disk;     /* the newest that is */
    uint64_t epoch;       /* of the shard, at a replica: of the primary that told the table */
    uint64_t incarnation; /* of the primary, when this replica got its table */
    uint64_t map_digest;  /* The table has all searches for these slots of the shard; or 0. */
    GArray *mates;        /* of OrrMate */
    GArray *waits;        /* of OrrOpenWait */
    OrrTime tell_at;
    uint64_t members_seen;   /* the members' change at which mates were looked at */
    uint64_t reign;          /* the shard epoch in which this node leads; 0: it does not */
    uint64_t last;           /* number of a transfer or question */
    GPtrArray *out;          /* of OrrTransfer, by number */
    GPtrArray *away;         /* of OrrAway: away.h */
    GHashTable *frozen;      /* GBytes -> OrrTransfer, NULL: away; looked up, never iterated */
    GPtrArray *dead;         /* transfers to shards that died; move_dead.c */
    OrrTime dead_at;         /* the next look at them */
    GArray *abandoned;       /* of OrrAbandoned; a part of the table */
    OrrTime rollback_at;     /* the next look at them, and at slots that are closing */
    GHashTable *returned[2]; /* move_returned.c, the newer table first; or NULL */
    OrrTime returned_until;  /* Then the older set ends. */
    uint64_t reign_offset;   /* its offset at the first question of this reign; or 0 */
    GPtrArray *in;           /* of OrrArrival, in order of coming */
    GHashTable *staged;      /* GBytes -> OrrArrival; looked up, never iterated */
    GArray *done;            /* of OrrMate: the last transfer of each sender that is over */
    OrrTime *moved_at;  /* for orr_node_key_moved_at(), by the slot of a key's name; or NULL */
    uint32_t questions; /* that have had no answer: see orr_check_take_turn() */
    OrrTime questions_void_at;
    uint32_t asking; /* open slots that are being compared or rolled back */
    bool in_batch;
    bool stir; /* something changed for those who wait */
    /* An operator has closed these slots after keys had come. They may be the only copies, so
     * they stay until the slot is opened again. This is a part of the table. */
    OrrSlotSet called_off;
    /* Of `called_off`: an earlier release has left their keys, and the owner has no list of
     * those that were deleted since. So only an operator brings them back. */
    OrrSlotSet left_over;
    /* SETSLOT NODE has asked for these slots when their owner's shard had failed already. */
    OrrSlotSet asked_of_dead;
    /* These slots may still be open in the table of a replica that can be elected. */
    OrrSlotSet once_open;
    OrrMoveSearch search;
    OrrMoveGuards guards;
    OrrSlotSet asked_unopened; /* These slots were not open when SETSLOT NODE asked for them. */
};

/* move_open.c */
OrrOpenSlot *orr_open_find(const OrrMoves *moves, uint16_t slot);
/* A change of the move of keys of one slot. The change borrows `claim`, which this sets. */
OrrMapChange orr_open_change(const OrrNode *node, OrrMapChangeType type, uint16_t slot,
                             const OrrId *peer, bool imports, OrrSlotsRecord *claim);
/* An importing slot turns to TAKING, or back to IMPORTING. */
void orr_open_turn(OrrNode *node, OrrOpenSlot *open, OrrOpenState state, uint64_t version,
                   OrrEffects *out);
/* What must hold after each step. */
void orr_open_check_invariants(const OrrMoves *moves);
/* Closes it, at once. */
void orr_open_clear(OrrNode *node, uint16_t slot, OrrEffects *out);
/* The table as bytes for disk and replicas; the caller frees. */
GByteArray *orr_open_encode(const OrrNode *node);
void orr_open_add_entry(GByteArray *bytes, uint16_t slot, unsigned state, const OrrId *peer,
                        uint64_t version);
/* True if the bytes are a table; then it is the node's. What it says of gifts is still to be
 * claimed. */
bool orr_open_decode(OrrNode *node, OrrBytes bytes);
/* Writes the table, and has the replicas told. */
void orr_open_changed(OrrNode *node, OrrEffects *out);
/* True if the table counts only when it is synced. The log may reach the disk at any moment,
 * and must not have keys that came or left through a slot that is closed after a power cut. */
bool orr_open_needs_sync(const OrrNode *node);
/* Changes between these two calls are written once, at the end. They do not nest. */
uint64_t orr_open_begin_batch(OrrNode *node);
void orr_open_end_batch(OrrNode *node, uint64_t batch, OrrEffects *out);
/* The list for what may be told as soon as the table, or a slot's new owner, is as safe as an
 * acknowledged write: when a killed process would still know it, or with `appendfsync: always`
 * when it is on disk. */
OrrEffects *orr_open_written(OrrNode *node, OrrEffects *out);
/* What the slot map shows to clients of an open slot; hidden again, it is stable there. */
void orr_open_show(OrrNode *node, const OrrOpenSlot *open);
void orr_open_hide(OrrNode *node, uint16_t slot);

/* move.c */
void orr_open_wait(OrrNode *node, OrrReceipt receipt, uint16_t slot, uint64_t number);
/* Answers whoever waits for this slot; `error` NULL: OK. */
void orr_open_answer(OrrNode *node, uint16_t slot, const char *error);
/* The primary of a shard, as far as it is known and alive; or NULL. */
OrrMember *orr_move_primary(const OrrNode *node, const OrrId *shard);
/* True if the shard has neither a living primary nor a slot. */
bool orr_move_shard_has_ended(const OrrNode *node, const OrrId *shard);
void orr_move_send(OrrNode *node, const OrrAddress *to, OrrMessageType type,
                   const OrrMove *move, OrrEffects *out);
/* The name of an object as bytes: a key of the tables above; the caller unrefs. */
GBytes *orr_cell_bytes(uint16_t slot, OrrBytes key);
OrrCellName orr_cell_name(GBytes *bytes);
/* This visitor of a scan adds the name of each object to the GPtrArray `cells`. */
bool orr_cell_collect(const OrrValue *value, void *cells);
/* A number that no transfer or question of this node ever had. */
uint64_t orr_move_next_number(OrrNode *node);
void orr_move_delete(OrrNode *node, const OrrCellName *cell, OrrEffects *out);
void orr_move_note_moved(OrrNode *node, OrrBytes key);
/* A cache syncs arriving keys, too, as long as its disk works. A power cut could otherwise
 * leave a hash with only some of its fields. */
bool orr_move_syncs_arrivals(const OrrNode *node);
/* The greatest version of a key and of some of its fields; false: it is not there. */
bool orr_move_version(const OrrNode *node, const OrrCellName *cell, OrrVersion *version);

/* move_mates.c */
#define ORR_MATE_ABSENT                                                                        \
    "Replica %s does not answer, and could be elected without the moved keys. Bring it back, " \
    "or CLUSTER FORGET it"

/* True if these replicas have the table of this number. */
bool orr_open_is_known(const OrrNode *node, OrrMateSet set, uint64_t number);

/* The error for a client that has waited in vain for that. */
const char *orr_open_why_unknown(const OrrNode *node);

/* orr_node_is_safe() for these replicas; a cache does not wait for them. */
bool orr_mates_have(const OrrNode *node, OrrMateSet set, uint64_t offset);
/* The last write has thrown a copy of a key away. */
void orr_mates_note_thrown(OrrNode *node, OrrEffects *out);
/* A reign begins, and a replica may still have a copy that was thrown away before it. */
void orr_mates_inherit_thrown(OrrNode *node);
/* True if no disk or replica has a copy any more that this node threw away. The table then
 * loses its guard; otherwise the node asks for acknowledgements. */
bool orr_mates_confirm_clean(OrrNode *node, OrrEffects *out);
/* True if an electable replica has failed, so that a move would wait for it. Sets `id`. */
bool orr_mates_find_absent(const OrrNode *node, char id[ORR_ID_HEX_SIZE + 1]);
/* Moves do not wait for a replica that starts no election before it has caught up. So it must
 * not catch up before it has the table. True if this node has sent the table in place of an
 * answer to the replica's SYNC_REQUEST, which the replica repeats. */
bool orr_mates_needs_table_first(OrrNode *node, OrrMember *peer, const OrrMessage *request,
                                 OrrEffects *out);
/* In each step of a primary: finds out when the removals of keys from open slots are safe. */
void orr_mates_follow_removals(OrrNode *node, OrrEffects *out);
void orr_mates_tell(OrrNode *node, OrrEffects *out);
/* A table is sent with this digest of the slots of the shard. */
uint64_t orr_mates_slots_digest(const OrrNode *node);
void orr_mates_on_table(OrrNode *node, const OrrMember *peer, const OrrMove *move,
                        OrrEffects *out);
void orr_mates_on_ack(OrrNode *node, const OrrMember *peer, const OrrMove *move,
                      OrrEffects *out);

/* move_out.c */
void orr_out_on_stored(OrrNode *node, OrrMember *peer, const OrrMove *move, OrrEffects *out);
void orr_out_on_aborted(OrrNode *node, OrrMember *peer, const OrrMove *move, OrrEffects *out);
void orr_out_settle(OrrNode *node, OrrEffects *out);
OrrTime orr_out_deadline(const OrrNode *node);
void orr_out_drop_all(OrrNode *node);
/* All keys are being deleted: what has been sent of some is to be thrown away there. */
void orr_out_flush(OrrNode *node, OrrEffects *out);
void orr_out_link_down(OrrNode *node, const OrrAddress *peer, OrrEffects *out);
void orr_transfer_free(gpointer transfer);
/* True if the target may have a copy that is still to count. */
bool orr_out_is_under_way(const OrrTransfer *transfer);
/* The other end has forgotten what it got of that slot: it is to come anew. False: some of it
 * has just arrived, and is deleted here in a moment. */
bool orr_out_recall(OrrNode *node, uint16_t slot, OrrEffects *out);
/* True if keys of the slot are on their way from this node. */
bool orr_out_is_sending(const OrrNode *node, uint16_t slot);
/* False if the target is of the first release, and would lose when fields of this hash expire.
 */
bool orr_out_can_take(const OrrNode *node, const OrrMember *target, uint16_t slot,
                      OrrBytes key);
/* Begins a transfer of `cells`, which it takes over. The keys of the wish do not count. */
void orr_out_begin(OrrNode *node, const OrrMigrate *wish, GPtrArray *cells, OrrEffects *out);
/* The transfer under way with that object, or NULL. */
OrrTransfer *orr_out_transfer_of(const OrrNode *node, const OrrCellName *name);

void orr_move_add_record(OrrTransfer *transfer, const OrrRecord *record);

/* move_unopened.c */
#define ORR_ERROR_UNOPENED                                                                     \
    "ERR The slot is not open towards the target. Send CLUSTER SETSLOT MIGRATING first"

/* True while this node owns the transfer's slot, and sends no client to the target. */
bool orr_unopened_holds(const OrrNode *node, const OrrTransfer *transfer);
/* Opens that slot towards the target. False: only SETSLOT MIGRATING can do that now. */
bool orr_unopened_open(OrrNode *node, const OrrTransfer *transfer, OrrEffects *out);

/* move_large.c */
GPtrArray *orr_loads_new(void);
/* A record whose value is in a blob goes out by and by; the cell's name is lent until then. */
void orr_loads_add(OrrTransfer *transfer, const OrrCellName *cell, const OrrRecord *record);
/* One record more, of the first of them: a piece, or the last that names the value. */
void orr_loads_tell(OrrTransfer *transfer, size_t piece_size);
/* False: the pieces before are not here. */
bool orr_in_take_piece(OrrNode *node, OrrArrival *arrival, const OrrRecord *record,
                       OrrEffects *out);
bool orr_in_name_pieces(OrrArrival *arrival, OrrRecord *record);
/* True if a large value of this number is coming from another shard. */
bool orr_in_brings(const OrrNode *node, uint64_t number);

/* move_hashes.c */
/* Changes an arriving field, so that its hash counts as expired. */
void orr_in_hide_field(const OrrNode *node, OrrArrival *arrival, GBytes *cell,
                       OrrRecord *record);
/* Gives the hashes their true expiry. Returns false if one of them has lost fields meanwhile.
 */
bool orr_in_reveal_hashes(OrrNode *node, const OrrArrival *arrival, OrrEffects *out);

/* move_in.c */
void orr_in_on_chunk(OrrNode *node, OrrMember *peer, const OrrMove *move, OrrEffects *out);
void orr_in_on_commit(OrrNode *node, OrrMember *peer, const OrrMove *move);
void orr_in_on_abort(OrrNode *node, OrrMember *peer, const OrrMove *move, OrrEffects *out);
/* Asks the shard at once about what has come of that slot, if anything has and is not handed
 * over yet. */
bool orr_in_hurry(OrrNode *node, const OrrId *shard, uint16_t slot);
bool orr_in_is_receiving(const OrrNode *node, uint16_t slot);
/* True if the object has come from that shard and is still its to serve. */
bool orr_in_is_from(const OrrNode *node, const OrrCellName *cell, const OrrId *shard);
/* The arrival that this question was about, or NULL. */
OrrArrival *orr_in_asked(const OrrNode *node, uint64_t question);
/* The object is to be served from now on; or (`keep` false) is thrown away. */
void orr_in_resolve(OrrNode *node, const OrrCellName *cell, bool keep, OrrEffects *out);
/* True if the transfer of the key lacks its last piece. This node will not keep that copy. */
bool orr_in_is_incomplete(const OrrNode *node, const OrrCellName *cell);
void orr_in_settle(OrrNode *node, OrrEffects *out);
OrrTime orr_in_deadline(const OrrNode *node);
void orr_in_drop_all(OrrNode *node);
/* All keys are being deleted: the rest of those that are half here must not come alone. */
void orr_in_flush(OrrNode *node, OrrEffects *out);
/* Everything of that slot that is staged is thrown away: it is imported no longer. */
void orr_in_drop_slot(OrrNode *node, uint16_t slot, OrrEffects *out);
void orr_arrival_free(gpointer arrival);

/* move_back.c */
#define ORR_ERROR_CLOSING                                                                      \
    "ERR The slot closes when the target has returned its keys; see orrery_moves_waiting in "  \
    "INFO"

/* `open` may be NULL. */
bool orr_back_is_closing(const OrrOpenSlot *open);
/* Begins the rollback of a migrating slot. orr_open_wait() brings the result. */
void orr_back_begin(OrrNode *node, OrrOpenSlot *open, OrrEffects *out);
/* The entry leaves the table. A rollback that has not ended is noted as abandoned. */
void orr_back_on_closed(OrrNode *node, const OrrOpenSlot *open);
/* Opens a closed slot towards the target of an abandoned move, and begins its rollback. */
void orr_back_open_and_begin(OrrNode *node, uint16_t slot, OrrId target, OrrEffects *out);
/* Puts the target's copy of a key into its loss ledger. */
void orr_back_list_loss(OrrNode *node, const OrrCellName *cell, OrrEffects *out);
/* A target that has closed the slot over its keys, or imports it from the wrong shard, must
 * compare them before it tells the owner anything. True if this call opens the slot for that.
 */
bool orr_back_reopen(OrrNode *node, const OrrMember *peer, uint16_t slot);
/* Lists and deletes the keys that a move has brought to this slot, and closes it. */
void orr_back_give_up(OrrNode *node, uint16_t slot, OrrEffects *out);
/* Carries out ORR_CHECK_DISCARD. True when no disk or replica has the keys any more. */
bool orr_back_discard(OrrNode *node, const OrrMember *peer, uint16_t slot, OrrEffects *out);
/* `is_owned`: the peer has answered that it owns the slot. */
void orr_back_on_checked(OrrNode *node, const OrrMember *peer, const OrrMove *answer,
                         bool is_owned);
void orr_back_drop_stale_keys(OrrNode *node, OrrEffects *out);
void orr_back_before_claim(OrrNode *node, const OrrSlotsRecord *claim, OrrEffects *out);
void orr_back_settle(OrrNode *node, OrrEffects *out);
OrrTime orr_back_deadline(const OrrNode *node);

/* move_abandoned.c */
/* Returns the entry of that slot and target, which may exist already. The caller writes the
 * table. */
OrrAbandoned *orr_abandoned_add(OrrMoves *moves, uint16_t slot, const OrrId *shard);
/* The slot opens towards that shard. True if this resumes an abandoned move. */
bool orr_abandoned_resume(OrrMoves *moves, uint16_t slot, const OrrId *shard);
/* True if the move to that shard is abandoned, or if the slot is being rolled back. */
bool orr_abandoned_has(const OrrMoves *moves, uint16_t slot, const OrrId *shard);
/* True while that shard has yet to discard the keys of an abandoned move. */
bool orr_abandoned_is_outdated(const OrrMoves *moves, uint16_t slot, const OrrId *shard);
/* Returns a move whose target is still expected to return, or NULL. */
const OrrAbandoned *orr_abandoned_find_waiting(const OrrNode *node);
void orr_abandoned_on_checked(OrrNode *node, const OrrMember *peer, const OrrMove *answer,
                              OrrEffects *out);
/* `is_due` is true when questions are to be repeated. */
void orr_abandoned_settle(OrrNode *node, bool is_due, OrrEffects *out);

/* move_returned.c */
/* This name in place of a key stands for the rollback of the whole slot. */
#define ORR_WHOLE_SLOT orr_bytes_of_string("{}")
/* The key leaves this node, which imports its slot. */
void orr_returned_add(OrrNode *node, const OrrCellName *cell);
void orr_returned_age(OrrMoves *moves, OrrTime now_ns);
void orr_returned_free(OrrMoves *moves);
/* Each step looks at all open slots, so thousands of questions at once would stall both ends.
 * Returns false if too many are unanswered; otherwise the caller asks one more. */
bool orr_check_take_turn(OrrNode *node);
/* The time at which a question of now is repeated. All other slots get their turn before. */
OrrTime orr_check_again_at(const OrrNode *node);

/* move_check.c */
void orr_check_settle(OrrNode *node, OrrEffects *out);
OrrTime orr_check_deadline(const OrrNode *node);
/* Sends a MOVE_CHECK about a whole slot to the shard's primary, if that is alive. */
void orr_check_ask_all(OrrNode *node, const OrrId *shard, OrrMove move, OrrEffects *out);
/* Asks the source about everything that is staged of it. */
void orr_check_arrival(OrrNode *node, OrrArrival *arrival, OrrEffects *out);
void orr_check_on_check(OrrNode *node, OrrMember *peer, const OrrMove *move, OrrEffects *out);
void orr_check_on_checked(OrrNode *node, OrrMember *peer, const OrrMove *move, OrrEffects *out);

/* move_waits.c */
/* For INFO: the wait of the oldest range or the first open slot, or "no". The caller frees. */
char *orr_moves_describe_wait(const OrrNode *node);

/* move_dead.c */
/* True if the shard has no members any more. */
bool orr_dead_is_forgotten(const OrrNode *node, const OrrId *shard);
/* Lists a key that a client is about to write. False: the list is full. */
bool orr_dead_add_key(OrrNode *node, const OrrId *shard, const OrrCellName *name,
                      OrrEffects *out);
/* True if nobody of the shard is alive. */
bool orr_dead_is(const OrrNode *node, const OrrId *shard);
/* Lists the keys of a transfer that this node gives up without an answer. Returns false, and
 * changes nothing, if the list would exceed ORR_DEAD_KEYS_MAX. */
bool orr_dead_add(OrrNode *node, const OrrTransfer *transfer, OrrEffects *out);
/* The same for all keys of a slot that this node serves again, without an answer to that
 * question (ORR_CHECK_ALL). */
bool orr_dead_add_slot(OrrNode *node, const OrrOpenSlot *open, OrrEffects *out);
/* True if a transfer must wait for the answer. */
bool orr_dead_holds(const OrrNode *node, const OrrTransfer *transfer);
/* True if the shard may have a copy of the object that is to be thrown away. */
bool orr_dead_has(const OrrNode *node, const OrrId *shard, const OrrCellName *name);
/* True if that copy may be the only one of an older value, which the ledger must list. */
bool orr_dead_is_overwritten(const OrrNode *node, const OrrId *shard, const OrrCellName *name);
/* True if it may have such a copy of any key of the slot, and so must not get the slot yet. */
bool orr_dead_lists_slot(const OrrNode *node, const OrrId *shard, uint16_t slot);
/* The target has confirmed the abort, or answered the question, with this number. */
void orr_dead_forget(OrrNode *node, uint64_t number, OrrEffects *out);
/* These write the list's entries of the table, and read one of them. */
void orr_dead_encode(const OrrMoves *moves, GByteArray *table);
void orr_dead_restore(OrrMoves *moves, uint16_t slot, const OrrId *shard, uint64_t hash,
                      bool is_written);
/* The node has become primary, and has given its table a new number. */
void orr_dead_inherit(OrrMoves *moves);
void orr_dead_settle(OrrNode *node, OrrEffects *out);
void orr_dead_free(gpointer dead);

/* move_offer.c */
/* True if the target's shard can take the slot. Otherwise this asks it, and the caller tries
 * again. */
bool orr_offer_slot(OrrNode *node, uint16_t slot, const OrrMember *target);
void orr_offer_on_offer(OrrNode *node, const OrrMember *peer, const OrrMove *offer,
                        OrrEffects *out);
/* False if the MOVE_CHECKED answers no offer. */
bool orr_offer_on_answer(OrrNode *node, const OrrMember *peer, const OrrMove *answer);

/* move_take.c */
/* Deletes the slot's expired keys. True if others are left. */
bool orr_move_has_keys(OrrNode *node, uint16_t slot);
void orr_take_settle(OrrNode *node, OrrEffects *out);
OrrTime orr_take_deadline(const OrrNode *node);
void orr_take_on_take(OrrNode *node, OrrMember *peer, const OrrMove *move, OrrEffects *out);
/* False if this node must ignore that peer's MOVE_TAKE for now. */
bool orr_take_may_give(const OrrNode *node, const OrrMember *peer, uint16_t slot);
/* True if this primary may give its slot to `target`. Otherwise it opens the slot, unless a
 * replica is absent, and the caller asks again. */
bool orr_take_prepare_gift(OrrNode *node, uint16_t slot, const OrrId *target);
void orr_take_on_given(OrrNode *node, OrrMember *peer, const OrrMove *move, OrrEffects *out);
/* True if the slot map says that this shard has the slot, and it is not served yet. */
bool orr_given_is_pending(const OrrNode *node, const OrrOpenSlot *open);
/* The owner has confirmed the gift in this epoch of its shard. */
void orr_given_note(OrrNode *node, OrrOpenSlot *open, uint64_t epoch);

#endif
