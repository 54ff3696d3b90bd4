/* Keys and bytes of the slots, and how fast keys can be read. */
#include <string.h>

#include "cli/fault.h"
#include "survey.h"

#define GROUP_MAX 256u    /* questions under way: clients wait for less than a millisecond */
#define SLOT_SAMPLE "5"   /* keys of a slot */
#define SAMPLED_SLOTS 64u /* of a node, if only the sum of bytes matters */
#define TRIPS 50u
#define DUMPED_MAX 100u             /* keys */
#define DUMPED_BYTES_MAX (1u << 20) /* of all: their answers take memory at the server */
#define DUMPED_MIN 10u              /* fewer say little */
#define DUMPED_SIZE_MAX                                                                        \
    65536 /* bytes of a key that is serialised to see how long that takes                      \
           */

typedef struct Sample {
    uint32_t node;
    uint16_t slot;
    char *key;
    size_t size;
    uint64_t bytes; /* 0: it has gone meanwhile */
} Sample;

typedef struct Count {
    SimSurvey *survey;
    uint32_t without_stats; /* nodes */
    char *failure;
} Count;

static void
clear_sample(gpointer data)
{
    g_free(((Sample *)data)->key);
}

static Sample *
sample_at(const SimSurvey *self, uint32_t index)
{
    return &g_array_index(self->samples, Sample, index);
}

static void
note(SimSurvey *self, const char *text)
{
    g_ptr_array_add(self->notes, g_strdup(text));
}

/* CLUSTER SLOT-STATS counts all databases. The other commands see only the selected one. */
static void
select_database(SimSurvey *self, guint index)
{
    g_autofree char *text =
        g_strdup_printf("%u", g_array_index(self->databases, uint32_t, index));

    for (uint32_t i = 0; self->databases->len > 1 && i < self->nodes->nodes->len; i++) {
        const SimPlanNode *node = sim_plan_node(self->nodes, i);

        if (!node->failed && node->port != 0) {
            sim_hub_say(self->hub, i, 0, (SimHubAsker){0}, "SELECT", text, NULL);
        }
    }
    sim_hub_finish(self->hub);
}

/* ---- CLUSTER SLOT-STATS */

static void
on_stats(void *context, uint32_t node, const SimAnswer *answer, const char *failure)
{
    Count *count = context;

    (void)node;
    if (answer == NULL) {
        count->failure = count->failure != NULL ? count->failure : g_strdup(failure);
        return;
    }
    count->without_stats += sim_answer_is_error(answer);
    for (size_t i = 0; i < answer->count; i++) {
        const SimAnswer *entry = &answer->items[i];
        const SimAnswer *stats = entry->count == 2 ? &entry->items[1] : NULL;
        int64_t slot = stats != NULL ? entry->items[0].integer : -1;

        for (size_t k = 0; slot >= 0 && slot < ORR_SLOT_COUNT && k + 1 < stats->count; k += 2) {
            sim_plan_figures_add(count->survey->figures, (uint32_t)slot, stats->items[k].text,
                                 (uint64_t)MAX(stats->items[k + 1].integer, 0));
        }
    }
}

static void
ask_stats(Count *count)
{
    SimSurvey *survey = count->survey;

    for (uint32_t i = 0; i < survey->nodes->nodes->len; i++) {
        if (!sim_plan_node(survey->nodes, i)->failed) {
            sim_hub_say(survey->hub, i, 0, (SimHubAsker){on_stats, count, i}, "CLUSTER",
                        "SLOT-STATS", "SLOTSRANGE", "0", "16383", NULL);
        }
    }
    sim_hub_finish(survey->hub);
}

static void
keep_growth(uint64_t *figure, uint64_t later)
{
    if (*figure != ORR_PLAN_UNKNOWN) {
        *figure = later != ORR_PLAN_UNKNOWN && later >= *figure ? later - *figure : later;
    }
}

bool
sim_survey_measure(SimSurvey *survey, OrrTime span_ns, GError **error)
{
    SimPlanFigures *first = survey->figures;
    g_autofree SimPlanFigures *second = sim_plan_figures_new();
    Count count = {.survey = survey};

    if (!first->known[ORR_PLAN_CPU] && !first->known[ORR_PLAN_TRAFFIC]) {
        return true;
    }
    g_usleep((gulong)(span_ns / ORR_NS_PER_US));
    sim_hub_hang_up(survey->hub, 0);
    survey->figures = second;
    ask_stats(&count);
    survey->figures = first;
    if (count.failure != NULL || count.without_stats != 0) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_IO, "measuring the load: %s",
                    count.failure != NULL ? count.failure
                                          : "a node refuses CLUSTER SLOT-STATS");
        g_free(count.failure);
        return false;
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        for (int i = ORR_PLAN_CPU; i <= ORR_PLAN_TRAFFIC; i++) {
            keep_growth(&first->slots[slot].figure[i], second->slots[slot].figure[i]);
        }
    }
    return true;
}

