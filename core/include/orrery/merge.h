/* merge.h - last write wins: merges two versions of an item into one.
 *
 * An item is a string, a counter, or one field of a hash: a hash is merged field by field. The
 * merge is commutative, associative and idempotent. So members that have received the same
 * writes have the same value, whatever the order, and however often a write arrived.
 *
 *     write       the write with the later stamp wins, with its expiry. A delete is a write
 *     expiry      a new expiry alone changes that of all earlier writes, and no value. So it
 *                 does not bring back an item that another member has deleted
 *     increments  add up: each node has a share, and both sides of a partition count. A write
 *                 replaces only the increments that its writer knew. The others count on top
 *                 of it, unless it is not a number
 *
 * Stamps of the same time are ordered by node (hlc.h). Two different writes with the very same
 * stamp come from damage. Their order is fixed, too: a removal (see below) wins over a string,
 * a string over a delete; then a value that stays over one that expires, and a later expiry
 * over an earlier; then the greater bytes.
 *
 *     OrrVersioned ours = {0}, theirs = {0};
 *     OrrWrite write = {.stamp = orr_hlc_next(&clock, wall_ms), .kind = ORR_WRITE_STRING, ...};
 *
 *     orr_merge_write(merger, &ours, &write, &ours);     keep a copy, and send it
 *     orr_merge(merger, &ours, &theirs, &ours);          when `theirs` arrives
 *     orr_merge_verdict(merger);                         was it a conflict?
 *
 * A delete may be dropped only when every member has it, or else an old copy brings the item
 * back. lww.h does that.
 *
 * Memory: a merger keeps its buffers; a merge allocates nothing once they have grown. The
 * result refers to the bytes of the arguments. Threads: one at a time for each merger.
 */
#ifndef ORRERY_MERGE_H
#define ORRERY_MERGE_H

#include <orrery/hlc.h>

ORR_BEGIN_DECLS

/* Writers that a write remembers. If an item has had more, a write of the one that has been
 * silent for longest counts as concurrent. */
#define ORR_ANCESTORS_MAX 64u

typedef enum OrrWriteKind {
    ORR_WRITE_DELETE = 0,
    ORR_WRITE_STRING,
} OrrWriteKind;

/* All zeros means "never written". */
typedef struct OrrWrite {
    OrrStamp stamp;
    OrrStamp replaced; /* of the write that the writer had; zeros if none */
    /* The writes before `replaced`: the time of the last one of each other node. With them a
     * merge tells a conflict from an update. orr_merge_write() makes these bytes. */
    OrrBytes ancestors;
    OrrStamp removed; /* see orr_merge_remove(); otherwise zeros */
    OrrWriteKind kind;
    int64_t expire_ms; /* by the wall clock; 0: never */
    OrrBytes bytes;    /* of a string */
} OrrWrite;

/* An expiry that was set after the last write. All zeros: none was. */
typedef struct OrrNewExpiry {
    OrrStamp stamp;
    int64_t expire_ms; /* 0: never */
} OrrNewExpiry;

/* Increments of one node to a counter. Sums are modulo 2^64. */
typedef struct OrrCounterShare {
    OrrStamp stamp; /* of the last increment, with the node */
    /* Tells the shares of a node apart. A node that may have lost increments begins a share
     * with a number that it has never used. */
    uint64_t number;
    uint64_t count;       /* increments so far; only the node itself raises it */
    int64_t sum;          /* of these increments */
    uint64_t known_count; /* the part that writes have replaced */
    int64_t known_sum;
} OrrCounterShare;

/* An item with its versions. All zeros means "never written", and merging that changes nothing.
 * To set an expiry, merge a value that has only `expiry`. */
typedef struct OrrVersioned {
    OrrWrite write;
    OrrNewExpiry expiry;
    const OrrCounterShare *shares;
    size_t share_count; /* ascending by node and number, each pair once */
} OrrVersioned;

typedef enum OrrMergeReason {
    ORR_MERGE_LATER = 0, /* the winner has the later time */
    ORR_MERGE_NODE,      /* equal times; the winner has the greater node or incarnation */
    ORR_MERGE_KIND,      /* equal stamps; removal over string over delete */
    ORR_MERGE_EXPIRY,    /* equal stamps; the winner stays longer */
    ORR_MERGE_CONTENT,   /* equal stamps; the winner has the greater bytes */
    /* only in lists of conflicts (lww.h) */
    ORR_MERGE_CLEARED,  /* a later string removed the field */
    ORR_MERGE_TYPE,     /* a later field removed the string, or a text hides increments */
    ORR_MERGE_DEADLINE, /* a later expiry, set for another value, ends the string sooner */
    ORR_MERGE_DROPPED,  /* the winner came late, and a delete of it may have been dropped */
} OrrMergeReason;

