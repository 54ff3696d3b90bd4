/* Nodes of different releases in one cluster: each is told only what it can read. */
#include "check.h"

#include "box.h"

#include "node/internal.h"

static Box *
cluster(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = 2 * ORR_NS_PER_S;
    box = box_new(3, 1, &settings);
    return box;
}

static const OrrMember *
seen_by(const Box *box, size_t index, size_t peer)
{
    return orr_members_find(box->nodes[index].node->context.members,
                            &box->nodes[peer].config.id);
}

static uint64_t
malformed(const Box *box)
{
    uint64_t sum = 0;

    for (size_t i = 0; i < box->count; i++) {
        sum += box->nodes[i].node->frames.malformed;
    }
    return sum;
}

/* Half of the nodes speak as the first release does. They understand every frame, also those of
 * a failover, and nobody takes them for more than they are. */
static void
test_releases_share_a_cluster(void)
{
    Box *box = cluster();
    const OrrMembers *members;

    for (size_t i = 0; i < box->count; i += 2) {
        box->nodes[i].config.settings.bus_extensions = false;
    }
    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    for (size_t i = 0; i < box->count; i++) {
        for (size_t j = 0; j < box->count; j++) {
            T_EQ(orr_member_can(seen_by(box, i, j), ORR_CAN_READ_FIELDS),
                 i % 2 == 1 && j % 2 == 1);
        }
        members = box->nodes[i].node->context.members;
        T_FALSE(orr_members_all_can(members, ORR_CAN_READ_FIELDS));
    }
    box->nodes[1].silent = true;
    box_run(box, 10 * ORR_NS_PER_S);
    T_TRUE(box_owner(box, 8000) > 0);
    T_EQ(malformed(box), 0);
    box_free(box);
}

/* When the last node has the new program, rules that need everybody begin to hold; when one
 * goes back to the old program, they end. */
static void
test_releases_come_and_go(void)
{
    Box *box = cluster();
    const OrrMembers *members;

    box->nodes[1].config.settings.bus_extensions = false;
    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    members = box->nodes[0].node->context.members;
    T_FALSE(orr_voters_all_can(members, ORR_CAN_READ_FIELDS));

    for (int turn = 0; turn < 2; turn++) {
        box_kill(box, 1);
        box->nodes[1].config.settings.bus_extensions = turn == 0;
        box_boot(box, 1);
        box_run(box, 5 * ORR_NS_PER_S);
        T_EQ(orr_members_all_can(members, ORR_CAN_READ_FIELDS), turn == 0);
        T_EQ(orr_member_can(seen_by(box, 0, 1), ORR_CAN_READ_FIELDS), turn == 0);
    }
    T_TRUE(malformed(box) < box->count); /* one probe each, before they heard from it */
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_releases_share_a_cluster),
    TEST(test_releases_come_and_go),
};

T_MAIN("releases", TESTS)
