/* invariants.c - what holds of the detector and of the table of members after each step. */
#include "membership/detector.h"

#include <glib.h>

/* O(n): the counts that are kept up are those that a walk gives, and what stands in two places
 * is the same in both. */
static void
check_each(const OrrMembers *members)
{
#ifdef ORR_PARANOID
    size_t counting = 0;
    size_t failed = 0;
    size_t voters = 0;
    size_t there = 0;
    size_t watched = 0;

    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];
        bool votes = orr_members_is_voter(members, member);

        g_assert(i == 0 || orr_id_compare(&members->list[i - 1]->id, &member->id) < 0);
        g_assert(member->shard != NULL);
        g_assert(member->place == members->keys[i].place);
        g_assert(votes == (member->place != ORR_NO_VOTE));
        if (votes) {
            g_assert(members->grants[member->place].voter == member);
            g_assert(members->grants[member->place].leased == member->probe.leased);
        }
        counting += orr_member_counts(member);
        failed += member->state == ORR_MEMBER_FAILED;
        voters += votes;
        there += votes && orr_member_answers(member);
        watched += member->watched;
    }
    g_assert(counting == members->counting);
    g_assert(failed == members->failed);
    g_assert(voters == members->voters);
    g_assert(there == members->voters_there);
    g_assert(watched == members->watched_count);
#else
    (void)members;
#endif
}

void
orr_detector_check_invariants(const OrrDetector *detector, bool each)
{
    const OrrMembers *members = detector->context->members;

    g_assert(members->counting <= members->count);
    g_assert(members->failed <= members->counting);
    g_assert(members->voters <= members->counting);
    g_assert(members->voters_there <= members->voters);
    g_assert(members->watched_count <= members->count);
    if (each) {
        check_each(members);
    }
}
