#include "data/replication_kind.h"

#include "election/fitness.h"

#include <glib.h>

static const OrrReplicationKind kinds[] = {
    [ORR_REPLICATION_ASYNC] =
        {
            .may_stand = orr_fitness_of_self,
            .is_fit = orr_fitness_of_candidate,
            .machine = &orr_replication_stream,
        },
    [ORR_REPLICATION_CACHE] =
        {
            .may_lose_data = true,
            .may_stand = orr_fitness_of_self,
            .is_fit = orr_fitness_of_candidate,
            .machine = &orr_replication_stream,
        },
    [ORR_REPLICATION_LWW] =
        {
            .merges = true,
            .may_stand = orr_fitness_of_self,
            .is_fit = orr_fitness_of_candidate,
            .machine = &orr_replication_stream,
        },
};

const OrrReplicationKind *
orr_replication_kind(const OrrSettings *settings)
{
    g_assert((unsigned)settings->replication < G_N_ELEMENTS(kinds));
    if (settings->active_replica && settings->replication == ORR_REPLICATION_ASYNC) {
        return &kinds[ORR_REPLICATION_LWW];
    }
    return &kinds[settings->replication];
}
