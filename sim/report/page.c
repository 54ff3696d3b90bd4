#include "page.h"

#include <errno.h>
#include <orrery/version.h>
#include <string.h>

#define TEXT_MAX_CHARACTERS 4000
#define ADDRESSES_BUDGET_BYTES 30000u

static bool
open_file(SimFile **file, const char *path)
{
    g_autoptr(GError) error = NULL;

    *file = sim_file_new(path, &error);
    if (*file == NULL) {
        g_printerr("orrery: %s\n", error->message);
    }
    return *file != NULL;
}

static bool
is_same_path(const char *one, const char *other)
{
    g_autofree char *first = g_canonicalize_filename(one, NULL);
    g_autofree char *second = g_canonicalize_filename(other, NULL);

    return strcmp(first, second) == 0;
}

bool
sim_page_open(SimPageFiles *files, const char *path, const char *directory)
{
    if (directory != NULL) {
        g_autofree char *inside = g_build_filename(directory, "report.html", NULL);

        if (g_mkdir_with_parents(directory, 0777) != 0) {
            g_printerr("orrery: cannot make %s: %s\n", directory, g_strerror(errno));
            return false;
        }
        if ((path == NULL || !is_same_path(path, inside)) &&
            !open_file(&files->in_directory, inside)) {
            return false;
        }
    }
    if (path != NULL && !open_file(&files->named, path)) {
        sim_page_drop(files);
        return false;
    }
    return true;
}

bool
sim_page_is_wanted(const SimPageFiles *files)
{
    return files->named != NULL || files->in_directory != NULL;
}

static bool
write_file(SimFile *file, const GString *json)
{
    g_autoptr(GError) error = NULL;

    if (file == NULL) {
        return true;
    }
    /* An error stays in the stream. */
    (void)fprintf(sim_file_stream(file), "%s%s%s", (const char *)sim_page_head, json->str,
                  (const char *)sim_page_tail);
    if (!sim_file_finish(file, &error)) {
        g_printerr("orrery: %s\n", error->message);
        return false;
    }
    return true;
}

bool
sim_page_finish(SimPageFiles *files, GString *json)
{
    bool written = true;

    cli_json_end_object(json);
    written &= write_file(g_steal_pointer(&files->named), json);
    written &= write_file(g_steal_pointer(&files->in_directory), json);
    g_string_free(json, TRUE);
    return written;
}

void
sim_page_drop(SimPageFiles *files)
{
    g_clear_pointer(&files->named, sim_file_drop);
    g_clear_pointer(&files->in_directory, sim_file_drop);
}

GString *
sim_page_begin(const char *kind)
{
    GString *json = cli_json_begin();

    sim_page_text(json, "kind", kind);
    sim_page_text(json, "version", ORR_VERSION_STRING);
    return json;
}

void
sim_page_text(GString *json, const char *name, const char *text)
{
    g_autoptr(GString) valid = g_string_new(NULL);
    g_autoptr(GString) quoted = g_string_new(NULL);
    g_autofree char *repaired = g_utf8_make_valid(text != NULL ? text : "", -1);

    g_string_append(valid, repaired);
    if (g_utf8_strlen(repaired, -1) > TEXT_MAX_CHARACTERS) {
        g_string_truncate(
            valid, (gsize)(g_utf8_offset_to_pointer(repaired, TEXT_MAX_CHARACTERS) - repaired));
        g_string_append(valid, "…");
    }
    cli_json_text(quoted, NULL, valid->str);
    g_string_replace(quoted, "<", "\\u003c", 0);
    cli_json_raw(json, name, quoted->str);
}

void
sim_page_time(GString *json, const char *name, const SimWorld *world, OrrTime virtual_ns)
{
    cli_json_int(json, name,
                 sim_world_scenario_ns(world, MIN(virtual_ns, world->now_ns)) / 1000);
}

const char *
sim_page_unit(SimUnit unit)
{
    static const char *const names[] = {[SIM_UNIT_COUNT] = "count",
                                        [SIM_UNIT_NS] = "ns",
                                        [SIM_UNIT_PPM] = "ppm",
                                        [SIM_UNIT_BYTES] = "bytes",
                                        [SIM_UNIT_RATE] = "rate"};

    return names[unit];
}

typedef struct Item {
    int64_t rank;
    size_t index;
    char *json;
} Item;

static gint
compare_indices(gconstpointer a, gconstpointer b)
{
    const Item *x = a;
    const Item *y = b;

    return (x->index > y->index) - (x->index < y->index);
}

static gint
compare_ranks(gconstpointer a, gconstpointer b)
{
    const Item *x = a;
    const Item *y = b;

    return x->rank != y->rank ? (x->rank > y->rank) - (x->rank < y->rank)
                              : compare_indices(a, b);
}

void
sim_page_list(GString *json, const SimPageList *list, const void *context)
{
    g_autoptr(GArray) items = g_array_new(FALSE, FALSE, sizeof(Item));
    size_t used = 0;
    guint kept = 0;

    for (size_t i = 0; i < list->count; i++) {
        Item item = {.rank = list->rank != NULL ? list->rank(context, i) : 0, .index = i};

        if (item.rank >= 0) {
            g_array_append_val(items, item);
        }
    }
    g_array_sort(items, compare_ranks);
    for (; kept < items->len; kept++) {
        g_autoptr(GString) text = g_string_new(NULL);
        Item *item = &g_array_index(items, Item, kept);

        list->write(context, item->index, text);
        used += text->len + 1;
        if (used > list->budget_bytes) {
            break;
        }
        item->json = g_strdup(text->str);
    }
    cli_json_object(json, list->name);
    cli_json_uint(json, "omitted", items->len - kept);
    g_array_set_size(items, kept);
    g_array_sort(items, compare_indices);
    cli_json_array(json, "items");
    for (guint i = 0; i < kept; i++) {
        g_autofree char *text = g_array_index(items, Item, i).json;

        cli_json_raw(json, NULL, text);
    }
    cli_json_end_array(json);
    cli_json_end_object(json);
}

static void
write_address(const void *context, size_t index, GString *json)
{
    char *const *pair = ((const GPtrArray *)context)->pdata[index];

    cli_json_array(json, NULL);
    sim_page_text(json, NULL, pair[1]);
    sim_page_text(json, NULL, pair[2]);
    cli_json_end_array(json);
}

void
sim_page_addresses(GString *json, const char *source)
{
    g_autoptr(GRegex) regex =
        g_regex_new("(?:^|, )([^ ,]+) at ([^ ,]+:[0-9]+)(?=,|$)", G_REGEX_RAW, 0, NULL);
    g_autoptr(GPtrArray) pairs = g_ptr_array_new_with_free_func((GDestroyNotify)g_strfreev);
    g_autoptr(GMatchInfo) match = NULL;
    SimPageList list = {"addresses", 0, ADDRESSES_BUDGET_BYTES, NULL, write_address};

    for (g_regex_match(regex, source != NULL ? source : "", 0, &match);
         g_match_info_matches(match); g_match_info_next(match, NULL)) {
        g_ptr_array_add(pairs, g_match_info_fetch_all(match));
    }
    list.count = pairs->len;
    sim_page_list(json, &list, pairs);
}
