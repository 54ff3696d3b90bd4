/* moves.c - moves of ranges under lww (moves/ranges/range.h), where all members take writes.
 *
 * The source's primary sends the records that its readers see, and the target's primary writes
 * them as its own operations. That is enough because all writes are merged before the owner
 * changes. For this each primary runs rounds with the other members of its shard:
 *
 *     primary   SYNC: task, token -->  member   waits for the token's writes, does the task
 *               waits for these writes  <--     STORED: token
 *
 *     target, STARTING            GATHER, CLEAR   no old key of the slots is left
 *     source, FOLLOWING           STOP, STOP      no other member writes to the slots any more
 *     target, FOLLOWING, PAUSED   STORE           every member has the copy on its disk
 *     both, CLEANING              CLEAR           also keys that the primary has evicted go
 *
 * A member stops when the primary's table lists the move, and goes on when its own map has the
 * outcome. STOP has a second round because members answer the writes of others with operations
 * of their own (lww/life.c). The log refuses the commit if the members have changed since.
 *
 *     SYNC     verdict: task, number: round
 *              body: name | size u32 | needed | size u32 | limit | the slots of CLEAR
 *     STORED   number: round, body: name | token
 */
#include "node/lww/inside.h"
#include "node/moves/ranges/range.h"
#include "node/raft/kind.h"

#include "lww/writers.h"

#define REACH_NS (2 * ORR_NS_PER_S) /* two heartbeats of a member */
#define SLOW_NS (ORR_NS_PER_S / 2)  /* after this time a round says for whom it waits */

typedef enum Task { DONE, GATHER, CLEAR, STOP, STORE, TASKS } Task;

/* A member gets one task at a time. */
static const uint8_t ONLY[TASKS][2] = {{DONE}, {GATHER}, {CLEAR}, {STOP}, {STORE}};

/* The map */

static bool
is_in_log(const OrrNode *node)
{
    return node->consensus != NULL && node->consensus->joined;
}

bool
orr_lww_awaits_log(const OrrNode *node)
{
    return node->election->kind == &orr_raft_election && !is_in_log(node);
}

bool
orr_lww_has_lost_log(const OrrNode *node)
{
    return node->consensus != NULL && !node->consensus->joined && orr_raft_log_is_lost(node);
}

bool
orr_lww_is_outside_log(const OrrNode *node, const OrrId *peer)
{
    return is_in_log(node) && orr_cluster_map_member(node->consensus->map, peer) == NULL;
}

bool
orr_lww_compares_slots(const OrrNode *node)
{
    return node->lww.machine == NULL;
}

uint64_t
orr_lww_slots_digest(const OrrNode *node)
{
    return orr_slotmap_shard_digest(node->context.slotmap, orr_range_own_shard(node)) | 1;
}

uint64_t
orr_lww_stored_slots(OrrNode *node)
{
    OrrEffects *stored = orr_persist_commit(node->persist, node->now, NULL, NULL, 0, node->out);

    return stored == node->out ? orr_lww_slots_digest(node) : 0;
}

static const char *
obstacle(const OrrNode *node)
{
    if (!is_in_log(node) && !orr_lww_awaits_log(node)) {
        return "slots do not move while a shard runs replication lww, except with "
               "coordination: raft. Switch to raft, or change both shards to async for the "
               "move";
    }
    return node->config.settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD
               ? "slots do not move while a shard runs replication lww with hash-slot-by: "
                 "field. Change both shards to async for the move"
               : NULL;
}

/* Under `epoch-vote` only a move of an earlier era can be listed. */
static bool
is_decided(const OrrNode *node, const OrrRangeMove *move)
{
    if (!is_in_log(node)) {
        return !orr_lww_awaits_log(node);
    }
    return node->consensus->map->epoch >= move->version &&
           orr_cluster_map_move(node->consensus->map, &move->view.name) == NULL;
}

static uint64_t
roster_of(const OrrNode *node)
{
    return is_in_log(node)
               ? orr_cluster_map_roster(node->consensus->map, orr_range_own_shard(node))
               : 0;
}

