/* model_merge.c - the rules of docs/lww.md: which data may a member have after these writes?
 *
 * The model does not merge. For each string or field it searches for an explanation: one write
 * of a value that nothing has surely replaced, plus some increments, such that every other
 * write that the member has received may be gone for a reason. Where the page leaves the result
 * open, or the model cannot know the order, each possible result passes.
 */
#include "model_merge.h"

#define OPEN_INCREMENTS_MAX 12u /* with more that may or may not count, any sum passes */
#define NO_WRITE MODEL_WINDOW_MAX

static const ModelText NO_NAME;

/* The writes of one string or field. */
typedef struct Item {
    const ModelWindow *window;
    const ModelText *name;
    const ModelItem *found; /* or NULL */
    uint64_t puts;
    uint64_t adds;
    uint64_t deletes;   /* also writes of the whole key that leave the item out */
    uint64_t may_go;    /* puts and adds that a delete, a deadline or eviction may have taken */
    uint64_t must_go;   /* those that the member cannot have any more */
    bool has_split_sum; /* a part of the sum in the base may be gone */
} Item;

/* ---- one item */

/* A delete of a hash touches only the fields that its member has. */
static bool
surely_touches(const Item *item, unsigned index)
{
    const ModelWrite *write = item->window->writes[index];

    return !is_whole(write) || item->name->size == 0 || has(item->puts, index) ||
           sim_model_item(&write->before, item->name) != NULL;
}

static bool
may_replace(const Item *item, unsigned later, unsigned earlier)
{
    const ModelWindow *window = item->window;

    if (later == earlier || knew(window, earlier, later)) {
        return false;
    }
    if (!surely_touches(item, later) && !window->may_hide && !knew(window, later, earlier)) {
        return false;
    }
    if (has(item->adds, earlier)) { /* only the increments that it may have known */
        return later > earlier || window->is_cache;
    }
    return !is_later(window, earlier, later);
}

/* The writer of `later` had evicted a sum to which its member has added concurrently. The
 * others may learn only from that writer's answer that the sum is gone. */
static bool
awaits_answer_of_evicting(const Item *item, unsigned later, unsigned earlier)
{
    const ModelWindow *window = item->window;

    bool is_sum = earlier > 0 ? has(item->adds, earlier) : window->sight->key->has_counted;

    if (!window->is_cache || window->is_settled || !is_sum ||
        sim_model_item(&window->writes[later]->before, item->name) != NULL) {
        return false;
    }
    for (unsigned i = earlier + 1; i < window->count; i++) {
        if (has(item->adds, i) &&
            (earlier == 0 || window->writes[i]->host == window->writes[earlier]->host) &&
            !knew(window, later, i) && !knew(window, i, later)) {
            return true;
        }
    }
    return false;
}

static bool
must_replace(const Item *item, unsigned later, unsigned earlier, bool may_expire)
{
    const ModelWindow *window = item->window;

    if (awaits_answer_of_evicting(item, later, earlier)) {
        return false;
    }
    /* Another write has removed the field there, or a deadline. The answer by which a writer
     * applies rule 4 is no write of a client, so the model cannot tell who has received it. */
    if (!surely_touches(item, later)) {
        return knew(window, later, earlier) && (~window->known & (bit(later) - 1)) == 0 &&
               (!may_expire || window->is_settled);
    }
    return knew(window, later, earlier) || (has(item->puts, earlier) && window->keeps_deletes &&
                                            is_later(window, later, earlier));
}

static void
note_split_sum(Item *item, int64_t deadline_ms)
{
    const ModelWindow *window = item->window;

    for (unsigned i = 1; i < window->count; i++) {
        const ModelWrite *write = window->writes[i];

        item->has_split_sum |= has(item->adds, i) &&
                               write->clock_ms + window->slack_ms >= deadline_ms &&
                               sim_model_item(&write->before, item->name) != NULL;
    }
}

/* A member's increments stay one sum, also if the counter was deleted between them. */
static bool
continues_sum(const Item *item, const ModelWrite *write)
{
    const GPtrArray *writes = item->window->sight->key->writes;

    for (guint i = 0; i < writes->len; i++) {
        const ModelWrite *earlier = model_write_at(writes, i);

        if (earlier->at_ns < write->at_ns && earlier->host == write->host &&
            earlier->effect.act == MODEL_ADDS && names(earlier, item->name)) {
            return true;
        }
    }
    return sim_model_item(&write->before, item->name) != NULL;
}

/* True if the judged member is a cache that lacks the counter, and may have heard of this
 * increment only from a member that was being filled or rebuilt. */
