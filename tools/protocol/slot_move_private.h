/* slot_move_private.h - shared by slot_move.c (the next step) and slot_rounds.c (the commands
 * of a step, and their answers). The holder is the side that sends keys; the receiver is the
 * other side. */
#ifndef SIM_REBALANCE_SLOT_MOVE_PRIVATE_H
#define SIM_REBALANCE_SLOT_MOVE_PRIVATE_H

#include "slot_move.h"

#define SIM_SLOT_READERS 3u /* ways to read a value for a comparison */

typedef enum Step {
    OPEN_TARGET,
    OPEN_SOURCE,
    RENEW_TARGET, /* names the present owner */
    SURVEY,       /* lists the databases, and keys of database 0 */
    LIST,
    PROBE, /* tests whether the receiver takes writes */
    SIZES,
    SEND,
    READ_HOLDER, /* one key, which may be at both ends */
    READ_RECEIVER,
    DROP,           /* the holder's copy of that key */
    CONFIRM_TARGET, /* tests whether it is in touch with the cluster */
    CLOSE_TARGET,
    CLOSE_SOURCE,
    TIDY_TARGET, /* Valkey: a successor may own the slot, and still import it. */
    SHUT_TARGET, /* SETSLOT STABLE */
    SHUT_SOURCE,
} Step;

typedef enum Goal {
    FORWARD,
    BACK,
    UNDO,       /* as BACK, but only if no key has to move */
    LEAVE_OPEN, /* at both ends */
} Goal;

typedef struct Key {
    GBytes *name;
    uint64_t bytes; /* in memory; 0: not known */
} Key;

typedef struct Copy {
    bool exists;
    bool readable;      /* The reader fits the type. */
    uint8_t digest[32]; /* SHA-256 */
} Copy;

/* From CLUSTER INFO of a Redis or Valkey node. */
typedef struct Epochs {
    uint64_t own;
    uint64_t current;
} Epochs;

struct SimSlotMove {
    SimSlotOrder order;
    SimSlotStatus status;
    SimSlotEnd ends[2];
    SimSlotSend send;
    void *context;
    Goal goal;

    Step step;
    GByteArray *asked; /* the kind of each command of the round */
    guint answered;
    char *error; /* the first of the round; or NULL */
    bool silent; /* The error is that of the connection. */

    bool started;
    bool again;           /* The slot may have been open before this start. */
    bool opened;          /* The source may be sending clients to the target. */
    bool claimed;         /* The target may own the slot. */
    bool shut;            /* The target was told to stop importing. */
    bool takes_strays;    /* The target has old keys of the slot, and asks for consent. */
    bool unproven;        /* The receiver has to pass PROBE before the next MIGRATE. */
    uint32_t rechecks;    /* times that OPEN_SOURCE was repeated for an old `confirmed_ns` */
    OrrTime confirmed_ns; /* The source was the owner at or after this time. */
    OrrTime answered_ns;  /* the end of the last round */
    OrrTime round_ns;     /* the shortest round */
    Epochs epochs[2];     /* by side */

    GArray *databases; /* of uint32_t: those that may still have keys */
    uint32_t database; /* of `keys` */
    GArray *keys;      /* of Key: the next ones */
    GArray *listed;    /* of Key: the answer of this round */
    guint at;          /* the key that is measured or compared */
    uint32_t list_max;
    bool sent_nothing; /* The last MIGRATE was answered with NOKEY. */
    bool replace;      /* `keys` may overwrite the receiver's copies. */

    /* The source has served the open slot without a break, and it had all keys at first. */
    bool unbroken;
    GHashTable *doubted; /* names of the keys of failed MIGRATEs */
    uint32_t reader;
    Copy copies[2]; /* by side */
};

static inline SimSide
holder_of(const SimSlotMove *self)
{
    return self->goal == FORWARD ? SIM_SIDE_SOURCE : SIM_SIDE_TARGET;
}

static inline SimSide
receiver_of(const SimSlotMove *self)
{
    return self->goal == FORWARD ? SIM_SIDE_TARGET : SIM_SIDE_SOURCE;
}

static inline Key *
key_at(const SimSlotMove *self, guint index)
{
    return &g_array_index(self->keys, Key, index);
}

/* Sends the commands of a step. */
void sim_slot_round_begin(SimSlotMove *self, Step step);
/* Stores an answer. Returns true if it was the last one of the round. */
bool sim_slot_round_take(SimSlotMove *self, const SimAnswer *answer, const char *failure);

#endif
