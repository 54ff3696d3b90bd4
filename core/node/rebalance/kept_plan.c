#include "node/rebalance/kept_plan.h"

OrrKeptPlan *
orr_kept_plan_new(void)
{
    OrrKeptPlan *plan = g_new0(OrrKeptPlan, 1);

    plan->retries = ORR_REBALANCE_RETRIES;
    plan->pace = orr_rebalance_pace(ORR_PACE_GRADUAL);
    plan->shards = g_array_new(false, false, sizeof(OrrId));
    plan->moves = g_array_new(false, false, sizeof(OrrKeptMove));
    plan->drained = g_array_new(false, false, sizeof(OrrId));
    return plan;
}

OrrKeptPlan *
orr_kept_plan_copy(const OrrKeptPlan *plan)
{
    OrrKeptPlan *copy = g_memdup2(plan, sizeof *plan);

    copy->shards = g_array_copy(plan->shards);
    copy->moves = g_array_copy(plan->moves);
    copy->drained = g_array_copy(plan->drained);
    return copy;
}

void
orr_kept_plan_free(OrrKeptPlan *plan)
{
    if (plan != NULL) {
        g_array_unref(plan->shards);
        g_array_unref(plan->moves);
        g_array_unref(plan->drained);
        g_free(plan);
    }
}

int
orr_kept_plan_find(const OrrKeptPlan *plan, const OrrId *shard)
{
    for (guint i = 0; i < plan->shards->len; i++) {
        if (orr_id_equal(orr_kept_shard(plan, i), shard)) {
            return (int)i;
        }
    }
    return -1;
}

bool
orr_kept_plan_has_drained(const OrrKeptPlan *plan, const OrrId *shard)
{
    for (guint i = 0; i < plan->drained->len; i++) {
        if (orr_id_equal(&g_array_index(plan->drained, OrrId, i), shard)) {
            return true;
        }
    }
    return false;
}

static uint16_t
add_shard(OrrKeptPlan *plan, const OrrId *shard)
{
    int index = orr_kept_plan_find(plan, shard);

    if (index >= 0) {
        return (uint16_t)index;
    }
    g_array_append_vals(plan->shards, shard, 1);
    return (uint16_t)(plan->shards->len - 1);
}

void
orr_kept_plan_add(OrrKeptPlan *plan, OrrSlotRange range, const OrrId *from, const OrrId *to)
{
    OrrKeptMove move = {.range = range};

    move.from = add_shard(plan, from);
    move.to = add_shard(plan, to);
    g_array_append_val(plan->moves, move);
    plan->slots += range.last + 1u - range.first;
}

int
orr_kept_plan_overlap(const OrrKeptPlan *plan)
{
    g_autofree bool *seen = g_new0(bool, ORR_SLOT_COUNT);

    for (guint i = 0; i < plan->moves->len; i++) {
        OrrSlotRange range = orr_kept_move(plan, i)->range;

        for (int slot = range.first; slot <= range.last; slot++) {
            if (seen[slot]) {
                return slot;
            }
            seen[slot] = true;
        }
    }
    return -1;
}

bool
orr_kept_pace_is_valid(const OrrPaceSettings *pace)
{
    OrrPaceSettings plain = *pace;

    if (plain.p99_max_ns == ORR_REBALANCE_P99_AUTO) {
        plain.p99_max_ns = 0;
    }
    return orr_pace_settings_are_valid(&plain);
}

/* Encoding */

void
orr_plan_counts_put(OrrWriter *writer, const OrrPlanCounts *counts)
{
    OrrBytes reason = orr_bytes_of_string(counts->reason);

    orr_put_u64(writer, MIN(counts->keys, ORR_KEPT_NUMBER_MAX));
    orr_put_u64(writer, MIN(counts->bytes, ORR_KEPT_NUMBER_MAX));
    for (size_t i = 0; i < ORR_REBALANCE_FAILURES; i++) {
        orr_put_u64(writer, MIN(counts->failures[i], ORR_KEPT_NUMBER_MAX));
    }
    orr_put_u64(writer, (uint64_t)counts->reason_ms);
    orr_put_u8(writer, (uint8_t)reason.size);
    orr_put_bytes(writer, reason);
}

