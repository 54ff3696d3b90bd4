/* What nodes say to each other, in bytes: nothing is lost on the way, and nothing damaged gets
 * through. */
#include "check.h"
#include "wire/contact.h"

#include "bus_samples.h"

#include "wire/bytes.h"

#include <orrery/replication.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#define FRAME_ROOM 4096u

static uint8_t frame[FRAME_ROOM];
static uint8_t again[FRAME_ROOM];
static uint8_t strings[SAMPLE_BYTES_MAX];

static bool
pulses_equal(const OrrPulse *a, const OrrPulse *b)
{
    return a->probe == b->probe && a->flags == b->flags &&
           a->current_epoch == b->current_epoch && a->shard_epoch == b->shard_epoch &&
           a->offset == b->offset && a->members_digest == b->members_digest &&
           a->slots_digest == b->slots_digest && a->cluster_ms == b->cluster_ms &&
           a->timeout_ms == b->timeout_ms && a->lease_ms == b->lease_ms &&
           a->patience_ms == b->patience_ms && a->tls_port == b->tls_port &&
           a->accord.slots == b->accord.slots &&
           orr_id_equal(&a->accord.giver, &b->accord.giver) &&
           a->accord.giver_epoch == b->accord.giver_epoch &&
           orr_bytes_equal(a->hostname, b->hostname) && orr_bytes_equal(a->facts, b->facts);
}

static bool
syncs_equal(const OrrSync *a, const OrrSync *b)
{
    return orr_id_equal(&a->shard, &b->shard) && a->history == b->history &&
           a->offset == b->offset && a->epoch == b->epoch && a->count == b->count &&
           a->digest == b->digest && a->refusal == b->refusal &&
           orr_bytes_equal(a->records, b->records);
}

static bool
votes_equal(const OrrVote *a, const OrrVote *b)
{
    return orr_id_equal(&a->shard, &b->shard) && a->epoch == b->epoch &&
           a->verdict == b->verdict && a->current_epoch == b->current_epoch &&
           orr_bytes_equal(a->facts, b->facts);
}

static bool
requests_equal(const OrrVoteRequest *a, const OrrVoteRequest *b)
{
    return orr_id_equal(&a->shard, &b->shard) && a->epoch == b->epoch &&
           a->shard_epoch == b->shard_epoch && a->offset == b->offset && a->flags == b->flags &&
           a->lease_ms == b->lease_ms;
}

static bool
digests_equal(const OrrDigests *a, const OrrDigests *b)
{
    return a->reply_wanted == b->reply_wanted && a->salt == b->salt &&
           memcmp(a->members, b->members, sizeof a->members) == 0 &&
           memcmp(a->slots, b->slots, sizeof a->slots) == 0;
}

static bool
reports_equal(const OrrReport *a, const OrrReport *b)
{
    return orr_id_equal(&a->accused, &b->accused) && a->incarnation == b->incarnation &&
           a->suspicion == b->suspicion && a->latency_ns == b->latency_ns;
}

static bool
moves_equal(const OrrMove *a, const OrrMove *b)
{
    return a->number == b->number && a->index == b->index && a->version == b->version &&
           a->epoch == b->epoch && a->slot == b->slot && a->flags == b->flags &&
           a->verdict == b->verdict && orr_bytes_equal(a->body, b->body);
}

