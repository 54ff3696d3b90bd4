/* The table. Where the terminal is too narrow for all of it, whole columns are left out: half a
 * number is a wrong one. */
#include <string.h>

#include "cli/table.h"
#include "top.h"

#define BOLD "\033[1m"
#define DIM "\033[2m"
#define RED "\033[31m"
#define GREEN "\033[32m"
#define YELLOW "\033[33m"
#define OFF "\033[0m"

typedef struct Page {
    FILE *out;
    bool color;
    unsigned rows; /* left; G_MAXUINT: no end */
    unsigned columns;
    bool screen;
    TopLog log;
} Page;

/* One line, cut to the width; the colour is not counted. */
static void
put(Page *page, const char *color, const char *text)
{
    g_autofree char *cut = NULL;

    if (page->rows == 0) {
        return;
    }
    page->rows--;
    cut = g_utf8_substring(text, 0, MIN(g_utf8_strlen(text, -1), (glong)page->columns));
    if (page->color && color[0] != '\0') {
        fprintf(page->out, "%s%s" OFF, color, cut);
    } else {
        fputs(cut, page->out);
    }
    fputs(page->screen ? "\033[K\n" : "\n", page->out); /* what stood there before goes */
}

static void
size_text(char *text, size_t room, uint64_t bytes)
{
    static const char *const units[] = {"B", "kB", "MB", "GB", "TB"};
    double value = (double)bytes;
    unsigned unit = 0;

    while (value >= 1000 && unit + 1 < G_N_ELEMENTS(units)) {
        value /= 1000;
        unit++;
    }
    g_snprintf(text, (gulong)room, unit == 0 ? "%.0f %s" : "%.1f %s", value, units[unit]);
}

static void
time_text(char *text, size_t room, uint64_t seconds)
{
    if (seconds >= 86400) {
        g_snprintf(text, (gulong)room, "%ud%02uh", (unsigned)(seconds / 86400),
                   (unsigned)(seconds / 3600 % 24));
    } else if (seconds >= 3600) {
        g_snprintf(text, (gulong)room, "%uh%02um", (unsigned)(seconds / 3600),
                   (unsigned)(seconds / 60 % 60));
    } else {
        g_snprintf(text, (gulong)room, "%um%02us", (unsigned)(seconds / 60),
                   (unsigned)(seconds % 60));
    }
}

/* Columns */

typedef enum Column {
    NODE,
    ADDRESS,
    ROLE,
    STATE,
    RAFT,
    SLOTS,
    KEYS,
    RATE,
    MEMORY,
    CLIENTS,
    LAG,
    LINK,
    UP,
    COLUMNS,
} Column;

static const struct {
    const char *title;
    int width;      /* negative: to the left */
    unsigned worth; /* the least goes first */
} TABLE[COLUMNS] = {
    [NODE] = {"NODE", -9, 3},      [ADDRESS] = {"ADDRESS", -22, 13},
    [ROLE] = {"ROLE", -8, 12},     [STATE] = {"STATE", -5, 11},
    [SLOTS] = {"SLOTS", 6, 10},    [KEYS] = {"KEYS", 9, 6},
    [RATE] = {"OPS/S", 8, 9},      [MEMORY] = {"MEMORY", 10, 4},
    [CLIENTS] = {"CLIENTS", 8, 2}, [LAG] = {"LAG", 10, 8},
    [LINK] = {"LINK", 5, 5},       [UP] = {"UP", 7, 1},
    [RAFT] = {"RAFT", -10, 7},
};

static bool
exists(const Page *page, Column column)
{
    return column != RAFT || page->log.is_wanted;
}

/* The least worth that still has room. */
static unsigned
least_shown(const Page *page)
{
    unsigned least = COLUMNS + 1;
    unsigned used = 1;

    while (least > 1) {
        for (Column i = 0; i < COLUMNS; i++) {
            used += TABLE[i].worth == least - 1 && exists(page, i)
                        ? (unsigned)ABS(TABLE[i].width) + 1
                        : 0;
        }
        if (used > page->columns) {
            break;
        }
        least--;
    }
    return least;
}

