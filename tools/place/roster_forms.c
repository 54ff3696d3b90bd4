/* roster_forms.c - finds the nodes in lines, tables, JSON and YAML. roster.h shows the forms.
 */
#include "roster_private.h"

#include <string.h>

#define BLANKS " \t\r"
#define PORT_USUAL_MIN 1024u

enum { NAME, PORT, WEIGHT, ZONE, COLUMN_COUNT };

static const char *const COLUMNS[] = {
    [NAME] = " host hostname host:port address addr endpoint server ip ipaddress node name "
             "servername nodename instance hosts servers nodes id ",
    [PORT] = " port ",
    [WEIGHT] = " weight weights capacity ",
    [ZONE] = " zone availabilityzone az rack datacenter dc site region ",
    [COLUMN_COUNT] = NULL,
};
static const char LISTS[] = " servers nodes hosts members backends endpoints ";

typedef struct Reader {
    const SimSheet *sheet;
    const char *pool;
    GArray *members;
    size_t variable_line; /* of NAME=..., or 0 */
    bool in_twemproxy;
} Reader;

static bool
matches(const char *pattern, const char *text)
{
    return g_regex_match_simple(pattern, text, G_REGEX_RAW, 0);
}

/* mcrouter writes the protocol after the port. */
static size_t
size_without_protocol(const char *text, size_t size)
{
    static const char *const PROTOCOLS[] = {":ascii", ":caret", ":thrift", ":umbrella"};

    for (size_t i = 0; i < G_N_ELEMENTS(PROTOCOLS); i++) {
        const char *at = g_strstr_len(text, (gssize)size, PROTOCOLS[i]);

        if (at != NULL && memchr(text, ':', (size_t)(at - text)) != NULL &&
            g_ascii_isdigit(at[-1])) {
            return (size_t)(at - text);
        }
    }
    return size;
}

static SimMember *
last_member(const Reader *self)
{
    return &g_array_index(self->members, SimMember, self->members->len - 1);
}

/* One node in the first `size` bytes of the cell, unless they are blank. */
static bool
add_node(Reader *self, SimCell cell, size_t size)
{
    SimRosterPlace place = {self->sheet->path, cell.line, cell.column - 1, self->in_twemproxy};
    SimMember member = {0};

    if (strspn(cell.text, BLANKS) >= size) {
        return true;
    }
    if (self->members->len == SIM_ROSTER_NODES_MAX) {
        return sim_sheet_refuse(self->sheet, cell.line, 1, "more than %u nodes",
                                SIM_ROSTER_NODES_MAX);
    }
    if (!sim_roster_read_node(&place, cell.text, size_without_protocol(cell.text, size),
                              &member, self->sheet->error)) {
        return false;
    }
    g_array_append_val(self->members, member);
    if (strchr("<$=`", member.name[0]) != NULL ||
        (strchr(member.name, '(') == NULL) != (strchr(member.name, ')') == NULL)) {
        return sim_sheet_refuse(
            self->sheet, cell.line, cell.column,
            "'%s' is no name of a node; write one a line: name[:port] [weight] [zone]",
            member.name);
    }
    return true;
}

/* Tables */

static bool
set_port(Reader *self, const SimCell *cell)
{
    SimMember *member = last_member(self);
    uint32_t port = 0;

    if (!sim_sheet_number(self->sheet, cell, "port", &port)) {
        return false;
    }
    if (port == 0 || port > UINT16_MAX) {
        return sim_sheet_refuse(self->sheet, cell->line, cell->column,
                                "port '%s' is not 1 to 65535", cell->text);
    }
    if (member->port != 0 && member->port != port) {
        return sim_sheet_refuse(self->sheet, cell->line, cell->column, "a second port for %s",
                                member->label);
    }
    if (member->name[0] != '[' && strchr(member->name, ':') != NULL) {
        g_free(member->name);
        member->name = g_strdup_printf("[%s]", member->label);
    }
    member->port = (uint16_t)port;
    g_free(member->label);
    member->label = g_strdup_printf("%s:%u", member->name, port);
    return true;
}

