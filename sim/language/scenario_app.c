/* A scenario is either for the cache or for a user's program. This file reads the options of a
 * program, and refuses the keys and sentences that belong to the other kind. */
#include <string.h>

#include "scenario_read.h"

#define FOR_THE_CACHE "is about the cache, and means nothing with --app"

static ConfigPlace
place_of(const SimReader *self, SimWhere where)
{
    return (ConfigPlace){config_tree_root(self->tree)->place.source, where.line, where.column,
                         1};
}

static bool
fits_app(SimSentenceKind kind)
{
    static const SimSentenceKind kinds[] = {
        SIM_COMMAND_EXPECT,       SIM_TRIGGER_RESTARTS,    SIM_TRIGGER_BEGINS,
        SIM_TRIGGER_ENDS,         SIM_TRIGGER_TRACE,       SIM_TRIGGER_CHECK,
        SIM_CHECK_IS_UP,          SIM_CHECK_IS_DOWN,       SIM_CHECK_MESSAGES_IN_FLIGHT,
        SIM_CHECK_BYTES_PER_LINK, SIM_CHECK_MESSAGES_RATE, SIM_CHECK_BYTES_RATE,
        SIM_CHECK_ANSWERS,
    };

    for (size_t i = 0; i < G_N_ELEMENTS(kinds); i++) {
        if (kinds[i] == kind) {
            return true;
        }
    }
    /* These are the faults of network, processes, disks and clocks. */
    return kind >= SIM_COMMAND_PARTITION && kind <= SIM_COMMAND_CLOCK_DRIFT &&
           kind != SIM_COMMAND_LEAVE;
}

const SimTarget *
sim_target_find(const SimTarget *target, bool (*is_meant)(const SimTarget *))
{
    const SimTarget *found = NULL;

    if (target == NULL || is_meant(target)) {
        return target;
    }
    found = sim_target_find(target->of, is_meant);
    for (unsigned i = 0; i < target->item_count && found == NULL; i++) {
        found = sim_target_find(target->items[i], is_meant);
    }
    return found;
}

const SimTarget *
sim_sentence_find_target(const SimSentence *sentence, bool (*is_meant)(const SimTarget *))
{
    const SimTarget *found = NULL;

    for (unsigned part = 0; part < SIM_PARTS && found == NULL; part++) {
        const SimValue *value = &sentence->part[part];

        found = sim_target_find(sim_sentence_target(sentence, (SimPart)part), is_meant);
        for (unsigned i = 0;
             value->type == SIM_VALUE_SIDES && i < value->target_count && found == NULL; i++) {
            found = sim_target_find(value->targets[i], is_meant);
        }
    }
    return found;
}

static bool
is_of_cache(const SimTarget *target)
{
    return target->kind == SIM_TARGET_SHARD || target->kind == SIM_TARGET_WITNESSES ||
           target->kind == SIM_TARGET_CLIENTS || target->kind == SIM_TARGET_FLEET ||
           (target->kind >= SIM_TARGET_LEADER && target->kind <= SIM_TARGET_ALL_REPLICAS);
}

static bool
is_by_value(const SimTarget *target)
{
    return target->kind == SIM_TARGET_HOLDERS;
}

static void
check_parts(SimReader *self, const SimSentence *sentence)
{
    const SimTarget *target = sim_sentence_find_target(sentence, is_of_cache);
    const SimValue *message = &sentence->part[SIM_PART_MESSAGE];
    ConfigPlace place = place_of(self, sentence->where);
    bool starts = sentence->kind == SIM_COMMAND_START || sentence->kind == SIM_COMMAND_RESTART;

    if (target != NULL) {
        sim_read_problem(self, place, "`%s` " FOR_THE_CACHE "; say `nodes with NAME`",
                         target->text != NULL ? target->text : sentence->text);
    } else if (message->type == SIM_VALUE_CHOICE && message->choice > SIM_MESSAGE_DATA) {
        sim_read_problem(self, place_of(self, message->where),
                         "`%s` " FOR_THE_CACHE "; say `all`, `control` or `data`",
                         sim_words_message[message->choice]);
    } else if ((sentence->kind == SIM_COMMAND_KILL ||
                sentence->kind == SIM_COMMAND_POWER_OFF) &&
               sim_sentence_has(sentence, SIM_PART_DISK) &&
               sentence->part[SIM_PART_DISK].choice == SIM_DISK_LOSE_ID) {
        sim_read_problem(self, place, "`losing id` " FOR_THE_CACHE "; say `losing disk`");
    } else if (starts && (sim_sentence_has(sentence, SIM_PART_SETTINGS) ||
                          sim_sentence_has(sentence, SIM_PART_WHOM))) {
        sim_read_problem(self, place, "a start `with` settings " FOR_THE_CACHE);
    }
}

static void
check_sentence(SimReader *self, const SimSentence *sentence)
{
    bool of_app = sentence->row != NULL && (sentence->row->flags & SIM_OF_APP) != 0;
    ConfigPlace place = place_of(self, sentence->where);

    if (sentence->kind == SIM_SENTENCE_NONE) {
        return;
    }
    if (self->scenario->app == NULL) {
        if (of_app) {
            sim_read_problem(self, place,
                             "`%s` is about a program of your own; name it with --app FILE.so",
                             sentence->text);
        }
    } else if (!of_app && !fits_app(sentence->kind)) {
        sim_read_problem(self, place, "`%s` " FOR_THE_CACHE "%s", sentence->text,
                         sentence->kind == SIM_CHECK_ONE_LEADER
                             ? "; say `exactly one node has leader`"
                             : "");
    } else {
        check_parts(self, sentence);
    }
}

