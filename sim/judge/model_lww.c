/* model_lww.c - the writes that the members of an lww shard have yet to agree on.
 *
 * For each key the model keeps a base, which is data that all members have had, and the writes
 * since. It asks a member only which of these it has received; model_merge.c says what data may
 * follow from that. When all members have all writes and equal data, that data is the new base.
 *
 *     async writes --> base --> lww writes --> base --> lww writes --> base --> async writes
 *
 * When its slot has moved, the members of the new shard must have all these writes.
 *
 * A key is adrift, and is not judged until its next base, if a member wrote to it without
 * having the base, if the base may be lost, or if there are more writes than a window holds.
 */
#include "model_lww.h"

#include "data/replication_kind.h"
#include "lww/host.h"

#include <orrery/lww.h>
#include <orrery/slotmap.h>
#include <orrery/slots.h>

#define CLOCK_STEP_MS 2
#define FETCH_NS (2 * ORR_NS_PER_S) /* a write waits this long for an evicted key */

/* False if the slot of the key has moved away from the member's shard, or has yet to come. */
static bool
has_slot(const ModelHost *host, const ModelKey *key)
{
    OrrSlotView slot = orr_slotmap_get(sim_host_slotmap(host->host), key->slot);

    return sim_roster_index(host->model->world->names, SIM_ROSTER_SHARD, &slot.shard) ==
           host->shard;
}

/* ---- what a member has received */

/* Members count a write as received once they have given up waiting for it. */
static bool
may_be_lost(const SimModel *model, const ModelWrite *write)
{
    return sim_model_risk(write) == MODEL_AT_RISK ||
           (write->host != SIM_NONE && !write->has_moved &&
            !is_member(&model->hosts[write->host], write->key));
}

static bool
has_write(const ModelHost *host, const ModelWrite *write)
{
    return !may_be_lost(host->model, write) &&
           (write->has_moved || orr_tap_has_write(host->host->node, &write->stamp));
}

static bool
is_complete(const ModelHost *host)
{
    return host->has_copy && !orr_node_lww_lacks_data(host->host->node);
}

static bool
has_base(const ModelHost *host, const ModelKey *key)
{
    for (guint i = 0; i < key->in_base->len; i++) {
        if (!orr_tap_has_write(host->host->node, &g_array_index(key->in_base, OrrStamp, i))) {
            return false;
        }
    }
    return host->shard == base_of(key)->shard && is_complete(host);
}

/* `has_all`: the shard has left lww since, and its primary has waited for all writes. */
static uint64_t
known_to(const ModelHost *host, const ModelKey *key, bool has_all)
{
    uint64_t known = 1;

    for (guint i = 1; i < MODEL_WINDOW_MAX && key->base + i < key->writes->len; i++) {
        const ModelWrite *write = model_write_at(key->writes, key->base + i);

        if (has_all ? !may_be_lost(host->model, write) : has_write(host, write)) {
            known |= UINT64_C(1) << i;
        }
    }
    return known;
}

/* True if some member has kept its memory and its disk since then, and was up at the key's
 * base. */
static bool
has_survivor(const SimModel *model, const ModelKey *key, OrrTime since_ns)
{
    for (uint32_t i = 0; i < model->world->host_count; i++) {
        const ModelHost *host = &model->hosts[i];

        if (is_member(host, key) && host->has_copy && host->joined_ns <= since_ns &&
            host->host->node != NULL && host->died_ns < since_ns &&
            host->restarted_ns <= key->based_ns) {
            return true;
        }
    }
    return false;
}

bool
sim_model_may_lose_base(const SimModel *model, const ModelKey *key)
{
    for (guint i = 1; i <= key->base; i++) {
        const ModelWrite *write = model_write_at(key->writes, i);

        if (!write->undone && sim_model_risk(write) == MODEL_AT_RISK &&
            (write->risk == MODEL_AT_RISK || !write->merges ||
             !has_survivor(model, key, write->at_ns))) {
            return true;
        }
    }
    return false;
}

static bool
has_former_member(const SimModel *model, const ModelKey *key)
{
    for (uint32_t i = 0; i < model->world->host_count; i++) {
        if (model->hosts[i].shard == base_of(key)->shard && !is_member(&model->hosts[i], key)) {
            return true;
        }
    }
    return false;
}

