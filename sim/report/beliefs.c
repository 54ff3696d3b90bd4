#include "beliefs.h"

#include <string.h>

#include "listener.h"
#include "page.h"
#include "processes.h"
#include "recording.h"

/* Real processes and expired leases cause no event, so all hosts are polled, too. */
#define POLL_NS (20 * ORR_NS_PER_MS)
#define SAMPLES 400               /* of the network's counters, and of a node's slots */
#define OWN_BUDGET_BYTES 400000u  /* for the states of all nodes */
#define PEER_BUDGET_BYTES 100000u /* for the opinions that one node has of its peers */
#define FRAME_BYTES 100u          /* for the names and brackets around the logs of a node */

/* These are the members of `State` in page/types.d.ts, in its order. -1 means none. */
enum { PROCESS, ROLE, SHARD, PRIMARY, EPOCH, FLAGS, TERM, SLOTS, APPLIED, FIELDS };
enum { FLAG_SERVING = 1, FLAG_MERGING = 2, FLAG_CLUSTER_DOWN = 4, FLAG_LOADING = 8 };
enum { FLAG_RAFT_VOTER = 16, FLAG_RAFT_LEADER = 32 };

/* An opinion has an OrrMemberState in bits 0 and 1, then this bit, then the shard + 1. */
#define OPINION_PRIMARY 4u
#define OPINION_SHARD_SHIFT 3u
#define OPINION_UNKNOWN ((uint32_t)ORR_MEMBER_FORGOTTEN)

typedef struct Log {
    GString *numbers;
    OrrTime full_ns; /* The budget ended then, or it is ORR_NEVER. */
} Log;

typedef struct Believer {
    int64_t state[FIELDS];
    OrrTime logged_ns;
    int64_t opined_us;  /* The time of the last entry in `peers`. */
    uint32_t *opinions; /* by peer */
    bool queued;
    bool slots_wait; /* A change of its slots or its applied index is not logged yet. */
    Log own;
    Log peers;
} Believer;

struct SimBeliefs {
    SimListener listener; /* It is first, so that the world's pointer leads to the record. */
    const SimListener *judge;
    SimWorld *world;
    Believer *nodes;
    GArray *queue;      /* The nodes to read after this event, as uint32_t. */
    uint32_t *opinions; /* Scratch space for one node. */
    OrrTime poll_ns;
    OrrTime sample_ns;
    OrrTime sample_step_ns;
    GString *traffic;
};

static SimBeliefs *
enqueue(const SimHost *host)
{
    SimBeliefs *self = (SimBeliefs *)(uintptr_t)host->world->listener;

    if (!self->nodes[host->index].queued) {
        self->nodes[host->index].queued = true;
        g_array_append_val(self->queue, host->index);
    }
    return self;
}

static void
on_trace(SimHost *host, const OrrTrace *trace)
{
    enqueue(host)->judge->on_trace(host, trace);
}

static void
on_change(SimWorld *world, SimHost *host)
{
    enqueue(host)->judge->on_change(world, host);
}

static void
on_gone(SimWorld *world, SimHost *host)
{
    enqueue(host)->judge->on_gone(world, host);
}

static uint32_t
opinion_of(OrrMemberState state, OrrRole role, uint32_t shard)
{
    return state == ORR_MEMBER_FORGOTTEN
               ? OPINION_UNKNOWN
               : (uint32_t)state | (role == ORR_ROLE_PRIMARY ? OPINION_PRIMARY : 0) |
                     (shard + 1) << OPINION_SHARD_SHIFT;
}

/* The log of opinions begins with the cluster of the file. */
static uint32_t
first_opinion(const SimHost *peer)
{
    return peer->spec->spare || !peer->world->scenario->formed
               ? OPINION_UNKNOWN
               : opinion_of(ORR_MEMBER_ALIVE, peer->spec->role, peer->spec->shard);
}

SimBeliefs *
sim_beliefs_new(SimWorld *world)
{
    SimBeliefs *self = g_new0(SimBeliefs, 1);

    self->judge = world->listener;
    self->listener = *world->listener;
    self->listener.on_trace = on_trace;
    self->listener.on_change = on_change;
    self->listener.on_gone = on_gone;
    world->listener = &self->listener;
    self->world = world;
    self->nodes = g_new0(Believer, world->host_count);
    self->queue = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    self->opinions = g_new(uint32_t, world->host_count);
    self->sample_step_ns = MAX(world->scenario->run_ns / SAMPLES, 5 * POLL_NS);
    self->traffic = g_string_new(NULL);
    for (uint32_t i = 0; i < world->host_count; i++) {
        self->opinions[i] = first_opinion(&world->hosts[i]);
    }
    for (uint32_t i = 0; i < world->host_count; i++) {
        self->nodes[i] = (Believer){
            .state = {[PROCESS] = -1, [ROLE] = -1, [SHARD] = -1, [PRIMARY] = -1},
            .opinions = g_memdup2(self->opinions, world->host_count * sizeof(uint32_t)),
            .own = {g_string_new(NULL), ORR_NEVER},
            .peers = {g_string_new(NULL), ORR_NEVER}};
    }
    sim_recording_keep_rare(world);
    return self;
}

