/* raft_node_rig.h - a box of nodes with `coordination: raft`. */
#ifndef ORR_TESTS_RAFT_NODE_RIG_H
#define ORR_TESTS_RAFT_NODE_RIG_H

#include "check.h"

#include "box.h"
#include "node/raft/kind.h"
#include "raft/machine.h"

#define N ORR_NS_PER_S /* the node timeout */
#define MS ORR_NS_PER_MS

static inline Box *
box_of(size_t primaries, size_t replicas, OrrCoordination coordination)
{
    OrrSettings settings = orr_settings_default();

    settings.node_timeout_ns = N;
    settings.coordination = coordination;
    return box_new(primaries, replicas, &settings);
}

/* No slot has two servers at any moment. */
static inline void
run(Box *box, OrrTime duration_ns)
{
    for (OrrTime passed = 0; passed < duration_ns; passed += 10 * MS) {
        box_run(box, 10 * MS);
        T_REQUIRE(box_owner(box, 0) != -2 && box_owner(box, ORR_SLOT_COUNT - 1) != -2);
    }
}

static inline Box *
running(size_t primaries, size_t replicas)
{
    Box *box = box_of(primaries, replicas, ORR_COORDINATION_RAFT);

    box_boot_all(box);
    run(box, 2 * N);
    return box;
}

static inline size_t
find_leader(Box *box)
{
    size_t i = 0;

    while (i < box->count && (box->nodes[i].node == NULL || !box_view(box, i).log_leader)) {
        i++;
    }
    T_REQUIRE(i < box->count);
    return i;
}

static inline const char *
ask(Box *box, size_t index, const char *line)
{
    (void)box_command(box, index, line);
    run(box, N / 2);
    return box->reply->str;
}

/* The command, with the id of node `about` at its end. */
static inline const char *
ask_about(Box *box, size_t index, const char *line, size_t about)
{
    char id[ORR_ID_HEX_SIZE + 1];
    char text[200];

    orr_id_format(&box->nodes[about].config.id, id);
    g_snprintf(text, sizeof text, "%s %s", line, id);
    return ask(box, index, text);
}

static inline bool
tells(Box *box, size_t index, const char *text)
{
    return strstr(box_command(box, index, "CLUSTER INFO"), text) != NULL;
}

/* The node's whole log becomes a snapshot, whose format is `later_by` above the present one. */
static inline void
compact(OrrNode *node, uint8_t later_by)
{
    const OrrConsensus *consensus = node->consensus;
    g_autoptr(GByteArray) bytes = g_byte_array_new();

    orr_cluster_map_encode(consensus->map, bytes);
    bytes->data[0] += later_by;
    T_EQ(orr_raft_compact(consensus->log.raft, orr_bytes(bytes->data, bytes->len)), ORR_OK);
    orr_raft_log_drop(&consensus->log.raft->state.log, consensus->map->index);
}

/* All running nodes have applied all of one log, and the first and last slots are served. */
static inline bool
is_whole(Box *box)
{
    OrrNodeView first = {.log_id = 0};

    for (size_t i = 0; i < box->count; i++) {
        OrrNodeView view = box->nodes[i].node != NULL ? box_view(box, i) : first;

        first = first.log_id == 0 ? view : first;
        if (box->nodes[i].node != NULL &&
            (view.log_id == 0 || view.log_id != first.log_id ||
             view.log_applied != first.log_applied || view.map_digest != first.map_digest)) {
            return false;
        }
    }
    return box_owner(box, 0) >= 0 && box_owner(box, ORR_SLOT_COUNT - 1) >= 0;
}

#endif
