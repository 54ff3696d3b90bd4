/* Nodes with `replication: lww`: long version vectors, giving up slots, unlisted losses. */
#include "lww_change_rig.h"

#include "data/keyspace_private.h"
#include "data/rdb.h"
#include "lww/member.h"

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

static OrrLww *
machine_of(const Box *box, size_t index)
{
    return orr_node_lww(box->nodes[index].node);
}

/* As if so many members had written and left. */
static void
add_former_writers(Box *box, unsigned count)
{
    for (size_t index = 0; index < box->count; index++) {
        OrrLww *lww = machine_of(box, index);

        for (unsigned i = 0; i < count; i++) {
            MarkOf entry = {.node.bytes = {0xee, (uint8_t)(i >> 8), (uint8_t)i},
                            .incarnation = UINT64_C(1700000000000) + i,
                            .mark = UINT64_C(1700000000000) << MARK_LOGICAL_BITS};

            g_array_append_val(lww->seen, entry);
            g_array_append_val(lww->floor, entry);
        }
    }
}

/* The member is cut off, so the vectors can only come from its files. */
static void
test_long_vectors_survive_restarts(void)
{
    static const char *const BEFORE[] = {"PING", "PING", "BGSAVE", "MULTI;BGSAVE;EXEC"};
    Box *box = boot(1, lww_settings());

    add_former_writers(box, 1000);
    T_STR_EQ(say(box, 1, "SET k v"), "OK");
    box_run(box, 5 * SECOND);
    isolate(box, 1);
    for (size_t i = 0; i < G_N_ELEMENTS(BEFORE); i++) {
        (void)say(box, 1, "%s", BEFORE[i]);
        box_run(box, 200 * MS);
        restart(box, 1);
        T_EQ(machine_of(box, 1)->seen->len, 1001);
        T_EQ(machine_of(box, 1)->floor->len, 1001);
    }

    /* A crash between two pieces leaves the earlier vectors. */
    box_kill(box, 1);
    for (guint i = box->nodes[1].files->len; i-- > 0;) {
        BoxFile *file = g_ptr_array_index(box->nodes[1].files, i);

        if (file->kind == ORR_FILE_LOG) {
            T_REQUIRE(file->bytes->len > 70000);
            g_byte_array_set_size(file->bytes, 50000);
            break;
        }
    }
    box_boot(box, 1);
    await_start(box, 1);
    T_EQ(machine_of(box, 1)->floor->len, 1001);
    T_STR_EQ(say(box, 1, "APPEND k w"), "2");
    heal(box);
    T_EVERYWHERE(box, "GET k", "vw");
    box_free(box);
}

static void
test_too_many_writers_are_refused(void)
{
    Box *box = boot(1, lww_settings());

    add_former_writers(box, 2047);
    box_run(box, 2 * SECOND); /* The members hear of each other's new vectors. */
    T_STR_EQ(say(box, 0, "INCR n;INCR n"), "1 2");
    T_HAS(say(box, 1, "INCR n"), "-ERR this shard has had 2048 writers");
    T_HAS(say(box, 1, "DEL n"), "-ERR this shard has had 2048 writers");
    T_EVERYWHERE(box, "GET n", "2");
    T_HAS(say(box, 0, "INFO lww"), "lww_takes_writes:1");
    T_HAS(say(box, 1, "INFO lww"), "lww_takes_writes:0");
    T_HAS(say(box, 1, "INFO lww"), "lww_writers:2048");

    /* The advice of the error works. */
    for (int round = 0; round < 2; round++) {
        for (size_t i = 0; i < box->count; i++) {
            box->nodes[i].config.settings.replication =
                round == 0 ? ORR_REPLICATION_ASYNC : ORR_REPLICATION_LWW;
            restart(box, i);
            box_run(box, SECOND);
        }
        box_run(box, 8 * SECOND);
    }
    T_STR_EQ(say(box, 1, "INCR n"), "3");
    T_EVERYWHERE(box, "GET n", "3");
    box_free(box);
}

