/* parts.c - the parts of a node, in the order in which it drives them. */
#include "node/parts.h"

#include "node/base/proposals.h"
#include "node/clients/client_large.h"
#include "node/clients/forward.h"
#include "node/cluster/apply.h"
#include "node/epoch_vote/kind.h"
#include "node/internal.h"
#include "node/lww/lww_node.h"
#include "node/moves/ranges/ranges.h"
#include "node/raft/kind.h"
#include "node/rebalance/rebalance.h"

/* NULL: the part has no need of it. */
typedef struct Part {
    void (*begin)(OrrNode *node);
    void (*free)(OrrNode *node);
    void (*reset)(OrrNode *node, OrrEffects *out);
    void (*configure)(OrrNode *node);
    void (*time)(OrrNode *node, OrrEffects *out);
    void (*settle)(OrrNode *node, OrrEffects *out);
    bool (*waits)(const OrrNode *node);
    OrrTime (*deadline)(const OrrNode *node);
    OrrTime (*rest_deadline)(const OrrNode *node);
} Part;

static void
detector_time(OrrNode *node, OrrEffects *out)
{
    orr_detector_time(node->detector, node->now.mono_ns, out);
}

static OrrTime
detector_deadline(const OrrNode *node)
{
    return orr_detector_deadline(node->detector);
}

static void
election_time(OrrNode *node, OrrEffects *out)
{
    orr_election_time(node->election, node->now, out);
}

static OrrTime
election_deadline(const OrrNode *node)
{
    return orr_election_deadline(node->election);
}

static const OrrMapWorkers map_workers = {
    .open = {[ORR_MOVE_OF_KEYS] = orr_open_on_opened,
             [ORR_MOVE_OF_RANGES] = orr_ranges_on_opened,
             [ORR_MOVE_OF_CACHE] = orr_drain_on_opened},
    .abort = {[ORR_MOVE_OF_KEYS] = orr_open_on_aborted,
              [ORR_MOVE_OF_RANGES] = orr_ranges_on_aborted},
    .plan = orr_plan_on_decided,
    .era = orr_era_on_decided,
};

static void
coordination_begin(OrrNode *node)
{
    node->map_workers = &map_workers;
    node->coordinator = node->config.settings.coordination == ORR_COORDINATION_RAFT
                            ? &orr_raft_coordinator
                            : &orr_epoch_vote_coordinator; /* also for lowest-id */
    node->coordinator->begin(node);
}

static void
coordination_free(OrrNode *node)
{
    node->coordinator->free(node);
}

static void
coordination_reset(OrrNode *node, OrrEffects *out)
{
    (void)out;
    node->coordinator->reset(node);
}

static void
coordination_time(OrrNode *node, OrrEffects *out)
{
    node->coordinator->time(node, out);
}

static OrrTime
coordination_deadline(const OrrNode *node)
{
    return node->coordinator->deadline(node);
}

static void
replication_time(OrrNode *node, OrrEffects *out)
{
    orr_replication_step(node->replication, node->now, out);
}

/* These parts share the timer of the log. */
static void
each_second(OrrNode *node, OrrEffects *out)
{
    if (node->now.mono_ns < node->data.sync_at) {
        return;
    }
    orr_node_measure_rates(node);
    orr_node_sync_log(node, out);
    orr_node_relief_time(node, out);
    orr_node_moves_sync(node, out);
    orr_large_tidy(node, out);
    orr_node_retry_log(node, out);
}

