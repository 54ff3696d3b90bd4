/* Nodes under a kind of coordination that decides about slots later, or never, as a consensus
 * log would; and moves that are ordered without a client. */
#include "late_kind.h"
#include "move_rig.h"

#include "node/moves/migrate.h"

static void
name_target_as_owner(Box *box, size_t index)
{
    char line[96] = "CLUSTER SETSLOT " SLOT " NODE ";
    OrrId id = box_view(box, TARGET).id;

    orr_id_format(&id, line + strlen(line));
    late_command(box, index, line);
}

/* How many nodes have the shard of this one as the slot's owner. */
static size_t
believers(Box *box, size_t owner)
{
    const OrrId *shard = &orr_node_self(box->nodes[owner].node)->shard->id;
    size_t count = 0;

    for (size_t i = 0; i < box->count; i++) {
        count += orr_slotmap_owns(box->nodes[i].node->context.slotmap, SLOT_NUMBER, shard);
    }
    return count;
}

/* No node sees a change of slots before it is decided, and the operator is answered then. */
static void
test_a_claim_takes_effect_when_it_is_decided(void)
{
    Box *box = rig();

    late_begin(box, SOURCE);
    late_command(box, SOURCE, "CLUSTER DELSLOTS " SLOT);
    T_EQ(believers(box, SOURCE), box->count);
    T_STR_EQ(late_decide(box, ORR_OK), "+OK\r\n");
    T_EQ(believers(box, SOURCE), 0);

    late_command(box, SOURCE, "CLUSTER ADDSLOTS " SLOT);
    T_EQ(believers(box, SOURCE), 0);
    T_STR_EQ(late_decide(box, ORR_OK), "+OK\r\n");
    T_EQ(believers(box, SOURCE), box->count);
    box_free(box);
}

/* A refused claim changes nothing, and the operator gets an error. */
static void
test_a_refused_claim_changes_nothing(void)
{
    Box *box = rig();

    late_begin(box, SOURCE);
    name_target_as_owner(box, SOURCE);

    T_STR_EQ(late_decide(box, ORR_REFUSED), "-" ORR_ERROR_MAP_REFUSED "\r\n");
    T_EQ(believers(box, SOURCE), box->count);
    T_STR_EQ(ask(box, SOURCE, "SET {b} 1"), "+OK\r\n");
    box_free(box);
}

/* An empty slot that is offered to another shard takes no write that would leave with it. */
static void
test_an_offered_slot_stays_empty(void)
{
    Box *box = rig();

    late_begin(box, SOURCE);
    name_target_as_owner(box, SOURCE);

    T_TRUE(g_str_has_prefix(ask(box, SOURCE, "SET {b} 1"), "-TRYAGAIN"));
    T_STR_EQ(ask(box, SOURCE, "SET f 1"), "+OK\r\n");
    (void)late_decide(box, ORR_OK);
    T_STR_EQ(ask(box, TARGET, "SET {b} 1"), "+OK\r\n");
    box_free(box);
}

/* Without a decision the operator gets an error. The offered slot still takes no write, because
 * the decision may yet come. */
static void
test_an_undecided_claim_holds_its_slot(void)
{
    Box *box = rig();

    late_begin(box, SOURCE);
    name_target_as_owner(box, SOURCE);
    box_run(box, 6 * ORR_NS_PER_S);

    T_STR_EQ(box->reply->str, "-" ORR_ERROR_MAP_UNDECIDED "\r\n");
    T_EQ(believers(box, SOURCE), box->count);
    T_TRUE(g_str_has_prefix(ask(box, SOURCE, "SET {b} 1"), "-TRYAGAIN"));
    T_STR_EQ(ask(box, SOURCE, "CLUSTER DELSLOTS " SLOT), "-" ORR_ERROR_MAP_BUSY "\r\n");
    (void)late_decide(box, ORR_OK);
    T_EQ(believers(box, TARGET), box->count);
    box_free(box);
}

/* A move of a slot ends when the source's claim is decided, also after a refusal. */
static void
test_a_move_waits_for_the_decision(void)
{
    Box *box = rig();

    set_keys(box, 1);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0"), "+OK\r\n");
    late_begin(box, SOURCE);
    name_target_as_owner(box, TARGET);
    T_STR_EQ(late_decide(box, ORR_REFUSED), "");
    box_run(box, ORR_NS_PER_S);
    T_EQ(believers(box, SOURCE), box->count);

    T_STR_EQ(late_decide(box, ORR_OK), "+OK\r\n");
    T_EQ(believers(box, TARGET), box->count);
    T_STR_EQ(ask(box, TARGET, "GET {b}0"), "$6\r\nvalue0\r\n");
    box_free(box);
}

/* A claim to a free slot is refused if another shard got the slot before the decision. */
static void
test_an_outdated_claim_is_refused(void)
{
    Box *box = rig();

    T_STR_EQ(ask(box, SOURCE, "CLUSTER DELSLOTS " SLOT), "+OK\r\n");
    box_run(box, ORR_NS_PER_S);
    late_begin(box, TARGET);
    name_target_as_owner(box, TARGET);
    box_run(box, 3 * ORR_NS_PER_S);
    T_STR_EQ(ask(box, OTHER, "CLUSTER ADDSLOTS " SLOT), "+OK\r\n");
    box_run(box, ORR_NS_PER_S);

    (void)late_decide(box, ORR_OK);
    T_EQ(believers(box, OTHER), box->count);
    box_free(box);
}

static uint64_t tickets_done;

