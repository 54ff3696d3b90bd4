/* command_rebalance_options.c - reads the options of CLUSTER REBALANCE. */
#include "node/commands/command_rebalance.h"
#include "node/rebalance/keeper.h"
#include "node/rebalance/map_plan.h"

#define THRESHOLD_PPM 50000u
#define OFFSET_MAX_S 86399
#define P99_MAX_US INT64_C(3600000000)
#define RETRIES_MAX 1000000000
#define WINDOW_SIZE_MAX 64u

typedef enum Name {
    VERSION,
    MAP,
    RETRIES,
    MOVE,
    NO_MOVES,
    DRAIN,
    WEIGHT,
    THRESHOLD,
    STRATEGY,
    CONCURRENT,
    KEYS,
    BYTES,
    P99,
    WINDOW,
    QUIET_HOURS,
    UTC_OFFSET,
    OFFSET_CHANGE,
    FINISH,
    ROLLBACK,
    NAMES,
} Name;

typedef struct Option {
    const char *word;
    unsigned group;
    size_t count; /* of its values */
    int64_t low;  /* range of its last value; both 0: that is not a plain number */
    int64_t high;
} Option;

static const Option OPTIONS[NAMES] = {
    [VERSION] = {"version", ORR_OPTIONS_VERSION, 1, 1, INT64_MAX},
    [MAP] = {"map", ORR_OPTIONS_START, 1, 1, INT64_MAX},
    [RETRIES] = {"retries", ORR_OPTIONS_START, 1, 0, RETRIES_MAX},
    [MOVE] = {"move", ORR_OPTIONS_MOVES, 4, 0, 0},
    [NO_MOVES] = {"no-moves", ORR_OPTIONS_MOVES, 0, 0, 0},
    [DRAIN] = {"drain", ORR_OPTIONS_PLANNING, 1, 0, 0},
    [WEIGHT] = {"weight", ORR_OPTIONS_PLANNING, 2, 0, ORR_PLAN_WEIGHT_MAX},
    [THRESHOLD] = {"threshold", ORR_OPTIONS_PLANNING, 1, 0, 100},
    [STRATEGY] = {"strategy", ORR_OPTIONS_PACE, 1, 0, 0},
    [CONCURRENT] = {"concurrent", ORR_OPTIONS_PACE, 1, 1, ORR_PACE_SLOTS_MAX},
    [KEYS] = {"keys-per-second", ORR_OPTIONS_PACE, 1, 1, (int64_t)ORR_PACE_RATE_MAX},
    [BYTES] = {"bytes-per-second", ORR_OPTIONS_PACE, 1, 1, (int64_t)ORR_PACE_RATE_MAX},
    [P99] = {"p99", ORR_OPTIONS_PACE, 1, 0, 0},
    [WINDOW] = {"window", ORR_OPTIONS_PACE, 1, 0, 0},
    [QUIET_HOURS] = {"quiet-hours", ORR_OPTIONS_PACE, 1, 1, ORR_PACE_HOURS - 1},
    [UTC_OFFSET] = {"utc-offset", ORR_OPTIONS_PACE, 1, -OFFSET_MAX_S, OFFSET_MAX_S},
    [OFFSET_CHANGE] = {"offset-change", ORR_OPTIONS_PACE, 2, -OFFSET_MAX_S, OFFSET_MAX_S},
    [FINISH] = {"finish", ORR_OPTIONS_ABORT, 0, 0, 0},
    [ROLLBACK] = {"rollback", ORR_OPTIONS_ABORT, 0, 0, 0},
};

G_GNUC_PRINTF(3, 4)
static bool
refuse(const OrrRebalanceOptions *self, Name name, const char *format, ...)
{
    g_autoptr(GString) text = g_string_new("ERR ");
    va_list arguments;

    g_string_append_printf(text, "%s ", OPTIONS[name].word);
    g_string_ascii_up(text);
    va_start(arguments, format);
    g_string_append_vprintf(text, format, arguments);
    va_end(arguments);
    orr_reply_error(self->context->reply, text->str);
    return false;
}

static bool
read_number(const OrrRebalanceOptions *self, Name name, OrrBytes word, int64_t low,
            int64_t high, int64_t *number)
{
    return (orr_parse_integer(word, number) && *number >= low && *number <= high) ||
           refuse(self, name, "needs a number from %" G_GINT64_FORMAT " to %" G_GINT64_FORMAT,
                  low, high);
}

/* Shards */

/* A shard without slots takes part if its primary lives; after a drain only if WEIGHT names it.
 * Explicit moves may also name others. */
