#include "comparison.h"

#include <string.h>

#include "cli/json.h"
#include "cli/table.h"
#include "command_common.h"
#include "report.h"

#define SIDE_BY_SIDE_MAX 5u /* variants; more get a line each */

/* One row in one column, over all seeds. */
typedef struct Cell {
    unsigned verdicts[SIM_VERDICT_SKIPPED + 1];
    bool has_value;
    SimUnit unit;
    int64_t least;
    int64_t median;
    int64_t greatest;
} Cell;

static gint
compare_values(gconstpointer a, gconstpointer b)
{
    const int64_t *x = a;
    const int64_t *y = b;

    return (*x > *y) - (*x < *y);
}

static const SimSweepValue *
find_value(const SimSweepSeed *seed, const char *text)
{
    for (unsigned i = 0; i < seed->value_count; i++) {
        if (strcmp(seed->values[i].text, text) == 0) {
            return &seed->values[i];
        }
    }
    return NULL;
}

static Cell
cell_of(const SimColumn *column, const char *text)
{
    g_autoptr(GArray) values = g_array_new(FALSE, FALSE, sizeof(int64_t));
    Cell cell = {0};

    for (guint i = 0; i < column->seeds->len; i++) {
        const SimSweepValue *value = find_value(column->seeds->pdata[i], text);

        if (value == NULL || value->verdict == SIM_VERDICT_SKIPPED) {
            continue;
        }
        cell.verdicts[value->verdict]++;
        if (value->has_value) {
            cell.unit = value->unit;
            g_array_append_val(values, value->value);
        }
    }
    g_array_sort(values, compare_values);
    cell.has_value = values->len > 0;
    if (cell.has_value) {
        cell.least = g_array_index(values, int64_t, 0);
        cell.median = g_array_index(values, int64_t, (values->len - 1) / 2);
        cell.greatest = g_array_index(values, int64_t, values->len - 1);
    }
    return cell;
}

/* The values of a seed begin with the expectations of the file, in their order. */
static bool
is_measure(const SimColumn *column, unsigned index)
{
    return index < column->scenario->expectation_count &&
           sim_sentence_only_measures(&column->scenario->expectations[index].check);
}

static void
add_rows(GPtrArray *rows, const SimColumn *column, SimSweepSeed *seed, bool measures)
{
    for (unsigned i = 0; i < seed->value_count; i++) {
        SimSweepValue *value = &seed->values[i];

        if (is_measure(column, i) == measures &&
            !g_ptr_array_find_with_equal_func(rows, value->text, g_str_equal, NULL)) {
            g_ptr_array_add(rows, value->text);
        }
    }
}

/* The texts of the measures, or of the expectations; lent by the columns. */
static GPtrArray *
rows_of(const GPtrArray *columns, bool measures)
{
    GPtrArray *rows = g_ptr_array_new();

    for (guint i = 0; i < columns->len; i++) {
        const SimColumn *column = columns->pdata[i];

        for (guint k = 0; k < column->seeds->len; k++) {
            add_rows(rows, column, column->seeds->pdata[k], measures);
        }
    }
    return rows;
}

static void
append_value(GString *text, const char *before, SimUnit unit, int64_t value)
{
    char shown[64];

    sim_report_value(unit, value, shown, sizeof shown);
    g_string_append_printf(text, "%s%s", before, shown);
}

static char *
cell_text(const Cell *cell, bool measure, bool ranges)
{
    GString *text = g_string_new(NULL);
    unsigned failed = cell->verdicts[SIM_VERDICT_FAILED];
    unsigned undecided = cell->verdicts[SIM_VERDICT_UNDECIDED];
    unsigned all = cell->verdicts[SIM_VERDICT_HELD] + failed + undecided;

    if (cell->has_value) {
        append_value(text, "", cell->unit, cell->median);
    }
    if (ranges && cell->least != cell->greatest) {
        append_value(text, " (", cell->unit, cell->least);
        append_value(text, " to ", cell->unit, cell->greatest);
        g_string_append_c(text, ')');
    }
    if (all == 0) {
        g_string_append(text, "–");
    } else if (failed + undecided > 0) {
        g_string_append_printf(text, " %s %u/%u", failed > 0 ? "✗" : "?",
                               failed > 0 ? failed : undecided, all);
    } else if (!measure) {
        g_string_append(text, " ✓");
    }
    return g_string_free(text, FALSE);
}

