/* map.c - the rows of the map, and its bytes in FOUND and in snapshots. */
#include "map/map.h"

#include "base/xxh3.h"
#include "slotmap/history.h"
#include "wire/bytes.h"

#define FORMAT 1u
#define FORMAT_WITH_LEASES 2u /* The length of each shard's leases follows the shards. */
#define FORMAT_WITH_BUMPS 3u  /* Each length is followed by `bumped_from`. */
/* Forgotten nodes precede the moves, and free slots have their last owners. */
#define FORMAT_WITH_FORGOTTEN 4u
#define FORMAT_LATEST FORMAT_WITH_FORGOTTEN /* Each change of the bytes needs a new number. */
#define HEAD_SIZE (1u + 8u + 4u + 8u + 5u * 4u)
#define ROW_SIZE_MAX (3u * ORR_ID_SIZE + 6u * 8u + 3u + 4u)

OrrClusterMap *
orr_cluster_map_new(void)
{
    OrrClusterMap *map = g_new0(OrrClusterMap, 1);

    map->members = g_array_new(false, true, sizeof(OrrClusterMember));
    map->shards = g_array_new(false, true, sizeof(OrrClusterShard));
    map->moves = g_array_new(false, true, sizeof(OrrClusterMove));
    map->forgotten = g_array_new(false, true, sizeof(OrrClusterForgotten));
    map->slots = orr_slotmap_new();
    map->plan = g_byte_array_new();
    return map;
}

void
orr_cluster_map_free(OrrClusterMap *map)
{
    if (map == NULL) {
        return;
    }
    g_array_unref(map->members);
    g_array_unref(map->shards);
    g_array_unref(map->moves);
    g_array_unref(map->forgotten);
    orr_slotmap_free(map->slots);
    g_byte_array_unref(map->plan);
    g_free(map);
}

/* Rows */

static void *
row_at(GArray *rows, guint index)
{
    return rows->data + (size_t)index * g_array_get_element_size(rows);
}

