#include "rebalancer.h"

#include <inttypes.h>

#include "fault.h"
#include "gauge.h"
#include "movement.h"
#include "operator.h"
#include "rebalancer_plan.h"

#define REACTION_NS (100 * ORR_NS_PER_US) /* of the tool, to an answer */
#define PATIENCE_NS (3 * ORR_NS_PER_S)    /* with a node that does not answer */
#define PAUSE_NS (200 * ORR_NS_PER_MS)    /* before a command is repeated */
#define GIVE_UP_NS (120 * ORR_NS_PER_S)
#define LOOKS_PER_S 10u
#define WATCH (SIM_REBALANCER - 1) /* instead of the number of a tool */
#define TURN_BITS 32u              /* client numbers: tool, then turn */

typedef enum Step {
    STEP_SURVEY, /* reads the figures of shard `shard` */
    STEP_PREPARE,
    STEP_SEND,
    STEP_DONE,
} Step;

typedef struct Rebalancer {
    uint32_t index;
    uint32_t action;
    SimSentenceKind kind;
    SimGoal goal;
    SimSet *nodes;      /* that it may ask */
    uint32_t next_node; /* an index into them */
    OrrTime give_up_ns;
    Step step;
    uint32_t shard;
    bool second;   /* reading of the load */
    GArray *moves; /* of the plan that it sends; or NULL */
    GString *request;
    GString *answer;
    bool answered;
    SimHost *asked;
    uint64_t client;
    uint64_t turn; /* events of other turns are late */
} Rebalancer;

void
sim_rebalancer_free(gpointer rebalancer)
{
    Rebalancer *self = rebalancer;

    sim_set_free(self->goal.drained);
    sim_set_free(self->nodes);
    g_free(self->goal.figures);
    g_clear_pointer(&self->moves, g_array_unref);
    g_string_free(self->request, TRUE);
    g_string_free(self->answer, TRUE);
    g_free(self);
}

bool
sim_rebalancer_needs_load(const SimSentence *command)
{
    return sim_goal_by(command) == SIM_BY_LOAD;
}

SimHost *
sim_rebalancer_primary(SimWorld *world, uint32_t shard)
{
    SimHost *best = NULL;

    for (uint32_t i = 0; i < world->host_count; i++) {
        SimHost *host = &world->hosts[i];

        if (sim_host_runs(host) && host->leads == shard &&
            (best == NULL || host->view.shard_epoch > best->view.shard_epoch)) {
            best = host;
        }
    }
    return best;
}

/* ---- the console */

static void
wake(SimWorld *world, Rebalancer *self, OrrTime after_ns)
{
    sim_world_plan(world, world->now_ns + after_ns, SIM_EVENT_WORLD,
                   SIM_REBALANCER | self->index, ++self->turn);
}

static void
set_words(Rebalancer *self, char **words)
{
    g_string_printf(self->request, "*%u\r\n", g_strv_length(words));
    for (; *words != NULL; words++) {
        g_string_append_printf(self->request, "$%zu\r\n%s\r\n", strlen(*words), *words);
    }
}

static void
set_line(Rebalancer *self, const char *line)
{
    g_auto(GStrv) words = g_strsplit(line, " ", -1);

    set_words(self, words);
}

static void
ask(Rebalancer *self, SimHost *host)
{
    OrrEvent event = {.type = ORR_EVENT_LINK, .link = {.state = ORR_LINK_CLIENT_UP}};

    wake(host->world, self, PATIENCE_NS);
    self->client = SIM_REBALANCER_FIRST + ((uint64_t)self->index << TURN_BITS) + self->turn;
    self->asked = host;
    self->answered = false;
    g_string_truncate(self->answer, 0);
    event.link.client = self->client;
    sim_host_deliver(host, &event);
    event = (OrrEvent){.type = ORR_EVENT_REQUEST,
                       .request = {.client = self->client,
                                   .bytes = orr_bytes(self->request->str, self->request->len)}};
    sim_host_deliver(host, &event);
}

void
sim_rebalancer_on_reply(SimWorld *world, uint64_t client, OrrBytes bytes, bool more)
{
    Rebalancer *self = world->rebalancers->pdata[(client - SIM_REBALANCER_FIRST) >> TURN_BITS];

    if (client != self->client || self->asked == NULL || self->answered) {
        return;
    }
    if (bytes.size > 0) {
        g_string_append_len(self->answer, (const char *)bytes.data, (gssize)bytes.size);
    }
    if (!more && self->answer->len > 0) {
        self->answered = true;
        wake(world, self, REACTION_NS);
    }
}

