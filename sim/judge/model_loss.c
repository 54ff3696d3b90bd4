/* model_loss.c - which writes may be lost, by the settings and the faults that have happened.
 *
 * Every write begins as safe. An event puts at risk only the writes that exist at that time:
 *
 *     a node begins to serve     the writes of the shard's other members that follow the last
 *                                one which this node was seen to have, unless they are old
 *     a node restarts            its own writes that were not synced (model_restart.c)
 *     a node serves without      all that it lacks, if no other member has a copy or an
 *     a copy of the data         operator has forced it
 */
#include "fault.h"
#include "invariant.h"
#include "model_state.h"

#include <orrery/context.h>
#include <orrery/keyspace.h>
#include <orrery/lww.h>
#include <orrery/slotmap.h>

#define PROGRESS_TRIES 64u /* writes that one look at a node's progress reads at most */
#define LOOK_GAP_NS (ORR_NS_PER_S / 2) /* A longer time between two looks was no service. */

ModelShard *
sim_model_shard(SimModel *model, uint32_t shard)
{
    while (model->shards->len <= shard) {
        ModelShard fresh = {.leader = SIM_NONE};

        g_array_append_val(model->shards, fresh);
    }
    return &g_array_index(model->shards, ModelShard, shard);
}

ModelRisk
sim_model_risk(const ModelWrite *write)
{
    bool was_promised = write->acknowledged && (!write->disk_failed || write->is_synced_first);

    return (write->unsynced && !was_promised) || write->is_wiped ? MODEL_AT_RISK : write->risk;
}

void
sim_model_risk_slots(SimModel *model, OrrSlotRange range)
{
    for (guint i = 0; i < model->writes->len; i++) {
        ModelWrite *write = model_write_at(model->writes, i);

        if (write->key->slot >= range.first && write->key->slot <= range.last) {
            write->risk = MODEL_AT_RISK;
            write->key->is_marked = true;
        }
    }
}

void
sim_model_note_added(const ModelHost *host, uint16_t slot)
{
    SimModel *model = host->model;
    OrrSlotView view = orr_slotmap_get(sim_host_slotmap(host->host), slot);

    /* Under epoch-vote the host already owns the slot; with Raft it has yet to get it. */
    if (!(orr_id_is_none(&view.shard) || orr_id_equal(&view.shard, &host->host->view.shard)) ||
        view.version <= model->free_at[slot]) {
        return;
    }
    model->free_at[slot] = view.version;
    for (guint i = 0; i < model->writes->len; i++) {
        ModelWrite *write = model_write_at(model->writes, i);

        if (write->key->slot == slot && write->slot_version < view.version) {
            write->risk = MODEL_AT_RISK;
            write->key->is_marked = true;
        }
    }
}

/* ---- progress of replicas */

static uint32_t
progress_of(const ModelHost *host, uint32_t writer)
{
    for (guint i = host->progress->len; i-- > 0;) {
        const ModelProgress *progress = &g_array_index(host->progress, ModelProgress, i);

        if (progress->writer == writer) {
            return progress->number;
        }
    }
    return 0;
}

bool
sim_model_surely_has(const ModelHost *host, const ModelWrite *write)
{
    const GPtrArray *writes = write->key->writes;
    ModelDraft found;

    if (write->key->is_ignored || !sim_model_read(host->host, write->key, &found, NULL) ||
        !sim_model_same(&found.data, &write->after, 0)) {
        return false;
    }
    for (guint i = 0; i < writes->len; i++) {
        const ModelWrite *other = model_write_at(writes, i);

        if (other != write && sim_model_is_result(host->model, other, &found.data)) {
            return false;
        }
    }
    return true;
}

void
sim_model_note_progress(ModelHost *host)
{
    const GPtrArray *writes = host->model->writes;
    guint end = writes->len - MIN(writes->len, 16 * PROGRESS_TRIES);
    unsigned tries = 0;

    for (guint i = writes->len; i-- > end && tries < PROGRESS_TRIES;) {
        const ModelWrite *write = model_write_at(writes, i);
        ModelProgress progress = {host->model->world->now_ns, write->host, write->number};

        if (write->shard != host->shard || write->host == host->host->index || write->merges) {
            continue;
        }
        if (write->number <= progress_of(host, write->host)) {
            return;
        }
        tries++;
        if (sim_model_surely_has(host, write)) {
            g_array_append_val(host->progress, progress);
            return;
        }
    }
}