static bool
messages_equal(const OrrMessage *a, const OrrMessage *b)
{
    if (a->type != b->type || !orr_id_equal(&a->cluster, &b->cluster) ||
        !orr_id_equal(&a->sender, &b->sender) || a->incarnation != b->incarnation ||
        a->sequence != b->sequence || a->reads_fields != b->reads_fields ||
        a->as_of_ns != b->as_of_ns || a->addressee != b->addressee) {
        return false;
    }
    switch (orr_message_body(a->type)) {
    case ORR_BODY_PULSE:
        return pulses_equal(&a->pulse, &b->pulse);
    case ORR_BODY_REFUSAL:
        return a->refusal == b->refusal;
    case ORR_BODY_DIGESTS:
        return digests_equal(&a->digests, &b->digests);
    case ORR_BODY_FACTS:
        return orr_bytes_equal(a->facts, b->facts);
    case ORR_BODY_REPORT:
        return reports_equal(&a->report, &b->report);
    case ORR_BODY_VOTE_REQUEST:
        return requests_equal(&a->vote_request, &b->vote_request);
    case ORR_BODY_VOTE:
        return votes_equal(&a->vote, &b->vote);
    case ORR_BODY_HANDOVER:
        return orr_id_equal(&a->handover.shard, &b->handover.shard) &&
               a->handover.shard_epoch == b->handover.shard_epoch &&
               a->handover.offset == b->handover.offset &&
               a->handover.lease_ms == b->handover.lease_ms;
    case ORR_BODY_SYNC:
        return syncs_equal(&a->sync, &b->sync);
    case ORR_BODY_ECHO:
        return a->echo == b->echo;
    case ORR_BODY_PUBLICATION:
        return a->publication.shard == b->publication.shard &&
               orr_bytes_equal(a->publication.channel, b->publication.channel) &&
               orr_bytes_equal(a->publication.message, b->publication.message);
    case ORR_BODY_MOVE:
        return moves_equal(&a->move, &b->move);
    }
    return false;
}

/* Every message of every type arrives as it was sent,
 * in a frame of a size that was foretold. */
static void
test_bus_messages_arrive_as_they_were_sent(void)
{
    OrrRng rng = orr_rng_new(t_seed(3));

    for (unsigned i = 0; i < 4000; i++) {
        OrrMessageType type = (OrrMessageType)(1 + i % (ORR_MESSAGE_TYPES - 1));
        OrrMessage sent = sample_message(&rng, type, strings);
        OrrMessage received;

        memset(&received, 0xa5, sizeof received);
        size_t size = orr_bus_encode(&sent, frame);

        T_REQUIRE(size <= orr_bus_size_max(&sent));
        T_REQUIRE(orr_bus_decode(orr_bytes(frame, size), &received) == ORR_OK);
        T_REQUIRE(messages_equal(&sent, &received));
        T_REQUIRE(orr_bus_encode(&received, again) == size);
        T_REQUIRE(memcmp(frame, again, size) == 0);
    }
}

/* One flipped bit anywhere, and the frame is refused. */
static void
test_bus_refuses_every_flipped_bit(void)
{
    OrrRng rng = orr_rng_new(4);

    for (int type = ORR_MESSAGE_PING; type < ORR_MESSAGE_TYPES; type++) {
        OrrMessage message = sample_message(&rng, (OrrMessageType)type, strings);
        size_t size = orr_bus_encode(&message, frame);

        for (size_t bit = 0; bit < size * 8; bit++) {
            frame[bit / 8] ^= (uint8_t)(1u << bit % 8);
            T_REQUIRE(orr_bus_decode(orr_bytes(frame, size), &message) == ORR_MALFORMED);
            frame[bit / 8] ^= (uint8_t)(1u << bit % 8);
        }
        T_EQ(orr_bus_decode(orr_bytes(frame, size), &message), ORR_OK);
    }
}

/* A frame that is too short or too long is refused, whatever is missing or too much. */
static void
test_bus_refuses_every_other_length(void)
{
    OrrRng rng = orr_rng_new(5);

    for (int type = ORR_MESSAGE_PING; type < ORR_MESSAGE_TYPES; type++) {
        OrrMessage message = sample_message(&rng, (OrrMessageType)type, strings);
        size_t size = orr_bus_encode(&message, frame);

        for (size_t length = 0; length < size + 20; length++) {
            T_REQUIRE(length == size ||
                      orr_bus_decode(orr_bytes(frame, length), &message) == ORR_MALFORMED);
        }
    }
    OrrMessage none;
    T_EQ(orr_bus_decode(ORR_BYTES_EMPTY, &none), ORR_MALFORMED);
}

/* The header stands where the manual says. */
static void
test_bus_header_is_as_documented(void)
{
    OrrMessage message = {.type = ORR_MESSAGE_REPORT,
                          .incarnation = 0x0102030405060708,
                          .sequence = 0x1112131415161718};

    memset(message.cluster.bytes, 0xcc, ORR_ID_SIZE);
    memset(message.sender.bytes, 0xdd, ORR_ID_SIZE);
    size_t size = orr_bus_encode(&message, frame);

    T_EQ(memcmp(frame, "ORRB", 4), 0);
    T_EQ(frame[4], ORR_BUS_VERSION);
    T_EQ(frame[5], ORR_MESSAGE_REPORT);
    T_EQ(frame[8], 0xcc);
    T_EQ(frame[27], 0xcc);
    T_EQ(frame[28], 0xdd);
    T_EQ(frame[47], 0xdd);
    T_EQ(frame[48], 0x08);
    T_EQ(frame[56], 0x18);
    T_EQ(frame[64] + 256 * frame[65], size - ORR_BUS_HEADER_SIZE);
    T_EQ(size, ORR_BUS_HEADER_SIZE + ORR_ID_SIZE + 8 + 1 + 8);
}

