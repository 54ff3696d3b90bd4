#include "node_line.h"

#include <string.h>

#define SEPARATORS " \t\r\""

enum { ID, ENDPOINT, FLAGS, PRIMARY, PING, PONG, EPOCH, LINK, FIRST_SLOTS };

char *
sim_node_address_read(const char *text, uint16_t *port)
{
    g_autofree char *address = g_strndup(text, strcspn(text, "@,"));
    const char *colon = strrchr(address, ':');

    *port = colon == NULL ? 0 : (uint16_t)g_ascii_strtoull(colon + 1, NULL, 10);
    return colon == NULL || colon == address ? NULL
                                             : g_strndup(address, (gsize)(colon - address));
}

bool
sim_node_range_read(const char *text, OrrSlotRange *range)
{
    g_auto(GStrv) ends = g_strsplit(text, "-", 2);
    guint64 first = 0;
    guint64 last = 0;

    if (ends[0] == NULL ||
        !g_ascii_string_to_unsigned(ends[0], 10, 0, ORR_SLOT_COUNT - 1, &first, NULL) ||
        !g_ascii_string_to_unsigned(ends[1] != NULL ? ends[1] : ends[0], 10, first,
                                    ORR_SLOT_COUNT - 1, &last, NULL)) {
        return false;
    }
    *range = (OrrSlotRange){(uint16_t)first, (uint16_t)last};
    return true;
}

static SimOpenSlot
read_open(const char *word)
{
    SimOpenSlot open = {.slot = (uint16_t)g_ascii_strtoull(word + 1, NULL, 10)};
    const char *arrow = strchr(word, '-');
    OrrId id;

    if (arrow != NULL && arrow[1] != '\0' && arrow[2] == '-' && open.slot < ORR_SLOT_COUNT &&
        orr_id_parse(orr_bytes(arrow + 3, strcspn(arrow + 3, "]")), &id) == ORR_OK) {
        open.importing = arrow[1] == '<';
        orr_id_format(&id, open.peer);
    }
    return open;
}

static void
read_slots(SimNodeLine *line, const char *word)
{
    OrrSlotRange range;

    if (word[0] == '[') {
        SimOpenSlot open = read_open(word);

        g_array_append_val(line->open, open);
    } else if (sim_node_range_read(word, &range)) {
        g_array_append_val(line->ranges, range);
        line->ranges_before_bad += line->bad_range == NULL;
    } else if (line->bad_range == NULL) {
        line->bad_range = word;
    }
}

/* Fields such as "shard-id=..." may follow the host name, or stand in its place. */
static void
read_endpoint(SimNodeLine *line)
{
    static const char ZONE[] = ",availability-zone=";
    g_auto(GStrv) parts = g_strsplit(line->endpoint, ",", 3);
    const char *zone = strstr(line->endpoint, ZONE);

    line->address = g_strndup(line->endpoint, strcspn(line->endpoint, "@,"));
    line->ip = sim_node_address_read(line->endpoint, &line->port);
    if (parts[1] != NULL && parts[1][0] != '\0' && strchr(parts[1], '=') == NULL) {
        line->host_name = g_strdup(parts[1]);
    }
    zone = zone != NULL ? zone + strlen(ZONE) : "";
    if (strcspn(zone, ",") > 0) {
        line->zone = g_strndup(zone, strcspn(zone, ","));
    }
}

static char **
words_of(const char *text)
{
    char **words = g_strsplit_set(text, SEPARATORS, -1);
    size_t count = 0;

    for (size_t i = 0; words[i] != NULL; i++) {
        if (words[i][0] == '\0') {
            g_free(words[i]);
        } else {
            words[count++] = words[i];
        }
    }
    words[count] = NULL;
    return words;
}

SimNodeLine *
sim_node_line_new(const char *text)
{
    char **words = words_of(text);
    SimNodeLine *line = NULL;

    if (g_strv_length(words) < FIRST_SLOTS) {
        g_strfreev(words);
        return NULL;
    }
    line = g_new0(SimNodeLine, 1);
    line->words = words;
    line->id = words[ID];
    line->endpoint = words[ENDPOINT];
    line->flags = g_strsplit(words[FLAGS], ",", -1);
    line->primary = strcmp(words[PRIMARY], "-") == 0 ? "" : words[PRIMARY];
    line->epoch = g_ascii_strtoull(words[EPOCH], NULL, 10);
    line->ranges = g_array_new(FALSE, FALSE, sizeof(OrrSlotRange));
    line->open = g_array_new(FALSE, FALSE, sizeof(SimOpenSlot));
    line->lists_slots = words[FIRST_SLOTS] != NULL;
    read_endpoint(line);
    for (char **word = words + FIRST_SLOTS; *word != NULL; word++) {
        read_slots(line, *word);
    }
    return line;
}

void
sim_node_line_free(SimNodeLine *line)
{
    if (line != NULL) {
        g_free(line->address);
        g_free(line->ip);
        g_free(line->host_name);
        g_free(line->zone);
        g_array_unref(line->ranges);
        g_array_unref(line->open);
        g_strfreev(line->flags);
        g_strfreev(line->words);
        g_free(line);
    }
}

GPtrArray *
sim_node_lines_new(const char *text)
{
    GPtrArray *lines = g_ptr_array_new_with_free_func((GDestroyNotify)sim_node_line_free);
    g_auto(GStrv) texts = g_strsplit(text, "\n", -1);

    for (char **one = texts; *one != NULL; one++) {
        SimNodeLine *line = sim_node_line_new(*one);

        if (line != NULL) {
            g_ptr_array_add(lines, line);
        }
    }
    return lines;
}

bool
sim_node_line_has(const SimNodeLine *line, const char *flag)
{
    return g_strv_contains((const char *const *)line->flags, flag);
}

bool
sim_node_line_is_blank(const char *text)
{
    return text[strspn(text, SEPARATORS)] == '\0';
}
