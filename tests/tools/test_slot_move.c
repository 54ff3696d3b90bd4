/* The machine that moves a slot, in the races that real servers do not produce on demand. */
#include <string.h>

#include "protocol/slot_move.h"

#define OK "+OK\r\n"
#define NO_KEYS "*0\r\n"
#define ONE_KEY "*1\r\n$1\r\nk\r\n"
#define BUSY "-ERR Target instance replied with error: BUSYKEY\r\n"

typedef struct Rig {
    SimSlotMove *move;
    GQueue asked; /* texts: the side, then the words */
    OrrTime now_ns;
} Rig;

static void
record(void *context, SimSide side, const OrrBytes *words, size_t count)
{
    GString *line = g_string_new(side == SIM_SIDE_SOURCE ? "source" : "target");

    for (size_t i = 0; i < count; i++) {
        g_string_append_printf(line, " %.*s", (int)words[i].size, (const char *)words[i].data);
    }
    g_queue_push_tail(&((Rig *)context)->asked, g_string_free(line, FALSE));
}

/* Expects the next command to begin so, and answers it. Without a reply the connection fails.
 */
static void
serve(Rig *rig, const char *begin, const char *reply)
{
    g_autofree char *line = g_queue_pop_head(&rig->asked);
    g_autofree char *head = g_strndup(line, strlen(begin));
    g_autoptr(SimAnswer) answer =
        reply != NULL ? sim_answer_read(orr_bytes_of_string(reply)) : NULL;

    g_assert_cmpstr(head, ==, begin);
    sim_slot_move_answer(rig->move, rig->now_ns, answer, "closed");
}

static void
serve_opening(Rig *rig)
{
    serve(rig, "target CLUSTER SETSLOT 7 IMPORTING", OK);
    serve(rig, "source CLUSTER SETSLOT 7 MIGRATING", OK);
}

static void
start(Rig *rig, char source, const char *keys)
{
    SimSlotOrder order = {.slot = 7, .keep = SIM_SIDE_NONE, .timeout_ms = 9};

    if (rig->move == NULL) {
        rig->move = sim_slot_move_new(&order, record, rig);
    }
    sim_slot_move_start(rig->move, &(SimSlotEnd){.id = {source}},
                        &(SimSlotEnd){.id = "t", .host = "t", .port = 1});
    serve_opening(rig);
    serve(rig, "source INFO", OK);
    serve(rig, "source CLUSTER GETKEYSINSLOT", keys);
}

static void
fail_to_send(Rig *rig, char source, const char *error)
{
    start(rig, source, ONE_KEY);
    serve(rig, "source MEMORY USAGE k", ":1\r\n");
    sim_slot_move_send(rig->move, rig->now_ns, 1, 1);
    serve(rig, "source MIGRATE t 1  0 9 KEYS k", error);
    serve(rig, "source CLUSTER GETKEYSINSLOT", ONE_KEY);
}

static void
serve_different_copies(Rig *rig)
{
    serve(rig, "source", "+one value and its footer\r\n");
    serve(rig, "target ASKING", OK);
    serve(rig, "target", "+two value and its footer\r\n");
}

static void
ends_in(Rig *rig, SimSlotState state)
{
    g_assert_null(g_queue_peek_head(&rig->asked));
    g_assert_cmpint(sim_slot_move_status(rig->move)->state, ==, state);
    sim_slot_move_free(rig->move);
}

/* The source's value replaces a copy that a timed-out MIGRATE has left at the target. */
static void
test_remainder_is_replaced(void)
{
    Rig rig = {0};

    fail_to_send(&rig, 'a', "-IOERR timeout\r\n");
    fail_to_send(&rig, 'a', BUSY);
    serve_different_copies(&rig);
    sim_slot_move_send(rig.move, 0, 1, 1);
    serve(&rig, "source MIGRATE t 1  0 9 REPLACE KEYS k", OK);
    serve(&rig, "source CLUSTER GETKEYSINSLOT", NO_KEYS);
    serve(&rig, "target CLUSTER SETSLOT 7 NODE t", OK);
    serve(&rig, "source CLUSTER SETSLOT 7 NODE t", OK);
    ends_in(&rig, SIM_SLOT_MOVED);
}

/* It does not if the source has a successor, or may have restarted. */
static void
test_successor_replaces_nothing(void)
{
    for (int restarts = 0; restarts < 2; restarts++) {
        Rig rig = {0};

        fail_to_send(&rig, 'a', restarts ? NULL : "-IOERR timeout\r\n");
        fail_to_send(&rig, restarts ? 'a' : 'b', BUSY);
        while (rig.asked.length != 0) {
            serve_different_copies(&rig);
        }
        g_assert_nonnull(strstr(sim_slot_move_status(rig.move)->reason, SIM_FAILURE_DIFFERS));
        ends_in(&rig, SIM_SLOT_FAILED);
    }
}

