/* The cluster map accepts or refuses each entry, by the entries before it alone. */
#include "check.h"

#include "map/map.h"
#include "slotmap/history.h"

#include <orrery/orrery.h>

/* Members 1 and 2 lead the shards 1 and 2, with half of the slots each. Member 3 is a replica
 * in shard 1. The process of a member has the member's number. */
#define HALF (ORR_SLOT_COUNT / 2)

static OrrId
id_of(uint8_t number)
{
    return (OrrId){{number}};
}

/* Each entry goes through its encoding. */
static OrrMapEntryVerdict
apply(OrrClusterMap *map, OrrMapEntry entry)
{
    g_autoptr(GByteArray) bytes = g_byte_array_new();
    OrrMapEntry read;

    orr_map_entry_encode(&entry, bytes);
    T_REQUIRE(orr_map_entry_decode(orr_bytes(bytes->data, bytes->len), &read));
    return orr_cluster_map_apply(map, map->index + 1, &read);
}

static OrrClusterShard *
shard_of(const OrrClusterMap *map, uint8_t number)
{
    return orr_cluster_map_shard(map, &(OrrId){{number}});
}

/* An entry of a member that has seen the present map. */
static OrrMapEntry
entry_of(const OrrClusterMap *map, uint8_t proposer, OrrMapEntryType type)
{
    const OrrClusterMember *row = orr_cluster_map_member(map, &(OrrId){{proposer}});

    return (OrrMapEntry){.type = type,
                         .proposer = row->id,
                         .process = row->process,
                         .ticket = row->ticket + 1,
                         .shard = row->shard,
                         .epoch = orr_cluster_map_shard(map, &row->shard)->record.epoch};
}

static OrrMapEntryVerdict
apply_with_part(OrrClusterMap *map, OrrMapEntry entry, OrrMapEntryPart part)
{
    g_autoptr(GByteArray) parts = g_byte_array_new();

    orr_map_entry_add_part(parts, &part);
    entry.parts = orr_bytes(parts->data, parts->len);
    return apply(map, entry);
}

/* Gives slot 0 to shard 2. */
static OrrMapEntryVerdict
give(OrrClusterMap *map, OrrMapEntry entry)
{
    return apply_with_part(map, entry, (OrrMapEntryPart){{id_of(1), 1, {0, 0}}, id_of(2), 9});
}

static bool
owns_slot_0(const OrrClusterMap *map, uint8_t shard)
{
    return orr_slotmap_owns(map->slots, 0, &(OrrId){{shard}});
}

static OrrMapEntry
join_of(uint8_t member, uint8_t shard)
{
    return (OrrMapEntry){.type = ORR_MAP_ENTRY_JOIN,
                         .flags = member == shard ? ORR_MAP_ENTRY_LEADS : 0,
                         .proposer = id_of(member),
                         .process = member,
                         .shard = id_of(shard),
                         .epoch = 1};
}

static OrrClusterMap *
three_members(void)
{
    OrrClusterMap *map = orr_cluster_map_new();

    map->index = ORR_CLUSTER_FOUND_INDEX;
    for (uint8_t i = 1; i <= 2; i++) {
        OrrSlotRange half = {i == 1 ? 0 : HALF, i == 1 ? HALF - 1 : ORR_SLOT_COUNT - 1};

        T_EQ(apply_with_part(map, join_of(i, i),
                             (OrrMapEntryPart){{.range = half}, id_of(i), 1}),
             ORR_MAP_ENTRY_ACCEPTED);
    }
    T_EQ(apply(map, join_of(3, 1)), ORR_MAP_ENTRY_ACCEPTED);
    return map;
}

/* An entry that arrives twice takes effect once, and one that was overtaken has no effect. */
static void
test_tickets_count_once(void)
{
    g_autoptr(OrrClusterMap) map = three_members();
    OrrMapEntry early = entry_of(map, 1, ORR_MAP_ENTRY_LEASE);
    OrrMapEntry late = entry_of(map, 1, ORR_MAP_ENTRY_BUMP);

    early.number = 5000;
    late.ticket++;
    T_EQ(apply(map, late), ORR_MAP_ENTRY_ACCEPTED);
    T_EQ(apply(map, late), ORR_MAP_ENTRY_VOID);
    T_EQ(apply(map, early), ORR_MAP_ENTRY_VOID);

    T_EQ(shard_of(map, 1)->record.epoch, 2);
    T_EQ(shard_of(map, 1)->lease_ms, 0);
}

