#include "progress.h"

#include <string.h>

#include "cli/json.h"
#include "plan/estimate.h"
#include "plan/plan_report.h"

#define BAR_SIZE 20u

static double
seconds_of(const SimRebalanceFigures *figures)
{
    return MAX((double)(g_get_monotonic_time() - figures->begun_us) / 1e6, 1e-6);
}

static char *
size_text(uint64_t bytes)
{
    return bytes < 1000000000 ? g_strdup_printf("%.1f MB", (double)bytes / 1e6)
                              : g_strdup_printf("%.2f GB", (double)bytes / 1e9);
}

static double
rate_of(const SimRebalanceFigures *figures)
{
    return figures->version != 0 ? (double)figures->keys_per_s
                                 : (double)figures->keys / seconds_of(figures);
}

static char *
time_left(const SimRebalanceFigures *figures)
{
    uint64_t slots = figures->slots - figures->slots_done - figures->slots_given_up;
    uint64_t left = figures->keys_expected - MIN(figures->keys_expected, figures->keys) +
                    slots * ORR_PACE_SLOT_KEYS;
    uint64_t done = figures->keys + (uint64_t)figures->slots_done * ORR_PACE_SLOT_KEYS;
    double left_s = (double)figures->left_ms / 1e3;

    if (figures->version == 0 && done > 0) {
        left_s = seconds_of(figures) * (double)left / (double)done;
    }
    return left_s > 0 || slots == 0 ? sim_estimate_text((OrrTime)(MIN(left_s, 1e9) * 1e9))
                                    : g_strdup("?");
}

void
sim_progress_draw(const SimRebalanceFigures *figures, FILE *out)
{
    uint32_t done =
        figures->slots == 0 ? BAR_SIZE : figures->slots_done * BAR_SIZE / figures->slots;
    g_autofree char *size = size_text(figures->bytes);
    g_autofree char *left = time_left(figures);

    sim_progress_clear(out);
    for (uint32_t i = 0; i < BAR_SIZE; i++) {
        fputs(i < done ? "█" : "░", out);
    }
    fprintf(out, " %u/%u slots  %" G_GUINT64_FORMAT " keys  %s  %.0f keys/s",
            figures->slots_done, figures->slots, figures->keys, size, rate_of(figures));
    if (figures->p99_ns != 0) {
        fprintf(out, "  p99 %.1f ms", (double)figures->p99_ns / 1e6);
    }
    if (figures->retries != 0) {
        fprintf(out, "  %u retries", figures->retries);
    }
    if (figures->waiting != NULL) {
        fprintf(out, "  %s", figures->waiting);
    } else {
        fprintf(out, "  %s left", left);
    }
    fflush(out);
}

void
sim_progress_clear(FILE *out)
{
    fputs("\r\033[K", out);
}

static void
print_failures(const SimRebalanceFigures *figures, FILE *out)
{
    const char *comma = figures->retries != 0 ? "failed and tried again: " : "failed: ";

    for (int i = 0; i < SIM_FAILURES; i++) {
        if (figures->failures[i] != 0) {
            fprintf(out, "%s%s %u", comma, sim_failure_name((SimFailure)i),
                    figures->failures[i]);
            comma = ", ";
        }
    }
    if (figures->last_reason != NULL) {
        fprintf(out, "%sthe last reason: %s\n", comma[0] == ',' ? "\n" : "",
                figures->last_reason);
    }
}

void
sim_progress_summary(const SimRebalanceFigures *figures, FILE *out)
{
    g_autofree char *size = size_text(figures->bytes);

    fprintf(out,
            "%u of %u slots moved, with %" G_GUINT64_FORMAT " keys and %s, in %.1f s (%.0f "
            "keys/s)\n",
            figures->slots_done, figures->slots, figures->keys, size, seconds_of(figures),
            (double)figures->keys / seconds_of(figures));
    print_failures(figures, out);
    if (figures->outcome != NULL && figures->outcome->evicted_keys != 0) {
        fprintf(out, "evicted_keys: the servers have evicted %" G_GUINT64_FORMAT " keys\n",
                figures->outcome->evicted_keys);
    }
    if (figures->outcome != NULL && figures->outcome->missing_keys != 0) {
        fprintf(out, "missing_keys: the servers lack %" G_GUINT64_FORMAT " keys\n",
                figures->outcome->missing_keys);
    }
}