void
sim_model_forget_progress(ModelHost *host, OrrTime from_ns)
{
    guint kept = host->progress->len;

    while (kept > 0 &&
           g_array_index(host->progress, ModelProgress, kept - 1).at_ns >= from_ns) {
        kept--;
    }
    g_array_set_size(host->progress, kept);
    host->marked = 0;
}

/* ---- a new primary */

/* The harm that the disk has suffered since the node's last start. */
SimDiskHarm
sim_model_harm(ModelHost *host)
{
    SimDiskHarm news = sim_disk_take_harm(host->host->disk);

    host->harm = MAX(host->harm, news);
    return host->harm;
}

/* A node that has lost its whole disk can learn of a copy only from a member that answers. */
static bool
has_other_copy(const ModelHost *host)
{
    const SimWorld *world = host->model->world;

    for (uint32_t i = 0; i < world->host_count; i++) {
        ModelHost *other = &host->model->hosts[i];
        bool answers =
            sim_host_runs(other->host) && !sim_faults_any_at(world, world->now_ns, 0);

        if (other != host && other->shard == host->shard && other->has_copy &&
            !other->host->left && !other->is_forgotten && (answers || !host->is_blank) &&
            (other->host->node != NULL || sim_model_harm(other) != SIM_HARM_SYNCED)) {
            return true;
        }
    }
    return false;
}

/* A target that has lost its disk may not know of the move any more. */
static bool
is_moving_to(const SimWorld *world, uint16_t slot, const OrrId *shard)
{
    for (uint32_t i = 0; i < world->host_count; i++) {
        if (world->hosts[i].node != NULL) {
            OrrSlotView view = orr_slotmap_get(sim_host_slotmap(&world->hosts[i]), slot);

            if (view.state == ORR_SLOT_MIGRATING && orr_id_equal(&view.peer, shard)) {
                return true;
            }
        }
    }
    return false;
}

/* A wiped node may serve before it has heard of the slots that its shard got. */
static bool
is_owned_by(const SimWorld *world, uint16_t slot, const OrrId *shard)
{
    OrrSlotView latest = {0};

    for (uint32_t i = 0; i < world->host_count; i++) {
        if (world->hosts[i].node != NULL) {
            OrrSlotView view = orr_slotmap_get(sim_host_slotmap(&world->hosts[i]), slot);

            latest = view.version > latest.version ? view : latest;
        }
    }
    return orr_id_equal(&latest.shard, shard);
}

void
sim_model_risk_shard(const ModelHost *host, const OrrId *shard)
{
    const GPtrArray *writes = host->model->writes;
    const OrrSlotMap *map = sim_host_slotmap(host->host);

    for (guint i = 0; i < writes->len; i++) {
        ModelWrite *write = model_write_at(writes, i);

        if (write->shard == host->shard || orr_slotmap_owns(map, write->key->slot, shard) ||
            orr_slotmap_get(map, write->key->slot).state == ORR_SLOT_IMPORTING ||
            (host->was_importing[write->key->slot] && write->at_ns < host->wiped_ns) ||
            is_moving_to(host->model->world, write->key->slot, shard) ||
            is_owned_by(host->model->world, write->key->slot, shard)) {
            write->risk = MODEL_AT_RISK;
            write->key->is_marked = true;
        }
    }
}

void
sim_model_note_slots(ModelHost *host)
{
    const OrrSlotMap *map = sim_host_slotmap(host->host);
    OrrNodeView view;

    orr_node_view(host->host->node, sim_host_now(host->host).mono_ns, &view);
    if (view.link_up || view.serving || view.merging || host->absent_ns < 0) {
        host->absent_ns = host->model->world->now_ns;
    }
    for (uint16_t slot = 0; slot < ORR_SLOT_COUNT && !orr_id_is_none(&view.shard); slot++) {
        host->lacks_slot[slot] = !orr_slotmap_owns(map, slot, &view.shard) ||
                                 (host->lacks_slot[slot] && !view.link_up && !view.serving);
    }
}

