#include <orrery/merge.h>

#include "lww/marks.h"
#include "lww/versioned.h"
#include "placement/bits.h"
#include "placement/siphash.h"

/* The parts of a result. There are several, used in turn, so that results can be arguments of
 * the next calls. */
#define RESULTS 3u
#define INCARNATIONS (UINT64_C(1) << 43) /* An entry of the ancestors can name this many. */

typedef struct Parts {
    GArray *shares; /* of OrrCounterShare */
    uint8_t ancestors[ORR_ANCESTORS_MAX * ANCESTOR_SIZE];
} Parts;

struct OrrMerger {
    Parts parts[RESULTS];
    unsigned turn;
    bool names_incarnations; /* in the ancestors of new writes */
    bool has_verdict;
    OrrMergeVerdict verdict;
};

OrrMerger *
orr_merger_new(void)
{
    OrrMerger *self = g_new0(OrrMerger, 1);

    for (unsigned i = 0; i < RESULTS; i++) {
        self->parts[i].shares = g_array_new(FALSE, FALSE, sizeof(OrrCounterShare));
    }
    return self;
}

void
orr_merger_free(OrrMerger *merger)
{
    if (merger == NULL) {
        return;
    }
    for (unsigned i = 0; i < RESULTS; i++) {
        g_array_unref(merger->parts[i].shares);
    }
    g_free(merger);
}

static Parts *
next_parts(OrrMerger *self)
{
    Parts *parts = &self->parts[self->turn];

    self->turn = (self->turn + 1) % RESULTS;
    self->has_verdict = false;
    if (parts->shares->len > 0) {
        g_array_set_size(parts->shares, 0);
    }
    return parts;
}

/* Ancestors */

static uint64_t
hash_of(const OrrId *node)
{
    return orr_siphash_2_4(0, 0, orr_bytes(node->bytes, ORR_ID_SIZE));
}

/* The result is INCARNATIONS or more if the entry is of another node. */
static uint64_t
incarnation_in(const uint8_t *entry, uint64_t node_hash)
{
    return little_endian_64(entry) ^ node_hash;
}

void
orr_lww_name_incarnations(OrrMerger *merger, bool names)
{
    merger->names_incarnations = names;
}

/* The ancestors of a write that replaces `old`. The node of `old` needs no entry, since
 * `replaced` has its latest write. So an item with one writer has none. */
static OrrBytes
inherit(const OrrMerger *self, const OrrWrite *old, uint8_t *room)
{
    const OrrStamp *replaced = &old->replaced;
    size_t size = 0;

    if (orr_lww_is_set(replaced) && !orr_id_equal(&replaced->node, &old->stamp.node)) {
        bool names = self->names_incarnations && replaced->incarnation < INCARNATIONS;

        store_little_endian_64(room,
                               hash_of(&replaced->node) ^ (names ? replaced->incarnation : 0));
        store_little_endian_64(room + 8, orr_mark_of(replaced));
        size = ANCESTOR_SIZE;
    }
    uint64_t own = old->ancestors.size > 0 ? hash_of(&old->stamp.node) : 0;

    for (size_t at = 0;
         at < old->ancestors.size && size < (size_t)ORR_ANCESTORS_MAX * ANCESTOR_SIZE;
         at += ANCESTOR_SIZE) {
        if (incarnation_in(old->ancestors.data + at, own) >= INCARNATIONS) {
            memcpy(room + size, old->ancestors.data + at, ANCESTOR_SIZE);
            size += ANCESTOR_SIZE;
        }
    }
    return orr_bytes(room, size);
}

void
orr_lww_succeed(const OrrMerger *merger, OrrWrite *write, const OrrWrite *old, uint8_t *room)
{
    write->replaced = old->stamp;
    write->ancestors = inherit(merger, old, room);
}

OrrStamp
orr_lww_ancestor(const OrrWrite *write, const OrrId *node)
{
    OrrStamp ancestor = {.node = *node};
    uint64_t hash;

    if (orr_id_equal(&write->replaced.node, node)) {
        return write->replaced;
    }
    hash = write->ancestors.size > 0 ? hash_of(node) : 0;
    for (size_t at = 0; at < write->ancestors.size; at += ANCESTOR_SIZE) {
        uint64_t incarnation = incarnation_in(write->ancestors.data + at, hash);

        if (incarnation < INCARNATIONS) {
            ancestor.incarnation = incarnation;
            orr_stamp_set_mark(&ancestor, little_endian_64(write->ancestors.data + at + 8));
            break;
        }
    }
    return ancestor;
}