static bool
add_row(void *user, const SimCell *cells)
{
    Reader *self = user;
    const SimCell *name = &cells[NAME];

    if (name->text[0] == '\0' || strpbrk(name->text, BLANKS ",;") != NULL) {
        return sim_sheet_refuse(self->sheet, name->line, name->column,
                                "expected the host or name of one node, not '%s'", name->text);
    }
    if (strlen(cells[ZONE].text) > SIM_ROSTER_NAME_SIZE_MAX) {
        return sim_sheet_refuse(self->sheet, cells[ZONE].line, cells[ZONE].column,
                                "a zone has at most %u bytes", SIM_ROSTER_NAME_SIZE_MAX);
    }
    if (!add_node(self, *name, strlen(name->text)) ||
        (cells[PORT].text[0] != '\0' && !set_port(self, &cells[PORT]))) {
        return false;
    }
    if (cells[ZONE].text[0] != '\0') {
        last_member(self)->zone = g_strdup(cells[ZONE].text);
    }
    return cells[WEIGHT].text[0] == '\0' ||
           sim_sheet_number(self->sheet, &cells[WEIGHT], "weight", &last_member(self)->weight);
}

static void
clear_row(SimCell *cells, size_t line, size_t column)
{
    for (size_t k = 0; k < COLUMN_COUNT; k++) {
        cells[k] = (SimCell){"", line, column};
    }
}

static bool
is_number(const char *text)
{
    return text != NULL && g_ascii_string_to_unsigned(text, 10, 0, G_MAXUINT64, NULL, NULL);
}

/* A row without a heading: name, weight and zone, or host, port, weight and zone. */
static bool
add_bare_row(Reader *self, char **words, size_t line)
{
    size_t count = g_strv_length(words);
    uint32_t number = 0;
    bool has_port = count > 2 && sim_sheet_is_number(words[2], &number) &&
                    sim_sheet_is_number(words[1], &number) && number >= PORT_USUAL_MIN &&
                    number <= UINT16_MAX && strchr(words[0], ':') == NULL;
    SimCell cells[COLUMN_COUNT];

    clear_row(cells, line, 1);
    for (size_t i = 0; i < count; i++) {
        size_t k = i + (i > 0 && !has_port);

        if (k < COLUMN_COUNT) {
            cells[k].text = words[i];
        } else if (words[i][0] != '\0') {
            return sim_sheet_refuse(
                self->sheet, line, 1,
                "what is '%s'? Name the columns in a first line: host,port,weight,zone",
                words[i]);
        }
    }
    return add_row(self, cells);
}

/* Lines */

/* libmemcached: --SERVER=host:port/?weight among other options. */
static bool
add_options(Reader *self, const char *text, size_t line)
{
    g_auto(GStrv) words = g_strsplit_set(text, BLANKS, -1);
    size_t column = 1;

    for (char **word = words; *word != NULL; column += strlen(*word++) + 1) {
        size_t skip = strlen("--SERVER=");

        if (g_ascii_strncasecmp(*word, "--SERVER=", skip) == 0) {
            char *weight = strstr(*word, "/?");

            if (weight != NULL) {
                memset(weight, ' ', 2);
            }
            if (!add_node(self, (SimCell){*word + skip, line, column + skip},
                          strlen(*word + skip))) {
                return false;
            }
        } else if (**word != '\0') {
            g_autofree char *visible = config_visible(*word);

            g_string_append_printf(self->sheet->notes, "%s:%zu: left out, an option: %s\n",
                                   self->sheet->path, line, visible);
        }
    }
    return true;
}

/* Puts blanks in place of a comment, of quotes, and of the dash of a list, so that columns
 * stay.
 * `#` counts where a field could begin, so "rack#7" is a name. */
static void
unwrap(char *text)
{
    char *start = text + strspn(text, BLANKS);

    if ((start[0] == '-' || start[0] == '*') && g_ascii_isspace(start[1])) {
        start[0] = ' ';
    }
    for (char *at = text; *at != '\0'; at++) {
        bool begins = at == text || strchr(BLANKS ",;", at[-1]) != NULL;

        if (*at == '#' && begins) {
            *at = '\0';
            return;
        }
        if (*at == '"' || (*at == '\'' && (begins || strchr(BLANKS ",;", at[1]) != NULL))) {
            *at = ' ';
        } else if (strncmp(at, "\xc2\xa0", 2) == 0) {
            memset(at, ' ', 2);
        }
    }
}

