/* lww_change_rig.h - a shard that runs async, and the setting that changes it to lww. */
#ifndef ORR_TESTS_LWW_CHANGE_RIG_H
#define ORR_TESTS_LWW_CHANGE_RIG_H

#include "lww_box.h"

static inline Box *
boot_async(void)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.replication = ORR_REPLICATION_ASYNC;
    box = boot(1, settings);
    (void)say(box, 0, "SET s v EX 9000;HSET h f 1 g 2;EXPIRE h 9000;SET gone 1;SET n 0");
    return box;
}

static inline size_t
count_lww(const Box *box)
{
    size_t count = 0;

    for (size_t i = 0; i < box->count; i++) {
        count += orr_node_lww(box->nodes[i].node) != NULL;
    }
    return count;
}

/* As CONFIG SET and CONFIG REWRITE do. */
static inline void
want(Box *box, size_t index, bool lww)
{
    OrrSettings *settings = &box->nodes[index].config.settings;

    settings->active_replica = lww;
    T_EQ(box_event(box, index, &(OrrEvent){.type = ORR_EVENT_SETTINGS, .settings = settings}),
         ORR_OK);
}

static inline void
all_want(Box *box, bool lww)
{
    for (size_t i = 0; i < box->count; i++) {
        want(box, i, lww);
    }
}

#endif
