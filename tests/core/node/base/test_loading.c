/* A node with many files reads them in steps, and tells its clients so meanwhile. */
#include "box.h"
#include "check.h"

#include <string.h>

#define KEYS 200u
#define VALUE_SIZE 60000u /* together more than what is read before anybody is served */

static const OrrEvent TIME = {.type = ORR_EVENT_TIME};

static Box *
box_with_data_and(OrrSettings settings)
{
    Box *box;

    settings.node_timeout_ns = ORR_NS_PER_S;
    box = box_new(1, 0, &settings);
    box_boot_all(box);
    box_run(box, 2 * ORR_NS_PER_S);
    for (unsigned i = 0; i < KEYS; i++) {
        g_autofree char *value = g_strnfill(VALUE_SIZE, 'v');
        g_autofree char *command = g_strdup_printf("SET k%u %s", i, value);

        T_STR_EQ(box_command(box, 0, command), "+OK\r\n");
    }
    box_run(box, 2 * ORR_NS_PER_S);
    box_kill(box, 0);
    box->boots_in_steps = true;
    return box;
}

static Box *
box_with_data(void)
{
    return box_with_data_and(orr_settings_default());
}

static bool
says(Box *box, const char *command, const char *answer)
{
    return strstr(box_command(box, 0, command), answer) != NULL;
}

/* Clients hear LOADING for whatever needs data, as from Redis; what tells about the node is
 * answered; and in the end all is there. */
static void
test_clients_are_told(void)
{
    Box *box = box_with_data();
    unsigned steps = 0;
    uint32_t milli = 0;
    OrrStatus status;

    box_boot(box, 0);
    do {
        T_TRUE(box_view(box, 0).reading_files);
        T_TRUE(box_view(box, 0).files_read_milli >= milli);
        milli = box_view(box, 0).files_read_milli;
        T_TRUE(says(box, "PING", "-LOADING Redis is loading the dataset in memory\r\n"));
        T_TRUE(says(box, "GET k1", "-LOADING "));
        T_TRUE(says(box, "SET k1 new", "-LOADING "));
        T_TRUE(says(box, "CLUSTER RESET", "-LOADING "));
        T_TRUE(says(box, "PUBLISH a b", "-LOADING "));
        T_TRUE(says(box, "NONSENSE", "-ERR unknown command"));
        T_TRUE(says(box, "INFO", "\r\nloading:1\r\n"));
        T_TRUE(says(box, "INFO everything", "loading_loaded_perc:"));
        T_TRUE(says(box, "CLIENT LIST", "cmd=client|list"));
        T_TRUE(says(box, "COMMAND COUNT", ":"));
        T_TRUE(says(box, "HELLO 2", "server"));
        T_EQ(box_owner(box, 0), -1);
        status = box_event(box, 0, &TIME);
        steps++;
    } while (status == ORR_AGAIN);
    T_EQ(status, ORR_OK);
    T_TRUE(steps > 5 && milli > 500 && milli < 1000);
    box_run(box, 2 * ORR_NS_PER_S);
    T_FALSE(box_view(box, 0).reading_files);
    T_TRUE(says(box, "DBSIZE", ":200\r\n"));
    T_TRUE(says(box, "INFO", "\r\nloading:0\r\n"));
    T_TRUE(says(box, "SET k1 new", "+OK"));
    box_free(box);
}

/* A node that is asked to leave while it reads, or dies, has changed nothing. */
static void
test_it_may_be_given_up(void)
{
    Box *box = box_with_data();

    for (unsigned steps = 0; steps < 4; steps++) {
        box_boot(box, 0);
        for (unsigned i = 0; i < steps; i++) {
            T_EQ(box_event(box, 0, &TIME), ORR_AGAIN);
        }
        T_EQ(box_event(box, 0, &(OrrEvent){.type = ORR_EVENT_LEAVE}), ORR_REFUSED);
        box_kill(box, 0);
    }
    box->boots_in_steps = false;
    box_boot(box, 0);
    box_run(box, 2 * ORR_NS_PER_S);
    T_TRUE(says(box, "DBSIZE", ":200\r\n"));
    box_free(box);
}

