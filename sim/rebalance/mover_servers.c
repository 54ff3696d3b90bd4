/* Moves ranges of slots that the servers move by themselves, and that go on if this program
 * stops. There are two dialects:
 *
 *                Valkey 9                                 Redis 8.4
 *   begin        source: MIGRATESLOTS SLOTSRANGE ...      target: MIGRATION IMPORT ...
 *   how it goes  source: GETSLOTMIGRATIONS                target: MIGRATION STATUS ID ...
 *   our move is  the newest EXPORT with these slots       the one with the id that IMPORT told
 */
#include <string.h>

#include "mover.h"

#define RANGE_MAX 1024u /* slots: after a failure, a whole range begins anew */
#define LOOK_US INT64_C(50000)

typedef enum Step { BEGIN, STATUS } Step;

typedef struct Dialect {
    const SimMover *mover;
    const char *own_operation; /* as the node says that is asked for the state */
    const char *slots;         /* names of fields */
    const char *reason;
    bool at_target; /* which node is asked */
    void (*begin)(SimMove *move, const char *first, const char *last, SimHubAsker asker);
} Dialect;

typedef struct ServerMove {
    SimMove move;
    const Dialect *dialect;
    char *id; /* Redis: of the task; or NULL */
    gint64 looked_us;
    bool asking;
} ServerMove;

static void on_answer(void *context, uint32_t tag, const SimAnswer *answer,
                      const char *failure);

static void
begin_valkey(SimMove *move, const char *first, const char *last, SimHubAsker asker)
{
    sim_hub_say(move->survey->hub, move->range.from, move->lane, asker, "CLUSTER",
                "MIGRATESLOTS", "SLOTSRANGE", first, last, "NODE",
                sim_plan_node(move->survey->nodes, move->range.to)->id, NULL);
}

static void
begin_redis(SimMove *move, const char *first, const char *last, SimHubAsker asker)
{
    sim_hub_say(move->survey->hub, move->range.to, move->lane, asker, "CLUSTER", "MIGRATION",
                "IMPORT", first, last, NULL);
}

static const Dialect valkey = {&sim_mover_valkey, "EXPORT", "slot_ranges",
                               "message",         false,    begin_valkey};
static const Dialect redis = {&sim_mover_redis, "import", "slots",
                              "last_error",     true,     begin_redis};

/* ---- how it goes */

static bool
has_ended_well(const char *state)
{
    return strcmp(state, "success") == 0 || strcmp(state, "completed") == 0;
}

static bool
has_ended(const char *state)
{
    return has_ended_well(state) || strcmp(state, "failed") == 0 ||
           g_str_has_prefix(state, "cancel");
}

/* Reads "5" or "5-9"; several ranges are none of ours. */
static bool
read_range(const char *text, uint16_t *first, uint16_t *last)
{
    char *end = NULL;
    guint64 from = g_ascii_strtoull(text, &end, 10);
    guint64 to = *end == '-' ? g_ascii_strtoull(end + 1, &end, 10) : from;

    *first = (uint16_t)from;
    *last = (uint16_t)to;
    return end != text && *end == '\0' && from <= to && to < ORR_SLOT_COUNT;
}

static bool
is_ours(const ServerMove *self, const SimAnswer *entry)
{
    uint16_t first = 0;
    uint16_t last = 0;

    if (self->id != NULL) {
        return strcmp(sim_answer_text(entry, "id"), self->id) == 0;
    }
    return strcmp(sim_answer_text(entry, "operation"), self->dialect->own_operation) == 0 &&
           read_range(sim_answer_text(entry, self->dialect->slots), &first, &last) &&
           first == self->move.range.first && last == self->move.range.last;
}

static void
count_sent(SimMove *move)
{
    for (uint32_t slot = move->range.first; slot <= move->range.last; slot++) {
        const uint64_t *figure = move->survey->figures->slots[slot].figure;

        move->keys += figure[ORR_PLAN_KEYS] == ORR_PLAN_UNKNOWN ? 0 : figure[ORR_PLAN_KEYS];
        move->bytes += figure[ORR_PLAN_BYTES] == ORR_PLAN_UNKNOWN ? 0 : figure[ORR_PLAN_BYTES];
    }
}