static void
list_shards(OrrRebalanceOptions *self)
{
    const OrrNode *node = orr_command_node(self->context);
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->shard_count; i++) {
        const OrrShard *shard = members->shards[i];
        const OrrMember *primary = orr_members_primary_of(members, shard);
        OrrPlanShard entry = {.id = shard->id, .weight = 1, .room_bytes = ORR_PLAN_ANY_ROOM};

        if (shard->slot_count == 0) {
            if (primary == NULL || !orr_member_counts(primary) ||
                primary->role == ORR_ROLE_WITNESS) {
                continue;
            }
            entry.weight = !orr_kept_plan_has_drained(node->rebalance->plan, &shard->id);
            entry.state =
                primary->state == ORR_MEMBER_ALIVE ? ORR_PLAN_JOINING : ORR_PLAN_DRAINING;
        }
        g_array_append_val(self->shards, entry);
    }
}

/* By its own id or that of a member. NULL: the client has the error. */
static OrrPlanShard *
read_shard(const OrrRebalanceOptions *self, OrrBytes word)
{
    const OrrMember *member = orr_cluster_find_node(self->context, word);
    OrrPlanShard *shard = NULL;
    OrrId id;

    if (orr_id_parse(word, &id) == ORR_OK) {
        shard = orr_map_plan_find(self->shards, member != NULL ? &member->shard->id : &id);
    }
    if (shard == NULL) {
        orr_reply_error_about(
            self->context->reply,
            member != NULL ? "ERR No slots can move to node " : "ERR Unknown node ", word, "");
    }
    return shard;
}

static bool
read_move(OrrRebalanceOptions *self, const OrrBytes *words)
{
    const OrrPlanShard *from = NULL;
    const OrrPlanShard *to = NULL;
    int64_t first = 0;
    int64_t last = 0;

    if (!read_number(self, MOVE, words[0], 0, ORR_SLOT_COUNT - 1, &first) ||
        !read_number(self, MOVE, words[1], first, ORR_SLOT_COUNT - 1, &last)) {
        return false;
    }
    from = read_shard(self, words[2]);
    to = from != NULL ? read_shard(self, words[3]) : NULL;
    if (to == NULL) {
        return false;
    }
    if (from == to) {
        return refuse(self, MOVE, "needs two different shards");
    }
    orr_kept_plan_add(self->draft, (OrrSlotRange){(uint16_t)first, (uint16_t)last}, &from->id,
                      &to->id);
    return true;
}

static bool
read_weight(const OrrRebalanceOptions *self, OrrBytes word, int64_t weight)
{
    OrrPlanShard *shard = read_shard(self, word);

    if (shard != NULL) {
        shard->weight = (uint32_t)weight;
    }
    return shard != NULL;
}

/* The pace */

static bool
read_strategy(OrrRebalanceOptions *self, OrrBytes word)
{
    self->has_strategy = true;
    for (int i = 0; i < ORR_PACE_STRATEGIES; i++) {
        if (orr_arg_is(word, orr_pace_strategy_name((OrrPaceStrategy)i))) {
            self->draft->pace.strategy = (OrrPaceStrategy)i;
            return true;
        }
    }
    return refuse(self, STRATEGY, "needs immediate, gradual or off-peak");
}

static bool
read_p99(const OrrRebalanceOptions *self, OrrBytes word)
{
    bool automatic = orr_arg_is(word, "auto");
    int64_t p99_us = 0;

    if (!automatic && !read_number(self, P99, word, 0, P99_MAX_US, &p99_us)) {
        return false;
    }
    self->draft->pace.p99_max_ns = automatic ? ORR_REBALANCE_P99_AUTO : p99_us * ORR_NS_PER_US;
    return true;
}

static bool
read_window(const OrrRebalanceOptions *self, OrrBytes word)
{
    OrrPaceSettings *pace = &self->draft->pace;
    g_autofree char *text = g_strndup((const char *)word.data, MIN(word.size, WINDOW_SIZE_MAX));

    if (pace->window_count == ORR_PACE_WINDOWS_MAX) {
        return refuse(self, WINDOW, "may be given at most %u times", ORR_PACE_WINDOWS_MAX);
    }
    return (text != NULL && strlen(text) == word.size &&
            orr_pace_window_parse(text, &pace->windows[pace->window_count++]) == ORR_OK) ||
           refuse(self, WINDOW, "is written as 22:00-06:00 or mon-fri/22:00-06:00");
}

static bool
read_change(const OrrRebalanceOptions *self, OrrBytes word, int64_t offset_s)
{
    OrrPaceZone *zone = &self->draft->pace.zone;
    int64_t earliest_s =
        zone->change_count == 0 ? 0 : zone->changes[zone->change_count - 1].at_s + 1;
    int64_t at_s = 0;

    if (zone->change_count == ORR_PACE_CHANGES_MAX) {
        return refuse(self, OFFSET_CHANGE, "may be given at most %u times",
                      ORR_PACE_CHANGES_MAX);
    }
    if (!read_number(self, OFFSET_CHANGE, word, earliest_s, (int64_t)ORR_KEPT_NUMBER_MAX,
                     &at_s)) {
        return false;
    }
    zone->changes[zone->change_count++] = (OrrPaceChange){at_s, (int32_t)offset_s};
    return true;
}

