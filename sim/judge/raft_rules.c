#include "raft_rules.h"

#include <glib.h>
#include <inttypes.h>
#include <string.h>

/* A disk has voted for `candidate` in the term. Without a candidate, the disk has stored
 * entries of the term up to `index`. */
typedef struct Deed {
    uint64_t disk;
    uint64_t term;
    uint64_t candidate;
    uint64_t index; /* not a part of the key */
} Deed;

typedef struct Commit {
    uint64_t log_id; /* the key */
    OrrRaftPosition highest;
    /* The leader of this term has dropped the log, perhaps in a step in which it committed. */
    uint64_t dropped_term;
    OrrRaftMembers dropped_members;
} Commit;

typedef struct Witness {
    OrrRaftTap last;
    OrrRaftMembers members; /* at the last look, if the node led then */
    uint64_t term;          /* the last term and vote that were stored */
    uint64_t vote;
    uint64_t kept_index; /* the log was both stored and committed up to here */
    bool wiped;
} Witness;

struct SimRaftRules {
    Witness *nodes;
    GHashTable *deeds;   /* of Deed; looked up, never walked */
    GHashTable *commits; /* of Commit */
    bool disk_lied;
    SimRaftBreach breach;
};

static guint
hash_deed(gconstpointer key)
{
    const Deed *deed = key;

    return (guint)((deed->disk ^ deed->candidate >> 1) + deed->term);
}

static gboolean
equal_deeds(gconstpointer a, gconstpointer b)
{
    return memcmp(a, b, offsetof(Deed, index)) == 0;
}

SimRaftRules *
sim_raft_rules_new(uint32_t node_count)
{
    SimRaftRules *self = g_new0(SimRaftRules, 1);

    self->nodes = g_new0(Witness, node_count);
    self->deeds = g_hash_table_new_full(hash_deed, equal_deeds, g_free, NULL);
    self->commits = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    return self;
}

void
sim_raft_rules_free(SimRaftRules *self)
{
    if (self == NULL) {
        return;
    }
    g_hash_table_unref(self->deeds);
    g_hash_table_unref(self->commits);
    g_free(self->nodes);
    g_free(self);
}

static void G_GNUC_PRINTF(3, 4)
    breach(SimRaftRules *self, SimSentenceKind check, const char *format, ...)
{
    va_list arguments;

    self->breach.check = check;
    va_start(arguments, format);
    g_vsnprintf(self->breach.text, sizeof self->breach.text, format, arguments);
    va_end(arguments);
}

/* Returns the table's copy of a record, after adding one if its key is new. */
static void *
find_or_add(GHashTable *table, const void *record, size_t size)
{
    void *known = g_hash_table_lookup(table, record);

    if (known == NULL) {
        known = g_memdup2(record, size);
        g_hash_table_add(table, known);
    }
    return known;
}

/* Deeds are never taken back: an answer still counts when its sender has lost its disk. */
static void
note_deed(SimRaftRules *self, Deed deed)
{
    Deed *known = find_or_add(self->deeds, &deed, sizeof deed);

    known->index = MAX(known->index, deed.index);
}

/* True if more than half of the voters have done the deed, whose own disk is ignored. */
static bool
most_did(const SimRaftRules *self, const OrrRaftMembers *members, bool previous, Deed deed)
{
    int lead = 0;

    for (size_t i = 0; i < members->count; i++) {
        deed.disk = previous ? members->member[i].old_disk : members->member[i].disk;
        if (deed.disk != 0) {
            const Deed *known = g_hash_table_lookup(self->deeds, &deed);

            lead += known != NULL && known->index >= deed.index ? 1 : -1;
        }
    }
    return lead > 0;
}

static bool
majority_did(const SimRaftRules *self, const OrrRaftMembers *members, Deed deed)
{
    return most_did(self, members, false, deed) &&
           (!members->joint || most_did(self, members, true, deed));
}

static void
check_promises(SimRaftRules *self, Witness *witness, const OrrRaftTap *tap)
{
    if (tap->term < witness->term) {
        breach(self, SIM_CHECK_EPOCHS_NEVER_DOWN,
               "has gone back from Raft term %" PRIu64 " to %" PRIu64, witness->term,
               tap->term);
    } else if (tap->term == witness->term && witness->vote != 0 && tap->vote != witness->vote) {
        breach(self, SIM_CHECK_EPOCHS_NEVER_DOWN, "has forgotten its vote in term %" PRIu64,
               tap->term);
    }
    if (tap->last.index < witness->kept_index) {
        breach(self, SIM_CHECK_COMMITTED_NEVER_CHANGE, "has lost the committed entry %" PRIu64,
               witness->kept_index);
    }
    if (tap->promises_stored) {
        witness->term = tap->term;
        witness->vote = tap->vote;
    }
    witness->kept_index = MAX(witness->kept_index, MIN(tap->stored.index, tap->commit.index));
}

