#include "progress.h"

#include "plan/estimate.h"
#include "report.h"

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
    const char *comma = "failed and tried again: ";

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
}

void
sim_progress_json(const SimRebalanceFigures *figures, const char *result, FILE *out)
{
    fprintf(out,
            "{\"result\":\"%s\",\"slots\":%u,\"moved_slots\":%u,\"given_up_slots\":%u,\"moved_"
            "keys\":"
            "%" G_GUINT64_FORMAT ",\"moved_bytes\":%" G_GUINT64_FORMAT
            ",\"seconds\":%.3f,\"retries\":%u,\"failures\":{",
            result, figures->slots, figures->slots_done, figures->slots_given_up, figures->keys,
            figures->bytes, seconds_of(figures), figures->retries);
    for (int i = 0; i < SIM_FAILURES; i++) {
        fprintf(out, "%s\"%s\":%u", i == 0 ? "" : ",", sim_failure_name((SimFailure)i),
                figures->failures[i]);
    }
    fputc('}', out);
    if (figures->version != 0) {
        fprintf(out, ",\"version\":%" G_GUINT64_FORMAT, figures->version);
    }
    fputs(",\"last_reason\":", out);
    if (figures->last_reason != NULL) {
        g_autofree char *reason = sim_json_quoted(figures->last_reason);

        fputs(reason, out);
    } else {
        fputs("null", out);
    }
    fputs("}\n", out);
}
