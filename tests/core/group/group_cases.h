/* The tests of a group's leader and of its rivals share these steps. */
#ifndef ORR_TESTS_GROUP_CASES_H
#define ORR_TESTS_GROUP_CASES_H

#include "check.h"
#include "group_rig.h"

enum { A, B, C, D, E, F };

static inline Rig *
formed(int count, int seeds)
{
    Rig *rig = rig_new(count, seeds, 1);

    rig_start_all(rig);
    T_TRUE(rig_await_agreement(rig, 20 * S));
    return rig;
}

static inline OrrGroupStatus
status_of(const Rig *rig, int member)
{
    return orr_group_status(rig->members[member].group);
}

#define T_WAITS_FOR(rig, member, text)                                                         \
    T_STR_EQ(status_of(rig, member).waits_for != NULL ? status_of(rig, member).waits_for : "", \
             text)

/* Runs until a member on side 0 has founded a log, and returns it. */
static inline int
await_founder(Rig *rig)
{
    for (OrrTime end_ns = rig->now_ns + 30 * S; rig->now_ns < end_ns; rig_run(rig, MS / 4)) {
        for (int i = 0; i < rig->count; i++) {
            if (rig->members[i].side == 0 && strstr(rig->members[i].traces->str, "founds")) {
                return i;
            }
        }
    }
    return NOBODY;
}

#endif
