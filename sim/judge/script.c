#include "script.h"

#include "app.h"
#include "resolve.h"
#include "short_text.h"

#include <orrery/resp.h>

typedef struct Script {
    SimItem *item;
    SimHost *host;
    char **steps; /* "COMMAND" or "COMMAND -> ANSWER" */
    guint next;   /* the step whose answer comes next */
    GByteArray *input;
} Script;

static void
free_script(gpointer data)
{
    Script *script = data;

    g_strfreev(script->steps);
    g_byte_array_unref(script->input);
    g_free(script);
}

static void
send_steps(const Script *script, uint64_t client)
{
    g_autoptr(GString) text = g_string_new(NULL);
    OrrEvent up = {.type = ORR_EVENT_LINK,
                   .link = {.state = ORR_LINK_CLIENT_UP, .client = client}};
    OrrEvent request = {.type = ORR_EVENT_REQUEST, .request.client = client};

    for (char **step = script->steps; *step != NULL; step++) {
        g_auto(GStrv) words = g_strsplit(g_strstrip(*step), " ", -1);
        guint count = 0;

        while (words[count] != NULL && strcmp(words[count], "->") != 0) {
            count++;
        }
        g_string_append_printf(text, "*%u\r\n", count);
        for (guint i = 0; i < count; i++) {
            g_string_append_printf(text, "$%zu\r\n%s\r\n", strlen(words[i]), words[i]);
        }
    }
    request.request.bytes = orr_bytes(text->str, text->len);
    sim_host_deliver(script->host, &up);
    sim_host_deliver(script->host, &request);
}

/* A user's program gets one line at a time, and the next when it has answered. */
static void
send_line(const Script *script, uint64_t client)
{
    g_auto(GStrv) step = g_strsplit(g_strstrip(script->steps[script->next]), " -> ", 2);

    sim_app_request(script->host, step[0], client);
}

void
sim_script_begin(SimWorld *world, SimItem *item)
{
    SimJudge *judge = world->judge;
    OrrRng rng = orr_rng_new(world->options.seed);
    SimSet *who =
        sim_target_nodes(world, sim_sentence_target(item->check, SIM_PART_WHO), &rng, NULL);

    if (judge->scripts == NULL) {
        judge->scripts = g_ptr_array_new_with_free_func(free_script);
    }
    if (who->len == 0) {
        sim_item_fail(world, item, "there is no such node");
    }
    for (guint i = 0; i < who->len; i++) {
        Script *script = g_new(Script, 1);

        *script = (Script){.item = item,
                           .host = &world->hosts[sim_set_at(who, i)],
                           .steps = g_strsplit(item->check->part[SIM_PART_TEXT].text, ",", -1),
                           .input = g_byte_array_new()};
        g_ptr_array_add(judge->scripts, script);
        (world->app != NULL ? send_line
                            : send_steps)(script, SIM_SCRIPT_FIRST + judge->scripts->len - 1);
    }
    sim_set_free(who);
}

static void
check_answer(SimWorld *world, const Script *script, OrrBytes reply)
{
    g_auto(GStrv) step = g_strsplit(script->steps[script->next], " -> ", 2);
    g_autoptr(GArray) answer = g_array_new(FALSE, FALSE, sizeof(SimText));
    g_autoptr(GString) text = g_string_new(NULL);
    OrrBytes rest = reply;
    OrrItem item;

    if (world->app != NULL) {
        g_string_append_len(text, (const char *)reply.data, (gssize)reply.size);
    } else if (orr_item_read(&rest, &item) == ORR_OK && item.type == ORR_ITEM_BULK) {
        g_string_append_len(text, (const char *)item.text.data, (gssize)item.text.size);
        for (size_t i = 0; i < text->len; i++) {
            if ((uint8_t)text->str[i] < ' ') {
                text->str[i] = ' ';
            }
        }
    } else {
        sim_texts_read(reply, answer);
        sim_texts_print(answer, text);
    }
    g_autofree char *valid = g_utf8_make_valid(text->str, -1);

    if (step[1] != NULL ? !g_pattern_match_simple(step[1], valid)
                        : world->app == NULL && reply.data[0] == '-') {
        g_autofree char *note = g_strdup_printf("%s answered `%s` to `%s`",
                                                script->host->spec->name, valid, step[0]);

        sim_item_fail(world, script->item, note);
    }
}

void
sim_script_on_reply(SimWorld *world, uint64_t client, OrrBytes bytes)
{
    Script *script = g_ptr_array_index(world->judge->scripts, client - SIM_SCRIPT_FIRST);
    GByteArray *input = g_byte_array_append(script->input, bytes.data, (guint)bytes.size);
    OrrReplyScanner scanner = {0};
    size_t used = 0;

    if (world->app != NULL) {
        check_answer(world, script, bytes);
        if (script->steps[++script->next] != NULL) {
            send_line(script, client);
        }
        return;
    }
    while (script->steps[script->next] != NULL && input->len > 0 &&
           orr_reply_scan(&scanner, orr_bytes(input->data, input->len), &used) == ORR_OK) {
        check_answer(world, script, orr_bytes(input->data, used));
        g_byte_array_remove_range(input, 0, (guint)used);
        script->next++;
    }
}

void
sim_scripts_finish(SimWorld *world)
{
    const GPtrArray *scripts = world->judge->scripts;

    for (guint i = 0; scripts != NULL && i < scripts->len; i++) {
        const Script *script = g_ptr_array_index(scripts, i);

        if (script->steps[script->next] != NULL && !script->item->decided) {
            g_autofree char *note =
                g_strdup_printf("%s never answered `%s`", script->host->spec->name,
                                script->steps[script->next]);

            script->item->measured.safety = false;
            sim_item_fail(world, script->item, note);
        }
    }
    for (guint i = 0; scripts != NULL && i < scripts->len; i++) {
        const Script *script = g_ptr_array_index(scripts, i);

        sim_item_decide(script->item, SIM_VERDICT_HELD, -1, NULL);
    }
}
