#include "app_state.h"

#include <inttypes.h>

#include "fault.h"
#include "guard.h"
#include "listener.h"

#define TEXT_SIZE 160u

/* The arguments and results of one guarded call, for the instance and its replica. */
typedef struct Call {
    SimApp *app;
    SimAppNode *node;
    OrrNow now;
    const OrrEvent *event;
    OrrEffects *out[2];
    OrrStatus status[2];
    OrrTime deadline_ns[2];
    const char *problem;
} Call;

/* ---- failures */

static void
describe_call(void *context, char *text, size_t size)
{
    static const char *const events[] = {"BOOT",     "RECEIVED", "TIME",   "REQUEST",
                                         "STORED",   "LINK",     "ANSWER", "LEAVE",
                                         "SETTINGS", "SEEDS",    "CALL",   "MEASURED"};
    const SimApp *self = context;
    const SimAppCall *call = &self->call;
    char detail[64] = "";

    if (call->host == NULL) {
        g_strlcpy(text, "none", size);
        return;
    }
    if (call->sender != NULL) {
        g_snprintf(detail, sizeof detail, ", %zu bytes from %s", call->size,
                   call->sender->spec->name);
    } else if (call->event == ORR_EVENT_REQUEST) {
        g_snprintf(detail, sizeof detail, ", %zu bytes", call->size);
    }
    if (call->step == 0) {
        g_snprintf(text, (gulong)size, "%s() of %s after event %" PRIu64 ", seed %" PRIu64,
                   call->function, call->host->spec->name, self->world->steps,
                   self->world->options.seed);
    } else {
        g_snprintf(text, (gulong)size, "%s() of %s at event %" PRIu64 " (%s%s), seed %" PRIu64,
                   call->function, call->host->spec->name, call->step, events[call->event],
                   detail, self->world->options.seed);
    }
}

static void
fail(SimApp *self, SimSentenceKind rule, const char *what)
{
    char call[TEXT_SIZE];
    g_autofree char *note = NULL;

    if (self->has_failed) {
        return;
    }
    self->has_failed = true;
    self->has_crashed = rule == SIM_CHECK_APP_NO_CRASH;
    describe_call(self, call, sizeof call);
    note = g_strdup_printf("%s: %s", call, what);
    self->world->listener->on_app_failure(self->world, rule, note);
    sim_world_stop(self->world);
}

void
sim_app_break(SimApp *self, const char *why)
{
    fail(self, SIM_CHECK_APP_CONTRACT, why);
}

static void
fail_to_repeat(SimApp *self, const char *what)
{
    g_autofree char *text =
        g_strdup_printf("a second instance with the same events had %s; look for global "
                        "state, rand(), clocks or unset memory",
                        what);

    fail(self, SIM_CHECK_APP_DETERMINISTIC, text);
}

void
sim_app_on_spin(SimWorld *world, SimHost *host)
{
    world->app->call = (SimAppCall){.host = host, .function = "deadline"};
    sim_app_break(world->app, "the deadline stays in the past, however often TIME comes");
}

bool
sim_app_has_failed(const SimWorld *world)
{
    return world->app->has_failed;
}

bool
sim_app_has_read_option(const SimWorld *world, size_t index)
{
    return orr_app_feedback_was_read(world->app->feedback, index);
}

/* Returns false if the program has failed, now or before. */
static bool
run(void (*function)(void *), Call *call, SimAppCall about)
{
    SimApp *self = call->app;
    const char *failure = NULL;

    if (self->has_failed || call->node->instances[0] == NULL) {
        return false;
    }
    self->call = about;
    failure = sim_guard_call(function, call);
    if (failure != NULL) {
        fail(self, SIM_CHECK_APP_NO_CRASH, failure);
    }
    return failure == NULL;
}

/* ---- start and stop */

static void
call_create(void *context)
{
    Call *call = context;
    SimAppNode *node = call->node;
    bool has_replica =
        node < call->app->nodes + MIN(SIM_APP_REPLICAS_MAX, call->app->world->host_count);

    node->instances[0] = call->app->table->create(&node->config);
    if (node->instances[0] != NULL && has_replica) {
        node->instances[1] = call->app->table->create(&node->config);
        call->problem = node->instances[1] == NULL ? "no instance" : NULL;
    }
}