/* The newest comes first. */
static void
on_status(ServerMove *self, const SimAnswer *answer)
{
    for (size_t i = 0; i < answer->count; i++) {
        const SimAnswer *entry = &answer->items[i];
        const char *state = sim_answer_text(entry, "state");

        if (!is_ours(self, entry)) {
            continue;
        }
        if (has_ended_well(state)) {
            count_sent(&self->move);
            self->move.state = SIM_MOVE_DONE;
        } else if (has_ended(state)) {
            const char *reason = sim_answer_text(entry, self->dialect->reason);

            sim_move_fail(&self->move, sim_failure_of(reason, false),
                          reason[0] != '\0' ? reason : state);
        }
        return;
    }
    sim_move_fail(&self->move, SIM_FAILURE_MAP_CHANGED, "the server has forgotten the move");
}

static void
on_answer(void *context, uint32_t tag, const SimAnswer *answer, const char *failure)
{
    ServerMove *self = context;
    bool at_target = self->dialect->at_target;

    self->asking = false;
    if (answer == NULL) {
        sim_move_fail(&self->move,
                      at_target ? SIM_FAILURE_TARGET_GONE : SIM_FAILURE_SOURCE_GONE, failure);
    } else if (sim_answer_is_error(answer)) {
        sim_move_fail(&self->move, sim_failure_of(answer->text, at_target), answer->text);
    } else if (tag == STATUS) {
        on_status(self, answer);
    } else if (at_target) {
        self->id = g_strdup(answer->text);
    }
}

static void
look(SimMove *move)
{
    ServerMove *self = (ServerMove *)move;
    gint64 now_us = g_get_monotonic_time();
    SimHubAsker asker = {on_answer, self, STATUS};

    if (self->asking || now_us - self->looked_us < LOOK_US || move->state != SIM_MOVE_RUNS) {
        return;
    }
    self->looked_us = now_us;
    self->asking = true;
    if (self->dialect == &valkey) {
        sim_hub_say(move->survey->hub, move->range.from, move->lane, asker, "CLUSTER",
                    "GETSLOTMIGRATIONS", NULL);
    } else {
        sim_hub_say(move->survey->hub, move->range.to, move->lane, asker, "CLUSTER",
                    "MIGRATION", "STATUS", self->id != NULL ? "ID" : "ALL", self->id, NULL);
    }
}

/* ---- the interface */

static ServerMove *
move_new(const Dialect *dialect, SimSurvey *survey, const SimMoveRange *range, uint32_t lane)
{
    ServerMove *self = g_new0(ServerMove, 1);

    self->move =
        (SimMove){.mover = dialect->mover, .survey = survey, .range = *range, .lane = lane};
    self->dialect = dialect;
    self->looked_us = g_get_monotonic_time();
    return self;
}

static SimMove *
begin(const Dialect *dialect, SimSurvey *survey, const SimMoveRange *range, uint32_t lane)
{
    ServerMove *self = move_new(dialect, survey, range, lane);
    char first[8];
    char last[8];

    (void)g_snprintf(first, sizeof first, "%u", range->first);
    (void)g_snprintf(last, sizeof last, "%u", range->last);
    self->asking = true;
    dialect->begin(&self->move, first, last, (SimHubAsker){on_answer, self, BEGIN});
    return &self->move;
}

static SimMove *
begin_by_valkey(SimSurvey *survey, const SimMoveRange *range, uint32_t lane)
{
    return begin(&valkey, survey, range, lane);
}

static SimMove *
begin_by_redis(SimSurvey *survey, const SimMoveRange *range, uint32_t lane)
{
    return begin(&redis, survey, range, lane);
}

static void
free_move(SimMove *move)
{
    ServerMove *self = (ServerMove *)move;

    sim_move_clear(move);
    g_free(self->id);
    g_free(self);
}

const SimMover sim_mover_valkey = {
    .name = "by the servers (MIGRATESLOTS)",
    .slots_max = RANGE_MAX,
    .concurrent = ORR_SLOT_COUNT,
    .one_by_one = true,
    .begin = begin_by_valkey,
    .look = look,
    .free = free_move,
};

const SimMover sim_mover_redis = {
    .name = "by the servers (MIGRATION IMPORT)",
    .slots_max = RANGE_MAX,
    .concurrent = ORR_SLOT_COUNT,
    .one_by_one = true,
    .begin = begin_by_redis,
    .look = look,
    .free = free_move,
};

/* ---- moves of an earlier run */

