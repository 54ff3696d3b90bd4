#include "template.h"

#include <string.h>

void
sim_templates_init(SimTemplates *self, uint64_t seed)
{
    self->rng = orr_rng_stream(seed, orr_bytes_of_string("hunt"));
    self->lists = g_hash_table_new_full(g_str_hash, g_str_equal, g_free,
                                        (GDestroyNotify)g_ptr_array_unref);
}

void
sim_templates_clear(SimTemplates *self)
{
    g_hash_table_unref(self->lists);
}

void
sim_templates_add(SimTemplates *self, const char *name, const char *format, ...)
{
    GPtrArray *list = g_hash_table_lookup(self->lists, name);
    va_list arguments;

    if (list == NULL) {
        list = g_ptr_array_new_with_free_func(g_free);
        g_hash_table_insert(self->lists, g_strdup(name), list);
    }
    va_start(arguments, format);
    g_ptr_array_add(list, g_strdup_vprintf(format, arguments));
    va_end(arguments);
}

void
sim_templates_set(SimTemplates *self, const char *name, const char *text)
{
    g_hash_table_remove(self->lists, name);
    sim_templates_add(self, name, "%s", text);
}

bool
sim_templates_chance(SimTemplates *self, unsigned percent)
{
    return sim_templates_below(self, 100) < percent;
}

unsigned
sim_templates_below(SimTemplates *self, unsigned count)
{
    return (unsigned)orr_rng_below(&self->rng, count);
}

/* Reads the alternatives of the hole that opens at `text`, and returns the text after it. */
static const char *
read_hole(const char *text, GPtrArray *alternatives)
{
    const char *start = text + 1;
    unsigned depth = 0;

    for (;; text++) {
        g_assert(*text != '\0');
        depth += *text == '{';
        if (depth == 1 && (*text == '|' || *text == '}')) {
            g_ptr_array_add(alternatives, g_strndup(start, (size_t)(text - start)));
            start = text + 1;
        }
        if (*text == '}' && --depth == 0) {
            return text + 1;
        }
    }
}

static void
expand_into(SimTemplates *self, const char *text, GString *out)
{
    for (const char *hole = strchr(text, '{'); hole != NULL; hole = strchr(text, '{')) {
        g_autoptr(GPtrArray) written = g_ptr_array_new_with_free_func(g_free);
        const GPtrArray *list = written;

        g_string_append_len(out, text, hole - text);
        text = read_hole(hole, written);
        if (written->len == 1) {
            list = g_hash_table_lookup(self->lists, written->pdata[0]);
        }
        if (list == NULL) {
            g_error("a template names the unknown list %s", (const char *)written->pdata[0]);
        }
        expand_into(self, list->pdata[sim_templates_below(self, list->len)], out);
    }
    g_string_append(out, text);
}

char *
sim_templates_expand(SimTemplates *self, const char *text)
{
    GString *out = g_string_new(NULL);

    expand_into(self, text, out);
    return g_strchomp(g_string_free(out, FALSE));
}

unsigned
sim_templates_number(SimTemplates *self, const char *text)
{
    g_autofree char *digits = sim_templates_expand(self, text);

    return (unsigned)g_ascii_strtoull(digits, NULL, 10);
}
