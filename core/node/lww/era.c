/* era.c - the change of a shard from async to lww, and back.
 *
 *     era 0: async --all members want lww--> era 1: lww --all want async--> era 2: async ...
 *
 * Members tell each other their era and their wish. Only a primary with a lease begins an era;
 * a member that hears of a later one follows, whatever its setting. So the setting can be
 * changed node by node, in any order.
 *
 * To lww. The primary proposes the change, and begins it when all replicas have agreed. A
 * replica that has agreed and is then elected begins it before it serves: the old primary may
 * have done so, and async writes cannot be merged. So the replica syncs its agreement first.
 * Under raft the primary then asks the log, whose entry binds every later primary.
 * Release 0.2.0 neither proposes nor agrees, so a shard with such a member does not change.
 * An empty primary may have lost its era with its data, and begins lww without a silent mate.
 *
 * The status follows the last records of the stream on the same link. So a replica usually has
 * exactly the primary's data, and converts them itself. A replica that lacks records could
 * bring deleted keys back: it drops its data and fetches them.
 *
 * To async. A replica that wants async takes no more writes. The primary waits until it has
 * the writes of all replicas, and then their answers to the writes that they lacked
 * (lww/life.c). They then get a full copy. Once a replica has told the primary that it is
 * quiet, the primary may change at any moment. So if the replica is set back to lww, it stays
 * quiet until every mate has confirmed that news, also after a restart. The primary stores the
 * same promise before it changes, because its disk may fail to store the change.
 */
#include "base/xxh3.h"
#include "lww/host.h"
#include "membership/tell.h"
#include "node/base/coordinator.h"
#include "node/base/proposals.h"
#include "node/clients/tap.h"
#include "node/lww/inside.h"

/* Whatever `appendfsync` says: a node that forgets its era or its promise takes writes that the
 * shard cannot keep. */
void
orr_era_sync(OrrNode *node, OrrEffects *out)
{
    orr_node_flush_data(node, out);
    orr_node_lww_sync(node, out);
}

/* A snapshot must contain one form of the data. */
static bool
may_convert(const OrrNode *node)
{
    return !orr_log_snapshotting(node->data.log) && !node->data.disk_failed &&
           !node->data.log_file.restart_due;
}

/* True if the status of some mate has exactly these flags within the mask. */
static bool
has_mate_with(const OrrNode *node, uint8_t mask, uint8_t flags)
{
    const GArray *mates = node->lww.inside->mates;

    for (guint i = 0; i < mates->len; i++) {
        const OrrLwwMate *mate = &g_array_index(mates, OrrLwwMate, i);

        if (mate->incarnation != 0 && (mate->flags & mask) == flags) {
            return true;
        }
    }
    return false;
}

/* The promise to take no writes */

static const char AWAITS_PROMISE[] = "the data files are being synced";

static bool
is_recalled(const OrrLwwInside *self)
{
    for (guint i = 0; i < self->mates->len; i++) {
        if (g_array_index(self->mates, OrrLwwMate, i).echo != self->recall) {
            return false;
        }
    }
    return self->heard.number <= self->era.number;
}

static bool
is_change_near(const OrrNode *node)
{
    return orr_node_is_primary(node)
               ? node->lww.inside->promised || node->lww.inside->obstacle == AWAITS_PROMISE
               : has_mate_with(node, ORR_ERA_PRIMARY | ORR_ERA_WANTS_LWW, ORR_ERA_PRIMARY);
}

static void
update_promise(OrrNode *node, OrrEffects *out)
{
    OrrLwwInside *self = node->lww.inside;
    bool promised = self->promised;

    if (node->lww.machine == NULL) {
        orr_era_withdraw_proposal(node);
    } else if (!orr_node_wants_lww(node) && is_change_near(node)) {
        self->promised = true;
        self->recall = 0;
    } else if (!promised) {
        self->recall = 0;
    } else if (self->recall == 0) {
        self->recall = orr_rng_next(&node->context.rng) | 1;
        orr_era_tell_again(node);
    } else if (is_recalled(self)) {
        self->promised = false;
        self->recall = 0;
    }
    if (self->promised != promised) {
        self->is_unasked = self->promised && !orr_node_leads(node);
        orr_era_log(node);
        orr_era_sync(node, out);
    }
}

