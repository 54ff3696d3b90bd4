#include <orrery/election.h>

#include "election/kinds.h"

#include <glib.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

static const char *const VERDICT_NAMES[ORR_VOTE_VERDICTS] = {
    [ORR_VOTE_GRANTED] = "granted",
    [ORR_VOTE_DENIED_NOT_VOTER] = "denied: not a voter",
    [ORR_VOTE_DENIED_EPOCH_OLD] = "denied: epoch is old",
    [ORR_VOTE_DENIED_VOTED] = "denied: voted already",
    [ORR_VOTE_DENIED_NOT_REPLICA] = "denied: not a replica of that shard",
    [ORR_VOTE_DENIED_CONFIG_OLDER] = "denied: configuration is older",
    [ORR_VOTE_DENIED_PRIMARY_ALIVE] = "denied: primary is alive",
    [ORR_VOTE_DENIED_LEASE] = "denied: the primary still has a lease",
    [ORR_VOTE_DENIED_DATA_OLDER] = "denied: the primary had newer data",
    [ORR_VOTE_DENIED_JUST_BOOTED] = "denied: just booted",
    [ORR_VOTE_DENIED_UNSETTLED] = "denied: its own election is not settled",
    [ORR_VOTE_YIELDED] = "the primary steps down",
    [ORR_VOTE_DENIED_COPY_OLDER] = "denied: another replica has newer data",
};

static const char *const STANDING_NAMES[ORR_STANDINGS] = {
    [ORR_STANDING_YES] = "stands",
    [ORR_STANDING_NOT_REPLICA] = "not a replica",
    [ORR_STANDING_PRIMARY_ALIVE] = "primary is alive",
    [ORR_STANDING_NO_SLOTS] = "the shard owns no slots",
    [ORR_STANDING_SWITCHED_OFF] = "failover is switched off",
    [ORR_STANDING_LOADING] = "its full copy is incomplete",
    [ORR_STANDING_DATA_UNKNOWN] = "cannot say how old its data is",
    [ORR_STANDING_DATA_OLD] = "its data is too old",
    [ORR_STANDING_NO_QUORUM] = "no majority of the voters answers it",
    [ORR_STANDING_DISK_FAILED] = "its disk takes no writes",
    [ORR_STANDING_OTHER_VOTERS] = "its primary has another setting `voters`",
    [ORR_STANDING_NO_SUCCESSOR] = "it is stopping, and no successor answers",
};

const char *
orr_vote_verdict_name(OrrVoteVerdict verdict)
{
    return (unsigned)verdict < ORR_VOTE_VERDICTS ? VERDICT_NAMES[verdict] : "unknown";
}

const char *
orr_standing_name(OrrStanding standing)
{
    return (unsigned)standing < ORR_STANDINGS ? STANDING_NAMES[standing] : "unknown";
}

static const OrrElectionKind *
kind_of(OrrCoordination coordination)
{
    switch (coordination) {
    case ORR_COORDINATION_LOWEST_ID:
        return &orr_election_lowest_id;
    case ORR_COORDINATION_EPOCH_VOTE:
    case ORR_COORDINATION_RAFT: /* the node replaces it when it has a log */
        return &orr_election_epoch_vote;
    }
    return &orr_election_epoch_vote;
}

OrrElection *
orr_election_new(OrrContext *context, OrrDetector *detector, const OrrElectionSink *sink)
{
    const OrrElectionKind *kind = kind_of(context->settings->coordination);
    OrrElection *election = g_malloc0(kind->size);

    election->kind = kind;
    election->context = context;
    election->detector = detector;
    election->sink = *sink;
    if (kind->init != NULL) {
        kind->init(election);
    }
    return election;
}

void
orr_election_free(OrrElection *election)
{
    if (election != NULL && election->kind->clear != NULL) {
        election->kind->clear(election);
    }
    g_free(election);
}

void
orr_election_restore(OrrElection *election, uint64_t vote_epoch, const OrrId *vote_for)
{
    election->vote_epoch = vote_epoch;
    election->vote_for = *vote_for;
    election->told_epoch = vote_epoch;
    /* whatever else the disk says, this epoch was seen */
    election->context->current_epoch = MAX(election->context->current_epoch, vote_epoch);
}

void
orr_election_stored(OrrElection *election, uint64_t vote_epoch)
{
    election->told_epoch = MAX(election->told_epoch, vote_epoch);
}

void
orr_election_step(OrrElection *election, OrrNow now, const OrrElectionInput *input,
                  OrrEffects *out)
{
    if (election->kind->step != NULL) {
        election->kind->step(election, now, input, out);
    }
}

void
orr_election_propose(OrrElection *election, OrrNow now, const OrrProposal *proposal,
                     OrrEffects *out)
{
    election->kind->propose(election, now, proposal, out);
}

