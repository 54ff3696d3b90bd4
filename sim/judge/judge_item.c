/* The verdict on one expectation. The first verdict stands. */
#include "judge_state.h"

#include "check_app.h"
#include "waits.h"

void
sim_item_decide(SimItem *item, SimVerdict verdict, OrrTime at, const char *note)
{
    if (item->decided) {
        return;
    }
    item->decided = true;
    item->measured.verdict = verdict;
    item->measured.at_ns = at;
    if (note != NULL && note[0] != '\0') {
        g_free((char *)(uintptr_t)item->measured.note);
        item->measured.note = g_strdup(note);
    }
}

void
sim_item_fail(SimWorld *world, SimItem *item, const char *note)
{
    if (world->app != NULL && sim_check_app_excuses(world, item, note)) {
        return;
    }
    item->failures++;
    if (item->decided) {
        return;
    }
    sim_waits_tell(world, true);
    sim_story_addf(world->story, SIM_LINE_FAILED, world->now_ns, "%s%s%s", item->measured.text,
                   note[0] != '\0' ? ": " : "", note);
    if (item->measured.safety) {
        world->judge->unsafe = true;
    }
    sim_item_decide(item, SIM_VERDICT_FAILED, world->now_ns, note);
}

void
sim_item_fail_late(SimWorld *world, SimItem *item, const char *note)
{
    /* news that has not got around yet is late; news that is forgotten again is worse */
    if (!item->came &&
        (item->check->kind == SIM_CHECK_MEMBERS || item->check->kind == SIM_CHECK_IN_NO_LIST)) {
        item->measured.safety = false;
    }
    sim_item_fail(world, item, note);
}

void
sim_item_fail_number(SimWorld *world, SimItem *item, int64_t value, const char *note)
{
    const SimBound *bound = &item->check->part[SIM_PART_BOUND].bound;

    /* `promotions >= 1`: too little of what can be too much means that nothing came about */
    if (value < bound->value && item->check->kind != SIM_CHECK_LEDGER_COUNT) {
        item->measured.safety = false;
    }
    sim_item_fail(world, item, note);
}

void
sim_item_set_value(SimItem *item, SimUnit unit, int64_t value)
{
    item->measured.has_value = true;
    item->measured.unit = unit;
    item->measured.value = value;
}