/* The duty to begin lww */

static const char AWAITS_AGREEMENT[] = "a member has yet to agree";

/* True if this node has lost its files or come from another shard, was set to lww then, and a
 * mate whose status it lacks may run lww. Its async writes would lose against all writes of
 * that mate, also older ones. */
static bool
may_have_lost_era(const OrrNode *node)
{
    const GArray *mates = node->lww.inside->mates;

    if (!node->lww.inside->was_blank || node->context.offset != 0 ||
        !orr_member_can(orr_node_self(node), ORR_CAN_LWW)) {
        return false;
    }
    for (guint i = 0; i < mates->len; i++) {
        const OrrLwwMate *mate = &g_array_index(mates, OrrLwwMate, i);
        const OrrMember *member = orr_members_find(node->context.members, &mate->id);

        if (member != NULL && mate->incarnation == 0 &&
            (member->pulse_at == 0 || member->probe.merges)) {
            return true;
        }
    }
    return false;
}

bool
orr_node_lww_must_begin(const OrrNode *node)
{
    return node->lww.inside != NULL &&
           (orr_era_has_agreed(node->lww.inside) || node->lww.inside->begins_alone ||
            (may_have_lost_era(node) && !may_convert(node)));
}

/* True if the change to lww waits for a mate that cannot agree. */
static bool
awaits_upgrade(const OrrNode *node)
{
    return node->lww.machine == NULL && orr_node_wants_lww(node) &&
           has_mate_with(node, ORR_ERA_CAN_AGREE, 0);
}

/* `proposal` is that of the last step, or 0. Returns why the change waits, or NULL. */
static const char *
propose(OrrNode *node, uint64_t proposal, OrrEffects *out)
{
    OrrLwwInside *self = node->lww.inside;

    self->proposal = proposal != 0 ? proposal : orr_rng_next(&node->context.rng) | 1;
    for (guint i = 0; i < self->mates->len; i++) {
        const OrrLwwMate *mate = &g_array_index(self->mates, OrrLwwMate, i);

        if (mate->echo != self->proposal || (mate->flags & ORR_ERA_AGREES) == 0) {
            orr_era_store_proposal(node, out);
            return AWAITS_AGREEMENT;
        }
    }
    return NULL;
}

static uint8_t
own_flags(const OrrNode *node)
{
    const OrrLwwInside *self = node->lww.inside;
    bool agrees = self->proposal != 0 || (orr_era_has_agreed(self) && !node->data.disk_failed);
    /* Recovery ignores a promise in a log that lacks its snapshot. */
    bool is_quiet = self->promised && self->recall == 0 && !orr_node_is_primary(node) &&
                    !orr_node_lacks_log(node);
    /* A primary of an earlier release waits for a member that converts. */
    bool converts = orr_prepare_obstacle(node) != NULL || awaits_upgrade(node);
    /* A readmitted primary may have been replaced, and must not vouch for the era. */
    bool is_primary = orr_node_is_primary(node) && !self->doubts_era;

    return (uint8_t)((orr_node_wants_lww(node) ? ORR_ERA_WANTS_LWW : 0) |
                     (orr_node_lww_lacks_data(node) ? ORR_ERA_FILLING : 0) |
                     (is_quiet ? ORR_ERA_QUIET : 0) | (converts ? ORR_ERA_CONVERTS : 0) |
                     (is_primary ? ORR_ERA_PRIMARY : 0) | (agrees ? ORR_ERA_AGREES : 0) |
                     ORR_ERA_CAN_AGREE);
}

static bool
is_later(const OrrEra *era, const OrrEra *than)
{
    return era->number > than->number ||
           (era->number == than->number && era->offset > than->offset);
}

void
orr_era_on_decided(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    OrrLwwInside *self =
        change->origin == ORR_MAP_HEARD ? orr_node_lww_inside(node) : node->lww.inside;
    OrrEra era = {change->era.number, change->era.epoch, change->era.offset};

    (void)out;
    if (self == NULL) {
        return; /* the node has dropped its data since it asked */
    }
    if (change->origin == ORR_MAP_PROPOSED) {
        self->allowed = era.number;
    } else if (is_later(&era, &self->heard)) {
        self->heard = era;
    }
}

