/* The election machine alone, as an embedder drives it: one voter, and candidates that a test
 * makes up. What whole nodes do is in test_machines.c and test_voters.c. */
#include <orrery/election.h>

#include "check.h"

#define N ORR_NS_PER_S
#define NOW (100 * N)

enum { VOTER, PRIMARY, OLD, NEW, MEMBERS };

typedef struct Bench {
    OrrSettings settings;
    OrrSender sender;
    OrrContext context;
    OrrDetector *detector;
    OrrElection *election;
    OrrEffects *out;
    OrrMember *members[MEMBERS];
    uint64_t won;
    OrrStatus decision;
    uint64_t version; /* of the first claim of that decision */
} Bench;

static OrrId
id_of(unsigned number)
{
    OrrId id = {{0}};

    id.bytes[0] = (uint8_t)(number + 1);
    return id;
}

static void
on_won(void *owner, OrrNow now, uint64_t epoch, OrrTime until, OrrEffects *out)
{
    (void)now;
    (void)until;
    (void)out;
    ((Bench *)owner)->won = epoch;
}

static void
on_decided(void *owner, OrrNow now, OrrStatus status, const OrrProposal *proposal,
           OrrEffects *out)
{
    Bench *bench = owner;

    (void)now;
    (void)out;
    bench->decision = status;
    bench->version = proposal->claims[0].version;
}

/* A disk that has everything at once. */
static OrrEffects *
persist(void *owner, OrrNow now, uint64_t vote_epoch, const OrrId *candidate, OrrEffects *out)
{
    (void)now;
    (void)candidate;
    orr_election_stored(((Bench *)owner)->election, vote_epoch);
    return out;
}

/* A shard of three whose primary has just been declared failed, at offset 1000, and a voter: of
 * another shard, or a replica of this one. */
static Bench *
bench_new(bool of_the_shard)
{
    Bench *bench = calloc(1, sizeof *bench);
    OrrElectionSink sink = {bench, on_won, persist, on_decided};
    OrrId shard = id_of(20);
    OrrId other = id_of(21);
    OrrId voter = id_of(VOTER);
    OrrAddress address = orr_address_v4(127, 0, 0, 1, 7001, 17001);
    OrrShardRecord record = {.shard = shard, .primary = id_of(PRIMARY), .epoch = 3};

    bench->settings = orr_settings_default();
    bench->settings.node_timeout_ns = N;
    bench->settings.voters = ORR_VOTERS_ALL;
    bench->context.settings = &bench->settings;
    bench->context.sender = &bench->sender;
    bench->context.in_sync_ns = -1;
    bench->context.members = orr_members_new(
        &bench->settings, &voter, of_the_shard ? &shard : &other, &address, ORR_ROLE_PRIMARY);
    bench->context.slotmap = orr_slotmap_new();
    bench->context.gossip = orr_gossip_new(&bench->context);
    bench->context.rng = orr_rng_new(1);
    bench->members[VOTER] = bench->context.members->self;
    for (unsigned i = PRIMARY; i < MEMBERS; i++) {
        OrrMemberRecord member = {
            .id = id_of(i), .shard = shard, .address = address, .incarnation = 1};

        member.address.bus_port = (uint16_t)(17001 + i);
        T_REQUIRE(orr_members_merge_member(bench->context.members, 0, &member) ==
                  ORR_MERGE_ADDED);
        bench->members[i] = orr_members_find(bench->context.members, &member.id);
        bench->members[i]->pulse_at = NOW - N;
        bench->members[i]->shard_epoch = 3;
        bench->members[i]->offset = 1000;
    }
    T_EQ(orr_members_merge_shard(bench->context.members, &record), ORR_MERGE_CHANGED);
    orr_members_set_slot_count(bench->context.members, bench->members[PRIMARY]->shard, 16384);
    orr_members_set_state(bench->context.members, bench->members[PRIMARY], ORR_MEMBER_FAILED);
    bench->detector = orr_detector_new(&bench->context);
    bench->election = orr_election_new(&bench->context, bench->detector, &sink);
    bench->out = orr_effects_new();
    return bench;
}

static void
bench_free(Bench *bench)
{
    orr_effects_free(bench->out);
    orr_election_free(bench->election);
    orr_detector_free(bench->detector);
    orr_gossip_free(bench->context.gossip);
    orr_slotmap_free(bench->context.slotmap);
    orr_members_free(bench->context.members);
    free(bench);
}

/* What the voter says to a candidate with data up to `offset`, that followed its primary in
 * `data_epoch`. */
static OrrVoteVerdict
ask(Bench *bench, unsigned candidate, uint64_t offset, uint64_t data_epoch, OrrTime at_ns)
{
    const OrrShard *shard = bench->members[candidate]->shard;
    OrrMessage request = {.type = ORR_MESSAGE_VOTE_REQUEST};
    OrrElectionInput input = {.type = ORR_ELECTION_VOTE_REQUEST,
                              .message = &request,
                              .peer = bench->members[candidate]};
    OrrNow now = {.mono_ns = at_ns};

    request.vote_request.shard = shard->id;
    request.vote_request.shard_epoch = shard->epoch;
    request.vote_request.epoch = bench->context.current_epoch + 10;
    request.vote_request.offset = offset;
    request.vote_request.data_epoch = data_epoch;
    orr_effects_clear(bench->out);
    orr_election_step(bench->election, now, &input, bench->out);
    for (size_t i = 0; i < orr_effects_count(bench->out); i++) {
        OrrEffect effect = orr_effects_get(bench->out, i);
        OrrMessage answer;

        if (effect.type == ORR_EFFECT_SEND &&
            orr_bus_decode(effect.send.frame, &answer) == ORR_OK &&
            answer.type == ORR_MESSAGE_VOTE) {
            return (OrrVoteVerdict)answer.vote.verdict;
        }
    }
    return ORR_VOTE_VERDICTS;
}