void
sim_model_note_mates(ModelHost *host)
{
    const OrrSlotMap *map = sim_host_slotmap(host->host); /* NULL if the node refused to boot */
    SimModel *model = host->model;

    for (uint16_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        host->was_importing[slot] =
            map != NULL && orr_slotmap_get(map, slot).state == ORR_SLOT_IMPORTING;
    }
    memset(host->has_only_copy, true, sizeof host->has_only_copy);
    for (uint32_t i = 0; i < model->world->host_count; i++) {
        ModelHost *mate = &model->hosts[i];

        if (mate == host || mate->shard != host->shard || mate->is_forgotten) {
            continue;
        }
        if (mate->host->node != NULL) {
            sim_model_note_slots(mate);
        }
        for (uint16_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
            host->has_only_copy[slot] &= mate->lacks_slot[slot];
        }
    }
}

/* The node has sent the key away, and its successor may have taken the key back. */
static bool
has_sent_away(const ModelHost *host, const ModelKey *key)
{
    OrrValue value;

    return orr_slotmap_get(sim_host_slotmap(host->host), key->slot).state ==
               ORR_SLOT_MIGRATING &&
           orr_keyspace_get(orr_node_keyspace(host->host->node), key->slot, key->name,
                            ORR_ANY_TIME, &value) != ORR_OK;
}

/* A move does not wait for a replica whose process is dead, or for a replaced primary. If a
 * disk of the shard is lost before that node has caught up, the keys that came from other
 * shards may have no copy left. The same holds if an operator forgets the primary, and an empty
 * replica replaces it. */
static void
risk_moved_writes(const ModelHost *host, const OrrId *shard, bool was_replaced)
{
    const SimModel *model = host->model;
    bool is_empty = orr_keyspace_count(orr_node_keyspace(host->host->node)) == 0;
    OrrTime wiped_ns = -1;
    OrrTime missed_until_ns = 0;

    for (uint32_t i = 0; i < model->world->host_count; i++) {
        if (&model->hosts[i] != host && model->hosts[i].shard == host->shard) {
            wiped_ns = MAX(wiped_ns, model->hosts[i].wiped_ns);
            wiped_ns = is_empty ? MAX(wiped_ns, model->hosts[i].forgotten_ns) : wiped_ns;
        }
    }
    if (was_replaced && wiped_ns > host->served_ns) {
        missed_until_ns = wiped_ns;
    } else if (host->host->boots > 1 && wiped_ns > host->absent_ns) {
        missed_until_ns = MIN(wiped_ns, host->restarted_ns);
    }
    for (guint i = 0; i < model->writes->len && missed_until_ns > 0; i++) {
        ModelWrite *write = model_write_at(model->writes, i);

        if ((write->shard != host->shard || host->lacks_slot[write->key->slot] ||
             has_sent_away(host, write->key)) &&
            write->at_ns < missed_until_ns &&
            (orr_slotmap_owns(sim_host_slotmap(host->host), write->key->slot, shard) ||
             is_moving_to(model->world, write->key->slot, shard))) {
            write->risk = MODEL_AT_RISK;
            write->key->is_marked = true;
        }
    }
}

/* A wiped node that serves again has lost those of its own writes that no replica had, and the
 * keys of a move that no replica had received. */
static void
risk_unreplicated_writes(const ModelHost *host, const OrrId *shard)
{
    const SimModel *model = host->model;
    uint32_t replicated = 0;

    for (uint32_t i = 0; i < model->world->host_count; i++) {
        replicated = MAX(replicated, progress_of(&model->hosts[i], host->host->index));
    }
    for (guint i = 0; i < model->writes->len; i++) {
        ModelWrite *write = model_write_at(model->writes, i);
        uint16_t slot = write->key->slot;
        bool was_only_here = (write->host == host->host->index && write->number > replicated) ||
                             (host->has_only_copy[slot] &&
                              (host->was_importing[slot] ||
                               orr_slotmap_owns(sim_host_slotmap(host->host), slot, shard)));

        if (was_only_here && write->at_ns < host->wiped_ns) {
            write->is_wiped = write->key->is_marked = true;
        }
    }
}

/* True if the shard's better copies may have gone for good since that time. */
static bool
has_lost_member(const ModelHost *host, OrrTime since_ns)
{
    for (uint32_t i = 0; i < host->model->world->host_count; i++) {
        const ModelHost *other = &host->model->hosts[i];

        if (other != host && other->shard == host->shard &&
            (other->wiped_ns >= since_ns || other->forgotten_ns >= since_ns)) {
            return true;
        }
    }
    return false;
}