/* The slot of the key `a` has never had an owner. The member that is away may have added it. */
static void
test_clients_wait_for_an_added_slot(void)
{
    static const OrrSlotRange range = {8192, 15494};
    OrrSettings settings = lww_settings();
    Box *box = box_new(2, 2, &settings);
    const OrrSlotRange *allocated = box->nodes[1].config.slots;

    box->nodes[1].config.slots = &range;
    box_boot_all(box);
    box_run(box, 6 * SECOND);
    isolate(box, 3);
    T_STR_EQ(say(box, 0, "CLUSTER ADDSLOTS 15495"), "OK");

    (void)say(box, 0, "SET a 1");
    box_run(box, 3 * SECOND);
    T_HAS(heard(box), "TRYAGAIN The slot was added");

    heal(box);
    box_run(box, 3 * SECOND);
    T_STR_EQ(say(box, 0, "SET a 1"), "OK");
    box->nodes[1].config.slots = allocated;
    box_free(box);
}

static void
test_slots_stay_while_a_member_is_away(void)
{
    Box *box = boot(2, lww_settings());
    g_autofree char *id = NULL;

    isolate(box, 2);
    for (int round = 0; round < 2; round++) { /* also when it counts as failed */
        box_run(box, (round == 0 ? 2 : 10) * SECOND);
        T_HAS(say(box, 0, "CLUSTER DELSLOTS 0"), "is out of reach");
        T_STR_EQ(say(box, 4, "CLUSTER DELSLOTS 0"), "OK"); /* A replica frees nothing. */
        T_HAS(say(box, 4, "CLUSTER ADDSLOTS 0"), "already busy");
        T_HAS(say(box, 0, "CLUSTER DELSLOTSRANGE 1 9"), "is out of reach");
        T_HAS(say(box, 0, "CLUSTER FLUSHSLOTS"), "is out of reach");
        T_HAS(say(box, 1, "CLUSTER DELSLOTS 0;CLUSTER ADDSLOTS 0"), "already busy");
    }
    T_STR_EQ(say(box, 1, "CLUSTER DELSLOTS 16383"), "OK");
    box_run(box, SECOND);
    (void)say(box, 0, "CLUSTER ADDSLOTS 16383");
    box_run(box, 3 * SECOND);
    T_HAS(heard(box), "TRYAGAIN A member may have old keys");
    heal(box);
    (void)say(box, 0, "MULTI;CLUSTER ADDSLOTS 16383;EXEC");
    box_run(box, SECOND / 5);
    T_STR_EQ(heard(box), "OK QUEUED OK");
    T_STR_EQ(say(box, 0, "CLUSTER DELSLOTS 0"), "OK");

    id = g_strdup(say(box, 2, "CLUSTER MYID"));
    box_kill(box, 2);
    box_run(box, 6 * SECOND);
    T_HAS(say(box, 0, "CLUSTER DELSLOTS 1"), id);
    (void)say(box, 0, "CLUSTER FORGET %s", id);
    box_run(box, 2 * SECOND);
    T_STR_EQ(say(box, 0, "CLUSTER DELSLOTS 1"), "OK");
    box_free(box);
}

/* Two deletes or two expiries are no conflict. A late write that undoes a delete is one. */
static void
test_listed_and_unlisted_losses(void)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.lww_absent_max_ns = 10 * SECOND;
    box = boot(1, settings);
    (void)say(box, 0, "SET gone v;SET timed v;SET k old");
    isolate(box, 2);
    T_STR_EQ(say(box, 2, "DEL gone;EXPIREAT timed 4000000002"), "1 1");
    T_STR_EQ(say(box, 0, "DEL gone;EXPIREAT timed 4000000001"), "1 1");
    heal(box);
    T_EVERYWHERE(box, "GET gone;EXPIRETIME timed;LWW CONFLICTS", "nil 4000000001");

    isolate(box, 2);
    T_STR_EQ(say(box, 2, "SET k new"), "OK");
    T_STR_EQ(say(box, 0, "DEL k"), "1");
    box_run(box, 20 * SECOND);
    heal(box);
    T_EVERYWHERE(box, "GET k", "new");
    restart(box, 0);
    T_HAS(say(box, 0, "LWW CONFLICTS MATCH k"), "late-write-over-dropped-delete certain 0");
    box_free(box);
}

/* A member whose disk has failed shows a write that its restart will take. It gives no token
 * until it has stored that write. */
static void
test_no_token_for_unstored_writes(void)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.appendfsync = ORR_APPENDFSYNC_ALWAYS;
    box = boot(1, settings);
    isolate(box, 1);
    box->nodes[1].disk_fails = true;
    (void)say(box, 1, "SET k v");

    T_HAS(say(box, 1, "GET k;LWW TOKEN"), "v -MISCONF");

    box->nodes[1].disk_fails = false;
    box_run(box, 5 * SECOND);
    T_TRUE(strstr(say(box, 1, "LWW TOKEN"), "-00000001-") != NULL);
    restart(box, 1);
    T_STR_EQ(say(box, 1, "GET k"), "v");
    box_free(box);
}

