/* versioned.h - orders and checks that merging and reading share. Private to lww/. */
#ifndef ORR_LWW_VERSIONED_H
#define ORR_LWW_VERSIONED_H

#include <orrery/merge.h>

#include <glib.h>

#define COMPARE(a, b) (((a) > (b)) - ((a) < (b)))

int orr_lww_compare_bytes(OrrBytes a, OrrBytes b);
/* By node and number. */
int orr_lww_compare_shares(const OrrCounterShare *a, const OrrCounterShare *b);
/* The share of `value` with the node and number of `share`, or NULL. */
const OrrCounterShare *orr_lww_find_share(const OrrVersioned *value,
                                          const OrrCounterShare *share);
/* Checks what merge.h demands of an argument; it may come from outside. */
bool orr_lww_is_valid(const OrrVersioned *value);

/* OrrWrite.ancestors has entries of this size, the latest first: a hash of the node XOR its
 * incarnation, and the mark (marks.h) of its write, u64 each. Incarnation 0 is unknown. */
#define ANCESTOR_SIZE 16u

/* A member of 0.2.0 finds only ancestors without an incarnation, and a new merger writes those.
 */
void orr_lww_name_incarnations(OrrMerger *merger, bool names);
/* Makes `write` a descendant of `old`. `room` takes ORR_ANCESTORS_MAX ancestors. */
void orr_lww_succeed(const OrrMerger *merger, OrrWrite *write, const OrrWrite *old,
                     uint8_t *room);
/* Returns the last write of `node` from which `write` descends, or a stamp without a time. */
OrrStamp orr_lww_ancestor(const OrrWrite *write, const OrrId *node);
/* True if `won` descends from the write `lost`, or from a later one of its node. */
bool orr_lww_descends(const OrrWrite *won, const OrrStamp *lost);

/* True for a stamp that a clock gave. */
static inline bool
orr_lww_is_set(const OrrStamp *stamp)
{
    return stamp->wall_ms != 0 || stamp->logical != 0;
}

static inline bool
orr_lww_same_origin(const OrrStamp *a, const OrrStamp *b)
{
    return a->incarnation == b->incarnation && orr_id_equal(&a->node, &b->node);
}

static inline void
orr_lww_lend_shares(const GArray *shares, OrrVersioned *value)
{
    value->shares = (const OrrCounterShare *)(void *)shares->data;
    value->share_count = shares->len;
}

#endif
