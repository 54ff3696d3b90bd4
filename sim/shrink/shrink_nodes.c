/* Fewer shards and nodes, and plain names for those that are left. */
#include <string.h>

#include "names.h"
#include "shrink.h"

#define LETTERS 26u
#define SEEDS_TRIED 5u

static const char *const node_lists[] = {"cluster.nodes", "cluster.witnesses",
                                         "cluster.spares"};

SimNameSet *
sim_shrink_names(const SimDraft *draft)
{
    GHashTable *names = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    for (size_t i = 0; i < G_N_ELEMENTS(node_lists); i++) {
        const SimDraft *list = sim_draft_get(draft, node_lists[i]);
        g_autoptr(GPtrArray) words =
            sim_phrase_of(list == NULL || list->text == NULL ? "" : list->text);

        for (guint k = 0; k < words->len; k++) {
            g_autofree char *why = NULL;
            char **expanded = sim_names_expand(words->pdata[k], &why);

            for (guint n = 0; expanded != NULL && expanded[n] != NULL; n++) {
                g_hash_table_add(names, g_strdup(expanded[n]));
            }
            g_strfreev(expanded);
        }
    }
    return names;
}

/* ---- words of every sentence */

typedef struct Change {
    const SimNameSet *nodes;
    void (*each)(SimPhrase *, const SimNameSet *nodes);
} Change;

static void
change_text(char **text, const Change *change)
{
    g_autoptr(GPtrArray) phrase = sim_phrase_of(*text);

    change->each(phrase, change->nodes);
    g_free(*text);
    *text = sim_phrase_text(phrase);
}

static void
change_sentence(SimDraft *draft, void *context)
{
    if (draft->text != NULL) {
        change_text(&draft->text, context);
    }
    if (draft->key != NULL) {
        change_text(&draft->key, context);
    }
}

/* All sections but the texts at the top, which are for people. */
static void
change_sentences(SimDraft *draft, const SimNameSet *nodes,
                 void (*each)(SimPhrase *, const SimNameSet *))
{
    Change change = {nodes, each};

    for (guint i = 0; i < draft->children->len; i++) {
        if (sim_draft_at(draft, i)->kind != CONFIG_NODE_TEXT) {
            sim_draft_walk(sim_draft_at(draft, i), change_sentence, &change);
        }
    }
}

/* ---- every node by its name */

static char *
shard_name(guint index, guint count)
{
    return count <= LETTERS ? g_strdup_printf("%c", 'a' + (int)index)
                            : g_strdup_printf("s%u", index + 1);
}

/* `3 x 1 primary + 1 replica` as a map from shards to nodes. */
static void
write_out_shards(SimDraft *draft, const SimOverrides *plants)
{
    SimDraft *shards = sim_draft_get(draft, "cluster.shards");
    g_autofree char *text = sim_draft_write(draft, false);
    int exit_code = 0;
    SimScenario *scenario =
        shards == NULL || shards->text == NULL || shards->pinned
            ? NULL
            : sim_scenario_parse("draft", text, strlen(text), plants, NULL, false, &exit_code);

    if (scenario == NULL) {
        return;
    }
    g_clear_pointer(&shards->text, g_free);
    shards->kind = CONFIG_NODE_MAP;
    for (unsigned i = 0; i < scenario->shard_count; i++) {
        const SimShardSpec *shard = &scenario->shards[i];
        g_autoptr(GPtrArray) members = g_ptr_array_new();
        g_autofree char *names = NULL;

        for (unsigned k = 0; k < shard->node_count; k++) {
            g_ptr_array_add(members,
                            (gpointer)(uintptr_t)scenario->nodes[shard->nodes[k]].name);
        }
        names = sim_phrase_text(members);
        g_ptr_array_add(shards->children, sim_draft_new(CONFIG_NODE_TEXT, shard->name, names));
    }
    sim_scenario_free(scenario);
}

void
sim_shrink_spread_nodes(SimShrink *self)
{
    SimDraft *draft = sim_draft_copy(self->draft);
    g_autoptr(GHashTable) nodes = sim_shrink_names(draft);

    change_sentences(draft, nodes, sim_phrase_spread);
    write_out_shards(draft, &self->plants);
    sim_shrink_try(self, draft);
}

/* ---- fewer */

