/* member.h - the inside of a member (lww.h), for the files that make it up. Private to lww/.
 *
 *   lww.c       life, events, views
 *   items.c     the store and its sums
 *   show.c      the values for readers
 *   life.c      expiry: which writes a deadline takes
 *   writes.c    local writes
 *   values.c    merging the items of others; conflicts
 *   stream.c    operations to and from the others
 *   beats.c     heartbeats: which operations each member has
 *   compare.c   asking for a comparison, and fetching what differs; answers.c answers it
 *   repair.c    the order of the items in these answers; renames.c holds some back
 *   clean.c     deletes that every member has
 *   dropped.c   writes that arrive after such a delete is gone
 *   purge.c     removing many items in the background
 *   evict.c     eviction; blind.c has the writes to evicted keys
 *   skew.c      the clocks of the others; new stamps
 *   exchange.c  tokens; export of single keys
 *
 * An operation passes through three version vectors of a member:
 *
 *   seen    this member has it
 *   stable  every member has it, and this member has all that they wrote before they had it.
 *           So no concurrent write can arrive any more
 *   floor   it is stable on every member. If it is a delete, it may be dropped. A member that
 *           lacks an operation of another member's floor must be rebuilt
 */
#ifndef ORR_LWW_MEMBER_H
#define ORR_LWW_MEMBER_H

#include "lww/codec.h"
#include "lww/host.h"
#include "lww/item_value.h"
#include "lww/repair.h"
#include "lww/trailers.h"
#include "lww/versioned.h"

#include <orrery/plant.h>
#include <orrery/reconcile.h>

#define BEAT_NS ORR_NS_PER_S          /* between two heartbeats */
#define HURRY_NS (25 * ORR_NS_PER_MS) /* the same while a member lacks room */
#define SILENT_NS (3 * ORR_NS_PER_S)  /* after this silence a peer gets only heartbeats */
/* A request may name this many items of one slot, because the peer reads that whole slot. */
#define WANTED_OF_SLOT_MAX 32768u
#define LIVE_HINTS 64u
#define PREFIX_SIZE 2u /* of a key in the store */

typedef enum MessageKind {
    MESSAGE_BEAT = 1,
    MESSAGE_OPERATIONS,
    MESSAGE_ACK,
    MESSAGE_ASK,       /* a request of reconcile.h */
    MESSAGE_ANSWER,    /* the reply, with what the sender has */
    MESSAGE_WANT,      /* hashes of items that the sender wants */
    MESSAGE_WANT_ALL,  /* the same for all items of some slots */
    MESSAGE_WANT_MORE, /* the rest of the last one */
    MESSAGE_VALUES,    /* the reply to these three */
} MessageKind;

/* A share without increments is a note of its node, with one of these numbers and a mark as its
 * sum. It outlasts deletes, and members of 0.2.0 store, merge and pass it on unchanged. */
typedef enum Note {
    /* The stamp is that of the node's last expiry for a counter or hash that had none. The mark
     * is that of the first such expiry. */
    NOTE_FIRST_EXPIRY = 0,
    /* Writes up to the mark came before the deadline, even if their stamps are past it. */
    NOTE_TIMELY,
    /* The node has written at the mark while it lacked evicted keys. That write also replaces
     * the earlier increments and fields that the node did not have. */
    NOTE_BLIND,
    /* No blind write up to the mark takes the node's later sum. The node had that write when it
       added, or its earlier increments were replaced by then. */
    NOTE_INFORMED,
    NOTE_RENAMED, /* The node has deleted the item in a RENAME (renames.h). */
    /* This is NOTE_BLIND for the fields of one slot. In the slot of its name, NOTE_BLIND stands
       for all slots of a spread hash. */
    NOTE_BLIND_IN_SLOT,
} Note;

