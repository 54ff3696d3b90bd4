#include "figures.h"

#include "cli/sheet.h"
#include <stdio.h>
#include <string.h>

#define SEPARATORS ",; \t\r"

/* The columns of a table and the fields of SLOT-STATS, and the measure of each. */
static const char *const NAMES[] = {
    " slot ",    " keys keycount ",  " bytes memorybytes ", " cpu cpuusec ",
    " traffic ", " networkbytesin ", " networkbytesout ",   NULL};
static const int MEASURES[] = {-1,
                               ORR_PLAN_KEYS,
                               ORR_PLAN_BYTES,
                               ORR_PLAN_CPU,
                               ORR_PLAN_TRAFFIC,
                               ORR_PLAN_TRAFFIC,
                               ORR_PLAN_TRAFFIC};
#define PLAIN_COLUMNS 3u /* of a table without a heading */

/* The reader of one file. */
typedef struct Reader {
    SimPlanFigures *figures;
    SimSheet sheet;
    size_t line;
    size_t width;                        /* columns that were asked for */
    bool needed[G_N_ELEMENTS(MEASURES)]; /* the heading or an earlier row has that column */
} Reader;

SimPlanFigures *
sim_plan_figures_new(void)
{
    SimPlanFigures *self = g_new0(SimPlanFigures, 1);

    memset(self->slots, 0xff, sizeof self->slots);
    return self;
}

/* The measure of a field of SLOT-STATS, or -1. */
static int
measure_of(const char *name)
{
    for (size_t i = 1; NAMES[i] != NULL; i++) {
        if (sim_sheet_rank(NAMES[i], name) != SIZE_MAX) {
            return MEASURES[i];
        }
    }
    return -1;
}

static bool
wrong(const Reader *reader, const char *what, const char *text)
{
    return sim_sheet_refuse(&reader->sheet, reader->line, 1, "'%s' %s", text, what);
}

static bool
begin_slot(const Reader *reader, const SimCell *cell, uint64_t *slot)
{
    if (!sim_sheet_large_number(&reader->sheet, cell, "slot", ORR_SLOT_COUNT - 1, slot)) {
        return false;
    }
    if (reader->figures->listed[*slot]) {
        return wrong(reader, "is a slot that is listed twice", cell->text);
    }
    reader->figures->listed[*slot] = true;
    return true;
}

/* Adds, because traffic is the sum of two fields. */
static void
add_value(SimPlanFigures *self, uint64_t slot, int measure, uint64_t value)
{
    uint64_t *figure = &self->slots[slot].figure[measure];

    *figure = *figure == ORR_PLAN_UNKNOWN ? value : MIN(*figure + value, ORR_PLAN_FIGURE_MAX);
    self->known[measure] = true;
}

void
sim_plan_figures_add(SimPlanFigures *self, uint32_t slot, const char *name, uint64_t value)
{
    int measure = name == NULL ? -1 : measure_of(name);

    self->listed[slot] = true;
    if (measure >= 0) {
        add_value(self, slot, measure, MIN(value, ORR_PLAN_FIGURE_MAX / 2));
    }
}

static bool
add_figure(const Reader *reader, uint64_t slot, int measure, const SimCell *cell)
{
    uint64_t value = 0;

    if (!sim_sheet_large_number(&reader->sheet, cell, "figure", ORR_PLAN_FIGURE_MAX / 2,
                                &value)) {
        return false;
    }
    if (measure >= 0) {
        add_value(reader->figures, slot, measure, value);
    }
    return true;
}

static bool
take_row(void *user, const SimCell *cells)
{
    Reader *reader = user;
    uint64_t slot = 0;

    reader->line = cells[0].line;
    if (!begin_slot(reader, &cells[0], &slot)) {
        return false;
    }
    for (size_t i = 1; i < reader->width; i++) {
        reader->needed[i] |= cells[i].text[0] != '\0';
        if (reader->needed[i] && !add_figure(reader, slot, MEASURES[i], &cells[i])) {
            return false;
        }
    }
    return true;
}

