/* The parts of a report that are about a user's program. */
#include <inttypes.h>

#include "app.h"
#include "grammar.h"
#include "report.h"

#define COLUMNS 72u
#define STRIPS_MAX 12u
#define NODES_SHOWN 9u
#define VALUES_SHOWN 10u

void
sim_report_app_setup(FILE *out, const SimWorld *world)
{
    const SimScenario *scenario = world->scenario;

    fputs(SIM_SERVER_APP, out);
    for (const char *const *option = scenario->app_options; *option != NULL; option++) {
        fprintf(out, ", %s", *option);
    }
    fputc('\n', out);
}

/* With more than nine nodes the last characters of their names would repeat. */
static char
sign_of(const SimWorld *world, uint32_t host)
{
    const char *name = world->hosts[host].spec->name;
    char last = name[strlen(name) - 1];

    for (uint32_t i = 0; i < world->host_count; i++) {
        const char *other = world->hosts[i].spec->name;

        if (i != host && other[strlen(other) - 1] == last) {
            return (char)('A' + host % 26);
        }
    }
    return last;
}

/* A column shows the holder at its middle, or '!' if two periods overlap anywhere in it. */
static void
print_strip(FILE *out, const SimWorld *world, const char *name, OrrTime from_ns, OrrTime to_ns)
{
    const GArray *periods = sim_app_periods(world);
    g_autoptr(GString) legend = g_string_new(NULL);
    g_autofree bool *is_named = g_new0(bool, world->host_count);
    char strip[COLUMNS + 1] = "";
    OrrTime width_ns = MAX((to_ns - from_ns) / COLUMNS, 1);
    OrrTime held_until_ns = 0;

    memset(strip, '.', COLUMNS);
    for (guint i = 0; i < periods->len; i++) {
        const SimAppPeriod *period = &g_array_index(periods, SimAppPeriod, i);
        OrrTime shared_until_ns = MIN(held_until_ns, period->to_ns);

        if (period->name != name) {
            continue;
        }
        for (unsigned column = 0; column < COLUMNS; column++) {
            OrrTime begin_ns = from_ns + column * width_ns;
            OrrTime middle_ns = begin_ns + width_ns / 2;

            if (MAX(period->from_ns, begin_ns) < MIN(shared_until_ns, begin_ns + width_ns)) {
                strip[column] = '!';
            } else if (strip[column] == '.' && period->from_ns <= middle_ns &&
                       middle_ns < period->to_ns) {
                strip[column] = sign_of(world, period->host);
            }
        }
        held_until_ns = MAX(held_until_ns, period->to_ns);
        if (!is_named[period->host] && legend->len < COLUMNS / 2) {
            is_named[period->host] = true;
            g_string_append_printf(legend, " %c=%s", sign_of(world, period->host),
                                   world->hosts[period->host].spec->name);
        }
    }
    fprintf(out, "  %-10s %s%s\n", name, strip, legend->str);
}

GPtrArray *
sim_report_app_names(const SimWorld *world)
{
    GPtrArray *all = g_ptr_array_new();

    for (unsigned i = 0; i < world->scenario->expectation_count; i++) {
        const SimSentence *check = &world->scenario->expectations[i].check;
        unsigned wanted = check->part[SIM_PART_CHOICE].choice;
        g_autoptr(GPtrArray) names = NULL;

        if (check->row->kind != SIM_CHECK_APP_HOLDERS || sim_sentence_has(check, SIM_PART_OF) ||
            (wanted != SIM_AT_MOST_ONE && wanted != SIM_EXACTLY_ONE)) {
            continue;
        }
        names = sim_app_names(world, check->part[SIM_PART_NAME].text);
        for (guint k = 0; k < names->len && all->len < STRIPS_MAX; k++) {
            if (!g_ptr_array_find(all, names->pdata[k], NULL)) {
                g_ptr_array_add(all, names->pdata[k]);
            }
        }
    }
    return all;
}

static void
print_values(FILE *out, const SimHost *host, const GPtrArray *names)
{
    unsigned count = 0;

    fprintf(out, "  %-10s%s", host->spec->name, sim_host_runs(host) ? "" : " does not run");
    for (guint i = 0; i < names->len; i++) {
        const OrrObserved *value = sim_app_value(host, names->pdata[i]);
        char text[ORR_OBSERVED_TEXT_MAX + 3];

        if (value != NULL && ++count <= VALUES_SHOWN) {
            sim_app_format(value, text, sizeof text);
            fprintf(out, " %s=%s", value->name, text);
        }
    }
    if (count > VALUES_SHOWN) {
        fprintf(out, " … and %u more", count - VALUES_SHOWN);
    }
    fputc('\n', out);
}

/* A program that has failed may not have come to its options. */
static void
print_unread_options(FILE *out, const SimWorld *world)
{
    const char *const *options = world->scenario->app_options;

    for (size_t i = 0; options[i] != NULL && !sim_app_has_failed(world); i++) {
        if (!sim_app_has_read_option(world, i)) {
            fprintf(out, "\nwarning: no node has read the option %.*s; check the name\n",
                    (int)strcspn(options[i], "="), options[i]);
        }
    }
}

void
sim_report_app_values(FILE *out, const SimWorld *world, OrrTime from_ns, OrrTime to_ns)
{
    g_autoptr(GPtrArray) held = sim_report_app_names(world);
    g_autoptr(GPtrArray) names = sim_app_names(world, "*");

    if (held->len > 0) {
        fprintf(out,
                "\nwho had a value, %.3f s to %.3f s ('.' nobody, '!' more than one node)\n",
                (double)from_ns / 1e9, (double)to_ns / 1e9);
    }
    for (guint i = 0; i < held->len; i++) {
        print_strip(out, world, held->pdata[i], from_ns, to_ns);
    }
    fputs("\nvalues at the end\n", out);
    for (uint32_t i = 0; i < MIN(world->host_count, NODES_SHOWN); i++) {
        print_values(out, &world->hosts[i], names);
    }
    if (world->host_count > NODES_SHOWN) {
        fprintf(out, "  … and %u more nodes\n", world->host_count - NODES_SHOWN);
    }
    print_unread_options(out, world);
}

void
sim_report_app_requests(FILE *out, const SimWorld *world)
{
    SimAppTotals totals = sim_app_totals(world);

    if (totals.requests > 0) {
        fprintf(out, "  requests     %" PRIu64 ", %" PRIu64 " of them answered\n",
                totals.requests, totals.answers);
    }
}
