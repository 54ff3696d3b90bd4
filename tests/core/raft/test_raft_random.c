/* Random histories of a Raft group under all faults. The oracle checks safety after each step.
 * Then the faults end, and the group must commit, read, settle its members and fall idle.
 *
 *     test_raft_random [SEEDS [FIRST]]     ORR_TEST_VERBOSE=1 prints the faults and traces
 *     test_raft_random --planted           each planted bug must be caught
 */
#include "raft_rig.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define ACTIONS 500u
#define RECOVERY_NS (60 * TIMEOUT_NS)
#define PLANT_SEEDS_MAX 3000u

typedef struct Tally {
    uint64_t steps;
    uint64_t commits;
    uint64_t terms;
    uint64_t reads;
    uint64_t pieces;
    uint64_t fetches;
    uint64_t transfers;
    uint64_t changes;
    uint64_t lost_disks;
    uint64_t doomed; /* runs in which wipes took a majority, so that only safety is checked */
} Tally;

typedef struct Run {
    Rig *rig;
    Tally *tally;
    size_t founder_count;
    OrrTime pace_ns;
    uint64_t ambushed_term;
    size_t ambush_countdown; /* appends until the leader is cut off, or 0 */
} Run;

static size_t
below(Run *run, size_t bound)
{
    return orr_rng_below(&run->rig->rng, bound);
}

#define ONE_OF(run, ...)                                                                       \
    ((const int64_t[]){__VA_ARGS__}[below(run, G_N_ELEMENTS(((const int64_t[]){__VA_ARGS__})))])

static void
compact(Run *run, size_t member)
{
    rig_compact(run->rig, member);
}

static void
propose(Run *run, size_t member)
{
    for (int64_t count = ONE_OF(run, 1, 1, 2, 10); count > 0; count--) {
        rig_propose(run->rig, member, (size_t)ONE_OF(run, 0, 8, 8, 40, 300));
    }
}

static void
read_state(Run *run, size_t member)
{
    rig_read(run->rig, member);
}

static void
fetch(Run *run, size_t member)
{
    const OrrRaftMember *peer =
        &run->rig->list[(member + 1 + below(run, run->rig->count - 1)) % run->rig->count];

    orr_raft_fetch(run->rig->members[member].raft, &peer->id, &peer->address);
}

static void
transfer(Run *run, size_t member)
{
    const OrrId *to = &run->rig->list[below(run, run->rig->count)].id;

    run->tally->transfers +=
        orr_raft_transfer(run->rig->members[member].raft, below(run, 3) ? to : NULL) == ORR_OK;
}

static void
end_joint(Run *run, size_t member)
{
    OrrRaft *raft = run->rig->members[member].raft;

    run->tally->changes += orr_raft_end_joint(raft, orr_raft_members(raft)->index) == ORR_OK;
}

static void
change_members(Run *run, size_t member)
{
    char parts[RIG_MEMBERS_MAX + 1] = "";

    for (size_t i = 0; i < run->rig->count; i++) {
        parts[i] = "vvvvl-"[below(run, 6)];
    }
    run->tally->changes += rig_set_members(run->rig, member, parts) == ORR_OK;
}

static void
crash(Run *run, size_t member)
{
    if (below(run, 3) == 0) {
        rig_kill(run->rig, member);
    } else {
        rig_cut_power(run->rig, member, below(run, 3) != 0);
    }
    if (below(run, 2) == 0) {
        rig_start_all(run->rig);
    }
}

/* The member ends again and again before, in and just after the first write of its start. */
static void
crash_in_starts(Run *run, size_t member)
{
    RigDisk *disk = &run->rig->members[member].disk;

    for (uint64_t left = 2 + below(run, 6); left > 0; left--) {
        disk->full = below(run, 4) == 0;
        crash(run, member);
        rig_start_all(run->rig);
        rig_run(run->rig, (OrrTime)below(run, 3 * (uint64_t)disk->latency_ns / 2 + 1));
    }
    disk->full = false;
}

