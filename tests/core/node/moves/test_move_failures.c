/* Who dies, restarts or is replaced while a slot moves, and what became of the slot. */
#include "move_rig.h"

/* Until that node serves the slot, and not a moment longer. */
static void
wait_for_owner(Box *box, int owner)
{
    for (int i = 0; i < 10000 && box_owner(box, SLOT_NUMBER) != owner; i++) {
        box_run(box, ORR_NS_PER_MS);
    }
    T_REQUIRE(box_owner(box, SLOT_NUMBER) == owner);
}

/* Who gave slots away long after it last wrote down what others own, and starts again, does not
 * think that they are its own. */
static void
test_what_was_given_away_stays_away(void)
{
    Box *box = rig();

    box_run(box, 20 * ORR_NS_PER_S);
    open_slot(box);
    T_STR_EQ(setslot(box, TARGET, "NODE", TARGET), "+OK\r\n");
    box_run(box, 100 * ORR_NS_PER_MS);
    box_kill(box, SOURCE);
    box_boot(box, SOURCE);
    box_run(box, 3 * ORR_NS_PER_S);

    T_EQ(box_owner(box, SLOT_NUMBER), TARGET);
    T_EQ(box_trace_count(box, "slots-lost"), 0);
    box_free(box);
}

/* A target that dies half-way: writes to the key wait until its successor has thrown away what
 * had come, and all of it goes there once more. */
static void
test_a_transfer_begins_anew_at_the_successor(void)
{
    Box *box = rig();

    fill_hash(box, 4000);
    open_slot(box);
    {
        char line[200];
        char ip[ORR_ADDRESS_TEXT_SIZE];

        orr_address_format_ip(&box->nodes[TARGET].address, ip);
        snprintf(line, sizeof line, "MIGRATE %s %u {b}h 0 1000", ip,
                 box->nodes[TARGET].address.port);
        (void)box_command(box, SOURCE, line);
    }
    box_run(box, 3 * ORR_NS_PER_MS);
    T_TRUE(box_view(box, TARGET).key_count == 1); /* a part of it */
    box_kill(box, TARGET);
    T_STR_EQ(ask(box, SOURCE, "HLEN {b}h"), ":4000\r\n");
    T_STR_EQ(ask(box, SOURCE, "HSET {b}h field0 newer"), "+OK\r\n-ASK 3300 10.0.0.5:7000\r\n");
    T_EQ(box_owner(box, 6000), TARGET_REPLICA);
    T_STR_EQ(asking(box, TARGET_REPLICA, "HLEN {b}h"), ":4000\r\n");
    T_EQ(box_view(box, SOURCE_REPLICA).key_count, 0);
    box_free(box);
}

/* A primary counts on from where the one before it had come, is killed, and has forgotten how
 * far that was: its replica, who has not, learns of slots that it opens all the same. */
static void
test_a_replica_learns_of_slots_after_a_restart(void)
{
    Box *box = rig();

    for (int i = 0; i < 3; i++) {
        box_kill(box, SOURCE);
        box_boot(box, SOURCE);
        box_run(box, ORR_NS_PER_S);
    }
    open_slot(box);
    T_STR_EQ(ask(box, SOURCE_REPLICA, "CLUSTER FAILOVER"), "+OK\r\n");
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(setslot(box, SOURCE_REPLICA, "STABLE", -1), "+OK\r\n");
    box_kill(box, SOURCE_REPLICA);
    box_boot(box, SOURCE_REPLICA);
    box_run(box, ORR_NS_PER_S);

    T_EQ(box_owner(box, SLOT_NUMBER), SOURCE_REPLICA);
    T_STR_EQ(setslot(box, SOURCE_REPLICA, "MIGRATING", TARGET), "+OK\r\n");
    box_free(box);
}

/* A slot goes there, back, and there again, and its target is killed meanwhile. What it
 * remembers of its slots may be old news, by which it owns that one; it still knows that it
 * imports it, and keeps what has come. */
