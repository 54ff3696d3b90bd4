/* The clients of a user's program. Each sends one line, reads one line and disconnects. Like an
 * operator it sits on the node's own host, so it also reaches a node that is cut off. */
#include "app_state.h"

#include <inttypes.h>

#include "listener.h"
#include "operator.h"

typedef struct Request {
    uint32_t host;
    uint32_t boots; /* of the host; a restart ends the connection */
    uint64_t script;
    char *line;
    GString *answer; /* so far; NULL once the client has gone */
} Request;

static void
clear_request(gpointer data)
{
    Request *request = data;

    g_clear_pointer(&request->line, g_free);
    if (request->answer != NULL) {
        g_string_free(g_steal_pointer(&request->answer), TRUE);
    }
}

static void
deliver_link(SimHost *host, OrrLinkState state, uint64_t client)
{
    sim_host_deliver(
        host, &(OrrEvent){.type = ORR_EVENT_LINK, .link = {.state = state, .client = client}});
}

void
sim_app_request(SimHost *host, const char *line, uint64_t script)
{
    SimApp *self = host->world->app;
    uint64_t client = SIM_OPERATOR_FIRST + self->requests->len;
    g_autofree char *number = g_strdup_printf("%" PRIu64, ++self->totals.requests);
    g_autoptr(GString) text = g_string_new(line);
    Request request = {.host = host->index, .boots = host->boots, .script = script};

    if (!sim_host_lives(host)) {
        return;
    }
    g_string_replace(text, "{n}", number, 0);
    request.line = g_strdup(text->str);
    request.answer = g_string_new(NULL);
    g_array_append_val(self->requests, request);
    g_string_append_c(text, '\n');
    deliver_link(host, ORR_LINK_CLIENT_UP, client);
    sim_host_deliver(host, &(OrrEvent){.type = ORR_EVENT_REQUEST,
                                       .request = {.client = client,
                                                   .bytes = orr_bytes(text->str, text->len)}});
}

/* Returns true at the end of the line. */
static bool
read_line(GString *line, OrrBytes bytes)
{
    for (size_t i = 0; i < bytes.size; i++) {
        char c = (char)bytes.data[i];

        if (c == '\n') {
            return true;
        }
        if (c != '\r' && line->len < SIM_APP_ANSWER_MAX) {
            g_string_append_c(line, (char)(bytes.data[i] < ' ' || c == 0x7f ? '?' : c));
        }
    }
    return false;
}

void
sim_app_on_reply(SimHost *host, const OrrEffect *effect)
{
    SimWorld *world = host->world;
    SimApp *self = world->app;
    uint64_t index = effect->reply.client - SIM_OPERATOR_FIRST;
    Request *request =
        index < self->requests->len ? &g_array_index(self->requests, Request, index) : NULL;
    g_autofree char *answer = NULL;
    g_autofree char *note = NULL;
    uint64_t script = 0;

    if (request == NULL || request->answer == NULL || request->host != host->index ||
        request->boots != host->boots ||
        (!read_line(request->answer, effect->reply.bytes) && !effect->reply.close)) {
        return;
    }
    self->totals.answers++;
    script = request->script;
    answer = g_utf8_make_valid(request->answer->str, -1);
    note = g_strdup_printf("answered `%s` to `%s`", answer, request->line);
    clear_request(request);
    sim_story_note(world->story, world->now_ns, host->index, note);
    deliver_link(host, ORR_LINK_CLIENT_DOWN, effect->reply.client);
    if (script != 0) {
        world->listener->on_script_reply(world, script, orr_bytes_of_string(answer));
    }
}

SimAppTotals
sim_app_totals(const SimWorld *world)
{
    return world->app->totals;
}

void
sim_app_requests_init(SimApp *self)
{
    self->requests = g_array_new(FALSE, FALSE, sizeof(Request));
    g_array_set_clear_func(self->requests, clear_request);
}

void
sim_app_requests_clear(SimApp *self)
{
    g_array_unref(self->requests);
}