/* `a:11211 b:11211`: the first two fields have ports, so each is a node. */
static bool
is_list_with_blanks(const char *text)
{
    for (int i = 0; i < 2; i++) {
        const char *field = text + strspn(text, BLANKS);

        text = field + strcspn(field, BLANKS ",;");
        if (memchr(field, ':', (size_t)(text - field)) == NULL || !g_ascii_isdigit(text[-1])) {
            return false;
        }
    }
    return true;
}

/* A number, but no IPv4 address. */
static bool
is_numeric(const char *text)
{
    return text[0] != '\0' && text[strspn(text, G_CSET_DIGITS "+-.,")] == '\0' &&
           strchr(text, '.') == strrchr(text, '.');
}

/* The cells of a line that a spreadsheet may have written: a name, then a number. Otherwise
 * NULL. */
static char **
split_row(const char *text)
{
    g_auto(GStrv) cells = NULL;
    uint32_t number = 0;

    if (strpbrk(text, ",;\t") == NULL || strpbrk(text, "#'") != NULL) {
        return NULL;
    }
    cells = sim_sheet_split(text);
    if (g_strv_length(cells) == 3 && strchr(text, '\t') != NULL && is_number(cells[2])) {
        return NULL; /* the plain form, with a number as the zone */
    }
    return g_strv_length(cells) > 1 && strpbrk(cells[0], BLANKS ",;") == NULL &&
                   !matches("^[-*]?$|:\\d+:\\d+$", cells[0]) &&
                   !matches("^\\d+(\\.\\d+){3}$", cells[1]) &&
                   sim_sheet_is_number(cells[1], &number)
               ? g_steal_pointer(&cells)
               : NULL;
}

static bool
add_line(Reader *self, char *text, size_t line)
{
    g_auto(GStrv) words = split_row(text);
    const char *separators;
    bool is_row = false;

    if (words != NULL) {
        return add_bare_row(self, words, line);
    }
    unwrap(text);
    if (g_str_has_prefix(text + strspn(text, BLANKS), "--")) {
        return add_options(self, text, line);
    }
    words = g_strsplit(text, strchr(text, ';') != NULL ? ";" : ",", -1);
    for (size_t i = 0; words[i] != NULL; i++) {
        is_row |= is_numeric(g_strstrip(words[i])) && i > 0;
    }
    if (is_row) {
        return add_bare_row(self, words, line);
    }
    separators = is_list_with_blanks(text) ? ",;" BLANKS : ",;";
    for (const char *at = text; *at != '\0'; at += *at != '\0') {
        size_t size = strcspn(at, separators);

        if (!add_node(self, (SimCell){at, line, (size_t)(at - text) + 1}, size)) {
            return false;
        }
        at += size;
    }
    return true;
}

/* Puts blanks in place of `export SERVERS=`, and of the brackets around its list. */
static bool
unwrap_variable(char *text)
{
    char *value = strchr(text, '=');

    if (value == NULL ||
        !matches("^\\s*((export|set|ENV|-)\\s+)?([A-Z_][A-Z0-9_]+\\s*=|[\\w.]+\\s*=.*[:,])",
                 text)) {
        return false;
    }
    memset(text, ' ', (size_t)(value - text) + 1);
    if (matches("^[\\s'\"]*\\[\\s*['\"].*\\]", text)) {
        *strchr(text, '[') = ' ';
        *strrchr(text, ']') = ' ';
    }
    return true;
}

