/* template.h - expands a text with holes into a random sentence.
 *
 *     "kill {node} {losing data|}"   -->   "kill n3 losing data"
 *
 * A hole holds alternatives between bars, or the name of a list of alternatives. Each
 * alternative is a template again.
 */
#ifndef SIM_TEMPLATE_H
#define SIM_TEMPLATE_H

#include <glib.h>
#include <orrery/rng.h>

typedef struct SimTemplates {
    OrrRng rng;
    GHashTable *lists; /* Each name maps to a GPtrArray of texts. */
} SimTemplates;

void sim_templates_init(SimTemplates *self, uint64_t seed);
void sim_templates_clear(SimTemplates *self);

/* Adds an alternative to a list. An alternative that is added twice is twice as likely. */
void sim_templates_add(SimTemplates *self, const char *name, const char *format, ...)
    G_GNUC_PRINTF(3, 4);
/* Makes this text the only alternative of a list. */
void sim_templates_set(SimTemplates *self, const char *name, const char *text);
/* The caller owns the result. Every list that the text names must exist. */
char *sim_templates_expand(SimTemplates *self, const char *text);
/* Expands a text that yields a whole number. */
unsigned sim_templates_number(SimTemplates *self, const char *text);
bool sim_templates_chance(SimTemplates *self, unsigned percent);
/* Draws a number from 0 to `count` - 1. */
unsigned sim_templates_below(SimTemplates *self, unsigned count);

#endif
