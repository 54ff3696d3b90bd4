/* An operator closes a half-done move at its source. */
#include "move_rig.h"

#define OK "+OK\r\n"
#define NIL "$-1\r\n"
#define ANY_ID "0123456789012345678901234567890123456789"
#define SECOND ORR_NS_PER_S

/* The keys 0 and 1 are at the target, and key 2 is at the source. */
static Box *
rig_half_done(void)
{
    Box *box = rig();

    set_keys(box, 3);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0 {b}1"), OK);
    return box;
}

static void
abandon(Box *box)
{
    box_kill(box, TARGET);
    box_kill(box, TARGET_REPLICA);
    T_STR_EQ(setslot(box, SOURCE, "STABLE", -1), OK);
    T_STR_EQ(ask(box, SOURCE, "SET {b}0 new"), OK);
    T_STR_EQ(ask(box, SOURCE, "DEL {b}0"), ":1\r\n");
}

static Box *
rig_abandoned(void)
{
    Box *box = rig_half_done();

    abandon(box);
    return box;
}

static void
revive_target(Box *box)
{
    box_boot(box, TARGET);
    box_boot(box, TARGET_REPLICA);
    box_run(box, 15 * SECOND);
}

static void
expect_closed_and_empty_target(Box *box, size_t source)
{
    box_run(box, SECOND);
    T_EQ(box_view(box, TARGET).key_count, 0);
    T_EQ(box_view(box, TARGET_REPLICA).key_count, 0);
    T_TRUE(strstr(ask(box, source, "CLUSTER NODES"), "[" SLOT) == NULL);
    T_TRUE(strstr(ask(box, TARGET, "CLUSTER NODES"), "[" SLOT) == NULL);
}

/* The source has all keys again when it answers, also those that the target had hidden. */
static void
test_the_keys_return(void)
{
    for (unsigned way = 0; way < 4; way++) {
        Box *box = rig_half_done();

        T_STR_EQ(asking(box, TARGET, "SET {b}1 newer"), OK);
        if (way % 2 == 1) {
            T_STR_EQ(setslot(box, TARGET, "STABLE", -1), OK);
        }

        T_STR_EQ(way < 2 ? setslot(box, SOURCE, "STABLE", -1)
                         : setslot(box, SOURCE, "NODE", SOURCE),
                 OK);

        T_EQ(box_view(box, SOURCE).key_count, 3);
        T_STR_EQ(ask(box, SOURCE, "GET {b}1"), "$5\r\nnewer\r\n");
        T_TRUE(g_ascii_strtoll(ask(box, SOURCE, "TTL {b}0") + 1, NULL, 10) > 99000);
        expect_closed_and_empty_target(box, SOURCE);
        box_free(box);
    }
}

/* A slot that is opened towards a third shard first gets its keys back. */
static void
test_another_target_gets_all_keys(void)
{
    Box *box = rig_half_done();

    T_STR_EQ(setslot(box, SOURCE, "MIGRATING", OTHER), OK);

    T_EQ(box_view(box, SOURCE).key_count, 3);
    T_STR_EQ(ask(box, SOURCE, "GET {b}none"), "-ASK 3300 10.0.0.3:7000\r\n");
    box_free(box);
}

/* A third shard that takes a slot whose keys have all left its owner is refused. */
static void
test_a_third_shard_takes_no_slot_without_its_keys(void)
{
    Box *box = rig_half_done();

    T_STR_EQ(migrate(box, "{b}2"), OK);

    T_TRUE(strstr(setslot(box, OTHER, "NODE", OTHER), "still holds keys") != NULL);
    T_STR_EQ(ask(box, SOURCE, "GET {b}0"), "$6\r\nvalue0\r\n");
    box_free(box);
}

