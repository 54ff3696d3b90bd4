/* rebalance_rig.h - CLUSTER REBALANCE on nodes in a box. Nodes 0 to 2 are primaries, 3 to 5
 * their replicas. */
#ifndef ORR_TESTS_REBALANCE_RIG_H
#define ORR_TESTS_REBALANCE_RIG_H

#include "move_rig.h"

#include "node/base/coordinator.h"
#include "node/rebalance/keeper.h"

#define S ORR_NS_PER_S
#define MS ORR_NS_PER_MS
#define HOUR_MS INT64_C(3600000)
#define KEYS 600
#define SLOW " KEYS-PER-SECOND 1000 P99 0" /* about 120 slots a second */
#define SOME " MOVE 0 999 @0 @1"

#define T_BEGINS(text, start)                                                                  \
    do {                                                                                       \
        g_autofree char *head_ = g_strndup(text, strlen(start));                               \
        T_STR_EQ(head_, start);                                                                \
    } while (0)

/* "CLUSTER REBALANCE words", with the id of node N for @N. */
static inline char *
line_of(Box *box, const char *words)
{
    GString *line = g_string_new("CLUSTER REBALANCE ");

    for (const char *at = words; *at != '\0'; at++) {
        char hex[ORR_ID_HEX_SIZE + 1] = {*at};

        if (*at == '@') {
            OrrId id = box_view(box, (size_t)(*++at - '0')).id;

            orr_id_format(&id, hex);
        }
        g_string_append(line, hex);
    }
    return g_string_free(line, false);
}

G_GNUC_PRINTF(3, 4)
static inline const char *
order(Box *box, size_t index, const char *format, ...)
{
    g_autofree char *words = NULL;
    g_autofree char *line = NULL;
    va_list arguments;

    va_start(arguments, format);
    words = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    line = line_of(box, words);
    return ask(box, index, line);
}

/* Does not wait for the answer. */
static inline void
send_order(Box *box, size_t index, const char *words)
{
    g_autofree char *line = line_of(box, words);

    (void)box_command(box, index, line);
}

static inline OrrRebalanceView
plan_at(const Box *box, size_t index)
{
    OrrRebalanceView view;

    orr_node_rebalance_view(box->nodes[index].node, &view);
    return view;
}

static inline uint32_t
slots_of(Box *box, size_t index)
{
    OrrId shard = box_view(box, index).shard;

    return orr_slotmap_count(orr_node_slotmap(box->nodes[index].node), &shard);
}

/* The name of the state in which the plan ends, or that it has after `seconds`. */
static inline const char *
end_at(Box *box, size_t index, int seconds)
{
    for (int i = 0; i < 20 * seconds && orr_rebalance_is_active(plan_at(box, index).state);
         i++) {
        box_run(box, 50 * MS);
    }
    return orr_rebalance_state_name(plan_at(box, index).state);
}

static inline const char *
on_key(Box *box, const char *command, int number, const char *rest)
{
    g_autofree char *key = g_strdup_printf("key%d", number);
    g_autofree char *line = g_strdup_printf("%s %s%s", command, key, rest);
    int owner = box_owner(box, orr_slot_of_key(orr_bytes_of_string(key)));

    return owner < 0 ? "no owner" : ask(box, (size_t)owner, line);
}

static inline Box *
filled(void)
{
    Box *box = rig();

    for (int i = 0; i < KEYS; i++) {
        T_STR_EQ(on_key(box, "SET", i, " v"), "+OK\r\n");
    }
    box_run(box, 2 * S);
    return box;
}

static inline void
check_keys_and_free(Box *box)
{
    int found = 0;

    for (int i = 0; i < KEYS; i++) {
        found += strcmp(on_key(box, "GET", i, ""), "$1\r\nv\r\n") == 0;
    }
    T_EQ(found, KEYS);
    box_free(box);
}

static inline void
isolate(Box *box, size_t index)
{
    for (size_t i = 0; i < box->count; i++) {
        box_cut(box, index, i, true);
    }
}

#endif
