/* Every type of change of the cluster map, under a kind of coordination that decides late,
 * refuses, or never decides. test_claims.c has more about slots. */
#include "late_kind.h"
#include "move_rig.h"

#include "node/cluster/apply.h"
#include "node/moves/keys/move.h"

#include <orrery/lww.h>

#define OK "+OK\r\n"
#define SECOND ORR_NS_PER_S

/* Replaces each @N with the id of node N. The caller frees the result. */
static char *
with_ids(Box *box, const char *pattern)
{
    GString *line = g_string_new(NULL);

    for (const char *at = pattern; *at != '\0'; at++) {
        if (*at == '@') {
            char hex[ORR_ID_HEX_SIZE + 1];

            orr_id_format(&box->nodes[*++at - '0'].config.id, hex);
            g_string_append(line, hex);
        } else {
            g_string_append_c(line, *at);
        }
    }
    return g_string_free(line, false);
}

static const char *
order(Box *box, size_t index, const char *pattern)
{
    g_autofree char *line = with_ids(box, pattern);

    return ask(box, index, line);
}

/* A hash of the maps of all running nodes. */
static uint64_t
maps(const Box *box)
{
    uint64_t hash = 0;

    for (size_t i = 0; i < box->count; i++) {
        const OrrNode *node = box->nodes[i].node;

        if (node != NULL) {
            hash = hash * 31 + orr_members_digest(node->context.members);
            hash = hash * 31 + orr_slotmap_digest(node->context.slotmap);
            hash = hash * 31 + node->context.current_epoch;
            hash = hash * 31 + node->context.plan_stamp;
            hash = hash * 31 + node->moves->number; /* of the table of open moves */
        }
    }
    return hash;
}

/* Clusters */

static Box *
strangers(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = NULL;

    settings.node_timeout_ns = 5 * SECOND;
    box = box_new(2, 0, &settings);
    for (size_t i = 0; i < box->count; i++) {
        box->nodes[i].config.cluster = ORR_ID_NONE;
        box->nodes[i].config.seed_count = 0;
        box->nodes[i].config.slot_range_count = 0;
    }
    box_boot_all(box);
    box_run(box, SECOND);
    return box;
}

static Box *
after_a_failover(void)
{
    Box *box = rig();

    T_STR_EQ(ask(box, TARGET_REPLICA, "CLUSTER FAILOVER"), OK);
    box_run(box, 10 * SECOND);
    return box;
}

static Box *
without_a_majority(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);

    box_kill(box, TARGET);
    box_kill(box, OTHER);
    box_run(box, 20 * SECOND);
    return box;
}

static Box *
with_an_open_slot(void)
{
    Box *box = rig();

    open_slot(box);
    box_run(box, SECOND);
    return box;
}

static Box *
with_a_paused_plan(void)
{
    Box *box = rig();

    T_STR_EQ(order(box, OTHER, "CLUSTER REBALANCE START KEYS-PER-SECOND 10 MOVE 0 999 @0 @1"),
             ":1\r\n");
    T_STR_EQ(order(box, OTHER, "CLUSTER REBALANCE PAUSE"), OK);
    box_run(box, 5 * SECOND);
    return box;
}

/* The others have inherited the slots of SOURCE, which has just started again. */
static Box *
with_a_cache_that_returns(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = NULL;

    settings.replication = ORR_REPLICATION_CACHE;
    box = rig_of(&settings, 0);
    box_kill(box, SOURCE);
    box_run(box, 20 * SECOND);
    T_REQUIRE(box_owner(box, SLOT_NUMBER) > SOURCE);
    box_boot(box, SOURCE);
    return box;
}

/* Commands */

typedef struct Command {
    OrrMapChangeType type;
    Box *(*cluster)(void);
    size_t node;
    const char *line;
    const char *answer;
} Command;

