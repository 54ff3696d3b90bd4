/* model_async.c - the data of a shard with one primary.
 *
 * The writes of a key form a tree: the parent of a write is the one whose result it found. A
 * primary must have the result of the tip. If it has that of another write, all writes from the
 * tip up to the common ancestor are lost, and each needs an excuse (model_loss.c).
 *
 *     1 --- 2 --- 3 --- 4       The tip was 4. The new primary has 2, so 3 and 4 are lost.
 *            `--- 5             It then executes 5.
 */
#include "model_state.h"

#include "data/replication_kind.h"

#include <orrery/lww.h>

bool
sim_model_is_result(const SimModel *model, const ModelWrite *write, const ModelData *data)
{
    int64_t peak_ms;
    ModelDraft rest;

    if (sim_model_same(&write->after, data, 0)) {
        return true;
    }
    if (write->after.count <= data->count) {
        return false;
    }
    peak_ms = sim_model_peak_ms(model, write->at_ns);
    if (data->count == 0 && write->after.deadline_ms != 0 &&
        write->after.deadline_ms <= peak_ms) {
        return true;
    }
    sim_model_draft(&rest, &write->after);
    for (uint32_t i = 0; i < write->after.count; i++) {
        const ModelItem *item = &write->after.items[i];

        if (item->deadline_ms != 0 && item->deadline_ms <= peak_ms &&
            sim_model_item(data, &item->name) == NULL) {
            sim_model_remove(&rest.data, &item->name);
        }
    }
    return sim_model_same(&rest.data, data, 0);
}

static const ModelWrite *
common_ancestor(const ModelWrite *a, const ModelWrite *b)
{
    while (a != b) {
        if (a->depth > b->depth) {
            a = a->parent;
        } else {
            b = b->parent;
        }
    }
    return a;
}

/* A cache may lose anything when a key changes hands, or its node starts again. The model may
 * notice that only when the node has got another setting. */
static bool
cache_may_lose(const ModelSight *sight)
{
    const ModelHost *host = sight->host;
    const ModelKey *key = sight->key;
    bool is_cache = orr_replication_kind(&host->host->config.settings)->may_lose_data;

    if (key->was_at_new_cache) {
        return true;
    }
    if (key->seen_at != host->host->index) {
        return is_cache || (host->cache_term > 0 && key->tip->at_ns <= host->cache_term_ns);
    }
    return is_cache ? key->seen_in != host->term : key->seen_in < host->cache_term;
}

static bool
moves_to(const SimHost *source, uint16_t slot, const ModelHost *target)
{
    OrrSlotView view;

    if (!sim_host_lives(source) || source->node == NULL || sim_host_slotmap(source) == NULL) {
        return false;
    }
    view = orr_slotmap_get(sim_host_slotmap(source), slot);
    return view.state == ORR_SLOT_MIGRATING &&
           sim_roster_index(target->model->world->names, SIM_ROSTER_SHARD, &view.peer) ==
               target->shard;
}

/* A key may have moved to this host's shard unseen. */
static void
mark_imported_keys(const ModelHost *host)
{
    const SimModel *model = host->model;

    for (guint i = 0; i < model->keys->len; i++) {
        ModelKey *key = g_ptr_array_index(model->keys, i);

        for (unsigned source = 0; source < model->world->host_count; source++) {
            key->was_at_new_cache |= moves_to(model->hosts[source].host, key->slot, host);
        }
    }
}

/* The slot of a key may move on to a node that is no cache before the model looks again. */
static void
mark_keys_of_cache(const ModelHost *host, const OrrNodeView *view)
{
    const SimModel *model = host->model;

    for (guint i = 0; i < model->keys->len; i++) {
        ModelKey *key = g_ptr_array_index(model->keys, i);
        OrrSlotView slot = orr_slotmap_get(sim_host_slotmap(host->host), key->slot);

        key->was_at_new_cache |=
            orr_id_equal(&slot.shard, &view->shard) &&
            (key->seen_at != host->host->index || key->seen_in < host->start_term);
    }
}

void
sim_model_note_cache(ModelHost *host, const OrrNodeView *view)
{
    bool is_cache = orr_replication_kind(&host->host->config.settings)->may_lose_data;

    if (host->cache_term != host->term && (is_cache || host->has_cache_data)) {
        host->cache_term = host->term;
        host->cache_term_ns = host->model->world->now_ns;
        if (view->role == ORR_ROLE_PRIMARY) {
            mark_keys_of_cache(host, view);
        }
    }
    if (is_cache && host->takes_writes && !view->serving) {
        mark_imported_keys(host);
    }
    /* Another setting promises nothing before the node has run with it. */
    host->has_cache_data = is_cache || (host->has_cache_data && !view->serving &&
                                        !view->merging && view->role == ORR_ROLE_PRIMARY);
}