static void
check_trigger(SimReader *self, const SimSentence *check)
{
    check_sentence(self, check);
    if (check->kind != SIM_SENTENCE_NONE && (check->row->flags & SIM_TAKES_UNLESS) != 0 &&
        (sim_sentence_has(check, SIM_PART_DISK) || sim_sentence_has(check, SIM_PART_AMOUNT))) {
        sim_read_problem(self, place_of(self, check->where),
                         "`unless` belongs to an expectation, and not to `when`");
    }
}

static void
check_sentences(SimReader *self)
{
    const SimScenario *scenario = self->scenario;

    for (unsigned i = 0; i < scenario->action_count; i++) {
        check_sentence(self, &scenario->timeline[i].when.trigger);
        check_trigger(self, &scenario->timeline[i].when.check);
        check_sentence(self, &scenario->timeline[i].command);
        check_sentence(self, &scenario->timeline[i].check);
    }
    for (unsigned i = 0; i < scenario->chaos.line_count; i++) {
        check_sentence(self, &scenario->chaos.lines[i].command);
    }
    for (unsigned i = 0; i < scenario->settle.leave_count; i++) {
        check_sentence(self, &scenario->settle.leave_broken[i]);
    }
    for (unsigned i = 0; i < scenario->expectation_count; i++) {
        if (scenario->expectations[i].applies) {
            check_sentence(self, &scenario->expectations[i].check);
        }
    }
}

static void
refuse_keys(SimReader *self, const ConfigNode *map, const char *const *keys, bool is_listed)
{
    for (size_t i = 0; map != NULL && map->kind == CONFIG_NODE_MAP && i < map->child_count;
         i++) {
        const ConfigNode *child = map->children[i];

        if (g_strv_contains(keys, child->key) == is_listed &&
            sim_read_key_is_known(map->key != NULL ? map->key : "", child->key)) {
            sim_read_problem(self, child->key_place, "`%s` " FOR_THE_CACHE "%s", child->key,
                             strcmp(child->key, "workload") == 0
                                 ? "; write `send WHO the request WORDS` in the timeline"
                             : strcmp(child->key, "settings") == 0 ? "; a program has `options`"
                                                                   : "");
        }
    }
}

/* The rules of links, clocks and disks are laid before any node runs. */
static void
check_machine(SimReader *self, const SimTarget *target, SimWhere where)
{
    if (sim_target_find(target, is_of_cache) != NULL ||
        sim_target_find(target, is_by_value) != NULL) {
        sim_read_problem(self, place_of(self, where),
                         "with --app only nodes and sites can be named here");
    }
}

static void
check_machines(SimReader *self)
{
    const SimScenario *scenario = self->scenario;

    for (unsigned i = 0; i < scenario->link_count; i++) {
        check_machine(self, scenario->links[i].from, scenario->links[i].where);
        check_machine(self, scenario->links[i].to, scenario->links[i].where);
        if (scenario->links[i].clients) {
            sim_read_problem(self, place_of(self, scenario->links[i].where),
                             "`clients` " FOR_THE_CACHE);
        }
    }
    for (unsigned i = 0; i < scenario->clock_count; i++) {
        check_machine(self, scenario->clocks[i].who, scenario->clocks[i].where);
    }
    for (unsigned i = 0; i < scenario->disk_count; i++) {
        check_machine(self, scenario->disks[i].who, scenario->disks[i].where);
    }
}

static void
read_options(SimReader *self, const ConfigNode *map)
{
    size_t count =
        map != NULL && sim_read_is(self, map, CONFIG_NODE_MAP) ? map->child_count : 0;
    const char **options = sim_arena_new0(self->arena, const char *, count + 1);

    self->scenario->app_options = options;
    for (size_t i = 0; i < count; i++) {
        const ConfigNode *option = map->children[i];

        if (sim_read_is(self, option, CONFIG_NODE_TEXT)) {
            *options++ = sim_arena_format(self->arena, "%s=%s", option->key, option->text);
        }
    }
}

/* Every node of a program counts for `majority` and `keep: quorum`. Its time 0 is the boot. */
static void
adapt(SimScenario *scenario)
{
    SimNodeSpec *nodes = (SimNodeSpec *)(uintptr_t)scenario->nodes;
    SimExpectation *expectations = (SimExpectation *)(uintptr_t)scenario->expectations;

    scenario->formed = false;
    for (unsigned i = 0; i < scenario->node_count; i++) {
        nodes[i].settings.voters = ORR_VOTERS_ALL;
    }
    for (unsigned i = 0; i < scenario->expectation_count; i++) {
        if (expectations[i].section == SIM_SECTION_ALWAYS &&
            (expectations[i].check.row->flags & SIM_ALSO_RULE) != 0) {
            expectations[i].check.kind = SIM_CHECK_APP_RULE;
            expectations[i].safety = true;
        }
    }
}

void
sim_read_app(SimReader *self)
{
    static const char *const of_cache[] = {"workload", "store", "like", NULL};
    static const char *const of_app[] = {"nodes",  "sites",   "zones", "hosts",
                                         "spares", "options", NULL};
    const ConfigNode *root = config_tree_root(self->tree);
    const ConfigNode *cluster = sim_read_child(root, "cluster");
    const ConfigNode *options = cluster == NULL ? NULL : sim_read_child(cluster, "options");

    check_sentences(self);
    if (self->scenario->app == NULL) {
        if (options != NULL) {
            sim_read_problem(self, options->key_place,
                             "`options` are for a program of your own; name it with --app "
                             "FILE.so. The cache has `settings`");
        }
        return;
    }
    refuse_keys(self, root, of_cache, true);
    refuse_keys(self, cluster, of_app, false);
    check_machines(self);
    read_options(self, options);
    adapt(self->scenario);
}
