/* lww.h - last write wins: a group of members that all accept writes, at any time, also while
 * some cannot reach each other. Once they can, all end with the same data.
 *
 *     member a   SET x 1 ----- partition ----- SET x 2 --------- heal: x = 3 ---->
 *     member b         `-> x = 1               SET x 3 (later) - heal: x = 3, conflict listed
 *
 * The data consists of items: strings, counters, and single fields of hashes. Each write gets a
 * stamp of a hybrid clock (hlc.h), and merge.h decides for each item which write wins. A member
 * sends its operations to the others in batches, in order. It keeps the last ones and repeats
 * them after a partition. If that is not enough, the receiver compares its data with the
 * sender's (reconcile.h) and fetches what differs. It also does that now and then to find
 * damage.
 *
 * Hashes. Deleting a hash deletes the fields that the writer has; a field that another member
 * adds meanwhile stays. If a key has become a string on one member and a hash on another, the
 * string removes earlier fields, and a later field removes the string.
 *
 * Expiry. A deadline takes the writes before it. Fields and increments from after it, by a
 * member that lacked the expiry, stay without one. Expired data is stored until no renewal can
 * arrive; for an absent member that is until it returns or leaves the group.
 *
 * Deletes. Each member knows which operations the others have (version vectors). It keeps a
 * delete until every member has confirmed it; otherwise a member that missed it would bring the
 * key back. If at least half of the members are present, they stop waiting for a member after
 * absent_max_ns. When that member returns, it is rebuilt: it drops every version that the
 * others have seen and no longer have. It keeps the writes that they have not seen, also where
 * a delete that is now forgotten would have won. The others list those as ORR_MERGE_DROPPED.
 *
 * Clocks. Members refuse stamps that are too far ahead of their own clocks. A member whose
 * clock is far from the median of all corrects it, gives new stamps to the writes that were
 * refused, and offers them again. A stamp that a second member has accepted is never changed.
 *
 * Use. The machine has no timer, disk or connections. It calls the functions of OrrLwwSink:
 *
 *     lww = orr_lww_new(&config);
 *     for each record of the log: orr_lww_set_slot(), orr_keyspace_apply(orr_lww_store(lww))
 *     orr_lww_start(lww, now, marks);  orr_lww_set_members(lww, now, ids, count);
 *     a client writes:     orr_lww_write(lww, ...);  orr_lww_flush(lww, now);
 *     a message arrives:   orr_lww_received(lww, now, &from, message);
 *     orr_lww_deadline():  orr_lww_step(lww, now);
 *
 * Messages may be lost and repeated. Those between two members must arrive in order. The log
 * may lose its end in a crash, or be lost as a whole. orr_lww_incarnation() says when to sync
 * it.
 *
 * Memory: all data, deletes included, plus backlog_size, or 16 times that in a repair. Threads:
 * one at a time.
 */
#ifndef ORRERY_LWW_H
#define ORRERY_LWW_H

#include <orrery/conflicts.h>
#include <orrery/keyspace.h>

ORR_BEGIN_DECLS

/* about the size of a message, unless a value or a group of writes is larger */
#define ORR_LWW_MESSAGE_SIZE (64u << 10)
#define ORR_LWW_MESSAGE_SIZE_MAX (3u << 20)
/* the size of key, field and value of one item together */
#define ORR_LWW_VALUE_SIZE_MAX (2u << 20)
#define ORR_LWW_KEY_SIZE_MAX (ORR_KEY_SIZE_MAX - 2u)
/* comparisons in the history */
#define ORR_LWW_SYNCS_MAX 256u

typedef struct OrrLww OrrLww;

/* The name of an item. The item of a hash without `is_field` has only the expiry of the hash.
 * As in keyspace.h, a hash whose fields lie in several slots is one object in each. */
typedef struct OrrLwwName {
    uint16_t slot;
    bool is_field;
    OrrBytes key;
    OrrBytes field;
} OrrLwwName;

