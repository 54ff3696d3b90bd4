/* The hunt draws the end of a timeline here, which follows the last fault. */
#include "draw.h"

#define CLOSINGS 3u /* The cluster may not be ready for an operator's first attempt. */
#define NEEDS_UPGRADE (HUNT_OLD_NODES | HUNT_KEY_MOVES | BOTH_KINDS)
#define LOSES_SEEDS (HUNT_ROAMS | HUNT_REMOVED | HUNT_SPARES)

static bool
has_few_voters(const SimDraw *draw)
{
    return (draw->traits & (HUNT_FEW_VOTERS | HUNT_ROUTINE)) == HUNT_FEW_VOTERS;
}

/* Adds the commands that only a combination of traits makes necessary. */
static void
add_repairs(SimDraw *draw, GPtrArray *closings, bool stops_leaver)
{
    /* TAKEOVER may have made a node the only voter, unknown to the node that forgot it. */
    if (has_few_voters(draw) && (draw->traits & HUNT_TAKEOVER) != 0 &&
        (stops_leaver || (draw->traits & HUNT_REMOVED) != 0)) {
        g_ptr_array_add(closings, g_strdup("forget old ids on any accepting loss"));
        g_ptr_array_add(closings,
                        sim_templates_expand(&draw->templates, "failover {orphans} takeover"));
    }
    /* A primary of a cache that lost its slots may have left its replica for another shard. */
    if ((draw->traits & (HUNT_CHANGES_SHARD | HUNT_CACHE)) ==
        (HUNT_CHANGES_SHARD | HUNT_CACHE)) {
        g_ptr_array_add(closings,
                        sim_templates_expand(&draw->templates, "failover {orphans} force"));
    }
    /* All seeds of a spare may have moved or left before it joins, unless it has many. */
    if ((draw->traits & LOSES_SEEDS) == LOSES_SEEDS &&
        ((draw->traits & HUNT_FEW_NODES) != 0 ||
         sim_draft_get(draw->draft, "cluster.seeds") != NULL)) {
        const char *meet = (draw->traits & HUNT_REPLICAS) != 0
                               ? "meet {spares} via {nodes} except {leaver}"
                               : "meet {spares} via {nodes}";

        g_ptr_array_add(closings, sim_templates_expand(&draw->templates, meet));
    }
    /* A forgotten replica may return with data that its shard has lost and replaced since. */
    if ((draw->traits & HUNT_REMOVED) != 0 &&
        (draw->traits & (HUNT_WIPED | HUNT_LOST_DISK | HUNT_POWER)) != 0) {
        g_ptr_array_add(closings, g_strdup("failover diverged replicas force"));
    }
    /* A node of 0.1.0 may have entered a shard of lww, or an empty mate may have begun lww
     * without it. The shard then waits for its upgrade. */
    if ((draw->traits & (NEEDS_UPGRADE | HUNT_ENDS_LWW)) == NEEDS_UPGRADE &&
        (draw->traits & (HUNT_REMOVED | HUNT_WIPED | HUNT_LOST_DISK)) != 0) {
        g_ptr_array_add(closings, g_strdup("restart any with bus-extensions=yes"));
    }
}

/* The operators finish their work after the faults. Some runs then restart every node, so that
 * the checks see the files and not only the memory. */
void
sim_draw_closing(SimDraw *draw, GPtrArray *closings, bool stops_leaver)
{
    unsigned step_ms = 2 * draw->timeout_ms + 500;
    unsigned begin_ms = draw->settle_ms + draw->alone_ms;

    if (draw->alone_ms > 0 &&
        (draw->traits & (HUNT_KEY_MOVES | HUNT_OLD_NODES)) == HUNT_KEY_MOVES) {
        g_autofree char *check =
            g_strdup_printf("%ums: expect no moved key is hidden", begin_ms - 1);

        sim_draw_append(draw, "timeline", check);
    }
    draw->closed_ms = begin_ms + step_ms;
    /* A former primary may have been stopped before it had passed its vote on. The cluster
     * then refuses to forget it, so the operators start it before they try again. */
    if (stops_leaver && has_few_voters(draw)) {
        g_autofree char *leaver = sim_templates_expand(&draw->templates, "{leaver}");
        g_autofree char *line = g_strdup_printf("%ums: start %s", draw->settle_ms + 1, leaver);

        sim_draw_append(draw, "timeline", line);
    }
    add_repairs(draw, closings, stops_leaver);
    for (guint i = 0; i < closings->len; i++) {
        const char *command = closings->pdata[i];
        bool is_last_resort = g_str_has_suffix(command, " takeover");
        bool restarts = g_str_has_prefix(command, "restart");
        bool is_repeated = !restarts && !is_last_resort;
        /* Restarted nodes must have met again before the operators stop one of them. */
        unsigned first_ms =
            begin_ms + i +
            (restarts ? step_ms / 2 : (is_last_resort ? CLOSINGS - 1 : 1) * step_ms);
        unsigned last_ms = first_ms + (is_repeated ? (CLOSINGS - 1) * step_ms : 0);
        /* A plan that waits for earlier ones may begin seconds after the faults have ended. */
        unsigned late_ms = g_str_has_prefix(command, "rebalance") ? 3 * step_ms : 0;
        g_autofree char *line = is_repeated
                                    ? g_strdup_printf("%ums..%ums/%ums: %s", first_ms,
                                                      last_ms + late_ms, step_ms, command)
                                    : g_strdup_printf("%ums: %s", first_ms, command);

        sim_draw_append(draw, "timeline", line);
        draw->closed_ms = MAX(draw->closed_ms, last_ms);
    }
    if ((draw->traits & HUNT_REMOVED) == 0 && sim_templates_chance(&draw->templates, 25)) {
        g_autofree char *nodes = sim_templates_expand(&draw->templates, "{nodes}");
        g_autofree char *line = NULL;

        draw->closed_ms += step_ms;
        line = g_strdup_printf("%ums: stop %s  restart after 100ms", draw->closed_ms, nodes);
        sim_draw_append(draw, "timeline", line);
    }
}