static const Command COMMANDS[] = {
    {ORR_MAP_MEET, strangers, 0, "CLUSTER MEET 10.0.0.2 7000 17000", OK},
    {ORR_MAP_FORGET, rig, SOURCE, "CLUSTER FORGET @4", OK},
    {ORR_MAP_FORGET, without_a_majority, SOURCE, "CLUSTER FORGET-LOST @1 @2 ACCEPT-LOSS", OK},
    {ORR_MAP_REPLICATE, rig, SOURCE_REPLICA, "CLUSTER REPLICATE @1", OK},
    {ORR_MAP_PRIMARY, strangers, 0, "CLUSTER SET-CONFIG-EPOCH 7", OK},
    {ORR_MAP_PRIMARY, after_a_failover, SOURCE, "CLUSTER BUMPEPOCH", "+BUMPED 2\r\n"},
    {ORR_MAP_PRIMARY, rig, SOURCE_REPLICA, "CLUSTER FAILOVER TAKEOVER", OK},
    {ORR_MAP_SLOTS, strangers, 0, "CLUSTER ADDSLOTS 1 2 3", OK},
    {ORR_MAP_SLOTS, rig, SOURCE, "CLUSTER DELSLOTS " SLOT, OK},
    {ORR_MAP_MOVE_OPEN, rig, SOURCE, "CLUSTER SETSLOT " SLOT " MIGRATING @1", OK},
    {ORR_MAP_MOVE_OPEN, rig, TARGET, "CLUSTER SETSLOT " SLOT " IMPORTING @0", OK},
    {ORR_MAP_MOVE_OPEN, with_an_open_slot, TARGET, "CLUSTER SETSLOT " SLOT " NODE @1", OK},
    {ORR_MAP_MOVE_COMMIT, with_an_open_slot, SOURCE, "CLUSTER SETSLOT " SLOT " NODE @1", OK},
    {ORR_MAP_MOVE_ABORT, with_an_open_slot, TARGET, "CLUSTER SETSLOT " SLOT " NODE @0", OK},
    {ORR_MAP_MOVE_ABORT, with_an_open_slot, TARGET, "CLUSTER SETSLOT " SLOT " STABLE", OK},
    {ORR_MAP_PLAN, rig, OTHER, "CLUSTER REBALANCE START MOVE 0 9 @0 @1", ":1\r\n"},
    {ORR_MAP_PLAN, with_a_paused_plan, OTHER, "CLUSTER REBALANCE RESUME", OK},
};

/* Sends the command, which must become one proposal and change nothing for now. */
static Box *
begin(const Command *command, uint64_t *before)
{
    Box *box = command->cluster();
    g_autofree char *line = with_ids(box, command->line);

    *before = maps(box);
    late_begin(box, command->node);
    late_command(box, command->node, line);
    T_EQ(late.undecided.length, 1);
    T_EQ(late_next(), command->type);
    T_EQ(maps(box), *before);
    return box;
}

/* A command changes the map, and gets its answer, when the change is decided. */
static void
test_a_command_waits_for_the_decision(void)
{
    for (size_t i = 0; i < G_N_ELEMENTS(COMMANDS); i++) {
        uint64_t before = 0;
        Box *box = begin(&COMMANDS[i], &before);

        T_STR_EQ(late_decide(box, ORR_OK), COMMANDS[i].answer);
        T_TRUE(maps(box) != before);
        box_free(box);
    }
}

/* A command whose change is refused changes nothing, and gets an error. */
static void
test_a_refused_command_gets_an_error(void)
{
    for (size_t i = 0; i < G_N_ELEMENTS(COMMANDS); i++) {
        uint64_t before = 0;
        Box *box = begin(&COMMANDS[i], &before);

        T_STR_EQ(late_decide(box, ORR_REFUSED), "-" ORR_ERROR_MAP_REFUSED "\r\n");
        T_EQ(maps(box), before);
        box_free(box);
    }
}

/* If no decision comes, nothing changes, and the error says that the result is unknown. */
static void
test_an_undecided_command_gets_an_error(void)
{
    for (size_t i = 0; i < G_N_ELEMENTS(COMMANDS); i++) {
        uint64_t before = 0;
        Box *box = begin(&COMMANDS[i], &before);

        box_run(box, 20 * SECOND);

        T_STR_EQ(box->reply->str, "-" ORR_ERROR_MAP_UNDECIDED "\r\n");
        T_EQ(maps(box), before);
        box_free(box);
    }
}

/* A transaction cannot wait, and says so. */
static void
test_a_transaction_gets_no_early_ok(void)
{
    Box *box = rig();

    late_begin(box, SOURCE);

    T_TRUE(strstr(order(box, SOURCE, "MULTI\r\nCLUSTER DELSLOTS 1\r\nEXEC"),
                  "*1\r\n-ERR The change is proposed") != NULL);
    box_free(box);
}

