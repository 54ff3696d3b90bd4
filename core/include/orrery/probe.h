/* probe.h - what a node can ask its host when it answers operators: durations and facts about
 * the process.
 *
 *     INFO, SLOWLOG, LATENCY ----> OrrHostProbe ----> the host's stopwatch, memory, processor
 *
 * The core has no clock, and no decision depends on these values: only replies to operators'
 * commands and statistics.h contain them. If the host has no probe (as in the simulator),
 * durations are 0 and facts are missing, and all decisions are the same.
 */
#ifndef ORRERY_PROBE_H
#define ORRERY_PROBE_H

#include <orrery/node.h>

ORR_BEGIN_DECLS

/* Facts about the process. 0 or "" if the host does not know them. */
typedef struct OrrHostFacts {
    uint64_t process_id;
    uint64_t resident_bytes;
    uint64_t resident_peak_bytes;
    uint64_t system_memory_bytes; /* of the machine */
    uint64_t cpu_system_us;
    uint64_t cpu_user_us;
    uint64_t output_pending_bytes; /* replies that clients have not read yet */
    char os[128];                  /* "Linux 6.1.0 x86_64" */
    char executable[256];
    char config_file[256];
    char multiplexing[32]; /* "epoll", "io_uring" */
    char supervised[16];   /* "systemd", "no" */
} OrrHostFacts;

typedef struct OrrHostProbe {
    void *user;
    /* A steady clock in nanoseconds. It must be fast: it is called twice in each step with
     * commands, and once more for each expensive command. */
    uint64_t (*stopwatch_ns)(void *user);
    /* Sets the facts that the host knows; all others are zero before the call. Called for INFO
     * and MEMORY. */
    void (*facts)(void *user, OrrHostFacts *facts);
    void *connections;
    /* Bytes of replies that the host holds because the client has not read them. Called for
     * CLIENT LIST and CLIENT INFO. */
    size_t (*unread_size)(void *connections, uint64_t client);
} OrrHostProbe;

/* Sets the probe, which is copied. NULL removes it. Each function in it may be NULL. */
ORR_API void orr_node_set_probe(OrrNode *node, const OrrHostProbe *probe);

ORR_END_DECLS

#endif
