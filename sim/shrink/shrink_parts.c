/* What a cluster is made of, its network, disks, clocks and clients: fewer, and simpler. */
#include <string.h>

#include "grammar.h"
#include "shrink.h"

/* ---- pieces: keys of sections that a file need not have */

typedef struct Piece {
    SimDraft *parent;
    SimDraft *child;
} Piece;

/* Timeouts stay: with others, a check that waits for so long fails for another reason. */
static bool
may_go(const SimDraft *piece)
{
    static const char *const stay[] = {
        "nodes", "shards", "node-timeout", "cluster-node-timeout", "detector", "at", NULL};
    bool may = !piece->pinned && !piece->premise &&
               (piece->key == NULL || !g_strv_contains(stay, piece->key));

    for (guint i = 0; i < piece->children->len; i++) {
        may = may && may_go(sim_draft_at(piece, i));
    }
    return may;
}

static void
add_pieces(SimDraft *parent, GArray *pieces)
{
    for (guint i = 0; i < parent->children->len; i++) {
        Piece piece = {parent, sim_draft_at(parent, i)};

        if (may_go(piece.child)) {
            g_array_append_val(pieces, piece);
        }
        add_pieces(piece.child, pieces);
    }
}

/* Parents stand before their children. */
static GArray *
pieces_of(SimDraft *draft)
{
    static const char *const sections[] = {"network", "clocks", "disk", "store", "settle"};
    GArray *pieces = g_array_new(FALSE, FALSE, sizeof(Piece));

    for (size_t i = 0; i < G_N_ELEMENTS(sections); i++) {
        Piece piece = {draft, sim_draft_find(draft, sections[i])};

        if (piece.child != NULL) { /* `at` alone does not keep a whole `settle` */
            if (sim_shrink_count_pinned(piece.child) == 0) {
                g_array_append_val(pieces, piece);
            }
            add_pieces(piece.child, pieces);
        }
    }
    if (sim_draft_find(draft, "cluster") != NULL) {
        add_pieces(sim_draft_find(draft, "cluster"), pieces);
    }
    return pieces;
}

static guint
count_pieces(const SimDraft *draft)
{
    g_autoptr(SimDraft) copy = sim_draft_copy(draft);
    g_autoptr(GArray) pieces = pieces_of(copy);

    return pieces->len;
}

static SimDraft *
without_pieces(const SimDraft *draft, guint from, guint to)
{
    SimDraft *copy = sim_draft_copy(draft);
    g_autoptr(GArray) pieces = pieces_of(copy);

    for (guint i = to; i-- > from;) {
        const Piece *piece = &g_array_index(pieces, Piece, i);

        g_ptr_array_remove(piece->parent->children, piece->child);
    }
    return copy;
}

/* ---- clauses: "latency 1ms  loss 1%" */

/* The grammar has a clause of this section that begins with `word`. */
static bool
begins_clause(const char *word, bool fleet)
{
    const SimRow *row = NULL;

    for (size_t i = 0; (row = sim_grammar_row(i)) != NULL; i++) {
        bool here =
            fleet ? row->context == SIM_CONTEXT_FLEET
                  : row->context == SIM_CONTEXT_LINK || row->context == SIM_CONTEXT_CLOCK ||
                        row->context == SIM_CONTEXT_DISK || row->context == SIM_CONTEXT_STORE;
        size_t size = strcspn(row->pattern, " ");

        if (here && strlen(word) == size && strncmp(row->pattern, word, size) == 0) {
            return true;
        }
    }
    return false;
}

/* A fleet has to say these. */
static const char *const needed_words[] = {"clients", "rate", "think", "workers", "keys", NULL};

static guint
clause_end(const SimPhrase *phrase, guint at, bool fleet)
{
    guint end = at + 1;

    while (end < phrase->len && !begins_clause(sim_phrase_at(phrase, end), fleet)) {
        end++;
    }
    return end;
}

/* A copy of the draft in which `leaf` says `phrase`. */
static void
offer(SimDraft *draft, SimDraft *leaf, const SimPhrase *phrase, GPtrArray *drafts)
{
    char *before = leaf->text;

    leaf->text = sim_phrase_text(phrase);
    g_ptr_array_add(drafts, sim_draft_copy(draft));
    g_free(leaf->text);
    leaf->text = before;
}