/* The host's side of the machine. The functions must not call the machine. */
typedef struct OrrLwwSink {
    void *context;
    /* Send this to another member. */
    void (*send)(void *context, const OrrId *member, OrrBytes message);
    /* Readers see something else now, after a local write or one of another member; may be
     * NULL. The record is a STRING (counters as text), HASH_FIELD, DELETE, DELETE_FIELD or
     * EXPIRE, with its slot and without a version. A keyspace to which the host applies them
     * with rising versions has the visible data. The host may drop expired keys from it. */
    void (*changed)(void *context, const OrrRecord *record);
    /* Append the record to the log. It is a STRING, HASH_FIELD, DELETE or DELETE_FIELD of
     * orr_lww_store(). */
    void (*store)(void *context, const OrrRecord *record);
    /* Append these bytes to the log. They must not survive a crash that loses an earlier
     * record. At recovery, pass the last ones to orr_lww_start(). */
    void (*store_marks)(void *context, OrrBytes marks);
    /* A conflict was added to the list; may be NULL. */
    void (*conflict)(void *context, const OrrConflict *conflict);
} OrrLwwSink;

typedef struct OrrLwwConfig {
    OrrId self;
    /* The number of this start, from 1. The incarnation in stamps is made of it and of the time
     * of the start, so that it also rises when the disk was lost. */
    uint64_t incarnation;
    uint64_t secret[2];         /* the same on all members, and unknown to clients */
    uint64_t seed;              /* of the order in which keys are stored */
    OrrHashSlotBy hash_slot_by; /* the same on all members */
    uint64_t planted;           /* plant.h; 0 */
    OrrLwwSink sink;
    /* orr_lww_set() changes the rest */
    int64_t ahead_max_ms; /* 0: ORR_HLC_AHEAD_MAX_MS */
    size_t backlog_size;  /* bytes of operations that are kept to be repeated */
    /* Between two comparisons in the background. 0: the member compares only to get operations
     * that it has missed, and does not look for damage. */
    OrrTime compare_ns;
    uint64_t compare_bytes_per_s; /* limit for what a comparison fetches; 0: none */
    OrrTime absent_max_ns;        /* how long deletes are kept for a silent member */
    size_t conflicts_max;         /* in the list; 0: ORR_CONFLICTS_MAX */
} OrrLwwConfig;

/* Creates a member without data. Copies the configuration; the caller frees the member. */
ORR_API OrrLww *orr_lww_new(const OrrLwwConfig *config);
ORR_API void orr_lww_free(OrrLww *lww);
/* The stored items, in a format of this module. Only for recovery and for snapshots. */
ORR_API OrrKeyspace *orr_lww_store(OrrLww *lww);
/* Sets the slot of a decoded record of that store, in place of orr_record_set_slot(). */
ORR_API void orr_lww_set_slot(OrrRecord *record);
/* Before the start: takes over a record of orr_keyspace_iterate(). A later one for the same
 * item replaces it, and a DELETE or DELETE_FIELD takes it back. It calls no function of the
 * sink, so take a snapshot afterwards. Members that import the same data have the same items,
 * earlier than all writes. Statuses as with orr_lww_apply(). */
ORR_API OrrStatus orr_lww_import(OrrLww *lww, const OrrRecord *record);
/* Call it once, before all functions below. `marks` are the last bytes of sink.store_marks(),
 * or empty for a new member. Reports all data to sink.changed(). An item that was altered on
 * disk is counted as damaged, and loses against every other copy; if its name was altered, it
 * is dropped. O(items).
 *
 * ORR_OK
 * ORR_MALFORMED  the store or the marks are not those of a member; it must not be used
 */
ORR_API ORR_MUST_USE OrrStatus orr_lww_start(OrrLww *lww, OrrNow now, OrrBytes marks);
/* The same for a member that has only imported data. Reports none of them. O(1). */
ORR_API void orr_lww_start_imported(OrrLww *lww, OrrNow now);
/* Sets the other members of the group, in any order. */
ORR_API void orr_lww_set_members(OrrLww *lww, OrrNow now, const OrrId *members, size_t count);
/* Takes new limits and durations. */
ORR_API void orr_lww_set(OrrLww *lww, const OrrLwwConfig *config);