/* Damage that is found late ends it all the same. */
static void
test_damage_is_found_late(void)
{
    Box *box = box_with_data();
    OrrStatus status;

    box_damage(box, 0, ORR_FILE_LOG, 7000000);
    box_boot(box, 0);
    do {
        status = box_event(box, 0, &TIME);
    } while (status == ORR_AGAIN);
    T_EQ(status, ORR_MALFORMED);
    T_TRUE(box_traced(box, "state-refused log.1 is damaged at byte"));
    T_EQ(box_event(box, 0, &TIME), ORR_REFUSED);
    box_free(box);
}

/* A state file that has replaced an earlier one was synced. If damage leaves no entry of it,
 * the node must not start as a new one with its old keys. */
static void
test_keys_without_their_state_are_refused(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = box_new(1, 0, &settings);

    for (int life = 0; life < 2; life++) {
        box_boot(box, 0);
        box_run(box, 2 * ORR_NS_PER_S);
        T_TRUE(says(box, "SET key value", "+OK\r\n"));
        box_kill(box, 0);
    }
    g_byte_array_set_size(box_find_file(&box->nodes[0], ORR_FILE_STATE, 2, false)->bytes, 60);

    T_EQ(box_try_boot(box, 0), ORR_MALFORMED);
    T_TRUE(box_traced(box, "state-refused state.2 is damaged"));
    box_free(box);
}

/* A program can free a node that has not started, as after a refusal of its state file. */
static void
test_node_that_never_started_is_freed(void)
{
    OrrNodeConfig config = {.settings = orr_settings_default(), .id = {{1}}};
    OrrNode *node = orr_node_new(&config);

    T_TRUE(node != NULL);
    orr_node_free(node);
}

/* A node whose host has no codec neither starts with compression nor changes to it. */
static void
test_compression_needs_a_codec(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = box_new(1, 0, &settings);
    OrrEffects *effects = orr_effects_new();
    OrrEvent change = {.type = ORR_EVENT_SETTINGS, .settings = &settings};

    box_boot_all(box);
    box_run(box, ORR_NS_PER_S);
    T_EQ(box_event(box, 0, &change), ORR_OK);
    settings.storage_compression = ORR_COMPRESSION_ZSTD;
    T_EQ(box_event(box, 0, &change), ORR_REFUSED);

    OrrNode *node = orr_node_new(&(OrrNodeConfig){.settings = settings});

    T_EQ(orr_node_step(node, box_now(box, 0), &(OrrEvent){.type = ORR_EVENT_BOOT}, effects),
         ORR_MALFORMED);
    T_STR_EQ(orr_effects_get(effects, 0).trace.text,
             "the host has no codec for storage-compression");
    orr_node_free(node);
    orr_effects_free(effects);
    box_free(box);
}

/* The command goes to the connection of the last says(). */
static bool
says_next(Box *box, const char *command, const char *answer)
{
    g_autofree char *line = g_strdup_printf("%s\r\n", command);
    OrrEvent event = {.type = ORR_EVENT_REQUEST};

    event.request.client = box->next_client;
    event.request.bytes = orr_bytes_of_string(line);
    g_string_truncate(box->reply, 0);
    (void)box_event(box, 0, &event);
    return strstr(box->reply->str, answer) != NULL;
}

static void
finish_loading(Box *box)
{
    while (box_view(box, 0).reading_files) {
        (void)box_event(box, 0, &TIME);
    }
    box_run(box, 2 * ORR_NS_PER_S);
}