typedef struct Peer {
    OrrId id;
    uint64_t incarnation; /* of its last heartbeat; 0: none has come */
    OrrTime known_at;     /* when it became a peer */
    int64_t known_ms;     /* This is the same moment by the cluster's clock. */
    OrrTime heard_at;     /* ORR_NEVER: not yet */

    /* of its last heartbeat */
    Marks *seen;
    Marks *stable;
    Marks *floor;
    bool has_known_floor; /* Our `seen` covers its floor, and only grows. */
    Mark start;           /* its backlog begins after this operation */
    bool knows_us;        /* in this incarnation */
    bool settled;         /* as OrrLww.settled */
    bool is_old;          /* it runs 0.2.0 */
    bool informs;         /* It writes NOTE_INFORMED, which 0.3.0 does not. */
    int64_t stable_ms;    /* as in OrrLww */
    int64_t parted_ms;
    bool is_cache;
    bool is_full; /* and a cache */
    bool has_evicted;
    bool is_leaving;
    bool disk_failed;
    bool is_unstored; /* See orr_lww_set_disk(). */
    bool is_set_back; /* See lww_is_set_back(). */
    /* An earlier `seen` of it waits in `pending` until this member has all of it, too. */
    Marks *pending;
    OrrTime pending_at; /* ORR_NEVER: none waits */
    int64_t pending_ms; /* by its wall clock */
    Marks *confirmed;
    int64_t confirmed_ms;
    OrrTime confirmed_at; /* The heartbeat with `confirmed` arrived then. */
    /* It may have made its operations up to here while it lacked a delete that is dropped here.
     * So their values are out of date, and a comparison replaces them. */
    Mark stale_until;
    Mark heard_mark;      /* Our hybrid clock stood here when it last missed no delete; or 0. */
    bool has_cleared;     /* It was a member at `dropped.cleared`. */
    bool has_late_writes; /* It has lacked the floor, and had writes that are not here yet. */
    bool was_absent;      /* `stable` has once left it out */
    /* Both have seen the same operations, and yet their digests differ by this much. */
    uint64_t difference;
    OrrTime differs_at;  /* since when */
    uint64_t looked_for; /* the difference at the last comparison */

    /* our operations */
    Mark sent;
    Mark acked;
    Mark held; /* Its repair brings those up to here, so the later ones are kept; or 0. */
    uint64_t position;     /* of `acked` */
    uint64_t before_purge; /* the host sees no later position until it reaches purge.end */
    OrrTime moved_at;      /* when `acked` changed, or sending began again */
    OrrTime lacks_at;      /* since when it has lacked some without progress; ORR_NEVER: none */
    /* its operations */
    Mark written_at_ack; /* It had made those up to here at its last ACK. */
    bool needs_ack;
    bool ignored; /* some, since the last heartbeat to it */

    /* comparisons */
    bool asked;          /* orr_lww_compare_now() */
    bool refilled;       /* one has fetched all that this member had evicted */
    OrrTime compared_at; /* The last one that has finished began then. */
    OrrTime retry_at;    /* after one that was given up */
    uint64_t request;    /* the number of its last request */
    Repair *repair;

    /* clocks */
    OrrTime its_time; /* in its last heartbeat; we return it */
    OrrTime beat_at;  /* when that came */
    /* The peer has returned the heartbeat that this member sent at this time. */
    OrrTime answered_at;
    bool clock_known;
    int64_t clock_ms; /* its wall clock less our monotonic clock */
    int64_t clock_error_ms;
    bool refusing; /* it has yet to be told of a refusal */
    uint64_t refused;
    Mark offered; /* it may have accepted our stamps up to here, and has not said so yet */
    OrrTime offered_at;
} Peer;

typedef struct Operation {
    Mark mark;
    size_t end;      /* of its bytes in the backlog */
    bool ends_group; /* the last before an orr_lww_flush() */
} Operation;

typedef enum CompareStage {
    COMPARE_NONE = 0,
    COMPARE_ASKED,
    COMPARE_FETCHING, /* the items in the list of differences */
    COMPARE_ALL,      /* too many differ: all items of some slots */
} CompareStage;