/* A cell without text ends the row; the one before is shown in any case. */
static void
put_row(Page *page, const char *color, const char *const *cells)
{
    unsigned least = least_shown(page);
    g_autoptr(GString) text = g_string_new(" ");

    for (Column i = 0; i < COLUMNS && cells[i] != NULL; i++) {
        bool last = i + 1 < COLUMNS && cells[i + 1] == NULL;

        if ((TABLE[i].worth >= least && exists(page, i)) || last) {
            g_string_append_c(text, ' ');
            cli_table_pad(text, cells[i], TABLE[i].width < 0 ? CLI_LEFT : CLI_RIGHT,
                          (unsigned)ABS(TABLE[i].width));
        }
    }
    put(page, color, text->str);
}

/* The head, as many of its parts as there is room for. */
static void
put_parts(Page *page, const char *color, const char *text)
{
    g_auto(GStrv) parts = g_strsplit(text, "   ", -1);
    g_autoptr(GString) line = g_string_new(parts[0]);

    for (char **part = parts + 1; *part != NULL; part++) {
        if (line->len + 3 + strlen(*part) <= page->columns) {
            g_string_append_printf(line, "   %s", *part);
        }
    }
    put(page, color, line->str);
}

static void
put_log(Page *page, const Top *top)
{
    const TopLog *log = &page->log;
    g_autoptr(GString) text = g_string_new("raft   ");
    unsigned voters = 0;
    unsigned answering = 0;
    uint64_t lag = 0;

    for (guint i = 0; i < top->nodes->len; i++) {
        const TopNode *node = g_ptr_array_index(top->nodes, i);

        voters += top_log_votes(log, node);
        answering += top_log_votes(log, node) && node->answered;
        lag = MAX(lag, top_log_lag(log, node));
    }
    if (log->leader != NULL) {
        g_string_append_printf(text, "leader %s:%u", log->leader->host, log->leader->port);
    } else {
        g_string_append(text, log->applied > 0 ? "NO LEADER" : "no log yet");
    }
    if (log->applied > 0) {
        g_string_append_printf(text,
                               "   term %" G_GUINT64_FORMAT "   %u of %u voters answer   "
                               "lag %" G_GUINT64_FORMAT " entries",
                               log->term, answering, voters, lag);
    }
    if (log->leader == NULL && log->waits_for != NULL) {
        g_string_append_printf(text, "   waits for %s", log->waits_for);
    }
    put_parts(page, log->leader == NULL ? RED : answering < voters ? YELLOW : GREEN, text->str);
}

static void
put_head(Page *page, const Top *top)
{
    const char *titles[COLUMNS];
    double rate = 0;
    uint64_t keys = 0;
    uint64_t memory = 0;
    char size[32];
    g_autofree char *text = NULL;

    for (guint i = 0; i < top->nodes->len; i++) {
        const TopNode *node = g_ptr_array_index(top->nodes, i);

        rate += node->answered ? top_rate(node) : 0;
        keys += node->answered && node->primary[0] == '\0' ? node->facts.keys : 0;
        memory += node->answered ? node->facts.memory : 0;
    }
    size_text(size, sizeof size, memory);
    text = g_strdup_printf(
        "cluster %s%s   %u of 16384 slots   %u of %u nodes answer   %.0f ops/s   "
        "%" G_GUINT64_FORMAT " keys   %s   epoch %" G_GUINT64_FORMAT,
        top->cluster_ok ? "ok" : "FAIL", top->views > 1 ? "   NODES DISAGREE ABOUT OWNERS" : "",
        top->slots_served, top->answered, top->nodes->len, rate, keys, size, top->epoch);
    put_parts(page, !top->cluster_ok || top->views > 1 ? RED : GREEN, text);
    if (page->log.is_wanted) {
        put_log(page, top);
    }
    put(page, "", "");
    for (Column i = 0; i < COLUMNS; i++) {
        titles[i] = TABLE[i].title;
    }
    put_row(page, BOLD, titles);
}

