#include "figures.h"

#include "balance/fault.h"
#include <string.h>

#define COLUMNS_MAX 16u
#define SLOT_COLUMN (-2)
#define UNUSED_COLUMN (-1)

/* The reader of one file. */
typedef struct Reader {
    SimPlanFigures *figures;
    const char *path;
    size_t line;
    GError **error;
} Reader;

SimPlanFigures *
sim_plan_figures_new(void)
{
    SimPlanFigures *self = g_new0(SimPlanFigures, 1);

    memset(self->slots, 0xff, sizeof self->slots);
    return self;
}

/* The measure of a column or of a field of SLOT-STATS. */
static int
measure_of(const char *name)
{
    static const struct {
        const char *name;
        int measure;
    } names[] = {
        {"slot", SLOT_COLUMN},
        {"keys", ORR_PLAN_KEYS},
        {"key-count", ORR_PLAN_KEYS},
        {"bytes", ORR_PLAN_BYTES},
        {"memory-bytes", ORR_PLAN_BYTES},
        {"cpu", ORR_PLAN_CPU},
        {"cpu-usec", ORR_PLAN_CPU},
        {"traffic", ORR_PLAN_TRAFFIC},
        {"network-bytes-in", ORR_PLAN_TRAFFIC},
        {"network-bytes-out", ORR_PLAN_TRAFFIC},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        if (g_ascii_strcasecmp(names[i].name, name) == 0) {
            return names[i].measure;
        }
    }
    return UNUSED_COLUMN;
}

static bool
wrong(const Reader *reader, const char *what, const char *text)
{
    g_set_error(reader->error, SIM_FAULT, SIM_FAULT_DATA, "%s:%zu:1: '%s' %s", reader->path,
                reader->line, text, what);
    return false;
}

static bool
begin_slot(const Reader *reader, const char *text, uint64_t *slot)
{
    if (!g_ascii_string_to_unsigned(text, 10, 0, ORR_SLOT_COUNT - 1, slot, NULL)) {
        return wrong(reader, "is no slot: they are 0 to 16383", text);
    }
    if (reader->figures->listed[*slot]) {
        return wrong(reader, "is a slot that is listed twice", text);
    }
    reader->figures->listed[*slot] = true;
    return true;
}

/* Adds, because traffic is the sum of two fields. */
static void
add_value(SimPlanFigures *self, uint64_t slot, int measure, uint64_t value)
{
    uint64_t *figure = &self->slots[slot].figure[measure];

    *figure = *figure == ORR_PLAN_UNKNOWN ? value : *figure + value;
    self->known[measure] = true;
}

void
sim_plan_figures_add(SimPlanFigures *self, uint32_t slot, const char *name, uint64_t value)
{
    int measure = name == NULL ? UNUSED_COLUMN : measure_of(name);

    self->listed[slot] = true;
    if (measure >= 0) {
        add_value(self, slot, measure, MIN(value, ORR_PLAN_FIGURE_MAX / 2));
    }
}

static bool
add_figure(const Reader *reader, uint64_t slot, int measure, const char *text)
{
    uint64_t value = 0;

    if (!g_ascii_string_to_unsigned(text, 10, 0, ORR_PLAN_FIGURE_MAX / 2, &value, NULL)) {
        return wrong(reader, "is not a whole number, or too large", text);
    }
    if (measure >= 0) {
        add_value(reader->figures, slot, measure, value);
    }
    return true;
}

/* Splits a line of a table; returns the number of fields. */
static guint
split(char *line, char **fields)
{
    guint count = 0;
    char *rest = NULL;

    for (char *field = strtok_r(line, ",; \t\r", &rest); field != NULL && count < COLUMNS_MAX;
         field = strtok_r(NULL, ",; \t\r", &rest)) {
        fields[count++] = field;
    }
    return count;
}

static bool
read_row(const Reader *reader, char **fields, guint count, const int *columns, guint width)
{
    uint64_t slot = 0;
    guint at = 0;

    if (count != width) {
        return wrong(reader, "begins a row with another number of columns", fields[0]);
    }
    while (columns[at] != SLOT_COLUMN) {
        at++;
    }
    if (!begin_slot(reader, fields[at], &slot)) {
        return false;
    }
    for (guint i = 0; i < count; i++) {
        if (i != at && columns[i] != UNUSED_COLUMN &&
            !add_figure(reader, slot, columns[i], fields[i])) {
            return false;
        }
    }
    return true;
}

/* A table without a header has the columns slot, keys and bytes. */
static bool
read_table(Reader *reader, char **lines)
{
    int columns[COLUMNS_MAX] = {SLOT_COLUMN, ORR_PLAN_KEYS, ORR_PLAN_BYTES};
    guint width = 0;

    for (size_t i = 0; lines[i] != NULL; i++) {
        char *fields[COLUMNS_MAX];
        guint count = split(lines[i], fields);
        bool has_slot = false;

        reader->line = i + 1;
        if (count == 0 || fields[0][0] == '#') {
            continue;
        }
        if (width == 0 && !g_ascii_isdigit(fields[0][0])) {
            for (guint k = 0; k < count; k++) {
                columns[k] = measure_of(fields[k]);
                has_slot = has_slot || columns[k] == SLOT_COLUMN;
            }
            if (!has_slot) {
                return wrong(reader, "begins a header without a column `slot`", fields[0]);
            }
            width = count;
            continue;
        }
        width = width == 0 ? MIN(count, 3) : width;
        if (!read_row(reader, fields, count, columns, width)) {
            return false;
        }
    }
    return true;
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
            bool number = g_ascii_isdigit(token[0]);

            if (!number && (name != NULL || slot == ORR_SLOT_COUNT)) {
                return wrong(reader, "is neither a table nor CLUSTER SLOT-STATS", token);
            }
            if (!number) {
                name = token;
            } else if (name == NULL) {
                if (!begin_slot(reader, token, &slot)) {
                    return false;
                }
            } else {
                if (!add_figure(reader, slot, measure_of(name), token)) {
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
    Reader reader = {self, path, 1, error};

    return strstr(text, "key-count") != NULL && strstr(text, "slot") == NULL
               ? read_stats(&reader, lines)
               : read_table(&reader, lines);
}