/* After a restart, nothing that the previous process sent has an effect, not even its JOIN. */
static void
test_join_voids_the_previous_process(void)
{
    g_autoptr(OrrClusterMap) map = three_members();
    OrrMapEntry old = entry_of(map, 1, ORR_MAP_ENTRY_SLOTS);
    OrrMapEntry again = join_of(1, 1);

    again.process = 11;
    again.number = 1;
    T_EQ(apply(map, again), ORR_MAP_ENTRY_ACCEPTED);

    T_EQ(give(map, old), ORR_MAP_ENTRY_VOID);
    T_EQ(apply(map, join_of(1, 1)), ORR_MAP_ENTRY_VOID);
    T_TRUE(owns_slot_0(map, 1));
}

/* A newcomer keeps only those of its slots that have no owner. */
static void
test_newcomer_takes_no_owned_slots(void)
{
    g_autoptr(OrrClusterMap) map = three_members();
    OrrMapEntryPart second = {{id_of(1), 1, {1, 1}}, ORR_ID_NONE, 2};

    T_EQ(apply_with_part(map, entry_of(map, 1, ORR_MAP_ENTRY_SLOTS), second),
         ORR_MAP_ENTRY_ACCEPTED);
    T_EQ(apply_with_part(map, join_of(4, 4), (OrrMapEntryPart){{.range = {0, 1}}, id_of(4), 7}),
         ORR_MAP_ENTRY_ACCEPTED);

    T_TRUE(owns_slot_0(map, 1));
    T_TRUE(orr_slotmap_owns(map->slots, 1, &(OrrId){{4}}));
}

/* A primary that was replaced gives nothing away. Neither does its successor, before it has had
 * a lease. */
static void
test_only_a_settled_primary_gives_slots(void)
{
    g_autoptr(OrrClusterMap) map = three_members();
    OrrMapEntry old = entry_of(map, 1, ORR_MAP_ENTRY_SLOTS);
    OrrMapEntry serving;

    T_EQ(give(map, entry_of(map, 3, ORR_MAP_ENTRY_SLOTS)), ORR_MAP_ENTRY_NOT_ALLOWED);
    T_EQ(apply(map, entry_of(map, 3, ORR_MAP_ENTRY_PRIMARY)), ORR_MAP_ENTRY_ACCEPTED);
    T_EQ(give(map, old), ORR_MAP_ENTRY_NOT_ALLOWED);
    T_EQ(give(map, entry_of(map, 3, ORR_MAP_ENTRY_SLOTS)), ORR_MAP_ENTRY_NOT_ALLOWED);

    serving = entry_of(map, 3, ORR_MAP_ENTRY_SERVING);
    serving.number = shard_of(map, 1)->reign;
    T_EQ(apply(map, serving), ORR_MAP_ENTRY_ACCEPTED);
    T_EQ(give(map, entry_of(map, 3, ORR_MAP_ENTRY_SLOTS)), ORR_MAP_ENTRY_ACCEPTED);
    T_TRUE(owns_slot_0(map, 2));
}

static OrrMapEntryVerdict
consent(OrrClusterMap *map, bool gives)
{
    OrrMapEntry entry = entry_of(map, 1, ORR_MAP_ENTRY_CONSENT);

    entry.number = gives;
    entry.offset = 100;
    return apply(map, entry);
}

static OrrMapEntryVerdict
bid_with_consent(OrrClusterMap *map, uint64_t offset)
{
    OrrMapEntry bid = entry_of(map, 3, ORR_MAP_ENTRY_PRIMARY);

    bid.flags = ORR_VOTE_CONSENT;
    bid.offset = offset;
    return apply(map, bid);
}

/* A planned failover needs all writes of the primary, and a consent that neither a withdrawal
 * nor a restart has ended. */
