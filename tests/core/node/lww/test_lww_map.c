/* With last write wins, every way to learn the map of slots leads to a member that writes. */
#include "lww_box.h"

/* All primaries fail, so that no election is possible. Then they return. */
static void
test_a_living_member_is_shown_as_primary(void)
{
    OrrSettings settings = lww_settings();
    char id[ORR_ID_HEX_SIZE + 1];
    Box *box;

    settings.voters = ORR_VOTERS_PRIMARIES;
    box = boot(2, settings);
    box_kill(box, 0);
    box_kill(box, 1);
    box_run(box, 5 * SECOND);
    orr_id_format(&box->nodes[2].config.id, id);

    T_HAS(say(box, 2, "CLUSTER NODES"), " myself,master - ");
    T_HAS(heard(box), " connected 0-8191\n");
    T_HAS(heard(box), " connected 8192-16383\n");
    T_TRUE(strstr(heard(box), "master,fail") == NULL);
    T_HAS(say(box, 2, "CLUSTER SHARDS"), "10.0.0.3 role master");
    T_HAS(heard(box), "10.0.0.4 role master");
    T_HAS(heard(box), "10.0.0.1 role replica");
    T_HAS(say(box, 2, "CLUSTER REPLICAS %s", id), "10.0.0.5:");

    box_boot(box, 0);
    box_boot(box, 1);
    box_run(box, 5 * SECOND);
    T_HAS(say(box, 2, "CLUSTER NODES"), " myself,slave ");
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_a_living_member_is_shown_as_primary),
};

T_MAIN("lww_map", TESTS)