/* The tool opens the slot again, and does not repeat a MIGRATE that has no effect. */
static void
test_listed_key_that_is_not_sent(void)
{
    Rig rig = {0};

    fail_to_send(&rig, 'a', "+NOKEY\r\n");
    ends_in(&rig, SIM_SLOT_FAILED);
}

/* A tool that has stood still does not hand the slot over on the word of a replaced source. */
static void
test_old_list_is_not_trusted(void)
{
    Rig rig = {0};

    start(&rig, 'a', ONE_KEY);
    serve(&rig, "source MEMORY USAGE", ":1\r\n");
    sim_slot_move_send(rig.move, 0, 1, 1);
    rig.now_ns = 5 * ORR_NS_PER_S;
    serve(&rig, "source MIGRATE", OK);
    serve(&rig, "source CLUSTER GETKEYSINSLOT", NO_KEYS);
    serve(&rig, "source CLUSTER SETSLOT 7 MIGRATING",
          "-ERR Please use SETSLOT only with masters.\r\n");
    ends_in(&rig, SIM_SLOT_FAILED);
}

/* If a client writes at the target while a move is called off, the slot stays open. */
static void
test_late_key_keeps_slot_open(void)
{
    Rig rig = {0};

    fail_to_send(&rig, 'a', "-NOPERM\r\n");
    sim_slot_move_give_up(rig.move);
    serve(&rig, "target CLUSTER SETSLOT 7 IMPORTING", OK);
    serve(&rig, "target INFO", OK);
    serve(&rig, "target CLUSTER GETKEYSINSLOT", NO_KEYS);
    serve(&rig, "target CLUSTER GETKEYSINSLOT", ONE_KEY);
    serve(&rig, "target CLUSTER SETSLOT 7 STABLE", OK);
    serve_opening(&rig);
    ends_in(&rig, SIM_SLOT_FAILED);
}

/* A slot whose hand-over got no answer is not closed at the source. */
static void
test_unanswered_claim_is_not_undone(void)
{
    Rig rig = {0};

    start(&rig, 'a', NO_KEYS);
    serve(&rig, "target CLUSTER SETSLOT 7 NODE t", NULL);
    sim_slot_move_give_up(rig.move);
    serve_opening(&rig);
    ends_in(&rig, SIM_SLOT_FAILED);
}

static void
start_on_redis(Rig *rig, bool was_open)
{
    SimSlotOrder order = {.slot = 7, .was_open = was_open, .is_redis = true};

    rig->move = sim_slot_move_new(&order, record, rig);
    sim_slot_move_start(rig->move, &(SimSlotEnd){.id = "a"}, &(SimSlotEnd){.id = "t"});
}

/* A Redis node that has just restarted may have a successor, so it gives and takes no slot. */
static void
test_restarted_node_is_not_trusted(void)
{
    for (int at_target = 0; at_target < 2; at_target++) {
        Rig rig = {0};

        start_on_redis(&rig, false);
        serve_opening(&rig);
        serve(&rig, "source CLUSTER INFO",
              at_target ? "+cluster_state:ok\r\n" : "+cluster_state:fail\r\n");
        serve(&rig, "source INFO", OK);
        serve(&rig, "source CLUSTER GETKEYSINSLOT", NO_KEYS);
        if (at_target) {
            serve(&rig, "target CLUSTER INFO", "+cluster_state:fail\r\n");
        }
        ends_in(&rig, SIM_SLOT_FAILED);
    }
}

static void
serve_empty_redis(Rig *rig, OrrTime round_ns, OrrTime stall_ns)
{
    rig->now_ns += round_ns;
    serve(rig, "source CLUSTER SETSLOT 7 MIGRATING", OK);
    rig->now_ns += round_ns;
    serve(rig, "source CLUSTER INFO", "+cluster_state:ok\r\n");
    serve(rig, "source INFO", OK);
    serve(rig, "source CLUSTER GETKEYSINSLOT", NO_KEYS);
    rig->now_ns += round_ns + stall_ns;
    serve(rig, "target CLUSTER INFO", "+cluster_state:ok\r\n");
}

/* A Redis source can be replaced within milliseconds, so even short stalls void the list of its
 * keys, also twice in a row. A distant cluster is no stall, and constant stalls end, too. */
