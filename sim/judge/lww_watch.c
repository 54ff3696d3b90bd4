/* The trees of writes (lww_judge.h), and the rules that are checked at each change. */
#include "client.h"
#include "lww_state.h"
#include "tracing.h"

#define ORDER(a, b) (((a) > (b)) - ((a) < (b)))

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

/* ---- order and descent */

int
sim_lww_order_stamps(const OrrStamp *a, const OrrStamp *b)
{
    int order = a->wall_ms != b->wall_ms ? ORDER(a->wall_ms, b->wall_ms)
                                         : ORDER(a->logical, b->logical);

    order = order != 0 ? order : memcmp(&a->node, &b->node, sizeof a->node);
    return order != 0 ? order : ORDER(a->incarnation, b->incarnation);
}

int
sim_lww_order(const LwwWrite *a, const LwwWrite *b)
{
    int order;

    if (a == NULL || b == NULL) {
        return ORDER(a != NULL, b != NULL);
    }
    order = sim_lww_order_stamps(&a->stamp, &b->stamp);
    return order != 0 ? order : sim_lww_order_stamps(&a->removed, &b->removed);
}

bool
sim_lww_descends(const LwwWrite *later, const LwwWrite *earlier)
{
    while (later != NULL && later->index > earlier->index) {
        later = later->parent;
    }
    return later == earlier;
}

/* Also true if `later` descends from a later write of the same node. That node may have lost
 * `earlier` to a third write, or in a crash. */
static bool
may_know(const LwwWrite *later, const LwwWrite *earlier)
{
    for (; later != NULL && later->index >= earlier->index; later = later->parent) {
        if (later->unseen || orr_id_equal(&later->stamp.node, &earlier->stamp.node)) {
            return true;
        }
    }
    return false;
}

/* ---- records */

static guint
hash_item(gconstpointer data)
{
    const OrrLwwName *name = &((const LwwItem *)data)->name;
    guint hash = 0;

    for (size_t i = 0; i < name->key.size + name->field.size; i++) {
        hash = hash * 33 +
               (i < name->key.size ? name->key.data[i] : name->field.data[i - name->key.size]);
    }
    return hash + name->slot;
}

static gboolean
same_item(gconstpointer x, gconstpointer y)
{
    const LwwItem *a = x;
    const LwwItem *b = y;

    return a->shard == b->shard && a->name.slot == b->name.slot &&
           a->name.is_field == b->name.is_field && orr_bytes_equal(a->name.key, b->name.key) &&
           orr_bytes_equal(a->name.field, b->name.field);
}

static void
free_item(gpointer data)
{
    LwwItem *item = data;

    g_ptr_array_unref(item->writes);
    g_array_unref(item->copies);
    g_free(item->text);
    g_free(item);
}

static guint
hash_stamp(gconstpointer data)
{
    const OrrStamp *stamp = data;

    return (guint)stamp->wall_ms * 4099u + stamp->logical * 257u + stamp->node.bytes[0];
}

static gboolean
same_stamp(gconstpointer a, gconstpointer b)
{
    return sim_lww_order_stamps(a, b) == 0;
}

static SimLww *
lww_new(SimWorld *world)
{
    SimLww *self = g_new0(SimLww, 1);

    self->members = g_new0(LwwMember, world->host_count);
    for (uint32_t i = 0; i < world->host_count; i++) {
        self->members[i] = (LwwMember){.world = world, .host = i};
    }
    self->items = g_ptr_array_new_with_free_func(free_item);
    self->by_name = g_hash_table_new(hash_item, same_item);
    self->stamps = g_hash_table_new_full(hash_stamp, same_stamp, g_free, NULL);
    self->keys = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    self->sessions = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    self->ops = g_array_new(FALSE, TRUE, sizeof(size_t));
    self->unlisted = g_ptr_array_new();
    self->conflicts = g_array_new(FALSE, FALSE, sizeof(LwwConflict));
    self->violations = g_array_new(FALSE, FALSE, sizeof(size_t));
    return self;
}