/* Writes what the record says (record.h): a STRING, HASH_FIELD, DELETE, DELETE_FIELD, EXPIRE,
 * EXPIRE_FIELD or FLUSH. Its slot must be set; its version is ignored. Deleting a hash or
 * slots takes one operation for each item in them.
 *
 * ORR_OK       it is stored and will be sent
 * ORR_FULL     the item is larger than ORR_LWW_VALUE_SIZE_MAX; nothing changed
 * ORR_INVALID  another kind of record, or a slot or an expiry out of range; nothing changed
 */
ORR_API ORR_MUST_USE OrrStatus orr_lww_apply(OrrLww *lww, OrrNow now, const OrrRecord *record);
/* The same for a string, or with ORR_WRITE_DELETE to delete a key. `expire_ms` 0: never. */
ORR_API ORR_MUST_USE OrrStatus orr_lww_write(OrrLww *lww, OrrNow now, OrrBytes key,
                                             OrrWriteKind kind, OrrBytes value,
                                             int64_t expire_ms);
/* The same for one field of a hash, which keeps its expiry. */
ORR_API ORR_MUST_USE OrrStatus orr_lww_write_field(OrrLww *lww, OrrNow now, OrrBytes key,
                                                   OrrBytes field, OrrWriteKind kind,
                                                   OrrBytes value);
/* Adds to a counter, which keeps its expiry. Increments of all members add up. The caller
 * checks before that the value is missing or a number, and that the result is in range. */
ORR_API ORR_MUST_USE OrrStatus orr_lww_add(OrrLww *lww, OrrNow now, OrrBytes key, int64_t by);
ORR_API ORR_MUST_USE OrrStatus orr_lww_add_field(OrrLww *lww, OrrNow now, OrrBytes key,
                                                 OrrBytes field, int64_t by);
/* Optional: as orr_keyspace_prefetch(), for strings that are about to be written. */
ORR_API void orr_lww_prefetch(OrrLww *lww, const OrrKeyRef *keys, size_t count);
/* Sends what was written. The writes between two calls travel in one message if they fit. */
ORR_API void orr_lww_flush(OrrLww *lww, OrrNow now);

/* The item of a key, or of a field; read it with orr_versioned_read(). Returns ORR_OK, or
 * ORR_NOT_FOUND if nothing is stored. Valid until the next call with this member. A field is
 * visible only until orr_versioned_expire_ms() of the item of its key. Only sink.changed()
 * shows writes from after a deadline while the expired data is still stored. Shares with the
 * count 0 are notes of this module, and no increments. */
ORR_API OrrStatus orr_lww_get(OrrLww *lww, OrrBytes key, OrrVersioned *value);
ORR_API OrrStatus orr_lww_get_field(OrrLww *lww, OrrBytes key, OrrBytes field,
                                    OrrVersioned *value);
/* The function must not call the machine. */
typedef void (*OrrLwwItemFunc)(void *context, const OrrLwwName *name,
                               const OrrVersioned *value);
/* Visits all items of a key, or of a range of slots; deletes included. */
ORR_API void orr_lww_items(OrrLww *lww, OrrBytes key, OrrLwwItemFunc visit, void *context);
ORR_API void orr_lww_slot_items(OrrLww *lww, uint16_t first, uint16_t last,
                                OrrLwwItemFunc visit, void *context);

/* Takes a message of another member.
 *
 * ORR_OK         it was processed, or ignored because it is out of date
 * ORR_NOT_FOUND  `from` is not a member of the group; ignored
 * ORR_MALFORMED  the rest of the message was ignored
 */
ORR_API ORR_MUST_USE OrrStatus orr_lww_received(OrrLww *lww, OrrNow now, const OrrId *from,
                                                OrrBytes message);