/* A power cut has taken the base from a member, and those that still had it are forgotten. */
static bool
has_left_with_base(const SimModel *model, const ModelKey *key)
{
    bool is_lacking = false;

    for (uint32_t i = 0; i < model->world->host_count; i++) {
        const ModelHost *host = &model->hosts[i];

        if (is_member(host, key) && machine_of(host) != NULL && is_complete(host)) {
            is_lacking |= !has_base(host, key);
        }
    }
    return is_lacking && has_former_member(model, key);
}

static bool
is_adrift(const SimModel *model, ModelKey *key)
{
    if (key->is_marked) {
        key->is_marked = false;
        key->is_adrift |= sim_model_may_lose_base(model, key);
    }
    return key->is_adrift;
}

bool
sim_model_lacks_write_of_expired(const ModelHost *host, const ModelKey *key, int64_t now_ms)
{
    for (guint i = key->base + 1; key->merges && i < key->writes->len; i++) {
        const ModelWrite *write = model_write_at(key->writes, i);
        ModelAct act = write->effect.act;
        bool has_expired = write->after.deadline_ms != 0 && write->after.deadline_ms <= now_ms;

        if ((act == MODEL_EXPIRES || act == MODEL_EXPIRES_FIELDS ||
             ((act == MODEL_ADDS || act == MODEL_PUTS_FIELDS) && has_expired)) &&
            !has_write(host, write)) {
            return true;
        }
    }
    return false;
}

/* ---- judging one member */

static void
describe_writes(ModelWindow *window, const SimModel *model)
{
    for (unsigned i = 1; i < window->count; i++) {
        const ModelWrite *write = window->writes[i];

        window->has_races |= write->knew != (UINT64_C(1) << i) - 1;
        window->is_settled &= !may_be_lost(model, write);
    }
}

static void
judge(const ModelSight *sight, uint64_t known, bool is_settled)
{
    const SimModel *model = sight->host->model;
    const OrrSettings *settings = &sight->host->host->config.settings;
    const ModelKey *key = sight->key;
    int64_t spread_ms = model->ahead_most_ms - model->ahead_least_ms + CLOCK_STEP_MS;
    bool is_cache = model->has_had_cache;
    ModelDraft visible;
    ModelWindow window = {
        .sight = sight,
        .visible = &visible.data,
        .writes = (ModelWrite *const *)key->writes->pdata + key->base,
        .count = key->writes->len - key->base,
        .known = known,
        /* The clock of a paused member runs on without a step. */
        .peak_ms = MAX(sim_model_peak_ms(model, base_of(key)->at_ns), sight->now_ms),
        .slack_ms = spread_ms,
        .trusts_clocks = spread_ms * ORR_NS_PER_MS < settings->lww_clock_ahead_ns &&
                         model->set_back_ns <= key->based_ns,
        .is_cache = is_cache,
        .keeps_deletes = !is_cache && !model->has_passed_absent_max,
        .may_hide = is_cache || key->has_expired,
        .is_settled = is_settled,
    };

    window.may_revive = !window.trusts_clocks && key->has_expired;
    sim_model_draft(&visible, sight->found);
    sim_model_expire(&visible.data, sight->now_ms);
    if (window.count > 1 || !sim_model_same(&visible.data, &base_of(key)->after, 0)) {
        describe_writes(&window, model);
        sim_model_merge_check(&window);
    }
}

/* ---- a new base */

static void
note_in_base(ModelKey *key, const OrrStamp *stamp)
{
    for (guint i = 0; i < key->in_base->len; i++) {
        OrrStamp *old = &g_array_index(key->in_base, OrrStamp, i);

        if (orr_id_equal(&old->node, &stamp->node) && old->incarnation == stamp->incarnation) {
            *old = *stamp;
            return;
        }
    }
    g_array_append_val(key->in_base, *stamp);
}