static void
test_short_stall_voids_the_list(void)
{
    static const struct {
        OrrTime round_ms;
        OrrTime stall_ms;
        int lists;
    } cases[] = {{0, 0, 1}, {0, 30, 4}, {100, 0, 1}, {100, 300, 2}};

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        Rig rig = {0};

        start_on_redis(&rig, false);
        serve(&rig, "target CLUSTER SETSLOT 7 IMPORTING", OK);
        for (int list = 0; list < cases[i].lists; list++) {
            serve_empty_redis(&rig, cases[i].round_ms * ORR_NS_PER_MS,
                              cases[i].stall_ms * ORR_NS_PER_MS);
        }
        serve(&rig, "target CLUSTER SETSLOT 7 NODE t", OK);
        serve(&rig, "source CLUSTER SETSLOT 7 NODE t", OK);
        ends_in(&rig, SIM_SLOT_MOVED);
    }
}

/* A target that owns the slot already is told to stop importing it. */
static void
test_owner_stops_importing(void)
{
    Rig rig = {0};

    start_on_redis(&rig, true);
    serve(&rig, "target CLUSTER SETSLOT 7 IMPORTING", "-ERR I'm already the owner\r\n");
    serve(&rig, "source CLUSTER SETSLOT 7 NODE t", OK);
    serve(&rig, "target CLUSTER SETSLOT 7 STABLE", OK);
    ends_in(&rig, SIM_SLOT_MOVED);
}

/* A wrong password stops a run, but a secret that Redis 8 has not spread yet is tried again. */
static void
test_young_secret_is_no_lasting_error(void)
{
    g_assert_nonnull(sim_failure_remedy("WRONGPASS invalid username-password pair"));
    g_assert_null(
        sim_failure_remedy("AUTH from the source: -WRONGPASS invalid internal password"));
}

static void
serve_epochs(Rig *rig, const char *target_epochs)
{
    g_autofree char *text = g_strdup_printf("cluster_state:ok\r\n%s\r\n", target_epochs);
    g_autofree char *info = g_strdup_printf("$%zu\r\n%s\r\n", strlen(text), text);

    serve(rig, "source CLUSTER SETSLOT 7 MIGRATING", OK);
    serve(rig, "source CLUSTER INFO", "$38\r\ncluster_state:ok\r\ncluster_my_epoch:4\r\n\r\n");
    serve(rig, "source INFO", OK);
    serve(rig, "source CLUSTER GETKEYSINSLOT", NO_KEYS);
    serve(rig, "target CLUSTER INFO", info);
}

/* The source has just imported a slot and raised its epoch to 4. */
static void
test_target_must_know_the_epoch_of_the_source(void)
{
    static const char *const UNAWARE = "cluster_current_epoch:3\r\ncluster_my_epoch:3";
    Rig rig = {0};

    start_on_redis(&rig, false);
    serve(&rig, "target CLUSTER SETSLOT 7 IMPORTING", OK);
    serve_epochs(&rig, UNAWARE);
    serve_epochs(&rig, "cluster_current_epoch:4\r\ncluster_my_epoch:4");
    serve_epochs(&rig, "cluster_current_epoch:4\r\ncluster_my_epoch:3");
    serve(&rig, "target CLUSTER SETSLOT 7 NODE t", OK);
    serve(&rig, "source CLUSTER SETSLOT 7 NODE t", OK);
    ends_in(&rig, SIM_SLOT_MOVED);

    rig = (Rig){0};
    start_on_redis(&rig, false);
    serve(&rig, "target CLUSTER SETSLOT 7 IMPORTING", OK);
    for (int i = 0; i < 17; i++) {
        serve_epochs(&rig, UNAWARE);
    }
    ends_in(&rig, SIM_SLOT_FAILED);
}

int
main(int argc, char **argv)
{
    g_test_init(&argc, &argv, NULL);
    g_test_add_func("/slot-move/remainder", test_remainder_is_replaced);
    g_test_add_func("/slot-move/successor", test_successor_replaces_nothing);
    g_test_add_func("/slot-move/not-sent", test_listed_key_that_is_not_sent);
    g_test_add_func("/slot-move/old-list", test_old_list_is_not_trusted);
    g_test_add_func("/slot-move/short-stall", test_short_stall_voids_the_list);
    g_test_add_func("/slot-move/late-key", test_late_key_keeps_slot_open);
    g_test_add_func("/slot-move/unanswered-claim", test_unanswered_claim_is_not_undone);
    g_test_add_func("/slot-move/restarted", test_restarted_node_is_not_trusted);
    g_test_add_func("/slot-move/owner-imports", test_owner_stops_importing);
    g_test_add_func("/slot-move/young-secret", test_young_secret_is_no_lasting_error);
    g_test_add_func("/slot-move/epochs", test_target_must_know_the_epoch_of_the_source);
    return g_test_run();
}