void
sim_app_start(SimHost *host)
{
    SimApp *self = host->world->app;
    SimAppNode *node = &self->nodes[host->index];
    Call call = {.app = self, .node = node};
    const char *failure = NULL;

    host->app = node;
    node->config.address = host->address;
    node->config.seed = host->config.seed;
    node->config.first_start = node->is_new;
    node->deadline_ns = ORR_NEVER;
    node->leave_until_ns = 0;
    node->wants_exit = false;
    if (self->has_failed) {
        return;
    }
    self->call = (SimAppCall){.host = host, .function = "create"};
    failure = sim_guard_call(call_create, &call);
    if (failure != NULL) {
        fail(self, SIM_CHECK_APP_NO_CRASH, failure);
    } else if (node->instances[0] == NULL) {
        const char *reason = orr_app_feedback_refusal(self->feedback);

        sim_app_break(self, reason != NULL ? reason
                                           : "it returned NULL; check `cluster.options`, or "
                                             "say why with orr_app_refuse()");
    } else if (call.problem != NULL) {
        fail_to_repeat(self, call.problem);
    }
}

static void
call_destroy(void *context)
{
    Call *call = context;

    for (unsigned i = 0; i < 2 && call->node->instances[i] != NULL; i++) {
        call->app->table->destroy(g_steal_pointer(&call->node->instances[i]));
    }
}

/* After a crash no code of the program runs any more, so its instances are not freed. */
static void
destroy(SimApp *self, const SimHost *host)
{
    Call call = {.app = self, .node = &self->nodes[host->index]};

    if (!self->has_failed) {
        (void)run(call_destroy, &call, (SimAppCall){.host = host, .function = "destroy"});
    } else if (!self->has_crashed) {
        self->has_crashed = sim_guard_call(call_destroy, &call) != NULL;
    }
}

void
sim_app_stop(SimHost *host)
{
    if (host->app != NULL) {
        host->app = NULL;
        destroy(host->world->app, host);
        sim_app_observe(host);
    }
}

void
sim_app_on_wiped(SimHost *host)
{
    host->world->app->nodes[host->index].is_new = false;
}

void
sim_app_close(SimWorld *world)
{
    world->app->is_closed = true;
    for (uint32_t i = 0; i < world->host_count; i++) {
        destroy(world->app, &world->hosts[i]);
    }
}

/* ---- steps */

static bool
same_trace(const OrrTrace *a, const OrrTrace *b)
{
    return a->kind == b->kind && orr_id_equal(&a->other, &b->other) && a->epoch == b->epoch &&
           a->value == b->value && a->count == b->count &&
           strncmp(a->text, b->text, sizeof a->text) == 0;
}

static bool
same_effect(const OrrEffect *a, const OrrEffect *b)
{
    if (a->type != b->type) {
        return false;
    }
    switch (a->type) {
    case ORR_EFFECT_SEND:
        return orr_address_compare(&a->send.to, &b->send.to) == 0 &&
               a->send.lane == b->send.lane && orr_bytes_equal(a->send.frame, b->send.frame);
    case ORR_EFFECT_STORE:
        return a->store.op == b->store.op && a->store.kind == b->store.kind &&
               a->store.generation == b->store.generation &&
               a->store.action == b->store.action && a->store.sync == b->store.sync &&
               orr_bytes_equal(a->store.bytes, b->store.bytes);
    case ORR_EFFECT_REPLY:
        return a->reply.client == b->reply.client && a->reply.close == b->reply.close &&
               a->reply.more == b->reply.more &&
               orr_bytes_equal(a->reply.bytes, b->reply.bytes);
    case ORR_EFFECT_TRACE:
        return same_trace(&a->trace, &b->trace);
    case ORR_EFFECT_HOST:
        return a->host.wish == b->host.wish && a->host.value == b->host.value;
    case ORR_EFFECT_CALL:
        return a->call.number == b->call.number && a->call.action == b->call.action &&
               orr_bytes_equal(a->call.bytes, b->call.bytes);
    case ORR_EFFECT_ASK:
        break;
    }
    return true;
}