static void
on_moved(OrrNode *node, uint64_t ticket, const char *error)
{
    (void)node;
    T_TRUE(error == NULL);
    tickets_done += ticket;
}

/* A part of the node can have a key moved, and is told once when it has arrived. */
static void
test_a_key_moves_without_a_client(void)
{
    Box *box = rig();
    OrrNode *node = box->nodes[SOURCE].node;
    OrrId target = box_view(box, TARGET).id;
    OrrBytes key = orr_bytes_of_string("{b}0");
    OrrMigrate order = {.receipt = {on_moved, 7},
                        .target = orr_members_find(node->context.members, &target),
                        .timeout_ns = 5 * ORR_NS_PER_S,
                        .keys = &key,
                        .key_count = 1};
    OrrEffects *out = orr_effects_new();

    set_keys(box, 1);
    open_slot(box);
    T_EQ(orr_node_migrate(node, &order, out), ORR_MIGRATE_BEGUN);
    for (size_t i = 0; i < orr_effects_count(out); i++) {
        OrrEffect effect = orr_effects_get(out, i);

        if (effect.type == ORR_EFFECT_SEND) {
            OrrEvent event = {.type = ORR_EVENT_RECEIVED};

            event.received.from = box->nodes[SOURCE].address;
            event.received.frame = effect.send.frame;
            T_EQ(box_event(box, TARGET, &event), ORR_OK);
        }
    }
    box_run(box, 2 * ORR_NS_PER_S);

    T_EQ(tickets_done, 7);
    T_STR_EQ(asking(box, TARGET, "GET {b}0"), "$6\r\nvalue0\r\n");
    orr_effects_free(out);
    box_free(box);
}

static void
test_a_minority_changes_no_slot(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);

    T_STR_EQ(ask(box, SOURCE, "CLUSTER DELSLOTS 0"), "+OK\r\n");
    box_run(box, ORR_NS_PER_S);
    box_cut(box, SOURCE, TARGET, true);
    box_cut(box, SOURCE, OTHER, true);
    box_run(box, 10 * ORR_NS_PER_S);

    T_TRUE(g_str_has_prefix(ask(box, SOURCE, "CLUSTER ADDSLOTS 0"), "-NOQUORUM"));
    T_TRUE(g_str_has_prefix(ask(box, SOURCE, "CLUSTER DELSLOTS " SLOT), "-NOQUORUM"));
    T_EQ(believers(box, SOURCE), box->count);
    T_STR_EQ(ask(box, TARGET, "CLUSTER ADDSLOTS 0"), "+OK\r\n");
    box_free(box);
}

/* The new owner stays down, so only the voter can tell the previous one. */
static void
test_a_voter_remembers_an_added_slot(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);

    T_STR_EQ(ask(box, SOURCE, "SET {b} old"), "+OK\r\n");
    box_kill(box, SOURCE);
    box_run(box, 30 * ORR_NS_PER_S);
    T_STR_EQ(ask(box, TARGET, "CLUSTER DELSLOTS " SLOT), "+OK\r\n");
    T_STR_EQ(ask(box, TARGET, "CLUSTER ADDSLOTS " SLOT), "+OK\r\n");
    T_STR_EQ(ask(box, TARGET, "SET {b} new"), "+OK\r\n");
    box_cut_power(box, TARGET);
    box_cut_power(box, OTHER);

    box_boot(box, OTHER);
    box_boot(box, SOURCE);
    box_run(box, 20 * ORR_NS_PER_S);
    T_TRUE(ask(box, SOURCE, "GET {b}")[0] == '-');
    box_free(box);
}

static void
test_a_voter_remembers_an_heir(void)
{
    OrrSettings settings = orr_settings_default();
    size_t heir;
    Box *box;

    settings.replication = ORR_REPLICATION_CACHE;
    box = rig_of(&settings, 0);
    T_STR_EQ(ask(box, SOURCE, "SET {b} old"), "+OK\r\n");
    box_run(box, 30 * ORR_NS_PER_S);
    box_kill(box, SOURCE);
    for (heir = TARGET; box->now_ns < 100 * ORR_NS_PER_S; heir = TARGET + OTHER - heir) {
        box_run(box, 10 * ORR_NS_PER_MS);
        if (strcmp(ask(box, heir, "SET {b} new"), "+OK\r\n") == 0) {
            break;
        }
    }
    T_STR_EQ(ask(box, heir, "GET {b}"), "$3\r\nnew\r\n");
    box_kill(box, TARGET);
    box_kill(box, OTHER);

    box_boot(box, TARGET + OTHER - heir);
    box_boot(box, SOURCE);
    for (int i = 0; i < 100; i++) {
        box_run(box, 100 * ORR_NS_PER_MS);
        T_TRUE(strstr(ask(box, SOURCE, "GET {b}"), "old") == NULL);
    }
    box_free(box);
}

static const Test tests[] = {
    TEST(test_a_voter_remembers_an_heir),
    TEST(test_a_voter_remembers_an_added_slot),
    TEST(test_a_minority_changes_no_slot),
    TEST(test_a_claim_takes_effect_when_it_is_decided),
    TEST(test_a_refused_claim_changes_nothing),
    TEST(test_an_offered_slot_stays_empty),
    TEST(test_an_undecided_claim_holds_its_slot),
    TEST(test_a_move_waits_for_the_decision),
    TEST(test_an_outdated_claim_is_refused),
    TEST(test_a_key_moves_without_a_client),
};

T_MAIN("claims", tests)