/* Changing */

/* True if the stream to the mate is so little behind that a flush sends all of it. */
static bool
is_in_step(const OrrNode *node, const OrrLwwMate *mate)
{
    uint64_t offset = orr_replication_offset(node->replication);
    OrrReplicaView view;

    for (size_t i = 0; orr_replication_replica(node->replication, i, &view) == ORR_OK; i++) {
        if (orr_id_equal(&view.id, &mate->id)) {
            return !view.copying &&
                   offset - view.acked_offset <= node->config.settings.sync_window_size / 2;
        }
    }
    return false;
}

static const char *
obstacle_of(const OrrNode *node, const OrrLwwMate *mate)
{
    const OrrMember *member = orr_members_find(node->context.members, &mate->id);

    if (member == NULL || !orr_member_answers(member)) {
        return "a member does not answer";
    }
    if (node->lww.machine != NULL && member->pulse_at != 0 &&
        !orr_member_announced(member, ORR_CAN_LWW)) {
        return "a member cannot run lww: upgrade or remove it";
    }
    if (mate->incarnation < member->incarnation ||
        ((mate->flags & ORR_ERA_WANTS_LWW) != 0) != orr_node_wants_lww(node)) {
        return "a member has another setting";
    }
    if ((mate->flags & ORR_ERA_CONVERTS) != 0) {
        return ORR_ERA_STILL_CONVERTS;
    }
    /* An earlier release sends the hash of an empty flush, and no digest. */
    if (orr_lww_compares_slots(node) && mate->flush_done != orr_lww_slots_digest(node) &&
        mate->flush_done != orr_xxh3(ORR_BYTES_EMPTY, 0)) {
        return "a member has yet to learn which slots the shard owns";
    }
    if (node->lww.machine == NULL) {
        return is_in_step(node, mate) ? NULL : "a replica is behind";
    }
    if ((mate->flags & ORR_ERA_QUIET) == 0 && member->probe.disk_failed) {
        return "the disk of a member has failed: repair it, or stop and forget that member";
    }
    if (mate->era != node->lww.inside->era.number || (mate->flags & ORR_ERA_QUIET) == 0 ||
        orr_lww_covers(node->lww.machine, orr_array_bytes(mate->token)) != ORR_OK) {
        return "the primary lacks writes of a member";
    }
    return NULL;
}

/* A member corrects the expiry of its own data when a concurrent write reaches it. Writes after
 * `last_merged` are not concurrent with any of a quiet member. */
static bool
has_corrections(OrrNode *node)
{
    OrrLwwInside *self = node->lww.inside;

    if (self->last_merged->len == 0) {
        orr_array_assign(self->last_merged, orr_lww_seen(node->lww.machine));
        orr_era_tell_again(node);
    }
    for (guint i = 0; i < self->mates->len; i++) {
        if (!orr_lww_token_has(node->lww.machine,
                               orr_array_bytes(g_array_index(self->mates, OrrLwwMate, i).token),
                               orr_array_bytes(self->last_merged))) {
            return false;
        }
    }
    return self->cache.due.length == 0; /* No part of an evicted hash is under way. */
}

/* Why this primary cannot begin the next era now; NULL: it can. */
static const char *
find_obstacle(OrrNode *node, bool moves_keys)
{
    OrrLwwInside *self = node->lww.inside;

    if (!orr_node_leads(node) || orr_node_lww_lacks_data(node)) {
        return "the primary does not serve";
    }
    if (orr_prepare_obstacle(node) != NULL) {
        return orr_prepare_obstacle(node);
    }
    for (guint i = 0; i < self->mates->len; i++) {
        const char *obstacle = obstacle_of(node, &g_array_index(self->mates, OrrLwwMate, i));

        if (obstacle != NULL) {
            self->unready_at = node->now.mono_ns;
            return obstacle;
        }
    }
    if (node->lww.machine != NULL && orr_lww_fetch_evicted(node->lww.machine) != ORR_OK) {
        return "the primary has evicted keys that another member may keep";
    }
    if (node->lww.machine != NULL &&
        !orr_lww_ask_limits(node->lww.machine, orr_node_lww_now(node), self->unready_at)) {
        return "a member has yet to say whether it evicts";
    }
    if (node->lww.machine != NULL && !has_corrections(node)) {
        return "a member lacks writes of the primary";
    }
    if (!may_convert(node) || orr_keyspace_coming(node->keyspace) > 0) {
        return "the data files are being written";
    }
    if (node->lww.machine == NULL && node->strays.assigned.count > 0) {
        return "an absent shard may have old keys of these slots";
    }
    if ((moves_keys && node->lww.machine == NULL) || node->transit.holds != NULL) {
        return "slots are moving";
    }
    return node->lww.machine != NULL && (!self->promised || self->sync_op != 0) ? AWAITS_PROMISE
                                                                                : NULL;
}

