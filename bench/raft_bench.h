/* raft_bench.h - the work that bench/raft.c gives to both implementations of Raft. */
#ifndef ORR_BENCH_RAFT_H
#define ORR_BENCH_RAFT_H

#include <stddef.h>
#include <stdint.h>

#define RAFT_BENCH_MEMBERS 3u
#define RAFT_BENCH_BATCH_MAX 1024u
#define RAFT_BENCH_ENTRY_MAX 256u       /* bytes */
#define RAFT_BENCH_SNAPSHOT_EVERY 8192u /* entries */

typedef struct RaftBench {
    /* Makes a group with a leader. */
    void *(*open)(void);
    /* Proposes `count` entries at once, and returns when the leader has applied them. */
    void (*commit)(void *group, const uint8_t *entry, size_t size, size_t count);
    /* Frees the group. Returns the fewest entries that a member has applied. */
    uint64_t (*close)(void *group);
} RaftBench;

/* The disk of both: it appends the bytes to a ring of 512 KiB. */
void raft_bench_write(const void *bytes, size_t size);

extern const RaftBench raft_bench_libraft;

#endif