/* A node whose clock was set back gives earlier times in a later incarnation. So a later time
 * alone does not show that a write of the same node came after `lost`. */
bool
orr_lww_descends(const OrrWrite *won, const OrrStamp *lost)
{
    if (orr_lww_same_origin(&won->stamp, lost) &&
        orr_mark_of(&won->stamp) > orr_mark_of(lost)) {
        return true;
    }
    if (orr_id_equal(&won->replaced.node, &lost->node)) {
        return won->replaced.incarnation >= lost->incarnation &&
               orr_stamp_compare(&won->replaced, lost) >= 0;
    }

    OrrStamp ancestor = orr_lww_ancestor(won, &lost->node);

    return (ancestor.incarnation == 0 || ancestor.incarnation >= lost->incarnation) &&
           orr_mark_of(&ancestor) >= MAX(orr_mark_of(lost), 1);
}

/* Merging */

/* 0 only if the writes are equal in every respect. Otherwise two members could keep different
 * ones. */
static int
compare_writes(const OrrWrite *a, const OrrWrite *b, OrrMergeReason *reason)
{
    int order = orr_stamp_compare(&a->stamp, &b->stamp);

    *reason =
        orr_mark_of(&a->stamp) != orr_mark_of(&b->stamp) ? ORR_MERGE_LATER : ORR_MERGE_NODE;
    if (order == 0) {
        *reason = ORR_MERGE_KIND;
        order = orr_stamp_compare(&a->removed, &b->removed);
        order = order != 0 ? order : COMPARE(a->kind, b->kind);
    }
    if (order == 0) {
        *reason = ORR_MERGE_EXPIRY;
        order = COMPARE((uint64_t)a->expire_ms - 1, (uint64_t)b->expire_ms - 1); /* 0: last */
    }
    if (order == 0) {
        *reason = ORR_MERGE_CONTENT;
        order = orr_lww_compare_bytes(a->bytes, b->bytes);
    }
    order = order != 0 ? order : orr_stamp_compare(&a->replaced, &b->replaced);
    return order != 0 ? order : orr_lww_compare_bytes(a->ancestors, b->ancestors);
}

/* A write that got a new incarnation (skew.c) is known to those who knew it before. */
static const OrrStamp *
first_stamp(const OrrWrite *write)
{
    return !orr_lww_is_set(&write->removed) &&
                   orr_id_equal(&write->stamp.node, &write->replaced.node) &&
                   orr_mark_of(&write->stamp) == orr_mark_of(&write->replaced)
               ? &write->replaced
               : &write->stamp;
}

/* Returns the later of two writes, and notes the verdict. */
static const OrrWrite *
contest(OrrMerger *self, const OrrWrite *a, const OrrWrite *b)
{
    OrrMergeVerdict *verdict = &self->verdict;
    int order = compare_writes(a, b, &verdict->reason);
    const OrrWrite *won = order >= 0 ? a : b;
    const OrrWrite *lost = order >= 0 ? b : a;

    self->has_verdict = order != 0 && orr_lww_is_set(&lost->stamp);
    if (self->has_verdict) {
        verdict->first_won = order > 0;
        verdict->lost = *lost;
        verdict->relation = orr_stamp_compare(&won->replaced, &lost->stamp) == 0
                                ? ORR_MERGE_REPLACED
                            : orr_lww_descends(won, first_stamp(lost)) ? ORR_MERGE_OVERTAKEN
                                                                       : ORR_MERGE_CONCURRENT;
    }
    return won;
}

static OrrNewExpiry
merge_expiry(const OrrNewExpiry *a, const OrrNewExpiry *b, const OrrWrite *write)
{
    int order = orr_stamp_compare(&a->stamp, &b->stamp);

    if (order == 0) {
        order = COMPARE((uint64_t)a->expire_ms - 1, (uint64_t)b->expire_ms - 1);
    }
    a = order >= 0 ? a : b;
    return orr_stamp_compare(&a->stamp, &write->stamp) > 0 ? *a : (OrrNewExpiry){0};
}