void
sim_model_begin_term(ModelHost *host)
{
    host->start_term = ++host->term;
    host->start_term_ns = host->model->world->now_ns;
    if (orr_replication_kind(&host->host->config.settings)->may_lose_data) {
        mark_imported_keys(host);
    }
}

/* The latest write that is lost without an excuse if the key has the result of `kept`. */
static const ModelWrite *
find_unexcused(const ModelSight *sight, const ModelWrite *kept)
{
    const ModelWrite *fork = common_ancestor(sight->key->tip, kept);

    for (const ModelWrite *lost = sight->key->tip; lost != fork; lost = lost->parent) {
        if (sim_model_risk(lost) == MODEL_SAFE) {
            return lost;
        }
    }
    return NULL;
}

/* True if the writer has been the primary of its shard without a break since the write, and no
 * power cut has come too soon after it. */
static bool
has_stayed_with_writer(const SimModel *model, const ModelWrite *write)
{
    const ModelHost *writer = &model->hosts[write->host];

    return !write->merges && !write->disk_failed && writer->start_term_ns < write->at_ns &&
           writer->host->node != NULL && writer->host->view.role == ORR_ROLE_PRIMARY &&
           writer->shard == write->shard;
}

/* A cache may lose a key. But it must not show a value that another shard has replaced or
 * deleted. Returns such a write after the one at `index`. */
static const ModelWrite *
find_foreign_successor(const ModelSight *sight, guint index)
{
    const GPtrArray *writes = sight->key->writes;

    for (guint i = index + 1; i < writes->len && sight->found->type != MODEL_NONE; i++) {
        const ModelWrite *later = model_write_at(writes, i);

        if (later->host != SIM_NONE && later->by_owner && later->effect.act != MODEL_EVICTS &&
            later->shard != sight->host->shard &&
            has_stayed_with_writer(sight->host->model, later)) {
            return later;
        }
    }
    return NULL;
}

/* The writes of one command or transaction are lost together. */
static void
check_group(const ModelSight *sight, const ModelWrite *lost)
{
    const SimModel *model = sight->host->model;

    for (guint i = lost->group;
         lost->group != 0 && i <= model->writes->len &&
         (i <= lost->number || model_write_at(model->writes, i - 1)->group == lost->group);
         i++) {
        const ModelWrite *other = model_write_at(model->writes, i - 1);

        if (other->group == lost->group && other->key != lost->key &&
            sim_model_surely_has(sight->host, other)) {
            g_autofree char *gone = sim_model_name_write(model, lost);

            sim_model_fail(sight, "a transaction is torn", "expected %s, since %s has its part",
                           gone, (const char *)other->key->name.data);
        }
    }
}

static void
move_tip(const ModelSight *sight, ModelWrite *kept, bool is_cache)
{
    ModelKey *key = sight->key;
    const ModelWrite *fork = common_ancestor(key->tip, kept);

    for (ModelWrite *lost = key->tip; lost != fork; lost = lost->parent) {
        /* Keys move one by one, so a lost or failed disk at one end takes only some of them. */
        bool was_separated =
            (lost->is_wiped || lost->disk_failed) && lost->shard != sight->host->shard;

        lost->undone = !is_cache;
        if (!is_cache && !lost->merges && lost->risk != MODEL_AT_RISK && !was_separated) {
            check_group(sight, lost);
        }
    }
    for (ModelWrite *back = kept; back != fork; back = back->parent) {
        back->undone = false;
    }
    key->tip = kept;
}

static void
fail_lost(const ModelSight *sight, const ModelWrite *lost)
{
    const ModelWrite *tip = sight->key->tip;
    g_autofree char *expected = sim_model_name_data(&tip->after, sight->now_ms);
    g_autofree char *write = sim_model_name_write(sight->host->model, lost);

    sim_model_fail(sight,
                   tip->after.type == MODEL_NONE      ? "a deleted key is back"
                   : sight->found->type == MODEL_NONE ? "a key is lost"
                                                      : "a write is lost",
                   "expected %s; no fault explains the loss of %s", expected, write);
}

/* True if the field is as `last` or one of its ancestors down to `first` has left it. */
static bool
has_field_of(const ModelData *found, const ModelText *name, const ModelWrite *first,
             const ModelWrite *last)
{
    const ModelItem *item = sim_model_item(found, name);

    for (const ModelWrite *write = last; write != first->parent; write = write->parent) {
        const ModelItem *other = sim_model_item(&write->after, name);

        if (item == NULL ? other == NULL
                         : other != NULL && sim_model_same_text(&item->value, &other->value)) {
            return true;
        }
    }
    return false;
}