static void
test_a_target_remembers_what_it_imports(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);

    for (int i = 0; i < 2; i++) {
        size_t from = i == 0 ? SOURCE : TARGET;
        size_t to = i == 0 ? TARGET : SOURCE;

        T_STR_EQ(setslot(box, to, "IMPORTING", (int)from), "+OK\r\n");
        T_STR_EQ(setslot(box, from, "MIGRATING", (int)to), "+OK\r\n");
        T_STR_EQ(setslot(box, to, "NODE", (int)to), "+OK\r\n");
    }
    set_keys(box, 2);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0"), "+OK\r\n");
    box_kill(box, TARGET);
    box_boot(box, TARGET);
    box_run(box, 3 * ORR_NS_PER_S);

    T_STR_EQ(asking(box, TARGET, "GET {b}0"), "$6\r\nvalue0\r\n");
    T_STR_EQ(migrate(box, "{b}1"), "+OK\r\n");
    T_STR_EQ(setslot(box, TARGET, "NODE", TARGET), "+OK\r\n");
    T_STR_EQ(ask(box, TARGET, "GET {b}0"), "$6\r\nvalue0\r\n");
    box_free(box);
}

/* A target that dies half-way, and nobody takes its place: the source serves the key again,
 * also who writes to it. What the target finds when it returns is thrown away, and was never
 * there. */
static void
test_a_dead_target_keeps_nobody_waiting(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);
    g_autofree char *line = migrate_line(box, "{b}h {b}k");

    fill_hash(box, 4000);
    T_STR_EQ(ask(box, SOURCE, "SET {b}k 1"), "+OK\r\n");
    open_slot(box);
    (void)box_command(box, SOURCE, line);
    box_run(box, 3 * ORR_NS_PER_MS);
    T_EQ(box_view(box, TARGET).key_count, 1); /* a part of it */
    box_kill(box, TARGET);
    box_run(box,
            11 * ORR_NS_PER_S); /* two node timeouts, and the time to see that it is dead */

    T_STR_EQ(ask(box, SOURCE, "HSET {b}h field0 newer"), ":0\r\n");
    T_STR_EQ(ask(box, SOURCE, "DEL {b}h"), ":1\r\n");
    box_boot(box, TARGET);
    box_run(box, 3 * ORR_NS_PER_S);
    T_STR_EQ(asking(box, TARGET, "EXISTS {b}h"), ":0\r\n");
    T_STR_EQ(migrate(box, "{b}h {b}k"), "+OK\r\n");
    T_STR_EQ(asking(box, TARGET, "GET {b}k"), "$1\r\n1\r\n");
    box_free(box);
}

/* The same, and the key is to go there at once when the target is back. */
static void
test_a_key_goes_to_a_target_that_was_dead(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);
    g_autofree char *line = migrate_line(box, "{b}h");

    fill_hash(box, 4000);
    open_slot(box);
    (void)box_command(box, SOURCE, line);
    box_run(box, 3 * ORR_NS_PER_MS);
    box_kill(box, TARGET);
    box_run(box, 11 * ORR_NS_PER_S);
    T_STR_EQ(ask(box, SOURCE, "HSET {b}h field0 newer"), ":0\r\n");

    T_STR_EQ(migrate(box, "{b}h"), "-IOERR error or timeout writing to target instance\r\n");
    (void)box_command(box, SOURCE, line);
    box_boot(box, TARGET);
    box_run(box, 4 * ORR_NS_PER_S);
    T_STR_EQ(box->reply->str, "+OK\r\n");
    T_STR_EQ(asking(box, TARGET, "HGET {b}h field0"), "$5\r\nnewer\r\n");
    T_STR_EQ(asking(box, TARGET, "HLEN {b}h"), ":4000\r\n");
    box_free(box);
}

/* A target that dies after it has everything: its successor knows that it imports, and what. */
static void
test_the_successor_of_a_target_goes_on(void)
{
    Box *box = rig();

    set_keys(box, 3);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0 {b}1"), "+OK\r\n");
    box_kill(box, TARGET);
    box_run(box, 3 * ORR_NS_PER_S);

    T_TRUE(strncmp(ask(box, SOURCE, "GET {b}1"), "-ASK 3300 ", 10) == 0);
    T_STR_EQ(asking(box, TARGET_REPLICA, "GET {b}1"), "$6\r\nvalue1\r\n");
    T_STR_EQ(ask(box, SOURCE, "GET {b}2"), "$6\r\nvalue2\r\n");
    box_free(box);
}

