/* Messages in space and time, as an SVG: nodes side by side, time goes down.
 *
 *     n1    n2    n3
 *     |\    |     |      a message is a line from its sending to its arrival; one that is lost
 *     | `-->|     |      ends on the way. Thick: the node serves. Red: a fault has it.
 *     |     |--x  |
 */
#include "fault.h"
#include "judge.h"
#include "recording.h"
#include "report.h"

#include <glib.h>
#include <orrery/bus.h>

#define LEFT 90
#define TOP 50
#define COLUMN 200
#define HEIGHT 1400
#define TEXT_GAP 11 /* between two lines of text of one node */
#define TICKS 20

typedef struct Canvas {
    const SimWorld *world;
    GString *out;
    OrrTime from_ns; /* virtual */
    OrrTime to_ns;
} Canvas;

static double
x_of(uint32_t node)
{
    return LEFT + (double)node * COLUMN;
}

static double
y_of(const Canvas *canvas, OrrTime at)
{
    OrrTime inside = CLAMP(at, canvas->from_ns, canvas->to_ns);

    return TOP + (double)(inside - canvas->from_ns) * HEIGHT /
                     (double)MAX(canvas->to_ns - canvas->from_ns, 1);
}

static bool
is_seen(const Canvas *canvas, OrrTime from, OrrTime to)
{
    return from <= canvas->to_ns && to >= canvas->from_ns;
}

static void
add_text(const Canvas *canvas, double x, double y, const char *class, const char *text)
{
    g_autofree char *escaped = g_markup_escape_text(text, -1);

    g_string_append_printf(canvas->out, "<text x=\"%.1f\" y=\"%.1f\" class=\"%s\">%s</text>\n",
                           x, y, class, escaped);
}

static void
add_line(const Canvas *canvas, const char *class, double x1, double y1, double x2, double y2)
{
    g_string_append_printf(canvas->out,
                           "<line class=\"%s\" x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" "
                           "y2=\"%.1f\"/>\n",
                           class, x1, y1, x2, y2);
}

static const char *
class_of(uint8_t type)
{
    switch ((int)type) {
    case ORR_MESSAGE_PING:
    case ORR_MESSAGE_PONG:
    case ORR_MESSAGE_ECHO:
    case ORR_MESSAGE_ECHO_BACK:
        return "ping";
    case ORR_MESSAGE_VOTE_REQUEST:
    case ORR_MESSAGE_VOTE:
    case ORR_MESSAGE_RAFT:
    case ORR_MESSAGE_RAFT_DATA:
    case ORR_MESSAGE_REPORT:
        return "vote";
    case ORR_MESSAGE_DIGESTS:
    case ORR_MESSAGE_RECORDS:
    case ORR_MESSAGE_MEET:
    case ORR_MESSAGE_REFUSAL:
        return "gossip";
    default:
        return "data";
    }
}

static void
add_messages(const Canvas *canvas)
{
    const GArray *messages = canvas->world->recording->messages;

    for (guint i = 0; i < messages->len; i++) {
        const SimMessage *message = &g_array_index(messages, SimMessage, i);
        bool lost = message->received_ns < 0;
        double x1 = x_of(message->from);
        double x2 = x_of(message->to);
        double y1 = y_of(canvas, message->sent_ns);

        if (!is_seen(canvas, message->sent_ns,
                     lost ? message->sent_ns : message->received_ns)) {
            continue;
        }
        if (lost) { /* a third of its way */
            x2 = x1 + (x2 - x1) / 3;
            add_line(canvas, class_of(message->type), x1, y1, x2, y1 + 4);
            add_text(canvas, x2 - 3, y1 + 7, "lost", "×");
        } else {
            add_line(canvas, class_of(message->type), x1, y1, x2,
                     y_of(canvas, message->received_ns));
        }
    }
}