/* The format does not drift: this frame was written when the version became what it is. */
static void
test_bus_format_does_not_drift(void)
{
    static const char expected[] =
        "4f525242031000000101010101010101010101010101010101010101020202020202020202020202020202"
        "02020202020300000000000000040000000000000041000000";
    OrrMessage message = {.type = ORR_MESSAGE_SYNC_ACK, .incarnation = 3, .sequence = 4};
    char text[sizeof expected];

    memset(message.cluster.bytes, 1, ORR_ID_SIZE);
    memset(message.sender.bytes, 2, ORR_ID_SIZE);
    message.sync.records = orr_bytes_of_string("abcd");
    (void)orr_bus_encode(&message, frame);
    for (size_t i = 0; i < 68; i++) {
        snprintf(text + 2 * i, 3, "%02x", frame[i]);
    }
    T_STR_EQ(text, expected);
    T_EQ(orr_load_u32(frame + 68), 0x949fa869);
}

/* What must fit a datagram fits one, with as many facts as a heartbeat carries. */
static void
test_bus_control_frames_fit_a_datagram(void)
{
    OrrRng rng = orr_rng_new(6);

    for (unsigned i = 0; i < 400; i++) {
        for (int type = ORR_MESSAGE_PING; type < ORR_MESSAGE_TYPES; type++) {
            OrrMessage message = sample_message(&rng, (OrrMessageType)type, strings);
            size_t size = orr_bus_encode(&message, frame);

            T_REQUIRE(orr_message_lane(message.type) == ORR_LANE_DATA ||
                      size <= ORR_CONTROL_FRAME_MAX);
        }
    }
}

/* Replication goes in order, everything else does not wait for it. */
static void
test_bus_lanes_and_names(void)
{
    for (int type = ORR_MESSAGE_PING; type < ORR_MESSAGE_TYPES; type++) {
        T_EQ(orr_message_lane((OrrMessageType)type),
             type < ORR_MESSAGE_SYNC_REQUEST || type == ORR_MESSAGE_RAFT ? ORR_LANE_CONTROL
                                                                         : ORR_LANE_DATA);
        T_TRUE(strcmp(orr_message_name((OrrMessageType)type), "unknown") != 0);
    }
    T_STR_EQ(orr_message_name(ORR_MESSAGE_TYPES), "unknown");
    T_STR_EQ(orr_message_name((OrrMessageType)0), "unknown");
}

/* Every answer of replication has room for a whole lineage. */
static void
test_bus_has_room_for_a_lineage(void)
{
    OrrRng rng = orr_rng_new(8);

    for (int type = ORR_MESSAGE_SYNC_REQUEST; type < ORR_MESSAGE_TYPES; type++) {
        OrrMessage message = sample_message(&rng, (OrrMessageType)type, strings);

        message.sync.records = orr_bytes(strings, ORR_LINEAGE_SIZE_MAX);
        T_TRUE(orr_bus_encode(&message, frame) <= orr_bus_size_max(&message));
    }
}

/* Facts come out one by one as they went in; a cut one, or one out of range, is refused. */
static void
test_bus_facts_come_out_as_they_went_in(void)
{
    OrrRng rng = orr_rng_new(9);

    for (unsigned i = 0; i < 2000; i++) {
        OrrFact sent = sample_fact(&rng);
        OrrFact received;
        size_t size = orr_fact_encode(&sent, frame, FRAME_ROOM);
        OrrBytes rest = orr_bytes(frame, size);

        T_REQUIRE(size > 0 && size <= ORR_FACT_SIZE_MAX);
        T_REQUIRE(orr_fact_encode(&sent, again, size - 1) == 0);
        T_REQUIRE(orr_fact_next(&rest, &received) == ORR_OK);
        T_REQUIRE(rest.size == 0);
        T_REQUIRE(orr_fact_encode(&received, again, FRAME_ROOM) == size);
        T_REQUIRE(memcmp(frame, again, size) == 0);
        T_REQUIRE(orr_fact_next(&rest, &received) == ORR_NOT_FOUND);
        for (size_t cut = 1; cut < size; cut++) {
            rest = orr_bytes(frame, cut);
            T_REQUIRE(orr_fact_next(&rest, &received) == ORR_MALFORMED);
        }
    }
}