static size_t
used_by(const Box *box, size_t index)
{
    return orr_keyspace_used(orr_node_keyspace(box->nodes[index].node)) +
           orr_keyspace_used(orr_lww_store(machine_of(box, index)));
}

/* Each member holds a string once, also after a restart from its log or from a snapshot. */
static void
test_strings_are_held_once(void)
{
    g_autofree char *value = g_strnfill(1000, 'v');
    Box *box = boot(1, lww_settings());
    size_t most = used_by(box, 1) + (size_t)100 * 1400;

    for (size_t i = 0; i < 200; i++) {
        T_STR_EQ(say(box, i / 100, "SET {t}%zu %s", i % 100, value), "OK");
    }
    box_run(box, 2 * SECOND);
    T_TRUE(used_by(box, 0) < most);

    isolate(box, 1);
    for (unsigned i = 0; i < 2; i++) {
        restart(box, 1);
        T_TRUE(used_by(box, 1) < most);
        T_STR_EQ(say(box, 1, "GET {t}7"), value);
        T_EQ(orr_lww_digest(machine_of(box, 1)), orr_lww_digest(machine_of(box, 0)));
        (void)say(box, 1, "BGSAVE");
        box_run(box, 2 * SECOND);
    }
    box_free(box);
}

static void
append_word(GString *request, OrrBytes word)
{
    g_string_append_printf(request, "$%zu\r\n", word.size);
    g_string_append_len(request, (const char *)word.data, (gssize)word.size);
    g_string_append(request, "\r\n");
}

/* Sends the words of `line`, with `bytes` in place of the word `@`. */
static const char *
say_with(Box *box, const char *line, OrrBytes bytes)
{
    g_auto(GStrv) words = g_strsplit(line, " ", -1);
    g_autoptr(GString) request = g_string_new(NULL);
    OrrEvent event = {.type = ORR_EVENT_REQUEST};

    g_string_printf(request, "*%u\r\n", g_strv_length(words));
    for (char **word = words; *word != NULL; word++) {
        append_word(request, strcmp(*word, "@") == 0 ? bytes : orr_bytes_of_string(*word));
    }
    (void)box_command(box, 0, ""); /* This opens the connection. */
    event.request.client = box->next_client;
    event.request.bytes = orr_bytes(request->str, request->len);
    T_EQ(box_event(box, 0, &event), ORR_OK);
    box_run(box, 100 * MS);
    return heard(box);
}

/* With the longer name, a value that fits under the source's name is over the limit. */
static void
test_refused_commands_change_nothing(void)
{
    static const char *const REFUSED[] = {
        "RENAME {t}s {t}longer", "COPY {t}s {t}longer REPLACE", "RENAME {t}h {t}longer",
        "COPY {t}h {t}longer REPLACE", "HSET {t}longer a new f @"};
    g_autofree char *text = g_strnfill(ORR_LWW_VALUE_SIZE_MAX - 6, 'x');
    OrrBytes value = orr_bytes_of_string(text);
    Box *box = boot(1, lww_settings());

    T_STR_EQ(say_with(box, "SET {t}s @", value), "OK");
    T_STR_EQ(say_with(box, "HSET {t}h a 1 f @ z 1", value), "3");
    T_STR_EQ(say(box, 0, "HSET {t}longer a old"), "1");

    for (size_t i = 0; i < G_N_ELEMENTS(REFUSED); i++) {
        T_HAS(say_with(box, REFUSED[i], value), "may have 2 MiB together");
        T_STR_EQ(say(box, 0, "HGETALL {t}longer;EXISTS {t}s {t}h"), "a old 2");
    }
    text[0] = '{';
    text[2] = '}';
    T_STR_EQ(say(box, 0, "SET x v"), "OK");
    T_STR_EQ(say_with(box, "DEL x @", orr_bytes(text, ORR_LWW_KEY_SIZE_MAX + 1)), "1");
    for (int is_hash = 0; is_hash < 2; is_hash++) {
        g_autoptr(GByteArray) dump = g_byte_array_new();

        orr_rdb_begin(dump, is_hash ? ORR_RDB_HASH : ORR_RDB_STRING);
        if (is_hash) {
            orr_rdb_put_length(dump, 1);
            orr_rdb_put_string(dump, orr_bytes_of_string("f"));
        }
        orr_rdb_put_string(dump, value);
        orr_rdb_end(dump, 0);
        T_HAS(say_with(box, "RESTORE {t}longer 0 @ REPLACE", orr_bytes(dump->data, dump->len)),
              "may have 2 MiB together");
    }
    box_run(box, SECOND);
    T_EVERYWHERE(box, "HGETALL {t}longer", "a old");
    box_free(box);
}

