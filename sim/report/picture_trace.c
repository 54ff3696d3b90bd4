/* A run as Trace Event JSON, which ui.perfetto.dev opens: a track for each node with its
 * messages and decisions, arrows from sending to arrival, and a track of faults. */
#include "cli/json.h"
#include "fault.h"
#include "recording.h"
#include "report.h"
#include "tracing.h"

#include <glib.h>
#include <inttypes.h>
#include <orrery/bus.h>

#define MESSAGE_US 10 /* drawn so long, or arrows had nothing to hold on to */

/* Microseconds of the scenario's time, which begins with 1 s: times below 0 are not shown. */
static double
micros(const SimWorld *world, OrrTime at)
{
    return (double)sim_world_scenario_ns(world, at) / 1e3;
}

static void
begin_event(GString *out, const char *phase)
{
    cli_json_object(out, NULL);
    cli_json_text(out, "ph", phase);
}

static void
add_place(GString *out, uint32_t track)
{
    cli_json_uint(out, "pid", 1);
    cli_json_uint(out, "tid", track);
}

/* Each event has a line of its own. */
static void
end_event(GString *out)
{
    cli_json_end_object(out);
    g_string_append(out, ",\n");
}

static void
add_track(GString *out, uint32_t track, const char *name)
{
    begin_event(out, "M");
    cli_json_text(out, "name", "thread_name");
    add_place(out, track);
    cli_json_object(out, "args");
    cli_json_text(out, "name", name);
    cli_json_end_object(out);
    end_event(out);
}

static void
add_slice(GString *out, uint32_t track, const char *name, double at, double lasts)
{
    begin_event(out, "X");
    add_place(out, track);
    cli_json_real(out, "ts", "%.3f", at);
    cli_json_real(out, "dur", "%.3f", lasts);
    cli_json_text(out, "name", name);
    end_event(out);
}

static void
add_arrow_end(GString *out, bool is_head, uint32_t track, double at, guint message)
{
    begin_event(out, is_head ? "f" : "s");
    if (is_head) {
        cli_json_text(out, "bp", "e");
    }
    add_place(out, track);
    cli_json_real(out, "ts", "%.3f", at);
    cli_json_uint(out, "id", message);
    cli_json_text(out, "name", "message");
    cli_json_text(out, "cat", "message");
    end_event(out);
}

static void
add_message(const SimWorld *world, GString *out, guint index)
{
    const SimMessage *message = &g_array_index(world->recording->messages, SimMessage, index);
    const char *what = sim_tracing_message_name(world, message->type);
    g_autofree char *sent =
        g_strdup_printf("%s to %s%s", what, world->hosts[message->to].spec->name,
                        message->received_ns < 0 ? " (lost)" : "");
    g_autofree char *received =
        g_strdup_printf("%s from %s", what, world->hosts[message->from].spec->name);
    double from = micros(world, message->sent_ns);
    double to = micros(world, message->received_ns);

    add_slice(out, message->from + 1, sent, from, MESSAGE_US);
    if (message->received_ns >= 0) {
        add_slice(out, message->to + 1, received, to, MESSAGE_US);
        add_arrow_end(out, false, message->from + 1, from, index);
        add_arrow_end(out, true, message->to + 1, to, index);
    }
}

void
sim_picture_trace(const SimWorld *world, GString *out)
{
    const SimRecording *recording = world->recording;
    uint32_t faults = world->host_count + 1;

    cli_json_object(out, NULL);
    cli_json_text(out, "displayTimeUnit", "ms");
    cli_json_array(out, "traceEvents");
    g_string_append_c(out, '\n');
    for (uint32_t i = 0; i < world->host_count; i++) {
        add_track(out, i + 1, world->hosts[i].spec->name);
    }
    for (guint i = 0; i < recording->messages->len; i++) {
        add_message(world, out, i);
    }
    for (guint i = 0; i < recording->decisions->len; i++) {
        const SimDecision *decision = &g_array_index(recording->decisions, SimDecision, i);

        begin_event(out, "i");
        cli_json_text(out, "s", "t");
        add_place(out, decision->node + 1);
        cli_json_real(out, "ts", "%.3f", micros(world, decision->at_ns));
        cli_json_text(out, "name", decision->text);
        end_event(out);
    }
    for (size_t i = 0; i < sim_faults_span_count(world); i++) {
        const SimFaultSpan *span = sim_faults_span(world, i);
        OrrTime to = MIN(span->to_ns, world->now_ns);

        add_slice(out, faults + (uint32_t)i, span->text, micros(world, span->from_ns),
                  MAX((double)(to - span->from_ns) / 1e3, MESSAGE_US));
        add_track(out, faults + (uint32_t)i, "done to it");
    }
    add_track(out, 0, world->scenario->name);
    g_string_truncate(out, out->len - 2); /* JSON wants no comma behind the last */
    g_string_append_c(out, '\n');
    cli_json_end_array(out);
    cli_json_end_line(out);
}