typedef struct Compare {
    CompareStage stage;
    OrrLwwSync sync; /* so far */
    OrrTime began_at;
    uint64_t request;  /* the number of the last one */
    bool waits;        /* for its reply */
    OrrTime asked_at;  /* when it left */
    unsigned timeouts; /* So many requests have timed out since a comparison succeeded. */
    OrrTime next_at;   /* the next request, or giving up */
    OrrTime due_at;    /* the next comparison in the background */
    Marks *theirs;     /* the peer's `seen` when it answered first */
    Marks *their_floor;
    size_t at;        /* COMPARE_FETCHING: the next difference; COMPARE_ALL: the next slot */
    bool continues;   /* the peer has more for the last request */
    bool refills;     /* the member has had room since the beginning */
    GArray *received; /* of uint64_t: hashes of the items that a rebuild has fetched */
    GByteArray *postponed; /* as in Source */
    GByteArray *held;      /* These items wait for the rest of their slot (renames.h). */
    GHashTable *held_keys; /* It has hashes of their keys. */
    size_t held_count;
    size_t held_distinct_size; /* `held` had this size when it last had each name only once. */
    bool held_is_outdated;     /* Their sender was outdated, as in Source. */
    uint32_t broken_slot;      /* The last comparison broke off in this slot, plus one; or 0. */
    uint32_t large_slot;       /* This slot, plus one, is merged as its items come; or 0. */
    GArray *history;           /* of OrrLwwSync */
} Compare;

struct OrrLww {
    OrrLwwConfig config;
    OrrNow now;             /* of the last call */
    OrrHlc clock;           /* with the incarnation */
    int64_t clock_ahead_ms; /* of our wall clock, as far as it is corrected */
    Mark firm;              /* the latest stamp that a member has accepted from another */
    int64_t
        latest_ms;  /* of the wall clock: the host may have dropped keys that expire by then */
    GTree *due;     /* show.c: keys to show again at their deadlines */
    Mark recovered; /* the latest stamp at the start */
    bool doubts_clock;  /* See orr_lww_doubt_clock(). */
    bool forgets_sums;  /* See orr_lww_forget_sums(). */
    bool requests_sync; /* See orr_lww_take_sync_request(). */
    bool renames;       /* See orr_lww_set_renaming(). */
    bool deletes_whole; /* See orr_lww_set_deleting_whole(). */
    bool keeps_life;    /* See orr_lww_set_keeping_life(). */
    bool holds_items;   /* See orr_lww_hold_items(). */
    OrrTime restamp_by; /* not 0: no item leaves, and by then wrong stamps are replaced */

    OrrKeyspace *store;          /* items.c has the format */
    OrrVersion version;          /* of the last record */
    OrrKeyspace *const *readers; /* orr_lww_share_with(); or NULL */
    Trailers *trailers;
    GArray **spread; /* of spread.c; or NULL */
    size_t mortal;   /* items that are deleted or expire */
    bool full;
    bool imported;
    uint64_t live_hints[LIVE_HINTS]; /* by hash of a key: a cursor near a field with a value */
    uint64_t cleared[LIVE_HINTS]; /* expired hashes whose old fields the host does not have */
    uint64_t walked_fields;       /* Tests bound the work by this count. */
    Mark last_increment;          /* The clock does not follow the stamps of all increments. */
    OrrMerger *merger;
    OrrReconcileSums *sums;
    OrrReconcile *reconcile;
    OrrConflicts *conflicts;
    GPtrArray *peers; /* of Peer, by id */

    Marks *seen;
    Marks *stable;
    int64_t stable_ms; /* all that was written before this time is here */
    bool some_absent;  /* `stable` leaves out a member that has been silent for too long */
    int64_t absent_ms; /* A member was last left out at this time. */
    int64_t parted_ms; /* such members have no write of the others from after this time */
    Marks *floor;
    Marks *shown;   /* operations in the store that came without those before them */
    Marks *evicted; /* an earlier floor, and the later writes that this member has evicted */
    /* This member has all operations of its earlier incarnations that anybody has. */
    bool settled;
    Marks *folded;   /* their entries, which `seen` now has as one */
    OrrTime born_at; /* of this incarnation */
    bool is_known;   /* some peer has accepted this incarnation */
    GByteArray *stored_marks;
    Marks *receipt; /* See orr_lww_take_receipt(). Before the start it has the stored ones. */
    bool logs_receipts;
    bool had_stale_peer;  /* Some peer had such operations before this start. */
    Marks *current_peers; /* These peers had none. Each has mark 1 in incarnation 1. */
    OrrTime leaves_since;
    OrrTime leaves_until;
    bool is_leaving;
    bool disk_failed;
    bool is_unstored;  /* See orr_lww_set_disk(). */
    Marks *to_pass_on; /* It is `seen` at the moment when the member began to leave. */

    struct {
        GByteArray *bytes;
        GArray *operations; /* of Operation */
        Mark start;         /* the last operation before them */
        uint64_t position;  /* of `start` */
    } backlog;

