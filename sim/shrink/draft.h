/* draft.h - a scenario file that is being rewritten: a tree to cut pieces off, and its text.
 *
 *     ConfigTree --> SimDraft --changes--> text --> SimScenario
 *
 * Comments and quotes are not kept. Each part of the text that is a line of its own knows its
 * number, so that what is wrong with the text leads back to the piece.
 *
 * Memory: a draft owns what is below it.
 */
#ifndef SIM_DRAFT_H
#define SIM_DRAFT_H

#include <glib.h>
#include <tree.h>

#include "scenario.h"

typedef struct SimDraft {
    ConfigNodeKind kind;
    char *key;           /* of a map's child, or NULL */
    char *text;          /* TEXT */
    GPtrArray *children; /* of SimDraft; empty for a text */
    unsigned line;       /* in the text written last */
    bool pinned;         /* the text stays with all its words; its times may move */
    bool premise;        /* the setting stays as long as the nodes that it is for */
} SimDraft;

SimDraft *sim_draft_of(const ConfigNode *node);
/* Makes a draft of a scenario that sim_scenario_parse() has accepted with these overrides. */
SimDraft *sim_draft_parse(const char *text, size_t size, const SimOverrides *overrides);
/* Reads a file both as a scenario and as a draft. The result is NULL after messages on standard
 * error, with an exit code as from sim_scenario_load(). */
SimScenario *sim_draft_load(const char *path, const SimOverrides *overrides, SimDraft **draft,
                            int *exit_code);
SimDraft *sim_draft_new(ConfigNodeKind kind, const char *key, const char *text);
SimDraft *sim_draft_copy(const SimDraft *draft);
void sim_draft_free(SimDraft *draft);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(SimDraft, sim_draft_free)

static inline SimDraft *
sim_draft_at(const SimDraft *draft, guint index)
{
    return (SimDraft *)draft->children->pdata[index];
}

/* The child of a map with this key, or NULL; also where `map` is NULL. */
SimDraft *sim_draft_find(const SimDraft *map, const char *key);
/* The same by a path such as "cluster.nodes". */
SimDraft *sim_draft_get(const SimDraft *root, const char *path);
/* The text behind a key, or NULL. */
const char *sim_draft_text(const SimDraft *map, const char *key);
/* Puts a text behind a key, which is added at the end where it was not there. */
void sim_draft_set(SimDraft *map, const char *key, const char *text);
/* True when it was there. */
bool sim_draft_remove(SimDraft *map, const char *key);
/* Calls `each` for every text and key below, and may change them: owned strings. */
void sim_draft_walk(SimDraft *draft, void (*each)(SimDraft *, void *), void *context);
/* The scenario as a file. `pretty`: as a person would write it, short maps on one line;
 * otherwise each piece has a line. Owned by the caller. */
char *sim_draft_write(SimDraft *root, bool pretty);

#endif