/* A transaction gives a slot away only when the replicas know that it leaves. */
static void
test_a_transaction_gives_no_slot_in_secret(void)
{
    static const char GIVE[] = "MULTI\r\nCLUSTER SETSLOT " SLOT " NODE @1\r\nEXEC";
    Box *box = rig();

    T_TRUE(strstr(order(box, SOURCE, GIVE), "*1\r\n-TRYAGAIN The target") != NULL);
    box_run(box, SECOND);
    T_TRUE(strstr(order(box, SOURCE, GIVE), "*1\r\n-TRYAGAIN The replicas") != NULL);
    box_run(box, SECOND);
    T_EQ(box_owner(box, SLOT_NUMBER), SOURCE);

    T_TRUE(strstr(order(box, SOURCE, GIVE), "*1\r\n+OK") != NULL);
    box_run(box, SECOND);
    T_EQ(box_owner(box, SLOT_NUMBER), TARGET);
    box_free(box);
}

/* With a short node timeout, SETSLOT NODE still blames the missing decision, not the owner. */
static void
test_a_short_timeout_names_the_decision(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = NULL;

    settings.node_timeout_ns = SECOND;
    box = box_new(3, 0, &settings);
    box_boot_all(box);
    box_run(box, 5 * SECOND);
    late_begin(box, TARGET);

    T_STR_EQ(setslot(box, TARGET, "NODE", TARGET), "-" ORR_ERROR_MAP_UNDECIDED "\r\n");
    box_free(box);
}

/* CLUSTER RESET ends the wait of a command. */
static void
test_a_reset_answers_waiting_commands(void)
{
    Box *box = strangers();

    late_begin(box, 0);
    late_command(box, 0, "CLUSTER ADDSLOTS 1");
    (void)box_command(box, 0, "CLUSTER RESET");
    box_run(box, SECOND);

    T_TRUE(strstr(box->reply->str, "-ERR this node has left the cluster") != NULL);
    (void)late_decide(box, ORR_OK);
    T_EQ(orr_slotmap_uncovered(box->nodes[0].node->context.slotmap), ORR_SLOT_COUNT);
    box_free(box);
}

/* A replica that was elected while its REPLICATE waited keeps its shard and its keys. */
static void
test_an_outdated_change_is_refused(void)
{
    Box *box = rig();
    g_autofree char *line = with_ids(box, "CLUSTER REPLICATE @1");

    set_keys(box, 3);
    late_begin(box, SOURCE_REPLICA);
    late_command(box, SOURCE_REPLICA, line);
    box_kill(box, SOURCE);
    box_run(box, 3 * SECOND);
    T_EQ(box_owner(box, SLOT_NUMBER), SOURCE_REPLICA);

    T_STR_EQ(late_decide(box, ORR_OK), "-" ORR_ERROR_MAP_REFUSED "\r\n");
    T_STR_EQ(ask(box, SOURCE_REPLICA, "DBSIZE"), ":3\r\n");
    box_free(box);
}

/* Changes for which no client waits */

/* A node that was met stays a stranger until its admission is decided. */
static void
test_a_stranger_joins_when_it_is_decided(void)
{
    Box *box = strangers();

    late_begin(box, 1);
    T_STR_EQ(ask(box, 0, "CLUSTER MEET 10.0.0.2 7000 17000"), OK);
    box_run(box, 3 * SECOND);
    T_EQ(late.undecided.length, 1);
    T_EQ(late_next(), ORR_MAP_JOIN);
    T_EQ(box_view(box, 1).member_count, 1);

    (void)late_decide(box, ORR_OK);
    box_run(box, 3 * SECOND);
    T_EQ(box_view(box, 0).member_count, 2);
    T_EQ(box_view(box, 1).member_count, 2);
    box_free(box);
}

/* A planned failover has no winner before the replica's bid is decided. */
static void
test_a_failover_waits_for_the_decision(void)
{
    Box *box = rig();
    uint64_t before = maps(box);

    late_begin(box, SOURCE_REPLICA);
    T_STR_EQ(ask(box, SOURCE_REPLICA, "CLUSTER FAILOVER"), OK); /* it has begun, as in Redis */
    box_run(box, SECOND);
    T_EQ(late_next(), ORR_MAP_PRIMARY);
    T_EQ(maps(box), before);

    (void)late_decide(box, ORR_OK);
    T_EQ(box_owner(box, SLOT_NUMBER), SOURCE_REPLICA);
    box_free(box);
}