/* Drops names from a piece and all that is below it. False: it says nothing without them. */
static bool
drop_names(SimDraft *draft, const SimNameSet *nodes, const SimNameSet *gone, bool needed)
{
    char **texts[] = {&draft->key, &draft->text};
    guint before = draft->children->len;

    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++) {
        g_autoptr(GPtrArray) phrase = sim_phrase_of(*texts[i] == NULL ? "" : *texts[i]);
        guint words = phrase->len;

        if (!sim_phrase_drop(phrase, nodes, gone) || (draft->pinned && phrase->len != words)) {
            return false;
        }
        if (*texts[i] != NULL) {
            g_free(*texts[i]);
            *texts[i] = sim_phrase_text(phrase);
        }
    }
    for (guint i = draft->children->len; i-- > 0;) {
        if (!drop_names(sim_draft_at(draft, i), nodes, gone, needed)) {
            g_ptr_array_remove_index(draft->children, i);
        }
    }
    return draft->children->len == before || (!needed && draft->children->len > 0);
}

static SimDraft *
without_names(const SimDraft *draft, const SimNameSet *gone)
{
    static const char *const needed[] = {"always", "eventually", "finally", NULL};
    SimDraft *copy = sim_draft_copy(draft);
    g_autoptr(GHashTable) nodes = sim_shrink_names(draft);

    for (guint i = copy->children->len; i-- > 0;) {
        SimDraft *section = sim_draft_at(copy, i);
        bool must = g_strv_contains(needed, section->key);

        if (section->kind != CONFIG_NODE_TEXT && !drop_names(section, nodes, gone, must)) {
            if (must || strcmp(section->key, "cluster") == 0) {
                sim_draft_free(copy);
                return NULL;
            }
            g_ptr_array_remove_index(copy->children, i);
        }
    }
    return copy;
}

static guint
count_shards(const SimDraft *draft)
{
    const SimDraft *shards = sim_draft_get(draft, "cluster.shards");

    return shards == NULL ? 0 : shards->children->len;
}

static SimDraft *
without_shards(const SimDraft *draft, guint from, guint to)
{
    const SimDraft *shards = sim_draft_get(draft, "cluster.shards");
    g_autoptr(GHashTable) gone = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    for (guint i = from; i < to; i++) {
        const char *text = sim_draft_at(shards, i)->text;
        g_autoptr(GPtrArray) names = sim_phrase_of(text == NULL ? "" : text);

        for (guint k = 0; k < names->len; k++) {
            g_hash_table_add(gone, g_strdup(names->pdata[k]));
        }
    }
    return without_names(draft, gone);
}

static GPtrArray *
all_nodes(const SimDraft *draft)
{
    GPtrArray *all = g_ptr_array_new_with_free_func(g_free);

    for (size_t i = 0; i < G_N_ELEMENTS(node_lists); i++) {
        const SimDraft *list = sim_draft_get(draft, node_lists[i]);
        GPtrArray *names = sim_phrase_of(list == NULL || list->text == NULL ? "" : list->text);

        g_ptr_array_extend_and_steal(all, names);
    }
    return all;
}

static guint
count_nodes(const SimDraft *draft)
{
    g_autoptr(GPtrArray) all = all_nodes(draft);

    return all->len;
}

static SimDraft *
without_nodes(const SimDraft *draft, guint from, guint to)
{
    g_autoptr(GPtrArray) all = all_nodes(draft);
    g_autoptr(GHashTable) gone = g_hash_table_new(g_str_hash, g_str_equal);

    for (guint i = from; i < to; i++) {
        g_hash_table_add(gone, all->pdata[all->len - 1 - i]); /* replicas first */
    }
    return without_names(draft, gone);
}

void
sim_shrink_nodes(SimShrink *self)
{
    sim_shrink_leave_out(self, count_shards, without_shards);
    sim_shrink_leave_out(self, count_nodes, without_nodes);
}

/* ---- plain names */

typedef struct Names {
    GHashTable *nodes;  /* old to new */
    GHashTable *shards; /* likewise */
} Names;

static void
rename_text(char **text, const Names *names)
{
    g_autoptr(GPtrArray) phrase = sim_phrase_of(*text == NULL ? "" : *text);

    for (guint i = 0; i < phrase->len; i++) {
        const char *before = i == 0 ? "" : sim_phrase_at(phrase, i - 1);
        const char *node = g_hash_table_lookup(names->nodes, phrase->pdata[i]);
        const char *shard = g_hash_table_lookup(names->shards, phrase->pdata[i]);
        bool of_shard = strcmp(before, "shard") == 0 || strcmp(before, "of") == 0;

        if (node != NULL) {
            sim_phrase_put(phrase, i, node);
        } else if (shard != NULL && of_shard) {
            sim_phrase_put(phrase, i, shard);
        }
    }
    if (*text != NULL) {
        g_free(*text);
        *text = sim_phrase_text(phrase);
    }
}

static void
rename_piece(SimDraft *draft, void *context)
{
    rename_text(&draft->text, context);
    rename_text(&draft->key, context);
}

/* The shards in equal parts: primaries n1 to nN, and their replicas in turn behind them. 0:
 * they are not equal. */
