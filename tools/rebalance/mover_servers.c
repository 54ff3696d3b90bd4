/* Moves ranges of slots that the servers move by themselves, and that go on if this program
 * stops. There are two dialects:
 *
 *                Valkey 9                                 Redis 8.4
 *   begin        source: MIGRATESLOTS SLOTSRANGE ...      target: MIGRATION IMPORT ...
 *   how it goes  source: GETSLOTMIGRATIONS                target: MIGRATION STATUS ID ...
 *   our move is  the newest EXPORT with these slots       the one with the id that IMPORT told
 *   give up      source: CANCELSLOTMIGRATIONS             target: MIGRATION CANCEL ID ...
 *
 * A move that seems to have failed may have ended well, or still run: Redis retries by itself.
 * So a retry first asks for the owner and for the state.
 *
 * Redis 8.8 completes a move even if the target has rejected its keys. Only the target's
 * counter unexpected_error_replies tells, so it is read before the move and after each status.
 */
#include <string.h>

#include "mover.h"
#include "protocol/node_line.h"

#define RANGE_MAX 1024u /* slots: after a failure, a whole range begins anew */
#define LOOK_US INT64_C(50000)
#define QUIET_TIMEOUTS 6 /* A move that takes longer gets a note. */

typedef enum Step {
    SOURCE_STATE,
    TARGET_STATE,
    BEGIN,
    STATUS,
    OWNER,
    REVIEW,
    CANCEL,
    CAUSE, /* Valkey: the target's reason for a failure */
    ERRORS_BEFORE,
    ERRORS_DURING,
    ERRORS_AFTER,
} Step;

typedef struct Dialect {
    const SimMover *mover;
    const char *own_operation; /* as the node says that is asked for the state */
    const char *slots;         /* names of fields */
    const char *reason;
    bool at_target; /* which node is asked */
} Dialect;

typedef struct ServerMove {
    SimMove move;
    const Dialect *dialect;
    char *id; /* of the task (Valkey: only during CAUSE); or NULL */
    gint64 looked_us;
    gint64 begun_us;
    gint64 quiet_us; /* The next note is due at this age. */
    uint64_t errors; /* the counter of `errors_node` */
    uint32_t errors_node;
    bool asking;
} ServerMove;

static void on_answer(void *context, uint32_t tag, const SimAnswer *answer,
                      const char *failure);

static const Dialect valkey = {&sim_mover_valkey, "EXPORT", "slot_ranges", "message", false};
static const Dialect redis = {&sim_mover_redis, "import", "slots", "last_error", true};

static bool
is_at_target(const ServerMove *self, Step step)
{
    return step == OWNER || step == TARGET_STATE || step >= CAUSE ||
           (step != SOURCE_STATE && self->dialect->at_target);
}

/* Sends CLUSTER (INFO for the counter of errors) and the words up to the first NULL. */
static void
say(ServerMove *self, Step step, const char *const words[6])
{
    SimMove *move = &self->move;
    uint32_t shard = is_at_target(self, step) ? move->range.to : move->range.from;

    move->state = SIM_MOVE_RUNS;
    self->asking = true;
    if (!sim_lock_is_lost(move->shards->lock)) {
        sim_hub_say(move->shards->hub, move->shards->all[shard].node, sim_move_lane(move),
                    (SimHubAsker){on_answer, self, step},
                    step >= ERRORS_BEFORE ? "INFO" : "CLUSTER", words[0], words[1], words[2],
                    words[3], words[4], words[5], NULL);
    }
}

static void
ask_to_begin(ServerMove *self)
{
    const SimMove *move = &self->move;
    g_autofree char *first = g_strdup_printf("%u", move->range.first);
    g_autofree char *last = g_strdup_printf("%u", move->range.last);

    g_clear_pointer(&self->id, g_free);
    if (self->dialect == &valkey) {
        say(self, BEGIN,
            (const char *[6]){"MIGRATESLOTS", "SLOTSRANGE", first, last, "NODE",
                              move->shards->all[move->range.to].id});
    } else {
        say(self, BEGIN, (const char *[6]){"MIGRATION", "IMPORT", first, last});
    }
}

