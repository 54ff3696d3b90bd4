/* move_rig.h - a box of nodes in which node 0 owns the slot of the tag {b} and gives it to node
 * 1; 3 and 4 are their replicas. For the tests of slots that move. */
#ifndef ORR_TESTS_MOVE_RIG_H
#define ORR_TESTS_MOVE_RIG_H

#include "box.h"
#include "check.h"

enum { SOURCE, TARGET, OTHER, SOURCE_REPLICA, TARGET_REPLICA };

#define SLOT "3300"
#define SLOT_NUMBER 3300
#define PATIENCE (20 * ORR_NS_PER_S)

static inline Box *
rig_of(OrrSettings *settings, size_t replicas)
{
    Box *box;

    settings->node_timeout_ns = 5 * ORR_NS_PER_S;
    box = box_new(3, replicas, settings);
    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    T_REQUIRE(box_owner(box, SLOT_NUMBER) == SOURCE);
    return box;
}

static inline Box *
rig_with(OrrHashSlotBy hash_slot_by, size_t replicas)
{
    OrrSettings settings = orr_settings_default();

    settings.hash_slot_by = hash_slot_by;
    return rig_of(&settings, replicas);
}

static inline Box *
rig(void)
{
    return rig_with(ORR_HASH_SLOT_BY_KEY, 1);
}

/* The answer to a command, however late. */
static inline const char *
ask(Box *box, size_t index, const char *line)
{
    return box_ask(box, index, line);
}

static inline const char *
asking(Box *box, size_t index, const char *line)
{
    g_autofree char *both = g_strdup_printf("ASKING\r\n%s", line);
    const char *answer = ask(box, index, both);

    while (strcmp(answer, "+OK\r\n") == 0 && box->now_ns < PATIENCE * 100) {
        size_t size = box->reply->len;

        box_run(box, 10 * ORR_NS_PER_MS);
        if (box->reply->len == size) {
            break;
        }
    }
    return strncmp(answer, "+OK\r\n", 5) == 0 ? answer + 5 : answer;
}

static inline const char *
setslot(Box *box, size_t index, const char *action, int peer)
{
    char line[160];
    char hex[ORR_ID_HEX_SIZE + 1] = "";

    if (peer >= 0) {
        OrrId id = box_view(box, (size_t)peer).id;

        orr_id_format(&id, hex);
    }
    snprintf(line, sizeof line, "CLUSTER SETSLOT " SLOT " %s %s", action, hex);
    return ask(box, index, line);
}

static inline void
open_slot(Box *box)
{
    T_STR_EQ(setslot(box, TARGET, "IMPORTING", SOURCE), "+OK\r\n");
    T_STR_EQ(setslot(box, SOURCE, "MIGRATING", TARGET), "+OK\r\n");
}

static inline char *
migrate_line_to(Box *box, size_t target, int timeout_ms, const char *keys)
{
    char ip[ORR_ADDRESS_TEXT_SIZE];

    orr_address_format_ip(&box->nodes[target].address, ip);
    return g_strdup_printf("MIGRATE %s %u \"\" 0 %d KEYS %s", ip,
                           box->nodes[target].address.port, timeout_ms, keys);
}

static inline char *
migrate_line(Box *box, const char *keys)
{
    return migrate_line_to(box, TARGET, 5000, keys);
}

static inline const char *
migrate_from(Box *box, size_t source, const char *keys)
{
    g_autofree char *line = migrate_line(box, keys);

    return ask(box, source, line);
}

static inline const char *
migrate(Box *box, const char *keys)
{
    return migrate_from(box, SOURCE, keys);
}

static inline void
set_keys(Box *box, int count)
{
    for (int i = 0; i < count; i++) {
        char line[64];

        snprintf(line, sizeof line, "SET {b}%d value%d PX 100000000", i, i);
        T_STR_EQ(ask(box, SOURCE, line), "+OK\r\n");
    }
}

static inline void
fill_hash(Box *box, int fields)
{
    char value[501];

    memset(value, 'x', sizeof value);
    value[500] = '\0';
    for (int i = 0; i < fields; i++) {
        g_autofree char *line = g_strdup_printf("HSET {b}h field%d %s", i, value);

        T_STR_EQ(ask(box, SOURCE, line), ":1\r\n");
    }
}

#endif