static void
add_section(CliTable *table, const GPtrArray *columns, bool measures, bool ranges)
{
    g_autoptr(GPtrArray) rows = rows_of(columns, measures);

    if (rows->len == 0) {
        return;
    }
    cli_table_add_line(table, "");
    cli_table_add(table, "%s", measures ? "measured" : "what had to hold");
    for (guint k = 0; k < columns->len; k++) {
        cli_table_add(table, "%s", ((const SimColumn *)columns->pdata[k])->name);
    }
    for (guint i = 0; i < rows->len; i++) {
        cli_table_add(table, "  %s", (const char *)rows->pdata[i]);
        for (guint k = 0; k < columns->len; k++) {
            Cell cell = cell_of(columns->pdata[k], rows->pdata[i]);
            g_autofree char *text = cell_text(&cell, measures, ranges);

            cli_table_add(table, "%s", text);
        }
    }
}

static void
print_table(const GPtrArray *columns, bool ranges)
{
    g_autofree CliColumn *layout = g_new(CliColumn, columns->len + 1);
    CliTable *table = NULL;

    layout[0] = (CliColumn){.side = CLI_LEFT};
    for (guint i = 1; i <= columns->len; i++) {
        layout[i] = (CliColumn){.side = CLI_RIGHT, .gap = 3};
    }
    table = cli_table_new(layout, columns->len + 1);
    add_section(table, columns, true, ranges);
    add_section(table, columns, false, ranges);
    cli_table_print(table, stdout);
}

/* The number of seeds that did not hold; *repeat is the command for the first, or NULL. */
static unsigned
count_failed(const SimColumn *column, char **repeat)
{
    unsigned failed = 0;

    *repeat = NULL;
    for (guint i = 0; i < column->seeds->len; i++) {
        const SimSweepSeed *seed = column->seeds->pdata[i];

        if (seed->exit_code != SIM_EXIT_HELD && failed++ == 0) {
            *repeat = sim_repeat_command(column->scenario->path, seed->seed, &column->overrides,
                                         NULL);
        }
    }
    return failed;
}

/* The expectations that did not hold in a variant. */
static char *
failures_text(const SimColumn *column, const GPtrArray *expectations)
{
    GString *text = g_string_new(NULL);

    for (guint i = 0; i < expectations->len; i++) {
        Cell cell = cell_of(column, expectations->pdata[i]);

        if (cell.verdicts[SIM_VERDICT_FAILED] + cell.verdicts[SIM_VERDICT_UNDECIDED] > 0) {
            g_autofree char *verdict = NULL;

            cell.has_value = false;
            verdict = cell_text(&cell, false, false);
            g_string_append_printf(text, "%s%s %s", text->len > 0 ? "; " : "", verdict + 1,
                                   (const char *)expectations->pdata[i]);
        }
    }
    return g_string_free(text, FALSE);
}

static void
print_lines(const GPtrArray *columns, bool ranges)
{
    g_autoptr(GPtrArray) measures = rows_of(columns, true);
    g_autoptr(GPtrArray) expectations = rows_of(columns, false);
    g_autofree CliColumn *layout = g_new(CliColumn, measures->len + 2);
    CliTable *table = NULL;

    layout[0] = (CliColumn){"variant", CLI_LEFT, 0, 0};
    for (guint k = 0; k < measures->len; k++) {
        layout[k + 1] = (CliColumn){measures->pdata[k], CLI_RIGHT, 3, 0};
    }
    layout[measures->len + 1] = (CliColumn){"what had to hold", CLI_LEFT, 3, 0};
    table = cli_table_new(layout, measures->len + 2);
    cli_table_add_line(table, "");
    cli_table_add_titles(table);
    for (guint i = 0; i < columns->len; i++) {
        const SimColumn *column = columns->pdata[i];
        g_autofree char *failures = failures_text(column, expectations);
        g_autofree char *repeat = NULL;

        cli_table_add(table, "%s", column->name);
        for (guint k = 0; k < measures->len; k++) {
            Cell cell = cell_of(column, measures->pdata[k]);
            g_autofree char *text = cell_text(&cell, true, ranges);

            cli_table_add(table, "%s", text);
        }
        cli_table_add(table, "%s",
                      count_failed(column, &repeat) == 0 ? "✓"
                      : failures[0] != '\0'              ? failures
                                                         : "✗");
    }
    cli_table_print(table, stdout);
}