void
sim_lww_free(SimLww *lww)
{
    if (lww == NULL) {
        return;
    }
    g_hash_table_unref(lww->by_name);
    g_hash_table_unref(lww->stamps);
    g_hash_table_unref(lww->keys);
    g_hash_table_unref(lww->sessions);
    g_ptr_array_unref(lww->items);
    g_ptr_array_unref(lww->unlisted);
    g_array_unref(lww->ops);
    g_array_unref(lww->conflicts);
    g_array_unref(lww->violations);
    g_free(lww->members);
    g_free(lww);
}

bool
sim_lww_is_used(const SimWorld *world)
{
    return world->judge->lww != NULL;
}

/* Takes notice of the keys and writes that clients have begun. */
static void
read_history(SimLww *self, const SimHistory *history)
{
    for (uint32_t key = self->ops->len; key < sim_history_key_count(history); key++) {
        char *text = g_strjoin(" ", sim_history_key_text(history, key, NULL),
                               sim_history_key_field(history, key, NULL), NULL);

        g_hash_table_insert(self->keys, text, GUINT_TO_POINTER(key + 1));
        g_array_set_size(self->ops, key + 1);
    }
    while (self->ops_read < sim_history_count(history)) {
        const SimCall *call = sim_history_at(history, self->ops_read++);

        if (sim_operation_is_write((SimOperation)call->kind)) {
            g_array_index(self->ops, size_t, call->key) = self->ops_read;
        }
    }
}

LwwItem *
sim_lww_find_item(const SimLww *self, uint32_t shard, const OrrLwwName *name)
{
    return g_hash_table_lookup(self->by_name, &(LwwItem){.shard = shard, .name = *name});
}

static LwwItem *
get_item(const LwwMember *member, const OrrLwwName *name)
{
    SimLww *self = member->world->judge->lww;
    LwwItem *item = sim_lww_find_item(self, member->shard, name);
    GString *text;

    read_history(self, member->world->history);
    if (item != NULL) {
        return item;
    }
    text = g_string_new_len((const char *)name->key.data, (gssize)name->key.size);
    g_string_append_c(text, name->is_field ? ' ' : '\0');
    g_string_append_len(text, (const char *)name->field.data, (gssize)name->field.size);
    item = g_new(LwwItem, 1);
    *item = (LwwItem){.shard = member->shard,
                      .name = *name,
                      .text = g_string_free(text, FALSE),
                      .writes = g_ptr_array_new_with_free_func(g_free),
                      .copies = g_array_new(FALSE, TRUE, sizeof(LwwCopy))};
    item->name.key.data = (const uint8_t *)item->text;
    item->name.field.data = item->name.key.data + name->key.size + 1;
    item->key = GPOINTER_TO_UINT(g_hash_table_lookup(self->keys, item->text)) - 1;
    g_ptr_array_add(self->items, item);
    g_hash_table_add(self->by_name, item);
    return item;
}

LwwCopy *
sim_lww_copy(LwwItem *item, const LwwMember *member)
{
    LwwCopy *copy;
    guint at = 0;

    while (at < item->copies->len &&
           g_array_index(item->copies, LwwCopy, at).host != member->host) {
        at++;
    }
    if (at == item->copies->len) {
        g_array_set_size(item->copies, at + 1);
    }
    copy = &g_array_index(item->copies, LwwCopy, at);
    if (copy->life != member->life) {
        *copy = (LwwCopy){.host = member->host, .life = member->life};
    }
    return copy;
}

static bool
is_written(const OrrWrite *write)
{
    return write->stamp.wall_ms != 0 || write->removed.wall_ms != 0;
}

static LwwWrite *
find_write(const LwwItem *item, const OrrWrite *wanted)
{
    for (guint i = is_written(wanted) ? item->writes->len : 0; i-- > 0;) {
        LwwWrite *write = lww_write_at(item, i);

        if (write->stamp.wall_ms == wanted->stamp.wall_ms &&
            same_stamp(&write->stamp, &wanted->stamp) &&
            same_stamp(&write->removed, &wanted->removed)) {
            return write;
        }
    }
    return NULL;
}

