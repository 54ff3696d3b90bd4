/* The listener for a user's program. It checks the rules whenever a value changes. */
#include "check_app.h"

#include <inttypes.h>

#include "app.h"
#include "fault.h"
#include "grammar.h"
#include "judge_state.h"
#include "listener.h"

#define NAMES_LISTED 8u /* in the message about an unknown name */

const SimSentence sim_app_rules[SIM_APP_RULES] = {
    {.kind = SIM_CHECK_APP_NO_CRASH, .text = "the program never crashes"},
    {.kind = SIM_CHECK_APP_DETERMINISTIC, .text = "the program is deterministic"},
    {.kind = SIM_CHECK_APP_CONTRACT, .text = "the program keeps its contract"},
};

/* A rule that seems broken. The values of the other nodes may be old, as a lease that has run
 * out since their last step, so the rule fails only if it is still broken with new ones. */
typedef struct Suspect {
    SimItem *item;
    const char *name;
} Suspect;

/* The highest number so far under a rule `never goes down`. */
typedef struct Peak {
    int64_t number;
    const SimHost *host;
} Peak;

struct SimAppJudge {
    GArray *suspects;
    GHashTable *peaks;  /* of Peak, by rule, name and the scope of the rule */
    GHashTable *owners; /* of SimHost, by rule, name and value: the node that had it first */
    uint32_t *wipes;    /* by host: how often it has lost its disk */
    bool is_judging;
};

static bool
has_lost_too_many_disks(const SimWorld *world, const SimSentence *check)
{
    const SimValue *limit = &check->part[SIM_PART_DISK];
    int64_t lost = 0;

    for (uint32_t i = 0; i < world->host_count; i++) {
        lost += world->judge->app->wipes[i] > 0;
    }
    return sim_sentence_has(check, SIM_PART_DISK) &&
           lost >= (limit->type == SIM_VALUE_NUMBER ? MAX(limit->number, 1) : 1);
}

static bool
has_wrong_clock(const SimWorld *world, const SimSentence *check)
{
    return sim_sentence_has(check, SIM_PART_AMOUNT) &&
           sim_faults_clock_was_off(world, check->part[SIM_PART_AMOUNT].number,
                                    world->now_ns - check->part[SIM_PART_AMOUNT2].number);
}

bool
sim_check_app_excuses(SimWorld *world, SimItem *item, const char *note)
{
    bool takes_unless =
        item->check->row != NULL && (item->check->row->flags & SIM_TAKES_UNLESS) != 0;

    if (!takes_unless || item->decided) {
        return false;
    }
    bool disks = has_lost_too_many_disks(world, item->check);

    if (!disks && !has_wrong_clock(world, item->check)) {
        return false;
    }
    g_autofree char *text =
        g_strdup_printf("%s, %s", note, disks ? "after lost disks" : "while a clock was off");

    if (disks || item->section != SIM_SECTION_ALWAYS || item->has_deadline) {
        sim_item_decide(item, SIM_VERDICT_SKIPPED, world->now_ns, text);
        return true;
    }
    item->excused = true;
    if (item->measured.note == NULL) {
        item->measured.note = g_steal_pointer(&text);
    }
    return true;
}

static void
check_owner(SimItem *item, SimHost *host, const OrrObserved *value)
{
    const SimJudge *judge = host->world->judge;
    g_autofree char *key = g_strdup_printf("%u %s %" PRId64, (unsigned)(item - judge->items),
                                           value->name, value->number);
    const SimHost *owner = g_hash_table_lookup(judge->app->owners, key);
    char shown[ORR_OBSERVED_TEXT_MAX + 3];
    char note[SIM_NOTE_SIZE];

    if (owner == NULL && value->number != 0) {
        g_hash_table_insert(judge->app->owners, g_steal_pointer(&key), host);
    } else if (owner != NULL && owner != host) {
        sim_app_format(value, shown, sizeof shown);
        g_snprintf(note, sizeof note, "%s shows %s = %s, as %s did", host->spec->name,
                   value->name, shown, owner->spec->name);
        sim_item_fail(host->world, item, note);
    }
}

static char *
key_of_peak(const SimItem *item, const SimHost *host, const char *name)
{
    const SimJudge *judge = host->world->judge;
    const SimValue *choice = &item->check->part[SIM_PART_CHOICE];
    unsigned rule = (unsigned)(item - judge->items);

    if (choice->choice == SIM_RISE_ACROSS_NODES) {
        return g_strdup_printf("%u %s", rule, name);
    }
    return g_strdup_printf("%u %s %u %u", rule, name, host->index,
                           choice->choice == SIM_RISE_WHILE_RUNNING
                               ? host->boots
                               : judge->app->wipes[host->index]);
}

