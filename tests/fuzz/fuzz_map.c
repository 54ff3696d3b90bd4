/* Entries and snapshots of the cluster map whose bytes are changed at will. The decoders read
 * nothing past an end, and no entry trips an assertion. A refused snapshot changes nothing. A
 * node that starts from a snapshot decides the next entry as the node that wrote it.
 *
 * The input is a script. Its entries mostly fit the map, because others are void at once. */
#include "fuzz_replay.h"
#include "map/map.h"
#include "wire/bytes.h"

#define IDS 4u /* of members, shards and moves; the first is no id */

static OrrId
take_id(OrrReader *input)
{
    return (OrrId){{(uint8_t)(orr_take_u8(input) % IDS)}};
}

/* Mostly `usual`, or else a small number. */
static uint64_t
take_number(OrrReader *input, uint64_t usual)
{
    uint8_t byte = orr_take_u8(input);

    return byte < 208 ? usual : byte % 8u;
}

/* Changes a few bytes, and perhaps the length. */
static void
spoil(OrrReader *input, GByteArray *bytes)
{
    uint8_t how = orr_take_u8(input);

    for (unsigned i = 0; i <= how % 4u; i++) {
        size_t at = orr_take_u16(input) % bytes->len;

        bytes->data[at] = orr_take_u8(input);
    }
    if (how >= 224) {
        g_byte_array_set_size(bytes, orr_take_u16(input) % (bytes->len + 1));
    }
}

static void
add_part(OrrReader *input, const OrrClusterMap *map, GByteArray *parts)
{
    uint16_t first = orr_take_u8(input) % 8u;
    OrrSlotView view = orr_slotmap_get(map->slots, first);
    OrrMapEntryPart part = {{view.shard, view.version, {first, first}}, take_id(input), 0};

    part.seen.range.last = (uint16_t)(first + take_number(input, 0));
    part.version = take_number(input, view.version + 1);
    orr_map_entry_add_part(parts, &part);
}

static void
write_entry(OrrReader *input, const OrrClusterMap *map, GByteArray *bytes)
{
    uint8_t kind = orr_take_u8(input);
    OrrMapEntry entry = {.flags = kind >> 7, .proposer = take_id(input)};
    const OrrClusterMember *member = orr_cluster_map_member(map, &entry.proposer);
    g_autoptr(GByteArray) parts = g_byte_array_new();

    entry.type = member != NULL ? (OrrMapEntryType)(kind % 128u % ORR_MAP_ENTRY_TYPES)
                                : ORR_MAP_ENTRY_JOIN;
    entry.subject = take_id(input);
    entry.name = take_id(input);
    entry.shard = member != NULL ? member->shard : entry.subject;
    entry.process = member != NULL ? member->process : 0;
    entry.ticket = member != NULL ? member->ticket + 1 : 0;
    const OrrClusterShard *shard = orr_cluster_map_shard(map, &entry.shard);

    entry.epoch = take_number(input, shard != NULL ? shard->record.epoch : 1);
    entry.number = take_number(input, shard != NULL ? shard->reign : 0);
    if (entry.type == ORR_MAP_ENTRY_JOIN) {
        entry.number = entry.process++;
    } else if (entry.type == ORR_MAP_ENTRY_PLAN) {
        entry.number = map->plan_stamp;
        entry.bytes = orr_bytes(&kind, 1);
    }
    for (unsigned left = orr_take_u8(input) % 3u; left > 0; left--) {
        add_part(input, map, parts);
    }
    entry.parts = orr_bytes(parts->data, parts->len);
    orr_map_entry_encode(&entry, bytes);
}

static OrrClusterMap *
restored_copy(const OrrClusterMap *map)
{
    OrrClusterMap *copy = orr_cluster_map_new();
    g_autoptr(GByteArray) bytes = g_byte_array_new();

    orr_cluster_map_encode(map, bytes);
    bool whole = orr_cluster_map_decode(copy, orr_bytes(bytes->data, bytes->len));

    g_assert(whole);
    return copy;
}

static void
try_entry(OrrClusterMap *map, const GByteArray *bytes, bool with_copy)
{
    g_autofree uint8_t *exact = g_memdup2(bytes->data, bytes->len);
    g_autoptr(GByteArray) again = g_byte_array_new();
    OrrMapEntry entry;

    if (!orr_map_entry_decode(orr_bytes(exact, bytes->len), &entry)) {
        return;
    }
    orr_map_entry_encode(&entry, again);
    g_assert(again->len == bytes->len && memcmp(again->data, exact, again->len) == 0);

    g_autoptr(OrrClusterMap) copy = with_copy ? restored_copy(map) : NULL;
    OrrMapEntryVerdict verdict = orr_cluster_map_apply(map, map->index + 1, &entry);

    if (copy != NULL) {
        OrrMapEntryVerdict other = orr_cluster_map_apply(copy, map->index, &entry);

        g_assert(other == verdict);
        g_assert(orr_cluster_map_digest(copy) == orr_cluster_map_digest(map));
    }
}

static void
try_snapshot(OrrClusterMap *map, const GByteArray *bytes)
{
    g_autofree uint8_t *exact = g_memdup2(bytes->data, bytes->len);
    uint64_t digest = orr_cluster_map_digest(map);

    if (!orr_cluster_map_decode(map, orr_bytes(exact, bytes->len))) {
        g_assert(orr_cluster_map_digest(map) == digest);
    }
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    g_autoptr(OrrClusterMap) map = orr_cluster_map_new();
    OrrReader input = {orr_bytes(data, size), false};

    while (input.rest.size > 0 && !input.failed) {
        g_autoptr(GByteArray) bytes = g_byte_array_new();
        uint8_t action = orr_take_u8(&input);

        if (action % 16 == 0) {
            orr_cluster_map_encode(map, bytes);
            spoil(&input, bytes);
            try_snapshot(map, bytes);
            continue;
        }
        write_entry(&input, map, bytes);
        if (action % 16 < 4) {
            spoil(&input, bytes);
        }
        try_entry(map, bytes, action >= 224);
    }
    orr_cluster_map_free(restored_copy(map));
    return 0;
}
