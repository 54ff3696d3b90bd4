/* The trees of writes (lww_judge.h), and the copies that members hold. */
#include "lww_state.h"
#include "client.h"

#define ORDER(a, b) (((a) > (b)) - ((a) < (b)))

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

gboolean
sim_lww_same_stamp(gconstpointer a, gconstpointer b)
{
    return sim_lww_order_stamps(a, b) == 0;
}

SimLww *
sim_lww_new(SimWorld *world)
{
    SimLww *self = g_new0(SimLww, 1);

    self->members = g_new0(LwwMember, world->host_count);
    for (uint32_t i = 0; i < world->host_count; i++) {
        self->members[i] = (LwwMember){.world = world, .host = i};
    }
    self->items = g_ptr_array_new_with_free_func(free_item);
    self->by_name = g_hash_table_new(hash_item, same_item);
    self->stamps = g_hash_table_new_full(hash_stamp, sim_lww_same_stamp, g_free, NULL);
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

bool
sim_lww_ran_since(const SimWorld *world, uint32_t host, OrrTime since_ns)
{
    return sim_lww_is_used(world) && world->judge->lww->members[host].stepped_ns >= since_ns;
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

LwwItem *
sim_lww_get_item(const LwwMember *member, const OrrLwwName *name)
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
        const LwwWrite *former =
            sim_lww_order(copy->latest, copy->former) > 0 ? copy->latest : copy->former;

        *copy = (LwwCopy){.host = member->host, .life = member->life, .former = former};
    }
    return copy;
}

bool
sim_lww_is_written(const OrrWrite *write)
{
    return write->stamp.wall_ms != 0 || write->removed.wall_ms != 0;
}

static LwwWrite *
find_write(const LwwItem *item, const OrrWrite *wanted)
{
    for (guint i = sim_lww_is_written(wanted) ? item->writes->len : 0; i-- > 0;) {
        LwwWrite *write = lww_write_at(item, i);

        if (write->stamp.wall_ms == wanted->stamp.wall_ms &&
            sim_lww_same_stamp(&write->stamp, &wanted->stamp) &&
            sim_lww_same_stamp(&write->removed, &wanted->removed)) {
            return write;
        }
    }
    return NULL;
}

uint32_t
sim_lww_number_in(OrrWriteKind kind, OrrBytes value)
{
    return kind == ORR_WRITE_DELETE ? 0 : sim_client_number_of_value(value);
}

LwwWrite *
sim_lww_add_write(const SimWorld *world, LwwItem *item, const OrrWrite *made)
{
    LwwWrite *write = g_new(LwwWrite, 1);

    *write = (LwwWrite){.item = item,
                        .index = item->writes->len,
                        .stamp = made->stamp,
                        .removed = made->removed,
                        .at_ns = world->now_ns,
                        .number = sim_lww_number_in(made->kind, made->bytes),
                        .expire_ms = made->expire_ms,
                        .is_delete = made->kind == ORR_WRITE_DELETE};
    g_ptr_array_add(item->writes, write);
    return write;
}

LwwWrite *
sim_lww_write_in(const SimWorld *world, LwwItem *item, const OrrVersioned *value)
{
    LwwWrite *write = find_write(item, &value->write);

    if (write == NULL && sim_lww_is_written(&value->write)) {
        write = sim_lww_add_write(world, item, &value->write);
        write->unseen = true;
    }
    return write;
}

void
sim_lww_hold(LwwMember *member, LwwItem *item, const OrrVersioned *value)
{
    LwwWrite *write = sim_lww_write_in(member->world, item, value);
    LwwCopy *copy = sim_lww_copy(item, member);

    if (write != NULL) {
        write->has_spread |= write->writer != member || write->life != member->life;
    }
    copy->held = write != NULL ? write : copy->held;
    item->last_held = write != NULL && write->removed.wall_ms == 0 ? write : item->last_held;
    copy->latest = sim_lww_order(write, copy->latest) > 0 ? write : copy->latest;
    if (sim_lww_order_stamps(&value->expiry.stamp, &copy->expiry.stamp) > 0) {
        copy->expiry = value->expiry;
    }
    item->expires |= value->expiry.expire_ms != 0;
    for (size_t i = 0; i < value->share_count; i++) {
        item->counts |= value->shares[i].count > 0; /* Any other share is only a note. */
    }
    item->equal_in = 0;
    member->changed = true;
}
