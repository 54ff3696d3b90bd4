#include "boolean.h"

#include <glib.h>

const char *
config_yes_no(const char *text)
{
    static const char *const WORDS[] = {"yes", "no", "true", "false", "on", "off"};

    for (size_t i = 0; text != NULL && i < G_N_ELEMENTS(WORDS); i++) {
        if (g_ascii_strcasecmp(text, WORDS[i]) == 0) {
            return WORDS[i % 2];
        }
    }
    return text;
}