static void
cut_all_power(Run *run, size_t member)
{
    for (member = 0; member < run->rig->count; member++) {
        rig_cut_power(run->rig, member, true);
    }
    rig_start_all(run->rig);
}

/* If all founders lose their logs, they found a second one, as raft.h says. */
static bool
another_founder_has_log(const Run *run, size_t member)
{
    for (size_t i = 0; i < run->founder_count; i++) {
        const OrrRaft *raft = run->rig->members[i].raft;

        if (i != member && raft != NULL && raft->state.log_id == run->rig->log_id &&
            raft->state.log_id != 0 && orr_raft_promises_stored(raft)) {
            return true;
        }
    }
    return member >= run->founder_count || (run->rig->log_id == 0 && run->founder_count > 1);
}

/* Most losses wait until the group has mended the previous one, or most runs would be doomed.
 */
static bool
may_lose_disk(Run *run, size_t member)
{
    size_t leader = rig_leader(run->rig);
    bool mended = leader != RAFT_NOBODY && rig_status(run->rig, leader).settled;

    return another_founder_has_log(run, member) && (mended || below(run, 8) == 0);
}

static void
wipe(Run *run, size_t member)
{
    if (may_lose_disk(run, member)) {
        rig_wipe(run->rig, member);
        rig_start_all(run->rig);
        run->tally->lost_disks++;
    }
}

/* With `one_sync`, raft.h promises to notice the flipped bit only if the last mark is there. */
static void
rot(Run *run, size_t member)
{
    RigMember *self = &run->rig->members[member];
    bool marked = !self->raft->storage.failed && self->disk.op == 0 &&
                  !rig_disk_newest(&self->disk)->broken;

    if ((self->config.one_sync && !marked) || !may_lose_disk(run, member)) {
        return;
    }
    rig_kill(run->rig, member);
    if (!self->config.one_sync) {
        rig_cut_power(run->rig, member, true);
    }
    RigFile *file = rig_disk_newest(&self->disk);

    if (file != NULL && file->bytes->len > 0) {
        file->synced = file->bytes->len;
        size_t at =
            below(run, 2) == 0 ? below(run, file->synced) : below(run, MIN(file->synced, 80));

        file->bytes->data[file->synced - 1 - at] ^= (uint8_t)(1u << below(run, 8));
    }
    self->config.discard = ORR_RAFT_DISCARD_DAMAGED;
    rig_start_all(run->rig);
    run->tally->lost_disks++;
}

static void
isolate(Run *run, size_t member)
{
    rig_isolate(run->rig, member, true);
}

static void
partition(Run *run, size_t member)
{
    Rig *rig = run->rig;
    size_t sides = below(run, 1u << rig->count) | 1u << member;
    bool by_link = below(run, 3) == 0;

    for (size_t from = 0; from < rig->count; from++) {
        for (size_t to = 0; to < rig->count; to++) {
            rig->network.cut[from][to] =
                by_link ? below(run, 3) == 0 : ((sides >> from ^ sides >> to) & 1) != 0;
        }
    }
}

static void
trouble_disk(Run *run, size_t member)
{
    RigDisk *disk = &run->rig->members[member].disk;

    disk->full = below(run, 3) == 0;
    disk->stalled = below(run, 4) == 0;
    disk->latency_ns = ONE_OF(run, 10, 200, 2000) * ORR_NS_PER_MS;
}

static void
pause_member(Run *run, size_t member)
{
    run->rig->members[member].paused = below(run, 2) == 0;
    run->rig->members[member].lazy = below(run, 2) == 0;
}

static void
mend(Run *run, size_t member)
{
    Rig *rig = run->rig;

    memset(rig->network.cut, 0, sizeof rig->network.cut);
    for (member = 0; member < rig->count; member++) {
        RigMember *self = &rig->members[member];

        self->paused = self->lazy = self->disk.full = self->disk.stalled = false;
        self->disk.latency_ns = ONE_OF(run, 0, 2, 20) * ORR_NS_PER_MS;
    }
    rig_start_all(rig);
}

typedef struct Action {
    const char *name;
    void (*perform)(Run *run, size_t member);
    unsigned weight;
    unsigned at_leader_percent;
} Action;

