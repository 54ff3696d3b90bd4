/* Entries that a Raft group of three commits in a second of processor time, beside libraft.
 *
 * All members run in one thread, with network and disks in memory, so the time is that of the
 * three together. The leader gets the next batch when it has applied the last one. Each member
 * applies every entry and takes a snapshot of a counter now and then. Our machine also encodes
 * and checksums its messages and files; libraft leaves both to its host, and this host does
 * neither for it. The figure is the best of several runs, taken in turns.
 */
#include "raft_bench.h"

#include <orrery/raft.h>

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#define RUNS 7u
#define WARM_UP                                                                                \
    (3 * (size_t)RAFT_BENCH_SNAPSHOT_EVERY) /* entries, so that buffers have grown */

typedef struct Member {
    OrrRaft *raft;
    OrrEffects *out;  /* of the steps since the last turn of this member */
    OrrEffects *todo; /* being performed */
    uint64_t applied;
} Member;

typedef struct Group {
    Member members[RAFT_BENCH_MEMBERS];
    OrrRaftMember list[RAFT_BENCH_MEMBERS];
    OrrNow now;
} Group;

static void
require(bool condition, const char *what)
{
    if (!condition) {
        fprintf(stderr, "bench_raft: %s\n", what);
        exit(1);
    }
}

void
raft_bench_write(const void *bytes, size_t size)
{
    static uint8_t platter[512u << 10];
    static size_t used;

    require(size <= sizeof platter, "a write is too large");
    used = used + size <= sizeof platter ? used : 0;
    memcpy(platter + used, bytes, size);
    used += size;
    __asm__ volatile("" : : "r"(platter) : "memory"); /* the compiler must keep the copy */
}

static void
step(const Group *group, Member *member, const OrrEvent *event)
{
    OrrRaftItem item;

    require(orr_raft_step(member->raft, group->now, event, member->out) == ORR_OK,
            "a step was refused");
    while (orr_raft_next(member->raft, &item)) {
        if (item.type == ORR_RAFT_ITEM_ENTRY &&
            ++member->applied % RAFT_BENCH_SNAPSHOT_EVERY == 0) {
            require(orr_raft_compact(member->raft, orr_bytes(&member->applied, 8)) == ORR_OK,
                    "a snapshot was refused");
        }
    }
}

static bool
perform(Group *group, Member *member)
{
    OrrEffects *todo = member->out;
    size_t count = orr_effects_count(todo);
    OrrEvent event;

    member->out = member->todo;
    member->todo = todo;
    for (size_t i = 0; i < count; i++) {
        const OrrEffect *effect = orr_effects_at(todo, i);

        if (effect->type == ORR_EFFECT_SEND) {
            event.type = ORR_EVENT_RECEIVED;
            event.received.from = group->list[member - group->members].address;
            event.received.lane = effect->send.lane;
            event.received.frame = effect->send.frame;
            step(group, &group->members[effect->send.to.bus_port - 1], &event);
        } else if (effect->type == ORR_EFFECT_STORE &&
                   effect->store.action == ORR_STORE_APPEND) {
            raft_bench_write(effect->store.bytes.data, effect->store.bytes.size);
            event.type = ORR_EVENT_STORED;
            event.stored.op = effect->store.op;
            event.stored.status = ORR_OK;
            if (event.stored.op != 0) {
                step(group, member, &event);
            }
        }
    }
    orr_effects_clear(todo);
    return count > 0;
}

static void
turn(Group *group)
{
    static const OrrEvent time = {.type = ORR_EVENT_TIME};

    group->now.mono_ns += ORR_NS_PER_US;
    step(group, &group->members[0], &time);
    for (bool busy = true; busy;) {
        busy = false;
        for (size_t i = 0; i < RAFT_BENCH_MEMBERS; i++) {
            busy |= perform(group, &group->members[i]);
        }
    }
}

static void *
open_group(void)
{
    Group *group = calloc(1, sizeof *group);

    require(group != NULL, "out of memory");
    for (size_t i = 0; i < RAFT_BENCH_MEMBERS; i++) {
        group->list[i].id.bytes[0] = (uint8_t)(i + 1);
        group->list[i].address = orr_address_v4(127, 0, 0, 1, 0, (uint16_t)(i + 1));
    }
    for (size_t i = 0; i < RAFT_BENCH_MEMBERS; i++) {
        OrrRaftConfig config = orr_raft_config(&group->list[i].id, i);

        config.founders = group->list;
        config.founder_count = RAFT_BENCH_MEMBERS;
        group->members[i] =
            (Member){orr_raft_new(&config), orr_effects_new(), orr_effects_new(), 0};
        step(group, &group->members[i], &(OrrEvent){.type = ORR_EVENT_BOOT});
    }
    while (orr_raft_status(group->members[0].raft).commit_index == 0) {
        turn(group);
    }
    return group;
}

static void
commit(void *context, const uint8_t *entry, size_t size, size_t count)
{
    Group *group = context;
    Member *leader = &group->members[0];
    uint64_t goal = leader->applied + count;

    for (size_t i = 0; i < count; i++) {
        require(orr_raft_propose(leader->raft, orr_bytes(entry, size), NULL) == ORR_OK,
                "a proposal was refused");
    }
    turn(group);
    require(leader->applied == goal, "a batch was not committed");
}

static uint64_t
close_group(void *context)
{
    Group *group = context;
    uint64_t fewest = UINT64_MAX;

    for (size_t i = 0; i < RAFT_BENCH_MEMBERS; i++) {
        Member *member = &group->members[i];

        fewest = member->applied < fewest ? member->applied : fewest;
        orr_raft_free(member->raft);
        orr_effects_free(member->out);
        orr_effects_free(member->todo);
    }
    free(group);
    return fewest;
}

static double
processor_seconds(void)
{
    struct timespec now;

    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

/* Raises `*best` to the entries a second of one run. */
static void
measure(const RaftBench *bench, size_t size, size_t batch, double *best)
{
    static const uint8_t entry[RAFT_BENCH_ENTRY_MAX] = {1};
    size_t total = batch == 1 ? 1u << 16 : 1u << 18;
    void *group = bench->open();

    for (size_t done = 0; done < WARM_UP; done += batch) {
        bench->commit(group, entry, size, batch);
    }
    double begin = processor_seconds();

    for (size_t done = 0; done < total; done += batch) {
        bench->commit(group, entry, size, batch);
    }
    double rate = (double)total / (processor_seconds() - begin);

    /* The followers hear of a commit with the next batch. */
    require(bench->close(group) >= WARM_UP + total - batch, "a follower fell behind");
    *best = rate > *best ? rate : *best;
}

int
main(void)
{
    static const RaftBench ours = {open_group, commit, close_group};
    static const size_t batches[] = {1, 16, RAFT_BENCH_BATCH_MAX};

    puts("entry_bytes,batch,orrery_per_s,libraft_per_s,ratio");
    for (size_t size = 16; size <= RAFT_BENCH_ENTRY_MAX; size *= 16) {
        for (size_t i = 0; i < sizeof batches / sizeof *batches; i++) {
            double own = 0;
            double peer = 0;

            for (unsigned run = 0; run < RUNS; run++) {
                measure(&ours, size, batches[i], &own);
#if HAVE_LIBRAFT
                measure(&raft_bench_libraft, size, batches[i], &peer);
#endif
            }
            printf("%zu,%zu,%.0f,", size, batches[i], own);
            if (peer > 0) {
                printf("%.0f,%.2f\n", peer, own / peer);
            } else {
                puts(",");
            }
        }
    }
    return 0;
}
