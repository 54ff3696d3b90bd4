/* The view of a node of Valkey or Redis, from its answers to three commands. */
#include <string.h>

#include "judge.h"
#include "protocol/node_line.h"
#include "redis.h"

#define WORD_BITS 64u

/* The last answers on a connection; orders may come before them. */
typedef enum Answer {
    ANSWER_NODES,
    ANSWER_CLUSTER,
    ANSWER_INFO,
    ANSWER_QUIT,
    ANSWERS,
} Answer;

char *
sim_redis_question(SimHost *host)
{
    GString *orders = sim_redis_node(host)->orders;
    bool ready = host->shadow != NULL && host->shadow->seen;
    char *question = g_strconcat(ready ? orders->str : "",
                                 "CLUSTER NODES\r\nCLUSTER INFO\r\n"
                                 "INFO replication keyspace memory\r\nQUIT\r\n",
                                 NULL);

    if (ready) {
        g_string_truncate(orders, 0);
    }
    return question;
}

static uint64_t
mix(uint64_t hash, uint64_t value)
{
    hash = (hash ^ value) * UINT64_C(0xff51afd7ed558ccd);
    return hash ^ hash >> 32;
}

static bool
info_is(const SimAnswer *info, const char *name, const char *wanted)
{
    g_autofree char *value = sim_answer_info(info, name);

    return g_strcmp0(value, wanted) == 0;
}

/* ---- ids */

/* The roster's id of the node that has this id now. A former id stands for itself. */
static OrrId
member_id(const SimWorld *world, const char *text)
{
    const SimRedis *redis = world->live->redis;
    uint32_t index = sim_redis_find(redis, text);
    OrrId id = ORR_ID_NONE;

    if (index != SIM_NONE && strcmp(redis->nodes[index].id, text) == 0) {
        return world->hosts[index].config.id;
    }
    if (orr_id_parse(orr_bytes_of_string(text), &id) == ORR_OK && index != SIM_NONE) {
        id.bytes[ORR_ID_HEX_SIZE / 2 - 1] ^= 1; /* its first id is that of the roster, too */
    }
    return id;
}

static OrrId
shard_of(const SimWorld *world, const char *id)
{
    uint32_t index = sim_redis_find(world->live->redis, id);

    return index != SIM_NONE ? world->live->redis->nodes[index].shard : member_id(world, id);
}

/* The shard that owns the slots of a line. A primary owns only those of its own line, also if
 * another primary has come from the same shard. */
static OrrId
owner_of(const SimHost *host, const SimNodeLine *line)
{
    OrrId shard = shard_of(host->world, line->id);

    if (host->view.role == ORR_ROLE_PRIMARY && !sim_node_line_has(line, "myself") &&
        orr_id_equal(&shard, &host->view.shard)) {
        return member_id(host->world, line->id);
    }
    return shard;
}

/* ---- CLUSTER NODES */

static const SimNodeLine *
find_myself(const GPtrArray *lines)
{
    for (guint i = 0; i < lines->len; i++) {
        if (sim_node_line_has(lines->pdata[i], "myself")) {
            return lines->pdata[i];
        }
    }
    return NULL;
}

/* True if another line has the slots of the node's shard. */
static bool
has_lost_shard(const SimHost *host, const GPtrArray *lines)
{
    for (guint i = 0; i < lines->len; i++) {
        const SimNodeLine *line = lines->pdata[i];
        OrrId shard = shard_of(host->world, line->id);

        if (line->ranges->len > 0 && orr_id_equal(&shard, &sim_redis_node(host)->shard)) {
            return true;
        }
    }
    return false;
}