/* ---- keys of hot slots */

static void
clear_hot_key(gpointer data)
{
    g_free(((SimHotKey *)data)->key);
}

static void
on_hot_keys(void *context, uint32_t slot, const SimAnswer *answer, const char *failure)
{
    SimSurvey *self = context;

    (void)failure; /* The plan still names the slot. */
    for (size_t i = 0; answer != NULL && i < answer->count && answer->items[i].text != NULL;
         i++) {
        SimHotKey hot = {(uint16_t)slot, g_strescape(answer->items[i].text, NULL)};

        g_array_append_val(self->hot_keys, hot);
    }
}

static void
ask_hot_keys(SimSurvey *survey, const OrrPlan *plan)
{
    g_autofree char *most = g_strdup_printf("%u", SIM_HOT_KEYS_MAX);

    for (size_t i = 0; i < plan->hot_count; i++) {
        uint16_t slot = plan->hot_slots[i];
        g_autofree char *text = g_strdup_printf("%u", slot);

        if (survey->nodes->owner[slot] != ORR_SLOT_UNOWNED) {
            sim_hub_say(survey->hub, survey->nodes->owner[slot], 0,
                        (SimHubAsker){on_hot_keys, survey, slot}, "CLUSTER", "GETKEYSINSLOT",
                        text, most, NULL);
            sim_hub_finish(survey->hub);
        }
    }
}

void
sim_survey_hot_keys(SimSurvey *survey, const OrrPlan *plan)
{
    survey->hot_keys = g_array_new(FALSE, FALSE, sizeof(SimHotKey));
    g_array_set_clear_func(survey->hot_keys, clear_hot_key);
    for (guint i = survey->databases->len; i-- > 0;) {
        select_database(survey, i);
        ask_hot_keys(survey, plan);
    }
}

/* ---- CLUSTER COUNTKEYSINSLOT */

static void
on_count(void *context, uint32_t slot, const SimAnswer *answer, const char *failure)
{
    Count *count = context;

    if (answer == NULL || answer->type != ORR_ITEM_INTEGER) {
        count->failure =
            count->failure != NULL
                ? count->failure
                : g_strdup(answer != NULL && answer->text != NULL ? answer->text : failure);
        return;
    }
    sim_plan_figures_add(count->survey->figures, slot, "key-count",
                         (uint64_t)MAX(answer->integer, 0));
}

static void
count_keys(Count *count)
{
    SimSurvey *self = count->survey;
    char text[8];

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT && count->failure == NULL; slot++) {
        if (self->nodes->owner[slot] != ORR_SLOT_UNOWNED) {
            (void)g_snprintf(text, sizeof text, "%u", slot);
            sim_hub_say(self->hub, self->nodes->owner[slot], 0,
                        (SimHubAsker){on_count, count, slot}, "CLUSTER", "COUNTKEYSINSLOT",
                        text, NULL);
        }
        if (sim_hub_due(self->hub) >= GROUP_MAX) {
            sim_hub_finish(self->hub);
        }
    }
    sim_hub_finish(self->hub);
}

/* ---- sampled keys */

static void
on_keys(void *context, uint32_t slot, const SimAnswer *answer, const char *failure)
{
    SimSurvey *self = context;

    (void)failure; /* A sample may be smaller. */
    for (size_t i = 0; answer != NULL && i < answer->count; i++) {
        const SimAnswer *key = &answer->items[i];
        Sample sample = {.node = self->nodes->owner[slot],
                         .slot = (uint16_t)slot,
                         .key = g_memdup2(key->text, key->size + 1),
                         .size = key->size};

        g_array_append_val(self->samples, sample);
    }
}

static void
on_size(void *context, uint32_t index, const SimAnswer *answer, const char *failure)
{
    SimSurvey *self = context;

    (void)failure;
    self->unmeasured |= answer != NULL && (sim_answer_has_code(answer, "NOPERM") ||
                                           sim_answer_has_code(answer, "ERR"));
    if (answer != NULL && answer->type == ORR_ITEM_INTEGER && answer->integer > 0) {
        sample_at(self, index)->bytes = (uint64_t)answer->integer;
        self->sampled++;
    }
}