typedef struct Search {
    const Dialect *dialect;
    SimSurvey *survey;
    GPtrArray *found;
    const uint16_t *surveyed; /* the owners before the search */
} Search;

static int
node_of(const SimSurvey *survey, const char *id)
{
    for (uint32_t i = 0; i < survey->nodes->nodes->len; i++) {
        if (strcmp(sim_plan_node(survey->nodes, i)->id, id) == 0) {
            return (int)i;
        }
    }
    return -1;
}

static void
on_list(void *context, uint32_t node, const SimAnswer *answer, const char *failure)
{
    Search *search = context;
    const Dialect *dialect = search->dialect;

    (void)failure;
    for (size_t i = 0; answer != NULL && i < answer->count; i++) {
        const SimAnswer *entry = &answer->items[i];
        bool is_valkey = dialect == &valkey;
        int peer = node_of(search->survey,
                           sim_answer_text(entry, is_valkey ? "target_node" : "source"));
        SimMoveRange range = {.from = is_valkey ? node : (uint32_t)peer,
                              .to = is_valkey ? (uint32_t)peer : node};
        ServerMove *move;

        if (peer < 0 || has_ended(sim_answer_text(entry, "state")) ||
            strcmp(sim_answer_text(entry, "operation"), dialect->own_operation) != 0 ||
            !read_range(sim_answer_text(entry, dialect->slots), &range.first, &range.last)) {
            continue;
        }
        move = move_new(dialect, search->survey, &range, 1);
        move->id = is_valkey ? NULL : g_strdup(sim_answer_text(entry, "id"));
        g_ptr_array_add(search->found, move);
    }
}

/* A move may have ended since the survey. The node that has listed it knows the new owner. */
static void
on_map(void *context, uint32_t node, const SimAnswer *answer, const char *failure)
{
    Search *search = context;
    const SimPlanNodes *nodes = search->survey->nodes;
    g_autoptr(SimPlanNodes) fresh = answer != NULL && answer->text != NULL
                                        ? sim_plan_nodes_parse_broken(answer->text)
                                        : NULL;

    (void)failure;
    for (uint32_t slot = 0; fresh != NULL && slot < ORR_SLOT_COUNT; slot++) {
        uint16_t before = search->surveyed[slot];
        const char *id = fresh->owner[slot] != ORR_SLOT_UNOWNED
                             ? sim_plan_node(fresh, fresh->owner[slot])->id
                             : "";
        int owner = -1;

        if (before != ORR_SLOT_UNOWNED && strcmp(id, sim_plan_node(nodes, before)->id) != 0) {
            owner = node_of(search->survey, id);
        }
        if (owner >= 0 && (search->dialect->at_target ? (uint32_t)owner : before) == node) {
            search->survey->nodes->owner[slot] = (uint16_t)owner;
        }
    }
}

GPtrArray *
sim_mover_under_way(const SimMover *mover, SimSurvey *survey)
{
    g_autofree uint16_t *surveyed =
        g_memdup2(survey->nodes->owner, sizeof survey->nodes->owner);
    Search search = {mover == &sim_mover_valkey ? &valkey : &redis, survey, g_ptr_array_new(),
                     surveyed};

    for (uint32_t i = 0; i < survey->nodes->nodes->len && mover != &sim_mover_keys; i++) {
        if (sim_plan_node(survey->nodes, i)->failed) {
            continue;
        }
        if (mover == &sim_mover_valkey) {
            sim_hub_say(survey->hub, i, 0, (SimHubAsker){on_list, &search, i}, "CLUSTER",
                        "GETSLOTMIGRATIONS", NULL);
        } else {
            sim_hub_say(survey->hub, i, 0, (SimHubAsker){on_list, &search, i}, "CLUSTER",
                        "MIGRATION", "STATUS", "ALL", NULL);
        }
        sim_hub_say(survey->hub, i, 0, (SimHubAsker){on_map, &search, i}, "CLUSTER", "NODES",
                    NULL);
    }
    sim_hub_finish(survey->hub);
    for (guint i = 0; i < search.found->len; i++) {
        const SimMove *move = g_ptr_array_index(search.found, i);

        for (uint32_t slot = move->range.first; slot <= move->range.last; slot++) {
            survey->nodes->owner[slot] = (uint16_t)move->range.to;
        }
    }
    return search.found;
}
