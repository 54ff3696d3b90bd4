/* lww_state.h - the records that lww_watch.c fills and lww_check.c reads. */
#ifndef SIM_LWW_STATE_H
#define SIM_LWW_STATE_H

#include "judge_state.h"
#include "lww_judge.h"

#include <orrery/lww.h>
#include <orrery/slots.h>

typedef struct LwwItem LwwItem;
typedef struct LwwMember LwwMember;

/* A SET or a delete of one item. */
typedef struct LwwWrite {
    LwwItem *item;
    guint index; /* among the writes of the item, in order of time */
    const struct LwwWrite *parent;
    const LwwMember *writer; /* NULL if it is `unseen` */
    OrrStamp stamp;
    OrrStamp removed; /* OrrWrite.removed */
    OrrTime at_ns;
    size_t op;       /* that was under way for the key: its place in the history + 1; or 0 */
    uint32_t number; /* in the value; 0 for a delete */
    int64_t expire_ms;
    bool is_delete;
    bool is_copy;     /* of the parent's value: the client asked only for an expiry */
    bool unseen;      /* found on a disk; its parent is unknown */
    bool by_outsider; /* Its writer was forgotten, so no move has carried it along. */
    bool has_child;
    uint32_t life;    /* LwwMember.life of its writer */
    bool has_spread;  /* Another member, or a later life of its writer, has held it. */
    bool outdated;    /* its stamp was refused, and a descendant got an earlier one */
    bool dropped;     /* by some member */
    bool has_expired; /* by the clock of a member that dropped it, which may go back later */
    bool listed;      /* as a loser, by some member */
    bool is_late;     /* A member has listed it as a write that may have undone a delete. */
    bool agreed_with; /* a delete that lost to another one */
} LwwWrite;

/* An item on one host since its last boot. */
typedef struct LwwCopy {
    uint32_t host;
    uint32_t life;          /* LwwMember.life */
    const LwwWrite *held;   /* now, or until it was dropped */
    const LwwWrite *latest; /* by stamp, of all that it has held */
    const LwwWrite *former; /* It is the latest that the host has held in earlier lives. */
    OrrNewExpiry expiry;    /* the latest that it has held */
} LwwCopy;

struct LwwItem {
    uint32_t shard;
    OrrLwwName name;
    char *text;                /* for messages */
    uint32_t key;              /* of the history, or SIM_NONE */
    GPtrArray *writes;         /* of LwwWrite */
    GArray *copies;            /* of LwwCopy */
    const LwwWrite *last_held; /* by any member; it outlives a move and a change to `async` */
    OrrTime written_ns;
    OrrNewExpiry dropped_expiry; /* the latest that some member has dropped with the item */
    bool expires;                /* it has had an expiry by itself */
    bool has_late_write; /* A member has listed that a write may have undone a delete. */
    bool counts;         /* it has had increments */
    uint64_t equal_in;   /* SimLww.epoch in which it was found equal on all members; or 0 */
};

struct LwwMember {
    SimWorld *world;
    uint32_t host;
    OrrLww *machine;       /* as of the last step; see lww_machine() */
    uint32_t life;         /* counts its machines */
    OrrTime begun_mono_ns; /* when it got the present one */
    OrrTime stepped_ns;
    OrrTime stepped_mono_ns; /* Its own clock showed this time then. */
    uint64_t incarnation;    /* of its machine */
    uint32_t shard;
    OrrStamp last;      /* that it gave, or found on its disk */
    uint64_t conflicts; /* of its list, that were checked */
    OrrLwwView counted; /* its counters that are in SimLww */
    bool is_forgotten;
    bool is_unaware; /* It has neither heard of its FORGET nor had the others' slots since. */
    OrrTime forgotten_ns; /* when it was last forgotten; or 0 */
    bool was_away;        /* Some peer has not heard it for lww-absent-max. */
    bool was_rebuilt;     /* in any life */
    bool changed;         /* since `fingerprint` was made */
    uint64_t fingerprint;
};

