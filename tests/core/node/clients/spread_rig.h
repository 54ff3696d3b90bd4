/* spread_rig.h - three shards with `hash-slot-by: field`. With the tags {b}, {c}, {a} fields
 * belong to nodes 0, 1 and 2. */
#ifndef ORR_TESTS_SPREAD_RIG_H
#define ORR_TESTS_SPREAD_RIG_H

#include "box.h"
#include "check.h"

static inline Box *
rig_with(OrrSpreadCommands spread, OrrCoordination coordination)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.coordination = coordination;
    settings.node_timeout_ns = 3 * ORR_NS_PER_S;
    settings.hash_slot_by = ORR_HASH_SLOT_BY_FIELD;
    settings.spread_commands = spread;
    box = box_new(3, 1, &settings);
    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    T_REQUIRE(box_owner(box, orr_slot_of_key(orr_bytes_of_string("b"))) == 0);
    T_REQUIRE(box_owner(box, orr_slot_of_key(orr_bytes_of_string("c"))) == 1);
    T_REQUIRE(box_owner(box, orr_slot_of_key(orr_bytes_of_string("a"))) == 2);
    return box;
}

static inline Box *
rig(OrrSpreadCommands spread)
{
    return rig_with(spread, ORR_COORDINATION_EPOCH_VOTE);
}

/* The answer to a command, however late. */
static inline const char *
ask(Box *box, size_t index, const char *line)
{
    OrrTime until = box->now_ns + 10 * ORR_NS_PER_S;

    (void)box_command(box, index, line);
    while (box->reply->len == 0 && box->now_ns < until) {
        box_run(box, ORR_NS_PER_MS);
    }
    return box->reply->str;
}

/* What DUMP gave of a spread hash, as an inline word. */
static inline char *
dumped(Box *box, const char *key)
{
    g_autofree char *line = g_strdup_printf("DUMP %s", key);
    GString *word = g_string_new("\"");
    const char *payload;

    (void)ask(box, 0, line);
    T_REQUIRE(box->reply->str[0] == '$');
    payload = box->reply->str + strcspn(box->reply->str, "\n");
    for (const char *at = payload + 1; at + 2 < box->reply->str + box->reply->len; at++) {
        g_string_append_printf(word, "\\x%02x", (uint8_t)*at);
    }
    return g_string_free(g_string_append_c(word, '"'), FALSE);
}

#endif
