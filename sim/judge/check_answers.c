/* What clients, and operators, were answered. */
#include "check_number.h"
#include "client.h"
#include "grammar.h"
#include "operator.h"

#include "data/replication_kind.h"

#include <glib.h>

/* With a reason only errors of that kind count. */
static bool
is_meant(const SimSentence *check, uint8_t refusal)
{
    const SimValue *reason = &check->part[SIM_PART_NAME];

    return reason->type == SIM_VALUE_CHOICE ? refusal == reason->choice + 1 : true;
}

static const char *
reason_text(uint8_t refusal)
{
    return refusal == 0                   ? "no answer"
           : refusal == SIM_REFUSAL_OTHER ? "an error"
                                          : sim_words_refusal[refusal - 1];
}

SimNumber
sim_check_refusals(SimWorld *world, const SimSentence *check, const SimPeriod *period)
{
    SimFilter filter = sim_filter_of(world, check);
    SimNumber number = {.known = true, .at_ns = -1};

    for (size_t i = 0; i < sim_history_count(world->history); i++) {
        const SimCall *call = sim_history_at(world->history, i);

        if (call->refusal != 0 && is_meant(check, call->refusal) &&
            sim_period_has(world, period, call->done_ns) &&
            sim_filter_passes(world, &filter, call)) {
            if (number.value++ == 0) {
                number.at_ns = call->done_ns;
                g_snprintf(number.note, sizeof number.note, "the first: %s said %s to %s of %s",
                           sim_check_node_name(world, call->node), reason_text(call->refusal),
                           sim_operation_name((SimOperation)call->kind),
                           sim_history_key_text(world->history, call->key, NULL));
            }
        }
    }
    sim_filter_clear(&filter);
    return number;
}

SimNumber
sim_check_commands_refused(SimWorld *world, const SimSentence *check, const SimPeriod *period)
{
    const SimValue *line = &check->part[SIM_PART_ACTION];
    SimNumber number = {.known = true, .at_ns = -1};

    for (size_t i = 0; i < sim_operator_order_count(world); i++) {
        const SimOrder *order = sim_operator_order(world, i);

        if (order->refused && is_meant(check, order->reason) &&
            (line->type != SIM_VALUE_ACTION || order->action == line->number) &&
            sim_period_has(world, period, order->at_ns)) {
            if (number.value++ == 0) {
                number.at_ns = order->at_ns;
                g_snprintf(number.note, sizeof number.note, "the first: %s, %s",
                           sim_check_node_name(world, order->host),
                           order->reason == 0 ? "which did not run"
                                              : reason_text(order->reason));
            }
        }
    }
    return number;
}

SimNumber
sim_check_fetches_refused(SimWorld *world, const SimPeriod *period)
{
    const GArray *refusals = sim_clients_store_refusals(world);
    SimNumber number = {.known = true, .at_ns = -1};

    for (guint i = 0; i < refusals->len; i++) {
        OrrTime at = g_array_index(refusals, OrrTime, i);

        if (sim_period_has(world, period, at)) {
            number.at_ns = number.value++ == 0 ? at : number.at_ns;
        }
    }
    return number;
}

SimNumber
sim_check_unavailable_time(SimWorld *world, const SimSentence *check, const SimPeriod *period)
{
    SimFilter filter = sim_filter_of(world, check);
    g_autofree OrrTime *next_ns = g_new0(OrrTime, sim_clients_count(world) + 1);
    g_autofree OrrTime *sum_ns = g_new0(OrrTime, sim_clients_count(world) + 1);
    SimNumber number = {.at_ns = -1, .note = "no client asked"};

    for (size_t i = sim_history_count(world->history); i-- > 0;) {
        const SimCall *call = sim_history_at(world->history, i);

        if (call->outcome == SIM_OUTCOME_PENDING || !sim_filter_passes(world, &filter, call)) {
            continue;
        }
        if (sim_period_has(world, period, call->invoked_ns)) {
            OrrTime until_ns =
                next_ns[call->client] != 0 ? next_ns[call->client] : call->done_ns;

            sum_ns[call->client] +=
                call->outcome != SIM_OUTCOME_OK ? until_ns - call->invoked_ns : 0;
            if (!number.known || sum_ns[call->client] > number.value) {
                number.known = true;
                number.value = sum_ns[call->client];
                sim_clients_name(world, call->client, number.note, sizeof number.note);
            }
        }
        next_ns[call->client] = call->invoked_ns;
    }
    sim_filter_clear(&filter);
    return number;
}

