#include "membership/coverage.h"

#include "slotmap/runs.h"
#include "wire/bytes.h"

#define RANGES_MAX 16u

static bool
has_owner(const OrrSlotMap *map, uint32_t slot)
{
    OrrSlotView view = orr_slotmap_get(map, (uint16_t)slot);

    return !orr_id_is_none(&view.shard);
}

size_t
orr_coverage_encode(const OrrContext *context, uint8_t *buffer, size_t room)
{
    uint8_t bytes[1 + 4 * RANGES_MAX];
    OrrWriter writer = {bytes, 0};
    uint32_t uncovered = orr_slotmap_uncovered(context->slotmap);
    OrrFact fact = {.kind = ORR_FACT_COVERAGE};

    if (uncovered == ORR_SLOT_COUNT) {
        return 0;
    }
    orr_put_u8(&writer, context->has_keys);
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT && writer.used < sizeof bytes; slot++) {
        if (has_owner(context->slotmap, slot)) {
            orr_put_u16(&writer, (uint16_t)slot);
            slot = uncovered == 0 ? ORR_SLOT_COUNT - 1 : slot;
            while (slot + 1 < ORR_SLOT_COUNT && has_owner(context->slotmap, slot + 1)) {
                slot = orr_slotmap_run_last(context->slotmap, slot + 1);
            }
            orr_put_u16(&writer, (uint16_t)slot);
        } else {
            slot = orr_slotmap_run_last(context->slotmap, slot);
        }
    }
    fact.coverage = orr_bytes(bytes, writer.used);
    return orr_fact_encode(&fact, buffer, room);
}

static OrrBytes
find_coverage(OrrBytes facts)
{
    OrrFact fact;

    while (orr_fact_next(&facts, &fact) == ORR_OK) {
        if (fact.kind == ORR_FACT_COVERAGE) {
            return fact.coverage;
        }
    }
    return ORR_BYTES_EMPTY;
}

/* After CLUSTER RESET, an earlier release may have stored owners of its former cluster. */
static bool
has_member_as_owner(const OrrContext *context, uint32_t slot)
{
    OrrSlotView view = orr_slotmap_get(context->slotmap, (uint16_t)slot);
    const OrrShard *shard =
        orr_id_is_none(&view.shard) ? NULL : orr_members_shard(context->members, &view.shard);

    return shard != NULL && shard->mates != NULL;
}

uint32_t
orr_coverage_conflict(const OrrContext *context, const OrrPulse *pulse)
{
    OrrReader reader = {find_coverage(pulse->facts), false};
    bool has_keys = orr_take_u8(&reader) != 0 || context->has_keys;
    bool is_settled = (pulse->flags & ORR_PULSE_FOUNDING) == 0; /* Its peers may have keys. */

    while ((has_keys || is_settled) && reader.rest.size >= 4) {
        uint32_t slot = orr_take_u16(&reader);
        uint32_t last = orr_take_u16(&reader);

        for (; slot <= last && slot < ORR_SLOT_COUNT; slot++) {
            if (has_member_as_owner(context, slot)) {
                return slot;
            }
        }
    }
    return ORR_SLOT_COUNT;
}
