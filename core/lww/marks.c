#include "lww/marks.h"

/* Imported items have no node, and their version in place of the incarnation. */
MarkOf
orr_marks_entry(const OrrStamp *stamp)
{
    return (MarkOf){.node = stamp->node,
                    .incarnation = orr_id_is_none(&stamp->node) ? 0 : stamp->incarnation,
                    .mark = orr_mark_of(stamp)};
}

Marks *
orr_marks_new(void)
{
    return g_array_new(FALSE, FALSE, sizeof(MarkOf));
}

/* True if `wide` stands for all incarnations of `narrow`. */
static bool
spans(const MarkOf *wide, const MarkOf *narrow)
{
    return (wide->folded ? wide->incarnation >= narrow->incarnation
                         : wide->incarnation == narrow->incarnation && !narrow->folded) &&
           orr_id_equal(&wide->node, &narrow->node);
}

static Mark
reach(const Marks *marks, const MarkOf *entry)
{
    Mark mark = 0;

    for (guint i = 0; i < marks->len; i++) {
        if (spans(orr_marks_at(marks, i), entry)) {
            mark = MAX(mark, orr_marks_at(marks, i)->mark);
        }
    }
    return mark;
}

Mark
orr_marks_get(const Marks *marks, const OrrId *node, uint64_t incarnation)
{
    return reach(marks, &(MarkOf){.node = *node, .incarnation = incarnation});
}

bool
orr_marks_imply(const Marks *marks, const MarkOf *entry)
{
    return entry->mark == 0 || reach(marks, entry) >= entry->mark;
}

/* Earlier releases tell no version, so their imports stand for all imported items. */
static bool
is_of_longer_import(const Marks *marks, const OrrStamp *stamp)
{
    MarkOf longest = {};

    if (!orr_id_is_none(&stamp->node)) {
        return false;
    }
    for (guint i = 0; i < marks->len; i++) {
        const MarkOf *entry = orr_marks_at(marks, i);

        if (orr_id_is_none(&entry->node) && entry->incarnation >= MARKS_IMPORT_END &&
            (entry->mark != longest.mark ? entry->mark > longest.mark
                                         : entry->incarnation > longest.incarnation)) {
            longest = *entry;
        }
    }
    return longest.incarnation > MARKS_IMPORT_END &&
           stamp->incarnation > longest.incarnation - MARKS_IMPORT_END;
}

bool
orr_marks_have(const Marks *marks, const OrrStamp *stamp)
{
    MarkOf entry = orr_marks_entry(stamp);

    return orr_marks_imply(marks, &entry);
}

bool
orr_marks_have_surely(const Marks *marks, const OrrStamp *stamp)
{
    return orr_marks_have(marks, stamp) && !is_of_longer_import(marks, stamp);
}

/* As orr_marks_imply(), but the search begins at `*at` and leaves it at the entry that it has
 * found. Vectors have their old entries mostly in the same order, so a walk through one vector
 * takes linear time, also if the other has more entries, fewer or folded ones. */
static bool
implies_from(const Marks *marks, const MarkOf *entry, guint *at)
{
    for (guint step = 0, i = *at; step < marks->len; step++, i++) {
        i = i < marks->len ? i : 0;
        if (spans(orr_marks_at(marks, i), entry) &&
            orr_marks_at(marks, i)->mark >= entry->mark) {
            *at = i;
            return true;
        }
    }
    return entry->mark == 0;
}

bool
orr_marks_cover(const Marks *marks, const Marks *less)
{
    for (guint i = 0, at = 0; i < less->len; i++) {
        if (!implies_from(marks, orr_marks_at(less, i), &at)) {
            return false;
        }
    }
    return true;
}

void
orr_marks_raise(Marks *marks, MarkOf entry)
{
    bool placed = false;

    if (orr_marks_imply(marks, &entry)) {
        return;
    }
    for (guint i = marks->len; i-- > 0;) {
        MarkOf *old = &g_array_index(marks, MarkOf, i);

        if (!spans(&entry, old) || old->mark > entry.mark) {
            continue;
        }
        if (placed) {
            g_array_remove_index(marks, i);
        } else {
            *old = entry;
            placed = true;
        }
    }
    if (!placed) {
        g_array_append_val(marks, entry);
    }
}

void
orr_marks_copy(Marks *to, const Marks *from)
{
    g_array_set_size(to, 0);
    g_array_append_vals(to, from->data, from->len);
}

void
orr_marks_join(Marks *to, const Marks *from)
{
    for (guint i = 0, at = 0; i < from->len; i++) {
        if (!implies_from(to, orr_marks_at(from, i), &at)) {
            orr_marks_raise(to, *orr_marks_at(from, i));
        }
    }
}

/* A folded entry that `with` does not have folded goes as a whole: too little is safe. */
void
orr_marks_meet(Marks *to, const Marks *with)
{
    guint kept = 0;

    for (guint i = 0, at = 0; i < to->len; i++) {
        MarkOf entry = *orr_marks_at(to, i);

        if (!implies_from(with, &entry, &at)) {
            entry.mark = reach(with, &entry);
        }
        if (entry.mark != 0) {
            g_array_index(to, MarkOf, kept++) = entry;
        }
    }
    g_array_set_size(to, kept);
}

MarkOf
orr_marks_fold(const Marks *marks)
{
    MarkOf all = {.folded = true};

    for (guint i = 0; i < marks->len; i++) {
        const MarkOf *entry = orr_marks_at(marks, i);

        all.node = entry->node;
        all.incarnation = MAX(all.incarnation, entry->incarnation);
        all.mark = MAX(all.mark, entry->mark);
    }
    return all;
}