/* Ranges of slots that are none, and states that do not exist, are refused. */
static void
test_bus_refuses_facts_out_of_range(void)
{
    OrrFact slots = {.kind = ORR_FACT_SLOTS, .slots = {.range = {5, 4}}};
    OrrFact member = {.kind = ORR_FACT_MEMBER, .member = {.state = 4}};
    OrrFact out;
    OrrBytes rest = orr_bytes(frame, orr_fact_encode(&slots, frame, FRAME_ROOM));

    T_EQ(orr_fact_next(&rest, &out), ORR_MALFORMED);
    slots.slots.range = (OrrSlotRange){0, 16384};
    rest = orr_bytes(frame, orr_fact_encode(&slots, frame, FRAME_ROOM));
    T_EQ(orr_fact_next(&rest, &out), ORR_MALFORMED);
    rest = orr_bytes(frame, orr_fact_encode(&member, frame, FRAME_ROOM));
    T_EQ(orr_fact_next(&rest, &out), ORR_MALFORMED);
    frame[0] = 0;
    rest = orr_bytes(frame, 30);
    T_EQ(orr_fact_next(&rest, &out), ORR_MALFORMED);
}

/* Ascending claims of one shard, most of them of one slot, with versions that differ now and
 * then. */
static size_t
random_claims(OrrRng *rng, OrrSlotsRecord *claims, size_t room)
{
    OrrId shard = sample_id(rng);
    uint64_t version = orr_rng_next(rng);
    uint32_t slot = (uint32_t)orr_rng_below(rng, 9);
    size_t count = 0;

    while (slot < 16384 && count < room) {
        uint32_t last =
            slot + (uint32_t)(orr_rng_below(rng, 4) == 0 ? orr_rng_below(rng, 900) : 0);

        if (orr_rng_below(rng, 3) == 0) {
            version = orr_rng_below(rng, 9) == 0 ? orr_rng_next(rng)
                                                 : version - 5 + orr_rng_below(rng, 11);
        }
        claims[count++] = (OrrSlotsRecord){
            shard, version, {(uint16_t)slot, (uint16_t)(last < 16383 ? last : 16383)}};
        slot = last + 1 + (uint32_t)orr_rng_below(rng, 40);
    }
    return count;
}

/* Lists of claims say what went in, fit where they must, and a damaged one is refused whole. */
static void
test_bus_lists_of_claims_come_back(void)
{
    static OrrSlotsRecord claims[4096];
    OrrRng rng = orr_rng_new(11);

    for (unsigned i = 0; i < 500; i++) {
        size_t count = random_claims(&rng, claims, 4096);

        for (size_t told = 0, taken; told < count; told += taken) {
            size_t room = 60 + orr_rng_below(&rng, 541);
            size_t size = orr_claims_encode(claims + told, count - told, &taken, frame, room);
            OrrBytes rest = orr_bytes(frame, size);
            OrrSlotsRecord claim;
            OrrFact fact;

            T_REQUIRE(taken > 0 && size <= room && size <= ORR_CLAIMS_SIZE_MAX);
            T_REQUIRE(orr_fact_next(&rest, &fact) == ORR_OK && fact.kind == ORR_FACT_CLAIMS);
            T_REQUIRE(rest.size == 0);
            for (size_t k = 0; k < taken; k++) {
                const OrrSlotsRecord *sent = &claims[told + k];

                T_REQUIRE(orr_claims_next(&fact.claims, &claim) == ORR_OK);
                T_REQUIRE(orr_id_equal(&claim.shard, &sent->shard));
                T_REQUIRE(claim.version == sent->version);
                T_REQUIRE(claim.range.first == sent->range.first);
                T_REQUIRE(claim.range.last == sent->range.last);
            }
            T_REQUIRE(orr_claims_next(&fact.claims, &claim) == ORR_NOT_FOUND);
        }
    }
}