static const Part parts[] = {
    {.begin = orr_node_frames_begin, .free = orr_node_frames_free},
    {.begin = orr_node_saved_begin,
     .time = orr_node_saved_time,
     .deadline = orr_node_saved_deadline,
     .rest_deadline = orr_node_epoch_deadline},
    {.reset = orr_node_meets_reset},
    {.time = detector_time, .deadline = detector_deadline},
    {.time = election_time, .deadline = election_deadline},
    {.reset = orr_node_forget_role,
     .time = orr_node_handover_time,
     .deadline = orr_node_role_deadline},
    {.reset = orr_node_forget_drained},
    {.begin = coordination_begin,
     .free = coordination_free,
     .reset = coordination_reset,
     .time = coordination_time,
     .deadline = coordination_deadline},
    {.time = replication_time},
    {.time = each_second},
    {.begin = orr_node_data_begin,
     .free = orr_node_data_free,
     .time = orr_node_data_time,
     .rest_deadline = orr_node_data_deadline},
    {.begin = orr_node_lww_configure,
     .free = orr_node_lww_free,
     .configure = orr_node_lww_configure,
     .time = orr_node_lww_time,
     .rest_deadline = orr_node_lww_deadline},
    {.begin = orr_node_moves_begin,
     .free = orr_node_moves_free,
     .reset = orr_node_moves_reset,
     .settle = orr_node_moves_settle,
     .waits = orr_node_moves_wait,
     .rest_deadline = orr_node_moves_deadline},
    {.free = orr_ranges_free,
     .settle = orr_ranges_settle,
     .waits = orr_ranges_wait,
     .rest_deadline = orr_ranges_deadline},
    {.begin = orr_node_rebalance_begin,
     .free = orr_node_rebalance_free,
     .reset = orr_node_rebalance_reset,
     .time = orr_node_rebalance_time,
     .settle = orr_node_rebalance_settle,
     .waits = orr_node_rebalance_waits,
     .rest_deadline = orr_node_rebalance_deadline},
    {.begin = orr_proposals_begin,
     .free = orr_proposals_free,
     .reset = orr_proposals_reset,
     .settle = orr_proposals_settle,
     .waits = orr_proposals_wait,
     .rest_deadline = orr_proposals_deadline},
    {.begin = orr_node_forward_begin,
     .free = orr_node_forward_free,
     .settle = orr_forward_settle,
     .waits = orr_node_is_forwarding,
     .rest_deadline = orr_forward_deadline},
    {.begin = orr_node_observe_begin, .free = orr_node_observe_free},
    {.begin = orr_node_clients_begin,
     .free = orr_node_clients_free,
     .time = orr_node_clients_time,
     .settle = orr_node_later_settle,
     .waits = orr_node_clients_wait,
     .deadline = orr_node_idle_deadline,
     .rest_deadline = orr_node_clients_deadline},
    {.free = orr_node_promises_free,
     .settle = orr_node_promises_settle,
     .waits = orr_node_promises_wait,
     .rest_deadline = orr_node_promises_deadline},
    {.time = orr_node_leave_time, .deadline = orr_node_leave_deadline},
};

void
orr_parts_begin(OrrNode *node)
{
    for (size_t i = 0; i < G_N_ELEMENTS(parts); i++) {
        if (parts[i].begin != NULL) {
            parts[i].begin(node);
        }
    }
}

/* Those that build on others come later in the table, and go first. */
void
orr_parts_free(OrrNode *node)
{
    for (size_t i = G_N_ELEMENTS(parts); i-- > 0;) {
        if (parts[i].free != NULL) {
            parts[i].free(node);
        }
    }
}

void
orr_parts_reset(OrrNode *node, OrrEffects *out)
{
    for (size_t i = G_N_ELEMENTS(parts); i-- > 0;) {
        if (parts[i].reset != NULL) {
            parts[i].reset(node, out);
        }
    }
}

void
orr_parts_configure(OrrNode *node)
{
    for (size_t i = 0; i < G_N_ELEMENTS(parts); i++) {
        if (parts[i].configure != NULL) {
            parts[i].configure(node);
        }
    }
}

/* The loops below run in every step. Unrolled, they become direct calls. */
#define UNROLLED _Pragma("GCC unroll 32")

void
orr_parts_time(OrrNode *node, OrrEffects *out)
{
    UNROLLED
    for (size_t i = 0; i < G_N_ELEMENTS(parts); i++) {
        if (parts[i].time != NULL) {
            parts[i].time(node, out);
        }
    }
}

bool
orr_parts_wait(const OrrNode *node)
{
    UNROLLED
    for (size_t i = 0; i < G_N_ELEMENTS(parts); i++) {
        if (parts[i].waits != NULL && parts[i].waits(node)) {
            return true;
        }
    }
    return false;
}

void
orr_parts_settle(OrrNode *node, OrrEffects *out)
{
    UNROLLED
    for (size_t i = 0; i < G_N_ELEMENTS(parts); i++) {
        if (parts[i].settle != NULL) {
            parts[i].settle(node, out);
        }
    }
}

OrrTime
orr_parts_deadline(const OrrNode *node)
{
    OrrTime deadline = ORR_NEVER;

    UNROLLED
    for (size_t i = 0; i < G_N_ELEMENTS(parts); i++) {
        if (parts[i].deadline != NULL) {
            deadline = orr_earlier(deadline, parts[i].deadline(node));
        }
    }
    return deadline;
}

OrrTime
orr_parts_rest_deadline(const OrrNode *node)
{
    OrrTime deadline = ORR_NEVER;

    UNROLLED
    for (size_t i = 0; i < G_N_ELEMENTS(parts); i++) {
        if (parts[i].rest_deadline != NULL) {
            deadline = orr_earlier(deadline, parts[i].rest_deadline(node));
        }
    }
    return deadline;
}