static const Action ACTION_TABLE[] = {
    {"propose", propose, 100, 80},
    {"read", read_state, 40, 20},
    {"compact", compact, 25, 20},
    {"end joint", end_joint, 20, 100},
    {"mend", mend, 12, 0},
    /* A run leaves out about a third of the actions from here on. */
    {"fetch", fetch, 10, 0},
    {"transfer", transfer, 6, 90},
    {"change members", change_members, 10, 90},
    {"crash", crash, 10, 40},
    {"crash in starts", crash_in_starts, 4, 40},
    {"cut all power", cut_all_power, 1, 0},
    {"wipe", wipe, 1, 20},
    {"rot", rot, 1, 20},
    {"isolate", isolate, 6, 60},
    {"partition", partition, 6, 0},
    {"trouble disk", trouble_disk, 6, 30},
    {"pause", pause_member, 5, 50},
};

#define ACTIONS_ALWAYS 5u

static void
act(Run *run, const unsigned *weights, unsigned weight_sum)
{
    Rig *rig = run->rig;
    size_t kind = 0;

    for (size_t draw = below(run, weight_sum); draw >= weights[kind]; kind++) {
        draw -= weights[kind];
    }
    const Action *action = &ACTION_TABLE[kind];
    size_t member = below(run, 100) < action->at_leader_percent ? rig_leader(rig) : RAFT_NOBODY;

    member = member != RAFT_NOBODY ? member : below(run, rig->count);
    if (rig->members[member].raft != NULL || action->perform == mend) {
        if (rig->verbose) {
            printf("%6" PRId64 " ms %s S%zu\n", rig->now_ns / ORR_NS_PER_MS, action->name,
                   member + 1);
        }
        action->perform(run, member);
    }
}

static void
suffer(Run *run)
{
    unsigned weights[G_N_ELEMENTS(ACTION_TABLE)];
    unsigned sum = 0;

    for (size_t i = 0; i < G_N_ELEMENTS(weights); i++) {
        weights[i] =
            ACTION_TABLE[i].weight * (i < ACTIONS_ALWAYS ? 1 : (unsigned)below(run, 3));
        sum += weights[i];
    }
    for (unsigned i = 0; i < ACTIONS && run->rig->violation[0] == '\0'; i++) {
        act(run, weights, sum);
        /* Short gaps let a fault hit the messages and writes that the last action caused. */
        OrrTime gap_ns = below(run, 3) == 0 ? run->pace_ns : run->pace_ns / 40;

        rig_run(run->rig, (OrrTime)below(run, (size_t)gap_ns));
    }
}

/* Cuts most new leaders off after a few messages, and lets the others back in. That leaves
 * entries of many terms on minorities, as in figure 8. */
static bool
ambush(Rig *rig, size_t from, size_t to, const RaftMessage *message)
{
    Run *run = rig->context;

    (void)to;
    if (message->type != RAFT_APPEND) {
        return true;
    }
    if (message->term > run->ambushed_term) {
        run->ambushed_term = message->term;
        run->ambush_countdown = below(run, 5) == 0 ? 0 : 1 + below(run, 1u << below(run, 6));
    }
    if (message->term == run->ambushed_term && run->ambush_countdown > 0 &&
        --run->ambush_countdown == 0) {
        memset(rig->network.cut, 0, sizeof rig->network.cut);
        rig_isolate(rig, from, true);
        return false;
    }
    return true;
}

