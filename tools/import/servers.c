/* Questions to a live cluster beyond those of the survey: INFO, and CONFIG GET of single names.
 */
#include <brief.h>
#include <string.h>

#include "inventory.h"

typedef struct Asked {
    SimInventory *inventory;
    guint node;
    char *trouble; /* the first, or NULL */
} Asked;

bool
sim_inventory_ask_server(SimInventory *self, const SimSurvey *survey, OrrLike *like,
                         GError **error)
{
    static const struct {
        const char *field;
        const char *name;
        OrrLike like;
    } servers[] = {{"orrery_version", "orreryd", ORR_LIKE_ORRERYD},
                   {"valkey_version", "Valkey", ORR_LIKE_VALKEY},
                   {"redis_version", "Redis", ORR_LIKE_REDIS}};
    const SimImportNode *first = sim_inventory_node(self, 0);
    g_autoptr(SimLink) link =
        sim_link_new(sim_hub_access(survey->hub), first->ip, first->entry->port);
    g_autoptr(SimAnswer) info = sim_link_ask(link, error, "INFO", "server", NULL);

    *like = ORR_LIKE_REDIS;
    for (size_t i = 0; info != NULL && self->server == NULL && i < G_N_ELEMENTS(servers); i++) {
        g_autofree char *version = sim_answer_info(info, servers[i].field);

        if (version != NULL) {
            self->server = g_strdup_printf("%s %.20s", servers[i].name, version);
            *like = servers[i].like;
        }
    }
    return info != NULL;
}

static bool
is_usable(Asked *asked, const SimAnswer *answer, const char *failure)
{
    if (answer != NULL && !sim_answer_is_error(answer)) {
        return true;
    }
    if (asked->trouble == NULL) {
        asked->trouble = config_brief(answer != NULL ? sim_answer_string(answer) : failure);
    }
    return false;
}

static void
on_info(void *context, uint32_t tag, const SimAnswer *info, const char *failure)
{
    Asked *asked = context;
    SimImportLoad *load = &asked->inventory->load;
    SimImportNode *node = sim_inventory_node(asked->inventory, asked->node);

    (void)tag;
    if (!is_usable(asked, info, failure)) {
        return;
    }
    g_autofree char *zone = sim_answer_info(info, "availability_zone");

    if (zone != NULL && zone[0] != '\0') {
        g_free(node->zone);
        node->zone = g_steal_pointer(&zone);
    }
    if (asked->node < asked->inventory->shard_count) {
        load->known = true;
        load->per_second += sim_answer_info_number(info, "instantaneous_ops_per_sec");
        load->commands += sim_answer_info_number(info, "total_commands_processed");
        load->reads += sim_answer_info_number(info, "keyspace_hits") +
                       sim_answer_info_number(info, "keyspace_misses");
    }
}

static void
on_setting(void *context, uint32_t index, const SimAnswer *answer, const char *failure)
{
    Asked *asked = context;
    const ConfigSetting *row = asked->inventory->rows->pdata[index];
    const char *name = sim_inventory_row_name(row);
    g_autofree char *why = NULL;
    int64_t value = 0;

    /* An older server does not know every name. */
    if (!is_usable(asked, answer, failure) || sim_answer_field(answer, name) == NULL) {
        return;
    }
    if (config_setting_read_as(row, name, sim_answer_text(answer, name), &value, &why)) {
        sim_inventory_node(asked->inventory, asked->node)->values[index] = value;
    } else if (asked->trouble == NULL) {
        asked->trouble = g_strdup_printf("its %s %s", name, why);
    }
}

static void
note_troubles(SimInventory *self, Asked *asked)
{
    const Asked *first = NULL;
    unsigned count = 0;

    for (guint i = 0; i < self->nodes->len; i++) {
        if (asked[i].trouble != NULL && count++ == 0) {
            first = &asked[i];
        }
    }
    if (first != NULL) {
        sim_inventory_note(self,
                           "%u of %u nodes did not tell all settings, so defaults or --config "
                           "stand in. %s: %s",
                           count, self->nodes->len,
                           sim_inventory_node(self, first->node)->entry->address,
                           first->trouble);
    }
}

void
sim_inventory_ask_nodes(SimInventory *self, const SimSurvey *survey)
{
    g_autofree Asked *asked = g_new0(Asked, self->nodes->len);

    for (guint i = 0; i < self->nodes->len; i++) {
        const SimImportNode *node = sim_inventory_node(self, i);
        uint32_t peer = i < self->shard_count
                            ? node->owner
                            : sim_hub_add(survey->hub, node->ip, node->entry->port);

        asked[i] = (Asked){self, i, NULL};
        sim_hub_say(survey->hub, peer, 0, (SimHubAsker){on_info, &asked[i], 0}, "INFO", NULL);
        for (guint k = 0; k < self->rows->len; k++) {
            sim_hub_say(survey->hub, peer, 0, (SimHubAsker){on_setting, &asked[i], k}, "CONFIG",
                        "GET", sim_inventory_row_name(self->rows->pdata[k]), NULL);
        }
    }
    sim_hub_finish(survey->hub);
    note_troubles(self, asked);
    for (guint i = 0; i < self->nodes->len; i++) {
        g_free(asked[i].trouble);
    }
}
