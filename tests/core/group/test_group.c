/* The members of a group, their metadata, their messages and their ring. */
#include "check.h"
#include "group_rig.h"

#include <orrery/bus.h>
#include <orrery/ring.h>

enum { A, B, C, D, E };

static Rig *
formed(int count)
{
    Rig *rig = rig_new(count, MIN(count, 3), 1);

    rig_start_all(rig);
    T_TRUE(rig_await_agreement(rig, 20 * S));
    for (int i = 0; i < count; i++) {
        g_string_truncate(rig->members[i].news, 0);
    }
    return rig;
}

#define T_NEWS(rig, member, text)                                                              \
    (T_STR_EQ((rig)->members[member].news->str, text),                                         \
     g_string_truncate((rig)->members[member].news, 0))

/* A configuration that cannot work is refused with a sentence that names the field. */
static void
test_bad_configurations_are_explained(void)
{
    OrrAddress address = rig_address(0);
    OrrAddress any = orr_address_v4(0, 0, 0, 0, 0, 7000);
    OrrAddress only_client_port = orr_address_v4(10, 0, 0, 1, 7000, 0);
    OrrGroupConfig good = orr_group_config("a", &address, 1);
    OrrGroupConfig bad[] = {good, good, good, good, good, good, good, good};
    const char *words[] = {"name",   "name",   "address",          "seeds",
                           "voters", "secret", "election_timeout", "failure_timeout"};

    bad[0].name = NULL;
    bad[1].name = "two words";
    bad[2].address = any;
    bad[3].seeds = &only_client_port;
    bad[3].seed_count = 1;
    bad[4].voters = 8;
    bad[5].secret = "";
    bad[6].election_timeout_ns = 1000;
    bad[7].failure_timeout_ns = 0;

    T_TRUE(orr_group_config_fault(&good) == NULL);
    for (size_t i = 0; i < G_N_ELEMENTS(bad); i++) {
        T_REQUIRE(orr_group_config_fault(&bad[i]) != NULL);
        T_TRUE(strstr(orr_group_config_fault(&bad[i]), words[i]) != NULL);
        T_TRUE(orr_group_new(&bad[i]) == NULL);
    }
}

/* The others hear when a member joins, leaves, comes back and fails. */
static void
test_join_leave_and_failure_are_news(void)
{
    Rig *rig = formed(4);

    T_EQ(rig_leave(rig, D), ORR_OK);
    rig_run(rig, 100 * MS);
    T_NEWS(rig, A, "-d ");

    rig_start(rig, D);
    rig_run(rig, 2 * S);
    T_NEWS(rig, A, "+d ");

    rig_kill(rig, D);
    rig_run(rig, 3900 * MS);
    T_NEWS(rig, A, "");
    rig_run(rig, 2500 * MS);
    T_NEWS(rig, A, "!d ");

    rig->members[D].wall_ahead_ms = -1000000; /* its incarnation begins below the old one */
    rig_start(rig, D);
    rig_run(rig, 2 * S);
    T_NEWS(rig, A, "+d ");
    T_EQ(rig_free(rig), 0);
}

/* A dead process is noticed long before the timeout if its host refuses connections. */
static void
test_a_refusing_host_is_noticed_at_once(void)
{
    Rig *rig = formed(4);
    OrrEvent refused = {ORR_EVENT_LINK,
                        .link = {.state = ORR_LINK_REFUSED, .peer = rig_address(D)}};

    rig_kill(rig, D);
    for (int i = 0; i < 6; i++) {
        rig_step(rig, i % 3, &refused);
        rig_run(rig, 150 * MS);
    }

    T_NEWS(rig, A, "!d ");
    T_EQ(rig_free(rig), 0);
}