static uint32_t
number_in(OrrWriteKind kind, OrrBytes value)
{
    return kind == ORR_WRITE_DELETE ? 0 : sim_client_number_of_value(value);
}

static LwwWrite *
add_write(const SimWorld *world, LwwItem *item, const OrrWrite *made)
{
    LwwWrite *write = g_new(LwwWrite, 1);

    *write = (LwwWrite){.item = item,
                        .index = item->writes->len,
                        .stamp = made->stamp,
                        .removed = made->removed,
                        .at_ns = world->now_ns,
                        .number = number_in(made->kind, made->bytes),
                        .expire_ms = made->expire_ms,
                        .is_delete = made->kind == ORR_WRITE_DELETE};
    g_ptr_array_add(item->writes, write);
    return write;
}

/* The write in a value; NULL if it has none. */
static LwwWrite *
write_in(const SimWorld *world, LwwItem *item, const OrrVersioned *value)
{
    LwwWrite *write = find_write(item, &value->write);

    if (write == NULL && is_written(&value->write)) {
        write = add_write(world, item, &value->write);
        write->unseen = true;
    }
    return write;
}

static void
hold(LwwMember *member, LwwItem *item, const OrrVersioned *value)
{
    const LwwWrite *write = write_in(member->world, item, value);
    LwwCopy *copy = sim_lww_copy(item, member);

    copy->held = write != NULL ? write : copy->held;
    copy->latest = sim_lww_order(write, copy->latest) > 0 ? write : copy->latest;
    if (sim_lww_order_stamps(&value->expiry.stamp, &copy->expiry.stamp) > 0) {
        copy->expiry = value->expiry;
    }
    item->expires |= value->expiry.expire_ms != 0;
    item->counts |= value->share_count > 0;
    item->equal_in = 0;
    member->changed = true;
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
            !same_stamp(&after->shares[i].stamp, &before->shares[i].stamp)) {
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
    if (same_stamp(&made->stamp, &change->before.write.stamp) &&
        same_stamp(&made->removed, &change->before.write.removed)) {
        check_stamp(member, item, stamp_of_other(&change->before, &change->after), parent);
        return;
    }
    check_stamp(member, item, made->removed.wall_ms != 0 ? &made->removed : &made->stamp,
                parent);
    write = add_write(world, item, made);
    write->parent = parent;
    write->op =
        item->key != SIM_NONE ? g_array_index(world->judge->lww->ops, size_t, item->key) : 0;
    if (parent != NULL) {
        lww_write_at(item, parent->index)->has_child = true;
        write->is_copy = !write->is_delete && write->number == parent->number &&
                         was_sent_once(world, parent) && write->op != 0 &&
                         sim_history_at(world->history, write->op - 1)->kind == SIM_DO_EXPIRE;
    }
}

/* The member has held a delete, and now gets a value that this delete had replaced. */
static void
check_return(LwwMember *member, const LwwWrite *latest, const LwwWrite *got)
{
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

static void
on_merged(LwwMember *member, LwwItem *item, const OrrLwwChange *change)
{
    LwwWrite *lost = write_in(member->world, item, &change->before);
    LwwWrite *won = write_in(member->world, item, &change->after);

    if (won == lost || won == NULL) {
        return;
    }
    check_return(member, sim_lww_copy(item, member)->latest, won);
    if (lost == NULL || lost->removed.wall_ms != 0 || orr_id_is_none(&lost->stamp.node) ||
        may_know(won, lost)) {
        return;
    }
    if (agrees(won, lost)) {
        lost->agreed_with = true;
    } else if (!lost->dropped && !lost->has_child && !lost->agreed_with) {
        g_ptr_array_add(member->world->judge->lww->unlisted, lost);
    }
}

/* The write stays the same. Its ancestors whose stamps were too late are gone with them. */
static void
on_restamped(LwwMember *member, LwwItem *item, const OrrLwwChange *change)
{
    LwwWrite *write = write_in(member->world, item, &change->before);
    LwwCopy *copy = sim_lww_copy(item, member);

    item->written_ns = member->world->now_ns;
    copy->expiry = change->after.expiry;
    if (write == NULL) {
        return;
    }
    write->stamp = change->after.write.stamp;
    write->removed = change->after.write.removed;
    for (const LwwWrite *old = write->parent; sim_lww_order(old, write) > 0;
         old = old->parent) {
        lww_write_at(item, old->index)->outdated = true;
    }
}

static void
on_change(void *context, const OrrLwwChange *change)
{
    LwwMember *member = context;
    LwwItem *item = get_item(member, &change->name);
    LwwWrite *dropped;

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
        member->last = (OrrStamp){0}; /* refused stamps are void */
        break;
    case ORR_LWW_DROPPED:
        dropped = write_in(member->world, item, &change->before);
        if (dropped != NULL && !is_written(&change->after.write)) {
            dropped->dropped = true;
        }
        break;
    }
    hold(member, item, &change->after);
}