static const OrrRangeView *
newest_move(const Box *box, size_t index)
{
    const OrrRangeView *view = orr_node_range_move(box->nodes[index].node, 0);

    g_assert(view != NULL);
    return view;
}

/* The source has begun a move of ranges, and has proposed to open it. */
static Box *
begin_range(void)
{
    Box *box = rig();
    uint64_t before = maps(box);

    set_keys(box, 10);
    late_begin(box, SOURCE);
    T_STR_EQ(order(box, SOURCE, "CLUSTER MIGRATESLOTS SLOTSRANGE 3000 4000 NODE @1"), OK);
    box_run(box, 3 * SECOND);
    T_EQ(late_next(), ORR_MAP_MOVE_OPEN);
    T_EQ(maps(box), before);
    T_TRUE(orr_node_range_move(box->nodes[TARGET].node, 0) == NULL);
    return box;
}

/* A move of ranges that is not opened in time fails, and says why. If it is opened after all,
 * the source proposes to abort it. */
static void
test_an_unopened_range_fails(void)
{
    Box *box = begin_range();

    box_run(box, 5 * SECOND);

    T_EQ(newest_move(box, SOURCE)->state, ORR_RANGE_FAILED);
    T_TRUE(strstr(newest_move(box, SOURCE)->message, "did not decide in time") != NULL);
    (void)late_decide(box, ORR_OK);
    T_EQ(late_next(), ORR_MAP_MOVE_ABORT);
    box_free(box);
}

/* No timer ends the wait for a commit: neither shard serves the slots until it is decided. */
static void
test_a_range_waits_for_its_commit(void)
{
    Box *box = begin_range();

    (void)late_decide(box, ORR_OK);
    T_EQ(late_next(), ORR_MAP_MOVE_COMMIT);
    box_run(box, 30 * SECOND);
    T_EQ(box_owner(box, SLOT_NUMBER), -1);

    (void)late_decide(box, ORR_OK);
    T_EQ(box_owner(box, SLOT_NUMBER), TARGET);
    T_STR_EQ(ask(box, TARGET, "DBSIZE"), ":10\r\n");
    T_EQ(newest_move(box, SOURCE)->state, ORR_RANGE_DONE);
    box_free(box);
}

/* After a refused commit the source serves again, and the move ends when its abort is decided.
 */
static void
test_a_range_waits_for_its_abort(void)
{
    Box *box = begin_range();

    (void)late_decide(box, ORR_OK);
    (void)late_decide(box, ORR_REFUSED);
    T_EQ(late_next(), ORR_MAP_MOVE_ABORT);
    T_STR_EQ(ask(box, SOURCE, "SET {b}new 1"), OK);
    box_run(box, 20 * SECOND);
    T_TRUE(newest_move(box, SOURCE)->state < ORR_RANGE_CLEANING);

    (void)late_decide(box, ORR_OK);
    T_EQ(newest_move(box, SOURCE)->state, ORR_RANGE_FAILED);
    T_STR_EQ(ask(box, SOURCE, "DBSIZE"), ":11\r\n");
    T_EQ(orr_keyspace_count_slot(box->nodes[TARGET].node->keyspace, SLOT_NUMBER), 0);
    box_free(box);
}

/* A cache gets a slot back when both its request and the heir's commit are decided. */
static void
test_a_cache_waits_for_the_decisions(void)
{
    for (int at_heir = 0; at_heir < 2; at_heir++) {
        Box *box = with_a_cache_that_returns();
        int heir = box_owner(box, SLOT_NUMBER);

        late_begin(box, at_heir ? (size_t)heir : SOURCE);
        box_run(box, 20 * SECOND);
        T_EQ(late_next(), at_heir ? ORR_MAP_MOVE_COMMIT : ORR_MAP_MOVE_OPEN);
        T_TRUE(orr_slotmap_owns(box->nodes[SOURCE].node->context.slotmap, SLOT_NUMBER,
                                &box->nodes[heir].config.shard));

        for (int i = 0; i < 10 && late.undecided.length > 0; i++) {
            (void)late_decide(box, ORR_OK);
        }
        T_EQ(box_owner(box, SLOT_NUMBER), SOURCE);
        box_free(box);
    }
}

static size_t
count_lww(const Box *box)
{
    size_t count = 0;

    for (size_t i = 0; i < box->count; i++) {
        count += orr_node_lww(box->nodes[i].node) != NULL;
    }
    return count;
}

