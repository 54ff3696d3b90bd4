/* Slots that change their owner without their keys: those of dead nodes, and those of caches.
 */
#include "node/internal.h"
#include "range_rig.h"

/* The target hears an old verdict that the source has failed, and is told to take its slot. */
static void
take_on_a_verdict(Box *box)
{
    OrrMembers *members = box->nodes[TARGET].node->context.members;
    g_autofree char *line =
        g_strdup_printf("CLUSTER SETSLOT " SLOT " NODE %s", id_of(box, TARGET));

    orr_members_set_state(members, orr_members_find(members, &box->nodes[SOURCE].config.id),
                          ORR_MEMBER_FAILED);
    (void)box_command(box, TARGET, line);
    box_heal(box);
    box_run(box, 5 * SECOND);
}

/* A node takes no slot from an owner that has just answered it, whatever others say. */
static void
test_an_owner_that_answers_keeps_its_slot(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);

    set_keys(box, 1);

    take_on_a_verdict(box);

    T_STR_EQ(ask(box, SOURCE, "EXISTS {b}0"), ":1\r\n");
    box_free(box);
}

/* A node that returns from a cut gives the owner time to refute a verdict. */
static void
test_a_verdict_from_before_a_heal_takes_no_slot(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);

    set_keys(box, 1);
    lose_contact(box, TARGET);
    box_cut(box, SOURCE, TARGET, true);
    box->nodes[TARGET].silent = false;
    for (int i = 0; i < 1000 && !orr_node_leads(box->nodes[TARGET].node); i++) {
        box_run(box, 10 * MS);
    }

    take_on_a_verdict(box);

    T_STR_EQ(ask(box, SOURCE, "EXISTS {b}0"), ":1\r\n");
    box_free(box);
}

/* Seven nodes, of which the first owns slot 0. The first `apart` ones are cut off together. */
static Box *
cache(size_t apart)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.replication = ORR_REPLICATION_CACHE;
    settings.node_timeout_ns = 5 * SECOND;
    box = box_new(7, 0, &settings);
    box_boot_all(box);
    box_run(box, 5 * SECOND);
    for (size_t i = 0; i < apart; i++) {
        for (size_t k = apart; k < box->count; k++) {
            box_cut(box, i, k, true);
        }
    }
    return box;
}

/* The node asks for slot 0, as if it had lost that slot while it was away. */
static void
ask_back(Box *box, size_t index)
{
    OrrNode *node = box->nodes[index].node;

    node->drain.ranges[node->drain.count++] = (OrrSlotRange){0, 0};
    node->drain.returning = true;
    node->housekeeping_at = 0;
    (void)box_event(box, index, &(OrrEvent){.type = ORR_EVENT_TIME});
}

static OrrSlotView
seen_by(const Box *box, size_t index)
{
    return orr_slotmap_get(box->nodes[index].node->context.slotmap, 0);
}

/* An owner gives a slot away behind a cut, and the receiver does not pass it on. The majority
 * gives the slot to an heir, whose claim is the newer one. */
static void
test_an_inheritance_beats_a_gift_behind_a_cut(void)
{
    Box *box = cache(3);

    ask_back(box, 1);
    box_run(box, 50 * MS);
    ask_back(box, 2);
    box_run(box, 15 * SECOND);

    T_TRUE(
        orr_slotmap_owns(box->nodes[1].node->context.slotmap, 0, &box->nodes[1].config.shard));
    T_TRUE(box_owner(box, 0) >= 3);
    T_TRUE(seen_by(box, 3).version > seen_by(box, 1).version);
    box_free(box);
}

/* Two nodes have lost the same slot. The one that gives it to the other stops asking for it. */
static void
test_a_slot_does_not_go_to_and_fro(void)
{
    Box *box = cache(0);

    ask_back(box, 1);
    box_run(box, 50 * MS);
    ask_back(box, 2);
    box_run(box, 10 * SECOND);

    T_EQ(box_owner(box, 0), 2);
    T_EQ(seen_by(box, 2).version, 5); /* Two requests and two gifts take an epoch each. */
    box_free(box);
}

/* SETSLOT NODE times out while the voters cannot confirm the new owner. The hand-over goes on.
 */
static void
test_a_hand_over_outlasts_its_command(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = 5 * SECOND;
    box = box_new(5, 0, &settings);
    box_boot_all(box);
    box_run(box, 5 * SECOND);
    for (size_t i = OTHER; i < box->count; i++) {
        box_cut(box, TARGET, i, true);
    }

    T_TRUE(say(box, TARGET, "CLUSTER SETSLOT 0 NODE %s TIMEOUT 150", id_of(box, TARGET))[0] ==
           '-');
    box_heal(box);
    box_run(box, 5 * SECOND);

    T_EQ(box_owner(box, 0), TARGET);
    box_free(box);
}

static bool
lose_grants_to_the_target(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    (void)box;
    (void)from;
    return to != TARGET || message->type != ORR_MESSAGE_PONG;
}

static void
promote(Box *box, size_t index, OrrTime wait_ns)
{
    T_STR_EQ(ask(box, index, "CLUSTER FAILOVER"), OK);
    box_run(box, wait_ns);
    T_TRUE(orr_node_is_primary(box->nodes[index].node));
}

/* A primary is replaced while the voters are to confirm a new slot. Later the giver fails over,
 * and the node becomes primary again. It gets its leases. */
static void
test_an_old_hand_over_blocks_no_lease(void)
{
    Box *box = rig();

    box->on_frame = lose_grants_to_the_target;
    (void)say(box, TARGET, "CLUSTER SETSLOT 0 NODE %s TIMEOUT 50", id_of(box, TARGET));
    promote(box, TARGET_REPLICA, 500 * MS);
    box->on_frame = NULL;
    box_run(box, 10 * SECOND);

    promote(box, SOURCE_REPLICA, 10 * SECOND);
    promote(box, TARGET, 10 * SECOND);

    T_EQ(box_owner(box, 0), TARGET);
    box_free(box);
}

/* Behind a cut, a cache gets one slot by a move and another one back. It serves neither, also
 * when one of its two waits for the voters times out. */
static void
test_two_waits_make_no_majority(void)
{
    Box *box = cache(2);

    T_STR_EQ(say(box, 0, "CLUSTER MIGRATESLOTS SLOTSRANGE 1 1 NODE %s", id_of(box, 1)), OK);
    box_run(box, 500 * MS);
    ask_back(box, 1);

    for (int i = 0; i < 40; i++) {
        box_run(box, 100 * MS);
        T_REQUIRE(box_owner(box, 0) < 0 && box_owner(box, 1) < 0);
    }
    box_free(box);
}

static const Test tests[] = {
    TEST(test_an_owner_that_answers_keeps_its_slot),
    TEST(test_a_verdict_from_before_a_heal_takes_no_slot),
    TEST(test_an_inheritance_beats_a_gift_behind_a_cut),
    TEST(test_a_slot_does_not_go_to_and_fro),
    TEST(test_a_hand_over_outlasts_its_command),
    TEST(test_an_old_hand_over_blocks_no_lease),
    TEST(test_two_waits_make_no_majority),
};

T_MAIN("claims without keys", tests)