void
sim_beliefs_free(SimBeliefs *self)
{
    if (self == NULL) {
        return;
    }
    self->world->listener = self->judge;
    for (uint32_t i = 0; i < self->world->host_count; i++) {
        g_free(self->nodes[i].opinions);
        g_string_free(self->nodes[i].own.numbers, TRUE);
        g_string_free(self->nodes[i].peers.numbers, TRUE);
    }
    g_free(self->nodes);
    g_free(self->opinions);
    g_array_unref(self->queue);
    g_string_free(self->traffic, TRUE);
    g_free(self);
}

static bool
has_room(Log *log, const SimWorld *world, size_t budget_bytes)
{
    if (log->numbers->len >= budget_bytes) {
        log->full_ns = MIN(log->full_ns, world->now_ns);
        return false;
    }
    return true;
}

static int64_t
number_of(const SimWorld *world, SimRosterKind kind, const OrrId *id)
{
    uint32_t index = sim_roster_index(world->names, kind, id);

    return index == SIM_ROSTER_NONE ? -1 : (int64_t)index;
}

static bool
has_beliefs(const SimHost *host)
{
    return host->node != NULL || (host->shadow != NULL && host->shadow->seen);
}

/* sim_host_view() would refresh the view that the judge has cached, so this has its own. */
static void
read_state(const SimHost *host, int64_t state[FIELDS])
{
    OrrNodeView view = host->view;
    const OrrSlotMap *slots = sim_host_slotmap(host);

    if (host->node != NULL) {
        orr_node_view(host->node, sim_host_now(host).mono_ns, &view);
    }
    if (orr_id_is_none(&view.cluster) && host->node != NULL) {
        state[ROLE] = -1; /* The node has yet to read its files. */
        state[FLAGS] = 0;
        return;
    }
    state[ROLE] = view.role;
    state[SHARD] = number_of(host->world, SIM_ROSTER_SHARD, &view.shard);
    state[PRIMARY] = number_of(host->world, SIM_ROSTER_NODE, &view.primary);
    state[EPOCH] = (int64_t)view.shard_epoch;
    state[FLAGS] = (view.serving ? FLAG_SERVING : 0) | (view.merging ? FLAG_MERGING : 0) |
                   (view.cluster_ok ? 0 : FLAG_CLUSTER_DOWN) |
                   (view.loading ? FLAG_LOADING : 0) |
                   (view.log_id != 0 && view.votes ? FLAG_RAFT_VOTER : 0) |
                   (view.log_leader ? FLAG_RAFT_LEADER : 0);
    state[TERM] = (int64_t)view.log_term;
    state[APPLIED] = (int64_t)view.log_applied;
    state[SLOTS] =
        slots == NULL || state[SHARD] < 0 ? 0 : orr_slotmap_count(slots, &view.shard);
}

static void
log_state(SimBeliefs *self, const SimHost *host)
{
    const SimWorld *world = self->world;
    Believer *node = &self->nodes[host->index];
    int64_t state[FIELDS];

    memcpy(state, node->state, sizeof state);
    state[PROCESS] = host->process;
    if (has_beliefs(host)) {
        read_state(host, state);
    } else {
        state[ROLE] = -1;
        state[FLAGS] = 0;
    }
    /* A rebalancing changes slots and log thousands of times, so they are only sampled. */
    if (memcmp(state, node->state, SLOTS * sizeof state[0]) == 0) {
        node->slots_wait = memcmp(state, node->state, sizeof state) != 0;
        if (!node->slots_wait || world->now_ns - node->logged_ns < self->sample_step_ns) {
            return;
        }
    }
    memcpy(node->state, state, sizeof state);
    node->slots_wait = false;
    node->logged_ns = world->now_ns;
    if (has_room(&node->own, world, OWN_BUDGET_BYTES / world->host_count)) {
        sim_page_time(node->own.numbers, NULL, world, world->now_ns);
        for (unsigned i = 0; i < FIELDS; i++) {
            cli_json_int(node->own.numbers, NULL, state[i]);
        }
    }
}