/* True if all variants simulate the same server. */
static bool
has_one_server(const GPtrArray *columns)
{
    const SimColumn *first = columns->pdata[0];
    bool same = true;

    for (guint i = 1; i < columns->len; i++) {
        same &= ((const SimColumn *)columns->pdata[i])->scenario->settings.like ==
                first->scenario->settings.like;
    }
    return same;
}

void
sim_comparison_print(const GPtrArray *columns, bool ranges)
{
    const SimColumn *first = columns->pdata[0];
    bool side_by_side = columns->len <= SIDE_BY_SIDE_MAX;
    bool one_server = has_one_server(columns);

    printf("%s\n%s  %s, medians of %u seed%s\n", first->scenario->name, first->scenario->path,
           one_server ? sim_scenario_server(first->scenario) : "simulated", first->seeds->len,
           first->seeds->len == 1 ? "" : "s");
    if (first->scenario->unused_settings != NULL) {
        printf("settings without effect%s%s: %s\n", one_server ? " here" : " in ",
               one_server ? "" : first->name, first->scenario->unused_settings);
    }
    (side_by_side ? print_table : print_lines)(columns, ranges);
    putchar('\n');
    for (guint i = 0; i < columns->len; i++) {
        const SimColumn *column = columns->pdata[i];
        g_autofree char *repeat = NULL;
        unsigned failed = count_failed(column, &repeat);

        if (side_by_side || failed > 0 || !one_server) {
            printf("%s: %u of %u seeds held%s%s\n", column->name, column->seeds->len - failed,
                   column->seeds->len, one_server ? "" : ", ",
                   one_server ? "" : sim_scenario_server(column->scenario));
        }
        if (repeat != NULL) {
            printf("    %s\n", repeat);
        }
    }
}

static void
print_cells_json(const GPtrArray *columns, const SimColumn *column, bool measures)
{
    g_autoptr(GPtrArray) rows = rows_of(columns, measures);

    for (guint i = 0; i < rows->len; i++) {
        Cell cell = cell_of(column, rows->pdata[i]);
        GString *json = cli_json_begin();

        cli_json_text(json, "type", measures ? "measure" : "expectation");
        cli_json_text(json, "variant", column->name);
        cli_json_text(json, "text", rows->pdata[i]);
        if (!measures) {
            cli_json_uint(json, "held", cell.verdicts[SIM_VERDICT_HELD]);
            cli_json_uint(json, "failed", cell.verdicts[SIM_VERDICT_FAILED]);
            cli_json_uint(json, "undecided", cell.verdicts[SIM_VERDICT_UNDECIDED]);
        }
        if (cell.has_value) {
            cli_json_int(json, "min", cell.least);
            cli_json_int(json, "p50", cell.median);
            cli_json_int(json, "max", cell.greatest);
        }
        cli_json_print(json, stdout);
    }
}

void
sim_comparison_print_json(const GPtrArray *columns)
{
    GString *json = NULL;

    for (guint i = 0; i < columns->len; i++) {
        const SimColumn *column = columns->pdata[i];
        g_autofree char *repeat = NULL;

        print_cells_json(columns, column, true);
        print_cells_json(columns, column, false);
        json = cli_json_begin();
        cli_json_text(json, "type", "variant");
        cli_json_text(json, "variant", column->name);
        cli_json_text(json, "server", sim_scenario_server(column->scenario));
        cli_json_uint(json, "seeds", column->seeds->len);
        cli_json_uint(json, "failed", count_failed(column, &repeat));
        cli_json_print(json, stdout);
    }
    json = cli_json_begin();
    cli_json_text(json, "type", "verdict");
    cli_json_int(json, "exit_code", sim_comparison_exit_code(columns));
    cli_json_print(json, stdout);
}

int
sim_comparison_exit_code(const GPtrArray *columns)
{
    int worst = SIM_EXIT_HELD;

    for (guint i = 0; i < columns->len; i++) {
        const GPtrArray *seeds = ((const SimColumn *)columns->pdata[i])->seeds;

        for (guint k = 0; k < seeds->len; k++) {
            worst = sim_exit_worse(worst, ((const SimSweepSeed *)seeds->pdata[k])->exit_code);
        }
    }
    return worst;
}