static void
test_planned_failover_needs_a_standing_consent(void)
{
    g_autoptr(OrrClusterMap) map = three_members();
    OrrMapEntry restart = entry_of(map, 1, ORR_MAP_ENTRY_JOIN);

    T_EQ(consent(map, true), ORR_MAP_ENTRY_ACCEPTED);
    T_EQ(consent(map, false), ORR_MAP_ENTRY_ACCEPTED);
    T_EQ(bid_with_consent(map, 100), ORR_MAP_ENTRY_OUTDATED);

    T_EQ(consent(map, true), ORR_MAP_ENTRY_ACCEPTED);
    restart.number = restart.process++;
    T_EQ(apply(map, restart), ORR_MAP_ENTRY_ACCEPTED);
    T_EQ(bid_with_consent(map, 100), ORR_MAP_ENTRY_OUTDATED);

    T_EQ(consent(map, true), ORR_MAP_ENTRY_ACCEPTED);
    T_EQ(bid_with_consent(map, 99), ORR_MAP_ENTRY_OUTDATED);
    T_EQ(bid_with_consent(map, 100), ORR_MAP_ENTRY_ACCEPTED);
}

/* The map names the one member that may have an earlier lease, and none if there may be two. */
static void
test_predecessor_is_unknown_after_two_failovers(void)
{
    g_autoptr(OrrClusterMap) map = three_members();

    T_EQ(apply(map, join_of(4, 1)), ORR_MAP_ENTRY_ACCEPTED);
    OrrMapEntry rival = entry_of(map, 4, ORR_MAP_ENTRY_PRIMARY);

    T_EQ(apply(map, entry_of(map, 3, ORR_MAP_ENTRY_PRIMARY)), ORR_MAP_ENTRY_ACCEPTED);
    T_EQ(apply(map, rival), ORR_MAP_ENTRY_OUTDATED);
    T_EQ(shard_of(map, 1)->predecessor.bytes[0], 1);

    T_EQ(apply(map, entry_of(map, 4, ORR_MAP_ENTRY_PRIMARY)), ORR_MAP_ENTRY_ACCEPTED);
    T_TRUE(orr_id_is_none(&shard_of(map, 1)->predecessor));
}

static OrrMapEntryVerdict
take_after(OrrClusterMap *map, uint64_t fence)
{
    OrrMapEntry take = entry_of(map, 2, ORR_MAP_ENTRY_SLOTS);

    take.number = fence;
    return give(map, take);
}

static uint64_t
fence_first_shard(OrrClusterMap *map)
{
    OrrMapEntry fence = entry_of(map, 2, ORR_MAP_ENTRY_FENCE);

    fence.subject = id_of(1);
    fence.number = shard_of(map, 1)->reign;
    T_EQ(apply(map, fence), ORR_MAP_ENTRY_ACCEPTED);
    return map->index;
}

/* Another shard takes slots only from a fenced one, and only with the proof for that fence. */
static void
test_slots_are_taken_behind_a_fence(void)
{
    g_autoptr(OrrClusterMap) map = three_members();
    OrrMapEntry resume = entry_of(map, 1, ORR_MAP_ENTRY_RESUME);

    T_EQ(take_after(map, map->index), ORR_MAP_ENTRY_NOT_ALLOWED);
    resume.number = fence_first_shard(map);
    T_EQ(apply(map, resume), ORR_MAP_ENTRY_ACCEPTED);
    T_EQ(take_after(map, resume.number), ORR_MAP_ENTRY_NOT_ALLOWED);

    uint64_t second = fence_first_shard(map);

    T_EQ(take_after(map, resume.number), ORR_MAP_ENTRY_NOT_ALLOWED);
    T_EQ(take_after(map, second), ORR_MAP_ENTRY_ACCEPTED);
}

static OrrMapEntry
step_of_move(const OrrClusterMap *map, uint8_t proposer, OrrMapEntryType type)
{
    OrrMapEntry entry = entry_of(map, proposer, type);

    entry.name = id_of(77);
    entry.subject = id_of(2);
    return entry;
}

/* A move is committed only if nobody has aborted it, and if both primaries are still the same
 * processes in the same epochs. */