static void
draw_world(Run *run, uint64_t planted)
{
    Rig *rig = run->rig;
    bool hold_joint = below(run, 4) == 0;

    rig->filter = below(run, 3) == 0 ? ambush : NULL;
    rig->context = run;
    run->pace_ns = ONE_OF(run, 200, 600, 1500) * ORR_NS_PER_MS;
    rig->padding = (size_t)ONE_OF(run, 0, 100, 600);
    rig->network.latency_ns = ONE_OF(run, 100, 1000, 20000) * ORR_NS_PER_US;
    rig->network.jitter_ns = ONE_OF(run, 0, 1, 10, 200) * ORR_NS_PER_MS;
    rig->network.loss_ppm = (uint32_t)ONE_OF(run, 0, 10000, 200000);
    rig->network.duplicate_ppm = (uint32_t)ONE_OF(run, 0, 10000, 200000);
    rig->network.late_ppm = (uint32_t)ONE_OF(run, 0, 10000, 100000);
    rig->network.damage_ppm = (uint32_t)ONE_OF(run, 0, 10000);
    for (size_t i = 0; i < rig->count; i++) {
        RigMember *member = &rig->members[i];

        member->clock_offset_ns = orr_rng_between(&rig->rng, -1000, 1000) * ORR_NS_PER_S;
        member->clock_percent = orr_rng_between(&rig->rng, 96, 105);
        member->config.heartbeat_ns = TIMEOUT_NS / 4;
        member->config.batch_size = (size_t)ONE_OF(run, 12, 12, 200, 65536);
        member->config.window_size = (size_t)ONE_OF(run, 30, 500, 100000);
        member->config.pending_size_max = (size_t)ONE_OF(run, 200, 2000);
        member->config.log_size_max = (size_t)ONE_OF(run, 1500, 100000);
        member->config.one_sync = below(run, 2) == 0;
        member->config.hold_joint = hold_joint;
        member->config.planted = planted;
    }
}

/* The votes of disks that still exist in the group's log, less the other votes. */
static int
lead_of_survivors(const Rig *rig, const OrrRaft *holder, bool old)
{
    int lead = 0;

    for (size_t i = 0; i < holder->members.count; i++) {
        const OrrRaftMember *voter = &holder->members.member[i];
        const RaftState *state = &rig->members[voter->id.bytes[0] - 1].raft->state;
        uint64_t disk = old ? voter->old_disk : voter->disk;

        if (disk != 0) {
            lead += disk == state->disk &&
                            (state->log_id == holder->state.log_id || state->log_id == 0)
                        ? 1
                        : -1;
        }
    }
    return lead;
}

/* True if a configuration that may be in force has lost the majority of its disks, or if a wipe
 * during founding has left members in different logs. */
static bool
is_doomed(const Rig *rig)
{
    uint64_t committed = 0;
    uint64_t log_id = rig->log_id;
    bool has_members = false;

    for (size_t i = 0; i < rig->count; i++) {
        const OrrRaft *raft = rig->members[i].raft;

        if (raft->members.index <= raft->state.commit) {
            committed = MAX(committed, raft->members.index);
        }
    }
    for (size_t i = 0; i < rig->count; i++) {
        const OrrRaft *raft = rig->members[i].raft;
        const OrrRaftMembers *members = &raft->members;

        log_id = log_id != 0 ? log_id : raft->state.log_id;
        has_members |= members->index != 0;
        if ((raft->state.log_id != 0 && raft->state.log_id != log_id) ||
            (members->index != 0 && members->index >= committed &&
             (lead_of_survivors(rig, raft, false) <= 0 ||
              (members->joint && lead_of_survivors(rig, raft, true) <= 0)))) {
            return true;
        }
    }
    return log_id != 0 && !has_members;
}

/* Returns true when the leader is settled, and its members have applied and read everything. */
static bool
serve(Run *run, uint64_t commands)
{
    Rig *rig = run->rig;
    size_t leader = rig_leader(rig);

    for (size_t i = 0; i < rig->count; i++) {
        if (rig_status(rig, i).log_size >= rig->members[i].config.log_size_max) {
            rig_compact(rig, i);
        }
    }
    if (leader == RAFT_NOBODY) {
        return false;
    }
    OrrRaftStatus status = rig_status(rig, leader);
    const OrrRaftMembers *members = orr_raft_members(rig->members[leader].raft);
    bool done = status.settled && rig->members[leader].commands > commands;

    end_joint(run, leader);
    if (rig->members[leader].commands <= commands) {
        rig_propose(rig, leader, 8);
    }
    for (size_t i = 0; i < members->count; i++) {
        size_t member = members->member[i].id.bytes[0] - 1u;
        const RigMember *self = &rig->members[member];

        if (self->reads_begun == 0) {
            rig_read(rig, member);
        }
        done &= self->applied == status.last_index && self->reads_done == self->reads_begun &&
                rig_status(rig, member).stored_index == status.last_index &&
                rig_status(rig, member).voter == (members->member[i].part == ORR_RAFT_VOTER);
    }
    return done;
}

