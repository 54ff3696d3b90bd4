/* A host in memory for libraft 0.15, the peer in raft.c. It does the least that the library
 * allows: messages stay structs, and only their entries are copied, because the receiver frees
 * them. Callbacks run from a queue, since the library expects them after the call. */
#include "raft_bench.h"

#if HAVE_LIBRAFT
#include <raft.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define JOBS_MAX 64u

typedef struct Group Group;

typedef struct Member {
    Group *group;
    struct raft raft;
    struct raft_io io;
    struct raft_fsm fsm;
    raft_io_tick_cb tick;
    raft_io_recv_cb receive;
    uint64_t applied;
} Member;

typedef struct Job {
    struct raft_io_send *send; /* exactly one of these three is set */
    struct raft_io_append *append;
    struct raft_io_snapshot_put *put;
    Member *to;
    struct raft_message message;
} Job;

struct Group {
    Member members[RAFT_BENCH_MEMBERS];
    Job jobs[JOBS_MAX];
    size_t first;
    size_t end;
    raft_time now_ms;
};

static const char *const ADDRESSES[RAFT_BENCH_MEMBERS] = {"1", "2", "3"};

static void
require(bool condition, const char *what)
{
    if (!condition) {
        fprintf(stderr, "bench_raft: libraft: %s\n", what);
        exit(1);
    }
}

static Job *
add_job(const struct raft_io *io)
{
    Group *group = ((Member *)io->impl)->group;
    Job *job = &group->jobs[group->end++ % JOBS_MAX];

    require(group->end - group->first <= JOBS_MAX, "too many jobs");
    job->send = NULL;
    job->append = NULL;
    return job;
}

static void
run_jobs(Group *group)
{
    for (; group->first != group->end; group->first++) {
        Job *job = &group->jobs[group->first % JOBS_MAX];

        if (job->send != NULL) {
            if (job->send->cb != NULL) {
                job->send->cb(job->send, 0);
            }
            job->to->receive(&job->to->io, &job->message);
        } else if (job->append != NULL) {
            job->append->cb(job->append, 0);
        } else {
            job->put->cb(job->put, 0);
        }
    }
}

static struct raft_entry *
copy_entries(const struct raft_entry *entries, unsigned count)
{
    struct raft_entry *copies = raft_malloc(count * sizeof *copies);
    size_t size = 0;

    for (unsigned i = 0; i < count; i++) {
        size += entries[i].buf.len;
    }
    uint8_t *batch = raft_malloc(size);

    size = 0;
    for (unsigned i = 0; i < count; i++) {
        copies[i] = entries[i];
        copies[i].batch = batch;
        copies[i].buf.base = memcpy(batch + size, entries[i].buf.base, entries[i].buf.len);
        size += entries[i].buf.len;
    }
    return copies;
}

static int
io_send(struct raft_io *io, struct raft_io_send *request, const struct raft_message *message,
        raft_io_send_cb callback)
{
    Member *from = io->impl;
    Job *job = add_job(io);
    struct raft_append_entries *append = &job->message.append_entries;

    require(message->type != RAFT_IO_INSTALL_SNAPSHOT, "a follower needs a snapshot");
    request->cb = callback;
    job->send = request;
    job->to = &from->group->members[message->server_id - 1];
    job->message = *message;
    job->message.server_id = from->raft.id;
    job->message.server_address = ADDRESSES[from->raft.id - 1];
    if (message->type == RAFT_IO_APPEND_ENTRIES && append->n_entries > 0) {
        append->entries = copy_entries(append->entries, append->n_entries);
    }
    return 0;
}

static int
io_append(struct raft_io *io, struct raft_io_append *request, const struct raft_entry entries[],
          unsigned count, raft_io_append_cb callback)
{
    for (unsigned i = 0; i < count; i++) {
        raft_bench_write(entries[i].buf.base, entries[i].buf.len);
    }
    request->cb = callback;
    add_job(io)->append = request;
    return 0;
}

static int
io_snapshot_put(struct raft_io *io, unsigned trailing, struct raft_io_snapshot_put *request,
                const struct raft_snapshot *snapshot, raft_io_snapshot_put_cb callback)
{
    (void)trailing;
    raft_bench_write(snapshot->bufs[0].base, snapshot->bufs[0].len);
    request->cb = callback;
    add_job(io)->put = request;
    return 0;
}

