#include "node/epoch_vote/kind.h"

#include "node/base/proposals.h"

static void
propose(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    bool accepted = false;

    switch (change->type) {
    case ORR_MAP_SLOTS:
        accepted = orr_claims_decide(node, change, out);
        break;
    }
    orr_map_answer(node, change, accepted ? NULL : ORR_ERROR_MAP_REFUSED);
}

static OrrMerge
hear(OrrNode *node, const OrrMapChange *news, OrrEffects *out)
{
    switch (news->type) {
    case ORR_MAP_SLOTS:
        return orr_claims_hear(node, news, out);
    }
    return ORR_MERGE_KNOWN;
}

const OrrCoordinator orr_epoch_vote_coordinator = {
    .propose = propose,
    .hear = hear,
};