/* The next of its nodes that runs; or NULL. */
static SimHost *
choose_node(SimWorld *world, Rebalancer *self)
{
    for (guint i = 0; i < self->nodes->len; i++, self->next_node++) {
        SimHost *host =
            &world->hosts[sim_set_at(self->nodes, self->next_node % self->nodes->len)];

        if (sim_host_runs(host)) {
            return host;
        }
    }
    return NULL;
}

static bool
all_have_left(const SimWorld *world, const Rebalancer *self)
{
    for (guint i = 0; i < self->nodes->len; i++) {
        if (!world->hosts[sim_set_at(self->nodes, i)].left) {
            return false;
        }
    }
    return true;
}

/* ---- steps */

static void
begin_anew(SimWorld *world, Rebalancer *self, OrrTime after_ns)
{
    self->step = self->goal.figures != NULL ? STEP_SURVEY : STEP_PREPARE;
    self->shard = 0;
    self->second = false;
    wake(world, self, after_ns);
}

static void
finish(SimWorld *world, Rebalancer *self)
{
    if (self->kind == SIM_COMMAND_REBALANCE_BOUNDED) {
        begin_anew(world, self, PAUSE_NS);
    } else {
        self->step = STEP_DONE;
        g_clear_pointer(&self->goal.figures, g_free);
    }
}

/* `answer` is in RESP. `no command is refused` counts it as it counts those to `admin`. */
static void
conclude(SimWorld *world, Rebalancer *self, const SimHost *host, const char *answer)
{
    SimOrder order = {.host = host != NULL ? host->index : 0,
                      .action = self->action,
                      .at_ns = world->now_ns,
                      .answered = true,
                      .refused = answer[0] == '-',
                      .reason = sim_refusal_of(orr_bytes_of_string(answer))};

    g_array_append_val(world->orders, order);
    sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns, "%s %s%.*s",
                   host != NULL ? host->spec->name : "the tool",
                   order.refused      ? "refused the operator: "
                   : answer[0] == ':' ? "started plan "
                                      : "answered the operator: ",
                   (int)strcspn(answer + 1, "\r"), answer + 1);
    finish(world, self);
}

static bool
plan_is_active(const SimHost *host)
{
    OrrRebalanceView view;

    orr_node_rebalance_view(host->node, &view);
    return orr_rebalance_is_active(view.state);
}

static void
survey(SimWorld *world, Rebalancer *self, const SimHost *host)
{
    const SimValue *over = &self->goal.command->part[SIM_PART_HOLD];

    if (self->kind == SIM_COMMAND_REBALANCE_BOUNDED && plan_is_active(host)) {
        begin_anew(world, self, PAUSE_NS);
        return;
    }
    for (; self->shard < world->movement->shard_count; self->shard++) {
        const OrrId *id = sim_roster_id(world->names, SIM_ROSTER_SHARD, self->shard);
        SimHost *primary = sim_rebalancer_primary(world, self->shard);

        if (orr_slotmap_count(sim_host_slotmap(host), id) == 0) {
            continue;
        }
        if (primary == NULL) {
            begin_anew(world, self, PAUSE_NS);
        } else {
            set_line(self, "CLUSTER SLOT-STATS SLOTSRANGE 0 16383");
            ask(self, primary);
        }
        return;
    }
    if (sim_rebalancer_needs_load(self->goal.command) && !self->second) {
        self->second = true;
        self->shard = 0;
        wake(world, self, over->type != SIM_VALUE_NONE ? over->number : SIM_LOAD_NS);
    } else {
        self->step = STEP_PREPARE;
        wake(world, self, 0);
    }
}

/* False: there is nothing to send. */
static bool
prepare_plan(SimWorld *world, Rebalancer *self, SimHost *host)
{
    char **words = NULL;

    g_clear_pointer(&self->moves, g_array_unref);
    self->moves = sim_goal_plan(&self->goal, host);
    if (self->moves == NULL) {
        conclude(world, self, NULL, "-ERR No shard can take the slots\r\n");
        return false;
    }
    if (self->moves->len == 0 || self->kind == SIM_COMMAND_REBALANCE_PLAN) {
        if (self->kind != SIM_COMMAND_REBALANCE_BOUNDED) {
            sim_faults_on_end(world, self->action);
        }
        finish(world, self);
        return false;
    }
    words = sim_goal_words(&self->goal, host, self->moves);
    set_words(self, words);
    orr_rebalance_words_free(words);
    return true;
}