/* A member behind a partition goes by its own probes, and both sides unite afterwards. */
static void
test_both_sides_of_a_partition_see_it(void)
{
    Rig *rig = formed(5);

    rig->members[E].side = 1;
    rig_run(rig, 10 * S);
    T_NEWS(rig, A, "!e ");
    T_EQ(rig->members[E].member_count, 1);

    rig->members[E].side = 0;
    T_TRUE(rig_await_agreement(rig, 5 * S));
    T_NEWS(rig, A, "+e ");
    T_EQ(rig_free(rig), 0);
}

/* Metadata reaches all members, also later ones, and a restart replaces it. */
static void
test_metadata_spreads(void)
{
    Rig *rig = formed(4);
    uint8_t most[ORR_GROUP_METADATA_MAX + 1] = {7};
    OrrBytes metadata = orr_bytes(most, ORR_GROUP_METADATA_MAX);
    OrrGroup *b = rig->members[B].group;

    rig_wipe(rig, D);
    T_EQ(orr_group_set_metadata(b, orr_bytes(most, sizeof most)), ORR_INVALID);
    T_EQ(orr_group_set_metadata(b, metadata), ORR_OK);
    T_TRUE(orr_group_deadline(b) <= rig_now(rig, B).mono_ns);
    rig_run(rig, S);
    rig_start(rig, D);
    rig_run(rig, 2 * S);
    T_NEWS(rig, A, "~b ");
    T_TRUE(orr_bytes_equal(orr_group_find(rig->members[D].group, "b")->metadata, metadata));

    rig_kill(rig, B);
    rig_start(rig, B);
    rig_run(rig, 2 * S);
    T_NEWS(rig, A, "~b ");
    T_EQ(orr_group_find(rig->members[A].group, "b")->metadata.size, 0);
    T_EQ(rig_free(rig), 0);
}

/* A message reaches one member, the sender itself, or all others. */
static void
test_messages_reach_one_or_all(void)
{
    Rig *rig = formed(3);

    T_EQ(rig_send(rig, A, "b", orr_bytes_of_string("one")), ORR_OK);
    T_EQ(rig_send(rig, A, "a", orr_bytes_of_string("self")), ORR_OK);
    T_EQ(rig_send(rig, A, "a", ORR_BYTES_EMPTY), ORR_OK);
    T_EQ(rig_send(rig, A, "z", orr_bytes_of_string("lost")), ORR_NOT_FOUND);
    rig_run(rig, 10 * MS);
    T_EQ(rig_send(rig, A, NULL, orr_bytes_of_string("all")), ORR_OK);
    rig_run(rig, 10 * MS);

    T_NEWS(rig, A, "a:self a: ");
    T_NEWS(rig, B, "a:one a:all ");
    T_NEWS(rig, C, "a:all ");
    T_EQ(rig_free(rig), 0);
}

/* Only long messages need more than datagrams, and messages have their limits. */
static void
test_long_messages_take_the_data_lane(void)
{
    Rig *rig = formed(3);
    g_autofree char *text = g_strnfill(ORR_GROUP_MESSAGE_MAX + 1, 'x');

    T_EQ(rig_send(rig, A, "b", orr_bytes(text, ORR_GROUP_DATAGRAM_MAX)), ORR_OK);
    T_EQ(rig->members[A].frames[ORR_LANE_DATA], 0);
    T_EQ(rig_send(rig, A, "c", orr_bytes(text, ORR_GROUP_MESSAGE_MAX)), ORR_OK);
    T_EQ(rig->members[A].frames[ORR_LANE_DATA], 1);
    T_EQ(rig_send(rig, A, "c", orr_bytes_of_string(text)), ORR_INVALID);
    for (int i = 0; i < 4; i++) {
        T_EQ(rig_send(rig, A, "a", orr_bytes(text, ORR_GROUP_MESSAGE_MAX)),
             i < 3 ? ORR_OK : ORR_FULL);
    }
    rig_run(rig, 10 * MS);

    T_EQ(rig->members[C].news->len, ORR_GROUP_MESSAGE_MAX + 3);
    T_EQ(rig_free(rig), 0);
}

