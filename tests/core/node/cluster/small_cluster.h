/* small_cluster.h - set-ups for the tests of operators' mistakes. The key `c` is in slot 7365.
 */
#ifndef ORR_TESTS_SMALL_CLUSTER_H
#define ORR_TESTS_SMALL_CLUSTER_H

#include "check.h"

#include "box.h"

#define N ORR_NS_PER_S /* This is the node timeout. */

static inline OrrSettings
quick_settings(void)
{
    OrrSettings settings = orr_settings_default();

    settings.node_timeout_ns = N;
    return settings;
}

static inline Box *
three_shards(OrrReplicationMode replication)
{
    OrrSettings settings = quick_settings();

    settings.replication = replication;
    return box_new(3, 1, &settings);
}

/* Starts all nodes except the last one, and stores a key in the second shard. */
static inline void
start_five(Box *box)
{
    for (size_t i = 0; i < 5; i++) {
        box_boot(box, i);
    }
    box_run(box, 3 * N);
    T_STR_EQ(box_command(box, 1, "SET c kept"), "+OK\r\n");
    box_run(box, 2 * N);
}

static inline void
restart(Box *box, size_t index)
{
    box_kill(box, index);
    box_boot(box, index);
}

static inline void
start_six(Box *box)
{
    box_boot(box, 5);
    start_five(box);
}

static inline void
restart_without_data(Box *box, size_t index)
{
    box_kill(box, index);
    box_wipe(box, index, true);
    box_boot(box, index);
}

static inline void
follow(Box *box, size_t index, size_t primary)
{
    char line[64] = "CLUSTER REPLICATE ";

    orr_id_format(&box->nodes[primary].config.id, line + strlen(line));
    T_STR_EQ(box_ask(box, index, line), "+OK\r\n");
}

#endif