static void
enter(OrrNode *node, const OrrEra *era, OrrEffects *out)
{
    bool converts = orr_era_is_lww(era) != (node->lww.machine != NULL);
    bool has_files = !orr_era_is_lww(era) || node->context.offset > 0;

    orr_era_enter(node, era);
    node->lww.inside->agreed.primary = (OrrId){0};
    node->lww.inside->proposal = 0;
    node->lww.inside->has_asked = false;
    orr_era_sync(node, out);
    orr_era_tell_again(node);
    orr_node_sync_data_view(node);
    node->change++;
    if (!converts) {
        return;
    }
    orr_conflict_log_trace(node, true, out);
    orr_node_trace(node, ORR_TRACE_NOTE, NULL,
                   orr_era_is_lww(era) ? "runs replication lww" : "runs replication async",
                   out);
    if (has_files) {
        (void)orr_node_save(node, out); /* so that the next start need not convert again */
    }
}

static void
begin_era(OrrNode *node, OrrEffects *out)
{
    const OrrLwwInside *self = node->lww.inside;
    OrrEra era = self->era;

    era.number++;
    if (orr_era_is_lww(&era)) {
        orr_replication_flush(node->replication, node->now, out);
        era.epoch = orr_era_has_agreed(self) ? self->agreed.epoch : node->context.data_epoch;
        era.offset = orr_replication_offset(node->replication);
    }
    enter(node, &era, out);
}

/* The change has waited for all members but forgotten ones. Such a replica may have records
 * that its primary has since lost in a power cut, under the same epoch and offsets as later
 * ones. */
static bool
may_have_other_history(const OrrNode *node)
{
    return !orr_node_is_primary(node) && node->context.in_sync_ns < 0 &&
           !orr_era_has_agreed(node->lww.inside) && !node->lww.inside->has_proposed;
}

/* A member that has followed its shard before misses a change only while it is forgotten.
 * Slots may have left the shard meanwhile. */
static bool
has_missed_change(const OrrNode *node)
{
    const OrrLwwInside *self = node->lww.inside;

    return (node->context.data_epoch > 0 || self->era.number > 0) &&
           !orr_era_has_agreed(self) && !self->has_proposed;
}

/* An era with epoch 0 was begun alone by an empty node, whose writes must merge with the old
 * data of a silent or forgotten member. A new shard can begin so, too, and its later eras
 * replace that one. */
static bool
has_begun_anew(const OrrNode *node)
{
    const OrrLwwInside *self = node->lww.inside;
    bool has_successor = self->refills;

    for (guint i = 0; i < self->mates->len && !self->filling; i++) {
        const OrrLwwMate *mate = &g_array_index(self->mates, OrrLwwMate, i);

        has_successor |= mate->era > self->era.number && (mate->flags & ORR_ERA_FILLING) == 0;
    }
    return self->era.epoch == 0 && !has_successor;
}

/* After the loss of all data, this primary has counted the eras from 0 again, without a
 * forgotten member. If the primary still gets a lease, nobody has begun a later era, and that
 * member's era is from before the loss. Under raft the log tells that; otherwise only the
 * primary that has seen the loss knows. */