static bool
add_lines(Reader *self)
{
    const char *at = self->sheet->text;
    const char *end = at + self->sheet->size;

    for (size_t line = 1; at < end; line++) {
        const char *newline = memchr(at, '\n', (size_t)(end - at));
        size_t size = (size_t)((newline != NULL ? newline : end) - at);
        g_autofree char *text = g_strndup(at, size);

        if (strlen(text) < size) {
            return sim_sheet_refuse(self->sheet, line, strlen(text) + 1,
                                    "control byte 0x00 in a name");
        }
        if (unwrap_variable(text)) {
            if (self->variable_line != 0) {
                return sim_sheet_refuse(
                    self->sheet, line, 1,
                    "a second variable, after line %zu; keep only the one with the servers",
                    self->variable_line);
            }
            self->variable_line = line;
        }
        if (!add_line(self, text, line)) {
            return false;
        }
        at += size + (newline != NULL);
    }
    return true;
}

/* JSON and YAML */

static SimCell
cell_of(const ConfigNode *node)
{
    return (SimCell){node->kind == CONFIG_NODE_TEXT ? node->text : "(a list or map)",
                     node->place.line, MAX(node->place.column, 1)};
}

/* {"host": "a", "port": 11211}; below a key also "a": {"weight": 2} and "a": 2. */
static bool
add_map(Reader *self, const ConfigNode *node)
{
    SimCell cells[COLUMN_COUNT];

    clear_row(cells, node->place.line, cell_of(node).column);
    if (node->key != NULL) {
        cells[NAME].text = node->key;
    }
    if (node->kind != CONFIG_NODE_MAP) {
        cells[WEIGHT] = cell_of(node);
        return add_row(self, cells);
    }
    for (size_t k = 0; k < COLUMN_COUNT; k++) {
        size_t best = SIZE_MAX;

        for (size_t i = 0; i < node->child_count; i++) {
            size_t rank = sim_sheet_rank(COLUMNS[k], node->children[i]->key);

            if (rank < best) {
                best = rank;
                cells[k] = cell_of(node->children[i]);
            }
        }
    }
    return add_row(self, cells);
}

static bool
add_item(Reader *self, const ConfigNode *node)
{
    g_auto(GStrv) words = NULL;

    if (node->key != NULL || node->kind == CONFIG_NODE_MAP) {
        return add_map(self, node);
    }
    if (node->kind == CONFIG_NODE_TEXT) {
        return add_node(self, cell_of(node), strlen(node->text));
    }
    words = g_new0(char *, node->child_count + 1);
    for (size_t i = 0; i < node->child_count; i++) {
        words[i] = g_strdup(cell_of(node->children[i]).text);
    }
    return add_bare_row(self, words, node->place.line);
}

static const char *
pool_of(const ConfigNode *list)
{
    const ConfigNode *name = config_node_find(list->parent, "name");

    if (name != NULL && name->kind == CONFIG_NODE_TEXT) {
        return name->text;
    }
    return list->parent->key != NULL ? list->parent->key : list->key;
}

/* Breadth first: all nodes with a key like `servers`. */
static GPtrArray *
find_lists(const ConfigNode *root)
{
    GPtrArray *lists = g_ptr_array_new();
    g_autoptr(GPtrArray) queue = g_ptr_array_new();

    g_ptr_array_add(queue, (gpointer)(uintptr_t)root);
    for (guint next = 0; next < queue->len; next++) {
        const ConfigNode *node = g_ptr_array_index(queue, next);

        for (size_t i = 0; i < node->child_count; i++) {
            ConfigNode *child = node->children[i];
            const char *key = child->key == NULL ? "" : child->key;

            g_ptr_array_add(sim_sheet_rank(LISTS, key) != SIZE_MAX ? lists : queue, child);
        }
    }
    return lists;
}

/* NULL: the error is set. */
static const ConfigNode *
choose_list(const Reader *self, const ConfigNode *root)
{
    g_autoptr(GPtrArray) lists = find_lists(root);
    g_autoptr(GString) names = g_string_new(NULL);

    for (guint i = 0; i < lists->len; i++) {
        const ConfigNode *list = g_ptr_array_index(lists, i);

        if (self->pool == NULL ? lists->len == 1 : strcmp(self->pool, pool_of(list)) == 0) {
            return list;
        }
        g_string_append_printf(names, "%s%s", i > 0 ? ", " : "", pool_of(list));
    }
    if (lists->len > 0) {
        sim_sheet_refuse(self->sheet, 1, 1, "the pools are %s; choose one: %s#%s", names->str,
                         self->sheet->path, pool_of(g_ptr_array_index(lists, 0)));
        return NULL;
    }
    for (size_t i = 0; root->kind == CONFIG_NODE_MAP && i < root->child_count; i++) {
        const ConfigNode *child = root->children[i];

        if (child->kind == CONFIG_NODE_LIST && root->child_count == 1) {
            return child;
        }
        if (child->kind == CONFIG_NODE_MAP ? config_node_find(child, "weight") == NULL
                                           : !is_number(cell_of(child).text)) {
            sim_sheet_refuse(self->sheet, 1, 1,
                             "no list of nodes; expected one below `servers` or `nodes`");
            return NULL;
        }
    }
    return root;
}