static void
log_opinions(SimBeliefs *self, const SimHost *host)
{
    const SimWorld *world = self->world;
    Believer *node = &self->nodes[host->index];
    int64_t now_us = sim_world_scenario_ns(world, world->now_ns) / 1000;
    OrrMemberView member;

    if (!has_beliefs(host) || node->peers.full_ns != ORR_NEVER) {
        return;
    }
    for (uint32_t peer = 0; peer < world->host_count; peer++) {
        self->opinions[peer] = OPINION_UNKNOWN;
    }
    for (size_t i = 0; sim_host_member(host, i, &member) == ORR_OK; i++) {
        uint32_t peer = sim_roster_index(world->names, SIM_ROSTER_NODE, &member.id);

        if (peer < world->host_count && member.state != ORR_MEMBER_FORGOTTEN) {
            self->opinions[peer] =
                opinion_of(member.state, member.role,
                           sim_roster_index(world->names, SIM_ROSTER_SHARD, &member.shard));
        }
    }
    for (uint32_t peer = 0; peer < world->host_count; peer++) {
        if (self->opinions[peer] != node->opinions[peer] &&
            has_room(&node->peers, world, PEER_BUDGET_BYTES)) {
            cli_json_int(node->peers.numbers, NULL, now_us - node->opined_us);
            node->opined_us = now_us;
            node->opinions[peer] = self->opinions[peer];
            cli_json_uint(node->peers.numbers, NULL, peer);
            cli_json_uint(node->peers.numbers, NULL, node->opinions[peer]);
        }
    }
}

static void
poll_hosts(SimBeliefs *self)
{
    const SimWorld *world = self->world;

    self->poll_ns = world->now_ns + POLL_NS;
    for (uint32_t i = 0; i < world->host_count; i++) {
        const SimHost *host = &world->hosts[i];
        const Believer *node = &self->nodes[i];

        if (host->shadow != NULL || node->state[PROCESS] != host->process) {
            enqueue(host);
        } else if (node->slots_wait || node->state[TERM] != 0 ||
                   (node->state[FLAGS] & (FLAG_SERVING | FLAG_LOADING))) {
            log_state(self, host);
        }
    }
    if (world->now_ns >= self->sample_ns && world->live == NULL) {
        SimNetworkStats stats = sim_network_stats(world->network);

        self->sample_ns = world->now_ns + self->sample_step_ns;
        sim_page_time(self->traffic, NULL, world, world->now_ns);
        cli_json_uint(self->traffic, NULL, stats.lane[0].sent + stats.lane[1].sent);
        cli_json_uint(self->traffic, NULL, stats.lane[0].lost + stats.lane[1].lost);
    }
}

void
sim_beliefs_watch(SimBeliefs *self)
{
    const SimWorld *world = self->world;

    if (!world->begun) {
        return;
    }
    if (world->now_ns >= self->poll_ns) {
        poll_hosts(self);
    }
    for (guint i = 0; i < self->queue->len; i++) {
        const SimHost *host = &world->hosts[g_array_index(self->queue, uint32_t, i)];

        self->nodes[host->index].queued = false;
        log_state(self, host);
        log_opinions(self, host);
    }
    g_array_set_size(self->queue, 0);
}

static void
write_log(GString *json, const char *name, const SimWorld *world, const Log *log)
{
    cli_json_object(json, name);
    if (log->full_ns != ORR_NEVER) {
        sim_page_time(json, "until", world, log->full_ns);
    }
    cli_json_array(json, "numbers");
    g_string_append(json, log->numbers->str);
    cli_json_end_array(json);
    cli_json_end_object(json);
}

void
sim_beliefs_write(const SimBeliefs *self, GString *json)
{
    const SimWorld *world = self->world;
    size_t taken = json->len + self->traffic->len;
    size_t room = 0;
    size_t wanted = 0;
    size_t used = 0;

    for (uint32_t i = 0; i < world->host_count; i++) {
        wanted += self->nodes[i].peers.numbers->len;
        taken += self->nodes[i].own.numbers->len + FRAME_BYTES;
    }
    room = SIM_PAGE_DATA_MAX_BYTES - MIN(taken, SIM_PAGE_DATA_MAX_BYTES);
    cli_json_array(json, "beliefs");
    for (uint32_t i = 0; i < world->host_count; i++) {
        const Believer *node = &self->nodes[i];
        size_t size = node->peers.numbers->len;

        cli_json_object(json, NULL);
        cli_json_uint(json, "first", first_opinion(&world->hosts[i]));
        write_log(json, "own", world, &node->own);
        /* If not all opinions fit, those that are kept are spread evenly over the nodes. */
        if (wanted <= room || used + size <= room * (i + 1) / world->host_count) {
            used += size;
            write_log(json, "peers", world, &node->peers);
        }
        cli_json_end_object(json);
    }
    cli_json_end_array(json);
    cli_json_array(json, "traffic");
    g_string_append(json, self->traffic->str);
    cli_json_end_array(json);
}