/* No replica may be elected without such a write. The voters learn of it within
 * `replica-validity`; those that restart meanwhile begin to count again. */
static bool
is_old(const ModelHost *host, const ModelWrite *write)
{
    const OrrSettings *settings = &host->host->config.settings;
    OrrTime age_ns = sim_model_shard(host->model, host->shard)->service_ns - write->service_ns;

    return age_ns > 2 * (orr_replica_validity_ns(settings) + settings->node_timeout_ns) &&
           !host->is_forced && !settings->unsafe_promotion &&
           settings->like == ORR_LIKE_ORRERYD && !has_lost_member(host, write->at_ns);
}

static void
risk_last_writes(ModelHost *host, ModelRisk risk)
{
    const GPtrArray *writes = host->model->writes;

    sim_model_note_progress(host);
    for (; host->marked < writes->len; host->marked++) {
        ModelWrite *write = model_write_at(writes, host->marked);

        if (write->shard == host->shard && write->host != host->host->index && !write->merges &&
            write->at_ns >= host->joined_ns && write->number > progress_of(host, write->host) &&
            !is_old(host, write)) {
            write->risk = MAX(write->risk, risk);
            write->is_async_rest |= risk == MODEL_AT_RISK;
            /* The old primary may have begun lww with this write, and still has it. */
            if (risk == MODEL_AT_RISK && write->key->merges) {
                write->key->is_marked = write->key->has_async_rest = true;
            }
        }
    }
}

/* The node has this result, so the earlier writes of its writer to that key do not count as
 * lost, either. */
static void
restore_if_present(const ModelHost *host, ModelWrite *write)
{
    uint32_t writer = write->host;
    ModelDraft found;

    if (sim_model_read(host->host, write->key, &found, NULL) &&
        sim_model_same(&found.data, &write->after, 0)) {
        for (; write->undone && write->host == writer; write = write->parent) {
            write->undone = false;
        }
    }
}

/* A former primary that has not followed its successor still has its own writes. So has a
 * replica that has one of them, for all that precede it. The data does not show that if the
 * successor gave a key the same result. */
static void
restore_writes(const ModelHost *host)
{
    const SimModel *model = host->model;
    g_autofree bool *has_later = g_new0(bool, model->world->host_count);

    has_later[host->host->index] = true;
    for (guint i = model->writes->len; i-- > 0;) {
        ModelWrite *write = model_write_at(model->writes, i);

        if (write->undone && write->host != SIM_NONE &&
            (write->shard == host->shard || write->host == host->host->index) &&
            write->at_ns > model->hosts[write->host].followed_ns) {
            has_later[write->host] |= sim_model_surely_has(host, write);
            write->undone = !has_later[write->host];
            restore_if_present(host, write);
        }
    }
}

void
sim_model_begin_anew(ModelHost *host)
{
    host->joined_ns = host->model->world->now_ns;
    host->has_copy = false;
    host->copy_offset = 0;
    sim_model_forget_progress(host, 0);
}

/* A replica without data may get them from the backlog. Its link is then up from the start. */
static bool
has_caught_up(ModelHost *host, const OrrNodeView *view, const SimHost *primary)
{
    if (!host->has_copy && host->copy_offset == 0) {
        OrrNodeView ahead;

        if (primary->node == NULL) {
            return false;
        }
        orr_node_view(primary->node, sim_host_now(primary).mono_ns, &ahead);
        host->copy_offset = ahead.offset;
    }
    return view->offset >= host->copy_offset;
}

static bool
has_copy_now(ModelHost *host, const OrrNodeView *view)
{
    if (orr_node_lww(host->host->node) == NULL) {
        uint32_t primary =
            sim_roster_index(host->model->world->names, SIM_ROSTER_NODE, &view->primary);

        if (view->role != ORR_ROLE_REPLICA || !view->link_up || view->loading ||
            primary == SIM_ROSTER_NONE || !host->model->hosts[primary].has_copy) {
            host->copy_offset = 0;
            return false;
        }
        /* A copy from a replaced primary lacks the writes that this primary lacks. */
        if (primary != sim_model_shard(host->model, host->shard)->leader) {
            host->joined_ns = MIN(host->joined_ns, host->model->hosts[primary].joined_ns);
        }
        return has_caught_up(host, view, host->model->hosts[primary].host);
    }
    /* Under lww a smaller offset is that of an earlier era. */
    return view->merging && !orr_node_lww_lacks_data(host->host->node) &&
           (!host->is_restored || view->offset >= host->died_offset);
}