static void
read_myself(SimHost *host, const SimNodeLine *myself, const GPtrArray *lines)
{
    SimRedisNode *node = sim_redis_node(host);
    OrrNodeView *view = &host->view;
    bool is_primary = sim_node_line_has(myself, "master");

    sim_redis_set_id(host, myself->id);
    if (is_primary) {
        node->primary_epoch = myself->epoch;
    } else {
        node->writes_paused = false;
    }
    if (!is_primary && sim_redis_find(host->world->live->redis, myself->primary) != SIM_NONE) {
        node->shard = shard_of(host->world, myself->primary);
    }
    view->role = is_primary ? ORR_ROLE_PRIMARY : ORR_ROLE_REPLICA;
    view->primary = is_primary ? view->id : member_id(host->world, myself->primary);
    view->votes = is_primary && myself->ranges->len > 0;
    view->shard = is_primary && !view->votes && (node->wiped || has_lost_shard(host, lines))
                      ? view->id
                      : node->shard;
    view->shard_epoch = myself->epoch;
    view->shard_epoch_kept = node->primary_epoch;
    view->incarnation = host->boots;
    view->lease_until_ns = ORR_NEVER;
}

static void
read_members(SimHost *host, const GPtrArray *lines)
{
    OrrNodeView *view = &host->view;

    view->failed_count = view->voter_count = 0;
    view->members_digest = 0;
    for (guint i = 0; i < lines->len; i++) {
        const SimNodeLine *line = lines->pdata[i];
        bool failed = sim_node_line_has(line, "fail");
        bool is_replica = sim_node_line_has(line, "slave");
        OrrMemberView member = {
            .id = member_id(host->world, line->id),
            .shard = shard_of(host->world, is_replica ? line->primary : line->id),
            .state = failed                             ? ORR_MEMBER_FAILED
                     : sim_node_line_has(line, "fail?") ? ORR_MEMBER_SUSPECTED
                                                        : ORR_MEMBER_ALIVE,
            .role = is_replica ? ORR_ROLE_REPLICA : ORR_ROLE_PRIMARY,
            .address = orr_address_v4(127, 0, 0, 1, line->port, 0),
        };

        if (sim_node_line_has(line, "handshake")) {
            continue;
        }
        g_array_append_val(host->shadow->members, member);
        view->failed_count += failed;
        view->voter_count += line->ranges->len > 0;
        view->members_digest +=
            mix(mix(mix(1, g_str_hash(line->id)), g_str_hash(line->primary)), failed);
    }
    view->member_count = host->shadow->members->len;
}

static void
fill_slots(SimHost *host, const SimNodeLine *myself, const GPtrArray *lines)
{
    orr_slotmap_free(host->shadow->slots);
    host->shadow->slots = orr_slotmap_new();
    for (guint i = 0; i < lines->len; i++) {
        const SimNodeLine *line = lines->pdata[i];
        OrrSlotsRecord claim = {.shard = owner_of(host, line), .version = MAX(line->epoch, 1)};

        for (guint k = 0; k < line->ranges->len; k++) {
            claim.range = g_array_index(line->ranges, OrrSlotRange, k);
            (void)orr_slotmap_overwrite(host->shadow->slots, &claim);
        }
    }
    for (guint i = 0; i < myself->open->len; i++) {
        const SimOpenSlot *open = &g_array_index(myself->open, SimOpenSlot, i);
        OrrId peer = shard_of(host->world, open->peer);

        orr_slotmap_set_state(host->shadow->slots, open->slot,
                              open->importing ? ORR_SLOT_IMPORTING : ORR_SLOT_MIGRATING, &peer);
    }
    host->view.slots_uncovered = orr_slotmap_uncovered(host->shadow->slots);
}