/* The other members that hold data, by gossip or by the map; the caller frees. */
static GArray *
list_members(const OrrNode *node)
{
    const GArray *mates = node->lww.inside->mates;
    const GArray *rows = is_in_log(node) ? node->consensus->map->members : NULL;
    GArray *ids = g_array_new(false, false, sizeof(OrrId));

    for (guint i = 0; i < mates->len; i++) {
        g_array_append_val(ids, g_array_index(mates, OrrLwwMate, i).id);
    }
    for (guint i = 0; rows != NULL && i < rows->len; i++) {
        const OrrClusterMember *row = &g_array_index(rows, OrrClusterMember, i);
        const OrrMember *member;

        if (!orr_id_equal(&row->shard, orr_range_own_shard(node)) ||
            orr_id_equal(&row->id, &node->sender.self) ||
            orr_node_lww_mate(node, &row->id) != NULL) {
            continue;
        }
        member = orr_members_find(node->context.members, &row->id);
        if (member == NULL || member->role != ORR_ROLE_WITNESS) {
            g_array_append_val(ids, row->id);
        }
    }
    return ids;
}

/* Both sides of a round */

static bool
has_writes(const OrrNode *node, const GByteArray *token)
{
    return orr_lww_covers(node->lww.machine, orr_array_bytes(token)) == ORR_OK;
}

/* False while this member lacks data of its shard, or has deletes that it has yet to write. */
static bool
is_ready_for(const OrrNode *node, Task task)
{
    const OrrLwwInside *self = node->lww.inside;

    if (task == STOP && (orr_lww_is_purging(node->lww.machine) ||
                         orr_era_owes_flush(node, &orr_node_self(node)->shard->primary))) {
        return false;
    }
    return task == CLEAR || (self->flags_told & ORR_ERA_FILLING) == 0;
}

static void
begin_clearing(OrrRangeRound *round, OrrBytes limit)
{
    orr_array_assign(round->limit, limit);
    round->range = 0;
    round->cursor.done = true;
}

/* Deletes some keys of the doomed slots. True: none is left. */
static bool
clear_some(OrrNode *node, OrrRangeRound *round)
{
    if (round->cursor.done) {
        OrrSlotRange range;

        if (round->range == round->doomed->len) {
            return true;
        }
        range = g_array_index(round->doomed, OrrSlotRange, round->range++);
        round->cursor = orr_keyspace_cursor(range.first, range.last);
    }
    if (orr_lww_remove_some(node->lww.machine, orr_node_lww_now(node),
                            orr_array_bytes(round->limit), &round->cursor) != ORR_OK) {
        node->frames.malformed++;
        round->cursor.done = true;
    }
    node->transit.ranges->due = true;
    return false;
}

static void
put_sized(GByteArray *body, const GByteArray *bytes)
{
    uint8_t size[4];

    orr_store_u32(size, bytes->len);
    g_byte_array_append(body, size, sizeof size);
    g_byte_array_append(body, bytes->data, bytes->len);
}

/* A member that is not the primary */

static void
on_task(OrrNode *node, OrrRangeMessage *message)
{
    OrrRangeRound *round = &message->move->round;
    unsigned task = message->head->verdict;
    OrrBytes needed = orr_take_sized(&message->body);
    OrrBytes limit = orr_take_sized(&message->body);
    g_autoptr(GArray) doomed = task == CLEAR ? orr_range_take_slots(&message->body) : NULL;

    if (message->body.failed || task == DONE || task >= TASKS) {
        node->frames.malformed++;
        return;
    }
    if (round->tasks != NULL && round->number == message->head->number) {
        return; /* the primary has repeated it */
    }
    round->tasks = ONLY[task];
    round->number = message->head->number;
    orr_array_assign(round->needed, needed);
    if (doomed != NULL) {
        g_array_append_vals(g_array_set_size(round->doomed, 0), doomed->data, doomed->len);
        begin_clearing(round, limit);
    }
}