/* Call it when the deadline is reached. */
ORR_API void orr_lww_step(OrrLww *lww, OrrNow now);
ORR_API OrrTime orr_lww_deadline(const OrrLww *lww);
/* The incarnation in this member's stamps. It rises at each start, and when the member corrects
 * its clock. After a change, sync the log before you send the next message. Otherwise a power
 * cut can bring an earlier incarnation back, and conflicts can then stay unlisted. */
ORR_API uint64_t orr_lww_incarnation(const OrrLww *lww);
/* Equal on members with equal items. Members drop a delete at different times. O(1). */
ORR_API uint64_t orr_lww_digest(const OrrLww *lww);

/* A token names all writes that readers of this member can have seen. A member that covers it
 * shows these writes or later ones. Bytes that this and the following functions return are
 * valid until the next call with this member. */
ORR_API OrrBytes orr_lww_token(OrrLww *lww);
/* ORR_OK; ORR_AGAIN: some of the writes have not arrived; ORR_MALFORMED. Writes of nodes that
 * are not members, and writes that all members have lost, are not waited for. */
ORR_API OrrStatus orr_lww_covers(OrrLww *lww, OrrBytes token);
/* A token for the writes of both, also of different groups. Empty bytes are a token for no
 * writes. The result is empty if an argument is malformed. */
ORR_API OrrBytes orr_lww_token_join(OrrLww *lww, OrrBytes a, OrrBytes b);

/* All items of a key, or one field and the expiry of its hash, for orr_lww_absorb() of another
 * member. For a missing field of a hash that expires, another field of its slot may come along.
 * Empty for the few seconds in which this member is about to replace wrong stamps. */
ORR_API OrrBytes orr_lww_export(OrrLww *lww, OrrBytes key);
ORR_API OrrBytes orr_lww_export_field(OrrLww *lww, OrrBytes key, OrrBytes field);
/* Merges an export, however old: it brings back nothing that was deleted meanwhile. `from` is
 * for counting refusals, and may be NULL.
 *
 * ORR_OK
 * ORR_REFUSED    a stamp is too far ahead; the rest was ignored
 * ORR_MALFORMED  the rest was ignored
 */
ORR_API OrrStatus orr_lww_absorb(OrrLww *lww, OrrNow now, const OrrId *from, OrrBytes items);

/* Forgets a key on this member only, to save memory. This is no delete. Until the member has
 * fetched its keys again, its writes also replace earlier increments and fields that it lacks.
 *
 * ORR_OK
 * ORR_AGAIN  another member lacks a write of the key; nothing changed
 */
ORR_API OrrStatus orr_lww_evict(OrrLww *lww, OrrBytes key);
/* A FLUSH misses evicted keys. To delete them, too, pass the result of the first function to
 * the second on the other members. That removes each item of which this member has seen all
 * writes. It may be late or repeated. O(items). Returns ORR_OK or ORR_MALFORMED. */
ORR_API OrrBytes orr_lww_seen(OrrLww *lww);
ORR_API OrrStatus orr_lww_remove_seen(OrrLww *lww, OrrNow now, OrrBytes seen);
/* While `full` is set, comparisons do not bring back what this member has evicted. */
ORR_API void orr_lww_set_full(OrrLww *lww, bool full);

/* The conflicts that this member has settled. The list belongs to the machine; the host may
 * clear it. The member that accepted the losing write always lists the conflict. */
ORR_API OrrConflicts *orr_lww_conflicts(const OrrLww *lww);

typedef struct OrrLwwView {
    size_t keys;    /* items, with deletes */
    size_t deletes; /* items that are deleted or expired, but kept for other members */
    int64_t oldest_delete_ms; /* wall clock; 0: there is none */
    size_t behind;            /* items that the comparison under way has yet to fetch */
    bool rebuilding;          /* it is new or was away too long: its data is incomplete */
    bool comparing;           /* a comparison is under way, or orr_lww_compare_now() waits */
    OrrTime unequal_ns;       /* the longest of OrrLwwPeerView */
    int64_t clock_ahead_ms;   /* by which this member's clock was found to be ahead */
    /* counters */
    uint64_t refused;       /* messages with a stamp too far ahead */
    uint64_t restamped;     /* own writes that got a new stamp */
    uint64_t damaged;       /* items that were altered on disk */
    uint64_t comparisons;   /* finished */
    uint64_t rebuilds;      /* of these */
    uint64_t fetched;       /* items that comparisons fetched */
    uint64_t compare_bytes; /* sent for comparisons */
    uint64_t stream_bytes;  /* sent otherwise */
} OrrLwwView;