/* True if the map has changed. Most answers repeat the last one, and cost no work by slot. */
static bool
read_slots(SimHost *host, const SimNodeLine *myself, const GPtrArray *lines)
{
    uint64_t key = 1;

    host->view.slots_digest = 0;
    for (guint i = 0; i < lines->len; i++) {
        const SimNodeLine *line = lines->pdata[i];
        OrrId owner = owner_of(host, line);

        for (guint k = 0; k < line->ranges->len; k++) {
            OrrSlotRange range = g_array_index(line->ranges, OrrSlotRange, k);
            uint64_t hash = mix(mix(mix(1, g_str_hash(line->id)), range.first), range.last);

            host->view.slots_digest += hash;
            key += mix(mix(mix(hash, line->epoch), owner.bytes[3]), owner.bytes[4]);
        }
    }
    for (guint i = 0; i < myself->open->len; i++) {
        const SimOpenSlot *open = &g_array_index(myself->open, SimOpenSlot, i);

        key = mix(mix(mix(key, open->slot), open->importing), g_str_hash(open->peer));
    }
    if (key == sim_redis_node(host)->map_key) {
        return false;
    }
    sim_redis_node(host)->map_key = key;
    fill_slots(host, myself, lines);
    return true;
}

/* ---- CLUSTER INFO and INFO */

static bool
has_enough_replicas(const SimHost *host, const SimAnswer *info)
{
    g_autofree char *good = sim_answer_info(info, "min_slaves_good_slaves");

    return good == NULL || g_ascii_strtoull(good, NULL, 10) >=
                               MAX(host->config.settings.min_replicas_to_write, 1);
}

static void
read_numbers(SimHost *host, const SimAnswer *cluster, const SimAnswer *info)
{
    SimRedisNode *node = sim_redis_node(host);
    OrrNodeView *view = &host->view;
    g_autofree char *keys = sim_answer_info(info, "db0"); /* "keys=5,expires=0,..." */
    g_autofree char *history = sim_answer_info(info, "master_replid");
    bool is_primary = view->role == ORR_ROLE_PRIMARY;

    view->cluster_ok = info_is(cluster, "cluster_state", "ok");
    if (!host->world->formed && is_primary && host->config.role == ORR_ROLE_REPLICA) {
        view->cluster_ok = false; /* the cluster is not formed before it replicates */
    }
    view->current_epoch = sim_answer_info_number(cluster, "cluster_current_epoch");
    view->serving = is_primary && view->cluster_ok && !node->writes_paused &&
                    has_enough_replicas(host, info);
    view->link_up = info_is(info, "master_link_status", "up");
    view->loading = info_is(info, "master_sync_in_progress", "1");
    view->offset = sim_answer_info_number(info, "master_repl_offset");
    view->key_count = keys != NULL && g_str_has_prefix(keys, "keys=")
                          ? g_ascii_strtoull(keys + strlen("keys="), NULL, 10)
                          : 0;
    host->shadow->memory = sim_answer_info_number(info, "used_memory_dataset");
    g_strlcpy(node->history, history != NULL ? history : "", sizeof node->history);
}

/* ---- two nodes that serve one slot */

/* The source of a slot that moves sends clients on to its target, so it does not count. */
static void
note_served(SimHost *host)
{
    SimRedisNode *node = sim_redis_node(host);

    for (uint16_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        uint64_t *word = &node->served[slot / WORD_BITS];
        uint64_t bit = UINT64_C(1) << slot % WORD_BITS;

        if (!host->view.serving ||
            !orr_slotmap_owns(host->shadow->slots, slot, &host->view.shard) ||
            orr_slotmap_get(host->shadow->slots, slot).state == ORR_SLOT_MIGRATING) {
            *word &= ~bit;
        } else if ((*word & bit) == 0) {
            *word |= bit;
            node->since_ns[slot] = sim_live_now(host->world);
        }
    }
}

/* Two views are never of the same instant. Both nodes have served a slot at once only if each
 * still served it when it was asked after the other's first such answer. */