static void
set_base(const ModelSight *sight, const ModelData *data)
{
    ModelKey *key = sight->key;
    OrrTime at_ns = key->tip->at_ns;
    ModelWrite *base;

    for (guint i = key->is_adrift || !key->merges ? 1 : key->base; i < key->writes->len; i++) {
        ModelWrite *write = model_write_at(key->writes, i);

        if (!write->undone) {
            write->risk = MODEL_SAFE;
            write->unsynced = write->disk_failed = write->is_wiped = false;
        }
    }
    base = sim_model_add_write(sight, &(ModelEffect){.act = MODEL_REPLACES}, data);
    base->host = SIM_NONE;
    base->at_ns = at_ns;
    base->merges = true;
    key->base = key->writes->len - 1;
    key->based_ns = sight->host->model->world->now_ns;
    key->is_adrift = key->has_async_rest = false;
}

/* True if a write of the key may still reach this member, or be hidden by its clock only. */
static bool
awaits_more(const ModelHost *host, const ModelKey *key)
{
    int64_t now_ms = sim_model_clock(host->host);

    for (guint i = key->is_adrift ? key->era : key->base; i < key->writes->len; i++) {
        const ModelWrite *write = model_write_at(key->writes, i);
        ModelDraft soon;
        ModelDraft lately;

        if (write->host != SIM_NONE &&
            (may_be_lost(host->model, write) ? !is_calm(host) : !has_write(host, write))) {
            return true;
        }
        sim_model_draft(&soon, &write->after);
        sim_model_draft(&lately, &write->after);
        sim_model_expire(&soon.data, now_ms + 600);
        sim_model_expire(&lately.data, now_ms - 600);
        if (soon.data.count != lately.data.count) {
            return true;
        }
    }
    return false;
}

/* Rules 4 and 5: a member that is down may yet apply the deadline of its own writes. */
static bool
may_restore_deadline(uint32_t host, const ModelKey *key)
{
    for (guint i = key->era; i < key->writes->len; i++) {
        const ModelWrite *write = model_write_at(key->writes, i);

        if (write->host == host && write->after.deadline_ms != 0) {
            return true;
        }
    }
    return false;
}

/* A member keeps the expiry of an evicted hash for a while. Behind a cut that is a copy out of
 * reach, which a new field may join. */
static bool
hides_evicted_expiry(const ModelHost *host, const ModelKey *key)
{
    OrrVersioned head;

    return key->evicted_ns >= 0 && !is_calm(host) &&
           orr_lww_get(machine_of(host), key->name, &head) == ORR_OK &&
           orr_versioned_expire_ms(&head) > sim_model_clock(host->host);
}

/* Finds a member with the data that all have, apart from those that have evicted the key. */
static ModelHost *
find_agreement(SimModel *model, ModelKey *key, ModelDraft *agreed, bool *all_have_it)
{
    ModelHost *witness = NULL;
    bool has_expiry = false;

    for (uint32_t i = 0; i < model->world->host_count; i++) {
        ModelHost *host = &model->hosts[i];
        ModelDraft found;

        if ((host->is_readmitted && host->shard == base_of(key)->shard) ||
            (is_member(host, key) && sim_model_may_change_later(host, key))) {
            return NULL;
        }
        if (!is_member(host, key) || (host->host->node == NULL && key->is_adrift &&
                                      !key->has_async_rest && !may_restore_deadline(i, key))) {
            *all_have_it &= !is_member(host, key);
            host->was_left_out |= host->host->left;
            continue;
        }
        if (machine_of(host) == NULL || !is_complete(host) || !has_slot(host, key) ||
            orr_keyspace_is_hidden(orr_node_keyspace(host->host->node), key->slot) ||
            awaits_more(host, key) || (!key->is_adrift && !has_base(host, key)) ||
            !sim_model_read(host->host, key, &found, NULL)) {
            return NULL;
        }
        sim_model_expire(&found.data, sim_model_clock(host->host));
        has_expiry |= found.data.type == MODEL_NONE && hides_evicted_expiry(host, key);
        *all_have_it &= witness == NULL || found.data.type == agreed->data.type;
        if (witness == NULL || (agreed->data.type == MODEL_NONE && key->evicted_ns >= 0)) {
            witness = host;
            sim_model_draft(agreed, &found.data);
        } else if (!sim_model_same(&found.data, &agreed->data, 0) &&
                   (found.data.type != MODEL_NONE || key->evicted_ns < 0)) {
            return NULL;
        }
    }
    return has_expiry && agreed->data.deadline_ms == 0 ? NULL : witness;
}