    struct {
        bool is_one;        /* the host has an eviction policy */
        bool drops_evicted; /* See orr_lww_drops_evicted(). */
        bool among_others;  /* before this start, some peer was no cache */
        bool has_old_marks; /* those of 0.2.0 do not tell whether it has evicted */
        bool evicted;
        unsigned hurry_beats;
        OrrLwwPartFunc on_part;
        bool needs_peers;      /* See orr_lww_set_needs_peers(). */
        GHashTable *large;     /* evict.c has the sizes of large evicted hashes here. */
        GHashTable *persisted; /* The host awaits the first field of these hashes. */
        size_t room;           /* See orr_lww_set_room(). */
        size_t reserve;
        bool had_parts;   /* The store may have a hash that is flagged as a part. */
        bool begins_part; /* The field that is being stored is only a part of its hash. */
    } cache;
    struct {
        GPtrArray *all; /* of purge.c, the oldest first */
        OrrTime at;     /* the next step */
        uint64_t end;   /* the position after the last unlink; UINT64_MAX: it goes on */
        bool allowed;
        bool unlinks;
    } purge;
    size_t batch_size; /* A step removes this many items, and a request names half as many. */

    struct {
        Mark until;   /* Any item may have had a delete up to this mark. */
        Mark *table;  /* It has the later ones, by the hashes of their items; or NULL. */
        Mark parted;  /* No peer that was left out had a later `heard_mark`. */
        Mark cleared; /* The members last emptied slots then, after a peer was removed; or 0. */
        bool has_removed_peer;
        bool was_missed; /* Some peer has lacked an operation of the floor. */
    } dropped;

    Compare compare;
    struct {
        OrrKeyspaceCursor cursor;
        size_t deletes; /* seen since the round began */
        int64_t oldest_ms;
        int64_t deadline_ms; /* No value that a sweep has found expired had a later one. */
    } sweep;
    OrrTime ack_at; /* ORR_NEVER: nothing new */
    OrrTime beat_at;
    OrrTime sweep_at;

    OrrLwwWatchFunc watch;
    void *watch_context;
    OrrLwwListedFunc on_listed;
    OrrLwwView view; /* the counters, and what the last sweep found */

    /* buffers */
    struct { /* of OrrCounterShare */
        GArray *item;
        GArray *head;
        GArray *walked;
        GArray *received;
        GArray *ours;
        GArray *theirs;
        GArray *rest;
        GArray *evicted;
    } shares;
    Marks *read[4];
    GByteArray *key;   /* in the store */
    GByteArray *blob;  /* the item that was stored last */
    GByteArray *input; /* a copy of the host's record */
    GByteArray *message;
    GByteArray *result; /* for the host */
    GPtrArray *arrays;  /* all of the above, to be freed */
    GPtrArray *byte_arrays;
};

/* The wall clock, corrected. */
static inline int64_t
lww_wall_ms(const OrrLww *self)
{
    return CLAMP(self->now.wall_ms - self->clock_ahead_ms, 2, MARK_WALL_MAX_MS);
}

/* True if the clock has gone back, so that a value which a member has dropped as expired may be
 * alive again on another. */
static inline bool
lww_is_set_back(const OrrLww *self)
{
    return self->now.wall_ms < self->sweep.deadline_ms;
}

static inline Peer *
lww_peer_at(const OrrLww *self, guint index)
{
    return g_ptr_array_index(self->peers, index);
}

static inline bool
lww_is_in_reach(const OrrLww *self, const Peer *peer)
{
    return peer->heard_at != ORR_NEVER && self->now.mono_ns - peer->heard_at < SILENT_NS;
}

/* True if a member that has `seen` may have items whose deletes are gone below `floor`. */
static inline bool
lww_is_outdated(const OrrLww *self, const Marks *seen, const Marks *floor)
{
    return !orr_marks_cover(seen, floor) && !ORR_PLANTED(&self->config, NO_REBUILD);
}

static inline bool
lww_was_stale_at_start(const OrrLww *self, const Peer *peer)
{
    return self->had_stale_peer && orr_marks_get(self->current_peers, &peer->id, 1) == 0;
}

/* True if this member may have items whose deletes the peer has dropped. */
static inline bool
lww_is_below_floor(const OrrLww *self, const Peer *peer)
{
    return !peer->has_known_floor && lww_is_outdated(self, self->seen, peer->floor);
}