static void
compare_served(SimHost *host, SimHost *other)
{
    const SimRedisNode *one = sim_redis_node(host);
    const SimRedisNode *two = sim_redis_node(other);

    for (unsigned i = 0; i < G_N_ELEMENTS(one->served); i++) {
        uint64_t both = one->served[i] & two->served[i];
        unsigned slot = both != 0 ? i * WORD_BITS + (unsigned)__builtin_ctzll(both) : 0;
        g_autofree char *text = NULL;

        if (both == 0) {
            continue;
        }
        if (one->since_ns[slot] > two->asked_ns || two->since_ns[slot] > one->asked_ns) {
            sim_live_ask(other);
            return;
        }
        text = g_strdup_printf("slot %u is served by %s and by %s at the same time", slot,
                               other->spec->name, host->spec->name);
        sim_judge_on_violation(SIM_CHECK_ONE_SERVER_PER_SLOT, host->world->now_ns, text,
                               host->world);
        return;
    }
}

bool
sim_redis_does_not_count(const SimHost *host, uint16_t slot)
{
    const SimRedis *redis = host->world->live->redis;

    return redis != NULL && redis->judged != NULL &&
           (redis->judged != host ||
            (sim_redis_node(host)->served[slot / WORD_BITS] >> slot % WORD_BITS & 1) == 0);
}

static void
judge(SimHost *host, bool changed)
{
    SimWorld *world = host->world;

    if (changed) {
        note_served(host);
        host->slots_moved = true;
    }
    world->live->redis->judged = host;
    sim_judge_on_change(world, host);
    world->live->redis->judged = NULL;
    for (uint32_t i = 0; host->view.serving && i < world->host_count; i++) {
        SimHost *other = &world->hosts[i];

        if (other != host && sim_host_runs(other) && other->view.serving &&
            other->spec->cluster == host->spec->cluster) {
            compare_served(host, other);
        }
    }
}

void
sim_redis_on_silence(SimHost *host)
{
    if (host->world->live->redis == NULL || host->shadow == NULL || !host->view.serving) {
        return;
    }
    host->view.serving = false;
    if (sim_host_runs(host)) {
        sim_redis_decide(host, ORR_TRACE_FENCED, SIM_NONE, host->view.shard_epoch,
                         "it answers no command");
    }
    judge(host, true);
}

/* ---- decisions that the difference of two views shows */

static OrrMemberState
state_in(const GArray *members, const OrrId *id)
{
    for (guint i = 0; i < members->len; i++) {
        if (orr_id_equal(&g_array_index(members, OrrMemberView, i).id, id)) {
            return g_array_index(members, OrrMemberView, i).state;
        }
    }
    return ORR_MEMBER_FORGOTTEN;
}

static OrrTraceKind
kind_of_change(OrrMemberState before, OrrMemberState now)
{
    switch (now) {
    case ORR_MEMBER_SUSPECTED:
        return ORR_TRACE_SUSPECTED;
    case ORR_MEMBER_FAILED:
        return ORR_TRACE_FAILED;
    case ORR_MEMBER_FORGOTTEN:
        return ORR_TRACE_MEMBER_FORGOTTEN;
    case ORR_MEMBER_ALIVE:
        break;
    }
    return before == ORR_MEMBER_FORGOTTEN ? ORR_TRACE_MEMBER_ADDED
           : before == ORR_MEMBER_FAILED  ? ORR_TRACE_RECOVERED_PEER
                                          : ORR_TRACE_TRUSTED;
}

static void
tell_members(SimHost *host, const GArray *before)
{
    SimRedisNode *node = sim_redis_node(host);

    for (uint32_t i = 0; i < host->world->host_count; i++) {
        const OrrId *id = &host->world->hosts[i].config.id;
        OrrMemberState old = state_in(before, id);
        OrrMemberState now = state_in(host->shadow->members, id);
        uint64_t logged = node->logged_failed & UINT64_C(1) << i;

        if (now == old ||
            (now == ORR_MEMBER_FORGOTTEN && host->world->live->redis->nodes[i].joining)) {
            continue;
        }
        if (now == ORR_MEMBER_FAILED && logged != 0) {
            node->logged_failed &= ~logged;
        } else {
            sim_redis_decide(host, kind_of_change(old, now), i, 0, NULL);
        }
    }
}