/* Returns NULL if the replica has done the same. */
static const char *
find_difference(const Call *call)
{
    static const char *const others[] = {"another SEND",  "another STORE", "another REPLY",
                                         "another TRACE", "another HOST",  "another ASK",
                                         "another CALL"};
    size_t count = orr_effects_count(call->out[0]);

    if (count != orr_effects_count(call->out[1])) {
        return "another number of effects";
    }
    for (size_t i = 0; i < count; i++) {
        const OrrEffect *effect = orr_effects_at(call->out[0], i);

        if (!same_effect(effect, orr_effects_at(call->out[1], i))) {
            return others[effect->type];
        }
    }
    if (call->deadline_ns[0] != call->deadline_ns[1]) {
        return "another deadline";
    }
    return call->status[0] != call->status[1] ? "another status" : NULL;
}

static void
call_step(void *context)
{
    Call *call = context;
    const OrrApp *table = call->app->table;

    for (unsigned i = 0; i < 2 && call->node->instances[i] != NULL; i++) {
        void *instance = call->node->instances[i];

        call->app->call.function = "step";
        call->status[i] = table->step(instance, call->now, call->event, call->out[i]);
        call->app->call.function = "deadline";
        call->deadline_ns[i] = table->deadline(instance);
    }
    call->app->call.function = "step";
}

static void
check_effects(SimHost *host, const Call *call)
{
    const char *difference = host->app->instances[1] != NULL ? find_difference(call) : NULL;

    if (difference != NULL) {
        fail_to_repeat(call->app, difference);
    }
    for (size_t i = 0; i < orr_effects_count(call->out[0]); i++) {
        const OrrEffect *effect = orr_effects_at(call->out[0], i);
        const char *problem = orr_app_check_effect(effect, &host->address);

        if (problem != NULL) {
            sim_app_break(call->app, problem);
        }
        host->app->wants_exit |=
            effect->type == ORR_EFFECT_HOST && effect->host.wish == ORR_HOST_SHUTDOWN;
    }
}

OrrStatus
sim_app_step(SimHost *host, OrrNow now, const OrrEvent *event, OrrEffects *out)
{
    SimApp *self = host->world->app;
    Call call = {.app = self,
                 .node = host->app,
                 .now = now,
                 .event = event,
                 .out = {out, self->replica_effects}};
    SimAppCall about = {.host = host, .step = host->world->steps + 1, .event = event->type};

    if (event->type == ORR_EVENT_RECEIVED) {
        about.sender = sim_world_host_at(host->world, &event->received.from);
        about.size = event->received.frame.size;
    } else if (event->type == ORR_EVENT_REQUEST) {
        about.size = event->request.bytes.size;
    } else if (event->type == ORR_EVENT_STORED && event->stored.status == ORR_OK) {
        host->app->is_new = false;
    }
    orr_effects_clear(self->replica_effects);
    if (run(call_step, &call, about)) {
        check_effects(host, &call);
    }
    if (self->has_failed) {
        orr_effects_clear(out);
        host->app->deadline_ns = ORR_NEVER;
        return ORR_OK;
    }
    host->app->deadline_ns = call.deadline_ns[0];
    return call.status[0];
}

static bool
has_traced_boot(const OrrEffects *effects)
{
    for (size_t i = 0; i < orr_effects_count(effects); i++) {
        const OrrEffect *effect = orr_effects_at(effects, i);

        if (effect->type == ORR_EFFECT_TRACE && effect->trace.kind == ORR_TRACE_BOOTED) {
            return true;
        }
    }
    return false;
}

void
sim_app_after_step(SimHost *host, const OrrEvent *event, OrrStatus status)
{
    SimWorld *world = host->world;
    SimAppNode *node = host->app;
    bool has_booted = event->type == ORR_EVENT_BOOT;

    if (event->type == ORR_EVENT_LEAVE) {
        node->leave_until_ns = world->now_ns + (status == ORR_AGAIN ? ORR_APP_LEAVE_MAX_NS : 0);
    }
    /* After LEAVE the command `stop` ends the process, and may plan its restart. */
    if ((has_booted && status != ORR_OK) || (node->wants_exit && node->leave_until_ns == 0)) {
        sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns, "%s exits%s%s",
                       host->spec->name, node->wants_exit ? "" : ", because BOOT returned ",
                       node->wants_exit ? "" : orr_status_name(status));
        sim_host_kill(host, false);
        sim_disk_stop(host->disk, world->now_ns);
        return;
    }
    if (has_booted && host->boots > 1 && !has_traced_boot(world->effects)) {
        OrrTrace booted = orr_trace(ORR_TRACE_BOOTED); /* for the trigger `restarts` */

        sim_faults_on_trace(world, host->index, &booted);
    }
    sim_app_observe(host);
}