static void
note_rebuild(ModelHost *host)
{
    OrrLwwView view;

    orr_lww_view(orr_node_lww(host->host->node), &view);
    if (view.rebuilding || view.rebuilds > host->rebuilds) {
        host->rebuilt_ns = host->model->world->now_ns;
    }
    host->rebuilds = view.rebuilds;
}

/* A successor that completes the change to lww may lack the last async writes. They merge when
 * the old primary returns, so no ledger lists them. */
static void
note_kind(ModelHost *host, const OrrNodeView *view, const ModelShard *shard)
{
    bool ran_lww = host->runs_lww;

    host->runs_lww = orr_node_lww(host->host->node) != NULL;
    host->returned_behind &= ran_lww;
    host->lww_since_ns = ran_lww ? host->lww_since_ns : host->model->world->now_ns;
    if (ran_lww && !host->runs_lww && view->role == ORR_ROLE_PRIMARY) {
        sim_model_note_unheard_returns(host);
    }
    if (host->runs_lww && !ran_lww && view->role == ORR_ROLE_PRIMARY &&
        sim_model_has_mate_of_older_era(host)) {
        sim_model_ignore_keys(host);
    }
    if (host->runs_lww && !ran_lww && view->role == ORR_ROLE_PRIMARY &&
        shard->leader != host->host->index) {
        host->marked = 0; /* Its election may have marked them as writes to be listed. */
        risk_last_writes(host, MODEL_AT_RISK);
    }
}

/* A successor may have completed the change to lww without the last writes of the old primary,
 * which still has them. They reach one member after the other. */
bool
sim_model_has_async_rest(const ModelKey *key, const ModelHost *first)
{
    const ModelWrite *last = model_write_at(key->writes, key->writes->len - 1);
    bool is_at_old_primary =
        last->host == first->host->index &&
        (first->died_ns < last->at_ns || first->lww_since_ns < first->died_ns);

    return (last->undone || last->is_async_rest || is_at_old_primary) &&
           last->risk == MODEL_AT_RISK && !last->merges;
}

/* Moves do not wait for a forgotten replica, and no voter checks its data. */
static bool
may_lack_moves(const ModelHost *host)
{
    return host->host->config.settings.unsafe_promotion && host->forgotten_ns > 0;
}

static void
begin_term(ModelHost *host, const OrrNodeView *view, ModelShard *shard)
{
    bool may_be_empty = host->host->config.settings.unsafe_promotion || !has_other_copy(host);

    if (may_lack_moves(host) || (host->is_forced && host->forgotten_ns > 0)) {
        shard->usurped_ns = host->model->world->now_ns;
    }
    if (host->is_forced || may_lack_moves(host) || (!host->has_copy && may_be_empty)) {
        sim_model_risk_shard(host, &view->shard);
    } else if (!host->has_copy || (shard->leader == host->host->index && host->wiped_ns > 0)) {
        /* Its copy may be from a former primary that has not heard of the failover. */
        risk_unreplicated_writes(host, &view->shard);
    }
    risk_moved_writes(host, &view->shard,
                      shard->leader != host->host->index &&
                          host->served_ns > host->followed_ns);
    restore_writes(host);
    /* A restored node must first get the newer data of its mates. */
    if (!host->is_restored || host->has_copy || host->is_forced) {
        risk_last_writes(host, MODEL_IF_LISTED);
    }
    shard->leader = host->host->index;
    shard->term = host->term;
    host->has_copy = true;
    host->is_forced = false;
}

static bool
has_mate_of_older_epoch(const ModelHost *host, const OrrNodeView *view)
{
    for (uint32_t i = 0; i < host->model->world->host_count; i++) {
        const ModelHost *mate = &host->model->hosts[i];

        if (mate != host && mate->shard == host->shard && !mate->is_forgotten &&
            !mate->host->left && mate->host->view.role == ORR_ROLE_PRIMARY &&
            mate->host->view.shard_epoch < view->shard_epoch) {
            return true;
        }
    }
    return false;
}

/* The others may change to async with writes that this member of lww has not received. They may
 * also do so after the operator's command, while the member still tries to take over, or is
 * forgotten, or before the former primary has heard of the takeover. */
