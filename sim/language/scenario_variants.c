/* `variants` and `variant`: named sets of changes to the file, and the one that is read. */
#include <string.h>

#include "scenario_read.h"

static bool
is_one_word(const char *name)
{
    for (const char *at = name; *at != '\0'; at++) {
        if (!g_ascii_isalnum(*at) && (at == name || strchr("-_.", *at) == NULL)) {
            return false;
        }
    }
    return name[0] != '\0' && strcmp(name, "null") != 0;
}

/* NULL: the file has none, or they are malformed, which sim_read_variants() reports. */
static const ConfigNode *
variants_of(const SimReader *self)
{
    const ConfigNode *root = config_tree_root(self->tree);
    const ConfigNode *map =
        root->kind == CONFIG_NODE_MAP ? sim_read_child(root, "variants") : NULL;

    return map != NULL && map->kind == CONFIG_NODE_MAP && map->child_count > 0 ? map : NULL;
}

static const ConfigNode *
find_variant(const ConfigNode *map, const char *name)
{
    for (size_t i = 0; i < map->child_count; i++) {
        if (strcmp(map->children[i]->key, name) == 0) {
            return map->children[i];
        }
    }
    return NULL;
}

bool
sim_read_variant_is_known(SimReader *self, const char *name, ConfigPlace place)
{
    const ConfigNode *map = variants_of(self);
    g_autoptr(GString) all = NULL;

    if (map == NULL || find_variant(map, name) != NULL) {
        return true; /* a shrunk file keeps the name of its variant, and no list */
    }
    all = g_string_new(NULL);
    for (size_t i = 0; i < map->child_count && i < SIM_VARIANTS_MAX; i++) {
        g_string_append_printf(all, "%s%s", i == 0 ? "" : ", ", map->children[i]->key);
    }
    sim_read_problem(self, place, "there is no variant `%s`; the file has %s", name, all->str);
    return false;
}

GPtrArray *
sim_read_variant_changes(SimReader *self)
{
    const ConfigNode *map = variants_of(self);
    GPtrArray *changes = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) lines = NULL;
    const ConfigNode *name = NULL;
    const ConfigNode *variant = NULL;

    if (map == NULL) {
        return changes;
    }
    name = sim_read_child(config_tree_root(self->tree), "variant");
    variant = name != NULL && name->kind == CONFIG_NODE_TEXT ? find_variant(map, name->text)
                                                             : map->children[0];
    if (variant == NULL || !is_one_word(variant->key)) {
        return changes;
    }
    if (name == NULL) {
        g_ptr_array_add(changes, g_strdup_printf("variant=%s", variant->key));
    }
    lines = sim_read_lines(self, variant);
    for (guint i = 0; i < lines->len; i++) {
        const ConfigNode *line = lines->pdata[i];

        if (strchr(line->text, '=') != NULL) {
            g_ptr_array_add(changes, g_strdup(line->text));
        } else if (line->text[0] != '\0') {
            sim_read_problem(self, line->place, "a variant changes the file by KEY=VALUE");
        }
    }
    return changes;
}

void
sim_read_variants(SimReader *self)
{
    const ConfigNode *root = config_tree_root(self->tree);
    const ConfigNode *map = sim_read_child(root, "variants");
    SimScenario *scenario = self->scenario;

    scenario->variant = sim_read_text(self, root, "variant");
    if (scenario->variant != NULL) {
        sim_read_variant_is_known(self, scenario->variant,
                                  sim_read_child(root, "variant")->place);
    }
    if (map == NULL || !sim_read_is(self, map, CONFIG_NODE_MAP)) {
        return;
    }
    if (map->child_count > SIM_VARIANTS_MAX) {
        sim_read_problem(self, map->key_place, "a file has at most %u variants",
                         SIM_VARIANTS_MAX);
        return;
    }
    for (size_t i = 0; i < map->child_count; i++) {
        const ConfigNode *variant = map->children[i];

        if (!is_one_word(variant->key)) {
            sim_read_problem(self, variant->key_place,
                             "the name of a variant is one word, such as `off-peak`");
        }
        scenario->variants[scenario->variant_count++] =
            sim_arena_text(self->arena, variant->key);
    }
}