static void
tell_role(SimHost *host, const OrrNodeView *before)
{
    const OrrNodeView *view = &host->view;
    uint32_t primary = sim_roster_index(host->world->names, SIM_ROSTER_NODE, &view->primary);

    if (view->role == ORR_ROLE_REPLICA && primary != SIM_ROSTER_NONE &&
        !orr_id_equal(&view->primary, &before->primary)) {
        sim_redis_decide(host, ORR_TRACE_DEMOTED, primary, view->shard_epoch, NULL);
    } else if (view->votes && before->role == ORR_ROLE_REPLICA) {
        sim_redis_decide(host, ORR_TRACE_PROMOTED, SIM_NONE, view->shard_epoch, NULL);
    }
    if (view->cluster_ok != before->cluster_ok) {
        sim_redis_decide(host, ORR_TRACE_CLUSTER_STATE, SIM_NONE, 0,
                         view->cluster_ok ? "ok" : "fail");
    }
    if (view->votes && view->serving != before->serving) {
        sim_redis_decide(host, view->serving ? ORR_TRACE_SERVING : ORR_TRACE_FENCED, SIM_NONE,
                         view->shard_epoch,
                         view->serving                         ? NULL
                         : !view->cluster_ok                   ? "its cluster is down"
                         : sim_redis_node(host)->writes_paused ? "it hands over"
                                                               : "it has too few replicas");
    }
}

/* ---- the whole answer */

static void
take_view(SimHost *host, SimAnswer *const *answers, const GPtrArray *lines)
{
    const SimNodeLine *myself = find_myself(lines);
    OrrNodeView before = host->view;
    g_autoptr(GArray) members = host->shadow->members;
    bool changed = false;

    host->shadow->members = g_array_new(FALSE, TRUE, sizeof(OrrMemberView));
    read_myself(host, myself, lines);
    read_members(host, lines);
    changed = read_slots(host, myself, lines);
    read_numbers(host, answers[ANSWER_CLUSTER], answers[ANSWER_INFO]);
    sim_live_align_offsets(host->world);
    if (host->shadow->seen) {
        tell_members(host, members);
        tell_role(host, &before);
    } else {
        host->shadow->seen = true;
        sim_relay_open(host->world->live->relay, host);
        sim_redis_decide(host, ORR_TRACE_BOOTED, SIM_NONE, 0, NULL);
    }
    judge(host, changed || host->view.serving != before.serving);
    sim_redis_join(host, lines);
}

void
sim_redis_read_view(SimHost *host, OrrBytes bytes, OrrTime asked_ns)
{
    g_autoptr(GPtrArray) all = g_ptr_array_new_with_free_func((GDestroyNotify)sim_answer_free);
    g_autoptr(GPtrArray) lines = NULL;
    OrrReplyScanner scanner = {0};
    SimAnswer **answers = NULL;
    size_t used = 0;

    while (bytes.size > 0 && orr_reply_scan(&scanner, bytes, &used) == ORR_OK) {
        g_ptr_array_add(all, sim_answer_read(orr_bytes(bytes.data, used)));
        bytes = orr_bytes(bytes.data + used, bytes.size - used);
    }
    if (all->len < ANSWERS) {
        return;
    }
    sim_live_drain_log(host); /* the decisions that led to this view come before it */
    answers = (SimAnswer **)all->pdata + all->len - ANSWERS;
    lines = sim_node_lines_new(sim_answer_string(answers[ANSWER_NODES]));
    if (find_myself(lines) == NULL || answers[ANSWER_CLUSTER]->type != ORR_ITEM_BULK ||
        answers[ANSWER_INFO]->type != ORR_ITEM_BULK) {
        sim_redis_on_silence(host); /* it loads its data, or runs a script */
        return;
    }
    sim_redis_node(host)->asked_ns = asked_ns;
    take_view(host, answers, lines);
}