static void
offer_without_clauses(SimDraft *draft, SimDraft *leaf, bool fleet, GPtrArray *drafts)
{
    g_autoptr(GPtrArray) all = sim_phrase_of(leaf->text);

    for (guint i = 0; i < all->len; i = clause_end(all, i, fleet)) {
        g_autoptr(GPtrArray) phrase = sim_phrase_of(leaf->text);
        guint end = clause_end(phrase, i, fleet);

        if (end - i < phrase->len && !g_strv_contains(needed_words, sim_phrase_at(phrase, i))) {
            sim_phrase_cut(phrase, i, end - i);
            offer(draft, leaf, phrase, drafts);
        }
    }
}

/* What a clause is best said as, where it is there at all. */
static void
offer_plain_clauses(SimDraft *draft, SimDraft *leaf, GPtrArray *drafts)
{
    static const char *const plain[][2] = {
        {"clients", "1"}, {"clients", "3"},       {"clients", "5"},
        {"rate", "10/s"}, {"rate", "100/s"},      {"keys", "unique"},
        {"mix", "set 1"}, {"mix", "set 1 get 1"}, {"timeout", "1s"},
    };
    g_autoptr(GPtrArray) all = sim_phrase_of(leaf->text);

    for (size_t k = 0; k < G_N_ELEMENTS(plain); k++) {
        for (guint i = 0; i < all->len; i = clause_end(all, i, true)) {
            g_autoptr(GPtrArray) phrase = sim_phrase_of(leaf->text);
            guint end = clause_end(phrase, i, true);
            double now = g_ascii_strtod(sim_phrase_at(phrase, i + 1), NULL);
            double then = g_ascii_strtod(plain[k][1], NULL);
            bool simpler = then > 0 ? now > then : now == 0;
            g_autofree char *text = NULL;

            if (strcmp(sim_phrase_at(phrase, i), plain[k][0]) != 0 || !simpler) {
                continue;
            }
            sim_phrase_cut(phrase, i + 1, end - i - 1);
            g_ptr_array_insert(phrase, (int)i + 1, g_strdup(plain[k][1]));
            text = sim_phrase_text(phrase);
            if (strlen(text) < strlen(leaf->text) || then > 0) {
                offer(draft, leaf, phrase, drafts);
            }
        }
    }
}

typedef struct Leaves {
    GPtrArray *texts; /* lent */
} Leaves;

static void
add_leaf(SimDraft *draft, void *context)
{
    if (draft->kind == CONFIG_NODE_TEXT && !draft->pinned) {
        g_ptr_array_add(((Leaves *)context)->texts, draft);
    }
}

/* Simpler texts for leaf number `index` of a section; NULL: there is no such leaf. */
static GPtrArray *
simpler_leaf(const SimDraft *original, const char *section, guint index)
{
    g_autoptr(SimDraft) draft = sim_draft_copy(original);
    SimDraft *part = sim_draft_find(draft, section);
    Leaves leaves = {g_ptr_array_new()};
    GPtrArray *drafts = NULL;
    bool fleet = strcmp(section, "workload") == 0;

    if (part != NULL) {
        sim_draft_walk(part, add_leaf, &leaves);
    }
    if (index < leaves.texts->len) {
        drafts = g_ptr_array_new();
        offer_without_clauses(draft, leaves.texts->pdata[index], fleet, drafts);
        if (fleet) {
            offer_plain_clauses(draft, leaves.texts->pdata[index], drafts);
        }
    }
    g_ptr_array_unref(leaves.texts);
    return drafts;
}

static void
simplify_clauses(SimShrink *self, const char *section)
{
    GPtrArray *drafts = NULL;

    for (guint i = 0; (drafts = simpler_leaf(self->draft, section, i)) != NULL; i++) {
        while (drafts != NULL && sim_shrink_take(self, drafts) >= 0) {
            drafts = simpler_leaf(self->draft, section, i);
        }
    }
}

void
sim_shrink_sections(SimShrink *self)
{
    sim_shrink_leave_out(self, count_pieces, without_pieces);
}

void
sim_shrink_clauses(SimShrink *self)
{
    static const char *const sections[] = {"network", "clocks", "disk", "store", "workload"};

    for (size_t i = 0; i < G_N_ELEMENTS(sections); i++) {
        simplify_clauses(self, sections[i]);
    }
}

/* ---- fleets */

static guint
count_fleets(const SimDraft *draft)
{
    const SimDraft *workload = sim_draft_find(draft, "workload");

    return workload == NULL ? 0 : workload->children->len;
}

static SimDraft *
without_fleets(const SimDraft *draft, guint from, guint to)
{
    SimDraft *copy = sim_draft_copy(draft);

    sim_shrink_remove_unpinned(sim_draft_find(copy, "workload"), from, to);
    return copy;
}

void
sim_shrink_fleets(SimShrink *self)
{
    sim_shrink_leave_out(self, count_fleets, without_fleets);
}