/* The list for the answer, which waits for the disk. NULL: the task is not done yet. */
static OrrEffects *
do_task(OrrNode *node, OrrRangeRound *round)
{
    Task task = round->tasks[0];
    bool lacks_log = orr_node_lacks_log(node);
    uint64_t op;

    if (!is_ready_for(node, task) || !has_writes(node, round->needed) ||
        (task == CLEAR && !clear_some(node, round))) {
        return NULL;
    }
    if (task == STOP) { /* the table with the move outlasts a power cut */
        return orr_persist_commit(node->persist, node->now, NULL, NULL, 0, node->out);
    }
    /* Deletes are synced, too: a power cut must not bring the keys back to a slot that returns.
     */
    if (task != STORE && (task != CLEAR || lacks_log)) {
        return node->out;
    }
    if (lacks_log) {
        return NULL;
    }
    orr_node_flush_data(node, node->out);
    (void)orr_node_sync_data(node, node->out);
    op = MAX(node->data.log_file.op, node->data.log_file.sync_op);
    return op != 0 ? orr_gate_hold(node->gate, op, NULL, NULL, 0) : node->out;
}

static void
follow(OrrNode *node, OrrRangeMove *move)
{
    const OrrMember *primary =
        orr_members_primary_of(node->context.members, orr_node_self(node)->shard);
    OrrEffects *out = primary != NULL ? do_task(node, &move->round) : NULL;
    g_autoptr(GByteArray) body = NULL;
    OrrMove head = {.number = move->round.number};
    OrrBytes token;

    if (out == NULL) {
        return;
    }
    token = orr_lww_token(node->lww.machine);
    body = g_byte_array_append(orr_range_body(&move->view.name), token.data, (guint)token.size);
    head.body = orr_array_bytes(body);
    orr_move_send(node, &primary->address, ORR_MESSAGE_RANGE_STORED, &head, out);
    move->round.tasks = NULL;
}

/* The primary */

static void
begin(OrrNode *node, OrrRangeMove *move)
{
    static const uint8_t PREPARING[] = {GATHER, CLEAR, DONE};
    static const uint8_t STOPPING[] = {STOP, STOP, DONE};
    OrrRangeRound *round = &move->round;

    if (move->view.state == ORR_RANGE_CLEANING) {
        round->tasks = ONLY[CLEAR];
    } else if (!move->view.imports) {
        round->tasks = STOPPING;
        round->roster = roster_of(node);
    } else {
        round->tasks = move->view.state == ORR_RANGE_STARTING ? PREPARING : ONLY[STORE];
    }
    round->number = 0;
    g_byte_array_set_size(round->theirs, 0);
    g_byte_array_set_size(round->limit, 0);
    g_array_set_size(round->answered, 0);
    node->transit.ranges->due = true;
}

static bool
has_answered(const OrrRangeRound *round, const OrrId *id)
{
    for (guint i = 0; i < round->answered->len; i++) {
        if (orr_id_equal(&g_array_index(round->answered, OrrId, i), id)) {
            return true;
        }
    }
    return false;
}

static void
on_answer(OrrNode *node, OrrRangeMessage *message)
{
    OrrRangeRound *round = &message->move->round;
    OrrBytes joined;

    if (round->tasks == NULL || round->number == 0 || round->number != message->head->number ||
        has_answered(round, &message->peer->id)) {
        return;
    }
    joined = orr_lww_token_join(node->lww.machine, orr_array_bytes(round->theirs),
                                orr_take_rest(&message->body));
    if (joined.size == 0) {
        node->frames.malformed++;
        return;
    }
    orr_array_assign(round->theirs, joined);
    g_array_append_val(round->answered, message->peer->id);
}

static bool
is_in_reach(const OrrNode *node, const OrrId *id)
{
    const OrrMember *member = orr_members_find(node->context.members, id);
    OrrLwwPeerView peer;

    for (size_t i = 0; orr_lww_peer(node->lww.machine, i, &peer) == ORR_OK; i++) {
        if (orr_id_equal(&peer.id, id)) {
            return member != NULL && orr_member_answers(member) && peer.heard_ns != ORR_NEVER &&
                   node->now.mono_ns - peer.heard_ns < REACH_NS;
        }
    }
    return false;
}

/* A member that has not answered, if possible one that is out of reach; or NULL. */
static const OrrId *
find_awaited(const OrrNode *node, const OrrRangeRound *round, const GArray *members)
{
    const OrrId *awaited = NULL;

    for (guint i = 0; i < members->len; i++) {
        const OrrId *id = &g_array_index(members, OrrId, i);

        if (!has_answered(round, id) && (awaited == NULL || is_in_reach(node, awaited))) {
            awaited = id;
        }
    }
    return awaited;
}