static inline bool
lww_has_stale_operations(const OrrLww *self, const Peer *peer)
{
    return peer->stale_until != 0 &&
           peer->stale_until > orr_marks_get(self->seen, &peer->id, peer->incarnation);
}

/* A rebuild drops only the items that differed before it fetched. So no late operation may add
 * one meanwhile: its delete could be gone on the others. */
static inline bool
lww_fetches_rebuild(const OrrLww *self)
{
    return self->compare.stage != COMPARE_NONE && self->compare.sync.cause == ORR_LWW_REBUILD;
}

/* lww.c */

/* The first incarnation from `least` on whose low bits are the number of this start. So a later
 * start does not repeat it, even if the disk has lost it. */
uint64_t orr_lww_own_incarnation(const OrrLww *self, uint64_t least);
bool orr_lww_has_old_peer(const OrrLww *self);
Peer *orr_lww_find_peer(const OrrLww *self, const OrrId *id);
void orr_lww_begin_message(OrrLww *self, MessageKind kind);
void orr_lww_send_message(OrrLww *self, const Peer *peer);

/* items.c */

typedef struct Item {
    OrrLwwName name;
    OrrVersioned value; /* all zeros if nothing is stored */
    uint64_t digest;    /* 0 if nothing is stored */
    OrrBytes encoded;   /* the value, as orr_put_versioned() has it; empty if it is shared */
} Item;

typedef void (*ItemFunc)(OrrLww *self, const Item *item, void *context);

OrrLwwName orr_lww_name(const OrrLww *self, OrrBytes key, const OrrBytes *field);
bool orr_lww_fits(const OrrLwwName *name, OrrBytes value);
uint64_t orr_lww_hash(const OrrLww *self, const OrrLwwName *name);
/* An item, and the item of its whole key. Each is lent until the store changes or the same
 * function is called again. */
Item orr_lww_read(OrrLww *self, const OrrLwwName *name);
Item orr_lww_read_head(OrrLww *self, const OrrLwwName *name);
/* True if items of fields of this key are stored; or one that is visible at `wall_ms`. */
bool orr_lww_has_fields(OrrLww *self, const OrrLwwName *name);
bool orr_lww_has_live_field(OrrLww *self, const OrrLwwName *name, int64_t wall_ms);
size_t orr_lww_count_fields(OrrLww *self, const OrrLwwName *name); /* with deletes */
bool orr_lww_find_fields(OrrLww *self, const OrrLwwName *name, OrrValue *hash);
/* Replaces an item, whose name must not point into the store. An empty value drops it. Returns
 * the encoded value, lent until the next call. */
OrrBytes orr_lww_put(OrrLww *self, const Item *old, const OrrVersioned *value,
                     OrrLwwChangeKind kind);
/* Builds the sums from a recovered store. False if it is not the store of a member. */
bool orr_lww_recover(OrrLww *self);

/* These visit items; `visit` must not change the store. */
void orr_lww_walk(OrrLww *self, OrrKeyspaceCursor *cursor, size_t budget, ItemFunc visit,
                  void *context);
void orr_lww_walk_slots(OrrLww *self, uint16_t first, uint16_t last, ItemFunc visit,
                        void *context);
void orr_lww_walk_fields(OrrLww *self, const OrrLwwName *name, ItemFunc visit, void *context);
void orr_lww_walk_key(OrrLww *self, OrrBytes key, ItemFunc visit, void *context);
/* Returns the next cursor; the first and the last are 0. */
uint64_t orr_lww_walk_some_fields(OrrLww *self, const OrrLwwName *name, uint64_t cursor,
                                  size_t budget, ItemFunc visit, void *context);
/* To change items, first list their names with orr_put_name(), as this ItemFunc does for those
 * with a value. Then orr_lww_each() reads them one by one, and its `visit` may change them. */
void orr_lww_list_valued(OrrLww *self, const Item *item, void *names);
void orr_lww_each(OrrLww *self, const GByteArray *names, ItemFunc visit, void *context);

/* show.c */

