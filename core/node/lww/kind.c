/* kind.c - the tables of data/era.h through which the lower layers reach lww. */
#include "lww/host.h"
#include "lww/member.h"
#include "node/clients/quiesce.h"
#include "node/clients/tap.h"
#include "node/data/copies.h"
#include "node/lww/client_lww.h"
#include "node/lww/inside.h"

#define REACH_NS (2 * ORR_NS_PER_S) /* two heartbeats of a member */

/* Writes */

static void
write_record(OrrNode *node, OrrRecord *record, OrrEffects *out)
{
    (void)out;
    orr_node_lww_write(node, record);
}

static bool
evict(OrrNode *node, const OrrValue *victim)
{
    return orr_node_lww_evict(node, victim->key);
}

static OrrKeyspace *
second_keyspace(const OrrNode *node)
{
    return orr_lww_store(node->lww.machine);
}

static size_t
used(const OrrNode *node)
{
    return orr_keyspace_used(node->keyspace) + orr_keyspace_used(second_keyspace(node));
}

/* Copies */

static uint64_t
own_position(const OrrNode *node)
{
    return orr_lww_position(node->lww.machine);
}

static bool
is_connected(const OrrNode *node, const OrrLwwPeerView *peer)
{
    /* members send something once a second, which a short timeout would miss */
    OrrTime patience_ns = MAX(node->config.settings.node_timeout_ns, 2 * ORR_NS_PER_S);

    return peer->heard_ns != ORR_NEVER && node->now.mono_ns - peer->heard_ns <= patience_ns;
}

static bool
holds(const OrrNode *node, const OrrLwwPeerView *peer, uint64_t position)
{
    /* A member that does not answer may have restarted without the write. */
    const OrrMember *member = orr_members_find(node->context.members, &peer->id);

    return member != NULL && orr_member_answers(member) && is_connected(node, peer) &&
           !peer->away_too_long && peer->acked >= position &&
           (position == 0 || !orr_lww_is_unstored(node->lww.machine, &peer->id)) &&
           !orr_node_lww_is_replaced(node, &peer->id);
}

/* Only moves of slots ask for the disk and for whole sets, and in this era moves.c does that.
 * So the answer errs on the safe side: a set counts only if it is empty. */