static bool
may_stay_evicted(const Item *item, const ModelWrite *write)
{
    const ModelHost *judged = item->window->sight->host;
    bool has_rebuilt_mate = false;

    for (uint32_t i = 0; i < judged->model->world->host_count; i++) {
        const ModelHost *mate = &judged->model->hosts[i];

        has_rebuilt_mate |= mate->shard == judged->shard &&
                            MAX(mate->rebuilt_ns, mate->wiped_ns) >= write->at_ns;
    }
    return has_rebuilt_mate && item->found == NULL &&
           judged->host->config.settings.maxmemory > 0;
}

/* A cache that is rebuilt forgets a counter to which it had added before, if its source has
 * evicted that, or seen it end. An increment with a new stamp no longer tells when it began.
 * It also forgets its own copy of an evicted counter that another member has continued. */
static bool
may_be_forgotten(const Item *item, unsigned index)
{
    const ModelWrite *write = item->window->writes[index];
    const ModelSight *sight = item->window->sight;
    const ModelHost *hosts = sight->host->model->hosts;

    return item->window->is_cache && has(item->adds, index) &&
           (hosts[write->host].rebuilt_ns >= write->at_ns ||
            ((sight->host->rebuilt_ns >= write->at_ns || may_stay_evicted(item, write)) &&
             sight->key->evicted_ns >= 0)) &&
           (continues_sum(item, write) || !item->window->trusts_clocks);
}

/* A write after the deadline deletes the old life. In a cache, that delete can take concurrent
 * increments to a counter that its member had evicted. */
static bool
may_end_with_evicted(const Item *item, unsigned index)
{
    const ModelWindow *window = item->window;

    if (!window->is_cache || !has(item->adds, index) || window->sight->key->gone_ns == 0 ||
        !sim_model_has_passed_deadline(window, NULL)) {
        return false;
    }
    for (unsigned i = 1; i < window->count; i++) {
        if (i != index && has(item->adds | item->puts, i) && !knew(window, i, index) &&
            !knew(window, index, i) && window->writes[i]->before.count == 0) {
            return true;
        }
    }
    return false;
}

/* A member of a cache that has the expiry of a hash and none of its fields takes these for
 * evicted. Its new field replaces them, also if they were only overtaken by that expiry. */
static bool
may_be_overtaken(const Item *item, unsigned index)
{
    const ModelWindow *window = item->window;

    for (unsigned expiry = index + 1;
         window->is_cache && item->name->size > 0 && expiry < window->count; expiry++) {
        for (unsigned i = expiry + 1; i < window->count; i++) {
            const ModelWrite *write = window->writes[i];

            if (window->writes[expiry]->after.deadline_ms != 0 && knew(window, expiry, index) &&
                knew(window, i, expiry) && !knew(window, i, index) &&
                write->before.count == 0 && write->after.type == MODEL_HASH) {
                return true;
            }
        }
    }
    return false;
}

/* In a cache the delete of a whole hash takes its old fields at once. A repair may bring that
 * part of a RENAME before the new fields. */
static bool
may_lack_new_field(const Item *item, unsigned index)
{
    const ModelWindow *window = item->window;

    return window->is_cache && item->name->size > 0 && !has(window->known, index) &&
           is_whole(window->writes[index]);
}

/* The delete of a spread hash in a cache also takes the concurrent writes to its other parts
 * that have an earlier stamp. With a slow clock, these can come after it. */
static bool
may_precede_blind_delete(const ModelWindow *window, unsigned index)
{
    const ModelKey *first = sim_model_key(window->sight->host, window->sight->key->name);
    const ModelWrite *write = window->writes[index];

    return first != window->sight->key && first->blind_ms != 0 &&
           (index > 0 ? write->stamp.wall_ms : write->clock_ms - window->slack_ms) <=
               first->blind_ms;
}

/* That delete also takes the concurrent increments that continue an older sum. So does a flush,
 * which is no write of the key, and may be under way when the members agree on a base. */
static bool
may_span_blind_delete(const Item *item, unsigned index)
{
    const ModelSight *sight = item->window->sight;
    const ModelKey *first = sim_model_key(sight->host, sight->key->name);
    const ModelWrite *write = item->window->writes[index];
    bool meets_delete = first != sight->key && first->blind_ms != 0 &&
                        (write->lacked_blind || write->at_ns <= first->blind_ns);
    bool meets_flush = sight->key->flushed_ns > 0 &&
                       sight->key->flushed_ns + ORR_NS_PER_S >= sight->key->based_ns;

    return (meets_delete || meets_flush) && has(item->adds, index) &&
           continues_sum(item, write);
}