/* Each disk begins with the configuration as its first entry. */
static int
io_load(struct raft_io *io, raft_term *term, raft_id *vote, struct raft_snapshot **snapshot,
        raft_index *start, struct raft_entry *entries[], size_t *count)
{
    struct raft_configuration members;
    struct raft_entry *entry = raft_calloc(1, sizeof *entry);

    (void)io;
    raft_configuration_init(&members);
    for (size_t i = 0; i < RAFT_BENCH_MEMBERS; i++) {
        require(raft_configuration_add(&members, i + 1, ADDRESSES[i], RAFT_VOTER) == 0, "add");
    }
    require(raft_configuration_encode(&members, &entry->buf) == 0, "encode");
    raft_configuration_close(&members);
    entry->term = *term = 1;
    entry->type = RAFT_CHANGE;
    *vote = 0;
    *snapshot = NULL;
    *start = 1;
    *entries = entry;
    *count = 1;
    return 0;
}

static int
io_init(struct raft_io *io, raft_id id, const char *address)
{
    (void)io, (void)id, (void)address;
    return 0;
}

static int
io_start(struct raft_io *io, unsigned tick_ms, raft_io_tick_cb tick, raft_io_recv_cb receive)
{
    Member *member = io->impl;

    (void)tick_ms;
    member->tick = tick;
    member->receive = receive;
    return 0;
}

static void
io_close(struct raft_io *io, raft_io_close_cb callback)
{
    callback(io);
}

static int
io_set_number(struct raft_io *io, unsigned long long number)
{
    (void)io;
    raft_bench_write(&number, sizeof number);
    return 0;
}

static raft_time
io_time(struct raft_io *io)
{
    return ((Member *)io->impl)->group->now_ms;
}

/* The first member has the shortest election timeout. */
static int
io_random(struct raft_io *io, int low, int high)
{
    return ((Member *)io->impl)->raft.id == 1 ? low : high;
}

static int
fsm_apply(struct raft_fsm *fsm, const struct raft_buffer *buffer, void **result)
{
    (void)buffer;
    ((Member *)fsm->data)->applied++;
    *result = NULL;
    return 0;
}

static int
fsm_snapshot(struct raft_fsm *fsm, struct raft_buffer *buffers[], unsigned *count)
{
    *count = 1;
    *buffers = raft_malloc(sizeof **buffers);
    (*buffers)->len = 8;
    (*buffers)->base = memcpy(raft_malloc(8), &((Member *)fsm->data)->applied, 8);
    return 0;
}

static void
tick(Group *group)
{
    group->now_ms += 100;
    for (size_t i = 0; i < RAFT_BENCH_MEMBERS; i++) {
        group->members[i].tick(&group->members[i].io);
        run_jobs(group);
    }
}

static void *
open_group(void)
{
    Group *group = calloc(1, sizeof *group);

    require(group != NULL, "out of memory");
    for (size_t i = 0; i < RAFT_BENCH_MEMBERS; i++) {
        Member *member = &group->members[i];

        member->group = group;
        member->io = (struct raft_io){.version = 1,
                                      .impl = member,
                                      .init = io_init,
                                      .close = io_close,
                                      .load = io_load,
                                      .start = io_start,
                                      .set_term = io_set_number,
                                      .set_vote = io_set_number,
                                      .send = io_send,
                                      .append = io_append,
                                      .snapshot_put = io_snapshot_put,
                                      .time = io_time,
                                      .random = io_random};
        member->fsm = (struct raft_fsm){
            .version = 1, .data = member, .apply = fsm_apply, .snapshot = fsm_snapshot};
        require(raft_init(&member->raft, &member->io, &member->fsm, i + 1, ADDRESSES[i]) == 0,
                "init");
        raft_set_snapshot_threshold(&member->raft, RAFT_BENCH_SNAPSHOT_EVERY);
        require(raft_start(&member->raft) == 0, "start");
    }
    for (unsigned i = 0; i < 15; i++) {
        tick(group);
    }
    require(raft_state(&group->members[0].raft) == RAFT_LEADER, "no leader");
    return group;
}

static void
commit(void *context, const uint8_t *entry, size_t size, size_t count)
{
    static struct raft_buffer buffers[RAFT_BENCH_BATCH_MAX];
    static struct raft_apply request;
    Group *group = context;
    Member *leader = &group->members[0];
    uint64_t goal = leader->applied + count;

    for (size_t i = 0; i < count; i++) {
        buffers[i] = (struct raft_buffer){memcpy(raft_malloc(size), entry, size), size};
    }
    require(raft_apply(&leader->raft, &request, buffers, (unsigned)count, NULL) == 0, "apply");
    run_jobs(group);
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
        raft_close(&member->raft, NULL);
    }
    free(group);
    return fewest;
}

const RaftBench raft_bench_libraft = {open_group, commit, close_group};
#endif