/* A source that dies: its successor knows what has gone, and what has not. */
static void
test_the_successor_of_a_source_goes_on(void)
{
    Box *box = rig();

    set_keys(box, 3);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0 {b}1"), "+OK\r\n");
    box_kill(box, SOURCE);
    box_run(box, 3 * ORR_NS_PER_S);

    T_EQ(box_owner(box, SLOT_NUMBER), SOURCE_REPLICA);
    T_TRUE(strncmp(ask(box, SOURCE_REPLICA, "GET {b}1"), "-ASK 3300 ", 10) == 0);
    T_STR_EQ(ask(box, SOURCE_REPLICA, "GET {b}2"), "$6\r\nvalue2\r\n");
    T_STR_EQ(asking(box, TARGET, "GET {b}1"), "$6\r\nvalue1\r\n");
    box_free(box);
}

/* A successor knows from its first answer on what is on the move, though its own replica does
 * not hear it: of a key that has gone it never says that there is none. */
static void
test_the_successor_knows_at_once(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 2);
    size_t second = SOURCE_REPLICA + 3;
    int owner = -1;

    set_keys(box, 3);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0 {b}1"), "+OK\r\n");
    box_cut(box, SOURCE_REPLICA, second, true);
    box_kill(box, SOURCE);
    for (int i = 0; i < 3000 && owner < 0; i++) {
        box_run(box, ORR_NS_PER_MS);
        owner = box_owner(box, SLOT_NUMBER);
    }

    T_REQUIRE(owner == SOURCE_REPLICA || owner == (int)second);
    T_TRUE(strncmp(ask(box, (size_t)owner, "GET {b}1"), "-ASK 3300 ", 10) == 0);
    T_STR_EQ(ask(box, (size_t)owner, "GET {b}2"), "$6\r\nvalue2\r\n");
    box_free(box);
}

/* The slot taken, the taker dead before anybody heard: his replica knows that it owns it. */
static void
test_ownership_outlives_its_first_owner(void)
{
    Box *box = rig();

    set_keys(box, 2);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0 {b}1"), "+OK\r\n");
    T_STR_EQ(setslot(box, TARGET, "NODE", TARGET), "+OK\r\n");
    box_kill(box, TARGET);
    box_run(box, 3 * ORR_NS_PER_S);

    T_EQ(box_owner(box, SLOT_NUMBER), TARGET_REPLICA);
    T_STR_EQ(ask(box, TARGET_REPLICA, "GET {b}1"), "$6\r\nvalue1\r\n");
    box_free(box);
}

/* What came to a target and was never handed over is not kept: the successor of the source has
 * the key, and what is written there counts. */
static void
test_a_copy_that_was_not_handed_over_does_not_count(void)
{
    Box *box = rig();
    char line[200];
    char ip[ORR_ADDRESS_TEXT_SIZE];

    set_keys(box, 1);
    open_slot(box);
    box_cut(box, TARGET, SOURCE, false); /* the pieces arrive, and no answer */
    orr_address_format_ip(&box->nodes[TARGET].address, ip);
    snprintf(line, sizeof line, "MIGRATE %s %u {b}0 0 1000", ip,
             box->nodes[TARGET].address.port);
    (void)box_command(box, SOURCE, line);
    box_run(box, 50 * ORR_NS_PER_MS);
    T_EQ(box_view(box, TARGET).key_count, 1);
    box_kill(box, SOURCE);
    box_heal(box);
    box_run(box, 3 * ORR_NS_PER_S);

    T_EQ(box_owner(box, SLOT_NUMBER), SOURCE_REPLICA);
    T_STR_EQ(ask(box, SOURCE_REPLICA, "SET {b}0 newer"), "+OK\r\n");
    T_STR_EQ(migrate_from(box, SOURCE_REPLICA, "{b}0"), "+OK\r\n");
    T_STR_EQ(asking(box, TARGET, "GET {b}0"), "$5\r\nnewer\r\n");
    box_free(box);
}

