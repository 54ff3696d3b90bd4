/* The map changes while slots move: a replica takes over, or another tool moves slots. */
#include <string.h>

#include "rebalance_private.h"

/* The number of a node that a newer map has; it is added if it is new. */
static uint32_t
number_of(SimSurvey *survey, const SimPlanNode *node)
{
    SimPlanNode copy = *node;
    OrrPlanShard shard = {.weight = 1, .room_bytes = ORR_PLAN_ANY_ROOM};

    for (uint32_t i = 0; i < survey->nodes->nodes->len; i++) {
        if (strcmp(sim_plan_node(survey->nodes, i)->id, node->id) == 0) {
            sim_plan_node(survey->nodes, i)->failed = node->failed;
            return i;
        }
    }
    copy.address = g_strdup(node->address);
    copy.host = g_strdup(node->host);
    copy.ip = g_strdup(node->ip);
    g_array_append_val(survey->nodes->nodes, copy);
    g_array_append_val(survey->nodes->shards, shard);
    return sim_hub_add(survey->hub, node->ip != NULL ? node->ip : "127.0.0.1", node->port);
}

/* Splits a range by the present owners of its slots. What is at the target already has moved.
 */
static void
follow(SimRebalance *self, const Piece *piece, const uint32_t *heir, GArray *waiting)
{
    const uint16_t *owner = self->survey->nodes->owner;
    Piece part = *piece;

    part.range.to = heir[piece->range.to];
    for (uint32_t slot = piece->range.first; slot <= piece->range.last; slot++) {
        uint32_t from = owner[slot] == ORR_SLOT_UNOWNED ? piece->range.from : owner[slot];
        Piece *last =
            waiting->len == 0 ? NULL : &g_array_index(waiting, Piece, waiting->len - 1);

        if (from == part.range.to) {
            self->figures.slots_done++;
        } else if (last != NULL && slot != piece->range.first && last->range.from == from &&
                   last->range.to == part.range.to && last->range.last + 1u == slot) {
            last->range.last++;
        } else {
            part.range.from = from;
            part.after_us = from == piece->range.from ? piece->after_us : 0;
            part.range.first = part.range.last = (uint16_t)slot;
            g_array_append_val(waiting, part);
        }
    }
}

static void
take_map(SimRebalance *self, const SimPlanNodes *fresh)
{
    SimPlanNodes *nodes = self->survey->nodes;
    g_autofree uint32_t *number = g_new0(uint32_t, fresh->nodes->len);
    g_autofree uint32_t *heir = NULL;
    g_autofree bool *listed = NULL;
    GArray *waiting = g_array_new(FALSE, TRUE, sizeof(Piece));
    uint32_t count;

    for (uint32_t i = 0; i < fresh->nodes->len; i++) {
        number[i] = number_of(self->survey, sim_plan_node(fresh, i));
    }
    count = nodes->nodes->len;
    heir = g_new0(uint32_t, count);
    listed = g_new0(bool, count);
    for (uint32_t i = 0; i < fresh->nodes->len; i++) {
        listed[number[i]] = !sim_plan_node(fresh, i)->failed;
    }
    for (uint32_t i = 0; i < count; i++) {
        heir[i] = i;
        sim_plan_node(nodes, i)->failed = !listed[i];
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        uint16_t before = nodes->owner[slot];
        uint16_t owner = fresh->owner[slot];

        if (owner == ORR_SLOT_UNOWNED) {
            continue;
        }
        nodes->owner[slot] = (uint16_t)number[owner];
        if (before != ORR_SLOT_UNOWNED && !listed[before]) {
            heir[before] = number[owner]; /* It took over the slots of a node that is gone. */
        }
    }
    for (guint i = 0; i < self->waiting->len; i++) {
        follow(self, &g_array_index(self->waiting, Piece, i), heir, waiting);
    }
    g_array_unref(self->waiting);
    self->waiting = waiting;
}

/* While a failed node still owns slots, the map is no use. A Redis node that imports a slot
 * keeps its failed owner for ever, so perhaps only the successor has a good map: new primaries
 * are noted, and asked next time. */
static void
on_map(void *context, uint32_t node, const SimAnswer *answer, const char *failure)
{
    SimRebalance *self = context;
    g_autoptr(SimPlanNodes) fresh = NULL;

    (void)failure;
    self->map_due--;
    if (self->map_taken || answer == NULL || answer->text == NULL ||
        sim_answer_is_error(answer)) {
        return;
    }
    fresh = sim_plan_nodes_parse(sim_hub_name(self->survey->hub, node), answer->text, NULL);
    if (fresh != NULL) {
        self->map_taken = true;
        take_map(self, fresh);
        return;
    }
    fresh = sim_plan_nodes_parse_broken(answer->text);
    for (uint32_t i = 0; fresh != NULL && i < fresh->nodes->len; i++) {
        (void)number_of(self->survey, sim_plan_node(fresh, i));
    }
}

void
sim_rebalance_ask_map(SimRebalance *run)
{
    if (run->map_due != 0) {
        return;
    }
    run->map_taken = false;
    run->map_asked_us = g_get_monotonic_time();
    for (uint32_t i = 0; i < run->survey->nodes->nodes->len; i++) {
        if (!sim_plan_node(run->survey->nodes, i)->failed) {
            run->map_due++;
            sim_hub_say(run->survey->hub, i, 0, (SimHubAsker){on_map, run, i}, "CLUSTER",
                        "NODES", NULL);
        }
    }
}