static const char *
color_of(const TopNode *node)
{
    if (!node->answered || strcmp(node->state, "fail") == 0) {
        return RED;
    }
    if (strcmp(node->state, "ok") != 0 || (node->facts.replica && !node->facts.link_up)) {
        return YELLOW;
    }
    return node->primary[0] == '\0' ? "" : DIM;
}

/* The node's part in the log, and the entries that it lacks. The caller frees the text. */
static char *
raft_text(const TopLog *log, const TopNode *node)
{
    uint64_t lag = top_log_lag(log, node);
    const char *part = node == log->leader            ? "leader"
                       : top_log_votes(log, node)     ? "voter"
                       : node->facts.raft.applied > 0 ? "learner"
                                                      : "-";

    return lag > 0 ? g_strdup_printf("%s -%" G_GUINT64_FORMAT, part, lag) : g_strdup(part);
}

static void
put_node(Page *page, const Top *top, const TopNode *node)
{
    const TopFacts *facts = &node->facts;
    bool primary = node->primary[0] == '\0';
    gint64 lag = primary ? -1 : top_lag(top, node);
    char id[9];
    char address[96];
    char slots[16];
    char keys[24];
    char rate[24];
    char memory[32];
    char clients[24];
    char behind[32] = "-";
    char up[32];
    g_autofree char *raft = raft_text(&page->log, node);
    const char *cells[COLUMNS] = {
        [NODE] = id,
        [ADDRESS] = address,
        [ROLE] = primary ? top_role(node) : " replica",
        [STATE] = node->state,
        [RAFT] = raft,
        [SLOTS] = slots,
        [KEYS] = keys,
        [RATE] = rate,
        [MEMORY] = memory,
        [CLIENTS] = clients,
        [LAG] = behind,
        [UP] = up,
        [LINK] = primary          ? "-"
                 : facts->loading ? "copy"
                 : facts->link_up ? "up"
                                  : "down",
    };

    g_strlcpy(id, node->id[0] != '\0' ? node->id : "?", sizeof id);
    g_snprintf(address, sizeof address, "%s:%u", node->host, node->port);
    g_snprintf(slots, sizeof slots, "%u", node->slots);
    if (!node->answered) {
        cells[KEYS] = node->error[0] != '\0' ? node->error : "no answer";
        cells[RATE] = NULL;
        put_row(page, color_of(node), cells);
        return;
    }
    g_snprintf(keys, sizeof keys, "%" G_GUINT64_FORMAT, facts->keys);
    g_snprintf(rate, sizeof rate, "%.0f", top_rate(node));
    size_text(memory, sizeof memory, facts->memory);
    g_snprintf(clients, sizeof clients, "%" G_GUINT64_FORMAT, facts->clients);
    time_text(up, sizeof up, facts->uptime_s);
    if (lag >= 0) {
        size_text(behind, sizeof behind, (uint64_t)lag);
    }
    put_row(page, color_of(node), cells);
}

void
top_draw(const Top *top, FILE *out, bool color, unsigned rows, unsigned columns)
{
    Page page = {out,
                 color,
                 rows == 0 ? G_MAXUINT : rows - 1,
                 columns == 0 ? (unsigned)G_MAXINT : columns,
                 rows != 0,
                 top_log(top)};
    guint shown;

    put_head(&page, top);
    for (guint i = 0; i < top->nodes->len; i++) {
        put_node(&page, top, g_ptr_array_index(top->nodes, i));
    }
    if (top->news->len > 0) {
        put(&page, "", "");
        put(&page, BOLD, "  WHAT CHANGED");
    }
    shown = MIN(top->news->len, rows == 0 ? top->news->len : page.rows);
    for (guint i = top->news->len - shown; i < top->news->len; i++) {
        g_autofree char *text =
            g_strdup_printf("  %s", (const char *)g_ptr_array_index(top->news, i));

        put(&page, "", text);
    }
}