/* Takes keys of all slots, or of some of each node. */
static void
take_samples(SimSurvey *self, bool of_all)
{
    g_autofree uint32_t *taken = g_new0(uint32_t, self->nodes->nodes->len);
    char text[8];

    for (uint32_t i = 0; i < ORR_SLOT_COUNT; i++) {
        uint32_t slot = i * 4099 % ORR_SLOT_COUNT; /* from everywhere */
        uint16_t owner = self->nodes->owner[slot];
        uint64_t keys = self->figures->slots[slot].figure[ORR_PLAN_KEYS];

        if (owner == ORR_SLOT_UNOWNED || keys == 0 || keys == ORR_PLAN_UNKNOWN ||
            (!of_all && taken[owner] == SAMPLED_SLOTS)) {
            continue;
        }
        taken[owner]++;
        (void)g_snprintf(text, sizeof text, "%u", slot);
        sim_hub_say(self->hub, owner, 0, (SimHubAsker){on_keys, self, slot}, "CLUSTER",
                    "GETKEYSINSLOT", text, SLOT_SAMPLE, NULL);
        if (sim_hub_due(self->hub) >= GROUP_MAX) {
            sim_hub_finish(self->hub);
        }
    }
    sim_hub_finish(self->hub);
}

static void
ask_of_key(SimSurvey *self, uint32_t index, SimHubFunc func, const char *name, const char *more)
{
    const Sample *sample = sample_at(self, index);
    OrrBytes words[3] = {orr_bytes_of_string(name)};
    size_t count = 1;

    if (more != NULL) {
        words[count++] = orr_bytes_of_string(more);
    }
    words[count++] = orr_bytes(sample->key, sample->size);
    sim_hub_ask(self->hub, sample->node, 0, (SimHubAsker){func, self, index}, words, count);
}

/* Database 0 comes last, and stays selected. */
static void
measure_samples(SimSurvey *self, bool of_all)
{
    for (guint database = self->databases->len; database-- > 0;) {
        uint32_t first = self->samples->len;

        select_database(self, database);
        take_samples(self, of_all);
        for (uint32_t i = first; i < self->samples->len; i++) {
            ask_of_key(self, i, on_size, "MEMORY", "USAGE");
            if (sim_hub_due(self->hub) >= GROUP_MAX) {
                sim_hub_finish(self->hub);
            }
        }
        sim_hub_finish(self->hub);
    }
}

static uint64_t
sum_of(const SimSurvey *self, OrrPlanMeasure measure)
{
    uint64_t sum = 0;

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        uint64_t figure = self->figures->slots[slot].figure[measure];

        sum += figure != ORR_PLAN_UNKNOWN ? figure : 0;
    }
    return sum;
}

static uint64_t
data_bytes(const SimSurvey *self)
{
    uint64_t sum = 0;

    for (uint32_t i = 0; i < self->nodes->nodes->len; i++) {
        const SimPlanNode *node = sim_plan_node(self->nodes, i);

        sum += node->new ? 0 : node->data_bytes;
    }
    return sum;
}

static bool
has_limits(const SimSurvey *self)
{
    for (uint32_t i = 0; i < self->nodes->nodes->len; i++) {
        if (sim_plan_shard(self->nodes, i)->room_bytes != ORR_PLAN_ANY_ROOM) {
            return true;
        }
    }
    return false;
}

/* Keys need more memory than their sizes say, because of hash tables and rounded allocations.
 * The room of each node shrinks by the ratio that the cluster has now. */
static void
discount_room(SimSurvey *self)
{
    uint64_t counted = sum_of(self, ORR_PLAN_BYTES);
    uint64_t used = data_bytes(self);

    for (uint32_t i = 0; i < self->nodes->nodes->len; i++) {
        uint64_t *room = &sim_plan_shard(self->nodes, i)->room_bytes;

        if (*room != ORR_PLAN_ANY_ROOM && counted != 0 && counted < used) {
            *room = (uint64_t)((double)*room * (double)counted / (double)used);
        }
        sim_plan_node(self->nodes, i)->room_bytes = *room;
    }
}

/* The bytes of a slot are those of its sampled keys, for as many keys as it has. Slots without
 * a sample get the mean of all; without any sample, the nodes' memory gives the mean. */