/* `awaited` NULL: the wait is over. */
static void
tell_wait(OrrNode *node, OrrRangeMove *move, const OrrId *awaited)
{
    char text[ORR_RANGE_MESSAGE_SIZE] = "";
    char id[ORR_ID_HEX_SIZE + 1];

    if (awaited != NULL) {
        orr_id_format(awaited, id);
        g_snprintf(text, sizeof text,
                   "Waits for member %s, which may accept writes: bring it back, or stop and "
                   "FORGET it",
                   id);
    }
    if (move->view.failure == ORR_RANGE_NO_FAILURE && strcmp(text, move->view.message) != 0) {
        g_strlcpy(move->view.message, text, sizeof move->view.message);
        if (awaited != NULL) {
            orr_node_trace(node, ORR_TRACE_NOTE, NULL, text, node->out);
        }
    }
}

/* The source stops no member while another one is out of reach. */
static bool
may_stop(OrrNode *node, OrrRangeMove *move, const OrrId *awaited)
{
    if (!move->listed && awaited != NULL && !is_in_reach(node, awaited)) {
        tell_wait(node, move, awaited);
        return false;
    }
    if (!move->listed && move->stored &&
        orr_lww_ask_limits(node->lww.machine, orr_node_lww_now(node),
                           move->view.state_since_ns) &&
        orr_lww_fetch_evicted(node->lww.machine) == ORR_OK) {
        orr_range_list(node, move);
    }
    return move->listed;
}

/* Does the primary's own part of the task. True: the others can be asked. */
static bool
open_round(OrrNode *node, OrrRangeMove *move, const OrrId *awaited)
{
    OrrRangeRound *round = &move->round;
    OrrLww *machine = node->lww.machine;
    Task task = round->tasks[0];

    if (!is_ready_for(node, task) || (task == STOP && !may_stop(node, move, awaited))) {
        return false;
    }
    if (task == CLEAR && round->limit->len == 0) {
        orr_array_assign(round->needed, orr_lww_token(machine));
        begin_clearing(round, orr_lww_token_join(machine, orr_array_bytes(round->needed),
                                                 orr_array_bytes(round->theirs)));
    }
    if (task == CLEAR && !clear_some(node, round)) {
        return false;
    }
    if (task == CLEAR) {
        orr_range_barrier_sync(node, move);
    }
    orr_array_assign(round->needed, orr_lww_token(machine));
    round->number = orr_move_next_number(node);
    round->asked_at = node->now.mono_ns;
    round->again_at = 0;
    return true;
}

static void
ask(OrrNode *node, OrrRangeMove *move, const GArray *members)
{
    OrrRangeRound *round = &move->round;
    g_autoptr(GByteArray) body = orr_range_body(&move->view.name);
    OrrMove head = {.verdict = round->tasks[0], .number = round->number};

    put_sized(body, round->needed);
    put_sized(body, round->limit);
    if (round->tasks[0] == CLEAR) {
        orr_range_put_slots(body, round->doomed);
    }
    head.body = orr_array_bytes(body);
    for (guint i = 0; i < members->len; i++) {
        const OrrId *id = &g_array_index(members, OrrId, i);
        const OrrMember *member = orr_members_find(node->context.members, id);

        if (member != NULL && !has_answered(round, id)) {
            orr_move_send(node, &member->address, ORR_MESSAGE_RANGE_SYNC, &head, node->out);
        }
    }
    round->again_at = node->now.mono_ns + ORR_MOVE_AGAIN;
}

/* Only the source waits without a limit. A member that misses the cleaning gets the primary's
 * deletes later, and the next import of the slots deletes the rest. True: the round goes on. */
static bool
wait_for(OrrNode *node, OrrRangeMove *move, const OrrId *awaited)
{
    OrrTime waited_ns = node->now.mono_ns - move->round.asked_at;
    const OrrMember *member = orr_members_find(node->context.members, awaited);
    char text[ORR_RANGE_MESSAGE_SIZE];
    char id[ORR_ID_HEX_SIZE + 1];

    if (move->view.state == ORR_RANGE_CLEANING) {
        return waited_ns < node->config.settings.node_timeout_ns;
    }
    if (!move->view.imports && waited_ns >= SLOW_NS) {
        tell_wait(node, move, awaited);
    } else if (move->view.imports && member != NULL &&
               (member->state != ORR_MEMBER_ALIVE ||
                (waited_ns >= node->config.settings.node_timeout_ns &&
                 !orr_member_answers(member)))) {
        orr_id_format(awaited, id);
        g_snprintf(
            text, sizeof text,
            "Member %s of the target does not answer. Bring it back, or CLUSTER FORGET it", id);
        orr_range_fail(node, move, ORR_RANGE_TARGET_GONE, text);
    }
    return true;
}

