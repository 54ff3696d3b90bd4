/* words.c - the words of CLUSTER REBALANCE: requests, and names in its status. */
#include <glib.h>
#include <orrery/rebalance.h>

OrrPaceSettings
orr_rebalance_pace(OrrPaceStrategy strategy)
{
    OrrPaceSettings pace = orr_pace_settings(strategy);

    pace.slots_max = ORR_REBALANCE_SLOTS;
    pace.p99_max_ns = ORR_REBALANCE_P99_AUTO;
    return pace;
}

const char *
orr_rebalance_state_name(OrrRebalanceState state)
{
    static const char *const names[ORR_REBALANCE_STATES] = {
        "none", "starting", "running", "paused", "aborting", "done", "aborted", "failed"};

    return state < ORR_REBALANCE_STATES ? names[state] : "unknown";
}

const char *
orr_rebalance_failure_name(OrrRebalanceFailure failure)
{
    static const char *const names[ORR_REBALANCE_FAILURES] = {"target_full", "target_gone",
                                                              "version_conflict", "other"};

    return failure < ORR_REBALANCE_FAILURES ? names[failure] : "unknown";
}

const char *
orr_rebalance_wait_name(OrrRebalanceWait wait)
{
    static const char *const names[ORR_REBALANCE_WAITS] = {"no", "window", "learning", "retry",
                                                           "source"};

    return wait < ORR_REBALANCE_WAITS ? names[wait] : "unknown";
}

/* Leaves out an option whose value is 0. */
static void
add_number(GString *line, const char *name, uint64_t value)
{
    if (value != 0) {
        g_string_append_printf(line, " %s %" G_GUINT64_FORMAT, name, value);
    }
}

static void
add_window(GString *line, const OrrPaceWindow *window)
{
    static const char *const days[] = {"mon", "tue", "wed", "thu", "fri", "sat", "sun"};

    g_string_append(line, " WINDOW ");
    for (size_t day = 0; day < G_N_ELEMENTS(days); day++) {
        if ((window->days >> day & 1) != 0) {
            g_string_append_printf(line, "%s%c", days[day],
                                   window->days >> day > 1 ? ',' : '/');
        }
    }
    g_string_append_printf(line, "%02d:%02d-%02d:%02d", window->begin_minute / 60,
                           window->begin_minute % 60, window->end_minute / 60,
                           window->end_minute % 60);
}

static void
add_pace(GString *line, const OrrPaceSettings *pace)
{
    g_string_append_printf(line, " STRATEGY %s", orr_pace_strategy_name(pace->strategy));
    add_number(line, "CONCURRENT", pace->slots_max);
    if (pace->strategy == ORR_PACE_IMMEDIATE) {
        return;
    }
    add_number(line, "KEYS-PER-SECOND", pace->keys_per_s);
    add_number(line, "BYTES-PER-SECOND", pace->bytes_per_s);
    if (pace->p99_max_ns != ORR_REBALANCE_P99_AUTO) {
        g_string_append_printf(line, " P99 %" G_GINT64_FORMAT,
                               pace->p99_max_ns / ORR_NS_PER_US +
                                   (pace->p99_max_ns % ORR_NS_PER_US != 0));
    }
    if (pace->strategy != ORR_PACE_OFF_PEAK) {
        return;
    }
    add_number(line, "QUIET-HOURS", pace->quiet_hours);
    for (uint32_t i = 0; i < pace->window_count; i++) {
        add_window(line, &pace->windows[i]);
    }
    g_string_append_printf(line, " UTC-OFFSET %d", pace->zone.offset_s);
    for (uint32_t i = 0; i < pace->zone.change_count; i++) {
        g_string_append_printf(line, " OFFSET-CHANGE %" G_GINT64_FORMAT " %d",
                               pace->zone.changes[i].at_s, pace->zone.changes[i].offset_s);
    }
}

char **
orr_rebalance_start_words(const OrrRebalanceStart *start)
{
    g_autoptr(GString) line = g_string_new("CLUSTER REBALANCE START");
    bool empty = true;

    add_number(line, "VERSION", start->version);
    add_number(line, "MAP", start->map);
    add_number(line, "RETRIES", start->retries);
    add_pace(line, start->pace);
    for (size_t i = 0; i < start->plan->move_count; i++) {
        const OrrPlanMove *move = &start->plan->moves[i];
        char from[ORR_ID_HEX_SIZE + 1];
        char to[ORR_ID_HEX_SIZE + 1];

        if (move->from != ORR_PLAN_NO_SHARD) {
            orr_id_format(&start->shards[move->from].id, from);
            orr_id_format(&start->shards[move->to].id, to);
            g_string_append_printf(line, " MOVE %u %u %s %s", move->first, move->last, from,
                                   to);
            empty = false;
        }
    }
    if (empty) {
        g_string_append(line, " NO-MOVES"); /* or the node would make a plan of its own */
    }
    return g_strsplit_set(line->str, " ", -1);
}

char **
orr_rebalance_pace_words(const OrrPaceSettings *pace)
{
    g_autoptr(GString) line = g_string_new("CLUSTER REBALANCE PACE");

    add_pace(line, pace);
    return g_strsplit_set(line->str, " ", -1);
}

void
orr_rebalance_words_free(char **words)
{
    g_strfreev(words);
}