/* ---- lists of conflicts */

/* The write that a side of a conflict names, if there was one with this stamp and value. */
static LwwWrite *
write_of_side(const LwwItem *item, const OrrConflictSide *side)
{
    for (guint i = item->writes->len; i-- > 0;) {
        LwwWrite *write = lww_write_at(item, i);

        if (write->stamp.wall_ms == side->stamp.wall_ms &&
            same_stamp(&write->stamp, &side->stamp) &&
            write->number == number_in(side->kind, side->value)) {
            return write;
        }
    }
    return NULL;
}

static void
check_listed(LwwMember *member, const OrrConflict *conflict)
{
    SimWorld *world = member->world;
    bool by_field =
        conflict->is_field && world->scenario->settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD;
    OrrLwwName name = {orr_slot_of_key(by_field ? conflict->field : conflict->key),
                       conflict->is_field, conflict->key, conflict->field};
    LwwItem *item = get_item(member, &name);
    LwwWrite *lost = write_of_side(item, &conflict->lost);
    const LwwWrite *won = write_of_side(item, &conflict->won);
    LwwConflict entry = {world->now_ns,
                         conflict->lost.stamp.wall_ms == conflict->won.stamp.wall_ms &&
                             conflict->lost.stamp.logical == conflict->won.stamp.logical};
    const char *fault = lost == NULL || won == NULL     ? "one of the writes never happened"
                        : sim_lww_order(won, lost) <= 0 ? "the loser is the later one"
                        : sim_lww_descends(won, lost) && !lost->dropped
                            ? "the winner knew the loser"
                            : NULL;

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
check_conflicts(LwwMember *member)
{
    GPtrArray *unlisted = member->world->judge->lww->unlisted;
    const OrrConflicts *list = orr_lww_conflicts(member->machine);
    uint64_t total = orr_conflicts_total(list);
    uint64_t first = total - orr_conflicts_count(list);

    for (uint64_t number = MAX(member->conflicts, first); number < total; number++) {
        OrrConflict conflict = orr_conflicts_get(list, number - first);

        check_listed(member, &conflict);
    }
    member->conflicts = total;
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

    hold(member, get_item(member, name), value);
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
    member->last = (OrrStamp){0};
    member->conflicts = orr_conflicts_total(orr_lww_conflicts(member->machine));
    member->counted = (OrrLwwView){0};
    member->changed = true;
    orr_lww_slot_items(member->machine, 0, ORR_SLOT_COUNT - 1, on_found, member);
}

void
sim_lww_on_step(SimWorld *world, SimHost *host)
{
    OrrLww *machine = orr_node_lww(host->node);
    LwwMember *member;

    if (machine == NULL) {
        return;
    }
    if (world->judge->lww == NULL) {
        world->judge->lww = lww_new(world);
    }
    member = &world->judge->lww->members[host->index];
    member->machine = machine;
    if (!orr_lww_watch(machine, on_change, member)) {
        begin_watching(member, host);
    }
    check_conflicts(member);
}
