#include "draft.h"

#include <string.h>

#include "cli/exit.h"

#define WIDTH_MAX 96u /* of a line with a whole map on it */

SimDraft *
sim_draft_new(ConfigNodeKind kind, const char *key, const char *text)
{
    SimDraft *draft = g_new0(SimDraft, 1);

    draft->kind = kind;
    draft->key = g_strdup(key);
    draft->text = g_strdup(text);
    draft->children = g_ptr_array_new_with_free_func((GDestroyNotify)sim_draft_free);
    return draft;
}

SimDraft *
sim_draft_of(const ConfigNode *node)
{
    SimDraft *draft = sim_draft_new(node->kind, node->key, node->text);

    for (size_t i = 0; i < node->child_count; i++) {
        g_ptr_array_add(draft->children, sim_draft_of(node->children[i]));
    }
    return draft;
}

SimDraft *
sim_draft_parse(const char *text, size_t size, const SimOverrides *overrides)
{
    ConfigProblems *problems = config_problems_new();
    ConfigTree *tree = sim_scenario_tree("draft", text, size, overrides, problems);
    SimDraft *draft = tree == NULL || config_tree_root(tree) == NULL
                          ? NULL
                          : sim_draft_of(config_tree_root(tree));

    g_clear_pointer(&tree, config_tree_free);
    config_problems_free(problems);
    return draft;
}

SimScenario *
sim_draft_load(const char *path, const SimOverrides *overrides, SimDraft **draft,
               int *exit_code)
{
    SimScenario *scenario = sim_scenario_load(path, overrides, stderr, false, exit_code);
    g_autofree char *text = NULL;
    gsize size = 0;

    if (scenario == NULL) {
        return NULL;
    }
    *draft = g_file_get_contents(path, &text, &size, NULL) && size > 0
                 ? sim_draft_parse(text, size, overrides)
                 : NULL;
    if (*draft == NULL) {
        fprintf(stderr, "%s: cannot be read a second time\n", path);
        *exit_code = SIM_EXIT_IO;
        g_clear_pointer(&scenario, sim_scenario_free);
    }
    return scenario;
}

SimDraft *
sim_draft_copy(const SimDraft *draft)
{
    SimDraft *copy = sim_draft_new(draft->kind, draft->key, draft->text);

    copy->line = draft->line;
    copy->pinned = draft->pinned;
    copy->premise = draft->premise;
    for (guint i = 0; i < draft->children->len; i++) {
        g_ptr_array_add(copy->children, sim_draft_copy(sim_draft_at(draft, i)));
    }
    return copy;
}

void
sim_draft_free(SimDraft *draft)
{
    if (draft == NULL) {
        return;
    }
    g_ptr_array_unref(draft->children);
    g_free(draft->key);
    g_free(draft->text);
    g_free(draft);
}

SimDraft *
sim_draft_find(const SimDraft *map, const char *key)
{
    for (guint i = 0; map != NULL && map->kind == CONFIG_NODE_MAP && i < map->children->len;
         i++) {
        if (strcmp(sim_draft_at(map, i)->key, key) == 0) {
            return sim_draft_at(map, i);
        }
    }
    return NULL;
}

SimDraft *
sim_draft_get(const SimDraft *root, const char *path)
{
    g_auto(GStrv) keys = g_strsplit(path, ".", -1);
    SimDraft *found = NULL;

    for (guint i = 0; keys[i] != NULL; i++) {
        found = sim_draft_find(i == 0 ? root : found, keys[i]);
    }
    return found;
}

const char *
sim_draft_text(const SimDraft *map, const char *key)
{
    const SimDraft *child = sim_draft_find(map, key);

    return child == NULL ? NULL : child->text;
}

void
sim_draft_set(SimDraft *map, const char *key, const char *text)
{
    SimDraft *child = sim_draft_find(map, key);

    if (child == NULL) {
        g_ptr_array_add(map->children, sim_draft_new(CONFIG_NODE_TEXT, key, text));
        return;
    }
    g_free(child->text);
    child->text = g_strdup(text);
    child->kind = CONFIG_NODE_TEXT;
    g_ptr_array_set_size(child->children, 0);
}

bool
sim_draft_remove(SimDraft *map, const char *key)
{
    return g_ptr_array_remove(map->children, sim_draft_find(map, key));
}

void
sim_draft_walk(SimDraft *draft, void (*each)(SimDraft *, void *), void *context)
{
    each(draft, context);
    for (guint i = 0; i < draft->children->len; i++) {
        sim_draft_walk(sim_draft_at(draft, i), each, context);
    }
}

/* ---- text */

typedef struct Writer {
    GString *out;
    unsigned line;
    bool pretty;
} Writer;

/* A text that YAML reads back without quotes. */
static bool
is_plain(const char *text, bool in_flow)
{
    size_t size = strlen(text);
    bool minus = text[0] == '-' && text[1] != ' ' && text[1] != '\0';

    if (size == 0 || (!minus && strchr("-?:,[]{}#&*!|>'\"%@`= ", text[0]) != NULL) ||
        text[size - 1] == ' ' || text[size - 1] == ':' || strstr(text, ": ") != NULL ||
        strstr(text, " #") != NULL) {
        return false;
    }
    for (size_t i = 0; i < size; i++) {
        if ((unsigned char)text[i] < ' ' || text[i] == 0x7f ||
            (in_flow && strchr(",[]{}", text[i]) != NULL)) {
            return false;
        }
    }
    return true;
}