/* Tells the host that an item is about to get this value. */
void orr_lww_show_change(OrrLww *self, const Item *old, const OrrVersioned *value);
/* Tells it of an item that it does not have. */
void orr_lww_show_item(OrrLww *self, const Item *item);
/* Tells the host anew what readers see of a key. */
void orr_lww_show_key(OrrLww *self, const OrrLwwName *name);
GTree *orr_lww_due_new(void);
/* Shows the writes that have outlasted a deadline which has just passed. */
void orr_lww_show_due(OrrLww *self);

/* life.c */

/* `value` with a note of the operation `stamp`; a result of OrrLww.merger. */
OrrVersioned orr_lww_with_note(OrrLww *self, const OrrVersioned *value, const OrrStamp *stamp,
                               Note kind, Mark mark);
/* The expiry of the value takes the writes up to this mark. */
Mark orr_lww_end_of(const OrrVersioned *value);
/* `value` with only the writes after `end`, lent until the next call. */
OrrVersioned orr_lww_after(OrrLww *self, const OrrVersioned *value, Mark end);
/* True if the value has expired, and has increments from after its deadline. */
bool orr_lww_has_next_life(OrrLww *self, const OrrVersioned *value, int64_t wall_ms);
/* True if readers see something of the value, unless its hash has expired. */
bool orr_lww_is_live(OrrLww *self, const OrrVersioned *value, int64_t wall_ms);
/* Removes the writes to the fields of a key up to a mark: `own` for this member's fields. */
void orr_lww_end_fields(OrrLww *self, const OrrLwwName *name, Mark own, Mark others);
/* Removes the writes up to a blind delete from a field, or from all fields of a key. */
void orr_lww_delete_until(OrrLww *self, const OrrLwwName *name, Mark until);
/* Reads an item. If it has expired, operations first remove that life, with its fields. */
Item orr_lww_read_current(OrrLww *self, const OrrLwwName *name);
/* The item has expired. Removes that life if a merge with `news` would bring it back. */
void orr_lww_end_before_merge(OrrLww *self, const Item *item, const OrrVersioned *news);
/* Returns the end of an expired life in `news` that a merge would mix with a later one in
 * `ours`, or 0. Its sender may have dropped that life meanwhile, and then corrects nothing. */
Mark orr_lww_end_of_received(const OrrLww *self, const OrrVersioned *ours,
                             const OrrVersioned *news);
/* Removes the writes up to that end from the result of the merge. */
void orr_lww_end_merged_life(OrrLww *self, const OrrLwwName *name, Mark end);
/* True if this member has written a field of the hash, and the writer of the delete `by` may
 * not have known that. */
bool orr_lww_has_surviving_field(OrrLww *self, const OrrLwwName *name, const OrrStamp *by);
/* A delete of another member has taken this expiry. Gives it back to own writes that stay. */
void orr_lww_restore_expiry(OrrLww *self, const OrrLwwName *name, int64_t expire_ms);

/* writes.c */

/* An operation that removes what the item has now (orr_merge_remove()); an ItemFunc. */
void orr_lww_remove(OrrLww *self, const Item *item, void *context);
/* The same, but the increments in `rest` stay, with this expiry. If `rest` is still a string,
 * the item keeps its write and its expiry. */
void orr_lww_keep_only(OrrLww *self, const Item *item, const OrrVersioned *rest,
                       int64_t expire_ms);
/* Does the same for a `rest` without a string, whether or not a purge covers the item. */
void orr_lww_keep_shares(OrrLww *self, const Item *item, const OrrVersioned *rest,
                         int64_t expire_ms);
/* Removes the write of an item, and the increments that do not count in `rest`; with NULL all.
 * Its later expiry stays, so that the removal does not win over writes between the two. */
void orr_lww_remove_write(OrrLww *self, const Item *item, const OrrVersioned *rest);
/* An operation that stores `value`, which differs only in the increments that are replaced. */
void orr_lww_pass_on(OrrLww *self, const Item *item, const OrrVersioned *value);
/* The mark of the first operation of a share, or an earlier one. */
Mark orr_lww_start_of(const OrrCounterShare *share);

/* values.c */

/* Where the item of another member comes from. */
typedef struct Source {
    Peer *peer;       /* or NULL */
    const Peer *mate; /* Without `peer`, this one is asked for the rest of a hash; or NULL. */
    bool is_stream;   /* the item is the peer's next operation */
    bool outdated;    /* the sender may have versions whose deletes this member has dropped */
    /* Not NULL if it is the other way round: the sender's `seen`. */
    const Marks *rebuild;
    bool wanted; /* the host has asked for it, so it is stored also while the member is full */
    /* Not NULL if items come in another order than they were written. This list then gets the
     * deletes of hashes that must follow the deletes of their fields. */
    GByteArray *postponed;
} Source;