static bool
has_heard_era_from_before_loss(const OrrNode *node)
{
    const OrrLwwInside *self = node->lww.inside;
    uint64_t logged;

    if (node->lww.machine == NULL || self->heard.number <= self->era.number ||
        self->era.epoch == 0 || !orr_node_is_primary(node) || node->role.forgotten ||
        self->promised || self->doubts_era || orr_node_may_have_old_files(node) ||
        orr_keyspace_count(node->keyspace) == 0) {
        return false;
    }
    logged = orr_era_in_log(node);
    return (logged % 2 == 1 && logged <= self->era.number) ||
           (!node->role.promoted &&
            (orr_node_lost_data(node) > 0 || node->emptied.acknowledged > 0));
}

static void
follow_era(OrrNode *node, OrrEffects *out)
{
    OrrLwwInside *self = node->lww.inside;
    const OrrContext *context = &node->context;
    OrrEra era = self->heard;

    /* A forgotten member may have missed a whole era of async, and the deletes with it. So it
     * goes through that era, and then fetches the data. */
    if (orr_era_is_lww(&era) && node->lww.machine != NULL && era.number > self->era.number &&
        !has_begun_anew(node)) {
        orr_era_list_before_drop(node);
        era = (OrrEra){era.number - 1, self->era.epoch, self->era.offset};
    }
    /* The change to async has waited only for the writes of the quiet members. */
    if (!orr_era_is_lww(&self->heard) && node->lww.machine != NULL &&
        (!self->promised || self->is_unasked)) {
        orr_era_list_before_drop(node);
    }
    if (orr_era_is_lww(&era) && node->lww.machine == NULL) {
        bool has_served_since = node->role.has_led && orr_era_has_later_writes(node, &era);

        self->filling = context->offset == 0 || orr_era_data_epoch(node, &era) < era.epoch ||
                        (!has_served_since && context->offset < era.offset) ||
                        (era.epoch != 0 && may_have_other_history(node));
        self->doubts_era |= self->filling && has_missed_change(node);
        orr_node_clear_loss(node, out); /* a mate has the data */
        orr_era_list_stray_writes(node, &era, out);
    }
    enter(node, &era, out);
}

/* Proposes the next era, unless it is decided. */
static bool
may_begin_era(OrrNode *node, OrrEffects *out)
{
    OrrLwwInside *self = node->lww.inside;
    OrrMapChange next = {.type = ORR_MAP_ERA, .era.number = self->era.number + 1};

    /* Under lww a node serves the slots of its disk at once after a restart. */
    if (orr_lww_compares_slots(node) && orr_lww_stored_slots(node) == 0) {
        self->obstacle = "the slots are being stored";
        return false;
    }
    /* The entry in a Raft log binds the successors, so it counts as the proposal. */
    if (node->lww.machine == NULL && node->context.members->voters_named &&
        !self->begins_alone && !orr_era_has_agreed(self)) {
        orr_era_store_proposal(node, out);
        if (self->sync_op != 0) {
            self->obstacle = AWAITS_PROMISE;
            return false;
        }
        self->has_asked = true;
    }
    if (self->allowed != next.era.number &&
        orr_map_propose(node, &next, ORR_NO_MAP_RECEIPT, out).status != ORR_OK) {
        self->obstacle = "the cluster has not agreed to the change";
        return false;
    }
    return true;
}