/* A shard changes its kind of replication, in either direction, when the era is decided. Until
 * then it serves as before, and INFO says what it waits for. */
static void
test_an_era_waits_for_the_decision(void)
{
    Box *box = rig();
    const size_t shard[] = {SOURCE, SOURCE_REPLICA};

    late_begin(box, SOURCE);
    for (int lww = 1; lww >= 0; lww--) {
        for (size_t i = 0; i < G_N_ELEMENTS(shard); i++) {
            OrrSettings *settings = &box->nodes[shard[i]].config.settings;
            OrrEvent event = {.type = ORR_EVENT_SETTINGS, .settings = settings};

            settings->active_replica = lww;
            T_EQ(box_event(box, shard[i], &event), ORR_OK);
        }
        box_run(box, 3 * SECOND);
        T_EQ(late_next(), ORR_MAP_ERA);
        (void)late_decide(box, ORR_REFUSED);
        box_run(box, 10 * SECOND);
        T_EQ(count_lww(box), lww ? 0 : 2);
        T_STR_EQ(ask(box, SOURCE, "SET {b} 1"), OK);
        T_TRUE(strstr(ask(box, SOURCE, "INFO"), "the cluster has not agreed") != NULL);

        while (late.undecided.length > 0) {
            (void)late_decide(box, ORR_OK);
        }
        T_EQ(count_lww(box), lww ? 2 : 0);
        T_STR_EQ(ask(box, SOURCE, "GET {b}"), "$1\r\n1\r\n");
    }
    box_free(box);
}

/* News and the kind's own decisions */

static bool
is_replica(const OrrMembers *members, const OrrMember *voter, const void *context)
{
    (void)members;
    (void)context;
    return !orr_member_is_primary(voter);
}

/* Makes the three replicas the voters of all nodes. With `joint` the primaries count too. */
static void
name_replicas(Box *box, bool joint)
{
    OrrId ids[6];
    OrrMapChange change = {.type = ORR_MAP_VOTERS, .voters = {ids + 3, 3, ids, joint ? 3 : 0}};

    for (size_t i = 0; i < G_N_ELEMENTS(ids); i++) {
        ids[i] = box->nodes[i].config.id;
    }
    for (size_t i = 0; i < box->count; i++) {
        T_EQ(orr_map_apply(box->nodes[i].node, &change, NULL), ORR_MERGE_CHANGED);
    }
}

/* If the kind names the voters, only the kind changes them or ends a joint change, and their
 * majority finds that a node has failed. */
static void
test_the_kind_names_the_voters(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = NULL;
    OrrMembers *members = NULL;

    settings.coordination = ORR_COORDINATION_LOWEST_ID; /* it needs no leases from them */
    box = rig_of(&settings, 1);
    members = box->nodes[SOURCE].node->context.members;
    name_replicas(box, true);
    T_STR_EQ(ask(box, OTHER, "CLUSTER FLUSHSLOTS"), OK);
    box_run(box, 20 * SECOND);
    T_FALSE(orr_members_agree(members, is_replica, NULL));

    name_replicas(box, false);
    T_STR_EQ(ask(box, TARGET, "CLUSTER FLUSHSLOTS"), OK);
    box_run(box, SECOND);
    T_TRUE(orr_members_agree(members, is_replica, NULL));
    T_EQ(orr_members_electors(members), 3);
    T_FALSE(orr_members_is_voter(members, members->self));
    box->nodes[SOURCE].silent = true;
    box_run(box, 20 * SECOND);
    members = box->nodes[TARGET].node->context.members;
    T_EQ(orr_members_find(members, &box->nodes[SOURCE].config.id)->state, ORR_MEMBER_FAILED);
    box_free(box);
}

static OrrMerge
ignore(OrrNode *node, const OrrMapChange *news, OrrEffects *out)
{
    (void)node;
    (void)news;
    (void)out;
    return ORR_MERGE_KNOWN;
}

