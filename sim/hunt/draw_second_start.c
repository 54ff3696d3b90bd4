/* The hunt restarts a node here just after it has returned without some files, or with old
 * ones. Its second start finds files that look whole, so it knows only the doubts that it has
 * stored:
 *
 *     ^ a wipe or a restore   ^ the node returns   ^ it restarts, alone or with others
 */
#include "timeline.h"

#include <string.h>

#define SECOND_START                                                                           \
    "when {victim} restarts +{1|3|10|30|100|300|1000}ms: kill "                                \
    "{{victim}|{victim}|{victim}|all}  "                                                       \
    "restart after {0s|0s|100ms}  once"

static bool
returns_with_less(const char *line)
{
    return (strstr(line, " losing ") != NULL || strstr(line, " restoring ") != NULL) &&
           strstr(line, "restart after ") != NULL && strstr(line, "  as ") == NULL;
}

void
sim_draw_second_start(Timeline *self, guint first_line)
{
    SimTemplates *templates = &self->draw->templates;

    for (guint i = first_line; i < self->lines->len; i++) {
        Line *line = &g_array_index(self->lines, Line, i);

        if (returns_with_less(line->text) && sim_templates_chance(templates, 30)) {
            g_autofree char *name = g_strdup_printf("loss%u", i);
            g_autofree char *unnamed = line->text;
            Line second = {.at_ms = UINT_MAX};

            line->text = g_strdup_printf("%s  as %s", unnamed, name);
            sim_templates_set(templates, "victim", name);
            second.text = sim_templates_expand(templates, SECOND_START);
            g_array_append_val(self->lines, second);
            return;
        }
    }
}
