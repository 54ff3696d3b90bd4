/* WATCH and CLIENT TRACKING of a key that clients may write at another node. */
#include "range_rig.h"

#define COMMITTED "+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n"
#define ABORTED "+OK\r\n+QUEUED\r\n*-1\r\n"

/* Returns the connection. */
static uint64_t
watch(Box *box, const char *line)
{
    T_TRUE(g_str_has_prefix(ask(box, SOURCE, line), OK));
    return box->next_client;
}

static const char *
commit(Box *box, uint64_t client, const char *key)
{
    g_autofree char *text = g_strdup_printf("MULTI\r\nSET %s 1\r\nEXEC\r\n", key);
    OrrEvent event = {.type = ORR_EVENT_REQUEST,
                      .request = {.client = client, .bytes = orr_bytes_of_string(text)}};

    g_string_truncate(box->reply, 0);
    T_EQ(box_event(box, SOURCE, &event), ORR_OK);
    box_run(box, 10 * MS);
    return box->reply->str;
}

/* Other clients are now sent to the target, where they could create the key. */
static void
test_an_open_slot_aborts_the_watch(void)
{
    Box *box = rig();
    uint64_t client;

    set_keys(box, 1);
    client = watch(box, "WATCH {b}lock {b}0");
    open_slot(box);

    T_STR_EQ(commit(box, client, "{b}0"), ABORTED);
    box_free(box);
}

static void
test_a_move_that_was_rolled_back_aborts_the_watch(void)
{
    Box *box = rig();
    uint64_t client;

    client = watch(box, "WATCH {b}lock");
    open_slot(box);
    T_STR_EQ(asking(box, TARGET, "SET {b}lock 1"), OK);
    T_STR_EQ(asking(box, TARGET, "DEL {b}lock"), ":1\r\n");
    T_STR_EQ(setslot(box, SOURCE, "STABLE", -1), OK);

    T_STR_EQ(commit(box, client, "{b}lock"), ABORTED);
    client = watch(box, "WATCH {b}lock");
    T_STR_EQ(commit(box, client, "{b}lock"), COMMITTED);
    box_free(box);
}

static void
test_a_slot_that_was_away_aborts_the_watch(void)
{
    Box *box = rig();
    uint64_t client;

    client = watch(box, "WATCH {b}lock");
    start(box, ORR_RANGE_UNLIMITED);
    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);
    (void)ask(box, SOURCE, "CLUSTER MIGRATION IMPORT 0 3200 3300 3400");
    box_run(box, SECOND);
    T_EQ(box_owner(box, SLOT_NUMBER), SOURCE);

    T_STR_EQ(commit(box, client, "{b}lock"), ABORTED);
    box_free(box);
}

static void
test_other_watches_outlast_a_move(void)
{
    Box *box = rig();
    uint64_t client;

    set_keys(box, 1);
    client = watch(box, "WATCH {b}0\r\nWATCH {f}lock");
    open_slot(box);

    T_STR_EQ(commit(box, client, "{b}0"), COMMITTED);
    box_free(box);
}

/* The box collects the messages for all clients in one reply. */
#define LOCK_INVALIDATED ">2\r\n$10\r\ninvalidate\r\n*1\r\n$7\r\n{b}lock\r\n"
#define TRACK "HELLO 3\r\nCLIENT TRACKING ON\r\n"

static void
test_an_open_slot_invalidates_a_missing_key(void)
{
    Box *box = rig();

    set_keys(box, 1);
    (void)ask(box, SOURCE, TRACK "GET {b}lock\r\nGET {b}0\r\nGET {f}lock");
    T_TRUE(strstr(ask(box, SOURCE, "INFO stats"), "tracking_total_keys:3\r") != NULL);
    T_STR_EQ(setslot(box, TARGET, "IMPORTING", SOURCE), OK);

    T_TRUE(g_str_has_prefix(setslot(box, SOURCE, "MIGRATING", TARGET), LOCK_INVALIDATED));
    T_TRUE(strstr(ask(box, SOURCE, "INFO stats"), "tracking_total_keys:2\r") != NULL);
    box_free(box);
}

static void
test_a_rollback_invalidates_at_the_target(void)
{
    Box *box = rig();

    open_slot(box);
    (void)ask(box, TARGET, TRACK "ASKING\r\nGET {b}lock");
    T_TRUE(strstr(ask(box, TARGET, "INFO stats"), "tracking_total_keys:1\r") != NULL);

    T_TRUE(g_str_has_prefix(setslot(box, SOURCE, "STABLE", -1), LOCK_INVALIDATED));
    box_free(box);
}

static void
test_a_lost_majority_invalidates_all_keys(void)
{
    Box *box = rig();

    (void)ask(box, SOURCE, TRACK "GET {b}lock");
    for (size_t i = TARGET; i < box->count; i++) {
        box_cut(box, SOURCE, i, true);
    }
    box_run(box, 7 * SECOND);

    T_TRUE(strstr(box->reply->str, "invalidate\r\n_\r\n") != NULL);
    box_free(box);
}

static void
test_a_replica_without_a_majority_invalidates_what_is_read(void)
{
    Box *box = rig();

    for (size_t i = 0; i < box->count; i++) {
        box_cut(box, SOURCE_REPLICA, i, i != SOURCE_REPLICA);
    }
    box_run(box, 7 * SECOND);

    T_TRUE(g_str_has_suffix(ask(box, SOURCE_REPLICA, TRACK "READONLY\r\nGET {b}lock"),
                            "_\r\n" LOCK_INVALIDATED));
    box_free(box);
}

static void
test_asking_keeps_the_choice_to_cache(void)
{
    Box *box = rig();

    open_slot(box);
    (void)ask(box, TARGET,
              "HELLO 3\r\nCLIENT TRACKING ON OPTIN\r\nCLIENT CACHING YES\r\nASKING\r\nGET "
              "{b}lock\r\nASKING\r\nGET {b}other");

    T_TRUE(strstr(ask(box, TARGET, "INFO stats"), "tracking_total_keys:1\r") != NULL);
    box_free(box);
}

static const Test tests[] = {
    TEST(test_a_replica_without_a_majority_invalidates_what_is_read),
    TEST(test_asking_keeps_the_choice_to_cache),
    TEST(test_an_open_slot_invalidates_a_missing_key),
    TEST(test_a_rollback_invalidates_at_the_target),
    TEST(test_a_lost_majority_invalidates_all_keys),
    TEST(test_an_open_slot_aborts_the_watch),
    TEST(test_a_move_that_was_rolled_back_aborts_the_watch),
    TEST(test_a_slot_that_was_away_aborts_the_watch),
    TEST(test_other_watches_outlast_a_move),
};

T_MAIN("move_watch", tests)
