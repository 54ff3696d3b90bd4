#include "brief.h"

#include <glib.h>
#include <string.h>

#include "problems.h"

#define BRIEF_MAX 1000u /* bytes; longer than any message that quotes ordinary input */
#define KEPT_SIZE 160u  /* bytes at each end: the place comes first, and the advice last */

char *
config_brief(const char *text)
{
    size_t size = strlen(text);
    g_autofree char *cut = NULL;

    if (size <= BRIEF_MAX) {
        return config_visible(text);
    }
    cut = g_strdup_printf("%.*s[...]%s", (int)KEPT_SIZE, text, text + size - KEPT_SIZE);
    return config_visible(cut);
}
