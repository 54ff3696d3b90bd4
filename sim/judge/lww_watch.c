/* The rules that are checked at each change of an item (lww_judge.h). */
#include "lww/host.h"
#include "lww_state.h"
#include "model.h"
#include "tracing.h"

#include "node/clients/tap.h"

void
sim_lww_violate(SimWorld *world, SimSentenceKind check, const char *format, ...)
{
    char text[SIM_NOTE_SIZE];
    va_list arguments;

    va_start(arguments, format);
    g_vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    for (uint32_t i = 0; i < world->judge->count; i++) {
        if (world->judge->items[i].check->kind == check) {
            sim_item_fail(world, &world->judge->items[i], text);
        }
    }
}

static const char *
name_of(const LwwMember *member)
{
    return member->world->hosts[member->host].spec->name;
}

/* ---- changes */

static void
check_stamp(LwwMember *member, const LwwItem *item, const OrrStamp *stamp,
            const LwwWrite *parent)
{
    const char *fault = NULL;

    if (!g_hash_table_add(member->world->judge->lww->stamps, g_memdup2(stamp, sizeof *stamp))) {
        fault = "that it had given before";
    } else if (sim_lww_order_stamps(stamp, &member->last) <= 0) {
        fault = "before its last one";
    } else if (parent != NULL && sim_lww_order_stamps(stamp, &parent->stamp) <= 0) {
        fault = "before that of the write it replaced";
    }
    if (fault != NULL) {
        sim_lww_violate(member->world, SIM_CHECK_STAMPS_RISE, "%s gave %s a stamp %s",
                        name_of(member), item->text, fault);
    }
    member->last = *stamp;
}

/* The stamp of an operation that set an expiry or added to a counter. */
static const OrrStamp *
stamp_of_other(const OrrVersioned *before, const OrrVersioned *after)
{
    for (size_t i = 0; i < after->share_count; i++) {
        if (i == before->share_count ||
            !sim_lww_same_stamp(&after->shares[i].stamp, &before->shares[i].stamp)) {
            return &after->shares[i].stamp;
        }
    }
    return &after->expiry.stamp;
}

/* False if the request of this write may have been executed twice. */
static bool
was_sent_once(const SimWorld *world, const LwwWrite *write)
{
    const SimCall *call = write->op != 0 ? sim_history_at(world->history, write->op - 1) : NULL;

    return write->is_copy ||
           (call != NULL && call->number == write->number && call->attempts == 1);
}

static void
on_written(LwwMember *member, LwwItem *item, const OrrLwwChange *change)
{
    SimWorld *world = member->world;
    const OrrWrite *made = &change->after.write;
    const LwwWrite *parent = sim_lww_copy(item, member)->held;
    LwwWrite *write;

    item->written_ns = world->now_ns;
    if (sim_lww_same_stamp(&made->stamp, &change->before.write.stamp) &&
        sim_lww_same_stamp(&made->removed, &change->before.write.removed)) {
        check_stamp(member, item, stamp_of_other(&change->before, &change->after), parent);
        return;
    }
    check_stamp(member, item, made->removed.wall_ms != 0 ? &made->removed : &made->stamp,
                parent);
    write = sim_lww_add_write(world, item, made);
    write->parent = parent;
    write->writer = member;
    write->life = member->life;
    write->by_outsider = member->is_forgotten;
    write->op =
        item->key != SIM_NONE ? g_array_index(world->judge->lww->ops, size_t, item->key) : 0;
    if (parent != NULL) {
        lww_write_at(item, parent->index)->has_child = true;
        write->is_copy = !write->is_delete && write->number == parent->number &&
                         was_sent_once(world, parent) && write->op != 0 &&
                         sim_history_at(world->history, write->op - 1)->kind == SIM_DO_EXPIRE;
    }
}

/* The member has held a delete, and now gets a value that this delete had replaced. The target
 * of a failed move may get a key again that it has cleaned up, but does not serve it. */
static void
check_return(LwwMember *member, const LwwWrite *latest, const LwwWrite *got)
{
    const SimHost *host = &member->world->hosts[member->host];

    if (got->is_copy &&
        !orr_slotmap_owns(sim_host_slotmap(host), got->item->name.slot, &host->view.shard)) {
        return;
    }
    while (got->is_copy) {
        got = got->parent;
    }
    if (latest != NULL && latest->is_delete && !got->is_delete &&
        sim_lww_descends(latest, got)) {
        sim_lww_violate(member->world, SIM_CHECK_NO_DELETED_KEY_RETURNS,
                        "%s was deleted at %.3f s, and %s has its value %u again",
                        got->item->text,
                        (double)sim_world_scenario_ns(member->world, latest->at_ns) / 1e9,
                        name_of(member), got->number);
    }
}

