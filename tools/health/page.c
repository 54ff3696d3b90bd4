/* orrery health --html: one file without scripts, whose charts are inline SVG. */
#include <errno.h>

#include "cli/fault.h"
#include "cli/text.h"
#include "monitor.h"

#define WIDTH 360.0
#define HEIGHT 100.0

static const char HEAD[] =
    "<!doctype html>\n<html lang=\"en\"><meta charset=\"utf-8\">\n"
    "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; "
    "style-src 'unsafe-inline'\">\n"
    "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n<style>\n"
    ":root { color-scheme: light dark }\n"
    "body { font: 15px system-ui, sans-serif; max-width: 76em; margin: 2em auto; padding: 0 "
    "1em }\n"
    "pre { overflow-x: auto; padding: 1em; background: #8881 }\n"
    "section { display: grid; grid-template-columns: repeat(auto-fill, minmax(18em, 1fr));"
    " gap: 1.5em }\n"
    "figure { margin: 0 } svg { width: 100%; background: #8881; overflow: visible }\n"
    "figcaption, small { display: flex; justify-content: space-between; gap: 1em }\n"
    "path { fill: none; stroke: #2a7de1; stroke-width: 2; stroke-linecap: round;"
    " stroke-linejoin: round }\n</style>\n";

/* All text that comes from users or servers passes through here. */
static void
add_element(GString *page, const char *tag, const char *text)
{
    g_autofree char *valid = g_utf8_make_valid(text, -1);
    g_autofree char *escaped = g_markup_escape_text(valid, -1);

    g_string_append_printf(page, "<%s>%s</%s>\n", tag, escaped, tag);
}

static void
add_time(GString *page, int64_t wall_ms)
{
    g_autoptr(GString) time = g_string_new("");

    sim_text_time(time, wall_ms);
    g_string_append_printf(page, "<span>%.10s %.5s UTC</span>", time->str,
                           time->str + MIN(time->len, sizeof "2026-01-31"));
}

/* The axis begins at zero, and the line has a gap where the history has one. */
static void
add_chart(GString *page, const SimTrends *trends, OrrFigure figure)
{
    const int64_t *value = trends->value[figure];
    int64_t most = ORR_HEALTH_UNKNOWN;
    g_autofree char *top = NULL;

    for (unsigned i = 0; i < trends->count; i++) {
        most = MAX(most, value[i]);
    }
    top = sim_report_value(figure, most);
    g_string_append_printf(
        page,
        "<figure><figcaption><b>%s</b><span>%s%s</span></figcaption>\n"
        "<svg viewBox=\"0 0 %.0f %.0f\" role=\"img\" aria-label=\"%s\"><path d=\"",
        sim_report_title(figure), most < 0 ? "no data" : "0 to ", most < 0 ? "" : top, WIDTH,
        HEIGHT, sim_report_title(figure));
    for (unsigned i = 0; i < trends->count; i++) {
        bool begins = i == 0 || value[i - 1] < 0;

        if (value[i] >= 0) {
            g_string_append_printf(page, "%c%.1f %.1f%s", begins ? 'M' : 'L',
                                   WIDTH * i / MAX(trends->count - 1, 1),
                                   HEIGHT - HEIGHT * (double)value[i] / (double)MAX(most, 1),
                                   begins ? "h0" : "");
        }
    }
    g_string_append(page, "\"/></svg>\n<small>");
    add_time(page, trends->from_ms);
    add_time(page, trends->from_ms + trends->step_ms * (trends->count - 1));
    g_string_append(page, "</small></figure>\n");
}

bool
sim_page_write(const char *path, const char *address, const char *report,
               const SimTrends *trends, const char *lists, GError **error)
{
    g_autoptr(GString) page = g_string_new(HEAD);
    g_autofree char *title = g_strdup_printf("Health of %s", address);
    FILE *file = NULL;

    add_element(page, "title", title);
    add_element(page, "h1", title);
    add_time(page, sim_wall_ms());
    add_element(page, "pre", report);
    if (trends != NULL) {
        g_string_append(page, "<h2>Trends</h2>\n<section>\n");
        for (OrrFigure figure = 0; figure < ORR_FIGURES; figure++) {
            add_chart(page, trends, figure);
        }
        g_string_append(page, "</section>\n");
    }
    if (lists[0] != '\0') {
        add_element(page, "h2", "Alerts and audits");
        add_element(page, "pre", lists);
    }
    g_string_append(page, "</html>\n");
    file = fopen(path, "we");
    bool written = file != NULL && fputs(page->str, file) >= 0;

    if (file == NULL || fclose(file) != 0 || !written) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_IO, "%s: %s", path, g_strerror(errno));
        return false;
    }
    return true;
}