/* A large hash returns whole, whichever end dies while it is on its way. */
static void
test_a_rollback_outlasts_a_failover(void)
{
    for (size_t victim = SOURCE; victim <= TARGET; victim++) {
        for (OrrTime wait_ms = 2; wait_ms <= 26; wait_ms += 8) {
            Box *box = rig();
            size_t source = victim == SOURCE ? SOURCE_REPLICA : SOURCE;

            fill_hash(box, 2000);
            open_slot(box);
            T_STR_EQ(migrate(box, "{b}h"), OK);
            (void)box_command(box, SOURCE, "CLUSTER SETSLOT " SLOT " STABLE");
            box_run(box, wait_ms * ORR_NS_PER_MS);

            box_kill(box, victim);
            box_run(box, 3 * SECOND);
            box_boot(box, victim);
            box_run(box, 10 * SECOND);

            T_STR_EQ(ask(box, source, "HLEN {b}h"), ":2000\r\n");
            expect_closed_and_empty_target(box, source);
            box_free(box);
        }
    }
}

/* A rollback that cannot end says so, and MIGRATING calls it off. */
static void
test_a_rollback_is_called_off(void)
{
    Box *box = rig_half_done();

    box_cut(box, SOURCE, TARGET, true);
    T_TRUE(strstr(setslot(box, SOURCE, "STABLE", -1), "has returned its keys") != NULL);
    T_TRUE(g_str_has_prefix(ask(box, SOURCE, "DEL {b}0"), "-TRYAGAIN"));
    T_TRUE(strstr(migrate(box, "{b}2"), "is being rolled back") != NULL);

    T_STR_EQ(setslot(box, SOURCE, "MIGRATING", TARGET), OK);
    box_heal(box);
    box_run(box, 5 * SECOND);

    T_STR_EQ(ask(box, SOURCE, "GET {b}0"), "-ASK 3300 10.0.0.2:7000\r\n");
    T_STR_EQ(asking(box, TARGET, "GET {b}0"), "$6\r\nvalue0\r\n");
    box_free(box);
}

/* A dead target later returns the keys that no client has written, also to a successor. */
static void
test_a_dead_target_revives_no_deleted_key(void)
{
    for (unsigned fails_over = 0; fails_over < 2; fails_over++) {
        Box *box = rig_abandoned();
        size_t source = fails_over ? SOURCE_REPLICA : SOURCE;

        if (fails_over) {
            T_STR_EQ(ask(box, SOURCE_REPLICA, "CLUSTER FAILOVER"), OK);
            box_run(box, 3 * SECOND);
        }
        T_STR_EQ(ask(box, source, "EXPIRE {b}1 100"), ":0\r\n");
        T_TRUE(strstr(ask(box, source, "INFO everything"), "waits for the dead target") !=
               NULL);
        revive_target(box);

        T_TRUE(strstr(ask(box, TARGET, "CLUSTER LEDGER"), "{b}0") != NULL ||
               strstr(ask(box, TARGET_REPLICA, "CLUSTER LEDGER"), "{b}0") != NULL);
        T_STR_EQ(ask(box, source, "GET {b}0"), NIL);
        T_STR_EQ(ask(box, source, "GET {b}1"), "$6\r\nvalue1\r\n");
        expect_closed_and_empty_target(box, source);
        box_free(box);
    }
}

/* The ledger lists an overwritten key also if MIGRATING has resumed the move. */
static void
test_a_resumed_move_lists_overwritten_keys(void)
{
    for (unsigned fails_over = 0; fails_over < 2; fails_over++) {
        Box *box = rig_half_done();
        const OrrId target = box_view(box, TARGET).id;
        char line[] = "CLUSTER SETSLOT " SLOT " MIGRATING " ANY_ID;

        abandon(box);
        orr_id_format(&target, line + strlen(line) - strlen(ANY_ID));
        T_STR_EQ(ask(box, SOURCE, line), OK);
        if (fails_over) {
            T_STR_EQ(ask(box, SOURCE_REPLICA, "CLUSTER FAILOVER"), OK);
            box_run(box, 3 * SECOND);
        }
        revive_target(box);

        T_TRUE(strstr(ask(box, TARGET, "CLUSTER LEDGER"), "{b}0") != NULL ||
               strstr(ask(box, TARGET_REPLICA, "CLUSTER LEDGER"), "{b}0") != NULL);
        box_free(box);
    }
}

