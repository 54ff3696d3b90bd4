#include "answer.h"

#include <string.h>

static void
clear(SimAnswer *answer)
{
    for (size_t i = 0; i < answer->count; i++) {
        clear(&answer->items[i]);
    }
    g_free(answer->items);
    g_free(answer->text);
}

/* The scanner of the connection has checked the bytes: depth and counts are within its limits.
 */
static void
read_item(OrrBytes *bytes, SimAnswer *answer)
{
    OrrItem item = {0};
    OrrStatus status = orr_item_read(bytes, &item);

    g_assert(status == ORR_OK);
    answer->type = item.type;
    answer->integer = item.integer;
    switch (item.type) {
    case ORR_ITEM_SIMPLE:
    case ORR_ITEM_ERROR:
    case ORR_ITEM_BULK:
    case ORR_ITEM_DOUBLE:
    case ORR_ITEM_BIG:
        answer->text = g_malloc(item.text.size + 1);
        if (item.text.size != 0) {
            memcpy(answer->text, item.text.data, item.text.size);
        }
        answer->text[item.text.size] = '\0';
        answer->size = item.text.size;
        break;
    case ORR_ITEM_ARRAY:
    case ORR_ITEM_MAP:
    case ORR_ITEM_SET:
    case ORR_ITEM_PUSH:
        answer->items = g_new0(SimAnswer, item.count);
        answer->count = item.count;
        for (size_t i = 0; i < item.count; i++) {
            read_item(bytes, &answer->items[i]);
        }
        break;
    case ORR_ITEM_INTEGER:
    case ORR_ITEM_NULL:
    case ORR_ITEM_BOOL:
        break;
    }
}

SimAnswer *
sim_answer_read(OrrBytes bytes)
{
    SimAnswer *answer = g_new0(SimAnswer, 1);

    read_item(&bytes, answer);
    return answer;
}

void
sim_answer_free(SimAnswer *answer)
{
    if (answer != NULL) {
        clear(answer);
        g_free(answer);
    }
}

const SimAnswer *
sim_answer_field(const SimAnswer *answer, const char *name)
{
    for (size_t i = 0; i + 1 < answer->count; i += 2) {
        if (g_strcmp0(answer->items[i].text, name) == 0) {
            return &answer->items[i + 1];
        }
    }
    return NULL;
}

const char *
sim_answer_text(const SimAnswer *answer, const char *name)
{
    const SimAnswer *value = sim_answer_field(answer, name);

    return value != NULL && value->text != NULL ? value->text : "";
}

const SimAnswer sim_answer_none = {.type = ORR_ITEM_NULL};

const SimAnswer *
sim_answer_at(const SimAnswer *answer, size_t index)
{
    return answer != NULL && index < answer->count ? &answer->items[index] : &sim_answer_none;
}

const SimAnswer *
sim_answer_get(const SimAnswer *answer, const char *name)
{
    const SimAnswer *value = sim_answer_field(answer, name);

    return value != NULL ? value : &sim_answer_none;
}

const char *
sim_answer_string(const SimAnswer *answer)
{
    return answer->text != NULL ? answer->text : "";
}

OrrBytes
sim_answer_bytes(const SimAnswer *answer)
{
    return orr_bytes(sim_answer_string(answer), answer->size);
}

bool
sim_answer_has_code(const SimAnswer *answer, const char *code)
{
    return sim_answer_is_error(answer) && g_str_has_prefix(answer->text, code) &&
           answer->text[strlen(code)] == ' ';
}

const char *
sim_answer_cursor(const SimAnswer *answer)
{
    return g_strcmp0(answer->text, "0") == 0 ? NULL : answer->text;
}

/* ---- INFO */

char *
sim_answer_info(const SimAnswer *info, const char *name)
{
    const char *text = sim_answer_string(info);
    size_t size = strlen(name);

    for (const char *at = strstr(text, name); at != NULL; at = strstr(at + 1, name)) {
        if ((at == text || at[-1] == '\n') && at[size] == ':') {
            return g_strndup(at + size + 1, strcspn(at + size + 1, "\r\n"));
        }
    }
    return NULL;
}

uint64_t
sim_answer_info_number(const SimAnswer *info, const char *name)
{
    g_autofree char *value = sim_answer_info(info, name);

    return value != NULL ? g_ascii_strtoull(value, NULL, 10) : 0;
}

void
sim_databases_add(GArray *databases, uint32_t database)
{
    guint at = databases->len;

    while (at > 0 && g_array_index(databases, uint32_t, at - 1) > database) {
        at--;
    }
    if (at == 0 || g_array_index(databases, uint32_t, at - 1) != database) {
        g_array_insert_val(databases, at, database);
    }
}

void
sim_answer_databases(const SimAnswer *info, GArray *databases)
{
    for (const char *at = strstr(sim_answer_string(info), "\ndb"); at != NULL;
         at = strstr(at + 1, "\ndb")) {
        char *end = NULL;
        uint64_t database = g_ascii_strtoull(at + strlen("\ndb"), &end, 10);

        if (g_str_has_prefix(end, ":keys=") && database <= INT32_MAX) {
            sim_databases_add(databases, (uint32_t)database);
        }
    }
}

SimMemory
sim_answer_memory(const SimAnswer *info)
{
    static const char *const others[] = {"used_memory_startup", "mem_replication_backlog",
                                         "mem_clients_slaves",  "mem_clients_normal",
                                         "mem_cluster_links",   "mem_aof_buffer"};
    g_autofree char *policy = sim_answer_info(info, "maxmemory_policy");
    uint64_t most = sim_answer_info_number(info, "maxmemory");
    uint64_t used = sim_answer_info_number(info, "used_memory");
    uint64_t usable = most - most / 100 * SIM_HEADROOM_PERCENT;
    SimMemory memory = {.limited = most != 0,
                        .evicts = most != 0 && g_strcmp0(policy, "noeviction") != 0,
                        .room_bytes = usable - MIN(usable, used),
                        .data_bytes = used};

    /* The used_memory of orreryd has only the data that counts towards the limit. */
    if (strstr(sim_answer_string(info), "orrery_version:") == NULL) {
        used -= MIN(used, sim_answer_info_number(info, "mem_not_counted_for_evict"));
    }
    memory.free_bytes = most - MIN(most, used);
    memory.overfull = memory.limited && !memory.evicts && used > most;
    for (size_t i = 0; i < G_N_ELEMENTS(others); i++) {
        uint64_t other = sim_answer_info_number(info, others[i]);

        memory.data_bytes -= MIN(memory.data_bytes, other);
    }
    memory.data_bytes =
        MAX(memory.data_bytes, sim_answer_info_number(info, "used_memory_dataset"));
    return memory;
}
