#include "warnings.h"

#include <string.h>

/* One node under a plan. */
typedef struct Subject {
    SimPlanNodes *nodes;
    const OrrPlanInput *input;
    const OrrPlan *plan;
    uint32_t index;
    uint64_t bytes; /* that arrive */
    uint64_t keys;
} Subject;

G_GNUC_PRINTF(3, 4)
static void
warn(const Subject *self, const char *kind, const char *format, ...)
{
    GString *text = g_string_new(sim_plan_node(self->nodes, self->index)->address);
    SimPlanWarning warning = {.node = self->index, .kind = kind};
    va_list arguments;

    g_string_append_c(text, ' ');
    va_start(arguments, format);
    g_string_append_vprintf(text, format, arguments);
    va_end(arguments);
    warning.text = g_string_free(text, FALSE);
    g_array_append_val(self->nodes->warnings, warning);
}

static void
count_arrivals(Subject *self)
{
    for (size_t i = 0; i < self->plan->move_count; i++) {
        const OrrPlanMove *move = &self->plan->moves[i];

        if (move->to != self->index) {
            continue;
        }
        self->bytes += move->bytes;
        for (uint32_t slot = move->first; slot <= move->last; slot++) {
            uint64_t keys = self->input->slots[slot].figure[ORR_PLAN_KEYS];

            self->keys += keys != ORR_PLAN_UNKNOWN ? keys : 0;
        }
    }
}

/* Returns 1 above the threshold around the node's share, -1 below it, and 0 within it. */
static int
side_of(const Subject *self)
{
    const OrrPlanBalance *balance = &self->plan->shards[self->index];
    uint64_t ppm = MAX(self->input->threshold_ppm, ORR_PLAN_GOAL_PPM);
    uint64_t margin = balance->share * ppm / 1000000 + 1;

    return (balance->load_after > balance->share + margin) -
           (balance->load_after + margin < balance->share);
}

static double
percent_of(const Subject *self)
{
    const OrrPlanBalance *balance = &self->plan->shards[self->index];

    return 100.0 * (double)balance->load_after / (double)MAX(balance->share, 1);
}

/* The room is no obstacle if the slots of all other nodes would fit into it. */
static void
warn_of_room(const Subject *self)
{
    uint64_t room = self->input->shards[self->index].room_bytes;
    uint64_t others = 0;
    bool unknown = false;

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        uint64_t bytes = self->input->slots[slot].figure[ORR_PLAN_BYTES];

        unknown |= bytes == ORR_PLAN_UNKNOWN;
        others +=
            bytes != ORR_PLAN_UNKNOWN && self->input->owner[slot] != self->index ? bytes : 0;
    }
    if (room == 0 || room < others) {
        warn(self, "no_room",
             "ends at %.0f %% of its share, and has room for only %.1f MB. Give it more "
             "memory%s.",
             percent_of(self), (double)room / 1e6,
             sim_plan_node(self->nodes, self->index)->evicts
                 ? ", or let it delete keys with --evict"
                 : " or a lower weight");
    } else if (unknown) {
        warn(self, "no_room",
             "has limited room, so it gets no slots of unknown size. Give the bytes of all "
             "slots with --loads.");
    }
}

/* The node must keep at least one slot. */
static uint32_t
first_kept_slot(const Subject *self)
{
    g_autofree bool *moves = g_new0(bool, ORR_SLOT_COUNT);
    uint32_t slot = 0;

    for (size_t i = 0; i < self->plan->move_count; i++) {
        for (uint32_t k = self->plan->moves[i].first; k <= self->plan->moves[i].last; k++) {
            moves[k] = true;
        }
    }
    while (slot + 1 < ORR_SLOT_COUNT &&
           (moves[slot] || self->input->owner[slot] != self->index)) {
        slot++;
    }
    return slot;
}

static void
warn_of_node(const Subject *self)
{
    const SimPlanNode *node = sim_plan_node(self->nodes, self->index);
    const OrrPlanShard *shard = &self->input->shards[self->index];
    uint32_t slots = self->plan->shards[self->index].slots_after;

    if (node->failed || node->suspected) {
        warn(self, node->suspected ? "suspected" : "failed",
             "with the id %.8s %s, and gets no slots.", node->id,
             node->suspected ? "is suspected to have failed" : "has failed");
    } else if (node->witness) {
        warn(self, "witness", "is a witness, and gets no slots.");
    } else if (node->drained) {
        warn(self, "drained", "was drained, and gets no slots until you name it with --add.");
    } else if (shard->state == ORR_PLAN_DRAINING && node->new && self->plan->move_count != 0) {
        warn(self, "empty",
             "is to be drained, but has no slots. If a replica has taken over from it, drain "
             "that node, or it gets slots again.");
    } else if (shard->room_bytes != ORR_PLAN_ANY_ROOM && side_of(self) < 0) {
        warn_of_room(self);
    }
    if ((shard->weight == 0 || shard->state == ORR_PLAN_DRAINING) && slots != 0) {
        warn(self, "stuck",
             "keeps %u slots that have to move (the first is %u), but no node has room for "
             "them. Add memory, or "
             "for a cache give --evict.",
             slots, first_kept_slot(self));
    }
    if (node->evicts && self->bytes > node->room_bytes) {
        double excess = (double)(self->bytes - node->room_bytes);

        warn(self, "eviction",
             "gets %.1f MB more than it has room for, and may evict about %.0f keys.",
             excess / 1e6, excess * (double)self->keys / (double)self->bytes);
    }
}

bool
sim_plan_misses_goal(const SimPlanNodes *nodes)
{
    static const char *const kinds[] = {"no_room", "stuck", "large_slots", NULL};

    for (guint i = 0; i < nodes->warnings->len; i++) {
        if (g_strv_contains(kinds, g_array_index(nodes->warnings, SimPlanWarning, i).kind)) {
            return true;
        }
    }
    return false;
}

void
sim_plan_warn(SimPlanNodes *nodes, const OrrPlanInput *input, const OrrPlan *plan)
{
    Subject worst = {0};
    bool suspicion = false;

    g_array_set_size(nodes->warnings, 0);
    for (uint32_t i = 0; i < plan->shard_count; i++) {
        Subject self = {.nodes = nodes, .input = input, .plan = plan, .index = i};

        count_arrivals(&self);
        warn_of_node(&self);
        suspicion |= sim_plan_node(nodes, i)->suspected && side_of(&self) < 0;
        if (side_of(&self) != 0 &&
            (worst.nodes == NULL || percent_of(&self) > percent_of(&worst))) {
            worst = self;
        }
    }
    if (worst.nodes != NULL && !suspicion && !sim_plan_misses_goal(nodes)) {
        warn(&worst, "large_slots",
             "ends at %.0f %% of its share, because single slots are too large for an even "
             "split.",
             percent_of(&worst));
    }
}