/* "5 100-200", or "[5,5],[100,200]". */
static char *
slots_text(const bool *set, bool json)
{
    GString *text = g_string_new(NULL);

    for (uint32_t first = 0, last = 0; first < ORR_SLOT_COUNT; first = ++last) {
        if (!set[first]) {
            continue;
        }
        while (last + 1 < ORR_SLOT_COUNT && set[last + 1]) {
            last++;
        }
        g_string_append(text, text->len == 0 ? "" : json ? "," : " ");
        g_string_append_printf(text,
                               json            ? "[%u,%u]"
                               : first == last ? "%u"
                                               : "%u-%u",
                               first, last);
    }
    return g_string_free(text, FALSE);
}

void
sim_progress_advise(const SimRebalanceOutcome *outcome, const char *login, const char *address,
                    FILE *out)
{
    g_autofree char *open = slots_text(outcome->open, false);
    g_autofree char *moving = slots_text(outcome->moving, false);
    g_autofree char *unsure = slots_text(outcome->unsure, false);
    bool differs =
        outcome->error != NULL && strstr(outcome->error, SIM_FAILURE_DIFFERS) != NULL;

    if (outcome->error != NULL) {
        fprintf(out, "orrery rebalance: %s.\n", outcome->error);
    }
    if (unsure[0] != '\0') {
        fprintf(out,
                "A failure, a failover, a restart, a broken transfer or --take-back met these "
                "slots, so "
                "the servers may "
                "have lost writes or revived deleted keys: %s\n",
                unsure);
    }
    if (moving[0] != '\0') {
        fprintf(out, "If they are up, the servers go on moving these slots by themselves: %s\n",
                moving);
    }
    if (open[0] != '\0' && outcome->took_back) {
        fprintf(out, "These slots are still half moved: %s\n", open);
    } else if (open[0] != '\0') {
        fprintf(out,
                "These slots are half moved: %s\nThe next run finishes them. To return their "
                "keys instead:\n  orrery rebalance --take-back%s%s %s\n",
                open, differs ? " --keep source|target" : "", login, address);
    }
}

static void
add_slots(GString *json, const char *name, const bool *set)
{
    g_autofree char *ranges = slots_text(set, true);

    cli_json_array(json, name);
    cli_json_raw(json, NULL, ranges);
    cli_json_end_array(json);
}

static void
add_outcome(GString *json, const SimRebalanceOutcome *outcome)
{
    cli_json_text(json, "error", outcome->error);
    cli_json_uint(json, "evicted_keys", outcome->evicted_keys);
    cli_json_uint(json, "missing_keys", outcome->missing_keys);
    add_slots(json, "open_slots", outcome->open);
    add_slots(json, "unsure_slots", outcome->unsure);
    cli_json_texts(json, "notes", outcome->notes);
    if (outcome->nodes != NULL) {
        sim_plan_json_warnings(outcome->nodes, json);
    }
}

void
sim_progress_json(const SimRebalanceFigures *figures, const char *result, FILE *out)
{
    GString *json = cli_json_begin();

    cli_json_text(json, "result", result);
    cli_json_uint(json, "slots", figures->slots);
    cli_json_uint(json, "moved_slots", figures->slots_done);
    cli_json_uint(json, "given_up_slots", figures->slots_given_up);
    cli_json_uint(json, "moved_keys", figures->keys);
    cli_json_uint(json, "moved_bytes", figures->bytes);
    cli_json_real(json, "seconds", "%.3f", seconds_of(figures));
    cli_json_uint(json, "retries", figures->retries);
    cli_json_object(json, "failures");
    for (int i = 0; i < SIM_FAILURES; i++) {
        cli_json_uint(json, sim_failure_name((SimFailure)i), figures->failures[i]);
    }
    cli_json_end_object(json);
    if (figures->version != 0) {
        cli_json_uint(json, "version", figures->version);
    }
    if (figures->outcome != NULL) {
        add_outcome(json, figures->outcome);
    }
    cli_json_text(json, "last_reason", figures->last_reason);
    cli_json_print(json, out);
}