static void
check_owners(const Rig *rig, int living)
{
    OrrRing *ring = orr_ring_new(0);
    uint32_t number;

    for (int i = 0; i < living; i++) {
        T_EQ(orr_ring_add(ring, orr_bytes_of_string(rig->members[i].name), 160, &number),
             ORR_OK);
    }
    for (int key = 0; key < 1000; key++) {
        OrrBytes bytes = orr_bytes(&key, sizeof key);

        T_STR_EQ(orr_group_owner(rig->members[key % living].group, bytes)->name,
                 rig->members[orr_ring_find(ring, orr_ring_hash(ring, bytes))].name);
    }
    orr_ring_free(ring);
}

/* All members place keys as ring.h does with the names of the living ones. */
static void
test_the_ring_follows_the_living(void)
{
    Rig *rig = formed(5);

    check_owners(rig, 5);
    rig_kill(rig, E);
    rig_run(rig, 7 * S);
    check_owners(rig, 4);
    T_EQ(rig_free(rig), 0);
}

/* A process of another group, or with another secret, stays outside, and the log says why. */
static void
test_strangers_are_refused(void)
{
    Rig *rig = rig_new(5, 3, 1);

    for (int i = A; i <= D; i++) {
        rig->members[i].config.secret = "open sesame";
    }
    rig->members[D].config.group_name = "other";
    rig_start_all(rig);
    rig_kill(rig, E);
    rig_run(rig, 10 * S);
    rig_kill(rig, D);
    rig_start(rig, E);
    rig_run(rig, 10 * S);

    T_EQ(rig->members[A].member_count, 3);
    T_EQ(rig->members[E].member_count, 1);
    T_TRUE(strstr(rig->members[A].traces->str, "10.0.0.4:7000 has another group_name") != NULL);
    T_TRUE(strstr(rig->members[A].traces->str, "10.0.0.5:7000 has another secret") != NULL);
    T_EQ(rig_free(rig), 0);
}

/* A member that has been gone for hours is forgotten without further news, and may return. */
static void
test_the_long_dead_are_forgotten(void)
{
    Rig *rig = rig_new(4, 3, 1);

    for (int i = A; i <= D; i++) {
        rig->members[i].config.failure_timeout_ns = 100 * S;
        rig->members[i].config.election_timeout_ns = 100 * S;
    }
    rig_start_all(rig);
    T_TRUE(rig_await_agreement(rig, 200 * S));
    g_string_truncate(rig->members[A].news, 0);
    rig_kill(rig, D);
    rig_run(rig, 7500 * S);
    T_NEWS(rig, A, "!d ");

    rig->members[D].config.seeds = &rig->members[D].config.address;
    rig->members[D].config.seed_count = 1;
    rig_wipe(rig, D);
    rig_start(rig, D);
    rig_run(rig, 200 * S);
    T_NEWS(rig, A, ""); /* nobody probes its address any more */

    rig_step(rig, D, &(OrrEvent){ORR_EVENT_SEEDS, .seeds = {rig->seeds, 3}});
    T_TRUE(rig_await_agreement(rig, 200 * S));
    T_NEWS(rig, A, "+d ");
    T_EQ(rig_free(rig), 0);
}

/* In a group with more members than judges, all find each other and notice failures in time. */
static void
test_a_large_group_agrees_in_time(void)
{
    Rig *rig = rig_new(150, 16, 1);

    rig_start_all(rig);
    T_TRUE(rig_await_agreement(rig, 4 * S));
    for (int i = 100; i < 110; i++) {
        rig_kill(rig, i);
    }

    T_TRUE(rig_await_agreement(rig, 8500 * MS));
    T_EQ(rig_free(rig), 0);
}

