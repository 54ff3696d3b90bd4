/* persist_private.h - the tags and the state that persist.c and persist_recovery.c share. */
#ifndef ORR_NODE_PERSIST_PRIVATE_H
#define ORR_NODE_PERSIST_PRIVATE_H

#include "node/base/persist.h"
#include "wire/bytes.h"

#include <glib.h>

enum {
    TAG_IDENTITY = 1,
    TAG_LIFE = 2,
    TAG_EPOCH = 3,
    TAG_VOTE = 4,
    TAG_SHARD = 5,
    TAG_SLOTS = 6,
    TAG_MOVES = 7,
    TAG_PROMISES = 8,
    TAG_ELECTORS = 9,
    TAG_VOTERS = 10,
    TAG_CLAIMS = 11,
    TAG_DATA = 12,
    TAG_LEASE_LENGTH = 13,
    TAG_HOST_AHEAD = 14, /* only of a host whose wall clock was stepped */
    TAG_DEPARTED = 15,
    TAG_FORGOTTEN = 16,
    TAG_HELD = 17,
    TAG_DRAINED = 18,
    TAG_ELECTED = 19,
    TAG_PLAN = 20, /* three tags, in the order of OrrPlanValue */
    TAG_PLAN_LAST = 22,
    TAG_SELF_FORGOTTEN = 23,
    TAG_ADDED = 24,
    TAG_LWW_MEMBER = 25,
    TAG_HASH_SLOT_BY = 26,
    TAG_SETTINGS = 27,
    TAG_LACKS_SEED = 28,
    TAG_RAFT_COMMIT = 29,
    TAG_OLD_STRAYS = 30,
    TAG_LAST_LED = 31,
    TAG_LEFT_NO_WRITES = 32,
    TAG_NEXT_PRIMARY = 33,
    TAG_PEERS = 34,
    TAG_FORGOTTEN_AT = 35, /* The bans of TAG_FORGOTTEN count from this wall time. */
    TAG_MISSED = 36,
    TAG_DOUBTS = 37,
    TAG_FORMER_CLUSTER = 38,
    TAG_SENT_AWAY = 39,
    TAGS,                                  /* in STATE */
    TAG_FOLLOWS_RAFT = ORR_STATE_TAGS - 1, /* It is in STATE, too, and outlasts a reset. */
    TAG_OTHERS = 1,                        /* in CONFIG */
    TAG_OF = 2,                            /* the cluster that they belong to */
    TAG_OFFSETS = 3,                       /* See persist_offsets.c. */
    TAG_BANS = 4,                          /* See persist_offsets.c. */
    TAG_FILLED = 5,                        /* See persist_offsets.c. */
};

struct OrrPersist {
    OrrGate *gate;
    const OrrSettings *settings;
    OrrStateLog *state;
    OrrStateLog *config;
    GByteArray *scratch;
    /* The newest write of STATE that is not answered yet; 0: none. Each goes to the kernel at
     * once, so a killed process has written all that it set; and since they are answered in
     * order, and after one that failed all of its file fail, whatever waits for a later one may
     * rely on the earlier. */
    uint64_t writing_op;
    uint64_t data_op;   /* Any write after this op stores the new TAG_DATA; 0: it is stored. */
    uint64_t config_op; /* the write of CONFIG that is under way, or 0 */
    OrrTime config_late_at; /* By then a write of CONFIG should have succeeded; or ORR_NEVER. */
    GByteArray *stored_offsets; /* The disk has this value of TAG_OFFSETS. */
    /* The slots that the shard has owned since the stored CONFIG was made, and since the one
     * that is being written was made. STATE names their present owners. Otherwise, after a
     * power cut, the old claim that a peer remembers would bring a lost slot back. */
    OrrSlotSet owned;
    OrrSlotSet owned_next;
};

void orr_persist_set_offsets(OrrPersist *persist, const OrrMembers *members);
void orr_persist_note_stored_offsets(OrrPersist *persist);

static inline OrrReader
value_of(const OrrStateLog *log, uint8_t tag)
{
    OrrReader reader = {ORR_BYTES_EMPTY, true};

    reader.failed = orr_state_get(log, tag, &reader.rest) != ORR_OK;
    return reader;
}

/* Data files bear the id that the node had at its first start of all: a reset gives it another,
 * and files that it wrote before are its own all the same. */
static inline OrrLogOwner
read_owner(const OrrPersist *persist)
{
    OrrReader data = value_of(persist->state, TAG_DATA);
    OrrReader identity = value_of(persist->state, TAG_IDENTITY);
    OrrLogOwner owner = {0};

    owner.node = orr_take_id(data.failed ? &identity : &data);
    owner.from = orr_take_u32(&data);
    return owner;
}

static inline OrrSavedPeers
read_peers(const OrrPersist *persist)
{
    OrrReader reader = value_of(persist->state, TAG_PEERS);
    OrrSavedPeers peers;

    peers.listed_ms = (int64_t)orr_take_u64(&reader);
    peers.shrunk_ms = (int64_t)orr_take_u64(&reader);
    peers.ids = reader.failed ? ORR_BYTES_EMPTY : reader.rest;
    return peers;
}

#endif