OrrTime
sim_app_deadline(const SimHost *host)
{
    return host->app->deadline_ns;
}

bool
sim_app_is_leaving(const SimHost *host)
{
    return !host->app->wants_exit && host->world->now_ns < host->app->leave_until_ns;
}

/* ---- values */

static void
call_observe(void *context)
{
    Call *call = context;
    SimApp *self = call->app;

    for (unsigned i = 0; i < 2 && call->node->instances[i] != NULL; i++) {
        call->problem = orr_observations_take(self->observations[i], self->table,
                                              call->node->instances[i], call->now);
    }
}

static bool
same_values(const OrrObservations *a, const OrrObservations *b)
{
    bool same = orr_observations_count(a) == orr_observations_count(b);

    for (size_t i = 0; same && i < orr_observations_count(a); i++) {
        const OrrObserved *one = orr_observations_at(a, i);
        const OrrObserved *other = orr_observations_at(b, i);

        same = one->number == other->number && strcmp(one->name, other->name) == 0;
    }
    return same;
}

const OrrObservations *
sim_app_take_values(SimHost *host)
{
    SimApp *self = host->world->app;
    Call call = {.app = self, .node = host->app, .now = sim_host_now(host)};
    SimAppCall about = self->call.host == host ? self->call : (SimAppCall){.host = host};

    about.function = "observe";
    if (!run(call_observe, &call, about)) {
        return NULL;
    }
    if (call.problem != NULL) {
        sim_app_break(self, call.problem);
    } else if (host->app->instances[1] != NULL &&
               !same_values(self->observations[0], self->observations[1])) {
        fail_to_repeat(self, "other values");
    }
    return self->has_failed ? NULL : self->observations[0];
}

/* ---- life */

static void
configure(SimApp *self)
{
    const SimWorld *world = self->world;
    size_t index = 0;

    self->addresses = g_new(OrrAddress, world->host_count);
    for (uint32_t i = 0; i < world->host_count; i++) {
        if (!world->hosts[i].spec->spare) {
            self->addresses[self->address_count++] = world->hosts[i].address;
        }
    }
    for (uint32_t i = 0; i < world->host_count; i++) {
        const SimHost *host = &world->hosts[i];

        self->nodes[i].is_new = !host->spec->spare;
        self->nodes[i].config = (OrrAppConfig){
            .name = host->spec->name,
            .id = host->config.id,
            .nodes = self->addresses,
            .node_count = self->address_count,
            .index = host->spec->spare ? self->address_count : index++,
            .options = world->scenario->app_options,
            .feedback = self->feedback,
        };
    }
}

SimApp *
sim_app_new(SimWorld *world)
{
    SimApp *self = NULL;

    if (world->scenario->app == NULL) {
        return NULL;
    }
    self = g_new0(SimApp, 1);
    self->world = world;
    self->table = world->scenario->app;
    self->nodes = g_new0(SimAppNode, world->host_count);
    self->replica_effects = orr_effects_new();
    self->observations[0] = orr_observations_new();
    self->observations[1] = orr_observations_new();
    self->feedback = orr_app_feedback_new();
    configure(self);
    sim_app_values_init(self);
    sim_app_requests_init(self);
    sim_guard_begin(describe_call, self);
    return self;
}

void
sim_app_free(SimApp *app)
{
    if (app == NULL) {
        return;
    }
    sim_app_close(app->world);
    sim_guard_end();
    sim_app_requests_clear(app);
    sim_app_values_clear(app);
    orr_observations_free(app->observations[0]);
    orr_observations_free(app->observations[1]);
    orr_effects_free(app->replica_effects);
    orr_app_feedback_free(app->feedback);
    g_free(app->addresses);
    g_free(app->nodes);
    g_free(app);
}