static void
follow_force(ModelHost *host, const OrrNodeView *view, const ModelShard *shard)
{
    if (shard->async_ns <= host->lww_since_ns) {
        host->is_forced &= view->role == ORR_ROLE_REPLICA
                               ? host->model->world->now_ns < host->forced_until_ns
                               : host->is_forgotten || has_mate_of_older_epoch(host, view);
    } else if (view->serving && (host->is_forced ||
                                 (host->host->config.settings.unsafe_promotion &&
                                  view->shard_epoch > MAX(shard->epoch, host->unsafe_epoch)))) {
        sim_model_risk_shard(host, &view->shard);
        host->unsafe_epoch = view->shard_epoch;
        host->is_forced = false;
    }
}

bool
sim_model_look(ModelHost *host)
{
    OrrNodeView view;
    uint32_t number;
    ModelShard *shard;

    orr_node_view(host->host->node, sim_host_now(host->host).mono_ns, &view);
    number = sim_roster_index(host->model->world->names, SIM_ROSTER_SHARD, &view.shard);
    if (orr_id_is_none(&view.shard) || number == SIM_ROSTER_NONE) {
        host->has_copy &= orr_id_is_none(&view.shard); /* CLUSTER RESET has emptied it. */
        return false;
    }
    if (number != host->shard) {
        host->shard = number;
        sim_model_risk_listed_writes(host);
        sim_model_begin_anew(host);
    }
    if (view.slots_digest != host->slots_digest) {
        host->slots_digest = view.slots_digest;
        host->term++;
    }
    sim_model_note_cache(host, &view);
    host->model->has_passed_absent_max |=
        host->model->world->now_ns >= host->host->config.settings.lww_absent_max_ns;
    if (!host->has_copy && view.merging && host->wiped_ns > 0 && !has_other_copy(host)) {
        sim_model_risk_shard(host, &view.shard); /* The shard may have run async before. */
    }
    host->has_copy |= has_copy_now(host, &view);
    host->is_blank &= !host->has_copy;
    host->is_restored &= !host->has_copy;
    host->takes_writes = view.serving || view.merging;
    if (view.merging || (view.role == ORR_ROLE_REPLICA && (view.link_up || view.loading))) {
        host->followed_ns = host->model->world->now_ns;
    }
    shard = sim_model_shard(host->model, number);
    note_kind(host, &view, shard);
    if (host->runs_lww) {
        note_rebuild(host);
        follow_force(host, &view, shard);
        host->wrote_behind |=
            sim_model_is_left_behind(host) &&
            ((view.role == ORR_ROLE_PRIMARY && view.shard_epoch > shard->epoch) ||
             sim_model_has_merging_mate(host));
        return view.serving;
    }
    shard->epoch = view.serving ? view.shard_epoch : shard->epoch;
    if (view.serving) {
        OrrTime passed_ns = host->model->world->now_ns - shard->async_ns;

        shard->service_ns +=
            passed_ns < LOOK_GAP_NS && !view.awaits_voter_disks ? passed_ns : 0;
        shard->async_ns += passed_ns;
    }
    if (view.serving && (shard->leader != host->host->index || shard->term != host->term)) {
        sim_model_note_new_forgets(host);
        begin_term(host, &view, shard);
    } else if (view.role == ORR_ROLE_PRIMARY && shard->leader != SIM_NONE &&
               view.shard_epoch > shard->epoch && shard->leader != host->host->index) {
        /* A new primary replaces the others' data before it serves. */
        risk_last_writes(host, MODEL_IF_LISTED);
        if ((host->is_forced && !host->has_copy) || may_lack_moves(host)) {
            sim_model_risk_shard(host, &view.shard);
        }
    }
    host->served_ns = view.serving ? host->model->world->now_ns : host->served_ns;
    return view.serving;
}

bool
sim_model_is_left_behind(const ModelHost *host)
{
    const OrrNode *node = host->host->node;

    return (host->is_forgotten || host->returned_behind) &&
           (node != NULL ? orr_node_lww(node) != NULL : host->runs_lww) &&
           host->shard != SIM_NONE &&
           sim_model_shard(host->model, host->shard)->async_ns >
               MAX(host->returned_behind ? 0 : host->forgotten_ns, host->lww_since_ns);
}