static void
ask_state(ServerMove *self, Step step)
{
    say(self, step, (const char *[6]){"INFO"});
}

static void
ask_status(ServerMove *self, Step step)
{
    if (self->dialect == &valkey) {
        say(self, step, (const char *[6]){"GETSLOTMIGRATIONS"});
    } else {
        say(self, step,
            (const char *[6]){"MIGRATION", "STATUS", self->id != NULL ? "ID" : "ALL",
                              self->id});
    }
}

static void
ask_owner(SimMove *move)
{
    say((ServerMove *)move, OWNER, (const char *[6]){"NODES"});
}

static void
cancel(ServerMove *self)
{
    if (self->dialect == &valkey) {
        say(self, CANCEL, (const char *[6]){"CANCELSLOTMIGRATIONS"});
    } else {
        say(self, CANCEL, (const char *[6]){"MIGRATION", "CANCEL", "ID", self->id});
    }
}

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

/* Several ranges are none of ours. */
static bool
read_range(const char *text, uint16_t *first, uint16_t *last)
{
    OrrSlotRange range = {0};
    bool is_range = sim_node_range_read(text, &range);

    *first = range.first;
    *last = range.last;
    return is_range;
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
finish(SimMove *move)
{
    move->state = SIM_MOVE_DONE;
    for (uint32_t slot = move->range.first; slot <= move->range.last; slot++) {
        const uint64_t *figure = move->shards->survey->figures->slots[slot].figure;

        move->keys += figure[ORR_PLAN_KEYS] == ORR_PLAN_UNKNOWN ? 0 : figure[ORR_PLAN_KEYS];
        move->bytes += figure[ORR_PLAN_BYTES] == ORR_PLAN_UNKNOWN ? 0 : figure[ORR_PLAN_BYTES];
    }
}

static void
pass_errors(ServerMove *self, Step step)
{
    if (step == ERRORS_BEFORE) {
        ask_to_begin(self);
    } else if (step == ERRORS_AFTER) {
        finish(&self->move);
    }
}

static void
ask_errors(ServerMove *self, Step step)
{
    if (self->dialect == &redis && self->move.shards->is_redis && !self->move.given_up) {
        say(self, step, (const char *[6]){"stats"});
    } else {
        pass_errors(self, step);
    }
}

static void
on_errors(ServerMove *self, Step step, const SimAnswer *info)
{
    SimMove *move = &self->move;
    uint64_t errors = sim_answer_info_number(info, "unexpected_error_replies");
    uint32_t node = move->shards->all[move->range.to].node;

    if (step != ERRORS_BEFORE && node == self->errors_node && errors > self->errors) {
        move->rejected = true;
        sim_move_fail(move, SIM_FAILURE_OTHER, SIM_FAILURE_REJECTS);
        return;
    }
    self->errors = errors;
    self->errors_node = node;
    pass_errors(self, step);
}

static void
note_long_move(ServerMove *self, const char *state)
{
    const SimMove *move = &self->move;
    gint64 age_us = g_get_monotonic_time() - self->begun_us;

    if (age_us >= self->quiet_us) {
        self->quiet_us = 2 * age_us;
        g_ptr_array_add(move->shards->notes,
                        g_strdup_printf("slots %u-%u are still on their way to %s after %d s; "
                                        "the server's state is %s",
                                        move->range.first, move->range.last,
                                        sim_shards_name(move->shards, move->range.to),
                                        (int)(age_us / G_USEC_PER_SEC), state));
    }
}

/* The newest comes first. NULL: the server does not know the move. */
static const SimAnswer *
find_ours(const ServerMove *self, const SimAnswer *answer)
{
    for (size_t i = 0; i < answer->count; i++) {
        if (is_ours(self, &answer->items[i])) {
            return &answer->items[i];
        }
    }
    return NULL;
}

static void
on_status(ServerMove *self, const SimAnswer *entry)
{
    const char *state = entry != NULL ? sim_answer_text(entry, "state") : NULL;

    if (state == NULL) {
        sim_move_fail(&self->move, SIM_FAILURE_MAP_CHANGED,
                      "the server has forgotten the move");
    } else if (has_ended_well(state)) {
        ask_errors(self, ERRORS_AFTER);
    } else if (has_ended(state)) {
        const char *reason = sim_answer_text(entry, self->dialect->reason);

        sim_move_fail(&self->move, sim_failure_of(reason, false),
                      reason[0] != '\0' ? reason : state);
        if (self->dialect == &valkey && strstr(reason, "on the target node") != NULL) {
            self->id = g_strdup(sim_answer_text(entry, "name"));
            ask_status(self, CAUSE);
        }
    } else {
        note_long_move(self, state);
        ask_errors(self, ERRORS_DURING);
    }
}

/* The source's reason stays if the target knows no better one. */
static void
on_cause(ServerMove *self, const SimAnswer *answer)
{
    g_autofree char *name = g_steal_pointer(&self->id);

    self->move.state = SIM_MOVE_FAILED;
    for (size_t i = 0; answer != NULL && i < answer->count; i++) {
        const char *reason = sim_answer_text(&answer->items[i], "message");

        if (strcmp(sim_answer_text(&answer->items[i], "name"), name) == 0 && *reason != '\0') {
            sim_move_fail(&self->move, sim_failure_of(reason, true), reason);
        }
    }
}

static void
on_review(ServerMove *self, const SimAnswer *entry)
{
    const char *state = entry != NULL ? sim_answer_text(entry, "state") : "cancelled";
    bool runs = !has_ended(state);

    if (entry != NULL && self->dialect == &redis && self->id == NULL) {
        self->id = g_strdup(sim_answer_text(entry, "id"));
    }
    if (runs ? self->move.given_up : self->dialect == &redis && strcmp(state, "failed") == 0) {
        cancel(self);
    } else if (!runs) {
        ask_owner(&self->move);
    }
}

static void
on_owner(ServerMove *self, const SimAnswer *answer)
{
    SimMove *move = &self->move;
    g_autoptr(SimPlanNodes) view = sim_plan_nodes_parse_broken(sim_answer_string(answer));

    if (view != NULL &&
        view->owner[move->range.first] ==
            sim_plan_nodes_find(view, move->shards->all[move->range.to].id, NULL)) {
        ask_errors(self, ERRORS_AFTER);
    } else if (move->given_up) {
        move->state = SIM_MOVE_STAYED;
    } else {
        ask_state(self, SOURCE_STATE);
    }
}

static void
on_answer(void *context, uint32_t tag, const SimAnswer *answer, const char *failure)
{
    ServerMove *self = context;
    bool at_target = is_at_target(self, (Step)tag);

    self->asking = false;
    if (tag == CAUSE) {
        on_cause(self, answer);
    } else if (answer == NULL) {
        sim_move_fail(&self->move,
                      at_target ? SIM_FAILURE_TARGET_GONE : SIM_FAILURE_SOURCE_GONE, failure);
    } else if (sim_answer_is_error(answer)) {
        sim_move_fail(&self->move, sim_failure_of(answer->text, at_target), answer->text);
    } else if (tag <= TARGET_STATE &&
               strstr(sim_answer_string(answer), "cluster_state:ok") == NULL) {
        sim_move_fail(&self->move, sim_failure_of(SIM_FAILURE_NOT_OK, at_target),
                      SIM_FAILURE_NOT_OK);
    } else if (tag == SOURCE_STATE) {
        ask_state(self, TARGET_STATE);
    } else if (tag == TARGET_STATE) {
        ask_errors(self, ERRORS_BEFORE);
    } else if (tag >= ERRORS_BEFORE) {
        on_errors(self, (Step)tag, answer);
    } else if (tag == STATUS) {
        on_status(self, find_ours(self, answer));
    } else if (tag == REVIEW) {
        on_review(self, find_ours(self, answer));
    } else if (tag == CANCEL) {
        ask_owner(&self->move);
    } else if (tag == OWNER) {
        on_owner(self, answer);
    } else if (at_target) {
        self->id = g_strdup(answer->text);
    }
}

static void
look(SimMove *move)
{
    ServerMove *self = (ServerMove *)move;
    gint64 now_us = g_get_monotonic_time();

    if (!self->asking && now_us - self->looked_us >= LOOK_US && move->state == SIM_MOVE_RUNS) {
        self->looked_us = now_us;
        ask_status(self, STATUS);
    }
}

/* ---- the interface */

static void
review(SimMove *move)
{
    ask_status((ServerMove *)move, REVIEW);
}

static ServerMove *
move_new(const Dialect *dialect, SimShards *shards, const SimMoveRange *range)
{
    ServerMove *self = g_new0(ServerMove, 1);

    self->move = (SimMove){.mover = dialect->mover, .shards = shards, .range = *range};
    self->dialect = dialect;
    self->looked_us = self->begun_us = g_get_monotonic_time();
    self->quiet_us = QUIET_TIMEOUTS * sim_hub_access(shards->hub)->timeout_ns / ORR_NS_PER_US;
    self->errors = UINT64_MAX;
    return self;
}

static SimMove *
begin(ServerMove *self)
{
    ask_state(self, SOURCE_STATE);
    return &self->move;
}

static SimMove *
begin_by_valkey(SimShards *shards, const SimMoveRange *range, SimSide keep)
{
    (void)keep;
    return begin(move_new(&valkey, shards, range));
}

static SimMove *
begin_by_redis(SimShards *shards, const SimMoveRange *range, SimSide keep)
{
    (void)keep;
    return begin(move_new(&redis, shards, range));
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
    .retry = review,
    .give_up = review,
    .look = look,
    .free = free_move,
};

const SimMover sim_mover_redis = {
    .name = "by the servers (MIGRATION IMPORT)",
    .slots_max = RANGE_MAX,
    .concurrent = ORR_SLOT_COUNT,
    .one_by_one = true,
    .one_import = true,
    .begin = begin_by_redis,
    .retry = review,
    .give_up = review,
    .look = look,
    .free = free_move,
};

/* ---- moves of an earlier run */

typedef struct Search {
    const Dialect *dialect;
    SimShards *shards;
    GPtrArray *found;
} Search;

/* Redis goes on trying a failed import until the task gets an end time. */
static bool
is_alive(const Dialect *dialect, const SimAnswer *entry)
{
    const char *state = sim_answer_text(entry, "state");

    return !has_ended(state) || (dialect == &redis && strcmp(state, "failed") == 0 &&
                                 sim_answer_get(entry, "end_time")->integer < 0);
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
        int peer = sim_shards_find(
            search->shards, sim_answer_text(entry, is_valkey ? "target_node" : "source"));
        SimMoveRange range = {.from = is_valkey ? node : (uint32_t)peer,
                              .to = is_valkey ? (uint32_t)peer : node,
                              .again = true};
        ServerMove *move;

        if (peer < 0 || !is_alive(dialect, entry) ||
            strcmp(sim_answer_text(entry, "operation"), dialect->own_operation) != 0 ||
            !read_range(sim_answer_text(entry, dialect->slots), &range.first, &range.last)) {
            continue;
        }
        move = move_new(dialect, search->shards, &range);
        move->id = is_valkey ? NULL : g_strdup(sim_answer_text(entry, "id"));
        g_ptr_array_add(search->found, move);
    }
}

GPtrArray *
sim_mover_under_way(const SimMover *mover, SimShards *shards)
{
    Search search = {mover == &sim_mover_valkey ? &valkey : &redis, shards, g_ptr_array_new()};

    for (uint32_t i = 0; i < shards->count && mover != &sim_mover_keys; i++) {
        SimHubAsker asker = {on_list, &search, i};

        if (shards->all[i].absent) {
            continue;
        }
        if (mover == &sim_mover_valkey) {
            sim_hub_say(shards->hub, shards->all[i].node, 0, asker, "CLUSTER",
                        "GETSLOTMIGRATIONS", NULL);
        } else {
            sim_hub_say(shards->hub, shards->all[i].node, 0, asker, "CLUSTER", "MIGRATION",
                        "STATUS", "ALL", NULL);
        }
    }
    sim_hub_finish(shards->hub);
    return search.found;
}