static void
find_fate(Item *item, unsigned index)
{
    const ModelWindow *window = item->window;
    const ModelText *field = item->name->size > 0 ? item->name : NULL;
    int64_t deadline_ms =
        MIN(sim_model_may_expire_at(window, index, NULL),
            field != NULL ? sim_model_may_expire_at(window, index, field) : INT64_MAX);
    bool is_evicted =
        window->sight->key->evicted_ns >= (index > 0 ? window->writes[index]->at_ns : 0);
    uint64_t removers = has(item->adds, index) ? item->deletes | item->puts : item->deletes;

    if (deadline_ms != INT64_MAX || is_evicted || may_be_forgotten(item, index) ||
        may_end_with_evicted(item, index) || may_precede_blind_delete(window, index) ||
        may_span_blind_delete(item, index) || may_be_overtaken(item, index)) {
        item->may_go |= bit(index);
    }
    if (index == 0 && window->sight->key->has_counted) {
        item->has_split_sum = is_evicted;
        note_split_sum(item, deadline_ms);
    }
    if (sim_model_must_expire(window, index, NULL) ||
        (field != NULL && sim_model_must_expire(window, index, field))) {
        item->must_go |= bit(index);
    }
    for (unsigned i = 1; i < window->count; i++) {
        if ((has(removers, i) || may_lack_new_field(item, i)) && may_replace(item, i, index)) {
            item->may_go |= bit(index);
        }
        /* The delete of a hash may overtake that of a field, and takes only the sums that ended
         * before it. */
        item->has_split_sum |=
            index == 0 && window->sight->key->has_counted && may_lack_new_field(item, i);
        if (has((item->deletes | item->puts) & window->known, i) &&
            must_replace(item, i, index, deadline_ms != INT64_MAX)) {
            item->must_go |= bit(index);
        }
    }
}

static Item
read_item(const ModelWindow *window, const ModelText *name)
{
    Item item = {window, name, sim_model_item(window->visible, name), .puts = 0};

    for (unsigned i = 0; i < window->count; i++) {
        const ModelWrite *write = window->writes[i];

        if (write->effect.act == MODEL_ADDS && names(write, name)) {
            item.adds |= bit(i);
        } else if (replaces(write, name) && sim_model_item(&write->after, name) != NULL) {
            item.puts |= bit(i);
        } else if (replaces(write, name)) {
            item.deletes |= bit(i);
        }
    }
    for (unsigned i = 0; i < window->count; i++) {
        if (has(item.puts | item.adds, i)) {
            find_fate(&item, i);
        }
    }
    return item;
}

/* The values that the member has received and cannot have lost, if it has that of `kept`. */
static uint64_t
missing_puts(const Item *item, unsigned kept)
{
    uint64_t explained = (item->may_go | bit(kept)) & item->puts;
    uint64_t before = 0;

    while (explained != before) {
        before = explained;
        for (unsigned earlier = 0; earlier < item->window->count; earlier++) {
            for (unsigned i = 0;
                 has(item->puts & ~explained, earlier) && i < item->window->count; i++) {
                explained |=
                    has(explained, i) && may_replace(item, i, earlier) ? bit(earlier) : 0;
            }
        }
    }
    return item->puts & item->window->known & ~explained;
}

static uint64_t
certain_adds(const Item *item)
{
    return item->adds & item->window->known & ~item->may_go & ~item->must_go;
}

/* Sums wrap around, as counters do. */
static uint64_t
sum_of(const ModelWindow *window, uint64_t adds)
{
    uint64_t sum = 0;

    for (; adds != 0; adds &= adds - 1) {
        sum += (uint64_t)window->writes[__builtin_ctzll(adds)]->effect.amount;
    }
    return sum;
}

static bool
explains_value(const Item *item, unsigned kept)
{
    const ModelItem *put = kept != NO_WRITE
                               ? sim_model_item(&item->window->writes[kept]->after, item->name)
                               : NULL;
    uint64_t open = item->adds & ~item->must_go & ~certain_adds(item);
    uint64_t some = 0;
    int64_t start = 0;
    int64_t count;

    if (item->found == NULL) {
        return put == NULL && certain_adds(item) == 0;
    }
    if (put != NULL && certain_adds(item) == 0 &&
        sim_model_same_text(&put->value, &item->found->value)) {
        return true;
    }
    if (put != NULL && !sim_model_number(&put->value, &start)) {
        return item->adds != 0; /* the page does not say what increments do to a text */
    }
    if (!sim_model_number(&item->found->value, &count)) {
        return false;
    }
    if ((unsigned)__builtin_popcountll(open) > OPEN_INCREMENTS_MAX ||
        (kept == 0 && item->has_split_sum)) {
        return true;
    }
    do { /* through all subsets */
        if ((put != NULL || (some | certain_adds(item)) != 0) &&
            (uint64_t)start + sum_of(item->window, some | certain_adds(item)) ==
                (uint64_t)count) {
            return true;
        }
        some = (some - open) & open;
    } while (some != 0);
    return false;
}

