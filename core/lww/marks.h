/* marks.h - version vectors: how many of each member's operations somebody has. Private to
 * lww/.
 *
 * A member numbers its operations with its hybrid clock. Each incarnation counts apart, since a
 * crash may take operations from a member that others have. An entry (node, incarnation, mark)
 * means: all operations of that incarnation up to this time, or later writes of their items.
 */
#ifndef ORR_LWW_MARKS_H
#define ORR_LWW_MARKS_H

#include <orrery/hlc.h>

#include <glib.h>

/* The time of a stamp as one number. 0: nothing. */
typedef uint64_t Mark;

#define MARK_LOGICAL_BITS 20u
#define MARK_WALL_MAX_MS (INT64_C(1) << 43) /* in the year 2248 */

static inline Mark
orr_mark_of(const OrrStamp *stamp)
{
    return (uint64_t)stamp->wall_ms << MARK_LOGICAL_BITS | stamp->logical;
}

static inline int64_t
orr_mark_ms(Mark mark)
{
    return (int64_t)(mark >> MARK_LOGICAL_BITS);
}

static inline void
orr_stamp_set_mark(OrrStamp *stamp, Mark mark)
{
    stamp->wall_ms = orr_mark_ms(mark);
    stamp->logical = (uint32_t)(mark & ORR_HLC_LOGICAL_MAX);
}

typedef struct MarkOf {
    OrrId node;
    bool folded; /* the entry also stands for all earlier incarnations */
    uint64_t incarnation;
    Mark mark;
} MarkOf;

/* Entries without a node describe the import of an async log. Incarnation 0 stands for all
 * imported items. The mark of MARKS_IMPORT_END is the length of the longest imported log. An
 * entry with a later incarnation has such a length, too, and adds the greatest version in that
 * log to MARKS_IMPORT_END. */
#define MARKS_IMPORT_END 1u

/* A vector has about two entries for each node that has ever written. Bytes with more than
 * this are malformed; writers.h keeps vectors shorter. */
#define MARKS_MAX 8192u

/* Of MarkOf, in order of arrival. No entry implies another one. */
typedef GArray Marks;

static inline const MarkOf *
orr_marks_at(const Marks *marks, guint index)
{
    return &g_array_index(marks, MarkOf, index);
}

/* The entry for the operation with this stamp. */
MarkOf orr_marks_entry(const OrrStamp *stamp);

Marks *orr_marks_new(void);
/* The mark of an incarnation; 0 if there is none. */
Mark orr_marks_get(const Marks *marks, const OrrId *node, uint64_t incarnation);
bool orr_marks_imply(const Marks *marks, const MarkOf *entry);
/* True if the operation with this stamp is among them; also for no stamp. */
bool orr_marks_have(const Marks *marks, const OrrStamp *stamp);
/* As orr_marks_have(), but false for an imported item that only a longer log had. Use it where
 * a member takes an item that it lacks for a deleted one. */
bool orr_marks_have_surely(const Marks *marks, const OrrStamp *stamp);
/* True if `marks` has everything that `less` has. */
bool orr_marks_cover(const Marks *marks, const Marks *less);

void orr_marks_raise(Marks *marks, MarkOf entry);
void orr_marks_copy(Marks *to, const Marks *from);
/* Union and intersection. */
void orr_marks_join(Marks *to, const Marks *from);
void orr_marks_meet(Marks *to, const Marks *with);
/* One entry for all of `marks`, which are of one node. */
MarkOf orr_marks_fold(const Marks *marks);

#endif