static guint
copies_of_all(const SimDraft *shards)
{
    guint copies = 0;

    for (guint i = 0; i < shards->children->len; i++) {
        g_autoptr(GPtrArray) members = sim_phrase_of(sim_draft_at(shards, i)->text);

        if (i > 0 && members->len != copies) {
            return 0;
        }
        copies = members->len;
    }
    return copies;
}

static void
deal_names(const SimDraft *shards, guint copies, const Names *names)
{
    guint count = shards->children->len;

    for (guint i = 0; i < count; i++) {
        g_autoptr(GPtrArray) members = sim_phrase_of(sim_draft_at(shards, i)->text);

        g_hash_table_insert(names->shards, g_strdup(sim_draft_at(shards, i)->key),
                            shard_name(i, count));
        for (guint k = 0; k < copies; k++) {
            g_hash_table_insert(names->nodes, g_strdup(members->pdata[k]),
                                g_strdup_printf("n%u", i + k * count + 1));
        }
    }
}

/* n1, n2, ... and a, b, ... in the order in which they are listed. */
static void
count_names(const SimDraft *draft, const Names *names)
{
    const SimDraft *shards = sim_draft_get(draft, "cluster.shards");
    g_autoptr(GPtrArray) all = all_nodes(draft);

    for (guint i = 0; i < all->len; i++) {
        g_hash_table_insert(names->nodes, g_strdup(all->pdata[i]),
                            g_strdup_printf("n%u", i + 1));
    }
    for (guint i = 0; shards != NULL && i < shards->children->len; i++) {
        g_hash_table_insert(names->shards, g_strdup(sim_draft_at(shards, i)->key),
                            shard_name(i, shards->children->len));
    }
}

static void
rename_all(SimDraft *draft, const Names *names)
{
    SimDraft *shards = sim_draft_get(draft, "cluster.shards");

    for (guint i = 0; shards != NULL && i < shards->children->len; i++) {
        SimDraft *shard = sim_draft_at(shards, i);
        const char *name = g_hash_table_lookup(names->shards, shard->key);

        g_free(shard->key);
        shard->key = g_strdup(name);
    }
    for (guint i = 0; i < draft->children->len; i++) {
        if (sim_draft_at(draft, i)->kind != CONFIG_NODE_TEXT) {
            sim_draft_walk(sim_draft_at(draft, i), rename_piece, (void *)(uintptr_t)names);
        }
    }
}

static SimDraft *
renamed(const SimDraft *original, bool dealt)
{
    SimDraft *draft = sim_draft_copy(original);
    SimDraft *cluster = sim_draft_find(draft, "cluster");
    const SimDraft *shards = sim_draft_find(cluster, "shards");
    guint count = shards == NULL ? 0 : shards->children->len;
    guint copies = count == 0 ? 0 : copies_of_all(shards);
    Names names = {g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free),
                   g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free)};

    if (dealt && count * copies > 0 && count * copies == count_nodes(draft)) {
        g_autofree char *replicas =
            copies == 1 ? g_strdup("")
                        : g_strdup_printf(" + %u replica%s", copies - 1, copies > 2 ? "s" : "");
        g_autofree char *text = g_strdup_printf("%u x 1 primary%s", count, replicas);
        g_autofree char *nodes =
            count * copies == 1 ? g_strdup("n1") : g_strdup_printf("n1..n%u", count * copies);

        deal_names(shards, copies, &names);
        rename_all(draft, &names);
        sim_draft_set(cluster, "nodes", nodes);
        sim_draft_set(cluster, "shards", text);
    } else {
        count_names(draft, &names);
        rename_all(draft, &names);
    }
    g_hash_table_unref(names.nodes);
    g_hash_table_unref(names.shards);
    return draft;
}

static void
gather(SimDraft *draft)
{
    g_autoptr(GHashTable) nodes = sim_shrink_names(draft);

    change_sentences(draft, nodes, sim_phrase_gather);
}

/* Other names mean other luck, so it may take another seed. */
void
sim_shrink_rename(SimShrink *self)
{
    uint64_t seed = self->seed;
    SimDraft *same = NULL;

    for (uint64_t other = 0; other <= SEEDS_TRIED; other++) {
        GPtrArray *drafts = g_ptr_array_new();

        g_ptr_array_add(drafts, renamed(self->draft, true));
        g_ptr_array_add(drafts, renamed(self->draft, false));
        gather(drafts->pdata[0]);
        gather(drafts->pdata[1]);
        self->seed = other == 0 ? seed : other;
        if (sim_shrink_take(self, drafts) >= 0) {
            return;
        }
    }
    self->seed = seed;
    same = sim_draft_copy(self->draft);
    gather(same);
    sim_shrink_try(self, same);
}