static void
check_rise(SimItem *item, SimHost *host, const OrrObserved *value)
{
    GHashTable *peaks = host->world->judge->app->peaks;
    g_autofree char *key = key_of_peak(item, host, value->name);
    Peak *peak = g_hash_table_lookup(peaks, key);
    char note[SIM_NOTE_SIZE];

    if (value->is_text) {
        g_snprintf(note, sizeof note, "%s shows %s as a text, which is no number",
                   host->spec->name, value->name);
        sim_item_fail(host->world, item, note);
    } else if (value->number == 0 &&
               item->check->part[SIM_PART_CHOICE].choice == SIM_RISE_ACROSS_NODES) {
        return;
    } else if (peak == NULL) {
        g_hash_table_insert(peaks, g_steal_pointer(&key),
                            g_memdup2(&(Peak){value->number, host}, sizeof(Peak)));
    } else if (value->number >= peak->number) {
        *peak = (Peak){value->number, host};
    } else {
        g_snprintf(note, sizeof note, "%s shows %s = %" PRId64 ", after %" PRId64 " at %s",
                   host->spec->name, value->name, value->number, peak->number,
                   peak->host->spec->name);
        sim_item_fail(host->world, item, note);
    }
}

static void
check_rule(SimItem *item, SimHost *host, const char *name)
{
    SimWorld *world = host->world;
    const SimSentence *check = item->check;
    g_autoptr(GString) why = g_string_new(NULL);
    Suspect suspect = {item, name};

    if (check->row->kind == SIM_CHECK_APP_BOUND && !sim_sentence_has(check, SIM_PART_CHOICE)) {
        if (sim_check_app_concerns(world, check, host) &&
            !sim_check_app_bound(check, host, name, why)) {
            sim_item_fail(world, item, why->str);
        }
    } else if (!sim_check_app_name(world, check, name, why)) {
        g_array_append_val(world->judge->app->suspects, suspect);
    }
}

static void
check_value(SimItem *item, SimHost *host, const char *name)
{
    SimSentenceKind kind = item->check->kind;

    if (item->decided ||
        (kind != SIM_CHECK_APP_RULE && kind != SIM_CHECK_APP_NEVER_DOWN &&
         kind != SIM_CHECK_APP_UNIQUE) ||
        !g_pattern_match_simple(item->check->part[SIM_PART_NAME].text, name)) {
        return;
    }
    if (kind == SIM_CHECK_APP_RULE) {
        check_rule(item, host, name);
    } else if (sim_check_app_concerns(host->world, item->check, host) &&
               sim_app_value(host, name) != NULL) {
        (kind == SIM_CHECK_APP_UNIQUE ? check_owner : check_rise)(item, host,
                                                                  sim_app_value(host, name));
    }
}

static void
on_app_value(SimHost *host, const char *name)
{
    for (uint32_t i = 0; i < host->world->judge->count; i++) {
        check_value(&host->world->judge->items[i], host, name);
    }
}

static void
confirm_suspects(SimWorld *world, GArray *suspects)
{
    g_autoptr(GString) why = g_string_new(NULL);

    sim_app_observe_all(world);
    for (guint i = 0; i < suspects->len && !sim_app_has_failed(world); i++) {
        Suspect suspect = g_array_index(suspects, Suspect, i);

        if (!sim_check_app_name(world, suspect.item->check, suspect.name, why)) {
            sim_item_fail(world, suspect.item, why->str);
        }
    }
    g_array_set_size(suspects, 0);
}

/* Triggers and suspects observe the nodes again, which may lead here once more. */
static void
on_change(SimWorld *world, SimHost *host)
{
    struct SimAppJudge *self = world->judge->app;

    (void)host;
    if (self->is_judging) {
        return;
    }
    self->is_judging = true;
    sim_faults_on_change(world);
    if (self->suspects->len > 0) {
        confirm_suspects(world, self->suspects);
    }
    self->is_judging = false;
}

