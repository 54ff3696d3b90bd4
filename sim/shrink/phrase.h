/* phrase.h - sentences of a scenario as words that can be left out, put in and changed.
 *
 * Blanks separate words; a bar and a comma are words of their own; what is in quotes is one.
 */
#ifndef SIM_PHRASE_H
#define SIM_PHRASE_H

#include <glib.h>
#include <orrery/types.h>

/* Of char *, owned. */
typedef GPtrArray SimPhrase;

SimPhrase *sim_phrase_of(const char *text);
/* The words with blanks between them; owned by the caller. */
char *sim_phrase_text(const SimPhrase *phrase);
static inline const char *
sim_phrase_at(const SimPhrase *phrase, guint index)
{
    return index < phrase->len ? (const char *)phrase->pdata[index] : "";
}
/* Puts another word there. */
void sim_phrase_put(SimPhrase *phrase, guint index, const char *word);
/* Takes `count` words out. */
void sim_phrase_cut(SimPhrase *phrase, guint index, guint count);

/* Node names, as a set of strings. */
typedef GHashTable SimNameSet;

/* Writes ranges of nodes out (`n1..n3` is n1 n2 n3) and drops commas between nodes. */
void sim_phrase_spread(SimPhrase *phrase, const SimNameSet *nodes);
/* Drops the nodes of `gone`. False: a list of nodes is empty then, and the sentence no more. */
bool sim_phrase_drop(SimPhrase *phrase, const SimNameSet *nodes, const SimNameSet *gone);
/* Makes ranges out of neighbours, n1 n2 n3 is `n1..n3`. */
void sim_phrase_gather(SimPhrase *phrase, const SimNameSet *nodes);

/* The word is a duration such as `5s`: its length in ns. */
bool sim_phrase_time(const char *word, OrrTime *time);
char *sim_phrase_time_text(OrrTime time);

#endif
