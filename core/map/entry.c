/* entry.c - the bytes of an entry. All types have the same fields, in little endian. */
#include "map/map.h"

#include "wire/bytes.h"

#define HEAD_SIZE (2u + 4u * ORR_ID_SIZE + 7u * 8u + 4u)
#define PART_SIZE (2u * ORR_ID_SIZE + 2u * 8u + 4u)

void
orr_map_entry_add_part(GByteArray *parts, const OrrMapEntryPart *part)
{
    uint8_t text[PART_SIZE];
    OrrWriter writer = {text, 0};

    orr_put_u16(&writer, part->seen.range.first);
    orr_put_u16(&writer, part->seen.range.last);
    orr_put_id(&writer, &part->seen.shard);
    orr_put_u64(&writer, part->seen.version);
    orr_put_id(&writer, &part->to);
    orr_put_u64(&writer, part->version);
    g_byte_array_append(parts, text, sizeof text);
}

bool
orr_map_entry_next_part(OrrBytes *parts, OrrMapEntryPart *part)
{
    OrrReader reader = {*parts, false};

    part->seen.range.first = orr_take_u16(&reader);
    part->seen.range.last = orr_take_u16(&reader);
    part->seen.shard = orr_take_id(&reader);
    part->seen.version = orr_take_u64(&reader);
    part->to = orr_take_id(&reader);
    part->version = orr_take_u64(&reader);
    *parts = reader.rest;
    return !reader.failed;
}

void
orr_map_entry_encode(const OrrMapEntry *entry, GByteArray *bytes)
{
    guint start = bytes->len;
    OrrWriter writer = {NULL, 0};

    g_byte_array_set_size(bytes,
                          start + HEAD_SIZE + (guint)(entry->parts.size + entry->bytes.size));
    writer.buffer = bytes->data + start;
    orr_put_u8(&writer, (uint8_t)entry->type);
    orr_put_u8(&writer, entry->flags);
    orr_put_id(&writer, &entry->proposer);
    orr_put_u64(&writer, entry->process);
    orr_put_u64(&writer, entry->ticket);
    orr_put_id(&writer, &entry->shard);
    orr_put_u64(&writer, entry->epoch);
    orr_put_id(&writer, &entry->subject);
    orr_put_id(&writer, &entry->name);
    orr_put_u64(&writer, entry->number);
    orr_put_u64(&writer, entry->offset);
    orr_put_u64(&writer, entry->data_epoch);
    orr_put_u64(&writer, (uint64_t)entry->until_ms);
    orr_put_u32(&writer, (uint32_t)entry->parts.size);
    orr_put_bytes(&writer, entry->parts);
    orr_put_bytes(&writer, entry->bytes);
    g_assert(start + writer.used == bytes->len);
}

/* The parts of an entry name each slot at most once, which also bounds the work on them. */
static bool
are_parts_valid(OrrBytes parts)
{
    uint8_t named[ORR_SLOT_COUNT / 8] = {0};
    OrrMapEntryPart part;

    while (orr_map_entry_next_part(&parts, &part)) {
        OrrSlotRange range = part.seen.range;

        if (range.first > range.last || range.last >= ORR_SLOT_COUNT ||
            part.version <= part.seen.version || part.version > ORR_CLUSTER_NUMBER_MAX) {
            return false;
        }
        for (uint32_t slot = range.first; slot <= range.last; slot++) {
            if ((named[slot / 8] & 1u << slot % 8) != 0) {
                return false;
            }
            named[slot / 8] |= (uint8_t)(1u << slot % 8);
        }
    }
    return true;
}

bool
orr_map_entry_decode(OrrBytes bytes, OrrMapEntry *entry)
{
    OrrReader reader = {bytes, false};
    unsigned type = orr_take_u8(&reader);

    if (type < ORR_MAP_ENTRY_FOUND || type >= ORR_MAP_ENTRY_TYPES) {
        return false;
    }
    entry->type = (OrrMapEntryType)type;
    entry->flags = orr_take_u8(&reader);
    entry->proposer = orr_take_id(&reader);
    entry->process = orr_take_u64(&reader);
    entry->ticket = orr_take_u64(&reader);
    entry->shard = orr_take_id(&reader);
    entry->epoch = orr_take_u64(&reader);
    entry->subject = orr_take_id(&reader);
    entry->name = orr_take_id(&reader);
    entry->number = orr_take_u64(&reader);
    entry->offset = orr_take_u64(&reader);
    entry->data_epoch = orr_take_u64(&reader);
    entry->until_ms = (int64_t)orr_take_u64(&reader);
    entry->parts.size = orr_take_u32(&reader);
    entry->parts.data = orr_take(&reader, entry->parts.size);
    entry->bytes = reader.rest;
    return !reader.failed && entry->epoch <= ORR_CLUSTER_NUMBER_MAX && entry->until_ms >= 0 &&
           (entry->number <= ORR_CLUSTER_NUMBER_MAX || type == ORR_MAP_ENTRY_JOIN) &&
           entry->parts.size % PART_SIZE == 0 &&
           (entry->parts.size == 0 || are_parts_valid(entry->parts));
}