/* ---- old values */

/* The writes of all keys side by side: write `number` of a key is at first[key] + number. */
typedef struct Writes {
    uint32_t *first;
    OrrTime *newer_ns; /* when a greater number was acknowledged first; ORR_NEVER: none was */
    bool *late;        /* it may have been done after newer ones */
    bool *removed;     /* by key: some write removed it, so nothing there is no old value */
} Writes;

static Writes
collect_writes(const SimHistory *history)
{
    uint32_t keys = sim_history_key_count(history);
    Writes writes = {.first = sim_history_first_writes(history),
                     .removed = g_new0(bool, keys + 1)};
    uint32_t all = writes.first[keys];

    writes.newer_ns = g_new(OrrTime, all + 1);
    writes.late = g_new0(bool, all + 1);
    for (uint32_t i = 0; i <= all; i++) {
        writes.newer_ns[i] = ORR_NEVER;
    }
    return writes;
}

static void
note_write(Writes *writes, const SimCall *call)
{
    uint32_t place = writes->first[call->key] + call->number;
    bool value = call->kind == SIM_DO_SET || call->kind == SIM_DO_HSET;

    writes->removed[call->key] |= !value;
    writes->late[place] = call->outcome != SIM_OUTCOME_OK || call->may_linger;
    if (call->outcome == SIM_OUTCOME_OK && call->kind != SIM_DO_EXPIRE) {
        writes->newer_ns[place - 1] = call->done_ns;
    }
}

static Writes
writes_of(const SimHistory *history)
{
    Writes writes = collect_writes(history);

    for (size_t i = 0; i < sim_history_count(history); i++) {
        const SimCall *call = sim_history_at(history, i);

        if (sim_operation_is_write((SimOperation)call->kind)) {
            note_write(&writes, call);
        }
    }
    for (uint32_t key = 0; key < sim_history_key_count(history); key++) {
        for (uint32_t at = writes.first[key + 1] - 1; at > writes.first[key]; at--) {
            writes.newer_ns[at - 1] = MIN(writes.newer_ns[at - 1], writes.newer_ns[at]);
        }
    }
    return writes;
}

/* What is not there may have expired, or been evicted. */
static bool
may_be_gone(const SimWorld *world, const Writes *writes, const SimCall *read)
{
    const SimDist *ttl = &world->scenario->fleets[read->fleet].ttl;

    return read->number == 0 &&
           (writes->removed[read->key] || ttl->a > 0 || ttl->b > 0 ||
            orr_replication_kind(&world->scenario->settings)->may_lose_data);
}

SimNumber
sim_check_staleness(SimWorld *world, const SimSentence *check, const SimPeriod *period)
{
    SimFilter filter = sim_filter_of(world, check);
    Writes writes = writes_of(world->history);
    int64_t stale = 0;
    SimNumber number = {.at_ns = -1, .note = "nobody read"};

    for (size_t i = 0; i < sim_history_count(world->history); i++) {
        const SimCall *call = sim_history_at(world->history, i);
        uint32_t place = writes.first[call->key] + call->number;

        if (sim_operation_is_write((SimOperation)call->kind) || call->kind == SIM_DO_HGETALL ||
            call->outcome != SIM_OUTCOME_OK || place >= writes.first[call->key + 1] ||
            !sim_period_has(world, period, call->invoked_ns) ||
            !sim_filter_passes(world, &filter, call)) {
            continue;
        }
        number.known = true;
        if (writes.late[place] || may_be_gone(world, &writes, call)) {
            continue;
        }
        stale += call->invoked_ns > writes.newer_ns[place];
        if (call->invoked_ns - writes.newer_ns[place] > number.value) {
            number.value = call->invoked_ns - writes.newer_ns[place];
            number.at_ns = call->invoked_ns;
            g_snprintf(number.note, sizeof number.note, "%s of %s, at %s",
                       sim_operation_name((SimOperation)call->kind),
                       sim_history_key_text(world->history, call->key, NULL),
                       sim_check_node_name(world, call->node));
        }
    }
    number.value = check->kind == SIM_CHECK_STALE_READS ? stale : number.value;
    g_free(writes.first);
    g_free(writes.newer_ns);
    g_free(writes.late);
    g_free(writes.removed);
    sim_filter_clear(&filter);
    return number;
}
