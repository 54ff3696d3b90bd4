/* fault_rig.h - runs an operation on a cluster in a box once for each fault at each of its
 * messages, while clients write, and checks every outcome.
 *
 *     case = (message k, fault, nodes)      the fault strikes just before message k is received
 *
 * At all times: no slot has two owners, and no node shows keys of a slot that is another's.
 * Within 30 s of the end of the fault: the operation is over, all nodes agree on the owners,
 * each key is at its owner and nowhere else, and replicas equal their primaries. An
 * acknowledged write may be missing only where the settings allow that without any operation:
 * no replica had confirmed it, and its node was replaced or lost its power. */
#ifndef ORR_TESTS_FAULT_RIG_H
#define ORR_TESTS_FAULT_RIG_H

#include "box.h"

/* Clients write to the slots of these hash tags: 3168 and 3300 of the first of three shards,
 * then 7365 and 15495. */
#define FAULT_TAGS "fbca"

typedef struct FaultSubject {
    const char *name;
    OrrSettings settings;
    size_t replicas; /* of each shard: 0 or 1 */
    size_t empty;    /* shards without slots, after the three that have some */
    size_t sides[2]; /* the primaries of the two shards that faults strike */
    void (*start)(Box *box);
    bool (*counts)(OrrMessageType type); /* true for the messages of the operation */
    /* NULL: it is over when no node moves a range. Otherwise this must be true as well. */
    bool (*is_over)(Box *box);
    /* After the rig's checks, which are then repeated. Returns NULL, or what is wrong. `faulty`
     * is false in the run without a fault. */
    const char *(*finish)(Box *box, bool faulty);
} FaultSubject;

typedef struct FaultOptions {
    size_t stride; /* every n-th case is run; 0 or 1: all */
    size_t only;   /* just the case of this number, with its traces; 0: all */
    /* Not 0: each case has a second fault, drawn with this seed, at one of the next messages.
     */
    uint64_t second_seed;
    const char *fault;    /* only faults whose name begins so; or NULL */
    bool expects_failure; /* it stops at the first case that fails, and prints only that */
} FaultOptions;

typedef struct FaultCount {
    size_t messages;
    size_t cases;
    size_t failures;
} FaultCount;

/* Prints each case that fails, and the counts. */
FaultCount fault_enumerate(const FaultSubject *subject, const FaultOptions *options);
/* The running primary of the shard in which that node began; or -1. */
int fault_primary(Box *box, size_t index);
/* Runs until no node moves a range; false if that takes more than 30 s. */
bool fault_await_rest(Box *box);

#endif