/* A candidate with all that the voter knows of gets the vote at once. */
static void
test_the_newest_copy_is_elected(void)
{
    Bench *bench = bench_new(false);

    T_EQ(ask(bench, NEW, 1000, 3, NOW), ORR_VOTE_GRANTED);
    bench_free(bench);
}

/* While the voter has heard of a newer copy it waits for that one, but not for ever: it may be
 * as dead as the primary. */
static void
test_a_newer_copy_is_waited_for_a_while(void)
{
    Bench *bench = bench_new(false);

    bench->members[PRIMARY]->offset = 0; /* the voter has not heard how far it was */
    T_EQ(ask(bench, OLD, 400, 3, NOW), ORR_VOTE_DENIED_COPY_OLDER);
    T_EQ(ask(bench, OLD, 400, 3, NOW + 2 * N), ORR_VOTE_GRANTED);
    bench_free(bench);
}

/* A process that is known to be dead is not waited for at all. */
static void
test_a_dead_process_is_not_waited_for(void)
{
    Bench *bench = bench_new(false);

    orr_members_set_suspicion(bench->context.members, bench->members[NEW], ORR_SUSPICION_DEAD);
    T_EQ(ask(bench, OLD, 400, 3, NOW), ORR_VOTE_GRANTED);
    bench_free(bench);
}

/* A voter with a newer copy of its own gives it up only when the shard has waited for as long
 * as data may be old. */
static void
test_a_voter_does_not_vote_against_its_own_data(void)
{
    Bench *bench = bench_new(true);

    bench->context.offset = 900;
    bench->context.data_epoch = 3;
    bench->context.in_sync_ns = NOW - N;
    bench->members[NEW]->offset = 400;
    T_EQ(ask(bench, OLD, 400, 3, NOW), ORR_VOTE_DENIED_COPY_OLDER);
    T_EQ(ask(bench, OLD, 400, 3, NOW + 8 * N), ORR_VOTE_DENIED_COPY_OLDER);
    T_EQ(ask(bench, OLD, 400, 3, NOW + 10 * N), ORR_VOTE_GRANTED);
    bench_free(bench);
}

/* A replica that never followed the present primary needs all that this one was known to have;
 * but a primary that took later epochs of its own is the one that it followed. */
static void
test_an_epoch_without_a_new_owner_changes_nothing(void)
{
    Bench *bench = bench_new(false);
    OrrShardRecord next = {bench->members[OLD]->shard->id, id_of(PRIMARY), 7, 900};

    bench->members[NEW]->offset = 400;
    T_EQ(ask(bench, OLD, 400, 2, NOW), ORR_VOTE_DENIED_DATA_OLDER);

    T_EQ(orr_members_merge_shard(bench->context.members, &next), ORR_MERGE_CHANGED);
    bench->members[PRIMARY]->shard_epoch = 7;
    bench->members[NEW]->shard_epoch = 7;
    T_EQ(ask(bench, OLD, 400, 3, NOW), ORR_VOTE_GRANTED);

    next.primary = id_of(NEW);
    next.epoch = 90;
    T_EQ(orr_members_merge_shard(bench->context.members, &next), ORR_MERGE_CHANGED);
    T_EQ(bench->members[OLD]->shard->since, 90);
    bench_free(bench);
}

/* Of two that claimed one epoch, the one that prevails had the shard since then. */
static void
test_a_twin_that_prevails_was_followed(void)
{
    Bench *bench = bench_new(false);
    OrrShard *shard = bench->members[OLD]->shard;
    OrrId twin = id_of(NEW);
    OrrShardRecord next = {shard->id, twin, 7, 900};

    orr_members_note_twin(shard, &twin);
    T_EQ(orr_members_merge_shard(bench->context.members, &next), ORR_MERGE_CHANGED);
    T_EQ(shard->since, 3);
    bench_free(bench);
}

/* An embedder's proposal of slots gets a new epoch, and is refused if it is out of date. */
static void
test_a_proposal_of_slots_is_decided_at_once(void)
{
    Bench *bench = bench_new(false);
    OrrSlotsRecord claim = {id_of(21), 1, {0, 99}};
    OrrProposal proposal = {1, &claim, 1, true};

    bench->context.current_epoch = 7;
    orr_election_propose(bench->election, (OrrNow){NOW, 0}, &proposal, bench->out);
    T_EQ(bench->decision, ORR_OK);
    T_EQ(bench->version, 8);

    T_EQ(orr_slotmap_claim(bench->context.slotmap, &claim), 100);
    orr_election_propose(bench->election, (OrrNow){NOW, 0}, &proposal, bench->out);
    T_EQ(bench->decision, ORR_REFUSED);
    bench_free(bench);
}

static const Test TESTS[] = {
    TEST(test_the_newest_copy_is_elected),
    TEST(test_a_newer_copy_is_waited_for_a_while),
    TEST(test_a_dead_process_is_not_waited_for),
    TEST(test_a_voter_does_not_vote_against_its_own_data),
    TEST(test_an_epoch_without_a_new_owner_changes_nothing),
    TEST(test_a_twin_that_prevails_was_followed),
    TEST(test_a_proposal_of_slots_is_decided_at_once),
};

T_MAIN("election", TESTS)