static void
prepare(SimWorld *world, Rebalancer *self, SimHost *host)
{
    const SimSentence *command = self->goal.command;
    char **words = NULL;

    switch ((int)self->kind) {
    case SIM_COMMAND_REBALANCE_PAUSE:
        set_line(self, "CLUSTER REBALANCE PAUSE");
        break;
    case SIM_COMMAND_REBALANCE_RESUME:
        set_line(self, "CLUSTER REBALANCE RESUME");
        break;
    case SIM_COMMAND_REBALANCE_ABORT:
        set_line(self, command->part[SIM_PART_CHOICE].choice == 1
                           ? "CLUSTER REBALANCE ABORT ROLLBACK"
                           : "CLUSTER REBALANCE ABORT FINISH");
        break;
    case SIM_COMMAND_REBALANCE_PACE:
        words = orr_rebalance_pace_words(command->part[SIM_PART_PACE].pace);
        set_words(self, words);
        orr_rebalance_words_free(words);
        break;
    default:
        if (!prepare_plan(world, self, host)) {
            return;
        }
        break;
    }
    self->step = STEP_SEND;
    wake(world, self, command->part[SIM_PART_WITHIN].number);
}

static bool
waits_for_answer(const Rebalancer *self)
{
    return self->step != STEP_DONE && self->kind != SIM_COMMAND_REBALANCE_BOUNDED;
}

/* An operator gives one command after the other, so a resume never overtakes its pause. Only a
 * command that is `delayed`, or bound to some nodes, is overtaken. */
static bool
has_its_turn(const SimWorld *world, const Rebalancer *self)
{
    for (uint32_t i = 0; i < self->index; i++) {
        const Rebalancer *earlier = world->rebalancers->pdata[i];
        const SimSentence *command = earlier->goal.command;

        if (waits_for_answer(earlier) &&
            (command == self->goal.command || (!sim_sentence_has(command, SIM_PART_WITHIN) &&
                                               !sim_sentence_has(command, SIM_PART_VIEW)))) {
            return false;
        }
    }
    return true;
}

static void
take_step(SimWorld *world, Rebalancer *self)
{
    SimHost *host = choose_node(world, self);

    if (world->now_ns > self->give_up_ns) {
        conclude(world, self, NULL,
                 "-TRYAGAIN The cluster has not answered for two minutes\r\n");
    } else if (host == NULL && all_have_left(world, self) &&
               self->kind != SIM_COMMAND_REBALANCE_BOUNDED) {
        conclude(world, self, NULL, "-ERR The nodes that it may ask have left\r\n");
    } else if (host == NULL || !has_its_turn(world, self)) {
        wake(world, self, PAUSE_NS);
    } else if (self->step == STEP_SURVEY) {
        survey(world, self, host);
    } else if (self->step == STEP_PREPARE) {
        prepare(world, self, host);
    } else {
        ask(self, host);
    }
}

/* ---- answers */

static bool
says(const Rebalancer *self, const char *begin)
{
    return self->answered && g_str_has_prefix(self->answer->str, begin);
}

static void
on_started(SimWorld *world, Rebalancer *self, const SimHost *host, uint64_t version)
{
    for (guint i = 0; i < self->moves->len; i++) {
        world->movement->drained[g_array_index(self->moves, OrrPlanMove, i).to] = false;
    }
    for (guint i = 0; i < self->goal.drained->len; i++) {
        world->movement->drained[sim_set_at(self->goal.drained, i)] = true;
    }
    if (version == 0) {
        sim_faults_on_end(world, self->action);
    } else {
        sim_movement_on_plan(world, host->spec->cluster, version, self->action,
                             g_steal_pointer(&self->moves));
    }
}

static void
on_answer(SimWorld *world, Rebalancer *self, SimHost *host)
{
    bool late = sim_sentence_has(self->goal.command, SIM_PART_WITHIN);

    sim_host_deliver(
        host, &(OrrEvent){.type = ORR_EVENT_LINK,
                          .link = {.state = ORR_LINK_CLIENT_DOWN, .client = self->client}});
    if (self->step == STEP_SURVEY && says(self, "*")) {
        sim_goal_read_figures(&self->goal, orr_bytes(self->answer->str, self->answer->len),
                              self->second);
        self->shard++;
        wake(world, self, 0);
    } else if (self->step == STEP_SURVEY || (says(self, "-STALE") && !late)) {
        begin_anew(world, self, PAUSE_NS);
    } else if (!self->answered || says(self, "-NOQUORUM") || says(self, "-TRYAGAIN") ||
               says(self, "-LOADING")) {
        self->next_node++;
        wake(world, self, PAUSE_NS);
    } else {
        conclude(world, self, host, self->answer->str);
        if (says(self, ":") && self->moves != NULL) {
            on_started(world, self, host, g_ascii_strtoull(self->answer->str + 1, NULL, 10));
        }
    }
}

