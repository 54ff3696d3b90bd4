#include "recording.h"

#include <glib.h>
#include <string.h>

static void
clear_decision(gpointer data)
{
    g_free(((SimDecision *)data)->text);
}

static SimRecording *
new_empty(void)
{
    SimRecording *self = g_new0(SimRecording, 1);

    self->messages = g_array_new(FALSE, FALSE, sizeof(SimMessage));
    self->decisions = g_array_new(FALSE, FALSE, sizeof(SimDecision));
    g_array_set_clear_func(self->decisions, clear_decision);
    self->flying = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    return self;
}

SimRecording *
sim_recording_new(const SimScenario *scenario)
{
    return scenario->report.perfetto || scenario->report.diagram ? new_empty() : NULL;
}

void
sim_recording_keep_rare(SimWorld *world)
{
    if (world->recording == NULL) {
        world->recording = new_empty();
    }
    world->recording->keeps_rare = true;
}

bool
sim_message_is_rare(unsigned type)
{
    static const uint8_t frequent[] = {
        ORR_MESSAGE_PING,        ORR_MESSAGE_PONG,       ORR_MESSAGE_DIGESTS,
        ORR_MESSAGE_ECHO,        ORR_MESSAGE_ECHO_BACK,  ORR_MESSAGE_STREAM,
        ORR_MESSAGE_STREAM_ACK,  ORR_MESSAGE_SYNC_CHUNK, ORR_MESSAGE_SYNC_ACK,
        ORR_MESSAGE_RANGE_CHUNK, ORR_MESSAGE_RANGE_ACK,  ORR_MESSAGE_FORWARD,
        ORR_MESSAGE_FORWARDED,   ORR_MESSAGE_PUBLISH,    ORR_MESSAGE_LWW,
        ORR_MESSAGE_LWW_STATUS,  ORR_MESSAGE_LWW_READ,   ORR_MESSAGE_LWW_VERSIONS};

    return memchr(frequent, (int)type, sizeof frequent) == NULL;
}

void
sim_recording_free(SimRecording *self)
{
    if (self != NULL) {
        g_array_unref(self->messages);
        g_array_unref(self->decisions);
        g_hash_table_unref(self->flying);
        g_free(self);
    }
}

/* A trace wants the whole run, a diagram its part. */
static bool
is_wanted(const SimWorld *world)
{
    const SimReportSpec *report = &world->scenario->report;
    OrrTime now = sim_world_scenario_ns(world, world->now_ns);

    return world->recording != NULL && world->options.pictures && world->begun &&
           (report->perfetto ||
            (now >= report->diagram_from_ns && now <= report->diagram_to_ns));
}

static int64_t
key_of(uint64_t hash, uint32_t from, uint32_t to)
{
    return (int64_t)(hash ^ ((uint64_t)from << 32 | to) * UINT64_C(0x9e3779b97f4a7c15));
}

void
sim_recording_sent(SimWorld *world, const SimHost *host, const OrrEffect *effect, uint64_t hash)
{
    SimRecording *self = world->recording;
    bool is_rare = self != NULL && self->keeps_rare && world->begun &&
                   sim_message_is_rare(sim_tracing_message(world, effect->send.frame));
    const SimHost *to =
        is_rare || is_wanted(world) ? sim_world_host_at(world, &effect->send.to) : NULL;

    if (to == NULL) {
        return;
    }
    if (self->messages->len >= SIM_RECORDED_MAX) {
        self->dropped++;
        return;
    }
    SimMessage message = {.sent_ns = world->now_ns,
                          .received_ns = -1,
                          .from = (uint16_t)host->index,
                          .to = (uint16_t)to->index,
                          .type = (uint8_t)sim_tracing_message(world, effect->send.frame)};
    int64_t key = key_of(hash, host->index, to->index);

    g_array_append_val(self->messages, message);
    g_hash_table_insert(self->flying, g_memdup2(&key, sizeof key),
                        GUINT_TO_POINTER(self->messages->len));
}

void
sim_recording_received(SimWorld *world, const SimHost *host, const OrrEvent *event,
                       uint64_t hash)
{
    SimRecording *self = world->recording;
    const SimHost *from = self != NULL ? sim_world_host_at(world, &event->received.from) : NULL;

    if (from == NULL) {
        return;
    }
    int64_t key = key_of(hash, from->index, host->index);
    guint found = GPOINTER_TO_UINT(g_hash_table_lookup(self->flying, &key));

    if (found != 0) {
        g_array_index(self->messages, SimMessage, found - 1).received_ns = world->now_ns;
        g_hash_table_remove(self->flying, &key);
    }
}

void
sim_recording_decided(SimWorld *world, const SimHost *host, const OrrTrace *trace)
{
    char text[300];

    if (!is_wanted(world) || world->recording->decisions->len >= SIM_RECORDED_MAX) {
        return;
    }
    sim_story_sentence(world->names, trace, text, sizeof text);
    SimDecision decision = {world->now_ns, host->index, trace->kind, g_strdup(text)};

    g_array_append_val(world->recording->decisions, decision);
}