/* Also true if `later` descends from a later write of the same node. That node may have lost
 * `earlier` to a third write, or in a crash. */
static bool
may_know(const LwwWrite *later, const LwwWrite *earlier)
{
    /* The judge may find an unseen write only after the one that has replaced it. */
    if (earlier->unseen && orr_id_equal(&later->stamp.node, &earlier->stamp.node)) {
        return true;
    }
    for (; later != NULL && later->index >= earlier->index; later = later->parent) {
        if (later->unseen || orr_id_equal(&later->stamp.node, &earlier->stamp.node)) {
            return true;
        }
    }
    return false;
}

/* True if `won` is, or descends from, a later delete than the delete `lost`. Two deletes agree.
 */
static bool
agrees(const LwwWrite *won, const LwwWrite *lost)
{
    for (; lost->is_delete && sim_lww_order(won, lost) > 0; won = won->parent) {
        if (won->is_delete) {
            return true;
        }
    }
    return false;
}

/* True if the delete `lost` has reached another member and has met a later delete there. That
 * member's item did not change, so the judge had no news of it. */
static bool
has_agreed_elsewhere(const LwwMember *member, const LwwWrite *lost)
{
    for (guint i = 0; i < lost->item->copies->len; i++) {
        const LwwCopy *copy = &g_array_index(lost->item->copies, LwwCopy, i);
        const OrrLww *other = lww_machine(&member->world->hosts[copy->host]);

        if (copy->host != member->host && other != NULL && agrees(copy->latest, lost) &&
            !sim_lww_descends(copy->latest, lost) && orr_lww_has_seen(other, &lost->stamp)) {
            return true;
        }
    }
    return false;
}

/* A rebuild drops a delete that its source has seen. There it may have lost to another delete,
 * whose conflict stands for both, or to a write that had been removed, which is no conflict. */
static bool
has_listed_twin(const LwwMember *member, const LwwWrite *lost)
{
    for (guint i = 0; lost->is_delete && i < lost->item->writes->len; i++) {
        const LwwWrite *other = lww_write_at(lost->item, i);

        if (((other->is_delete && other->listed) || other->removed.wall_ms != 0) &&
            sim_lww_order(other, lost) > 0) {
            return orr_lww_is_rebuilding(member->machine);
        }
    }
    return false;
}

/* True if the writer of `won` had received the delete `lost`, and a power cut took it. The
 * write did follow that delete, so the conflict need not be listed (docs/lww.md, "Conflicts").
 */
static bool
follows_unsynced_delete(const LwwWrite *won, const LwwWrite *lost)
{
    for (; lost->is_delete && won != NULL && won->index > lost->index; won = won->parent) {
        const LwwMember *writer = won->writer;

        if (writer != NULL && won->life == writer->life &&
            sim_disk_has_had_power_cut(writer->world->hosts[writer->host].disk) &&
            sim_lww_copy(lost->item, writer)->former == lost) {
            return true;
        }
    }
    return false;
}

static void
on_merged(LwwMember *member, LwwItem *item, const OrrLwwChange *change)
{
    LwwWrite *lost = sim_lww_write_in(member->world, item, &change->before);
    LwwWrite *won = sim_lww_write_in(member->world, item, &change->after);
    int64_t expire_ms = orr_versioned_expire_ms(&change->before);

    if (won == NULL && lost != NULL) {
        lost->dropped = true; /* by a rebuild */
    }
    if (won == lost || won == NULL) {
        return;
    }
    check_return(member, sim_lww_copy(item, member)->latest, won);
    if (lost == NULL || lost->removed.wall_ms != 0 || orr_id_is_none(&lost->stamp.node) ||
        may_know(won, lost) || follows_unsynced_delete(won, lost)) {
        return;
    }
    /* A value that had expired before the winner was written has lost nothing. */
    if (expire_ms != 0 && expire_ms <= won->stamp.wall_ms) {
        return;
    }
    /* The member has been forgotten since. The write of another is listed there, unless the
     * FORGET took its last copy. A delete may have met another delete, which is dropped by now.
     */
    if (member->forgotten_ns > lost->at_ns && (lost->writer != member || lost->is_delete)) {
        return;
    }
    if (agrees(won, lost) || has_agreed_elsewhere(member, lost) ||
        has_listed_twin(member, lost)) {
        lost->agreed_with = true;
    } else if (!lost->dropped && !lost->has_child && !lost->agreed_with) {
        g_ptr_array_add(member->world->judge->lww->unlisted, lost);
    }
}