static void
change_if_due(OrrNode *node, bool moves_keys, OrrEffects *out)
{
    OrrLwwInside *self = node->lww.inside;
    bool is_lww = node->lww.machine != NULL;
    uint64_t proposal = self->proposal;
    bool has_announced = node->era.announces_lww;

    node->era.announces_lww = false;
    self->obstacle = NULL;
    self->proposal = 0;
    if (!is_lww || !orr_node_is_primary(node) || orr_node_wants_lww(node) ||
        has_mate_with(node, ORR_ERA_QUIET, 0)) {
        g_byte_array_set_size(self->last_merged, 0);
        self->unready_at = node->now.mono_ns;
    }
    self->begins_alone = !is_lww && orr_node_is_primary(node) &&
                         (self->begins_alone ||
                          (may_have_lost_era(node) && orr_node_leads(node) && !moves_keys));
    if (has_heard_era_from_before_loss(node)) {
        /* The new writes stay, and the member follows into this era. */
        if (orr_election_lease(node->election, node->now.mono_ns) > node->now.mono_ns) {
            enter(node, &(OrrEra){self->heard.number | 1, self->era.epoch, self->era.offset},
                  out);
        }
    } else if (is_later(&self->heard, &self->era)) {
        if (may_convert(node)) {
            follow_era(node, out);
        }
    } else if (orr_node_is_primary(node) && orr_era_has_agreed(self)) {
        self->obstacle = orr_era_awaited_mate(node) != NULL ? AWAITS_AGREEMENT : NULL;
        if (orr_era_may_complete(node) && may_convert(node) &&
            orr_prepare_obstacle(node) == NULL && may_begin_era(node, out)) {
            begin_era(node, out);
        }
    } else if (self->begins_alone) {
        if (may_convert(node) && orr_era_announce(node, has_announced, out) &&
            may_begin_era(node, out)) {
            /* With epoch 0, a mate that still runs async keeps its data. */
            self->filling = true;
            enter(node, &(OrrEra){.number = self->era.number + 1}, out);
        }
    } else if (!is_lww && orr_node_wants_lww(node) && !node->config.settings.bus_extensions) {
        self->obstacle = "lww needs `bus-extensions: yes`";
    } else if (awaits_upgrade(node)) {
        self->obstacle = "a member runs release 0.2.0";
    } else if (orr_node_is_primary(node) && is_lww != orr_node_wants_lww(node)) {
        self->obstacle = find_obstacle(node, moves_keys);
        if (self->obstacle == NULL && !is_lww && !orr_era_announce(node, has_announced, out)) {
            return;
        }
        if (self->obstacle == NULL && !is_lww) {
            self->obstacle = propose(node, proposal, out);
        }
        if (self->obstacle == NULL && may_begin_era(node, out)) {
            begin_era(node, out);
        }
    } else if (!is_lww && orr_node_is_primary(node) &&
               orr_era_in_log(node) == self->era.number + 1) {
        self->obstacle =
            "the Raft log has the change: remove values above 2 MiB, then set lww and back";
    }
}

static void
check_invariants(const OrrNode *node)
{
    const OrrLwwInside *self = node->lww.inside;

    g_assert(orr_era_is_lww(&self->era) == (node->lww.machine != NULL));
    g_assert(self->started == (node->lww.machine != NULL));
    g_assert(self->started || !(self->filling || self->promised));
    g_assert(self->started || node->era.writes == ORR_WRITES_AS_PRIMARY);
}

bool
orr_node_lww_settle(OrrNode *node, bool moves_keys, OrrEffects *out)
{
    bool was_lww = node->lww.machine != NULL;
    OrrLwwInside *self = node->lww.inside;
    OrrWrites writes;
    uint8_t flags;

    orr_node_lww_update_mates(node);
    if (orr_era_follow_membership(node, out)) {
        orr_era_sync(node, out);
    }
    if (self->has_strays && node->transit.holds == NULL && orr_node_leads(node)) {
        self->has_strays = false;
        node->role.strays = true;
        orr_node_drop_strays(node, out);
    }
    orr_prepare_step(node);
    orr_era_update_agreement(node, moves_keys, out);
    if (self->copy == NULL) {
        orr_prepare_step(node); /* A node that has just been bound must try its data first. */
    }
    change_if_due(node, moves_keys, out);
    if (self->was_blank && orr_node_leads(node) && !may_have_lost_era(node)) {
        self->was_blank = false;
        orr_era_log(node);
    }
    orr_era_update_listening(node);
    orr_era_update_filling(node, out);
    if (was_lww && node->lww.machine == NULL) {
        orr_prepare_step(node); /* it may have followed against its wish */
    }
    if (node->lww.machine != NULL) {
        orr_node_lww_follow_disk(node);
        orr_lww_cache_evict_strays(node);
        orr_lww_forget_sums(node->lww.machine, self->refills);
        orr_lww_doubt_clock(node->lww.machine,
                            orr_cluster_clock_is_in_doubt(&node->context, node->now.mono_ns));
    }
    update_promise(node, out);
    flags = own_flags(node);
    writes = orr_era_decide_writes(node, flags);
    if (writes != node->era.writes) {
        node->era.writes = writes;
        node->change++;
        orr_node_unpark(node);
    }
    orr_era_tell_status(node, flags);
    check_invariants(node);
    return was_lww && node->lww.machine == NULL;
}