/* A successor has begun lww without the last async writes, which a rebuild now brings field by
 * field. Returns the write before them if that explains the hash, or else NULL. */
static ModelWrite *
find_partly_merged(const ModelSight *sight)
{
    const OrrLww *machine = orr_node_lww(sight->host->host->node);
    ModelWrite *last = model_write_at(sight->key->writes, sight->key->writes->len - 1);
    ModelWrite *first = last;
    bool fits = machine != NULL && sight->found->type == MODEL_HASH && sight->command != NULL;

    while (first->risk == MODEL_AT_RISK && first->parent != NULL) {
        first = first->parent;
    }
    for (uint32_t i = 0; fits && i < sight->found->count; i++) {
        fits = has_field_of(sight->found, &sight->found->items[i].name, first, last);
    }
    for (uint32_t i = 0; fits && i < last->after.count; i++) {
        fits = has_field_of(sight->found, &last->after.items[i].name, first, last);
    }
    return fits && first != last ? first : NULL;
}

/* A move brings a hash field by field. So a successor that may lack the whole key, and was
 * catching up with that move, may have some of its fields. */
static bool
is_partly_imported(const ModelSight *sight)
{
    const ModelKey *key = sight->key;
    const ModelWrite *start = model_write_at(key->writes, 0);
    const ModelWrite *exported = key->tip;
    uint64_t version = orr_slotmap_get(sim_host_slotmap(sight->host->host), key->slot).version;
    bool fits = sight->found->type == MODEL_HASH && find_unexcused(sight, start) == NULL;

    while (exported != start && exported->slot_version >= version) {
        exported = exported->parent;
    }
    for (uint32_t i = 0; fits && i < sight->found->count; i++) {
        fits = has_field_of(sight->found, &sight->found->items[i].name, start, exported);
    }
    return fits;
}

/* Writes can have equal results. The model prefers the one that loses the least. */
static void
explain(const ModelSight *sight)
{
    ModelKey *key = sight->key;
    bool is_cache = cache_may_lose(sight);
    const ModelWrite *unexcused = NULL;
    ModelWrite *best = NULL;
    uint32_t best_depth = 0;

    for (guint i = key->writes->len; i-- > 0;) {
        ModelWrite *kept = model_write_at(key->writes, i);
        const ModelWrite *lost;

        if (!sim_model_is_result(sight->host->model, kept, sight->found)) {
            continue;
        }
        if (!sight->is_primary) {
            return; /* a replica may have any earlier result */
        }
        lost = is_cache ? find_foreign_successor(sight, i) : find_unexcused(sight, kept);
        if (lost != NULL) {
            unexcused = lost;
        } else if (best == NULL || common_ancestor(key->tip, kept)->depth > best_depth) {
            best = kept;
            best_depth = common_ancestor(key->tip, kept)->depth;
        }
    }
    best = best == NULL && sight->is_primary ? find_partly_merged(sight) : best;
    if (best == NULL && key->base > 0 &&
        (!sight->is_primary || is_cache || sim_model_may_lose_base(sight->host->model, key))) {
        key->is_ignored = sight->is_primary; /* it may be any merge of the writes under lww */
    } else if (best != NULL) {
        move_tip(sight, best, is_cache);
    } else if (unexcused != NULL) {
        fail_lost(sight, unexcused);
    } else if (sight->is_primary && is_partly_imported(sight)) {
        key->is_ignored = true;
    } else {
        g_autofree char *expected = sim_model_name_data(&key->tip->after, sight->now_ms);

        sim_model_fail(sight, "no write gave this data", "expected %s", expected);
    }
}

/* Under lww a node logs no removal of an expired value. So it may store that value again after
 * a restart, where no reader sees it. */
static bool
shows_base(const ModelSight *sight)
{
    const ModelWrite *tip = sight->key->tip;
    ModelDraft visible;

    if (tip->host != SIM_NONE || !tip->merges) {
        return false;
    }
    sim_model_draft(&visible, sight->found);
    sim_model_expire(&visible.data, MIN(sight->now_ms, tip->clock_ms));
    return sim_model_is_result(sight->host->model, tip, &visible.data);
}

void
sim_model_async_check(const ModelSight *sight)
{
    ModelKey *key = sight->key;

    if (!sim_model_is_result(sight->host->model, key->tip, sight->found) &&
        !shows_base(sight)) {
        explain(sight);
    }
    if (sight->is_primary) {
        key->seen_at = sight->host->host->index;
        key->seen_in = sight->host->term;
        key->was_at_new_cache = false;
    }
}