static OrrHolders
holders(const OrrNode *node, uint64_t position)
{
    OrrHolders found = {.disk = position == 0 && !node->data.log_file.restarting,
                        .all = ORR_MATES_ELECTABLE};
    OrrLwwPeerView peer;

    for (size_t i = 0; orr_lww_peer(node->lww.machine, i, &peer) == ORR_OK; i++) {
        found.copies += holds(node, &peer, position);
    }
    for (const OrrMember *mate = orr_node_self(node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        found.all = orr_mates_without(node, found.all, mate);
    }
    return found;
}

static void
ask_acks(OrrNode *node, OrrEffects *out)
{
    (void)out;
    orr_lww_ask_acks(node->lww.machine, orr_node_lww_now(node));
}

/* A member that sends and answers no probe is behind a one-way cut, and gets no writes. */
static uint32_t
good_copies(const OrrNode *node)
{
    OrrLwwPeerView peer;
    uint32_t count = 0;

    for (size_t i = 0; orr_lww_peer(node->lww.machine, i, &peer) == ORR_OK; i++) {
        const OrrMember *member = orr_members_find(node->context.members, &peer.id);

        count += holds(node, &peer, 0) && member != NULL && orr_member_answers(member);
    }
    return count;
}

static void
on_refusal(OrrNode *node, const OrrId *member)
{
    orr_lww_end_comparison(node->lww.machine, orr_node_lww_now(node), member);
}

static void
begin_leave(OrrNode *node, OrrTime until)
{
    orr_lww_begin_leave(node->lww.machine, orr_node_lww_now(node), until);
}

static OrrSharing
handed_to(const OrrNode *node, const OrrId *member)
{
    const OrrLww *machine = node->lww.machine;
    OrrLwwPeerView peer;

    for (size_t i = 0; orr_lww_peer(machine, i, &peer) == ORR_OK; i++) {
        if (orr_id_equal(&peer.id, member) && is_connected(node, &peer) && peer.has_all &&
            !peer.away_too_long && orr_lww_has_passed_on(machine, member)) {
            return orr_lww_is_leaving(machine, member) ? ORR_SHARING_IMPOSSIBLE
                                                       : ORR_SHARING_DONE;
        }
    }
    return ORR_SHARING_UNDER_WAY;
}

/* The primary deletes the keys of a slot that was taken, and clients may then delete them at
 * the new owner. A member that lacks the primary's deletes would bring those keys back, and so
 * would any log of the shard that has failed. */
static bool
has_no_strays(OrrNode *node, OrrSlotRange range, OrrTime since_ns)
{
    OrrLww *machine = node->lww.machine;
    const OrrKeyspace *store = orr_lww_store(machine);
    bool has_none = !orr_node_lacks_log(node) && orr_lww_has_writes_until(machine, since_ns) &&
                    orr_lww_fetch_evicted(machine) == ORR_OK;

    for (const OrrMember *mate = orr_node_self(node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        has_none &=
            !(mate->probe.disk_failed && orr_mates_include(node, ORR_MATES_ALIVE, mate));
    }
    for (uint32_t at = orr_keyspace_next_slot(store, range.first); has_none && at <= range.last;
         at = orr_keyspace_next_slot(store, at + 1)) {
        uint16_t slot = (uint16_t)at;

        has_none = !orr_node_is_foreign(node, slot) ||
                   (orr_keyspace_count_slot(node->keyspace, slot) == 0 &&
                    orr_lww_is_slot_shared(machine, slot));
    }
    if (!has_none) {
        orr_lww_hurry(machine, orr_node_lww_now(node));
    }
    return has_none;
}

/* A member that is cut off keeps accepting writes to the slots that it knows. */
static bool
reaches_writers(const OrrNode *node, OrrReply *reply)
{
    OrrLwwPeerView peer;

    for (size_t i = 0; orr_lww_peer(node->lww.machine, i, &peer) == ORR_OK; i++) {
        const OrrMember *member = orr_members_find(node->context.members, &peer.id);
        char id[ORR_ID_HEX_SIZE + 1];
        char text[256];

        if (member == NULL || !orr_member_counts(member) ||
            (orr_member_answers(member) && peer.heard_ns != ORR_NEVER &&
             node->now.mono_ns - peer.heard_ns < REACH_NS)) {
            continue;
        }
        orr_id_format(&peer.id, id);
        g_snprintf(
            text, sizeof text,
            "ERR member %s is out of reach, and with replication lww it may still accept "
            "writes to these slots: wait until it is back, or stop it and run CLUSTER FORGET",
            id);
        orr_reply_error(reply, text);
        return false;
    }
    return true;
}

static bool
summarize(const OrrNode *node, uint64_t *era, GByteArray *summary)
{
    *era = node->lww.inside->era.number;
    orr_array_assign(summary, orr_lww_seen(node->lww.machine));
    return node->lww.inside->started && node->era.writes != ORR_WRITES_NEVER;
}

/* Data files */

static OrrKeyspace *
snapshot(const OrrNode *node)
{
    return orr_lww_store(node->lww.machine);
}

static void
encode_meta(const OrrNode *node, const OrrLineage *lineage, OrrLogMeta *meta)
{
    (void)lineage;
    orr_node_lww_meta(node, meta);
}

/* Views */

/* The primary of a quiet or readmitted member may have changed to async, and its writes would
 * not merge. So that member does not know the age of its data, and starts no election. */
static OrrReplicationState
state(const OrrNode *node)
{
    return (OrrReplicationState){
        .offset = orr_node_lww_offset(node),
        .data_epoch = orr_node_self(node)->shard->epoch,
        .in_sync_ns =
            node->lww.inside->promised || node->lww.inside->doubts_era ? -1 : node->now.mono_ns,
        .loading = node->era.writes == ORR_WRITES_NEVER};
}

static void
view_data(const OrrNode *node, OrrReplicationView *view)
{
    bool primary = orr_node_is_primary(node);
    OrrLwwPeerView peer;

    orr_replication_view(node->replication, view);
    view->offset = view->backlog_start = orr_node_lww_offset(node);
    view->loading = node->era.writes == ORR_WRITES_NEVER;
    for (size_t i = 0; orr_lww_peer(node->lww.machine, i, &peer) == ORR_OK; i++) {
        if (is_connected(node, &peer)) {
            view->replica_count += primary;
            view->link_up = !primary && !view->loading;
            view->heard_ns = MAX(view->heard_ns, peer.heard_ns);
        }
    }
}

static OrrStatus
view_replica(const OrrNode *node, size_t index, OrrReplicaView *view)
{
    OrrLwwPeerView peer;
    size_t found = 0;

    if (!orr_node_is_primary(node)) {
        return ORR_NOT_FOUND;
    }
    for (size_t i = 0; orr_lww_peer(node->lww.machine, i, &peer) == ORR_OK; i++) {
        const OrrMember *member = orr_members_find(node->context.members, &peer.id);

        if (member == NULL || !is_connected(node, &peer)) {
            continue;
        }
        if (found++ == index) {
            *view = (OrrReplicaView){.id = peer.id,
                                     .address = member->address,
                                     .acked_offset = orr_node_lww_offset(node) - !peer.has_all,
                                     .heard_ns = peer.heard_ns,
                                     .copying = peer.away_too_long};
            return ORR_OK;
        }
    }
    return ORR_NOT_FOUND;
}

static uint64_t
digest(const OrrNode *node)
{
    return node->lww.inside->started ? orr_lww_digest(node->lww.machine)
                                     : orr_replication_digest(node->replication);
}

/* The writes that this node acknowledged and that lost a conflict. */
static void
list_losses(const OrrNode *node, OrrLossFunc func, void *context)
{
    const OrrConflicts *list = orr_lww_conflicts(node->lww.machine);

    for (size_t i = 0; i < orr_conflicts_count(list); i++) {
        OrrConflict conflict = orr_conflicts_get(list, i);
        const OrrStamp *stamp = &conflict.lost.stamp;

        if (orr_id_equal(&stamp->node, &node->sender.self)) {
            func(&(OrrLoss){.key = conflict.key,
                            .field = conflict.field,
                            .wall_ms = stamp->wall_ms,
                            .version = orr_version_of_stamp(stamp)},
                 context);
        }
    }
}

static void
list_syncs(const OrrNode *node, OrrSyncFunc func, void *context)
{
    static const char *const causes[] = {[ORR_LWW_BACKGROUND] = "background",
                                         [ORR_LWW_ASKED] = "asked",
                                         [ORR_LWW_GAP] = "gap",
                                         [ORR_LWW_REBUILD] = "rebuild"};
    OrrLwwSync sync;

    for (size_t i = 0; orr_lww_sync(node->lww.machine, i, &sync) == ORR_OK; i++) {
        func(context, &(OrrSyncRow){.peer = sync.peer,
                                    .began_ms = sync.began_ms + node->context.wall_ahead_ms,
                                    .took_ns = sync.took_ns,
                                    .kind = causes[sync.cause],
                                    .outcome = sync.done ? "done" : "given-up",
                                    .keys = sync.fetched,
                                    .bytes = sync.bytes});
    }
}

OrrStamp
orr_tap_last_stamp(const OrrNode *node)
{
    return node->lww.machine->clock.last;
}

bool
orr_tap_has_only_part(const OrrNode *node, OrrBytes key)
{
    return orr_lww_cache_is_part(node, key);
}

bool
orr_tap_has_write(const OrrNode *node, const OrrStamp *stamp)
{
    return orr_marks_have(node->lww.machine->seen, stamp);
}

static bool
has_evicted(const OrrNode *node)
{
    return orr_node_lww(node) != NULL && orr_lww_has_evicted(node->lww.machine);
}

static const OrrEraCommands COMMANDS = {
    .prefetch = orr_client_lww_prefetch,
    .admits = orr_client_lww_admits,
    .may_forward = orr_reads_may_forward,
    .begin = orr_client_lww_begin,
    .emit = orr_client_lww_emit,
    .finish = orr_client_lww_finish,
    .has_evicted = has_evicted,
};

const OrrEraKind orr_era_lww = {
    .merges = true,
    .moves_error =
        "ERR slots do not move key by key while a shard runs replication lww: use orrery "
        "rebalance or CLUSTER MIGRATESLOTS, with coordination: raft",
    .moves = &orr_lww_moves,
    .commands = &COMMANDS,
    .write = write_record,
    .evict = evict,
    .take_room = orr_node_lww_take_room,
    .used = used,
    .second_keyspace = second_keyspace,
    .position = own_position,
    .holders = holders,
    .ask_acks = ask_acks,
    .good_copies = good_copies,
    .begin_leave = begin_leave,
    .on_refusal = on_refusal,
    .stop_writes = orr_era_stop_writes,
    .handed_to = handed_to,
    .has_no_strays = has_no_strays,
    .reaches_writers = reaches_writers,
    .summarize = summarize,
    .list_missing = orr_era_list_missing,
    .snapshot = snapshot,
    .meta = encode_meta,
    .state = state,
    .view = view_data,
    .replica = view_replica,
    .digest = digest,
    .list_losses = list_losses,
    .list_syncs = list_syncs,
};

/* The change of eras */

static void
settle(OrrNode *node, OrrEffects *out)
{
    bool moves_keys = orr_node_moves_keys(node) ||
                      (node->lww.machine == NULL && orr_node_keeps_called_off(node));

    if (node->lww.inside != NULL) {
        orr_era_list_unshared_writes(node);
    }
    if (node->role.forgotten) {
        orr_quiesce_end(node);
    }
    if (orr_node_lww_settle(node, moves_keys, out)) {
        orr_node_lead_or_follow(node, out);
    }
    if (orr_node_leads(node) && (orr_node_lww_must_begin(node) || !node->role.ready)) {
        orr_node_update_fence(node, out); /* Parked commands run later in this step. */
    }
}

static void
forget(OrrNode *node)
{
    if (node->lww.machine != NULL && node->lww.inside->started) {
        orr_era_list_before_drop(node);
    }
    orr_quiesce_end(node);
    node->era.is_outdated = node->era.is_listening = false;
    orr_node_lww_free(node);
    orr_node_lww_configure(node);
    if (node->lww.inside != NULL) {
        node->lww.inside->was_blank = true;
    }
}

const OrrEraChange orr_era_change = {
    .settle = settle,
    .is_due = orr_node_lww_must_begin,
    .is_pending = orr_era_is_pending,
    .awaited = orr_era_awaited_mate,
    .flush = orr_node_lww_flush,
    .release = orr_node_lww_release,
    .on_generation = orr_node_lww_note_generation,
    .on_loaded = orr_node_lww_loaded,
    .has_unsaved_refill = orr_era_has_unsaved_refill,
    .forget = forget,
};