/* True if all operations of the value are in `marks`. */
bool orr_lww_is_within(const Marks *marks, const OrrVersioned *value);
/* Adds them to OrrLww.shown. */
void orr_lww_note_shown(OrrLww *self, const OrrVersioned *value);
/* `value` without the parts that a member has dropped, which has `seen` and holds `held`. */
OrrVersioned orr_lww_without_dropped(const OrrLww *self, const OrrVersioned *value,
                                     const OrrVersioned *held, const Marks *seen,
                                     GArray *shares);
/* Reads a name and a value, and merges them into the store. ORR_OK, ORR_MALFORMED, or
 * ORR_REFUSED: the stamp is too far ahead. */
OrrStatus orr_lww_merge_in(OrrLww *self, OrrLwwReader *reader, const Source *source,
                           OrrLwwName *name);
/* Merges the items in Source.postponed, after all others. Returns as orr_lww_merge_in(). */
OrrStatus orr_lww_merge_postponed(OrrLww *self, const Source *source);

/* stream.c */

/* Adds an operation to the backlog: the item now has this value. */
void orr_lww_append(OrrLww *self, const OrrStamp *stamp, const OrrLwwName *name,
                    OrrBytes encoded);
/* If the peer begins a repair, the backlog grows until it has caught up. */
void orr_lww_hold_backlog(OrrLww *self, Peer *peer);
/* Forgets the backlog, so that the others compare. */
void orr_lww_skip_backlog(OrrLww *self);
/* Call it before a peer joins or starts anew. A cache forgets the operations that all have had:
 * they may have evicted these writes, or later ones, and the peer would bring them back. */
void orr_lww_drop_evictable(OrrLww *self);
/* The peer has our operations up to `acked`. `repeat`: send those after it again now. */
void orr_lww_acknowledge(OrrLww *self, Peer *peer, Mark acked, bool repeat);
OrrStatus orr_lww_on_operations(OrrLww *self, Peer *peer, OrrLwwReader *reader);
OrrStatus orr_lww_on_ack(OrrLww *self, Peer *peer, OrrLwwReader *reader);
void orr_lww_send_acks(OrrLww *self);

/* beats.c */

/* Reads the result of orr_lww_store_marks() back; the clock gets the incarnation that stored
 * them. False: malformed. */
bool orr_lww_load_marks(OrrLww *self, OrrBytes marks);
/* False for a peer that has been silent for too long, if enough others are present; and for a
 * silent cache while orr_lww_is_pressed(). */
bool orr_lww_is_waited_for(const OrrLww *self, const Peer *peer);
/* True if this member has all that `marks` has of the node's earlier incarnations. */
bool orr_lww_has_earlier(const OrrLww *self, const Marks *marks, const OrrId *node,
                         uint64_t incarnation);
void orr_lww_beat(OrrLww *self);
void orr_lww_send_beat(OrrLww *self, Peer *peer);
OrrStatus orr_lww_on_beat(OrrLww *self, Peer *peer, uint64_t incarnation, OrrLwwReader *reader);

/* compare.c */

OrrStatus orr_lww_on_reply(OrrLww *self, Peer *peer, MessageKind kind, OrrLwwReader *reader);
void orr_lww_compare_step(OrrLww *self);
/* Ends the comparison under way, if there is one. */
void orr_lww_give_up(OrrLww *self);
void orr_lww_plan_background(OrrLww *self);
/* The items that are still to be fetched, as far as that is known. */
size_t orr_lww_compare_rest(const OrrLww *self);

/* answers.c */

OrrStatus orr_lww_on_request(OrrLww *self, Peer *peer, MessageKind kind, OrrLwwReader *reader);
void orr_lww_visit_slot(void *context, uint16_t slot, OrrReconcile *reconcile);
/* An ItemFunc that appends name and value to a GByteArray, for orr_lww_merge_in(). */
void orr_lww_put_item(OrrLww *self, const Item *item, void *bytes);
/* True if the hash is among `count` ascending ones. */
bool orr_lww_has_hash(const uint64_t *hashes, size_t count, uint64_t hash);