static void
test_commit_needs_an_open_move(void)
{
    for (int obstacle = 0; obstacle < 4; obstacle++) {
        g_autoptr(OrrClusterMap) map = three_members();
        OrrMapEntry restart = join_of(2, 2);

        restart.process = 22;
        restart.number = 2;
        T_EQ(apply(map, step_of_move(map, 1, ORR_MAP_ENTRY_MOVE_OPEN)), ORR_MAP_ENTRY_ACCEPTED);
        OrrMapEntry between[] = {entry_of(map, 2, ORR_MAP_ENTRY_LEASE),
                                 step_of_move(map, 2, ORR_MAP_ENTRY_MOVE_ABORT),
                                 entry_of(map, 2, ORR_MAP_ENTRY_BUMP), restart};

        T_EQ(apply(map, between[obstacle]), ORR_MAP_ENTRY_ACCEPTED);
        (void)give(map, step_of_move(map, 1, ORR_MAP_ENTRY_MOVE_COMMIT));

        T_TRUE(owns_slot_0(map, obstacle == 0 ? 2 : 1));
        T_EQ(map->moves->len, 0);
    }
}

/* Of three voters one can be forgotten. The second must give its vote away first. */
static void
test_forget_leaves_a_majority(void)
{
    g_autoptr(OrrClusterMap) map = three_members();
    OrrMapEntry forget = entry_of(map, 1, ORR_MAP_ENTRY_FORGET);

    for (uint8_t i = 1; i <= 3; i++) {
        map->voters.member[map->voters.count++] = (OrrRaftMember){.id = id_of(i), .disk = i};
    }
    forget.subject = id_of(2);
    T_EQ(apply(map, forget), ORR_MAP_ENTRY_ACCEPTED);
    forget.subject = id_of(3);
    forget.ticket++;

    T_EQ(apply(map, forget), ORR_MAP_ENTRY_VOTER_NEEDED);
    T_TRUE(orr_cluster_map_member(map, &forget.subject)->retiring);
}

/* An operator gives up the FORGET of one of two members, and forgets the other one instead. The
 * first may then vote again. */
static void
test_the_member_that_forgets_may_vote(void)
{
    g_autoptr(OrrClusterMap) map = three_members();

    for (uint8_t voter = 1; voter <= 2; voter++) {
        OrrMapEntry forget = entry_of(map, (uint8_t)(3 - voter), ORR_MAP_ENTRY_FORGET);

        map->voters.count = 1;
        map->voters.member[0] = (OrrRaftMember){.id = id_of(voter), .disk = voter};
        forget.subject = id_of(voter);
        T_EQ(apply(map, forget), ORR_MAP_ENTRY_VOTER_NEEDED);
        T_TRUE(orr_cluster_map_member(map, &forget.subject)->retiring);
        T_FALSE(orr_cluster_map_member(map, &forget.proposer)->retiring);
    }
}

/* A snapshot gives the same map. Damaged bytes are refused or read, and never crash. */
static void
test_bytes_are_read_or_refused(void)
{
    g_autoptr(OrrClusterMap) map = three_members();
    g_autoptr(OrrClusterMap) copy = orr_cluster_map_new();
    g_autoptr(GByteArray) bytes = g_byte_array_new();
    g_autoptr(GByteArray) parts = g_byte_array_new();
    OrrMapEntry entry = entry_of(map, 1, ORR_MAP_ENTRY_SLOTS);
    unsigned refused = 0;

    (void)apply(map, step_of_move(map, 2, ORR_MAP_ENTRY_MOVE_OPEN));
    orr_cluster_map_encode(map, bytes);
    T_TRUE(orr_cluster_map_decode(copy, orr_bytes(bytes->data, bytes->len)));
    T_TRUE(orr_cluster_map_digest(copy) == orr_cluster_map_digest(map));
    for (guint i = 0; i < bytes->len; i++) {
        bytes->data[i] ^= 0xff;
        refused += !orr_cluster_map_decode(copy, orr_bytes(bytes->data, bytes->len));
        bytes->data[i] ^= 0xff;
    }
    T_TRUE(refused > 0);

    orr_map_entry_add_part(parts, &(OrrMapEntryPart){{id_of(1), 1, {0, 9}}, id_of(2), 9});
    orr_map_entry_add_part(parts, &(OrrMapEntryPart){{id_of(1), 1, {9, 9}}, id_of(2), 9});
    entry.parts = orr_bytes(parts->data, parts->len);
    g_byte_array_set_size(bytes, 0);
    orr_map_entry_encode(&entry, bytes);
    for (guint size = 0; size <= bytes->len; size++) { /* cut off, or slot 9 twice */
        T_FALSE(orr_map_entry_decode(orr_bytes(bytes->data, size), &entry));
    }
}