static void
test_transaction_across_the_end_of_loading(void)
{
    Box *box = box_with_data();

    box_boot(box, 0);
    T_TRUE(says(box, "MULTI", "+OK"));
    T_TRUE(says_next(box, "EXEC", "-EXECABORT "));
    T_TRUE(says_next(box, "MULTI", "+OK"));
    T_TRUE(says_next(box, "SET {t}a 1", "-LOADING "));
    finish_loading(box);
    T_TRUE(says_next(box, "SET {t}b 1", "+QUEUED"));
    T_TRUE(says_next(box, "EXEC", "-EXECABORT "));
    T_TRUE(says_next(box, "EXISTS {t}a {t}b", ":0"));
    box_free(box);
}

/* A transaction does not run if its keys were watched before they were loaded. */
static void
test_watch_across_the_end_of_loading(void)
{
    Box *box = box_with_data();

    box_boot(box, 0);
    T_TRUE(says(box, "WATCH a", "+OK"));
    finish_loading(box);
    T_TRUE(says_next(box, "MULTI\r\nSET a 1\r\nEXEC", "+QUEUED\r\n*-1"));
    T_TRUE(says_next(box, "WATCH a\r\nMULTI\r\nEXISTS a\r\nEXEC", "*1\r\n:0"));
    box_free(box);
}

/* A client that connects during the loading can set up its connection, as with Redis. */
static void
test_connections_are_set_up_while_loading(void)
{
    Box *box = box_with_data();

    box_boot(box, 0);
    T_TRUE(says(box, "READONLY", "+OK"));
    T_TRUE(says_next(box, "SUBSCRIBE news", ":1"));
    finish_loading(box);
    T_TRUE(says(box, "PUBLISH news hello", ":1"));
    box_free(box);
}

/* However long the load takes, the first requests wait for the first lease. */
static void
test_a_long_load_is_not_taken_for_an_outage(void)
{
    OrrSettings settings = orr_settings_default();

    settings.coordination = ORR_COORDINATION_RAFT;
    Box *box = box_with_data_and(settings);
    uint64_t epoch;

    box_boot(box, 0);
    epoch = box_view(box, 0).current_epoch;
    box->now_ns += 3 * ORR_NS_PER_S;
    while (box_view(box, 0).reading_files) {
        (void)box_event(box, 0, &TIME);
    }
    T_EQ(epoch, box_view(box, 0).current_epoch);
    for (int i = 0; i < 200; i++) {
        T_FALSE(says(box, "EXISTS k1", "CLUSTERDOWN"));
        box_run(box, ORR_NS_PER_MS);
    }
    T_TRUE(says(box, "EXISTS k1", ":1"));
    box_free(box);
}

static char *
run_id_of(Box *box)
{
    const char *line = strstr(box_command(box, 0, "INFO server"), "run_id:");

    T_REQUIRE(line != NULL);
    return g_strndup(line, strcspn(line, "\r"));
}

/* Tools notice by the run id that a node with a configured id has restarted without its keys.
 */
static void
test_a_start_without_files_has_a_new_run_id(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = box_new(1, 0, &settings);
    g_autofree char *first = NULL;
    g_autofree char *second = NULL;

    box_boot_all(box);
    box_run(box, ORR_NS_PER_S);
    first = run_id_of(box);
    box_kill(box, 0);
    box_wipe(box, 0, false);
    box_boot(box, 0);
    box_run(box, ORR_NS_PER_S);
    second = run_id_of(box);

    T_TRUE(strcmp(first, second) != 0);
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_a_start_without_files_has_a_new_run_id),
    TEST(test_watch_across_the_end_of_loading),
    TEST(test_connections_are_set_up_while_loading),
    TEST(test_transaction_across_the_end_of_loading),
    TEST(test_keys_without_their_state_are_refused),
    TEST(test_node_that_never_started_is_freed),
    TEST(test_clients_are_told),
    TEST(test_a_long_load_is_not_taken_for_an_outage),
    TEST(test_it_may_be_given_up),
    TEST(test_damage_is_found_late),
    TEST(test_compression_needs_a_codec),
};

T_MAIN("loading", TESTS)
