/* Replicas that are away, and disks that fail or lose power, while slots move. */
#include "node/internal.h"
#include "range_rig.h"

static Box *
rig_always(void)
{
    OrrSettings settings = orr_settings_default();

    settings.appendfsync = ORR_APPENDFSYNC_ALWAYS;
    return rig_of(&settings, 1);
}

/* A replica acknowledges a write that its disk refused, once the disk works again. */
static void
test_a_repaired_disk_is_acknowledged(void)
{
    Box *box = rig_always();
    const OrrReplication *stream = box->nodes[SOURCE].node->replication;

    box->nodes[SOURCE_REPLICA].disk_fails = true;
    set_keys(box, 1);
    box_run(box, 3 * SECOND);
    T_EQ(orr_replication_acked(stream, orr_replication_offset(stream)), 0);

    box->nodes[SOURCE_REPLICA].disk_fails = false;
    box_run(box, 5 * SECOND);

    T_EQ(orr_replication_acked(stream, orr_replication_offset(stream)), 1);
    box_free(box);
}

static const Test tests[] = {
    TEST(test_a_repaired_disk_is_acknowledged),
};

T_MAIN("copies during moves", tests)
