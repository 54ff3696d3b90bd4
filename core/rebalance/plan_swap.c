/* plan_swap.c - with a few dozen slots on a shard, one slot is more than any other shard can
 * take within its goal. A hot shard then gives a slot and takes a smaller one in return. */
#include "rebalance/planner.h"

#define SLOTS_MAX 48u     /* of a shard that are candidates */
#define PAIRS_MAX 8000000 /* that one plan looks at */

typedef struct Side {
    Shard *shard;
    int64_t limit; /* of its load: its goal, and what the sources of its new slots had */
    uint32_t count;
    uint16_t slots[SLOTS_MAX];
} Side;

/* The load at which the shard would be as hot as the source of the slot was. */
static int64_t
limit_for(const Planner *self, const Shard *shard, uint32_t slot)
{
    const Shard *source = &self->shards[self->origin[slot]];

    return source == shard || !source->takes ? INT64_MAX
                                             : source->before * shard->due / source->due;
}

static Side *
sides_new(Planner *self)
{
    Side *sides = g_new0(Side, self->count + 1);

    for (uint32_t i = 0; i <= self->count; i++) {
        sides[i].shard = &self->shards[i];
        sides[i].limit = self->shards[i].high;
    }
    for (uint32_t i = 0; i < ORR_SLOT_COUNT; i++) {
        uint16_t slot = self->order[i];
        Side *side = &sides[self->owner[slot]];

        side->limit = MIN(side->limit, limit_for(self, side->shard, slot));
        if (side->count < SLOTS_MAX && self->load[slot] <= self->hot_load) {
            side->slots[side->count++] = slot;
        }
    }
    return sides;
}

static bool
may_take(const Planner *self, const Shard *shard, uint32_t slot, int64_t change)
{
    return shard->load + change <= limit_for(self, shard, slot) &&
           orr_planner_has_room(self, shard, slot, 0);
}

static void
take(Planner *self, Side *side, uint16_t *place, uint16_t slot)
{
    *place = slot;
    side->limit = MIN(side->limit, limit_for(self, side->shard, slot));
    orr_planner_move(self, slot, side->shard);
}

/* Makes the exchange that relieves `hot` most, if that is more than `least`. */
static void
exchange(Planner *self, Side *hot, Side *other, int64_t least)
{
    int64_t most = MIN(other->limit - other->shard->load, hot->shard->load - hot->shard->low);
    uint16_t *given = NULL;
    uint16_t *taken = NULL;

    for (uint16_t *b = other->slots; b < other->slots + other->count; b++) {
        if (!may_take(self, hot->shard, *b, -most)) {
            continue;
        }
        for (uint16_t *a = hot->slots; a < hot->slots + hot->count; a++) {
            int64_t relief = self->load[*a] - self->load[*b];

            if (relief > least && relief <= most && may_take(self, other->shard, *a, relief) &&
                may_take(self, hot->shard, *b, -relief)) {
                least = relief;
                given = a;
                taken = b;
            }
        }
    }
    if (given != NULL) {
        uint16_t slot = *given;

        take(self, hot, given, *taken);
        take(self, other, taken, slot);
    }
}

void
orr_planner_swap(Planner *self)
{
    g_autofree Side *sides = self->counts ? NULL : sides_new(self);
    int64_t pairs = 0;
    uint32_t next = 0;

    /* Large steps come first, because each exchange moves up to two more slots. */
    for (int64_t part = 2; sides != NULL && part <= 32; part *= 4) {
        for (uint32_t i = 0; i < self->count && pairs < PAIRS_MAX; i++) {
            const Shard *shard = &self->shards[i];

            for (uint32_t tried = 0;
                 shard->takes && shard->load > shard->high && tried < self->count; tried++) {
                Side *other = &sides[next++ % self->count];
                int64_t least =
                    MIN(shard->load - shard->high, (shard->high - shard->low) / part);

                if (other->shard->takes && other->limit - other->shard->load > least) {
                    pairs += (int64_t)sides[i].count * other->count;
                    exchange(self, &sides[i], other, least);
                }
            }
        }
    }
}