/* A slot past the last one, and a number without an end. */
static void
test_bus_refuses_damaged_claims(void)
{
    OrrSlotsRecord claim = {.version = 1, .range = {16383, 16383}};
    OrrFact out;
    size_t taken;
    size_t size = orr_claims_encode(&claim, 1, &taken, frame, FRAME_ROOM);
    OrrBytes rest = orr_bytes(frame, size);

    T_EQ(orr_fact_next(&rest, &out), ORR_OK);
    memcpy(frame + size - 3, "\x80\x80\x04", 3); /* slot 16384 */
    rest = orr_bytes(frame, size);
    T_EQ(orr_fact_next(&rest, &out), ORR_MALFORMED);
    memset(frame + size - 3, 0xff, 3);
    rest = orr_bytes(frame, size);
    T_EQ(orr_fact_next(&rest, &out), ORR_MALFORMED);
}

/* A kind that this release does not know is skipped by its size; what follows it is read. */
static void
test_bus_skips_facts_of_later_releases(void)
{
    static const uint8_t later[] = {ORR_FACT_COVERAGE + 1, 3, 7, 7, 7};
    OrrFact doubt = {.kind = ORR_FACT_DOUBT, .doubt = {.incarnation = 5}};
    OrrFact out;
    size_t size;
    OrrBytes rest;

    memcpy(frame, later, sizeof later);
    size = sizeof later + orr_fact_encode(&doubt, frame + sizeof later, FRAME_ROOM);
    rest = orr_bytes(frame, size);
    T_EQ(orr_fact_next(&rest, &out), ORR_OK);
    T_EQ(out.kind, ORR_FACT_DOUBT);
    T_EQ(out.doubt.incarnation, 5);
    rest = orr_bytes(frame, sizeof later);
    T_EQ(orr_fact_next(&rest, &out), ORR_NOT_FOUND);
    rest = orr_bytes(frame, sizeof later - 1);
    T_EQ(orr_fact_next(&rest, &out), ORR_MALFORMED);
}

/* A node that has not said that it reads fields is sent the bytes that it has always had. */
static void
test_bus_fields_go_only_to_those_that_read_them(void)
{
    OrrMessage message = {.type = ORR_MESSAGE_REPORT};
    OrrMessage received;
    size_t plain = orr_bus_encode(&message, again);

    message.as_of_ns = 77;
    T_EQ(orr_bus_encode(&message, frame), plain);
    T_EQ(memcmp(frame, again, plain), 0);

    message.reads_fields = true;
    T_EQ(orr_bus_encode(&message, frame), plain + 3 + 2);
    T_EQ(orr_bus_decode(orr_bytes(frame, plain + 5), &received), ORR_OK);
    T_EQ(received.as_of_ns, 77);

    message.as_of_ns = 0;
    T_EQ(orr_bus_encode(&message, frame), plain);
}

/* Makes the checksum of a frame right that was changed here. */
static void
mend(size_t size)
{
    uint64_t head;

    orr_store_u32(frame + 64, (uint32_t)(size - ORR_BUS_HEADER_SIZE));
    head = XXH3_64bits(frame, 68);
    orr_store_u32(frame + 68, (uint32_t)XXH3_64bits_withSeed(frame + ORR_BUS_HEADER_SIZE,
                                                             size - ORR_BUS_HEADER_SIZE, head));
}

/* A field that this release does not know is skipped; one that is cut, or says that it is
 * longer than there are bytes, makes the frame malformed. */
static void
test_bus_skips_fields_of_later_releases(void)
{
    OrrMessage message = {.type = ORR_MESSAGE_REPORT, .reads_fields = true, .as_of_ns = 77};
    OrrMessage received;
    size_t size = orr_bus_encode(&message, frame) - 2;

    frame[size++] = 0xfe; /* a tag, its size, its value; and the size of all fields */
    frame[size++] = 1;
    frame[size++] = 9;
    orr_store_u16(frame + size, 6);
    size += 2;
    mend(size);
    T_EQ(orr_bus_decode(orr_bytes(frame, size), &received), ORR_OK);
    T_EQ(received.as_of_ns, 77);

    frame[size - 4] = 2; /* one byte more than there is */
    mend(size);
    T_EQ(orr_bus_decode(orr_bytes(frame, size), &received), ORR_MALFORMED);
    frame[size - 4] = 1;
    orr_store_u16(frame + size - 2, 600);
    mend(size);
    T_EQ(orr_bus_decode(orr_bytes(frame, size), &received), ORR_MALFORMED);
}