/* Both parts of a share only grow, each by itself. */
static OrrCounterShare
merge_share(const OrrCounterShare *x, const OrrCounterShare *y)
{
    int order = x->count != y->count ? COMPARE(x->count, y->count)
                : x->sum != y->sum   ? COMPARE(x->sum, y->sum)
                                     : orr_stamp_compare(&x->stamp, &y->stamp);
    bool y_knows_more = y->known_count > x->known_count ||
                        (y->known_count == x->known_count && y->known_sum > x->known_sum);
    OrrCounterShare share = order >= 0 ? *x : *y;

    share.known_count = y_knows_more ? y->known_count : x->known_count;
    share.known_sum = y_knows_more ? y->known_sum : x->known_sum;
    return share;
}

static void
merge_shares(const OrrVersioned *a, const OrrVersioned *b, GArray *shares)
{
    size_t i = 0;
    size_t j = 0;

    while (i < a->share_count || j < b->share_count) {
        int order = i == a->share_count ? 1
                    : j == b->share_count
                        ? -1
                        : orr_lww_compare_shares(&a->shares[i], &b->shares[j]);
        OrrCounterShare share = order < 0   ? a->shares[i]
                                : order > 0 ? b->shares[j]
                                            : merge_share(&a->shares[i], &b->shares[j]);

        g_array_append_val(shares, share);
        i += order <= 0;
        j += order >= 0;
    }
}

OrrStatus
orr_merge(OrrMerger *merger, const OrrVersioned *a, const OrrVersioned *b, OrrVersioned *result)
{
    OrrVersioned merged;
    Parts *parts;

    if (!orr_lww_is_valid(a) || !orr_lww_is_valid(b)) {
        return ORR_MALFORMED;
    }
    parts = next_parts(merger);
    merged.write = *contest(merger, &a->write, &b->write);
    if (merged.write.ancestors.size > 0) { /* they may lie in an earlier result */
        memcpy(parts->ancestors, merged.write.ancestors.data, merged.write.ancestors.size);
        merged.write.ancestors.data = parts->ancestors;
    }
    merged.expiry = merge_expiry(&a->expiry, &b->expiry, &merged.write);
    merge_shares(a, b, parts->shares);
    orr_lww_lend_shares(parts->shares, &merged);
    *result = merged;
    return ORR_OK;
}

const OrrMergeVerdict *
orr_merge_verdict(const OrrMerger *merger)
{
    return merger->has_verdict ? &merger->verdict : NULL;
}

/* New values */

OrrStatus
orr_merge_write(OrrMerger *merger, const OrrVersioned *current, const OrrWrite *write,
                OrrVersioned *result)
{
    OrrVersioned made = {.write = *write};
    Parts *parts;

    if (!orr_lww_is_valid(current) || !orr_lww_is_valid(&made)) {
        return ORR_MALFORMED;
    }
    parts = next_parts(merger);
    orr_lww_succeed(merger, &made.write, &current->write, parts->ancestors);
    for (size_t i = 0; i < current->share_count; i++) {
        OrrCounterShare share = current->shares[i];

        share.known_count = share.count;
        share.known_sum = share.sum;
        g_array_append_val(parts->shares, share);
    }
    orr_lww_lend_shares(parts->shares, &made);
    *result = made;
    return ORR_OK;
}

OrrStatus
orr_merge_remove(OrrMerger *merger, const OrrVersioned *current, const OrrStamp *stamp,
                 OrrVersioned *result)
{
    OrrWrite write = {.stamp = orr_versioned_latest(current), .removed = *stamp};

    return orr_merge_write(merger, current, &write, result);
}

OrrStatus
orr_merge_add(OrrMerger *merger, const OrrVersioned *current, const OrrStamp *stamp,
              uint64_t number, int64_t by, OrrVersioned *result)
{
    OrrCounterShare share = {.stamp = *stamp, .number = number, .count = 1, .sum = by};
    OrrVersioned news = {.shares = &share, .share_count = 1};

    for (size_t i = 0; i < current->share_count; i++) {
        if (orr_lww_compare_shares(&current->shares[i], &share) == 0) {
            share.count = current->shares[i].count + 1;
            share.sum = (int64_t)((uint64_t)current->shares[i].sum + (uint64_t)by);
        }
    }
    return orr_merge(merger, current, &news, result);
}