/* As above, and the key is deleted before anybody has asked what became of the copy. */
static void
test_a_copy_does_not_outlive_its_deleted_key(void)
{
    Box *box = rig();
    g_autofree char *line = migrate_line(box, "{b}0");

    set_keys(box, 1);
    open_slot(box);
    box_cut(box, TARGET, SOURCE, false);
    (void)box_command(box, SOURCE, line);
    box_run(box, 50 * ORR_NS_PER_MS);
    T_EQ(box_view(box, TARGET).key_count, 1);
    box_kill(box, SOURCE);
    box_heal(box);
    wait_for_owner(box, SOURCE_REPLICA);

    T_STR_EQ(ask(box, SOURCE_REPLICA, "DEL {b}0"), ":1\r\n");
    box_run(box, 3 * ORR_NS_PER_S);
    T_STR_EQ(asking(box, TARGET, "GET {b}0"), "$-1\r\n");
    box_free(box);
}

/* A key that the source has deleted has not gone before its replicas know: nobody is sent on,
 * for the successor might still have it, and the target would say that there is none. */
static void
test_nobody_is_sent_on_too_early(void)
{
    Box *box = rig();
    g_autofree char *line = migrate_line(box, "{b}0");

    set_keys(box, 1);
    open_slot(box);
    box_cut(box, SOURCE, SOURCE_REPLICA, true);
    (void)box_command(box, SOURCE, line);
    box_run(box, 50 * ORR_NS_PER_MS);
    T_EQ(box_view(box, SOURCE).key_count, 0);
    (void)box_command(box, SOURCE, "GET {b}0");
    box_run(box, 50 * ORR_NS_PER_MS);
    T_STR_EQ(box->reply->str, "");

    box_kill(box, SOURCE);
    wait_for_owner(box, SOURCE_REPLICA);
    T_STR_EQ(ask(box, SOURCE_REPLICA, "GET {b}0"), "$6\r\nvalue0\r\n");
    box_free(box);
}

/* Who gives a slot away and is killed before anybody heard of it remembers that it did: it
 * never says of keys that have moved that there are none. */
static void
test_a_gift_is_not_forgotten(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);
    char hex[ORR_ID_HEX_SIZE + 1];
    g_autofree char *line = NULL;
    OrrId id = box_view(box, TARGET).id;

    orr_id_format(&id, hex);
    line = g_strdup_printf("CLUSTER SETSLOT " SLOT " NODE %s", hex);
    set_keys(box, 1);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0"), "+OK\r\n");
    box_cut(box, SOURCE, TARGET, false);
    box_cut(box, SOURCE, OTHER, false);
    (void)box_command(box, TARGET, line);
    box_run(box, 50 * ORR_NS_PER_MS);
    box_kill(box, SOURCE);
    box_heal(box);
    box_boot(box, SOURCE);

    T_TRUE(strncmp(ask(box, SOURCE, "GET {b}0"), "-MOVED 3300 ", 12) == 0);
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(ask(box, TARGET, "GET {b}0"), "$6\r\nvalue0\r\n");
    box_free(box);
}

/* An owner that nobody told to expect the slot serves it when the voters know of it, like any
 * other: it hears of the gift, and until it is heard itself it does not. */
static void
test_an_unexpected_gift_waits_for_the_voters(void)
{
    Box *box = rig();

    T_STR_EQ(setslot(box, SOURCE, "MIGRATING", TARGET), "+OK\r\n");
    box_run(box, ORR_NS_PER_S);
    box_cut(box, TARGET, SOURCE, false);
    box_cut(box, TARGET, OTHER, true);
    T_STR_EQ(setslot(box, SOURCE, "NODE", TARGET), "+OK\r\n");
    box_run(box, ORR_NS_PER_S);
    T_TRUE(box_owner(box, SLOT_NUMBER) < 0);
    box_heal(box);
    wait_for_owner(box, TARGET);
    T_STR_EQ(ask(box, TARGET, "SET {b}k 1"), "+OK\r\n");
    box_free(box);
}