static void
estimate_bytes(SimSurvey *self)
{
    g_autofree uint64_t *bytes = g_new0(uint64_t, ORR_SLOT_COUNT);
    g_autofree uint64_t *keys = g_new0(uint64_t, ORR_SLOT_COUNT);
    uint64_t all_keys = sum_of(self, ORR_PLAN_KEYS);
    uint64_t mean_bytes = data_bytes(self) / MAX(all_keys, 1);
    uint64_t all_bytes = 0;

    for (uint32_t i = 0; i < self->samples->len; i++) {
        const Sample *sample = sample_at(self, i);

        bytes[sample->slot] += sample->bytes;
        keys[sample->slot] += sample->bytes != 0;
        all_bytes += sample->bytes;
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        uint64_t count = self->figures->slots[slot].figure[ORR_PLAN_KEYS];
        uint64_t size = keys[slot] != 0      ? bytes[slot] / keys[slot]
                        : self->sampled != 0 ? all_bytes / self->sampled
                                             : mean_bytes;

        if (count != ORR_PLAN_UNKNOWN) {
            sim_plan_figures_add(self->figures, slot, "memory-bytes",
                                 MIN(count * size, ORR_PLAN_FIGURE_MAX / 2));
        }
    }
}

/* ---- speed */

/* One question at a time, to the nodes in turn. The mean counts, because moves meet the slow
 * answers, too. */
static void
measure_trip(SimSurvey *self)
{
    gint64 since_us = g_get_monotonic_time();
    uint32_t asked = 0;

    for (uint32_t i = 0; i < TRIPS; i++) {
        uint32_t node = i % self->nodes->nodes->len;

        if (!sim_plan_node(self->nodes, node)->failed) {
            sim_hub_say(self->hub, node, 0, (SimHubAsker){0}, "PING", NULL);
            sim_hub_finish(self->hub);
            asked++;
        }
    }
    self->trip_ns = (g_get_monotonic_time() - since_us) * ORR_NS_PER_US / MAX(asked, 1);
}

/* Moving a key costs its source about as much as DUMP. */
static void
measure_dump(SimSurvey *self)
{
    uint32_t count = 0;
    uint64_t bytes = 0;
    gint64 since_us = g_get_monotonic_time();
    OrrTime took_ns;

    for (uint32_t i = 0;
         i < self->samples->len && count < DUMPED_MAX && bytes < DUMPED_BYTES_MAX; i++) {
        if (sample_at(self, i)->bytes != 0 && sample_at(self, i)->bytes <= DUMPED_SIZE_MAX) {
            ask_of_key(self, i, NULL, "DUMP", NULL);
            bytes += sample_at(self, i)->bytes;
            count++;
        }
    }
    sim_hub_finish(self->hub);
    took_ns = (g_get_monotonic_time() - since_us) * ORR_NS_PER_US - self->trip_ns;
    self->key_ns = count >= DUMPED_MIN ? MAX(took_ns / count, 1) : 0;
}

bool
sim_survey_figures(SimSurvey *survey, bool by_bytes, GError **error)
{
    Count count = {.survey = survey};
    bool has_bytes;

    ask_stats(&count);
    if (count.without_stats != 0 && count.failure == NULL) {
        g_free(survey->figures); /* A part of the nodes would count in another way. */
        survey->figures = sim_plan_figures_new();
        for (guint i = survey->databases->len; i-- > 0;) {
            select_database(survey, i);
            count_keys(&count);
        }
    }
    if (count.failure != NULL) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_IO, "counting keys: %s", count.failure);
        g_free(count.failure);
        return false;
    }
    has_bytes = survey->figures->known[ORR_PLAN_BYTES];
    survey->samples = g_array_new(FALSE, TRUE, sizeof(Sample));
    g_array_set_clear_func(survey->samples, clear_sample);
    measure_samples(survey, (by_bytes || has_limits(survey)) && !has_bytes);
    if (!has_bytes) {
        estimate_bytes(survey);
        note(survey, survey->unmeasured ? "A server refuses MEMORY USAGE, so its keys are "
                                          "assumed to have the mean size."
                                        : "Bytes are estimated from the size of sampled keys.");
    }
    discount_room(survey);
    if (!survey->figures->known[ORR_PLAN_CPU] && !survey->figures->known[ORR_PLAN_TRAFFIC]) {
        note(survey,
             "The servers do not count processor time and traffic of slots, so --by load "
             "is not possible.");
    }
    measure_trip(survey);
    measure_dump(survey);
    return true;
}