static bool
era_is_over(SimModel *model, const ModelKey *key)
{
    return sim_model_shard(model, base_of(key)->shard)->async_ns > key->based_ns;
}

/* Two shards may have added a free slot at once. The keys of the last owner stay only if it
 * wins. */
static bool
has_rival_claim(const SimModel *model, const ModelHost *owner, const ModelKey *key)
{
    uint64_t version = orr_slotmap_get(sim_host_slotmap(owner->host), key->slot).version;

    for (uint32_t i = 0; i < model->world->host_count; i++) {
        const ModelHost *host = &model->hosts[i];

        if (host->shard != owner->shard && host->host->node != NULL && !host->is_forgotten &&
            has_slot(host, key) &&
            orr_slotmap_get(sim_host_slotmap(host->host), key->slot).version >= version) {
            return true;
        }
    }
    return false;
}

void
sim_model_lww_settle(SimModel *model, ModelKey *key)
{
    ModelDraft agreed;
    ModelSight sight = {.key = key, .found = &agreed.data, .moment = "all members agree"};
    bool all_have_it = true;

    if (key->is_ignored || !key->merges || era_is_over(model, key)) {
        return;
    }
    key->is_adrift |=
        !has_survivor(model, key, key->based_ns) && has_left_with_base(model, key);
    if (!is_adrift(model, key) && key->base + 1 == key->writes->len) {
        return;
    }
    sight.host = find_agreement(model, key, &agreed, &all_have_it);
    /* A member can have a part of an evicted hash while it waits for the rest. */
    if (sight.host == NULL || (!all_have_it && key->evicted_ns >= 0 && !is_calm(sight.host))) {
        return;
    }
    if (key->evicted_ns >= 0 && (agreed.data.type == MODEL_NONE || !is_calm(sight.host)) &&
        model->world->now_ns - key->evicted_ns < FETCH_NS) {
        return; /* the last copy may be on its way to a member that has asked for it */
    }
    if (key->is_adrift && has_rival_claim(model, sight.host, key)) {
        return;
    }
    sight.now_ms = sim_model_clock(sight.host->host);
    if (key->is_adrift) {
        g_array_set_size(key->in_base, 0);
    } else {
        judge(&sight, known_to(sight.host, key, false), true);
    }
    for (guint i = key->is_adrift ? key->era : key->base; i < key->writes->len; i++) {
        const ModelWrite *write = model_write_at(key->writes, i);

        if (write->host != SIM_NONE && !write->has_moved &&
            orr_tap_has_write(sight.host->host->node, &write->stamp)) {
            note_in_base(key, &write->stamp);
        }
    }
    set_base(&sight, &agreed.data);
    if (all_have_it && key->evicted_ns >= 0 && !sim_model_has_unaware_member(sight.host)) {
        key->evicted_ns = -1;
    } else if (!all_have_it && key->evicted_ns < 0 && key->gone_ns > 0) {
        /* A readmitted member has brought the key back while one that evicted it is down. */
        key->evicted_ns = key->gone_ns;
    }
}

/* ---- conflicts */

/* A command can give several stamps, and the model knows the last one. */
void
sim_model_on_conflict(SimHost *host, const OrrConflict *conflict)
{
    SimModel *model = sim_model_of(host->world);
    uint16_t slot = orr_slot_of_key(conflict->is_field ? conflict->field : conflict->key);
    const ModelKey *key =
        model != NULL ? sim_model_part(&model->hosts[host->index], conflict->key, slot) : NULL;
    const OrrStamp *lost = &conflict->lost.stamp;
    ModelText name = conflict->is_field ? sim_model_text(conflict->field) : (ModelText){0};

    if (conflict->reason == ORR_MERGE_DROPPED) {
        return;
    }
    for (guint i = key != NULL ? key->base : 0; key != NULL && i < key->writes->len; i++) {
        ModelWrite *write = model_write_at(key->writes, i);
        const ModelItem *item = sim_model_item(&write->after, &name);

        if (orr_id_equal(&write->stamp.node, &lost->node) && item != NULL &&
            write->stamp.incarnation == lost->incarnation &&
            orr_stamp_compare(&write->stamp, lost) >= 0) {
            write->listed |= UINT64_C(1) << (item - write->after.items);
            return;
        }
    }
}

