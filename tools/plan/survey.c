#include "survey.h"

#include <string.h>

#include "cli/fault.h"
#include "protocol/node_line.h"

#define TRIES 10u /* for nodes that disagree: they learn of changes within a few seconds */
#define TRY_US 500000u

typedef struct Look {
    SimSurvey *survey;
    bool disagree;
    char *failure; /* the first, or NULL */
} Look;

static void
fail(Look *look, uint32_t node, const char *why)
{
    if (look->failure == NULL) {
        look->failure = g_strdup_printf("%s: %s", sim_hub_name(look->survey->hub, node), why);
    }
}

static void
on_info(void *context, uint32_t index, const SimAnswer *answer, const char *failure)
{
    Look *look = context;
    OrrPlanShard *shard = sim_plan_shard(look->survey->nodes, index);
    SimPlanNode *node = sim_plan_node(look->survey->nodes, index);
    g_autofree char *zone = NULL;
    g_autofree char *run_id = NULL;
    SimMemory memory;

    if (answer == NULL || answer->text == NULL || sim_answer_is_error(answer)) {
        fail(look, index, answer != NULL && answer->text != NULL ? answer->text : failure);
        return;
    }
    look->survey->keeps_plans &= strstr(answer->text, "\nrebalance_state:") != NULL;
    sim_answer_databases(answer, look->survey->databases);
    zone = sim_answer_info(answer, "availability_zone");
    run_id = sim_answer_info(answer, "run_id");
    g_strlcpy(node->run_id, run_id != NULL ? run_id : "", sizeof node->run_id);
    memory = sim_answer_memory(answer);
    shard->room_bytes = memory.limited ? memory.room_bytes : ORR_PLAN_ANY_ROOM;
    node->evicts = memory.evicts;
    node->free_bytes = memory.free_bytes;
    node->data_bytes = memory.data_bytes;
    node->evicted_keys = sim_answer_info_number(answer, "evicted_keys");
    node->drained = sim_answer_info_number(answer, "rebalance_drained") != 0;
    node->witness = strstr(answer->text, "\nrole:slave") != NULL && node->new;
    if (zone != NULL && zone[0] != '\0') {
        shard->zone = sim_plan_nodes_zone(look->survey->nodes, zone);
    }
}

/* The line of the node that answers. */
static char *
own_line(const char *text)
{
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);

    for (size_t i = 0; lines[i] != NULL; i++) {
        g_autoptr(SimNodeLine) line = sim_node_line_new(lines[i]);

        if (line != NULL && sim_node_line_has(line, "myself")) {
            return g_strdup(lines[i]);
        }
    }
    return g_strdup("");
}

/* The node must see itself as the first one does; its open slots are known to it alone. */
static void
on_nodes(void *context, uint32_t index, const SimAnswer *answer, const char *failure)
{
    Look *look = context;
    SimPlanNodes *nodes = look->survey->nodes;
    g_autofree char *line = NULL;
    g_autoptr(SimPlanNodes) own = NULL;

    if (answer == NULL || answer->text == NULL || sim_answer_is_error(answer)) {
        fail(look, index, answer != NULL && answer->text != NULL ? answer->text : failure);
        return;
    }
    line = own_line(answer->text);
    own = sim_plan_nodes_parse("CLUSTER NODES", line, NULL);
    if (own == NULL ||
        strcmp(sim_plan_node(own, 0)->id, sim_plan_node(nodes, index)->id) != 0) {
        look->disagree = true;
        fail(look, index, "is another node than the map says, or no primary any more");
        return;
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        if ((own->owner[slot] == 0) != (nodes->owner[slot] == index)) {
            look->disagree = true;
            fail(look, index,
                 "the nodes disagree about owners of slots; try again when they agree");
            return;
        }
    }
    for (guint i = 0; i < own->open->len; i++) {
        SimPlanOpen open = g_array_index(own->open, SimPlanOpen, i);

        open.node = index;
        g_array_append_val(nodes->open, open);
    }
}

/* Sets `disagree` if a later try may have success. */
static bool
ask_primaries(SimSurvey *self, const char *host, bool *disagree, GError **error)
{
    Look look = {.survey = self};

    self->keeps_plans = true;
    g_array_set_size(self->nodes->open, 0);
    for (uint32_t i = 0; i < self->nodes->nodes->len; i++) {
        const SimPlanNode *node = sim_plan_node(self->nodes, i);

        (void)sim_hub_add(self->hub, node->ip != NULL ? node->ip : host, node->port);
        if (!node->failed) {
            sim_hub_say(self->hub, i, 0, (SimHubAsker){on_nodes, &look, i}, "CLUSTER", "NODES",
                        NULL);
            sim_hub_say(self->hub, i, 0, (SimHubAsker){on_info, &look, i}, "INFO", NULL);
        }
    }
    sim_hub_finish(self->hub);
    *disagree = look.disagree;
    if (look.failure != NULL) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_IO, "%s", look.failure);
        g_free(look.failure);
        return false;
    }
    return true;
}

static SimPlanNodes *
ask_map(const SimAccess *access, const char *host, uint16_t port, GError **error)
{
    g_autoptr(SimLink) link = sim_link_new(access, host, port);
    g_autoptr(SimAnswer) answer = sim_link_ask(link, error, "CLUSTER", "NODES", NULL);

    return answer == NULL
               ? NULL
               : sim_plan_nodes_parse(sim_link_name(link),
                                      answer->text != NULL ? answer->text : "", error);
}

static bool
look_around(SimSurvey *self, const SimAccess *access, const char *host, uint16_t port,
            GError **error)
{
    for (unsigned try = 1;; try++) {
        bool disagree = false;

        self->hub = sim_hub_new(access);
        self->nodes = ask_map(access, host, port, error);
        if (self->nodes == NULL) {
            return false;
        }
        if (ask_primaries(self, host, &disagree, error)) {
            return true;
        }
        if (!disagree || try == TRIES) {
            return false;
        }
        g_clear_error(error);
        g_clear_pointer(&self->nodes, sim_plan_nodes_free);
        g_clear_pointer(&self->hub, sim_hub_free);
        g_usleep(TRY_US);
    }
}

SimSurvey *
sim_survey_glance(const SimAccess *access, const char *host, uint16_t port, GError **error)
{
    g_autoptr(SimSurvey) self = g_new0(SimSurvey, 1);

    self->notes = g_ptr_array_new_with_free_func(g_free);
    self->databases = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    sim_databases_add(self->databases, 0);
    self->figures = sim_plan_figures_new();
    return look_around(self, access, host, port, error) ? g_steal_pointer(&self) : NULL;
}

SimSurvey *
sim_survey_new(const SimAccess *access, const char *host, uint16_t port, bool by_bytes,
               GError **error)
{
    g_autoptr(SimSurvey) self = sim_survey_glance(access, host, port, error);

    return self != NULL && sim_survey_figures(self, by_bytes, error) ? g_steal_pointer(&self)
                                                                     : NULL;
}

void
sim_survey_free(SimSurvey *survey)
{
    if (survey == NULL) {
        return;
    }
    sim_hub_free(survey->hub);
    sim_plan_nodes_free(survey->nodes);
    g_free(survey->figures);
    g_ptr_array_unref(survey->notes);
    g_array_unref(survey->databases);
    if (survey->samples != NULL) {
        g_array_unref(survey->samples);
    }
    g_clear_pointer(&survey->hot_keys, g_array_unref);
    g_free(survey);
}