/* A target that died while it asked for the slot returns its keys, too. */
static void
test_a_target_that_wants_the_slot_returns_its_keys(void)
{
    Box *box = rig_half_done();
    const OrrId target = box_view(box, TARGET).id;
    char line[] = "CLUSTER SETSLOT " SLOT " NODE " ANY_ID;

    box_cut(box, SOURCE, TARGET, true);
    orr_id_format(&target, line + strlen(line) - strlen(ANY_ID));
    (void)box_command(box, TARGET, line);
    box_run(box, SECOND / 10);
    box_kill(box, TARGET);
    box_kill(box, TARGET_REPLICA);
    box_heal(box);
    box_run(box, SECOND);
    T_STR_EQ(setslot(box, SOURCE, "STABLE", -1), OK);
    T_STR_EQ(ask(box, SOURCE, "SET {b}0 new"), OK);
    revive_target(box);

    T_STR_EQ(ask(box, SOURCE, "GET {b}1"), "$6\r\nvalue1\r\n");
    expect_closed_and_empty_target(box, SOURCE);
    box_free(box);
}

/* A flush at the source also takes the keys at its dead target. */
static void
test_a_dead_target_undoes_no_flush(void)
{
    const char *const flushes[] = {"FLUSHALL", "CLUSTER FLUSHSLOT " SLOT};

    for (size_t i = 0; i < G_N_ELEMENTS(flushes); i++) {
        Box *box = rig_abandoned();

        T_STR_EQ(ask(box, SOURCE, flushes[i]), OK);
        revive_target(box);

        T_EQ(box_view(box, SOURCE).key_count, 0);
        expect_closed_and_empty_target(box, SOURCE);
        box_free(box);
    }
}

/* A target that joins again after FORGET gives up its keys, so that no tool brings them back.
 */
static void
test_a_forgotten_target_revives_no_deleted_key(void)
{
    Box *box = rig_half_done();
    const OrrId ids[] = {box_view(box, TARGET_REPLICA).id, box_view(box, TARGET).id};

    abandon(box);
    box_run(box, 5 * SECOND);
    for (size_t i = 0; i < G_N_ELEMENTS(ids); i++) {
        char line[] = "CLUSTER FORGET 0123456789012345678901234567890123456789";

        orr_id_format(&ids[i], line + strlen("CLUSTER FORGET "));
        T_STR_EQ(ask(box, SOURCE, line), OK);
    }
    box_run(box, 70 * SECOND);
    T_TRUE(strstr(ask(box, SOURCE, "INFO everything"), "orrery_moves_waiting:no") != NULL);

    box_boot(box, TARGET);
    T_STR_EQ(ask(box, SOURCE, "CLUSTER MEET 10.0.0.2 7000"), OK);
    box_run(box, 15 * SECOND);

    T_EQ(box_view(box, TARGET).key_count, 0);
    T_TRUE(strstr(ask(box, TARGET, "CLUSTER LEDGER"), "{b}1") != NULL);
    box_free(box);
}

/* The target's replica has closed the slot, too, when the source answers. */
static void
test_the_slot_stays_closed_after_a_failover(void)
{
    Box *box = rig();

    open_slot(box);
    box_cut(box, TARGET, TARGET_REPLICA, true);
    (void)box_command(box, SOURCE, "CLUSTER SETSLOT " SLOT " STABLE");
    box_run(box, SECOND / 2);
    T_STR_EQ(box->reply->str, "");

    box_heal(box);
    box_run(box, 2 * SECOND);
    T_STR_EQ(box->reply->str, OK);
    box_kill(box, TARGET);
    box_run(box, 3 * SECOND);

    T_TRUE(strstr(ask(box, TARGET_REPLICA, "CLUSTER NODES"), "[" SLOT) == NULL);
    box_free(box);
}

/* With `hash-slot-by: field` the target forwards a command to the source, which sends it back.
 */
static void
test_a_target_follows_an_ask_to_itself(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_FIELD, 1);

    T_STR_EQ(ask(box, SOURCE, "HSET users b value"), ":1\r\n");
    open_slot(box);
    T_STR_EQ(migrate(box, "users"), OK);

    T_STR_EQ(ask(box, TARGET, "HGET users b"), "$5\r\nvalue\r\n");
    box_free(box);
}