/* If the kind ignores gossip, no change at other nodes reaches this node's map. */
static void
test_gossip_changes_nothing_by_itself(void)
{
    Box *box = rig();
    const OrrContext *deaf = &box->nodes[5].node->context;
    uint64_t members = orr_members_digest(deaf->members);
    uint64_t slots = orr_slotmap_digest(deaf->slotmap);
    uint64_t epoch = deaf->current_epoch;

    late_begin(box, 5);
    late.kind.hear = ignore;
    T_STR_EQ(order(box, SOURCE, "CLUSTER SETSLOT " SLOT " NODE @1"), OK);
    T_STR_EQ(order(box, SOURCE, "CLUSTER FORGET @4"), OK);
    T_STR_EQ(order(box, SOURCE_REPLICA, "CLUSTER FAILOVER"), OK);
    box_run(box, 3 * SECOND);

    T_EQ(orr_members_digest(deaf->members), members);
    T_EQ(orr_slotmap_digest(deaf->slotmap), slots);
    T_EQ(deaf->current_epoch, epoch);
    late.kind.hear = late.real->hear;
    box_run(box, 10 * SECOND);
    T_TRUE(orr_members_digest(deaf->members) != members);
    T_TRUE(orr_slotmap_digest(deaf->slotmap) != slots);
    T_TRUE(deaf->current_epoch > epoch);
    box_free(box);
}

static void
apply_first(OrrNode *node, OrrEffects *out)
{
    const LateProposal *first = g_queue_peek_head(&late.undecided);

    late.real->time(node, out);
    (void)orr_map_apply(node, &first->change, out);
    if (node == late.node) {
        orr_map_answer(node, &first->change, NULL);
    }
}

/* As a log would, this passes the oldest proposal to every node. */
static void
apply_everywhere(Box *box)
{
    late.kind.time = apply_first;
    for (size_t i = 0; i < box->count; i++) {
        T_EQ(box_event(box, i, &(OrrEvent){.type = ORR_EVENT_TIME}), ORR_OK);
    }
    late.kind.time = late_time;
    late_free(g_queue_pop_head(&late.undecided));
    box_run(box, SECOND);
}

/* A decided change needs nothing but itself: all nodes that apply it get the same map, without
 * any gossip. */
static void
test_all_nodes_can_apply_a_change(void)
{
    static const char *const LINES[] = {"CLUSTER REPLICATE @1", "CLUSTER FORGET @5",
                                        ("CLUSTER ADDSLOTS " SLOT)};
    Box *box = rig();
    const OrrContext *first = &box->nodes[0].node->context;

    T_STR_EQ(ask(box, SOURCE, "CLUSTER DELSLOTS " SLOT), OK);
    box_run(box, 3 * SECOND);
    late_begin(box, SOURCE_REPLICA);
    late.kind.hear = ignore;
    for (size_t i = 0; i < box->count; i++) {
        box->nodes[i].node->coordinator = &late.kind;
    }

    for (size_t k = 0; k < G_N_ELEMENTS(LINES); k++) {
        g_autofree char *line = with_ids(box, LINES[k]);
        size_t asked = k < 2 ? SOURCE_REPLICA : TARGET; /* Only a primary adds slots. */

        late.node = box->nodes[asked].node;
        late_command(box, asked, line);
        apply_everywhere(box);
        T_STR_EQ(box->reply->str, OK);
    }

    for (size_t i = 1; i < box->count; i++) {
        const OrrContext *other = &box->nodes[i].node->context;

        T_EQ(orr_members_digest(other->members), orr_members_digest(first->members));
        T_EQ(orr_slotmap_digest(other->slotmap), orr_slotmap_digest(first->slotmap));
    }
    T_EQ(first->members->counting, box->count - 1);
    T_EQ(box_owner(box, SLOT_NUMBER), TARGET);
    box_free(box);
}

static const Test tests[] = {
    TEST(test_a_command_waits_for_the_decision),
    TEST(test_a_refused_command_gets_an_error),
    TEST(test_an_undecided_command_gets_an_error),
    TEST(test_a_transaction_gets_no_early_ok),
    TEST(test_a_transaction_gives_no_slot_in_secret),
    TEST(test_a_short_timeout_names_the_decision),
    TEST(test_a_reset_answers_waiting_commands),
    TEST(test_an_outdated_change_is_refused),
    TEST(test_a_stranger_joins_when_it_is_decided),
    TEST(test_a_failover_waits_for_the_decision),
    TEST(test_an_unopened_range_fails),
    TEST(test_a_range_waits_for_its_commit),
    TEST(test_a_range_waits_for_its_abort),
    TEST(test_a_cache_waits_for_the_decisions),
    TEST(test_an_era_waits_for_the_decision),
    TEST(test_the_kind_names_the_voters),
    TEST(test_gossip_changes_nothing_by_itself),
    TEST(test_all_nodes_can_apply_a_change),
};

T_MAIN("proposals", tests)
