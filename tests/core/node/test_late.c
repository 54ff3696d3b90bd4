/* Old news is old: what a link kept back for minutes changes nothing. */
#include "check.h"

#include "box.h"

#include "membership/tell.h"
#include "node/internal.h"

#define PRIMARY 0u
#define REPLICA 3u

static Box *
cluster(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = 2 * ORR_NS_PER_S;
    box = box_new(3, 1, &settings);
    box_boot_all(box);
    box_run(box, 30 * ORR_NS_PER_S);
    return box;
}

/* A replica asks its primary to pause, with the words that it would have used at `as_of_ns`; 0:
 * as a node of the first release. */
static void
ask_at_address(Box *box, OrrTime as_of_ns, uint32_t addressee)
{
    const OrrNode *replica = box->nodes[REPLICA].node;
    const OrrShard *shard = orr_node_self(replica)->shard;
    OrrMessage message = {.type = ORR_MESSAGE_HANDOVER,
                          .cluster = replica->sender.cluster,
                          .sender = replica->sender.self,
                          .incarnation = replica->sender.incarnation,
                          .reads_fields = as_of_ns != 0,
                          .as_of_ns = as_of_ns,
                          .addressee = addressee,
                          .handover = {shard->id, shard->epoch, 0, 2000}};
    uint8_t frame[512];
    OrrEvent event = {.type = ORR_EVENT_RECEIVED};

    event.received.from = box->nodes[REPLICA].address;
    event.received.lane = ORR_LANE_CONTROL;
    event.received.frame = orr_bytes(frame, orr_bus_encode(&message, frame));
    T_EQ(box_event(box, PRIMARY, &event), ORR_OK);
}

static void
ask_to_pause(Box *box, OrrTime as_of_ns)
{
    ask_at_address(box, as_of_ns, 0);
}

static bool
is_paused(const Box *box)
{
    return box->nodes[PRIMARY].node->role.paused_until > box->now_ns;
}

/* One frame was on its way for 20 s while all others were quick. Its replica has answered later
 * probes long ago, so the primary knows, and goes on serving. */
static void
test_a_frame_that_comes_late_is_ignored(void)
{
    Box *box = cluster();

    ask_to_pause(box, 10 * ORR_NS_PER_S);
    T_FALSE(is_paused(box));
    T_EQ(box_view(box, PRIMARY).frames_late, 1);
    ask_to_pause(box, box->now_ns - ORR_NS_PER_S / 2);
    T_TRUE(is_paused(box));
    box_free(box);
}

/* Nothing came from the replica for a while, and then this: it may be of any age. Once the
 * replica has answered a new probe, its word counts again, whatever release it is of. */
static void
test_the_first_words_after_a_silence_are_ignored(void)
{
    Box *box = cluster();

    box_cut(box, REPLICA, PRIMARY, false);
    box_run(box, 5 * ORR_NS_PER_S);
    box_heal(box);
    ask_to_pause(box, 0);
    T_FALSE(is_paused(box));
    box_run(box, 10 * ORR_NS_PER_MS);
    ask_to_pause(box, 0);
    T_TRUE(is_paused(box));
    box_free(box);
}

static void
test_a_frame_for_an_earlier_node_at_the_address_is_ignored(void)
{
    Box *box = cluster();
    OrrId earlier = orr_id_of_name(orr_bytes_of_string("earlier"));
    OrrTime as_of_ns = box->now_ns - ORR_NS_PER_S / 2;

    ask_at_address(box, as_of_ns, orr_addressee_of(&earlier));
    T_FALSE(is_paused(box));
    ask_at_address(box, as_of_ns, orr_addressee_of(&box->nodes[PRIMARY].node->sender.self));
    T_TRUE(is_paused(box));
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_a_frame_for_an_earlier_node_at_the_address_is_ignored),
    TEST(test_a_frame_that_comes_late_is_ignored),
    TEST(test_the_first_words_after_a_silence_are_ignored),
};

T_MAIN("late", TESTS)