/* A log that ends in a later term than a commit contains that commit, because the leader of
 * that term has passed this check. Late votes can elect a leader whose term is already over. */
static void
check_election(SimRaftRules *self, const OrrRaftTap *tap, OrrRaftPosition end,
               OrrRaftPosition highest)
{
    if (!majority_did(self, tap->members, (Deed){.term = tap->term, .candidate = tap->disk})) {
        breach(self, SIM_CHECK_ONE_WINNER_PER_EPOCH,
               "leads term %" PRIu64 " without the votes of a majority", tap->term);
    }
    if (tap->term > highest.term && !self->disk_lied &&
        (end.term < highest.term || (end.term == highest.term && end.index < highest.index))) {
        breach(self, SIM_CHECK_COMMITTED_NEVER_CHANGE,
               "leads term %" PRIu64 " without the committed entry %" PRIu64, tap->term,
               highest.index);
    }
}

/* One step of a node may append a configuration before it commits, or after. */
static void
check_commit(SimRaftRules *self, const Witness *witness, const Commit *commit,
             const OrrRaftTap *tap)
{
    bool is_repeated = !tap->leads && tap->commit.term == commit->dropped_term;
    Deed stored = {.term = tap->commit.term, .index = tap->commit.index};

    if (!is_repeated && (!witness->last.leads || tap->commit.term != witness->last.term)) {
        breach(self, SIM_CHECK_COMMITTED_NEVER_CHANGE,
               "commits entry %" PRIu64 " of a term that it does not lead", tap->commit.index);
    } else if (!majority_did(self, is_repeated ? &commit->dropped_members : &witness->members,
                             stored) &&
               !majority_did(self, tap->members, stored)) {
        breach(self, SIM_CHECK_COMMITTED_NEVER_CHANGE,
               "commits entry %" PRIu64 ", which no majority of the voters has stored",
               tap->commit.index);
    }
}

/* A follower only repeats commits, so the first node that passes an index must be a leader. */
static void
check_log(SimRaftRules *self, const Witness *witness, const OrrRaftTap *tap)
{
    const OrrRaftTap *last = &witness->last;
    Commit *commit =
        find_or_add(self->commits, &(Commit){.log_id = tap->log_id}, sizeof *commit);
    bool leads_on = tap->leads && last->leads && tap->term == last->term;

    if (tap->leads && !leads_on) {
        check_election(self, tap, last->last, commit->highest);
    }
    if (tap->commit.index > (leads_on ? last->commit.index : commit->highest.index)) {
        check_commit(self, witness, commit, tap);
    }
    if (tap->commit.index > commit->highest.index) {
        commit->highest = tap->commit;
    }
}

void
sim_raft_rules_reset(SimRaftRules *self, uint32_t node)
{
    const Witness *witness = &self->nodes[node];

    if (witness->last.leads) {
        Commit *commit = find_or_add(self->commits, &(Commit){.log_id = witness->last.log_id},
                                     sizeof *commit);

        /* That step may have been the end of its write. */
        note_deed(self, (Deed){witness->last.disk, witness->last.last.term, 0,
                               witness->last.last.index});
        commit->dropped_term = witness->last.term;
        commit->dropped_members = witness->members;
    }
}

const SimRaftBreach *
sim_raft_rules_look(SimRaftRules *self, uint32_t node, const OrrRaftTap *tap)
{
    Witness *witness = &self->nodes[node];
    bool is_same_disk = tap->disk == witness->last.disk && tap->log_id == witness->last.log_id;

    if (!witness->wiped && memcmp(tap, &witness->last, offsetof(OrrRaftTap, members)) == 0) {
        return NULL;
    }
    if (witness->wiped || !is_same_disk) {
        self->disk_lied |= is_same_disk;
        *witness = (Witness){.wiped = false};
    }
    self->breach.text[0] = '\0';
    note_deed(self, (Deed){tap->disk, tap->stored.term, 0, tap->stored.index});
    note_deed(self, (Deed){tap->disk, tap->term, tap->vote, 0});
    check_promises(self, witness, tap);
    check_log(self, witness, tap);
    witness->last = *tap;
    if (tap->leads) {
        witness->members = *tap->members;
    }
    return self->breach.text[0] != '\0' ? &self->breach : NULL;
}

void
sim_raft_rules_wiped(SimRaftRules *self, uint32_t node)
{
    self->nodes[node].wiped = true;
}

bool
sim_raft_rules_disk_lied(const SimRaftRules *self)
{
    return self != NULL && self->disk_lied;
}