static void
put_pace(OrrWriter *writer, const OrrPaceSettings *pace)
{
    orr_put_u8(writer, (uint8_t)pace->strategy);
    orr_put_u32(writer, pace->slots_max);
    orr_put_u64(writer, pace->keys_per_s);
    orr_put_u64(writer, pace->bytes_per_s);
    orr_put_u64(writer, (uint64_t)pace->p99_max_ns);
    orr_put_u8(writer, (uint8_t)pace->quiet_hours);
    orr_put_u32(writer, (uint32_t)pace->zone.offset_s);
    orr_put_u16(writer, (uint16_t)pace->window_count);
    orr_put_u16(writer, (uint16_t)pace->zone.change_count);
    for (uint32_t i = 0; i < pace->window_count; i++) {
        orr_put_u16(writer, pace->windows[i].begin_minute);
        orr_put_u16(writer, pace->windows[i].end_minute);
        orr_put_u8(writer, pace->windows[i].days);
    }
    for (uint32_t i = 0; i < pace->zone.change_count; i++) {
        orr_put_u64(writer, (uint64_t)pace->zone.changes[i].at_s);
        orr_put_u32(writer, (uint32_t)pace->zone.changes[i].offset_s);
    }
}

void
orr_kept_plan_encode(const OrrKeptPlan *plan, GByteArray *bytes)
{
    OrrWriter writer = {NULL, 0};

    /* No field takes more room here than in memory. */
    g_byte_array_set_size(
        bytes, (guint)(sizeof *plan + (plan->shards->len + plan->drained->len) * sizeof(OrrId) +
                       plan->moves->len * sizeof(OrrKeptMove)));
    writer.buffer = bytes->data;
    orr_put_u64(&writer, plan->stamp);
    orr_put_u64(&writer, plan->version);
    orr_put_u64(&writer, plan->map);
    orr_put_u64(&writer, plan->request);
    orr_put_u8(&writer, (uint8_t)plan->state);
    orr_put_u8(&writer, plan->rolls_back);
    orr_put_u32(&writer, plan->retries);
    orr_put_u64(&writer, (uint64_t)plan->started_ms);
    orr_put_u64(&writer, (uint64_t)plan->changed_ms);
    orr_put_u64(&writer, (uint64_t)plan->running_ms);
    orr_put_u64(&writer, (uint64_t)plan->paused_ms);
    orr_put_u16(&writer, (uint16_t)plan->slots);
    orr_put_u16(&writer, (uint16_t)plan->slots_done);
    orr_put_u16(&writer, (uint16_t)plan->slots_given_up);
    orr_plan_counts_put(&writer, &plan->counts);
    put_pace(&writer, &plan->pace);
    orr_put_u16(&writer, (uint16_t)plan->shards->len);
    orr_put_u16(&writer, (uint16_t)plan->moves->len);
    for (guint i = 0; i < plan->shards->len; i++) {
        orr_put_id(&writer, orr_kept_shard(plan, i));
    }
    for (guint i = 0; i < plan->moves->len; i++) {
        const OrrKeptMove *move = orr_kept_move(plan, i);

        orr_put_u16(&writer, move->range.first);
        orr_put_u16(&writer, move->range.last);
        orr_put_u16(&writer, move->from);
        orr_put_u16(&writer, move->to);
    }
    if (plan->drained->len != 0) {
        orr_put_u16(&writer, (uint16_t)plan->drained->len);
    }
    for (guint i = 0; i < plan->drained->len; i++) {
        orr_put_id(&writer, &g_array_index(plan->drained, OrrId, i));
    }
    g_byte_array_set_size(bytes, (guint)writer.used);
}

/* Decoding */

uint64_t
orr_take_kept_number(OrrReader *reader)
{
    uint64_t number = orr_take_u64(reader);

    reader->failed |= number > ORR_KEPT_NUMBER_MAX;
    return number;
}

OrrPlanCounts
orr_plan_counts_take(OrrReader *reader)
{
    OrrPlanCounts counts = {0};
    size_t size = 0;

    counts.keys = orr_take_kept_number(reader);
    counts.bytes = orr_take_kept_number(reader);
    for (size_t i = 0; i < ORR_REBALANCE_FAILURES; i++) {
        counts.failures[i] = orr_take_kept_number(reader);
    }
    counts.reason_ms = (int64_t)orr_take_kept_number(reader);
    size = orr_take_u8(reader);
    reader->failed |= size >= sizeof counts.reason;
    for (size_t i = 0; i < size && !reader->failed; i++) {
        uint8_t letter = orr_take_u8(reader);

        counts.reason[i] = (char)(g_ascii_isprint(letter) ? letter : '?'); /* INFO shows it */
    }
    return counts;
}

