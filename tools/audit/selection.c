#include "selection.h"

#include <string.h>

#include "cli/arguments.h"
#include "cli/fault.h"

static void
add_pattern(SimSelection *self, const char *before, const char *literal, const char *after)
{
    GString *pattern = g_string_new(before);

    for (const char *at = literal; *at != '\0'; at++) {
        if (strchr("*?[]\\", *at) != NULL) {
            g_string_append_c(pattern, '\\');
        }
        g_string_append_c(pattern, *at);
    }
    g_string_append(pattern, after);
    g_ptr_array_add(self->patterns, g_string_free(pattern, FALSE));
}

static bool
read_names(SimSelection *self, const SimOptions *options, GString *text, GError **error)
{
    static const char *const names[] = {"match", "namespace", "tag"};
    const char *match = sim_options_get(options, "match");
    const char *space = sim_options_get(options, "namespace");
    const char *tag = sim_options_get(options, "tag");
    unsigned given = 0;

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        for (char *const *word = sim_options_all(options, names[i]); *word != NULL; word++) {
            given++;
        }
    }
    if (given > 1 || (tag != NULL && (tag[0] == '\0' || strchr(tag, '}') != NULL))) {
        g_set_error_literal(error, SIM_FAULT, SIM_FAULT_USAGE,
                            given > 1 ? "give only one --match, --namespace or --tag"
                                      : "--tag wants the text between the braces");
        return false;
    }
    self->all = given == 0;
    if (match != NULL) {
        add_pattern(self, match, "", "");
        g_string_printf(text, "keys that match %s", match);
    } else if (space != NULL) {
        add_pattern(self, "", space, "");
        add_pattern(self, "", space, g_str_has_suffix(space, ":") ? "?*" : ":*");
        g_string_printf(text, "the namespace %s", space);
    } else if (tag != NULL) {
        self->tag = g_strdup(tag);
        add_pattern(self, "*{", tag, "}*");
        g_string_printf(text, "keys with the tag {%s}", tag);
    } else {
        add_pattern(self, "*", "", "");
    }
    return true;
}

static bool
read_slots(SimSelection *self, const char *text, GError **error)
{
    g_auto(GStrv) ranges = g_strsplit(text, ",", -1);
    bool good = ranges[0] != NULL;

    for (char **range = ranges; good && *range != NULL; range++) {
        g_auto(GStrv) ends = g_strsplit(*range, "-", 2);
        guint64 first = 0;
        guint64 last = 0;

        good = ends[0] != NULL &&
               g_ascii_string_to_unsigned(ends[0], 10, 0, ORR_SLOT_COUNT - 1, &first, NULL) &&
               g_ascii_string_to_unsigned(ends[ends[1] != NULL], 10, first, ORR_SLOT_COUNT - 1,
                                          &last, NULL);
        for (; good && first <= last; first++) {
            self->slots[first] = true;
        }
    }
    if (!good) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "--slots wants numbers up to 16383, such as 0-99,500, not '%s'", text);
    }
    return good;
}

SimSelection *
sim_selection_new(const SimOptions *options, GError **error)
{
    SimSelection *self = g_new0(SimSelection, 1);
    const char *slots = sim_options_get(options, "slots");
    const char *database = sim_options_get(options, "db");
    uint64_t number = 0;
    g_autoptr(GString) text = g_string_new("all keys");

    self->patterns = g_ptr_array_new_with_free_func(g_free);
    if (!read_names(self, options, text, error) ||
        (database != NULL &&
         !sim_arguments_number("--db", database, 0, INT32_MAX, &number, error)) ||
        !read_slots(self, slots != NULL ? slots : "0-16383", error)) {
        sim_selection_free(self);
        return NULL;
    }
    if (slots != NULL) {
        self->all = false;
        g_string_append_printf(text, " in slots %s", slots);
    }
    self->database = database != NULL ? (int64_t)number : -1;
    if (database != NULL) {
        g_string_append_printf(text, " in database %s", database);
    }
    self->text = g_strdup(text->str);
    return self;
}

void
sim_selection_free(SimSelection *selection)
{
    if (selection != NULL) {
        g_ptr_array_unref(selection->patterns);
        g_free(selection->tag);
        g_free(selection->text);
        g_free(selection);
    }
}

bool
sim_selection_has(const SimSelection *selection, uint16_t slot, OrrBytes key)
{
    return selection->slots[slot] &&
           (selection->tag == NULL ||
            orr_bytes_equal(orr_slot_tag(key), orr_bytes_of_string(selection->tag)));
}