/* The slot cannot go to a third shard. It is flushed, so the old target puts its keys into the
 * ledger. */
static void
test_outdated_keys_are_listed(void)
{
    Box *box = rig_abandoned();

    T_TRUE(g_str_has_prefix(setslot(box, SOURCE, "MIGRATING", OTHER), "-TRYAGAIN"));
    T_STR_EQ(ask(box, SOURCE, "FLUSHALL"), OK);

    revive_target(box);

    expect_closed_and_empty_target(box, SOURCE);
    T_TRUE(strstr(ask(box, TARGET, "CLUSTER LEDGER"), "{b}1") != NULL);
    box_free(box);
}

/* A target that an operator has closed over its keys takes more of them, as `fix` needs. */
static void
test_a_move_goes_on_after_stable_at_the_target(void)
{
    Box *box = rig_half_done();

    T_STR_EQ(setslot(box, TARGET, "STABLE", -1), OK);

    T_STR_EQ(migrate(box, "{b}2"), OK);
    T_STR_EQ(setslot(box, TARGET, "NODE", TARGET), OK);
    T_EQ(box_view(box, TARGET).key_count, 3);
    box_free(box);
}

/* A client follows an ASK after its key has gone back, and is sent to the owner again. */
static void
test_a_late_client_finds_its_key(void)
{
    Box *box = rig_half_done();
    g_autofree char *line = migrate_line_to(box, SOURCE, 5000, "{b}0");

    T_STR_EQ(ask(box, TARGET, line), OK);
    T_STR_EQ(asking(box, TARGET, "APPEND {b}0 x"), "-MOVED 3300 10.0.0.1:7000\r\n");

    box_run(box, 2 * SECOND);
    T_STR_EQ(ask(box, SOURCE, "DEL {b}0"), ":1\r\n");
    T_STR_EQ(asking(box, TARGET, "SET {b}0 again"), OK);
    box_free(box);
}

/* A client follows an ASK after the rollback, while a tool opens the slot again. */
static void
test_a_slot_does_not_reopen_for_a_late_client(void)
{
    Box *box = rig_half_done();
    OrrTime closed_ns;

    T_STR_EQ(ask(box, SOURCE, "GET {b}none"), "-ASK 3300 10.0.0.2:7000\r\n");
    T_STR_EQ(setslot(box, SOURCE, "STABLE", -1), OK);
    closed_ns = box->now_ns;

    T_STR_EQ(setslot(box, TARGET, "IMPORTING", SOURCE), OK);
    T_TRUE(box->now_ns - closed_ns >= 19 * SECOND / 10);
    T_STR_EQ(asking(box, TARGET, "GET {b}0"), NIL); /* and then it believes each ASK */
    box_free(box);
}

/* The target was told to import from a shard that does not own the slot. */
static void
test_keys_return_to_the_owner(void)
{
    Box *box = rig_half_done();

    T_STR_EQ(setslot(box, TARGET, "IMPORTING", OTHER), OK);
    T_TRUE(strstr(setslot(box, TARGET, "STABLE", -1), "has imported keys") != NULL);

    T_STR_EQ(setslot(box, SOURCE, "STABLE", -1), OK);
    T_EQ(box_view(box, SOURCE).key_count, 3);
    box_free(box);
}