/* True if this member has all that the answers name. A part of an evicted hash must not move.
 */
static bool
has_all(const OrrNode *node, const OrrRangeMove *move)
{
    Task task = move->round.tasks[0];

    if (task == STORE || move->view.state == ORR_RANGE_CLEANING) {
        return true;
    }
    return has_writes(node, move->round.theirs) && is_ready_for(node, task) &&
           (task != STOP || node->lww.inside->cache.due.length == 0);
}

static void
lead(OrrNode *node, OrrRangeMove *move)
{
    OrrRangeRound *round = &move->round;
    g_autoptr(GArray) members = list_members(node);
    const OrrId *awaited = find_awaited(node, round, members);

    if (round->number == 0 && !open_round(node, move, awaited)) {
        return;
    }
    if (awaited != NULL && wait_for(node, move, awaited)) {
        /* A member takes a task only for a move in its table. */
        if (round->again_at != 0 ? node->now.mono_ns >= round->again_at
                                 : orr_range_is_listed_safely(node, move) ||
                                       node->now.mono_ns >= round->asked_at + ORR_MOVE_AGAIN) {
            ask(node, move, members);
        }
    } else if (has_all(node, move)) {
        tell_wait(node, move, NULL);
        round->tasks = round->tasks[1] != DONE ? round->tasks + 1 : NULL;
        round->number = 0;
        g_array_set_size(round->answered, 0);
        node->transit.ranges->due = true;
    }
}

/* Only the primary's keys move, so it must have those that a member without a limit keeps. */
static void
check_evicted_keys(OrrNode *node, OrrRangeMove *move)
{
    OrrStatus status = orr_lww_fetch_evicted(node->lww.machine);

    if (status == ORR_FULL || (status == ORR_AGAIN && move->listed)) {
        orr_range_fail(
            node, move, ORR_RANGE_UNSUPPORTED,
            "The primary has evicted keys that another member may keep. Fail over to "
            "that member, or raise maxmemory");
    }
}

/* The table of range.h */

static void
settle(OrrNode *node, OrrRangeMove *move)
{
    if (!move->view.imports && move->view.state == ORR_RANGE_FOLLOWING &&
        move->round.roster != roster_of(node)) {
        begin(node, move);
    }
    node->lww.inside->is_drained =
        !move->view.imports && orr_node_self(node)->shard->slot_count == 0 &&
        (node->lww.inside->is_drained || move->round.tasks == ONLY[CLEAR]);
    if (move->out.stream != NULL && move->view.state <= ORR_RANGE_PAUSED) {
        check_evicted_keys(node, move);
    }
    if (move->round.tasks != NULL) {
        (orr_node_is_primary(node) ? lead : follow)(node, move);
    }
}

static void
receive(OrrNode *node, OrrRangeMessage *message)
{
    if (message->move == NULL || !message->move->listed ||
        message->head->epoch != message->peer->shard->epoch) {
        return;
    }
    if (message->type == ORR_MESSAGE_RANGE_SYNC && orr_member_is_primary(message->peer)) {
        on_task(node, message);
    } else if (message->type == ORR_MESSAGE_RANGE_STORED && orr_node_is_primary(node)) {
        on_answer(node, message);
    }
}

static bool
import(OrrNode *node, const OrrRecord *record)
{
    if (!orr_lww_may_write(node->lww.machine)) {
        return false;
    }
    orr_node_lww_apply(node, record);
    return orr_node_lww_take_failure(node) == NULL;
}

const OrrEraMoves orr_lww_moves = {
    .obstacle = obstacle,
    .begin = begin,
    .settle = settle,
    .receive = receive,
    .import = import,
    .is_decided = is_decided,
};