/* Sets `place` to the index of the row, or to the index that it would get. */
static void *
find_row(GArray *rows, const OrrId *id, guint *place)
{
    guint low = 0;
    guint high = rows->len;

    while (low < high) {
        guint middle = (low + high) / 2;

        if (orr_id_compare(row_at(rows, middle), id) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    *place = low;
    return low < rows->len && orr_id_equal(row_at(rows, low), id) ? row_at(rows, low) : NULL;
}

void *
orr_cluster_map_add(GArray *rows, const OrrId *id)
{
    size_t size = g_array_get_element_size(rows);
    guint place;
    char *row = find_row(rows, id, &place);

    if (row == NULL) {
        g_array_set_size(rows, rows->len + 1);
        row = row_at(rows, place);
        memmove(row + size, row, (rows->len - 1 - place) * size);
        memset(row, 0, size);
        memcpy(row, id, sizeof *id);
    }
    return row;
}

void
orr_cluster_map_remove(GArray *rows, const OrrId *id)
{
    guint place;

    if (find_row(rows, id, &place) != NULL) {
        g_array_remove_index(rows, place);
    }
}

OrrClusterMember *
orr_cluster_map_member(const OrrClusterMap *map, const OrrId *id)
{
    return find_row(map->members, id, &(guint){0});
}

OrrClusterShard *
orr_cluster_map_shard(const OrrClusterMap *map, const OrrId *id)
{
    return find_row(map->shards, id, &(guint){0});
}

OrrClusterMove *
orr_cluster_map_move(const OrrClusterMap *map, const OrrId *name)
{
    return find_row(map->moves, name, &(guint){0});
}

bool
orr_cluster_map_has_primary(const OrrClusterMap *map, const OrrClusterShard *shard)
{
    const OrrClusterMember *primary = orr_cluster_map_member(map, &shard->record.primary);

    return primary != NULL && orr_id_equal(&primary->shard, &shard->record.shard);
}

bool
orr_cluster_map_is_last_member(const OrrClusterMap *map, const OrrId *id)
{
    const OrrClusterMember *member = orr_cluster_map_member(map, id);

    for (guint i = 0; member != NULL && i < map->members->len; i++) {
        const OrrClusterMember *other = row_at(map->members, i);

        if (other != member && orr_id_equal(&other->shard, &member->shard)) {
            return false;
        }
    }
    return member != NULL && orr_slotmap_count(map->slots, &member->shard) > 0;
}

bool
orr_cluster_map_has_consent(const OrrClusterShard *shard, uint64_t offset)
{
    return shard->consents && offset >= shard->consent_offset;
}

uint32_t
orr_cluster_map_lease_ms(const OrrClusterMap *map, const OrrClusterShard *shard)
{
    return shard != NULL && shard->lease_ms != 0 ? shard->lease_ms : map->lease_ms;
}

uint32_t
orr_cluster_map_longest_lease_ms(const OrrClusterMap *map)
{
    uint32_t longest_ms = 0;

    for (guint i = 0; i < map->shards->len; i++) {
        longest_ms = MAX(longest_ms, orr_cluster_map_lease_ms(map, row_at(map->shards, i)));
    }
    return longest_ms;
}

/* Encoding */

static void
put_member(OrrWriter *writer, const OrrClusterMember *member)
{
    orr_put_id(writer, &member->id);
    orr_put_id(writer, &member->shard);
    orr_put_u64(writer, member->process);
    orr_put_u64(writer, member->ticket);
    orr_put_u8(writer, (uint8_t)member->verdict);
    orr_put_u8(writer, member->retiring);
}

static void
put_shard(OrrWriter *writer, const OrrClusterShard *shard)
{
    orr_put_id(writer, &shard->record.shard);
    orr_put_id(writer, &shard->record.primary);
    orr_put_u64(writer, shard->record.epoch);
    orr_put_u64(writer, shard->record.start_offset);
    orr_put_u64(writer, shard->reign);
    orr_put_u64(writer, shard->era);
    orr_put_u8(writer, shard->settled);
    orr_put_u8(writer, shard->fenced);
    orr_put_id(writer, &shard->predecessor);
    orr_put_u8(writer, shard->consents);
    orr_put_u64(writer, shard->consent_offset);
}

static void
put_forgotten(OrrWriter *writer, const OrrClusterForgotten *forgotten)
{
    orr_put_id(writer, &forgotten->id);
    orr_put_u64(writer, forgotten->incarnation);
    orr_put_u64(writer, forgotten->index);
}

static void
put_move(OrrWriter *writer, const OrrClusterMove *move)
{
    orr_put_id(writer, &move->name);
    orr_put_id(writer, &move->source);
    orr_put_id(writer, &move->target);
    orr_put_u64(writer, move->version);
}

/* Appends everything but the slots. */
static void
encode_rows(const OrrClusterMap *map, GByteArray *bytes)
{
    guint start = bytes->len;
    guint rows = map->members->len + map->shards->len + map->forgotten->len + map->moves->len;
    OrrWriter writer = {NULL, 0};

    g_byte_array_set_size(bytes, start + HEAD_SIZE + rows * ROW_SIZE_MAX + map->plan->len);
    writer.buffer = bytes->data + start;
    orr_put_u8(&writer, FORMAT_LATEST);
    orr_put_u64(&writer, map->epoch);
    orr_put_u32(&writer, map->lease_ms);
    orr_put_u32(&writer, map->members->len);
    for (guint i = 0; i < map->members->len; i++) {
        put_member(&writer, row_at(map->members, i));
    }
    orr_put_u32(&writer, map->shards->len);
    for (guint i = 0; i < map->shards->len; i++) {
        put_shard(&writer, row_at(map->shards, i));
    }
    for (guint i = 0; i < map->shards->len; i++) {
        orr_put_u32(&writer, g_array_index(map->shards, OrrClusterShard, i).lease_ms);
        orr_put_u64(&writer, g_array_index(map->shards, OrrClusterShard, i).bumped_from);
    }
    orr_put_u32(&writer, map->forgotten->len);
    for (guint i = 0; i < map->forgotten->len; i++) {
        put_forgotten(&writer, row_at(map->forgotten, i));
    }
    orr_put_u32(&writer, map->moves->len);
    for (guint i = 0; i < map->moves->len; i++) {
        put_move(&writer, row_at(map->moves, i));
    }
    orr_put_u64(&writer, map->plan_stamp);
    orr_put_u32(&writer, map->plan->len);
    orr_put_bytes(&writer, orr_bytes(map->plan->data, map->plan->len));
    g_byte_array_set_size(bytes, start + (guint)writer.used);
}

void
orr_cluster_map_encode(const OrrClusterMap *map, GByteArray *bytes)
{
    uint32_t cursor = 0;
    OrrSlotsRecord history[2];
    size_t count;

    encode_rows(map, bytes);
    while ((count = orr_slotmap_next_history(map->slots, &cursor, ORR_SLOT_COUNT - 1,
                                             history)) > 0) {
        uint8_t text[2 * (4 + ORR_ID_SIZE + 8)];
        OrrWriter writer = {text, 0};

        for (size_t i = 0; i < count; i++) {
            orr_put_u16(&writer, history[i].range.first);
            orr_put_u16(&writer, history[i].range.last);
            orr_put_id(&writer, &history[i].shard);
            orr_put_u64(&writer, history[i].version);
        }
        g_byte_array_append(bytes, text, (guint)writer.used);
    }
}

uint64_t
orr_cluster_map_digest(const OrrClusterMap *map)
{
    g_autoptr(GByteArray) bytes = g_byte_array_new();
    uint64_t digest = orr_slotmap_digest(map->slots) + map->voters.index;

    for (size_t i = 0; i < map->voters.count; i++) {
        const OrrRaftMember *voter = &map->voters.member[i];

        digest = orr_xxh3(orr_bytes(voter->id.bytes, ORR_ID_SIZE), digest + voter->disk);
    }
    encode_rows(map, bytes);
    return orr_xxh3(orr_bytes(bytes->data, bytes->len), digest);
}

/* Decoding */

static void
take_member(OrrReader *reader, void *row)
{
    OrrClusterMember *member = row;
    unsigned verdict;

    member->shard = orr_take_id(reader);
    member->process = orr_take_u64(reader);
    member->ticket = orr_take_u64(reader);
    verdict = orr_take_u8(reader);
    member->verdict = (OrrMapEntryVerdict)MIN(verdict, ORR_MAP_ENTRY_VOID);
    member->retiring = orr_take_u8(reader) != 0;
}

static void
take_shard(OrrReader *reader, void *row)
{
    OrrClusterShard *shard = row;

    shard->record.primary = orr_take_id(reader);
    shard->record.epoch = orr_take_u64(reader);
    shard->record.start_offset = orr_take_u64(reader);
    shard->reign = orr_take_u64(reader);
    shard->era = orr_take_u64(reader);
    shard->settled = orr_take_u8(reader) != 0;
    shard->fenced = orr_take_u8(reader) != 0;
    shard->predecessor = orr_take_id(reader);
    shard->consents = orr_take_u8(reader) != 0;
    shard->consent_offset = orr_take_u64(reader);
}

static void
take_forgotten(OrrReader *reader, void *row)
{
    OrrClusterForgotten *forgotten = row;

    forgotten->incarnation = orr_take_u64(reader);
    forgotten->index = orr_take_u64(reader);
}

static void
take_move(OrrReader *reader, void *row)
{
    OrrClusterMove *move = row;

    move->source = orr_take_id(reader);
    move->target = orr_take_id(reader);
    move->version = orr_take_u64(reader);
}

static void
take_rows(OrrReader *reader, GArray *rows, uint32_t most, void (*take)(OrrReader *, void *))
{
    uint32_t count = orr_take_u32(reader);

    reader->failed |= count > most;
    for (uint32_t i = 0; i < count && !reader->failed; i++) {
        OrrId id = orr_take_id(reader);

        take(reader, orr_cluster_map_add(rows, &id));
    }
}

static void
take_slots(OrrReader *reader, OrrClusterMap *map)
{
    uint32_t next = 0;
    uint32_t next_free = 0; /* A release may follow the claim of the last owner. */

    while (reader->rest.size > 0 && !reader->failed) {
        OrrSlotsRecord run;

        run.range.first = orr_take_u16(reader);
        run.range.last = orr_take_u16(reader);
        run.shard = orr_take_id(reader);
        run.version = orr_take_u64(reader);
        reader->failed |= run.range.first < (orr_id_is_none(&run.shard) ? next_free : next) ||
                          run.range.last + 1u < next || run.range.first > run.range.last ||
                          run.range.last >= ORR_SLOT_COUNT || run.version == 0 ||
                          run.version > map->epoch;
        next = run.range.last + 1u;
        next_free = orr_id_is_none(&run.shard) ? next : run.range.first;
        if (!reader->failed) {
            (void)orr_slotmap_claim(map->slots, &run);
        }
    }
}

bool
orr_cluster_map_is_later(OrrBytes bytes)
{
    return bytes.size > 0 && bytes.data[0] > FORMAT_LATEST;
}

bool
orr_cluster_map_decode(OrrClusterMap *map, OrrBytes bytes)
{
    g_autoptr(OrrClusterMap) read = orr_cluster_map_new();
    OrrReader reader = {bytes, false};
    OrrClusterMap before;
    const uint8_t *plan;
    uint32_t size;
    uint8_t format = orr_take_u8(&reader);

    reader.failed |= format < FORMAT || format > FORMAT_LATEST;
    read->epoch = orr_take_u64(&reader);
    read->lease_ms = orr_take_u32(&reader);
    take_rows(&reader, read->members, ORR_CLUSTER_MEMBERS_MAX, take_member);
    take_rows(&reader, read->shards, ORR_CLUSTER_SHARDS_MAX, take_shard);
    for (guint i = 0; format >= FORMAT_WITH_LEASES && i < read->shards->len; i++) {
        OrrClusterShard *shard = row_at(read->shards, i);

        shard->lease_ms = orr_take_u32(&reader);
        shard->bumped_from = format >= FORMAT_WITH_BUMPS ? orr_take_u64(&reader) : 0;
    }
    if (format >= FORMAT_WITH_FORGOTTEN) {
        take_rows(&reader, read->forgotten, ORR_CLUSTER_FORGOTTEN_MAX, take_forgotten);
    }
    take_rows(&reader, read->moves, ORR_CLUSTER_MOVES_MAX, take_move);
    read->plan_stamp = orr_take_u64(&reader);
    size = orr_take_u32(&reader);
    plan = orr_take(&reader, size);
    take_slots(&reader, read);
    if (reader.failed) {
        return false;
    }
    if (size > 0) {
        g_byte_array_append(read->plan, plan, size);
    }
    read->index = map->index;
    read->voters = map->voters;
    before = *map;
    *map = *read;
    *read = before;
    return true;
}

uint64_t
orr_cluster_map_roster(const OrrClusterMap *map, const OrrId *shard)
{
    uint64_t hash = 0;

    for (guint i = 0; i < map->members->len; i++) {
        const OrrClusterMember *member = &g_array_index(map->members, OrrClusterMember, i);

        if (orr_id_equal(&member->shard, shard)) {
            hash = orr_xxh3(orr_bytes(member->id.bytes, ORR_ID_SIZE), hash + member->process);
        }
    }
    return hash % ORR_CLUSTER_NUMBER_MAX | 1;
}
