/* world_effects.c - a simulated host performs the effects of its node. */
#include "app.h"
#include "call.h"
#include "fault.h"
#include "inbox.h"
#include "listener.h"
#include "movement.h"
#include "mover.h"
#include "operator.h"
#include "rebalancer.h"
#include "tracing.h"
#include "warmer.h"
#include "world.h"

#include "node/base/notes.h"

#include <settings_command.h>

static void
perform_send(SimHost *host, const OrrEffect *effect)
{
    SimWorld *world = host->world;
    SimHost *to = sim_world_host_at(world, &effect->send.to);

    if (to == NULL) {
        return; /* nobody has this address: silence */
    }
    if (world->movement != NULL) {
        sim_movement_on_send(host, to, effect->send.frame);
    }
    (void)sim_network_send(world->network, world->now_ns, host->endpoint, to->endpoint,
                           effect->send.lane, effect->send.frame);
}

/* False when this write is the node's last. */
static bool
perform_store(SimHost *host, const OrrEffect *effect)
{
    SimDiskOp op = {
        .op = effect->store.op,
        .kind = effect->store.kind,
        .generation = effect->store.generation,
        .action = effect->store.action,
        .sync = effect->store.sync,
        .bytes = effect->store.bytes,
    };

    if (host->world->tears && sim_faults_on_store(host->world, host, &op)) {
        return false;
    }
    if (sim_disk_submit(host->disk, host->world->now_ns, &op) != ORR_OK) {
        (void)sim_world_plan(host->world, host->world->now_ns, SIM_EVENT_WORLD,
                             host->index | SIM_STORE_FAILED, op.op);
    }
    return true;
}

static void
perform_reply(SimHost *host, const OrrEffect *effect)
{
    SimWorld *world = host->world;

    if (effect->reply.more) { /* its network is a queue that grows: there is room at once */
        (void)sim_world_plan(world, world->now_ns, SIM_EVENT_WORLD, host->index | SIM_MORE,
                             effect->reply.client);
    }
    if (host->app != NULL && effect->reply.client >= SIM_OPERATOR_FIRST) {
        sim_app_on_reply(host, effect);
        return;
    }
    if (effect->reply.client >= SIM_REBALANCER_FIRST) {
        sim_rebalancer_on_reply(world, effect->reply.client, effect->reply.bytes,
                                effect->reply.more);
        return;
    }
    if (effect->reply.client >= SIM_WARMER_FIRST) {
        sim_warmer_on_reply(world, effect->reply.client, effect->reply.bytes,
                            effect->reply.close);
        return;
    }
    if (effect->reply.client >= SIM_MOVER_FIRST) {
        sim_mover_on_reply(world, effect->reply.client, effect->reply.bytes);
        return;
    }
    if (effect->reply.client >= SIM_OPERATOR_FIRST) {
        sim_operator_on_reply(world, host, effect->reply.client, effect->reply.bytes);
        return;
    }
    if (effect->reply.bytes.size != 0) {
        (void)sim_network_write(world->network, world->now_ns, effect->reply.client,
                                SIM_END_SERVER, effect->reply.bytes);
    }
    if (effect->reply.close) {
        sim_network_close(world->network, world->now_ns, effect->reply.client, SIM_END_SERVER);
        sim_host_deliver(host, &(OrrEvent){.type = ORR_EVENT_LINK,
                                           .link = {.state = ORR_LINK_CLIENT_DOWN,
                                                    .client = effect->reply.client}});
    }
}

void
sim_host_trace(SimHost *host, const OrrTrace *trace)
{
    SimWorld *world = host->world;

    if (trace->kind == ORR_TRACE_WRITE_DROPPED) {
        sim_history_ledger_add(world->history, trace->text, trace->epoch, (int64_t)trace->value,
                               (uint16_t)host->index, world->now_ns);
    } else {
        sim_story_decide(world->story, world->now_ns, host->index, trace);
    }
    if (trace->kind == ORR_TRACE_LEDGER_CLOSED) {
        sim_history_ledger_close(world->history, trace->value == 0);
    }
    world->listener->on_trace(host, trace);
    sim_faults_on_trace(world, host->index, trace);
}