static bool
has_reached_others(const LwwMember *member, const LwwWrite *write)
{
    for (guint i = 0; i < write->item->copies->len; i++) {
        const LwwCopy *copy = &g_array_index(write->item->copies, LwwCopy, i);

        if (copy->host != member->host && sim_lww_descends(copy->latest, write)) {
            return true;
        }
    }
    return false;
}

/* The write stays the same, unless another member may have it with the old stamp. Its ancestors
 * whose stamps were too late are gone with them. */
static void
on_restamped(LwwMember *member, LwwItem *item, const OrrLwwChange *change)
{
    LwwWrite *write = sim_lww_write_in(member->world, item, &change->before);
    LwwCopy *copy = sim_lww_copy(item, member);

    item->written_ns = member->world->now_ns;
    copy->expiry = change->after.expiry;
    if (write == NULL) {
        return;
    }
    if ((has_reached_others(member, write) ||
         (write->stamp.wall_ms == change->after.write.stamp.wall_ms &&
          write->stamp.logical == change->after.write.stamp.logical)) &&
        !sim_lww_same_stamp(&write->stamp, &change->after.write.stamp)) {
        LwwWrite *old = write;

        write = sim_lww_add_write(member->world, item, &change->after.write);
        write->parent = old;
        write->writer = member;
        write->life = member->life;
        write->by_outsider = member->is_forgotten;
        write->op = old->op;
        write->at_ns = old->at_ns;
        write->is_copy = !write->is_delete;
        old->has_child = true;
    }
    write->stamp = change->after.write.stamp;
    write->removed = change->after.write.removed;
    for (const LwwWrite *old = write->parent; sim_lww_order(old, write) > 0;
         old = old->parent) {
        lww_write_at(item, old->index)->outdated = true;
    }
}

static bool
is_void(const LwwMember *member, const LwwWrite *write, const OrrStamp *now)
{
    return write != NULL && write->dropped && write->writer == member &&
           sim_lww_order_stamps(&write->stamp, now) > 0 && !has_reached_others(member, write);
}

/* In a new incarnation a running member may go back to the right time. Its refused stamps are
 * void then, also those of writes and expiries that it has dropped before another member had
 * them. */
static void
follow_incarnation(LwwMember *member)
{
    const GPtrArray *items = member->world->judge->lww->items;
    OrrStamp now = orr_tap_last_stamp(member->world->hosts[member->host].node);

    if (now.incarnation == member->incarnation) {
        return;
    }
    member->incarnation = now.incarnation;
    member->last = (OrrStamp){0};
    for (guint i = 0; i < items->len; i++) {
        LwwItem *item = g_ptr_array_index(items, i);
        LwwCopy *copy = item->shard == member->shard ? sim_lww_copy(item, member) : NULL;

        if (copy != NULL && is_void(member, copy->held, &now)) {
            copy->held = copy->latest = NULL;
        } else if (copy != NULL && is_void(member, copy->latest, &now)) {
            copy->latest = copy->held;
        }
        if (copy != NULL && orr_id_equal(&copy->expiry.stamp.node, &now.node) &&
            sim_lww_order_stamps(&copy->expiry.stamp, &now) > 0) {
            copy->expiry = (OrrNewExpiry){0};
        }
    }
}

static void
on_change(void *context, const OrrLwwChange *change)
{
    LwwMember *member = context;
    LwwItem *item = sim_lww_get_item(member, &change->name);
    LwwWrite *dropped;

    follow_incarnation(member);
    sim_tracing_item(member->world, &member->world->hosts[member->host], item->text, change);
    switch (change->kind) {
    case ORR_LWW_WRITTEN:
        on_written(member, item, change);
        break;
    case ORR_LWW_MERGED:
        on_merged(member, item, change);
        break;
    case ORR_LWW_RESTAMPED:
        on_restamped(member, item, change);
        break;
    case ORR_LWW_DROPPED:
        dropped = sim_lww_write_in(member->world, item, &change->before);
        if (dropped != NULL && !sim_lww_is_written(&change->after.write)) {
            const SimHost *host = &member->world->hosts[member->host];
            int64_t expire_ms = orr_versioned_expire_ms(&change->before);

            dropped->dropped = true;
            dropped->has_expired |=
                expire_ms != 0 &&
                expire_ms <= orr_node_cluster_ms(host->node, sim_host_now(host));
        }
        if (sim_lww_order_stamps(&change->before.expiry.stamp, &item->dropped_expiry.stamp) >
            0) {
            item->dropped_expiry = change->before.expiry;
        }
        break;
    }
    sim_lww_hold(member, item, &change->after);
}

