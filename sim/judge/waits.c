#include "waits.h"

#include <orrery/rebalance.h>

#include "node/cluster/role.h"
#include "node/moves/keys/move.h"

static void
append_role(const SimHost *host, GString *text)
{
    const OrrMember *awaited = NULL;
    const char *reason = orr_node_wait_reason(host->node, &awaited);
    char name[SIM_ROSTER_NAME_SIZE];

    if (reason == NULL) {
        return;
    }
    g_string_append(text, "waits");
    if (awaited != NULL) {
        sim_roster_format(&awaited->id, name, sizeof name, host->world->names);
        g_string_append_printf(text, " for %s", name);
    }
    g_string_append_printf(text, ": %s", reason);
}

static void
append_move(const SimHost *host, GString *text)
{
    g_autofree char *wait = orr_moves_describe_wait(host->node);
    g_auto(GStrv) words = g_strsplit(wait, " ", -1);

    if (strcmp(wait, "no") == 0) {
        return;
    }
    g_string_append(text, "said that");
    for (guint i = 0; words[i] != NULL; i++) {
        char name[SIM_ROSTER_NAME_SIZE];
        OrrId id;
        bool is_id = orr_id_parse(orr_bytes_of_string(words[i]), &id) == ORR_OK;

        if (is_id) {
            sim_roster_format(&id, name, sizeof name, host->world->names);
        }
        g_string_append_printf(text, " %s", is_id ? name : words[i]);
    }
}

static void
append_plan(const SimHost *host, GString *text)
{
    OrrRebalanceView plan;

    orr_node_rebalance_view(host->node, &plan);
    if (orr_rebalance_is_active(plan.state) && plan.waiting != ORR_REBALANCE_NO_WAIT) {
        g_string_append_printf(text, "said that plan %" G_GUINT64_FORMAT " waits: %s",
                               plan.version, orr_rebalance_wait_name(plan.waiting));
    }
}

void
sim_waits_tell(SimWorld *world, bool all)
{
    static void (*const TOPICS[])(const SimHost *, GString *) = {append_role, append_move,
                                                                 append_plan};
    g_autoptr(GString) text = g_string_new(NULL);

    for (uint32_t i = 0; world->live == NULL && world->app == NULL && i < world->host_count;
         i++) {
        const SimHost *host = &world->hosts[i];

        for (uint32_t topic = 0; topic < G_N_ELEMENTS(TOPICS); topic++) {
            g_string_truncate(text, 0);
            if (sim_host_runs(host) && !host->view.reading_files) {
                TOPICS[topic](host, text);
            }
            if (sim_story_wait_is_news(world->story, i * G_N_ELEMENTS(TOPICS) + topic,
                                       text->str, all)) {
                sim_story_note(world->story, world->now_ns, i, text->str);
            }
        }
    }
}