/* All options */

static bool
take(OrrRebalanceOptions *self, Name name, const OrrBytes *words, int64_t number)
{
    OrrKeptPlan *draft = self->draft;

    switch (name) {
    case VERSION:
        self->version = (uint64_t)number;
        break;
    case MAP:
        draft->map = (uint64_t)number;
        break;
    case RETRIES:
        draft->retries = (uint32_t)number;
        break;
    case MOVE:
        return read_move(self, words);
    case DRAIN:
    case WEIGHT:
        return read_weight(self, words[0], number);
    case THRESHOLD:
        self->threshold_ppm = (uint32_t)number * 10000;
        break;
    case STRATEGY:
        return read_strategy(self, words[0]);
    case CONCURRENT:
        draft->pace.slots_max = (uint32_t)number;
        break;
    case KEYS:
        draft->pace.keys_per_s = (uint64_t)number;
        break;
    case BYTES:
        draft->pace.bytes_per_s = (uint64_t)number;
        break;
    case P99:
        return read_p99(self, words[0]);
    case WINDOW:
        return read_window(self, words[0]);
    case QUIET_HOURS:
        draft->pace.quiet_hours = (uint32_t)number;
        break;
    case UTC_OFFSET:
        draft->pace.zone.offset_s = (int32_t)number;
        break;
    case OFFSET_CHANGE:
        return read_change(self, words[0], number);
    case FINISH:
    case ROLLBACK:
        draft->rolls_back = name == ROLLBACK;
        break;
    case NO_MOVES:
    case NAMES:
        break;
    }
    return true;
}

/* Reads the option at word `*at`, and moves behind it. */
static bool
read_option(OrrRebalanceOptions *self, unsigned allowed, size_t *at)
{
    const OrrBytes *words = &self->context->args[*at];

    for (Name name = 0; name < NAMES; name++) {
        const Option *option = &OPTIONS[name];
        int64_t number = 0;

        if ((option->group & allowed) == 0 || !orr_arg_is(words[0], option->word)) {
            continue;
        }
        self->given |= option->group;
        *at += option->count + 1;
        if (*at > self->context->arg_count) {
            return refuse(self, name, "needs %zu value%s", option->count,
                          option->count > 1 ? "s" : "");
        }
        return (option->high == 0 || read_number(self, name, words[option->count], option->low,
                                                 option->high, &number)) &&
               take(self, name, words + 1, number);
    }
    orr_reply_error_about(self->context->reply, "ERR this action has no option '", words[0],
                          "'");
    return false;
}

static bool
fit_together(const OrrRebalanceOptions *self)
{
    const OrrPaceSettings *pace = &self->draft->pace;
    int calendars = (pace->window_count > 0) + (pace->quiet_hours > 0);
    int twice = orr_kept_plan_overlap(self->draft);

    if (twice >= 0) {
        return refuse(self, MOVE, "names slot %d twice", twice);
    }
    if ((self->given & ORR_OPTIONS_MOVES) != 0 && (self->given & ORR_OPTIONS_PLANNING) != 0) {
        return refuse(self, MOVE, "cannot be combined with DRAIN, WEIGHT or THRESHOLD");
    }
    if (pace->strategy == ORR_PACE_OFF_PEAK && calendars != 1) {
        return refuse(self, STRATEGY, "off-peak needs either WINDOW or QUIET-HOURS");
    }
    if (pace->strategy != ORR_PACE_OFF_PEAK && calendars != 0) {
        return refuse(self, pace->window_count > 0 ? WINDOW : QUIET_HOURS,
                      "needs STRATEGY off-peak");
    }
    return true;
}

bool
orr_rebalance_options_read(OrrCommandContext *context, unsigned allowed,
                           OrrRebalanceOptions *options)
{
    *options = (OrrRebalanceOptions){.context = context,
                                     .draft = orr_kept_plan_new(),
                                     .shards = g_array_new(false, false, sizeof(OrrPlanShard)),
                                     .threshold_ppm = THRESHOLD_PPM};
    if ((allowed & ORR_OPTIONS_PLANNING) != 0) {
        list_shards(options);
    }
    for (size_t at = 3; at < context->arg_count;) {
        if (!read_option(options, allowed, &at)) {
            return false;
        }
    }
    return fit_together(options);
}

void
orr_rebalance_options_clear(OrrRebalanceOptions *options)
{
    orr_kept_plan_free(options->draft);
    g_array_unref(options->shards);
}