/* Members outside of the configuration may still be fetching. */
static uint64_t
count_writes(const Rig *rig, const OrrRaftMembers *members)
{
    uint64_t writes = 0;

    for (size_t i = 0; i < members->count; i++) {
        writes += rig->members[members->member[i].id.bytes[0] - 1].disk.writes;
    }
    return writes;
}

static void
recover(Run *run)
{
    Rig *rig = run->rig;
    uint64_t commands = 0;

    mend(run, 0);
    rig->filter = NULL;
    rig->network = (RigNetwork){.latency_ns = rig->network.latency_ns};
    rig_run(rig, 6 * TIMEOUT_NS); /* late frames arrive */
    if (rig->violation[0] != '\0') {
        return;
    }
    for (size_t i = 0; i < rig->count; i++) {
        commands = MAX(commands, rig->members[i].commands);
    }
    for (OrrTime end_ns = rig->now_ns + RECOVERY_NS; !serve(run, commands);) {
        if (rig->now_ns > end_ns && run->tally->lost_disks > 0 && is_doomed(rig)) {
            run->tally->doomed++;
            return;
        }
        if (rig->now_ns > end_ns) {
            rig_violate(rig, "Progress: the group does not recover");
            return;
        }
        rig_run(rig, TIMEOUT_NS / 2);
    }
    const OrrRaftMembers *members = orr_raft_members(rig->members[rig_leader(rig)].raft);

    rig_run(rig, TIMEOUT_NS);
    uint64_t writes = count_writes(rig, members);

    rig_run(rig, 3 * TIMEOUT_NS);
    if (count_writes(rig, members) != writes) {
        rig_violate(rig, "Progress: an idle group writes");
    }
}

static void
print_members(const Rig *rig)
{
    for (size_t i = 0; i < rig->count && rig->members[i].raft != NULL; i++) {
        OrrRaftStatus status = rig_status(rig, i);

        printf("S%zu %s, term %" PRIu64 ", applied %" PRIu64 ", commit %" PRIu64
               ", last %" PRIu64 ", members at %" PRIu64 ", voter %d, settled %d\n",
               i + 1, orr_raft_role_name(status.role), status.term, status.applied_index,
               status.commit_index, status.last_index, rig->members[i].raft->members.index,
               status.voter, status.settled);
    }
}

/* Returns the violation, which the caller frees, or NULL. */
static char *
run_seed(uint64_t seed, uint64_t planted, Tally *sum, uint64_t *digest)
{
    size_t count = 3 + seed % 5;
    Tally tally = *sum;
    Run run = {.tally = &tally,
               .founder_count = seed / 5 % 3 != 0 ? count : 1 + seed / 15 % count};
    Rig *rig = run.rig = rig_new(count, run.founder_count, seed);

    tally.lost_disks = 0;
    draw_world(&run, planted);
    mend(&run, 0);
    suffer(&run);
    recover(&run);
    if (rig->verbose) {
        print_members(rig);
    }
    *digest = rig->steps;
    for (size_t i = 0; i < count; i++) {
        *digest += rig->members[i].raft != NULL ? orr_raft_digest(rig->members[i].raft) : 0;
    }
    tally.lost_disks += sum->lost_disks;
    tally.steps += rig->steps;
    tally.commits += rig->commits->len - 1;
    tally.terms += g_hash_table_size(rig->leaders);
    tally.reads += rig->sent[RAFT_READ_REPLY];
    tally.pieces += rig->sent[RAFT_SNAPSHOT];
    tally.fetches += rig->sent[RAFT_FETCH];
    *sum = tally;
    char *violation = rig->violation[0] != '\0' ? g_strdup(rig->violation) : NULL;

    rig_free(rig);
    return violation;
}