/* ---- commands */

static bool
is_all_at_risk(const ModelKey *key)
{
    for (const ModelWrite *write = key->tip; write->parent != NULL; write = write->parent) {
        if (write->risk != MODEL_AT_RISK) {
            return false;
        }
    }
    return true;
}

/* The data that a node has after the change to async is the result of all writes. A shard that
 * has lost all its copies has the result of none, as under async. */
static void
leave_lww(const ModelSight *sight)
{
    ModelKey *key = sight->key;

    /* A FORGET can end lww at once, before the model has compared the members with the base. */
    key->is_adrift |= sight->host->cut_ns > key->based_ns &&
                      !has_survivor(sight->host->model, key, key->based_ns) &&
                      has_former_member(sight->host->model, key);
    if (!is_adrift(sight->host->model, key) &&
        !orr_replication_kind(&sight->host->host->config.settings)->may_lose_data) {
        judge(sight, known_to(sight->host, key, true), false);
    }
    if (key->is_adrift && sight->found->type == MODEL_NONE && is_all_at_risk(key)) {
        for (; key->tip->parent != NULL; key->tip = key->tip->parent) {
            key->tip->undone = true;
        }
    } else {
        set_base(sight, sight->found);
    }
    key->merges = false;
}

/* A member of another shard serves the key. The move has waited for all members of the source.
 */
static void
follow_move(const ModelSight *sight)
{
    ModelKey *key = sight->key;
    const SimModel *model = sight->host->model;

    (void)is_adrift(model, key); /* by the members of the source */
    key->is_adrift |= has_left_with_base(model, key);
    for (guint i = key->era; i < key->writes->len; i++) {
        ModelWrite *write = model_write_at(key->writes, i);

        if (i > key->base && may_be_lost(model, write)) {
            write->risk = MODEL_AT_RISK;
        }
        write->has_moved = true;
    }
    base_of(key)->shard = sight->host->shard;
    key->based_ns = model->world->now_ns;
    g_array_set_size(key->in_base, 0);
}

static bool
has_come_by_move(const ModelHost *host, const ModelKey *key)
{
    return host->shard != base_of(key)->shard && !host->is_forgotten && !host->host->left &&
           has_slot(host, key);
}

void
sim_model_check_async_rest(const ModelSight *sight)
{
    const SimModel *model = sight->host->model;
    const ModelKey *key = sight->key;
    const ModelWrite *last = model_write_at(key->writes, key->writes->len - 1);

    if (!last->is_async_rest || !last->acknowledged || !last->is_synced_first ||
        (last->after.deadline_ms > 0 && last->after.deadline_ms <= sight->now_ms + 600)) {
        return;
    }
    const ModelHost *writer = &model->hosts[last->host];

    if (machine_of(writer) != NULL && machine_of(sight->host) != NULL && is_calm(sight->host) &&
        is_calm(writer) && writer->shard == sight->host->shard && writer->forgotten_ns <= 0 &&
        writer->wiped_ns < 0 && writer->joined_ns <= last->at_ns && !model->has_had_cache &&
        !sim_model_is_result(model, last, sight->found)) {
        g_autofree char *write = sim_model_name_write(model, last);

        sim_model_fail(sight, "lww loses a write", "expected the result of %s", write);
    }
}

/* This member serves although it has missed the change to async. The last lww writes of the
 * former primary may still wait in the network, and then merge. */
static bool
may_merge_late(const ModelSight *sight)
{
    const ModelHost *host = sight->host;

    return sight->key->merges && machine_of(host) != NULL && host->unsafe_epoch != 0 &&
           is_member(host, sight->key) && era_is_over(host->model, sight->key) &&
           host->lww_since_ns < sim_model_shard(host->model, host->shard)->async_ns &&
           awaits_more(host, sight->key);
}