uint64_t
orr_election_new_epoch(OrrElection *election)
{
    return ++election->context->current_epoch;
}

bool
orr_election_would_replace(const OrrMember *member, const OrrVoteRequest *request)
{
    const OrrShard *shard = member->shard;

    return orr_member_is_primary(member) && orr_id_equal(&request->shard, &shard->id) &&
           request->shard_epoch == shard->epoch && request->epoch > shard->epoch;
}

uint64_t
orr_slots_version(const OrrSlotMap *map, const OrrSlotRange *range)
{
    uint64_t version = 0;
    uint32_t cursor = range->first;
    OrrSlotsRecord part;

    while (orr_slotmap_next(map, &cursor, range->last, &part) == ORR_OK) {
        version = MAX(version, part.version);
    }
    return version;
}

bool
orr_election_judge_claims(OrrElection *election, OrrSlotsRecord *claims, size_t count,
                          bool new_epoch)
{
    uint64_t epoch = new_epoch ? orr_election_new_epoch(election) : 0;
    bool current = true;

    for (size_t i = 0; i < count; i++) {
        current &=
            orr_slots_version(election->context->slotmap, &claims[i].range) < claims[i].version;
        claims[i].version = MAX(claims[i].version, epoch);
    }
    return current;
}

void
orr_election_decide_alone(OrrElection *election, OrrNow now, const OrrProposal *proposal,
                          OrrEffects *out)
{
    g_autofree OrrSlotsRecord *claims =
        g_memdup2(proposal->claims, proposal->count * sizeof *claims);
    bool current =
        orr_election_judge_claims(election, claims, proposal->count, proposal->new_epoch);
    OrrProposal decided = *proposal;

    decided.claims = claims;
    election->sink.decided(election->sink.owner, now, current ? ORR_OK : ORR_REFUSED, &decided,
                           out);
}

void
orr_election_time(OrrElection *election, OrrNow now, OrrEffects *out)
{
    if (election->kind->time != NULL) {
        election->kind->time(election, now, out);
    }
}

OrrTime
orr_election_deadline(const OrrElection *election)
{
    return election->kind->deadline == NULL ? ORR_NEVER : election->kind->deadline(election);
}

OrrTime
orr_election_lease(OrrElection *election, OrrTime now_ns)
{
    return election->kind->leases == NULL ? ORR_NEVER
                                          : election->kind->leases->end(election, now_ns);
}

void
orr_election_renew(OrrElection *election, OrrTime now_ns)
{
    if (election->kind->leases != NULL) {
        election->kind->leases->renew(election, now_ns);
    }
}

void
orr_election_step_down(OrrElection *election, OrrTime now_ns, OrrEffects *out)
{
    if (election->kind->leases != NULL) {
        election->kind->leases->step_down(election, now_ns, out);
    }
}

void
orr_election_yield(OrrElection *election, uint64_t epoch)
{
    if (election->kind->leases != NULL) {
        election->kind->leases->yield(election, epoch);
    }
}

static bool
has_accords(const OrrElection *election)
{
    return election->kind->leases != NULL && election->kind->leases->seek_accord != NULL;
}

void
orr_election_seek_accord(OrrElection *election, OrrTime now_ns, const OrrId *giver,
                         uint64_t giver_epoch)
{
    if (has_accords(election)) {
        election->kind->leases->seek_accord(election, now_ns, giver, giver_epoch);
    }
}

bool
orr_election_has_accord(OrrElection *election, OrrTime now_ns)
{
    return !has_accords(election) || election->kind->leases->has_accord(election, now_ns);
}

void
orr_election_end_accord(OrrElection *election)
{
    if (has_accords(election)) {
        election->kind->leases->end_accord(election);
    }
}

size_t
orr_election_promises(OrrElection *election, OrrTime now_ns, const OrrId *except,
                      OrrId *candidates, size_t room)
{
    return election->kind->leases == NULL || election->kind->leases->promises == NULL
               ? 0
               : election->kind->leases->promises(election, now_ns, except, candidates, room);
}

size_t
orr_election_electors(OrrElection *election, const OrrId **voters)
{
    return election->kind->leases == NULL ? 0
                                          : election->kind->leases->electors(election, voters);
}

void
orr_election_resume(OrrElection *election, OrrTime now_ns, const OrrId *candidates,
                    size_t candidate_count, const OrrId *voters, size_t voter_count)
{
    if (election->kind->leases != NULL) {
        election->kind->leases->resume(election, now_ns, candidates, candidate_count, voters,
                                       voter_count);
    }
}

uint64_t
orr_election_digest(const OrrElection *election)
{
    uint64_t hash = XXH3_64bits(election->vote_for.bytes, ORR_ID_SIZE);

    return election->vote_epoch ^ hash ^
           (election->kind->digest == NULL ? 0 : election->kind->digest(election));
}