/* A simulated process is stopped and delayed by the timeline, not by its clients. */
static void
perform_wish(SimHost *host, const OrrEffect *effect)
{
    if (host->app != NULL && effect->host.wish == ORR_HOST_SHUTDOWN) {
        return; /* The program exits after this step. */
    }
    sim_story_addf(host->world->story, SIM_LINE_INJECTED, host->world->now_ns,
                   "%s is asked to %s; a simulated host does not", host->spec->name,
                   effect->host.wish == ORR_HOST_SHUTDOWN ? "shut down" : "sleep");
}

/* CONFIG is answered by the table of settings; whatever else a host has, there is none of here.
 * The answer waits in line, as the daemon's does: never from inside of a step. */
static void
perform_ask(SimHost *host, const OrrEffect *effect)
{
    OrrEvent event = {.type = ORR_EVENT_ANSWER};
    OrrSettings settings = host->config.settings;
    OrrReply *reply = orr_reply_new();

    orr_reply_set_protocol(reply, effect->ask.protocol);
    if (config_settings_command(&settings, effect->ask.words, reply)) {
        OrrEvent change = {.type = ORR_EVENT_SETTINGS, .settings = &settings};

        host->config.settings = settings;
        host->settings_due++;
        sim_inbox_put(&host->inbox[1], &change);
    }
    event.answer.client = effect->ask.client;
    event.answer.bytes = orr_reply_bytes(reply);
    sim_inbox_put(&host->inbox[1], &event);
    sim_host_plan_processor(host, &event);
    orr_reply_free(reply);
}

static void
note_refusal(SimHost *host, const OrrTrace *trace)
{
    SimWorld *world = host->world;
    bool refuses = trace->kind == ORR_TRACE_STATE_REFUSED ||
                   (trace->kind == ORR_TRACE_NOTE &&
                    g_str_has_prefix(trace->text, ORR_NOTE_GIVES_UP_FILES));

    if (refuses && world->refusal[0] == '\0') {
        g_snprintf(world->refusal, sizeof world->refusal, "%s: %s", host->spec->name,
                   trace->text);
    }
}

/* CLUSTER RESET HARD gives a node another id. */
static void
follow_id(SimHost *host, const OrrTrace *trace)
{
    if (trace->kind == ORR_TRACE_BOOTED && host->node != NULL &&
        !orr_id_equal(&trace->node, &host->config.id)) {
        host->config.id = *sim_roster_renew(host->world->names, host->index, &trace->node);
    }
}

void
sim_host_perform(SimHost *host, OrrEffects *effects)
{
    size_t count = orr_effects_count(effects);

    if (host->world->tears && sim_faults_on_effects(host->world, host, effects)) {
        return;
    }
    for (size_t i = 0; i < count; i++) {
        const OrrEffect *effect = orr_effects_at(effects, i);

        sim_tracing_effect(host->world, host, effect);
        switch (effect->type) {
        case ORR_EFFECT_SEND:
            perform_send(host, effect);
            break;
        case ORR_EFFECT_STORE:
            if (!perform_store(host, effect)) {
                return;
            }
            break;
        case ORR_EFFECT_REPLY:
            perform_reply(host, effect);
            break;
        case ORR_EFFECT_TRACE:
            follow_id(host, &effect->trace);
            sim_host_trace(host, &effect->trace);
            host->stops_unconfirmed |=
                effect->trace.kind == ORR_TRACE_NOTE &&
                strcmp(effect->trace.text, ORR_NOTE_STOPS_UNCONFIRMED) == 0;
            note_refusal(host, &effect->trace);
            /* orreryd exits, too. A program says so by its status. */
            if (effect->trace.kind == ORR_TRACE_STATE_REFUSED && host->node != NULL) {
                sim_host_kill(host, false);
                sim_disk_kill(host->disk, host->world->now_ns);
                return;
            }
            break;
        case ORR_EFFECT_HOST:
            perform_wish(host, effect);
            break;
        case ORR_EFFECT_ASK:
            perform_ask(host, effect);
            break;
        case ORR_EFFECT_CALL:
            sim_call_perform(host, effect);
            break;
        }
    }
}
