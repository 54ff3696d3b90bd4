/* log.c - the Raft machine in a node: its files, its frames, and its committed entries. */
#include "node/base/notes.h"
#include "node/raft/kind.h"

#include "base/batch.h"
#include "raft/founding.h"
#include "raft/machine.h"

#define TIMEOUT_SHARE 4              /* the election timeout is this part of the node timeout */
#define HEARTBEAT_SHARE 3            /* and a leader's heartbeat this part of that */
#define COMPACT_SIZE_MIN (32u << 10) /* bytes of entries */
#define HUNG_TIMEOUTS 4              /* A write hangs after this many node timeouts. */
#define HURRY_PAUSE (20 * ORR_NS_PER_MS)

static OrrTime
election_timeout(const OrrNode *node)
{
    return CLAMP(node->config.settings.node_timeout_ns / TIMEOUT_SHARE, ORR_NS_PER_MS,
                 3600 * ORR_NS_PER_S);
}

/* The log is then compacted at once, so that tests meet snapshots (base/batch.h). */
static bool
has_tiny_pieces(const OrrNode *node)
{
    return node->config.settings.piece_size < ORR_TINY_PIECE_SIZE;
}

static uint64_t
planted_bits(const OrrSettings *settings)
{
    return (uint64_t)ORR_PLANTED(settings, VOTE_NOT_PERSISTED)
               << ORR_PLANT_BIT_RAFT_VOTE_NOT_STORED |
           (uint64_t)ORR_PLANTED(settings, LEADER_IGNORED)
               << ORR_PLANT_BIT_RAFT_VOTE_DURING_LEASE |
           (uint64_t)ORR_PLANTED(settings, OLD_TERM_BY_COUNT)
               << ORR_PLANT_BIT_RAFT_OLD_TERM_BY_COUNT |
           (uint64_t)ORR_PLANTED(settings, FORGOTTEN_UNCOUNTED)
               << ORR_PLANT_BIT_RAFT_REMOVED_VOTER_COUNTS;
}

static OrrStatus
step(OrrNode *node, const OrrEvent *event)
{
    OrrRaftLog *log = &node->consensus->log;

    if (log->is_unreadable) {
        return ORR_REFUSED;
    }
    log->now_ns = MAX(log->now_ns, node->now.mono_ns);
    return orr_raft_step(log->raft, (OrrNow){log->now_ns, node->now.wall_ms}, event,
                         log->effects);
}

/* Files */

static void
note_file(OrrRaftLog *log, uint32_t generation, bool exists)
{
    for (guint i = log->generations->len; i-- > 0;) {
        if (g_array_index(log->generations, uint32_t, i) == generation) {
            g_array_remove_index(log->generations, i);
        }
    }
    if (exists) {
        g_array_append_val(log->generations, generation);
    }
}

void
orr_raft_log_void(OrrNode *node)
{
    OrrRaftLog *log = &node->consensus->log;
    uint32_t *first = &node->consensus->saved.first_generation;

    for (guint i = 0; i < log->generations->len; i++) {
        *first = MAX(*first, g_array_index(log->generations, uint32_t, i) + 1);
    }
    orr_raft_free(log->raft);
    log->raft = NULL;
    orr_effects_clear(log->effects);
    log->op = 0;
}

/* Lists the files that count. If there are none, it lists the void ones without content, so
 * that the machine removes them and goes on above them. False: there are none that count. */
static bool
list_files(OrrNode *node, const OrrFile *files, size_t count, bool is_new, GArray *listed)
{
    OrrRaftLog *log = &node->consensus->log;
    uint32_t first = node->consensus->saved.first_generation;

    for (size_t i = 0; i < count; i++) {
        if (files[i].kind == ORR_FILE_RAFT) {
            note_file(log, files[i].generation, true);
            if (files[i].generation >= first && !is_new) {
                g_array_append_val(listed, files[i]);
            }
        }
    }
    if (listed->len > 0) {
        return true;
    }
    if (first > 1) {
        note_file(log, first - 1, true);
    }
    for (guint i = 0; i < log->generations->len; i++) {
        OrrFile file = {ORR_FILE_RAFT, g_array_index(log->generations, uint32_t, i), {NULL, 0}};

        g_array_append_val(listed, file);
    }
    return false;
}

