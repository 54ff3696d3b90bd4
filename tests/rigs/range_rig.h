/* range_rig.h - the box of move_rig.h, in which the source moves two ranges of slots. */
#ifndef ORR_TESTS_RANGE_RIG_H
#define ORR_TESTS_RANGE_RIG_H

#include "move_rig.h"

#include "node/moves/ranges/ranges.h"

#define MS ORR_NS_PER_MS
#define SECOND ORR_NS_PER_S
#define OK "+OK\r\n"

static const OrrSlotRange SLOTS[] = {{3300, 3400}, {0, 3200}};

static inline const char *G_GNUC_PRINTF(3, 4)
    say(Box *box, size_t index, const char *format, ...)
{
    g_autofree char *line = NULL;
    va_list arguments;

    va_start(arguments, format);
    line = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    return ask(box, index, line);
}

static inline const char *
id_of(const Box *box, size_t index)
{
    static char ids[BOX_NODES_MAX][ORR_ID_HEX_SIZE + 1];

    orr_id_format(&box->nodes[index].config.id, ids[index]);
    return ids[index];
}

static inline const OrrKeyspace *
keys_of(const Box *box, size_t index)
{
    return orr_node_keyspace(box->nodes[index].node);
}

static inline const OrrRangeView *
newest(const Box *box, size_t index)
{
    const OrrRangeView *view = orr_node_range_move(box->nodes[index].node, 0);

    g_assert(view != NULL);
    return view;
}

static inline void
allow(Box *box, uint64_t keys, uint64_t bytes)
{
    orr_ranges_allow(box->nodes[SOURCE].node, &newest(box, SOURCE)->name, keys, bytes);
    (void)box_event(box, SOURCE, &(OrrEvent){.type = ORR_EVENT_TIME});
}

/* Starts a move that stops after about so many keys. */
static inline void
start(Box *box, uint64_t keys)
{
    OrrRangeOrder order = {SLOTS, G_N_ELEMENTS(SLOTS), box->nodes[TARGET].config.shard,
                           .paced = true};
    OrrRangeRefusal refusal;
    OrrId name;

    (void)box_event(box, SOURCE, &(OrrEvent){.type = ORR_EVENT_TIME});
    T_REQUIRE(orr_ranges_start(box->nodes[SOURCE].node, &order, &name, &refusal));
    allow(box, keys, ORR_RANGE_UNLIMITED);
}

static inline void
await_state(Box *box, size_t index, OrrRangeState state)
{
    for (OrrTime until = box->now_ns + PATIENCE;
         newest(box, index)->state < state && box->now_ns < until;) {
        box_run(box, MS / 4);
    }
}

static inline OrrRangeFailure
finish(Box *box)
{
    allow(box, ORR_RANGE_UNLIMITED, ORR_RANGE_UNLIMITED);
    await_state(box, SOURCE, ORR_RANGE_DONE);
    T_TRUE(newest(box, SOURCE)->state >= ORR_RANGE_DONE);
    box_run(box, 200 * MS);
    return newest(box, SOURCE)->failure;
}

static inline void
check_rolled_back(Box *box, size_t keys)
{
    T_EQ(box_owner(box, SLOT_NUMBER), SOURCE);
    T_EQ(orr_keyspace_count(keys_of(box, SOURCE)), keys);
    T_EQ(orr_keyspace_count_slot(keys_of(box, TARGET), SLOT_NUMBER), 0);
    T_EQ(orr_keyspace_count_slot(keys_of(box, TARGET_REPLICA), SLOT_NUMBER), 0);
    T_FALSE(orr_keyspace_is_hidden(keys_of(box, TARGET_REPLICA), SLOT_NUMBER));
}

/* Cuts a node off until the others count it as failed. */
static inline void
lose_contact(Box *box, size_t index)
{
    box->nodes[index].silent = true;
    box_run(box, 9 * SECOND);
}

static inline void
regain_contact(Box *box, size_t index)
{
    box->nodes[index].silent = false;
    box_run(box, 5 * SECOND);
}

static inline void
limit_memory(Box *box, size_t more, OrrEviction policy)
{
    OrrSettings settings = box->nodes[TARGET].config.settings;

    settings.maxmemory = orr_keyspace_used(keys_of(box, TARGET)) + more;
    settings.maxmemory_policy = policy;
    T_EQ(box_event(box, TARGET, &(OrrEvent){.type = ORR_EVENT_SETTINGS, .settings = &settings}),
         ORR_OK);
}

#endif