/* A key that had gone is on its way back when the owner of the slot dies. His successor has a
 * copy that was not handed over: it does not count. */
static void
test_a_copy_that_was_not_handed_back_does_not_count(void)
{
    Box *box = rig();
    g_autofree char *line = migrate_line_to(box, SOURCE, 100, "{b}0");

    set_keys(box, 1);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0"), "+OK\r\n");
    box_cut(box, SOURCE, TARGET, false);
    (void)box_command(box, TARGET, line);
    box_run(box, 50 * ORR_NS_PER_MS);
    T_EQ(box_view(box, SOURCE).key_count, 1);
    box_kill(box, SOURCE);
    box_heal(box);
    wait_for_owner(box, SOURCE_REPLICA);

    T_TRUE(strncmp(ask(box, SOURCE_REPLICA, "DEL {b}0"), "-ASK 3300 ", 10) == 0);
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(asking(box, TARGET, "DEL {b}0"), ":1\r\n");
    T_EQ(box_view(box, SOURCE_REPLICA).key_count, 0);
    box_free(box);
}

/* The target is dead, and the source has forgotten in a restart what it had sent there: it
 * serves the key after a while, and no copy of it counts when the target is back. */
static void
test_a_restarted_source_does_not_wait_for_the_dead(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);
    g_autofree char *line = migrate_line(box, "{b}0");

    set_keys(box, 2);
    open_slot(box);
    box_cut(box, TARGET, SOURCE, false);
    (void)box_command(box, SOURCE, line);
    box_run(box, 50 * ORR_NS_PER_MS);
    T_EQ(box_view(box, TARGET).key_count, 1);
    box_kill(box, TARGET);
    box_kill(box, SOURCE);
    box_heal(box);
    box_boot(box, SOURCE);
    box_run(box, 15 * ORR_NS_PER_S);

    T_STR_EQ(ask(box, SOURCE, "DEL {b}0"), ":1\r\n");
    box_boot(box, TARGET);
    box_run(box, 3 * ORR_NS_PER_S);
    T_STR_EQ(asking(box, TARGET, "GET {b}0"), "$-1\r\n");
    T_STR_EQ(migrate(box, "{b}1"), "+OK\r\n");
    T_STR_EQ(asking(box, TARGET, "GET {b}1"), "$6\r\nvalue1\r\n");
    box_free(box);
}

/* Who gathers the fields of a hash from an owner that is none any more asks the next. */
static void
test_a_former_owner_is_no_answer(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_FIELD, 1);
    g_autoptr(GString) line = g_string_new("HSET h");

    for (int i = 0; i < 40; i++) {
        g_string_append_printf(line, " field%d value", i);
    }
    T_STR_EQ(ask(box, OTHER, line->str), ":40\r\n");
    for (size_t i = 0; i < box->count; i++) {
        box_cut(box, OTHER, i, true);
    }
    T_STR_EQ(ask(box, SOURCE_REPLICA, "CLUSTER FAILOVER TAKEOVER"), "+OK\r\n");
    box_run(box, 500 * ORR_NS_PER_MS);
    T_EQ(box_view(box, SOURCE).role, ORR_ROLE_REPLICA);

    box_heal(box); /* and before it hears any news: */
    T_STR_EQ(ask(box, OTHER, line->str), ":0\r\n");
    T_STR_EQ(ask(box, OTHER, "HLEN h"), ":40\r\n");
    box_free(box);
}