/* ---- time */

static void
watch(SimWorld *world, uint64_t look)
{
    for (uint32_t i = 0; i < world->host_count && look % LOOKS_PER_S == 0; i++) {
        if (sim_host_runs(&world->hosts[i])) {
            sim_gauge_report(&world->hosts[i]);
        }
    }
    sim_movement_look(world);
    sim_world_plan(world, world->now_ns + ORR_NS_PER_S / LOOKS_PER_S, SIM_EVENT_WORLD,
                   SIM_REBALANCER | WATCH, look + 1);
}

void
sim_rebalancer_on_event(SimWorld *world, uint32_t index, uint64_t turn)
{
    Rebalancer *self = NULL;

    if (index == WATCH) {
        watch(world, turn);
        return;
    }
    self = world->rebalancers->pdata[index];
    if (turn != self->turn) {
        return;
    }
    if (self->asked != NULL) {
        on_answer(world, self, g_steal_pointer(&self->asked));
    } else {
        take_step(world, self);
    }
}

/* The nodes of `via`; or those of the cluster that the command is about. */
static SimSet *
nodes_to_ask(SimWorld *world, SimGoal *goal, const SimSet *who)
{
    const SimTarget *via = sim_sentence_target(goal->command, SIM_PART_VIEW);
    uint32_t cluster =
        who != NULL && who->len > 0 ? world->hosts[sim_set_at(who, 0)].spec->cluster : 0;
    SimSet *nodes =
        via != NULL ? sim_target_nodes(world, via, &goal->rng, NULL) : sim_set_new();

    for (uint32_t i = 0; via == NULL && i < world->host_count; i++) {
        if (world->hosts[i].spec->cluster == cluster) {
            sim_set_add(nodes, i);
        }
    }
    return nodes;
}

void
sim_rebalancer_begin(SimWorld *world, const SimSentence *command, uint32_t action,
                     const SimSet *who, OrrRng *rng)
{
    Rebalancer *self = g_new0(Rebalancer, 1);

    self->index = world->rebalancers->len;
    self->action = action;
    self->kind = command->kind;
    self->goal = (SimGoal){.command = command, .drained = sim_set_new(), .rng = *rng};
    self->goal.spans = sim_faults_span_count(world);
    self->nodes = nodes_to_ask(world, &self->goal, who);
    self->request = g_string_new(NULL);
    self->answer = g_string_new(NULL);
    self->give_up_ns = command->kind == SIM_COMMAND_REBALANCE_BOUNDED
                           ? ORR_NEVER
                           : world->now_ns + command->part[SIM_PART_WITHIN].number +
                                 command->part[SIM_PART_HOLD].number + GIVE_UP_NS;
    if (sim_goal_by(command) != SIM_BY_SLOTS) {
        self->goal.figures = g_new0(OrrPlanSlot, ORR_SLOT_COUNT);
    }
    for (guint i = 0; who != NULL && i < who->len; i++) {
        uint32_t shard = sim_goal_shard_of(&world->hosts[sim_set_at(who, i)]);

        if (shard != SIM_NONE) {
            sim_set_add(self->goal.drained, shard);
        }
    }
    g_ptr_array_add(world->rebalancers, self);
    begin_anew(world, self, 0);
}

void
sim_rebalancer_resume(SimWorld *world, const SimSentence *pause, uint32_t action, OrrRng *rng)
{
    Rebalancer *self = NULL;

    sim_rebalancer_begin(world, pause, action, NULL, rng);
    self = world->rebalancers->pdata[world->rebalancers->len - 1];
    self->kind = SIM_COMMAND_REBALANCE_RESUME;
}

void
sim_rebalancers_begin(SimWorld *world)
{
    OrrRng rng = orr_rng_stream(world->options.seed, orr_bytes_of_string("rebalancer"));

    for (uint32_t i = 0; i < world->host_count; i++) {
        sim_gauge_forget(&world->hosts[i]); /* the preload is no load of the scenario */
    }
    sim_world_plan(world, world->now_ns + ORR_NS_PER_S / LOOKS_PER_S, SIM_EVENT_WORLD,
                   SIM_REBALANCER | WATCH, 1);
    if (world->scenario->rebalance.kind != SIM_SENTENCE_NONE) {
        sim_rebalancer_begin(world, &world->scenario->rebalance, SIM_NONE, NULL, &rng);
    }
}

bool
sim_rebalancers_are_busy(const SimWorld *world)
{
    for (guint i = 0; i < world->rebalancers->len; i++) {
        if (waits_for_answer(world->rebalancers->pdata[i])) {
            return true;
        }
    }
    return false;
}