/* A history is named by all three: shard, epoch, primary. */
static void
test_bus_histories_have_names_of_their_own(void)
{
    OrrId a = orr_id_of_name(orr_bytes_of_string("a"));
    OrrId b = orr_id_of_name(orr_bytes_of_string("b"));
    uint64_t name = orr_history_of(&a, 1, &b);

    T_TRUE(name == orr_history_of(&a, 1, &b));
    T_TRUE(name != orr_history_of(&a, 2, &b));
    T_TRUE(name != orr_history_of(&a, 1, &a));
    T_TRUE(name != orr_history_of(&b, 1, &b));
}

/* Whoever reads a stream learns from the header how long the frame is, and hears of a frame
 * that is too long before a byte of room is made for it. */
static void
test_bus_tells_the_size_of_a_frame_from_its_header(void)
{
    OrrMessage message = {.type = ORR_MESSAGE_REFUSAL, .refusal = ORR_REFUSAL_NOT_ME};
    size_t whole = orr_bus_encode(&message, frame);
    size_t size = 0;

    T_EQ(orr_bus_frame_size(orr_bytes(frame, ORR_BUS_HEADER_SIZE - 1), &size), ORR_AGAIN);
    T_EQ(orr_bus_frame_size(orr_bytes(frame, ORR_BUS_HEADER_SIZE), &size), ORR_OK);
    T_EQ(size, whole);

    frame[64 + 3] = 1; /* 16 MB more */
    T_EQ(orr_bus_frame_size(orr_bytes(frame, whole), &size), ORR_MALFORMED);
    frame[64 + 3] = 0;
    frame[0] = 'X';
    T_EQ(orr_bus_frame_size(orr_bytes(frame, whole), &size), ORR_MALFORMED);
}

/* Addresses for clients arrive as they were sent. They are refused if they are cut off, or if
 * they would end a line of an answer. */
static void
test_bus_carries_contacts(void)
{
    OrrContact sent = {
        .ipv4 = "192.0.2.7", .ipv6 = "2001:db8::7", .port = 7, .tls_port = 65535};
    OrrContact got;
    uint8_t room[ORR_CONTACT_SIZE_MAX];
    OrrBytes bytes;

    memset(sent.zone, 'z', sizeof sent.zone - 1);
    bytes = orr_contact_encode(&sent, room);

    T_TRUE(orr_contact_decode(bytes, &got));
    T_STR_EQ(got.ipv6, sent.ipv6);
    T_STR_EQ(got.zone, sent.zone);
    T_EQ(got.tls_port, 65535);
    for (size_t size = 0; size < bytes.size; size++) {
        T_TRUE(!orr_contact_decode(orr_bytes(room, size), &got));
    }
    room[bytes.size - 1] = '\n';
    T_TRUE(!orr_contact_decode(bytes, &got));
}

static const Test TESTS[] = {
    TEST(test_bus_carries_contacts),
    TEST(test_bus_messages_arrive_as_they_were_sent),
    TEST(test_bus_refuses_every_flipped_bit),
    TEST(test_bus_refuses_every_other_length),
    TEST(test_bus_header_is_as_documented),
    TEST(test_bus_format_does_not_drift),
    TEST(test_bus_control_frames_fit_a_datagram),
    TEST(test_bus_lanes_and_names),
    TEST(test_bus_has_room_for_a_lineage),
    TEST(test_bus_facts_come_out_as_they_went_in),
    TEST(test_bus_refuses_facts_out_of_range),
    TEST(test_bus_lists_of_claims_come_back),
    TEST(test_bus_refuses_damaged_claims),
    TEST(test_bus_skips_facts_of_later_releases),
    TEST(test_bus_fields_go_only_to_those_that_read_them),
    TEST(test_bus_skips_fields_of_later_releases),
    TEST(test_bus_histories_have_names_of_their_own),
    TEST(test_bus_tells_the_size_of_a_frame_from_its_header),
};

T_MAIN("bus", TESTS)