/* clean.c */

/* An ItemFunc that forgets an item on this member. */
void orr_lww_drop(OrrLww *self, const Item *item, void *context);
/* Call it before a field from the stream of `writer` is merged. It drops the expiry of an empty
 * hash if the writer has done so. A hash whose fields had expired by `written` is empty. */
void orr_lww_follow_drop(OrrLww *self, const OrrLwwName *field, const Peer *writer,
                         Mark written);
/* Drops deletes that every member has, and counts the others. */
void orr_lww_sweep(OrrLww *self);

/* dropped.c */

/* Call it after each heartbeat, with whether the peer may lack a dropped delete. */
void orr_lww_note_outdated(OrrLww *self, Peer *peer, bool is_outdated);
/* Call it before a delete or an expired value is dropped. */
void orr_lww_note_dropped(OrrLww *self, const Item *item);
/* The members empty slots for a move. A removed member may have other keys of these slots, such
 * as the copies of a failed move, and no delete is left for them. */
void orr_lww_note_cleared(OrrLww *self);
/* Any operation of `floor` may have been a delete that was dropped without this process. */
void orr_lww_assume_dropped(OrrLww *self, const Marks *floor);
/* The latest time of a dropped delete that may conflict with `news`; 0 if there was none. */
Mark orr_lww_missed_delete(const OrrLww *self, const Item *item, const OrrVersioned *news);

/* purge.c */

/* Begins to remove the fields of a hash, or with NULL all items, that have only `writes` (NULL:
 * all so far) up to the mark `until`. False: the caller must remove them at once. */
bool orr_lww_purge(OrrLww *self, const OrrLwwName *hash, const Marks *writes, Mark until);
/* The same for a record of the host, whose readers see the result at once. */
bool orr_lww_unlink(OrrLww *self, const OrrLwwName *hash, const OrrRecord *record);
bool orr_lww_is_purged(const OrrLww *self, const OrrLwwName *name, const OrrVersioned *value);
bool orr_lww_remove_if_purged(OrrLww *self, const Item *item);
/* Removes an item as a purge does, so that concurrent increments keep its expiry. */
void orr_lww_remove_but_expiry(OrrLww *self, const Item *item, void *context);
/* Removes the parts of an item that began within `marks`, a Marks. */
void orr_lww_remove_old_part(OrrLww *self, const Item *item, void *marks);
/* Removes an item, or the items of a key, now if a purge is about to. */
void orr_lww_purge_item(OrrLww *self, const OrrLwwName *name);
void orr_lww_purge_key(OrrLww *self, OrrBytes key);
/* Only while there is a purge. */
void orr_lww_purge_step(OrrLww *self);
void orr_lww_purge_free(void *data);
void orr_lww_put_purges(const OrrLww *self, GByteArray *bytes);
void orr_lww_get_purges(OrrLww *self, OrrLwwReader *reader);

/* skew.c */

/* Measures the peer's clock with a heartbeat that left at `its_wall_ms`. */
void orr_lww_measure(OrrLww *self, Peer *peer, int64_t its_wall_ms, OrrTime round_trip_ns);
int64_t orr_lww_peer_ahead_ms(const OrrLww *self, const Peer *peer);
/* Follows the median of the clocks. */
void orr_lww_correct_clock(OrrLww *self);
void orr_lww_raise_firm(OrrLww *self, Mark firm);
/* Checks the stamps of a value that `peer`, which may be NULL, has sent. False: it is refused.
 */
bool orr_lww_accept(OrrLww *self, Peer *peer, const OrrVersioned *value);
/* Call it before items go to the peer; NULL: to any in reach. False: they must not go now. */
bool orr_lww_offer(OrrLww *self, Peer *peer);
/* A heartbeat has told the `firm` of a peer that had read our messages up to `read_ns`. */
void orr_lww_on_verdict(OrrLww *self, Peer *peer, OrrTime read_ns, bool refused);
/* Replaces wrong stamps when it is time, and shows keys again after the clock was set back. */
void orr_lww_clock_step(OrrLww *self);
/* A peer knows a higher incarnation of this member, from before its disk was lost. */
void orr_lww_outgrow(OrrLww *self, uint64_t incarnation);

#endif