/* ---- lists of conflicts */

/* The last write before `end` with the stamp and value of a side of a conflict, or NULL. */
static LwwWrite *
write_of_side(const LwwItem *item, const OrrConflictSide *side, guint end)
{
    for (guint i = end; i-- > 0;) {
        LwwWrite *write = lww_write_at(item, i);

        if (write->stamp.wall_ms == side->stamp.wall_ms &&
            sim_lww_same_stamp(&write->stamp, &side->stamp) &&
            write->number == sim_lww_number_in(side->kind, side->value)) {
            return write;
        }
    }
    return NULL;
}

/* True if `won` descends from `lost`, and a member can still tell: it has neither dropped
 * `lost`, nor evicted a value that came between them. A conflict that is not certain may also
 * overlook a dropped delete. */
static bool
remembers(const OrrConflict *conflict, const LwwWrite *won, const LwwWrite *lost)
{
    if (!sim_lww_descends(won, lost) || lost->dropped) {
        return false;
    }
    for (const LwwWrite *write = won->parent; write != lost; write = write->parent) {
        if (write->dropped && (!write->is_delete || !conflict->certain)) {
            return false;
        }
    }
    return true;
}

/* Members that remove the same expired value give their removals its stamp. Any may be meant.
 */
static const LwwWrite *
winner_of(const LwwItem *item, const OrrConflict *conflict, const LwwWrite *lost)
{
    const LwwWrite *won = write_of_side(item, &conflict->won, item->writes->len);

    for (const LwwWrite *other = won; other != NULL && lost != NULL;
         other = write_of_side(item, &conflict->won, other->index)) {
        if (!remembers(conflict, other, lost)) {
            return other;
        }
    }
    return won;
}

/* After a power cut of all members, one can serve without deletes that it had confirmed. */
static bool
have_all_lost_power(const LwwMember *member)
{
    const SimWorld *world = member->world;

    for (uint32_t i = 0; i < world->host_count; i++) {
        if (world->judge->lww->members[i].life > 0 &&
            world->judge->lww->members[i].shard == member->shard &&
            !sim_disk_has_had_power_cut(world->hosts[i].disk)) {
            return false;
        }
    }
    return true;
}

static void
check_late_write(const LwwMember *member, LwwItem *item)
{
    SimWorld *world = member->world;

    world->judge->lww->late_items += !item->has_late_write;
    item->has_late_write = true;
    if (have_all_lost_power(member)) {
        return;
    }
    for (uint32_t i = 0; i < world->host_count; i++) {
        const OrrLww *machine = lww_machine(&world->hosts[i]);

        if (world->hosts[i].config.settings.maxmemory > 0) {
            return; /* While one cache is full, all members wait only seconds for another. */
        }
        if (lww_was_left_out(&world->judge->lww->members[i]) ||
            (machine != NULL && orr_lww_is_rebuilding(machine))) {
            return;
        }
    }
    sim_lww_violate(world, SIM_CHECK_CONFLICTS_LISTED,
                    "%s lists a late write of %s, but all members were waited for",
                    name_of(member), item->text);
}

static void
check_listed(LwwMember *member, const OrrConflict *conflict)
{
    SimWorld *world = member->world;
    bool by_field =
        conflict->is_field && world->scenario->settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD;
    OrrLwwName name = {orr_slot_of_key(by_field ? conflict->field : conflict->key),
                       conflict->is_field, conflict->key, conflict->field};
    LwwItem *item = sim_lww_get_item(member, &name);
    LwwWrite *lost = write_of_side(item, &conflict->lost, item->writes->len);
    const LwwWrite *won = winner_of(item, conflict, lost);
    LwwConflict entry = {world->now_ns,
                         conflict->lost.stamp.wall_ms == conflict->won.stamp.wall_ms &&
                             conflict->lost.stamp.logical == conflict->won.stamp.logical};
    const char *fault = lost == NULL || won == NULL      ? "one of the writes never happened"
                        : sim_lww_order(won, lost) <= 0  ? "the loser is the later one"
                        : remembers(conflict, won, lost) ? "the winner knew the loser"
                                                         : NULL;

    if (conflict->reason == ORR_MERGE_DROPPED) {
        LwwWrite *late = write_of_side(item, &conflict->won, item->writes->len);

        if (late != NULL) {
            late->is_late = true;
        }
        check_late_write(member, item);
        return;
    }
    if (conflict->reason == ORR_MERGE_DEADLINE && lost != NULL) {
        fault = sim_lww_order_stamps(&conflict->won.stamp, &lost->stamp) <= 0
                    ? "the expiry is the earlier one"
                    : NULL;
    }
    /* Conflicts of types are between items; only an operator's command makes them. */
    if (fault != NULL && conflict->reason != ORR_MERGE_TYPE &&
        conflict->reason != ORR_MERGE_CLEARED) {
        sim_lww_violate(world, SIM_CHECK_CONFLICTS_LISTED, "%s lists a conflict of %s, but %s",
                        name_of(member), item->text, fault);
    }
    if (lost != NULL && !lost->listed) {
        lost->listed = true;
        g_array_append_val(world->judge->lww->conflicts, entry);
    }
}