/* As `redis-cli --cluster fix` does, the new owner raises its epoch while the keys come. */
static void
test_keys_reach_an_owner_that_raises_its_epoch(void)
{
    const size_t other_replica = 5;
    Box *box = rig_half_done();
    g_autofree char *line = migrate_line_to(box, OTHER, 5000, "{b}0 {b}1");

    box_kill(box, SOURCE);
    box_kill(box, SOURCE_REPLICA);
    box_run(box, 15 * SECOND);
    T_STR_EQ(ask(box, OTHER, "CLUSTER DELSLOTS " SLOT), OK);
    T_STR_EQ(ask(box, OTHER, "CLUSTER ADDSLOTS " SLOT), OK);
    box_run(box, SECOND / 4); /* The new owner would soon fetch the keys itself. */
    T_TRUE(strstr(setslot(box, TARGET, "NODE", OTHER), "--cluster fix") != NULL);

    box->nodes[other_replica].paused = true;
    (void)box_command(box, TARGET, line);
    box_run(box, SECOND / 10);
    T_EQ(box_view(box, OTHER).key_count, 2);
    T_EQ(box_view(box, TARGET).key_count, 2);
    T_TRUE(g_str_has_prefix(ask(box, OTHER, "CLUSTER BUMPEPOCH"), "+BUMPED"));
    box_run(box, SECOND / 10);
    box_resume(box, other_replica);
    box_run(box, 10 * SECOND);

    T_EQ(box_view(box, OTHER).key_count, 2);
    T_EQ(box_view(box, TARGET).key_count, 0);
    box_free(box);
}

/* The keys at the target take more than the source's whole limit. */
static void
test_a_cache_takes_back_more_than_it_holds(void)
{
    OrrSettings settings = orr_settings_default();
    g_autofree char *value = g_strnfill(50000, 'v');
    Box *box;

    settings.maxmemory_policy = ORR_EVICTION_ALLKEYS_LRU;
    box = rig_of(&settings, 0);
    settings.maxmemory = 2u << 20;
    T_EQ(box_event(box, SOURCE, &(OrrEvent){.type = ORR_EVENT_SETTINGS, .settings = &settings}),
         ORR_OK);
    open_slot(box);
    for (int i = 0; i < 100; i++) {
        g_autofree char *line = g_strdup_printf("SET {b}%d %s", i, value);

        T_STR_EQ(asking(box, TARGET, line), OK);
    }

    (void)setslot(box, SOURCE, "STABLE", -1);
    box_run(box, 10 * SECOND);

    T_EQ(box_view(box, TARGET).key_count, 0);
    T_TRUE(box_view(box, SOURCE).key_count > 20);
    T_TRUE(strstr(ask(box, SOURCE, "CLUSTER NODES"), "[" SLOT) == NULL);
    box_free(box);
}

static void
test_a_key_that_never_fits_empties_no_cache_twice(void)
{
    OrrSettings settings = orr_settings_default();
    OrrEvent change = {.type = ORR_EVENT_SETTINGS, .settings = &settings};
    Box *box;

    settings.maxmemory_policy = ORR_EVICTION_ALLKEYS_LRU;
    box = rig_of(&settings, 0);
    settings.maxmemory = 2u << 20;
    T_EQ(box_event(box, SOURCE, &change), ORR_OK);
    open_slot(box);
    T_STR_EQ(asking(box, TARGET, "SETRANGE {b}0 5000000 x"), ":5000001\r\n");
    (void)setslot(box, SOURCE, "STABLE", -1);

    T_STR_EQ(ask(box, SOURCE, "SET f kept"), OK);
    box_run(box, 10 * SECOND);
    T_STR_EQ(ask(box, SOURCE, "EXISTS f"), ":1\r\n");

    settings.maxmemory = 20u << 20;
    T_EQ(box_event(box, SOURCE, &change), ORR_OK);
    box_run(box, 10 * SECOND);
    T_STR_EQ(ask(box, SOURCE, "STRLEN {b}0"), ":5000001\r\n");
    box_free(box);
}