static OrrMapEntryVerdict
change_lease(OrrClusterMap *map, uint8_t proposer, uint32_t lease_ms)
{
    OrrMapEntry entry = entry_of(map, proposer, ORR_MAP_ENTRY_LEASE);

    entry.number = lease_ms;
    return apply(map, entry);
}

static void
test_only_a_settled_primary_shortens_leases(void)
{
    g_autoptr(OrrClusterMap) map = three_members();
    g_autoptr(OrrClusterMap) copy = orr_cluster_map_new();
    g_autoptr(GByteArray) bytes = g_byte_array_new();
    OrrMapEntry serving;

    map->lease_ms = 2000;
    T_EQ(change_lease(map, 1, 9000), ORR_MAP_ENTRY_ACCEPTED);
    T_EQ(change_lease(map, 3, 1000), ORR_MAP_ENTRY_OUTDATED);
    T_EQ(apply(map, entry_of(map, 3, ORR_MAP_ENTRY_PRIMARY)), ORR_MAP_ENTRY_ACCEPTED);
    T_EQ(change_lease(map, 3, 1000), ORR_MAP_ENTRY_OUTDATED);
    T_EQ(orr_cluster_map_longest_lease_ms(map), 9000);

    serving = entry_of(map, 3, ORR_MAP_ENTRY_SERVING);
    serving.number = shard_of(map, 1)->reign;
    T_EQ(apply(map, serving), ORR_MAP_ENTRY_ACCEPTED);
    T_EQ(change_lease(map, 3, 1000), ORR_MAP_ENTRY_ACCEPTED);
    orr_cluster_map_encode(map, bytes);
    T_REQUIRE(orr_cluster_map_decode(copy, orr_bytes(bytes->data, bytes->len)));
    T_EQ(orr_cluster_map_lease_ms(copy, shard_of(copy, 1)), 1000);
    T_EQ(orr_cluster_map_lease_ms(copy, shard_of(copy, 2)), 2000);
}

/* Of the two members of shard 1, the one whose entry comes second stays. */
static void
test_last_member_stays(void)
{
    for (unsigned first = 0; first < 2; first++) {
        g_autoptr(OrrClusterMap) map = three_members();
        OrrMapEntry entries[] = {entry_of(map, 2, ORR_MAP_ENTRY_FORGET),
                                 entry_of(map, 3, ORR_MAP_ENTRY_REPLICATE)};

        entries[0].subject = id_of(1);
        entries[1].subject = id_of(2);
        entries[0].flags = entries[1].flags = ORR_MAP_ENTRY_NOT_LAST;
        T_EQ(apply(map, entries[first]), ORR_MAP_ENTRY_ACCEPTED);
        T_EQ(apply(map, entries[!first]), ORR_MAP_ENTRY_OUTDATED);

        entries[!first].flags = 0;
        entries[!first].ticket++;
        T_EQ(apply(map, entries[!first]), ORR_MAP_ENTRY_ACCEPTED);
    }
}

/* The earlier formats lack the last fields of the table that follows the two shards, and the
 * forgotten nodes. */
static void
test_each_format_is_read(void)
{
    const guint table = 17 + 3 * (2 * ORR_ID_SIZE + 18) + 4 + 2 * (3 * ORR_ID_SIZE + 43);
    static const guint widths[] = {0, 4, 12, 12};
    g_autoptr(OrrClusterMap) map = three_members();

    T_EQ(change_lease(map, 1, 9000), ORR_MAP_ENTRY_ACCEPTED);
    T_EQ(apply(map, entry_of(map, 1, ORR_MAP_ENTRY_BUMP)), ORR_MAP_ENTRY_ACCEPTED);
    for (uint8_t format = 1; format <= 4; format++) {
        g_autoptr(OrrClusterMap) copy = orr_cluster_map_new();
        g_autoptr(GByteArray) bytes = g_byte_array_new();
        guint width = widths[format - 1];

        orr_cluster_map_encode(map, bytes);
        bytes->data[0] = format;
        g_byte_array_remove_range(bytes, table + 24, format < 4 ? 4 : 0);
        g_byte_array_remove_range(bytes, table + 12 + width, 12 - width);
        g_byte_array_remove_range(bytes, table + width, 12 - width);
        T_REQUIRE(orr_cluster_map_decode(copy, orr_bytes(bytes->data, bytes->len)));
        T_TRUE(owns_slot_0(copy, 1));
        T_EQ(shard_of(copy, 1)->lease_ms, format >= 2 ? 9000 : 0);
        T_EQ(shard_of(copy, 1)->bumped_from, format >= 3 ? 1 : 0);
    }
}