typedef enum OrrMergeRelation {
    ORR_MERGE_REPLACED = 0, /* the winner replaced the loser */
    ORR_MERGE_CONCURRENT,   /* the winner does not descend from the loser: a conflict */
    /* The winner descends from the loser, or from a later write of the loser's node. */
    ORR_MERGE_OVERTAKEN,
} OrrMergeRelation;

/* A write that lost in a merge, for a list of conflicts. The winner is in the result. */
typedef struct OrrMergeVerdict {
    bool first_won; /* the winner was in the first argument of orr_merge() */
    OrrMergeReason reason;
    OrrMergeRelation relation;
    OrrWrite lost;
} OrrMergeVerdict;

typedef struct OrrMerger OrrMerger;

ORR_API OrrMerger *orr_merger_new(void);
ORR_API void orr_merger_free(OrrMerger *merger);

/* Merges two versions of one item into `result`, which may be one of them. A result is valid
 * during the next two calls with this merger, so it may be an argument there. O(shares).
 *
 * ORR_OK
 * ORR_MALFORMED  an argument is not in order, or a kind, an expiry or a stamp is outside of its
 *                range; nothing changed
 */
ORR_API ORR_MUST_USE OrrStatus orr_merge(OrrMerger *merger, const OrrVersioned *a,
                                         const OrrVersioned *b, OrrVersioned *result);

/* The write that lost in the last successful orr_merge(), or NULL. Valid until the next call
 * with this merger. */
ORR_API const OrrMergeVerdict *orr_merge_verdict(const OrrMerger *merger);

/* The next three functions make the value that follows `current`. Keep it and send it to the
 * other members. The new stamp must be later than those in `current`. Statuses and lifetime as
 * with orr_merge(). */

/* A write. Sets `replaced`, `ancestors` and the known part of each share. */
ORR_API ORR_MUST_USE OrrStatus orr_merge_write(OrrMerger *merger, const OrrVersioned *current,
                                               const OrrWrite *write, OrrVersioned *result);
/* A removal: a delete that keeps the stamp of `current`, so that it wins over no later write.
 * `stamp` becomes OrrWrite.removed. Remove an expired item before you add to it. */
ORR_API ORR_MUST_USE OrrStatus orr_merge_remove(OrrMerger *merger, const OrrVersioned *current,
                                                const OrrStamp *stamp, OrrVersioned *result);
/* An increment, which may be negative, of the share `number` of the node in `stamp`. */
ORR_API ORR_MUST_USE OrrStatus orr_merge_add(OrrMerger *merger, const OrrVersioned *current,
                                             const OrrStamp *stamp, uint64_t number, int64_t by,
                                             OrrVersioned *result);

typedef enum OrrReadingKind {
    ORR_READING_NONE = 0, /* deleted, expired or never written */
    ORR_READING_STRING,   /* the value is write.bytes */
    ORR_READING_NUMBER,   /* the value is `number`: increments came after the last write */
} OrrReadingKind;

typedef struct OrrReading {
    OrrReadingKind kind;
    int64_t number; /* wraps around if increments of several nodes together leave its range */
} OrrReading;

/* The value that a client sees at the time `wall_ms`; with -1, also an expired one. */
ORR_API OrrReading orr_versioned_read(const OrrVersioned *value, int64_t wall_ms);
/* When the value expires; 0: never. */
ORR_API int64_t orr_versioned_expire_ms(const OrrVersioned *value);
/* The later of the stamps of write and expiry. Pass it to orr_hlc_observe(). */
ORR_API OrrStamp orr_versioned_latest(const OrrVersioned *value);
/* A number that equal values have in common, and different ones practically never, as long as
 * `secret` is unknown to clients. It serves as the version in reconcile.h. */
ORR_API uint64_t orr_versioned_digest(const OrrVersioned *value, const uint64_t secret[2]);
/* Copies a value with all its bytes into one block of memory, which belongs to the caller. */
ORR_API OrrVersioned *orr_versioned_copy(const OrrVersioned *value);
ORR_API void orr_versioned_free(OrrVersioned *value);

ORR_END_DECLS

#endif
