#include "keytable.h"

#include <string.h>

#define KEY_NAMES " key keys keyname cachekey objid objectid url "

static const char *const COLUMNS[] = {
    KEY_NAMES, " requests count counts hits accesses frequency freq calls ops views ", NULL};
/* A trace has a row for each request. Its other columns only help to recognise the heading. */
static const char *const TRACE_COLUMNS[] = {
    KEY_NAMES,
    " time timestamp ts date op operation command type size keysize valuesize objsize ttl ",
    NULL};

typedef struct Reader {
    const SimSheet *sheet;
    bool has_counts;
    SimKeyFunc take;
    void *user;
} Reader;

/* A bracket alone on its line, or one line that is a list of texts. Several lines that are
 * lists are keys: some caches name their entries so. */
static bool
is_json_list(const SimSheet *sheet)
{
    size_t size = sheet->size;
    size_t at = 1;

    if (size == 0 || sheet->text[0] != '[') {
        return false;
    }
    while (g_ascii_isspace(sheet->text[size - 1])) {
        size--;
    }
    while (at < size && g_ascii_isspace(sheet->text[at])) {
        at++;
    }
    return at < size && sheet->text[at] == '"' &&
           (memchr(sheet->text, '\n', at) != NULL ||
            (memchr(sheet->text, '\n', size) == NULL &&
             (sheet->text[size - 1] != ']' || sheet->text[size - 2] == '"')));
}

/* Any line can be a key, so a heading with no other known column must be the first line. */
bool
sim_keytable_is(const SimSheet *sheet)
{
    const char *newline = memchr(sheet->text, '\n', sheet->size);
    SimSheet first = {.text = sheet->text,
                      .size = newline == NULL ? 0 : (size_t)(newline - sheet->text)};
    size_t columns = sim_sheet_count_columns(sheet, COLUMNS);

    return is_json_list(sheet) || columns == 2 ||
           (columns == 1 && sim_sheet_count_columns(sheet, TRACE_COLUMNS) == 2) ||
           (columns == 1 && sim_sheet_count_columns(&first, COLUMNS) == 1 &&
            memchr(first.text, '|', first.size) == NULL);
}

static bool
take_row(void *user, const SimCell *cells)
{
    const Reader *self = user;
    uint32_t requests = 1;

    if (cells[0].text[0] == '\0') {
        return sim_sheet_refuse(self->sheet, cells[0].line, cells[0].column,
                                "a row without a key");
    }
    if (self->has_counts && !sim_sheet_number(self->sheet, &cells[1], "count", &requests)) {
        return false;
    }
    self->take(self->user, cells[0].text, requests);
    return true;
}

static bool
take_list(void *user, const ConfigNode *list)
{
    const Reader *self = user;

    for (size_t i = 0; i < list->child_count; i++) {
        const ConfigNode *key = list->children[i];

        if (key->kind != CONFIG_NODE_TEXT || key->none) {
            return sim_sheet_refuse(self->sheet, key->place.line, key->place.column,
                                    "expected a key in quotes");
        }
        self->take(self->user, key->text, 1);
    }
    return true;
}

bool
sim_keytable_read(const SimSheet *sheet, SimKeyFunc take, void *user)
{
    Reader reader = {sheet, sim_sheet_count_columns(sheet, COLUMNS) == 2, take, user};

    return is_json_list(sheet) ? sim_sheet_read_tree(sheet, take_list, &reader)
                               : sim_sheet_read_rows(sheet, COLUMNS, take_row, &reader);
}