/* Empties the comments. If all other lines have the same number of words and no quotes, the
 * table may mix its separators, and they all become blanks. */
static char *
tidy(char **lines)
{
    size_t width = 0;
    bool plain = true;
    char *text = NULL;

    for (char **line = lines; *line != NULL; line++) {
        char *at = *line + strspn(*line, SEPARATORS);
        size_t count = 0;

        if (*at == '#') {
            *at = **line = '\0';
        }
        plain &= strchr(at, '"') == NULL;
        for (; *at != '\0'; count++) {
            at += strcspn(at, SEPARATORS);
            at += strspn(at, SEPARATORS);
        }
        width = width == 0 ? count : width;
        plain &= count == 0 || count == width;
    }
    text = g_strjoinv("\n", lines);
    return plain ? g_strdelimit(text, SEPARATORS, ' ') : text;
}

static bool
read_table(Reader *reader, char **lines)
{
    const char *const plain[PLAIN_COLUMNS + 1] = {NAMES[0], NAMES[1], NAMES[2], NULL};
    g_autofree char *text = tidy(lines);
    bool headed = false;

    reader->sheet.text = text;
    reader->sheet.size = strlen(text);
    headed = sim_sheet_count_columns(&reader->sheet, NAMES) != 0;
    reader->width = headed ? G_N_ELEMENTS(MEASURES) : PLAIN_COLUMNS;
    for (size_t i = 0; headed && i < reader->width; i++) {
        reader->needed[i] = sim_sheet_has_column(&reader->sheet, NAMES, i);
    }
    return sim_sheet_read_rows(&reader->sheet, headed ? NAMES : plain, take_row, reader);
}

/* The next name or number of SLOT-STATS, without what redis-cli adds on a terminal: "1)",
 * "1#", "(integer)". Returns NULL at the end of the line. */
static char *
next_token(char **cursor)
{
    char *at = *cursor;

    for (;;) {
        size_t size = 0;

        at += strcspn(at, "abcdefghijklmnopqrstuvwxyz0123456789");
        size = strspn(at, "abcdefghijklmnopqrstuvwxyz0123456789-");
        if (size == 0) {
            return NULL;
        }
        if (at[size] == ')' || at[size] == '#') {
            at += size + 1;
            continue;
        }
        *cursor = at + size + (at[size] != '\0');
        at[size] = '\0';
        return at;
    }
}

static bool
read_stats(Reader *reader, char **lines)
{
    char *name = NULL;
    uint64_t slot = ORR_SLOT_COUNT;

    for (size_t i = 0; lines[i] != NULL; i++) {
        char *cursor = lines[i];
        char *token = NULL;

        reader->line = i + 1;
        while ((token = next_token(&cursor)) != NULL) {
            SimCell cell = {token, reader->line, 1};
            bool number = g_ascii_isdigit(token[0]);

            if (!number && (name != NULL || slot == ORR_SLOT_COUNT)) {
                return wrong(reader, "is neither a table nor CLUSTER SLOT-STATS", token);
            }
            if (!number) {
                name = token;
            } else if (name == NULL) {
                if (!begin_slot(reader, &cell, &slot)) {
                    return false;
                }
            } else {
                if (!add_figure(reader, slot, measure_of(name), &cell)) {
                    return false;
                }
                name = NULL;
            }
        }
    }
    return true;
}

bool
sim_plan_figures_read(SimPlanFigures *self, const char *path, const char *text, GError **error)
{
    g_auto(GStrv) lines = g_strsplit_set(text, "\n", -1);
    g_autoptr(GString) notes = g_string_new("");
    Reader reader = {.figures = self, .sheet = {.path = path, .notes = notes, .error = error}};
    bool good = strstr(text, "key-count") != NULL && strstr(text, "slot") == NULL
                    ? read_stats(&reader, lines)
                    : read_table(&reader, lines);

    fputs(notes->str, stderr);
    return good;
}