static bool
is_explained(const Item *item)
{
    if (item->found != NULL && item->window->may_revive) {
        return true;
    }
    for (unsigned i = item->window->count; i-- > 0;) {
        if (has(item->puts & ~item->must_go, i) && explains_value(item, i) &&
            missing_puts(item, i) == 0) {
            return true;
        }
    }
    return explains_value(item, NO_WRITE) && missing_puts(item, NO_WRITE) == 0;
}

/* ---- notes */

static void
fail(const ModelWindow *window, const char *what, const ModelText *field)
{
    g_autofree char *writes = sim_model_name_window(window);
    g_autoptr(GString) about = g_string_new(NULL);

    if (field != NULL && field->size > 0) {
        g_string_append(about, " in field ");
        sim_model_show_text(about, field);
    }
    sim_model_fail(window->sight, what, "expected%s a merge of %s", about->str, writes);
}

static const char *
name_fault(const Item *item)
{
    if (item->found == NULL) {
        return "lww loses a write";
    }
    if (item->adds != 0 || item->window->sight->key->has_counted) {
        return "lww counts wrong";
    }
    for (unsigned i = 0; i < item->window->count; i++) {
        if (has(item->puts, i) && explains_value(item, i)) {
            return has(item->must_go, i) ? "lww shows a value that is over"
                                         : "lww loses a write";
        }
    }
    return "no write gave this data";
}

/* ---- conflicts */

static bool
has_value(const ModelData *data, const ModelText *name, const ModelItem *value)
{
    const ModelItem *item = sim_model_item(data, name);

    return item != NULL && sim_model_same_text(&item->value, &value->value);
}

/* True if the value of this write is gone, and only a write that never found it explains that.
 * A rebuild drops such a value without seeing the winner, and the delete of a cache also
 * replaces the fields, or their values, that its member lacks. */
static bool
has_lost_conflict(const Item *item, unsigned index, const ModelItem *value)
{
    const ModelWindow *window = item->window;
    const ModelWrite *write = window->writes[index];

    for (unsigned i = 1; i < window->count; i++) {
        if ((i > index && has(item->puts | item->deletes, i) &&
             has_value(&window->writes[i]->before, item->name, value)) ||
            (window->is_cache && i != index && is_whole(window->writes[i]) &&
             item->name->size > 0)) {
            return false;
        }
    }
    return !has_value(window->visible, item->name, value) &&
           !may_precede_blind_delete(window, index) &&
           window->sight->host->model->hosts[write->host].rebuilt_ns < write->at_ns;
}

/* Expired and evicted data is not listed, and increments hide the value that a write found. */
static void
check_conflicts(const Item *item)
{
    const ModelWindow *window = item->window;
    const ModelKey *key = window->sight->key;

    if (!window->is_settled || !window->trusts_clocks || key->gone_ns > 0 || key->has_counted ||
        sim_model_has_passed_deadline(window, item->name->size > 0 ? item->name : NULL)) {
        return;
    }
    for (unsigned i = 1; i < window->count; i++) {
        const ModelWrite *write = window->writes[i];
        const ModelItem *value = sim_model_item(&write->after, item->name);

        if (has(item->puts, i) && !has(write->listed, (unsigned)(value - write->after.items)) &&
            has_lost_conflict(item, i, value)) {
            fail(window, "a conflict is in no list", item->name);
        }
    }
}

/* ---- the key */

static void
check_item(const ModelWindow *window, const ModelText *name)
{
    Item item = read_item(window, name);

    if (!is_explained(&item)) {
        fail(window, name_fault(&item), name);
    } else if (item.found != NULL && name->size > 0 && window->trusts_clocks &&
               !sim_model_explains_deadline(window, name)) {
        fail(window, "lww has a wrong expiry", name);
    }
    check_conflicts(&item);
}

/* Collects the name of each item once. Returns false if there are too many. */
static bool
add_names(ModelData *all, const ModelData *data)
{
    for (uint32_t i = 0; i < data->count && all->count <= MODEL_FIELDS_MAX; i++) {
        sim_model_put(all, &data->items[i].name);
    }
    return all->count <= MODEL_FIELDS_MAX;
}

void
sim_model_merge_check(const ModelWindow *window)
{
    ModelDraft all;
    bool fits;

    sim_model_draft(&all, &(ModelData){0});
    fits = add_names(&all.data, window->visible);
    for (unsigned i = 0; i < window->count && fits; i++) {
        fits = add_names(&all.data, &window->writes[i]->after);
    }
    /* The model does not judge a key that was a string and a hash since its base. */
    if (!fits || (all.data.count > 1 && sim_model_item(&all.data, &NO_NAME) != NULL)) {
        return;
    }
    for (uint32_t i = 0; i < all.data.count; i++) {
        check_item(window, &all.room[i].name);
    }
    if (window->visible->type != MODEL_NONE && window->trusts_clocks &&
        !sim_model_explains_deadline(window, NULL)) {
        fail(window, "lww has a wrong expiry", NULL);
    }
}