/* Under async, a record with such a key would stop the replicas and the next start. */
static void
test_no_command_creates_a_key_that_is_too_long(void)
{
    static const char *const REFUSED[] = {
        "BITOP NOT @ {t}s", "BITOP OR @ {t}large", "SET @ v",         "SETNX @ v",
        "SETEX @ 9 v",      "GETSET @ v",          "MSET {t}n v @ v", "MSETEX 1 @ v",
        "APPEND @ v",       "SETRANGE @ 1 v",      "SETBIT @ 1 1",    "BITFIELD @ SET u8 0 1",
        "INCR @",           "INCRBYFLOAT @ 1",     "COPY {t}s @",     "RENAME {t}s @",
        "HSET @ f v",       "HSETNX @ f v",        "HINCRBY @ f 1",   "HSETEX @ FIELDS 1 f v",
        "AUDIT REWRITE @"};
    g_autofree char *rest = g_strnfill(ORR_KEY_SIZE_MAX - 2, 'k');
    g_autofree char *key = g_strconcat("{t}", rest, NULL);
    OrrSettings settings = lww_settings();
    Box *box;

    settings.replication = ORR_REPLICATION_ASYNC;
    box = boot(1, settings);
    T_STR_EQ(say(box, 0, "SET {t}s v;SETRANGE {t}large 600000 v"), "OK 600001");

    for (size_t i = 0; i < G_N_ELEMENTS(REFUSED); i++) {
        T_HAS(say_with(box, REFUSED[i], orr_bytes_of_string(key)), "name is too long");
    }

    T_EQ(orr_keyspace_coming(orr_node_keyspace(box->nodes[0].node)), 0);
    T_STR_EQ(say(box, 0, "SET after v"), "OK");
    T_EVERYWHERE(box, "DBSIZE", "3");
    box_free(box);
}

/* The tool would see the expired counter, and the merge would not. */
static void
test_an_import_source_cannot_write(void)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.import_mode = true;
    box = boot(1, settings);
    T_STR_EQ(say(box, 0, "SET n 5 PX 100"), "OK");
    box_run(box, SECOND);

    T_HAS(say(box, 0, "CLIENT IMPORT-SOURCE ON;INCR n"), "Import under async");
    T_STR_EQ(say(box, 0, "CLIENT IMPORT-SOURCE OFF;INCR n"), "OK 1");
    box_free(box);
}

static void
test_a_transaction_from_async_is_checked_again(void)
{
    OrrSettings settings = lww_settings();
    OrrEvent exec = {.type = ORR_EVENT_REQUEST,
                     .request.bytes = orr_bytes_of_string("EXEC\r\n")};
    Box *box;

    settings.replication = ORR_REPLICATION_ASYNC;
    box = boot(1, settings);
    T_STR_EQ(say(box, 0, "MULTI;SET {t}k v;INCRBYFLOAT {t}n 1.5"), "OK QUEUED QUEUED");
    exec.request.client = box->next_client;
    for (size_t i = 0; i < box->count; i++) {
        OrrEvent change = {.type = ORR_EVENT_SETTINGS, .settings = &settings};

        settings.active_replica = true;
        T_EQ(box_event(box, i, &change), ORR_OK);
    }
    box_run(box, 5 * SECOND);

    T_EQ(box_event(box, 0, &exec), ORR_OK);
    box_run(box, 10 * MS);
    T_HAS(heard(box), "INCRBYFLOAT is not available");
    T_EVERYWHERE(box, "EXISTS {t}k {t}n", "0");
    box_free(box);
}

