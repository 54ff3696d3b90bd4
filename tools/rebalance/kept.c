#include "kept.h"

#include <string.h>

#include "cli/fault.h"

#define ORDER_TRIES 4u

typedef struct Place {
    char *host;
    uint16_t port;
} Place;

struct SimKept {
    const SimAccess *access;
    GArray *places; /* of Place: the given node, then the primaries that nodes have named */
    guint at;
    SimLink *link; /* to that place; or NULL */
};

static void
clear_place(gpointer data)
{
    g_free(((Place *)data)->host);
}

static void
add_place(SimKept *self, const char *host, uint16_t port)
{
    for (guint i = 0; i < self->places->len; i++) {
        const Place *place = &g_array_index(self->places, Place, i);

        if (place->port == port && strcmp(place->host, host) == 0) {
            return;
        }
    }
    g_array_append_vals(self->places, &(Place){g_strdup(host), port}, 1);
}

SimKept *
sim_kept_new(const SimAccess *access, const char *host, uint16_t port)
{
    SimKept *self = g_new0(SimKept, 1);

    self->access = access;
    self->places = g_array_new(FALSE, FALSE, sizeof(Place));
    g_array_set_clear_func(self->places, clear_place);
    add_place(self, host, port);
    return self;
}

void
sim_kept_free(SimKept *kept)
{
    if (kept != NULL) {
        g_clear_pointer(&kept->link, sim_link_free);
        g_array_unref(kept->places);
        g_free(kept);
    }
}

void
sim_kept_turn(SimKept *kept)
{
    g_clear_pointer(&kept->link, sim_link_free);
    kept->at = (kept->at + 1) % kept->places->len;
}

static bool
open_link(SimKept *self, GError **error)
{
    Place place = g_array_index(self->places, Place, self->at);
    g_autoptr(SimAnswer) answer = NULL;
    g_autoptr(SimPlanNodes) nodes = NULL;

    self->link = sim_link_new(self->access, place.host, place.port);
    answer = sim_link_ask(self->link, error, "CLUSTER", "NODES", NULL);
    if (answer != NULL && answer->text != NULL) {
        nodes = sim_plan_nodes_parse_broken(answer->text);
    }
    for (uint32_t i = 0; nodes != NULL && i < nodes->nodes->len; i++) {
        const SimPlanNode *node = sim_plan_node(nodes, i);

        if (node->port != 0 && !node->failed) {
            add_place(self, node->ip != NULL ? node->ip : place.host, node->port);
        }
    }
    return answer != NULL;
}

/* Asks each place at most once. The answer may be an error of the server. */
static SimAnswer *
ask(SimKept *self, const OrrBytes *words, size_t count, GError **error)
{
    SimAnswer *answer = NULL;

    for (guint i = 0; i < self->places->len && answer == NULL; i++) {
        g_clear_error(error);
        if (self->link != NULL || open_link(self, error)) {
            sim_link_send(self->link, words, count);
            answer = sim_link_await(self->link, error);
        }
        if (answer == NULL) {
            sim_kept_turn(self);
        }
    }
    return answer;
}

bool
sim_kept_order(SimKept *kept, char *const *words, GError **error)
{
    g_autoptr(GArray) request = g_array_new(FALSE, FALSE, sizeof(OrrBytes));

    for (size_t i = 0; words[i] != NULL; i++) {
        OrrBytes word = orr_bytes_of_string(words[i]);

        g_array_append_val(request, word);
    }
    for (unsigned try = 1;; try++) {
        g_autoptr(SimAnswer) answer =
            ask(kept, &g_array_index(request, OrrBytes, 0), request->len, error);
        bool passing = false;

        if (answer == NULL || !sim_answer_is_error(answer)) {
            return answer != NULL;
        }
        passing = g_str_has_prefix(answer->text, "TRYAGAIN") ||
                  g_str_has_prefix(answer->text, "NOQUORUM");
        if (!passing || try == ORDER_TRIES) {
            g_set_error(error, SIM_FAULT, passing ? SIM_FAULT_IO : SIM_FAULT_DATA, "%s: %s",
                        sim_link_name(kept->link), answer->text);
            return false;
        }
        sim_kept_turn(kept);
    }
}

/* ---- the status */

static uint64_t
number(const SimAnswer *answer, const char *name)
{
    const SimAnswer *field = sim_answer_field(answer, name);

    return field != NULL ? (uint64_t)MAX(field->integer, 0) : 0;
}

static void
read_names(const SimAnswer *answer, OrrRebalanceView *view)
{
    for (OrrRebalanceState state = 0; state < ORR_REBALANCE_STATES; state++) {
        if (strcmp(sim_answer_text(answer, "state"), orr_rebalance_state_name(state)) == 0) {
            view->state = state;
        }
    }
    for (OrrPaceStrategy pace = 0; pace < ORR_PACE_STRATEGIES; pace++) {
        if (strcmp(sim_answer_text(answer, "strategy"), orr_pace_strategy_name(pace)) == 0) {
            view->strategy = pace;
        }
    }
    for (OrrRebalanceWait wait = 0; wait < ORR_REBALANCE_WAITS; wait++) {
        if (strcmp(sim_answer_text(answer, "waiting"), orr_rebalance_wait_name(wait)) == 0) {
            view->waiting = wait;
        }
    }
    for (OrrRebalanceFailure failure = 0; failure < ORR_REBALANCE_FAILURES; failure++) {
        g_autofree char *name =
            g_strconcat("failures_", orr_rebalance_failure_name(failure), NULL);

        view->failures[failure] = number(answer, name);
    }
    g_strlcpy(view->last_reason, sim_answer_text(answer, "last_reason"),
              sizeof view->last_reason);
}

bool
sim_kept_status(SimKept *kept, OrrRebalanceView *view, GError **error)
{
    OrrBytes words[] = {orr_bytes_of_string("CLUSTER"), orr_bytes_of_string("REBALANCE"),
                        orr_bytes_of_string("STATUS")};
    g_autoptr(SimAnswer) answer = ask(kept, words, G_N_ELEMENTS(words), error);

    if (answer == NULL) {
        return false;
    }
    if (sim_answer_field(answer, "state") == NULL) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "%s keeps no plans (%s). On such a cluster, Ctrl-C pauses a run, and the "
                    "same command goes on",
                    sim_link_name(kept->link),
                    answer->text != NULL ? answer->text : "no status");
        return false;
    }
    *view = (OrrRebalanceView){
        .version = number(answer, "version"),
        .map = number(answer, "map"),
        .slots = (uint32_t)number(answer, "slots"),
        .slots_done = (uint32_t)number(answer, "slots_done"),
        .slots_moving = (uint32_t)number(answer, "slots_moving"),
        .slots_given_up = (uint32_t)number(answer, "slots_given_up"),
        .keys = number(answer, "keys"),
        .bytes = number(answer, "bytes"),
        .keys_per_s = number(answer, "keys_per_second"),
        .retries = number(answer, "retries"),
        .p99_ns = (OrrTime)MIN(number(answer, "p99_us"), UINT32_MAX) * ORR_NS_PER_US,
        .left_ms = (int64_t)number(answer, "left_ms"),
        .running_ms = (int64_t)MIN(number(answer, "running_ms"), INT64_MAX / 1000),
    };
    read_names(answer, view);
    return true;
}