/* The target owns no slots, so a command on a whole hash would not go to it. */
static void
test_a_spread_hash_waits_for_a_new_target(void)
{
    OrrSettings settings = orr_settings_default();
    g_autofree char *line = NULL;
    Box *box;

    settings.node_timeout_ns = SECOND;
    settings.hash_slot_by = ORR_HASH_SLOT_BY_FIELD;
    box = box_new(1, 1, &settings);
    box->nodes[TARGET].config.role = ORR_ROLE_PRIMARY;
    box->nodes[TARGET].config.shard = box->nodes[TARGET].config.id;
    box->nodes[TARGET].config.slot_range_count = 0;
    box_boot_all(box);
    box_run(box, 5 * SECOND);
    T_STR_EQ(ask(box, SOURCE, "HSET h {b} 1 {c} 2"), ":2\r\n");
    open_slot(box);
    line = migrate_line(box, "h");
    T_STR_EQ(ask(box, SOURCE, line), OK);
    box_kill(box, TARGET);
    box_run(box, 3 * SECOND);
    T_STR_EQ(setslot(box, SOURCE, "STABLE", -1), OK);

    T_STR_EQ(ask(box, SOURCE, "HLEN h"), ":1\r\n");
    T_TRUE(g_str_has_prefix(ask(box, SOURCE, "DEL h"), "-IOERR"));

    box_boot(box, TARGET);
    T_STR_EQ(ask(box, SOURCE, "DEL h"), ":1\r\n");
    box_run(box, 5 * SECOND);
    T_STR_EQ(ask(box, SOURCE, "HLEN h"), ":0\r\n");
    box_free(box);
}

/* A target that got STABLE has the only copies, so no node can say what the keys are. */
static void
test_commands_on_all_parts_wait_for_hidden_keys(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_FIELD, 1);

    set_keys(box, 1);
    T_STR_EQ(ask(box, SOURCE, "HSET users b 1 a 2"), ":2\r\n");
    open_slot(box);
    T_STR_EQ(migrate(box, "users {b}0"), OK);
    T_STR_EQ(setslot(box, TARGET, "STABLE", -1), OK);

    T_TRUE(g_str_has_prefix(ask(box, OTHER, "HLEN users"), "-IOERR"));
    T_TRUE(g_str_has_prefix(ask(box, OTHER, "DEL {b}0"), "-IOERR"));
    T_STR_EQ(ask(box, OTHER, "EXISTS {b}none"), ":0\r\n");

    T_STR_EQ(setslot(box, SOURCE, "STABLE", -1), OK);
    T_STR_EQ(ask(box, OTHER, "HLEN users"), ":2\r\n");
    T_STR_EQ(ask(box, OTHER, "DEL {b}0"), ":1\r\n");
    box_free(box);
}

static void
test_a_key_that_is_only_read_returns(void)
{
    Box *box = rig_half_done();

    box_kill(box, TARGET);
    box_kill(box, TARGET_REPLICA);
    T_STR_EQ(setslot(box, SOURCE, "STABLE", -1), OK);
    T_STR_EQ(ask(box, SOURCE, "COPY {b}0 {b}copy"), ":0\r\n");
    T_STR_EQ(ask(box, SOURCE, "BITOP OR {b}or {b}1"), ":0\r\n");

    revive_target(box);

    T_STR_EQ(ask(box, SOURCE, "EXISTS {b}0 {b}1"), ":2\r\n");
    box_free(box);
}

static void
test_an_open_slot_names_its_dead_target(void)
{
    Box *box = rig_half_done();

    box_kill(box, TARGET_REPLICA);
    box_kill(box, TARGET);
    box_run(box, 20 * SECOND);

    T_TRUE(strstr(ask(box, SOURCE, "INFO stats"),
                  "waits for its dead target; SETSLOT STABLE") != NULL);
    box_free(box);
}

static const char *
ask_about_long_key(Box *box, const char *command, int number, const char *rest)
{
    g_autofree char *line = g_strdup_printf("%s {b}%060000d%s", command, number, rest);

    return ask(box, SOURCE, line);
}

/* The names exceed two frames. On the slow link an answer takes longer than the first wait. */
static void
test_long_keys_are_all_compared(void)
{
    for (OrrTime byte_ns = 0; byte_ns <= 200; byte_ns += 200) {
        Box *box = rig();
        int wrong = 0;

        for (int i = 0; i < 50; i++) {
            T_STR_EQ(ask_about_long_key(box, "SET", i, " v"), OK);
        }
        open_slot(box);
        for (int i = 0; i < 50; i++) {
            T_STR_EQ(ask_about_long_key(box, "MIGRATE 10.0.0.2 7000", i, " 0 5000"), OK);
        }
        box_kill(box, TARGET);
        box_kill(box, TARGET_REPLICA);
        box_run(box, 10 * SECOND);
        T_STR_EQ(setslot(box, SOURCE, "STABLE", -1), OK);
        for (int i = 0; i < 50; i += 5) {
            T_STR_EQ(ask_about_long_key(box, "DEL", i, ""), ":0\r\n");
        }

        box->byte_ns = byte_ns;
        revive_target(box);
        box_run(box, 30 * SECOND);

        for (int i = 0; i < 50; i++) {
            wrong += strcmp(ask_about_long_key(box, "GET", i, ""),
                            i % 5 == 0 ? NIL : "$1\r\nv\r\n") != 0;
        }
        T_EQ(wrong, 0);
        expect_closed_and_empty_target(box, SOURCE);
        box_free(box);
    }
}