/* A snapshot names the nodes that were forgotten last, until they join again. */
static void
test_a_snapshot_has_the_forgotten_nodes(void)
{
    g_autoptr(OrrClusterMap) map = three_members();
    g_autoptr(OrrClusterMap) copy = orr_cluster_map_new();
    g_autoptr(GByteArray) bytes = g_byte_array_new();
    OrrMapEntry join = {.type = ORR_MAP_ENTRY_JOIN, .process = 9, .shard = id_of(1)};

    for (unsigned i = 0; i <= ORR_CLUSTER_FORGOTTEN_MAX; i++) {
        OrrMapEntry forget = entry_of(map, 1, ORR_MAP_ENTRY_FORGET);

        forget.subject = join.proposer = (OrrId){{9, (uint8_t)(i >> 8), (uint8_t)i}};
        forget.number = 100 + i;
        T_EQ(apply(map, forget), ORR_MAP_ENTRY_ACCEPTED);
    }
    T_EQ(apply(map, join), ORR_MAP_ENTRY_ACCEPTED);
    orr_cluster_map_encode(map, bytes);

    T_REQUIRE(orr_cluster_map_decode(copy, orr_bytes(bytes->data, bytes->len)));
    T_EQ(copy->forgotten->len, ORR_CLUSTER_FORGOTTEN_MAX - 1);
    T_EQ(g_array_index(copy->forgotten, OrrClusterForgotten, 0).incarnation, 101);
}

static void
test_a_snapshot_has_the_last_owners(void)
{
    g_autoptr(OrrClusterMap) map = orr_cluster_map_new();
    g_autoptr(OrrClusterMap) copy = orr_cluster_map_new();
    g_autoptr(GByteArray) bytes = g_byte_array_new();
    OrrSlotsRecord last[200] = {0};
    OrrRng rng = orr_rng_new(1);

    for (map->epoch = 1; map->epoch < 100; map->epoch++) {
        uint16_t first = (uint16_t)orr_rng_below(&rng, 190);
        OrrSlotsRecord claim = {{{(uint8_t)orr_rng_below(&rng, 3)}},
                                map->epoch,
                                {first, (uint16_t)(first + orr_rng_below(&rng, 10))}};

        (void)orr_slotmap_claim(map->slots, &claim);
        for (size_t i = first; i <= claim.range.last && !orr_id_is_none(&claim.shard); i++) {
            last[i] = claim;
        }
    }
    orr_cluster_map_encode(map, bytes);
    T_REQUIRE(orr_cluster_map_decode(copy, orr_bytes(bytes->data, bytes->len)));

    T_TRUE(orr_cluster_map_digest(copy) == orr_cluster_map_digest(map));
    for (uint32_t slot = 0; slot < G_N_ELEMENTS(last); slot++) {
        OrrSlotsRecord found = orr_slotmap_last_claim(copy->slots, slot, slot);

        T_EQ(found.version, last[slot].version);
        T_TRUE(orr_id_equal(&found.shard, &last[slot].shard));
    }
}

static const Test tests[] = {
    TEST(test_a_snapshot_has_the_last_owners),
    TEST(test_last_member_stays),
    TEST(test_each_format_is_read),
    TEST(test_a_snapshot_has_the_forgotten_nodes),
    TEST(test_only_a_settled_primary_shortens_leases),
    TEST(test_tickets_count_once),
    TEST(test_join_voids_the_previous_process),
    TEST(test_newcomer_takes_no_owned_slots),
    TEST(test_only_a_settled_primary_gives_slots),
    TEST(test_planned_failover_needs_a_standing_consent),
    TEST(test_predecessor_is_unknown_after_two_failovers),
    TEST(test_slots_are_taken_behind_a_fence),
    TEST(test_commit_needs_an_open_move),
    TEST(test_forget_leaves_a_majority),
    TEST(test_the_member_that_forgets_may_vote),
    TEST(test_bytes_are_read_or_refused),
};

T_MAIN("map", tests)