void
sim_model_check(const ModelSight *sight)
{
    ModelKey *key = sight->key;
    SimModel *model = sight->host->model;
    bool merges = machine_of(sight->host) != NULL;
    ModelSight owner = *sight;

    owner.is_primary =
        merges ? sight->host->takes_writes && is_complete(sight->host) : sight->is_primary;
    if (sim_model_has_unseen_writes(sight) || (owner.is_primary && may_merge_late(sight)) ||
        ((key->merges || merges) && owner.is_primary &&
         sim_model_has_mate_of_older_era(sight->host))) {
        key->is_ignored = true;
        return;
    }
    if (key->merges && owner.is_primary && (!merges || era_is_over(model, key))) {
        leave_lww(sight);
    }
    if (key->merges && owner.is_primary && has_come_by_move(sight->host, key)) {
        follow_move(sight);
    }
    if (!key->merges) {
        sim_model_async_check(&owner);
    } else if (merges && !era_is_over(model, key)) {
        sim_model_lww_settle(model, key);
        /* A forgotten node has no part in a new base, and keeps the writes that only it has. */
        if (!is_adrift(model, key) && has_base(sight->host, key) &&
            is_member(sight->host, key) && !sim_model_deletes_part(sight)) {
            judge(sight, known_to(sight->host, key, false), false);
            sim_model_check_fetch(sight);
        }
    }
}

static bool
has_deadline(const ModelData *data)
{
    for (uint32_t i = 0; i < data->count; i++) {
        if (data->items[i].deadline_ms != 0) {
            return true;
        }
    }
    return data->deadline_ms != 0;
}

static void
enter_lww(const ModelSight *sight)
{
    ModelKey *key = sight->key;
    bool has_rest = sim_model_has_async_rest(key, sight->host);
    bool is_wiped = key->tip->is_wiped; /* Some member's disk may have lost that value. */

    /* A fast clock may hide the result of the last write from this member only. */
    key->has_expired |= has_deadline(sight->found) || has_deadline(&key->tip->after);
    set_base(sight, sight->found);
    g_array_set_size(key->in_base, 0);
    key->merges = true;
    key->era = key->base;
    key->evicted_ns = -1;
    key->has_async_rest = has_rest;
    key->is_adrift = has_rest || is_wiped || !is_complete(sight->host);
}

void
sim_model_lww_write(const ModelSight *sight, const ModelEffect *effect, const ModelData *after)
{
    ModelKey *key = sight->key;
    SimModel *model = sight->host->model;
    ModelWrite *write;
    uint64_t knew;

    if (!key->merges || era_is_over(model, key)) {
        /* The model has not seen the evicted data, and takes the last write for it. */
        bool is_unseen = effect->act == MODEL_EVICTS &&
                         (key->merges || sim_model_risk(key->tip) != MODEL_SAFE);

        enter_lww(sight);
        key->is_adrift |= is_unseen;
    }
    if (effect->act == MODEL_EVICTS) {
        /* A source that has not heard of the move still has the key, and must not undo this. */
        if (sight->host->takes_writes && is_complete(sight->host) &&
            has_come_by_move(sight->host, key)) {
            follow_move(sight);
        }
        key->evicted_ns = key->gone_ns = model->world->now_ns;
        return;
    }
    knew = known_to(sight->host, key, false);
    key->is_adrift |= !has_base(sight->host, key) || effect->act == MODEL_UNKNOWN ||
                      key->writes->len - key->base >= MODEL_WINDOW_MAX;
    /* The model does not see the stamps of deletes that are written in the background. */
    key->is_adrift |=
        effect->act == MODEL_DELETES && orr_lww_is_unlinking(machine_of(sight->host));
    key->has_counted |= effect->act == MODEL_ADDS;
    key->has_expired |= has_deadline(after);
    write = sim_model_add_write(sight, effect, after);
    sim_model_expire(&write->after, sight->now_ms);
    write->knew = knew;
    write->stamp = orr_tap_last_stamp(sight->host->host->node);
    write->before = sim_model_copy(sight->found);
    sim_model_expire(&write->before, sight->now_ms);
}