/* The slot has more than half of the keys that the list for a dead target holds. */
static void
test_a_second_restart_lists_no_key_twice(void)
{
    Box *box = rig();

    set_keys(box, 4200);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0"), OK);
    box_kill(box, TARGET);
    box_kill(box, TARGET_REPLICA);
    box_kill(box, SOURCE_REPLICA);
    for (int round = 0; round < 2; round++) {
        box_kill(box, SOURCE);
        box_boot(box, SOURCE);
        box_run(box, 20 * SECOND);
        T_STR_EQ(ask(box, SOURCE, "SET {b}1 new"), OK);
    }
    box_free(box);
}

/* The names of the keys that the target drops exceed the 4 MiB of its ledger. */
static void
test_a_full_ledger_is_logged(void)
{
    Box *box = rig();

    for (int i = 0; i < 72; i++) {
        T_STR_EQ(ask_about_long_key(box, "SET", i, " old"), OK);
    }
    open_slot(box);
    for (int i = 0; i < 72; i++) {
        g_autofree char *key = g_strdup_printf("{b}%060000d", i);

        T_STR_EQ(migrate(box, key), OK);
    }
    box_kill(box, TARGET);
    box_kill(box, TARGET_REPLICA);
    box_run(box, 10 * SECOND);
    T_STR_EQ(setslot(box, SOURCE, "STABLE", -1), OK);
    for (int i = 0; i < 72; i++) {
        T_STR_EQ(ask_about_long_key(box, "SET", i, " new"), OK);
    }
    revive_target(box);

    T_TRUE(box_traced(box, "incomplete ledger: it is full"));
    box_free(box);
}

static const Test tests[] = {
    TEST(test_a_second_restart_lists_no_key_twice),
    TEST(test_a_full_ledger_is_logged),
    TEST(test_long_keys_are_all_compared),
    TEST(test_an_open_slot_names_its_dead_target),
    TEST(test_a_key_that_is_only_read_returns),
    TEST(test_commands_on_all_parts_wait_for_hidden_keys),
    TEST(test_a_spread_hash_waits_for_a_new_target),
    TEST(test_a_key_that_never_fits_empties_no_cache_twice),
    TEST(test_a_cache_takes_back_more_than_it_holds),
    TEST(test_keys_reach_an_owner_that_raises_its_epoch),
    TEST(test_a_late_client_finds_its_key),
    TEST(test_a_slot_does_not_reopen_for_a_late_client),
    TEST(test_keys_return_to_the_owner),
    TEST(test_the_keys_return),
    TEST(test_another_target_gets_all_keys),
    TEST(test_a_third_shard_takes_no_slot_without_its_keys),
    TEST(test_a_rollback_outlasts_a_failover),
    TEST(test_a_rollback_is_called_off),
    TEST(test_a_dead_target_revives_no_deleted_key),
    TEST(test_a_resumed_move_lists_overwritten_keys),
    TEST(test_a_target_that_wants_the_slot_returns_its_keys),
    TEST(test_a_dead_target_undoes_no_flush),
    TEST(test_a_forgotten_target_revives_no_deleted_key),
    TEST(test_the_slot_stays_closed_after_a_failover),
    TEST(test_a_target_follows_an_ask_to_itself),
    TEST(test_outdated_keys_are_listed),
    TEST(test_a_move_goes_on_after_stable_at_the_target),
};

T_MAIN("rollback of a move", tests)