static void
take_pace(OrrReader *reader, OrrPaceSettings *pace)
{
    *pace = orr_rebalance_pace((OrrPaceStrategy)orr_take_u8(reader));
    pace->slots_max = orr_take_u32(reader);
    pace->keys_per_s = orr_take_u64(reader);
    pace->bytes_per_s = orr_take_u64(reader);
    pace->p99_max_ns = (OrrTime)orr_take_u64(reader);
    pace->quiet_hours = orr_take_u8(reader);
    pace->zone.offset_s = (int32_t)orr_take_u32(reader);
    pace->window_count = orr_take_u16(reader);
    pace->zone.change_count = orr_take_u16(reader);
    reader->failed |= pace->window_count > ORR_PACE_WINDOWS_MAX ||
                      pace->zone.change_count > ORR_PACE_CHANGES_MAX;
    for (uint32_t i = 0; i < pace->window_count && !reader->failed; i++) {
        pace->windows[i].begin_minute = orr_take_u16(reader);
        pace->windows[i].end_minute = orr_take_u16(reader);
        pace->windows[i].days = orr_take_u8(reader);
    }
    for (uint32_t i = 0; i < pace->zone.change_count && !reader->failed; i++) {
        pace->zone.changes[i].at_s = (int64_t)orr_take_kept_number(reader);
        pace->zone.changes[i].offset_s = (int32_t)orr_take_u32(reader);
    }
}

static void
take_ids(OrrReader *reader, size_t count, GArray *ids)
{
    for (size_t i = 0; i < count && !reader->failed; i++) {
        OrrId id = orr_take_id(reader);

        g_array_append_val(ids, id);
    }
}

static void
take_moves(OrrReader *reader, OrrKeptPlan *plan)
{
    size_t shards = orr_take_u16(reader);
    size_t moves = orr_take_u16(reader);

    reader->failed |= shards > ORR_PLAN_SHARDS_MAX;
    take_ids(reader, shards, plan->shards);
    for (size_t i = 0; i < moves && !reader->failed; i++) {
        OrrKeptMove move;

        move.range.first = orr_take_u16(reader);
        move.range.last = orr_take_u16(reader);
        move.from = orr_take_u16(reader);
        move.to = orr_take_u16(reader);
        reader->failed |= move.range.first > move.range.last ||
                          move.range.last >= ORR_SLOT_COUNT || move.from >= shards ||
                          move.to >= shards || move.from == move.to;
        g_array_append_val(plan->moves, move);
    }
}

OrrKeptPlan *
orr_kept_plan_decode(OrrBytes bytes)
{
    g_autoptr(OrrKeptPlan) plan = orr_kept_plan_new();
    OrrReader reader = {bytes, false};

    plan->stamp = orr_take_kept_number(&reader);
    plan->version = orr_take_kept_number(&reader);
    plan->map = orr_take_u64(&reader);
    plan->request = orr_take_u64(&reader);
    plan->state = (OrrRebalanceState)orr_take_u8(&reader);
    plan->rolls_back = orr_take_u8(&reader) != 0;
    plan->retries = orr_take_u32(&reader);
    plan->started_ms = (int64_t)orr_take_kept_number(&reader);
    plan->changed_ms = (int64_t)orr_take_kept_number(&reader);
    plan->running_ms = (int64_t)orr_take_kept_number(&reader);
    plan->paused_ms = (int64_t)orr_take_kept_number(&reader);
    plan->slots = orr_take_u16(&reader);
    plan->slots_done = orr_take_u16(&reader);
    plan->slots_given_up = orr_take_u16(&reader);
    plan->counts = orr_plan_counts_take(&reader);
    take_pace(&reader, &plan->pace);
    take_moves(&reader, plan);
    if (reader.rest.size != 0) {
        take_ids(&reader, orr_take_u16(&reader), plan->drained);
    }
    if (reader.failed || plan->state == ORR_REBALANCE_NONE ||
        plan->state >= ORR_REBALANCE_STATES || !orr_kept_pace_is_valid(&plan->pace) ||
        orr_kept_plan_overlap(plan) >= 0) {
        return NULL;
    }
    return g_steal_pointer(&plan);
}