static void
put_scalar(GString *out, const char *text, bool in_flow)
{
    if (is_plain(text, in_flow)) {
        g_string_append(out, text);
        return;
    }
    g_string_append_c(out, '"');
    for (; *text != '\0'; text++) {
        if (*text == '"' || *text == '\\') {
            g_string_append_printf(out, "\\%c", *text);
        } else if ((unsigned char)*text < ' ' || *text == 0x7f) {
            g_string_append_printf(out, "\\x%02x", (unsigned char)*text);
        } else {
            g_string_append_c(out, *text);
        }
    }
    g_string_append_c(out, '"');
}

static void
put_flow(GString *out, const SimDraft *draft)
{
    bool map = draft->kind == CONFIG_NODE_MAP;

    if (draft->kind == CONFIG_NODE_TEXT) {
        put_scalar(out, draft->text, true);
        return;
    }
    g_string_append_c(out, map ? '{' : '[');
    for (guint i = 0; i < draft->children->len; i++) {
        g_string_append(out, i == 0 ? "" : ", ");
        if (map) {
            put_scalar(out, sim_draft_at(draft, i)->key, true);
            g_string_append(out, ": ");
        }
        put_flow(out, sim_draft_at(draft, i));
    }
    g_string_append_c(out, map ? '}' : ']');
}

static void
end_line(Writer *self)
{
    g_string_append_c(self->out, '\n');
    self->line++;
}

/* Small maps below the first level stand on one line, `settings: {node-timeout: 5s}`. */
static bool
put_on_one_line(Writer *self, const SimDraft *draft, unsigned depth)
{
    g_autoptr(GString) line = g_string_new(NULL);

    if (draft->children->len > 0 &&
        (!self->pretty || depth < 2 || draft->kind != CONFIG_NODE_MAP)) {
        return false;
    }
    put_flow(line, draft);
    if (draft->children->len > 0 && line->len + 2 * depth + strlen(draft->key) > WIDTH_MAX) {
        return false;
    }
    g_string_append_printf(self->out, " %s", line->str);
    end_line(self);
    return true;
}

static void put_children(Writer *self, SimDraft *draft, unsigned depth);

/* Behind a key or a dash. */
static void
put_value(Writer *self, SimDraft *draft, unsigned depth)
{
    if (draft->kind == CONFIG_NODE_TEXT) {
        g_string_append_c(self->out, ' ');
        put_scalar(self->out, draft->text, false);
        end_line(self);
    } else if (!put_on_one_line(self, draft, depth)) {
        end_line(self);
        put_children(self, draft, depth);
    }
}

/* The longest key of `- KEY: text` lines, where all are such: their texts begin in one column.
 */
static size_t
common_width(const SimDraft *list)
{
    size_t width = 0;

    for (guint i = 0; i < list->children->len; i++) {
        const SimDraft *item = sim_draft_at(list, i);

        if (item->kind == CONFIG_NODE_MAP && item->children->len == 1) {
            width = MAX(width, strlen(sim_draft_at(item, 0)->key));
        }
    }
    return width;
}

static void
put_item(Writer *self, SimDraft *item, unsigned depth, size_t width)
{
    SimDraft *only = item->kind == CONFIG_NODE_MAP && item->children->len == 1
                         ? sim_draft_at(item, 0)
                         : NULL;

    g_string_append_printf(self->out, "%*s-", 2 * (int)depth, "");
    if (only == NULL) {
        put_value(self, item, depth + 1);
        return;
    }
    only->line = self->line;
    g_string_append_c(self->out, ' ');
    put_scalar(self->out, only->key, false);
    g_string_append_c(self->out, ':');
    if (self->pretty && only->kind == CONFIG_NODE_TEXT) {
        g_string_append_printf(self->out, "%*s", (int)(width - strlen(only->key)), "");
    }
    put_value(self, only, depth + 2);
}

static void
put_children(Writer *self, SimDraft *draft, unsigned depth)
{
    size_t width = common_width(draft);

    for (guint i = 0; i < draft->children->len; i++) {
        SimDraft *child = sim_draft_at(draft, i);

        child->line = self->line;
        if (draft->kind == CONFIG_NODE_LIST) {
            put_item(self, child, depth, width);
            continue;
        }
        g_string_append_printf(self->out, "%*s", 2 * (int)depth, "");
        put_scalar(self->out, child->key, false);
        g_string_append_c(self->out, ':');
        put_value(self, child, depth + 1);
    }
}

char *
sim_draft_write(SimDraft *root, bool pretty)
{
    Writer writer = {.out = g_string_new(NULL), .line = 1, .pretty = pretty};

    put_children(&writer, root, 0);
    return g_string_free(writer.out, FALSE);
}
