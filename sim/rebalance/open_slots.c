#include "open_slots.h"

#include <string.h>

static int
find_node(const SimPlanNodes *nodes, const char *id)
{
    for (uint32_t i = 0; i < nodes->nodes->len; i++) {
        if (strcmp(sim_plan_node(nodes, i)->id, id) == 0 && !sim_plan_node(nodes, i)->failed) {
            return (int)i;
        }
    }
    return -1;
}

/* Both ends of a move may say so, or only one. The source may have failed since; the present
 * owner has taken over from it. */
GArray *
sim_open_slots_take(SimSurvey *survey)
{
    SimPlanNodes *nodes = survey->nodes;
    GArray *moves = g_array_new(FALSE, FALSE, sizeof(SimMoveRange));
    g_autofree bool *taken = g_new0(bool, ORR_SLOT_COUNT);

    for (guint i = 0; i < nodes->open->len; i++) {
        const SimPlanOpen *open = &g_array_index(nodes->open, SimPlanOpen, i);
        int to = open->importing ? (int)open->node : find_node(nodes, open->peer);
        uint16_t owner = nodes->owner[open->slot];

        if (owner == to && !open->importing && !taken[open->slot]) {
            owner =
                (uint16_t)open->node; /* the target has the slot, but the source was not told */
        }
        if (to >= 0 && owner != ORR_SLOT_UNOWNED && owner != to) {
            SimMoveRange range = {open->slot, open->slot, owner, (uint32_t)to, true};

            nodes->owner[open->slot] = (uint16_t)to;
            taken[open->slot] = true;
            g_array_append_val(moves, range);
        }
    }
    g_array_set_size(nodes->open, 0);
    return moves;
}