typedef struct LwwConflict {
    OrrTime at_ns;
    bool is_tie;
} LwwConflict;

struct SimLww {
    LwwMember *members; /* by host */
    GPtrArray *items;
    /* These tables are looked up, never walked. */
    GHashTable *by_name;  /* the items */
    GHashTable *stamps;   /* all that were given */
    GHashTable *keys;     /* LwwItem.text -> key of the history + 1 */
    GHashTable *sessions; /* of a client and a key */
    GArray *ops;          /* of size_t, by key: the last write that began, as LwwWrite.op */
    size_t ops_read;
    GPtrArray *unlisted; /* of LwwWrite: lost a conflict in this step */
    GArray *conflicts;   /* of LwwConflict, one for each loser */
    GArray *violations;  /* of size_t: operations that broke their session */
    uint64_t epoch;      /* rises when the members that run change */
    uint64_t running;    /* a hash of these */
    uint64_t refused;
    uint64_t rebuilds;
    uint64_t late_items; /* with `has_late_write` */
};

/* The machine of a running host, or NULL. */
static inline OrrLww *
lww_machine(const SimHost *host)
{
    return host->node != NULL && sim_host_runs(host) ? orr_node_lww(host->node) : NULL;
}

/* True if the others may have dropped a delete without waiting for this member. */
static inline bool
lww_was_left_out(const LwwMember *member)
{
    return member->was_rebuilt || member->was_away || member->forgotten_ns != 0;
}

static inline LwwWrite *
lww_write_at(const LwwItem *item, guint index)
{
    return g_ptr_array_index(item->writes, index);
}

/* The order that hlc.h and merge.h document. NULL is before all writes. */
int sim_lww_order_stamps(const OrrStamp *a, const OrrStamp *b);
int sim_lww_order(const LwwWrite *a, const LwwWrite *b);
/* True if `later` is `earlier`, or descends from it. */
bool sim_lww_descends(const LwwWrite *later, const LwwWrite *earlier);
/* Lent until the next call for this item. */
LwwCopy *sim_lww_copy(LwwItem *item, const LwwMember *member);
LwwItem *sim_lww_find_item(const SimLww *self, uint32_t shard, const OrrLwwName *name);
SimLww *sim_lww_new(SimWorld *world);
gboolean sim_lww_same_stamp(gconstpointer a, gconstpointer b);
/* Creates the item if it is new. */
LwwItem *sim_lww_get_item(const LwwMember *member, const OrrLwwName *name);
bool sim_lww_is_written(const OrrWrite *write);
/* The client's number in a value; 0 for a delete. */
uint32_t sim_lww_number_in(OrrWriteKind kind, OrrBytes value);
LwwWrite *sim_lww_add_write(const SimWorld *world, LwwItem *item, const OrrWrite *made);
/* The write in a value; NULL if it has none. */
LwwWrite *sim_lww_write_in(const SimWorld *world, LwwItem *item, const OrrVersioned *value);
/* Notes that the member has this value now. */
void sim_lww_hold(LwwMember *member, LwwItem *item, const OrrVersioned *value);
/* The item of an operation that a node has answered, or NULL. */
LwwItem *sim_lww_item_of_call(const SimWorld *world, const SimCall *call);
/* True if a client of a fleet has asked for this write. An operator's command destroys the
 * value that it replaces, as it does under `async`. */
bool sim_lww_was_requested(const SimHistory *history, uint32_t key, const LwwWrite *write);
/* True if the item, or its hash, has had an expiry by itself. */
bool sim_lww_has_expiry(const SimLww *self, const LwwItem *item);
/* The greatest number of deletes that one member holds. */
int64_t sim_lww_most_tombstones(SimWorld *world);
void sim_lww_violate(SimWorld *world, SimSentenceKind check, const char *format, ...)
    G_GNUC_PRINTF(3, 4);
void sim_lww_note_absent_peers(SimWorld *world, SimHost *host);

#endif