static void
on_app_failure(SimWorld *world, SimSentenceKind rule, const char *note)
{
    SimJudge *judge = world->judge;

    sim_judge_on_violation(rule, world->now_ns, note, world);
    for (uint32_t i = 0; i < judge->count; i++) {
        sim_item_decide(&judge->items[i], SIM_VERDICT_UNDECIDED, -1,
                        "the run ended when the program failed");
    }
}

/* A rule is judged only when a value changes, and a violation may outlast its excuse. */
static void
judge_excused_rules(SimWorld *world)
{
    for (uint32_t i = 0; i < world->judge->count; i++) {
        SimItem *item = &world->judge->items[i];

        if (!item->excused || has_wrong_clock(world, item->check)) {
            continue;
        }
        g_autoptr(GPtrArray) names =
            sim_app_names(world, item->check->part[SIM_PART_NAME].text);

        item->excused = false;
        for (guint k = 0; k < names->len; k++) {
            for (uint32_t host = 0; host < world->host_count; host++) {
                check_value(item, &world->hosts[host], names->pdata[k]);
            }
        }
        on_change(world, NULL);
    }
}

static void
on_event(SimWorld *world, const SimEvent *event)
{
    sim_app_observe_all(world);
    judge_excused_rules(world);
    sim_judge_on_event(world, event);
}

/* A check that has held for a name that nobody showed has judged nothing. */
static void
doubt_unknown_name(const SimWorld *world, SimItem *item)
{
    const char *pattern = item->check->part[SIM_PART_NAME].text;
    g_autoptr(GPtrArray) matches = sim_app_names(world, pattern);
    g_autoptr(GPtrArray) all = sim_app_names(world, "*");
    GString *note = NULL;

    if (matches->len > 0 || item->measured.verdict == SIM_VERDICT_SKIPPED) {
        return;
    }
    note = g_string_new(NULL);
    g_string_printf(note, "no node has ever shown `%s`", pattern);
    for (guint i = 0; i < MIN(all->len, NAMES_LISTED); i++) {
        g_string_append_printf(note, "%s%s", i == 0 ? "; they showed " : ", ",
                               (const char *)all->pdata[i]);
    }
    g_free((char *)(uintptr_t)item->measured.note);
    item->measured.note = g_string_free(note, FALSE);
    if (item->measured.verdict == SIM_VERDICT_HELD) {
        item->measured.verdict = SIM_VERDICT_UNDECIDED;
    }
}

static void
on_end(SimWorld *world)
{
    sim_app_observe_all(world);
    judge_excused_rules(world);
    sim_app_close(world);
    sim_judge_finish(world);
    for (uint32_t i = 0; i < world->judge->count && !sim_app_has_failed(world); i++) {
        SimItem *item = &world->judge->items[i];

        if (item->check->part[SIM_PART_NAME].type == SIM_VALUE_TEXT) {
            doubt_unknown_name(world, item);
        }
    }
}

static void
on_wiped(SimHost *host)
{
    host->world->judge->app->wipes[host->index]++;
    sim_app_on_wiped(host);
}

static void
ignore_host(SimHost *host)
{
    (void)host;
}

/* The decisions of a program need not mean what those of the cache mean. */
static void
ignore_trace(SimHost *host, const OrrTrace *trace)
{
    (void)host;
    (void)trace;
}

static void
attach(SimWorld *world)
{
    struct SimAppJudge *self = g_new0(struct SimAppJudge, 1);

    self->suspects = g_array_new(FALSE, FALSE, sizeof(Suspect));
    self->peaks = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    self->owners = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    self->wipes = g_new0(uint32_t, world->host_count);
    world->judge->app = self;
}

static void
detach(SimWorld *world)
{
    struct SimAppJudge *self = world->judge->app;

    g_array_unref(self->suspects);
    g_hash_table_unref(self->peaks);
    g_hash_table_unref(self->owners);
    g_free(self->wipes);
    g_free(self);
    sim_judge_listener.detach(world);
}

void
sim_judge_attach_app(SimWorld *world)
{
    static SimListener listener;

    listener = sim_judge_listener;
    listener.detach = detach;
    listener.on_event = on_event;
    listener.on_end = on_end;
    listener.on_boot = ignore_host;
    listener.on_step = ignore_host;
    listener.on_trace = ignore_trace;
    listener.on_change = on_change;
    listener.on_spin = sim_app_on_spin;
    listener.on_gone = on_change;
    listener.on_wiped = on_wiped;
    listener.on_app_value = on_app_value;
    listener.on_app_failure = on_app_failure;
    world->listener = &listener;
    attach(world);
}