/* Frames with a right checksum and any content harm no member. */
static void
test_arbitrary_content_is_harmless(void)
{
    Rig *rig = formed(3);
    OrrRng rng = orr_rng_new(t_seed(1));
    uint8_t frame[400];
    uint8_t content[200];
    OrrEvent event = {ORR_EVENT_RECEIVED, .received.from = rig_address(E)};

    for (int i = 0; i < 20000; i++) {
        uint8_t channel = (uint8_t)orr_rng_below(&rng, 8);
        OrrMessage message = {.type = ORR_MESSAGE_PUBLISH,
                              .cluster = orr_id_of_name(orr_bytes_of_string("")),
                              .sender = {{1}}};

        for (size_t k = 0; k < sizeof content; k++) {
            content[k] = (uint8_t)orr_rng_below(&rng, k == 0 ? 3 : 128);
        }
        message.publication.channel = orr_bytes(&channel, 1);
        message.publication.message = orr_bytes(content, orr_rng_below(&rng, sizeof content));
        event.received.frame = orr_bytes(frame, orr_bus_encode(&message, frame));
        rig_step(rig, A, &event);
    }
    event.received.frame = orr_bytes_of_string("a frame of the application");
    T_EQ(rig_step(rig, A, &event), ORR_MALFORMED);

    rig_run(rig, 10 * S);
    T_TRUE(rig_agrees(rig));
    T_EQ(rig_free(rig), 0);
}

static void
test_a_message_reaches_no_heir_of_an_address(void)
{
    Rig *rig = formed(5);

    rig_kill(rig, D);
    rig_kill(rig, E);
    rig->members[E].config.address = rig_address(D);
    rig_start(rig, E);
    rig_run(rig, S);

    T_EQ(rig_send(rig, A, "d", orr_bytes_of_string("wrong")), ORR_OK);
    T_EQ(rig_send(rig, A, "e", orr_bytes_of_string("right")), ORR_OK);
    rig_run(rig, 3 * S);

    T_TRUE(strstr(rig->members[E].news->str, "a:right") != NULL);
    T_TRUE(strstr(rig->members[E].news->str, "a:wrong") == NULL);
    T_TRUE(strstr(rig->members[E].traces->str, "the name of this member") == NULL);
    T_EQ(rig_free(rig), 0);
}

/* That process had a greater incarnation than the present one. */
static void
test_late_metadata_of_an_earlier_process_is_ignored(void)
{
    static const uint8_t channel = 4;
    static const uint8_t item[] = {1, 'b', 0, 0, 0, 0, 0, 0, 0, 1, 3, 0, 'o', 'l', 'd'};
    Rig *rig = formed(3);
    uint8_t frame[200];
    OrrMessage message = {.type = ORR_MESSAGE_PUBLISH,
                          .cluster = orr_id_of_name(orr_bytes_of_string("")),
                          .sender = orr_id_of_name(orr_bytes_of_string("b"))};
    OrrEvent event = {ORR_EVENT_RECEIVED, .received.from = rig_address(B)};

    message.publication.channel = orr_bytes(&channel, 1);
    message.publication.message = orr_bytes(item, sizeof item);
    event.received.frame = orr_bytes(frame, orr_bus_encode(&message, frame));
    T_EQ(rig_step(rig, A, &event), ORR_OK);
    rig_run(rig, 10 * S);

    T_EQ(orr_group_find(rig->members[A].group, "b")->metadata.size, 0);
    T_EQ(rig_free(rig), 0);
}

static const Test tests[] = {
    TEST(test_a_message_reaches_no_heir_of_an_address),
    TEST(test_late_metadata_of_an_earlier_process_is_ignored),
    TEST(test_bad_configurations_are_explained),
    TEST(test_join_leave_and_failure_are_news),
    TEST(test_a_refusing_host_is_noticed_at_once),
    TEST(test_both_sides_of_a_partition_see_it),
    TEST(test_metadata_spreads),
    TEST(test_messages_reach_one_or_all),
    TEST(test_long_messages_take_the_data_lane),
    TEST(test_the_ring_follows_the_living),
    TEST(test_strangers_are_refused),
    TEST(test_the_long_dead_are_forgotten),
    TEST(test_a_large_group_agrees_in_time),
    TEST(test_arbitrary_content_is_harmless),
};

T_MAIN("group", tests)
