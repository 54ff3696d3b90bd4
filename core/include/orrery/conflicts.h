/* conflicts.h - a list of conflicts: pairs of writes to one key that did not know of each
 * other.
 *
 * If several members accept writes, one of two such writes replaces the other when they meet.
 * The list has both, so that an operator can see what was lost, and why.
 *
 * Memory: limited by the maxima below. At a limit the oldest conflicts go; all are counted.
 * Threads: one at a time.
 */
#ifndef ORRERY_CONFLICTS_H
#define ORRERY_CONFLICTS_H

#include <orrery/merge.h>

ORR_BEGIN_DECLS

#define ORR_CONFLICTS_MAX 65536u           /* unless orr_conflicts_set_max() says otherwise */
#define ORR_CONFLICT_BYTES_MAX (32u << 20) /* of keys, fields and values */
#define ORR_CONFLICT_VALUE_MAX 128u        /* longer values are cut off */

/* One of the two writes. */
typedef struct OrrConflictSide {
    OrrStamp stamp; /* with the node that wrote it */
    OrrWriteKind kind;
    OrrBytes value; /* the first ORR_CONFLICT_VALUE_MAX bytes */
} OrrConflictSide;

typedef struct OrrConflict {
    OrrBytes key;
    bool is_field; /* `field` is the name; else the writes were of the whole key */
    OrrBytes field;
    OrrConflictSide lost;
    OrrConflictSide won;
    OrrMergeReason reason;
    /* False between a string and a field of a hash. They are different items, so it is possible
     * that the winner followed a delete of the loser that had not arrived yet. Also false if
     * the member has just restarted with the loser: a power cut may have taken such a delete.
     * With ORR_MERGE_DROPPED, `lost` has the listing member and the latest possible time. */
    bool certain;
} OrrConflict;

typedef struct OrrConflicts OrrConflicts;

ORR_API OrrConflicts *orr_conflicts_new(void);
ORR_API void orr_conflicts_free(OrrConflicts *conflicts);
/* Sets how many conflicts are listed; 0: ORR_CONFLICTS_MAX. */
ORR_API void orr_conflicts_set_max(OrrConflicts *conflicts, size_t count);
/* Empties the list. The total stays. */
ORR_API void orr_conflicts_clear(OrrConflicts *conflicts);
/* Adds a copy.
 *
 * ORR_OK
 * ORR_EXISTS  the losing write is listed already; nothing changed
 */
ORR_API OrrStatus orr_conflicts_add(OrrConflicts *conflicts, const OrrConflict *conflict);
/* The number of listed conflicts. */
ORR_API size_t orr_conflicts_count(const OrrConflicts *conflicts);
/* The number of conflicts, listed or not. */
ORR_API uint64_t orr_conflicts_total(const OrrConflicts *conflicts);
/* A listed conflict, in order of addition. `index` must be below the count. Its number
 * among all is total - count + index. The byte strings are valid until the list changes. */
ORR_API OrrConflict orr_conflicts_get(const OrrConflicts *conflicts, size_t index);

ORR_END_DECLS

#endif