static const char *
setting_of(const ConfigNode *pool, const char *key, const char *otherwise)
{
    const ConfigNode *node = config_node_find(pool, key);

    return node == NULL ? otherwise : cell_of(node).text;
}

/* Recognises a pool of twemproxy, and says which options place keys as that pool does. */
static void
note_proxy(Reader *self, const ConfigNode *pool)
{
    const char *hash = setting_of(pool, "hash", "fnv1a_64");
    GString *notes = self->sheet->notes;

    for (size_t i = 0; i < pool->child_count; i++) {
        self->in_twemproxy |= sim_sheet_rank(" listen hash hashtag distribution ",
                                             pool->children[i]->key) != SIZE_MAX;
    }
    if (!self->in_twemproxy) {
        return;
    }
    g_string_append_printf(notes, "%s:%u: ", self->sheet->path, pool->place.line);
    if (strcmp(setting_of(pool, "distribution", "ketama"), "ketama") != 0 ||
        (strcmp(hash, "fnv1a_64") != 0 && strcmp(hash, "md5") != 0)) {
        g_string_append(notes, "left out, how the proxy hashes keys: only ketama with fnv1a_64 "
                               "or md5 can be reproduced\n");
        return;
    }
    g_string_append_printf(
        notes, "twemproxy places keys as with -a ketama-libmemcached --hash %s%s\n", hash,
        config_node_find(pool, "hash_tag") == NULL
            ? ""
            : "; for a key with a hash tag, give only the text inside the tag");
}

static bool
add_tree(void *user, const ConfigNode *root)
{
    Reader *self = user;
    const ConfigNode *list = choose_list(self, root);

    if (list != NULL && list->parent != NULL) {
        note_proxy(self, list->parent);
    }
    if (list != NULL && list->kind == CONFIG_NODE_TEXT) {
        g_autofree char *text = g_strdup(list->text);

        return add_line(self, text, list->place.line);
    }
    for (size_t i = 0; list != NULL && i < list->child_count; i++) {
        if (!add_item(self, list->children[i])) {
            return false;
        }
    }
    return list != NULL;
}

/* By the first line that is no comment. `[::1]:80` and `host: 1` are not trees. */
static bool
is_tree(const SimSheet *sheet)
{
    g_autofree char *text = g_strndup(sheet->text, sheet->size);
    const char *at = text + strspn(text, BLANKS "\n");

    while (*at == '#') {
        at += strcspn(at, "\n");
        at += strspn(at, BLANKS "\n");
    }
    return matches("^(\\{|/[/*]|---\\s|\\[([\\s\"'{\\[\\]]|[^\\]\\n]*,)|- +\\w+: "
                   "|[\\w.-]+:\\s++(?!\\d+\\s*$)\\S)",
                   at);
}

bool
sim_roster_read_forms(const SimSheet *sheet, const char *pool, GArray *members)
{
    Reader reader = {sheet, pool, members, 0, false};
    size_t columns = sim_sheet_count_columns(sheet, COLUMNS);

    if (columns < 2 && is_tree(sheet)) {
        return sim_sheet_read_tree(sheet, add_tree, &reader);
    }
    if (pool != NULL) {
        return sim_sheet_refuse(sheet, 1, 1, "this file has no pools; leave #%s out", pool);
    }
    return columns > 0 ? sim_sheet_read_rows(sheet, COLUMNS, add_row, &reader)
                       : add_lines(&reader);
}