static int
run_seeds(uint64_t first, uint64_t count)
{
    Tally tally = {0};
    uint64_t digest = 0;
    uint64_t again;
    unsigned failures = 0;

    printf("seed=%" PRIu64 "\n", first);
    for (uint64_t seed = first + count; seed-- > first && failures < 10;) {
        g_autofree char *violation = run_seed(seed, 0, &tally, &digest);

        if (violation != NULL) {
            printf("%s\n  repeat: test_raft_random 1 %" PRIu64 "\n", violation, seed);
            failures++;
        }
    }
    printf("%" PRIu64 " runs, %" PRIu64 " without a majority of disks: %" PRIu64
           " steps, %" PRIu64 " commits, %" PRIu64 " leaders, %" PRIu64
           " reads at followers, %" PRIu64 " pieces, %" PRIu64 " fetches, %" PRIu64
           " transfers, %" PRIu64 " changes, %" PRIu64 " lost disks; digest %016" PRIx64 "\n",
           count, tally.doomed, tally.steps, tally.commits, tally.terms, tally.reads,
           tally.pieces, tally.fetches, tally.transfers, tally.changes, tally.lost_disks,
           digest);
    if (count >= 50 && tally.doomed > count / 4) {
        printf("too few runs check progress\n");
        failures++;
    }
    if (count > 1 && failures == 0) {
        g_free(run_seed(first, 0, &tally, &again));
        failures += again != digest;
        printf("the first seed %s\n", again == digest ? "repeats itself" : "runs differently");
    }
    return failures > 0;
}

static int
run_plants(void)
{
    static const struct {
        unsigned bit;
        const char *name;
        const char *check;
    } plants[] = {
        {ORR_PLANT_BIT_RAFT_VOTE_NOT_STORED, "vote not stored", "Stored Before Told"},
        {ORR_PLANT_BIT_RAFT_ACK_BEFORE_STORED, "entries acknowledged early",
         "Stored Before Told"},
        {ORR_PLANT_BIT_RAFT_OLD_TERM_BY_COUNT, "old term by count", "Leader Completeness"},
        {ORR_PLANT_BIT_RAFT_REMOVED_VOTER_COUNTS, "removed voter counts",
         "Leader Completeness"},
        {ORR_PLANT_BIT_RAFT_WIPED_VOTER_COUNTS, "wiped voter counts", "Leader Completeness"},
        {ORR_PLANT_BIT_RAFT_READ_UNCONFIRMED, "read unconfirmed", "Linearizable Reads"},
        {ORR_PLANT_BIT_RAFT_VOTE_DURING_LEASE, "vote during a lease", "Lease"},
    };
    int missed = 0;

    for (size_t i = 0; i < G_N_ELEMENTS(plants); i++) {
        bool caught = false;

        for (uint64_t seed = 1; seed <= PLANT_SEEDS_MAX && !caught; seed++) {
            Tally tally = {0};
            uint64_t digest;
            g_autofree char *violation = run_seed(seed, 1u << plants[i].bit, &tally, &digest);

            caught = violation != NULL && g_str_has_prefix(violation, plants[i].check);
            if (caught) {
                printf("%s: caught by seed %" PRIu64 ": %s\n", plants[i].name, seed, violation);
            }
        }
        if (!caught) {
            printf("%s: not caught\n", plants[i].name);
            missed = 1;
        }
    }
    return missed;
}

int
main(int argc, char **argv)
{
    const char *first = argc > 2 ? argv[2] : g_getenv("ORR_TEST_SEED");

    if (argc > 1 && strcmp(argv[1], "--planted") == 0) {
        return run_plants();
    }
    uint64_t count = argc > 1 ? strtoull(argv[1], NULL, 10) : 60;

    if (count == 0) {
        fprintf(stderr, "usage: %s [SEEDS [FIRST]], or --planted\n", argv[0]);
        return 2;
    }
    return run_seeds(first != NULL ? strtoull(first, NULL, 10) : 1, count);
}