/* A restart of both ends at any moment of a move loses no key and leaves each with one end. */
static void
test_restarts_lose_nothing(void)
{
    for (int step_ms = 0; step_ms < 24; step_ms++) {
        Box *box = rig();
        size_t victim = step_ms % 2 == 0 ? SOURCE : TARGET;
        int found = 0;

        set_keys(box, 6);
        open_slot(box);
        for (int i = 0; i < 6; i++) {
            char line[200];
            char ip[ORR_ADDRESS_TEXT_SIZE];

            orr_address_format_ip(&box->nodes[TARGET].address, ip);
            snprintf(line, sizeof line, "MIGRATE %s %u {b}%d 0 1000", ip,
                     box->nodes[TARGET].address.port, i);
            (void)box_command(box, SOURCE, line);
            if (i == step_ms / 4) {
                box_run(box, (OrrTime)(step_ms % 4) * 700 * ORR_NS_PER_US);
                box_kill(box, victim);
                box_run(box, 50 * ORR_NS_PER_MS);
                box_boot(box, victim);
                box_run(box, 3 * ORR_NS_PER_S);
                break;
            }
            box_run(box, 10 * ORR_NS_PER_MS);
        }
        for (int i = 0; i < 6; i++) {
            char line[64];
            char value[64];
            int source = box_owner(box, SLOT_NUMBER);
            int target = box_owner(box, 6000);

            snprintf(line, sizeof line, "GET {b}%d", i);
            snprintf(value, sizeof value, "$6\r\nvalue%d\r\n", i);
            T_REQUIRE(source >= 0 && target >= 0);
            if (strcmp(ask(box, (size_t)source, line), value) == 0) {
                found++;
            } else {
                T_TRUE(strncmp(box->reply->str, "-ASK", 4) == 0);
                found += strcmp(asking(box, (size_t)target, line), value) == 0;
            }
        }
        T_EQ(found, 6);
        box_free(box);
    }
}

/* A shard is dead, and an operator gives its slots to others. When it comes back it says which
 * writes it drops. */
static void
test_what_is_dropped_with_a_slot_is_listed(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);

    set_keys(box, 3);
    T_STR_EQ(ask(box, SOURCE, "SET {b}gone 1"), "+OK\r\n");
    T_STR_EQ(ask(box, SOURCE, "DEL {b}gone"), ":1\r\n");
    T_STR_EQ(ask(box, SOURCE, "SET bar 1"), "+OK\r\n");
    box_cut(box, SOURCE, TARGET, true);
    box_cut(box, SOURCE, OTHER, true);
    box_run(box, 12 * ORR_NS_PER_S);
    T_STR_EQ(setslot(box, TARGET, "NODE", TARGET), "+OK\r\n");
    box_run(box, 5 * ORR_NS_PER_S);
    T_TRUE(box_owner(box, SLOT_NUMBER) < 0); /* The silent owner may have a new lease. */
    wait_for_owner(box, TARGET);
    T_EQ(box_trace_count(box, "write-dropped"), 0);
    box_heal(box);
    box_run(box, 5 * ORR_NS_PER_S);

    T_EQ(box_owner(box, SLOT_NUMBER), TARGET);
    T_EQ(box_trace_count(box, "write-dropped"), 3);
    T_EQ(box_view(box, SOURCE).writes_dropped, 3);
    T_EQ(box_view(box, SOURCE).key_count, 1);
    box_free(box);
}

/* The owner of a slot is dead and forgotten, and a newcomer knows no more of it than that the
 * slot is its own: when it is told to take it, it does. */
static void
test_a_newcomer_takes_the_slot_of_somebody_forgotten(void)
{
    enum { NEWCOMER = 5 };
    Box *box = rig();
    const OrrId gone[] = {box_view(box, SOURCE).id, box_view(box, SOURCE_REPLICA).id};
    char hex[ORR_ID_HEX_SIZE + 1];
    char ip[ORR_ADDRESS_TEXT_SIZE];
    g_autofree char *meet = NULL;

    T_STR_EQ(ask(box, NEWCOMER, "CLUSTER RESET HARD"), "+OK\r\n");
    box_kill(box, SOURCE);
    box_kill(box, SOURCE_REPLICA);
    box_run(box, 8 * ORR_NS_PER_S);
    for (size_t i = 0; i < G_N_ELEMENTS(gone); i++) {
        g_autofree char *forget = NULL;

        orr_id_format(&gone[i], hex);
        forget = g_strdup_printf("CLUSTER FORGET %s", hex);
        (void)ask(box, TARGET, forget);
        (void)ask(box, OTHER, forget);
        (void)ask(box, TARGET_REPLICA, forget);
    }
    box_run(box, 2 * ORR_NS_PER_S);
    orr_address_format_ip(&box->nodes[TARGET].address, ip);
    meet = g_strdup_printf("CLUSTER MEET %s %u", ip, box->nodes[TARGET].address.port);
    T_STR_EQ(ask(box, NEWCOMER, meet), "+OK\r\n");
    box_run(box, 8 * ORR_NS_PER_S);

    T_STR_EQ(setslot(box, NEWCOMER, "NODE", NEWCOMER), "+OK\r\n");
    wait_for_owner(box, NEWCOMER);
    box_free(box);
}