ORR_API void orr_lww_view(const OrrLww *lww, OrrLwwView *view);

/* The number of operations of this member since its start. */
ORR_API uint64_t orr_lww_position(const OrrLww *lww);
/* Members acknowledge operations within 20 ms. This asks them to do it at once. */
ORR_API void orr_lww_ask_acks(OrrLww *lww, OrrNow now);

typedef struct OrrLwwPeerView {
    OrrId id;
    OrrTime heard_ns;       /* ORR_NEVER: not yet */
    uint64_t refused;       /* messages with a stamp too far ahead */
    int64_t clock_ahead_ms; /* of ours; 0 until it was measured */
    uint64_t acked;         /* it has our operations up to this orr_lww_position() */
    OrrTime unequal_ns;     /* for how long one of the two has lacked something; 0: neither */
    bool has_all;           /* it has all operations of this member */
    bool away_too_long;     /* it must be rebuilt before its data counts */
} OrrLwwPeerView;

/* One of the other members, ordered by id. Returns ORR_OK, or ORR_NOT_FOUND if `index` is too
 * large. */
ORR_API OrrStatus orr_lww_peer(const OrrLww *lww, size_t index, OrrLwwPeerView *view);

/* Compares with each member in reach, one after the other, and fetches what differs. */
ORR_API void orr_lww_compare_now(OrrLww *lww, OrrNow now);

typedef enum OrrLwwCause {
    ORR_LWW_BACKGROUND = 0, /* it was time, or the sums differed */
    ORR_LWW_ASKED,          /* by orr_lww_compare_now(), or after an import */
    ORR_LWW_GAP,            /* operations were missing that nobody repeats */
    ORR_LWW_REBUILD,
} OrrLwwCause;

/* A comparison that this member has made. */
typedef struct OrrLwwSync {
    OrrId peer;
    int64_t began_ms; /* wall clock */
    OrrTime took_ns;
    OrrLwwCause cause;
    bool done;            /* false: given up */
    uint64_t differing;   /* items */
    uint64_t fetched;     /* items */
    uint64_t bytes;       /* both ways, with keys and values */
    uint32_t round_trips; /* with those for fetching */
} OrrLwwSync;

/* One of the last ORR_LWW_SYNCS_MAX comparisons, the oldest first. Returns ORR_OK, or
 * ORR_NOT_FOUND if `index` is too large. */
ORR_API OrrStatus orr_lww_sync(const OrrLww *lww, size_t index, OrrLwwSync *sync);

typedef enum OrrLwwChangeKind {
    ORR_LWW_WRITTEN = 0, /* by an operation of this member */
    ORR_LWW_MERGED,      /* with the item of another member */
    ORR_LWW_RESTAMPED,
    ORR_LWW_DROPPED, /* a delete that all have, an evicted key, or old versions in a rebuild */
} OrrLwwChangeKind;

/* An item changes. A value of all zeros stands for an item that is not stored. */
typedef struct OrrLwwChange {
    OrrLwwChangeKind kind;
    OrrLwwName name;
    OrrVersioned before;
    OrrVersioned after;
} OrrLwwChange;

/* For checkers and change feeds: `watch` is called for each change from now on, and must not
 * call the machine. NULL ends that. Returns true if the member was watched before. */
typedef void (*OrrLwwWatchFunc)(void *context, const OrrLwwChange *change);
ORR_API bool orr_lww_watch(OrrLww *lww, OrrLwwWatchFunc watch, void *context);

ORR_END_DECLS

#endif