/* The EXPIRE was meant for a counter or a hash, and ends the string that has replaced it. */
static void
test_an_expiry_of_another_type_is_a_conflict(void)
{
    Box *box = boot(1, lww_settings());

    T_STR_EQ(say(box, 0, "INCR n;HSET h f 1"), "1 1");
    isolate(box, 2);
    T_STR_EQ(say(box, 2, "SET n for-counter;SET h for-hash"), "OK OK");
    T_STR_EQ(say(box, 0, "EXPIRE n 60;EXPIRE h 60"), "1 1");
    heal(box);

    T_HAS(say(box, 2, "LWW CONFLICTS"), "for-counter");
    T_HAS(say(box, 2, "LWW CONFLICTS"), "for-hash");
    box_free(box);
}

static bool
is_outdated(const Box *box, size_t index, size_t other)
{
    OrrLwwPeerView peer;

    for (size_t i = 0; orr_lww_peer(orr_node_lww(box->nodes[index].node), i, &peer) == ORR_OK;
         i++) {
        if (orr_id_equal(&peer.id, &box->nodes[other].config.id)) {
            return peer.away_too_long;
        }
    }
    return false;
}

static void
test_a_member_that_is_rebuilt_is_no_copy(void)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.lww_absent_max_ns = SECOND;
    box = boot(1, settings);
    (void)say(box, 0, "SET k old");
    isolate(box, 2);
    T_STR_EQ(say(box, 0, "DEL k"), "1");
    box_run(box, 11 * SECOND);
    box->nodes[0].config.settings.min_replicas_to_write = 2;
    T_EQ(box_event(box, 0,
                   &(OrrEvent){.type = ORR_EVENT_SETTINGS,
                               .settings = &box->nodes[0].config.settings}),
         ORR_OK);
    T_TRUE(is_outdated(box, 0, 2));

    box_heal(box);
    for (int i = 0; i < 100000 && is_outdated(box, 0, 2); i++) {
        T_HAS(box_command(box, 0, "SET k new"), "NOREPLICAS");
        box_run(box, MS / 4);
    }
    box_run(box, 2 * SECOND);
    T_STR_EQ(say(box, 0, "SET k new"), "OK");
    box_free(box);
}

/* A member that has no room for the delete of another one stops, and does not acknowledge it.
 */
static void
test_a_full_member_stops(void)
{
    int status = -1;
    pid_t child = fork();

    if (child == 0) {
        Box *box = boot(1, lww_settings());

        orr_lww_store(machine_of(box, 1))->store.arena->page_count = ORR_ARENA_PAGES_MAX;
        (void)signal(SIGABRT, _exit);
        (void)say(box, 0, "DEL k");
        _exit(0);
    }

    T_EQ(waitpid(child, &status, 0), child);
    T_EQ(WEXITSTATUS(status), SIGABRT);
}

/* A shard does not change to lww with only a part of its keys. It waits until all of them fit.
 */
static void
test_a_change_to_lww_waits_for_room(void)
{
    Box *box = boot_async();
    OrrArena *arena = orr_node_keyspace(box->nodes[0].node)->store.arena;
    uint32_t page_count = arena->page_count;

    arena->page_count = ORR_ARENA_PAGES_MAX;
    all_want(box, true);
    box_run(box, 3 * SECOND);
    T_EQ(count_lww(box), 0);
    T_HAS(say(box, 0, "INFO lww"), "the data do not fit");
    arena->page_count = page_count;
    box_run(box, 4 * SECOND);

    T_EQ(count_lww(box), 3);
    T_EVERYWHERE(box, "GET s;HLEN h", "v 2");
    box_free(box);
}

static const Test tests[] = {
    TEST(test_a_full_member_stops),
    TEST(test_a_change_to_lww_waits_for_room),
    TEST(test_a_member_that_is_rebuilt_is_no_copy),
    TEST(test_a_transaction_from_async_is_checked_again),
    TEST(test_an_expiry_of_another_type_is_a_conflict),
    TEST(test_refused_commands_change_nothing),
    TEST(test_no_command_creates_a_key_that_is_too_long),
    TEST(test_an_import_source_cannot_write),
    TEST(test_strings_are_held_once),
    TEST(test_no_token_for_unstored_writes),
    TEST(test_slots_stay_while_a_member_is_away),
    TEST(test_clients_wait_for_an_added_slot),
    TEST(test_long_vectors_survive_restarts),
    TEST(test_too_many_writers_are_refused),
    TEST(test_listed_and_unlisted_losses),
};

T_MAIN("lww_limits", tests)