/* A source loses power some time after a key has left, and returns with an old table of open
 * slots. Its shard still sends clients after that key. */
static void
test_a_power_cut_closes_no_slot(void)
{
    for (OrrTime wait_ms = 0; wait_ms <= 2000; wait_ms += 250) {
        Box *box = rig();

        set_keys(box, 2);
        open_slot(box);
        T_STR_EQ(setslot(box, SOURCE, "STABLE", -1), "+OK\r\n");
        box_run(box, 3 * ORR_NS_PER_S);
        open_slot(box);
        T_STR_EQ(migrate(box, "{b}0"), "+OK\r\n");
        box_run(box, wait_ms * ORR_NS_PER_MS);

        box_cut_power(box, SOURCE);
        box_boot(box, SOURCE);
        box_run(box, 3 * ORR_NS_PER_S);

        T_REQUIRE(box_owner(box, SLOT_NUMBER) >= 0);
        T_STR_EQ(ask(box, (size_t)box_owner(box, SLOT_NUMBER), "SET {b}0 new"),
                 "-ASK 3300 10.0.0.2:7000\r\n");
        box_free(box);
    }
}

/* With spread hashes the node looks for the open slot of the target, which is no member here.
 */
static void
test_a_key_goes_outside_while_a_slot_is_open(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_FIELD, 1);

    T_STR_EQ(ask(box, SOURCE, "SET {b}0 v"), "+OK\r\n");
    open_slot(box);

    T_TRUE(g_str_has_prefix(ask(box, SOURCE, "MIGRATE 10.9.9.9 6379 {b}0 0 100"), "-IOERR"));
    T_STR_EQ(ask(box, SOURCE, "GET {b}0"), "$1\r\nv\r\n");
    box_free(box);
}

static const Test tests[] = {
    TEST(test_a_key_goes_outside_while_a_slot_is_open),
    TEST(test_a_power_cut_closes_no_slot),
    TEST(test_what_was_given_away_stays_away),
    TEST(test_a_transfer_begins_anew_at_the_successor),
    TEST(test_a_replica_learns_of_slots_after_a_restart),
    TEST(test_a_target_remembers_what_it_imports),
    TEST(test_a_dead_target_keeps_nobody_waiting),
    TEST(test_a_key_goes_to_a_target_that_was_dead),
    TEST(test_the_successor_of_a_target_goes_on),
    TEST(test_the_successor_of_a_source_goes_on),
    TEST(test_the_successor_knows_at_once),
    TEST(test_ownership_outlives_its_first_owner),
    TEST(test_a_copy_that_was_not_handed_over_does_not_count),
    TEST(test_a_copy_does_not_outlive_its_deleted_key),
    TEST(test_nobody_is_sent_on_too_early),
    TEST(test_a_gift_is_not_forgotten),
    TEST(test_an_unexpected_gift_waits_for_the_voters),
    TEST(test_a_copy_that_was_not_handed_back_does_not_count),
    TEST(test_a_restarted_source_does_not_wait_for_the_dead),
    TEST(test_a_former_owner_is_no_answer),
    TEST(test_restarts_lose_nothing),
    TEST(test_what_is_dropped_with_a_slot_is_listed),
    TEST(test_a_newcomer_takes_the_slot_of_somebody_forgotten),
};

T_MAIN("move failures", tests)