static void
read_conflicts(void *context)
{
    LwwMember *member = context;
    const OrrConflicts *list = orr_lww_conflicts(member->machine);
    uint64_t total = orr_conflicts_total(list);
    uint64_t first = total - orr_conflicts_count(list);

    for (uint64_t number = MAX(member->conflicts, first); number < total; number++) {
        OrrConflict conflict = orr_conflicts_get(list, number - first);

        check_listed(member, &conflict);
        sim_model_on_conflict(&member->world->hosts[member->host], &conflict);
    }
    member->conflicts = total;
}

static void
check_conflicts(LwwMember *member)
{
    GPtrArray *unlisted = member->world->judge->lww->unlisted;

    while (unlisted->len > 0) {
        const LwwWrite *lost = g_ptr_array_steal_index(unlisted, unlisted->len - 1);

        if (!lost->listed) {
            sim_lww_violate(
                member->world, SIM_CHECK_CONFLICTS_LISTED,
                "%s replaced the write to %s of %.3f s by a concurrent one, in silence",
                name_of(member), lost->item->text,
                (double)sim_world_scenario_ns(member->world, lost->at_ns) / 1e9);
        }
    }
}

/* ---- steps */

static void
on_found(void *context, const OrrLwwName *name, const OrrVersioned *value)
{
    LwwMember *member = context;

    sim_lww_hold(member, sim_lww_get_item(member, name), value);
    if (sim_lww_order_stamps(&value->write.stamp, &member->last) > 0) {
        member->last = value->write.stamp;
    }
}

static void
begin_watching(LwwMember *member, const SimHost *host)
{
    OrrNodeView view;

    orr_node_view(host->node, sim_host_now(host).mono_ns, &view);
    member->shard = sim_roster_index(member->world->names, SIM_ROSTER_SHARD, &view.shard);
    member->life++;
    member->incarnation = orr_tap_last_stamp(host->node).incarnation;
    member->begun_mono_ns = sim_host_now(host).mono_ns;
    member->last = (OrrStamp){0};
    member->conflicts = orr_conflicts_total(orr_lww_conflicts(member->machine));
    orr_lww_watch_conflicts(member->machine, read_conflicts);
    member->counted = (OrrLwwView){0};
    member->changed = true;
    orr_lww_slot_items(member->machine, 0, ORR_SLOT_COUNT - 1, on_found, member);
}

/* Adds what the member has counted since its last step. Its counters end with its process. */
static void
count(LwwMember *member)
{
    SimLww *self = member->world->judge->lww;
    OrrLwwView view = *orr_lww_counters(member->machine);

    self->refused += view.refused - member->counted.refused;
    self->rebuilds += view.rebuilds - member->counted.rebuilds;
    member->was_rebuilt |= view.rebuilds > 0;
    member->counted = view;
}

void
sim_lww_on_step(SimWorld *world, SimHost *host)
{
    OrrLww *machine = orr_node_lww(host->node);
    LwwMember *member;

    if (world->judge->lww == NULL) {
        world->judge->lww = sim_lww_new(world);
    }
    member = &world->judge->lww->members[host->index];
    member->machine = machine;
    member->stepped_ns = world->now_ns;
    if (!orr_lww_watch(machine, on_change, member)) {
        begin_watching(member, host);
    }
    /* A jump of the monotonic clock makes the peers absent between two regular looks. */
    if (sim_host_now(host).mono_ns - member->stepped_mono_ns > ORR_NS_PER_S) {
        sim_lww_note_absent_peers(world, host);
    }
    member->stepped_mono_ns = sim_host_now(host).mono_ns;
    follow_incarnation(member);
    check_conflicts(member);
    count(member);
}