static void
add_nodes(const Canvas *canvas)
{
    const SimWorld *world = canvas->world;

    for (uint32_t i = 0; i < world->host_count; i++) {
        add_text(canvas, x_of(i) - 8, TOP - 12, "node", world->hosts[i].spec->name);
        add_line(canvas, "life", x_of(i), TOP, x_of(i), TOP + HEIGHT);
    }
    for (size_t i = 0; i < sim_invariants_episode_count(world->invariants); i++) {
        const SimEpisode *episode = sim_invariants_episode(world->invariants, i);

        if (is_seen(canvas, episode->from_ns, episode->to_ns)) {
            add_line(canvas, "serves", x_of(episode->node), y_of(canvas, episode->from_ns),
                     x_of(episode->node), y_of(canvas, episode->to_ns));
        }
    }
    for (size_t i = 0; i < sim_faults_span_count(world); i++) {
        const SimFaultSpan *span = sim_faults_span(world, i);

        for (guint k = 0; is_seen(canvas, span->from_ns, span->to_ns) && k < span->nodes->len;
             k++) {
            double x = x_of(sim_set_at(span->nodes, k)) - 5;

            add_line(canvas, span->fault ? "fault" : "order", x, y_of(canvas, span->from_ns), x,
                     y_of(canvas, span->to_ns) + 2);
            add_text(canvas, x + 10, y_of(canvas, span->from_ns) - 2, "what", span->text);
        }
    }
}

/* What many nodes say at once would lie on top of each other: it moves down a little. */
static void
add_decisions(const Canvas *canvas)
{
    const GArray *decisions = canvas->world->recording->decisions;
    g_autofree double *free_y = g_new0(double, canvas->world->host_count + 1);

    for (guint i = 0; i < decisions->len; i++) {
        const SimDecision *decision = &g_array_index(decisions, SimDecision, i);
        double x = x_of(decision->node);
        double y = y_of(canvas, decision->at_ns);

        if (!sim_story_is_notable(decision->kind) ||
            !is_seen(canvas, decision->at_ns, decision->at_ns)) {
            continue;
        }
        g_string_append_printf(
            canvas->out, "<circle class=\"point\" cx=\"%.1f\" cy=\"%.1f\" r=\"2.5\"/>\n", x, y);
        free_y[decision->node] = MAX(free_y[decision->node] + TEXT_GAP, y + 3);
        add_text(canvas, x + 6, free_y[decision->node], "said", decision->text);
    }
}

static void
add_times(const Canvas *canvas)
{
    OrrTime step = (canvas->to_ns - canvas->from_ns) / TICKS;

    for (unsigned i = 0; i <= TICKS; i++) {
        OrrTime at = canvas->from_ns + (OrrTime)i * step;
        char text[32];

        sim_report_time(canvas->world, at, text, sizeof text);
        add_text(canvas, 8, y_of(canvas, at) + 3, "time", text);
    }
}

void
sim_picture_diagram(const SimWorld *world, GString *out)
{
    const SimReportSpec *report = &world->scenario->report;
    Canvas canvas = {world, out, sim_world_virtual_ns(world, report->diagram_from_ns),
                     sim_world_virtual_ns(world, report->diagram_to_ns)};
    double width = x_of(world->host_count) + COLUMN / 2.0;

    g_string_append_printf(
        out,
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %.0f %d\" "
        "font-family=\"sans-serif\" font-size=\"9\">\n<style>"
        "text{paint-order:stroke;stroke:#fff;stroke-width:2px}line{stroke-width:1;fill:none}."
        "life{stroke:#999}.serves{stroke:#2a9d5c;"
        "stroke-width:5;opacity:.5}.fault{stroke:#d33;stroke-width:3}.order{stroke:#e90;"
        "stroke-width:3}.ping{stroke:#bbb;opacity:.6}.gossip{stroke:#8a6fc0}"
        ".vote{stroke:#e07b00;stroke-width:1.6}.data{stroke:#3a7bd5;opacity:.7}"
        ".node{font-size:14px;font-weight:bold}.time{fill:#666}.what{fill:#b00;"
        "font-weight:bold}.lost{fill:#d33}.point{fill:#222}</style>\n"
        "<rect width=\"100%%\" height=\"100%%\" fill=\"#fff\"/>\n",
        width, TOP + HEIGHT + 30);
    add_times(&canvas);
    add_messages(&canvas);
    add_nodes(&canvas);
    add_decisions(&canvas);
    add_text(&canvas, LEFT, TOP + HEIGHT + 20, "time",
             "green: serves; grey: pings; orange: votes and suspicions; violet: gossip; blue: "
             "data; red: faults");
    g_string_append(out, "</svg>\n");
}