void
orr_raft_log_save_commit(OrrNode *node, OrrEffects *out)
{
    OrrConsensus *self = node->consensus;
    OrrRaftStatus status = orr_raft_status(self->log.raft);
    uint64_t index = MIN(status.commit_index, status.stored_index);

    if (orr_raft_log_is_lost(node) && node->era.is_catching_up) {
        return; /* The next start must notice the loss, too. */
    }
    if (self->joined && index > (status.disk == self->commit.disk ? self->commit.index : 0)) {
        self->commit =
            (OrrSavedCommit){status.disk, index, self->map->members->len > 1, status.log_id};
        orr_persist_raft_commit(node->persist, &self->commit);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
}

bool
orr_raft_log_is_lost(const OrrNode *node)
{
    const OrrConsensus *self = node->consensus;

    if (self->commit.index == 0) { /* The node has stored nothing about its first log. */
        return self->saved.needs_log && node->context.rebooted && self->phase != ORR_PHASE_LOG;
    }
    return self->commit.has_others && self->commit.disk != self->log.raft->state.disk;
}

bool
orr_raft_log_may_go_on(const OrrNode *node)
{
    const OrrConsensus *self = node->consensus;

    return self->phase != ORR_PHASE_LOG && self->commit.has_others;
}

/* Files that were cut short, or come from a backup, count as damaged. */
static void
check_end(OrrNode *node)
{
    const OrrSavedCommit *commit = &node->consensus->commit;
    OrrRaftLog *log = &node->consensus->log;
    OrrTrace trace = orr_trace(ORR_TRACE_STATE_REFUSED);

    if (log->raft->state.disk == commit->disk && log->raft->state.log.last < commit->index) {
        trace.node = node->sender.self;
        orr_trace_set_text(&trace, orr_bytes_of_string("committed entries are missing"));
        orr_effects_trace(log->effects, &trace);
        orr_raft_leave_log(log->raft);
    }
}

/* The log begins with a whole map: in its snapshot, or else in FOUND. */
static OrrBytes
first_map_of(const RaftState *state)
{
    OrrMapEntry found;

    if (state->snapshot != NULL) {
        return orr_raft_snapshot_open(state->snapshot, &(OrrRaftMembers){0});
    }
    return state->log.last >= ORR_CLUSTER_FOUND_INDEX &&
                   orr_map_entry_decode(
                       orr_raft_log_entry(&state->log, ORR_CLUSTER_FOUND_INDEX).content, &found)
               ? found.bytes
               : ORR_BYTES_EMPTY;
}

/* The effects wait until the node is up, because the files name an id that STATE must have. */
const char *
orr_raft_log_boot(OrrNode *node, const OrrFile *files, size_t count, bool is_new)
{
    OrrRaftLog *log = &node->consensus->log;
    OrrRaftConfig config = orr_raft_config(&node->sender.self, orr_consensus_nonce(node));
    g_autoptr(GArray) listed = g_array_new(false, false, sizeof(OrrFile));
    OrrEvent event = {.type = ORR_EVENT_BOOT};

    config.election_timeout_ns = election_timeout(node);
    config.heartbeat_ns = config.election_timeout_ns / HEARTBEAT_SHARE;
    config.file_kind = ORR_FILE_RAFT;
    config.hold_joint = true;
    if (has_tiny_pieces(node)) {
        config.window_size = node->config.settings.piece_size;
    }
    config.planted = planted_bits(&node->config.settings);
    config.discard = list_files(node, files, count, is_new, listed) ? ORR_RAFT_DISCARD_DAMAGED
                                                                    : ORR_RAFT_DISCARD_ALL;
    *log = (OrrRaftLog){.raft = orr_raft_new(&config),
                        .effects = log->effects,
                        .generations = log->generations,
                        .hurry_at = ORR_NEVER,
                        .led_at = node->now.mono_ns};
    if (node->context.restore_stage == ORR_RESTORE_ASKS_MAP) {
        orr_raft_set_trust(log->raft, RAFT_TRUST_NONE);
    }
    event.boot.files = (const void *)listed->data;
    event.boot.file_count = listed->len;
    if (step(node, &event) != ORR_OK) {
        return "the files raft.* belong to another node, or to a later release";
    }
    if (orr_cluster_map_is_later(first_map_of(&log->raft->state))) {
        return "the files raft.* have the cluster map of a later release";
    }
    check_end(node);
    return NULL;
}

bool
orr_raft_log_is_blocked(const OrrNode *node)
{
    const RaftStorage *storage = &node->consensus->log.raft->storage;

    /* The Raft files may work although the data log fails. A stopping node tries them. */
    return (node->data.disk_failed && node->leaving.until == 0) || storage->failed ||
           node->consensus->log.is_unreadable ||
           (storage->writing && node->now.mono_ns - storage->began_ns >
                                    HUNG_TIMEOUTS * node->config.settings.node_timeout_ns);
}

/* Effects */

static void settle(OrrNode *node, OrrEffects *out);

static void
on_stored(void *owner, OrrStatus status, uint64_t op, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;
    OrrRaftLog *log = &node->consensus->log;
    OrrEvent event = {.type = ORR_EVENT_STORED, .stored = {log->raft_op, status}};

    (void)now;
    if (op == log->op) { /* or else the machine was replaced */
        log->op = 0;
        (void)step(node, &event);
        node->consensus->due |= node->consensus->phase != ORR_PHASE_LOG;
        settle(node, out);
    }
}

static void
store(OrrNode *node, const OrrEffect *effect, OrrEffects *out)
{
    OrrRaftLog *log = &node->consensus->log;
    uint64_t op = 0;

    note_file(log, effect->store.generation, effect->store.action == ORR_STORE_APPEND);
    if (effect->store.op != 0) {
        op = log->op = orr_gate_next_op(node->gate);
        log->raft_op = effect->store.op;
        (void)orr_gate_hold(node->gate, op, on_stored, node, op);
    }
    orr_effects_store(out, op, ORR_FILE_RAFT, effect->store.generation, effect->store.action,
                      effect->store.sync, effect->store.bytes);
}

/* The node goes on without damaged files, as a voter that has lost its disk. */
static void
pass_trace_on(OrrTrace trace, OrrEffects *out)
{
    if (trace.kind == ORR_TRACE_STATE_REFUSED) {
        g_autofree char *text = g_strdup_printf(ORR_NOTE_GIVES_UP_FILES "%s", trace.text);

        trace.kind = ORR_TRACE_NOTE;
        trace.value = 1; /* The note is a warning. */
        orr_trace_set_text(&trace, orr_bytes_of_string(text));
    }
    orr_effects_trace(out, &trace);
}

static void
pass_effects_on(OrrNode *node, OrrEffects *out)
{
    OrrEffects *effects = node->consensus->log.effects;

    for (size_t i = 0; i < orr_effects_count(effects); i++) {
        const OrrEffect *effect = orr_effects_at(effects, i);

        if (effect->type == ORR_EFFECT_SEND) {
            OrrId to = orr_raft_recipient(effect->send.frame);

            orr_relay_send(node, &to, ORR_CONSENSUS_FRAME,
                           orr_consensus_head(node, effect->send.frame), out);
        } else if (effect->type == ORR_EFFECT_STORE) {
            store(node, effect, out);
        } else {
            pass_trace_on(effect->trace, out);
        }
    }
    orr_effects_clear(effects);
}

/* Entries */

/* The entry names a fence if it takes slots without their owner's consent. That owner may have
 * moved keys to a third shard, and may be alive again by now. */
static void
note_taken_slots(OrrNode *node, const OrrMapEntry *entry)
{
    if (entry->type == ORR_MAP_ENTRY_SLOTS && entry->number > 0 && node->consensus->joined &&
        orr_id_equal(&entry->subject, &orr_node_self(node)->shard->id) &&
        !orr_node_may_lose_data(node)) {
        orr_node_note_assignment(node);
    }
}

/* A later release may write entries that this one cannot read, but only when all members say
 * that they can. So an unreadable entry is void at every node. */
static void
apply_entry(OrrNode *node, const OrrRaftItem *item, OrrEffects *out)
{
    OrrMapEntry entry;

    if (!orr_map_entry_decode(item->bytes, &entry)) {
        return;
    }
    if (orr_cluster_map_apply(node->consensus->map, item->index, &entry) ==
        ORR_MAP_ENTRY_ACCEPTED) {
        if (entry.type == ORR_MAP_ENTRY_FORGET) {
            orr_follow_forget(node, &entry, out);
        }
        note_taken_slots(node, &entry);
    }
    orr_leader_announce(node, &entry, out);
}

/* Returns false if the item is a whole map that this release cannot read. */
static bool
apply_item(OrrNode *node, const OrrRaftItem *item, OrrEffects *out)
{
    OrrConsensus *self = node->consensus;

    if (item->type == ORR_RAFT_ITEM_ENTRY) {
        apply_entry(node, item, out);
        if (item->index == ORR_CLUSTER_FOUND_INDEX && self->map->members->len == 0) {
            self->map->index = 0;
            return false;
        }
    } else if (item->type == ORR_RAFT_ITEM_SNAPSHOT) {
        self->log.snapshot_size = item->bytes.size;
        self->has_missed_entries = true;
        if (!orr_cluster_map_decode(self->map, item->bytes)) {
            return false;
        }
    }
    if (item->members != NULL) {
        self->map->voters = *item->members;
        self->joint_at = node->now.mono_ns;
    }
    self->map->index = item->index;
    return true;
}

static void
compact(OrrNode *node)
{
    OrrRaftLog *log = &node->consensus->log;
    size_t due = has_tiny_pieces(node) ? 1 : MAX(log->snapshot_size, COMPACT_SIZE_MIN);

    if (!log->is_unreadable && orr_raft_status(log->raft).log_size >= due) {
        g_autoptr(GByteArray) bytes = g_byte_array_new();

        orr_cluster_map_encode(node->consensus->map, bytes);
        if (orr_raft_compact(log->raft, orr_bytes(bytes->data, bytes->len)) == ORR_OK) {
            log->snapshot_size = bytes->len;
        }
    }
}

static bool
is_forgotten_in(const OrrClusterMap *map, const OrrId *id)
{
    for (guint i = 0; i < map->forgotten->len; i++) {
        if (orr_id_equal(&g_array_index(map->forgotten, OrrClusterForgotten, i).id, id)) {
            return true;
        }
    }
    return false;
}

static void
settle(OrrNode *node, OrrEffects *out)
{
    OrrConsensus *self = node->consensus;
    OrrRaftStatus status = orr_raft_status(self->log.raft);
    uint64_t applied = self->map->index;
    OrrRaftItem item;

    if (self->phase != ORR_PHASE_LOG && status.log_id != 0) {
        orr_consensus_enter(node, ORR_PHASE_LOG);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
    if (!status.voter || !orr_id_is_none(&status.leader)) {
        self->log.led_at = node->now.mono_ns;
    }
    pass_effects_on(node, out);
    if (!orr_id_is_none(&status.leader) && !orr_id_equal(&status.leader, &self->log.leader)) {
        self->log.leader = status.leader;
        self->requests.again_at = MIN(self->requests.again_at, node->now.mono_ns);
        self->requests.attempts = 0;
        node->change++;
    }
    node->change += status.term != self->log.led_term && status.role == ORR_RAFT_LEADER;
    self->log.led_term = status.role == ORR_RAFT_LEADER ? status.term : 0;
    /* Later entries would give a wrong map. The old one is safe, as behind a cut. */
    while (!self->log.is_unreadable && orr_raft_next(self->log.raft, &item)) {
        if (!apply_item(node, &item, out)) {
            self->log.is_unreadable = true;
            orr_node_warn(
                node, "cannot read the map in the Raft log, and needs a later release", out);
        }
    }
    if (self->map->index != applied) {
        /* The files of the log may have a FORGET of this node that STATE lacks. */
        self->is_listed |= applied == 0 && is_forgotten_in(self->map, &node->sender.self);
        compact(node);
        orr_follow_map(node, out);
        orr_leader_announce(node, NULL, out);
    }
    orr_consensus_update_trust(node);
}

void
orr_raft_log_receive(OrrNode *node, const OrrMember *peer, OrrBytes frame, OrrEffects *out)
{
    OrrEvent event = {.type = ORR_EVENT_RECEIVED,
                      .received = {peer->address, ORR_LANE_CONTROL, frame}};

    (void)step(node, &event);
    settle(node, out);
}

void
orr_raft_log_fetch(OrrNode *node, const OrrMember *peer)
{
    OrrConsensus *self = node->consensus;

    if (node->now.mono_ns >= self->log.fetch_at || self->map->index != self->log.fetched) {
        self->log.fetch_at = node->now.mono_ns + orr_heartbeat_ns(&node->context) / 20;
        self->log.fetched = self->map->index;
        orr_raft_fetch(self->log.raft, &peer->id, &peer->address);
    }
}

/* Time */

/* An election does no harm, so it need not wait for `process-grace` as a failover does. */
static bool
lacks_leader(const OrrNode *node, const OrrRaftStatus *status)
{
    const OrrMember *leader = orr_members_find(node->context.members, &status->leader);

    return status->voter &&
           (leader == NULL || !orr_member_counts(leader) || leader->probe.refused_since != 0);
}

/* Voters take turns, so that they rarely split the vote. The first one waits, too, until the
 * others have missed the leader. */
static OrrTime
turn_ns(const OrrNode *node)
{
    const OrrRaftMembers *members = orr_raft_members(node->consensus->log.raft);
    OrrTime turn = 1;

    for (size_t i = 0; i < members->count; i++) {
        turn += orr_id_compare(&members->member[i].id, &node->sender.self) < 0;
    }
    return turn * HURRY_PAUSE;
}

/* A failover after a crash must not wait for the election timeout if the leader has crashed,
 * too. Neither must a cluster whose nodes have all restarted. The node hurries only in the term
 * in which it has missed the leader, so that slow elections can end. */
void
orr_raft_log_watch(OrrNode *node)
{
    OrrRaftLog *log = &node->consensus->log;
    OrrRaftStatus status = orr_raft_status(log->raft);
    OrrTime timeout = election_timeout(node);
    OrrStatus timers = orr_raft_set_timers(log->raft, timeout, timeout / HEARTBEAT_SHARE);

    g_assert(timers == ORR_OK);
    if (lacks_leader(node, &status) && log->hurried_term <= status.term &&
        (log->hurried_term == 0 || !orr_id_is_none(&status.leader))) {
        log->hurried_term = status.term + 1;
        log->hurry_since = node->now.mono_ns;
        log->hurry_at = node->now.mono_ns;
    }
    log->hurried_term = MAX(log->hurried_term, 1);
}

static void
hurry(OrrNode *node)
{
    OrrRaftLog *log = &node->consensus->log;
    OrrRaftStatus status = orr_raft_status(log->raft);
    OrrTime timeout = election_timeout(node);

    log->hurry_at = ORR_NEVER;
    if (lacks_leader(node, &status) && log->hurried_term == status.term + 1 &&
        node->now.mono_ns - log->hurry_since < timeout) {
        OrrTime turn_at = node->now.mono_ns + turn_ns(node);

        orr_raft_hurry(log->raft, turn_at);
        log->hurry_at =
            turn_at + orr_consensus_pause(node, log->hurry_since, HURRY_PAUSE, timeout);
    }
}

void
orr_raft_log_work(OrrNode *node, OrrEffects *out)
{
    OrrRaftLog *log = &node->consensus->log;

    if (node->now.mono_ns >= log->hurry_at) {
        hurry(node);
    }
    if (MAX(node->now.mono_ns, log->now_ns) >= orr_raft_deadline(log->raft)) {
        (void)step(node, &(OrrEvent){.type = ORR_EVENT_TIME});
    }
    settle(node, out);
}

OrrTime
orr_raft_log_deadline(const OrrNode *node)
{
    const OrrRaftLog *log = &node->consensus->log;

    return log->is_unreadable ? ORR_NEVER
                              : orr_earlier(log->hurry_at, orr_raft_deadline(log->raft));
}
